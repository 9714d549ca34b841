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

// setOwner gives slots that have one owner to another node, or to none (clusterAddSlot, clusterDelSlot).
func (cl *cluster) setOwner(r slots.Range, to slots.Owner) {
	from, n := cl.table[r.First], r.Len()
	if from == to {
		return
	}
	if cl.shared {
		cl.table, cl.shared = new(*cl.table), false
		if cl.TableCopied != nil {
			cl.TableCopied(cl.table)
		}
	}
	owners := cl.table[r.First : r.Last+1]
	for i := range owners {
		owners[i] = to
	}
	cl.unclaimed.Put(r, false)
	cl.runs, cl.replicaCountsOutdated = nil, true
	if from == slots.None {
		cl.unassigned -= n
	} else {
		if cl.peer[from].owned -= uint16(n); cl.peer[from].owned == 0 {
			cl.unset(from, slotted)
		}
		cl.peer[from].claim = nil
	}
	if to == slots.None {
		cl.unassigned += n
		return
	}
	cl.peer[to].owned += uint16(n)
	cl.peer[to].claim = nil
	if cl.peer[to].owned == uint16(n) {
		cl.set(to, slotted)
		if cl.env.FirstSlotIsTarget && cl.primariesHaveReplicas() {
			cl.set(to, MigrateTo)
		}
	}
}

// moveSlots gives all slots of a node to another, or to none, and records it.
func (cl *cluster) moveSlots(from, to slots.Owner) {
	r := ranges{cl: cl, owner: to}
	r.giveAll(slots.Ranges(cl.table, from))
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
func (r *ranges) give(slot slots.Slot) { r.giveRun(slots.Range{First: slot, Last: slot}) }

// giveRun gives slots that have one owner to the new one.
func (r *ranges) giveRun(run slots.Range) {
	r.cl.setOwner(run, r.owner)
	if r.open && run.First == r.last+1 {
		r.last = run.Last
		return
	}
	r.end()
	r.first, r.last, r.open = run.First, run.Last, true
}

// giveAll gives all slots of a list to the owner.
func (r *ranges) giveAll(list []slots.Range) {
	for _, rest := range list {
		for run := range r.cl.table.RunsIn(rest) {
			r.giveRun(run)
		}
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
	for claimed := range p.Claim.Without(&cl.unclaimed).Ranges {
		for _, owner := range cl.table.RunsIn(claimed) {
			if owner != p.Sender && owner != slots.None && cl.peer[owner].epoch > p.ConfigEpoch {
				return owner
			}
		}
	}
	return slots.None
}

// Table returns the owner of each slot, as this node believes. It is current until TableCopied is called.
func (cl *cluster) Table() *slots.Table { return cl.table }
