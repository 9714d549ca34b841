package reports_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/reports"
	"hotslot/result"
)

// simulate runs a scenario in testdata, after replacing each old string with a new one.
func simulate(t *testing.T, name string, oldNew ...string) *result.Result {
	t.Helper()
	source, err := os.ReadFile("testdata/" + name + ".toml")
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), name+".toml")
	if err := os.WriteFile(file, []byte(strings.NewReplacer(oldNew...).Replace(string(source))), 0o600); err != nil {
		t.Fatal(err)
	}
	s, err := scenario.Read(file, scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	r, err := experiment.Run(t.Context(), s, experiment.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestFiguresAgreeAndAppearOnce(t *testing.T) {
	tier.Slow(t)
	type counts = map[string]int // how often each regular expression matches
	const steps = `steps = [{ at = "1s", rate = "7k/s" }]`
	const kill, harmless = `"kill"`, `"fork"` + "\nblock_time = '1ms'"
	const baseline, declared = "[strategy.baseline]", "[strategy.baseline]\nexpect = 'miss'\n"
	for _, test := range []struct {
		name, file string
		oldNew     []string
		want       counts
	}{
		{"the peak of a node that dies", "hot-primary-dies", nil,
			counts{`(?m)  99%$`: 1, `overloaded`: 0}},
		{"the steady load of a node that dies", "hot-primary-dies", []string{steps, "", "500/s", "4k/s"},
			counts{`(?m)  (79|80|81)%$`: 1, `overloaded`: 0}},
		{"the same load without the crash", "hot-primary-dies", []string{steps, "", "500/s", "4k/s", kill, harmless},
			counts{`(?m)  (79|80|81)%$`: 1}},
		{"a live node", "hot-primary-dies", []string{"7k/s", "15k/s", kill, harmless},
			counts{`(?m), overloaded .* 100%$`: 1}},
		{"a saturation that the mean hides", "hot-primary-dies",
			[]string{steps, `on_off = { on = "2s", off = "4s" }`, "500/s", "10k/s", kill, harmless,
				"warmup", "slo = ['p99 < 10ms']\nwarmup"},
			counts{`(?m)  (99|100)% for [\d.]+ s$`: 1}},
		{"the P99 of a fix", "hot-primary-dies",
			[]string{"7k/s", "15k/s", kill, harmless,
				"[event", "[strategy.a]\n[strategy.b]\nnode.costs.speed = 0.25\n[event"},
			counts{`the P99 latency at the peak is`: 1, `PEAK P99`: 1}},
		{"a shared condition", "pinned-counter", nil, counts{`a limit or an ID`: 1, `same condition as split`: 2}},
		{"the risk of a buffer", "pinned-counter", nil, counts{`crash`: 1}},
		{"a short catch", "big-hash", nil, counts{`as above`: 0, `(?m)^✓.* need just 1 field$`: 1}},
		{"the cost of a loser", "scripts",
			[]string{"500us", "900us", "duration", "prices.machine = '$9/month'\nduration"},
			counts{`(?m)^COST +baseline`: 1}},
		{"a pinned key", "pinned-counter", nil, counts{`~key`: 0, `key likes \(slot 1000\)`: 1}},
		{"buffered writes", "pinned-counter", nil, counts{`\d ns`: 0, `under 1 µs`: 1}},
		{"trouble after the peak", "stampede", nil, counts{`(?i)peak`: 0, `P99 LATENCY`: 1}},
		{"an assumption", "crash", nil, counts{`their addresses`: 1, `(?m)^ASSUMED +Stopped nodes keep`: 1}},
		{"a split range", "split-range", nil, counts{`less data|only if callers`: 0}},
		{"a split part of a range", "split-range",
			[]string{"score = 8_000", "score = 4_000", "score = 2_000", "score = 1_000"},
			counts{`less data|only if callers`: 0}},
		{"a shorter range", "split-range", []string{"score = 2_000", "score = 25"},
			counts{`This works only if callers of due need just 100 members, if due can`: 1}},
		{"a top 10 among writes", "top-ten", nil,
			counts{`This works only if callers of board need just 10 members`: 1}},
		{"a top 10 beside a rare long range", "top-ten",
			[]string{"0.8,", "0.799, zrange = 0.001,", "= 5_000 }", "= 5_000, zrange = 4_000 }"},
			counts{`This works only if callers of board need just 10 members`: 1}},
		{"one field", "big-hash", nil,
			counts{`This works only if callers of prices need just 1 field\.`: 1, `less data|The price`: 0}},
		{"a failing workload", "cross-slot", nil,
			counts{`FAILING|failing workloads|CROSSSLOT errors|errors in`: 0, `% \(CROSSSLOT\)`: 1, `checkout`: 1}},
		{"lost writes", "empty-restart", nil, counts{`LOST WRITES`: 1, `TRADE-OFFS`: 0}},
		{"an overload", "scripts", nil, counts{`(?m)^✗  baseline .* m?s and rising`: 1, `(?m)^(RESULT|✓).*rising`: 0,
			`(?m)^Failed: the SLO is missed by baseline`: 1}},
		{"a declared miss", "scripts", []string{baseline, declared + "[assertions]\nfaster = ['p99 < baseline']"},
			counts{`(?m)^✗  baseline`: 1, `(?m)^1 of 2 strategies meets the SLO, as the file expects`: 1,
				`(?i)assertion`: 0}},
		{"a declared miss that is met", "scripts", []string{baseline, declared, "1200/s", "600/s"},
			counts{`Remove that from baseline`: 1}},
		{"a failed assertion", "scripts", []string{baseline, "[assertions]\nfaster = ['p99 < 1us']"},
			counts{`(?m)^✓  faster`: 1, `(?m)^✗  faster +p99 < 1us`: 1}},
		{"almost full CPU", "scripts", []string{"500us", "780us", `"2s"`, `"5s"`},
			counts{`almost no headroom with faster \(CPU at 9\d%\)\.`: 1}},
		{"the peak of a ramp", "scripts",
			[]string{`"1200/s"`, `"100/s", ramp = { to = "930/s", from = "0s", over = "30s" }`,
				`"2s"`, "'30s'\nwarmup = '0s'\nslo = ['p99 < 20ms']", "[strategy.faster.workload.quotes]\nscript", "#"},
			counts{`misses the SLO on P99 latency at the peak`: 1,
				`(?m)^✗  baseline +(8[5-9]|9[0-6])\d ops/s .* (8[5-9]|9[0-7])%`: 1}}, // 909/s ± 6% in the last 1.5 s
		{"the default limit on one workload", "cross-slot", []string{baseline, "", "expect", "#",
			"duration", "slo = ['errors.rate{workload: carts} < 1%']\nduration"},
			counts{`misses the SLO on error rate of checkout: 100%`: 1}},
		{"a crash in two strategies", "crash", nil, counts{`Primary 0 is`: 1, `only the operations that succeed`: 1}},
		{"a job next to the workload of the SLO", "export-delays-checkout", nil,
			counts{`THROUGHPUT OF CHECKOUT`: 1, `(?m)^[✓✗] .* (1\.9|2\.0)\d*k ops/s`: 2, `that succeed`: 0}},
		{"a crash without replicas", "crash", []string{"replicas = 1", "replicas = 0", baseline, ""},
			counts{`does not recover`: 1}},
	} {
		t.Run(test.name, func(t *testing.T) {
			var b strings.Builder
			if err := reports.Text(&b, simulate(t, test.file, test.oldNew...), reports.Style{Width: 500}); err != nil {
				t.Fatal(err)
			}
			for pattern, want := range test.want {
				if got := len(regexp.MustCompile(pattern).FindAllString(b.String(), -1)); got != want {
					t.Errorf("%s matches %d times, want %d:\n%s", pattern, got, want, &b)
				}
			}
		})
	}
}

func TestPageChartsTheMissedObjective(t *testing.T) {
	const blue, red = "#0072b2", "#cc2b1d"
	r := simulate(t, "export-delays-checkout")
	r.Lead().Description = "slow down the export"
	c := reports.NewContent(r)
	if c.Headline != "Slow down the export" {
		t.Errorf("got the headline %q, want the description of the fix", c.Headline)
	}
	if len(c.Closing) != 1 || c.Closing[0].Label != "SLO" {
		t.Errorf("the page closes with %q, want only the SLO", c.Closing)
	}
	chart := c.Charts[0]
	if chart.Title != "P99 latency of checkout at the peak" || chart.Rows[0].Reference != 2000 ||
		chart.Rows[0].Value.Mean < 2000 || chart.Rows[1].Value.Mean > 2000 {
		t.Errorf("got the chart %+v, want the P99 of checkout on both sides of its limit", chart)
	}
	if !strings.Contains(c.Strategies[0].Color, red) || !strings.Contains(c.Strategies[1].Color, blue) {
		t.Errorf("got the colors %s and %s, want red and blue", c.Strategies[0].Color, c.Strategies[1].Color)
	}
}

func TestPageChartsAMissedDefault(t *testing.T) {
	r := simulate(t, "empty-restart", `"lost_writes == 0"`, `"p99 < 1s"`)
	if got := reports.NewContent(r).Charts[0].Title; got != "Lost writes" {
		t.Errorf("got a chart of %q, want the lost writes", got)
	}
}
