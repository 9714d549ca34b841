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

// Join adds a waiter, whose number is not 0, to the read of a key. It returns the waiter before it; 0 if there is
// none.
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

// Invalidations remember when a process last got an invalidation for each key. The reply to an earlier read may be
// stale, and must not be cached.
type Invalidations struct{ places table }

// tick is the resolution of these times, 262 µs, so that 32 bits last thirteen days. A read in the same tick
// counts as earlier.
const tick = 18

// Add notes an invalidation.
func (w *Invalidations) Add(now sim.Time, key wire.Key) { w.places.set(key, uint32(now>>tick)+1) }

// Since reports whether a key may have been invalidated since an instant.
func (w *Invalidations) Since(at sim.Time, key wire.Key) bool {
	return w.places.get(key) >= uint32(at>>tick)+1
}
