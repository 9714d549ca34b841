package cli

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// Each case imports a real cluster and applies a change that was also made and
// measured on that cluster. Without any edits, the scenario must predict CPU
// utilization within 15% and the P99 within 25%.
func TestImport(t *testing.T) {
	tier.Slow(t)
	for _, tt := range []struct {
		folder, found string
		change        string
		cpu           []float64 // measured on each primary after the change
		p99           float64   // in microseconds
	}{
		{"hot-key", "HOT KEY      views:home (slot 9702, on 127.0.0.1:7002): 40%", "workload.views-home.shards=8",
			[]float64{0.0847, 0.0992, 0.0793}, 158.7},
		{"wide-tag", "HOT SLOT     10956, on 127.0.0.1:7003: 41%",
			"cluster.primaries=4", []float64{0.0347, 0.0344, 0.1154, 0.0346}, 173.1},
		{"batches-lua", "HOT SLOT     none", "client.chunk_size=10", []float64{0.0761, 0.0759, 0.0759}, 387.1},
	} {
		file := filepath.Join(t.TempDir(), "cluster.toml")
		got := newMain().call(t.Context(), "import", "../live/importer/testdata/"+tt.folder, "--out", file)
		contains(t, tt.folder, got.out, tt.found, "is within 20% of measured CPU")
		if got.status != 0 {
			t.Errorf("%s: status %d\n%s%s", tt.folder, got.status, got.out, got.err)
			continue
		}
		s, err := scenario.Read(file, scenario.Options{Strategies: []string{"baseline"}, Set: []string{tt.change}})
		if err != nil {
			t.Fatal(err)
		}
		s.Seeds = 1
		r, err := experiment.Run(t.Context(), s, experiment.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if got := r.Strategies[0].Latency.P99.Mean; got < 0.75*tt.p99 || got > 1.25*tt.p99 {
			t.Errorf("%s, %s: the P99 is %v µs, measured %v", tt.folder, tt.change, got, tt.p99)
		}
		for i, want := range tt.cpu {
			if got := nodeOf(r, i).Utilization; got < 0.85*want || got > 1.15*want {
				t.Errorf("%s, %s: primary %d is at %.4f, measured %.4f", tt.folder, tt.change, i, got, want)
			}
		}
	}
}

func nodeOf(r *result.Result, primary int) *result.Node { return &r.Strategies[0].Nodes[primary] }

func TestImportToStandardOutput(t *testing.T) {
	got := newMain().call(t.Context(), "import", "../live/importer/testdata/odd/cluster-nodes.txt", "--anonymize")
	contains(t, "the report", got.err, "HEADROOM     unknown: no source", "FIT")
	contains(t, "the scenario", got.out, "node-1")
	if strings.Contains(got.out, "cache-0") {
		t.Errorf("a host has its name:\n%s", got.out)
	}
	file := filepath.Join(t.TempDir(), "x.toml")
	if err := os.WriteFile(file, []byte(got.out), 0o666); err != nil {
		t.Fatal(err)
	}
	if got := newMain().call(t.Context(), "check", file); got.status != 0 {
		t.Errorf("the scenario is not valid: %s", got.err)
	}
}

// If CLUSTER NODES is incomplete, the owner of the hot key's slot may be unknown.
func TestImportOfHotSlotWithoutOwner(t *testing.T) {
	dir := t.TempDir()
	text := strings.Repeat("1", 40) + " 10.0.0.1:6379@16379 master - 0 0 1 connected 0-99\n" +
		strings.Repeat("1797982993.000000 [0 10.0.0.9:58776] \"GET\" \"views\"\n", 100) +
		"1797982994.000000 [0 10.0.0.9:58776] \"GET\" \"views\"\n"
	if err := os.WriteFile(filepath.Join(dir, "a"), []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
	got := newMain().call(t.Context(), "import", dir)
	contains(t, "the report", got.err, "HOT KEY      views (slot 5383, on an unknown node)")
}

func TestImportSavesRealNames(t *testing.T) {
	source := write(t, t.TempDir(), "monitor.txt",
		strings.Repeat(`1797982993.000000 [0 10.0.0.9:58776] "INCR" "lot:884213:bids"`+"\n", 30))
	dir := t.TempDir()
	got := call("import", source, "--out", filepath.Join(dir, "a.toml"))
	contains(t, "the report", got.out, "kept from the keys: bids, lot", "a.private.txt")
	private := filepath.Join(dir, "a.private.txt")
	names := fileContent(t, private)
	contains(t, "the real names", names, "do not commit", `:bids" = "lot:884213:bids"`)
	text, standIn := fileContent(t, filepath.Join(dir, "a.toml")), strings.Split(names, `"`)[1]
	if !strings.Contains(text, standIn) || strings.Contains(text, "884213") {
		t.Errorf("want only the stand-in %s in\n%s", standIn, text)
	}
	if info, err := os.Stat(private); err != nil || runtime.GOOS != "windows" && info.Mode().Perm() != 0o600 {
		t.Errorf("others can read the real names: %v, %v", info, err)
	}

	dir = t.TempDir()
	got = call("import", source, "--out", filepath.Join(dir, "a.toml"), "--anonymize")
	text = got.out + got.err + fileContent(t, filepath.Join(dir, "a.toml"))
	if files, _ := os.ReadDir(dir); len(files) != 1 || strings.Contains(text, "bids") {
		t.Errorf("with --anonymize, got %v and\n%s", files, text)
	}
}

func TestImportIntoExistingFile(t *testing.T) {
	file := filepath.Join(t.TempDir(), "cluster.toml")
	if err := os.WriteFile(file, []byte("mine"), 0o666); err != nil {
		t.Fatal(err)
	}
	got := newMain().call(t.Context(), "import", "../live/importer/testdata/odd/cluster-nodes.txt", "--out", file)
	contains(t, "the error", got.err, file+" already exists. Choose another name")
	if text, _ := os.ReadFile(file); string(text) != "mine" || got.status == 0 {
		t.Errorf("status %d, and the file has %q", got.status, text)
	}
}
