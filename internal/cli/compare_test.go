package cli

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestCompareAndReport(t *testing.T) {
	dir := t.TempDir()
	file := write(t, dir, "tiny.toml", tiny)
	slower := write(t, dir, "slower.toml", strings.Replace(tiny, "[node]", "[network]\none_way = \"130us\"\n[node]", 1))
	if got := call("run", file, "--out", dir, "--seeds", "3", "--seed", "5"); got.status != 0 {
		t.Fatal(got)
	}
	saved := filepath.Join(dir, "result.json")

	got := call("compare", dir, file) // reads result.json in the directory
	contains(t, "equal", got.out, "No differences", "same scenario file")
	if got.status != 0 || strings.Contains(got.out, "STRATEGY") {
		t.Errorf("equal inputs: exit status %d, printed %s", got.status, got.out)
	}
	got = call("compare", saved, slower, "--format", "markdown")
	contains(t, "a slower network", got.out, "Regression in", "| baseline | p50 |")
	if got.status != int(exitFailed) {
		t.Errorf("a slower network: exit status %d", got.status)
	}
	if got := call("compare", saved, slower, "--max-regression", "40%"); got.status != 0 {
		t.Errorf("a slower network is allowed: exit status %d, %s", got.status, got.out)
	}
	if again, want := call("report", saved), call("run", file, "--seeds", "3", "--seed", "5"); again.out != want.out {
		t.Errorf("the report of a saved result is\n%s, that of the run\n%s", again.out, want.out)
	}
	if got := call("report", file); got.status != int(exitUsage) || !strings.Contains(got.err, "run FILE --format json") {
		t.Errorf("report of a scenario: %+v", got)
	}
}

func TestCompareReportsUnmatchedStrategies(t *testing.T) {
	dir := t.TempDir()
	file := write(t, dir, "tiny.toml", tiny)
	renamed := strings.Replace(tiny, "strategy.sharded", "strategy.split", 1)
	got := call("compare", file, write(t, dir, "renamed.toml", renamed))
	contains(t, "one renamed", got.out, "No differences in the strategies common to both results", "split: only in the second result",
		"sharded: only in the first result")
	if got.status != 0 {
		t.Errorf("one renamed: exit status %d", got.status)
	}
	renamed = strings.Replace(renamed, "strategy.baseline", "strategy.today", 1)
	got = call("compare", file, write(t, dir, "others.toml", renamed))
	contains(t, "all renamed", got.err, "(baseline, sharded)", "(today, split) have no strategy in common")
	if got.status != int(exitUsage) || got.out != "" {
		t.Errorf("all renamed: exit status %d, printed %q", got.status, got.out)
	}
	less := strings.Replace(tiny, `"3k/s"`, `"2k/s"`, 1)
	got = call("compare", file, write(t, dir, "less.toml", less))
	contains(t, "a lower load", got.out, "No regression beyond the tolerance", "the offered load changed", "follows offered load")
	if got.status != 0 || strings.Contains(got.out, "CAUSE") {
		t.Errorf("a lower load: exit status %d, printed %s", got.status, got.out)
	}
}
