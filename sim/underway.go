package sim

import (
	"slices"
	"time"
)

// Underway returns a function that draws the length of something that is under way at a random instant, such as the TTL
// of a key that exists. A length is found as much more often as it is longer (the inspection paradox).
func (d Distribution) Underway() func(draw uint64) time.Duration {
	if d.Shape == ShapeConstant {
		return func(uint64) time.Duration { return d.A }
	}
	const bits = 12
	lengths, below, sum := d.Quantiles(), make([]float64, 1<<bits), 0.0
	for cell := range below {
		sum += float64(lengths.At(uint64(2*cell+1) << (63 - bits)))
		below[cell] = sum
	}
	return func(draw uint64) time.Duration {
		cell, _ := slices.BinarySearch(below, float64(draw>>11)/(1<<53)*sum)
		return lengths.At(uint64(cell)<<(64-bits) | Mix(draw)>>bits)
	}
}
