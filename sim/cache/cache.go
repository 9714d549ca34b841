package cache

import (
	"hotslot/sim"
	"hotslot/sim/wire"
)

// A Cache is what one process keeps of what it has read.
type Cache struct {
	bound   int
	places  table
	entries sim.Slab[Entry] // entry 0 stands for both ends of the list of all, by when they were used
	sketch  *sketch         // nil: it is LRU
}

// An Entry is a value that a process has read.
type Entry struct {
	Key     wire.Key
	Copy    uint32 // the number by which the truth about the value is asked for; 0: it has none
	Expires sim.Time

	newer, older uint32
}

// NewCache returns an empty cache.
func NewCache(c *Config) *Cache {
	cache := &Cache{bound: c.Entries}
	cache.entries.New()
	if c.Policy == TinyLFU {
		cache.sketch = newSketch(c.Entries)
	}
	return cache
}

// Len returns how many entries there are, expired ones included.
func (c *Cache) Len() int { return c.places.used }

// Get returns the entry of a key, which may have expired; nil for a miss. It is valid until the next change.
func (c *Cache) Get(key wire.Key) *Entry {
	if c.sketch != nil {
		c.sketch.add(key)
	}
	i := c.places.get(key)
	if i == 0 {
		return nil
	}
	if c.entries.All[0].older != i {
		c.unlink(i)
		c.link(i)
	}
	return &c.entries.All[i]
}

// Put stores a value, if the policy admits it. It returns the copy that is no longer needed: the replaced one, the
// evicted one or the rejected one; 0 if there is none.
func (c *Cache) Put(now sim.Time, key wire.Key, expires sim.Time, number uint32) (dropped uint32) {
	if i := c.places.get(key); i != 0 {
		e := &c.entries.All[i]
		dropped, e.Copy, e.Expires = e.Copy, number, expires
		return dropped
	}
	if c.places.used >= c.bound {
		victim := &c.entries.All[c.entries.All[0].newer]
		if c.sketch != nil && victim.Expires > now && c.sketch.count(key) <= c.sketch.count(victim.Key) {
			return number
		}
		dropped = c.Drop(victim.Key)
	}
	i := c.entries.Add(Entry{Key: key, Copy: number, Expires: expires})
	c.link(i)
	c.places.set(key, i)
	return dropped
}

// Drop removes the entry of a key, and returns the number of its copy; 0 if there is none.
func (c *Cache) Drop(key wire.Key) (dropped uint32) {
	i := c.places.get(key)
	if i == 0 {
		return 0
	}
	dropped = c.entries.All[i].Copy
	c.unlink(i)
	c.places.remove(key)
	c.entries.Free(i)
	return dropped
}

// Each calls f with every entry, the one used last first.
func (c *Cache) Each(f func(*Entry)) {
	for i := c.entries.All[0].older; i != 0; i = c.entries.All[i].older {
		f(&c.entries.All[i])
	}
}

// Oldest returns the key that was used longest ago, of a cache that is not empty.
func (c *Cache) Oldest() wire.Key { return c.entries.All[c.entries.All[0].newer].Key }

// link makes an entry the one that was used last.
func (c *Cache) link(i uint32) {
	last := c.entries.All[0].older
	c.entries.All[i].older, c.entries.All[i].newer = last, 0
	c.entries.All[last].newer, c.entries.All[0].older = i, i
}

func (c *Cache) unlink(i uint32) {
	e := &c.entries.All[i]
	c.entries.All[e.older].newer, c.entries.All[e.newer].older = e.newer, e.older
}

// A sketch counts how often keys were asked for of late, a little too high now and
// then: four rows of counters up to 15, of which the smallest is believed.
type sketch struct {
	counters []uint8 // row by row
	mask     uint64  // of a place in a row
	seen     int     // since they were halved
	sample   int     // how many are seen until they are
}

// rows is how many counters a key has.
const rows = 4

func newSketch(entries int) *sketch {
	width := 16
	for width < 4*entries {
		width *= 2
	}
	return &sketch{counters: make([]uint8, rows*width), mask: uint64(width - 1), sample: 10 * entries}
}

// at returns a key's counter in a row.
func (s *sketch) at(key wire.Key, row int) *uint8 {
	return &s.counters[uint64(row)*(s.mask+1)+sim.Mix(uint64(key)*rows+uint64(row))&s.mask]
}

// add counts a key.
func (s *sketch) add(key wire.Key) {
	least := s.count(key)
	for row := range rows {
		if n := s.at(key, row); *n == least && *n < 15 {
			*n++
		}
	}
	if s.seen++; s.seen >= s.sample {
		s.seen /= 2
		for i := range s.counters {
			s.counters[i] /= 2
		}
	}
}

// count returns how often a key was asked for.
func (s *sketch) count(key wire.Key) uint8 {
	least := uint8(15)
	for row := range rows {
		least = min(least, *s.at(key, row))
	}
	return least
}
