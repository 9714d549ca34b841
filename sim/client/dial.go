package client

import (
	"cmp"
	"time"

	"hotslot/sim"
	"hotslot/sim/metrics"
	"hotslot/sim/wire"
)

// A dial is the opening of a connection of a pool: the kernels shake hands, the process sends
// HELLO, and the connection is there when that is answered. If Pool.ConnectTimeout is 0 there
// are none: connections are there when they are needed.
type dial struct {
	process uint16
	node    sim.ActorID
	serial  uint32    // of the attempt, or of the pause before the next; 0: nothing is being opened
	id      wire.OpID // of the attempt
	failed  uint8     // attempts before it
	needed  bool      // commands are to be sent on the connection, …
	chain   sim.Ref
}

// dials is a slab of them, with what is recorded of all.
type dials struct {
	sim.Slab[dial]
	serials  uint32            // of attempts, and of pauses between them
	attempts map[uint64]uint64 // by process and node; looked up, never walked
	record   *metrics.Recorder // nil if there is no load
	open     int               // connections of pools, with those that are being opened
	openMost int
	draws    sim.Stream
}

// What it is time for, in the Part of a message Dialing.
const (
	dialLate  = iota // the attempt has lasted for too long
	dialPause        // a pause is over
)

// pauseMin is the shortest time between an attempt that has failed and the next.
const pauseMin = time.Millisecond

// Connects returns what is recorded of attempts to open connections, and how many connections
// of pools there were at most.
func (c *Client) Connects() (r *metrics.Recorder, open int) {
	return c.conns.dials.record, c.conns.dials.openMost
}

// grow notes that a pool has, or will have, one connection more.
func (c *connections) grow(p *pool) {
	p.open++
	c.dials.open++
	c.dials.openMost = max(c.dials.openMost, c.dials.open)
}

// shrink notes that a pool has a connection less.
func (c *connections) shrink(p *pool) {
	p.open--
	c.dials.open--
}

// keep opens all connections of all pools at the start.
func (c *connections) keep() {
	for i := range c.pools {
		node := sim.ActorID(i % c.Nodes())
		for range c.Connections {
			c.grow(&c.pools[i])
			if c.net.Clients.Full(node) {
				c.connect(0, uint16(i/c.Nodes()), node, 0, false)
				continue
			}
			c.net.Clients.Add(node)
			c.pools[i].push(spare{0, c.newConn()})
		}
	}
}

// connectTimeout returns how long an attempt to connect may last: by default as long as Linux tries (tcp_syn_retries).
// Where connections are open at once, there are attempts only at nodes that refuse them.
func (c *connections) connectTimeout() time.Duration {
	return cmp.Or(c.Pool.ConnectTimeout, c.Timeout, 127*time.Second)
}

// connect opens a connection that a pool has counted: for a chain of commands or, if none
// needs it, to lie in the pool.
func (c *connections) connect(at sim.Time, process uint16, node sim.ActorID, chain sim.Ref, needed bool) {
	c.attempt(at, c.dials.Add(dial{process: process, node: node, chain: chain, needed: needed}))
}

// attempt sends what opens a connection, and limits the time for it.
func (c *connections) attempt(at sim.Time, number uint32) {
	if c.dials.record != nil {
		c.dials.record.Begin(at)
	}
	c.dials.serials++
	d := &c.dials.All[number]
	d.serial, d.id = c.dials.serials, c.dials.identify(d.process, d.node)
	late := at.Add(c.connectTimeout())
	ref, m := c.sched.New()
	*m = wire.Message{ID: d.id, Command: wire.HELLO, First: at, Start: late,
		Process: d.process, Next: ref, Call: number, Serial: d.serial}
	c.net.Dial(at, d.node, ref, m)
	c.remind(late, number, dialLate)
}

// identify returns the identity of the next attempt of a process at a node, which no question about the cluster has.
// What other pools do moves none of its draws.
func (s *dials) identify(process uint16, node sim.ActorID) wire.OpID {
	const own = 1 << (wire.LoadBits - 1)
	if s.attempts == nil {
		s.attempts = map[uint64]uint64{}
	}
	pair := uint64(process)<<48 | uint64(node)<<32
	s.attempts[pair]++
	return wire.NewOpID(refreshLoad, own|sim.Mix(pair|s.attempts[pair])&(own-1))
}

// remind posts a message about the present attempt of a dial, or its pause.
func (c *connections) remind(at sim.Time, number uint32, what uint16) {
	ref, m := c.sched.New()
	*m = wire.Message{Kind: wire.Dialing, Call: number, Serial: c.dials.All[number].serial, Part: what}
	c.sched.Post(at, c.id, ref)
}

// dialing reports whether a message is about an attempt that has not ended.
func (c *connections) dialing(m *wire.Message) bool { return c.dials.All[m.Call].serial == m.Serial }

// dialed deals with the answer to HELLO, with none, and with what it is time for.
func (c *connections) dialed(now sim.Time, ref sim.Ref, m *wire.Message) {
	number, live := m.Call, c.dialing(m)
	if live && m.Kind == wire.Dial { // the node's host has not answered
		c.net.Dial(now, c.dials.All[number].node, ref, m)
		return
	}
	kind, what, verdict := m.Kind, m.Part, m.Verdict
	if kind == wire.Reply && verdict != wire.Connection && (!live || verdict != wire.OK) { // the process closes it
		c.net.Clients.Remove(m.From)
	}
	c.sched.Free(ref)
	switch {
	case !live:
	case kind == wire.Dialing && what == dialPause:
		c.attempt(now, number)
	case kind == wire.Dialing:
		c.notConnected(now, number, wire.Timeout)
	case verdict != wire.OK:
		c.notConnected(now, number, verdict)
	default:
		d := c.endDial(number)
		if conn := c.newConn(); !d.needed || c.dropEnded(d.chain) {
			c.release(now, d.process, d.node, conn)
		} else {
			c.lend(now, d.node, d.chain, conn)
		}
	}
}

// adopt assigns a chain of commands to a spare connection that is being opened, and reports whether there is one.
// The chain fails if the attempt does. It stands for the thread that lost the connection, which first tries to
// replace it.
func (c *connections) adopt(process uint16, node sim.ActorID, ref sim.Ref) bool {
	for i := range c.dials.All {
		if d := &c.dials.All[i]; d.serial != 0 && !d.needed && d.process == process && d.node == node {
			d.needed, d.chain = true, ref
			return true
		}
	}
	return false
}

// endDial forgets a dial, and returns what it was.
func (c *connections) endDial(number uint32) dial {
	d := c.dials.All[number]
	c.dials.All[number] = dial{}
	c.dials.Free(number)
	return d
}

// notConnected deals with an attempt that has failed. The commands that needed the connection
// have failed with it. A pool that keeps its connections tries again after a pause.
func (c *connections) notConnected(now sim.Time, number uint32, v wire.Verdict) {
	d := c.dials.All[number]
	p := c.pool(d.process, d.node)
	if c.Pool.Keep {
		c.dials.serials++
		again := dial{process: d.process, node: d.node, failed: min(d.failed, 254) + 1, serial: c.dials.serials}
		c.dials.All[number] = again
		rest := max(pauseMin,
			pause(c.Pool.Backoff, c.Pool.BackoffMax, uint16(again.failed), c.dials.draws, uint64(d.id)))
		c.remind(now.Add(rest), number, dialPause)
	} else {
		c.endDial(number)
		c.shrink(&c.pools[p])
	}
	if d.needed {
		c.unserved(now, d.node, d.chain, v)
	} else {
		c.refresher.want(now, d.process, v, d.node, 0)
	}
	if !c.Pool.Keep && !c.Pool.Forgets {
		c.connectForNext(now, p)
	}
}

// hangUp closes a connection of a pool.
func (c *connections) hangUp(at sim.Time, process uint16, node sim.ActorID) {
	if c.Pool.ConnectTimeout > 0 {
		c.net.Clients.Remove(node)
	}
	c.replace(at, process, node)
}

// replace removes a closed connection from its pool, and opens another if the pool needs it.
func (c *connections) replace(at sim.Time, process uint16, node sim.ActorID) {
	number := c.pool(process, node)
	p := &c.pools[number]
	switch {
	case c.Pool.ConnectTimeout == 0:
		c.release(at, process, node, c.newConn())
	case c.Pool.Keep || c.Pool.Forgets && !p.idle():
		c.connect(at, process, node, 0, false)
	default:
		c.shrink(p)
		c.connectForNext(at, number)
	}
}

// connectForNext opens connections for the first waiters of a pool, as far as it has room.
func (c *connections) connectForNext(at sim.Time, number int) {
	p := &c.pools[number]
	for !p.idle() && p.open < c.Connections {
		if ref := c.next(p); !c.dropEnded(ref) {
			c.grow(p)
			c.connect(at, c.sched.At(ref).Process, sim.ActorID(number%c.Nodes()), ref, true)
		}
	}
}

// HungUp closes the idle connections of a process to a node whose host has reset them. Busy ones fail with their
// command.
func (c *Client) HungUp(at sim.Time, process int, node sim.ActorID) {
	if int(node) >= c.Nodes() {
		return // a Sentinel, to which there is no pool
	}
	p := &c.conns.pools[c.conns.pool(uint16(process), node)]
	lost := p.free
	p.free = nil
	for _, s := range lost {
		c.conns.retired = append(c.conns.retired, s.conn)
		c.conns.hangUp(max(at, s.at), uint16(process), node)
	}
}

// unserved fails a chain of commands that could not be sent.
func (c *connections) unserved(now sim.Time, node sim.ActorID, ref sim.Ref, v wire.Verdict) {
	if c.dropEnded(ref) {
		return
	}
	for ref, m := range chain(c.sched, ref) {
		m.From, m.Conn, m.Verdict, m.Sent, m.Wait, m.Work = node, 0, v, now, 0, 0
		if m.Command.Surveys() {
			c.refresher.answered(now, m)
			c.sched.Free(ref)
			return
		}
		if m.First == 0 {
			m.First = now
		}
		if m.Call != 0 {
			c.calls.All[m.Call].parts[m.Part].sentFirst = m.First
		}
		c.failed(now, ref, m)
	}
}
