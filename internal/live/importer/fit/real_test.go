package fit

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"hotslot/internal/live/evidence"
	"hotslot/internal/live/importer"
	"hotslot/internal/rule"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/search/advice"
	"hotslot/internal/testutil/dumps"
	"hotslot/internal/testutil/tier"
	"hotslot/reports"
	"hotslot/reports/doc"
	"hotslot/result"
)

// importReal imports and calibrates the named sources in testdata/real, which has a README.
func importReal(t *testing.T, names ...string) *Report {
	t.Helper()
	if d := realDrafts[fmt.Sprint(names)]; d != nil {
		return &Report{draft: d}
	}
	var sources []string
	for _, name := range names {
		sources = append(sources, "../testdata/real/"+name)
	}
	e, err := evidence.ReadSources(t.Context(), sources, nil, evidence.LiveOptions{})
	if err != nil {
		t.Fatal(err)
	}
	keep := []string{"acme"}
	r, err := Calibrate(t.Context(), lab.New(lab.Options{}), importer.NewDraft(e, importer.Options{Keep: keep}))
	if err != nil {
		t.Fatal(err)
	}
	realDrafts[fmt.Sprint(names)] = r.draft
	return r
}

// realDrafts caches the results of importReal.
var realDrafts = map[string]*importer.Draft{}

// load returns the imported strategy with one seed and the given settings.
func (r *Report) load(t *testing.T, set ...string) *scenario.Scenario {
	t.Helper()
	s, err := scenario.Parse("imported.toml", []byte(r.draft.String()),
		scenario.Options{Set: append(set, "seeds=1"), Strategies: []string{"baseline"}})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// runWith runs the imported scenario with the given settings, in all of its cases.
func (r *Report) runWith(t *testing.T, set ...string) *result.Result {
	t.Helper()
	s := r.load(t, set...)
	found, err := run(t.Context(), s)
	if err == nil {
		err = lab.New(lab.Options{}).RunCases(t.Context(), s, found)
	}
	if err != nil {
		t.Fatal(err)
	}
	return found
}

func documentText(d *doc.Document) string {
	var b strings.Builder
	_ = d.WriteText(&b, doc.Unwrapped, false) // a Builder cannot fail
	return b.String()
}

// Every node above 2% CPU is reproduced within 20%, and so are the commands per read of every primary.
func TestRealDumps(t *testing.T) {
	tier.Slow(t)
	for name, want := range map[string][]string{
		"valkey-scripts-slot-stats": {"HOT SLOT unknown", `LOAD 2\.6\dk`, "7411 is the busiest",
			"7411 is busier than the other primaries"},
		"leaderboard": {"HOT KEY leaderboard:global", `clump = 1\d`},
		"big-hash": {"SLOW COMMAND HGETALL config:flags",
			"collection sizes estimated .* --bigkeys", `elements = \d+`},
		"session-ids": {"HOT SLOT 11304", `keys = "sess:\{acme\}:%d"`,
			`7422 primary 2 \S+ \S+ 1\.69k ops/s 1\.[67]\dk`, "!%t"},
		"bullmq bullmq-cgroup": {`7401 primary 1 \S+ \S+ 199 ops/s`, "HOT SLOT 3728",
			`title = "3 primaries, 1,17\d ops/s`},
		"warm-slots-slot-stats": {`(22030 [78]\.\d% unknown .*){8}`, `\(an estimate\); 11 slots get 6% or more`,
			"# estimated: XACK"},
		"streams-monitor": {"max_length = 5000 ", "11 slots get 6% or more"},
		"big-value": {`BIG KEY catalog:all transfers about 60\d kB`,
			`!(value_size = \d{4}.*){2}|extra_data`, "maxmemory = "},
		"redis-rate": {"HOT KEY rate:203.0.113.77 ", "TIME - - [^A-Z]* called by scripts", `ttl = "1s"`},
		"asynq": {"!POLLING", `command = "evalsha" size = 4 # MONITOR keys = "asynq:`, `!purpose = "queue"`,
			`!(command = "evalsha".*){2}`},
		"tagged-mget": {`size = 20 # MONITOR keys = "\{key\d+\}:product:%d" ` +
			`# MONITOR count = (99|100)\d\d # an estimate slots = [^=]* rate`},
		"clinic": {`!(\[workload\..*){7}`, "HOT SLOT 2210, .* for the hash tag {northwind-health}",
			"WORDS kept from the keys: appointment, patient, prescription, vitals",
			`\[workload.patient-vitals-hot\] kind = "keys" mix = { hgetall = 1 }`,
			`"\{%t\}:appointment:%d" [^[]* tags = 39 `},
		"mset-burst":     {`command = "mset" size = 40000 `},
		"pipeline-burst": {`kind = "burst" command = "set" size = 6000 `, `every = "3\.\d+s"`},
	} {
		t.Run(name, func(t *testing.T) {
			r := importReal(t, strings.Fields(name)...)
			for _, n := range r.draft.Fit {
				if n.CPU >= 0.02 && math.Abs(n.SimulatedCPU/n.CPU-1) > 0.2 ||
					n.PerRead > 0 && math.Abs(n.SimulatedPerRead/n.PerRead-1) > 0.2 {
					t.Errorf("the scenario does not reproduce %+v", n)
				}
			}
			checkCases(t, r.draft, r.load(t))
			dumps.WantMatches(
				t,
				r.draft.String(),
				`!wwrYcke8|db8|example\.org|203\.0\.113|-555-|northwind|clinic-|RX\d`,
			)
			if s := r.runWith(t, "duration=1s").Strategies[0]; s.Errors.Rate > 0 || s.FirstToFill() != nil {
				t.Errorf("the scenario fails or grows: %+v", s.Cause())
			}
			dumps.WantMatches(t, reportText(r, "")+r.draft.String(), append(want, fits)...)
		})
	}
}

func TestTellingFacts(t *testing.T) {
	for name, want := range map[string][]string{
		"info-huge-output-buffer.txt":    {`SLOW READER .* output buffer of 1\.4 GB`, `rule = "slow-reader"`},
		"commandstats-cluster-slots.txt": {"TOPOLOGY QUERIES .* 24,000,000 CLUSTER commands at 400 µs"},
		"client-list-query-buffers.txt":  {"8 clients with a query buffer of 52 MB"},
		"hotkeys-ten-keys.txt":           {"HOT KEY .* 10 keys: banner:0, banner:1"},
		"slowlog-queue-script.txt":       {"EVALSHA bull:thumbnails:completed took up to 74 ms"},
		"prometheus-short-range.json.gz": {`LOAD 1\.[5-7]\dk`, "PEAK the busiest interval"},
	} {
		t.Run(name, func(t *testing.T) {
			dumps.WantMatches(t, output(t, dumps.ReadFile(t, "../testdata/real/"+name), false), want...)
		})
	}
}

// The headroom comes from a capacity search, so it respects a CPU limit, and the suggested load
// is one at which the scenario has a problem.
func TestHeadroom(t *testing.T) {
	tier.Slow(t)
	limited := importReal(t, "bullmq", "bullmq-cgroup")
	if err := limited.FindHeadroom(
		t.Context(),
		lab.New(lab.Options{}),
	); err != nil ||
		limited.capacity.Factor[0] > 1.3 {
		t.Errorf("under a CPU limit, got %+v, %v", limited.capacity.Factor, err)
	}
	r := importReal(t, "session-ids")
	if err := r.FindHeadroom(t.Context(), lab.New(lab.Options{})); err != nil {
		t.Fatal(err)
	}
	_, suggestion, _ := strings.Cut(reportText(r, ""), "--load ")
	suggested, _ := strconv.ParseFloat(strings.Fields(suggestion)[0], 64)
	s := r.load(t, "duration=200ms", "warmup=50ms", fmt.Sprint("load=", suggested))
	if found, err := run(t.Context(), s); err != nil || found.Strategies[0].Problem() == nil {
		t.Errorf("no problem at --load %s: %v", suggestion, err)
	}
	dumps.WantMatches(t, suggestion, `--set seeds=1 --set duration=[0-4][.\d]*s `)
}

// Each change was also made and measured on the real cluster.
func TestRealChanges(t *testing.T) {
	tier.Slow(t)
	for _, tt := range []struct {
		source, set string
		cpu         float64 // of the busiest node
		tolerance   float64
	}{
		{"tagged-mget", "load=5", 0.26, 0.1},
		// A command keeps the time that it took on an idle node, although it is faster in a pipeline.
		{"tagged-mget", "workload.product-mget-hot.keys=shop:product:%d", 0.068, 0.4},
		{"asynq", "workload.asynq-t-evalsha-hot={shards=3,same_slot=false}", 0.049, 0.25},
	} {
		busiest := 0.0
		for _, n := range importReal(t, tt.source).runWith(t, tt.set, "duration=1s").Strategies[0].Nodes {
			busiest = max(busiest, n.Utilization)
		}
		if math.Abs(busiest/tt.cpu-1) > tt.tolerance {
			t.Errorf("%s with %s: got %.3f, measured %.3f", tt.source, tt.set, busiest, tt.cpu)
		}
	}
}

func TestRealQuotas(t *testing.T) {
	tier.Slow(t)
	// The real cluster served all 1,600 ops/s, because a throttled node wakes up less often.
	if got := importReal(t, "leaderboard").runWith(t, "node.cpu_limit=0.03").Strategies[0].Throughput.Mean; got < 0.9*
		1600 {
		t.Errorf("leaderboard: got %.0f ops/s", got)
	}
	// The real node was throttled in 7% of the periods.
	if got := importReal(t, "pipeline-burst").
		runWith(t, "node.cpu_limit=0.05").Strategies[0].Nodes[1].ThrottledPeriods; got < 0.035 || got > 0.14 {
		t.Errorf("pipeline-burst: throttled in %.3f of the periods", got)
	}
}

// adviseOnReal returns the advice for the named sources with the given settings, both separated by spaces.
func adviseOnReal(t *testing.T, sources, set string) *result.Advice {
	t.Helper()
	s := importReal(t, strings.Fields(sources)...).load(t, strings.Fields(set)...)
	a, err := advice.Find(t.Context(), lab.New(lab.Options{}), s, nil)
	if err != nil {
		t.Fatal(err)
	}
	if len(a.Mitigations) == 0 || !a.Mitigations[0].Recommended {
		t.Fatalf("nothing is recommended: %+v", a.Mitigations)
	}
	return a
}

// Slower cores stand for a higher load, which would take longer to simulate.
func TestAdviceOnRealDumps(t *testing.T) {
	tier.Slow(t)
	for _, tt := range []struct {
		sources, set string
		cause        result.Rule
		culprits     []string // subjects of the cause
		first        string   // the start of the first option's name
		works        []string // one of these options meets the SLO
		fails        string   // an option that neither meets the SLO nor is recommended
		estimated    string   // an input that the answer calls an estimate
	}{
		{sources: "leaderboard", set: "node.costs.speed=0.025 slo=['p99<200ms'] duration=3s",
			cause: rule.HotKey, culprits: []string{"leaderboard:global"}, fails: "split-key"},
		{sources: "bullmq bullmq-cgroup", set: "node.cpu_limit=0.07 duration=3s",
			cause: rule.HotSlot, culprits: []string{"slot 3728"}, first: "split-hash-tag"},
		{sources: "warm-slots-slot-stats", set: "node.costs.speed=0.04 slo=['p99<125ms'] duration=2s",
			cause: rule.HotKey, first: "balance-slots"},
		{sources: "clinic", set: "node.costs.speed=0.005 slo=['p99<400ms'] duration=3s",
			cause: rule.HotSlot, culprits: []string{"slot 2210"}, first: "remove-hash-tag"},
		{sources: "mset-burst", set: "slo=['p99.9<5ms'] duration=2.1s",
			cause: rule.BigValues, culprits: []string{"MSET"}, works: []string{"smaller-batches"},
			fails: "more-primaries"},
		{sources: "big-hash", set: "slo=['p99.9<2ms']",
			cause: rule.SlowCommand, culprits: []string{"HGETALL", "config:flags"},
			works: []string{"paged-reads", "smaller-collections"}, estimated: "collection sizes"},
	} {
		t.Run(tt.sources, func(t *testing.T) {
			a := adviseOnReal(t, tt.sources, tt.set)
			original := &a.Result.Strategies[0]
			cause := original.Problem()
			if cause == nil || cause.Rule != tt.cause || a.Problem() == nil {
				t.Fatalf("got the cause %+v and the suspects %+v, want %s", cause, a.Suspects, tt.cause)
			}
			for _, name := range tt.culprits {
				if !slices.ContainsFunc(cause.Subjects, func(r result.Ref) bool { return r.Name == name }) {
					t.Errorf("the cause names %v, want %s", cause.Subjects, name)
				}
			}
			if original.Cost.Evicted > 0 || original.FirstToFill() != nil {
				t.Error("the scenario runs out of memory")
			}
			if got := a.Mitigations[0].Name; !strings.HasPrefix(got, tt.first) {
				t.Errorf("the first option is %s, want %s", got, tt.first)
			}
			anyWorks := tt.works == nil
			for _, m := range a.Mitigations {
				works := a.Result.Strategy(m.Name).SLO.IsMet()
				anyWorks = anyWorks || works && slices.Contains(tt.works, m.Name)
				if tt.fails != "" && strings.HasPrefix(m.Name, tt.fails) && (works || m.Recommended) {
					t.Errorf("%s meets the SLO or is recommended", m.Name)
				}
			}
			if !anyWorks {
				t.Errorf("none of %v meets the SLO", tt.works)
			}
			isEstimated := tt.estimated == ""
			for _, in := range a.Result.Scenario.Evidence.Inputs {
				isEstimated = isEstimated || in.Name == tt.estimated && in.Basis == result.Estimated
				if in.Matters() {
					t.Errorf("the answer depends on the %s", in.Name)
				}
			}
			if !isEstimated {
				t.Errorf("the %s are not among the estimates", tt.estimated)
			}
		})
	}
}

// If no source shows why a node is busy, the advice covers each possible reason.
func TestAdviceOnUnknownSkew(t *testing.T) {
	tier.Slow(t)
	a := adviseOnReal(t, "valkey-scripts-slot-stats", "node.costs.speed=0.018 slo=['p99<400ms'] duration=3s")
	inputs := a.Result.Scenario.Evidence.Inputs
	i := slices.IndexFunc(inputs, result.Input.Matters)
	if i < 0 || inputs[i].Name != "key skew" {
		t.Fatalf("the answer does not depend on the key skew: %+v", inputs)
	}
	var causes []result.Rule
	for _, c := range inputs[i].Cases {
		causes = append(causes, c.Answers[0].Cause)
		if c.Answers[0].Verdict != result.Fail {
			t.Errorf("if %s, the verdict is %s", c.Name, c.Answers[0].Verdict)
		}
	}
	if want := []result.Rule{rule.HotKey, rule.HotSlot, rule.Imbalance}; !slices.Equal(causes, want) {
		t.Errorf("got the causes %v, want %v", causes, want)
	}
	if first := a.Mitigations[0]; strings.Contains(first.Name, "primaries") || !first.RestsOnGuess {
		t.Errorf("the first option is %+v, want one for a hot key", first)
	}
	// The report says where to look and how, and does not state a guess as the problem.
	dumps.WantMatches(t, documentText(reports.Advice(a, false)),
		"127.0.0.1:7411", "If one key gets that load: .* hot key", "If keys in many slots get it: .* uneven load",
		"redis-cli monitor", "!PROBLEM [^.]*unknown-key")
}

// Every command that answers a question starts with the caveats in [basis].
func TestVerdictsCarryEvidence(t *testing.T) {
	tier.Slow(t)
	costly := dumps.Activity{
		CPU:      0.6,
		Commands: dumps.BusyCache.Commands,
		Extra:    "role:master\nrejected_connections:9\n",
	}
	d := draftOf(t, dumps.Member("1", "", "0-8191")+dumps.Member("2", "", "8192-16383"),
		"10.0.0.1:6379> info all\n"+dumps.BusyCache.Samples(6379),
		"10.0.0.2:6379> info all\n"+strings.ReplaceAll(costly.Samples(6379), "run_id:", "run_id:b"))
	r, err := Calibrate(t.Context(), lab.New(lab.Options{}), d)
	if err != nil {
		t.Fatal(err)
	}
	found := r.runWith(t, "duration=100ms")
	for _, report := range []*doc.Document{
		reports.Result(found, false), reports.Advice(&result.Advice{Result: found}, false),
		reports.Capacity(&result.Capacity{Scenario: found.Scenario}),
	} {
		dumps.WantMatches(t, documentText(report), "BAD FIT .* 10.0.0.2:6379 was at 60% CPU",
			"OBSERVED .* rejected 9 connections", "GUESS Unknown key skew")
	}
}

// The same slots get the same load after every workload and key has been renamed.
func TestRenaming(t *testing.T) {
	tier.Slow(t)
	for _, source := range []string{"clinic", "leaderboard", "valkey-scripts-slot-stats"} {
		original := importReal(t, source).draft.String()
		tables, basis, _ := strings.Cut(original, "\n[basis]")
		tables = regexp.MustCompile(`(?m)^(\[workload\.|keys? += "\{?)`).ReplaceAllString(tables, "${1}my-")
		var hottest [2][]result.Slot
		for i, text := range []string{original, tables + "\n[basis]" + basis} {
			s, err := scenario.Parse("a.toml", []byte(text), scenario.Options{Set: []string{"seeds=1", "duration=3s"}})
			if err != nil {
				t.Fatal(err)
			}
			r, err := run(t.Context(), s)
			if err != nil {
				t.Fatal(err)
			}
			if err := lab.New(lab.Options{}).RunCases(t.Context(), s, r); err != nil {
				t.Fatal(err)
			}
			hottest[i] = r.Strategies[0].Slots.Hottest
		}
		for i, was := range hottest[0] {
			if is := hottest[1][i]; was.Share > 0.008 && (is.Slot != was.Slot || math.Abs(is.Share-was.Share) > 0.002) {
				t.Errorf("%s: %+v has become %+v", source, was, is)
			}
		}
	}
}

// A stall that is too rare to affect the P99 is still in the answer.
func TestMeasuredStall(t *testing.T) {
	node := dumps.Activity{CPU: 0.1, Commands: map[string]dumps.Rate{"get": {2000, 2}, "mset": {0.2, 24_000}}}
	found := (&Report{draft: draftOf(t, node.Samples(6379))}).runWith(t)
	dumps.WantMatches(t, documentText(reports.Advice(&result.Advice{Result: found}, false)),
		"MEASURED On the real cluster, MSET blocks .* 24 ms per call, once every 5 s")
	if slo := found.Strategies[0].SLO; !slo.IsMet() {
		t.Errorf("the verdict is %s", slo.Verdict)
	}
}

// A node whose calls are all left out has no commands per read.
func TestNodeWithoutSimulatedCalls(t *testing.T) {
	admin := dumps.Activity{CPU: 0.3, Commands: map[string]dumps.Rate{"cluster": {500, 400}}, Extra: "role:master\n"}
	dumps.WantMatches(t, output(t,
		dumps.Member("1", "", "0-8191")+dumps.Member("2", "", "8192-16383")+"10.0.0.1:6379> info all\n"+
			dumps.BusyCache.Samples(6379)+
			"10.0.0.2:6379> info all\n"+strings.ReplaceAll(admin.Samples(6379), "run_id:", "run_id:b"), false),
		"TOPOLOGY QUERIES", "!NaN")
}

// CPU time since startup cannot confirm a scenario whose load is from a recording.
func TestUncheckedFit(t *testing.T) {
	text := dumps.BusyCache.Sample(6379, 90_000)
	for i := range 1000 {
		text += fmt.Sprintf("1790090040.%06d [0 10.0.0.9:5000] \"get\" \"user:%d\"\n", 1000*i, i)
	}
	dumps.WantMatches(t, output(t, text, false), `name = "fit" [^[]* basis = "unknown"`)
}

// The time of a script's commands is fitted to the replica that applies them.
func TestScriptsOnReplicas(t *testing.T) {
	tier.Slow(t)
	primary := dumps.Activity{CPU: 0.1, Reads: 1000, Extra: "role:master\nconnected_slaves:1\n",
		Commands: map[string]dumps.Rate{"evalsha": {1000, 70}, "incr": {3000, 5}}}
	replica := dumps.Activity{CPU: 0.06, Reads: 1000, Extra: "role:slave\nmaster_port:7001\n",
		Commands: map[string]dumps.Rate{"incr": {3000, 5}}}
	dumps.WantMatches(t, output(t, primary.Samples(7001)+replica.Samples(7002), true), fits, `!incr = "5us"`)
}
