package keyspace

import (
	"testing"
	"time"

	"hotslot/internal/scenario/schema"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A table doubles with the key that is one too many, whether a migration or the replication stream brings it. Each node
// moves its own buckets, and is slow only until then.
func TestTableGrowsWithoutALimit(t *testing.T) {
	k, first, second, replica := even(2 * smallTable)
	k.OneTable, k.Costs.Rehash = true, time.Microsecond
	first.Write(0, wire.DEL, 0, 0)
	if first.Restore(0, 1); first.table.old != 0 {
		t.Fatal("the table has doubled though each key has a bucket")
	}
	first.Restore(0, 3)
	second.GiveAway(3, true)
	if first.table.old == 0 || first.RehashStep() == 0 || second.table.old != 0 || replica.table.old != 0 {
		t.Fatal("the target does not rehash, or another node does")
	}
	replica.Put(3, true)
	for first.Rehash() > 0 {
	}
	if first.table.old != 0 || first.RehashStep() != 0 || replica.RehashStep() == 0 {
		t.Error("the target still rehashes, or has moved the buckets of its replica")
	}
}

// A replica shares the account of memory with its primary, but does none of its work.
func TestReplicaRehashesItsOwnTable(t *testing.T) {
	k, _, _, _ := even(16)
	k.OneTable, k.Memory.Maxmemory, k.Costs.Rehash = true, 1<<20, time.Microsecond
	first, second, replica := New(k, 0, 0), New(k, 1, 1), New(k, 2, 0)
	replica.ShareMemory(&first)
	Fill([]*DB{&first, &second, &replica}, k.Index.owners)
	first.Restore(0, 1)
	replica.Put(1, true)
	if replica.Rehash() == 0 || first.Rehash() == 0 {
		t.Error("one table has not grown, or another node has moved its buckets")
	}
}

// A table gives its memory back once less than a tenth of it is used. Until all is moved there are two.
func TestTableShrinks(t *testing.T) {
	const keys = 1 << 17
	k, _, _, _ := even(keys)
	k.OneTable, k.Memory.Maxmemory = true, 1<<30
	db := New(k, 0, 0)
	for key := range wire.Key(keys) {
		db.Restore(0, key)
	}
	left := keys
	for _, step := range []struct{ keys, during, after int }{
		{keys/10 + 1, 0, keys},
		{keys / 10, keys + keys/8, keys / 8},
	} {
		for db.Rehash() > 0 {
		}
		for ; left > step.keys; left-- {
			db.Delete(wire.Key(left - 1))
		}
		buckets := func() int { return int(db.TableBytes()/bucketBytes) + left }
		if db.Rehash() > 0 && buckets() != step.during {
			t.Errorf("%d keys: %d buckets while they are moved", left, buckets())
		}
		for db.Rehash() > 0 {
		}
		if buckets() != step.after {
			t.Errorf("%d keys: %d buckets", left, buckets())
		}
	}
}

// A slot takes memory from its first key until its last one is gone.
func TestMemoryOfSlots(t *testing.T) {
	k, _, _, _ := even(4)
	k.Slot, k.Memory.Maxmemory = 1000, 1<<20
	db := New(k, 0, 0)
	for i, step := range []struct {
		command     wire.Command
		key         wire.Key
		keys, slots int64
	}{{wire.SET, 0, 1, 1}, {wire.SET, 2, 2, 1}, {wire.SET, 1, 3, 2}, {wire.DEL, 0, 2, 2}, {wire.DEL, 2, 1, 1}} {
		db.Write(0, step.command, k.SlotOf(step.key), step.key)
		if _, bytes := db.UsedMemory(); bytes != step.keys*k.SizeOf(0)+step.slots*k.Slot {
			t.Errorf("step %d: %d bytes", i, bytes)
		}
	}
}

// A promotion counts a node's memory anew, and leaves its hash table as it is.
func TestPromotionKeepsTheTable(t *testing.T) {
	const keys = 1<<16 + 1
	m := schema.Default[Memory]()
	m.Maxmemory = 1 << 30
	db := New(&Keys{Dataset: Dataset{Count: keys, Values: make([]uint32, keys)}, Costs: new(Costs), Memory: m,
		OneTable: true}, 0, 0)
	Fill([]*DB{&db}, slots.Whole(0))
	if db.Rehash() == 0 {
		t.Fatal("a table that has just doubled does not rehash")
	}
	for db.Rehash() > 0 {
	}
	before := db.TableBytes()
	if db.RebuildMemory(); db.TableBytes() != before || db.Rehash() > 0 {
		t.Errorf("the table takes %d bytes, and took %d", db.TableBytes(), before)
	}
}
