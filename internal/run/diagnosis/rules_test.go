package diagnosis

import (
	"testing"

	"hotslot/internal/run/collect"
)

func TestRulesNameMetrics(t *testing.T) {
	for _, r := range registry {
		for _, name := range r.Metrics {
			if _, ok := collect.FindMetric(name); !ok {
				t.Errorf("rule %s explains the unknown metric %q", r.Name, name)
			}
		}
	}
}
