package swarm

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"hotslot/internal/metric"
	"hotslot/internal/quote"
	"hotslot/internal/run/experiment"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/cluster"
)

// This file looks for passes that do not hold in a longer run or with other seeds. Of the run under test, it reads
// the verdict, the duration and whether there is a doubt. Of the reference runs, it reads only values and limits.

// hasDoubt reports whether a doubt marks the pass of s. One that only informs does not count.
func hasDoubt(s *result.Strategy) bool { return s.SLO.IsInDoubt() }

// The options of the run under test, and those of the runs that only measure.
var (
	underTest = experiment.Options{Jobs: 1}
	reference = experiment.Options{Jobs: 1, Settling: experiment.KeepDoubts}
)

const (
	periods    = 16 // length of the longer run, in durations of the run under test
	otherSeeds = 5
)

// The factors by which a value must exceed its limit for a clear miss.
const (
	clearTypical = 1.1 // the median of the other seeds
	clearOverall = 1.25
	clearExtreme = 2 // a maximum or the worst period, which grow with the length of a run by chance alone
)

// The rows and columns of [Tally.Passes].
const (
	withoutDoubt = "without a doubt"
	withDoubt    = "with a doubt"

	passes         = "PASSES"
	missesOverall  = "LONGER RUN"
	missesInPeriod = "ONLY A PERIOD"
	missesByChance = "OTHER SEEDS"
	missesAnywhere = "ANY"
)

// Passes returns a table of the passes that [Options.Doubts] has counted, and of where they clearly miss.
func (t Tally) Passes() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%d scenarios, of which %d were too large\n\n%15s", t["scenarios"], t[tooLarge], "")
	columns := []string{passes, missesOverall, missesInPeriod, missesByChance, missesAnywhere}
	for _, column := range columns {
		fmt.Fprintf(&b, "%15s", column)
	}
	for _, row := range []string{withoutDoubt, withDoubt} {
		fmt.Fprintf(&b, "\n%-15s%15d", row, t[row+passes])
		for _, column := range columns[1:] {
			n := t[row+column]
			fmt.Fprintf(&b, "%15s", fmt.Sprintf("%d (%.1f%%)", n, 100*float64(n)/float64(max(1, t[row+passes]))))
		}
	}
	return b.String() + "\n"
}

// Plausible returns the scenario file that [Options.Doubts] runs for a seed.
func Plausible(ctx context.Context, seed uint64) (string, error) {
	d, metrics := plausibleDraft(seed)
	d, err := d.withSLO(ctx, seed, metrics)
	return d.String(), err
}

// judgeDoubts checks the plausible scenario for a seed. A pass without a doubt that clearly misses is a failure.
func judgeDoubts(ctx context.Context, seed uint64, match *regexp.Regexp) (Tally, *Failure) {
	d, metrics := plausibleDraft(seed)
	if !match.MatchString(d.String()) {
		return nil, nil
	}
	t := Tally{"scenarios": 1}
	d, err := d.withSLO(ctx, seed, metrics)
	if err == nil {
		err = d.checkPass(ctx, t)
	}
	switch {
	case errors.Is(err, cluster.ErrTooLarge):
		t[tooLarge]++
	case err != nil:
		return t, &Failure{Seed: seed, Message: err.Error(), Scenario: d.String()}
	}
	return t, nil
}

// checkPass runs d and, if it passes, counts it in t. It returns an error if d has no doubt but clearly misses.
func (d draft) checkPass(ctx context.Context, t Tally) error {
	r, err := d.run(ctx, underTest)
	if err != nil || r.Strategies[0].SLO.Verdict != result.Pass {
		return err
	}
	misses, err := d.clearMisses(ctx, r.Seeds[0], r.Duration)
	if err != nil {
		return err
	}
	row := withoutDoubt
	if hasDoubt(&r.Strategies[0]) {
		row = withDoubt
	}
	t[row+passes]++
	var found []string
	for _, column := range []string{missesOverall, missesInPeriod, missesByChance} {
		if miss := misses[column]; miss != "" {
			t[row+column]++
			found = append(found, strings.ToLower(column)+": "+miss)
		}
	}
	t[row+missesAnywhere] += min(1, len(found))
	if found == nil || row == withDoubt {
		return nil
	}
	return fmt.Errorf("%s: %s", r.Scenario.Description, strings.Join(found, "; "))
}

// run runs d with the given changes.
func (d draft) run(ctx context.Context, o experiment.Options, changes ...setting) (*result.Result, error) {
	s, err := d.set(changes...).parse("")
	if err != nil {
		return nil, err
	}
	return experiment.Run(ctx, s, o)
}

// withAssertion returns a copy of d whose result includes the value of the given threshold.
func (d draft) withAssertion(expr string) draft {
	return d.set(setting{thresholdsTable, expr, quote.TOML(expr)})
}

// tightest holds the strictest limit that a generated SLO puts on each metric, with its unit as a factor and a suffix.
// The limit for the hit ratio is on the share of misses.
var tightest = map[metric.ID]struct {
	limit, unit float64
	suffix      string
}{
	metric.P99:                  {2, 1e3, "ms"},
	metric.P999:                 {10, 1e3, "ms"},
	metric.MaxLatency:           {50, 1e3, "ms"},
	metric.QueueWaitP99:         {1, 1e6, "s"},
	metric.StaleAgeMax:          {1, 1e6, "s"},
	metric.RecoveryTime:         {5, 1e6, "s"},
	metric.ErrorsRate:           {0.1, 0.01, "%"},
	metric.StaleRate:            {1, 0.01, "%"},
	metric.HitRate:              {5, 0.01, "%"},
	metric.MemoryUtilizationMax: {80, 0.01, "%"},
	metric.LostWrites:           {10, 1, ""},
	metric.EvictedKeys:          {100, 1, ""},
	metric.MigrationDuration:    {1, 1e6, "s"},
	metric.JobDuration:          {1, 1e6, "s"},
}

// withSLO returns d with limits on the given metrics, which leave a random margin over a pilot run. That run has
// a seed of its own, because a real SLO does not depend on the luck of the run that it judges.
func (d draft) withSLO(ctx context.Context, seed uint64, metrics []metric.ID) (draft, error) {
	pilot := d
	for _, id := range metrics {
		pilot = pilot.withAssertion(fmt.Sprintf("%s > 1%s", id, tightest[id].suffix))
	}
	r, err := pilot.run(ctx, reference, inTable("", "seed", seed+otherSeeds+1)...)
	if err != nil {
		return d, err
	}
	margins := &rng{Stream: sim.NewStream(seed, "margins")}
	var slo []string
	for _, t := range r.Assertions {
		if limit, ok := limitWithMargin(&t, pick(margins, 1.1, 1.5, 2, 3)); ok {
			slo = append(slo, fmt.Sprintf(`"%s %s"`, t.Quantity.Metric, limit))
		}
	}
	return d.set(setting{"", "slo", "[" + strings.Join(slo, ", ") + "]"}), nil
}

// limitWithMargin returns a condition, such as "< 5ms", that allows margin times the value of t. It returns false
// if there is no sensible one.
func limitWithMargin(t *result.Threshold, margin float64) (string, bool) {
	id, value, op := t.Quantity.Metric, float64(t.Value), "<"
	if id == metric.HitRate {
		value = 1 - value
	}
	m := tightest[id]
	limit := max(m.limit, math.Ceil(value/m.unit*margin))
	if math.IsNaN(limit) || math.IsInf(limit, 0) || m.suffix == "%" && limit > 90 {
		return "", false
	}
	if id == metric.HitRate {
		limit, op = 100-limit, ">"
	}
	return op + " " + strconv.FormatFloat(limit, 'f', -1, 64) + m.suffix, true
}

// clearMisses describes an objective that d clearly misses, if any, for each column of [Tally.Passes].
// The seed and the duration, in seconds, are those of the run that passed.
func (d draft) clearMisses(ctx context.Context, seed uint64, duration float64) (map[string]string, error) {
	long, err := d.runLonger(ctx, duration)
	if err != nil {
		return nil, err
	}
	misses := map[string]string{missesOverall: worstMiss(long.Strategies[0].SLO.Thresholds, overallFactor)}
	if misses[missesOverall] == "" {
		misses[missesInPeriod] = worstMiss(long.Assertions, func(metric.ID) float64 { return clearExtreme })
	}
	missedSeeds := map[string]int{}
	for i := range uint64(otherSeeds) {
		r, err := d.run(ctx, reference, inTable("", "seed", seed+1+i, "duration", fmt.Sprintf("%gs", duration))...)
		if err != nil {
			return nil, err
		}
		for _, t := range r.Strategies[0].SLO.Thresholds {
			if excess(&t) > clearTypical {
				missedSeeds[t.Expr]++
			}
			if missedSeeds[t.Expr] > otherSeeds/2 {
				misses[missesByChance] = cmp.Or(misses[missesByChance], t.Expr)
			}
		}
	}
	return misses, nil
}

// diluted lists the metrics in which the rest of a long run can hide a bad period.
var diluted = []metric.ID{
	metric.P99, metric.P999, metric.ErrorsRate, metric.HitRate, metric.StaleRate, metric.QueueWaitP99,
}

// runLonger runs d for several periods of the given number of seconds. The assertions of the result repeat the
// stated limits on [diluted] metrics for each period after the first.
func (d draft) runLonger(ctx context.Context, seconds float64) (*result.Result, error) {
	s, err := d.parse("")
	if err != nil {
		return nil, err
	}
	for _, objective := range s.Objectives {
		name, limit, _ := strings.Cut(objective, " ")
		if !slices.ContainsFunc(diluted, func(id metric.ID) bool { return fmt.Sprint(id) == name }) {
			continue
		}
		for i := 1.0; i < periods; i++ {
			from := s.Strategies[0].Settings.Warmup.Seconds() + float64(i*seconds)
			d = d.withAssertion(fmt.Sprintf("%s from %.3fs to %.3fs %s", name, from, from+seconds, limit))
		}
	}
	return d.run(ctx, reference, inTable("", "duration", fmt.Sprintf("%.3fs", periods*seconds))...)
}

// overallFactor returns the factor by which the whole of the longer run must exceed a limit on a metric.
func overallFactor(id metric.ID) float64 {
	switch id {
	case metric.MaxLatency, metric.StaleAgeMax:
		return clearExtreme
	case metric.LostWrites: // A count may grow in proportion.
		return periods * clearOverall
	case metric.MemoryUtilizationMax: // It has little noise, and ends at 100%.
		return clearTypical
	default:
		return clearOverall
	}
}

// worstMiss describes the threshold that is furthest beyond its limit, of those that exceed it by more than their
// factor. It returns "" if there is none.
func worstMiss(all []result.Threshold, factor func(metric.ID) float64) (miss string) {
	worst := 0.0
	for _, t := range all {
		if x := excess(&t); x > max(worst, factor(t.Quantity.Metric)) {
			worst = x
			miss = fmt.Sprintf("%s, by %.1fx", t.Expr, x)
		}
	}
	return miss
}

// excess returns the factor by which the value of t is worse than its limit. It is NaN, which exceeds nothing,
// if the value is unknown or both are zero.
func excess(t *result.Threshold) float64 {
	value, limit := float64(t.Value), float64(t.Limit)
	if t.Never && !t.AtLeast {
		value = math.Inf(1)
	}
	switch t.Quantity.Metric {
	case metric.HitRate:
		return (1 - value) / (1 - limit)
	case metric.MemoryTimeToFull:
		return limit / value
	default:
		return value / limit
	}
}
