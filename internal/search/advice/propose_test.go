package advice

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/patch"
	"hotslot/internal/rule"
	"hotslot/internal/run/experiment"
	"hotslot/internal/run/lab"
	"hotslot/internal/run/ranking"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// workloadsOfEveryKind returns the settings of a small workload for each kind and command, by name.
func workloadsOfEveryKind() map[string]string {
	all := map[string]string{
		"counter":  `kind = "counter", key = "k", rate = "400/s", read_rate = "50/s", limit = "5/s"`,
		"limiter":  `kind = "counter", key = "k", rate = "400/s", purpose = "rate-limiter", limit = "5/s"`,
		"recorded": `kind = "recorded", file = "testdata/recording.txt", rate = "400/s", loop = true`,
		"search":   `kind = "keys", keys = "k:%d", count = 9000, rate = "100/s", mix.keys = 1`,
		"expire": `kind = "batch", keys = "k:%d", count = 9, size = 3, rate = "400/s", command = "mset",
			ttl = "1h", then_expire = true`,
		"mixed": `kind = "keys", keys = "k:%d", count = 9, rate = "400/s", mix = { get = 0.8, set = 0.2 }`,
		"paced": `kind = "burst", keys = "k:%d", count = 40, size = 40, from = "1ms", every = "1s", workers = 2,
			command = "set", over = "80ms"`,
		"members": `kind = "keys", keys = "k", type = "set", elements = 5000, rate = "100/s", mix.sadd = 1,
			counts.sadd = 5000`,
		"job": `kind = "burst", keys = "k:%d", count = 400, size = 400, from = "1ms", every = "1s", workers = 8,
			command = "mset", keys_per_command = 40, split = "per-node"`,
		"tagged":   `kind = "keys", keys = "k:{%t}:%d", tags = 6, count = 60, rate = "400/s"`,
		"patterns": `kind = "keys", keys = "k", rate = "400/s", mix.publish = 1, subscribed_patterns = 100`,
		"lock":     `kind = "keys", keys = "k", purpose = "lock", workers = 4, mix.set = 1, retry_delay = "1ms"`,
	}
	for _, protocol := range strings.Fields("list reliable-list sorted-set stream bullmq") {
		all["queue "+protocol] = fmt.Sprintf(`kind = "queue", keys = "{q}", rate = "400/s", protocol = %q`, protocol)
	}
	for i := range int(wire.NumCommands) {
		c := wire.Command(i)
		if !c.IsApplication() || c.IsCustom() || !c.RoutedBySlot() {
			continue
		}
		name, data := nameOf(c), `value_size = "8B"`
		if c.CarriesValues() && c.HasKeys() {
			data = `value_size = "1KB"`
		}
		if t := c.ValueType(); t != "" && t != "string" {
			data = fmt.Sprintf(`type = %q, elements = 2000, value_size = "8B"`, t)
		}
		load := `rate = "400/s", limit = "5/s"`
		if c.Blocks() {
			load = `workers = 4, think_time = "10ms"`
		}
		all["keys "+name] = fmt.Sprintf(
			`kind = "keys", keys = "{t}:%%d", count = 2, mix.%q = 1, %s, %s`,
			name,
			load,
			data,
		)
		all["batch "+name] = fmt.Sprintf(`kind = "batch", keys = "{t}:%%d", count = 110, size = 110, rate = "30/s",
			arrivals = "constant", command = %q, %s`, name, data)
		all["small batch "+name] = fmt.Sprintf(`kind = "batch", keys = "{t}:%%d", count = 100, size = 2, rate = "400/s",
			command = %q, %s`, name, data)
		all["worker "+name] = fmt.Sprintf(`kind = "keys", keys = "k", workers = 1, mix.%q = 1, %s`, name, data)
		if c.IsMultiKey() {
			all["unsplit "+name] = fmt.Sprintf(`kind = "batch", keys = "k:%%d", count = 9, size = 2, rate = "400/s",
				split = "none", command = %q, %s`, name, data)
		}
		if c.Overwrites() {
			all["new keys "+name] = fmt.Sprintf(`kind = "keys", keys = "k:%%d", count = 99, prefill = 0, rate = "400/s",
				mix.%q = 1, %s`, name, data)
		}
		if isScript(c) {
			all["script "+name] = fmt.Sprintf(`kind = "keys", keys = "k", type = "zset", elements = 100_000,
				value_size = "8B", rate = "20/s", arrivals = "constant", script = ["zrange 100000"], mix.%q = 1`, name)
		}
		all["burst "+name] = fmt.Sprintf(`kind = "burst", keys = "{t}:%%d", count = 2, size = 40, from = "1ms",
			every = "1s", over = "20ms", command = %q, %s`, name, data)
	}
	return all
}

// onlyFor lists the workloads that exist to meet the preconditions of a few mitigations, by their first word.
var onlyFor = map[string]string{
	"small":   "split-hash-tag grouped-hash-tags",
	"worker":  "deeper-pipelines",
	"unsplit": "split-by-slot",
	"new":     "expire-keys",
	"tagged":  "spread-tags",
	"script":  "bounded-scripts lighter-script",
}

// notAboutCommands lists the mitigations in the tested tables that change only the servers or the events.
const notAboutCommands = `even-slots balance-slots own-shard no-monitor shorter-commands async-flush lazy-free
	limit-output-buffers larger-output-buffers protect-queues more-memory lower-maxmemory eviction`

// On every command and kind of workload that it accepts, a mitigation of the application's traffic is valid,
// changes the run, and causes no errors. Unless it is a question, it also keeps the useful work.
func TestEveryCommandAndKind(t *testing.T) {
	all, quick := workloadsOfEveryKind(), []string{"counter", "job", "expire", "keys hgetall"}
	names := tier.Pick(t, quick, slices.Concat(quick, tier.Sample(t, slices.Sorted(maps.Keys(all)), 7)))
	const cluster = "duration = '90ms'\nwarmup = '0s'\ncluster.replicas = 1\nclient.processes = 1\n"
	keys, tried := workloads.NewCache(), map[string]int{}
	rows := slices.DeleteFunc(slices.Concat(keyMitigations, commandMitigations, memoryMitigations),
		func(m mitigation) bool { return slices.Contains(strings.Fields(notAboutCommands), m.name) })
	total := 0
	for name, settings := range all {
		if !slices.Contains(names, name) {
			continue
		}
		l := lab.New(lab.Options{Options: experiment.Options{Keys: keys}})
		a, err := advisorFor(t, l, cluster+"workload.w = { "+settings+" }\n")
		if err != nil {
			if !strings.Contains(name, " ") {
				t.Errorf("%s: %v", name, err)
			}
			continue // The kind does not accept the command.
		}
		today := a.original
		for _, m := range rows {
			if only, ok := onlyFor[strings.Fields(name)[0]]; ok && !strings.Contains(only, m.name) {
				continue
			}
			base := problem{Settings: today.Settings, outcome: today.Result, isSized: true}
			p, ok := m.propose(base, everyFinding())
			if !ok || m.name == "slower-polling" && name != "lock" {
				continue
			}
			c := &Candidate{Name: m.name, Proposals: []Proposal{p}}
			if !a.search.prepare(c) {
				continue
			}
			total++
			tried[m.name]++
			if err := a.try([]*Candidate{c}); err != nil || c.Result == nil {
				t.Errorf("%s on %s: %v %v", m.name, name, err, a.invalid)
				continue
			}
			ranking.NewBaseline(today.Result).Assess(c.Result)
			switch {
			case c.Result.Errors.Rate > today.Result.Errors.Rate:
				t.Errorf("%s on %s: errors %v", m.name, name, c.Result.Errors.Kinds)
			case c.Result.Fingerprint == today.Result.Fingerprint, c.Result.SkipsWork() && !p.IsQuestion:
				t.Errorf("%s on %s: %v", m.name, name, c.Result.TradeOffs)
			}
		}
	}
	for _, m := range rows {
		if tier.IsFull() && tried[m.name] == 0 {
			t.Errorf("no workload meets the preconditions of %s", m.name)
		}
	}
	if want := tier.Corpus(t, len(quick), 2000); total < want {
		t.Errorf("tried %d combinations, want at least %d: %v", total, want, tried)
	}
}

// everyFinding returns a finding of each rule, starting with a hot key.
func everyFinding() []result.Diagnostic {
	all := []result.Diagnostic{finding(rule.HotKey)}
	for _, name := range rule.Names() {
		all = append(all, finding(result.Rule(name)))
	}
	return all
}

// advisorFor returns an advisor that has run the baseline of a scenario.
func advisorFor(t *testing.T, l *lab.Lab, text string) (*advisor, error) {
	s, err := reading(text)(scenario.Options{})
	if err != nil {
		return nil, err
	}
	a := &advisor{ctx: t.Context(), lab: l, scenario: s}
	if err := a.findProblem("baseline"); !errors.Is(err, ErrNoProblem) {
		return a, err
	}
	return a, nil
}

// proposalFor returns the named mitigation for a scenario, as if it had every finding.
// It fails the test if the proposed settings are invalid.
func proposalFor(t *testing.T, name, text string) (p Proposal, ok bool) {
	t.Helper()
	a, err := advisorFor(t, lab.New(lab.Options{}), "duration = '50ms'\nwarmup = '0s'\n"+text)
	if err != nil {
		t.Fatal(err)
	}
	today := a.original
	for _, topic := range table {
		for _, m := range topic.rows {
			if m.name == name {
				p, ok = m.propose(problem{Settings: today.Settings, outcome: today.Result}, everyFinding())
			}
		}
	}
	if !a.declare(&Candidate{Name: name, Proposals: []Proposal{p}}) {
		t.Errorf("%s is invalid: %v", name, a.invalid)
	}
	return p, ok
}

func TestReadsFromReplicas(t *testing.T) {
	const (
		reads    = "cluster = { replicas = 1, zones = 3 }\n" + light
		scans    = "workload.s = { kind = 'keys', keys = 'h', elements = 9, rate = '1/s', mix.hscan = 1 }\n"
		tracking = "client.cache = { entries = 9, invalidate = 'tracking' }\n"
		blocked  = "workload.b = { kind = 'keys', keys = 's', workers = 1, mix.xread = 1 }\n" +
			"workload.a = { kind = 'keys', keys = 's', rate = '1/s', mix.xadd = 1 }\n"
	)
	for _, name := range []string{"replica-reads", "more-read-replicas", "same-zone-reads"} {
		if p, ok := proposalFor(t, name, reads); !ok || p.IsQuestion {
			t.Errorf("%s without cursors: proposed %t, assuming %q", name, ok, p.Caveats.Catches())
		}
		if p, _ := proposalFor(t, name, reads+scans); !slices.Contains(p.Caveats.Catches(), "only if "+pinnedCursors) {
			t.Errorf("%s with cursors: the condition is %q", name, p.Caveats.Catches())
		}
		p, _ := proposalFor(t, name, reads+blocked)
		if e := (edit{patch: p.Settings}); !e.sets("workload.w.read_from") || e.sets("workload.b") || e.sets("client") {
			t.Errorf("%s with a blocked reader: got %v, want it for w only", name, p.Settings)
		}
		for _, text := range []string{tracking, scans + "proxy.pods = 1\n"} {
			if _, ok := proposalFor(t, name, reads+text); ok {
				t.Errorf("%s is proposed with %s", name, text)
			}
		}
	}
}

func TestBackupsWithBufferedWrites(t *testing.T) {
	if _, ok := proposalFor(t, "more-replicas", `cluster = { kind = "hazelcast", replicas = 0 }
workload.w = { kind = "keys", keys = "k", rate = "50/s", mix.set = 1, queue_rate = "100/s" }`); !ok {
		t.Error("more-replicas is not proposed")
	}
}

// Valkey 7.2 is simulated as Redis 7.2, but is still Valkey.
func TestUpgradeKeepsTheProduct(t *testing.T) {
	p, _ := proposalFor(t, "upgrade", "cluster.version = 'valkey-7.2'\n"+light)
	if got := p.problem.Cluster.Product(); got != "valkey-7.2" || !strings.Contains(p.Description, "valkey") {
		t.Errorf("the product is %s, and the advice is to %s", got, p.Description)
	}
}

// Advice proposes neither a version that lacks a command of the workloads, nor a command that the version lacks.
func TestAdviceFitsTheServer(t *testing.T) {
	const (
		streams = `cluster = { version = "redis-8.2", replicas = 1 }
workload.w = { kind = "keys", keys = "k", type = "stream", rate = "50/s", mix.xackdel = 1 }
event.e = { at = "10ms", do = "move-slots", node = "primary 1", slots = "0-9" }`
		sets = `workload.w = { kind = "keys", keys = "k", type = "set", elements = 999, rate = "9/s", mix.smembers = 1 }
cluster.version = `
	)
	for _, c := range []struct{ name, text, want string }{
		{"atomic-migration", strings.Replace(streams, "xackdel", "xdel", 1), "Valkey 9"},
		{"atomic-migration", streams, "Redis 8.4"},
		{"smaller-reads", sets + `"redis-6.0"`, ""},
		{"smaller-reads", sets + `"redis-6.2"`, "SMISMEMBER"},
	} {
		p, ok := proposalFor(t, c.name, c.text)
		if ok != (c.want != "") || !strings.Contains(p.Description, c.want) {
			t.Errorf("%s: got %q, want %q for\n%s", c.name, p.Description, c.want, c.text)
		}
	}
	p, _ := proposalFor(t, "atomic-migration", streams)
	if p.problem.supports(set("cluster.version", "valkey-9.1")) {
		t.Error("a switch to Valkey is supported, although it has no XACKDEL")
	}
}

// No memory limit does not mean that nothing fits.
func TestTrimmingWithoutMaxmemory(t *testing.T) {
	p, ok := proposalFor(t, "trim-streams", `workload.w = { kind = "keys", keys = "s", rate = "50k/s", mix.xadd = 1 }`)
	if !ok || patch.Literal(p.Settings[0].Value) != "1000" {
		t.Errorf("got %v, want a length of 1000", p.Settings)
	}
}

func TestNoTrackingThroughProxiesOrReplicas(t *testing.T) {
	const cached = "cluster.replicas = 1\nclient.cache = { entries = 9, ttl = '1s' }\n" + light
	for extra, want := range map[string]bool{"": true, "proxy.pods = 1": false, "client.read_from = 'any'": false} {
		if _, ok := proposalFor(t, "cache-invalidation", cached+extra); ok != want {
			t.Errorf("with %q: proposed %t", extra, ok)
		}
	}
}

// If the cluster may yet be resized, a split has spare parts, and they follow the primaries.
func TestSplitBeforeSizing(t *testing.T) {
	p, _ := proposalFor(t, "sharded-counter", `workload.w = { kind = "counter", key = "k", rate = "400/s" }`)
	want := []string{"workload.w.spread=true", "workload.w.shards=8"}
	if got := p.Settings.Strings(); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// Another workload follows the copies of the hot key, and keeps its other keys whole.
func TestCopiesOfAKeyInAPattern(t *testing.T) {
	p, _ := proposalFor(t, "key-copies", `workload.w = { kind = "keys", keys = "item:881", rate = "400/s" }
workload.rest = { kind = "keys", keys = "item:%d", count = 1000, rate = "50/s", mix.set = 1 }`)
	want := []string{"workload.w.copies=8"}
	if got := p.Settings.Strings(); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
