package importer

import (
	"fmt"
	"iter"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// measuredFigures imports the texts as separate files, and returns the values behind each
// input that the report labels as measured.
func measuredFigures(texts []string) map[string]map[string]float64 {
	e := NewEvidence()
	for i, text := range texts {
		if e.ReadFrom(fmt.Sprint(i, "/output"), strings.NewReader(text)) != nil {
			return nil
		}
	}
	if e.Resolve() != nil {
		return nil
	}
	d := e.estimate(Options{})
	all := map[string]map[string]float64{
		"topology": {}, "replicas": {}, "load": {"rate": d.rate()}, "commands": {},
		"CPU costs": {"request": d.Costs.Request, "idle": d.Costs.Idle},
	}
	maps.Copy(all["CPU costs"], d.Costs.Commands)
	for name, rate := range d.offeredRates() {
		all["commands"][name] = rate / d.rate()
	}
	counts := e.replicaCounts()
	for i, p := range e.Primaries() {
		all["topology"][fmt.Sprint(p.Slots)]++
		all["replicas"][fmt.Sprint(p.Slots)] = float64(counts[i])
	}
	for _, a := range d.assess() {
		if a.basis != measured {
			delete(all, a.figure)
		}
	}
	return all
}

var firstWord = regexp.MustCompile(`^[\w|]*`)

// damaged returns incomplete versions of text: without each line, each field and each
// section, and cut off before and within each line.
func damaged(text string) iter.Seq[string] {
	lines := slices.Collect(strings.Lines(text))
	versions := map[string]bool{}
	for i, line := range lines {
		before, after := strings.Join(lines[:i], ""), strings.Join(lines[i+1:], "")
		field := firstWord.FindString(line)
		versions[before+after], versions[before] = true, true
		versions[strings.Join(slices.DeleteFunc(slices.Clone(lines), func(l string) bool {
			return firstWord.FindString(l) == field
		}), "")] = true
		if len(line) > 1 && line[0] != '#' { // an editor adds a line break to what is left
			versions[before+line[:len(line)/2]+"\n"], versions[before+line[:len(line)-2]] = true, true
		}
		if strings.HasPrefix(line, "# ") {
			section := regexp.MustCompile(regexp.QuoteMeta(line) + `[^#]*`)
			versions[before+after[strings.Index(after+"#", "#"):]], versions[section.ReplaceAllString(text, "")] = true,
				true
		}
	}
	return slices.Values(slices.Sorted(maps.Keys(versions)))
}

// changedLoad returns two INFO replies between which a node runs a, after an uptime in which
// it had another load.
func changedLoad(a nodeActivity, port int) string {
	sample := func(seconds float64) string {
		const earlier = 90_000
		mean := func(then, now float64) float64 { return (then*earlier + now*seconds) / (earlier + seconds) }
		total := nodeActivity{cpu: mean(a.cpu/3, a.cpu), commands: map[string]Calls{}, extra: a.extra}
		for name, c := range a.commands {
			total.commands[name] = Calls{mean(c.Calls/float64(len(name)), c.Calls), c.Usec}
		}
		return total.sample(port, earlier+seconds)
	}
	// fewer lines make the test faster
	return regexp.MustCompile(`(?m)^(os:.*|db0:.*|# Keyspace)?\n`).ReplaceAllString(sample(0)+sample(30), "")
}

// Whatever is missing from the output, a figure that is still labeled as measured is right.
func TestIncompleteOutput(t *testing.T) {
	primary := nodeActivity{cpu: 0.3, extra: "# Replication\nrole:master\nconnected_slaves:1\nredis_mode:standalone\n",
		commands: map[string]Calls{"get": {4000, 2}, "set": {1000, 4}, "keys": {1, 50_000}, "ping": {200, 1}}}
	replica := nodeActivity{cpu: 0.1, commands: map[string]Calls{"get": {3000, 3}, "set": {1000, 3}},
		extra: "role:slave\nmaster_port:6379\nconnected_slaves:0\n"}
	other := cacheWith("role:master", "connected_slaves:0")
	scrape := func(n int) string {
		return fmt.Sprintf(`redis_instance_info{role="master",run_id="a",tcp_port="6379"} 1
redis_uptime_in_seconds %d
redis_connected_slaves 0
redis_commands_duration_seconds_total{cmd="get"} %d
redis_commands_processed_total %d
redis_commands_total{cmd="get"} %[3]d
redis_total_reads_processed %[3]d
redis_cpu_sys_main_thread_seconds_total %d
redis_cpu_user_main_thread_seconds_total %[4]d
`, 1000+30*n, 10+n, 50_000+300_000*n, 10+4*n)
	}
	id := func(digit string) string { return strings.Repeat(digit, 40) }
	shardNode := func(digit, role string) string {
		return "id\n" + id(digit) + "\nport\n6379\nip\n10.0.0." + digit + "\nrole\n" + role + "\nhealth\nonline\n"
	}
	slotsNode := func(digit string) string { return "10.0.0." + digit + "\n6379\n" + id(digit) + "\n" }
	const clusterInfo = "cluster_state:ok\ncluster_known_nodes:4\ncluster_size:2\n"
	for _, tt := range []struct {
		name     string
		texts    []string
		damage   int // number of texts to damage, one at a time
		measured int // number of figures that the complete texts show
	}{
		{"primary and replica", []string{changedLoad(primary, 6379), changedLoad(replica, 6380)}, 2, 5},
		{"cluster", []string{
			member("1", "", "0-8191") + myself(member("2", "", "8192-16383"), "2"),
			"10.0.0.2:6379> info all\n" + changedLoad(other, 6379), "== 10.0.0.1:6379 ==\n" + scrape(0) + scrape(1)}, 3,
			5},
		{"CLUSTER NODES", []string{twoShards, clusterInfo}, 2, 2},
		{"CLUSTER SLOTS", []string{
			"0\n8191\n" + slotsNode("1") + slotsNode("3") + "8192\n16383\n" + slotsNode("2") + slotsNode("4"),
			clusterInfo,
		}, 1, 2},
		{"CLUSTER SHARDS", []string{"slots\n0\n8191\nnodes\n" + shardNode("1", "master") + shardNode("3", "replica") +
			"slots\n8192\n16383\nnodes\n" + shardNode("4", "replica") + shardNode("2", "master"), clusterInfo}, 1, 2},
		{"redis-cli --cluster check", []string{"10.0.0.1:6379 (11111111...) -> 9 keys | 8192 slots | 0 slaves.\n" +
			"10.0.0.2:6379 (22222222...) -> 9 keys | 8192 slots | 1 slaves.\n" +
			"M: " + id("1") + " 10.0.0.1:6379\n   slots:[0-8191] (8192 slots) master\n" +
			"M: " + id("2") + " 10.0.0.2:6379\n   slots:[8192-16383] (8192 slots) master\n" +
			"S: " + id("3") + " 10.0.0.3:6379\n   slots: (0 slots) slave\n   replicates " + id("2") + "\n"}, 1, 2},
		{"Sentinel", []string{
			"redis_mode:sentinel\nmaster0:name=main,status=ok,address=10.0.0.1:6379,slaves=2,sentinels=3\n",
		}, 1, 2},
		{"SENTINEL MASTERS", []string{"name\nmain\nflags\nmaster\nnum-slaves\n2\nnum-other-sentinels\n2\n"}, 1, 2},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			complete := measuredFigures(tt.texts)
			if len(complete) != tt.measured {
				t.Fatalf("the complete output shows %v, want %d figures", complete, tt.measured)
			}
			equal := func(a, b float64) bool { return math.Abs(a-b) <= 0.005*b }
			for i := range tt.damage {
				texts := slices.Clone(tt.texts)
				for texts[i] = range damaged(tt.texts[i]) {
					for figure, got := range measuredFigures(texts) {
						if !maps.EqualFunc(got, complete[figure], equal) {
							t.Errorf("%s is measured as %v, want %v, from\n%s", figure, got, complete[figure], texts[i])
						}
					}
				}
			}
		})
	}
}

func TestMissingEvidence(t *testing.T) {
	const stats = "uptime_in_seconds:100000\ntotal_commands_processed:1000000\n"
	const replicated = stats +
		"keyspace_hits:250000\nkeyspace_misses:0\ntotal_net_input_bytes:90000000\ntotal_net_repl_input_bytes:80000000\n"
	const cpu = "used_cpu_sys:%d\nused_cpu_user:%[1]d\n"
	testOutputs(t, []outputCase{
		{"node cut off in its address", twoShards + strings.Repeat("5", 40) + " cache-",
			[]string{"line is truncated", "topology estimated"}},
		{"node cut off in its ID", twoShards + "5a5a5a5a5a5a\n", []string{"line is truncated", "topology estimated"}},
		{"DBSIZE after the nodes", twoShards + "12345678\n", []string{"!line is truncated", "topology measured"}},
		{"CLUSTER MYID after the nodes", twoShards + strings.Repeat("5a", 20) + "\n",
			[]string{"!line is truncated", "topology measured"}},
		{"list of nodes alone", twoShards, []string{"topology measured", "replicas estimated 2 replicas in the list"}},
		{"no connected_slaves", cacheWith("role:master", "redis_mode:standalone").samples(6379),
			[]string{"replicas unknown", "load estimated"}},
		{"replicas listed but not counted",
			cacheWith("role:master", "slave0:ip=10.0.0.2,port=6379,state=online").samples(6379),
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
		{"redis.conf and a cluster", twoShards + "appendonly no\n", []string{"primaries = 2 ", "!CONFLICT|DIFFERS"}},
		{"REPLCONF without replicas", stats + "cmdstat_get:calls=900000,usec=900000\n" +
			"cmdstat_replconf:calls=100000,usec=100000\n", []string{"!as replication", "replicas unknown .* REPLCONF"}},
		{"several monitored primaries",
			"master0:name=a,status=ok,slaves=1,sentinels=3\nmaster1:name=b,status=ok,slaves=1,sentinels=3\n",
			[]string{"# Differs: Sentinel monitors several"}},
		{"delayed fsyncs", stats + "aof_delayed_fsync:7\n", []string{"FSYNC .* 7 times"}},
	})
}
