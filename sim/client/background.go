package client

import (
	"hotslot/sim"
	"hotslot/sim/metrics"
	"hotslot/sim/wire"
)

// backgroundLoad takes the place of a load in the identity of commands that no operation of a
// generator stands for by itself.
const backgroundLoad = 61

// Background are commands that processes send beside operations: what they have loaded they
// write to the cluster, and a lock they take and give back.
type background struct {
	*Client
	generator *generator
	sent      uint64 // deliveries
}

// start makes the load that these commands belong to.
func (c *background) start(cl *Client, span metrics.Span) {
	c.Client = cl
	c.generator = &generator{Demand: Demand{Name: "background", Number: backgroundLoad},
		Recorder: metrics.NewRecorder(span), client: cl}
	cl.enlist(c.generator)
}

// Background returns what is recorded of the commands that no load brings; nothing if there are none.
func (lc *LocalCache) Background() []*metrics.Recorder {
	if lc == nil {
		return nil
	}
	return []*metrics.Recorder{lc.background.generator.Recorder}
}

// numberBits is how many bits of a background command's identity say for which cache fill it is or, if the bit above
// them is set, which delivery.
const numberBits = 20

// delivers reports whether a command brings writes that have waited.
func delivers(id wire.OpID) bool { return id>>numberBits&1 == 1 }

// write writes a command for the key of a cache fill. Its identity follows from that of the operation, so that other
// fills move none of its draws; a delivery has no operation.
func (c *background) write(now sim.Time, x *cacheFill, command wire.Command) (sim.Ref, *wire.Message) {
	ref, m := c.sched.New()
	ordinal := sim.Mix(uint64(x.op.ID) ^ uint64(x.end.Commands)<<wire.IDBits)
	if x.generator == nil {
		c.sent++
		ordinal = c.sent
	}
	ordinal &= 1<<(wire.LoadBits-numberBits-1) - 1
	*m = wire.Message{ID: wire.NewOpID(backgroundLoad, ordinal<<(numberBits+1)), Start: now, Command: command,
		Process: uint16(x.process), Next: ref, Key: x.op.Key, Slot: x.op.Slot, Keys: 1}
	return ref, m
}

// send sends a command to the node of its slot.
func (c *background) send(now sim.Time, ref sim.Ref, m *wire.Message) {
	c.generator.Begin(now)
	op := wire.Op{ID: m.ID, Command: m.Command}
	node, replica := c.router.target(int(m.Process), &c.processes[m.Process].slotMap, &op, m.Slot, 0)
	if replica {
		m.Flags |= wire.Readonly
	}
	c.Client.send(now, node, ref, m)
}

// send sends a command for a cache fill that waits for the answer: GET, or SET for the lock of its key.
func (lc *LocalCache) send(now sim.Time, number uint32, command wire.Command) {
	x := &lc.cacheFills.All[number]
	x.end.Commands++
	x.end.RoundTrips++
	ref, m := lc.background.write(now, x, command)
	m.ID |= wire.OpID(number)
	m.Flags |= wire.Copied
	if command == wire.SET {
		m.Flags |= wire.NX | wire.Refill
		m.Offset = uint64(lc.origin.Lock)
	}
	x.awaits = m.ID
	lc.background.send(now, ref, m)
}

// fillAnswered takes the answer to a command that a cache fill waits for. One that finds nothing tries to get the lock.
// With it, it loads the value if that is not there by then; without it, it asks again after a while.
func (lc *LocalCache) fillAnswered(now sim.Time, m *wire.Message) {
	if delivers(m.ID) {
		lc.delivered(m, m.Verdict == wire.OK)
		return
	}
	number := uint32(m.ID) & (1<<numberBits - 1)
	copy := uint32(0)
	if m.Command == wire.GET && m.Verdict == wire.OK {
		copy = uint32(m.Offset)
	}
	x := &lc.cacheFills.All[number]
	found := m.Flags&wire.Nil == 0
	if !x.used || x.awaits != m.ID {
		lc.forget(copy)
		return
	}
	switch {
	case m.Verdict != wire.OK:
		gone := lc.cacheFills.remove(number)
		lc.complete(now, &gone, m.Verdict)
	case m.Command == wire.GET && found:
		there := lc.cacheFills.remove(number)
		there.copy, there.absent, there.sent = copy, false, m.Sent
		lc.unlock(now, &there)
		lc.complete(now, &there, wire.OK)
	case m.Command == wire.GET && x.locked: // still nothing
		lc.forget(copy)
		lc.fetch(now, number)
	case m.Command == wire.GET:
		lc.forget(copy)
		lc.send(now, number, wire.SET)
	case found: // the lock was free
		x.locked, x.polls = true, false
		if lc.origin.Recheck {
			lc.send(now, number, wire.GET)
		} else {
			lc.fetch(now, number)
		}
	default:
		x.polls = true
		lc.post(now.Add(lc.origin.Poll), number)
	}
}
