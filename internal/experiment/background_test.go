package experiment

import (
	"fmt"
	"slices"
	"testing"

	"hotslot/result"
)

// Background work is reported on the right node, with its cause and duration.
func TestBackgroundWork(t *testing.T) {
	s := run(t, parse(t, `
title = "x"
duration = "15s"
warmup = "0s"
[cluster]
replicas = 1
[node]
extra_data = "500MiB"
fork_stall = "300ms"
[event.keys]
at = "1s"
do = "slow-command"
node = "primary 0"
block_time = "1s"
[event.swap]
at = "1s"
do = "stall"
node = "primary 1"
block_time = "1s"
[event.backup]
at = "3500ms"
do = "fork"
node = ["primary 0", "primary 1"]
block_time = "500ms"
[event.restart]
at = "5s"
do = "restart"
node = "primary 2"
keep_data = true
[event.replica]
at = "5s"
do = "restart"
node = "replica 0.0"
`), Options{}).Strategies[0]
	var got []string
	for _, n := range s.Nodes {
		for _, h := range n.Background {
			length := 0.0
			for _, load := range h.CPU {
				length += load * s.Series.Bucket
			}
			got = append(got, fmt.Sprintf("%s: %s for %.1f s", n.ID, h.Name, length))
		}
	}
	want := []string{
		"primary 0: the event keys for 1.0 s", "primary 0: the event backup for 0.5 s",
		"primary 0: forking for a snapshot for 0.3 s",
		"primary 1: the event swap for 1.0 s", "primary 1: the event backup for 0.5 s",
		"primary 2: loading its data for 2.0 s", "replica 0.0: loading its data for 2.0 s",
	}
	if !slices.Equal(got, want) {
		t.Errorf("background work is %q", got)
	}
}

// A busy node affects clients only if its slots are unavailable meanwhile, or if
// clients read from it or wait for it.
func TestUnnoticedCPU(t *testing.T) {
	const loads, stalls = `do = "restart"
keep_data = true
`, `do = "stall"
block_time = "3s"
`
	for _, tt := range []struct {
		name, node, event, workload string
		noticed                     bool
	}{
		{"a primary loads", "primary 0", loads, "", true},
		{"a replica loads", "replica 0.0", loads, "", false},
		{"a replica stalls", "replica 0.0", stalls, "", false},
		{"a replica stalls that writes wait for", "replica 0.0", stalls, "wait_replicas = 1", true},
	} {
		n := run(t, parse(t, fmt.Sprintf(`
duration = "12s"
warmup = "0s"
[cluster]
primaries = 1
replicas = 1
[node]
extra_data = "800MiB"
[event.x]
at = "4s"
node = %q
%s
[workload.w]
kind = "keys"
keys = "k:%%d"
count = 100
rate = "500/s"
mix = { set = 1 }
%s
`, tt.node, tt.event, tt.workload)), Options{}).Strategies[0].Nodes
		i := slices.IndexFunc(n, func(n result.Node) bool { return n.ID == tt.node })
		if unnoticed := slices.Max(n[i].NonblockingCPU) > 0.9; unnoticed == tt.noticed || slices.Max(n[i].CPU) < 0.9 {
			t.Errorf("%s: unnoticed CPU is %.1f out of %.1f", tt.name, n[i].NonblockingCPU, n[i].CPU)
		}
	}
}
