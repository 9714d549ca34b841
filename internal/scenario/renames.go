package scenario

import (
	"slices"
	"strings"

	"hotslot/internal/scenario/application"
	"hotslot/sim/fault"
	"hotslot/sim/slots"
	"hotslot/workloads/keypattern"
)

// A Rename says that the keys of a workload have a new pattern in a later version of a scenario or its recording.
type Rename struct{ Workload, From, To string }

// keepsTag reports whether both patterns have no hash tag, a constant one, or a variable one.
func (r Rename) keepsTag() bool {
	_, hadTag := slots.Tag(r.From)
	_, hasTag := slots.Tag(r.To)
	return hadTag == hasTag && keypattern.HasVariableTag(r.From) == keypattern.HasVariableTag(r.To)
}

// isCosmetic reports whether r changes neither how the keys spread over slots nor, by much, their size.
func (r Rename) isCosmetic() bool {
	const maxAddedBytes = 32
	return r.keepsTag() && len(r.To)-len(r.From) <= maxAddedBytes
}

// apply gives a new pattern that is not declared the size of the one that it replaces. The old pattern
// takes the new key names if the change is cosmetic, so that popular keys are on the same nodes in both versions.
func (r Rename) apply(m *application.Model, declarations map[string]*value) {
	if r.isCosmetic() {
		m.Aliases[r.From] = r.To
	}
	if earlier := declarations[r.From]; earlier != nil && declarations[r.To] == nil {
		size := m.Sizes[r.From]
		if !r.keepsTag() {
			size.Tags = 0
			earlier = earlier.filter(func(key string) bool { return key != "tag_count" })
		}
		m.Sizes[r.To], declarations[r.To] = size, earlier
	}
}

// An Alignment removes the differences between two versions of a scenario that should not affect their comparison.
type Alignment struct {
	Renames []Rename
	// Unpaired lists the workload tables that the other version lacks. They get the last random streams.
	Unpaired []string
	// TestLengths holds, by application, the requests that its test makes as a multiple of those that it declares.
	TestLengths map[string]float64
	// Startup holds, by application, start-up commands that the other version declares.
	Startup map[string][]string
}

// RenamesUnderFaults returns the cosmetic changes to keys settings if the scenario has a fault. The harm that
// the fault does would otherwise depend on whether the popular key numbers happen to hash to the nodes that it hits.
// Constant keys and tags are left out, because their slots are real.
func RenamesUnderFaults(before, after *Scenario) (renames []Rename) {
	old, cur := &before.Strategies[before.Baseline()].Settings, &after.Strategies[after.Baseline()].Settings
	if !slices.ContainsFunc(cur.Events, func(e fault.Event) bool { return e.Do.Has(fault.Fault) }) {
		return nil
	}
	for _, w := range cur.Workloads {
		was := old.Workload(w.Name)
		if was == nil || !w.hashesKeyNumber() || !was.hashesKeyNumber() {
			continue
		}
		r := Rename{Workload: w.Name, From: was.KeyPattern, To: w.KeyPattern}
		isReplaced := !cur.usesPattern(r.From) && !old.usesPattern(r.To)
		if isReplaced && r.isCosmetic() && patternVerbs(r.From) == patternVerbs(r.To) {
			renames = append(renames, r)
		}
	}
	return renames
}

// hashesKeyNumber reports whether w has at least 100 keys, whose numbers determine their slots.
func (w *Workload) hashesKeyNumber() bool {
	hashed := w.KeyPattern
	if tag, tagged := slots.Tag(hashed); tagged {
		hashed = tag
	}
	return w.Count >= 100 && strings.Contains(patternVerbs(hashed), "d")
}

func (s *Settings) usesPattern(pattern string) bool {
	return slices.ContainsFunc(s.Workloads, func(w Workload) bool { return w.KeyPattern == pattern })
}

// renameKeys applies the result of [RenamesUnderFaults] to w.
func (w *Workload) renameKeys(renames []Rename) {
	for _, r := range renames {
		if r.Workload == w.Name && r.From == w.KeyPattern {
			w.KeyPattern = r.To
		}
	}
}
