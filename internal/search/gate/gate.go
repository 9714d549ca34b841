// Package gate decides whether a change to an application or to its cluster may be merged.
//
// [Align] prepares two versions of a scenario for a fair comparison, and [Judge] judges their results. It runs both
// systems on the later question, and tests how they recover from failures. A change to the question, such as a higher
// forecast or a new fault, is judged by the SLO alone; see package diff.
//
// A change to the settings is judged by every simulated metric. A change to an application is judged by what its
// recordings show, by the resources that it uses, and by the SLO. Metrics per operation cannot judge it, because
// the operations are no longer the same: one MGET is slower than each of the ten GETs that it replaces.
package gate

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/metric"
	"hotslot/internal/patch"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/result"
)

// Align returns the earlier and the later scenario without the differences that other names, another order or
// spelling, or a longer test would make, so that equal traffic gives equal results. The later names are used, unless
// the earlier side is saved. A side that is nil in scenarios must have a saved result, and stays nil.
// Errors are [scenario.Errors].
func Align(scenarios [2]*scenario.Scenario, saved [2]*result.Result) (_ [2]*scenario.Scenario, err error) {
	inputs := func(i int) []result.Setting {
		if scenarios[i] == nil {
			return saved[i].Scenario.Settings
		}
		return scenarios[i].Inputs
	}
	if i := slices.IndexFunc(scenarios[:], func(s *scenario.Scenario) bool { return s != nil }); i >= 0 {
		scenarios[i] = namedLike(scenarios[i], inputs(1-i))
	}
	unpaired := [2][]string{ownWorkloads(inputs(0), inputs(1)), ownWorkloads(inputs(1), inputs(0))}
	var traffic [2][]result.Traffic
	for i, s := range scenarios {
		if s == nil {
			traffic[i] = saved[i].Strategies[saved[i].Baseline].Traffic
		} else {
			traffic[i] = s.Strategies[s.Baseline()].Settings.Traffic()
		}
	}
	later := scenario.Alignment{TestLengths: map[string]float64{}}
	startup := map[string][]string{}
	if !slices.Contains(scenarios[:], nil) {
		later.Renames = renamesUnderFaults(scenarios[0], scenarios[1])
	}
	for _, p := range pairsOf(traffic[0], traffic[1]) {
		later.Renames = append(later.Renames, p.renames()...)
		later.TestLengths[p.is.Workload] = p.length
		for _, d := range p.is.Startup { // Otherwise a new declaration would offset a regression.
			startup[p.was.Workload] = append(startup[p.was.Workload], d.Entry)
		}
	}
	for i, a := range []scenario.Alignment{{Renames: later.Renames, Startup: startup}, later} {
		if scenarios[i] != nil && err == nil {
			a.Unpaired = unpaired[i]
			scenarios[i], err = scenarios[i].Apply(scenario.Variant{Alignment: &a})
		}
	}
	if !slices.Contains(scenarios[:], nil) {
		scenarios[0].Inputs = inputsLike(scenarios[0], scenarios[1])
	}
	return scenarios, err
}

// Judge returns the changes between the results of two scenarios that [Align] has returned. It simulates what else a
// fair comparison needs, including more seeds if chance could decide it. If either scenario is nil, it simulates
// nothing, and each result stands for its own question. Errors are those of [lab.Lab.Run].
//
// If both results have the same seeds, runs are compared in pairs, so that a few seeds are enough to show a
// difference. If either chose its number of seeds automatically, the intervals account for that.
func Judge(ctx context.Context, l *lab.Lab, scenarios [2]*scenario.Scenario, results [2]*result.Result, o Options,
) (*result.Changes, error) {
	r := ownRuns(scenarios, results)
	if !r.areScenarios {
		return r.decide(o, false), nil
	}
	r, err := runEnoughSeeds(ctx, l, scenarios, r, o)
	if err != nil {
		return nil, err
	}
	c := r.compare(o, false)
	// No line can accept a missed limit, so the tests would only delay the answer. The same holds for harmful traffic
	// until it is accepted, and a command such as KEYS overloads even their light runs.
	failsAnyway := c.MissesLimit() || slices.ContainsFunc(r.decide(o, false).Strategies, hasHarmfulTraffic)
	for i := range c.Strategies {
		s := &c.Strategies[i]
		if o.NoFailures || !needsFailureTest(s) {
			continue
		}
		if failsAnyway {
			c.FailuresSkipped = true
			break
		}
		changes, err := l.CompareRecoveries(ctx, [2]lab.Version{
			{Scenario: scenarios[0], Variant: r.retests[s.Name].question.Variant},
			{Scenario: scenarios[1], Variant: scenario.Variant{Base: s.Name}},
		}, c.Tolerance)
		if err != nil {
			return nil, fmt.Errorf("testing failures, which --no-failures skips: %w", err)
		}
		for _, change := range changes {
			s.Doubts = s.Doubts.Plus(change.Doubts)
		}
		s.Recoveries = slices.DeleteFunc(slices.Clone(changes), func(r result.RecoveryChange) bool {
			return r.Loss == result.HostLoss && !isNews(r, changes)
		})
		s.Warnings = append(s.Warnings, unknownRecovery(s)...)
	}
	decide(c)
	return c, nil
}

// needsFailureTest reports whether the settings of the system have changed, apart from its traffic.
func needsFailureTest(s *result.StrategyChanges) bool {
	return len(s.Causes) > 0 && !s.OnlyTraffic && !s.After.NoOperations()
}

// hasHarmfulTraffic reports whether s has a failing traffic change, such as a new SCAN, whose harm is simulated.
func hasHarmfulTraffic(s result.StrategyChanges) bool {
	return slices.ContainsFunc(s.Traffic, failsInRun)
}

// isNews reports whether r shows a regression that none of the other changes shows as well. A silent host is the loss
// of a primary too, and a small loss of a zone, so most of what slows its recovery would otherwise be reported twice.
func isNews(r result.RecoveryChange, all []result.RecoveryChange) bool {
	showsItToo := func(other result.RecoveryChange) bool {
		isAsCertain := other.Fails || !r.Fails && other.Warns()
		return other.Loss != r.Loss && isAsCertain && (other.WorseSeeds > 0 || r.WorseSeeds == 0)
	}
	return (r.Fails || r.Warns()) && !slices.ContainsFunc(all, showsItToo)
}

func fails(c result.TrafficChange) bool { return c.Level == result.ChangeFails }

// failsInRun reports whether c is a failure that may explain a simulated regression.
func failsInRun(c result.TrafficChange) bool { return fails(c) && c.IsSimulated() }

// symptoms lists the metrics besides resources that are shown as evidence of a harmful change in traffic.
var symptoms = []metric.ID{metric.ErrorsRate, metric.P99}

// judgeTraffic adds the changes in the recordings and in the data to s, whose metrics and thresholds
// have been compared. The earlier version has ownData on its own question.
func judgeTraffic(s *result.StrategyChanges, ownData *result.Data) {
	pairs := pairsOf(s.Before.Traffic, s.After.Traffic)
	for _, p := range pairs {
		s.Traffic = append(s.Traffic, p.changes()...)
	}
	s.Traffic = append(s.Traffic, dataChanges(ownData, &s.Before.Data, &s.After.Data, pairs, s.Traffic)...)
	batches := slices.ContainsFunc(s.Traffic, func(t result.TrafficChange) bool {
		return t.Kind == result.RoundTrips && t.After < t.Before
	})
	isOtherSetting := func(setting result.SettingChange) bool {
		if batches && strings.HasSuffix(setting.Path, ".split") { // An MGET that replaces a loop needs it.
			return false
		}
		return !slices.ContainsFunc(pairs, func(p *pair) bool { return p.describesTest(setting.Path) })
	}
	s.OnlyTraffic = pairs != nil && !slices.ContainsFunc(s.Causes, isOtherSetting)
	if s.OnlyTraffic {
		attributeEffects(s, pairs)
	}
	for _, p := range pairs {
		p.offerStartup(s.Traffic)
	}
}

// attributeEffects replaces the simulated regressions of s with the changes in traffic that cause them.
func attributeEffects(s *result.StrategyChanges, pairs []*pair) {
	s.NewFindings = slices.DeleteFunc(s.NewFindings, func(d result.Diagnostic) bool {
		return d.Severity < result.Warning
	})
	regresses := func(m result.MetricChange) bool { return m.IsResource && !m.WithinTolerance }
	isHarmed := slices.ContainsFunc(s.Metrics, regresses) || slices.ContainsFunc(s.NewFindings, s.IsHarmful)
	hasCause := slices.ContainsFunc(s.Traffic, failsInRun)
	if isHarmed || len(s.MissesWith(result.StatusFailed)) > 0 {
		for _, p := range pairs {
			causes := p.blame(s.Traffic)
			s.Traffic = append(s.Traffic, causes...)
			hasCause = hasCause || causes != nil
		}
	}
	isWorse := hasCause || slices.ContainsFunc(s.Traffic, fails)
	// Metrics per operation cannot judge other operations, so only those of resources remain, and the symptoms of a
	// cause.
	s.Metrics = slices.DeleteFunc(s.Metrics, func(m result.MetricChange) bool {
		if isWorse && m.Verdict == result.IsBetter { // For example, each command of an N+1 loop is fast.
			return true
		}
		return !m.IsResource && !(hasCause && slices.Contains(symptoms, m.Metric))
	})
	if hasCause {
		// The cause stands for its effects, so that one line accepts them all.
		s.NewFindings = nil
		for i := range s.Metrics {
			s.Metrics[i].Excused = true
		}
	}
}

// describesTest reports whether the setting at path has to follow the test of p when that changes.
func (p *pair) describesTest(path string) bool {
	return slices.ContainsFunc([]patch.Path{"requests", "file", "startup", "patterns"}, func(key patch.Path) bool {
		return patch.Workload(p.is.Workload).Join(key).Contains(patch.Path(path))
	})
}
