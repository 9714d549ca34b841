package diagnosis_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/resource"
	"hotslot/result"
)

func TestEachObjectiveHasAnAccount(t *testing.T) {
	const (
		reads    = `mix = { get = 0.7, set = 0.3 }`
		evicting = `node = { maxmemory = "5MB", maxmemory_policy = "allkeys-lru" }` + "\n"
		restart  = `event.e = { at = "1s", do = "kill", node = "replica 0.0", for = "1s" }` + "\n"
	)
	for _, test := range []struct {
		name, slo, duration, workload, lines string

		rule    result.Rule
		says    string
		strains resource.Kind
	}{
		{"eviction", "hit_rate > 95%", "2s", reads + `, value_size = "10KB"`, evicting,
			"eviction", "evicts", resource.Memory},
		{"expiry", "hit_rate > 95%", "3s", `mix = { get = 0.7, setex = 0.3 }, ttl = "1s"`, evicting,
			"missing-keys", "keys that have expired", resource.Origin},
		{"flush", "misses == 0", "2s", reads, `event.e = { at = "1s", do = "flushall", node = "all" }`,
			"missing-keys", "FLUSHALL", resource.Origin},
		{"empty replica", "misses == 0", "10s", reads, restart + `client.read_from = "replica"`,
			"replica-misses", "have not received yet", resource.Replication},
		{"restart", "full_resyncs == 0", "10s", reads, restart,
			"full-resync", "in a restart", resource.Replication},
		{"short backlog", "full_resyncs == 0", "10s", reads + `, value_size = "2KB"`,
			`node.repl_backlog_size = "16KB"` + "\n" +
				`event.e = { at = "1s", do = "disconnect-replica", node = "replica 0.0", for = "1500ms" }`,
			"full-resync", "than the backlog holds", resource.Replication},
		{"former primary", "full_resyncs == 0", "15s", reads,
			`event.e = { at = "1s", do = "freeze", node = "primary 0", for = "6s" }`,
			"full-resync", "after a failover", resource.Replication},
		{"crash", "promotions == 0", "8s", reads, `event.e = { at = "1s", do = "kill", node = "primary 0" }`,
			"node-down", "takes over", resource.RecoveryTime},
		{"planned failover", "promotions == 0", "3s", reads,
			`event.e = { at = "1s", do = "failover", node = "replica 0.0" }`,
			"unknown", "with event e, and the cause was not found", resource.RecoveryTime},
		// The slowest operations spend 20 ms in the network, and at most 8 ms in the stall.
		{"minor stall", "p99 < 2ms", "300ms", reads, `network.latency = "10ms"` + "\n" + `warmup = "200ms"` + "\n" +
			`event.e = { at = "300ms", do = "stall", node = "all", block_time = "8ms" }`,
			"unknown", "in the network", resource.NetworkLatency},
		{"window with its own run", "bytes_per_op from 1s to 2s < 1B", "2s", reads, "",
			"unknown", "the cause was not found", resource.Link},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			got := run(t, "account.toml", fmt.Appendf(nil, `duration = %q
slo = [%q]
cluster = { primaries = 3, replicas = 1, node_timeout = "2s" }
workload.app = { kind = "keys", keys = "k:%%d", count = 3000, rate = "500/s", %s }
%s`, test.duration, test.slo, test.workload, test.lines)).Strategies[0].Cause()
			if got == nil || got.Rule != test.rule || !slices.Contains(got.SLOs, test.slo) ||
				!strings.Contains(got.Message, test.says) || !slices.Contains(got.Strains, test.strains) {
				t.Errorf("got %+v, want %s, which says %q and strains %s", got, test.rule, test.says, test.strains)
			}
		})
	}
}

func TestVariantsOfAccountedIncidents(t *testing.T) {
	const stall = `event.e = { at = "1s", do = "stall", node = "primary 0", block_time = "300ms" }`
	for _, test := range []struct {
		file   string
		oldNew []string
		want   result.Rule
	}{
		{"tags-leave-shards-idle", []string{"40k/s", "4k/s", "p99 < 5ms", "nodes.used >= 8"}, "uneven-tags"},
		{"tags-leave-shards-idle", []string{"40k/s", "17k/s", "tags = 24", "tags = 24\ntag_weights = [30, 1]"},
			"hot-slot"},
		{"burst-exceeds-the-pool", []string{"300us", "50us", "clump = 180", "clump = 240"}, "pool-exhausted"},
		{"burst-exceeds-the-pool", []string{"clump = 180", "", "cluster.primaries = 3", stall}, "stall"},
		{"emptied-shard-resyncs", []string{"replicas = 1,", `replicas = 1, version = "valkey-8.0",`}, "full-resync"},
	} {
		if got := variant(t, test.file, test.oldNew...).Cause(); got == nil || got.Rule != test.want {
			t.Errorf("%s with %q: got %+v, want %s", test.file, test.oldNew, got, test.want)
		}
	}
}

func TestBurstIsNotCalledAPipeline(t *testing.T) {
	got := variant(t, "long-pipeline", "connections = 1, pipelined = true", "connections = 5000").Cause()
	if got == nil || strings.Contains(got.Title+got.Principle+got.Message, "pipeline") {
		t.Errorf("got %+v, want a cause that does not speak of a pipeline", got)
	}
}

// checkMissesAreExplained verifies that each threshold that fails has a diagnostic, which strains some resource.
func checkMissesAreExplained(t *testing.T, s *result.Strategy) {
	t.Helper()
	for _, missed := range s.SLO.With(result.Fail) {
		if !slices.ContainsFunc(s.Diagnostics, func(d result.Diagnostic) bool {
			return slices.Contains(d.SLOs, missed.Expr) && len(d.Strains) > 0
		}) {
			t.Errorf("no diagnostic says what %s strains", missed.Expr)
		}
	}
}
