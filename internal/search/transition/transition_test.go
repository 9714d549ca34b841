package transition

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/patch"
	"hotslot/internal/run/experiment"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// shop has 34 GB on ElastiCache. Three xlarge nodes hold 64 GB, and three large ones 32 GB.
const shop = `
duration = "1s"
cluster  = { primaries = 3, replicas = 1, zones = 3 }
node.type = "cache.r6g.xlarge"
client.library = "lettuce"
workload.app = { kind = "keys", keys = "app:%d", total_size = "34GB", value_size = "400KB", rate = "500/s",
	mix = { exists = 1 } }
`

// selfHosted has nodes that serve about 1,000 ops/s each.
const selfHosted = `
duration = "1s"
warmup = "200ms"
cluster = { primaries = 3, replicas = 1, zones = 3 }
node = { maxmemory = "100MB", costs = { profile = "round-100k", speed = 0.01 } }
network.latency = "100us"
workload.app = { kind = "keys", keys = "app:%d", count = 20_000, value_size = 1000, rate = "600/s", mix = { get = 1 } }
`

func parse(t *testing.T, text string, set ...string) *scenario.Scenario {
	t.Helper()
	s, err := scenario.Parse("f.toml", []byte(text), scenario.Options{Set: set})
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	return s
}

// settings parses changes in the syntax of --set.
func settings(t *testing.T, all ...string) (p patch.Patch) {
	t.Helper()
	for _, text := range all {
		c, err := patch.Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		p = append(p, c)
	}
	return p
}

// request returns a Request for the transition from the baseline to the target settings.
func request(t *testing.T, s *scenario.Scenario, target ...string) Request {
	today, err := lab.NewTrial(s, scenario.Variant{})
	if err != nil {
		t.Fatal(err)
	}
	r, err := lab.New(lab.Options{}).RunOne(t.Context(), today.WithFewerKeys())
	if err != nil {
		t.Fatal(err)
	}
	return Request{
		Scenario: s,
		Target:   scenario.Variant{Patch: settings(t, target...)},
		Run:      today.Check(&r.Strategies[0]),
	}
}

func plan(t *testing.T, r Request) *result.Transition {
	t.Helper()
	out, err := Describe(t.Context(), lab.New(lab.Options{}), r)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// run simulates a strategy as a reader would.
func run(t *testing.T, text string, set ...string) *result.Strategy {
	t.Helper()
	r, err := experiment.Run(t.Context(), parse(t, text, set...), experiment.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return &r.Strategies[0]
}

func near(got, want, tolerance float64) bool { return math.Abs(got-want) <= tolerance*want }

func TestDisruptions(t *testing.T) {
	const sentinel = "cluster.kind=sentinel cluster.primaries=1"
	for _, test := range []struct{ text, today, target, want string }{
		{shop, "", "cluster.replicas=2", ""},
		{shop, "", "cluster.primaries=5", "resharding"},
		{shop, "", "cluster.primaries=5 node.type=cache.r6g.large", "replacement resharding"},
		{shop, "", `cluster.primaries=5 cluster.isolate=["app:1"]`, "downtime"},
		{shop, sentinel, "cluster.kind=cluster cluster.primaries=3", "resharding clients"},
		{selfHosted, sentinel, "cluster.kind=cluster cluster.primaries=3", "downtime clients"},
		{selfHosted, "", `cluster.primaries=5 cluster.isolate=["app:1"]`, "resharding"},
		{selfHosted, "", sentinel, "downtime clients"},
		{selfHosted, "", "cluster.machines=3", "relocation"},
		{selfHosted, "", "node.maxmemory=200MB", ""},
		{selfHosted, "cluster.version=valkey-8.0", "node.io_threads=2", "restart"},
		{selfHosted, "cluster.version=valkey-9.1", "node.io_threads=2", ""},
		{selfHosted, "", "cluster.version=valkey-8.0", "restart"},
		{selfHosted, "cluster.zones=2", "cluster.zones=3", "relocation"},
		{selfHosted, "cluster.replicas=2", "cluster.replicas=[2,2,1]", "less-redundancy"},
		{selfHosted, "", "workload.app.keys=new:%d", "application"},
		{selfHosted, "", "workload.app.read_from=any", "clients"},
	} {
		r := request(t, parse(t, test.text, strings.Fields(test.today)...), strings.Fields(test.target)...)
		r.WithoutSample = true
		if got := fmt.Sprint(plan(t, r).Disruptions); got != "["+test.want+"]" {
			t.Errorf("from %q to %q: got %s, want [%s]", test.today, test.target, got, test.want)
		}
	}
}

func TestInstructions(t *testing.T) {
	got := plan(t, request(t, parse(t, shop), "client.refresh_interval=6s",
		"workload.app.read_from=az-affinity-replicas-and-primary", "cluster.primaries=5"))
	const option = "clusterTopologyRefreshOptionsBuilder.enablePeriodicRefresh(Duration.ofMillis(6000));"
	if !slices.Equal(got.Options, []string{option}) || !slices.Equal(got.Lacking, []string{"workload.app.read_from"}) {
		t.Errorf("got %+v", got.Instructions)
	}
	if got.Resharding.Check != nil {
		t.Error("the provider's own procedure has been simulated")
	}
}

func TestMostDataStays(t *testing.T) {
	got := plan(t, request(t, parse(t, selfHosted), "cluster.primaries=2", `cluster.slots=["9000-16383", "0-8999"]`))
	if want := []string{
		"0-8999",
		"",
		"9000-16383",
	}; !slices.Equal(got.SlotRanges, want) ||
		got.Resharding.Slots != 5462 {
		t.Errorf("got %q and %d slots to move, want %q and those of one primary",
			got.SlotRanges, got.Resharding.Slots, want)
	}
}

// The slots 0 and 5461 are on different primaries in four equal ranges, but redis-cli would move both to the new one.
func TestHotSlotsNeedRanges(t *testing.T) {
	tier.Slow(t)
	const hot = `workload.hot = { kind = "keys", keys = "{t%t}:%d", tags = 2, count = 2, slots = [0, 5461],
		rate = "600/s", mix = { get = 1 } }`
	if got := plan(t, request(t, parse(t, selfHosted), "cluster.primaries=4")); got.SlotRanges != nil {
		t.Errorf("got %q for an even load", got.SlotRanges)
	}
	if got := plan(t, request(t, parse(t, selfHosted+hot), "cluster.primaries=4")); got.SlotRanges == nil {
		t.Error("got no ranges")
	}
}
