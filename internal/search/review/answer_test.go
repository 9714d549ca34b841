package review

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// reviewed returns a review that passes, its first page, and the rest of its document.
func reviewed(t *testing.T, text string, o Options, set ...string) (r *result.Review, firstPage, rest string) {
	t.Helper()
	r, err := Run(t.Context(), parse(t, text, set...), o)
	if err != nil {
		t.Fatal(err)
	}
	firstPage, rest, _ = strings.Cut(audit(t, r), "\n## ")
	if r.Verdict != result.Pass {
		t.Fatalf("the verdict is %s:\n%s", r.Verdict, firstPage)
	}
	return r, firstPage, rest
}

func contains(t *testing.T, text string, wants ...string) {
	t.Helper()
	for _, want := range wants {
		if !strings.Contains(text, want) {
			t.Errorf("%q is missing from:\n%s", want, text)
		}
	}
}

// carts has little traffic, so memory decides its size.
const carts = `
duration = "1s"
slo = ["recovery_time < 8s"]
cluster = { primaries = 3, replicas = 1, zones = 3, node_timeout = "1s" }
node = { maxmemory = "100MB", costs = { profile = "round-100k", speed = 0.01 } }
prices.machine = "$100/month"
workload.carts = { kind = "keys", keys = "cart:%d", total_size = "228MB", value_size = "16KB", rate = "200/s",
	mix = { get = 0.7, set = 0.3 } }
`

// 440 MB fill five shards to 88%, and six to 73%.
func TestFirstPageGivesSavingAndReasons(t *testing.T) {
	t.Parallel()
	var provisional []*result.Option
	o := Options{OnProvisional: func(o *result.Option, _ string) { provisional = append(provisional, o) }}
	_, page, rest := reviewed(t, carts, o, "cluster.primaries=9", "workload.carts.total_size=440MB")
	contains(t, page, "Use 6 shards with 1 replica each", "$1,200 per month, and saves $600 (33%)",
		"| Today's cluster | Recommended | 1 shard fewer |", "| $1,800 | $1,200 | $1,000 |", "| 88% ✗ |",
		"With 5 shards, memory is at 88% (limit 80%)", "With 20% more data, memory is at 88%")
	contains(t, rest, "| carts | 200 ops/s | 70% GET, 30% SET |", "| 16 kB | 440 MB |")
	if len(provisional) != 1 || provisional[0].Shards != 6 || provisional[0].Checks.Find(result.FailureRun) != nil {
		t.Errorf("the provisional answers are %+v, want 6 shards before their failure at the peak", provisional)
	}
}

// Memory is at 76%. Three months of growth make that 84%, 92% and 101%.
func TestHeadroomCountsMemory(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	_, page, _ := reviewed(t, carts, Options{Growth: 0.1})
	contains(t, page, "Memory runs out first", "80% memory limit", "in month 1 and month 3")
}

// These nodes could serve about 40 times the load.
func TestSearchStopsAtAmpleHeadroom(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	_, page, rest := reviewed(t, carts, Options{Load: 2}, "node.costs.speed=0.05")
	contains(t, page, "holds with at least 10x the peak traffic")
	contains(t, rest, "still meets the SLO at 20x today's load")
}

// With equal ranges, the tenant's primary holds 30 + 198/3 = 96 MB. Balanced, each holds 76 MB.
func TestSlotsBalancedByMemory(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	const tenant = `workload.tenant = { part_of = "carts", share = "40%", total_size = "30MB", keys = "{tenant}:%d" }`
	r, page, _ := reviewed(t, carts+tenant, Options{})
	contains(t, page, "Balance the hash slots by memory, and use 3 shards", "| 96% ✗ | 76% |")
	repeat(t, r)
}

// The load is too high for three shards. Each strategy would fit in three.
func TestLessWorkIsNeverRecommended(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	r, page, _ := reviewed(t, `
duration = "2s"
slo = ["recovery_time < 8s"]
cluster = { primaries = 5, replicas = 1, zones = 3, node_timeout = "1s" }
node.costs = { profile = "round-100k", speed = 0.01 }
prices.machine = "$100/month"
workload.quotes = { kind = "keys", keys = "q:%d", count = 3000, mix = { evalsha = 1 }, script_time = "40us",
	rate = "300/s" }
workload.pages = { kind = "batch", keys = "p:%d", count = 3000, size = 8, split = "per-slot", rate = "120/s" }
workload.cheap = { kind = "keys", keys = "c:%d", count = 3000, rate = "50/s" }
[strategy]
baseline = {}
mostly-off.workload.quotes.on_off = { on = "10ms", off = "40ms" }
moved.workload = { quotes.rate = "50/s", cheap.rate = "300/s" }
short-pages.workload.pages.size = 2
`, Options{})
	contains(t, page, "Keep today's 5 shards")
	if want := []string{"mostly-off", "moved", "short-pages"}; !slices.Equal(r.Situations, want) {
		t.Errorf("the strategies left out are %q, want %q", r.Situations, want)
	}
}

// Lettuce does not follow a failover by default, so the answer needs a client setting besides the strategy.
func TestFirstPageExplainsEachChange(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	_, page, _ := reviewed(t, small+`client.library = "lettuce"
strategy.today = {}
strategy.faster = { description = "move to faster hosts", node.costs.speed = 0.02 }`, Options{Load: 4})
	contains(t, page, "**Use 3 shards with 1 replica each, and make ", "- **Move to faster hosts.**",
		"Without this change, service ", "| Changes | none | faster, ")
}

// 300 MB need five of today's shards for $1,000, or three large ones for $720.
func TestFirstPagePricesTodaysNodeType(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	_, page, _ := reviewed(t, carts+`node_types.small = { memory = "100MB", price = "$100/month" }
node_types.large = { memory = "400MB", price = "$120/month" }`, Options{},
		"node.type=small", `prices={ machine = "" }`, "workload.carts.total_size=300MB")
	contains(t, page, "Use 3 shards of large", "$720 per month, $120 (20%) more than today's $600",
		"no reservation ties you to small. Option ", "stays on it for $1,000 per month (passes at the peak; not")
}

// Twice the load doubles the cost of transfer, so today's bill is lower than today's cluster at the peak.
func TestCostIsComparedWithTodaysBill(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	r, page, _ := reviewed(t, carts, Options{Load: 2}, "cluster.primaries=5", `prices.cross_zone_transfer="$0.01/GB"`)
	if today, peak := r.Today.Cost()-1000, r.Options[r.Unchanged-1].Cost()-1000; !(peak > 1.5*today) {
		t.Fatalf("transfer costs %.0f today and %.0f at the peak", today, peak)
	}
	contains(t, strings.ReplaceAll(page, ",", ""), fmt.Sprintf("of today's $%.0f.", r.Today.Cost()),
		fmt.Sprintf("raise the bill to $%.0f.", r.Options[r.Unchanged-1].Cost()), "We assumed this load all month")
}

// Half the value size fits 360 MB in three shards instead of five. Both need three zones.
func TestFirstPageSaysWhatAChangeSaves(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	const compress = `strategy = { today = {}, compress.workload.carts.value_size = "8KB" }`
	_, page, rest := reviewed(t, strings.Replace(carts, "228MB", "180MB", 1)+compress,
		Options{DataGrowth: 2, Growth: 0.1}, "cluster.zones=0")
	contains(t, page, "Use 3 shards", "**Apply the strategy compress.** This saves $400 per month.", " after the peak.")
	contains(t, rest, "| Strategy compress | workload.carts.value_size = 8KB |")
}

// reviewOfToday returns the document of a review that tries no cluster other than today's.
func reviewOfToday(t *testing.T, text string, set ...string) string {
	t.Helper()
	r, err := newReviewer(parse(t, text, set...), Options{})
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(r.measureToday(t.Context()), r.varyAssumptions(t.Context())); err != nil {
		t.Fatal(err)
	}
	out, err := r.report(nil)
	if err != nil {
		t.Fatal(err)
	}
	return audit(t, out)
}

func TestRetiringNodeTypeIsReported(t *testing.T) {
	contains(t, reviewOfToday(t, carts, "node.type=P1"), "Azure Managed Redis", "ends on 2028-09-30")
}

// With sockets that take 1 ms per request on today's nodes, 1,300 requests per second and shard are too many.
func TestTodayPassesOnlyAtProvidersFigure(t *testing.T) {
	t.Parallel()
	const text = `
duration = "500ms"
cluster = { primaries = 3, replicas = 1, zones = 3, node_timeout = "1s" }
node = { type = "cache.r7g.large", costs.connection = "6ms" }
strategy.today.node.type = "cache.r7g.4xlarge"
workload.w = { kind = "keys", keys = "k:%d", count = 1000, rate = "4k/s" }
`
	contains(
		t,
		reviewOfToday(t, text),
		"https://aws.amazon.com/blogs/",
		"If enhanced I/O gains as much as the provider reports",
	)
}
