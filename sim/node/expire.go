package node

import (
	"math"
	"time"

	"hotslot/sim"
	"hotslot/sim/keyspace"
	"hotslot/sim/migration"
	"hotslot/sim/replication"
	"hotslot/sim/serverstats"
	"hotslot/sim/slots"
	"hotslot/sim/versions"
	"hotslot/sim/wire"
)

// setExpire updates the TTLs of the keys of write m. It reports whether m operates on
// the lock that guards a key, rather than on the key itself.
func (db *database) setExpire(at sim.Time, m *wire.Message) (isLock bool) {
	x := db.keys.Expires
	if x == nil {
		return false
	}
	if m.Flags&wire.FlagLock != 0 {
		if expiry, changed := x.Lock(at, m); changed {
			db.propagateExpire(at, replication.LockExpires, m.Key, expiry)
		}
		return true
	}
	for _, k := range db.proc.keysOf(m) {
		old := x.At[k.Key]
		x.SetExpire(at, m, k.Key)
		if x.At[k.Key] != old {
			db.propagateExpire(at, replication.KeyExpires, k.Key, x.At[k.Key])
		}
	}
	return false
}

// propagateExpire replicates the expiry time of a key or lock. Versions before 7.0 send
// a relative TTL, which starts only when the replica applies it.
func (db *database) propagateExpire(at sim.Time, kind replication.EffectKind, key wire.Key, expiry sim.Time) {
	if db.proc.env.Behavior.ReplicatesRelativeTTL && expiry > at && expiry < sim.Never {
		expiry -= at
	}
	db.repl.RecordEffect(replication.Effect{Kind: kind, Key: key, Expiry: expiry})
}

// applyExpire is the replica's side of propagateExpire.
func (db *database) applyExpire(at sim.Time, e replication.Effect) {
	expiry := e.Expiry
	if db.proc.env.Behavior.ReplicatesRelativeTTL && expiry > 0 && expiry < sim.Never {
		expiry += at
	}
	if e.Kind == replication.LockExpires {
		db.keys.Expires.SetLock(e.Key, expiry)
	} else {
		db.keys.Expires.Set(e.Key, expiry)
	}
}

// mayExpire reports whether the node deletes expired keys. Replicas wait for a DEL from
// their primary, and only old versions delete keys while writes are paused.
func (db *database) mayExpire() bool {
	return db.repl.Primary && (!db.pause.active || db.proc.env.Behavior.ExpiresPaused)
}

// expireIfNeeded deletes key if it has expired. It returns the time at which the
// deletion ends, and leaves it to the caller to charge the thread.
func (db *database) expireIfNeeded(at sim.Time, key wire.Key) sim.Time {
	if db.mayExpire() {
		if d, deleted := db.keys.DeleteExpired(at, key); deleted {
			db.propagateDeletion(d)
			db.proc.usage.RecordExpiration(d.At, d.Key, d.Duration)
			return d.At
		}
	}
	return at
}

// activeExpireCycle deletes expired keys for up to the given time limit.
func (db *database) activeExpireCycle(at sim.Time, limit time.Duration, view *slots.Table, shard slots.Owner) sim.Time {
	if db.keys.Expires == nil || !db.mayExpire() {
		return at
	}
	expired, end := db.keys.ActiveExpireCycle(at, limit, view, shard)
	for _, d := range expired {
		db.propagateDeletion(d)
		db.proc.usage.RecordExpiration(d.At, d.Key, d.Duration)
	}
	db.proc.sampleLatency(latencyExpireCycle, end, end.Sub(at))
	return db.proc.spendUntil(at, serverstats.Expiration, end)
}

// makeRoom enforces maxmemory before command m runs. The buffers argument is the memory used by
// output buffers. It returns wire.OutOfMemory if m may need more memory and no key can
// be evicted, and wire.OK otherwise.
func (db *database) makeRoom(at sim.Time, m *wire.Message, buffers int64) (sim.Time, wire.Status) {
	isImport := m.Command == wire.SYNCSLOTS
	if isImport && db.proc.env.Behavior.Atomic == versions.AtomicPull { // isSafeToPerformEvictions in Redis 8.4
		return at, wire.OK
	}
	if bytes := m.RequestBytes(); bytes >= wire.BigArgBytes { // The argument is already in memory.
		buffers += bytes
	}
	at, full := db.performEvictions(at, buffers)
	if m.Command == wire.RESTORE && db.keys.IsFullOfCounted() && !db.keys.Evicting() {
		full = true
	}
	if full && (m.Command.DenyOOM() || isImport && migration.SyncKind(m.Key).HasData()) {
		return at, wire.OutOfMemory
	}
	return at, wire.OK
}

// performEvictions evicts keys until the keys and buffers fit in maxmemory or the time
// limit is reached. The result named full is true if they do not fit and no key can be
// evicted. Replicas never evict (replica-ignore-maxmemory), and nothing is evicted while
// writes are paused.
func (db *database) performEvictions(at sim.Time, buffers int64) (end sim.Time, full bool) {
	if !db.repl.Primary {
		return at, false
	}
	_, importing := db.atomic.ImportedBytes()
	available := db.keys.Memory.Maxmemory - importing - buffers
	if db.pause.active {
		available = math.MaxInt64
	}
	evicted, end, full := db.keys.PerformEvictions(at, available)
	for _, d := range evicted {
		db.propagateDeletion(d)
		db.proc.usage.RecordEviction(d.At, d.Key, d.Elements, d.Duration)
	}
	db.proc.sampleLatency(latencyEvictionCycle, end, end.Sub(at))
	return db.proc.spendUntil(at, serverstats.Eviction, end), full
}

// evicting reports whether eviction hit its time limit and continues in the next cycle.
// Without timers, it continues with the next command instead.
func (db *database) evicting() bool {
	return db.proc.env.Timers && db.repl.Primary && db.keys.Evicting()
}

// propagateDeletion propagates the deletion of an expired or evicted key.
func (db *database) propagateDeletion(d keyspace.Deletion) {
	del, slot := db.feedDel(db.keys.NameBytes(d.Key)), db.keys.SlotOf(d.Key)
	db.dirty++
	if keyspace.IsCounted(d.Counted.Key) {
		slot = d.Counted.Slot
		db.propagateCounted(slot, keyspace.SpanOf(d.Counted.Key), false)
	} else {
		db.propagateChange(d.Key, d.Change)
		db.tracker.invalidate(d.Key)
	}
	if db.atomic.Exporting() {
		db.atomic.BufferWrite(slot, del.Bytes, del.Work)
	}
}
