package node

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// IOThreads is a way to share input and output among threads. In each of them one thread executes all commands.
type IOThreads uint8

// The designs.
const (
	// OneThread does everything.
	OneThread IOThreads = iota
	// FanOut is that of Redis 6 and 7 (networking.c: handleClientsWithPendingReadsUsingThreads,
	// handleClientsWithPendingWritesUsingThreads): the main thread puts the connections of a
	// cycle on as many lists as there are threads, does the first itself and waits until the
	// others are done. So it does for writing, and for reading before that, if there is enough
	// to do.
	FanOut
	// HandOver is that of Redis 8 and Valkey 8 (iothread.c, io_threads.c): each connection
	// belongs to a thread, which reads and parses while the main thread executes what
	// others have read, and writes what it gets back.
	HandOver
)

// Input is how many threads a process has for input and output, the main one included, and what they do.
type Input struct {
	Design  IOThreads
	Threads int // 1: the main thread alone
	DoReads bool
	// Prefetch is how many commands' keys are fetched to the caches of the processor
	// together (prefetch-batch-max-size); 0: none is fetched before it is needed.
	Prefetch int
}

// shares reports whether the main thread shares the work for so many connections (stopThreadedIOIfNeeded).
func (i *Input) shares(connections int) bool {
	return i.Design == FanOut && i.Threads > 1 && connections >= 2*i.Threads
}

// ioThreads are the threads of the design HandOver: an actor that requests reach before the main thread does, and
// replies after it.
type ioThreads struct {
	node    *Node
	id      sim.ActorID
	threads []ioThread
}

// An ioThread is one of them.
type ioThread struct {
	free    sim.Time // when it has done what it has to
	began   sim.Time // when it began with the last job
	conn    uint64   // whose it was
	writing bool
}

// StartIOThreads starts the node's I/O threads and sends requests through them. All nodes and the client are
// registered before.
func (n *Node) StartIOThreads() {
	if n.Input.Design == HandOver {
		n.io = &ioThreads{node: n, threads: make([]ioThread, n.Input.Threads-1)}
		n.io.id = n.Sched.Register(n.io)
		n.Net.RouteVia(n.id, n.io.id)
	}
}

// Wake reads requests and writes replies.
func (t *ioThreads) Wake(now sim.Time) {
	for {
		ref, m, due := t.node.Sched.Take(t.id)
		switch {
		case m == nil:
			return
		case m.Kind == wire.Reply:
			t.write(now, ref, m)
		case !t.node.Up():
			t.node.Sched.Post(now, t.node.id, ref)
		default:
			t.read(now, due, ref, m)
		}
	}
}

// threadOf returns the thread that a connection belongs to (assignClientToIOThread; the client's number modulo the
// threads).
func (t *ioThreads) threadOf(m *wire.Message) (*ioThread, uint64) {
	conn := uint64(m.Conn)
	if conn == 0 {
		conn = uint64(m.ID)
	}
	conn = sim.Mix(conn<<16 | uint64(m.Process))
	return &t.threads[conn%uint64(len(t.threads))], conn
}

// read reads and parses a request, together with the one before if that had not begun when this one arrived.
func (t *ioThreads) read(now, due sim.Time, ref sim.Ref, m *wire.Message) {
	l, conn := t.threadOf(m)
	cost := t.node.Costs.Parse
	if l.writing || l.conn != conn || due > l.began {
		cost += t.node.Costs.Read
		l.began = max(now, l.free)
	}
	t.work(l, conn, now, cost, false)
	m.Arrived = due
	t.node.Sched.Post(l.free, t.node.id, ref)
}

// write writes a reply, together with those of the same cycle on its connection.
func (t *ioThreads) write(now sim.Time, ref sim.Ref, m *wire.Message) {
	n := t.node
	if !n.Up() || m.Sent < n.process.born {
		n.reset(now, ref, m)
		return
	}
	bytes := m.ReplyBytes()
	if m.Conn != 0 {
		bytes = m.Bytes()
	}
	l, conn := t.threadOf(m)
	cost := time.Duration(bytes * n.Costs.WriteByte / 1000)
	if !l.writing || l.conn != conn || now > l.began {
		cost += n.Costs.Write
		l.began = max(now, l.free)
	}
	t.work(l, conn, now, cost, true)
	arrived := m.Arrived
	m.Wait = l.free.Sub(arrived) - m.Work
	n.usage.RecordWrite(l.free, bytes, l.free.Sub(arrived))
	n.Net.ToClient(l.free, n.id, ref, m, bytes)
}

// work keeps a thread busy for a connection.
func (t *ioThreads) work(l *ioThread, conn uint64, from sim.Time, cost time.Duration, writing bool) {
	begin := max(from, l.free)
	l.free, l.conn, l.writing = begin.Add(cost), conn, writing
	t.node.usage.AddIOThreadBusy(begin, l.free)
}

// hold keeps the threads from working until an instant.
func (t *ioThreads) hold(until sim.Time) {
	if t != nil {
		t.node.Sched.Hold(t.id, until)
	}
}

// readUsingThreads reads from the cycle's connections with all threads, if there are enough connections
// (handleClientsWithPendingReadsUsingThreads). Each thread parses the first command of each; none is executed
// before all are done. So it takes as long as the longest list.
func (nw *networking) readUsingThreads(at sim.Time) sim.Time {
	if !nw.Input.DoReads {
		return at
	}
	clients := 0
	for i := range nw.ready {
		if m := nw.ready[i].m; m == nil || m.Kind == wire.Request {
			clients++
		}
	}
	nw.cycle.parsed = nw.Input.shares(clients)
	if !nw.cycle.parsed {
		return at
	}
	longest := (clients + nw.Input.Threads - 1) / nw.Input.Threads
	return at.Add(time.Duration(clients)*nw.Costs.ShareOut + time.Duration(longest)*(nw.Costs.Read+nw.Costs.Parse))
}

// reading returns what a read costs the main thread when the connection's turn has come.
func (nw *networking) reading() time.Duration {
	switch {
	case nw.io != nil:
		return nw.Costs.HandOver
	case nw.cycle.parsed:
		return 0
	}
	return nw.Costs.Read
}

// saved returns what of a command's cost is not the main thread's: parsing, and the wait for memory that
// prefetching has ended before.
func (nw *networking) saved(m *wire.Message) (d time.Duration) {
	switch {
	case nw.io != nil:
		d = nw.Costs.Parse
	case nw.cycle.parsed && (m.Conn == 0 || len(nw.replies) == nw.budget.first+1):
		d = nw.Costs.Parse
	}
	if batch := min(nw.Input.Prefetch, len(nw.ready)); batch > 1 && m.Command.Keyed() && nw.Costs.Memory > 0 {
		wait := nw.Costs.Memory * time.Duration(nw.distant(m))
		d += wait - wait/time.Duration(batch)
	}
	return d
}

// cachedKeys is how many keys with their values the processor's caches hold.
const cachedKeys = 1 << 12

// distant returns how many keys of a command are not in the processor's caches, and brings them there. For others there
// is no wait for memory that could be saved: a key that everybody asks for is always near.
func (nw *networking) distant(m *wire.Message) (n int) {
	if nw.cached == nil {
		nw.cached = make([]wire.Key, cachedKeys)
	}
	for _, k := range nw.keysOf(m) {
		if place := &nw.cached[sim.Mix(uint64(k.Key))%cachedKeys]; *place != k.Key+1 {
			*place = k.Key + 1
			n++
		}
	}
	return n
}

// writeUsingThreads writes the replies of the cycle with all threads (handleClientsWithPendingWritesUsingThreads),
// each of which has every n-th connection. None begins before all lists are complete. The main thread writes the
// replication stream.
func (s *server) writeUsingThreads(at sim.Time, streamAfter int) sim.Time {
	for i := range s.ready {
		if s.ready[i].answered() {
			at = at.Add(s.Costs.ShareOut)
		}
	}
	free := make([]sim.Time, s.Input.Threads)
	for k := range free {
		free[k] = at
	}
	k := 0
	for i := len(s.ready) - 1; i >= 0; i-- {
		if i == streamAfter {
			free[0] = s.feedReplicas(free[0])
		}
		e := &s.ready[i]
		answered := e.answered()
		free[k] = s.writeToClient(free[k], e)
		if answered {
			k = (k + 1) % len(free)
		}
	}
	for _, f := range free {
		at = max(at, f)
	}
	return at
}
