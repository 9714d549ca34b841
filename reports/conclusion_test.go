package reports

import (
	"slices"
	"strings"
	"testing"
	"time"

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
	cached := passes("a", 3, 0)
	cached.Caveats = result.Caveats{
		{Kind: result.Conditional, Text: "only if p can tolerate stale reads"},
		{Kind: result.DataRisk, Text: "no replicas, so no failover"},
	}
	local := row("a", result.Pass, 0.2, 3, 0)
	local.SLO.Thresholds[0].Quantity = result.QuantityOf(metric.P99)
	slow := row("now", result.Fail, 9000, 3, 100)
	slow.SLO.Thresholds[0].Quantity = result.QuantityOf(metric.P99)
	keepsUp := local
	keepsUp.SLO.Thresholds = slices.Concat(local.SLO.Thresholds, overloaded.SLO.Thresholds)
	resyncs := row("a", result.Pass, 0, 3, 0)
	resyncs.SLO.Thresholds = append(slices.Clone(overloaded.SLO.Thresholds), result.Threshold{
		Condition: result.Condition{Quantity: result.QuantityOf(metric.FullResyncs), Label: "full resyncs"},
	})
	undecided := row("a", result.Inconclusive, 0, 3, 0)
	undecided.SLO.Thresholds[0].Quantity.Metric = metric.Overloaded
	unflushed := keepsUp
	unflushed.SLO.Verdict = result.Inconclusive
	unflushed.SLO.Doubts = result.Doubts{{Root: result.TimeRoot, Effect: result.Voids}}
	spared := passes("a", 3, 0)
	spared.Improves, spared.OtherQuestion = false, []result.TradeOff{{Kind: result.EventOff, Subject: "crash"}}
	smaller := passes("a", 2, 60)
	smaller.TradeOffs = []result.TradeOff{{Kind: result.Machines, Value: -1}}
	throttled := resyncs
	throttled.Workloads = []result.Workload{{Name: "w", RateLimited: 0.9}}
	loser := far
	loser.Overloaded = true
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
		{rows{now, smaller}, "a lowers the P99 from 9.00 ms to 900 µs. It saves 1 machine and $40 per month."},
		{rows{now, loser, spared}, "The SLO is met only by a (turns off the event crash)."},
		{rows{now, idle}, "a lowers the P99 from 9.00 ms to 900 µs. The price: turns off the workload reports."},
		{rows{now, buffers},
			"a lowers the P99 from 9.00 ms to 900 µs. The price: a client crash loses up to 100 ms of writes."},
		{rows{now, near, far}, "No strategy meets the SLO. a lowers the P99 from 9.00 ms to 2.00 ms."},
		{rows{now, spared}, "The SLO is met only by a (turns off the event crash)."},
		{rows{now, cached}, "a lowers the P99 from 9.00 ms to 900 µs. The price: no replicas, so no failover. " +
			"This works only if p can tolerate stale reads."},
		{rows{overloaded, undecided}, "No strategy clearly meets the SLO. a may keep up with the load."},
		{rows{overloaded, unflushed}, "No strategy clearly meets the SLO. a may keep up with the load."},
		{rows{overloaded, resyncs}, "a keeps up with the load, with the full resyncs at 0."},
		{rows{overloaded, throttled}, "a ends the overload, with the full resyncs at 0."},
		{rows{slow, local}, "a meets the SLO, and most operations never leave the client."},
		{rows{overloaded, keepsUp}, "a keeps up with the load, and most operations never leave the client."},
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

func TestRunnerUpIsARealChoice(t *testing.T) {
	stale := result.Caveats{{Kind: result.Conditional, Text: "only if p can tolerate stale reads"}}
	for _, test := range []struct {
		term    result.Term
		verdict result.Verdict
		want    string
	}{
		{result.ByCost, result.Pass, "Next is b, which costs more."},
		{result.ByCondition, result.Pass, "Next is b, which has a caveat."},
		{result.ByName, result.Pass, "It ties with b."},
		{result.ByName, result.Fail, ""},
		{result.ByVerdict, result.Fail, ""},
		{result.ByCertainty, result.Inconclusive, ""},
		{result.ByWork, result.Pass, ""},
	} {
		r := &result.Result{
			Strategies: []result.Strategy{{Name: "b", SLO: result.SLO{Verdict: test.verdict}, Caveats: stale}},
			Decision:   &result.Decision{RunnerUp: "b", Term: test.term},
		}
		got := ""
		for _, l := range answerLines(r) {
			got += l.Text
		}
		if got != test.want {
			t.Errorf("%s, %s: got %q, want %q", test.term, test.verdict, got, test.want)
		}
	}
}

func TestVerdictNoteNamesTheOtherQuestion(t *testing.T) {
	for kind, want := range map[result.TradeOffKind]string{
		result.EventOff:  "meets SLO without crash",
		result.OtherLoad: "meets SLO at another load",
	} {
		s := &result.Strategy{
			SLO: result.SLO{Verdict: result.Pass}, OtherQuestion: []result.TradeOff{{Kind: kind, Subject: "crash"}},
		}
		if got := VerdictNote(s, result.Quantity{}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// p99At returns the verdict on a limit of 5 ms, which is at a peak if it has a window.
func p99At(window result.Window, us float64) result.Threshold {
	t := result.Threshold{Unit: "us", Value: result.Number(us), Limit: 5000, Verdict: result.Pass}
	t.Condition = result.Condition{Expr: "p99 < 5ms" + window.Job + window.From.String(), Label: "P99",
		Quantity: result.QuantityOf(metric.P99), Op: result.Less, Low: 5000, AtPeak: window != result.Window{}}
	t.Quantity.Window = window
	if t.Value >= t.Limit {
		t.Verdict = result.Fail
	}
	return t
}

func TestMissComesBeforeAnUndecidedRecovery(t *testing.T) {
	recovery := result.Threshold{AtLeast: true, Verdict: result.Inconclusive}
	recovery.Condition = result.Condition{Expr: "recovery_time < 60s", Op: result.Less, IsDefault: true,
		Quantity: result.QuantityOf(metric.RecoveryTime)}
	s := &result.Strategy{Offered: 1000}
	s.SLO = result.SLO{Verdict: result.Fail, Thresholds: []result.Threshold{p99At(result.Window{}, 59e3), recovery}}
	s.Accounting.Fault = new(result.Fault)
	if got, want := describeOutcome(s), "misses the SLO on P99: 59.0 ms"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// With steps and a job there are two peaks, and the report has the value of the worse one throughout.
func TestSeveralPeaks(t *testing.T) {
	row := func(name string, atStep, atJob float64) result.Strategy {
		all := []result.Threshold{
			p99At(result.Window{}, 100),
			p99At(result.Window{From: time.Second}, atStep),
			p99At(result.Window{Job: "import"}, atJob),
		}
		return result.Strategy{Name: name, Offered: 1000, Improves: name == "a",
			SLO: result.SLO{Verdict: all[1].Verdict, Thresholds: all}}
	}
	r := &result.Result{Strategies: []result.Strategy{row("now", 250e3, 266e3), row("a", 330, 220)}}
	if got, want := Conclusion(r), "a lowers the P99 at the peak from 266 ms to 330 µs."; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	want := "The peak is the highest load or the first second of each round of import, whichever is worse"
	if got := sloLines(r)[0].Text; !strings.Contains(got, want) {
		t.Errorf("got %q, want %q in it", got, want)
	}
	c := &result.Capacity{Strategies: make([]result.StrategyCapacity, 1)}
	for _, limit := range r.Strategies[0].SLO.Thresholds {
		c.Limits = append(c.Limits, limit.Expr)
		c.Strategies[0].Limits = append(c.Strategies[0].Limits, limit.Condition)
	}
	if got, want := limitList(c), "P99 under 5 ms, P99 at the peak under 5 ms"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestOneQueueHasOneColumn(t *testing.T) {
	for queues := 1; queues <= 2; queues++ {
		r := &result.Result{Strategies: make([]result.Strategy, 1)}
		r.Strategies[0].Workloads = slices.Repeat([]result.Workload{{Queue: new(result.Queue)}}, queues)
		r.Indicator = result.Indicator{Name: "P99 queue wait (jobs)",
			Metric: result.MetricKey{ID: metric.QueueWaitP99, Workload: "jobs"}}
		all := slices.DeleteFunc(
			columns(r, nil),
			func(c column) bool { return !strings.Contains(c.header, "QUEUE WAIT") },
		)
		if len(all) != queues {
			t.Errorf("got %d columns for the wait in %d queues", len(all), queues)
		}
	}
}
