package gate

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"hotslot/internal/metric"
	"hotslot/internal/patch"
	"hotslot/internal/rule"
	"hotslot/internal/run/compare"
	"hotslot/result"
)

// A comparer holds what applies to every metric of two results.
type comparer struct {
	compare.Method
	currencies    [2]string // before and after
	areScenarios  bool      // the versions are files, so a miss with the later seeds is what every run will show
	isProvisional bool      // more seeds can be added
}

// Options configure a comparison.
type Options struct {
	Tolerance    float64 // the allowed regression, such as 0.05 for 5%
	WarningsFail bool
	NoFailures   bool // do not test how the versions recover from failures
}

// A match holds both versions of a strategy. The earlier one is nil if the strategy is new.
type match struct {
	was, is    *result.Strategy
	isCompared bool // see [result.StrategyChanges.IsCompared]
}

// matchStrategies returns a match for each later strategy. The baselines stand for production, so they are matched
// whatever their names. The others are matched by name or, if they are renamed, by their settings.
func matchStrategies(before, after *result.Result) (all []match) {
	for i := range after.Strategies {
		is := &after.Strategies[i]
		was := before.Strategy(is.Name)
		for j := range before.Strategies {
			old := &before.Strategies[j]
			isGone := j != before.Baseline && after.Strategy(old.Name) == nil
			if was == nil && isGone && fmt.Sprint(old.Changes) == fmt.Sprint(is.Changes) {
				was = old
			}
		}
		if i == after.Baseline {
			was = &before.Strategies[before.Baseline]
		}
		isWhatIf := was != nil && was.Expect != result.ExpectPass && is.Expect != result.ExpectPass &&
			was != &before.Strategies[before.Baseline]
		all = append(all, match{was, is, was != nil && !isWhatIf})
	}
	return all
}

// decide is like compare, but also applies the approvals and sets the verdict.
func (r *runs) decide(o Options, isProvisional bool) *result.Changes {
	c := r.compare(o, isProvisional)
	decide(c)
	return c
}

// compare returns the changes between the runs. If isProvisional is set, a difference counts only if more seeds are
// unlikely to overturn it.
func (r *runs) compare(o Options, isProvisional bool) *result.Changes {
	before, after := r.results[0], r.results[1]
	earlier, later := before.Scenario.Settings, after.Scenario.Settings
	was, is := before.Strategies[before.Baseline].Name, after.Strategies[after.Baseline].Name
	if before.Strategy(is) == nil && after.Strategy(was) == nil {
		earlier = renameStrategy(earlier, was, is)
	}
	c := &result.Changes{
		Schema:       result.ChangesSchema,
		Before:       before.Scenario,
		After:        after.Scenario,
		Tolerance:    o.Tolerance,
		WarningsFail: o.WarningsFail,
		Partial:      before.Partial || after.Partial,
		Settings:     changedSettings(earlier, later),
		Seeds:        len(after.Seeds),
	}
	// Two saved results cannot be aligned, and other names draw other random numbers from the same seeds.
	paired := slices.Equal(before.Seeds, after.Seeds) && !onlyNamesDiffer(earlier, later)
	k := comparer{
		Method:        compare.Method{Mean: compare.StudentMean, Tolerance: o.Tolerance, Paired: paired},
		currencies:    [2]string{before.Currency, after.Currency},
		areScenarios:  r.areScenarios,
		isProvisional: isProvisional,
	}
	if isProvisional {
		k.Method = k.Provisional(c.Seeds)
	} else if before.Auto != nil || after.Auto != nil || r.hasAddedSeeds {
		k.Mean = compare.AnytimeMean
	}
	matches := matchStrategies(before, after)
	for _, m := range matches {
		was, is := limitsOf(before, m.was), limitsOf(after, m.is)
		s := result.StrategyChanges{Name: m.is.Name, After: m.is, Misses: k.misses(was, is), IsCompared: m.isCompared}
		s.Doubts = m.is.SLO.Doubts
		if m.isCompared {
			settings := changedSettings(settingsOf(before, m.was), settingsOf(after, m.is))
			k.compareSystems(&s, m.was, settings, r.retests)
			question := r.retests[s.Name].question
			s.Warnings = slices.Concat(lostSafeguards(&s, after.Model), changedConstants(settings, question),
				incomparableMetrics(s.Metrics), questionWarnings(&s, m.was, question),
				k.worseAllowedMiss(m, s.Question))
		}
		s.Warnings = slices.Concat(loosened(was, is), s.Warnings, newDoubts(m.was, m.is))
		c.Strategies = append(c.Strategies, s)
	}
	hadSeeds, hasSeeds := len(r.own[0].Seeds), len(r.own[1].Seeds)
	if c.Partial {
		c.Warnings = append(c.Warnings, result.ChangeWarning{Kind: result.RunInterrupted})
	} else if r.own[1].Auto == nil && hasSeeds < hadSeeds {
		c.Warnings = append(c.Warnings, result.ChangeWarning{Kind: result.FewerSeeds,
			Before: float64(hadSeeds), After: float64(hasSeeds)})
	}
	c.Warnings = append(c.Warnings, ignoredChanges(c.Settings, r.ignored)...)
	for _, s := range before.Strategies {
		isKept := func(m match) bool { return m.is.Name == s.Name || m.was != nil && m.was.Name == s.Name }
		if !slices.ContainsFunc(matches, isKept) {
			c.Warnings = append(c.Warnings, result.ChangeWarning{Kind: result.StrategyRemoved, Subject: s.Name})
		}
	}
	return c
}

// compareSystems adds the findings, the metrics and the traffic of a strategy to s, given its changed settings. The
// argument own is the earlier version's outcome on its original question.
func (k *comparer) compareSystems(s *result.StrategyChanges, own *result.Strategy, settings []result.SettingChange,
	retests map[string]retest,
) {
	r, isKnown := retests[s.Name]
	s.Before = cmp.Or(r.outcome, own)
	s.Catches = r.catches
	switch {
	case isKnown && !r.isChanged, !isKnown && !own.Question.Differs(s.After.Question):
		s.Question = result.SameQuestion
	case r.outcome == nil:
		s.Question = result.OwnQuestions
	default:
		s.Question, s.Effects = result.SharedQuestion, k.metrics(own, s.Before)
	}
	for _, c := range settings {
		if !r.question.Covers(patch.Path(c.Path)) {
			s.Causes = append(s.Causes, c)
		}
	}
	systems := *k
	systems.Paired = k.Paired || r.outcome != nil // A retest has the later seeds.
	s.Offered = [2]float64{s.Before.Demand(), s.After.Demand()}
	s.NewFindings = systems.newFindings(s.Before, s.After)
	s.ResolvedFindings = systems.findingsWithout(s.Before.Diagnostics, s.Before, s.After)
	s.Metrics = systems.metrics(s.Before, s.After)
	judgeTraffic(s, &own.Data)
	dropRepeatedForecasts(s)
}

// metrics compares the metrics that either outcome has.
func (k *comparer) metrics(old, cur *result.Strategy) (all []result.MetricChange) {
	for _, q := range result.ComparedQuantities(cur.Workloads) {
		before, after := old.Runs, cur.Runs
		if q.Metric == metric.RateLimited {
			before, after = orZero(q.Key(), before, after), orZero(q.Key(), after, before)
		}
		m := k.metric(q, before, after)
		m.Timing = [2]result.Timing{old.TimingOf(q), cur.TimingOf(q)}
		if q.Topic == metric.AboutThroughput && m.Verdict != result.IsUnclear && followsLoad(old, cur) {
			m.Verdict, m.WithinTolerance = result.FollowsOfferedLoad, true
		}
		if m.Before.N+m.After.N > 0 {
			all = append(all, m)
		}
	}
	return all
}

// orZero returns runs with 0 for a metric that only the others have, such as the refusals of a new rate limit.
func orZero(key result.MetricKey, runs, others []result.SeedMetrics) []result.SeedMetrics {
	hasIt := func(run result.SeedMetrics) bool {
		_, ok := run.Values[key]
		return ok
	}
	if slices.ContainsFunc(runs, hasIt) || !slices.ContainsFunc(others, hasIt) {
		return runs
	}
	return slices.Repeat([]result.SeedMetrics{{Values: map[result.MetricKey]float64{key: 0}}}, len(runs))
}

// followsLoad reports whether throughput changed only because the offered load did, and
// the new load is fully served. An increase counts only if the old load was fully
// served too; otherwise it is a real gain in capacity.
func followsLoad(old, cur *result.Strategy) bool {
	less := cur.Offered < old.Offered && cur.Throughput.Mean < old.Throughput.Mean
	more := cur.Offered > old.Offered && cur.Throughput.Mean > old.Throughput.Mean
	return servesAll(cur) && (less || more && servesAll(old))
}

// servesAll reports whether s keeps up with an open-loop load. Failed operations are compared separately.
func servesAll(s *result.Strategy) bool { return !s.Overloaded && !s.IsClosedLoop() }

// newFindings returns the diagnostics that the earlier outcome lacks, or has in clearly fewer seeds.
func (k *comparer) newFindings(before, after *result.Strategy) (all []result.Diagnostic) {
	if !k.Paired {
		return k.findingsWithout(after.Diagnostics, after, before)
	}
	candidates := after.Diagnostics
	if k.areScenarios { // A saved result has no rare ones to compare with.
		candidates = slices.Concat(candidates, after.RareDiagnostics)
	}
	for _, d := range k.findingsWithout(candidates, after, before) {
		if change := k.frequency(&d, before); change.LooksWorse() {
			d.IsSuspected = change.Verdict == result.IsUnclear
			all = append(all, d)
		}
	}
	return all
}

// findingsWithout returns those of some diagnostics of s that other lacks, apart from plain facts, symptoms and a
// forecast of full memory that eviction will take care of. It omits a CPU imbalance or a suspected hot key unless the
// node is busier in s than in other, because a share also rises when other traffic falls. If the seeds differ, a
// diagnostic may be chance unless it is in every one of several runs.
func (k *comparer) findingsWithout(some []result.Diagnostic, s, other *result.Strategy) []result.Diagnostic {
	return slices.DeleteFunc(slices.Clone(some), func(d result.Diagnostic) bool {
		isRelative := d.Rule == rule.CPUImbalance || d.Rule == rule.HotKey && d.Severity == result.Suspicious
		node := d.Name(result.NodeRef)
		willEvict := d.Rule == rule.OutOfMemory && d.Severity == result.Minor && onlyCachesGrow(&s.Data)
		isNoBusier := isRelative && utilizationOf(other, node) >= utilizationOf(s, node)
		mayBeChance := !k.Paired && d.Seeds < max(2, s.Seeds)
		return d.Severity == result.Info || d.CausedBy != "" || indexOfProblem(other.Diagnostics, &d) >= 0 ||
			isNoBusier || mayBeChance || willEvict
	})
}

// indexOfProblem returns the index of the diagnostic in all that is about the same problem as d, or -1. A problem
// that has only moved to another node is the same, but one with another key or workload is not.
func indexOfProblem(all []result.Diagnostic, d *result.Diagnostic) int {
	matchesAnySubject := len(d.Subjects) == 0 || d.Subjects[0].Kind == result.NodeRef && d.Severity > result.Suspicious
	return slices.IndexFunc(all, func(o result.Diagnostic) bool {
		return o.Rule == d.Rule && o.Severity > result.Info &&
			(matchesAnySubject || slices.Contains(o.Subjects, d.Subjects[0]))
	})
}

// frequency compares the share of the seeds that have d with its share before, when it was too rare to be reported.
// It pairs the seeds by rank, so good and bad luck cancel out.
func (k *comparer) frequency(d *result.Diagnostic, before *result.Strategy) compare.Change {
	const tooRare = 0.2 // A smaller rise is too often chance to be worth more seeds.
	occurrences := func(seeds int) []float64 {
		all := make([]float64, before.Seeds)
		for i := range seeds {
			all[i] = 1
		}
		return all
	}
	earlier := 0
	if i := indexOfProblem(before.RareDiagnostics, d); i >= 0 {
		earlier = before.RareDiagnostics[i].Seeds
	}
	how := metric.Comparison{Scale: metric.Scale{MinAllowance: tooRare}}
	return k.Values(how, false, occurrences(earlier), occurrences(d.Seeds))
}

// utilizationOf returns the utilization of the named node, or NaN if s has no such node.
func utilizationOf(s *result.Strategy, node string) float64 {
	if i := slices.IndexFunc(s.Nodes, func(n result.Node) bool { return n.ID == node }); i >= 0 {
		return s.Nodes[i].Utilization
	}
	return math.NaN()
}

// measured returns the values of a metric in the runs that have it, such as those in which an event took place, and the
// method that compares them. Paired runs count only if both have it, unless no pair does.
func (k *comparer) measured(key result.MetricKey, old, cur []result.SeedMetrics,
) (before, after []float64, method compare.Method) {
	values := func(runs, others []result.SeedMetrics, inPairs bool) (all []float64) {
		for i, run := range runs {
			v, ok := run.Values[key]
			if ok && inPairs {
				_, ok = others[i].Values[key]
			}
			if ok {
				all = append(all, v)
			}
		}
		return all
	}
	method = k.Method
	method.Paired = k.Paired && len(old) == len(cur) && values(old, cur, true) != nil
	before, after = values(old, cur, method.Paired), values(cur, old, method.Paired)
	if k.isProvisional {
		method = method.Provisional(min(len(before), len(after)))
	}
	return before, after, method
}

// metric compares one metric, given the runs of both outcomes.
func (k *comparer) metric(q result.Quantity, old, cur []result.SeedMetrics) result.MetricChange {
	before, after, method := k.measured(q.Key(), old, cur)
	info := q.Metric.Info()
	c := result.MetricChange{Quantity: q.String(), Metric: q.Metric, Selector: q.Selector, Label: q.ComparedLabel(),
		Topic: q.Topic, Unit: string(info.Unit), IsResource: info.Compare.InPoints && !info.HigherIsBetter}
	if q.Topic == metric.AboutCost {
		c.Currency = cmp.Or(k.currencies[1], k.currencies[0])
		if c.Currency != k.currencies[0] {
			before = nil // Amounts in different currencies cannot be compared.
		}
	}
	change := method.Values(info.Compare, info.HigherIsBetter, before, after)
	c.Before, c.After, c.Verdict = change.Before, change.After, change.Verdict
	c.Change = result.Number(c.After.Mean/c.Before.Mean - 1)
	c.Limit = result.Number(c.Before.Mean + change.Allowance)
	if info.HigherIsBetter {
		c.Limit = result.Number(c.Before.Mean - change.Allowance)
	}
	c.Suspected = c.Verdict == result.IsUnclear && change.LooksWorse()
	c.WithinTolerance = c.Verdict != result.IsWorse || !change.LooksWorse()
	return c
}
