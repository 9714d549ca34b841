package result

import "slices"

// A Diagnosis describes a strategy's problems, whose causes are in [Strategy.Diagnostics], and how it compares with
// its reference, which is the first strategy that has the same offered load.
type Diagnosis struct {
	Reference string  `json:"reference"` // name of the reference, which may be this strategy
	Outcome   Outcome `json:"outcome"`
	Effect    Effect  `json:"effect,omitzero"` // empty for the reference, and if the run cannot tell
	// place among the strategies with the same reference, including it; 1 is the best
	Rank      int        `json:"rank,omitzero"`
	Score     []int      `json:"score,omitempty"` // the sort key that determines Rank; lower is better
	Problems  []Problem  `json:"problems"`        // most severe first
	TradeOffs []TradeOff `json:"trade_offs"`      // trade-offs compared with the reference
	Headroom  Headroom   `json:"headroom,omitzero"`
	// zero unless the strategy does less useful work than the reference
	Shortfall        Shortfall   `json:"shortfall,omitzero"`
	FailingWorkloads []string    `json:"failing_workloads,omitempty"` // workloads in which most operations fail
	MissedSLOs       []Condition `json:"missed_slos,omitempty"`       // scenario limits that the strategy misses
	SLOs             []Threshold `json:"-"`                           // its SLOs among [Result.Thresholds]; not saved

	// Untested names the scenario events that had not begun or not finished when the run
	// ended. The run says nothing about them.
	Untested []string `json:"untested_events,omitempty"`
}

// Has reports whether the strategy has problem p.
func (d *Diagnosis) Has(p Problem) bool { return slices.Contains(d.Problems, p) }

// Severe reports whether the strategy has a problem that does harm already.
func (d *Diagnosis) Severe() bool { return len(d.Problems) > 0 && d.Problems[0].IsSevere() }

// IsSevere reports whether p does harm already, as opposed to being a warning.
func (p Problem) IsSevere() bool { return p != NearLimit && p != Wasteful }

// Best returns the best of the strategies that are compared with the named reference, or nil if
// there is no such reference. It may be the reference itself.
func (r *Result) Best(reference string) *Strategy {
	for i := range r.Strategies {
		if d := &r.Strategies[i].Diagnosis; d.Reference == reference && d.Rank == 1 {
			return &r.Strategies[i]
		}
	}
	return nil
}

// Fastest returns the strategy with the lowest P99 among those that solve the same problem as s. It
// returns nil unless that P99 is less than half that of s.
func (r *Result) Fastest(s *Strategy) (fastest *Strategy) {
	limit := s.Latency.P99.Mean / 2
	for i := range r.Strategies {
		o := &r.Strategies[i]
		if o.Diagnosis.Reference == s.Diagnosis.Reference && o.Diagnosis.Outcome.Solves() &&
			o.Latency.P99.Mean < limit {
			fastest, limit = o, o.Latency.P99.Mean
		}
	}
	return fastest
}

// Workload returns the outcome of the named workload, or nil if there is none.
func (s *Strategy) Workload(name string) *Workload {
	if i := slices.IndexFunc(s.Workloads, func(w Workload) bool { return w.Name == name }); i >= 0 {
		return &s.Workloads[i]
	}
	return nil
}

// Utilization returns the mean utilization of the busiest resource: a node's main thread, cores,
// CPU limit or bandwidth, the clients, the proxy, or the consumers of a queue.
func (s *Strategy) Utilization() float64 {
	most := max(s.Client.Utilization, s.Proxy.UtilizationMax)
	for _, n := range s.Nodes {
		most = max(most, n.Utilization, n.Cores, n.Quota, n.NIC, n.BaselineLoad)
	}
	for _, w := range s.Workloads {
		if w.Queue != nil {
			most = max(most, w.Queue.Utilization)
		}
	}
	return most
}

// IsClosedLoop reports whether a significant part of the load is closed loop, so that a
// faster cluster receives more of it. It tests whether throughput exceeds the open-loop
// offered load by more than 20%.
func (s *Strategy) IsClosedLoop() bool { return s.Throughput.Mean > 1.2*s.Offered }

// FirstToFill returns the node whose data will reach maxmemory first, or nil if none will. See
// [Node.MemoryFullS].
func (s *Strategy) FirstToFill() (first *Node) {
	for i := range s.Nodes {
		if n := &s.Nodes[i]; n.MemoryFullS > 0 && (first == nil || n.MemoryFullS < first.MemoryFullS) {
			first = n
		}
	}
	return first
}

// Unanswered returns the share of operations that failed or, under overload, were still
// queued when the run ended.
func (s *Strategy) Unanswered() float64 {
	if s.Offered == 0 || !s.Diagnosis.Has(Overloaded) {
		return s.Errors.Rate
	}
	return max(s.Errors.Rate, 1-s.Throughput.Mean/s.Offered)
}

// Headroom says how close a strategy is to failing.
type Headroom int

// Values of Headroom, best first.
const (
	Ample     Headroom = iota
	Marginal           // a resource or a metric is close to its limit
	Saturated          // a resource is more than 90% utilized
)

// A Shortfall names the workload that loses the most useful work compared with the reference.
type Shortfall struct {
	Workload string  `json:"workload"`
	Share    float64 `json:"share"` // share of the reference's work that it still does
}

// An Outcome is how a strategy compares with its reference.
type Outcome string

// Values of Outcome. A strategy that was not run has the empty outcome.
const (
	// These apply to a strategy whose reference has a problem.
	Fixes       Outcome = "fixes"        // the SLOs are met, the same work is done, and the cause is gone
	WorksAround Outcome = "works-around" // likewise, but the cause remains
	NotSolved   Outcome = "not-solved"   // the [Effect] and the remaining problems say why

	// These apply to the reference, and to all strategies if there is nothing to solve.
	HasProblem Outcome = "problem"
	NoProblem  Outcome = "no-problem"

	// These mean that the run cannot tell.
	NotComparable Outcome = "not-comparable" // the strategy injects a different fault
	NotTested     Outcome = "not-tested"     // the run ended before an event did; see [Diagnosis.Untested]
)

// Solves reports whether o is a fix or a workaround.
func (o Outcome) Solves() bool { return o == Fixes || o == WorksAround }

// An Effect says how a strategy's measurements differ from those of its reference.
type Effect string

// Values of Effect. Most metrics must change by a factor of 1.2 to count as better or worse.
const (
	Better    Effect = "better"
	Postponed Effect = "postponed" // better only for now, because memory use keeps growing
	Similar   Effect = "similar"
	NoEffect  Effect = "no-effect" // the runs are identical
	LessWork  Effect = "less-work" // it completes less useful work; see [Diagnosis.Shortfall]
	Worse     Effect = "worse"
)

// A Problem is something that is wrong with a strategy.
type Problem string

// Values of Problem, most severe first.
const (
	NothingSucceeds Problem = "nothing-succeeds"
	LostWrites      Problem = "lost-writes"   // acknowledged writes are lost
	Overloaded      Problem = "overloaded"    // throughput is below the offered load, or latency keeps growing
	OperationsFail  Problem = "errors"        // more than 0.1% of operations fail
	Unavailable     Problem = "outage"        // some slots are unavailable for a second or more
	LostMessages    Problem = "lost-messages" // subscribers miss more than 0.1% of the published messages
	// operations succeed, but a diagnostic shows harm, such as work that piles up
	SilentFailure Problem = "silent-failure"
	MissesLimits  Problem = "misses-slo" // misses a scenario limit, such as "p99 < 5ms"
	NearLimit     Problem = "near-limit" // a resource is more than 90% utilized
	// nothing fails, but operations take far more time or work than they need
	Wasteful Problem = "wasteful"
)

// A TradeOff is one trade-off of a strategy: a resource that it needs more of than its
// reference, or a guarantee that it gives up.
type TradeOff struct {
	Kind  TradeOffKind `json:"kind"`
	Value float64      `json:"value"`
	AgeUs float64      `json:"age_us,omitempty"` // for StaleReads, the mean age of the stale data
}

// A TradeOffKind identifies a trade-off and the unit of its value.
type TradeOffKind string

// Values of TradeOffKind. Each comment describes [TradeOff.Value].
const (
	Machines        TradeOffKind = "machines"         // additional machines; negative for fewer
	Proxies         TradeOffKind = "proxies"          // additional proxies
	IOThreads       TradeOffKind = "io-threads"       // additional I/O threads per node
	ClientProcesses TradeOffKind = "client-processes" // additional client processes
	// commands per operation, if higher than in the reference; likewise for the next two kinds
	CommandsPerOperation TradeOffKind = "commands-per-operation"
	CommandsPerRead      TradeOffKind = "commands-per-read"
	CommandsPerWrite     TradeOffKind = "commands-per-write"
	StoredKeys           TradeOffKind = "stored-keys" // multiple of the reference's key count
	// multiple of the reference's maxmemory
	Memory         TradeOffKind = "memory"
	LocalCache     TradeOffKind = "local-cache"     // bytes, summed over client processes
	Invalidations  TradeOffKind = "invalidations"   // messages per second
	DatabaseReads  TradeOffKind = "database-reads"  // reads per second
	EvictedKeys    TradeOffKind = "evicted-keys"    // keys per second
	StaleReads     TradeOffKind = "stale-reads"     // share of reads
	LostDurability TradeOffKind = "lost-durability" // decrease in Cost.Durability
	// longest time that a client holds an acknowledged write, in µs
	BufferedWrites  TradeOffKind = "buffered-writes"
	CrossSlotErrors TradeOffKind = "crossslot-errors"
	WritesLost      TradeOffKind = "lost-writes"
)

// NoOperations reports whether no operation fell within the measured time, so that the
// strategy's throughput and latency say nothing about the cluster.
func (s *Strategy) NoOperations() bool {
	return s.Offered == 0 && s.Throughput.Mean == 0 && s.Errors.Rate == 0 && len(s.Diagnosis.Problems) == 0
}

// Misses reports whether slo is among the SLOs that the strategy misses.
func (d *Diagnosis) Misses(slo Condition) bool {
	return slices.ContainsFunc(d.MissedSLOs, func(c Condition) bool { return c.Expr == slo.Expr })
}

// Strategy returns the strategy with the given name, or nil if there is none.
func (r *Result) Strategy(name string) *Strategy {
	for i := range r.Strategies {
		if s := &r.Strategies[i]; s.Name == name {
			return s
		}
	}
	return nil
}
