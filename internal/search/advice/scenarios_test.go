package advice

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/scenario"
)

// shippedCases are about the scenarios that ship with the program, with one seed unless set says otherwise. Those that
// need a search stop after it, because confirming would triple their time. The largest scenarios are scaled down, with
// a shorter run or with less load on slower nodes. A closed-loop scenario meets the default SLO, so its case sets
// a throughput limit about 20% above the baseline.
var shippedCases = []adviceCase{
	{file: "copying-hot-keys", works: "local-cache key-copies"},
	{file: "lock-holder-dies", works: "request-coalescing", partial: true},
	{file: "long-script", works: "shorter-commands", partial: true},
	{file: "uniform-load-scales", strategy: "open-280k", works: "more-primaries", never: "io-threads"},
	{file: "hot-slot-caps-cluster", strategy: "hot-slot", works: "local-cache", slo: "throughput > 150k/s"},
	{file: "more-primaries-for-a-hot-slot", works: "local-cache", slo: "throughput > 150k/s"},
	{file: "split-counter", works: "sharded-counter"},
	{file: "replica-reads", works: "more-primaries more-read-replicas", slo: "node.utilization.max < 20%"},
	{file: "read-your-own-write", strategy: "lag-3ms", works: "primary-reads", slo: "stale.count == 0"},
	{file: "stale-replica-reads", strategy: "lag-50ms", works: "primary-reads", slo: "stale.count == 0"},
	{file: "hot-node-detection", strategy: "three-primaries", works: "sharded-counter",
		slo: "node.utilization.max < 80%"},
	{file: "key-counts-per-slot", works: "remove-hash-tag", slo: "slot.keys.max < 5000"},
	{file: "move-the-hot-slot", works: "balance-slots"},
	{file: "big-slot-migration", strategy: "batches-of-10", works: "atomic-migration", slo: "migration.duration < 10s"},
	{file: "stale-slot-map", strategy: "no-topology-refresh", works: "topology-refresh",
		slo: "round_trips_per_op < 1.1"},
	{file: "narrow-hash-tag", works: "narrow-hash-tag"},
	{file: "batch-job-burst", strategy: "burst", works: "spread-burst", slo: "p99 < 10ms"},
	{file: "failover-in-alternatives", works: "handover retries", set: "event.kill.planned=true"},
	{file: "cluster-alternatives", strategy: "standalone", works: "cluster"},
	{file: "data-grids", strategy: "hot-hazelcast", works: "local-cache request-coalescing"},
	{file: "hot-key-saturates-node", works: "local-cache"},
	{file: "more-primaries-for-a-hot-key", works: "local-cache"},
	{file: "monitor-overhead", strategy: "one-monitor", works: "no-monitor", set: "load=0.1 node.costs.speed=0.1"},
	{file: "local-cache", works: "local-cache", slo: "node.utilization.max < 10%"},
	{file: "copies-of-a-hot-key", works: "local-cache key-copies"},
	{file: "local-cache-staleness", strategy: "ttl-1s", works: "cache-invalidation", slo: "stale.rate < 0.1%"},
	{file: "local-cache-staleness", strategy: "ttl-5s", works: "shorter-cache-ttl", slo: "stale.age.max < 200ms"},
	{file: "cache-avalanche", works: "ttl-jitter"},
	{file: "write-hot-key", works: "sharded-counter"},
	{file: "big-key-vs-hot-key", strategy: "big", works: "smaller-reads smaller-collections", slo: "p99 < 50ms"},
	{file: "request-coalescing", works: "local-cache request-coalescing", slo: "p99 from 1.5s to 2s < 3ms"},
	{file: "leftover-mitigations", strategy: "cached", works: "no-local-cache", slo: "stale.count == 0"},
	{file: "hash-tags-for-batches", strategy: "no-tag-sequential", works: "common-hash-tag",
		slo: "p99 < 1ms", isQuick: true},
	{file: "chunking-before-grouping", strategy: "fixed-order", works: "pipeline-per-node",
		slo: "commands_per_op <= 3"},
	{file: "group-by-node", works: "pipeline-per-node"},
	{file: "batch-writes-with-ttl", strategy: "mset-then-expire", works: "set-with-ttl",
		slo: "keys.without_expiry == 0"},
	{file: "value-encodings", works: "compress-values", slo: "throughput > 4400/s"},
	{file: "node-timeout", strategy: "timeout-15s", works: "shorter-node-timeout",
		slo: "outage.longest < 10s", isQuick: true},
	{file: "replica-validity-factor", works: "more-replicas-and-retries", set: "duration=240s"},
	{file: "replica-migration", strategy: "not-allowed", works: "allow-replica-migration-and-retries", sweeps: true},
	{file: "replica-migration", strategy: "barrier-2", works: "lower-migration-barrier-and-retries", sweeps: true},
	{file: "minority-primary", works: "min-replicas", partial: true},
	{file: "full-coverage", works: "fix-slots-and-retries"},
	{file: "multi-key-during-migration", works: "atomic-migration"},
	{file: "scale-out-with-a-hot-key", works: "local-cache", slo: "throughput > 33k/s",
		set: "load=0.2 node.costs.speed=0.2"},
	{file: "failure-drills", strategy: "stop-a-shard", works: "no-require-full-coverage", partial: true},
	{file: "gossip-overhead", strategy: "primaries-300-timeout-5s", works: "longer-node-timeout",
		slo: "bus.bytes < 150KB/s"},
	{file: "hot-key-pins-one-node", strategy: "open-loop-at-capacity", works: "local-cache",
		slo: "node.utilization.max < 80%"},
	{file: "single-key-benchmark", first: "split-key"},
	{file: "queue-hash-tag", first: "split-hash-tag"},
	{file: "script-crossslot", strategy: "two-owners", first: "common-hash-tag"},
	{file: "rate-limit-counter", works: "sharded-counter", slo: "throughput > 300k/s"},
	{file: "big-value-saturates-network", first: "local-cache"},
	{file: "command-burst", strategy: "burst", first: "spread-burst", slo: "p99{workload: probe} < 1ms"},
	{file: "pipeline-depth", works: "deeper-pipelines", slo: "throughput > 140k/s"},
	{file: "pipeline-depth-measured", works: "deeper-pipelines", slo: "throughput > 290k/s"},
	{file: "mget-split-by-slot", strategy: "sequential", first: "pipeline-per-node", slo: "p99 < 10ms"},
	{file: "mget-per-slot-vs-per-node", strategy: "requests-per-slot", works: "pipeline-per-node",
		slo: "node.utilization.mean < 1%"},
	{file: "crossslot-on-one-shard", first: "split-by-slot"},
	{file: "cluster-slots-cpu", strategy: "first-node", first: "cache-slot-map"},
	{file: "topology-refresh-storm", works: "longer-refresh-min-interval", partial: true, sweeps: true,
		slo: "topology.requests < 2k/s"},
	{file: "periodic-refresh-from-all-nodes", works: "fewer-refresh-sources longer-refresh-interval"},
	{file: "no-refresh-after-failover", first: "topology-refresh refresh-on-error", works: "retries", set: "load=0.1"},
	{file: "partitioned-primary-advertises-slots", strategy: "stateless",
		works: "wait-for-replica retries cache-slot-map", partial: true, sweeps: true, slo: "errors.rate < 1%",
		set: "load=0.1"}, // WAIT also prevents the lost writes
	{file: "partitioned-primary-advertises-slots", strategy: "stateless",
		works: "min-replicas wait-for-replica retries", partial: true, sweeps: true, set: "load=0.1"},
	{file: "multi-key-ask-and-tryagain", first: "atomic-migration"},
	{file: "asking-in-a-pipeline", strategy: "asking-once", first: "asking-each"},
	{file: "big-key-migration-failover", first: "smaller-collections"},
	{file: "big-key-migration-failover", works: "longer-node-timeout", partial: true},
	{file: "target-dies-after-migration", first: "upgrade", partial: true},
	{file: "key-by-key-vs-atomic-migration", works: "atomic-migration", slo: "migration.duration < 3s"},
	{file: "rebalance-rounding", works: "even-slots", slo: "node.slots.max < 90"},
	{file: "pfail-never-becomes-fail", works: "upgrade switch-to-valkey", partial: true},
	{file: "replica-data-too-old", strategy: "killed-after-70s", first: "unlimited-replica-validity-factor",
		partial: true},
	{file: "premature-election", first: "upgrade", partial: true, set: "seeds=5"},
	{file: "election-delay", first: "shorter-node-timeout", partial: true},
	{file: "election-delay", strategy: "redis-1500ms", first: "switch-to-valkey",
		slo: "failover.election{event: fail} < 400ms"},
	{file: "simultaneous-elections", works: "shorter-node-timeout switch-to-valkey",
		slo: "outage.longest < 60s in every seed", set: "seeds=4 cluster.primaries=27 duration=80s"},
	{file: "staggered-elections", works: "switch-to-valkey", slo: "outage.longest < 25s in every seed",
		set: "seeds=100 duration=32s"},
	{file: "config-epoch-collision", first: "min-replicas", works: "retries"},
	{file: "majority-of-primaries-lost", first: "takeover", works: "retries", set: "load=0.1"},
	{file: "full-sync-failover-loop", first: "larger-repl-backlog-size"},
	{file: "manual-failover-blocks-writes", strategy: "redis-6_2", first: "upgrade", slo: "max < 1s"},
	{file: "whole-shard-down", first: "no-require-full-coverage", partial: true},
	{file: "replica-migration-after-failover", strategy: "redis-3_0_5", works: "more-replicas upgrade", partial: true},
	{file: "full-sync-loop", works: "larger-replica-buffer larger-repl-backlog-size", slo: "full_resyncs <= 1",
		set: "duration=120s"},
	{file: "idle-gossip", strategy: "nodes-100-15s", first: "longer-node-timeout", slo: "bus.bytes < 30KB/s"},
	{file: "cluster-bus-reconnect-storm", strategy: "sixty", works: "switch-to-valkey", slo: "bus.connects < 40k"},
	{file: "publish-capacity", works: "sharded-pubsub upgrade", slo: "throughput > 21k/s",
		set: "load=0.1 node.costs.speed=0.1"},
	{file: "publish-broadcast", strategy: "flood", first: "sharded-pubsub", works: "more-primaries",
		set: "load=0.1 node.costs.speed=0.1"},
	{file: "connection-storm", strategy: "tls-no-backoff", works: "reconnect-backoff"},
	{file: "retries-saturate-network", strategy: "no-retry", first: "compress-values"},
	{file: "retries-saturate-network", strategy: "three-retries", works: "compress-values"},
	{file: "connection-pool-exhaustion", works: "fail-fast", partial: true, slo: "throughput > 3k/s"},
	{file: "proxy-worker-imbalance", strategy: "uneven", works: "assign-even more-proxies", sweeps: true},
	{file: "proxy-throughput", strategy: "one-pod", first: "more-proxies"},
	{file: "uneven-replica-reads", strategy: "nearest-flood", first: "replica-reads"},
	{file: "reads-from-syncing-replica", first: "check-replicas", slo: "misses == 0",
		set: "load=0.1 workload.profile.think_time=100ms"},
	{file: "az-affinity", strategy: "primary-zone", first: "same-zone-reads", slo: "mean < 400us"},
	{file: "ttl-jitter", works: "ttl-jitter", slo: "origin.rate from 36s to 37s < 500/s", set: "load=0.2"},
	{file: "synchronized-expiry", works: "ttl-jitter", slo: "origin.rate from 20s to 20500ms < 1k/s"},
	{file: "coalescing-proxy", strategy: "direct-slow-server", works: "request-coalescing local-cache"},
	{file: "tracking-table", first: "broadcast-invalidation", slo: "tracking.items < 10000"},
	{file: "tracking-a-write-hot-key", strategy: "rare-reads", first: "no-local-cache", slo: "invalidations < 100/s"},
	{file: "io-threads-speedup", works: "io-threads deeper-pipelines", slo: "throughput > 300k/s"},
	{file: "readers-starve-replication", works: "replica-reads", slo: "replication.lag.max < 2MB",
		set: "duration=400ms"},
	{file: "value-exceeds-replica-buffer", first: "larger-replica-buffer", slo: "full_resyncs == 0"},
	{file: "hung-node-behind-a-proxy", strategy: "proxy", first: "no-proxy",
		works: "more-replicas shorter-node-timeout", partial: true, slo: "p50{workload: well} < 10ms"},
	{file: "manual-failover-blocks-reads", first: "upgrade", slo: "max{workload: reads} < 100ms"},
	{file: "big-value-mass-eviction", works: "upgrade more-memory", slo: "max{workload: site} < 100ms",
		set: "duration=4s"},
	{file: "scripts-bypass-min-replicas", first: "more-replicas", set: "duration=80s"},
	{file: "sentinel-failover-loses-writes", strategy: "not-subscribed", first: "subscribe-to-sentinels",
		partial: true, sweeps: true},
	{file: "no-failover-while-loading", first: "cluster", set: "load=0.1"},
	{file: "tcp-retransmission-hang", first: "client-timeout", partial: true},
}

// withoutMitigation lists the remaining claims and incidents, and why they have no case.
var withoutMitigation = map[string]string{
	"key-to-slot":               "shows how keys are hashed",
	"hot-key-detection":         "shows how a hot key is found",
	"lfu-counters":              "shows how a hot key is found",
	"mget-misses-like-get":      "shows which reads miss",
	"copies-and-batches":        "shows the cost of a mitigation",
	"hash-tag-search":           "shows how tags are found",
	"larger-offset-wins":        "shows which replica is elected",
	"cluster-command-output":    "shows what nodes reply",
	"hash-tag-per-owner":        "is already mitigated",
	"split-counter-read-cost":   "shows the cost of a mitigation",
	"split-counter-accuracy":    "is already mitigated",
	"mget-during-migration":     "is already mitigated",
	"fan-out-tail-latency":      "shows the cost of a mitigation",
	"big-replies":               "shows a limit that is built into the server",
	"replica-rank":              "shows which replica is elected",
	"takeover-during-partition": "shows the cost of a mitigation",
	"replication-overhead":      "shows the cost of a mitigation",
	"load-exceeds-repl-timeout": "is fixed in all simulated versions",
}

func TestShippedScenarios(t *testing.T) {
	for _, c := range shippedCases {
		t.Run(c.file, func(t *testing.T) {
			c.large = true
			c.run(t, c.readShipped)
		})
	}
}

// readShipped is the [reader] for one of shippedCases.
func (c adviceCase) readShipped(o scenario.Options) (*scenario.Scenario, error) {
	o.Set = strings.Fields("seeds=1 " + c.set)
	if c.slo != "" {
		o.SLO = []string{c.slo}
	} else if strings.Contains(c.works, "retries") { // By default, an outage may cause errors.
		o.SLO = []string{"errors.rate < 0.1%"}
	}
	path := "../../../testdata/scenarios/" + c.file + ".toml"
	for _, dir := range []string{"testdata/scenarios/claims", "testdata/scenarios/incidents", "scenarios/guides"} {
		if found, _ := filepath.Glob("../../../" + dir + "/" + c.file + ".toml"); found != nil {
			path = found[0]
		}
	}
	return scenario.Read(path, o)
}

func TestEveryClaimAndIncidentIsListed(t *testing.T) {
	claims, _ := filepath.Glob("../../../testdata/scenarios/claims/*.toml")
	incidents, _ := filepath.Glob("../../../testdata/scenarios/incidents/*.toml")
	paths := slices.Concat(claims, incidents)
	if len(paths) == 0 {
		t.Fatal("no claims and incidents")
	}
	for _, path := range paths {
		file := strings.TrimSuffix(filepath.Base(path), ".toml")
		asked := slices.ContainsFunc(shippedCases, func(q adviceCase) bool { return q.file == file })
		if asked == (withoutMitigation[file] != "") {
			t.Errorf("%s must be in exactly one of shippedCases and withoutMitigation", file)
		}
	}
}
