package advice

import (
	"flag"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/scenario"
	"hotslot/result"
)

var runSlow = flag.Bool("cures", false, "also run the slow mitigation searches")

// An adviceCase is one invocation of simulate advise. It uses one seed unless set
// overrides that.
type adviceCase struct {
	file               string
	want               string // expected top mitigation; alternatives are separated by " or "
	strategy, slo, set string
	slow               bool
}

// hotReads lists the acceptable mitigations for a read-heavy hot key, for scenarios that
// only show what does not help.
const hotReads = "local-cache or request-coalescing or top-key-copies"

var adviceCases = []adviceCase{
	{file: "copies-of-the-hottest", want: "top-key-copies"},
	{file: "lock-holder-dies", want: "request-coalescing"}, // ten processes cannot overload the database, and a lock costs extra commands
	{file: "long-script", want: "shorter-commands"},
	{file: "s02-even-keys-scale", want: "more-primaries"},
	{file: "s03-hot-slot-caps-cluster", want: hotReads, strategy: "hot-slot", slow: true},
	{file: "s04-doubling-does-not-help", want: hotReads, slow: true},
	{file: "s05-counter-split", want: "sharded-counter"},
	{file: "s06-replica-reads", want: "replica-reads", slo: "node.utilization.max < 20%", slow: true},
	{file: "s07-read-your-own-write", want: "primary-reads", strategy: "lag-3ms", slo: "stale.count == 0"},
	{file: "s07-stale-replica-reads", want: "primary-reads", strategy: "lag-50ms", slo: "stale.count == 0", slow: true},
	{file: "s08-three-times-the-mean", want: "sharded-counter", strategy: "three-primaries", slo: "node.utilization.max < 80%", slow: true},
	{file: "s09-key-counts-show-tags", want: "narrow-hash-tag", slo: "slot.keys.max < 5000", slow: true},
	{file: "s10-move-the-hot-slot", want: "move-hot-slot"},
	{file: "s11-pace-of-a-big-slot", want: "atomic-migration", strategy: "batches-of-10", slo: "migration.duration < 10s", slow: true},
	{file: "s12-stale-slot-map", want: "follow-moved", strategy: "never-learns", slo: "round_trips_per_op < 1.1", slow: true},
	{file: "s13-narrow-hash-tag", want: "narrow-hash-tag"},
	{file: "s14-batch-job-burst", want: "spread-burst"},
	{file: "s15-a-primary-dies", want: "retries"},
	{file: "s15-alternatives", want: "cluster-advised", strategy: "standalone"},
	{file: "s15-data-grids", want: "request-coalescing", strategy: "hot-hazelcast", slow: true}, // a near cache works too, but has stale reads
	{file: "s20-hot-key-saturates-node", want: "local-cache", slow: true},
	{file: "s21-ten-nodes-do-not-help", want: "local-cache"},
	{file: "s24-monitor", want: "no-monitor-and-replica-reads-and-more-primaries", strategy: "for-good", slow: true}, // the node was nearly saturated even without MONITOR
	{file: "s25-local-cache", want: "local-cache", slo: "node.utilization.max < 10%", slow: true},
	{file: "s26-copies-of-a-hot-key", want: "key-copies"},
	{file: "s28-local-cache-is-stale", want: "cache-invalidation", strategy: "ttl-1s", slo: "stale.rate < 0.1%", slow: true},
	{file: "s29-keys-that-expire-together", want: "ttl-jitter"},
	{file: "s30-write-hot-key", want: "sharded-counter"},
	{file: "s31-big-key", want: "smaller-collections"},
	{file: "s32-coalescing-flattens-a-spike", want: "request-coalescing"},
	{file: "s33-after-the-campaign", want: "no-local-cache", strategy: "cached", slo: "stale.count == 0", slow: true},
	{file: "s33-after-the-campaign", want: "no-key-copies", strategy: "copies", slo: "commands_per_write < 2", slow: true},
	{file: "s40-tags-collapse-a-batch", want: "split-by-slot"},
	{file: "s42-chunks-before-grouping", want: "pipeline-per-node", strategy: "drawing", slo: "commands_per_op <= 3"},
	{file: "s43-group-by-node", want: "pipeline-per-node"},
	{file: "s44-writing-with-expiry", want: "set-with-ttl", strategy: "mset-then-expire", slo: "keys.without_expiry == 0", slow: true},
	{file: "s45-value-encodings", want: "compact-values"},
	{file: "s50-node-timeout", want: "shorter-node-timeout"},
	{file: "s52-validity-factor", want: "more-replicas-and-retries"},
	{file: "s53-replica-is-lent", want: "replica-migration-and-retries", strategy: "not-allowed", slow: true},
	{file: "s53-replica-is-lent", want: "replica-migration-and-retries", strategy: "barrier-2", slow: true},
	{file: "s54-minority-primary", want: "longer-node-timeout"},
	{file: "s55-full-coverage", want: "partial-coverage-and-retries"},
	{file: "s56-one-key-or-several", want: "atomic-migration"},
	{file: "s57-three-become-four", want: hotReads, slow: true},
	{file: "s58-failure-drills", want: "partial-coverage", strategy: "stop-a-shard", slow: true},
	{file: "s60-price-of-gossip", want: "less-gossip", strategy: "primaries-300-timeout-5s", slo: "bus.bytes < 150KB/s", slow: true},
	{file: "c01-one-node-pinned", want: hotReads, slow: true},
	{file: "c02-one-key-benchmark", want: "split-key"},
	{file: "c04-queue-in-braces", want: "narrow-hash-tag-and-more-primaries", slow: true},
	{file: "c04-script-keys", want: "common-hash-tag"},
	{file: "c06-rate-limit-counter", want: "sharded-counter"},
	{file: "c08-big-replies", want: "limit-reply-writes", strategy: "uncapped", slo: "p50{workload: small} < 1ms", slow: true},
	{file: "c09-cached-list-of-25-megabytes", want: "local-cache"},
	{file: "c11-ten-thousand-at-once", want: "spread-burst"},
	{file: "c12-pipeline-depth", want: "deeper-pipelines"},
	{file: "c12-pipeline-depth-measured", want: "deeper-pipelines", slow: true},
	{file: "c13-mget-becomes-95-commands", want: "pipeline-per-node", strategy: "sequential", slo: "p99 < 10ms", slow: true},
	{file: "c14-slots-or-nodes", want: "pipeline-per-node", strategy: "requests-per-slot", slo: "node.utilization.mean < 1%", slow: true},
	{file: "c15-crossslot-on-one-shard", want: "split-by-slot"},
	{file: "c17-cluster-slots-costs-a-core", want: "cache-slot-map"},
	{file: "c18-a-fetch-for-every-error", want: "throttled-refresh", slo: "topology.requests < 2k/s", slow: true},
	{file: "c19-everybody-asks-everybody", want: "no-periodic-refresh", slow: true},
	{file: "c22-until-the-old-host-is-back", want: "topology-refresh-and-shorter-node-timeout", slow: true},
	{file: "c24-minority-still-advertises", want: "cache-slot-map", strategy: "stateless", slo: "errors.rate < 1%", slow: true},
	{file: "c24-minority-still-advertises", want: "min-replicas-and-retries", strategy: "stateless", slow: true}, // lost writes take priority
	{file: "c25-three-ways-for-two-keys", want: "atomic-migration"},
	{file: "c26-one-asking-for-a-pipeline", want: "asking-per-command", strategy: "once"},
	{file: "c28-hash-of-three-million", want: "smaller-collections", slow: true},
	{file: "c30-new-owner-dies", want: "upgrade"},
	{file: "c31-key-by-key-or-atomic", want: "atomic-migration", slo: "migration.duration < 3s", slow: true},
	{file: "c33-rebalance-of-201", want: "fair-rebalance", slo: "node.slots.max < 90", slow: true},
	{file: "c35-pfail-never-becomes-fail", want: "upgrade", slow: true},
	{file: "c36-data-too-old", want: "promote-stale-replicas", strategy: "killed-after-70s"},
	{file: "c38-replica-asks-too-early", want: "upgrade", set: "seeds=5", slow: true},
	{file: "c39-delay-before-election", want: "shorter-node-timeout", slow: true},
	{file: "c39-delay-before-election", want: "upgrade", strategy: "redis-1500ms", slo: "failover.election{event: fail} < 400ms", slow: true},
	{file: "c40-thirty-elections-at-once", want: "shorter-node-timeout", slo: "outage.longest < 60s in every seed", set: "seeds=4", slow: true}, // an election is retried only after four node timeouts
	{file: "c42-turns-by-shard", want: "upgrade", slo: "outage.longest < 25s in every seed", set: "seeds=100", slow: true},
	{file: "c43-same-slots-same-epoch", want: "min-replicas-and-retries"},
	{file: "c46-two-of-three", want: "takeover-and-retries", slow: true},
	{file: "c48-full-sync-stalls", want: "larger-backlog", slow: true},
	{file: "c50-planned-failover-freezes-writers", want: "upgrade", strategy: "redis-6_2", slo: "max < 1s", slow: true},
	{file: "c52-one-shard-gone", want: "partial-coverage", slow: true},
	{file: "c54-spare-replica-stays", want: "upgrade", strategy: "redis-3_0_5"},
	{file: "c56-sync-never-finishes", want: "larger-backlog", slo: "full_resyncs <= 1", slow: true},
	{file: "c58-idle-gossip", want: "less-gossip", strategy: "nodes-100-15s", slo: "bus.bytes < 30KB/s"},
	{file: "c60-reconnect-storm", want: "upgrade", strategy: "sixty", slo: "bus.connects < 40k", slow: true},
	{file: "c61-publish-capacity", want: "sharded-pubsub"},
	{file: "c61-publish-reaches-every-node", want: "sharded-pubsub-and-more-primaries", strategy: "flood", slow: true},
	{file: "c62-connection-storm", want: "reconnect-backoff", strategy: "tls-at-once", slow: true},
	{file: "c63-retrying-timeouts", want: "compact-values", slow: true},
	{file: "c63-retrying-timeouts", want: "compact-values", strategy: "four-times", slow: true}, // the network is saturated even without retries
	{file: "c65-pool-of-ten", want: "short-pool-wait", slow: true},
	{file: "c66-few-connections", want: "more-proxies"},
	{file: "c66-third-of-direct", want: "more-proxies", strategy: "one-pod", slow: true},
	{file: "c68-one-of-two-replicas", want: "read-all-replicas", strategy: "nearest-flood", slow: true},
	{file: "c70-replica-still-syncing", want: "skip-syncing-replicas", slo: "misses == 0", slow: true},
	{file: "c71-az-affinity", want: "same-zone-reads", strategy: "beside-primary", slo: "mean < 400us", slow: true},
	{file: "c72-jitter-arithmetic", want: "ttl-jitter", slo: "origin.rate from 36s to 37s < 500/s", slow: true},
	{file: "c72-stays-in-step", want: "ttl-jitter", slo: "origin.rate from 20s to 20500ms < 1k/s", slow: true},
	{file: "c74-coalescing-proxy", want: "request-coalescing"},
	{file: "c75-tracking-table", want: "broadcast-invalidation", slo: "tracking.items < 10000", slow: true},
	{file: "c75-written-all-the-time", want: "no-local-cache", strategy: "seldom", slo: "invalidations < 100/s"},
	{file: "c76-four-io-threads", want: "io-threads"},
	{file: "c77-readers-starve-replication", want: "upgrade", slo: "replication.lag.max < 2MB", slow: true},
	{file: "c79-value-above-the-replicas-buffer", want: "larger-replica-buffer", slo: "full_resyncs == 0"},
	{file: "c80-hung-node-behind-a-proxy", want: "no-proxy", strategy: "proxy", slo: "p50{workload: well} < 10ms"},
	{file: "c81-failover-pauses-readers", want: "upgrade", slo: "max{workload: reads} < 100ms", slow: true},
	{file: "c82-big-value-into-a-full-node", want: "upgrade", slo: "max{workload: site} < 100ms", slow: true},
	{file: "c83-scripts-and-min-replicas", want: "more-replicas"}, // newer versions reject even more writes
	{file: "c84-sentinel-failover-rolls-back", want: "subscribe-to-sentinels", strategy: "asks", slow: true},
	{file: "c85-loading-is-alive", want: "cluster-advised-and-retries-and-shorter-node-timeout", slow: true},
	{file: "c87-fifteen-minutes", want: "client-timeout", slow: true},
}

// withoutMitigation lists the remaining claims and incidents, and why they need no
// advice.
var withoutMitigation = map[string]string{
	"s01-slot-of-a-key":                 "shows how keys are hashed",
	"s22-key-above-a-fifth":             "shows how a hot key is found",
	"s23-lfu-counters":                  "shows how a hot key is found",
	"s27-copies-and-batches":            "shows the cost of a mitigation",
	"s41-tags-by-trial":                 "shows how tags are found",
	"s51-larger-offset-wins":            "shows which replica is elected",
	"s59-told-as-by-a-real-one":         "shows what nodes reply",
	"c04-tag-per-owner":                 "is already mitigated",
	"c06-exact-read":                    "shows the cost of a mitigation",
	"c06-nothing-lost":                  "is already mitigated",
	"c14-slots-that-move":               "is already mitigated",
	"c14-slowest-of-forty":              "shows the cost of a mitigation",
	"c39-rank-by-data":                  "shows which replica is elected",
	"c51-takeover-on-the-cut-off-side":  "shows the cost of a mitigation",
	"c78-replicas-cost-their-primary":   "shows the cost of a mitigation",
	"c86-load-longer-than-repl-timeout": "is fixed in all simulated versions",
}

// For each claim and incident that has a mitigation, the expected one is ranked first.
func TestAdviceForShippedScenarios(t *testing.T) {
	for _, q := range adviceCases {
		t.Run(q.file, func(t *testing.T) {
			c := q.advise(t)[0]
			helps := slices.Contains([]result.Outcome{result.Works, result.Better, result.Helps}, c.Outcome)
			if !helps || !slices.Contains(strings.Split(q.want, " or "), c.Name) {
				t.Errorf("got %s, which is %s, want %s", c.Name, c.Outcome, q.want)
			}
		})
	}
}

// Mitigations that are not ranked first also get the correct outcome.
func TestSecondaryMitigations(t *testing.T) {
	for _, test := range []struct {
		adviceCase
		mitigation string
		outcome    result.Outcome // empty if the mitigation must not be tried
	}{
		// The writer is a separate workload, and must update the copies too.
		{adviceCase{file: "c75-written-all-the-time", strategy: "seldom", slo: "invalidations < 100/s"}, "key-copies", result.NoHelp},
		{adviceCase{file: "s54-minority-primary"}, "longer-node-timeout-and-shorter-node-timeout", ""},
		{adviceCase{file: "c52-one-shard-gone", slow: true}, "retries", result.NoHelp},
		{adviceCase{file: "c63-retrying-timeouts", strategy: "four-times", slow: true}, "no-retry-on-timeout", result.Helps},
	} {
		t.Run(test.file, func(t *testing.T) {
			var got result.Outcome
			for _, c := range test.advise(t) {
				if c.Name == test.mitigation {
					got = c.Outcome
				}
			}
			if got != test.outcome {
				t.Errorf("%s is %q, want %q", test.mitigation, got, test.outcome)
			}
		})
	}
}

func TestEveryClaimAndIncidentIsListed(t *testing.T) {
	paths, _ := filepath.Glob("../../scenarios/c*/*.toml")
	if len(paths) == 0 {
		t.Fatal("no claims and incidents")
	}
	for _, path := range paths {
		file := strings.TrimSuffix(filepath.Base(path), ".toml")
		asked := slices.ContainsFunc(adviceCases, func(q adviceCase) bool { return q.file == file })
		if asked == (withoutMitigation[file] != "") {
			t.Errorf("%s must be in exactly one of adviceCases and withoutMitigation", file)
		}
	}
}

// advise runs the case and returns the mitigations. It fails the test if there are none.
func (q adviceCase) advise(t *testing.T) []result.Mitigation {
	t.Helper()
	if testing.Short() || q.slow && !*runSlow {
		t.Skip("slow; run with -cures and without -short")
	}
	a, err := Find(t.Context(), q.read, q.strategy, simulate)
	if err != nil || len(a.Mitigations) == 0 {
		t.Fatalf("no mitigations found: %v", err)
	}
	return a.Mitigations
}

func (q adviceCase) read(o scenario.Options) (*scenario.Scenario, error) {
	o.Set = strings.Fields("seeds=1 " + q.set)
	if q.slo != "" {
		o.Keep = []string{q.slo}
	}
	path := "../../scenarios/" + q.file + ".toml"
	if found, _ := filepath.Glob("../../scenarios/c*/" + q.file + ".toml"); found != nil {
		path = found[0]
	}
	return scenario.Read(path, o)
}
