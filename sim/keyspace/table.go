package keyspace

import (
	"math/bits"
	"time"

	"hotslot/sim/slots"
)

// A hashTable models the size of a node's main dictionary in versions that keep all keys in
// one table (dict.c, up to Redis 7.2). The table doubles when the keys outnumber the
// buckets. The old and new tables then coexist until the rehash completes: each key command
// moves one bucket, and serverCron moves a batch (dictExpand, _dictRehashStep,
// incrementallyRehash).
//
// Replicated writes do not advance the rehash in this model, so replicas take longer than
// in Redis. Shrinking is modeled only when maxmemory is set.
type hashTable struct {
	buckets      int // 0 until the keys are first counted
	keys         int // key count; used only without maxmemory
	pendingSteps int // rehash steps remaining
	oldBuckets   int // size of the old table
}

// grow starts a rehash into a larger table if there are more keys than buckets.
func (t *hashTable) grow(keys int) {
	if keys > t.buckets {
		t.buckets = 1 << bits.Len(uint(max(keys, 4)-1))
		t.pendingSteps, t.oldBuckets = t.buckets/2, t.buckets/2
	}
}

// shrink starts a rehash into the smallest table that fits if the table is less than 10%
// full (htNeedsResize, dictResize). Each rehash step skips ten empty buckets.
func (t *hashTable) shrink(keys int) {
	const fill, smallest = 10, 4
	if t.pendingSteps == 0 && t.buckets > smallest && keys*fill < t.buckets {
		t.pendingSteps, t.oldBuckets = 1+t.buckets/fill, t.buckets
		t.buckets = 1 << bits.Len(uint(max(keys, smallest)-1))
	}
}

// preload sizes the table for the given number of keys, with no rehash in progress. A node
// that has had its keys for long has finished it, and one that loads a snapshot allocates
// the final size at once (RDB_OPCODE_RESIZEDB).
func (t *hashTable) preload(keys int) {
	t.buckets = 0
	t.grow(keys)
	t.pendingSteps = 0
}

// smallTable is the largest table, in buckets, whose growth is already included in the
// measured command costs. Tables up to this size are modeled only when maxmemory is set.
const smallTable = 1 << 18

// ResetTable resizes the hash table after all keys have been replaced. Without maxmemory,
// counting the keys is deferred until the next change.
func (db *DB) ResetTable() {
	db.table = hashTable{}
	if db.SingleTable && db.used != nil {
		db.table.preload(db.tableKeys())
	}
}

// tableKeys returns the number of keys in the table of a node that has a maxmemory.
func (db *DB) tableKeys() int { return db.used.all.Len() + int(db.counted.total.Keys) }

// resizeTable updates the table after keys are added (change is positive) or removed.
func (db *DB) resizeTable(change int) {
	t := &db.table
	switch {
	case !db.SingleTable:
	case db.used != nil:
		t.grow(db.tableKeys())
	case db.Count > smallTable || db.groups != nil && db.Samples != nil:
		if t.buckets == 0 {
			t.keys = int(db.counted.total.Keys) - change
			for slot := range slots.Slot(slots.Count) {
				t.keys += db.CountKeysInSlot(slot)
			}
			t.preload(max(t.keys, smallTable))
		}
		t.keys += change
		t.grow(t.keys)
	}
}

// bucketBytes is the size of a bucket, which is one pointer.
const bucketBytes = 8

// TableBytes returns the memory used by the main hash table beyond one bucket per key. It
// is 0 unless maxmemory is set and the node uses a single table.
func (db *DB) TableBytes() int64 {
	if db.used == nil || !db.SingleTable {
		return 0
	}
	return db.table.spareBytes(db.tableKeys())
}

// spareBytes returns the size of t beyond one bucket for each of the given number of keys.
func (t *hashTable) spareBytes(keys int) int64 {
	buckets := max(0, t.buckets-keys) // a replica's table may lag behind the shared key count
	if t.pendingSteps > 0 {
		buckets += t.oldBuckets
	}
	return int64(buckets) * bucketBytes
}

// RehashStep moves one bucket if a rehash is in progress, and returns the CPU time to add
// to the current command.
func (db *DB) RehashStep() time.Duration {
	if db.table.pendingSteps == 0 {
		return 0
	}
	db.table.pendingSteps--
	return db.Costs.Rehash
}

// Rehash advances a rehash for up to a millisecond and returns the CPU time used. It first
// starts shrinking the table if necessary (databasesCron).
func (db *DB) Rehash() time.Duration {
	const bucketsPerMillisecond = 7000
	if db.used != nil {
		db.table.shrink(db.tableKeys())
	}
	moved := min(db.table.pendingSteps, bucketsPerMillisecond)
	db.table.pendingSteps -= moved
	return time.Millisecond * time.Duration(moved) / bucketsPerMillisecond
}
