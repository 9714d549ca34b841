package fit

import (
	"context"
	"math"
	"path/filepath"
	"strings"
	"testing"

	"hotslot/internal/live/evidence"
	"hotslot/internal/live/importer"
	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/dumps"
	"hotslot/result"
)

func run(ctx context.Context, s *scenario.Scenario) (*result.Result, error) {
	return experiment.Run(ctx, s, experiment.Options{})
}

// output imports text and returns all that a user sees: the notes, the report and the
// scenario, or else the error. Calibration is optional because it is slow. With it, the simulated
// P99 comes last. Without it, the fit is assumed to be perfect.
func output(t *testing.T, text string, calibrate bool) string {
	t.Helper()
	e, err := evidence.ReadSources(t.Context(), []string{"-"}, strings.NewReader(text), evidence.LiveOptions{})
	if err != nil {
		return "error: " + err.Error()
	}
	d := importer.NewDraft(e, importer.Options{})
	report := &Report{draft: d}
	latency := ""
	if calibrate {
		report, err = Calibrate(t.Context(), d,
			func(ctx context.Context, s *scenario.Scenario) (*result.Result, error) {
				r, err := run(ctx, s)
				if err == nil {
					latency = "P99 " + importer.FormatDuration(r.Strategies[0].Latency.P99.Mean)
				}
				return r, err
			})
	} else {
		d.Fit = compareNodes(d, new(result.Strategy))
		for i, n := range d.Fit {
			d.Fit[i].SimulatedCPU, d.Fit[i].SimulatedOps = n.CPU, n.Ops
		}
	}
	if err == nil {
		_, err = scenario.Parse("imported.toml", []byte(d.String()), scenario.Options{})
	}
	if err != nil {
		t.Fatalf("invalid scenario: %v\n%s", err, d)
	}
	checkCases(t, d)
	return strings.Join(e.Notes, "\n") + "\n" + reportText(report, "") + d.String() + latency
}

// checkCases checks that the scenario is valid in every case of its unknown inputs.
func checkCases(t *testing.T, d *importer.Draft) {
	t.Helper()
	for _, c := range d.AssessKeys().Cases {
		if _, err := scenario.Parse("imported.toml", []byte(d.String()), scenario.Options{Assume: c.Set}); err != nil {
			t.Fatalf("if %s: %v\n%s", c.Name, err, d)
		}
	}
}

const fits = "FIT simulated CPU is within"

// Each file in testdata/single is all that an operator has to offer.
func TestSingleFiles(t *testing.T) {
	tests := map[string][]string{
		"active-time": {"HEADROOM node-1 is the busiest node, at 32% CPU", "active time", "io_threads = 4 ",
			"!number of I/O threads", "primary 0 32% 3[0-4]%", fits},
		"bus-buffers": {"CLUSTER BUS node-1 has 3.09 GB", "HEADROOM none", "3.1 GB is not data", `rule = "cluster-bus"`,
			"!extra_data|MEMORY OVERHEAD", fits},
		"cluster-setslot": {
			"MIGRATION node-1 has answered 64,000 CLUSTER SETSLOT commands at 11 µs",
			"!TOPOLOGY QUERIES",
		},
		"manifest": {"read only 3 lines, as redis.conf.* manifest.* cluster.primaries, cluster.replicas.* " +
			"cluster.version.* node.cpu_limit", `maxmemory_policy = "allkeys-lfu"`},
		"memkeys": {"BIG KEY scores:season is a zset of 240 MB BIG KEY stock:levels is a hash of 88 MB " +
			"BIG KEY banner:spring is a string of 1.31 MB", "!incomplete|read only"},
		"memtier-table":      {`^error: .*memtier_benchmark.* --json-out-file.* preset = "memtier"`, "!cluster nodes"},
		"bare-prompt":        {"primaries = 2 "},
		"bigkeys-alone":      {"BIG KEY ladder:all is a zset of 2,100,000", "count = 800000 "},
		"commandstats-alone": {"LOAD unknown", `hgetall = "900us"`, `hgetall = 0\.1 `},
		"dragonfly":          {"^error: .*Dragonfly with 8 threads, which is not simulated"},
		"failed-primary": {`NO REPLICA primary 192.0.2.12:6379 has failed, so slots 5461-10922 are not served, ` +
			`and it has no replica`, `NODE DOWN replica 192.0.2.15:6379`},
		"host-colon":   {`LOAD 3\.00k`, "!HOST:.* simulated", "!skipped"},
		"hotkeys-cold": {"HOT SLOT unknown", "!banner", "!is hot"},
		"idle-node": {"idle, with 7 client commands", "HEADROOM unknown", "!times this load",
			"!simulate capacity"},
		"keys-blocks": {"SLOW COMMAND KEYS .* 30 ms .* 30% of the time",
			`P99 (29|30)(\.\d)? ms`, `get = "2us"`, fits},
		"log-prefix": {`LOAD 2\.40k`, "at 4.0% CPU", "primaries = 1 "},
		"many-keys":  {"40,000,000 keys", "94% of maxmemory", "count = 40000000 ", fits},
		"module-as-get": {`custom_writes = \{ "json.set" = "40us"`, `"json.set" = 0\.6`,
			"SLOW COMMAND FT.SEARCH .* 45 ms",
			"not built in", fits},
		"monitor-few-lines": {"LOAD unknown: 3 commands is too small", "HOT SLOT unknown", "!HOT KEY"},
		"plain-info": {`LOAD 12\.0k`, "14,500", "at 45% CPU",
			"peak load unknown", "commands unknown", `!mix = \{ get`},
		"publish-left-out": {`LOAD 10\.0k`, `publish = 0\.9`, fits},
		"replicas-in-info": {"replicas = 2 "},
		"scan-drops-llen":  {`LOAD 20\.5k`, "LLEN 98%", fits},
		"script-counted-twice": {`LOAD 2\.10k`, "could be pipelined instead", `script = \[.*"xadd"`,
			`script_time = "60us"`,
			"!pipelined = true", fits},
		"slow-write-averaged": {"SLOW COMMAND ZUNIONSTORE .* 10% of the time", `P99 [345]\d\d ms`, `get = "3us"`, fits},
		"stray-line":          {"primaries = 1 "},
	}
	files, _ := filepath.Glob("../testdata/single/*.txt")
	if len(files) != len(tests) {
		t.Errorf("%d files for %d tests", len(files), len(tests))
	}
	for name, patterns := range tests {
		t.Run(name, func(t *testing.T) {
			calibrate := patterns[len(patterns)-1] == fits
			dumps.WantMatches(t, output(t, dumps.ReadFile(t, "../testdata/single/"+name+".txt"), calibrate),
				patterns...)
		})
	}
}

// utilization imports text and returns each simulated node's CPU utilization at the given
// multiple of the load.
func utilization(t *testing.T, text string, load float64) (all []float64) {
	t.Helper()
	d := draftOf(t, text)
	if _, err := Calibrate(t.Context(), d, run); err != nil {
		t.Fatal(err)
	}
	for _, w := range d.Workloads {
		for name := range w.Calls {
			w.Calls[name] *= load
		}
	}
	s, err := scenario.Parse("x", []byte(d.String()), scenario.Options{Strategies: []string{"now"}})
	if err != nil {
		t.Fatal(err)
	}
	s.Seeds = 1
	r, err := run(t.Context(), s)
	if err != nil {
		t.Fatal(err)
	}
	for _, n := range r.Strategies[0].Nodes {
		all = append(all, n.Utilization)
	}
	return all
}

// The CPU utilization at both loads was measured on Redis 7.0.15. A constant cost per
// command would overstate the second by 67% and 42%. The execution time of the scripts was
// measured too, and those of the other commands are typical values.
func TestFourTimesTheLoad(t *testing.T) {
	for _, tt := range []struct {
		dumps.Activity
		want float64
	}{
		{dumps.Activity{CPU: 0.046, Commands: map[string]dumps.Rate{"get": {840, 3}, "set": {60, 5}}}, 0.110},
		{
			dumps.Activity{
				CPU:      0.083,
				Commands: map[string]dumps.Rate{"evalsha": {600, 45}, "brpoplpush": {300, 5}, "get": {204, 3}},
			},
			0.233,
		},
	} {
		got := utilization(t, tt.Samples(6379), 4)[0]
		if t.Logf("simulated %.3f, measured %.3f", got, tt.want); math.Abs(got/tt.want-1) > 0.2 {
			t.Error("they differ by more than 20%")
		}
	}
}

// If replicas serve the reads, their CPU time determines the costs. A request costs much
// more on the nearly idle primary.
func TestReadsOnReplicas(t *testing.T) {
	primary := dumps.Activity{
		CPU:      0.012,
		Commands: map[string]dumps.Rate{"set": {200, 4}},
		Extra:    "role:master\nconnected_slaves:1\n",
	}
	replica := dumps.Activity{
		CPU:      0.2,
		Commands: map[string]dumps.Rate{"get": {10_000, 2}, "set": {200, 3}},
		Extra:    "role:slave\nmaster_port:7001\n",
	}
	got := utilization(t, primary.Samples(7001)+replica.Samples(7002), 1)
	if len(got) != 2 || math.Abs(got[1]/0.2-1) > 0.1 {
		t.Errorf("got CPU utilizations %.3f, want 0.2 on the replica", got)
	}
}

// reportText returns r as the import command prints it to a pipe.
func reportText(r *Report, file string) string { return documentText(r.Document(file)) }

// draftOf imports the texts, as [dumps.WriteFiles] takes them, and returns the draft.
func draftOf(t *testing.T, texts ...string) *importer.Draft {
	t.Helper()
	e, err := evidence.ReadSources(t.Context(), []string{dumps.WriteFiles(t, texts...)}, nil, evidence.LiveOptions{})
	if err != nil {
		t.Fatal(err)
	}
	return importer.NewDraft(e, importer.Options{})
}
