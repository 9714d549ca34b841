package importer

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"hotslot/internal/live/evidence"
	"hotslot/internal/testutil/dumps"
	"hotslot/internal/testutil/tier"
	"hotslot/sim/slots"
)

// The import recovers the load that produced each dump. In hot-key, that was 40%
// INCR on one key, plus GET and SET on 30,000 products with zipf(0.8). In
// batches-lua, it was 60% GET, plus a script and 50-key MGETs and MSETs.
func TestWorkloads(t *testing.T) {
	for _, tt := range []struct {
		folder string
		want   []string
		hot    string
	}{
		{"hot-key", []string{"product:%d GET 4602/s, SET 505.9/s", "views:home INCR 3405/s"},
			"40% on key views:home (slot 9702)"},
		{"wide-tag", []string{
			"doc:%d GET 2898/s, SET 724/s", "{tenant:42}:doc:%d GET 1814/s, SET 772.5/s",
		},
			"42% in slot 10956"},
		{"batches-lua", []string{"flag:%d GET 1989/s", "limit:%d EVALSHA 892.9/s",
			"rec:{%t}:%d MGET 406.4/s, MSET 100.5/s"}, ""},
	} {
		t.Run(tt.folder, func(t *testing.T) {
			if tt.folder != "hot-key" {
				tier.Slow(t)
			}
			e, err := importPath("testdata/" + tt.folder)
			if err != nil {
				t.Fatal(err)
			}
			d := NewDraft(e, Options{Keep: constantWords})
			// Add up the busy keys and the other keys of each pattern.
			got := map[string]map[string]float64{}
			for _, w := range d.Workloads {
				pattern := regexp.MustCompile(`key\d+`).ReplaceAllString(w.Keys[0], "%d")
				if got[pattern] == nil {
					got[pattern] = map[string]float64{}
				}
				for name, rate := range w.Calls {
					got[pattern][name] += rate
				}
			}
			for _, want := range tt.want {
				// INFO rates are split among workloads using a four-second recording, so they
				// may be off by a few percent.
				if pattern, calls, _ := strings.Cut(want, " "); !similar(formatCalls(got[pattern]), calls) {
					t.Errorf("got %v, want %s", got, want)
				}
			}
			if hot := hottest(d); !similar(hot, tt.hot) {
				t.Errorf("the hottest is %v, want %s", hot, tt.hot)
			}
		})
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
		p, _ := strconv.ParseFloat(x, 64)
		q, _ := strconv.ParseFloat(y, 64)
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
	load := e.Nodes[1].Load
	e.HotKeys = []evidence.HotKey{{Name: "views:home", Share: load.Calls["incr"].Usec / load.Usec(), Tool: "HOTKEYS"}}
	all := workloadsOf(e)
	if len(all) != 2 || all[0].Keys[0] != "views:home" || !similar(formatCalls(all[0].Calls), "INCR 3405/s") {
		t.Errorf("got %+v", all)
	}
	e.HotKeys, e.SlotStats = nil, map[int]map[string]float64{
		9702: {"cpu-usec": e.HotKeys[0].Share * load.Last.ClientTotal().Usec},
		9703: {"cpu-usec": 100},
	}
	if hot := hottest(NewDraft(e, Options{})); !similar(hot, "40% in slot 9702") {
		t.Errorf("with CLUSTER SLOT-STATS, the hot spot is %+v", hot)
	}
	e.SlotStats = nil
	all = workloadsOf(e)
	if len(all) != 2 || all[0].source != sourceExcess || e.Owners()[slots.Of(all[0].Keys[0])] != 1 {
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
	if text := NewDraft(e, Options{}).String() + strings.Join(e.Notes, "\n"); strings.Contains(text, secret) {
		t.Errorf("a password or value is in\n%s", text)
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
	text := NewDraft(e, Options{}).String()
	if !strings.Contains(text, `ttl        = "2m0s"`) || !strings.Contains(text, "setex = 1") {
		t.Errorf("no TTL in\n%s", text)
	}
}

// An unfinished migration is not simulated, so every verdict must mention it.
func TestOpenSlot(t *testing.T) {
	dumps.WantContains(t, validScenario(t, dumps.ReadFile(t, "testdata/odd/cluster-nodes.txt")),
		`rule = "migration" message = "slot 1974 has an unfinished migration"`)
}

// With a day of monitoring data, the baseline has the peak load.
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
	if all := workloadsOf(e); len(all) != 1 || all[0].Rate() != 5000 || e.Nodes[0].Load.CPU != 0.15 {
		t.Errorf("at the peak: %+v, CPU %v", all, e.Nodes[0].Load.CPU)
	}
}

// importTexts writes each text to a file, as [dumps.WriteFiles] does, and reads them all.
func importTexts(t *testing.T, texts ...string) (*evidence.Evidence, error) {
	t.Helper()
	return importPath(dumps.WriteFiles(t, texts...))
}

func importPath(path string) (*evidence.Evidence, error) {
	return evidence.ReadSources(context.Background(), []string{path}, nil, evidence.LiveOptions{})
}
