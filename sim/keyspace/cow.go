package keyspace

import (
	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// PageBytes is the size of a memory page.
const PageBytes = 4096

// CopyOnWrite estimates the memory copied since a process forked a child. Parent and child
// share all pages until the parent writes to one, at which point the kernel copies it. The
// placement of keys in pages is not modeled, so each write copies a page in proportion to
// the probability that the page is still shared.
//
// Transparent huge pages are not modeled, because Redis disables them (disable-thp).
type CopyOnWrite struct {
	db              *DB
	written         sim.Bitset[wire.Key] // string keys whose pages have already been copied
	exclusiveCopied int64                // bytes of overwritten values that had pages to themselves
	peak            int64                // peak bytes copied
	pages
}

// pages divides the memory used by keys into two regions.
type pages struct {
	entries region // key names, objects and hash table entries
	values  region
}

// add accounts for the memory used by key.
func (p *pages) add(k *Keys, key wire.Key) {
	entry, value := k.keyBytes(key)-bucketBytes, k.SizeOf(key)-k.keyBytes(key)
	if k.Values[key] > embstrLimit { // the object is allocated separately from the string
		entry, value = entry+objectBytes, value-objectBytes
	}
	p.entries.bytes += entry
	p.values.bytes += value
	if k.Elements == nil || k.Elements[key] == 0 {
		p.values.bytes -= exclusiveBytes(value)
	}
}

// exclusiveBytes returns how many bytes of a string lie in pages that it shares with no
// other value. For a string of at least one page, this averages the string's length minus
// half a page.
func exclusiveBytes(value int64) int64 {
	if value < PageBytes {
		return 0
	}
	return value - PageBytes/2
}

// A region is a pool of memory, part of which has been copied.
type region struct{ bytes, copied int64 }

// write dirties the given number of bytes at random positions in the region and returns the
// number of bytes newly copied.
func (r *region) write(bytes int64) int64 {
	if r.bytes == 0 {
		return 0
	}
	copied := min(r.bytes-r.copied, int64(float64(bytes)*float64(r.bytes-r.copied)/float64(r.bytes)))
	r.copied += copied
	return copied
}

// Fork starts copy-on-write accounting for the keys in the given owner's slots. If value
// sizes are unknown, the result is inactive.
func (db *DB) Fork(view *slots.Table, owner slots.Owner) CopyOnWrite {
	if len(db.Values) == 0 {
		return CopyOnWrite{}
	}
	if db.bySlot == nil {
		db.bySlot = make([]pages, slots.Count)
		for key := range wire.Key(db.Count) {
			db.bySlot[db.SlotOf(key)].add(db.Keys, key)
		}
	}
	c := CopyOnWrite{db: db}
	for slot := range slots.Slot(slots.Count) {
		switch {
		case view[slot] != owner, db.Index != nil && !db.HasKeysIn(slot):
		case db.keys.splitKeys(slot) != nil, db.Index != nil && db.Elements != nil:
			// The cached totals assume that the node holds all keys of the slot, which may not be true
			// of a split slot, and that their sizes are fixed, which may not be true of collections.
			db.EachKeyIn(slot, func(key wire.Key) { c.add(db.Keys, key) })
		default:
			c.entries.bytes += db.bySlot[slot].entries.bytes
			c.values.bytes += db.bySlot[slot].values.bytes
		}
	}
	return c
}

// Write records a write of the given size to key and returns the number of bytes newly
// copied. A write replaces a string entirely but touches only part of a collection. The
// released argument is the fraction of strings, from 0 to 1, whose pages the child has
// already released (dismissObject); those pages are no longer shared.
func (c *CopyOnWrite) Write(key wire.Key, bytes uint32, released float64) int64 {
	part, exclusive := max(PageBytes, int64(bytes)), int64(0)
	if c.db.Elements == nil || c.db.Elements[key] == 0 {
		exclusive = exclusiveBytes(int64(bytes))
		part = max(PageBytes, int64(bytes)-exclusive)
		if !c.written.Put(key, true) {
			return 0
		}
	}
	entry := int64(PageBytes)
	if bytes > embstrLimit {
		entry *= 2
	}
	c.exclusiveCopied += exclusive
	copied := c.entries.write(entry) + c.values.write(part) + int64(float64(exclusive)*(1-released))
	c.peak = max(c.peak, c.entries.copied+c.values.copied+int64(float64(c.exclusiveCopied)*(1-released)))
	return copied
}

// Active reports whether c is tracking a fork. It is false for the zero value.
func (c *CopyOnWrite) Active() bool { return c.db != nil }

// PeakBytes returns the peak memory used by copied pages.
func (c *CopyOnWrite) PeakBytes() int64 { return c.peak }
