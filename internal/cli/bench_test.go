package cli

import (
	"context"
	"encoding/json"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"hotslot/internal/testutil/realserver"
	"hotslot/result"
)

// benchHeader describes the cluster of [realserver.Program.StartDefaultCluster].
const benchHeader = `
duration = "300ms"
warmup   = "0s"
cluster  = { primaries = 2, replicas = [1, 0] }
client   = { processes = 1, connections = 4 }
`

// benchCounter uses a key in slot 12699, which the second primary serves.
const benchCounter = `workload.views = { kind = "counter", key = "page:view:count", rate = "200/s" }` + "\n"

func TestBenchRejectsByName(t *testing.T) {
	for _, c := range []struct{ text, want string }{
		{`strategy.a.client.cache = { ttl = "1s", entries = 10 }`, "strategy a: cannot apply client.cache.ttl"},
		{"[strategy.a]\n[strategy.b]\nnode.io_threads = 2",
			"node.io_threads to a real cluster\nto run the others, add --strategy a"},
		{`strategy.a.client.read_from = "nearest"`, `read_from = "nearest" in workload views`},
		{`strategy.a.workload.views.flush_interval = "10ms"`, "workload.views.flush_interval"},
		{`strategy.a.workload.views.workers = 2`, "workload.views: workers"},
		{`event.crash = { at = "1ms", do = "kill", node = "primary 0" }`, "event.crash"},
		{`workload.jobs = { kind = "queue", keys = "q:%d", rate = "1/s" }`, `workload.jobs: kind "queue"`},
		{`workload.all = { kind = "keys", keys = "q:%d", rate = "1/s", mix = { keys = 1 } }`, "KEYS cannot be sent"},
	} {
		got := call("bench", write(t, t.TempDir(), "s.toml", benchHeader, benchCounter, c.text), "redis://127.0.0.1:1")
		wantBench(t, got, exitUsage, c.want)
	}
}

func TestCapacityNamesAssumedTail(t *testing.T) {
	dir := t.TempDir()
	write(t, dir, "m.toml", "node.costs.speed = 0.01")
	for setting, want := range map[string]bool{"node.costs.speed = 0.01": true, `calibration = "m.toml"`: false} {
		got := call("capacity", write(t, dir, "s.toml", setting, benchHeader, benchCounter))
		if got.out == "" || strings.Contains(got.out, "simulate bench") != want {
			t.Errorf("with %s, want a note on the tail: %v\n%s%s", setting, want, got.out, got.err)
		}
	}
}

func wantBench(t *testing.T, got outcome, status exitStatus, messages ...string) {
	t.Helper()
	if got.status != int(status) {
		t.Errorf("status = %d, want %d:\n%s", got.status, int(status), got.err)
	}
	contains(t, "standard error", got.err, messages...)
}

// A benchCluster is two real primaries, followed by a replica of the first.
type benchCluster []*realserver.Server

// A hookedWriter calls hook when the first run has been measured.
type hookedWriter struct {
	text strings.Builder
	hook func()
}

func (w *hookedWriter) Write(p []byte) (int, error) {
	if w.hook != nil && strings.HasPrefix(string(p), "measured ") {
		w.hook()
		w.hook = nil
	}
	return w.text.Write(p)
}

// bench resets the statistics of the nodes, and runs the command. The hook may be nil.
func (c benchCluster) bench(ctx context.Context, t *testing.T, text string, hook func(), args ...string) outcome {
	for _, n := range c {
		n.Text("config resetstat")
	}
	var out strings.Builder
	m, stderr := newMain(), &hookedWriter{hook: hook}
	m.Stdout, m.Stderr = &out, stderr
	file := write(t, t.TempDir(), "s.toml", benchHeader, text)
	status := m.Run(ctx, append([]string{"bench", file, "redis://127.0.0.1:" + c[0].Port}, args...))
	return outcome{status, out.String(), stderr.text.String()}
}

// calls returns how often a node has run each command, and fails the test if one is neither listed nor harmless.
func (c benchCluster) calls(t *testing.T, node int, allowed string) map[string]int {
	t.Helper()
	allowed += " config|resetstat replconf psync select info ping cluster|nodes"
	calls := map[string]int{}
	stats := c[node].Text("info commandstats")
	for _, m := range regexp.MustCompile(`cmdstat_(\S+):calls=(\d+)`).FindAllStringSubmatch(stats, -1) {
		calls[m[1]], _ = strconv.Atoi(m[2])
		if !slices.Contains(strings.Fields(allowed), m[1]) {
			t.Errorf("node %d got the unexpected command %s", node, m[1])
		}
	}
	return calls
}

func (c benchCluster) waitUntilEmpty(t *testing.T) {
	t.Helper()
	if keys := c[0].Text("keys *") + c[1].Text("keys *"); keys != "[][]" {
		t.Fatalf("keys remain: %.200s", keys)
	}
	realserver.Eventually(t, "the replica to be empty", func() bool { return c[2].Text("keys *") == "[]" })
}

func TestBenchOnRealServers(t *testing.T) {
	realserver.Each(t, func(t *testing.T, p realserver.Program) {
		t.Parallel()
		c := benchCluster(p.StartDefaultCluster(t))
		for name, test := range map[string]func(*testing.T){
			"refusal": c.testRefusal, "commands": c.testCommands, "interrupt": c.testInterrupt,
			"error reply": c.testErrorReply, "calibration": c.testCalibration,
		} {
			t.Run(name, test)
			c.waitUntilEmpty(t)
		}
		t.Run("lost connection", c.testLostConnection)
	})
}

func (c benchCluster) testRefusal(t *testing.T) {
	try := func(status exitStatus, want string, args ...string) {
		t.Helper()
		wantBench(t, c.bench(t.Context(), t, benchCounter, nil, args...), status, want)
		c.calls(t, 0, "")
		c.calls(t, 1, "")
	}
	try(exitPassed, "INCR, GET, MGET at up to 200 ops/s, in 4 runs and 1.2s", "--dry-run")
	try(exitUsage, "raise --max-time", "--duration", "1h")
	try(exitUsage, "--set 'cluster.replicas=[1,0]'", "--set", "cluster.replicas=2")
	c[1].Text("set page:view:count precious") // on another node than the one in the URL
	try(exitUsage, c[1].Port+" holds 1 key")
	c[1].Text("del page:view:count")
}

// All operations are due at the start, so that they have the whole run to arrive. The tag {b} is on the first primary.
func (c benchCluster) testCommands(t *testing.T) {
	const brief = `rate = "1k/s", arrivals = "constant", steps = [{ at = "10.5ms", rate = "0/s" }] }` + "\n"
	const text = `workload.views = { kind = "counter", key = "page:view:count", ` + brief +
		`workload.rows = { kind = "batch", keys = "{b}row:%d", count = 30, size = 5, value_size = 7, ` + brief +
		`workload.rank = { kind = "keys", keys = "{b}rank:%d", type = "zset", elements = 20, mix = { evalsha = 1 }, ` +
		`script = ["zincrby"], ` + brief +
		`workload.job = { kind = "burst", keys = "{b}job:%d", count = 25, size = 25, command = "setex", ` +
		`ttl = "100h", from = "0s", every = "1h" }
		strategy.replicas.client.read_from = "replica"`
	const setup = "hello readonly scan unlink wait script|load set zadd pexpire "
	out := t.TempDir()
	got := c.bench(t.Context(), t, text, func() {
		first := c.calls(t, 0, setup+"evalsha zincrby setex")
		second := c.calls(t, 1, setup+"incr")
		replica := c.calls(t, 2, setup+"pexpireat zincrby mget")
		counts := []int{second["incr"], replica["mget"], first["zincrby"], first["setex"], first["set"], first["zadd"]}
		if want := []int{10, 10, 10, 25, 30 + 25, 20}; !slices.Equal(counts, want) {
			t.Errorf("INCR, MGET, ZINCRBY, SETEX, SET and ZADD ran %v times, want %v", counts, want)
		}
		if row := c[0].Text("get " + strings.Trim(c[0].Text("keys *row:29"), "[]")); len(row) != 7 {
			t.Errorf("a row is %q, want 7 bytes", row)
		}
	}, "--loads", "1", "--duration", "2s", "--out", out)
	wantBench(t, got, exitPassed, "57 keys", "measured replicas")
	contains(t, "the chart", fileContent(t, filepath.Join(out, "p99-vs-load.svg")), ">measured<", ">simulated<")
	if l := benchLoads(t, fileContent(t, filepath.Join(out, "bench.json")), false)[0]; l.Measured[0].P50 <= 0 ||
		l.Measured[0].Throughput != 55.0/2 || l.Simulated[0].Throughput != 55.0/2 {
		t.Errorf("got %+v, want 55 operations in both runs, with their latency", l)
	}
}

// benchLoads returns the loads of the only strategy in a result.
func benchLoads(t *testing.T, text string, partial bool) []result.BenchLoad {
	t.Helper()
	var b result.Bench
	if err := json.Unmarshal([]byte(text), &b); err != nil || len(b.Strategies) != 1 || b.Partial != partial {
		t.Fatalf("want one strategy and partial = %v, got error %v:\n%s", partial, err, text)
	}
	return b.Strategies[0].Loads
}

// An application starts to use the scenario's key during the benchmark.
func (c benchCluster) testInterrupt(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	got := c.bench(ctx, t, benchCounter, func() {
		c[1].Text("set page:view:count precious")
		interrupt()
	}, "--format", "json")
	wantBench(t, got, exitInterrupted)
	if n, value := len(
		benchLoads(t, got.out, true),
	), c[1].Text(
		"getdel page:view:count",
	); n != 1 ||
		value != "precious" {
		t.Errorf("kept %d loads and the value %q, want 1 and the application's value", n, value)
	}
}

func (c benchCluster) testErrorReply(t *testing.T) {
	defer c[1].Text("acl setuser default +@all")
	c[1].Text("acl setuser default -incr")
	wantBench(t, c.bench(t.Context(), t, benchCounter, nil), exitInternal, c[1].Port+" rejected INCR: NOPERM")
	c[1].Text("acl setuser default +@all -unlink") // No key may be created that cannot be removed.
	wantBench(t, c.bench(t.Context(), t, benchCounter, nil), exitInternal, c[1].Port+" rejected UNLINK: NOPERM")
}

func (c benchCluster) testCalibration(t *testing.T) {
	dir := t.TempDir()
	got := c.bench(t.Context(), t, benchCounter, nil, "--calibrate", filepath.Join(dir, "m.toml"), "--duration", "1s")
	wantBench(t, got, exitPassed)
	got = call("run", write(t, dir, "s.toml", `calibration = "m.toml"`, benchHeader, benchCounter))
	contains(t, "the report", got.out+got.err, "costs measured in m.toml")
}

func (c benchCluster) testLostConnection(t *testing.T) {
	const text = `workload.w = { kind = "keys", keys = "k:%d", count = 100, rate = "500/s" }`
	got := c.bench(t.Context(), t, text, func() { c[1].Text("shutdown nosave") }, "--format", "json")
	wantBench(t, got, exitInternal, "127.0.0.1:"+c[1].Port, "* may remain")
	if loads := benchLoads(t, got.out, true); len(loads) != 1 || len(loads[0].Simulated) != 1 {
		t.Errorf("got %+v, want the first load with its simulation", loads)
	}
	if keys := c[0].Text("keys *"); keys != "[]" {
		t.Errorf("keys remain on the surviving primary: %s", keys)
	}
}
