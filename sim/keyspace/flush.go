package keyspace

import (
	"time"

	"hotslot/sim/wire"
)

// eachKey calls f for each key that the node holds. It is safe for f to delete the key it is
// given. Without an [Index], the DB cannot tell which keys are its own, and f is not called.
func (db *DB) eachKey(f func(wire.Key)) {
	for key := wire.Key(0); db.Index != nil && int(key) < db.Count; key++ {
		if db.Has(db.SlotOf(key), key) {
			f(key)
		}
	}
}

// FlushCost returns the number of keys that the node holds and the CPU time needed to free them
// and their elements, apart from the time that depends on their size in bytes. Both include
// the keys that a [Sample] leaves out.
func (db *DB) FlushCost() (keys int64, cost time.Duration) {
	perKey := db.Costs.FreeKey
	if db.CompactTables {
		perKey = perKey * compactFreePercent / 100
	}
	var count, total float64
	db.eachKey(func(key wire.Key) {
		if db.Expires != nil && db.Expires.At[key] == 0 {
			return
		}
		weight := db.StandsFor(key)
		count += weight
		total += float64(weight * float64(perKey+db.FreeCost(key, false)))
	})
	return int64(count), time.Duration(total)
}

// Flush deletes all keys (emptyData). Memory is released only if primary is set, because
// replicas share their primary's accounting.
func (db *DB) Flush(primary bool) {
	db.eachKey(func(key wire.Key) {
		if primary {
			db.deleteFor(key, wire.KeyFlushed)
		} else {
			db.Put(key, false)
		}
		if db.Expires != nil {
			db.Expires.Set(key, 0)
			db.Expires.SetLock(key, 0)
		}
		if db.Resizes(key) {
			db.SetListSize(key, ListSize{})
		}
	})
	db.SetUnsimulated(Amount{})
	db.ResetTable()
}
