package scenario

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"hotslot/internal/testutil/golden"
	"hotslot/sim"
)

// flashSale generates a synthetic recording of 1/12 s of a flash sale. Half of the
// requests view one product, 10% buy it, and the rest are ordinary shop traffic.
func flashSale() string {
	const commands, perSecond = 5000, 60_000
	var b strings.Builder
	b.WriteString("time,command,key,size\n")
	gap := sim.Exponential(time.Second / perSecond).Quantiles()
	gaps, acts := sim.NewStream(1, "sale/gaps"), sim.NewStream(1, "sale/acts")
	users, articles := sim.NewStream(1, "sale/users"), sim.NewStream(1, "sale/articles")
	at := time.Duration(0)
	for i := range uint64(commands) {
		user := sim.Below(users.At(i), 3000)
		article := func(k uint64) int { return 1000 + sim.Below(articles.At(3*i+k), 2000) }
		fmt.Fprintf(&b, "%.6f,", at.Seconds())
		switch act := sim.Below(acts.At(i), 100); {
		case act < 50:
			b.WriteString("get,article:4711,1200\n")
		case act < 60:
			b.WriteString("decr,article:4711:stock,\n")
		case act < 75:
			fmt.Fprintf(&b, "get,session:%d,300\n", user)
		case act < 85:
			fmt.Fprintf(&b, "hset,cart:%d,60\n", user)
		case act < 90:
			fmt.Fprintf(&b, "mget,article:%d article:%d article:%d,1200\n", article(0), article(1), article(2))
		default:
			fmt.Fprintf(&b, "get,article:%d,1200\n", article(0))
		}
		at += gap.At(gaps.At(i))
	}
	return b.String()
}

// The recording for flash-sale.toml must match flashSale. Use -rewrite to regenerate
// it.
func TestFlashSale(t *testing.T) { golden.File(t, "../../scenarios/flash-sale.csv", flashSale()) }

const replayScenario = `[workload.sale]
kind = "recorded"
file = "sale.csv"
`

// parseWithRecording parses a scenario from a directory that contains the given
// recording.
func parseWithRecording(t *testing.T, recorded, text string, opts Options) (*Scenario, error) {
	t.Helper()
	folder := t.TempDir()
	if err := os.WriteFile(filepath.Join(folder, "sale.csv"), []byte(recorded), 0o666); err != nil {
		t.Fatal(err)
	}
	s, err := Parse(filepath.Join(folder, "a.toml"), []byte(text), opts)
	if err != nil {
		err = errors.New(strings.ReplaceAll(filepath.ToSlash(err.Error()), filepath.ToSlash(folder)+"/", ""))
	}
	return s, err
}

func TestRecorded(t *testing.T) {
	const two = "time,command,key\n1,get,a\n2,get,b\n"
	for _, tt := range []struct{ recorded, more, want string }{
		{two, "", ""},
		{two, "speed = 2\nfrom = \"500ms\"\nfor = \"1s\"\nloop = true\nformat = \"csv\"", ""},
		{two, "rate = \"1k/s\"\nsteps = [{at = \"1s\", rate = \"2k/s\"}]", ""},
		{two, "rate = \"1k/s\"\nspeed = 2",
			"a.toml:5: workload.sale.speed: speed has no effect because rate replaces the recording's timestamps"},
		{two, "arrivals = \"constant\"",
			"a.toml:4: workload.sale.arrivals: has no effect without rate. Remove it"},
		{two, "workers = 5", `a.toml:4: workload.sale.workers: does not apply to kind "recorded"`},
		{two, "speed = 0", "a.toml:4: workload.sale.speed: 0 is out of range (0.000001 to 1000000)"},
		{two, "from = \"5s\"", "a.toml:1: workload.sale: from = 5s is outside the recording, which is 1s long"},
		{two, "format = \"json\"", `a.toml:4: workload.sale.format: unknown value "json"`},
		{two, "format = \"monitor\"", "sale.csv:1: not valid MONITOR output"},
		{two + "3,fly,b\n", "", `sale.csv:4: unknown commands: "fly" (1x); write commands = { "fly" = "skip" }`},
		{two + "3,fly,b\n", `commands = { fly = "hget" }`, ""},
		{two + "3,fly,b\n", `commands = { fly = "run" }`,
			`a.toml:4: workload.sale.commands.fly: unknown command "run". Use "skip"`},
	} {
		_, err := parseWithRecording(t, tt.recorded, replayScenario+tt.more, Options{})
		if (err == nil) != (tt.want == "") || err != nil && !strings.HasPrefix(err.Error(), tt.want) {
			t.Errorf("%s: got %v, want %s", tt.more, err, tt.want)
		}
	}
	if _, err := parseWithRecording(t, two, strings.ReplaceAll(replayScenario, "sale.csv", "sail.csv"),
		Options{}); err == nil ||
		!strings.HasPrefix(err.Error(), `a.toml:3: workload.sale.file: "sail.csv" does not exist in `) {
		t.Errorf("missing file: unexpected result: %v", err)
	}
}

// Strategies share one copy of a recording, and its contents are part of the
// scenario's hash.
func TestRecordingAffectsHash(t *testing.T) {
	const one, other = "time,command,key\n1,get,a\n", "time,command,key\n1,get,b\n"
	a, err1 := parseWithRecording(t, one,
		replayScenario+"[strategy.x]\n[strategy.y.workload.sale]\nspeed = 2", Options{})
	b, err2 := parseWithRecording(t, other,
		replayScenario+"[strategy.x]\n[strategy.y.workload.sale]\nspeed = 2", Options{})
	if err1 != nil || err2 != nil {
		t.Fatal(err1, err2)
	}
	if a.Hash == b.Hash {
		t.Error("scenarios with different recordings have the same hash")
	}
	x, y := &a.Strategies[0].Settings.Workloads[0], &a.Strategies[1].Settings.Workloads[0]
	if x.Recording != y.Recording {
		t.Error("the strategies do not share the recording")
	}
}

// Neither paths nor symbolic links let a scenario read outside its directory by
// default.
func TestExternalRecording(t *testing.T) {
	const recorded = "time,command,key,size\n0,get,a,\n1,get,a,\n"
	folder := t.TempDir()
	inside := filepath.Join(folder, "inside")
	for path, text := range map[string]string{"secret.csv": recorded, "inside/own.csv": recorded} {
		if err := errors.Join(os.MkdirAll(inside, 0o755),
			os.WriteFile(filepath.Join(folder, path), []byte(text), 0o644)); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Symlink(filepath.Join(folder, "secret.csv"), filepath.Join(inside, "link.csv")); err != nil {
		t.Skip(err)
	}
	for file, allowed := range map[string]bool{"own.csv": true, "../secret.csv": false, "link.csv": false,
		filepath.Join(folder, "secret.csv"): false, filepath.Join(inside, "own.csv"): true} {
		text := strings.Replace(replayScenario, "sale.csv", filepath.ToSlash(file), 1)
		_, err := Parse(filepath.Join(inside, "a.toml"), []byte(text), Options{})
		if allowed != (err == nil) || err != nil && !strings.Contains(err.Error(), "outside the scenario's directory") {
			t.Errorf("%s: %v", file, err)
		}
		if _, err := Parse(filepath.Join(inside, "a.toml"), []byte(text),
			Options{AllowExternalFiles: true}); err != nil {
			t.Errorf("%s is allowed: %v", file, err)
		}
	}
}
