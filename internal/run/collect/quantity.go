package collect

import (
	"time"

	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/cluster"
)

// WorstCase returns a quantity for the upper bound of q. Its value is the same as that of q,
// unless the end of the run cuts the measurement short, in which case it is +Inf.
func WorstCase(q result.Quantity) result.Quantity {
	e := evaluations[q.Metric]
	q.WorstCase = e.truncated != nil && (!q.HasWindow() || e.windowValue != nil)
	return q
}

// resolveWindow resolves the ends of w, using eventTime to look up events. ok is false if an
// event's time is unknown. It ignores w.ToEnd.
func resolveWindow(w result.Window, eventTime func(event string) (sim.Time, bool)) (from, to sim.Time, ok bool) {
	ok = true
	edge := func(event string, d time.Duration) sim.Time {
		if event == "" {
			return sim.Time(d)
		}
		at, known := eventTime(event)
		ok = ok && known
		return at.Add(d)
	}
	from = edge(w.FromEvent, w.From)
	to = edge(w.ToEvent, w.To)
	return from, to, ok
}

// seriesWindows returns the windows of the quantities that are computed from time series.
// Timeline metrics are omitted, because events have exact times.
func seriesWindows(quantities []result.Quantity) (all []result.Window) {
	for _, q := range quantities {
		if e := evaluations[q.Metric]; q.HasWindow() && e.windowValue != nil && !e.timeline {
			all = append(all, q.Window)
		}
	}
	return all
}

// BucketBoundaries returns the times at which a run's recorders must start a new bucket for windows to
// be exact. These are the quarters of the measured interval and the ends of all windows
// whose times are known in advance.
func BucketBoundaries(c *cluster.Config, quantities []result.Quantity) (cuts []sim.Time) {
	length := c.Duration
	if c.StopAt > 0 {
		length = c.StopAt.Sub(sim.Time(c.Warmup))
	}
	for i := range time.Duration(4) {
		cuts = append(cuts, quarter(sim.Time(c.Warmup), length, i))
	}
	for _, w := range seriesWindows(quantities) {
		from, to, ok := resolveWindow(w, c.ScheduledAt)
		if w.ToEnd {
			to = from.Add(eventDuration(c, w.ToEvent))
		}
		if ok {
			cuts = append(cuts, from, to)
		}
	}
	return cuts
}

// MissingBoundaries returns the ends of the quantities' windows that did not fall on bucket
// boundaries. If there are any, the run must be repeated with these additional cuts.
func (r *Run) MissingBoundaries(quantities []result.Quantity) (cuts []sim.Time) {
	for _, w := range seriesWindows(quantities) {
		from, to, ok := r.timeline.windowBounds(w)
		for _, at := range []sim.Time{from, to} {
			if ok && from < to && !r.cl.Span.IsBoundary(at) {
				cuts = append(cuts, at)
			}
		}
	}
	return cuts
}
