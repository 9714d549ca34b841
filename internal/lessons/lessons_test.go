package lessons

import (
	"context"
	"testing"

	"hotslot/internal/experiment"
	"hotslot/internal/scenario"
	"hotslot/result"
)

// TestLessons verifies each lesson's answer by checking its scenario's thresholds.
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
				t.Error("the lesson has no thresholds, or its answer is out of range")
			}
			for _, threshold := range r.Thresholds {
				if threshold.Verdict != result.Pass {
					t.Errorf("%s: threshold %s failed with value %v", threshold.Strategy, threshold.Expr, threshold.Value)
				}
			}
		})
	}
}
