package measurement

import (
	"slices"

	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Owners say which node served which slots. Commands are counted per slot and per key for the whole run, so they are
// attributed to a node only for slots that never moved.
type owners struct {
	last    *slots.Table // when the run was over, as a node believes that is up
	stayed  []bool       // by slot: nobody has noticed that it moved
	primary []bool       // by node: it was a primary at some time
}

// slotless reports whether the servers are no cluster, and know nothing of slots.
func (m *Run) slotless() bool { return m.cl.Shape.By != slots.HashSlots }

// findOwners reads promotions and slot migrations from the timeline.
func (m *Run) findOwners() owners {
	o := owners{last: m.view(), stayed: make([]bool, slotCount), primary: make([]bool, len(m.cl.Nodes))}
	for slot := range o.stayed {
		o.stayed[slot] = o.last[slot] != slots.None
	}
	for i := range m.cl.Shape.Primaries {
		o.primary[i] = true
	}
	first := m.cl.Shape.Table()
	for _, e := range m.cl.Timeline.Events {
		switch e.Kind {
		case wire.EventBecamePrimary:
			o.primary[e.Node] = true
			if m.slotless() { // which has all keys from then on, and has not had them before
				clear(o.stayed)
			}
		case wire.EventSlotOwner:
			o.primary[e.Node] = o.primary[e.Node] || e.About == e.Node
			for run, owner := range first.RunsIn(slots.Range{First: slots.Slot(e.A), Last: slots.Slot(e.B)}) {
				if e.About != owner { // else a node that joins has learnt it
					clear(o.stayed[run.First : run.Last+1])
				}
			}
		}
	}
	return o
}

// of returns the node that served a slot during the whole run, if there is one.
func (o *owners) of(slot int) (node int, ok bool) {
	if !o.stayed[slot] {
		return 0, false
	}
	return int(o.last[slot]), true
}

// view returns the slot table of the first running node, of those that report cluster_state:ok if there are any.
func (m *Run) view() *slots.Table {
	best := m.cl.Nodes[0]
	for i := len(m.cl.Nodes) - 1; i >= 0; i-- {
		if n := m.cl.Nodes[i]; n.Up() && (n.Serving() || !best.Serving()) {
			best = n
		}
	}
	return best.View()
}

// shardOf returns the last primary of a node's shard; slots.None if it has none. A dead node may know an earlier one.
func (m *Run) shardOf(i int) slots.Owner {
	n := m.cl.Nodes[i]
	of := n.PrimaryOf()
	if of == slots.None || slices.Contains(m.owners.last[:], of) {
		return of
	}
	if slot := slices.Index(n.View()[:], of); slot >= 0 {
		return m.owners.last[slot]
	}
	return slots.None
}

// ownerName returns the name of a slot's last owner; "" if it has none.
func (m *Run) ownerName(slot int) string { return m.nameOf(m.owners.last[slot]) }

// role returns the role of a node at the end of the run, or when it died.
func (m *Run) role(i int) string {
	if m.cl.Nodes[i].PrimaryOf() == slots.Owner(i) {
		return "primary"
	}
	return "replica"
}

// primaries returns a quantity of each node that was a primary at any time, and replicas of each other node.
func (m *Run) primaries(of func(int) float64) []float64 { return m.each(true, of) }

func (m *Run) replicas(of func(int) float64) []float64 { return m.each(false, of) }

func (m *Run) each(primary bool, of func(int) float64) []float64 {
	var x []float64
	for i := range m.cl.Nodes {
		if m.owners.primary[i] == primary {
			x = append(x, of(i))
		}
	}
	return x
}

// lastPrimaries returns a quantity of each node that owns slots at the end of the run, or runs as a primary then.
func (m *Run) lastPrimaries(of func(int) float64) []float64 {
	var x []float64
	for i, n := range m.cl.Nodes {
		if m.slotsOf(i) > 0 || m.owners.primary[i] && n.Up() && m.isPrimary(i) > 0 {
			x = append(x, of(i))
		}
	}
	return x
}

// isPrimary returns 1 if a node is a primary at the end of the run, or was one when it died; else 0.
func (m *Run) isPrimary(i int) float64 {
	if m.role(i) == "primary" {
		return 1
	}
	return 0
}

// running returns a quantity of each node whose process exists at the end of the run.
func (m *Run) running(of func(int) float64) []float64 {
	var x []float64
	for i, n := range m.cl.Nodes {
		if n.Up() {
			x = append(x, of(i))
		}
	}
	return x
}

// ioThreads returns the utilization of a node's I/O threads.
func (m *Run) ioThreads(i int) float64 {
	threads := float64(m.cl.Config.Node.IOThreads - 1)
	return ratio(m.cl.Nodes[i].Usage().Helped.Seconds(), m.duration()*threads)
}

// slotsOf returns how many slots a node owns at the end of the run.
func (m *Run) slotsOf(i int) float64 { return float64(m.owners.last.Owned(slots.Owner(i)).Len()) }

// machines returns the number of machines of all nodes that ever ran.
func (m *Run) machines() int {
	nodes := m.cl.Shape.Original()
	added := map[slots.Owner]bool{}
	for _, e := range m.cl.Timeline.Events {
		if e.Kind == wire.EventRestart && int(e.Node) >= nodes && int(e.Node) < len(m.cl.Nodes) {
			added[e.Node] = true
		}
	}
	nodes += len(added)
	if n := m.cl.Config.Placement.Machines; n > 0 {
		return min(n, nodes)
	}
	return nodes
}
