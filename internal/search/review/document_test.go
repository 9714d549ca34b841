package review

import (
	"bytes"
	"cmp"
	"fmt"
	"math"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/testutil/tier"
	"hotslot/reports"
	"hotslot/result"
)

// These tests check that a review can be presented and carried out as it is written.

func testdata(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile("testdata/" + name + ".toml")
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// quickFailover shortens the runs in which nodes fail.
var quickFailover = []string{"cluster.node_timeout=1s", `slo=["p99 < 5ms", "recovery_time < 10s"]`}

// With equal ranges, three large nodes are too small for the tenant's shard: 3 + 21/3 = 10 GB of 10.5 GB.
func TestOnlyWhatTheProviderAllows(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	text := testdata(t, "uneven-data-on-elasticache")
	r, page, rest := reviewed(t, allExtras, text, Options{Growth: 0.02}, quickFailover...)
	if o := r.Options[0]; len(o.Changes) > 0 || o.Checks.Find(result.FailureRun) == nil {
		t.Errorf("the answer has the changes %+v, want none and every test", o.Changes)
	}
	contains(t, page, "Use 5 shards of cache.r6g.large", "Upgrading to Valkey would save", "until ElastiCache steps in",
		"balance the hash slots by memory. The catch: on ElastiCache, that takes a backup, a restore",
		"At 2% growth per month, it exceeds the limit on memory in month")
	contains(t, rest, "| Data growth | growth of 2% per month | stated |", "\n| 1 | 3 × cache.r6g.large |",
		"Slots of each shard, option 1:** 0-", "How to get there", "Go from 3 to 5 shards")
	// Valkey nodes cost 20% less, and the traffic between zones costs the same.
	nodes := func(o *result.Option) float64 { return *o.Checks[0].Monthly.Nodes }
	if ratio := nodes(r.Find(result.ValkeyRole)) / nodes(&r.Options[0]); ratio > 0.81 {
		t.Errorf("on Valkey, the nodes cost %.2f times as much, want at most 0.8", ratio)
	}
}

func TestStrategyThatTheProviderForbids(t *testing.T) {
	r, err := newReviewer(parse(t, testdata(t, "uneven-data-on-elasticache")+`[strategy]
today = {}
threads.node.io_threads = 2
balanced.cluster.balance = "memory"`), Options{})
	if err != nil {
		t.Fatal(err)
	}
	r.addApproaches()
	if want := []string{"threads"}; !slices.Equal(r.situations, want) {
		t.Errorf("the strategies left out are %q, want %q", r.situations, want)
	}
	if !slices.ContainsFunc(r.options, func(o *option) bool { return o.strategy == "balanced" && o.hasCaveat() }) {
		t.Error("no option warns of the downtime of balanced")
	}
}

func TestVerdictNamesLargestMiss(t *testing.T) {
	t.Parallel()
	r, err := newReviewer(parse(t, testdata(t, "two-misses")), Options{})
	if err != nil {
		t.Fatal(err)
	}
	if err := r.measureToday(t.Context()); err != nil {
		t.Fatal(err)
	}
	if miss := r.unchanged.healthy[0].Miss(); miss.Resource() != result.CPUResource {
		t.Errorf("the main miss is %s, want the limit on CPU", miss.Expr)
	}
}

// At 10k ops/s of 20 kB, two thirds of which cross zones, an hour costs $4.80 at $0.01/GB. Growth raises all
// 180 + 550/2 = 455 billed hours. A sale of 48 hours leaves the others at 40% of that: 48 + 682/730 × 455 × 0.4 = 218.
func TestGrowthRaisesTheMonthAndSaleItsHours(t *testing.T) {
	for surge, hours := range map[string]float64{"0": 455, "48": 218} {
		s := parse(t, testdata(t, "transfer-dominates"), "prices.surge_hours="+surge)
		r, err := newReviewer(s, Options{Load: 2.5})
		if err != nil {
			t.Fatal(err)
		}
		if err := r.measureToday(t.Context()); err != nil {
			t.Fatal(err)
		}
		if got := r.unchanged.transfer; math.Abs(got/(4.8*hours)-1) > 0.03 {
			t.Errorf("with a surge of %s hours, transfer costs %.0f, want %.0f", surge, got, 4.8*hours)
		}
	}
}

// Six months at 10% make 228 MB 404 MB, which fill five shards to 81% and six to 67%.
func TestClusterThatLasts(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	r, page, _ := reviewed(t, maxLoads, carts, Options{Growth: 0.1, Months: 6}, "prices.surge_hours=48")
	contains(t, page, "1.77x today's load and 1.77x the data (after 6 months at 10% growth)", "Use 6 shards",
		"Act before month 1, when it exceeds the limit on memory", "it exceeds the limit on memory in month 8")
	if r.Options[0].Checks[0].Monthly.IsSurge {
		t.Error("the growth is billed as a surge")
	}
}

// In largeReads, transfer is most of the bill, and reads within a zone save most of it.
var largeReads = strings.Replace(small, "value_size = 100", `value_size = 9000, purpose = "cache"`, 1) + `
client.zones = [0, 1, 2]
prices.cross_zone_transfer = "$0.1/GB"
strategy.today = {}
`

// Lettuce needs a fix to survive a failover.
func TestAlternativesHaveTheSameSavingsAndFixes(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	r, _, rest := reviewed(
		t,
		steps,
		largeReads+"strategy.slower.node.costs.speed = 0.002",
		Options{},
		"client.library=lettuce",
		`network.latency={ within = "100us", between = "2ms" }`,
	)
	contains(t, rest, "setReadFrom(ReadFrom.LOWEST_LATENCY)", "need a separate one", "enablePeriodicRefresh")
	i := slices.IndexFunc(r.Options, func(o result.Option) bool { return o.Strategy == "slower" })
	if i < 0 {
		t.Fatalf("the strategy is not listed:\n%s", rest)
	}
	for _, c := range r.Options[0].Changes {
		if !slices.Contains(r.Options[i].Changes, c) {
			t.Errorf("the strategy lacks %s:\n%s", c.Name, rest)
		}
	}
	if len(r.Options[0].Changes) != 2 || !r.Options[i].Checks.Passed() {
		t.Errorf("want an answer with a saving and a fix, and a strategy that passes with them:\n%s", rest)
	}
	if !regexp.MustCompile(`(?s)\n\| 1 \|.*\n\| 2 \|`).MatchString(rest) {
		t.Errorf("the alternatives are not numbered from 1:\n%s", rest)
	}
}

// Three faster shards cost less than five, but the saving is lost unless they also get the reads within a zone.
func TestStrategyWinsWithTheSameSavings(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	_, page, _ := reviewed(t, noExtras, largeReads+"strategy.faster.node.costs.speed = 0.03", Options{Load: 8})
	contains(t, page, "Apply the strategy faster", "Read app from a node in the client's zone", "Use 3 shards")
}

func TestCurvesIncludeThePeak(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	r, _, _ := reviewed(t, maxLoads, small, Options{Load: 4})
	for _, o := range []result.Option{r.Today, r.Options[0]} {
		if !slices.ContainsFunc(o.Capacity.Curve, func(p result.LoadPoint) bool { return p.Factor == 4 }) {
			t.Errorf("the curve of %s is %+v, want a point at 4", o.Name, o.Capacity.Curve)
		}
	}
}

func TestReviewIsTheSameOnAnyCores(t *testing.T) {
	// Lettuce needs a fix, which takes many runs to find. Without settings, the two reviews share their runs.
	set := tier.Pick(t, nil, []string{"client.library=lettuce", "duration=1s", "workload.app.count=500"})
	var encoded [2]bytes.Buffer
	for i, jobs := range []int{4, 1} {
		o := Options{Load: tier.Pick[float64](t, 1, 4)}
		o.Jobs = jobs
		r, _, _ := reviewed(t, allExtras, small, o, set...)
		if err := result.Encode(&encoded[i], r); err != nil {
			t.Fatal(err)
		}
	}
	if encoded[0].String() != encoded[1].String() {
		t.Error("the reviews on one core and on four differ")
	}
}

func TestReadsUseOnlyWhatTheLibraryHas(t *testing.T) {
	for library, want := range map[string]string{
		"valkey-glide": "any, az-affinity-replicas-and-primary",
		"lettuce":      "any, nearest",
		"jedis":        "replica, jedis has no option for this",
	} {
		var got []string
		for _, c := range replicaReads(&parse(t, largeReads, "client.library="+library).Strategies[0].Settings) {
			got = append(got, cmp.Or(c.Caveat, fmt.Sprint(c.set[0].Value)))
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("with %s, got %q, want %s", library, got, want)
		}
	}
}

func TestFewerReplicasAreComparedWithTodays(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	_, page, _ := reviewed(t, noExtras, carts, Options{DataGrowth: 1.5},
		"cluster.replicas=2", "cluster.version=redis-7.1")
	contains(t, page, "Use 5 shards with 1 replica each", "Keeping 2 replicas per shard takes $1,500 per month",
		"redis-7.1, modeled as redis-7.0")
}

// The strategy survives the loss of any zone but one.
func TestAlternativeWithOwnPlacementLosesEveryZone(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	r, _, rest := reviewed(t, noExtras, small+`strategy.today = {}
strategy.one.cluster.placement = { "primaries 0 to 2" = "zone 1" }
strategy.two.cluster.placement = { "primaries 0 to 2" = "zone 2" }`, Options{})
	for _, o := range r.Options {
		if o.Strategy != "today" && o.Checks.Passed() {
			t.Errorf("%s passes:\n%s", o.Strategy, rest)
		}
	}
}

// Today's load is 50 times the target, and too much for the budget.
func TestStepsWithoutTodaysRun(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	o := Options{Load: 0.02}
	o.Operations = 1.5e6
	r, err := Run(t.Context(), parse(t, small, "cluster.primaries=6", "duration=600s", "workload.app.rate=3000/s"), o)
	if err != nil {
		t.Fatal(err)
	}
	contains(t, audit(t, r), "Go from 6 to 3 shards", "too large")
}

// The answer of 5 shards is made to miss its failure at the peak, after it has been described.
func TestOverturnedAnswerIsReplaced(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	r := reviewerOf(t, Options{Load: 4})
	r.OnStage = func(_ string, number, of int) {
		if o := r.answer; number == of && o != nil && o.shards == 5 {
			o.failures = result.Checks{{SLO: result.SLO{Verdict: result.Fail}, Failure: o.failures[0].Failure}}
			r.addLarger(o)
		}
	}
	if err := r.run(t.Context()); err != nil {
		t.Fatal(err)
	}
	if o := r.answer; o == nil || o.shards != 6 || o.stage != tested || o.capacity == nil || r.transition == nil {
		t.Errorf("the answer is %+v, want 6 shards with their headroom and steps", o)
	}
}

// The child that writes a snapshot takes a core of its own, so smaller pods are throttled however their slots are
// placed.
func TestPodsThatSnapshotsRuleOut(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	tested := map[float64]int{}
	var o Options
	o.OnTest = func(o *result.Option) { tested[o.Cores]++ }
	_, page, _ := reviewed(t, noExtras, `
duration = "1s"
slo = ["p99 < 5ms", "recovery_time < 8s"]
cluster = { primaries = 3, replicas = 1, zones = 3, node_timeout = "1s" }
node = { cpu_limit = 2, memory_limit = "16GiB", save = "3600 1" }
prices = { core = "$25/month", memory = "$3/month" }
workload.app = { kind = "keys", keys = "k:%d", total_size = "12GB", value_size = "100KB", rate = "1500/s",
	mix = { get = 0.8, set = 0.2 } }
workload.big = { part_of = "app", share = "30%", total_size = "2GB", keys = "{big}:%d" }`, o)
	contains(t, page, "-core, 7 GiB pods, P99 latency is", "(limit 5 ms) during a snapshot")
	if tested[0.5] != 1 {
		t.Errorf("the options that were tested have these cores: %v, want 0.5 only once", tested)
	}
}

// Without a timeout, ioredis keeps the commands for a lost node until its replica has taken over.
func TestFailureNamesRequestsThatHang(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	r := reviewerOf(t, Options{}, "client.library=ioredis", "cluster.node_timeout=3s")
	c, err := r.searcher.Lose(t.Context(), r.failureQuery(r.unchanged), "zone 1")
	if err != nil {
		t.Fatal(err)
	}
	contains(t, reports.DescribeFailure(c.Failure), "Requests hang for up to")
}
