package serve_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gomodule/redigo/redis"

	"hotslot/internal/teach/serve"
	"hotslot/internal/testutil/realserver"
	"hotslot/internal/testutil/servetest"
	"hotslot/internal/testutil/tier"
	"hotslot/sim/slots"
)

// start serves a paused cluster with one replica for each primary. Its nodes can serve 10k ops/s.
func start(t *testing.T, primaries int, set ...string) *servetest.Cluster {
	session := &serve.Session{File: "test.toml", Text: fmt.Sprintf(`duration = "20m"
warmup = "100ms"
cluster = { primaries = %d, replicas = 1, version = "redis-7.0" }
node.costs = { profile = "redis-7.0.15", speed = 0.1 }
workload.shop = { kind = "keys", keys = "product:%%d", count = 2000, rate = "500/s", mix = { get = 0.8, set = 0.2 } }`,
		primaries)}
	session.Options.Set = set
	s, err := session.Load()
	if err != nil {
		t.Fatal(err)
	}
	return servetest.Start(t, session, s, 0)
}

func dial(t *testing.T, c *servetest.Cluster, node int) *realserver.Server {
	conn, err := redis.Dial("tcp", c.Addresses()[node])
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	return &realserver.Server{Conn: conn, Port: c.Port(node)}
}

// replay stops c and returns the text of its timeline. The replay checks the simulator's invariants.
func replay(t *testing.T, c *servetest.Cluster) (timeline string) {
	c.Stop()
	r, err := serve.Replay(t.Context(), bytes.NewReader(c.Log.Bytes()))
	if err != nil {
		t.Fatal(err)
	}
	for _, step := range r.Strategies[0].Timeline {
		timeline += step.Text + "\n"
	}
	return timeline
}

func TestOperatorTools(t *testing.T) {
	tier.Slow(t)
	realserver.Each(t, func(t *testing.T, p realserver.Program) {
		t.Parallel()
		c := start(t, 3, "cluster.version="+p.Version)
		run := func(node int, args, want string) string { t.Helper(); return c.Expect(p.CLI, node, args, want) }
		tool := func(name, args, want string) {
			t.Helper()
			run(0, "--cluster "+name+" "+c.Addresses()[0]+" --cluster-yes "+args, want)
			c.Observe(1)
		}
		id := func(node int) string { return run(node, "cluster myid", "") }
		run(0, "-c set greeting hello", "OK")
		tool("check", "", "2001 keys in 3")
		tool("reshard", "--cluster-from "+id(0)+" --cluster-to "+id(1)+" --cluster-slots 150", "Moving slot 149 from")
		tool("check", "", "5612 slots")
		tool("rebalance", "", "Moving 151 slots")
		tool("check", "", "2001 keys in 3")

		slot := run(0, "cluster keyslot greeting", "12714") // on node 2
		run(0, "cluster setslot "+slot+" importing "+id(2), "OK")
		run(2, "cluster setslot "+slot+" migrating "+id(0), "OK")
		run(2, "migrate 127.0.0.1 "+c.Port(0)+" greeting 0 1000", "OK")
		run(2, "get greeting", "ASK 12714 "+c.Addresses()[0])
		run(2, "-c get greeting", "xxxxx")
		tool("fix", "", "Fixing open slot")
		for node := range 6 { // Covering a slot takes a transaction.
			run(node, "cluster delslots 16000", "")
		}
		tool("fix", "", "Covering slot 16000")
		c.Observe(8) // Heartbeats spread the new owner within half of the node timeout.
		tool("check", "", "All 16384 slots covered")

		run(0, "cluster failover", "ERR You should send CLUSTER FAILOVER to a replica")
		run(3, "cluster failover", "OK")
		c.Observe(2)
		run(3, "info replication", "role:master")
		tool("check", "", "2001 keys in 3")
		timeline := replay(t, c)
		if !strings.Contains(timeline, "you: CLUSTER SETSLOT, MIGRATE") ||
			!strings.Contains(timeline, "you: CLUSTER FAILOVER on") {
			t.Errorf("the timeline lacks the actions:\n%s", timeline)
		}
	})
}

// structure describes the types in a reply. An array lists each distinct structure among its elements once,
// with the names of its fields.
func structure(reply any) string {
	switch reply := reply.(type) {
	case redis.Error:
		return "error " + strings.Fields(string(reply))[0]
	case string:
		return "status " + strings.Fields(reply)[0]
	case []any:
		var kinds []string
		for _, element := range reply {
			kinds = append(kinds, structure(element))
		}
		slices.Sort(kinds)
		return fmt.Sprint(slices.Compact(kinds))
	}
	return fmt.Sprintf("%T", reply)
}

// The same commands go to a real and a simulated cluster. Replies marked with = must be equal.
func TestRepliesMatchRealServers(t *testing.T) {
	tier.Slow(t)
	const script = `=ping; =ping a; =echo a; =select 0; select 1; =readonly; =readwrite; =asking; =client getname
		=client setname a; =client getname; client id; client list; client list type normal; =hello 4
		role; time; =exec; =discard
		=get b; =set b xxx; =get b; =strlen b; =type b; =type {b}c; =ttl b; =ttl {b}c; =set {b}t x ex 100; ttl {b}t
		=incr {b}n; =mget b {b}c; =exists b {b}c; =mget b c; get a; =hlen b; =llen b; =scard b; =zcard b; =xlen b
		=hlen {b}c; =object encoding b; =object encoding {b}n; =object encoding {b}c; memory usage b
		=memory usage {b}c; object freq b; =config set maxmemory-policy allkeys-lfu; object freq b; =object freq {b}c
		=config get maxmemory-policy; =config get nothing; config set maxmemory-policy none
		dbsize; scan 0; scan x; scan 0 count; scan 0 count 9223372036854775807
		info; info cpu; =info nothing; =slowlog reset; =slowlog len; =slowlog get
		=config set slowlog-log-slower-than 0; =ping; slowlog get 1
		latency doctor; =config get latency-monitor-threshold; config set latency-monitor-threshold -1
		=config set latency-monitor-threshold 60000; =config get latency-monitor-threshold; latency doctor
		=latency history command; =latency history; =latency reset; =latency reset fork; latency nonsense
		=latency latest; latency histogram; latency histogram get; =config resetstat; =latency histogram get
		cluster info; cluster nodes; cluster slots; cluster shards; cluster myid; =cluster keyslot b
		=config get cluster-slot-stats-enabled; cluster slot-stats orderby cpu-usec; =cluster slot-stats slotsrange 2 2
		config set cluster-slot-stats-enabled yes
		cluster slot-stats orderby cpu-usec limit 2; cluster slot-stats slotsrange 0 1; cluster countkeysinslot 3300
		cluster getkeysinslot 3300 10; cluster countkeysinslot 20000; cluster setslot 3300 importing PEER
		cluster setslot 3300 migrating nobody; =cluster setslot 3300 migrating PEER; get {b}c
		migrate 127.0.0.1 PORT b 0 1000; =migrate 127.0.0.1 PORT {b}c 0 1000
		=cluster setslot 3300 stable; =cluster addslots 1; cluster failover
		=multi; =cluster delslots 1; =cluster addslots 1; =exec
		=multi; =discard; =del b {b}c; =unlink {b}n; =get; nonsense; =monitor`
	realserver.Each(t, func(t *testing.T, p realserver.Program) {
		t.Parallel()
		c := start(t, 2, "cluster.version="+p.Version)
		clusters := [][]*realserver.Server{p.StartDefaultCluster(t), {dial(t, c, 0), dial(t, c, 1)}}
		for _, command := range regexp.MustCompile(`\s*[;\n]\s*`).Split(script, -1) {
			command, exact := strings.CutPrefix(command, "=")
			var got [2]string
			for i, nodes := range clusters {
				words := strings.Fields(strings.NewReplacer("PEER", nodes[1].Text("cluster myid"), "PORT",
					nodes[1].Port).Replace(command))
				reply, err := nodes[0].Do(words[0], redis.Args{}.AddFlat(words[1:])...)
				if err != nil && strings.Contains(err.Error(), "memory tracking cannot be enabled at runtime") {
					// A known difference: the simulator accepts "yes" for all versions, but Redis 8.8 does not.
					reply, err = nodes[0].Do("config", "set", "cluster-slot-stats-enabled", "cpu")
				}
				if err != nil {
					reply = err
				}
				got[i] = structure(reply)
				if exact {
					got[i] += fmt.Sprintf(" %s", reply)
				}
			}
			if got[0] != got[1] {
				t.Errorf("%s: got %s, but the real reply is %s", command, got[1], got[0])
			}
		}
	})
}

func TestUnsupportedCommands(t *testing.T) {
	node := dial(t, start(t, 1), 0)
	for _, tt := range [][2]string{
		{"eval return 0", `unknown command "EVAL": the simulator supports`},
		{"command docs", "unknown command"},
		{"multi", "OK"},
		{"set a b", "only CLUSTER commands in a transaction"},
		{"exec", "EXECABORT"},
		{"set a b nx", "only the EX and PX options"},
		{"set {a}1 x", "OK"},
		{"set {a}2 x", "OK"},
		{"set {a}3 x", "OK"},
		{"set {a}4 x", "OK"},
		{"set {a}5 x", "only 4 new keys"},
		{"quit", "OK"},
	} {
		if got := node.Text(tt[0]); !strings.Contains(got, tt[1]) {
			t.Errorf("%s: got %q, want %q", tt[0], got, tt[1])
		}
	}
}

// MONITOR slows a node down until its client leaves, or is disconnected because it does not read.
func TestMonitorHurtsButCannotStall(t *testing.T) {
	tier.Slow(t)
	c := start(t, 1, "workload.shop.rate=8k/s", "workload.shop.value_size=2KB", "workload.shop.mix={ set = 1 }")
	before := c.Observe(2)[1].P99
	monitor := dial(t, c, 0)
	monitor.Text("monitor")
	c.Skip(10 * time.Millisecond)
	if line, err := redis.String(monitor.Receive()); err != nil || !strings.Contains(line, `"set" "product:`) {
		t.Errorf("MONITOR printed %.100q, %v", line, err)
	}
	if during := c.Observe(1)[0].P99; during < before*5/4 {
		t.Errorf("P99 is %v with MONITOR and %v without", during, before)
	}
	realserver.Eventually(t, "the monitor to be disconnected", func() bool { return c.Observe(1)[0].P99 < before*5/4 })
	if dial(t, c, 0).Text("ping") != "PONG" {
		t.Error("the node no longer answers")
	}
	replay(t, c)
}

func TestLimits(t *testing.T) {
	c := start(t, 1)
	exchange := func(request string) string {
		conn, err := net.Dial("tcp", c.Addresses()[0])
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		conn.SetDeadline(time.Now().Add(time.Minute))
		io.WriteString(conn, request)
		reply, _ := io.ReadAll(conn)
		return string(reply)
	}
	const header = "*1\r\n$9999999\r\n"
	for request, want := range map[string]string{
		"PING\r\n*x\r\n": "Protocol error", "PING\r\nQUIT\r\n": "+PONG\r\n+OK\r\n",
		"*9000000000000000000\r\nx": "Protocol error", strings.Repeat("a ", 2049): "too big inline request",
		header + strings.Repeat("x", serve.MaxRequestBytes-len(header)): "up to 1 MiB",
	} {
		if got := exchange(request); !strings.Contains(got, want) {
			t.Errorf("%.20q: got %q, want %q", request, got, want)
		}
	}
	if got := exchange("POST / HTTP/1.1\r\nPING\r\n"); got != "" {
		t.Errorf("an HTTP request got %q", got)
	}
	for range serve.MaxConnections {
		dial(t, c, 0)
	}
	if got := exchange(""); !strings.Contains(got, "max number of clients") {
		t.Errorf("one connection too many got %q", got)
	}
}

func TestKilledNodeRefusesConnections(t *testing.T) {
	c := start(t, 3, "event.kill={ at = '1s', do = 'kill', node = 'primary 0', for = '2s' }")
	node := dial(t, c, 0)
	node.Text("ping")
	c.Observe(2)
	if _, err := node.Do("ping"); err == nil {
		t.Error("the connection survived")
	}
	if _, err := net.Dial("tcp", c.Addresses()[0]); err == nil {
		t.Error("the port is open")
	}
	c.Observe(2)
	if got := dial(t, c, 0).Text("info server"); !strings.Contains(got, "uptime_in_seconds:1\r") {
		t.Errorf("after the restart: %s", got)
	}
}

func TestReplayRejectsEditedLog(t *testing.T) {
	c := start(t, 1)
	dial(t, c, 0).Do("echo", "a\xff")
	c.Observe(1)
	replay(t, c)
	log := c.Log.String()
	for _, edited := range []string{strings.Replace(log, `"echo","a`, `"echo","b`, 1), log[:len(log)-10], "{}"} {
		if _, err := serve.Replay(t.Context(), strings.NewReader(edited)); !errors.Is(err, serve.ErrBadLog) {
			t.Errorf("got %v, want ErrBadLog", err)
		}
	}
}

// A replica that owned a slot would drop its keys, which no run may do.
func TestReplicaCannotTakeSlot(t *testing.T) {
	c := start(t, 1)
	slot := fmt.Sprint(slots.Of("product:1"))
	replica := dial(t, c, 1)
	replica.Text("cluster delslots " + slot)
	if got := replica.Text("cluster addslots " + slot); !strings.Contains(got, "to a replica") {
		t.Errorf("ADDSLOTS on a replica: %s", got)
	}
	c.Observe(3)
	replay(t, c)
}

func TestRoleOfReplica(t *testing.T) {
	c := start(t, 1)
	got := dial(t, c, 1).Text("role")
	if want := "[slave 127.0.0.1 %!s(int64=" + c.Port(0) + ") connected "; !strings.HasPrefix(got, want) {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestLogHoldsNoValues(t *testing.T) {
	c := start(t, 1)
	node := dial(t, c, 0)
	node.Do("set", "a", strings.Repeat("secret", 100_000))
	if n, err := redis.Int(node.Do("strlen", "a")); n != 600_000 {
		t.Errorf("the value has %d bytes: %v", n, err)
	}
	c.Observe(1)
	replay(t, c)
	if log := c.Log.String(); len(log) > 5000 || strings.Contains(log, "secret") {
		t.Errorf("the log has %d bytes: %.2000s", len(log), log)
	}
}

// The reply to HELLO has the fields of a real server's. Their values differ, as do the modules that are loaded.
func TestHelloMatchesRealServers(t *testing.T) {
	tier.Slow(t)
	realserver.Each(t, func(t *testing.T, p realserver.Program) {
		var got [2]string
		for i, node := range []*realserver.Server{p.Start(t), dial(t, start(t, 1), 0)} {
			fields, err := redis.Values(node.Do("hello", 2, "setname", "me"))
			if err != nil {
				t.Fatal(err)
			}
			for pair := range slices.Chunk(fields, 2) {
				got[i] += fmt.Sprintf("%s %T, ", pair[0], pair[1])
			}
			got[i] += node.Text("client getname")
		}
		if got[0] != got[1] {
			t.Errorf("got %s, but the real reply is %s", got[1], got[0])
		}
	})
}

func TestRESP3(t *testing.T) {
	conn, err := net.Dial("tcp", start(t, 1).Addresses()[0])
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(time.Minute))
	io.WriteString(conn, "get a\r\nhello 3\r\nget a\r\nconfig get databases\r\nhello 2\r\nget a\r\nquit\r\n")
	replies, _ := io.ReadAll(conn)
	const want = `^\$-1 %7 .* proto :3 .* \*0 _ %1 \$9 databases \$1 1 \*14 .* proto :2 .* \$-1 \+OK $`
	if got := strings.ReplaceAll(string(replies), "\r\n", " "); !regexp.MustCompile(want).MatchString(got) {
		t.Errorf("got %s, want %s", got, want)
	}
}

// Client libraries fall back to RESP2 and to CLUSTER SLOTS if a server does not know the newer commands.
func TestCommandsOfLaterVersions(t *testing.T) {
	node := dial(t, start(t, 1, "cluster.version=redis-5.0"), 0)
	for command, isKnown := range map[string]bool{"hello 2": false, "cluster shards": false, "unlink a": true} {
		if reply := node.Text(command); strings.HasPrefix(reply, "ERR unknown command") == isKnown {
			t.Errorf("%s: got %q", command, reply)
		}
	}
	if reply := node.Text("command"); strings.Contains(reply, "hello") || !strings.Contains(reply, "unlink") {
		t.Errorf("COMMAND must list UNLINK but not HELLO, got %s", reply)
	}
}
