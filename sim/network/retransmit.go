package network

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// The timer after which a kernel sends again what was not acknowledged: at first, and at most (TCP_RTO_MIN and
// TCP_RTO_MAX of Linux). It is doubled each time.
const (
	rtoFirst = 200 * time.Millisecond
	rtoMax   = 120 * time.Second
)

// rtoTries is how often a kernel sends again (tcp_retries2): after the 925 s that this takes
// at least, the connection is closed.
const rtoTries = 15

// A route is what a message takes, from host to host.
type route struct {
	from, to int
	bus      bool
	leg      uint64 // which of a message's journeys; see wire.Message.Draw
	// connection identifies the connection and its direction; 0 for one that no
	// other message uses.
	connection uint64
}

// The kinds of connections, in the upper bits of way.connection.
const (
	ofClient = iota + 1
	ofBus
	ofStream
)

// A retransmission is a connection on which a message is sent again. All that follow wait behind it.
type retransmission struct {
	next     sim.Time      // when the timer rings
	rto      time.Duration // for how long it was set
	attempt  int           // how often it has been set
	messages int           // how many wait
}

// ofRequest returns the way of a request. It notes the node on the message.
func (n *Network) ofRequest(node sim.ActorID, m *wire.Message) *route {
	m.Owner = ownerOf(node)
	return n.routeOf(m)
}

// ofReply returns the way of a reply.
func (n *Network) ofReply(m *wire.Message) *route { return n.routeOf(m) }

// routeOf returns the way that a message takes.
func (n *Network) routeOf(m *wire.Message) *route {
	w := &n.scratch
	*w = route{from: int(m.From), to: int(m.Owner)}
	switch m.Kind {
	case wire.Request:
		w.from = n.process(m)
		if m.Conn != 0 {
			w.connection = ofClient<<56 | uint64(w.to)<<33 | uint64(m.Conn)<<1
		}
	case wire.Reply:
		w.to, w.leg = n.process(m), 1
		if m.Conn != 0 {
			w.connection = ofClient<<56 | uint64(w.from)<<33 | uint64(m.Conn)<<1 | 1
		}
	case wire.Bus:
		w.bus = true
		w.connection = ofBus<<56 | uint64(w.from*n.nodes+w.to)<<1
		if m.Flags&wire.Back != 0 {
			w.connection |= 1
		}
	default:
		w.connection = ofStream<<56 | uint64(w.from*n.nodes+w.to)
	}
	return w
}

// hinders reports whether something keeps a message from going. It is then sent again later.
func (n *Network) hinders(depart sim.Time, ref sim.Ref, m *wire.Message, w *route) bool {
	j, begun := n.retransmissions[w.connection]
	if !begun {
		if !n.cut(w.from, w.to, w.bus) && !n.lost(w, m, 0) {
			return false
		}
		if w.connection == 0 {
			n.again(depart, ref, m, 1)
			return true
		}
		j = retransmission{next: depart.Add(rtoFirst), rto: rtoFirst, attempt: 1}
	}
	j.messages++
	n.retransmissions[w.connection] = j
	n.sched.Post(max(j.next, depart), n.id, ref)
	return true
}

// again sets the timer of a message that is alone on its connection, for the attempt-th time.
func (n *Network) again(now sim.Time, ref sim.Ref, m *wire.Message, attempt uint32) {
	m.Next = sim.Ref(attempt)
	rto := rtoMax
	if attempt <= 10 {
		rto = min(rtoFirst<<(attempt-1), rtoMax)
	}
	n.sched.Post(now.Add(rto), n.id, ref)
}

// Wake sends again what could not get through, and opens connections.
func (n *Network) Wake(now sim.Time) {
	for {
		ref, m, _ := n.sched.Take(n.id)
		if m == nil {
			return
		}
		if m.Kind == wire.Syn {
			n.handshake(now, ref, m)
			continue
		}
		if !n.leaves(now, ref, m) {
			n.retry(now, ref, m)
		}
	}
}

// retry sends a message again, if its connection is still open.
func (n *Network) retry(now sim.Time, ref sim.Ref, m *wire.Message) {
	w := n.routeOf(m)
	j := n.retransmissions[w.connection]
	useless, hopeless := n.useless(m), false
	switch {
	case useless:
	case w.connection != 0 && j.next > now: // one before it has been sent in vain just now
		n.sched.Post(j.next, n.id, ref)
		return
	case w.connection == 0:
		if n.cut(w.from, w.to, w.bus) || n.lost(w, m, int(m.Next)) {
			if hopeless = endsAfter(m, int(m.Next)); hopeless {
				break
			}
			n.again(now, ref, m, uint32(m.Next)+1)
			return
		}
	case n.cut(w.from, w.to, w.bus) || n.lost(w, m, j.attempt):
		if hopeless = endsAfter(m, j.attempt); hopeless {
			break
		}
		j.rto = min(2*j.rto, rtoMax)
		j.next = now.Add(j.rto)
		j.attempt++
		n.retransmissions[w.connection] = j
		n.sched.Post(j.next, n.id, ref)
		return
	}
	if w.connection != 0 {
		if !useless && !hopeless { // what gets through sets the timer back
			j.rto, j.attempt = rtoFirst/2, 0
		}
		if j.messages--; j.messages == 0 {
			delete(n.retransmissions, w.connection)
		} else {
			n.retransmissions[w.connection] = j
		}
	}
	switch {
	case useless:
		n.drop(ref, m)
	case hopeless:
		n.timedOut(now, ref, m)
	default:
		n.deliver(now, ref, m)
	}
}

// endsAfter reports whether a connection is given up on which a message was sent in vain so often.
func endsAfter(m *wire.Message, attempts int) bool {
	return m.Kind == wire.Request && m.Flags&wire.Taken == 0 && attempts > rtoTries
}

// timedOut tells a client, as its own kernel does, that a connection is gone (ETIMEDOUT).
func (n *Network) timedOut(now sim.Time, ref sim.Ref, m *wire.Message) {
	m.Kind, m.Verdict, m.From, m.Wait, m.Work = wire.Reply, wire.Connection, sim.ActorID(m.Owner), 0, 0
	n.toClient(now, ref, m, 0)
}

// useless reports whether nobody waits for a message any more: its connection is closed.
func (n *Network) useless(m *wire.Message) bool {
	switch m.Kind {
	case wire.Request, wire.Reply:
		return n.timeouts != nil && int(m.Process) < n.processes && n.timeouts.GaveUp(m)
	case wire.Bus:
		return !n.Takes(m)
	}
	return !n.StreamTakes(m)
}

// deliver sends a message that nothing keeps from going any more.
func (n *Network) deliver(now sim.Time, ref sim.Ref, m *wire.Message) {
	switch m.Kind {
	case wire.Request:
		m.Next = ref
		m.Flags &^= wire.Taken | wire.Unreplicated
		n.toNode(now, sim.ActorID(m.Owner), ref, m)
	case wire.Reply:
		m.Next = ref
		n.toClient(now, ref, m, m.Bytes())
	case wire.Bus:
		n.bus(now, ref, m)
	default:
		n.stream(now, ref, m)
	}
}

// drop frees a message that never arrives.
func (n *Network) drop(ref sim.Ref, m *wire.Message) {
	n.Unread(m)
	n.sched.Free(ref)
}

// Bounce takes a message back that has reached a node whose host is not there any
// more: the sender's kernel will send it again.
func (n *Network) Bounce(now sim.Time, node sim.ActorID, ref sim.Ref, m *wire.Message) {
	m.Owner = ownerOf(node)
	if !n.hinders(now, ref, m, n.routeOf(m)) {
		n.deliver(now, ref, m)
	}
}
