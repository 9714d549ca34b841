package workloads

import (
	"math/bits"

	"hotslot/sim/wire"
)

// AddKeyRates adds to rates[i] how many matching commands per second use key i, when the workload
// starts the given number of operations per second. It adds nothing for a recording.
func (w *Workload) AddKeyRates(rates []float64, opsPerSecond float64, match func(wire.Command) bool) {
	w.spec.Kind.Info().addKeyRates(w, rates, opsPerSecond, match)
}

func (defaults) addKeyRates(w *Workload, rates []float64, opsPerSecond float64, match func(wire.Command) bool) {
	s := &w.spec
	fields, copies := max(1, len(s.Fields)), s.layout()
	for i, share := range s.shares() {
		command, popularity := w.mix[i].command, w.popularity
		if s.WritePopularity != nil && command.Writes() {
			popularity = w.writePopularity
		}
		if opsPerSecond == 0 || !match(command) {
			continue
		}
		if popularity == nil { // sequential
			popularity = s.evenSampler()
		}
		perField := float64(float64(opsPerSecond*share.Share)*float64(s.BatchSize())) / float64(fields)
		usesAllCopies := s.usesAllCopies(command)
		popularity.eachRange(func(first, end int, each float64) {
			for key := first * fields; key < end*fields; key++ {
				index, n := copies.indexRange(key)
				rate := float64(perField * each)
				if !usesAllCopies {
					rate /= float64(n)
				}
				for i := range n {
					rates[index+i] += rate
				}
			}
		})
	}
}

// A rangeFunc receives the probability of each key number in [first, end).
type rangeFunc func(first, end int, each float64)

// probability returns the share of all draws that lie in [from, to). A to of 0 stands for 2^64.
func probability(from, to uint64) float64 { return float64(float64(to-from-1)/(1<<64)) + 1./(1<<64) }

func (p *piecewise) eachRange(yield rangeFunc) {
	for i, c := range p.list {
		next := uint64(0)
		if i+1 < len(p.list) {
			next = p.list[i+1].from
		}
		last, _ := bits.Mul64(next-c.from-1, c.scale)
		size := int(last>>c.shift) + 1
		yield(c.first, c.first+size, probability(c.from, next)/float64(size))
	}
}

func (z *zipf) eachRange(yield rangeFunc) {
	from := uint64(0)
	for rank, to := range z.bounds {
		if to > from {
			yield(rank, rank+1, probability(from, to))
		}
		from = to
	}
	yield(len(z.bounds), len(z.bounds)+1, probability(from, 0))
}

func (s scrambledZipf) eachRange(yield rangeFunc) {
	s.ranks.eachRange(func(rank, _ int, each float64) {
		number := int(ycsbHash(uint64(rank)) % s.count)
		yield(number, number+1, each)
	})
}

func (w weightedTags) eachRange(yield rangeFunc) {
	w.tag.eachRange(func(first, end int, each float64) {
		for tag := first; tag < end; tag++ {
			numbers := (w.count - tag + w.tags - 1) / w.tags
			for number := tag; number < w.count; number += w.tags {
				yield(number, number+1, each/float64(numbers))
			}
		}
	})
}

func (s stratifiedTags) eachRange(yield rangeFunc) {
	density := make([]float64, s.count)
	s.even.eachRange(func(first, end int, each float64) {
		for number := first; number < end; number++ {
			density[number] += float64(each * float64(s.count))
		}
	})
	s.weightedTags.eachRange(func(number, end int, each float64) { yield(number, end, float64(each*density[number])) })
}

func (f foldedSampler) eachRange(yield rangeFunc) {
	for _, s := range f.strata {
		simulated := func(number int) int { return s.offset + min(max(0, number-s.first), s.sample) }
		everywhere := 0.0
		f.all.eachRange(func(first, end int, each float64) {
			everywhere += float64(each * float64(max(0, min(end, s.end)-max(first, s.first+s.sample))))
			yield(simulated(first), simulated(end), each)
		})
		yield(s.offset, s.offset+s.sample, everywhere/float64(s.sample))
	}
}

func (t truncatedZipf) eachRange(yield rangeFunc) {
	head := probability(0, t.headBound)
	t.head.eachRange(func(first, end int, each float64) { yield(first, end, float64(head*each)) })
	for _, tail := range t.tails {
		yield(tail.offset, tail.offset+tail.sample, (1-head)*tail.share/float64(tail.sample))
	}
}
