package cli

import (
	"context"
	"os"
	"regexp"
	"strings"
	"testing"

	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// wantStatus runs a command line, split at spaces, and checks its exit status.
func wantStatus(t *testing.T, want exitStatus, line string) outcome {
	t.Helper()
	got := call(strings.Fields(line)...)
	if got.status != int(want) {
		t.Errorf("%s: exit status %d, want %d\n%s", line, got.status, want, got.err)
	}
	return got
}

func fileContent(t *testing.T, path string) string {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

// inScratchDir changes to a new directory that holds the scenarios a.toml and b.toml.
func inScratchDir(t *testing.T) {
	t.Chdir(t.TempDir())
	shorter := strings.NewReplacer(`"200ms"`, `"50ms"`, `"50ms"`, `"10ms"`).Replace(tiny)
	write(t, ".", "a.toml", shorter)
	write(t, ".", "b.toml", shorter, failing)
}

func TestOutRefusesToReplaceOtherFiles(t *testing.T) {
	for name, line := range map[string]string{
		"result.json":      "run a.toml --out .",
		"report.md":        "run a.toml --out .",
		"part-1-of-1.json": "run a.toml --shard 1/1 --out .",
		"part-1-of-2.json": "capacity a.toml --shard 1/2 --out .",
		"index.html":       "learn --out .",
	} {
		inScratchDir(t)
		write(t, ".", name, "mine")
		m := newMain()
		m.Simulate = func(context.Context, *scenario.Scenario, experiment.Options) (*result.Result, error) {
			panic("simulated before checking the output")
		}
		got := m.call(t.Context(), strings.Fields(line)...)
		if got.status != int(exitUsage) || fileContent(t, name) != "mine" {
			t.Errorf("%s: exit status %d, and %s holds %.20q", line, got.status, name, fileContent(t, name))
		}
		contains(t, line, got.err, name+" already exists and was not written by hotslot")
	}
}

func TestOutKeepsOtherFiles(t *testing.T) {
	tier.Slow(t)
	inScratchDir(t)
	write(t, ".", "load.png", "mine")
	wantStatus(t, exitPassed, "run a.toml --out .")
	wantStatus(t, exitPassed, "run a.toml --out .")
	wantStatus(t, exitUsage, "run a.toml --out . --events report.md")
	write(t, ".", "report.md", "edited")
	wantStatus(t, exitUsage, "run a.toml --out .")
	if fileContent(t, "load.png") != "mine" || fileContent(t, "report.md") != "edited" {
		t.Error("a file of the user was changed")
	}
}

func TestEventsReplacesOnlyTimelines(t *testing.T) {
	inScratchDir(t)
	for _, mine := range []string{"notes", `{"seed":1}`, wantStatus(t, exitPassed, "run a.toml --format json").out} {
		write(t, ".", "mine", mine)
		contains(t, "error", wantStatus(t, exitUsage, "run a.toml --events mine").err, "is not a timeline")
		if fileContent(t, "mine") != mine {
			t.Errorf("a file that held %.20q was changed", mine)
		}
	}
	write(t, ".", "dying.toml", dying)
	for range 2 {
		wantStatus(t, exitPassed, "run dying.toml -n 1 -s baseline --out new/out --events new/out/events.jsonl")
	}
	contains(t, "timeline", fileContent(t, "new/out/events.jsonl"), "election-won")
	for _, events := range []string{"out", "out/a", "out/a/report.md"} {
		got := wantStatus(t, exitUsage, "run a.toml b.toml --out out --events "+events)
		contains(t, events, got.err, "is also written by --out")
	}
}

func TestImportChecksOutputFirst(t *testing.T) {
	inScratchDir(t)
	got := wantStatus(t, exitInternal, "import redis://127.0.0.1:1 --out missing/a.toml")
	contains(t, "error", got.err, "--out: cannot write to missing")
}

func TestEndlessScenarioIsRefused(t *testing.T) {
	if _, err := os.Stat("/dev/zero"); err != nil {
		t.Skip(err)
	}
	wantStatus(t, exitUsage, "check /dev/zero")
}

func TestReportAnnotatesTheScenario(t *testing.T) {
	inScratchDir(t)
	want := wantStatus(t, exitFailed, "run b.toml --out out --format github").out
	write(t, ".", "b.json", wantStatus(t, exitFailed, "run b.toml --format json").out)
	for _, saved := range []string{"out", "b.json"} {
		if got := wantStatus(t, exitFailed, "report --format github "+saved).out; got != want {
			t.Errorf("report of %s:\n%s\nwant:\n%s", saved, got, want)
		}
	}
}

func TestWrongKindOfOutputIsExplained(t *testing.T) {
	inScratchDir(t)
	wantStatus(t, exitPassed, "run a.toml --shard 1/1 --out parts")
	wantStatus(t, exitPassed, "compare a.toml a.toml --no-failures --out changes")
	for line, want := range map[string]string{
		"report parts":                 "simulate merge parts",
		"merge parts/part-1-of-1.json": "simulate merge parts",
		"report changes":               "holds comparison.json",
		"compare changes a.toml":       "holds comparison.json",
	} {
		contains(t, line, wantStatus(t, exitUsage, line).err, want)
	}
}

func TestInterruptKeepsCompleteResults(t *testing.T) {
	tier.Slow(t)
	inScratchDir(t)
	const line = "run a.toml b.toml --jobs 1 --quiet --out out --events events.jsonl"
	wantStatus(t, exitFailed, line)
	write(t, ".", "events.jsonl", `{"seed":1,"strategy":"earlier","t_us":0}`)
	snapshot := func() string {
		return fileContent(t, "out/a/result.json") + fileContent(t, "out/b/result.json") +
			fileContent(t, "events.jsonl")
	}
	before := snapshot()
	m, ctx := interrupted(4)
	got := m.call(ctx, strings.Fields(line+" --seeds 1000")...)
	if got.status != int(exitInterrupted) || snapshot() != before {
		t.Errorf("exit status %d; files unchanged: %t", got.status, snapshot() == before)
	}
	contains(t, "warnings", got.err, "a.toml did not finish", "b.toml did not finish",
		"events.jsonl was left unchanged")
}

func TestDirectoryNamesAreNotPatterns(t *testing.T) {
	inScratchDir(t)
	wantStatus(t, exitPassed, "run a.toml --shard 1/1 --out run[1]")
	wantStatus(t, exitPassed, "run b.toml --shard 1/1 --out run1")
	wantStatus(t, exitPassed, "merge run[1]")
	wantStatus(t, exitFailed, "run a.toml b.toml --out all[1]")
	wantStatus(t, exitFailed, "report all[1]")
	wantStatus(t, exitUsage, "run a.toml --out all[1]") // would mix two runs
}

func TestReportReadsSeveralResultsFromOneFile(t *testing.T) {
	inScratchDir(t)
	saved := wantStatus(t, exitFailed, "run a.toml b.toml --format json").out
	write(t, ".", "both.json", saved)
	if wantStatus(t, exitFailed, "report both.json --format json").out != saved {
		t.Error("report does not reproduce the JSON")
	}
	if wantStatus(t, exitFailed, "report both.json").out != call("run", "a.toml", "b.toml").out {
		t.Error("report does not reproduce the text")
	}
	wantStatus(t, exitUsage, "report both.json --format html")
	wantStatus(t, exitUsage, "compare both.json both.json")
}

func TestDamagedFilesAreRefused(t *testing.T) {
	inScratchDir(t)
	edit := func(path, old, new string) { write(t, ".", path, strings.Replace(fileContent(t, path), old, new, 1)) }

	wantStatus(t, exitPassed, "run a.toml --shard 1/1 --out parts")
	edit("parts/part-1-of-1.json", `"mean":`, `"mean":1`)
	contains(t, "merge", wantStatus(t, exitUsage, "merge parts").err, "is damaged. Run this part again")
	wantStatus(t, exitPassed, "run a.toml --shard 1/1 --out parts")
	wantStatus(t, exitPassed, "merge parts")

	wantStatus(t, exitPassed, "run a.toml --shard 1/2000000000 --out huge")
	if got := wantStatus(t, exitUsage, "merge huge"); len(got.err) > 300 {
		t.Errorf("the error has %d bytes", len(got.err))
	}

	wantStatus(t, exitFailed, "run a.toml b.toml --out out")
	write(t, ".", "two.json", fileContent(t, "out/a/result.json"), fileContent(t, "out/b/result.json"))
	wantStatus(t, exitUsage, "report two.json")
	edit("out/b/result.json", `"fail"`, `"pass"`)
	wantStatus(t, exitUsage, "report out")
	if err := os.Remove("out/b/result.json"); err != nil {
		t.Fatal(err)
	}
	wantStatus(t, exitUsage, "report out")
}

func TestOutsideTextCannotIssueCommands(t *testing.T) {
	tier.Slow(t)
	t.Chdir(t.TempDir())
	const file = "::error::\n::error::\x1b[2J##[error].toml"
	const hostile = `::error::\u001b[2J\u202e ##[error] ::error::x`
	source := strings.NewReplacer("A tiny counter", hostile, "page:view:count", hostile, `"3k/s"`, `"130k/s"`,
		"200ms", "20ms", "50ms", "5ms").Replace(tiny)
	if err := os.WriteFile(file, []byte(source), 0o666); err != nil {
		t.Skip(err)
	}
	unsafe := regexp.MustCompile(`(?m)^\s*::error::|##\[error|[\x1b\r\x{202e}]`)
	commands := [][]string{
		{"check", file}, {"run", file, file}, {"run", "missing" + file}, {"run", file, "--set", file}, {"trace", file},
		{"capacity", file, "--seeds", "1"}, {"compare", file, file}, {"report", file}, {"merge", file}, {"slot", file},
		{"init", "new" + file}, {"--" + file},
	}
	for _, format := range formats {
		commands = append(commands, []string{"run", file, "--seeds", "1", "--format", format})
	}
	for _, args := range commands {
		got := call(args...)
		if match := unsafe.FindString(got.out + "\n" + got.err); match != "" {
			t.Errorf("%q printed %q", args, match)
		}
	}
}
