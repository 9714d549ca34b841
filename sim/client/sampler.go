package client

import (
	"cmp"
	"math"
	"slices"

	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/wire"
)

// Samplers models client-side hot-key detection, in which each process counts a
// sample of its operations. It also keeps exact counts, to measure the error.
type Samplers struct {
	sketches    []*cache.TopK // by process
	draws       sim.Stream
	threshold   uint64        // an operation is sampled if its random number is at most this value
	exactCounts []uint32      // accesses by key
	keys        []wire.KeyRef // scratch space
}

// SampledKey compares a key's estimated and actual share of all accesses, from 0 to 1.
type SampledKey struct {
	Key       wire.Key
	Estimated float64 // share according to the samplers of all processes
	Actual    float64 // actual share
}

// EnableSampling enables the samplers, if Config.Sampler has counters. The keys argument
// is the total number of keys.
func (c *Client) EnableSampling(keys int) {
	cfg := &c.cfg.Sampler
	if cfg.Counters == 0 || keys == 0 {
		return
	}
	s := &Samplers{
		draws:       sim.NewStream(c.seed, "client/sample"),
		exactCounts: make([]uint32, keys),
		threshold:   math.MaxUint64,
	}
	if cfg.SampleRatio < 1 {
		s.threshold = uint64(cfg.SampleRatio*(1<<53)) << 11
	}
	for range c.cfg.Processes {
		s.sketches = append(s.sketches, cache.NewTopK(cfg.Counters))
	}
	c.Samplers = s
}

// observe counts the keys of one operation.
func (s *Samplers) observe(id wire.OpID, process uint16, keys []wire.KeyRef) {
	sampled := s.draws.At(uint64(id)) <= s.threshold
	for _, k := range keys {
		s.exactCounts[k.Key]++
		if sampled {
			s.sketches[process].Add(k.Key)
		}
	}
}

// Hottest returns up to n keys that the samplers consider hottest, in descending
// order, and the actual share of the key that really is the nth hottest. Counts
// cover the whole run. A nil Samplers returns no keys.
func (s *Samplers) Hottest(n int) (hottest []SampledKey, nthShare float64) {
	if s == nil {
		return nil, 0
	}
	estimates := make([]uint64, len(s.exactCounts))
	sampled := uint64(0)
	total := uint64(0)
	for _, top := range s.sketches {
		for _, counter := range top.Counters() {
			estimates[counter.Key] += counter.Count
			sampled += counter.Count
		}
	}
	for _, count := range s.exactCounts {
		total += uint64(count)
	}
	for key, count := range estimates {
		if count > 0 {
			hottest = append(hottest, SampledKey{wire.Key(key), float64(count) / float64(sampled),
				float64(s.exactCounts[key]) / float64(total)})
		}
	}
	slices.SortStableFunc(hottest, func(a, b SampledKey) int { return cmp.Compare(b.Estimated, a.Estimated) })
	sorted := slices.Sorted(slices.Values(s.exactCounts))
	return hottest[:min(n, len(hottest))], float64(sorted[max(0, len(sorted)-n)]) / float64(max(1, total))
}
