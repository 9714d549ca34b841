package result

import (
	"cmp"
	"math"
	"slices"
)

// CapacitySchema identifies the JSON format of a [Capacity].
const CapacitySchema = "hotslot.capacity/3"

// A Capacity is the result of a capacity search: the highest load at which each
// strategy meets its limits. If Vary is set, it instead holds the smallest value of
// that setting with which each strategy meets its limits at the given Load.
type Capacity struct {
	Schema     string             `json:"schema"`
	Scenario   Scenario           `json:"scenario"`
	Model      Model              `json:"model"`
	Limits     []string           `json:"slo"` // the limits, as threshold expressions
	Strategies []StrategyCapacity `json:"strategies"`
	Load       float64            `json:"load_factor,omitzero"` // multiple of the scenario's offered load
	Vary       string             `json:"vary,omitzero"`        // path of the setting that was varied
	From       int                `json:"from,omitzero"`        // smallest allowed value of Vary
	To         int                `json:"to,omitzero"`          // largest allowed value of Vary
	// limit on the busiest node's CPU that reserves headroom; 0 for none
	MaxCPU     float64 `json:"max_cpu,omitzero"`
	Operations float64 `json:"max_operations"` // limit on the operations in the plain runs of all strategies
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
	// Runs holds the plain runs at the answer, and LimitRuns those beyond it. For an estimate, they
	// have not been simulated.
	Runs      []PlainRun `json:"runs"`
	LimitRuns []PlainRun `json:"limit_runs"`
	// Factor brackets the capacity, as multiples of the scenario's load. All limits hold
	// at Factor[0], and one fails at Factor[1]. Factor[0] is 0 if no load passed, and
	// Factor[1] is unknown if no load failed.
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

	// outcome at the answer, before any failure; nil if nothing passed or after decoding from JSON
	Strategy *Strategy `json:"-"`

	Limits   []Condition `json:"slo,omitempty"`         // the limits that apply to this strategy
	LeftOut  []string    `json:"left_out,omitempty"`    // its thresholds that the search cannot apply
	P99Limit float64     `json:"p99_limit_us,omitzero"` // its strictest limit on the overall P99, or 0 for none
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

// A CapacityLimit describes the first bottleneck: what fails just above the highest load, or
// just below the smallest sufficient value, or at the most promising value if none is enough.
type CapacityLimit struct {
	SLO   Condition `json:"slo,omitzero"` // the limit that fails; zero if none does
	Node  string    `json:"node,omitzero"`
	Slot  int       `json:"slot"` // -1 if no slot stands out
	Key   string    `json:"key,omitzero"`
	Value int       `json:"value,omitzero"` // with Vary, the value at which the limit fails
	Text  string    `json:"text"`           // one-sentence explanation

	DuringSnapshot bool `json:"during_snapshot,omitzero"` // the limit fails only while the nodes write snapshots
	WithMargin     bool `json:"with_margin,omitzero"`     // the limit fails only somewhat above the load

	Strategy *Strategy  `json:"-"` // outcome at that load; nil if no limit failed or after decoding from JSON
	Measured *Threshold `json:"-"` // the failing limit with its measured value; may be nil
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

// A Failure describes how a cluster under load copes with the permanent loss of some nodes.
type Failure struct {
	Nodes string `json:"nodes"` // the nodes that fail, such as "primary 4" or "zone 0"
	// Survives reports whether the cluster meets its limits again; if not, Limit says why.
	Survives bool          `json:"survives"`
	Limit    CapacityLimit `json:"bottleneck"`
	// LacksCapacity reports whether more or faster nodes may help.
	LacksCapacity bool `json:"-"`
	// After is the run. It is nil if that was too large, and after decoding from JSON.
	After *Strategy `json:"-"`

	// Confirmed reports whether Run has been simulated. If not, Survives is an estimate, and the
	// remaining fields are zero.
	Run       PlainRun `json:"run"`
	Confirmed bool     `json:"confirmed"`

	Recovers bool    `json:"recovers"` // it serves its whole load again, without errors or stalls
	Outage   float64 `json:"outage_s"` // longest time that a slot had no primary
	// Recovery is the time from the failure until requests no longer fail or take over a
	// second; see [Fault.RecoveryS]. It is 0 if the cluster does not recover.
	Recovery float64 `json:"recovery_s"`
	Observed float64 `json:"observed_s"` // time from the failure until the limits were checked
	// operations of the run that failed or were never answered
	FailedRequests float64   `json:"failed_requests"`
	WorstWorkload  string    `json:"worst_workload,omitzero"` // the workload with the highest error rate
	LostWrites     float64   `json:"lost_writes"`             // acknowledged writes that were lost
	CPU            float64   `json:"cpu"`                     // main thread utilization of the busiest node afterward
	P99            Number    `json:"p99_us"`                  // latency afterward
	Backlogs       []Backlog `json:"backlogs,omitempty"`

	// Throughput and Errors are in ops/s, for each Bucket since the start of the run. The
	// failure happens at time At.
	Throughput []float64 `json:"throughput"`
	Errors     []float64 `json:"errors"`
	Bucket     float64   `json:"bucket_s"`
	At         float64   `json:"at_s"`
}

// BacklogTime returns the longest time that a backlog takes to clear, in seconds. It is 0 if there is none, and
// +Inf if one does not shrink.
func (f *Failure) BacklogTime() (longest float64) {
	for _, b := range f.Backlogs {
		longest = max(longest, cmp.Or(b.Seconds, math.Inf(1)))
	}
	return longest
}

// A Backlog describes the jobs that pile up in the queues of one workload after a failure.
type Backlog struct {
	Workload string  `json:"workload"`
	Jobs     float64 `json:"jobs"`      // waiting at the worst time
	JobsLeft float64 `json:"jobs_left"` // still waiting at the end of the run; 0 if the backlog has cleared
	// Seconds is the time from the failure until the backlog has cleared. If jobs are left, it is
	// extrapolated, and is 0 if their number does not fall.
	Seconds float64 `json:"cleared_s"`
}
