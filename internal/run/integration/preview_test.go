package integration

import (
	"context"
	"math"
	"testing"

	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// A preview with 10% of the load and 10% of the CPU speed has about the same latency,
// error rate and outage as the full run.
func TestSlowMotion(t *testing.T) {
	tier.Slow(t)
	const text = `
duration = "6s"
warmup   = "500ms"
[cluster]
replicas     = 1
node_timeout = "1s"
[node]
costs = "round-100k"
[workload.hot]
kind = "counter"
key  = "hot"
rate = "40k/s"
[workload.others]
kind  = "keys"
keys  = "other:%d"
count = 1000
rate  = "10k/s"
[event.dies]
do   = "kill"
node = "primary 0"
at   = "1s"
[strategy.now]
`
	run := func(slower float64) *result.Strategy {
		s, err := scenario.Parse("slow.toml", []byte(text), scenario.Options{Set: []string{"node.costs.speed=0.3"}})
		if err != nil {
			t.Fatal(err)
		}
		s, got, err := s.Preview(slower)
		if err != nil || got != slower {
			t.Fatalf("%v times slower (%v), want %v", got, err, slower)
		}
		r, err := experiment.Run(context.Background(), s, Options{})
		if err != nil {
			t.Fatal(err)
		}
		return &r.Strategies[0]
	}
	fast, slow := run(1), run(10)
	for _, of := range []struct {
		name       string
		fast, slow float64
	}{
		{"throughput", fast.Throughput.Mean, 10 * slow.Throughput.Mean},
		{"P99", fast.Latency.P99.Mean, slow.Latency.P99.Mean},
		{"errors", fast.Errors.Rate, slow.Errors.Rate},
		{"outage", fast.Control.Longest.Mean, slow.Control.Longest.Mean},
	} {
		if of.fast == 0 || math.Abs(of.slow/of.fast-1) > 0.15 {
			t.Errorf("%s: %g, and in slow motion %g", of.name, of.fast, of.slow)
		}
	}
}

// Memory would not fill up in slow motion, so this preview is a shortened run instead.
func TestPreviewEndsEarly(t *testing.T) {
	s := parse(t, `
duration   = "10s"
node       = { maxmemory = "10MB" }
workload.a = { kind = "keys", keys = "a:%d", rate = "1k/s" }
event.late = { do = "kill", node = "primary 0", at = "5s" }`)
	s, slower, err := s.Preview(10)
	if err != nil {
		t.Fatal(err)
	}
	r := run(t, s, Options{Playback: new(experiment.Focus)})
	if slower != 1 || r.Duration != 1 || r.Strategies[0].Throughput.Mean < 900 {
		t.Errorf("%v times slower, %v s at %v/s", slower, r.Duration, r.Strategies[0].Throughput.Mean)
	}
}
