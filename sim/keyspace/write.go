package keyspace

import (
	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A Change reports whether an operation added or removed a key.
type Change int8

// Possible changes.
const (
	Unchanged Change = iota
	Added
	Removed
)

// IsMissing reports whether key, which hashes to slot, is missing from the node. Unlike
// [DB.Has], it works without an [Index], and it assumes that no key is missing until the
// index has been built.
func (db *DB) IsMissing(slot slots.Slot, key wire.Key) bool {
	return db.Index.Sparse() && !db.keys.has(db.Index, slot, key)
}

// Has reports whether the node holds key, which hashes to slot. It requires an [Index].
func (db *DB) Has(slot slots.Slot, key wire.Key) bool { return db.keys.has(db.Index, slot, key) }

// HasNth is a faster [DB.Has] for the key at position rank in [Index.KeysIn].
func (db *DB) HasNth(slot slots.Slot, rank int) bool { return db.keys.hasNth(slot, rank) }

// LookupKey looks up key for a client (lookupKey). An expired key is reported as not found,
// and the caller should delete it with [DB.DeleteExpired].
func (db *DB) LookupKey(at sim.Time, slot slots.Slot, key wire.Key) (found, expired bool) {
	if db.IsMissing(slot, key) {
		return false, false
	}
	expired = db.Expires != nil && db.Expires.At[key] <= at
	return !expired, expired
}

// Put adds or removes key without updating the memory accounting, as when a replica applies
// the replication stream.
func (db *DB) Put(key wire.Key, has bool) Change {
	switch {
	case !db.keys.put(db.Index, key, has):
		return Unchanged
	case has:
		db.resizeTable(1)
		return Added
	}
	db.resizeTable(-1)
	return Removed
}

// Write applies a write command to key, creating or deleting the key as appropriate.
// Commands such as EXPIRE never create a key.
func (db *DB) Write(at sim.Time, command wire.Command, slot slots.Slot, key wire.Key) Change {
	switch {
	case command.Deletes():
		return db.Delete(key)
	case db.isEmptiedBy(command, key):
		if db.Expires != nil {
			db.Expires.Set(key, 0)
		}
		return db.Delete(key)
	case command.Creates() || !db.IsMissing(slot, key):
		db.track(at, key)
		if db.Index.Sparse() {
			db.Index.gone.Put(key, false)
			return db.Put(key, true)
		}
	}
	return Unchanged
}

// Delete deletes key on a primary because of a client command.
func (db *DB) Delete(key wire.Key) Change { return db.deleteFor(key, wire.KeyDeleted) }

// deleteFor deletes key on a primary for the given reason (dbDelete).
func (db *DB) deleteFor(key wire.Key, why wire.MissCause) Change {
	db.untrack(key)
	if db.Resizes(key) {
		db.resize(key, 0, 0)
	}
	if db.Index == nil {
		return Unchanged
	}
	db.Index.markGone(key, why)
	return db.Put(key, false)
}

// Rename moves a value and its TTL between keys (renameGenericCommand), and returns the
// change to each key. The destination keeps its own value size unless both keys can resize.
func (db *DB) Rename(at sim.Time, from, to wire.KeyRef) (old, renamed Change) {
	if db.Index == nil || from.Key == to.Key || db.IsMissing(from.Slot, from.Key) {
		return Unchanged, Unchanged
	}
	if x := db.Expires; x != nil {
		if x.At[from.Key] <= at {
			return Unchanged, Unchanged
		}
		x.Set(to.Key, x.At[from.Key])
		x.Set(from.Key, 0)
	}
	db.copySize(from.Key, to.Key)
	old = db.Delete(from.Key)
	renamed = db.Put(to.Key, true)
	db.Index.gone.Put(to.Key, false)
	db.track(at, to.Key)
	return old, renamed
}

// Restore adds a key migrated from another node (restoreCommand).
func (db *DB) Restore(at sim.Time, key wire.Key) Change {
	db.track(at, key)
	return db.Put(key, true)
}

// RemoveMigrated removes a key that now belongs to another node. Memory is released only if
// primary is set, because replicas share their primary's accounting.
func (db *DB) RemoveMigrated(key wire.Key, primary bool) Change {
	if primary {
		db.untrack(key)
	}
	return db.Put(key, false)
}

// CountKeysInSlot returns the number of simulated keys that the node holds in slot; see also [DB.CountedKeysIn].
// It requires an [Index].
func (db *DB) CountKeysInSlot(slot slots.Slot) int { return db.keys.count(db.Index, slot) }

// CountOwned returns the number of keys that the node holds in the slots of owner, which must be its own shard. It
// includes those that are only counted.
func (db *DB) CountOwned(view *slots.Table, owner slots.Owner) (n int) {
	for slot := range slots.In(slots.Ranges(view, owner)...) {
		if db.Index != nil {
			n += db.CountKeysInSlot(slot)
		} else if db.SlotKeys != nil {
			n += db.SlotKeys[slot]
		}
	}
	return n + int(db.counted.total.Keys+db.counted.total.ExtraKeys)
}

// HasKeysIn reports whether the node holds any key in slot.
func (db *DB) HasKeysIn(slot slots.Slot) bool {
	return db.CountKeysInSlot(slot)+db.CountedKeysIn(slot) > 0
}

// Empty reports whether the node holds no keys. It returns true if the DB has no [Index].
func (db *DB) Empty() bool {
	for slot := slots.Slot(0); db.Index != nil && slot < slots.Count; slot++ {
		if db.HasKeysIn(slot) {
			return false
		}
	}
	return true
}

// GetKeysInSlot appends at most the given number of the node's keys in a slot to the keys
// slice, in the reverse of their order in [Index.KeysIn]. This models CLUSTER
// GETKEYSINSLOT, which lists the newest key first. Counted keys come in between.
func (db *DB) GetKeysInSlot(slot slots.Slot, count int, keys []wire.Key) []wire.Key {
	simulated := db.keys.split(db.Index, slot)
	if db.CountedKeysIn(slot) == 0 {
		return simulated.newest(db.Index, count, keys)
	}
	db.listed = simulated.newest(db.Index, count, db.listed[:0])
	return db.mixInCounted(slot, count, db.listed, keys)
}

// DifferentSlots returns the slots in which the two databases hold different numbers of keys.
func (db *DB) DifferentSlots(other *DB) *slots.Set {
	different := new(slots.Set)
	if db.keys.whole == other.keys.whole && len(db.keys.slots)+len(other.keys.slots) == 0 && db.groups == nil {
		return different // both hold the same complete slots
	}
	for slot := range slots.Slot(slots.Count) {
		if db.CountKeysInSlot(slot) != other.CountKeysInSlot(slot) ||
			db.CountedKeysIn(slot) != other.CountedKeysIn(slot) {
			different.Add(slot)
		}
	}
	return different
}

// CompleteSlots returns the slots in which the node holds every key and needs no per-key
// tracking. The set is empty if the DB has no [Index].
func (db *DB) CompleteSlots() *slots.Set { return &db.keys.whole }

// EachOwned calls f for each key that the node holds in the given owner's slots.
func (db *DB) EachOwned(view *slots.Table, owner slots.Owner, f func(wire.Key)) {
	for i := range db.Count {
		key := wire.Key(i)
		if slot := db.SlotOf(key); view[slot] == owner && !db.IsMissing(slot, key) {
			f(key)
		}
	}
}
