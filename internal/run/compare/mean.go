package compare

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/mathext"

	"hotslot/result"
)

// An Estimator returns the mean of one value per seed, with its 95% confidence
// interval. If all values are equal, the interval has zero width. If there are no
// values, or any is NaN, the mean is unknown.
type Estimator func(x []float64) result.Mean

// StudentMean is the estimator for a fixed number of seeds. It uses Student's t
// distribution.
func StudentMean(x []float64) result.Mean {
	return estimate(x, func(n float64) float64 {
		t := mathext.InvRegIncBeta((n-1)/2, 0.5, 0.05) // the critical value is sqrt((n-1)(1-t)/t)
		return (1 - t) / t
	})
}

// AnytimeMean is the estimator for an automatic number of seeds. Its intervals are
// valid however often they are checked: the probability that any of them misses the
// true mean is at most 5%.
//
// It is the Gaussian-mixture confidence sequence from Wang and Ramdas, "Anytime-valid
// t-tests and confidence sequences for Gaussian means with unknown variance",
// arXiv:2310.03722. Like every t-test, it assumes normally distributed values.
func AnytimeMean(x []float64) result.Mean {
	const (
		alpha = 0.05
		prior = 0.1 // precision of the mixture, tuned for effects of about three standard deviations
	)
	return estimate(x, func(n float64) float64 {
		bound := math.Pow((n+prior)/(alpha*alpha*prior), 1/n)
		if rest := 1 - bound*prior/(n+prior); rest > 0 {
			return (bound - 1) / rest
		}
		return math.Inf(1) // too few values to bound the mean
	})
}

// estimate returns the mean of x with an interval whose half-width is sqrt(factor(n) *
// S / n), where S is the sum of squared deviations from the mean.
func estimate(x []float64, factor func(n float64) float64) result.Mean {
	if len(x) == 0 || slices.ContainsFunc(x, math.IsNaN) {
		return result.One(math.NaN())
	}
	n := float64(len(x))
	sum := 0.0
	squares := 0.0
	for _, v := range x {
		sum += v
	}
	m := sum / n
	if slices.Min(x) == slices.Max(x) || math.IsInf(m, 0) {
		return result.Mean{Mean: m, Low: m, High: m, N: len(x)}
	}
	for _, v := range x {
		squares += float64((v - m) * (v - m))
	}
	half := math.Sqrt(factor(n) * squares / n)
	return result.Mean{Mean: m, Low: m - half, High: m + half, N: len(x)}
}
