package scenario

import "hotslot/internal/scenario/application"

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

// A Rename says that the keys of a workload have a new pattern in a later version of a scenario or its recording.
type Rename struct {
	Workload, From, To string

	KeepsTag   bool // both patterns have no hash tag, a constant one, or a variable one
	IsCosmetic bool // neither the spread of the keys over slots changes nor, by much, their size
}

// apply gives a new pattern that is not declared the size of the one that it replaces. The old pattern
// takes the new key names if the change is cosmetic, so that popular keys are on the same nodes in both versions.
func (r Rename) apply(m *application.Model, declarations map[string]*value) {
	if r.IsCosmetic {
		m.Aliases[r.From] = r.To
	}
	if earlier := declarations[r.From]; earlier != nil && declarations[r.To] == nil {
		size := m.Sizes[r.From]
		if !r.KeepsTag {
			size.Tags = 0
			earlier = earlier.filter(func(key string) bool { return key != "tag_count" })
		}
		m.Sizes[r.To], declarations[r.To] = size, earlier
	}
}

// renameKeys gives w its new key pattern, if it has one.
func (w *Workload) renameKeys(renames []Rename) {
	for _, r := range renames {
		if r.Workload == w.Name && r.From == w.KeyPattern {
			w.KeyPattern = r.To
		}
	}
}
