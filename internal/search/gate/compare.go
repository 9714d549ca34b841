package gate

import (
	"cmp"
	"math"
	"slices"

	"hotslot/internal/metric"
	"hotslot/internal/rule"
	"hotslot/internal/run/compare"
	"hotslot/internal/scenario"
	"hotslot/result"
)

// A comparer holds what applies to every metric of two results.
type comparer struct {
	compare.Method
	currencies [2]string // before and after
}

// Compare returns the changes between two results, matching strategies by name unless each has only one.
//
// If both results have the same seeds, runs are compared in pairs, so that a few seeds
// are enough to show a difference. If either chose its number of seeds automatically,
// the intervals account for that. The tolerance is the allowed regression, such
// as 0.05 for 5%.
func Compare(before, after *result.Result, tolerance float64) *result.Changes {
	earlierName := func(name string) string { return name }
	settings := before.Scenario.Settings
	if len(before.Strategies) == 1 && len(after.Strategies) == 1 {
		earlierName = func(string) string { return before.Strategies[0].Name }
		settings = renameStrategy(settings, before.Strategies[0].Name, after.Strategies[0].Name)
	}
	c := &result.Changes{
		Schema:    result.ChangesSchema,
		Before:    before.Scenario,
		After:     after.Scenario,
		Tolerance: tolerance,
		Duration:  [2]float64{before.Duration, after.Duration},
		Warmup:    [2]float64{before.Warmup, after.Warmup},
		Partial:   before.Partial || after.Partial,
		Settings:  changedSettings(settings, after.Scenario.Settings),
	}
	// Two saved results cannot be aligned, and other names draw other random numbers from the same seeds.
	paired := slices.Equal(before.Seeds, after.Seeds) && !scenario.OnlyNamesDiffer(settings, after.Scenario.Settings)
	with := comparer{
		Method:     compare.Method{Mean: compare.StudentMean, Tolerance: tolerance, Paired: paired},
		currencies: [2]string{before.Currency, after.Currency},
	}
	if before.Auto != nil || after.Auto != nil {
		with.Mean = compare.AnytimeMean
	}
	for i := range before.Strategies {
		name := before.Strategies[i].Name
		if !slices.ContainsFunc(after.Strategies, func(s result.Strategy) bool { return earlierName(s.Name) == name }) {
			c.Removed = append(c.Removed, name)
		}
	}
	for i := range after.Strategies {
		cur := &after.Strategies[i]
		old := before.Strategy(earlierName(cur.Name))
		if old == nil {
			c.Added = append(c.Added, cur.Name)
			continue
		}
		one := with.strategy(old, cur)
		compareThresholds(&one, thresholdsOf(before, old.Name), thresholdsOf(after, cur.Name))
		judgeTraffic(c, &one)
		dropRepeatedForecasts(&one)
		one.Warnings = slices.Concat(lostSafeguards(&one, after.Model), incomparableMetrics(one.Metrics), one.Warnings)
		c.Strategies = append(c.Strategies, one)
	}
	c.Warnings = scenarioWarnings(c)
	decide(c)
	return c
}

// strategy compares the findings and the metrics of one strategy.
func (k *comparer) strategy(old, cur *result.Strategy) result.StrategyChanges {
	c := result.StrategyChanges{Name: cur.Name, Before: old, After: cur, Offered: [2]float64{old.Offered, cur.Offered},
		NewFindings: k.findingsWithout(cur, old), ResolvedFindings: k.findingsWithout(old, cur)}
	for _, q := range result.ComparedQuantities(cur.Workloads) {
		m := k.metric(q, old.SeedValues(q.Key()), cur.SeedValues(q.Key()))
		if q.Topic == metric.AboutThroughput && m.Verdict != result.IsUnclear && followsLoad(old, cur) {
			m.Verdict, m.WithinTolerance = result.FollowsOfferedLoad, true
		}
		if m.Before.N+m.After.N > 0 {
			c.Metrics = append(c.Metrics, m)
		}
	}
	return c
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

// findingsWithout returns the diagnostics of s that other lacks, apart from plain facts, symptoms, and a forecast of
// full memory that eviction will take care of. It omits a CPU imbalance or a suspected hot key unless the node is
// busier in s than in other, because a share also rises when other traffic falls. If the seeds differ, a diagnostic may
// be chance unless it is in every one of several runs.
func (k *comparer) findingsWithout(s, other *result.Strategy) []result.Diagnostic {
	return slices.DeleteFunc(slices.Clone(s.Diagnostics), func(d result.Diagnostic) bool {
		// A problem that has only moved to another node is not new, but one with another key or workload is.
		matchesAnySubject := len(d.Subjects) == 0 ||
			d.Subjects[0].Kind == result.NodeRef && d.Severity > result.Suspicious
		same := func(o result.Diagnostic) bool {
			return o.Rule == d.Rule && o.Severity > result.Info &&
				(matchesAnySubject || slices.Contains(o.Subjects, d.Subjects[0]))
		}
		isRelative := d.Rule == rule.CPUImbalance || d.Rule == rule.HotKey && d.Severity == result.Suspicious
		node := d.Name(result.NodeRef)
		willEvict := d.Rule == rule.OutOfMemory && d.Severity == result.Minor && onlyCachesGrow(&s.Data)
		isNoBusier := isRelative && utilizationOf(other, node) >= utilizationOf(s, node)
		mayBeChance := !k.Paired && d.Seeds < max(2, s.Seeds)
		return d.Severity == result.Info || d.CausedBy != "" || slices.ContainsFunc(other.Diagnostics, same) ||
			isNoBusier || mayBeChance || willEvict
	})
}

// utilizationOf returns the utilization of the named node, or NaN if s has no such node.
func utilizationOf(s *result.Strategy, node string) float64 {
	if i := slices.IndexFunc(s.Nodes, func(n result.Node) bool { return n.ID == node }); i >= 0 {
		return s.Nodes[i].Utilization
	}
	return math.NaN()
}

// metric compares one metric, given its value for each seed.
func (k *comparer) metric(q result.Quantity, before, after []float64) result.MetricChange {
	info := q.Metric.Info()
	c := result.MetricChange{Quantity: q.String(), Metric: q.Metric, Selector: q.Selector, Label: q.ComparedLabel(),
		Topic: q.Topic, Unit: string(info.Unit), IsResource: info.Compare.InPoints && !info.HigherIsBetter}
	if q.Topic == metric.AboutCost {
		c.Currency = cmp.Or(k.currencies[1], k.currencies[0])
		if c.Currency != k.currencies[0] {
			before = nil // Amounts in different currencies cannot be compared.
		}
	}
	change := k.Values(info.Compare, info.HigherIsBetter, before, after)
	c.Before, c.After, c.Verdict = change.Before, change.After, change.Verdict
	c.Change = result.Number(c.After.Mean/c.Before.Mean - 1)
	c.Limit = result.Number(c.Before.Mean + change.Allowance)
	if info.HigherIsBetter {
		c.Limit = result.Number(c.Before.Mean - change.Allowance)
	}
	isRegression := -change.Gain > change.Allowance
	c.Suspected = c.Verdict == result.IsUnclear && isRegression
	c.WithinTolerance = c.Verdict != result.IsWorse || !isRegression
	return c
}
