package reports

import (
	"cmp"
	"slices"

	"hotslot/internal/text"
	"hotslot/reports/doc"
	"hotslot/result"
)

// failureBreakdown shows why each strategy's operations failed, with the most frequent cause first.
func failureBreakdown(r *result.Result) doc.Block {
	out := newDetail("failure causes", "FAILURES", "CAUSE", "SHARE", "NODE", "PERIOD", "RETRIED")
	byOperations := func(a, b result.FailureCount) int { return cmp.Compare(b.Operations, a.Operations) }
	for i := range r.Strategies {
		s := &r.Strategies[i]
		total := 0.0
		for _, f := range s.Accounting.Failures {
			total += f.Operations
		}
		name := s.Name
		for _, f := range slices.SortedStableFunc(slices.Values(s.Accounting.Failures), byOperations) {
			if f.Operations > 0 {
				out.Table.Add(name, f.Title, text.Percent(f.Operations/total), s.Label(f.Node), formatPeriod(f.Period),
					text.Percent(f.Retried/f.Operations))
				name = ""
			}
		}
	}
	return out
}
