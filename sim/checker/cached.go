package checker

import (
	"hotslot/sim"
	"hotslot/sim/wire"
)

// cachedCopies tracks the values held in client-side caches. The first write to a key
// marks its current copies as stale and unlinks them, so each copy is visited at most once
// no matter how often the key is written.
type cachedCopies struct {
	sim.Slab[cachedCopy]          // index 0 means no copy
	head                 []uint32 // head of each key's list of up-to-date copies
}

type cachedCopy struct {
	staleSince       sim.Time // time of the first write that the copy lacks, or sim.Never
	key              wire.Key
	prev, next       uint32 // among the up-to-date copies of key
	rest             uint32 // the next of the copies that one reply carries, or 0
	linked, released bool
}

// TrackCopies enables tracking of cached copies.
func (wh *WriteHistory) TrackCopies() {
	wh.copies = &cachedCopies{head: make([]uint32, len(wh.Writes))}
	wh.copies.New()
}

// Copied records that a client has cached the result of reading key from node. It returns a handle for a list of
// that copy and the list rest, or 0 if tracking is disabled.
func (wh *WriteHistory) Copied(at sim.Time, node sim.ActorID, key wire.Key, rest uint32) uint32 {
	if wh.copies == nil {
		return 0
	}
	return wh.copies.add(key, wh.firstMissedWrite(node, key), rest)
}

// Copy returns a handle for a new copy of key that lacks the writes since the time missed. That is
// sim.Never for an up-to-date copy.
func (wh *WriteHistory) Copy(key wire.Key, missed sim.Time) uint32 {
	return wh.copies.add(key, missed, 0)
}

// CloneCopy returns a list of new copies of the values in the list copy, followed by the list rest.
func (wh *WriteHistory) CloneCopy(copy, rest uint32) uint32 {
	for copy != 0 {
		x := wh.copies.All[copy]
		copy, rest = x.rest, wh.copies.add(x.key, x.staleSince, rest)
	}
	return rest
}

// Unlink separates copy from the rest of its list. It returns the key of copy, and that rest.
func (wh *WriteHistory) Unlink(copy uint32) (key wire.Key, rest uint32) {
	x := &wh.copies.All[copy]
	rest, x.rest = x.rest, 0
	return x.key, rest
}

// Missed returns the time of the first write that a copy lacks, or sim.Never if the copy
// is up to date. The time may be slightly ahead of the clock.
func (wh *WriteHistory) Missed(copy uint32) sim.Time { return wh.copies.All[copy].staleSince }

// Forget releases a list of copies. It ignores handle 0 and panics if a copy has already been
// released.
func (wh *WriteHistory) Forget(copy uint32) {
	for copy != 0 {
		wh.copies.remove(copy)
		copy = wh.copies.All[copy].rest
	}
}

func (c *cachedCopies) add(key wire.Key, missed sim.Time, rest uint32) uint32 {
	i := c.Add(cachedCopy{staleSince: missed, key: key, rest: rest})
	if missed == sim.Never {
		x := &c.All[i]
		x.linked, x.next = true, c.head[key]
		c.All[x.next].prev = i
		c.head[key] = i
	}
	return i
}

func (c *cachedCopies) remove(i uint32) {
	x := &c.All[i]
	if x.released {
		panic("checker: cached copy released twice")
	}
	if x.linked {
		c.All[x.next].prev = x.prev
		if x.prev == 0 {
			c.head[x.key] = x.next
		} else {
			c.All[x.prev].next = x.next
		}
	}
	x.released = true
	c.Free(i)
}

// invalidate marks all up-to-date copies of key as stale since the given time.
func (c *cachedCopies) invalidate(at sim.Time, key wire.Key) {
	for i := c.head[key]; i != 0; i = c.All[i].next {
		c.All[i].staleSince, c.All[i].linked = at, false
	}
	c.head[key] = 0
}

// LiveCopies returns the number of copies that are cached or on their way to a cache.
func (wh *WriteHistory) LiveCopies() int {
	if wh.copies == nil {
		return 0
	}
	return wh.copies.Len() - 1
}
