package sentinel

import (
	"cmp"
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A failover is the state of this Sentinel's attempt to replace the primary.
type failover struct {
	stage      stage
	epoch      uint64      // epoch in which this Sentinel seeks election
	startTime  sim.Time    // time of the last attempt or vote for another Sentinel (failover_start_time)
	stageStart sim.Time    // when the current stage started
	promoted   slots.Owner // replica selected for promotion, or slots.None
	forced     bool        // started by SENTINEL FAILOVER, so it needs no votes (SRI_FORCE_FAILOVER)
}

// A stage is a state of the failover state machine (SENTINEL_FAILOVER_STATE_*).
type stage uint8

const (
	noFailover stage = iota
	waitStart        // waiting to be elected leader
	selectReplica
	sendNoOne      // sending REPLICAOF NO ONE to the selected replica
	waitPromotion  // waiting for the selected replica's INFO to report the primary role
	reconfReplicas // pointing the other replicas at the new primary
	updateConfig   // starting to monitor the new primary
)

// A reconfState tracks a replica's progress in switching to the new primary.
type reconfState uint8

const (
	reconfNone       reconfState = iota
	reconfSent                   // REPLICAOF has been sent (SRI_RECONF_SENT)
	reconfInProgress             // the replica's INFO names the new primary (SRI_RECONF_INPROG)
	reconfDone                   // the replica's link to the new primary is up (SRI_RECONF_DONE)
)

// startFailoverIfNeeded starts a failover if the primary is O_DOWN, and reports whether it did
// (sentinelStartFailoverIfNeeded). After an attempt or a vote for another Sentinel, it waits
// for twice failover-timeout.
func (s *State) startFailoverIfNeeded() bool {
	f := &s.failover
	if !s.odown || f.stage != noFailover || s.since(f.startTime) < 2*s.env.FailoverTimeout {
		return false
	}
	s.startFailover(false)
	return true
}

// startFailover starts a failover in a new epoch (sentinelStartFailover). A forced one needs no election.
func (s *State) startFailover(forced bool) {
	var mode int64
	if forced {
		s.failover.forced, mode = true, 1
	}
	s.epoch++
	s.logEvent(wire.EventNewEpoch, slots.None, int64(s.epoch), 0)
	s.logEvent(wire.EventTryFailover, s.primary, mode, 0)
	s.failover.epoch, s.failover.startTime = s.epoch, s.jitteredNow()
	s.enterStage(waitStart)
}

// Failover executes SENTINEL FAILOVER, which replaces the primary without an election even if
// it is up. The command fails if a failover is already in progress or there is no suitable
// replica.
func (s *State) Failover(now sim.Time, out *Out) {
	s.enter(now, out)
	switch {
	case s.failover.stage != noFailover:
		s.logEvent(wire.EventRefused, s.primary, int64(wire.FailoverInProgress), 0)
	case s.chooseReplica() == slots.None:
		s.abort(wire.NoGoodReplica)
	default:
		s.startFailover(true)
	}
}

func (s *State) enterStage(stage stage) { s.failover.stage, s.failover.stageStart = stage, s.now }

// continueFailover advances the failover by one step (sentinelFailoverStateMachine).
func (s *State) continueFailover() {
	f := &s.failover
	switch f.stage {
	case waitStart:
		if s.electedLeader(f.epoch) == s.self || f.forced {
			s.logEvent(wire.EventElectedLeader, s.primary, int64(f.epoch), 0)
			s.enterStage(selectReplica)
		} else if s.since(f.startTime) > min(electionTimeout, s.env.FailoverTimeout) {
			s.abort(wire.NotElected)
		}
	case selectReplica:
		f.promoted = s.chooseReplica()
		if f.promoted == slots.None {
			s.abort(wire.NoGoodReplica)
			return
		}
		s.logEvent(wire.EventSelectedReplica, f.promoted, 0, 0)
		s.enterStage(sendNoOne)
	case sendNoOne:
		if s.peers[f.promoted].open {
			s.send(f.promoted, Message{Kind: ReplicaOf, Primary: slots.None})
			s.enterStage(waitPromotion)
			return
		}
		s.abortIfTimedOut()
	case waitPromotion:
		s.abortIfTimedOut()
	case reconfReplicas:
		s.reconfigureReplicas()
	}
}

// abortIfTimedOut aborts the failover if the current stage has lasted longer than
// failover-timeout.
func (s *State) abortIfTimedOut() {
	if s.since(s.failover.stageStart) > s.env.FailoverTimeout {
		s.abort(wire.ReplicaTimeout)
	}
}

// abort cancels a failover that has not yet promoted a replica, and logs the reason.
func (s *State) abort(reason wire.Reason) {
	s.out.Events = append(s.out.Events, wire.Event{At: s.out.At, Kind: wire.EventFailoverAborted, Node: s.self,
		About: s.primary, Reason: reason})
	s.enterStage(noFailover)
	s.failover.promoted, s.failover.forced = slots.None, false
}

// chooseReplica returns the best replica to promote among those that are reachable and have
// recent data, or slots.None if there is none (sentinelSelectSlave).
func (s *State) chooseReplica() slots.Owner {
	best := slots.None
	primary := &s.peers[s.primary]
	linkDownMax := 10 * s.env.DownAfter
	infoAge := 3 * infoPeriod
	if primary.down {
		// Every replica lost its link when the primary failed, so that time is not held against it. INFO is
		// now polled every second, so a more recent reply can be required.
		linkDownMax += s.since(primary.downSince)
		infoAge = 5 * pingPeriod
	}
	s.forEachReplica(func(node slots.Owner, p *instance) {
		if p.down || !p.open || s.since(p.lastValidReply) > 5*pingPeriod || s.since(p.infoAt) > infoAge ||
			p.info.LinkDownFor > linkDownMax {
			return
		}
		if best == slots.None || isBetterReplica(&p.info, &s.peers[best].info) {
			best = node
		}
	})
	return best
}

// isBetterReplica reports whether a should be promoted in preference to b: the higher offset
// wins, then the smaller run ID (compareSlavesForPromotion).
func isBetterReplica(a, b *Info) bool {
	return cmp.Or(cmp.Compare(b.Offset, a.Offset), cmp.Compare(a.RunID, b.RunID)) < 0
}

// forEachReplica calls f for every server except the monitored primary.
func (s *State) forEachReplica(f func(node slots.Owner, p *instance)) {
	for node := range slots.Owner(s.env.Servers) {
		if node != s.primary {
			f(node, &s.peers[node])
		}
	}
}

// reconfigureReplicas points the other replicas at the new primary, at most parallel-syncs at
// a time (sentinelFailoverReconfNextSlave).
func (s *State) reconfigureReplicas() {
	busy := 0
	s.forEachReplica(func(_ slots.Owner, p *instance) {
		if p.reconf == reconfSent || p.reconf == reconfInProgress {
			busy++
		}
	})
	s.forEachReplica(func(node slots.Owner, p *instance) {
		if busy >= s.env.ParallelSyncs || node == s.failover.promoted || p.reconf == reconfDone {
			return
		}
		if p.reconf == reconfSent && s.since(p.reconfAt) > reconfTimeout {
			p.reconf = reconfDone // give up for now; correctRole fixes it later
		}
		if p.reconf == reconfNone && p.open {
			s.sendReplicaOf(node)
			busy++
		}
	})
	s.endIfDone()
}

// sendReplicaOf tells node to replicate the promoted replica.
func (s *State) sendReplicaOf(node slots.Owner) {
	p := &s.peers[node]
	p.reconf, p.reconfAt = reconfSent, s.now
	s.send(node, Message{Kind: ReplicaOf, Primary: s.failover.promoted})
	s.logEvent(wire.EventReconfSent, node, 0, 0)
}

// endIfDone ends the failover once all reachable replicas are replicating the new primary, or
// after failover-timeout (sentinelFailoverDetectEnd).
func (s *State) endIfDone() {
	f := &s.failover
	if s.peers[f.promoted].down {
		return
	}
	left := 0
	s.forEachReplica(func(node slots.Owner, p *instance) {
		if node != f.promoted && p.reconf != reconfDone && !p.down {
			left++
		}
	})
	timedOut := s.since(f.stageStart) > s.env.FailoverTimeout
	if left > 0 && !timedOut {
		return
	}
	if timedOut {
		s.forEachReplica(func(node slots.Owner, p *instance) {
			if node != f.promoted && p.reconf != reconfDone && p.reconf != reconfSent && p.open {
				s.sendReplicaOf(node)
			}
		})
	}
	s.logEvent(wire.EventFailoverEnd, s.primary, 0, 0)
	s.enterStage(updateConfig)
}

// switchPrimary starts monitoring a new primary (sentinelResetMasterAndChangeAddress). It
// resets the state of all servers and treats the old primary as a replica.
func (s *State) switchPrimary(primary slots.Owner) {
	s.logEvent(wire.EventSwitchPrimary, primary, int64(s.primary), int64(s.configEpoch))
	old := s.peers[s.primary]
	s.primary = primary
	for node := range slots.Owner(s.env.Servers) {
		s.closeLink(node)
		s.peers[node] = s.newInstance(node)
	}
	p := &s.peers[primary]
	p.lastDial, p.infoAt, p.lastHello = old.lastDial, old.infoAt, old.lastHello // Redis reuses the instance struct
	s.odown, s.leader = false, slots.None
	s.failover = failover{startTime: longAgo, promoted: slots.None}
	s.save()
	s.out.Switched = true
}

// wasUpFor reports whether more than d has passed since node was last flagged S_DOWN
// (sentinelRedisInstanceNoDownFor).
func (s *State) wasUpFor(node slots.Owner, d time.Duration) bool {
	return s.since(s.peers[node].downSince) > d
}
