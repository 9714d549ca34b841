package collect

import (
	"slices"

	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/clientstats"
)

// A Window is the time in which the operations that an objective covers start. A nil Window is the whole run.
type Window []Interval

// Overlaps reports whether any time from one instant to another, inclusive, is in w.
func (w Window) Overlaps(from, to sim.Time) bool {
	return w == nil || slices.ContainsFunc(w, func(in Interval) bool { return from < in.To && in.From <= to })
}

// Within returns a view of r in which [Run.Slowest], [Run.SlowerThan], [Run.Utilization] and [Run.IsDisrupted] cover
// only the window of q, or the time outside the outages if q asks for that. It returns r if q covers the whole run.
func (r *Run) Within(q result.Quantity) *Run {
	if !q.HasWindow() && !q.OutsideOutages {
		return r
	}
	view, bounds, span := *r, r.boundsOf(q), &r.cl.Span
	view.Window = Window{}
	covered := make([]bool, span.Intervals())
	for _, i := range r.clients.all.without(r.gapsOf(q)).intervals(bounds.From, bounds.To) {
		covered[i] = true
	}
	from := sim.Time(0)
	for i := range covered {
		if covered[i] {
			view.Window = append(view.Window, Interval{from, span.EndOf(i)})
		}
		from = span.EndOf(i)
	}
	return &view
}

// boundsOf returns the window of q, or the measured interval if it has none or its window has gaps.
func (r *Run) boundsOf(q result.Quantity) Interval {
	if q.HasWindow() && q.Window.Job == "" {
		if from, to, happened := r.timeline.windowBounds(q.Window); happened {
			return Interval{from, to}
		}
	}
	return Interval{r.cl.Span.From, r.cl.Span.To}
}

// Latencies returns the latencies of the operations that q covers.
func (r *Run) Latencies(q result.Quantity) *clientstats.Histogram {
	return r.Within(q).latencyOf(q.Selector["workload"])
}

// latencyOf returns the latencies of the named workload in r.Window, or those of all workloads if the name is empty.
func (r *Run) latencyOf(workload string) *clientstats.Histogram {
	g := r.clients.of(workload)
	if r.Window == nil {
		return g.latency
	}
	var counts clientstats.Window
	for _, in := range r.Window {
		part := g.window(in.From, in.To)
		counts.Add(&part)
	}
	return g.latency.Subset(&counts)
}

// Utilization returns the utilization of the main thread of node i, in the buckets that overlap r.Window.
func (r *Run) Utilization(i int) float64 {
	if r.Window == nil {
		return r.nodes.utilization(i)
	}
	var shares []float64
	for b, share := range bucketShares(r.cl, r.nodes.usage(i).Series) {
		if r.Window.Overlaps(r.startOfBucket(b), r.startOfBucket(b+1)-1) {
			shares = append(shares, share)
		}
	}
	return min(1, mean(shares))
}

// IsDisrupted reports whether r.Window contains an outage or a failed operation.
// It returns true if r.Window is nil, which selects the whole run.
func (r *Run) IsDisrupted() bool {
	hasFailures := func(in Interval) bool { return r.clients.all.failedIn(in.From, in.To, "") > 0 }
	return r.Window == nil || slices.ContainsFunc(r.Window, hasFailures) ||
		slices.ContainsFunc(r.outages(), func(o outage) bool { return r.Window.Overlaps(o.from, o.to) })
}

// An Extent says how the period that a quantity covers relates to the end of a run.
type Extent int

// Values of Extent.
const (
	Ended       Extent = iota // it lies within the run
	Open                      // it lasts until the run ends
	EndsLater                 // it has begun, and ends with something that has not happened
	BeginsLater               // it begins with something that has not happened
)

// Extent returns the extent of q.
func (r *Run) Extent(q result.Quantity) Extent {
	w := q.Window
	if !q.HasWindow() || w.Job != "" {
		return Open
	}
	_, to, happened := r.timeline.windowBounds(w)
	_, hasBegun := r.timeline.eventTime(w.FromEvent)
	switch {
	case happened && to < r.cl.Span.To:
		return Ended
	case happened:
		return Open
	case !w.ToEnd && (w.FromEvent == "" || hasBegun):
		return EndsLater
	}
	return BeginsLater
}
