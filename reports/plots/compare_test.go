package plots

import (
	"slices"
	"testing"

	"hotslot/internal/metric"
	"hotslot/result"
)

func TestChanges(t *testing.T) {
	change := func(id metric.ID, label string, before, after float64,
		verdict result.Difference) result.MetricChange {
		return result.MetricChange{
			Metric:          id,
			Label:           label,
			Unit:            "/s",
			Before:          result.One(before),
			After:           result.One(after),
			Change:          result.Number(after/before - 1),
			Verdict:         verdict,
			WithinTolerance: verdict != result.IsWorse,
		}
	}
	charts := ForChanges(&result.Changes{
		Strategies: []result.StrategyChanges{{Name: "a", Metrics: []result.MetricChange{
			change(metric.Throughput, "throughput", 200e3, 100e3, result.IsWorse),
			change(metric.P99, "P99 latency", 500, 500, result.IsSame),
			change(metric.P50, "median latency", 200, 200, result.IsSame),
			change(metric.ErrorsRate, "error rate", 0.02, 0, result.IsBetter),
		}}},
	})
	if got, want := chartNames(charts), []string{"throughput", "p99", "errors.rate"}; !slices.Equal(got, want) {
		t.Errorf("got charts %q, want %q", got, want)
	}
	checkTitle(t, findChart(t, charts, "p99"), "P99 latency is unchanged")
	checkTitle(t, findChart(t, charts, "errors.rate"), "Error rate improved for a")

	c := findChart(t, charts, "throughput")
	checkTitle(t, c, "Throughput got worse for a")
	findLabel(t, c, "200k ops/s → 100k ops/s")
	if l := findLabel(t, c, "-50%, worse"); l.style.color != red {
		t.Errorf("a regression has color %v, want red", l.style.color)
	}
	before := findShapes(c, pen{color: tint(misses.color, 0.35)})[0]
	checkNear(t, "end of the second bar", findShapes(c, misses)[0].right, before.center().x)
}
