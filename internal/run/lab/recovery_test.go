package lab

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"hotslot/internal/rule"
	"hotslot/internal/run/compare"
	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// recoveries returns one seed's recovery for each letter.
func recoveries(letters string) (all []result.Recovery) {
	for _, letter := range letters {
		all = append(all, map[rune]result.Recovery{
			'f': {Recovered: true, Seconds: 10},   // fast
			's': {Recovered: true, Seconds: 20},   // slow
			'c': {Seconds: 65, OutageSeconds: 8},  // clients are stuck
			'l': {Seconds: 65, OutageSeconds: 50}, // clients are stuck, after a late failover
			'r': {Seconds: 65, OutageSeconds: 8, LacksReplicas: true},
			'u': {Seconds: 65, Unserved: true},
			'e': {Seconds: 6, Unserved: true}, // the run ends early
			'z': {OnlyZone: true},
		}[letter])
	}
	return all
}

func TestJudge(t *testing.T) {
	for _, tt := range []struct {
		name, before, after string
		worse               int
		slower, fails       bool
	}{
		{"one lucky seed", "fffff", "cfccc", 4, false, true},
		{"some unlucky seeds", "fffff", "cfcff", 2, false, false},
		{"the same luck in other seeds", "ffccf", "ccfff", 0, false, false},
		{"always slower", "fffff", "sssss", 0, true, true},
		{"slower, with one unlucky seed before", "sffff", "sssss", 0, true, true},
		{"slower or stuck", "fffff", "ssscc", 2, false, true},
		{"often slower", "ffffs", "sssff", 0, true, false},
		{"unserved behind stuck clients", "ccccc", "uuuuu", 5, false, true},
		{"too few replicas behind stuck clients", "ccccc", "rrrrr", 5, false, true},
		{"slower behind stuck clients", "ccccc", "lllll", 0, true, true},
		{"the same luck behind stuck clients", "llccc", "cccll", 0, false, false},
		{"faster behind stuck clients", "lllll", "ccccc", 0, false, false},
		{"only zone", "ccuuu", "zzzzz", 5, false, true},
		{"shorter run", "ffccc", "eeeee", 0, false, false},
		{"late failover instead of none", "eeeee", "lllll", 0, false, false},
		{"better", "uuuuu", "ccccc", 0, false, false},
	} {
		// Each letter stands for two seeds.
		got, _ := judge(recoveries(tt.before+tt.before), recoveries(tt.after+tt.after), 0)
		if got.WorseSeeds != 2*tt.worse || got.Slower != tt.slower || got.Fails != tt.fails {
			t.Errorf("%s: got %+v", tt.name, got)
		}
	}
}

func TestSeedsAreAddedUntilChanceIsRuledOut(t *testing.T) {
	const text = `workload.w = { kind = "counter", key = "k", rate = "1k/s" }`
	versions := [2]Version{{Scenario: parse(t, text)}, {Scenario: parse(t, "title = 'later'\n"+text)}}
	for _, tt := range []struct {
		name, before, after string // The letters repeat for further seeds.
		seeds               int
		fails               bool
	}{
		{"no change", "f", "f", 2, false},
		{"the same luck in other seeds", "fs", "sf", 2, false},
		{"one slow seed", "f", "sfff", 4, false},
		{"an unlucky first seed before", "sfffffff", "s", 8, true},
		{"a lucky first seed after", "f", "fsssssss", 8, true},
		{"always stuck", "f", "c", 4, true},
		{"stuck in half of the seeds", "f", "fc", 16, true},
		{"stuck in a quarter", "f", "cfff", 32, true},
		{"stuck once", "f", "c" + strings.Repeat("f", 31), 32, false},
		{"both are stuck now and then", "fffffcfc", "ccfcffff", 8, false},
	} {
		planned := [2][]result.Recovery{recoveries(tt.before), recoveries(tt.after)}
		simulate := func(_ context.Context, s *scenario.Scenario, _ experiment.Options) (*result.Result, error) {
			all := planned[min(1, len(s.Title))]
			r := all[int(s.Seed-1)%len(all)]
			var run result.Strategy
			run.Accounting.Fault = &result.Fault{Recovered: r.Recovered, RecoveryS: r.Seconds}
			return &result.Result{Strategies: []result.Strategy{run}}, nil
		}
		l := New(Options{Simulate: simulate})
		got, err := l.CompareRecoveries(t.Context(), versions, 0)
		const losses = 2 // of a primary and of its host
		if err != nil || got[0].Fails != tt.fails || l.Runs != losses*len(versions)*tt.seeds {
			t.Errorf("%s: got %+v and error %v after %d runs", tt.name, got, err, l.Runs)
		}
	}
}

func TestRatesOfFailure(t *testing.T) {
	tier.Slow(t)
	const trials = 5000
	random := rand.New(rand.NewPCG(1, 2))
	draw := func(stuck float64) result.Recovery {
		seconds := 6 + 3*random.Float64()
		if random.Float64() < stuck {
			return result.Recovery{Seconds: 65, OutageSeconds: seconds}
		}
		return result.Recovery{Recovered: true, Seconds: seconds}
	}
	for _, tt := range []struct {
		before, after float64 // the probability of getting stuck
		least, most   float64 // the share of the comparisons that fail
	}{
		{0, 0, 0, 0.001},
		{0.1, 0.1, 0, 0.005},
		{0.25, 0.25, 0, 0.01},
		{0.5, 0.5, 0, 0.02},
		{0, 0.5, 0.73, 1}, // In a quarter of them, the first two seeds show nothing.
		{0.1, 0.9, 0.9, 1},
	} {
		failed := 0.0
		for range trials {
			var before, after []result.Recovery
			_ = compare.AddSeeds(minSeeds, maxSeeds, func(n int) (bool, error) {
				for len(after) < n {
					before = append(before, draw(tt.before))
					after = append(after, draw(tt.after))
				}
				change, isOpen := judge(before, after, 0)
				if change.Fails {
					failed++
				}
				return isOpen, nil
			})
		}
		if share := failed / trials; share < tt.least || share > tt.most {
			t.Errorf("%+v: a share of %v fails", tt, share)
		}
	}
}

// With this timeout, the clients get stuck in about half of the failovers.
func TestStuckInSomeSeeds(t *testing.T) {
	tier.Slow(t)
	const text = `duration = "1s"
cluster = { kind = "sentinel", replicas = 2, down_after = "5s" }
client = { library = "redis-py", timeout = %q }
workload.api = { kind = "keys", keys = "k:%%d", count = 100, rate = "50/s", mix = { get = 0.7, set = 0.3 } }

[workload.jobs]
kind = "queue"
keys = "q:%%d"
rate = "10/s"
consumers = %d
processing_time = "10ms"
block_timeout = "1s"
`
	changes, err := New(Options{}).CompareRecoveries(t.Context(), [2]Version{
		{Scenario: parse(t, fmt.Sprintf(text, "3s", 5))},
		{Scenario: parse(t, fmt.Sprintf(text, "500ms", 400))},
	}, 0)
	if err != nil {
		t.Fatal(err)
	}
	if got := changes[0]; !got.Fails || !got.Before.Recovered || got.After.Recovered || got.WorseSeeds == got.Seeds {
		t.Errorf("got %+v, want a failure for clients that are stuck in some seeds", got)
	}
}

func TestGridHasNoRecoveries(t *testing.T) {
	grid := Version{Scenario: parse(t, `cluster.kind = "hazelcast"
workload.w = { kind = "counter", key = "k", rate = "1k/s" }`)}
	if got, err := New(Options{}).CompareRecoveries(t.Context(), [2]Version{grid, grid}, 0); got != nil || err != nil {
		t.Errorf("got %v, %v", got, err)
	}
}

// By default, go-redis reloads its slot map only after the first probes have ended.
func TestRegressionsBehindASlowClient(t *testing.T) {
	tier.Slow(t)
	const base = `cluster = { replicas = 1, node_timeout = "5s" }
client.library = "go-redis"
workload.w = { kind = "keys", keys = ["k"], rate = "50/s", mix = { get = 0.8, set = 0.2 } }
`
	l := New(Options{})
	for change, wantFailure := range map[string]bool{
		"node.min_replicas_to_write = 1": true,
		"client.timeout = 0":             true,
		"node.repl_backlog_size = '8MB'": false,
	} {
		versions := [2]Version{{Scenario: parse(t, base)}, {Scenario: parse(t, base+change)}}
		changes, err := l.CompareRecoveries(t.Context(), versions, 0)
		if err != nil {
			t.Fatal(err)
		}
		if got := changes[len(changes)-1]; got.Fails != wantFailure || got.Warns() || got.NeitherRecovers() {
			t.Errorf("%s: got %+v", change, got)
		}
		if got := changes[0].After; !got.Recovered && got.Cause.Rule != rule.TooFewReplicas {
			t.Errorf("%s: blames %s, which has ended", change, got.Cause.Rule)
		}
	}
}

func TestProbesSimulateFewKeys(t *testing.T) {
	healthy, err := Version{Scenario: parse(t, `cluster.replicas = 1
workload.w = { kind = "keys", keys = "k:%d", count = 400_000, rate = "800/s" }`)}.healthy()
	if err != nil {
		t.Fatal(err)
	}
	all, err := probes(healthy, result.PrimaryLoss)
	if err != nil {
		t.Fatal(err)
	}
	s, err := all[0].load()
	if err != nil {
		t.Fatal(err)
	}
	if w := s.Strategies[0].Settings.Workloads[0]; w.StoredKeys() > 50_000 || w.AllKeys() != 400_000 {
		t.Errorf("a probe simulates %d of %d keys", w.StoredKeys(), w.AllKeys())
	}
}
