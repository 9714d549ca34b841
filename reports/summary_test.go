package reports

import (
	"testing"

	"hotslot/internal/collect"
)

func TestCoveredMetricsExist(t *testing.T) {
	for _, name := range coveredMetrics {
		if _, ok := collect.FindMetric(name); !ok {
			t.Errorf("there is no metric %q", name)
		}
	}
}
