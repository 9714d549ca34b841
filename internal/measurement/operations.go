package measurement

import (
	"fmt"
	"math"
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/meter"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// A query is a quantity with all that a metric needs to compute it.
type query struct {
	*Run
	Quantity
	ops      *group   // operations of the selected workload, or all
	one      int      // the selected node; -1 for none
	from, to sim.Time // the selected window
}

// Value computes a quantity, in the unit of its metric. It is not a number if no operation has ended, +Inf for
// something that never happened, and -Inf for a window around it.
func (m *Run) Value(of Quantity) float64 {
	metric, known := FindMetric(of.Metric)
	if !known {
		panic(fmt.Sprintf("measurement: unknown metric %q", of.Metric))
	}
	if m.slotless() && OfSlots(of.Metric) {
		return never
	}
	q := &query{Run: m, Quantity: of, ops: &m.all, one: -1}
	for i, w := range m.workloads {
		if w.Spec.Name == of.Selector["workload"] {
			q.ops = &m.groups[i]
		}
	}
	if name := of.Selector["node"]; name != "" {
		if i, is := m.node(name); is {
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
	switch q.from, q.to, happened = m.bounds(of.Window); {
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
func (m *Run) Apart(of Quantity) (from, to sim.Time, is bool) {
	if metric, _ := FindMetric(of.Metric); of.Window == (Window{}) || metric.in != nil {
		return 0, 0, false
	}
	from, to, is = m.bounds(of.Window)
	return from, to, is && from < to
}

// selected returns a quantity of the selected node, or of all.
func (q *query) selected(of func(int) float64) []float64 {
	if q.one >= 0 {
		return []float64{of(q.one)}
	}
	return q.nodes(of)
}

// each divides a count by the successful operations.
func (g *group) each(n uint64) float64 { return ratio(float64(n), float64(g.latency.Count())) }

// spent divides a sum of time by the successful operations.
func (g *group) spent(all time.Duration) float64 {
	return ratio(micros(all), float64(g.latency.Count()))
}

// offered returns the operations per second that open workloads send.
func (m *Run) offered(g *group) float64 {
	n := 0.0
	for _, r := range g.recorders {
		if !r.Closed {
			n += float64(r.Measured.Begun)
		}
	}
	return n / m.duration()
}

// perOp returns the commands per operation of a kind.
func (g *group) perOp(kind wire.OpKind) float64 {
	return ratio(float64(g.Commands[kind]), float64(g.Ops[kind]))
}

// bytesPerOp returns the bytes per operation that all nodes receive and send. It is not a number if many operations
// fail at nodes: nobody knows which bytes were theirs.
func (m *Run) bytesPerOp() float64 {
	const many = 0.05
	good, failed := float64(m.all.latency.Count()), uint64(0)
	for v, n := range m.all.Failed {
		if v := wire.Verdict(v); v != wire.Exhausted && v != wire.Unanswered {
			failed += n
		}
	}
	if float64(failed) > many*good {
		return math.NaN()
	}
	// An overloaded node has read the requests of operations that it has not answered yet.
	executed := sum(m.nodes(func(i int) float64 { return float64(m.keyed(i, false) + m.keyed(i, true)) }))
	commands := float64(m.all.Commands[wire.ReadOp] + m.all.Commands[wire.WriteOp])
	read := max(good, min(float64(m.all.Begun), ratio(good*executed, commands)))
	in := m.total(func(l *meter.Usage) float64 { return float64(l.BytesIn) })
	return ratio(in, read) + ratio(sum(m.nodes(m.bytesOut)), good)
}

// staleReads counts the keys that reads returned with stale data: an MGET may return several.
func (m *Run) staleReads() float64 { return float64(m.cl.History.Stale + m.all.Stale) }

func (m *Run) staleAge() float64 {
	return ratio(micros(m.cl.History.StaleAge+m.all.StaleAge), m.staleReads())
}

func (m *Run) clientUtilization() float64 { return m.cl.Client.Processors.Utilization() }

func (m *Run) poolWaits() float64 {
	return ratio(float64(m.all.PoolWaits), float64(m.all.Borrows))
}

// connects returns the connection attempts per second in a window.
func (m *Run) connects(from, to sim.Time) float64 {
	attempts, _ := m.cl.Caller.Connects()
	return perSecond(begun(attempts, from, to), from, to)
}

// counterLost returns the acknowledged increments that are missing from a counter, or from all if the name is empty.
func (m *Run) counterLost(name string) float64 {
	lost := 0.0
	for i, w := range m.workloads {
		if w.Spec.Kind != "counter" || name != "" && w.Spec.Name != name {
			continue
		}
		increments := m.groups[i].recorders[0]
		executed := uint64(0)
		for j := range m.workloads[i].Keys().Len() {
			key := m.workloads[i].First + wire.Key(j)
			buffered, lostHere := m.cl.Client.LocalCache.Delivered(key)
			executed += uint64(m.cl.History.Writes[key]) - uint64(min(buffered, m.cl.History.Writes[key]))
			lost += float64(lostHere)
		}
		acknowledged := increments.Done + increments.Late - m.cl.Client.LocalCache.Buffered(i*workloads.LoadsMax)
		if acknowledged > executed {
			lost += float64(acknowledged - executed)
		}
	}
	return lost
}

// keyCounts returns the number of keys of each slot that has any.
func (m *Run) keyCounts() []int {
	return slices.DeleteFunc(slices.Clone(m.keysIn), func(n int) bool { return n == 0 })
}

// medianKeys returns the keys of the median slot, without empty slots.
func (m *Run) medianKeys() int {
	used := m.keyCounts()
	if len(used) == 0 {
		return 0
	}
	slices.Sort(used)
	return used[(len(used)-1)/2]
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

func indicator(b bool) float64 {
	if b {
		return 1
	}
	return 0
}
