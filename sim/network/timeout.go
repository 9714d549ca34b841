package network

import (
	"hotslot/sim"
	"hotslot/sim/wire"
)

// A ClientTimeouts knows for how long a client waits for an answer before it closes the connection.
type ClientTimeouts interface {
	// Until returns when the client closes the connection that a reply is to come on, unless
	// it has come by then.
	Until(m *wire.Message) sim.Time
	// GaveUp reports whether the client has closed the connection that a request
	// was sent on, or its reply is to come on. It then forgets the message, which is
	// freed.
	GaveUp(m *wire.Message) bool
	// Awaits reports whether the application waits at an instant for what a request is answered.
	Awaits(at sim.Time, m *wire.Message) bool
}

// Awaited reports whether any application waits at an instant for what a request is answered.
func (n *Network) Awaited(at sim.Time, m *wire.Message) bool {
	return n.timeouts == nil || int(m.Process) >= n.processes || n.timeouts.Awaits(at, m)
}

// sendable returns how many bytes of a reply leave the node before the client closes the connection, and when that is,
// if not all do. The rest is thrown away: what lies in a socket is not sent any more when the other end is gone.
func (n *Network) sendable(depart sim.Time, node int, m *wire.Message, bytes int64) (leave int64,
	closed sim.Time) {

	if n.timeouts == nil || int(m.Process) >= n.processes {
		return bytes, 0
	}
	sender, until := n.nics[node], n.timeouts.Until(m)
	begun := max(sender.out, depart)
	if sender.picos == 0 || begun.Add(sender.takes(bytes)) <= until {
		return bytes, 0
	}
	return max(0, int64(until-begun)) * 1000 / sender.picos, until
}
