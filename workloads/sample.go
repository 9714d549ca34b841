package workloads

import (
	"math"
	"math/bits"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// SampleKeys is the most keys simulated when a keyspace is sampled, about 61 per slot.
const SampleKeys = 1_000_000

// SampleSize returns the value of [Spec.Sample] that leaves the given number of keys, up to [SampleKeys].
// It returns 0 if the workload has no more keys than that, or if the first keys would not be representative, because
// the sample would miss some tags or weights, or be smaller than a batch.
func (s *Spec) SampleSize(keys int) int {
	fields := max(1, len(s.Fields))
	needed := max(s.Tags.Count, s.BatchSize()/fields, len(s.Weights))
	if s.BatchesByTag() {
		needed = max(needed, s.Tags.Count*s.BatchSize()/fields)
	}
	if numbers := max(1, min(keys, SampleKeys)/fields); product(s.Count, fields) > keys && needed <= numbers {
		return numbers
	}
	return 0
}

// ScramblesKeys reports whether the number of keys decides which of them are hot, so that a sample has other hot keys.
func (s *Spec) ScramblesKeys() bool {
	const scrambled = "scrambled-zipf"
	return s.Popularity.Kind == scrambled || s.WritePopularity != nil && s.WritePopularity.Kind == scrambled
}

// sampler returns a sampler that draws from the simulated keys with popularity p. If the
// keyspace is sampled, hot keys keep the share of operations that they have in the full
// keyspace.
func (s Spec) sampler(p Popularity, cache *Cache) sampler {
	if len(s.Weights) > 0 {
		return newWeighted(s.Weights, len(s.Weights))
	}
	if len(s.TagWeights) > 0 {
		return weightedTags{newWeighted(s.TagWeights, s.Tags.Count), s.Tags.Count, s.count()}
	}
	sampled := p.sampler(s.count(), cache)
	if s.Sample == 0 || sampled == nil {
		return sampled
	}
	if _, small := sampled.(*piecewise); small {
		return foldedSampler{p.sampler(s.Count, cache), s.Sample}
	}
	head := (1 << 64) / float64(cache.zipfTable(zipfParams{s.Sample, p.Theta}).bounds[0]) // rank 0 has weight 1
	return truncatedZipf{sampled, fixedPoint(head / (head + zipfWeight(s.Sample, s.Count, p.Theta))), uint64(s.Sample)}
}

// zipfWeight approximates the total weight of the ranks in [first, end) by an integral. It
// is accurate only for large ranks.
func zipfWeight(first, end int, theta float64) float64 {
	from, to := float64(first)+0.5, float64(end)+0.5
	if math.Abs(theta-1) < 1e-6 {
		return sim.Ln(to / from)
	}
	return (sim.Pow(to, 1-theta) - sim.Pow(from, 1-theta)) / (1 - theta)
}

// foldedSampler draws from the full keyspace. The traffic of the numbers beyond the sample is spread evenly over it.
type foldedSampler struct {
	all   sampler
	count int
}

func (f foldedSampler) number(draw uint64) int {
	if n := f.all.number(draw); n < f.count {
		return n
	}
	return sim.Below(sim.Mix(draw), f.count)
}

// truncatedZipf is a Zipf sampler with a table for the first ranks only. The traffic of all
// later ranks is spread evenly over the sample.
type truncatedZipf struct {
	head      sampler
	headBound uint64 // draws below this bound use the table for the first ranks
	count     uint64
}

func (t truncatedZipf) number(draw uint64) int {
	if draw >= t.headBound {
		return int(draw % t.count)
	}
	return t.head.number(t.stretch(draw))
}

// stretch maps a draw below headBound to the whole range of draws.
func (t truncatedZipf) stretch(draw uint64) uint64 {
	stretched, _ := bits.Div64(min(draw, t.headBound-1), 0, t.headBound)
	return stretched
}

func (t truncatedZipf) fillKeys(draws []uint64, ops []wire.Op) {
	ranks, isBulk := t.head.(*zipf)
	var buffer [maxBulk]uint64
	stretched := buffer[:len(draws)]
	for i, draw := range draws {
		stretched[i] = t.stretch(draw)
	}
	if isBulk {
		ranks.fillKeys(stretched, ops)
	}
	for i, draw := range draws {
		if draw >= t.headBound || !isBulk {
			ops[i].Key = wire.Key(t.number(draw))
		}
	}
}

// extraDigits returns how many bytes longer the mean key name is in the full keyspace
// than in the sample.
func (n *naming) extraDigits() (digits float64) {
	for _, p := range n.pattern {
		if p.verb == 'd' && n.fullCount > 0 {
			digits += meanDigits(n.fullCount, p.width) - meanDigits(n.count, p.width)
		}
	}
	return digits
}
