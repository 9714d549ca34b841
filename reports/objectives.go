package reports

import (
	"cmp"
	"slices"
	"strings"

	"hotslot/internal/metric"
	"hotslot/internal/text"
	"hotslot/reports/doc"
	"hotslot/result"
)

// AtPeak follows the name of a metric that is measured at the peak of the load.
const AtPeak = " at the peak"

// objectiveName names the quantity that t limits.
func objectiveName(t *result.Threshold) string {
	if t.AtPeak && t.Label != "" {
		return t.Label + AtPeak
	}
	return cmp.Or(t.Label, t.Quantity.String())
}

var comparisonWords = map[result.Op]string{
	result.Less: "under", result.AtMost: "at most", result.Greater: "over", result.AtLeast: "at least",
	result.Equal: "at",
}

// DescribeObjective states t in words, such as "P99 latency of carts under 2 ms".
func DescribeObjective(t result.Condition) string {
	unit := string(t.Quantity.Metric.Info().Unit)
	switch {
	case t.Caps(metric.Overloaded):
		return "keeping up with the load"
	case t.Label == "" || !text.Finite(float64(t.Low)) || t.EachSeed && t.SeedsLow < 1:
		return t.Expr
	case t.Low == 0 && t.Caps(metric.ErrorsRate):
		return "no errors" + t.Quantity.When()
	case t.Low == 0 && t.IsUpperBound() && unit == "":
		return "no " + t.Label
	}
	limit := text.MetricUnit(t.Quantity.Metric, unit).Short(float64(t.Low))
	return objectiveName(&result.Threshold{Condition: t}) + " " + comparisonWords[t.Op] + " " + limit
}

// shownObjectives returns the stated objectives of r, followed by the defaults that decide a verdict.
func shownObjectives(r *result.Result) (all []result.Threshold) {
	for _, s := range r.Ordered() {
		deciding := decidingObjectives(s)
		for _, t := range withoutCalmPeaks(r, s.SLO.Thresholds) {
			isSame := func(u result.Threshold) bool { return u.Expr == t.Expr }
			if (!t.IsDefault || slices.ContainsFunc(deciding, isSame)) && !slices.ContainsFunc(all, isSame) {
				all = append(all, t)
			}
		}
	}
	return all
}

// withoutCalmPeaks returns a copy of all without the objectives at a peak for which [isCalmPeak] holds.
func withoutCalmPeaks(r *result.Result, all []result.Threshold) []result.Threshold {
	return slices.DeleteFunc(slices.Clone(all), func(t result.Threshold) bool { return t.AtPeak && isCalmPeak(r, t) })
}

// isCalmPeak reports whether the trouble with the quantity of t is at another time than the peak: every strategy
// passes at the peak, and the worst value is that of a whole run.
func isCalmPeak(r *result.Result, t result.Threshold) bool {
	var worst *result.Threshold
	for _, s := range r.Ordered() {
		for _, u := range s.SLO.Thresholds {
			switch {
			case !statedQuantity(u).Equal(statedQuantity(t)):
			case u.AtPeak && u.Verdict != result.Pass:
				return false
			case worst == nil || u.Value == worst.Value && u.AtPeak:
				worst = &u
			case u.Value != worst.Value && (u.Value > worst.Value) == t.IsUpperBound():
				worst = &u
			}
		}
	}
	return worst != nil && !worst.AtPeak
}

// decidingObjectives returns the objectives that keep s from meeting the SLO. It leaves out the defaults that are
// mere symptoms of an overload, of a high error rate, or of an outage that does not end. Such an outage comes first,
// unless it is undecided and another objective is missed.
func decidingObjectives(s *result.Strategy) []result.Threshold {
	if s.SLO.IsMet() {
		return nil
	}
	all := s.SLO.With(s.SLO.Verdict)
	f := s.Accounting.Fault
	if t := s.SLO.Find(result.Quantity{Metric: metric.RecoveryTime}); t != nil && f != nil && !f.Recovered {
		all = slices.DeleteFunc(all, func(u result.Threshold) bool {
			return u.Expr == t.Expr || u.IsDefault && (u.Quantity.OutsideOutages || u.Caps(metric.Overloaded))
		})
		if t.Verdict != s.SLO.Verdict {
			return append(all, *t)
		}
		return slices.Insert(all, 0, *t)
	}
	missesErrors := slices.ContainsFunc(all, func(t result.Threshold) bool { return t.Caps(metric.ErrorsRate) })
	return slices.DeleteFunc(all, func(t result.Threshold) bool {
		return t.IsDefault && (isRising(s, t.Quantity) || missesErrors && t.Caps(metric.WorkloadsFailing))
	})
}

// sloLines states the SLO. It mentions a default only if some strategy does not meet it.
func sloLines(r *result.Result) []doc.Line {
	var stated, defaults, jobs []string
	hasSteps := false
	for _, t := range shownObjectives(r) {
		switch job := t.Quantity.Window.Job; {
		case t.IsDefault:
			defaults = append(defaults, DescribeObjective(t.Condition))
		case !t.AtPeak:
			stated = append(stated, DescribeObjective(t.Condition))
		case job == "":
			hasSteps = true
		case !slices.Contains(jobs, job):
			jobs = append(jobs, job)
		}
	}
	msg := describeSLO(stated, defaults)
	if rounds := "the first second of each round of " + text.List(jobs); jobs != nil && hasSteps {
		msg += ". The peak is the highest load or " + rounds + ", whichever is worse"
	} else if jobs != nil {
		msg += ". The peak is " + rounds
	}
	return []doc.Line{line("SLO", msg)}
}

// describeSLO joins the objectives that the user has stated, and the defaults that are worth mentioning.
func describeSLO(stated, defaults []string) string {
	msg := strings.Join(stated, ", ")
	switch {
	case stated == nil && defaults == nil:
		msg = `only the defaults; to state yours, add a line such as slo = ["p99 < 5ms"]`
	case stated == nil:
		msg = "none stated; by default, " + text.List(defaults)
	case defaults != nil:
		msg += ". Also required by default: " + text.List(defaults)
	}
	return msg
}

// isRising reports whether q is a latency that still grows when the runs of s end.
func isRising(s *result.Strategy, q result.Quantity) bool {
	latency := &s.Latency
	if w := s.Workload(q.Selector["workload"]); w != nil {
		latency = &w.Latency
	}
	isLeftOut := q.OutsideOutages && s.Accounting.Fault != nil && !s.Accounting.Fault.Recovered
	return q.IsLatency() && !q.HasWindow() && latency.Rising && !isLeftOut
}

// objectiveRises reports whether t limits a wait that would be longer in a longer run of s.
func objectiveRises(s *result.Strategy, t *result.Threshold) bool {
	q := t.Quantity
	risesAtPeak := t.AtPeak && q.IsLatency() && s.Latency.Rising
	queueGrows := q.Topic == metric.AboutQueues && t.Unit == "us" && !q.HasWindow() && s.Client.Queued > 0
	return isRising(s, q) || t.Verdict == result.Fail && (risesAtPeak || queueGrows)
}

// risingMark follows a latency that only reflects the length of the run.
const risingMark = " and rising"

// formatObjective formats the value that s has for t, one of its objectives.
func formatObjective(s *result.Strategy, t *result.Threshold) string {
	f := s.Accounting.Fault
	switch value := formatValue(*t); {
	case t.Caps(metric.RecoveryTime) && f != nil && !f.Recovered:
		return "not recovered"
	case t.Never && t.Quantity.IsLatency():
		return text.Unknown
	case objectiveRises(s, t):
		return value + risingMark
	case t.AtLeast && t.Value == 0:
		return value + " so far"
	case t.AtLeast && !t.Never:
		return "over " + value
	case t.Verdict == result.Fail && t.FailedSeeds > 0 && !t.IsExceededBy(float64(t.Value)):
		return value + " (misses in " + text.Plural(t.FailedSeeds, "seed") + ")"
	case t.Quantity.Equal(result.QuantityOf(metric.ErrorsRate)):
		return value + topErrorKind(s.Errors)
	case t.Quantity.Equal(result.QuantityOf(metric.Cost)):
		return cmp.Or(totalCost(s.Cost.Monthly), value)
	default:
		return value
	}
}
