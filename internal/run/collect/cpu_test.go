package collect

import (
	"math"
	"testing"
)

func TestLastingLevel(t *testing.T) {
	for _, test := range []struct {
		name   string
		shares []float64
		want   float64
	}{
		{"steady", []float64{0.94, 0.96, 0.95, 0.95}, 0.95},
		{"one burst", []float64{0.3, 0.3, 0.3, 1, 1, 0.3, 0.3, 0.3}, 0.32},
		{"regular bursts", []float64{0.2, 1, 0.2, 1, 0.2, 1, 0.2, 1}, 0.6},
		{"too short", []float64{1, 1}, 0},
	} {
		if got := lastingLevel(test.shares); math.Abs(got-test.want) > 1e-9 {
			t.Errorf("%s: got %v, want %v", test.name, got, test.want)
		}
	}
}
