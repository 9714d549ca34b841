package keyspace

import (
	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A Change is what becomes of a key.
type Change int8

// The changes.
const (
	Unchanged Change = iota
	Added
	Removed
)

// Lacks reports whether the node does not have a key of a slot that it is asked for.
func (db *DB) Lacks(slot slots.Slot, key wire.Key) bool {
	return db.Index.Sparse() && !db.keys.has(db.Index, slot, key)
}

// Has reports whether the node has a key, where the slots of keys are known.
func (db *DB) Has(slot slots.Slot, key wire.Key) bool { return db.keys.has(db.Index, slot, key) }

// HasNth is Has for the key at a place in Index.In, which is faster.
func (db *DB) HasNth(slot slots.Slot, rank int) bool { return db.keys.hasNth(slot, rank) }

// LookupKey looks for a key that a client reads (lookupKey). One that has expired is not found, and is to be deleted.
func (db *DB) LookupKey(at sim.Time, slot slots.Slot, key wire.Key) (found, expired bool) {
	if db.Lacks(slot, key) {
		return false, false
	}
	expired = db.Expires != nil && db.Expires.At[key] <= at
	return !expired, expired
}

// Put adds or removes a key, as the replication stream says.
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

// Write makes a key that a command has written, or deletes it. Not every write makes one: EXPIRE only changes what
// there is.
func (db *DB) Write(at sim.Time, command wire.Command, slot slots.Slot, key wire.Key) Change {
	switch {
	case command.Deletes():
		return db.Delete(key)
	case command == wire.LPOP && db.IsList(key):
		return db.pop(key)
	case command.Grows() || !db.Lacks(slot, key):
		db.hold(at, key)
		if db.Index.Sparse() {
			db.Index.gone.Put(key, false)
			return db.Put(key, true)
		}
	}
	return Unchanged
}

// Delete deletes a key by a command that goes to the replicas, too: a client's, or the node's own (dbDelete).
func (db *DB) Delete(key wire.Key) Change {
	db.release(key)
	if db.IsList(key) {
		db.resize(key, 0, 0)
	}
	if db.Index == nil {
		return Unchanged
	}
	db.Index.gone.Put(key, true)
	return db.Put(key, false)
}

// Rename gives what the first key has, and its TTL, to the second (renameGenericCommand). What that takes is what the
// second key's values take, unless both are lists.
func (db *DB) Rename(at sim.Time, from, to wire.KeyRef) (old, renamed Change) {
	if db.Index == nil || from.Key == to.Key || db.Lacks(from.Slot, from.Key) {
		return Unchanged, Unchanged
	}
	if x := db.Expires; x != nil {
		if x.At[from.Key] <= at {
			return Unchanged, Unchanged
		}
		x.At[to.Key], x.At[from.Key] = x.At[from.Key], 0
	}
	if db.IsList(from.Key) && db.IsList(to.Key) {
		db.resize(to.Key, db.Elements[from.Key], db.Values[from.Key])
	}
	old = db.Delete(from.Key)
	renamed = db.Put(to.Key, true)
	db.Index.gone.Put(to.Key, false)
	db.hold(at, to.Key)
	return old, renamed
}

// Restore takes in a key that another node has sent (restoreCommand).
func (db *DB) Restore(at sim.Time, key wire.Key) Change {
	db.hold(at, key)
	return db.Put(key, true)
}

// GiveAway deletes a key that belongs to another node now. A primary's memory gets free: its replicas share it.
func (db *DB) GiveAway(key wire.Key, primary bool) Change {
	if primary {
		db.release(key)
	}
	return db.Put(key, false)
}

// KeysIn returns how many keys of a slot the node has (COUNTKEYSINSLOT), where the slots of keys are known.
func (db *DB) KeysIn(slot slots.Slot) int { return db.keys.count(db.Index, slot) }

// HasKeysIn reports whether the node has any key of a slot.
func (db *DB) HasKeysIn(slot slots.Slot) bool { return db.KeysIn(slot) > 0 }

// Empty reports whether the node has no key at all, or the slots of keys are not known.
func (db *DB) Empty() bool {
	for slot := slots.Slot(0); db.Index != nil && slot < slots.Count; slot++ {
		if db.HasKeysIn(slot) {
			return false
		}
	}
	return true
}

// Newest appends up to so many keys of a slot, the one that was added last first (GETKEYSINSLOT).
func (db *DB) Newest(slot slots.Slot, count int, keys []wire.Key) []wire.Key {
	return db.keys.split(db.Index, slot).newest(db.Index, count, keys)
}

// Differs returns the first slot of which the node has more or fewer keys than another one; slots.Count if there is
// none.
func (db *DB) Differs(other *DB) int {
	if db.keys.whole == other.keys.whole && len(db.keys.slots)+len(other.keys.slots) == 0 {
		return slots.Count // both have all keys of the same slots
	}
	for slot := range slots.Slot(slots.Count) {
		if db.KeysIn(slot) != other.KeysIn(slot) {
			return int(slot)
		}
	}
	return slots.Count
}

// Untouched returns slots of which the node has all keys, and keeps no record by key. It is empty without an Index.
func (db *DB) Untouched() *slots.Set { return &db.keys.whole }

// EachOwned calls f with the keys that the node has of the slots that are its own in a view.
func (db *DB) EachOwned(view *slots.Table, owner slots.Owner, f func(wire.Key)) {
	for i := range db.Count {
		key := wire.Key(i)
		if slot := db.SlotOf(key); view[slot] == owner && !db.Lacks(slot, key) {
			f(key)
		}
	}
}
