package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"hotslot/reports/doc"
	"hotslot/reports/text"
	"hotslot/result"
)

// thresholds summarizes the threshold verdicts and lists those that did not pass. If all
// is set, it lists the passing ones too.
func thresholds(r *result.Result, all bool) doc.Block {
	if len(r.Thresholds) == 0 {
		return doc.Block{}
	}
	s := doc.Block{Lines: []doc.Line{line("THRESHOLDS", thresholdTally(r))}}
	s.Table.KeepColumns = 4
	s.Table.Headers = []string{"", "STRATEGY", "THRESHOLD", "VALUE", "95% CI", "REASON"}
	strategiesByRow := map[string][]string{} // strategies with identical results share a row
	var rows [][]string
	for _, t := range failuresFirst(r.Thresholds) {
		if all || t.Verdict != result.Pass {
			row := []string{
				verdictMark(t.Verdict), "", t.Expr, formatValue(t), text.UnitOf(t.Unit).Interval(t.Mean()),
				failureReason(r, t),
			}
			key := strings.Join(row, "\n")
			if strategiesByRow[key] == nil {
				rows = append(rows, row)
			}
			strategiesByRow[key] = append(strategiesByRow[key], t.Strategy)
		}
	}
	for _, row := range rows {
		row[1] = strategyList(r, strategiesByRow[strings.Join(row, "\n")])
		s.Table.Add(row...)
	}
	return s
}

// autoSeeds explains the number of seeds if it was chosen automatically and the run was
// not interrupted.
func autoSeeds(r *result.Result) doc.Block {
	if r.Auto == nil || r.Partial {
		return doc.Block{}
	}
	n := text.Plural(len(r.Seeds), "seed")
	msg := "All results are conclusive with " + n
	switch {
	case len(r.Auto.Undecided) > 0:
		msg = "Still inconclusive after " + n + ": " + firstAndCount(r.Auto.Undecided)
	case len(r.Auto.LastUndecided) > 0:
		msg += ". Last to converge: " + firstAndCount(r.Auto.LastUndecided)
	}
	return doc.Block{Lines: []doc.Line{line("SEEDS", msg+".")}}
}

// thresholdTally summarizes the verdicts, as in "1 of 6 failed, 2 inconclusive".
func thresholdTally(r *result.Result) string {
	n := countVerdicts(r)
	switch all := len(r.Thresholds); {
	case n[result.Pass] == all:
		return fmt.Sprintf("all %d passed", all)
	case n[result.Inconclusive] == 0:
		return fmt.Sprintf("%d of %d failed", n[result.Fail], all)
	default:
		return fmt.Sprintf("%d of %d failed, %d inconclusive", n[result.Fail], all, n[result.Inconclusive])
	}
}

// strategyList joins names, or returns "all" if they cover every strategy.
func strategyList(r *result.Result, names []string) string {
	if len(names) == len(r.Strategies) && len(names) > 1 {
		return "all"
	}
	return text.List(names)
}

func verdictMark(v result.Verdict) string {
	return map[result.Verdict]string{result.Pass: "✓", result.Fail: "✗", result.Inconclusive: "?"}[v]
}

// countVerdicts returns the number of thresholds with each verdict.
func countVerdicts(r *result.Result) map[result.Verdict]int {
	n := make(map[result.Verdict]int)
	for _, t := range r.Thresholds {
		n[t.Verdict]++
	}
	return n
}

var verdictOrder = []result.Verdict{result.Fail, result.Inconclusive, result.Pass}

// failuresFirst returns a copy of thresholds sorted by verdict: failed, inconclusive,
// then passed.
func failuresFirst(thresholds []result.Threshold) []result.Threshold {
	thresholds = slices.Clone(thresholds)
	slices.SortStableFunc(thresholds, func(a, b result.Threshold) int {
		return cmp.Compare(slices.Index(verdictOrder, a.Verdict), slices.Index(verdictOrder, b.Verdict))
	})
	return thresholds
}

// formatValue formats the measured value of a threshold.
func formatValue(t result.Threshold) string {
	switch {
	case t.Never:
		return "never"
	case t.Unit == "":
		return text.Exact(t.Mean())
	}
	return text.MetricUnit(t.Quantity.Metric, t.Unit).Mean(t.Mean())
}

// failureReason explains why a threshold did not pass. It gives the first diagnostic that
// explains the miss, or "" if there is none.
func failureReason(r *result.Result, t result.Threshold) string {
	if t.Verdict != result.Fail || t.Reason != "" {
		return t.Reason
	}
	if s := r.Strategy(t.Strategy); s != nil {
		for j, d := range s.Diagnostics {
			needsMore := t.Quantity.Metric == "throughput" && t.Quantity.IsOverall() && t.Op.IsGreater()
			if slices.Contains(d.SLOs, t.Expr) || needsMore && j == 0 && d.Severity >= result.Minor {
				return sentence(describeDiagnostic(s, &d))
			}
		}
	}
	return ""
}
