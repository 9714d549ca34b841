package scenario

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"hotslot/internal/patch"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
	"hotslot/sim/wire"
)

const applicationTable = `
[workload.app]
kind = "application"
file = "traffic.csv"
requests = 10
request_rate = "1k/s"
`

// parseApplication parses a scenario whose recording has the given rows for each of ten values of #.
func parseApplication(text, rows string, set ...string) (*Scenario, error) {
	recording := "command,key,size,ttl,elements,in_script,round_trips,time\n"
	for id := range 10 {
		for row := range strings.SplitSeq(strings.ReplaceAll(rows, "#", fmt.Sprint(id)), "; ") {
			recording += row + strings.Repeat(",", 7-strings.Count(row, ",")) + "0\n"
		}
	}
	return Parse("app.toml", []byte(applicationTable+text),
		Options{Set: set, Recordings: map[string][]byte{"traffic.csv": []byte(recording)}})
}

func TestApplicationBecomesWorkloads(t *testing.T) {
	s, err := parseApplication(`
		purpose = "cache"
		patterns."feed:*" = { count = 500, elements = 40, popularity = "zipf(1)" }
		patterns."b:{*}:*" = { count = 600 }
		patterns.views = { purpose = "counter" }`,
		"incr,views; lpush,feed:#,20; lrange,feed:#,,,4294967295,,0; mget,b:{#}:1 b:{#}:2; "+
			"evalsha,{q}:id; incr,{q}:id,,,,true; set,{q}:#,3000,60,,true")
	if err != nil {
		t.Fatal(err)
	}
	const want = `
		[workload.app-b-mget] kind = "batch" command = "mget" size = 2
		keys = "b:{%t}:%d" count = 600 tags = { count = 300 } same_slot = true
		rate = "1000/s" value_size = 100 purpose = "cache"
		[workload.app-feed] kind = "keys" mix = { lpush = 0.5, lrange = 0.5 } keys = "feed:%d" count = 500
		rate = "2000/s" clump = 2 counts = { lrange = 40 } value_size = 20 elements = 40 type = "list" grows = false
		purpose = "cache" popularity = "zipf(1)"
		[workload.app-views] kind = "counter" key = "views" rate = "1000/s" purpose = "counter"
		[workload.app-q-evalsha] kind = "keys" mix = { evalsha = 1 } keys = "{q}:%d" count = 10 rate = "1000/s"
		script = ["incr other", "setex"] ttl = "1m0s" value_size = 3000 purpose = "cache"`
	got := s.Strategies[0].Settings.Applications[0].TOML
	if strings.Join(strings.Fields(got), " ") != strings.Join(strings.Fields(want), " ") {
		t.Errorf("got%s\nwant%s", got, want)
	}
	for name, want := range map[string]result.Basis{"app-q-evalsha": result.Guessed, "app-feed": result.Stated} {
		if count, _ := s.Written("baseline", patch.Workload(name).Join("count")); count.Basis != want {
			t.Errorf("the count of %s is %v, want %v", name, count.Basis, want)
		}
	}
	if _, err := Parse("pasted.toml", []byte(got), Options{}); err != nil {
		t.Error(err)
	}
}

func TestRecordedWorkloadsCanBeChanged(t *testing.T) {
	s, err := parseApplication(`
		[workload.app-views]
		purpose = "counter"
		[strategy.split]
		workload.app.request_rate = "2k/s"
		workload.app-views.shards = 8`, "get,cart:#; incr,views", "workload.app-cart.count=77")
	if err != nil {
		t.Fatal(err)
	}
	cart, views := s.Strategies[0].Settings.Workloads[0], s.Strategies[0].Settings.Workloads[1]
	if cart.Count != 77 || views.Shards != 8 || views.Rate != 2000 || views.Purpose != "counter" {
		t.Errorf("got %+v and %+v", cart, views)
	}
	_, err = parseApplication("[strategy.split]\nworkload.app-view.shards = 8", "incr,views")
	if msg := fmt.Sprint(err); !strings.Contains(msg, "no such workload") || !strings.Contains(msg, "app-views") {
		t.Errorf("a misspelled name: %v", err)
	}
}

// Patterns beyond the limit on workloads keep their load and their keys, and a busy one keeps its workload.
func TestApplicationWithManyPatterns(t *testing.T) {
	rows := "incr,z; incr,z"
	for i := range 60 {
		rows += fmt.Sprintf("; get,%s:#:%[1]s", []byte{'a' + byte(i/8), 'k' + byte(i%8)})
	}
	s, err := parseApplication("", rows)
	if err != nil {
		t.Fatal(err)
	}
	settings := &s.Strategies[0].Settings
	rate, keys := 0.0, 0
	for _, w := range settings.Workloads {
		rate += w.Rate
		keys += w.Count
	}
	if math.Abs(rate-62_000) > 1 || keys != 600_001 || settings.ApplicationOf("app-z") == nil {
		t.Errorf("%v ops/s on %d keys in %v", rate, keys, settings.Applications[0].TOML)
	}
}

// The user cannot correct a generated workload, so it must be valid whatever the test sends.
func TestEveryRecordedCommandIsValid(t *testing.T) {
	stride := tier.Pick(t, 7, 1)
	for i, name := range wire.Names() {
		if c, _ := wire.ParseCommand(name); c.Syntax().Keys == wire.KeysNone || i%stride != 0 {
			continue
		}
		rows := strings.ReplaceAll("@,a:#; @,b,9,60,5000; @,{#}:c:1 {#}:c:2,9,,3; @,d:# e; "+
			"eval,f:#; @,f:#,9,60,3,true; @,g,,,,true", "@", name)
		_, err := parseApplication("wait_replicas = 1\ncache.entries = 10", rows, "cluster.replicas=1")
		if err != nil && !strings.Contains(err.Error(), "cluster.version") {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestStartupEntries(t *testing.T) {
	for entry, want := range map[string]string{
		"HGETALL":     "needs a command and a key pattern",
		"FLUSHALL":    "needs no declaration",
		"GET missing": "no recorded command matches GET missing",
		"GET a:*":     "GET a:* recurs during the test (10 calls), so it is scaled to production",
	} {
		s, err := parseApplication("startup = ['"+entry+"']", "get,a:#; get,b:#")
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint(s.Strategies[0].Settings.applicationNotes())
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", entry, got, want)
		}
	}
}
