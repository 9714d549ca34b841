package reports

import (
	"testing"

	"hotslot/result"
)

// If the run ends before the outage does, the measured time is only a lower bound.
func TestVerdictWithLowerBound(t *testing.T) {
	for isLowerBound, want := range map[bool]string{
		false: "misses outage < 5s (12.0 s)",
		true:  "misses outage < 5s (at least 12.0 s when the run ends)",
	} {
		slo := result.SLO{Verdict: result.Fail, Thresholds: []result.Threshold{{
			Condition: result.Condition{Expr: "outage < 5s", Op: result.Less, Low: 5e6},
			Unit:      "us", Value: 12e6, AtLeast: isLowerBound, Verdict: result.Fail,
		}}}
		if got := describeVerdict(&slo); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
