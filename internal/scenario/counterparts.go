package scenario

import (
	"cmp"
	"maps"
	"math"
	"reflect"
	"slices"
	"strings"

	"hotslot/internal/scenario/schema"
	"hotslot/internal/scenario/threshold"
	"hotslot/result"
)

// A naming gives one version of a scenario the names and the order of another. Both affect a run, because they assign
// the random streams, although they do not change what the scenario describes.
type naming struct {
	workloads, events map[string]string // the new names
	other             []result.Setting  // the inputs of the other version
}

func newNaming(inputs, other []result.Setting) *naming {
	return &naming{counterparts("workload", inputs, other), counterparts("event", inputs, other), other}
}

// NamedLike returns s with the names that another version gives to its workloads and events, and with that version's
// order of workloads, events and commands in a mix. The other version is given by its [Scenario.Inputs].
// It returns s itself if s refers to a name in a way that cannot be followed.
func (s *Scenario) NamedLike(other []result.Setting) *Scenario {
	in := s.input
	in.root = renamer{newNaming(s.Inputs, other), in.root.get("workload")}.rewrite(nil, in.root)
	renamed, err := in.load(s.binding)
	if err != nil {
		return s
	}
	return renamed
}

// OwnWorkloads returns the names of the workload tables that are in the first list of inputs, but not in the second.
// It returns nil if the second is empty, as in a result that does not record its settings.
func OwnWorkloads(inputs, other []result.Setting) []string {
	if len(other) == 0 {
		return nil
	}
	shared := namedTables("workload", other)
	return slices.DeleteFunc(slices.Sorted(maps.Keys(namedTables("workload", inputs))), func(name string) bool {
		return shared[name] != nil
	})
}

// OnlyNamesDiffer reports whether two lists of inputs have other names for workloads or events, and no other
// difference.
func OnlyNamesDiffer(inputs, other []result.Setting) bool {
	r := renamer{naming: newNaming(inputs, other)}
	renamed := map[string]string{}
	for _, in := range inputs {
		renamed[r.rewritePath(in.Path)] = in.Value
	}
	return len(r.workloads)+len(r.events) > 0 && maps.Equal(renamed, valuesByPath(other))
}

// A flatTable holds the values of a table as TOML, by their paths within it.
type flatTable map[string]string

// namedTables returns the workloads or the events among inputs, by name. A value that a strategy sets is under a path
// that starts with the strategy's name.
func namedTables(kind string, inputs []result.Setting) map[string]flatTable {
	all := map[string]flatTable{}
	for _, s := range inputs {
		strategy, path := cutStrategy(s.Path)
		if parts := strings.SplitN(path, ".", 3); len(parts) == 3 && parts[0] == kind {
			if all[parts[1]] == nil {
				all[parts[1]] = flatTable{}
			}
			all[parts[1]][strings.TrimPrefix(strategy+"."+parts[2], ".")] = s.Value
		}
	}
	return all
}

// cutStrategy splits a path into the name of the strategy that sets it, if any, and the path within that.
func cutStrategy(path string) (strategy, rest string) {
	if within, ok := strings.CutPrefix(path, "strategy."); ok {
		strategy, rest, _ = strings.Cut(within, ".")
		return strategy, rest
	}
	return "", path
}

// identifying lists the settings that say what a workload or an event is, as opposed to how large.
var identifying = []string{"key", "keys", "file", "do"}

// likeness returns the share of the settings of two tables that are equal, plus 1 if an identifying one is.
// It returns 0 if neither that nor half of their settings make them the same thing.
func likeness(a, b flatTable) float64 {
	equal := 0
	for path, v := range a {
		if b[path] == v {
			equal++
		}
	}
	share := float64(equal) / float64(max(len(a), len(b)))
	switch {
	case slices.ContainsFunc(identifying, func(key string) bool { return a[key] != "" && a[key] == b[key] }):
		return 1 + share
	case share < 0.5 || a["do"] != b["do"]:
		return 0
	}
	return share
}

// counterparts returns the name that each workload or event of one version has in the other, where that differs.
// Tables with the same settings are paired first, because names can be swapped. Then come those with the same name,
// and then those that are most alike.
func counterparts(kind string, inputs, other []result.Setting) map[string]string {
	own, theirs := namedTables(kind, inputs), namedTables(kind, other)
	const maxPairs = 1_000_000 // Each is scored.
	if len(own)*len(theirs) > maxPairs {
		return nil
	}
	names := pairTables(own, theirs, true)
	for name := range own {
		if _, isPaired := names[name]; !isPaired && theirs[name] != nil { // Another table has taken its name.
			names = pairTables(own, theirs, false)
			break
		}
	}
	maps.DeleteFunc(names, func(from, to string) bool { return from == to })
	return names
}

// pairTables maps the names of own to those of theirs. Unless contentFirst is set, equal names always stay together.
func pairTables(own, theirs map[string]flatTable, contentFirst bool) map[string]string {
	const sameName, sameContent = 3, 6 // Each outweighs all that is less.
	type match struct {
		from, to string
		score    float64
	}
	var matches []match
	for from, a := range own {
		for to, b := range theirs {
			m := match{from, to, likeness(a, b)}
			if from == to {
				m.score += sameName
			}
			if contentFirst && maps.Equal(a, b) {
				m.score += sameContent
			}
			if m.score > 0 {
				matches = append(matches, m)
			}
		}
	}
	slices.SortFunc(matches, func(a, b match) int {
		return cmp.Or(cmp.Compare(b.score, a.score), cmp.Compare(a.from, b.from), cmp.Compare(a.to, b.to))
	})
	names, isTaken := map[string]string{}, map[string]bool{}
	for _, m := range matches {
		if names[m.from] == "" && !isTaken[m.to] {
			names[m.from], isTaken[m.to] = m.to, true
		}
	}
	return names
}

// A renamer applies a naming to one file.
type renamer struct {
	*naming
	declared *value // the file's workload table
}

// workload returns the new name of a workload. Those that come from an application follow its name.
func (r renamer) workload(name string) string {
	if renamed, ok := r.workloads[name]; ok {
		return renamed
	}
	for _, application := range r.declared.table().keys {
		rest, isPart := strings.CutPrefix(name, application+"-")
		if renamed, ok := r.workloads[application]; ok && isPart && isApplication(r.declared.get(application)) &&
			!r.declared.get(name).has("kind") {
			return renamed + "-" + rest
		}
	}
	return name
}

func (r renamer) event(name string) string { return cmp.Or(r.events[name], name) }

// settingPath returns the keys of path that follow the strategy or [vary] table that it is in, if any.
func settingPath(path []string) []string {
	switch {
	case len(path) >= 2 && path[0] == "strategy":
		return path[2:]
	case len(path) >= 1 && path[0] == "vary":
		return path[1:]
	}
	return path
}

// rewrite returns v, which is at path, with the new names in its keys and in the values that refer to them.
func (r renamer) rewrite(path []string, v *value) *value {
	switch data := v.data.(type) {
	case string:
		return v.with(r.rewriteText(path, data))
	case []*value:
		list := make([]*value, len(data))
		for i, element := range data {
			list[i] = r.rewrite(path, element)
		}
		return v.with(list)
	case *table:
		renamed := newTable()
		for _, key := range data.keys {
			name := r.rewriteKey(path, key)
			renamed.set(name, r.rewrite(append(slices.Clip(path), name), data.values[key]))
		}
		r.reorder(path, renamed)
		return v.with(renamed)
	}
	return v
}

// rewriteKey returns the new form of a key in the table at path.
func (r renamer) rewriteKey(path []string, key string) string {
	switch within := settingPath(path); {
	case slices.Equal(within, []string{"workload"}):
		return r.workload(key)
	case slices.Equal(within, []string{"event"}):
		return r.event(key)
	}
	return key
}

// rewriteText returns the new form of the string at path.
func (r renamer) rewriteText(path []string, text string) string {
	within := settingPath(path)
	switch {
	case path[0] == "slo" || path[0] == "assertions":
		return threshold.Rename(text, r.workload, r.event)
	case path[0] == "basis" || len(within) == 3 && within[0] == "workload" && within[2] == "basis_name":
		return r.rewritePath(text)
	case len(within) != 3:
	case within[0] == "workload" && within[2] == "part_of":
		return r.workload(text)
	case within[0] == "event" && slices.Contains([]string{"after", "of", "event"}, within[2]):
		return r.event(text)
	}
	return text
}

// rewritePath returns the new form of a dotted path, such as those in [basis].
func (r renamer) rewritePath(text string) string {
	keys := strings.Split(text, ".")
	for i, key := range keys {
		keys[i] = r.rewriteKey(keys[:i], key)
	}
	return strings.Join(keys, ".")
}

// reorder sorts the keys of t, which is at path, as in the other version if their order affects a run.
// Keys that the other version lacks come last.
func (r renamer) reorder(path []string, t *table) {
	within, dotted := settingPath(path), strings.Join(path, ".")
	var order []string
	for _, s := range r.other {
		if len(within) == 1 && (within[0] == "workload" || within[0] == "event") {
			if rest, ok := strings.CutPrefix(s.Path, dotted+"."); ok {
				name, _, _ := strings.Cut(rest, ".")
				order = append(order, name)
			}
		} else if s.Path == dotted && strings.HasSuffix(dotted, ".mix") {
			mix, _ := parseValue("", "mix = "+s.Value) // nil if a saved result is damaged
			order = mix.get("mix").table().keys
		}
	}
	place := func(key string) uint { return uint(slices.Index(order, key)) } //nolint:gosec // -1 sorts last.
	slices.SortStableFunc(t.keys, func(a, b string) int { return cmp.Compare(place(a), place(b)) })
}

// InputsLike returns the inputs of s with the spelling of other wherever both mean the same, as an equal value in
// another unit does, or a default that is written out.
func (s *Scenario) InputsLike(other *Scenario) []result.Setting {
	own, theirs := valuesByPath(s.Inputs), valuesByPath(other.Inputs)
	isRespelled := func(in result.Setting) bool {
		a, b := own[in.Path], theirs[in.Path]
		// The settings hold only the mean of a random duration.
		isRandom := strings.Contains(a+b, "(") && (s.isRandom() || other.isRandom())
		return a != b && !isRandom && s.agreesWith(other, in.Path)
	}
	kept := slices.DeleteFunc(slices.Clone(s.Inputs), isRespelled)
	for _, in := range other.Inputs {
		if isRespelled(in) {
			kept = append(kept, in)
		}
	}
	return kept
}

func valuesByPath(inputs []result.Setting) map[string]string {
	values := map[string]string{}
	for _, in := range inputs {
		values[in.Path] = in.Value
	}
	return values
}

func (s *Scenario) isRandom() bool {
	return slices.ContainsFunc(s.Strategies, func(st Strategy) bool { return st.Settings.IsRandom() })
}

// agreesWith reports whether the setting at path is known to have the same decoded value in both scenarios, for every
// strategy that it applies to.
func (s *Scenario) agreesWith(other *Scenario, path string) bool {
	only, path := cutStrategy(path)
	agrees := false
	for i := range s.Strategies {
		a := &s.Strategies[i]
		j := slices.IndexFunc(other.Strategies, func(b Strategy) bool { return b.Name == a.Name })
		isRenamed := i == s.Baseline() && j < 0 && s.trees[other.Strategies[other.Baseline()].Name] == nil
		if isRenamed {
			j = other.Baseline()
		}
		if j < 0 || only != "" && only != a.Name && only != other.Strategies[j].Name {
			continue
		}
		x, y := a.Settings.decoded(path), other.Strategies[j].Settings.decoded(path)
		if x == nil || y == nil || !isSameValue(x, y) {
			return false
		}
		agrees = true
	}
	return agrees
}

// isSameValue reports whether two decoded values are equal, apart from the rounding of a conversion between units.
func isSameValue(x, y any) bool {
	a, b := reflect.Indirect(reflect.ValueOf(x)), reflect.Indirect(reflect.ValueOf(y))
	if a.CanFloat() && b.CanFloat() {
		return math.Abs(a.Float()-b.Float()) <= 1e-12*math.Abs(a.Float())
	}
	return reflect.DeepEqual(x, y)
}

// decoded returns the field that holds the setting at path or, if it has none of its own, the smallest struct or map
// that it is decoded into. It returns nil if that is not part of s.
func (s *Settings) decoded(path string) any {
	keys := strings.Split(path, ".")
	v := reflect.ValueOf(s).Elem()
	switch {
	case !isSetting(keys[0]), path == "client.split" && s.Applications != nil: // They have another default.
		return nil
	case keys[0] == "event" && len(keys) > 1:
		for _, e := range s.Events {
			if e.Name == keys[1] {
				return e
			}
		}
		return nil
	case keys[0] == "workload" && len(keys) > 1:
		all := slices.Concat(s.Workloads, s.Recorded())
		i := slices.IndexFunc(all, func(w Workload) bool { return w.Name == keys[1] })
		if i < 0 {
			return nil
		}
		v, keys = reflect.ValueOf(all[i]), keys[2:]
	}
	for _, key := range keys {
		inner := reflect.Indirect(v)
		if inner.Kind() != reflect.Struct {
			break
		}
		settings := schema.Settings(inner.Type(), "")
		i := slices.IndexFunc(settings, func(s schema.Setting) bool { return s.Key == key })
		if i < 0 {
			break
		}
		v = inner.FieldByIndex(settings[i].Field.Index)
	}
	return v.Interface()
}
