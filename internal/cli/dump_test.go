package cli

import (
	"fmt"
	"strings"
	"testing"

	"hotslot/internal/live/evidence"
	"hotslot/result"
)

// The output of --dump matches that of a real node closely enough for the importer
// to read it.
func TestDumpIsReadableByImporter(t *testing.T) {
	moments := []struct {
		at                        float64 // in seconds
		nodes, info, slots, owner string
	}{
		{5, "myself,slave", "cluster_state:ok\r\n", "0\n5460\n10.0.0.1\n", "10.0.0.1:6379"},
		{25, "master,fail - ", "cluster_state:ok\r\n", "0\n5460\n10.0.0.4\n", "10.0.0.4:6379"},
		{55, "master,fail? - ", "cluster_slots_pfail:10923\r\n", "0\n5460\n10.0.0.4\n", "10.0.0.4:6379"},
		{100, "myself,master", "cluster_slots_pfail:0\r\n", "0\n5460\n10.0.0.4\n", "10.0.0.4:6379"},
	}
	args := []string{"run", "../../testdata/scenarios/claims/cluster-command-output.toml", "-n", "1", "-f", "json"}
	for _, tt := range moments {
		for _, what := range []string{"nodes", "info", "slots"} {
			args = append(args, "--dump", fmt.Sprintf("t=%gs,node=replica 0.0,what=cluster %s", tt.at, what))
		}
	}
	got := call(args...)
	if got.status != 0 {
		t.Fatalf("status %d, %s", got.status, got.err)
	}
	dumps := decode[result.Result](t, got).Dumps
	for _, tt := range moments {
		replies := map[string]string{}
		for _, d := range dumps {
			if d.Seconds == tt.at {
				replies[d.Command] = d.Text
			}
		}
		nodes := replies["cluster nodes"]
		contains(t, fmt.Sprint("CLUSTER NODES at ", tt.at), nodes, tt.nodes)
		contains(t, fmt.Sprint("CLUSTER INFO at ", tt.at), replies["cluster info"], tt.info)
		contains(t, fmt.Sprint("CLUSTER SLOTS at ", tt.at), replies["cluster slots"], tt.slots)
		e, err := evidence.ReadSources(t.Context(), []string{"-"}, strings.NewReader(nodes), evidence.LiveOptions{})
		if err != nil || e.TopologyErr != nil {
			t.Fatalf("at %g s, the importer cannot read %s: %v", tt.at, nodes, err)
		}
		if first := e.Primaries()[0]; first.Address() != tt.owner || first.SlotCount() != 5461 {
			t.Errorf("at %g s, %s owns %v, want %s to own 0-5460", tt.at, first.Address(), first.Slots, tt.owner)
		}
	}
}
