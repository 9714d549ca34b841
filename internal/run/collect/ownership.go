package collect

import (
	"slices"

	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// ownership records which nodes served which slots. Commands per slot and per key are
// totals for the whole run, so they can be attributed to a node only if the slot never
// moved.
type ownership struct {
	cl         *cluster.Cluster
	final      *slots.Table // final slot map
	unmoved    []bool       // whether each slot kept its initial owner
	wasPrimary []bool       // whether each node was ever a primary
}

// newOwnership derives slot ownership from the promotions and migrations on the timeline.
func newOwnership(cl *cluster.Cluster) *ownership {
	o := &ownership{cl: cl, final: finalSlotTable(cl), unmoved: make([]bool, slotCount),
		wasPrimary: primariesBefore(cl, sim.Never)}
	for slot := range o.unmoved {
		o.unmoved[slot] = o.final[slot] != slots.None
	}
	first := cl.Shape.Table()
	for _, e := range cl.Timeline.Events {
		switch e.Kind {
		case wire.EventBecamePrimary:
			if IsSlotless(cl) { // the new primary takes over all keys
				clear(o.unmoved)
			}
		case wire.EventSlotOwner:
			for run, owner := range first.RunsIn(slots.Range{First: slots.Slot(e.A), Last: slots.Slot(e.B)}) {
				if e.About != owner { // otherwise a new node has merely learned the initial owner
					clear(o.unmoved[run.First : run.Last+1])
				}
			}
		}
	}
	return o
}

// primariesBefore reports for each node whether it was a primary at any time before end.
func primariesBefore(cl *cluster.Cluster, end sim.Time) []bool {
	was := make([]bool, len(cl.Nodes))
	for i, primary := range cl.Shape.PrimaryOf() {
		was[i] = int(primary) == i
	}
	for _, e := range cl.Timeline.Events {
		isPrimary := e.Kind == wire.EventBecamePrimary || e.Kind == wire.EventSlotOwner && e.About == e.Node
		if isPrimary && e.At < end {
			was[e.Node] = true
		}
	}
	return was
}

// before returns o with only those nodes as primaries that had that role before end.
func (o ownership) before(end sim.Time) *ownership {
	o.wasPrimary = primariesBefore(o.cl, end)
	return &o
}

// soleOwner returns the node that owned slot for the whole run, if there is one.
func (o *ownership) soleOwner(slot int) (node int, ok bool) {
	if !o.unmoved[slot] {
		return 0, false
	}
	return int(o.final[slot]), true
}

// finalSlotTable returns the slot map of the first running node, preferring nodes that are
// serving. A primary that Sentinels have replaced serves until they reconfigure it, so their choice comes first.
func finalSlotTable(cl *cluster.Cluster) *slots.Table {
	if len(cl.Sentinels) > 0 {
		if n := cl.Nodes[cl.SentinelPrimary()]; n.Serving() {
			return n.SlotMap()
		}
	}
	best := cl.Nodes[0]
	for i := len(cl.Nodes) - 1; i >= 0; i-- {
		if n := cl.Nodes[i]; n.Up() && (n.Serving() || !best.Serving()) {
			best = n
		}
	}
	return best.SlotMap()
}

// shardPrimary returns the final primary of node i's shard, or slots.None if there is
// none. It allows for a dead node that still points to an earlier primary.
func (o *ownership) shardPrimary(i int) slots.Owner {
	n := o.cl.Nodes[i]
	primary := n.PrimaryOf()
	if primary == slots.None || slices.Contains(o.final[:], primary) {
		return primary
	}
	if slot := slices.Index(n.SlotMap()[:], primary); slot >= 0 {
		return o.final[slot]
	}
	return slots.None
}

// ownerName returns the name of slot's final owner, or "" if it has none.
func (o *ownership) ownerName(slot int) string { return NodeName(o.cl, o.final[slot]) }

// eachPrimary returns the result of value for every node that was ever a primary.
// eachReplica does the same for all other nodes.
func (o *ownership) eachPrimary(value func(int) float64) []float64 {
	return o.eachWithRole(true, value)
}

func (o *ownership) eachReplica(value func(int) float64) []float64 {
	return o.eachWithRole(false, value)
}

func (o *ownership) eachWithRole(primary bool, value func(int) float64) []float64 {
	var x []float64
	for i := range o.cl.Nodes {
		if o.wasPrimary[i] == primary {
			x = append(x, value(i))
		}
	}
	return x
}

// eachFinalPrimary returns the result of value for every node that owns slots or is a
// running primary at the end of the run.
func (o *ownership) eachFinalPrimary(value func(int) float64) []float64 {
	var x []float64
	for i, n := range o.cl.Nodes {
		if o.slotsOwned(i) > 0 || o.wasPrimary[i] && n.Up() && role(o.cl, i) == "primary" {
			x = append(x, value(i))
		}
	}
	return x
}

// slotsOwned returns the number of slots that node i owns at the end of the run.
func (o *ownership) slotsOwned(i int) float64 { return float64(o.final.Owned(slots.Owner(i)).Len()) }

// deadOwners returns the number of slot owners that are down at the end of the run.
func (o *ownership) deadOwners() (n int) {
	for i, node := range o.cl.Nodes {
		if !node.Up() && o.slotsOwned(i) > 0 {
			n++
		}
	}
	return n
}
