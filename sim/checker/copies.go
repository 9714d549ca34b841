package checker

import (
	"hotslot/sim"
	"hotslot/sim/wire"
)

// Copies are the values that client processes have read and keep. The next write to a key makes all copies of it old,
// whoever executes it: so each copy is looked at once in its life, however often it is written.
type copies struct {
	sim.Slab[copied]          // copy 0 is none
	head             []uint32 // by key: the first of the copies that no write has made old
}

type copied struct {
	missed      sim.Time // when the first write was executed that it lacks; sim.Never
	key         wire.Key
	prev, next  uint32
	listed, out bool
}

// KeepCopies begins to note copies.
func (wh *WriteHistory) KeepCopies() {
	wh.copies = &copies{head: make([]uint32, len(wh.Writes))}
	wh.copies.New()
}

// Copied notes a read that a client keeps, and returns the number of the copy.
func (wh *WriteHistory) Copied(at sim.Time, node sim.ActorID, key wire.Key) uint32 {
	if wh.copies == nil {
		return 0
	}
	return wh.copies.add(key, wh.missed(sim.Never, node, key))
}

// Copy returns the number of a copy that is as new as can be.
func (wh *WriteHistory) Copy(key wire.Key) uint32 { return wh.copies.add(key, sim.Never) }

// Again returns the number of another copy of the same value.
func (wh *WriteHistory) Again(copy uint32) uint32 {
	x := wh.copies.All[copy]
	return wh.copies.add(x.key, x.missed)
}

// Missed returns when the first write to its key was executed that a copy lacks, or
// sim.Never. That may lie a little ahead of the clock.
func (wh *WriteHistory) Missed(copy uint32) sim.Time { return wh.copies.All[copy].missed }

// Forget tells that nobody keeps a copy any more. Copy 0 is none.
func (wh *WriteHistory) Forget(copy uint32) {
	if copy != 0 {
		wh.copies.remove(copy)
	}
}

func (c *copies) add(key wire.Key, missed sim.Time) uint32 {
	i := c.Add(copied{missed: missed, key: key})
	if missed == sim.Never {
		x := &c.All[i]
		x.listed, x.next = true, c.head[key]
		c.All[x.next].prev = i
		c.head[key] = i
	}
	return i
}

func (c *copies) remove(i uint32) {
	x := &c.All[i]
	if x.out {
		panic("checker: a copy is forgotten twice")
	}
	if x.listed {
		c.All[x.next].prev = x.prev
		if x.prev == 0 {
			c.head[x.key] = x.next
		} else {
			c.All[x.prev].next = x.next
		}
	}
	x.out = true
	c.Free(i)
}

// wrote makes the copies of a key old.
func (c *copies) wrote(at sim.Time, key wire.Key) {
	for i := c.head[key]; i != 0; i = c.All[i].next {
		c.All[i].missed, c.All[i].listed = at, false
	}
	c.head[key] = 0
}

// Kept returns how many copies processes keep, or will when they arrive.
func (wh *WriteHistory) Kept() int {
	if wh.copies == nil {
		return 0
	}
	return wh.copies.Len() - 1
}
