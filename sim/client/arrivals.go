package client

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/metrics"
	"hotslot/sim/network"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// arrivals is the actor that begins the operations of all open loads, in the order in which they are due.
//
// It looks ahead. What a process knows when an operation is due, it knows already, unless
// something reaches the client before: so that operation can begin now, with the instant at
// which it is due written on it, and no event is spent on it.
type arrivals struct {
	client      *Client
	id          sim.ActorID
	generators  []*generator
	untilAsking int               // operations until nodes are asked again how long they stay silent
	servers     []server          // by node, as of then
	table       *slots.Table      // the slot map of all processes, if they have the same and read from primaries
	room        int               // bytes that may still be sent ahead
	recorders   metrics.Recorders // of the generators
	requests    [64]wire.Plain    // scratch
	nodes       [64]sim.ActorID   // where they go
}

// add starts an open load.
func (a *arrivals) add(g *generator) {
	a.generators = append(a.generators, g)
	a.recorders[g.Number] = g.Recorder
	g.advance()
	first, _ := a.first()
	a.sleep(first.next)
}

// first returns the load whose next operation is due first, the one added first in a tie, and when that of
// another one is.
func (a *arrivals) first() (first *generator, others sim.Time) {
	first, others = a.generators[0], sim.Never
	for _, g := range a.generators[1:] {
		if g.next < first.next {
			first, g = g, first
		}
		others = min(others, g.next)
	}
	return first, others
}

// Wake begins what is due, and what can be begun with it.
func (a *arrivals) Wake(now sim.Time) {
	for {
		if a.untilAsking <= 0 && a.sendAhead(now) {
			return
		}
		horizon := a.client.horizon(now)
		g, others := a.first()
		for g.next <= horizon {
			a.untilAsking--
			if g.beginNext(); g.next >= others {
				g, others = a.first()
			}
		}
		if horizon > now || !a.client.sched.Ahead(g.next) {
			a.sleep(g.next)
			return
		}
		now = g.next
	}
}

// A server says which slots a node serves: those that its view gives to its shard.
type server struct {
	view   *slots.Table
	shard  slots.Owner
	agrees bool // it is a primary, and its view is the table of all processes
}

// survey notes what nodes and processes believe, which stays so while they are silent.
func (a *arrivals) survey() {
	c := a.client
	a.table, a.servers = c.processes[0].table, a.servers[:0]
	for i := range c.processes {
		if c.processes[i].table != a.table || !c.router.primaryOnly {
			a.table = nil
			break
		}
	}
	for node := range sim.ActorID(c.Nodes()) {
		view, shard := c.refresher.topology.View(node), c.refresher.topology.Shard(node)
		a.servers = append(a.servers, server{view, shard, view == a.table && shard == slots.Owner(node)})
	}
}

// sendAhead begins the operations that are due while all others are silent, and sleeps until the next one. It stops
// before an operation that may break the silence: all but a plain command that leaves at once for the right node. It
// reports whether it has begun any.
func (a *arrivals) sendAhead(now sim.Time) bool {
	c := a.client
	a.untilAsking = max(8, c.Nodes(), len(c.processes)/16) // asking a node takes about as long as an operation
	if !c.ignoresReplies() || c.net.Horizon(now) == now {
		return false
	}
	until := min(c.net.Lookahead, c.sched.SilentUntil())
	for _, limit := range [...]time.Duration{c.Timeout, c.Deadline} {
		if limit > 0 {
			until = min(until, now.Add(limit))
		}
	}
	if until <= c.horizon(now) {
		return false
	}
	a.survey()
	if a.room = network.AheadBytes; c.direct() {
		a.sendAll(until)
	} else {
		a.beginEach(now, until)
	}
	g, _ := a.first()
	if g.next == now {
		return false
	}
	c.net.Silence = min(until, g.next)
	a.sleep(g.next)
	return true
}

// sendAll sends the plain commands that are due before an instant, many at a time.
func (a *arrivals) sendAll(until sim.Time) {
	for n := len(a.requests); n == len(a.requests); a.untilAsking -= n {
		n = a.fill(until)
		a.client.net.ToNodes(a.requests[:n], a.nodes[:n])
	}
	for _, g := range a.generators {
		u := &g.upcoming
		g.BeginAll(u.due[u.counted:u.next])
		u.counted = u.next
	}
}

// beginEach begins them one by one, for processes that keep track of connections or of time.
func (a *arrivals) beginEach(now, until sim.Time) {
	for g, others := a.first(); ; a.untilAsking-- {
		op, process := g.upcoming.peek()
		if !a.admit(g, op, until) {
			return
		}
		node, _, served := a.route(process, op)
		if !served || !a.client.connected(now, g, process, node) {
			return
		}
		if g.beginNext(); g.next >= others {
			g, others = a.first()
		}
	}
}

// admit reports whether the next operation of a load is a plain command that is due before an instant, and takes its
// room.
func (a *arrivals) admit(g *generator, op *wire.Op, until sim.Time) bool {
	a.room -= network.RequestWeight + int(op.ValueBytes) + int(g.Longer)
	return g.next < until && op.Keys == 1 && op.Command.Plain() && a.room >= 0
}

// fill writes the plain requests that are due before an instant, and returns how many there are.
//
//go:noinline
func (a *arrivals) fill(until sim.Time) int {
	g, others := a.first()
	for i := range a.requests {
		op, process := g.upcoming.peek()
		if !a.admit(g, op, until) {
			return i
		}
		node, agreed := a.owner(op)
		replica := false
		if !agreed {
			if node, replica, agreed = a.route(process, op); !agreed {
				return i
			}
		}
		g.plain(g.next, op, process, replica, &a.requests[i])
		a.nodes[i] = node
		if g.advance(); g.next >= others {
			g, others = a.first()
		}
	}
	return len(a.requests)
}

// sendOne sends an operation as a plain request.
func (a *arrivals) sendOne(now sim.Time, g *generator, op *wire.Op, process int, node sim.ActorID, replica bool) {
	g.plain(now, op, process, replica, &a.requests[0])
	a.nodes[0] = node
	a.client.net.ToNodes(a.requests[:1], a.nodes[:1])
}

// plain writes the request of an operation, for a primary or for a replica.
func (g *generator) plain(now sim.Time, op *wire.Op, process int, replica bool, p *wire.Plain) {
	p.ID, p.Start, p.Offset, p.Key, p.Value, p.Slot = op.ID, now, uint64(op.Life), op.Key, op.ValueBytes, op.Slot
	p.Process, p.Longer, p.Command, p.Flags = uint16(process), g.Longer, op.Command, 0
	if replica {
		p.Flags = wire.Readonly
	}
}

// owner returns the owner of a command's slot, if all agree on that.
func (a *arrivals) owner(op *wire.Op) (node sim.ActorID, agreed bool) {
	if a.table == nil {
		return 0, false
	}
	node = sim.ActorID(a.table[op.Slot%slots.Count])
	return node, int(node) < len(a.servers) && a.servers[node].agrees
}

// route returns where a process sends a command, whether it asks that node as a replica, and whether the node
// serves it.
//
//go:noinline
func (a *arrivals) route(process int, op *wire.Op) (node sim.ActorID, replica, served bool) {
	c := a.client
	b := &c.processes[process].slotMap
	owner := b.table[op.Slot]
	if owner == slots.None {
		return 0, false, false
	}
	node, replica = c.router.target(process, b, op, op.Slot, 0)
	s := &a.servers[node]
	return node, replica, s.shard == owner && (s.view == b.table || s.view[op.Slot] == owner)
}

// sleep sets the alarm for the next operation.
func (a *arrivals) sleep(until sim.Time) {
	if until != sim.Never {
		a.client.sched.SetAlarm(a.id, until)
	}
}

// horizon returns up to when nothing can change what processes know, nor how what they send travels: what nodes send
// from now on arrives later. It is now where operations have to do with each other before they reach a node.
func (c *Client) horizon(now sim.Time) sim.Time {
	if !c.direct() {
		return now
	}
	return max(now, min(c.net.Horizon(now), c.sched.Due(c.id)-1))
}

// direct reports whether whatever processes send leaves at once, and nothing is remembered of it
// that others would find.
func (c *Client) direct() bool {
	return c.bare && !c.pipelines && !c.keepsCalls && c.LocalCache == nil && c.Samplers == nil && c.relay == nil
}

// ignoresReplies reports whether a reply that is OK and in time ends its command, and changes nothing for any other.
func (c *Client) ignoresReplies() bool {
	return !c.waits && c.conns.waiters == 0 && !c.crowded() && !c.Processors.busy && !c.Stateless &&
		c.LocalCache == nil && c.Samplers == nil && c.relay == nil && c.balancer == nil
}

// connected reports whether a process has a connection to a node for a command of a load, whichever replies are still
// to come. A pool lends the one that has been free for longest.
func (c *Client) connected(now sim.Time, g *generator, process int, node sim.ActorID) bool {
	switch {
	case c.links.all != nil && c.links.of(uint16(process), node).down, c.Pool.Locked && c.processes[process].fetch.busy:
		return false
	case c.Pipelined || !c.pooled(g):
		return true
	}
	return c.conns.pools[c.conns.pool(uint16(process), node)].hasSpare(now)
}
