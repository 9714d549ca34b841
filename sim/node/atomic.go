package node

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/migration"
	"hotslot/sim/replication"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// What happens in an atomic slot migration is decided in package migration. This file carries out what that wants
// done, and charges the thread for it.

// atomicEnv returns what atomic slot migration has in common for all nodes.
func (s *Shared) atomicEnv() *migration.AtomicEnv {
	e := &migration.AtomicEnv{DialTime: s.Costs.Connect, ReadTime: s.Costs.Read, Refuses: s.Net.Refuses,
		NewConn: func() uint32 { return s.Orders.NewConn() },
		ConnectTime: func(from, to sim.ActorID) time.Duration {
			return s.Costs.Connect + s.Net.RoundTrip(from, to, s.common.nodes[from].identity())
		},
		WriteTime: s.Costs.SocketWrite, AtomicConfig: s.AtomicConfig, Replication: s.Replication.Config}
	if s.Env != nil {
		e.PauseMax = 2 * s.Env.ManualFailoverTimeout
	}
	return e
}

// carryOutMigration carries out what atomic migrations want done. It returns when the thread is done with that.
func (mb *member) carryOutMigration(at sim.Time) sim.Time {
	out := mb.atomic.Out
	mb.atomic.Out = nil
	for i := range out {
		a := &out[i]
		switch a.Do {
		case migration.Send:
			mb.sendSyncSlots(a)
		case migration.Happened:
			mb.Observer.Happened(a.Event)
		case migration.PauseWrites:
			mb.pauseActions(a.At)
		case migration.ResumeWrites:
			mb.unpauseActions(a.At)
		case migration.KillChild:
			if mb.child.active && mb.child.export == a.Export {
				mb.child.kill()
			}
		case migration.Replicate:
			mb.repl.Feed(a.Message.Value, a.Message.Work-mb.Costs.Commands[wire.PING].Base)
			mb.usage.MarkImport()
		case migration.TakeSlots:
			mb.repl.Feed(a.Message.RequestBytes(), 0) // so that the replicas have them, too
			at = mb.takeSlots(at, a.Task)
		case migration.Fork:
			at = mb.forkForSlots(at, a.Export)
		}
	}
	return at
}

// sendSyncSlots sends another node a CLUSTER SYNCSLOTS.
func (mb *member) sendSyncSlots(a *migration.Action) {
	ref, m := mb.Sched.New()
	*m = a.Message
	m.ID, m.Part, m.Process, m.Next, m.Owner = mb.identity(), busPart|linkPart, mb.Net.Hosts.NodeProcess(mb.id), ref, 0
	if migration.Sync(m.Key) != migration.Want {
		mb.usage.RecordWrite(a.At, m.RequestBytes(), 0)
	}
	mb.Net.ToNode(a.At, sim.ActorID(a.Message.Owner), ref, m)
}

// syncSlots executes a CLUSTER SYNCSLOTS of another node.
func (mb *member) syncSlots(at sim.Time, m *wire.Message) sim.Time {
	return mb.carryOutMigration(mb.atomic.Step(at, m, mb.repl.Primary))
}

// takeSlots makes the node the owner of slots, with all the keys that the source has of them.
func (mb *member) takeSlots(at sim.Time, t *migration.Task) sim.Time {
	source := mb.common.nodes[t.Source]
	for slot := range slots.In(t.Ranges...) {
		mb.db.Index.Move(slot)
		source.db.EachKeyIn(slot, func(key wire.Key) {
			t.Keys++
			t.Bytes += int64(mb.db.Index.Value(key))
			mb.noteKey(key, mb.db.Restore(at, key))
			mb.restoreExpire(at, key, source.id)
			mb.Observer.Restored(at, mb.id, key, mb.repl.Offset, source.id)
		})
	}
	mb.control.state.TakeOver(at, t.Ranges, mb.facts(at), &mb.Env.Out)
	return mb.carryOutGossip(at)
}

// atomicCron looks at all tasks every 100 ms.
func (mb *member) atomicCron(at sim.Time) sim.Time {
	if mb.atomic.Idle() {
		return at
	}
	for _, x := range mb.atomic.Exports() {
		at = mb.carryOutMigration(mb.atomic.ExportCron(at, x))
	}
	return mb.carryOutMigration(mb.atomic.ImportCron(at))
}

// forkForSlots forks a child that writes the keys of slots, unless there is another one.
func (mb *member) forkForSlots(at sim.Time, x *migration.Export) sim.Time {
	c := &mb.child
	if c.active {
		return at
	}
	var snapshot replication.Part
	keys, memory := int64(0), int64(0)
	set := mb.Costs.Commands[wire.SET]
	for slot := range slots.In(x.Task.Ranges...) {
		mb.db.EachKeyIn(slot, func(key wire.Key) {
			snapshot.Bytes += mb.db.SnapshotBytesOf(key)
			snapshot.Work += set.Of(&wire.Message{Keys: 1, Value: int64(mb.db.Index.Value(key))})
			if mb.db.Elements != nil {
				snapshot.Work += mb.Costs.Restore(mb.db.Elements[key])
			}
			memory += mb.db.SizeOf(key)
			keys++
		})
	}
	*c = child{active: true, export: x, done: sim.Never, serial: c.serial + 1}
	mb.atomic.Snapshot(at, x, snapshot, keys, memory)
	until := mb.fork(mb.carryOutMigration(at), mb.snapshotBytes())
	x.Forked(until, until.Sub(at))
	if snapshot.Bytes == 0 {
		c.done = until
	} else {
		mb.awaitSlots(until, x)
	}
	return until
}

// awaitSlots waits until there is a piece in the pipe from the child.
func (mb *member) awaitSlots(at sim.Time, x *migration.Export) {
	ref, m := mb.Sched.New()
	*m = wire.Message{Kind: wire.Pipe, From: mb.id, Call: mb.child.serial}
	mb.Sched.Post(max(at, mb.atomic.NextPiece(x)), mb.id, ref)
}

// pipeSlots passes on to the target what the child has written.
func (mb *member) pipeSlots(at sim.Time, x *migration.Export) sim.Time {
	at, done := mb.atomic.Pipe(at, x)
	at = mb.carryOutMigration(at)
	if done {
		mb.child.done = at
	} else if !x.Blocked {
		mb.awaitSlots(at, x)
	}
	return at
}

// syncSlotsAnswered reads an answer of the target from its socket. It wakes the thread if the migration can continue.
func (mb *member) syncSlotsAnswered(now sim.Time, ref sim.Ref, m *wire.Message) {
	if !mb.Up() || !mb.atomic.Answered(now, m) {
		mb.Sched.Free(ref)
		return
	}
	m.Kind = wire.Synced
	mb.Sched.Post(now, mb.id, ref)
}

// syncSlotsAnswer continues a migration with an answer of the target.
func (mb *member) syncSlotsAnswer(at sim.Time, m *wire.Message) sim.Time {
	at, goesOn := mb.atomic.Answer(at, m)
	at = mb.carryOutMigration(at)
	if goesOn != nil {
		return mb.pipeSlots(at, goesOn)
	}
	return at
}

// Exports reports whether the node is giving slots away atomically.
func (n *Node) Exports() bool { return n.atomic.Exporting() }
