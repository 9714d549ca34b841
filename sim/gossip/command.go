package gossip

import (
	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Replicate executes CLUSTER REPLICATE. Only a replica, or a primary without slots and keys, can follow another
// primary.
func (s *State) Replicate(now sim.Time, primary slots.Owner, keys bool, f *Facts, out *Out) {
	s.enter(now, f, out)
	switch {
	case primary == s.self:
		s.refuse(wire.Itself, primary, 0)
	case !s.isNamed(primary):
		s.refuse(wire.UnknownNode, primary, 0)
	case !s.isPrimary(primary):
		s.refuse(wire.OfReplica, primary, 0)
	case s.isPrimary(s.self) && (keys || s.peer[s.self].owned > 0):
		s.refuse(wire.HoldsSlots, primary, 0)
	default:
		s.becomeReplicaOf(primary)
	}
}

// Claim gives slots to this node with a configEpoch, without a vote and whatever the table says. A replica
// becomes a primary.
func (s *State) Claim(now sim.Time, list []slots.Range, epoch uint64, f *Facts, out *Out) {
	s.enter(now, f, out)
	if shard := s.peer[s.self].of; shard != slots.None { // no server lowers the epoch that it has told others
		epoch = max(epoch, s.peer[shard].epoch)
	}
	if !s.isPrimary(s.self) {
		old := s.peer[s.self].of
		s.setRole(s.self, s.self)
		s.queueAction(Action{Kind: Promote})
		s.happened(wire.Event{Kind: wire.EventBecamePrimary, About: old, A: int64(epoch)})
	}
	s.peer[s.self].epoch = epoch
	s.currentEpoch = max(s.currentEpoch, epoch)
	r := ranges{cl: &s.cluster, owner: s.self}
	for slot := range slots.In(list...) {
		if s.table[slot] != s.self {
			r.give(slot)
		}
	}
	r.end()
	s.todo |= todoUpdateState | todoSaveSync
}

// TakeOver gives this node the slots that it has imported atomically. It takes a new configEpoch without a vote
// and broadcasts a PONG.
func (s *State) TakeOver(now sim.Time, list []slots.Range, f *Facts, out *Out) {
	s.enter(now, f, out)
	r := ranges{cl: &s.cluster, owner: s.self}
	r.giveAll(list)
	s.bumpEpoch()
	r.end()
	s.todo |= todoUpdateState | todoSaveSync
	s.broadcastPong(false)
}

// AddSlots executes CLUSTER ADDSLOTS: it gives slots without owner to this node. If one has an owner, nothing
// changes, and AddSlots returns that slot; else slots.Count. Later pings tell the other nodes.
func (s *State) AddSlots(now sim.Time, list []slots.Range, f *Facts, out *Out) slots.Slot {
	return s.reassign(now, list, s.self, f, out)
}

// DelSlots executes CLUSTER DELSLOTS: it removes the owner of slots in this node's table. If one has no owner,
// nothing changes, and DelSlots returns that slot; else slots.Count.
func (s *State) DelSlots(now sim.Time, list []slots.Range, f *Facts, out *Out) slots.Slot {
	return s.reassign(now, list, slots.None, f, out)
}

// reassign gives slots without owner to a node, or removes the owner of slots that have one. It returns the
// first slot that does not fit, or slots.Count.
func (s *State) reassign(now sim.Time, list []slots.Range, to slots.Owner, f *Facts, out *Out) slots.Slot {
	s.enter(now, f, out)
	for slot := range slots.In(list...) {
		if (s.table[slot] == slots.None) == (to == slots.None) {
			why := wire.Busy
			if to == slots.None {
				why = wire.Unassigned
			}
			s.refuse(why, slots.None, slot)
			return slot
		}
	}
	todo := s.todo
	r := ranges{cl: &s.cluster, owner: to}
	r.giveAll(list)
	r.end()
	s.todo = todo | todoUpdateState | todoSave
	return slots.Count
}
