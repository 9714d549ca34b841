package scenario

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"hotslot/internal/patch"
	"hotslot/internal/scenario/schema"
	"hotslot/sim/fault"
)

// A usage is a setting that the file or the command line sets for one strategy.
type usage struct {
	*Settings
	path    string // such as "workload.api.ttl"
	setting string // the Path of its Setting, such as "workload.NAME.ttl"
	value   *value

	parent   *value       // for a workload or event setting, the table that contains it
	workload *Workload    // nil unless it is a workload setting
	event    *fault.Event // nil unless it is an event setting
}

// An IgnoredSetting is a value that a scenario sets in vain.
type IgnoredSetting struct {
	Path   patch.Path
	Reason string // completes "has no effect", and says what to write
}

// IgnoredSettings returns the settings of which [Scenario.Notes] says that they have no effect, or that they do not
// apply to the scripts of a workload.
func (s *Scenario) IgnoredSettings() []IgnoredSetting {
	all := s.unusedSettings()
	for i := range s.Strategies {
		st := &s.Strategies[i].Settings
		j := slices.IndexFunc(st.Workloads, func(w Workload) bool { return st.ignoresScriptCost(&w) })
		costs := s.trees[s.Strategies[i].Name].find("node.costs.commands")
		if j < 0 || costs == nil {
			continue
		}
		reason := "on the workload " + st.Workloads[j].Name + ", which has script or script_time. Use script_time"
		for _, command := range costs.table().keys {
			if ClassOf(patch.Key("node", "costs", "commands", command)) == ClassSystem {
				all = append(all, IgnoredSetting{patch.Path(costs.get(command).path), reason})
			}
		}
	}
	return all
}

// unusedSettings returns the values that the scenario sets but that have no effect in any strategy that uses them.
func (s *Scenario) unusedSettings() (all []IgnoredSetting) {
	type unused struct{ source, path, reason string }
	var candidates []unused
	effective := map[string]bool{} // by the path at which the value was written
	for i := range s.Strategies {
		for _, u := range s.usages(&s.Strategies[i]) {
			if u.workload != nil && u.value.path == u.parent.path && u.ApplicationOf(u.workload.Name) != nil {
				continue // The value comes from the recording.
			}
			c := unused{u.value.path, u.path, u.unmetRequirement()}
			if strings.HasPrefix(c.source, "strategy.") {
				c.path = c.source
			}
			effective[c.source] = effective[c.source] || c.reason == ""
			candidates = append(candidates, c)
		}
	}
	for _, c := range candidates {
		ignored := IgnoredSetting{patch.Path(c.path), c.reason}
		if !effective[c.source] && !slices.Contains(all, ignored) {
			all = append(all, ignored)
		}
	}
	return all
}

// unusedSettingNotes returns notes about the unused settings. Those with the same unmet requirement share a note.
func (s *Scenario) unusedSettingNotes() (notes []string) {
	var reasons []string
	paths := map[string][]string{} // by reason
	for _, u := range s.unusedSettings() {
		if paths[u.Reason] == nil {
			reasons = append(reasons, u.Reason)
		}
		paths[u.Reason] = append(paths[u.Reason], string(u.Path))
	}
	for _, reason := range reasons {
		verb := "has"
		if len(paths[reason]) > 1 {
			verb = "have"
		}
		notes = append(notes, fmt.Sprintf("%s: %s no effect %s", strings.Join(paths[reason], ", "), verb, reason))
	}
	return notes
}

// usages returns the settings of a strategy that are written with a value other than
// their default. Values from a library profile or a node type are not included.
func (s *Scenario) usages(strategy *Strategy) (all []usage) {
	st, tree := &strategy.Settings, s.trees[strategy.Name]
	for _, setting := range slices.Concat(allSettings()...) {
		add := func(u usage, in *value, key string) {
			u.Settings, u.setting, u.parent, u.value = st, setting.Path, in, in.find(key)
			u.path += key
			known := slices.ContainsFunc(all, func(o usage) bool { return o.path == u.path })
			if u.value != nil && !known && !setting.isDefault(u.value) {
				all = append(all, u)
			}
		}
		switch table, key, _ := strings.Cut(strings.Replace(setting.Path, ".NAME.", ".", 1), "."); table {
		case "prices":
			add(usage{}, s.trees[""], setting.Path)
		case "workload":
			for i := range st.Workloads {
				w := &st.Workloads[i]
				add(usage{path: "workload." + w.Name + ".", workload: w}, tree.get(table).get(w.Name), key)
			}
		case "event":
			for i := range st.Events {
				e := &st.Events[i]
				add(usage{path: "event." + e.Name + ".", event: e}, tree.get(table).get(e.Name), key)
			}
		case "client":
			add(usage{}, tree, setting.Path)
			if key != "cores" && key != "connections" { // the proxy defines these itself
				setting.Path = "proxy." + key
				add(usage{}, tree, setting.Path)
			}
		default:
			add(usage{}, tree, setting.Path)
		}
	}
	return all
}

// isDefault reports whether writing v is the same as omitting the setting.
func (s *Setting) isDefault(v *value) bool {
	if s.Path == "cluster.primaries" { // the default depends on cluster.kind
		return v.data == int64(1)
	}
	written, standard := fmt.Sprint(v.data), cmp.Or(strings.Trim(s.Default, `"`), "0")
	return written == standard || v.data == false && standard == "0" ||
		parseEqual(schema.ParseDuration, written, standard) || parseEqual(schema.ParseSize, written, standard)
}

// parseEqual reports whether a and b are valid and have the same value.
func parseEqual[T comparable](parse func(string) (T, error), a, b string) bool {
	x, err1 := parse(a)
	y, err2 := parse(b)
	return err1 == nil && err2 == nil && x == y
}

// unmetRequirement returns the reason of the first requirement that u does not meet, or ""
// if it meets all of them.
func (u usage) unmetRequirement() string {
	for _, r := range requirements {
		if r.covers(u.setting) && !r.met(&u) {
			return r.reason
		}
	}
	if key, ok := strings.CutPrefix(u.setting, "workload.NAME.cache."); ok {
		// A workload's cache has the requirements of client.cache in a scenario with only that workload.
		alone := *u.Settings
		alone.Client.Cache = *u.workload.Cache
		alone.Workloads = []Workload{*u.workload}
		u.Settings, u.setting = &alone, "client.cache."+key
		return strings.NewReplacer("client.", "", "a workload", "this workload").Replace(u.unmetRequirement())
	}
	key, ok := strings.CutPrefix(u.setting, "proxy.")
	if !ok || key == "cores" {
		return ""
	}
	// A proxy is a client of the cluster, so its client settings have the same requirements.
	direct := *u.Settings
	direct.Client, direct.Proxy.Pods = u.Proxy.ClientConfig(&u.Client), 0
	u.Settings, u.setting = &direct, "client."+key
	return strings.ReplaceAll(u.unmetRequirement(), "client.", "proxy.")
}

// A requirement is a condition without which some settings have no effect.
type requirement struct {
	prefix   string // common prefix of the settings' paths
	settings string // the rest of each path, separated by spaces; * matches any text
	reason   string // completes "has no effect", and says what to write
	met      func(*usage) bool
}

// covers reports whether r applies to the setting with the given path.
func (r *requirement) covers(setting string) bool {
	rest, ok := strings.CutPrefix(setting, r.prefix)
	return ok && slices.ContainsFunc(strings.Fields(r.settings), func(pattern string) bool {
		matches, _ := path.Match(pattern, rest) // the patterns are valid
		return matches
	})
}
