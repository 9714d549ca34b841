package cache

import (
	"math"
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// This file computes how many keys the writes to a cluster create and keep alive.

// A History describes how the keys of a cluster are used over a long time.
type History struct {
	Rates KeyRates                            // of the commands that reach the nodes
	TTLs  [wire.MaxWorkloads]sim.Distribution // that each workload writes
	// Origin supplies the values that reads miss, and the TTL of those and of SET. It may be disabled.
	Origin *Origin
}

// A KeyRange holds the keys in [First, End), which the same workloads use.
type KeyRange struct {
	First, End      wire.Key
	Others          []Others // the real keys that each stands for besides itself; nil unless they are a sample
	IsSequential    bool     // the keys are written in turn, not at random
	HasWeightedTags bool     // a key's popularity is that of its hash tag
}

// Others are equally popular keys whose commands go to one key of a sample.
type Others struct {
	Keys  float64
	Share float64 // of the commands on the coldest key of the sample, for each of them
}

// Weight returns the number of real keys that each key of r stands for, including itself.
func (r *KeyRange) Weight() float64 {
	weight := 1.0
	for _, o := range r.Others {
		weight += o.Keys
	}
	return weight
}

// The kinds of commands that decide whether a key exists. They index a [writeRates].
const (
	deleting = iota
	setting  // replaces the key, with the origin's TTL or none
	filling  // creates a missing key, likewise
	timing   // Two kinds follow for each TTL of the workloads: those that can create the key, and those that cannot.
)

// writeRates holds the commands per second of each kind on one key.
type writeRates []float64

// kinds returns a test for each kind of command, and the TTLs that those from [timing] on set.
func (h *History) kinds() (matches []func(int, wire.Command) bool, ttls []sim.Distribution) {
	hasOwnTTL := func(w int, c wire.Command) bool { return !h.TTLs[w].IsZero() && c.SetsTTL() }
	matches = []func(int, wire.Command) bool{
		deleting: func(_ int, c wire.Command) bool { return c.Deletes() },
		setting:  func(w int, c wire.Command) bool { return c.Overwrites() && !hasOwnTTL(w, c) },
		filling: func(w int, c wire.Command) bool {
			return c.GetsStrings() && h.Origin.Enabled() || c.Creates() && !c.Overwrites() && !hasOwnTTL(w, c)
		},
	}
	for _, ttl := range h.TTLs {
		if ttl.IsZero() || slices.Contains(ttls, ttl) {
			continue
		}
		ttls = append(ttls, ttl)
		matches = append(matches,
			func(w int, c wire.Command) bool { return h.TTLs[w] == ttl && c.SetsTTL() && c.Creates() },
			func(w int, c wire.Command) bool { return h.TTLs[w] == ttl && c.SetsTTL() && !c.Creates() })
	}
	return matches, ttls
}

// A keyState describes one key after a long time.
type keyState struct {
	creates       float64   // commands per second that create it if it is missing
	interruptions float64   // commands per second that end its TTL
	exists        float64   // probability
	timed         []float64 // probability that it exists with each TTL of the workloads
	untimed       float64   // probability that it exists with the origin's TTL, or none
}

// stateOf returns the state of a key with the given rates. By Little's law, the share of the time in a state is the
// rate at which the state begins times the mean stay.
func (h *History) stateOf(r writeRates, ttls []sim.Distribution, isSequential bool) keyState {
	s := keyState{creates: r[setting] + r[filling], interruptions: r[deleting] + r[setting]}
	for _, rate := range r[timing:] {
		s.interruptions += rate
	}
	lasts := func(ttl sim.Distribution) float64 {
		if isSequential {
			return min(stay(0, ttl.Mean()), 1/s.interruptions)
		}
		return stay(s.interruptions, ttl.Mean())
	}
	var written, extended float64
	for i, ttl := range ttls {
		s.creates += r[timing+2*i]
		written += float64(r[timing+2*i] * lasts(ttl))
		extended += float64(r[timing+2*i+1] * lasts(ttl))
	}
	if s.creates == 0 {
		return s
	}
	// The key is in one of these states: exists = written + extended·exists + set + filled·(1 - exists).
	set, filled := float64(r[setting]*lasts(h.Origin.TTL)), float64(r[filling]*lasts(h.Origin.TTL))
	s.exists = min(1, (written+set+filled)/max(1e-12, 1+filled-extended))
	s.untimed = s.exists
	for i, ttl := range ttls {
		s.timed = append(s.timed, float64((r[timing+2*i]+float64(r[timing+2*i+1]*s.exists))*lasts(ttl)))
		s.untimed = max(0, s.untimed-s.timed[i])
	}
	return s
}

// A WriteClass is a set of keys in one [KeyRange] whose rates differ by less than 2%.
type WriteClass struct {
	in    *KeyRange
	keys  float64
	rates writeRates

	// A key of a sample gets its own commands, and those of the others that it stands for.
	simulated, own keyState
	others         []keyState // indexed like in.Others
}

// sum adds up f over the real keys that one key of c stands for.
func (c *WriteClass) sum(f func(*keyState) float64) float64 {
	sum := f(&c.own)
	for i := range c.others {
		sum += float64(c.in.Others[i].Keys * f(&c.others[i]))
	}
	return sum
}

// Keys returns how many real keys exist for each key of the class after the given seconds, if the given share
// exists at first. It leaves out initial keys beyond those that the writes keep alive.
func (c *WriteClass) Keys(initial, seconds float64) float64 {
	return c.sum(func(s *keyState) float64 {
		created := min(1, s.creates*seconds)
		if !c.in.IsSequential {
			created = chanceWithin(s.creates, seconds)
		}
		return min(s.exists, initial+float64((1-initial)*created))
	})
}

// A Turnover groups keys by the rates at which they are created and removed.
type Turnover struct {
	Classes []WriteClass
	ClassOf []int32 // index in Classes of each key in the ranges

	ttls      []sim.Distribution
	hasOrigin bool
}

// Turnover classifies the keys in the given ranges, which must be in order.
func (h *History) Turnover(ranges []*KeyRange) *Turnover {
	matches, ttls := h.kinds()
	t := &Turnover{ClassOf: make([]int32, ranges[len(ranges)-1].End), ttls: ttls, hasOrigin: h.Origin.Enabled()}
	for i, r := range ranges {
		t.Classes = append(t.Classes, WriteClass{in: r})
		for key := r.First; key < r.End; key++ {
			t.ClassOf[key] = int32(i)
		}
	}
	for _, match := range matches {
		t.split(ranges, h.Rates(match))
	}
	// The commands for the keys that a sample leaves out are spread evenly, so its coldest key shows their rates.
	coldest := map[*KeyRange]writeRates{}
	for _, c := range t.Classes {
		if coldest[c.in] == nil {
			coldest[c.in] = slices.Clone(c.rates)
		}
		for kind, rate := range c.rates {
			coldest[c.in][kind] = min(coldest[c.in][kind], rate)
		}
	}
	for i := range t.Classes {
		c := &t.Classes[i]
		own, spread := slices.Clone(c.rates), coldest[c.in]
		if c.in.HasWeightedTags {
			spread = c.rates
		}
		for _, o := range c.in.Others {
			other := slices.Clone(spread)
			for kind := range other {
				other[kind] *= o.Share
				own[kind] -= float64(o.Keys * other[kind])
			}
			c.others = append(c.others, h.stateOf(other, ttls, c.in.IsSequential))
		}
		c.simulated = h.stateOf(c.rates, ttls, c.in.IsSequential)
		c.own = h.stateOf(own, ttls, c.in.IsSequential)
	}
	return t
}

// split divides the classes by the rate of one more kind of command. A class gets the rate of its first key.
func (t *Turnover) split(ranges []*KeyRange, rates []float64) {
	const ignoredBits = 46 // leaves the exponent and six bits of the mantissa
	var classes []WriteClass
	byID := map[uint64]int32{}
	previous, class := uint64(math.MaxUint64), int32(0)
	for _, r := range ranges {
		for key := r.First; key < r.End; key++ {
			if id := uint64(t.ClassOf[key])<<32 | math.Float64bits(rates[key])>>ignoredBits; id != previous {
				if _, ok := byID[id]; !ok {
					byID[id] = int32(len(classes))
					earlier := slices.Clip(t.Classes[t.ClassOf[key]].rates)
					classes = append(classes, WriteClass{in: r, rates: append(earlier, rates[key])})
				}
				previous, class = id, byID[id]
			}
			t.ClassOf[key] = class
			classes[class].keys++
		}
	}
	t.Classes = classes
}

// Alive returns the number of keys in r that exist after a long time: the simulated ones, the real ones, and the real
// ones without a TTL from a workload.
func (t *Turnover) Alive(r *KeyRange) (simulated, all, untimed float64) {
	for i := range t.Classes {
		if c := &t.Classes[i]; c.in == r {
			simulated += float64(c.keys * c.simulated.exists)
			all += float64(c.keys * c.sum(func(s *keyState) float64 { return s.exists }))
			untimed += float64(c.keys * c.sum(func(s *keyState) float64 { return s.untimed }))
		}
	}
	return simulated, all, untimed
}

// Settle draws the state of the keys in r after a long time, and returns those that are missing. It updates the
// expiry of the others, which must hold a random part of the origin's TTL if there is an origin.
func (t *Turnover) Settle(r *KeyRange, expiry []sim.Time, draws sim.Stream) (missing []wire.Key) {
	var lengths []func(uint64) time.Duration // A key is more likely to be partway through a long TTL.
	for _, ttl := range t.ttls {
		lengths = append(lengths, ttl.LengthBiased())
	}
	exponential := sim.Exponential(time.Second).Quantiles()
	for key := r.First; key < r.End; key++ {
		s, draw := &t.Classes[t.ClassOf[key]].simulated, draws.At(uint64(key))
		rest := fraction(draw) - (1 - s.exists)
		if rest < 0 {
			missing = append(missing, key)
			continue
		}
		if !t.hasOrigin {
			expiry[key] = sim.Never
		}
		for i, chance := range s.timed {
			if rest -= chance; rest < 0 {
				ttl := max(1, lengths[i](sim.Mix(draw)))
				age := math.Mod(exponential.At(sim.Mix(draw+1)).Seconds()/s.interruptions, ttl.Seconds())
				expiry[key] = max(1, sim.Time(ttl)-sim.Time(age*float64(time.Second)))
				break
			}
		}
	}
	return missing
}
