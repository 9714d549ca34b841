package node

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/gossip"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// linkWriteMax is how many bytes a cycle writes to a link: beyond it no further message is begun
// (NET_MAX_WRITES_PER_EVENT). Only published messages come to that, on the node's own links.
const linkWriteMax = 64 << 10

// A piece is a packet that leaves at the next poll or, if there is more than a cycle writes, later. Published
// messages that wait are not kept one by one.
type piece struct {
	ref   sim.Ref
	more  uint32 // published messages that follow it on the same link, …
	bytes int64  // … and what they come to
}

// A queue is what waits for a link to another node (clusterLink.send_msg_queue).
type queue struct {
	written int64 // in this cycle
	bytes   int64 // that wait
	last    int   // 1 more than the place of its last piece in packets; 0: none waits
}

// linkBuffers are the packets that leave at the next poll: their write handlers have a barrier.
type linkBuffers struct {
	packets []piece
	// published is what the messages come to that were published since the last poll. What that has left to be
	// sent is in queues, by node; longest is the bytes of the longest.
	published, longest int64
	queues             []queue
}

// clusterSendMessage adds a packet to them.
func (nw *networking) clusterSendMessage(o *gossip.Outgoing) {
	ref, m := nw.Sched.New()
	*m = wire.Message{}
	m.Kind, m.ID, m.Part, m.From, m.Owner = wire.Bus, nw.identity(), busPart, nw.id, o.To
	m.Conn, m.Call, m.Value = uint32(o.Link), o.Packet.Number, int64(nw.Env.Bytes(o.Packet))
	if o.Back {
		m.Flags = wire.Back
	}
	nw.links.packets = append(nw.links.packets, piece{ref: ref})
}

// clusterWriteHandler sends the packets of the cluster bus.
func (nw *networking) clusterWriteHandler(at sim.Time) sim.Time {
	c := &nw.links
	switch {
	case at > nw.process.killAt:
		return at
	case c.crowded():
		return nw.sendSome(at)
	}
	for _, p := range c.packets {
		nw.sendPacket(at, p.ref)
	}
	c.packets, c.published = c.packets[:0], 0
	return at
}

func (nw *networking) sendPacket(at sim.Time, ref sim.Ref) {
	m := nw.Sched.At(ref)
	nw.usage.RecordPackets(at, 1, m.Value)
	nw.Net.SendBus(at, ref, m)
}

// crowded reports whether what is published now waits for a later cycle than the next.
func (c *linkBuffers) crowded() bool { return c.longest > 0 || c.published >= linkWriteMax }

// sendSome sends as much on each link as a cycle writes. What has waited is paid for now.
func (nw *networking) sendSome(at sim.Time) sim.Time {
	c, began, price := &nw.links, at, time.Duration(0)
	if c.longest > 0 {
		price = nw.Costs.BusCopy
	}
	if c.queues == nil {
		c.queues = make([]queue, len(nw.Env.Names))
	}
	clear(c.queues)
	left := c.packets[:0]
	c.longest, c.published = 0, 0
	for _, p := range c.packets {
		m := nw.Sched.At(p.ref)
		if m.Flags&wire.Back != 0 || !nw.Net.Bus.Carries(m) { // on the other's link, or on one that is closed
			nw.sendPacket(at, p.ref)
			continue
		}
		q := &c.queues[m.Owner]
		for ; p.more > 0 && nw.begins(at, q); at = at.Add(price) {
			q.written += nw.sendOneOf(at, &p)
		}
		if p.more == 0 && nw.begins(at, q) {
			if nw.published(m) != gossip.Ping {
				at = at.Add(price)
			}
			q.written += m.Value
			nw.sendPacket(at, p.ref)
			continue
		}
		q.bytes += m.Value + p.bytes
		c.longest = max(c.longest, q.bytes)
		if q.last == 0 || !nw.merge(&left[q.last-1], &p) {
			left = append(left, p)
			q.last = len(left)
		}
	}
	c.packets = left
	nw.usage.AddBusWork(began, at)
	nw.usage.RecordLinkQueue(at, c.longest)
	return at
}

// begins reports whether another message is begun on a link.
func (nw *networking) begins(at sim.Time, q *queue) bool {
	return q.last == 0 && q.written < linkWriteMax && at <= nw.process.killAt
}

// published returns the type of a packet that is a message for subscribers, else Ping.
func (nw *networking) published(m *wire.Message) gossip.Type {
	if t := nw.Env.At(m.Call).Type; t == gossip.Publish || t == gossip.PublishShard {
		return t
	}
	return gossip.Ping
}

// sendOneOf sends one of the messages that follow a piece, and returns its bytes. They say of the node what the
// first one says.
func (nw *networking) sendOneOf(at sim.Time, p *piece) int64 {
	ref, m := nw.Sched.New()
	*m = *nw.Sched.At(p.ref)
	m.ID = nw.identity()
	bytes := p.bytes / int64(p.more)
	m.Value = int64(bytes)
	p.more--
	p.bytes -= bytes
	nw.Env.Share(nw.Env.At(m.Call))
	nw.sendPacket(at, ref)
	return bytes
}

// merge adds a piece to another on its link, if both are published messages of one type.
func (nw *networking) merge(first, p *piece) bool {
	a, b := nw.Sched.At(first.ref), nw.Sched.At(p.ref)
	if t := nw.published(a); a.Conn != b.Conn || t == gossip.Ping || t != nw.published(b) {
		return false
	}
	first.more += 1 + p.more
	first.bytes += int64(b.Value) + p.bytes
	nw.release(b)
	nw.Sched.Free(p.ref)
	return true
}

// publishCommand sends a client's message on the bus. If it has to wait, its copies are paid for when they are written.
func (mb *member) publishCommand(at sim.Time, m *wire.Message) sim.Time {
	c := &mb.links
	if mb.control.state == nil {
		return at
	}
	const channel = 20 // bytes of its name, as of a key's
	out := &mb.Env.Out
	mb.control.state.Publish(at, channel+int(m.Value), m.Command == wire.SPUBLISH, mb.facts(at), out)
	if mb.Rules.LimitsLinkWrites && len(out.Send) > 0 {
		if c.crowded() {
			out.Copies = 0
		}
		c.published += mb.Env.Bytes(out.Send[0].Packet)
	}
	return mb.carryOutGossip(at)
}

// closeFullLinks closes links whose buffer exceeds cluster-link-sendbuf-limit
// (clusterNodeCronFreeLinkOnBufferLimitReached).
func (mb *member) closeFullLinks(at sim.Time) sim.Time {
	for peer := range mb.links.queues {
		if mb.links.queues[peer].bytes > mb.Env.LinkSendbufLimit {
			mb.links.queues[peer].bytes = 0
			mb.control.state.Overrun(at, slots.Owner(peer), mb.facts(at), &mb.Env.Out)
			at = mb.carryOutGossip(at)
		}
	}
	return at
}
