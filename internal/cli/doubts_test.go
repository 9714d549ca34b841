package cli

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/result"
)

// TestDoubtsReachEveryFormat gives every run one doubt of each root, and looks for all of them in the output of each
// command and in the reports that it saves. The rules themselves are tested in package doubt.
func TestDoubtsReachEveryFormat(t *testing.T) {
	var doubts result.Doubts
	for _, root := range []result.Root{
		result.TimeRoot, result.ChanceRoot, result.StartRoot, result.SampleRoot, result.ModelRoot, result.InputRoot,
	} {
		word := "doubt" + string(root)
		doubts = append(doubts, result.Doubt{Kind: result.DoubtKind(word), Root: root, Effect: result.Marks,
			Title: "something", Message: "it is a " + word})
	}
	simulate := func(ctx context.Context, s *scenario.Scenario, o experiment.Options) (*result.Result, error) {
		r, err := experiment.Run(ctx, s, o)
		for i := 0; r != nil && i < len(r.Strategies); i++ {
			r.Strategies[i].SLO.Doubts = append(r.Strategies[i].SLO.Doubts, doubts...)
		}
		return r, err
	}
	file := write(t, t.TempDir(), "f.toml", `duration = "1s"
cluster = { replicas = 1, zones = 3, node_timeout = "2s" }
client.timeout = "1s"
node.costs.speed = 0.1
workload.w = { kind = "keys", keys = "k:%d", count = 100, rate = "100/s", mix = { lrange = 1 } }`)

	for _, args := range [][]string{
		{"run", file},
		{"run", file, "--format", "github"},
		{"advise", file},
		{"capacity", file, "--vary", "cluster.primaries=3..4"},
		{"review", file},
		{"compare", file, file, "--no-failures"},
		{"compare", file, file, "--no-failures", "--format", "github"},
	} {
		t.Run(args[0], func(t *testing.T) {
			t.Parallel()
			m, out := newMain(), t.TempDir()
			m.Simulate = simulate
			isSaved := !slices.Contains(args, "github")
			if isSaved {
				args = append(args, "--out", out)
			}
			got := m.call(t.Context(), args...)
			contains(t, "the notes", got.err, "note: workload.w: LRANGE reads")
			outputs := savedReports(t, out)
			if isSaved && len(outputs) < 3 {
				t.Errorf("only %d reports were saved: %s", len(outputs), got.err)
			}
			outputs["stdout"] = got.out
			if args[0] == "run" && isSaved {
				outputs["simulate report"] = call("report", out).out
			}
			for name, text := range outputs {
				for _, d := range doubts {
					if !strings.Contains(text, string(d.Kind)) {
						t.Errorf("%s lacks the doubt about %s", name, d.Root)
					}
				}
			}
		})
	}
}

// savedReports returns the contents of the reports in dir, by name.
func savedReports(t *testing.T, dir string) map[string]string {
	t.Helper()
	all := map[string]string{}
	for _, extension := range []string{"json", "md", "html", "xml", "csv", "txt"} {
		files, _ := filepath.Glob(filepath.Join(dir, "[a-z]*."+extension))
		for _, file := range files {
			data, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			all[filepath.Base(file)] = string(data)
		}
	}
	return all
}
