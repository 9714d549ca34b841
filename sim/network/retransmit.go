package network

import (
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// TCP's retransmission timeout (RTO) starts at minRTO and doubles after each failure.
const (
	minRTO = 200 * time.Millisecond // TCP_RTO_MIN in Linux
	maxRTO = 120 * time.Second      // TCP_RTO_MAX in Linux

	// maxRetransmits is tcp_retries2. With these timeouts, a connection fails after defaultRetransmitLimit.
	maxRetransmits         = 15
	defaultRetransmitLimit = 924600 * time.Millisecond
)

// SetUserTimeout sets TCP_USER_TIMEOUT on the connections of the client processes. With 0, tcp_retries2 applies.
func (n *Network) SetUserTimeout(d time.Duration) { n.endpoints.userTimeout = d }

// RetransmitLimit returns how long request m may stay unacknowledged before its connection fails. Linux counts a user
// timeout from the first retransmission (retransmits_timed_out in tcp_timer.c).
func (n *Network) RetransmitLimit(m *wire.Message) time.Duration {
	if n.endpoints.userTimeout > 0 && n.Hosts.fromClient(m) {
		return minRTO + n.endpoints.userTimeout
	}
	return defaultRetransmitLimit
}

// failureTime returns when the sender of m gives up on a connection that makes no progress after the given time.
// It returns sim.Never unless m is an unacknowledged request.
func (n *Network) failureTime(since sim.Time, m *wire.Message) sim.Time {
	if m.Kind != wire.MsgRequest || m.Flags&wire.FlagAckedByHost != 0 {
		return sim.Never
	}
	return since.Add(n.RetransmitLimit(m))
}

// A route is the path of a message.
type route struct {
	from, to host
	dir      direction
	bus      bool    // the message is a cluster bus packet
	conn     connKey // 0 if the message has a dedicated connection
}

// routeOf returns the hosts and connection that m travels through. For a request,
// the caller must first set m.To to the receiving node.
func (n *Network) routeOf(m *wire.Message) route {
	r := route{from: host(m.From), to: host(m.To)}
	switch m.Kind {
	case wire.MsgRequest:
		r.from = n.Hosts.requester(m)
		if m.Conn != 0 {
			r.conn = newConnKey(clientConn, r.to, m.Conn, forward)
		}
	case wire.MsgReply:
		r.to, r.dir = n.Hosts.requester(m), backward
		if m.Conn != 0 {
			r.conn = newConnKey(clientConn, r.from, m.Conn, backward)
		}
	case wire.MsgBus:
		r.bus = true
		r.conn = newConnKey(busConn, r.from, uint32(r.to), busDirection(m))
	default:
		r.conn = newConnKey(replicaConn, r.from, uint32(r.to), forward)
	}
	return r
}

// A backoff is the retransmission timer of a connection. All messages on the connection
// wait for it, in order.
type backoff struct {
	expires  sim.Time
	failsAt  sim.Time      // when the connection fails, with all of its messages
	rto      time.Duration // current retransmission timeout
	attempt  int           // number of consecutive failed transmissions
	messages int           // number of messages waiting
}

// A loneBackoff is the part of a backoff that a message on a dedicated connection needs.
type loneBackoff struct {
	failsAt sim.Time
	attempt int
}

// A backoffTable holds the running retransmission timers, by node. Once a fault has occurred, every message needs a
// lookup. With a map for each node, the thousands of connections to a failed one do not slow that down for the others.
type backoffTable []map[connKey]backoff

func newBackoffTable(nodes int) backoffTable {
	t := make(backoffTable, nodes)
	for node := range t {
		t[node] = map[connKey]backoff{}
	}
	return t
}

func (t backoffTable) isEmpty() bool {
	return !slices.ContainsFunc(t, func(timers map[connKey]backoff) bool { return len(timers) > 0 })
}

// intercept schedules m for retransmission and returns true if a fault stops it or if its
// connection is already retransmitting.
func (n *Network) intercept(depart sim.Time, ref sim.Ref, m *wire.Message) bool {
	r := n.routeOf(m)
	b, retransmitting := n.backoffs[r.conn.node()][r.conn]
	if !retransmitting {
		if !n.faults.drops(r, m, 0) {
			return false
		}
		if r.conn == 0 {
			n.attempts[ref] = loneBackoff{failsAt: n.failureTime(depart, m), attempt: 1}
			n.sched.Post(depart.Add(minRTO), n.id, ref)
			return true
		}
		b = backoff{expires: depart.Add(minRTO), failsAt: sim.Never, rto: minRTO, attempt: 1}
	}
	b.failsAt = min(b.failsAt, n.failureTime(depart, m))
	b.messages++
	n.backoffs[r.conn.node()][r.conn] = b
	n.sched.Post(max(b.expires, depart), n.id, ref)
	return true
}

// Bounce hands a message back to the network after it has reached a crashed host.
// The sender got no acknowledgment, so it retransmits the message.
func (n *Network) Bounce(now sim.Time, node sim.ActorID, ref sim.Ref, m *wire.Message) {
	m.To = ownerOf(node)
	if !n.intercept(now, ref, m) {
		n.resend(now, ref, m)
	}
}

// retransmit handles a message whose retransmission timer has expired.
func (n *Network) retransmit(now sim.Time, ref sim.Ref, m *wire.Message) {
	r := n.routeOf(m)
	if n.Addresses.isOrphaned(r, m) {
		n.retransmitOrphan(now, r, ref, m)
		return
	}
	if r.conn == 0 {
		n.retransmitAlone(now, r, ref, m)
		return
	}
	b := n.backoffs[r.conn.node()][r.conn]
	switch {
	case n.connClosed(m):
		n.leaveBackoff(r.conn, b)
		n.drop(ref, m)
	case b.expires > now: // an earlier message has just failed and restarted the timer
		n.sched.Post(b.expires, n.id, ref)
	case now >= b.failsAt:
		n.leaveBackoff(r.conn, b)
		n.timeOut(now, ref, m)
	case !n.faults.drops(r, m, b.attempt):
		b.failsAt = n.failureTime(now, m)
		b.rto, b.attempt = minRTO/2, 0 // a success resets the RTO; the next failure doubles it
		n.leaveBackoff(r.conn, b)
		n.resend(now, ref, m)
	default:
		b.rto = min(2*b.rto, maxRTO)
		b.expires = min(now.Add(b.rto), b.failsAt)
		b.attempt++
		n.backoffs[r.conn.node()][r.conn] = b
		n.sched.Post(b.expires, n.id, ref)
	}
}

// leaveBackoff decrements the number of messages waiting on timer b and stores b
// as the timer for conn.
func (n *Network) leaveBackoff(conn connKey, b backoff) {
	b.messages--
	if b.messages == 0 {
		delete(n.backoffs[conn.node()], conn)
	} else {
		n.backoffs[conn.node()][conn] = b
	}
}

// retransmitAlone is like retransmit, for a message on a dedicated connection.
func (n *Network) retransmitAlone(now sim.Time, r route, ref sim.Ref, m *wire.Message) {
	b := n.attempts[ref]
	delete(n.attempts, ref)
	switch {
	case n.connClosed(m):
		n.drop(ref, m)
	case now >= b.failsAt:
		n.timeOut(now, ref, m)
	case !n.faults.drops(r, m, b.attempt):
		n.resend(now, ref, m)
	default:
		rto := min(minRTO<<min(b.attempt, maxRetransmits), maxRTO)
		b.attempt++
		n.attempts[ref] = b
		n.sched.Post(min(now.Add(rto), b.failsAt), n.id, ref)
	}
}

// timeOut fails a request with ETIMEDOUT, as the client's kernel would.
func (n *Network) timeOut(now sim.Time, ref sim.Ref, m *wire.Message) {
	failRequest(m, sim.ActorID(m.To))
	n.transmitReply(now, ref, m, 0)
}

// connClosed reports whether the connection that carries m has been closed.
func (n *Network) connClosed(m *wire.Message) bool {
	switch m.Kind {
	case wire.MsgRequest, wire.MsgReply:
		return n.canTimeOut(m) && n.endpoints.timeouts.Abandoned(m)
	case wire.MsgBus:
		return !n.Bus.Carries(m)
	}
	return !n.Replicas.Carries(m)
}

// resend transmits a message that can now get through.
func (n *Network) resend(now sim.Time, ref sim.Ref, m *wire.Message) {
	switch m.Kind {
	case wire.MsgRequest:
		m.Next = ref
		m.Flags &^= wire.FlagAckedByHost | wire.FlagUnreplicated
		n.transmitRequest(now, sim.ActorID(m.To), ref, m)
	case wire.MsgReply:
		m.Next = ref
		n.transmitReply(now, ref, m, m.Bytes())
	case wire.MsgBus:
		n.transmitBus(now, ref, m)
	default:
		n.transmitReplication(now, ref, m)
	}
}
