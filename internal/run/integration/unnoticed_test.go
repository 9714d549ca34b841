package integration

import (
	"fmt"
	"slices"
	"testing"

	"hotslot/result"
)

// A busy node affects clients only if its slots are unavailable meanwhile, or if
// clients read from it or wait for it.
func TestUnnoticedWork(t *testing.T) {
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
		s := run(t, parse(t, fmt.Sprintf(`
duration = "12s"
warmup = "0s"
[cluster]
primaries  = 1
replicas   = 1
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
`, tt.node, tt.event, tt.workload)), Options{}).Strategies[0]
		i := slices.IndexFunc(s.Nodes, func(n result.Node) bool { return n.ID == tt.node })
		noticed := s.Cause().Name(result.NodeRef) == tt.node
		if noticed != tt.noticed || slices.Max(s.Nodes[i].CPU) < 0.9 {
			t.Errorf("%s: the peak CPU is %.1f, and the cause is %+v", tt.name, slices.Max(s.Nodes[i].CPU), s.Cause())
		}
	}
}
