package client

import (
	"hotslot/sim"
	"hotslot/sim/wire"
)

// A lookup is a slot map query that a stateless client sends before an
// operation's first command and before each retry. The client uses the original primaries
// as its seed nodes and tries them in turn.
type lookup struct {
	serial   uint16 // matches Message.Hops of the query in flight; 0 if there is none
	failures uint8  // seed nodes that have failed to answer
}

// Values of Message.Part in a lookup query.
const (
	lookupForPart = 1 << 15   // combined with the index of the part being retried
	lookupForCall = 1<<16 - 1 // the call has not sent any command yet
)

// lookup returns the lookup identified by tag, the Message.Part of its query.
func (k call) lookup(tag uint16) *lookup {
	if tag == lookupForCall {
		return &k.batch().lookup
	}
	return &k.parts()[tag&^lookupForPart].lookup
}

// awaitsLookup reports whether k is still waiting for the reply to query m.
func (k call) awaitsLookup(m *wire.Message) bool { return k.live && k.lookup(m.Part).serial == m.Hops }

// sendLookup turns m into a slot map query and sends it to the next seed node.
func (c *Client) sendLookup(now sim.Time, k call, tag uint16, ref sim.Ref, m *wire.Message) {
	l := k.lookup(tag)
	k.batch().lookups++
	l.serial = k.batch().lookups
	*m = wire.Message{ID: k.op.ID, Command: c.refresher.command, Process: k.op.process, Next: ref,
		Handle: k.id, Part: tag, Hops: l.serial}
	draw := c.refresher.lookupDraw(k.op.process, uint64(k.op.ID)<<8^uint64(l.serial-uint16(l.failures)))
	seeds := c.shape.Primaries
	c.startTimeout(now, k)
	node := sim.ActorID((sim.Below(draw, seeds) + int(l.failures)) % seeds)
	c.refresher.queryAt(now, node, c.cfg.seedAddress(c.net, node), ref)
}

// handleLookupReply sends the commands that were waiting for a slot map.
func (c *Client) handleLookupReply(now sim.Time, ref sim.Ref, m *wire.Message) {
	k, tag := c.calls.get(m.Handle), m.Part
	if !k.awaitsLookup(m) {
		c.sched.Free(ref)
		c.calls.unref(k)
		return
	}
	if m.Status != wire.OK {
		c.tryNextSeed(now, k, tag, m.Status, ref, m)
		return
	}
	k.batch().slotMap = c.refresher.slotMapFrom(m.From)
	c.Processors.run(now, k.op.process, c.cfg.CPUPerSlotMap)
	*k.lookup(tag) = lookup{}
	if c.cfg.Timeout == 0 {
		k.timeoutAt = sim.Never
	}
	if tag != lookupForCall {
		c.resend(now, k, tag&^lookupForPart, ref, m)
		return
	}
	c.sched.Free(ref)
	c.calls.unref(k)
	c.sendCall(now, k)
}

// tryNextSeed repeats a failed lookup on the next seed node. If none is left, the call
// fails with the given error.
func (c *Client) tryNextSeed(now sim.Time, k call, tag uint16, err wire.Status, ref sim.Ref, m *wire.Message) {
	l := k.lookup(tag)
	l.failures++
	if int(l.failures) < min(c.shape.Primaries, 255) {
		c.sendLookup(now, k, tag, ref, m)
		return
	}
	c.sched.Free(ref)
	c.calls.unref(k)
	c.abort(now, k, err)
}

// retryLookups moves k's lookups in flight to their next seed nodes after a
// timeout, and reports whether there were any.
func (c *Client) retryLookups(now sim.Time, k call) (found bool) {
	retry := func(tag uint16) {
		if k.live && k.lookup(tag).serial != 0 {
			found = true
			ref, m := c.newMessage(k)
			c.tryNextSeed(now, k, tag, wire.Timeout, ref, m)
		}
	}
	retry(lookupForCall)
	for i := range k.parts() {
		retry(lookupForPart | uint16(i))
	}
	return found
}
