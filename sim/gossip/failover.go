package gossip

import (
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A failover is the layer of a State that changes this node's role. It handles elections,
// votes, manual failover and replica migration.
type failover struct {
	detector
	election      election
	lastVoteEpoch uint64
	needsConnect  bool // restarted as a replica and has yet to connect to its primary
}

// repointSubReplica makes this node replicate its primary's primary if its own primary has
// become a replica. It reports whether it did so.
func (fo *failover) repointSubReplica() bool {
	myPrimary := fo.peer[fo.self].primary
	if fo.isPrimary(fo.self) || myPrimary == slots.None || fo.isPrimary(myPrimary) ||
		fo.peer[myPrimary].primary == slots.None ||
		fo.peer[myPrimary].primary == fo.self {
		return false
	}
	if fo.env.OpenSlotsReplicate {
		fo.closeOpenSlots() // even within the shard
	}
	fo.becomeReplicaOf(fo.peer[myPrimary].primary)
	return true
}

// becomeReplicaOf makes this node a replica of primary (clusterSetMaster).
func (fo *failover) becomeReplicaOf(primary slots.Owner) {
	newShard := !fo.sameShard(primary, fo.self)
	if fo.env.OpenSlotsReplicate && newShard || !fo.env.OpenSlotsReplicate && fo.isPrimary(fo.self) {
		fo.closeOpenSlots()
	}
	if fo.isPrimary(fo.self) {
		fo.demote(fo.self)
	}
	fo.setRole(fo.self, primary)
	if newShard && fo.env.NewShardResetsOffset {
		fo.queueAction(Action{Kind: DiscardOffset})
	}
	fo.queueAction(Action{Kind: Follow, Node: primary})
	fo.logEvent(wire.Event{Kind: wire.EventBecameReplica, About: primary})
	fo.endManualFailover(wire.NoReason)
	fo.needsConnect = false
	if fo.env.NewPrimaryResetsElection {
		fo.election.at = longAgo
	}
	fo.todo |= todoUpdateState | todoSaveSync
	if fo.env.LateBroadcast {
		fo.todo |= todoBroadcast
	}
}

// becomePrimary promotes this replica and takes over all of its primary's slots
// (clusterFailoverReplaceYourMaster).
func (fo *failover) becomePrimary() {
	old := fo.peer[fo.self].primary
	fo.setRole(fo.self, fo.self)
	fo.queueAction(Action{Kind: Promote})
	fo.logEvent(wire.Event{Kind: wire.EventBecamePrimary, About: old, A: int64(fo.peer[fo.self].epoch)})
	fo.moveSlots(old, fo.self)
	if fo.env.VerifiesKeysOnPromotion {
		fo.verifyKeys()
	}
	fo.updateClusterState()
	fo.todo |= todoSaveSync
	if fo.env.LateBroadcast {
		fo.todo |= todoBroadcast
	} else {
		fo.broadcastPong(false)
	}
	fo.endManualFailover(wire.FailoverWon)
	if fo.env.ConfigEpochResetsElection {
		fo.election.at = longAgo
	}
}
