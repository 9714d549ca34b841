package integration

import (
	"testing"

	"hotslot/result"
)

// The cases were measured with dev/realbench/jedis. None may pass if a real client took over 40 s.
func TestMeasuredJedisTimings(t *testing.T) {
	const frozen = `duration = "45s"
slo = ["recovery_time < 40s"]
cluster.replicas = 1
workload.w = { kind = "counter", key = "b", rate = "50/s" }
event.e = { at = "2s", do = "freeze", node = "primary of key b" }
client = { library = "jedis@8.0", processes = 1, `
	for timing, passes := range map[string]bool{
		`deadline = "10s"`:                          true,
		`timeout = "500ms"`:                         true,
		`timeout = "1s", deadline = "5s"`:           true,
		`deadline = "3s", refresh_interval = "3s"`:  true,
		`deadline = "6s", max_attempts = 3`:         false,
		`max_attempts = 3`:                          false, // Jedis derives the deadline of 6 s.
		`deadline = "3s", refresh_interval = "10s"`: true,
		`timeout = "100ms", max_attempts = 2`:       true,
		`timeout = "5s"`:                            false,
		`retries = 2`:                               false,
		`deadline = "5s"`:                           false,
		`deadline = "3s"`:                           false,
		`timeout = "1s", deadline = "2s"`:           false,
	} {
		t.Run(timing, func(t *testing.T) {
			t.Parallel()
			s := &run(t, parse(t, frozen+timing+" }"), Options{}).Strategies[0]
			if (s.SLO.Verdict == result.Pass) != passes {
				t.Errorf("got %s, with the doubts %+v", s.SLO.Verdict, s.SLO.Doubts)
			}
		})
	}
}
