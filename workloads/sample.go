package workloads

import (
	"math"
	"math/bits"
	"slices"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// SampleKeys is the most keys simulated when a range of keys is sampled, about 61 per slot.
const SampleKeys = 1_000_000

// scrambledKind is the [Popularity.Kind] whose hot keys can have any number.
const scrambledKind = "scrambled-zipf"

// ScramblesKeys reports whether the number of keys decides which of them are hot, so that a sample has other hot keys.
func (s *Spec) ScramblesKeys() bool {
	return s.Popularity.Kind == scrambledKind || s.WritePopularity != nil && s.WritePopularity.Kind == scrambledKind
}

// sampler returns a sampler that draws from the simulated keys with popularity p. If the
// keyspace is sampled, hot keys keep the share of operations that they have in the full
// keyspace.
func (s Spec) sampler(p Popularity, cache *Cache) sampler {
	if len(s.Weights) > 0 {
		return newWeighted(s.Weights, len(s.Weights))
	}
	if len(s.TagWeights) > 0 {
		tags := weightedTags{newWeighted(s.TagWeights, s.Tags.Count), s.Tags.Count, s.count()}
		if len(s.strata()) > 1 {
			return stratifiedTags{tags, s.evenSampler()}
		}
		return tags
	}
	if s.Sample == 0 {
		return p.sampler(s.count(), cache)
	}
	strata := s.strata()
	first := slices.IndexFunc(strata, stratum.isSampled)
	ranks := strata[first].first + strata[first].sample
	switch head := p.sampler(ranks, cache); head.(type) {
	case nil:
		return nil
	case *piecewise:
		return foldedSampler{p.sampler(s.Count, cache), strata}
	default:
		weight := (1 << 64) / float64(cache.zipfTable(zipfParams{ranks, p.Theta}).bounds[0]) // rank 0 has weight 1
		return newTruncatedZipf(head, weight, strata[first:], p.Theta)
	}
}

// evenSampler returns a sampler that gives all keys of s the same traffic, whether or not they are simulated.
func (s *Spec) evenSampler() sampler {
	if strata := s.strata(); len(strata) > 1 {
		return foldedSampler{newPiecewise(point{s.Count, 1}), strata}
	}
	return newPiecewise(point{s.count(), 1})
}

// stratifiedTags is like weightedTags if the simulated numbers stand for different numbers of keys.
type stratifiedTags struct {
	weightedTags
	even sampler
}

func (s stratifiedTags) number(draw uint64) int {
	near := s.even.number(sim.Mix(draw))
	number := near - near%s.tags + s.tag.number(draw)
	if number >= s.count {
		number -= s.tags
	}
	return number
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

// foldedSampler draws from the full keyspace. The traffic of the numbers beyond the sample of a stratum is spread
// evenly over that sample.
type foldedSampler struct {
	all    sampler
	strata strata
}

func (f foldedSampler) number(draw uint64) int {
	n := f.all.number(draw)
	s := f.strata.of(n)
	if n-s.first < s.sample {
		return s.offset + n - s.first
	}
	return s.offset + sim.Below(sim.Mix(draw), s.sample)
}

// truncatedZipf is a Zipf sampler with a table for the first ranks only. The traffic of all
// later ranks is spread evenly over the sample of their stratum.
type truncatedZipf struct {
	head      sampler
	headBound uint64 // draws below this bound use the table for the first ranks
	tails     []zipfTail
}

// A zipfTail holds the ranks of a stratum that are not in the table.
type zipfTail struct {
	stratum
	share float64 // of the traffic of all tails
	bound uint64  // of its draws; ignored for the last tail
}

// newTruncatedZipf extends head, which has the given weight and ends with the sample of the first of the strata.
func newTruncatedZipf(head sampler, weight float64, later strata, theta float64) truncatedZipf {
	ranks := later[0].first + later[0].sample
	rest := zipfWeight(ranks, later.end(), theta)
	t := truncatedZipf{head: head, headBound: fixedPoint(weight / (weight + rest))}
	for _, s := range later {
		share := zipfWeight(max(ranks, s.first), s.end, theta) / rest
		bound := fixedPoint((weight + zipfWeight(ranks, s.end, theta)) / (weight + rest))
		t.tails = append(t.tails, zipfTail{s, share, bound})
	}
	return t
}

func (t truncatedZipf) number(draw uint64) int {
	if draw < t.headBound {
		return t.head.number(t.stretch(draw))
	}
	tails := t.tails
	for len(tails) > 1 && draw >= tails[0].bound {
		tails = tails[1:]
	}
	return tails[0].offset + int(draw%uint64(tails[0].sample))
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
