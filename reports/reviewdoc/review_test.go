package reviewdoc

import (
	"strings"
	"testing"

	"hotslot/internal/metric"
	"hotslot/internal/patch"
	"hotslot/result"
)

// keptAsItIs returns a review whose only plan changes nothing.
func keptAsItIs() *result.Review {
	today := &result.Cell{
		Name:   "today",
		Design: result.Design{Shards: 3, IOThreads: 1, MonthlyCost: 100},
		Demand: result.Demand{Load: 1, Data: 1},
		Checks: result.Checks{{SLO: result.SLO{Verdict: result.Pass}, Monthly: new(result.MonthlyCost)}},
	}
	return &result.Review{
		Currency: "$",
		Verdict:  result.Pass,
		Forecast: result.Forecast{Start: today.Demand},
		Phases:   []result.Phase{{Demand: today.Demand, Month: 1, Hours: result.HoursPerMonth}},
		Today:    today,
		Plans: []result.Plan{{
			Kinds:   []result.PlanKind{result.UnchangedPlan},
			Verdict: result.Pass,
			Stages:  []result.Stage{{Design: today.Design, Cell: today}},
			Cost:    result.Bill{Nodes: 100},
		}},
	}
}

func TestDocument(t *testing.T) {
	missed := result.SLO{Verdict: result.Fail}
	for want, change := range map[string]func(*result.Review){
		"we pay $130 per month.": func(r *result.Review) {
			r.Plans[0].Cost.Transfer = 30
		},
		"Even with 0 shards": func(r *result.Review) {
			r.Closest = &result.Cell{Name: "closest", Checks: result.Checks{{SLO: missed}}}
		},
		"in lettuce: enable()": func(r *result.Review) {
			r.Fix = &result.Fix{Without: &result.Check{SLO: missed}}
			r.Fix.Library, r.Fix.Options = "lettuce", []string{"enable()"}
		},
		"the change to the clients client.retries=3": func(r *result.Review) {
			r.Fix = &result.Fix{Without: &result.Check{SLO: missed}}
			r.Fix.Settings = patch.Set("client.retries", 3)
		},
		"A risk today.": func(r *result.Review) {
			r.Plans[0].Stages[0].Failure = &result.Check{
				SLO: missed, Failure: &result.Failure{Recovered: true, Recovery: 4}, Strategy: new(result.Strategy),
			}
		},
		"Hit ratio 99.52%": func(r *result.Review) { r.Today.HitRate = 0.9952 },
		"needs 5 shards instead of 3 for the peak to keep its headroom": func(r *result.Review) {
			r.Headroom = 0.3
			r.Assumptions = []result.Sensitivity{{
				Cell:   &result.Cell{Design: result.Design{Shards: 3}, Checks: result.Checks{{SLO: missed}}},
				Needed: &result.Cell{Design: result.Design{Shards: 5}},
			}}
		},
		"The limits on CPU, memory and bandwidth are tightened": func(r *result.Review) {
			r.Headroom, r.UsualLimits = 0.3, map[result.NodeResource]float64{}
			for _, resource := range result.NodeResources {
				r.UsualLimits[resource] = 0.8
			}
		},
		"the runs do not show that hit ratio meets its limit of 90% (the run has not settled)": func(r *result.Review) {
			limit := result.Threshold{Verdict: result.Inconclusive, Reason: "the run has not settled"}
			limit.Label, limit.Quantity.Metric, limit.Unit, limit.Limit = "hit ratio", metric.HitRate, "%", 0.9
			r.Today.Checks[0].SLO = result.SLO{Verdict: result.Inconclusive, Thresholds: []result.Threshold{limit}}
			r.Today.Checks[0].Strategy = new(result.Strategy)
		},
		"Today's cluster may already be past its limits": func(r *result.Review) {
			r.Today.Checks[0].SLO.Verdict, r.Today.Checks[0].Strategy = result.Inconclusive, new(result.Strategy)
		},
		"No change $100 $30": func(r *result.Review) { r.Plans[0].Cost.Transfer = 30 },
		"faster: Left out, because it changes the load": func(r *result.Review) {
			r.LeftOut = []result.LeftOut{{Strategy: "faster", Reason: result.AsksOtherQuestion}}
		},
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
