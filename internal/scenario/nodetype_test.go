package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"strings"
	"testing"

	"hotslot/internal/scenario/catalog"
)

// lastSettings loads text and returns the settings of its last strategy.
func lastSettings(t *testing.T, text string, set ...string) *Settings {
	t.Helper()
	s, err := Parse("f.toml", []byte("cluster.gossip = true\n"+text), Options{Set: set})
	if err != nil {
		t.Fatal(err)
	}
	return &s.Strategies[len(s.Strategies)-1].Settings
}

// checkSingleErrors checks that each text yields exactly one error, which has a line number
// and contains the given message.
func checkSingleErrors(t *testing.T, messages map[string]string) {
	t.Helper()
	for text, want := range messages {
		_, err := Parse("f.toml", []byte("cluster.gossip = true\n"+text), Options{})
		all, _ := errors.AsType[Errors](err)
		if len(all) != 1 || all[0].Line == 0 || !strings.Contains(all[0].Msg, want) {
			t.Errorf("%s\ngot %v\nwant one error with %q", text, err, want)
		}
	}
}

const r7gLarge = "node.type = 'cache.r7g.large'\n"

func TestNodeTypeSettings(t *testing.T) {
	type hardware struct {
		cores, clients           int
		memory, bandwidth, burst int64
	}
	large := hardware{2, 65000, 10_527_885_773, 117_125_000, 1_562_500_000}
	huge := hardware{32, 65000, 168_750_281_421, 1_875_000_000, 0}
	const own = "cluster.cores = 3\nnode.maxclients = 500\nnode.maxmemory = '1GB'\nnetwork.node_bandwidth = '2GB/s'\n"
	for _, tt := range []struct {
		name, text string
		set        []string
		want       hardware
	}{
		{"type alone", r7gLarge, nil, large},
		{"explicit settings win", r7gLarge + own, nil, hardware{3, 500, 1e9, 2e9, 0}},
		{"0 removes a limit", r7gLarge + "node.maxmemory = 0\nnetwork.node_bandwidth = 0", nil,
			hardware{2, 65000, 0, 0, 0}},
		{"a strategy's type has its own figures",
			r7gLarge + own + "strategy.up.node.type = 'cache.r7g.8xlarge'", nil, huge},
		{"so does a type from --set", r7gLarge + own, []string{"node.type=cache.r7g.8xlarge"}, huge},
		{"unless the strategy overrides them",
			r7gLarge + "strategy.up.node = { type = 'cache.r7g.8xlarge', maxmemory = '1GB' }", nil,
			hardware{32, 65000, 1e9, 1_875_000_000, 0}},
		{"unknown bandwidth", "node.type = 'highmem-medium'", nil, hardware{2, 32000, 10_400_000_000, 0, 0}},
		{"custom type", "node.type = 'pod'\nnode_types.pod = { cores = 4, memory = '8GB', bandwidth = '8Gbit/s' }", nil,
			hardware{4, 0, 8e9, 1e9, 0}},
		{"changed built-in type", r7gLarge + "node_types.'cache.r7g.large'.memory = '7GB'", nil,
			hardware{2, 65000, 7e9, 117_125_000, 1_562_500_000}},
	} {
		s := lastSettings(t, tt.text, tt.set...)
		got := hardware{s.Cluster.Cores, s.Node.Maxclients, s.Node.Maxmemory, s.Network.NodeBandwidth,
			s.Network.NodeBurst.Bandwidth}
		if got != tt.want {
			t.Errorf("%s: got %+v, want %+v", tt.name, got, tt.want)
		}
	}
}

func TestNodeTypeSpeed(t *testing.T) {
	const r6g, toR7g = "node.type = 'cache.r6g.large'\n", "strategy.up.node.type = 'cache.r7g.large'\n"
	for _, tt := range []struct {
		text  string
		speed float64
		basis catalog.Basis
	}{
		{r6g, 0.88, catalog.Derived},
		{"node.type = 'P1'", 1, catalog.Guessed},
		{r6g + "node.costs.speed = 2", 2, catalog.Specified},
		{r6g + "node.costs = 'round-100k'", 1, catalog.Specified},
		{r6g + "node.costs.connection = '3us'", 1, catalog.Specified},
		// the same processor
		{r6g + "node.costs.speed = 2\nstrategy.up.node.type = 'cache.m6g.xlarge'", 2, catalog.Specified},
		{r6g + "node.costs.speed = 2\n" + toR7g, 2 / 0.88, catalog.Derived},
		{r6g + toR7g + "strategy.up.node.costs.speed = 3", 3, catalog.Specified},
	} {
		n := lastSettings(t, tt.text).Node
		if speed := *cmp.Or(n.Costs.Speed, new(1.0)); math.Abs(speed-tt.speed) > 1e-9 || n.Speed.Basis != tt.basis {
			t.Errorf("%s\nspeed is %v (%s), want %v (%s)", tt.text, speed, n.Speed.Basis, tt.speed, tt.basis)
		}
	}
}

// At best, enhanced I/O raises a node from 181k to 1.07M GETs per second, so one without it keeps a sixth of its speed.
func TestLossOfEnhancedIO(t *testing.T) {
	node := &lastSettings(t, `cluster.version = "redis-7.1"
node = { type = "cache.r7g.2xlarge", costs.speed = 1 }
strategy.down.node.type = "cache.r7g.large"`).Node
	with := catalog.ExactSpeed(1).Gets(node.Costs).Typical
	if kept := node.IOSpeedup.Gets(node.Costs).Low / with; kept < 0.16 || kept > 0.2 {
		t.Errorf("at the low end, it keeps %.2f of the measured speed, want about a sixth", kept)
	}
}

func TestEnhancedIO(t *testing.T) {
	const xlarge, measured = "node.type = 'cache.r7g.xlarge'\n", "node.costs.speed = 1\n"
	gets := func(text string) float64 {
		model, err := lastSettings(t, text).Node.CostModel()
		if err != nil {
			t.Fatal(err)
		}
		return model.GetsPerSecond()
	}
	io := catalog.Builtin().Find("cache.r7g.xlarge").IOSpeedup("redis-6.2")
	for text, want := range map[string]float64{
		r7gLarge: 1,
		xlarge:   1.415, // half of the published gain
		xlarge + fmt.Sprint("node.costs.io_speedup = ", io.Low):           1,
		xlarge + fmt.Sprint("node.costs.io_speedup = ", io.High):          1.83,
		xlarge + "node.io_threads = 2":                                    1,
		xlarge + measured:                                                 1,
		xlarge + "node_types.'cache.r7g.xlarge'.speed = 1":                1,
		xlarge + measured + "strategy.up.node.type = 'cache.m7g.xlarge'":  1,
		xlarge + measured + "strategy.up.node.type = 'cache.r7g.4xlarge'": 2.73,

		// Larger nodes are faster since version 7.1, and Intel needs twice the vCPUs.
		"node.type = 'cache.r7g.2xlarge'":                                  2.12,
		"node.type = 'cache.r7g.4xlarge'":                                  3.44,
		"node.type = 'cache.r7g.4xlarge'\ncluster.version = 'redis-7.1'":   3.44,
		"node.type = 'cache.r7g.4xlarge'\ncluster.version = 'valkey-8'":    3.44,
		"node.type = 'cache.r7g.4xlarge'\ncluster.version = 'redis-7.0'":   1.415,
		"node.type = 'cache.r5.2xlarge'":                                   1.415,
		"node.type = 'cache.r5.4xlarge'":                                   2.12,
		r7gLarge + measured + "strategy.up.node.type = 'cache.r7g.xlarge'": 1.415,
		xlarge + measured + "strategy.down.node.type = 'cache.r7g.large'":  0.69,
	} {
		if got := gets(text) / gets(""); math.Abs(got-want) > 0.01 {
			t.Errorf("%s\nserves %.3f times as many GETs as the default node, want %v", text, got, want)
		}
	}
}

func TestNodeTypeNotes(t *testing.T) {
	for name, wants := range map[string][]string{
		"P3": {"ends on 2028-09-30", "since 2026-04-01", "Azure Managed Redis", "retirement-faq"},
	} {
		notes := strings.Join(lastSettings(t, fmt.Sprintf("node.type = %q", name)).notes(), "\n")
		for _, want := range wants {
			if !strings.Contains(notes, want) {
				t.Errorf("%s: %q is missing from:\n%s", name, want, notes)
			}
		}
	}
}

func TestNodeTypeErrors(t *testing.T) {
	checkSingleErrors(t, map[string]string{
		"node.type = 'r7g.large'":                `Did you mean "cache.r7g.large"?`,
		"node.instance_type = 'cache.r7g.large'": "Did you mean node.type?",
		"node.type = 'cache.r8g.large'":          "available only for Valkey",
		r7gLarge + "cluster.machines = 2":        "cluster.machines is set",
		r7gLarge + "cluster.kind = 'hazelcast'":  "do not apply",
		r7gLarge + "node.extra_data = '20GB'":    "cluster.extra_data, which is the total",
		r7gLarge + "node.maxmemory = '100GB'": "100GB is more than the 13.1 GiB that a " +
			"cache.r7g.large node has",
		"node_types.pod.price = '12'":                             "is not a price",
		"node_types.pod.burst_bandwidth = '1Gbit/s'":              "baseline",
		"node_types.'cache.r7g.lrage'.price = '$1/h'":             "The r7g types are",
		"node_types.a.price = '$1/h'\nprices.machine = '1 EUR/h'": "different currencies",
		"strategy.a.node_types.pod.cores = 2":                     "Move it to the top level",
	})
}
