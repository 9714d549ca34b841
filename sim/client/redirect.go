package client

import (
	"slices"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// followRedirect resends a command to the node named in its MOVED or ASK reply.
// MOVED may also update the slot map, whereas ASK applies to this command only.
func (c *Client) followRedirect(now sim.Time, k *call, ref sim.Ref, m *wire.Message) {
	recorder := k.op.gen.recorder
	recorder.RecordError(now, m.Status)
	m.Flags &^= wire.FlagReadonly | wire.FlagAsking
	switch {
	case m.Status == wire.Moved:
		c.router.applyMoved(m.Process, m.Slot, m.To, c.cfg.OnMoved)
	case c.cfg.Asking == AskingOnce && c.asking.omits(now, m):
		m.Flags |= wire.FlagSkipAsking
	default:
		m.Flags |= wire.FlagAsking
		if recorder.Measuring(now) {
			recorder.Measured.Commands[m.Command.Kind()]++
		}
	}
	c.refresher.noteError(now, m.Process, m.Status, m.From, 0)
	c.leavePipeline(now, k, m)

	target, p := sim.ActorID(m.To), &k.parts[m.Part]
	p.hops++
	p.inFlight = false
	m.Hops, m.Status, m.Next = p.hops, wire.OK, ref
	k.addPipeline(target)
	k.joinPipeline(p)
	c.send(now, k, target, ref, m)
}

// An askingLog implements [AskingOnce]. It lists the ASKING commands sent at the current time.
type askingLog struct {
	at   sim.Time
	sent []askRoute
}

// An askRoute identifies commands that were redirected together.
type askRoute struct {
	conn   uint32 // connection on which the ASK replies arrived
	target slots.Owner
}

// omits reports whether the client resends m without ASKING. That happens if, on this or
// an earlier redirect, it sent ASKING for another command redirected together with m.
func (l *askingLog) omits(now sim.Time, m *wire.Message) bool {
	if m.Flags&wire.FlagSkipAsking != 0 {
		return true
	}
	if now != l.at {
		l.at, l.sent = now, l.sent[:0]
	}
	route := askRoute{m.Conn, m.To}
	if m.Conn != privateConn && slices.Contains(l.sent, route) {
		return true
	}
	l.sent = append(l.sent, route)
	return false
}
