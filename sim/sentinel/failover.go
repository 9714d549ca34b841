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
	stage    stage
	epoch    uint64      // epoch in which this Sentinel seeks election
	began    sim.Time    // time of the last attempt or vote for another Sentinel (failover_start_time)
	changed  sim.Time    // when the current stage started
	promoted slots.Owner // replica selected for promotion, or slots.None
	forced   bool        // started by SENTINEL FAILOVER, so it needs no votes (SRI_FORCE_FAILOVER)
}

// A stage is a state of the failover state machine (SENTINEL_FAILOVER_STATE_*).
type stage uint8

const (
	noFailover stage = iota
	waitStart        // waiting to be elected leader
	selectReplica
	sendNoOne      // sending REPLICAOF NO ONE to the selected replica
	waitPromotion  // waiting for its INFO to report the primary role
	reconfReplicas // pointing the other replicas at it
	updateConfig   // switching to monitor it as the primary
)

// A reconf tracks a replica's progress in switching to the new primary.
type reconf uint8

const (
	notYet   reconf = iota
	sent            // REPLICAOF has been sent (SRI_RECONF_SENT)
	underWay        // its INFO names the new primary (SRI_RECONF_INPROG)
	done            // its replication link is up (SRI_RECONF_DONE)
)

// startFailoverIfNeeded starts a failover if the primary is O_DOWN, and reports whether it did
// (sentinelStartFailoverIfNeeded). After an attempt or a vote for another Sentinel, it waits
// for twice failover-timeout.
func (s *State) startFailoverIfNeeded() bool {
	f := &s.failover
	if !s.odown || f.stage != noFailover || s.since(f.began) < 2*s.env.FailoverTimeout {
		return false
	}
	s.startFailover()
	return true
}

// startFailover starts a failover in a new epoch (sentinelStartFailover).
func (s *State) startFailover() {
	s.epoch++
	s.happened(wire.EventNewEpoch, slots.None, int64(s.epoch), 0)
	s.happened(wire.EventTryFailover, s.primary, 0, 0)
	s.failover.epoch, s.failover.began = s.epoch, s.desynchronized()
	s.enterStage(waitStart)
}

// Failover executes SENTINEL FAILOVER, which replaces the primary without an election even if
// it is up. The command fails if a failover is already in progress or there is no suitable
// replica.
func (s *State) Failover(now sim.Time, out *Out) {
	s.begin(now, out)
	switch {
	case s.failover.stage != noFailover:
		s.happened(wire.EventRefused, s.primary, int64(wire.InProgress), 0)
	case s.chooseReplica() == slots.None:
		s.abort(wire.NoGoodReplica)
	default:
		s.startFailover()
		s.failover.forced = true
	}
}

func (s *State) enterStage(stage stage) { s.failover.stage, s.failover.changed = stage, s.now }

// continueFailover advances the failover by one step (sentinelFailoverStateMachine).
func (s *State) continueFailover() {
	f := &s.failover
	switch f.stage {
	case waitStart:
		if s.electedLeader(f.epoch) == s.self || f.forced {
			s.happened(wire.EventElectedLeader, s.primary, int64(f.epoch), 0)
			s.enterStage(selectReplica)
		} else if s.since(f.began) > min(electionTimeout, s.env.FailoverTimeout) {
			s.abort(wire.NotElected)
		}
	case selectReplica:
		if f.promoted = s.chooseReplica(); f.promoted == slots.None {
			s.abort(wire.NoGoodReplica)
			return
		}
		s.happened(wire.EventSelectedReplica, f.promoted, 0, 0)
		s.enterStage(sendNoOne)
	case sendNoOne:
		if s.peers[f.promoted].open {
			s.send(f.promoted, Message{Kind: ReplicaOf, Primary: slots.None})
			s.enterStage(waitPromotion)
			return
		}
		s.abortLate()
	case waitPromotion:
		s.abortLate()
	case reconfReplicas:
		s.reconfigureReplicas()
	}
}

// abortIfTimedOut aborts the failover if the current stage has lasted longer than
// failover-timeout.
func (s *State) abortLate() {
	if s.since(s.failover.changed) > s.env.FailoverTimeout {
		s.abort(wire.ReplicaTimeout)
	}
}

// abort cancels a failover that has not yet promoted a replica, and logs the reason.
func (s *State) abort(why wire.Reason) {
	s.out.Events = append(s.out.Events, wire.Event{At: s.out.At, Kind: wire.EventFailoverAborted, Node: s.self,
		About: s.primary, Reason: why})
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
		linkDownMax += s.since(primary.downSince)
		infoAge = 5 * pingPeriod
	}
	s.eachReplica(func(node slots.Owner, p *instance) {
		if p.down || !p.open || s.since(p.heard) > 5*pingPeriod || s.since(p.infoAt) > infoAge ||
			p.info.LinkDownFor > linkDownMax {
			return
		}
		if best == slots.None || better(&p.info, &s.peers[best].info) {
			best = node
		}
	})
	return best
}

// isBetterReplica reports whether a should be promoted in preference to b: the higher offset
// wins, then the smaller run ID (compareSlavesForPromotion).
func better(a, b *Info) bool {
	return cmp.Or(cmp.Compare(b.Offset, a.Offset), cmp.Compare(a.RunID, b.RunID)) < 0
}

// forEachReplica calls f for every server except the monitored primary.
func (s *State) eachReplica(f func(node slots.Owner, p *instance)) {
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
	s.eachReplica(func(_ slots.Owner, p *instance) {
		if p.reconf == sent || p.reconf == underWay {
			busy++
		}
	})
	s.eachReplica(func(node slots.Owner, p *instance) {
		if busy >= s.env.ParallelSyncs || node == s.failover.promoted || p.reconf == done {
			return
		}
		if p.reconf == sent && s.since(p.reconfAt) > reconfTimeout {
			p.reconf = done // give up for now; correctRole fixes it later
		}
		if p.reconf == notYet && p.open {
			s.sendReplicaOf(node)
			busy++
		}
	})
	s.endIfDone()
}

// sendReplicaOf tells node to replicate the promoted replica.
func (s *State) sendReplicaOf(node slots.Owner) {
	p := &s.peers[node]
	p.reconf, p.reconfAt = sent, s.now
	s.send(node, Message{Kind: ReplicaOf, Primary: s.failover.promoted})
	s.happened(wire.EventReconfSent, node, 0, 0)
}

// endIfDone ends the failover once all reachable replicas are replicating the new primary, or
// after failover-timeout (sentinelFailoverDetectEnd).
func (s *State) endIfDone() {
	f := &s.failover
	if s.peers[f.promoted].down {
		return
	}
	left := 0
	s.eachReplica(func(node slots.Owner, p *instance) {
		if node != f.promoted && p.reconf != done && !p.down {
			left++
		}
	})
	late := s.since(f.changed) > s.env.FailoverTimeout
	if left > 0 && !late {
		return
	}
	if late {
		s.eachReplica(func(node slots.Owner, p *instance) {
			if node != f.promoted && p.reconf != done && p.reconf != sent && p.open {
				s.sendReplicaOf(node)
			}
		})
	}
	s.happened(wire.EventFailoverEnd, s.primary, 0, 0)
	s.enterStage(updateConfig)
}

// switchPrimary starts monitoring a new primary (sentinelResetMasterAndChangeAddress). It
// resets the state of all servers and treats the old primary as a replica.
func (s *State) switchPrimary(primary slots.Owner) {
	s.happened(wire.EventSwitchPrimary, primary, int64(s.primary), int64(s.configEpoch))
	old := s.peers[s.primary]
	s.primary = primary
	for node := range slots.Owner(s.env.Servers) {
		s.closeLink(node)
		s.peers[node] = s.newInstance(node)
	}
	p := &s.peers[primary]
	p.triedAt, p.infoAt, p.hello = old.triedAt, old.infoAt, old.hello // Redis reuses the instance struct
	s.odown, s.leader = false, slots.None
	s.failover = failover{began: longAgo, promoted: slots.None}
	s.save()
	s.out.Switched = true
}

// wasUpFor reports whether more than d has passed since node was last flagged S_DOWN
// (sentinelRedisInstanceNoDownFor).
func (s *State) wasUpFor(node slots.Owner, d time.Duration) bool {
	return s.since(s.peers[node].downSince) > d
}
