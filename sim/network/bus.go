package network

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// BusLinks holds the TCP connections of the cluster bus. As in Redis, each pair of nodes
// has two links, one opened by each node. A link's generation changes each time it is
// reopened, which lets a node ignore packets from an earlier link.
type BusLinks struct {
	// CongestedUntil is the arrival time of the last packet that spent more than 100 ms, the period
	// of clusterCron, in the queues of NICs. It is 0 if there has been none.
	CongestedUntil sim.Time

	nodes  int
	links  []busLink          // indexed by initiator and acceptor; see the index method
	queues map[int]wire.Queue // packets waiting for their link to open, keyed by link
	queued int                // total length of the queues

	// lastArrival holds the arrival time of the latest packet, by link and direction.
	// It is nil as long as packets cannot be reordered.
	lastArrival [][2]sim.Time
}

type busLink struct {
	generation uint8
	state      linkState
}

func newBusLinks(nodes int) BusLinks {
	return BusLinks{nodes: nodes, links: make([]busLink, nodes*nodes), queues: map[int]wire.Queue{}}
}

func (b *BusLinks) index(from, to sim.ActorID) int { return int(from)*b.nodes + int(to) }

// link returns the outbound link from one node to another.
func (b *BusLinks) link(from, to sim.ActorID) *busLink { return &b.links[b.index(from, to)] }

// indexOf returns the index of the link that carries packet m.
func (b *BusLinks) indexOf(m *wire.Message) int {
	if busDirection(m) == backward {
		return b.index(sim.ActorID(m.To), m.From)
	}
	return b.index(m.From, sim.ActorID(m.To))
}

// busDirection returns forward if the sender of packet m opened the link it travels on.
func busDirection(m *wire.Message) direction {
	if m.Flags&wire.FlagInboundLink != 0 {
		return backward
	}
	return forward
}

// Outbound returns the generation of the link from one node to another, and whether the
// link is open.
func (b *BusLinks) Outbound(from, to sim.ActorID) (generation uint8, isOpen bool) {
	l := b.link(from, to)
	return l.generation, l.state == open
}

// Carries reports whether the link that packet m was sent on still exists, that is, its
// initiator has neither closed nor replaced it.
func (b *BusLinks) Carries(m *wire.Message) bool {
	l := b.links[b.indexOf(m)]
	return uint32(l.generation) == m.Conn && l.state != closed
}

// Queued returns the number of packets waiting for their links to open.
func (b *BusLinks) Queued() int { return b.queued }

// takeQueue removes and returns the packets waiting for a link to open.
func (b *BusLinks) takeQueue(from, to sim.ActorID) wire.Queue {
	i := b.index(from, to)
	q := b.queues[i]
	delete(b.queues, i)
	b.queued -= q.Length
	return q
}

// enforceOrder starts tracking arrival times to keep the packets of each link in order.
func (b *BusLinks) enforceOrder() {
	if b.lastArrival == nil {
		b.lastArrival = make([][2]sim.Time, len(b.links))
	}
}

// OpenBusLink starts to open a link from one node to an address of another, replacing any earlier one.
// The id selects the random latencies.
//
// If the handshake succeeds, the initiator receives a MsgOpened and the peer
// receives a MsgAccept. If it fails, the initiator receives a MsgRefused.
func (n *Network) OpenBusLink(
	depart sim.Time, from, to sim.ActorID, address wire.Address, generation uint8, id wire.OpID,
) {
	n.CloseBusLink(from, to)
	n.setBusLink(from, to, busLink{generation, synSent})
	n.connect(depart, wire.Message{From: from, To: ownerOf(to), Arg: uint32(address), Conn: uint32(generation), ID: id})
}

// PreconnectBusLink opens a link without a handshake, for the start of a run.
func (n *Network) PreconnectBusLink(from, to sim.ActorID, generation uint8) {
	n.setBusLink(from, to, busLink{generation, open})
}

func (n *Network) setBusLink(from, to sim.ActorID, l busLink) {
	*n.Bus.link(from, to) = l
	if n.Hosts.canReorder() {
		n.Bus.enforceOrder()
	}
}

// CloseBusLink closes the link from one node to another. Packets waiting for it to open
// are dropped, but packets already in transit still arrive.
func (n *Network) CloseBusLink(from, to sim.ActorID) {
	n.Bus.link(from, to).state = closed
	q := n.Bus.takeQueue(from, to)
	q.Each(n.sched, func(ref sim.Ref) { n.drop(ref, n.sched.At(ref)) })
}

// CloseInbound resets the inbound link from peer to node.
func (n *Network) CloseInbound(at sim.Time, node, peer sim.ActorID) {
	if generation, ok := n.Bus.Outbound(peer, node); ok {
		n.sendReset(at, node, peer, uint32(generation), 0, wire.ConnectionReset)
	}
}

// SendBus sends a cluster bus packet of m.Size bytes from m.From to m.To, on the link
// of generation m.Conn. The packet is dropped if the link is closed, and queued if the
// link is still being opened.
func (n *Network) SendBus(depart sim.Time, ref sim.Ref, m *wire.Message) {
	m.Kind, m.Sent = wire.MsgBus, depart
	switch i := n.Bus.indexOf(m); {
	case !n.Bus.Carries(m):
		n.drop(ref, m)
	case busDirection(m) == forward && n.Bus.links[i].state != open:
		q := n.Bus.queues[i]
		q.Push(n.sched, ref)
		n.Bus.queues[i] = q
		n.Bus.queued++
	case !n.faults.everFaulted || !n.intercept(depart, ref, m):
		n.transmitBus(depart, ref, m)
	}
}

// transmitBus sends a packet that no fault has intercepted.
func (n *Network) transmitBus(depart sim.Time, ref sim.Ref, m *wire.Message) {
	from, to := host(m.From), host(m.To)
	latency := n.Hosts.latency(m, forward, from, to) + n.faults.delay(from, to, true)
	if !m.Command.Publishes() {
		n.Hosts.attribute(depart, from, to, m, m.Size)
	}
	arrive := n.transmit(depart, from, to, latency, m.Size)
	if arrive.Sub(depart)-latency > 100*time.Millisecond {
		n.Bus.CongestedUntil = max(n.Bus.CongestedUntil, arrive)
	}
	if n.Bus.lastArrival != nil {
		last := &n.Bus.lastArrival[n.Bus.indexOf(m)][busDirection(m)]
		arrive = max(arrive, *last)
		*last = arrive
	}
	if n.Watch != nil {
		n.Watch(depart, arrive, sim.ActorID(to), m)
	}
	n.sched.Post(arrive, sim.ActorID(to), ref)
}
