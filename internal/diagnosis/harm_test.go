package diagnosis

import (
	"slices"
	"strings"
	"testing"

	"hotslot/internal/measurement"
	"hotslot/result"
)

// TestEveryHarmIsInTheVerdict adds each finding to a healthy strategy. A new rule fails the test
// until it is either listed in harms or declared harmless here.
func TestEveryHarmIsInTheVerdict(t *testing.T) {
	harmless := strings.Fields(`hot-node cpu-imbalance hot-slot hot-key connection-storm missing-keys oversized-slot
		keys-in-few-slots big-key batch-fan-out client-sampler failover manual-failover rejected-command`)
	reportedElsewhere := strings.Fields("lost-writes unanswered long-cycle missed-event") // as counters or caveats
	for _, rule := range measurement.RuleNames() {
		s := strategy("baseline", 0.3)
		s.Findings = []result.Finding{{Rule: rule, Text: "evidence"}}
		d := diagnose(&s, nil)
		named := len(d.Causes) > 0 && d.Causes[0].Text == "evidence"
		if want := !slices.Contains(harmless, rule) && !slices.Contains(reportedElsewhere, rule); named != want {
			t.Errorf("%s: named in the verdict = %v, want %v", rule, named, want)
		}
		if want := slices.ContainsFunc(harms, func(h harm) bool { return h.rule == rule && !h.minor }); d.Severe() != want {
			t.Errorf("%s: problems are %v, want a problem = %v", rule, d.Problems, want)
		}
	}
}
