package swarm

import (
	"strings"

	"hotslot/internal/quote"
)

// A feature is a mechanism that takes effect only if several settings agree, such as a
// version, a workload and an event. Settings that are drawn one at a time would almost never
// reach it.
type feature struct {
	name string

	// effect is a threshold that passes if the feature took effect. Other settings and faults
	// may prevent that, so a failure is only counted.
	effect string

	// settings has one "path = value" per line. Alternative values are separated by " | ".
	settings string
}

// featureOdds is the inverse of the probability that a scenario has a given feature.
const featureOdds = 14

// traffic is a small workload for the features that need reads and writes of existing keys.
const traffic = `
	workload.traffic.kind = "keys"
	workload.traffic.keys = "{s}t%d"
	workload.traffic.count = 20 | 300
	workload.traffic.mix = { get = 0.7, set = 0.3 }
	workload.traffic.rate = "200/s"`

// bursts is a workload that makes many connections ready in one cycle.
const bursts = `
	workload.bursts.kind = "burst"
	workload.bursts.keys = "{s}b%d"
	workload.bursts.count = 30
	workload.bursts.size = 30
	workload.bursts.every = "300ms"`

// batchJob is a job with workers, whose commands take several reads.
const batchJob = `
	workload.job.kind = "burst"
	workload.job.keys = "{s}j%d" | "j%d"
	workload.job.count = 50
	workload.job.size = 130
	workload.job.command = "mset"
	workload.job.value_size = "2KB"
	workload.job.keys_per_command = 1 | 30
	workload.job.workers = 1 | 3
	workload.job.pipeline = 1 | 4
	workload.job.every = "500ms"`

// manyProcesses spreads a workload so thinly that it uses less than 0.15% of the client CPU, unless it has
// processes of its own.
const manyProcesses = `
	client.processes = 20
	client.cpu_per_command = "100us"`

// bufferedCounter is a counter whose flushes meet a fault.
const bufferedCounter = `
	workload.clicks.kind = "counter"
	workload.clicks.key = "{s}clicks"
	workload.clicks.rate = "500/s"
	workload.clicks.flush_interval = "20ms" | "100ms"
	event.unflushed.at = "200ms"
	event.unflushed.node = "primary of key {s}clicks"`

// slowReader is a workload whose replies pile up in output buffers.
const slowReader = `
	network.client_bandwidth = "10MB/s"
	workload.export.kind = "keys"
	workload.export.keys = ["{s}export"]
	workload.export.value_size = "200KB" | "12MB"
	workload.export.rate = "4/s"
	workload.export.arrivals = "constant"`

// features lists the features. If two that a scenario has disagree, the later one wins.
var features = []feature{
	{"several seeds", "", `seeds = 2`},
	{"zones", "bytes.cross_zone > 0B/s", `cluster.zones = 2` + traffic},
	{"own processes", "client.utilization > 0.3%", `workload.traffic.processes = 1 | 3` + traffic + manyProcesses},
	{"job with own processes", "client.utilization > 0.2%", `workload.job.processes = 1 | 2` + batchJob + `
		workload.job.keys_per_command = 1 | 4` + manyProcesses},
	{"TLS", "", `node.tls = true`},
	{"failover on SIGTERM", "timeline.count{kind: writes-paused} > 0", `cluster.version = "valkey-9" | "valkey-9.1"
		cluster.replicas = 1 | 2
		node.shutdown_on_sigterm = "failover"
		event.sigterm.at = "200ms"
		event.sigterm.do = "restart"
		event.sigterm.node = "primary of key {s}t0"` + traffic},
	{"new addresses", "timeline.count{kind: address-updated} > 0", `cluster.restart_address = "new"
		client.seed_nodes = "addresses" | "name"
		event.pod.at = "200ms"
		event.pod.do = "kill" | "crash-host"
		event.pod.node = "primary of key {s}t0" | "primaries 0 to 1" | "all"
		event.pod.for = "50ms" | "300ms"
		event.introduce.at = "700ms" | "never"
		event.introduce.do = "meet"
		event.introduce.node = "primary 0"` + traffic},
	{"retries", "retries > 0", `client.retries = 3
		client.retry_on = ["TIMEOUT", "CONNECTION", "CLUSTERDOWN"]
		client.timeout = "100ms"
		event.hiccup.at = "200ms"
		event.hiccup.do = "stall"
		event.hiccup.node = "primary of key {s}t0"
		event.hiccup.block_time = "150ms"` + traffic},
	{"connection pool", "client.connections > 0", `client.connections = 2
		client.pipelined = false
		client.pool.connect_timeout = "200ms"` + traffic},
	{"multiplexing", "", `client.connections = 1
		client.pipelined = true`},
	{"proxy", "proxy.utilization.max > 0%", `proxy.pods = 1 | 2
		proxy.read_from = "primary" | "any"
		proxy.retries = 0 | 2
		proxy.timeout = "0s" | "100ms"` + traffic},
	{"origin", "origin.rate > 0/s", `origin.concurrency = 4
		origin.ttl = "200ms" | "1s"
		origin.lock_ttl = "0s" | "100ms"` + traffic},
	{"local cache", "cache.hits > 0", `client.cache.entries = 100
		client.cache.ttl = "200ms"
		client.cache.coalesce = "off" | "stale"
		client.cache.stale_for = "1s"` + traffic},
	{"tracking", "invalidations > 0/s", `cluster.version = "redis-6.2" | "redis-7.2" | "redis-8" | "valkey-8.0"
		client.cache.entries = 100
		client.cache.ttl = "10s"
		client.cache.invalidate = "tracking" | "broadcast"` + traffic},
	{"eviction", "evicted_keys > 0", `node.maxmemory = "200KB"
		node.maxmemory_policy = "allkeys-lru" | "allkeys-lfu" | "allkeys-random"
		workload.traffic.value_size = "20KB"` + traffic},
	{"resident excess", "memory.container.max > 50%", `node.memory_limit = "1GB"
		node.resident_excess = "600MB" | "2GB"
		node.save = "" | "1 1"` + traffic},
	{"CPU limit", "throttled.time > 0%", `node.cpu_limit = "100m" | "10m"
		node.save = "" | "1 1"
		cluster.extra_data = "0B" | "192MB"
		node.costs.commands = { get = "1ms" }` + traffic},
	{"burst bandwidth", "nic.baseline_load.max > 100%", `network.node_bandwidth = "100KB/s"
		network.node_burst.bandwidth = "1GB/s"
		network.node_burst.credit = "200KB"
		workload.traffic.value_size = "2KB"` + traffic},
	{"output buffer", "output_buffers.max > 0B", slowReader},
	{"output buffer limit", "output_buffers.disconnected > 0",
		`node.client_output_buffer_limit_normal = "100KB" | "16MB"
		node.client_output_buffer_limit_normal_soft = "100KB"
		node.client_output_buffer_limit_normal_soft_time = "100ms"` + slowReader},
	{"subscriber limit", "pubsub.disconnected > 0", `node.client_output_buffer_limit_pubsub = "1MB"
		workload.feed.kind = "keys"
		workload.feed.keys = ["feed"]
		workload.feed.mix = { publish = 1 }
		workload.feed.value_size = "500KB"
		workload.feed.rate = "20/s"
		workload.feed.subscribers = 2
		workload.feed.slow_subscribers = 1
		workload.feed.slow_subscriber_rate = "0B/s" | "2MB/s"`},
	{"I/O threads of Redis 6 and 7", "", `cluster.version = "redis-6.0" | "redis-7.2"
		cluster.cores = 0 | 2
		node.io_threads = 2 | 3
		node.io_threads_do_reads = true | false` + bursts},
	{"I/O threads of Redis 8 and Valkey", "io_threads.utilization > 0%",
		`cluster.version = "redis-8" | "valkey-8.0" | "valkey-9"
		cluster.cores = 0 | 2
		node.io_threads = 2 | 3` + bursts},
	{"batch job", "job.duration > 0s", batchJob},
	{"failed flushes", "buffer.lost > 0", `client.retries = 0 | 1
		client.timeout = "0s" | "50ms"
		event.unflushed.do = "kill" | "crash-host"` + bufferedCounter},
	{"retried flushes", "counter.repeated > 0", `client.retries = 2 | 50
		client.retry_on = ["TIMEOUT", "CONNECTION", "CLUSTERDOWN"]
		client.timeout = "30ms"
		client.pipelined = true
		client.connections = 1
		event.unflushed.do = "stall"
		event.unflushed.block_time = "200ms"` + bufferedCounter},
	{"multi-key transactions", "", `workload.reload.kind = "burst"
		workload.reload.keys = "{s}r%d"
		workload.reload.count = 200
		workload.reload.size = 250
		workload.reload.command = "exec" | "evalsha"
		workload.reload.script = ["set"] | ["get", "setex", "incr other once"] | ["del", "incr"]
		workload.reload.keys_per_command = 3 | 200
		workload.reload.workers = 1 | 3
		workload.reload.every = "300ms"`},
	{"Sentinel failover", "timeline.count{kind: switch-master} > 0", `cluster.kind = "sentinel"
		cluster.gossip = true
		cluster.replicas = 1 | 2
		cluster.down_after = "300ms"
		duration = "5s"
		event.outage.at = "300ms"
		event.outage.do = "kill" | "freeze" | "crash-host"
		event.outage.node = "primary 0"
		client.tcp_user_timeout = "0s" | "500ms"
		event.outage.for = "3s"` + traffic},
	{"clients of Sentinel", "consumers.errors > 0", `cluster.kind = "sentinel"
		cluster.gossip = true
		cluster.replicas = 1 | 2
		cluster.down_after = "300ms"
		duration = "5s"
		client.library = "go-redis" | "ioredis" | "redis-py" | "jedis" | "lettuce"
		client.timeout = "100ms" | "1s"
		client.subscribe_to_sentinels = true | false
		client.failing_timeout = "0s" | "1s"
		client.retry_same_node = true | false
		client.retries = 0 | 3
		client.retry_reply_timeouts_only = true | false
		client.retries_limit_wait = true | false
		client.notification_delay = "0s" | "200ms"
		client.blocking_commands = "extended" | "limited" | "unlimited"
		client.blocking_margin = "0s" | "300ms"
		event.outage.at = "300ms"
		event.outage.do = "kill" | "freeze" | "crash-host"
		event.outage.node = "primary 0"
		event.outage.for = "3s"
		workload.mail.kind = "queue"
		workload.mail.keys = "{s}mail"
		workload.mail.rate = "2/s" | "100/s"
		workload.mail.consumers = 3
		workload.mail.block_timeout = "0s" | "500ms"` + traffic},
	{"replica migration", "timeline.count{kind: replica-migrated} > 0", `cluster.kind = "cluster"
		cluster.gossip = true
		cluster.primaries = 3
		cluster.replicas = [1, 1, 3]
		cluster.node_timeout = "300ms"
		duration = "8s"
		event.orphan.at = "100ms"
		event.orphan.do = "kill"
		event.orphan.node = "replica 0.0"`},
	{"atomic slot migration", "timeline.count{kind: atomic-started} > 0", `cluster.kind = "cluster"
		cluster.gossip = true
		cluster.version = "valkey-9" | "redis-8.4"
		cluster.primaries = 3 | 5
		node.slot_snapshot_rate = "1GB/s" | "20KB/s"
		event.atomic.at = "100ms" | "random(100ms, 450ms)"
		event.atomic.do = "move-slots"
		event.atomic.tool = "atomic"
		event.atomic.key = "{s}t0"
		event.atomic.node = "primary 2"` + traffic},
	{"reply above the hard limit", "output_buffers.disconnected > 0", `node.client_output_buffer_limit_normal = "1MB"
		workload.dump.kind = "keys"
		workload.dump.keys = ["{s}dump"]
		workload.dump.value_size = "8MB"
		workload.dump.rate = "4/s"
		workload.dump.arrivals = "constant"`},
}

// draw returns the feature's settings and the threshold on its effect.
func (f *feature) draw(d *rng) (all draft) {
	for line := range strings.Lines(f.settings) {
		path, values, ok := strings.Cut(strings.TrimSpace(line), " = ")
		if !ok {
			continue
		}
		parts, depth := strings.Split(path, "."), 1
		if parts[0] == "workload" || parts[0] == "event" {
			depth = 2
		}
		depth = min(depth, len(parts)-1)
		all = append(all, setting{strings.Join(parts[:depth], "."), strings.Join(parts[depth:], "."),
			pick(d, strings.Split(values, " | ")...)})
	}
	if f.effect != "" {
		all = append(all, setting{thresholdsTable, f.name, quote.TOML(f.effect)})
	}
	return all
}
