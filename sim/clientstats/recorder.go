package clientstats

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// A Recorder collects the results of one workload. Call Begin and End for every
// operation. End may be called ahead of the simulation clock, and after the end of the span.
//
// Latency and errors belong to the time at which an operation starts, and throughput to the time at which it ends.
type Recorder struct {
	Span
	Name       string // name of the workload
	ClosedLoop bool   // each caller waits for a reply before sending its next request

	Job *JobRecorder // nil unless the operations come in bursts

	// Results within the measurement window.
	Latency  *Histogram // successful operations
	Measured Measured

	// Tallies holds Measured.Counters, and the same for each of Span.Windows.
	Tallies sim.Tallies[Counters]

	// Time series for the whole span, indexed by interval.
	Starts       []uint64       // operations started
	RateLimited  []uint64       // operations that a rate limit kept from starting
	Series       []Window       // successful operations, by start time
	Failures     []Failures     // failed operations, by start time
	Ends         []Ends         // operations, by end time
	ByEnd        []Window       // successful operations, by end time; recorded only if not nil
	Redirections []Redirections // redirects, by the time the client received them

	// Totals for the whole run.
	Started        uint64                   // operations started
	Succeeded      uint64                   // operations that succeeded
	Failed         [wire.NumStatuses]uint64 // operations that failed, by status
	SlowestFailure time.Duration            // longest time that one of those took
	// Hangs holds the periods in which operations hung. It leaves out the failures of an open loop, because
	// the length of their wait depends only on the client's timeout.
	Hangs Hangs

	// TimeInFlight is the total time that the measured operations took, once all of them have ended.
	TimeInFlight time.Duration

	starts, series, ends, redirects sim.Buckets // separate, because each caches its last lookup
}

// Ends summarizes the operations that end in some period.
type Ends struct {
	Succeeded, Failed uint64
	Slowest           time.Duration // highest latency of a success
	Last              sim.Time      // time of the latest success, or 0
}

// Add merges o into e.
func (e *Ends) Add(o Ends) {
	e.Succeeded += o.Succeeded
	e.Failed += o.Failed
	e.Slowest = max(e.Slowest, o.Slowest)
	e.Last = max(e.Last, o.Last)
}

// Failures counts failed operations by status.
type Failures [wire.NumStatuses]uint32

// Redirections counts MOVED, ASK and TRYAGAIN replies.
type Redirections struct{ Moved, Ask, TryAgain uint32 }

// Measured holds the counters for the measurement window. An outcome counts if its operation started in the window.
type Measured struct {
	Completed  uint64                   // operations that succeeded in the window, whenever they started
	Failed     [wire.NumStatuses]uint64 // operations that failed, by status
	Replies    [wire.NumStatuses]uint64 // error and redirect replies to individual commands
	Ops        [wire.NumOpKinds]uint64  // operations that succeeded
	Commands   [wire.NumOpKinds]uint64  // commands sent for successful operations
	RoundTrips uint64                   // sequential round trips made by successful operations

	Counters
}

// Counters holds the client activity of one workload in one window, including that of failed operations.
type Counters struct {
	Started uint64 // operations started

	Borrows   uint64 // commands or pipelines that needed a pooled connection
	PoolWaits uint64 // borrows that found no free connection

	PoolWaitTime time.Duration // total time that they waited for a connection to be returned, counted when they get it
	// QueuedBehind holds, by workload number, the part of PoolWaitTime that was spent behind that workload's
	// waiting commands.
	QueuedBehind [wire.MaxWorkloads]time.Duration

	RefreshWaits    uint64        // commands or pipelines that a slot map reload blocked, counted when it ends
	RefreshWaitTime time.Duration // total time for which they were blocked

	Retries       uint64 // commands that were retried
	RetriedWrites uint64 // retried writes that may already have been executed
	WaitTimeouts  uint64 // writes whose WAIT timed out

	FurtherKeys  uint64        // keys after the first in reads that a cache could answer
	Hits         uint64        // reads answered by the local cache
	Coalesced    uint64        // reads that shared the reply to another read
	Refused      uint64        // operations that a process refused because it knew that their key was over its limit
	Stale        uint64        // cache hits and coalesced reads that returned an outdated value
	StaleSeconds float64       // total time from the first missed write to the stale read
	StaleMax     time.Duration // longest time from a missed write to a stale read
}

// NewRecorder returns an empty recorder for the given span.
func NewRecorder(s Span) *Recorder {
	r := NewBeginRecorder(s)
	intervals := r.Intervals()
	r.Latency = NewHistogram()
	r.RateLimited = make([]uint64, intervals)
	r.Series = make([]Window, intervals)
	r.Ends = make([]Ends, intervals)
	r.Failures, r.Redirections = make([]Failures, intervals), make([]Redirections, intervals)
	r.series, r.ends, r.redirects = r.starts, r.starts, r.starts
	return r
}

// NewBeginRecorder returns a recorder on which only Begin may be called. It needs about
// 5 KB less per interval than a full one.
func NewBeginRecorder(s Span) *Recorder {
	r := &Recorder{Span: s}
	r.Tallies = sim.NewTallies(&r.Measured.Counters, s.Window(), s.Windows)
	r.Starts, r.starts = make([]uint64, r.Intervals()), sim.NewBuckets(r.bounds)
	return r
}

// Measuring reports whether the given time is within the measurement window.
func (r *Recorder) Measuring(at sim.Time) bool { return uint64(at-r.From) < uint64(r.To-r.From) }

// Begin records an operation that is scheduled to start at the given time.
func (r *Recorder) Begin(at sim.Time) {
	r.Started++
	if at >= r.To {
		return // No interval contains the end of the run.
	}
	r.Starts[r.starts.Index(at)]++
	if at >= r.From {
		r.TimeInFlight += r.To.Sub(at)
	}
	for c := range r.Tallies.At(at) {
		c.Started++
	}
}

// RecordRateLimited takes the place of Begin and End for an operation that a rate limit refuses. The time must be
// within the span.
func (r *Recorder) RecordRateLimited(at sim.Time) { r.RateLimited[r.starts.Index(at)]++ }

// An Outcome holds the status and timing of a finished operation.
type Outcome struct {
	Start, At  sim.Time // start and end time
	Breakdown  Breakdown
	Kind       wire.OpKind
	Commands   uint32 // commands sent, including redirects and retries
	RoundTrips uint32
	Verdict    wire.Status
}

// End records the outcome of an operation.
func (r *Recorder) End(e *Outcome) {
	latency, succeeded := e.At.Sub(e.Start), e.Verdict == wire.OK
	if latency > HangTime && (succeeded || r.ClosedLoop) {
		r.Hangs.Add(e.Start, min(e.At, r.To))
	}
	if r.Measuring(e.Start) {
		r.TimeInFlight -= r.To.Sub(e.At)
	}
	if succeeded {
		r.recordSuccess(e, latency)
	} else {
		r.recordFailure(e, latency)
	}
}

func (r *Recorder) recordSuccess(e *Outcome, latency time.Duration) {
	r.Succeeded++
	if e.Start >= r.To {
		return
	}
	r.Series[r.series.Index(e.Start)].Record(latency)
	if e.Start >= r.From {
		r.Latency.Record(latency, &e.Breakdown)
		r.Measured.Ops[e.Kind]++
		r.Measured.Commands[e.Kind] += uint64(e.Commands)
		r.Measured.RoundTrips += uint64(e.RoundTrips)
	}
	if e.At >= r.To {
		return
	}
	interval := r.ends.Index(e.At)
	r.Ends[interval].Add(Ends{Succeeded: 1, Slowest: latency, Last: e.At})
	if r.ByEnd != nil {
		r.ByEnd[interval].Record(latency)
	}
	if e.At >= r.From {
		r.Measured.Completed++
	}
}

func (r *Recorder) recordFailure(e *Outcome, latency time.Duration) {
	r.Failed[e.Verdict]++
	r.SlowestFailure = max(r.SlowestFailure, latency)
	if e.Start >= r.To {
		return
	}
	r.Failures[r.series.Index(e.Start)][e.Verdict]++
	if e.Start >= r.From {
		r.Measured.Failed[e.Verdict]++
	}
	if e.At < r.To {
		r.Ends[r.ends.Index(e.At)].Failed++
	}
}

// RecordError counts an error or redirect reply to a command.
func (r *Recorder) RecordError(at sim.Time, v wire.Status) {
	if at >= r.To {
		return
	}
	if at >= r.From {
		r.Measured.Replies[v]++
	}
	switch v {
	case wire.Moved:
		r.Redirections[r.redirects.Index(at)].Moved++
	case wire.Ask:
		r.Redirections[r.redirects.Index(at)].Ask++
	case wire.TryAgain:
		r.Redirections[r.redirects.Index(at)].TryAgain++
	}
}

// MergeProxy copies from a proxy's recorder the counts that clients behind the proxy cannot
// see: errors and redirects from the nodes, WAIT timeouts, and the activity of the
// proxy's cache.
func (r *Recorder) MergeProxy(proxy *Recorder) {
	r.Redirections = proxy.Redirections
	r.Measured.Replies = proxy.Measured.Replies
	for i := range r.Tallies {
		c, o := r.Tallies[i].Counters, proxy.Tallies[i].Counters
		c.WaitTimeouts = o.WaitTimeouts
		c.Hits += o.Hits
		c.Coalesced += o.Coalesced
		c.Refused += o.Refused
		c.Stale += o.Stale
		c.StaleSeconds += o.StaleSeconds
		c.StaleMax = max(c.StaleMax, o.StaleMax)
	}
}

// InFlight returns the number of operations that have begun and not ended.
func (r *Recorder) InFlight() uint64 {
	n := r.Started - r.Succeeded
	for _, failed := range r.Failed {
		n -= failed
	}
	return n
}

// Add merges o into m.
func (m *Measured) Add(o *Measured) {
	m.Counters.Add(&o.Counters)
	m.Completed += o.Completed
	for v := range m.Failed {
		m.Failed[v] += o.Failed[v]
		m.Replies[v] += o.Replies[v]
	}
	for k := range m.Ops {
		m.Ops[k] += o.Ops[k]
		m.Commands[k] += o.Commands[k]
	}
	m.RoundTrips += o.RoundTrips
}

// Add merges o into c.
func (c *Counters) Add(o *Counters) {
	c.Started += o.Started
	c.Borrows += o.Borrows
	c.PoolWaits += o.PoolWaits
	c.PoolWaitTime += o.PoolWaitTime
	for i, d := range &o.QueuedBehind {
		c.QueuedBehind[i] += d
	}
	c.RefreshWaits += o.RefreshWaits
	c.RefreshWaitTime += o.RefreshWaitTime
	c.Retries += o.Retries
	c.RetriedWrites += o.RetriedWrites
	c.WaitTimeouts += o.WaitTimeouts
	c.FurtherKeys += o.FurtherKeys
	c.Hits += o.Hits
	c.Coalesced += o.Coalesced
	c.Refused += o.Refused
	c.Stale += o.Stale
	c.StaleSeconds += o.StaleSeconds
	c.StaleMax = max(c.StaleMax, o.StaleMax)
}
