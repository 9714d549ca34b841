package fit

import (
	"regexp"
	"strconv"
	"strings"
	"testing"

	"hotslot/internal/testutil/dumps"
	"hotslot/internal/testutil/tier"
)

// eachLine returns a function that rewrites every line with template, in which $1 is the line.
func eachLine(template string) func(string) string {
	return func(text string) string {
		return regexp.MustCompile(`(?m)^(.*)$`).ReplaceAllString(strings.TrimSuffix(text, "\n"), template) + "\n"
	}
}

// manglings are ways in which output changes on its way into a bug report.
var manglings = map[string]func(string) string{
	"CRLF":            eachLine("${1}\r"),
	"quotation":       eachLine("> ${1}"),
	"inline code":     eachLine("`${1}`"),
	"syslog":          eachLine("Mar 03 09:15:02.120 host INFO supervisord: redis-server ${1}#015"),
	"compose":         eachLine("cache_1  | ${1}"),
	"bracket log":     eachLine("[2026-03-03 09:15:02] ${1}"),
	"double space":    eachLine("${1}\n"),
	"one line":        func(s string) string { return "I get this: " + strings.ReplaceAll(s, "\n", " ") },
	"Go string":       func(s string) string { return strconv.Quote(strings.ReplaceAll(s, "\n", "\r\n")) },
	"JSON string":     func(s string) string { return "{\"reply\":\n  \"" + strings.TrimSpace(s) + "\"\n}\n" },
	"Java strings":    eachLine(`    "${1}\n" +`),
	"list of strings": eachLine(`  '${1}',`),
	"markdown": func(s string) string {
		return "**Describe the bug**\n[1] It is slow.\n\n```shell\n" + s + "```\nAny ideas?\n"
	},
}

func TestMangledOutput(t *testing.T) {
	tier.Slow(t)
	nodes := dumps.Member("1", "", "0-8191") + dumps.Member("2", "", "8192-16383") + dumps.Member("3", "2", "")
	for _, text := range []string{dumps.BusyCache.Samples(6379), nodes} {
		want := output(t, text, false)
		for name, mangle := range manglings {
			if got := output(t, mangle(text), false); got != want {
				t.Errorf("%s: got\n%s\nwant\n%s", name, got, want)
			}
		}
	}
}

func TestPartialSources(t *testing.T) {
	tier.Slow(t)
	info, one := dumps.BusyCache.Samples(6379), dumps.BusyCache.Sample(6379, 90_000)
	replica := dumps.Activity{CPU: 0.05, Commands: map[string]dumps.Rate{"set": {1000, 3}},
		Extra: "role:slave\nmaster_host:10.0.0.1\nmaster_port:6379\nmaster_link_status:down\n"}
	const stat = "nr_periods 1000\nnr_throttled 250\n"
	for _, tt := range []struct {
		name, text string
		want       []string
	}{
		{"Python dictionary", "{'redis_version': '6.2.7', 'uptime_in_seconds': 1000, 'total_commands_processed': " +
			"500000, 'role': 'master', 'used_cpu_sys': 20.5, 'used_cpu_user': 29.5, 'cmdstat_get': {'calls': 500000, " +
			"'usec': 900000, 'usec_per_call': 1.8}}",
			[]string{"LOAD 500 ops/s", "at 5.0% CPU", `get = "1.8us"`}},
		{"JSON object", "{\n \"db0\": {\n  \"keys\": 7000,\n  \"expires\": 0\n },\n" +
			" \"total_commands_processed\": \"500000\",\n \"uptime_in_seconds\": \"1000\"\n}\n",
			[]string{"LOAD 500 ops/s", "7,000 keys", "HEADROOM unknown"}},
		{"sections in any order", "> info commandstats\n" + one[strings.Index(one, "# Commandstats"):] + "> info\n" +
			one[:strings.Index(one, "# Commandstats")],
			[]string{`LOAD 5\.00k`, "at 20% CPU", "commands estimated from totals since startup", "primaries = 1 "}},
		{"one node without a clock",
			one + "role:slave\nused_cpu_sys:9\nused_cpu_user:9\ncmdstat_get:calls=900,usec=900\n",
			[]string{"the output of a node lacks uptime_in_seconds", "!close to idle"}},
		{"one recorded command", "1790090040.000100 [0 10.0.0.9:5000] \"get\" \"a\"\n",
			[]string{"1 command is too small a sample"}},
		{"several big keys", "Biggest string found 'page' has 2000000 bytes\n" +
			"Biggest set found 'ids' has 90000 members\nBiggest hash found 'tiny' has 9 fields\n",
			[]string{"BIG KEY ids is a set .* BIG KEY page is a string of 2 MB", "!tiny"}},
		{"only stats", "# Stats\ntotal_commands_processed:9000000\ninstantaneous_ops_per_sec:700\n",
			[]string{"LOAD 700 ops/s, the rate at one moment", "HEADROOM unknown"}},
		{"some of commandstats", regexp.MustCompile(`cmdstat_get.*`).ReplaceAllString(info, "..."),
			[]string{`LOAD 5\.00k`, "commandstats lacks 80% of the calls"}},
		{"standalone", one + "cluster_enabled:0\nconnected_slaves:1\ncluster-node-timeout 5000\n",
			[]string{`kind = "standalone"`, "replicas = 1 ", "!not simulated"}},
		{"commands newer than the version", "redis_version:4.0.14\ncmdstat_xadd:calls=500,usec=900\n",
			[]string{`version = "redis-5.0"`}},
		{"one line of CLIENT LIST", info + "id=7 addr=10.0.0.9:60780 name= flags=N cmd=get\n",
			[]string{"!connections ="}},
		{"commandstats of two servers", "cmdstat_get:calls=900,usec=900\ncmdstat_get:calls=500,usec=900\n",
			[]string{"using only one of 2 INFO replies"}},
		{"just started", dumps.BusyCache.Sample(6379, 5), []string{"HEADROOM unknown: .* only 5 s"}},
		{"only a replica", replica.Samples(6380),
			[]string{"lost the link", "reads on the others may be missing",
				"HEADROOM unknown", "replicas = 1 ", "set = 1 "}},
		{"one shard", one + "cluster_enabled:1\n", []string{"topology unknown the sources show 1 shard"}},
		{"CLUSTER INFO", one + "cluster_state:fail\ncluster_known_nodes:6\ncluster_size:3\n",
			[]string{"cluster_state:fail", "primaries = 3 ", "replicas = 1 ", `LOAD 15\.0k .* from 1 of 6 nodes`}},
		{"Sentinel", strings.Replace(one, "os:", "redis_mode:sentinel\nos:", 1) +
			"master0:name=main,status=odown,address=10.0.0.1:6379,slaves=2,sentinels=5\n",
			[]string{
				`kind = "sentinel"`, "sentinels = 5", "replicas = 2", "LOAD unknown", "considers the primary down",
			}},
		{"KeyDB", one + "server_threads:4\n", []string{"^error: .*KeyDB with 4 threads"}},
		{"Kvrocks", "kvrocks_version:2.8.0\n" + one, []string{"^error: .*Kvrocks"}},
		{"Garnet", one + "garnet_version:1.0.50\n", []string{"^error: .*Garnet"}},
		{"redacted nodes", "1a2b3c... *.*.*.1:6379@16379 myself,master - 0 0 1 connected 0-8000\n" +
			"4d5e6f... <ip>:6379 master - 0 0 2 connected 8001-16383\n" +
			"777777... <ip>:6379 slave 1a2b3c... 0 0 1 connected\n",
			[]string{"primaries = 2 ", `replicas = \[1, 0\]`, "topology estimated"}},
		{"unlisted primary", dumps.Member("1", "", "0-8191") + dumps.Member("3", "2", "") +
			dumps.Member("4", "", "8192-")[:64],
			[]string{"truncated", "8192 slots have no known owner", `"8192-16383"`, "topology estimated"}},
		{"after a failover", dumps.Member("1", "", "0-16383") + dumps.Member("2", "1", "") + "and later:\n" +
			strings.Replace(dumps.Member("1", "", ""), "master", "master,fail", 1) + dumps.Member("2", "", "0-16383"),
			[]string{"primaries = 1 ", "primary 10.0.0.1:6379 has failed. "}},
		{"SLOWLOG", "Here it is:\n1) 1) (integer) 7\n   2) (integer) 1797982331\n   3) (integer) 250000\n" +
			"   4) 1) \"KEYS\"\n      2) \"secret*\"\n",
			[]string{"SLOW COMMAND KEYS took up to 250 ms", "!secret"}},
		{"redis.conf",
			"# maxmemory 1gb\nrequirepass hunter2\nmaxmemory 2GB\nmaxmemory-policy allkeys-lru\nio-threads 4 # cores\n",
			[]string{"maxmemory = 2147483648 ", `"allkeys-lru"`, "io_threads = 4 ", "!hunter2"}},
		{"cgroup v2", info + "$ cat cpu.stat cpu.max\nusage_usec 7\n" + stat +
			"throttled_usec 10000000\n50000 100000\n",
			[]string{"throttled in 25% .* 40 ms", `cpu_limit = 0\.5 `}},
		{"cgroup v1", "$ cat cpu.cfs_quota_us cpu.cfs_period_us\n40000\n20000\n$ cat cpu.stat\n" + stat +
			"throttled_time 5000000000\n",
			[]string{"throttled in 25% .* 20 ms", "cpu_limit = 2 ", `cpu_period = "20000us"`}},
		{"two cpu.stat samples", info + stat + "nr_periods 1100\nnr_throttled 340\n",
			[]string{"throttled in 90%", "limit is unknown", "HEADROOM unknown", "!cpu_limit ="}},
		{"no CPU limit", "cpu.max:max 100000\n", []string{"there is no limit", "!cpu_limit ="}},
	} {
		t.Run(tt.name, func(t *testing.T) { dumps.WantMatches(t, output(t, tt.text, false), tt.want...) })
	}
}
