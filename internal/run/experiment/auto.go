package experiment

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"

	"hotslot/internal/metric"
	"hotslot/internal/run/compare"
	"hotslot/internal/scenario"
	"hotslot/result"
)

// runSeeds simulates all seeds. If the number of seeds is automatic, it adds seeds until every threshold and
// comparison is decided.
//
// Strategies that exceed the simulator's limits are dropped, and their errors are
// returned in overrun.
func (e *experiment) runSeeds(ctx context.Context) (overrun, err error) {
	if !e.scenario.AutoSeeds {
		err = e.runAll(ctx, 0)
		return e.dropOverruns(), err
	}
	e.auto = new(result.AutoSeeds)
	finished := 0
	err = compare.AddSeeds(scenario.MinAutoSeeds, scenario.MaxAutoSeeds, func(seeds int) (bool, error) {
		s := *e.scenario
		s.Seeds = seeds
		e.scenario = &s
		e.auto.LastUndecided, e.auto.Undecided = e.auto.Undecided, nil
		err := e.runAll(ctx, finished)
		overrun = errors.Join(overrun, e.dropOverruns())
		if err != nil || len(e.specs) == 0 {
			return false, err
		}
		finished = seeds
		e.auto.Undecided = e.undecided()
		return len(e.auto.Undecided) > 0, nil
	})
	return overrun, err
}

// estimator returns the estimator that is valid for the way the number of seeds is
// chosen.
func (e *experiment) estimator() compare.Estimator {
	if e.scenario.AutoSeeds {
		return compare.AnytimeMean
	}
	return compare.StudentMean
}

// negligibleDifference is the relative difference from the baseline that is too small to matter.
const negligibleDifference = 0.05

// undecided describes the thresholds and comparisons that more seeds could decide. A
// comparison with the baseline is decided once its interval either excludes 1 or lies
// within 5% of it.
func (e *experiment) undecided() (open []string) {
	if e.scenario.Basis.Invented() != nil {
		return nil
	}
	paired := e.samplesFor(e.finishedSeeds())
	for _, t := range slices.Concat(e.scenario.Assertions, e.scenario.SLO) {
		measured := e.judge(t, paired)
		unknown := math.IsNaN(float64(measured.Value)) || math.IsNaN(float64(measured.Limit)) || measured.AtLeast
		name := fmt.Sprintf("%s for %s", t.Expr, t.Strategy)
		// More seeds narrow an interval, but they supply no missing value and do not make a run last longer.
		if measured.Verdict == result.Inconclusive && !unknown && !slices.Contains(open, name) {
			open = append(open, name)
		}
	}
	baseline := e.scenario.Baseline()
	for i, p := range e.specs {
		if i == baseline {
			continue
		}
		with := e.specs[baseline].strategy.Name
		c := baselineRatios(e.estimator(), with, paired[i], paired[baseline])
		for _, of := range []struct {
			id    metric.ID
			ratio result.Mean
		}{{metric.Throughput, c.Throughput}, {metric.P99, c.P99}} {
			differs := of.ratio.Low > 1 || of.ratio.High < 1
			alike := of.ratio.Low > 1/(1+negligibleDifference) && of.ratio.High < 1+negligibleDifference
			if !differs && !alike && of.ratio.N > 0 {
				open = append(open, fmt.Sprintf("%s of %s vs. %s", of.id, p.strategy.Name, with))
			}
		}
	}
	return open
}
