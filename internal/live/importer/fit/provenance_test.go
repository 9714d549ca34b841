package fit

import (
	"fmt"
	"testing"

	"hotslot/internal/testutil/dumps"
)

// A floor, a cap or a default must not pass for a measurement.
func TestLimitsAndDefaults(t *testing.T) {
	const (
		plain = "uptime_in_seconds:5000000\ntotal_commands_processed:30000000\n"
		gets  = plain + "cmdstat_get:calls=30000000,usec=60000000\n"
	)
	for _, tt := range []struct {
		name, text string
		want       []string
	}{
		{"very low rate", gets + "cmdstat_lrange:calls=3,usec=633\n", []string{`rate = "6/s"`, "!counts ="}},
		{"mostly unidentified", plain + "used_cpu_sys:3000\nused_cpu_user:37000\ncmdstat_info:calls=1848,usec=72492\n",
			[]string{`INFO 0\.0062% - 39`, "a guess, and so is the time of unknown"}},
		{"tiny replies", gets + "total_net_output_bytes:150000000\n",
			[]string{"value_size = 1 # estimated"}},
		{"huge replies", gets + "total_net_output_bytes:90000000000000\n",
			[]string{"value_size = 2999993 # estimated"}},
		{"totals without a period", "instantaneous_ops_per_sec:500\nkeyspace_hits:9000\n" +
			"total_net_output_bytes:90000000\ntotal_connections_received:7000\n",
			[]string{"!value_size|CONNECTION STORM"}},
		{"huge keys", "used_memory:100000000000\ndb0:keys=3,expires=0\n", []string{`stored_size = \d+ # an estimate`}},
		{"several cores", gets + "used_cpu_sys:4000000\nused_cpu_user:4000000\n",
			[]string{"assumed to be at 100%", "event_loop = .* the commands explain less than half"}},
		{"default mix", "used_memory:1000000\n", []string{"unknown: GET 900/s"}},
		{"old version", "redis_version:2.8.13\n", []string{"2.8.13, which is not simulated"}},
	} {
		t.Run(tt.name, func(t *testing.T) { dumps.WantMatches(t, output(t, tt.text, false), tt.want...) })
	}
}

func TestNothingIsSilentlyIgnored(t *testing.T) {
	const tls = "listener2:name=tls,bind=0.0.0.0,port=7006\n"
	for _, tt := range []struct {
		name, text string
		want       []string
	}{
		{"Disque", "disque_version:0.0.1\nuptime_in_seconds:100\n",
			[]string{"^error: .*Disque, which is not simulated"}},
		{"TLS listener", "redis_version:7.4.1\n" + tls, []string{"tls = true"}},
		{"two listeners", "redis_version:7.4.1\nlistener0:name=tcp,bind=*,port=6379\n" + tls,
			[]string{"with and without TLS", "!tls = true"}},
		{"TLS in redis.conf", "port 0\ntls-port 6379\n", []string{"tls = true"}},
		{"no TLS port", "port 0\ntls-port 0\n", []string{"!TLS"}},
		{"churn without a clock", "total_connections_received:800000\ntotal_commands_processed:4000000\n",
			[]string{"one connection for every 5 commands"}},
	} {
		t.Run(tt.name, func(t *testing.T) { dumps.WantMatches(t, output(t, tt.text, false), tt.want...) })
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
		page := fmt.Sprintf(`redis_instance_info{instance="10.0.0.%d:9121",role=%q,redis_mode="cluster",`+
			`run_id="r%[1]d",tcp_port="6379"} 1`+"\n", host, role)
		if primary != "" {
			page += fmt.Sprintf(`redis_master_link_up{instance="10.0.0.%d:9121",master_host=%q,master_port="6379"} 1`+
				"\n", host, primary)
		}
		return page
	}
	primaries := scrape(1, "master", "") + scrape(2, "master", "")
	dumps.WantMatches(t, output(t, primaries+scrape(3, "slave", "10.0.0.2")+scrape(4, "slave", "10.0.0.2"), false),
		"primaries = 2 ", `replicas = \[0, 2\]`, "!spreads the replicas")
	dumps.WantMatches(t, output(t, primaries+scrape(3, "slave", "")+scrape(4, "slave", "redis-0.svc"), false),
		"primaries = 2 ", "replicas = 1 ", "spreads the replicas evenly")
}

func TestSizeFromBusConnections(t *testing.T) {
	const info = "redis_mode:cluster\ncluster_connections:22\n" // 12 nodes
	for _, tt := range []struct {
		name, text        string
		shards, primaries int
	}{
		{"no replicas", "role:master\nconnected_slaves:0\n", 12, 12},
		{"two replicas", "role:master\nconnected_slaves:2\n", 4, 4},
		{"seen from a replica", "role:slave\nconnected_slaves:0\n", 6, 6},
		{"CLUSTER INFO is exact", "cluster_known_nodes:12\ncluster_size:3\n", 0, 3},
		{"a key stays on its node", "connected_slaves:1\nhot key found with counter: 255\tkeyname: \"a\"\n", 6, 1},
	} {
		d := draftOf(t, info+tt.text)
		if d.Layout.Shards != tt.shards || len(d.Primaries()) != tt.primaries {
			t.Errorf("%s: got an estimate of %d shards and %d primaries, want %d and %d",
				tt.name, d.Layout.Shards, len(d.Primaries()), tt.shards, tt.primaries)
		}
	}
}
