// Package scenario loads and validates scenario files.
//
// A scenario is a TOML file that describes a cluster, its workloads and a schedule of
// events. Each strategy is a patch applied to those settings, and the SLO holds the
// limits that each must meet. [Read] and [Parse] return a [Scenario] with the
// patches applied, defaults filled in and all values validated. [Scenario.Apply] is the only way to vary one.
//
// Each setting is a struct field whose tags define its name, default and valid range;
// see package schema. The tags drive decoding, error messages, the settings reference
// and the JSON Schema. Constraints that involve several settings are in checks.go,
// check_events.go and workload.go. Loading does not stop at the first problem: the
// returned [Errors] gives the line and setting of each one. Conflicts between settings
// are reported once every value is valid in itself.
package scenario

import (
	"slices"

	"hotslot/internal/patch"
	"hotslot/internal/scenario/catalog"
	"hotslot/internal/scenario/threshold"
	"hotslot/result"
)

// A Scenario is a loaded scenario file: the strategies to compare and the SLO that
// they must meet.
type Scenario struct {
	File        string                    // base name of the file
	Text        string                    // contents of the file
	Hash        string                    // 16 hex digits identifying the file and its recordings
	Title       string                    `toml:"title" common:"true" about:"one-line title, such as the question that the scenario answers"`
	Description string                    `toml:"description" about:"longer explanation of what the scenario shows"`
	Seed        uint64                    `toml:"seed" default:"1" about:"random seed of the first run; later runs use consecutive seeds"`
	Seeds       int                       `toml:"seeds" common:"true" default:"1" range:"1 to 10000" or:"auto" about:"runs per strategy, each with its own seed; two or more give confidence intervals; \"auto\" adds seeds until results are conclusive"`
	AutoSeeds   bool                      // set by seeds = "auto", in which case Seeds is the maximum
	Strategies  []Strategy                // in file order; never empty
	Basis       Basis                     `toml:"basis"`
	Prices      Prices                    `toml:"prices"`
	NodeTypes   map[string]CustomNodeType `toml:"node_types"`
	Catalog     catalog.Catalog           // built-in node types and NodeTypes
	Objectives  []string                  `toml:"slo" common:"true" also:"sla, objectives" about:"limits that every strategy must meet, such as [\"p99 < 5ms\"]; see simulate list metrics"`
	SLO         []threshold.Threshold     // for each strategy, the Objectives, those of the options, and the defaults
	Assertions  []threshold.Threshold     // in file order, with "*" expanded for each strategy

	CalibrationFile string      `toml:"calibration" advanced:"true" about:"experimental: file written by simulate bench --calibrate; its measurements replace those in node.costs and network.latency"`
	Calibration     Calibration // zero if there is none

	MeasuredCPU float64 `toml:"measured_cpu" unit:"share" range:"1% to 95%" also:"cpu_utilization, engine_cpu" about:"measured CPU of the busiest node's main thread at the file's highest load, such as \"35%\"; node.costs.speed is fitted to it"`

	Accept Approvals `toml:"accept" about:"intended changes and their sizes, such as { p99 = \"2.5ms\" }; a failed simulate compare prints the line to add"`

	// Declared lists every strategy, including those that were not selected to run.
	Declared []result.Declaration
	// Inputs lists the values that the file and the options set; see [result.Scenario].
	Inputs     []result.Setting
	trees      map[string]*value // the settings of each strategy, and under "" the whole file; see Written
	tables     *value            // the table of each strategy, with [vary] expanded
	overrides  *value            // the settings from the command line, or nil
	binding    *shared           // its caches speed up Apply
	shared     *value            // the settings of all strategies, without the overrides
	input      input             // what it was loaded from; see Apply
	sweeps     []string          // paths of the settings in [vary]
	overridden []override        // see Overrides
	scaled     bool              // Options.Load changed the offered load
}

// The minimum and maximum number of seeds with seeds = "auto".
const (
	MinAutoSeeds = 4
	MaxAutoSeeds = 100
)

// FixSeedCount replaces seeds = "auto" with [MinAutoSeeds]. It is meant for searches
// that run many strategies.
func (s *Scenario) FixSeedCount() {
	if s.AutoSeeds {
		s.AutoSeeds, s.Seeds = false, MinAutoSeeds
	}
}

// Baseline returns the index of the strategy that the others are compared with: the
// one named "baseline", or else the first.
func (s *Scenario) Baseline() int {
	return max(0, slices.IndexFunc(s.Strategies, func(st Strategy) bool { return st.Name == baselineName }))
}

// Strategy returns the strategy with the given name, or nil if there is none.
func (s *Scenario) Strategy(name string) *Strategy {
	if i := slices.IndexFunc(s.Strategies, func(st Strategy) bool { return st.Name == name }); i >= 0 {
		return &s.Strategies[i]
	}
	return nil
}

// A Strategy is a named variation of the scenario's settings.
type Strategy struct {
	Name        string
	Description string // see [result.Strategy.Description]
	Expect      result.Expectation
	Month       int            // in which a capacity review starts it, from 1; 0 if it states none
	Changes     patch.Patch    // in file order
	Replaced    map[string]any // the values that Changes overrides, by path, where the scenario sets them
	Settings    Settings       // the scenario's settings with the changes applied
}
