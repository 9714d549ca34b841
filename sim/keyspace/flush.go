package keyspace

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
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
// replicas share their primary's accounting. The keys that have not expired count as erased; see [DB.WasErased].
func (db *DB) Flush(at sim.Time, primary bool) {
	live := newKeySet(db.Index, slots.None)
	db.eachKey(func(key wire.Key) {
		if db.exists(at, wire.KeyRef{Key: key, Slot: db.SlotOf(key)}) {
			live.put(db.Index, key, true)
			db.Index.flushed.Put(key, true)
		}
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
	live.erased = db.keys.erased
	db.keys.erased = &live
	db.ReplaceCounted(CountedSet{}, NotLost)
	db.ResetTable()
}

// WasFlushed reports whether [DB.Flush] has erased key on any node.
func (x *Index) WasFlushed(key wire.Key) bool { return x.flushed.Has(key) }
