package result

import (
	"cmp"
	"slices"

	"hotslot/internal/metric"
)

// A Check is the outcome of one run of a capacity search or a review.
type Check struct {
	Kind CheckKind `json:"kind"`
	Run  PlainRun  `json:"run"`
	Load float64   `json:"load_factor"` // multiple of the scenario's load
	SLO  SLO       `json:"slo"`

	Offered    float64 `json:"offered_load"` // in ops/s; likewise for Throughput
	Throughput float64 `json:"throughput"`
	P99        Number  `json:"p99_us"` // unknown if the cluster is overloaded or a workload mostly fails
	ErrorRate  float64 `json:"error_rate"`
	CPU        float64 `json:"cpu"`              // highest utilization of a main thread or of a CPU limit
	Memory     float64 `json:"memory,omitzero"`  // share of maxmemory that the fullest primary needs
	Network    float64 `json:"network,omitzero"` // share of its baseline bandwidth that the busiest node uses
	Machines   int     `json:"machines"`

	Monthly *MonthlyCost `json:"monthly_cost,omitempty"` // nil without prices or a node type
	Failure *Failure     `json:"failure,omitempty"`      // nil unless nodes fail
	// NeededSeconds is the time that the bursts, rare commands or long jobs take to show, if the run is shorter.
	NeededSeconds float64 `json:"needed_duration_s,omitzero"`

	Strategy *Strategy `json:"-"` // all of its metrics; nil after decoding from JSON
}

// A CheckKind says under which conditions a [Check] runs.
type CheckKind string

// Values of CheckKind. All but ShortRun are plain runs.
const (
	ShortRun        CheckKind = "short"         // an optimistic estimate of a NormalRun
	NormalRun       CheckKind = "normal"        // nothing fails
	ZoneDownRun     CheckKind = "zone-down"     // the nodes of one zone are absent from the start
	ScheduleRun     CheckKind = "schedule"      // steps and jobs come at their times, and the peak is not held
	SnapshotRun     CheckKind = "snapshot"      // every node writes a snapshot
	ForkRun         CheckKind = "forks"         // it lasts until every node has reached its save rule
	MarginRun       CheckKind = "with-margin"   // somewhat more load, more rare commands, and other seeds
	LightFailureRun CheckKind = "light-failure" // nodes fail at a light load
	FailureRun      CheckKind = "failure"       // nodes fail at the full load
)

// Miss returns the threshold that best explains why c does not meet its SLO, or nil. A slow recovery, full memory and
// overload come first, and then the resource that exceeds its limit by the most, because the other misses are then
// their symptoms.
func (c *Check) Miss() *Threshold {
	missed := c.SLO.With(c.SLO.Verdict)
	if c.SLO.IsMet() || len(missed) == 0 {
		return nil
	}
	for _, explains := range []func(Threshold) bool{
		func(t Threshold) bool { return t.Caps(metric.RecoveryTime) },
		func(t Threshold) bool { return t.Caps(metric.MemoryNeeded) && t.Value > 1 },
		func(t Threshold) bool { return t.Caps(metric.Overloaded) },
	} {
		if i := slices.IndexFunc(missed, explains); i >= 0 {
			return &missed[i]
		}
	}
	return new(slices.MaxFunc(missed, func(a, b Threshold) int { return cmp.Compare(a.Overuse(), b.Overuse()) }))
}

// Resource returns the resource whose use c limits, or "".
func (c Condition) Resource() NodeResource {
	for _, r := range NodeResources {
		if c.Caps(r.Metrics()...) {
			return r
		}
	}
	return ""
}

// Overuse returns the use of a resource as a multiple of the limit in t, or 0 if t limits no resource.
func (t *Threshold) Overuse() float64 {
	if t.Resource() == "" {
		return 0
	}
	return float64(t.Value / t.Limit)
}

// Checks holds the runs of one cluster.
type Checks []*Check

// Deciding returns the first run that does not meet its SLO, or else the first. There must be one.
func (all Checks) Deciding() *Check {
	return all[max(0, slices.IndexFunc(all, func(c *Check) bool { return !c.SLO.IsMet() }))]
}

// Passed reports whether there are runs, and all of them meet their SLO.
func (all Checks) Passed() bool { return len(all) > 0 && all.Deciding().SLO.IsMet() }

// Find returns the first run of the given kind, or nil.
func (all Checks) Find(kind CheckKind) *Check {
	if i := slices.IndexFunc(all, func(c *Check) bool { return c.Kind == kind }); i >= 0 {
		return all[i]
	}
	return nil
}

// Named returns copies of the checks, whose runs have distinct names that start with the given words.
func (all Checks) Named(words string) (named Checks) {
	for _, c := range all {
		name := words
		switch c.Kind {
		case ShortRun, NormalRun:
		case LightFailureRun:
			name += " " + c.Run.Name + " light"
		default:
			name += " " + c.Run.Name
		}
		copied := *c
		copied.Run.Name = StrategyName(name)
		named = append(named, &copied)
	}
	return named
}

// Runs returns the plain runs among the checks.
func (all Checks) Runs() (runs []PlainRun) {
	for _, c := range all {
		if c.Kind != ShortRun {
			runs = append(runs, c.Run)
		}
	}
	return runs
}

// Doubts returns the first doubt of each kind in the checks, apart from those that are moot or void a verdict.
// A search settles only the first check, so testable doubts are taken from that one, from schedules and from failures.
func (all Checks) Doubts() (doubts Doubts) {
	for i, check := range all {
		isNew := func(d Doubt) bool {
			isRepeated := i > 0 && check.Failure == nil && check.Kind != ScheduleRun && d.IsTestable(d.Root)
			return !isRepeated && !doubts.Has(d.Kind)
		}
		doubts = append(doubts, check.SLO.Doubts.With(Marks, Informs).Where(isNew)...)
	}
	return doubts
}

// A Target lists the thresholds of a capacity search or a review.
type Target struct {
	Limits  []Condition `json:"slo,omitempty"`
	LeftOut []string    `json:"left_out,omitempty"` // the scenario's thresholds that are not applied
	// the defaults that do not apply to runs in which nodes fail
	LeftOutOfFailures []string `json:"left_out_of_failures,omitempty"`
	P99Limit          float64  `json:"p99_limit_us,omitzero"` // the strictest stated limit on the overall P99
}

// A Failure describes a run in which some nodes are lost for good.
type Failure struct {
	Nodes          string  `json:"nodes"`                  // such as "busiest primary" or "zone 0"
	At             float64 `json:"at_s"`                   // time since the start of the run
	Recovered      bool    `json:"recovered"`              // see [Fault.Recovered]
	Recovery       float64 `json:"recovery_s"`             // see [Fault.RecoveryS]
	Tail           Tail    `json:"tail,omitzero"`          // see [Fault.Tail]
	Outage         float64 `json:"outage_s"`               // longest time that a slot had no primary
	FailedRequests float64 `json:"failed_requests"`        // including those that were never answered
	LongestWait    float64 `json:"longest_wait_s"`         // latency of the slowest request
	LostWrites     float64 `json:"lost_writes"`            // that had been acknowledged
	CPU            float64 `json:"cpu"`                    // of the busiest main thread, in the last second of the run
	Backlog        float64 `json:"backlog,omitzero"`       // most jobs that waited, summed over the workloads
	FinalBacklog   float64 `json:"final_backlog,omitzero"` // jobs that waited at the end of the run
}

// Name returns the nodes as they appear in a sentence.
func (f *Failure) Name() string {
	if f.Nodes == BusiestPrimary {
		return "the " + f.Nodes
	}
	return f.Nodes
}

// BusiestPrimary selects the primary with the highest utilization.
const BusiestPrimary = "busiest primary"
