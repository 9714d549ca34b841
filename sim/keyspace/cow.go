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
// Only the first write to a string or to an element of a collection copies anything. A sampled key stands for several
// real ones, and its writes are spread evenly over them. That is too high for the hottest keys.
//
// Transparent huge pages are not modeled, because Redis disables them (disable-thp).
type CopyOnWrite struct {
	db              *DB
	written         map[wire.Key]float32 // share of each key's targets that have been written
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
	if k.Elements == nil || k.Elements[key] == 0 {
		value -= exclusiveBytes(value)
	}
	p.entries.bytes += int64(k.WeightOf(key) * float64(entry))
	p.values.bytes += int64(k.WeightOf(key) * float64(value))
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
func (r *region) write(bytes float64) int64 {
	if r.bytes == 0 {
		return 0
	}
	copied := min(r.bytes-r.copied, int64(bytes*float64(r.bytes-r.copied)/float64(r.bytes)))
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
	c := CopyOnWrite{db: db, written: map[wire.Key]float32{}}
	for slot := range slots.Slot(slots.Count) {
		switch {
		case view[slot] != owner, db.Index != nil && db.CountKeysInSlot(slot) == 0:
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
	if IsCounted(key) { // It is written only when it arrives.
		return c.copy(key, bytes, 1, released)
	}
	shared := 1 - float64(c.written[key])
	if shared <= 0 {
		return 0
	}
	c.written[key] += float32(shared / c.targets(key))
	return c.copy(key, bytes, shared, released)
}

// targets returns the number of real strings or elements that a write to key can hit.
func (c *CopyOnWrite) targets(key wire.Key) float64 {
	return max(1, c.db.WeightOf(key)*float64(max(1, c.db.elementsOf(key))))
}

// copy is like Write, for a given number of targets that have not been written before.
func (c *CopyOnWrite) copy(key wire.Key, bytes uint32, targets, released float64) int64 {
	var exclusive int64
	if IsCounted(key) || c.db.elementsOf(key) == 0 {
		exclusive = exclusiveBytes(int64(bytes))
	}
	entry, part := float64(PageBytes), float64(max(PageBytes, int64(bytes)-exclusive))
	if bytes > embstrLimit {
		entry *= 2
	}
	exclusive = int64(targets * float64(exclusive))
	c.exclusiveCopied += exclusive
	copied := c.entries.write(targets*entry) + c.values.write(targets*part) + int64(float64(exclusive)*(1-released))
	c.peak = max(c.peak, c.entries.copied+c.values.copied+int64(float64(c.exclusiveCopied)*(1-released)))
	return copied
}

// ProjectCopyOnWrite returns the peak memory that a child of the given owner would copy if it ran for the given
// seconds, while each key is written at its rate per second. The child may release the pages that it has saved.
// The DB must have an [Index].
func (db *DB) ProjectCopyOnWrite(view *slots.Table, owner slots.Owner, rates []float64, seconds float64,
	releases bool) (peak int64) {

	c := db.Fork(view, owner)
	for slot := range slots.In(slots.Ranges(view, owner)...) {
		db.EachKeyIn(slot, func(key wire.Key) {
			if rates[key] == 0 {
				return
			}
			targets := c.targets(key)
			writes, released := rates[key]*seconds/targets, 0.0 // for each target
			if releases {
				// This puts the result within 12% of the peak of (1 - exp(-writes t))(1 - t).
				released = 6 / (writes + 8)
			}
			bytes := db.Values[key] / max(1, db.elementsOf(key))
			peak += c.copy(key, bytes, targets*sim.AtLeastOne(writes), released)
		})
	}
	return peak
}

// Active reports whether c is tracking a fork. It is false for the zero value.
func (c *CopyOnWrite) Active() bool { return c.db != nil }

// PeakBytes returns the peak memory used by copied pages.
func (c *CopyOnWrite) PeakBytes() int64 { return c.peak }
