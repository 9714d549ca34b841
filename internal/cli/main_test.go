package cli

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"image/png"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	_ "hotslot" // provides the engine's source code
	"hotslot/internal/engine/enginebuild"
	"hotslot/internal/engine/enginesource"
	"hotslot/internal/run/experiment"
	"hotslot/internal/testutil/tier"
	"hotslot/reports/plots"
)

// tiny is a scenario with a few thousand operations and a threshold that passes.
const tiny = `
title    = "A tiny counter"
seeds    = 2
duration = "200ms"
warmup   = "50ms"
[cluster]
primaries = 2
[node]
costs = "round-100k"
[workload.views]
kind = "counter"
key  = "page:view:count"
rate = "3k/s"
[strategy.baseline]
[strategy.sharded.workload.views]
shards = 4
[assertions]
"*" = ["errors.rate == 0"]
`

// Thresholds to append to tiny.
const (
	failing      = "baseline = [\"throughput > 1M/s\"]\n"
	inconclusive = "baseline = [\"throughput > 3k/s\"]\n" // exactly the offered load
)

// An outcome is the exit status and output of one invocation.
type outcome struct {
	status   int
	out, err string
}

// newMain returns a Main that runs real simulations, with an empty environment and no terminal. It draws no
// pixels, which would take most of the time of a small run.
func newMain() *Main {
	return &Main{Env: func(string) string { return "" }, Simulate: experiment.Run, RenderCharts: renderWithoutPixels}
}

// call runs m with args and captures its output.
func (m *Main) call(ctx context.Context, args ...string) outcome {
	var out, err bytes.Buffer
	m.Stdout, m.Stderr = &out, &err
	status := m.Run(ctx, args)
	return outcome{status, out.String(), err.String()}
}

// call runs the command without a terminal.
func call(args ...string) outcome { return newMain().call(context.Background(), args...) }

// write creates a file in dir and returns its path.
func write(t *testing.T, folder, name string, text ...string) string {
	t.Helper()
	path := filepath.Join(folder, name)
	if err := os.WriteFile(path, []byte(strings.Join(text, "")), 0o644); err != nil {
		t.Fatal(err)
	}
	return path
}

// contains reports an error for each wanted string that text does not contain.
func contains(t *testing.T, what, text string, wanted ...string) {
	t.Helper()
	for _, want := range wanted {
		if !strings.Contains(text, want) {
			t.Errorf("%s does not contain %q:\n%s", what, want, text)
		}
	}
}

// asProcess is the environment variable that makes the test binary act as the
// command.
const asProcess = "SIMULATE_PROCESS"

func TestMain(m *testing.M) {
	engine := enginebuild.Embedded{Source: enginesource.Provider.EngineSource()}
	switch os.Getenv(asProcess) {
	case "main":
		os.Exit(Execute(engine))
	case "stubborn": // keeps running after the first signal
		ctx := handleSignals().catchInterrupt(context.Background())
		fmt.Println("ready")
		<-ctx.Done()
		fmt.Println("canceled")
		select {}
	}
	testscript.Main(suite{m}, map[string]func(){
		"simulate": func() { os.Exit(Execute(engine)) },
	})
}

// A suite runs the tests with less frequent garbage collection. That does not apply when the test binary runs
// as the simulate command.
type suite struct{ *testing.M }

func (s suite) Run() int {
	debug.SetGCPercent(400) // Each simulation leaves megabytes of garbage on a small heap.
	return s.M.Run()
}

const pngSignature = "\x89PNG"

// renderWithoutPixels is like [plots.Render], but each PNG file holds only its signature and the chart's title.
func renderWithoutPixels(charts []*plots.Chart) (files []plots.File, err error) {
	for _, c := range charts {
		svg, err := c.SVG()
		if err != nil {
			return nil, err
		}
		files = append(files,
			plots.File{Name: c.Name + ".svg", Data: svg},
			plots.File{Name: c.Name + ".png", Data: []byte(pngSignature + c.Title)})
	}
	return files, nil
}

// withFakeClock runs test on a clock that advances only while every goroutine waits, so that no timer depends on
// the speed of the machine.
func withFakeClock(t *testing.T, test func(*testing.T)) {
	synctest.Test(t, test)
}

// decode returns the value that a command has printed as JSON.
func decode[T any](t *testing.T, got outcome) *T {
	t.Helper()
	value := new(T)
	if err := json.Unmarshal([]byte(got.out), value); err != nil {
		t.Fatalf("%v in the output %.200q\n%s", err, got.out, got.err)
	}
	return value
}

// process returns a command that runs the test binary in the given role; see
// TestMain.
func process(t *testing.T, as string, args ...string) *exec.Cmd {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Skip("cannot find the test binary:", err)
	}
	command := exec.CommandContext(t.Context(), self, args...)
	command.Env = append(os.Environ(), asProcess+"="+as)
	return command
}

// interrupt sends SIGINT to a process.
func interrupt(t *testing.T, command *exec.Cmd) {
	t.Helper()
	if runtime.GOOS == "windows" {
		t.Skip("Windows cannot send a signal to a process")
	}
	if err := command.Process.Signal(os.Interrupt); err != nil {
		t.Fatal(err)
	}
}

func TestProcess(t *testing.T) {
	t.Parallel()
	out, err := process(t, "main", "slot", "{user:7}:cart").Output()
	if err != nil {
		t.Fatal(err)
	}
	if want := call("slot", "{user:7}:cart").out; string(out) != want {
		t.Errorf("printed %q, want %q", out, want)
	}
}

// The tests that call the command in their own process draw no pixels.
func TestProcessDrawsCharts(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	dir := t.TempDir()
	if out, err := process(t, "main", "run", write(t, dir, "a.toml", tiny), "--out", dir).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	if _, err := png.DecodeConfig(strings.NewReader(fileContent(t, filepath.Join(dir, "p99.png")))); err != nil {
		t.Error(err)
	}
}

func TestClosedOutputLosesNothing(t *testing.T) {
	t.Parallel()
	for line, saved := range map[string]string{
		"compare a.toml a.toml --out out":         "out/comparison.json",
		"run a.toml a.toml --events events.jsonl": "events.jsonl",
	} {
		r, w, err := os.Pipe()
		if err != nil {
			t.Fatal(err)
		}
		r.Close()
		command := process(t, "main", strings.Fields(line)...)
		command.Dir, command.Stdout, command.Stderr = t.TempDir(), w, w
		write(t, command.Dir, "a.toml", healthy)
		if err := command.Run(); err != nil {
			t.Errorf("%s: %v", line, err)
		}
		w.Close()
		if _, err := os.Stat(filepath.Join(command.Dir, saved)); err != nil {
			t.Errorf("%s: %v", line, err)
		}
	}
}

func TestFirstSignalEndsTheRun(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	dir := t.TempDir()
	short := write(t, dir, "short.toml", tiny)
	long := write(t, dir, "long.toml", strings.Replace(tiny, "200ms", "1h", 1))
	command := process(t, "main", "run", short, long, "--static", "--out", dir)
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	// Once the first result exists, the signal handler is installed.
	for deadline := time.Now().Add(time.Minute); ; {
		if _, err := os.Stat(filepath.Join(dir, "short", resultFile)); err == nil {
			break
		} else if time.Now().After(deadline) {
			t.Fatal(err)
		}
		time.Sleep(time.Millisecond)
	}
	interrupt(t, command)
	command.Wait() // the exit status is checked below
	if got := command.ProcessState.ExitCode(); got != int(exitInterrupted) {
		t.Errorf("exit status %d, want %d", got, exitInterrupted)
	}
}

// While the command reads its input there is no partial result to report, so the
// first signal kills it.
func TestSignalEndsReading(t *testing.T) {
	t.Parallel()
	command := process(t, "main", "import", "-")
	input, err := command.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	defer input.Close()
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	interrupt(t, command)
	command.Wait() // the exit status is checked below
	if command.ProcessState.Exited() {
		t.Errorf("exit status %d, want the signal to kill the process", command.ProcessState.ExitCode())
	}
}

func TestSecondSignalKills(t *testing.T) {
	t.Parallel()
	command := process(t, "stubborn")
	pipe, err := command.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	said := bufio.NewScanner(pipe)
	for _, want := range []string{"ready", "canceled"} {
		if !said.Scan() || said.Text() != want {
			t.Fatalf("the process printed %q, want %q", said.Text(), want)
		}
		interrupt(t, command)
	}
	command.Wait() // the exit status is checked below
	if got := command.ProcessState.ExitCode(); got != -1 {
		t.Errorf("exit status %d, want -1 (killed by a signal)", got)
	}
}
