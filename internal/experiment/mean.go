package experiment

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/mathext"

	"hotslot/result"
)

// An estimator returns the mean of one value per seed, with its 95% confidence interval. Equal values have no interval.
// Without a value, or with an unknown one, the mean is unknown.
type estimator func(x []float64) result.Mean

// newMean is the estimator for a number of seeds that is fixed beforehand, by Student's t distribution.
func newMean(x []float64) result.Mean {
	return estimate(x, func(n float64) float64 {
		t := mathext.InvRegIncBeta((n-1)/2, 0.5, 0.05) // of which Student's t is sqrt((n-1)(1-t)/t)
		return (1 - t) / t
	})
}

// anytimeMean is the estimator for results that decide themselves how many seeds there are: the probability that any of
// the intervals lacks the true mean, however many there are, is 5%. It is the confidence sequence of a Gaussian mixture
// of t statistics (Wang and Ramdas, Anytime-valid t-tests and confidence sequences for Gaussian means with unknown
// variance, arXiv:2310.03722). As in all t tests, the values are taken to be normally distributed.
func anytimeMean(x []float64) result.Mean {
	const (
		error = 0.05
		prior = 0.1 // 1/variance of the mixture: differences of three standard deviations are found soonest
	)
	return estimate(x, func(n float64) float64 {
		bound := math.Pow((n+prior)/(error*error*prior), 1/n)
		if rest := 1 - bound*prior/(n+prior); rest > 0 {
			return (bound - 1) / rest
		}
		return math.Inf(1) // of two values
	})
}

// estimate returns the mean of x. The square of half its interval is the sum of squared deviations over n, times a
// factor that depends on n.
func estimate(x []float64, factor func(n float64) float64) result.Mean {
	if len(x) == 0 || slices.ContainsFunc(x, math.IsNaN) {
		return result.One(math.NaN())
	}
	n, sum, squares := float64(len(x)), 0.0, 0.0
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
