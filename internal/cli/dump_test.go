package cli

import (
	"strings"
	"testing"

	"hotslot/internal/live/evidence"
)

// The output of --dump matches that of a real node closely enough for the importer
// to read it.
func TestDumpIsReadableByImporter(t *testing.T) {
	for _, tt := range []struct{ at, nodes, info, slots, owner string }{
		{"5s", "myself,slave", "cluster_state:ok\r\n", "0\n5460\n10.0.0.1\n", "10.0.0.1:6379"},
		{"25s", "master,fail - ", "cluster_state:ok\r\n", "0\n5460\n10.0.0.4\n", "10.0.0.4:6379"},
		{"55s", "master,fail? - ", "cluster_slots_pfail:10923\r\n", "0\n5460\n10.0.0.4\n", "10.0.0.4:6379"},
		{"100s", "myself,master", "cluster_slots_pfail:0\r\n", "0\n5460\n10.0.0.4\n", "10.0.0.4:6379"},
	} {
		ask := func(what string) string {
			o := call("run", "../../testdata/scenarios/claims/cluster-command-output.toml", "--seeds", "1", "--quiet",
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
		e, err := evidence.ReadSources(t.Context(), []string{"-"}, strings.NewReader(nodes), evidence.LiveOptions{})
		if err != nil || e.TopologyErr != nil {
			t.Fatalf("at %s, the importer cannot read %s: %v", tt.at, nodes, err)
		}
		if first := e.Primaries()[0]; first.Address() != tt.owner || first.SlotCount() != 5461 {
			t.Errorf("at %s, %s owns %v, want %s to own 0-5460", tt.at, first.Address(), first.Slots, tt.owner)
		}
	}
}
