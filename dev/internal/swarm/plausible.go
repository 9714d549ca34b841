package swarm

import (
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/metric"
	"hotslot/internal/quote"
	"hotslot/sim"
)

// This file generates scenarios that an engineer might write. Those of [randomDraft] rarely pass, and have little
// that outlasts a run. The rates are low to keep long runs cheap, so memory and origins are small to match.

// A process is something that takes time or luck to show its effect.
type process struct {
	name    string
	metrics []metric.ID // what its owner would limit, besides latency and errors
	draw    func(*rng) draft
}

var processes = []process{
	{"origin", []metric.ID{metric.HitRate}, cacheAside},
	{"ttl", []metric.ID{metric.HitRate}, expiringKeys},
	{"eviction", []metric.ID{metric.HitRate}, fillingCache},
	{"growth", []metric.ID{metric.MemoryUtilizationMax}, growingCollections},
	{"local cache", []metric.ID{metric.StaleRate, metric.StaleAgeMax}, localCache},
	{"resync", []metric.ID{metric.StaleAgeMax}, replicaResync},
	{"persistence", []metric.ID{metric.MaxLatency}, persistentNodes},
	{"job", nil, periodicJob},
	{"queue", []metric.ID{metric.QueueWaitP99}, busyQueue},
	{"bandwidth", nil, limitedBandwidth},
	{"migration", nil, reshardUnderLoad},
	{"failover", []metric.ID{metric.RecoveryTime, metric.LostWrites}, failedPrimary},
}

// plausibleDraft returns a scenario with one or two processes and no SLO, and the metrics that its SLO should limit.
func plausibleDraft(seed uint64) (draft, []metric.ID) {
	d := &rng{Stream: sim.NewStream(seed, "plausible")}
	all := slices.Concat(draft{title(seed)}, inTable("", "seed", seed),
		inTable("cluster", "replicas", 1, "version", pick(d, "redis-7.2", "valkey-9.1")),
		inTable("client", "library", pick(d, "lettuce", "jedis", "go-redis", "redis-py"), "processes", pick(d, 2, 5)),
		inTable("workload.api", "kind", "keys", "keys", "item:%d", "count", pick(d, 1000, 5000, 20_000),
			"rate", pick(d, "200/s", "400/s"), "value_size", pick(d, "200B", "2KB"),
			"popularity", pick(d, "uniform", "zipf(0.99)"), "mix", mix("get", "set", pick(d, 1, 10, 30))))
	if d.oneIn(2) {
		all = all.set(inTable("", "duration", pick(d, "10s", "20s", "30s"))...)
	}
	metrics := []metric.ID{pick(d, metric.P99, metric.P99, metric.P999), metric.ErrorsRate}
	var names []string
	for range pick(d, 1, 1, 2) {
		p := pick(d, processes...)
		if slices.Contains(names, p.name) {
			continue
		}
		with := all.set(p.draw(d)...)
		if _, err := with.parse(""); err != nil && names != nil {
			continue // Some pairs exclude each other, such as an origin and a queue.
		}
		all = with
		names = append(names, p.name)
		for _, id := range p.metrics {
			if !slices.Contains(metrics, id) && !d.oneIn(4) {
				metrics = append(metrics, id)
			}
		}
	}
	return all.set(inTable("", "description", strings.Join(names, " and "))...), metrics
}

// A literal is a TOML value that [inTable] does not quote.
type literal string

// inTable returns the settings of the named table, given as alternating keys and values.
func inTable(name string, pairs ...any) (all draft) {
	for pair := range slices.Chunk(pairs, 2) {
		value := fmt.Sprint(pair[1])
		if _, isString := pair[1].(string); isString {
			value = quote.TOML(value)
		}
		all = append(all, setting{name, fmt.Sprint(pair[0]), value})
	}
	return all
}

// mix returns a mix of two commands with the given percentage of writes.
func mix(read, write string, percent int) literal {
	return literal(fmt.Sprintf("{ %s = %g, %s = %g }", read, float64(100-percent)/100, write, float64(percent)/100))
}

// period returns a TTL or an interval, from shorter than a run to much longer.
func period(d *rng) string { return pick(d, "5s", "30s", "1m", "2m", "5m", "1h") }

func cacheAside(d *rng) draft {
	return slices.Concat(
		inTable("origin", "concurrency", pick(d, 2, 4, 16), "query_time", pick(d, "5ms", "20ms"), "ttl", period(d)),
		pick(d, nil, nil, inTable("origin", "warm", true), inTable("origin", "jitter", 0.2)),
		inTable("workload.api", "mix", mix("get", pick(d, "set", "del"), pick(d, 0, 1, 10))))
}

func expiringKeys(d *rng) draft {
	return append(inTable("workload.api", "ttl", period(d), "mix", mix("get", "setex", pick(d, 10, 30))),
		pick(d, nil, nil, inTable("workload.api", "prefill", 1))...)
}

func fillingCache(d *rng) draft {
	return slices.Concat(
		inTable("node", "maxmemory", pick(d, "32MB", "128MB", "1GB"),
			"maxmemory_policy", pick(d, "allkeys-lru", "allkeys-lfu", "volatile-lru", "noeviction")),
		inTable("workload.pages", "kind", "keys", "keys", "page:%d", "count", 20_000, "rate", "100/s", "ttl", period(d),
			"value_size", pick(d, "5KB", "50KB"), "mix", literal("{ setex = 1 }")),
		pick(d, nil, inTable("workload.pages", "prefill", 0)))
}

func growingCollections(d *rng) draft {
	c := pick(d, [3]string{"list", "lrange", "rpush"}, [3]string{"hash", "hgetall", "hset"},
		[3]string{"set", "smembers", "sadd"}, [3]string{"zset", "zscore", "zadd"}, [3]string{"stream", "xlen", "xadd"})
	return slices.Concat(inTable("node", "maxmemory", pick(d, "1GB", "16GB", "64GB")),
		inTable("workload.feeds", "kind", "keys", "keys", "feed:%d", "count", pick(d, 3, 30, 1000), "rate", "200/s",
			"type", c[0], "elements", pick(d, 10, 100), "grows", true, "value_size", pick(d, "100B", "1KB"),
			"mix", mix(c[1], c[2], pick(d, 50, 90))))
}

func localCache(d *rng) draft {
	return inTable("client.cache", "entries", pick(d, 100, 1000, 10_000), "ttl", period(d),
		"invalidate", pick(d, "none", "none", "tracking"))
}

func replicaResync(d *rng) draft {
	return slices.Concat(inTable("cluster", "extra_data", pick(d, "300MB", "3GB", "30GB")),
		inTable("client", "read_from", pick(d, "primary", "primary", "replica", "any")),
		inTable("workload.api", "value_size", pick(d, "2KB", "100KB")),
		inTable("event.resync", "at", "3s", "node", "replica 1.0", "do", pick(d, "kill", "disconnect-replica"),
			"for", pick(d, "1s", "5s")))
}

func persistentNodes(d *rng) draft {
	return slices.Concat(
		inTable("cluster", "extra_data", pick(d, "0B", "3GB", "30GB")),
		inTable("workload.api", "value_size", pick(d, "2KB", "20KB")),
		pick(
			d,
			inTable("node", "save", "60 100"),
			inTable("node", "save", "300 10"),
			inTable("node", "appendonly", true),
		),
	)
}

func periodicJob(d *rng) draft {
	job := inTable("workload.job", "kind", "burst", "keys", pick(d, "item:%d", "report:%d"), "count", 1000,
		"size", pick(d, 200, 1000), "every", period(d), "from", "4s", "workers", pick(d, 1, 8),
		"pipeline", pick(d, 1, 100))
	return append(job, pick(d, inTable("workload.job", "command", pick(d, "get", "set", "del")),
		inTable("workload.job", "command", "setex", "ttl", period(d)))...)
}

func busyQueue(d *rng) draft {
	consumers, ms, percentBusy := pick(d, 10, 40), pick(d, 200, 500, 2000), pick(d, 30, 50, 70, 80, 90, 105)
	return inTable("workload.tasks", "kind", "queue", "keys", "tasks:%d", "protocol", pick(d, "list", "stream"),
		"consumers", consumers, "processing_time", fmt.Sprintf(pick(d, "%dms", "exponential(%dms)"), ms),
		"rate", fmt.Sprintf("%g/s", float64(10*percentBusy*consumers)/float64(ms)))
}

func limitedBandwidth(d *rng) draft {
	return slices.Concat(inTable("workload.api", "value_size", "100KB"),
		inTable("network", "node_bandwidth", pick(d, "12MB/s", "25MB/s", "100MB/s")),
		pick(d, nil, inTable("network.node_burst", "bandwidth", "600MB/s", "credit", "200MB")))
}

func reshardUnderLoad(d *rng) draft {
	return inTable("event.grow", "at", "2s", "do", "reshard", "node", "primary 2", "count", pick(d, 50, 200))
}

func failedPrimary(d *rng) draft {
	return slices.Concat(inTable("cluster", "node_timeout", pick(d, "2s", "5s", "15s")),
		inTable("client", "timeout", pick(d, "200ms", "1s"), "refresh_interval", pick(d, "1s", "5s")),
		inTable("node", "replication_lag", pick(d, "1ms", "100ms")),
		inTable("event.failure", "at", "3s", "node", "primary 0", "do", pick(d, "kill", "crash-host")),
		pick(d, nil, nil, inTable("event.failure", "for", "25s")))
}
