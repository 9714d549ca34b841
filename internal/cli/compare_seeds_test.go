package cli

import (
	"fmt"
	"slices"
	"testing"

	"hotslot/internal/metric"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// crashing has an outage of 3.3 to 4.3 s, depending on the seed.
const crashing = `duration = "15s"
warmup = "200ms"
cluster = { primaries = 3, replicas = 1, node_timeout = "2s" }
client = { timeout = "500ms", refresh_interval = "1s" }
slo = ["errors.rate < 30%"]
workload.app = { kind = "keys", keys = "k:%d", count = 1000, rate = "500/s" }
event.crash = { do = "crash-host", node = "primary 0", at = "1s" }
`

// failingSeeds returns those of the seeds from 1 to n with which a change fails.
func failingSeeds(t *testing.T, before, after string, n int) (failing []int) {
	t.Helper()
	dir := t.TempDir()
	files := []string{write(t, dir, "before.toml", before), write(t, dir, "after.toml", after)}
	for seed := 1; seed <= n; seed++ {
		args := []string{"compare", "--no-failures", "--cache", dir, "--seed", fmt.Sprint(seed)}
		switch got := call(append(args, files...)...); exitStatus(got.status) {
		case exitFailed:
			failing = append(failing, seed)
		case exitPassed:
		default:
			t.Fatalf("seed %d: %+v", seed, got)
		}
	}
	return failing
}

func TestChanceFailsNoChange(t *testing.T) {
	tier.Slow(t)
	n := tier.Corpus(t, 8, 30)
	missed := edited(crashing, "errors.rate < 30%", "errors.rate < 1%")
	// Whether a run sends the slow command, and so has a finding, depends on its seed.
	const stalls = `slo = ["p99 < 10ms"]
duration = "2s"
cluster.primaries = 30
workload.app = { kind = "keys", keys = "k:%d", count = 3000, rate = "3k/s" }
workload.big = { kind = "keys", keys = "big", rate = "1/s", mix.hgetall = 1, elements = 60_000 }
`
	for _, test := range []struct{ name, before, old, new string }{
		{"slightly shorter timeout", crashing, `"2s"`, `"1900ms"`},
		{"second replica", crashing, "replicas = 1", "replicas = 2"},
		{"the base misses too", missed, "replicas = 1", "replicas = 2"},
		{"occasional stall", stalls, "= 30\n", "= 31\n"},
	} {
		failing := failingSeeds(t, test.before, edited(test.before, test.old, test.new), n)
		if len(failing) > n/30 {
			t.Errorf("%s: fails with the seeds %v of %d", test.name, failing, n)
		}
	}
	if failing := failingSeeds(t, crashing, edited(crashing, `"2s"`, `"4s"`), n); len(failing) < n-n/15 {
		t.Errorf("a doubled timeout fails only with the seeds %v of %d", failing, n)
	}
}

// A stall that is too rare to move a percentile is a regression if the seeds show that it is new.
func TestNewStallFails(t *testing.T) {
	tier.Slow(t)
	const base = `slo = ["p99 < 10ms"]
duration = "2s"
cluster.primaries = 30
workload.app = { kind = "keys", keys = "k:%d", count = 3000, rate = "3k/s" }
workload.script = { kind = "keys", keys = "s", rate = "1/s", arrivals = "constant", mix.eval = 1 }
node.costs.commands.eval = "20us"
`
	c := compareTexts(t, result.StatusFailed, base, edited(base, "20us", "20ms"), "")
	if s := c.Strategies[0]; !slices.ContainsFunc(s.NewFindings, s.IsHarmful) {
		t.Errorf("got the findings %+v, want a harmful one", s.NewFindings)
	}
}

// What the first seed shows must not be forgotten because a few more leave it unclear.
func TestSuspicionGetsMoreSeeds(t *testing.T) {
	tier.Slow(t)
	// The script is called in 55% of the runs.
	const script = `duration = "2s"
cluster.primaries = 30
slo = ["errors.rate < 1%"]
node.costs.commands.eval = "20us"
workload.app = { kind = "keys", keys = "k:%d", count = 1000, rate = "3k/s" }
workload.script = { kind = "keys", keys = "s", rate = "0.4/s", mix.eval = 1 }
`
	const missed = `duration = "300ms"
warmup = "200ms"
slo = ["p99 < 300us"]
node.costs.speed = 0.1
workload.app = { kind = "keys", keys = "k:%d", count = 1000, rate = "24k/s" }
`
	for _, test := range []struct{ name, before, old, new string }{
		{"finding in half of the seeds", script, "20us", "25ms"},
		{"miss gets somewhat worse", missed, "24k/s", "30k/s"},
	} {
		suspected := 0
		for seed := 1; seed < 200; seed += 40 {
			dir := t.TempDir()
			c := decode[result.Changes](
				t,
				call(
					"compare",
					"--no-failures",
					"--format",
					"json",
					"--seed",
					fmt.Sprint(seed),
					write(
						t,
						dir,
						"a.toml",
						test.before,
					),
					write(t, dir, "b.toml", edited(test.before, test.old, test.new)),
				),
			)
			if c.Seeds == 1 {
				continue
			}
			suspected++
			if c.Status() > result.StatusWarned {
				t.Errorf("%s: seed %d is dismissed after %d seeds", test.name, seed, c.Seeds)
			}
		}
		if suspected == 0 {
			t.Errorf("%s: no first seed shows it", test.name)
		}
	}
}

// Added seeds only compare the versions. The SLO has the verdict that "simulate run" gives it.
func TestAddedSeedsDoNotJudgeTheSLO(t *testing.T) {
	limited := edited(lookups, "p99 < 50ms", "throughput > 3k/s")
	for seed := 1; seed < 30; seed++ {
		before := fmt.Sprintf("seed = %d\n%s", seed, limited)
		after := "network.latency = '200us'\n" + before
		if call("run", write(t, t.TempDir(), "a.toml", after)).status != int(exitPassed) {
			continue
		}
		c := compareTexts(t, result.StatusFailed, before, after, "")
		if c.Seeds == 1 || len(c.Strategies[0].Misses) > 0 {
			t.Errorf("got %d seeds and the misses %+v, want added seeds and no miss", c.Seeds, c.Strategies[0].Misses)
		}
		compareTexts(t, result.StatusPassed, before, acceptLines(c)+after, "")
		return
	}
	t.Fatal("no seed meets the SLO")
}

func TestConstantsApplyToBothVersions(t *testing.T) {
	const shards = `duration = "500ms"
warmup = "100ms"
slo = ["p99 < 20ms"]
cluster.primaries = 6
node.costs.speed = 0.02
workload.w = { kind = "keys", keys = "k:%d", count = 1000, rate = "10k/s" }
`
	const free, slowGet = "node.costs.connection = '0s'\n", "node.costs.commands.get = '5us'\n"
	const script = "node.costs.commands.eval = '1us'\n"
	scripts := edited(shards, "1000,", "1000, mix.eval = 1,") + script
	busy := edited(shards, "node.costs.speed = 0.02", "", "= 6", "= 3", "10k/s", "60k/s")
	cached := edited(shards, "1000,", "1000, cache = { entries = 9, cost = '1us' },")
	for _, test := range []struct {
		name, before, after string
		want                result.Status
		warns               bool
	}{
		{"cheaper constant hides nothing", shards, edited(shards, "= 6", "= 3") + free, result.StatusFailed, true},
		{"dearer constant", shards + free, shards, result.StatusWarned, true},
		{"new time of a command", shards + free, shards + free + slowGet, result.StatusWarned, true},
		{"time of a command is removed", shards + free + slowGet, shards + free, result.StatusWarned, true},
		{"constant of a workload", cached, edited(cached, "1us", "40us"), result.StatusWarned, true},
		{"slower script", scripts, edited(scripts, "1us", "3us"), result.StatusFailed, false},
		{"slower script in an empty table", edited(scripts, ".eval = '1us'", " = {}"), edited(scripts, "1us", "9us"),
			result.StatusFailed, false},
		{"slower CPU in an empty table", busy + "[node.costs]\nspeed = 8",
			busy + "[node.costs]", result.StatusFailed, false},
		{"slower CPU", shards, edited(shards, "0.02", "0.016"), result.StatusFailed, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			if test.before != shards {
				tier.Slow(t)
			}
			c := compareTexts(t, test.want, test.before, test.after, "")
			warns := slices.ContainsFunc(warningsOf(c), func(w result.ChangeWarning) bool {
				return w.Kind == result.ConstantsChanged
			})
			if s := c.Strategies[0]; warns != test.warns || (s.Question == result.SharedQuestion) != test.warns {
				t.Errorf("got the warnings %+v and the question %q", s.Warnings, s.Question)
			}
			if got := metricsThat(c, regress); test.want == result.StatusFailed &&
				!slices.Contains(got, metric.NodeUtilizationMax) {
				t.Errorf("%v regressed, want the CPU among them", got)
			}
		})
	}
}
