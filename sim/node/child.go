package node

import (
	"maps"
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/keyspace"
	"hotslot/sim/migration"
	"hotslot/sim/replication"
	"hotslot/sim/wire"
)

// A child is the process that a node forks to write a snapshot.
type child struct {
	active  bool
	waiting bool // a socket takes no more, and so the parent takes nothing
	began   sim.Time
	done    sim.Time          // when it has written all; sim.Never as long as that is not known
	next    sim.Time          // when the next piece is written
	keys    keyspace.KeySet   // in the snapshot
	expires *keyspace.Expires // and when they expire
	lists   keyspace.ListSizes
	export  *migration.Export // that it is for; nil where it is for replicas
	moving  []wire.OpenSlot
	serial  uint32 // how many children there have been

	saves         bool // it is for the process itself: what a replica or another node gets does not matter to it
	rewrites      bool // and writes the append-only file anew
	bytes         int64
	changes, size int64 // of disk, when it was forked
	copied        keyspace.CopyOnWrite
}

// kill ends the child.
func (c *child) kill() {
	c.active, c.waiting, c.copied = false, false, keyspace.CopyOnWrite{}
	if c.export != nil {
		c.export.Blocked = false
	}
}

// forkForReplicas starts a child that writes a snapshot of what the node has now.
func (mb *member) forkForReplicas(at sim.Time) sim.Time {
	c, bytes := &mb.child, mb.snapshotBytes()
	*c = child{active: true, done: sim.Never, serial: c.serial + 1, expires: mb.db.Expires.Clone(),
		lists: maps.Clone(mb.db.ListSizes)}
	if mb.db.Index != nil {
		c.keys = mb.db.Snapshot()
		if mb.control.state != nil {
			c.moving = slices.Clone(mb.control.state.Open())
		}
	}
	mb.repl.Forked(at, bytes)
	at = mb.fork(mb.carryOutReplication(at), bytes)
	mb.cycle.halted = at > mb.cycle.limit
	if mb.repl.Diskless() {
		c.next = at
		mb.awaitPiece(at)
		return at
	}
	c.done = at.Add(transferTime(bytes, mb.Replication.SnapshotRate))
	return at
}

// fork copies the page table for a child. That takes as long as the data set is large. From then on the first write to
// each page copies it.
func (mb *member) fork(at sim.Time, bytes int64) sim.Time {
	until := at.Add(mb.forkTime(bytes))
	mb.child.began = until
	mb.usage.AddBackground(&mb.usage.Forking, at, until)
	mb.noteBlock(at, until, wire.BlockedByFork)
	if mb.repl.Primary {
		mb.child.copied = mb.db.Fork(mb.view, mb.shard)
	}
	return until
}

// forkTime returns for how long the thread is blocked when the node forks and holds so many bytes.
func (mb *member) forkTime(dataset int64) time.Duration {
	draw := mb.draws.fsync.Sub(2).At(uint64(mb.child.serial))
	if mb.ForkStall != (sim.Distribution{}) {
		return mb.common.forkStall.At(draw)
	}
	return time.Duration(dataset>>20) * mb.common.forkPerGiB.At(draw) >> 10
}

// copyPages copies the pages that a command has written to first since the child was forked.
func (mb *member) copyPages(at sim.Time, m *wire.Message) sim.Time {
	if !mb.child.active || !mb.child.copied.Counts() {
		return at
	}
	bytes, givenBack := int64(0), 0.0
	if mb.Rules.ChildFreesMemory {
		givenBack = mb.child.progress(at, mb.repl)
	}
	for _, k := range mb.keysOf(m) {
		bytes += mb.child.copied.Write(k.Key, uint32(m.Value), givenBack)
	}
	mb.usage.CopiedMax = max(mb.usage.CopiedMax, mb.child.copied.Bytes())
	return at.Add(time.Duration(bytes * int64(mb.Costs.CopyPage) / keyspace.PageBytes))
}

// progress returns which share of the snapshot the child has written.
func (c *child) progress(at sim.Time, repl *replication.State) float64 {
	switch {
	case c.done != sim.Never:
		return min(1, float64(at.Sub(c.began))/float64(max(1, c.done.Sub(c.began))))
	case c.export == nil:
		return repl.SnapshotSent()
	}
	return 0
}

// awaitPiece waits for the next piece of a diskless child.
func (mb *member) awaitPiece(at sim.Time) {
	c := &mb.child
	c.next = max(at, c.next.Add(transferTime(mb.repl.PieceSize(), mb.Replication.SnapshotRate)))
	ref, m := mb.Sched.New()
	*m = wire.Message{Kind: wire.Pipe, From: mb.id, Call: c.serial}
	mb.Sched.Post(c.next, mb.id, ref)
}

// pipe passes a piece of the snapshot on to the replicas. If one of them takes no more, all wait (rdbPipeReadHandler).
func (mb *member) pipe(at sim.Time) sim.Time {
	c := &mb.child
	if c.export != nil {
		return mb.pipeSlots(at, c.export)
	}
	for i := range mb.repl.Replicas {
		piece, ok := mb.repl.NextPiece(i)
		if !ok {
			continue
		}
		if !mb.Net.Replicas.TryWrite(mb.repl.Replicas[i].ID, int64(piece.Value)) {
			c.waiting = true
			return at
		}
		at = mb.sendPiece(at, i, &piece)
	}
	if mb.repl.PieceSent() {
		mb.awaitPiece(at)
	} else {
		c.done = at
	}
	return at
}

// reapChild notices, in serverCron, that the child has ended (checkChildrenDone).
func (mb *member) reapChild(at sim.Time) sim.Time {
	c := &mb.child
	if !c.active || at < c.done {
		return at
	}
	if c.saves {
		mb.savingDone(at, c)
	}
	c.kill()
	switch {
	case c.export != nil:
		return mb.carryOutMigration(mb.atomic.SnapshotDone(at, c.export))
	case c.saves:
		return at
	}
	mb.repl.SnapshotDone(at)
	for i := range mb.repl.Replicas {
		if mb.repl.Replicas[i].GetsFile() {
			at = mb.writeToReplica(at, i)
		}
	}
	return mb.carryOutReplication(at)
}
