package advice

import (
	"context"
	"errors"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"hotslot/internal/rule"
	"hotslot/internal/run/experiment"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/reports"
	"hotslot/result"
)

// longWrites is like writes, but has 4M operations.
var longWrites = strings.NewReplacer(`"1s"`, `"40s"`, "1k/s", "100k/s").Replace(writes)

// isPlain reports whether r has the load and at least the duration of longWrites.
func (r run) isPlain() bool { return r.rate("w") == 100e3 && r.Duration >= 40*sec }

// Both options work, and the cheaper one leads. The figures of the screen are half as high, so they are easy to tell.
func TestOnlyTheLeaderGetsAPlainRun(t *testing.T) {
	f := formula(func(r run) outcome {
		o := fastIf(r.Node.IOThreads > 1 || r.Cluster.Primaries > 3, rule.Load)
		if !r.isPlain() {
			o.p99 /= 2
		} else if r.Cluster.Primaries > 3 {
			t.Error("more primaries got a plain run")
		}
		return o
	})
	a := f.find(t, longWrites)
	checkFacts(t, adviceFacts(a), "Has: first io-threads\nHas: screened more-primaries\nLacks: tried more-primaries.*")
	if report := render(t, reports.Advice(a, true)); regexp.MustCompile(`500 µs|50\.0 ms`).MatchString(report) {
		t.Errorf("the report has a figure from the screen:\n%s", report)
	}
}

func TestLongMigrationIsNotScreened(t *testing.T) {
	f := formula(func(r run) outcome {
		o := fastIf(r.Node.IOThreads > 1 || r.Cluster.Primaries > 3, rule.Load)
		o.migrations = []result.Migration{{Event: "grow", IsProjected: r.isPlain()}}
		return o
	})
	checkFacts(t, adviceFacts(f.find(t, longWrites)), "Has: tried more-primaries pass\nLacks: screened .*")
}

func TestStretchesCountAgainstTheBudget(t *testing.T) {
	notTried := func(isProjected bool) int {
		f := formula(func(run) outcome {
			return outcome{p99: sec, migrations: []result.Migration{{Event: "grow", IsProjected: isProjected}}}
		})
		a, err := Find(t.Context(), f.lab(), reading(writes).load(t), nil)
		if err != nil {
			t.Fatal(err)
		}
		return len(a.NotTried)
	}
	if with, without := notTried(true), notTried(false); with <= without {
		t.Errorf("%d settings are left out with stretches, and %d without", with, without)
	}
}

func TestScreenSuppliesNoVerdict(t *testing.T) {
	f := formula(func(r run) outcome {
		return fastIf(r.Node.IOThreads > 1 && !r.isPlain() || r.Cluster.Primaries > 3, rule.Load)
	})
	checkFacts(t, adviceFacts(f.find(t, longWrites)), "Has: first more-primaries\nHas: fail io-threads")
}

func TestScreenConfirmsNoCause(t *testing.T) {
	const small = `workload.small = { kind = "keys", keys = "s", rate = "10/s" }`
	for holds, want := range map[bool]string{true: "Has: cause workload small", false: "Lacks: cause .*"} {
		f := formula(func(r run) outcome { return fastIf(r.rate("small") == 0 && (holds || !r.isPlain()), "") })
		checkFacts(t, adviceFacts(f.find(t, longWrites+small)), want)
	}
}

// The strategy leaves out what the baseline overrides, and works only in a plain run.
func TestOwnStrategyOutlivesTheScreen(t *testing.T) {
	const strategies = "[strategy.baseline]\nworkload.w.keys = 'other:%d'\n[strategy.mine]\nclient.timeout = '3s'"
	f := formula(func(r run) outcome { return fastIf(r.Client.Timeout == 3*sec && r.isPlain(), rule.Load) })
	checkFacts(t, adviceFacts(f.find(t, longWrites+strategies)), "Has: first mine\nHas: pass mine")
}

func TestScreenMustShowTheProblem(t *testing.T) {
	f := formula(func(r run) outcome { return fastIf(!r.isPlain() || r.Node.IOThreads > 1, rule.Load) })
	checkFacts(t, adviceFacts(f.find(t, longWrites)), "Has: first io-threads\nHas: fail more-primaries")
}

// The search is stopped in the plain run of its leader, or else in the longer one.
func TestStoppedSearchIsUnconfirmed(t *testing.T) {
	for _, needsFreshSeed := range []bool{false, true} {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		f := formula(func(r run) outcome {
			if r.Node.IOThreads > 1 && r.isPlain() && r.isFresh == needsFreshSeed {
				cancel()
			}
			return fastIf(r.Node.IOThreads > 1, rule.Load)
		})
		a, err := Find(ctx, f.lab(), reading(longWrites).load(t), nil)
		if !errors.Is(err, context.Canceled) {
			t.Fatal(err)
		}
		report := render(t, reports.Advice(a, false))
		isMarked := regexp.MustCompile(`(?m)^UNCONFIRMED .*io-threads`).MatchString(report)
		if !isMarked || strings.Contains(report, "TRY") || strings.Contains(report, "✓") != needsFreshSeed {
			t.Errorf("got the report:\n%s", report)
		}
	}
}

// unknownKeys is an unknown input, whose other case has a single key.
const unknownKeys = `[[basis.inputs]]
name = "key skew"
basis = "unknown"
cases = [{ name = "many keys get the load" }, { name = "one key gets it", set = ["workload.w.count=1"] }]`

// The leader has passed its retest when the search is stopped, but would fail in the other case of an unknown input.
func TestSearchStoppedBeforeOtherCasesIsUnconfirmed(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	f := formula(func(r run) outcome {
		if r.Workloads[0].Count == 1 {
			cancel()
		}
		return fastIf(r.Node.IOThreads > 1, rule.Load)
	})
	a, err := (&advisor{ctx: ctx, lab: f.lab(), scenario: reading(writes + unknownKeys).load(t)}).find()
	if !errors.Is(err, context.Canceled) {
		t.Fatal(err)
	}
	if report := render(t, reports.Advice(a, false)); !regexp.MustCompile(`(?m)^UNCONFIRMED`).MatchString(report) {
		t.Errorf("got the report:\n%s", report)
	}
}

// With a single key, I/O threads work only on the screen.
func TestScreenSuppliesNoVerdictOnOtherCases(t *testing.T) {
	f := formula(func(r run) outcome {
		hasOneKey := r.Workloads[0].Count == 1
		if hasOneKey && r.Node.IOThreads > 1 && !r.isPlain() {
			return outcome{p99: 9 * ms}
		}
		return fastIf(!hasOneKey && r.Node.IOThreads > 1 || hasOneKey && r.Client.Timeout == 3*sec, rule.Load)
	})
	const mine = "[strategy.baseline]\n[strategy.mine]\nclient.timeout = '3s'\n"
	checkFacts(t, adviceFacts(f.find(t, longWrites+mine+unknownKeys)),
		"Has: first io-threads\nHas: io-threads caveat: only if many keys get the load")
}

// With a single key, the baseline has no problem, so there is no search. I/O threads may cause one.
func TestOptionMustNotHarmAnotherCase(t *testing.T) {
	for _, text := range []string{writes, longWrites} {
		for harms, want := range map[bool]string{
			false: "Lacks: io-threads caveat: .*",
			true:  "Has: io-threads caveat: only if many keys get the load",
		} {
			f := formula(func(r run) outcome {
				if r.Workloads[0].Count == 1 {
					return fastIf(r.Node.IOThreads <= 1 || !harms, rule.Load)
				}
				return fastIf(r.Node.IOThreads > 1, rule.Load)
			})
			checkFacts(t, adviceFacts(f.find(t, text+unknownKeys)), "Has: first io-threads\n"+want)
		}
	}
}

// No option helps on the screen. The first two get a plain run all the same, and then a retest.
func TestUnderratedOptionIsRetested(t *testing.T) {
	for isLuck, want := range map[bool]string{
		false: "Has: recommended io-threads .*",
		true:  "Has: refuted io-threads",
	} {
		f := formula(func(r run) outcome {
			return fastIf(r.Node.IOThreads > 1 && r.isPlain() && !(isLuck && r.isFresh), rule.Load)
		})
		checkFacts(t, adviceFacts(f.find(t, longWrites)), want)
	}
}

// The leader has a storm only in its plain run, or only in the longer one, which has no budget.
func TestStormInAConfirmation(t *testing.T) {
	for needsFreshSeed, want := range map[bool]string{
		false: "Lacks: tried io-threads .*",
		true:  "Has: refuted io-threads",
	} {
		f := formula(func(r run) outcome {
			if r.Node.IOThreads > 1 && r.isPlain() && r.isFresh == needsFreshSeed {
				return outcome{p99: 100 * ms, isStorm: true}
			}
			return fastIf(r.Node.IOThreads > 1 || r.Cluster.Primaries > 3, rule.Load)
		})
		checkFacts(t, adviceFacts(f.find(t, longWrites)), "Has: first more-primaries\n"+want)
	}
}

func TestProblemIsAnnouncedAfterOneRun(t *testing.T) {
	l := formula(func(run) outcome { return fastIf(false, rule.Load) }).lab()
	var runs []int
	_, err := Find(t.Context(), l, reading(writes).load(t), func(*result.Result) { runs = append(runs, l.Runs) })
	if err != nil || !slices.Equal(runs, []int{1}) {
		t.Errorf("the problem was announced after %v runs (error: %v)", runs, err)
	}
}

// Every option has a budget, and none is simulated twice.
func TestRunsAreLimitedAndNotRepeated(t *testing.T) {
	var mu sync.Mutex
	unlimited, simulated := 0, map[string]int{}
	simulate := func(ctx context.Context, s *scenario.Scenario, o experiment.Options) (*result.Result, error) {
		mu.Lock() // also keeps the count of hits apart from that of other runs
		defer mu.Unlock()
		if o.MaxEvents == 0 && s.Strategies[0].Name != "baseline" && s.Strategies[0].Name != "short" &&
			s.Seed < freshSeeds {
			unlimited++
		}
		hits := o.Cache.Hits.Load()
		r, err := experiment.Run(ctx, s, o)
		if err == nil && o.Cache.Hits.Load() == hits {
			simulated[experiment.Hash(s.Strategies[0].Settings, s.Seed)]++
		}
		return r, err
	}
	l := lab.New(lab.Options{Simulate: simulate})
	s := reading(hotCounter + "client.retries = 1").load(t)
	asked := &advisor{ctx: t.Context(), lab: l, scenario: s, budget: 1e5}
	if _, err := asked.find(); err != nil {
		t.Fatal(err)
	}
	for _, n := range simulated {
		if n > 1 {
			t.Errorf("a run was simulated %d times", n)
		}
	}
	if unlimited > 0 || len(simulated) < 5 {
		t.Errorf("%d of %d runs had no budget", unlimited, len(simulated))
	}
}
