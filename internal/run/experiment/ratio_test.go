package experiment

import (
	"math"
	"testing"

	"hotslot/internal/run/compare"
	"hotslot/result"
)

// The mean of the ratios 1 and 2 is their geometric mean, and its interval stays
// positive.
func TestRatios(t *testing.T) {
	of := func(throughputs ...float64) (all []*sample) {
		for _, x := range throughputs {
			all = append(all, &sample{Strategy: result.Strategy{Throughput: result.One(x),
				Latency: result.Latency{P99: result.One(x)}}})
		}
		return all
	}
	got := baselineRatios(compare.StudentMean, "b", of(100, 200), of(100, 100)).Throughput
	if math.Abs(got.Mean-math.Sqrt2) > 1e-9 || !(got.Low > 0) || math.Abs(got.Low*got.High-2) > 1e-6 {
		t.Errorf("got %+v, want a mean of 1.414 in the middle of its interval", got)
	}
	if got := baselineRatios(compare.StudentMean, "b", of(0, 300),
		of(100, 100)).P99; got.N != 1 || math.Abs(got.Mean-3) > 1e-9 {
		t.Errorf("got %+v, want 3 of the one seed in which something was finished", got)
	}
	if got := baselineRatios(compare.StudentMean, "b", of(0, 0),
		of(100, 100)).P99; !math.IsNaN(got.Mean) || !math.IsNaN(got.High) {
		t.Errorf("got %+v of a strategy that has finished nothing", got)
	}
}
