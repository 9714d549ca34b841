package lab

import (
	"math"
	"testing"

	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
)

// failover has 1.2M operations, and keeps its primaries about half busy.
const failover = `duration = "11s"
cluster = { primaries = 3, replicas = 1, node_timeout = "2s" }
client = { library = "go-redis", processes = 100 }
node.costs.speed = 0.4
workload.w = { kind = "keys", keys = "k:%d", count = 10_000, rate = "100k/s", mix = { get = 0.8, set = 0.2 } }
event.kill = { at = "3s", do = "kill", node = "primary 0" }
`

func TestScaledDownSettings(t *testing.T) {
	for more, want := range map[string]struct {
		rate      float64
		processes int
	}{
		"":                                     {5000, 5},
		"slo = ['p99 < 50ms']":                 {5000, 5},
		"slo = ['p99 < 5ms']":                  {2000, 100}, // Slower nodes would miss that limit.
		"network.node_bandwidth = '100Gbit/s'": {2000, 100},
	} {
		plain, err := NewTrial(parse(t, failover+more), scenario.Variant{})
		if err != nil {
			t.Fatal(err)
		}
		model, err := new(plain.ScaledDown(20e3)).load()
		if err != nil {
			t.Fatal(err)
		}
		s := &model.Strategies[0].Settings
		if rate := s.Workloads[0].Rate; math.Abs(rate-want.rate) > 1 || s.Client.Processes != want.processes {
			t.Errorf("with %q, got %v ops/s from %d processes, want %v", more, rate, s.Client.Processes, want)
		}
	}
}

// The model is within the errors that its documentation states, apart from the chance in an election.
func TestScaledDownAgreesWithAPlainRun(t *testing.T) {
	tier.Slow(t)
	plain, err := NewTrial(parse(t, failover), scenario.Variant{})
	if err != nil {
		t.Fatal(err)
	}
	all, err := New(Options{}).Outcomes(t.Context(), plain, plain.ScaledDown(20e3))
	if err != nil {
		t.Fatal(err)
	}
	real, model := all[0], all[1]
	for name, test := range map[string]struct{ got, want, tolerance float64 }{
		"outage":      {model.Control.LongestOutage() / 1e6, real.Control.LongestOutage() / 1e6, 0.7},
		"utilization": {model.Nodes[1].Utilization, real.Nodes[1].Utilization, 0.04},
		"error rate":  {model.Errors.Rate, real.Errors.Rate, 0.2 * real.Errors.Rate},
	} {
		if math.Abs(test.got-test.want) > test.tolerance || test.want == 0 {
			t.Errorf("%s: got %v, want %v ± %v", name, test.got, test.want, test.tolerance)
		}
	}
}
