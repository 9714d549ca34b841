package gossip

import (
	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Replicate executes CLUSTER REPLICATE. The hasKeys argument says whether this
// node holds any keys. The command is refused if this node is a primary with slots
// or keys, or if the target is unknown, a replica, or this node itself.
func (s *State) Replicate(now sim.Time, primary slots.Owner, hasKeys bool, f *ReplStatus, out *Out) {
	s.enter(now, f, out)
	switch {
	case primary == s.self:
		s.refuse(wire.ReplicatesSelf, primary, 0)
	case !s.isMember(primary):
		s.refuse(wire.UnknownNode, primary, 0)
	case !s.isPrimary(primary):
		s.refuse(wire.ReplicatesReplica, primary, 0)
	case s.isPrimary(s.self) && (hasKeys || s.peer[s.self].numSlots > 0):
		s.refuse(wire.HoldsSlots, primary, 0)
	default:
		s.becomeReplicaOf(primary)
	}
}

// Claim forcibly assigns the listed slots to this node with the given configEpoch, without a
// vote and regardless of their current owners. A replica is promoted to primary first.
func (s *State) Claim(now sim.Time, list []slots.Range, epoch uint64, f *ReplStatus, out *Out) {
	s.enter(now, f, out)
	if shard := s.peer[s.self].primary; shard != slots.None { // a server never lowers an epoch that it has advertised
		epoch = max(epoch, s.peer[shard].epoch)
	}
	if !s.isPrimary(s.self) {
		old := s.peer[s.self].primary
		s.setRole(s.self, s.self)
		s.queueAction(Action{Kind: Promote})
		s.logEvent(wire.Event{Kind: wire.EventBecamePrimary, About: old, A: int64(epoch)})
	}
	s.peer[s.self].epoch = epoch
	s.currentEpoch = max(s.currentEpoch, epoch)
	r := slotAssigner{cl: &s.cluster, owner: s.self}
	for slot := range slots.In(list...) {
		if s.table[slot] != s.self {
			r.assign(slot)
		}
	}
	r.flush()
	s.todo |= todoUpdateState | todoSaveSync
}

// TakeOver assigns the listed slots to this node at the end of an atomic slot import. The node
// bumps its configEpoch without a vote and broadcasts a PONG.
func (s *State) TakeOver(now sim.Time, list []slots.Range, f *ReplStatus, out *Out) {
	s.enter(now, f, out)
	r := slotAssigner{cl: &s.cluster, owner: s.self}
	r.assignAll(list)
	s.bumpEpoch()
	r.flush()
	s.todo |= todoUpdateState | todoSaveSync
	s.broadcastPong(false)
}

// AddSlots executes CLUSTER ADDSLOTS, assigning unowned slots to this node. Other nodes learn
// of the change from later heartbeats. It returns slots.Count on success. If a slot already
// has an owner, it changes nothing and returns that slot.
func (s *State) AddSlots(now sim.Time, list []slots.Range, f *ReplStatus, out *Out) slots.Slot {
	return s.reassign(now, list, s.self, f, out)
}

// DelSlots executes CLUSTER DELSLOTS, marking slots as unassigned in this node's table. It
// returns slots.Count on success. If a slot is already unassigned, it changes nothing and
// returns that slot.
func (s *State) DelSlots(now sim.Time, list []slots.Range, f *ReplStatus, out *Out) slots.Slot {
	return s.reassign(now, list, slots.None, f, out)
}

// reassign implements AddSlots and DelSlots. For DelSlots, the new owner is slots.None.
func (s *State) reassign(now sim.Time, list []slots.Range, to slots.Owner, f *ReplStatus, out *Out) slots.Slot {
	s.enter(now, f, out)
	for slot := range slots.In(list...) {
		if (s.table[slot] == slots.None) == (to == slots.None) {
			reason := wire.SlotBusy
			if to == slots.None {
				reason = wire.SlotUnassigned
			}
			s.refuse(reason, slots.None, slot)
			return slot
		}
	}
	for slot := range slots.In(list...) {
		s.openSlots.close(slot, true) // clusterUpdateSlots
	}
	todo := s.todo
	r := slotAssigner{cl: &s.cluster, owner: to}
	r.assignAll(list)
	r.flush()
	s.todo = todo | todoUpdateState | todoSave
	return slots.Count
}
