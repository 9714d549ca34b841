package capacity

import (
	"cmp"
	"context"
	"math"
	"slices"

	"hotslot/internal/metric"
	"hotslot/internal/run/lab"
	"hotslot/result"
)

const (
	// The range of a search for the maximum throughput, as multiples of the scenario's load.
	minLoad, maxLoad = 0.001, 2000
	// precision is the factor between a load that passes and one that fails at which a search ends.
	precision = 1.03
	// maxStep is the largest factor between successive probes. It limits the cost of a run that overshoots.
	maxStep = 16
)

// MaxThroughput finds a load at which the cluster passes q, a slightly higher one at which it does not, and the
// bottleneck there. The search starts at q.Load. Factors in the result are multiples of the scenario's load.
//
// Unless q is Estimated, the lower load is confirmed, and is lowered until it is. The range is therefore wider if
// rare events make the outcome depend on the seed. If the budget runs out, the result's Certainty says so.
//
// If ctx is canceled, MaxThroughput returns what it has found so far, along with the context's error. It may
// also return [ErrUnlimited], [ErrNoOperations] or the errors of an invalid query.
func (s *Searcher) MaxThroughput(ctx context.Context, q Query) (*result.StrategyCapacity, error) {
	q.variesLoad = true
	target, err := s.Target(q)
	if err != nil {
		return nil, err
	}
	limitsLoad := func(l result.Condition) bool { return !l.IsDefault || l.Caps(metric.Overloaded) }
	if q.Headroom.CPU == 0 && !slices.ContainsFunc(target.Limits, limitsLoad) {
		return nil, ErrUnlimited
	}
	search := q
	search.Fidelity = Estimated
	estimate, err := s.bracketLoad(ctx, search, 1.2)
	var b Boundary
	if err == nil && q.Fidelity != Estimated {
		search.Fidelity = Plain
		if estimate.Pass != nil {
			search.Load = estimate.Pass.load()
		}
		// The estimate is usually close. With a first step just below the precision, two plain runs can then end it.
		b, err = s.bracketLoad(ctx, search, 1+0.9*(precision-1))
	}
	if err == nil && b.Pass != nil {
		err = s.confirmLoad(ctx, q, &b)
	}
	c := conclude(target, estimate, b, err)
	for _, share := range s.Curve {
		if err == nil && b.Pass != nil {
			q.Load = lab.RoundLoad(share * b.Pass.load())
			err = s.addToCurve(ctx, c, q, 0)
		}
	}
	return c, lab.UnlessTooLarge(err)
}

// bracketLoad searches from q.Load for the highest load that passes. Until it has seen both outcomes, it moves
// by at least the factor step, which grows with every probe. Then it bisects.
func (s *Searcher) bracketLoad(ctx context.Context, q Query, step float64) (b Boundary, err error) {
	load, highest := cmp.Or(q.Load, 1), min(cmp.Or(q.MaxLoad*lab.Margin, maxLoad), maxLoad)
	for {
		q.Load = min(max(lab.RoundLoad(load), minLoad), highest)
		checks, err := s.Check(ctx, q)
		if err != nil {
			return b, err
		}
		b.add(&Probe{Checks: checks})
		deciding := checks.Deciding()
		p := PressureOf(deciding)
		busiest := max(p.CPU, p.Network, deciding.Strategy.Utilization())
		switch {
		case b.Pass != nil && b.Fail != nil:
			if b.Fail.load() <= precision*b.Pass.load() {
				return b, nil
			}
			load = math.Sqrt(b.Pass.load() * b.Fail.load())
		case b.Pass != nil && q.Load == highest, b.Fail != nil && q.Load == minLoad:
			return b, nil
		case b.Pass != nil && q.Fidelity == Estimated:
			// Utilization is nearly linear in load, so jump to where the busiest resource would be full.
			load = q.Load * min(max(step, 1/busiest), maxStep)
		case b.Pass != nil: // A plain search starts near the limit, which may well come before saturation.
			load = q.Load * step
		case p.Memory > 1 || deciding.Kind == result.LightFailureRun: // A somewhat lower load is unlikely to help.
			load = minLoad
		default:
			load = q.Load / min(max(step, busiest), maxStep)
		}
		step = min(step*step, maxStep)
	}
}

// confirmLoad replaces b.Pass with a lower load that is confirmed, or with nil if there is none.
func (s *Searcher) confirmLoad(ctx context.Context, q Query, b *Boundary) error {
	const largestStep = 1.5
	q.Load = b.Pass.load() / lab.Margin
	for step := lab.Margin; q.Load >= minLoad/lab.Margin; step = min(step*step, largestStep) {
		q.Load = lab.RoundLoad(q.Load)
		checks, err := s.Check(ctx, q)
		if err != nil {
			return err
		}
		b.Pass = nil
		// A margin run has more load than q.Load, so its miss does not show that q.Load fails. Record it
		// only on the last attempt, so that the report can name the threshold.
		if checks.Deciding().Kind != result.MarginRun || q.Load/step < minLoad/lab.Margin {
			b.add(&Probe{Checks: checks})
		}
		if checks.Passed() {
			break
		}
		q.Load /= step
	}
	return nil
}
