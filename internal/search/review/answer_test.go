package review

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// reviewed returns a review that passes, its first page, and the rest of its document.
func reviewed(
	t *testing.T, with extras, text string, o Options, set ...string,
) (r *result.Review, firstPage, rest string) {
	t.Helper()
	o.Jobs = cmp.Or(o.Jobs, 1) // Other tests use the other cores.
	if strings.HasPrefix(text, small) && set == nil {
		o.Simulate = smallRuns.simulate
	}
	r, err := runWith(t, with, parse(t, text, set...), o)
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
	tier.Slow(t)
	t.Parallel()
	var estimates []*result.Option
	var drafts []*result.Review
	var o Options
	o.OnEstimate = func(o *result.Option, _ string) { estimates = append(estimates, o) }
	o.OnDraft = func(r *result.Review) { drafts = append(drafts, r) }
	_, page, rest := reviewed(t, assumptions, carts, o, "cluster.primaries=9", "workload.carts.total_size=440MB")
	contains(t, page, "Use 6 shards with 1 replica each", "$1,200 per month, and saves $600 (33%)",
		"| Today's cluster | Recommended | 1 shard fewer |", "| $1,800 | $1,200 | $1,000 |", "| 88% ✗ |",
		"With 5 shards, memory is at 88% (limit 80%)", "With 20% more data, memory is at 88%")
	contains(t, rest, "| carts | 200 ops/s | 70% GET, 30% SET |", "| 16 kB | 440 MB |")
	if len(estimates) != 1 || estimates[0].Shards != 6 || estimates[0].Checks[0].Kind != result.ShortRun {
		t.Errorf("the estimates are %+v, want 6 shards from a short run", estimates)
	}
	if len(drafts) != 1 || drafts[0].Options[0].Checks.Find(result.FailureRun) != nil {
		t.Fatalf("the drafts are %+v, want one before the failure at the peak", drafts)
	}
	contains(t, audit(t, drafts[0]), "This is a draft", "Use 6 shards", "has not had its failure", "| CPU speed |")
}

// Memory is at 76%. Three months of growth make that 84%, 92% and 101%.
func TestHeadroomCountsMemory(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	_, page, _ := reviewed(t, maxLoads, carts, Options{Growth: 0.1})
	contains(t, page, "Memory runs out first", "80% memory limit", "more data (in month 3)",
		"exceeds the limit on memory in month 1. To plan for a year, add --months 12.")
}

// These nodes could serve about 40 times the load.
func TestSearchStopsAtAmpleHeadroom(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	_, page, rest := reviewed(t, maxLoads, carts, Options{Load: 2}, "node.costs.speed=0.05")
	contains(t, page, "We estimate that the SLO holds with at least 10x the peak traffic")
	contains(t, rest, "still meets the SLO at 4x today's load")
}

// With equal ranges, the tenant's primary holds 30 + 198/3 = 96 MB. Balanced, each holds 76 MB.
func TestSlotsBalancedByMemory(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	const tenant = `workload.tenant = { part_of = "carts", share = "40%", total_size = "30MB", keys = "{tenant}:%d" }`
	r, page, _ := reviewed(t, steps, carts+tenant, Options{})
	contains(t, page, "Balance the hash slots by memory, and use 3 shards", "| 96% ✗ | 76% |")
	repeat(t, r)
}

// The load is too high for three shards. Each strategy would fit in three.
func TestLessWorkIsNeverRecommended(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	r, page, _ := reviewed(t, noExtras, `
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
	_, page, _ := reviewed(t, noExtras, small+`client.library = "lettuce"
strategy.today = {}
strategy.faster = { description = "move to faster hosts", node.costs.speed = 0.02 }`, Options{Load: 4})
	contains(t, page, "**Use 3 shards with 1 replica each, and make ", "- **Move to faster hosts.**",
		"Without this change, service ", "| Changes | none | faster, ")
}

// 300 MB need five of today's shards for $1,000, or three large ones for $720.
func TestFirstPagePricesTodaysNodeType(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	_, page, _ := reviewed(t, noExtras, carts+`node_types.small = { memory = "100MB", price = "$100/month" }
node_types.large = { memory = "400MB", price = "$120/month" }`, Options{},
		"node.type=small", `prices={ machine = "" }`, "workload.carts.total_size=300MB")
	contains(t, page, "Use 3 shards of large", "$720 per month, $120 (20%) more than today's $600",
		"no reservation ties you to small. Option ", "stays on it for $1,000 per month.")
}

// Twice the load doubles the cost of transfer. Five shards can serve that load and two cannot, so the first page
// compares the answer with what the five would cost then, and with what the two cost today.
func TestTodaysClusterHasOnePrice(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	for shards, isAtPeak := range map[int]bool{5: true, 2: false} {
		r, page, _ := reviewed(t, noExtras, carts, Options{Load: 2}, fmt.Sprint("cluster.primaries=", shards),
			`prices.cross_zone_transfer="$0.01/GB"`)
		nodes := 200 * float64(shards)
		shown, hidden := r.Today.Cost(), r.Find(result.UnchangedRole).Cost()
		if !(hidden-nodes > 1.3*(shown-nodes)) {
			t.Fatalf(
				"with %d shards, transfer costs %.0f today and %.0f at the peak",
				shards,
				shown-nodes,
				hidden-nodes,
			)
		}
		if isAtPeak {
			shown, hidden = hidden, shown
		}
		page = strings.ReplaceAll(page, ",", "")
		contains(t, page, "We assumed this load all month")
		if strings.Count(page, fmt.Sprintf("$%.0f", shown)) != 2 ||
			strings.Contains(page, fmt.Sprintf("$%.0f", hidden)) {
			t.Errorf("with %d shards, want $%.0f in the text and the table, and $%.0f nowhere:\n%s",
				shards, shown, hidden, page)
		}
	}
}

// Half the value size fits 360 MB in three shards instead of five. Both need three zones.
func TestFirstPageSaysWhatAChangeSaves(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	const compress = `strategy = { today = {}, compress.workload.carts.value_size = "8KB" }`
	_, page, rest := reviewed(t, maxLoads, strings.Replace(carts, "228MB", "180MB", 1)+compress,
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
	r.options = append(r.options, r.unchanged)
	out, err := r.report()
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
