package collect

import (
	"fmt"
	"math"
	"slices"

	"hotslot/internal/metric"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/sim/serverstats"
	"hotslot/sim/wire"
)

// A query holds everything that a metric function needs to evaluate a quantity.
type query struct {
	result.Quantity
	run *Run

	// The run's parts, repeated here to keep the metrics table short.
	cl       *cluster.Cluster
	clients  *clientStats
	nodes    *nodeStats
	owners   *ownership
	keys     *keyStats
	hot      *hotspots
	timeline *timeline

	ops      *group   // operations of the selected workload, or of all workloads
	node     int      // selected node, or -1
	from, to sim.Time // selected window

	isWindowRun bool // see [Run.WindowValue]
}

// Value evaluates a quantity in the unit of its metric. It returns NaN if there is nothing
// to measure, +Inf for something that never happened, and -Inf for a window relative to an
// event that never happened.
//
// Value panics if the metric is unknown, or if [Run.NeedsSeparateRun] reports that the quantity needs
// a separate run, or if [Run.MissingWindows] returns its window.
func (r *Run) Value(quantity result.Quantity) float64 { return r.value(quantity, false) }

// WindowValue evaluates a quantity in the separate run that measures only its window. Nothing is projected.
func (r *Run) WindowValue(quantity result.Quantity) float64 {
	quantity.Window = result.Window{}
	return r.value(quantity, true)
}

func (r *Run) value(quantity result.Quantity, isWindowRun bool) float64 {
	e, known := evaluations[quantity.Metric]
	if !known {
		panic(fmt.Sprintf("collect: metric %q has no evaluation", quantity.Metric))
	}
	if IsSlotless(r.cl) && quantity.Metric.Info().NeedsSlots() {
		return never
	}
	q := &query{Quantity: quantity, run: r, ops: r.clients.of(quantity.Selector["workload"]), node: -1, cl: r.cl,
		clients: r.clients, nodes: r.nodes, owners: r.owners, keys: r.keys, hot: r.hot, timeline: r.timeline,
		isWindowRun: isWindowRun}
	if name := quantity.Selector["node"]; name != "" {
		if i, ok := nodeByName(r.cl, name); ok {
			q.node = i
		}
	}
	if quantity.OutsideOutages || quantity.Window.Job != "" {
		q.ops = q.ops.without(r.gapsOf(quantity))
		if quantity.Window.Job != "" || !quantity.HasWindow() {
			q.from, q.to = r.cl.Span.From, r.cl.Span.To
			return q.bound(&e, e.windowValue(q))
		}
	}
	if quantity.HasWindow() {
		var happened bool
		switch q.from, q.to, happened = r.timeline.windowBounds(quantity.Window); {
		case !happened:
			return unknownWindow
		case q.from >= q.to:
			return math.NaN() // the window lies outside the run
		case quantity.Metric.Info().Span != metric.Counted:
			return q.bound(&e, e.windowValue(q))
		}
		q.useCountersOf(sim.Window{From: q.from, To: q.to})
	}
	if e.denominator != nil && e.denominator(q) == 0 {
		return math.NaN()
	}
	return q.bound(&e, e.value(q))
}

// useCountersOf makes q read the counters of w in place of those of the measured interval.
func (q *query) useCountersOf(w sim.Window) {
	q.clients = q.clients.in(w)
	q.ops = q.clients.of(q.Selector["workload"])
	q.nodes = newNodeStats(q.clients)
	q.owners = q.owners.before(w.To)
}

// bound returns value, or its upper bound if q asks for that. Unless the metric has one, the bound of a measurement
// that was cut short is never.
func (q *query) bound(e *evaluation, value float64) float64 {
	if q.WorstCase && e.atMost != nil {
		return max(value, e.atMost(q))
	}
	if q.WorstCase && e.truncated(q) {
		return never
	}
	return value
}

// NeedsSeparateRun reports whether a quantity needs a separate run that measures only its window, and
// returns that window; see [metric.Info.RepeatsRun].
func (r *Run) NeedsSeparateRun(quantity result.Quantity) (from, to sim.Time, ok bool) {
	if !quantity.HasWindow() || !quantity.Metric.Info().RepeatsRun() {
		return 0, 0, false
	}
	from, to, ok = r.timeline.windowBounds(quantity.Window)
	return from, to, ok && from < to
}

// eachSelectedNode returns the result of value for the selected node, or for all nodes if
// none is selected.
func (q *query) eachSelectedNode(value func(int) float64) []float64 {
	if q.node >= 0 {
		return []float64{value(q.node)}
	}
	return q.nodes.each(value)
}

// bytesPerOp returns the bytes that nodes received and sent per successful operation. It
// returns NaN if failures exceed 5% of the successes, because their traffic cannot be
// separated out.
func (r *Run) bytesPerOp() float64 {
	const maxFailureRatio = 0.05
	good, failed := float64(r.clients.all.Completed), uint64(0)
	for v, n := range r.clients.all.Failed {
		if v := wire.Status(v); v != wire.PoolExhausted && v != wire.Unanswered {
			failed += n
		}
	}
	if float64(failed) > maxFailureRatio*good {
		return math.NaN()
	}
	// On an overloaded node, some requests have been read but not yet answered.
	executed := sum(r.nodes.each(func(i int) float64 {
		return float64(r.nodes.keyedCommands(i, false) + r.nodes.keyedCommands(i, true))
	}))
	commands := float64(r.clients.all.Commands[wire.ReadOp] + r.clients.all.Commands[wire.WriteOp])
	succeeded := float64(r.clients.all.latency.Count())
	read := max(good, min(float64(r.clients.all.Started), ratio(succeeded*executed, commands)))
	in := r.nodes.total(func(c *serverstats.Counters) float64 { return float64(c.BytesIn) })
	return ratio(in, read) + ratio(sum(r.nodes.each(r.nodes.bytesOut)), good)
}

// countDiagnostics returns the number of diagnostics that have the given rule and subject, where those
// are not empty. A subject is a name, optionally preceded by its kind, as in "key user:42".
func (r *Run) countDiagnostics(rule result.Rule, subject string) (n float64) {
	isSubject := func(s result.Ref) bool { return subject == s.Name || subject == string(s.Kind)+" "+s.Name }
	for _, d := range r.Diagnostics {
		n += indicator((rule == d.Rule || rule == "" && d.Severity > result.Info) &&
			(subject == "" || slices.ContainsFunc(d.Subjects, isSubject)))
	}
	return n
}
