package sim

import "math"

// The functions in this file return identical bits on every architecture. Those in package
// math do not, because some are written in assembly and because the compiler may use fused
// multiply-add instructions. Here an explicit float64 conversion rounds every product,
// which prevents fusing.

// Ln returns the natural logarithm of x, with a relative error below 1e-15. It panics
// unless x is positive and finite.
//
// It writes x as m·2^k with m near 1 and sums the series for 2·artanh((m-1)/(m+1)).
func Ln(x float64) float64 {
	if !(x > 0) || math.IsInf(x, 1) {
		panic("sim: logarithm of a number that is not positive and finite")
	}
	m, k := math.Frexp(x) // m in [0.5, 1)
	if m < math.Sqrt2/2 {
		m, k = m*2, k-1
	}
	s := (m - 1) / (m + 1)
	s2 := float64(s * s)
	sum := 0.0
	for n := 25; n >= 1; n -= 2 {
		sum = float64(sum*s2) + 1/float64(n)
	}
	return float64(float64(k)*ln2Hi) + (float64(float64(2*s)*sum) + float64(float64(k)*ln2Lo))
}

// Exp returns e**x, with a relative error below 1e-14. It returns 0 on underflow and +Inf
// on overflow.
func Exp(x float64) float64 {
	switch {
	case x < -745:
		return 0
	case x > 710:
		return math.Inf(1)
	}
	k := math.Round(x / math.Ln2)
	r := (x - float64(k*ln2Hi)) - float64(k*ln2Lo) // |r| <= ln2/2
	sum := 1.0
	for n := 18; n >= 1; n-- {
		sum = 1 + float64(float64(r*sum)/float64(n))
	}
	return math.Ldexp(sum, int(k))
}

// Pow returns x**y. Unless y is 0 or 1, it panics if x is not positive and finite.
func Pow(x, y float64) float64 {
	switch y {
	case 0:
		return 1
	case 1:
		return x
	}
	return Exp(float64(y * Ln(x)))
}

// ln 2 is ln2Hi + ln2Lo. The low bits of ln2Hi are zero, so multiplying it by a small
// integer is exact.
const (
	ln2Hi = 6.93147180369123816490e-01
	ln2Lo = 1.90821492927058770002e-10
)

// AtLeastOne returns the probability that a Poisson variable with the given mean is not 0.
func AtLeastOne(mean float64) float64 {
	if mean < 1e-6 { // The subtraction would lose most digits.
		return mean
	}
	return 1 - Exp(-mean)
}
