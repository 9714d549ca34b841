package integration

import (
	"math"
	"slices"
	"testing"

	"hotslot/internal/rule"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// Each scenario in testdata/regressions reproduces a past bug. Its thresholds describe
// the correct behavior.
func TestRegressions(t *testing.T) {
	tier.Files(t, "testdata/regressions", "*.toml", checkAssertions)
}

// checkAssertions runs a scenario file, all of whose assertions must pass.
func checkAssertions(t *testing.T, file string) {
	s, err := scenario.Read(file, scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	wantAssertionsPass(t, s)
}

func wantAssertionsPass(t *testing.T, s *scenario.Scenario) {
	for _, threshold := range run(t, s, Options{}).Assertions {
		if threshold.Verdict != result.Pass {
			t.Errorf("%s: %s: %v %s", threshold.Strategy, threshold.Expr, threshold.Value, threshold.Reason)
		}
	}
}

// Without prices, the number of machines decides, and one with twice the baseline's memory counts as two.
func TestCostOfHardware(t *testing.T) {
	s, err := scenario.Read("testdata/smaller-nodes.toml", scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	want := []string{"baseline", "six-small", "eight-large", "six-larger"}
	if got := run(t, s, Options{}).Order; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// The order of workloads in the file does not affect their operations.
func TestOrderOfWorkloads(t *testing.T) {
	const a, b = "[workload.a]\nkind = \"keys\"\nkeys = \"a:%d\"\ncount = 100\nrate = \"1k/s\"\n",
		"[workload.b]\nkind = \"keys\"\nkeys = \"b:%d\"\ncount = 100\nrate = \"1k/s\"\n"
	first := run(t, parse(t, "title = \"x\"\nduration = \"100ms\"\n"+a+b), Options{}).Strategies[0]
	second := run(t, parse(t, "title = \"x\"\nduration = \"100ms\"\n"+b+a), Options{}).Strategies[0]
	if first.Fingerprint != second.Fingerprint || first.Workloads[0].Name != "a" || second.Workloads[0].Name != "b" ||
		first.Workloads[0].Throughput != second.Workloads[1].Throughput {
		t.Errorf("%+v\n%+v", first.Workloads, second.Workloads)
	}
}

// A node with 10,000 clients replies only at the end of each 101 ms event loop
// iteration. No bucket of the series may look as if service had stopped.
func TestSeriesOfLongCycles(t *testing.T) {
	tier.Slow(t)
	s := run(t, parse(t, `
title    = "x"
duration = "6s"
warmup   = "0s"
[cluster]
primaries = 2
[node]
costs = "round-100k"
[workload.hot]
kind = "counter"
key  = "c"
rate = "120k/s"
[workload.cold]
kind = "keys"
keys = ["{3}a"]
rate = "5k/s"
`), Options{}).Strategies[0]
	for b, served := range s.Series.Throughput {
		if served < 0.9*s.Throughput.Mean || b > 20 && s.Series.P99[b] < 0.1*s.Latency.P50 {
			t.Errorf("from %.1f s on: %.0f/s, P99 %.0f µs", float64(b)*s.Series.Bucket, served, s.Series.P99[b])
		}
	}
}

// Eight threads on two cores are each idle most of the time, but the cores are
// saturated.
func TestSharedCoresAreTheBottleneck(t *testing.T) {
	s := run(t, parse(t, `
title    = "x"
duration = "100ms"
warmup   = "0s"
cluster  = { kind = "ignite", cores = 2 }
node     = { costs = "round-100k" }
[workload.reads]
kind  = "keys"
keys  = "k:%d"
count = 10_000
rate  = "900k/s"
`), Options{}).Strategies[0]
	if b := s.Cause(); b == nil || b.Rule != rule.CoreContention || b.Values[result.Utilization] < 0.95 {
		t.Errorf("got %+v", b)
	}
}

// If every node is dead, maximum memory and mean message size are unknown, not 0.
func TestDeadClusterMetrics(t *testing.T) {
	r := run(t, parse(t, `
title    = "x"
duration = "1s"
node     = { maxmemory = "1GB" }
event.k  = { at = "0s", do = "kill", node = "all" }
[workload.w]
kind = "counter"
key  = "c"
rate = "10/s"
[assertions]
"*" = ["bus.message_bytes < 1MB", "memory.max < 1MB"]
`), Options{})
	for _, threshold := range r.Assertions {
		if threshold.Verdict != result.Inconclusive {
			t.Errorf("%s: %v", threshold.Expr, threshold.Verdict)
		}
	}
}

// If most operations time out, their bytes must not be attributed to the few that succeed.
func TestBytesOfOperationsThatFail(t *testing.T) {
	r := run(t, parse(t, `
title    = "x"
duration = "1s"
warmup   = "0s"
cluster  = { primaries = 1 }
node     = { costs.command = "1ms" }
client   = { timeout = "50ms" }
[workload.w]
kind = "counter"
key  = "c"
rate = "1200/s"
[assertions]
"*" = ["bytes_per_op > 100B"]
`), Options{})
	if bytes := r.Strategies[0].Cost.BytesPerOp; !math.IsNaN(float64(bytes)) || r.Assertions[0].Verdict == result.Pass {
		t.Errorf("got %v, %v", bytes, r.Assertions[0].Verdict)
	}
}

// A pool whose waiters keep changing needs one timer, and not one more each time that its deadline moves.
func TestPoolTimersDoNotMultiply(t *testing.T) {
	r := run(t, parse(t, `
duration = "32s"
cluster  = { version = "redis-6.0", primaries = 2, replicas = 1, zones = 2 }
network.latency = { within = "150us", between = "1500us" }
client   = { library = "go-redis@9.7", processes = 1, connections = 5, pool.wait_timeout = "1s" }
workload.w = { kind = "keys", keys = "k:%d", count = 1000, rate = "1k/s" }
event.e  = { at = "2s", do = "kill", node = "primary 0" }
`), Options{})
	if perOperation := r.Simulated.Events / r.Simulated.Operations; perOperation > 50 {
		t.Errorf("got %d events per operation", perOperation)
	}
}
