package review

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"hotslot/result"
)

// A generatedQuestion is a scenario with the options of its review.
type generatedQuestion struct {
	Options
	text     string
	set      []string // overrides for the review only
	features []string
	p99Limit int // in milliseconds
}

func (q *generatedQuestion) String() string {
	return fmt.Sprintf("%s, --load %g --growth %g %s", strings.Join(q.features, ", "), q.Load, q.Growth, q.set)
}

// generated returns the questions for the range of seeds in $HOTSLOT_SEEDS, such as "100-199", or else
// in the given one.
func generated(t *testing.T, seeds string) (all []*generatedQuestion) {
	var first, last uint64
	seeds = cmp.Or(os.Getenv("HOTSLOT_SEEDS"), seeds)
	if _, err := fmt.Sscanf(seeds, "%d-%d", &first, &last); err != nil {
		t.Fatalf("%q is not a range of seeds such as 100-199", seeds)
	}
	for seed := first; seed <= last; seed++ {
		all = append(all, generate(seed))
	}
	return all
}

// A generator writes one question.
type generator struct {
	*rand.Rand
	generatedQuestion
}

func pick[T any](g *generator, choices ...T) T { return choices[g.IntN(len(choices))] }

// between returns a number from low to high whose logarithm is uniform.
func (g *generator) between(low, high float64) float64 { return low * math.Pow(high/low, g.Float64()) }

// add adds lines to the scenario, and the name of a feature unless it is empty.
func (g *generator) add(feature, format string, args ...any) {
	if g.text += fmt.Sprintf(format, args...) + "\n"; feature != "" {
		g.features = append(g.features, feature)
	}
}

// sometimes is like add, but only for one question in n.
func (g *generator) sometimes(n int, feature, format string, args ...any) {
	if g.IntN(n) == 0 {
		g.add(feature, format, args...)
	}
}

// generate returns a question about a cluster that may be too large or too small, with the effects that short runs
// tend to miss. Its nodes are slow, so that there are few operations.
func generate(seed uint64) *generatedQuestion {
	const speed = 0.004 // 400 ops/s
	g := &generator{Rand: rand.New(rand.NewPCG(seed, 63))}
	g.features = []string{fmt.Sprint(seed)}
	if seed >= firstBusySeed {
		return g.busy(seed)
	}
	g.Load = pick(g, 1.0, 1.5, 2)
	shards, rate := pick(g, 3, 5, 6, 9), g.between(500, 1400)/g.Load
	g.add(fmt.Sprintf("%d shards at %.0f ops/s", shards, rate), `duration = "4s"
cluster.primaries = %d
cluster.replicas = %d
cluster.zones = 3
cluster.node_timeout = "1s"
node.type = "medium"
node.costs.profile = "round-100k"
node.costs.speed = %g
node_types.small = { cores = 1, memory = "4MB", speed = 0.7, price = "$%.0f/month" }
node_types.medium = { cores = 1, memory = "8MB", speed = 1, price = "$100/month" }
node_types.large = { cores = 1, memory = "16MB", speed = 1.4, price = "$%.0f/month" }
client = { zones = [0, 1, 2], timeout = "2s", refresh_interval = "2s", processes = 4 }
network.latency = { within = "100us", between = "500us" }
workload.app.kind = "keys"
workload.app.keys = "app:%%d"
workload.app.count = 10_000
workload.app.value_size = %.0f
workload.app.mix = { get = 0.8, set = 0.2 }
workload.app.rate = "%.0f/s"`,
		shards, pick(g, 1, 1, 2), speed, g.between(55, 85), g.between(125, 200), g.between(100, 1200), rate)
	g.p99Limit = pick(g, 50, 100, 200)
	limits := fmt.Sprintf(`"p99 < %dms", "recovery_time < 10s"`, g.p99Limit)
	switch g.IntN(6) {
	case 0:
		g.add("steps", `workload.app.steps = [{ at = "2s", rate = "%.0f/s" }, { at = "4s", rate = "%.0f/s" }]`,
			rate*g.between(1.2, 1.6), rate/2)
	case 1:
		g.add("hit ratio", "node.maxmemory_policy = 'allkeys-lru'\nworkload.app.purpose = 'cache'")
		limits += fmt.Sprintf(`, "hit_rate > %d%%"`, pick(g, 80, 95))
	case 2:
		g.add("extra data", `cluster.extra_data = "%.0fkB"`, float64(shards)*g.between(1000, 3000))
	case 3:
		jobs := g.between(4, 16)
		g.add(
			"queue",
			`workload.jobs = { preset = "sidekiq", rate = "%.0f/s", consumers = %.0f, `+
				`processing_time = "exponential(200ms)" }`,
			jobs,
			1+jobs*0.2*g.Load*g.between(1, 2),
		)
		limits += `, "queue.wait.p99 < 2s"`
	}
	g.sometimes(3, "uneven tenants", `workload.whale = { part_of = "app", share = "%.0f%%", keys = "{whale%d}:%%d" }
workload.second = { part_of = "app", share = "%.0f%%", keys = "{second}:%%d" }`,
		g.between(12, 35), g.IntN(100), g.between(5, 12))
	g.sometimes(
		5,
		"bursts",
		`workload.job = { kind = "burst", keys = "j:%%d", count = 1000, size = %.0f, every = "%.0fms" }`,
		g.between(10, 60),
		g.between(700, 3000),
	)
	g.sometimes(3, "rare slow command", `workload.report = { kind = "keys", keys = "r:%%d", count = 500, `+
		`mix = { eval = 1 }, script = ["get"], script_time = "%.0fus", rate = "%.2f/s" }`,
		speed*g.between(50e3, 250e3), g.between(0.1, 0.8))
	g.add("", `slo = [%s]`, limits)
	switch seed % 3 {
	case 1:
		g.Growth, g.Months = g.between(0.02, 0.08), pick(g, 6, 12)
	case 2:
		g.set = []string{"prices.surge_hours=6"}
	}
	return &g.generatedQuestion
}

// firstBusySeed is the first seed whose question is about a busy cluster.
const firstBusySeed = 1000

// busy returns a question about growth that CPU or latency limits. It has a real client library, and over twenty
// times the rate of a failure at a light load.
func (g *generator) busy(seed uint64) *generatedQuestion {
	const perNode = 30e3 // ops/s
	shards, library := pick(g, 3, 3, 5), pick(g, "go-redis", "lettuce", "redis-py", "ioredis", "jedis")
	rate := float64(shards) * perNode * g.between(0.3, 0.55)
	g.Load, g.Growth, g.Months = 1, g.between(0.03, 0.07), 12
	limit, latency := "CPU", 5000.0
	if seed%2 == 1 {
		limit, latency = "latency", g.between(560, 680)
	}
	g.add(fmt.Sprintf("%d shards at %.0f ops/s, %s, limited by %s", shards, rate, library, limit), `duration = "500ms"
slo = ["p99 < %.0fus", "recovery_time < 20s"]
cluster = { primaries = %d, replicas = 1, zones = 3, node_timeout = "3s" }
node.type = "medium"
node.costs.profile = "round-100k"
node.costs.speed = 0.3
node_types.medium = { cores = 1, memory = "1GB", speed = 1, price = "$100/month" }
node_types.large = { cores = 1, memory = "2GB", speed = 1.4, price = "$%.0f/month" }
client = { library = %q, processes = %d }
network.latency = { within = "100us", between = "200us" }
workload.app.kind = "keys"
workload.app.keys = "app:%%d"
workload.app.count = 20_000
workload.app.value_size = 200
workload.app.popularity = %q
workload.app.mix = { get = 0.8, set = 0.2 }
workload.app.rate = "%.0f/s"`,
		latency, shards, g.between(110, 160), library, pick(g, 10, 40), pick(g, "uniform", "zipf(0.8)"), rate)
	return &g.generatedQuestion
}

// imported returns a question about the scenario that an import of a real cluster writes, with more data than its
// workloads explain.
func imported(t *testing.T) *generatedQuestion {
	text, err := os.ReadFile("testdata/imported.toml")
	if err != nil {
		t.Fatal(err)
	}
	// On slower nodes, the runs at the maximum load have fewer operations.
	slower := strings.Replace(string(text), "[node.costs]", "[node.costs]\nspeed = 0.3", 1)
	return &generatedQuestion{Options: Options{Load: 2}, text: slower, features: []string{"imported"}}
}

// forQuestions reviews the questions, and calls check for each.
func forQuestions(t *testing.T, all []*generatedQuestion, check func(*testing.T, *generatedQuestion, *result.Review)) {
	for _, q := range all {
		t.Run(q.features[0], func(t *testing.T) {
			t.Parallel()
			r := reviewed(t, q.text, q.Options, q.set...)
			t.Logf("%v: %s after %d runs: %s", q, r.Verdict, r.Runs, outline(r.Cheapest()))
			check(t, q, r)
		})
	}
}
