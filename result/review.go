package result

import (
	"fmt"
	"math"
	"slices"
)

// ReviewSchema identifies the JSON format of a [Review].
const ReviewSchema = "hotslot.review/2"

// A Review is a capacity review: what a cluster needs in order to serve a multiple of
// today's load, what that costs, and which failures it survives.
type Review struct {
	Schema   string        `json:"schema"`
	Scenario Scenario      `json:"scenario"`
	Model    Model         `json:"model"`
	Strategy string        `json:"strategy"` // the strategy that describes today's cluster
	Target   ReviewTarget  `json:"target"`
	Verdict  ReviewVerdict `json:"verdict"`
	// Confirmed reports whether plain runs show the verdict: today's cluster, the proposed one at the
	// peak, and its failures. SavedScenario has those runs, or the ones that would confirm it.
	Confirmed bool `json:"confirmed"`
	SavedScenario

	Current Configuration `json:"current"`
	// Proposed is the recommended configuration. It has no changes if the verdict is
	// KeepCluster. With OverBudget or Fragile, it is the one that comes closest to the target,
	// and is not recommended. With Infeasible or Incomplete, it is nil.
	Proposed     *Configuration  `json:"proposed"`
	Alternatives []Configuration `json:"alternatives"`      // the others that were tried, cheapest first
	Obstacle     string          `json:"obstacle,omitzero"` // with Infeasible, a sentence that says why
	// Counterpart shows the price of Target.MaxCPU. It is the cheapest cluster that meets the SLO
	// without that limit or, if WaivesCPU is set, the cheapest one with it. It is nil if there is none.
	Counterpart *Configuration `json:"counterpart,omitempty"`
	// WaivesCPU reports whether Proposed exceeds Target.MaxCPU, because the limit is out of reach
	// or because a hot spot makes it cost far more than the SLO does.
	WaivesCPU bool `json:"waives_max_cpu,omitzero"`
	// NeededDuration is the time in seconds that the scenario's bursts, rare commands or long jobs take to show.
	// It is 0 unless the plain runs are shorter.
	NeededDuration float64 `json:"needed_duration_s,omitzero"`
	// IdealClient reports whether failure tests assume clients that time out and reload the slot map, because the
	// scenario does not describe its own.
	IdealClient bool `json:"ideal_client,omitzero"`
	// HotSpot names the key or slot that sets the size of the cluster, as in "the key likes:42". It is
	// empty if none does.
	HotSpot string `json:"hot_spot,omitzero"`
	// These estimate the cost of having Proposed only for the hours at the peak, and of following
	// the steps of the load. Each is nil if it does not apply or saves nothing.
	Temporary *Scaling `json:"temporary_scaling,omitempty"`
	Scheduled *Scaling `json:"scheduled_scaling,omitempty"`

	// Unfinished names the stages that were cut short or never started because the review was
	// stopped. Whatever they would have found is missing.
	Unfinished []string `json:"unfinished,omitempty"`

	Resharding *ReshardingEstimate `json:"resharding,omitempty"` // nil unless the number of shards changes
	// Benchmark holds the commands that measure the CPU speed of one node. It is nil if the speed is already measured.
	Benchmark []string `json:"benchmark_commands,omitempty"`

	Assumptions []Assumption `json:"assumptions"`
	Notes       []string     `json:"notes"`             // sentences on what the review leaves out
	Currency    string       `json:"currency,omitzero"` // empty if no price is known
	Runs        int          `json:"runs"`              // number of runs that the review used
}

// A ReviewTarget is what a configuration must achieve.
type ReviewTarget struct {
	Load       float64  `json:"load_factor"`           // the peak, as a multiple of today's load
	DataGrowth float64  `json:"data_growth"`           // the amount of data at the peak, as a multiple of today's
	SLO        []string `json:"slo"`                   // threshold expressions
	LeftOut    []string `json:"left_out,omitempty"`    // thresholds that the review cannot apply
	P99Limit   float64  `json:"p99_limit_us,omitzero"` // the strictest limit on the overall P99, or 0 for none
	// highest utilization allowed on any node at the peak; 0 for no limit
	MaxCPU float64 `json:"max_cpu"`
	Margin float64 `json:"margin"`                  // the SLO must also hold at this multiple of the peak
	Growth float64 `json:"monthly_growth,omitzero"` // of the load, such as 0.05; 0 if unknown
	// highest share of a node's baseline bandwidth; 0 if bandwidth is unlimited
	MaxNetwork float64 `json:"max_network,omitzero"`
	// highest share of maxmemory that keys may need; 0 if memory is unlimited
	MaxMemory float64 `json:"max_memory,omitzero"`
	Budget    float64 `json:"budget_per_month,omitzero"` // 0 for none
}

// A ReviewVerdict is the conclusion of a review.
type ReviewVerdict string

// Values of ReviewVerdict.
const (
	KeepCluster   ReviewVerdict = "keep"        // today's cluster meets the target
	ChangeCluster ReviewVerdict = "change"      // the proposed changes meet the target, or save money
	OverBudget    ReviewVerdict = "over-budget" // the target can be met, but not within the budget
	// some cluster serves the peak, but none that was tried survives every failure
	Fragile    ReviewVerdict = "fragile"
	Infeasible ReviewVerdict = "infeasible" // nothing that was tried serves the peak
	Incomplete ReviewVerdict = "incomplete" // the review was stopped, or ran out of operations, before it had an answer
)

// MeetsTarget reports whether v recommends a cluster.
func (v ReviewVerdict) MeetsTarget() bool { return v == KeepCluster || v == ChangeCluster }

// A ReshardingEstimate says how long it takes to go from today's number of shards to the proposed
// one, if slots move one at a time and key by key.
type ReshardingEstimate struct {
	Slots   int     `json:"slots"` // fewest slots that must move
	Keys    float64 `json:"keys"`
	Seconds float64 `json:"duration_s"`
}

// A Scaling estimates the cost of a cluster that is smaller outside its peak.
type Scaling struct {
	Monthly float64 `json:"monthly_cost"`  // including cross-zone transfer, if its price is known
	Hours   float64 `json:"hours"`         // per month at the full size, including the time to scale
	Shards  int     `json:"fewest_shards"` // at the lowest load
}

// A Configuration is today's cluster or an option to replace it.
type Configuration struct {
	Strategy  string  `json:"strategy"`           // of the scenario, to which the changes apply
	NodeType  string  `json:"node_type,omitzero"` // empty if unknown
	Cores     float64 `json:"cpu_limit,omitzero"` // of each pod, if there is no node type; likewise for PodMemory
	PodMemory int64   `json:"memory_limit_bytes,omitzero"`
	Sharded   bool    `json:"sharded"` // false for a single primary that cannot be scaled out
	Shards    int     `json:"shards"`
	Replicas  int     `json:"replicas"` // per shard
	Zones     int     `json:"zones"`    // at least 1
	Nodes     int     `json:"nodes"`
	// RequiresFullCoverage reports whether every node rejects commands while any slot is not served.
	RequiresFullCoverage bool `json:"require_full_coverage,omitzero"`

	SizedBy Constraint `json:"sized_by,omitzero"` // what rules out fewer shards; empty if they were not tried

	Changes  []Change `json:"changes"`           // every difference from today's cluster
	Settings []string `json:"settings"`          // the changes as path=value overrides of the scenario
	Rejected string   `json:"rejected,omitzero"` // why it was ruled out, as a sentence; empty if it was not

	Normal *OperatingPoint `json:"at_current_load,omitempty"` // nil if not simulated; likewise for Peak
	Peak   *OperatingPoint `json:"at_peak_load,omitempty"`

	// at the peak; nil without snapshots, or if Peak already fails
	Snapshot *OperatingPoint `json:"during_snapshot,omitempty"`

	// MaxLoad and MaxThroughput give the highest load that meets the SLO, without headroom.
	// Both are 0 if none was found.
	MaxCertainty  Certainty   `json:"max_load_certainty,omitzero"` // empty if the limit was not searched for
	MaxLoad       float64     `json:"max_load_factor"`
	MaxThroughput float64     `json:"max_throughput"`
	Bottleneck    string      `json:"bottleneck,omitzero"` // a sentence on what fails just above MaxLoad
	Curve         []LoadPoint `json:"curve,omitempty"`     // sorted by load

	// nil if the scenario has neither prices nor a node type
	Monthly  *MonthlyCost  `json:"monthly_cost,omitempty"`
	Failures []FailureTest `json:"failures,omitempty"` // at the peak load; empty if not tested
}

// A Constraint is what sets the size of a cluster.
type Constraint string

// Values of Constraint.
const (
	ByCPU       Constraint = "CPU"
	ByMemory    Constraint = "memory"
	ByBandwidth Constraint = "bandwidth"
	BySLO       Constraint = "SLO"       // an objective, although no resource is at its limit
	BySnapshots Constraint = "snapshots" // the SLO while the nodes write snapshots
	ByFailover  Constraint = "failover"  // the majority that an election needs, or the load after it
)

// Machine returns the node type of c or its pod size, as in "2-core, 8 GiB pods". It returns ""
// if c has neither.
func (c *Configuration) Machine() string {
	switch {
	case c.NodeType != "" || c.Cores == 0:
		return c.NodeType
	case c.PodMemory == 0:
		return fmt.Sprintf("%g-core pods", c.Cores)
	}
	return fmt.Sprintf("%g-core, %.4g GiB pods", c.Cores, float64(c.PodMemory)/(1<<30))
}

// Cost returns the monthly cost as [MonthlyCost.Total] does, or NaN if the price of the
// nodes is unknown.
func (c *Configuration) Cost() float64 {
	if c.Monthly == nil || c.Monthly.Nodes == nil {
		return math.NaN()
	}
	total, _ := c.Monthly.Total()
	return total
}

// ExcludesTransfer reports whether Cost leaves out cross-zone transfer because its price is
// unknown.
func (c *Configuration) ExcludesTransfer() bool { return c.Monthly != nil && c.Monthly.Transfer == nil }

// Survives reports whether c survives every failure that was tested.
func (c *Configuration) Survives() bool {
	return !slices.ContainsFunc(c.Failures, func(f FailureTest) bool { return !f.Survives() })
}

// A Change is one step from today's cluster to another configuration.
type Change struct {
	Action   string `json:"action"`             // an imperative phrase, such as "remove the {acme} hash tag"
	Reason   string `json:"reason,omitzero"`    // why it is needed, in full sentences
	TradeOff string `json:"trade_off,omitzero"` // what it costs besides money, as a clause
	// IsMitigation reports whether it changes more than the size and the redundancy of the cluster.
	IsMitigation bool `json:"is_mitigation,omitzero"`
}

// An OperatingPoint holds the main metrics of a configuration at one load.
type OperatingPoint struct {
	// Run names the strategy of the saved scenario that has these metrics. It is empty for an estimate.
	Run        string  `json:"run,omitzero"`
	Offered    float64 `json:"offered_load"`
	Throughput float64 `json:"throughput"`
	P99        Number  `json:"p99_us"`
	ErrorRate  float64 `json:"error_rate"`
	CPU        float64 `json:"cpu"` // highest utilization of a main thread or of a CPU limit
	// bandwidth utilization of the busiest node; 0 if unlimited
	Network float64 `json:"network,omitzero"`
	// share of maxmemory that the fullest primary needs; 0 if unlimited
	Memory float64 `json:"memory,omitzero"`
	// write commands per second on the node that executes the most
	Writes    float64 `json:"writes,omitzero"`
	Consumers float64 `json:"consumer_utilization,omitzero"` // of the busiest group of consumers
	QueueWait float64 `json:"queue_wait_p99_us,omitzero"`    // the longest P99 wait of any workload's jobs
	// requests queue up, so P99 depends on the length of the run
	Overloaded bool   `json:"overloaded,omitzero"`
	MeetsSLO   bool   `json:"meets_slo"`
	Problem    string `json:"problem,omitzero"` // why it misses the SLO or lacks headroom, in full sentences
}

// A FailureKind is what fails in a [FailureTest].
type FailureKind string

// Values of FailureKind.
const (
	PrimaryFailure FailureKind = "primary" // the process of the busiest primary
	ZoneFailure    FailureKind = "zone"    // every node in one availability zone
)

// A FailureTest is the outcome of a failure at the peak load.
type FailureTest struct {
	Kind    FailureKind `json:"kind"`
	Outcome *Failure    `json:"outcome"`         // nil if the cluster lacks the replicas or zones to survive
	Reason  string      `json:"reason,omitzero"` // why it does not survive, in full sentences
	// Milder holds the failures of the same kind that were also simulated, such as the other zones.
	Milder []*Failure `json:"milder,omitempty"`
}

// Name returns what fails, such as "zone 1" or "a primary".
func (f *FailureTest) Name() string {
	if f.Outcome == nil || !f.Outcome.Confirmed {
		return "a " + string(f.Kind)
	}
	return f.Outcome.Nodes
}

// Survives reports whether the cluster recovers and meets the SLO again.
func (f *FailureTest) Survives() bool { return f.Outcome != nil && f.Outcome.Survives }

// An Assumption is an input that the recommendation depends on.
type Assumption struct {
	Name   string `json:"name"`
	Value  string `json:"value"`
	Basis  Basis  `json:"basis"`
	Source string `json:"source"`         // where the value comes from
	Range  string `json:"range,omitzero"` // plausible values; empty if only Value was tested

	Effect    string `json:"effect"`    // a sentence that estimates how the recommendation changes across Range
	Sensitive bool   `json:"sensitive"` // the proposed configuration misses the target somewhere in Range
}

// A Basis says how well founded an [Assumption] is.
type Basis string

// Values of Basis.
const (
	Measured  Basis = "measured"  // listed in the scenario's basis.measured
	Stated    Basis = "stated"    // set in the scenario, which does not say how it was obtained
	Published Basis = "published" // from a vendor's documentation or a public benchmark
	Guessed   Basis = "guessed"   // a default, a forecast, or a value listed in basis.guessed
	Unknown   Basis = "unknown"   // not available, so it is neither simulated nor billed
)
