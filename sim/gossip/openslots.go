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

// listed returns a copy of the entries that appear in CLUSTER NODES and nodes.conf. A slot that is both migrating and
// importing appears only as migrating (clusterGenNodeDescription).
func (o openSlots) listed() openSlots {
	return slices.DeleteFunc(slices.Clone(o), func(open wire.OpenSlot) bool {
		_, migrating := o.search(open.Slot, false)
		return open.Importing && migrating
	})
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

// verifyKeys reconciles a primary's slot table with its data (verifyClusterConfigWithData). The node claims the
// unassigned slots in which it has keys. If another node owns such a slot, it marks the slot as importing or, in
// versions with DropsForeignKeys, deletes the keys.
func (cl *cluster) verifyKeys() {
	if !cl.isPrimary(cl.self) || cl.HasKeysIn == nil {
		return
	}
	var foreign Claim
	r := slotAssigner{cl: cl, owner: cl.self}
	for slot := range slots.Slot(slots.Count) {
		owner := cl.table[slot]
		_, importing := cl.openSlots.peer(slot, true)
		switch {
		case owner == cl.self || importing || !cl.HasKeysIn(slot):
		case owner == slots.None:
			r.assign(slot)
			cl.todo |= todoSave
		case cl.env.DropsForeignKeys:
			foreign.Add(slot)
		default:
			cl.openSlots.put(slot, owner, true)
			cl.logEvent(wire.Event{Kind: wire.EventSlotImporting, About: owner, A: int64(slot), B: int64(slot)})
			cl.todo |= todoSave
		}
	}
	r.flush()
	cl.deleteKeys(&foreign)
}

// AdoptOpenSlots replaces a replica's open slots with its primary's after a full resync.
func (cl *cluster) AdoptOpenSlots(now sim.Time, list []wire.OpenSlot) {
	cl.enter(now, nil, nil)
	cl.openSlots = append(cl.openSlots[:0], list...)
	cl.todo |= todoSave
}

// updateOpenSlots adjusts the open slots to a primary's claim, of which it has won the slots in won
// (clusterUpdateSlotsConfigWith in Valkey 8). A migration follows a failover in the shard at its other end, and ends if
// the slot goes to another shard. If the source has given the slot up, the importing primary takes it.
func (cl *cluster) updateOpenSlots(sender slots.Owner, epoch uint64, claim, won *Claim) {
	for _, o := range slices.Clone(cl.openSlots) {
		inPeerShard := cl.sameShard(sender, o.Peer)
		switch {
		case won.Has(o.Slot) && o.Importing && inPeerShard:
			cl.openSlots.put(o.Slot, sender, true)
		case won.Has(o.Slot) && (o.Importing || !cl.sameShard(sender, cl.self)):
			cl.openSlots.close(o.Slot, o.Importing)
		case claim.Has(o.Slot):
		case o.Importing && o.Peer == sender && cl.isPrimary(cl.self):
			cl.finishImport(o.Slot)
		case !o.Importing && inPeerShard && (cl.peer[o.Peer].epoch < epoch || !cl.isPrimary(o.Peer)):
			cl.openSlots.put(o.Slot, sender, false)
			cl.todo |= todoSaveSync
		}
	}
}

// finishImport takes an importing slot without waiting for CLUSTER SETSLOT NODE.
func (cl *cluster) finishImport(slot slots.Slot) {
	cl.openSlots.close(slot, true)
	if cl.table[slot] != cl.self {
		r := slotAssigner{cl: cl, owner: cl.self}
		r.assign(slot)
		cl.bumpEpoch()
		r.flush()
	}
}

// replacePeer points the slots that are open toward one node at its successor (clusterMoveNodeSlots).
func (o openSlots) replacePeer(old, successor slots.Owner) {
	for i := range o {
		if o[i].Peer == old {
			o[i].Peer = successor
		}
	}
}

// closeOpenSlots clears all migrating and importing states (clusterCloseAllSlots).
func (cl *cluster) closeOpenSlots() { cl.openSlots = cl.openSlots[:0] }
