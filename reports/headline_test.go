package reports

import (
	"testing"

	"hotslot/result"
)

func TestHeadline(t *testing.T) {
	lever := result.Lever{Path: "workload.views.shards", Do: "split views over %s keys", Value: 16}
	ref := result.Strategy{Name: "now", Diagnosis: result.Diagnosis{Reference: "now", Outcome: result.HasProblem}}
	cure := result.Strategy{Name: "cure", Changes: map[string]any{"client.retries": 3.0, "workload.views.shards": 16.0},
		Recording: &result.Recording{Levers: []result.Lever{lever}}, Diagnosis: result.Diagnosis{Reference: "now", Outcome: result.Works, Rank: 1}}
	vain := result.Strategy{Name: "vain", Diagnosis: result.Diagnosis{Reference: "now", Outcome: result.NoHelp}}
	for _, test := range []struct {
		strategies []result.Strategy
		want       string
	}{
		{[]result.Strategy{ref, vain, cure}, "Split views over 16 keys, as in cure."},
		{[]result.Strategy{ref, vain}, "Nothing that was tried solves this."},
		{[]result.Strategy{ref}, ""},
		{[]result.Strategy{{Diagnosis: result.Diagnosis{Outcome: result.NoProblem}}, vain}, "No problem at this load."},
	} {
		if got := headline(&result.Result{Strategies: test.strategies}); got != test.want {
			t.Errorf("headline %q, want %q", got, test.want)
		}
	}
}
