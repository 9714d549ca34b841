package gossip

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// An election is a replica's attempt to replace its primary (the failover_auth_* fields in
// Redis).
type election struct {
	at          millis // scheduled time of the vote request; longAgo if there is no election
	rank        int    // rank among the primary's replicas; 0 is best
	shardRank   int    // rank of this shard among the shards with a failed primary
	requestSent bool   // whether the vote request has been sent
	epoch       uint64 // epoch of the last vote request
	votes       int
	refusals    int
	wasRefused  bool        // whether the previous attempt received a refusal
	expired     bool        // whether the expiry has been logged
	reason      wire.Reason // last logged reason for not starting an election
}

func noElection() election { return election{at: longAgo} }

// A Candidacy is the state of a replica's attempt to replace its failed primary.
type Candidacy struct {
	At      sim.Time // when the replica asks for votes
	RetryAt sim.Time // when it schedules another election, unless it wins this one
	Asked   bool     // whether it has asked
	Expired bool     // whether the time for votes is over
	Votes   int      // received so far
}

// Candidacy returns the state of this replica's latest election. It reports false if there has been
// none, or if the replica has no reason or no right to hold one.
func (fo *failover) Candidacy() (Candidacy, bool) {
	e, primary := &fo.election, fo.peer[fo.self].primary
	if fo.isPrimary(fo.self) || primary == slots.None || !fo.isFailed(primary) ||
		e.at == longAgo || e.reason != wire.NoReason {
		return Candidacy{}, false
	}
	return Candidacy{At: fo.timeOf(e.at), RetryAt: fo.timeOf(e.at + 2*fo.authTimeout()),
		Asked: e.requestSent, Expired: e.expired, Votes: e.votes}, true
}

// authTimeout returns how long an election may collect votes. A failed election is retried
// after twice this time.
func (fo *failover) authTimeout() millis { return max(2*fo.timeout(), 2000) }

// stepElection advances the election: it schedules one, requests votes, or handles a win or
// timeout (clusterHandleSlaveFailover).
func (fo *failover) stepElection() {
	fo.todo &^= todoFailover
	e := &fo.election
	if !fo.canStartElection(fo.manual.end != never && fo.manual.canStart) {
		return
	}
	age := fo.nowMs - e.at
	if age > 2*fo.authTimeout() {
		fo.scheduleElection()
		if !fo.env.ImmediateManualFailover && !fo.env.BestReplicaWithoutDelay || fo.nowMs < e.at {
			return
		}
		age = 0
	}
	if !e.requestSent && fo.manual.end == never {
		fo.updateRank()
	}
	switch {
	case fo.nowMs < e.at:
	case age > fo.authTimeout():
		// The next attempt comes only after twice this timeout. By then, the voters that backed this one are
		// free to vote for the shard again.
		fo.expireElection()
	case !e.requestSent:
		fo.askForVotes()
	case e.votes >= fo.quorum():
		fo.winElection()
	}
}

// canStartElection reports whether this replica is eligible to replace its primary. The checks
// run in the same order as in Redis.
func (fo *failover) canStartElection(manual bool) bool {
	primary := fo.peer[fo.self].primary
	if fo.isPrimary(fo.self) || primary == slots.None || !fo.isFailed(primary) && !manual {
		fo.election.reason = wire.NoReason
		return false
	}
	if fo.env.ReplicaNoFailover && !manual {
		fo.logNoElection(wire.NoFailover)
		return false
	}
	if fo.env.NeedsSlots && fo.peer[primary].numSlots == 0 {
		fo.election.reason = wire.NoReason
		return false
	}
	if fo.isDataTooOld() && !manual {
		fo.logNoElection(wire.DataTooOld)
		return false
	}
	return true
}

// logNoElection logs why the replica cannot start an election, unless the reason is unchanged
// (clusterLogCantFailover).
func (fo *failover) logNoElection(reason wire.Reason) {
	if fo.election.reason != reason {
		fo.election.reason = reason
		fo.logEvent(wire.Event{Kind: wire.EventNoElection, About: fo.peer[fo.self].primary, Reason: reason})
	}
}

// isDataTooOld reports whether the replica has been out of contact with its primary for longer
// than cluster-replica-validity-factor allows. Like Redis, it measures in whole seconds.
func (fo *failover) isDataTooOld() bool {
	factor := fo.env.ReplicaValidityFactor
	if factor == 0 {
		return false
	}
	if !fo.facts.LinkUp && fo.facts.LastIO == 0 {
		return true // repl_down_since is 0, which Redis reads as down since 1970
	}
	const second = sim.Time(time.Second)
	age := time.Duration(fo.now/second-fo.facts.LastIO/second) * time.Second
	if age > fo.env.NodeTimeout {
		// Detecting the failure takes at least this long, which says nothing about how current the replica was
		// when its primary failed.
		age -= fo.env.NodeTimeout
	}
	return age > fo.env.ReplPingReplicaPeriod+time.Duration(factor)*fo.env.NodeTimeout
}

// scheduleElection schedules the vote request. The delay has a fixed part, a random part, and
// a part proportional to the replica's rank and its shard's rank.
func (fo *failover) scheduleElection() {
	e := &fo.election
	unit := fo.delayUnit()
	*e = election{rank: fo.rank(), shardRank: fo.shardRank(), epoch: e.epoch, wasRefused: e.refusals > 0}
	draw := fo.draws.elections.At(fo.draws.attempts)
	fo.draws.attempts++
	// The fixed part lets the FAIL message reach the voters, which refuse until they have seen it. The random
	// part makes it unlikely that two replicas split the votes of one epoch. A rank costs more than the random
	// part can make up, so the replica with the most data normally asks first. Voters never compare offsets.
	delay := unit + millis(sim.Below(draw, int(unit))) + 2*unit*millis(e.rank) + unit*millis(e.shardRank)
	if fo.env.DelayScalesWithTimeout && fo.facts.Offset == 0 {
		delay += 500 // a new replica may not know about its siblings yet
	}
	if fo.manual.end != never {
		delay, e.rank, e.shardRank = 0, 0, 0
		if !fo.env.ImmediateManualFailover {
			fo.todo |= todoFailover
		}
	}
	if fo.isBestReplica() {
		delay = 0
	}
	e.at = fo.nowMs + delay
	fo.logEvent(wire.Event{Kind: wire.EventElectionScheduled, About: fo.peer[fo.self].primary, A: int64(delay),
		B: int64(e.rank), C: int64(fo.facts.Offset)})
	// The siblings rank themselves by the last offset that they saw from this replica, which may be old.
	fo.broadcastPong(true)
}

// delayUnit returns the fixed part of the election delay, which is also the upper bound of the
// random part.
func (fo *failover) delayUnit() millis {
	unit := inMillis(fo.env.FixedElectionDelay)
	if fo.env.DelayScalesWithTimeout {
		unit = min(unit, fo.timeout()/30)
	}
	return max(unit, 1)
}

// updateRank adjusts the delay of a scheduled election if the replica's rank or its shard's
// rank has changed.
func (fo *failover) updateRank() {
	e := &fo.election
	rank, shards := fo.rank(), fo.shardRank()
	if !fo.env.RankBothWays {
		rank = max(rank, e.rank)
	}
	if rank == e.rank && shards == e.shardRank && (fo.nowMs >= e.at || !fo.isBestReplica()) {
		return
	}
	unit := fo.delayUnit()
	added := 2*unit*millis(rank-e.rank) + unit*millis(shards-e.shardRank)
	e.rank, e.shardRank = rank, shards
	if fo.isBestReplica() {
		added = fo.nowMs - e.at
	}
	e.at += added
	fo.logEvent(wire.Event{Kind: wire.EventElectionDelayed, About: fo.peer[fo.self].primary, A: int64(added),
		B: int64(rank)})
}

// rank returns the number of sibling replicas with a higher replication offset
// (clusterGetSlaveRank). With TiesByID, it also counts those with the same offset and a
// smaller ID.
func (fo *failover) rank() (rank int) {
	for node := range fo.replicasOf(fo.peer[fo.self].primary) {
		if node == fo.self || fo.hasFlag(node, NoFailover) {
			continue
		}
		if fo.peer[node].offset > fo.facts.Offset ||
			fo.env.TiesByID && fo.peer[node].offset == fo.facts.Offset && fo.hasSmallerID(node, fo.self) {
			rank++
		}
	}
	return rank
}

// shardRank returns the number of shards that have a smaller shard ID, a failed primary, and
// at least one replica (clusterGetFailedPrimaryRank).
func (fo *failover) shardRank() (rank int) {
	if !fo.env.ShardRank || fo.failedCount == 0 {
		return 0
	}
	valid := fo.timeout() * millis(fo.env.ReplicaValidityFactor)
	for _, node := range fo.roster {
		if !fo.isFailed(node) || !fo.isVoter(node) || fo.peer[node].numReplicas == 0 ||
			valid > 0 && fo.nowMs-fo.timesOf(node).failAt > valid {
			continue
		}
		if fo.hasSmallerID(fo.peer[node].shard, fo.peer[fo.self].shard) {
			rank++
		}
	}
	return rank
}

// isBestReplica reports whether this replica may skip the election delay. It must rank first,
// have data, and know that all its siblings have flagged the primary FAIL
// (clusterAllReplicasThinkPrimaryIsFail). A replica whose previous attempt was refused always
// waits.
func (fo *failover) isBestReplica() bool {
	e := &fo.election
	if !fo.env.BestReplicaWithoutDelay || e.wasRefused || e.rank > 0 || e.shardRank > 0 || fo.facts.Offset == 0 {
		return false
	}
	for node := range fo.replicasOf(fo.peer[fo.self].primary) {
		if node != fo.self && !fo.hasFlag(node, PrimaryIsFAIL) {
			return false
		}
	}
	return true
}

// expireElection logs the election's timeout the first time it is called.
func (fo *failover) expireElection() {
	e := &fo.election
	if e.expired {
		return
	}
	e.expired = true
	fo.logEvent(wire.Event{Kind: wire.EventElectionExpired, About: fo.peer[fo.self].primary, A: int64(e.epoch)})
}

// askForVotes increments currentEpoch and broadcasts a vote request
// (clusterRequestFailoverAuth).
func (fo *failover) askForVotes() {
	e := &fo.election
	fo.currentEpoch++
	e.epoch, e.requestSent = fo.currentEpoch, true
	fo.logEvent(wire.Event{Kind: wire.EventElectionStarted, About: fo.peer[fo.self].primary, A: int64(e.epoch)})
	p := fo.newPacket(AuthRequest)
	p.ForceAck = fo.manual.end != never
	fo.broadcast(p)
	fo.todo |= todoSaveSync | todoUpdateState
}

// winElection promotes this replica once a majority has voted for it.
func (fo *failover) winElection() {
	e := &fo.election
	fo.logEvent(wire.Event{Kind: wire.EventElectionWon, About: fo.peer[fo.self].primary, A: int64(e.epoch),
		B: int64(e.votes)})
	// Only one replica can win a majority in an epoch, and the voters knew of no higher one. As a configEpoch,
	// it therefore overrides the old primary's claim to the slots.
	fo.peer[fo.self].epoch = max(fo.peer[fo.self].epoch, e.epoch)
	fo.becomePrimary()
}
