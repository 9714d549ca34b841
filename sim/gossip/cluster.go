package gossip

import (
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A cluster is a node's view of the cluster as a whole: slot ownership, epochs, and whether
// the cluster is up.
type cluster struct {
	nodes

	// TableCopied, if non-nil, is called with this node's private copy of the slot table. The
	// copy replaces the Layout's shared table when a slot first changes owner.
	TableCopied func(*slots.Table)
	// HasKeysIn reports whether the node has keys in a slot. It is nil if keys are not tracked.
	HasKeysIn func(slots.Slot) bool

	table           *slots.Table
	tableShared     bool // the node still uses the Layout's slot table, which stays in the CPU cache
	openSlots       openSlots
	unclaimed       Claim // slots that their owner no longer claims (owner_not_claiming_slot)
	unassignedSlots int   // number of slots without an owner
	rangeCounts     []int // number of slot ranges per node; nil if out of date

	currentEpoch uint64
	ok           bool   // cluster_state
	size         int    // number of primaries with slots, as of the last state update
	firstCall    millis // time of the first call to updateClusterState since startup, or never
	minorityAt   millis // last time this node could not reach a majority of primaries
}

// setOwner assigns the slots in r, which must all have the same owner, to the given node or to
// slots.None (clusterAddSlot, clusterDelSlot).
func (cl *cluster) setOwner(r slots.Range, to slots.Owner) {
	from, n := cl.table[r.First], r.Len()
	if from == to {
		return
	}
	if cl.tableShared {
		cl.table, cl.tableShared = new(*cl.table), false
		if cl.TableCopied != nil {
			cl.TableCopied(cl.table)
		}
	}
	owners := cl.table[r.First : r.Last+1]
	for i := range owners {
		owners[i] = to
	}
	cl.unclaimed.Put(r, false)
	cl.rangeCounts, cl.replicaCountsOutdated = nil, true
	if from == slots.None {
		cl.unassignedSlots -= n
	} else {
		cl.peer[from].numSlots -= uint16(n)
		if cl.peer[from].numSlots == 0 {
			cl.unset(from, hasSlots)
		}
		cl.peer[from].claim = nil
	}
	if to == slots.None {
		cl.unassignedSlots += n
		return
	}
	cl.peer[to].numSlots += uint16(n)
	cl.peer[to].claim = nil
	if cl.peer[to].numSlots == uint16(n) {
		cl.set(to, hasSlots)
		if cl.env.FirstSlotIsTarget && cl.primariesHaveReplicas() {
			cl.set(to, MigrateTo)
		}
	}
}

// moveSlots reassigns all of one node's slots to another node or to slots.None, and logs the
// change.
func (cl *cluster) moveSlots(from, to slots.Owner) {
	r := slotAssigner{cl: cl, owner: to}
	r.assignAll(slots.Ranges(cl.table, from))
	r.flush()
}

// A slotAssigner assigns slots to one owner in ascending order and logs one event per
// contiguous range.
type slotAssigner struct {
	cl          *cluster
	owner       slots.Owner
	first, last slots.Slot
	open        bool
}

// assign assigns a single slot.
func (r *slotAssigner) assign(slot slots.Slot) { r.assignRun(slots.Range{First: slot, Last: slot}) }

// assignRun assigns a range of slots that all have the same current owner.
func (r *slotAssigner) assignRun(run slots.Range) {
	r.cl.setOwner(run, r.owner)
	if r.open && run.First == r.last+1 {
		r.last = run.Last
		return
	}
	r.flush()
	r.first, r.last, r.open = run.First, run.Last, true
}

// assignAll assigns every slot in list.
func (r *slotAssigner) assignAll(list []slots.Range) {
	for _, rest := range list {
		for run := range r.cl.table.RunsIn(rest) {
			r.assignRun(run)
		}
	}
}

// flush logs the pending range, if any, and schedules a state update and a config save.
func (r *slotAssigner) flush() {
	if !r.open {
		return
	}
	r.open = false
	r.cl.todo |= todoUpdateState | todoSaveSync
	e := wire.Event{Kind: wire.EventSlotOwner, About: r.owner, A: int64(r.first), B: int64(r.last)}
	if r.owner != slots.None {
		e.C = int64(r.cl.peer[r.owner].epoch)
	}
	r.cl.logEvent(e)
}

// newerOwner looks for a slot claimed in p that a node other than the sender owns with a
// higher configEpoch. It returns the owner of the first such slot, or slots.None.
func (cl *cluster) newerOwner(p *Packet) slots.Owner {
	for claimed := range p.Claim.Without(&cl.unclaimed).Ranges {
		for _, owner := range cl.table.RunsIn(claimed) {
			if owner != p.Sender && owner != slots.None && cl.peer[owner].epoch > p.ConfigEpoch {
				return owner
			}
		}
	}
	return slots.None
}

// Table returns this node's slot table. The pointer remains current until TableCopied is
// called.
func (cl *cluster) Table() *slots.Table { return cl.table }
