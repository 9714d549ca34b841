package gate

import (
	"context"
	"maps"
	"math"
	"slices"
	"time"

	"hotslot/internal/metric"
	"hotslot/internal/patch"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/diff"
	"hotslot/result"
)

// A retest is a run of the earlier system on the later question.
type retest struct {
	question  diff.Question    // changes nothing unless there is an outcome
	outcome   *result.Strategy // nil if the questions are the same, or if the earlier system cannot run the later one
	isChanged bool             // the files ask different questions, apart from their seeds and default durations
	catches   []string         // see [result.StrategyChanges.Catches]
}

// runRetest runs the earlier strategy of m on the question of the later one, with its seeds and its duration.
func runRetest(ctx context.Context, l *lab.Lab, scenarios [2]*scenario.Scenario, m match,
	results [2]*result.Result,
) (retest, error) {
	version := func(s *scenario.Scenario, name string) diff.Version {
		return diff.Version{Scenario: s, Strategy: s.Strategy(name)}
	}
	q := diff.Ask(version(scenarios[0], m.was.Name), version(scenarios[1], m.is.Name))
	r := retest{question: diff.Question{Variant: scenario.Variant{Base: m.was.Name}}, isChanged: q.IsChanged()}
	r.catches = catches(&scenarios[0].Strategy(m.was.Name).Settings, &scenarios[1].Strategy(m.is.Name).Settings,
		changedSettings(settingsOf(results[0], m.was), settingsOf(results[1], m.is)))
	seeds := results[1].Seeds
	if !r.isChanged && m.was.Question.Duration == m.is.Question.Duration && slices.Equal(results[0].Seeds, seeds) {
		return r, nil
	}
	// The findings depend on the SLO, but the later one may name a workload that the earlier version lacks.
	q.Variant.Shared = patch.Set("slo", scenarios[1].Objectives)
	t, err := lab.NewTrial(scenarios[0], q.Variant)
	if err != nil {
		q.Variant.WithoutSLO = true
		t, err = lab.NewTrial(scenarios[0], q.Variant)
	}
	if err != nil {
		return r, nil //nolint:nilerr // For example, a new fault hits a node that only the later version has.
	}
	t.Seed, t.Seeds = seeds[0], len(seeds)
	duration := time.Duration(math.Round(m.is.Question.Duration * float64(time.Second)))
	outcomes, err := l.Outcomes(ctx, t.With(patch.Set("duration", duration)))
	if err == nil && outcomes[0] != nil {
		r.question, r.outcome = q, result.Rounded(outcomes[0])
	}
	return r, err
}

// questionWarnings returns the warnings about a question that has become easier, or that uses up the headroom.
// The argument own is the earlier version's outcome on its original question.
func questionWarnings(s *result.StrategyChanges, own *result.Strategy, q diff.Question) (all []result.ChangeWarning) {
	was, is := own.Question, s.After.Question
	if s.Question == result.SharedQuestion { // Its loads leave out changes to the system, such as larger batches.
		is.Loads = s.Before.Question.Loads
	}
	for _, name := range was.Events {
		if !slices.Contains(is.Events, name) {
			all = append(all, result.ChangeWarning{Kind: result.EventRemoved, Subject: name})
		}
	}
	if s.Question == result.SameQuestion {
		return all
	}
	all = append(all, lowerLoad(was.Loads, is.Loads)...)
	if all == nil { // Otherwise these are effects of the same change.
		all = otherPeriod(was, is, s.Question)
	}
	isEased := func(m result.MetricChange) bool {
		// A longer run dilutes every rate and percentile, which matters only if the SLO limits them.
		isDiluted := is.Duration > was.Duration && own.SLO.Find(result.QuantityOf(m.Metric)) != nil
		return looksEasier(m) && (q.IsReshaped || isDiluted)
	}
	if i := slices.IndexFunc(s.Effects, isEased); i >= 0 && all == nil {
		all = append(all, result.ChangeWarning{Kind: result.QuestionEasier, Subject: s.Effects[i].Quantity})
	}
	if !own.LacksHeadroom() && s.Before.LacksHeadroom() && s.After.LacksHeadroom() {
		all = append(all, result.ChangeWarning{Kind: result.HeadroomLost,
			Before: own.Utilization(), After: s.After.Utilization()})
	}
	return all
}

// lowerLoad warns of the workloads whose load has fallen. If all of them have fallen alike, they share a warning.
func lowerLoad(was, is map[string]float64) (all []result.ChangeWarning) {
	const rounding = 0.001
	for _, name := range slices.Sorted(maps.Keys(was)) {
		if share := is[name] / was[name]; share < 1-rounding {
			all = append(all, result.ChangeWarning{Kind: result.LoadLowered, Subject: name, Before: 1, After: share})
		}
	}
	differs := func(w result.ChangeWarning) bool { return math.Abs(w.After-all[0].After) > rounding*all[0].After }
	if len(all) > 1 && len(all) == len(was) && !slices.ContainsFunc(all, differs) {
		all[0].Subject = ""
		return all[:1]
	}
	return all
}

// otherPeriod warns of a shorter run. If the versions were each measured over their own period, any difference skews
// their comparison.
func otherPeriod(was, is result.Question, asked result.Asked) (all []result.ChangeWarning) {
	isSkewed := asked != result.SharedQuestion
	if is.Duration < was.Duration || isSkewed && is.Duration != was.Duration {
		all = append(all, result.ChangeWarning{Kind: result.DurationChanged, Before: was.Duration, After: is.Duration})
	}
	if isSkewed && is.Warmup != was.Warmup {
		all = append(all, result.ChangeWarning{Kind: result.WarmupChanged, Before: was.Warmup, After: is.Warmup})
	}
	return all
}

// looksEasier reports whether callers ask for less or fare better, by more than the tolerance. A share of a resource
// does not count, because an outage leaves resources idle.
func looksEasier(m result.MetricChange) bool {
	felt := []metric.Topic{
		metric.AboutOutage, metric.AboutErrors, metric.AboutRateLimits, metric.AboutDataLoss, metric.AboutLatency,
	}
	allowance := math.Abs(float64(m.Limit) - m.Before.Mean)
	isEasier := m.Verdict == result.FollowsOfferedLoad || m.Verdict == result.IsBetter && slices.Contains(felt, m.Topic)
	return isEasier && m.Before.Mean-m.After.Mean > allowance
}
