package collect

import (
	"iter"
	"slices"
	"time"

	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/clientstats"
	"hotslot/sim/wire"
)

// peakRate returns the highest rate, in ops/s, at which r's operations started during any
// interval of the given length. Intervals start on bucket boundaries.
func peakRate(r *clientstats.Recorder, from sim.Time, length time.Duration) float64 {
	peak := uint64(0)
	for begin := from - from%sim.Time(r.Bucket); begin < r.To; begin = begin.Add(r.Bucket) {
		peak = max(peak, startedIn(r, begin, begin.Add(length)))
	}
	return float64(peak) / length.Seconds()
}

// perSuccess returns n per successful operation.
func (g *group) perSuccess(n uint64) float64 { return ratio(float64(n), float64(g.latency.Count())) }

// meanMicros returns a total time in microseconds per successful operation.
func (g *group) meanMicros(all time.Duration) float64 {
	return ratio(micros(all), float64(g.latency.Count()))
}

// commandsPerOp returns the mean number of commands per read or per write.
func (g *group) commandsPerOp(kind wire.OpKind) float64 {
	return ratio(float64(g.Commands[kind]), float64(g.Ops[kind]))
}

// failedIn returns the number of operations that started in [from, to) and failed with the given
// error code, or with any error if code is empty.
func (g *group) failedIn(from, to sim.Time, code string) (n uint64) {
	for r, i := range g.intervals(from, to) {
		for v, failed := range r.Failures[i] {
			if code == "" || wire.Status(v).String() == code {
				n += uint64(failed)
			}
		}
	}
	return n
}

// failed returns the number of operations that failed with the given error code, or with
// any error if code is empty. Several reply statuses can share a code.
func (g *group) failed(code string) (n uint64) {
	for v, failed := range g.Failed {
		if code == "" || wire.Status(v).String() == code {
			n += failed
		}
	}
	return n
}

// A group aggregates the operations of one workload or of all workloads.
type group struct {
	recorders []*clientstats.Recorder
	latency   *clientstats.Histogram   // successful operations
	stranded  uint64                   // open-loop operations that wait for a failed node when the arrivals stop
	job       *clientstats.JobRecorder // set if the group is one periodic workload
	clientstats.Measured

	origin *cache.Origin // set if the operations are the queries of that database

	gaps gaps // left out of every window
}

// gaps are the parts of a run that a quantity leaves out.
type gaps struct {
	outages []outage
	outside Window // times outside this window are left out; nil leaves out none
}

// gapsOf returns the gaps of q.
func (r *Run) gapsOf(q result.Quantity) gaps {
	return gaps{outages: r.excusedBy(q), outside: jobStarts(&r.cl.Config, q.Window.Job)}
}

// without returns g with windows that leave out the given gaps.
func (g group) without(gaps gaps) *group {
	g.gaps = gaps
	return &g
}

// skips reports whether g leaves out interval i of r.
func (g *group) skips(r *clientstats.Recorder, i int) bool {
	last := r.EndOf(i) - 1
	return !g.gaps.outside.Overlaps(last, last) ||
		slices.ContainsFunc(g.gaps.outages, func(o outage) bool { return o.touches(r, i) })
}

// intervals yields each recorder of g with the indexes of its intervals in [from, to).
func (g *group) intervals(from, to sim.Time) iter.Seq2[*clientstats.Recorder, int] {
	return func(yield func(*clientstats.Recorder, int) bool) {
		for _, r := range g.recorders {
			first, end := r.Between(from, to)
			for i := first; i < end; i++ {
				if !g.skips(r, i) && !yield(r, i) {
					return
				}
			}
		}
	}
}

func (g *group) add(r *clientstats.Recorder) {
	g.recorders = append(g.recorders, r)
	g.latency.Add(r.Latency)
	g.Measured.Add(&r.Measured)
}

// useCountersOf replaces the counters of g with those of w.
func (g *group) useCountersOf(w sim.Window) {
	g.Counters = clientstats.Counters{}
	for _, r := range g.recorders {
		g.Counters.Add(r.Tallies.In(w))
	}
}

// completed returns the number of operations that succeeded in [from, to).
func (g *group) completed(from, to sim.Time) (n uint64) {
	for r, i := range g.intervals(from, to) {
		n += r.Ends[i].Succeeded
	}
	return n
}

// window returns the latencies of the successful operations that started in [from, to).
func (g *group) window(from, to sim.Time) (w clientstats.Window) {
	for r, i := range g.intervals(from, to) {
		w.Add(&r.Series[i])
	}
	return w
}

// started returns the number of operations that started in [from, to).
func (g *group) started(from, to sim.Time) (n uint64) {
	for _, r := range g.recorders {
		n += startedIn(r, from, to)
	}
	return n
}

// rateLimited returns the share of the open-loop operations due in [from, to) that a rate limit refused.
func (g *group) rateLimited(from, to sim.Time) float64 {
	var refused, started uint64
	for r, i := range g.intervals(from, to) {
		if !r.ClosedLoop {
			refused += r.RateLimited[i]
			started += r.Starts[i]
		}
	}
	return ratio(float64(refused), float64(refused+started))
}

// inFlight returns the number of operations in flight at the start of each interval of span, followed by the number
// at its end.
func (g *group) inFlight(span *clientstats.Span) []int64 {
	all := make([]int64, span.Intervals()+1)
	for i := range span.Intervals() {
		all[i+1] = all[i]
		for _, r := range g.recorders {
			all[i+1] += int64(r.Starts[i]) - int64(r.Ends[i].Succeeded+r.Ends[i].Failed)
		}
	}
	return all
}

// startedIn returns the number of r's operations that started in [from, to). r may be nil.
func startedIn(r *clientstats.Recorder, from, to sim.Time) (n uint64) {
	if r == nil {
		return 0
	}
	first, end := r.Between(from, to)
	for _, due := range r.Starts[first:end] {
		n += due
	}
	return n
}

// redirects counts the MOVED, ASK and TRYAGAIN replies in [from, to).
func (g *group) redirects(from, to sim.Time) (sum clientstats.Redirections) {
	for _, r := range g.recorders {
		first, end := r.Between(from, to)
		for _, a := range r.Redirections[first:end] {
			sum.Moved += a.Moved
			sum.Ask += a.Ask
			sum.TryAgain += a.TryAgain
		}
	}
	return sum
}
