package integration

import (
	"maps"
	"math"
	"slices"
	"testing"

	"hotslot/internal/quote"
	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
)

// clockwork has nothing random, and no costs but those of its commands, so its metrics can be derived by hand.
// Primary 0 gets 100 SETs of 500 µs per second, and primary 1 gets 400 GETs of 100 µs. A round trip takes 2 ms.
const clockwork = `
seeds = 1
warmup = "1s"
duration = "4s"
cluster = { primaries = 2, replicas = 0, gossip = false }
network.latency = "1ms"
workload.writes = { kind = "keys", keys = ["b"], mix = { set = 1 }, rate = "100/s", arrivals = "constant" }
workload.reads = { kind = "keys", keys = ["a"], mix = { get = 1 }, rate = "400/s", arrivals = "constant" }

[node.costs]
profile = "round-100k"
commands = { get = "100us", set = "500us" }
event_loop = "0s"
connection = "0s"
cron = "0s"
per_byte_ns = 0
`

func TestValuesDerivedByHand(t *testing.T) {
	for name, c := range map[string]struct {
		set  []string
		want map[string]float64 // times in µs
	}{
		"steady": {nil, map[string]float64{
			"throughput":                        500,
			"offered_load{workload: reads}":     400,
			"commands.count":                    4 * 500,
			"p50":                               2100,
			"p90":                               2500,
			"p99{workload: reads}":              2100,
			"mean":                              0.8*2100 + 0.2*2500,
			"latency.network":                   2000,
			"latency.execution":                 0.8*100 + 0.2*500,
			"node.utilization{node: primary 1}": 0.04,
			"node.utilization.max":              0.05,
			"node.utilization.mean":             0.045,
			"node.max_over_mean":                400.0 / 250,
			"slot.share.max":                    0.8,
			"slot.cpu_share.max":                5.0 / 9,
			"slots.used":                        2,
			"stored_keys":                       2,
			"errors.rate":                       0,
			"overloaded":                        0,
		}},
		"one slot": {[]string{`workload.writes.keys=["{a}b"]`}, map[string]float64{
			"node.utilization.max": 0.09,
			"node.max_over_mean":   2,
			"slot.share.max":       1,
			"key.share.max":        0.8,
			"nodes.used":           1,
		}},
		// One connection finishes a SET every 18 + 2 ms, half as many as arrive. The SET that arrives at
		// time t ends at 2t, and the window is from 1 s to 5 s.
		"overloaded": {
			[]string{"node.costs.commands.set=18ms", "client.processes=1", "client.connections=1"},
			map[string]float64{
				"throughput":            450,
				"offered_load":          500,
				"p50{workload: writes}": 3e6,
				"max":                   5e6,
				"node.utilization.max":  0.9,
				"overloaded":            1,
			},
		},
		// The writes fail for the second half of the window.
		"killed": {
			[]string{`event.crash={ at = "3s", do = "kill", node = "primary 0" }`, "cluster.gossip=true"},
			map[string]float64{
				"throughput":                    450,
				"errors.count":                  200,
				"errors.rate":                   0.1,
				"errors.rate{workload: writes}": 0.5,
				"outage.slots":                  8192,
				"primaries.down":                1,
			},
		},
		// Each of the 10 processes misses once, during the warm-up.
		"cached": {[]string{"client.cache.entries=5"}, map[string]float64{
			"throughput":     500,
			"cache.hit_rate": 1,
			"cache.keys":     10,
			"commands.count": 4 * 100,
		}},
	} {
		t.Run(name, func(t *testing.T) {
			quantities := slices.Sorted(maps.Keys(c.want))
			for i, got := range measure(t, c.set, quantities) {
				if want := c.want[quantities[i]]; !(math.Abs(got-want) <= 0.01*want) {
					t.Errorf("%s = %v, want %v within 1%%", quantities[i], got, want)
				}
			}
		})
	}
}

// measure runs clockwork with overrides, and returns the value of each quantity.
func measure(t *testing.T, set, quantities []string) (values []float64) {
	var conditions []string
	for _, q := range quantities {
		conditions = append(conditions, q+" >= baseline")
	}
	text := clockwork + "[strategy.baseline]\n[strategy.same]\n[assertions]\nsame = " + quote.TOML(conditions)
	s, err := scenario.Parse("clockwork.toml", []byte(text), scenario.Options{Set: set})
	if err != nil {
		t.Fatal(err)
	}
	r, err := experiment.Run(t.Context(), s, experiment.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if len(r.Assertions) != len(quantities) {
		t.Fatalf("got %d values, want %d", len(r.Assertions), len(quantities))
	}
	for _, a := range r.Assertions {
		values = append(values, float64(a.Value))
	}
	return values
}
