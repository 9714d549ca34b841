package gate

import (
	"cmp"
	"math"
	"slices"

	"hotslot/internal/metric"
	"hotslot/internal/rule"
	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/result"
)

// A comparer holds what applies to every metric of two results.
type comparer struct {
	mean       func([]float64) result.Mean
	tolerance  float64
	paired     bool      // both results have the same seeds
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
	with := comparer{experiment.StudentMean, tolerance, paired, [2]string{before.Currency, after.Currency}}
	if before.Auto != nil || after.Auto != nil {
		with.mean = experiment.AnytimeMean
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
		m := k.metric(q, seedValues(old, q.Key()), seedValues(cur, q.Key()))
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
		mayBeChance := !k.paired && d.Seeds < max(2, s.Seeds)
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
	how := info.Compare
	c := result.MetricChange{Quantity: q.String(), Metric: q.Metric, Selector: q.Selector, Label: q.ComparedLabel(),
		Unit: string(info.Unit), Before: k.mean(before), After: k.mean(after),
		IsResource: how.InPoints && !info.HigherIsBetter}
	if q.Topic == metric.AboutCost {
		c.Currency = cmp.Or(k.currencies[1], k.currencies[0])
		if c.Currency != k.currencies[0] {
			c.Before = k.mean(nil) // Amounts in different currencies cannot be compared.
		}
	}
	c.Change = result.Number(c.After.Mean/c.Before.Mean - 1)
	difference := c.After.Mean - c.Before.Mean
	allowance := how.Allowance(c.Before.Mean, k.tolerance)
	c.Topic, c.Limit = q.Topic, result.Number(c.Before.Mean+allowance)
	if info.HigherIsBetter {
		c.Limit = result.Number(c.Before.Mean - allowance)
	}
	isWorse := (difference < 0) == info.HigherIsBetter
	isRegression := isWorse && math.Abs(difference) > allowance
	// With different seeds, each of the many metrics is a chance for a false alarm. The intervals
	// must then be further apart than the tolerance, and a single seed proves nothing.
	isApart := min(c.Before.N, c.After.N) > 1 && max(c.After.Low-c.Before.High, c.Before.Low-c.After.High) > allowance
	switch {
	case math.IsNaN(difference):
		c.Verdict = result.IsUnknown
	case math.Abs(difference) <= how.Resolution:
		c.Verdict = result.IsSame
	case !isApart && !k.pairsDiffer(how.Scale, before, after):
		c.Verdict, c.Suspected = result.IsUnclear, isRegression
	case isWorse:
		c.Verdict = result.IsWorse
	case how.IsInventory:
		c.Verdict = result.IsLower
	default:
		c.Verdict = result.IsBetter
	}
	c.WithinTolerance = c.Verdict != result.IsWorse || !isRegression
	return c
}

// pairsDiffer reports whether runs with the same seeds show a real difference: the interval of the
// differences excludes 0 or, because few seeds make it wide, every seed moves in the same direction
// by more than the tolerance.
func (k *comparer) pairsDiffer(scale metric.Scale, before, after []float64) bool {
	if !k.paired {
		return false
	}
	var differences []float64
	allRise, allFall := true, true
	for i, was := range before {
		d, allowance := after[i]-was, scale.Allowance(was, k.tolerance)
		allRise = allRise && d > allowance
		allFall = allFall && d < -allowance
		if !slices.Contains(before, 0) {
			d /= was // gives every seed the same weight
		}
		differences = append(differences, d)
	}
	mean := k.mean(differences)
	return mean.Low > 0 || mean.High < 0 || allRise || allFall
}

// seedValues returns the value of a metric in each run of s, or nil if any run lacks it.
func seedValues(s *result.Strategy, key result.MetricKey) (values []float64) {
	for _, run := range s.Runs {
		v, ok := run.Values[key]
		if !ok {
			return nil
		}
		values = append(values, v)
	}
	return values
}
