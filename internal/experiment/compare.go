package experiment

import (
	"math"
	"slices"

	"hotslot/internal/diagnosis"
	"hotslot/result"
)

// A comparedMetric describes one metric by which two results are compared.
type comparedMetric struct {
	metric         string // name as used in thresholds
	unit           string
	higherIsBetter bool // whether an increase is an improvement
	absolute       bool // whether the tolerance is in percentage points rather than relative
	get            func(*result.SeedMetrics) float64
}

var comparedMetrics = []comparedMetric{
	{"throughput", "/s", true, false, func(f *result.SeedMetrics) float64 { return f.Throughput }},
	{"p50", "us", false, false, func(f *result.SeedMetrics) float64 { return f.P50 }},
	{"p99", "us", false, false, func(f *result.SeedMetrics) float64 { return f.P99 }},
	{"errors.rate", "%", false, false, func(f *result.SeedMetrics) float64 { return f.Errors }},
	{"node.utilization.max", "%", false, true, func(f *result.SeedMetrics) float64 { return f.CPU }},
	{"lost_writes", "", false, false, func(f *result.SeedMetrics) float64 { return f.LostWrites }},
	{"stale.rate", "%", false, false, func(f *result.SeedMetrics) float64 { return f.StaleRate }},
	{"outage.longest", "us", false, false, func(f *result.SeedMetrics) float64 { return f.Outage }},
}

// seedMetrics extracts the main metrics from one seed's run.
func seedMetrics(seed uint64, s *result.Strategy) result.SeedMetrics {
	f := result.SeedMetrics{
		Seed:       seed,
		Throughput: s.Throughput.Mean,
		P50:        s.Latency.P50,
		P99:        s.Latency.P99.Mean,
		Errors:     s.Errors.Rate,
		LostWrites: s.Cost.LostWrites,
		StaleRate:  s.Cost.StaleRate,
		Outage:     s.Control.LongestOutage(),
	}
	for _, n := range s.Nodes {
		if n.Role == "primary" {
			f.CPU = max(f.CPU, n.Utilization)
		}
	}
	return f
}

// perSeedMetrics returns the metrics of each seed. If a saved result has no per-seed outages,
// the mean outage is used for every seed.
func perSeedMetrics(s *result.Strategy) []result.SeedMetrics {
	runs := slices.Clone(s.Runs)
	if !slices.ContainsFunc(runs, func(f result.SeedMetrics) bool { return f.Outage > 0 }) {
		for i := range runs {
			runs[i].Outage = s.Control.LongestOutage()
		}
	}
	return runs
}

// Compare returns the changes between two results, matching strategies by name.
//
// If both results have the same seeds, runs are compared in pairs, so that a few seeds
// are enough to show a difference. If either chose its number of seeds automatically,
// the intervals account for that. The tolerance is the allowed regression, such
// as 0.05 for 5%.
func Compare(before, after *result.Result, tolerance float64) *result.Changes {
	c := &result.Changes{
		Schema:    result.ChangesSchema,
		Before:    before.Scenario,
		After:     after.Scenario,
		Tolerance: tolerance,
		Duration:  [2]float64{before.Duration, after.Duration},
		Warmup:    [2]float64{before.Warmup, after.Warmup},
		Partial:   before.Partial || after.Partial,
		Verdict:   result.Pass,
		Settings:  changedSettings(before.Scenario.Settings, after.Scenario.Settings),
	}
	mean := studentMean
	if before.Auto != nil || after.Auto != nil {
		mean = anytimeMean
	}
	named := func(r *result.Result, name string) *result.Strategy {
		i := slices.IndexFunc(r.Strategies, func(s result.Strategy) bool { return s.Name == name })
		if i < 0 {
			return nil
		}
		return &r.Strategies[i]
	}
	for i := range before.Strategies {
		if old := &before.Strategies[i]; named(after, old.Name) == nil {
			c.Removed = append(c.Removed, old.Name)
		}
	}
	for i := range after.Strategies {
		cur := &after.Strategies[i]
		old := named(before, cur.Name)
		if old == nil {
			c.Added = append(c.Added, cur.Name)
			continue
		}
		one := compareStrategy(mean, old, cur, tolerance)
		compareThresholds(&one, thresholdsOf(before, cur.Name), thresholdsOf(after, cur.Name))
		if one.Fails() {
			c.Verdict = result.Fail
		}
		c.Strategies = append(c.Strategies, one)
	}
	return c
}

func compareStrategy(mean estimator, old, cur *result.Strategy, tolerance float64) result.StrategyChanges {
	c := result.StrategyChanges{Name: cur.Name, Before: old, After: cur, Offered: [2]float64{old.Offered, cur.Offered},
		NewFindings: findingsWithout(cur, old), ResolvedFindings: findingsWithout(old, cur)}
	for _, m := range comparedMetrics {
		c.Metrics = append(c.Metrics, m.compare(mean, perSeedMetrics(old), perSeedMetrics(cur), tolerance))
	}
	if t := &c.Metrics[0]; (t.Verdict == result.IsWorse || t.Verdict == result.IsBetter) && followsLoad(old, cur) {
		t.Verdict, t.WithinTolerance = result.FollowsOfferedLoad, true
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

// servesAll reports whether throughput matches the open-loop offered load.
func servesAll(s *result.Strategy) bool {
	const unserved = 0.01 // 1% tolerance for operations still in flight when the run ends
	return !s.Overloaded && math.Abs(s.Throughput.Mean-s.Offered) <= unserved*s.Offered
}

// findingsWithout returns the diagnostics of s that other lacks, apart from plain facts and symptoms. It
// omits one about a resource that is at least as busy in other, because then only its peers have changed.
func findingsWithout(s, other *result.Strategy) []result.Diagnostic {
	return slices.DeleteFunc(slices.Clone(s.Diagnostics), func(d result.Diagnostic) bool {
		same := func(o result.Diagnostic) bool {
			return o.Rule == d.Rule && o.Severity > result.Info &&
				(len(d.Subjects) == 0 || d.Subjects[0].Kind == result.NodeRef && d.Severity > result.Suspicious ||
					slices.Contains(o.Subjects, d.Subjects[0]))
		}
		asBusy := func(n result.Node) bool {
			return d.Rule == diagnosis.CPUImbalance && n.ID == d.Name(result.NodeRef) &&
				n.Utilization >= d.Values[result.Utilization]
		}
		return d.Severity == result.Info || d.CausedBy != "" || slices.ContainsFunc(other.Diagnostics, same) ||
			slices.ContainsFunc(other.Nodes, asBusy)
	})
}

// compare compares one metric. With the same seeds, it uses the interval of the paired
// differences. Otherwise the two intervals must not overlap for a change to count.
func (m *comparedMetric) compare(mean estimator, old, cur []result.SeedMetrics, tolerance float64) result.MetricChange {
	before := m.values(old)
	after := m.values(cur)
	differences := []float64(nil)
	paired := len(old) == len(cur)
	for i := range min(len(old), len(cur)) {
		paired = paired && old[i].Seed == cur[i].Seed
		differences = append(differences, after[i]-before[i])
	}
	if !slices.Contains(before, 0) { // use relative differences, so that every seed has the same weight
		for i := range differences {
			differences[i] /= before[i]
		}
	}
	c := result.MetricChange{Metric: m.metric, Unit: m.unit, Before: mean(before), After: mean(after)}
	d := mean(differences)
	if !paired {
		d.Low, d.High = c.After.Low-c.Before.High, c.After.High-c.Before.Low
	}
	// With few seeds the interval is wide. Still treat the change as real if every seed
	// moves in the same direction by more than the tolerance.
	if paired && len(differences) > 0 && (slices.Min(differences) > tolerance || slices.Max(differences) < -tolerance) {
		d.Low, d.High = slices.Min(differences), slices.Max(differences)
	}
	c.Change = result.Number(math.NaN())
	if c.Before.Mean != 0 {
		c.Change = result.Number(c.After.Mean/c.Before.Mean - 1)
	}
	switch {
	case d.Low == 0 && d.High == 0:
		c.Verdict = result.IsSame
	case !(d.Low > 0 || d.High < 0):
		c.Verdict = result.IsUnclear
	case (d.Low > 0) == m.higherIsBetter:
		c.Verdict = result.IsBetter
	default:
		c.Verdict = result.IsWorse
	}
	change := float64(c.Change)
	if m.absolute {
		change = c.After.Mean - c.Before.Mean
	}
	c.WithinTolerance = c.Verdict != result.IsWorse || math.Abs(change) <= tolerance
	return c
}

func (m *comparedMetric) values(runs []result.SeedMetrics) (values []float64) {
	for i := range runs {
		values = append(values, m.get(&runs[i]))
	}
	return values
}
