package integration

import (
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"hotslot/internal/metric"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// These tests check that a verdict does not depend on where the run ends.

// runFor runs a scenario for a duration such as "5s", or for its default one, and returns its result.
func runFor(t *testing.T, duration, text string) *result.Result {
	t.Helper()
	if duration != "" {
		text = fmt.Sprintf("duration = %q\n%s", duration, text)
	}
	return run(t, parse(t, text), Options{})
}

// Lettuce 6.8 keeps sending to a dead primary, and its commands time out after 60 s.
const lettuceOutage = `
cluster    = { primaries = 3, replicas = 1, node_timeout = "5s" }
workload.w = { kind = "keys", keys = "k:%d", count = 3000, rate = "100/s" }
event.kill = { at = "1s", do = "kill", node = "primary 0" }
client.library = "lettuce@6.8"
`

// A third of the operations fail, and briefly all, whether the run ends before or after the first has timed out.
func TestHangingOperationsAreErrors(t *testing.T) {
	for _, duration := range []string{"20s", "70s"} {
		s := runFor(t, duration, `slo = ["errors.rate < 10%"]`+lettuceOutage).Strategies[0]
		if math.Abs(s.Errors.Rate-1.0/3) > 0.05 || s.SLO.Verdict != result.Fail {
			t.Errorf("%s: the error rate is %v and the verdict %v, want a third and a miss",
				duration, s.Errors.Rate, s.SLO.Verdict)
		}
		if s.Overloaded || s.Latency.P99.Mean > 1000 || slices.Max(s.Series.P99) > 2000 {
			t.Errorf("%s: overloaded = %v with a P99 of %v µs, but the successful operations are fast",
				duration, s.Overloaded, s.Latency.P99.Mean)
		}
	}
}

func TestRecoveredFailoverPassesWhileOldOperationsHang(t *testing.T) {
	text := `slo = ["recovery_time < 20s"]` + lettuceOutage + `client.refresh_interval = "5s"`
	for _, duration := range []string{"30s", "90s"} {
		if slo := runFor(t, duration, text).Strategies[0].SLO; !slo.IsMet() {
			t.Errorf("%s: got %+v, want a pass", duration, slo)
		}
	}
}

// The link carries 25 values per second.
func TestEveryWorkloadMustKeepUp(t *testing.T) {
	for _, test := range []struct {
		rate, client string
		want         bool
	}{
		{"15/s", "{}", false},
		{"32/s", "{}", true},
		{"40/s", `{ timeout = "500ms" }`, true}, // The backlog stops growing, because clients give up.
	} {
		s := runFor(t, "5s", `
client  = `+test.client+`
cluster = { primaries = 3, replicas = 1 }
network.node_bandwidth = "200Mbit/s"
workload.small  = { kind = "keys", keys = "item:%d", count = 1000, rate = "8k/s" }
workload.banner = { kind = "keys", keys = "banner", value_size = "1MB", read_from = "replica", rate = "`+test.rate+`" }
`).Strategies[0]
		if s.Overloaded != test.want || test.want && s.SLO.Verdict != result.Fail {
			t.Errorf("%+v: overloaded = %v, and the verdict is %v", test, s.Overloaded, s.SLO.Verdict)
		}
	}
}

// The node serves about 1,000 ops/s.
func TestOverloadAfterALateStep(t *testing.T) {
	for rate, want := range map[string]bool{"850/s": false, "1040/s": true} {
		s := runFor(t, "", `
cluster.primaries = 1
node.costs = { profile = "round-100k", speed = 0.01 }
workload.w = { kind = "keys", keys = "k", rate = "500/s", steps = [{ at = "100s", rate = "`+rate+`" }] }
`).Strategies[0]
		if s.Overloaded != want {
			t.Errorf("%s: overloaded = %v, want %v", rate, s.Overloaded, want)
		}
	}
}

// In a short run, the backlog of a slight overload is large enough to count only at the very end.
func TestSlightOverloadInAShortRun(t *testing.T) {
	s := runFor(t, "1s", `
seed = 2
cluster.primaries = 1
node.costs = { profile = "round-100k", speed = 0.01 }
workload.w = { kind = "keys", keys = "k", rate = "1070/s" }
`).Strategies[0]
	if !s.Overloaded {
		t.Error("a node that serves about 1,000 ops/s is not overloaded")
	}
}

// Ten consumers take 100 jobs per second. The backlog grows too slowly for the run to show it.
func TestConsumersMustKeepUp(t *testing.T) {
	const queue = `kind = "queue", keys = "q", consumers = 10, processing_time = "100ms", `
	for workloads, want := range map[string]bool{
		`a = { ` + queue + `rate = "102/s" }`:                                              true,
		`a = { ` + queue + `rate = "90/s" }`:                                               false,
		`a = { ` + queue + `rate = "102/s", steps = [{ at = "2s", rate = "50/s" }] }`:      false,
		`a = { ` + queue + `rate = "150/s" }` + "\n" + `b = { ` + queue + `rate = "5/s" }`: false,
	} {
		if s := runFor(t, "5s", "[workload]\n"+workloads).Strategies[0]; s.Overloaded != want {
			t.Errorf("%s: overloaded = %v, want %v", workloads, s.Overloaded, want)
		}
	}
}

// One node takes 300 ms for a burst. Ten nodes finish it between two samples, unless the run ends first.
func TestRunThatEndsInABurstIsNotOverloaded(t *testing.T) {
	for _, primaries := range []string{"1", "10"} {
		for _, duration := range []string{"3010ms", "3050ms", "3100ms", "3500ms"} {
			s := runFor(t, duration, `
cluster.primaries = `+primaries+`
node.costs = { profile = "round-100k", speed = 0.05 }
workload.w = { kind = "burst", keys = "k:%d", count = 100, command = "get", size = 1500, every = "1s" }
`).Strategies[0]
			if s.Overloaded {
				t.Errorf("%s primaries for %s: overloaded, although each burst is served within its interval",
					primaries, duration)
			}
		}
	}
}

// Each scenario has its trouble after the first two seconds.
func TestRunReachesWhatTheFileDescribes(t *testing.T) {
	tier.Slow(t)
	const head = `
node.costs = { profile = "round-100k", speed = 0.01 }
cluster    = { primaries = 3, replicas = 1, node_timeout = "8s" }
workload.app = { kind = "keys", keys = "{a}%d", count = 100, rate = "100/s" }
`
	const fast = `slo = ["p99{workload: app} < 100ms"]`
	const job = `workload.other = { kind = "burst", keys = "{a}j%d", count = 100, command = "set", every = "1h", `
	for name, test := range map[string]struct {
		slo, rest string
		want      result.Verdict
	}{
		"step": {fast, `workload.other = { kind = "keys", keys = "{a}", rate = "1/s", ` +
			`steps = [{ at = "12s", rate = "2k/s" }] }`, result.Fail},
		"ramp": {fast, `workload.other = { kind = "keys", keys = "{a}", rate = "1/s", ` +
			`ramp = { from = "11s", over = "3s", to = "3k/s" } }`, result.Fail},
		"late job": {fast, job + `size = 2000, from = "15s" }`, result.Fail},
		"long job": {fast, job + `size = 6000, over = "12s" }`, result.Pass},
		"event": {`slo = ["p99 during e < 100ms"]`,
			`event.e = { at = "14s", do = "freeze", node = "all", for = "500ms" }`, result.Fail},
		"failover": {`slo = ["recovery_time < 30s"]`,
			`event.e = { at = "2s", do = "kill", node = "primary of key {a}" }`, result.Pass},
		"no recovery": {`slo = ["recovery_time < 40s"]`,
			`event.e = { at = "2s", do = "partition", node = "primary of key {a}" }
			client.refresh_on_error = false`, result.Fail},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			text := test.slo + head + test.rest
			short := runFor(t, "2s", text)
			if slo := short.Strategies[0].SLO; slo.Verdict != result.Inconclusive || short.Duration != 2 {
				t.Fatalf("got %+v after %v s, want an inconclusive run of 2 s", slo, short.Duration)
			}
			for _, duration := range []string{short.NeededDuration().String(), ""} {
				if slo := runFor(t, duration, text).Strategies[0].SLO; slo.Verdict != test.want {
					t.Errorf("with the duration %q: got %+v, want %v", duration, slo, test.want)
				}
			}
		})
	}
}

func TestRunWaitsForARareWorkload(t *testing.T) {
	const text = `slo = ["p99{workload: app} < 100ms"]
cluster.primaries = 1
workload.app    = { kind = "keys", keys = "k", rate = "10/s" }
workload.report = { kind = "keys", keys = "r", rate = "0.02/s", mix = { eval = 1 }, script_time = "4s" }`
	short := runFor(t, "2s", text)
	if slo := short.Strategies[0].SLO; slo.Verdict != result.Inconclusive {
		t.Fatalf("got %+v, want an inconclusive run", slo)
	}
	for _, duration := range []string{short.NeededDuration().String(), ""} {
		if s := runFor(t, duration, text).Strategies[0]; s.SLO.Verdict != result.Fail || s.Overloaded {
			t.Errorf("with the duration %q: got %+v, want a miss without an overload", duration, s.SLO)
		}
	}
}

// The failover takes about 3 s. Clients that do not refresh their slot map never recover.
func TestPauseShowsNoRecovery(t *testing.T) {
	const pause, stop = `on_off = { on = "2s", off = "20s" }`, `steps = [{ at = "2s", rate = "0/s" }]`
	for _, test := range []struct {
		duration, load, killAt string
		refreshes              bool
		want                   result.Verdict
	}{
		{"15s", pause, "1s", false, result.Inconclusive},
		{"", pause, "1s", false, result.Fail},
		{"", pause, "3s", false, result.Fail},
		{"", stop, "1s", false, result.Inconclusive},
		{"", `on_off = { on = "8s", off = "20s" }`, "1s", true, result.Pass},
	} {
		s := runFor(t, test.duration, fmt.Sprintf(`slo = ["recovery_time < 10s"]
cluster    = { primaries = 3, replicas = 1, node_timeout = "2s" }
client     = { refresh_on_error = %v }
workload.w = { kind = "keys", keys = "k:%%d", count = 100, rate = "100/s", %s }
event.kill = { at = %q, do = "kill", node = "primary 0" }`, test.refreshes, test.load, test.killAt)).Strategies[0]
		if s.SLO.Verdict != test.want {
			t.Errorf("%+v: got %+v", test, s.SLO)
		}
	}
}

func TestOutageThatNothingCanEndIsAMissAtOnce(t *testing.T) {
	for lasts, want := range map[string]result.Verdict{"": result.Fail, `, for = "20s"`: result.Inconclusive} {
		s := runFor(t, "2s", `workload.w = { kind = "keys", keys = "k:%d", count = 100, rate = "100/s" }
event.e = { at = "2s", do = "kill", node = "primary 0"`+lasts+" }").Strategies[0]
		if s.SLO.Verdict != want {
			t.Errorf("%q: got %+v, want %v", lasts, s.SLO, want)
		}
	}
}

func TestLossOfAReplicaNeedsNoLongRun(t *testing.T) {
	s := runFor(t, "2s", `cluster.replicas = 1
workload.w = { kind = "keys", keys = "k:%d", count = 100, rate = "100/s" }
event.e = { at = "2s", do = "kill", node = "replica 0.0" }`).Strategies[0]
	if !s.SLO.IsMet() {
		t.Errorf("got %+v, want a pass", s.SLO)
	}
}

// Each fault does no harm until a timer expires. The short run ends before that.
func TestRunWaitsForTheClusterToNoticeAFault(t *testing.T) {
	const head = `
cluster    = { primaries = 3, replicas = 1, node_timeout = "3s" }
workload.w = { kind = "keys", keys = "k:%d", count = 100, rate = "100/s", mix = { set = 1 } }
`
	const crash = `event.e = { at = "1s", do = "crash-host", node = "replica 0.0" }` + "\n"
	for name, test := range map[string]struct {
		short, rest string
		want        result.Verdict
	}{
		"too few replicas": {"8s", crash + `node.min_replicas_to_write = 1`, result.Fail},
		"later event":      {"2s", crash + `event.f = {after = "fail", do = "kill", node = "primary 0"}`, result.Fail},
		"split brain":      {"3200ms", `event.e = { at = "1s", do = "partition", node = "primary 0" }`, result.Fail},
	} {
		short := runFor(t, test.short, head+test.rest)
		if slo := short.Strategies[0].SLO; slo.Verdict != result.Inconclusive {
			t.Errorf("%s: the short run's verdict is %v, want inconclusive", name, slo.Verdict)
			continue
		}
		long := runFor(t, short.NeededDuration().String(), head+test.rest)
		if got := long.Strategies[0].SLO.Verdict; got != test.want {
			t.Errorf("%s: got %v after %v, want %v", name, got, short.NeededDuration(), test.want)
		}
	}
}

func TestDefaultDurationHasALimit(t *testing.T) {
	r := runFor(t, "", `
workload.w = { kind = "keys", keys = "k", rate = "1k/s", steps = [{ at = "24h", rate = "2k/s" }] }`)
	if r.Duration != 10 || r.Strategies[0].SLO.Verdict != result.Inconclusive || r.NeededDuration() < 24*time.Hour {
		t.Errorf("got %+v after %v s, want an inconclusive run of 10 s", r.Strategies[0].SLO, r.Duration)
	}
}

func TestEventThatIsTurnedOffIsNotMissed(t *testing.T) {
	s := runFor(t, "", `
workload.w = { kind = "keys", keys = "k", rate = "10/s" }
event.a    = { at = "never", do = "kill", node = "primary 0" }
event.b    = { after = "a", do = "restart", node = "primary 0" }`).Strategies[0]
	if !s.SLO.IsMet() {
		t.Errorf("got %+v, want a pass", s.SLO)
	}
}

// The migrations take several seconds. Since there are two, neither is projected.
func TestUnfinishedMigrationIsALowerBound(t *testing.T) {
	tier.Slow(t)
	for _, test := range []struct {
		duration, at, limit string
		want                result.Verdict
	}{
		{"1s", "1s", "60s", result.Inconclusive},
		{"1s", "1h", "60s", result.Inconclusive},
		{"1s", "1s", "100ms", result.Fail},
		{"", "9s", "60s", result.Pass},
	} {
		s := runFor(t, test.duration, fmt.Sprintf(`slo = ["migration.duration < %s"]
workload.w = { kind = "keys", keys = "k:%%d", count = 100, rate = "100/s" }
event.f    = { after = "e", do = "move-slots", slots = "3000-5459", node = "primary 2" }
event.e    = { at = %q, do = "move-slots", slots = "0-2999", node = "primary 1" }`, test.limit, test.at)).Strategies[0]
		if s.SLO.Verdict != test.want {
			t.Errorf("%+v: got %+v", test, s.SLO)
		}
	}
}

// A new node takes seconds to join, in which the migration does nothing.
func TestWindowOfAMigrationBeginsWithItsFirstSlot(t *testing.T) {
	tier.Slow(t)
	s := runFor(t, "7s", `
slo        = ["p99 during grow < 1s"]
cluster    = { primaries = 3, replicas = 1, version = "valkey-9.0" }
workload.w = { kind = "keys", keys = "k:%d", count = 50_000, value_size = "1KB", rate = "5k/s" }
event.grow = { at = "1s", do = "scale-out", node = "added 0", tool = "atomic" }`).Strategies[0]
	got, want := float64(s.SLO.Thresholds[0].Value), s.Migrations[0].P99During.Mean
	if s.SLO.Thresholds[0].Quantity.Metric != metric.P99 || got != want || want < 1.1*s.Latency.P99.Mean {
		t.Errorf("P99 during the event is %v µs, but %v µs while slots move and %v µs overall",
			got, want, s.Latency.P99.Mean)
	}
}

// The size of a run decides whether it may be extended, and what a search can afford.
func TestSizeOfAClosedLoop(t *testing.T) {
	for _, set := range [][]string{
		{"workload.w.workers=4", "workload.w.pipeline=3000", "node.costs.speed=0.02"},
		{"workload.w.workers=50", "workload.w.pipeline=16", "node.costs.speed=0.1", "workload.w.count=1"},
		{"workload.w.workers=200", "node.costs.speed=0.1"},
		{"workload.w.workers=2"},
	} {
		s, err := scenario.Parse("size.toml", []byte(`
duration   = "500ms"
warmup     = "0s"
cluster    = { primaries = 3, replicas = 1 }
workload.w = { kind = "keys", keys = "k:%d", count = 1000 }`), scenario.Options{Set: set})
		if err != nil {
			t.Fatal(err)
		}
		predicted, got := s.Strategies[0].Settings.Work(), float64(run(t, s, Options{}).Simulated.Operations)
		if predicted < got/2 || predicted > 3*got {
			t.Errorf("%v: predicted %.0f operations, but the run has %.0f", set, predicted, got)
		}
	}
}
