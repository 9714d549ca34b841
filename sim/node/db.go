package node

import (
	"math"
	"time"

	"hotslot/sim"
	"hotslot/sim/gossip"
	"hotslot/sim/keyspace"
	"hotslot/sim/migration"
	"hotslot/sim/replication"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// What keyspace.DB does is carried out here: the thread spends the time, and replicas hear of it.

// DB returns the node's keys.
func (n *Node) DB() *keyspace.DB { return &n.db }

// touchKeys notes that a command uses its keys.
func (s *server) touchKeys(at sim.Time, m *wire.Message) {
	if !s.db.TracksUse() || !m.Command.Keyed() || m.Command.Tool() || s.child.active {
		return
	}
	if m.Keys == 1 {
		s.db.Touch(at, m.Key, m.Draw(), s.repl.Primary)
		return
	}
	for _, k := range s.Lists.Keys(m) {
		s.db.Touch(at, k.Key, m.Draw()^uint64(k.Key)<<32, s.repl.Primary)
	}
}

// setExpire changes when the keys of a write expire. It reports whether the write is about a lock instead.
func (mb *member) setExpire(at sim.Time, m *wire.Message) (lock bool) {
	x := mb.db.Expires
	if x == nil {
		return false
	}
	if m.Flags&wire.NX != 0 {
		if until, changed := x.Lock(at, m); changed {
			mb.propagateExpire(at, replication.LockExpires, m.Key, until)
		}
		return true
	}
	for _, k := range mb.keysOf(m) {
		before := x.At[k.Key]
		if x.SetExpire(at, m, k.Key); x.At[k.Key] != before {
			mb.propagateExpire(at, replication.KeyExpires, k.Key, x.At[k.Key])
		}
	}
	return false
}

// propagateExpire tells the replicas when a key or a lock expires. Before 7.0 they get a TTL (SETEX, not SET with
// PXAT), which counts from when they read it.
func (mb *member) propagateExpire(at sim.Time, kind replication.EffectKind, key wire.Key, end sim.Time) {
	if mb.Rules.ReplicatesRelativeTTL && end > at && end < sim.Never {
		end -= at
	}
	mb.repl.Note(replication.Effect{Kind: kind, Key: key, End: end})
}

// applyExpire sets when a key or a lock expires, as the replication stream says.
func (mb *member) applyExpire(at sim.Time, e replication.Effect) {
	end := e.End
	if mb.Rules.ReplicatesRelativeTTL && end > 0 && end < sim.Never {
		end += at
	}
	if e.Kind == replication.LockExpires {
		mb.db.Expires.SetLock(e.Key, end)
	} else {
		mb.db.Expires.At[e.Key] = end
	}
}

// writeKeys makes the keys that a command writes, or deletes them, and tells clients that their copies are old.
func (mb *member) writeKeys(at sim.Time, m *wire.Message) {
	if m.Command == wire.RENAME && m.Keys > 1 {
		mb.rename(at, m)
	}
	for _, k := range mb.keysOf(m) {
		if m.Flags&wire.Refill == 0 { // else the database behind the cache has it, so it cannot be lost
			mb.Observer.Wrote(at, mb.id, k.Key, m.Offset)
		}
		mb.tracker.wrote(k.Key)
		mb.noteKey(k.Key, mb.db.Write(at, m.Command, k.Slot, k.Key))
	}
}

// rename gives what the first key of a RENAME has to the second.
func (mb *member) rename(at sim.Time, m *wire.Message) {
	keys := mb.Lists.Keys(m)
	old, renamed := mb.db.Rename(at, keys[0], keys[1])
	if x := mb.db.Expires; x != nil {
		for _, k := range keys[:2] {
			mb.propagateExpire(at, replication.KeyExpires, k.Key, x.At[k.Key])
		}
	}
	mb.noteKey(keys[0].Key, old)
	mb.noteKey(keys[1].Key, renamed)
}

// noteKey tells the replicas that a key is there now, or not any more, and how long it is if it is a list.
func (mb *member) noteKey(key wire.Key, c keyspace.Change) {
	if mb.db.IsList(key) {
		size := [2]uint32{mb.db.Elements[key], mb.db.Values[key]}
		mb.db.SetListSize(key, keyspace.ListSize{Elements: size[0], Bytes: size[1]})
		mb.repl.Note(replication.Effect{Kind: replication.ListResized, Key: key, Size: size})
	}
	switch c {
	case keyspace.Added:
		mb.repl.Note(replication.Effect{Kind: replication.KeyAdded, Key: key})
	case keyspace.Removed:
		mb.repl.Note(replication.Effect{Kind: replication.KeyRemoved, Key: key})
	}
}

// remove deletes a key and tells the replicas (dbDelete).
func (mb *member) remove(at sim.Time, key wire.Key) {
	del := wire.Message{Command: wire.DEL, Keys: 1}
	mb.repl.Feed(del.RequestBytes(), mb.Costs.Commands[wire.DEL].Base)
	mb.noteKey(key, mb.db.GiveAway(key, mb.repl.Primary))
	mb.tracker.wrote(key)
	mb.Observer.Removed(at, mb.id, key, mb.repl.Offset)
}

// makeRoom evicts keys before a command, if the node uses too much memory. If there is nothing to evict, a command
// that might need more memory is refused (processCommand). An import of slots that the target has asked for is let
// through (isSafeToPerformEvictions of Redis 8.4).
func (mb *member) makeRoom(at sim.Time, m *wire.Message) sim.Time {
	if mb.db.Memory.Maxmemory == 0 || m.Command == wire.SYNCSLOTS && mb.Rules.Atomic == gossip.AtomicPull {
		return at
	}
	argument := m.RequestBytes() // has been read
	if argument < bigArgument {
		argument = 0
	}
	at, full := mb.performEvictions(at, argument)
	if full && (m.Command.Grows() || m.Command == wire.SYNCSLOTS && migration.Sync(m.Key).HasData()) {
		m.Verdict = wire.OutOfMemory
	}
	return at
}

// performEvictions evicts keys for as long as a command may be kept waiting, whose argument takes memory already. It
// reports whether there is nothing to evict though too much memory is used. Replicas leave it to their primary, and
// nothing is evicted while writes are paused.
func (mb *member) performEvictions(at sim.Time, argument int64) (until sim.Time, full bool) {
	if !mb.repl.Primary { // replica-ignore-maxmemory; the account of memory is its primary's
		return at, false
	}
	_, arriving := mb.atomic.Arriving()
	buffers := mb.unsent + mb.cycle.replied + argument + mb.links.longest // links share what all get
	room := mb.db.Memory.Maxmemory - arriving - buffers
	if mb.refusals&paused != 0 {
		room = math.MaxInt64
	}
	evicted, until, full := mb.db.PerformEvictions(at, room)
	for _, d := range evicted {
		mb.propagateDeletion(d)
		mb.usage.RecordEviction(d.At, d.Key, d.Elements, d.Took)
	}
	return until, full
}

// evictionTimeProc goes on with evictions that had to stop because a command waited for them.
func (s *server) evictionTimeProc(at sim.Time) sim.Time {
	if s.evicting() && at < s.cycle.limit {
		at, _ = s.performEvictions(at, 0)
	}
	return at
}

// evicting reports whether evictions go on in the next event loop cycle. Where no timers run, the next command does
// that.
func (mb *member) evicting() bool { return mb.Timers && mb.repl.Primary && mb.db.Evicting() }

// expireIfNeeded deletes a key that a client has found expired. Replicas leave that to their primary.
func (mb *member) expireIfNeeded(at sim.Time, key wire.Key) sim.Time {
	if mb.mayExpire() {
		if d, is := mb.db.DeleteExpired(at, key); is {
			mb.propagateDeletion(d)
			return d.At
		}
	}
	return at
}

// expireCollections deletes the expired keys of a command before it uses them. Large collections take long to free.
func (mb *member) expireCollections(at sim.Time, m *wire.Message) sim.Time {
	if mb.db.Elements == nil || !m.Command.Keyed() || m.Command.Tool() {
		return at
	}
	for _, k := range mb.keysOf(m) {
		at = mb.expireIfNeeded(at, k.Key)
	}
	return at
}

// activeExpireCycle deletes keys that have expired, for so long at most.
func (mb *member) activeExpireCycle(at sim.Time, limit time.Duration) sim.Time {
	if !mb.mayExpire() {
		return at
	}
	expired, until := mb.db.ActiveExpireCycle(at, limit, mb.view, mb.shard)
	for _, d := range expired {
		mb.propagateDeletion(d)
	}
	return until
}

// mayExpire reports whether the node deletes keys that have expired. While writes are paused few versions do.
func (mb *member) mayExpire() bool {
	return mb.repl.Primary && (mb.refusals&paused == 0 || mb.Rules.ExpiresPaused)
}

// propagateDeletion tells replicas, the target of a migration and clients that keep copies of a key that has expired
// or was evicted (propagateDeletion).
func (mb *member) propagateDeletion(d keyspace.Deletion) {
	m := wire.Message{Command: wire.DEL, Keys: 1, Work: mb.Costs.Commands[wire.DEL].Base}
	mb.repl.Feed(m.RequestBytes(), m.Work)
	mb.disk.changes++
	mb.noteKey(d.Key, d.Change)
	if mb.atomic.Exporting() {
		mb.atomic.Write(mb.db.SlotOf(d.Key), m.RequestBytes(), m.Work)
	}
	mb.tracker.wrote(d.Key)
}

// snapshotBytes returns the size of a snapshot that the node would write now: its keys, what has come of slots
// that it does not own yet, and its data beside the keys that clients ask for.
func (mb *member) snapshotBytes() int64 {
	arrived, _ := mb.atomic.Arriving()
	return mb.otherBytes + mb.db.SnapshotBytes() + arrived
}

// Differs returns a slot of which a replica has more or fewer keys than its primary, though it has applied all of the
// stream; slots.Count where there is none.
func (n *Node) Differs() int {
	if n.db.Index == nil || n.repl.Primary || !n.Up() || !n.repl.InSync() {
		return slots.Count
	}
	of := n.common.nodes[n.repl.Link.Primary]
	if !n.repl.SameAs(of.repl) {
		return slots.Count
	}
	return n.db.Differs(&of.db)
}

// MemoryErrors returns by how many bytes the node is wrong about what its keys take, and about what its clients have
// still to get. Both are always 0, or the simulator has a fault.
func (n *Node) MemoryErrors() (keys, outputs int64) {
	outputs = n.unsent
	for i := range n.outputs {
		outputs -= n.outputs[i].unsent
	}
	return n.db.MemoryError(n.repl.Primary), outputs
}
