package keyspace

import (
	"maps"
	"math"
	"slices"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Lists grow with LPUSH and shrink with LPOP. As in Redis, an empty list does not exist.

// listTotals holds statistics for all lists in a run.
type listTotals struct {
	elements int64
	longest  uint32    // greatest length that any list has reached
	initial  ListSizes // original sizes of the lists that have changed
}

// A ListSize is the length of a list and the total size of its elements.
type ListSize struct{ Elements, Bytes uint32 }

// ListSizes holds the sizes of the lists that have changed during a run.
type ListSizes map[wire.Key]ListSize

// SetListSize records the size of a list as this node sees it, after a local command or a
// replicated one.
func (db *DB) SetListSize(key wire.Key, size ListSize) {
	if db.ListSizes == nil {
		db.ListSizes = ListSizes{}
	}
	db.ListSizes[key] = size
}

// RevertLists resets the lists of a newly promoted replica to the sizes it last saw. Pushes
// and pops that it had not received are lost.
func (db *DB) RevertLists() {
	for _, key := range slices.Sorted(maps.Keys(db.lists.initial)) {
		size, changed := db.ListSizes[key]
		if !changed {
			size = db.lists.initial[key]
		}
		if db.Has(db.SlotOf(key), key) {
			db.resize(key, size.Elements, size.Bytes)
		}
	}
}

// IsList reports whether key holds a list.
func (k *Keys) IsList(key wire.Key) bool { return k.Elements != nil && k.typeOf(key) == List }

// Push adds an element of the given size to the list at key, starting a new list if the key
// is missing or expired. It does nothing if key is not a list.
func (db *DB) Push(at sim.Time, slot slots.Slot, key wire.Key, bytes uint32) {
	if !db.IsList(key) {
		return
	}
	if found, _ := db.LookupKey(at, slot, key); !found {
		db.resize(key, 0, 0)
	}
	sum := uint64(db.Values[key]) + uint64(bytes)
	db.resize(key, db.Elements[key]+1, uint32(min(sum, math.MaxUint32)))
}

// IsEmptyPop reports whether m is an LPOP on a missing list. Such a command is not
// replicated.
func (db *DB) IsEmptyPop(at sim.Time, m *wire.Message) bool {
	if m.Command != wire.LPOP || !db.IsList(m.Key) {
		return false
	}
	found, _ := db.LookupKey(at, m.Slot, m.Key)
	return !found
}

// pop removes an element of average size from the list, and deletes the list if it becomes
// empty.
func (db *DB) pop(key wire.Key) Change {
	elements, bytes := db.Elements[key], db.Values[key]
	if elements <= 1 {
		if db.Expires != nil {
			db.Expires.At[key] = 0
		}
		return db.Delete(key)
	}
	db.resize(key, elements-1, bytes-bytes/elements)
	return Unchanged
}

// resize sets the length and total size of the list at key.
func (db *DB) resize(key wire.Key, elements, bytes uint32) {
	l := db.lists
	if _, changed := l.initial[key]; !changed {
		l.initial[key] = ListSize{db.Elements[key], db.Values[key]}
	}
	l.elements += int64(elements) - int64(db.Elements[key])
	l.longest = max(l.longest, elements)
	db.Elements[key], db.Values[key] = elements, bytes
	if u := db.used; u != nil && u.all.Has(key) {
		now := db.SizeOf(key)
		u.bytes += now - u.lists[key]
		u.lists[key] = now
	}
}

// countLists computes the initial list statistics.
func (k *Keys) countLists() *listTotals {
	l := &listTotals{initial: ListSizes{}}
	for key, elements := range k.Elements {
		if k.IsList(wire.Key(key)) {
			l.elements += int64(elements)
			l.longest = max(l.longest, elements)
		}
	}
	return l
}

// ListStats returns the total number of elements in all lists and the greatest length that any
// list has reached.
func (k *Keys) ListStats() (elements int64, longest uint32) { return k.lists.elements, k.lists.longest }

// LongestList returns the list that is currently longest and its length. The length is 0 if
// there are no lists.
func (k *Keys) LongestList() (longest wire.Key, elements uint32) {
	for key, e := range k.Elements {
		if e > elements && k.IsList(wire.Key(key)) {
			longest, elements = wire.Key(key), e
		}
	}
	return longest, elements
}
