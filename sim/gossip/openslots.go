package gossip

import (
	"slices"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// openSlots lists a node's migrating slots followed by its importing slots, each in ascending
// order.
type openSlots []wire.OpenSlot

// search returns the position of slot, or the position where it would be inserted,
// and reports whether it is present.
func (o openSlots) search(slot slots.Slot, importing bool) (int, bool) {
	return slices.BinarySearchFunc(o, wire.OpenSlot{Slot: slot, Importing: importing}, func(a, b wire.OpenSlot) int {
		if a.Importing != b.Importing {
			if b.Importing {
				return -1
			}
			return 1
		}
		return int(a.Slot) - int(b.Slot)
	})
}

// peer returns the source of an importing slot or the target of a migrating one, and whether
// the slot is open.
func (o openSlots) peer(slot slots.Slot, importing bool) (slots.Owner, bool) {
	i, found := o.search(slot, importing)
	if !found {
		return slots.None, false
	}
	return o[i].Peer, true
}

// put marks slot as importing or migrating, replacing any previous peer for that direction.
func (o *openSlots) put(slot slots.Slot, peer slots.Owner, importing bool) {
	i, found := o.search(slot, importing)
	if !found {
		*o = slices.Insert(*o, i, wire.OpenSlot{})
	}
	(*o)[i] = wire.OpenSlot{Slot: slot, Peer: peer, Importing: importing}
}

// close clears slot's importing or migrating state and reports whether it was set.
func (o *openSlots) close(slot slots.Slot, importing bool) bool {
	i, found := o.search(slot, importing)
	if found {
		*o = slices.Delete(*o, i, i+1)
	}
	return found
}

// OpenSlots returns this node's migrating and importing slots. The slice aliases internal storage
// and may be changed by later calls.
func (cl *cluster) OpenSlots() []wire.OpenSlot { return cl.openSlots }

// MigratingTo returns the node that slot is migrating to, and whether it is migrating.
func (cl *cluster) MigratingTo(slot slots.Slot) (slots.Owner, bool) {
	return cl.openSlots.peer(slot, false)
}

// ImportingFrom returns the node that slot is being imported from, and whether it is
// importing.
func (cl *cluster) ImportingFrom(slot slots.Slot) (slots.Owner, bool) {
	return cl.openSlots.peer(slot, true)
}

// VerifyKeys reconciles a primary's slot table with its data after startup
// (verifyClusterConfigWithData). The holds function reports whether the node has keys in a
// slot. The node claims such slots if they are unassigned, and marks them as importing if
// another node owns them.
func (cl *cluster) VerifyKeys(now sim.Time, holds func(slots.Slot) bool, f *ReplStatus, out *Out) {
	cl.enter(now, f, out)
	if !cl.isPrimary(cl.self) {
		return
	}
	r := slotAssigner{cl: cl, owner: cl.self}
	for slot := range slots.Slot(slots.Count) {
		owner := cl.table[slot]
		_, importing := cl.openSlots.peer(slot, true)
		switch {
		case owner == cl.self || importing || !holds(slot):
		case owner == slots.None:
			r.assign(slot)
			cl.todo |= todoSave
		default:
			cl.openSlots.put(slot, owner, true)
			cl.logEvent(wire.Event{Kind: wire.EventSlotImporting, About: owner, A: int64(slot), B: int64(slot)})
			cl.todo |= todoSave
		}
	}
	r.flush()
}

// AdoptOpenSlots replaces a replica's open slots with its primary's after a full resync.
func (cl *cluster) AdoptOpenSlots(now sim.Time, list []wire.OpenSlot) {
	cl.enter(now, nil, nil)
	cl.openSlots = append(cl.openSlots[:0], list...)
	cl.todo |= todoSave
}

// updateOpenSlot updates slot's migration state when its owner changes, in versions with
// OpenSlotsReplicate (clusterUpdateSlotsConfigWith in Valkey 8). After a failover in the
// source shard, an import continues from the new primary. If the slot has moved to another
// shard, it is closed.
func (cl *cluster) updateOpenSlot(slot slots.Slot, from, to slots.Owner) {
	if !cl.env.OpenSlotsReplicate || len(cl.openSlots) == 0 {
		return
	}
	sameShard := from != slots.None && cl.peer[from].shard == cl.peer[to].shard
	if peer, found := cl.openSlots.peer(slot, true); found {
		if peer == from && sameShard {
			cl.openSlots.put(slot, to, true)
		} else {
			cl.openSlots.close(slot, true)
		}
	}
	if _, found := cl.openSlots.peer(slot, false); found && !sameShard {
		cl.openSlots.close(slot, false)
	}
}

// updateOpenPeers repoints each open slot whose source or target has become a replica to that
// replica's primary.
func (cl *cluster) updateOpenPeers() {
	if !cl.env.OpenSlotsReplicate {
		return
	}
	for i := range cl.openSlots {
		o := &cl.openSlots[i]
		primaryID := cl.peer[o.Peer].primary
		if primaryID != slots.None && primaryID != o.Peer && cl.isPrimary(primaryID) && primaryID != cl.self {
			o.Peer = primaryID
		}
	}
}

// closeOpenSlots clears all migrating and importing states (clusterCloseAllSlots).
func (cl *cluster) closeOpenSlots() { cl.openSlots = cl.openSlots[:0] }
