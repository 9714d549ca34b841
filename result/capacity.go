package result

import "slices"

// CapacitySchema identifies the JSON format of a [Capacity].
const CapacitySchema = "hotslot.capacity/2"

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
	MaxCPU float64 `json:"max_cpu,omitzero"`
	Exact  bool    `json:"exact,omitzero"` // the search took no shortcuts
	// nodes killed before measuring, such as "busiest primary"
	Killed   string `json:"killed_nodes,omitzero"`
	Currency string `json:"currency,omitzero"` // empty if the scenario has no prices
	// some workload simulated only a sample of its keys
	Sampled bool `json:"sampled,omitzero"`
	Runs    int  `json:"runs"` // number of runs that the search used
	// interrupted, so the intervals are wider than usual
	Partial bool `json:"partial"`
	// command that runs a strategy at its highest load; may be empty
	RunCommand string `json:"run_command,omitzero"`
	// command that looks for mitigations if no value of Vary is enough; may be empty
	AdviseCommand string `json:"advise_command,omitzero"`
}

// A StrategyCapacity is the capacity of one strategy.
type StrategyCapacity struct {
	Name string `json:"name"`
	// Factor brackets the capacity, as multiples of the scenario's load. All limits hold
	// at Factor[0], and one fails at Factor[1]. Factor[0] is 0 if no load passed, and
	// Factor[1] is unknown if no load failed.
	Factor [2]Number     `json:"load_factor"`
	Rate   [2]Number     `json:"ops_per_s"` // throughput at Factor[0] and offered load at Factor[1], in ops/s
	Limit  CapacityLimit `json:"bottleneck"`
	// sorted by load or value; points added only for plotting come from one short run
	Curve []LoadPoint `json:"curve"`
	// with Vary, the smallest sufficient value; 0 if there is none
	RequiredValue int `json:"required_value,omitzero"`
	// with Killed, the longest time that a slot had no primary, at the highest load
	Outage float64      `json:"outage_s,omitzero"`
	Memory float64      `json:"memory_needed,omitzero"` // share of maxmemory that the fullest primary needs
	Cost   CapacityCost `json:"cost"`                   // zero if nothing passed
	// main thread utilization of the busiest node at the answer, before any failure
	CPU float64 `json:"cpu,omitzero"`
	// with Killed, the failure at the answer or, if there is none, at Limit
	Failure *Failure `json:"failure,omitempty"`

	// outcome at the answer, before any failure; nil if nothing passed or after decoding from JSON
	Strategy *Strategy `json:"-"`

	Limits   []Condition `json:"slo,omitempty"`         // the limits that apply to this strategy
	P99Limit float64     `json:"p99_limit_us,omitzero"` // its strictest limit on the overall P99, or 0 for none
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
	// the diagnosis finds a problem, which may be only a lack of headroom
	HasProblem bool `json:"has_problem,omitzero"`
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
// Counts and rates refer to the real load, even if only part of it was simulated.
type Failure struct {
	Nodes string `json:"nodes"` // the nodes that fail, such as "busiest primary" or "zone 0"
	// Recovers reports whether the cluster serves its whole load again, without errors or a
	// backlog. Survives reports whether it also meets its limits; if not, Limit says why.
	Recovers bool          `json:"recovers"`
	Survives bool          `json:"survives"`
	Limit    CapacityLimit `json:"bottleneck"`

	Outage float64 `json:"outage_s"` // longest time that a slot had no primary
	// Recovery is the time from the failure until requests no longer fail or take over a
	// second, to within one Bucket. It is 0 if the cluster does not recover.
	Recovery       float64 `json:"recovery_s"`
	Observed       float64 `json:"observed_s"`      // time from the failure until the limits were checked
	FailedRequests float64 `json:"failed_requests"` // operations that failed or were never answered in that time
	LostWrites     float64 `json:"lost_writes"`     // acknowledged writes that were lost
	CPU            float64 `json:"cpu"`             // main thread utilization of the busiest node afterward
	P99            Number  `json:"p99_us"`          // latency afterward

	// Throughput and Errors are in ops/s, for each Bucket since the start of the run. The
	// failure happens at time At.
	Throughput []float64 `json:"throughput"`
	Errors     []float64 `json:"errors"`
	Bucket     float64   `json:"bucket_s"`
	At         float64   `json:"at_s"`
	// fewer than the cluster has, if it is too large to simulate for so long
	Shards int `json:"simulated_shards"`
	// factor by which the simulated load was divided during the failover; 1 for none
	Thinning int `json:"thinning"`

	After *Strategy `json:"-"` // outcome after the failover; nil if the run was too large or after decoding from JSON
}
