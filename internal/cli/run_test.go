package cli

import (
	"context"
	"encoding/csv"
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/reports/page"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/sim/fault"
)

func TestRunPrintsAReport(t *testing.T) {
	file := write(t, t.TempDir(), "tiny.toml", tiny)
	got := call("run", file)
	if got.status != 0 {
		t.Errorf("exit status %d", got.status)
	}
	contains(
		t,
		"report",
		got.out,
		"A tiny counter",
		"tiny.toml · 2 seeds",
		"2 of 2 strategies meet the SLO.",
		"sharded",
	)
	contains(t, "notes", got.err, "million per second", "x real time")
	if strings.ContainsAny(got.out+got.err, "\x1b\r") || strings.Contains(got.out, "SCENARIO") {
		t.Errorf("colors, a bar or a summary:\n%q\n%q", got.out, got.err)
	}
}

func TestExitStatus(t *testing.T) {
	dir := t.TempDir()
	holds := write(t, dir, "holds.toml", tiny)
	fails := write(t, dir, "fails.toml", tiny, failing)
	unclear := write(t, dir, "unclear.toml", tiny, inconclusive)
	for _, tt := range []struct {
		files []string
		want  exitStatus
	}{
		{[]string{holds}, exitPassed},
		{[]string{fails}, exitFailed},
		{[]string{unclear}, exitInconclusive},
		{[]string{unclear, holds}, exitInconclusive},
		{[]string{fails, unclear, holds}, exitFailed},
		{[]string{holds, filepath.Join(dir, "missing.toml")}, exitUsage},
	} {
		if got := call(append([]string{"run"}, tt.files...)...); got.status != int(tt.want) {
			t.Errorf("%v: exit status %d, want %d\n%s", tt.files, got.status, tt.want, got.out)
		}
	}
}

func TestInvalidScenarioAmongSeveral(t *testing.T) {
	t.Chdir(t.TempDir())
	m := newMain()
	m.Simulate = func(context.Context, *scenario.Scenario, experiment.Options) (*result.Result, error) {
		t.Error("a scenario was simulated")
		return &result.Result{}, nil
	}
	good := write(t, ".", "good.toml", tiny)
	bad := write(t, ".", "bad.toml", "seeds = 0\n")
	worse := write(t, ".", "worse.toml", "seed = -1\n")
	got := m.call(context.Background(), "run", bad, good, worse)
	if got.status != int(exitUsage) || got.out != "" {
		t.Errorf("exit status %d, stdout %q", got.status, got.out)
	}
	contains(t, "errors", got.err, bad+":1: seeds", worse+":1: seed")

	got = m.call(context.Background(), "run", bad, good, worse, "--format", "github")
	contains(t, "annotations", got.out, "::error file="+bad+",line=1,title=invalid scenario::seeds: 0 is out of range",
		"::error file="+worse+",line=1,title=invalid scenario::seed: -1")
}

// dying is a scenario with a small cluster in which a primary is killed.
const dying = `
title    = "A primary dies"
seeds    = 2
duration = "5s"
[cluster]
primaries    = 3
replicas     = 1
node_timeout = "1s"
[event.kill-a]
at   = "2s"
do   = "kill"
node = "primary 0"
[strategy.baseline]
[strategy.calm.event.kill-a]
at = "never"
[assertions]
baseline = ["failover.promoted < 3s in every seed"]
calm     = ["failover.promoted == never"]
`

func TestEvents(t *testing.T) {
	dir := t.TempDir()
	file := write(t, dir, "dying.toml", dying)
	events := filepath.Join(dir, "events.jsonl")
	got := call("run", file, "--events", events, "--quiet")
	if got.status != 0 {
		t.Fatalf("exit status %d: %s%s", got.status, got.out, got.err)
	}
	contains(t, "report", got.out, "TIMELINE     baseline, seed 1", "Failover election won: I'm the new master.")
	data, err := os.ReadFile(events)
	if err != nil {
		t.Fatal(err)
	}
	wins := map[string]int{}
	for line := range strings.Lines(string(data)) {
		var e struct {
			Seed                 uint64
			Strategy, Kind, Node string
			Micros               int64 `json:"t_us"`
			Epoch                int64
		}
		if err := json.Unmarshal([]byte(line), &e); err != nil {
			t.Fatalf("%v in %s", err, line)
		}
		if e.Kind == "election-won" && e.Epoch == 7 && e.Node == "replica 0.0" && e.Micros > 3_000_000 {
			wins[fmt.Sprint(e.Strategy, e.Seed)]++
		}
	}
	if len(wins) != 2 || wins["baseline1"] != 1 || wins["baseline2"] != 1 {
		t.Errorf("elections that were won: %v in\n%s", wins, data)
	}
	again := filepath.Join(dir, "again.jsonl")
	call("run", file, "--events", again, "--jobs", "1")
	if same, err := os.ReadFile(again); err != nil || string(same) != string(data) {
		t.Errorf("another run writes other events: %v", err)
	}
	got = call("run", file, "--events", filepath.Join(dir, "none", "x"))
	if got.status != int(exitInternal) || !strings.Contains(got.err, "--events: ") {
		t.Errorf("a file that cannot be written: exit status %d, %s", got.status, got.err)
	}
}

// The --dump arguments are passed to the simulation, and the replies are printed.
func TestDump(t *testing.T) {
	file := write(t, t.TempDir(), "dying.toml", dying)
	m := newMain()
	m.Simulate = func(_ context.Context, _ *scenario.Scenario, o experiment.Options) (*result.Result, error) {
		want := []cluster.Dump{
			{At: sim.Time(1500 * time.Millisecond), Node: fault.Selector{Kind: fault.AtReplica, I: 1},
				Command: "cluster info"},
			{At: sim.Time(2 * time.Second), Node: fault.Selector{Kind: fault.AtAll}, Command: "info replication"},
		}
		if !slices.Equal(o.Dumps, want) {
			t.Errorf("dumps %+v", o.Dumps)
		}
		told := result.Dump{Strategy: "s", Node: "n", Command: "w", Text: "one\r\ntwo\n"}
		return &result.Result{Strategies: []result.Strategy{{Name: "s"}}, Dumps: []result.Dump{told}}, nil
	}
	got := m.call(context.Background(), "run", file, "--dump", `t=1.5s,node="replica 1.0",what="cluster info"`,
		"--dump", "t=2s,node=all,what=info replication")
	contains(t, "output", got.out, "s, n at 0: w\none\ntwo\n")
	got = m.call(context.Background(), "run", file, "--quiet",
		"--dump", `t=1.5s,node="replica 1.0",what="cluster info"`, "--dump", "t=2s,node=all,what=info replication")
	if want := "one\r\ntwo\n"; got.out != want {
		t.Errorf("with --quiet, stdout is %q, want %q", got.out, want)
	}
	for word, want := range map[string]string{
		"t=1s,node=all":                         "what= is missing",
		"t=1,node=all,what=cluster info":        "t=1 is not a duration",
		"t=1s,node=prim 0,what=cluster info":    `unknown target "prim 0"`,
		"t=1s,node=all,what=cluster infos":      `Did you mean "cluster info"?`,
		"t=1s,t=2s,node=all,what=cluster info":  `repeated field "t=2s"`,
		"now":                                   `repeated field "now"`,
		"t=7s,node=all,what=cluster info":       "t=7s is after the run ends at 6s, including the warm-up",
		"t=1s,node=primary 3,what=cluster info": "primary 3 does not exist: the cluster has 3, numbered from 0",
		"t=1s,node=added 0,what=cluster info":   `unknown node "added 0": the scenario's events add 0 nodes`,
		"t=1s,node=clients,what=cluster info":   "clients is not a node",
	} {
		if got := call("run", file, "--dump", word); got.status != int(exitUsage) || !strings.Contains(got.err, want) {
			t.Errorf("%s: exit status %d, %s", word, got.status, got.err)
		}
	}
	if got := call("run", file, "--dump", "t=1s,node=primary 0,what=cluster slot-stats"); got.status != 0 {
		t.Errorf("the short form: exit status %d, %s", got.status, got.err)
	}
}

func TestWorseExit(t *testing.T) {
	order := []exitStatus{
		exitViolation, exitInternal, exitUsage, exitInterrupted, exitFailed, exitInconclusive, exitPassed,
	}
	for i, a := range order {
		for j, b := range order {
			if got, want := worseStatus(a, b), order[min(i, j)]; got != want {
				t.Errorf("of %d and %d: %d, want %d", a, b, got, want)
			}
		}
	}
}

func TestFormats(t *testing.T) {
	dir := t.TempDir()
	one := write(t, dir, "one.toml", tiny)
	two := write(t, dir, "two.toml", tiny)
	for _, tt := range []struct {
		format string
		check  func(out string, scenarios int) error
	}{
		{"text", func(out string, n int) error {
			return count(out, "2 of 2 strategies meet the SLO", n)
		}},
		{"markdown", func(out string, n int) error {
			return errors.Join(count(out, "tiny counter", n), count(out, "| SCENARIO |", min(1, n-1)))
		}},
		{"json", func(out string, n int) error {
			if n == 1 {
				out = "[" + out + "]"
			}
			var results []struct{ Schema string }
			err := json.Unmarshal([]byte(out), &results)
			if err == nil && (len(results) != n || results[0].Schema != "hotslot.result/5") {
				err = fmt.Errorf("results %v", results)
			}
			return err
		}},
		{"csv", func(out string, n int) error {
			rows, err := csv.NewReader(strings.NewReader(out)).ReadAll()
			files := map[string]bool{}
			for _, row := range rows {
				files[row[0]] = true
			}
			if len(files) != n+1 { // including the header row
				err = errors.Join(err, fmt.Errorf("scenarios %v", files))
			}
			return err
		}},
		{"junit", func(out string, n int) error {
			var suites struct {
				Suites []struct{} `xml:"testsuite"`
			}
			err := xml.Unmarshal([]byte(out), &suites)
			if len(suites.Suites) != n {
				err = errors.Join(err, fmt.Errorf("%d suites", len(suites.Suites)))
			}
			return err
		}},
	} {
		for _, files := range [][]string{{one}, {one, two}} {
			got := call(append([]string{"run", "--seeds", "1", "--format", tt.format}, files...)...)
			if err := tt.check(got.out, len(files)); err != nil || got.status != 0 {
				t.Errorf("%s of %d: %v, exit status %d, results:\n%s", tt.format, len(files), err, got.status, got.out)
			}
		}
	}
}

// count returns an error unless part occurs exactly want times in text.
func count(text, part string, want int) error {
	if got := strings.Count(text, part); got != want {
		return fmt.Errorf("%q occurs %d times, want %d", part, got, want)
	}
	return nil
}

func TestSummaryOfSeveralFiles(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	write(t, dir, "a.toml", tiny)
	write(t, dir, "b.toml", tiny, failing)
	m := newMain()
	m.Width = 60
	got := m.call(context.Background(), "run", "a.toml", "b.toml", "--seeds", "1")
	rule := "\n" + strings.Repeat("─", 60) + "\n\n"
	want := rule + `SCENARIO  OUTCOME  REASON
a.toml    passed
b.toml    failed   baseline fails the assertion throughput > 1M/s`
	if !strings.Contains(got.out, want) || count(got.out, rule, 2) != nil {
		t.Errorf("results:\n%s\nwant at the end:\n%s", got.out, want)
	}
}

func TestOutputIsDeterministic(t *testing.T) {
	dir := t.TempDir()
	file := write(t, dir, "tiny.toml", tiny)
	for _, format := range formats {
		args := []string{"run", file, "--duration", "20ms", "--set", "warmup=0s", "--format", format}
		if format != htmlFormat { // HTML supports only one result
			args = append(args, file)
		}
		once := call(args...)
		again := call(append(args, "--jobs", "1", "--quiet")...)
		if once.out != again.out || once.out == "" {
			t.Errorf("%s: once\n%s\nand again\n%s", format, once.out, again.out)
		}
	}
}

func TestFlagsReachTheScenario(t *testing.T) {
	file := write(t, t.TempDir(), "tiny.toml", tiny)
	m := newMain()
	var got *scenario.Scenario
	var options experiment.Options
	m.Simulate = func(_ context.Context, s *scenario.Scenario, opts experiment.Options) (*result.Result, error) {
		got, options = s, opts
		return &result.Result{Seeds: []uint64{7}}, nil
	}
	flags := []string{"--strategy", "sharded", "--seed", "7", "--seeds", "3", "--duration", "1m30s",
		"--set", "cluster.primaries=4", "--set", "workload.views.key={a} b"}
	said := m.call(context.Background(), slices.Concat([]string{"run"}, flags, []string{"--jobs", "5", file})...)
	if got == nil {
		t.Fatal(said.err)
	}
	settings := got.Strategies[0].Settings
	if len(got.Strategies) != 1 || got.Strategies[0].Name != "sharded" || got.Seed != 7 || got.Seeds != 3 ||
		settings.Duration.Seconds() != 90 || settings.Cluster.Primaries != 4 || settings.Workloads[0].Key != "{a} b" {
		t.Errorf("scenario %+v", got)
	}
	if options.Jobs != 5 {
		t.Errorf("%d jobs", options.Jobs)
	}
}

func TestReproduceFileWithLeadingDash(t *testing.T) {
	if got, want := runCommandLine([]string{"-x.toml", "y.toml"}), "simulate run ./-x.toml y.toml"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestQuiet(t *testing.T) {
	dir := t.TempDir()
	file := write(t, dir, "tiny.toml", tiny, failing)
	m := newMain()
	m.StderrIsTerminal = true
	if got := m.call(context.Background(), "run", "--quiet", file); got.err != "" || got.status != int(exitFailed) {
		t.Errorf("exit status %d, stderr %q", got.status, got.err)
	}
	if got := call("run", "--quiet", filepath.Join(dir, "missing.toml")); got.err == "" {
		t.Error("--quiet suppressed the error about a missing file")
	}
}

func TestTerminal(t *testing.T) {
	file := write(t, t.TempDir(), "tiny.toml", tiny)
	m := newMain()
	m.StderrIsTerminal, m.Width = true, 80
	got := m.call(context.Background(), "run", file)
	contains(t, "results", got.out, "\x1b[")
	contains(t, "notes", got.err, "tiny.toml", "\r")
	if strings.Contains(got.err, "\x1b[3") {
		t.Errorf("colors in the bar: %q", got.err)
	}
	for _, line := range strings.Split(got.out, "\n") {
		if strings.HasPrefix(line, "SCENARIO") {
			t.Errorf("a summary of a single file: %q", line)
		}
	}
	for _, environment := range []map[string]string{{"NO_COLOR": "1"}, {"TERM": "dumb"}} {
		m.Env = func(name string) string { return environment[name] }
		if got := m.call(context.Background(), "run", file); strings.Contains(got.out, "\x1b") {
			t.Errorf("%v: colors in %q", environment, got.out)
		}
	}
}

// An HTML report covers one scenario and includes a prebuilt simulator, unless --static is
// given or the simulator is unavailable.
func TestHTML(t *testing.T) {
	dir := t.TempDir()
	one := write(t, dir, "one.toml", tiny)
	if got := call("run", one, one, "--format", "html"); got.status != int(exitUsage) ||
		!strings.Contains(got.err, "--out DIR") {
		t.Errorf("two scenarios: %+v", got)
	}
	m := newMain()
	m.EngineIsPrebuilt = true
	m.Engine = func(context.Context, io.Writer) (*page.Engine, error) {
		return &page.Engine{Module: []byte("module"), Loader: "loader"}, nil
	}
	const module = `id="engine">D/Ws-Ch3<`
	contains(t, "the page", m.call(t.Context(), "run", one, "--format", "html").out, "<title>A tiny counter", module,
		"loader</script>")
	if out := m.call(t.Context(), "run", one, "--format", "html", "--static").out; strings.Contains(out, module) {
		t.Error("a static page has a simulator")
	}
	m.Engine = func(context.Context, io.Writer) (*page.Engine, error) { return nil, errors.New("no Go") }
	const warning = "will not include the interactive simulator: no Go"
	without := m.call(t.Context(), "run", one, "--format", "html")
	contains(t, "the page", without.out, `id="engine"><`)
	contains(t, "--format html", without.err, warning)
	contains(t, "--out", m.call(t.Context(), "run", one, "--quiet", "--out", t.TempDir()).err, warning)
	if got := m.call(t.Context(), "run", one, "--static", "--out", t.TempDir()); strings.Contains(got.err, warning) {
		t.Errorf("--static printed a warning: %s", got.err)
	}
}

// Compiling the engine can take minutes, so it happens only on request.
func TestEngineIsCompiledOnRequest(t *testing.T) {
	file, out := write(t, t.TempDir(), "one.toml", tiny), t.TempDir()
	m, builds := newMain(), 0
	m.Engine = func(context.Context, io.Writer) (*page.Engine, error) {
		builds++
		return &page.Engine{Module: []byte("module"), Loader: "loader"}, nil
	}
	m.call(t.Context(), "run", file, "--out", out)
	contains(t, "the page", fileContent(t, filepath.Join(out, htmlFile)), `id="engine"><`, "--interactive")
	m.call(t.Context(), "run", file, "--out", out, "--format", "html", "--interactive")
	contains(t, "the page", fileContent(t, filepath.Join(out, htmlFile)), "loader</script>")
	if builds != 1 {
		t.Errorf("the engine was compiled %d times, want 1", builds)
	}
}

func TestScenarioFlagsAreShared(t *testing.T) {
	file := write(t, t.TempDir(), "backend.toml", backend)
	got := wantStatus(t, exitFailed, "run "+file+" --slo p50<1us")
	contains(t, "run --slo", got.out, "median latency under 1 µs")
	contains(t, "check --slo", wantStatus(t, exitUsage, "check "+file+" --slo p50>1us").err, "not an objective")
	contains(t, "check --set", wantStatus(t, exitUsage, "check "+file+" --set cluster.primaries=0").err, "--set")
	contains(t, "no price", wantStatus(t, exitUsage, "check failover --slo cost<100").err, "prices.machine")
	got = wantStatus(t, exitPassed, "compare --no-failures "+file+" "+file+" --set network.latency=20ms")
	contains(t, "compare --set", got.out, "Still failing: p99")
}
