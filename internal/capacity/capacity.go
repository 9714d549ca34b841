// Package capacity searches for the highest load that a cluster handles, and for the smallest cluster that
// handles a load.
//
// Its answers are approximate. To afford many runs, a [Searcher] shortens them, simulates a sample of the keys and
// shards, and thins the load during a failover; see [Fidelity]. Package experiment takes none of these shortcuts.
package capacity

import (
	"cmp"
	"context"
	"math"
	"slices"

	"hotslot/internal/experiment"
	"hotslot/internal/scenario"
	"hotslot/result"
)

// Options configure a capacity search. By default the search varies the load. If
// Vary is set, it keeps the load fixed and looks for the smallest sufficient value of
// that setting.
type Options struct {
	experiment.Options
	Load   float64          // with Vary, the load as a multiple of the scenario's
	Vary   string           // path of an integer setting, such as "cluster.primaries"
	From   int              // smallest value to try
	To     int              // largest value to try
	MaxCPU float64          // see [Query]
	Kill   string           // see [Query]
	Exact  bool             // take no shortcuts; see [Exact]
	Shard  experiment.Shard // selects the strategies to search
	Read   Reader           // reloads the scenario; required if Vary or Kill is set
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
	err = c.Scenario.Evidence.AskEachCase(c.Answers(), func(set []string) ([]result.Answer, error) {
		other, err := s.Assuming(set)
		if err != nil {
			return nil, err
		}
		assumed := o
		assumed.Read = func(strategy string, varied ...string) (*scenario.Scenario, error) {
			s, err := o.Read(strategy, varied...)
			if err != nil {
				return nil, err
			}
			return s.Assuming(set)
		}
		found, err := searchCapacity(ctx, other, assumed)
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
	searcher := NewSearcher(func(strategy string, set ...string) (*scenario.Scenario, error) {
		if len(set) == 0 {
			return s, nil
		}
		return o.Read(strategy, set...)
	}, o.Options)
	out := &result.Capacity{
		Schema: result.CapacitySchema,
		Load:   o.Load,
		Vary:   o.Vary,
		From:   o.From,
		To:     o.To,
		MaxCPU: o.MaxCPU,
		Killed: o.Kill,
		Exact:  o.Exact,
	}
	out.Scenario, out.Model = experiment.Describe(s, &s.Strategies[s.Baseline()].Settings)
	out.Currency = s.Currency()
	var queries []Query
	for i, strategy := range s.Strategies {
		q := Query{
			Strategy: strategy.Name,
			Load:     o.Load,
			MaxCPU:   o.MaxCPU,
			Kill:     o.Kill,
			Curve:    true,
			Snapshot: !o.Exact,
		}
		if o.Exact {
			q.Fidelity = Exact
		}
		t, err := searcher.newTrial(q)
		if err != nil {
			return nil, err
		}
		for _, w := range t.at(q.Fidelity).strategy.Settings.Workloads {
			out.Sampled = out.Sampled || w.Sample > 0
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
	err := inParallel(len(queries), func(i int) (err error) {
		var c *result.StrategyCapacity
		if o.Vary == "" {
			c, err = searcher.MaxThroughput(searching, queries[i])
		} else {
			c, err = searcher.Size(searching, queries[i], Range{o.Vary, o.From, o.To})
		}
		if c == nil {
			stop(err)
			return err
		}
		out.Strategies[i] = *c
		return err
	})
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

// capacityOf summarizes the last stage of a search.
func capacityOf(t trial, b *bracket) *result.StrategyCapacity {
	unknown := [2]result.Number{0, result.Number(math.NaN())}
	c := &result.StrategyCapacity{
		Name:   t.strategy.Name,
		Limit:  result.CapacityLimit{Slot: -1},
		Factor: unknown,
		Rate:   unknown,
	}
	for _, l := range t.limits {
		c.Limits = append(c.Limits, l.Condition)
		if l.Caps("p99") && (c.P99Limit == 0 || float64(l.Low) < c.P99Limit) {
			c.P99Limit = float64(l.Low)
		}
	}
	if p := b.high; p != nil {
		c.Factor[1], c.Limit, c.Failure = result.Number(p.load), p.limit(), p.failure
		c.Limit.Value = p.value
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
		if p.failure != nil {
			c.Outage = p.failure.Outage
		}
	}
	for _, p := range b.probes {
		if p.strategy != nil && !p.memoryOnly {
			c.Curve = append(c.Curve, p.point(p.value))
		}
	}
	sortCurve(c.Curve)
	return c
}

// extendCurve adds n points to c's latency curve, each from one short run. The function
// next returns the i'th trial and its value of the varied setting.
func (s *Searcher) extendCurve(ctx context.Context, q Query, c *result.StrategyCapacity, n int,
	next func(i int) (trial, int, error)) error {

	q.Fidelity = Estimated
	points := make([][]result.LoadPoint, n)
	err := inParallel(n, func(i int) error {
		t, value, err := next(i)
		if err != nil {
			return nil // a value that the scenario rejects only leaves a gap in the curve
		}
		own := q
		own.skipsOverview = !t.couplesShards()
		o, err := s.evaluate(ctx, own, t)
		if err == nil && o.strategy != nil {
			points[i] = []result.LoadPoint{o.point(value)}
		}
		return err
	})
	c.Curve = append(c.Curve, slices.Concat(points...)...)
	sortCurve(c.Curve)
	return err
}

func sortCurve(curve []result.LoadPoint) {
	slices.SortFunc(curve, func(a, b result.LoadPoint) int {
		return cmp.Or(cmp.Compare(a.Factor, b.Factor), cmp.Compare(a.Value, b.Value))
	})
}
