package gossip

import (
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Delays before a primary accepts writes again, in milliseconds.
const (
	writableDelay  = 2000 // after startup (CLUSTER_WRITABLE_DELAY)
	rejoinDelayMin = 500  // after being in a minority partition (CLUSTER_MIN_REJOIN_DELAY)
	rejoinDelayMax = 5000 // CLUSTER_MAX_REJOIN_DELAY
)

// updateClusterState recomputes whether the cluster is up (clusterUpdateState). It is up if a
// majority of the primaries is reachable and, when full coverage is required, every slot is
// covered. A primary that has just started or left a minority partition waits before it
// reports the cluster as up.
func (cl *cluster) updateClusterState() {
	cl.todo &^= todoUpdateState
	if cl.firstCall == never {
		cl.firstCall = cl.nowMs
	}
	primary := cl.isPrimary(cl.self)
	if cl.isStarting() {
		return
	}
	up, reason := true, wire.NoReason
	if cl.env.RequireFullCoverage && !cl.covered() {
		up, reason = false, wire.NoCoverage
	}
	reachable := cl.countVoters()
	if reachable < cl.quorum() {
		up, reason = false, wire.Minority
		cl.minorityAt = cl.nowMs
	}
	if up == cl.ok {
		return
	}
	rejoin := min(max(cl.timeout(), rejoinDelayMin), rejoinDelayMax)
	// The majority may have replaced this primary during the partition. Leave time for that news to arrive,
	// because any write accepted before it would be lost.
	if up && primary && cl.nowMs-cl.minorityAt < rejoin {
		return
	}
	cl.ok = up
	if up {
		cl.logEvent(wire.Event{Kind: wire.EventStateOK, About: slots.None})
	} else {
		cl.logEvent(wire.Event{Kind: wire.EventStateFail, About: slots.None, Reason: reason})
	}
}

// isStarting reports whether this node is a primary that has just started, and whose view may be out of date.
func (cl *cluster) isStarting() bool {
	return cl.isPrimary(cl.self) && !cl.ok && (cl.firstCall == never || cl.nowMs-cl.firstCall < writableDelay)
}

// countVoters sets cl.size to the number of primaries with slots and returns how many of them
// are flagged neither PFAIL nor FAIL.
func (cl *cluster) countVoters() (reachable int) {
	cl.size = 0
	for _, flags := range cl.flags {
		if flags&(Primary|hasSlots) == Primary|hasSlots {
			// Failed primaries count too. Otherwise each side of a partition could form a majority of its own.
			cl.size++
			if flags&(PFAIL|FAIL) == 0 {
				reachable++
			}
		}
	}
	return reachable
}

// covered reports whether every slot has an owner that is not flagged FAIL.
func (cl *cluster) covered() bool {
	if cl.unassignedSlots > 0 {
		return false
	}
	if cl.failedCount == 0 {
		return true
	}
	for _, flags := range cl.flags {
		if flags&(FAIL|hasSlots) == FAIL|hasSlots {
			return false
		}
	}
	return true
}

// quorum returns the number of voting primaries that make up a majority.
func (cl *cluster) quorum() int { return cl.size/2 + 1 }

// Quorum returns the number of primaries that this node considers a majority.
func (cl *cluster) Quorum() int { return cl.quorum() }

// OK reports whether this node considers the cluster up (cluster_state:ok).
func (cl *cluster) OK() bool { return cl.ok }
