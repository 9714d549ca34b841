// Package capacity searches for the highest load that a cluster handles, and for the smallest cluster that
// handles a load.
//
// Thresholds alone decide whether a run passes. Short runs find where to look, plain runs find the boundary, and
// a run with other seeds and a margin confirms it. A plain run is a strategy of an ordinary scenario, which readers
// can repeat.
package capacity

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"hotslot/internal/run/experiment"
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
	MaxCPU float64 // see [Headroom]
	Kill   string  // see [Query]
	// Operations is the maximum number of operations to simulate, summed over
	// all strategies. If it is zero, [DefaultOperations] is used.
	Operations float64
	Shard      experiment.Shard // selects the strategies to search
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
	o.Progress = countRuns(o.Progress)
	shared := NewSearcher(s, o.Options)
	// An error in one search makes the others pointless.
	searching, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	var searchers []*Searcher
	var tasks []func() error
	for i := range s.Strategies {
		strategy := &s.Strategies[i]
		target, err := shared.Target(o.query(strategy))
		if err != nil {
			return nil, err
		}
		for _, l := range target.Limits {
			if !slices.Contains(out.Limits, l.Expr) {
				out.Limits = append(out.Limits, l.Expr)
			}
		}
		if !o.Shard.Has(i) {
			continue
		}
		searcher, row := NewSearcher(s, o.Options), len(tasks)
		searcher.session = shared.session
		searcher.Budget = out.Operations / float64(len(s.Strategies))
		searchers = append(searchers, searcher)
		tasks = append(tasks, func() error {
			c, err := o.answer(searching, searcher, strategy)
			if err == nil {
				err = o.checkEnhancedIO(searching, searcher, strategy, c)
			}
			if err != nil {
				stop(err)
			}
			if c != nil {
				c.Name = strategy.Name
				c.Runs, c.LimitRuns = result.Prefixed(c.Name, c.Runs), result.Prefixed(c.Name, c.LimitRuns)
				out.Strategies[row] = *c
			}
			return err
		})
	}
	out.Strategies = make([]result.StrategyCapacity, len(tasks))
	err := inParallel(tasks)
	if err != nil && ctx.Err() == nil {
		return nil, context.Cause(searching)
	}
	for _, searcher := range searchers {
		out.Runs += searcher.Runs
	}
	out.Partial = err != nil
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

// countRuns returns a function for the progress of concurrent experiments, which passes the sum of their finished
// runs to report. A search cannot know how many it needs, so the total is always one more.
func countRuns(report func(done, of int)) func(done, of int) {
	if report == nil {
		return nil
	}
	var mu sync.Mutex
	finished := 0
	return func(int, int) {
		mu.Lock()
		defer mu.Unlock()
		finished++
		report(finished, finished+1)
	}
}
