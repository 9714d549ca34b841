package capacity

import (
	"cmp"
	"context"
	"math"
	"slices"

	"hotslot/internal/patch"
	"hotslot/internal/run/lab"
	"hotslot/result"
)

// A Range is the set of values that [Searcher.Size] may give an integer setting.
type Range struct {
	Path   patch.Path // such as [Primaries]
	Values []int      // positive and increasing; not empty
	Start  int        // the search starts at the first value that is at least this
}

// Primaries is the path of the setting for the number of shards.
const Primaries patch.Path = "cluster.primaries"

// Between returns the integers from one to another, inclusive. Above 100, it takes steps of 1%.
func Between(from, to int) (values []int) {
	for value := from; value < to; value += max(1, value/100) {
		values = append(values, value)
	}
	return append(values, to)
}

// at returns q with the given value of the setting. It replaces earlier values, so that equal runs are recognized.
func (r Range) at(q Query, value int) Query {
	q.Patch = q.Patch.Set(r.Path, value)
	return q
}

// Size finds the smallest value of a setting, such as the fewest shards, with which the cluster passes q. If no
// value passes, the Fail of the result is the last one that was tried.
//
// If q is Confirmed, Size searches with plain runs, and then raises the value until it is confirmed. If there
// is an error, such as [lab.ErrOverBudget], it also returns what it has found so far.
func (s *Searcher) Size(ctx context.Context, q Query, r Range) (b Boundary, err error) {
	spread := Spread(Even)
	if r.Path == Primaries && len(r.Values) > 1 {
		if spread, err = s.Spread(q); err != nil {
			return b, err
		}
	}
	search := q
	search.Fidelity = max(q.Fidelity, Plain)
	err = s.narrow(ctx, search, r, spread, &b)
	if err != nil || b.Pass == nil || q.Fidelity != Confirmed {
		return b, err
	}
	unconfirmed, searched := b.Pass, len(b.Probes)
	b.Pass = nil
	r.Values, r.Start = r.Values[slices.Index(r.Values, unconfirmed.Value):], 0
	err = s.narrow(ctx, q, r, spread, &b)
	if len(b.Probes) == searched { // Nothing has contradicted it.
		b.Pass = unconfirmed
	}
	return b, err
}

// narrow simulates values of r, and adds them to b, until each of the others is ruled out by one of them.
func (s *Searcher) narrow(ctx context.Context, q Query, r Range, spread Spread, b *Boundary) error {
	const oneSlot = 0.95 // share of the load from which a shard has practically all of it
	open := slices.Clone(r.Values)
	value := atLeast(open, r.Start)
	for {
		checks, err := s.Check(ctx, r.at(q, value))
		if err != nil {
			return err
		}
		p := b.add(&Probe{Value: value, Checks: checks})
		pressure := PressureOf(checks.Deciding())
		open = slices.DeleteFunc(open, func(other int) bool {
			switch {
			case p.Passed():
				return other >= value
			case pressure.CPU > 1 && spread(other) >= spread(value): // Its busiest shard would be at least as busy.
				return true
			case other > value && spread(other) > oneSlot && pressure.Memory <= 1: // Further shards would be idle.
				return true
			}
			// Fewer shards can be better only if they divide the CPU load better.
			isOnlyCPU := pressure.CPU > 1 && max(pressure.Memory, pressure.Network) <= 1
			return other <= value && !isOnlyCPU
		})
		if len(open) == 0 || b.isStuck() {
			return nil
		}
		expected := func(other int) float64 { return spread.Resized(pressure, value, other).Max() }
		if value = b.nextValue(open, expected); value == 0 {
			return nil
		}
	}
}

// atLeast returns the first of the values that is at least n, or else the last.
func atLeast(values []int, n int) int {
	i, _ := slices.BinarySearch(values, n)
	return values[min(i, len(values)-1)]
}

// nextValue returns the open value to try next, or 0 if none is promising. The function expected
// predicts the pressure of a value from the last probe.
func (b *Boundary) nextValue(open []int, expected func(int) float64) int {
	const hopeless, nearlyBest = 1.06, 1.1
	last := b.last()
	if b.Fail != nil && PressureOf(b.Fail.Deciding()).Max() <= 1 {
		// No resource explains the miss, so nothing predicts the answer. Double until one passes, and then bisect.
		if b.Pass == nil {
			return atLeast(open, 2*last.Value)
		}
		return open[(len(open)-1)/2]
	}
	lowest := math.Inf(1)
	for _, value := range open {
		lowest = min(lowest, expected(value))
	}
	goal := max(1, lowest)
	if b.Pass == nil && lowest > hopeless {
		// As with a hot slot, a value that is nearly as good as the best shows why, and may be much smaller.
		if goal *= nearlyBest; expected(last.Value) <= goal {
			return 0
		}
	}
	next := open[slices.IndexFunc(open, func(value int) bool { return expected(value) <= goal })]
	return min(next, atLeast(open, maxStep*last.Value))
}

// isStuck reports whether nothing has passed, and larger values are unlikely to help: a limit on latency is below the
// network's, or the last values came no closer to the SLO although their nodes were nearly idle.
func (b *Boundary) isStuck() bool {
	const attempts, noticeable, nearlyIdle = 4, 0.95, 0.25
	if b.Pass != nil {
		return false
	}
	last := b.last().Deciding()
	if new(result.LimitOf(last)).Unattainable() {
		return true
	}
	if len(b.Probes) < attempts {
		return false
	}
	earlier := b.Probes[len(b.Probes)-attempts].Deciding()
	return last.SLO.Distance >= noticeable*earlier.SLO.Distance && PressureOf(last).Max() < nearlyIdle
}

// Required is like [Searcher.Size], but finds where to start with short runs, and summarizes the outcome. Errors
// are as for [Searcher.MaxThroughput].
func (s *Searcher) Required(ctx context.Context, q Query, r Range) (*result.StrategyCapacity, error) {
	first, last := r.Values[0], r.Values[len(r.Values)-1]
	if _, err := s.Target(r.at(q, last)); err != nil {
		return nil, err
	}
	target, err := s.Target(r.at(q, first))
	if err != nil {
		return nil, err
	}
	short := q
	short.Fidelity = Estimated
	estimate, err := s.Size(ctx, short, r)
	var b Boundary
	if err == nil {
		r.Start = cmp.Or(estimate.Pass, estimate.Fail).Value
		b, err = s.Size(ctx, q, r)
	}
	return conclude(target, estimate, b, err), lab.UnlessTooLarge(err)
}

// addSizeCurve adds runs with the neighbors of its value to the latency curve of c, the answer to q for r.
func (s *Searcher) addSizeCurve(ctx context.Context, c *result.StrategyCapacity, q Query, r Range) error {
	for _, share := range []float64{0.75, 1.25, 2} {
		value := atLeast(r.Values, int(math.Round(share*float64(cmp.Or(c.RequiredValue, c.Limit.Value)))))
		if err := s.addToCurve(ctx, c, r.at(q, value), value); err != nil {
			return err
		}
	}
	return nil
}
