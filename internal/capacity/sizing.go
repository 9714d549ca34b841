package capacity

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"hotslot/internal/scenario"
	"hotslot/internal/threshold"
	"hotslot/result"
	"hotslot/sim/slots"
)

// A Range is the set of values that [Searcher.Size] may give an integer setting.
type Range struct {
	Path     string // such as [Primaries]
	From, To int    // inclusive; From must be at least 1
}

// Primaries is the path of the setting for the number of shards.
const Primaries = "cluster.primaries"

func (r Range) override(value int) string { return fmt.Sprintf("%s=%d", r.Path, value) }

// Size finds the smallest value of a setting, such as the fewest shards, with which the
// cluster meets its limits at q.Load. Above 40, the value may be up to 2.5% too high.
//
// The result's RequiredValue is 0 if no value in r is enough. Its Limit describes what
// fails with the next smaller value, or else with the most promising one. Errors are as for
// [Searcher.MaxThroughput].
//
// More primaries are not always better, because hot slots that are apart in one cluster may
// share a primary in a larger one. Size therefore measures the load of each slot once, and
// computes from it which cluster sizes are worth simulating.
func (s *Searcher) Size(ctx context.Context, q Query, r Range) (*result.StrategyCapacity, error) {
	z := &sizing{Searcher: s, Range: r, query: q}
	t, err := z.prepare()
	if err != nil {
		return nil, err
	}
	b, err := z.estimate(ctx, t)
	if err != nil {
		return partial(ctx, capacityOf(t, new(bracket), result.Bounded), err)
	}
	certainty := result.ShortRuns
	if q.Fidelity == Confirmed {
		s.announce(t, b)
		var plain *bracket
		plain, certainty, err = z.confirm(ctx)
		if certainty != result.ShortRuns {
			b = plain
		}
	}
	if err == nil && b.idle() && len(t.strategy.Settings.Workloads) > 0 {
		return nil, fmt.Errorf("strategy %s: %w", t.strategy.Name, ErrNoOperations)
	}
	c := capacityOf(t, b, certainty)
	if err == nil && q.Curve {
		values := z.curveValues(b)
		err = s.extendCurve(ctx, q, c, len(values), func(i int) (trial, int, error) {
			t, err := z.trial(values[i])
			return t, values[i], err
		})
	}
	return partial(ctx, c, err)
}

// A sizing holds the state of one call to [Searcher.Size].
type sizing struct {
	*Searcher
	Range
	query           Query
	start           int     // value to try next
	variesPrimaries bool    // Path is Primaries or an alias of it
	slotWork        []int64 // CPU time of each slot, or nil if the load is assumed to divide evenly
	tooSmall        *probe  // the largest value known to have too little memory; nil if there is none
}

// A sizeEstimate is a value of the setting, with the share of the total load that it is
// expected to put on the busiest node.
type sizeEstimate struct {
	value int
	share float64
}

func (z *sizing) trial(value int) (trial, error) { return z.newTrial(z.query, z.override(value)) }

// prepare checks both ends of the range before anything is simulated, and returns the trial
// for the value to try first.
func (z *sizing) prepare() (trial, error) {
	z.start, z.variesPrimaries = z.From, true
	for _, end := range []int{z.To, z.From} {
		t, err := z.trial(end)
		if err == nil {
			err = z.checkKill(z.query, z.override(end))
		}
		if err != nil {
			return t, err
		}
		if len(t.limits) == 0 {
			return t, ErrUnlimited
		}
		z.variesPrimaries = z.variesPrimaries && t.strategy.Settings.Cluster.Primaries == end
	}
	if current, err := z.newTrial(z.query); err == nil && z.variesPrimaries {
		z.start = min(max(current.strategy.Settings.Cluster.Primaries, z.From), z.To)
	}
	return z.trial(z.start)
}

// clearMiss is the ratio of a measurement to its limit above which the error of a short run
// cannot explain the failure.
const clearMiss = 1.06

// estimate brackets the smallest value that passes in short runs, and leaves z.start there.
func (z *sizing) estimate(ctx context.Context, t trial) (b *bracket, err error) {
	keysDependOnSize := slices.ContainsFunc(t.strategy.Settings.Workloads, func(w scenario.Workload) bool {
		return w.Tags.PerPrimary > 0 || w.Spread
	})
	if z.variesPrimaries && z.From < z.To && t.strategy.Settings.Cluster.HasSlots() && !keysDependOnSize {
		if z.slotWork, err = z.measureSlots(ctx, t); err != nil {
			return nil, err
		}
	}
	var miss *probe // a failure that the next stage need not repeat
	for i, stage := range z.query.estimates(&t) {
		mayBeFar := i == 0 || stage.Snapshot && t.strategy.Settings.Node.Forks()
		b, err = z.searchStage(ctx, stage.after(b), mayBeFar, miss)
		if err == nil && i == 0 && b.low == nil && !b.high.isIndivisible() &&
			(b.high.pressure == 0 || t.anyWorkload((*scenario.Workload).Broadcasts)) {
			b, err = z.searchSmaller(ctx, stage, b)
		}
		if err != nil {
			return nil, err
		}
		z.start, miss = cmp.Or(b.low, b.high).value, b.high
		if b.low == nil {
			break // More requirements cannot help.
		}
	}
	return b, nil
}

// confirm brackets the smallest value that passes in plain runs, as far as the allowance goes.
func (z *sizing) confirm(ctx context.Context) (*bracket, result.Certainty, error) {
	z.tooSmall = nil
	b, err := z.searchStage(ctx, z.query, false, nil)
	if err == nil {
		return b, b.certaintyAtEnd(), nil
	}
	return b, b.certaintySoFar(), unlessUnaffordable(err)
}

func newSizeBracket() *bracket {
	return &bracket{precision: shortPrecision, step: 0.9 * shortPrecision}
}

// searchStage finds the smallest value that passes q. If miss is not nil, it only considers
// larger values than that.
func (z *sizing) searchStage(ctx context.Context, q Query, mayBeFar bool, miss *probe) (*bracket, error) {
	for {
		b, from := newSizeBracket(), z.From
		if mayBeFar {
			b.step, b.mayJump = 0.06, true
		}
		if z.tooSmall != nil {
			from = z.tooSmall.value + 1
		}
		open := sizes(from, z.To, z.slotWork)
		if q.Fidelity == Confirmed { // Memory may have ruled out the sizes that spread the load better.
			open = append(sizes(from, z.start, z.slotWork), sizes(z.start, z.To, z.slotWork)...)
			open = slices.CompactFunc(open, func(a, b sizeEstimate) bool { return a.value == b.value })
		}
		if miss != nil && miss.value >= from {
			b.add(miss)
			open = slices.DeleteFunc(open, func(c sizeEstimate) bool { return c.value <= miss.value })
		}
		err := z.narrow(b, open, func(c sizeEstimate) (*probe, error) { return z.probe(ctx, q, c) })
		if b.high == nil && z.tooSmall != nil {
			b.add(z.tooSmall)
			return b, err
		}
		if err != nil || b.high == nil || !b.high.outOfMemory() || q.Fidelity == Confirmed {
			return b, err
		}
		// Memory does not follow the CPU load, so find the values that fit and start over.
		z.start = b.high.value
		fit := newSizeBracket()
		err = z.narrow(fit, sizes(z.start, z.To, nil), func(c sizeEstimate) (*probe, error) {
			return z.probeMemory(ctx, c)
		})
		if err != nil {
			return new(bracket), err
		}
		if fit.low == nil {
			return fit, nil
		}
		z.tooSmall, z.start = fit.high, fit.low.value
	}
}

// sizes returns the values in a range that are worth trying, in increasing order and
// with decreasing shares. Given the work of each slot, it omits a number of primaries if a
// smaller one spreads that work at least as well.
func sizes(from, to int, slotWork []int64) (all []sizeEstimate) {
	if slotWork == nil {
		for value := from; value < to; value += 1 + value/1000 {
			all = append(all, sizeEstimate{value, 1 / float64(value)})
		}
		return append(all, sizeEstimate{to, 1 / float64(to)})
	}
	for n := from; n <= to; n++ {
		loads, total := workByShard(slotWork, slots.Even(n), n)
		if share := float64(slices.Max(loads)) / float64(total); all == nil || share < all[len(all)-1].share {
			all = append(all, sizeEstimate{n, share})
		}
	}
	return all
}

// narrow narrows b around the smallest of the open sizes that passes. It starts at the
// largest one that does not exceed z.start, and stops early if one runs out of memory.
func (z *sizing) narrow(b *bracket, open []sizeEstimate, try func(sizeEstimate) (*probe, error)) error {
	i := len(open) - 1
	for i > 0 && open[i].value > z.start {
		i--
	}
	for len(open) > 0 {
		p, err := try(open[i])
		if err != nil {
			return err
		}
		b.add(p)
		if p.passed {
			open = open[:i]
		} else {
			open = open[i+1:]
		}
		if len(open) == 0 || p.outOfMemory() && !p.memoryOnly && !p.isPlain || b.isStuck() ||
			b.low != nil && b.high != nil && float64(b.low.value) <= float64(b.high.value)*(1+b.precision) {
			break
		}
		// If even the best size is bound to fail, as it is with a hot slot, one that is
		// nearly as good shows why, and may be much smaller.
		next, best := b.next(), open[len(open)-1].share
		if b.low == nil && p.pressure*best/p.at > clearMiss {
			next = 1.1 * best
			if p.at <= next {
				break
			}
		}
		i = slices.IndexFunc(open, func(c sizeEstimate) bool { return c.share <= next })
		if i < 0 {
			i = len(open) - 1
		}
		n := len(b.probes)
		if b.mayJump && b.low == nil && n > 1 && p.pressure == 0 && b.probes[n-2].pressure == 0 && !p.isNearlyIdle() {
			i = len(open) - 1 // Nothing says how far the answer is, so see first whether there is one.
		}
		for i > 0 && open[i].value > maxStep*p.value { // large clusters are slow to simulate
			i--
		}
	}
	return nil
}

// isStuck reports whether the last few values all failed for a reason that a larger one is
// unlikely to fix: slots have no primary after a failure, or a limit is violated although
// the cluster is nearly idle, or by operations that span the shards.
func (b *bracket) isStuck() bool {
	const attempts, noticeable = 3, 0.95
	const withoutQueueing = 0.6
	h := b.high
	if b.low == nil && h != nil && h.isOverview && h.strategy != nil && !h.outOfMemory() &&
		maxUtilization(h.strategy) < withoutQueueing {
		return true
	} else if b.low != nil || len(b.probes) < attempts {
		return false
	}
	recent := b.probes[len(b.probes)-attempts:]
	first := recent[0].measured
	return !slices.ContainsFunc(recent, func(p *probe) bool {
		switch {
		case p.strategy == nil || p.pressure > 0:
			return true
		case p.failsAtAnyLoad():
			return false
		}
		return first == nil || p.measured == nil || p.measured.Value < noticeable*first.Value || !p.isNearlyIdle()
	})
}

func (o *outcome) isNearlyIdle() bool { return o.strategy != nil && maxUtilization(o.strategy) <= 0.25 }

// probe simulates a size.
func (z *sizing) probe(ctx context.Context, q Query, c sizeEstimate) (*probe, error) {
	t, err := z.trial(c.value)
	if err != nil {
		return nil, err
	}
	o, err := z.evaluate(ctx, q, t)
	if err != nil {
		return nil, err
	}
	p := &probe{
		at:        c.share,
		value:     c.value,
		passed:    o.passed(),
		pressure:  o.pressure(),
		saturated: o.overloaded(),
		outcome:   o,
	}
	if p.passed && p.pressure > 0 {
		p.pressure = max(p.pressure, min(1, o.strategy.Cost.MemoryNeeded))
	}
	return p, nil
}

// probeMemory is like probe, but a size passes if its keys fit in memory. That is known
// from the start of a run, so the run can be brief. It has the same seeds and keys as the run
// of probe, because searchStage would never end if the two disagreed.
func (z *sizing) probeMemory(ctx context.Context, c sizeEstimate) (*probe, error) {
	t, err := z.trial(c.value)
	if err != nil {
		return nil, err
	}
	t = t.at(Estimated)
	t.limits = slices.DeleteFunc(t.limits, func(l threshold.Threshold) bool {
		return l.Quantity.Metric != memoryLimit.Quantity.Metric
	})
	t.strategy.Settings.Warmup = 0
	t.strategy.Settings.Duration = time.Millisecond
	o, err := z.run(ctx, t)
	if err != nil {
		return nil, err
	}
	p := &probe{at: c.share, value: c.value, passed: !o.outOfMemory(), memoryOnly: true, outcome: o}
	for _, l := range o.limits {
		p.pressure = max(p.pressure, float64(l.Value/l.Limit))
	}
	return p, nil
}

// searchSmaller continues a search in which nothing passed. A large cluster adds work of its
// own, such as broadcasts, so the values that b ruled out as too small may pass after all.
func (z *sizing) searchSmaller(ctx context.Context, q Query, b *bracket) (*bracket, error) {
	if b.high.pressure > 0 && b.high.pressure <= b.probes[0].pressure && b.probes[0] != b.high {
		return b, nil // growing helped, only not enough
	}
	for value := z.From; value < b.high.value; value *= 2 {
		p, err := z.probe(ctx, q, sizeEstimate{value, 1 / float64(value)})
		if err != nil {
			return b, err
		}
		if p.passed {
			z.start = value
			z.To = min(2*value, z.To)
			z.slotWork = nil
			return z.searchStage(ctx, q, false, nil)
		}
	}
	return b, nil
}

// isIndivisible reports whether the trial failed for a reason that no other size would fix:
// a single slot is too busy, or some slots have no primary.
func (o *outcome) isIndivisible() bool {
	const singleSlotShare = 0.9
	if o.strategy == nil {
		return false
	}
	cause := o.strategy.Cause()
	return o.failsAtAnyLoad() || len(cause.Refs(result.SlotRef)) == 1 && cause.Values[result.Share] >= singleSlotShare
}

// curveValues returns the extra values for the latency curve. They surround the answer or,
// if there is none, the most promising value.
func (z *sizing) curveValues(b *bracket) (values []int) {
	center := float64(cmp.Or(b.low, b.high).value)
	for _, share := range []float64{0.5, 0.75, 1.25, 1.5, 2} {
		value := min(max(int(math.Round(center*share)), z.From), z.To)
		if !slices.Contains(values, value) &&
			!slices.ContainsFunc(b.probes, func(p *probe) bool { return p.value == value }) {
			values = append(values, value)
		}
	}
	return values
}
