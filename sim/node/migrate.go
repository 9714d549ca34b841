package node

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/keyspace"
	"hotslot/sim/migration"
	"hotslot/sim/replication"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// migrateCommand sends keys to another node. Their serialisation is paid for by then. The cycle is halted until they
// are answered.
func (mb *member) migrateCommand(at sim.Time, ref sim.Ref, m *wire.Message) sim.Time {
	o, t := mb.Orders.Order(m), &mb.transfer
	t.Keys = t.Keys[:0]
	for _, key := range o.Keys {
		switch {
		case !mb.db.Has(o.Slot, key):
		case mb.db.KeyIsExpired(at, key):
			at = mb.expireIfNeeded(at, key)
		default:
			t.Keys = append(t.Keys, key)
		}
	}
	o.Answer = migration.Answer{}
	if len(t.Keys) == 0 {
		o.Answer.Verdict = wire.NoKey
		return at
	}
	at = mb.migrateGetSocket(at, o.Node)
	bytes := int64(0)
	for i, key := range t.Keys {
		ref, sent := mb.Sched.New()
		*sent = wire.Message{ID: mb.identity(), Part: busPart | linkPart, Command: wire.RESTORE, Key: key, Slot: o.Slot,
			Keys: 1, Value: int64(mb.db.Index.Value(key)), Process: mb.Net.Hosts.NodeProcess(mb.id), Call: uint32(i) + 1, Conn: t.Conn,
			Next: ref, Longer: int16(mb.db.NameBytes(key) - wire.KeyBytes)}
		if o.Replace {
			sent.Flags = wire.Replace
		}
		bytes += sent.RequestBytes()
		mb.Net.ToNode(at, sim.ActorID(o.Node), ref, sent)
	}
	at = at.Add(mb.Costs.SocketWrite(bytes))
	mb.usage.RecordWrite(at, bytes, 0)
	t.Begin(at, o)
	mb.cycle.halted, mb.cycle.pending, mb.cycle.ref = true, m, ref
	return at
}

// migrateGetSocket connects to another node, unless there is a connection. It returns when that is open.
func (mb *member) migrateGetSocket(at sim.Time, peer slots.Owner) sim.Time {
	conn, open := mb.sockets.Open(at, peer)
	if !open {
		conn = mb.Orders.NewConn()
		at = at.Add(mb.Costs.Connect + mb.Net.RoundTrip(mb.id, sim.ActorID(peer), mb.identity()))
	}
	mb.sockets.Use(at, peer, conn)
	mb.transfer.Conn = conn
	return at
}

// awaitAnswers blocks the thread until all answers have come, or one has taken too long.
func (mb *member) awaitAnswers() { mb.halt(mb.transfer.Since.Add(mb.transfer.Timeout())) }

// restoreAnswered takes the answer to a RESTORE from a socket. The last one wakes the thread.
func (mb *member) restoreAnswered(now sim.Time, m *wire.Message) {
	t := &mb.transfer
	if !mb.Up() || !t.Waiting() || m.Conn != t.Conn {
		return
	}
	last, left := t.Answered(m), t.Timeout()
	if last {
		left = mb.Costs.MigrateKey * time.Duration(len(t.Keys))
	}
	if mb.process.paused {
		mb.process.left = left
		return
	}
	mb.process.busyUntil = max(now, t.Since).Add(left) // the first may come while it still writes
	if last {
		mb.halt(mb.process.busyUntil)
	}
}

// finishMigrate deletes the keys that the other node has now, and answers the tool.
func (mb *member) finishMigrate(at sim.Time, m *wire.Message) sim.Time {
	since, o := mb.transfer.Since, mb.transfer.End()
	mb.usage.AddBusy(since, at)
	mb.cycle.worked += at.Sub(since)
	m.Work += at.Sub(since)
	mb.usage.ExtendCommand(at, m, at.Sub(since))
	mb.stats.wentOn(at, m, at.Sub(since))
	if o.Answer.Verdict == wire.IOError {
		mb.sockets.Close(o.Node)
	}
	for _, key := range o.Answer.Keys {
		o.Answer.Bytes += int64(mb.db.Index.Value(key))
		if !o.Copy {
			mb.db.Index.Lose(key, keyspace.GivenAway)
			mb.remove(at, key)
		}
	}
	return at
}

// restoreCommand stores a key that another node has sent.
func (mb *member) restoreCommand(at sim.Time, m *wire.Message) {
	if mb.db.Has(m.Slot, m.Key) && m.Flags&wire.Replace == 0 {
		m.Verdict = wire.BusyKey
		return
	}
	mb.usage.RecordRestore(m.Work)
	m.Offset = mb.repl.Feed(m.RequestBytes(), m.Work)
	mb.db.Index.Move(m.Slot)
	mb.noteKey(m.Key, mb.db.Restore(at, m.Key))
	mb.restoreExpire(at, m.Key, mb.Net.Hosts.NodeOf(m))
	mb.Observer.Restored(at, mb.id, m.Key, m.Offset, mb.Net.Hosts.NodeOf(m))
}

// restoreExpire takes over when a key expires from the node that has sent it.
func (mb *member) restoreExpire(at sim.Time, key wire.Key, from sim.ActorID) {
	if x := mb.db.Expires; x != nil {
		x.At[key] = mb.common.nodes[from].db.Expires.At[key]
		mb.propagateExpire(at, replication.KeyExpires, key, x.At[key])
	}
}

// Sockets is an actor for the sockets of all nodes on which their threads wait in the kernel: it wakes them.
type Sockets struct {
	sched *sim.Scheduler[wire.Message]
	nodes []*Node
	id    sim.ActorID
}

// NewSockets returns the sockets of nodes, and registers them.
func NewSockets(sched *sim.Scheduler[wire.Message], nodes []*Node) *Sockets {
	s := &Sockets{sched: sched, nodes: nodes}
	s.id = sched.Register(s)
	return s
}

// ID returns the address of the sockets.
func (s *Sockets) ID() sim.ActorID { return s.id }

// Wake hands answers to the nodes.
func (s *Sockets) Wake(now sim.Time) {
	for {
		ref, m, _ := s.sched.Take(s.id)
		if m == nil {
			return
		}
		n := s.nodes[s.nodes[0].Net.Hosts.NodeOf(m)]
		if m.Command == wire.SYNCSLOTS {
			n.syncSlotsAnswered(now, ref, m)
			continue
		}
		n.restoreAnswered(now, m)
		s.sched.Free(ref)
	}
}
