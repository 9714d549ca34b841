package sim

import (
	"fmt"
	"math"
	"slices"
	"time"
)

// A Shape is a family of probability distributions.
type Shape uint8

// Distribution shapes. Each comment gives the meaning of the parameters A and B of
// a Distribution.
const (
	ShapeConstant    Shape = iota // always A
	ShapeExponential              // mean A
	ShapeUniform                  // uniform between A and B
	ShapeLognormal                // median A, 99th percentile B (B >= A > 0)
	ShapeShifted                  // A plus an exponential delay with mean B
)

// A Distribution is a probability distribution of durations. Distributions can be
// compared with ==. The zero value always yields 0.
type Distribution struct {
	Shape Shape
	A, B  time.Duration
}

// Constant returns the distribution that always yields d.
func Constant(d time.Duration) Distribution { return Distribution{A: d} }

// Exponential returns the exponential distribution with the given mean.
func Exponential(mean time.Duration) Distribution {
	return Distribution{Shape: ShapeExponential, A: mean}
}

// Quantiles returns a table for sampling d quickly.
func (d Distribution) Quantiles() *Quantiles {
	if d == (Distribution{}) {
		return zeroQuantiles
	}
	return Tabulate(d.quantile)
}

// zeroQuantiles is the table for the zero Distribution. Tables are immutable, so all runs
// can share it.
var zeroQuantiles = &Quantiles{constant: true}

// At converts a uniform random number to a sample of d. It is slower than [Quantiles.At]
// but needs no table, so it suits distributions that are rarely sampled.
func (d Distribution) At(draw uint64) time.Duration {
	return d.quantile(float64(float64(draw>>11) / (1 << 53)))
}

func (d Distribution) quantile(p float64) time.Duration {
	return time.Duration(int64(min(d.nanoseconds(p)+0.5, maxDuration)))
}

// IsZero reports whether d always yields 0. Many settings use that to mean "disabled".
func (d Distribution) IsZero() bool { return d.A == 0 && d.B == 0 }

// Mean returns the mean of d.
func (d Distribution) Mean() time.Duration {
	switch d.Shape {
	case ShapeUniform:
		return (d.A + d.B) / 2
	case ShapeLognormal:
		sigma := d.sigma()
		return time.Duration(min(float64(d.A)*Exp(float64(sigma*sigma)/2), maxDuration))
	case ShapeShifted:
		return d.A + d.B
	}
	return d.A
}

// Median returns the median of d.
func (d Distribution) Median() time.Duration { return d.quantile(0.5) }

// Plus returns d with a constant delay added. A lognormal distribution stays one, with the delay added to its median
// and its 99th percentile.
func (d Distribution) Plus(delay time.Duration) Distribution {
	switch d.Shape {
	case ShapeExponential:
		return Distribution{Shape: ShapeShifted, A: delay, B: d.A}
	case ShapeUniform, ShapeLognormal:
		d.B += delay
	}
	d.A += delay
	return d
}

// String formats d in the syntax of scenario files, such as "exponential(100µs)".
func (d Distribution) String() string {
	switch d.Shape {
	case ShapeExponential:
		return fmt.Sprintf("exponential(%v)", d.A)
	case ShapeUniform:
		return fmt.Sprintf("uniform(%v, %v)", d.A, d.B)
	case ShapeLognormal:
		return fmt.Sprintf("lognormal(%v, %v)", d.A, d.B)
	case ShapeShifted:
		return fmt.Sprintf("shifted(%v, %v)", d.A, d.B)
	}
	return d.A.String()
}

// nanoseconds returns the p-quantile of d, unrounded.
func (d Distribution) nanoseconds(p float64) float64 {
	a, b := float64(d.A), float64(d.B)
	switch d.Shape {
	case ShapeExponential:
		return float64(-Ln(1-p) * a)
	case ShapeUniform:
		return a + float64(p*(b-a))
	case ShapeLognormal:
		return float64(a * Exp(float64(d.sigma()*normal(p))))
	case ShapeShifted:
		return a + float64(-Ln(1-p)*b)
	}
	return a
}

// sigma returns the σ parameter of a lognormal distribution.
func (d Distribution) sigma() float64 {
	if d.A <= 0 || d.B <= d.A {
		return 0
	}
	return Ln(float64(d.B)/float64(d.A)) / normal(0.99)
}

// normal returns the p-quantile of the standard normal distribution, using P. J. Acklam's
// rational approximation (relative error below 1.2e-9). Values of p below 2^-31, the
// resolution of a Quantiles table, are rounded up to that.
func normal(p float64) float64 {
	const low = 0.02425
	p = max(p, 1.0/(1<<31))
	switch {
	case p < low:
		return normalTail(math.Sqrt(-2 * Ln(p)))
	case p > 1-low:
		return -normalTail(math.Sqrt(-2 * Ln(1-p)))
	}
	a := [...]float64{-3.969683028665376e+01, 2.209460984245205e+02, -2.759285104469687e+02,
		1.383577518672690e+02, -3.066479806614716e+01, 2.506628277459239e+00}
	b := [...]float64{-5.447609879822406e+01, 1.615858368580409e+02, -1.556989798598866e+02,
		6.680131188771972e+01, -1.328068155288572e+01, 1}
	q := p - 0.5
	r := float64(q * q)
	return float64(horner(a[:], r)*q) / horner(b[:], r)
}

func normalTail(q float64) float64 {
	c := [...]float64{-7.784894002430293e-03, -3.223964580411365e-01, -2.400758277161838e+00,
		-2.549732539343734e+00, 4.374664141464968e+00, 2.938163982698783e+00}
	d := [...]float64{7.784695709041462e-03, 3.224671290700398e-01, 2.445134137142996e+00,
		3.754408661907416e+00, 1}
	return horner(c[:], q) / horner(d[:], q)
}

// horner evaluates a polynomial at x. The coefficients in c are ordered from the
// highest power to the lowest.
func horner(c []float64, x float64) float64 {
	sum := c[0]
	for _, k := range c[1:] {
		sum = float64(sum*x) + k
	}
	return sum
}

// LengthBiased returns a sampler for the length of an interval that is in progress at a
// random moment, such as the TTL of a key that currently exists. The probability
// of each length is weighted by that length, because long intervals are more
// likely to be in progress (the inspection paradox).
func (d Distribution) LengthBiased() func(draw uint64) time.Duration {
	if d.Shape == ShapeConstant {
		return func(uint64) time.Duration { return d.A }
	}
	const bits = 12
	lengths := d.Quantiles()
	cumulative := make([]float64, 1<<bits)
	total := 0.0
	for cell := range cumulative {
		total += float64(lengths.At(uint64(2*cell+1) << (63 - bits)))
		cumulative[cell] = total
	}
	return func(draw uint64) time.Duration {
		cell, _ := slices.BinarySearch(cumulative, float64(draw>>11)/(1<<53)*total)
		return lengths.At(uint64(cell)<<(64-bits) | Mix(draw)>>bits)
	}
}
