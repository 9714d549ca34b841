package plots

import (
	"regexp"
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
	checkLabelCount(t, c, "of operations fail, but the rest stay fast", 1)
	checkLabelCount(t, c, "misses SLO", 0)
	checkLabelCount(t, c, "% errors", 2)
	checkTitle(t, charts[0], "No strategy keeps error rate under 1%")
}

// P99 stays flat while a primary is down, so its chart has to show the outage in another way.
func TestP99ShowsWhenOperationsFail(t *testing.T) {
	c := findChart(t, simulate(t, "missed-error-rate"), "p99")
	findLabel(t, c, "Error rate")
	checkLabelCount(t, c, "log scale", 0)

	c = findChart(t, simulate(t, "missed-errors-and-p99"), "p99")
	findLabel(t, c, "P99 (log scale)")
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
	checkLabelCount(t, c, "Fix", 0) // It would only repeat the name in the title.
	checkLabelCount(t, c, "script_time", 0)
}

func TestRampShowsItsPeak(t *testing.T) {
	charts := simulate(t, "ramp")
	c := findChart(t, charts[:1], "p99")
	checkTitle(t, c, "P99 latency at the peak misses its limit of 30 ms")
	findLabel(t, c, "misses SLO")
	findLabel(t, c, "CPU of the busiest node")
	checkLabelCount(t, c, "Load: 2.7", 1) // The last 5% of a ramp to 2800/s average 2730/s.
	if !crossesLimit(c, false) {
		t.Error("P99 stays below the limit")
	}
	c = findChart(t, charts, "throughput")
	checkLabelCount(t, c, "The cluster serves the full 2.7", 1)
	checkLabelCount(t, c, "2.7", 3) // the title, the load and the throughput
	if shaded := findShapes(c, pen{color: shadeGray}); len(shaded) != 1 {
		t.Errorf("got the shaded areas %v, want the peak", shaded)
	}
}

func TestTimelineShowsTheWorkloadOfTheSLO(t *testing.T) {
	charts := simulate(t, "burst-on-another-shard")
	if got, want := chartNames(charts), []string{"p99", "throughput"}; !slices.Equal(got, want) {
		t.Errorf("got charts %q, want %q", got, want)
	}
	findLabel(t, findChart(t, charts, "throughput"), "sessions (ops/s), and offered load (dashed)")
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
	checkTitle(t, c, "Too few operations succeed to measure P99 latency of feed")
	findLabel(t, c, "misses: 100% errors (CROSSSLOT)")
	if findShapes(c, gridPen) != nil {
		t.Error("the chart has an axis but no values")
	}
}

func TestFailoverChart(t *testing.T) {
	c := findChart(t, simulate(t, "slow-failover")[:1], "throughput")
	checkTitle(t, c, "No strategy keeps recovery time under 2 s")
	checkLabelCount(t, c, "limit: recover within 2 s of the fault", 2)
	tick := func(text string) float64 { return findLabel(t, c, text).bounds.center().x }
	limit, outages := findShapes(c, pen{color: ink, width: 1}), findShapes(c, outagePen(red))
	if len(limit) == 0 || len(outages) != 2 {
		t.Fatalf("got the limits %v and the outages %v, want both for each strategy", limit, outages)
	}
	checkNear(t, "start of the limit", limit[0].left, tick("2 s"))
	checkNear(t, "end of the limit", limit[0].right, tick("4 s"))
	checkNear(t, "start of the outage", outages[0].left, tick("2 s"))
	if outages[0].right <= limit[0].right {
		t.Error("the outage ends within the limit")
	}
}

func TestShortBurst(t *testing.T) {
	charts := simulate(t, "short-burst")
	c := findChart(t, charts, "p99")
	checkLabelCount(t, c, "saturated for up to 2", 1)
	if bars := findShapes(c, pen{color: tint(red, saturationTint)}); len(bars) != 20 {
		t.Errorf("%d saturations are marked, want one for each of the baseline's 20 measured bursts", len(bars))
	}

	c = findChart(t, charts, "throughput")
	findLabel(t, c, "dispatch (ops/s)")
	limit, jobs := findShapes(c, limitPen), findShapes(c, misses)
	if len(limit) != 2 || len(jobs) != 2 || jobs[0].right > limit[0].left || jobs[1].left < limit[1].left {
		t.Errorf("got job times at %v and limits at %v, want only the second job to be late", jobs, limit)
	}
}

func TestBandwidthIsShownIfItIsTheLimit(t *testing.T) {
	c := findChart(t, simulate(t, "full-link"), "bandwidth")
	checkTitle(t, c, "compress lowers the busiest link's utilization from 100% to 24%")

	c = findChart(t, simulate(t, "full-client-link"), "bandwidth")
	findLabel(t, c, "100%")
	checkLabelCount(t, c, "client", 3) // the column, the busiest link and the name of the file

	c = findChart(t, simulate(t, "burst-fills-link"), "p99")
	left, full := findLabel(t, c, "Bandwidth").bounds.left, findLabel(t, c, "100%").bounds.center().y
	lines := findShapes(c, pen{color: red, width: 1.25})
	i := slices.IndexFunc(lines, func(b box) bool { return b.left >= left })
	checkNear(t, "peak of the bandwidth", lines[i].top, full)
}

func TestMigrationIsMarked(t *testing.T) {
	c := findChart(t, simulate(t, "migration"), "throughput")
	bars := findShapes(c, pen{color: ink})
	if len(bars) != 1 || bars[0].left < findLabel(t, c, "2 s").bounds.center().x || bars[0].right <= bars[0].left {
		t.Errorf("got bars at %v, want one after the event", bars)
	}
}

// The mean throughput is the same in all strategies, and so is the job.
func TestStampedeFallsBehindTheOfferedLoad(t *testing.T) {
	c := findChart(t, simulate(t, "../../testdata/stampede"), "throughput")
	checkTitle(t, c, "baseline falls behind the offered load")
	checkLabelCount(t, c, "job (ops/s)", 0)
	checkLabelCount(t, c, "Job time", 0)
	if lines := findShapes(c, pen{ink, 0.9, true}); len(lines) != 2 {
		t.Errorf("got %d lines for the offered load, want one for each strategy", len(lines))
	}
}

func TestP99ShowsABriefSpike(t *testing.T) {
	c := findChart(t, simulate(t, "retried-failover"), "p99")
	checkLabelCount(t, c, "stay fast", 0)
	findLabel(t, c, "P99 (log scale)")
}

func TestTitleStatesRefusalsAtThePeak(t *testing.T) {
	c := findChart(t, simulate(t, "throttled-peak"), "p99")
	if !regexp.MustCompile(`, with 6[5-7]% of checkout refused at the peak$`).MatchString(c.Title) {
		t.Errorf("got the title %q", c.Title)
	}
}
