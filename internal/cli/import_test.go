package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hotslot/internal/experiment"
	"hotslot/internal/importer"
	"hotslot/internal/scenario"
	"hotslot/result"
)

// Clusters with a known load are imported and changed. The CPU of their nodes after the change was measured, too: it
// must be met within 15 %, and the P99 within 25 %, without editing the scenario.
func TestImport(t *testing.T) {
	for _, tt := range []struct {
		folder, found string
		change        string
		cpu           []float64 // of the primaries after the change, as measured
		p99           float64   // in microseconds
	}{
		{"hot-key", "HOT KEY   views:home (slot 9702, on 127.0.0.1:7002): 40%", "workload.views-home.shards=8",
			[]float64{0.0847, 0.0992, 0.0793}, 158.7},
		{"wide-tag", "HOT SLOT  10956, on 127.0.0.1:7003: 41%", "cluster.primaries=4", []float64{0.0347, 0.0344, 0.1154, 0.0346}, 173.1},
		{"batches-lua", "HOT SLOT  none", "client.chunk=10", []float64{0.0761, 0.0759, 0.0759}, 387.1},
	} {
		file := filepath.Join(t.TempDir(), "cluster.toml")
		got := newMain().call(t.Context(), "import", "../importer/testdata/"+tt.folder, "--out", file)
		contains(t, tt.folder, got.out, tt.found, "is within a fifth of the measured one")
		if got.status != 0 {
			t.Errorf("%s: status %d\n%s%s", tt.folder, got.status, got.out, got.err)
			continue
		}
		s, err := scenario.Read(file, scenario.Options{Strategies: []string{"now"}, Set: []string{tt.change}})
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
	got := newMain().call(t.Context(), "import", "../importer/testdata/odd/cluster-nodes.txt", "--anonymize")
	contains(t, "the report", got.err, "HEADROOM   unknown: no INFO", "FIT", "node-1")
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

// The slot of a hot key may have no known owner, if CLUSTER NODES was not saved whole.
func TestImportOfHotSlotWithoutOwner(t *testing.T) {
	dir := t.TempDir()
	text := strings.Repeat("1", 40) + " 10.0.0.1:6379@16379 master - 0 0 1 connected 0-99\n" +
		"1797982993.000000 [0 10.0.0.9:58776] \"GET\" \"views\"\n1797982994.000000 [0 10.0.0.9:58776] \"GET\" \"views\"\n"
	if err := os.WriteFile(filepath.Join(dir, "a"), []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
	got := newMain().call(t.Context(), "import", dir)
	contains(t, "the report", got.err, "HOT KEY   views (slot 5383, of a primary that no source names)")
}

// A tail that rests on a guess about the clients is called a guess.
func TestImportOfBigReplies(t *testing.T) {
	e := importer.NewEvidence()
	if err := e.ReadFrom("nodes", strings.NewReader(strings.Repeat("1", 40)+
		" 10.0.0.1:6379@16379 master - 0 0 1 connected 0-16383\n")); err != nil {
		t.Fatal(err)
	}
	if err := e.Settle(); err != nil {
		t.Fatal(err)
	}
	r := imported{Draft: e.Draft(importer.Options{}), now: &result.Strategy{}}
	r.Workloads[0].Elements, r.now.Latency.P99 = 12_000, result.One(1500)
	contains(t, "the scenario", r.Draft.String(), "How fast do clients decode")
	for wait, want := range map[float64]bool{20: false, 2000: true} {
		r.now.Breakdown.Slowest.Client = wait
		if got := table(r.findings([]importer.Comparison{{Measured: -1}})); strings.Contains(got, "client.cpu_per_value") != want {
			t.Errorf("with %v µs in the client:\n%s", wait, got)
		}
	}
}

// A scenario that somebody has edited is not overwritten.
func TestImportIntoExistingFile(t *testing.T) {
	file := filepath.Join(t.TempDir(), "cluster.toml")
	if err := os.WriteFile(file, []byte("mine"), 0o666); err != nil {
		t.Fatal(err)
	}
	got := newMain().call(t.Context(), "import", "../importer/testdata/odd/cluster-nodes.txt", "--out", file)
	contains(t, "the error", got.err, file+" exists. Choose another name")
	if text, _ := os.ReadFile(file); string(text) != "mine" || got.status == 0 {
		t.Errorf("status %d, and the file has %q", got.status, text)
	}
}

// A plan takes the sources of an import.
func TestPlanOfDumps(t *testing.T) {
	const dumps = "../importer/testdata/wide-tag"
	for _, sources := range [][]string{{dumps}, {"--nodes", dumps + "/cluster-nodes.txt", "--load", dumps, "--by", "commands"}} {
		got := call(append([]string{"plan", "balance"}, sources...)...)
		contains(t, "the plan", got.out+got.err, "127.0.0.1:7003", "Slot 10956 alone has 4")
	}
}
