package network

import (
	"time"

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
func (n *Network) ToNodes(list []wire.Envelope) {
	if !n.Indifferent() || n.doors != nil {
		for _, e := range list {
			n.ToNode(e.At, e.To, e.Ref, e.M)
		}
		return
	}
	n.delayRequests(list)
	n.sched.PostAll(list)
}

// delayRequests moves the instants of envelopes from when requests leave to when they arrive.
//
//go:noinline
func (n *Network) delayRequests(list []wire.Envelope) {
	table, draws := n.latency, n.draws.latency
	latency, constant := table.Constant()
	for i := range list {
		e := &list[i]
		m := e.M
		if !constant {
			latency = table.At(draws.At(m.Draw()))
		}
		m.Kind, m.From, m.Sent = wire.Request, n.client, e.At
		e.At += sim.Time(latency)
		m.Wait = time.Duration(e.At)
	}
}

// delayReplies does the same for replies.
//
//go:noinline
func (n *Network) delayReplies(list []wire.Envelope) {
	table, draws := n.latency, n.draws.latency
	latency, constant := table.Constant()
	for i := range list {
		if !constant {
			latency = table.At(draws.At(list[i].M.Draw() ^ 1))
		}
		list[i].At += sim.Time(latency)
	}
}

// ToClients does what ToClient does for whole replies of a node, which leave at the instants of their envelopes.
func (n *Network) ToClients(node sim.ActorID, list []wire.Envelope) {
	if !n.Indifferent() || n.Bulk == nil || len(n.conns[node]) > 1 { // some connections keep their order
		for _, e := range list {
			n.ToClient(e.At, node, e.Ref, e.M, e.M.ReplyBytes())
		}
		return
	}
	n.delayReplies(list)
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
