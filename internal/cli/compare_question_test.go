package cli

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// Scenarios whose questions the tests change. One primary of lookups serves about 9k ops/s.
const (
	lookups = `duration = "300ms"
warmup = "50ms"
slo = ["p99 < 50ms"]
cluster.primaries = 1
node.costs.speed = 0.05
workload.w = { kind = "keys", keys = "k:%d", count = 1000, rate = "3k/s" }
`
	orders = `duration = "8s"
warmup = "500ms"
slo = ["p99 outside outages < 5ms"]
cluster = { kind = "sentinel", replicas = 2, sentinels = 3, zones = 3, down_after = "1s" }
workload.orders = { preset = "sidekiq", rate = "200/s", consumers = 20, processing_time = "exponential(60ms)" }
`
	crash    = `event.crash = { at = "600ms", do = "kill", node = "primary 0" }` + "\n"
	recovery = `slo = ["recovery_time < 2.5s", `
	unlucky  = `duration = "1s"
cluster = { primaries = 3, replicas = 1 }
workload.a = { kind = "keys", keys = "a:%d", count = 1000, rate = "2k/s" }
workload.b = { kind = "counter", key = "b", rate = "1k/s" }
workload.c = { kind = "keys", keys = "c:%d", count = 1000, rate = "2k/s", ttl = "1m", mix = { get = 0.5, setex = 0.5 } }
event.m = { at = "uniform(1.1s, 1.5s)", do = "stall", node = "primary 0", block_time = "uniform(10ms, 100ms)" }
event.z = { at = "uniform(1.1s, 1.5s)", do = "stall", node = "primary 1", block_time = "uniform(10ms, 100ms)" }
`
	whatIf = "[strategy.today]\n[strategy.slow]\nexpect = 'any'\nnetwork.latency = '200us'\n"
)

// edited returns text with some pairs of old and new text replaced.
func edited(text string, oldnew ...string) string {
	return strings.NewReplacer(oldnew...).Replace(text)
}

func TestSystemAndQuestion(t *testing.T) {
	const passed, warned, failed = result.StatusPassed, result.StatusWarned, result.StatusFailed
	const inherited, open = result.StatusStillFailing, result.StatusInconclusive
	const slowNetwork = "network.latency = '1ms'\n"
	const second = `workload.v = { kind = "keys", keys = "v:%d", count = 10, rate = "1k/s" }` + "\n"
	const job = `workload.job = { kind = "burst", keys = "j:%d", size = 50, workers = 1, every = "24h", from = "3h" }`
	const stall = `event.stall = { at = "100ms", do = "stall", node = "primary 0", block_time = "20ms" }` + "\n"
	const scan = `event.scan = { at = "100ms", do = "slow-command", node = "primary 0", block_time = "20ms" }` + "\n"
	const tenant = `workload.t = { part_of = "w", keys = "t:%d", share = "20%" }` + "\n"
	const mayMiss = "[strategy.a]\nexpect = 'miss'"
	crashes := edited(orders, "slo = [", recovery) + crash
	missed := edited(lookups, "50ms\"]", "100us\"]")
	frozen := lookups + edited(stall, `"stall"`, `"freeze"`, "block_time", "for")
	idle := edited(lookups, "0.05", "1")
	sharded := edited(lookups, "primaries = 1", "primaries = 3")
	replicated := edited(idle, "1000,", "1000, mix = { set = 1 },") + "cluster.replicas = 1\n"
	acknowledged := edited(replicated, "mix =", "wait_replicas = 1, mix =")
	unacknowledged := acknowledged + edited(tenant, "share", "wait_replicas = 0, share")
	batches := edited(lookups, `kind = "keys"`, `kind = "batch", size = 1`)
	stepped := edited(lookups, "300ms", "4s", `"3k/s"`, `"3k/s", steps = [{ at = "1s", rate = "5k/s" }]`)
	quick := []string{"higher forecast", "first strategies", "event never happens", "miss gets worse"}
	for _, test := range []struct {
		name, before, after string
		want                result.Status
		warning             result.ChangeWarningKind
	}{
		{"higher forecast", lookups, edited(lookups, "3k/s", "5k/s"), passed, ""},
		{"higher load factor", lookups, "load = 1.5\n" + lookups, passed, ""},
		{"forecast in a strategy", lookups + "[strategy.a]", lookups + "[strategy.b]\nworkload.w.rate = '5k/s'",
			passed, ""},
		{"forecast and regression", lookups, slowNetwork + edited(lookups, "3k/s", "4k/s"), failed, ""},
		{"forecast uses up the headroom", lookups, edited(lookups, "3k/s", "8500/s"), warned, result.HeadroomLost},
		{"forecast overloads", edited(lookups, "slo", "#"), edited(lookups, "slo", "#", "3k/s", "40k/s"), failed,
			result.HeadroomLost},
		{"higher forecast gets luckier", unlucky, edited(unlucky, "2k/s", "3k/s"), passed, ""},
		{"lower forecast", lookups, edited(lookups, "3k/s", "2k/s"), warned, result.LoadLowered},
		{"lower load factor", lookups + second, "load = 0.01\n" + lookups + second, warned, result.LoadLowered},
		{"lower load hides no regression", lookups, edited(lookups, "3k/s", "1k/s", "0.05", "0.02"), failed,
			result.LoadLowered},
		{"workload removed", lookups + second, lookups, warned, result.LoadLowered},
		{"workload added", lookups, lookups + edited(second, "1k/s", "3k/s"), failed, ""},
		{"batches are split", edited(batches, "size = 1", "size = 10", "3k/s", "300/s"), batches, failed, ""},
		{"batches are split and grow", edited(batches, "size = 1", "size = 10", "3k/s", "300/s"),
			edited(batches, "3k/s", "3300/s"), failed, ""},
		{"load steps down", idle, edited(idle, `"3k/s"`, `"3k/s", steps = [{ at = "100ms", rate = "300/s" }]`),
			warned, result.QuestionEasier},
		{"more load before a step", stepped, edited(stepped, "3k/s", "4900/s"), passed, ""},
		{"less load before a step", stepped, edited(stepped, "3k/s", "300/s"), warned, result.QuestionEasier},
		{"hot key", sharded, edited(sharded, "1000", "1000, popularity = 'hot-key(0.9)'"), failed, ""},

		{"new crash test", orders, crashes, passed, ""},
		{"new crash test is missed", orders, edited(crashes, "2.5s", "100ms"), failed, ""},
		{"new crash test and regression", orders, slowNetwork + crashes, failed, ""},
		{"slower failover", crashes, edited(crashes, `"1s"`, `"1500ms"`), failed, ""},
		{"crash test removed", orders + crash, orders, warned, result.EventRemoved},
		{"crash of a replica instead", crashes, edited(crashes, "primary 0", "replica 0.0"), warned,
			result.QuestionEasier},
		{"event never happens", lookups + stall, lookups + edited(stall, "100ms", "never"), warned,
			result.EventRemoved},
		{"event in the warm-up", lookups + stall, edited(lookups, `up = "50ms`, `up = "200ms`) + stall, open,
			result.QuestionEasier},
		{"event in a long warm-up", lookups + stall, edited(lookups, `up = "50ms`, `up = "2s`) + stall, warned,
			result.QuestionEasier},
		{"new event ends a fault", frozen, frozen + `event.r = { at = "101ms", do = "resume", node = "primary 0" }`,
			warned, result.QuestionEasier},
		{"longer stall", lookups + stall, lookups + edited(stall, "20ms", "25ms"), passed, ""},
		{"new slow command", lookups, lookups + scan, failed, ""},
		{"stall becomes a command", lookups + edited(stall, "20ms", "5ms"),
			lookups + edited(stall, `"stall"`, `"slow-command"`), failed, result.QuestionEasier},
		{"default limit is loosened", lookups, edited(lookups, "slo = [", "slo = ['errors.rate < 90%', "), warned,
			result.ThresholdLoosened},
		{"default is loosened for a workload", lookups,
			edited(lookups, "slo = [", "slo = ['errors.rate{workload:w} < 90%', "), warned, result.ThresholdLoosened},
		{"default is loosened outside outages", lookups,
			edited(lookups, "slo = [", "slo = ['errors.rate outside outages < 90%', "), warned,
			result.ThresholdLoosened},
		{"default is tightened for a workload", edited(lookups, "slo", "#"), edited(lookups, "p99", "p99{workload:w}"),
			passed, ""},
		{"fewer seeds", "seeds = 3\n" + lookups, "seeds = 2\n" + lookups, warned, result.FewerSeeds},
		{"longer run", lookups, edited(lookups, "300ms", "600ms"), passed, ""},
		{"longer crash test", crashes, edited(crashes, "8s", "16s"), passed, ""},
		{"longer run dilutes a limit", lookups + stall, edited(lookups, "300ms", "9s") + stall, warned,
			result.QuestionEasier},
		{"shorter run", lookups, edited(lookups, "300ms", "200ms"), warned, result.DurationChanged},
		{"step after the run", lookups, edited(lookups, `"3k/s"`, `"3k/s", steps = [{ at = "10m", rate = "20k/s" }]`),
			open, ""},
		{"job after the run", lookups, lookups + job, open, ""},
		{"job was never reached", lookups + job, "node.maxclients = 9000\n" + lookups + job, inherited, ""},

		{"first strategies", lookups, lookups + whatIf, passed, ""},
		{"first strategy regresses", lookups, lookups + edited(whatIf, "today]\n", "today]\n"+slowNetwork), failed, ""},
		{"old name hides nothing", lookups + "[strategy.a]", lookups + "[strategy.b]\n" + slowNetwork + "[strategy.a]",
			failed, ""},
		{"what-if", lookups + whatIf, lookups + edited(whatIf, "200us", "2ms"), passed, ""},
		{"becomes a what-if", lookups + edited(whatIf, "expect", "#"), lookups + edited(whatIf, "200us", "2ms"), failed,
			result.MissAllowed},
		{"baseline may miss", edited(lookups, "slo", "#"), edited(lookups, "slo", "#") + "[strategy.a]\nexpect = 'any'",
			warned, result.MissAllowed},
		{"renamed strategy", lookups + whatIf, lookups + edited(whatIf, "slow", "far"), passed, ""},
		{"baseline is no what-if", lookups + "[strategy.a]\nexpect = 'any'",
			slowNetwork + lookups + "[strategy.a]\nexpect = 'any'", failed, ""},
		{"miss is expected in vain", lookups + whatIf, lookups + edited(whatIf, "any", "miss"), failed, ""},
		{"what-if loses its assertion", "assertions.slow = ['p99 < 60ms']\n" + lookups + whatIf, lookups + whatIf,
			warned, result.ThresholdLoosened},
		{"sweep shares machines", sharded, sharded + "vary.cluster.machines = [2, 3]", warned, result.MachinesShared},
		{"sweep drops acknowledgments", replicated + "vary.workload.w.wait_replicas = [1]",
			replicated + "vary.workload.w.wait_replicas = [0, 1]", warned, result.FewerAcks},
		{"new tenant", acknowledged, acknowledged + tenant, passed, ""},
		{"new tenant drops acknowledgments", acknowledged, unacknowledged, warned, result.FewerAcks},
		{"tenant never had them", unacknowledged, "node.maxclients = 9000\n" + unacknowledged, passed, ""},
		{"other sweep", lookups + "vary.cluster.cores = [2, 4]", lookups + "vary.cluster.cores = [3, 8]", warned,
			result.StrategyRemoved},

		{"unrelated to a miss", missed, "node.maxclients = 9000\n" + missed, inherited, ""},
		{"miss gets worse", missed, edited(missed, "3k/s", "6k/s"), failed, ""},
		{"expected miss gets worse", missed + mayMiss, edited(missed, "3k/s", "6k/s") + mayMiss, warned,
			result.AllowedMissWorse},
		{"expected miss stays", missed + mayMiss, edited(missed, "300ms", "320ms") + mayMiss, passed, ""},
		{"new limit is missed", missed, edited(missed, "slo = [", "slo = ['p50 < 1us', "), failed, ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			if !slices.Contains(quick, test.name) {
				tier.Slow(t)
			}
			c := compareTexts(t, test.want, test.before, test.after, "")
			var got, want []result.ChangeWarningKind
			for _, s := range append(c.Strategies, result.StrategyChanges{Warnings: c.Warnings}) {
				for _, w := range s.Warnings {
					got = append(got, w.Kind)
				}
			}
			if test.warning != "" {
				want = append(want, test.warning)
			}
			if !slices.Equal(got, want) {
				t.Errorf("got the warnings %q, want %q", got, want)
			}
		})
	}
}

// The rate of requests is part of the question, and what each of them sends is part of the system.
func TestRequestRateIsTheQuestion(t *testing.T) {
	before := "--no-failures " + writeApplication(t, request, 1, 2, 3, 4, 5) + " "
	at := func(rate, request string) string {
		file := writeApplication(t, request, 1, 2, 3, 4, 5)
		return write(t, strings.TrimSuffix(file, "app.toml"), "app.toml", edited(application, "2k/s", rate))
	}
	wantChanges(t, result.StatusPassed, before+at("12k/s", request))
	c := wantChanges(t, result.StatusFailed, before+at("1k/s", request+strings.Repeat(getCart, 4)))
	if w := warningsOf(c); len(w) != 1 || w[0].Kind != result.LoadLowered || w[0].After != 0.5 {
		t.Errorf("got the warnings %+v, want one about half of the load", w)
	}
}

// The base is judged on its own seeds, so a miss that other seeds bring is new.
func TestOtherSeedsBringAMiss(t *testing.T) {
	limited := edited(lookups, "p99 < 50ms", "throughput > 3k/s")
	bySeed := map[int]string{}
	for seed := 1; len(bySeed) < 2; seed++ {
		text := fmt.Sprintf("seed = %d\n%s", seed, limited)
		bySeed[call("run", write(t, t.TempDir(), "a.toml", text)).status] = text
	}
	compareTexts(t, result.StatusFailed, bySeed[int(exitPassed)], bySeed[int(exitFailed)], "")
}

func TestSettingExcusesNoOtherReplay(t *testing.T) {
	const replay = `duration = "300ms"
cluster.primaries = 1
node.costs.speed = 0.05
workload.r = { kind = "recorded", file = "t.csv", loop = true }
`
	version := func(text, interval string) string {
		dir := t.TempDir()
		write(t, dir, "t.csv", "time,command,key\n0,get,a\n"+interval+",get,b\n")
		return write(t, dir, "s.toml", text+replay)
	}
	const accepted = "node.maxclients = 9000\naccept.'set node.maxclients' = '9000'\n"
	wantChanges(t, result.StatusFailed, "--no-failures "+version("", "0.001")+" "+version(accepted, "0.0004"))
}

// The base has no node for the new fault, so it keeps its own question.
func TestFaultThatTheBaseCannotHave(t *testing.T) {
	const stall = `event.stall = { at = "100ms", do = "stall", node = "primary 1", block_time = "20ms" }`
	after := edited(lookups, "primaries = 1", "primaries = 2") + stall
	c := compareTexts(t, result.StatusFailed, lookups, after, "")
	if got := c.Strategies[0].Question; got != result.OwnQuestions {
		t.Errorf("got %q", got)
	}
}

func TestOneCauseNeedsOneLine(t *testing.T) {
	tier.Slow(t)
	const large = `duration = "100ms"
cluster = { primaries = 3, extra_data = "18GB" }
node = { type = "cache.r7g.xlarge" }
workload.s = { kind = "keys", keys = "s:%d", count = 2000, rate = "20k/s", value_size = "4KB" }
`
	small := edited(large, "r7g.xlarge", "r7g.large")
	c := compareTexts(t, result.StatusFailed, large, small, "")
	if got := metricsThat(c, regress); len(got) < 2 || len(c.Approvals) != 1 {
		t.Fatalf("%v regressed, and the lines are\n%s", got, acceptLines(c))
	}
	compareTexts(t, result.StatusPassed, large, acceptLines(c)+small, "")
	// The line does not accept an easier test.
	compareTexts(t, result.StatusWarned, large, acceptLines(c)+edited(small, "20k/s", "19k/s"), "")
}

func TestQuorumIsGivenAsItsValue(t *testing.T) {
	tier.Slow(t)
	two := edited(orders, "sentinels = 3", "sentinels = 2") +
		`event.e = { at = "1s", do = "crash-host", node = "zone 0" }`
	got := call("run", "--details", write(t, t.TempDir(), "a.toml", two))
	contains(t, "the report", strings.Join(strings.Fields(got.out), " "), "the quorum of 2")
}

// The application chooses the node that gets its command.
func TestCommandOnAnotherNodeIsJudged(t *testing.T) {
	const before = `duration = "1s"
warmup = "0s"
cluster = { primaries = 3, replicas = 1 }
workload.app = { kind = "keys", keys = "k:%d", count = 1000, rate = "2k/s" }
event.report = { do = "slow-command", node = "replica 0.0", at = "100ms", every = "200ms", block_time = "50ms" }
`
	compareTexts(t, result.StatusFailed, before, edited(before, "replica 0.0", "primary 0"), "")
}
