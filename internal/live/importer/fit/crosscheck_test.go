package fit

import (
	"fmt"
	"strings"
	"testing"

	"hotslot/internal/testutil/dumps"
	"hotslot/internal/testutil/tier"
)

// An outputCase is an input, and patterns for [wantMatches].
type outputCase struct {
	name, text string
	want       []string
}

func testOutputs(t *testing.T, cases []outputCase) {
	for _, tt := range cases {
		t.Run(tt.name, func(t *testing.T) { dumps.WantMatches(t, output(t, tt.text, false), tt.want...) })
	}
}

func TestNodeIdentity(t *testing.T) {
	info := dumps.BusyCache.Samples(6379)
	restarted := strings.NewReplacer("run_id:6379", "run_id:b", "usec:179000", "usec:179010").
		Replace(dumps.BusyCache.Sample(6379, 500))
	anonymous := func(history string, uptime string) string {
		return "redis_version:5.0.6\nrun_id:0\nuptime_in_seconds:" + uptime + "\ntotal_commands_processed:" + uptime +
			"000\nrole:master\nmaster_replid:" + history + "\n"
	}
	testOutputs(t, []outputCase{
		{"myself", dumps.Myself(dumps.TwoShards, "2") + info,
			[]string{"10.0.0.2:6379 primary 1 20%", "!CONFLICT|another node"}},
		{"myself has another role", dumps.Myself(dumps.TwoShards, "3") + info,
			[]string{"cannot tell which node", "LOAD unknown", "!read_from"}},
		{"identified by its replica", dumps.Myself(dumps.TwoShards, "1") +
			dumps.CacheWith("role:master", "slave0:ip=10.0.0.4,port=6379,state=online").Samples(6379),
			[]string{"10.0.0.2:6379 primary 1 20%", `LOAD 10\.0k`}},
		{"identified by its primary",
			dumps.TwoShards + dumps.CacheWith("role:slave", "master_host:10.0.0.2", "master_port:6379").Samples(6379),
			[]string{"10.0.0.4:6379 replica 1.0 20%"}},
		{"myself twice", dumps.Myself(dumps.TwoShards, "1") + info + dumps.Myself(dumps.TwoShards, "2"),
			[]string{"cannot tell which node"}},
		{"two servers for myself",
			dumps.Myself(dumps.TwoShards, "1") + info + strings.ReplaceAll(info, "run_id:", "run_id:b"),
			[]string{"cannot tell which node", "LOAD unknown"}},
		{"restart", dumps.BusyCache.Sample(6379, 9000) + restarted,
			[]string{"restarted in between", "primaries = 1 ", `LOAD 5\.00k ops/s, the average over 2.5 hours`}},
		{"two shards without run IDs", anonymous("a1", "9000") + anonymous("b2", "9100"),
			[]string{"primaries = 2 ", "!counters over"}},
		{"four connections from three processes",
			info + "id=6 addr=10.0.0.9:1 name=a flags=N\nid=7 addr=10.0.0.9:2 name=a flags=N\n" +
				"id=8 addr=10.0.0.9:3 name=b flags=N\nid=9 addr=10.0.0.8:1 name=a flags=N\n",
			[]string{"processes = 3 ", "!connections = "}},
	})
}

func TestConflicts(t *testing.T) {
	const at1, at3 = "10.0.0.1:6379> info all\n", "10.0.0.3:6379> info all\n"
	info := dumps.BusyCache.Samples(6379)
	other := strings.NewReplacer("run_id:", "run_id:b", "7.0.15", "7.2.4").Replace(info)
	testOutputs(t, []outputCase{
		{"role", dumps.TwoShards + at3 + info, []string{
			"CONFLICT INFO shows 10.0.0.3:6379 as a primary, but .* a replica", "topology estimated",
			`detail = "the sources conflict`,
		}},
		{"failover", dumps.BusyCache.Sample(6379, 900) + dumps.CacheWith("role:slave").Sample(6379, 930),
			[]string{"CONFLICT .* changed its role"}},
		{"mode", dumps.TwoShards + at1 + dumps.CacheWith("redis_mode:standalone").Samples(6379),
			[]string{"CONFLICT .* but INFO shows standalone mode"}},
		{"version", dumps.TwoShards + at1 + info + "10.0.0.2:6379> info\n" + other,
			[]string{"CONFLICT .* Redis 7.0.15.* Redis 7.2.4"}},
		{"replica count", dumps.TwoShards + at1 + dumps.CacheWith("connected_slaves:2").Samples(6379),
			[]string{"CONFLICT .* 2 connected replicas, but other sources show 1"}},
		{"unrelated replica", dumps.CacheWith("role:master", "master_replid:a1").Samples(6379) +
			dumps.CacheWith("role:slave", "master_replid:b2").Samples(6380),
			[]string{"CONFLICT .* another primary"}},
	})
}

func TestDeploymentKind(t *testing.T) {
	const standalone = `kind = "standalone"`
	single := dumps.CacheWith("role:master", "redis_mode:standalone")
	testOutputs(t, []outputCase{
		{"Sentinel without replicas", "master0:name=main,status=ok,address=10.0.0.1:6379,slaves=0,sentinels=3\n",
			[]string{`kind = "sentinel"`, "sentinels = 3", "!CONFLICT"}},
		{"Sentinel and INFO",
			"master0:name=main,status=ok,address=10.0.0.1:6379,slaves=2,sentinels=3\n10.0.0.1:6379> info\n" +
				dumps.CacheWith("role:master", "connected_slaves:1").Samples(6379),
			[]string{`LOAD 5\.00k`, "CONFLICT Sentinel shows 3 nodes, but other sources show 2"}},
		{"Sentinel below INFO",
			single.Samples(6379) + "master0:name=main,status=ok,address=10.0.0.1:6379,slaves=0,sentinels=3\n",
			[]string{`kind = "sentinel"`, `LOAD 5\.00k`}},
		{"Sentinel at a later prompt",
			single.Samples(6379) + "10.0.0.5:26379> info sentinel\nmaster0:name=main,status=ok,slaves=0,sentinels=3\n",
			[]string{`kind = "sentinel"`, `LOAD 5\.00k`}},
		{"redis.conf", "cluster-enabled no\n", []string{standalone}},
		{"unrelated servers", single.Samples(6379) + single.Samples(6380),
			[]string{"CONFLICT there are several primaries, but INFO shows standalone"}},
	})
}

func TestDataSize(t *testing.T) {
	info := func(keys string, fields ...string) string {
		return strings.ReplaceAll(dumps.CacheWith(fields...).Samples(6379), "keys=50000", "keys="+keys)
	}
	const lookups = "uptime_in_seconds:1000\ntotal_commands_processed:100000\nkeyspace_hits:1000\n" +
		"keyspace_misses:99000\n"
	testOutputs(t, []outputCase{
		{"few large keys", info("200", "used_memory:4000000000"),
			[]string{"count = 200 ", `stored_size = 1\d{7} `, "!value_size"}},
		{"few keys in a cluster", info("20", "cluster_size:2"),
			[]string{"count = 1000 # an estimate"}},
		{"tiny values", info("1000000", "used_memory:130000000"), []string{"value_size = 1 # estimated"}},
		{"misses", lookups, []string{"hit ratio estimated .* most lookups on a real node miss"}},
		{"replication before Redis 7.0",
			"uptime_in_seconds:1000\ntotal_commands_processed:100000\nkeyspace_hits:100000\nconnected_slaves:2\n" +
				"master_repl_offset:40000000\ntotal_net_input_bytes:50000000\ntotal_net_output_bytes:90700000\n",
			[]string{"value_size = 100 "}},
	})
}

func TestOnlyReplicasMeasured(t *testing.T) {
	got := output(t, dumps.TwoShards+"10.0.0.3:6379> info all\n"+dumps.CacheWith("role:slave").Samples(6379), false)
	dumps.WantMatches(t, got, `GET 8,000/s, SET 2,000/s`, "extrapolated from 1 of 4 nodes",
		`read_from = "replica" # a guess`)
}

func TestResetStatistics(t *testing.T) {
	const reset = "cmdstat_config|resetstat:calls=1,usec=50,usec_per_call=50.00\n"
	first, second := dumps.BusyCache.Sample(6379, 900), dumps.BusyCache.Sample(6379, 930)
	testOutputs(t, []outputCase{
		{"before one sample", first + reset + "instantaneous_ops_per_sec:9000\n",
			[]string{"have been reset", `LOAD 9\.00k ops/s, the rate at one moment`, "HEADROOM unknown"}},
		{"fewer connections than clients", first + "connected_clients:50\ntotal_connections_received:4\n",
			[]string{"LOAD unknown: the output .* follows a reset"}},
		{"before two samples", first + reset + second + reset, []string{"counters over 30 s", "!have been reset"}},
		{"between samples", first + second + reset, []string{"using only one of 2", "!counters over"}},
		{"one counter fell", first + "total_net_input_bytes:900\n" + second + "total_net_input_bytes:800\n",
			[]string{"using only one of 2"}},
		{"unsteady", first + second + "instantaneous_ops_per_sec:40000\n",
			[]string{"40,000 commands .* against an average of 5,000"}},
	})
}

func TestSaveRules(t *testing.T) {
	testOutputs(t, []outputCase{
		{"redis.conf", "save 900 1\n# save 5 5\nsave 300 10  60 10000\n", []string{`save = "900 1 300 10 60 10000"`}},
		{"cleared", "save 900 1\nsave \"\"\n", []string{"!save =|^error"}},
		{"CONFIG GET", "save\n3600 1 300 100\nmaxmemory\n0\n", []string{`save = "3600 1 300 100"`}},
		{"prose", "please\nsave me\nsave\n", []string{"^error: no cluster found"}},
		{"buffer limits", "client-output-buffer-limit slave 1gb 64mb 120\n",
			[]string{"limit_replica = 1073741824", `limit_replica_soft_time = "2m0s"`, "!limit_replica_soft ="}},
		{"buffer limits from CONFIG GET",
			"client-output-buffer-limit\nnormal 0 0 0 slave 0 0 0 pubsub 1000000 8388608 60\n",
			[]string{"limit_replica = 0", "limit_pubsub = 1000000", "!limit_normal"}},
		{"include", "include /etc/redis/common.conf\nmaxmemory 1gb\n", []string{"includes another file"}},
		{"old names", "min-slaves-to-write 1\nlua-time-limit 100\n",
			[]string{"min_replicas_to_write = 1", `busy_reply_threshold = "100ms"`}},
	})
}

func TestMissingEvidence(t *testing.T) {
	tier.Slow(t)
	const stats = "uptime_in_seconds:100000\ntotal_commands_processed:1000000\n"
	const replicated = stats +
		"keyspace_hits:250000\nkeyspace_misses:0\ntotal_net_input_bytes:90000000\ntotal_net_repl_input_bytes:80000000\n"
	const cpu = "used_cpu_sys:%d\nused_cpu_user:%[1]d\n"
	testOutputs(t, []outputCase{
		{"node cut off in its address", dumps.TwoShards + strings.Repeat("5", 40) + " cache-",
			[]string{"line is truncated", "topology estimated"}},
		{"node cut off in its ID", dumps.TwoShards + "5a5a5a5a5a5a\n",
			[]string{"line is truncated", "topology estimated"}},
		{"DBSIZE after the nodes", dumps.TwoShards + "12345678\n", []string{"!line is truncated", "topology measured"}},
		{"CLUSTER MYID after the nodes", dumps.TwoShards + strings.Repeat("5a", 20) + "\n",
			[]string{"!line is truncated", "topology measured"}},
		{"list of nodes alone", dumps.TwoShards,
			[]string{"topology measured", "replicas estimated 2 replicas in the list"}},
		{"no connected_slaves", dumps.CacheWith("role:master", "redis_mode:standalone").Samples(6379),
			[]string{"replicas unknown", "load estimated"}},
		{"replicas listed but not counted",
			dumps.CacheWith("role:master", "slave0:ip=10.0.0.2,port=6379,state=online").Samples(6379),
			[]string{"replicas estimated", "replicas = 1 "}},
		{"INFO on one line", "> INFO role:master master_replid:" + strings.Repeat("a", 40) + " master_replid2:" +
			strings.Repeat("0", 40) +
			" master_repl_offset:0 " + strings.ReplaceAll(stats, "\n", " ") + "hz:10",
			[]string{`LOAD 10(\.0)? ops/s`, "!skipped"}},
		{"nearly idle", stats + fmt.Sprintf(cpu, 450),
			[]string{`unknown-write = "1us"`, `name = "CPU costs" [^[]* basis = "unknown"`}},
		{"background work", "uptime_in_seconds:100000\ntotal_commands_processed:5000000\n" + fmt.Sprintf(cpu, 1500),
			[]string{"CPU costs unknown", `name = "CPU costs" [^[]* basis = "unknown"`}},
		{"replica without a role", replicated + "instantaneous_input_repl_kbps:0.80\n",
			[]string{"reads on the others may be missing", "UNKNOWN-WRITE .* as replication"}},
		{"former replica", replicated + "instantaneous_input_repl_kbps:0.00\n", []string{"!as replication"}},
		{"replies of one shard", stats + "keyspace_hits:1000000\ntotal_net_output_bytes:207500000\ncluster_size:3\n",
			[]string{"value_size = 200 "}},
		{"replies of a replica", stats + "keyspace_hits:1000000\ntotal_net_output_bytes:207000000\nrole:slave\n",
			[]string{"value_size = 200 "}},
		{"replies larger than any write",
			stats + "keyspace_hits:1000\ntotal_net_input_bytes:50000000\ntotal_net_output_bytes:105000000\n",
			[]string{"value_size = 10 # estimated"}},
		{"no lookups", stats, []string{"reads are counted as writes"}},
		{"no hits", stats + "keyspace_misses:900000\n", []string{"!lookups hit"}},
		{"small writes to large keys", stats + "total_net_input_bytes:50000000\ntotal_net_output_bytes:5000000\n" +
			"used_memory:900000000\ndb0:keys=3000,expires=0\n",
			[]string{"value_size = 10 ", "stored_size = "}},
		{"redis.conf of a cluster", "appendonly no\ncluster-node-timeout 5000\n", []string{"primaries = 1 "}},
		{"redis.conf and a cluster", dumps.TwoShards + "appendonly no\n",
			[]string{"primaries = 2 ", "!CONFLICT"}},
		{"REPLCONF without replicas", stats + "cmdstat_get:calls=900000,usec=900000\n" +
			"cmdstat_replconf:calls=100000,usec=100000\n", []string{"!as replication", "replicas unknown .* REPLCONF"}},
		{"several monitored primaries",
			"master0:name=a,status=ok,slaves=1,sentinels=3\nmaster1:name=b,status=ok,slaves=1,sentinels=3\n",
			[]string{"Sentinel monitors several"}},
		{"delayed fsyncs", stats + "aof_delayed_fsync:7\n", []string{"FSYNC .* 7 times"}},
	})
}

// Calibration compares memory and network traffic too, and never lets estimated data fill a node.
func TestFitCoversData(t *testing.T) {
	const stats = "uptime_in_seconds:1000\ntotal_commands_processed:100000\n"
	const gets = stats + "cmdstat_get:calls=100000,usec=100000\n"
	for text, want := range map[string][]string{
		stats + "role:slave\nused_memory:400000000\n": {`extra_data = 3\d{8} `},
		gets + "used_memory:3000000\nmaxmemory:100000000\ntotal_net_output_bytes:1000000000\n": {
			"FIT fails: the real node-1 used 3 MB", `differences = \[ ?"the real`, "!maxmemory =",
			`name = "memory limit"`},
		stats + "cmdstat_incr:calls=100000,usec=100000\ntotal_net_output_bytes:9000000000\n": {
			"FIT fails: the real node-1 transferred 9 MB/s"},
	} {
		dumps.WantMatches(t, output(t, text, true), want...)
	}
}
