package network

import (
	"hotslot/sim"
	"hotslot/sim/wire"
)

// crashes is what it takes for replies to vanish with their host while they wait for its card.
type crashes struct {
	count  []int              // by node; nil if no host crashes
	queued map[sim.Ref]queued // looked up, never walked
}

// A queued reply has not left its host.
type queued struct {
	depart, arrive sim.Time
	crashes        int // of its host, when it was written
}

// ExpectCrashes tells that hosts may vanish. A reply then reaches its client only after it has left the card, which
// takes an event more.
func (n *Network) ExpectCrashes() {
	n.crashes = crashes{make([]int, n.nodes), map[sim.Ref]queued{}}
}

// queues reports whether it keeps a reply that has been given to a card until that has sent it.
func (n *Network) queues(depart, arrive sim.Time, ref sim.Ref, m *wire.Message) bool {
	card := n.nics[m.From]
	if n.crashes.count == nil || card.picos == 0 || m.Command >= wire.ClusterSlots || m.Verdict == wire.Connection {
		return false
	}
	n.become()
	n.crashes.queued[ref] = queued{depart, arrive, n.crashes.count[m.From]}
	n.sched.Post(max(card.out, n.sched.Now()), n.id, ref)
	return true
}

// leaves reports whether a message is a queued reply whose turn has come. If its host has crashed meanwhile, the client
// fares as with a request that lay in a socket.
func (n *Network) leaves(now sim.Time, ref sim.Ref, m *wire.Message) bool {
	q, is := n.crashes.queued[ref]
	if !is {
		return false
	}
	delete(n.crashes.queued, ref)
	if q.crashes == n.crashes.count[m.From] {
		n.reach(q.depart, q.arrive, ref, m)
		return true
	}
	n.Unread(m)
	node := m.From
	m.Kind, m.From, m.Wait, m.Work = wire.Request, n.client, 0, 0
	m.Flags |= wire.Taken
	n.Bounce(now, node, ref, m)
	return true
}

// crash empties the card of a host that has vanished.
func (n *Network) crash(node sim.ActorID) {
	if n.crashes.count == nil {
		return
	}
	n.crashes.count[node]++
	card, now := n.nics[node], n.sched.Now()
	card.busyOut -= card.measured.overlap(max(now, card.since), card.out)
	card.out = min(card.out, now)
}
