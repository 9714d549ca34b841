package integration

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
)

// A migration costs the same whether its keys are simulated or only counted.
func TestCountedKeysMigrateLikeSimulatedOnes(t *testing.T) {
	const file = `
duration = "3s"
warmup = "0s"
seeds = 1
cluster = { version = "valkey-9", primaries = 3, replicas = 1 }
node.maxmemory = "100GB"
workload.w = { kind = "keys", keys = "k:%d", count = 200_000, value_size = "500B", rate = "5k/s", mix = { get = 1 } }
event.move = { at = "100ms", do = "move-slots", slots = "0-499", node = "primary 1", batch_size = 50 }
`
	const (
		usual  = "migration.duration migration.keys migration.bytes memory.max replica.utilization.max "
		atomic = " event.move.tool=atomic"
		full   = "node.maxmemory=40MB"
		evicts = full + " node.maxmemory_policy=allkeys-lru"
	)
	for i, tt := range []struct{ name, set, metrics string }{
		{"key by key", "", usual + "migration.round_trips p99"},
		{"refusing target", full, "migration.failed migration.keys"},
		{"evicting target", evicts, usual + "evicted_keys"},
		{"atomic", atomic, usual},
		{"atomic, evicting target", evicts + atomic, usual + "evicted_keys"},
		{"redirects", "workload.w.rate=20k/s", "moved.count p99"},
		{"one hash table", "cluster.version=redis-7.0", usual},
		{"slow link", "network.node_bandwidth=4MB/s", usual + "p99"},
		{"hashes", "workload.w.elements=2000 workload.w.value_size=10B workload.w.mix={hget=1} event.move.slots=0-199",
			usual},
		{"one hot slot", "workload.w.keys={b}:%d event.move.slots=3300-3300 event.move.batch_size=500",
			usual + "ask.count p99"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if i > 2 {
				tier.Slow(t)
			}
			metrics := strings.Fields(tt.metrics)
			text := file + fmt.Sprintf(`assertions.baseline = ["%s > 0"]`, strings.Join(metrics, ` > 0", "`))
			s := load(t, "counted.toml", text, strings.Fields(tt.set)...)
			keys := 10_000
			if metrics[0] == "moved.count" { // A slot without simulated keys has no traffic to redirect.
				keys = 50_000
			}
			sampled, err := s.Apply(scenario.Variant{Abridgment: scenario.Abridgment{KeysAbove: keys}})
			if err != nil || sampled.Strategies[0].Settings.Workloads[0].StoredKeys() != keys {
				t.Fatalf("the keys are not sampled: %v", err)
			}
			all, counted := run(t, s, Options{}), run(t, sampled, Options{})
			for j, name := range metrics {
				got, want := float64(counted.Assertions[j].Value), float64(all.Assertions[j].Value)
				if !(math.Abs(got/want-1) < 0.05) {
					t.Errorf("%s = %.4g, but %.4g with all keys", name, got, want)
				}
			}
		})
	}
}
