package plan

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"hotslot/internal/importer/evidence"
	"hotslot/sim/migration"
)

// threeNodes returns a real cluster whose load is concentrated in slot 0.
func threeNodes(t *testing.T) *Topology {
	t.Helper()
	dump := strings.Repeat("a", 40) + " 10.0.0.1:6379@16379 myself,master - 0 0 1 connected 0-5460\n" +
		strings.Repeat("b", 40) + " 10.0.0.2:6379@16379 master - 0 0 2 connected 5461-10922\n" +
		strings.Repeat("c", 40) + " 10.0.0.3:6379@16379 master - 0 0 3 connected 10923-16383\n"
	e, err := evidence.ReadSources(t.Context(), []string{"-"}, strings.NewReader(dump), evidence.LiveOptions{})
	if err != nil {
		t.Fatal(err)
	}
	topology, err := NewTopology(t.Context(), Input{Nodes: e})
	if err != nil {
		t.Fatal(err)
	}
	topology.usage = &migration.SlotUsage{0: 60, 1: 1, 2: 1, 4: 1}
	return topology
}

// moveSlots returns a plan that moves the given number of slots to the third primary.
func moveSlots(t *Topology, count int) (*Plan, error) {
	moves, err := migration.Reshard(t.layout, nil, 2, count)
	if err != nil {
		return nil, err
	}
	return newPlan(t, moves, "")
}

// The importer rejects names that are unsafe in a shell. This test bypasses the importer
// and runs every kind of script against a redis-cli stub to check that quoting alone is
// enough.
func TestScriptsQuoteHostileNames(t *testing.T) {
	if _, err := exec.LookPath("bash"); err != nil {
		t.Skip("needs bash")
	}
	const hostile = "$(touch pwned)';touch pwned;'\ntouch pwned #"
	topology := threeNodes(t)
	for i := range topology.cluster.Primaries {
		p := &topology.cluster.Primaries[i]
		p.Name, p.Host, p.ID = p.Name+hostile, p.Host+hostile, p.ID+hostile
	}
	plans := map[string]func() (*Plan, error){
		"rebalance": func() (*Plan, error) { return topology.Rebalance(RebalanceOptions{Weights: []string{"a=2"}}) },
		"two slots": func() (*Plan, error) { return moveSlots(topology, 2) },
		"drain":     func() (*Plan, error) { return topology.Drain("a", RebalanceOptions{Planner: "fair"}) },
	}
	for name, compute := range plans {
		p, err := compute()
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		for _, tool := range Tools() {
			if tool == ToolSetSlot && p.moves.Len() > 10 {
				continue // too slow to run
			}
			script, err := p.Script(tool)
			if err != nil {
				t.Fatalf("%s with %s: %v", name, tool, err)
			}
			cmd := exec.Command("bash", "-c", `redis-cli() { printf '%s\n' "$@" >&2; }`+"\n"+script)
			cmd.Dir = t.TempDir()
			out, err := cmd.CombinedOutput()
			_, statErr := os.Stat(filepath.Join(cmd.Dir, "pwned"))
			if statErr == nil || !strings.Contains(string(out), hostile) {
				t.Errorf("%s with %s: names did not reach redis-cli verbatim (%v):\n%s", name, tool, err, script)
			}
		}
	}
}

// A source deletes the keys of a slot that it loses, so the script must not reassign a
// slot that may still contain keys.
func TestSetSlotScriptLeavesNoKeysBehind(t *testing.T) {
	if _, err := exec.LookPath("bash"); err != nil {
		t.Skip("needs bash")
	}
	p, err := moveSlots(threeNodes(t), 1)
	if err != nil {
		t.Fatal(err)
	}
	script, err := p.Script(ToolSetSlot)
	if err != nil {
		t.Fatal(err)
	}
	// The stub keeps the slot's keys in a file, one per line.
	const stub = `redis-cli() {
  case "$*" in
  *GETKEYSINSLOT*) cat keys ;;
  *COUNTKEYSINSLOT*) grep -c '' keys || true ;;
  *MIGRATE*) printf '<%s>' "${@:13}"; : >keys ;;
  *NODE*) echo handed over ;;
  esac
}
`
	tests := []struct {
		name, keys, old, new string // old is replaced with new in the stub
		want                 string
	}{
		{"success", "a b\n \\*\n", "", "", `<a b>< \*>handed over`},
		{"bash 3.2", "a\n", "", "enable -n mapfile readarray 2>/dev/null\n", "<a>handed over"},
		{"listing fails", "a\n", "cat keys", "return 1", "left open"},
		{"counting fails", "", "grep -c '' keys || true", "return 1", "left open"},
		{"no progress", "a\n", ": >keys", "echo NOKEY", "left open"},
		{"empty key name", "\n", "", "", "left open"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			cmd := exec.Command("bash", "-c", strings.Replace(stub, tt.old, tt.new, 1)+script)
			cmd.Dir = t.TempDir()
			if err := os.WriteFile(filepath.Join(cmd.Dir, "keys"), []byte(tt.keys), 0o644); err != nil {
				t.Fatal(err)
			}
			out, err := cmd.CombinedOutput()
			wantMoved := tt.want != "left open"
			if !strings.Contains(string(out), tt.want) || strings.Contains(string(out), "handed over") != wantMoved ||
				(err == nil) != wantMoved {
				t.Errorf("got error %v and output %q, want %q", err, out, tt.want)
			}
		})
	}
}

func TestScriptStopsAtFailedStep(t *testing.T) {
	if _, err := exec.LookPath("bash"); err != nil {
		t.Skip("needs bash")
	}
	p, err := threeNodes(t).Drain("a", RebalanceOptions{Planner: "fair"})
	if err != nil {
		t.Fatal(err)
	}
	script, err := p.Script(ToolAny)
	if err != nil {
		t.Fatal(err)
	}
	out, err := exec.Command("bash", "-c", "redis-cli() { echo called; return 1; }\n"+script).CombinedOutput()
	if len(p.steps) < 2 || err == nil || string(out) != "called\n" {
		t.Errorf("a script of %d steps printed %q (%v), want it to stop at the first", len(p.steps), out, err)
	}
}
