package network

import (
	"maps"
	"slices"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// A queued reply has not left its host.
type queued struct {
	depart, arrive sim.Time
	gone           bool // its host has crashed since
}

// ExpectCrashes tells that hosts may vanish. A reply then reaches its client only after it has left the card, which
// takes an event more.
func (n *Network) ExpectCrashes() { n.queued = map[sim.Ref]queued{} }

// queues reports whether it keeps a reply that has been given to a card until that has sent it.
func (n *Network) queues(depart, arrive sim.Time, ref sim.Ref, m *wire.Message) bool {
	card := n.nics[m.From]
	if n.queued == nil || card.picos == 0 || m.Command >= wire.ClusterSlots || m.Verdict == wire.Connection {
		return false
	}
	n.become()
	n.queued[ref] = queued{depart: depart, arrive: arrive}
	n.sched.Post(max(card.out, n.sched.Now()), n.id, ref)
	return true
}

// leaves reports whether a message is a queued reply whose turn has come. If its host has crashed meanwhile, the client
// fares as with a request that lay in a socket.
func (n *Network) leaves(now sim.Time, ref sim.Ref, m *wire.Message) bool {
	q, is := n.queued[ref]
	if !is {
		return false
	}
	delete(n.queued, ref)
	if !q.gone {
		n.reach(q.depart, q.arrive, ref, m)
		return true
	}
	node := m.From
	m.Kind, m.From, m.Wait, m.Work = wire.Request, n.client, 0, 0
	m.Flags |= wire.Taken
	n.Bounce(now, node, ref, m)
	return true
}

// crash empties the card of a host that has vanished.
func (n *Network) crash(node sim.ActorID) {
	if n.queued == nil {
		return
	}
	for _, ref := range slices.Sorted(maps.Keys(n.queued)) {
		if m := n.sched.At(ref); m.From == node && !n.queued[ref].gone {
			n.queued[ref] = queued{gone: true}
			n.Unread(m) // now, while it is known which writes the node had
		}
	}
	card, now := n.nics[node], n.sched.Now()
	card.busyOut -= card.measured.overlap(max(now, card.since), card.out)
	card.out = min(card.out, now)
}
