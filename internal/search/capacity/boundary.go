package capacity

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strconv"

	"hotslot/internal/metric"
	"hotslot/internal/run/lab"
	"hotslot/result"
)

// A Probe holds the runs at one step of a search.
type Probe struct {
	Value int // of the varied setting; 0 in a search for the maximum load
	result.Checks
}

// load returns the load of p as a multiple of the scenario's.
func (p *Probe) load() float64 { return p.Checks[0].Load }

// fails reports whether p misses the SLO. A probe that is inconclusive neither passes nor fails.
func (p *Probe) fails() bool { return p.Deciding().SLO.Verdict == result.Fail }

// A Boundary is the state of a search.
type Boundary struct {
	Pass, Fail *Probe   // the last probe that passed and the last that did not; nil if there is none
	Probes     []*Probe // in the order in which they were simulated
}

// add records p and returns it.
func (b *Boundary) add(p *Probe) *Probe {
	b.Probes = append(b.Probes, p)
	if p.Passed() {
		b.Pass = p
	} else {
		b.Fail = p
	}
	return p
}

func (b *Boundary) last() *Probe { return b.Probes[len(b.Probes)-1] }

// closest returns the probe that came closest to the SLO without passing, and the last of equals. It shows best why no
// load passes. The lowest load may not, because its clients can be too idle to notice a failover.
func (b *Boundary) closest() (best *Probe) {
	for _, p := range b.Probes {
		if !p.Passed() && (best == nil || p.Deciding().SLO.Distance <= best.Deciding().SLO.Distance) {
			best = p
		}
	}
	return best
}

// limit returns the probe that shows the bottleneck, or nil if all have passed. That is b.Fail, unless it is only
// inconclusive and a higher load fails the same threshold.
func (b *Boundary) limit() *Probe {
	if b.Fail == nil || b.Pass == nil || b.Fail.fails() || b.Fail.Deciding().Miss() == nil {
		return b.Fail
	}
	var lowest *Probe
	for _, p := range b.Probes {
		t := p.Deciding().SLO.Find(b.Fail.Deciding().Miss().Quantity)
		failsAbove := t != nil && t.Verdict == result.Fail && p.load() > b.Fail.load()
		if failsAbove && (lowest == nil || p.load() < lowest.load()) {
			lowest = p
		}
	}
	return cmp.Or(lowest, b.Fail)
}

// unsettled returns the doubt about a start on which the boundary depends, if there is one. A cold start
// that the scenario asks for is never tried without, so it counts whenever it shows.
func (b *Boundary) unsettled() result.Doubts {
	for _, p := range []*Probe{b.Fail, b.Pass} {
		if p == nil {
			continue
		}
		s := p.Deciding().Strategy
		start := s.SLO.Doubts.Where(func(d result.Doubt) bool { return d.Kind == result.UnsettledStart })
		if start != nil && (s.Unsettled.Intended || start[0].Effect == result.Voids) {
			return start
		}
	}
	return nil
}

// conclude summarizes a search with short and then with plain runs, which ended with the given error.
func conclude(target result.Target, estimate, b Boundary, err error) *result.StrategyCapacity {
	unknown := [2]result.Number{0, result.Number(math.NaN())}
	c := &result.StrategyCapacity{
		Target:    target,
		Certainty: result.Confirmed,
		Limit:     result.CapacityLimit{Slot: -1},
		Factor:    unknown,
		Rate:      unknown,
	}
	hasEstimate := err == nil || estimate.Pass != nil && lab.IsTooLarge(err)
	if b.Probes == nil && hasEstimate {
		c.Certainty, b = result.ShortRuns, estimate
	} else if err != nil {
		c.Certainty = result.Bounded
	}
	if p := b.limit(); p != nil {
		normal := p.Checks[0]
		if p.fails() {
			c.Factor[1] = result.Number(normal.Load)
			c.Rate[1] = result.Number(cmp.Or(normal.Offered, normal.Throughput))
		}
		c.Limit = result.LimitOf(p.Deciding())
		c.Limit.Value = p.Value
		c.LimitRuns = p.named("above max")
		c.Memory, c.Footprint = normal.Memory, normal.Strategy.Footprint()
		c.Failure = p.Deciding().Failure
		c.Doubts = result.Checks{p.Deciding()}.Doubts()
	}
	if p := b.Pass; p != nil {
		normal := p.Checks[0]
		c.Factor[0], c.Rate[0] = result.Number(normal.Load), result.Number(normal.Throughput)
		c.RequiredValue, c.Footprint = p.Value, normal.Strategy.Footprint()
		c.Runs = p.named("at max")
		c.Throttles = normal.Strategy.Throttles()
		c.Doubts = p.Doubts().Without(result.EstimatedIO) // The search tests that estimate itself.
		c.CPU, c.Memory = normal.CPU, normal.Memory
		c.Failure = p.Checks[len(p.Checks)-1].Failure
		price, isComplete := normal.Monthly.Total()
		c.Cost = result.CapacityCost{
			Machines:         normal.Machines,
			PricePerMonth:    price,
			ExcludesTransfer: price > 0 && !isComplete,
		}
	}
	if start := b.unsettled(); start != nil && c.Certainty == result.Confirmed {
		c.Doubts = append(start, c.Doubts.Without(result.UnsettledStart)...)
		c.Certainty = result.StartDependent
	}
	isUndecided := b.Pass == nil && b.Fail != nil && !b.Fail.fails() && b.Fail.Deciding().SLO.Distance <= 1
	if isUndecided && c.Certainty == result.Confirmed {
		c.Certainty = result.Undecided
	}
	for _, p := range slices.Backward(b.Probes) { // A later run at the same load has more seeds.
		if p.Checks[0].Failure == nil {
			addPoint(c, p)
		}
	}
	if b.Pass != nil && b.Pass.Value == 0 {
		if margin := b.Pass.Find(result.MarginRun); margin != nil {
			addPoint(c, &Probe{Checks: result.Checks{margin}})
		}
	}
	return c
}

// named returns the plain runs of p under names that give its value or, if it has none, its role.
func (p *Probe) named(role string) []result.PlainRun {
	if p.Value > 0 {
		role = "with " + strconv.Itoa(p.Value)
	}
	return p.Named(role).Runs()
}

// addToCurve adds a plain run of the cluster in normal operation to the latency curve of c, unless that already has
// the given value of the varied setting.
func (s *Searcher) addToCurve(ctx context.Context, c *result.StrategyCapacity, q Query, value int) error {
	q.isProbe = true
	if value > 0 && slices.ContainsFunc(c.Curve, func(p result.LoadPoint) bool { return p.Value == value }) {
		return nil
	}
	check, err := s.CheckNormal(ctx, q)
	if err == nil {
		addPoint(c, &Probe{Value: value, Checks: result.Checks{check}})
	}
	return err
}

// addPoint adds p to the latency curve of c, unless that already has its load and value.
func addPoint(c *result.StrategyCapacity, p *Probe) {
	s := p.Checks[0].Strategy
	point := result.LoadPoint{
		Factor:         p.load(),
		Value:          p.Value,
		Offered:        s.Offered,
		Rate:           s.Throughput.Mean,
		P99:            result.Number(s.Latency.P99.Mean),
		WorkloadP99:    workloadP99(s),
		UtilizationMax: s.Utilization(),
		Verdict:        p.Deciding().SLO.Verdict,
	}
	i, found := slices.BinarySearchFunc(c.Curve, point, func(a, b result.LoadPoint) int {
		return cmp.Or(cmp.Compare(a.Factor, b.Factor), cmp.Compare(a.Value, b.Value))
	})
	if !found {
		c.Curve = slices.Insert(c.Curve, i, point)
	}
}

// workloadP99 returns the first limit of s on the P99 of one workload, or nil if it has none.
func workloadP99(s *result.Strategy) *result.Threshold {
	for _, t := range s.SLO.Thresholds {
		if q := t.Quantity; q.Metric == metric.P99 && q.Selector["workload"] != "" && !q.HasWindow() {
			return &t
		}
	}
	return nil
}
