package experiment

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/sim/cluster"
	"hotslot/workloads"
)

// trialRunner runs the experiments of a capacity search. They all use the scenario's seeds
// and share key tables.
type trialRunner struct {
	scenario *scenario.Scenario
	options  Options
	keyCache *workloads.Cache
	runs     int // number of runs so far
}

// A trial is a strategy at one load or value, with the limits that it must meet.
type trial struct {
	strategy scenario.Strategy
	limits   []scenario.Threshold
}

// An outcome is the result of a trial.
type outcome struct {
	verdict     result.Verdict
	failedLimit string            // expression of the limit that decided the verdict; empty on a pass
	measured    *result.Threshold // that limit's measured value; nil on a pass or under overload
	strategy    *result.Strategy  // nil if the trial exceeded the simulator's limits, which counts as a failure
}

// run simulates trials in parallel, each with the given number of seeds.
func (t *trialRunner) run(ctx context.Context, all []trial, seeds int) ([]outcome, error) {
	s := *t.scenario
	s.Seeds, s.Strategies, s.Thresholds = seeds, nil, nil
	for i, one := range all {
		one.strategy.Name = fmt.Sprintf("%d %s", i, one.strategy.Name) // names must be unique
		s.Strategies = append(s.Strategies, one.strategy)
		for _, limit := range one.limits {
			limit.Strategy = one.strategy.Name
			s.Thresholds = append(s.Thresholds, limit)
		}
	}
	t.runs += len(all) * seeds
	r, err := runWith(ctx, &s, t.options, t.keyCache)
	if err != nil && !errors.Is(err, cluster.ErrTooLarge) {
		return nil, err
	}
	outcomes := make([]outcome, len(all))
	for i := range all {
		outcomes[i] = outcomeOf(r, s.Strategies[i].Name)
	}
	return outcomes, nil
}

// outcomeOf derives a trial's outcome from the thresholds of the named strategy.
func outcomeOf(r *result.Result, name string) outcome {
	o := outcome{verdict: result.Fail}
	if r == nil {
		return o
	}
	i := slices.IndexFunc(r.Strategies, func(s result.Strategy) bool { return s.Name == name })
	if i < 0 {
		return o
	}
	o.strategy, o.verdict = &r.Strategies[i], result.Pass
	for _, t := range r.Thresholds {
		if t.Strategy == name && t.Verdict != result.Pass && o.verdict != result.Fail {
			o.verdict, o.failedLimit, o.measured = t.Verdict, t.Expr, &t
		}
	}
	if o.strategy.Diagnosis.Has(result.Overloaded) && !o.failsAtAnyLoad() { // overload fails even if every limit holds
		o.verdict, o.failedLimit, o.measured = result.Fail, overloadLimit.Expr, nil
	}
	return o
}

// idle reports whether the trial violated no limit but at least one of its seeds
// had no operations in the measurement window.
func (o *outcome) idle() bool {
	empty := func(run result.SeedMetrics) bool { return run.Throughput == 0 && run.Errors == 0 }
	return o.verdict != result.Fail && (o.strategy.NoOperations() || slices.ContainsFunc(o.strategy.Runs, empty))
}

// failsAtAnyLoad reports whether the trial failed for a reason that a lower load is unlikely
// to fix: the keys do not fit in memory, or some slots have no primary.
func (o *outcome) failsAtAnyLoad() bool {
	return o.verdict == result.Fail && (o.failedLimit == memoryLimit.Expr || len(o.strategy.Uncovered) > 0)
}

// hopeless reports whether the trial's failure is conclusive, meaning that neither
// a longer run nor a smaller cluster could pass.
func (o *outcome) hopeless() bool {
	const minServed = 0.8 // share of the offered load that is served
	return o.strategy != nil && o.verdict == result.Fail && o.spread() == indivisible &&
		(o.failsAtAnyLoad() || o.strategy.Throughput.Mean < minServed*o.strategy.Offered)
}

// spread classifies how the trial's load is distributed over the nodes.
func (o *outcome) spread() spread {
	const singleSlotShare, imbalance = 0.9, 1.1
	if b := &o.strategy.Diagnosis.Bottleneck; o.failsAtAnyLoad() || b.Slot >= 0 && b.CommandShare >= singleSlotShare {
		return indivisible
	}
	hot, sum, peers := busiestNode(o.strategy), 0.0, 0.0
	for _, n := range o.strategy.Nodes {
		if n.Role == hot.Role {
			sum, peers = sum+n.Utilization, peers+1
		}
	}
	if hot.Utilization > imbalance*sum/peers {
		return uneven
	}
	return even
}
