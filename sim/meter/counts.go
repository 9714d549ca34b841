package meter

import (
	"iter"

	"hotslot/sim/wire"
)

// Counts holds one counter per key. Most counts are small, so the low byte of
// each is stored in a separate array that is more likely to stay in the CPU cache.
type Counts struct {
	low  []uint8  // 1 to 255, or 0 if the count is 0
	high []uint32 // in units of 255
}

// NewCounts returns zeroed counters for the given number of keys.
func NewCounts(keys int) Counts { return Counts{low: make([]uint8, keys), high: make([]uint32, keys)} }

// Add increments the count of key.
func (c *Counts) Add(key wire.Key) {
	n := c.low[key] + 1
	if n == 0 {
		n = 1
		c.high[key]++
	}
	c.low[key] = n
}

// Of returns the count of key.
func (c *Counts) Of(key wire.Key) uint64 {
	if c.low[key] == 0 { // Avoid touching the larger array.
		return 0
	}
	return uint64(c.high[key])*255 + uint64(c.low[key])
}

// Used yields each key that has a nonzero count, with that count, in key order.
func (c *Counts) Used() iter.Seq2[wire.Key, uint64] {
	return func(yield func(wire.Key, uint64) bool) {
		for key, low := range c.low {
			if low > 0 && !yield(wire.Key(key), c.Of(wire.Key(key))) {
				return
			}
		}
	}
}
