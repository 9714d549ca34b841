package review

import (
	"bytes"
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/reports/page"
	"hotslot/reports/reviewdoc"
	"hotslot/result"
)

// small is a cluster whose nodes serve about 1,000 ops/s each.
const small = `
title = "<script>"
duration = "2s"
warmup = "200ms"
cluster = { primaries = 3, replicas = 1, zones = 3, node_timeout = "1s" }
node.costs = { profile = "round-100k", speed = 0.01 }
prices.machine = "$100/month"
slo = ["p99 < 100ms", "recovery_time < 12s"]
network.latency = "100us"
workload.app = { kind = "keys", keys = "app:%d", count = 5000, rate = "600/s", popularity = "uniform",
	value_size = 100, mix = { get = 1 } }
`

func parse(t *testing.T, text string, overrides ...string) *scenario.Scenario {
	t.Helper()
	s, err := scenario.Parse("small.toml", []byte(text), scenario.Options{Set: overrides})
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	return s
}

func review(t *testing.T, o Options, overrides ...string) (*result.Review, error) {
	return Run(t.Context(), parse(t, small, overrides...), o)
}

// additions holds what some cases of TestRun add to small.
var additions = map[string]string{
	"own strategy":                 "strategy = { today = {}, faster = { node.costs.speed = 0.02 } }",
	"own strategy that costs more": "strategy = { today = {}, replicated = { cluster.replicas = 2 } }",
	"seventh strategy": "strategy = { today = {}, a = {}, b = {}, c = {}, d = {}, e = {}, f = {}, " +
		"faster = { node.costs.speed = 0.02 }, later = { load = 2 }, earlier.workload.app.count = 1500 }",
	"strategy that misses": "strategy = { today = {}, slower = { node.costs.speed = 0.005 } }",
	"few large keys that grow": `workload.b = { kind = "keys", keys = "b:%d", count = 800, rate = "90/s",
	value_size = "1MB", mix = { exists = 1 } }`,
	"large tenant": `workload.acme = { part_of = "app", share = "25%", keys = "{acme}:%d" }`,
	"hourly job":   `workload.b = { kind = "burst", keys = "b:%d", count = 9, size = 9, from = "10m", every = "1h" }`,
	"too few consumers": `client = { timeout = "1s", refresh_interval = "500ms" }
workload.jobs = { preset = "sidekiq", rate = "39/s", consumers = 20, processing_time = "500ms" }`,
	"consumers that hang": `workload.jobs = { preset = "sidekiq", rate = "9/s", consumers = 4,
	processing_time = "0.1s" }`,
	"one default size": `workload.b = { kind = "keys", keys = "b:%d", count = 900, rate = "90/s" }`,
	"split counter":    `workload.hot = { kind = "counter", key = "views", rate = "1500/s", shards = 16 }`,
	"hot key": `workload.hot = { kind = "keys", keys = ["board"], rate = "620/s", mix = { eval = 1 },
	script = ["get", "set"], script_time = "10us" }`,
}

// extrasOf holds the extras that some cases of TestRun have.
var extrasOf = map[string]extras{
	"sufficient":                      allExtras,
	"growth":                          allExtras,
	"too few operations":              allExtras,
	"sale":                            maxLoads,
	"large tenant":                    steps,
	"hot key":                         allExtras,
	"one default size":                assumptions,
	"data growth":                     assumptions,
	"pods":                            allExtras,
	"single server that is too small": allExtras,
	"bandwidth":                       maxLoads,
	"impossible SLO":                  allExtras,
}

func TestRun(t *testing.T) {
	const pass, fail = result.Pass, result.Fail
	sameZone := []string{"client.zones=[0, 1, 2]", `prices.cross_zone_transfer="$1/GB"`, "workload.app.value_size=9000"}
	for _, test := range []struct {
		name    string
		options Options
		set     []string
		verdict result.Verdict
		want    []string
	}{
		{"sufficient", Options{}, nil, pass, []string{"Keep today's 3 shards", "$600 per month", "fails at the peak",
			"| zone 2 |", "We assumed clients that time out", "recovery_time < 12s"}},
		// 2,400 ops/s need four shards at 70% CPU, but one zone would hold half of those.
		{"growth", Options{Load: 4}, nil, pass,
			[]string{"Use 5 shards", "$1,000 per month, $400 (67%) more", "has too little headroom",
				"With 3 shards, CPU is at 8", "With 4, one zone",
				"Without the CPU limit, passes", "CPU runs out first"}},
		{"no limit on CPU", Options{Load: 4, MaxCPU: 1}, nil, pass,
			[]string{"Keep today's", "| CPU, busiest node | 80% |"}},
		{"too few operations", Options{Load: 4, Options: lab.Options{Operations: 30e3}}, nil, result.Inconclusive,
			[]string{"No option has passed every test", "--max-operations"}},
		// Three shards handle almost 5 times the load, which is 2.3 months of growth from the peak. Five handle
		// 5,000 ops/s, which is 2.08 times the peak, or 7.7 months.
		{"sale", Options{Load: 4, Growth: 0.1}, []string{"prices.surge_hours=73"}, pass,
			[]string{"73 hours of the peak, that month costs about $640",
				"for 2 months at 10%", "for 7 months at 10%"}},
		{"daily curve", Options{}, []string{"duration=24h", `workload.app.steps=[{ at = "7h", rate = "3k/s" }]`}, pass,
			[]string{"Use 5 shards"}},
		{"own strategy", Options{Load: 4}, nil, pass, []string{"Apply the strategy faster"}},
		{"seventh strategy", Options{Load: 4}, nil, pass, []string{"Apply the strategy faster", "later and earlier."}},
		{"strategy that misses", Options{}, []string{`slo=["p50 < 2ms", "recovery_time < 12s"]`}, pass,
			[]string{"Keep today's", "| slower |", "ms (limit 2 ms)"}},
		{"own strategy that costs more", Options{}, nil, pass, []string{"Keep today's", "| replicated | $900"}},
		{"explicit slots", Options{Load: 4}, []string{`cluster.slots=["0-4999", "5000-9999", "10000-16383"]`}, pass,
			[]string{"Reassign the hash slots, and use 5 shards with 1 replica each."}},
		{"uneven slots", Options{Load: 2}, []string{`cluster.slots=["0-999", "1000-1999", "2000-16383"]`}, pass,
			[]string{"Reassign the hash slots, and use 3 shards with 1 replica each."}},
		{"large tenant", Options{Load: 4}, nil, pass,
			[]string{"Give {acme} a shard", "and use 5 shards with 1 replica each"}},
		{"cache", Options{}, append(sameZone, "workload.app.purpose=cache"), pass,
			[]string{"Read app from a node in the client's zone, and use 3 shards with 2 replicas each"}},
		{"unknown purpose", Options{}, sameZone, pass, []string{"Keep today's"}},
		{"I/O threads", Options{Load: 8},
			[]string{"node.costs.profile=network", "cluster.version=valkey-8.0", "cluster.cores=4"}, pass,
			[]string{"I/O threads, and use"}},
		{"hourly job", Options{}, nil, pass, []string{"Keep today's"}},
		{"client with long retries", Options{}, []string{"client.library=go-redis", "slo=p99 < 100ms"},
			pass, nil},
		{"client fix", Options{}, []string{"client.library=lettuce"}, pass,
			[]string{"Use 3 shards", "Without this change, service", "but not a failure", "(limit 12 s)"}},
		{"consumers that hang", Options{}, []string{"client.library=lettuce"}, pass,
			[]string{"lose connections to failed nodes"}},
		{"too few consumers", Options{}, nil, pass,
			[]string{"Run 28 consumers for jobs instead of 20", "The backlog of jobs"}},
		{"hot key", Options{Load: 1.25}, nil, fail,
			[]string{"The hot key board", "Without the CPU limit, passes"}},
		{"split counter", Options{Load: 2}, nil, pass, nil},
		{"one default size", Options{}, nil, pass, []string{"4 times as large in b", "spread over all zones"}},
		{"over budget", Options{Load: 4, Budget: 300}, nil, fail,
			[]string{"Nothing that passes fits the budget of $300"}},
		{"no redundancy", Options{}, []string{"cluster.replicas=0", "cluster.zones=0"}, pass,
			[]string{"Spread the nodes across 3 availability zones, and use 3 shards with 1 replica each."}},
		{"one zone", Options{}, []string{"cluster.zones=0"}, pass, []string{"across 3 availability zones.**"}},
		{"no failover", Options{}, []string{"cluster.kind=client-sharded", "cluster.replicas=0"}, pass,
			[]string{"Move to cluster mode", "(limit 12 s)"}},
		{"shared machines", Options{Load: 6}, []string{"cluster.machines=3"}, pass,
			[]string{"$600 per month, $300 (100%) more"}},
		{"threshold with a window", Options{},
			[]string{`workload.app.steps=[{ at = "2s", rate = "2400/s" }]`,
				`slo=["p99 < 100ms", "recovery_time < 12s", "p99 from 1s to 2s < 1s"]`},
			pass, []string{"Use 5 shards"}},
		{"sessions that are evicted", Options{},
			[]string{"workload.app.purpose=session-store", "node.maxmemory=300kB", "node.maxmemory_policy=allkeys-lru"},
			pass, []string{"Memory is at", "(limit 80%)."}},
		{"too large", Options{}, []string{"cluster.primaries=9", "cluster.replicas=2"}, pass,
			[]string{"Use 3 shards with 1 replica each.", "saves $2,100 (78%)"}},
		{"data growth", Options{DataGrowth: 3}, []string{"node.maxmemory=2.2MB", "workload.app.count=20000"}, pass,
			[]string{"and 3x the data", "20% more data: memory is at", "With 20% more data, memory"}},
		// At most 80% of a node's 13.1 GiB may be used, so 84 GB need 8 shards.
		{"extra data in a smaller cluster", Options{},
			[]string{"cluster.primaries=12", "cluster.extra_data=84GB", "node.maxmemory=13.1GiB"}, pass,
			[]string{"Use 8 shards"}},
		// 8.4 GB need 6 shards of 1.6 GB.
		{"extra data that grows", Options{DataGrowth: 2},
			[]string{"cluster.extra_data=4200MB", "node.maxmemory=2GB"}, pass,
			[]string{"Use 6 shards"}},
		// 2.4 GB do not fit in three shards of 720 MB.
		{"few large keys that grow", Options{DataGrowth: 3}, []string{"node.maxmemory=900MB"}, pass,
			[]string{"Use 5 shards"}},
		// A pod may fill 80% of 75% of its memory, so a third of 10 GB needs 6 GiB.
		{"pods", Options{}, []string{`prices={ machine = "", core = "$25/month", memory = "$3/month" }`,
			"node.cpu_limit=2", "node.memory_limit=16GiB", "cluster.extra_data=10GB"}, pass,
			[]string{"Use 3 shards of 0.5-core, 6 GiB pods"}},
		{"hot slot", Options{Load: 2}, []string{`workload.app.keys="{acme}:%d"`, "node.costs.speed=0.009"}, pass,
			[]string{"hash tag", "Without a change to the application"}},
		{"single server", Options{},
			[]string{"cluster={ kind = 'standalone', primaries = 1, replicas = 0, zones = 0, down_after = '1s' }"},
			pass,
			[]string{"Add automatic failover"}},
		{"single server that is too small", Options{Load: 2},
			[]string{"cluster={ kind = 'standalone', primaries = 1, replicas = 0, zones = 0 }"}, pass,
			[]string{"Move to a sharded cluster.", "Spread the nodes", "Use 3 shards with 1 replica each"}},
		{"bandwidth", Options{}, []string{"workload.app.value_size=5000", `network.node_bandwidth="1.1MB/s"`}, pass,
			[]string{"Use 5 shards with 1 replica", "Bandwidth runs out first", "nic.utilization.max <= 80%"}},
		{"CPU limit", Options{}, []string{"node.cpu_limit=0.5", "node.costs.speed=0.008"}, pass,
			[]string{"CPU, busiest node (limit 70%) | 5", "cpu_limit.utilization.max <= 70%",
				"no snapshots and no AOF"}},
		{"impossible SLO", Options{}, []string{`slo=["p99 < 50us"]`, "cluster.gossip=false"}, fail,
			[]string{"No option meets the target", "Even the fastest operation takes"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			if test.name != "growth" {
				tier.Slow(t)
			}
			t.Parallel()
			test.options.Jobs = 1 // Other tests use the other cores.
			if test.set == nil {
				test.options.Simulate = smallRuns.simulate
			}
			r, err := runWith(t, extrasOf[test.name], parse(t, small+additions[test.name], test.set...), test.options)
			if err != nil {
				t.Fatal(err)
			}
			if r.Verdict != test.verdict {
				t.Errorf("verdict = %s, want %s", r.Verdict, test.verdict)
			}
			markdown := audit(t, r)
			for _, want := range test.want {
				if !strings.Contains(markdown, want) {
					t.Errorf("the review lacks %q", want)
				}
			}
			if r.Verdict != result.Inconclusive && tier.Pick(t, false, true) {
				repeat(t, r)
			}
			var html bytes.Buffer
			if err := page.Document(
				&html,
				reviewdoc.Document(r, true),
			); err != nil ||
				strings.Contains(html.String(), "<script>") {
				t.Errorf("the title is not escaped, or there is an error: %v", err)
			}
			if t.Failed() {
				t.Log(markdown)
			}
		})
	}
}

func TestOtherNodeTypeHasItsOwnLimits(t *testing.T) {
	r, err := newReviewer(parse(t, small, "node.type=cache.r7g.large", "node.maxmemory=12GB",
		"network.node_bandwidth=1GB/s"),
		Options{})
	if err != nil {
		t.Fatal(err)
	}
	got, err := r.newOption(design{strategy: r.Strategy, machine: machine{nodeType: "cache.m7g.large"}, shards: 3})
	if err != nil {
		t.Fatal(err)
	}
	s, want := got.settings, got.settings.Node.Hardware
	if s.Node.Maxmemory != want.UsableMemory() || s.Network.NodeBandwidth != want.Bandwidth {
		t.Errorf("maxmemory and bandwidth are %d and %d, want %d and %d",
			s.Node.Maxmemory, s.Network.NodeBandwidth, want.UsableMemory(), want.Bandwidth)
	}
}

func TestAssumptionsAreThoseOfTheOption(t *testing.T) {
	r, err := newReviewer(parse(t, small+`strategy.today = {}
strategy.packed = { workload.app.count = 2000, cluster.node_timeout = "2s", node.maxmemory = "1GB" }`), Options{})
	if err != nil {
		t.Fatal(err)
	}
	o, err := r.newOption(design{strategy: "packed", shards: 3})
	if err != nil {
		t.Fatal(err)
	}
	if got := o.failover()[1].Value; got != "2s" {
		t.Errorf("the failure timeout is %s, want 2s", got)
	}
	if got, want := strings.Join(o.dataGrowth(&r.Options).set.Strings(), " "), "workload.app.count=2400"; got != want {
		t.Errorf("20%% more data is %s, want %s", got, want)
	}
}

func TestBasisIsExplicit(t *testing.T) {
	const speed = `speed = 0.01 }`
	for _, test := range []struct {
		after string // follows the speed in the file
		set   []string
		want  result.Basis
	}{
		{"", nil, result.Stated},
		{" # TODO: nobody has measured this", nil, result.Stated},
		{" # a guess", nil, result.Stated},
		{"\nbasis.measured = ['node.costs.speed']", nil, result.Measured},
		{"\nbasis.measured = ['node']", nil, result.Measured},
		{"\nbasis = { measured = ['node'], guessed = ['node.costs.speed'] }", nil, result.Guessed},
		{"\nbasis.measured = ['node.costs.speed']", []string{"node.costs.speed=0.02"}, result.Stated},
		{"\nbasis.measured = ['node.costs.speed']\nstrategy.a.node.costs.speed = 0.02", nil, result.Stated},
		{"\nbasis.guessed = ['strategy.a']\nstrategy.a.node.costs.speed = 0.02", nil, result.Guessed},
	} {
		file := strings.Replace(small, speed, speed+test.after, 1)
		r, err := newReviewer(parse(t, file, test.set...), Options{})
		if err != nil {
			t.Fatal(err)
		}
		a := r.today.cpuSpeed()
		narrow := strings.HasPrefix(a.Worse, "15%")
		if a.Basis != test.want || narrow != (test.want == result.Measured) {
			t.Errorf("%q with %q: got %s, %s; want %s", test.after, test.set, a.Basis, a.Worse, test.want)
		}
		if got := r.today.stated("", "", "node.costs.speed", "client.library").Basis; got != result.Guessed {
			t.Errorf("%q: together with a default, the speed is %s, want guessed", test.after, got)
		}
	}
	for _, basis := range []string{
		"basis.measured = ['node.costs.sped']", "basis = { measured = ['node'], guessed = ['node'] }",
	} {
		if _, err := scenario.Parse("small.toml", []byte(small+basis), scenario.Options{}); err == nil {
			t.Errorf("%s is accepted", basis)
		}
	}
}

func TestLatencyRangeFollowsScenario(t *testing.T) {
	for setting, want := range map[string]time.Duration{
		"": time.Millisecond,
		`network.latency = { within = "1ms", between = "2ms" }` +
			"\nbasis.guessed = ['network.latency']": 4 * time.Millisecond,
		`network.zone_latency = [["1ms", "1ms", "3ms"], ["1ms", "1ms", "1ms"], ["3ms", "1ms", "1ms"]]` +
			"\nbasis.guessed = ['network']": 6 * time.Millisecond,
	} {
		file := strings.Replace(small, `network.latency = "100us"`, setting, 1)
		r, err := newReviewer(parse(t, file), Options{})
		if err != nil {
			t.Fatal(err)
		}
		s, err := r.load(r.Strategy, r.today.latency(r.settings).set)
		if err != nil {
			t.Fatal(err)
		}
		network := &s.Strategies[0].Settings.Network
		got := network.Latency
		if network.ZoneLatency != nil {
			got = network.ZoneLatency[0][1]
		}
		if got.Mean() != want {
			t.Errorf("with %q, the latency is tested at %v, want %v", setting, got, want)
		}
	}
}

// Whenever a review is stopped, it keeps the runs that have finished, and passes nothing that is untested.
func TestStoppedReview(t *testing.T) {
	tier.Slow(t)
	hasKeptFailures := false
	for stop := int32(1); stop < 40; stop += 3 {
		ctx, cancel := context.WithCancel(t.Context())
		var runs atomic.Int32
		o := Options{Load: 4}
		o.Simulate = smallRuns.simulate
		o.Progress = func(int, int) {
			if runs.Add(1) == stop {
				cancel()
			}
		}
		r, err := Run(ctx, parse(t, small), o)
		cancel()
		if !errors.Is(err, context.Canceled) || r == nil {
			t.Fatalf("after %d runs: got %v, %v; want a review and the context's error", stop, r, err)
		}
		markdown := audit(t, r)
		if !strings.Contains(markdown, "| CPU speed |") && len(r.Options) > 0 {
			t.Errorf("after %d runs, the assumptions are missing from:\n%s", stop, markdown)
		}
		if !strings.Contains(markdown, "The review was stopped") || r.Verdict == result.Fail {
			t.Errorf("after %d runs, the verdict is %s in:\n%s", stop, r.Verdict, markdown)
		}
		if r.Verdict == result.Pass {
			break
		}
		hasKeptFailures = hasKeptFailures || strings.Contains(markdown, "fails at a light load,** service recovers")
	}
	if !hasKeptFailures {
		t.Error("no stopped review shows the failures that it has simulated")
	}
}

func TestRunRejectsSweptCluster(t *testing.T) {
	if _, err := review(t, Options{}, "vary.cluster.primaries=[3, 4]"); !errors.As(err, new(InputError)) {
		t.Errorf("error = %v, want an InputError", err)
	}
}

// Without stale reads, only more bandwidth can serve a large hot value that is updated in place. The fastest node
// type has that bandwidth, but so do cheaper ones.
func TestCheapestNodeThatAvoidsMitigation(t *testing.T) {
	tier.Slow(t)
	r, err := runWith(t, noExtras, parse(t, `
duration = "2s"
cluster = { primaries = 3, replicas = 1, zones = 3, node_timeout = "1s" }
node.type = "cache.r7g.large"
slo = ["p99 < 2ms"]
workload.flags = { kind = "keys", keys = "flags", purpose = "session-store", value_size = "50KB", rate = "4k/s",
	type = "hash", elements = 1, mix = { hget = 0.999, hset = 0.001 } }
`), Options{})
	if err != nil {
		t.Fatal(err)
	}
	var markdown bytes.Buffer
	if err := reviewdoc.Document(r, true).WriteMarkdown(&markdown); err != nil {
		t.Fatal(err)
	}
	if want := "3 × cache.c7gn.large"; !strings.Contains(markdown.String(), want) {
		t.Errorf("the review lacks %q:\n%s", want, &markdown)
	}
}

func TestVolatilePolicyEvictsOnlyWithTTL(t *testing.T) {
	for setting, want := range map[string]bool{
		`{ mix = { setex = 1 }, ttl = "1h" }`: true,
		"{ mix = { set = 1 } }":               false,
	} {
		r := reviewerOf(t, Options{}, "node.maxmemory=1GB", "node.maxmemory_policy=volatile-lru",
			"workload.app="+setting)
		if got := r.settings.CanEvict(); got != want {
			t.Errorf("with %s, CanEvict() = %t, want %t", setting, got, want)
		}
	}
}

func TestStepsKeepStatedPrices(t *testing.T) {
	for setting, want := range map[string]bool{"load=1": false, "prices.peak_hours=9": true} {
		set := billSteps(parse(t, small, `workload.app.steps=[{ at = "1s", rate = "2k/s" }]`, setting))
		if isKept := set == nil; isKept != want {
			t.Errorf("with %s, the overrides are %q", setting, set)
		}
	}
}

// More counters or queues would spread the load, and so make the peak easier.
func TestFewSmallKeysDoNotGrow(t *testing.T) {
	if _, err := review(t, Options{DataGrowth: 2}, "workload.app.count=8"); !errors.As(err, new(InputError)) {
		t.Errorf("error = %v, want an InputError", err)
	}
}
