package wire

import (
	"cmp"
	"slices"
	"sort"
)

// A KeyMap translates between the indexes of some keys, which count from 0, and their run-wide IDs. The IDs of a
// workload are consecutive unless it shares only some of its keys with another. The zero value has no keys.
type KeyMap struct {
	first Key
	len   int

	byIndex, byID []KeyRun // the same runs in two orders; nil if the IDs are consecutive
}

// A KeyRun is a number of keys whose indexes and IDs are both consecutive.
type KeyRun struct {
	Index, Len int32
	First      Key
}

// ConsecutiveKeys returns the map of n keys whose IDs begin at first.
func ConsecutiveKeys(first Key, n int) KeyMap { return KeyMap{first: first, len: n} }

// NewKeyMap returns the map of the given runs, which must cover each index once. It takes ownership of the slice.
func NewKeyMap(runs []KeyRun) KeyMap {
	if len(runs) == 0 {
		return KeyMap{}
	}
	slices.SortFunc(runs, func(a, b KeyRun) int { return cmp.Compare(a.Index, b.Index) })
	last := runs[len(runs)-1]
	m := ConsecutiveKeys(runs[0].First, int(last.Index+last.Len))
	if slices.ContainsFunc(runs, func(r KeyRun) bool { return r.First != m.first+Key(r.Index) }) {
		m.byIndex, m.byID = runs, slices.Clone(runs)
		slices.SortFunc(m.byID, func(a, b KeyRun) int { return cmp.Compare(a.First, b.First) })
	}
	return m
}

// Len returns the number of keys.
func (m *KeyMap) Len() int { return m.len }

// IsConsecutive reports whether key i has the ID At(0) + i.
func (m *KeyMap) IsConsecutive() bool { return m.byIndex == nil }

// At returns the ID of the key with the given index.
func (m *KeyMap) At(index int) Key {
	if m.IsConsecutive() {
		return m.first + Key(index)
	}
	next := sort.Search(len(m.byIndex), func(i int) bool { return int(m.byIndex[i].Index) > index })
	run := m.byIndex[next-1]
	return run.First + Key(index-int(run.Index))
}

// Index is the inverse of [KeyMap.At]. It returns -1 if m does not have key.
func (m *KeyMap) Index(key Key) int {
	run := KeyRun{Len: int32(m.len), First: m.first}
	if !m.IsConsecutive() {
		next := sort.Search(len(m.byID), func(i int) bool { return m.byID[i].First > key })
		run = m.byID[max(0, next-1)]
	}
	if key < run.First || key >= run.First+Key(run.Len) {
		return -1
	}
	return int(run.Index) + int(key-run.First)
}

// Has reports whether m has key.
func (m *KeyMap) Has(key Key) bool { return m.Index(key) >= 0 }

// All yields the index and the ID of each key, in the order of the indexes.
func (m *KeyMap) All(yield func(int, Key) bool) {
	for i := range m.len {
		if !yield(i, m.At(i)) {
			return
		}
	}
}

// Overlaps reports whether m and other have a key in common.
func (m *KeyMap) Overlaps(other *KeyMap) bool {
	for _, key := range other.All {
		if m.Has(key) {
			return true
		}
	}
	return false
}

// Union returns the keys of m, followed by the remaining keys of other.
func (m *KeyMap) Union(other *KeyMap) KeyMap {
	var runs []KeyRun
	add := func(key Key) { runs = append(runs, KeyRun{Index: int32(len(runs)), Len: 1, First: key}) }
	for _, key := range m.All {
		add(key)
	}
	for _, key := range other.All {
		if !m.Has(key) {
			add(key)
		}
	}
	return NewKeyMap(runs)
}
