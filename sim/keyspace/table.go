package keyspace

import (
	"math/bits"
	"time"

	"hotslot/sim/slots"
)

// A hashTable is the main dictionary of a node that has one for all its keys (dict.c, until Redis 7.2). It doubles with
// the first key that has no bucket of its own. Then there are two tables, until all buckets have been moved: one by
// each command on a key, and some by serverCron (dictExpand, _dictRehashStep, incrementallyRehash).
type hashTable struct {
	buckets int
	old     int // buckets of the old table that have not been moved
}

// grow makes room for so many keys.
func (t *hashTable) grow(keys int) {
	if keys > t.buckets {
		t.buckets = 1 << bits.Len(uint(max(keys, 4)-1))
		t.old = t.buckets / 2
	}
}

// settle makes the table what it is after so many keys have come at a thousand a second, as serverCron has moved 64
// buckets for each of them.
func (t *hashTable) settle(keys int) {
	const moved = 64
	t.buckets = 0
	t.grow(keys)
	t.old = max(0, t.old-moved*(keys-t.old))
}

// TableMayGrow reports whether the hash table of some primary doubles if clients write the keys that it lacks, and is
// so large that they notice.
func (k *Keys) TableMayGrow(owners *slots.Table) bool {
	const noticed = 1 << 18 // keys
	if !k.OneTable || len(k.Missing) == 0 || len(k.Slots) <= noticed {
		return false
	}
	all, lacking := make([]uint, int(slots.None)+1), make([]uint, int(slots.None)+1)
	for _, slot := range k.Slots {
		all[owners[slot]]++
	}
	for _, key := range k.Missing {
		lacking[owners[k.Slots[key]]]++
	}
	for i, keys := range all {
		if keys > noticed && bits.Len(keys-1) > bits.Len(max(1, keys-lacking[i])-1) {
			return true
		}
	}
	return false
}

// bucketBytes is a pointer.
const bucketBytes = 8

// TableBytes returns what the hash table takes beyond a bucket for each key.
func (db *DB) TableBytes() int64 {
	if db.used == nil || !db.OneTable {
		return 0
	}
	t := &db.used.table
	buckets := t.buckets - db.used.all.Len()
	if t.old > 0 {
		buckets += t.buckets / 2
	}
	return int64(buckets) * bucketBytes
}

// RehashStep moves a bucket, if the table has grown, and returns what that costs a command.
func (db *DB) RehashStep() time.Duration {
	if db.used == nil || !db.OneTable || db.used.table.old == 0 {
		return 0
	}
	db.used.table.old--
	return db.Costs.Rehash
}

// Rehash moves buckets for a millisecond, if the table has grown, and returns how long that took.
func (db *DB) Rehash() time.Duration {
	const bucketsInTime = 7000
	if db.used == nil || !db.OneTable || db.used.table.old == 0 {
		return 0
	}
	t := &db.used.table
	moved := min(t.old, bucketsInTime)
	t.old -= moved
	return time.Millisecond * time.Duration(moved) / bucketsInTime
}
