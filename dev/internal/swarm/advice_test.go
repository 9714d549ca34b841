package swarm

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
	"hotslot/workloads"
)

// On random scenarios, removing what the advice blames relieves the problem, run repeats its rows, and the
// headlines are true.
//
// The scenarios were drawn once and saved, because each new setting or metric changes what a seed draws.
func TestAdvice(t *testing.T) {
	tier.Slow(t)
	dir, err := newScenarioDir()
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(dir)
	o, total := Options{Fixes: true, dir: dir}, Tally{}
	const last = 8
	for seed := tier.Corpus[uint64](t, 3, 1); seed <= last; seed++ { // The first two take longer than all the others.
		tally, failure := o.judgeAdvice(t.Context(), seed, readDraft(t, fmt.Sprintf("testdata/advice/%d.toml", seed)))
		if failure != nil {
			t.Error(failure)
		}
		total.merge(tally)
	}
	if total[blameHolds] == 0 || total[claimsHold] == 0 {
		t.Errorf("got %v", total)
	}
}

// readDraft parses a file in the format of [draft.String]. It does not support thresholds.
func readDraft(t *testing.T, file string) (d draft) {
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	table := ""
	for line := range strings.Lines(string(text)) {
		if key, value, ok := strings.Cut(strings.TrimSpace(line), " = "); ok {
			d = append(d, setting{table, key, value})
		} else if key != "" {
			table = strings.Trim(key, "[]")
		}
	}
	return d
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
