package sim

import (
	"encoding/binary"
	"hash/fnv"
	"math"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"
)

// sampleDistributions returns at least one distribution of each shape.
func sampleDistributions() []Distribution {
	const us, ms = time.Microsecond, time.Millisecond
	return []Distribution{
		{}, Constant(3), Constant(100 * us), Exponential(100 * us), Exponential(7 * time.Second),
		{ShapeUniform, 50 * us, 150 * us}, {ShapeLognormal, 100 * us, 300 * us},
		{ShapeLognormal, 100 * us, 2 * ms}, {ShapeLognormal, 100 * us, 100 * us}, {ShapeShifted, 50 * us, 60 * us},
	}
}

// exactQuantile computes the p-quantile of d in closed form, using package math.
func exactQuantile(d Distribution, p float64) float64 {
	a, b := float64(d.A), float64(d.B)
	z := func(p float64) float64 { return math.Sqrt2 * math.Erfinv(2*p-1) }
	switch d.Shape {
	case ShapeExponential:
		return -math.Log1p(-p) * a
	case ShapeUniform:
		return a + p*(b-a)
	case ShapeLognormal:
		return a * math.Exp(math.Log(b/a)/z(0.99)*z(p))
	case ShapeShifted:
		return a - math.Log1p(-p)*b
	}
	return a
}

// P99.9 needs a wider tolerance. It falls just before the point where the table switches
// to finer cells for the tail, which is where linear interpolation is least accurate.
func TestQuantilesAgainstClosedForm(t *testing.T) {
	for _, d := range sampleDistributions() {
		q := d.Quantiles()
		for _, p := range []float64{0.01, 0.1, 0.5, 0.9, 0.99, 0.999, 0.9999, 0.99999} {
			got, want := float64(q.At(uint64(p*(1<<64)))), exactQuantile(d, p)
			bound := 0.001
			if p == 0.999 {
				bound = 0.004
			}
			if math.Abs(got-want) > 1+bound*want {
				t.Errorf("%v: P%v is %v, want %v, off by %.3f %%", d, 100*p, got, want, 100*relativeError(got, want))
			}
		}
	}
}

func TestQuantilesAreMonotonic(t *testing.T) {
	for _, d := range sampleDistributions() {
		q := d.Quantiles()
		previous := time.Duration(0)
		for _, u := range cellBoundaries() {
			if got := q.At(u); got < previous {
				t.Fatalf("%v: sample %v at %#x is below the previous sample %v", d, got, u, previous)
			}
			previous = q.At(u)
		}
		rapid.Check(t, func(t *rapid.T) {
			a, b := rapid.Uint64().Draw(t, "a"), rapid.Uint64().Draw(t, "b")
			if q.At(min(a, b)) > q.At(max(a, b)) {
				t.Fatalf("%v at %#x, %v at %#x", q.At(a), a, q.At(b), b)
			}
		})
	}
}

// cellBoundaries returns the first and last draw of every cell, sorted.
func cellBoundaries() []uint64 {
	var borders []uint64
	for level := range 3 {
		top := ^(^uint64(0) >> (level * cellBits))
		for i := range uint64(cells) {
			first := top | i<<(64-cellBits)>>(level*cellBits)
			borders = append(borders, first, first-1) // for the first cell, first-1 wraps around to the largest draw
		}
	}
	slices.Sort(borders)
	return borders
}

func TestQuantilesConstant(t *testing.T) {
	for _, d := range sampleDistributions() {
		q := d.Quantiles()
		want := d.Shape == ShapeConstant || d.A == d.B
		if got, ok := q.Constant(); ok != want || ok && (got != d.A || q.At(0) != d.A || q.At(math.MaxUint64) != d.A) {
			t.Errorf("%v: constant %v, %v", d, got, ok)
		}
	}
}

func TestTabulateClampsDurations(t *testing.T) {
	q := Tabulate(func(p float64) time.Duration {
		if p < 0 || p >= 1 {
			t.Errorf("quantile called with p = %v, want 0 <= p < 1", p)
		}
		return time.Duration((p - 0.5) * 1000)
	})
	if got := q.At(0); got != 0 {
		t.Errorf("negative duration clamped to %v, want 0", got)
	}
	if got, want := q.At(3<<62), 250*time.Nanosecond; got != want {
		t.Errorf("P75 is %v, want %v", got, want)
	}
	if got := Constant(maxDuration + 1).Quantiles().At(0); got != maxDuration {
		t.Errorf("overlong duration clamped to %v, want maxDuration", got)
	}
}

// The mean over evenly spaced draws must match the analytic mean.
func TestQuantilesMean(t *testing.T) {
	const n = 1 << 20
	for _, d := range sampleDistributions() {
		q := d.Quantiles()
		sum := 0.0
		for i := range uint64(n) {
			sum += float64(q.At(i<<44 + 1<<43))
		}
		if got, want := sum/n, float64(d.Mean()); math.Abs(got-want) > 1+0.001*want {
			t.Errorf("%v: mean %v, want %v", d, got, want)
		}
	}
}

// The tables must be identical on every architecture.
func TestQuantilesGolden(t *testing.T) {
	h := fnv.New64a()
	for _, d := range sampleDistributions() {
		for _, v := range d.Quantiles().points[:lastCell+2] {
			h.Write(binary.LittleEndian.AppendUint64(nil, uint64(v)))
		}
	}
	if got, want := h.Sum64(), uint64(0xa9c2a8b2fee822); got != want {
		t.Errorf("hash %#x, want %#x", got, want)
	}
}

func TestDistributionMeanAndString(t *testing.T) {
	const us = time.Microsecond
	for _, tt := range []struct {
		d    Distribution
		mean time.Duration
		text string
	}{
		{Distribution{}, 0, "0s"},
		{Constant(2 * us), 2 * us, "2µs"},
		{Exponential(100 * us), 100 * us, "exponential(100µs)"},
		{Distribution{ShapeUniform, us, 3 * us}, 2 * us, "uniform(1µs, 3µs)"},
		{Distribution{ShapeShifted, us, 3 * us}, 4 * us, "shifted(1µs, 3µs)"},
		// The mean is 100 µs · exp(σ²/2), with σ = ln(3)/2.326348.
		{Distribution{ShapeLognormal, 100 * us, 300 * us}, 111796, "lognormal(100µs, 300µs)"},
	} {
		if got := tt.d.Mean(); got != tt.mean {
			t.Errorf("%v: mean %v, want %v", tt.d, got, tt.mean)
		}
		if got := tt.d.String(); got != tt.text {
			t.Errorf("%q, want %q", got, tt.text)
		}
	}
}
