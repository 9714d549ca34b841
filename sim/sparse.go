package sim

import (
	"iter"
	"math/bits"
)

// A SparseMap holds state for the few active members of a large set, such as the
// connections that have a request in flight. Entries are never deleted explicitly.
// Instead the map drops idle entries whenever it fills up, so it stays small enough for
// the CPU cache however many keys pass through it.
//
// An idle value must behave like the zero value, because it can become one at any time.
// Keys must not be 0. The zero SparseMap is empty and ready to use.
type SparseMap[V any] struct {
	entries     []sparseEntry[V] // a hash table with linear probing; the length is a power of two
	insertsLeft int              // insertions left until the next sweep
	active      []sparseEntry[V] // scratch space for sweep
}

type sparseEntry[V any] struct {
	key   uint64 // 0 if the entry is empty
	value V
}

// Insert returns the value for key, adding a zero value if there is none. It may first
// drop the entries for which idle returns true. Insert invalidates all pointers that the
// map has returned before.
func (m *SparseMap[V]) Insert(key uint64, idle func(*V) bool) *V {
	if m.insertsLeft == 0 {
		m.sweep(idle)
	}
	e := m.probe(key)
	if e.key == 0 {
		e.key = key
		m.insertsLeft--
	}
	return &e.value
}

// Get returns the value for key, or nil if it was never inserted or has been dropped.
func (m *SparseMap[V]) Get(key uint64) *V {
	if len(m.entries) > 0 {
		if e := m.probe(key); e.key != 0 {
			return &e.value
		}
	}
	return nil
}

// All yields the keys and values in an unspecified but deterministic order.
func (m *SparseMap[V]) All() iter.Seq2[uint64, *V] {
	return func(yield func(uint64, *V) bool) {
		for i := range m.entries {
			if e := &m.entries[i]; e.key != 0 && !yield(e.key, &e.value) {
				return
			}
		}
	}
}

// Prefetch prefetches the entry for key. See [Prefetch].
func (m *SparseMap[V]) Prefetch(key uint64) {
	if len(m.entries) > 0 {
		Prefetch(&m.entries[m.home(key)])
	}
}

// home returns the index at which the search for key starts.
func (m *SparseMap[V]) home(key uint64) uint64 {
	i, _ := bits.Mul64(key*gamma, uint64(len(m.entries))) // Fibonacci hashing
	return i
}

// probe returns the entry for key, or the empty entry where key belongs.
func (m *SparseMap[V]) probe(key uint64) *sparseEntry[V] {
	i, size := m.home(key), uint64(len(m.entries))
	for m.entries[i].key != key && m.entries[i].key != 0 {
		i = (i + 1) & (size - 1)
	}
	return &m.entries[i]
}

// sweep drops the idle entries and resizes the table so that it is at most a quarter full.
// The next sweep happens when it is half full.
func (m *SparseMap[V]) sweep(idle func(*V) bool) {
	m.active = m.active[:0]
	for i := range m.entries {
		if e := &m.entries[i]; e.key != 0 && !idle(&e.value) {
			m.active = append(m.active, *e)
		}
	}
	if size := max(16, 4*len(m.active)); size > len(m.entries) {
		m.entries = make([]sparseEntry[V], 1<<bits.Len(uint(size-1)))
	} else {
		clear(m.entries)
	}
	for _, e := range m.active {
		*m.probe(e.key) = e
	}
	m.insertsLeft = len(m.entries)/2 - len(m.active)
}
