package result

import (
	"encoding/json"
	"testing"

	"hotslot/internal/metric"
)

func TestMetricKeyEncoding(t *testing.T) {
	unknown := func(name string) MetricKey {
		id, _ := metric.Lookup(name)
		return MetricKey{ID: id}
	}
	for text, want := range map[string]MetricKey{
		"p99":                             {ID: metric.P99},
		"longest-stall":                   {ID: metric.LongestStall},
		"queue.wait.p99{workload:emails}": {metric.QueueWaitP99, "emails"},
		"p99{workload:{a}:b}":             {metric.P99, "{a}:b"},
		"p99{node:primary 0}":             unknown("p99{node:primary 0}"),
		"p99{workload:}":                  unknown("p99{workload:}"),
	} {
		encoded := `{"seed":1,"values":{"` + text + `":2}}`
		var run SeedMetrics
		if err := json.Unmarshal([]byte(encoded), &run); err != nil || run.Values[want] != 2 {
			t.Errorf("%s is decoded as %#v, %v", text, run.Values, err)
		}
		if got, err := json.Marshal(run); err != nil || string(got) != encoded {
			t.Errorf("got %s, %v; want %s", got, err, encoded)
		}
	}
}
