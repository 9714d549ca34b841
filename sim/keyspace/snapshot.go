package keyspace

import (
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Snapshot returns a copy of the node's current keys, as a forked child would see them.
func (db *DB) Snapshot() KeySet { return db.keys.Clone() }

// SnapshotBytes returns the size of a snapshot of the node's data. Without an [Index], it leaves
// out the simulated keys.
func (db *DB) SnapshotBytes() int64 {
	bytes := int64(db.counted.total.SnapshotBytes)
	if db.Index == nil {
		return bytes
	}
	for slot := range db.keys.occupied {
		bytes += db.snapshotBytesOf(slot)
	}
	return bytes
}

func (db *DB) snapshotBytesOf(slot slots.Slot) (bytes int64) {
	split := db.keys.splitKeys(slot) != nil
	switch {
	case !split && db.CountKeysInSlot(slot) == 0:
		return 0
	case !split && db.Elements == nil && db.SlotBytes != nil:
		return db.SlotBytes[slot]
	}
	db.EachKeyIn(slot, func(key wire.Key) { bytes += db.SnapshotBytesOf(key) })
	return bytes
}

// EachKeyIn calls f for each key that the node holds in slot. It is safe for f to delete
// the key it is given.
func (db *DB) EachKeyIn(slot slots.Slot, f func(wire.Key)) {
	for rank, key := range db.Index.KeysIn(slot) {
		if db.HasNth(slot, rank) {
			f(key)
		}
	}
}

// SnapshotBytesOf returns the size of key and its value in a snapshot.
func (db *DB) SnapshotBytesOf(key wire.Key) int64 {
	return int64(db.Index.value[key]) + db.NameBytes(key)
}
