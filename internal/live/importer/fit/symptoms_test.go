package fit

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/rule"
	"hotslot/internal/testutil/dumps"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
	"hotslot/sim/slots"
)

func TestSymptoms(t *testing.T) {
	with := func(fields string) string { return dumps.BusyCache.Sample(6379, 90_000) + fields }
	for _, tt := range []struct {
		name, text string
		want       []string
	}{
		{"healthy",
			with("latest_fork_usec:900\nconnected_slaves:2\nslave0:ip=10.0.0.2,port=6379,state=online\nsync_full:12\n" +
				"rdb_last_bgsave_status:ok\nused_memory:2000000\nused_memory_rss:9000000\nevicted_keys:0\n" +
				"rejected_connections:0\ntotal_connections_received:1800000\n"),
			[]string{"!does not reproduce|resident|evicted|fork_stall"}},
		{"long forks", with("latest_fork_usec:400000\ntotal_forks:300\n"),
			[]string{"FORK .* 400 ms", `fork_stall = "400000us"`}},
		{"syncing", with("connected_slaves:2\nslave0:ip=10.0.0.2,port=6379,state=send_bulk\n" +
			"slave1:ip=10.0.0.3,port=6379,state=online\n"),
			[]string{"1 replica in the middle of a full sync"}},
		{"sync loop", with("connected_slaves:1\nsync_full:1200\n"), []string{"1,200 full syncs"}},
		{"connections", with("rejected_connections:31\ntotal_connections_received:81000000\n"),
			[]string{"rejected 31 connections", "CONNECTION STORM .* 900 connections per second"}},
		{"eviction", with("used_memory:900000000\nmaxmemory:900000000\nevicted_keys:52341\n"),
			[]string{"100% of maxmemory; node-1 has evicted 52,341 keys"}},
		{"fragmentation", with("used_memory:200000000\nused_memory_rss:700000000\n"),
			[]string{"uses 200 MB, but 700 MB is resident"}},
		{"failed writes", with("rdb_last_bgsave_status:err\naof_last_write_status:err\n"),
			[]string{"NOT PERSISTED the last snapshot", "NOT PERSISTED the last AOF write"}},
		{"lagging replica", with("connected_slaves:1\nslave0:ip=10.0.0.2,port=6379,state=online,offset=1000,lag=12\n" +
			"master_repl_offset:700001000\n"),
			[]string{"REPLICATION LAG .* for 12 s", "is 700 MB behind"}},
		{"mistakes", with("errorstat_WRONGTYPE:count=90000000\n"), []string{"ERRORS .* 1,000 WRONGTYPE errors"}},
		{"error replies", with("errorstat_OOM:count=90000000\nerrorstat_MOVED:count=900\n"),
			[]string{"OUT OF MEMORY node-1 returns 1,000 OOM errors per second", `rule = "out-of-memory"`, "!MOVED"}},
	} {
		t.Run(tt.name, func(t *testing.T) { dumps.WantMatches(t, output(t, tt.text, false), tt.want...) })
	}
}

// A ratio is a finding on a busy node, but not on one that does almost nothing.
func TestRatiosOfTinyRates(t *testing.T) {
	const counters = "total_commands_processed:100000\ncmdstat_get:calls=90000,usec=180000\n"
	for want, field := range map[result.Rule]string{
		rule.ConnectionStorm: "total_connections_received:20000",
		rule.Expiration:      "expired_keys:80000",
		rule.Eviction:        "evicted_keys:20000",
		rule.Redirects:       "errorstat_MOVED:count=5000",
		rule.TopologyQueries: "cmdstat_cluster|slots:calls=10000,usec=1000000",
	} {
		for uptime, isBusy := range map[int]bool{100: true, 10_000: false} {
			d := draftOf(t, fmt.Sprintf("uptime_in_seconds:%d\n%s%s\n", uptime, counters, field))
			got := slices.ContainsFunc(d.Diagnostics(), func(o result.Diagnostic) bool { return o.Rule == want })
			if got != isBusy {
				t.Errorf("%s in %d s: got %v for %s, want %v", field, uptime, got, want, isBusy)
			}
		}
	}
}

// The rate at one moment can be as idle as an average.
func TestIdleAtOneMoment(t *testing.T) {
	d := draftOf(t, "instantaneous_ops_per_sec:1\ncmdstat_ping:calls=90000,usec=9000\ncmdstat_get:calls=500,usec=900\n")
	if !d.IsLoadGuessed() {
		t.Errorf("the load is %s, want it to be unknown", d.DescribeLoad())
	}
}

func rulesOf(all []result.Symptom) (rules []result.Rule) {
	for _, s := range all {
		rules = append(rules, s.Rule)
	}
	return rules
}

// A hot or big key is in the evidence of the scenario, either as one that it has or as a symptom.
func TestKeysReachTheEvidence(t *testing.T) {
	const (
		counter = "hot key found with counter: 255\tkeyname: \"a\"\n"
		share   = "all-commands-all-slots-us\n1000\nby-cpu-time-us\na\n500\n"
		bigKey  = "Biggest hash found \"a\" has 50000 fields\n"
	)
	busy := dumps.BusyCache.Sample(6379, 90_000)
	for _, tt := range []struct {
		name         string
		sources      []string
		rule         result.Rule
		isReproduced bool
	}{
		{"an LFU counter shows no rate", []string{busy, counter}, rule.HotKey, false},
		{"a share of no load", []string{share}, rule.HotKey, false},
		{"a share of a load", []string{busy, share}, rule.HotKey, true},
		{"a big key without calls", []string{busy, bigKey}, rule.BigKey, false},
		{"a big key that is read", []string{busy + "cmdstat_hgetall:calls=90000,usec=45000000\n", bigKey},
			rule.BigKey, true},
	} {
		s, err := draftOf(t, tt.sources...).Scenario()
		if err != nil {
			t.Fatal(err)
		}
		keys, symptoms := rulesOf(s.Basis.Keys), rulesOf(s.Basis.Symptoms)
		if slices.Contains(keys, tt.rule) != tt.isReproduced || slices.Contains(symptoms, tt.rule) == tt.isReproduced {
			t.Errorf("%s: got the keys %v and the symptoms %v", tt.name, keys, symptoms)
		}
	}
}

// withoutCommandstats turns the output of INFO ALL into that of plain INFO.
func withoutCommandstats(info string) string {
	return regexp.MustCompile(`cmdstat_.*\n`).ReplaceAllString(info, "")
}

// Plain INFO and MONITOR show the same calls, so their rates must not be added up.
func TestRecordingNamesUnlistedCalls(t *testing.T) {
	tier.Slow(t)
	var monitor strings.Builder
	for i := range 5000 {
		command := `"get" "user:%d"`
		if i%5 == 0 {
			command = `"set" "user:%d" "x"`
		}
		fmt.Fprintf(&monitor, "1790090040.%06d [0 10.0.0.9:5000] "+command+"\n", 200*i, i)
	}
	for _, info := range []string{dumps.BusyCache.Samples(6379), dumps.BusyCache.Sample(6379, 90_000)} {
		dumps.WantMatches(t, output(t, withoutCommandstats(info)+monitor.String(), false), `LOAD 5\.00k`, "GET 80%",
			"!UNKNOWN-|left out")
	}
}

// A channel is not a hot key if clients publish to it on every node.
func TestPublishOnAnyNode(t *testing.T) {
	tier.Slow(t)
	activity := dumps.Activity{CPU: 0.05, Commands: map[string]dumps.Rate{"get": {600, 2}, "publish": {400, 5}}}
	text := dumps.Member("1", "", "0-8191") + dumps.Member("2", "", "8192-16383")
	for i, tag := range []string{"b", "a"} {
		address := fmt.Sprintf("10.0.0.%d:6379", i+1)
		text += "== " + address + " ==\n" + strings.ReplaceAll(activity.Samples(6379), "run_id:", "run_id:"+tag) +
			address + "> monitor\n"
		for j := range 1000 {
			command := `"publish" "news" "x"`
			if j%5 < 3 {
				key := fmt.Sprintf("user:%d-0", j)
				for n := 1; int(slots.Of(key))/8192 != i; n++ {
					key = fmt.Sprintf("user:%d-%d", j, n)
				}
				command = fmt.Sprintf("%q %q", "get", key)
			}
			text += fmt.Sprintf("1790090040.%06d [0 10.0.0.9:5000] %s\n", 1000*j, command)
		}
	}
	dumps.WantMatches(t, output(t, text, true), "HOT SLOT none", `LOAD 2\.00k`, "PUBLISH 40%",
		"subscribers unknown", fits)
}

func TestIncompleteCommandstats(t *testing.T) {
	slow := dumps.Activity{CPU: 0.3, Commands: map[string]dumps.Rate{"get": {50, 2}, "keys": {3, 95_000}}}
	for _, tt := range []struct {
		name, text string
		want       []string
	}{
		{"no total", "cmdstat_get:calls=5000,usec=90000,usec_per_call=18\n",
			[]string{"commands estimated [^→]* commandstats may be truncated"}},
		{"rare stall without a clock", "cmdstat_get:calls=90000000,usec=200000000,usec_per_call=2.22\n" +
			"cmdstat_del:calls=900,usec=18000000,usec_per_call=20000\n",
			[]string{`SLOW COMMAND DEL .* 20 ms per call \(900 calls\)\. The scenario does not reproduce`}},
		{"idle and truncated",
			"uptime_in_seconds:100000\ntotal_commands_processed:8000000\nused_cpu_sys:500\nused_cpu_user:500\n" +
				"cmdstat_get:calls=6000000,usec=18000000,usec_per_call=3\n",
			[]string{"too close to idle", "!serves at most"}},
		{"slow commands behind plain INFO", withoutCommandstats(slow.Samples(6379)),
			[]string{"CPU costs unknown", "whether slow commands", "UNKNOWN-WRITE 100% - unknown",
				"!simulate capacity|simulate advise"}},
	} {
		t.Run(tt.name, func(t *testing.T) { dumps.WantMatches(t, output(t, tt.text, false), tt.want...) })
	}
}

// A queue whose consumers keep up has no backlog, and one whose consumers fall behind has. The number
// of consumers is unknown, so the simulated queue does not grow in either case.
func TestRecordedQueue(t *testing.T) {
	for popEvery, want := range map[int]string{1: "!queue-backlog", 3: `rule = "queue-backlog"`} {
		recording := "Settings for eth0:\n\tSpeed: 1000Mb/s\n"
		for i := range 900 {
			at := fmt.Sprintf("17900900%02d.%06d", 40+i/300, i%300*3000)
			if recording += at + ` [0 10.0.0.9:5000] "lpush" "jobs" "x"` + "\n"; i%popEvery == 0 {
				recording += at + ` [0 10.0.0.8:5000] "brpop" "jobs" "0"` + "\n"
			}
		}
		r := &Report{draft: draftOf(t, recording)}
		dumps.WantMatches(t, r.draft.String(), want, `node_bandwidth = "125MB/s"`)
		if cause := r.runWith(t, "duration=3s").Strategies[0].Cause(); cause != nil {
			t.Errorf("with one BRPOP for every %d jobs: %s", popEvery, cause.Message)
		}
	}
}

// A slow read that is too rare to be recorded is still modeled from INFO, with its
// key taken from SLOWLOG.
func TestRareSlowCommand(t *testing.T) {
	for _, recorded := range []string{"", dumps.MonitorOutput("1", `"GET" "a:1"`, `"GET" "a:2"`)} {
		d := draftOf(t, dumps.Member("1", "", "0-16383"),
			dumps.InfoPair("1", 10_000)+"cmdstat_smembers:calls=2,usec=40000\n", recorded,
			"12\n1797982331\n20000\nSMEMBERS\nall:users\n10.0.0.9:1\n\n")
		dumps.WantMatches(t, reportText(&Report{draft: d}, ""),
			"SLOW COMMAND SMEMBERS all:users blocks .* for 20 ms per call, once every 5 s")
	}
}
