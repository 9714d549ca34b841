package workloads

import (
	"cmp"
	"math"
	"slices"
	"sort"
	"time"

	"hotslot/sim"
)

// A profile is a load's rate as a step function of time. Its changes are sorted, and the
// first is at time 0. Times are on the active clock (see periods), so off periods need no
// entries.
type profile []rateChange

// A rateChange sets the rate from a given time onward.
type rateChange struct {
	at  sim.Time
	gap uint64 // mean time between operations, in units of 2^-gapBits ns; 0 if the rate is zero
}

// A segment is a time interval with a constant, nonzero rate. A segment that starts at
// sim.Never means that there are no more operations.
type segment struct {
	from, until sim.Time // until is exclusive
	gap         uint64
}

// rampSteps is the number of steps that approximate a ramp. Each step uses the rate at its
// midpoint, which preserves the total number of operations.
const rampSteps = 256

// newProfile converts rate steps to a profile, for increments with the given mean.
func newProfile(rates []Step, mean float64, onOff *periods) profile {
	var p profile
	for _, step := range rates {
		at := onOff.activeTime(sim.Time(step.At))
		p = append(p, rateChange{at, gap(step.Rate, mean)})
	}
	return p
}

// gap returns the mean time between operations at the given rate, capped at about five
// hours. It rounds up so that, for example, three gaps at 3 ops/s add up to no less than a
// second.
func gap(ratePerSecond, mean float64) uint64 {
	if ratePerSecond <= 0 {
		return 0
	}
	units := math.Ceil(float64(time.Second) * (1 << gapBits) / float64(ratePerSecond*mean))
	if units >= 1<<64 {
		return math.MaxUint64
	}
	return uint64(units)
}

// rates returns the rate changes in chronological order. A ramp starts from the rate in
// effect at that time, and is cut short by any step that occurs before it ends. The draw
// argument is the random number that selects the ramp's duration.
func (s Spec) rates(draw uint64) []Step {
	steps := append([]Step{{Rate: s.Rate}}, s.Steps...)
	slices.SortStableFunc(steps, func(a, b Step) int { return cmp.Compare(a.At, b.At) })
	if s.Ramp == nil {
		return steps
	}
	next := sort.Search(len(steps), func(i int) bool { return steps[i].At > s.Ramp.From })
	rates := slices.Clone(steps[:next])
	for _, step := range s.Ramp.steps(steps[next-1].Rate, s.Ramp.Over.At(draw)) {
		if next == len(steps) || step.At < steps[next].At {
			rates = append(rates, step)
		}
	}
	return append(rates, steps[next:]...)
}

// InitialRate returns the rate of an open-loop workload at the start of the run, in ops/s, averaged over its on
// and off periods. It leaves out what the rate limit refuses.
func (s *Spec) InitialRate() float64 {
	rate := s.Rate
	for _, step := range s.Steps {
		if step.At == 0 {
			rate = step.Rate
		}
	}
	rate = s.Admitted(rate)
	if c := s.OnOff; c != nil {
		rate *= c.On.Mean().Seconds() / (c.On.Mean().Seconds() + c.Off.Mean().Seconds())
	}
	return rate
}

// FinalRate is like [Spec.InitialRate] for the rate after the last step and the ramp.
func (s *Spec) FinalRate() float64 {
	rates := s.rates(0)
	final := Spec{Rate: s.Admitted(rates[len(rates)-1].Rate), OnOff: s.OnOff}
	return final.InitialRate()
}

// ReachesFinalRateAt returns the time from which the steps or the ramp of s never have less than their final rate.
// A ramp of random length counts with its median.
func (s *Spec) ReachesFinalRateAt() (at sim.Time) {
	const median = 1 << 63
	rates := s.rates(median)
	for i, step := range rates[1:] {
		if rates[i].Rate < rates[len(rates)-1].Rate {
			at = sim.Time(step.At)
		}
	}
	return at
}

// RisesAt returns the first time at which a step or ramp takes the rate 10% above that at the start of the
// run, or [sim.Never]. A ramp of random length counts with its median.
func (s *Spec) RisesAt() sim.Time {
	const rise, median = 1.1, 1 << 63
	initial := 0.0
	for _, step := range s.rates(median) {
		if step.At == 0 {
			initial = step.Rate
		} else if step.Rate > rise*initial {
			return sim.Time(step.At)
		}
	}
	return sim.Never
}

// steps approximates the ramp with rate steps, given its initial rate and its duration.
func (r Ramp) steps(from float64, over time.Duration) []Step {
	steps := make([]Step, rampSteps+1)
	for i := range rampSteps {
		progress := (float64(i) + 0.5) / rampSteps
		steps[i] = Step{
			At:   r.From + time.Duration(i)*over/rampSteps,
			Rate: from + float64((r.To-from)*progress),
		}
	}
	steps[rampSteps] = Step{At: r.From + over, Rate: r.To}
	return steps
}

// at returns the segment that starts at t or, if the rate at t is zero, the next segment.
func (p profile) at(t sim.Time) segment {
	for t != sim.Never {
		i := sort.Search(len(p), func(i int) bool { return p[i].at > t }) - 1
		until := sim.Never
		if i+1 < len(p) {
			until = p[i+1].at
		}
		if p[i].gap > 0 {
			return segment{t, until, p[i].gap}
		}
		t = until
	}
	return segment{sim.Never, sim.Never, 0}
}
