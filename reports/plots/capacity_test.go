package plots

import (
	"math"
	"slices"
	"strings"
	"testing"

	"hotslot/result"
)

// newCapacity returns a search in which only the first strategy has a P99 limit,
// and the last fails at any load.
func newCapacity() *result.Capacity {
	curve := func(factor float64) []result.LoadPoint {
		var points []result.LoadPoint
		for i, share := range []float64{0.5, 1, 1.01} {
			load := 100e3 * factor * share
			points = append(points, result.LoadPoint{
				Factor:  factor * share,
				Offered: load,
				Rate:    load,
				P99:     result.Number(300 * math.Pow10(i)),
				Verdict: []result.Verdict{result.Pass, result.Pass, result.Fail}[i],
			})
		}
		return points
	}
	return &result.Capacity{Strategies: []result.StrategyCapacity{
		{
			Name:   "a",
			Factor: [2]result.Number{0.5, 0.505},
			Rate:   [2]result.Number{50e3},
			Curve:  curve(0.5),
			Target: result.Target{P99Limit: 5e3},
		},
		{Name: "b", Factor: [2]result.Number{2, 2.02}, Rate: [2]result.Number{200e3}, Curve: curve(2)},
		{Name: "c"},
	}}
}

func TestMaxThroughput(t *testing.T) {
	c := findChart(t, ForCapacity(newCapacity()), "max-throughput")
	checkTitle(t, c, "b has the highest capacity: 200k ops/s, 4x a")
	checkNear(t, "scenario's load", findShapes(c, pen{ink, 1.25, true})[0].left, findShapes(c, meets)[0].center().x)
	findLabel(t, c, "fails at any load")
}

func TestP99VersusLoad(t *testing.T) {
	search := newCapacity()
	search.Strategies[0].Rate[0] = 50.5e3 // for a linear axis
	charts := ForCapacity(search)
	c := findChart(t, charts, "p99-vs-load")
	checkTitle(t, c, charts[0].Title)
	findLabel(t, c, "P99 latency by offered load.")
	// The strategies share one panel, in which a reaches 50.5k ops/s and b 202k.
	lines := findShapes(c, pen{gray, 1.5, false})
	at := func(tick string) float64 { return findLabel(t, c, tick).bounds.center().x }
	checkNear(t, "last load of a", lines[0].right, at("50k")+(at("100k")-at("50k"))/100)
	checkNear(t, "last load of b", lines[2].right, at("200k")+(at("100k")-at("50k"))/25)
	findLabel(t, c, "max 200k ops/s")
	checkLabelCount(t, c, "limit 5 ms", 1)
	if hollow := findShapes(c, pen{color: white}); len(hollow) != 2 {
		t.Errorf("got %d hollow points, want one beyond each capacity", len(hollow))
	}
}

func TestRequiredValue(t *testing.T) {
	search := &result.Capacity{Vary: "cluster.primaries", Load: 3, To: 64, Strategies: []result.StrategyCapacity{
		{Name: "a", Curve: []result.LoadPoint{{Value: 64, P99: 9e3, Verdict: result.Fail}}},
		{
			Name:          "b",
			RequiredValue: 12,
			Factor:        [2]result.Number{3},
			Curve:         []result.LoadPoint{{Value: 12, P99: 900, Verdict: result.Pass}},
		},
	}}
	charts := ForCapacity(search)
	c := findChart(t, charts, "required")
	checkTitle(t, c, "b handles 3x the load with cluster.primaries = 12")
	findLabel(t, c, "none found")
	checkTitle(t, findChart(t, charts, "p99-vs-setting"), charts[0].Title)
}

func TestDistantCapacitiesShareLogAxis(t *testing.T) {
	search := newCapacity()
	large := &search.Strategies[1]
	large.Rate[0] *= 20
	for i := range large.Curve {
		large.Curve[i].Offered, large.Curve[i].Rate = 20*large.Curve[i].Offered, 20*large.Curve[i].Rate
	}
	c := findChart(t, ForCapacity(search), "p99-vs-load")
	if small := findShapes(c, pen{gray, 1.5, false})[0]; small.right-small.left < 20 {
		t.Errorf("the curve of the smaller capacity is %.0f points wide, want at least 20", small.right-small.left)
	}
}

// The curve shows the latency that the SLO limits, and a distant probe does not squeeze it.
func TestCurveFollowsWorkloadLimit(t *testing.T) {
	s := result.StrategyCapacity{Name: "a", Factor: [2]result.Number{1, 1.1}, Rate: [2]result.Number{1e5, 1.1e5}}
	for _, load := range []float64{0.5, 1, 12} {
		limit := &result.Threshold{Value: result.Number(1000 * load), Limit: 3000}
		limit.Label = "P99 latency of bids"
		s.Curve = append(s.Curve, result.LoadPoint{Factor: load, Offered: 1e5 * load, P99: 200, WorkloadP99: limit})
	}
	c := findChart(t, ForCapacity(&result.Capacity{Strategies: []result.StrategyCapacity{s}}), "p99-vs-load")
	if !strings.HasPrefix(c.About, "P99 latency of bids") {
		t.Errorf("the chart shows %q", c.About)
	}
	findLabel(t, c, "Offered load (ops/s, log scale)")
	if !slices.ContainsFunc(c.figure.labels, func(l label) bool { return strings.HasSuffix(l.text, " 3 ms") }) {
		t.Error("the limit is not marked")
	}
}

// The capacity leaves a margin, so a load beyond it can still meet the SLO.
func TestPointsHaveTheColorOfTheirVerdict(t *testing.T) {
	s := result.StrategyCapacity{Name: "a", Factor: [2]result.Number{1, 1.1}, Rate: [2]result.Number{1e5, 1.1e5}}
	s.P99Limit = 2000
	s.Curve = []result.LoadPoint{
		{Factor: 1, Offered: 100e3, P99: 600, Verdict: result.Pass},
		{Factor: 1.05, Offered: 105e3, P99: 1200, Verdict: result.Pass},
		{Factor: 1.1, Offered: 110e3, P99: 1700, Verdict: result.Inconclusive},
		{Factor: 1.2, Offered: 120e3, P99: 9000, Verdict: result.Fail},
	}
	search := &result.Capacity{Strategies: []result.StrategyCapacity{s}}
	c := findChart(t, ForCapacity(search), "p99-vs-load")
	missed := findShapes(c, misses)
	if len(findShapes(c, meets)) != 2 || len(missed) != 1 || missed[0].bottom > findShapes(c, limitPen)[0].top {
		t.Errorf("got red points at %v, want only one, above the limit", missed)
	}
	if about := findChart(t, ForCapacity(search), "max-throughput").About; strings.Contains(about, "no headroom") {
		t.Errorf("%q contradicts %q", about, c.About)
	}
	s.Curve[2].Verdict = result.Fail
	if c = findChart(t, ForCapacity(search), "p99-vs-load"); !strings.Contains(c.notes, "for another reason") {
		t.Errorf("%q does not explain the red point below the limit", c.notes)
	}
}

func TestCurvesExplainTheMargin(t *testing.T) {
	for highest, want := range map[float64]int{1: 0, 1.05: 1} {
		s := result.StrategyCapacity{Name: "a", Curve: []result.LoadPoint{
			{Factor: highest, Rate: 1000 * highest, P99: 300, Verdict: result.Pass},
			{Factor: 2, Rate: 2000, P99: 9000, Verdict: result.Fail},
		}}
		s.Factor[0], s.Rate[0] = 1, 1000
		c := findChart(t, ForCapacity(&result.Capacity{Strategies: []result.StrategyCapacity{s}}), "p99-vs-load")
		checkLabelCount(t, c, "margin", want)
	}
}
