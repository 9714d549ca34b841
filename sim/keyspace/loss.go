package keyspace

import (
	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A LossCause is the reason that a node lost its copy of a key that no client deleted.
type LossCause uint8

// Causes of loss. [Migrated] is normally harmless; the causes listed after it lose data
// unless another node has a copy.
const (
	NotLost       LossCause = iota
	Migrated                // MIGRATE deleted the key after the target acknowledged it
	Dropped                 // the key's slot moved to another node (delKeysInSlot)
	Replaced                // the node loaded a snapshot that lacks the key
	Erased                  // the process restarted without its data
	Down                    // the node that holds the key is down
	NumLossCauses           // number of causes
)

var lossNames = [NumLossCauses]string{"untouched", "given-away", "dropped", "replaced", "erased", "down"}

// String returns a short name for l.
func (l LossCause) String() string { return lossNames[l] }

// Reason returns a phrase for reports that explains why the keys were lost.
func (l LossCause) Reason() string {
	return [NumLossCauses]string{
		"the cause is unknown",
		"no loss was recorded after the migration to the new owner",
		"a node deleted its copy after losing ownership of the slot",
		"the last node with a copy did a full resync from a node without one",
		"the last node with a copy restarted without its data",
		"the only node with a copy is down",
	}[l]
}

// Loss returns the most recent cause of loss for key. [Migrated] is returned only if no
// other cause was recorded.
func (x *Index) Loss(key wire.Key) LossCause {
	if x.losses == nil {
		return NotLost
	}
	return x.losses[key]
}

// RecordLoss records that a copy of key was lost for reason l.
func (x *Index) RecordLoss(key wire.Key, l LossCause) {
	if x.losses == nil {
		x.losses = make([]LossCause, len(x.slot))
	}
	if l > Migrated || x.losses[key] == NotLost {
		x.losses[key] = l
	}
}

// Replace replaces the node's keys with the given set, and records l as the cause for every
// key that is lost as a result.
func (db *DB) Replace(keys KeySet, l LossCause) {
	had, x := db.keys, db.Index
	db.keys = keys
	db.ResetTable()
	if x == nil {
		return
	}
	for slot := range slots.Slot(slots.Count) {
		if had.splitKeys(slot) == nil && keys.splitKeys(slot) == nil && had.primary == keys.primary ||
			had.count(x, slot) == 0 {
			continue
		}
		for rank, key := range x.KeysIn(slot) {
			if had.hasNth(slot, rank) && !keys.hasNth(slot, rank) {
				x.RecordLoss(key, l)
			}
		}
	}
}

// Erase removes all keys, as when the process restarts without its data.
func (db *DB) Erase() {
	db.ReplaceCounted(CountedSet{}, Erased)
	empty := newKeySet(db.Index, slots.None)
	empty.erased = new(db.keys)
	db.Replace(empty, Erased)
	db.RebuildMemory()
	db.ResetTable()
}

// WasErased reports whether [DB.Erase] or [DB.Flush] has removed key from the node's data, even if it has been written
// again. That history belongs to the data, so a full resync replaces it with the primary's. See also [DB.HandOver].
func (db *DB) WasErased(key wire.Key) bool {
	for had := db.keys.erased; had != nil; had = had.erased {
		if had.has(db.Index, db.SlotOf(key), key) {
			return true
		}
	}
	return db.Index != nil && db.Index.erased.Has(key)
}

// HandOver records that the node migrates slot, so that its erased keys stay erased on every later owner.
func (db *DB) HandOver(slot slots.Slot) {
	if db.keys.erased == nil || db.Index == nil {
		return
	}
	for _, key := range db.Index.KeysIn(slot) {
		db.Index.erased.Put(key, db.WasErased(key))
	}
}

// Adopt records that the node is assigned slot without a migration. If it has none of the slot's keys, those that
// should exist are abandoned. If it has some, a repair may yet bring it the others.
func (db *DB) Adopt(at sim.Time, slot slots.Slot) {
	if db.Index == nil || db.HasKeysIn(slot) {
		return
	}
	for _, key := range db.Index.KeysIn(slot) {
		if !db.Index.Gone(key) && !db.KeyIsExpired(at, key) {
			db.Index.abandoned.Put(key, true)
		}
	}
}

// WasAbandoned reports whether [DB.Adopt] has left key behind, even if it has been written again.
func (x *Index) WasAbandoned(key wire.Key) bool { return x.abandoned.Has(key) }
