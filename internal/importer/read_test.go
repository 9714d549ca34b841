package importer

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"

	"hotslot/sim/slots"
)

// importTexts writes each text to a file and imports them all. A text may start with
// a file name and "\x00".
func importTexts(t *testing.T, texts ...string) (*Evidence, error) {
	t.Helper()
	dir := t.TempDir()
	for i, text := range texts {
		name, content, named := strings.Cut(text, "\x00")
		if !named {
			name, content = fmt.Sprint(i), text
		}
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	e, err := importPath(dir)
	if err != nil {
		err = fmt.Errorf("%s", strings.ReplaceAll(err.Error(), dir+"/", ""))
	}
	return e, err
}

// The files in testdata/odd describe one cluster in the many ways that people paste
// it: with prompts, warnings, colors or Windows line endings, as JSON, and with host
// names or IPv6 addresses.
func TestTopologyFormats(t *testing.T) {
	files, _ := filepath.Glob("testdata/odd/*")
	want := slots.SingleOwner(2)
	for slot := range 13523 {
		want[slot] = 0
		if 5461 <= slot && slot <= 10922 {
			want[slot] = 1
		}
	}
	for _, file := range files {
		e, err := importPath(file)
		if filepath.Base(file) == "no-password.txt" {
			if err == nil || !strings.Contains(err.Error(), "no-password.txt:1: the server requires a password") {
				t.Errorf("%s: got %v", file, err)
			}
			continue
		}
		if err != nil {
			t.Error(err)
			continue
		}
		if len(e.Nodes) != 3 || *e.Owners() != *want {
			t.Errorf("%s: got %d nodes or the wrong slots", file, len(e.Nodes))
		}
		if n := e.Nodes[1]; n.Port != 7002 || n.Host != "127.0.0.1" && n.Host != "::1" {
			t.Errorf("%s: the second primary is %s", file, n.Address())
		}
		if name := filepath.Base(file); strings.HasPrefix(name, "cluster-nodes") && len(e.OpenSlots) != 1 {
			t.Errorf("%s: got open slots %v", file, e.OpenSlots)
		}
	}
}

// The import recovers the load that produced each dump. In hot-key, that was 40%
// INCR on one key, plus GET and SET on 30,000 products with zipf(0.8). In
// batches-lua, it was 60% GET, plus a script and 50-key MGETs and MSETs.
func TestWorkloads(t *testing.T) {
	for _, tt := range []struct {
		folder string
		want   []string
		hot    string
	}{
		{"hot-key", []string{"product:%d zipf(0.8) 5108 GET 4602/s, SET 505.9/s", "views:home  3405 INCR 3405/s"},
			"40% on key views:home (slot 9702)"},
		{"wide-tag", []string{
			"doc:%d zipf(0.6) 3622 GET 2898/s, SET 724/s", "{tenant:42}:doc:%d  2586 GET 1814/s, SET 772.5/s",
		},
			"42% in slot 10956"},
		{"batches-lua", []string{"flag:%d  1989 GET 1989/s", "limit:%d  892.9 EVALSHA 892.9/s",
			"rec:{%d}:%f  406.4 MGET 406.4/s",
			"rec:{%d}:%f  100.5 MSET 100.5/s"}, ""},
	} {
		e, err := importPath("testdata/" + tt.folder)
		if err != nil {
			t.Fatal(err)
		}
		all := e.Workloads()
		if len(all) != len(tt.want) {
			t.Errorf("%s: got %+v", tt.folder, all)
			continue
		}
		for i, w := range all {
			got := fmt.Sprintf("%s %s %.4g %s", w.Keys[0], w.Popularity, w.Rate(), formatCalls(&w))
			// INFO rates are split among workloads using a four-second recording, so they
			// may be off by a few percent.
			if pattern, _, _ := strings.Cut(tt.want[i], " "); pattern != w.Keys[0] || !similar(got, tt.want[i]) {
				t.Errorf("%s: got  %s\nwant %s", tt.folder, got, tt.want[i])
			}
		}
		hot := e.Draft(Options{}).HotSpot
		if hot.Slot >= 0 && !similar(hot.String(), tt.hot) || hot.Slot < 0 && tt.hot != "" {
			t.Errorf("%s: the hottest is %v, want %s", tt.folder, hot, tt.hot)
		}
	}
}

// similar reports whether a and b have the same words, and numbers that are within
// 6% of each other.
func similar(a, b string) bool {
	split := func(r rune) bool { return strings.ContainsRune(" /,()%", r) }
	thousands := regexp.MustCompile(`,(\d)`)
	x := strings.FieldsFunc(thousands.ReplaceAllString(a, "$1"), split)
	y := strings.FieldsFunc(thousands.ReplaceAllString(b, "$1"), split)
	return slices.EqualFunc(x, y, func(x, y string) bool {
		p, q := parseCount(x), parseCount(y)
		return x == y || p > 0 && max(p/q, q/p) < 1.06
	})
}

// INFO shows which primary is busier than the others, and HOTKEYS or CLUSTER
// SLOT-STATS shows why.
func TestWithoutMonitor(t *testing.T) {
	e, err := importPath("testdata/hot-key")
	if err != nil {
		t.Fatal(err)
	}
	e.Recordings = nil
	e.HotKeys = []HotKey{{Name: "views:home", Share: 0.5, Tool: "HOTKEYS"}}
	all := e.Workloads()
	if len(all) != 2 || all[0].Keys[0] != "views:home" || !similar(formatCalls(&all[0]), "INCR 3405/s") {
		t.Errorf("got %+v", all)
	}
	e.HotKeys, e.SlotStats = nil, map[int]map[string]float64{9702: {"cpu-usec": 5000}, 9703: {"cpu-usec": 100}}
	hot := e.Draft(Options{}).HotSpot
	if hot.Key != "" || hot.Slot != 9702 || !similar(hot.String(), "40% in slot 9702") {
		t.Errorf("with CLUSTER SLOT-STATS, the hot spot is %+v", hot)
	}
	e.SlotStats = nil
	all = e.Workloads()
	if len(all) != 2 || all[0].Source != sourceExcess || e.Owners()[slots.Of(all[0].Keys[0])] != 1 {
		t.Errorf("got %+v", all)
	}
}

// Passwords and values never appear in a scenario or a note.
func TestSecretsStayOut(t *testing.T) {
	const secret = "s3cr3t-of-ours"
	nodes, _ := os.ReadFile("testdata/hot-key/cluster-nodes.txt")
	e, err := importTexts(t, "a\x0010.0.0.1:7001> auth "+secret+"\nOK\n10.0.0.1:7001> cluster nodes\n"+string(nodes)+
		"10.0.0.1:7001> config get *\n 1) \"requirepass\"\n 2) \""+secret+"\"\n 3) \"maxmemory\"\n 4) \"1024000\"\n"+
		"5) \"masterauth\"\n6) \""+secret+"\"\n",
		"requirepass\n"+secret+"\nmaxmemory\n1024000\n",
		"1797982993.918644 [0 127.0.0.1:58776] \"AUTH\" \"default\" \""+secret+"\"\n"+
			"1797982993.918645 [0 127.0.0.1:58776] \"SET\" \"a\" \""+secret+"\"\n"+
			"1797982994.918645 [0 127.0.0.1:58776] \"SET\" \"a\" \""+secret+"\" \"broken\n",
		"redis-cli -h 10.0.0.1 -a "+secret+" info\n# Server\nredis_version:7.0.15\nrequirepass:"+secret+"\n",
		secret+"\n", "12\n1797982331\n3878\nSET\nsome:key\n"+secret+"\n127.0.0.1:1\n\n")
	if err != nil {
		t.Fatal(err)
	}
	if got := e.Config["maxmemory"]; !slices.Equal(got, []string{"1024000"}) {
		t.Errorf("maxmemory is %v", got)
	}
	if !slices.ContainsFunc(e.Notes, func(note string) bool { return strings.HasSuffix(note, "Skipped 1 line") }) {
		t.Errorf("no note on the broken line: %q", e.Notes)
	}
	if text := e.Draft(Options{}).String() + strings.Join(e.Notes, "\n"); strings.Contains(text, secret) {
		t.Errorf("a password or value is in\n%s", text)
	}
}

// Malformed input gets a note, or an error if nothing else is usable.
func TestMalformedSources(t *testing.T) {
	id := strings.Repeat("a", 40)
	for want, text := range map[string]string{
		"no cluster found in 0. Save the output of redis-cli cluster nodes": "hello\n",
		`0:2: "16384" is not a slot (0 to 16383)`: "\n" + id +
			" h:1@2 master - 0 0 1 connected 0-16384\n",
		`0:1: slot range "9-3" is backward`: id +
			" h:1@2 master - 0 0 1 connected 9-3\n",
		"0:1: this CLUSTER NODES line is truncated": id + " h:1@2 mas",
		`0:1: "99999" is not a slot`: id +
			" h:1@2 master - 0 0 1 connected 9 [99999->-" + id + "]\n",
		"0:2: 10.0.0.2:6379 claims slots that belong to 10.0.0.1:6379": member("1", "", "0-5") +
			member("2", "", "5-9"),
		"0:8: cmdstat_get has no valid calls": strings.Replace(infoPair("1", 10),
			"calls=1000", "calls=NaN", 1),
		"0:11: these counters imply 1e+08 ops/s":             infoPair("1", 1e9),
		"0:1: this is not a text file. If it is an archive":  "nodes.txt\x00\x00\x00",
		"no cluster found: the sources describe no nodes":    strings.Repeat(" ", 2<<20),
		"0:3: invalid or incomplete JSON":                    "{\n\"a\": 1,\n?\n}",
		"0:1: invalid or incomplete JSON":                    `{"status":"success","data":{"result":[`,
		"0:1: CLUSTER SHARDS: a shard has no list of nodes":  "slots\n0\n5\n",
		"0:1: CLUSTER SLOTS: expected slots, found \"x\"":    "0\n5\nh\n7001\n" + id + "\nx\n",
		"0:1: CLUSTER SLOT-STATS: \"16384\" is not a slot":   "16384\nkey-count\n3\n",
		"0:1: the server requires a password. Run":           "NOAUTH Authentication required.\n",
		"0:1: An error occurred (ExpiredToken) when calling": "An error occurred (ExpiredToken) when calling x\n",
		"0:1: Prometheus returned an error: 1:3: parse error": `{"status":"error","error":"1:3: ` +
			`parse error"}`,
		"0:2: the query returned no series": "\n" +
			`{"status":"success","data":{"result":[]}}`,
		"0:1: the series have no metric names":      `{"data":{"result":[{"metric":{"cmd":"get"},"values":[[1797897600,"1"]]}]}}`,
		"0:1: CloudWatch returned no IsMaster data": `{"MetricDataResults":[{"Id":"m","Label":"IsMaster"}]}`,
	} {
		e, err := importTexts(t, "0\x00"+text)
		got := fmt.Sprint(err)
		if err == nil {
			got = strings.Join(e.Notes, "\n")
		}
		if !strings.Contains(got, want) {
			t.Errorf("%.200q: got %s, want %s", text, got, want)
		}
		// The same input does not keep other sources from being imported.
		if _, err := importTexts(t, "0\x00"+text, "1\x00"+infoPair("7", 1000)); err != nil {
			t.Errorf("%.200q with INFO: %v", text, err)
		}
	}
}

// Keys that were written with a TTL also expire in the scenario.
func TestTTL(t *testing.T) {
	nodes, _ := os.ReadFile("testdata/hot-key/cluster-nodes.txt")
	lines := ""
	for i := range 200 {
		lines += fmt.Sprintf("1797982993.%06d [0 10.0.0.9:58776] \"SET\" \"session:%d\" \"x\" \"EX\" \"%d\"\n",
			1000*i, i, 60+120*(i%2))
	}
	e, err := importTexts(t, string(nodes), lines)
	if err != nil {
		t.Fatal(err)
	}
	text := e.Draft(Options{}).String()
	if !strings.Contains(text, `ttl        = "2m0s"`) || !strings.Contains(text, "setex = 1") {
		t.Errorf("no TTL in\n%s", text)
	}
}

// For an open slot, the share of keys on the target matches the target's share of
// the commands.
func TestOpenSlot(t *testing.T) {
	nodes, _ := os.ReadFile("testdata/odd/cluster-nodes.txt")
	recorded := func(port, from, until int) string {
		text := fmt.Sprintf("127.0.0.1:%d> monitor\n", port)
		for i := range 1000 {
			text += fmt.Sprintf("1797982993.%06d [0 10.0.0.9:58776] \"GET\" \"{sale}:item:%d\"\n",
				900*i, from+i%(until-from))
		}
		return text
	}
	e, err := importTexts(t, string(nodes), recorded(7001, 0, 50), recorded(7002, 50, 100))
	if err != nil {
		t.Fatal(err)
	}
	text := e.Draft(Options{}).String()
	wantContains(t, text, "[event.open-slot-1974]", `node = "primary 1"`, "batch_size = 50 ",
		`event.open-slot-1974.at = "never"`)
}

// With a day of monitoring data, the baseline has the peak load and another strategy
// replays the day.
func TestLoadHistory(t *testing.T) {
	var cpu, calls []string
	seconds, sum := 0.0, 0.0
	for hour := range 25 {
		at := 1797900000 + 3600*hour
		cpu = append(cpu, fmt.Sprintf(`[%d,"%v"]`, at, seconds))
		calls = append(calls, fmt.Sprintf(`[%d,"%v"]`, at, sum))
		rate := 1000.0
		if hour == 18 {
			rate = 5000
		}
		seconds += 3600 * rate * 30e-6
		sum += 3600 * rate
	}
	series := func(name string, values []string) string {
		return fmt.Sprintf(`{"metric":{"__name__":%q,"cmd":"get","instance":"redis://10.0.0.1:6379"},"values":[%s]}`,
			name,
			strings.Join(values, ","))
	}
	e, err := importTexts(t,
		`{"status":"success","data":{"result":[`+series("redis_cpu_user_main_thread_seconds_total", cpu)+",\n"+
			series("redis_commands_total", calls)+`]}}`)
	if err != nil {
		t.Fatal(err)
	}
	hist := e.history()
	if hist == nil || len(hist.Rates) != 24 || hist.Rates[18] != 5000 || hist.Rates[3] != 1000 ||
		hist.Step.Hours() != 1 {
		t.Fatalf("got %+v", hist)
	}
	if all := e.Workloads(); len(all) != 1 || all[0].Rate() != 5000 || e.Nodes[0].Load.CPU != 0.15 {
		t.Errorf("at the peak: %+v, CPU %v", all, e.Nodes[0].Load.CPU)
	}
	if text := e.Draft(Options{}).String(); !strings.Contains(text, `{ at = "19s", rate = "5000/s" }`) {
		t.Errorf("no peak in\n%s", text)
	}
}

// Servers with the same port are distinguished by a heading, a file name or a
// prompt.
func TestMatchServersToNodes(t *testing.T) {
	line := func(digit, address, slots string) string {
		return strings.Repeat(digit, 40) + " " + address + "@16379 master - 0 0 1 connected " + slots + "\n"
	}
	info := func(run string) string { return "# Server\nredis_version:7.0.15\nrun_id:" + run + "\ntcp_port:6379\n" }
	e, err := importTexts(t, line("a", "10.0.0.1:6379", "0-99")+line("b", "10.0.0.2:6379", "100-200")+
		line("c", "10.0.0.3:6379", "201-16383")+
		line("d", "10.0.0.33:6379", ""),
		"== 10.0.0.2:6379 ==\n"+info("two"), "10.0.0.33.txt\x00"+info("four"),
		"x\x00redis-cli -h 10.0.0.1 info\n"+info("one"),
		"y\x0010.0.0.3:6379> info\n"+info("three"))
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, n := range e.Nodes {
		if n.Server != nil {
			got = append(got, n.runID)
		}
	}
	if strings.Join(got, " ") != "one two three four" {
		t.Errorf("got %v; %v", got, e.Notes)
	}
}

// PowerShell redirects output to files as UTF-16.
func TestUTF16(t *testing.T) {
	for _, order := range []binary.AppendByteOrder{binary.LittleEndian, binary.BigEndian} {
		text := ""
		for _, unit := range utf16.Encode([]rune("\ufeff🙂\n" + member("1", "", "0-8191") +
			member("2", "", "8192-16383"))) {
			text += string(order.AppendUint16(nil, unit))
		}
		if e, err := importTexts(t, "a\x00"+text); err != nil || len(e.Nodes) != 2 || e.Nodes[1].Host != "10.0.0.2" {
			t.Errorf("%v: %v", order, err)
		}
	}
}

// Dumps of two clusters are an error, but several dumps of one cluster are not.
func TestTwoClusters(t *testing.T) {
	one, two, three := member("1", "", "0-8191"), member("2", "", "8192-16383"), member("3", "", "0-16383")
	if _, err := importTexts(t, one+two, two+one); err != nil {
		t.Error(err)
	}
	if _, err := importTexts(t, one, two); err != nil { // redis-cli cluster nodes | grep myself
		t.Error(err)
	}
	_, err := importTexts(t, one+two, "b\x00\n"+three)
	want := "b:2: 10.0.0.3:6379 is in a different cluster from 10.0.0.1:6379 in "
	if err == nil || !strings.HasPrefix(err.Error(), want) {
		t.Errorf("got %v, want %s", err, want)
	}
}

// A truncated gzip file is used up to the point where it ends.
func TestTruncatedGzip(t *testing.T) {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	w.Write([]byte(member("1", "", "0-16383")))
	w.Flush()
	w.Write(make([]byte, 1000))
	w.Close()
	e, err := importTexts(t, "a\x00"+packed.String()[:packed.Len()-20])
	if err != nil || len(e.Nodes) != 1 ||
		!strings.Contains(strings.Join(e.Notes, "\n"), "a:2: the compressed file is truncated") {
		t.Errorf("%v; notes %q", err, e.Notes)
	}
}

// series returns one series in the format of a Prometheus query result.
func series(name, cmd, job, instance string, values ...string) string {
	return fmt.Sprintf(`{"metric":{"__name__":%q,"cmd":%q,"job":%q,"instance":%q},"values":[%s]}`,
		name, cmd, job, instance,
		strings.Join(values, ","))
}

// Gaps and counter resets in monitoring data do not distort the load.
func TestHistoryWithGaps(t *testing.T) {
	var cpu, calls []string
	for i := range 289 {
		since := i
		if i >= 150 {
			since = i - 149
		}
		if i > 60 && i < 90 || i == 200 {
			continue
		}
		cpu = append(cpu, fmt.Sprintf(`[%d,"%v"]`, 1797897600+300*i, 30*since))
		calls = append(calls, fmt.Sprintf(`[%d,"%v"]`, 1797897600+300*i, 300_000*since))
	}
	e, err := importTexts(t, `{"data":{"result":[`+
		series("redis_cpu_user_main_thread_seconds_total", "", "redis", "10.0.0.1:6379", cpu...)+","+
		series("redis_commands_total", "get", "redis", "10.0.0.1:6379", calls...)+`]}}`)
	if err != nil {
		t.Fatal(err)
	}
	for step, rate := range e.history().Rates {
		if rate < 999 || rate > 1001 {
			t.Errorf("step %d: %v ops/s", step, rate)
		}
	}
	if l := e.Nodes[0].Load; l == nil || l.CPU < 0.0999 || l.CPU > 0.1001 {
		t.Errorf("the load is %+v", l)
	}
}

// A query result that covers several clusters is an error.
func TestSeveralJobs(t *testing.T) {
	var all []string
	for i := range 4 {
		all = append(all, series("redis_commands_total", "get", []string{"cart", "shop"}[i/2],
			fmt.Sprintf("10.0.0.%d:6379", i),
			`[1797897600,"1"]`, `[1797897900,"2"]`))
	}
	_, err := importTexts(t, "a\x00"+`{"data":{"result":[`+strings.Join(all, ",")+`]}}`)
	want := `the label job: cart, shop. Query just one, as in {job="shop"}`
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %s", err, want)
	}
}

// importPath imports a file or directory.
func importPath(path string) (*Evidence, error) {
	e := NewEvidence()
	if err := e.ReadPath(path); err != nil {
		return nil, err
	}
	return e, e.Resolve()
}
