package importer

import (
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"os"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
)

// readTestFile returns the contents of a file, decompressing it if its name ends in
// .gz.
func readTestFile(t *testing.T, file string) string {
	t.Helper()
	f, err := os.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	var in io.Reader = f
	if strings.HasSuffix(file, ".gz") {
		if in, err = gzip.NewReader(f); err != nil {
			t.Fatal(err)
		}
	}
	text, err := io.ReadAll(in)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// For any recorded commands and keys, the scenario is valid, has the recorded rate,
// and contains no values.
func TestAnyRecordingIsValid(t *testing.T) {
	tier.Slow(t)
	commands := []string{
		"GET K", "SET K V", "SET K V EX 5", "SET K V PX 1", "INCR K", "MGET K K K", "MSET K V K V", "DEL K K",
		"HGETALL K",
		"LPUSH K V", "LTRIM K 0 9", "EVAL V 2 K K V", "EVAL V 0 V", "RENAME K K", "SMOVE K K V", "BLPOP K K 0",
		"EXPIRE K 9", "PUBLISH K V",
		"SPUBLISH K V", "JSON.SET K . V", "XREAD STREAMS K K 0 0", "ZINCRBY K 1 V", "AUTH V", "SINTERSTORE K K K",
	}
	parts := []string{
		"user", ":", "#", "#", "{#}", "{a}", "{", "}", "%", "%d", `\x00`, `\x01`, `\xff`, `\"`, "00#", "a#bcdef",
	}
	rapid.Check(t, func(t *rapid.T) {
		text, at := member("1", "", "0-8191")+member("2", "", "8192-16383"), 0
		for range rapid.IntRange(1, 4).Draw(t, "kinds") {
			command := `"` + strings.ReplaceAll(rapid.SampledFrom(commands).Draw(t, "command"), " ", `" "`) + `"`
			key := strings.Join(rapid.SliceOfN(rapid.SampledFrom(parts), 0, 5).Draw(t, "key"), "")
			command = strings.NewReplacer(`"K"`, `"`+key+`"`, `"V"`, `"s3cr3t"`).Replace(command)
			gap, numbers := rapid.SampledFrom([]int{1000, 5}).Draw(t, "gap"), rapid.IntRange(1, 50).Draw(t, "numbers")
			for range 30 {
				at += gap
				text += fmt.Sprintf("1797982993.%06d [0 10.0.0.9:1] %s\n", at, command)
			}
			for i := 0; strings.Contains(text, "#"); i++ {
				text = strings.Replace(text, "#", fmt.Sprint(i*i%numbers), 1)
			}
		}
		e, opts := NewEvidence(), Options{}
		if err := errors.Join(e.ReadFrom("a", strings.NewReader(text)), e.Resolve()); err != nil {
			t.Fatal(err)
		}
		opts.Anonymous = rapid.IntRange(0, 19).Draw(t, "anonymous") == 15 // rarely, because it is slow
		d := e.Draft(opts)
		file := d.String()
		if _, err := scenario.Parse("x", []byte(file), scenario.Options{}); err != nil ||
			strings.Contains(file, "s3cr3t") {
			t.Fatalf("%v\n%s", err, file)
		}
		if r := e.Recordings; len(r) > 0 && e.CoversAllPrimaries() &&
			math.Abs(recordedRate(e)*r[0].span()-float64(r[0].commands)) > 0.01 {
			t.Fatalf("not %d commands in %v s:\n%s", r[0].commands, r[0].span(), file)
		}
	})
}

// formatSeeds has one small sample of each format, keyed by its name in formats.
func formatSeeds() map[string]string {
	id := strings.Repeat("1", 40)
	return map[string]string{
		"MONITOR": monitorOutput("1", `"GET" "user:1"`, `"SET" "user:22" "x" "EX" "9"`, `"MGET" "{a}:1" "{a}:2"`,
			`"INCR" "views"`,
			`"HGETALL" "big"`, `"EVAL" "return" "1" "k"`),
		"CLUSTER NODES": member("1", "", "0-8191 [7->-"+strings.Repeat("2", 40)+"]") +
			member("2", "", "8192-16383") + member("3", "1", ""),
		"INFO": infoPair("1", 1000) + "cmdstat_hgetall:calls=2,usec=40000\n" +
			"latency_percentiles_usec_get:p50=1.0\ndb0:keys=5000\nmaxmemory:1000000\n",
		"redis-cli --stat": "50 1.2M 3 0 900 (+0) 7\n50 1.2M 3 0 1800 (+900) 7\n",
		"redis.conf":       "maxmemory 2gb\nappendonly yes\n",
		"cpu.stat":         "nr_periods 100\nnr_throttled 20\nthrottled_usec 900000\n50000 100000\n",
		"SENTINEL MASTERS": "name\nmain\nflags\nmaster\nnum-slaves\n2\nnum-other-sentinels\n2\n",
		"redis_exporter":   exporterPage(0) + exporterPage(1),
		"CLIENT LIST":      "id=7 addr=10.0.0.9:60780 name=shop flags=r cmd=get lib-name=jedis lib-ver=5.1.0\n",
		"redis-cli --hotkeys, --bigkeys or --memkeys": "# Scanning the entire keyspace\nhot key found with counter: 160\tkeyname: \"b\"\n" +
			"Biggest   hash found '\"big\"' has 8000 fields\nBiggest string found '\"views\"' has 900 bytes\n",
		"redis-cli --cluster check": "M: " + id + " 10.0.0.1:6379\n   slots:[0-8191] (8192 slots) master\n" +
			"[WARNING] Node 10.0.0.1:6379 has slots in migrating state 7.\n",
		"CSV of commands":     "time,command,key,size\n0,GET,a:1,\n1,SET,a:2,100\n",
		"redis-benchmark":     "Cluster has 2 master nodes:\nGET: 25000.00 requests per second, p50=0.207 msec\n",
		"redis-cli --latency": "min: 0, max: 2, avg: 0.21 (97 samples)\n",
		"error message":       "NOPERM this user has no permissions\n",
		"warning message":     "Warning: Using a password\n",
		"ethtool":             "Settings for eth0:\n\tSpeed: 10000Mb/s\n\tDuplex: Full\n",
		"CLUSTER SHARDS":      "slots\n0\n8191\nnodes\nid\n" + id + "\nport\n6379\nip\n10.0.0.1\nrole\nmaster\n",
		"CLUSTER SLOTS":       "0\n8191\n10.0.0.1\n6379\n" + id + "\nhostname\ncache-1\n",
		"CLUSTER SLOT-STATS":  statsTTY,
		"HOTKEYS":             "tracking-active\n0\nall-commands-all-slots-us\n10\nby-cpu-time-us\nb\n9\n",
		"Valkey HOTKEYS":      `[{"key":"b","db":0,"qps":400}]`,
		"LATENCY HISTOGRAM":   "get\ncalls\n178\nhistogram_usec\n1\n172\n2\n178\n",
		"MEMORY STATS":        "peak.allocated\n8706056\nkeys.count\n10000\ndataset.bytes\n5000000\n",
		"SLOWLOG":             "12\n1797982331\n20000\nHGETALL\nbig\n10.0.0.9:1\n\n",
		"CONFIG GET":          "maxmemory\n1024000\ncluster-node-timeout\n5000\nappendonly\nyes\n",
		// These are recognized outside of the formats table.
		"CLUSTER INFO": "cluster_state:ok\ncluster_known_nodes:4\ncluster_size:2\n",
		"ElastiCache":  replicationGroupJSON,
		"slot table":   "slot,load\n7,45\n",
		"memtier":      `{"ALL STATS":{"Totals":{"Ops/sec":25000}}}`,
		"Prometheus query": `{"status":"success","data":{"result":[` +
			series("redis_commands_total", "get", "redis", "10.0.0.1:6379", `[1797897600,"1"]`, `[1797899600,"9000"]`,
				`[1797901600,"90000"]`) + "]}}",
		"CloudWatch": `{"MetricDataResults":[{"Id":"m","Label":"a-001 GetTypeCmds ` +
			`Sum","Timestamps":[1796082900,"2026-12-01T01:00:00Z"],"Values":[9000,70000]},` +
			`{"Id":"m","Label":"a-001 EngineCPUUtilization","Timestamps":[1796082900],"Values":[20]}]}`,
	}
}

func TestEveryFormatHasAFuzzSeed(t *testing.T) {
	seeds := formatSeeds()
	for _, k := range formats {
		if seeds[k.name] == "" {
			t.Errorf("no seed for %s", k.name)
		}
	}
	for name, seed := range seeds {
		if e := NewEvidence(); e.ReadFrom("a", strings.NewReader(seed)) != nil || len(e.unrecognizedFiles) > 0 {
			t.Errorf("the seed for %s is not recognized", name)
		}
	}
}

// FuzzImport checks that any input is either rejected or yields a valid
// scenario. The bits of extras add a topology, INFO samples and a recording, so
// that formats which mean little on their own reach the later stages.
func FuzzImport(f *testing.F) {
	seeds := formatSeeds()
	for _, name := range slices.Sorted(maps.Keys(seeds)) {
		for _, extras := range []byte{0, 1, 3, 7} {
			f.Add(seeds[name], extras)
		}
	}
	f.Fuzz(func(t *testing.T, text string, extras byte) {
		e := NewEvidence()
		err := e.ReadFrom("input", strings.NewReader(text))
		for i, name := range []string{"CLUSTER NODES", "INFO", "MONITOR"} {
			if err == nil && extras>>i&1 == 1 {
				err = e.ReadFrom(name, strings.NewReader(seeds[name]))
			}
		}
		if err != nil || e.Resolve() != nil {
			return
		}
		if c, err := e.Cluster(); err == nil {
			for _, p := range c.Primaries {
				if checkHost(p.Host) != nil || !isID(p.ID) {
					t.Errorf("malformed primary %+v", p)
				}
			}
		}
		d := e.Draft(Options{})
		if _, err := scenario.Parse("draft.toml", []byte(d.String()), scenario.Options{}); err != nil {
			t.Fatalf("%v\n%s", err, d)
		}
		reportText(&Report{draft: d}, "")
	})
}

// Counters that no real cluster could produce must not yield an invalid scenario.
func TestImplausibleNumbers(t *testing.T) {
	const huge = "9999999999999999999"
	seeds := formatSeeds()
	for name, number := range map[string]string{
		"redis-benchmark":     "2",
		"redis-cli --latency": "0.21",
		"Prometheus query":    "90000",
	} {
		text := strings.Replace(seeds[name], number, huge, 1)
		e, err := importTexts(t, text, seeds["CLUSTER NODES"])
		if err == nil && !isValidScenario(e.Draft(Options{}).String()) {
			t.Errorf("%s: invalid scenario:\n%s", name, e.Draft(Options{}))
		}
	}
}
