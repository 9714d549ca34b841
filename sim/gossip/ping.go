package gossip

import (
	"math"

	"hotslot/sim/slots"
)

// pingSamples is the number of random nodes that pingOldest considers.
const pingSamples = 5

// pingOldest samples a few random nodes and pings the one with the oldest pong. It runs once
// per second (clusterCron).
func (d *detector) pingOldest() {
	oldest, at := slots.None, millis(math.MaxInt32)
	d.rehash()
	for i := range uint64(pingSamples) {
		draw := d.draws.pings.At(d.draws.ticks*pingSamples + i)
		node := d.roster[d.chains.pick(draw)]
		if node == d.self || d.flags[node]&(linked|pingPending|Handshake) != linked {
			continue
		}
		if oldest == slots.None || d.pong[node] < at {
			oldest, at = node, d.pong[node]
		}
	}
	if oldest != slots.None {
		d.ping(oldest)
	}
}

// pingOverdue pings every node whose last pong is older than the ping interval.
func (d *detector) pingOverdue() {
	interval := d.pingInterval()
	if d.nowMs >= d.dueSoonUntil {
		d.findDueSoon(min(1000, interval/2), interval)
	}
	soon := d.dueSoon[:0]
	for _, node := range d.dueSoon {
		if d.pong[node] >= d.dueSoonUntil-interval {
			continue // a newer pong has arrived in the meantime
		}
		soon = append(soon, node)
		if d.flags[node]&(linked|pingPending|NoAddr|Handshake) == linked && d.nowMs-d.pong[node] > interval {
			d.ping(node)
		}
	}
	d.dueSoon = soon
}

// findDueSoon collects the nodes that will need a ping within the given horizon,
// which must be shorter than the ping interval. Pong times only move forward, so
// no other node can become due in that time, and most ticks need to check only a
// few nodes.
func (d *detector) findDueSoon(horizon, interval millis) {
	d.dueSoonUntil = d.nowMs + horizon
	oldest := d.dueSoonUntil - interval
	d.dueSoon = d.dueSoon[:0]
	for _, node := range d.roster {
		if d.pong[node] < oldest && node != d.self {
			d.dueSoon = append(d.dueSoon, node)
		}
	}
}

// pingManualFailover pings the replica that is taking over from this paused primary. It runs
// on every tick so that the replica learns the primary's offset quickly (clusterCron).
func (d *detector) pingManualFailover() {
	node := d.manual.replica
	if node == slots.None || !d.isPrimary(d.self) || !d.hasFlag(node, linked) ||
		d.hasFlag(node, pingPending) && d.peer[node].pingSent == d.nowMs {
		return
	}
	d.ping(node)
}

// receivePong handles a PONG on the outbound link to node. It clears PFAIL and may clear FAIL.
func (d *detector) receivePong(node slots.Owner) {
	d.pong[node] = d.nowMs
	d.setPing(node, never)
	switch {
	case d.hasFlag(node, PFAIL):
		d.clearPFAIL(node)
	case d.isFailed(node):
		d.clearFAILIfNeeded(node)
	}
}
