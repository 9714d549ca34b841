package keyspace

import (
	"encoding/csv"
	"os"
	"slices"
	"strconv"
	"testing"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// readMeasurements reads a CSV file of redis-server 7.0.15 measurements. It returns each
// row's first column and the numbers in its remaining columns.
func readMeasurements(t *testing.T, table string) (names []string, numbers [][]int64) {
	t.Helper()
	f, err := os.Open("testdata/redis-7.0.15/" + table + ".csv")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	rows, err := csv.NewReader(f).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range rows[1:] {
		x := make([]int64, len(row)-1)
		for i := range x {
			if x[i], err = strconv.ParseInt(row[i+1], 10, 64); err != nil {
				t.Fatal(err)
			}
		}
		names, numbers = append(names, row[0]), append(numbers, x)
	}
	return names, numbers
}

// newTwoShards returns count keys that alternate between slots 0 and 1, along with the
// primaries that own those slots and a replica of the first primary.
func newTwoShards(count int) (k *Keys, first, second, replica *DB) {
	slotOf := make([]slots.Slot, count)
	for key := range slotOf {
		slotOf[key] = slots.Slot(key % 2)
	}
	owners := new(slots.Table)
	owners[1] = 1
	k = &Keys{Dataset: Dataset{Count: count, Slots: slotOf, Values: make([]uint32, count)},
		Index: NewIndex(slotOf, nil, owners), Costs: new(Costs)}
	dbs := []DB{New(k, 0, 0), New(k, 1, 1), New(k, 2, 0)}
	return k, &dbs[0], &dbs[1], &dbs[2]
}

// A node holds the keys in its slots until a command or the replication stream deletes
// them.
func TestDelete(t *testing.T) {
	k, first, second, replica := newTwoShards(10)
	if !first.Has(0, 4) || first.Has(1, 5) || !second.Has(1, 5) || first.CountKeysInSlot(0) != 5 ||
		k.Index.Sparse() == false {
		t.Fatal("initial keys are not on the owners of their slots")
	}
	if got := first.Write(0, wire.DEL, 0, 4); got != Removed || !first.IsMissing(0, 4) || !k.Index.Gone(4) {
		t.Errorf("DEL returned change %d, want Removed and the key gone", got)
	}
	if got := first.Write(0, wire.DEL, 0, 4); got != Unchanged {
		t.Errorf("second DEL returned change %d, want Unchanged", got)
	}
	if !first.DifferentSlots(replica).Has(0) || replica.Put(4, false) != Removed ||
		first.DifferentSlots(replica).Len() != 0 {
		t.Error("replica should differ from its primary only until it applies the DEL")
	}
	if first.Write(0, wire.EXPIRE, 0, 4) != Unchanged || first.Write(0, wire.SET, 0, 4) != Added || k.Index.Gone(4) {
		t.Error("SET should recreate a deleted key and EXPIRE should not")
	}
	if got := first.GetKeysInSlot(0, 3, nil); len(got) != 3 || got[0] != 8 || got[2] != 4 {
		t.Errorf("GETKEYSINSLOT = %v, want [8 6 4]", got)
	}
}

// RENAME moves the value and its TTL, unless the key has expired.
func TestRename(t *testing.T) {
	for _, expires := range []sim.Time{10, 30} {
		_, db, _, _ := newTwoShards(10)
		db.Expires = NewExpires([]sim.Time{expires, 0, 50, 0, 0, 0, 0, 0, 0, 0})
		db.Delete(2)
		old, renamed := db.Rename(20, wire.KeyRef{Key: 0}, wire.KeyRef{Key: 2})
		if ok := expires > 20; (old == Removed) != ok || (renamed == Added) != ok || db.Has(0, 2) != ok ||
			ok && db.Expires.At[2] != expires {
			t.Errorf("source expiry %v: got changes %d and %d, destination expiry %v",
				expires, old, renamed, db.Expires.At[2])
		}
	}
}

// Loading a snapshot loses the keys that are not in it. The loss is attributed to the
// snapshot, even if a key was migrated earlier.
func TestLoss(t *testing.T) {
	k, first, _, replica := newTwoShards(10)
	snapshot := replica.Snapshot()
	first.RemoveMigrated(2, true)
	k.Index.RecordLoss(2, Migrated)
	first.Delete(4)
	replica.Replace(first.Snapshot(), Replaced)
	if k.Index.Loss(2) != Replaced || k.Index.Loss(4) != Replaced || k.Index.Loss(6) != NotLost || replica.Has(0, 4) {
		t.Errorf("losses = %v, %v, %v; want replaced, replaced, untouched",
			k.Index.Loss(2), k.Index.Loss(4), k.Index.Loss(6))
	}
	if replica.Replace(snapshot, Replaced); !replica.Has(0, 4) {
		t.Error("snapshot was affected by a later change to the node")
	}
	if replica.Erase(); !replica.Empty() || k.Index.Loss(6) != Erased {
		t.Error("Erase did not remove all keys and record their loss")
	}
}

// A recount of memory must identify the node whose total is wrong, and must not build the key index.
func TestAccountingErrors(t *testing.T) {
	k, _, _, _ := newTwoShards(10)
	k.Overhead, k.Memory.Maxmemory = clusterOverhead, 1<<20
	first, second, replica := New(k, 0, 0), New(k, 1, 1), New(k, 2, 0)
	replica.ShareMemory(&first)
	nodes := []*DB{&first, &second, &replica}
	fill(nodes, k.Index.owners)
	check := func(state string, want ...int64) {
		t.Helper()
		if got := AccountingErrors(nodes, func(i int) bool { return i < 2 }); !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", state, got, want)
		}
	}
	check("initially", 0, 0, 0)
	if k.Index.Sparse() {
		t.Error("the recount built the index")
	}
	first.Delete(4)
	check("after a deletion", 0, 0, 0)
	second.Put(5, false)
	check("after a removal that bypasses the accounting", 0, k.SizeOf(5), 0)
	first.used.bytes++
	check("with a wrong total", 1, k.SizeOf(5), 1)
}

// fill is [Fill] for callers that have not computed the required memory.
func fill(nodes []*DB, view *slots.Table) {
	Fill(nodes, view, nodes[0].RequiredMemory())
}

// Growing the sets of millions of keys would take much of a short run.
func TestFillAllocatesSetsOnce(t *testing.T) {
	allocations := func(keys int) float64 {
		return testing.AllocsPerRun(1, func() {
			data := Dataset{Count: keys, SlotKeys: []int{keys}, Values: make([]uint32, keys),
				ExpireAt: slices.Repeat([]sim.Time{1}, keys)}
			db := New(&Keys{Dataset: data, Memory: Memory{Maxmemory: 1 << 30}}, 0, 0)
			fill([]*DB{&db}, slots.SingleOwner(0))
		})
	}
	const tolerance = 5 // for the runtime's own allocations
	if few, many := allocations(100), allocations(100_000); many > few+tolerance {
		t.Errorf("100 keys take %v allocations, but 100,000 take %v", few, many)
	}
}
