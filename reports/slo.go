package reports

import (
	"fmt"
	"slices"

	"hotslot/internal/metric"
	"hotslot/internal/text"
	"hotslot/result"
)

var verdictWords = map[result.Verdict]string{
	result.Pass: "meets the SLO", result.Fail: "misses the SLO", result.Inconclusive: "is inconclusive",
}

// describeVerdict returns a predicate, such as "misses p99 < 5ms (7 ms)", that names the thresholds that decide.
func describeVerdict(slo *result.SLO) string {
	switch slo.Verdict {
	case result.Pass:
		return "meets the SLO"
	case result.Fail:
		return "misses " + listDeciding(slo)
	}
	return "is inconclusive on " + listDeciding(slo)
}

// listDeciding lists the thresholds and events because of which the SLO is not met.
func listDeciding(slo *result.SLO) string {
	if len(slo.Invented) > 0 {
		return "an invented " + text.List(slo.Invented)
	}
	var all []string
	for _, t := range slo.With(slo.Verdict) {
		all = append(all, t.Expr+describeMeasured(t))
	}
	if slo.Verdict == result.Inconclusive {
		for _, u := range slo.Unfinished {
			all = append(all, describeUnfinished(u)+", for which the run ends too early")
		}
	}
	msg := text.List(all)
	if slo.NeededS > 0 {
		msg += fmt.Sprintf("; try --duration %.0fs", slo.NeededS)
	}
	if slo.Verdict == result.Inconclusive {
		msg += laterStarts(slo.Unfinished)
	}
	mayEvict := func(t result.Threshold) bool { return t.Caps(metric.EvictedNeeded) && t.AtLeast }
	if slo.Verdict == result.Inconclusive && slices.ContainsFunc(slo.With(slo.Verdict), mayEvict) {
		msg += "; add memory, give those keys no TTL under a volatile-* policy, " +
			"or raise the limit on evicted_keys.needed to their count"
	}
	return msg
}

// laterStarts returns the remedy for the jobs among unfinished that start too early, if any.
func laterStarts(unfinished []result.Ref) string {
	var settings []string
	for _, u := range unfinished {
		if u.Kind == result.RoundRef {
			settings = append(settings, "workload."+u.Name+".from")
		}
	}
	if settings == nil {
		return ""
	}
	return "; a later " + text.List(settings) + " would bring such a round into the run"
}

// describeUnfinished names an element of [result.SLO.Unfinished].
func describeUnfinished(u result.Ref) string {
	switch u.Kind {
	case result.CommandRef:
		return "a rare but slow " + u.Name
	case result.NodeRef:
		return "the resync of " + u.Name
	case result.RoundRef:
		return "a round of " + u.Name + " after the load has risen"
	case result.WritesRef:
		return "the rare writes to the cached keys of " + u.Name
	case result.CreditRef:
		return "a node that is using up its burst credit"
	case result.ExpiryRef:
		return "the expiry of the keys of " + u.Name
	}
	return fmt.Sprint(u.Kind, " ", u.Name)
}

// DescribeOmission returns a noun phrase for what a run leaves out.
func DescribeOmission(o result.Omission) string {
	switch o.Kind {
	case result.WritesInBuffers:
		return "the reads that miss a buffered write of " + o.Subject
	case result.WritesToOtherKeys:
		return "the writes of " + o.Subject + ", which states its keys in another way"
	case result.EventInWarmup:
		return "what " + o.Subject + " does in the warm-up"
	case result.UnrepeatedWork:
		return "repeating the failed operations of " + o.Subject
	case result.UnmovedData:
		return "moving cluster.extra_data"
	}
	return o.Subject
}

// describeMeasured returns the value of t in parentheses, with a leading space, or "" if it goes without saying.
func describeMeasured(t result.Threshold) string {
	unit := text.MetricUnit(t.Quantity.Metric, t.Unit)
	value := unit.Number(float64(t.Value))
	switch {
	case t.Never && t.Quantity.IsLatency():
		value = "most operations fail"
	case t.Never:
		value = "not within the run"
	case !text.Finite(float64(t.Value)):
		value = "no data"
	case t.AtLeast && t.Value == 0:
		value = "none in the run, but nothing rules out later ones"
	case t.AtLeast:
		value = "at least " + value + " when the run ends"
	case t.LacksKeys:
		value += ", but only for a sample of the keys"
	case t.Omits.Kind != "":
		value += ", but without " + DescribeOmission(t.Omits)
	case t.DependsOnStart:
		value += ", but the run has not settled"
	case t.Verdict == result.Inconclusive && t.N > 1:
		value += ", 95% CI " + unit.Short(float64(t.CI95[0])) + " to " + unit.Short(float64(t.CI95[1]))
	case t.FailedSeeds > 0 && t.FailedSeeds < t.N && t.Caps(metric.Overloaded),
		t.FailedSeeds > 0 && !t.IsExceededBy(float64(t.Value)):
		value = "in " + text.Plural(t.FailedSeeds, "seed")
	case t.Caps(metric.Overloaded):
		return ""
	}
	return " (" + value + ")"
}
