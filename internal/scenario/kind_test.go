package scenario

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A strategy that changes only cluster.kind is valid for any base cluster.
func TestKinds(t *testing.T) {
	for _, replicas := range []string{"2", "[2, 2, 2]", "[2, 0, 1]"} {
		testKinds(t, replicas)
	}
}

func testKinds(t *testing.T, replicas string) {
	s := parse(t, `
[cluster]
primaries = 3
replicas  = `+replicas+`
[workload.a]
kind = "counter"
key  = "a"
rate = "1k/s"
[strategy.cluster]
[strategy.standalone.cluster]
kind = "standalone"
[strategy.sentinel.cluster]
kind = "sentinel"
[strategy.sharded.cluster]
kind = "client-sharded"
[strategy.modula.cluster]
kind         = "client-sharded"
distribution = "modula"
[strategy.hazelcast.cluster]
kind  = "hazelcast"
cores = 2
[strategy.ignite.cluster]
kind  = "ignite"
cores = 2
`)
	for i, want := range []struct {
		primaries, replicas int
		by                  slots.Distribution
	}{{3, 2, slots.HashSlots}, {1, 2, slots.Modula}, {1, 2, slots.Modula}, {3, 0, slots.Ketama}, {3, 0, slots.Modula},
		{6, 2, slots.Hazelcast}, {24, 2, slots.Ignite}} {
		st := &s.Strategies[i]
		c := &st.Settings.Cluster
		if c.Primaries != want.primaries || c.Replicas.Of(0) != want.replicas || c.KeyDistribution() != want.by {
			t.Errorf("%s: %d primaries with %d replicas, keys by %v",
				st.Name, c.Primaries, c.Replicas, c.KeyDistribution())
		}
		if n := c.NumSentinels(); n != 0 && c.Kind != KindSentinel || n != 3 && c.Kind == KindSentinel {
			t.Errorf("%s: %d Sentinels", st.Name, n)
		}
	}
}

func TestKindErrors(t *testing.T) {
	const kind = "[cluster]\nkind = \"standalone\"\n[workload.a]\nkind = \"counter\"\nkey = \"a\"\nrate = \"1/s\"\n"
	for text, want := range map[string]string{
		"cluster.kind = \"sharding\"": `cluster.kind: unknown value "sharding". Available: cluster, standalone`,
		kind + "[strategy.a]\ncluster.version = \"redis-5\"\n" +
			"node.lazyfree_lazy_user_del = true": `not supported by redis-5.0`,
		"cluster.distribution = \"jump\"": `unknown value "jump"`,
		kind + "[client]\ninitial_slot_map = " +
			"\"shifted\"": `client.initial_slot_map: cluster.kind = "standalone" has no hash slots`,
		kind + "[event.e]\nat = \"1s\"\n" +
			"do = \"takeover\"\nnode = \"primary 0\"": `event.e.do: "takeover" requires Redis Cluster`,
		kind + "[event.e]\n" +
			"at = \"1s\"\ndo = \"rebalance\"": `event.e.do: "rebalance" requires Redis Cluster`,
		kind + "[event.e]\nat = \"1s\"\ndo = \"partition\"\n" +
			"node = \"primary 0\"\nbus_only = true": `has no cluster bus`,
		kind + "[assertions]\n" +
			"\"*\" = [\"slots.used == 1\"]": `strategy baseline has no hash slots`,
		"[cluster]\n" +
			"kind = \"sentinel\"\nquorum = 4": `cluster.quorum: 4 is out of range`,
		kind + "[event.e]\nat = \"1s\"\ndo = \"kill\"\n" +
			"node = \"sentinel 0\"": `sentinel 0 does not exist`,
		"cluster.kind = \"sentinel\"\n[event.e]\nat = \"1s\"\ndo = \"failover\"\n" +
			"node = \"primary 0\"": `SENTINEL FAILOVER must be sent to a Sentinel`,
		"cluster.kind = \"sentinel\"\n[event.e]\nat = \"1s\"\ndo = \"failover\"\nmode = \"force\"\n" +
			"node = \"sentinel 0\"": `does not take a mode`,
		"cluster.kind = \"sentinel\"\n[event.e]\nat = \"1s\"\nblock_time = \"1s\"\n" +
			"do = \"slow-command\"\nnode = \"sentinels\"": `this action cannot target a Sentinel`,
		"[cluster]\nkind = \"sentinel\"\n[client]\nconnections = 1\n" +
			"pool.lock_during_refresh = true": `client.pool.lock_during_refresh: does not apply with Sentinel`,
		"[cluster]\nkind = \"client-sharded\"\n[client]\n" +
			"split = \"none\"": `a command cannot span servers`,
		"cluster.kind = \"ignite\"\n[event.e]\nat = \"1s\"\ndo = \"kill\"\nnode = " +
			"\"primary 0\"": `failover is not simulated for cluster.kind = "ignite"`,
		kind + "[event.e]\nat = \"never\"\ndo = \"rebalance\"\n[assertions]\n" +
			"\"*\" = [\"p99 < 1ms\"]": "",
	} {
		_, err := Parse("x", []byte(text+"\n"), Options{})
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", text, err)
		}
	}
}

// Any command that a recording can contain is accepted in a mix and in
// node.costs.commands.
func TestRedisCommands(t *testing.T) {
	for _, name := range wire.Names() {
		c, _ := wire.ParseCommand(name)
		if !c.RoutedBySlot() || c.IsAdmin() || c == wire.EXEC {
			continue
		}
		_, err := Parse("x.toml", []byte(fmt.Sprintf("[workload.w]\nkind = \"keys\"\nkeys = \"k:%%d\"\ncount = 9\n"+
			"rate = \"1/s\"\nmix = { %s = 1 }\n[node.costs.commands]\n%s = \"1us\"\n", name, name)),
			Options{Set: []string{"cluster.version=" + c.Since().First("redis-8")}})
		if err != nil {
			t.Error(err)
		}
	}
}

func TestCommandVersions(t *testing.T) {
	for _, x := range []struct{ version, workload, want string }{
		{"redis-3.0", `kind = "keys", mix = { XADD = 1 }`,
			`mix.XADD: redis-3.0 has no XADD, which is in Redis 5.0+ and Valkey 7.2+. ` +
				`Set cluster.version = "redis-5.0"`},
		{"redis-3.0", `kind = "batch", size = 2, command = "unlink"`, `w.command: redis-3.0 has no UNLINK`},
		{"redis-7.4", `kind = "keys", mix = { hexpire = 1 }`, ""},
		{"valkey-8.1", `kind = "keys", mix = { hexpire = 1 }`, `"valkey-9.0" or later`},
		{"valkey-9.1", `kind = "keys", mix = { delex = 1 }`,
			`valkey-9.1 has no DELEX, which is in Redis 8.4+ and Valkey 9.2+. ` +
				`Set cluster.version = "valkey-9.2" or later, or use delifeq`},
		{"valkey-9.1", `kind = "keys", mix = { increx = 1 }`, `valkey-9.1 has no INCREX`},
		{"valkey-9.2", `kind = "keys", mix = { increx = 1 }`, ""},
		{"valkey-9.2", `kind = "keys", mix = { delex = 1 }`, ""},
		{"valkey-9.2", `kind = "keys", mix = { xdelex = 0.5, xackdel = 0.5 }`, ""},
		{"valkey-10", `kind = "keys"`, `cluster.version`},
		{"valkey-8.1", `kind = "keys", mix = { delex = 1 }`, `or use another command`},
		{"redis-8.8", `kind = "keys", mix = { delifeq = 1 }`,
			`Set cluster.version = "valkey-9.0" or later, or use delex`},
		{"redis-8.2", `kind = "keys", mix = { msetex = 1 }`, `Redis 8.4+ and Valkey 9.1+`},
		{"redis-3.0", `kind = "keys", mix = { hstrlen = 1 }`, `"redis-3.2" or later`},
		{"redis-3.2.12", `kind = "keys", mix = { hstrlen = 1 }`, ""},
		{"valkey-7.2", `kind = "keys", mix = { lmpop = 1 }`, ""},
		{"valkey-9.1", `kind = "keys", mix = { exec = 1 }, script = ["get", "xackdel 2"]`,
			`w.script[1]: valkey-9.1 has no XACKDEL`},
		{"redis-6.0", `kind = "queue", protocol = "reliable-list", consumers = 1`,
			`w.protocol: redis-6.0 has no BLMOVE`},
		{"redis-4.0", `kind = "queue", protocol = "bullmq", consumers = 1`, `or choose another protocol`},
	} {
		_, err := Parse("x", fmt.Appendf(nil, `cluster.version = %q
workload.w = { keys = ["a", "b"], rate = "1/s", %s }`, x.version, x.workload), Options{})
		if (err == nil) != (x.want == "") || err != nil && !strings.Contains(err.Error(), x.want) {
			t.Errorf("%s, %s: %v", x.version, x.workload, err)
		}
	}
}

// A version that a strategy or [vary] selects must have the commands too, including those of a recording.
func TestCommandsOfAnotherServer(t *testing.T) {
	dir := t.TempDir()
	monitor := `1.0 [0 10.0.0.1:1] "GET" "a"` + "\n" + `2.0 [0 10.0.0.1:1] "DELEX" "a"` + "\n"
	if err := os.WriteFile(filepath.Join(dir, "monitor.txt"), []byte(monitor), 0o600); err != nil {
		t.Fatal(err)
	}
	const locks = `workload.w = { kind = "keys", keys = ["a"], rate = "1/s", mix = { delex = 1 } }` + "\n"
	const replay = `workload.w = { kind = "recorded", file = "monitor.txt"`
	const valkey = `strategy.s.cluster.version = "valkey-9.1"`
	for settings, want := range map[string]string{
		locks:          "",
		locks + valkey: "valkey-9.1 has no DELEX",
		locks + `vary.cluster.version = ["redis-8.4", "redis-8.2"]`: "redis-8.2 has no DELEX",
		replay + " }\n" + valkey:                                    `or write commands = { delex = "delifeq" }`,
		replay + `, commands = { delex = "del" } }` + "\n" + valkey: "",
	} {
		_, err := Parse(filepath.Join(dir, "x.toml"), []byte("cluster.version = \"redis-8.8\"\n"+settings), Options{})
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", settings, err, want)
		}
	}
}

func TestVersionChecksCoverEventsAndProxies(t *testing.T) {
	for _, settings := range []string{
		`event.e = { at = "1s", do = "maxmemory-policy", node = "all", policy = "allkeys-lfu" }`,
		`proxy = { pods = 1, cache = { entries = 10, invalidate = "tracking" } }`,
	} {
		_, err := Parse("x", []byte(`cluster.version = "redis-3.0"
workload.w = { kind = "counter", key = "a", rate = "1/s" }
`+settings), Options{})
		if err == nil || !strings.Contains(err.Error(), "not supported by redis-3.0") {
			t.Errorf("%s: %v", settings, err)
		}
	}
}

// Versions with a hard-coded manual failover timeout reject any other value.
func TestManualFailoverTimeoutVersion(t *testing.T) {
	for settings, want := range map[string]string{
		`version = "redis-8.6", manual_failover_timeout = "1s"`:  "fixed at 5s in redis-8.6",
		`version = "valkey-8.0", manual_failover_timeout = "1s"`: "fixed at 5s in valkey-8.0",
		`version = "valkey-8.1", manual_failover_timeout = "1s"`: "",
		`version = "redis-7.0", manual_failover_timeout = "5s"`:  "",
	} {
		_, err := Parse("x", []byte(`workload.w = { kind = "counter", key = "a", rate = "1/s" }
cluster = { `+settings+" }"), Options{})
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", settings, err)
		}
	}
}
