package gossip

import (
	"slices"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// openSlots are a node's open slots: first those that migrate, then those that it imports, each in ascending order.
type openSlots []wire.OpenSlot

// place returns the index of a slot, and whether it is open.
func (o openSlots) place(slot slots.Slot, importing bool) (int, bool) {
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

// peer returns the source or target of an open slot.
func (o openSlots) peer(slot slots.Slot, importing bool) (slots.Owner, bool) {
	i, is := o.place(slot, importing)
	if !is {
		return slots.None, false
	}
	return o[i].Peer, true
}

// put opens a slot, or changes its source or target.
func (o *openSlots) put(slot slots.Slot, peer slots.Owner, importing bool) {
	i, is := o.place(slot, importing)
	if !is {
		*o = slices.Insert(*o, i, wire.OpenSlot{})
	}
	(*o)[i] = wire.OpenSlot{Slot: slot, Peer: peer, Importing: importing}
}

// close closes a slot, and reports whether it was open.
func (o *openSlots) close(slot slots.Slot, importing bool) bool {
	i, is := o.place(slot, importing)
	if is {
		*o = slices.Delete(*o, i, i+1)
	}
	return is
}

// Open returns the node's open slots. The list changes with the State.
func (cl *cluster) Open() []wire.OpenSlot { return cl.openSlots }

// MigratingTo returns the target of a slot that is migrating.
func (cl *cluster) MigratingTo(slot slots.Slot) (slots.Owner, bool) {
	return cl.openSlots.peer(slot, false)
}

// ImportingFrom returns the source of a slot that is being imported.
func (cl *cluster) ImportingFrom(slot slots.Slot) (slots.Owner, bool) {
	return cl.openSlots.peer(slot, true)
}

// VerifyKeys looks for keys in slots of other owners when a primary has started (verifyClusterConfigWithData).
// The node takes such slots if they have no owner, and marks the others as importing.
func (cl *cluster) VerifyKeys(now sim.Time, holds func(slots.Slot) bool, f *Facts, out *Out) {
	cl.enter(now, f, out)
	if !cl.isPrimary(cl.self) {
		return
	}
	r := ranges{cl: cl, owner: cl.self}
	for slot := range slots.Slot(slots.Count) {
		owner := cl.table[slot]
		_, importing := cl.openSlots.peer(slot, true)
		switch {
		case owner == cl.self || importing || !holds(slot):
		case owner == slots.None:
			r.give(slot)
			cl.todo |= todoSave
		default:
			cl.openSlots.put(slot, owner, true)
			cl.happened(wire.Event{Kind: wire.EventSlotImporting, About: owner, A: int64(slot), B: int64(slot)})
			cl.todo |= todoSave
		}
	}
	r.end()
}

// AdoptOpen replaces a replica's open slots by those of its primary, after a full resync.
func (cl *cluster) AdoptOpen(now sim.Time, list []wire.OpenSlot) {
	cl.enter(now, nil, nil)
	cl.openSlots = append(cl.openSlots[:0], list...)
	cl.todo |= todoSave
}

// updateOpenSlot updates an open slot whose owner changes, in versions whose replicas know open slots too
// (clusterUpdateSlotsConfigWith in Valkey 8). After a failover the import continues from the new primary. A
// slot that went to another shard is closed.
func (cl *cluster) updateOpenSlot(slot slots.Slot, from, to slots.Owner) {
	if !cl.env.OpenSlotsReplicate || len(cl.openSlots) == 0 {
		return
	}
	sameShard := from != slots.None && cl.peer[from].shard == cl.peer[to].shard
	if peer, is := cl.openSlots.peer(slot, true); is {
		if peer == from && sameShard {
			cl.openSlots.put(slot, to, true)
		} else {
			cl.openSlots.close(slot, true)
		}
	}
	if _, is := cl.openSlots.peer(slot, false); is && !sameShard {
		cl.openSlots.close(slot, false)
	}
}

// updateOpenPeers replaces the source or target of open slots by its primary if it has become a replica.
func (cl *cluster) updateOpenPeers() {
	if !cl.env.OpenSlotsReplicate {
		return
	}
	for i := range cl.openSlots {
		o := &cl.openSlots[i]
		if of := cl.peer[o.Peer].of; of != slots.None && of != o.Peer && cl.isPrimary(of) && of != cl.self {
			o.Peer = of
		}
	}
}

// closeOpenSlots closes all open slots (clusterCloseAllSlots).
func (cl *cluster) closeOpenSlots() { cl.openSlots = cl.openSlots[:0] }
