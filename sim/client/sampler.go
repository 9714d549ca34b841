package client

import (
	"cmp"
	"math"
	"slices"

	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/wire"
)

// Samplers are what processes count of the keys that they ask for, and how often those were
// asked for in truth. The latter is part of the measuring.
type Samplers struct {
	tops  []*cache.Top // by process
	draws sim.Stream
	share uint64 // draws up to this are counted
	truth []uint32
	keys  []wire.KeyRef // scratch
}

// A Sampled is a key as all processes together have counted it, and as it is: its share of all that were asked for.
type Sampled struct {
	Key         wire.Key
	Seen, Truth float64
}

// CountKeys starts the samplers of the processes, if they are configured, for so many keys.
func (c *Client) CountKeys(keys int) {
	if c.Sampler.Counters == 0 || keys == 0 {
		return
	}
	s := &Samplers{draws: sim.NewStream(c.seed, "client/sample"), truth: make([]uint32, keys), share: math.MaxUint64}
	if c.Sampler.Share < 1 {
		s.share = uint64(c.Sampler.Share*(1<<53)) << 11
	}
	for range c.Processes {
		s.tops = append(s.tops, cache.NewTop(c.Sampler.Counters))
	}
	c.Samplers = s
}

// see counts the keys of an operation.
func (s *Samplers) see(g *generator, op *wire.Op, process int) {
	s.keys = append(s.keys[:0], wire.KeyRef{Key: op.Key})
	if op.Keys != 1 {
		s.keys = g.Source.Keys(*op, s.keys[:0])
	}
	counted := s.draws.At(uint64(op.ID)) <= s.share
	for _, k := range s.keys {
		s.truth[k.Key]++
		if counted {
			s.tops[process].Add(k.Key)
		}
	}
}

// Sampled returns the keys that processes have counted most since the run began, up to so many,
// and the share that the last of as many has which are the hottest in truth.
func (s *Samplers) Sampled(most int) (called []Sampled, last float64) {
	if s == nil {
		return nil, 0
	}
	counts, seen, asked := make([]uint64, len(s.truth)), uint64(0), uint64(0)
	for _, top := range s.tops {
		for _, counter := range top.Counters() {
			counts[counter.Key] += counter.Count
			seen += counter.Count
		}
	}
	for _, n := range s.truth {
		asked += uint64(n)
	}
	for key, n := range counts {
		if n > 0 {
			called = append(called, Sampled{wire.Key(key), float64(n) / float64(seen),
				float64(s.truth[key]) / float64(asked)})
		}
	}
	slices.SortStableFunc(called, func(a, b Sampled) int { return cmp.Compare(b.Seen, a.Seen) })
	hottest := slices.Sorted(slices.Values(s.truth))
	return called[:min(most, len(called))], float64(hottest[max(0, len(hottest)-most)]) / float64(max(1, asked))
}
