package gossip

import (
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A detector finds nodes that have failed: it pings all nodes, flags a node PFAIL if it does not answer, and FAIL if a
// majority of the primaries reports it.
type detector struct{ bus }

// mayReport reports whether failure reports of a node count.
func (d *detector) mayReport(node slots.Owner) bool {
	return d.isPrimary(node) && (d.peer[node].owned > 0 || !d.env.ReportsByVoters)
}

// markFailingIfNeeded flags a PFAIL node FAIL if a majority of the primaries reports it (markNodeAsFailingIfNeeded).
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

// flagFAIL flags a node FAIL. failures is the number of reports; 0 if another node has counted them.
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

// receiveFAIL flags a node FAIL that another node has found to have failed.
func (d *detector) receiveFAIL(node slots.Owner) {
	if d.isNamed(node) && node != d.self && !d.failed(node) {
		d.flagFAIL(node, 0)
	}
}

// clearPFAIL clears the PFAIL of a node that answers again.
func (d *detector) clearPFAIL(node slots.Owner) {
	d.setFlag(node, PFAIL, false)
	d.happened(wire.Event{Kind: wire.EventPFAILCleared, About: node})
	d.todo |= todoUpdateState | todoSave
}

// clearFAILIfNeeded clears the FAIL of a node that answers again (clearNodeFailureIfNeeded). A replica, or a
// primary without slots, is cleared at once. A primary with slots is cleared if no replica has taken over for
// twice the node timeout.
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

// checkPingTimeouts closes links that seem dead, and flags PFAIL the nodes that have not answered in time
// (clusterCron). It reports whether any node became PFAIL.
func (d *detector) checkPingTimeouts() (suspicious bool) {
	for _, node := range d.walk(d.awaited) {
		if d.is(node, NoAddr|Handshake) {
			continue
		}
		if d.needsNewLink(node) {
			d.freeLink(node)
		}
		if node == d.manual.replica && d.isPrimary(d.self) && d.is(node, linked) {
			continue // it is pinged, and not suspected
		}
		suspicious = d.flagPFAIL(node) || suspicious
	}
	return suspicious
}

// needsNewLink reports whether to replace the link to a node: the link is old, and a ping has been unanswered
// for half the node timeout.
func (d *detector) needsNewLink(node slots.Owner) bool {
	limit := d.timeout()
	return d.flags[node]&(linked|pinging) == linked|pinging && d.t-d.peer[node].linkAt > limit &&
		d.t-d.peer[node].pingSent > limit/2 && (!d.env.DataReceivedCounts || d.t-d.peer[node].dataAt > limit/2)
}

// flagPFAIL flags a node PFAIL if it has not answered for the node timeout. It reports whether it did.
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
