package keyspace

import (
	"math/bits"
	"slices"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A KeySet is the set of keys held by a node or a snapshot. Most slots are either complete
// or empty and need only one bit. A slot is split, meaning tracked key by key, once one of
// its keys is added or removed.
type KeySet struct {
	primary  slots.Owner // primary whose initial slots seeded the set, or slots.None
	slots    []slotKeys  // split slots, unordered
	position []uint16    // index into slots plus 1, or 0 if not split; allocated on first use
	whole    slots.Set   // unsplit slots for which all keys are present
	initial  slots.Set   // slots that seeded the set
	erased   *KeySet     // what the set held when it was last erased, or nil; never modified, so copies share it
}

// slotKeys records which keys of a split slot are present.
type slotKeys struct {
	slot  slots.Slot
	count uint32
	has   sim.Bitset[uint32] // indexed by the key's rank within the slot
}

// newKeySet returns the keys that primary holds at the start of the run, or an empty set if
// primary is slots.None.
func newKeySet(x *Index, primary slots.Owner) KeySet {
	k := KeySet{primary: primary}
	if x != nil {
		if primary == slots.None {
			x.build()
		} else {
			k.whole = *x.owners.Owned(primary)
			k.initial = k.whole
		}
		for _, slot := range x.slotsWithAbsentKeys {
			k.split(x, slot)
		}
	}
	return k
}

// split switches slot to per-key tracking, if necessary, and returns its record.
func (k *KeySet) split(x *Index, slot slots.Slot) *slotKeys {
	if k.position == nil {
		k.position = make([]uint16, slots.Count)
	}
	if i := k.position[slot]; i > 0 {
		return &k.slots[i-1]
	}
	n := len(x.KeysIn(slot))
	s := slotKeys{slot: slot, has: make([]uint64, (n+63)/64)}
	if k.whole.Has(slot) {
		k.whole.Remove(slot)
		for rank, key := range x.KeysIn(slot) {
			if !x.absent.Has(key) {
				s.put(uint32(rank), true)
			}
		}
	}
	k.slots = append(k.slots, s)
	k.position[slot] = uint16(len(k.slots))
	return &k.slots[len(k.slots)-1]
}

// splitKeys returns the record for slot, or nil if the slot is not split.
func (k *KeySet) splitKeys(slot slots.Slot) *slotKeys {
	if k.position == nil || k.position[slot] == 0 {
		return nil
	}
	return &k.slots[k.position[slot]-1]
}

// has reports whether the set contains key. Most keys stay where they started, which
// takes one memory access to find out, whereas the lookup by rank takes four.
func (k *KeySet) has(x *Index, slot slots.Slot, key wire.Key) bool {
	return k.whole.Has(slot) || k.initial.Has(slot) && !x.changed.Has(key) ||
		x.rank != nil && k.hasNth(slot, int(x.rank[key]))
}

// hasNth reports whether the set contains the key with the given rank in slot. Unlike has,
// it needs no rank lookup.
func (k *KeySet) hasNth(slot slots.Slot, rank int) bool {
	if k.whole.Has(slot) {
		return true
	}
	s := k.splitKeys(slot)
	return s != nil && s.has.Has(uint32(rank))
}

// occupied calls yield for each slot in which the set may have keys, in no particular order.
func (k *KeySet) occupied(yield func(slots.Slot) bool) {
	for i := range k.slots {
		if !k.whole.Has(k.slots[i].slot) && !yield(k.slots[i].slot) {
			return
		}
	}
	k.whole.All(yield)
}

// count returns the number of keys that the set contains in slot.
func (k *KeySet) count(x *Index, slot slots.Slot) int {
	if k.whole.Has(slot) {
		return len(x.KeysIn(slot))
	}
	if s := k.splitKeys(slot); s != nil {
		return int(s.count)
	}
	return 0
}

// put adds or removes key and reports whether the set changed.
func (k *KeySet) put(x *Index, key wire.Key, has bool) bool {
	slot := x.slot[key]
	if k.has(x, slot, key) == has {
		return false
	}
	x.changed.Put(key, true)
	s := k.split(x, slot) // must come first because it may build x.rank
	return s.put(x.rank[key], has)
}

// Clone returns a deep copy of k.
func (k *KeySet) Clone() KeySet {
	c := *k
	c.slots, c.position = slices.Clone(k.slots), slices.Clone(k.position)
	for i := range c.slots {
		c.slots[i].has = slices.Clone(c.slots[i].has)
	}
	return c
}

// put adds or removes the key with the given rank and reports whether the set changed.
func (s *slotKeys) put(rank uint32, has bool) bool {
	if !s.has.Put(rank, has) {
		return false
	}
	if has {
		s.count++
	} else {
		s.count--
	}
	return true
}

// newest appends at most the given number of keys, in descending rank order, because
// CLUSTER GETKEYSINSLOT lists the most recently added key first.
func (s *slotKeys) newest(x *Index, count int, keys []wire.Key) []wire.Key {
	all := x.KeysIn(s.slot)
	for len(s.has) > 0 && s.has[len(s.has)-1] == 0 { // a migration empties the slot from the end
		s.has = s.has[:len(s.has)-1]
	}
	for i := len(s.has) - 1; i >= 0 && count > 0; i-- {
		for word := s.has[i]; word != 0 && count > 0; count-- {
			bit := bits.Len64(word) - 1
			word &^= 1 << bit
			keys = append(keys, all[64*i+bit])
		}
	}
	return keys
}
