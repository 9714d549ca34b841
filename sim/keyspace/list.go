package keyspace

import (
	"maps"
	"math"
	"slices"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Lists grow by LPUSH and shrink by LPOP. An empty list is not there.

// listTotals is what there is in all lists.
type listTotals struct {
	elements int64
	longest  uint32    // the most that any list has had
	first    ListSizes // when the run began
}

// A ListSize is how many elements a list has, and how many bytes they have together.
type ListSize struct{ Elements, Bytes uint32 }

// ListSizes are those of the lists that have changed in a run.
type ListSizes map[wire.Key]ListSize

// SetListSize notes the size of a list as the node itself has it: by its own command, or by the replication stream.
func (db *DB) SetListSize(key wire.Key, size ListSize) {
	if db.ListSizes == nil {
		db.ListSizes = ListSizes{}
	}
	db.ListSizes[key] = size
}

// RevertLists gives a promoted replica's lists the sizes that it knows: pushes and pops that it has missed are lost.
func (db *DB) RevertLists() {
	for _, key := range slices.Sorted(maps.Keys(db.lists.first)) {
		size, changed := db.ListSizes[key]
		if !changed {
			size = db.lists.first[key]
		}
		if db.Has(db.SlotOf(key), key) {
			db.resize(key, size.Elements, size.Bytes)
		}
	}
}

// IsList reports whether a key's value is a list.
func (k *Keys) IsList(key wire.Key) bool { return k.Elements != nil && k.typeOf(key) == List }

// Push adds an element to a list, which begins with it if it is not there or has expired.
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

// PopsNothing reports whether a command takes an element from a list that is not there: replicas do not hear of it.
func (db *DB) PopsNothing(at sim.Time, m *wire.Message) bool {
	if m.Command != wire.LPOP || !db.IsList(m.Key) {
		return false
	}
	found, _ := db.LookupKey(at, m.Slot, m.Key)
	return !found
}

// pop removes an element of mean size from a list. The list is deleted with the last one.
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

// resize sets how many elements a list has, and of how many bytes in all.
func (db *DB) resize(key wire.Key, elements, bytes uint32) {
	l := db.lists
	if _, changed := l.first[key]; !changed {
		l.first[key] = ListSize{db.Elements[key], db.Values[key]}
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

// countLists returns what there is in all lists when a run begins.
func (k *Keys) countLists() *listTotals {
	l := &listTotals{first: ListSizes{}}
	for key, elements := range k.Elements {
		if k.IsList(wire.Key(key)) {
			l.elements += int64(elements)
			l.longest = max(l.longest, elements)
		}
	}
	return l
}

// Lists returns how many elements all lists have, and how many the longest has had.
func (k *Keys) Lists() (elements int64, longest uint32) { return k.lists.elements, k.lists.longest }

// LongestList returns the longest list, if there is one.
func (k *Keys) LongestList() (longest wire.Key, elements uint32) {
	for key, e := range k.Elements {
		if e > elements && k.IsList(wire.Key(key)) {
			longest, elements = wire.Key(key), e
		}
	}
	return longest, elements
}
