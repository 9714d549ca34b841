package keyspace

import (
	"math/bits"
	"time"

	"hotslot/sim/slots"
)

// A hashTable is the main dictionary of a node that has one for all its keys (dict.c, until Redis 7.2). It doubles with
// the first key that has no bucket of its own. Then there are two tables, until all buckets have been moved: one by
// each command on a key, and some by serverCron (dictExpand, _dictRehashStep, incrementallyRehash).
// Writes on the replication stream move none here, so a replica takes longer than in Redis.
// If memory has a limit it shrinks, too.
type hashTable struct {
	buckets int // 0 until the keys are counted
	keys    int // if memory has no limit; else usedMemory counts them
	old     int // buckets of the old table that have not been moved
	before  int // buckets of the old table
}

// grow makes room for so many keys.
func (t *hashTable) grow(keys int) {
	if keys > t.buckets {
		t.buckets = 1 << bits.Len(uint(max(keys, 4)-1))
		t.old, t.before = t.buckets/2, t.buckets/2
	}
}

// shrink begins to move the keys into a table that just fits them, if they fill less than a tenth (htNeedsResize,
// dictResize). A step passes ten empty buckets.
func (t *hashTable) shrink(keys int) {
	const fill, smallest = 10, 4
	if t.old == 0 && t.buckets > smallest && keys*fill < t.buckets {
		t.old, t.before = 1+t.buckets/fill, t.buckets
		t.buckets = 1 << bits.Len(uint(max(keys, smallest)-1))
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

// smallTable is how many buckets a table has at most whose growth is part of the measured costs of commands. Smaller
// tables matter only if memory has a limit.
const smallTable = 1 << 18

// ResetTable sizes the table for keys that have replaced all others. Without a limit they are counted at the first
// change.
func (db *DB) ResetTable() {
	db.table = hashTable{}
	if db.OneTable && db.used != nil {
		db.table.settle(db.used.all.Len())
	}
}

// resizeTable notes that the node has got a key, or lost one (-1). A sample's table does not grow.
func (db *DB) resizeTable(change int) {
	t := &db.table
	switch {
	case !db.OneTable:
	case db.used != nil:
		t.grow(db.used.all.Len())
	case db.Count > smallTable && db.Samples == nil:
		if t.buckets == 0 {
			t.keys = -change
			for slot := range slots.Slot(slots.Count) {
				t.keys += db.KeysIn(slot)
			}
			t.grow(max(t.keys, smallTable))
			t.old = 0
		}
		t.keys += change
		t.grow(t.keys)
	}
}

// bucketBytes is a pointer.
const bucketBytes = 8

// TableBytes returns what the hash table takes beyond a bucket for each key.
func (db *DB) TableBytes() int64 {
	if db.used == nil || !db.OneTable {
		return 0
	}
	t := &db.table
	buckets := max(0, t.buckets-db.used.all.Len()) // a replica may not have got the last keys yet
	if t.old > 0 {
		buckets += t.before
	}
	return int64(buckets) * bucketBytes
}

// RehashStep moves a bucket, if the table has grown, and returns what that costs a command.
func (db *DB) RehashStep() time.Duration {
	if db.table.old == 0 {
		return 0
	}
	db.table.old--
	return db.Costs.Rehash
}

// Rehash moves buckets for a millisecond, if the table has grown or shrinks, and returns how long that took
// (databasesCron).
func (db *DB) Rehash() time.Duration {
	const bucketsInTime = 7000
	if db.used != nil {
		db.table.shrink(db.used.all.Len())
	}
	moved := min(db.table.old, bucketsInTime)
	db.table.old -= moved
	return time.Millisecond * time.Duration(moved) / bucketsInTime
}
