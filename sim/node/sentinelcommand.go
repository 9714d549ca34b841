package node

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/gossip"
	"hotslot/sim/replication"
	"hotslot/sim/sentinel"
	"hotslot/sim/serverstats"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// infoCost is the usec_per_call of INFO, measured on an idle Redis 7.0.15.
const infoCost = 70 * time.Microsecond

// answerSentinel executes a command from a Sentinel.
func (n *Node) answerSentinel(at sim.Time, m *wire.Message) sim.Time {
	p, costs := &n.proc, n.env.Costs
	command := n.env.Sentinels.At(m.Handle)
	p.usage.RecordRead(at, int64(command.Bytes()))
	at = p.spend(at, serverstats.Reads, costs.Read)
	reply := sentinel.Message{Kind: sentinel.Pong}
	switch {
	case n.router.has(scriptBusy):
		at = p.spend(at, serverstats.Commands, costs.Refuse)
		reply.Kind = sentinel.Busy
	case command.Kind == sentinel.Ping:
		at = p.spend(at, serverstats.Commands, costs.Commands[wire.PING].Base)
	case command.Kind == sentinel.InfoRequest:
		at = p.spend(at, serverstats.Commands, infoCost)
		reply = sentinel.Message{Kind: sentinel.InfoReply, Info: n.repl.sentinelInfo(at, n.router.shard)}
	case command.Kind == sentinel.Hello:
		at = p.spend(at, serverstats.Commands, costs.Commands[wire.PUBLISH].Base)
		n.outbox.publishHello(m.From, *command)
		reply.Kind = sentinel.HelloReply
	case command.Kind == sentinel.ReplicaOf:
		configRewrite := p.configSaveTime(at)
		return p.spend(n.replicaOf(at, command.Primary), serverstats.Commands, configRewrite)
	}
	n.outbox.addForSentinel(m.From, uint8(m.Conn), reply)
	return at
}

// addForSentinel queues m on the given generation of a Sentinel's link to this node.
func (o *outbox) addForSentinel(to sim.ActorID, link uint8, m sentinel.Message) {
	packet := o.proc.env.Sentinels.New(m)
	o.add(wire.Message{Kind: wire.MsgBus, Part: busPart, To: slots.Owner(to), Conn: uint32(link),
		Handle: packet.Number, Size: int64(packet.Bytes()), Flags: wire.FlagInboundLink})
}

// publishHello forwards a Sentinel's hello message to the other connected Sentinels.
func (o *outbox) publishHello(from sim.ActorID, hello sentinel.Message) {
	env := o.proc.env
	hello.Kind, hello.From = sentinel.HelloDelivery, slots.Owner(from)
	for i := range env.Sentinels.Sentinels {
		to := sim.ActorID(env.Sentinels.Servers + i)
		if link, open := env.Net.Bus.Outbound(to, o.proc.id); open && to != from {
			o.addForSentinel(to, link, hello)
		}
	}
}

// sentinelInfo returns the fields of INFO that Sentinels use (genRedisInfoString).
func (r *replicator) sentinelInfo(at sim.Time, primary slots.Owner) sentinel.Info {
	s := r.state
	info := sentinel.Info{
		RunID:     r.proc.random("node/run-id").At(uint64(r.proc.startedAt)),
		IsPrimary: s.Primary, Follows: primary, Offset: s.Offset, LinkUp: s.InSync(),
	}
	switch {
	case s.Primary || info.LinkUp:
	case s.Link.DownSince == 0: // The link was never up, so Redis reports the time since 1970.
		info.LinkDownFor = gossip.Epoch * time.Millisecond
	default:
		info.LinkDownFor = time.Duration(replication.SecondsSince(at, s.Link.DownSince)) * time.Second
	}
	return info
}

// replicaOf executes REPLICAOF, or REPLICAOF NO ONE if primary is slots.None. It then
// closes all client connections, which makes clients ask a Sentinel for the new primary.
func (n *Node) replicaOf(at sim.Time, primary slots.Owner) sim.Time {
	r, oldPrimary := &n.router, n.router.shard
	kind, about := wire.EventBecameReplica, primary
	switch {
	case primary == slots.None:
		n.promote(at)
		kind, about = wire.EventBecamePrimary, oldPrimary
	case primary != oldPrimary || n.repl.state.Primary:
		at = n.follow(at, primary)
	}
	if r.shard != oldPrimary {
		n.SetSlotMap(slots.SingleOwner(r.shard))
		n.env.Observer.Happened(wire.Event{At: at, Kind: kind, Node: slots.Owner(n.ID()), About: about})
	}
	n.proc.connsClosedAt = at
	n.proc.notifyClients(at, wire.ConnectionError)
	return at
}

// notifyClients sends an unsolicited message to every client process. The status is
// wire.OK for a Sentinel's +switch-master, or wire.ConnectionError for closed connections.
func (p *process) notifyClients(at sim.Time, status wire.Status) {
	id := p.nextMessageID()
	for client := range uint16(p.env.Processes) {
		ref, m := p.env.Sched.New()
		*m = wire.Message{ID: id, Part: client, Kind: wire.MsgReply, Command: wire.ClusterSlots, Status: status,
			Flags: wire.FlagPushed, Process: client, Size: wire.AddressBytes, Next: ref, Sent: at}
		p.env.Net.ToClient(at, p.id, ref, m, m.Bytes())
	}
}
