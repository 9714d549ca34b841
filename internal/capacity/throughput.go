package capacity

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strconv"

	"hotslot/internal/threshold"
	"hotslot/result"
)

// The range of a search for the maximum throughput, as multiples of the scenario's load.
const minLoad, maxLoad = 1.0 / 1024, 1024

// Relative precision of a search with full runs and with short ones. [Query.Coarse] selects the next coarser precision.
const fullPrecision, shortPrecision, coarsePrecision = 0.01, 0.025, 0.08

// newBracket returns the bracket for one stage of a search. The first stage may start far
// from the answer, so it takes larger steps.
func newBracket(q Query, first bool) *bracket {
	b := &bracket{precision: fullPrecision}
	if q.Coarse && q.Fidelity == Estimated {
		b.precision = coarsePrecision
	} else if q.Coarse || q.Fidelity == Estimated {
		b.precision = shortPrecision
	}
	b.step = 0.9 * b.precision
	if first {
		b.step = 0.2
	} else if q.Coarse && q.Fidelity == Confirmed { // One step of bisection then closes the bracket.
		b.step = 1.9 * b.precision
	}
	return b
}

// MaxThroughput finds the highest load at which the cluster meets its limits, and the first
// bottleneck beyond it. The search starts at q.Load. Factors in the result are multiples of
// the scenario's load. Use reports.ExplainLimit to describe the bottleneck.
//
// Every load uses the same operations and random numbers, with arrivals closer together or
// further apart. If ctx is canceled, MaxThroughput returns what it has confirmed so far,
// along with the context's error. It may also return [ErrUnlimited] or [ErrNoOperations].
func (s *Searcher) MaxThroughput(ctx context.Context, q Query) (*result.StrategyCapacity, error) {
	start := q.Load
	q.Load = 1
	if start == 0 {
		start = 1
	}
	t, err := s.newTrial(q)
	if err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(t.limits, func(l threshold.Threshold) bool { return l.Expr != memoryLimit.Expr }) {
		return nil, ErrUnlimited
	}
	if err := s.checkKill(q); err != nil {
		return nil, err
	}
	var b *bracket
	stages := q.stages(&t)
	for i, stage := range stages {
		stage = stage.after(b)
		if i > 0 && stage.Fidelity == stages[i-1].Fidelity {
			b, err = s.tighten(ctx, stage, t, b)
		} else {
			b = newBracket(stage, i == 0)
			err = s.searchLoad(ctx, stage, t, b, start, i == 0)
		}
		if err != nil {
			if i < len(stages)-1 {
				b = new(bracket) // an earlier stage does not answer the question
			}
			return partial(ctx, capacityOf(t, b), err)
		}
		start = b.probes[len(b.probes)-1].at
		if b.low != nil {
			start = b.low.at
		}
	}
	if b.idle() && len(t.strategy.Settings.Workloads) > 0 {
		return nil, fmt.Errorf("strategy %s: %w", t.strategy.Name, ErrNoOperations)
	}
	c := capacityOf(t, b)
	if q.Curve && b.low != nil {
		loads := curveLoads(b)
		err = s.extendCurve(ctx, q, c, len(loads), func(i int) (trial, int, error) {
			return t.scaled(loads[i]), 0, nil
		})
	}
	return partial(ctx, c, err)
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
	lower := newBracket(q, true)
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
	saturation := most / maxUtilization(b.low.strategy)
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
