package gossip

import (
	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A detector is the failure detector. It pings the other nodes, flags a node PFAIL when it
// stops replying, and flags it FAIL once a majority of the primaries has reported it.
type detector struct{ bus }

// mayReport reports whether failure reports from node count toward the quorum.
func (d *detector) mayReport(node slots.Owner) bool {
	return d.isPrimary(node) && (d.peer[node].numSlots > 0 || !d.env.ReportsByVoters)
}

// markFailingIfNeeded escalates node from PFAIL to FAIL if a majority of the primaries has
// reported it (markNodeAsFailingIfNeeded).
func (d *detector) markFailingIfNeeded(node slots.Owner) {
	// Reports stay valid for twice the node timeout, so they may describe a node that has recovered. They
	// count only while this node cannot reach it either.
	if d.flags[node]&(PFAIL|FAIL) != PFAIL {
		return
	}
	failures := d.countReports(node)
	if d.mayReport(d.self) {
		failures++
	}
	if failures < d.quorum() {
		return
	}
	d.flagFAIL(node, failures)
	if d.isPrimary(d.self) || d.env.ReplicasBroadcastFAIL {
		p := d.newPacket(Fail)
		p.About = node
		d.broadcast(p)
	}
}

// flagFAIL flags node as FAIL. The failures argument is the number of failure
// reports, or 0 if this node learned of the failure from a FAIL message.
func (d *detector) flagFAIL(node slots.Owner, failures int) {
	d.setFlag(node, PFAIL, false)
	d.setFlag(node, FAIL, true)
	d.mutableTimes(node).failAt = d.nowMs
	d.todo |= todoUpdateState | todoSave
	if d.env.ImmediateElection && !d.isPrimary(d.self) && d.peer[d.self].primary == node {
		d.todo |= todoFailover
	}
	d.logEvent(wire.Event{Kind: wire.EventFAIL, About: node, A: int64(failures)})
}

// receiveFAIL handles a FAIL message announcing that the given node has failed.
func (d *detector) receiveFAIL(node slots.Owner) {
	if d.isMember(node) && node != d.self && !d.isFailed(node) {
		d.flagFAIL(node, 0)
	}
}

// clearPFAIL clears the PFAIL flag of a node that is reachable again.
func (d *detector) clearPFAIL(node slots.Owner) {
	d.setFlag(node, PFAIL, false)
	d.logEvent(wire.Event{Kind: wire.EventPFAILCleared, About: node})
	d.todo |= todoUpdateState | todoSave
}

// clearFAILIfNeeded clears the FAIL flag of a node that is reachable again
// (clearNodeFailureIfNeeded). A replica or a primary without slots is cleared immediately. A
// primary that still owns slots is cleared only after twice the node timeout, which gives its
// replicas time to take over.
func (d *detector) clearFAILIfNeeded(node slots.Owner) {
	reason := wire.IsReplica
	if d.isVoter(node) {
		if d.nowMs-d.timesOf(node).failAt <= 2*d.timeout() {
			return
		}
		reason = wire.NoTakeover
	}
	d.setFlag(node, FAIL, false)
	d.logEvent(wire.Event{Kind: wire.EventFAILCleared, About: node, Reason: reason})
	d.todo |= todoUpdateState | todoSave
}

// checkPingTimeouts closes links that appear dead and flags unresponsive nodes as PFAIL
// (clusterCron). It reports whether any node was newly flagged.
func (d *detector) checkPingTimeouts() (flagged bool) {
	for _, node := range d.snapshot(d.awaitingPong) {
		if d.hasFlag(node, NoAddr|Handshake) {
			continue
		}
		if d.needsNewLink(node) {
			// The connection may be at fault rather than the node. pingSent is kept, so reconnecting does not
			// postpone PFAIL.
			d.freeLink(node)
		}
		if node == d.manual.replica && d.isPrimary(d.self) && d.hasFlag(node, linked) {
			continue // during a manual failover, the replica is pinged but never flagged
		}
		flagged = d.flagPFAIL(node) || flagged
	}
	return flagged
}

// needsNewLink reports whether the link to node should be reopened because it is older than
// the node timeout and a ping has been pending for more than half the node timeout.
func (d *detector) needsNewLink(node slots.Owner) bool {
	limit := d.timeout()
	return d.flags[node]&(linked|pingPending) == linked|pingPending && d.nowMs-d.peer[node].linkAt > limit &&
		d.nowMs-d.peer[node].pingSent > limit/2 &&
		(!d.env.DataReceivedCounts || d.nowMs-d.peer[node].dataReceived > limit/2)
}

// silentSince returns when the node timeout began to run for node, which has a pending ping.
func (d *detector) silentSince(node slots.Owner) millis {
	if d.env.DataReceivedCounts {
		// A PONG can be stuck behind other bus traffic, such as published messages, so any packet counts as a
		// sign of life.
		return max(d.peer[node].pingSent, d.peer[node].dataReceived)
	}
	return d.peer[node].pingSent
}

// SilentSince returns when the node timeout began to run for node. It reports false if node has answered every ping.
func (d *detector) SilentSince(node slots.Owner) (sim.Time, bool) {
	if !d.hasFlag(node, pingPending) {
		return 0, false
	}
	return d.timeOf(d.silentSince(node)), true
}

// flagPFAIL flags node as PFAIL if it has been unresponsive for longer than the node timeout.
// It reports whether it set the flag.
func (d *detector) flagPFAIL(node slots.Owner) bool {
	if d.hasFlag(node, PFAIL|FAIL) {
		return false
	}
	if d.nowMs-d.silentSince(node) <= d.timeout() {
		return false
	}
	d.setFlag(node, PFAIL, true)
	d.logEvent(wire.Event{Kind: wire.EventPFAIL, About: node})
	// Other versions count the reports only when the next one arrives, even if this flag completes the
	// majority. A sole primary would never receive one.
	if d.mayReport(d.self) && (d.env.PrimariesEscalatePFAIL || d.env.SolePrimaryEscalatesPFAIL && d.size == 1) {
		d.markFailingIfNeeded(node)
	}
	return true
}
