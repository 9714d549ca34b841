package advice

// Parts of the scenarios below. A slow node serves about 9,000 small commands per second.
const (
	second     = "duration = '1s'\nwarmup = '200ms'\n"
	slowNodes  = second + "node.costs.speed = 0.05\n"
	standalone = "cluster = { kind = 'standalone', primaries = 1 }\n"
	light      = "workload.w = { kind = 'keys', keys = 'k:%d', count = 500, rate = '100/s', " +
		"mix = { get = 0.8, set = 0.2 } }\n"
	failover = "duration = '90s'\ncluster.replicas = 1\ncluster.node_timeout = '2s'\n" + light
	killed   = "event.e = { at = '3s', do = 'kill', node = 'primary 0' }\n"
	buffered = "duration = '12s'\nslo = ['lost_writes < 50']\ncluster = { replicas = 1, node_timeout = '2s' }\n" +
		"client.processes = 2\nworkload.w = { kind = 'counter', key = 'c', rate = '200/s', flush_interval = '100ms' }\n"
	openSlot = "workload.w = { kind = 'keys', keys = '{foo}:%d', count = 500, rate = '500/s' }\n" +
		"event.e = { at = '300ms', do = 'move-slots', node = 'primary 0', key = 'foo', pause = '10ms' }\n"
)

// smallCases show the mitigations that the shipped scenarios do not, and the traps in which a
// mitigation only seems to work. Their file field holds the text of the scenario.
var smallCases = map[string]adviceCase{
	"counter": {works: "sharded-counter buffered-counter", never: "more-primaries", file: hotCounter},
	"noisy tenant": {isQuick: true, works: "remove-hash-tag throttle-workload", file: slowNodes + light +
		`slo = ["p99{workload: w} < 5ms"]
workload.noisy = { kind = "keys", keys = "{noisy}:%d", count = 100, rate = "12k/s" }`},
	"job with many workers": {works: "fewer-workers smaller-batches spread-burst", file: slowNodes + light +
		`slo = ["p99{workload: w} < 8ms"]
workload.job = { kind = "burst", keys = "j:%d", count = 9000, size = 9000, from = "210ms", every = "24h",
	command = "set", workers = 32, pipeline = 100 }`},
	"memory that fills after the run": {isQuick: true, works: "expire-keys eviction", file: second + standalone +
		`node = { maxmemory = "20MB", maxmemory_policy = "volatile-lru" }
workload.w = { kind = "keys", purpose = "cache", keys = "k:%d", count = 5000, prefill = 0.1, value_size = "20KB",
	mix.set = 1, rate = "20/s" }`},
	"long TTL": {works: "expire-keys", file: `duration = "4s"
node = { maxmemory = "2MB", maxmemory_policy = "noeviction" }
workload.w = { kind = "keys", keys = "k:%d", count = 50_000, prefill = 0, value_size = "20KB", ttl = "1h",
	mix.setex = 1, rate = "100/s" }`},
	"short wait for the pool": {isQuick: true, works: "longer-pool-wait-timeout more-connections",
		file: second + standalone +
			`client = { processes = 1, connections = 2, pool.wait_timeout = "20ms" }
workload.w = { kind = "burst", keys = "k:%d", count = 500, size = 500, command = "get", every = "1m" }`},
	"job with a low rate limit": {first: "higher-rate-limit", file: second + `slo = ["job.duration < 300ms"]
workload.job = { kind = "burst", keys = "j:%d", count = 800, size = 800, every = "24h", command = "set",
	workers = 4, rate_limit = "1k/s" }`},
	"job with one worker": {isQuick: true, works: "more-workers deeper-pipelines",
		file: second + `slo = ["job.duration < 300ms"]
workload.job = { kind = "burst", keys = "j:%d", count = 3000, size = 3000, every = "24h", command = "set",
	workers = 1 }`},
	"tag with a control character": {works: "remove-hash-tag", file: slowNodes +
		`workload.w = { kind = "keys", keys = "{shop}\u0007:%d", count = 1000, rate = "12k/s", mix.set = 1 }`},
	"tenant": {
		works: "remove-hash-tag",
		file: slowNodes + `workload.w = { kind = "keys", keys = "k:%d", count = 9000, rate = "12k/s", mix.set = 1 }
workload.t = { part_of = "w", share = "80%", keys = "{acme}:%d" }`,
	},
	"copies with a writer": {
		isQuick: true,
		works:   "key-copies local-cache",
		file: slowNodes + `workload.read = { kind = "keys", keys = "flag", rate = "12k/s" }
workload.write = { kind = "keys", keys = ["flag"], rate = "5/s", mix.set = 1 }`,
	},
	"lock": {noFix: true, never: "split-key", file: slowNodes + `cluster.version = "redis-5.0"
workload.w = { kind = "keys", keys = "lock", rate = "14k/s", mix = { setnx = 0.5, del = 0.5 } }`},
	"caller over its limit": {
		works: "reject-locally split-quota",
		never: "split-key buffered-counter",
		file: slowNodes +
			`workload.w = { kind = "keys", purpose = "rate-limiter", keys = "k", limit = "10/s", ` +
			`rate = "12k/s", mix.incr = 1 }`,
	},
	"sliding window": {works: "split-quota", file: second + `node.costs.speed = 0.1
workload.gate = { kind = "keys", purpose = "rate-limiter", keys = "gate:orders:%d", type = "zset", elements = 1000,
	mix = { zadd = 0.5, zcount = 0.5 }, rate = "20k/s" }`},
	"tenant that fits on one primary": {works: "own-shard", file: slowNodes +
		`workload.w = { kind = "keys", keys = "k:%d", count = 9000, rate = "18k/s", mix.set = 1 }
workload.t = { part_of = "w", share = "30%", keys = "{acme}:%d" }`},
	"hot session": {noFix: true, never: "local-cache key-copies request-coalescing replica-reads", file: slowNodes +
		`cluster = { replicas = 1, version = "redis-5.0" }
workload.w = { kind = "keys", purpose = "session-store", keys = "k", rate = "12k/s" }`},
	"contended lock": {first: "slower-polling", never: "split-key", file: slowNodes + light +
		`workload.lock = { kind = "keys", purpose = "lock", keys = "l", workers = 100, mix.set = 1,
	hold_time = "20ms", retry_delay = "1ms" }`},
	"two primaries on one machine": {works: "fail-back", file: failover + `cluster.machines = 3
client.timeout = "1s"
event.pause = { at = "2s", do = "freeze", node = "primary 0", for = "8s" }
event.crash = { at = "40s", do = "crash-host", node = "machine 1" }`},
	"flushes that fail": {works: "retries", file: buffered +
		`event.e = { at = "3s", do = "kill", node = "primary of key c" }`},
	"flushes that hang": {isQuick: true, works: "client-timeout", file: buffered +
		`event.e = { at = "3s", do = "crash-host", node = "primary of key c" }`},
	"no ASKING": {isQuick: true, works: "asking-each", file: second + openSlot + `client.asking = "never"`},
	"delayed redirects": {searches: true, works: "without-retry-delays", file: second + openSlot +
		`client.retry_delays = { MOVED = "16ms", ASK = "16ms" }
slo = ["p99 < 5ms"]`},
	"script with an absent key": {isQuick: true, works: "atomic-migration",
		file: second + openSlot + `cluster.version = "valkey-9"
workload.unlock = { kind = "keys", keys = "{foo}:lock", rate = "100/s", mix.eval = 1, script = ["incr"],
	script_absent_key = true }`},
	"planned shutdown": {first: "handover", file: failover +
		`event.e = { at = "5s", do = "kill", node = "primary 0", planned = true }`},
	"script that copies a set": {first: "lighter-script", file: standalone + light +
		`workload.merge = { kind = "keys", keys = "s", type = "set", elements = 200_000, rate = "5/s", mix.eval = 1,
	script = ["sunionstore"] }`},
	"drain to one primary": {first: "drain-evenly", file: `duration = "3s"
cluster = { primaries = 4, version = "valkey-9" }
node.maxmemory = "1MB"
workload.w = { kind = "keys", keys = "k:%d", count = 4200, value_size = "500B", rate = "100/s", mix.set = 1 }
event.e = { at = "1s", do = "drain", node = "primary 3", to = "primary 0", tool = "atomic" }`},
	"leaderboard": {works: "local-cache", never: "split-key", file: slowNodes + `[workload.w]
kind = "keys"
keys = "top"
type = "zset"
elements = 10_000
value_size = "16B"
rate = "6k/s"
mix = { zrevrange = 0.99, zincrby = 0.01 }
counts.zrevrange = 100`},
	"busy queue": {isQuick: true, works: "more-queues", file: second + `node.costs.speed = 0.03
workload.jobs = { preset = "bullmq", rate = "200/s", consumers = 120, processing_time = "5ms" }`},
	"few consumers": {
		works: "more-consumers",
		file: second +
			`workload.jobs = { preset = "bullmq", rate = "1k/s", consumers = 15, processing_time = "20ms" }`,
	},
	"trimmed before it is read": {works: "more-consumers", file: `duration = "2s"
workload.read = { kind = "keys", keys = "s", workers = 10, think_time = "50ms", mix.xreadgroup = 1 }
workload.push = { kind = "keys", keys = "s", rate = "400/s", mix.xadd = 1, max_length = 20 }`},
	"consumers that stop": {noFix: true, never: "more-memory trim-collections", file: standalone + `duration = "6s"
node.maxmemory = "2MB"
workload.push = { kind = "keys", keys = "q", type = "list", value_size = "2KB", rate = "300/s", mix.lpush = 1 }
workload.pop = { kind = "keys", keys = "q", type = "list", value_size = "2KB", rate = "400/s",
	steps = [{ at = "1s", rate = "0/s" }], mix.rpop = 1 }`},
	"polling": {works: "slower-polling", file: slowNodes + light + `slo = ["p99{workload: w} < 3ms"]
workload.poll = { kind = "keys", keys = "jobs", type = "list", workers = 100, think_time = "exponential(1ms)",
	mix.rpop = 1 }`},
	"hot channel": {searches: true, works: "split-channel", file: slowNodes +
		`workload.w = { kind = "keys", keys = "news", rate = "600/s", mix.spublish = 1, subscribers = 50 }`},
	"pattern subscriptions": {
		noFix: true,
		works: "no-pattern-subscriptions",
		file: standalone + second + `node.costs.speed = 0.2
workload.w = { kind = "keys", keys = "news:%d", count = 100, rate = "2k/s", mix.publish = 1, subscribers = 1,
	subscribed_patterns = 5000 }`,
	},

	"KEYS": {works: "scan-instead-of-keys index-instead-of-keys", never: "cluster", file: standalone + `duration = "2s"
slo = ["p99{workload: w} < 1ms"]
workload.w = { kind = "keys", keys = "k:%d", count = 150_000, rate = "500/s" }
workload.find = { kind = "keys", keys = "j", rate = "4/s", mix.keys = 1 }`},
	"whole hash": {isQuick: true, works: "paged-reads smaller-reads", file: second + `slo = ["p99{workload: w} < 2ms"]
workload.w = { kind = "keys", keys = "k:%d", count = 500, rate = "2k/s" }
workload.all = { kind = "keys", keys = "h", elements = 50_000, value_size = "16B", rate = "20/s", mix.hgetall = 1 }`},
	"long cleanup script": {isQuick: true, works: "bounded-scripts", file: standalone + light + `duration = "6s"
slo = ["p99{workload: w} < 50ms"]
[workload.clean]
kind = "burst"
command = "evalsha"
keys = "done"
type = "zset"
elements = 1_000_000
script = ["zrange 1000000", "zrem 1000000"]
script_time = "1s"
size = 1
from = "2s"
every = "1h"`},
	"UNLINK before Redis 6": {isQuick: true, works: "lazy-free", file: `duration = "3s"
cluster = { kind = "standalone", primaries = 1, version = "redis-4.0" }
slo = ["p99 < 5ms"]
workload.w = { kind = "keys", keys = "k:%d", count = 200, rate = "500/s" }
workload.del = { kind = "keys", keys = "s:%d", count = 40, type = "set", elements = 300_000, value_size = "24B",
	rate = "2/s", mix.del = 1 }`},
	"big key that expires": {isQuick: true, first: "lazy-free", never: "ttl-jitter", file: `duration = "3s"
slo = ["max{workload: w} < 50ms"]
workload.w = { kind = "keys", keys = "k:%d", count = 200, rate = "500/s" }
workload.stats = { kind = "keys", keys = "stats:today", type = "hash", elements = 2_000_000, value_size = "20B",
	ttl = "2s", rate = "1/s", mix = { hget = 0.99, expire = 0.01 } }`},
	"flush": {works: "async-flush", file: `duration = "3s"
slo = ["p99 < 5ms"]
workload.w = { kind = "keys", keys = "k:%d", count = 900_000, rate = "500/s" }
event.e = { at = "2s", do = "flushall", node = "primary 0" }`},
	"huge pipelines": {
		searches: true,
		works:    "smaller-batches",
		file: standalone + slowNodes + `slo = ["p99{workload: w} < 5ms"]
workload.w = { kind = "keys", keys = "k:%d", count = 500, rate = "200/s" }
workload.bulk = { kind = "keys", keys = "b:%d", count = 500, mix.set = 1, workers = 1, pipeline = 4000,
	think_time = "0s" }`,
	},
	"job in the pools of the API": {works: "own-processes", file: second + `client = { processes = 2, connections = 4 }
slo = ["p99{workload: api} < 3ms"]
workload.api = { kind = "keys", keys = "c:%d", count = 500, rate = "2k/s" }
workload.job = { kind = "burst", keys = "r:%d", count = 2000, size = 2000, every = "500ms", command = "mget",
	keys_per_command = 1000, workers = 2 }`},
	"MGET across slots": {
		noFix: true,
		works: "grouped-hash-tags",
		file: second + `network.latency = "lognormal(200us, 1ms)"
client.split = "per-node"
cluster.primaries = 12
slo = ["p50 < 600us"]
workload.w = { kind = "batch", keys = "k:%d", count = 20_000, command = "mget", size = 40, rate = "200/s" }`,
	},

	"new keys without a TTL": {works: "expire-keys eviction more-memory", never: "compress-values upgrade",
		file: standalone + `node.maxmemory = "2MB"
workload.w = { kind = "keys", keys = "k:%d", count = 200_000, prefill = 0, value_size = "10KB", rate = "100/s",
	mix.set = 1 }`},
	"new keys that fit in more memory": {isQuick: true, works: "more-memory", file: standalone + `node.maxmemory = "7MB"
workload.w = { kind = "keys", keys = "k:%d", count = 1200, prefill = 0.3, value_size = "10KB", rate = "100/s",
	mix.set = 1 }`},
	// More shards cannot help, because each has the excess.
	"resident memory beyond the container": {isQuick: true, works: "more-memory", never: "smaller-nodes",
		file: second + light + `cluster.extra_data = "3GB"
node = { memory_limit = "2GB", resident_excess = "20GB" }`},
	"keys that fit on a larger node": {
		isQuick: true,
		works:   "larger-node",
		file: second + `node.type = "cache.t4g.micro"
workload.w = { kind = "keys", keys = "k:%d", count = 3000, value_size = "500KB", rate = "10/s", mix.set = 1 }`,
	},
	"untrimmed stream": {works: "trim-streams", never: "more-memory", file: standalone + `node.maxmemory = "3MB"
workload.w = { kind = "queue", protocol = "stream", keys = "s", value_size = "4KB", rate = "100/s" }`},
	"stream with a backlog": {searches: true, works: "more-consumers", file: standalone + `node.maxmemory = "3MB"
workload.w = { kind = "queue", protocol = "stream", keys = "s", value_size = "4KB", rate = "100/s",
	consumers = 1, processing_time = "100ms" }`},
	"maxmemory far below the node's memory": {first: "more-memory", never: "larger-node", file: second + standalone + `
node = { type = "cache.r7g.large", maxmemory = "2MB" }
workload.w = { kind = "keys", purpose = "session-store", keys = "s:%d", count = 9000, value_size = "500B",
	rate = "500/s", mix.set = 1 }`},
	"untrimmed list": {first: "trim-collections", file: standalone + `node.maxmemory = "2MB"
workload.w = { kind = "keys", keys = "log", type = "list", value_size = "4KB", rate = "200/s", mix.lpush = 1 }`},
	"untrimmed sorted set": {first: "trim-collections", never: "eviction",
		file: standalone + `node.maxmemory = "2MB"
workload.w = { kind = "keys", keys = "done", type = "zset", value_size = "4KB", rate = "100/s", mix.zadd = 1 }`},
	"many slow subscribers": {works: "limit-output-buffers compress-values", partial: true,
		file: standalone + light + `node.maxmemory = "100MB"
workload.c = { kind = "keys", keys = "c", mix.publish = 1, rate = "10/s", value_size = "160KB", subscribers = 20,
	slow_subscribers = 20, slow_subscriber_rate = "500KB/s" }`},
	"overlapping maintenance": {first: "handover", file: light + `duration = "10s"
slo = ["p99 < 20ms"]
cluster = { replicas = 2, node_timeout = "2s" }
event.a = { at = "3s", do = "kill", node = "primary 0", planned = true }
event.b = { at = "4s", do = "kill", node = "replica 0.0", planned = true }`},
	"limiter with a long window": {never: "smaller-collections split-key", works: "paged-reads",
		file: second + light + `slo = ["p99{workload: w} < 2ms"]
workload.all = { kind = "keys", purpose = "rate-limiter", keys = "h", elements = 50_000, value_size = "16B",
	rate = "20/s", mix.hgetall = 1 }`},
	"evicted jobs": {works: "protect-queues", file: standalone + `duration = "4s"
node = { maxmemory = "1MB", maxmemory_policy = "allkeys-random" }
workload.cache = { kind = "keys", keys = "c:%d", count = 50_000, prefill = 0, value_size = "5KB", ttl = "1h",
	rate = "500/s", mix.setex = 1 }
workload.jobs = { kind = "keys", keys = "q:%d", count = 20, type = "list", elements = 20, rate = "20/s",
	mix.llen = 1 }`},
	"subscriber that never catches up": {noFix: true, never: "larger-output-buffers", file: standalone + `[workload.w]
kind = "keys"
keys = "news"
mix.publish = 1
rate = "10/s"
value_size = "1MB"
subscribers = 1
slow_subscribers = 1
slow_subscriber_rate = "100KB/s"`},
	"subscriber that fills the node": {
		isQuick: true,
		partial: true,
		works:   "limit-output-buffers",
		file: standalone + light + `node.maxmemory = "20MB"
node.client_output_buffer_limit_pubsub = 0
node.client_output_buffer_limit_pubsub_soft = 0
workload.c = { kind = "keys", keys = "c", mix.publish = 1, rate = "10/s", value_size = "500KB", subscribers = 1,
	slow_subscribers = 1, slow_subscriber_rate = "1KB/s" }`,
	},
	"reply above the buffer limit": {
		isQuick: true,
		works:   "larger-output-buffers",
		file: standalone + second + `node.client_output_buffer_limit_normal = "1MB"
workload.w = { kind = "keys", keys = "doc", value_size = "12MB", rate = "10/s" }`,
	},

	"snapshots": {
		searches: true,
		works:    "without-save smaller-nodes",
		file: "duration = '3s'\nwarmup = '200ms'\n" + light + `slo = ["max < 100ms"]
cluster.extra_data = "60GiB"
node = { save = "1 1" }`,
	},
	"slow disk": {isQuick: true, works: "faster-disk appendfsync-everysec",
		file: standalone + second + light + `slo = ["p99 < 5ms"]
node = { appendonly = true, appendfsync = "always", fsync_latency = "10ms" }`},
	"disk that is busy with a snapshot": {
		isQuick: true,
		works:   "no-appendfsync-on-rewrite",
		sweeps:  true,
		file: light + `duration = "4s"
cluster = { kind = "standalone", extra_data = "100MB" }
slo = ["p99 < 10ms"]
node = { appendonly = true, appendfsync = "always", fsync_latency = "100us", save = "1 1",
	snapshot_rate = "10MB/s" }
event.e = { at = "2s", do = "slow-disk", node = "primary 0", block_time = "50ms", for = "2s" }`,
	},
	"pod with a new address": {works: "topology-refresh stable-addresses", file: newAddresses + `
client = { library = "go-redis", processes = 1 }
event.e = { at = "2s", do = "kill", node = "primary 0", for = "2s" }`},
	"all pods with new addresses": {works: "cluster-meet stable-addresses", file: newAddresses + `
client = { library = "ioredis", processes = 1 }
event.e = { at = "2s", do = "kill", node = "all", for = "2s" }`},
	"old client library": {
		works:   "topology-refresh",
		partial: true,
		file:    failover + killed + `client = { library = "lettuce@6.8", deadline = "500ms" }`,
	},
	"many replicas": {works: "fewer-replicas more-bandwidth", file: second + `cluster.replicas = 5
network.node_bandwidth = "100Mbit/s"
workload.w = { kind = "keys", keys = "k:%d", count = 500, value_size = "900B", rate = "9k/s", mix.set = 1 }`},
	// About 200 MB are written during a resync. Redis 8 can hold twice the limit, half of it on the replica.
	"resync loop": {works: "larger-replica-buffer", never: "upgrade", file: `duration = "100s"
slo = ["full_resyncs <= 1"]
cluster = { kind = "sentinel", primaries = 1, replicas = 1, version = "redis-6.0", extra_data = "2GiB" }
node = { client_output_buffer_limit_replica = "64MiB" }
workload.w = { kind = "keys", keys = "k:%d", count = 50, value_size = "500KB", rate = "20/s", mix.set = 1 }
event.e = { at = "3s", do = "restart", node = "replica 0.0" }`},
	"resync loop within twice the limit": {works: "upgrade", file: `duration = "100s"
slo = ["full_resyncs <= 1"]
cluster = { kind = "sentinel", primaries = 1, replicas = 1, version = "redis-6.0", extra_data = "2GiB" }
node = { client_output_buffer_limit_replica = "128MiB" }
workload.w = { kind = "keys", keys = "k:%d", count = 50, value_size = "500KB", rate = "20/s", mix.set = 1 }
event.e = { at = "3s", do = "restart", node = "replica 0.0" }`},

	"CPU limit": {isQuick: true, works: "higher-cpu-limit", file: slowNodes + `node.cpu_limit = "100m"
workload.w = { kind = "keys", keys = "k:%d", count = 500, rate = "6k/s" }`},
	"more threads than cores": {works: "fewer-io-threads more-cores", file: slowNodes + `node.io_threads = 8
cluster = { cores = 2, version = "redis-7.2" }
slo = ["p99 < 10ms"]
workload.w = { kind = "keys", keys = "k:%d", count = 500, workers = 200, think_time = "exponential(10ms)" }`},
	"busy clients": {isQuick: true, works: "more-processes",
		file: second + `client = { processes = 2, cpu_per_command = "1ms" }
workload.w = { kind = "keys", keys = "k:%d", count = 500, rate = "3k/s" }`},
	"small pool": {
		works: "more-connections shared-connections",
		file: second + `client = { processes = 1, connections = 1 }
network.latency = "1ms"
workload.w = { kind = "keys", keys = "k:%d", count = 500, rate = "2k/s" }`,
	},
	"maxclients": {isQuick: true, works: "higher-maxclients",
		file: second + `client = { processes = 50, connections = 2 }
node.maxclients = 30
workload.w = { kind = "keys", keys = "k:%d", count = 500, rate = "2k/s" }`},
	"timeout below the round trip": {
		searches: true,
		works:    "longer-timeout",
		sweeps:   true,
		file:     second + light + `client.timeout = "100us"`,
	},
	"retry storm": {works: "longer-timeout retry-backoff", partial: true, file: `duration = "4s"
node.costs = { profile = "round-100k", speed = 0.02 }
cluster.version = "redis-5.0"
client = { timeout = "100ms", retries = 5, retry_on = ["TIMEOUT"], connections = 1, pipelined = true }
workload.w = { kind = "keys", keys = "k:%d", count = 500, rate = "1700/s", mix.set = 1 }
event.e = { at = "1500ms", do = "stall", node = "primary 0", block_time = "500ms" }`},
	"RSA handshakes": {works: "tls-certificate-ecdsa-p256", file: `duration = "3s"
slo = ["p99 < 250ms"]
node.tls = true
client = { processes = 40, connections = 10, pool = { keep_open = true, connect_timeout = "2s" } }
workload.w = { kind = "keys", keys = "k:%d", count = 500, rate = "1k/s" }
event.e = { at = "2s", do = "crash-client", node = "clients" }`},
	"one node answers all topology queries": {
		searches: true,
		works:    "refresh-from-random longer-refresh-interval",
		file: slowNodes + light + `cluster.primaries = 6
node.costs.slot_scan = "100us"
client = { processes = 60, refresh_interval = "100ms", refresh_from = "first" }`,
	},
	"cold cache": {isQuick: true, works: "warm-cache", file: `duration = "2s"
warmup = "0s"
slo = ["p99 < 50ms"]
origin = { concurrency = 5, query_time = "5ms", warm = false }
workload.w = { kind = "keys", keys = "k:%d", count = 5000, rate = "2k/s" }`},
	"stampede": {works: "stampede-lock request-coalescing", file: `duration = "3s"
slo = ["max < 200ms"]
origin = { concurrency = 4, query_time = "50ms", ttl = "1s" }
client.processes = 4
workload.w = { kind = "keys", keys = "k", rate = "2k/s" }`},

	"restart without persistence": {searches: true, works: "persistence retries",
		file: standalone + light + `duration = "60s"
slo = ["errors.rate < 0.1%", "lost_writes == 0"]
event.e = { at = "3s", do = "kill", node = "primary 0", for = "2s" }`},
	"restart before the failover": {
		works: "persistence delayed-restart",
		file:  failover + `event.e = { at = "3s", do = "kill", node = "primary 0", for = "200ms" }`,
	},
	"two primaries": {
		works: "three-primaries takeover",
		file:  failover + killed + "cluster.primaries = 2",
	},
	"slow failover": {
		works: "shorter-node-timeout",
		file:  failover + killed + `slo = ["outage.longest < 3s", "errors.rate < 5%"]`,
	},
	"failover forbidden": {
		works: "no-replica-no-failover",
		file:  failover + killed + "cluster.replica_no_failover = true",
	},
	"one Sentinel too few": {works: "sentinel-majority", file: light + killed + `duration = "90s"
cluster = { kind = "sentinel", primaries = 1, replicas = 1, sentinels = 3, quorum = 3, down_after = "2s" }
event.s = { at = "2s", do = "kill", node = "sentinel 0" }`},
	"rolling restart": {works: "rolling-handover", file: light + `duration = "60s"
cluster = { replicas = 1, node_timeout = "5s" }
node.appendonly = true
client.library = "jedis"
event.e = { at = "2s", do = "rolling-restart", handover = false, downtime = "3s" }`},
	"restart on Valkey 9": {works: "shutdown-on-sigterm-failover", sweeps: true, file: light + `duration = "30s"
cluster = { version = "valkey-9", replicas = 1 }
client.library = "jedis"
event.e = { at = "2s", do = "rolling-restart", node = "primary 0", handover = false, downtime = "3s" }`},
	"dead replica": {isQuick: true, works: "primary-reads", file: `cluster.replicas = 1
client = { read_from = "replica", refresh_interval = "1m", refresh_on_error = false }
event.e = { at = "2s", do = "kill", node = "replica 1.0" }
` + light},
	"only replica of a primary that needs one": {
		works: "more-replicas lower-min-replicas-to-write",
		file: failover + `node.min_replicas_to_write = 1
event.e = { at = "2s", do = "kill", node = "replica 1.0" }`,
	},
	"workers that must not block": {
		isQuick: true,
		works:   "fail-fast",
		partial: true,
		file: `cluster = { replicas = 1, node_timeout = "4s" }
slo = ["max < 500ms"]
client = { timeout = "1s", retries = 2, retry_on = ["TIMEOUT"] }
workload.w = { kind = "keys", keys = "k:%d", count = 200, workers = 10, think_time = "100ms" }
event.e = { at = "2s", do = "crash-host", node = "primary 0" }`,
	},
	"large migration batches": {works: "gentler-migration smaller-migration-batches", file: `duration = "2s"
slo = ["max < 20ms"]
workload.w = { kind = "keys", keys = "{a}:%d", count = 1000, value_size = "200KB", rate = "200/s" }
event.e = { at = "1200ms", do = "move-slots", key = "{a}", node = "primary 1", batch_size = 1000 }`},
	"small migration batches": {works: "larger-migration-batches atomic-migration", file: light + `duration = "4s"
slo = ["migration.duration < 500ms"]
workload.big = { kind = "keys", keys = "{a}:%d", count = 30_000, rate = "10/s" }
event.e = { at = "1200ms", do = "move-slots", key = "{a}", node = "primary 1" }`},
	"nothing left to migrate": {noFix: true, never: "more-primaries even-slots", file: light + `duration = "2s"
cluster = { primaries = 3, slots = ["0-8191", "8192-16383", "none"] }
slo = ["p99 < 100us"]
event.e = { at = "1s", do = "rebalance", use_empty_primaries = true }`},
	"data grid": {works: "sharded-counter", never: "io-threads", file: "cluster.kind = 'hazelcast'\n" + hotCounter},
}

// newAddresses is a cluster whose nodes return from a restart with their data and a new address.
const newAddresses = `duration = "90s"
slo = ["recovery_time < 30s", "p99 outside outages < 1s"]
cluster = { replicas = 1, node_timeout = "5s", restart_address = "new" }
node.appendonly = true
workload.w = { kind = "keys", keys = "k:%d", count = 300, rate = "100/s", mix.set = 1 }`
