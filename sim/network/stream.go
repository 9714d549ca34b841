package network

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// A replica that has nothing to do but to follow its primary is not woken for each part of the replication stream. The
// parts wait in a list, without a message each, until the replica wakes for something else or somebody looks.

// A Part is what one event loop cycle of a primary writes to a replica.
type Part struct {
	ID     wire.OpID     // of its random numbers
	Depart sim.Time      // when the primary has written it
	Lag    time.Duration // by which it arrives later than a packet would
	Content
}

// Content is what a replica needs to know of a part of the stream.
type Content struct {
	Offset uint64        // of the stream after it
	Work   time.Duration // to apply it
	Bytes  uint32        // its length
}

// A QuietPart is a part that is on its way, or has arrived, and has no message.
type QuietPart struct {
	sim.Delivery
	Content
}

// A QuietStream is such parts for one replica, in the order in which they arrive.
type QuietStream struct {
	sim.Ring[QuietPart]
	From  sim.ActorID // the primary
	Conn  uint32      // the generation of its connection
	until sim.Time    // parts that arrive from then on are messages
}

// Parts wake their replica when they are so many, or so large that their primary may have to wait soon.
const (
	quietParts = 256
	quietBytes = SocketBytes / 16
)

// Stream sends a part of the replication stream from a primary to its replica, where it arrives later by lag than a
// packet would.
func (n *Network) Stream(depart sim.Time, lag time.Duration, from, to sim.ActorID, ref sim.Ref, m *wire.Message) {
	m.Kind, m.From = wire.Replicate, from
	if n.disturbed {
		m.Owner = ownerOf(to)
		if n.hinders(depart, ref, m, n.routeOf(m)) {
			return
		}
	}
	last := &n.conn(to, 0).toNode
	if !last.used || last.depart != depart {
		last.depart, last.latency, last.used = depart, lag+n.draw(m, 0, int(from), int(to)), true
	}
	last.arrive = max(last.arrive, n.travel(depart, int(from), int(to), last.latency, int64(m.Value)))
	q := n.quietFor(to, m)
	if q == nil || last.arrive >= q.until {
		n.sched.Post(last.arrive, to, ref)
		return
	}
	q.Push(QuietPart{n.sched.Reserve(last.arrive), Content{m.Offset, m.Work, m.Value}})
	n.sched.Free(ref)
	if q.Len() == 1 || q.Len() > quietParts {
		n.remind(to)
	}
}

// StreamAll does what Stream does for several parts. They have in common what a message says: From, Owner, Conn, Part.
func (n *Network) StreamAll(common *wire.Message, parts []Part) {
	to := sim.ActorID(common.Owner)
	if q := n.quietFor(to, common); q != nil && n.plain && !n.apart {
		parts = n.streamQuietly(q, &n.conn(to, 0).toNode, common, parts)
		n.remind(to)
	}
	for i := range parts {
		p := &parts[i]
		ref, m := n.sched.New()
		*m = *common
		m.ID, m.Offset, m.Work, m.Value = p.ID, p.Offset, p.Work, p.Bytes
		n.Stream(p.Depart, p.Lag, m.From, to, ref, m)
	}
}

// streamQuietly sends parts as long as they need no message, and returns the rest.
//
//go:noinline
func (n *Network) streamQuietly(q *QuietStream, last *passage, m *wire.Message, parts []Part) []Part {
	q.Grow(len(parts))
	for i := range parts {
		p := &parts[i]
		m.ID = p.ID
		latency := p.Lag + n.latency.At(n.draws.latency.At(m.Draw()))
		arrive := max(last.arrive, p.Depart+sim.Time(latency))
		if arrive >= q.until || p.Depart == last.depart {
			return parts[i:]
		}
		*last = passage{p.Depart, arrive, latency, true}
		quiet := q.Next()
		quiet.Delivery, quiet.Content = n.sched.Reserve(arrive), p.Content
	}
	return nil
}

// quietFor returns the quiet stream of a replica if a part may be added to it; else nil.
func (n *Network) quietFor(replica sim.ActorID, m *wire.Message) *QuietStream {
	q := &n.quiet[replica]
	if q.Len() == 0 {
		q.From, q.Conn = m.From, m.Conn
	}
	if m.Flags != 0 || q.From != m.From || q.Conn != m.Conn || n.replicaConns[replica].unread >= quietBytes {
		return nil
	}
	return q
}

// Quiet returns the parts for a replica that have no message. It may take the first of them, and then calls Ignore.
func (n *Network) Quiet(replica sim.ActorID) *QuietStream { return &n.quiet[replica] }

// Ignore says until when the stream need not wake a replica; 0 if each part does.
func (n *Network) Ignore(replica sim.ActorID, until sim.Time) {
	n.quiet[replica].until = until
	n.remind(replica)
}

// unfoldStream makes messages of the quiet parts that arrive until an instant.
func (n *Network) unfoldStream(replica sim.ActorID, until sim.Time) {
	q := &n.quiet[replica]
	for ; q.Len() > 0 && q.First().Due <= until; q.Drop() {
		ref, m := n.sched.New()
		*m = q.Message(q.First().Content)
		m.Owner = ownerOf(replica)
		n.sched.PostReserved(q.First().Delivery, replica, ref)
	}
}

// Message returns what a message with some content of the stream would say.
func (q *QuietStream) Message(c Content) wire.Message {
	return wire.Message{Kind: wire.Replicate, From: q.From, Conn: q.Conn, Offset: c.Offset, Work: c.Work, Value: c.Bytes}
}

// first returns the place of the first part, nil for none, and when the parts wake their replica.
func (q *QuietStream) first() (*sim.Delivery, sim.Time) {
	switch {
	case q.Len() == 0:
		return nil, sim.Never
	case q.Len() > quietParts:
		return &q.First().Delivery, min(q.until, q.At(q.Head()+quietParts).Due)
	}
	return &q.First().Delivery, q.until
}
