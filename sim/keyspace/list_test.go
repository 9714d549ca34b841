package keyspace

import (
	"testing"

	"pgregory.net/rapid"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// newList returns a DB whose only key is a list.
func newList(length int, element uint32) *DB {
	k := &Keys{
		Overhead: clusterOverhead,
		Dataset: Dataset{Count: 1, Values: []uint32{element * uint32(length)}, Elements: []uint32{uint32(length)},
			Types: []Type{List}, Slots: []slots.Slot{0}},
		Costs:  new(Costs),
		Memory: Memory{Maxmemory: 1 << 20},
	}
	k.Index = NewIndex(k.Slots, k.Values, slots.Even(1))
	db := New(k, 0, 0)
	if length == 0 {
		db.Delete(0)
	} else {
		db.track(0, 0)
	}
	return &db
}

// List length and memory accounting stay correct under any sequence of pushes, pops and
// deletes.
func TestLists(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		const element = 100
		length := rapid.IntRange(0, 3).Draw(t, "length")
		db := newList(length, element)
		commands := []wire.Command{wire.LPUSH, wire.LPUSH, wire.LPOP, wire.LPOP, wire.HGETALL, wire.DEL}
		for i, c := range rapid.SliceOf(rapid.SampledFrom(commands)).Draw(t, "commands") {
			at := sim.Time(i)
			needsKey := c == wire.LPOP || c == wire.DEL
			if nothing := db.FindsNothing(at, c, []wire.KeyRef{{}}); nothing != (needsKey && length == 0) {
				t.Fatalf("%v on %d elements: FindsNothing = %v", c, length, nothing)
			} else if nothing || !c.Writes() {
				continue
			}
			db.Resize(at, &wire.Message{Command: c, Size: element}, []wire.KeyRef{{}})
			if c == wire.LPUSH {
				length++
			} else if length--; c == wire.DEL {
				length = 0
			}
			db.Write(at, c, 0, 0)
		}
		bytes := int64(0)
		if length > 0 {
			bytes = clusterOverhead.EntryBytes(16, List, int64(length), element*int64(length))
		}
		total, _ := db.ListStats()
		if _, used := db.UsedMemory(); int(db.Elements[0]) != length || int(total) != length ||
			db.Has(0, 0) != (length > 0) || used != bytes ||
			AccountingErrors([]*DB{db}, func(int) bool { return true })[0] != 0 {

			t.Fatalf("got %d elements, %d bytes, exists %v; want %d elements, %d bytes", db.Elements[0], used,
				db.Has(0, 0), length, bytes)
		}
	})
}
