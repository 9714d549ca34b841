package reports

import (
	"testing"

	"hotslot/internal/metric"
	"hotslot/result"
)

func TestConclusion(t *testing.T) {
	row := func(name string, verdict result.Verdict, p99 float64, machines int, price float64) result.Strategy {
		limit := result.Threshold{
			Condition: result.Condition{Expr: "p99 < 1ms", Label: "P99", Op: result.Less, Low: 1000},
			Unit:      "us", Value: result.Number(p99), CI95: [2]result.Number{500, 1300}, N: 2, Verdict: verdict,
		}
		return result.Strategy{
			Name:    name,
			Offered: 1000,
			SLO:     result.SLO{Verdict: verdict, Thresholds: []result.Threshold{limit}, Distance: max(1, p99/1000)},
			Cost: result.Cost{
				Machines:      machines,
				PricePerMonth: price,
				Monthly:       &result.MonthlyCost{Currency: "$"},
			},
			Improves: name != "now",
		}
	}
	passes := func(name string, machines int, price float64) result.Strategy {
		return row(name, result.Pass, 900, machines, price)
	}
	now := row("now", result.Fail, 9000, 3, 100)
	near := row("a", result.Fail, 2000, 3, 0)
	far := row("b", result.Fail, 5000, 3, 0)
	idle := passes("a", 3, 0)
	idle.TradeOffs = []result.TradeOff{{Kind: result.WorkloadOff, Subject: "reports"}}
	buffers := passes("a", 3, 0)
	buffers.TradeOffs = []result.TradeOff{{Kind: result.BufferedWrites, Value: 100e3}}
	overloaded := row("now", result.Fail, 1, 3, 100)
	overloaded.SLO.Thresholds[0].Quantity.Metric = metric.Overloaded
	type rows = []result.Strategy
	for _, test := range []struct {
		rows rows
		want string
	}{
		{rows{now}, "now misses the SLO on P99: 9.00 ms."},
		{rows{overloaded}, "now misses the SLO: it cannot keep up with the load."},
		{rows{row("now", result.Inconclusive, 900, 3, 0)}, "now is inconclusive."},
		{rows{now, passes("a", 3, 100), passes("b", 6, 200)}, "a lowers the P99 from 9.00 ms to 900 µs."},
		{rows{now, passes("a", 6, 250)}, "a lowers the P99 from 9.00 ms to 900 µs. The price: $150 more per month."},
		{rows{row("now", result.Fail, 9000, 3, 1796), passes("a", 3, 1799)},
			"a lowers the P99 from 9.00 ms to 900 µs."},
		{rows{now, idle}, "a lowers the P99 from 9.00 ms to 900 µs. The price: turns off the workload reports."},
		{rows{now, buffers},
			"a lowers the P99 from 9.00 ms to 900 µs. The price: a client crash loses up to 100 ms of writes."},
		{rows{now, near, far}, "No strategy meets the SLO. a lowers the P99 from 9.00 ms to 2.00 ms."},
	} {
		if got := Conclusion(&result.Result{Strategies: test.rows}); got != test.want {
			t.Errorf("got %q, want %q", got, test.want)
		}
	}
}

func TestGainInUtilizationIsRounded(t *testing.T) {
	r := &result.Result{Indicator: result.Indicator{
		Metric: result.MetricKey{ID: metric.BusiestNode}, Name: "CPU", Unit: "%",
	}}
	base := &result.Strategy{Indicator: 0.9925, SLO: result.SLO{Verdict: result.Pass}}
	if got := describeGain(r, &result.Strategy{Indicator: 0.568}, base); got != "takes the CPU from 99% to 57%" {
		t.Errorf("got %q", got)
	}
}
