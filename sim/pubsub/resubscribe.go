package pubsub

import (
	"slices"
	"sort"
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
)

const (
	// pingPeriod is the resolution with which subscribers detect a silent node.
	pingPeriod = 100 * time.Millisecond

	// minRetryDelay is the shortest time between two failed attempts to subscribe.
	minRetryDelay = 10 * time.Millisecond
)

// A retry is a pending attempt to restore some of a subscriber's subscriptions.
type retry struct {
	at         sim.Time
	group      *group
	subscriber int
	rows       []slots.Slot
}

// CloseAll closes the connections of all of node's subscribers. Each notices once it has
// read what is in its socket.
func (h *Hub) CloseAll(at sim.Time, node slots.Owner) {
	h.servers[node].accepts = 0
	for _, g := range h.groups {
		n := &g.nodes[node]
		for subscriber := range g.pool {
			noticed := at
			if n.conns != nil && n.conns[subscriber] != nil {
				noticed = max(at, n.conns[subscriber].socket.lastRead)
			}
			h.disconnect(noticed, node, g, subscriber)
		}
		n.rows = slots.Set{}
	}
}

// Crash discards node's output buffers without notifying its subscribers.
func (h *Hub) Crash(node slots.Owner) {
	h.servers[node].accepts = 0
	for _, g := range h.groups {
		for subscriber := range g.nodes[node].conns {
			h.close(node, g, subscriber)
		}
	}
}

// DropSlots ends the sharded subscriptions on node for slots that it does not own in the
// given slot map (removeChannelsInSlot). The connections stay open.
func (h *Hub) DropSlots(at sim.Time, node slots.Owner, owners *slots.Table) {
	for _, g := range h.groups {
		if g.anyNode {
			continue
		}
		var dropped slots.Set
		for row := range g.nodes[node].rows.All {
			if owners[row] != node {
				dropped.Add(row)
			}
		}
		if dropped.Len() == 0 {
			continue
		}
		g.nodes[node].rows = *g.nodes[node].rows.Without(&dropped)
		for subscriber := range g.pool {
			h.resubscribeAfter(at, 0, g, subscriber, g.unsubscribe(node, subscriber, &dropped))
		}
	}
}

// disconnect closes a subscriber's connection to node. The subscriber notices at the given
// time, which may be sim.Never.
func (h *Hub) disconnect(noticed sim.Time, node slots.Owner, g *group, subscriber int) {
	h.close(node, g, subscriber)
	h.resubscribeAfter(noticed, 0, g, subscriber, g.unsubscribe(node, subscriber, &g.nodes[node].rows))
}

// resubscribeAfter schedules an attempt to subscribe to the given rows. The attempt comes
// after the given time plus the group's delay, or plus minDelay if that is longer.
func (h *Hub) resubscribeAfter(at sim.Time, minDelay time.Duration, g *group, subscriber int, rows []slots.Slot) {
	if len(rows) == 0 || at == sim.Never {
		return
	}
	at = max(at, h.env.Sched.Now()).Add(max(minDelay, g.ResubscribeDelay.At(h.draw())))
	i := sort.Search(len(h.retries), func(i int) bool { return h.retries[i].at > at })
	h.retries = slices.Insert(h.retries, i, retry{at, g, subscriber, rows})
	h.setAlarm()
}

func (h *Hub) setAlarm() {
	next := h.nextPing
	if len(h.retries) > 0 {
		next = min(next, h.retries[0].at)
	}
	h.env.Sched.SetAlarm(h.id, next)
}

// Wake runs the subscribers' timers. It implements [sim.Actor].
func (h *Hub) Wake(now sim.Time) {
	if now >= h.nextPing {
		h.nextPing = now.Add(pingPeriod)
		for _, g := range h.groups {
			for node := range g.nodes {
				h.ping(now, slots.Owner(node), g)
			}
		}
	}
	for len(h.retries) > 0 && h.retries[0].at <= now {
		r := h.retries[0]
		h.retries = h.retries[1:]
		h.resubscribeAfter(now, minRetryDelay, r.group, r.subscriber, h.resubscribe(&r))
	}
	h.setAlarm()
}

// answers reports whether a subscriber can exchange messages with node.
func (h *Hub) answers(node slots.Owner, subscriber int) bool {
	return node != slots.None && h.env.Cluster.Awake(node) &&
		h.env.Net.Reachable(sim.ActorID(node), subscriber%h.env.Processes)
}

// resubscribe makes one attempt to subscribe, and returns the rows for which it failed.
// The subscriber starts from a random node that answers. For a channel that is tied to its
// slot, it asks that node for the owner, which must agree that it is the owner.
func (h *Hub) resubscribe(r *retry) (failed []slots.Slot) {
	g, cluster, asked := r.group, h.env.Cluster, slots.None
	for i, first := 0, sim.Below(h.draw(), h.env.InitialNodes); i < h.env.Nodes && asked == slots.None; i++ {
		if node := slots.Owner((first + i) % h.env.Nodes); h.answers(node, r.subscriber) {
			asked = node
		}
	}
	if asked == slots.None {
		return r.rows
	}
	connected := slots.None // the node of the previous row
	return slices.DeleteFunc(r.rows, func(row slots.Slot) bool {
		node := asked
		if !g.anyNode {
			node = cluster.Owner(asked, row)
			if !h.answers(node, r.subscriber) || cluster.Owner(node, row) != node {
				return false
			}
		}
		if node != connected && !g.isConnected(r.subscriber, node) {
			h.servers[node].accepts++
		}
		connected = node
		g.subscribe(row, r.subscriber, node)
		return true
	})
}

// ping disconnects the subscribers that have not heard from node within their timeout.
func (h *Hub) ping(now sim.Time, node slots.Owner, g *group) {
	n := &g.nodes[node]
	if g.SubscriberTimeout == 0 || h.env.Cluster.Awake(node) && h.env.Net.Healthy() || n.rows.Len() == 0 {
		n.silentSince = nil
		return
	}
	if n.silentSince == nil {
		n.silentSince = slices.Repeat([]sim.Time{sim.Never}, g.pool)
	}
	for subscriber, since := range n.silentSince {
		switch {
		case h.answers(node, subscriber):
			n.silentSince[subscriber] = sim.Never
		case since == sim.Never:
			n.silentSince[subscriber] = now
		case now.Sub(since) >= g.SubscriberTimeout:
			n.silentSince[subscriber] = sim.Never
			h.disconnect(now, node, g, subscriber)
		}
	}
}
