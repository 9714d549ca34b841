package plots

import (
	"slices"
	"strings"
	"testing"

	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
)

// simulate returns the charts of a scenario in testdata.
func simulate(t *testing.T, name string) []*Chart {
	t.Helper()
	s, err := scenario.Read("testdata/"+name+".toml", scenario.Options{Seeds: new(1)})
	if err != nil {
		t.Fatal(err)
	}
	r, err := experiment.Run(t.Context(), s, experiment.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return ForResult(r)
}

func checkLabelCount(t *testing.T, c *Chart, part string, want int) {
	t.Helper()
	lacks := func(l label) bool { return !strings.Contains(l.text, part) }
	if got := len(slices.DeleteFunc(slices.Clone(c.figure.labels), lacks)); got != want {
		t.Errorf("%s has %d labels with %q, want %d", c.Name, got, part, want)
	}
}

// crossesLimit reports whether the line of a single strategy with the given verdict rises above the limit.
func crossesLimit(c *Chart, passes bool) bool {
	return findShapes(c, pen{color: passColor(passes), width: 1.25})[0].top < findShapes(c, limitPen)[0].top
}

func TestTitleJudgesOnlyItsMetric(t *testing.T) {
	charts := simulate(t, "missed-error-rate")
	c := findChart(t, charts, "p99")
	checkTitle(t, c, "P99 latency (successful operations only)")
	checkLabelCount(t, c, "misses SLO", 0)
	checkLabelCount(t, c, "% errors", 2)
	checkTitle(t, charts[0], "Error rate")
}

// P99 stays flat while a primary is down, so its chart has to show the outage in another way.
func TestP99ShowsWhenOperationsFail(t *testing.T) {
	c := findChart(t, simulate(t, "missed-error-rate"), "p99")
	bands := findShapes(c, pen{color: failureGray})
	if len(bands) != 2 {
		t.Fatalf("got %d periods with failures, want one for each strategy", len(bands))
	}
	// The node timeouts are 15 s and 2 s.
	if long, short := bands[0].right-bands[0].left, bands[1].right-bands[1].left; long < 2*short {
		t.Errorf("the periods are %.0f and %.0f points wide", long, short)
	}
	if findShapes(c, pen{color: shadeGray}) != nil {
		t.Error("some time is shaded, although the objective has no window")
	}
}

func TestOverloadedP99IsStillRising(t *testing.T) {
	c := findChart(t, simulate(t, "overload"), "p99")
	if !strings.HasPrefix(c.Title, "faster ends the overload") || strings.Contains(c.Title, "from") {
		t.Errorf("the title %q does not treat the baseline's P99 as unbounded", c.Title)
	}
	checkLabelCount(t, c, "and rising", 1)
	findLabel(t, c, "Problem")
	findLabel(t, c, "Fix")
	checkLabelCount(t, c, "script_time", 0)
}

func TestRampShowsItsPeak(t *testing.T) {
	charts := simulate(t, "ramp")
	c := findChart(t, charts[:1], "p99")
	checkTitle(t, c, "P99 latency at the peak")
	findLabel(t, c, "misses SLO")
	findLabel(t, c, "CPU of the busiest node")
	checkLabelCount(t, c, "Load: 2.7", 1) // The last 5% of a ramp to 2800/s average 2730/s.
	if !crossesLimit(c, false) {
		t.Error("P99 stays below the limit")
	}
	c = findChart(t, charts, "throughput")
	checkTitle(t, c, "Throughput at the peak")
	checkLabelCount(t, c, "2.7", 2) // the load and the throughput
	if shaded := findShapes(c, pen{color: shadeGray}); len(shaded) != 1 {
		t.Errorf("got the shaded areas %v, want the peak", shaded)
	}
}

func TestTimelineShowsTheWorkloadOfTheSLO(t *testing.T) {
	charts := simulate(t, "burst-on-another-shard")
	if got, want := chartNames(charts), []string{"p99", "throughput"}; !slices.Equal(got, want) {
		t.Errorf("got charts %q, want %q", got, want)
	}
	findLabel(t, findChart(t, charts, "throughput"), "Throughput of sessions (ops/s)")
	c := findChart(t, charts, "p99")
	findLabel(t, c, "P99 of sessions (log scale)")
	findLabel(t, c, "limit 10 ms")
	if crossesLimit(c, true) {
		t.Error("the line includes the latency of the burst")
	}
}

func TestNoEmptyAxes(t *testing.T) {
	charts := simulate(t, "nothing-succeeds")
	if got, want := chartNames(charts), []string{"p99", "throughput"}; !slices.Equal(got, want) {
		t.Errorf("got charts %q, want %q", got, want)
	}
	c := findChart(t, charts, "p99")
	checkTitle(t, c, "P99 latency of feed")
	findLabel(t, c, "misses: 100% errors (CROSSSLOT)")
	if findShapes(c, gridPen) != nil {
		t.Error("the chart has an axis but no values")
	}
}
