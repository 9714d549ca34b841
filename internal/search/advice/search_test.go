package advice

import (
	"context"
	"errors"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"hotslot/internal/rule"
	"hotslot/internal/testutil/tier"
	"hotslot/reports"
	"hotslot/result"
	"hotslot/sim/fault"
)

// writes is the scenario of the tests in this file, which have a formula in place of the simulator. If its load is too
// high, the table has two mitigations: io-threads and more-primaries.
const writes = `duration = "1s"
slo = ["p99 < 10ms"]
workload.w = { kind = "keys", keys = "k:%d", count = 100, rate = "1k/s", mix.set = 1 }
`

// fastIf returns an outcome that meets the SLO of writes if isFixed is set, and else misses it by a factor of 10.
func fastIf(isFixed bool, finding result.Rule) outcome {
	if isFixed {
		return outcome{p99: ms}
	}
	return outcome{p99: 100 * ms, finding: finding}
}

// find is like [Find], but tries only the settings that a finding names.
func (f formula) find(t *testing.T, text string) *result.Advice {
	t.Helper()
	a, err := (&advisor{ctx: t.Context(), lab: f.lab(), scenario: reading(text).load(t)}).find()
	if err != nil {
		t.Fatal(err)
	}
	return a
}

// Each attempt doubles the 3 primaries, and there are three attempts.
func TestAmountIsRaisedUntilItIsEnough(t *testing.T) {
	for needed, want := range map[int]string{
		6:  "Has: first more-primaries\nHas: more-primaries sets cluster.primaries = 6",
		7:  "Has: first more-primaries\nHas: more-primaries sets cluster.primaries = 12",
		24: "Has: first more-primaries\nHas: more-primaries sets cluster.primaries = 24",
		25: "Has: fail more-primaries\nLacks: recommended .*",
	} {
		f := formula(func(r run) outcome { return fastIf(r.Cluster.Primaries >= needed, rule.Load) })
		checkFacts(t, adviceFacts(f.find(t, writes)), want)
	}
}

// The P99 is 100 ms, divided by the gain of each change.
func TestCombinations(t *testing.T) {
	for name, test := range map[string]struct {
		threads, primaries time.Duration // gains
		want               string
	}{
		"the cheaper of two fixes leads": {20, 20, `
			Has: first io-threads
			Has: pass more-primaries
			Lacks: tried .*-and-.*`},
		"a fix precedes a cheaper relief": {4, 20, `
			Has: first more-primaries
			Has: fail io-threads
			Lacks: tried .*-and-.*`},
		"neither is enough alone": {4, 4, `
			Has: first io-threads-and-more-primaries
			Has: pass io-threads-and-more-primaries
			Has: fail io-threads
			Has: fail more-primaries`},
		"the only relief leads": {1, 4, `
			Has: first more-primaries
			Lacks: pass .*
			Lacks: tried .*-and-.*`},
	} {
		t.Run(name, func(t *testing.T) {
			f := formula(func(r run) outcome {
				o := fastIf(false, rule.Load)
				if r.Node.IOThreads > 1 {
					o.p99 /= test.threads
				}
				if r.Cluster.Primaries > 3 {
					o.p99 /= test.primaries
				}
				return o
			})
			checkFacts(t, adviceFacts(f.find(t, writes)), test.want)
		})
	}
}

// I/O threads are the cheaper fix, and lead unless they fail a further test.
func TestRetests(t *testing.T) {
	tier.Slow(t)
	const (
		stall = `event.e = { at = "1500ms", do = "stall", node = "primary 0", block_time = "1ms" }`
		// Three times the duration would repeat this event more often than a scenario may.
		ticks   = `event.e = { at = "1ms", every = "250us", do = "stall", node = "primary 0", block_time = "1us" }`
		replica = "cluster.replicas = 1"
		refuted = "Has: refuted io-threads\nHas: first more-primaries\nHas: io-threads caveat: "
	)
	recovers := func(seconds float64) outcome {
		return outcome{p99: ms, fault: &result.Fault{Recovered: true, RecoveryS: seconds}}
	}
	for name, test := range map[string]struct {
		text        string
		withThreads formula
		want        string
	}{
		"no flaw": {replica, func(run) outcome { return recovers(10) },
			"Has: first io-threads\nLacks: refuted .*\nLacks: io-threads caveat: .*"},
		"lucky seed": {"", func(r run) outcome { return fastIf(!r.isFresh, rule.Load) },
			refuted + "misses the SLO in a longer run"},
		"postponed problem": {"", func(r run) outcome { return fastIf(r.Duration < 3*sec, rule.Load) },
			refuted + "misses the SLO in a longer run"},
		"lucky seed that a longer run hides": {stall,
			func(r run) outcome { return fastIf(!r.isFresh || r.Duration > sec, rule.Load) },
			refuted + "misses the SLO with another seed"},
		"longer run that is invalid": {ticks, func(run) outcome { return fastIf(true, "") },
			"Has: pass io-threads\nLacks: refuted .*\nHas: io-threads caveat: too large to retest"},
		"no recovery": {replica, func(run) outcome { return outcome{p99: ms, fault: &result.Fault{RecoveryS: 60}} },
			refuted + "does not recover from a crash of a primary's host"},
		"slower recovery": {replica, func(run) outcome { return recovers(20) },
			"Has: first io-threads\nHas: io-threads caveat: recovers from .* in 20 s instead of 10 s"},
	} {
		t.Run(name, func(t *testing.T) {
			f := formula(func(r run) outcome {
				if r.Node.IOThreads > 1 {
					return test.withThreads(r)
				}
				o := fastIf(r.Cluster.Primaries > 3, rule.Load)
				o.fault = recovers(10).fault
				return o
			})
			checkFacts(t, adviceFacts(f.find(t, writes+test.text)), test.want)
		})
	}
}

// The limit of 10 ms covers one period, in which the baseline has a P99 of 100 ms. Only I/O threads help there.
func TestOptionIsJudgedInLaterPeriods(t *testing.T) {
	const (
		moved = "Has: io-threads caveat: only moves the problem.*\nLacks: recommended .*"
		holds = "Has: recommended io-threads .*"

		spreads = "\nHas: io-threads caveat: .*spreads the problem to the time from 2s to 3s.*"
	)
	text := strings.Replace(writes, "p99 <", "p99 from 1s to 2s <", 1)
	for name, test := range map[string]struct {
		option        outcome
		baselineLater time.Duration
		want          string
	}{
		"cure":                       {outcome{p99: ms}, ms, holds},
		"cure that moves the spike":  {outcome{p99: ms, laterP99: 100 * ms}, ms, moved},
		"relief":                     {outcome{p99: 20 * ms, laterP99: 25 * ms}, ms, holds + spreads},
		"relief that moves it":       {outcome{p99: 20 * ms, laterP99: 100 * ms}, ms, moved},
		"unrelated later miss":       {outcome{p99: ms, laterP99: 30 * ms}, 20 * ms, holds},
		"spike moves to a mild miss": {outcome{p99: ms, laterP99: 100 * ms}, 11 * ms, moved},
	} {
		t.Run(name, func(t *testing.T) {
			f := formula(func(r run) outcome {
				o := outcome{p99: 100 * ms, laterP99: test.baselineLater}
				if r.Node.IOThreads > 1 {
					o = test.option
				}
				o.finding = rule.Load
				return o
			})
			checkFacts(t, adviceFacts(f.find(t, text)), test.want)
		})
	}
}

// An option whose run was abandoned has not been shown to be useless.
func TestAbandonedRunProvesNothing(t *testing.T) {
	f := formula(func(r run) outcome {
		return outcome{p99: 100 * ms, finding: rule.Load, isStorm: r.Node.IOThreads > 1}
	})
	a := f.find(t, writes)
	report := render(t, reports.Advice(a, false))
	if !slices.Equal(a.Stopped, []string{"io-threads"}) || !strings.Contains(report, "some options had no full run") {
		t.Errorf("the runs of %q were abandoned, and the report is:\n%s", a.Stopped, report)
	}
}

// An option that meets the SLO only in the search's own run is not shown as meeting it.
func TestRefutedOptionIsMarkedAsAMiss(t *testing.T) {
	f := formula(func(r run) outcome { return fastIf(r.Node.IOThreads > 1 && !r.isFresh, rule.Load) })
	report := render(t, reports.Advice(f.find(t, writes), true))
	if !regexp.MustCompile(`(?m)^✗ +io-threads .*misses the SLO in a longer run`).MatchString(report) {
		t.Errorf("the option is not marked as a miss:\n%s", report)
	}
}

// No finding names a setting, so only the screen can find the one that matters.
func TestScreen(t *testing.T) {
	tier.Slow(t)
	fastWithTimeout := func(errorRate float64) formula {
		return func(r run) outcome {
			if r.Client.Timeout > 0 {
				return outcome{p99: ms, errorRate: errorRate}
			}
			return fastIf(false, "")
		}
	}
	for name, test := range map[string]struct {
		text    string
		formula formula
		want    string
	}{
		"nearest sufficient value": {"", func(r run) outcome { return fastIf(r.Node.Maxclients > 20_000, "") }, `
			Has: first higher-maxclients
			Has: higher-maxclients sets node.maxclients = 40000
			Has: cause setting node.maxclients`},
		"luck": {"", func(r run) outcome { return fastIf(r.Node.Maxclients > 20_000 && !r.isFresh, "") }, `
			Lacks: tried .*
			Lacks: cause .*`},
		"a timeout that fails nothing": {"", fastWithTimeout(0), `
			Has: tried shorter-timeout pass
			Has: cause setting client.timeout`},
		"failing instead of waiting": {"", fastWithTimeout(0.002), `
			Lacks: tried .*
			Lacks: cause .*`},
		"two of three stated settings": {
			"client = { timeout = '1ms', connections = 7, deadline = '2ms' }",
			func(r run) outcome { return fastIf(r.Client.Timeout != ms && r.Client.Deadline != 2*ms, "") }, `
			Has: cause setting client.timeout and setting client.deadline`},
		"an assumption": {
			"client.cpu_per_command = '1ms'",
			func(r run) outcome { return fastIf(r.Client.CPUPerCommand.Mean() < ms, "") }, `
			Has: cause setting client.cpu_per_command
			Lacks: tried .*`},
		"a last resort": {"node.tls = true", func(r run) outcome { return fastIf(!r.Node.TLS, "") }, `
			Has: pass no-tls
			Has: last-resort no-tls`},
	} {
		t.Run(name, func(t *testing.T) {
			a, err := Find(t.Context(), test.formula.lab(), reading(writes+test.text).load(t), nil)
			if err != nil {
				t.Fatal(err)
			}
			checkFacts(t, adviceFacts(a), test.want)
		})
	}
}

func TestCauses(t *testing.T) {
	const parts = `workload.small = { kind = "keys", keys = "s", rate = "10/s" }
workload.medium = { kind = "keys", keys = "m", rate = "100/s" }
event.stall = { at = "1200ms", do = "stall", node = "primary 0", block_time = "1ms" }
event.flush = { at = "1500ms", do = "flushall", node = "primary 0" }`
	for want, isSlow := range map[string]func(run) bool{
		"cause workload medium": func(r run) bool { return r.rate("medium") > 0 },
		"cause workload small and workload medium": func(r run) bool {
			return r.rate("small") > 0 || r.rate("medium") > 0
		},
		"trigger event flush": func(r run) bool { return r.hasEvent(fault.DoFlushAll) },
		"trigger event stall and event flush": func(r run) bool {
			return r.hasEvent(fault.DoStall) || r.hasEvent(fault.DoFlushAll)
		},
		"cause load": func(r run) bool { return r.rate("w") > 500 || r.rate("small") > 5 },
		"":           func(r run) bool { return r.rate("medium") > 0 || r.isFresh }, // Its removal helps only by luck.
	} {
		a := formula(func(r run) outcome { return fastIf(!isSlow(r), "") }).find(t, writes+parts)
		got := slices.DeleteFunc(adviceFacts(a), func(fact string) bool {
			return !strings.HasPrefix(fact, "cause ") && !strings.HasPrefix(fact, "trigger ")
		})
		if strings.Join(got, "; ") != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// Latency leaves out the operations that fail. If the P99 falls without a workload only as errors rise, that does not
// show the workload to be the cause.
func TestFailingInsteadOfWaitingIsNoRelief(t *testing.T) {
	const small = `workload.small = { kind = "keys", keys = "s", rate = "10/s" }`
	for errorRate, want := range map[float64]string{
		0:    "Has: cause workload small",
		0.02: "Lacks: cause .*",
	} {
		f := formula(func(r run) outcome {
			if r.rate("small") == 0 {
				return outcome{p99: ms, errorRate: errorRate}
			}
			return fastIf(false, "")
		})
		checkFacts(t, adviceFacts(f.find(t, writes+small)), want)
	}
}

// An interrupted search returns its partial results.
func TestInterruptedSearch(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	f := formula(func(r run) outcome {
		if r.isFresh && r.Duration > sec { // the longer run
			cancel()
		}
		return fastIf(r.Node.IOThreads > 1, rule.Load)
	})
	a, err := Find(ctx, f.lab(), reading(writes).load(t), nil)
	if !errors.Is(err, context.Canceled) || a == nil || !a.Partial || a.Mitigations == nil ||
		a.Mitigations[0].Retest != nil {
		t.Errorf("got %+v, %v", a, err)
	}
}

// Replica reads are free, but have a caveat. An alternative that multiplies the cluster gets one sentence.
func TestAlternativeWithoutACatch(t *testing.T) {
	reads := strings.Replace(writes, "mix.set", "mix.get", 1) + "cluster = { replicas = 1, gossip = false }"
	for needed, want := range map[int]string{
		6:  `(?m)^OR .*more-primaries`,
		24: `(?m)^ +Without that catch, it takes 42 more machines \(more-primaries\)\.$`,
	} {
		a := formula(func(r run) outcome {
			return fastIf(r.ReadsFromReplicas() || r.Cluster.Primaries >= needed, rule.Load)
		}).find(t, reads)
		checkFacts(t, adviceFacts(a), "Has: first replica-reads\nHas: second more-primaries")
		if report := render(t, reports.Advice(a, false)); !regexp.MustCompile(want).MatchString(report) {
			t.Errorf("the report lacks %s:\n%s", want, report)
		}
	}
}

// I/O threads are enough, so no number of primaries could win.
func TestSearchStopsOnceNothingCouldWin(t *testing.T) {
	f := formula(func(r run) outcome {
		if r.Cluster.Primaries > 6 {
			t.Errorf("%d primaries were tried", r.Cluster.Primaries)
		}
		return fastIf(r.Node.IOThreads > 1, rule.Load)
	})
	checkFacts(t, adviceFacts(f.find(t, writes)), "Has: first io-threads\nHas: fail more-primaries")
}

// The baseline has no problem. An alternative that has one is simply rejected, but a harder test is worth advice.
func TestStartingStrategy(t *testing.T) {
	const strategies = "[strategy.baseline]\n[strategy.fewer]\ncluster.primaries = 1\n"
	f := formula(func(r run) outcome {
		return fastIf(r.rate("w") < 400*float64(r.Cluster.Primaries), rule.Load)
	})
	for more, want := range map[string]string{"": "baseline", "[strategy.peak]\nworkload.w.rate = '2k/s'": "peak"} {
		a, err := Find(t.Context(), f.lab(), reading(writes+strategies+more).load(t), nil)
		if a == nil {
			t.Fatal(err)
		}
		isAnnounced := strings.Contains(render(t, reports.Advice(a, false)), "this advice is for "+want)
		if got := a.Result.Strategies[0].Name; got != want || isAnnounced != (want == "peak") {
			t.Errorf("the advice is for %s, want %s; the report says so: %v", got, want, isAnnounced)
		}
	}
}

// A strategy of the file gets an instruction, but no description that the file does not give it.
func TestOwnStrategyWithoutADescription(t *testing.T) {
	f := formula(func(r run) outcome { return fastIf(r.Client.Timeout > 0, "") })
	a := f.find(t, writes+"[strategy.baseline]\n[strategy.mine]\nclient.timeout = '3s'")
	checkFacts(t, adviceFacts(a), "Has: mine does: set the command timeout to 3s")
	if got := a.Result.Strategy("mine").Description; got != "" {
		t.Errorf("got the description %q", got)
	}
}

func TestEffectOfAClientSettingIsAnAction(t *testing.T) {
	f := formula(func(r run) outcome { return fastIf(!r.Client.Stateless, "") })
	a, err := Find(t.Context(), f.lab(), reading(writes+"client.stateless = true").load(t), nil)
	if err != nil {
		t.Fatal(err)
	}
	if report := render(t, reports.Advice(a, false)); !strings.Contains(report, "If you were to cache the slot map") {
		t.Errorf("the effect is not in words:\n%s", report)
	}
}

// The strategy saves machines, and I/O threads alone are enough.
func TestSavingsDoNotLead(t *testing.T) {
	for name, test := range map[string]struct {
		change string
		p99    time.Duration // with that change
	}{
		"needless part":             {"primaries = 2", 20 * ms},
		"needless loss of replicas": {"replicas = 1", ms},
	} {
		t.Run(name, func(t *testing.T) {
			f := formula(func(r run) outcome {
				o := fastIf(r.Node.IOThreads > 1, rule.Load)
				if r.Cluster.Primaries < 3 || r.Cluster.Replicas.Max() < 2 {
					o.p99 = min(o.p99, test.p99)
				}
				o.fault = &result.Fault{Recovered: true}
				return o
			})
			a := f.find(t, writes+"cluster.replicas = 2\n[strategy.baseline]\n[strategy.small]\ncluster."+test.change)
			checkFacts(t, adviceFacts(a), "Has: first io-threads\nHas: tried small .*")
		})
	}
}
