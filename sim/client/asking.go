package client

import (
	"slices"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// asked is an ASKING that a client has sent for the first of several commands that came back together.
type asked struct {
	conn uint32      // on which they came back
	to   slots.Owner // and where they go
}

// askings are those that the client has sent at one instant.
type askings struct {
	at  sim.Time
	all []asked
}

// sendAsking sends ASKING before a command that has come back with ASK.
func (c *Client) sendAsking(now sim.Time, m *wire.Message) {
	if c.Asking == AskingOnce && c.askings.cover(now, m) {
		m.Flags |= wire.Unasked
		return
	}
	m.Flags |= wire.Asking
	g := c.generators[m.ID.Load()]
	if g.Measuring(now) {
		kind := wire.ReadOp
		if m.Command.Writes() {
			kind = wire.WriteOp
		}
		g.Measured.Commands[kind]++
	}
}

// cover reports whether the client takes a command to be covered by an ASKING that it has sent for another one, which
// came back with it at the same instant.
func (a *askings) cover(now sim.Time, m *wire.Message) bool {
	if m.Flags&wire.Unasked != 0 {
		return true
	}
	if now != a.at {
		a.at, a.all = now, a.all[:0]
	}
	this := asked{m.Conn, slots.Owner(m.Owner)}
	if m.Conn != 0 && slices.Contains(a.all, this) {
		return true
	}
	a.all = append(a.all, this)
	return false
}
