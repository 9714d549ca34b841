package capacity

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/run/experiment"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// oneNode is an M/D/1 queue: random arrivals at one thread that takes 10 µs per
// command. Its capacity is 100,000 ops/s.
const oneNode = `
duration = "4s"
warmup   = "100ms"
seeds    = 2
[cluster]
primaries = 1
[node]
costs = "round-100k"
[workload.w]
kind  = "keys"
keys  = "k:%d"
count = 10_000
rate  = "25k/s"
mix   = { get = 1.0 }
`

func TestCapacityOfOneThread(t *testing.T) {
	c, err := Search(context.Background(), parseScenario(t, strings.Replace(oneNode, "4s", "500ms", 1)), Options{})
	if err != nil {
		t.Fatal(err)
	}
	s := c.Strategies[0]
	if !encloses(&s, 4) || math.Abs(float64(s.Rate[0]/s.Factor[0])/25_000-1) > 0.01 {
		t.Errorf("carries %v times the load, %v a second, want a range around 4 and 100,000", s.Factor, s.Rate)
	}
	if s.Limit.Node != "primary 0" || s.Limit.SLO.Expr != "overloaded == 0" || len(s.Curve) < 2 || c.Runs > 30 {
		t.Errorf("got %+v after %d runs: %+v", s.Limit, c.Runs, s.Curve)
	}
}

func TestCapacityRespectsLimits(t *testing.T) {
	s, err := scenario.Parse("f.toml", []byte(strings.Replace(oneNode, "4s", "1s", 1)+`
[strategy.a]
[strategy.b.client]
processes = 7
`), scenario.Options{SLO: []string{"p99 < 450us", "node.utilization.max < 80%"}, Strategies: []string{"b"}})
	if err != nil {
		t.Fatal(err)
	}
	c, err := Search(context.Background(), s, Options{Options: formula{}.options(), Curves: true})
	if err != nil {
		t.Fatal(err)
	}
	got := strings.Join(c.Limits, "; ")
	if got != "p99 < 450us; node.utilization.max < 80%; errors.rate < 0.1%; overloaded == 0; lost_writes == 0" {
		t.Errorf("keeps %s", got)
	}
	b := c.Strategies[0]
	if b.P99Limit != 450 || len(b.Limits) != 5 || len(b.Curve) < 5 {
		t.Errorf("got a P99 limit of %v among %+v, and the curve %+v", b.P99Limit, b.Limits, b.Curve)
	}
	one := c.Strategies[0]
	if one.Name != "b" || one.Limit.SLO.Expr != "node.utilization.max < 80%" || !encloses(&one, 3.2) ||
		one.Limit.Node != "primary 0" {
		t.Errorf("got %+v, want the load at which the thread is in use 80%% of the time", one)
	}
}

func TestCapacityWithoutAnswer(t *testing.T) {
	s := parseScenario(t, strings.Replace(oneNode, `rate  = "25k/s"`, "workers = 3", 1))
	if _, err := Search(context.Background(), s, Options{}); !errors.Is(err, ErrUnlimited) {
		t.Errorf("closed load without a limit: %v", err)
	}
	s = parseScenario(t, "slo = 'p50 < 50us'\n"+strings.Replace(oneNode, "4s", "100ms", 1))
	c, err := Search(context.Background(), s, Options{})
	if err != nil {
		t.Fatal(err)
	}
	if got := c.Strategies[0]; got.Factor[0] != 0 || got.Limit.SLO.Expr != "p50 < 50us" {
		t.Errorf("the network alone takes longer than the limit, but got %+v", got)
	}
}

func TestCapacityInterrupted(t *testing.T) {
	ctx, cancel := context.WithCancel(context.Background())
	runs := 0
	c, err := Search(
		ctx,
		parseScenario(t, oneNode),
		Options{Options: lab.Options{Options: experiment.Options{Progress: func(int, int) {
			if runs++; runs == 3 {
				cancel()
			}
		}}}},
	)
	if !errors.Is(err, context.Canceled) || c == nil || !c.Partial {
		t.Errorf("got %+v, %v", c, err)
	}
}

// An interrupted search must not claim a capacity for a node loss that it has not
// simulated.
func TestCapacityInterruptedBeforeLoss(t *testing.T) {
	text := "slo = 'recovery_time < 5s'" + strings.NewReplacer("4s", "100ms",
		"primaries = 1", "primaries = 3\nreplicas = 1\nnode_timeout = '1s'").Replace(oneNode)
	ctx, cancel := context.WithCancel(context.Background())
	q := Options{
		Kill: result.BusiestPrimary,
		Options: lab.Options{Options: experiment.Options{Progress: func(done, _ int) {
			if done == 4 { // by now some loads have passed on the healthy cluster
				cancel()
			}
		}}},
	}
	c, err := Search(ctx, parseScenario(t, text), q)
	if !errors.Is(err, context.Canceled) || c == nil {
		t.Fatalf("got %+v, %v", c, err)
	}
	if got := c.Strategies[0]; !got.NoLoadPasses() || got.Cost.Machines != 0 {
		t.Errorf("got a maximum load of %v on %d machines, want none", got.Factor, got.Cost.Machines)
	}
}

func TestSmallestCluster(t *testing.T) {
	s, err := with(parseScenario(t, oneNode), "duration=100ms", "warmup=10ms", "cluster.primaries=2",
		"cluster.kind=client-sharded")
	if err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		load float64
		want int
	}{{10, 3}, {40, 0}} {
		c, err := Search(context.Background(), s, Options{
			Options: formula{}.options(),
			Load:    test.load,
			Vary:    "cluster.primaries",
			From:    1,
			To:      6,
		})
		if err != nil {
			t.Fatal(err)
		}
		if got := c.Strategies[0]; got.RequiredValue != test.want || got.Limit.Node == "" {
			t.Errorf("%v times the load needs %d primaries, want %d: %+v", test.load, got.RequiredValue, test.want, got)
		}
	}
}

// Clients mostly read, from both nodes of one shard. After the primary dies, the
// replica has to serve the whole load alone.
func TestCapacityAfterLoss(t *testing.T) {
	tier.Slow(t)
	text := strings.NewReplacer("primaries = 1", "primaries = 3\nreplicas = [1, 1, 1]\nnode_timeout = \"1s\"",
		"4s", "2s", `"round-100k"`, `{ profile = "round-100k", speed = 0.1 }`, "25k/s", "2500/s",
		"get = 1.0", "get = 0.9, set = 0.1", `"k:%d"`, `"{hot}:%d"`).Replace(oneNode) + "[client]\nread_from = \"any\""
	s := parseScenario(t, "slo = 'recovery_time < 5s'"+text)
	var q Options
	before, err := Search(context.Background(), s, q)
	if err != nil {
		t.Fatal(err)
	}
	q.Kill = "busiest primary"
	after, err := Search(context.Background(), s, q)
	if err != nil {
		t.Fatal(err)
	}
	a, b := after.Strategies[0], before.Strategies[0]
	if !(b.Factor[0] > 5 && encloses(&a, 4)) || !(a.Failure.Outage > 0.2) ||
		!strings.HasPrefix(a.Limit.Node, "replica") {
		t.Errorf("carries %v times the load, and %v after a loss with an outage of %v s: %+v",
			b.Factor, a.Factor, a.Failure.Outage, a.Limit)
	}
}

// A key with a 1,000-byte value takes a little over 1.1 kB. The workload only reads, so
// no operation fails and only the memory limit can decide the size.
func TestClusterIsSizedForItsData(t *testing.T) {
	for i, test := range [][2]string{{"20000", "2MB"}, {"2000000000", "200GB"}} {
		t.Run(test[1], func(t *testing.T) {
			if i > 0 {
				tier.Slow(t)
			}
			s, err := with(parseScenario(t, oneNode), "duration=50ms", "warmup=0s", "seeds=1",
				"workload.w.value_size=1000", "workload.w.count="+test[0], "node.maxmemory="+test[1])
			if err != nil {
				t.Fatal(err)
			}
			c, err := Search(t.Context(), s, Options{Load: 1, Vary: "cluster.primaries", From: 11, To: 13})
			if err != nil {
				t.Fatal(err)
			}
			if got := c.Strategies[0]; got.RequiredValue != 12 || got.Limit.SLO.Expr != "memory.needed <= 100%" {
				t.Errorf("%s keys: got %+v, want 12 primaries", test[0], got)
			}
		})
	}
}

// With one workload, a selector changes nothing, even if the name resembles a metric.
func TestCapacityIgnoresWorkloadNames(t *testing.T) {
	tier.Slow(t)
	file := strings.NewReplacer("4s", "300ms", "workload.w", "workload.api-utilization").Replace(oneNode)
	search := func(slo string) string {
		c, err := Search(context.Background(), parseScenario(t, "slo = '"+slo+"'\n"+file), Options{})
		if err != nil {
			t.Fatal(err)
		}
		s := c.Strategies[0]
		return fmt.Sprint(s.Factor, s.Limit.Key, s.Limit.Slot, c.Runs)
	}
	if overall, named := search("p99 < 300us"), search("p99{workload: api-utilization} < 300us"); overall != named {
		t.Errorf("got %s, but %s if the SLO names the workload", overall, named)
	}
}

func TestCapacityIsLimitedByBaselineBandwidth(t *testing.T) {
	// burstingNode sends 50 MB/s with a baseline of 16 MB/s, so its credit lasts for a minute.
	const burstingNode = `
duration = "2s"
cluster.primaries = 1
network = { node_bandwidth = "16MB/s", node_burst = { bandwidth = "5Gbit/s", credit = "2040MB" } }
workload.a = { kind = "keys", keys = "k:%d", count = 100, rate = "1k/s", value_size = "50KB" }
`
	c, err := Search(t.Context(), parseScenario(t, burstingNode), Options{})
	if err != nil {
		t.Fatal(err)
	}
	if rate := c.Strategies[0].Rate; rate[0] < 280 || rate[0] > 320 || rate[1] < 305 || rate[1] > 335 {
		t.Errorf("the maximum throughput is %v ops/s, want a range around 320", rate)
	}
}

func parseScenario(t *testing.T, text string) *scenario.Scenario {
	t.Helper()
	s, err := scenario.Parse("small.toml", []byte(text), scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// encloses reports whether the maximum load of c is a narrow range around the given one, up to an error of 1%.
func encloses(c *result.StrategyCapacity, load result.Number) bool {
	return c.Factor[0] <= load && 0.99*load <= c.Factor[1] && c.Factor[1] < 1.15*c.Factor[0]
}

// A search for a size applies a lower bound on throughput. A search for a load cannot, and says so.
func TestLowerBounds(t *testing.T) {
	s := formula{}.searcher("duration=100ms", "slo=throughput > 30k/s")
	sized, err := s.Required(t.Context(), Query{}, Range{Path: Primaries, Values: []int{1, 2}})
	if err != nil || sized.RequiredValue != 0 || sized.Limit.SLO.Expr != "throughput > 30k/s" {
		t.Errorf("got %+v, %v; want no size that serves more than the offered load", sized, err)
	}
	most, err := s.MaxThroughput(t.Context(), Query{})
	if err != nil || !slices.Equal(most.LeftOut, []string{"throughput > 30k/s"}) {
		t.Errorf("got %+v, %v; want the threshold to be left out by name", most, err)
	}
}

// with loads the text of s again with overrides.
func with(s *scenario.Scenario, set ...string) (*scenario.Scenario, error) {
	return scenario.Parse("testdata/"+s.File, []byte(s.Text), scenario.Options{Set: set})
}
