package network

import (
	"hotslot/sim"
	"hotslot/sim/wire"
)

// A BulkEarly receiver is an Early one for many replies at a time.
type BulkEarly interface {
	// EarlyAll deals with the first replies of a list, each at the instant of its envelope, and returns their number.
	EarlyAll(list []wire.Envelope) int
}

// ToNodes does what ToNode does for requests that leave at the instants of their envelopes, each on a connection of its
// own. Nothing else is delivered as Bulk, so a node knows of such a message that it is a request, has Conn 0, and
// has its arrival in Wait.
//
//go:noinline
func (n *Network) ToNodes(list []wire.Envelope) {
	if !n.Indifferent() || n.doors != nil {
		for _, e := range list {
			n.ToNode(e.At, e.To, e.Ref, e.M)
		}
		return
	}
	latency, constant := n.latency.Constant()
	for i := range list {
		e := &list[i]
		m := e.M
		m.Kind, m.From, m.Sent = wire.Request, n.client, e.At
		if !constant {
			latency = n.latency.At(n.draws.latency.At(m.Draw()))
		}
		e.At = e.At.Add(latency)
		m.Wait = e.At.Sub(0)
	}
	n.sched.PostAll(list)
}

// ToClients does what ToClient does for whole replies of a node, which leave at the instants of their envelopes.
//
//go:noinline
func (n *Network) ToClients(node sim.ActorID, list []wire.Envelope) {
	if !n.Indifferent() || n.Bulk == nil || len(n.conns[node]) > 1 { // some connections keep their order
		for _, e := range list {
			n.ToClient(e.At, node, e.Ref, e.M, e.M.ReplyBytes())
		}
		return
	}
	latency, constant := n.latency.Constant()
	for i := range list {
		e := &list[i]
		if !constant {
			latency = n.latency.At(n.draws.latency.At(e.M.Draw() ^ 1))
		}
		e.At = e.At.Add(latency)
	}
	for len(list) > 0 {
		ended := n.Bulk.EarlyAll(list)
		n.sched.FreeAll(list[:ended])
		if ended == len(list) {
			return
		}
		e := &list[ended]
		e.M.From = node
		n.arrive(e.At, e.Ref, e.M)
		list = list[ended+1:]
	}
}

// StreamAll does what Stream does for parts that want no answer and leave at the instants of their envelopes.
// It reads the lag of each from Wait.
//
//go:noinline
func (n *Network) StreamAll(from, to sim.ActorID, list []wire.Envelope) {
	if !n.plain || n.apart || n.replicaConns[to].unread >= quietBytes {
		for _, e := range list {
			n.Stream(e.At, e.M.Wait, from, to, e.Ref, e.M)
		}
		return
	}
	last := &n.conn(to, 0).toNode
	for i := range list {
		e := &list[i]
		m := e.M
		m.Kind, m.From = wire.Replicate, from
		if last.depart != e.At || !last.used {
			last.depart, last.latency, last.used = e.At, m.Wait+n.latency.Draw(n.draws.latency, m.Draw()), true
		}
		last.arrive = max(last.arrive, e.At.Add(last.latency))
		e.At = last.arrive
	}
	n.sched.PostQuiet(to, list)
}
