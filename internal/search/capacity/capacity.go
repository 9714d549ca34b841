// Package capacity searches for the highest load that a cluster handles, and for the smallest cluster that
// handles a load.
//
// Thresholds alone decide whether a run passes. Short runs find where to look, and plain runs find the boundary. The
// answer is confirmed with the scenario's seeds, and again with other seeds and a margin. A plain run is a strategy of
// an ordinary scenario, which readers can repeat.
package capacity

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"hotslot/internal/patch"
	"hotslot/internal/run/experiment"
	"hotslot/internal/run/lab"
	"hotslot/internal/run/ranking"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/diff"
	"hotslot/result"
)

// Options configure a capacity search. By default the search varies the load. If
// Vary is set, it keeps the load fixed and looks for the smallest sufficient value of
// that setting.
type Options struct {
	// Options configure the lab. The strategies divide its budget, which is [lab.DefaultOperations] if it is zero.
	lab.Options
	Load   float64          // with Vary, the load as a multiple of the scenario's
	Vary   patch.Path       // path of an integer setting, such as "cluster.primaries"
	From   int              // smallest value to try
	To     int              // largest value to try
	MaxCPU float64          // see [Headroom]
	Kill   string           // see [Query]
	Shard  experiment.Shard // selects the strategies to search
	Curves bool             // also simulate the points that only a chart of latency needs; no answer depends on it
}

// Search runs [Searcher.MaxThroughput] or, if o.Vary is set, [Searcher.Required] for each
// strategy of a scenario. If ctx is canceled, it returns what it has found so far, marked
// as partial, along with the context's error.
//
// It repeats the search for each case of the scenario's unknown inputs, unless o.Shard is set.
func Search(ctx context.Context, s *scenario.Scenario, o Options) (*result.Capacity, error) {
	c, err := searchCapacity(ctx, s, o)
	if err != nil || o.Shard != (experiment.Shard{}) {
		return c, err
	}
	o.Curves = false // The other cases have no chart.
	err = lab.AskEachCase(s, &c.Scenario.Evidence, c.Answers(),
		func(other *scenario.Scenario, _ patch.Patch) ([]result.Answer, error) {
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
	o.Operations = cmp.Or(o.Operations, lab.DefaultOperations)
	o.Progress = countRuns(o.Progress)
	out := &result.Capacity{
		Schema:     result.CapacitySchema,
		Load:       o.Load,
		Vary:       string(o.Vary),
		From:       o.From,
		To:         o.To,
		MaxCPU:     o.MaxCPU,
		Killed:     o.Kill,
		Operations: o.Operations,
	}
	out.Scenario, out.Model = experiment.Describe(s, &s.Strategies[s.Baseline()].Settings)
	out.Currency = s.Currency()
	whole := lab.New(o.Options)
	for i := range s.Strategies {
		target, err := NewSearcher(whole, s).Target(o.query(&s.Strategies[i]))
		if err != nil {
			return nil, err
		}
		for _, l := range target.Limits {
			if !slices.Contains(out.Limits, l.Expr) {
				out.Limits = append(out.Limits, l.Expr)
			}
		}
	}
	found := make([]result.StrategyCapacity, len(s.Strategies))
	// The strategies of other shards keep their part of the budget, so that sharding does not change the answers.
	err := whole.Split(ctx, len(found), func(ctx context.Context, i int, part *lab.Lab) error {
		if !o.Shard.Has(i) {
			return nil
		}
		searcher, strategy := NewSearcher(part, s), &s.Strategies[i]
		c, err := o.answer(ctx, searcher, strategy)
		if err == nil {
			err = o.checkEnhancedIO(ctx, searcher, strategy, c)
		}
		if err == nil && o.Curves {
			err = lab.UnlessTooLarge(o.addCurve(ctx, searcher, strategy, c))
		}
		if c != nil {
			d := diff.Between(&s.Strategies[s.Baseline()], strategy)
			c.Name, c.OtherQuestion, c.Caveats = strategy.Name, d.Question, d.Caveats
			c.Runs, c.LimitRuns = result.Prefixed(c.Name, c.Runs), result.Prefixed(c.Name, c.LimitRuns)
			c.IsBaseline = i == s.Baseline()
			found[i] = *c
		}
		return err
	})
	if err != nil && ctx.Err() == nil {
		return nil, err
	}
	out.Strategies = []result.StrategyCapacity{}
	for i := range found {
		if o.Shard.Has(i) {
			out.Strategies = append(out.Strategies, found[i])
		}
	}
	out.Runs, out.Partial = whole.Runs, err != nil
	ranking.ChooseCapacity(out)
	return out, err
}

// query returns what o asks of a strategy.
func (o *Options) query(strategy *scenario.Strategy) Query {
	return Query{
		Strategy:   strategy.Name,
		Load:       o.Load,
		AtPeak:     o.MaxCPU > 0,
		Headroom:   Headroom{CPU: o.MaxCPU},
		Kill:       o.Kill,
		variesLoad: o.Vary == "",
	}
}

// answer runs the search that o asks for on one strategy.
func (o *Options) answer(
	ctx context.Context,
	s *Searcher,
	strategy *scenario.Strategy,
) (*result.StrategyCapacity, error) {
	if o.Vary == "" {
		return s.MaxThroughput(ctx, o.query(strategy))
	}
	r := Range{Path: o.Vary, Values: Between(o.From, o.To)}
	if o.Vary == Primaries {
		r.Start = strategy.Settings.Cluster.Primaries
	}
	return s.Required(ctx, o.query(strategy), r)
}

// addCurve completes the latency curve of c, the answer for one strategy.
func (o *Options) addCurve(
	ctx context.Context, s *Searcher, strategy *scenario.Strategy, c *result.StrategyCapacity,
) error {
	switch {
	case c.Certainty == result.Bounded || c.Certainty == result.ShortRuns: // The budget has run out.
		return nil
	case o.Vary == "":
		return s.addLoadCurve(ctx, c, o.query(strategy), 0.3, 0.7)
	}
	return s.addSizeCurve(ctx, c, o.query(strategy), Range{Path: o.Vary, Values: Between(o.From, o.To)})
}

// countRuns returns a function for the progress of concurrent experiments, which passes the sum of their finished
// runs to report. A search cannot know how many it needs, so the total is always one more.
func countRuns(report func(done, of int)) func(done, of int) {
	if report == nil {
		return nil
	}
	var mu sync.Mutex
	finished := 0
	return func(done, _ int) {
		if done == 0 { // A batch has begun or ended.
			return
		}
		mu.Lock()
		defer mu.Unlock()
		finished++
		report(finished, finished+1)
	}
}
