package cli

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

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

func TestCapacityNamesAssumedTail(t *testing.T) {
	dir := t.TempDir()
	write(t, dir, "m.toml", "node.costs.speed = 0.01")
	for setting, want := range map[string]bool{"node.costs.speed = 0.01": true, `calibration = "m.toml"`: false} {
		got := call("capacity", write(t, dir, "s.toml", setting, benchHeader, benchCounter), "--max-operations", "1")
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
			"error reply": c.testErrorReply, "calibration": c.testCalibration, "other client": c.testOtherClient,
			"memory": c.testMemory, "hangup": c.testHangup, "eviction": c.testEviction,
			"workers": c.testWorkers, "mixed types": c.testMixedTypes, "killed": c.testKilled,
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
	try(exitPassed, "uses the test cluster's nodes", "--dry-run", "--set", "cluster.replicas=2")
	c[1].Text("set page:view:count precious") // on another node than the one in the URL
	try(exitUsage, c[1].Port+" holds 1 key")
	c[1].Text("del page:view:count")
	for field, command := range map[string]string{
		"pubsub_channels": "subscribe", "pubsub_patterns": "psubscribe", "blocked_clients": "blpop",
	} {
		conn, err := net.Dial("tcp", "127.0.0.1:"+c[1].Port)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := io.WriteString(conn, command+" page:view:count 0\r\n"); err != nil {
			t.Fatal(err)
		}
		isIdle := func() bool { return strings.Contains(c[1].Text("info"), "\n"+field+":0") }
		realserver.Eventually(t, "the client to wait", func() bool { return !isIdle() })
		try(exitUsage, c[1].Port+" is in use ("+field)
		conn.Close()
		realserver.Eventually(t, "the client to leave", isIdle)
	}
}

func (c benchCluster) testOtherClient(t *testing.T) {
	got := c.bench(t.Context(), t, benchCounter, func() { c[1].Text("set page:view:count precious") },
		"--format", "json")
	wantBench(t, got, exitInternal, "another client has written to 127.0.0.1:"+c[1].Port)
	c.wantFirstLoadAndValue(t, got)
}

func (c benchCluster) testMemory(t *testing.T) {
	defer c[1].Text("config set maxmemory 0")
	c[1].Text("config set maxmemory 20mb")
	const large = `workload.w = { kind = "keys", keys = "k:%d", count = 100, value_size = "1MB", rate = "1/s" }`
	wantBench(t, c.bench(t.Context(), t, large, nil), exitUsage, c[1].Port+" needs at least", "maxmemory")
	c.calls(t, 1, "")

	// These keys would fit if they were spread evenly, but the tag puts them all on the second primary.
	const tagged = `workload.w = { kind = "keys", keys = "{a}:%d", count = 250, value_size = "100KB", rate = "1/s" }`
	got := c.bench(t.Context(), t, tagged, nil, "--loads", "1", "--duration", "30s")
	wantBench(t, got, exitInternal, c[1].Port, "maxmemory")
}

// evict lets a server evict keys until the end of the test.
func evict(t *testing.T, s *realserver.Server, policy string) {
	s.Text("config set maxmemory 1gb maxmemory-policy " + policy)
	t.Cleanup(func() { s.Text("config set maxmemory 0 maxmemory-policy noeviction") })
}

func (c benchCluster) testEviction(t *testing.T) {
	for i, policy := range []string{"allkeys-lru", "volatile-ttl", "allkeys-random"} {
		t.Run(policy, func(t *testing.T) {
			evict(t, c[i], policy)
			wantBench(t, c.bench(t.Context(), t, benchCounter, nil), exitUsage, c[i].Port+" could evict", policy)
			c.calls(t, 1, "")
			c[i].Text("config set maxmemory 0")
			wantBench(t, c.bench(t.Context(), t, benchCounter, nil, "--dry-run"), exitPassed)
		})
	}
	got := c.bench(t.Context(), t, benchCounter, func() { evict(t, c[1], "allkeys-lfu") }, "--seeds", "20")
	wantBench(t, got, exitInternal, c[1].Port+" could evict")
}

func TestBenchChecksReplicasOfAStandaloneServer(t *testing.T) {
	realserver.Each(t, func(t *testing.T, p realserver.Program) {
		primary := p.Start(t, "--repl-diskless-sync-delay", "0")
		replica := p.Start(t, "--replicaof", "127.0.0.1", primary.Port)
		realserver.Eventually(t, "the replica to sync", func() bool {
			return strings.Contains(replica.Text("info replication"), "master_link_status:up")
		})
		evict(t, replica, "allkeys-lru")
		file := write(t, t.TempDir(), "s.toml", benchCounter, `cluster = { kind = "standalone", replicas = 1 }`)
		wantBench(t, call("bench", file, "redis://127.0.0.1:"+primary.Port), exitUsage, replica.Port+" could evict")
	})
}

func (c benchCluster) testHangup(t *testing.T) {
	hangups := make(chan os.Signal, 1)
	signal.Notify(hangups, syscall.SIGHUP) // Otherwise the process would inherit the effect of nohup.
	defer signal.Stop(hangups)
	file := write(t, t.TempDir(), "s.toml", benchHeader, benchCounter)
	for _, test := range []struct {
		seeds string
		end   func(p *os.Process, stderr io.Closer) error
		want  exitStatus
	}{
		{"100", func(p *os.Process, _ io.Closer) error { return p.Signal(syscall.SIGHUP) }, exitInterrupted},
		{"2", func(_ *os.Process, stderr io.Closer) error { return stderr.Close() }, exitPassed},
	} {
		command := process(t, "main", "bench", file, "redis://127.0.0.1:"+c[0].Port, "--loads=1", "--seeds", test.seeds)
		stderr, err := command.StderrPipe()
		if err == nil {
			err = command.Start()
		}
		if err != nil {
			t.Fatal(err)
		}
		for lines := bufio.NewScanner(stderr); lines.Scan(); {
			if strings.HasPrefix(lines.Text(), "measured ") {
				break
			}
		}
		if err := test.end(command.Process, stderr); err != nil {
			t.Fatal(err)
		}
		if err := command.Wait(); command.ProcessState.ExitCode() != int(test.want) {
			t.Errorf("got %v, want exit status %d", err, int(test.want))
		}
		c.waitUntilEmpty(t)
	}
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
	const setup = "readonly scan unlink wait script|load set zadd pexpire "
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

func (c benchCluster) testWorkers(t *testing.T) {
	const text = `
		[workload.job]
		kind = "burst"
		keys = "{b}job:%d"
		count = 100
		command = "mset"
		size = 100
		keys_per_command = 5
		workers = 2
		pipeline = 2
		rate_limit = "1k/s"
		from = "0s"
		every = "1h"
		[workload.views]
		kind = "counter"
		key = "page:view:count"
		workers = 3
		think_time = "1h"`
	got := c.bench(t.Context(), t, text, nil, "--loads", "1", "--duration", "1s", "--format", "json")
	wantBench(t, got, exitPassed, "from 5 workers")
	const setup = "scan unlink wait set "
	if mset, incr := c.calls(t, 0, setup+"mset")["mset"], c.calls(t, 1, setup+"incr")["incr"]; mset != 20 || incr != 3 {
		t.Errorf("got %d MSET and %d INCR, want 20 and 3", mset, incr)
	}
	load := benchLoads(t, got.out, false)[0]
	for _, run := range []result.BenchRun{load.Measured[0], load.Simulated[0]} {
		if run.Throughput != 23 || run.JobTime < 90e3 { // The last of ten pipelines is due after 90 ms.
			t.Errorf("got %+v, want 23 ops/s and a job of at least 90 ms", run)
		}
	}
}

// An import without MONITOR sends the commands of all types to the same keys.
func (c benchCluster) testMixedTypes(t *testing.T) {
	const text = `[workload.w]
		kind = "keys"
		keys = "{b}%d"
		count = 2
		rate = "1k/s"
		stored_size = 100
		script = ["incr", "hincrbyfloat", "hincrby", "lpush"]
		mix = { set = 0.1, incr = 0.1, hget = 0.1, xadd = 0.1, zadd = 0.1, del = 0.1, evalsha = 0.2, exec = 0.2 }`
	wantBench(t, c.bench(t.Context(), t, text, nil, "--loads", "1"), exitPassed, "EVALSHA, EXEC")
	if stats := c[0].Text("info errorstats"); strings.Contains(stats, "errorstat_") {
		t.Errorf("commands failed: %s", stats)
	}
}

func (c benchCluster) testKilled(t *testing.T) {
	file, url := write(t, t.TempDir(), "s.toml", benchHeader, benchCounter), "redis://127.0.0.1:"+c[0].Port
	command := process(t, "main", "bench", file, url, "--duration", "1m")
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	realserver.Eventually(t, "a key", func() bool { return c[1].Text("keys *") != "[]" })
	if command.Process.Kill() != nil || command.Wait() == nil {
		t.Fatal("the benchmark was not killed")
	}
	wantBench(t, call("bench", file, url), exitUsage, "simulate bench --clean URL")
	// All but the first have the checksum of a benchmark's prefix.
	lookalikes := []string{"hotslot~ABCDEF:", "hotslot~aabhsd:", "hotslot:AABJXD:", "bench:00216899:"}
	for _, prefix := range lookalikes {
		c[1].Text("set " + prefix + "{a} precious")
	}
	contains(t, "--clean", call("bench", "--clean", url).out, "Removed 1 key ")
	for _, prefix := range lookalikes {
		contains(t, prefix, c[1].Text("getdel "+prefix+"{a}"), "precious")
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
	c.wantFirstLoadAndValue(t, got)
}

// wantFirstLoadAndValue checks that only the first load was measured, and removes the application's key.
func (c benchCluster) wantFirstLoadAndValue(t *testing.T, got outcome) {
	t.Helper()
	n, value := len(benchLoads(t, got.out, true)), c[1].Text("getdel page:view:count")
	if n != 1 || value != "precious" {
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

// A delayingWriter holds back each INCR.
type delayingWriter struct {
	to    io.Writer
	delay time.Duration
}

func (w delayingWriter) Write(p []byte) (int, error) {
	if bytes.Contains(p, []byte("INCR")) {
		time.Sleep(w.delay)
	}
	return w.to.Write(p)
}

// startDelayingProxy returns the address of a proxy for server, and a function that waits for its connections to end.
func startDelayingProxy(t *testing.T, server *realserver.Server, delay time.Duration) (addr string, stop func()) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var running sync.WaitGroup
	forward := func(client net.Conn) {
		defer client.Close()
		upstream, err := net.Dial("tcp", "127.0.0.1:"+server.Port)
		if err != nil {
			t.Error(err)
			return
		}
		defer upstream.Close()
		running.Go(func() {
			_, _ = io.Copy(delayingWriter{upstream, delay}, client)
			_ = upstream.(*net.TCPConn).CloseWrite()
		})
		_, _ = io.Copy(client, upstream)
	}
	running.Go(func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			running.Go(func() { forward(client) })
		}
	})
	return listener.Addr().String(), func() {
		listener.Close()
		running.Wait()
	}
}

// Beyond those of the load, a benchmark needs three connections to a node: for INFO, for the keys and for the memory.
func TestBenchFitsMaxclients(t *testing.T) {
	t.Parallel()
	realserver.Each(t, func(t *testing.T, p realserver.Program) {
		t.Parallel()
		dir := t.TempDir()
		file := write(t, dir, "s.toml", benchCounter, `
duration = "300ms"
warmup   = "0s"
cluster  = { kind = "standalone" }
client   = { processes = 1, connections = 4 }
`)
		for _, args := range [][]string{
			{"--loads=1", "--seeds=2"}, {"--calibrate", filepath.Join(dir, "m.toml"), "--duration=1s"},
		} {
			server := p.Start(t, "--maxclients", "8") // The test has one too.
			wantBench(
				t,
				call(append([]string{"bench", file, "redis://127.0.0.1:" + server.Port}, args...)...),
				exitPassed,
			)
			contains(t, "INFO", server.Text("info stats"), "rejected_connections:0")
		}
	})
}

// A write that arrives after its timeout must be removed or, if it takes another timeout, reported.
func TestBenchAccountsForLateWrites(t *testing.T) {
	t.Parallel()
	realserver.Each(t, func(t *testing.T, p realserver.Program) {
		t.Parallel()
		file := write(t, t.TempDir(), "s.toml", benchCounter, `cluster.kind = "standalone"`)
		for _, delay := range []time.Duration{1500 * time.Millisecond, 2500 * time.Millisecond} {
			server := p.Start(t)
			addr, stop := startDelayingProxy(t, server, delay)
			got := call("bench", file, "redis://"+addr, "--timeout", "1s",
				"--set", "client.processes=1", "--set", "client.connections=1")
			stop()
			wantBench(t, got, exitInternal, "during INCR")
			if keys := server.Text("keys *"); keys != "[]" && !strings.Contains(got.err, "may remain") {
				t.Errorf("after a delay of %v, %s remains without a warning:\n%s", delay, keys, got.err)
			}
		}
	})
}
