package swarm

import (
	"testing"
	"time"

	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
	"hotslot/workloads"
)

// On random scenarios, removing what the advice blames relieves the problem, run repeats its rows, and the
// headlines are true.
func TestAdvice(t *testing.T) {
	tier.Slow(t)
	first := tier.Corpus(t, 3, 1) // The first two seeds take longer than all the others.
	const last = 8
	got, err := Run(
		t.Context(),
		Options{Seed: uint64(first), Seeds: last - first + 1, Duration: time.Second, Advice: true, Fixes: true},
		experiment.Shard{},
		func(f *Failure) {
			t.Error(f)
		},
	)
	if err != nil || got.Tally[blameHolds] == 0 || got.Tally[claimsHold] == 0 {
		t.Errorf("got %v, %v", got.Tally, err)
	}
}

// The judge accepts the advice on a hot counter, and rejects a wrong culprit and a row from other seeds.
func TestJudge(t *testing.T) {
	j := &judge{ctx: t.Context(), keys: workloads.NewCache(), tally: Tally{}, draft: draft{
		{"", "duration", `"300ms"`}, {"", "warmup", `"50ms"`}, {"node.costs", "speed", "0.05"},
		{"workload.hot", "kind", `"counter"`}, {"workload.hot", "key", `"a"`}, {"workload.hot", "rate", `"12k/s"`},
		{"workload.cold", "kind", `"counter"`}, {"workload.cold", "key", `"b"`}, {"workload.cold", "rate", `"99/s"`},
	}}
	if err := j.check(true); err != nil || j.misses != nil || j.tally[blameHolds] == 0 || j.tally[rowsRepeat] == 0 {
		t.Fatalf("got %v, %q, %v", j.tally, j.misses, err)
	}
	today, err := j.rerun(j.draft, scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	wrong := &result.Advice{
		Result:   &result.Result{Strategies: []result.Strategy{*today, *today}, Order: []string{"baseline", "x"}},
		Suspects: []result.Suspect{{Share: 1, Without: []result.Ref{{Kind: result.WorkloadRef, Name: "cold"}}}},
		Mitigations: []result.Mitigation{
			{Name: "x", Settings: "[strategy.x]"},
		},
	}
	wrong.Result.Strategies[1].Name = "x"
	if j.checkBlame(wrong, today) != nil || j.checkRows(wrong) != nil || len(j.misses) != 3 {
		t.Errorf("got %q, want a miss for the culprit and for each row", j.misses)
	}
}

func TestFalseClaims(t *testing.T) {
	rows := []row{{Name: "a"}, {Name: "b"}}
	for i := range rows {
		n := float64(i + 1)
		rows[i].SLO.Verdict, rows[i].SLO.Distance = "pass", n
		rows[i].Cost.Price, rows[i].Cost.Machines = n, n
	}
	for _, claim := range []string{
		"a misses the SLO", "No strategy meets the SLO", "b keeps up with the load", "b comes closer than a.",
		"b lowers P99 from 2 ms to 1 ms", "b raises throughput from 1 to 2", "a is the cheapest fix",
	} {
		j := &judge{tally: Tally{}}
		j.checkClaims(table{[]string{"a", "b"}, rows}, claim, nil)
		if len(j.misses) != 1 {
			t.Errorf("%s: got %q, want one miss", claim, j.misses)
		}
	}
}
