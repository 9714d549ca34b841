package keyspace

import (
	"math/bits"
	"slices"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A KeySet is which keys a node has, or a snapshot. Of most slots it has all keys or none; the others are kept key by
// key from the first that is written, deleted, moved or lost.
type KeySet struct {
	of    slots.Owner // it has the slots that this primary had when the run began; slots.None: it has none
	slots []slotKeys  // those that are kept key by key, in no order
	place []uint16    // by slot: 1 more than its place there; nil as long as there are none
	whole slots.Set   // the others that it has
}

// slotKeys is which keys of a slot a node has.
type slotKeys struct {
	slot  slots.Slot
	count uint32
	has   sim.Bitset[uint32] // by rank
}

// newKeySet returns the keys of the slots of a primary when the run begins, or none.
func newKeySet(x *Index, of slots.Owner) KeySet {
	k := KeySet{of: of}
	if x != nil {
		if of == slots.None {
			x.arrange()
		} else {
			k.whole = *x.owners.Owned(of)
		}
		for _, slot := range x.holes {
			k.split(x, slot)
		}
	}
	return k
}

// split returns the keys of a slot, which are kept key by key from now on.
func (k *KeySet) split(x *Index, slot slots.Slot) *slotKeys {
	if k.place == nil {
		k.place = make([]uint16, slots.Count)
	}
	if i := k.place[slot]; i > 0 {
		return &k.slots[i-1]
	}
	n := len(x.In(slot))
	s := slotKeys{slot: slot, has: make([]uint64, (n+63)/64)}
	if k.whole.Has(slot) {
		k.whole.Remove(slot)
		for rank, key := range x.In(slot) {
			if !x.absent.Has(key) {
				s.put(uint32(rank), true)
			}
		}
	}
	k.slots = append(k.slots, s)
	k.place[slot] = uint16(len(k.slots))
	return &k.slots[len(k.slots)-1]
}

// splitKeys returns the keys of a slot that is split, else nil.
func (k *KeySet) splitKeys(slot slots.Slot) *slotKeys {
	if k.place == nil || k.place[slot] == 0 {
		return nil
	}
	return &k.slots[k.place[slot]-1]
}

// has reports whether the set has a key.
func (k *KeySet) has(x *Index, slot slots.Slot, key wire.Key) bool {
	return k.whole.Has(slot) || x.rank != nil && k.hasNth(slot, int(x.rank[key]))
}

// hasNth reports whether it has the key of a slot that has a rank. That saves a look into the table of all keys.
func (k *KeySet) hasNth(slot slots.Slot, rank int) bool {
	if k.whole.Has(slot) {
		return true
	}
	s := k.splitKeys(slot)
	return s != nil && s.has.Has(uint32(rank))
}

// count returns how many keys of a slot the set has.
func (k *KeySet) count(x *Index, slot slots.Slot) int {
	if k.whole.Has(slot) {
		return len(x.In(slot))
	}
	if s := k.splitKeys(slot); s != nil {
		return int(s.count)
	}
	return 0
}

// put adds or removes a key, and reports whether that changed anything.
func (k *KeySet) put(x *Index, key wire.Key, has bool) bool {
	slot := x.slot[key]
	if k.has(x, slot, key) == has {
		return false
	}
	s := k.split(x, slot) // which needs the ranks, and makes them
	return s.put(x.rank[key], has)
}

// Clone returns a copy that does not change with the set.
func (k *KeySet) Clone() KeySet {
	c := KeySet{of: k.of, whole: k.whole, slots: slices.Clone(k.slots), place: slices.Clone(k.place)}
	for i := range c.slots {
		c.slots[i].has = slices.Clone(c.slots[i].has)
	}
	return c
}

// put adds or removes a key, and reports whether that changed anything.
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

// newest appends up to so many keys, those with the largest numbers first: CLUSTER GETKEYSINSLOT begins with the key
// that was added last.
func (s *slotKeys) newest(x *Index, count int, keys []wire.Key) []wire.Key {
	all := x.In(s.slot)
	for len(s.has) > 0 && s.has[len(s.has)-1] == 0 { // a migration empties the slot from its end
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
