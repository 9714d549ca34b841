package lab

import (
	"context"
	"testing"

	"hotslot/internal/rule"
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
		got, _ := judge(recoveries(tt.before), recoveries(tt.after), 0)
		if got.WorseSeeds != tt.worse || got.Slower != tt.slower || got.Fails != tt.fails {
			t.Errorf("%s: got %+v", tt.name, got)
		}
	}
}

func TestFirstSeedDoesNotDecide(t *testing.T) {
	const text = `workload.w = { kind = "counter", key = "k", rate = "1k/s" }`
	versions := [2]Version{{Scenario: parse(t, text)}, {Scenario: parse(t, "title = 'later'\n"+text)}}
	for runs, wantFailure := range map[string]bool{"ssfsfsfsfs": true, "fffsfsfsfs": true, "fssf": false} {
		planned := recoveries(runs) // before and after, for each seed in turn
		l := New(
			Options{
				Simulate: func(_ context.Context, s *scenario.Scenario, _ experiment.Options) (*result.Result, error) {
					i := 2*int(s.Seed-1) + min(1, len(s.Title))
					var run result.Strategy
					run.Accounting.Fault = &result.Fault{Recovered: true, RecoveryS: planned[i].Seconds}
					return &result.Result{Strategies: []result.Strategy{run}}, nil
				},
			},
		)
		got, err := l.CompareRecoveries(t.Context(), versions, 0)
		const losses = 2 // of a primary and of its host
		if err != nil || got[0].Fails != wantFailure || l.Runs != losses*len(runs) {
			t.Errorf("%s: got %+v and error %v after %d runs", runs, got, err, l.Runs)
		}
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
