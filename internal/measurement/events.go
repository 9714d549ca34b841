package measurement

import (
	"math"
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// The values of what never happened, and of a window around it.
var never, unknowable = math.Inf(1), math.Inf(-1)

// instant returns when an event of the scenario happened, or the first timeline event of a kind.
func (m *Run) instant(name string) (sim.Time, bool) {
	for i := range m.cl.Config.Events {
		if m.cl.Config.Events[i].Name == name {
			at := m.cl.Timeline.Began[i]
			return at, at != sim.Never
		}
	}
	if kind, is := wire.ParseEventKind(name); is {
		if e, ok := m.cl.Timeline.First(kind, 0); ok {
			return e.At, true
		}
	}
	return 0, false
}

// firstEvent returns when an event happened; without a name, the first one of the scenario.
func (m *Run) firstEvent(name string) (sim.Time, bool) {
	if name != "" {
		return m.instant(name)
	}
	first := sim.Never
	for _, at := range m.cl.Timeline.Began {
		first = min(first, at)
	}
	return first, first != sim.Never
}

// since returns the time between two instants in microseconds, or never.
func since(from, at sim.Time, happened bool) float64 {
	if !happened {
		return never
	}
	return micros(at.Sub(from))
}

// Lines sum up the timeline events that a quantity selects.
type lines struct {
	count       int
	first, last sim.Time      // sim.Never without one
	gap         time.Duration // the longest between two at one node
}

func (q *query) lines() lines {
	all := lines{first: sim.Never, last: sim.Never}
	before := map[slots.Owner]sim.Time{}
	q.eachLine(func(e wire.Event) {
		all.count++
		all.first, all.last = min(all.first, e.At), e.At
		if at, known := before[e.Node]; known {
			all.gap = max(all.gap, e.At.Sub(at))
		}
		before[e.Node] = e.At
	})
	return all
}

// count returns the computation that counts the timeline events of a kind. Sentinels have kinds of their own.
func count(ofNodes, ofSentinels wire.EventKind) func(*query) float64 {
	return func(q *query) float64 {
		kind := ofNodes
		if q.slotless() {
			kind = ofSentinels
		}
		q.Selector = map[string]string{"kind": kind.String(), "reason": q.Selector["reason"]}
		return float64(q.lines().count)
	}
}

// after returns the time from the selected event, or the first of the scenario, until an instant.
func (q *query) after(at sim.Time) float64 {
	from, ok := q.firstEvent(q.Selector["event"])
	return since(from, at, ok && at != sim.Never)
}

// eachLine calls f with each timeline event that a quantity selects.
func (q *query) eachLine(f func(wire.Event)) {
	from, to := sim.Time(0), sim.Never
	if event := q.Selector["event"]; event != "" {
		at, ok := q.firstEvent(event)
		if !ok {
			return
		}
		from = at
	}
	if q.Window != (Window{}) {
		from, to = max(from, q.from), q.to
	}
	kind, anyKind := wire.ParseEventKind(q.Selector["kind"])
	among := q.among(q.Selector["node"])
	reason := q.Selector["reason"]
	for _, e := range q.cl.Timeline.Events {
		if e.At < from || e.At >= to || anyKind && e.Kind != kind || !among(e.Node) ||
			reason != "" && e.Reason.String() != reason {
			continue
		}
		f(e)
	}
}

// among returns whether a node is selected: by name, or as one of the original primaries or replicas.
func (m *Run) among(name string) func(slots.Owner) bool {
	primaries, original := slots.Owner(m.cl.Shape.Primaries), slots.Owner(m.cl.Shape.Original())
	switch name {
	case "":
		return func(slots.Owner) bool { return true }
	case AllPrimaries:
		return func(node slots.Owner) bool { return node < primaries }
	case AllReplicas:
		return func(node slots.Owner) bool { return node >= primaries && node < original }
	}
	one, known := m.node(name)
	return func(node slots.Owner) bool { return known && int(node) == one }
}

// recovery returns the longest outage of any slot.
func (m *Run) recovery() float64 {
	longest := 0.0
	for _, s := range m.cl.Outage.Each {
		longest = max(longest, since(s.From, s.To, s.To != sim.Never))
	}
	return longest
}

// statesDown returns how many running nodes report cluster_state:fail.
func (m *Run) statesDown() (n int) {
	for _, node := range m.cl.Nodes {
		if s := node.State(); s != nil && node.Up() && !s.OK() {
			n++
		}
	}
	return n
}

// deadOwners returns how many slot owners are down at the end of the run.
func (m *Run) deadOwners() (n int) {
	for i, node := range m.cl.Nodes {
		if !node.Up() && m.slotsOf(i) > 0 {
			n++
		}
	}
	return n
}

// onBus returns for which part of the time each node was busy with the cluster bus. What the last packets take beyond
// the end does not count.
func (q *query) onBus() []float64 {
	return q.nodes(func(i int) float64 { return min(1, q.usage(i).Bus.Work.Seconds()/q.duration()) })
}

// busBytes and busMessages return what a node sent on the cluster bus.
func (m *Run) busBytes(i int) float64    { return float64(m.usage(i).Bus.BytesOut) }
func (m *Run) busMessages(i int) float64 { return float64(m.usage(i).Bus.Sent) }
