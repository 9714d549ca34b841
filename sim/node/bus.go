package node

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/gossip"
	"hotslot/sim/replication"
	"hotslot/sim/serverstats"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A clusterBus connects a gossip.State to the network. Its handlers leave the state
// machine's effects in out(), for Node.applyGossip to apply.
type clusterBus struct {
	proc  *process
	repl  *replication.State
	state *gossip.State // nil if the cluster bus is not simulated
	links linkQueues

	factsBuf    gossip.ReplStatus // storage for the value that facts returns
	cachedSlots topologyVersion   // version of the cached CLUSTER SLOTS reply
}

// A topologyVersion changes when a cached CLUSTER SLOTS reply becomes invalid.
type topologyVersion struct{ configSaves, listedNodes int }

// Values of Message.Part that give messages between nodes their own random numbers,
// independent of other messages.
const (
	busPart       = 1 << 11
	migrationPart = busPart | 1<<12
)

// join creates the gossip state from the initial layout and opens its links.
func (b *clusterBus) join() *gossip.State {
	p, env := b.proc, b.proc.env
	b.state = gossip.New(env.Gossip, slots.Owner(p.id), env.Layout)
	for peer := range env.Gossip.Names {
		if generation, open := b.state.Link(slots.Owner(peer)); open {
			env.Net.PreconnectBusLink(p.id, sim.ActorID(peer), generation)
		}
	}
	return b.state
}

// out returns the buffer in which the state machine leaves its effects.
func (b *clusterBus) out() *gossip.Out { return &b.proc.env.Gossip.Out }

// addressOf returns the address at which this node expects peer. Without the cluster bus, addresses never change.
func (b *clusterBus) addressOf(peer slots.Owner) wire.Address {
	if b.state == nil {
		return 0
	}
	return b.state.Addresses().Of(sim.ActorID(peer))
}

// facts returns the replication status that the state machine needs as input. The
// result is valid until the next call.
func (b *clusterBus) facts() *gossip.ReplStatus {
	f := &b.factsBuf
	*f = gossip.ReplStatus{Offset: b.repl.AnnouncedOffset(), LinkUp: b.repl.InSync(), LastIO: b.repl.Link.DownSince}
	if f.LinkUp {
		f.LastIO = b.repl.Link.LastIO
	}
	return f
}

// beforeSleep runs clusterBeforeSleep if it has work to do, and reports whether it did.
func (b *clusterBus) beforeSleep(at sim.Time) bool {
	if b.state == nil || !b.state.Pending() {
		return false
	}
	b.state.BeforeSleep(at, b.facts(), b.out())
	return true
}

// processPacket handles a packet (clusterProcessPacket). It returns false if the packet
// arrived on a link that this node has since closed.
func (b *clusterBus) processPacket(at sim.Time, m *wire.Message) bool {
	env, onOutboundLink := b.proc.env, m.Flags&wire.FlagInboundLink != 0
	if onOutboundLink && !env.Net.Bus.Carries(m) {
		return false
	}
	b.state.Receive(at, env.Gossip.At(m.Handle), uint8(m.Conn), onOutboundLink, b.facts(), b.out())
	return true
}

// handleLinkEvent handles the opening, refusal or closing of an outbound link. It
// returns false if the event is about an obsolete link.
func (b *clusterBus) handleLinkEvent(at sim.Time, m *wire.Message) bool {
	net := b.proc.env.Net
	switch m.Kind {
	case wire.MsgOpened:
		if !net.Established(at, m) {
			return false
		}
		b.state.Connected(at, m.To, uint8(m.Conn), b.facts(), b.out())
	case wire.MsgRefused:
		if !net.ConnectFailed(m) {
			return false
		}
		b.state.Refused(at, m.To, uint8(m.Conn), b.out())
	case wire.MsgClosed:
		peer := slots.Owner(m.From)
		if generation, open := b.state.Link(peer); !open || uint32(generation) != m.Conn {
			return false
		}
		net.CloseBusLink(b.proc.id, m.From)
		b.state.Closed(at, peer, b.out())
	}
	return true
}

// publish broadcasts message p of PUBLISH or SPUBLISH command m. It returns false if the
// bus is not simulated.
func (b *clusterBus) publish(at sim.Time, m *wire.Message, p *wire.Publication) bool {
	if b.state == nil {
		return false
	}
	const channelNameBytes = 20
	env, out := b.proc.env, b.out()
	b.state.Publish(at, channelNameBytes+int(m.Size), m.Command == wire.SPUBLISH, b.facts(), out)
	if len(out.Send) > 0 {
		out.Send[0].Packet.Publication = *p // All copies share the packet.
		b.links.publishedLinks = max(b.links.publishedLinks, len(out.Send))
	}
	if env.Behavior.LimitsLinkWrites && len(out.Send) > 0 {
		if b.links.congested() {
			out.Copies, out.CopiedBytes = 0, 0 // The copies are charged when they are written.
		}
		b.links.publishedBytes += env.Gossip.Bytes(out.Send[0].Packet)
	}
	return true
}

// charge spends the CPU time for the work that is tallied in out().
func (b *clusterBus) charge(at sim.Time, extraDiskLatency time.Duration) sim.Time {
	p := b.proc
	costs := b.proc.env.Costs
	out := b.out()
	at = p.spend(at, serverstats.ClusterBus, time.Duration(out.Built+out.Received)*costs.BusMessage+
		time.Duration(out.Entries+out.ReceivedEntries)*costs.GossipEntry+
		costs.SendCopies(out.Copies, out.CopiedBytes)+costs.ReceiveCopies(out.ReceivedCopies, out.ReceivedBytes))
	if out.Saved {
		at = p.spend(at, serverstats.ClusterBus, p.configSaveTime(at)+extraDiskLatency)
	}
	if out.ElidedPackets > 0 {
		// These heartbeats are counted rather than simulated. Each is charged as one cycle that
		// reads a packet and one that sends a packet.
		at = p.spend(at, serverstats.EventLoop, time.Duration(2*out.ElidedPackets)*costs.Cycle)
		p.usage.RecordPackets(at, out.ElidedPackets, out.ElidedBytes)
	}
	return at
}

// applyLinkAction opens or closes a link.
func (b *clusterBus) applyLinkAction(at sim.Time, a *gossip.Action) sim.Time {
	p := b.proc
	net := b.proc.env.Net
	peer := sim.ActorID(a.Node)
	switch a.Kind {
	case gossip.Connect:
		p.usage.RecordConnect(at)
		at = p.spend(at, serverstats.ClusterBus, p.env.Costs.Connect)
		net.OpenBusLink(at, p.id, peer, b.addressOf(a.Node), a.Link, p.nextMessageID())
	case gossip.Disconnect:
		net.CloseBusLink(p.id, peer)
	case gossip.CloseInbound:
		net.CloseInbound(at, p.id, peer)
	}
	return at
}

// clusterReadHandler reads a packet from another node or from a Sentinel.
func (n *Node) clusterReadHandler(at sim.Time, c *readyConn) sim.Time {
	if n.conns.deferIfJustAccepted(c) {
		return at
	}
	switch m := c.msg; {
	case m.Sent < n.proc.startedAt:
		n.env.Net.Reset(at, m)
	case n.env.Sentinels != nil:
		at = n.answerSentinel(at, m)
	case n.bus.processPacket(at, m):
		at = n.applyGossip(at)
		if packet := n.env.Gossip.At(m.Handle); isPublish(packet.Type) {
			at = n.subs.deliver(at, &packet.Publication)
		}
	}
	n.proc.discard(at, c.ref)
	c.msg = nil
	return at
}

// applyGossip applies the pending effects of the gossip state machine.
func (n *Node) applyGossip(at sim.Time) sim.Time {
	out, repl := n.bus.out(), n.repl.state
	at = n.bus.charge(at, n.disk.extraLatency)
	for i := range out.Actions {
		switch a := &out.Actions[i]; a.Kind {
		case gossip.Connect, gossip.Disconnect, gossip.CloseInbound:
			at = n.bus.applyLinkAction(at, a)
		case gossip.Promote:
			n.promote(at)
		case gossip.DiscardOffset:
			repl.DiscardOffset()
		case gossip.Follow:
			hasMoved := n.bus.addressOf(a.Node) != n.repl.primaryAddress
			if a.Node != n.router.shard || repl.Primary || repl.Idle() || hasMoved {
				at = n.follow(at, a.Node)
			}
		case gossip.PauseWrites:
			n.blocked.pauseWrites(a.Until)
		case gossip.ResumeWrites:
			n.blocked.resumeWrites()
		case gossip.DropSlots:
			at = n.db.dropSlots(at, a.Slots)
		}
	}
	for i := range out.Send {
		n.bus.links.clusterSendMessage(&out.Send[i])
	}
	n.router.clusterChanged()
	if out.Saved || len(out.Events) > 0 {
		n.subs.slotsChanged(at, n.router.view)
	}
	for i := range out.Events {
		n.env.Observer.Happened(out.Events[i])
	}
	out.Reset()
	return at
}
