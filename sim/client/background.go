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

// deliveryBit is set in the identity of a background command that brings writes which have waited.
const deliveryBit = 1 << (wire.LoadBits - 1)

// backgroundID returns the identity of a background command. It follows from what the command is for, so that other
// commands move none of its draws.
func backgroundID(of uint64) wire.OpID {
	return wire.NewOpID(backgroundLoad, sim.Mix(of)&(deliveryBit-1))
}

// awaited is what is known of commands that have no answer yet, by their identities. It is looked up, never walked.
type awaited[T any] map[wire.OpID]T

// add notes a command and returns its identity: another one if a command that is under way has the same.
func (a awaited[T]) add(id wire.OpID, x T) wire.OpID {
	for {
		if _, taken := a[id]; !taken {
			a[id] = x
			return id
		}
		id = id&^(deliveryBit-1) | (id+1)&(deliveryBit-1)
	}
}

// take forgets a command. It returns what was known of it, if anything.
func (a awaited[T]) take(id wire.OpID) (x T, known bool) {
	x, known = a[id]
	delete(a, id)
	return x, known
}

// write writes a command for the key of a cache fill.
func (c *background) write(now sim.Time, x *cacheFill, command wire.Command) (sim.Ref, *wire.Message) {
	ref, m := c.sched.New()
	*m = wire.Message{ID: backgroundID(uint64(x.op.ID) ^ uint64(x.end.Commands)<<wire.IDBits), Start: now,
		Command: command, Process: uint16(x.process), Next: ref, Key: x.op.Key, Slot: x.op.Slot, Keys: 1}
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
	ref, m := lc.writeAwaited(now, number, command)
	lc.background.send(now, ref, m)
}

// writeAwaited writes such a command, and notes which cache fill waits for it.
func (lc *LocalCache) writeAwaited(now sim.Time, number uint32, command wire.Command) (sim.Ref, *wire.Message) {
	x := &lc.cacheFills.All[number]
	x.end.Commands++
	x.end.RoundTrips++
	ref, m := lc.background.write(now, x, command)
	m.ID = lc.cacheFills.asking.add(m.ID, number)
	m.Flags |= wire.Copied
	if command == wire.SET {
		m.Flags |= wire.NX | wire.Refill
		m.TTL = lc.origin.Lock
	}
	x.awaits = m.ID
	return ref, m
}

// fillAnswered takes the answer to a command that a cache fill waits for. One that finds nothing tries to get the lock.
// With it, it loads the value if that is not there by then; without it, it asks again after a while.
func (lc *LocalCache) fillAnswered(now sim.Time, m *wire.Message) {
	if m.ID&deliveryBit != 0 {
		lc.delivered(m, m.Verdict == wire.OK)
		return
	}
	number, known := lc.cacheFills.asking.take(m.ID)
	copy := uint32(0)
	if m.Command == wire.GET && m.Verdict == wire.OK {
		copy = m.Copy
	}
	if !known {
		lc.forget(copy)
		return
	}
	x, found := &lc.cacheFills.All[number], m.Flags&wire.Nil == 0
	x.awaits = 0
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
