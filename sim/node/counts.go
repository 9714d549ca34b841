package node

import (
	"iter"
	"time"

	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// pendingMax is how many additions wait in a list, unless the counts are read. Tables by key and by slot are too large
// for the processor's caches, and a short loop waits for the memory of many entries at once.
const pendingMax = 256

// Counts are numbers by key, from 0. Most are small, so a byte of each is kept apart from the rest, close together.
type Counts struct {
	low     []uint8  // 0 only if the count is
	rest    []uint32 // in units of 255
	waiting uint     // how many are pending
	pending [pendingMax]wire.Key
}

// NewCounts returns counts for a number of keys.
func NewCounts(keys int) Counts { return Counts{low: make([]uint8, keys), rest: make([]uint32, keys)} }

// Add adds 1 to the count of a key.
func (c *Counts) Add(key wire.Key) {
	c.pending[c.waiting%pendingMax] = key
	if c.waiting++; c.waiting == pendingMax {
		c.flush()
	}
}

// flush counts the keys that are pending.
//
//go:noinline
func (c *Counts) flush() {
	low := c.low
	for _, key := range c.pending[:c.waiting] {
		n := low[key] + 1
		if n == 0 {
			n = 1
			c.rest[key]++
		}
		low[key] = n
	}
	c.waiting = 0
}

// Of returns the count of a key.
func (c *Counts) Of(key wire.Key) uint64 {
	if c.waiting > 0 {
		c.flush()
	}
	if c.low[key] == 0 { // most keys, without a look at the larger table
		return 0
	}
	return uint64(c.rest[key])*255 + uint64(c.low[key])
}

// Used yields the keys whose counts are above 0, in ascending order, with these counts.
func (c *Counts) Used() iter.Seq2[wire.Key, uint64] {
	return func(yield func(wire.Key, uint64) bool) {
		c.flush()
		for key, low := range c.low {
			if low > 0 && !yield(wire.Key(key), c.Of(wire.Key(key))) {
				return
			}
		}
	}
}

// A SlotUsage is the sum of the commands for one slot, on all nodes.
type SlotUsage struct {
	Commands uint64
	Work     time.Duration
}

// SlotCounts are the usage of each slot. The zero value has no commands.
type SlotCounts struct {
	waiting uint // how many are pending
	pending [pendingMax]struct {
		work time.Duration
		slot slots.Slot
	}
	table [slots.Count]SlotUsage
}

// add counts a command.
func (c *SlotCounts) add(slot slots.Slot, work time.Duration) {
	p := &c.pending[c.waiting%pendingMax]
	p.slot, p.work = slot, work
	if c.waiting++; c.waiting == pendingMax {
		c.flush()
	}
}

// flush counts the commands that are pending.
//
//go:noinline
func (c *SlotCounts) flush() {
	for _, p := range c.pending[:c.waiting] {
		usage := &c.table[p.slot%slots.Count]
		usage.Commands++
		usage.Work += p.work
	}
	c.waiting = 0
}

// All returns the usage by slot. It is current until the next command is executed.
func (c *SlotCounts) All() *[slots.Count]SlotUsage {
	if c.waiting > 0 {
		c.flush()
	}
	return &c.table
}
