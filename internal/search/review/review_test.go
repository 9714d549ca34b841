package review

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/search/capacity"
	"hotslot/internal/testutil/golden"
	"hotslot/internal/testutil/tier"
	"hotslot/reports/plots"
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
slo = ["p99 < 100ms", "recovery_time < 10s"]
network.latency = "100us"
client.processes = 10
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

// reviewed returns the review of a scenario, after checking that its figures agree.
func reviewed(t *testing.T, text string, o Options, set ...string) *result.Review {
	t.Helper()
	o.Jobs = 1 // Other tests use the other cores.
	s, _, err := lab.New(o.Options).FitSpeed(t.Context(), parse(t, text, set...))
	if err != nil {
		t.Fatal(err)
	}
	r, err := Run(t.Context(), s, o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(text, markdown(t, r))
		}
	})
	audit(t, r)
	return r
}

// outline returns the stages of a plan, such as "5+1 of large, 6+1 of large from 4". A stage is given by its shards and
// replicas, any other choices, the names of its changes, and its first phase.
func outline(p *result.Plan) string {
	var stages []string
	for _, s := range cmp.Or(p, new(result.Plan)).Stages {
		d := &s.Design
		words := fmt.Sprintf("%d+%d", d.Shards, d.Replicas)
		add := func(applies bool, format string, value any) {
			if applies {
				words += fmt.Sprintf(format, value)
			}
		}
		add(d.Machine() != "", " of %s", d.Machine())
		add(d.IOThreads > 1, " with %d threads", d.IOThreads)
		add(d.Balance != "", " by %s", d.Balance)
		for _, c := range s.Changes {
			add(true, " %s", c.Name)
		}
		add(s.First > 0, " from %d", s.First+1)
		stages = append(stages, words)
	}
	return strings.Join(stages, ", ")
}

// planOf returns the first plan of a kind, or nil.
func planOf(r *result.Review, kind result.PlanKind) *result.Plan {
	if i := slices.IndexFunc(r.Plans, func(p result.Plan) bool { return p.Is(kind) }); i >= 0 {
		return &r.Plans[i]
	}
	return nil
}

func resized(r *result.Review) *result.Plan { return planOf(r, result.ResizedPlan) }

// planNamed returns the plan of a strategy.
func planNamed(t *testing.T, r *result.Review, strategy string) *result.Plan {
	t.Helper()
	i := slices.IndexFunc(r.Plans, func(p result.Plan) bool { return slices.Contains(p.Strategies, strategy) })
	if i < 0 {
		t.Fatalf("the strategy %s has no plan", strategy)
	}
	return &r.Plans[i]
}

func want[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s = %v, want %v", what, got, want)
	}
}

// A reviewCase is a question with the answer that was worked out on paper.
type reviewCase struct {
	name    string
	options Options
	text    string // added to the scenario
	set     []string
	plan    string         // of an option that has the verdict of the review; see outline
	other   string         // the option with other servers, if it is to be checked
	says    []string       // on the page
	isLarge bool           // only the full tier has it
	verdict result.Verdict // Pass by default
	check   func(*testing.T, *result.Review)
}

func (c reviewCase) run(t *testing.T, text string) {
	t.Parallel()
	r := reviewed(t, text+c.text, c.options, c.set...)
	want(t, "the verdict", r.Verdict, cmp.Or(c.verdict, result.Pass))
	var got []string
	for _, p := range r.Plans {
		if p.Verdict == r.Verdict && p.Verdict != result.Fail {
			got = append(got, outline(&p))
		}
	}
	if !slices.Contains(got, c.plan) && (got != nil || c.plan != "") {
		t.Fatalf("the options are %q, want %q among them", got, c.plan)
	}
	if c.other != "" {
		want(t, "the other servers", outline(planOf(r, result.OtherServersPlan)), c.other)
	}
	for _, words := range c.says {
		if !strings.Contains(markdown(t, r), words) {
			t.Errorf("the page does not say %q", words)
		}
	}
	if c.check != nil {
		c.check(t, r)
	}
}

// hasStrategy checks the plan of a strategy, and its verdict.
func hasStrategy(name, plan string, verdict result.Verdict) func(*testing.T, *result.Review) {
	return func(t *testing.T, r *result.Review) {
		p := planNamed(t, r, name)
		want(t, "the plan of "+name, outline(p), plan)
		want(t, "the verdict on "+name, p.Verdict, verdict)
	}
}

// hasDeadlines checks the months in which today's cluster reaches a limit and breaks down. The latter is -1 for none.
func hasDeadlines(limit, breakdown int) func(*testing.T, *result.Review) {
	return func(t *testing.T, r *result.Review) {
		none := &result.Deadline{Month: -1}
		want(t, "the month of the limit", cmp.Or(r.Plans[0].Limit, none).Month, limit)
		want(t, "the month of the breakdown", cmp.Or(r.Breakdown, none).Month, breakdown)
	}
}

// hasFix checks that today's cluster fails its failure test, and that the plan passes it with options of the library.
func hasFix(t *testing.T, r *result.Review) {
	if r.Fix == nil || r.Fix.Options == nil || r.Fix.Without.SLO.IsMet() {
		t.Fatalf("got the fix %+v, want one for the library that today's cluster lacks", r.Fix)
	}
	want(t, "the times that the page has the fix", strings.Count(markdown(t, r), r.Fix.Options[0]), 1)
}

func hasNoFix(t *testing.T, r *result.Review) { want(t, "the fix", r.Fix, nil) }

// disruptions returns those of the last change of p.
func disruptions(p *result.Plan) string {
	for _, s := range slices.Backward(p.Stages) {
		if s.Transition != nil {
			return fmt.Sprint(s.Transition.Disruptions)
		}
	}
	return ""
}

const (
	twoTypes = `node_types.small = { memory = "1MB", price = "$100/month" }
node_types.large = { memory = "4MB", price = "$%d/month" }
`
	sale   = "prices.surge_hours=6"
	tenant = `workload.acme = { part_of = "app", share = "25%", keys = "{acme}:%d" }`
)

// withMemory gives each node 1 MB, and the cluster the given data.
func withMemory(data string, set ...string) []string {
	return append(set, "node.maxmemory=1MB", "workload.app.count=100", "cluster.extra_data="+data)
}

func onSmall(data string, set ...string) []string {
	return append(
		set,
		"node.type=small",
		`prices={ machine = "" }`,
		"workload.app.count=100",
		"cluster.extra_data="+data,
	)
}

// The limit of 70% allows a node 700 ops/s, and that of 80% allows it 0.8 MB. Four shards are never a choice, because
// one zone would hold half of them.
var smallCases = []reviewCase{
	{name: "all nodes in the last zone", plan: "1+1 even-zones", set: []string{
		"cluster={ kind = 'sentinel', primaries = 1, down_after = '1s' }",
		`cluster.placement={ "primary 0" = "zone 2", "replica 0.0" = "zone 2" }`,
	}},
	{name: "two machines", set: []string{"cluster.machines=2"}, plan: "3+1 even-machines"},
	{name: "one shard without a replica", set: []string{"cluster.replicas=[1, 1, 0]"}, plan: "3+1 more-replicas"},
	{name: "writes wait for the only replica", plan: "3+2 more-replicas", set: []string{
		"client.read_from=any", "workload.app.wait_replicas=1", "workload.app.mix={ get = 0.5, set = 0.5 }",
	}},
	// Three shards are at 66% in month 11, and five at 44% in month 12. Five pass 70% in month 17, or in month 13 with
	// 15% growth.
	{name: "busiest stage is not the last", options: Options{Growth: 0.115}, plan: "3+1, 5+1 from 12",
		says: []string{"grow 11.5% a month", "or when CPU on the busiest node reaches 70%"},
		check: func(t *testing.T, r *result.Review) {
			if p := resized(r); p.Limit.Month < 16 || p.Limit.Month > 17 || p.FasterLimit.Month != 13 {
				t.Errorf("it lasts until month %d or %d, want 16 to 17, or 13", p.Limit.Month, p.FasterLimit.Month)
			}
			want(t, "the stages in the failure test", len(failuresOf(t, r, resized(r))), 2)
		}},
	{name: "too few operations for the advice", options: Options{Load: 2, Options: lab.Options{Operations: 10e3}},
		set: []string{`workload.app.keys="{acme}:%d"`}, verdict: result.Inconclusive},
	{name: "stricter limit on CPU", options: Options{Load: 2, MaxCPU: 0.9}, plan: "5+1",
		set: []string{`slo=["node.utilization.max < 30%", "recovery_time < 10s"]`}},
	// The job adds 400 ops/s to each shard's 467, for the whole run.
	{name: "job counts with steps too", plan: "5+1", set: []string{
		"duration=8s", "workload.app.rate=1400/s", `workload.app.steps=[{ at = "7s", rate = "1401/s" }]`,
	}, text: `workload.nightly = { kind = "burst", keys = "j:%d", count = 9000, size = 9000,
	every = "24h", from = "200ms", workers = 8, rate_limit = "1200/s" }`},
	{name: "large enough", plan: "3+1", says: []string{"load and data"}, check: func(t *testing.T, r *result.Review) {
		want(t, "the cost of the year", math.Round(resized(r).Cost.Total()), 12*600)
		want(t, "the transition", resized(r).Stages[0].Transition, nil)
		want(t, "the options", len(r.Plans), 1)
	}},
	// Three shards reach 70% at 3.5 times the load.
	{name: "more load", options: Options{Load: 4}, plan: "5+1", says: []string{"would fit 4 shards"},
		check: func(t *testing.T, r *result.Review) {
			unchanged := &r.Plans[0]
			if use := unchanged.Peak().Cell.Use[result.CPUResource]; use < 0.77 || use > 0.87 {
				t.Errorf("today's cluster has %.2f of CPU at the peak, want about 0.8", use)
			}
			if l := unchanged.Limit; l.Holds.Load < 3 || l.Holds.Load > 3.5 || l.Before == nil {
				t.Errorf("today's cluster has the limit %+v, want a measured one from 3 to 3.5", l)
			}
			// The estimate is the load at which the CPU of the peak would be 70%.
			p := resized(r)
			if most := 4 * 0.7 / p.Peak().Cell.Use[result.CPUResource]; math.Abs(p.Limit.Holds.Load/most-1) > 0.03 {
				t.Errorf("five shards last up to %v times the load, want %.2f", p.Limit.Holds.Load, most)
			}
			repeat(t, r)
		}},
	{name: "no limit on CPU", options: Options{Load: 4, MaxCPU: 1}, plan: "3+1"},
	{name: "headroom is not billed", options: Options{Load: 3, Headroom: 0.3}, plan: "5+1",
		check: func(t *testing.T, r *result.Review) {
			want(t, "the limit on CPU", r.Limits[result.CPUResource], 0.538)
			want(t, "the load", r.Phases[0].Load, 3)
		}},
	// 2 MB grow to 2.42 in month 2, 3.22 in month 5, 3.9 in month 7, 4.29 in month 8 and 5.19 in month 10.
	{name: "growth of the data alone", options: Options{DataGrowth: new(0.1), Months: 10}, set: withMemory("2MB"),
		plan: "3+1, 5+1 from 2, 7+1 from 8", check: hasDeadlines(2, 5)},
	{name: "sale", options: Options{Load: 4}, set: []string{sale}, plan: "5+1, 3+1 from 2",
		check: func(t *testing.T, r *result.Review) {
			want(t, "the cost of the month", resized(r).HighestMonth, math.Round(600+400*7*24/730.0))
			want(t, "the way back", resized(r).Stages[1].Transition.Settings.Strings()[0], "cluster.primaries=3")
		}},
	{name: "sale after growth", options: Options{Load: 3, Growth: 0.1, Months: 3}, set: []string{sale},
		plan: "3+1, 5+1 from 4, 3+1 from 5", says: []string{"After month 3, a sale brings 3.99x today's load"}},
	{
		name:    "sale saves nothing",
		options: Options{Load: 2},
		set:     []string{sale, "cluster.primaries=9"},
		plan:    "9+1, 9+1 from 2",
	},
	// Five small shards would do, and cost a third less for that week.
	{name: "sale keeps today's machines", options: Options{Load: 4}, text: fmt.Sprintf(twoTypes, 150),
		set: append(onSmall("1MB", sale), "node.type=large"), plan: "5+1 of large, 3+1 of large from 2"},
	// The tenant's shard has 730 ops/s among five with equal ranges, and 660 among six. Balancing would save $46.
	{name: "sale keeps equal ranges", options: Options{Load: 4}, text: strings.Replace(tenant, "25%", "13%", 1),
		set: []string{sale}, plan: "6+1, 3+1 from 2"},
	{name: "too large", set: []string{"cluster.primaries=9", "cluster.replicas=2"}, plan: "3+1",
		says: []string{"would save $1,800 to $2,100", "none left after a failure"}},
	{name: "growth keeps replicas", options: Options{Load: 4}, set: []string{"cluster.replicas=2"}, plan: "5+2",
		check: func(t *testing.T, r *result.Review) {
			want(t, "the plan with fewer replicas", planOf(r, result.FewerReplicasPlan), nil)
		}},
	// Five small shards cost $1,000, and three large ones $720.
	{name: "today's type comes first", text: fmt.Sprintf(twoTypes, 120), set: onSmall("3MB"), plan: "5+1 of small",
		other: "3+1 of large"},
	// Four shards cannot survive the loss of a zone. The data is 7.46 MB in month 6, and 8.96 MB in month 7.
	{name: "first change lasts six months", options: Options{DataGrowth: new(0.2), Months: 7},
		text: fmt.Sprintf(twoTypes, 200), set: onSmall("2.5MB", "cluster.primaries=4"),
		plan: "10+1 of small, 12+1 of small from 7", other: "3+1 of large"},
	{name: "budget rules out today's type", options: Options{Budget: 950}, text: fmt.Sprintf(twoTypes, 150),
		set: onSmall("3MB"), plan: "3+1 of large", says: []string{"(budget $"}},
	{name: "over budget", options: Options{Load: 4, Budget: 300}, verdict: result.Fail, says: []string{"(budget $"}},
	{name: "too few operations", options: Options{Load: 4, Options: lab.Options{Operations: 30e3}}, plan: "5+1",
		verdict: result.Inconclusive},
	// Six nodes could serve 3,600 ops/s, but not the three that remain. Nine nodes cost less than the twelve of six
	// shards.
	{name: "replica reads with a zone down", options: Options{Load: 6}, set: []string{"client.read_from=any"},
		plan: "6+1", other: "3+2", says: []string{"with a zone down"},
		check: func(t *testing.T, r *result.Review) {
			if most := r.Plans[0].Limit.Holds.Load; most > 3.5 {
				t.Errorf("today's cluster lasts up to %v times the load, want what three nodes can do", most)
			}
			if use := planOf(r, result.OtherServersPlan).Peak().Cell.Use[result.CPUResource]; use < 0.57 {
				t.Errorf("CPU is at %.2f, want that of two nodes per shard, 0.6", use)
			}
		}},
	{
		name: "daily curve",
		set:  []string{"duration=24h", `workload.app.steps=[{ at = "7h", rate = "3k/s" }]`},
		plan: "5+1",
	},
	{
		name:    "uneven slots",
		options: Options{Load: 2},
		set:     []string{`cluster.slots=["0-999", "1000-1999", "2000-16383"]`},
		plan:    "3+1 equal-slots",
	},
	// With equal ranges, the tenant's shard has 600 ops/s and a share of 1,800, and needs 18 shards.
	{name: "large tenant", options: Options{Load: 4}, text: tenant, plan: "5+1 by load"},
	// The tenant's 150 ops/s grow past one node's limit of 700 in month 14, however many shards there are.
	{name: "ceiling after the review", options: Options{Growth: 0.12}, plan: "3+1, 5+1 remove-hash-tag from 8",
		text: tenant + `
strategy = { today = {}, own.cluster = { primaries = 3, isolate = ["{acme}"] }, own.client.processes = 12 }`,
		check: func(t *testing.T, r *result.Review) {
			for _, p := range []*result.Plan{&r.Plans[0], planNamed(t, r, "own")} {
				if c := p.Ceiling; c == nil || c.Deadline.Month < 13 || c.Deadline.Month > 15 {
					t.Errorf("%s has the ceiling %+v, want one near month 14", outline(p), c)
				}
			}
			want(t, "the ceiling without the tag", planOf(r, result.SpreadPlan).Ceiling, nil)
		}},
	{name: "distant ceiling", text: tenant, plan: "3+1", check: func(t *testing.T, r *result.Review) {
		want(t, "the options", len(r.Plans), 1)
	}},
	// Three shards have 1,600 ops/s each, where one thread serves 1,810. A plain run with two threads is at 57%.
	{name: "I/O threads", options: Options{Load: 8}, plan: "3+1 with 2 threads",
		set: []string{"node.costs.profile=network", "cluster.version=valkey-8.0", "cluster.cores=4"}},
	{
		name:  "client that does not follow a failover",
		set:   []string{"client.library=lettuce"},
		plan:  "3+1",
		says:  []string{"| Only the change to the clients | $0 | new client settings |"},
		check: hasFix,
	},
	{
		name: "no redundancy",
		set:  []string{"cluster.replicas=0", "cluster.zones=0"},
		plan: "3+1 more-zones more-replicas",
	},
	{
		name: "no failover",
		set:  []string{"cluster.kind=client-sharded", "cluster.replicas=0"},
		plan: "3+1 cluster-mode more-replicas",
	},
	{name: "single server", plan: "1+1 sentinel more-zones more-replicas",
		set: []string{"cluster={ kind = 'standalone', primaries = 1, replicas = 0, zones = 0, down_after = '1s' }"}},
	// One node is at 60% today, at 69.5% in month 3, and at 73% in month 4.
	{name: "Sentinel until it is too small", options: Options{Growth: 0.05, Months: 12, MaxCPU: 0.8},
		set:  []string{"cluster={ kind = 'sentinel', primaries = 1, replicas = 2, down_after = '1s' }"},
		plan: "1+2, 3+2 cluster-mode from 6"},
	{name: "shared machines", options: Options{Load: 2}, set: []string{"cluster.machines=3"}, plan: "3+1"},
	{name: "bandwidth", set: []string{"workload.app.value_size=5000", `network.node_bandwidth="1.1MB/s"`}, plan: "5+1"},
	{name: "declared cache may stay full", plan: "3+1", says: []string{"may stay as full as it is", "Hit ratio"},
		set: []string{"workload.app.purpose=cache", "node.maxmemory=200kB", "node.maxmemory_policy=allkeys-lru"}},
	{name: "stated limit binds a cache", plan: "5+1", set: []string{
		"workload.app.purpose=cache", "node.maxmemory=300kB", "node.maxmemory_policy=allkeys-lru",
		`slo=["memory.needed < 80%", "recovery_time < 10s"]`,
	}},
	{name: "data without a purpose must fit", plan: "5+1",
		set: []string{"node.maxmemory=300kB", "node.maxmemory_policy=allkeys-lru"}},
	{
		name: "sessions must fit",
		plan: "5+1",
		set: []string{
			"workload.app.purpose=session-store",
			"node.maxmemory=300kB",
			"node.maxmemory_policy=allkeys-lru",
		},
	},
	// A pod may fill 80% of 75% of its memory, so a third of 10 GB needs 6 GiB.
	{name: "pods", plan: "3+1 of 0.5-core, 6 GiB pods", set: []string{
		`prices={ machine = "", core = "$25/month", memory = "$3/month" }`,
		"node.cpu_limit=2", "node.memory_limit=16GiB", "cluster.extra_data=10GB",
	}},
	// Each pod needs 4 GiB besides its third of 10 GB, which is 3.1 GiB. More shards would each need that too.
	{name: "pods with resident memory", plan: "3+1 of 0.5-core, 8 GiB pods", set: []string{
		`prices={ machine = "", core = "$25/month", memory = "$3/month" }`,
		"node.cpu_limit=2", "node.memory_limit=16GiB", "cluster.extra_data=10GB", "node.resident_excess=4GiB",
	}},
	// A third of 22 GB and the excess are 15.3 GB, and a large node has 14 GB. Four shards in three zones
	// would not survive the loss of one, and five cost less than three of the next size.
	{name: "node type with resident memory", plan: "5+1 of cache.r6g.large", set: []string{
		`prices={ machine = "" }`, "node.type=cache.r6g.xlarge", "cluster.extra_data=22GB", "node.resident_excess=8GB",
	}, check: func(t *testing.T, r *result.Review) {
		if !strings.Contains(markdown(t, r), "8 GB on every node") {
			t.Error("the assumptions lack the excess")
		}
	}},
	{name: "consumers grow with the load", options: Options{Load: 2}, plan: "3+1",
		text: `workload.jobs = { preset = "sidekiq", rate = "10/s", consumers = 4, processing_time = "250ms" }`,
		set:  []string{"client.timeout=1s", "client.refresh_interval=500ms"}},
	{name: "hot slot needs the application", options: Options{Load: 2}, set: []string{`workload.app.keys="{acme}:%d"`},
		plan: "3+1 remove-hash-tag", check: func(t *testing.T, r *result.Review) {
			if r.Closest == nil || r.Closest.Checks.Passed() {
				t.Errorf("the closest design is %+v, want one that misses", r.Closest)
			}
		}},
	{name: "impossible SLO", set: []string{`slo=["p99 < 50us"]`}, verdict: result.Fail},
	{name: "strategy can be the answer", options: Options{Load: 4}, plan: "3+1 faster", text: `[strategy]
today = {}
faster.node.costs.speed = 0.02
five.cluster.primaries = 5
later.load = 2
less.workload.app.rate = "100/s"`, check: func(t *testing.T, r *result.Review) {
		want(t, "the strategies left out", fmt.Sprint(r.LeftOut), "[{later other-question} {less other-question}]")
		want(t, "equal plans are merged", planNamed(t, r, "five"), resized(r))
	}},
	// Three shards pass 70% in month 7, and five in month 10.
	{name: "strategy is judged as written", options: Options{Growth: 0.2, Months: 11}, plan: "3+1, 7+1 from 7",
		text: `[strategy]
today = {}
small.cluster.primaries = 5
late = { cluster.primaries = 12, month = 9 }
early = { cluster.primaries = 12, month = 2 }`, check: func(t *testing.T, r *result.Review) {
			hasStrategy("small", "3+1, 5+1 small from 7", result.Fail)(t, r)
			hasStrategy("late", "3+1, 12+1 late from 9", result.Fail)(t, r)
			hasStrategy("early", "3+1, 12+1 early from 2", result.Pass)(t, r)
			want(t, "the month in which small misses", planNamed(t, r, "small").Limit.Month, 10)
			want(t, "the month in which late misses", planNamed(t, r, "late").Limit.Month, 7)
		}},
	{name: "strategy without servers is not resized", options: Options{Load: 4}, plan: "5+1",
		text: `strategy = { today = {}, few-clients.client.processes = 5 }`, says: []string{"(limit 70%)"},
		check: hasStrategy("few-clients", "3+1 few-clients", result.Fail)},
	{name: "fix overrules no strategy", set: []string{"client.library=lettuce"}, plan: "3+1",
		text: `strategy = { today = {}, rare.client.refresh_min_interval = "10m" }`, says: []string{"lack the change"},
		check: hasStrategy("rare", "3+1 rare", result.Fail)},
	// Clients that time out after 2 s need over 6 s to recover. A strategy gets no fix that overrules it.
	{name: "recovery close to its limit", plan: "3+1",
		set: []string{`slo=["recovery_time < 8s"]`},
		text: `client.timeout = "500ms"
client.refresh_interval = "1s"
strategy = { today = {}, slow.client.timeout = "2s" }`,
		says:  []string{"does not show that it stays within 8 s"},
		check: hasStrategy("slow", "3+1 slow", result.Inconclusive)},
	{name: "close call gets a fix", plan: "3+1", says: []string{"too close to the limit"},
		set: []string{`slo=["recovery_time < 8s"]`, "client.timeout=2s", "client.refresh_interval=1s"}},
	{name: "servers get no fix", plan: "3+2 more-replicas", check: hasNoFix,
		set: []string{"node.min_replicas_to_write=1", "workload.app.mix={ get = 0.9, set = 0.1 }"}},
	// Today's four shards cannot lose a zone, whatever the clients do.
	{name: "lost quorum hides no fix", plan: "3+1", set: []string{"cluster.primaries=4", "client.library=lettuce"},
		says: []string{"2 of the 4 primaries"}, check: hasFix},
	{name: "lost writes need the full rate", plan: "3+1", verdict: result.Inconclusive, set: []string{
		`slo=["lost_writes < 100", "recovery_time < 10s"]`, "workload.app.mix={ get = 0.5, set = 0.5 }",
	}},
	// Lettuce follows Sentinel by default, but not a failover in cluster mode.
	{name: "cluster mode has a refresh", options: Options{Load: 2}, plan: "3+2 cluster-mode", check: hasNoFix,
		set: []string{
			"cluster={ kind = 'sentinel', primaries = 1, replicas = 2, down_after = '1s' }", "client.library=lettuce",
			`slo=["recovery_time < 20s"]`,
		},
		says: []string{"downtime", "enablePeriodicRefresh"}},
	{
		name:    "hash tag behind Sentinel",
		options: Options{Load: 2},
		plan:    "3+1 cluster-mode remove-hash-tag",
		set: []string{
			"cluster={ kind = 'sentinel', primaries = 1, down_after = '1s' }", `workload.app.keys="{acme}:%d"`,
		},
	},
	{name: "upgrade outlasts a sale", options: Options{Load: 4}, set: []string{sale}, plan: "5+1 up, 5+1 from 2",
		text: `strategy = { today = {}, up.cluster = { primaries = 5, version = "valkey-8.0" } }`,
		says: []string{"(on valkey-8.0)", "then $400 a month"}},
	{name: "omitted shards count as stated", options: Options{Load: 4, Strategy: "five"}, plan: "5+1",
		text:  `strategy = { three = {}, five.cluster.primaries = 5 }`,
		check: hasStrategy("three", "3+1 three", result.Fail)},
	{name: "stated month outlasts a sale", options: Options{Load: 2}, set: []string{sale}, plan: "3+1, 3+1 from 2",
		text:  `strategy = { today = {}, grow = { cluster.primaries = 5, month = 1 } }`,
		check: hasStrategy("grow", "5+1 grow, 5+1 from 2", result.Pass)},
	// Small nodes need seven shards from month 9, which cost $1,400. Three large ones cost $1,260.
	{name: "plan within the budget costs more", options: Options{DataGrowth: new(0.07), Budget: 1300},
		text: fmt.Sprintf(twoTypes, 210), set: onSmall("2.3MB"), plan: "3+1 of large"},
	{name: "lost guarantee gets no tick", options: Options{Load: 2}, plan: "3+1",
		set:   []string{"workload.app.purpose=lock"},
		text:  `strategy = { today = {}, replicas.client.read_from = "any" }`,
		check: hasStrategy("replicas", "3+1 replicas", result.Fail)},
	// With a zone down, one node has the reads of two.
	{name: "trigger is what a dashboard shows", options: Options{Growth: 0.12}, set: []string{"client.read_from=any"},
		plan: "3+1, 5+1 from 11", says: []string{"end of month 10, or when CPU on the busiest node reaches 3"}},
	{name: "limit on the quota leaves that on the main thread", options: Options{Load: 4}, plan: "5+1 of 4-core pods",
		set: []string{"node.cpu_limit=4", `slo=["cpu_limit.utilization.max < 95%", "recovery_time < 10s"]`}},
	// The hottest key has 18% of the load today, which puts its node at 74%, and 14% of it among the keys of month 12.
	{name: "hot key cools as the data grows", options: Options{DataGrowth: new(0.3)}, plan: "5+1",
		set: []string{`workload.app={ popularity = "zipf(1.1)", count = 1100, rate = "1800/s" }`},
		check: func(t *testing.T, r *result.Review) {
			want(t, "today's cluster passes today", r.Today.Checks.Passed(), false)
			want(t, "today's cluster passes in month 12", r.Plans[0].Peak().Cell.Checks.Passed(), true)
			want(t, "the verdict on no change", r.Plans[0].Verdict, result.Fail)
			want(t, "the month of its limit", r.Plans[0].Limit.Month, 0)
		}},
	// Three primaries are at 85%, and cannot work off the retries of an outage, however many replicas they have.
	{name: "every tick has its failure under load", options: Options{MaxCPU: 1}, plan: "5+1",
		text: `strategy = { today.cluster.primaries = 5, three.cluster.replicas = 3 }`, set: []string{
			"workload.app.rate=2550/s", `slo=["recovery_time < 12s"]`,
			`client={ timeout = "500ms", refresh_interval = "1s", retries = 50, retry_backoff = "200ms" }`,
		}, check: hasStrategy("three", "3+3 three", result.Fail)},
	// With a zone down, the last shard has one node left for its 800 ops/s.
	{name: "replica reads with uneven replicas", options: Options{Load: 4}, plan: "3+2 more-replicas",
		set: []string{"cluster.replicas=[2, 2, 1]", "client.read_from=any", `slo=["p99 < 100ms"]`}},
	{name: "replica reads with a crowded zone", options: Options{Load: 4}, plan: "3+2 even-zones", set: []string{
		"cluster.replicas=2", "client.read_from=any", `slo=["p99 < 100ms"]`,
		`cluster.placement={ "replica 0.0" = "zone 1", "replica 0.1" = "zone 1" }`,
	}},
	// Twice the jobs keep five consumers busy.
	{name: "stated consumers do not grow", options: Options{Load: 2}, plan: "3+1",
		text: `workload.jobs = { preset = "sidekiq", rate = "10/s", consumers = 4, processing_time = "250ms" }
strategy = { today = {}, three.workload.jobs.consumers = 3 }`,
		set: []string{"client.timeout=1s", "client.refresh_interval=500ms"},
		check: func(t *testing.T, r *result.Review) {
			want(t, "the verdict on three consumers", planNamed(t, r, "three").Verdict, result.Fail)
		}},
	// Memory is at 84%, and at 95% in month 12.
	{name: "declared cache gets no fuller", options: Options{DataGrowth: new(0.01)}, plan: "3+1, 5+1 from 3",
		set: []string{"workload.app.purpose=cache", "node.maxmemory=400kB", "node.maxmemory_policy=allkeys-lru"}},
	// Three shards would be at 170% today.
	{name: "shrinking waits for the load to fall", options: Options{Load: 0.3, Growth: 0.01}, plan: "3+1",
		set: []string{"cluster.primaries=9", "workload.app.rate=5000/s"}, says: []string{"once demand has fallen"}},
	// Memory is at 97% today.
	{name: "growing does not wait for the load to fall", options: Options{Load: 0.5}, plan: "5+1",
		set: withMemory("2.9MB"), says: []string{"5 shards now"}},
	{name: "more zones do not wait for the load to fall", options: Options{Load: 0.5}, plan: "5+1 more-zones",
		set: withMemory("2.9MB", "cluster.zones=2"), says: []string{"5 shards now"}},
	// Of five shards, one has both hash tags, and would be at 110% of CPU today.
	{name: "more shards can have to wait", options: Options{Load: 0.4, Data: 2}, plan: "5+1", text: `
workload.one = { kind = "keys", keys = "{b}:%d", count = 10, rate = "550/s", value_size = 100, mix = { get = 1 } }
workload.two = { kind = "keys", keys = "{t51}:%d", count = 10, rate = "550/s", value_size = 100, mix = { get = 1 } }`,
		set: withMemory("1.5MB", "workload.app.rate=60/s"), says: []string{"5 shards once the load has fallen"}},
	// Five shards end today's overload, although they meet the P99 only at the lower load.
	{name: "relief does not wait for the load to fall", options: Options{Load: 0.7}, plan: "5+1",
		set: []string{"node.costs.speed=0.02", "workload.app.count=10000", "workload.app.rate=7k/s",
			`slo=["p99 < 6ms", "recovery_time < 10s"]`},
		says: []string{"5 shards now"}},
	// The hot key overloads its node today. Small nodes would not help, and could hold under half of the data.
	{name: "one miss does not excuse another", options: Options{Load: 0.3, Data: 0.1}, plan: "3+1 of small", text: `
node_types.small = { memory = "1MB", price = "$50/month" }
node_types.large = { memory = "8MB", price = "$200/month" }
workload.hot = { kind = "keys", purpose = "cache", keys = ["h"], rate = "9500/s", value_size = 10 }`,
		set: []string{"node.type=large", `prices={ machine = "" }`, "node.maxmemory_policy=allkeys-lru",
			"node.costs.speed=0.1", "workload.app.purpose=cache", "workload.app.count=10000",
			"workload.app.value_size=1000", "workload.app.rate=1k/s", "workload.app.mix={ get = 0.9, set = 0.1 }",
			`slo=["p99 < 5ms", "hit_rate > 99%", "recovery_time < 10s"]`},
		says: []string{"3 shards of small once demand has fallen"}},
	// Three large nodes would be at 170% of CPU today, and nine small ones at 111% of memory afterward.
	{name: "data must wait for the load to fall", options: Options{Load: 0.3, Data: 2}, plan: "3+1 of large",
		text: `node_types.small = { memory = "1MB", price = "$100/month" }
node_types.large = { memory = "8MB", price = "$120/month" }`,
		set:  onSmall("5MB", "cluster.primaries=9", "workload.app.rate=5000/s"),
		says: []string{"once the load has fallen and before the data grows"}},
	// One zone has two of the three Sentinels, and any failover can leave the primary there.
	{name: "Sentinel in two zones", plan: "1+1 more-zones", says: []string{"Sentinels"},
		set: []string{"cluster={ kind = 'sentinel', primaries = 1, replicas = 2, zones = 2, down_after = '1s' }"},
		check: func(t *testing.T, r *result.Review) {
			want(t, "the flaw of no change", r.Plans[0].Flaw.Kind, result.FailureFlaw)
		}},
	// Lettuce follows a failover, but keeps reading from a replica that has gone silent.
	{name: "single shard loses only a replica", plan: "1+2", check: hasFix, set: []string{
		"cluster={ kind = 'sentinel', primaries = 1, replicas = 2, down_after = '1s' }", "workload.app.rate=100/s",
		"client={ library = 'lettuce', timeout = '1s', read_from = 'replica' }", `slo=["recovery_time < 20s"]`,
	}, options: Options{Growth: 0.01}},
	// The nearest node is the primary at first, and a replica after any failover.
	{name: "primary's zone is lost after a failover", plan: "1+1", check: hasFix, set: []string{
		"cluster={ kind = 'sentinel', primaries = 1, down_after = '1s' }", `slo=["recovery_time < 20s"]`,
		"client={ library = 'lettuce', timeout = '1s', read_from = 'nearest', zones = [0] }",
		"network.latency={ within = '100us', between = '500us' }", "workload.app.rate=100/s",
	}},
	// The plan has no second replica to place.
	{name: "Sentinel with a stated placement", plan: "1+1 even-zones", set: []string{
		"cluster={ kind = 'sentinel', primaries = 1, replicas = 2, down_after = '1s' }",
		`cluster.placement={ "replica 0.1" = "zone 1" }`,
	}, check: func(t *testing.T, r *result.Review) { run(t, r.FailureTest.Text, scenario.Options{}) }},
	// The workers of a job that is running wait for Lettuce's timeout of 60 s.
	{name: "failure hits a running job", plan: "3+1", check: hasFix,
		set:  []string{"client.library=lettuce", "client.refresh_interval=1s", `slo=["recovery_time < 30s"]`},
		text: `workload.job = { kind = "burst", keys = "j:%d", count = 100, size = 40, every = "10m", workers = 2 }`},
	// CPU is at 76% in month 12, and all that is known about later months is arithmetic.
	{name: "breakdown is measured or left out", options: Options{Growth: 0.115}, plan: "3+1, 5+1 from 12",
		says: []string{"CPU passes its limit in month 12."}},
	{name: "headroom leaves a full cache alone", options: Options{Headroom: 0.2}, plan: "3+1",
		set:  []string{"workload.app.purpose=cache", "node.maxmemory=200kB", "node.maxmemory_policy=allkeys-lru"},
		says: []string{"The limits on CPU and bandwidth are tightened", "just above what it needs today"}},
	// Nine large nodes cost $1,800, nine small ones $900, and six small ones $600.
	{name: "saving that keeps the replicas", text: fmt.Sprintf(twoTypes, 200), plan: "3+1 of small",
		set: append(onSmall("1MB", "cluster.replicas=2"), "node.type=large"), other: "3+2 of small",
		says: []string{"would save $900 to $1,200"}},
	{name: "catch is said once", plan: "3+1 fewer", says: []string{"none left after a failure |"},
		text: `strategy = { today.cluster.replicas = 2, fewer.cluster.replicas = 1 }`},
	{name: "some shards give up a replica", options: Options{Growth: 0.01}, plan: "3+2 thin",
		text: `strategy = { today.cluster.replicas = 2, thin.cluster.replicas = [2, 1, 1] }`,
		says: []string{"none left after a failure"}},
	{name: "catch is that of the shard with the fewest replicas", options: Options{Growth: 0.01}, plan: "3+2 thin",
		text: `strategy = { today.cluster.replicas = 3, thin.cluster.replicas = [2, 1, 1] }`,
		says: []string{"none left after a failure"}},
	{name: "miss with a zone down says so", options: Options{Load: 4}, plan: "5+1",
		text: `strategy = { today = {}, reads = { client.read_from = "any", cluster.replicas = 1 } }`,
		says: []string{"(limit 70%) with a zone down"}},
	{name: "smaller cache is judged", plan: "3+1", check: hasStrategy("tiny", "3+1 tiny", result.Fail),
		text: `strategy = { today.node.maxmemory = "200kB", tiny.node.maxmemory = "50kB" }`,
		set:  []string{"workload.app.purpose=cache", "node.maxmemory_policy=allkeys-lru"}},
	{name: "less work is no way out", set: []string{`workload.app.keys="{acme}:%d"`, "workload.app.rate=10/s"}, text: `
workload.pages = { kind = "batch", keys = "{acme}:p:%d", count = 3000, size = 80, split = "none", rate = "200/s" }
strategy = { today = {}, short-pages.workload.pages.size = 2 }`, plan: "3+1 split-hash-tag"},
	// Today's cluster would last for some months, but half the value size halves the traffic between zones.
	{name: "saving on traffic starts now", options: Options{Growth: 0.05}, plan: "3+1 compress", text: `
workload.carts = { kind = "keys", keys = "c:%d", total_size = "180MB", value_size = "16KB", rate = "100/s" }
strategy = { today = {}, compress.workload.carts.value_size = "8KB" }`,
		set: []string{"node.maxmemory=100MB", "prices.cross_zone_transfer=$0.02/GB"}},
	// Half the value size halves the memory, whether or not the strategy restates the total.
	{name: "strategy keeps its saving as data grows", options: Options{Data: 2}, plan: "3+1 compress", text: `
workload.carts = { kind = "keys", keys = "c:%d", total_size = "180MB", value_size = "16KB", rate = "20/s" }
strategy = { today = {}, compress.workload.carts.value_size = "8KB" }`, set: []string{"node.maxmemory=100MB"}},
}

func TestSmallQuestions(t *testing.T) {
	for _, c := range smallCases {
		t.Run(c.name, func(t *testing.T) {
			if c.name != "large enough" {
				tier.Slow(t)
			}
			c.run(t, small)
		})
	}
}

func sensitivityOf(t *testing.T, r *result.Review, name string) result.Sensitivity {
	t.Helper()
	i := slices.IndexFunc(r.Assumptions, func(a result.Sensitivity) bool { return a.Name == name })
	if i < 0 || r.Assumptions[i].Cell == nil {
		t.Fatalf("%s has not been varied", name)
	}
	return r.Assumptions[i]
}

// fileCases has a case for each file in testdata/questions.
var fileCases = []reviewCase{
	// Memory is at 60%. It passes 80% in month 5, and 100% in month 8.
	{name: "managed-single-shard", options: Options{Growth: 0.07},
		plan: "1+1 of cache.r6g.large, 1+1 of cache.r6g.xlarge from 5", check: hasDeadlines(5, 8)},
	// The provider has no replica to promote, or the new primary has none to write to.
	{name: "managed-single-shard", plan: "1+1 of cache.r6g.large even-zones",
		set: []string{`cluster.placement={ "primary 0" = "zone 1", "replica 0.0" = "zone 1" }`}},
	{name: "managed-single-shard", plan: "1+2 of cache.r6g.large more-replicas",
		set: []string{"node.min_replicas_to_write=1"}},
	// The child takes a core, and a quota of one then stops the main thread.
	{name: "pods-that-fork", plan: "3+1 of 2-core pods"},
	// Memory is at 39%, and ln 2.06 / ln 1.05 = 14.8.
	{name: "lasts-over-a-year", options: Options{Growth: 0.05}, plan: "6+1", check: hasDeadlines(15, -1)},
	// 1.4 GB × 1.06^10 > 2.4 GB.
	{name: "sentinel-fills-up", options: Options{Growth: 0.06}, plan: "1+2 of vm, 3+2 of vm cluster-mode from 3",
		check: func(t *testing.T, r *result.Review) {
			hasDeadlines(3, 10)(t, r)
			want(t, "the resources shown while writes fail", len(r.Plans[0].Peak().Cell.Use), 1)
		}},
	{name: "sale-with-more-sessions", options: Options{Load: 3, Data: 3}, set: []string{sale},
		plan: "8+1 of cache.r7g.large, 3+1 of cache.r7g.large from 2", check: func(t *testing.T, r *result.Review) {
			want(t, "the further cost", math.Round(resized(r).Cost.Nodes-6*0.219*730), 368)
		}},
	// The peak sends 6.1 Gbit/s, and three shards have 2.8. The shard with the hottest keys takes 11 of them.
	{name: "sale-bound-by-bandwidth", options: Options{Load: 4}, set: []string{sale},
		plan:  "11+1 of cache.r7g.large, 3+1 of cache.r7g.large from 2",
		other: "5+1 of cache.m7g.xlarge, 3+1 of cache.r7g.large from 2",
		check: func(t *testing.T, r *result.Review) {
			hasFix(t, r)
			if use := r.Plans[0].Peak().Cell.Use; use[result.BandwidthResource] < 2 || use[result.CPUResource] != 0 {
				t.Errorf("today's cluster has the use %v in the sale, want over twice its bandwidth and no CPU", use)
			}
		}},
	// The tenant's 80 MB fill a shard of their own, and its load needs a second thread.
	{name: "large-tenant", options: Options{Load: 2, Data: 2}, plan: "7+1 of vm with 2 threads by load",
		check: func(t *testing.T, r *result.Review) {
			want(t, "the page names the tenant", strings.Contains(markdown(t, r), "hash tag {acme}"), true)
		}},
	{name: "batch-job", plan: "3+1", check: func(t *testing.T, r *result.Review) {
		want(t, "the peak", r.Today.Rate, 2000)
	}},
	{
		name:    "daily-curve-and-job",
		options: Options{Load: 1.5},
		plan:    "3+1",
		check: func(t *testing.T, r *result.Review) {
			c := resized(r).Peak().Cell
			want(t, "the peak", c.Rate, 1500)
			if offered := c.Checks[0].Offered; math.Abs(offered-1500) > 100 ||
				c.Checks.Find(result.ScheduleRun) == nil {
				t.Errorf("the peak has %.0f ops/s, want 1,500 without the job, which has its own run", offered)
			}
			repeat(t, r)
		},
	},
	{name: "forks-exhaust-the-pool", plan: "5+1", check: func(t *testing.T, r *result.Review) {
		want(t, "the run that today's cluster misses", r.Plans[0].Peak().Cell.Checks.Deciding().Kind, result.ForkRun)
	}},
	{name: "copy-on-write", plan: "5+1 of 2-core, 0.125 GiB pods"},
	{name: "ioredis-on-elasticache", plan: "3+1 of cache.m6g.large", check: hasFix},
	{name: "busy-cpu", plan: "3+1", check: func(t *testing.T, r *result.Review) {
		sensitivityOf(t, r, "Client processes")
	}},
	// 6 GB × 1.05^6 > 80% of 10 GB.
	{name: "data-is-no-step", options: Options{Growth: 0.05}, plan: "1+1 of box, 3+1 of box cluster-mode from 6",
		check: func(t *testing.T, r *result.Review) {
			set := r.Cheapest().Stages[1].Transition.Settings
			want(t, "the data is a setting", set.Touches("workload") || set.Touches("cluster.extra_data"), false)
		}},
	// Memory is at 92% on three shards, 69% on four and 55% on five.
	{name: "memory-at-92", options: Options{Headroom: 0.3}, plan: "5+1 of cache.r7g.large",
		says: []string{"61.5%, from 80%"}},
	{name: "memory-at-92", set: []string{`slo=["p99 < 5ms", "memory.needed < 75%"]`}, plan: "5+1 of cache.r7g.large",
		isLarge: true, check: func(t *testing.T, r *result.Review) {
			want(t, "the limit on memory", r.Limits[result.MemoryResource], 0.75)
			want(t, "the failure of today's cluster", r.Plans[0].Stages[0].Failure.SLO.Verdict, result.Pass)
		}},
	{name: "own-plans", options: Options{Growth: 0.04}, isLarge: true,
		plan: "3+1 of cache.r7g.xlarge, 5+1 of cache.r7g.xlarge from 7", says: []string{"Zone 0 holds 2 of the 4"},
		check: func(t *testing.T, r *result.Review) {
			const today = "3+1 of cache.r7g.xlarge, "
			hasStrategy("four-shards", today+"4+1 of cache.r7g.xlarge four-shards from 7", result.Fail)(t, r)
			hasStrategy("bigger-nodes", today+"3+1 of cache.r7g.2xlarge bigger-nodes from 7", result.Pass)(t, r)
		}},
	// The key's node sends 72 MB/s for it in the sale, and may send 94. Its share of the other 216 takes ten shards.
	{name: "hot-key-fills-a-link", options: Options{Load: 4}, set: []string{sale},
		plan: "10+1 of cache.r7g.large, 3+1 of cache.r7g.large from 2", says: []string{"The key product:0 is"}},
	// The export comes every six hours, and so also at the peak.
	{name: "ramp-and-job", plan: "5+1", check: func(t *testing.T, r *result.Review) {
		if offered := r.Today.Checks[0].Offered; offered < 850 {
			t.Errorf("the peak has %.0f ops/s, want 700 and most of the export's 300", offered)
		}
		margin := r.Plans[0].Peak().Cell.Checks.Find(result.MarginRun)
		want(t, "the margin is on the peak", margin.Run.Set.Touches("hold_peak"), true)
	}},
	// The hot key needs 120 MB/s of 117 in the sale, and one node serves it while a zone is down.
	{
		name:    "sale-with-replica-reads",
		options: Options{Load: 4},
		set:     []string{sale},
		plan:    "3+1 of cache.r7g.large local-cache, 3+1 of cache.r7g.large from 2",
		says:    []string{"up with a zone down"},
		check: hasStrategy("replica-reads", "3+1 of cache.r7g.large replica-reads, 3+1 of cache.r7g.large from 2",
			result.Fail),
	},
	{name: "launch-with-threads", options: Options{Load: 3.5}, set: []string{sale}, isLarge: true,
		plan: "5+1 of vm, 3+1 of vm from 2", says: []string{
			"| CPU (measured today) | 30% |", "(21k ops/s)", "CPU rises more slowly", "so far from 1",
			"every node restarts", "has not been measured",
		}},
	// Eight shards are at 64% with 3,400 ops/s each, and the tenant alone has 4,250 today.
	{name: "hot-tag", options: Options{Growth: 0.04}, isLarge: true, says: []string{"would pass 70% CPU today"},
		plan: "6+1 of cache.r7g.large remove-hash-tag, 8+1 of cache.r7g.large from 8"},
	{name: "own-shard", options: Options{Growth: 0.06}, isLarge: true, plan: "3+1 of cache.r6g.xlarge",
		check: func(t *testing.T, r *result.Review) {
			want(t, "the disruption of an own shard", disruptions(planNamed(t, r, "own-shard")), "[downtime]")
			want(t, "that of other nodes", disruptions(r.Cheapest()), "[replacement resharding]")
		}},
	// With the first seed, seven shards with two replicas split an election. 14 nodes cost $0.206/h each.
	{name: "unlucky-seed", options: Options{Headroom: 0.3}, isLarge: true, plan: "7+2 of cache.r6g.large",
		says: []string{"One of 5 runs", "| $0.206/h | $2,105 |"}, check: hasNoFix},

	// Memory is at 62%, and passes 80% in month 7. The year ends with 59.2 GiB.
	{name: "review-growth", options: Options{Growth: 0.04}, isLarge: true,
		plan: "3+1 of cache.r7g.xlarge, 5+1 of cache.r7g.xlarge from 7", says: []string{"would fit 4 shards"},
		check: func(t *testing.T, r *result.Review) {
			hasFix(t, r)
			want(t, "the options of the fix", len(r.Fix.Options), 1)
			want(t, "the cost of the nodes", math.Round(resized(r).Cost.Nodes/10), 2450)
		}},
	// Memory is at 63%, and passes 80% in month 8. The year ends with 428 GiB. With seed 1, the eight elections
	// after the loss of a zone split the votes, as in about one seed in ten.
	{name: "review-large", options: Options{Growth: 0.03}, isLarge: true,
		plan: "24+1 of cache.r7g.xlarge, 28+1 of cache.r7g.xlarge from 8"},
	// Memory is at 72%, and month m needs 56.6 GiB × 1.06^m / (19.74 GiB × 80%) shards: 6 up to month 8, and then 8.
	{name: "four-shards-grow", options: Options{Growth: 0.06}, isLarge: true,
		plan: "6+1 of cache.r7g.xlarge, 8+1 of cache.r7g.xlarge from 9", check: hasDeadlines(2, 6)},
	{name: "savings", options: Options{Load: 1.3, Data: 1.3}, isLarge: true, plan: "5+1 of cache.r6g.large"},
	// The sale sends 6.1 Gbit/s. Five shards of an xlarge type carry that for less than the 11 of today's type.
	{name: "review-sale", options: Options{Load: 4, Data: 1.8}, isLarge: true,
		plan:  "11+1 of cache.r7g.large, 3+1 of cache.r7g.large from 2",
		other: "5+1 of cache.m7g.xlarge, 3+1 of cache.r7g.large from 2"},
	// The load fits until month 13, but four shards cannot lose a zone.
	{name: "nightly-job", options: Options{Growth: 0.05}, isLarge: true, plan: "5+1 of 2-core, 8 GiB pods"},
}

// CPU stays within its limit, so the estimate sees no reason for a change. In plain runs with the same latency between
// all nodes, P99 passes its limit in month 11.
func TestLatencyIsNotEstimated(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	var estimate []result.Design
	r := reviewed(t, readQuestion(t, "latency"), Options{
		Growth: 0.08, DataGrowth: new(0.0), OnEstimate: func(e []result.Design) { estimate = e },
	}, `network.latency={ within = "100us", between = "100us" }`)
	want(t, "the estimate", fmt.Sprint(estimate), fmt.Sprint([]result.Design{r.Today.Design}))
	want(t, "the verdict on no change", r.Plans[0].Verdict, result.Fail)
	want(t, "the verdict", r.Verdict, result.Pass)
	if month := r.Plans[0].Limit.Month; month < 9 || month > 11 { // The margin can take a month or two.
		t.Errorf("today's cluster misses in month %d, want 9 to 11", month)
	}
	want(t, "the chart shows the P99", r.Gauge.Objective != nil, true)
}

func TestMonthAfterTheReview(t *testing.T) {
	s := parse(t, small+`strategy = { today = {}, late = { cluster.primaries = 5, month = 13 } }`)
	if _, err := Run(t.Context(), s, Options{}); !errors.As(err, new(InputError)) {
		t.Errorf("the error is %v, want an InputError", err)
	}
}

// readQuestion returns a file in testdata/questions or, if its name starts with "review-", that of a benchmark.
func readQuestion(t *testing.T, name string) string {
	dir := "testdata/questions/"
	if strings.HasPrefix(name, "review-") {
		dir = "../../../testdata/scenarios/bench/"
	}
	text, err := os.ReadFile(dir + name + ".toml")
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestQuestionFiles(t *testing.T) {
	tier.Slow(t)
	for _, c := range fileCases {
		if !c.isLarge || tier.IsFull() {
			t.Run(c.name, func(t *testing.T) { c.run(t, readQuestion(t, c.name)) })
		}
	}
}

// In the example of the documentation, the tenant's shard has 2 GB and a third of 15 GB, of 10.5 GB. That passes 80% in
// month 5. Among five shards, it is at 76% in month 12.
func TestExample(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	const dir = "../../../docs/examples/capacity-review/"
	text, err := os.ReadFile(dir + "growth.toml")
	if err != nil {
		t.Fatal(err)
	}
	r := reviewed(t, string(text), Options{Growth: 0.04})
	want(t, "the plan", outline(resized(r)), "3+1 of cache.r7g.large, 5+1 of cache.r7g.large from 5")
	want(t, "the verdict on four shards", planNamed(t, r, "four-shards").Verdict, result.Fail)
	hasFix(t, r)
	r.Scenario.File, r.Scenario.SimulatorVersion, r.Command = "growth.toml", "", "simulate run review/confirm.toml"
	r.FailureTest.Command = "simulate run review/failure.toml"
	golden.File(t, dir+"review.md", markdown(t, r))
	svg, err := plots.ForReview(r)[0].SVG()
	if err != nil {
		t.Fatal(err)
	}
	golden.File(t, dir+"plan.svg", string(svg))
}

// Whenever a review is stopped, it has a document, and passes no plan that lacks a test.
func TestStoppedReview(t *testing.T) {
	tier.Slow(t)
	hasKeptPlan := false
	for stop := int32(1); ; stop += 9 {
		ctx, cancel := context.WithCancel(t.Context())
		var runs atomic.Int32
		o := Options{Load: 4}
		o.Progress = func(int, int) {
			if runs.Add(1) == stop {
				cancel()
			}
		}
		o.OnStage = func(_ string, number, _ int) {
			if number > 2 { // The options have had their tests.
				cancel()
			}
		}
		r, err := Run(ctx, parse(t, small), o)
		cancel()
		if !errors.Is(err, context.Canceled) || r == nil || !r.Partial || r.Verdict == result.Fail {
			t.Fatalf("after %d runs: got %+v, %v; want a partial review and the context's error", stop, r, err)
		}
		audit(t, r)
		if r.Verdict == result.Pass {
			break
		}
		hasKeptPlan = hasKeptPlan || r.Cheapest() != nil
	}
	if !hasKeptPlan {
		t.Error("no stopped review shows the plan that it was confirming")
	}
}

func TestStoppedReviewListsStrategies(t *testing.T) {
	tier.Slow(t)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	s := parse(t, small+`strategy = { today = {}, five.cluster.primaries = 5 }`)
	r, _ := Run(ctx, s, Options{Load: 4, OnPlan: func([]result.Design) { cancel() }})
	want(t, "the page names the strategy", strings.Contains(markdown(t, r), "five:"), true)
}

func TestInputErrors(t *testing.T) {
	for set, o := range map[string]Options{
		"vary.cluster.primaries=[3, 4]": {},
		"load=1":                        {Growth: 1, Months: 120},
		// More counters or queues would spread the load, and so make the peak easier.
		"workload.app.count=8":    {Data: 2},
		`prices={ machine = "" }`: {Budget: 100},
	} {
		if _, err := Run(t.Context(), parse(t, small, set), o); !errors.As(err, new(InputError)) {
			t.Errorf("with %s, the error is %v, want an InputError", set, err)
		}
	}
}

func TestOtherNodeTypeHasItsOwnLimits(t *testing.T) {
	s := parse(t, small, "node.type=cache.r7g.large", "node.maxmemory=12GB", "network.node_bandwidth=1GB/s")
	r, err := newReviewer(s, Options{})
	if err != nil {
		t.Fatal(err)
	}
	n, listed := r.node(r.today.approach, machine{nodeType: "cache.m7g.large"}), s.Catalog.Find("cache.m7g.large")
	want(t, "maxmemory", n.size[memory], float64(listed.UsableMemory()))
	want(t, "the bandwidth", n.size[bandwidth], float64(listed.Bandwidth))
}

func TestUntestedFailoverOfTodayIsListed(t *testing.T) {
	r, err := newReviewer(parse(t, readQuestion(t, "managed-single-shard")), Options{})
	if err != nil {
		t.Fatal(err)
	}
	sharded := r.design(r.asCluster(r.today.approach).own(), 3)
	want(t, "the omissions of a plan that ends with three shards", len(r.omissions(duty{sharded, now})), 1)
}

func TestMeanLoad(t *testing.T) {
	const steps = `workload.app.steps=[{ at = "1100ms", rate = "1800/s" }]`
	for setting, mean := range map[string]float64{
		"load=1": 2.0 / 3, // from the steps
		`prices={ peak_hours = 365, off_peak_load = "50%" }`: 0.75,
	} {
		r, err := newReviewer(parse(t, small, steps, setting), Options{})
		if err != nil {
			t.Fatal(err)
		}
		if got := r.phases[0].BusyHours / r.phases[0].Hours; math.Abs(got-mean) > 1e-9 {
			t.Errorf("with %s, the mean load is %.3f of the peak, want %.3f", setting, got, mean)
		}
	}
}

// Today's cluster misses only with a zone down. At today's load, the slow nodes would miss the P99 even without that.
func TestMissWithAZoneDownExcusesNoOther(t *testing.T) {
	tier.Slow(t)
	c := reviewCase{options: Options{Load: 0.6}, plan: "3+2 of slow", says: []string{"each once demand has fallen"}}
	c.run(t, `
duration = "2s"
warmup = "200ms"
slo = ["p99 < 11ms", "recovery_time < 30s"]
cluster = { primaries = 3, replicas = 1, zones = 3, node_timeout = "1s" }
node = { type = "fast", costs = { profile = "round-100k", speed = 0.02 } }
node_types.slow = { memory = "8MB", speed = 0.53, price = "$20/month" }
node_types.fast = { memory = "8MB", speed = 1, price = "$200/month" }
client = { processes = 10, read_from = "any" }
workload.app = { kind = "keys", keys = "app:%d", count = 10000, rate = "7k/s" }
`)
}

// Both node types lack headroom at today's load, but a snapshot overloads only the one with a single core.
func TestOtherNodesMustPassToStartEarly(t *testing.T) {
	tier.Slow(t)
	c := reviewCase{options: Options{Load: 0.4}, plan: "3+1 of one", says: []string{"of one once demand has fallen"}}
	c.run(t, `
duration = "2s"
warmup = "200ms"
cluster = { primaries = 3, replicas = 1, zones = 3, node_timeout = "1s" }
node.costs = { profile = "round-100k", speed = 0.02 }
node_types.one = { memory = "8GB", cores = 1, speed = 1.03, price = "$20/month" }
node_types.four = { memory = "8GB", cores = 4, speed = 1, price = "$200/month" }
node.type = "four"
node.save = "3600 1"
slo = ["p99 < 50ms", "recovery_time < 30s"]
client.processes = 10
workload.app = { kind = "keys", keys = "app:%d", count = 10000, rate = "4.6k/s", mix = { get = 0.95, set = 0.05 } }
workload.big = { kind = "keys", keys = "big:%d", count = 100000, value_size = 20000, rate = "1/s" }
`)
}

func TestRuleOutChance(t *testing.T) {
	for misses, verdict := range map[string]result.Verdict{
		".xxxx": result.Pass, "x....": result.Pass, "xx...": result.Fail, "x...x": result.Fail,
	} {
		lose := func(q capacity.Query) (*result.Check, error) {
			c := &result.Check{SLO: result.SLO{Verdict: result.Pass}, Failure: new(result.Failure)}
			if misses[q.SeedOffset] == 'x' {
				c.SLO.Verdict = result.Fail
			}
			return c, nil
		}
		r := &reviewer{recoveries: recoveries{missedOnce: map[design]bool{}}}
		first, _ := lose(capacity.Query{})
		got, _ := r.ruleOutChance(design{}, first, capacity.Query{}, lose)
		want(t, "the verdict on "+misses, got.SLO.Verdict, verdict)
		want(t, "the page tells of "+misses, r.missedOnce[design{}], misses == "x....")
	}
}
