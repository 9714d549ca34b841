package measurement

import (
	"fmt"
	"math"

	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/sim/meter"
	"hotslot/sim/wire"
)

// A query is a quantity with all that a metric needs to compute it.
type query struct {
	Quantity
	run *Run

	// The run's parts, repeated here to keep the metrics table short.
	cl       *cluster.Cluster
	clients  *clientStats
	nodes    *nodeStats
	owners   *ownership
	keys     *keyStats
	hot      *hotspots
	timeline *timeline

	ops      *group   // operations of the selected workload, or all
	one      int      // the selected node; -1 for none
	from, to sim.Time // the selected window
}

// Value computes a quantity, in the unit of its metric. It is not a number if no operation has ended, +Inf for
// something that never happened, and -Inf for a window around it.
func (r *Run) Value(of Quantity) float64 {
	metric, known := FindMetric(of.Metric)
	if !known {
		panic(fmt.Sprintf("measurement: unknown metric %q", of.Metric))
	}
	if isSlotless(r.cl) && OfSlots(of.Metric) {
		return never
	}
	q := &query{Quantity: of, run: r, ops: &r.clients.all, one: -1, cl: r.cl,
		clients: r.clients, nodes: r.nodes, owners: r.owners, keys: r.keys, hot: r.hot, timeline: r.timeline}
	for i, w := range r.clients.workloads {
		if w.Spec.Name == of.Selector["workload"] {
			q.ops = &r.clients.groups[i]
		}
	}
	if name := of.Selector["node"]; name != "" {
		if i, is := nodeByName(r.cl, name); is {
			q.one = i
		}
	}
	if of.Window == (Window{}) {
		if metric.over != nil && metric.over(q) == 0 {
			return math.NaN()
		}
		return q.bound(&metric, metric.of(q))
	}
	var happened bool
	switch q.from, q.to, happened = r.timeline.windowBounds(of.Window); {
	case !happened:
		return unknowable
	case q.from >= q.to:
		return math.NaN() // the run is shorter
	}
	return q.bound(&metric, metric.in(q)) // a metric without it needs a run of its own: see Apart
}

// bound returns the value that was measured, or its upper bound if that is asked for.
func (q *query) bound(metric *Metric, value float64) float64 {
	if q.most && metric.cut(q) {
		return never
	}
	return value
}

// Apart returns the window of a quantity if no run has its value but one in which only the window is measured.
func (r *Run) Apart(of Quantity) (from, to sim.Time, is bool) {
	if metric, _ := FindMetric(of.Metric); of.Window == (Window{}) || metric.in != nil {
		return 0, 0, false
	}
	from, to, is = r.timeline.windowBounds(of.Window)
	return from, to, is && from < to
}

// selected returns a quantity of the selected node, or of all.
func (q *query) selected(of func(int) float64) []float64 {
	if q.one >= 0 {
		return []float64{of(q.one)}
	}
	return q.nodes.each(of)
}

// bytesPerOp returns the bytes per operation that all nodes receive and send. It is not a number if many operations
// fail at nodes: nobody knows which bytes were theirs.
func (r *Run) bytesPerOp() float64 {
	const many = 0.05
	good, failed := float64(r.clients.all.latency.Count()), uint64(0)
	for v, n := range r.clients.all.Failed {
		if v := wire.Verdict(v); v != wire.Exhausted && v != wire.Unanswered {
			failed += n
		}
	}
	if float64(failed) > many*good {
		return math.NaN()
	}
	// An overloaded node has read the requests of operations that it has not answered yet.
	executed := sum(r.nodes.each(func(i int) float64 { return float64(r.nodes.keyedCommands(i, false) + r.nodes.keyedCommands(i, true)) }))
	commands := float64(r.clients.all.Commands[wire.ReadOp] + r.clients.all.Commands[wire.WriteOp])
	read := max(good, min(float64(r.clients.all.Begun), ratio(good*executed, commands)))
	in := r.nodes.total(func(l *meter.Usage) float64 { return float64(l.BytesIn) })
	return ratio(in, read) + ratio(sum(r.nodes.each(r.nodes.bytesOut)), good)
}
