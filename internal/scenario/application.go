package scenario

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"hotslot/internal/patch"
	"hotslot/internal/scenario/application"
	"hotslot/internal/scenario/schema"
	"hotslot/internal/text"
	"hotslot/result"
	"hotslot/sim/client"
	"hotslot/sim/wire"
	"hotslot/workloads"
	"hotslot/workloads/keypattern"
	"hotslot/workloads/recording"
)

// An Application is a table of kind "application". The loader replaces it with ordinary workloads, whose names
// start with its own. Strategies and overrides can change those like any others.
type Application struct {
	Workload
	Traffic result.Traffic
	TOML    string // the tables of its workloads

	keys      map[string]string // by workload, before any strategy changes them
	patterns  map[string]string // by workload, the pattern that it stands for
	keyspaces []application.Keyspace
}

func isApplication(t *value) bool { return workloads.Kind(t.table().text("kind")).Accepts("patterns") }

// mayBeRecorded reports whether an application among the tables of all may have a workload with the given name.
func mayBeRecorded(name string, all *value) bool {
	return slices.ContainsFunc(all.table().keys, func(other string) bool {
		return isApplication(all.get(other)) && strings.HasPrefix(name, other+"-")
	})
}

// expandApplications returns tree with the workloads of each application in its place, and sets b.applications.
// A table that has the name of such a workload changes it.
func (b *binder) expandApplications(tree *value) *value {
	all := tree.get("workload")
	applications := slices.DeleteFunc(slices.Clone(all.table().keys), func(name string) bool {
		return !isApplication(all.get(name))
	})
	if len(applications) == 0 {
		return tree
	}
	s := schema.Default[Settings]()
	unchecked := binder{shared: b.shared} // These settings are decoded again, and their errors reported then.
	unchecked.table(dropResets(tree.filter(func(key string) bool { return key != "workload" })), &s, "")
	// The commands were recorded as the server received them, so they are split only if the scenario says so.
	if !tree.has("client.split") {
		s.Client.Split = client.SplitNone
	}
	others := all.filter(func(name string) bool { return !isApplication(all.get(name)) && !mayBeRecorded(name, all) })
	limit := (maxWorkloadsWithConsumers - len(others.table().keys)) / len(applications)
	expanded := all.with(newTable())
	for _, name := range applications {
		a := b.application(name, dropResets(all.get(name)), &s, limit, expanded.table())
		if a != nil {
			b.applications = append(b.applications, a)
		}
	}
	expanded = merge(expanded, all.filter(func(name string) bool {
		t := all.get(name)
		isUnknown := mayBeRecorded(name, all) && expanded.get(name) == nil &&
			!t.has("kind") && !t.has("preset") && !t.has("part_of")
		b.failIf(isUnknown && len(b.applications) == len(applications), t,
			"the recording has no such workload%s", schema.Suggest(name, expanded.table().keys))
		return !isUnknown && !isApplication(t)
	}))
	tree = tree.filter(func(string) bool { return true })
	tree.table().set("workload", expanded)
	return tree
}

// application decodes the table t, and adds at most limit workloads for its recording to into. It returns
// nil after an error.
func (b *binder) application(name string, t *value, s *Settings, limit int, into *table) *Application {
	own := binder{shared: b.shared} // Random durations count where the workloads inherit them.
	defer func() { b.errs = append(b.errs, own.errs...) }()
	a := &Application{Workload: own.workload(name, t), keys: map[string]string{}, patterns: map[string]string{}}
	a.Custom = s.Node.Costs.Custom()
	own.checkName(t, name)
	own.checkKind(t, &a.Workload)
	declarations := maps.Clone(t.get("patterns").table().values)
	for _, pattern := range t.get("patterns").table().keys {
		own.checkPattern(declarations[pattern], pattern, a.KeyPatterns[pattern])
	}
	const maxStartup = 100
	own.failIf(len(a.Startup) > maxStartup, t.at("startup"), "has more than %d entries. Write * for the parts of "+
		"keys that vary", maxStartup)
	for _, entry := range a.Startup {
		own.checkStartup(t.at("startup"), entry)
	}
	own.readRecording(t, &a.Workload)
	if own.errs != nil {
		return nil
	}
	declared := application.Declarations{Patterns: t.get("patterns").table().keys, Requests: a.Requests}
	declared.Startup = slices.Compact(slices.Sorted(slices.Values(slices.Concat(a.Startup, b.alignment.Startup[name]))))
	summary, err := b.recordings.summarize(a.Recording, declared)
	if err != nil {
		own.fail(t.at("file"), "%v", err)
		return nil
	}
	m := &application.Model{
		Summary:     summary,
		Requests:    float64(a.Requests) * cmp.Or(b.alignment.TestLengths[name], 1),
		RequestRate: a.RequestRate,
		ValueSize:   a.ValueSize,
		Sizes:       maps.Clone(a.KeyPatterns),
		Aliases:     map[string]string{},
		Server:      s.Cluster.server(),
		Splits:      s.Proxy.Pods > 0 || cmp.Or(a.Split, s.Client.Split) != client.SplitNone,
	}
	for _, r := range b.alignment.Renames {
		if r.Workload == name {
			r.apply(m, declarations)
		}
	}
	for _, w := range m.Workloads(limit) {
		generated := valueOf(t, w.Table)
		inherit(generated, t, workloads.InheritedSettings)
		inherit(generated, declarations[w.Pattern], "popularity purpose")
		if count := generated.get("count"); count != nil {
			count.isGuess = declarations[w.Pattern] == nil
		}
		w.Name = name + "-" + w.Name
		into.set(w.Name, generated)
		a.keys[w.Name], a.patterns[w.Name] = w.Keys, w.Pattern
		settings, _ := generated.ordered().(patch.Patch)
		a.TOML += "\n" + patch.TOML(patch.Table{Path: patch.Workload(w.Name), Settings: settings, IsAligned: true})
	}
	a.describe(m, declarations)
	a.keyspaces = m.Keyspaces()
	a.Traffic.Server = s.Cluster.Product()
	if s.Cluster.HasSlots() {
		a.Traffic.Server += " " + string(KindCluster)
	}
	a.Traffic.Sharded = s.Cluster.HasSlots() || s.Cluster.Kind == KindClientSharded
	return a
}

// server says which commands the nodes of c accept.
func (c *Cluster) server() application.Server {
	lacks := map[string]bool{}
	for _, name := range wire.Names() {
		command, _ := wire.ParseCommand(name)
		lacks[name] = command.RoutedBySlot() && !c.Has(command)
	}
	return application.Server{HasSlots: c.HasSlots(), SortsInSlot: !c.OlderThan("redis-7.4"), Lacks: lacks}
}

// checkStartup validates one entry of a workload's startup setting.
func (b *binder) checkStartup(v *value, entry string) {
	name, pattern, _ := strings.Cut(entry, " ")
	command, isKnown := wire.ParseCommand(name)
	b.failIf(name == "" || pattern == "" && isKnown && command.HasKeys(), v,
		`%q needs a command and a key pattern, such as "HGETALL redirects" or "SET product:*"`, entry)
	call := recording.Call{Name: strings.ToLower(name)}
	b.failIf(call.Flushes(), v, "a flush before the traffic needs no declaration, and any other erases data. "+
		"Remove %q", entry)
}

// checkPattern validates one entry of a workload's patterns.
func (b *binder) checkPattern(t *value, name string, p workloads.Pattern) {
	if keypattern.IsConstant(name) {
		b.failIf(p.Count > 1, t, `%q names a single key. Write * for each part that varies, as in "cart:*"`, name)
	} else if isTable(t) {
		b.require(t, "count", "100_000")
	}
	b.failIf(p.Tags > 0 && !keypattern.HasVariableTag(name), t.at("tag_count"),
		`applies only to a pattern with a variable hash tag, such as "{*}:cart:*". Remove it`)
}

// inherit copies to the workload t those of the space-separated settings that it accepts. From may be nil.
func inherit(t, from *value, settings string) {
	kind := workloads.Kind(t.table().text("kind"))
	for key := range strings.FieldsSeq(settings) {
		isRejection := key == "split" && t.has(key) // The workload stands for commands that cannot be split.
		if v := from.get(key); v != nil && kind.Accepts(key) && !isRejection {
			t.table().set(key, v)
		}
	}
}

// describe stores a summary of m in a.Traffic. The declarations include those that a renamed pattern inherits
// from its old name.
func (a *Application) describe(m *application.Model, declarations map[string]*value) {
	t := m.Describe()
	t.Workload, t.Requests, t.RequestRate = a.Name, a.Requests, a.RequestRate
	for i, d := range t.Startup {
		t.Startup[i].IsBorrowed = !slices.Contains(a.Startup, d.Entry)
	}
	for i := range t.Patterns {
		p := &t.Patterns[i]
		_, isDeclared := a.KeyPatterns[p.Name]
		path := patch.Key("patterns", p.Name)
		if inherited := declarations[p.Name]; inherited != nil && !isDeclared {
			p.Declaration = patch.Change{Path: path, Value: inherited.ordered()}.Line()
		} else if p.Guessed {
			p.Declaration = patch.Change{Path: path, Value: patch.Set("count", p.Keys)}.Line()
		}
	}
	a.Traffic = t
}

// ApplicationOf returns the application that the named workload comes from, or nil.
func (s *Settings) ApplicationOf(workload string) *Application {
	for _, a := range s.Applications {
		if _, ok := a.keys[workload]; ok {
			return a
		}
	}
	return nil
}

// SortKey orders the workloads of a run, and so assigns their random streams. Those of an application go by their
// keys, which an [Alignment] makes the same in both versions, and the others by their names.
func (s *Settings) SortKey(w *Workload) string {
	if a := s.ApplicationOf(w.Name); a != nil {
		return a.Name + " " + a.keys[w.Name] + " " + w.Name
	}
	return w.Name
}

// sampleApplications samples the keys of the applications, unless the results depend on all of them.
func (s *Settings) sampleApplications() {
	sendsKEYS := func(a *Application) bool { return a.Traffic.Keyless[wire.KEYS.String()] > 0 }
	if slices.ContainsFunc(s.Applications, sendsKEYS) ||
		s.CachesValues() || s.Proxy.Cache.Enabled() || s.Origin.Enabled() {
		return
	}
	isStated := func(spec *workloads.Spec) bool { return s.ApplicationOf(spec.Name) == nil }
	for _, family := range workloads.Families(s.specs()) {
		if !slices.ContainsFunc(family.Specs, isStated) {
			family.Sample(application.SampleKeys)
		}
	}
}

// Traffic describes the recording of each application.
func (s *Settings) Traffic() (all []result.Traffic) {
	for _, a := range s.Applications {
		t := a.Traffic
		t.RequestRate *= s.LoadFactor()
		all = append(all, t)
	}
	return all
}

// Recorded returns the workloads and the applications that have a Recording.
func (s *Settings) Recorded() []Workload {
	all := slices.DeleteFunc(slices.Clone(s.Workloads), func(w Workload) bool { return w.Recording == nil })
	for _, a := range s.Applications {
		all = append(all, a.Workload)
	}
	return all
}

// applicationNotes lists the patterns that are recorded but not declared, or declared but not recorded, and
// the start-up commands that have no effect.
func (s *Settings) applicationNotes() (notes []string) {
	for _, a := range s.Applications {
		unused := maps.Clone(a.KeyPatterns)
		for _, p := range a.Traffic.Patterns {
			delete(unused, p.Name)
			if p.Declaration != "" {
				notes = append(notes, fmt.Sprintf("workload.%s: %s is not declared, and is simulated with %s. "+
					"Add its production size: %s", a.Name, p.Name, text.Plural(p.Keys, "key"), p.Declaration))
			}
		}
		for _, name := range slices.Sorted(maps.Keys(unused)) {
			notes = append(notes, fmt.Sprintf("workload.%s.patterns: no recorded key matches %s", a.Name, name))
		}
		for _, d := range a.Traffic.Startup {
			switch {
			case d.IsBorrowed || d.HasEffect():
			case d.Calls == 0:
				notes = append(notes, fmt.Sprintf("workload.%s.startup: no recorded command matches %s",
					a.Name, d.Entry))
			case d.Recurs:
				notes = append(notes, fmt.Sprintf("workload.%s.startup: %s recurs during the test (%s), so it is "+
					"scaled to production", a.Name, d.Entry, text.Plural(d.Calls, "call")))
			case d.IsLate:
				notes = append(notes, fmt.Sprintf("workload.%s.startup: %s comes amid the traffic, so it is "+
					"scaled to production", a.Name, d.Entry))
			}
		}
	}
	return notes
}
