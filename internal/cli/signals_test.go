//go:build unix

package cli

import (
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"hotslot/internal/system/outdir"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// brief is a scenario that takes a few milliseconds.
const brief = `duration = "50ms"
warmup = "0s"
cluster.gossip = false
workload.w = { kind = "keys", keys = "k:%d", count = 100, rate = "5k/s" }
`

// waitFor waits until a file matches pattern.
func waitFor(t *testing.T, pattern string) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(200 * time.Microsecond) {
		if found, _ := filepath.Glob(pattern); found != nil {
			return
		}
	}
	t.Fatalf("%s did not appear", pattern)
}

type writerFunc func([]byte) (int, error)

func (f writerFunc) Write(p []byte) (int, error) { return f(p) }

func TestResultsAreSavedBeforeTheyArePrinted(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, ".", "a.toml", brief)
	wantStatus(t, exitPassed, "run a.toml --shard 1/1 --out parts")
	for _, test := range []struct{ line, saved string }{
		{"run a.toml --events events.jsonl", "events.jsonl"},
		{"merge parts --out merged", "merged/result.json"},
		{"report merged --out reported", "reported/result.json"},
		{"compare a.toml a.toml --out compared", "compared/comparison.json"},
	} {
		m := newMain()
		m.Stderr = io.Discard
		m.Stdout = writerFunc(func(p []byte) (int, error) {
			if _, err := os.Stat(test.saved); err != nil {
				t.Errorf("%s prints before it saves: %v", test.line, err)
			}
			return len(p), nil
		})
		if status := m.Run(t.Context(), strings.Fields(test.line)); status != 0 {
			t.Errorf("%s: exit status %d", test.line, status)
		}
	}
}

func TestHangupSavesWhatHasFinished(t *testing.T) {
	tier.Slow(t)
	hangups := make(chan os.Signal, 1)
	signal.Notify(hangups, syscall.SIGHUP) // Otherwise the process would inherit the effect of nohup.
	defer signal.Stop(hangups)
	dir := t.TempDir()
	short := write(t, dir, "short.toml", brief)
	long := write(t, dir, "long.toml", strings.Replace(brief, "50ms", "10h", 1))
	command := process(t, "main", "run", short, long, "--events", dir+"/events.jsonl", "--static", "--out", dir+"/out")
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	waitFor(t, dir+"/out/short/result.json")
	for range 2 {
		_ = command.Process.Signal(syscall.SIGHUP) // The process may have ended after the first.
	}
	if err := command.Wait(); command.ProcessState.ExitCode() != int(exitInterrupted) {
		t.Errorf("got %v, want exit status %d", err, exitInterrupted)
	}
	if _, err := os.Stat(dir + "/events.jsonl"); err != nil {
		t.Error(err)
	}
}

// The command report has no partial result, so it does not catch the signal.
func TestTerminationLeavesNoTemporaryFiles(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	saved := write(t, dir, "r.json", call("run", write(t, dir, "a.toml", brief), "--format", "json").out)
	command := process(t, "main", "report", saved, "--out", dir+"/out")
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	waitFor(t, dir+"/out/*")
	_ = command.Process.Signal(syscall.SIGTERM) // It may have just ended.
	_ = command.Wait()
	if left, _ := filepath.Glob(dir + "/out/.hotslot-temp*"); left != nil {
		t.Errorf("left behind: %q", left)
	}
	if _, err := os.Stat(dir + "/out/result.json"); err != nil {
		t.Error(err)
	}
}

func TestFullDiskLeavesNoFiles(t *testing.T) {
	t.Parallel()
	for _, line := range []string{"init my.toml", "learn --export .", "serve failover --log log.jsonl --load 0.001"} {
		command := process(t, "main")
		limited := exec.CommandContext(t.Context(), "sh", "-c", `ulimit -f 0; exec "$0" `+line, command.Path)
		limited.Env, limited.Dir = command.Env, t.TempDir()
		if out, err := limited.CombinedOutput(); err == nil {
			t.Errorf("%s succeeded: %s", line, out)
		}
		_ = filepath.WalkDir(limited.Dir, func(path string, entry os.DirEntry, _ error) error {
			if !entry.IsDir() {
				t.Errorf("%s left %s", line, path)
			}
			return nil
		})
	}
}

func TestPartialAnswerNeverReplacesCompleteOne(t *testing.T) {
	testPartialAnswer(t, reviewAnswer, `{"partial": true}`, &result.Review{Partial: true})
	testPartialAnswer(t, capacityAnswer, `{"partial": true}`, &result.Capacity{Partial: true})
	testPartialAnswer(t, adviceAnswer, `{"partial": true}`, &result.Advice{Partial: true})
	testPartialAnswer(t, changesAnswer, `{"partial": true}`, &result.Changes{Partial: true})
	testPartialAnswer(t, benchAnswer, `{"partial": true}`, &result.Bench{Partial: true})

	t.Chdir(t.TempDir())
	write(t, ".", "a.toml", brief)
	complete := wantStatus(t, exitPassed, "run a.toml --out out --format json").out
	write(t, ".", "partial.json", strings.Replace(complete, `"partial": false`, `"partial": true`, 1))
	wantStatus(t, exitInterrupted, "report partial.json --out out")
	if fileContent(t, "out/result.json") != complete {
		t.Error("report has replaced a complete result")
	}
}

func testPartialAnswer[T any](t *testing.T, kind answerKind[T], savedPartial string, partial *T) {
	t.Helper()
	dir := outdir.Dir{Path: t.TempDir()}
	if _, err := dir.Write([]outdir.File{{Name: kind.jsonFile, Data: []byte(savedPartial)}}); err != nil {
		t.Fatal(err)
	}
	if kind.hasCompleteAnswer(dir.Path) {
		t.Errorf("%s: %s counts as complete", kind.jsonFile, savedPartial)
	}
	if _, err := dir.Write([]outdir.File{{Name: kind.jsonFile, Data: []byte("{}")}}); err != nil {
		t.Fatal(err)
	}
	m := newMain()
	m.Stderr = io.Discard
	paths, err := kind.save(m, destination{out: dir.Path}, partial)
	if len(paths) > 0 || err != nil || fileContent(t, filepath.Join(dir.Path, kind.jsonFile)) != "{}" {
		t.Errorf("%s: a partial answer wrote %q, with the error %v", kind.jsonFile, paths, err)
	}
}
