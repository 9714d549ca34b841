package experiment

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"testing"

	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// runStart runs a scenario with one workload, whose settings are separated by semicolons like the others.
func runStart(t *testing.T, settings, workload string) *result.Strategy {
	t.Helper()
	text := settings + "\n[workload.app]\nkind = \"keys\"\nkeys = \"k:%d\"\n" + workload
	return &run(t, parse(t, strings.ReplaceAll(text, "; ", "\n")), Options{}).Strategies[0]
}

// tlsPools has 2,000 pooled connections to each node, which take 1.1 ms each to open.
const tlsPools = `slo = ["p99 < 1ms", "client.connects < 1M/s"]; cluster.primaries = 1; node.tls = true
client.library = "go-redis"; client.processes = 200
`

func TestPoolsAreOpenAtTheStart(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	for _, test := range []struct {
		name, settings     string
		minDials, maxDials float64
	}{
		{"running", ``, 0, 0},
		{"harmless event", `event.e = { at = "0s", do = "stall", node = "primary 0", block_time = "1us" }`, 0, 5},
		{"deployment", `client.cold_start = true`, 200, 2000},
		{"deployment with full pools", `client.cold_start = true; client.pool.keep_open = true`, 2000, 2000},
		// Each process gets 15 requests during the stall, so nearly every pool grows from a few connections to 10.
		{"stall", `event.e = { at = "200ms", do = "stall", node = "primary 0", block_time = "150ms" }`, 1000, 1800},
		{"early stall", `event.e = { at = "10ms", do = "stall", node = "primary 0", block_time = "85ms" }`, 500, 1800},
		{"restarted processes", `event.e = { at = "200ms", do = "crash-client", node = "clients" }`, 200, 2000},
		{"spike", `workload.spike = { kind = "burst", keys = "s:%d", count = 5000, size = 5000, command = "get", ` +
			`every = "1h", from = "200ms" }`, 1000, 1800},
		{"usual bursts", `workload.spike = { kind = "burst", keys = "s:%d", count = 100, size = 100, ` +
			`command = "get", every = "200ms" }`, 0, 0},
		{"usual bursts after an event", `workload.spike = { kind = "burst", keys = "s:%d", count = 5000, ` +
			`size = 5000, command = "get", every = "600ms" }; ` +
			`event.e = { at = "300ms", do = "stall", node = "all", block_time = "1us" }`, 0, 0},
	} {
		s := runStart(t, tlsPools+`warmup = "0s"; duration = "1s"; `+test.settings, `count = 1000; rate = "20k/s"`)
		if dials := float64(s.SLO.Thresholds[1].Value); dials < test.minDials || dials > test.maxDials {
			t.Errorf("%s: %v connection attempts, want %v to %v", test.name, dials, test.minDials, test.maxDials)
		}
		if test.name == "running" && !s.SLO.IsMet() {
			t.Errorf("%s: P99 is %v µs, want under 1 ms", test.name, s.Latency.P99.Mean)
		}
	}
}

// TestStartResemblesALongRun compares the first seconds of a run with the same time after a long warm-up.
func TestStartResemblesALongRun(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	const hits, stale, age = "cache.hit_rate > 1%", "stale.rate < 99%", "stale.age < 1h"
	const origin, p99 = "origin.rate < 1M/s", "p99 < 1s"
	const zipf = `count = 10_000; popularity = "zipf(0.9)"; rate = "2k/s"; `
	const mixed = zipf + `mix = { get = 0.95, set = 0.05 }`
	const full = `node.maxmemory = "1MB"; node.maxmemory_policy = "allkeys-lru"; `
	for i, test := range []struct {
		settings, workload string
		metrics            []string
	}{
		{`client.cache = { entries = 1000 }`, mixed, []string{hits, stale}},
		{`client.cache = { entries = 500, policy = "tinylfu" }`, mixed, []string{hits}},
		{`seeds = 8; client.cache = { entries = 1e5, ttl = "8s" }`, mixed, []string{hits, stale, age}},
		{`client.cache = { entries = 1e5, ttl = "8s", invalidate = "own-writes" }`, mixed, []string{hits, stale, age}},
		{`client.cache = { entries = 1000 }`,
			zipf + `type = "zset"; elements = 20; mix = { zrange = 0.5, zrevrange = 0.5 }`, []string{hits}},
		{`client.cache = { entries = 1e5, invalidate = "tracking" }`, mixed, []string{hits}},
		{``, mixed + `; copies = 2; cache = { entries = 1000 }`, []string{hits}},
		{`proxy = { pods = 1, cache = { entries = 1000 } }`, mixed, []string{hits}},
		{`origin = { concurrency = 50, ttl = "5s" }`, zipf + `mix = { get = 0.9, set = 0.05, del = 0.05 }`,
			[]string{origin}},
		{``, zipf + `mix = { get = 0.9, setex = 0.1 }; ttl = "5s"`, []string{"hit_rate > 1%"}},
		{``, `count = 2000; rate = "3k/s"; mix = { get = 0.6, set = 0.1, expire = 0.2, del = 0.1 }; ttl = "2s"`,
			[]string{"hit_rate > 1%"}},
		{`origin.concurrency = 50`, `count = 2000; rate = "2k/s"; mix = { get = 0.8, setex = 0.2 }; ttl = "1s"`,
			[]string{origin}},
		{full + `origin.concurrency = 50`, zipf + `value_size = "1kB"; mix = { get = 1 }`, []string{origin}},
		{`origin = { concurrency = 50, ttl = "3s" }; client.cache = { entries = 5000, ttl = "5s" }`,
			`count = 1000; rate = "3k/s"; mix = { get = 1 }`, []string{origin}},
		{strings.Replace(full, "lru", "random", 1) + "seeds = 6",
			zipf + `value_size = "1kB"; mix = { get = 0.5, set = 0.5 }
			write_popularity = "uniform"`, []string{"hit_rate > 1%"}},
		{`client.cache = { entries = 1e5 }`,
			`count = 3000; popularity = "sequential"; rate = "3k/s"; mix = { get = 1 }`, []string{hits}},
		{`client = { processes = 1000, cache = { entries = 1, ttl = "10s" } }
			workload.views = { kind = "counter", key = "views", rate = "10/s", read_rate = "1k/s" }`,
			`count = 1; rate = "1/s"; mix = { set = 1 }`, []string{hits}},
		{``, `count = 1000; workers = 3000; think_time = "2s"`, []string{p99}},
		{`node.costs.save_config = "20ms"; cluster = { primaries = 12, replicas = 1 }`, mixed, []string{p99}},
		{`client = { processes = 2000, read_from = "nearest" }; cluster.replicas = 2`, mixed, []string{p99}},
	} {
		t.Run(strconv.Itoa(i), func(t *testing.T) {
			slo := `slo = ["` + strings.Join(test.metrics, `", "`) + `"]; ` +
				`node.costs.pause_rate = 0; node.costs.slow_share = 0; `
			if !strings.Contains(test.settings, "processes") {
				slo += "client.processes = 3; "
			}
			after := func(warmup string) *result.Strategy {
				settings := fmt.Sprintf(`%swarmup = %q; duration = "2s"; %s`, slo, warmup, test.settings)
				return runStart(t, settings, test.workload)
			}
			start, later := after("0s"), after("20s")
			for i, metric := range test.metrics {
				got, want := start.SLO.Thresholds[i].Value, later.SLO.Thresholds[i].Value
				if math.Abs(float64(got/want)-1) > 0.1 {
					t.Errorf("%s: %s is %.3g at the start, and %.3g later", test.settings, metric, got, want)
				}
			}
			if start.Unsettled != nil {
				t.Errorf("%s: got %+v, want a settled run", test.settings, start.Unsettled)
			}
		})
	}
}

// TestStatedStartsKeepTheirMeaning counts the first reads of 1,000 keys, each of which is read only every 10 s.
func TestStatedStartsKeepTheirMeaning(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	for settings, want := range map[string]float64{
		`client.cache = { entries = 1000 }`:                           1,
		`client.cache = { entries = 1000 }; client.cold_start = true`: 0.05,
		`client.cache = { entries = 1000, warm = false }`:             0.05,
		`client.cache = { entries = 1000, ttl = "10s" }`:              0.5, // λT/(1+λT)
		`client.cache = { entries = 1000, ttl = "10s", warm = true }`: 0.95,
		`origin = { concurrency = 9, ttl = "10s" }`:                   0.5,
		`origin = { concurrency = 9, ttl = "10s", warm = true }`:      0.95,
		`origin = { concurrency = 9, ttl = "10s", fill_time = "1s" }`: 1,
		`origin = { concurrency = 9, ttl = "10s" }; prefill = 1`:      0.95,
		`origin = { concurrency = 9, ttl = "10s", warm = false }`:     0.05,
	} {
		workload := `count = 1000; rate = "100/s"; mix = { get = 1 }`
		others, isPrefilled := strings.CutSuffix(settings, "; prefill = 1")
		if isPrefilled {
			workload += "; prefill = 1"
		}
		s := runStart(t, `warmup = "0s"; duration = "1s"; seeds = 4; client.processes = 1; `+others, workload)
		hits := s.Client.HitRate
		if strings.HasPrefix(settings, "origin") {
			hits = 1 - s.Cost.OriginRate/s.Offered
		}
		if math.Abs(hits-want) > 0.06 {
			t.Errorf("%s: %.2f of the reads hit, want %v", settings, hits, want)
		}
	}
}

func TestConsumersAreUnderWayAtTheStart(t *testing.T) {
	t.Parallel()
	r := run(t, parse(t, `
warmup = "100ms"
duration = "3s"
cluster.primaries = 1
node.costs = { profile = "round-100k" }
workload.reads = { kind = "keys", keys = "k:%d", count = 100, rate = "2k/s" }
# Half of the consumers are busy. If the others timed out together, they would block the node for 20 ms.
workload.jobs = { preset = "sidekiq", rate = "200/s", consumers = 4000, processing_time = "10s" }
assertions.baseline = ["consumers.utilization in [45%, 55%]", "max{workload: reads} < 5ms"]
`), Options{})
	if err := r.Err(); err != nil {
		t.Error(err)
	}
}

func TestUnsettledRun(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	const reads = `count = 3000; rate = "2k/s"; mix = { get = 1 }`
	// The values expire within a second, and few are written again. Until then, the nodes send 100 MB/s on
	// average, which is 25 MB/s over the whole run.
	const fading = `count = 3000; rate = "2k/s"; mix = { get = 0.999, setex = 0.001 }; value_size = "100kB"; ttl = "1s"
		basis_name = "app"` // Imported keys exist at the start.
	// A key is written every 15 s, so it exists for 1-exp(-10/15) = 49% of the time.
	const expiring = `count = 3000; rate = "2k/s"; mix = { get = 0.9, setex = 0.1 }; ttl = "10s"`
	// The flushes send 2,000 commands per second, but on average only a fifth of that in the first 4 s.
	const buffered = `count = 1_000_000; rate = "2k/s"; mix = { incr = 1 }; flush_interval = "10s"`
	const overloaded = `node.costs.commands.get = "2ms"; `
	const late = `event.e = { at = "3500ms", do = "stall", node = "all", block_time = "1us" }`
	for _, test := range []struct {
		settings, workload string
		isUnsettled        bool
		want               result.Verdict
	}{
		{`slo = ["bytes.out < 10MB/s"]`, fading, true, result.Inconclusive},
		{`slo = ["bytes.out < 50MB/s"]`, fading, true, result.Pass},
		{`slo = ["bytes.out < 1kB/s"]`, fading, true, result.Fail},
		{`slo = ["hit_rate > 60%"]`, expiring, false, result.Fail},
		{`slo = ["hit_rate > 40%"]`, expiring, false, result.Pass},
		{`slo = ["hit_rate > 60%"]`, expiring + "; prefill = 1", false, result.Inconclusive}, // It falls to 49% later.
		{`slo = ["commands.count < 4000"]; client.processes = 100`, buffered, true, result.Inconclusive},
		{`slo = ["commands.count < 9000"]`, buffered + "; flush_count = 1", false, result.Pass},
		{`slo = ["evicted_keys == 0"]; node = { maxmemory = "800kB", maxmemory_policy = "allkeys-lru" }`,
			expiring + `; value_size = "1kB"`, false, result.Pass},
		// By Erlang's C formula, 1% of the jobs wait for more than 30 s.
		{`seeds = 3; slo = ["queue.wait.p99 < 5s"]; workload.jobs = { preset = "sidekiq", rate = "3/s", ` +
			`consumers = 100, processing_time = "exponential(32s)" }`,
			`count = 1; rate = "1/s"`, true, result.Inconclusive},
		{`slo = ["origin.rate < 300/s"]; origin = { concurrency = 50, warm = false }`, reads, true, result.Fail},
		{overloaded, reads, false, result.Fail},
		{overloaded + `client.timeout = "500ms"`, reads, false, result.Fail},
		{overloaded + late, reads, false, result.Fail},
		{`event.e = { at = "0s", do = "stall", node = "all", block_time = "500ms" }`, reads, false, result.Pass},
		{``, `count = 3000; rate = "8k/s"; steps = [{ at = "1s", rate = "1k/s" }]`, false, result.Pass},
	} {
		s := runStart(t, `warmup = "0s"; duration = "4s"; `+test.settings, test.workload)
		if (s.Unsettled != nil) != test.isUnsettled || s.SLO.Verdict != test.want {
			t.Errorf("%s, %s: got %s and %+v, want %s",
				test.settings, test.workload, s.SLO.Verdict, s.Unsettled, test.want)
		}
	}
}

// With a few slow commands per second, one run in ten or so has a quiet start on the node that ends up busiest.
func TestChanceIsNotAStart(t *testing.T) {
	t.Parallel()
	s := runStart(t, `warmup = "200ms"; duration = "1s"; seeds = 30; node.costs.commands.get = "200ms"`,
		`count = 100; rate = "7/s"; arrivals = "constant"; mix = { get = 1 }`)
	if s.Unsettled != nil {
		t.Errorf("got %+v, want a settled run", s.Unsettled)
	}
}

// Every read would hit, but only 4,000 of the 10,000 entries fit in each of the 1,000 caches.
func TestCachesTooLargeToFill(t *testing.T) {
	tier.Slow(t)
	for settings, want := range map[string]result.Verdict{
		`slo = ["cache.hit_rate > 90%"]`: result.Inconclusive,
		`node.costs.commands.set = "1ms"
		workload.writes = { kind = "keys", keys = "w:%d", count = 99, rate = "5k/s", mix = { set = 1 } }`: result.Fail,
	} {
		s := runStart(t,
			`duration = "100ms"; warmup = "0s"; client.processes = 1000; client.cache.entries = 10_000; `+
				settings, `count = 10_000; rate = "5k/s"; mix = { get = 1 }`)
		if s.SLO.Verdict != want || s.Unsettled == nil || s.Unsettled.Effect != result.CachesTooLarge {
			t.Errorf("%s: got %s and %+v, want %s", settings, s.SLO.Verdict, s.Unsettled, want)
		}
	}
}
