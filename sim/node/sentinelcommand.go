package node

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/gossip"
	"hotslot/sim/replication"
	"hotslot/sim/sentinel"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// infoWork is what INFO took: usec_per_call of Redis 7.0.15 on an idle machine.
const infoWork = 70 * time.Microsecond

// answerSentinel executes a command of a Sentinel, on the thread that serves all clients.
func (mb *member) answerSentinel(at sim.Time, m *wire.Message) sim.Time {
	l := mb.Sentinels.At(m.Call)
	mb.usage.RecordRead(at, int64(l.Bytes()))
	answer := sentinel.Message{Kind: sentinel.Pong}
	at = at.Add(mb.Costs.Read)
	if mb.refusals&busy != 0 {
		mb.writeTo(m.From, uint8(m.Conn), sentinel.Message{Kind: sentinel.Busy})
		return at.Add(mb.Costs.Refuse)
	}
	switch l.Kind {
	case sentinel.Ping:
		at = at.Add(mb.Costs.Commands[wire.PING].Base)
	case sentinel.AskInfo:
		at = at.Add(infoWork)
		answer = sentinel.Message{Kind: sentinel.Report, Info: mb.info(at)}
	case sentinel.Hello:
		at = at.Add(mb.Costs.Commands[wire.PUBLISH].Base)
		mb.passOn(m.From, l)
		answer.Kind = sentinel.Published
	case sentinel.ReplicaOf:
		return mb.replicaOf(at, l.Primary).Add(mb.saving(at)) // CONFIG REWRITE
	}
	mb.writeTo(m.From, uint8(m.Conn), answer)
	return at
}

// writeTo sends a Sentinel something on its own link, before clients get their replies.
func (nw *networking) writeTo(to sim.ActorID, link uint8, l sentinel.Message) {
	sent := nw.Sentinels.New(l)
	nw.queueForNode(wire.Message{Kind: wire.Bus, Part: busPart, Owner: slots.Owner(to), Conn: uint32(link),
		Call: sent.Number, Value: int64(sent.Bytes()), Flags: wire.Back})
}

// passOn publishes a hello to the other Sentinels that are connected.
func (nw *networking) passOn(from sim.ActorID, l *sentinel.Message) {
	heard := *l
	heard.Kind, heard.From = sentinel.Heard, slots.Owner(from)
	for i := range nw.Sentinels.Sentinels {
		to := sim.ActorID(nw.Sentinels.Servers + i)
		if link, open := nw.Net.Bus.Outbound(to, nw.id); open && to != from {
			nw.writeTo(to, link, heard)
		}
	}
}

// info returns INFO as a Sentinel reads it (genRedisInfoString).
func (mb *member) info(at sim.Time) sentinel.Info {
	i := sentinel.Info{RunID: sim.NewStream(mb.Seed, "node/run-id").Sub(int(mb.id)).At(uint64(mb.process.born)),
		IsPrimary: mb.repl.Primary, Follows: mb.shard, Offset: mb.repl.Offset, LinkUp: mb.repl.InSync()}
	switch {
	case mb.repl.Primary || i.LinkUp:
	case mb.repl.Link.DownSince == 0:
		i.LinkDownFor = gossip.Epoch * time.Millisecond // since 1970
	default:
		i.LinkDownFor = time.Duration(replication.SecondsSince(at, mb.repl.Link.DownSince)) * time.Second
	}
	return i
}

// replicaOf executes REPLICAOF, or REPLICAOF NO ONE, and closes all clients' connections: a client that connects
// again asks a Sentinel for the primary.
func (mb *member) replicaOf(at sim.Time, primary slots.Owner) sim.Time {
	old := mb.shard
	kind := wire.EventBecameReplica
	switch {
	case primary == slots.None:
		mb.promote(at)
		kind = wire.EventBecamePrimary
	case primary != mb.shard || mb.repl.Primary:
		at = mb.follow(at, primary)
	}
	if mb.shard != old {
		mb.view = slots.Whole(mb.shard)
		about := mb.shard
		if mb.repl.Primary {
			about = old
		}
		mb.Observer.Happened(wire.Event{At: at, Kind: kind, Node: slots.Owner(mb.id), About: about})
	}
	mb.process.severed = at
	mb.tellClients(at, mb.id, mb.identity(), wire.Connection)
	return at
}

// tellClients sends each client process something about the primary that it has not asked for: its connections are
// closed or, with the verdict OK, there is another one ("+switch-master").
func (s *Shared) tellClients(at sim.Time, from sim.ActorID, id wire.OpID, v wire.Verdict) {
	for process := range s.Processes {
		ref, m := s.Sched.New()
		*m = wire.Message{ID: id, Part: uint16(process), Kind: wire.Reply, Command: wire.ClusterSlots, Verdict: v,
			Flags: wire.Pushed, Process: uint16(process), Value: wire.AddressBytes, Next: ref, Sent: at}
		s.Net.ToClient(at, from, ref, m, m.Bytes())
	}
}
