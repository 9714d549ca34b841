package result

import (
	"fmt"
	"math"
	"slices"

	"hotslot/internal/metric"
)

// ReviewSchema identifies the JSON format of a [Review].
const ReviewSchema = "hotslot.review/8"

// A Review is a capacity review: some plans for the demand of the coming months, which have had the same checks. It
// recommends none. All of its measurements of normal operation are in values of type [Cell].
type Review struct {
	Schema   string   `json:"schema"`
	Scenario Scenario `json:"scenario"`
	Model    Model    `json:"model"`
	Strategy string   `json:"strategy,omitzero"` // that describes today's cluster, if the scenario has several
	Provider string   `json:"provider,omitzero"` // of a managed cluster
	Currency string   `json:"currency,omitzero"` // empty if no price is known
	// Verdict is Pass if some plan passes, and Fail if no plan can. It is Inconclusive if the runs that would
	// decide that were stopped, too large or undecided.
	Verdict Verdict `json:"verdict"`
	SavedScenario
	// FailureTest has the worst failure of each plan that may pass, at the full rate. The review has not run it.
	FailureTest SavedScenario `json:"failure_test,omitzero"`

	Forecast Forecast `json:"forecast"`
	Phases   []Phase  `json:"phases"`
	Target   Target   `json:"target"`
	// Limits holds the share of each resource that the busiest node may use. A resource without a limit has no entry.
	Limits   map[NodeResource]float64 `json:"limits"`
	Headroom float64                  `json:"headroom,omitzero"` // Limits allow for this much more, such as 0.3
	// UsualLimits holds what Limits would be without the headroom. It is nil if there is none.
	UsualLimits map[NodeResource]float64 `json:"limits_without_headroom,omitempty"`
	Budget      float64                  `json:"budget_per_month,omitzero"` // 0 for none
	// MayStayFull reports whether all data is a declared cache, which may need as much of maxmemory as it does today.
	// The headroom does not apply to that limit.
	MayStayFull bool `json:"may_stay_full,omitzero"`
	CanEvict    bool `json:"can_evict,omitzero"` // full nodes evict keys, and do not reject writes

	Today *Cell `json:"today,omitempty"` // today's cluster under today's demand; nil if it has not been run
	// IsCPUMeasured reports whether the speed of the nodes has been fitted to the CPU that the scenario states.
	IsCPUMeasured bool `json:"cpu_measured,omitzero"`
	// Deadlines says when each resource of today's cluster passes its limit. It is nil unless demand grows.
	Deadlines map[NodeResource]*Deadline `json:"deadlines,omitempty"`
	// Plans starts with the one that changes nothing. It is empty if the review has not got that far.
	Plans []Plan `json:"plans,omitempty"`
	// IsAboutSavings reports whether demand is constant, and today's cluster is large enough for it.
	IsAboutSavings bool  `json:"about_savings,omitzero"`
	Gauge          Gauge `json:"gauge,omitzero"` // what limits today's cluster
	// Breakdown says when today's cluster misses a limit that is about more than headroom. It is nil unless demand
	// grows, and plain runs show that within the period.
	Breakdown *Deadline `json:"breakdown,omitempty"`
	// Closest is the design that comes closest to the highest demand without downtime or a change to the application.
	// It is nil if such a design serves that demand.
	Closest     *Cell         `json:"closest,omitempty"`
	Fix         *Fix          `json:"fix,omitempty"` // nil if today's clients need none, or if none was found
	LeftOut     []LeftOut     `json:"strategies_left_out,omitempty"`
	Assumptions []Sensitivity `json:"assumptions"`
	Retirement  *Retirement   `json:"retirement,omitempty"` // of today's node type; nil if none is announced

	Partial           bool `json:"partial,omitzero"`           // the review was stopped
	IsOutOfOperations bool `json:"out_of_operations,omitzero"` // some run was too large
	Runs              int  `json:"runs"`
}

// Cheapest returns the cheapest plan that passes or, if none does, may pass. It returns nil if all fail. That plan
// tends to have the least to spare, so the review varies the assumptions on it.
func (r *Review) Cheapest() *Plan {
	if i := slices.IndexFunc(r.Plans, func(p Plan) bool { return p.IsCheapest }); i >= 0 {
		return &r.Plans[i]
	}
	return nil
}

// StatesMonthlyCosts reports whether r states its costs per month, because every month is like the others. Otherwise it
// states them for all phases together.
func (r *Review) StatesMonthlyCosts() bool {
	changesLater := func(p Plan) bool { return len(p.Stages) > 1 }
	return !r.Forecast.Grows() && r.Forecast.SaleHours == 0 && !slices.ContainsFunc(r.Plans, changesLater)
}

// InPeriod converts a cost over all phases to the one that r states, rounded to a whole amount.
func (r *Review) InPeriod(cost float64) float64 {
	if r.StatesMonthlyCosts() {
		cost /= float64(len(r.Phases))
	}
	return math.Round(cost)
}

// MonthsBetweenChanges is the least time between two changes in a plan that a review makes, except around a sale.
const MonthsBetweenChanges = 6

// RecoveryMargin is the share of its limit by which a recovery at a reduced load must be faster in order to pass. At
// the full rate, one recovery took 31 s instead of 26.
const RecoveryMargin = 0.25

// CostNoise is the share by which the costs of equal plans can differ, because the traffic between zones is measured.
const CostNoise = 0.005

// FailureSeeds is the most seeds that a failure test gets after a miss. A second miss among them fails it.
const FailureSeeds = 5

// A Gauge is a quantity by which clusters are compared: the use of a resource, or else a metric of the SLO.
type Gauge struct {
	Resource  NodeResource `json:"resource,omitzero"`
	Objective *Threshold   `json:"objective,omitempty"`
}

// In returns the value of g in normal operation, or 0 if c has none that means anything.
func (g Gauge) In(c *Cell) float64 {
	if g.Objective == nil {
		return c.Use[g.Resource]
	}
	run := c.Checks[0]
	i := slices.IndexFunc(run.SLO.Thresholds, func(t Threshold) bool { return t.Expr == g.Objective.Expr })
	if i < 0 || !c.IsServing() || math.IsNaN(float64(run.SLO.Thresholds[i].Value)) {
		return 0
	}
	return float64(run.SLO.Thresholds[i].Value)
}

// A LeftOut is a strategy of the scenario that is not among the plans.
type LeftOut struct {
	Strategy string        `json:"strategy"`
	Reason   LeftOutReason `json:"reason"`
}

// A LeftOutReason says why a strategy cannot be compared with today's cluster.
type LeftOutReason string

// Values of LeftOutReason.
const (
	AsksOtherQuestion LeftOutReason = "other-question" // it changes the load or an assumption of the model
	DoesLessWork      LeftOutReason = "less-work"
	ChangesEvents     LeftOutReason = "events"  // a review turns them off
	IsRefused         LeftOutReason = "refused" // by the provider
	CannotBeRun       LeftOutReason = "cannot-run"
	IsUnfinished      LeftOutReason = "unfinished" // the review was stopped, or a run was too large
)

// A Demand is the load and the amount of data at some time, as multiples of today's.
type Demand struct {
	Load float64 `json:"load_factor"`
	Data float64 `json:"data_factor"`
}

// A Forecast says how demand develops.
type Forecast struct {
	Start      Demand  `json:"start"`                    // the demand that lasts, before it grows
	LoadGrowth float64 `json:"load_growth,omitzero"`     // per month, such as 0.05
	DataGrowth float64 `json:"data_growth,omitzero"`     // likewise
	Months     int     `json:"months"`                   // before any sale; 0 if there is only a sale
	Sale       Demand  `json:"sale,omitzero"`            // at the peak of a sale, before any growth
	SaleHours  float64 `json:"sale_peak_hours,omitzero"` // the length of that peak; 0 if there is no sale
}

// Grows reports whether demand rises from month to month.
func (f *Forecast) Grows() bool { return f.LoadGrowth > 0 || f.DataGrowth > 0 }

// A Phase is a period with one demand, which is the highest that it reaches.
type Phase struct {
	Demand
	Month  int     `json:"month"` // from 1; a sale and the time after it share one
	Hours  float64 `json:"hours"`
	IsSale bool    `json:"sale,omitzero"` // it covers the days for which the nodes of a sale are kept
	// BusyHours is the time at the phase's highest load in which as much traffic would flow as does in the whole phase.
	BusyHours float64 `json:"busy_hours"`
}

// A Design describes the servers, as an operator would order or configure them.
type Design struct {
	Kind         string  `json:"kind"` // the value of cluster.kind
	Version      string  `json:"version"`
	Shards       int     `json:"shards"`
	Replicas     int     `json:"replicas"` // of the shard that has the most
	Zones        int     `json:"zones"`
	PrimaryZones []int   `json:"primary_zones"`
	NodeType     string  `json:"node_type,omitzero"`
	Cores        float64 `json:"cpu_limit,omitzero"` // of each pod, like PodMemory; 0 with a node type
	PodMemory    int64   `json:"memory_limit_bytes,omitzero"`
	IOThreads    int     `json:"io_threads"`
	Balance      string  `json:"balance,omitzero"` // "load" or "memory" if the slots are placed by that
	Machines     int     `json:"machines"`
	MonthlyCost  float64 `json:"monthly_cost,omitzero"` // of the machines; 0 if their price is unknown
}

// Machine returns the node type of d or its pod size, as in "2-core, 8 GiB pods". It returns "" if d has neither.
func (d *Design) Machine() string {
	switch {
	case d.NodeType != "" || d.Cores == 0:
		return d.NodeType
	case d.PodMemory == 0:
		return fmt.Sprintf("%g-core pods", d.Cores)
	}
	return fmt.Sprintf("%g-core, %.4g GiB pods", d.Cores, float64(d.PodMemory)/(1<<30))
}

// A Cell is one design under one demand, with the plain runs that have measured it.
type Cell struct {
	Name   string `json:"name"` // of its first run in the saved scenario
	Design Design `json:"design"`
	Demand
	Rate  float64 `json:"ops_per_s"`  // at its peak, without rare jobs
	Bytes float64 `json:"data_bytes"` // on all primaries

	Throttles []TradeOff `json:"throttles,omitempty"` // see [Strategy.Throttles]

	// Use holds the demand on each limited resource of the busiest node, as a share of what the node has. It can exceed
	// 1. If a lost zone leaves the other nodes with more, it is the share then. It leaves out the resources that look
	// idle because another has run out.
	Use           map[NodeResource]float64 `json:"use"`
	RejectsWrites bool                     `json:"rejects_writes,omitzero"` // nothing more can be evicted
	// HitRate is that of the nodes, if they evict keys or may stay full.
	HitRate float64 `json:"hit_rate,omitzero"`

	Checks Checks `json:"runs"` // up to the first that does not pass; the first is in normal operation
}

// IsServing reports whether the cluster in c does all of its work, so that its latency means something.
func (c *Cell) IsServing() bool {
	return !c.RejectsWrites && !slices.ContainsFunc(c.Checks, func(run *Check) bool {
		return slices.ContainsFunc(run.SLO.With(Fail), func(t Threshold) bool { return t.Caps(metric.Overloaded) })
	})
}

// A Deadline is the point at which a cluster first misses, as demand rises. Without growth, demand is taken to rise in
// steps of about 10%, from today's to the highest of the review, and in smaller ones beyond.
type Deadline struct {
	Month int    `json:"month,omitzero"` // with growth; 0 if the cluster misses today
	Holds Demand `json:"holds,omitzero"` // the demand one step earlier; zero if it misses at the first
	// Resource is the one that exceeds its limit or, if only the SLO is missed, most likely explains that.
	Resource NodeResource `json:"resource,omitzero"`
	IsLater  bool         `json:"later,omitzero"` // no miss is expected up to this point, the last that is tried

	// At is nil for an estimate. Before is nil then too, and if the same design does not serve the step before.
	Before *Cell `json:"before,omitempty"`
	At     *Cell `json:"at,omitempty"`
}

// A Ceiling is the point at which one key, hash tag or slot passes a limit even on a shard of its own, so that more
// shards no longer help. It is an estimate.
type Ceiling struct {
	Culprit  Culprit  `json:"culprit"`
	Deadline Deadline `json:"deadline"`
}

// A TrendPoint is the value of [Review.Gauge] at the end of a month.
type TrendPoint struct {
	Month      int     `json:"month"`
	Value      float64 `json:"value"`
	IsMeasured bool    `json:"measured,omitzero"` // the value is that of a cell, and not on a line through those
}

// A Plan gives each phase a design.
type Plan struct {
	// Kinds says how the plan was found, and Strategies names those of the scenario that amount to it. Plans that turn
	// out to be equal are merged.
	Kinds      []PlanKind `json:"kinds"`
	Strategies []string   `json:"strategies,omitempty"`
	Stages     []Stage    `json:"stages"`
	Verdict    Verdict    `json:"verdict"`
	Flaw       Flaw       `json:"flaw,omitzero"` // why it does not pass

	Cost Bill `json:"cost"` // over all phases
	// HighestMonth is the cost of its most expensive month, with which the budget is compared.
	HighestMonth float64 `json:"highest_month"`
	// LastMonth is the cost of a whole month with its last design, under the demand with which the review ends.
	LastMonth float64 `json:"last_month"`

	// Limit says when it first misses a limit on load, and FasterLimit does so if growth is a third faster.
	// Either is nil if that is not known.
	Limit       *Deadline    `json:"limit,omitempty"`
	FasterLimit *Deadline    `json:"limit_at_faster_growth,omitempty"`
	Trend       []TrendPoint `json:"trend,omitempty"` // only with growth

	// Ceiling is that of its peak. It is nil if nothing stands out, or if no plan has a ceiling near the demand.
	Ceiling *Ceiling `json:"ceiling,omitempty"`
	// UnsafeShards is a smaller number of shards that the load would fit, but with half of the primaries in one zone.
	UnsafeShards int        `json:"unsafe_shards,omitzero"`
	TradeOffs    []TradeOff `json:"trade_offs,omitempty"` // measured against today's cluster, apart from the servers

	IsCheapest        bool `json:"cheapest,omitzero"`        // see [Review.Cheapest]
	HasEstimatedSpeed bool `json:"estimated_speed,omitzero"` // that of another node type than today's
	LacksFix          bool `json:"lacks_fix,omitzero"`       // today's [Fix] would overrule it in part, or not suit it
}

// A PlanKind says how a review has found a [Plan].
type PlanKind string

// Values of PlanKind, in the order of [Review.Plans].
const (
	UnchangedPlan PlanKind = "no-change"
	ResizedPlan   PlanKind = "resized"  // today's node type and replicas, with any number of shards
	StrategyPlan  PlanKind = "strategy" // exactly as it is written
	// OtherServersPlan may have any servers, with at least today's replicas. It needs downtime or another cluster mode
	// only if no servers are enough without that.
	OtherServersPlan PlanKind = "other-servers"
	SpreadPlan       PlanKind = "spread" // today's node type, with a change to the application that lifts the [Ceiling]
	// FewerReplicasPlan may have any servers, with the fewest replicas that a failover needs.
	FewerReplicasPlan PlanKind = "fewer-replicas"
)

// Is reports whether p has been found in the given way.
func (p *Plan) Is(kind PlanKind) bool { return slices.Contains(p.Kinds, kind) }

// A Flaw is the first check that a plan does not pass.
type Flaw struct {
	Kind  FlawKind `json:"kind"`
	Stage int      `json:"stage"` // index in [Plan.Stages]; 0 for the budget
}

// A FlawKind names one of the checks of a plan.
type FlawKind string

// Values of FlawKind.
const (
	LoadFlaw      FlawKind = "load"      // see [Stage.Cell]
	StartFlaw     FlawKind = "start"     // see [Stage.Start]
	FailureFlaw   FlawKind = "failure"   // see [Stage.Failure]
	GuaranteeFlaw FlawKind = "guarantee" // a change gives up something that a workload needs, or encryption
	BudgetFlaw    FlawKind = "budget"
	UntestedFlaw  FlawKind = "untested" // some run was stopped or too large
)

// A Stage is a series of phases with one design.
type Stage struct {
	First  int    `json:"first_phase"` // index in [Review.Phases], like Last
	Last   int    `json:"last_phase"`
	Design Design `json:"design"`
	Cell   *Cell  `json:"cell"`            // under the demand of the last phase, which is the highest
	Start  *Cell  `json:"start,omitempty"` // under the demand with which it begins; nil if that is the same
	Cost   Bill   `json:"cost"`
	// Waits reports whether it is the first stage, and is safe only once the load or the data is less than today's.
	Waits bool `json:"waits_for_less_demand,omitzero"`
	// Changes lists what it begins with besides its design and its [Fix], such as a change to the application.
	Changes []Change `json:"changes,omitempty"`
	// Failure is its worst loss of a primary or a zone at a reduced load, or nil if none was simulated. A limit that
	// such a run cannot decide is inconclusive; see [RecoveryMargin].
	Failure *Check `json:"failure,omitempty"`
	// HasMissedOnce reports whether one seed has missed a failure test that the others of [FailureSeeds] have passed.
	HasMissedOnce bool `json:"missed_once,omitzero"`
	// Transition leads to it from the cluster before. It is nil if it keeps that, or if the review was stopped.
	Transition *Transition `json:"transition,omitempty"`
}

// ReshardingRun returns the [Resharding.Check] of the transition to s, or nil if there is none.
func (s *Stage) ReshardingRun() *Check {
	if s.Transition == nil || s.Transition.Resharding == nil {
		return nil
	}
	return s.Transition.Resharding.Check
}

// Peak returns the last of the stages that have the highest demand.
func (p *Plan) Peak() *Stage {
	peak := &p.Stages[0]
	for i := range p.Stages {
		if c := p.Stages[i].Cell; c.Load >= peak.Cell.Load && c.Data >= peak.Cell.Data {
			peak = &p.Stages[i]
		}
	}
	return peak
}

// Changes returns those of all stages.
func (p *Plan) Changes() (all []Change) {
	for _, s := range p.Stages {
		all = append(all, s.Changes...)
	}
	return all
}

// Doubts returns the [Checks.Doubts] of the runs that have measured the stages of p, and of their failures. It leaves
// out the estimates of a node's speed, which a review tests as a [Sensitivity].
func (p *Plan) Doubts() (doubts Doubts) {
	for _, s := range p.Stages {
		checks := slices.Clip(s.Cell.Checks)
		if s.Failure != nil {
			checks = append(checks, s.Failure)
		}
		doubts = doubts.Plus(checks.Doubts())
	}
	return doubts.Without(EstimatedSpeed, EstimatedIO)
}

// A Bill is the cost of some period. An amount is 0 if its price is unknown.
type Bill struct {
	Nodes    float64 `json:"nodes"`
	Transfer float64 `json:"transfer"` // for traffic between zones
}

// Plus returns the bill for both b and other.
func (b Bill) Plus(other Bill) Bill { return Bill{b.Nodes + other.Nodes, b.Transfer + other.Transfer} }

// Total returns the sum of the amounts.
func (b Bill) Total() float64 { return b.Nodes + b.Transfer }

// A Fix holds the fewest settings of the clients that were found with which today's cluster recovers from a failure in
// time. Every plan has it, unless that has LacksFix.
type Fix struct {
	Instructions
	Caveats Caveats `json:"caveats,omitempty"`
	Without *Check  `json:"without"` // the failure that shows the need for it
}

// A Sensitivity is an input that the scenario does not state, with what follows for the
// [Review.Cheapest] plan if it is wrong.
type Sensitivity struct {
	Assumption
	// Cell is the plan in one phase, if the input is as [Assumption.Worse] says. The peak is run first, and then the
	// phases that use the most of each resource, until one misses. Cell is nil if none was run.
	Cell  *Cell `json:"cell,omitempty"`
	Phase int   `json:"phase"` // that of Cell, as an index in [Review.Phases]
	// Needed is the smallest cluster like it that passes then. It is nil if Cell does, or if there is none.
	Needed *Cell `json:"needed,omitempty"`
	// LacksKeys reports whether the plan cannot be judged then, because it has too many keys. Cell is nil if so.
	LacksKeys bool `json:"lacks_keys,omitzero"`
}

// Cells returns every cell of r. A cell that has several roles is repeated.
func (r *Review) Cells() []*Cell {
	all, deadlines := []*Cell{r.Today, r.Closest}, []*Deadline{r.Breakdown}
	for _, p := range r.Plans {
		deadlines = append(deadlines, p.Limit)
		for _, s := range p.Stages {
			all = append(all, s.Start, s.Cell)
		}
	}
	for _, d := range deadlines {
		if d != nil {
			all = append(all, d.Before, d.At)
		}
	}
	for _, a := range r.Assumptions {
		all = append(all, a.Cell, a.Needed)
	}
	return slices.DeleteFunc(all, func(c *Cell) bool { return c == nil })
}

// A NodeResource is something that a node can run out of.
type NodeResource string

// Values of NodeResource.
const (
	CPUResource       NodeResource = "CPU"
	MemoryResource    NodeResource = "memory"
	BandwidthResource NodeResource = "bandwidth"
)

// Metrics returns the metrics that measure the share of r that the busiest node uses.
func (r NodeResource) Metrics() []metric.ID {
	switch r {
	case MemoryResource:
		return []metric.ID{metric.MemoryNeeded}
	case BandwidthResource:
		return []metric.ID{metric.NICUtilizationMax, metric.NICBaselineLoadMax}
	}
	return []metric.ID{
		metric.CPU, metric.NodeUtilizationMax, metric.ReplicaUtilizationMax, metric.CPULimitUtilizationMax,
	}
}

// NodeResources lists all values of [NodeResource].
var NodeResources = []NodeResource{CPUResource, MemoryResource, BandwidthResource}

// ResourcesInReview lists them in the order in which a review shows them.
var ResourcesInReview = []NodeResource{MemoryResource, CPUResource, BandwidthResource}

// Use returns the share of r that the busiest node uses in c, or 0 if r is unlimited.
func (c *Check) Use(r NodeResource) float64 {
	return map[NodeResource]float64{CPUResource: c.CPU, MemoryResource: c.Memory, BandwidthResource: c.Network}[r]
}

// A Change is a part of a [Plan] that its designs do not show, such as a client setting.
type Change struct {
	Name string `json:"name"` // such as "remove-hash-tag"
	// an imperative phrase, such as "remove the {acme} hash tag"; empty for a strategy without a description
	Action  string  `json:"action"`
	Caveats Caveats `json:"caveats,omitempty"`
}

// A Retirement is the announced end of a managed service. Dates are written as YYYY-MM-DD.
type Retirement struct {
	Service     string `json:"service"`
	Date        string `json:"date"`         // last day of service
	ClosedSince string `json:"closed_since"` // first day on which new customers were refused
	Successor   string `json:"successor"`    // the service that the provider recommends instead
	URL         string `json:"url"`          // of the announcement
}

// String describes r in one sentence, without a period.
func (r *Retirement) String() string {
	return r.Service + " is being retired in favor of " + r.Successor + ": it has been closed to new customers since " +
		r.ClosedSince + ", and ends on " + r.Date
}

// An Assumption is an input that the results depend on.
type Assumption struct {
	Name   string `json:"name"`
	Value  string `json:"value"`
	Basis  Basis  `json:"basis"`
	Source string `json:"source"`         // where the value comes from
	URL    string `json:"url,omitzero"`   // of the source, if readers need it to judge the range
	Worse  string `json:"worse,omitzero"` // the unfavorable end of its range, such as "20% more data"; may be empty
	Check  *Check `json:"run,omitempty"`  // the answer of a capacity search with that value; may be nil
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
