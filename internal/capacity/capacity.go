// Package capacity searches for the highest load that a cluster handles, and for the smallest cluster that
// handles a load.
//
// Short runs propose an answer, and plain runs decide it. To afford many runs, a [Searcher] first shortens them,
// simulates a sample of the keys and shards, and thins the load during a failover. It then writes what it has
// found as an ordinary scenario, runs that without shortcuts, and searches on if the two disagree. An answer
// whose plain runs exceed their [Allowance] is marked as an estimate.
package capacity

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strconv"

	"hotslot/internal/experiment"
	"hotslot/internal/scenario"
	"hotslot/result"
)

// Options configure a capacity search. By default the search varies the load. If
// Vary is set, it keeps the load fixed and looks for the smallest sufficient value of
// that setting.
type Options struct {
	experiment.Options
	Load   float64 // with Vary, the load as a multiple of the scenario's
	Vary   string  // path of an integer setting, such as "cluster.primaries"
	From   int     // smallest value to try
	To     int     // largest value to try
	MaxCPU float64 // see [Query]
	Kill   string  // see [Query]
	// Operations is the maximum number of operations to simulate in plain runs, summed over
	// all strategies. If it is zero, [DefaultOperations] is used.
	Operations float64
	Shard      experiment.Shard // selects the strategies to search
	// OnEstimate, if not nil, is called with the answer from short runs for each strategy, before it is
	// confirmed. It is never called concurrently with itself or with Progress.
	OnEstimate func(*result.StrategyCapacity)
}

// Search runs [Searcher.MaxThroughput] or, if o.Vary is set, [Searcher.Size] for each
// strategy of a scenario. If ctx is canceled, it returns what it has found so far, marked
// as partial, along with the context's error.
//
// It repeats the search for each case of the scenario's unknown inputs, unless o.Shard is set.
func Search(ctx context.Context, s *scenario.Scenario, o Options) (*result.Capacity, error) {
	c, err := searchCapacity(ctx, s, o)
	if err != nil || o.Shard != (experiment.Shard{}) {
		return c, err
	}
	o.OnEstimate = nil
	err = c.Scenario.Evidence.AskEachCase(c.Answers(), func(set []string) ([]result.Answer, error) {
		other, err := s.Assuming(set)
		if err != nil {
			return nil, err
		}
		found, err := searchCapacity(ctx, other, o)
		if err != nil {
			return nil, err
		}
		c.Runs += found.Runs
		return found.Answers(), nil
	})
	if c.Partial = err != nil; err != nil && ctx.Err() == nil {
		return nil, err
	}
	return c, err
}

// searchCapacity is [Search] for one case.
func searchCapacity(ctx context.Context, s *scenario.Scenario, o Options) (*result.Capacity, error) {
	searcher := NewSearcher(s, o.Options)
	searcher.onEstimate = o.OnEstimate
	out := &result.Capacity{
		Schema:     result.CapacitySchema,
		Load:       o.Load,
		Vary:       o.Vary,
		From:       o.From,
		To:         o.To,
		MaxCPU:     o.MaxCPU,
		Killed:     o.Kill,
		Operations: cmp.Or(o.Operations, DefaultOperations),
	}
	out.Scenario, out.Model = experiment.Describe(s, &s.Strategies[s.Baseline()].Settings)
	out.Currency = s.Currency()
	var queries []Query
	for i, strategy := range s.Strategies {
		q := Query{
			Strategy:  strategy.Name,
			Load:      o.Load,
			MaxCPU:    o.MaxCPU,
			Kill:      o.Kill,
			Curve:     true,
			Snapshot:  true,
			Allowance: NewAllowance(out.Operations / float64(len(s.Strategies))),
		}
		t, err := searcher.newTrial(q)
		if err != nil {
			return nil, err
		}
		for _, l := range t.limits {
			if !slices.Contains(out.Limits, l.Expr) {
				out.Limits = append(out.Limits, l.Expr)
			}
		}
		if o.Shard.Has(i) {
			queries = append(queries, q)
		}
	}
	// An error in one search makes the others pointless.
	searching, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	out.Strategies = make([]result.StrategyCapacity, len(queries))
	var tasks []func() error
	for i, q := range queries {
		tasks = append(tasks, func() (err error) {
			var c *result.StrategyCapacity
			if o.Vary == "" {
				c, err = searcher.MaxThroughput(searching, q)
			} else {
				c, err = searcher.Size(searching, q, Range{o.Vary, o.From, o.To})
			}
			if c == nil {
				stop(err)
				return err
			}
			c.Runs, c.LimitRuns = result.Prefixed(c.Name, c.Runs), result.Prefixed(c.Name, c.LimitRuns)
			out.Strategies[i] = *c
			return err
		})
	}
	err := InParallel(tasks...)
	if err != nil && ctx.Err() == nil {
		return nil, context.Cause(searching)
	}
	out.Partial, out.Runs = err != nil, searcher.Runs()
	return out, err
}

// partial returns c along with err if err is nil or the search was interrupted. Otherwise
// it returns only err.
func partial(ctx context.Context, c *result.StrategyCapacity, err error) (*result.StrategyCapacity, error) {
	if err != nil && ctx.Err() == nil {
		return nil, err
	}
	return c, err
}

func capacityCost(s *result.Strategy) result.CapacityCost {
	price, complete := s.Cost.Monthly.Total()
	return result.CapacityCost{
		Machines:         s.Cost.Machines,
		PricePerMonth:    price,
		ExcludesTransfer: price > 0 && !complete,
	}
}

// capacityOf summarizes a search that ended with b.
func capacityOf(t trial, b *bracket, certainty result.Certainty) *result.StrategyCapacity {
	unknown := [2]result.Number{0, result.Number(math.NaN())}
	c := &result.StrategyCapacity{
		Name:      t.strategy.Name,
		LeftOut:   t.scenario.LeftOut(t.strategy.Name, t.limits),
		Certainty: certainty,
		Limit:     result.CapacityLimit{Slot: -1},
		Factor:    unknown,
		Rate:      unknown,
	}
	for _, l := range t.limits {
		c.Limits = append(c.Limits, l.Condition)
		if l.Caps("p99") && !l.IsDefault && (c.P99Limit == 0 || float64(l.Low) < c.P99Limit) {
			c.P99Limit = float64(l.Low)
		}
	}
	if p := b.high; p != nil {
		c.Factor[1], c.Limit, c.Failure = result.Number(p.load), p.limit(), p.failure
		c.Limit.Value, c.LimitRuns = p.value, p.named("above max")
		if p.strategy != nil {
			c.Rate[1] = result.Number(cmp.Or(p.healthy, p.outcome).strategy.Offered)
			c.Memory = p.strategy.Cost.MemoryNeeded
		}
	}
	if p := b.low; p != nil {
		s := cmp.Or(p.healthy, p.outcome).strategy
		c.Factor[0], c.Rate[0], c.RequiredValue = result.Number(p.load), result.Number(s.Throughput.Mean), p.value
		c.Cost = capacityCost(s)
		c.Strategy, c.CPU, c.Memory, c.Failure = s, busiestNode(s).Utilization, s.Cost.MemoryNeeded, p.failure
		c.Runs = p.named("at max")
	}
	for _, p := range b.probes {
		if p.strategy != nil && !p.memoryOnly {
			c.Curve = append(c.Curve, p.point(p.value))
		}
	}
	sortCurve(c.Curve)
	return c
}

// announce passes on the estimate of a search whose short runs ended with b.
func (s *Searcher) announce(t trial, b *bracket) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.onEstimate != nil && b.low != nil && !b.idle() {
		s.onEstimate(capacityOf(t, b, result.ShortRuns))
	}
}

// named returns the runs of p under names that give its value or, if it has none, its role.
func (p *probe) named(role string) []result.PlainRun {
	if p.value > 0 {
		role = "with " + strconv.Itoa(p.value)
	}
	return result.Prefixed(role, p.runs)
}

// extendCurve adds up to n points to c's latency curve, from the same kind of runs as its answer. The
// function next returns the i'th trial and its value of the varied setting.
func (s *Searcher) extendCurve(
	ctx context.Context, q Query, c *result.StrategyCapacity, n int, next func(i int) (trial, int, error),
) error {
	if c.Certainty == result.ShortRuns {
		q.Fidelity = Estimated
	}
	points := make([][]result.LoadPoint, n)
	var tasks []func(*Allowance) error
	for i := range n {
		tasks = append(tasks, func(a *Allowance) error {
			t, value, err := next(i)
			if err != nil {
				return nil // a value that the scenario rejects only leaves a gap in the curve
			}
			own := q
			own.Allowance, own.skipsOverview = a, !t.couplesShards()
			o, err := s.evaluate(ctx, own, t)
			if err == nil && o.strategy != nil {
				points[i] = []result.LoadPoint{o.point(value)}
			}
			return unlessUnaffordable(err)
		})
	}
	err := q.Allowance.Share(tasks...)
	c.Curve = append(c.Curve, slices.Concat(points...)...)
	sortCurve(c.Curve)
	return err
}

func sortCurve(curve []result.LoadPoint) {
	slices.SortFunc(curve, func(a, b result.LoadPoint) int {
		return cmp.Or(cmp.Compare(a.Factor, b.Factor), cmp.Compare(a.Value, b.Value))
	})
}
