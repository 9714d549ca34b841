package gossip

import (
	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// BumpEpoch executes CLUSTER BUMPEPOCH. The node takes a new configEpoch unless it already has
// the highest one.
func (cl *cluster) BumpEpoch(now sim.Time, f *ReplStatus, out *Out) {
	cl.enter(now, f, out)
	cl.bumpEpoch()
}

// shardEpoch returns the configEpoch of this node's primary, or its own if it is a primary or
// has none (nodeEpoch).
func (cl *cluster) shardEpoch() uint64 {
	if primary := cl.peer[cl.self].primary; primary != slots.None {
		return cl.peer[primary].epoch
	}
	return cl.peer[cl.self].epoch
}

// resolveCollision gives this node a new configEpoch if the other primary has the same
// configEpoch and a larger node ID (clusterHandleConfigEpochCollision).
func (cl *cluster) resolveCollision(with slots.Owner) {
	// Epochs taken without a vote can be equal, and then neither claim to a slot wins. Both nodes see the
	// collision; comparing IDs ensures that only one of them moves on.
	if cl.peer[with].epoch != cl.peer[cl.self].epoch || !cl.hasSmallerID(cl.self, with) {
		return
	}
	cl.currentEpoch++
	cl.peer[cl.self].epoch = cl.currentEpoch
	cl.todo |= todoSaveSync
	cl.logEvent(wire.Event{Kind: wire.EventEpochCollision, About: with, A: int64(cl.currentEpoch)})
}

// bumpEpoch takes a new configEpoch without a vote, unless this node already has the highest
// one (clusterBumpConfigEpochWithoutConsensus).
func (cl *cluster) bumpEpoch() {
	maxEpoch := cl.currentEpoch
	for _, node := range cl.roster {
		maxEpoch = max(maxEpoch, cl.peer[node].epoch)
	}
	if cl.peer[cl.self].epoch == 0 || cl.peer[cl.self].epoch != maxEpoch {
		cl.currentEpoch++
		cl.peer[cl.self].epoch = cl.currentEpoch
		cl.todo |= todoSaveSync
	}
}

// ConfigEpochOf returns node's configEpoch in this node's view.
func (cl *cluster) ConfigEpochOf(node slots.Owner) uint64 { return cl.peer[node].epoch }

// ConfigEpoch returns this node's configEpoch.
func (cl *cluster) ConfigEpoch() uint64 { return cl.peer[cl.self].epoch }

// CurrentEpoch returns this node's currentEpoch, the highest epoch it has seen.
func (cl *cluster) CurrentEpoch() uint64 { return cl.currentEpoch }
