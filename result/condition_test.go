package result

import (
	"testing"

	"hotslot/internal/metric"
)

func TestQuantityLabel(t *testing.T) {
	q := Quantity{Metric: metric.ErrorsRate, Selector: map[string]string{"workload": "carts", "kind": "TIMEOUT"}}
	if got, want := q.Label(), "error rate (TIMEOUT) of carts"; got != want {
		t.Errorf("got the label %q, want %q", got, want)
	}
}
