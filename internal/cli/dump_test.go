package cli

import (
	"context"
	"strings"
	"testing"
)

// The output of --dump matches that of a real node closely enough for the importer
// to read it.
func TestDumpIsReadableByImporter(t *testing.T) {
	for _, tt := range []struct{ at, nodes, info, slots, plan string }{
		{"5s", "myself,slave", "cluster_state:ok\r\n", "0\n5460\n10.0.0.1\n", "10.0.0.1:6379  5461   5461\n"},
		{"25s", "master,fail - ", "cluster_state:ok\r\n", "0\n5460\n10.0.0.4\n", "10.0.0.4:6379  5461   5461\n"},
		{"55s", "master,fail? - ", "cluster_slots_pfail:10923\r\n", "0\n5460\n10.0.0.4\n",
			"owns slots and is unreachable"},
		{"100s", "myself,master", "cluster_slots_pfail:0\r\n", "0\n5460\n10.0.0.4\n", "10.0.0.4:6379  5461   5461\n"},
	} {
		ask := func(what string) string {
			o := call("run", "../../scenarios/claims/cluster-command-output.toml", "--seeds", "1", "--quiet",
				"--dump", "t="+tt.at+",node=replica 0.0,what="+what)
			if o.status != 0 {
				t.Fatalf("%s at %s: status %d, %s", what, tt.at, o.status, o.err)
			}
			return o.out
		}
		nodes := ask("cluster nodes")
		contains(t, "CLUSTER NODES at "+tt.at, nodes, tt.nodes)
		contains(t, "CLUSTER INFO at "+tt.at, ask("cluster info"), tt.info)
		contains(t, "CLUSTER SLOTS at "+tt.at, ask("cluster slots"), tt.slots)
		m := newMain()
		m.Stdin = strings.NewReader(nodes)
		o := m.call(context.Background(), "plan", "rebalance", "--nodes", "-")
		contains(t, "the plan at "+tt.at, o.out+o.err, tt.plan)
	}
}
