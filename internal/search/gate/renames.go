package gate

import (
	"slices"
	"strings"

	"hotslot/internal/scenario"
	"hotslot/sim/fault"
	"hotslot/sim/slots"
	"hotslot/workloads/keypattern"
)

// newRename classifies a change to the key pattern of a workload.
func newRename(workload, from, to string) scenario.Rename {
	const maxAddedBytes = 32
	_, hadTag := slots.Tag(from)
	_, hasTag := slots.Tag(to)
	r := scenario.Rename{Workload: workload, From: from, To: to}
	r.KeepsTag = hadTag == hasTag && keypattern.HasVariableTag(from) == keypattern.HasVariableTag(to)
	r.IsCosmetic = r.KeepsTag && len(to)-len(from) <= maxAddedBytes
	return r
}

// renamesUnderFaults returns the cosmetic changes to keys settings if the scenario has a fault. The harm that
// the fault does would otherwise depend on whether the popular key numbers happen to hash to the nodes that it hits.
// Constant keys and tags are left out, because their slots are real.
func renamesUnderFaults(before, after *scenario.Scenario) (renames []scenario.Rename) {
	old, cur := &before.Strategies[before.Baseline()].Settings, &after.Strategies[after.Baseline()].Settings
	if !slices.ContainsFunc(cur.Events, func(e fault.Event) bool { return e.Do.Has(fault.Fault) }) {
		return nil
	}
	for _, w := range cur.Workloads {
		was := old.Workload(w.Name)
		if was == nil || !hashesKeyNumber(&w) || !hashesKeyNumber(was) {
			continue
		}
		r := newRename(w.Name, was.KeyPattern, w.KeyPattern)
		isReplaced := !usesPattern(cur, r.From) && !usesPattern(old, r.To)
		if isReplaced && r.IsCosmetic && keypattern.Verbs(r.From) == keypattern.Verbs(r.To) {
			renames = append(renames, r)
		}
	}
	return renames
}

// hashesKeyNumber reports whether w has at least 100 keys, whose numbers determine their slots.
func hashesKeyNumber(w *scenario.Workload) bool {
	hashed := w.KeyPattern
	if tag, tagged := slots.Tag(hashed); tagged {
		hashed = tag
	}
	return w.Count >= 100 && strings.Contains(keypattern.Verbs(hashed), "d")
}

func usesPattern(s *scenario.Settings, pattern string) bool {
	return slices.ContainsFunc(s.Workloads, func(w scenario.Workload) bool { return w.KeyPattern == pattern })
}
