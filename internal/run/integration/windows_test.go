package integration

import (
	"fmt"
	"strings"
	"testing"

	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// A window's boundary falls exactly at its event, even in a long run with wide buckets,
// and whether or not the event's time is known in advance.
func TestWindowsEndAtEvents(t *testing.T) {
	tier.Slow(t)
	for name, when := range map[string]string{
		"fixed":                   `at = "111.109s"`,
		"random":                  `at = "random(110s, 112s)"`,
		"after another event":     "after = \"first\"\ndelay = \"61.234s\"",
		"after what nobody plans": "after = \"election-won\"\ndelay = \"60s\"",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			checkThresholds(t, fmt.Sprintf(`
seeds    = 2
duration = "600s"
cluster  = { replicas = 1 }
[workload.w]
kind  = "keys"
keys  = "user:%%d"
count = 1000
rate  = "200/s"
[event.first]
at   = "random(49s, 50s)"
do   = "kill"
node = "primary 1"
[event.second]
%s
do   = "kill"
node = "primary 0"
[assertions]
baseline = [
  "errors.count before second for 300ms == 0",
  "errors.count after second for 300ms > 0 in every seed",
  "offered_load before second for 300ms in [100/s, 300/s] in every seed",
  "throughput after second for 300ms in [50/s, 200/s] in every seed",
  "p50 before second for 300ms < 1ms",
]
`, when))
		})
	}
}

// Windowed thresholds move bucket boundaries and can cause a run to be repeated, but do
// not change the whole-run results.
func TestWindowsChangeNothing(t *testing.T) {
	tier.Slow(t)
	const scenario = `
duration = "12s"
cluster  = { replicas = 1, node_timeout = "2s" }
client   = { timeout = "0s" }
[workload.w]
kind  = "keys"
keys  = "user:%%d"
count = 1000
rate  = "1k/s"
[event.lose]
at   = "random(2s, 3s)"
do   = "crash-host"
node = "primary 0"
[event.promote]
when = "errors.rate > 1%% for 300ms"
do   = "failover"
node = "replica 1.0"
[assertions]
baseline = [%s]
`
	outcome := func(thresholds string) string {
		var encoded strings.Builder
		err := result.Encode(&encoded, run(t, parse(t, fmt.Sprintf(scenario, thresholds)), Options{}).Strategies[0])
		if err != nil {
			t.Fatal(err)
		}
		return encoded.String()
	}
	without := outcome("")
	with := outcome(`"p99 from 1234567us to lose > 0", "errors.count from fail to election-won > 0",
		"commands.count from 0s to 1234567us > 0", "node.utilization.max after fail for 1s > 0"`)
	if with != without {
		t.Errorf("%s\n\nwithout thresholds:\n%s", with, without)
	}
}
