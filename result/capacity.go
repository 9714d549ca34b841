package result

import (
	"cmp"
	"math"
	"slices"
)

// CapacitySchema identifies the JSON format of a [Capacity].
const CapacitySchema = "hotslot.capacity/5"

// The shares of a node's resources that a review allows by default. A search for the number of primaries applies only
// the first.
const (
	DefaultMaxCPU       = 0.7
	DefaultMaxMemory    = 0.8
	DefaultMaxBandwidth = 0.8
)

// A Capacity is the result of a capacity search: the highest load at which each
// strategy meets its limits. If Vary is set, it instead holds the smallest value of
// that setting with which each strategy meets its limits at the given Load.
type Capacity struct {
	Schema     string             `json:"schema"`
	Scenario   Scenario           `json:"scenario"`
	Model      Model              `json:"model"`
	Limits     []string           `json:"slo"` // the limits, as threshold expressions
	Strategies []StrategyCapacity `json:"strategies"`
	// Winner names the best strategy with a confirmed answer, if there is one, and Decision says why it is the best.
	Winner   string    `json:"winner,omitzero"`
	Decision *Decision `json:"decision,omitempty"`
	Load     float64   `json:"load_factor,omitzero"` // multiple of the scenario's offered load
	Vary     string    `json:"vary,omitzero"`        // path of the setting that was varied
	From     int       `json:"from,omitzero"`        // smallest allowed value of Vary
	To       int       `json:"to,omitzero"`          // largest allowed value of Vary
	// limit on the busiest node's CPU that reserves headroom; 0 for none
	MaxCPU     float64 `json:"max_cpu,omitzero"`
	Operations float64 `json:"max_operations"` // limit on the operations in the runs of all strategies
	// nodes killed before measuring, such as "busiest primary"
	Killed   string `json:"killed_nodes,omitzero"`
	Currency string `json:"currency,omitzero"` // empty if the scenario has no prices
	Runs     int    `json:"runs"`              // number of runs that the search used
	// interrupted, so the intervals are wider than usual
	Partial bool `json:"partial"`
	// SavedScenario holds the scenario with the Runs of all strategies.
	SavedScenario
	// command that looks for mitigations if no value of Vary is enough; may be empty
	AdviseCommand string `json:"advise_command,omitzero"`
}

// A StrategyCapacity is the capacity of one strategy.
type StrategyCapacity struct {
	Name      string    `json:"name"`
	Certainty Certainty `json:"certainty"`
	// Runs holds the plain runs at the answer, and LimitRuns those beyond it. An estimate has none.
	Runs      []PlainRun `json:"runs"`
	LimitRuns []PlainRun `json:"limit_runs"`
	// Factor brackets the capacity, as multiples of the scenario's load. All limits hold
	// at Factor[0], and one fails at Factor[1]. Factor[0] is 0 if no load passed, and
	// Factor[1] is unknown if no load failed. An inconclusive run has not failed.
	Factor [2]Number     `json:"load_factor"`
	Rate   [2]Number     `json:"ops_per_s"` // throughput at Factor[0] and offered load at Factor[1], in ops/s
	Limit  CapacityLimit `json:"bottleneck"`
	// sorted by load or value; as certain as the answer
	Curve []LoadPoint `json:"curve"`
	// with Vary, the smallest sufficient value; 0 if there is none
	RequiredValue int          `json:"required_value,omitzero"`
	Memory        float64      `json:"memory_needed,omitzero"` // share of maxmemory that the fullest primary needs
	Cost          CapacityCost `json:"cost"`                   // zero if nothing passed
	// main thread utilization of the busiest node at the answer, before any failure
	CPU float64 `json:"cpu,omitzero"`
	// with Killed, the failure at the answer or, if there is none, at Limit
	Failure *Failure `json:"failure,omitempty"`
	// the estimated gain from the node type's enhanced I/O, and the answer's run at the low end of its range; nil if
	// nothing is estimated or nothing passed
	EnhancedIO *Assumption `json:"enhanced_io,omitempty"`
	// at the answer or, if there is none, at Limit
	Footprint  Footprint `json:"footprint"`
	IsBaseline bool      `json:"is_baseline,omitzero"`
	// as in [Strategy]
	OtherQuestion []TradeOff `json:"other_question,omitempty"`
	Caveats       Caveats    `json:"caveats,omitempty"`
	// at the answer; see [Strategy.Throttles]
	Throttles []TradeOff `json:"throttles,omitempty"`
	// of the runs at the answer or else at the limit, and about a start on which the answer depends
	Doubts Doubts `json:"doubts,omitempty"`

	Target
}

// IsConfirmed reports whether plain runs show the answer for every strategy.
func (c *Capacity) IsConfirmed() bool {
	return !slices.ContainsFunc(c.Strategies, func(s StrategyCapacity) bool { return s.Certainty != Confirmed })
}

// HasLimit reports whether expr, an entry of [Capacity.Limits], applies to this strategy.
func (c *StrategyCapacity) HasLimit(expr string) bool {
	return slices.ContainsFunc(c.Limits, func(l Condition) bool { return l.Expr == expr })
}

// NoLoadPasses reports whether no load or value that was tried met the limits.
func (c *StrategyCapacity) NoLoadPasses() bool { return c.Factor[0] == 0 }

// IsUnlimited reports whether the search has ended without reaching a limit, so that the capacity may be much higher.
func (c *StrategyCapacity) IsUnlimited() bool {
	return math.IsNaN(float64(c.Factor[1])) && c.Limit.Kind == ""
}

// A CapacityLimit describes the first bottleneck: what fails just above the highest load, or
// just below the smallest sufficient value, or at the most promising value if none is enough.
type CapacityLimit struct {
	SLO   Condition `json:"slo,omitzero"` // the limit that fails; zero if none does
	Node  string    `json:"node,omitzero"`
	Slot  int       `json:"slot"` // -1 if no slot stands out
	Key   string    `json:"key,omitzero"`
	Value int       `json:"value,omitzero"` // with Vary, the value at which the limit fails
	Text  string    `json:"text"`           // in a few words
	// the cause in full, if no load passes and there is more to say than Text does
	Explanation string `json:"explanation,omitzero"`

	Kind CheckKind `json:"run,omitzero"` // the run in which the limit fails
	// what stands out in the use of the resource that is the bottleneck; may be nil
	Culprit *Culprit `json:"culprit,omitempty"`

	Strategy *Strategy  `json:"-"` // outcome at that load; nil if no limit failed or after decoding from JSON
	Measured *Threshold `json:"-"` // the failing limit with its measured value; may be nil
}

// Cause returns the finding that explains l, or nil. If nodes fail at the full load, the cluster has already recovered
// at a light one, so a finding about the load comes before the failure itself.
func (l *CapacityLimit) Cause() *Diagnostic {
	if l.Strategy == nil {
		return nil
	}
	isAboutLoad := func(d Diagnostic) bool { return d.Severity == Failing && d.Area != Topology }
	if i := slices.IndexFunc(l.Strategy.Diagnostics, isAboutLoad); i >= 0 && l.Kind == FailureRun {
		return &l.Strategy.Diagnostics[i]
	}
	return l.Strategy.Cause()
}

// resource returns the resource whose limit fails, or else the one that a node lacks throughout the run. It returns ""
// if the bottleneck is something else.
func (l *CapacityLimit) resource() NodeResource {
	if l.Measured != nil && l.Measured.Resource() != "" {
		return l.Measured.Resource()
	}
	d := l.Cause()
	if d.Name(NodeRef) == "" || l.Unattainable() {
		return ""
	}
	switch isSteady := d.Period == (Period{}); {
	case d.Area == NodeMemory:
		return MemoryResource
	case d.Area == Network && isSteady:
		return BandwidthResource
	case (d.Area == MainThread || d.Area == HostCPU) && isSteady:
		return CPUResource
	}
	return ""
}

// Unattainable reports whether l is a latency limit below both the run's fastest operation and its
// mean network time. Removing a bottleneck cannot meet such a limit.
func (l *CapacityLimit) Unattainable() bool {
	if l.Measured == nil || l.Strategy == nil || len(l.Strategy.Latency.Curve) == 0 {
		return false
	}
	floor := min(l.Strategy.Latency.Curve[0].Micros, l.Strategy.Breakdown.All.Network)
	return l.SLO.Quantity.IsLatency() && l.SLO.Quantity.IsOverall() && float64(l.Measured.Limit) < floor
}

// A LoadPoint is the outcome at one load that the search tried.
type LoadPoint struct {
	Factor         float64 `json:"load_factor"`
	Value          int     `json:"value,omitzero"`        // with Vary, the value of the setting
	Offered        float64 `json:"offered_load,omitzero"` // operations per second that open-loop workloads send
	Rate           float64 `json:"throughput"`            // successful operations per second
	P99            Number  `json:"p99_us"`
	UtilizationMax float64 `json:"utilization_max"` // utilization of the busiest resource
	Verdict        Verdict `json:"verdict"`
	// the first limit on the P99 of one workload, with its value; nil if there is none
	WorkloadP99 *Threshold `json:"workload_p99,omitempty"`
}

// A CapacityCost is the cost of a strategy at its highest load.
type CapacityCost struct {
	Machines      int     `json:"machines"`
	PricePerMonth float64 `json:"price_per_month,omitzero"` // 0 if the scenario has no prices
	// ExcludesTransfer reports whether PricePerMonth leaves out cross-zone transfer because
	// its price is unknown.
	ExcludesTransfer bool `json:"excludes_transfer,omitzero"`
}

// LimitOf describes why a run did not pass.
func LimitOf(c *Check) CapacityLimit {
	l := CapacityLimit{Kind: c.Kind, Slot: -1, Strategy: c.Strategy, Measured: c.Miss()}
	cause := l.Cause()
	l.Node, l.Key = cmp.Or(cause.Name(NodeRef), c.Strategy.BusiestCPU().Node), cause.Name(KeyRef)
	if l.Measured != nil {
		l.SLO = l.Measured.Condition
	}
	if hot := cause.Refs(SlotRef); len(hot) == 1 {
		l.Slot = hot[0].ID
	}
	l.Culprit = c.Strategy.Culprit(l.resource())
	return l
}

// IsVoid reports whether the run beyond the answer meets every limit, and only a doubt keeps it from passing.
func (l *CapacityLimit) IsVoid() bool {
	s := l.Strategy
	return s != nil && s.SLO.Verdict == Inconclusive && s.SLO.Distance <= 1 && s.SLO.Gaps() != nil
}
