package client

import (
	"slices"

	"hotslot/sim"
	"hotslot/sim/metrics"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A call is the client's record of an operation that is more than one command, or that has a timeout.
type call struct {
	generator *generator
	op        wire.Op
	n         uint64 // which of its load
	process   int
	live      bool // it has not ended
	start     sim.Time

	keys      []wire.KeyRef // of all parts, one after another
	parts     []part
	pipelines []pipeline
	sent      int // parts sent so far
	open      int // of them, those that have no answer; one that comes too late is none
	waiting   int // messages of it that are under way: the record stays until all are back

	last     sim.Time // when the last answer came
	blame    metrics.Blame
	commands uint32
	trips    uint32
	verdict  wire.Verdict // the first that is not OK, …
	failed   sim.Time     // … and when it came
	copy     uint32       // of a read that is kept: the number of the copy, …
	absent   bool         // … that there was none to keep, …
	asked    sim.Time     // … and when the command left that has read it
	deadline sim.Time     // of the commands that are under way
	end      sim.Time     // of the operation, whatever becomes of it

	second bool          // this is the second pass: EXPIRE
	wrote  int           // keys that the first has written
	before metrics.Blame // of it
	trips1 uint32        // and how many round trips it took

	slotMap   slotMap // of a stateless client
	inquiry1  inquiry // before the first command
	inquiries uint16
}

// A part is one command of a call.
type part struct {
	first, last uint16 // its keys
	node        sim.ActorID
	pipeline    uint16
	mixed       bool   // its keys do not share a slot
	replica     bool   // its node is asked as a replica
	waits       bool   // for its node, which is disconnected
	sent        bool   // it is on its way, and has not been given up
	hops        uint16 // of the message that counts: redirections and attempts before it
	tries       uint16 // of them, attempts
	inquiry     inquiry
	start       sim.Time // when it was due
	sentFirst   sim.Time // when it left first
}

// A pipeline is the commands that share a connection while they are under way.
type pipeline struct {
	node     sim.ActorID
	conn     uint32
	waiting  int      // commands that have not been answered in time
	last     sim.Time // when the last answer comes of those that are known
	late     int      // of those that wait, those that have been answered too late
	replaced bool     // the connection was closed, and another took its place
	broken   bool     // the node has closed it
}

// calls is a slab of calls. Number 0 stays empty: it is no call.
type calls struct{ sim.Slab[call] }

// Keys returns the keys of a command that has several.
func (c *Client) Keys(m *wire.Message) []wire.KeyRef {
	k := &c.calls.All[m.Call]
	p := &k.parts[m.Part]
	return k.keys[p.first:p.last]
}

// late reports whether the client has given up on a reply, or will have by the time it arrives.
func (s *calls) late(at sim.Time, m *wire.Message) bool {
	k := &s.All[m.Call]
	return !k.live || at > k.until() || m.Hops != k.parts[m.Part].hops
}

// forget frees the record of a call that has ended and of which no message is under way.
func (s *calls) forget(number uint32) {
	if k := &s.All[number]; !k.live && k.waiting == 0 {
		s.Free(number)
	}
}

// stuck returns how many calls have not ended though nothing is under way that could end them.
func (s *calls) stuck(now sim.Time) (n int) {
	for i := range s.All {
		k := &s.All[i]
		limited := k.until() != sim.Never && k.until() >= now
		if k.live && k.waiting == 0 && !limited {
			n++
		}
	}
	return n
}

// each calls f with each call that has not ended.
func (s *calls) each(f func(*call)) {
	for i := range s.All {
		if k := &s.All[i]; k.live {
			f(k)
		}
	}
}

// beginCall starts an operation that is kept track of.
func (c *Client) beginCall(now sim.Time, g *generator, op *wire.Op, n uint64, process int) {
	number := c.calls.New()
	k := &c.calls.All[number]
	keys, parts, pipelines := k.keys[:0], k.parts[:0], k.pipelines[:0]
	*k = call{} // a literal with values would be put together elsewhere and copied
	k.keys, k.parts, k.pipelines = keys, parts, pipelines
	k.generator, k.op, k.n, k.process, k.live = g, *op, n, process, true
	k.start, k.last, k.deadline, k.end = now, now, sim.Never, sim.Never
	if c.Deadline > 0 {
		k.end = now.Add(c.Deadline)
		c.await(&c.ends, deadline{at: k.end, call: number})
	}
	if op.Keys == 1 {
		k.keys = append(k.keys, wire.KeyRef{Key: op.Key, Slot: op.Slot})
	} else {
		k.keys = c.keysOf(g, op, n, k.keys)
	}
	if c.Stateless {
		ref, m := c.sched.New()
		k.waiting++
		c.inquirer.inquire(now, number, beforeParts, ref, m)
		return
	}
	c.sendCall(now, number)
}

// sendCall splits an operation and sends its first command, or all.
func (c *Client) sendCall(now sim.Time, number uint32) {
	k := &c.calls.All[number]
	k.split()
	parts := k.parts[k.sent:] // continue the numbering in a second pass, so that its commands have draws of their own
	for i := range parts {
		c.address(k, &parts[i])
	}
	if k.sequential() {
		c.sendPart(now, number)
		return
	}
	if k.generator.Batch.Split == SplitNode {
		slices.SortStableFunc(parts, func(a, b part) int { return int(a.node) - int(b.node) })
	}
	for k.sent < len(k.parts) {
		c.sendPart(now, number)
	}
}

// split cuts the keys of a call into commands.
func (k *call) split() {
	b := &k.generator.Batch
	chunk := b.Chunk
	if len(k.keys) == 1 || b.Split == SplitNone && k.op.Command.Multi() {
		k.addPart(0, len(k.keys))
		return
	}
	if !k.op.Command.Multi() {
		chunk = 1
	}
	if b.ChunkFirst && chunk > 0 {
		for first := 0; first < len(k.keys); first += chunk {
			k.group(first, min(first+chunk, len(k.keys)), 0)
		}
		return
	}
	k.group(0, len(k.keys), chunk)
}

// sortBySlot sorts up to 65,536 keys by slot, and keeps the order within each. Slot, place and key are one number,
// since numbers sort several times faster than with a function.
func (c *Client) sortBySlot(keys []wire.KeyRef) {
	c.sorted = c.sorted[:0]
	for i, k := range keys {
		c.sorted = append(c.sorted, uint64(k.Slot)<<48|uint64(i)<<32|uint64(k.Key))
	}
	slices.Sort(c.sorted)
	for i, n := range c.sorted {
		keys[i] = wire.KeyRef{Key: wire.Key(n), Slot: slots.Slot(n >> 48)}
	}
}

// group makes a part of each slot's keys, of at most chunk keys each unless that is 0.
func (k *call) group(first, end, chunk int) {
	k.generator.client.sortBySlot(k.keys[first:end])
	for first < end {
		last := first + 1
		for last < end && k.keys[last].Slot == k.keys[first].Slot && last-first != chunk {
			last++
		}
		k.addPart(first, last)
		first = last
	}
}

func (k *call) addPart(first, last int) {
	p := part{first: uint16(first), last: uint16(last)}
	for _, key := range k.keys[first:last] {
		p.mixed = p.mixed || key.Slot != k.keys[first].Slot
	}
	k.parts = append(k.parts, p)
}

// address says where a command of a call goes, by what is believed now.
func (c *Client) address(k *call, p *part) {
	b := &c.processes[k.process].slotMap
	if c.Stateless {
		b = &k.slotMap
	}
	p.node, p.replica = c.router.target(k.process, b, &k.op, k.keys[p.first].Slot, p.tries)
	if c.WhenDisconnected == Detour && (p.tries > 0 || c.links.of(uint16(k.process), p.node).down) {
		p.node, p.replica = c.links.detour(k, p), false
	}
}

// sendPart sends the next part of a call and, if a pipeline goes to each node, all that follow for the same node.
func (c *Client) sendPart(now sim.Time, number uint32) {
	k := &c.calls.All[number]
	node := k.parts[k.sent].node
	k.pipelines = append(k.pipelines, pipeline{node: node})
	head := c.writePart(now, number)
	tail := head
	for k.generator.Batch.Split == SplitNode && k.sent < len(k.parts) && k.parts[k.sent].node == node {
		ref := c.writePart(now, number)
		c.sched.At(tail).Next = ref
		tail = ref
	}
	c.send(now, node, head, c.sched.At(head))
}

// writePart writes the next command of a call.
func (c *Client) writePart(now sim.Time, number uint32) sim.Ref {
	k := &c.calls.All[number]
	p := &k.parts[k.sent]
	p.start = k.start
	if k.second || k.sequential() && k.sent > 0 {
		p.start = now
	}
	ref, m := c.sched.New()
	c.fill(number, uint16(k.sent), ref, m)
	p.pipeline = uint16(len(k.pipelines) - 1)
	k.pipelines[p.pipeline].waiting++
	k.sent++
	k.open++
	k.waiting++
	return ref
}

// fill writes a command of a call on its message.
func (c *Client) fill(number uint32, part uint16, ref sim.Ref, m *wire.Message) {
	k := &c.calls.All[number]
	p := &k.parts[part]
	*m = wire.Message{}
	k.generator.request(p.start, &k.op, k.process, ref, m)
	m.First, m.Call, m.Part, m.Hops = p.sentFirst, number, part, p.hops
	m.Key, m.Slot, m.Keys = k.keys[p.first].Key, k.keys[p.first].Slot, p.last-p.first
	if p.mixed {
		m.Flags |= wire.Mixed
	}
	if p.replica {
		m.Flags |= wire.Readonly
	}
	if k.op.Command.Writes() {
		m.Acks = k.generator.Acks
	}
	if c.relay != nil {
		c.passOn(sim.Ref(k.n), m)
	}
	if c.LocalCache != nil {
		c.LocalCache.mark(m)
	}
}

// sentPart notes that a command of a call leaves on a connection.
func (c *Client) sentPart(now sim.Time, m *wire.Message) {
	k := &c.calls.All[m.Call]
	p := &k.parts[m.Part]
	p.sent, p.sentFirst = true, m.First
	k.pipelines[p.pipeline].conn = m.Conn
	if c.Timeout > 0 {
		c.limit(now, m.Call)
	}
}

// sequential reports whether the parts are sent one after another.
func (k *call) sequential() bool {
	return k.generator.Batch.Split == SplitSlotSequential && k.op.Command.Multi()
}

// answer adds a command's answer to its call, and ends the call with the last.
func (c *Client) answer(at sim.Time, m *wire.Message) {
	k := &c.calls.All[m.Call]
	k.open--
	k.waiting--
	k.parts[m.Part].sent = false
	if m.Flags&wire.Copied != 0 {
		k.copy, k.absent, k.asked = m.Copy, m.Flags&wire.Nil != 0, m.Sent
	}
	k.generator.countAcks(at, m)
	k.keepFirstError(at, m.Verdict)
	c.countExpiry(k, m)
	e := &c.end
	cost(at, m, e)
	if c.balancer != nil {
		c.balancer.Passed(m, e)
	}
	k.commands += e.Commands
	if k.sequential() {
		k.blame.Add(&e.Blame)
		k.trips += e.RoundTrips
		k.last = at
		if k.sent < len(k.parts) && k.verdict == wire.OK {
			c.sendPart(at, m.Call)
			return
		}
	} else if at >= k.last {
		k.blame, k.trips, k.last = k.before, k.trips1+e.RoundTrips, at
		k.blame.Add(&e.Blame)
	}
	if k.open == 0 && !c.secondPass(at, m.Call) {
		c.endCall(m.Call)
	}
}

// keepFirstError keeps the error that arrives first. Replies are not computed in that order.
func (k *call) keepFirstError(at sim.Time, v wire.Verdict) {
	if v != wire.OK && (k.verdict == wire.OK || at < k.failed) {
		k.verdict, k.failed = v, at
	}
}

// twice reports whether a call has a second pass before it.
func (k *call) twice() bool {
	return k.generator.Batch.ThenExpire && !k.second && k.op.Command.Writes()
}

// countExpiry counts keys that a call has written and that are to get an expiry yet, and those that have not got it.
func (c *Client) countExpiry(k *call, m *wire.Message) {
	switch {
	case k.twice() && m.Verdict == wire.OK:
		k.wrote += int(m.Keys)
	case k.second && m.Verdict != wire.OK:
		c.unexpired++
	}
}

// secondPass begins the second pass of a call, if it has one and its process is still there. It reports whether it has.
func (c *Client) secondPass(at sim.Time, number uint32) bool {
	k := &c.calls.All[number]
	if !k.twice() {
		return false
	}
	if crashed := k.start < c.processes[k.process].crashed; crashed || k.verdict != wire.OK {
		c.unexpired += k.wrote
		if crashed && k.verdict == wire.OK {
			k.verdict = wire.Connection
		}
		return false
	}
	k.second, k.before, k.trips1 = true, k.blame, k.trips
	k.op.Command, k.op.ValueBytes = wire.EXPIRE, 0
	c.sendCall(at, number)
	return true
}

// Unexpired returns how many keys were written and then not given an expiry.
func (c *Client) Unexpired() int { return c.unexpired }

// endCall records the end of a call.
func (c *Client) endCall(number uint32) {
	k := &c.calls.All[number]
	k.live = false
	e := &c.end
	e.Start, e.At, e.Blame, e.Kind, e.Verdict = k.start, k.last, k.blame, k.op.Kind, k.verdict
	e.Commands, e.RoundTrips = k.commands+uint32(k.inquiries), k.trips+uint32(k.inquiries)
	g, last, n := k.generator, k.last, k.n
	if c.relay != nil {
		c.relay.Answered(sim.Ref(n), &c.end, k.copy, k.absent)
	}
	if c.LocalCache != nil && c.LocalCache.keeps(&k.op) {
		goesOn := c.LocalCache.answered(last, &cacheFill{generator: g, end: c.end, op: k.op, process: k.process,
			copy:   k.copy,
			absent: k.absent, sent: k.asked})
		if goesOn {
			c.calls.forget(number)
			return
		}
	}
	c.calls.forget(number)
	g.End(&c.end)
	g.ended(last, n)
}
