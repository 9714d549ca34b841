package gossip

import (
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A detector is the failure detector. It pings the other nodes, flags a node PFAIL when it
// stops replying, and flags it FAIL once a majority of the primaries has reported it.
type detector struct{ bus }

// mayReport reports whether failure reports from node count toward the quorum.
func (d *detector) mayReport(node slots.Owner) bool {
	return d.isPrimary(node) && (d.peer[node].owned > 0 || !d.env.ReportsByVoters)
}

// markFailingIfNeeded escalates node from PFAIL to FAIL if a majority of the primaries has
// reported it (markNodeAsFailingIfNeeded).
func (d *detector) markFailingIfNeeded(node slots.Owner) {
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

// flagFAIL flags node as FAIL. The failures argument is the number of failure reports, or 0 if
// the flag comes from another node's FAIL message.
func (d *detector) flagFAIL(node slots.Owner, failures int) {
	d.setFlag(node, PFAIL, false)
	d.setFlag(node, FAIL, true)
	d.changePast(node).failAt = d.t
	d.todo |= todoUpdateState | todoSave
	if d.env.ElectsAtOnce && !d.isPrimary(d.self) && d.peer[d.self].of == node {
		d.todo |= todoFailover
	}
	d.happened(wire.Event{Kind: wire.EventFAIL, About: node, A: int64(failures)})
}

// receiveFAIL handles a FAIL message about node.
func (d *detector) receiveFAIL(node slots.Owner) {
	if d.isNamed(node) && node != d.self && !d.failed(node) {
		d.flagFAIL(node, 0)
	}
}

// clearPFAIL clears the PFAIL flag of a node that is reachable again.
func (d *detector) clearPFAIL(node slots.Owner) {
	d.setFlag(node, PFAIL, false)
	d.happened(wire.Event{Kind: wire.EventPFAILCleared, About: node})
	d.todo |= todoUpdateState | todoSave
}

// clearFAILIfNeeded clears the FAIL flag of a node that is reachable again
// (clearNodeFailureIfNeeded). A replica or a primary without slots is cleared immediately. A
// primary that still owns slots is cleared only after twice the node timeout, which gives its
// replicas time to take over.
func (d *detector) clearFAILIfNeeded(node slots.Owner) {
	reason := wire.IsReplica
	if d.isVoter(node) {
		if d.t-d.pastOf(node).failAt <= 2*d.timeout() {
			return
		}
		reason = wire.NobodyTook
	}
	d.setFlag(node, FAIL, false)
	d.happened(wire.Event{Kind: wire.EventFAILCleared, About: node, Reason: reason})
	d.todo |= todoUpdateState | todoSave
}

// checkPingTimeouts closes links that appear dead and flags unresponsive nodes as PFAIL
// (clusterCron). It reports whether any node was newly flagged.
func (d *detector) checkPingTimeouts() (suspicious bool) {
	for _, node := range d.walk(d.awaited) {
		if d.is(node, NoAddr|Handshake) {
			continue
		}
		if d.needsNewLink(node) {
			d.freeLink(node)
		}
		if node == d.manual.replica && d.isPrimary(d.self) && d.is(node, linked) {
			continue // during a manual failover, the replica is pinged but never flagged
		}
		suspicious = d.flagPFAIL(node) || suspicious
	}
	return suspicious
}

// needsNewLink reports whether the link to node should be reopened because it is older than
// the node timeout and a ping has been pending for more than half the node timeout.
func (d *detector) needsNewLink(node slots.Owner) bool {
	limit := d.timeout()
	return d.flags[node]&(linked|pinging) == linked|pinging && d.t-d.peer[node].linkAt > limit &&
		d.t-d.peer[node].pingSent > limit/2 && (!d.env.DataReceivedCounts || d.t-d.peer[node].dataAt > limit/2)
}

// flagPFAIL flags node as PFAIL if it has been unresponsive for longer than the node timeout.
// It reports whether it set the flag.
func (d *detector) flagPFAIL(node slots.Owner) bool {
	if d.is(node, PFAIL|FAIL) {
		return false
	}
	silent := d.t - d.peer[node].pingSent
	if d.env.DataReceivedCounts {
		silent = min(silent, d.t-d.peer[node].dataAt)
	}
	if silent <= d.timeout() {
		return false
	}
	d.setFlag(node, PFAIL, true)
	d.happened(wire.Event{Kind: wire.EventPFAIL, About: node})
	if d.mayReport(d.self) && (d.env.PrimariesFlagFAILWithPFAIL || d.env.OnlyPrimaryFlagsFAILWithPFAIL && d.size == 1) {
		d.markFailingIfNeeded(node)
	}
	return true
}
