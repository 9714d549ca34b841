package keyspace

import (
	"slices"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// An Index is all keys of a run by their slots, and which of them need not be anywhere. It sorts them when a node
// lacks a key for the first time: until then nothing is kept, and nobody has to look.
type Index struct {
	slot      []slots.Slot // by key
	value     []uint32     // by key: bytes of its value
	owners    *slots.Table // when the run begins
	scattered bool

	keys  []wire.Key // by slot, and in each in the order of their numbers
	first []uint32   // by slot: where its keys begin; and the end of all
	rank  []uint32   // by key: its place among those of its slot; nil until they are sorted

	absent sim.Bitset[wire.Key] // not there when the run begins
	gone   sim.Bitset[wire.Key] // see Gone
	holes  []slots.Slot         // slots of absent keys
	losses []Loss               // by key; nil: none is lost
	moved  slots.Set            // their keys need not be where they were
}

// NewIndex returns the index of keys numbered from 0 with these slots and sizes of values in bytes (nil: all 0), whose
// slots belong to these primaries when the run begins.
func NewIndex(slotOf []slots.Slot, valueOf []uint32, owners *slots.Table) *Index {
	if valueOf == nil {
		valueOf = make([]uint32, len(slotOf))
	}
	return &Index{slot: slotOf, value: valueOf, owners: owners}
}

// Scatter puts the keys of each slot in the order of a hash table instead of that of their numbers.
func (x *Index) Scatter() { x.scattered = true }

// Sparse reports whether a node may lack a key of its slots.
func (x *Index) Sparse() bool { return x != nil && x.rank != nil }

// arrange sorts the keys, unless they are.
func (x *Index) arrange() {
	if x.rank != nil {
		return
	}
	x.keys, x.rank = make([]wire.Key, len(x.slot)), make([]uint32, len(x.slot))
	x.first = make([]uint32, slots.Count+1)
	for _, slot := range x.slot {
		x.first[slot+1]++
	}
	for slot := range slots.Count {
		x.first[slot+1] += x.first[slot]
	}
	next := slices.Clone(x.first)
	for key, slot := range x.slot {
		x.rank[key] = next[slot] - x.first[slot]
		x.keys[next[slot]] = wire.Key(key)
		next[slot]++
	}
	if !x.scattered {
		return
	}
	var hashed []uint64 // the upper half of a hash, then the key: numbers sort faster than with a function
	for slot := range slots.Slot(slots.Count) {
		keys := x.In(slot)
		hashed = hashed[:0]
		for _, key := range keys {
			hashed = append(hashed, sim.Mix(uint64(key))>>32<<32|uint64(key))
		}
		slices.Sort(hashed)
		for rank, h := range hashed {
			keys[rank], x.rank[wire.Key(h)] = wire.Key(h), uint32(rank)
		}
	}
}

// Lack says which keys are not there when the run begins.
func (x *Index) Lack(keys []wire.Key) {
	for _, key := range keys {
		x.absent.Put(key, true)
	}
	x.gone = slices.Clone(x.absent)
	for slot := range slots.Slot(slots.Count) {
		if slices.ContainsFunc(x.In(slot), x.absent.Has) {
			x.holes = append(x.holes, slot)
		}
	}
}

// Gone reports whether a key need not be anywhere: it was not there when the run began and no client has written it, or
// it was deleted, has expired or was evicted.
func (x *Index) Gone(key wire.Key) bool { return x.gone.Has(key) }

// In returns the keys of a slot, in the order of their numbers unless they are scattered.
func (x *Index) In(slot slots.Slot) []wire.Key {
	x.arrange()
	return x.keys[x.first[slot]:x.first[slot+1]]
}

// Move notes that a slot, or its keys, may be another node's from now on.
func (x *Index) Move(slot slots.Slot) { x.moved.Add(slot) }

// Moved reports whether a slot has been opened, given away or taken since the run began.
func (x *Index) Moved(slot slots.Slot) bool { return x.moved.Has(slot) }

// Value returns the size of a key's value in bytes.
func (x *Index) Value(key wire.Key) uint32 { return x.value[key] }

// Mean returns the mean size of keys' values in bytes.
func (x *Index) Mean(keys []wire.Key) uint32 {
	if len(keys) == 0 {
		return 0
	}
	sum := uint64(0)
	for _, key := range keys {
		sum += uint64(x.value[key])
	}
	return uint32(sum / uint64(len(keys)))
}
