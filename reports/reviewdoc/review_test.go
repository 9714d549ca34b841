package reviewdoc

import (
	"strings"
	"testing"

	"hotslot/result"
)

// keptAsItIs returns a review that recommends no change and has no run of today's cluster at the highest demand.
func keptAsItIs() *result.Review {
	today := &result.Cell{
		Name:   "today",
		Design: result.Design{Shards: 3, IOThreads: 1, MonthlyCost: 100},
		Demand: result.Demand{Load: 1, Data: 1},
		Checks: result.Checks{{SLO: result.SLO{Verdict: result.Pass}, Monthly: new(result.MonthlyCost)}},
	}
	return &result.Review{
		Currency: "$",
		Phases:   []result.Phase{{Demand: today.Demand, Month: 1, Hours: result.HoursPerMonth}},
		Today:    result.TodaysCluster{Now: today},
		Plan:     &result.Plan{Stages: []result.Stage{{Cell: today}}, Cost: result.Bill{Nodes: 100}},
	}
}

func TestDocument(t *testing.T) {
	missed := result.SLO{Verdict: result.Fail}
	costing := func(r *result.Review, kind result.AlternativeKind, nodes float64) {
		other := result.Plan{Stages: r.Plan.Stages, Cost: result.Bill{Nodes: nodes}}
		r.Alternatives = []result.Alternative{{Kind: kind, Plan: other}}
	}
	for want, change := range map[string]func(*result.Review){
		"Servers alone are not enough": func(r *result.Review) {
			r.Closest = &result.Cell{Name: "closest", Checks: result.Checks{{SLO: missed}}}
		},
		"in lettuce: enable()": func(r *result.Review) {
			r.Plan = nil
			r.Fixes = []result.Fix{{Library: "lettuce", Options: []string{"enable()"}, Without: new(result.Check)}}
		},
		"4 s, but misses the SLO ✗": func(r *result.Review) {
			s := &r.Plan.Stages[0]
			s.Cell = new(*r.Today.Now)
			s.Cell.Name = "plan"
			s.Failure = &result.Check{SLO: missed, Failure: &result.Failure{Recovered: true, Recovery: 4}}
		},
		"101%, hit ratio 99.52%": func(r *result.Review) {
			r.Today.Now.Use, r.Today.Now.HitRate = map[result.NodeResource]float64{result.MemoryResource: 1.01}, 0.9952
		},
		"needs 5 shards instead of 3 to keep its headroom": func(r *result.Review) {
			r.Headroom = 0.3
			r.Assumptions = []result.Sensitivity{{
				Assumption: result.Assumption{Basis: result.Stated},
				Cell:       &result.Cell{Design: result.Design{Shards: 3}, Checks: result.Checks{{SLO: missed}}},
				Needed:     &result.Cell{Design: result.Design{Shards: 5}},
			}}
		},
		"$102 It costs more":      func(r *result.Review) { costing(r, result.OnlyShardsPlan, 102) },
		"$99 It saves too little": func(r *result.Review) { costing(r, result.OnlyShardsPlan, 99) },
	} {
		t.Run(want, func(t *testing.T) {
			r := keptAsItIs()
			change(r)
			var out strings.Builder
			if err := Document(r, true).WriteText(&out, 1000, false); err != nil {
				t.Fatal(err)
			}
			if got := strings.Join(strings.Fields(out.String()), " "); !strings.Contains(got, want) {
				t.Errorf("it is missing from: %s", got)
			}
		})
	}
}
