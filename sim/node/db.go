package node

import (
	"maps"
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/gossip"
	"hotslot/sim/keyspace"
	"hotslot/sim/migration"
	"hotslot/sim/replication"
	"hotslot/sim/serverstats"
	"hotslot/sim/slots"
	"hotslot/sim/versions"
	"hotslot/sim/wire"
)

// A database applies commands to a node's keyspace. It propagates each change to the
// replication stream, to atomic slot migrations and to clients that track the key. Its exported
// methods implement queue.Store.
type database struct {
	proc    *process
	repl    *replication.State
	atomic  *migration.Atomic
	pause   *writePause
	tracker *Tracker // nil unless clients use CLIENT TRACKING

	keys keyspace.DB

	scriptCall wire.Message // storage for the result of callMessage

	// listsCommands makes the node record each command that it replicates, for the command
	// statistics of its replicas.
	listsCommands bool

	// dirty counts key changes since the process started (server.dirty, but never
	// reset by a save). A replica copies the count from its primary.
	dirty int64

	otherBytes int64 // snapshot size of the keys, if they have no index

	// droppedLocally holds the keys that were deleted from this dataset without telling the replicas, by this node or
	// by one whose snapshot it has loaded. Only [DivergentSlot] uses it.
	droppedLocally sim.Bitset[wire.Key]
}

// A snapshot is the contents of an RDB file sent in a full resynchronization.
type snapshot struct {
	keys       keyspace.KeySet
	counted    keyspace.CountedSet
	expires    *keyspace.Expires
	lists      keyspace.ListSizes
	openSlots  []wire.OpenSlot
	otherBytes int64 // see database.otherBytes

	droppedLocally sim.Bitset[wire.Key] // see database.droppedLocally
}

// initOtherBytes adds the initial keys to otherBytes if they have no index.
func (db *database) initOtherBytes(view *slots.Table, shard slots.Owner) {
	if db.keys.Index == nil && db.keys.SlotBytes != nil {
		for slot := range slots.In(slots.Ranges(view, shard)...) {
			db.otherBytes += db.keys.SlotBytes[slot]
		}
	}
}

// reset clears the state that is lost when the process exits, other than the keys.
func (db *database) reset() {
	db.keys.ResetLFU()
	db.dirty = 0
}

// erase deletes all data, for a restart without persistence.
func (db *database) erase(now sim.Time) {
	db.otherBytes = 0
	db.keys.Erase()
	db.droppedLocally = nil
	db.proc.env.primariesMayBeStale = true
	db.proc.env.Observer.Erased(now, db.proc.id)
}

// baseCost returns the mean cost of command m, excluding work on collection elements.
func (db *database) baseCost(m *wire.Message) time.Duration {
	c := &db.proc.env.Costs.Commands[m.Command]
	mean := c.Of(m)
	if costs := db.proc.env.Costs; costs.LargeByte > 0 {
		mean += costs.LargeValues(m)
	}
	if mean > c.Base && m.Keys == 1 && m.Command.HasKeys() && !m.Command.Writes() && db.keys.IsMissing(m.Slot, m.Key) {
		return c.Base // There is no value to copy.
	}
	return mean
}

// elementCost returns the cost of the collection elements that m reads, frees or migrates.
func (db *database) elementCost(m *wire.Message) time.Duration {
	env, keys := db.proc.env, &db.keys
	if keys.Elements == nil {
		return 0
	}
	var sum time.Duration
	switch m.Command {
	case wire.HGETALL:
		return keys.ReadCost(m.Key)
	case wire.DEL, wire.UNLINK:
		lazy := m.Command == wire.UNLINK || keys.Lazy(keys.Memory.LazyDel)
		for _, k := range db.proc.keysOf(m) {
			sum += keys.FreeCost(k.Key, lazy)
		}
	case wire.SET, wire.SETEX: // The old value is freed (dbOverwrite).
		if m.Flags&wire.FlagLock == 0 {
			return keys.FreeCost(m.Key, keys.LazyFree)
		}
	case wire.RENAME:
		if args := db.proc.keysOf(m); len(args) > 1 {
			return keys.FreeCost(args[1].Key, keys.LazyFree)
		}
	case wire.RESTORE:
		return env.Costs.Restore(keys.ShapeOf(m.Slot, m.Key).Elements)
	case wire.MIGRATE:
		for _, key := range env.Orders.Command(m).Keys {
			if keys.Holds(m.Slot, key) {
				sum += env.Costs.Dump(keys.ShapeOf(m.Slot, key).Elements)
			}
		}
	}
	return sum
}

// accessKeys does the per-key work that reads and writes have in common (lookupKey).
// It updates the LRU or LFU state and the hot-key counters. If the data set has
// collections, it also deletes expired keys, because freeing one can be slow.
//
// Like Redis, it leaves the LRU and LFU state alone while a child process exists, to
// avoid copy-on-write.
func (db *database) accessKeys(at sim.Time, m *wire.Message, hasChild bool) sim.Time {
	keyed := m.Command.HasKeys()
	if !keyed && (m.Keys != 1 || !m.Command.Publishes()) {
		return at
	}
	keys := db.proc.keysOf(m)
	db.proc.usage.RecordKeys(at, keys, db.repl.Primary)
	if keyed && !hasChild && db.keys.TracksAccess() {
		for _, k := range keys {
			draw := m.DrawIndex()
			if m.Keys != 1 {
				draw ^= uint64(k.Key) << 32
			}
			db.keys.Touch(at, k.Key, draw, db.repl.Primary)
		}
	}
	if keyed && db.keys.Elements != nil {
		for _, k := range keys {
			at = db.proc.spendUntil(at, serverstats.Expiration, db.expireIfNeeded(at, k.Key))
		}
	}
	return at
}

// read looks up the keys of read command m and adjusts the reply for missing keys.
func (db *database) read(at sim.Time, m *wire.Message) {
	env := db.proc.env
	mayBeStale := !db.repl.Primary || env.primariesMayBeStale
	if !mayBeStale && !db.keys.Index.Sparse() && db.keys.Expires == nil && m.Flags&wire.FlagCached == 0 {
		return // Every key exists and is current.
	}
	observe := mayBeStale && env.Net.Awaited(at, m)
	found := int64(0)
	m.CopyID = 0
	for _, k := range db.proc.keysOf(m) {
		if !db.lookupKeyRead(at, m.ID, k, observe) {
			continue
		}
		found++
		if m.Flags&wire.FlagCached != 0 {
			m.CopyID = env.Observer.Copied(at, db.proc.id, k.Key, m.CopyID)
		}
	}
	switch {
	case m.Keys == 1 && found == 0:
		m.Flags |= wire.FlagNil
	case m.Command == wire.MGET || found == 0:
		m.Size = m.Size * found / int64(m.Keys)
	}
}

// lookupKeyRead reports whether k exists. If it does and the observe argument is true, the
// read is reported to the observer.
func (db *database) lookupKeyRead(at sim.Time, op wire.OpID, k wire.KeyRef, observe bool) bool {
	p := db.proc
	found, expired := db.keys.LookupKey(at, k.Slot, k.Key)
	switch {
	case expired:
		p.usage.RecordMiss(at, op, wire.KeyExpired)
		db.expireIfNeeded(at, k.Key) // The deletion is not charged.
	case !found:
		p.usage.RecordMiss(at, op, db.whyMissing(k))
	case observe:
		p.env.Observer.Read(at, p.id, op, k.Key)
	}
	return found
}

// whyMissing returns the reason why the node does not hold k.
func (db *database) whyMissing(k wire.KeyRef) wire.MissCause {
	x, isReplica := db.keys.Index, !db.repl.Primary
	switch loss := x.Loss(k.Key); {
	case x.Gone(k.Key):
		return x.WhyGone(k.Key)
	case isReplica && db.proc.env.payloads[db.repl.Link.Primary].keys.Has(k.Slot, k.Key):
		return wire.KeyNotReplicated
	case isReplica && (loss == keyspace.Migrated || loss == keyspace.Dropped):
		return wire.KeyMoved
	}
	return wire.KeyLost
}

// Keys returns the keys of m. The result is valid until db is used again.
func (db *database) Keys(m *wire.Message) []wire.KeyRef { return db.proc.keysOf(m) }

// Length returns the number of elements at k, and whether the key exists.
func (db *database) Length(at sim.Time, k wire.KeyRef) (n int, found bool) {
	if _, isCollection := db.keys.CollectionAt(k.Key); isCollection {
		n = int(db.keys.Elements[k.Key])
	}
	found, _ = db.keys.LookupKey(at, k.Slot, k.Key)
	return n, found
}

// Write executes write command m and propagates it. It reports whether the caller
// should charge for feeding the replicas, which is not the case for RESTORE or for a
// command that changes nothing.
func (db *database) Write(at sim.Time, m *wire.Message) bool {
	if calls := db.Calls(m); len(calls) > 0 {
		return db.writeScript(at, m, calls)
	}
	if m.Command.LooksUp() {
		db.lookupKeyRead(at, m.ID, wire.KeyRef{Key: m.Key, Slot: m.Slot}, false)
	}
	if db.changesNothing(at, m) {
		m.Flags |= wire.FlagNil
		db.skipWrite(at, m)
		return false
	}
	if m.Command == wire.RESTORE {
		db.restoreCommand(at, m)
		return false
	}
	db.Propagate(m, nil)
	db.Apply(at, m)
	return true
}

// changesNothing reports whether write m leaves server.dirty as it is, so that Redis does not replicate it.
func (db *database) changesNothing(at sim.Time, m *wire.Message) bool {
	return m.Flags&wire.FlagLock == 0 &&
		(db.keys.FindsNothing(at, m.Command, db.proc.keysOf(m)) || db.keys.TrimsNothing(m))
}

// skipWrite accounts for write m, which changes nothing.
func (db *database) skipWrite(at sim.Time, m *wire.Message) {
	p := db.proc
	if m.Command.Shrinks() {
		if !db.keys.TrimsNothing(m) {
			p.usage.RecordNothingFound(at, m.ID)
		}
		return
	}
	for _, k := range p.keysOf(m) {
		db.expireIfNeeded(at, k.Key)
		p.env.KeyWrites[m.ID.Workload()]++
		if m.Command.Deletes() {
			p.env.Observer.Invalidated(at, k.Key)
		}
	}
}

// Apply makes the changes of write m, which is already in the replication stream.
func (db *database) Apply(at sim.Time, m *wire.Message) {
	if db.keys.Elements != nil {
		db.keys.Resize(at, m, db.proc.keysOf(m))
	}
	if isLock := db.setExpire(at, m); !isLock {
		db.writeKeys(at, m)
	}
}

// writeKeys creates, updates or deletes the keys of write m.
func (db *database) writeKeys(at sim.Time, m *wire.Message) {
	p := db.proc
	keys := p.keysOf(m)
	if m.Command.Renames() && m.Keys > 1 {
		db.rename(at, keys[0], keys[1])
	}
	for _, k := range keys {
		if m.Flags&wire.FlagRefill == 0 { // A cache refill cannot be lost, because the origin has the value.
			p.env.Observer.Wrote(at, p.id, k.Key, m)
		}
		p.env.KeyWrites[m.ID.Workload()]++
		db.tracker.invalidate(k.Key)
		db.propagateChange(k.Key, db.keys.Write(at, m.Command, k.Slot, k.Key))
	}
}

func (db *database) rename(at sim.Time, from, to wire.KeyRef) {
	fromChange, toChange := db.keys.Rename(at, from, to)
	if x := db.keys.Expires; x != nil {
		db.propagateExpire(at, replication.KeyExpires, from.Key, x.At[from.Key])
		db.propagateExpire(at, replication.KeyExpires, to.Key, x.At[to.Key])
	}
	db.propagateChange(from.Key, fromChange)
	db.propagateChange(to.Key, toChange)
}

// propagateChange records in the replication stream that key was added or removed and,
// if it can resize, its new size.
func (db *database) propagateChange(key wire.Key, change keyspace.Change) {
	if db.keys.Resizes(key) {
		elements, bytes := db.keys.Elements[key], db.keys.Values[key]
		db.keys.SetListSize(key, keyspace.ListSize{Elements: elements, Bytes: bytes})
		db.repl.RecordEffect(replication.Effect{
			Kind: replication.ListResized,
			Key:  key,
			Size: [2]uint32{elements, bytes},
		})
	}
	switch change {
	case keyspace.Added:
		db.repl.RecordEffect(replication.Effect{Kind: replication.KeyAdded, Key: key})
	case keyspace.Removed:
		db.repl.RecordEffect(replication.Effect{Kind: replication.KeyRemoved, Key: key})
	}
}

// applyEffect applies a change to a key that a replica has read from the stream.
func (db *database) applyEffect(at sim.Time, e replication.Effect) {
	switch e.Kind {
	case replication.KeyAdded, replication.KeyRemoved:
		db.keys.Put(e.Key, e.Kind == replication.KeyAdded)
	case replication.CountedAdded, replication.CountedRemoved:
		keys := keyspace.Span{First: e.Key, End: e.Key + wire.Key(e.Size[0])}
		db.keys.PutCounted(e.Slot, keys, e.Kind == replication.CountedAdded)
	case replication.KeyExpires, replication.LockExpires:
		db.applyExpire(at, e)
	case replication.ListResized:
		db.keys.SetListSize(e.Key, keyspace.ListSize{Elements: e.Size[0], Bytes: e.Size[1]})
	}
}

// restoreCommand stores a key that another node has sent with MIGRATE.
func (db *database) restoreCommand(at sim.Time, m *wire.Message) {
	if db.keys.Holds(m.Slot, m.Key) && m.Flags&wire.FlagReplace == 0 {
		m.Status = wire.BusyKey
		return
	}
	db.proc.usage.RecordRestore(m.ExecTime)
	db.feed(m, m.ExecTime)
	m.Offset = db.repl.Offset
	db.keys.Index.MarkMoved(m.Slot)
	if keyspace.IsCounted(m.Key) {
		db.putCounted(m.Slot, keyspace.SpanOf(m.Key), true)
		return
	}
	db.importKey(at, m.Key, db.proc.env.Net.Hosts.NodeOf(m))
}

// importKey stores a key that has migrated from source, together with its TTL.
func (db *database) importKey(at sim.Time, key wire.Key, source sim.ActorID) {
	env := db.proc.env
	db.propagateChange(key, db.keys.Restore(at, key))
	if x := db.keys.Expires; x != nil {
		x.Set(key, env.payloads[source].keys.Expires.At[key])
		db.propagateExpire(at, replication.KeyExpires, key, x.At[key])
	}
	env.Observer.Restored(at, db.proc.id, key, db.repl.Offset, source)
}

// importSlots stores all keys of a completed atomic slot migration and counts them in t.
func (db *database) importSlots(at sim.Time, t *migration.Task) {
	source := sim.ActorID(t.Source)
	for slot := range slots.In(t.Ranges...) {
		db.keys.Index.MarkMoved(slot)
		from := db.proc.env.payloads[source].keys
		from.HandOver(slot)
		from.EachShapeIn(slot, func(_ wire.Key, shape keyspace.Shape, n, _ int64) {
			t.Keys += int(n)
			t.Bytes += n * shape.Value
		})
		from.EachKeyIn(slot, func(key wire.Key) { db.importKey(at, key, source) })
		for _, s := range from.CountedSpans(slot) {
			db.putCounted(slot, s, true)
		}
	}
}

// deleteMigrated deletes a key that no longer belongs on this node and replicates the DEL.
func (db *database) deleteMigrated(at sim.Time, key wire.Key) {
	db.feedDel(db.keys.NameBytes(key))
	db.propagateChange(key, db.deleteLocally(at, key))
}

// deleteLocally is like deleteMigrated, but leaves the key on the replicas.
func (db *database) deleteLocally(at sim.Time, key wire.Key) keyspace.Change {
	change := db.keys.RemoveMigrated(key, db.repl.Primary)
	db.tracker.invalidate(key)
	db.proc.env.Observer.Removed(at, db.proc.id, key, db.repl.Offset)
	return change
}

// dropSlots deletes the keys in slots that the node no longer owns (delKeysInSlot).
func (db *database) dropSlots(at sim.Time, lost *gossip.Claim) sim.Time {
	if db.keys.Index == nil {
		return at
	}
	p, dropped := db.proc, int64(0)
	for slot := range lost.All {
		db.keys.Index.MarkMoved(slot)
		db.keys.EachKeyIn(slot, func(key wire.Key) {
			dropped++
			db.keys.Index.RecordLoss(key, keyspace.Dropped)
			if p.env.Behavior.ReplicatesDroppedKeys {
				db.deleteMigrated(at, key)
			} else {
				db.deleteLocally(at, key)
				db.droppedLocally.Put(key, true)
			}
		})
		dropped += db.dropCounted(slot)
	}
	if dropped > 0 {
		p.emit(at, wire.EventKeysDropped, dropped, 0)
	}
	if p.env.Behavior.Atomic == versions.AtomicPull { // A background thread frees the keys (asmTriggerBackgroundTrim).
		return at
	}
	return p.spend(at, serverstats.Migration, time.Duration(dropped)*p.env.Costs.Commands[wire.DEL].Key)
}

// lacksKeyOf reports whether other has a key in slot that db neither has nor has dropped locally.
func (db *database) lacksKeyOf(other *database, slot slots.Slot) bool {
	if db.proc.env.Behavior.ReplicatesDroppedKeys && db.keys.CountedKeysIn(slot) < other.keys.CountedKeysIn(slot) {
		return true
	}
	return slices.ContainsFunc(db.keys.Index.KeysIn(slot), func(key wire.Key) bool {
		return other.keys.Has(slot, key) && !db.keys.Has(slot, key) && !db.droppedLocally.Has(key)
	})
}

// snapshotBytes returns the size of an RDB file of the node's current data, including
// slots that it is still importing.
func (db *database) snapshotBytes() int64 {
	imported, _ := db.atomic.ImportedBytes()
	return db.otherBytes + db.keys.SnapshotBytes() + imported
}

// takeSnapshot returns a copy of the node's data. cluster may be nil.
func (db *database) takeSnapshot(cluster *gossip.State) snapshot {
	s := snapshot{expires: db.keys.Expires.Clone(), lists: maps.Clone(db.keys.ListSizes),
		counted: db.keys.SnapshotCounted()}
	if db.keys.Index != nil {
		s.keys = db.keys.Snapshot()
		s.droppedLocally = slices.Clone(db.droppedLocally)
		if cluster != nil {
			s.openSlots = slices.Clone(cluster.OpenSlots())
		}
	}
	return s
}

// measureSlots returns the size of a snapshot of the given slots and the time to load
// it, along with the number of keys in those slots and the memory that they use.
func (db *database) measureSlots(ranges []slots.Range) (data replication.Part, keys, memory int64) {
	costs := db.proc.env.Costs
	for slot := range slots.In(ranges...) {
		db.keys.EachShapeIn(slot, func(_ wire.Key, shape keyspace.Shape, n, bytes int64) {
			set := costs.Commands[wire.SET].Of(&wire.Message{Keys: 1, Size: shape.Value})
			data.Bytes += n * (shape.Name + shape.Value)
			data.Work += time.Duration(n) * (set + costs.Restore(shape.Elements))
			memory += bytes
			keys += n
		})
	}
	return data, keys, memory
}

// handleSyncEvent transfers the data that goes with replication event e. The forked
// argument is the snapshot that the node's child process is writing.
func (db *database) handleSyncEvent(e wire.Event, forked *snapshot) {
	env := db.proc.env
	switch e.Kind {
	case wire.EventFullResync: // on the primary
		db.proc.usage.Total.FullSyncs++
		env.payloads[e.Node].snapshot = snapshot{
			keys: forked.keys.Clone(), expires: forked.expires.Clone(), lists: maps.Clone(forked.lists),
			openSlots: forked.openSlots, otherBytes: db.otherBytes, counted: forked.counted.Clone(),
		}
		env.Observer.Snapshot(sim.ActorID(e.Node), db.proc.id)
	case wire.EventPartialResync: // on the replica
		env.Observer.Resynced(e.At, db.proc.id, sim.ActorID(e.About))
		db.keys.ShareMemory(env.payloads[e.About].keys)
	case wire.EventSynced: // on the replica
		db.keys.ShareMemory(env.payloads[e.About].keys)
		db.keys.ResetTable()
	}
}

// loadSnapshot replaces the node's data with the snapshot that its primary has sent. It returns
// the slots that were open on the primary.
func (db *database) loadSnapshot() []wire.OpenSlot {
	s := &db.proc.env.payloads[db.proc.id].snapshot
	db.keys.Expires, db.keys.ListSizes, db.otherBytes = s.expires, s.lists, s.otherBytes
	db.keys.ReplaceCounted(s.counted, keyspace.Replaced)
	if db.keys.Index != nil {
		db.keys.Replace(s.keys, keyspace.Replaced)
		db.droppedLocally = s.droppedLocally
	}
	return s.openSlots
}
