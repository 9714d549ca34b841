package gossip

import (
	"hotslot/sim"
	"hotslot/sim/slots"
)

// Receive processes an incoming packet (clusterProcessPacket). If back is true, p arrived on
// this node's outbound link; otherwise it arrived on the link that the sender opened. The link
// argument is that link's generation.
func (s *State) Receive(now sim.Time, p *Packet, link uint8, back bool, f *ReplStatus, out *Out) {
	s.enter(now, f, out)
	from := p.Sender
	if back && (s.peer[from].linkState == linkNone || s.peer[from].linkGen != link) {
		return // the link has since been closed
	}
	if p.Type == Publish || p.Type == PublishShard {
		out.ReceivedCopies++
		out.ReceivedBytes += int64(p.Payload)
	} else {
		out.Received++
	}
	out.ReceivedEntries += len(p.Entries)
	s.Received[p.Type]++
	knownSender := s.isMember(from)
	if knownSender {
		s.peer[from].dataReceived = s.nowMs
		if !back {
			s.setInbound(from, true)
		}
		s.readHeader(p)
	}
	switch p.Type {
	case Ping, Meet:
		s.answerPing(p, link, back, knownSender)
		s.readHeartbeat(p, back, knownSender)
	case Pong:
		s.readHeartbeat(p, back, knownSender)
	default:
		if knownSender {
			s.readMessage(p, link, back)
		}
	}
}

// readHeader processes the fields common to all packets: the sender's epochs and replication
// offset.
func (s *State) readHeader(p *Packet) {
	from := p.Sender
	s.currentEpoch = max(s.currentEpoch, p.CurrentEpoch)
	if p.ConfigEpoch > s.peer[from].epoch && (!s.env.EpochFromPrimariesOnly || p.PrimaryOf == slots.None) {
		s.peer[from].epoch = p.ConfigEpoch
		s.todo |= todoSaveSync
		if s.env.ConfigEpochResetsElection && s.election.requestSent && s.election.at != longAgo &&
			p.ConfigEpoch >= s.election.epoch {
			s.election.at = longAgo
			s.todo |= todoFailover
		}
	}
	s.peer[from].offset = p.Offset
	m := &s.manual
	if m.end != never && !s.isPrimary(s.self) && s.peer[s.self].primary == from && p.Paused && !m.offsetKnown {
		m.offsetKnown, m.offset = true, p.Offset
		if !s.env.ManualFailoverByCron {
			s.todo |= todoManualFailover
		}
	}
}

// answerPing replies to a PING or MEET with a PONG. As in Redis, the reply is built before the
// sender's role and slots are processed.
func (s *State) answerPing(p *Packet, link uint8, back, knownSender bool) {
	from := p.Sender
	if p.Type == Meet {
		switch {
		case !knownSender:
			s.startHandshake(from, p.addressOf(from))
			s.readGossip(p, false)
		case s.env.MeetRepair && s.hasFlag(from, linked) && s.nowMs-s.timesOf(from).addedAt > s.handshakeTimeout():
			s.freeLink(from) // the sender has forgotten this node; reconnect and ping it
		}
	}
	s.reply(from, link, back, s.newHeartbeat(Pong, from))
}

// readHeartbeat processes the sender's role, slots and gossip section in a PING, PONG or MEET.
func (s *State) readHeartbeat(p *Packet, back, knownSender bool) {
	from := p.Sender
	if back && s.hasFlag(from, Handshake) {
		s.endHandshake(from, p.Flags)
	}
	if knownSender {
		const copied = NoFailover | PrimaryIsFAIL
		s.flags[from] = s.flags[from]&^copied | p.Flags&copied
	}
	if knownSender && !back && p.Type == Ping {
		s.updateAddress(from, p.addressOf(from), true)
	}
	if back && p.Type == Pong {
		s.receivePong(from)
	}
	if !knownSender {
		return
	}
	wasPrimary := s.isPrimary(from)
	if s.readRole(p) {
		return
	}
	s.readSlots(p, wasPrimary)
	if s.isPrimary(s.self) && s.isPrimary(from) && p.ConfigEpoch == s.peer[s.self].epoch {
		s.resolveCollision(from)
	}
	s.readGossip(p, true)
	s.peer[from].shard = p.Shard
	if len(p.Forgotten) > 0 {
		s.readForgotten(p)
	}
}

// readMessage dispatches a packet that is not a heartbeat.
func (s *State) readMessage(p *Packet, link uint8, back bool) {
	switch p.Type {
	case Fail:
		s.receiveFAIL(p.About)
	case AuthRequest:
		s.answerVoteRequest(p)
	case AuthAck:
		s.countVote(p)
	case AuthNack:
		s.countRefusal(p)
	case MFStart:
		s.pauseForFailover(p.Sender, link, back)
	case Update:
		s.readUpdate(p)
	}
}

// readRole updates the sender's role from a heartbeat. It reports whether the packet is stale
// and the rest of it should be ignored.
func (s *State) readRole(p *Packet) (stop bool) {
	from, primaryID := p.Sender, p.PrimaryOf
	if primaryID == slots.None {
		s.setRole(from, from)
		return false
	}
	primaryKnown := s.isMember(primaryID)
	if s.isPrimary(from) {
		switch {
		case !s.env.SlotsFollowRole || !primaryKnown || !s.sameShard(primaryID, from):
			// After a manual failover, this packet can overtake the new primary's claim. The slots then have
			// no owner until the claim arrives, and clients briefly get CLUSTERDOWN.
			s.moveSlots(from, slots.None)
		case s.isStale(p):
			if s.env.IgnoresStalePrimary {
				return true
			}
		default:
			s.replacePrimary(from, primaryID, p.ConfigEpoch)
		}
		s.demote(from)
	}
	if primaryKnown && s.peer[from].primary != primaryID {
		s.setRole(from, primaryID)
		if s.env.NoSubReplicasByRole {
			s.repointSubReplica()
		}
	}
	return false
}

// isStale reports whether p, in which a known primary says it is now a replica in the same
// shard, is older than this node's view.
func (s *State) isStale(p *Packet) bool {
	if s.env.IgnoresStalePrimary {
		return s.peer[p.PrimaryOf].epoch > p.ConfigEpoch
	}
	return s.peer[p.Sender].epoch > p.ConfigEpoch
}

// replacePrimary records that successor has taken over from the old primary of its shard.
func (s *State) replacePrimary(old, successor slots.Owner, epoch uint64) {
	if s.isPrimary(successor) && s.env.IgnoresStalePrimary {
		return // the failover is already known
	}
	if s.env.NewPrimaryGetsSlots {
		s.moveSlots(old, successor)
		if s.env.OpenSlotsReplicate {
			s.openSlots.replacePeer(old, successor)
		}
	}
	s.setRole(successor, successor)
	s.peer[successor].epoch = epoch
}
