package gate

import (
	"context"
	"slices"

	"hotslot/internal/run/compare"
	"hotslot/internal/run/experiment"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/result"
)

// Limits on the seeds of a comparison. They do not apply to those that a file asks for, or to [compare.MinSeeds].
const (
	mostSeeds  = 32
	mostEvents = 400e6 // of both versions together, which take about six CPU-minutes
)

// runs holds the simulations by which two versions are compared.
type runs struct {
	own     [2]*result.Result // with the seeds that the versions ask for
	results [2]*result.Result // with any added seeds
	// If both versions are scenarios, retests has an entry for each later strategy that is compared.
	retests map[string]retest
	ignored []scenario.IgnoredSetting // of the later version, unless it is saved

	areScenarios  bool // neither version is a saved result
	hasAddedSeeds bool
}

// ownRuns returns the runs that the versions ask for. The scenario of a saved result is nil.
func ownRuns(scenarios [2]*scenario.Scenario, own [2]*result.Result) runs {
	r := runs{own: own, results: own, areScenarios: !slices.Contains(scenarios[:], nil)}
	if later := scenarios[1]; later != nil {
		r.ignored = later.IgnoredSettings()
	}
	return r
}

// runEnoughSeeds returns the runs of two scenarios, with as many seeds as their verdict needs, up to the limits.
func runEnoughSeeds(ctx context.Context, l *lab.Lab, scenarios [2]*scenario.Scenario, first runs, o Options,
) (r runs, err error) {
	eventsPerSeed := 0.0
	for _, version := range first.own {
		eventsPerSeed += float64(version.Simulated.Events) / float64(len(version.Seeds))
	}
	most := int(max(compare.MinSeeds, min(mostSeeds, mostEvents/eventsPerSeed)))
	err = compare.AddSeeds(len(first.own[1].Seeds), most, func(seeds int) (bool, error) {
		r, err = runSeeds(ctx, l, scenarios, first, seeds)
		return err == nil && r.dependsOnSeeds(o), err
	})
	return r, err
}

// dependsOnSeeds reports whether more seeds could change the verdict. That is the case if no failure is confirmed,
// but there is a regression that may be due to chance.
func (r *runs) dependsOnSeeds(o Options) bool {
	apparent, certain := r.decide(o, false), r.decide(o, true)
	hasSuspicion := slices.ContainsFunc(apparent.Strategies, func(s result.StrategyChanges) bool {
		return s.HasSuspicion()
	})
	return certain.Verdict != result.Fail && (apparent.Verdict != certain.Verdict || hasSuspicion)
}

// runSeeds returns the runs with the given number of seeds, which is at least that of the later version.
func runSeeds(ctx context.Context, l *lab.Lab, scenarios [2]*scenario.Scenario, first runs, seeds int) (runs, error) {
	r, own := first, first.own
	r.retests = map[string]retest{}
	r.hasAddedSeeds = seeds > len(own[1].Seeds)
	if r.hasAddedSeeds {
		var trials []lab.Trial
		for i, s := range scenarios {
			t := lab.AsWritten(s)
			t.Seed, t.Seeds = own[i].Seeds[0], max(seeds, len(own[i].Seeds))
			t.Settling = experiment.KeepDoubts // The verdicts stay those of the versions' own runs.
			trials = append(trials, t)
		}
		results, err := l.Run(ctx, trials...)
		if err != nil {
			return r, err
		}
		for i, more := range results {
			r.results[i] = withVerdictsOf(own[i], more)
		}
	}
	for _, m := range matchStrategies(r.results[0], r.results[1]) {
		if !m.isCompared {
			continue
		}
		retest, err := runRetest(ctx, l, scenarios, m, r.results)
		if err != nil {
			return r, err
		}
		r.retests[m.is.Name] = retest
	}
	return r, nil
}

// withVerdictsOf returns a copy of more, a result with added seeds, whose thresholds are judged as in own. Otherwise
// a change could pass here and fail "simulate run", or the reverse. They keep the values of all seeds, which show
// whether a miss has become worse.
func withVerdictsOf(own, more *result.Result) *result.Result {
	judged := func(own, more []result.Threshold) []result.Threshold {
		all := slices.Clone(own)
		for i, t := range all {
			isSame := func(u result.Threshold) bool { return u.Strategy == t.Strategy && u.Expr == t.Expr }
			if j := slices.IndexFunc(more, isSame); j >= 0 {
				all[i].Values = more[j].Values
			}
		}
		return all
	}
	r := result.Rounded(more)
	r.Assertions = judged(own.Assertions, r.Assertions)
	for i := range r.Strategies {
		s := &r.Strategies[i]
		slo := own.Strategy(s.Name).SLO
		slo.Thresholds = judged(slo.Thresholds, s.SLO.Thresholds)
		s.SLO = slo
	}
	return r
}
