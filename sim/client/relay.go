package client

import (
	"hotslot/sim"
	"hotslot/sim/metrics"
	"hotslot/sim/wire"
)

// A Balancer stands between processes and proxies: these have one address, and each connection ends at one of them.
type Balancer interface {
	// Node returns the proxy that a connection ends at.
	Node(conn uint32) sim.ActorID
	// Passed puts right what a reply says of its command, as if the proxy were a node: the
	// time in there and behind it, and the commands that it became.
	Passed(m *wire.Message, e *metrics.End)
}

// Balance makes the processes send everything to one address. They must know of one node.
func (c *Client) Balance(b Balancer) { c.balancer, c.bare = b, false }

// A Relay is a proxy that passes the requests of applications to a client of its own. A request is known by its
// message.
type Relay interface {
	// Keys appends the keys of a request that has several to buf and returns it.
	Keys(request sim.Ref, buf []wire.KeyRef) []wire.KeyRef
	// Answered tells how a request ends, at an instant now or later: with a copy of what
	// was read, which is kept no longer than this call, or with nothing there to read.
	Answered(request sim.Ref, e *metrics.End, copy uint32, absent bool)
}

// RelayFor makes the client serve the applications behind a relay, and returns what is recorded of it, by the
// load of theirs. Split says how each load's requests become commands.
func (c *Client) RelayFor(r Relay, others *Client, split func(generator int) Batching) []*metrics.Recorder {
	c.relay = r
	c.conns.draws = sim.NewStream(c.seed, "relay/connection") // not that by which the others chose theirs
	recorders := make([]*metrics.Recorder, len(others.generators))
	for number, g := range others.generators {
		if g != nil {
			recorders[number] = c.Add(Demand{Name: g.Demand.Name, Number: number, Longer: g.Longer,
				Batch: split(number)}, g.Span)
		}
	}
	return recorders
}

// Serve carries out a request for a relay, by one of its processes. The commands have the
// draws that they would have had without the relay.
func (c *Client) Serve(now sim.Time, request sim.Ref, process int) {
	m := c.sched.At(request)
	g := c.generators[m.ID.Load()]
	c.op = wire.Op{ID: wire.OpID(m.Draw() >> 2), Command: m.Command, Keys: m.Keys, Key: m.Key, Slot: m.Slot,
		ValueBytes: uint32(m.Value)}
	if m.Command.Writes() {
		c.op.Kind = wire.WriteOp
	}
	g.Begin(now)
	if c.LocalCache == nil || !c.LocalCache.serves(now, g, &c.op, uint64(request), process) {
		c.beginCall(now, g, &c.op, uint64(request), process)
	}
}

// keysOf appends the keys of an operation to buf and returns it.
func (c *Client) keysOf(g *generator, op *wire.Op, n uint64, buf []wire.KeyRef) []wire.KeyRef {
	if c.relay != nil {
		return c.relay.Keys(sim.Ref(n), buf)
	}
	return g.Source.Keys(*op, buf)
}

// passOn says on a command what the request for it says beside keys and values.
func (c *Client) passOn(request sim.Ref, m *wire.Message) {
	r := c.sched.At(request)
	m.Acks, m.TTL = r.Acks, r.TTL
	m.Flags |= r.Flags & (wire.NX | wire.Refill | wire.Copied)
}
