package pubsub

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/outbuf"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A server is the state of one node's subscriber connections.
type server struct {
	buffers *outbuf.Buffers
	open    int // connections that have carried a message
	accepts int // new connections that the node has yet to accept
}

// retransmitPeriod is how often a node tries to write across a network partition. It is
// TCP's minimum retransmission timeout.
const retransmitPeriod = 200 * time.Millisecond

// Deliver copies p into the output buffers of node's subscribers (pubsubPublishMessage),
// and returns the CPU time that this takes.
func (h *Hub) Deliver(at sim.Time, node slots.Owner, p *wire.Publication) time.Duration {
	s, receivers := &h.servers[node], 0
	for _, g := range h.groups {
		if !g.covers(p) {
			continue
		}
		g.eachReceiver(node, p, func(subscriber int) {
			c := h.connect(node, g, subscriber)
			c.queue.push(p.Start, p.Bytes, p.Slot)
			c.accepted++
			receivers++
			h.Stats.Buffered++
			s.buffers.Add(at, &c.Buffer, p.Bytes)
		})
	}
	p.Undelivered -= int32(receivers)
	work := h.env.Costs.FanOut(receivers, s.open)
	if p.Command == wire.PUBLISH {
		work += time.Duration(h.patterns) * h.env.Costs.PatternMatch
	}
	s.buffers.Usage.RecordFanOut(at, at.Add(work), p.Command, p.Slot)
	return work
}

// connect returns the connection of a subscriber to node, creating it if necessary.
func (h *Hub) connect(node slots.Owner, g *group, subscriber int) *conn {
	n := &g.nodes[node]
	if n.conns == nil {
		n.conns = make([]*conn, g.pool)
	}
	if n.conns[subscriber] == nil {
		c := &conn{hub: h, node: node, group: g, subscriber: subscriber,
			socket: socket{slow: subscriber < g.SlowSubscribers, rate: g.SlowRate}}
		c.Buffer = outbuf.NewBuffer(c, &h.class, uint64(subscriber))
		n.conns[subscriber] = c
		h.servers[node].open++
	}
	return n.conns[subscriber]
}

// Close disconnects the subscriber, which notices once it has read what is in its socket.
func (c *conn) Close(at sim.Time) {
	h := c.hub
	h.Stats.Overflows++
	if h.Stats.Overflows == 1 {
		h.Stats.FirstOverflow = Overflow{at, c.node, c.accepted, h.class.Hard > 0 && c.Bytes() >= h.class.Hard}
	}
	h.disconnect(max(at, c.socket.lastRead), c.node, c.group, c.subscriber)
}

// close discards a subscriber's connection to node, if it has one.
func (h *Hub) close(node slots.Owner, g *group, subscriber int) {
	conns, s := g.nodes[node].conns, &h.servers[node]
	if conns == nil || conns[subscriber] == nil {
		return
	}
	c := conns[subscriber]
	conns[subscriber] = nil
	s.open--
	s.buffers.Discard(&c.Buffer)
	h.Stats.Buffered -= c.queue.messages
}

// TakeAccepts returns the number of connections that subscribers have opened to node since
// the last call.
func (h *Hub) TakeAccepts(node slots.Owner) (n int) {
	n, h.servers[node].accepts = h.servers[node].accepts, 0
	return n
}

// Prepare limits a write to the room in the subscriber's socket.
func (c *conn) Prepare(at sim.Time, bytes int64) (int64, time.Duration) {
	env := &c.hub.env
	if !env.Net.Reachable(sim.ActorID(c.node), c.subscriber%env.Processes) {
		c.WritableAt = at.Add(retransmitPeriod)
		return 0, 0
	}
	bytes = min(bytes, c.socket.room(at))
	return bytes, env.Costs.SubscriberWrite(bytes, c.hub.servers[c.node].open)
}

// Send moves bytes from the output buffer to the subscriber's socket.
func (c *conn) Send(at sim.Time, bytes int64, work time.Duration) {
	h := c.hub
	usage := h.servers[c.node].buffers.Usage
	h.writes++
	arrival := h.env.Net.Push(at, sim.ActorID(c.node), c.subscriber%h.env.Processes, h.writes, bytes)
	usage.RecordWrite(at, bytes, 0)
	for left, from := bytes, at.Add(-work); left > 0; {
		part := c.queue.take(left)
		left -= part.bytes
		to := at.Add(-work * time.Duration(left) / time.Duration(bytes)) // Messages share the work by size.
		usage.RecordFanOut(from, to, c.group.Command, part.slot)
		from = to
		h.recordDelivery(c.socket.add(arrival, part.bytes), &part)
	}
	c.WritableAt = max(c.WritableAt, c.socket.writableAt)
}

// recordDelivery counts the messages of a chunk that its subscriber reads at the given time.
func (h *Hub) recordDelivery(readAt sim.Time, part *chunk) {
	stats, n := &h.Stats, int64(part.messages)
	stats.Buffered -= n
	stats.Written += n
	switch {
	case readAt < h.env.Meter.From:
		return
	case readAt < h.env.Meter.To:
		stats.Delivered += n
	default:
		stats.Unread += n
	}
	for ; n > 0 && readAt != sim.Never; n-- {
		stats.Latency.Record(readAt.Sub(part.start))
	}
}
