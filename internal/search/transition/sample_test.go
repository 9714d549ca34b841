package transition

import (
	"fmt"
	"strings"
	"testing"

	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

const reshardable = `
slo = ["p99 < 5ms"]
duration = "1s"
warmup = "200ms"
cluster = { primaries = 3, replicas = 1 }
network.latency = "100us"
workload.app = { kind = "keys", keys = "app:%d", count = 500_000, value_size = 1000, rate = "1k/s",
	mix = { get = 0.9, set = 0.1 } }
`

// scaleOut is the whole resharding to four shards.
const scaleOut = `event.all = { at = "200ms", do = "scale-out", node = "added 0", replicas = ["added 1"] }`

func sampleOf(t *testing.T, set ...string) *result.Resharding {
	t.Helper()
	r := plan(t, request(t, parse(t, reshardable, set...), "cluster.primaries=4")).Resharding
	if r.Check == nil {
		t.Fatal("there is no sample")
	}
	return r
}

// The estimate must be within 15% of a simulation of the whole resharding, with every key.
func TestEstimate(t *testing.T) {
	tier.Slow(t)
	for _, test := range []struct {
		name, set string
		full      string // if the full run needs other settings
	}{
		{name: "few keys", set: "workload.app.count=50000 network.latency=500us workload.app.rate=100/s"},
		// A slot has 30.5 keys, or 3.5 batches. Its 3 + 4 + 3 × 3.5 round trips take 200 µs each, so the 4,096 slots
		// take 14 s and the time of the commands.
		{name: "small keys"},
		{name: "few large keys", set: "workload.app.count=20000 workload.app.value_size=200KB"},
		{name: "version with atomic migration", set: "cluster.version=valkey-9 workload.app.count=50000"},
		{name: "extra data", set: "workload.app.count=1000 cluster.extra_data=550MB",
			full: "workload.app.count=501000"},
		{name: "more keys than the sample has", set: "workload.app.count=3000000"},
	} {
		t.Run(test.name, func(t *testing.T) {
			if test.full == "" {
				test.full = test.set
			}
			r := sampleOf(t, strings.Fields(test.set)...)
			long := fmt.Sprintf("duration=%.0fs ", 5+1.3*r.Seconds)
			m := run(t, reshardable+scaleOut, strings.Fields(long+test.full)...).Migrations[0]
			want, got := m.Duration.Mean/1e6, r.Seconds
			t.Logf("estimated %.3g s from %d slots; all take %.3g s", got, r.Slots, want)
			const tolerance = 0.15
			if m.SeedsCompleted == 0 || !near(got, want, tolerance) {
				t.Errorf("estimated %.3g s, but the whole resharding takes %.3g s", got, want)
			}
			if !near(r.Keys, m.Keys.Mean, 0.02) || r.Slots != int(m.Slots.Mean) {
				t.Errorf("got %d slots with %.0f keys, but %v with %v move", r.Slots, r.Keys, m.Slots.Mean, m.Keys.Mean)
			}
		})
	}
}

// Ten values of 1 MB block the source for longer than the SLO allows.
func TestLargeValues(t *testing.T) {
	tier.Slow(t)
	s := sampleOf(t, "workload.app.count=200000", "workload.app.value_size=1MB", "workload.app.mix={exists=1}")
	if s.Check.SLO.Verdict != result.Fail {
		t.Errorf("got a P99 of %v µs, want a miss", s.Check.P99)
	}
}

func TestSampleIsAPlainRun(t *testing.T) {
	tier.Slow(t)
	r := request(t, parse(t, reshardable, "workload.app.count=50000", "network.latency=1ms"), "cluster.primaries=2")
	got := plan(t, r)
	text, err := r.Scenario.Export(got.Resharding.Check.Run)
	if err != nil {
		t.Fatal(err)
	}
	sample, again := got.Resharding, run(t, text)
	if again.Latency.P99.Mean != float64(sample.Check.P99) || int(again.Migrations[0].Slots.Mean) != sample.Slots {
		t.Errorf("got %+v, but a plain run has %+v", sample, again.Migrations)
	}
}

// The key is in slot 11298, which moves long after the first run has ended.
func TestLateBigKey(t *testing.T) {
	tier.Slow(t)
	const big = `workload.big = { kind = "keys", keys = "{d}:index", type = "hash", elements = 100_000, rate = "5/s",
		mix = { hget = 1 } }`
	got := plan(t, request(t, parse(t, reshardable+big, "workload.app.count=20000"), "cluster.primaries=4"))
	if s := got.Resharding; s.Check == nil || s.Check.SLO.Verdict != result.Fail {
		t.Errorf("got %+v, want a miss", s)
	}
}

// Two primaries take 1,000 slots each. A slot without keys takes six round trips of 2 ms.
func TestExactSlots(t *testing.T) {
	s := parse(t, reshardable, "workload.app.count=100", "network.latency=1ms")
	got := plan(t, request(t, s, `cluster.slots=["0-6460", "6461-9922", "9923-16383"]`)).Resharding
	if got == nil || got.Slots != 2000 || !near(got.Seconds, 24, 0.1) {
		t.Errorf("got %+v, want 2,000 slots in 24 s", got)
	}
}

func TestSaturatedCluster(t *testing.T) {
	tier.Slow(t)
	got := plan(t, request(t, parse(t, selfHosted, "workload.app.rate=3500/s"), "cluster.primaries=6"))
	if s := got.Resharding; s.Check == nil || s.Check.Load != 0.5 || s.Check.Strategy.Overloaded {
		t.Errorf("got %+v, want a run at half of the load", s)
	}
}
