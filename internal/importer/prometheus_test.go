package importer

import (
	"fmt"
	"strings"
	"testing"
)

// exporterPage returns a redis_exporter scrape. Between scrape 0 and scrape 1
// the server handles 10,000 GETs and 1,000 SETs per second at 20% CPU.
func exporterPage(n int) string {
	return fmt.Sprintf(`# HELP go_goroutines Number of goroutines.
# TYPE go_goroutines gauge
go_goroutines 9
# HELP redis_commands_total Calls per command, as in redis-cli info
# TYPE redis_commands_total counter
redis_commands_total{cmd="get"} %d
redis_commands_total{cmd="set"} %d
redis_cpu_user_main_thread_seconds_total %d
redis_db_keys{db="db0"} 3000
redis_db_keys{db="db1"} 2000
redis_instance_info{redis_version="7.0.15",role="master",run_id="abc",tcp_port="6379"} 1
redis_uptime_in_seconds %d
`, 50+300_000*n, 5+30_000*n, 1+6*n, 1000+30*n)
}

func checkExporterLoad(t *testing.T, e *Evidence) {
	t.Helper()
	keys, _ := e.keyspaceSize()
	l := e.Nodes[0].Load
	got := fmt.Sprintf("%d node, %.0f GET, %.0f SET, %.2f CPU, %d keys",
		len(e.Nodes), l.Calls["get"].Calls, l.Calls["set"].Calls, l.CPU, keys)
	if want := "1 node, 10000 GET, 1000 SET, 0.20 CPU, 5000 keys"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// Two concatenated scrapes are two samples, in every syntax that the format allows.
func TestPrometheusText(t *testing.T) {
	for name, edit := range map[string]*strings.Replacer{
		"plain":      strings.NewReplacer(),
		"two spaces": strings.NewReplacer(`"get"} `, `"get"}  `),
		"tabs": strings.NewReplacer(`"get"} `, "\"get\"}\t", "redis_uptime_in_seconds ",
			"redis_uptime_in_seconds\t"),
		"spaced labels":  strings.NewReplacer(`{cmd="get"}`, ` { cmd = "get" , }`),
		"escaped label":  strings.NewReplacer(`{cmd="get"}`, `{note="} \" \\ redis-cli x",cmd="get"}`),
		"quoted name":    strings.NewReplacer(`redis_commands_total{cmd="get"}`, `{"redis_commands_total",cmd="get"}`),
		"timestamps":     strings.NewReplacer("0\n", "0 1797982993000\n"),
		"no run ID":      strings.NewReplacer(`run_id="abc",`, ""),
		"unrelated line": strings.NewReplacer("redis_uptime", "100%  downloaded\nredis_uptime"),
	} {
		t.Run(name, func(t *testing.T) {
			text := edit.Replace(exporterPage(0) + exporterPage(1))
			e, err := ReadSources(t.Context(), []string{"-"}, strings.NewReader(text), LiveOptions{})
			if err != nil {
				t.Fatal(err)
			}
			checkExporterLoad(t, e)
		})
	}
}

func TestInvalidPrometheusTextNamesTheLine(t *testing.T) {
	for _, line := range []string{
		`redis_commands_total{cmd="get} 5`, `redis_commands_total{cmd="get"} five`, "redis_comm",
	} {
		d := draftOf(t, "# TYPE redis_up gauge\n"+line+"\n"+exporterPage(0)+exporterPage(1))
		wantContains(t, strings.Join(d.Evidence.Notes, "\n"), "0:2: invalid Prometheus text")
		checkExporterLoad(t, d.Evidence)
	}
}

// Saving the same data twice must not double the counters.
func TestRepeatedDataIsNotSummed(t *testing.T) {
	query := `{"data":{"result":[` +
		series("redis_cpu_user_main_thread_seconds_total", "", "redis", "10.0.0.1:6379", `[1797897600,"1"]`,
			`[1797897700,"21"]`) + "," +
		series("redis_commands_total", "get", "redis", "10.0.0.1:6379", `[1797897600,"1"]`, `[1797897700,"101"]`) +
		"]}}\n"
	d := draftOf(t, query, query)
	if cpu := d.Evidence.Nodes[0].Load.CPU; cpu != 0.2 {
		t.Errorf("CPU is %v, want 0.2", cpu)
	}
}

// A scrape leads to the same report and scenario as the INFO reply that it was made from.
func TestMetricsMatchInfo(t *testing.T) {
	info := "redis_version:7.0.15\nrole:master\nmaxmemory_policy:allkeys-lfu\n"
	metrics := `redis_instance_info{redis_version="7.0.15",role="master",maxmemory_policy="allkeys-lfu"} 1` + "\n"
	for _, f := range []struct{ info, metric string }{
		{"uptime_in_seconds:1000", "uptime_in_seconds 1000"},
		{"total_commands_processed:5000000", "commands_processed_total 5e+06"},
		{"total_connections_received:900000", "connections_received_total 900000"},
		{"rejected_connections:7", "rejected_connections_total 7"},
		{"keyspace_hits:3000000", "keyspace_hits_total 3e+06"},
		{"keyspace_misses:1000000", "keyspace_misses_total 1e+06"},
		{"evicted_keys:40", "evicted_keys_total 40"},
		{"used_memory:300000000", "memory_used_bytes 3e+08"},
		{"used_memory_rss:900000000", "memory_used_rss_bytes 9e+08"},
		{"maxmemory:2000000000", "memory_max_bytes 2e+09"},
		{"connected_slaves:2", "connected_slaves 2"},
		{"sync_full:90", "replica_resyncs_full 90"},
		{"latest_fork_usec:250000", "latest_fork_seconds 0.25"},
		{"aof_enabled:1", "aof_enabled 1"},
		{"rdb_last_bgsave_status:err", "rdb_last_bgsave_status 0"},
		{"aof_last_write_status:ok", "aof_last_write_status 1"},
		{"cluster_enabled:1", "cluster_enabled 1"},
		{"cluster_state:fail", "cluster_state 0"},
		{"cluster_size:3", "cluster_size 3"},
		{"cluster_known_nodes:6", "cluster_known_nodes 6"},
	} {
		info, metrics = info+f.info+"\n", metrics+"redis_"+f.metric+"\n"
	}
	if got, want := output(t, metrics, false), output(t, info, false); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

// The instance label holds the exporter's address, by which no replica knows its primary.
func TestScrapedReplicasFindTheirPrimaries(t *testing.T) {
	scrape := func(host int, role, primary string) string {
		page := fmt.Sprintf(
			`redis_instance_info{instance="10.0.0.%d:9121",role=%q,redis_mode="cluster",run_id="r%[1]d",tcp_port="6379"} 1`+"\n", host, role)
		if primary != "" {
			page += fmt.Sprintf(`redis_master_link_up{instance="10.0.0.%d:9121",master_host=%q,master_port="6379"} 1`+
				"\n", host, primary)
		}
		return page
	}
	primaries := scrape(1, "master", "") + scrape(2, "master", "")
	wantMatches(t, output(t, primaries+scrape(3, "slave", "10.0.0.2")+scrape(4, "slave", "10.0.0.2"), false),
		"primaries = 2 ", `replicas = \[0, 2\]`, "!spreads the replicas")
	wantMatches(t, output(t, primaries+scrape(3, "slave", "")+scrape(4, "slave", "redis-0.svc"), false),
		"primaries = 2 ", "replicas = 1 ", "spreads the replicas evenly")
}
