package reports

import (
	"strings"
	"testing"

	"hotslot/result"
)

func TestConclusion(t *testing.T) {
	row := func(name string, verdict result.Verdict, p99 float64, machines int, price float64) result.Strategy {
		limit := result.Threshold{
			Condition: result.Condition{Expr: "p99 < 1ms", Op: result.Less, Low: 1000},
			Unit:      "us", Value: result.Number(p99), CI95: [2]result.Number{500, 1300}, N: 2, Verdict: verdict,
		}
		return result.Strategy{
			Name:     name,
			SLO:      result.SLO{Verdict: verdict, Thresholds: []result.Threshold{limit}, Distance: max(1, p99/1000)},
			Cost:     result.Cost{Machines: machines, PricePerMonth: price},
			Improves: name != "now",
		}
	}
	passes := func(name string, machines int, price float64) result.Strategy {
		return row(name, result.Pass, 900, machines, price)
	}
	now := row("now", result.Fail, 9000, 3, 0)
	near := row("a", result.Fail, 2000, 3, 0)
	far := row("b", result.Fail, 5000, 3, 0)
	idle := passes("a", 3, 0)
	idle.TradeOffs = []result.TradeOff{{Kind: result.WorkloadOff, Subject: "reports"}}
	type rows = []result.Strategy
	for _, test := range []struct {
		rows rows
		want string
	}{
		{rows{now}, "now misses p99 < 1ms (9.00 ms)."},
		{rows{row("now", result.Inconclusive, 900, 3, 0)}, "now is inconclusive on p99 < 1ms (900 µs, 95% CI"},
		{rows{now, passes("a", 3, 0), passes("b", 6, 0)}, "meet the SLO. Of those, a needs the fewest machines."},
		{rows{now, passes("a", 3, 0), passes("b", 3, 0)}, "a comes first."},
		{rows{now, passes("a", 6, 100), passes("b", 3, 200)}, "a has the lowest cost."},
		{rows{now, passes("a", 3, 1635), passes("b", 3, 1634)}, "a comes first."},
		{rows{now, idle}, "meets the SLO: a, but it turns off the workload reports."},
		{rows{now, near, far}, "None of the 3 strategies meets the SLO. The closest is a, which misses p99 < 1ms"},
		{rows{now, far, near}, "b comes first, and misses p99 < 1ms (5.00 ms). The closest is a."},
	} {
		if got := Conclusion(&result.Result{Strategies: test.rows}); !strings.Contains(got, test.want) {
			t.Errorf("got %q, want it to contain %q", got, test.want)
		}
	}
}
