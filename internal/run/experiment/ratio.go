package experiment

import (
	"math"

	"hotslot/internal/run/compare"
	"hotslot/result"
)

// baselineRatios returns the ratios of the metrics in a to those in b, paired by
// seed. The samples in b belong to the strategy named baseline.
func baselineRatios(mean compare.Estimator, baseline string, a, b []*sample) *result.Comparison {
	return &result.Comparison{
		Baseline:   baseline,
		Throughput: meanRatio(mean, a, b, func(s *sample) float64 { return s.Throughput.Mean }),
		P50:        meanRatio(mean, a, b, func(s *sample) float64 { return s.Latency.P50 }),
		P99:        meanRatio(mean, a, b, func(s *sample) float64 { return s.Latency.P99.Mean }),
	}
}

// meanRatio returns the geometric mean of a/b with its 95% confidence interval, over the
// seeds in which both are positive. The geometric mean treats halving and doubling
// symmetrically.
func meanRatio(mean compare.Estimator, a, b []*sample, of func(*sample) float64) result.Mean {
	var logs []float64
	for i := range a {
		if x, y := of(a[i]), of(b[i]); x > 0 && y > 0 {
			logs = append(logs, math.Log(x/y))
		}
	}
	if len(logs) == 0 {
		return result.One(math.NaN())
	}
	m := mean(logs)
	return result.Mean{Mean: math.Exp(m.Mean), Low: math.Exp(m.Low), High: math.Exp(m.High), N: m.N}
}
