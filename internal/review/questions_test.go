package review

import (
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"strings"
	"testing"
)

// A question is a generated scenario with the options of its review.
type question struct {
	Options
	text     string
	features []string
}

func (q *question) String() string {
	return fmt.Sprintf("%s, --load %g --data-growth %g", strings.Join(q.features, ", "), q.Load, q.DataGrowth)
}

// seeds returns the range in $HOTSLOT_SEEDS, such as "100-199", or else the given seeds.
func seeds(t *testing.T, otherwise ...uint64) (all []uint64) {
	var first, last uint64
	if env := os.Getenv("HOTSLOT_SEEDS"); env == "" {
		return otherwise
	} else if _, err := fmt.Sscanf(env, "%d-%d", &first, &last); err != nil {
		t.Fatalf("HOTSLOT_SEEDS=%s is not a range such as 100-199", env)
	}
	for seed := first; seed <= last; seed++ {
		all = append(all, seed)
	}
	return all
}

// A generator writes one question.
type generator struct {
	*rand.Rand
	question
	shards int
	speed  float64 // of the nodes, relative to real ones
	rate   float64 // of the main workload, in ops/s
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

// generate returns a question about a cluster that may be managed or self-hosted, and too large or
// too small. A small question has few and slow nodes, which makes full runs affordable. It is
// still too large for a review to run as written.
func generate(seed uint64, small bool) *question {
	g := &generator{Rand: rand.New(rand.NewPCG(seed, 44)), speed: 1}
	g.shards = int(g.between(3, 251))
	g.Load, g.DataGrowth = pick(g, 1.0, 1, 1.5, 2, 3), pick(g, 1.0, 1, 1.5)
	if small {
		g.shards, g.speed = 5+g.IntN(8), 0.15
		g.add("", "duration = '6s'\nwarmup = '500ms'\ncluster.node_timeout = '1s'")
	}
	if g.rate = g.speed * float64(g.shards) * g.between(5e3, 70e3); small {
		g.rate = min(g.rate, 80e3/g.Load)
	}
	g.add(fmt.Sprintf("%d shards at %.0fk ops/s", g.shards, g.rate/1e3), `cluster.primaries = %d
cluster.replicas = %d
cluster.zones = 3
cluster.version = %q
cluster.require_full_coverage = %t
client.zones = [0, 1, 2]
network.latency = { within = "100us", between = "500us" }
capacity.slo = ["p99 < %s", "errors.rate < 0.1%%"]`,
		g.shards, pick(g, 1, 1, 2), pick(g, "redis-7.2", "valkey-8.0"), g.IntN(2) == 0, pick(g, "5ms", "10ms"))
	if library := pick(g, "", "", "go-redis", "ioredis", "lettuce", "jedis", "redis-py"); library != "" {
		g.add(library, "client.library = %q\nclient.processes = %d", library, 10+2*g.shards)
	} else {
		g.add("", "client.timeout = '500ms'")
	}
	g.sometimes(6, "replica reads", "client.read_from = 'any'")
	g.hardware(small)
	g.workloads(small)
	return &g.question
}

func (g *generator) hardware(small bool) {
	switch managed := g.IntN(2) == 0; {
	case managed && small:
		g.add("managed", `node.type = "medium"
node_types.small = { memory = "4GiB", speed = %g, price = "$%.0f/month" }
node_types.medium = { memory = "8GiB", speed = %g, price = "$100/month" }
node_types.large = { memory = "16GiB", speed = %g, price = "$%.0f/month" }`,
			g.speed*0.7, g.between(50, 80), g.speed, g.speed*1.3, g.between(130, 200))
	case managed:
		nodeType := pick(g, "cache.r7g.large", "cache.r7g.xlarge", "cache.m7g.2xlarge", "cache.r6g.large")
		g.add(nodeType, "node.type = %q", nodeType)
	default:
		g.add("pods", `node.cpu_limit = %g
node.memory_limit = "12GiB"
node.costs.speed = %g
prices = { core = "$25/month", memory = "$3.5/month" }`, pick(g, 0.5, 1, 2), g.speed)
		g.sometimes(3, "snapshots", "node.save = '3600 1'")
		g.sometimes(4, "AOF", "node.appendonly = true")
	}
}

func (g *generator) workloads(small bool) {
	popularity := pick(g, "uniform", "uniform", "zipf(0.8)", "zipf(1)")
	g.add(popularity,
		`workload.app = { kind = "keys", keys = "app:%%d", rate = "%.0f/s", total_size = "%.0fMB", value_size = %d, `+
			`popularity = %q, mix = { get = 0.8, set = 0.2 } }`,
		g.rate, float64(g.shards)*g.between(500, 5000), pick(g, 200, 500, 1000), popularity)
	g.sometimes(4, "script",
		`workload.limiter = { kind = "keys", keys = "rl:%%d", count = 200_000, value_size = 8, ttl = "60s", `+
			`rate = "%.0f/s", mix = { evalsha = 1 }, script = ["incr", "pexpire"] }`, g.rate/5)
	g.sometimes(4, "queue",
		`workload.jobs = { preset = %q, rate = "%.0f/s", consumers = 400, processing_time = "exponential(20ms)" }`,
		pick(g, "sidekiq", "bullmq"), g.speed*g.between(300, 2000))
	g.sometimes(4, "batch",
		`workload.feed = { kind = "batch", keys = "feed:%%d", count = 100_000, size = 10, rate = "%.0f/s" }`, g.rate/50)
	g.sometimes(5, "pub/sub", `workload.chat = { kind = "keys", keys = "room:%%d", count = 100, subscribers = 3, `+
		`rate = "%.0f/s", mix = { %s = 1 } }`,
		g.speed*g.between(200, 2000), pick(g, "publish", "spublish"))
	if !small {
		g.sometimes(6, "tenant", `workload.acme = { kind = "keys", keys = "{acme}:%%d", count = 100_000, `+
			`rate = "%.0f/s", mix = { get = 1 } }`,
			g.between(10e3, 80e3))
	}
}
