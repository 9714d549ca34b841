package integration

import (
	"testing"

	"hotslot/internal/testutil/tier"
	"hotslot/sim/wire"
)

// A snapshot contains the keys that exist when it is taken. Here there are up to 1,000
// keys, each with a 10 kB value and an 11-byte name.
func TestSnapshots(t *testing.T) {
	tier.Slow(t)
	for _, tt := range []struct {
		name, more  string
		least, most int64
	}{
		{"all", "", 10_011_000, 10_011_000},
		{"written since the primary has lost all", `
[event.primary]
at = "1s"
do = "restart"
node = "primary 0"
`, 9_500_000, 10_011_000},
		{"written at all", "prefill = 0.0", 9_500_000, 10_011_000},
		{"as many as fit", `
[node]
maxmemory = "2MB"
maxmemory_policy = "allkeys-lru"
`, 1_500_000, 2_000_000},
		{"and a queue that is empty most of the time", `
[workload.mails]
kind = "keys"
keys = "mails:%d"
count = 1
type = "list"
mix = { lpush = 0.3, lpop = 0.7 }
value_size = "1KB"
rate = "300/s"
`, 10_011_000, 10_100_000},
	} {
		if bytes := lastSnapshot(t, tt.more); bytes < tt.least || bytes > tt.most {
			t.Errorf("%s: %d bytes, want from %d to %d", tt.name, bytes, tt.least, tt.most)
		}
	}
}

// lastSnapshot returns the size of the snapshot that a restarted replica receives.
func lastSnapshot(t *testing.T, more string) (bytes int64) {
	t.Helper()
	s := parse(t, `
duration = "20s"
warmup = "0s"
[cluster]
primaries = 1
replicas = 1
[event.replica]
at = "11s"
do = "restart"
node = "replica 0.0"
[workload.w]
kind = "keys"
keys = "k:%d"
count = 1000
rate = "1k/s"
mix = { set = 1 }
value_size = "10KB"
`+more)
	for _, l := range run(t, s, Options{Events: true}).Events {
		if l.Kind == wire.EventFullResync.String() {
			bytes = l.Numbers[0].Value
		}
	}
	return bytes
}

// An atomic slot migration also copies the keys to the new owner's replicas.
func TestReplicasOfMovedSlots(t *testing.T) {
	checkThresholds(t, `
title = "x"
duration = "20s"
warmup = "1s"
[cluster]
version = "valkey-9"
replicas = 1
[workload.w]
kind = "keys"
keys = "k:%d"
count = 10_000
rate = "1k/s"
mix = { get = 1 }
[event.drain]
at = "2s"
do = "drain"
node = "primary 2"
tool = "atomic"
[event.failover]
at = "12s"
do = "failover"
node = "replica 0.0"
[assertions]
"*" = ["promotions == 1", "misses == 0"]
`)
}
