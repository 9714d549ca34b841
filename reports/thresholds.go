package reports

import (
	"cmp"
	"slices"
	"strings"

	"hotslot/internal/text"
	"hotslot/reports/doc"
	"hotslot/result"
)

// failedAssertions lists the assertions that did not pass.
func failedAssertions(r *result.Result) doc.Block {
	passed := func(t result.Threshold) bool { return t.Verdict == result.Pass }
	return doc.Block{Table: thresholdTable(r, "ASSERTION", slices.DeleteFunc(slices.Clone(r.Assertions), passed))}
}

// passedAssertions returns the detail section that lists the other assertions.
func passedAssertions(r *result.Result) doc.Block {
	failed := func(t result.Threshold) bool { return t.Verdict != result.Pass }
	table := thresholdTable(r, "ASSERTION", slices.DeleteFunc(slices.Clone(r.Assertions), failed))
	return doc.Block{Name: "passed assertions", Table: table}
}

// objectives returns the detail section that lists the whole SLO, with the defaults.
func objectives(r *result.Result) doc.Block {
	var all []result.Threshold
	for _, s := range r.Ordered() {
		all = append(all, s.SLO.Thresholds...)
	}
	return doc.Block{Name: "objectives", Table: thresholdTable(r, "OBJECTIVE", all)}
}

// thresholdTable lists thresholds under the given header, failures first.
func thresholdTable(r *result.Result, header string, all []result.Threshold) text.Table {
	table := text.Table{KeepColumns: 4, Headers: []string{"", "STRATEGY", header, "VALUE", "95% CI", "REASON"}}
	strategiesByRow := map[string][]string{} // strategies with identical results share a row
	var rows [][]string
	for _, t := range failuresFirst(all) {
		row := []string{
			thresholdMark(r, &t), "", t.Expr, formatValue(t), text.UnitOf(t.Unit).Interval(t.Mean()), t.Reason,
		}
		key := strings.Join(row, "\n")
		if strategiesByRow[key] == nil {
			rows = append(rows, row)
		}
		strategiesByRow[key] = append(strategiesByRow[key], t.Strategy)
	}
	for _, row := range rows {
		row[1] = strategyList(r, strategiesByRow[strings.Join(row, "\n")])
		table.Add(row...)
	}
	return table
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
	case isLocal(&t):
		return localLatency
	case t.Unit == "%" && text.MeasuredShare(t.Mean()) != text.MeasuredShare(result.One(float64(t.Limit))):
		return text.About(t.IsProjected, text.MeasuredShare(t.Mean())) // Closer to the limit, every digit counts.
	case t.Unit == "":
		return text.About(t.IsProjected, text.Exact(t.Mean()))
	}
	return text.About(t.IsProjected, text.MetricUnit(t.Quantity.Metric, t.Unit).Mean(t.Mean()))
}
