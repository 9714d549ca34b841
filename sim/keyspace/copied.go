package keyspace

import (
	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// PageBytes is the size of a page of memory.
const PageBytes = 4096

// CopyOnWrite is the memory that a process has copied since it forked a child. The two share all pages, and the kernel
// copies one when the process first writes to it. Which key is in which page is not known, so that a page counts with
// the probability that it has not been copied yet.
//
// It leaves out huge pages, which Redis turns off for itself (disable-thp).
type CopyOnWrite struct {
	db      *DB
	written sim.Bitset[wire.Key] // their pages have been copied
	own     int64                // written values, without the pages that they share with others
	most    int64                // bytes copied at one time
	pages
}

// pages are the memory of keys.
type pages struct {
	entries region // names and objects of keys, with their entries in the hash table
	values  region
}

// add adds the memory of a key.
func (p *pages) add(k *Keys, key wire.Key) {
	entry, value := k.keyBytes(key)-bucketBytes, k.SizeOf(key)-k.keyBytes(key)
	if k.Values[key] > embedded { // the object is another piece of memory
		entry, value = entry+object, value-object
	}
	p.entries.bytes += entry
	p.values.bytes += value
	if k.Elements == nil || k.Elements[key] == 0 {
		p.values.bytes -= ownPages(value)
	}
}

// ownPages returns how much of a string's memory is in pages without other values: on average, all but half a page.
func ownPages(value int64) int64 {
	if value < PageBytes {
		return 0
	}
	return value - PageBytes/2
}

// A region is memory of one kind.
type region struct{ bytes, copied int64 }

// write copies pages at random places of the region, and returns how many bytes are copied that were not before.
func (r *region) write(bytes int64) int64 {
	if r.bytes == 0 {
		return 0
	}
	fresh := min(r.bytes-r.copied, int64(float64(bytes)*float64(r.bytes-r.copied)/float64(r.bytes)))
	r.copied += fresh
	return fresh
}

// Fork returns the memory of a node that forks now, none of which is copied. Its slots are those of an owner in a view.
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
		case db.keys.splitKeys(slot) != nil, db.Index != nil && db.Elements != nil: // keys are missing, or lists grew
			db.EachKeyIn(slot, func(key wire.Key) { c.add(db.Keys, key) })
		default:
			c.entries.bytes += db.bySlot[slot].entries.bytes
			c.values.bytes += db.bySlot[slot].values.bytes
		}
	}
	return c
}

// Write notes that a command has written to a key, and returns how many bytes of memory were copied for it. A string is
// replaced as a whole, of a collection only a part. The child has given back the pages of a share of all strings
// (dismissObject), so that these are no longer shared.
func (c *CopyOnWrite) Write(key wire.Key, bytes uint32, givenBack float64) int64 {
	part, own := max(PageBytes, int64(bytes)), int64(0)
	if c.db.Elements == nil || c.db.Elements[key] == 0 {
		own = ownPages(int64(bytes))
		part = max(PageBytes, int64(bytes)-own)
		if !c.written.Put(key, true) {
			return 0
		}
	}
	entry := int64(PageBytes)
	if bytes > embedded {
		entry *= 2
	}
	c.own += own
	fresh := c.entries.write(entry) + c.values.write(part) + int64(float64(own)*(1-givenBack))
	c.most = max(c.most, c.entries.copied+c.values.copied+int64(float64(c.own)*(1-givenBack)))
	return fresh
}

// Counts reports whether there is a child, and the sizes of values are known.
func (c *CopyOnWrite) Counts() bool { return c.db != nil }

// Bytes returns the most memory that the copies took at one time.
func (c *CopyOnWrite) Bytes() int64 { return c.most }
