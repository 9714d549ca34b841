package keyspace

import (
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Snapshot returns the node's keys as a child has them that is forked now.
func (db *DB) Snapshot() KeySet { return db.keys.Clone() }

// SnapshotBytes returns how large a snapshot of the node's keys would be; 0 if the slots of keys are not known.
func (db *DB) SnapshotBytes() (bytes int64) {
	for slot := slots.Slot(0); db.Index != nil && slot < slots.Count; slot++ {
		bytes += db.snapshotBytesOf(slot)
	}
	return bytes
}

func (db *DB) snapshotBytesOf(slot slots.Slot) (bytes int64) {
	split := db.keys.splitKeys(slot) != nil
	switch {
	case !split && !db.HasKeysIn(slot):
		return 0
	case !split && db.Elements == nil && db.SlotBytes != nil:
		return db.SlotBytes[slot]
	}
	db.EachKeyIn(slot, func(key wire.Key) { bytes += db.SnapshotBytesOf(key) })
	return bytes
}

// EachKeyIn calls f with the keys that the node has of a slot. f may delete the key that it gets.
func (db *DB) EachKeyIn(slot slots.Slot, f func(wire.Key)) {
	for rank, key := range db.Index.In(slot) {
		if db.HasNth(slot, rank) {
			f(key)
		}
	}
}

// SnapshotBytesOf returns what a key takes in a snapshot.
func (db *DB) SnapshotBytesOf(key wire.Key) int64 {
	return int64(db.Index.value[key]) + db.NameBytes(key)
}
