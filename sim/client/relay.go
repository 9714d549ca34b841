package client

import (
	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/clientstats"
	"hotslot/sim/wire"
)

// A Balancer is a load balancer that makes a group of proxies look like one node.
type Balancer interface {
	// Node returns the proxy that serves a connection.
	Node(conn uint32) sim.ActorID
	// AddProxyTime adjusts an outcome to include the time that the proxy spent and the
	// commands that it sent. The outcome was computed from reply m as if the proxy were a
	// node.
	AddProxyTime(m *wire.Message, end *clientstats.Outcome)
}

// SetBalancer routes all connections through b. The client must have been created with exactly one node.
func (c *Client) SetBalancer(b Balancer) { c.balancer, c.pools.oneAddress = b, true }

// A Relay is a proxy that uses a Client to forward requests to the cluster.
// A request is identified by the handle of its message.
type Relay interface {
	// Keys appends the keys of a multi-key request to buf and returns the result.
	Keys(request sim.Ref, buf []wire.KeyRef) []wire.KeyRef
	// Complete delivers the result of a request. The time end.At may be in the
	// future, and v.Copy is valid only during the call.
	Complete(request sim.Ref, end *clientstats.Outcome, v cache.Value)
}

// RelayFor makes c the client that proxy r uses to reach the cluster. The apps argument is
// the application client whose workloads the proxy serves. The batching function says how
// to split each workload's requests. RelayFor returns c's recorders by workload number,
// with nil for unused numbers.
func (c *Client) RelayFor(r Relay, apps *Client, batching func(workload int) Batching) []*clientstats.Recorder {
	c.relay = r
	c.shared.draws = sim.NewStream(c.seed, "relay/connection") // independent of the applications' choice
	recorders := make([]*clientstats.Recorder, len(apps.generators))
	for number, g := range apps.generators {
		if g != nil {
			recorders[number] = c.Add(Workload{Name: g.Name, Number: number, KeyLenDelta: g.KeyLenDelta,
				Batch: batching(number)}, g.recorder.Span)
		}
	}
	return recorders
}

// Serve forwards a relay's request to the cluster from the given process.
func (c *Client) Serve(now sim.Time, ref sim.Ref, process int) {
	m := c.sched.At(ref)
	gen := c.generators[m.ID.Workload()]
	c.start(now, &operation{gen: gen, request: request{
		// This ID gives the forwarded command the random draws it would have had without a proxy.
		Op: wire.Op{ID: wire.OpID(m.DrawIndex() >> 2), Command: m.Command, Kind: m.Command.Kind(),
			Keys: m.Keys, Key: m.Key, Slot: m.Slot, ValueBytes: uint32(m.Size), Count: m.Arg, TTL: m.TTL,
			Length: m.Length(), ExtraBytes: m.KeyLenDelta - gen.KeyLenDelta,
			WithScores: m.Flags&wire.FlagWithScores != 0},
		process: uint16(process), relayedRequest: ref,
		flags: m.Flags & (wire.FlagLock | wire.FlagRefill | wire.FlagCached),
	}})
}
