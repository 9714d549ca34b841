package slots

import (
	"math"
	"math/bits"
)

// A Set is a bitmap of slots, as in the header of a packet of the cluster bus.
type Set [Count / 64]uint64

// Has reports whether a slot is in the set.
func (s *Set) Has(slot Slot) bool { return s[slot/64]>>(slot%64)&1 != 0 }

// Add adds a slot.
func (s *Set) Add(slot Slot) { s[slot/64] |= 1 << (slot % 64) }

// Remove removes a slot.
func (s *Set) Remove(slot Slot) { s[slot/64] &^= 1 << (slot % 64) }

// Len returns the number of slots.
func (s *Set) Len() (n int) {
	for _, word := range s {
		n += bits.OnesCount64(word)
	}
	return n
}

// All yields the slots in ascending order.
func (s *Set) All(yield func(Slot) bool) {
	for w := range s {
		for word := s[w]; word != 0; word &= word - 1 {
			if !yield(Slot(64*w + bits.TrailingZeros64(word))) {
				return
			}
		}
	}
}

// Without returns the slots that another set lacks.
func (s *Set) Without(other *Set) *Set {
	rest := *s
	for w := range rest {
		rest[w] &^= other[w]
	}
	return &rest
}

// Owned returns the slots of a node.
func (t *Table) Owned(node Owner) *Set {
	s := new(Set)
	for w := range s {
		owners := t[64*w : 64*w+64]
		if *(*[63]Owner)(owners) == *(*[63]Owner)(owners[1:]) { // most ranges are long
			if owners[0] == node {
				s[w] = math.MaxUint64
			}
			continue
		}
		for bit, owner := range owners {
			if owner == node {
				s[w] |= 1 << bit
			}
		}
	}
	return s
}
