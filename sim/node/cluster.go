package node

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/gossip"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// control is the node's part in the control plane.
type control struct {
	state *gossip.State
	told  gossip.Facts // scratch
	// answer is the last one to CLUSTER SLOTS, where versions keep it.
	answer answer
}

// busPart and linkPart take the place of a part in the identity of packets, and of connections.
const (
	busPart  = 1 << 11
	linkPart = 1 << 12
)

// join gives a node its part in the control plane.
func (n *Node) join() {
	self := slots.Owner(n.id)
	n.control.state = gossip.New(n.Env, self, n.Layout)
	n.view = n.control.state.Table()
	n.control.state.TableCopied = n.SetView
	n.repl.Primary = n.control.state.IsPrimary()
	n.shard = n.control.state.PrimaryOf(self)
	for peer := range n.Env.Names {
		if generation, there := n.control.state.Link(slots.Owner(peer)); there {
			n.Net.PreconnectBusLink(n.id, sim.ActorID(peer), generation)
		}
	}
	n.updateRefusals()
}

// facts returns what the State has to know of its own node.
func (mb *member) facts(at sim.Time) *gossip.Facts {
	f := &mb.control.told
	*f = gossip.Facts{Offset: mb.repl.Offset, LinkUp: mb.repl.InSync(), LastIO: mb.repl.Link.DownSince}
	if f.LinkUp {
		f.LastIO = mb.repl.Link.LastIO
	}
	return f
}

// clusterReadHandler reads a packet of the cluster bus (clusterProcessPacket), or a message of a Sentinel.
func (mb *member) clusterReadHandler(at sim.Time, e *entry) sim.Time {
	m := e.m
	if mb.isNew(m) {
		mb.left = append(mb.left, *e)
		e.m = nil
		return at
	}
	back := m.Flags&wire.Back != 0
	switch {
	case m.Sent < mb.process.born:
		mb.Net.Reset(at, m)
	case mb.Sentinels != nil:
		at = mb.answerSentinel(at, m)
	case back && !mb.Net.Bus.Carries(m):
	default:
		mb.control.state.Receive(at, mb.Env.At(m.Call), uint8(m.Conn), back, mb.facts(at), &mb.Env.Out)
		at = mb.carryOutGossip(at)
	}
	mb.release(m)
	mb.Sched.Free(e.ref)
	e.m = nil
	return at
}

// release frees the content of a message of the bus, or of a Sentinel.
func (s *Shared) release(m *wire.Message) {
	if s.Sentinels != nil {
		s.Sentinels.Release(m.Call)
		return
	}
	s.Env.Release(s.Env.At(m.Call))
}

// carryOutGossip does what the State has decided, and spends the time that it takes.
func (mb *member) carryOutGossip(at sim.Time) sim.Time {
	o := &mb.Env.Out
	c := mb.Costs
	began := at
	at = at.Add(time.Duration(o.Built+o.Taken)*c.BusMessage + time.Duration(o.Entries+o.TakenEntries)*c.BusEntry +
		time.Duration(o.Copies)*c.BusCopy + time.Duration(o.TakenCopies)*c.BusPublish)
	if o.Saved {
		at = at.Add(mb.saving(at) + mb.disk.slower)
	}
	mb.usage.AddBusWork(began, at)
	if o.Uneventful > 0 { // a cycle reads each, and another one sends it
		at = at.Add(time.Duration(2*o.Uneventful) * c.Cycle)
		mb.usage.RecordPackets(at, o.Uneventful, o.UneventfulBytes)
	}
	for i := range o.Actions {
		at = mb.carryOutAction(at, &o.Actions[i])
	}
	for i := range o.Send {
		mb.clusterSendMessage(&o.Send[i])
	}
	mb.updateRefusals()
	for i := range o.Events {
		mb.Observer.Happened(o.Events[i])
	}
	o.Reset()
	return at
}

// saving returns how long it takes to write the node's configuration to disk at an instant.
func (h *host) saving(at sim.Time) time.Duration {
	return h.Costs.Save.At(sim.NewStream(h.Seed, "node/save").Sub(int(h.id)).At(uint64(at)))
}

// updateRefusals notes which commands the node refuses by what the State believes now.
func (mb *member) updateRefusals() {
	mb.refusals.set(down, !mb.control.state.OK())
	mb.refusals.set(moves, len(mb.control.state.Open()) > 0)
	mb.refusals.set(stale, mb.repl.IsStale())
}

// carryOutAction does one thing that the State has decided.
func (mb *member) carryOutAction(at sim.Time, a *gossip.Action) sim.Time {
	switch a.Kind {
	case gossip.Connect:
		mb.usage.RecordConnect(at)
		began := at
		at = at.Add(mb.Costs.Connect)
		mb.usage.AddBusWork(began, at)
		mb.Net.OpenBusLink(at, mb.id, sim.ActorID(a.Node), a.Link, mb.identity())
	case gossip.Disconnect:
		mb.Net.CloseBusLink(mb.id, sim.ActorID(a.Node))
	case gossip.CloseInbound:
		mb.Net.CloseInbound(at, mb.id, sim.ActorID(a.Node))
	case gossip.Promote:
		mb.promote(at)
	case gossip.Follow:
		if a.Node != mb.shard || mb.repl.Primary || mb.repl.Idle() {
			at = mb.follow(at, a.Node)
		}
	case gossip.PauseWrites:
		mb.pauseActions(a.Until)
	case gossip.ResumeWrites:
		mb.unpauseActions(at)
	case gossip.DropSlots:
		at = mb.dropSlots(at, a.Slots)
	}
	return at
}

// Undelivered is the OnDrop function of the network: a packet that never arrives is freed, and a write whose reply never
// arrives is not acknowledged.
func (nw *networking) Undelivered(m *wire.Message) {
	switch {
	case m.Kind == wire.Bus:
		nw.release(m)
	default:
		nw.unacknowledged(m.From, m)
	}
}

// clusterLinkHandler handles the opening and closing of a connection of the bus.
func (mb *member) clusterLinkHandler(at sim.Time, m *wire.Message) sim.Time {
	peer := m.Owner
	switch m.Kind {
	case wire.Opened:
		if !mb.Net.Established(at, m) {
			return at
		}
		mb.control.state.Connected(at, peer, uint8(m.Conn), mb.facts(at), &mb.Env.Out)
	case wire.Refused:
		if !mb.Net.ConnectFailed(m) {
			return at
		}
		mb.control.state.Refused(at, peer, uint8(m.Conn), &mb.Env.Out)
	case wire.Closed:
		peer = slots.Owner(m.From)
		if generation, there := mb.control.state.Link(peer); !there || uint32(generation) != m.Conn {
			return at
		}
		mb.Net.CloseBusLink(mb.id, m.From)
		mb.control.state.Closed(at, peer, &mb.Env.Out)
	}
	return mb.carryOutGossip(at)
}
