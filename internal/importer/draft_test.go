package importer

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/scenario"
	"hotslot/sim/slots"
)

// member returns a CLUSTER NODES line for the node 10.0.0.digit. primary is the
// digit of its primary if it is a replica, and "" otherwise.
func member(digit, primary, slots string) string {
	role := "master -"
	if primary != "" {
		role = "slave " + strings.Repeat(primary, 40)
	}
	return fmt.Sprintf("%s 10.0.0.%s:6379@16379 %s 0 0 1 connected %s\n", strings.Repeat(digit, 40), digit, role, slots)
}

// infoPair returns two INFO replies taken ten seconds apart, between which the node
// served the given number of GETs.
func infoPair(digit string, gets int) string {
	text := ""
	for i := range 2 {
		text += fmt.Sprintf("10.0.0.%s:6379> info all\n# Server\nredis_version:7.0.15\nrun_id:%s\ntcp_port:6379\n"+
			"server_time_usec:%d\nused_cpu_sys_main_thread:0 used_cpu_user_main_thread:%d\n"+
			"cmdstat_get:calls=%d,usec=%d\n",
			digit, digit, 1_797_982_993_000_000+i*10_000_000, 1+i, 1000+gets*i, 2000+2*gets*i)
	}
	return text
}

// monitorOutput returns MONITOR output with the given commands one millisecond
// apart.
func monitorOutput(digit string, commands ...string) string {
	text := "10.0.0." + digit + ":6379> monitor\n"
	for i, command := range commands {
		text += fmt.Sprintf("%d.%06d [0 10.0.0.9:58776] %s\n", 1797982993+i/1000, i%1000*1000, command)
	}
	return text
}

// wantContains checks that text contains each of wants, ignoring differences in
// white space.
func wantContains(t *testing.T, text string, wants ...string) {
	t.Helper()
	plain := strings.Join(strings.Fields(text), " ")
	for _, want := range wants {
		if !strings.Contains(plain, want) {
			t.Errorf("no %s in\n%s", want, text)
		}
	}
}

// validScenario imports the texts, checks that the resulting scenario is valid, and
// returns it.
func validScenario(t *testing.T, texts ...string) string {
	t.Helper()
	e, err := importTexts(t, texts...)
	if err != nil {
		t.Fatal(err)
	}
	text := e.Draft(Options{}).String()
	if _, err := scenario.Parse("x", []byte(text), scenario.Options{}); err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	return text
}

// If primaries have unequal numbers of replicas, the scale-out strategy gives every
// primary the highest replica count.
func TestUnequalReplicas(t *testing.T) {
	text := validScenario(t, member("1", "", "0-8191")+member("2", "", "8192-16383")+member("3", "2", ""))
	wantContains(t, text, "replicas = [0, 1]", "cluster.replicas = 1")
}

// A primary without slots only redirects, so its load must not be attributed to keys
// of its own.
func TestBusyPrimaryWithoutSlots(t *testing.T) {
	text := validScenario(t, member("1", "", "0-8191")+member("2", "", "8192-16383")+member("3", "", ""),
		infoPair("1", 1000), infoPair("2", 1000), infoPair("3", 5000))
	if !strings.Contains(text, "GET 700/s") || strings.Contains(text, "busy-") {
		t.Errorf("want 700 ops/s spread over all keys:\n%s", text)
	}
}

// Module commands keep their names and times. Beyond the number that a scenario can
// declare, the cheapest share one name.
func TestManyModuleCommands(t *testing.T) {
	info := infoPair("1", 10_000)
	for i := range 10 {
		info += fmt.Sprintf("cmdstat_mod.put%d:calls=1000,usec=%d\n", i, 1000*(i+1))
	}
	text := validScenario(t, member("1", "", "0-16383"), info)
	wantContains(t, text, `custom_writes = { "mod.put3" = "4us",`, `"mod.put9" = "10us", unknown-write = "2us" }`,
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
	text := validScenario(t, append(texts, member("1", "", "0-8191")+member("2", "", "8192-16383"))...)
	wantContains(t, text, "clump = 20", "pipelined = true")
}

// The size of values that are only read is estimated from the output bytes.
func TestSizesOfReplies(t *testing.T) {
	info := strings.Replace(strings.Replace(infoPair("1", 1000), "cmdstat", "total_net_output_bytes:0\ncmdstat", 1),
		":2\ncmdstat", ":2\ntotal_net_output_bytes:2007000\ncmdstat", 1)
	text := validScenario(t, member("1", "", "0-16383"), info,
		monitorOutput("1", `"GET" "a:1"`, `"GET" "a:2"`, `"GET" "a:3"`))
	if !strings.Contains(text, "value_size = 2000 ") {
		t.Errorf("wrong value_size in\n%s", text)
	}
}

// A % in a key name must not be treated as a pattern verb.
func TestNamesWithPercent(t *testing.T) {
	nodes := member("1", "", "0-16383")
	for _, key := range []string{"page:%2Fhome", "100%done", "%"} {
		text := validScenario(t, nodes,
			monitorOutput("1", `"GET" "`+key+`"`, `"SET" "`+key+`" "x"`, `"GET" "user:1"`, `"GET" "user:2"`))
		if want := `= ["` + key + `"]`; !strings.Contains(text, want) {
			t.Errorf("no %s in\n%s", want, text)
		}
		text = validScenario(t, nodes, monitorOutput("1", `"INCR" "`+key+`"`))
		if !strings.Contains(text, `= "`+key+`"`) {
			t.Errorf("no counter %s in\n%s", key, text)
		}
		validScenario(t, nodes, monitorOutput("1", `"GET" "`+key+`:1"`, `"GET" "`+key+`:2"`))
	}
}

// Keys of a batch that share a slot still do so in the scenario, even if their names
// differ in a word rather than a number.
func TestBatchOfNames(t *testing.T) {
	for pattern, command := range map[string]string{
		"{a}:name:%f":       `"MGET" "{a}:name" "{a}:city"`,
		"{name}:%f":         `"MGET" "name" "name"`,
		"user:{%d}:name:%f": `"MGET" "user:{1}:name" "user:{1}:city"`,
	} {
		wantContains(t, validScenario(t, member("1", "", "0-16383"),
			monitorOutput("1", command, strings.ReplaceAll(command, "1", "2"))), `"`+pattern+`"`)
	}
}

// JSON is recognized anywhere in a file.
func TestJSONAfterOtherOutput(t *testing.T) {
	series := func(name, cmd string) string {
		return fmt.Sprintf(
			`{"status":"success","data":{"result":[{"metric":{"__name__":%q,"cmd":%q,"instance":"10.0.0.1:6379"},`+
				`"values":[[1797900000,"10"],[1797900100,"20"]]}]}}`+"\n", name, cmd)
	}
	e, err := importTexts(t, member("1", "", "0-16383")+"\n"+series("redis_cpu_user_main_thread_seconds_total", "")+
		series("redis_commands_total", "get")+`["maxmemory", "1024000"]`+"\n")
	if err != nil {
		t.Fatal(err)
	}
	l := e.Nodes[0].Load
	if l == nil || l.CPU != 0.1 || l.Calls["get"].Calls != 0.1 || len(e.Config["maxmemory"]) != 1 {
		t.Errorf("got %+v, settings %v", l, e.Config)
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
		e, err := importTexts(t, member("1", "", "0-16383"),
			"id=7 addr=10.0.0.9:60780 name=shop flags=r cmd=get "+library+"\n"+
				"id=8 addr=10.0.0.9:60781 name=shop flags=r cmd=get "+library+"\n")
		if err != nil {
			t.Fatal(err)
		}
		text := e.Draft(Options{}).String()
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
		hot := draftOf(t, monitorOutput("1", commands...)).HotSpot
		if hot.Key != tt.want || hot.Slot != int(slots.Of("q")) {
			t.Errorf("%s and %s: got %+v, want the key %q", tt.first, tt.second, hot, tt.want)
		}
	}
	const report = `[{"key":"{q}a","db":0,"qps":400},{"key":"{q}b","db":0,"qps":300}]`
	if hot := draftOf(t, infoPair("1", 10_000), report).HotSpot; hot.Key != "" || hot.Slot != int(slots.Of("q")) {
		t.Errorf("with HOTKEYS: got %+v, want a hot slot", hot)
	}
}

// Subcommands count toward their parent command.
func TestSubcommandsAreMerged(t *testing.T) {
	to := newSample()
	to.Commands["xgroup|create"], to.Commands["xgroup|destroy"] = Calls{30, 300}, Calls{10, 500}
	if c := loadFromDelta(newSample(), to, 10).Calls["xgroup"]; c != (Calls{4, 80}) {
		t.Errorf("got %+v, want 4 calls/s totaling 80 µs", c)
	}
}

// The key count of a pattern with a tag and a number is the product of the two
// counts.
func TestCountOfTaggedKeys(t *testing.T) {
	var commands []string
	for i := range 900 {
		commands = append(commands, fmt.Sprintf(`"GET" "{user:%d}:item:%d"`, i%10, i/10%30))
	}
	text := validScenario(t, member("1", "", "0-16383"), monitorOutput("1", commands...))
	wantContains(t, text, `"{user:%t}:item:%d"`, "count = 300 ", "tags = 10")
	if strings.Contains(text, "popularity") {
		t.Errorf("all keys are used equally:\n%s", text)
	}
}

// Eviction drops the least used keys without changing the statistics.
func TestEvictKeys(t *testing.T) {
	var commands []string
	for i := range 100 {
		for range 2 + 10*(i/90) {
			commands = append(commands, fmt.Sprintf(`"GET" "item:%d"`, i))
		}
	}
	e, err := importTexts(t, member("1", "", "0-16383"), monitorOutput("1", commands...))
	if err != nil {
		t.Fatal(err)
	}
	before := e.families()[0]
	recorded := e.Recordings[0]
	recorded.evictKeys(50)
	after := e.families()[0]
	if len(recorded.keys) != 10 || after.tally != before.tally || after.sumSquares != before.sumSquares {
		t.Errorf("%d keys are left, %+v and not %+v", len(recorded.keys), after.tally, before.tally)
	}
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
		// ones return 8,000 elements of 43 bytes.
		info := func(at int) string {
			return fmt.Sprintf("10.0.0.1:6379> info all\nredis_version:7.0.15\nserver_time_usec:%d\n"+
				"used_cpu_sys_main_thread:0 used_cpu_user_main_thread:%v\n"+
				"total_net_output_bytes:%d\ncmdstat_%[4]s:calls=%d,usec=%d\n"+
				"latency_percentiles_usec_%[4]s:p50=5.0,p99=3000.0\n",
				1_797_982_993_000_000+at*10_000_000, 1+0.8*float64(at), 1+41_000_000*at, strings.ToLower(command),
				1+10_100*at,
				1+350_000*at)
		}
		text := validScenario(t, member("1", "", "0-16383"), info(0)+info(1), monitorOutput("1", commands...),
			"# Scanning the entire keyspace to find biggest keys\n\nBiggest   "+kind+
				" found '\"catalog\"' has 8000 items\n")

		wantContains(t, text, `element = "0.374us"`, "elements = 8000", "mix = { "+strings.ToLower(command)+" = 1 }",
			"value_size = 42",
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
	text = validScenario(t, member("1", "", "0-16383"), "10.0.0.1:6379> info all\n"+text)
	wantContains(t, text, "pipelined = true", "78.5 µs of overhead per socket read", "connections = 1")
}

// draftOf imports the texts and returns the draft.
func draftOf(t *testing.T, texts ...string) *Draft {
	t.Helper()
	e, err := importTexts(t, texts...)
	if err != nil {
		t.Fatal(err)
	}
	return e.Draft(Options{})
}

// An unsupported server setting produces a note, and the scenario stays valid.
func TestSettings(t *testing.T) {
	d := draftOf(t, member("1", "", "0-16383"),
		"maxmemory\n1024000\nmaxmemory-policy\nallkeys-new\nappendonly\nyes\nappendfsync\nno\n"+
			"cluster-node-timeout\n5000\nio-threads\nhunter2\n")
	text := d.String() + strings.Join(d.Evidence.Notes, "\n")
	wantContains(t, text, "appendonly = true", `appendfsync = "no"`, `node_timeout = "5s"`,
		"maxmemory-policy allkeys-new is not simulated")
	if !isValidScenario(d.String()) || strings.Contains(text, "hunter2") {
		t.Error(text)
	}
}

// Keys that follow no numeric pattern use bounded memory. Their load is kept, but
// rare keys are not named.
func TestManyPatterns(t *testing.T) {
	var text strings.Builder
	letters := func(r rune) rune { return r - '0' + 'g' }
	for i := range 3 * maxPatterns {
		fmt.Fprintf(&text, "%.6f [0 10.0.0.9:1] \"GET\" \"%s:%[2]s:token\"\n",
			1e9+float64(i)/1000, strings.Map(letters, fmt.Sprint(i)))
	}
	d := draftOf(t, text.String())
	n := len(d.Evidence.Recordings[0].patterns)
	if n > 2*maxPatterns+1 || math.Abs(d.rate()-1000) > 1 || strings.Contains(d.String(), "token") {
		t.Errorf("%d patterns, %v ops/s in\n%s", n, d.rate(), d)
	}
}

// A recording continues past a malformed line and past a multi-megabyte value.
func TestUnusualLinesInRecording(t *testing.T) {
	d := draftOf(t, monitorOutput("1", `"GET" "a"`+"\nnoise", `"SET" "a" "`+strings.Repeat("x", 2<<20)+`"`))
	wantContains(t, d.String()+strings.Join(d.Evidence.Notes, "\n"), "value_size = 2097152",
		"0:3: not a valid recorded command")
	if n := len(d.Evidence.Recordings); n != 1 {
		t.Errorf("%d recordings", n)
	}
}

// Merging patterns that differ in one word must not modify the recording.
func TestWorkloadsAreRepeatable(t *testing.T) {
	var text strings.Builder
	for i := range 260 {
		fmt.Fprintf(&text, "1790090040.%06d [0 10.0.0.9:5000] \"get\" \"user:x%c\"\n", 3000*i, 'a'+i%26)
	}
	e := draftOf(t, text.String()).Evidence
	if first, second := e.Workloads(), e.Workloads(); !reflect.DeepEqual(first, second) {
		t.Errorf("got %+v, and then %+v", first, second)
	}
}

// recordedRate returns the total rate of the workloads, which a draft replaces with a
// placeholder if the recording is short.
func recordedRate(e *Evidence) float64 { return (&Draft{Workloads: e.Workloads()}).rate() }

// The rates of two logs add up if the logs cover the same time.
func TestConcurrentRecordings(t *testing.T) {
	for from, want := range map[int]float64{0: 0.4, 100: 0.2} {
		const log = "time,command,key\n%d,GET,a\n%d,GET,b\n"
		d := draftOf(t, member("1", "", "0-8191")+member("2", "", "8192-16383"), fmt.Sprintf(log, 0, 10),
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
	nodes := member("1", "", "0-8191") + member("2", "", "8192-16383")
	even, uneven := infoPair("1", 10_000)+infoPair("2", 10_000), infoPair("1", 30_000)+infoPair("2", 10_000)
	for _, tt := range []struct{ nodes, info, tool, want string }{
		{nodes, even, "key\nb\ndb\n0\nqps\n400\n", "20% on key b (slot 3300)"},
		{nodes, even, `[{"key":"b","db":0,"qps":400},{"key":"c","db":0,"qps":9}]`, "20% on key b (slot 3300)"},
		{nodes, even, "1) 1# \"key\" => \"b\"\n   2# \"db\" => (integer) 0\n   3# \"qps\" => (integer) 400\n",
			"20% on key b (slot 3300)"},
		// so little CPU time could be due to a single preemption
		{nodes, even, "7\nkey-count\n1\ncpu-usec\n11000\n", ""},
		{nodes, infoPair("1", 1e6) + infoPair("2", 1e6), "7\nkey-count\n1\ncpu-usec\n1001000\n", "25% in slot 7"},
		{nodes, uneven, "tracking-active\n0\nall-commands-all-slots-us\n10\nby-cpu-time-us\nb\n9\n",
			"50% on key b (slot 3300)"},
		{nodes, uneven, fmt.Sprintf(scan, 160), "50% on key b (slot 3300)"},
		{nodes, uneven, fmt.Sprintf(scan, 22), ""},
		{nodes, "", fmt.Sprintf(scan, 160), "slot 3300 is hot"},
		{strings.Replace(nodes, "8191", "8191 [7->-"+strings.Repeat("2", 40)+"]", 1),
			even + "cmdstat_asking:calls=4000,usec=1\n", "",
			"20% in slot 7"},
	} {
		hot := draftOf(t, tt.nodes, tt.info, tt.tool).HotSpot
		if hot.Slot >= 0 && hot.String() != tt.want || hot.Slot < 0 && tt.want != "" {
			t.Errorf("%q: got %v, want %s", tt.tool, hot, tt.want)
		}
	}
}

// A slow read that is too rare to be recorded is still modeled from INFO, with its
// key taken from SLOWLOG.
func TestRareSlowCommand(t *testing.T) {
	for _, recorded := range []string{"", monitorOutput("1", `"GET" "a:1"`, `"GET" "a:2"`)} {
		d := draftOf(t, member("1", "", "0-16383"),
			infoPair("1", 10_000)+"cmdstat_smembers:calls=2,usec=40000\n", recorded,
			"12\n1797982331\n20000\nSMEMBERS\nall:users\n10.0.0.9:1\n\n")
		wantMatches(t, reportText(&Report{draft: d}, ""),
			"SLOW COMMAND SMEMBERS all:users blocks .* for 20 ms per call, once every 5 s")
	}
}

// The hot key's share of the load is correct even if only the busiest primary was recorded.
func TestOneRecording(t *testing.T) {
	d := draftOf(t, readTestFile(t, "testdata/hot-key/cluster-nodes.txt"),
		readTestFile(t, "testdata/hot-key/monitor-7002.txt.gz"))
	if !similar(d.HotSpot.String(), "40% on key views:home (slot 9702)") || !d.Evidence.hasLocalClients() {
		t.Errorf("got %v; clients are local: %v", d.HotSpot, d.Evidence.hasLocalClients())
	}
}

// A five-minute burst is the daily peak even though its hourly mean is low.
func TestShortPeak(t *testing.T) {
	var calls []string
	for i := range 289 {
		calls = append(calls, fmt.Sprintf(`[%d,"%d"]`, 1797897600+300*i, 300_000*(i+4*(i/150))))
	}
	d := draftOf(t, `{"data":{"result":[`+
		series("redis_commands_total", "get", "redis", "10.0.0.1:6379", calls...)+`]}}`)
	wantContains(t, d.String(), "5,000 ops/s", `{ at = "12s", rate = "1000/s" }`, `{ at = "13s", rate = "5000/s" }`)
}

// Over loopback, socket work is counted once: as client CPU time if there are many
// processes, and as latency otherwise.
func TestSocketsOfLocalClients(t *testing.T) {
	const client = "id=1 addr=127.0.0.1:5000 name=%s flags=N cmd=get\n"
	node, info := member("1", "", "0-16383"), infoPair("1", 10_000)
	wantContains(t, validScenario(t, node, info, fmt.Sprintf(client+client, "a", "b")),
		`latency = "lognormal(10us, 70us)"`, `cpu_per_command = "64.3us"`)
	one := validScenario(t, node, info, fmt.Sprintf(client+client, "a", "a"))
	if wantContains(t, one, `latency = "lognormal(42.2us, 102us)"`); strings.Contains(one, "cpu_per_command") {
		t.Errorf("a single client process would limit the throughput of\n%s", one)
	}
}
