package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"hotslot/reports/text"
	"hotslot/result"
)

// thresholds says how many thresholds passed, and lists the others, or all.
func thresholds(r *result.Result, all bool) section {
	if len(r.Thresholds) == 0 {
		return section{}
	}
	s := section{lines: []line{{"THRESHOLDS", tally(r)}}}
	s.table.Keep = 4
	s.table.Heads = []string{"", "STRATEGY", "THRESHOLD", "VALUE", "95% CI", "REASON"}
	names := map[string][]string{} // by the other cells
	var rows [][]string
	for _, t := range byUrgency(r.Thresholds) {
		if all || t.Verdict != result.Pass {
			row := []string{mark(t.Verdict), "", t.Expr, value(t), text.UnitOf(t.Unit).Interval(t.Mean()), why(r, t)}
			key := strings.Join(row, "\n")
			if names[key] == nil {
				rows = append(rows, row)
			}
			names[key] = append(names[key], t.Strategy)
		}
	}
	for _, row := range rows {
		row[1] = strategyList(r, names[strings.Join(row, "\n")])
		s.table.Add(row...)
	}
	return s
}

// seeds says why there are so many seeds, if the results decided that, and nobody interrupted them.
func seeds(r *result.Result) section {
	if r.Auto == nil || r.Partial {
		return section{}
	}
	n, told := text.Plural(float64(len(r.Seeds)), "seed"), func(all []string) string {
		if more := len(all) - 2; more > 0 {
			all = append(slices.Clone(all[:2]), fmt.Sprintf("%d more", more))
		}
		return text.List(all)
	}
	said := "All results are conclusive with " + n
	switch {
	case len(r.Auto.Open) > 0:
		said = "Still inconclusive after " + n + ": " + told(r.Auto.Open)
	case len(r.Auto.Last) > 0:
		said += ". Last to converge: " + told(r.Auto.Last)
	}
	return section{lines: []line{{"SEEDS", said + "."}}}
}

// tally counts the thresholds that did not pass: "1 of 6 failed, 2 inconclusive".
func tally(r *result.Result) string {
	n := verdicts(r)
	switch all := len(r.Thresholds); {
	case n[result.Pass] == all:
		return fmt.Sprintf("all %d passed", all)
	case n[result.Inconclusive] == 0:
		return fmt.Sprintf("%d of %d failed", n[result.Fail], all)
	default:
		return fmt.Sprintf("%d of %d failed, %d inconclusive", n[result.Fail], all, n[result.Inconclusive])
	}
}

// strategyList names strategies, or says that they are all.
func strategyList(r *result.Result, names []string) string {
	if len(names) == len(r.Strategies) && len(names) > 1 {
		return "all"
	}
	return text.List(names)
}

// mark returns the mark of a verdict.
func mark(v result.Verdict) string {
	return map[result.Verdict]string{result.Pass: "✓", result.Fail: "✗", result.Inconclusive: "?"}[v]
}

// verdicts counts the thresholds of a result by verdict.
func verdicts(r *result.Result) map[result.Verdict]int {
	n := make(map[result.Verdict]int)
	for _, t := range r.Thresholds {
		n[t.Verdict]++
	}
	return n
}

// byUrgency returns the thresholds with those that failed first, then the inconclusive ones.
func byUrgency(thresholds []result.Threshold) []result.Threshold {
	order := []result.Verdict{result.Fail, result.Inconclusive, result.Pass}
	thresholds = slices.Clone(thresholds)
	slices.SortStableFunc(thresholds, func(a, b result.Threshold) int {
		return cmp.Compare(slices.Index(order, a.Verdict), slices.Index(order, b.Verdict))
	})
	return thresholds
}

// value tells what was measured for a threshold.
func value(t result.Threshold) string {
	switch {
	case t.Never:
		return "never"
	case t.Unit == "":
		return text.Exactly(t.Mean())
	}
	return metricUnit(t.Expr, t.Unit).Mean(t.Mean())
}

// why says why a threshold did not pass: what limits the strategy, if that makes the value too bad; else how far off
// the value is.
func why(r *result.Result, t result.Threshold) string {
	if t.Verdict != result.Fail || t.Why != "" {
		return t.Why
	}
	for _, bad := range []struct{ op, metrics string }{
		{"<",
			"p50 p90 p95 p99 p99.9 mean max errors.rate errors.count unanswered outage.longest recovery_time lost_writes"},
		{">", "throughput"},
	} {
		if strings.Contains(t.Expr, bad.op) && slices.Contains(strings.Fields(bad.metrics), metricOf(t)) {
			i := slices.IndexFunc(r.Strategies, func(s result.Strategy) bool { return s.Name == t.Strategy })
			if i >= 0 && len(r.Strategies[i].Diagnosis.Problems) > 0 && cause(&r.Strategies[i]) != "" {
				return cause(&r.Strategies[i])
			}
		}
	}
	off := float64(t.Value/t.Limit) - 1
	switch {
	case !text.Finite(off) || off == 0 || t.Value == 0:
		return ""
	case off < 0:
		return text.Percent(-off) + " below the limit"
	case off >= 9:
		return fmt.Sprintf("%.0fx the limit", off+1)
	}
	return text.Percent(off) + " above the limit"
}
