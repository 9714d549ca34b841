package network

import (
	"maps"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// An addressBook holds the true address of each node.
//
// If Renews is set, a node loses its address when its process exits, as a Kubernetes pod does. Its connections are
// reset, and later packets to that address go unanswered. A crashed host is silent anyway, so it loses its address
// only when it comes back, and its connections are never reset.
type addressBook struct {
	Renews bool

	current wire.Addresses
	crashed map[nodeAddress]bool // addresses that ended with a host crash
	// returnedAt is when each node last came back from a host crash with a new address. It is nil if none has.
	returnedAt []sim.Time
}

type nodeAddress struct {
	node    sim.ActorID
	address wire.Address
}

// Current returns the address of every node. That of a node that is down may be known to nobody yet.
func (b *addressBook) Current() wire.Addresses { return b.current }

// Changed reports whether any node has lost its first address.
func (b *addressBook) Changed() bool { return !b.current.IsZero() }

// IsOld reports whether node has lost the given address.
func (b *addressBook) IsOld(node sim.ActorID, address wire.Address) bool {
	return address != b.current.Of(node)
}

// EndedInCrash reports whether node lost the given address without closing its connections.
func (b *addressBook) EndedInCrash(node sim.ActorID, address wire.Address) bool {
	return b.crashed[nodeAddress{node, address}]
}

// renew gives node its next address.
func (b *addressBook) renew(node sim.ActorID) { b.current = b.current.With(node, b.current.Of(node)+1) }

// returnWithNewAddress brings back a crashed host at a new address.
func (n *Network) returnWithNewAddress(now sim.Time, node sim.ActorID) {
	b := &n.Addresses
	if b.returnedAt == nil {
		b.crashed, b.returnedAt = map[nodeAddress]bool{}, make([]sim.Time, n.Hosts.nodes)
	}
	b.crashed[nodeAddress{node, b.current.Of(node)}] = true
	b.returnedAt[node] = now
	b.renew(node)
	// Connections to the new address reuse the numbers of the old ones, and must not wait behind them.
	maps.DeleteFunc(n.backoffs[node], func(conn connKey, _ backoff) bool { return conn.kind() == clientConn })
	n.closePools(now, node)
}

// isOrphaned reports whether m is a request or reply whose node has since come back from a crash at a new address.
func (b *addressBook) isOrphaned(r route, m *wire.Message) bool {
	switch {
	case b.returnedAt == nil:
		return false
	case m.Kind == wire.MsgRequest:
		return m.Sent < b.returnedAt[r.to]
	}
	return m.Kind == wire.MsgReply && m.Sent < b.returnedAt[r.from]
}

// retransmitOrphan is like retransmit, for a message that can never get through.
func (n *Network) retransmitOrphan(now sim.Time, r route, ref sim.Ref, m *wire.Message) {
	delete(n.attempts, ref)
	switch failsAt := m.Sent.Add(n.RetransmitLimit(m)); {
	case n.connClosed(m):
		n.drop(ref, m)
	case now < failsAt:
		n.sched.Post(failsAt, n.id, ref)
	case m.Kind == wire.MsgReply:
		n.ReportDrop(m)
		m.To = ownerOf(sim.ActorID(r.from))
		n.timeOut(now, ref, m)
	default:
		n.timeOut(now, ref, m)
	}
}
