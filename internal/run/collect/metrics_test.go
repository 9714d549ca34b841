package collect

import (
	"testing"

	"hotslot/internal/metric"
)

func TestEveryMetricHasEvaluation(t *testing.T) {
	for _, id := range metric.All() {
		switch e, isSeries := evaluations[id], id.Info().Span == metric.Series; {
		case e.value == nil:
			t.Errorf("%s has no evaluation. Add one to metrics.go", id)
		case isSeries != (e.windowValue != nil):
			t.Errorf("%s must have a windowValue if and only if its Span is Series", id)
		}
	}
}
