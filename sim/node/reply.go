package node

import (
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/network"
	"hotslot/sim/outbuf"
	"hotslot/sim/serverstats"
	"hotslot/sim/wire"
)

// replyBufferBytes is the size of a client's static reply buffer
// (PROTO_REPLY_CHUNK_BYTES). Larger replies allocate memory, which can cause evictions.
const replyBufferBytes = 16 << 10

// handleClientsWithPendingWrites writes the output of the cycle to other nodes,
// replicas and clients.
//
// Redis keeps the connections with pending output on a stack
// (putClientInPendingWriteQueue), so the client that was read last is written first.
// The replicas are pushed right after the first client that executed a write.
func (n *Node) handleClientsWithPendingWrites(at sim.Time) sim.Time {
	if len(n.onKeys.replies) > 0 {
		n.conns.ready = n.onKeys.takeReplies(n.conns.ready)
	}
	at = n.outbox.flush(at)
	firstWriter := -1
	if repl := n.repl.state; repl.HasPending() || repl.CatchUp {
		firstWriter = n.conns.firstWriter()
		if repl.CatchUp || firstWriter < 0 {
			repl.CatchUp, firstWriter = false, -1
			at = n.feedReplicas(at)
		}
	}
	if n.db.tracker != nil {
		n.db.tracker.queueInvalidations(at)
	}
	ready, buffers := n.conns.ready, &n.out.buffers
	if n.env.threading.mode != singleThreaded {
		at = n.io.beginWrites(at, ready, buffers.Pending())
	}
	for i := len(ready) - 1; i >= 0; i-- {
		n.conns.prefetch(i - prefetchDistance)
		n.conns.prefetchReply(i - prefetchDistance/2) // This reads the message prefetched earlier.
		if i == firstWriter {
			at = n.feedReplicas(at)
		}
		at = n.out.writeToClient(at, &ready[i])
		if at > n.loop.limit && !n.io.fannedOut() {
			n.loop.halted, n.conns.ready = true, ready[:i]
			return at
		}
	}
	if start := at; len(buffers.Pending()) > 0 {
		at = buffers.FlushPending(at)
		if n.env.PubSub != nil {
			n.proc.usage.RecordBlock(serverstats.FanOut, start, at)
		}
	}
	if n.io.fannedOut() {
		at = n.io.endWrites(at)
	}
	return n.subs.accept(at)
}

// bufferBytes returns the memory in output buffers that counts toward maxmemory.
// Cluster bus links share their queued messages, so only the longest queue counts.
func (n *Node) bufferBytes() int64 {
	return n.out.buffers.Bytes() + n.out.cycleBytes + n.bus.links.longestQueueBytes
}

// OutputBuffers returns the output buffers of the node's clients.
func (n *Node) OutputBuffers() *outbuf.Buffers { return &n.out.buffers }

// A replyWriter writes replies to clients and buffers what does not fit in one write.
type replyWriter struct {
	proc  *process
	conns *connections
	io    *ioThreads

	buffers    outbuf.Buffers // of all clients, including subscribers, monitors and tracking connections
	queues     []*replyQueue  // connections with buffered replies
	cycleBytes int64          // memory allocated for large replies in this cycle
	orphans    []sim.Ref      // replies that would leave after an announced kill
}

func (w *replyWriter) reset() {
	w.buffers.Reset()
	w.queues, w.cycleBytes, w.orphans = nil, 0, nil
}

// writeToClient writes this cycle's replies to c in one write, and buffers the rest
// if they exceed the write limit. If c holds a message that needs no reply,
// writeToClient frees it.
func (w *replyWriter) writeToClient(at sim.Time, c *readyConn) sim.Time {
	env := w.proc.env
	replies := w.conns.replies[c.first:c.last]
	if c.msg != nil {
		if c.msg.Kind != wire.MsgReply {
			env.Sched.Free(c.ref)
			return at
		}
		replies = []sim.Ref{c.ref}
	}
	if len(replies) == 0 {
		return at
	}
	var bytes int64
	for _, ref := range replies {
		bytes += env.Sched.At(ref).ReplyBytes()
	}
	id, formatting := connID(env.Sched.At(replies[0])), time.Duration(len(replies))*w.io.replyCost

	q := w.queueOf(c.conn)
	if q == nil && bytes <= w.buffers.MaxWrite { // The buffer would be empty after one write.
		next, sent, _ := w.io.Write(at, &env.replyClass, id, env.Costs.SocketWrite(bytes)+formatting)
		if sent == sim.Never {
			w.orphans = append(w.orphans, replies...)
			return next
		}
		for _, ref := range replies {
			m := env.Sched.At(ref)
			w.proc.sendReply(sent, ref, m, m.ReplyBytes())
		}
		return next
	}
	if q == nil {
		q = &replyQueue{writer: w, conn: c.conn}
		q.socket = newSocket(w.proc, q, &env.replyClass, id)
		w.queues = append(w.queues, q)
	}
	for _, ref := range replies {
		q.replies.Push(env.Sched, ref)
	}
	q.formatting += formatting
	return w.buffers.AddAndWrite(at, &q.Buffer, bytes)
}

// queueOf returns the buffered replies of a shared connection, or nil if it has none.
func (w *replyWriter) queueOf(conn uint32) *replyQueue {
	for i := 0; conn != 0 && i < len(w.queues); i++ {
		if w.queues[i].conn == conn {
			return w.queues[i]
		}
	}
	return nil
}

func (w *replyWriter) remove(q *replyQueue) {
	i := slices.Index(w.queues, q)
	w.queues = slices.Delete(w.queues, i, i+1)
}

func (w *replyWriter) eachBuffered(f func(sim.Ref)) {
	for _, q := range w.queues {
		q.replies.Each(w.proc.env.Sched, f)
	}
}

// A socket is the sending side of a client that reads as fast as the network delivers.
//
// It approximates TCP flow control. The socket buffers hold two half windows, and the sender
// can start a third once the first has been delivered.
type socket struct {
	outbuf.Buffer
	proc        *process
	formatting  time.Duration // CPU time that the next write spends on building its contents
	filled      int64         // bytes written to the current half window
	lastArrival sim.Time      // when the previous half window is delivered
}

const halfWindow = network.SocketBufferBytes / 2

func newSocket(p *process, conn outbuf.Conn, class *outbuf.Class, id uint64) socket {
	return socket{Buffer: outbuf.NewBuffer(conn, class, id), proc: p}
}

// Prepare implements [outbuf.Conn].
func (s *socket) Prepare(_ sim.Time, bytes int64) (int64, time.Duration) {
	bytes = min(bytes, halfWindow)
	work := s.proc.env.Costs.SocketWrite(bytes) + s.formatting
	s.formatting = 0
	return bytes, work
}

// fill records a write whose last byte is delivered at the given time.
func (s *socket) fill(bytes int64, arrival sim.Time) {
	s.filled += bytes
	if s.filled >= halfWindow {
		s.filled = 0
		s.WritableAt = max(s.WritableAt, s.lastArrival)
		s.lastArrival = arrival
	}
}

// A replyQueue holds the replies that are waiting to be written to one connection. It
// implements [outbuf.Conn].
type replyQueue struct {
	socket
	writer  *replyWriter
	conn    uint32 // 0 for a private connection
	replies wire.Queue
	written int64 // bytes of the first reply that have been written
}

// Send writes the next bytes of the queue to the client. They may complete several replies and
// end in the middle of another.
func (q *replyQueue) Send(at sim.Time, bytes int64, _ time.Duration) {
	p := q.proc
	var arrival sim.Time
	for left := bytes; left > 0; {
		m := p.env.Sched.At(q.replies.First)
		rest := m.ReplyBytes() - q.written
		if rest > left {
			q.written += left
			p.usage.RecordReplyBytes(at, m.Command, left)
			p.usage.RecordWrite(at, left, 0)
			arrival = p.env.Net.SendPartialReply(at, p.id, m, left)
			break
		}
		left, q.written = left-rest, 0
		arrival = p.sendReply(at, q.replies.Pop(p.env.Sched), m, rest)
	}
	q.fill(bytes, arrival)
	if q.replies.Empty() {
		q.writer.remove(q)
	}
}

// Close fails the connection's replies and its unread requests.
func (q *replyQueue) Close(at sim.Time) {
	p := q.proc
	p.usage.RecordDisconnect(at)
	for !q.replies.Empty() {
		ref := q.replies.Pop(p.env.Sched)
		p.resetConnection(at, ref, p.env.Sched.At(ref))
	}
	if q.conn != 0 {
		q.writer.conns.resetQueued(at, q.conn)
	}
	q.writer.remove(q)
}
