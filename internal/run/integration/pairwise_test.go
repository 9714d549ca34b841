package integration

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// A mechanism is a limit or feature of a server, with an effect that must be observable
// in every configuration that supports it.
type mechanism struct {
	name     string
	setup    string   // settings of both strategies
	enable   string   // settings that turn the mechanism on
	off, on  []string // thresholds without and with the mechanism
	notIn    string   // a version that lacks the mechanism
	replicas bool     // needs a replica
	direct   bool     // concerns the applications' own connections, which a proxy replaces
}

// Settings that several mechanisms share.
const (
	// slowReader requests 400 MB/s over a 10 MB/s link.
	slowReader = `network.client_bandwidth = "10MB/s"
		workload.w = { kind = "keys", keys = ["big"], value_size = "20MB", rate = "20/s", arrivals = "constant" }`

	// slowSubscriber publishes 100 MB/s to a subscriber that never reads.
	slowSubscriber = `workload.w = { kind = "keys", keys = ["channel"], mix = { publish = 1 }, value_size = "200KB", ` +
		`rate = "500/s", subscribers = 1, slow_subscribers = 1 }`

	// monitored sends 1 MB of commands to each of eight monitors every 10 ms, through a 200 MB/s NIC.
	monitored = `network.node_bandwidth = "200MB/s"
		workload.w = { kind = "keys", keys = ["k"], mix = { set = 1 }, value_size = "1MB", rate = "100/s",
			arrivals = "constant" }`
	monitors = `event.m = { at = "0s", every = "1ms", repeat = 8, do = "monitor", node = "primary of key k" }`

	// cached stores 2 MB of keys that can be evicted, with plenty of memory to spare.
	cached = `node.maxmemory = "1GB"
		node.maxmemory_policy = "allkeys-lru"
		workload.cached = { kind = "keys", keys = "c:%d", count = 200, value_size = "10KB", rate = "1k/s" }
		`

	reads  = `workload.w = { kind = "keys", keys = ["k"], rate = "1k/s" }`
	writes = `workload.w = { kind = "keys", keys = "k:%d", count = 100, mix = { set = 1 }, value_size = "10KB", ` +
		`rate = "1k/s", prefill = 0 }`
)

var mechanisms = []mechanism{
	{
		name:  "machine pauses",
		setup: reads,
		enable: `node.costs.pause_rate = "100/s"
			node.costs.pause_time = "20ms"`,
		off: []string{"p90 < 5ms"},
		on:  []string{"p90 > 10ms"},
	},
	{
		name:   "output buffer hard limit",
		setup:  slowReader,
		enable: `node.client_output_buffer_limit_normal = "16MB"`,
		direct: true,
		off:    []string{"output_buffers.max > 25MB", "output_buffers.disconnected == 0"},
		on:     []string{"output_buffers.max < 21MB", "output_buffers.disconnected >= 2"},
	},
	{name: "output buffer soft limit", setup: slowReader, direct: true,
		enable: `node.client_output_buffer_limit_normal_soft = "1MB"
			node.client_output_buffer_limit_normal_soft_time = "10ms"`,
		off: []string{"output_buffers.disconnected == 0"}, on: []string{"output_buffers.disconnected >= 1"}},
	{
		name:   "output buffer limit of a pipeline",
		enable: `node.client_output_buffer_limit_normal = "100KB"`,
		direct: true,
		setup: `workload.w = { kind = "keys", keys = ["k"], value_size = "50KB", workers = 1, pipeline = 50, ` +
			`think_time = "50ms" }`,
		off: []string{"output_buffers.max > 100KB", "errors.count == 0"},
		on:  []string{"output_buffers.disconnected >= 1", "errors.count{kind: CONNECTION} > 0"},
	},
	{name: "replies count toward maxmemory", setup: cached + slowReader, direct: true,
		enable: `node.maxmemory = "55MB"`, off: []string{"evicted_keys == 0"}, on: []string{"evicted_keys > 20"}},
	{
		name:   "subscriber limit",
		setup:  slowSubscriber,
		enable: `node.client_output_buffer_limit_pubsub = "1MB"`,
		direct: true,
		off:    []string{"output_buffers.max > 15MB"},
		on:     []string{"pubsub.disconnected == 1", "output_buffers.max < 1.3MB"},
	},
	{name: "messages count toward maxmemory", setup: cached + slowSubscriber, direct: true,
		enable: `node.maxmemory = "15MB"`, off: []string{"evicted_keys == 0"}, on: []string{"evicted_keys > 20"}},
	{
		name:   "fan-out",
		enable: `workload.w.subscribers = 20`,
		direct: true,
		setup: `workload.w = { kind = "keys", keys = ["channel"], mix = { publish = 1 }, rate = "500/s", ` +
			`arrivals = "constant", subscribers = 1 }`,
		off: []string{"pubsub.delivered within 2% of 500/s"},
		on:  []string{"pubsub.delivered within 2% of 10k/s", "pubsub.lost == 0"},
	},
	{name: "MONITOR output is buffered", setup: monitored, enable: monitors,
		off: []string{"output_buffers.max == 0"}, on: []string{"output_buffers.max > 20MB"}},
	{
		name:   "MONITOR output limit",
		setup:  monitored + "\n" + monitors,
		enable: `node.client_output_buffer_limit_normal = "2MB"`,
		off:    []string{"output_buffers.disconnected == 0"},
		on:     []string{"output_buffers.disconnected >= 4"},
	},
	{name: "tracking", notIn: "redis-5.0", enable: `client.cache.invalidate = "tracking"`, direct: true,
		setup: `client.cache = { entries = 10, ttl = "10s" }
			workload.w = { kind = "keys", keys = ["k"], mix = { get = 0.95, set = 0.05 }, rate = "2k/s" }`,
		off: []string{"stale.rate > 10%"}, on: []string{"stale.rate < 3%", "invalidations > 50/s"}},
	{name: "maxmemory evicts", setup: writes,
		enable: `node.maxmemory = "200KB"
			node.maxmemory_policy = "allkeys-lru"`,
		off: []string{"evicted_keys == 0"}, on: []string{"evicted_keys > 50", "errors.count == 0"}},
	{name: "maxmemory rejects writes", setup: writes, enable: `node.maxmemory = "200KB"`,
		off: []string{"errors.count == 0"}, on: []string{"errors.count{kind: OOM} > 50", "evicted_keys == 0"}},
	{name: "maxclients", enable: `node.maxclients = 20`, direct: true,
		setup: `workload.w = { kind = "keys", keys = ["k"], workers = 60, think_time = "50ms" }
			node.costs.commands = { get = "1ms" }
			client.connections = 30`,
		off: []string{"errors.count == 0"}, on: []string{"errors.count > 10"}},
	{
		name:   "CPU quota",
		setup:  reads + "\n" + `node.costs.commands = { get = "200us" }`,
		enable: `node.cpu_limit = "100m"`,
		off:    []string{"p99 < 5ms"},
		on:     []string{"throttled.periods > 50%", "p99 > 40ms", "throughput{workload: w} < 600/s"},
	},
	{
		name:   "CPU quota covers writes",
		enable: `node.cpu_limit = "100m"`,
		setup: `workload.w = { kind = "keys", keys = ["k"], value_size = "1MB", rate = "200/s" }
			node.costs.per_byte_ns = 2`,
		off: []string{"throughput{workload: w} > 150/s"},
		on:  []string{"throttled.periods > 50%", "throughput{workload: w} < 100/s"},
	},
	{
		name:   "node bandwidth",
		setup:  `workload.w = { kind = "keys", keys = ["k"], value_size = "10KB", rate = "1k/s" }`,
		enable: `network.node_bandwidth = "5MB/s"`,
		off:    []string{"throughput{workload: w} > 800/s"},
		on:     []string{"throughput{workload: w} < 510/s", "nic.utilization.max > 90%"},
	},
	{name: "TLS", enable: `node.tls = true`,
		setup: `workload.w = { kind = "keys", keys = ["k"], value_size = "500KB", rate = "100/s" }`,
		on:    []string{"p50{workload: w} > 1.1 * off"}},
	{
		name:   "expiry",
		enable: `workload.w.ttl = "20ms"`,
		setup: `workload.w = { kind = "keys", keys = "k:%d", count = 100, mix = { setex = 0.5, get = 0.5 }, ` +
			`rate = "2k/s", ttl = "1h" }`,
		off: []string{"misses == 0"},
		on:  []string{"misses > 50"},
	},
	{
		name:   "blocking",
		enable: `workload.w.rate = "200/s"`,
		direct: true,
		setup: `workload.w = { kind = "queue", keys = ["jobs"], rate = "0.001/s", arrivals = "constant", ` +
			`consumers = 4, block_timeout = "0s" }`,
		off: []string{"queue.throughput < 5/s"},
		on:  []string{"queue.throughput within 5% of 200/s", "queue.wait.max < 2ms"},
	},
	{
		name:   "busy script",
		enable: `node.busy_reply_threshold = "10ms"`,
		setup: reads + "\n" +
			`workload.script = { kind = "keys", keys = ["k"], mix = { eval = 1 }, rate = "5/s", arrivals = "constant" }
			node.costs.commands = { eval = "50ms" }`,
		direct: true,
		off:    []string{"errors.count == 0"},
		on:     []string{"errors.count{kind: BUSY} > 20"},
	},
	{name: "fsync", setup: writes + "\nnode.appendonly = true", enable: `node.appendfsync = "always"`,
		off: []string{"p50{workload: w} < 1ms"}, on: []string{"p50{workload: w} > 1ms"}},
	{
		name:     "WAIT",
		setup:    writes + "\n" + `node.replication_lag = "5ms"`,
		enable:   `workload.w.wait_replicas = 1`,
		replicas: true,
		direct:   true,
		off:      []string{"p50{workload: w} < 1ms"},
		on:       []string{"p50{workload: w} > 5ms", "wait_timeouts == 0"},
	},
	{
		name:     "replica buffer limit",
		enable:   `node.client_output_buffer_limit_replica = "2MB"`,
		replicas: true,
		setup: `workload.w = { kind = "keys", keys = ["k"], mix = { set = 1 }, value_size = "200KB", rate = "500/s" }
			node.repl_backlog_size = "1MB"
			event.f = { at = "0s", do = "freeze", node = "replica of key k", for = "250ms" }`,
		off: []string{"timeline.count{kind: replication-lost} == 0"},
		on:  []string{"timeline.count{kind: replication-lost} >= 1"},
	},
	{name: "kill", setup: reads, enable: `event.k = { at = "150ms", do = "kill", node = "primary of key k" }`,
		off: []string{"errors.count == 0"}, on: []string{"throughput{workload: w} < 0.65 * off"}},
	{
		name:   "freeze",
		setup:  reads,
		enable: `event.f = { at = "100ms", do = "freeze", node = "primary of key k", for = "100ms" }`,
		off:    []string{"max < 5ms"},
		on:     []string{"max > 90ms", "errors.count == 0"},
	},
}

// A server is a version family with one of its threading modes.
type server struct{ version, threading string }

var servers = []server{
	{"redis-5.0", "single"},
	{"redis-6.2", "single"}, {"redis-6.2", "threaded"}, {"redis-6.2", "threaded reads"},
	{"redis-7.2", "single"}, {"redis-7.2", "threaded"}, {"redis-7.2", "threaded reads"},
	{"redis-8", "single"}, {"redis-8", "threaded"},
	{"valkey-8.0", "single"}, {"valkey-8.0", "threaded"},
	{"valkey-9", "single"}, {"valkey-9", "threaded"},
}

var threadings = map[string]string{
	"single":         "",
	"threaded":       "node.io_threads = 2",
	"threaded reads": "node.io_threads = 3\nnode.io_threads_do_reads = true",
}

var deployments = map[string]string{
	"cluster":        `cluster.primaries = 3`,
	"proxy":          "cluster.primaries = 3\nproxy.pods = 1",
	"standalone":     `cluster.kind = "standalone"`,
	"sentinel":       `cluster.kind = "sentinel"`,
	"client-sharded": "cluster.kind = \"client-sharded\"\ncluster.primaries = 2",
}

// deployments returns the names of the deployments that support m.
func (m *mechanism) deployments() []string {
	return slices.DeleteFunc([]string{"cluster", "proxy", "standalone", "sentinel", "client-sharded"},
		func(name string) bool {
			return name == "proxy" && m.direct || name == "client-sharded" && m.replicas
		})
}

// scenario returns a scenario that compares a server without and with m.
func (m *mechanism) scenario(s server, deployment string) string {
	replicas := ""
	if m.replicas || deployment == "sentinel" {
		replicas = "cluster.replicas = 1"
	}
	list := func(thresholds []string) string {
		return strings.ReplaceAll(fmt.Sprintf("%q", thresholds), `" "`, `", "`)
	}
	// The bursts make Redis 6 and 7 use their threads, which need several ready connections.
	return fmt.Sprintf(`duration = "300ms"
		warmup = "0s"
		client.processes = 2
		workload.bursts = { kind = "burst", keys = "{k}%%d", count = 8, size = 8, every = "20ms" }
		cluster.version = %q
		%s
		%s
		%s
		%s
		[strategy.off]
		[strategy.on]
		%s
		[assertions]
		off = %s
		on = %s`, s.version, threadings[s.threading], deployments[deployment], replicas, m.setup, m.enable,
		list(m.off), list(m.on))
}

// check runs m on one server and deployment.
func (m *mechanism) check(t *testing.T, s server, deployment string) {
	t.Parallel()
	r := run(t, parse(t, m.scenario(s, deployment)), Options{})
	if want := len(m.off) + len(m.on); len(r.Assertions) != want {
		t.Fatalf("%d thresholds were evaluated, want %d", len(r.Assertions), want)
	}
	for _, th := range r.Assertions {
		if th.Verdict != result.Pass {
			t.Errorf("%s: got %.4g %s, want %s", th.Strategy, th.Value, th.Unit, th.Expr)
		}
	}
}

// A combination is a mechanism on one server and deployment.
type combination struct {
	*mechanism
	server     server
	deployment string
	isQuick    bool
}

// combinations returns every mechanism on every version family in each of its threading modes, with
// two deployments each. The deployments rotate, so that each one meets every mechanism and every
// server. The quick tier has every mechanism on a quarter of the servers.
func combinations() (all []combination) {
	const stride = 4
	for i := range mechanisms {
		m := &mechanisms[i]
		supported := m.deployments()
		for j, s := range servers {
			if s.version == m.notIn {
				continue
			}
			first := i + j/stride + j%stride
			all = append(all,
				combination{m, s, supported[first%len(supported)], (i+j)%stride == 0},
				combination{m, s, supported[(first+2)%len(supported)], false})
		}
	}
	return all
}

// checkCombinations runs each combination as a subtest.
func checkCombinations(t *testing.T, all []combination) {
	for _, c := range all {
		t.Run(strings.Join([]string{c.name, c.server.version, c.server.threading, c.deployment}, "/"),
			func(t *testing.T) { c.check(t, c.server, c.deployment) })
	}
}

func TestPairwiseSample(t *testing.T) {
	checkCombinations(t, slices.DeleteFunc(combinations(), func(c combination) bool { return !c.isQuick }))
}

func TestPairwise(t *testing.T) {
	tier.Slow(t)
	rest := slices.DeleteFunc(combinations(), func(c combination) bool { return c.isQuick })
	checkCombinations(t, tier.Sample(t, rest, 5))
}

func TestCombinationsCoverAllPairs(t *testing.T) {
	ofServers, ofMechanisms := map[string]bool{}, map[string]bool{}
	for _, c := range combinations() {
		ofServers[fmt.Sprint(c.server, c.deployment)] = true
		ofMechanisms[c.name+c.deployment] = true
	}
	if want := len(servers) * len(deployments); len(ofServers) != want {
		t.Errorf("%d of the %d pairs of a server and a deployment are covered", len(ofServers), want)
	}
	for _, m := range mechanisms {
		for _, deployment := range m.deployments() {
			if !ofMechanisms[m.name+deployment] {
				t.Errorf("%s never runs in the deployment %s", m.name, deployment)
			}
		}
	}
}
