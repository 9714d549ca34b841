package serverstats

import (
	"iter"
	"time"

	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// batchSize is the number of increments that the tables in this file collect
// before applying them. Nearly every increment is a CPU cache miss, and the
// misses overlap only if they happen in a tight loop.
const batchSize = 128

// Counts holds one counter per key. Most counts are small, so the low byte of
// each is stored in a separate array that is more likely to stay in the CPU cache.
type Counts struct {
	low  []uint8  // 1 to 255, or 0 if the count is 0
	high []uint32 // in units of 255

	pending []wire.Key // increments that have not been applied
}

// NewCounts returns zeroed counters for the given number of keys.
func NewCounts(keys int) Counts { return Counts{low: make([]uint8, keys), high: make([]uint32, keys)} }

// Add increments the count of key.
func (c *Counts) Add(key wire.Key) {
	c.pending = append(c.pending, key)
	if len(c.pending) == batchSize {
		c.flush()
	}
}

// flush applies the pending increments.
func (c *Counts) flush() {
	for _, key := range c.pending {
		n := c.low[key] + 1
		if n == 0 {
			n = 1
			c.high[key]++
		}
		c.low[key] = n
	}
	c.pending = c.pending[:0]
}

// Of returns the count of key.
func (c *Counts) Of(key wire.Key) uint64 {
	c.flush()
	if c.low[key] == 0 { // Avoid touching the larger array.
		return 0
	}
	return uint64(c.high[key])*255 + uint64(c.low[key])
}

// NonZero yields each key that has a nonzero count, with that count, in key order.
func (c *Counts) NonZero() iter.Seq2[wire.Key, uint64] {
	return func(yield func(wire.Key, uint64) bool) {
		c.flush()
		for key, low := range c.low {
			if low > 0 && !yield(wire.Key(key), c.Of(wire.Key(key))) {
				return
			}
		}
	}
}

// slotCounts holds the usage of every slot.
type slotCounts struct {
	usage   []SlotUsage
	pending []slotCommand // commands not yet added to the usage table
}

type slotCommand struct {
	slot slots.Slot
	work time.Duration
}

func newSlotCounts() slotCounts { return slotCounts{usage: make([]SlotUsage, slots.Count)} }

// add counts a command with the given execution time.
func (c *slotCounts) add(slot slots.Slot, work time.Duration) {
	c.pending = append(c.pending, slotCommand{slot, work})
	if len(c.pending) == batchSize {
		c.flush()
	}
}

// flush counts the pending commands and returns the usage of every slot.
func (c *slotCounts) flush() []SlotUsage {
	for _, p := range c.pending {
		c.usage[p.slot].Commands++
		c.usage[p.slot].Work += p.work
	}
	c.pending = c.pending[:0]
	return c.usage
}
