package collect

import (
	"slices"
	"time"

	"hotslot/internal/metric"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/cluster"
)

// WorstCase returns a quantity for the upper bound of q. Its value is the same as that of q,
// unless the end of the run cuts the measurement short, in which case it is usually +Inf.
func WorstCase(q result.Quantity) result.Quantity {
	e := evaluations[q.Metric]
	q.WorstCase = (e.truncated != nil || e.atMost != nil) && (!q.HasWindow() || e.windowValue != nil)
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
		if from, to, ok := scheduledBounds(c, w); ok {
			cuts = append(cuts, from, to)
		}
		for _, start := range jobStarts(c, w.Job) {
			cuts = append(cuts, start.From, start.To)
		}
	}
	return cuts
}

// scheduledBounds is like [timeline.windowBounds] before the run. ok is false if the times are not known in advance.
func scheduledBounds(c *cluster.Config, w result.Window) (from, to sim.Time, ok bool) {
	from, to, ok = resolveWindow(w, c.ScheduledAt)
	if w.ToEnd {
		to = sim.Never
		if lasts := eventDuration(c, w.ToEvent); lasts > 0 {
			to = from.Add(lasts)
		}
	}
	return max(0, from), min(to, sim.Time(c.Warmup+c.Duration)), ok
}

// countedWindows returns the distinct windows for which the quantities need counters, as far as bounds knows them.
func countedWindows(quantities []result.Quantity, bounds func(result.Window) (from, to sim.Time, ok bool)) (
	all []sim.Window) {

	for _, q := range quantities {
		if !q.HasWindow() || q.Metric.Info().Span != metric.Counted {
			continue
		}
		from, to, ok := bounds(q.Window)
		if w := (sim.Window{From: from, To: to}); ok && from < to && !slices.Contains(all, w) {
			all = append(all, w)
		}
	}
	return all
}

// Windows returns the windows for which a run must keep counters, as far as their times are known in advance.
func Windows(c *cluster.Config, quantities []result.Quantity) []sim.Window {
	return countedWindows(quantities, func(w result.Window) (from, to sim.Time, ok bool) {
		return scheduledBounds(c, w)
	})
}

// MissingWindows returns the windows of the quantities for which r kept no counters. If there are any, the run must be
// repeated with them.
func (r *Run) MissingWindows(quantities []result.Quantity) []sim.Window {
	return slices.DeleteFunc(countedWindows(quantities, r.timeline.windowBounds), func(w sim.Window) bool {
		return slices.Contains(r.cl.Span.Windows, w)
	})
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
