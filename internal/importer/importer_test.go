package importer

import (
	"context"
	"fmt"
	"math"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"hotslot/internal/experiment"
	"hotslot/internal/scenario"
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
	e, err := ReadSources(t.Context(), []string{"-"}, strings.NewReader(text), LiveOptions{})
	if err != nil {
		return "error: " + err.Error()
	}
	d := e.Draft(Options{})
	report := &Report{draft: d}
	latency := ""
	if calibrate {
		report, err = d.Calibrate(t.Context(), func(ctx context.Context, s *scenario.Scenario) (*result.Result, error) {
			r, err := run(ctx, s)
			if err == nil {
				latency = "P99 " + formatDuration(r.Strategies[0].Latency.P99.Mean)
			}
			return r, err
		})
	} else {
		d.fit = d.compareNodes(new(result.Strategy))
		for i, n := range d.fit {
			d.fit[i].SimulatedCPU, d.fit[i].SimulatedOps = n.CPU, n.Ops
		}
	}
	if err != nil || !isValidScenario(d.String()) {
		t.Fatalf("invalid scenario: %v\n%s", err, d)
	}
	checkCases(t, d)
	return strings.Join(e.Notes, "\n") + "\n" + reportText(report, "") + d.String() + latency
}

// checkCases checks that the scenario is valid in every case of its unknown inputs.
func checkCases(t *testing.T, d *Draft) {
	t.Helper()
	for _, c := range d.assessKeys().cases {
		if _, err := scenario.Parse("imported.toml", []byte(d.String()), scenario.Options{Assume: c.Set}); err != nil {
			t.Fatalf("if %s: %v\n%s", c.Name, err, d)
		}
	}
}

// wantMatches checks that text matches each pattern, ignoring differences in white space.
// A pattern that starts with "!" must not match.
func wantMatches(t *testing.T, text string, patterns ...string) {
	t.Helper()
	plain := strings.Join(strings.Fields(text), " ")
	for _, pattern := range patterns {
		if expr, negated := strings.CutPrefix(pattern, "!"); regexp.MustCompile(expr).MatchString(plain) == negated {
			t.Errorf("want %s", pattern)
		}
	}
	if t.Failed() {
		t.Log(text)
	}
}

const fits = "FIT simulated CPU is within"

// Each file in testdata/single is all that an operator has to offer.
func TestSingleFiles(t *testing.T) {
	tests := map[string][]string{
		"bare-prompt":         {"primaries = 2 "},
		"benchmark-cluster":   {"primaries = 4 ", "the benchmark client was the bottleneck", "!speed ="},
		"benchmark-old-csv":   {"a benchmark reached 118k", `speed = 0\.6`},
		"benchmark-pipelined": {"pipelines of 24, a rate that does not hold", `speed = 1\.2`},
		"bigkeys-alone":       {"BIG KEY ladder:all is a zset of 2,100,000", "count = 800000 "},
		"commandstats-alone":  {"LOAD unknown", `at most 10\.8k ops/s`, `hgetall = "900us"`, `hgetall = 0\.1 `},
		"dragonfly":           {"^error: .*Dragonfly with 8 threads, which is not simulated"},
		"failed-primary": {`NO REPLICA primary 192.0.2.12:6379 has failed, so slots 5461-10922 are not served, ` +
			`and it has no replica`, `NODE DOWN replica 192.0.2.15:6379`},
		"host-colon":   {`LOAD 3\.00k`, "2 others .* left out", "!skipped"},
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
		"monitor-few-lines": {"LOAD unknown: 3 commands in 80 µs", "HOT SLOT unknown", "!HOT KEY"},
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
	files, _ := filepath.Glob("testdata/single/*.txt")
	if len(files) != len(tests) {
		t.Errorf("%d files for %d tests", len(files), len(tests))
	}
	for name, patterns := range tests {
		t.Run(name, func(t *testing.T) {
			calibrate := patterns[len(patterns)-1] == fits
			wantMatches(t, output(t, readTestFile(t, "testdata/single/"+name+".txt"), calibrate), patterns...)
		})
	}
}

// A nodeActivity describes what a node does each second.
type nodeActivity struct {
	cpu      float64
	reads    float64          // socket reads; 0 means one per call
	commands map[string]Calls // calls, and microseconds per call
	extra    string           // further INFO lines
}

// sample returns the INFO output of the node on the given port after it has been running
// for the given number of seconds.
func (a nodeActivity) sample(port int, uptime float64) string {
	stats, total := "", 0.0
	for _, name := range (&Load{Calls: a.commands}).names() {
		c := a.commands[name]
		stats += fmt.Sprintf("cmdstat_%s:calls=%.0f,usec=%.0f,usec_per_call=%.2f\n",
			name, c.Calls*uptime, c.Calls*c.Usec*uptime, c.Usec)
		total += c.Calls
	}
	if a.reads == 0 {
		a.reads = total
	}
	return fmt.Sprintf("# Server\nredis_version:7.0.15\nos:Linux 6.1 x86_64\nrun_id:%d\ntcp_port:%[1]d\n"+
		"server_time_usec:%.0f\nuptime_in_seconds:%.0f\n\n"+
		"# Stats\ntotal_commands_processed:%.0f\ntotal_reads_processed:%.0f\n%s\n# CPU\n"+
		"used_cpu_sys_main_thread:%.2f\n"+
		"used_cpu_user_main_thread:%.2[7]f\n\n# Commandstats\n%[8]s\n# Keyspace\ndb0:keys=50000,expires=0,avg_ttl=0\n",
		port, (1.79e9+uptime)*1e6, uptime, total*uptime, a.reads*uptime, a.extra, a.cpu*uptime/2, stats)
}

// samples returns two INFO replies that are 30 seconds apart.
func (a nodeActivity) samples(port int) string {
	return a.sample(port, 90_000) + a.sample(port, 90_030)
}

// busyCache is a node at 20% CPU that serves 5,000 ops/s.
var busyCache = nodeActivity{
	cpu:      0.2,
	commands: map[string]Calls{"get": {4000, 2}, "set": {1000, 4}},
	extra:    "role:master\n",
}

// utilization imports text and returns each simulated node's CPU utilization at the given
// multiple of the load.
func utilization(t *testing.T, text string, load float64) (all []float64) {
	t.Helper()
	d := draftOf(t, text)
	if _, err := d.Calibrate(t.Context(), run); err != nil {
		t.Fatal(err)
	}
	for i, w := range d.Workloads {
		d.Workloads[i] = w.scaled(load)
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
		nodeActivity
		want float64
	}{
		{nodeActivity{cpu: 0.046, commands: map[string]Calls{"get": {840, 3}, "set": {60, 5}}}, 0.110},
		{
			nodeActivity{
				cpu:      0.083,
				commands: map[string]Calls{"evalsha": {600, 45}, "brpoplpush": {300, 5}, "get": {204, 3}},
			},
			0.233,
		},
	} {
		got := utilization(t, tt.samples(6379), 4)[0]
		if t.Logf("simulated %.3f, measured %.3f", got, tt.want); math.Abs(got/tt.want-1) > 0.2 {
			t.Error("they differ by more than 20%")
		}
	}
}

// If replicas serve the reads, their CPU time determines the costs. A request costs much
// more on the nearly idle primary.
func TestReadsOnReplicas(t *testing.T) {
	primary := nodeActivity{
		cpu:      0.012,
		commands: map[string]Calls{"set": {200, 4}},
		extra:    "role:master\nconnected_slaves:1\n",
	}
	replica := nodeActivity{
		cpu:      0.2,
		commands: map[string]Calls{"get": {10_000, 2}, "set": {200, 3}},
		extra:    "role:slave\nmaster_port:7001\n",
	}
	got := utilization(t, primary.samples(7001)+replica.samples(7002), 1)
	if len(got) != 2 || math.Abs(got[1]/0.2-1) > 0.1 {
		t.Errorf("got CPU utilizations %.3f, want 0.2 on the replica", got)
	}
}

// reportText returns r as the import command prints it to a pipe.
func reportText(r *Report, file string) string { return documentText(r.Document(file)) }
