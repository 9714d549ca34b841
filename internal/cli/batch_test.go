package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/run/experiment"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/system/proclimit"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
	"hotslot/sim/checker"
	"hotslot/sim/cluster"
)

func TestOut(t *testing.T) {
	folder := t.TempDir()
	file := write(t, folder, "tiny.toml", tiny)
	other := filepath.Join(folder, "other")
	if err := os.Mkdir(other, 0o755); err != nil {
		t.Fatal(err)
	}
	namesake := write(t, other, "tiny.toml", tiny, failing)

	out := filepath.Join(folder, "one", "deep")
	got := call("run", file, "--seeds", "1", "--out", out, "--format", "json")
	if got.status != 0 {
		t.Fatalf("exit status %d: %s", got.status, got.err)
	}
	if written, err := os.ReadFile(filepath.Join(out, "result.json")); err != nil || string(written) != got.out {
		t.Errorf("result.json differs from standard output: %v", err)
	}
	for _, name := range []string{"report.txt", "report.md", "series.csv", "junit.xml"} {
		if info, err := os.Stat(filepath.Join(out, name)); err != nil || info.Size() == 0 {
			t.Errorf("%s: %v", name, err)
		}
	}
	if left, _ := filepath.Glob(filepath.Join(out, ".hotslot-probe-*")); left != nil {
		t.Errorf("left behind: %v", left)
	}

	out = filepath.Join(folder, "two")
	call("run", file, namesake, "--seeds", "1", "--out", out)
	for _, name := range []string{"tiny", "tiny-2"} {
		if _, err := os.Stat(filepath.Join(out, name, "result.json")); err != nil {
			t.Error(err)
		}
	}
}

// An output directory never mixes the results of different runs.
func TestOutHoldsAnotherRun(t *testing.T) {
	tier.Slow(t)
	t.Chdir(t.TempDir())
	for _, name := range []string{"a.toml", "b.toml", "c.toml"} {
		write(t, ".", name, tiny)
	}
	for _, tt := range []struct{ args, refused string }{
		{"a.toml --out one/", ""},
		{"a.toml --out one", ""},
		{"a.toml b.toml --out one", "--out: one has results of another run. Delete them, or choose another directory"},
		{"a.toml b.toml --out two", ""},
		{"b.toml a.toml --out two", ""},
		{"a.toml --out two", "--out: two/a has results of another run"},
		{"a.toml c.toml --out two", "--out: two/b has results of another run"},
	} {
		got := call(strings.Fields("run --seeds 1 --strategy baseline " + tt.args)...)
		if (got.status != 0) != (tt.refused != "") || !strings.Contains(filepath.ToSlash(got.err), tt.refused) {
			t.Errorf("%s: exit status %d, %s", tt.args, got.status, got.err)
		}
	}
}

func TestFolders(t *testing.T) {
	for _, tt := range []struct{ files, want []string }{
		{[]string{"a/x.toml"}, []string{"out"}},
		{[]string{"a/x.toml", "b/y.toml"}, []string{"out/x", "out/y"}},
		{[]string{"a/x.toml", "b/x.toml", "x"}, []string{"out/x", "out/x-2", "out/x-3"}},
		{[]string{"x-2.toml", "x.toml", "a/x.toml"}, []string{"out/x-2", "out/x", "out/x-3"}},
		{[]string{"x.toml", "X.toml"}, []string{"out/x", "out/X-2"}},
		{[]string{"...toml", ".toml"}, []string{"out/...toml", "out/.toml"}},
	} {
		var got []string
		for _, dir := range outputDirs("out", tt.files, nil) {
			got = append(got, filepath.ToSlash(dir.String()))
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("%v go to %v, want %v", tt.files, got, tt.want)
		}
	}
}

func TestOutIsCheckedBeforeSimulating(t *testing.T) {
	file := write(t, t.TempDir(), "tiny.toml", tiny)
	m := newMain()
	m.Simulate = func(context.Context, *scenario.Scenario, experiment.Options) (*result.Result, error) {
		t.Error("a scenario was simulated")
		return &result.Result{}, nil
	}
	got := m.call(context.Background(), "run", file, "--out", file) // not a directory
	if got.status != int(exitInternal) || got.out != "" {
		t.Errorf("exit status %d, stdout %q", got.status, got.out)
	}
	contains(t, "errors", got.err, "--out: ", file)
}

// No output may overwrite a scenario or any other input, even through a symlink.
func TestOutputsNeverOverwriteInputs(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.MkdirAll("out/b", 0o755); err != nil {
		t.Fatal(err)
	}
	const traffic = "time,command,key\n0,GET,a\n0.01,GET,a\n"
	kept := map[string]string{"a.toml": tiny, "b.toml": tiny, "out/series.csv": traffic, "out/b/series.csv": traffic,
		"played.toml":  "[workload.a]\nkind = \"recorded\"\nfile = \"out/series.csv\"\n",
		"b-plays.toml": "[workload.a]\nkind = \"recorded\"\nfile = \"out/b/series.csv\"\n"}
	for name, text := range kept {
		write(t, ".", name, text)
	}
	if err := os.Symlink("a.toml", "link"); err != nil {
		t.Skip("no links here:", err)
	}
	for args, want := range map[string]string{
		"run --events a.toml b.toml":              "--events: a.toml is a scenario",
		"run a.toml --events ./a.toml":            "--events: ./a.toml is an input of this command",
		"run a.toml --events link":                "--events: link is an input of this command",
		"run played.toml --events out/series.csv": "--events: out/series.csv is an input of this command",
		"run played.toml --out out":               "--out: out/series.csv is an input of this command",
		"run b.toml b-plays.toml --out out":       "--out: out/b/series.csv is an input of this command",
	} {
		got := call(strings.Fields(args)...)
		if got.status != int(exitUsage) || got.out != "" {
			t.Errorf("%s: exit status %d, stdout %q", args, got.status, got.out)
		}
		contains(t, args, filepath.ToSlash(got.err), want)
	}
	for name, text := range kept {
		if now, err := os.ReadFile(name); err != nil || string(now) != text {
			t.Errorf("%s is now %q (%v)", name, now, err)
		}
	}
}

func TestOutBecomesUnwritable(t *testing.T) {
	folder := t.TempDir()
	file := write(t, folder, "tiny.toml", tiny)
	out := filepath.Join(folder, "out")
	m := newMain()
	m.Simulate = func(ctx context.Context, s *scenario.Scenario, opts experiment.Options) (*result.Result, error) {
		write(t, folder, "out", "in the way")
		return experiment.Run(ctx, s, opts)
	}
	got := m.call(context.Background(), "run", file, "--seeds", "1", "--out", out)
	if got.status != int(exitInternal) {
		t.Errorf("exit status %d", got.status)
	}
	contains(t, "results", got.out, "A tiny counter") // the result is still printed
	contains(t, "errors", got.err, out)
}

// interrupted returns a Main and a context that is canceled after the given number
// of runs.
func interrupted(after int) (*Main, context.Context) {
	ctx, cancel := context.WithCancel(context.Background())
	m := newMain()
	m.Simulate = func(ctx context.Context, s *scenario.Scenario, opts experiment.Options) (*result.Result, error) {
		report := opts.Progress
		opts.Progress = func(done, of int) {
			if report(done, of); done == after {
				cancel()
			}
		}
		if after == 0 {
			cancel()
		}
		return experiment.Run(ctx, s, opts)
	}
	return m, ctx
}

func TestInterrupted(t *testing.T) {
	folder := t.TempDir()
	t.Chdir(folder)
	write(t, folder, "a.toml", tiny, failing)
	write(t, folder, "b.toml", tiny)
	m, ctx := interrupted(4)
	got := m.call(ctx, "run", "a.toml", "b.toml", "--seeds", "1000", "--jobs", "1", "--out", "out")
	if got.status != int(exitInterrupted) {
		t.Errorf("exit status %d", got.status)
	}
	contains(t, "results", got.out, "PARTIAL RESULT", "a.toml · 2 seeds",
		"a.toml    interrupted  baseline fails", "b.toml    not run\n")
	if _, err := os.Stat(filepath.Join("out", "a", "result.json")); err != nil {
		t.Error(err)
	}

	m, ctx = interrupted(2)
	got = m.call(ctx, "run", "a.toml", "b.toml", "--seeds", "1000", "--jobs", "1", "--format", "json")
	var results []struct{ Partial bool }
	if err := json.Unmarshal([]byte(got.out), &results); err != nil || len(results) != 1 || !results[0].Partial {
		t.Errorf("error %v, results %+v", err, results)
	}
}

func TestInterruptedBeforeFirstSeed(t *testing.T) {
	file := write(t, t.TempDir(), "tiny.toml", tiny)
	for _, format := range formats {
		m, ctx := interrupted(0)
		got := m.call(ctx, "run", file, "--jobs", "1", "--format", format)
		if format == junitFormat { // JUnit output is still written, so that CI shows the error
			contains(t, format, got.out, `errors="1"`, "interrupted after 0 of")
			got.out = ""
		}
		if got.status != int(exitInterrupted) || got.out != "" {
			t.Errorf("%s: exit status %d, stdout %q", format, got.status, got.out)
		}
		contains(t, format, got.err, "interrupted before any seed had finished")
	}
}

func TestInterruptedBetweenFiles(t *testing.T) {
	folder := t.TempDir()
	t.Chdir(folder)
	write(t, folder, "a.toml", tiny)
	write(t, folder, "b.toml", tiny)
	ctx, cancel := context.WithCancel(context.Background())
	m := newMain()
	m.Simulate = func(ctx context.Context, s *scenario.Scenario, o experiment.Options) (*result.Result, error) {
		defer cancel() // interrupt just after the first file's last run
		return experiment.Run(ctx, s, o)
	}
	got := m.call(ctx, "run", "a.toml", "b.toml")
	if got.status != int(exitInterrupted) {
		t.Errorf("exit status %d", got.status)
	}
	contains(t, "results", got.out, "a.toml    passed\n",
		"b.toml    not run\n")
}

// Every long-running command exits with status 130 when it is interrupted.
func TestInterruptedCommands(t *testing.T) {
	file := write(t, t.TempDir(), "a.toml", tiny)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	for _, args := range [][]string{
		{"advise", file},
		{"compare", file, file},
		{"trace", file},
		{"capacity", file, "--slo", "p99 < 5ms"},
		{"import", "../live/importer/testdata/odd/cluster-nodes.txt"},
	} {
		got := newMain().call(ctx, args...)
		if got.status != int(exitInterrupted) || strings.Contains(got.err, "context") {
			t.Errorf("%s: exit status %d, %s", args[0], got.status, got.err)
		}
	}
}

// failOn returns a simulator that fails with err for one file and runs the others.
func failOn(file string, err error) lab.Simulator {
	return func(ctx context.Context, s *scenario.Scenario, opts experiment.Options) (*result.Result, error) {
		if s.File == file {
			return nil, err
		}
		return experiment.Run(ctx, s, opts)
	}
}

func TestSimulationErrors(t *testing.T) {
	folder := t.TempDir()
	t.Chdir(folder)
	write(t, folder, "bad.toml", tiny)
	write(t, folder, "good.toml", tiny)
	for _, tt := range []struct {
		err  error
		want exitStatus
		told string
		row  string
	}{
		{&experiment.RunError{Strategy: "split", Seed: 9, Err: &checker.Violation{Seed: 9, Message: "a key is lost"}},
			exitViolation, "with seed 9: a key is lost. Please report this bug with the command: " +
				"simulate run bad.toml --strategy split --seed 9 --seeds 1 --duration 100ms\n",
			"invariant violated\n"},
		{&experiment.RunError{Strategy: "split", Seed: 9, Err: &experiment.Panic{Value: "index out of range"}},
			exitInternal, "internal error: index out of range. Please report this bug with the command: " +
				"simulate run bad.toml --strategy split --seed 9 --seeds 1 --duration 100ms\n",
			"error\n"},
		{fmt.Errorf("%w: far too much", cluster.ErrTooLarge), exitInternal,
			"simulate: bad.toml: the run is too large: far too much\n",
			"error\n"},
	} {
		m := newMain()
		m.Simulate = failOn("bad.toml", tt.err)
		got := m.call(context.Background(), "run", "bad.toml", "good.toml", "--duration", "100ms")
		if got.status != int(tt.want) {
			t.Errorf("%v: exit status %d, want %d", tt.err, got.status, tt.want)
		}
		contains(t, "errors", got.err, tt.told)
		contains(t, "results", got.out, "A tiny counter", tt.row) // the other file still runs
	}
}

// If some strategies are too large to simulate, the others are still reported.
func TestSomeStrategiesTooLarge(t *testing.T) {
	m := newMain()
	m.Simulate = func(ctx context.Context, s *scenario.Scenario, o experiment.Options) (*result.Result, error) {
		r, err := experiment.Run(ctx, s, o)
		return r, errors.Join(err, &experiment.RunError{Strategy: "monster", Seed: 1, Err: cluster.ErrTooLarge})
	}
	got := m.call(context.Background(), "run", write(t, t.TempDir(), "tiny.toml", tiny))
	if got.status != int(exitInternal) {
		t.Errorf("exit status %d", got.status)
	}
	contains(t, "results", got.out, "A tiny counter")
	contains(t, "errors", got.err, "strategy monster, seed 1: the run is too large")
}

// hanging is a scenario in which about 3 million operations wait for a silent primary.
const hanging = `
duration   = "61s"
warmup     = "0s"
seeds      = 1
client     = { library = "lettuce" }
workload.w = { kind = "keys", keys = "k:%d", count = 1000, rate = "150k/s" }
event.loss = { at = "0s", do = "crash-host", node = "primary 0" }
`

// An outage that may not fit in memory gets a note and its chance, and ends with one error.
func TestOutageExceedsMemory(t *testing.T) {
	file := write(t, t.TempDir(), "hanging.toml", hanging)
	contains(t, "check", call("check", file).out, "note: operations hang in the outage, so one run may need 1.8 GB")

	command := process(t, "main", "run", file, "--max-memory", "80MB")
	out, _ := command.CombinedOutput()
	note, failure, _ := strings.Cut(strings.TrimSpace(string(out)), "\n")
	contains(t, "note", note, "may need 1.8 GB of memory, but the limit is 80 MB")
	contains(t, "error", failure, "stopped after exceeding 80 MB")
	if status := command.ProcessState.ExitCode(); status != int(exitInternal) || strings.Contains(failure, "\n") {
		t.Errorf("exit status %d, output:\n%s", status, out)
	}
}

func TestOutageLimitsJobs(t *testing.T) {
	s, err := scenario.Read(write(t, t.TempDir(), "hanging.toml", hanging), scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if jobs, err := fitJobs(proclimit.Budget{Memory: 4e9}, 8, s); jobs != 2 || err != nil {
		t.Errorf("got %d jobs, %v; want 2", jobs, err)
	}
}

// Exceeding --max-time counts as an interrupt, and exceeding --max-memory as an
// internal error.
func TestLimits(t *testing.T) {
	tier.Slow(t)
	file := write(t, t.TempDir(), "tiny.toml", tiny)
	got := newMain().call(context.Background(), "run", file, "--seeds", "10000", "--duration", "1h",
		"--max-time", "50ms")
	if got.status != int(exitInterrupted) {
		t.Errorf("--max-time: exit status %d", got.status)
	}
	contains(t, "--max-time", got.err, "stopped after 50ms (--max-time)")
	withFakeClock(t, func(t *testing.T) {
		for _, flags := range [][]string{nil, {"--shard", "1/2", "--out", t.TempDir()}} {
			got := call(append([]string{"run", file, "--max-memory", "1KB"}, flags...)...)
			if got.status != int(exitInternal) {
				t.Errorf("--max-memory with %q: exit status %d", flags, got.status)
			}
			contains(t, "--max-memory", got.err, "one run needs about", "(--max-memory)")
		}
	})
	for _, args := range [][]string{{"capacity", file}, {"advise", file}, {"review", file}, {"compare", file, file}} {
		got = call(append(args, "--max-time", "1ns")...)
		if contains(t, args[0], got.err, "(--max-time)"); got.status != int(exitInterrupted) {
			t.Errorf("%s: exit status %d", args[0], got.status)
		}
	}
}
