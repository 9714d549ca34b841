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

var allCures = flag.Bool("cures", false, "also look for the cures that take long to simulate")

// A question is a call of simulate advise, with one seed unless it sets more.
type question struct {
	file                string
	want                string // the first cure, or several with " or " between them
	strategy, keep, set string
	slow                bool
}

// hotReads are the cures of a key that is mostly read, for files that only show what does not help.
const hotReads = "local-cache or request-coalescing or top-key-copies"

var questions = []question{
	{file: "copies-of-the-hottest", want: "top-key-copies"},
	{file: "lock-holder-dies", want: "request-coalescing"}, // ten processes are few for the database, and a lock takes commands
	{file: "long-script", want: "shorter-commands"},
	{file: "s02-even-keys-scale", want: "more-primaries"},
	{file: "s03-hot-slot-caps-cluster", want: hotReads, strategy: "hot-slot", slow: true},
	{file: "s04-doubling-does-not-help", want: hotReads, slow: true},
	{file: "s05-counter-split", want: "sharded-counter"},
	{file: "s06-replica-reads", want: "replica-reads", keep: "node.utilization.max < 20%", slow: true},
	{file: "s07-read-your-own-write", want: "primary-reads", strategy: "lag-3ms", keep: "stale.count == 0"},
	{file: "s07-stale-replica-reads", want: "primary-reads", strategy: "lag-50ms", keep: "stale.count == 0", slow: true},
	{file: "s08-three-times-the-mean", want: "sharded-counter", strategy: "three-primaries", keep: "node.utilization.max < 80%", slow: true},
	{file: "s09-key-counts-show-tags", want: "narrow-hash-tag", keep: "slot.keys.max < 5000", slow: true},
	{file: "s10-move-the-hot-slot", want: "move-hot-slot"},
	{file: "s11-pace-of-a-big-slot", want: "atomic-migration", strategy: "batches-of-10", keep: "migration.duration < 10s", slow: true},
	{file: "s12-stale-slot-map", want: "follow-moved", strategy: "never-learns", keep: "round_trips_per_op < 1.1", slow: true},
	{file: "s13-narrow-hash-tag", want: "narrow-hash-tag"},
	{file: "s14-batch-job-burst", want: "spread-burst"},
	{file: "s15-a-primary-dies", want: "retries"},
	{file: "s15-alternatives", want: "cluster-advised", strategy: "standalone"},
	{file: "s15-data-grids", want: "request-coalescing", strategy: "hot-hazelcast", slow: true}, // a near cache works too, but has stale reads
	{file: "s20-hot-key-saturates-node", want: "local-cache", slow: true},
	{file: "s21-ten-nodes-do-not-help", want: "local-cache"},
	{file: "s24-monitor", want: "no-monitor-and-replica-reads-and-more-primaries", strategy: "for-good", slow: true}, // the node was nearly full before
	{file: "s25-local-cache", want: "local-cache", keep: "node.utilization.max < 10%", slow: true},
	{file: "s26-copies-of-a-hot-key", want: "key-copies"},
	{file: "s28-local-cache-is-stale", want: "cache-invalidation", strategy: "ttl-1s", keep: "stale.rate < 0.1%", slow: true},
	{file: "s29-keys-that-expire-together", want: "ttl-jitter"},
	{file: "s30-write-hot-key", want: "sharded-counter"},
	{file: "s31-big-key", want: "smaller-collections"},
	{file: "s32-coalescing-flattens-a-spike", want: "request-coalescing"},
	{file: "s33-after-the-campaign", want: "no-local-cache", strategy: "cached", keep: "stale.count == 0", slow: true},
	{file: "s33-after-the-campaign", want: "no-key-copies", strategy: "copies", keep: "commands_per_write < 2", slow: true},
	{file: "s40-tags-collapse-a-batch", want: "split-by-slot"},
	{file: "s42-chunks-before-grouping", want: "pipeline-per-node", strategy: "drawing", keep: "commands_per_op <= 3"},
	{file: "s43-group-by-node", want: "pipeline-per-node"},
	{file: "s44-writing-with-expiry", want: "set-with-ttl", strategy: "mset-then-expire", keep: "keys.without_expiry == 0", slow: true},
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
	{file: "s60-price-of-gossip", want: "less-gossip", strategy: "primaries-300-timeout-5s", keep: "bus.bytes < 150KB/s", slow: true},
	{file: "c01-one-node-pinned", want: hotReads, slow: true},
	{file: "c02-one-key-benchmark", want: "split-key"},
	{file: "c04-queue-in-braces", want: "narrow-hash-tag-and-more-primaries", slow: true},
	{file: "c04-script-keys", want: "common-hash-tag"},
	{file: "c06-rate-limit-counter", want: "sharded-counter"},
	{file: "c08-big-replies", want: "limit-reply-writes", strategy: "uncapped", keep: "p50{workload: small} < 1ms", slow: true},
	{file: "c09-cached-list-of-25-megabytes", want: "local-cache"},
	{file: "c11-ten-thousand-at-once", want: "spread-burst"},
	{file: "c12-pipeline-depth", want: "deeper-pipelines"},
	{file: "c12-pipeline-depth-measured", want: "deeper-pipelines", slow: true},
	{file: "c13-mget-becomes-95-commands", want: "pipeline-per-node", strategy: "sequential", keep: "p99 < 10ms", slow: true},
	{file: "c14-slots-or-nodes", want: "pipeline-per-node", strategy: "requests-per-slot", keep: "node.utilization.mean < 1%", slow: true},
	{file: "c15-crossslot-on-one-shard", want: "split-by-slot"},
	{file: "c17-cluster-slots-costs-a-core", want: "cache-slot-map"},
	{file: "c18-a-fetch-for-every-error", want: "throttled-refresh", keep: "topology.requests < 2k/s", slow: true},
	{file: "c19-everybody-asks-everybody", want: "no-periodic-refresh", slow: true},
	{file: "c22-until-the-old-host-is-back", want: "topology-refresh-and-shorter-node-timeout", slow: true},
	{file: "c24-minority-still-advertises", want: "cache-slot-map", strategy: "stateless", keep: "errors.rate < 1%", slow: true},
	{file: "c24-minority-still-advertises", want: "min-replicas-and-retries", strategy: "stateless", slow: true}, // lost writes weigh most
	{file: "c25-three-ways-for-two-keys", want: "atomic-migration"},
	{file: "c26-one-asking-for-a-pipeline", want: "asking-per-command", strategy: "once"},
	{file: "c28-hash-of-three-million", want: "smaller-collections", slow: true},
	{file: "c30-new-owner-dies", want: "upgrade"},
	{file: "c31-key-by-key-or-atomic", want: "atomic-migration", keep: "migration.duration < 3s", slow: true},
	{file: "c33-rebalance-of-201", want: "fair-rebalance", keep: "node.slots.max < 90", slow: true},
	{file: "c35-pfail-never-becomes-fail", want: "upgrade", slow: true},
	{file: "c36-data-too-old", want: "promote-stale-replicas", strategy: "killed-after-70s"},
	{file: "c38-replica-asks-too-early", want: "upgrade", set: "seeds=5", slow: true},
	{file: "c39-delay-before-election", want: "shorter-node-timeout", slow: true},
	{file: "c39-delay-before-election", want: "upgrade", strategy: "redis-1500ms", keep: "failover.election{event: fail} < 400ms", slow: true},
	{file: "c40-thirty-elections-at-once", want: "shorter-node-timeout", keep: "outage.longest < 60s in every seed", set: "seeds=4", slow: true}, // a second election comes after four of them
	{file: "c42-turns-by-shard", want: "upgrade", keep: "outage.longest < 25s in every seed", set: "seeds=100", slow: true},
	{file: "c43-same-slots-same-epoch", want: "min-replicas-and-retries"},
	{file: "c46-two-of-three", want: "takeover-and-retries", slow: true},
	{file: "c48-full-sync-stalls", want: "larger-backlog", slow: true},
	{file: "c50-planned-failover-freezes-writers", want: "upgrade", strategy: "redis-6_2", keep: "max < 1s", slow: true},
	{file: "c52-one-shard-gone", want: "partial-coverage", slow: true},
	{file: "c54-spare-replica-stays", want: "upgrade", strategy: "redis-3_0_5"},
	{file: "c56-sync-never-finishes", want: "larger-backlog", keep: "full_resyncs <= 1", slow: true},
	{file: "c58-idle-gossip", want: "less-gossip", strategy: "nodes-100-15s", keep: "bus.bytes < 30KB/s"},
	{file: "c60-reconnect-storm", want: "upgrade", strategy: "sixty", keep: "bus.connects < 40k", slow: true},
	{file: "c61-publish-capacity", want: "sharded-pubsub"},
	{file: "c61-publish-reaches-every-node", want: "sharded-pubsub-and-more-primaries", strategy: "flood", slow: true},
	{file: "c62-connection-storm", want: "reconnect-backoff", strategy: "tls-at-once", slow: true},
	{file: "c63-retrying-timeouts", want: "compact-values", slow: true},
	{file: "c63-retrying-timeouts", want: "compact-values", strategy: "four-times", slow: true}, // without retries the network is still full
	{file: "c65-pool-of-ten", want: "short-pool-wait", slow: true},
	{file: "c66-few-connections", want: "more-proxies"},
	{file: "c66-third-of-direct", want: "more-proxies", strategy: "one-pod", slow: true},
	{file: "c68-one-of-two-replicas", want: "read-all-replicas", strategy: "nearest-flood", slow: true},
	{file: "c70-replica-still-syncing", want: "skip-syncing-replicas", keep: "misses == 0", slow: true},
	{file: "c71-az-affinity", want: "same-zone-reads", strategy: "beside-primary", keep: "mean < 400us", slow: true},
	{file: "c72-jitter-arithmetic", want: "ttl-jitter", keep: "origin.rate from 36s to 37s < 500/s", slow: true},
	{file: "c72-stays-in-step", want: "ttl-jitter", keep: "origin.rate from 20s to 20500ms < 1k/s", slow: true},
	{file: "c74-coalescing-proxy", want: "request-coalescing"},
	{file: "c75-tracking-table", want: "broadcast-invalidation", keep: "tracking.items < 10000", slow: true},
	{file: "c75-written-all-the-time", want: "no-local-cache", strategy: "seldom", keep: "invalidations < 100/s"},
	{file: "c76-four-io-threads", want: "io-threads"},
	{file: "c77-readers-starve-replication", want: "upgrade", keep: "replication.lag.max < 2MB", slow: true},
	{file: "c79-value-above-the-replicas-buffer", want: "larger-replica-buffer", keep: "full_resyncs == 0"},
	{file: "c80-hung-node-behind-a-proxy", want: "no-proxy", strategy: "proxy", keep: "p50{workload: well} < 10ms"},
	{file: "c81-failover-pauses-readers", want: "upgrade", keep: "max{workload: reads} < 100ms", slow: true},
	{file: "c82-big-value-into-a-full-node", want: "upgrade", keep: "max{workload: site} < 100ms", slow: true},
	{file: "c83-scripts-and-min-replicas", want: "more-replicas"}, // newer versions refuse even more writes
	{file: "c84-sentinel-failover-rolls-back", want: "subscribe-to-sentinels", strategy: "asks", slow: true},
	{file: "c85-loading-is-alive", want: "cluster-advised-and-retries-and-shorter-node-timeout", slow: true},
	{file: "c87-fifteen-minutes", want: "client-timeout", slow: true},
}

// withoutCure are the other claims and incidents, and why there is nothing to advise.
var withoutCure = map[string]string{
	"s01-slot-of-a-key":                 "shows how keys are hashed",
	"s22-key-above-a-fifth":             "shows how a hot key is found",
	"s23-lfu-counters":                  "shows how a hot key is found",
	"s27-copies-and-batches":            "shows what a cure costs",
	"s41-tags-by-trial":                 "shows how tags are found",
	"s51-larger-offset-wins":            "shows which replica is elected",
	"s59-told-as-by-a-real-one":         "shows what nodes reply",
	"c04-tag-per-owner":                 "is cured already",
	"c06-exact-read":                    "shows what a cure costs",
	"c06-nothing-lost":                  "is cured already",
	"c14-slots-that-move":               "is cured already",
	"c14-slowest-of-forty":              "shows what a cure costs",
	"c39-rank-by-data":                  "shows which replica is elected",
	"c51-takeover-on-the-cut-off-side":  "shows what a cure costs",
	"c78-replicas-cost-their-primary":   "shows what a cure costs",
	"c86-load-longer-than-repl-timeout": "is cured in all versions that are simulated",
}

// Of the claims and incidents that have a cure, the right one comes first.
func TestCuresOfScenarios(t *testing.T) {
	for _, q := range questions {
		t.Run(q.file, func(t *testing.T) {
			c := q.ask(t)[0]
			helps := slices.Contains([]result.Outcome{result.Works, result.Better, result.Helps}, c.Outcome)
			if !helps || !slices.Contains(strings.Split(q.want, " or "), c.Name) {
				t.Errorf("got %s, which is %s, want %s", c.Name, c.Outcome, q.want)
			}
		})
	}
}

// Cures that do not come first are judged rightly too.
func TestOtherCures(t *testing.T) {
	for _, test := range []struct {
		question
		cure    string
		outcome result.Outcome // none if the cure is not tried
	}{
		// The writer, another workload, must write the copies too.
		{question{file: "c75-written-all-the-time", strategy: "seldom", keep: "invalidations < 100/s"}, "key-copies", result.NoHelp},
		{question{file: "s54-minority-primary"}, "longer-node-timeout-and-shorter-node-timeout", ""},
		{question{file: "c52-one-shard-gone", slow: true}, "retries", result.NoHelp},
		{question{file: "c63-retrying-timeouts", strategy: "four-times", slow: true}, "no-retry-on-timeout", result.Helps},
	} {
		t.Run(test.file, func(t *testing.T) {
			var got result.Outcome
			for _, c := range test.ask(t) {
				if c.Name == test.cure {
					got = c.Outcome
				}
			}
			if got != test.outcome {
				t.Errorf("%s is %q, want %q", test.cure, got, test.outcome)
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
		asked := slices.ContainsFunc(questions, func(q question) bool { return q.file == file })
		if asked == (withoutCure[file] != "") {
			t.Errorf("%s belongs either in questions or in withoutCure", file)
		}
	}
}

// ask returns the cures, one at least.
func (q question) ask(t *testing.T) []result.Cure {
	t.Helper()
	if testing.Short() || q.slow && !*allCures {
		t.Skip("simulates for long: use -cures")
	}
	a, err := Find(t.Context(), q.read, q.strategy, simulate)
	if err != nil || len(a.Cures) == 0 {
		t.Fatalf("no cure: %v", err)
	}
	return a.Cures
}

func (q question) read(o scenario.Options) (*scenario.Scenario, error) {
	o.Set = strings.Fields("seeds=1 " + q.set)
	if q.keep != "" {
		o.Keep = []string{q.keep}
	}
	path := "../../scenarios/" + q.file + ".toml"
	if found, _ := filepath.Glob("../../scenarios/c*/" + q.file + ".toml"); found != nil {
		path = found[0]
	}
	return scenario.Read(path, o)
}
