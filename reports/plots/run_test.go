package plots

import (
	"slices"
	"strings"
	"testing"
	"time"

	"hotslot/internal/metric"
	"hotslot/result"
)

func failing(s result.Strategy) result.Strategy {
	s.Errors.Rate, s.SLO.Verdict = 0.07, result.Fail
	return s
}

// best returns s as a strategy that improves on the baseline.
func best(s result.Strategy) result.Strategy {
	s.Improves = true
	return s
}

func TestTitles(t *testing.T) {
	const ofSuccesses, same = " (successful operations only)", "Throughput is 180k ops/s with every strategy"
	const full = "Every strategy serves the full 180k ops/s"
	slow := newStrategy("slow", 144e3, 450e3)
	fast := newStrategy("fast", 180e3, 400)
	faster := newStrategy("faster", 180e3, 300)
	uncertain := func(s result.Strategy) result.Strategy {
		s.Latency.P99.Low, s.Latency.P99.High, s.Latency.P99.N = 250, 450, 3
		return s
	}
	broken := newStrategy("broken", 180e3, 0.2)
	broken.Workloads = []result.Workload{{Errors: result.Errors{Rate: 0.9}}}
	for _, test := range []struct {
		name            string
		strategies      []result.Strategy
		throughput, p99 string
	}{
		{"the lead need not be fastest", []result.Strategy{slow, best(fast), faster},
			"fast raises throughput from 144k ops/s to 180k ops/s",
			"fast lowers P99 latency from 450 ms to 400 µs"},
		{"one strategy", []result.Strategy{slow}, "slow is overloaded, at 144k ops/s", "P99 latency is 450 ms"},
		{"one that passes", []result.Strategy{fast}, "The cluster serves the full 180k ops/s", "P99 latency is 400 µs"},
		{"overlapping intervals tie", []result.Strategy{uncertain(fast), best(uncertain(faster))},
			full, "P99 latency ranges from 300 µs to 400 µs"},
		{"a small side effect", []result.Strategy{failing(fast), best(newStrategy("b", 180e3, 430))},
			same, "P99 latency ranges from 400 µs to 430 µs" + ofSuccesses},
		{"the baseline fails fast", []result.Strategy{failing(faster), best(fast)},
			same, "P99 latency ranges from 300 µs to 400 µs" + ofSuccesses},
		{"a slower winner", []result.Strategy{faster, best(fast)},
			full, "fast raises P99 latency from 300 µs to 400 µs"},
		{"all fail", []result.Strategy{failing(slow), best(failing(newStrategy("b", 162e3, 300)))},
			"Both strategies are overloaded, at 144k ops/s to 162k ops/s",
			"P99 latency ranges from 300 µs to 450 ms" + ofSuccesses},
		{"a workload mostly fails", []result.Strategy{slow, best(broken)},
			"broken raises throughput from 144k ops/s to 180k ops/s", "P99 latency is 450 ms where it can be measured"},
		{"nothing succeeds", []result.Strategy{newStrategy("down", 0, 0)},
			"down is overloaded, at 0", "Too few operations succeed to measure P99 latency"},
	} {
		t.Run(test.name, func(t *testing.T) {
			charts := ForResult(newResult(test.strategies...))
			checkTitle(t, findChart(t, charts, "throughput"), test.throughput)
			checkTitle(t, findChart(t, charts, "p99"), test.p99)
		})
	}
}

func TestThroughputIsDrawnToScale(t *testing.T) {
	s := newStrategy("a", 100e3, 500)
	s.Throughput = result.Mean{Mean: 100e3, Low: 50e3, High: 150e3, N: 3}
	c := findChart(t, ForResult(newResult(s, newStrategy("b", 180e3, 300))), "throughput")
	tick := func(text string) float64 { return findLabel(t, c, text).bounds.center().x }
	zero := tick("0")
	a, b := findShapes(c, misses)[0], findShapes(c, meets)[0]
	checkNear(t, "start of the bar", a.left, zero)
	checkNear(t, "end of the bar", a.right, zero+2*(tick("50k ops/s")-zero))
	checkNear(t, "offered load", findShapes(c, limitPen)[0].left, b.right)
	interval := findShapes(c, pen{color: ink, width: 1})[0]
	checkNear(t, "lower end of the interval", interval.left, tick("50k ops/s"))
	checkNear(t, "upper end of the interval", interval.right, tick("150k ops/s"))
}

// below returns an upper bound on a metric.
func below(id metric.ID, selector map[string]string) result.Condition {
	return result.Condition{Quantity: result.Quantity{Metric: id, Selector: selector}, Op: result.Less}
}

func TestThresholdCrossesOnlyItsStrategy(t *testing.T) {
	r := newResult(newStrategy("a", 180e3, 100e3), newStrategy("b", 180e3, 1e3), newStrategy("c", 180e3, 300))
	byDefault := below(metric.P99, nil)
	byDefault.IsDefault = true
	r.Strategies[0].SLO.Thresholds = []result.Threshold{
		{Strategy: "a", Condition: byDefault, Limit: 1e6, Value: 100e3},
		{Strategy: "a", Condition: below(metric.P999, nil), Limit: 5e3},
	}
	r.Strategies[1].SLO.Thresholds = []result.Threshold{
		{Strategy: "b", Condition: below(metric.P99, nil), Limit: 10e3, Value: 1e3, Unit: "us", Verdict: result.Pass},
	}
	r.Strategies[2].SLO.Thresholds = []result.Threshold{{Strategy: "c", Condition: byDefault, Limit: 1e6}}
	c := findChart(t, ForResult(r), "p99")
	lines := findShapes(c, limitPen)
	if len(lines) != 1 {
		t.Fatalf("got %d threshold lines, want 1", len(lines))
	}
	a, b := findShapes(c, meets)[0], findShapes(c, meets)[1]
	checkNear(t, "threshold between 1 ms and 100 ms", lines[0].left, (a.center().x+b.center().x)/2)
	checkNear(t, "middle of the threshold line", lines[0].center().y, b.center().y)
	findLabel(t, c, "limit 10 ms")
}

func TestCPUHighlightsHotNode(t *testing.T) {
	s := newStrategy("a", 180e3, 300)
	s.Nodes = newNodes(slices.Repeat([]float64{0.1}, 250)...)
	s.Nodes[200].Utilization = 0.9
	c := findChart(t, ForResult(newResult(s)), "cpu")
	checkTitle(t, c, "Primary 200 runs at 90% CPU while its peers average 10%")
	columns := findShapes(c, meets)
	if len(columns) != 250 {
		t.Fatalf("got %d columns, want 250", len(columns))
	}
	others, hot := columns[:249], columns[249:] // A hot node is drawn last.
	checkNear(t, "hot column", hot[0].left, others[199].right)
	checkNear(t, "height of another column", others[0].bottom-others[0].top, (hot[0].bottom-hot[0].top)/9)

}

func TestTimeline(t *testing.T) {
	overloaded := newStrategy("overloaded", 144e3, 500e3)
	for i := range overloaded.Series.P99 { // a growing queue, and replies in bursts
		overloaded.Series.P99[i], overloaded.Series.Throughput[i] = float64(i+1)*5e3, float64(i%2)*288e3
	}
	constant := ForResult(newResult(overloaded, newStrategy("steady", 180e3, 300)))
	findLabel(t, findChart(t, constant, "throughput"), "offered load 180k ops/s") // bars, not lines

	spike := newStrategy("spike", 180e3, 300)
	spike.Series.P99[50] = 20e3
	findLabel(t, findChart(t, ForResult(newResult(spike)), "p99"), "P99 (log scale)")

	failover := failing(newStrategy("failover", 180e3, 300))
	failover.Latency.P99 = result.One(20e3) // The fault also slows operations down.
	failover.Series.Errors = make([]float64, 100)
	failover.Series.Throughput[45], failover.Series.Errors[45] = 120e3, 60e3
	failover.Control = &result.Control{
		Longest:   result.One(6e6),
		Uncovered: 1,
		Marks:     []result.Mark{{Name: "kill", Seconds: 4}},
	}
	failover.Accounting.Fault = &result.Fault{RecoveryS: 6}
	c := findChart(t, ForResult(newResult(failover)), "p99")
	findLabel(t, c, "Error rate")
	// The P99 of the successful operations has no gap, and the errors are next to it.
	if lines := findShapes(c, pen{color: red, width: 1.25}); len(lines) != 2 || lines[0].right > lines[1].left {
		t.Errorf("got lines at %v, want one for P99 and one for the error rate", lines)
	}
	checkNear(t, "event line", findShapes(c, pen{gray, 0.6, true})[0].left, findLabel(t, c, "4 s").bounds.center().x)
	findLabel(t, c, "kill")
	c = findChart(t, ForResult(newResult(failover))[:1], "throughput")
	findLabel(t, c, "not recovered")
	if failed := findShapes(c, pen{color: tint(gray, 0.8)}); len(failed) != 1 {
		t.Errorf("got %d areas of failed operations, want 1", len(failed))
	}
}

func TestRecovery(t *testing.T) {
	after := func(name string, seconds float64, recovered bool) result.Strategy {
		s := newStrategy(name, 180e3, 300)
		s.Accounting.Fault = &result.Fault{RecoveryS: seconds, Recovered: recovered}
		s.Control = &result.Control{Longest: result.One(2e6), Marks: []result.Mark{{Name: "kill", Seconds: 1}}}
		return s
	}
	stuck, quick := after("stuck", 9, false), best(after("quick", 3, true))
	for want, strategies := range map[string][]result.Strategy{
		"No strategy fully recovers within the run":       {stuck, after("also-stuck", 9, false)},
		"Recovery time ranges from 8 s to over 9 s":       {after("slow", 8, true), stuck},
		"quick lowers recovery time from 8 s to 3 s":      {after("slow", 8, true), quick},
		"quick lowers recovery time from over 9 s to 3 s": {stuck, quick},
	} {
		checkTitle(t, findChart(t, ForResult(newResult(strategies...)), "throughput"), want)
	}

	quick.Accounting.Fault.Trigger.AtS = 1
	quick.SLO.Thresholds = []result.Threshold{
		{Condition: below(metric.RecoveryTime, nil), Value: 3e6, Limit: 5e6, Verdict: result.Pass},
	}
	quick.SLO.Thresholds[0].Quantity.Topic = metric.AboutOutage
	c := findChart(t, ForResult(newResult(quick)), "throughput")
	checkNear(t, "limit", findShapes(c, limitPen)[0].left, findLabel(t, c, "6 s").bounds.center().x)
}

func TestJobQueue(t *testing.T) {
	few, many := newStrategy("few", 180e3, 300), best(newStrategy("many", 180e3, 400))
	few.Overloaded, few.SLO.Verdict = true, result.Fail
	few.Workloads = []result.Workload{{Queue: &result.Queue{WaitP99: 3e6, Depths: []float64{1000, 2000, 3000}}}}
	many.Workloads = []result.Workload{{Queue: &result.Queue{WaitP99: 2e3, Depths: []float64{4, 9, 5}}}}
	charts := ForResult(newResult(few, many))
	checkTitle(t, findChart(t, charts, "goal"), "many lowers P99 job wait from 3.00 s to 2.00 ms")
	checkTitle(t, findChart(t, charts, "backlog"),
		"many lowers the backlog of jobs from 3k to 5")
	for _, c := range charts {
		if strings.Contains(c.Title, "few") ||
			slices.ContainsFunc(c.figure.labels, func(l label) bool { return l.text == "few" && l.style.bold }) {
			t.Errorf("%s features the overloaded strategy: %s", c.Name, c.Title)
		}
	}
}

func TestThresholdsChooseCharts(t *testing.T) {
	r := newResult(newStrategy("a", 180e3, 57e3), best(newStrategy("b", 180e3, 300)))
	add := func(c result.Condition, label, unit string, limit float64, values ...float64) {
		c.Label = label
		for i, v := range values {
			verdict := map[bool]result.Verdict{true: result.Pass, false: result.Fail}[v < limit]
			slo := &r.Strategies[i].SLO
			slo.Thresholds = append(slo.Thresholds, result.Threshold{
				Strategy:  r.Strategies[i].Name,
				Condition: c,
				Unit:      unit,
				Value:     result.Number(v),
				N:         1,
				Limit:     result.Number(limit),
				Verdict:   verdict,
			})
		}
	}
	add(below(metric.ErrorsRate, nil), "error rate", "%", 0.01, 0, 0)    // nothing to compare
	add(below(metric.StaleRate, nil), "stale reads", "%", 0.5, 0.1, 0.2) // passes
	add(below(metric.P99, map[string]string{"workload": "web"}), "P99 of web", "us", 2e3, 39e3, 200)
	charts := ForResult(r)
	got, want := chartNames(charts), []string{"p99", "throughput"}
	if !slices.Equal(got, want) {
		t.Fatalf("got charts %q, want %q", got, want)
	}
	web := findChart(t, charts, "p99")
	checkTitle(t, web, "b lowers P99 of web from 39.0 ms to 200 µs")
	findLabel(t, web, "limit 2 ms")
}

func TestSweep(t *testing.T) {
	r := newResult()
	for _, v := range []struct {
		primaries  string
		throughput float64
	}{{"12", 180e3}, {"3", 60e3}, {"6", 120e3}} {
		name := "base-primaries-" + v.primaries
		r.Strategies = append(r.Strategies, newStrategy(name, v.throughput, 300))
		r.Scenario.Strategies = append(r.Scenario.Strategies, result.Declaration{Name: name, VariantOf: "base",
			Varied: []result.Setting{{Path: "cluster.primaries", Value: v.primaries}}})
	}
	charts := ForResult(r)
	if slices.Contains(chartNames(charts), "sweep-p99") {
		t.Error("there is a chart of a P99 that does not change")
	}
	c := findChart(t, charts, "sweep-throughput")
	checkTitle(t, c, "Throughput rises from 60k ops/s to 180k ops/s as cluster.primaries goes from 3 to 12")
	dots := append(findShapes(c, misses), findShapes(c, meets)...)
	checkNear(t, "point for 6", dots[1].center().x, findLabel(t, c, "6").bounds.center().x)
	checkNear(t, "point for 6, between 3 and 12", dots[1].left, dots[0].left+(dots[2].left-dots[0].left)/3)
}

func TestAdviceRanksMitigations(t *testing.T) {
	r := newResult(newStrategy("today", 144e3, 450e3), newStrategy("useless", 144e3, 450e3),
		newStrategy("costly", 180e3, 300), newStrategy("cheap", 180e3, 400))
	r.Order = []string{"today", "cheap", "costly", "useless"}
	r.Strategies[3].Improves = true
	r.Decision = &result.Decision{RunnerUp: "costly"}
	a := &result.Advice{
		Result:      r,
		Mitigations: []result.Mitigation{{Name: "cheap", Recommended: true}, {Name: "costly"}, {Name: "useless"}},
	}
	c := findChart(t, ForAdvice(a), "p99")
	checkTitle(t, c, "cheap lowers P99 latency from 450 ms to 400 µs")
	for i, name := range r.Order[1:3] {
		if findLabel(t, c, name).bounds.top <= findLabel(t, c, r.Order[i]).bounds.top {
			t.Errorf("%s is not below %s", name, r.Order[i])
		}
	}
}

// The CPU line follows whichever node is busiest at the time.
func TestTimelineCPU(t *testing.T) {
	s := newStrategy("ramp", 180e3, 300)
	s.Series.P99[50] = 20e3
	half := func(cpu float64) []float64 { return slices.Repeat([]float64{cpu}, 50) }
	s.Nodes = []result.Node{
		{ID: "primary 0", CPU: slices.Concat(half(1), half(0.125))},
		{ID: "primary 1", CPU: slices.Concat(half(0.25), half(0.5))},
	}
	r := newResult(s)
	findLabel(t, findChart(t, ForResult(r), "p99"), "CPU of the busiest node")
	r.Strategies[0].Series.Errors = half(60e3) // The heading still fits next to the error rate.
	findLabel(t, findChart(t, ForResult(r), "p99"), "CPU of the busiest node")
	got := newTimeline(strategy{Strategy: &r.Strategies[0]}, 0, 2).cpu
	if want := []float64{1, 0.5}; !slices.Equal(got, want) {
		t.Errorf("got utilizations of %v, want %v", got, want)
	}
}

func TestAdviceDrawsOnlyItsShortlist(t *testing.T) {
	const long = "topology-refresh-and-lower-node-timeout"
	a := &result.Advice{Result: newResult(newStrategy("today", 144e3, 450e3))}
	for i, name := range []string{long, "second", "rejected", "no-catch"} {
		s := newStrategy(name, 180e3, 300)
		s.Series.P99[50] = 20e3
		a.Result.Strategies = append(a.Result.Strategies, s)
		a.Mitigations = append(a.Mitigations, result.Mitigation{Name: name, Recommended: i == 0 || i == 3})
	}
	a.Result.Decision = &result.Decision{RunnerUp: "second"}
	c := findChart(t, ForAdvice(a), "p99")
	checkLabelCount(t, c, "meets SLO", 3)
	checkLabelCount(t, c, "no-catch", 1)
	checkLabelCount(t, c, "rejected", 0)
	checkLabelCount(t, c, "…", 0)
}

func TestEveryChartStatesItsLoad(t *testing.T) {
	r := newResult(newStrategy("a", 144e3, 450e3))
	r.Strategies[0].Nodes = newNodes(1, 0.1)
	r.Scenario.Title = "At 3k ops/s"
	r.Scenario.Settings = []result.Setting{{Path: result.LoadFlag, Value: "60.0"}}
	for _, name := range []string{"p99", "throughput", "cpu"} {
		findLabel(t, findChart(t, ForResult(r), name), "At 3k ops/s. Load: 180k ops/s (60x the scenario's).")
	}
}

func TestTimelineShadesTheWindowOfTheObjective(t *testing.T) {
	s := newStrategy("a", 180e3, 300)
	s.Control = &result.Control{Marks: []result.Mark{{Name: "move", Seconds: 2}}}
	s.Series.Migrations = map[string]result.Period{"move": {FromS: 4, ToS: 6}} // New nodes join first.
	for window, want := range map[result.Window][2]string{
		{From: 4 * time.Second, To: 8 * time.Second}:              {"4 s", "8 s"},
		{FromEvent: "move", ToEvent: "move", To: 2 * time.Second}: {"2 s", "4 s"},
		{FromEvent: "move", ToEvent: "move", ToEnd: true}:         {"4 s", "6 s"},
	} {
		s.SLO.Thresholds = []result.Threshold{{Condition: below(metric.P99, nil), Value: 300, Verdict: result.Pass}}
		s.SLO.Thresholds[0].Quantity.Window = window
		c := findChart(t, ForResult(newResult(s)), "p99")
		shaded := findShapes(c, pen{color: shadeGray})
		checkNear(t, "start of the window", shaded[0].left, findLabel(t, c, want[0]).bounds.center().x)
		checkNear(t, "end of the window", shaded[0].right, findLabel(t, c, want[1]).bounds.center().x)
	}
}

func TestChartWarnsOfMissingHeadroom(t *testing.T) {
	s := newStrategy("a", 180e3, 300)
	s.Nodes = newNodes(1, 0.99)
	s.SLO.Verdict = result.Pass
	findLabel(t, findChart(t, ForResult(newResult(s)), "p99"), "Caution")
}

// limited returns s with a limit of 2 ms on its P99.
func limited(s result.Strategy, verdict result.Verdict) result.Strategy {
	s.SLO.Verdict = verdict
	s.SLO.Thresholds = []result.Threshold{{
		Condition: below(metric.P99, nil),
		Value:     result.Number(s.Latency.P99.Mean),
		Limit:     2e3,
		Unit:      "us",
		Verdict:   verdict,
	}}
	s.SLO.Thresholds[0].Label, s.SLO.Thresholds[0].Quantity.Topic = "P99", metric.AboutLatency
	return s
}

func TestTitleFollowsTheSLO(t *testing.T) {
	quick := limited(newStrategy("quick", 180e3, 233), result.Pass)
	cache := limited(newStrategy("cache", 180e3, 223), result.Pass)
	slow := limited(newStrategy("slow", 180e3, 5e3), result.Fail)
	unclear := limited(newStrategy("unclear", 180e3, 2e3), result.Inconclusive)
	refuted := cache
	refuted.Caveats = result.Caveats{{Kind: result.FailedRetest}}
	lossy := func(s result.Strategy) result.Strategy {
		s.SLO.Verdict = result.Fail
		return s
	}
	backlogged := cache
	backlogged.Overloaded, backlogged.SLO.Verdict = true, result.Fail
	cutShort := cache
	cutShort.SLO.Verdict, cutShort.SLO.Doubts = result.Inconclusive, result.Doubts{
		{Root: result.TimeRoot, Effect: result.Voids},
	}
	for want, strategies := range map[string][]result.Strategy{
		"1 of 4 strategies keeps P99 under 2 ms":   {quick, slow, unclear, cutShort},
		"1 of 3 strategies keeps P99 under 2 ms":   {quick, slow, backlogged},
		"1 of 2 strategies keeps P99 under 2 ms":   {quick, refuted},
		"Every strategy keeps P99 under 2 ms":      {quick, best(cache)},
		"2 of 3 strategies keep P99 under 2 ms":    {quick, best(cache), slow},
		"No strategy clearly keeps P99 under 2 ms": {slow, best(unclear)},
		"cache lowers P99 from 5.00 ms to 223 µs":  {slow, best(cache)},
		"P99 meets its limit of 2 ms":              {quick},
		"P99 misses its limit of 2 ms":             {slow},
		"P99 may miss its limit of 2 ms":           {unclear},

		"Every strategy keeps P99 under 2 ms, but none meets the SLO": {lossy(quick), lossy(cache)},

		"1 of 2 strategies keeps P99 under 2 ms (successful operations only)": {slow, failing(cache)},
	} {
		checkTitle(t, findChart(t, ForResult(newResult(strategies...)), "p99"), want)
	}
	checkTitle(t, findChart(t, ForResult(newResult(backlogged)), "p99"), "P99 may miss its limit of 2 ms")
}

func TestTimelineNamesItsRun(t *testing.T) {
	s := limited(newStrategy("a", 180e3, 300), result.Pass)
	s.Seeds, s.SLO.Thresholds[0].FailedSeeds = 3, 2
	s.Control = &result.Control{Marks: []result.Mark{{Name: "kill", Seconds: 1}}}
	s.Accounting.Fault = &result.Fault{RecoveryS: 9, UnrecoveredSeeds: 1}
	s.Series.Outages = []result.Period{{FromS: 1, ToS: 4}}
	r := newResult(s)
	r.Seeds = []uint64{7, 8, 9}
	charts := ForResult(r)
	c := findChart(t, charts, "p99")
	checkLabelCount(t, c, "the first of 3 runs, with seed 7", 1)
	findLabel(t, c, "limit missed in 2 of 3 runs")
	if want := "Durations in the text are means"; !strings.Contains(c.notes, want) {
		t.Errorf("got %q, want %q in it", c.notes, want)
	}
	c = findChart(t, charts, "throughput")
	findLabel(t, c, "this run: 3 s")
	findLabel(t, c, "no recovery in 1 of 3 runs")
}

func TestHarmlessSaturationIsNotMarked(t *testing.T) {
	s := newStrategy("a", 180e3, 300)
	s.Series.Saturation = slices.Repeat([]float64{30e3}, 100)
	s.Series.P99[50], s.Series.Saturation[50] = 20e3, 25e3
	c := findChart(t, ForResult(newResult(limited(s, result.Pass))), "p99")
	findLabel(t, c, "saturated for up to 25 ms")
}

// The bar of a saturation is as long as its label says, even if the latency is harmless for a part of it.
func TestSaturationIsMarkedInFull(t *testing.T) {
	line := timeline{saturation: []float64{0, 3e5, 3e5, 3e5, 0, 2e5, 2e5}, p99: []float64{1, 9, 1, 9, 1, 1, 1}}
	if got, want := line.harmfulSaturations(1e3, 5), []float64{0, 3e5, 3e5, 3e5, 0, 0, 0}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestCaptionNamesEachPeak(t *testing.T) {
	atPeak := func(name string, window result.Window) result.Strategy {
		s := limited(newStrategy(name, 180e3, 300), result.Pass)
		s.Control = &result.Control{Marks: []result.Mark{{Name: "move", Seconds: 2}}}
		s.SLO.Thresholds[0].AtPeak, s.SLO.Thresholds[0].Quantity.Window = true, window
		return s
	}
	job, step := result.Window{Job: "import"}, result.Window{From: time.Second, To: 2 * time.Second}
	const want = "the shaded time or, where there is none, the first second of each round of import"
	for _, windows := range [][2]result.Window{{job, step}, {step, job}} {
		c := findChart(t, ForResult(newResult(atPeak("a", windows[0]), atPeak("b", windows[1]))), "p99")
		if !strings.Contains(c.notes, want) {
			t.Errorf("got %q, want %q in it", c.notes, want)
		}
	}
}

func TestPhoneChartsFit(t *testing.T) {
	r := newResult(failing(newStrategy("a-strategy-with-a-very-long-name", 144e3, 450e3)), newStrategy("b", 180e3, 400))
	for _, c := range ForPhone(r) {
		checkLayout(t, c)
		findLabel(t, c, "b")
	}
}

func TestEqualStrategiesShareARow(t *testing.T) {
	r := newResult(newStrategy("a", 180e3, 300), newStrategy("b", 180e3, 900), newStrategy("c", 180e3, 900))
	findLabel(t, findChart(t, ForResult(r), "throughput"), "all 3 strategies")

	for i := range r.Strategies {
		r.Strategies[i].Control = &result.Control{Marks: []result.Mark{{Name: "move", Seconds: 2}}}
	}
	findLabel(t, findChart(t, ForResult(r), "throughput"), "all 3 strategies")

	for _, s := range r.Strategies { // The load doubles, so a line has something to show.
		copy(s.Series.Throughput, slices.Repeat([]float64{90e3}, 20))
	}
	checkLabelCount(t, findChart(t, ForResult(r), "throughput"), "move", 1)
}

func TestConditionsAreFootnotes(t *testing.T) {
	r := newResult(newStrategy("a", 144e3, 450e3), best(newStrategy("b", 180e3, 300)), newStrategy("c", 180e3, 400))
	r.Strategies[1].Caveats = result.Caveats{{Kind: result.Conditional, Text: "only if keys may expire"}}
	r.Strategies[2].Caveats = r.Strategies[1].Caveats
	for _, c := range ForResult(r) {
		checkLabelCount(t, c, "meets SLO [1]", 2)
		checkLabelCount(t, c, "if keys may expire", 1)
	}
}

func TestTitleLeavesOutTheKindOfError(t *testing.T) {
	r := newResult(failing(newStrategy("a", 180e3, 300)), best(newStrategy("b", 180e3, 300)))
	for i, rate := range []float64{0.07, 0.00001} {
		s := &r.Strategies[i]
		s.Errors = result.Errors{Rate: rate, Kinds: map[string]float64{"CONNECTION": 1}}
		s.SLO.Thresholds = []result.Threshold{{Condition: below(metric.ErrorsRate, nil),
			Unit: "%", Value: result.Number(rate), Limit: 0.01, Verdict: s.SLO.Verdict}}
		s.SLO.Thresholds[0].Label = "error rate"
	}
	checkTitle(t, ForResult(r)[0], "b lowers error rate from 7.00% to 0.001%")
}

// Results of version 1.0 have no series for it.
func TestUnknownOfferedLoadIsNotDrawn(t *testing.T) {
	s := newStrategy("a", 180e3, 300)
	s.Series.P99[50] = 20e3
	checkLabelCount(t, findChart(t, ForResult(newResult(s)), "throughput"), "offered load", 0)
}

func TestOnlyPanelsThatBearOnTheAnswer(t *testing.T) {
	s := newStrategy("a", 180e3, 300)
	s.SLO.Thresholds = []result.Threshold{
		{Condition: below(metric.P99, nil), Unit: "us", Value: 300, Limit: 5e3, Verdict: result.Pass},
	}
	s.Series.P99[50] = 2e3 // far above the rest, but within the limit
	checkLabelCount(t, findChart(t, ForResult(newResult(s)), "p99"), "P99 (log scale)", 0)

	s.Series.P99[50] = 20e3
	c := findChart(t, ForResult(newResult(s, newStrategy("b", 180e3, 300))), "throughput")
	checkLabelCount(t, c, "both strategies", 1)

	s.Series.Errors, s.Series.NIC = []float64{50: 60e3}, []float64{50: 0.1}
	s.Nodes = newNodes(0.9)
	s.Nodes[0].CPU, s.Nodes[0].BaselineLoad = []float64{50: 1}, 0.95
	charts := ForResult(newResult(s))
	findChart(t, charts, "bandwidth")
	for heading, want := range map[string]int{"CPU of the busiest node": 1, "Error rate": 0, "Bandwidth": 0} {
		checkLabelCount(t, findChart(t, charts, "p99"), heading, want)
	}
}

func TestChartStatesMoney(t *testing.T) {
	r := newResult(newStrategy("a", 144e3, 500e3), best(newStrategy("b", 180e3, 300)), newStrategy("c", 180e3, 300))
	for i, price := range []float64{500, 300, 900} {
		r.Strategies[i].Cost = result.Cost{PricePerMonth: price, Monthly: &result.MonthlyCost{Currency: "$"}}
	}
	c := findChart(t, ForResult(r), "p99")
	checkLabelCount(t, c, "It saves $200 per month.", 1)
	checkLabelCount(t, c, "Compared with b, c costs $600 more per month.", 1)
}
