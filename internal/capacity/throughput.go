package capacity

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"

	"hotslot/internal/threshold"
	"hotslot/result"
)

// The range of a search for the maximum throughput, as multiples of the scenario's load.
const minLoad, maxLoad = 1.0 / 1024, 1024

// Relative precisions of a search.
const (
	finePrecision   = 0.01  // with plain runs that are small
	plainPrecision  = 0.05  // with other plain runs
	shortPrecision  = 0.025 // with short runs
	coarsePrecision = 0.08  // with short runs, if the query is Coarse
)

// newBracket returns the bracket for one stage of a search on t. The first stage may start far
// from the answer, so it takes larger steps.
func newBracket(q Query, t *trial, first bool) *bracket {
	const smallRun = 2e6 // operations
	largest := t.lengthened().plain("")
	if q.Kill != "" {
		largest = t.firstFailureRun(q)
	}
	b := &bracket{precision: plainPrecision}
	switch {
	case q.Fidelity == Estimated && q.Coarse:
		b.precision = coarsePrecision
	case q.Fidelity == Estimated:
		b.precision = shortPrecision
	case !q.Coarse && largest.operations <= smallRun:
		b.precision = finePrecision
	}
	b.step = 0.9 * b.precision
	if first {
		b.step = 0.2
	}
	return b
}

// MaxThroughput finds the highest load at which the cluster meets its limits, and the first
// bottleneck beyond it. The search starts at q.Load. Factors in the result are multiples of
// the scenario's load. Use reports.ExplainLimit to describe the bottleneck.
//
// Every load uses the same operations and random numbers, with arrivals closer together or
// further apart. The result's Certainty says how far plain runs have confirmed it. If ctx is canceled,
// MaxThroughput returns what it has found so far, along with the context's error. It may also return
// [ErrUnlimited] or [ErrNoOperations].
func (s *Searcher) MaxThroughput(ctx context.Context, q Query) (*result.StrategyCapacity, error) {
	start := roundFactor(q.Load)
	q.Load = 1
	if start == 0 {
		start = 1
	}
	t, err := s.newTrial(q)
	if err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(t.limits,
		func(l threshold.Threshold) bool { return !l.IsDefault || l.Expr == overloadLimit.Expr }) {
		return nil, ErrUnlimited
	}
	if err := s.checkKill(q); err != nil {
		return nil, err
	}
	b, err := s.estimateLoad(ctx, q, t, start)
	if err != nil {
		return partial(ctx, capacityOf(t, new(bracket), result.Bounded), err)
	}
	certainty := result.ShortRuns
	if q.Fidelity == Confirmed {
		s.announce(t, b)
		var plain *bracket
		plain, certainty, err = s.confirmLoad(ctx, q, t, b)
		if certainty != result.ShortRuns {
			b = plain
		}
	}
	if err == nil && len(b.probes) > 0 && b.idle() && len(t.strategy.Settings.Workloads) > 0 {
		return nil, fmt.Errorf("strategy %s: %w", t.strategy.Name, ErrNoOperations)
	}
	c := capacityOf(t, b, certainty)
	if err == nil && q.Curve && b.low != nil {
		loads := curveLoads(b)
		if q.Coarse { // The runs near and beyond the maximum are the longest.
			loads = slices.DeleteFunc(loads, func(load float64) bool { return load > 0.8*b.low.at })
		}
		err = s.extendCurve(ctx, q, c, len(loads), func(i int) (trial, int, error) {
			return t.scaled(loads[i]), 0, nil
		})
	}
	return partial(ctx, c, err)
}

// estimateLoad brackets the highest load that passes in short runs, starting at the given one.
func (s *Searcher) estimateLoad(ctx context.Context, q Query, t trial, start float64) (b *bracket, err error) {
	for i, stage := range q.estimates(&t) {
		if i == 0 {
			b = newBracket(stage, &t, true)
			err = s.searchLoad(ctx, stage, t, b, start, true)
		} else {
			b, err = s.tighten(ctx, stage.after(b), t, b)
		}
		if err != nil {
			return nil, err
		}
	}
	return b, nil
}

// confirmLoad brackets the highest load that passes in plain runs, as far as q's allowance goes.
func (s *Searcher) confirmLoad(
	ctx context.Context, q Query, t trial, estimate *bracket,
) (*bracket, result.Certainty, error) {
	start := cmp.Or(estimate.low, estimate.high).at
	if estimate.low == nil && !estimate.high.failsAtAnyLoad() {
		start = 1 // A plain run at the lowest load says little.
	}
	b := newBracket(q, new(t.scaled(start)), false)
	err := s.searchLoad(ctx, q, t, b, start, false)
	isNarrow := b.low != nil && b.high != nil && b.high.at <= b.low.at*(1+plainPrecision)
	isByChance := isNarrow && (b.high.pressure == 0 || t.consumerLoad("") > 0)
	if isByChance && unlessUnaffordable(err) == nil {
		// A limit on latency or on a queue can hold or not by chance. The answer must also hold farther out.
		for _, load := range []float64{0.9 * b.low.at, 1.15 * b.low.at} {
			var o *outcome
			if o, err = s.evaluate(ctx, q, t.scaled(roundFactor(load))); err != nil {
				isNarrow = false
				break
			} else if o.passed() != (load < b.low.at) {
				return new(bracket), result.Bounded, nil
			}
		}
	}
	if err == nil || isNarrow && errors.Is(err, errUnaffordable) {
		return b, b.certaintyAtEnd(), nil
	}
	return b, b.certaintySoFar(), unlessUnaffordable(err)
}

// certaintyAtEnd returns the certainty of a search with plain runs that has finished at b.
func (b *bracket) certaintyAtEnd() result.Certainty {
	if b.high != nil && b.high.strategy == nil { // The next run is too large to simulate.
		return result.Bounded
	}
	return result.Confirmed
}

// certaintySoFar returns the certainty of a search with plain runs that had to stop at b.
func (b *bracket) certaintySoFar() result.Certainty {
	if len(b.probes) == 0 {
		return result.ShortRuns
	}
	return result.Bounded
}

// unlessUnaffordable returns err, or nil if it only says that an allowance is used up.
func unlessUnaffordable(err error) error {
	if errors.Is(err, errUnaffordable) {
		return nil
	}
	return err
}

// searchLoad narrows b around the highest load that passes, starting at the given one.
func (s *Searcher) searchLoad(ctx context.Context, q Query, t trial, b *bracket, load float64, first bool) error {
	for {
		o, err := s.evaluate(ctx, q, t.scaled(load))
		if err != nil {
			return err
		}
		// A run without operations has no verdict, so try a higher load.
		p := &probe{
			at:        load,
			passed:    o.passed() || o.idle() && load >= 1,
			pressure:  o.pressure(),
			saturated: o.overloaded(),
			outcome:   o,
		}
		if p.passed && first {
			p.pressure = max(p.pressure, maxUtilization(o.strategy), 1.0/maxStep)
		}
		b.add(p)
		if b.isNarrow() || p.passed && load >= maxLoad || !p.passed && load <= minLoad ||
			b.low == nil && o.outOfMemory() {
			return nil
		}
		load = min(max(roundFactor(b.next()), minLoad), maxLoad)
		if b.low == nil && o.failsAtAnyLoad() {
			load = minLoad
		}
	}
}

// tighten returns the bracket for q, given the one for a query with fewer requirements. That one
// stands if its highest load also passes q.
func (s *Searcher) tighten(ctx context.Context, q Query, t trial, b *bracket) (*bracket, error) {
	if b.low == nil {
		return b, nil
	}
	o, err := s.evaluate(ctx, q, t.scaled(b.low.at))
	if err == nil && (o.passed() || o.idle()) {
		b.low.outcome = o
		return b, nil
	}
	lower := newBracket(q, &t, true)
	if err == nil {
		err = s.searchLoad(ctx, q, t, lower, b.low.at, true)
	}
	return lower, err
}

// idle reports whether the answer would be based on runs that had no operations.
func (b *bracket) idle() bool {
	if b.low != nil {
		return b.low.idle()
	}
	return !slices.ContainsFunc(b.probes, func(p *probe) bool { return !p.idle() })
}

// roundFactor rounds a load factor to four significant digits, so that it is easy to type.
func roundFactor(x float64) float64 {
	x, _ = strconv.ParseFloat(strconv.FormatFloat(x, 'g', 4, 64), 64)
	return x
}

// curveLoads returns the extra loads that give the latency curve its shape. They
// are densest just below the maximum, where the knee usually is. If a limit
// breaks well before saturation, they also extend to the knee beyond it.
func curveLoads(b *bracket) (loads []float64) {
	most := b.low.at
	for _, share := range []float64{0.25, 0.5, 0.75, 0.9} {
		loads = append(loads, roundFactor(most*share))
	}
	saturation := most / maxUtilization(cmp.Or(b.low.healthy, b.low.outcome).strategy)
	if saturation > 1.1*most && saturation <= min(4*most, maxLoad) {
		for _, share := range []float64{0.5, 0.8, 1} {
			loads = append(loads, roundFactor(most+float64(share*(saturation-most))))
		}
	}
	return slices.DeleteFunc(loads, func(load float64) bool {
		// The search has already tried some that are close enough.
		return slices.ContainsFunc(b.probes, func(p *probe) bool {
			return math.Abs(p.at-load) <= 0.1*most && p.passed == (load < most)
		})
	})
}
