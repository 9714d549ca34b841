package plots

import (
	"slices"
	"testing"

	"hotslot/result"
)

func failing(s result.Strategy) result.Strategy {
	s.Errors.Rate, s.Diagnosis.Problems = 0.07, []result.Problem{result.OperationsFail}
	return s
}

func TestTitles(t *testing.T) {
	slow, fast, faster := newStrategy("slow", 144e3, 450e3), newStrategy("fast", 180e3, 400), newStrategy("faster", 180e3, 300)
	closed := func(s result.Strategy) result.Strategy { s.Offered = 0; return s }
	uncertain := func(s result.Strategy) result.Strategy {
		s.Latency.P99.Low, s.Latency.P99.High, s.Latency.P99.N = 250, 450, 3
		return s
	}
	lighter := newStrategy("lighter", 180e3, 100)
	lighter.Diagnosis.Reference = "lighter"
	for _, test := range []struct {
		name            string
		strategies      []result.Strategy
		throughput, p99 string
	}{
		{"one winner", []result.Strategy{slow, fast},
			"Only fast keeps up with the offered 180k ops/s", "fast has the lowest P99: 400 µs, down from 450 ms"},
		{"one strategy", []result.Strategy{slow},
			"slow serves 80% of the offered 180k ops/s", "slow has a P99 of 450 ms"},
		{"overlapping intervals tie", []result.Strategy{uncertain(fast), uncertain(faster)},
			"Both strategies keep up with the offered 180k ops/s", "Both strategies have a similar P99, about 300 µs"},
		{"failing fast does not win", []result.Strategy{failing(faster), fast},
			"Only fast keeps up with the offered 180k ops/s", "fast has the lowest P99: 400 µs, among strategies without failures"},
		{"a lighter load does not win", []result.Strategy{fast, faster, lighter},
			"All 3 strategies keep up with the offered 180k ops/s", "faster has the lowest P99: 300 µs, at the baseline's load"},
		{"all fail", []result.Strategy{failing(slow), failing(newStrategy("b", 162e3, 300))},
			"No strategy keeps up with the offered 180k ops/s; the best serves 90%", "P99 ranges from 300 µs to 450 ms, but there are failures"},
		{"closed loop", []result.Strategy{closed(fast), closed(slow)},
			"fast has the highest throughput: 180k ops/s", "fast has the lowest P99: 400 µs"},
		{"nothing succeeds", []result.Strategy{newStrategy("down", 0, 0)},
			"No operation succeeds", "There is no P99, because no operation succeeds"},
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
	a, b := findShapes(c, fill(0))[0], findShapes(c, fill(1))[0]
	checkNear(t, "start of the bar", a.left, zero)
	checkNear(t, "end of the bar", a.right, zero+2*(tick("50k ops/s")-zero))
	checkNear(t, "offered load", findShapes(c, pen{ink, 1.25, true})[0].left, b.right)
	interval := findShapes(c, pen{color: ink, width: 1})[0]
	checkNear(t, "lower end of the interval", interval.left, tick("50k ops/s"))
	checkNear(t, "upper end of the interval", interval.right, tick("150k ops/s"))
}

// below returns an upper bound on a metric.
func below(metric string, selector map[string]string) result.Condition {
	return result.Condition{Quantity: result.Quantity{Metric: metric, Selector: selector}, Op: result.Less}
}

func TestThresholdCrossesOnlyItsStrategy(t *testing.T) {
	r := newResult(newStrategy("a", 180e3, 100e3), newStrategy("b", 180e3, 1e3), newStrategy("c", 180e3, 300))
	relative := below("p99", nil)
	relative.Reference = &result.Reference{Strategy: "b"}
	r.Thresholds = []result.Threshold{
		{Strategy: "a", Condition: below("p99", map[string]string{"workload": "reads"}), Limit: 5e3},
		{Strategy: "a", Condition: below("p99.9", nil), Limit: 5e3},
		{Strategy: "b", Condition: below("p99", nil), Limit: 10e3},
		{Strategy: "c", Condition: relative, Limit: 1e3},
	}
	c := findChart(t, ForResult(r), "p99")
	lines := findShapes(c, pen{red, 1.25, true})
	if len(lines) != 1 {
		t.Fatalf("got %d threshold lines, want 1", len(lines))
	}
	a, b := findShapes(c, fill(0))[0], findShapes(c, fill(1))[0]
	checkNear(t, "threshold between 1 ms and 100 ms", lines[0].left, (a.center().x+b.center().x)/2)
	checkNear(t, "middle of the threshold line", lines[0].center().y, b.center().y)
	findLabel(t, c, "threshold 10 ms")
}

func TestCPUHighlightsHotNode(t *testing.T) {
	s := newStrategy("a", 180e3, 300)
	s.Nodes = newNodes(slices.Repeat([]float64{0.1}, 250)...)
	s.Nodes[200].Utilization = 0.8
	c := findChart(t, ForResult(newResult(s)), "cpu")
	checkTitle(t, c, "Primary 200 runs at 80% CPU while its peers average 10%")
	hot, others := findShapes(c, pen{color: red}), findShapes(c, fill(0))
	if len(hot) != 1 || len(others) != 249 {
		t.Fatalf("got %d hot and %d other columns, want 1 and 249", len(hot), len(others))
	}
	checkNear(t, "hot column", hot[0].left, others[199].right)
	checkNear(t, "height of another column", others[0].bottom-others[0].top, (hot[0].bottom-hot[0].top)/8)

	s.Nodes = newNodes(0.8, 0.7, 0.6)
	checkTitle(t, findChart(t, ForResult(newResult(s)), "cpu"), "No node is hot: the busiest averages 80% CPU")
}

func TestTimeline(t *testing.T) {
	overloaded := newStrategy("overloaded", 144e3, 500e3)
	for i := range overloaded.Series.P99 { // a growing queue, and replies in bursts
		overloaded.Series.P99[i], overloaded.Series.Throughput[i] = float64(i+1)*5e3, float64(i%2)*288e3
	}
	if names := chartNames(ForResult(newResult(overloaded, newStrategy("steady", 180e3, 300)))); slices.Contains(names, "timeline") {
		t.Errorf("got charts %q for a constant load, want no timeline", names)
	}

	spike := newStrategy("spike", 180e3, 300)
	spike.Series.P99[50] = 20e3
	checkTitle(t, findChart(t, ForResult(newResult(spike)), "timeline"), "P99 peaks at 20 ms")

	failover := failing(newStrategy("failover", 180e3, 300))
	failover.Series.Errors = make([]float64, 100)
	failover.Series.Throughput[45], failover.Series.Errors[45] = 120e3, 60e3
	failover.Control = &result.Control{Longest: result.One(6e6), Uncovered: 1, Marks: []result.Mark{{Name: "kill", Seconds: 4}}}
	c := findChart(t, ForResult(newResult(failover)), "timeline")
	checkTitle(t, c, "The outage lasts over 6 s")
	checkNear(t, "event line", findShapes(c, pen{gray, 0.6, true})[0].left, findLabel(t, c, "4 s").bounds.center().x)
	findLabel(t, c, "kill")
	findLabel(t, c, "failed operations")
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
	checkTitle(t, findChart(t, charts, "sweep-p99"), "P99 shows no clear change with cluster.primaries")
	c := findChart(t, charts, "sweep-throughput")
	checkTitle(t, c, "Throughput rises from 60k ops/s to 180k ops/s as cluster.primaries goes from 3 to 12")
	dots := findShapes(c, fill(0))
	checkNear(t, "point for 6", dots[1].center().x, findLabel(t, c, "6").bounds.center().x)
	checkNear(t, "point for 6, between 3 and 12", dots[1].left, dots[0].left+(dots[2].left-dots[0].left)/3)
}

func TestAdviceRanksMitigations(t *testing.T) {
	r := newResult(newStrategy("today", 144e3, 450e3), newStrategy("useless", 144e3, 450e3),
		newStrategy("costly", 180e3, 300), newStrategy("cheap", 180e3, 400))
	for i, outcome := range []result.Outcome{result.HasProblem, result.NoHelp, result.Works, result.Works} {
		r.Strategies[i].Diagnosis.Outcome = outcome
	}
	a := &result.Advice{Result: r, Mitigations: []result.Mitigation{{Name: "cheap"}, {Name: "costly"}, {Name: "useless"}}}
	c := findChart(t, ForAdvice(a), "mitigations")
	checkTitle(t, c, "cheap is the cheapest of 2 mitigations that work")
	checkNear(t, "rank of cheap", findLabel(t, c, "works, #1 by cost").bounds.center().y, findShapes(c, fill(3))[0].center().y)
}
