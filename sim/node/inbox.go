package node

import (
	"slices"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// An inbox holds the messages that a node has taken from the scheduler but not yet
// assigned to a connection, in order of arrival.
type inbox struct {
	queue   []sim.Delivery
	buf     []sim.Delivery // empty slice at the start of queue's backing array
	clients int            // number of leading entries in queue that are known to be from clients
}

// take appends the messages for actor id that are due by the given time.
func (b *inbox) take(sched *sim.Scheduler[wire.Message], id sim.ActorID, until sim.Time) {
	old := len(b.queue)
	b.queue = sched.TakeAll(id, until, b.queue)
	// A message that the node posted to itself can be due before those taken earlier.
	if 0 < old && old < len(b.queue) && b.queue[old].Before(b.queue[old-1]) {
		slices.SortFunc(b.queue, sim.Delivery.Compare)
		b.clients = 0
	}
}

// drop removes the first n messages. A saturated node has a long queue, so drop
// compacts it only when the unused prefix is at least as long as the rest.
func (b *inbox) drop(n int) {
	if n == len(b.queue) && cap(b.queue) == cap(b.buf) {
		b.queue, b.clients = b.queue[:0], 0
		return
	}
	if cap(b.queue) > cap(b.buf) {
		b.buf = b.queue[:0]
	}
	b.queue, b.clients = b.queue[n:], max(0, b.clients-n)
	if cap(b.buf)-cap(b.queue) >= len(b.queue) {
		b.queue = append(b.buf, b.queue...)
	}
}

// hasAtLeast reports whether at least n messages have arrived by now. n must be positive.
func (b *inbox) hasAtLeast(n int, now sim.Time) bool {
	return len(b.queue) >= n && b.queue[n-1].Due <= now
}

func (b *inbox) each(f func(sim.Ref)) {
	for _, d := range b.queue {
		f(d.Ref())
	}
}

// An unreadQueue holds the messages from the primary that a replica has not read yet.
// A cycle reads from the primary only once, as from any other client, and not at all
// while loading. A replica that serves many clients can therefore fall behind.
type unreadQueue struct {
	entries []readyConn
	head    int // index of the first unread entry
}

func (q *unreadQueue) all() []readyConn { return q.entries[q.head:] }
func (q *unreadQueue) empty() bool      { return q.head == len(q.entries) }

func (q *unreadQueue) popFront() readyConn {
	q.head++
	return q.entries[q.head-1]
}

func (q *unreadQueue) pushBack(c readyConn) {
	if q.head > len(q.entries)/2 {
		q.entries, q.head = slices.Delete(q.entries, 0, q.head), 0
	}
	q.entries = append(q.entries, c)
}

func (q *unreadQueue) pushFront(c readyConn) {
	if q.head == 0 {
		q.entries = slices.Insert(q.entries, 0, c)
		return
	}
	q.head--
	q.entries[q.head] = c
}
