package validation

import (
	"math"
	"slices"
)

// KolmogorovSmirnov runs the two-sample Kolmogorov-Smirnov test. It returns the largest
// distance d between the empirical distribution functions, and the probability p that two
// samples of these sizes from the same continuous distribution are at least that far apart.
// If there are ties, p is an upper bound. If either sample is empty, d is 0 and p is 1.
func KolmogorovSmirnov(a, b []float64) (d, p float64) {
	if len(a) == 0 || len(b) == 0 {
		return 0, 1
	}
	a, b = slices.Sorted(slices.Values(a)), slices.Sorted(slices.Values(b))
	n, m := len(a), len(b)
	// The distance is a multiple of 1/(n·m), so track it exactly as an integer.
	dist, i, j := 0, 0, 0
	for i < n && j < m {
		x := min(a[i], b[j])
		for i < n && a[i] == x {
			i++
		}
		for j < m && b[j] == x {
			j++
		}
		dist = max(dist, abs(i*m-j*n))
	}
	d = float64(dist) / float64(n*m)
	if n*m <= maxExactProduct {
		return d, exactP(n, m, dist)
	}
	return d, asymptoticP(d * math.Sqrt(float64(n)*float64(m)/float64(n+m)))
}

// maxExactProduct is the largest product of sample sizes for which p is computed exactly.
const maxExactProduct = 4_000_000

// exactP returns the probability of a distance of at least dist/(n·m). That is one minus
// the fraction of lattice paths from (0, 0) to (n, m) that stay closer to the diagonal
// (Hodges, "The significance probability of the Smirnov two-sample test", Arkiv för
// Matematik 3, 1958). To avoid overflow, share[j] holds a fraction of the paths to (i, j)
// instead of a count.
func exactP(n, m, dist int) float64 {
	share := make([]float64, m+1)
	for i := range n + 1 {
		for j := range m + 1 {
			switch {
			case abs(i*m-j*n) >= dist:
				share[j] = 0
			case i == 0 && j == 0:
				share[j] = 1
			default:
				// The last step came from (i-1, j) with probability i/(i+j).
				x := float64(i) / float64(i+j) * share[j]
				if j > 0 {
					x += float64(j) / float64(i+j) * share[j-1]
				}
				share[j] = x
			}
		}
	}
	return min(1, max(0, 1-share[m]))
}

// asymptoticP returns the tail probability of the Kolmogorov distribution at x.
func asymptoticP(x float64) float64 {
	if x < 0.2 {
		return 1 // accurate to 1e-12
	}
	p, sign := 0.0, 1.0
	for k := 1.0; k <= 100; k++ {
		term := math.Exp(-2 * k * k * x * x)
		p += sign * term
		if term < 1e-16 {
			break
		}
		sign = -sign
	}
	return min(1, max(0, 2*p))
}

func abs(x int) int { return max(x, -x) }

// median returns the median of xs, or NaN if xs is empty.
func median(xs []float64) float64 {
	if len(xs) == 0 {
		return math.NaN()
	}
	xs = slices.Sorted(slices.Values(xs))
	n := len(xs)
	return (xs[(n-1)/2] + xs[n/2]) / 2
}
