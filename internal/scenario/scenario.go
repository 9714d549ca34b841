// Package scenario reads scenario files: TOML becomes plain structs with all defaults and checked values. A strategy
// is a patch of the file's tables; a threshold is a condition that a strategy must meet.
//
// A setting is a field of a struct, and the tags of the field are its row in the schema: see package schema. Reading,
// errors, lists and the JSON Schema of editors come from there. What depends on several settings is a check in
// checks.go, workload.go or check_events.go. An error has all mistakes of a file, each with line, setting, value and
// remedy.
//
// Not checked: whether an event that waits for another one happens before the run ends.
package scenario

import (
	"slices"

	"hotslot/internal/measurement"
	"hotslot/result"
)

// A Scenario is one file: a question, the strategies that answer it, and their thresholds.
type Scenario struct {
	File        string      // base name of the file
	Text        string      // its content
	Hash        string      // of its bytes and those of the recordings that it plays, 16 hexadecimal digits
	Title       string      `toml:"title" about:"one-line title, such as the question that the scenario answers"`
	Description string      `toml:"description" about:"longer explanation of what the scenario shows"`
	Seed        uint64      `toml:"seed" default:"1" about:"random seed of the first run; later runs use consecutive seeds"`
	Seeds       int         `toml:"seeds" default:"1" range:"1 to 10000" or:"auto" about:"runs per strategy, each with its own seed; two or more give confidence intervals; \"auto\" adds seeds until results are conclusive"`
	AutoSeeds   bool        // seeds = "auto"; Seeds is the most then
	Strategies  []Strategy  // in the order of the file; at least one
	Capacity    Capacity    `toml:"capacity"`
	Prices      Prices      `toml:"prices"`
	Thresholds  []Threshold // in the order of the file, those of "*" for each strategy
	Limits      []Threshold // what capacity.slo asks of each strategy; else thresholds that too much load breaks

	// Declared lists every strategy, including those that were not selected to run.
	Declared   []result.Declaration
	sweeps     []string   // paths of the settings in [vary]
	overridden []override // see Overrides
	deprecated Errors     // see Deprecations
	scaled     bool       // Options.Load changed the offered load
}

// Of seeds = "auto": how many there are at least, and at most.
const (
	MinAutoSeeds = 4
	MaxAutoSeeds = 100
)

// FixSeedCount settles for the fewest seeds if results would decide their number, for searches that try many strategies.
func (s *Scenario) FixSeedCount() {
	if s.AutoSeeds {
		s.AutoSeeds, s.Seeds = false, MinAutoSeeds
	}
}

// Capacity configures the search for the highest load.
type Capacity struct {
	SLO []string `toml:"slo" about:"objectives that the capacity search must meet, such as [\"p99 < 5ms\"]; defaults to the thresholds that set such limits"`
}

// Baseline returns the index of the strategy that the others are compared with: the one named baseline, else the first.
func (s *Scenario) Baseline() int {
	return max(0, slices.IndexFunc(s.Strategies, func(st Strategy) bool { return st.Name == baselineName }))
}

// A Strategy is a named patch of the scenario.
type Strategy struct {
	Name     string
	Changes  []Change // in the order of the file
	Settings Settings // of the scenario with the patch applied
}

// A Change is one value that a strategy sets.
type Change struct {
	Path  string // such as "workload.page-views.shards"
	Value any    // bool, int64, float64, string, or a list of them as []any
}

// A Threshold is a condition that a strategy passes or fails.
type Threshold struct {
	Strategy string // whose value it is about
	Expr     string // as written
	Line     int    // of the file; 0: from the command line
	Quantity measurement.Quantity
	Op       string // "<", "<=", ">", ">=", "==", "!=", "in", "within"
	// The right side: Factor times a Reference or, if that is nil, Low (and High, for "in") in the metric's unit. For
	// "within", Tolerance is the share by which the value may be off, 0 to 1.
	Low, High float64
	Factor    float64
	Reference *Reference
	Tolerance float64
	// With EachSeed the condition applies to each run, and must be true in a share of them from SeedsLow to SeedsHigh,
	// 0 to 1. Without it the condition applies to the mean.
	EachSeed            bool
	SeedsLow, SeedsHigh float64
}

// A Reference is a value that a threshold compares with: of another strategy, or another quantity of its own.
type Reference struct {
	Strategy string
	Quantity measurement.Quantity
}
