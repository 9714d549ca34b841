package dumps

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/testutil/tier"
)

// FormatSeeds has one small sample of each format, keyed by its name in formats.
func FormatSeeds() map[string]string {
	return map[string]string{
		"MONITOR": MonitorOutput("1", `"GET" "user:1"`, `"SET" "user:22" "x" "EX" "9"`, `"MGET" "{a}:1" "{a}:2"`,
			`"INCR" "views"`,
			`"HGETALL" "big"`, `"EVAL" "return" "1" "k"`),
		"CLUSTER NODES": Member("1", "", "0-8191 [7->-"+strings.Repeat("2", 40)+"]") +
			Member("2", "", "8192-16383") + Member("3", "1", ""),
		"INFO": InfoPair("1", 1000) + "cmdstat_hgetall:calls=2,usec=40000\n" +
			"latency_percentiles_usec_get:p50=1.0\ndb0:keys=5000\nmaxmemory:1000000\n",
		"redis.conf":     "maxmemory 2gb\nappendonly yes\n",
		"cpu.stat":       "nr_periods 100\nnr_throttled 20\nthrottled_usec 900000\n50000 100000\n",
		"redis_exporter": ExporterPage(0) + ExporterPage(1),
		"CLIENT LIST":    "id=7 addr=10.0.0.9:60780 name=shop flags=r cmd=get lib-name=jedis lib-ver=5.1.0\n",
		"redis-cli key scan": "# Scanning the entire keyspace\n" +
			"hot key found with counter: 160\tkeyname: \"b\"\n" +
			"Biggest   hash found '\"big\"' has 8000 fields\nBiggest string found '\"views\"' has 900 bytes\n",
		"CSV of commands":     "time,command,key,size\n0,GET,a:1,\n1,SET,a:2,100\n",
		"redis-cli --latency": "min: 0, max: 2, avg: 0.21 (97 samples)\n",
		"error message":       "NOPERM this user has no permissions\n",
		"warning message":     "Warning: Using a password\n",
		"ethtool":             "Settings for eth0:\n\tSpeed: 10000Mb/s\n\tDuplex: Full\n",
		"CLUSTER SLOT-STATS":  StatsTTY,
		"HOTKEYS":             "tracking-active\n0\nall-commands-all-slots-us\n10\nby-cpu-time-us\nb\n9\n",
		"Valkey HOTKEYS":      `[{"key":"b","db":0,"qps":400}]`,
		"SLOWLOG":             "12\n1797982331\n20000\nHGETALL\nbig\n10.0.0.9:1\n\n",
		"CONFIG GET":          "maxmemory\n1024000\ncluster-node-timeout\n5000\nappendonly\nyes\n",
		// These are recognized outside of the formats table.
		"CLUSTER INFO": "cluster_state:ok\ncluster_known_nodes:4\ncluster_size:2\n",
		"memtier":      `{"ALL STATS":{"Totals":{"Ops/sec":25000}}}`,
		"Prometheus query": `{"status":"success","data":{"result":[` +
			Series("redis_commands_total", "get", "redis", "10.0.0.1:6379", `[1797897600,"1"]`, `[1797899600,"9000"]`,
				`[1797901600,"90000"]`) + "]}}",
	}
}

// Fuzz runs check on the sample of each format and on the fuzzer's variations of it. The first text
// is that input. The others add a topology, INFO samples or a recording, so that formats which mean
// little on their own reach the later stages.
func Fuzz(f *testing.F, check func(t *testing.T, texts []string)) {
	seeds := FormatSeeds()
	combinations := tier.Pick(f, []byte{3}, []byte{0, 1, 3, 7})
	for _, name := range slices.Sorted(maps.Keys(seeds)) {
		for _, extras := range combinations {
			f.Add(seeds[name], extras)
		}
	}
	f.Fuzz(func(t *testing.T, text string, extras byte) {
		texts := []string{text}
		for i, name := range []string{"CLUSTER NODES", "INFO", "MONITOR"} {
			if extras>>i&1 == 1 {
				texts = append(texts, seeds[name])
			}
		}
		check(t, texts)
	})
}
