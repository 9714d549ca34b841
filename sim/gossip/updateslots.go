package gossip

import "hotslot/sim/slots"

// readSlots compares the slots that a packet claims, for its sender or the sender's primary, with the table.
func (s *State) readSlots(p *Packet, wasPrimary bool) {
	from := p.Sender
	owner := from
	if !s.isPrimary(from) {
		if owner = s.peer[from].of; owner == slots.None || s.env.ClaimsOfPrimaries {
			return
		}
	}
	if s.agrees(owner, p.Claim) && (wasPrimary || !s.isPrimary(from) || !s.env.ClaimsOfPrimaries) {
		return
	}
	if s.isPrimary(from) {
		s.updateSlots(from, p.ConfigEpoch, p.Claim)
	}
	s.correctSender(p)
}

// updateSlots gives a primary the slots that it claims and whose owner has a smaller configEpoch
// (clusterUpdateSlotsConfigWith).
func (s *State) updateSlots(sender slots.Owner, epoch uint64, claim *Claim) {
	if sender == s.self {
		return
	}
	mine, sibling := s.peer[s.self].of, s.peer[sender].shard == s.peer[s.self].shard
	lost := 0     // slots of this node's shard that go to the sender
	var own Claim // of them, this node's own
	r := ranges{cl: &s.cluster, owner: sender}
	won := s.won(sender, epoch, claim)
	for claimed := range won.Ranges {
		for run, owner := range s.table.RunsIn(claimed) {
			if owner == s.self {
				own.Put(run, true)
			}
			if owner == mine && owner != slots.None {
				lost += run.Len()
			}
			for slot := run.First; slot <= run.Last && len(s.openSlots) > 0; slot++ {
				s.updateOpenSlot(slot, owner, sender)
			}
			r.giveRun(run)
		}
	}
	r.end()
	s.updateOpenPeers()
	if s.env.FollowsWithinShard {
		s.afterShardLoss(sender, mine, lost, claim, &own, sibling, epoch)
	} else {
		s.afterSlotLoss(sender, mine, lost, claim, &own)
	}
}

// won returns the slots that a primary gets by a claim: those that no owner claims (isSlotUnclaimed), or one with a
// smaller configEpoch. Some versions protect slots that this node imports. It notes which of its slots the primary does
// not claim any more.
func (cl *cluster) won(sender slots.Owner, epoch uint64, claim *Claim) (won Claim) {
	var theirs Claim
	if cl.peer[sender].owned > 0 {
		theirs = *cl.claimOf(sender)
	}
	for w := range claim {
		won[w] = claim[w] &^ theirs[w]
		if cl.unclaimed[w] &^= claim[w] & theirs[w]; cl.env.Unclaimed {
			cl.unclaimed[w] |= theirs[w] &^ claim[w]
		}
	}
	for claimed := range won.Without(&cl.unclaimed).Ranges {
		for run, owner := range cl.table.RunsIn(claimed) {
			if owner != slots.None && cl.peer[owner].epoch >= epoch {
				won.Put(run, false)
			}
		}
	}
	for _, open := range cl.openSlots {
		if cl.env.ImportProtected && open.Importing {
			won.Remove(open.Slot)
		}
	}
	return won
}

// afterSlotLoss makes this node a replica of the new owner if its shard has lost the last slot. Else it deletes
// the keys of lost slots.
func (s *State) afterSlotLoss(sender, mine slots.Owner, lost int, claim, own *Claim) {
	migrates := s.env.AllowReplicaMigration || !s.env.MigrationOption
	switch {
	case lost > 0 && s.peer[mine].owned == 0 && (migrates || claim.Len() == lost):
		s.becomeReplicaOf(sender)
	case s.env.NoSubReplicas && s.leaveSubReplica():
	default:
		s.deleteKeys(own)
	}
}

// afterShardLoss is afterSlotLoss by the rules of Valkey: a node stays in its shard if replicas may not
// migrate, and a shard without slots keeps a primary.
func (s *State) afterShardLoss(sender, mine slots.Owner, lost int, claim, own *Claim, sibling bool, epoch uint64) {
	empty := *claim == (Claim{}) && s.peer[s.self].owned == 0
	if lost == 0 && mine != sender && empty && sibling && s.shardEpoch() < epoch {
		s.becomeReplicaOf(sender)
		return
	}
	switch {
	case lost == 0 || s.peer[mine].owned > 0:
		s.deleteKeys(own)
	case s.env.AllowReplicaMigration || sibling:
		s.becomeReplicaOf(sender)
	case s.isPrimary(s.self) && claim.Len() >= lost && s.env.LateBroadcast:
		s.deleteKeys(own)
	}
}

// deleteKeys asks the node to delete the keys of slots that it has lost (delKeysInSlot).
func (s *State) deleteKeys(own *Claim) {
	if *own != (Claim{}) {
		dropped := *own
		s.queueAction(Action{Kind: DropSlots, Slots: &dropped})
	}
}

// readUpdate updates the slots of a node from an UPDATE packet.
func (s *State) readUpdate(p *Packet) {
	n := p.About
	if !s.isNamed(n) || s.peer[n].epoch >= p.ClaimEpoch {
		return
	}
	s.setRole(n, n)
	s.peer[n].epoch = p.ClaimEpoch
	s.todo |= todoSaveSync
	s.updateSlots(n, p.ClaimEpoch, p.Update)
}
