package network

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// This file opens and resets connections between nodes, both bus links and replication
// links. FlagReplicaLink marks a message about a replication link.

// A linkState is the TCP state of a connection between two nodes.
type linkState uint8

const (
	closed   linkState = iota
	synSent            // the SYN has not been answered yet
	accepted           // the peer's kernel has accepted, but the initiator does not know yet
	open
)

const (
	// synRTO is the timeout of the first SYN. It doubles with each retransmission.
	synRTO = time.Second

	// maxSyns is the number of SYNs sent before connect fails: tcp_syn_retries plus one.
	maxSyns = 7
)

// The steps of a MsgSyn, stored in its Part field.
const (
	synWaiting   = iota // waiting for the retransmission timer
	synInTransit        // traveling to the peer
)

func ownerOf(node sim.ActorID) slots.Owner { return slots.Owner(node) }

// onBus reports whether connection event m concerns a bus link.
func onBus(m *wire.Message) bool { return m.Flags&wire.FlagReplicaLink == 0 }

// synTime returns when the next SYN is due, given that m.Hops SYNs have gone unanswered.
func synTime(m *wire.Message) sim.Time { return m.FirstSent.Add(synRTO<<m.Hops - synRTO) }

// connect sends the first SYN of a connection.
func (n *Network) connect(depart sim.Time, syn wire.Message) {
	n.register()
	ref, m := n.sched.New()
	*m = syn
	m.Kind, m.FirstSent = wire.MsgSyn, depart
	n.sendSyn(depart, ref, m)
}

// sendSyn sends a SYN, or schedules its retransmission if the peer is unreachable.
func (n *Network) sendSyn(now sim.Time, ref sim.Ref, m *wire.Message) {
	if n.faults.blocks(host(m.From), host(m.To), onBus(m)) {
		n.retrySyn(now, ref, m)
		return
	}
	m.Part = synInTransit
	n.sched.Post(n.controlArrival(now, m, forward), n.id, ref)
}

// retrySyn schedules the retransmission of an unanswered SYN.
func (n *Network) retrySyn(now sim.Time, ref sim.Ref, m *wire.Message) {
	m.Part = synWaiting
	m.Hops++
	n.sched.Post(max(synTime(m), now), n.id, ref)
}

// controlArrival returns the arrival time of a TCP control segment, such as a SYN or RST.
// The forward direction is from m.From to m.To.
func (n *Network) controlArrival(depart sim.Time, m *wire.Message, dir direction) sim.Time {
	from, to := host(m.From), host(m.To)
	if dir == backward {
		from, to = to, from
	}
	latency := n.oneWay(m, dir, from, to)
	if onBus(m) {
		latency += n.faults.delay(from, to, true)
	}
	return depart.Add(latency)
}

// handshake handles a SYN that has reached the peer or whose timer has expired.
func (n *Network) handshake(now sim.Time, ref sim.Ref, m *wire.Message) {
	switch {
	case !n.linkInState(m, synSent):
		n.sched.Free(ref)
	case m.Part == synWaiting && m.Hops >= maxSyns:
		m.Kind = wire.MsgRefused
		n.sched.Post(now, m.From, ref)
	case m.Part == synWaiting:
		n.sendSyn(now, ref, m)
	case n.faults.blocks(host(m.To), host(m.From), onBus(m)): // the SYN-ACK is lost
		n.retrySyn(now, ref, m)
	case n.Addresses.IsOld(sim.ActorID(m.To), wire.Address(m.Arg)):
		n.retrySyn(now, ref, m)
	case n.processDown[m.To]:
		m.Kind = wire.MsgRefused
		n.sched.Post(n.controlArrival(now, m, backward), m.From, ref)
	default:
		n.acceptSyn(now, ref, m)
	}
}

// acceptSyn completes a handshake. The kernel does this even while the process is busy.
func (n *Network) acceptSyn(now sim.Time, ref sim.Ref, m *wire.Message) {
	n.setLinkState(m, accepted)
	acceptRef, accept := n.sched.New()
	*accept = *m
	accept.Kind = wire.MsgAccept
	n.sched.Post(now, sim.ActorID(m.To), acceptRef)
	m.Kind = wire.MsgOpened
	n.sched.Post(n.controlArrival(now, m, backward), m.From, ref)
}

// linkInState reports whether the link that handshake message m belongs to is in the
// given state and has not been replaced by a newer one.
func (n *Network) linkInState(m *wire.Message, state linkState) bool {
	if onBus(m) {
		l := n.Bus.link(m.From, sim.ActorID(m.To))
		return uint32(l.generation) == m.Conn && l.state == state
	}
	l := &n.Replicas.links[m.From]
	return l.generation == m.Conn && l.state == state
}

// setLinkState sets the state of the link that handshake message m belongs to.
func (n *Network) setLinkState(m *wire.Message, state linkState) {
	if onBus(m) {
		n.Bus.link(m.From, sim.ActorID(m.To)).state = state
	} else {
		n.Replicas.links[m.From].state = state
	}
}

// Established must be called when a node reads a MsgOpened. It marks the link as
// open and sends the packets that were waiting for it. It returns false if the link has
// since been closed or replaced.
func (n *Network) Established(at sim.Time, m *wire.Message) bool {
	if !n.linkInState(m, accepted) {
		return false
	}
	n.setLinkState(m, open)
	if onBus(m) {
		q := n.Bus.takeQueue(m.From, sim.ActorID(m.To))
		q.Each(n.sched, func(ref sim.Ref) { n.SendBus(at, ref, n.sched.At(ref)) })
	}
	return true
}

// ConnectFailed must be called when a node reads a MsgRefused. It closes the link,
// and returns false if the link had already been closed or replaced.
func (n *Network) ConnectFailed(m *wire.Message) bool {
	if !n.linkInState(m, synSent) {
		return false
	}
	if onBus(m) {
		n.CloseBusLink(m.From, sim.ActorID(m.To))
	} else {
		n.setLinkState(m, closed)
	}
	return true
}

// Reset rejects a bus packet, replication message or MsgAccept that a node has
// received, by sending a TCP reset to its sender. It does nothing if the link is already
// closed, or if m is a packet on a bus link that the rejecting node itself opened.
func (n *Network) Reset(at sim.Time, m *wire.Message) {
	from, to := sim.ActorID(m.To), m.From
	if (m.Kind == wire.MsgBus || m.Kind == wire.MsgAccept) && onBus(m) {
		if m.Flags&wire.FlagInboundLink == 0 && n.Bus.Carries(m) {
			n.sendReset(at, from, to, m.Conn, 0, wire.ConnectionReset)
		}
	} else if n.Replicas.Carries(m) {
		n.sendReset(at, from, to, m.Conn, wire.FlagReplicaLink, wire.ConnectionReset)
	}
}

// sendReset sends a MsgClosed to the other end of a link, if that end is running and
// reachable. The flags are FlagReplicaLink for a replication link and 0 for a bus link.
func (n *Network) sendReset(
	at sim.Time, from, to sim.ActorID, generation uint32, flags wire.Flags, reason wire.Reason,
) {
	if n.processDown[to] || n.faults.blocks(host(from), host(to), flags&wire.FlagReplicaLink == 0) {
		return
	}
	ref, m := n.sched.New()
	*m = wire.Message{Kind: wire.MsgClosed, ID: wire.NewOpID(wire.NodeWorkload, uint64(from)<<16|uint64(to)),
		From: from, To: ownerOf(to), Conn: generation, Flags: flags, Part: uint16(reason)}
	if onBus(m) {
		n.sched.Post(n.controlArrival(at, m, forward), to, ref)
	} else {
		n.transmitReplication(at, ref, m) // the reset must not overtake data already written
	}
}
