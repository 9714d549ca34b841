package node

import (
	"hotslot/sim"
	"hotslot/sim/serverstats"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// subscribers connects a process to its part of Shared.PubSub. Its methods do nothing if
// the run has no subscribers.
type subscribers struct {
	proc *process
}

func (s *subscribers) node() slots.Owner { return slots.Owner(s.proc.id) }

// publish queues the message of PUBLISH or SPUBLISH command m for the node's own
// subscribers. It returns the message for the cluster bus to forward.
func (s *subscribers) publish(at sim.Time, m *wire.Message) (sim.Time, wire.Publication) {
	hub := s.proc.env.PubSub
	if hub == nil {
		return at, wire.Publication{}
	}
	p := hub.Publish(m)
	at = s.deliver(at, &p)
	return at, p
}

// deliver queues p for the node's subscribers.
func (s *subscribers) deliver(at sim.Time, p *wire.Publication) sim.Time {
	if hub := s.proc.env.PubSub; hub != nil {
		return s.proc.spend(at, serverstats.FanOut, hub.Deliver(at, s.node(), p))
	}
	return at
}

// accept accepts the connections that subscribers have opened since the last cycle,
// including their TLS handshakes.
func (s *subscribers) accept(at sim.Time) sim.Time {
	p, env := s.proc, s.proc.env
	if env.PubSub == nil {
		return at
	}
	for range env.PubSub.TakeAccepts(s.node()) {
		at = p.spend(at, serverstats.Accepts, env.Costs.Accept)
		at = p.spend(at, serverstats.Handshakes, env.Costs.Handshake)
	}
	return at
}

// slotsChanged ends the sharded subscriptions for slots that the node no longer owns.
func (s *subscribers) slotsChanged(at sim.Time, owners *slots.Table) {
	if hub := s.proc.env.PubSub; hub != nil {
		hub.DropSlots(at, s.node(), owners)
	}
}

// closeAll closes the connections of all subscribers.
func (s *subscribers) closeAll(at sim.Time) {
	if hub := s.proc.env.PubSub; hub != nil {
		hub.CloseAll(at, s.node())
	}
}

// crash discards the output buffers of a host that has crashed.
func (s *subscribers) crash() {
	if hub := s.proc.env.PubSub; hub != nil {
		hub.Crash(s.node())
	}
}
