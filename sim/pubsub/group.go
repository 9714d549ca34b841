package pubsub

import (
	"slices"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A group holds the subscribers of one topic and records which node serves each of their
// subscriptions.
//
// Subscriptions that always move together form a row. If channels are tied to the owner
// of their slot, each slot is a row. Otherwise a subscriber keeps all of its channels on
// one node, and there is only row 0.
type group struct {
	Topic
	pool    int  // number of subscribers
	anyNode bool // a subscriber can use any node, because messages cross the cluster bus

	homes [][]slots.Owner // by row and subscriber; slots.None while the subscriber is not subscribed
	nodes []groupNode     // by node
}

// A groupNode is the part of a group that concerns one node.
type groupNode struct {
	rows        slots.Set  // rows that may have a subscription on the node
	conns       []*conn    // by subscriber; created by the first message
	silentSince []sim.Time // by subscriber: when the node stopped answering; nil if it answers everyone
}

// newGroup subscribes to all channels of t. Subscribers that can use any node are spread
// evenly over the initial nodes, replicas included.
func newGroup(t Topic, env *Env) *group {
	g := &group{Topic: t, pool: t.Pool(env.Processes), anyNode: env.Broadcast && t.Command == wire.PUBLISH,
		nodes: make([]groupNode, env.Nodes)}
	if g.anyNode {
		g.homes = [][]slots.Owner{make([]slots.Owner, g.pool)}
		for subscriber := range g.pool {
			g.subscribe(0, subscriber, slots.Owner(subscriber%env.InitialNodes))
		}
		return g
	}
	g.homes = make([][]slots.Owner, slots.Count)
	for _, slot := range t.Slots {
		if g.homes[slot] == nil {
			g.homes[slot] = slices.Repeat([]slots.Owner{env.Owners[slot]}, g.pool)
			g.nodes[env.Owners[slot]].rows.Add(slot)
		}
	}
	return g
}

func (g *group) subscribe(row slots.Slot, subscriber int, node slots.Owner) {
	g.homes[row][subscriber] = node
	g.nodes[node].rows.Add(row)
}

// isConnected reports whether subscriber has a subscription, and thus a connection, on node.
func (g *group) isConnected(subscriber int, node slots.Owner) bool {
	for row := range g.nodes[node].rows.All {
		if g.homes[row][subscriber] == node {
			return true
		}
	}
	return false
}

// eachReceiver calls f for each subscriber that node sends p to. Channels are assigned to
// subscribers in round-robin order, so each subscriber has about the same number of
// channels.
func (g *group) eachReceiver(node slots.Owner, p *wire.Publication, f func(subscriber int)) {
	row := p.Slot
	if g.anyNode {
		row = 0
	}
	if !g.nodes[node].rows.Has(row) {
		return
	}
	homes := g.homes[row]
	subscriber := int(uint64(g.Channels.Index(p.Channel)) * uint64(g.Subscribers) % uint64(g.pool))
	for range g.Subscribers {
		if homes[subscriber] == node {
			f(subscriber)
		}
		subscriber++
		if subscriber == g.pool {
			subscriber = 0
		}
	}
}

// unsubscribe removes a subscriber's subscriptions in the given rows from node, and
// returns the rows in which it had any.
func (g *group) unsubscribe(node slots.Owner, subscriber int, rows *slots.Set) (lost []slots.Slot) {
	for row := range rows.All {
		if home := &g.homes[row][subscriber]; *home == node {
			*home = slots.None
			lost = append(lost, row)
		}
	}
	return lost
}
