package gate

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"hotslot/result"
)

// ownWorkloads returns the names of the workload tables that are in the first list of inputs, but not in the second.
// It returns nil if the second is empty, as in a result that does not record its settings.
func ownWorkloads(inputs, other []result.Setting) []string {
	if len(other) == 0 {
		return nil
	}
	shared := namedTables("workload", other)
	return slices.DeleteFunc(slices.Sorted(maps.Keys(namedTables("workload", inputs))), func(name string) bool {
		return shared[name] != nil
	})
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
