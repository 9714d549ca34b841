package validation

import (
	"math"
	"testing"

	"pgregory.net/rapid"
)

// TestExactAgainstTables checks exact p-values against published tables (Massey, Annals of
// Mathematical Statistics 23, 1952) and against cases that can be counted by hand. For
// example, 2 of the 252 orderings of two samples of five separate them completely.
func TestExactAgainstTables(t *testing.T) {
	for _, c := range []struct {
		n, m, dist int
		p          float64
	}{
		{10, 10, 60, 0.05245},
		{10, 10, 70, 0.01234},
		{5, 5, 20, 0.07937},
		{5, 5, 25, 2.0 / 252},
		{2, 2, 4, 2.0 / 6},
		{2, 2, 2, 1},
		{1, 3, 3, 0.5},
	} {
		if p := exactP(c.n, c.m, c.dist); math.Abs(p-c.p) > 1e-5 {
			t.Errorf("sizes %d and %d, distance %d/%d: p = %.6f, want %.6f", c.n, c.m, c.dist, c.n*c.m, p, c.p)
		}
	}
}

// TestAsymptoticAgainstTables checks the critical values of the Kolmogorov distribution.
func TestAsymptoticAgainstTables(t *testing.T) {
	for _, c := range []struct{ x, p float64 }{{1.2238, 0.1}, {1.3581, 0.05}, {1.6276, 0.01}, {1.9495, 0.001}} {
		if p := asymptoticP(c.x); math.Abs(p/c.p-1) > 1e-3 {
			t.Errorf("asymptoticP(%v) = %v, want %v", c.x, p, c.p)
		}
	}
	if p, q := exactP(400, 400, 400*400*9/100), asymptoticP(0.09*math.Sqrt(200)); math.Abs(p-q) > 0.01 {
		t.Errorf("for samples of 400, exact p = %v but asymptotic p = %v", p, q)
	}
}

// TestDistance checks the distance against a brute-force computation, and checks that the
// test is symmetric and that p is in range.
func TestDistance(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		values := rapid.SliceOfN(rapid.Map(rapid.IntRange(0, 20), func(i int) float64 { return float64(i) }), 1, 30)
		a, b := values.Draw(t, "a"), values.Draw(t, "b")
		d, p := KolmogorovSmirnov(a, b)
		want := 0.0
		for x := range 21 {
			want = max(want, math.Abs(empiricalCDF(a, x)-empiricalCDF(b, x)))
		}
		if math.Abs(d-want) > 1e-12 {
			t.Fatalf("distance %v, want %v", d, want)
		}
		if d2, p2 := KolmogorovSmirnov(b, a); d2 != d || math.Abs(p2-p) > 1e-9 {
			t.Fatalf("with the samples swapped, got %v, %v, want %v, %v", d2, p2, d, p)
		}
		if p < 0 || p > 1 || d == 0 && p < 1-1e-9 {
			t.Fatalf("distance %v has p %v", d, p)
		}
	})
}

// empiricalCDF returns the fraction of xs that is at most x.
func empiricalCDF(xs []float64, x int) float64 {
	n := 0
	for _, v := range xs {
		if v <= float64(x) {
			n++
		}
	}
	return float64(n) / float64(len(xs))
}

// At our sample sizes, the test detects a shift by a third of the range and accepts equal
// distributions.
func TestPower(t *testing.T) {
	var a, b, shifted []float64
	for i := range 100 {
		a = append(a, float64(i))
	}
	for i := range 500 {
		b, shifted = append(b, float64(i)/5), append(shifted, float64(i)/5+33)
	}
	if _, p := KolmogorovSmirnov(a, b); p < 0.9 {
		t.Errorf("equal distributions: p = %v, want at least 0.9", p)
	}
	if _, p := KolmogorovSmirnov(a, shifted); p > 1e-6 {
		t.Errorf("shifted distributions: p = %v, want at most 1e-6", p)
	}
}
