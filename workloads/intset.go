package workloads

import "math/bits"

// An intSet is a small set of integers that can be cleared in constant time. It is an
// open-addressing hash table, at most half full, in which an entry is valid only if it
// belongs to the current generation.
type intSet struct {
	entries    []intSetEntry
	shift      uint // hash >> shift is the first position to probe
	generation uint32
}

type intSetEntry struct {
	generation uint32
	number     uint32
}

// newIntSet returns a set with room for the given number of integers. It must be cleared
// before use.
func newIntSet(size int) intSet {
	log := bits.Len(uint(size)) + 1
	return intSet{entries: make([]intSetEntry, 1<<log), shift: 64 - uint(log)}
}

func (s *intSet) clear() {
	s.generation++
	if s.generation == 0 { // after wraparound, stale entries would look valid
		clear(s.entries)
		s.generation = 1
	}
}

// add inserts number and reports whether it was absent.
func (s *intSet) add(number int) bool {
	mask := uint64(len(s.entries) - 1)
	for at := uint64(number) * 0x9e3779b97f4a7c15 >> s.shift; ; at++ { // Fibonacci hashing
		e := &s.entries[at&mask]
		if e.generation != s.generation {
			*e = intSetEntry{s.generation, uint32(number)}
			return true
		}
		if e.number == uint32(number) {
			return false
		}
	}
}
