package measurement

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/metrics"
	"hotslot/sim/wire"
)

// busiest returns the rate at which operations of a recorder began in the busiest time of a length, in whole buckets.
func busiest(r *metrics.Recorder, from sim.Time, length time.Duration) float64 {
	most := uint64(0)
	for begin := from - from%sim.Time(r.Bucket); begin < r.To; begin = begin.Add(r.Bucket) {
		most = max(most, begun(r, begin, begin.Add(length)))
	}
	return float64(most) / length.Seconds()
}

// each divides a count by the successful operations.
func (g *group) each(n uint64) float64 { return ratio(float64(n), float64(g.latency.Count())) }

// spent divides a sum of time by the successful operations.
func (g *group) spent(all time.Duration) float64 {
	return ratio(micros(all), float64(g.latency.Count()))
}

// perOp returns the commands per operation of a kind.
func (g *group) perOp(kind wire.OpKind) float64 {
	return ratio(float64(g.Commands[kind]), float64(g.Ops[kind]))
}

// failedIn returns how many operations failed in a window, with an error code or with any.
func (g *group) failedIn(from, to sim.Time, code string) (n uint64) {
	for _, r := range g.recorders {
		first, end := r.Between(from, to)
		for i := range r.Failures[first:end] {
			for v, failed := range r.Failures[first+i] {
				if code == "" || wire.Verdict(v).String() == code {
					n += uint64(failed)
				}
			}
		}
	}
	return n
}

// failed returns how many operations failed, with an error code or with any. Several verdicts may share a code.
func (g *group) failed(code string) (n uint64) {
	for v, failed := range g.Failed {
		if code == "" || wire.Verdict(v).String() == code {
			n += failed
		}
	}
	return n
}

// A group is the operations of one workload, or of all.
type group struct {
	recorders      []*metrics.Recorder
	latency        *metrics.Histogram // of operations that ended well
	withUnanswered *metrics.Histogram // and for how long at least the unanswered ones have waited
	metrics.Measured
}

func (g *group) add(r *metrics.Recorder) {
	g.recorders = append(g.recorders, r)
	g.latency.Add(r.Latency)
	g.Measured.Add(&r.Measured)
}

// addUnanswered adds the unanswered operations to the latencies.
func (g *group) addUnanswered() {
	g.withUnanswered = g.latency
	if g.Failed[wire.Unanswered] == 0 {
		return
	}
	g.withUnanswered = metrics.NewHistogram()
	g.withUnanswered.Add(g.latency)
	g.unanswered(0, sim.Never, func(waited time.Duration) {
		g.withUnanswered.Record(waited, &metrics.Blame{Client: waited})
	})
}

// unanswered calls f with the time that each unanswered operation has waited, of those that began in a window.
func (g *group) unanswered(from, to sim.Time, f func(waited time.Duration)) {
	for _, r := range g.recorders {
		first, end := r.Between(from, to)
		for i := first; i < end; i++ {
			for range r.Failures[i][wire.Unanswered] {
				f(r.Waited(i))
			}
		}
	}
}

// overdue returns how many operations began before an instant, and have waited for longer when the run ends than any
// took. They are unanswered, or in a long cycle of their node.
func (g *group) overdue(before sim.Time) (n uint64) {
	longest := metrics.Longest(g.recorders)
	for _, r := range g.recorders {
		_, end := r.Between(0, before)
		for i := range end {
			if r.Overdue(i, longest) {
				n += r.Pending(i)
			}
		}
	}
	return n
}

// window returns the latencies of successful operations in a window.
func (g *group) window(from, to sim.Time) (w metrics.Window) {
	for _, r := range g.recorders {
		first, end := r.Between(from, to)
		for i := first; i < end; i++ {
			w.Add(&r.Series[i])
		}
	}
	return w
}

// due returns how many operations began in a window.
func (g *group) due(from, to sim.Time) (n uint64) {
	for _, r := range g.recorders {
		n += begun(r, from, to)
	}
	return n
}

// begun returns how many operations of a recorder, which may be nil, began in a window.
func begun(r *metrics.Recorder, from, to sim.Time) (n uint64) {
	if r == nil {
		return 0
	}
	first, end := r.Between(from, to)
	for _, due := range r.Due[first:end] {
		n += due
	}
	return n
}

// redirects counts the redirections in a window.
func (g *group) redirects(from, to sim.Time) (sum metrics.Redirections) {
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

// overloaded reports whether latency keeps growing: at least 0.5% of the operations pile up, and from the second to
// the last quarter of the run the mean latency grows accordingly.
func (g *group) overloaded() bool {
	var grown, begun int64
	for _, r := range g.recorders {
		grown += int64(r.InFlight()) - int64(r.InFlightFirst())
		begun += int64(r.Measured.Begun)
	}
	if len(g.recorders) == 0 || grown*200 < begun {
		return false
	}
	span := g.recorders[0].Span
	length := span.To.Sub(span.From)
	early := g.window(quarter(span.From, length, 1), quarter(span.From, length, 2))
	late := g.window(quarter(span.From, length, 3), span.To)
	silent := late.Count() == 0 && grown >= together // one cycle takes all of the last quarter
	return silent || late.Mean()-early.Mean() > length/2/200
}
