package workloads

import (
	"math"
	"math/bits"

	"hotslot/sim"
)

// sampleKeys is how many keys stand for a larger number: 61 in each slot.
const sampleKeys = 1_000_000

// SampleAbove takes a sample of the keys if there are more than some. Keys stay as they are if the first ones are
// unlike the others: smaller, or with only some of the tags.
func (s *Spec) SampleAbove(keys int) {
	fields := max(1, len(s.Fields))
	if numbers := sampleKeys / fields; product(s.Count, fields) > keys && !s.SortSizes && s.Tags.Count <= numbers {
		s.Sample = numbers
	}
}

// sampler returns a popularity over the numbers that are simulated. In a sample, hot keys keep the share of the
// operations that they have among all keys.
func (s Spec) sampler(p Popularity, cache *Cache) sampler {
	own := p.sampler(s.count(), cache)
	if s.Sample == 0 || own == nil {
		return own
	}
	if _, small := own.(*pieces); small {
		return folded{p.sampler(s.Count, cache), s.Sample}
	}
	head := (1 << 64) / float64(cache.zipfOf(zipfShape{s.Sample, p.Theta}).bounds[0]) // rank 0 weighs 1
	return tailed{own, fixed(head / (head + zipfWeight(s.Sample, s.Count, p.Theta))), uint64(s.Sample)}
}

// zipfWeight returns the weight of the ranks between two large ones, as an integral.
func zipfWeight(first, end int, theta float64) float64 {
	from, to := float64(first)+0.5, float64(end)+0.5
	if math.Abs(theta-1) < 1e-6 {
		return sim.Ln(to / from)
	}
	return (sim.Pow(to, 1-theta) - sim.Pow(from, 1-theta)) / (1 - theta)
}

// folded maps all numbers onto those of a sample.
type folded struct {
	all   sampler
	count int
}

func (f folded) number(draw uint64) int { return f.all.number(draw) % f.count }

// tailed is Zipf's law with a table for the first ranks only. It spreads the draws of all others evenly.
type tailed struct {
	head  sampler
	below uint64 // draws of the head
	count uint64
}

func (t tailed) number(draw uint64) int {
	if draw >= t.below {
		return int(draw % t.count)
	}
	stretched, _ := bits.Div64(draw, 0, t.below)
	return t.head.number(stretched)
}

// furtherDigits returns how much longer the median name of all keys is than that of the sample.
func (n *naming) furtherDigits() (digits int) {
	for _, p := range n.pattern {
		if p.verb == 'd' && n.among > 0 {
			digits += len(appendNumber(nil, n.among/2, p.width)) - len(appendNumber(nil, n.count/2, p.width))
		}
	}
	return digits
}
