package slots

import (
	"math"
	"math/bits"
)

// A Set is a bitmap of slots, like the one in a cluster bus packet header. The zero value is
// the empty set.
type Set [Count / 64]uint64

// Has reports whether s contains slot.
func (s *Set) Has(slot Slot) bool { return s[slot/64]>>(slot%64)&1 != 0 }

// Add adds slot to s.
func (s *Set) Add(slot Slot) { s[slot/64] |= 1 << (slot % 64) }

// AddAll adds the slots of other to s.
func (s *Set) AddAll(other *Set) {
	for i, word := range other {
		s[i] |= word
	}
}

// Remove removes slot from s.
func (s *Set) Remove(slot Slot) { s[slot/64] &^= 1 << (slot % 64) }

// Len returns the number of slots in s.
func (s *Set) Len() (n int) {
	for _, word := range s {
		n += bits.OnesCount64(word)
	}
	return n
}

// All yields the slots in s in ascending order.
func (s *Set) All(yield func(Slot) bool) {
	for w := range s {
		for word := s[w]; word != 0; word &= word - 1 {
			if !yield(Slot(64*w + bits.TrailingZeros64(word))) {
				return
			}
		}
	}
}

// Ranges yields the maximal ranges of consecutive slots in s, in ascending order.
func (s *Set) Ranges(yield func(Range) bool) {
	for first := s.next(0, 0); first < Count; {
		end := s.next(first, math.MaxUint64)
		if !yield(Range{Slot(first), Slot(end - 1)}) {
			return
		}
		first = s.next(end, 0)
	}
}

// next returns the first slot at or after slot whose bit differs from the
// corresponding bit of the given mask, or Count if there is none. Pass 0 to find a
// set bit, or all ones to find a clear bit.
func (s *Set) next(slot uint, from uint64) uint {
	for w, mask := slot/64, uint64(math.MaxUint64)<<(slot%64); w < Count/64; w, mask = w+1, math.MaxUint64 {
		if word := (s[w] ^ from) & mask; word != 0 {
			return 64*w + uint(bits.TrailingZeros64(word))
		}
	}
	return Count
}

// HasAny reports whether s contains any slot in r.
func (s *Set) HasAny(r Range) bool { return s.next(uint(r.First), 0) <= uint(r.Last) }

// Put adds or removes the slots in r, so that their membership in s matches the
// boolean argument.
func (s *Set) Put(r Range, in bool) {
	for w := r.First / 64; w <= r.Last/64; w++ {
		first, last := max(r.First, 64*w)%64, min(r.Last, 64*w+63)%64
		mask := uint64(math.MaxUint64) >> (63 - last + first) << first
		s[w] &^= mask
		if in {
			s[w] |= mask
		}
	}
}

// Without returns a new set of the slots that are in s but not in other.
func (s *Set) Without(other *Set) *Set {
	rest := *s
	for w := range rest {
		rest[w] &^= other[w]
	}
	return &rest
}

// Owned returns the set of slots that node owns.
func (t *Table) Owned(node Owner) *Set {
	s := new(Set)
	for r, owner := range t.All {
		if owner == node {
			s.Put(r, true)
		}
	}
	return s
}
