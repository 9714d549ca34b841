package gossip

import (
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A cluster is what a node knows of the cluster as a whole: who owns each slot, the epochs, and whether it is up.
type cluster struct {
	nodes

	// TableCopied, if set, receives the table that replaces the Layout's when the first slot changes hands.
	TableCopied func(*slots.Table)

	table      *slots.Table
	shared     bool // the table is the Layout's: one for all nodes stays in the processor's cache
	openSlots  openSlots
	unclaimed  Claim // slots that their owner does not claim any more (owner_not_claiming_slot)
	unassigned int   // number of slots without owner
	runs       []int // by node: ranges of its slots in the table; nil if they must be counted

	currentEpoch uint64
	ok           bool   // cluster_state
	size         int    // primaries with slots, at the last updateClusterState
	firstCall    millis // first updateClusterState since the process started; never before that
	minorityAt   millis // when the node was last among a minority of the primaries
}

// setOwner gives a slot to a node, or to none (clusterAddSlot, clusterDelSlot).
func (cl *cluster) setOwner(slot slots.Slot, to slots.Owner) {
	from := cl.table[slot]
	if from == to {
		return
	}
	if cl.shared {
		cl.table, cl.shared = new(*cl.table), false
		if cl.TableCopied != nil {
			cl.TableCopied(cl.table)
		}
	}
	cl.table[slot], cl.runs = to, nil
	cl.unclaimed.Remove(slot)
	cl.replicaCountsOutdated = true
	if from == slots.None {
		cl.unassigned--
	} else {
		if cl.peer[from].owned--; cl.peer[from].owned == 0 {
			cl.unset(from, slotted)
		}
		cl.peer[from].claim = nil
	}
	if to == slots.None {
		cl.unassigned++
		return
	}
	cl.peer[to].owned++
	cl.peer[to].claim = nil
	if cl.peer[to].owned == 1 {
		cl.set(to, slotted)
		if cl.env.FirstSlotIsTarget && cl.primariesHaveReplicas() {
			cl.set(to, MigrateTo)
		}
	}
}

// moveSlots gives all slots of a node to another, or to none, and records it.
func (cl *cluster) moveSlots(from, to slots.Owner) {
	r := ranges{cl: cl, owner: to}
	for slot, owner := range cl.table {
		if owner == from {
			r.give(slots.Slot(slot))
		}
	}
	r.end()
}

// ranges gives slots to an owner in ascending order, and records them as ranges.
type ranges struct {
	cl          *cluster
	owner       slots.Owner
	first, last slots.Slot
	open        bool
}

// give gives a slot to the owner.
func (r *ranges) give(slot slots.Slot) {
	r.cl.setOwner(slot, r.owner)
	if r.open && slot == r.last+1 {
		r.last = slot
		return
	}
	r.end()
	r.first, r.last, r.open = slot, slot, true
}

// giveAll gives all slots of a list to the owner.
func (r *ranges) giveAll(list []slots.Range) {
	for slot := range slots.In(list...) {
		r.give(slot)
	}
}

// end records the last range.
func (r *ranges) end() {
	if !r.open {
		return
	}
	r.open = false
	r.cl.todo |= todoUpdateState | todoSaveSync
	e := wire.Event{Kind: wire.EventSlotOwner, About: r.owner, A: int64(r.first), B: int64(r.last)}
	if r.owner != slots.None {
		e.C = int64(r.cl.peer[r.owner].epoch)
	}
	r.cl.happened(e)
}

// newerOwner returns the owner of the first slot that a packet claims though another node than its sender owns
// it with a larger configEpoch; slots.None if there is no such slot.
func (cl *cluster) newerOwner(p *Packet) slots.Owner {
	for slot := range p.Claim.All {
		owner := cl.table[slot]
		if owner != p.Sender && !cl.isUnclaimed(slot) && cl.peer[owner].epoch > p.ConfigEpoch {
			return owner
		}
	}
	return slots.None
}

// isUnclaimed reports whether any node may claim a slot: it has no owner, or one that does not claim it any
// more (isSlotUnclaimed).
func (cl *cluster) isUnclaimed(slot slots.Slot) bool {
	return cl.table[slot] == slots.None || cl.unclaimed.Has(slot)
}

// Table returns the owner of each slot, as this node believes. It is current until TableCopied is called.
func (cl *cluster) Table() *slots.Table { return cl.table }
