package metric

import "testing"

func TestAllowanceShrinksNearTheLimit(t *testing.T) {
	for before, want := range map[float64]float64{0.5: 0.05, 0.95: 0.025, 0.99: 0.01, 1: 0.01, 2: 0.05} {
		if got := inPoints(1).Allowance(before, 0.05); got < 0.999*want || got > 1.001*want {
			t.Errorf("Allowance(%v, 5%%) = %v, want %v", before, got, want)
		}
	}
}
