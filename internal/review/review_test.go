package review

import (
	"bytes"
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"hotslot/internal/capacity"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/reports/page"
	reviewreport "hotslot/reports/review"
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
capacity.slo = ["p99 < 100ms"]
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
	"hourly job":                   `workload.b = { kind = "burst", keys = "b:%d", count = 9, size = 9, every = "1h" }`,
	"too few consumers": `client = { timeout = "1s", refresh_interval = "500ms" }
workload.jobs = { preset = "sidekiq", rate = "39/s", consumers = 20, processing_time = "500ms" }`,
	"consumers that hang": `workload.jobs = { preset = "sidekiq", rate = "9/s", consumers = 4,
	processing_time = "0.1s" }`,
	"one default size": `workload.b = { kind = "keys", keys = "b:%d", count = 900, rate = "90/s" }`,
	"split counter":    `workload.hot = { kind = "counter", key = "views", rate = "1500/s", shards = 16 }`,
	"hot key": `workload.hot = { kind = "keys", keys = ["board"], rate = "620/s", mix = { eval = 1 },
	script = ["get", "set"], script_time = "10us" }`,
}

func TestRun(t *testing.T) {
	for i, test := range []struct {
		name    string
		options Options
		set     []string
		verdict result.ReviewVerdict
		want    []string // in both formats
	}{
		{"sufficient", Options{}, nil, result.KeepCluster,
			[]string{"3 shards.", "$600 per month", "survives the loss of primary ", "Every zone was tested",
				"the whole cluster rejects commands", "Full slot coverage", "This assumes clients that time out"}},
		{"many keys", Options{}, []string{"workload.app.count=2_000_000", "workload.app.mix={ get = 0.9, set = 0.1 }"},
			result.KeepCluster, []string{"any not yet replicated"}},
		{"growth", Options{Load: 4}, nil, result.ChangeCluster,
			[]string{"Use 5 shards.", "$400 more", "With 4 shards, one zone holds half",
				"Keeping every node below 70% CPU adds $400 per month"}},
		{"no limit on CPU", Options{Load: 4, MaxCPU: 1}, nil, result.KeepCluster,
			[]string{"the busiest node at 80% CPU"}},
		{"too few operations", Options{Load: 4, Operations: 1}, nil, result.ChangeCluster,
			[]string{"Not confirmed. Use 5 shards.", "an estimated P99", "In short runs, which miss the backlog"}},
		{"sale", Options{Load: 4, Growth: 0.1}, []string{"prices.peak_hours=73"}, result.ChangeCluster,
			[]string{"an estimated $640 in that month", "at the normal load for an estimated 16 months"}},
		{"daily curve", Options{}, []string{"duration=8s", `workload.app.steps=[{ at = "6.2s", rate = "5k/s" }]`},
			result.ChangeCluster, []string{"Scaling on a schedule, down to 3 shards", "for its highest rate"}},
		{"own strategy", Options{Load: 4},
			nil, result.ChangeCluster,
			[]string{"Switch to faster"}},
		{"own strategy that costs more", Options{}, nil, result.KeepCluster,
			[]string{"With replicated, the peak takes an estimated 3 shards, for $900 per month."}},
		{"explicit slots", Options{Load: 4}, []string{`cluster.slots=["0-4999", "5000-9999", "10000-16383"]`},
			result.ChangeCluster, []string{"the same number of slots and replicas; use 5 shards."}},
		{"uneven slots", Options{Load: 2}, []string{`cluster.slots=["0-999", "1000-1999", "2000-16383"]`},
			result.ChangeCluster, []string{"Give all shards the same number of slots and replicas."}},
		{"hourly job", Options{}, nil, result.KeepCluster, []string{"may not hold with them", "duration of 7200 s"}},
		{"client with long retries", Options{}, []string{"client.library=go-redis"}, result.ChangeCluster,
			[]string{"the proposed cluster survives"}},
		{"client fix", Options{}, []string{"client.library=lettuce"}, result.ChangeCluster,
			[]string{"the cluster does not survive the loss of a zone without this"}},
		{"consumers that hang", Options{}, []string{"client.library=lettuce"}, result.ChangeCluster,
			[]string{"close connections to failed nodes", "the proposed cluster survives"}},
		{"too few consumers", Options{}, nil, result.ChangeCluster,
			[]string{"Run 28 consumers for jobs instead of 20", "the consumers of jobs", "the backlog has cleared"}},
		{"hot key", Options{}, nil, result.KeepCluster,
			[]string{"The key board keeps one node above 70% CPU", "sized for the SLO alone"}},
		{"split counter", Options{Load: 2}, nil, result.ChangeCluster, []string{"CPU sets the number of shards"}},
		{"one default size", Options{}, nil, result.KeepCluster,
			[]string{"up to 4 times as large (only in b)", "all in zone 0"}},
		{"over budget", Options{Load: 4, Budget: 300}, nil, result.OverBudget, []string{"within the budget of $300",
			"the cheapest option survives"}},
		{"no redundancy", Options{}, []string{"cluster.replicas=0", "cluster.zones=0"}, result.ChangeCluster,
			[]string{"Give every shard a replica and spread the nodes across 3 availability zones."}},
		{"redundancy over budget", Options{Budget: 400}, []string{"cluster.replicas=0"}, result.OverBudget,
			[]string{"within the budget of $400", "Give every shard a replica"}},
		{"no failover", Options{}, []string{"cluster.kind=client-sharded", "cluster.replicas=0"}, result.Fragile,
			[]string{"Nothing that was tried meets the target: no option is known to survive the loss of a primary"}},
		{"too large", Options{}, []string{"cluster.primaries=9", "cluster.replicas=2"}, result.ChangeCluster,
			[]string{"Save $2,100 per month (78%): use 3 shards and keep 1 replica per shard instead of 2.",
				"a second failure", "Going from 9 to 3 shards"}},
		{"data growth", Options{DataGrowth: 3}, []string{"node.maxmemory=2.2MB", "workload.app.count=20000"},
			result.ChangeCluster,
			[]string{"and 3x the data", "Memory sets the number of shards", "With 20% more data"}},
		// At most 80% of a node's 13.1 GiB may be used, so 84 GB need 8 shards.
		{"extra data in a smaller cluster", Options{},
			[]string{"cluster.primaries=12", "cluster.extra_data=84GB", "node.maxmemory=13.1GiB"},
			result.ChangeCluster, []string{"use 8 shards"}},
		// 8.4 GB need 6 shards of 1.6 GB.
		{"extra data that grows", Options{DataGrowth: 2}, []string{"cluster.extra_data=4200MB", "node.maxmemory=2GB"},
			result.ChangeCluster, []string{"Use 6 shards."}},
		{"hot slot", Options{Load: 2}, []string{`workload.app.keys="{acme}:%d"`}, result.ChangeCluster,
			[]string{"hash tag", "hottest slot alone would saturate a node"}},
		{"single server", Options{},
			[]string{"cluster={ kind = 'standalone', primaries = 1, replicas = 0, zones = 0, down_after = '1s' }"},
			result.ChangeCluster, []string{"Add a replica with automatic failover"}},
		{"bandwidth", Options{}, []string{"workload.app.value_size=5000", `network.node_bandwidth="1.1MB/s"`},
			result.ChangeCluster,
			[]string{"Use 5 shards.", "80% of its bandwidth"}},
		{"CPU limit", Options{}, []string{"node.cpu_limit=0.5", "node.costs.speed=0.008"}, result.KeepCluster,
			[]string{"the busiest node at 5", "CPU limit (0.5 vCPU)", "no snapshots and no AOF", "set node.save"}},
		{"impossible SLO", Options{}, []string{`capacity.slo=["p99 < 50us"]`, "cluster.gossip=false"},
			result.Infeasible,
			[]string{"Nothing that was tried meets the target", "Even the fastest operation takes"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			if i > 0 {
				tier.Slow(t)
			}
			r, err := Run(t.Context(), parse(t, small+additions[test.name], test.set...), test.options)
			if err != nil {
				t.Fatal(err)
			}
			var markdown, html bytes.Buffer
			d := reviewreport.Document(r, true)
			if err := errors.Join(d.WriteMarkdown(&markdown), page.Document(&html, d),
				result.Encode(new(bytes.Buffer), r)); err != nil {
				t.Fatal(err)
			}
			if r.Verdict != test.verdict {
				t.Errorf("verdict = %s, want %s", r.Verdict, test.verdict)
			}
			for _, want := range test.want {
				if !strings.Contains(markdown.String(), want) || !strings.Contains(html.String(), want) {
					t.Errorf("the review lacks %q", want)
				}
			}
			recompute(t, r)
			if (r.HotSpot != "") != (test.name == "hot key") {
				t.Errorf("HotSpot = %q", r.HotSpot)
			}
			if r.Confirmed != (test.options.Operations == 0) {
				t.Errorf("Confirmed = %v", r.Confirmed)
			} else if r.Confirmed {
				repeat(t, r)
			}
			if !r.Verdict.MeetsTarget() && strings.Contains(strings.ToLower(html.String()), "proposed") {
				t.Error("the review proposes a cluster that misses the target")
			}
			if strings.Contains(markdown.String()+html.String(), "<script>") {
				t.Error("the title is not escaped")
			}
			if t.Failed() || testing.Verbose() {
				t.Log(markdown.String())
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
	got, err := r.resolve(design{strategy: r.Strategy, machine: machine{nodeType: "cache.m7g.large"}, shards: 3})
	if err != nil {
		t.Fatal(err)
	}
	s, want := got.settings, got.settings.Node.Hardware
	if s.Node.Maxmemory != want.UsableMemory() || s.Network.NodeBandwidth != want.Bandwidth {
		t.Errorf("maxmemory and bandwidth are %d and %d, want %d and %d",
			s.Node.Maxmemory, s.Network.NodeBandwidth, want.UsableMemory(), want.Bandwidth)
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
		a := r.cpuSpeed(&testedDesign{resolved: resolved{settings: r.settings}})
		narrow := strings.HasPrefix(a.Range, "15%")
		if a.Basis != test.want || narrow != (test.want == result.Measured) {
			t.Errorf("%q with %q: got %s, %s; want %s", test.after, test.set, a.Basis, a.Range, test.want)
		}
		if got := r.stated("", "", "node.costs.speed", "client.library").Basis; got != result.Guessed {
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
		s, err := r.scenario.With("", r.latency(&testedDesign{resolved: resolved{settings: r.settings}}).set...)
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

// Whenever a review is stopped, it has a document, which recommends nothing that is untested.
func TestStoppedReview(t *testing.T) {
	tier.Slow(t)
	for stop := 1; stop <= 6; stop++ {
		ctx, cancel := context.WithCancel(t.Context())
		r, err := Run(ctx, parse(t, small), Options{Load: 4, OnStage: func(_ string, number, _ int) {
			if number == stop {
				cancel()
			}
		}})
		if cancel(); !errors.Is(err, context.Canceled) || r == nil {
			t.Fatalf("stage %d: got %v, %v; want a review and the context's error", stop, r, err)
		}
		markdown := recompute(t, r)
		tested, confirmed := stop >= 4, stop >= 5
		if r.Verdict.MeetsTarget() != tested || (r.Proposed != nil) != tested || r.Confirmed != confirmed ||
			!strings.Contains(markdown, "The review did not finish") {
			t.Errorf("stage %d: the verdict is %s in:\n%s", stop, r.Verdict, markdown)
		}
	}
}

func TestRunRejectsSweptCluster(t *testing.T) {
	if _, err := review(t, Options{}, "vary.cluster.primaries=[3, 4]"); !errors.As(err, new(InputError)) {
		t.Errorf("error = %v, want an InputError", err)
	}
}

// A review that has used up its budget says what it has left out.
func TestExhaustedBudget(t *testing.T) {
	r, err := newReviewer(parse(t, small), Options{})
	if err == nil {
		err = r.measureToday(t.Context())
	}
	if err != nil {
		t.Fatal(err)
	}
	for _, budget := range []uint64{failureBudget, 1} {
		affordable := r.canAfford(budget)
		notes := strings.Join(r.notes(r.today), " ")
		if affordable != (budget > 1) || strings.Contains(notes, "a better one may exist") == affordable {
			t.Errorf("with a budget of %d, got %v and the notes %q", budget, affordable, notes)
		}
	}
}

// The estimate of a failure may simulate fewer shards than the design has.
func TestSearchOnRunWithFewerShards(t *testing.T) {
	r, err := newReviewer(parse(t, small, `workload.app.popularity="zipf(1.1)"`), Options{})
	if err != nil {
		t.Fatal(err)
	}
	overloaded, _, err := r.healthyRun(t.Context(), 4.5)(r.today, nil)
	if err != nil {
		t.Fatal(err)
	}
	large := *r.today
	large.shards = 70
	runs := new(atomic.Int32)
	_, err = r.search(&large, goal{load: 4.5, allowsRisk: true},
		func(*testedDesign, *capacity.Allowance) (*result.Strategy, bool, error) {
			runs.Add(1)
			return overloaded, false, nil
		})
	if err != nil || runs.Load() < 2 {
		t.Errorf("got %v after %d runs, want some mitigations to be tried", err, runs.Load())
	}
}

// Only stale reads or more bandwidth can serve a large hot value that is updated in place. The fastest node
// type has that bandwidth, but so do cheaper ones.
func TestCheapestNodeThatAvoidsMitigation(t *testing.T) {
	tier.Slow(t)
	r, err := Run(t.Context(), parse(t, `
duration = "2s"
cluster = { primaries = 3, replicas = 1, zones = 3, node_timeout = "1s" }
node.type = "cache.r7g.large"
capacity.slo = ["p99 < 2ms"]
workload.flags = { kind = "keys", keys = "flags", purpose = "cache", value_size = "50KB", rate = "4k/s",
	type = "hash", elements = 1, mix = { hget = 0.999, hset = 0.001 } }
`), Options{Operations: 1})
	if err != nil {
		t.Fatal(err)
	}
	var markdown bytes.Buffer
	if err := reviewreport.Document(r, true).WriteMarkdown(&markdown); err != nil {
		t.Fatal(err)
	}
	if want := "Use 3 shards of cache.c7gn.large.**"; !strings.Contains(markdown.String(), want) {
		t.Errorf("the review lacks %q:\n%s", want, &markdown)
	}
}

// Short runs put this cluster just above the limit on CPU, but a plain run puts it just below.
func TestKeepsClusterThatEstimateRulesOut(t *testing.T) {
	tier.Slow(t)
	r, err := Run(t.Context(), parse(t, `
duration = "2s"
cluster = { primaries = 3, replicas = 1, zones = 3, node_timeout = "1s" }
node.type = "cache.m7g.large"
thresholds."*" = ["p99 < 5ms", "errors.rate == 0"]
[workload]
rl = { kind = "keys", keys = "rl:%d", count = 50000, rate = "6k/s", mix = { evalsha = 1 },
	script = ["incr", "pexpire"], ttl = "60s" }
board = { kind = "keys", keys = "board:%d", count = 1, type = "zset", elements = 200000, value_size = "16B",
	rate = "3k/s", mix = { zincrby = 0.5, zrevrange = 0.3, zrevrank = 0.2 }, counts.zrevrange = 100 }
jobs = { preset = "bullmq", rate = "500/s", consumers = 58, processing_time = "exponential(20ms)" }
`), Options{Load: 4, Operations: 2e6})
	if err != nil {
		t.Fatal(err)
	}
	if r.Verdict != result.KeepCluster {
		t.Errorf("verdict = %s, want %s", r.Verdict, result.KeepCluster)
	}
}

// The transfer cost of a third zone is the price of a failover, not of headroom.
func TestCounterpartHasEnoughZones(t *testing.T) {
	tier.Slow(t)
	r, err := review(t, Options{}, "cluster.zones=2")
	if err != nil {
		t.Fatal(err)
	}
	if c := r.Counterpart; c != nil && len(c.Changes) != len(r.Proposed.Changes) {
		t.Errorf("the counterpart has the changes %v, want %v", c.Changes, r.Proposed.Changes)
	}
}
