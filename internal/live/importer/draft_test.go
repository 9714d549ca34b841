package importer

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/live/evidence"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/dumps"
	"hotslot/internal/testutil/tier"
	"hotslot/sim/slots"
)

// validScenario imports the texts, checks that the resulting scenario is valid, and
// returns it.
func validScenario(t *testing.T, texts ...string) string {
	t.Helper()
	e, err := importTexts(t, texts...)
	if err != nil {
		t.Fatal(err)
	}
	text := NewDraft(e, Options{}).String()
	if _, err := scenario.Parse("x", []byte(text), scenario.Options{}); err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	return text
}

// Primaries may have unequal numbers of replicas.
func TestUnequalReplicas(t *testing.T) {
	text := validScenario(t,
		dumps.Member("1", "", "0-8191")+dumps.Member("2", "", "8192-16383")+dumps.Member("3", "2", ""))
	dumps.WantContains(t, text, "replicas = [0, 1]")
}

// A primary without slots only redirects, so its load must not be attributed to keys
// of its own.
func TestBusyPrimaryWithoutSlots(t *testing.T) {
	text := validScenario(t,
		dumps.Member("1", "", "0-8191")+dumps.Member("2", "", "8192-16383")+dumps.Member("3", "", ""),
		dumps.InfoPair("1", 1000), dumps.InfoPair("2", 1000), dumps.InfoPair("3", 5000))
	if !strings.Contains(text, "GET 700/s") || strings.Contains(text, "busy-") {
		t.Errorf("want 700 ops/s spread over all keys:\n%s", text)
	}
}

// Module commands keep their names and times. Beyond the number that a scenario can
// declare, the cheapest share one name.
func TestManyModuleCommands(t *testing.T) {
	info := dumps.InfoPair("1", 10_000)
	for i := range 10 {
		info += fmt.Sprintf("cmdstat_mod.put%d:calls=1000,usec=%d\n", i, 1000*(i+1))
	}
	text := validScenario(t, dumps.Member("1", "", "0-16383"), info)
	dumps.WantContains(t, text, `custom_writes = { "mod.put3" = "4us",`, `"mod.put9" = "10us", unknown-write = "2us" }`,
		"unknown-write = 0.15")
}

// Back-to-back commands from one client form a pipeline, of which each primary sees
// only a part.
func TestPipelines(t *testing.T) {
	var texts []string
	for _, digit := range []string{"1", "2"} {
		text := "10.0.0." + digit + ":6379> monitor\n"
		for i := range 400 { // ten at a time, 3 µs apart
			text += fmt.Sprintf("1797982993.%06d [0 10.0.0.9:58776] \"GET\" \"product:%d\"\n",
				2000*(i/10)+3*(i%10), i*7919%1000)
		}
		texts = append(texts, text)
	}
	text := validScenario(t, append(texts, dumps.Member("1", "", "0-8191")+dumps.Member("2", "", "8192-16383"))...)
	dumps.WantContains(t, text, "clump = 20", "pipelined = true")
}

// The size of values that are only read is estimated from the output bytes.
func TestSizesOfReplies(t *testing.T) {
	info := strings.Replace(strings.Replace(dumps.InfoPair("1", 1000), "cmdstat",
		"total_net_output_bytes:0\ncmdstat", 1),
		":2\ncmdstat", ":2\ntotal_net_output_bytes:2007000\ncmdstat", 1)
	text := validScenario(t, dumps.Member("1", "", "0-16383"), info,
		dumps.MonitorOutput("1", `"GET" "a:1"`, `"GET" "a:2"`, `"GET" "a:3"`))
	if !strings.Contains(text, "value_size = 2000 ") {
		t.Errorf("wrong value_size in\n%s", text)
	}
}

// A % in a key name must not be treated as a pattern verb, even if the user asks to keep it.
func TestNamesWithPercent(t *testing.T) {
	for _, key := range []string{"page:%2Fhome", "100%done", "%"} {
		e := draftOf(t, dumps.MonitorOutput("1", `"GET" "`+key+`"`)).Evidence
		d := NewDraft(e, Options{Keep: strings.Split(key, ":")})
		if !isValidScenario(d.String()) || slots.Of(d.Workloads[0].Keys[0]) != slots.Of(key) {
			t.Errorf("%s is lost in\n%s", key, d)
		}
	}
}

// Keys of a batch that share a slot still do so in the scenario, even if their names
// differ in a word rather than a number.
func TestBatchOfNames(t *testing.T) {
	for users, pattern := range map[int]string{
		1:    `"user:\{key\d+\}:name:%d"`,
		1000: `"user:\{%t\}:name:%d" [^[]* same_slot = true`,
	} {
		var commands []string
		for i := range 1000 {
			commands = append(commands, fmt.Sprintf(`"MGET" "user:{%d}:name" "user:{%[1]d}:city"`, i%users))
		}
		dumps.WantMatches(t, validScenario(t, dumps.MonitorOutput("1", commands...)), pattern, "size = 2 ")
	}
}

// The scenario uses the profile of the most common client library, or asks the user
// if there is no profile.
func TestLibrary(t *testing.T) {
	for library, want := range map[string]string{
		"lib-name=go-redis(,go1.21.3) lib-ver=9.5.1":  `library   = "go-redis@9.7"`,
		"lib-name=go-redis(,go1.24.0) lib-ver=9.11.0": `library   = "go-redis@9.7"`,
		"lib-name=go-redis(,go1.26.0) lib-ver=9.30.0": `library   = "go-redis@9.23"`,
		"lib-name=GlidePy lib-ver=2.1.0":              `library   = "valkey-glide@2.5"`,
		"lib-name=hiredis-rb lib-ver=1":               "check client.library",
		"lib-name= lib-ver=":                          "check client.library",
	} {
		e, err := importTexts(t, dumps.Member("1", "", "0-16383"),
			"id=7 addr=10.0.0.9:60780 name=shop flags=r cmd=get "+library+"\n"+
				"id=8 addr=10.0.0.9:60781 name=shop flags=r cmd=get "+library+"\n")
		if err != nil {
			t.Fatal(err)
		}
		text := NewDraft(e, Options{}).String()
		if _, err := scenario.Parse("x", []byte(text), scenario.Options{}); err != nil ||
			!strings.Contains(text, want) ||
			strings.Contains(text, "check client.library") != strings.HasPrefix(want, "check") {
			t.Errorf("%s: %v, no %s in\n%s", library, err, want, text)
		}
	}
}

// A busy hash tag is a hot slot. It is a hot key only if one key gets nearly all of its
// commands, and gets them on its own.
func TestHotKeyOrHashTag(t *testing.T) {
	for _, tt := range []struct{ first, second, want string }{
		{`"GET" "{q}wait"`, `"GET" "{q}wait"`, "{q}wait"},
		{`"GET" "{q}wait"`, `"GET" "{q}active"`, ""},
		{`"EVALSHA" "abc" "2" "{q}wait" "{q}id"`, `"BRPOPLPUSH" "{q}wait" "{q}active" "5"`, ""},
	} {
		commands := slices.Repeat([]string{tt.first, tt.first, tt.second}, 200)
		hot := draftOf(t, dumps.MonitorOutput("1", commands...)).hotSlots()[0]
		if hot.isOneKey != (hot.key == tt.want) || hot.slot != int(slots.Of("q")) {
			t.Errorf("%s and %s: got %+v, want the key %q", tt.first, tt.second, hot, tt.want)
		}
	}
	const report = `[{"key":"{q}a","db":0,"qps":400},{"key":"{q}b","db":0,"qps":300}]`
	if hot := draftOf(t, dumps.InfoPair("1", 10_000), report).hotSlots()[0]; hot.isOneKey ||
		hot.slot != int(slots.Of("q")) {
		t.Errorf("with HOTKEYS: got %+v, want a hot slot", hot)
	}
}

// Each busy hash tag keeps its number of keys.
func TestCountOfTaggedKeys(t *testing.T) {
	var commands []string
	for i := range 900 {
		commands = append(commands, fmt.Sprintf(`"GET" "{user:%d}:item:%d"`, i%10, i/10%30))
	}
	text := validScenario(t, dumps.Member("1", "", "0-16383"), dumps.MonitorOutput("1", commands...))
	dumps.WantMatches(t, text, `("\{user:key\d+\}:item:%d" # MONITOR count = 30 .*){10}`)
	if strings.Contains(text, "popularity") {
		t.Errorf("all keys are used equally:\n%s", text)
	}
}

// Tenants that are not hot share a workload, even for batches, and the busier ones keep their slots.
func TestManyTenants(t *testing.T) {
	var commands []string
	for i := range 1000 {
		tenant := fmt.Sprint("t", i)
		if i%25 == 0 {
			tenant = "b"
		}
		commands = append(commands, fmt.Sprintf(`"MGET" "{%s}:doc:%d" "{%[1]s}:doc:0"`, tenant, i+1))
	}
	dumps.WantMatches(t, validScenario(t, dumps.MonitorOutput("1", commands...)), `!(\[workload\..*){2}`,
		`"\{%t\}:doc:%d"`, "same_slot = true", `slots = \[3300\]`, `tag_weights = \[40.0, 96\d`)
}

// A read of a large collection is modeled as slow even if most calls of the same
// command are fast.
func TestLargeCollectionAmongSmallOnes(t *testing.T) {
	for command, kind := range map[string]string{"HGETALL": "hash", "LRANGE": "list"} {
		var commands []string
		for i := range 1000 {
			commands = append(commands, fmt.Sprintf(`"%s" "user:%d"`, command, i))
			if i%100 == 0 {
				commands = append(commands, fmt.Sprintf(`"%s" "catalog"`, command))
			}
		}
		// Over ten seconds, 10,000 calls take 5 µs each and 100 take 3 ms each. The slow
		// ones return 8,000 elements of 50 bytes with their framing, which for a hash includes the field.
		info := func(at int) string {
			return fmt.Sprintf("10.0.0.1:6379> info all\nredis_version:7.0.15\nserver_time_usec:%d\n"+
				"used_cpu_sys_main_thread:0 used_cpu_user_main_thread:%v\n"+
				"total_net_output_bytes:%d\ncmdstat_%[4]s:calls=%d,usec=%d\n"+
				"latency_percentiles_usec_%[4]s:p50=5.0,p99=3000.0\n",
				1_797_982_993_000_000+at*10_000_000, 1+0.8*float64(at), 1+41_000_000*at, strings.ToLower(command),
				1+10_100*at,
				1+350_000*at)
		}
		text := validScenario(t, dumps.Member("1", "", "0-16383"), info(0)+info(1),
			dumps.MonitorOutput("1", commands...),
			"# Scanning the entire keyspace to find biggest keys\n\nBiggest   "+kind+
				" found '\"catalog\"' has 8000 items\n")

		dumps.WantContains(t, text, `element = "0.374us"`, "elements = 8000",
			"mix = { "+strings.ToLower(command)+" = 1 }",
			map[string]string{"hash": "value_size = 29", "list": "value_size = 43"}[kind],
			map[string]string{"hash": `hgetall = "5us"`, "list": "counts = { lrange = 8000 }"}[kind])
	}
}

// If a node reads ten commands at a time, each command is charged 10% of the cost of the
// read system call.
func TestPipelining(t *testing.T) {
	text := ""
	for i := range 2 {
		text += fmt.Sprintf("redis_version:7.0.15\nserver_time_usec:%d\n"+
			"used_cpu_sys_main_thread:0 used_cpu_user_main_thread:%d\ntotal_reads_processed:%d\n"+
			"cmdstat_get:calls=%d,usec=%d\n", 1_797_982_993_000_000+i*10_000_000, 1+i, 1+10_000*i, 1+100_000*i,
			1+200_000*i)
	}
	text = validScenario(t, dumps.Member("1", "", "0-16383"), "10.0.0.1:6379> info all\n"+text)
	dumps.WantContains(t, text, "pipelined = true", "78.5 µs of overhead per socket read", "connections = 1")
}

// draftOf imports the texts and returns the draft.
func draftOf(t *testing.T, texts ...string) *Draft {
	t.Helper()
	e, err := importTexts(t, texts...)
	if err != nil {
		t.Fatal(err)
	}
	return NewDraft(e, Options{})
}

// An unsupported server setting produces a note, and the scenario stays valid.
func TestSettings(t *testing.T) {
	d := draftOf(t, dumps.Member("1", "", "0-16383"),
		"maxmemory\n1024000\nmaxmemory-policy\nallkeys-new\nappendonly\nyes\nappendfsync\nno\n"+
			"cluster-node-timeout\n5000\nio-threads\nhunter2\n")
	text := d.String() + strings.Join(d.Notes, "\n")
	dumps.WantContains(t, text, "appendonly = true", `appendfsync = "no"`, `node_timeout = "5s"`,
		"maxmemory-policy allkeys-new is not simulated")
	if !isValidScenario(d.String()) || strings.Contains(text, "hunter2") {
		t.Error(text)
	}
}

// A recording continues past a malformed line and past a multi-megabyte value.
func TestUnusualLinesInRecording(t *testing.T) {
	d := draftOf(t, dumps.MonitorOutput("1", `"GET" "a"`+"\nnoise", `"SET" "a" "`+strings.Repeat("x", 2<<20)+`"`))
	dumps.WantContains(t, d.String()+strings.Join(d.Notes, "\n"), "value_size = 2097152",
		"0:3: not a valid recorded command")
	if n := len(d.Recordings); n != 1 {
		t.Errorf("%d recordings", n)
	}
}

// Drafting must not modify the recording.
func TestWorkloadsAreRepeatable(t *testing.T) {
	var text strings.Builder
	for i := range 260 {
		fmt.Fprintf(&text, "1790090040.%06d [0 10.0.0.9:5000] \"get\" \"user:x%c\"\n", 3000*i, 'a'+i%26)
	}
	e := draftOf(t, text.String()).Evidence
	if first, second := workloadsOf(e), workloadsOf(e); !reflect.DeepEqual(first, second) {
		t.Errorf("got %+v, and then %+v", first, second)
	}
}

// recordedRate returns the total rate of the workloads, which a draft replaces with a
// placeholder if the recording is short.
func recordedRate(e *evidence.Evidence) float64 { return (&Draft{Workloads: workloadsOf(e)}).rate() }

// The rates of two logs add up if the logs cover the same time.
func TestConcurrentRecordings(t *testing.T) {
	for from, want := range map[int]float64{0: 0.4, 100: 0.2} {
		const log = "time,command,key\n%d,GET,a\n%d,GET,b\n"
		d := draftOf(t, dumps.Member("1", "", "0-8191")+dumps.Member("2", "", "8192-16383"), fmt.Sprintf(log, 0, 10),
			fmt.Sprintf(log, from, from+10))
		if rate := recordedRate(d.Evidence); math.Abs(rate-want) > 1e-9 {
			t.Errorf("from %d s on: %v ops/s, want %v", from, rate, want)
		}
	}
}

// Without MONITOR, the hot spot comes from HOTKEYS and similar commands, but only if
// a key or slot stands out.
func TestHotSpotWithoutMonitor(t *testing.T) {
	const scan = "# Scanning the entire keyspace\nhot key found with counter: %d\tkeyname: \"b\"\n" +
		"hot key found with counter: 20\tkeyname: \"c\"\n"
	nodes := dumps.Member("1", "", "0-8191") + dumps.Member("2", "", "8192-16383")
	even := dumps.InfoPair("1", 10_000) + dumps.InfoPair("2", 10_000)
	uneven := dumps.InfoPair("1", 30_000) + dumps.InfoPair("2", 10_000)
	for _, tt := range []struct{ nodes, info, tool, want string }{
		{nodes, even, "key\nb\ndb\n0\nqps\n400\n", "20% on key b (slot 3300)"},
		{nodes, even, `[{"key":"b","db":0,"qps":400},{"key":"c","db":0,"qps":9}]`, "20% on key b (slot 3300)"},
		{nodes, even, "1) 1# \"key\" => \"b\"\n   2# \"db\" => (integer) 0\n   3# \"qps\" => (integer) 400\n",
			"20% on key b (slot 3300)"},
		{nodes, dumps.InfoPair("1", 1e6) + dumps.InfoPair("2", 1e6), "7\nkey-count\n1\ncpu-usec\n1001000\n",
			"25% in slot 7"},
		{nodes, uneven, "tracking-active\n0\nall-commands-all-slots-us\n10\nby-cpu-time-us\nb\n9\n",
			"68% on key b (slot 3300)"}, // 90% of a node that has 75% of the load
		{nodes, uneven, fmt.Sprintf(scan, 160), "50% on key b (slot 3300)"},
		{nodes, uneven, fmt.Sprintf(scan, 22), ""},
	} {
		if hot := hottest(draftOf(t, tt.nodes, tt.info, tt.tool)); hot != tt.want {
			t.Errorf("%q: got %v, want %s", tt.tool, hot, tt.want)
		}
	}
}

// The hot key's share of the load is correct even if only the busiest primary was recorded.
func TestOneRecording(t *testing.T) {
	tier.Slow(t)
	d := draftOf(t, dumps.ReadFile(t, "testdata/hot-key/cluster-nodes.txt"),
		dumps.ReadFile(t, "testdata/hot-key/monitor-7002.txt.gz"))
	if !similar(hottest(d), "40% on key views:home (slot 9702)") || !d.HasLocalClients() {
		t.Errorf("got %v; clients are local: %v", hottest(d), d.HasLocalClients())
	}
}

// A five-minute burst is the daily peak even though its hourly mean is low.
func TestShortPeak(t *testing.T) {
	var calls []string
	for i := range 289 {
		calls = append(calls, fmt.Sprintf(`[%d,"%d"]`, 1797897600+300*i, 300_000*(i+4*(i/150))))
	}
	d := draftOf(t, `{"data":{"result":[`+
		dumps.Series("redis_commands_total", "get", "redis", "10.0.0.1:6379", calls...)+`]}}`)
	dumps.WantContains(t, d.String(), "5,000 ops/s")
}

// constantWords are the parts of the keys in testdata that an import would otherwise hide.
var constantWords = []string{"views", "home", "tenant", "42"}

// workloadsOf returns the workloads of e before a draft scales them.
func workloadsOf(e *evidence.Evidence) []Workload {
	return estimate(e, Options{Keep: constantWords}).Workloads
}

// hottest describes the hot key or slot of d, or returns "".
func hottest(d *Draft) string {
	switch hot := d.hotSlots(); {
	case len(hot) == 0:
		return ""
	case hot[0].isOneKey && hot[0].key != "":
		return fmt.Sprintf("%.0f%% on key %s (slot %d)", 100*hot[0].share, hot[0].key, hot[0].slot)
	default:
		return fmt.Sprintf("%.0f%% in slot %d", 100*hot[0].share, hot[0].slot)
	}
}

// Over loopback, socket work is counted once: as client CPU time if there are many
// processes, and as latency otherwise.
func TestSocketsOfLocalClients(t *testing.T) {
	const client = "id=1 addr=127.0.0.1:5000 name=%s flags=N cmd=get\n"
	node, info := dumps.Member("1", "", "0-16383"), dumps.InfoPair("1", 10_000)
	dumps.WantContains(t, validScenario(t, node, info, fmt.Sprintf(client+client, "a", "b")),
		`latency = "lognormal(10us, 70us)"`, `cpu_per_command = "64.3us"`)
	one := validScenario(t, node, info, fmt.Sprintf(client+client, "a", "a"))
	if dumps.WantContains(t, one, `latency = "lognormal(42.2us, 102us)"`); strings.Contains(one, "cpu_per_command") {
		t.Errorf("a single client process would limit the throughput of\n%s", one)
	}
}

// A measurement of the nodes replaces the catalog's estimate of the node type's speed.
func TestMeasurementReplacesPublishedSpeed(t *testing.T) {
	for _, tt := range []struct {
		text     string
		measured bool
	}{
		{"", false},
		{dumps.BusyCache.Samples(6379), true},
		{`{"ALL STATS": {"Totals": {"Ops/sec": 90000}}}`, true},
	} {
		s, err := scenario.Parse("x", []byte(draftOf(t, dumps.TwoShards, "10.0.0.1:6379> info\n"+tt.text).String()),
			scenario.Options{Set: []string{"node.type=cache.r7g.large"}})
		if err != nil {
			t.Fatal(err)
		}
		if speed := s.Strategies[0].Settings.Node.Speed; (speed.Low == speed.High) != tt.measured {
			t.Errorf("with %.30q: got the speed %+v", tt.text, speed)
		}
	}
}

// A recording in which every key has words of its own keeps its whole load.
func TestManyPatterns(t *testing.T) {
	tier.Slow(t)
	d := draftOf(t, dumps.DistinctPatterns(6000))
	if math.Abs(d.rate()-1000) > 1 || len(d.Workloads) != 1 {
		t.Errorf("%v ops/s in\n%s", d.rate(), d)
	}
}

// Output that cannot be traced to the reads of a key does not make that key big.
func TestUnexplainedOutput(t *testing.T) {
	commands := append(slices.Repeat([]string{`"EVALSHA" "ab" "1" "a"`}, 900),
		slices.Repeat([]string{`"GET" "b"`}, 100)...)
	for _, counted := range []map[string]dumps.Rate{{"evalsha": {900, 20}, "get": {100, 1}}, {"info": {10, 50}}} {
		node := dumps.Activity{CPU: 0.1, Commands: counted, Extra: "total_net_output_bytes:9000000000\n"}
		dumps.WantMatches(t, validScenario(t, node.Sample(6379, 900), dumps.MonitorOutput("1", commands...)),
			"!value_size")
	}
}

// A rare kind of command is not averaged with the common ones, and does not change them.
func TestRareCommands(t *testing.T) {
	tier.Slow(t)
	const script = `"EVALSHA" "ab" "1" "a:#"` + "\n" + `1797982993.000000 [0 lua] "SET" "a:#" "x" "EX" "5"`
	for _, tt := range []struct {
		common, rare, want string
	}{
		{`"SET" "page:#" "xx"`, `"SET" "page:home" "` + strings.Repeat("x", 100_000) + `"`, "value_size = 2 "},
		{`"MGET" "{a}:#" "{a}:x#"`, `"MGET"` + strings.Repeat(` "{a}:1"`, 600), " size = 600 "},
		{script, `"EVALSHA_RO" "cd" "1" "a:#"`, `ttl = "5s"`},
		{`"EVALSHA" "cd" "1" "b"`, strings.Replace(script, `"1"`, `"0"`, 1), "!setex"},
		{`"GET" "{a}:#"`, `"SET" "{b}:#" "xxx"`, "!(value_size = .*){2}"},
		{`"PUBLISH" "a" "xxx"`, `"GET" "b"`, "value_size = 3 "},
		{`"GET" "a:#"`, `"MGET" "a:#" "b:#"`, `kind = "standalone"`},
		{`"GET" "flag.#"`, `"SET" "userProfile.#" "xx"`, `"flag\.%d" .* "userProfile\.%d"`},
		{`"EVALSHA" "cd" "2" "q:wait" "q:active"`, `"GET" "a"`, `97% in slot`},
		{`"GET" "user:u#:name"`, `"GET" "user:alice:doc:#"`, "!alice"},
	} {
		var commands []string
		all := append(slices.Repeat([]string{tt.common}, 700), slices.Repeat([]string{tt.rare}, 22)...)
		for i, command := range all {
			commands = append(commands, strings.ReplaceAll(command, "#", fmt.Sprint(i)))
		}
		dumps.WantMatches(t, validScenario(t, dumps.MonitorOutput("1", commands...)), tt.want)
	}
}

// With two samples of CLUSTER SLOT-STATS, a slot that was busy earlier is not hot, even if only the
// later sample lists it.
func TestEarlierSlotStats(t *testing.T) {
	e := draftOf(t, dumps.Member("1", "", "0-16383"), dumps.InfoPair("1", 10_000)).Evidence
	e.EarlierSlotStats = map[int]map[string]float64{7: {"cpu-usec": 15_000}, 8: {"cpu-usec": 15_000}}
	e.SlotStats = map[int]map[string]float64{7: {"cpu-usec": 15_000}, 8: {"cpu-usec": 20_000}, 9: {"cpu-usec": 15_001}}
	if got := hottest(NewDraft(e, Options{})); got != "25% in slot 8" {
		t.Errorf("got %s", got)
	}
}

// gets returns n recorded GETs that take turns among the keys.
func gets(n int, keys ...string) (commands []string) {
	for i := range n {
		commands = append(commands, fmt.Sprintf(`"GET" "%s"`, keys[i%len(keys)]))
	}
	return commands
}

// If several keys could hold a node's big values, only a source can say which of them do.
func TestOwnerOfBigValues(t *testing.T) {
	node := dumps.Activity{CPU: 0.1, Commands: map[string]dumps.Rate{"get": {1000, 2}},
		Extra: "total_net_output_bytes:90000000000\n"}
	info, monitor := node.Sample(6379, 900), dumps.MonitorOutput("1", gets(1000, "b", "c")...)
	dumps.WantMatches(t, validScenario(t, info, monitor), "!value_size", "no source shows which keys are big")
	const stats = "3300\nkey-count\n1\nnetwork-bytes-out\n999000\n7365\nkey-count\n1\nnetwork-bytes-out\n1000\n"
	dumps.WantMatches(t, validScenario(t, info, monitor, stats), `value_size = 199\d{3} .* value_size = 200 `)
}

// The time that it takes to copy a big value is not charged to the small ones.
func TestTimeOfBigValues(t *testing.T) {
	node := dumps.Activity{CPU: 0.1, Commands: map[string]dumps.Rate{"get": {1000, 52.5}, "incr": {100, 1}}}
	text := validScenario(t, node.Samples(6379), dumps.MonitorOutput("1", gets(1000, "b", "c")...),
		"Biggest string found 'b' has 500000 bytes\n")
	dumps.WantMatches(t, text, `per_byte_ns = 0\.2 `, `get = "2\.5us"`)
}

// A node without counters keeps its recorded share, even if the others counted a different load.
func TestRecordingWithoutCounters(t *testing.T) {
	d := draftOf(t, dumps.Member("1", "", "0-8191")+dumps.Member("2", "", "8192-16383"), dumps.InfoPair("1", 2000),
		dumps.MonitorOutput("1", gets(1000, "b", "c")...), dumps.MonitorOutput("2", gets(1000, "a")...))
	if got := hottest(d); got != "50% on key a (slot 15495)" {
		t.Errorf("got %s", got)
	}
}

// Each of two primaries holds 900 MB more than the workloads explain, and the setting is the total for the cluster.
func TestExtraDataIsForAllPrimaries(t *testing.T) {
	const used = "used_memory:1000000000\n"
	d := draftOf(t, dumps.Member("1", "", "0-8191")+dumps.Member("2", "", "8192-16383"),
		dumps.InfoPair("1", 10_000)+used, dumps.InfoPair("2", 10_000)+used)
	d.MatchMemory(100e6, 0.5)
	s, err := scenario.Parse("x", []byte(d.String()), scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if got := s.Strategies[0].Settings.Cluster.ExtraData; got != 1800e6 {
		t.Errorf("cluster.extra_data = %d, want 1.8 GB", got)
	}
}

// Extra data goes on every node, so it cannot reproduce one node that is much fuller than the others.
func TestUnevenMemory(t *testing.T) {
	for used, differences := range map[string]int{"900000000": 0, "3000000": 1} {
		d := draftOf(
			t,
			dumps.Member("1", "", "0-8191")+dumps.Member("2", "", "8192-16383"),
			dumps.InfoPair(
				"1",
				10_000,
			)+"used_memory:1000000000\n",
			dumps.InfoPair("2", 10_000)+"used_memory:"+used+"\n",
		)
		d.MatchMemory(1e6, 1)
		if len(d.Differences) != differences {
			t.Errorf("with %s bytes on the other node, got %q", used, d.Differences)
		}
	}
}

// A key that clients also use on its own stays with the tag of its scripts, so that both can be split.
func TestKeysOfQueue(t *testing.T) {
	var commands []string
	for i := range 400 {
		script := fmt.Sprintf(`"EVALSHA" "ab" "2" "{q}:marker" "{q}:%d"`, i)
		commands = append(commands, script, script, `"BZPOPMIN" "{q}:marker" "5"`)
	}
	dumps.WantMatches(t, validScenario(t, dumps.MonitorOutput("1", commands...)),
		`(keys = "\{key\d+\}:%d".*){2}`, "!popularity")
}

func TestScoresAreKept(t *testing.T) {
	for option, want := range map[string]bool{"": false, ` "WithScores"`: true} {
		monitor := dumps.MonitorOutput("1", slices.Repeat([]string{`"ZREVRANGE" "a" "0" "49"` + option}, 1000)...)
		if got := strings.Contains(validScenario(t, monitor), "with_scores"); got != want {
			t.Errorf("with the option %q, with_scores is %v", option, got)
		}
	}
}

// A range that asks for few elements does not read the whole collection, however long it takes.
func TestSlowShortRange(t *testing.T) {
	node := dumps.Activity{CPU: 0.3, Commands: map[string]dumps.Rate{"zrevrange": {1000, 200}}}
	monitor := dumps.MonitorOutput("1", slices.Repeat([]string{`"ZREVRANGE" "a" "0" "49"`}, 1000)...)
	dumps.WantMatches(t, validScenario(t, node.Samples(6379), monitor), "zrevrange = 50 ", `zrevrange = "200us"`)
}

func TestExtraDataHasTheMeasuredKeySize(t *testing.T) {
	const info = "used_memory:1000000000\nused_memory_dataset:900000000\ndb0:keys=3000000,expires=0,avg_ttl=0\n"
	d := draftOf(t, dumps.Member("1", "", "0-16383"), dumps.InfoPair("1", 10_000)+info)
	d.MatchMemory(100e6, 1)
	s, err := scenario.Parse("x", []byte(d.String()), scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if got := s.Strategies[0].Settings.Cluster.ExtraKeySize; got != 300 {
		t.Errorf("cluster.extra_key_size = %d, want 300", got)
	}
}
