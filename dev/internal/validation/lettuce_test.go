package validation

import (
	"fmt"
	"slices"
	"testing"

	"hotslot/internal/testutil/published"
)

// checkPublishedLettuce checks that docs/design/trust.md shows the recorded predictions, the measurements and
// the current simulated values.
func checkPublishedLettuce(t *testing.T, r *Report) {
	t.Helper()
	read := func(file string) map[lettuceCase]impact {
		_, medians, err := lettuceMedians(Shipped(), file)
		if err != nil {
			t.Fatal(err)
		}
		return medians
	}
	measured, predicted := read("lettuce.csv"), read("lettuce_predicted.csv")
	score := func(predictions map[lettuceCase]impact) string {
		right := 0
		for c, e := range predictions {
			if !slices.ContainsFunc(c.checks(measured[c], e), func(check Check) bool { return check.Rejected() }) {
				right++
			}
		}
		return fmt.Sprintf("%d of %d cases", right, len(predictions))
	}
	cell := func(c lettuceCase, metric int) string {
		i := slices.IndexFunc(r.Checks, func(check Check) bool {
			return check.Set == c.library+" "+c.setup && check.Quantity == c.event+": "+impactMetrics[metric].name
		})
		return fmt.Sprintf("%.0f, %.0f, %.0f", predicted[c][metric], measured[c][metric], r.Checks[i].Simulated)
	}
	table := ""
	for _, library := range []string{"lettuce@6.8", "lettuce@7.7"} {
		for _, row := range []struct{ setup, victim string }{
			{"defaults", ""}, {"refresh", ""}, {"timeout", ""}, {"replica", "replica-"},
		} {
			table += fmt.Sprintf("| %s | %s | %s | %s | %s |\n", library, row.setup,
				cell(lettuceCase{library, row.setup, row.victim + "killed"}, outage),
				cell(lettuceCase{library, row.setup, row.victim + "frozen"}, outage),
				cell(lettuceCase{library, row.setup, "resharded"}, moved))
		}
	}
	published.Check(t, "../../../docs/design/trust.md", table, score(predicted), score(read("lettuce_held_out.csv")))
}
