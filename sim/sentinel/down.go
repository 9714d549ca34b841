package sentinel

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// checkSubjectivelyDown flags node as S_DOWN if it has not given this Sentinel a valid reply
// for down-after-milliseconds, or if it is the monitored primary but has been
// reporting the replica role for too long (sentinelCheckSubjectivelyDown).
func (s *State) checkSubjectivelyDown(node slots.Owner) {
	p := &s.peers[node]
	silent := time.Duration(0)
	switch {
	case p.pingPendingSince != sim.Never:
		silent = s.since(p.pingPendingSince)
	case !p.open:
		silent = s.since(p.lastValidReply)
	}
	half := s.env.DownAfter / 2
	if p.open && s.since(p.openedAt) > reconnectPeriod && p.pingPendingSince != sim.Never &&
		s.since(p.pingPendingSince) > half &&
		s.since(p.lastPong) > half {
		s.closeLink(node) // reconnect in case the connection itself is the problem
	}
	demoted := node == s.primary && !p.reportsPrimary && s.since(p.roleSince) > s.env.DownAfter+2*infoPeriod
	down := silent > s.env.DownAfter || demoted
	switch {
	case down && !p.down:
		p.downSince = s.now
		s.logEvent(wire.EventSDown, node, 0, 0)
	case !down && p.down:
		s.logEvent(wire.EventSDownCleared, node, 0, 0)
	}
	p.down = down
}

// checkObjectivelyDown flags the primary as O_DOWN if a quorum of Sentinels, including this
// one, considers it S_DOWN (sentinelCheckObjectivelyDown).
func (s *State) checkObjectivelyDown() {
	votes := 0
	if s.peers[s.primary].down {
		votes = 1
		s.forEachOtherSentinel(func(_ slots.Owner, p *instance) {
			if p.reportsDown {
				votes++
			}
		})
	}
	down := votes > 0 && votes >= s.env.EffectiveQuorum()
	switch {
	case down && !s.odown:
		s.logEvent(wire.EventODown, s.primary, int64(votes), int64(s.env.EffectiveQuorum()))
	case !down && s.odown:
		s.logEvent(wire.EventODownCleared, s.primary, 0, 0)
	}
	s.odown = down
}

// forEachOtherSentinel calls f for every Sentinel except this one.
func (s *State) forEachOtherSentinel(f func(node slots.Owner, p *instance)) {
	for node := slots.Owner(s.env.Servers); int(node) < len(s.peers); node++ {
		if node != s.self {
			f(node, &s.peers[node])
		}
	}
}

// askOthers asks the other Sentinels whether the primary is down and, during a failover,
// requests their votes (sentinelAskMasterStateToOtherSentinels). If force is true, it does not
// wait for askPeriod to pass.
func (s *State) askOthers(force bool) {
	candidate := slots.None
	if s.failover.stage != noFailover {
		candidate = s.self
	}
	s.forEachOtherSentinel(func(node slots.Owner, p *instance) {
		if s.since(p.lastReply) > 5*askPeriod {
			p.reportsDown, p.leader = false, slots.None
		}
		if s.peers[s.primary].down && p.open && (force || s.since(p.lastReply) >= askPeriod) {
			s.send(node, Message{Kind: IsDownRequest, Primary: s.primary, Epoch: s.epoch, Candidate: candidate})
		}
	})
}

// answerAsk returns the reply to another Sentinel's SENTINEL is-master-down-by-addr command,
// casting a vote if one is requested (sentinelCommand).
func (s *State) answerAsk(m *Message) Message {
	answer := Message{Kind: IsDownReply, Candidate: slots.None}
	if m.Primary != s.primary {
		return answer // this Sentinel monitors a different primary
	}
	// In TILT mode, this Sentinel was itself stalled, so its timers say nothing about the primary.
	answer.Down = s.tiltStart == sim.Never && s.peers[s.primary].down
	if m.Candidate != slots.None {
		answer.Candidate, answer.Epoch = s.voteForLeader(m.Candidate, m.Epoch)
	}
	return answer
}

// voteForLeader votes for candidate unless this Sentinel has already voted in epoch or has
// seen a later one. It returns its most recent vote and that vote's epoch
// (sentinelVoteLeader).
func (s *State) voteForLeader(candidate slots.Owner, epoch uint64) (slots.Owner, uint64) {
	s.updateEpoch(epoch)
	if s.leaderEpoch < epoch && s.epoch <= epoch {
		s.leader, s.leaderEpoch = candidate, s.epoch
		s.save()
		s.logEvent(wire.EventVoteForLeader, candidate, int64(epoch), 0)
		if candidate != s.self {
			// Count the vote as an attempt, so that this Sentinel does not start a competing failover while
			// the candidate runs its own.
			s.failover.startTime = s.jitteredNow()
		}
	}
	return s.leader, s.leaderEpoch
}

// updateEpoch raises the current epoch to the given value, if that is higher.
func (s *State) updateEpoch(epoch uint64) {
	if epoch > s.epoch {
		s.epoch = epoch
		s.save()
		s.logEvent(wire.EventNewEpoch, slots.None, int64(epoch), 0)
	}
}

// jitteredNow returns the current time plus a random delay of up to maxDesync, so that
// Sentinels do not retry failovers simultaneously.
func (s *State) jitteredNow() sim.Time {
	s.desyncDraws++
	jitter := sim.Below(s.draws.desync.At(s.desyncDraws), int(maxDesync/time.Millisecond))
	return s.now.Add(time.Duration(jitter) * time.Millisecond)
}

// readVote records another Sentinel's opinion of the primary and its vote
// (sentinelReceiveIsMasterDownReply).
func (s *State) readVote(from slots.Owner, m *Message) {
	p := &s.peers[from]
	p.lastReply, p.reportsDown = s.now, m.Down
	if m.Candidate != slots.None {
		p.leader, p.leaderEpoch = m.Candidate, m.Epoch
	}
}

// electedLeader returns the leader for epoch, or slots.None if no candidate has enough votes
// (sentinelGetLeader). If this Sentinel has not voted yet, it votes for the leading candidate,
// or for itself if there is none.
func (s *State) electedLeader(epoch uint64) slots.Owner {
	votes := make([]int, len(s.peers))
	s.forEachOtherSentinel(func(_ slots.Owner, p *instance) {
		if p.leader != slots.None && p.leaderEpoch == s.epoch {
			votes[p.leader]++
		}
	})
	winner := mostVotes(votes)
	if winner == slots.None {
		winner = s.self
	}
	if myVote, voteEpoch := s.voteForLeader(winner, epoch); myVote != slots.None && voteEpoch == epoch {
		votes[myVote]++
	}
	winner = mostVotes(votes)
	// The quorum may be configured below a majority, which is enough to declare the primary down. A leader
	// also needs a majority of all Sentinels, so that an epoch never has two.
	if winner == slots.None || votes[winner] < s.env.majority() || votes[winner] < s.env.EffectiveQuorum() {
		return slots.None
	}
	return winner
}

// mostVotes returns the node with the most votes, or slots.None if there are no votes.
func mostVotes(votes []int) slots.Owner {
	first := slots.None
	for node, n := range votes {
		if n > 0 && (first == slots.None || n > votes[first]) {
			first = slots.Owner(node)
		}
	}
	return first
}
