package fit

import (
	"fmt"
	"strings"
	"testing"

	"hotslot/internal/testutil/dumps"
)

func serverOutput(t *testing.T, name string) string {
	t.Helper()
	return dumps.ReadFile(t, "../testdata/real/servers/"+name+".txt.gz")
}

// The expected figures are differences of the counters in the files.
func TestRealServers(t *testing.T) {
	const isReadInFull = "!read only|incomplete"
	for name, want := range map[string][]string{
		"threads-redis-7.0": {"HEADROOM unknown: node-1 is at 58% CPU, but .* busy waiting", "FIT unknown",
			"CPU costs estimated", "number of I/O threads unknown", "io_threads = 4 ", "!do_reads"},
		"threads-redis-8.8":  {"busiest node, at 22% CPU", "io_threads = 3 ", "io_thread_handoff", "!busy waiting"},
		"threads-valkey-9.1": {"busiest node, at 43% CPU", "io_threads = 3 ", "active time"},

		"slow-reader-redis-7.0":  {"SLOW READER node-1 has 191 MB", "HEADROOM unknown", "191 MB is not data"},
		"slow-reader-redis-8.8":  {"SLOW READER node-1 has 191 MB", "HEADROOM unknown", "!is not data"},
		"slow-reader-valkey-9.1": {"SLOW READER node-1 has 195 MB", "HEADROOM unknown", "!is not data"},
		"stopped-peer-redis-8.8": {"CLUSTER BUS node-1 has 151 MB .* grows by", "REPLICATION LAG node-1 has 54.8 MB",
			"HEADROOM none", "207 MB is not data", "!SLOW READER"},
		"stopped-peer-valkey-9.1": {"CLUSTER BUS node-1 has 147 MB", "HEADROOM none", "204 MB is not data"},

		"keystats":           {"scores is a zset of 60,000 elements and 4.72 MB", "string of 1.3 MB", "2,450 keys"},
		"keystats-terminal":  {"scores is a zset of 60,000 elements and 4.72 MB", "2,451 keys"},
		"memkeys-terminal":   {"scores is a zset of 4.72 MB", "2,451 keys"},
		"memkeys-valkey-9.1": {"scores is a zset of 4.27 MB", "!events"},
		"benchmark-quiet":    {"^error: .*redis-benchmark.* memtier_benchmark --json-out-file"},
		"memory-stats":       {"^error: .*MEMORY STATS.* redis-cli info all"},
	} {
		t.Run(name, func(t *testing.T) {
			dumps.WantMatches(t, output(t, serverOutput(t, name), false), append(want, isReadInFull)...)
		})
	}
}

// Whichever buffer holds 2 GB, the scenario has the same data as without it.
func TestBuffersAreNotData(t *testing.T) {
	scenarioWith := func(fields ...string) (report string, extraData string) {
		d := draftOf(t, dumps.CacheWith(append(fields, "role:master")...).Samples(6379))
		d.MatchMemory(20e6, 1)
		_, data, _ := strings.Cut(d.String(), "extra_data")
		data, _, _ = strings.Cut(data, "#")
		return reportText(&Report{draft: d}, ""), data
	}
	_, want := scenarioWith("used_memory:500000000")
	if want == "" {
		t.Fatal("no extra data")
	}
	for field, finding := range map[string]string{
		"mem_cluster_links":                        "CLUSTER BUS .* HEADROOM none",
		"mem_clients_slaves":                       "REPLICATION LAG .* HEADROOM none",
		"mem_clients_normal":                       "SLOW READER .* HEADROOM unknown",
		"mem_aof_buffer":                           "FSYNC .* HEADROOM unknown",
		"mem_replica_full_sync_buffer":             "full sync.* HEADROOM unknown",
		"mem_replicas_repl_buffer":                 "full sync.* HEADROOM unknown",
		"mem_cluster_slot_migration_input_buffer":  "MIGRATION .* HEADROOM unknown",
		"mem_cluster_slot_migration_output_buffer": "MIGRATION .* HEADROOM unknown",
		"mem_cluster_slot_import":                  "MIGRATION .* HEADROOM unknown",
		"mem_cluster_slot_export":                  "MIGRATION .* HEADROOM unknown",
		"used_memory_scripts":                      "SCRIPT CACHE .* HEADROOM node-1",
		"mem_replication_backlog":                  "!does not reproduce",
	} {
		report, got := scenarioWith("used_memory:2500000000", field+":2000000000")
		dumps.WantMatches(t, report, finding, "2 GB is not data", "!MEMORY OVERHEAD")
		if got != want {
			t.Errorf("with %s: got extra_data%s, want%s", field, got, want)
		}
	}
}

func TestMemoryWithoutKeys(t *testing.T) {
	with := func(fields ...string) string { return dumps.CacheWith(fields...).Samples(6379) }
	const keys = "db0:keys=50000,expires=0,avg_ttl=0\n"
	// Before Redis 7.0, the buffers of the cluster bus count toward used_memory_dataset.
	old := strings.ReplaceAll(with("used_memory:3000000000", "used_memory_dataset:2990000000"),
		"# Stats", "# Clients\n# Stats")
	for _, tt := range []struct{ name, text, want string }{
		{"no keys", strings.ReplaceAll(old, keys, ""), "MEMORY OVERHEAD node-1 uses 3 GB"},
		{"redacted keys", strings.ReplaceAll(old, "keys=50000", "keys=XXX"), "!not data|MEMORY OVERHEAD"},
		{"keys", old, "!not data|MEMORY OVERHEAD"},
		{"unlisted buffer", with("used_memory:3000000000", "used_memory_dataset:992000000"),
			"MEMORY OVERHEAD node-1 uses 2 GB"},
		{"many idle clients", with("connected_clients:9000", "used_memory:900000000", "mem_clients_normal:200000000"),
			"!does not reproduce"},
		{"full sync", with("slave0:ip=10.0.0.2,port=6379,state=send_bulk", "used_memory:900000000",
			"mem_clients_slaves:200000000"), "HEADROOM unknown"},
		{"exporter", "redis_memory_used_bytes 3e9\nredis_mem_cluster_links_bytes 2e9\n", "CLUSTER BUS node-1 has 2 GB"},
	} {
		t.Run(tt.name, func(t *testing.T) { dumps.WantMatches(t, output(t, tt.text, false), tt.want) })
	}
}

func TestIOThreads(t *testing.T) {
	// node returns two samples of a node at 98% CPU. Each counter grows by the given amount per second.
	node := func(version string, counters map[string]float64, fields string) (text string) {
		for _, uptime := range []float64{90_000, 90_030} {
			a := dumps.Activity{CPU: 0.98, Commands: map[string]dumps.Rate{"get": {100_000, 1}}, Extra: fields + "\n"}
			for name, rate := range counters {
				a.Extra += fmt.Sprintf("%s:%.2f\n", name, rate*uptime)
			}
			text += strings.Replace(a.Sample(6379, uptime), "redis_version:7.0.15", version, 1)
		}
		return text
	}
	const valkey, redis = "redis_version:7.2.4\nvalkey_version:", "redis_version:"
	slow := dumps.CacheWith("valkey_version:8.1.0", "io_threads_active:1")
	slow.CPU, slow.Commands = 0.98, map[string]dumps.Rate{"get": {9000, 80}}
	type counters = map[string]float64
	const main, first, writes = "used_active_time_main_thread", "used_active_time_io_thread_1",
		"io_threaded_writes_processed"
	for _, tt := range []struct {
		name, text string
		want       []string
	}{
		{"active time", node(valkey+"9.1.0", counters{main: 0.4, first: 0.5}, "io_threads_active:1"),
			[]string{"busiest node, at 40% CPU", "io_threads = 2 "}},
		{"saturated main thread", node(valkey+"9.1.0", counters{main: 0.97, first: 0.5}, ""),
			[]string{"HEADROOM none: node-1 is at 97% CPU"}},
		{"saturated I/O thread", node(valkey+"9.1.0", counters{main: 0.4, first: 0.96}, ""),
			[]string{"HEADROOM none: an I/O thread of node-1 is 96% busy"}},
		{"one thread", node(valkey+"9.1.0", counters{main: 0.8}, "io_threads_active:0"),
			[]string{"HEADROOM none: node-1 is at 98% CPU", "!io_threads"}},
		{"stale configuration", "io-threads 8\n" + node(valkey+"9.1.0", counters{main: 0.4, first: 0.5}, ""),
			[]string{"io-threads differs", "io_threads = 2 "}},
		{"no active time", node(valkey+"8.1.0", nil, "io_threads_active:1") + "io-threads 6\n",
			[]string{"HEADROOM unknown: .* busy waiting", "FIT unknown", "CPU costs unknown", "io_threads = 6 ",
				"!number of I/O threads|event_loop"}},
		{"mostly executing", slow.Samples(6379),
			[]string{"HEADROOM unknown: .* busy waiting", "CPU costs estimated", "event_loop"}},
		{"inactive for an instant", node(redis+"7.2.4", counters{writes: 9e4, "io_threaded_reads_processed": 9e4},
			"io_threads_active:0"), []string{"HEADROOM unknown: .* busy waiting", "io_threads_do_reads = true"}},
		{"never active", node(redis+"7.2.4", counters{writes: 0}, "io_threads_active:0") + "io-threads 4\n",
			[]string{"HEADROOM none", "!busy waiting"}},
		{"Redis 8 does not wait", node(redis+"8.2.1", nil, "io_threads_active:1"),
			[]string{"HEADROOM none", "number of I/O threads unknown", "!busy waiting"}},
		{"exporter", "redis_config_io_threads 6\n", []string{"io_threads = 6 "}},
	} {
		t.Run(tt.name, func(t *testing.T) { dumps.WantMatches(t, output(t, tt.text, false), tt.want...) })
	}
}

func TestSubcommands(t *testing.T) {
	type rates = map[string]dumps.Rate
	with := func(commands rates) string {
		commands["get"] = dumps.Rate{4000, 2}
		return dumps.Activity{CPU: 0.3, Commands: commands}.Samples(6379)
	}
	scan := func(commands rates) string {
		commands["dbsize"], commands["scan"], commands["type"] = dumps.Rate{
			1,
			1,
		}, dumps.Rate{
			100,
			9,
		}, dumps.Rate{
			1000,
			1,
		}
		return with(commands)
	}
	for _, tt := range []struct {
		name, text string
		want       []string
	}{
		{"topology", with(rates{"cluster|slots": {200, 300}, "cluster|nodes": {100, 300}, "cluster|info": {900, 1}}),
			[]string{"TOPOLOGY QUERIES node-1 has answered 9,000 CLUSTER SLOTS and CLUSTER NODES commands at 300 µs"}},
		{"neither", with(rates{"cluster|keyslot": {9000, 9}, "cluster|slots": {1, 20}}),
			[]string{"!TOPOLOGY QUERIES|MIGRATION", `leaves out .* \(CLUSTER KEYSLOT\)`}},
		{"before Redis 7.0", with(rates{"cluster": {200, 300}}), []string{"TOPOLOGY QUERIES .* includes"}},
		{"slow among fast", with(rates{"client|list": {1, 40_000}, "client|setname": {500, 1}}),
			[]string{"SLOW COMMAND CLIENT LIST blocks node-1 for 40 ms"}},
		{"slow and no query", with(rates{"cluster|saveconfig": {1, 9000}}),
			[]string{"SLOW COMMAND CLUSTER SAVECONFIG", "!TOPOLOGY QUERIES"}},
		{"SLOWLOG", "12\n1797982331\n50000\nCONFIG\nSET\nrequirepass\nhunter2\n10.0.0.9:1\n\n",
			[]string{"CONFIG SET took up to 50 ms", "!hunter2"}},
		{"--keystats", scan(rates{"memory|usage": {1000, 1}, "strlen": {1000, 1}, "object|encoding": {50, 1}}),
			[]string{`LOAD 4\.00k`, "OBJECT ENCODING [^A-Z]* left out: server"}},
		{"--memkeys", scan(rates{"memory|usage": {1000, 1}, "strlen": {500, 1}}), []string{`LOAD 4\.50k`}},
	} {
		t.Run(tt.name, func(t *testing.T) { dumps.WantMatches(t, output(t, tt.text, false), tt.want...) })
	}
}

func TestKeySizes(t *testing.T) {
	const memkeys = "Biggest zset found \"a\" has 2400000000 bytes\nBiggest ReJSON-RL found \"b\" has 9000000 bytes\n" +
		"Biggest string found \"c\" has 2621472 bytes\n"
	const bigkeys = "Biggest zset found \"a\" has 30000000 members\nBiggest string found \"c\" has 2200000 bytes\n"
	for _, text := range []string{memkeys + bigkeys, bigkeys + memkeys} {
		dumps.WantMatches(t, output(t, text, false), "a is a zset of 30,000,000 elements and 2.4 GB[^:]* "+
			"BIG KEY b is a ReJSON-RL of 9 MB[^:]* BIG KEY c is a string of 2.2 MB")
	}
}

func TestPartlyReadFiles(t *testing.T) {
	const (
		refused = "^error: .*manifest.* cluster.primaries.* simulate init"
		partial = "read only .*manifest.* cluster.primaries"
		whole   = "!read only"

		parameterGroup = `{"Parameters":[{"ParameterName":"maxmemory-policy","ParameterValue":"volatile-lru"}]}`
	)
	info := dumps.BusyCache.Samples(6379)
	for _, tt := range []struct{ name, text, want string }{
		{"Helm", "architecture: replication\nauth:\n  password: hunter2\ncommonConfiguration: |-\n  appendonly yes\n",
			partial},
		{"ConfigMap", "apiVersion: v1\ndata:\n  redis.conf: |\n" + strings.Repeat("    maxmemory 2gb\n", 9), partial},
		{"JSON", `{"kind":"RedisCluster","spec":{"config":{"maxmemory-policy":"allkeys-lfu"}}}`, partial},
		{"parameter group", parameterGroup, "^error: .*parameter group.* lines of redis.conf"},
		{"INFO and a parameter group", info + parameterGroup, "read only .* as INFO.* parameter group"},
		{"names and values", `[{"name":"maxmemory-policy","value":"volatile-lru"}]`, "^error: .*in JSON"},
		{"nested settings", `{"plan":"large","redis":{"maxmemory-policy":"allkeys-lfu"}}`, "read only .*in JSON"},
		{"unreadable value", `{"maxmemory-policy":"allkeys-lfu","appendonly":true}`, "read only .*in JSON"},
		{"CONFIG GET in JSON", `{"maxmemory":"1024","shutdown-on-sigterm":"save","requirepass":"hunter2"}`, whole},
		{"Compose", "services:\n  cache:\n    image: redis:8\n    command: redis-server --maxmemory 2gb\n", refused},
		{"Terraform", "resource \"aws_elasticache_replication_group\" \"c\" {\n  num_node_groups = 3\n}\n", refused},
		{"AWS", "{\n \"ReplicationGroups\": [\n  {\"CacheNodeType\": \"cache.r7g.large\"}\n ]\n}\n", refused},
		{"unknown format", "maxmemory 1gb\n\na: 1\nb: 2\nc: 3\nd: 4\npassword: hunter2\n",
			"read only 1 line, as redis.conf. Skipped 5 lines from line 3 on.* simulate import --help"},
		{"INFO and a benchmark", info + serverOutput(t, "benchmark-quiet"), "read only .* as INFO.* redis-benchmark"},
		{"log", "1:M 29 Dec 2026 13:59:02.123 * Ready to accept connections tcp\n", "^error: .*log.* info all"},
		{"snapshot", "REDIS0011\xfa\x09redis-ver\x00", "^error: .*snapshot.* info all"},
		{"other exporter", "# HELP node_load1 Load.\n# TYPE node_load1 gauge\nnode_load1 0.5\n", "^error: no cluster"},
		{"other query", `{"data":{"result":[{"metric":{"__name__":"up"},"value":[1797897600,"1"]}]}}`,
			"^error: .*redis_exporter"},

		{"redis.conf", "# Limits\nmaxmemory 1gb\n" + strings.Repeat("bind 0.0.0.0\nrequirepass hunter2\n", 9), whole},
		{"exporter", strings.Repeat("go_goroutines 7\n", 99) + dumps.ExporterPage(1), whole},
		{"INFO and MEMORY STATS", info + "\n> memory stats\n" + serverOutput(t, "memory-stats"), whole},
		{"a few words", "Hi all,\nWe see timeouts.\nThanks!\ncmdstat_get:calls=900,usec=900\n", whole},
	} {
		t.Run(tt.name, func(t *testing.T) { dumps.WantMatches(t, output(t, tt.text, false), tt.want, "!hunter2") })
	}
}
