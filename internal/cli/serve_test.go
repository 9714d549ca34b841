package cli

import (
	"context"
	"net"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"testing"

	"hotslot/internal/teach/serve"
	"hotslot/internal/testutil/realserver"
	"hotslot/internal/testutil/servetest"
	"hotslot/internal/testutil/tier"
)

// onFreePorts runs a command that listens on ports, and tries other ports if one of them is taken.
func onFreePorts(t *testing.T, input string, args ...string) (got outcome) {
	for got.err == "" && got.out == "" || strings.Contains(got.err, "already in use") {
		m := newMain()
		m.Stdin = strings.NewReader(input)
		got = m.call(t.Context(), append(args, "--port", realserver.FreePort())...)
	}
	return got
}

func TestServe(t *testing.T) {
	file := write(t, t.TempDir(), "s.toml",
		"cluster.primaries = 3\nworkload.w = { kind = 'keys', keys = 'k:%d', count = 100, rate = '100/s' }")
	log := filepath.Join(t.TempDir(), "log.jsonl")
	served := onFreePorts(t, "", "serve", file, "--duration", "6s", "--speed", "100", "--log", log)
	contains(t, "notes", served.err, "redis-cli -c -p", "0:05  ")
	replayed := call("serve", "--replay", log)
	if served.status != 0 || served.out == "" || replayed.out != served.out {
		t.Errorf("the session printed\n%s%s\nand its replay\n%s%s", served.out, served.err, replayed.out, replayed.err)
	}

	saved := onFreePorts(t, "", "serve", file, "--duration", "1s", "--speed", "100", "--out", t.TempDir())
	contains(t, "notes", saved.err, "report.html")

	l, err := net.Listen("tcp", "127.0.0.1:"+realserver.FreePort())
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	port := strconv.Itoa(l.Addr().(*net.TCPAddr).Port)
	contains(t, "a busy port", call("serve", file, "--port", port).err,
		port+" is already in use. Choose other ports with --port")
	contains(t, "an old log", call("serve", file, "--log", log).err, "already exists")
	contains(t, "no cluster", call("serve", file, "--set", "cluster.gossip=false").err, "only a Redis Cluster")
	contains(t, "not a log", call("serve", "--replay", file).err, "not written by --log")
}

// No machine simulates this load at that speed.
func TestServeReportsLag(t *testing.T) {
	tier.Slow(t)
	const busy = "workload.w = { kind = 'keys', keys = 'k:%d', count = 100, rate = '100k/s' }"
	got := onFreePorts(t, "", "serve", write(t, t.TempDir(), "s.toml", busy), "--duration", "20s", "--speed", "100")
	contains(t, "notes", got.err, "behind the clock")
}

func TestDrill(t *testing.T) {
	tier.Slow(t)
	got := onFreePorts(t, "hint\nmenu\nread-fields\nreload-less price:rules\nREAD-FIELDS \"price:rules\"\n", "drill",
		"big-key", "--seed", "1", "--speed", "5")
	contains(t, "the drill", got.out, "PAGE storefront", "Hint 1 of 3", "  read-fields KEY ",
		"Nothing was deployed", "SLO met",
		"\nSOLVED after", "with 1 hint and 1 wrong deployment.",
		"Repeat this drill: simulate drill big-key --seed 1")
	got = onFreePorts(t, "quit\n", "drill", "../teach/drill/builtin/hash-tag.md")
	contains(t, "giving up", got.out, "NOT SOLVED", "Nothing.")
}

// The importer finds the planted cause in a served cluster. Its nodes are slow, so that it needs few operations
// and keeps up with the clock on a busy machine.
func TestImportOfServedCluster(t *testing.T) {
	tier.Slow(t)
	session := &serve.Session{File: "hot.toml", Text: `duration = "10m"
cluster.primaries = 3
node.costs = { profile = "round-100k", speed = 0.01 }
workload.hot = { kind = "counter", key = "page:views", rate = "800/s" }
workload.rest = { kind = "keys", keys = "product:%d", count = 1000, rate = "300/s" }`}
	s, err := session.Load()
	if err != nil {
		t.Fatal(err)
	}
	got := call("import", "redis://"+servetest.Start(t, session, s, 1).Addresses()[0], "--interval", "2s",
		"--monitor", "1s")
	contains(t, "the import's report", strings.Join(strings.Fields(got.err), " "), "HOT KEY page:views")
	contains(t, "the imported scenario", got.out, `"page:views"`)
}

// The temporary log is gone while the session still runs, so even killing the process leaves nothing behind.
func TestServeLeavesNoLog(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("an open file cannot be removed")
	}
	file := write(t, t.TempDir(), "s.toml", "workload.w = { kind = 'counter', key = 'a', rate = '100/s' }")
	temp := t.TempDir()
	t.Setenv("TMPDIR", temp)
	m, left := newMain(), []string{"the session did not start"}
	m.CatchInterrupt = func(ctx context.Context) context.Context {
		left, _ = filepath.Glob(filepath.Join(temp, "*"))
		return ctx
	}
	got := m.call(t.Context(), "serve", file, "--duration", "1s", "--speed", "100", "--port", realserver.FreePort())
	if got.status != 0 || got.out == "" || len(left) > 0 {
		t.Errorf("status %d, and %q in the temporary directory:\n%s", got.status, left, got.err)
	}
}
