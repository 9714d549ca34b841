package capacity

import (
	"math"
	"testing"
)

// A bracket closes around the boundary from any start, and needs fewer probes the better
// pressure predicts the boundary.
func TestBracketFindsBoundary(t *testing.T) {
	for _, test := range []struct {
		name      string
		pressure  func(x float64) float64 // x is the position divided by the boundary
		maxProbes int
	}{
		{"proportional", func(x float64) float64 { return x }, 5},
		{"batching", math.Sqrt, 9},
		{"unknown", func(float64) float64 { return 0 }, 18},
		{"misleading", func(x float64) float64 { return 1 + (x-1)/1000/max(1, x) }, 30},
	} {
		for _, boundary := range []float64{0.03, 0.7, 1, 1.3, 40} {
			b := &bracket{precision: finePrecision, step: 0.2}
			for at := 1.0; !b.isNarrow() && len(b.probes) <= test.maxProbes; at = b.next() {
				b.add(&probe{at: at, passed: at <= boundary, pressure: test.pressure(at / boundary)})
			}
			if len(b.probes) > test.maxProbes || b.low.at > boundary || b.high.at <= boundary {
				t.Errorf("%s, boundary %v: got %+v to %+v after %d probes, want at most %d",
					test.name, boundary, b.low, b.high, len(b.probes), test.maxProbes)
			}
		}
	}
}
