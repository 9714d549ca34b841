package gate

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"hotslot/internal/scenario"
	"hotslot/internal/scenario/threshold"
	"hotslot/internal/tomlindex"
	"hotslot/result"
	"hotslot/workloads"
)

// A naming gives one version of a scenario the names and the order of another. Both affect a run, because they assign
// the random streams, although they do not change what the scenario describes. It implements [scenario.Rewriter].
type naming struct {
	workloads, events map[string]string    // the new names
	declared          map[string]flatTable // the version's own workload tables, by their old names
	other             []result.Setting     // the inputs of the other version
}

func newNaming(inputs, other []result.Setting) *naming {
	return &naming{
		workloads: counterparts("workload", inputs, other),
		events:    counterparts("event", inputs, other),
		declared:  namedTables("workload", inputs),
		other:     other,
	}
}

// namedLike returns s with the names that another version gives to its workloads and events, and with that version's
// order of workloads, events and commands in a mix. The other version is given by its [scenario.Scenario.Inputs].
// It returns s itself if s refers to a name in a way that cannot be followed.
func namedLike(s *scenario.Scenario, other []result.Setting) *scenario.Scenario {
	renamed, err := s.Rewrite(newNaming(s.Inputs, other))
	if err != nil {
		return s
	}
	return renamed
}

// onlyNamesDiffer reports whether two lists of inputs have other names for workloads or events, and no other
// difference.
func onlyNamesDiffer(inputs, other []result.Setting) bool {
	n := newNaming(inputs, other)
	renamed := map[string]string{}
	for _, in := range inputs {
		renamed[n.dottedPath(in.Path)] = in.Value
	}
	return len(n.workloads)+len(n.events) > 0 && maps.Equal(renamed, valuesByPath(other))
}

// workload returns the new name of a workload. Those that come from an application follow its name.
func (n *naming) workload(name string) string {
	if renamed, ok := n.workloads[name]; ok {
		return renamed
	}
	kindOf := func(name string) workloads.Kind { return workloads.Kind(strings.Trim(n.declared[name]["kind"], `"'`)) }
	for i, c := range name {
		renamed, ok := n.workloads[name[:i]]
		if ok && c == '-' && kindOf(name[:i]) == workloads.KindApplication && kindOf(name) == "" {
			return renamed + name[i:]
		}
	}
	return name
}

func (n *naming) event(name string) string { return cmp.Or(n.events[name], name) }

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

// Key returns the new form of a key in the table at path.
func (n *naming) Key(path []string, key string) string {
	switch within := settingPath(path); {
	case slices.Equal(within, []string{"workload"}):
		return n.workload(key)
	case slices.Equal(within, []string{"event"}):
		return n.event(key)
	}
	return key
}

// Text returns the new form of the string at path.
func (n *naming) Text(path []string, text string) string {
	within := settingPath(path)
	switch {
	case path[0] == "slo" || path[0] == "assertions":
		return threshold.Rename(text, n.workload, n.event)
	case path[0] == "basis" || len(within) == 3 && within[0] == "workload" && within[2] == "basis_name":
		return n.dottedPath(text)
	case len(within) != 3:
	case within[0] == "workload" && within[2] == "part_of":
		return n.workload(text)
	case within[0] == "event" && slices.Contains([]string{"after", "of", "event"}, within[2]):
		return n.event(text)
	}
	return text
}

// dottedPath returns the new form of a dotted path, such as those in [basis].
func (n *naming) dottedPath(text string) string {
	keys := strings.Split(text, ".")
	for i, key := range keys {
		keys[i] = n.Key(keys[:i], key)
	}
	return strings.Join(keys, ".")
}

// Order sorts the keys of the table at path as in the other version, if their order affects a run.
// Keys that the other version lacks come last.
func (n *naming) Order(path, keys []string) {
	within, dotted := settingPath(path), strings.Join(path, ".")
	var order []string
	for _, s := range n.other {
		if len(within) == 1 && (within[0] == "workload" || within[0] == "event") {
			if rest, ok := strings.CutPrefix(s.Path, dotted+"."); ok {
				name, _, _ := strings.Cut(rest, ".")
				order = append(order, name)
			}
		} else if s.Path == dotted && strings.HasSuffix(dotted, ".mix") {
			order = inOrderOf(s.Value, keys)
		}
	}
	place := func(key string) uint { return uint(slices.Index(order, key)) } //nolint:gosec // -1 sorts last.
	slices.SortStableFunc(keys, func(a, b string) int { return cmp.Compare(place(a), place(b)) })
}

// inOrderOf returns those of keys that an inline TOML table has, in the table's order.
func inOrderOf(table string, keys []string) []string {
	offsets := tomlindex.Of("t = " + table).Offsets
	offset := func(key string) int { return offsets[tomlindex.Join("t", key)] }
	keys = slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return offset(key) == 0 })
	slices.SortFunc(keys, func(a, b string) int { return cmp.Compare(offset(a), offset(b)) })
	return keys
}
