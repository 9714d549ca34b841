package compare

import (
	"math"
	"testing"

	"hotslot/result"
)

func TestStudentMean(t *testing.T) {
	// The critical t value for 4 degrees of freedom is 2.776, and the standard deviation
	// of 1 to 5 is 1.5811.
	m := StudentMean([]float64{1, 2, 3, 4, 5})
	half := 2.776445 * 1.5811388 / math.Sqrt(5)
	if m.Mean != 3 || m.N != 5 || math.Abs(m.High-3-half) > 1e-5 || math.Abs(3-m.Low-half) > 1e-5 {
		t.Errorf("%+v", m)
	}
	if m := StudentMean([]float64{7}); m != (result.Mean{Mean: 7, Low: 7, High: 7, N: 1}) {
		t.Errorf("one value: %+v", m)
	}
}
