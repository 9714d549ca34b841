package fit

import (
	"fmt"
	"strings"
	"testing"

	"hotslot/internal/testutil/dumps"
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
			[]string{"run on the replica 10.0.0.3:6379, but", "LOAD unknown", "!read_from"}},
		{"identified by its replica", dumps.Myself(dumps.TwoShards, "1") +
			dumps.CacheWith("role:master", "slave0:ip=10.0.0.4,port=6379,state=online").Samples(6379),
			[]string{"run on the primary 10.0.0.1:6379, but", "10.0.0.2:6379 primary 1 20%", `LOAD 10\.0k`}},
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
		{"primary", dumps.TwoShards + at3 +
			dumps.CacheWith("role:slave", "master_host:10.0.0.2", "master_port:6379").Samples(6379),
			[]string{"CONFLICT .* another primary"}},
		{"unrelated replica", dumps.CacheWith("role:master", "master_replid:a1").Samples(6379) +
			dumps.CacheWith("role:slave", "master_replid:b2").Samples(6380),
			[]string{"CONFLICT .* another primary"}},
		{"cluster size", dumps.TwoShards + at1 + info + "cluster_size:3\n",
			[]string{"CONFLICT CLUSTER INFO shows 3 primaries"}},
		{"counters", "uptime_in_seconds:100\ntotal_commands_processed:1000\ncmdstat_get:calls=9000,usec=9000\n",
			[]string{"CONFLICT commandstats .* 9 times"}},
		{"databases in a cluster", info + "db2:keys=5,expires=0\ncluster_enabled:1\n",
			[]string{"CONFLICT .* a database other than 0"}},
		{"databases in Valkey 9", info + "db2:keys=5,expires=0\ncluster_enabled:1\nvalkey_version:9.0.1\n",
			[]string{"!CONFLICT"}},
	})
}

func TestDeploymentKind(t *testing.T) {
	const standalone = `kind = "standalone"`
	single := dumps.CacheWith("role:master", "redis_mode:standalone")
	testOutputs(t, []outputCase{
		{"Sentinel without replicas", "master0:name=main,status=ok,address=10.0.0.1:6379,slaves=0,sentinels=3\n",
			[]string{`kind = "sentinel"`, "sentinels = 3", "!one-more-primary|DIFFERS"}},
		{"Sentinel and INFO",
			"master0:name=main,status=ok,address=10.0.0.1:6379,slaves=2,sentinels=3\n10.0.0.1:6379> info\n" +
				dumps.CacheWith("role:master", "connected_slaves:1").Samples(6379),
			[]string{`LOAD 5\.00k`, "DIFFERS the scenario has 2 nodes, but Sentinel shows 3"}},
		{"Sentinel below INFO",
			single.Samples(6379) + "master0:name=main,status=ok,address=10.0.0.1:6379,slaves=0,sentinels=3\n",
			[]string{`kind = "sentinel"`, `LOAD 5\.00k`}},
		{"Sentinel at a later prompt",
			single.Samples(6379) + "10.0.0.5:26379> info sentinel\nmaster0:name=main,status=ok,slaves=0,sentinels=3\n",
			[]string{`kind = "sentinel"`, `LOAD 5\.00k`}},
		{"database 0 in MONITOR", dumps.TwoShards + dumps.MonitorOutput("1", `"GET" "a"`), []string{"!CONFLICT"}},
		{"database in MONITOR", "1790090040.000100 [4 10.0.0.9:5000] \"evalsha\" \"ab\" \"1\" \"a\"\n" +
			"1790090040.000110 [4 lua] \"INCR\" \"a\"\n",
			[]string{standalone, "topology estimated", `script = \["incr"\]`}},
		{"database in INFO", "db3:keys=5000,expires=0\n", []string{standalone}},
		{"redis.conf", "cluster-enabled no\n", []string{standalone}},
		{"ElastiCache", `{"ReplicationGroups": [{"ClusterEnabled": false, "NodeGroups": ` +
			`[{"NodeGroupMembers": [{}, {}]}]}]}`, []string{standalone, "replicas = 1"}},
		{"unrelated servers", single.Samples(6379) + single.Samples(6380),
			[]string{"DIFFERS the scenario is one cluster, but INFO shows standalone"}},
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
			[]string{"count = 200 ", `stored_size = 1\d{7} `, "value_size = 1024 # a guess", "!DIFFERS"}},
		{"few keys in a cluster", info("20", "cluster_size:2"),
			[]string{"DIFFERS the scenario has 1,000 keys, but the sources show 40"}},
		{"memory in buffers", info("5000", "used_memory:4000000000", "used_memory_dataset:2000000"),
			[]string{"DIFFERS .* the real ones use 4 GB"}},
		{"tiny values", info("1000000", "used_memory:130000000"), []string{"value_size = 1 # a lower bound"}},
		{"misses", lookups, []string{`DIFFERS .* only 1\.0% of the real lookups hit`}},
		{"replication before Redis 7.0",
			"uptime_in_seconds:1000\ntotal_commands_processed:100000\nkeyspace_hits:100000\nconnected_slaves:2\n" +
				"master_repl_offset:40000000\ntotal_net_input_bytes:50000000\ntotal_net_output_bytes:90700000\n",
			[]string{"value_size = 100 "}},
	})
}

func TestOnlyReplicasMeasured(t *testing.T) {
	got := output(t, dumps.TwoShards+"10.0.0.3:6379> info all\n"+dumps.CacheWith("role:slave").Samples(6379), false)
	dumps.WantMatches(t, got, `GET 8,000/s, SET 2,000/s`, "extrapolated from 1 of 2 primaries", "from 1 of 2 replicas",
		`read_from = "replica" # a guess`)
}

func TestResetStatistics(t *testing.T) {
	const reset = "cmdstat_config|resetstat:calls=1,usec=50,usec_per_call=50.00\n"
	first, second := dumps.BusyCache.Sample(6379, 900), dumps.BusyCache.Sample(6379, 930)
	testOutputs(t, []outputCase{
		{"before one sample", first + reset + "instantaneous_ops_per_sec:9000\n",
			[]string{"have been reset", `LOAD 9\.00k ops/s, the rate at one moment`, "HEADROOM unknown"}},
		{"fewer connections than clients", first + "connected_clients:50\ntotal_connections_received:4\n",
			[]string{"LOAD unknown: the output follows a reset"}},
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
		{"replica without a role", replicated,
			[]string{"treated as a replica", "only replicas were measured", "UNKNOWN-WRITE .* as replication"}},
		{"former replica", replicated + "instantaneous_input_repl_kbps:0.00\n", []string{"!treated as a replica"}},
		{"memory of a replica", stats + "role:slave\nused_memory:400000000\n",
			[]string{"DIFFERS .* the real ones use 400 MB"}},
		{"replies of one shard", stats + "keyspace_hits:1000000\ntotal_net_output_bytes:207500000\ncluster_size:3\n",
			[]string{"value_size = 200 "}},
		{"replies of a replica", stats + "keyspace_hits:1000000\ntotal_net_output_bytes:207000000\nrole:slave\n",
			[]string{"value_size = 200 "}},
		{"replies larger than any write",
			stats + "keyspace_hits:1000\ntotal_net_input_bytes:50000000\ntotal_net_output_bytes:105000000\n",
			[]string{`value_size = 1\d\d # a guess`, "input bytes allow at most 50 B per write"}},
		{"no lookups", stats, []string{"reads are counted as writes"}},
		{"no hits", stats + "keyspace_misses:900000\n", []string{"!lookups hit"}},
		{"no maxmemory field", stats + "used_memory:700\ntotal_system_memory:800\n",
			[]string{"machine's memory", "!no maxmemory"}},
		{"small writes to large keys", stats + "total_net_input_bytes:50000000\ntotal_net_output_bytes:5000000\n" +
			"used_memory:900000000\ndb0:keys=3000,expires=0\n",
			[]string{"value_size = 55 ", "stored_size = "}},
		{"redis.conf", "port 6379\nappendonly no\n# cluster-enabled yes\n",
			[]string{`kind = "standalone"`, "topology unknown"}},
		{"redis.conf of a cluster", "appendonly no\ncluster-node-timeout 5000\n", []string{"primaries = 1 "}},
		{"redis.conf and a cluster", dumps.TwoShards + "appendonly no\n",
			[]string{"primaries = 2 ", "!CONFLICT|DIFFERS"}},
		{"REPLCONF without replicas", stats + "cmdstat_get:calls=900000,usec=900000\n" +
			"cmdstat_replconf:calls=100000,usec=100000\n", []string{"!as replication", "replicas unknown .* REPLCONF"}},
		{"several monitored primaries",
			"master0:name=a,status=ok,slaves=1,sentinels=3\nmaster1:name=b,status=ok,slaves=1,sentinels=3\n",
			[]string{"# Differs: Sentinel monitors several"}},
		{"delayed fsyncs", stats + "aof_delayed_fsync:7\n", []string{"FSYNC .* 7 times"}},
	})
}
