package measurement

import (
	"slices"

	"hotslot/sim/cluster"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Owners say which node served which slots. Commands are counted per slot and per key for the whole run, so they are
// attributed to a node only for slots that never moved.
type ownership struct {
	cl      *cluster.Cluster
	last    *slots.Table // when the run was over, as a node believes that is up
	stayed  []bool       // by slot: nobody has noticed that it moved
	primary []bool       // by node: it was a primary at some time
}

// newOwnership reads promotions and slot migrations from the timeline.
func newOwnership(cl *cluster.Cluster) *ownership {
	o := &ownership{cl: cl, last: finalSlotTable(cl), stayed: make([]bool, slotCount), primary: make([]bool, len(cl.Nodes))}
	for slot := range o.stayed {
		o.stayed[slot] = o.last[slot] != slots.None
	}
	for i := range cl.Shape.Primaries {
		o.primary[i] = true
	}
	first := cl.Shape.Table()
	for _, e := range cl.Timeline.Events {
		switch e.Kind {
		case wire.EventBecamePrimary:
			o.primary[e.Node] = true
			if isSlotless(cl) { // which has all keys from then on, and has not had them before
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
func (o *ownership) of(slot int) (node int, ok bool) {
	if !o.stayed[slot] {
		return 0, false
	}
	return int(o.last[slot]), true
}

// finalSlotTable returns the slot table of the first running node, of those that report cluster_state:ok if there are any.
func finalSlotTable(cl *cluster.Cluster) *slots.Table {
	best := cl.Nodes[0]
	for i := len(cl.Nodes) - 1; i >= 0; i-- {
		if n := cl.Nodes[i]; n.Up() && (n.Serving() || !best.Serving()) {
			best = n
		}
	}
	return best.View()
}

// shardPrimary returns the last primary of a node's shard; slots.None if it has none. A dead node may know an earlier one.
func (o *ownership) shardPrimary(i int) slots.Owner {
	n := o.cl.Nodes[i]
	of := n.PrimaryOf()
	if of == slots.None || slices.Contains(o.last[:], of) {
		return of
	}
	if slot := slices.Index(n.View()[:], of); slot >= 0 {
		return o.last[slot]
	}
	return slots.None
}

// ownerName returns the name of a slot's last owner; "" if it has none.
func (o *ownership) ownerName(slot int) string { return nodeName(o.cl, o.last[slot]) }

// eachPrimary returns a quantity of each node that was a primary at any time, and replicas of each other node.
func (o *ownership) eachPrimary(of func(int) float64) []float64 { return o.eachWithRole(true, of) }

func (o *ownership) eachReplica(of func(int) float64) []float64 { return o.eachWithRole(false, of) }

func (o *ownership) eachWithRole(primary bool, of func(int) float64) []float64 {
	var x []float64
	for i := range o.cl.Nodes {
		if o.primary[i] == primary {
			x = append(x, of(i))
		}
	}
	return x
}

// eachFinalPrimary returns a quantity of each node that owns slots at the end of the run, or runs as a primary then.
func (o *ownership) eachFinalPrimary(of func(int) float64) []float64 {
	var x []float64
	for i, n := range o.cl.Nodes {
		if o.slotsOwned(i) > 0 || o.primary[i] && n.Up() && role(o.cl, i) == "primary" {
			x = append(x, of(i))
		}
	}
	return x
}

// slotsOwned returns how many slots a node owns at the end of the run.
func (o *ownership) slotsOwned(i int) float64 { return float64(o.last.Owned(slots.Owner(i)).Len()) }

// deadOwners returns how many slot owners are down at the end of the run.
func (o *ownership) deadOwners() (n int) {
	for i, node := range o.cl.Nodes {
		if !node.Up() && o.slotsOwned(i) > 0 {
			n++
		}
	}
	return n
}
