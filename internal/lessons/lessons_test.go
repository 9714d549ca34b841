package lessons

import (
	"context"
	"testing"

	"hotslot/internal/experiment"
	"hotslot/internal/scenario"
	"hotslot/result"
)

// What the answers say holds: the thresholds of each scenario pass.
func TestLessons(t *testing.T) {
	for _, l := range All() {
		t.Run(l.File, func(t *testing.T) {
			s, err := scenario.Parse(l.File, []byte(l.Text), scenario.Options{})
			if err != nil {
				t.Fatal(err)
			}
			r, err := experiment.Run(context.Background(), s, experiment.Options{})
			if err != nil {
				t.Fatal(err)
			}
			if len(r.Thresholds) == 0 || l.Answer >= len(l.Choices) {
				t.Error("nothing holds the answer")
			}
			for _, threshold := range r.Thresholds {
				if threshold.Verdict != result.Pass {
					t.Errorf("%s: %s is %v", threshold.Strategy, threshold.Expr, threshold.Value)
				}
			}
		})
	}
}
