package experiment

import (
	"math"
	"slices"

	"hotslot/result"
)

// A comparison is one row of what two results are compared by.
type comparison struct {
	metric string // as thresholds name it
	unit   string
	rises  bool // more is better
	points bool // how much worse it may be counts in points: of an idle thread, twice as much is no harm
	of     func(*result.SeedFigure) float64
}

var comparisons = []comparison{
	{"throughput", "/s", true, false, func(f *result.SeedFigure) float64 { return f.Throughput }},
	{"p50", "us", false, false, func(f *result.SeedFigure) float64 { return f.P50 }},
	{"p99", "us", false, false, func(f *result.SeedFigure) float64 { return f.P99 }},
	{"errors.rate", "%", false, false, func(f *result.SeedFigure) float64 { return f.Errors }},
	{"node.utilization.max", "%", false, true, func(f *result.SeedFigure) float64 { return f.CPU }},
	{"lost_writes", "", false, false, func(f *result.SeedFigure) float64 { return f.LostWrites }},
	{"stale.rate", "%", false, false, func(f *result.SeedFigure) float64 { return f.StaleRate }},
	{"outage.longest", "us", false, false, func(f *result.SeedFigure) float64 { return f.Outage }},
}

// figureOf returns what the run of one seed came to.
func figureOf(seed uint64, s *result.Strategy) result.SeedFigure {
	f := result.SeedFigure{Seed: seed, Throughput: s.Throughput.Mean, P50: s.Latency.P50, P99: s.Latency.P99.Mean,
		Errors: s.Errors.Rate, LostWrites: s.Cost.LostWrites, StaleRate: s.Cost.StaleRate, Outage: outageOf(s)}
	for _, n := range s.Nodes {
		if n.Role == "primary" {
			f.CPU = max(f.CPU, n.Utilization)
		}
	}
	return f
}

// outageOf returns the longest time in which a slot was unavailable.
func outageOf(s *result.Strategy) float64 {
	if s.Control == nil || s.Control.Longest.N == 0 {
		return 0
	}
	return s.Control.Longest.Mean
}

// runsOf returns the figures of each seed. If a saved result has only the mean of its outages, that stands for each.
func runsOf(s *result.Strategy) []result.SeedFigure {
	runs := slices.Clone(s.Runs)
	if !slices.ContainsFunc(runs, func(f result.SeedFigure) bool { return f.Outage > 0 }) {
		for i := range runs {
			runs[i].Outage = outageOf(s)
		}
	}
	return runs
}

// Compare returns what has changed from one result to another, strategy by strategy. If both have the same seeds, these
// are compared one by one, so that a few show a difference. If one decided itself how many seeds it has, the intervals
// allow for that. Worse is the share by which a metric may be worse.
func Compare(before, after *result.Result, worse float64) *result.Changes {
	c := &result.Changes{Schema: result.ChangesSchema, Before: before.Scenario, After: after.Scenario, Worse: worse,
		Duration: [2]float64{before.Duration, after.Duration}, Warmup: [2]float64{before.Warmup, after.Warmup},
		Verdict: result.Pass}
	mean := newMean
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
		if was := &before.Strategies[i]; named(after, was.Name) == nil {
			c.Removed = append(c.Removed, was.Name)
		}
	}
	for i := range after.Strategies {
		is := &after.Strategies[i]
		was := named(before, is.Name)
		if was == nil {
			c.Added = append(c.Added, is.Name)
			continue
		}
		one := changesOf(mean, was, is, worse)
		if one.Fails() {
			c.Verdict = result.Fail
		}
		c.Strategies = append(c.Strategies, one)
	}
	return c
}

func changesOf(mean estimator, was, is *result.Strategy, worse float64) result.StrategyChanges {
	c := result.StrategyChanges{Name: is.Name, Before: was, After: is, Offered: [2]float64{was.Offered, is.Offered},
		NewFindings: findingsWithout(is, was), Gone: findingsWithout(was, is)}
	for _, m := range comparisons {
		c.Metrics = append(c.Metrics, m.compare(mean, runsOf(was), runsOf(is), worse))
	}
	if t := &c.Metrics[0]; (t.Verdict == result.IsWorse || t.Verdict == result.IsBetter) && followsLoad(was, is) {
		t.Verdict, t.Allowed = result.IsOffered, true
	}
	return c
}

// followsLoad reports whether throughput differs only because another load is offered, all of which is served. If it is
// higher, the former load was served too: else the cluster carries more than before.
func followsLoad(was, is *result.Strategy) bool {
	less := is.Offered < was.Offered && is.Throughput.Mean < was.Throughput.Mean
	more := is.Offered > was.Offered && is.Throughput.Mean > was.Throughput.Mean
	return servesAll(is) && (less || more && servesAll(was))
}

// servesAll reports whether a strategy serves the offered load, and there is no other.
func servesAll(s *result.Strategy) bool {
	const unserved = 0.01 // share of the load that may be under way at the end
	return !s.Overloaded && math.Abs(s.Throughput.Mean-s.Offered) <= unserved*s.Offered
}

// findingsWithout returns the findings of a strategy that another one lacks. That a node is busier than its peers is
// nothing new if it was as busy, and its peers too.
func findingsWithout(s, other *result.Strategy) (left []result.Finding) {
	for _, f := range s.Findings {
		same := func(o result.Finding) bool { return o.Rule == f.Rule && o.Subject == f.Subject }
		asBusy := func(n result.Node) bool {
			return f.Rule == "cpu-above-80-idle-peers" && n.ID == f.Subject && n.Utilization >= f.Value
		}
		if !slices.ContainsFunc(other.Findings, same) && !slices.ContainsFunc(other.Nodes, asBusy) {
			left = append(left, f)
		}
	}
	return left
}

// compare compares one metric. With the same seeds, the interval is that of the differences; else two intervals that
// overlap say nothing.
func (m *comparison) compare(mean estimator, was, is []result.SeedFigure, worse float64) result.MetricChange {
	before, after, differences := m.values(was), m.values(is), []float64(nil)
	paired := len(was) == len(is)
	for i := range min(len(was), len(is)) {
		paired = paired && was[i].Seed == is[i].Seed
		differences = append(differences, after[i]-before[i])
	}
	if !slices.Contains(before, 0) { // a tenth more is as much with a slow seed as with a quick one
		for i := range differences {
			differences[i] /= before[i]
		}
	}
	c := result.MetricChange{Metric: m.metric, Unit: m.unit, Before: mean(before), After: mean(after)}
	d := mean(differences)
	if !paired {
		d.Low, d.High = c.After.Low-c.Before.High, c.After.High-c.Before.Low
	}
	// The interval of a few seeds is wide. If each of them differs by more than is allowed, they agree all the same.
	if paired && len(differences) > 0 && (slices.Min(differences) > worse || slices.Max(differences) < -worse) {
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
	case (d.Low > 0) == m.rises:
		c.Verdict = result.IsBetter
	default:
		c.Verdict = result.IsWorse
	}
	change := float64(c.Change)
	if m.points {
		change = c.After.Mean - c.Before.Mean
	}
	c.Allowed = c.Verdict != result.IsWorse || math.Abs(change) <= worse
	return c
}

func (m *comparison) values(runs []result.SeedFigure) (values []float64) {
	for i := range runs {
		values = append(values, m.of(&runs[i]))
	}
	return values
}
