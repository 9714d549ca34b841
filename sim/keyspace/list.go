package keyspace

import (
	"maps"
	"math"
	"slices"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// This file tracks the values that grow and shrink (see [Dataset.Resizes]). Most of them
// are lists, so the names below call them all lists.

// listTotals holds statistics for all lists in a run.
type listTotals struct {
	elements int64
	longest  uint32             // greatest length that any list has reached
	initial  ListSizes          // original sizes of the lists that have changed
	capacity map[wire.Key]int64 // see [Keys.capacityOf]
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

// Resizes reports whether commands change the size of the value at key.
func (d *Dataset) Resizes(key wire.Key) bool {
	return d.resizesCollection(key) || d.GrowingStrings.Has(key)
}

// resizesCollection reports whether commands change the length of the collection at key. This holds for lists
// and streams that are not in [Dataset.Steady]. In other collections, a write may equally well update
// an existing member, so they keep their length unless [Dataset.Growing] says otherwise.
func (d *Dataset) resizesCollection(key wire.Key) bool {
	return d.Elements != nil && d.Types != nil && (d.Types[key].isSequence() || d.Growing != nil && d.Growing[key]) &&
		(int(key) >= len(d.Steady) || !d.Steady[key])
}

// resizedBy reports whether command changes the length of the collection at key.
func (db *DB) resizedBy(command wire.Command, key wire.Key) bool {
	return db.resizesCollection(key) && command.ValueType() == db.typeOf(key).String()
}

// exists reports whether k is present and has not expired.
func (db *DB) exists(at sim.Time, k wire.KeyRef) bool {
	found, _ := db.LookupKey(at, k.Slot, k.Key)
	return found
}

// FindsNothing reports whether the command can change only keys that exist, and none of them does. A collection that
// keeps its size has an element for every pop.
func (db *DB) FindsNothing(at sim.Time, command wire.Command, keys []wire.KeyRef) bool {
	switch {
	case command.Shrinks() && !db.resizedBy(command, keys[0].Key):
		return false
	case command.Moves() || command.Renames():
		keys = keys[:1]
	case command.Creates() || !command.Writes():
		return false
	}
	return !slices.ContainsFunc(keys, func(k wire.KeyRef) bool { return db.exists(at, k) })
}

// TrimsNothing reports whether write m only trims a collection, which is short enough already.
func (db *DB) TrimsNothing(m *wire.Message) bool {
	c := m.Command
	return c.Trims() && !c.Adds() && db.resizedBy(c, m.Key) && db.Elements[m.Key] <= c.Count(m.Arg)
}

// LengthOf returns the number of elements at key, or the length of its string. It is 0 if sizes are unknown.
func (db *DB) LengthOf(key wire.Key) uint32 {
	if c, isCollection := db.CollectionAt(key); isCollection || db.Values == nil {
		return c.Elements
	}
	return db.Values[key]
}

// Resize adds, removes, moves or trims the elements of write m, which has the given keys.
// The elements that it removes are of average size. [DB.Write] must follow, to create or
// delete the keys themselves.
func (db *DB) Resize(at sim.Time, m *wire.Message, keys []wire.KeyRef) {
	c, first := m.Command, keys[0]
	for _, k := range keys {
		if db.GrowingStrings.Has(k.Key) {
			db.resizeString(at, m, k)
		}
	}
	if c.Copies() && len(keys) > 1 {
		db.copySize(first.Key, keys[1].Key)
	}
	if !db.resizedBy(c, first.Key) {
		return
	}
	count := c.Count(m.Arg)
	switch {
	case c.Moves():
		if len(keys) > 1 && db.resizedBy(c, keys[1].Key) {
			db.add(at, keys[1], 1, db.remove(first.Key, 1))
		}
	case c.Removes():
		if i := slices.IndexFunc(keys, func(k wire.KeyRef) bool { return db.exists(at, k) }); i >= 0 {
			db.remove(keys[i].Key, min(count, excess(db.Elements[keys[i].Key], m.Length())))
		}
	case !c.Creates() && !db.exists(at, first):
	case c.Complexity() == wire.Trimming:
		if c.Adds() {
			db.add(at, first, 1, m.Size)
		}
		db.remove(first.Key, excess(db.Elements[first.Key], count))
	case m.Length() > 0:
		n := min(count, m.Length())
		if db.exists(at, first) {
			n = min(n, excess(m.Length(), db.Elements[first.Key]))
		}
		db.add(at, first, n, m.Size*int64(n)/int64(count))
		if m.Size > int64(db.Values[first.Key]) { // The write has made some values longer.
			db.resize(first.Key, db.Elements[first.Key], uint32(m.Size))
		}
	case c.Adds():
		db.add(at, first, count, m.Size)
	case !db.exists(at, first): // For example, ZINCRBY creates the first member.
		db.add(at, first, 1, m.Size)
	}
}

// excess returns by how much n exceeds limit, or 0.
func excess(n, limit uint32) uint32 { return n - min(n, limit) }

// copySize gives one key the size of another, if both can resize.
func (db *DB) copySize(from, to wire.Key) {
	if db.Resizes(from) && db.Resizes(to) {
		db.resize(to, db.Elements[from], db.Values[from])
	}
}

// add adds n elements with the given total size, starting a new collection if k is missing
// or expired.
func (db *DB) add(at sim.Time, k wire.KeyRef, n uint32, bytes int64) {
	if !db.exists(at, k) {
		db.resize(k.Key, 0, 0)
	}
	db.resize(k.Key, uint32(min(int64(db.Elements[k.Key])+int64(n), math.MaxUint32)),
		uint32(min(int64(db.Values[k.Key])+bytes, math.MaxUint32)))
}

// remove removes up to n elements and returns their total size.
func (db *DB) remove(key wire.Key, n uint32) (bytes int64) {
	elements := db.Elements[key]
	n = min(n, elements)
	if n == 0 {
		return 0
	}
	removed := uint32(uint64(db.Values[key]) * uint64(n) / uint64(elements))
	db.resize(key, elements-n, db.Values[key]-removed)
	return int64(removed)
}

// isEmptiedBy reports whether command has left no elements at key, so that Redis deletes
// the key. Only streams can exist without elements.
func (db *DB) isEmptiedBy(command wire.Command, key wire.Key) bool {
	return command.Shrinks() && db.resizedBy(command, key) && db.Elements[key] == 0 && db.typeOf(key) != Stream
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
		was, now := u.lists[key], listMemory{db.SizeOf(key), db.TrendOf(key)}
		u.bytes += now.bytes - was.bytes
		u.listBytes += now.trend - was.trend
		u.lists[key] = now
	}
}

// countLists computes the initial list statistics.
func (k *Keys) countLists() *listTotals {
	l := &listTotals{initial: ListSizes{}, capacity: map[wire.Key]int64{}}
	for key, elements := range k.Elements {
		if k.Resizes(wire.Key(key)) {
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
		if e > elements && k.Resizes(wire.Key(key)) {
			longest, elements = wire.Key(key), e
		}
	}
	return longest, elements
}
