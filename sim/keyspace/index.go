package keyspace

import (
	"slices"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// An Index groups the keys of a run by slot and tracks which keys have been deleted or
// lost. The grouping is built lazily, typically when a key first goes missing from a node,
// so runs that never need it do not pay for it.
type Index struct {
	slot      []slots.Slot // slot of each key
	value     []uint32     // value size of each key, in bytes
	owners    *slots.Table // initial slot owners
	scattered bool

	keys  []wire.Key // all keys, grouped by slot
	first []uint32   // start of each slot in keys, plus a final end offset
	rank  []uint32   // position of each key within its slot; nil until built

	absent              sim.Bitset[wire.Key] // keys that do not exist initially
	gone                sim.Bitset[wire.Key] // see Gone
	changed             sim.Bitset[wire.Key] // keys that are absent or were ever added to or removed from any KeySet
	erased              sim.Bitset[wire.Key] // see DB.HandOver
	flushed             sim.Bitset[wire.Key] // see DB.Flush
	abandoned           sim.Bitset[wire.Key] // see DB.Adopt
	slotsWithAbsentKeys []slots.Slot         // slots in which some keys do not exist initially
	removals            []wire.MissCause     // see WhyGone; nil if no key was removed
	losses              []LossCause          // cause of loss for each key; nil if none were lost
	moved               slots.Set            // see Moved
}

// NewIndex returns an Index for keys with the given slots and value sizes in bytes. A nil
// valueOf means that all sizes are 0. The owners table gives the initial owner of each
// slot.
func NewIndex(slotOf []slots.Slot, valueOf []uint32, owners *slots.Table) *Index {
	if valueOf == nil {
		valueOf = make([]uint32, len(slotOf))
	}
	return &Index{slot: slotOf, value: valueOf, owners: owners}
}

// Scatter orders the keys in each slot by hash instead of by number. Call it before the
// index is first used.
func (x *Index) Scatter() { x.scattered = true }

// Sparse reports whether the index has been built, and therefore whether a node might be
// missing keys from its slots. It returns false if x is nil.
func (x *Index) Sparse() bool { return x != nil && x.rank != nil }

// build groups the keys by slot, unless that has already been done.
func (x *Index) build() {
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
	var hashed []uint64 // hash in the high half, key in the low; sorts faster than with a comparator
	for slot := range slots.Slot(slots.Count) {
		keys := x.KeysIn(slot)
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

// MarkAbsent marks keys as not existing at the start of the run.
func (x *Index) MarkAbsent(keys []wire.Key) {
	for _, key := range keys {
		x.absent.Put(key, true)
	}
	x.gone, x.changed = slices.Clone(x.absent), slices.Clone(x.absent)
	for slot := range slots.Slot(slots.Count) {
		if slices.ContainsFunc(x.KeysIn(slot), x.absent.Has) {
			x.slotsWithAbsentKeys = append(x.slotsWithAbsentKeys, slot)
		}
	}
}

// WasAbsent reports whether key was missing at the start of the run.
func (x *Index) WasAbsent(key wire.Key) bool { return x.absent.Has(key) }

// Gone reports whether key is legitimately absent from the cluster: it was never written,
// or it was deleted, expired or evicted.
func (x *Index) Gone(key wire.Key) bool { return x.gone.Has(key) }

// WasEverGone reports whether key has been [Index.Gone] at any time, even if it exists now.
func (x *Index) WasEverGone(key wire.Key) bool {
	return x.WasAbsent(key) || x.WhyGone(key) != wire.KeyNeverWritten
}

// WhyGone returns the reason for the absence of a key that is [Index.Gone].
func (x *Index) WhyGone(key wire.Key) wire.MissCause {
	if x.removals == nil {
		return wire.KeyNeverWritten
	}
	return x.removals[key]
}

// markGone records that key has left the cluster for the given reason.
func (x *Index) markGone(key wire.Key, why wire.MissCause) {
	if x.removals == nil {
		x.removals = make([]wire.MissCause, len(x.slot))
	}
	x.gone.Put(key, true)
	x.removals[key] = why
}

// KeysIn returns the keys that hash to slot, ordered by number unless [Index.Scatter] was
// called. The caller must not modify the result.
func (x *Index) KeysIn(slot slots.Slot) []wire.Key {
	x.build()
	return x.keys[x.first[slot]:x.first[slot+1]]
}

// MarkMoved records that slot or its keys may have moved to another node.
func (x *Index) MarkMoved(slot slots.Slot) { x.moved.Add(slot) }

// Moved reports whether slot has been opened for migration or has changed owner during the
// run.
func (x *Index) Moved(slot slots.Slot) bool { return x.moved.Has(slot) }

// ValueSize returns the size of key's value in bytes.
func (x *Index) ValueSize(key wire.Key) uint32 { return x.value[key] }
