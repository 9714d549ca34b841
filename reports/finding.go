package reports

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"hotslot/internal/metric"
	"hotslot/internal/text"
	"hotslot/result"
)

// Finding returns the title for a chart of g. It says what the winner does to the metric, if the baseline needs that,
// or else how many strategies stay within the limit on it, or else which values it takes. It praises no other
// strategy, because one that fails fast often has the best value.
func Finding(r *result.Result, g Goal) string {
	base := &r.Strategies[r.Baseline]
	switch {
	case finished(r) == nil:
		return g.Title()
	case g.Quantity.IsLatency() && g.IsZero():
		return "Too few operations succeed to measure " + g.Name
	case FailsFast(r, g):
		errors := spanOf(finished(r), text.Percent, func(s *result.Strategy) float64 { return ErrorRate(s, g) })
		all := sortedReadings(r, g)
		return fmt.Sprintf("%s of operations fail, but the rest stay fast: %s is at most %s",
			errors, g.Name, all[len(all)-1].Text)
	case limitVerdict(base, g) == result.Pass:
		return cmp.Or(describeSaving(r, g), describeCompliance(r, g), describeRange(r, g))
	}
	return cmp.Or(describeWin(r, g), describeCompliance(r, g), describeService(r, g), describeNoRecovery(r, g),
		describeRange(r, g))
}

// describeNoRecovery returns "" unless g is the recovery time and no strategy recovers. Its values then only reflect
// the length of the run.
func describeNoRecovery(r *result.Result, g Goal) string {
	all := finished(r)
	recovers := func(s *result.Strategy) bool { return !g.Readings[s.Name].AtLeast }
	if g.Quantity.Metric != metric.RecoveryTime || slices.ContainsFunc(all, recovers) {
		return ""
	}
	if len(all) == 1 {
		return "Service does not fully recover within the run"
	}
	return "No strategy fully recovers within the run"
}

// finished returns the strategies that have finished at least one seed, in the order of the report.
func finished(r *result.Result) []*result.Strategy {
	return slices.DeleteFunc(r.Ordered(), func(s *result.Strategy) bool { return s.Seeds == 0 })
}

// ErrorRate returns the error rate of the operations that g is about.
func ErrorRate(s *result.Strategy, g Goal) float64 {
	if w := s.Workload(g.Quantity.Selector["workload"]); w != nil {
		return w.Errors.Rate
	}
	return s.Errors.Rate
}

// seriesOf returns the series of the operations that g is about.
func seriesOf(s *result.Strategy, g Goal) *result.Series {
	if w := s.Workload(g.Quantity.Selector["workload"]); w != nil && w.Series != nil {
		return w.Series
	}
	return &s.Series
}

// FailsFast reports whether g is a P99 that says nothing about a fault, because operations fail instead of slowing
// down: every strategy meets its limits on latency, and its P99 stays near the level before the fault.
func FailsFast(r *result.Result, g Goal) bool {
	const noise, spike = 2, 10 // for the whole run, and for one bucket, whose P99 may be that of a few operations
	base := &r.Strategies[r.Baseline]
	if g.Quantity.Metric != metric.P99 || g.IsZero() || base.Accounting.Fault == nil || ErrorRate(base, g) == 0 {
		return false
	}
	return !slices.ContainsFunc(finished(r), func(s *result.Strategy) bool {
		series, usual := seriesOf(s, g), 0.0
		for i, p99 := range series.P99 {
			if i == 0 || float64(i+1)*series.Bucket < base.Accounting.Fault.Trigger.AtS {
				usual += (p99 - usual) / float64(i+1)
			} else if p99 > spike*usual {
				return true
			}
		}
		isMissed := func(t result.Threshold) bool {
			return t.Quantity.IsLatency() && !t.Never && t.Verdict != result.Pass
		}
		return g.Readings[s.Name].Value.Mean > noise*usual || slices.ContainsFunc(s.SLO.Thresholds, isMissed)
	})
}

// IsUniform reports whether one row of a chart can stand for several strategies: they have the same value of g and no
// limit on it, and all of them serve their load.
func IsUniform(r *result.Result, g Goal) bool {
	all := finished(r)
	return len(all) > 1 && !slices.ContainsFunc(all, func(s *result.Strategy) bool {
		v, ok := g.Readings[s.Name]
		return !ok || v.Limit > 0 || v.AtLeast || !ServesLoad(s, g) ||
			!WithinFraction(v.Value.Mean, g.Readings[all[0].Name].Value.Mean, tieFraction)
	})
}

// ServesLoad reports whether s serves all the operations that g is about, at the time that they are offered.
func ServesLoad(s *result.Strategy, g Goal) bool {
	refuses := slices.ContainsFunc(s.Throttles(), func(t result.TradeOff) bool {
		return cmp.Or(g.Quantity.Selector["workload"], t.Subject) == t.Subject
	})
	return !s.Idle && !s.Overloaded && !refuses && ErrorRate(s, g) == 0 && !fallsBehind(seriesOf(s, g))
}

// fallsBehind reports whether the throughput is visibly below the offered load in some part of a chart.
func fallsBehind(series *result.Series) bool {
	const parts, minShare, minOperations = 50, 0.2, 20
	n := min(len(series.Offered), len(series.Throughput))
	step := max(1, n/parts)
	for start := max(0, series.FirstMeasured); start+step <= n; start += step {
		var offered, missing float64
		for i := start; i < start+step; i++ {
			offered += series.Offered[i]
			missing += series.Offered[i] - series.Throughput[i]
		}
		if missing > minShare*offered && missing*series.Bucket > minOperations {
			return true
		}
	}
	return false
}

// describeService says whether the strategies serve their load. It returns "" unless g is the throughput of an open
// loop, and there is a simple answer.
func describeService(r *result.Result, g Goal) string {
	all := finished(r)
	if g.Quantity.Metric != metric.Throughput || anyStrategy(r, (*result.Strategy).IsClosedLoop) {
		return ""
	}
	var overloaded, behind []string
	for _, s := range all {
		if s.Overloaded {
			overloaded = append(overloaded, s.Name)
		}
		if fallsBehind(seriesOf(s, g)) {
			behind = append(behind, s.Name)
		}
	}
	rates := spanOf(all, g.Unit.Short, func(s *result.Strategy) float64 { return g.Readings[s.Name].Value.Mean })
	scope := strings.TrimPrefix(g.Name, metric.Throughput.Info().Label) // such as " at the peak"
	served := " serves the full " + g.Readings[all[0].Name].Text + scope
	switch {
	case len(overloaded) == len(all):
		return Subject(overloaded, len(all), "is", "are") + " overloaded, at " + rates + scope
	case overloaded != nil:
		return fmt.Sprintf("The load is too high for %d of %d strategies", len(overloaded), len(all))
	case behind != nil:
		return Subject(behind, len(all), "falls", "fall") + " behind the offered load"
	case len(all) == 1 && ServesLoad(all[0], g):
		return "The cluster" + served
	case !IsUniform(r, g):
		return ""
	}
	if job, times := VariedJob(r); job != "" {
		return job + " takes " + times + ", while " + g.Name + " stays at " + g.Readings[all[0].Name].Text
	}
	return "Every strategy" + served + countPasses(all)
}

// countPasses returns a clause that says how many of all meet the SLO, or "" if they all do.
func countPasses(all []*result.Strategy) string {
	met := slices.DeleteFunc(slices.Clone(all), func(s *result.Strategy) bool { return ShownVerdict(s) != result.Pass })
	if len(met) == len(all) {
		return ""
	}
	return fmt.Sprintf(", but the SLO is met by %d of %d", len(met), len(all))
}

// VariedJob returns the first job whose duration depends on the strategy, and the range of those durations in words.
// Both are "" if there is none.
func VariedJob(r *result.Result) (name, times string) {
	for _, w := range jobsOf(&r.Strategies[r.Baseline]) {
		var all []*result.Job
		for _, s := range finished(r) {
			if own := s.Workload(w.Name); own != nil && own.Job != nil && !own.Errors.MostlyFails() {
				all = append(all, own.Job)
			}
		}
		slices.SortStableFunc(all, func(a, b *result.Job) int { return cmp.Compare(a.Duration, b.Duration) })
		if len(all) == 0 || WithinFraction(all[0].Duration, all[len(all)-1].Duration, minNotableShare) {
			continue
		}
		format := func(j *result.Job) string {
			if j.Unfinished > 0 {
				return "over " + text.Micros.Short(j.Duration)
			}
			return text.About(j.IsProjected, text.Micros.Short(j.Duration))
		}
		return w.Name, format(all[0]) + " to " + format(all[len(all)-1])
	}
	return "", ""
}

// spanOf formats the lowest and the highest value of some strategies, or one of them if they look the same.
func spanOf(all []*result.Strategy, format func(float64) string, value func(*result.Strategy) float64) string {
	low, high := math.Inf(1), math.Inf(-1)
	for _, s := range all {
		low, high = min(low, value(s)), max(high, value(s))
	}
	return strings.Join(slices.Compact([]string{format(low), format(high)}), " to ")
}

const ofSuccesses = " (successful operations only)"

// describeWin says what the winner does to g. It returns "" if there is no winner, or it makes no difference.
func describeWin(r *result.Result, g Goal) string {
	base, winner := &r.Strategies[r.Baseline], Winner(r)
	if winner == nil {
		return ""
	}
	now, hasNow := g.Readings[winner.Name]
	was, hasWas := g.Readings[base.Name]
	if !hasNow || !hasWas || !text.Finite(now.Value.Mean+was.Value.Mean) || now.AtLeast ||
		Tie(now.Value, was.Value) {
		return ""
	}
	if g.Quantity.IsLatency() && base.Errors.Rate >= BeyondP99 && now.Value.Mean > was.Value.Mean {
		return "" // The baseline only looks faster because its slowest operations fail.
	}
	var price string
	if throttles := winner.Throttles(); throttles != nil {
		price = ", with " + ListTradeOffs(throttles)
	}
	if was.Rising {
		return fmt.Sprintf("%s ends the overload, and %s is %s", winner.Name, g.Name, now.Text) + price
	}
	if was.Limit == 0 && WithinFraction(now.Value.Mean, was.Value.Mean, 0.1) { // too little to be the message
		return ""
	}
	verb := "lowers"
	if now.Value.Mean > was.Value.Mean {
		verb = "raises"
	}
	return fmt.Sprintf("%s %s %s from %s to %s", winner.Name, verb, g.Name, quantityText(g, was), now.Text) + price
}

// describeCompliance says how many strategies stay within the limit on g. It returns "" unless all have the same limit.
func describeCompliance(r *result.Result, g Goal) string {
	first := finished(r)[0]
	limit, t := g.Readings[first.Name].Limit, LimitOn(first, g)
	if t == nil || !t.Op.IsLess() && !t.Op.IsGreater() {
		return ""
	}
	bound, suffix := "under "+g.Unit.Short(limit), ""
	if t.Op.IsGreater() {
		bound = "above " + g.Unit.Short(limit)
	}
	count := map[result.Verdict]int{}
	for _, s := range finished(r) {
		if g.Readings[s.Name].Limit != limit {
			return ""
		}
		verdict := limitVerdict(s, g)
		if verdict == result.Pass &&
			(s.IsRefuted() || s.Overloaded || s.SLO.Gaps(result.TimeRoot, result.ChanceRoot) != nil) {
			verdict = result.Inconclusive
		}
		count[verdict]++
		if verdict == result.Pass && g.Quantity.IsLatency() && s.Errors.Rate >= BeyondP99 {
			suffix = ofSuccesses
		} else if verdict == result.Pass && oftenExceedsLimit(s, g) {
			suffix = cmp.Or(suffix, " overall (not at all times)")
		}
	}
	passed, total := count[result.Pass], len(finished(r))
	var who string
	switch {
	case total == 1:
		verb := "may miss"
		if passed == 1 {
			verb = "meets"
		} else if count[result.Fail] == 1 {
			verb = "misses"
		}
		return fmt.Sprintf("%s %s its limit of %s%s", g.Title(), verb, g.Unit.Short(limit), suffix)
	case passed == 0 && count[result.Inconclusive] > 0:
		who = "No strategy clearly keeps"
	case passed == 0:
		who = "No strategy keeps"
	case passed == 1:
		who = fmt.Sprintf("1 of %d strategies keeps", total)
	case passed < total:
		who = fmt.Sprintf("%d of %d strategies keep", passed, total)
	default:
		who = "Every strategy keeps"
		if !slices.ContainsFunc(finished(r), func(s *result.Strategy) bool { return s.SLO.Verdict != result.Fail }) {
			suffix += ", but none meets the SLO"
		}
	}
	return fmt.Sprintf("%s %s %s%s", who, g.Name, bound, suffix)
}

// oftenExceedsLimit reports whether g is the P99 of a whole run, and exceeds its limit for a notable share of the time.
func oftenExceedsLimit(s *result.Strategy, g Goal) bool {
	if g.Quantity.Metric != metric.P99 || g.Quantity.HasWindow() {
		return false
	}
	series, above := seriesOf(s, g), 0.0
	for i, p99 := range series.P99 {
		if i >= series.FirstMeasured && p99 > g.Readings[s.Name].Limit {
			above += series.Bucket
		}
	}
	return above > minNotableShare*series.MeasuredSeconds()
}

// sortedReadings returns the known values of g, lowest first.
func sortedReadings(r *result.Result, g Goal) (all []Reading) {
	for _, s := range finished(r) {
		if v, ok := g.Readings[s.Name]; ok && text.Finite(v.Value.Mean) {
			all = append(all, v)
		}
	}
	slices.SortStableFunc(all, func(a, b Reading) int { return cmp.Compare(a.Value.Mean, b.Value.Mean) })
	return all
}

// describeRange says which values g takes.
func describeRange(r *result.Result, g Goal) string {
	all := sortedReadings(r, g)
	if all == nil {
		return g.Title() + " could not be measured"
	}
	low, high := quantityText(g, all[0]), quantityText(g, all[len(all)-1])
	msg := g.Title() + " is " + low
	switch {
	case low != high:
		msg = fmt.Sprintf("%s ranges from %s to %s", g.Title(), low, high)
	case len(all) < len(finished(r)):
		msg += " where it can be measured"
	case len(all) > 1:
		msg += " with every strategy"
	}
	if g.Quantity.IsLatency() && latencyNote(r) != "" {
		msg += ofSuccesses
	}
	return msg
}

// quantityText formats v for a sentence that needs a number, where "not recovered" would not fit.
func quantityText(g Goal, v Reading) string {
	if v.AtLeast {
		return "over " + g.Unit.Short(v.Value.Mean)
	}
	return v.Text
}

// LimitOn returns the threshold of s that sets its limit on g, or nil if there is no limit.
func LimitOn(s *result.Strategy, g Goal) *result.Threshold {
	v, q := g.Readings[s.Name], g.Quantity
	q.Window = v.Window // The peak can be at another time in each strategy.
	i := slices.IndexFunc(s.SLO.Thresholds, func(t result.Threshold) bool {
		return v.Limit > 0 && float64(t.Limit) == v.Limit && t.Quantity.Equal(q)
	})
	if i < 0 {
		return nil
	}
	return &s.SLO.Thresholds[i]
}

// limitVerdict returns the verdict on the limit that s has on g, or "" if there is none.
func limitVerdict(s *result.Strategy, g Goal) result.Verdict {
	return cmp.Or(LimitOn(s, g), new(result.Threshold)).Verdict
}

// Subject returns the start of a sentence about some strategies, with the verb
// in agreement: "a serves", "a and b serve" or "3 of 7 strategies serve".
func Subject(names []string, total int, singular, plural string) string {
	switch {
	case len(names) == 1:
		return names[0] + " " + singular
	case len(names) == total && total == 2:
		return "Both strategies " + plural
	case len(names) == total:
		return fmt.Sprintf("All %d strategies %s", total, plural)
	case len(names) == 2:
		return text.List(names) + " " + plural
	}
	return fmt.Sprintf("%d of %d strategies %s", len(names), total, plural)
}

// WithinFraction reports whether a and b differ by at most the given fraction of the larger.
func WithinFraction(a, b, fraction float64) bool { return math.Abs(a-b) <= fraction*max(a, b) }

const tieFraction = 0.02

// Tie reports whether two means are within 2% of each other or have overlapping confidence intervals.
func Tie(a, b result.Mean) bool {
	return WithinFraction(a.Mean, b.Mean, tieFraction) ||
		HasInterval(a) && HasInterval(b) && a.Low <= b.High && b.Low <= a.High
}

// HasInterval reports whether m has a confidence interval.
func HasInterval(m result.Mean) bool { return m.N > 1 && text.Finite(m.Low) && text.Finite(m.High) }
