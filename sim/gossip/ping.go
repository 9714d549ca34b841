package gossip

import (
	"math"

	"hotslot/sim/slots"
)

// pingSamples is the number of random nodes that pingOldest considers.
const samples = 5

// pingOldest samples a few random nodes and pings the one with the oldest pong. It runs once
// per second (clusterCron).
func (d *detector) pingOldest() {
	oldest, at := slots.None, millis(math.MaxInt32)
	d.rehash()
	for i := range uint64(samples) {
		draw := d.draws.pings.At(d.draws.ticks*samples + i)
		node := d.roster[d.chains.pick(draw)]
		if node == d.self || d.flags[node]&(linked|pinging|Handshake) != linked {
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
func (d *detector) pingDue() {
	interval := d.pingInterval()
	if d.t >= d.soonUntil {
		d.lookAhead(min(1000, interval/2), interval)
	}
	soon := d.soon[:0]
	for _, node := range d.soon {
		if d.pong[node] >= d.soonUntil-interval {
			continue // a newer pong has arrived in the meantime
		}
		soon = append(soon, node)
		if d.flags[node]&(linked|pinging|NoAddr|Handshake) == linked && d.t-d.pong[node] > interval {
			d.ping(node)
		}
	}
	d.soon = soon
}

// findDueSoon collects the nodes that will need a ping within horizon, which must be shorter
// than interval. Pong times only move forward, so no other node can become due in that time,
// and most ticks need to check only a few nodes.
func (d *detector) lookAhead(horizon, interval millis) {
	d.soonUntil = d.t + horizon
	oldest := d.soonUntil - interval
	d.soon = d.soon[:0]
	for _, node := range d.roster {
		if d.pong[node] < oldest && node != d.self {
			d.soon = append(d.soon, node)
		}
	}
}

// pingManualFailover pings the replica that is taking over from this paused primary. It runs
// on every tick so that the replica learns the primary's offset quickly (clusterCron).
func (d *detector) pingManualFailover() {
	node := d.manual.replica
	if node == slots.None || !d.isPrimary(d.self) || !d.is(node, linked) ||
		d.is(node, pinging) && d.peer[node].pingSent == d.t {
		return
	}
	d.ping(node)
}

// receivePong handles a PONG on the outbound link to node. It clears PFAIL and may clear FAIL.
func (d *detector) receivePong(node slots.Owner) {
	d.pong[node] = d.t
	d.setPing(node, never)
	switch {
	case d.is(node, PFAIL):
		d.clearPFAIL(node)
	case d.failed(node):
		d.clearFAILIfNeeded(node)
	}
}
