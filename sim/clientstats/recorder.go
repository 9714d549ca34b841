package clientstats

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// A Recorder collects the results of one workload. Call Begin and End for every
// operation. End may be called ahead of the simulation clock.
type Recorder struct {
	Span
	Name       string // name of the workload
	ClosedLoop bool   // each caller waits for a reply before sending its next request

	Job *JobRecorder // nil unless the operations come in bursts

	// Results within the measurement window.
	Latency  *Histogram // successful operations
	Measured Measured

	// Time series for the whole run, indexed by interval (see Span).
	Series       []Window       // successful operations, by end time
	ByStart      []Window       // successful operations, by start time; recorded only if not nil
	Starts       []uint64       // operations started
	Failures     []Failures     // failed operations, by end time; but see CountUnanswered
	Redirections []Redirections // redirects, by the time the client received them

	// Totals for the whole run.
	Started   uint64                   // operations started
	Succeeded uint64                   // operations that succeeded
	Failed    [wire.NumStatuses]uint64 // operations that failed, by status
	Late      uint64                   // operations that are known to end after the run
	Hangs     Hangs                    // periods in which operations hung

	starts, ends, redirects sim.Buckets // separate, because each caches its last lookup

	// startedTime sums the time left in the measurement window when each operation
	// started, and endedTime does the same for when each one ended. Their difference
	// is the total time in flight.
	startedTime, endedTime time.Duration

	pending        []uint32      // operations unfinished at the end of the run, by start interval
	slowestFailure time.Duration // highest latency of any failed operation
}

// Failures counts failed operations by status.
type Failures [wire.NumStatuses]uint32

// Redirections counts MOVED, ASK and TRYAGAIN replies.
type Redirections struct{ Moved, Ask, TryAgain uint32 }

// Measured holds the counters for the measurement window.
type Measured struct {
	Started    uint64                   // operations started
	Failed     [wire.NumStatuses]uint64 // operations that failed, by status
	Replies    [wire.NumStatuses]uint64 // error and redirect replies to individual commands
	Ops        [wire.NumOpKinds]uint64  // operations that succeeded
	Commands   [wire.NumOpKinds]uint64  // commands sent for successful operations
	RoundTrips uint64                   // sequential round trips made by successful operations

	Borrows   uint64 // commands or pipelines that needed a pooled connection
	PoolWaits uint64 // borrows that found no free connection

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
	r.Series = make([]Window, intervals)
	r.pending = make([]uint32, intervals)
	r.Failures, r.Redirections = make([]Failures, intervals), make([]Redirections, intervals)
	r.ends, r.redirects = r.starts, r.starts
	return r
}

// NewBeginRecorder returns a recorder on which only Begin may be called. It needs about
// 5 KB less per interval than a full one.
func NewBeginRecorder(s Span) *Recorder {
	r := &Recorder{Span: s}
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
	r.startedTime += r.To.Sub(max(at, r.From))
	if at >= r.From {
		r.Measured.Started++
	}
}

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
	if e.At.Sub(e.Start) > HangTime {
		r.Hangs.AddFinished(e, r.To, r.ClosedLoop)
	}
	if e.At >= r.To {
		r.Late++
		r.pending[r.intervalOf(e.Start)]++
		return
	}
	at := e.At
	r.endedTime += r.To.Sub(max(at, r.From))
	if e.Verdict != wire.OK {
		r.slowestFailure = max(r.slowestFailure, e.At.Sub(e.Start))
		r.Failed[e.Verdict]++
		r.Failures[r.ends.Index(at)][e.Verdict]++
		if at >= r.From {
			r.Measured.Failed[e.Verdict]++
		}
		return
	}
	latency := e.At.Sub(e.Start)
	r.Succeeded++
	w := &r.Series[r.ends.Index(at)]
	w.Record(latency)
	w.last = max(w.last, at)
	if r.ByStart != nil {
		r.ByStart[r.intervalOf(e.Start)].Record(latency)
	}
	if at < r.From {
		return
	}
	r.Latency.Record(latency, &e.Breakdown)
	r.Measured.Ops[e.Kind]++
	r.Measured.Commands[e.Kind] += uint64(e.Commands)
	r.Measured.RoundTrips += uint64(e.RoundTrips)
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
	m, o := &r.Measured, &proxy.Measured
	m.Replies, m.WaitTimeouts = o.Replies, o.WaitTimeouts
	m.Hits += o.Hits
	m.Coalesced += o.Coalesced
	m.Refused += o.Refused
	m.Stale += o.Stale
	m.StaleSeconds += o.StaleSeconds
	m.StaleMax = max(m.StaleMax, o.StaleMax)
}

// MeanInFlight returns the mean number of operations in flight during the measurement
// window. By Little's law, this is the throughput times the mean latency.
func (r *Recorder) MeanInFlight() float64 {
	return float64(r.startedTime-r.endedTime) / float64(r.To.Sub(r.From))
}

// InFlightAtStart returns the number of operations in flight at the start of the
// measurement window.
func (r *Recorder) InFlightAtStart() uint64 {
	n := r.Started - r.Measured.Started - (r.Succeeded - r.Latency.Count())
	for v, failed := range r.Failed {
		n -= failed - r.Measured.Failed[v]
	}
	return n
}

// InFlight returns the number of operations in flight at the end of the run, including
// those that CountUnanswered counts as unanswered.
func (r *Recorder) InFlight() uint64 {
	n := r.Started - r.Succeeded
	for _, failed := range r.Failed {
		n -= failed
	}
	return n + r.Failed[wire.Unanswered]
}

// Add merges o into m.
func (m *Measured) Add(o *Measured) {
	m.Started += o.Started
	for v := range m.Failed {
		m.Failed[v] += o.Failed[v]
		m.Replies[v] += o.Replies[v]
	}
	for k := range m.Ops {
		m.Ops[k] += o.Ops[k]
		m.Commands[k] += o.Commands[k]
	}
	m.RoundTrips += o.RoundTrips
	m.Borrows += o.Borrows
	m.PoolWaits += o.PoolWaits
	m.RefreshWaits += o.RefreshWaits
	m.RefreshWaitTime += o.RefreshWaitTime
	m.Retries += o.Retries
	m.RetriedWrites += o.RetriedWrites
	m.WaitTimeouts += o.WaitTimeouts
	m.FurtherKeys += o.FurtherKeys
	m.Hits += o.Hits
	m.Coalesced += o.Coalesced
	m.Refused += o.Refused
	m.Stale += o.Stale
	m.StaleSeconds += o.StaleSeconds
	m.StaleMax = max(m.StaleMax, o.StaleMax)
}
