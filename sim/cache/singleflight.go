package cache

import (
	"hotslot/sim"
	"hotslot/sim/wire"
)

// A SingleFlight holds the reads of one process that are under way and, for each, the list of
// those that wait for its answer (request coalescing).
type SingleFlight struct {
	places table // 1 more than the number of the read
	reads  sim.Slab[flight]
}

type flight struct{ first, last uint32 }

// Open notes that a key is being read. It reports false if it is already.
func (f *SingleFlight) Open(key wire.Key) bool {
	if f.places.get(key) != 0 {
		return false
	}
	f.places.set(key, f.reads.Add(flight{})+1)
	return true
}

// Join has somebody, of a number that is not 0, wait for a key that is being read. It
// returns who came before, 0 for nobody.
func (f *SingleFlight) Join(key wire.Key, who uint32) (before uint32) {
	x := &f.reads.All[f.places.get(key)-1]
	if before = x.last; before == 0 {
		x.first = who
	}
	x.last = who
	return before
}

// Close ends the read of a key and returns the first of those who wait, 0 if there are none or if nobody reads the key.
func (f *SingleFlight) Close(key wire.Key) (first uint32) {
	i := f.places.get(key)
	if i == 0 {
		return 0
	}
	f.places.remove(key)
	f.reads.Free(i - 1)
	return f.reads.All[i-1].first
}

// Any returns one of the keys that are being read, if there is one.
func (f *SingleFlight) Any() (key wire.Key, any bool) {
	if f.places.used == 0 {
		return 0, false
	}
	for _, c := range f.places.cells {
		if c.key != 0 {
			return wire.Key(c.key - 1), true
		}
	}
	return 0, false
}

// Len returns how many keys are being read.
func (f *SingleFlight) Len() int { return f.places.used }

// Warnings remember when a process was last told that its copy of a key is old. A reply
// that had been asked for before may be of the old value: it must not be kept.
type Warnings struct{ places table }

// tick is how finely they do, 262 us: 32 bits of it are thirteen days. A reply that was
// asked for in the same tick is taken to have been asked for before.
const tick = 18

// Warn remembers a key.
func (w *Warnings) Warn(now sim.Time, key wire.Key) { w.places.set(key, uint32(now>>tick)+1) }

// Since reports whether a key may have been warned of since an instant.
func (w *Warnings) Since(at sim.Time, key wire.Key) bool {
	return w.places.get(key) >= uint32(at>>tick)+1
}
