package validation

import (
	"strings"
	"testing"
)

// TestBullMQ checks each node's CPU, and that the simulator agrees with the real cluster
// on which number of queues leaves the busiest node with the least work.
func TestBullMQ(t *testing.T) {
	r, err := Run(t.Context(), Options{Data: Shipped(), Only: bullmqSet})
	if err != nil {
		t.Fatal(err)
	}
	measured, simulated := map[string]float64{}, map[string]float64{}
	for _, c := range r.Checks {
		t.Logf("%s: %s: measured %.2f, simulated %.2f", c.Set, c.Quantity, c.Measured, c.Simulated)
		if c.Rejected() {
			t.Errorf("%s: %s = %.2f, want about %.2f", c.Set, c.Quantity, c.Simulated, c.Measured)
		}
		if strings.HasPrefix(c.Quantity, "CPU") {
			measured[c.Set], simulated[c.Set] = max(measured[c.Set], c.Measured), max(simulated[c.Set], c.Simulated)
		}
	}
	if len(measured) != 6 {
		t.Fatalf("compared %d cases, want 6", len(measured))
	}
	winner := func(busiest map[string]float64, rate string) (best string) {
		for name, cpu := range busiest {
			if strings.HasSuffix(name, rate) && (best == "" || cpu < busiest[best]) {
				best = name
			}
		}
		return best
	}
	for _, rate := range []string{" 400/s", " 700/s"} {
		if got, want := winner(simulated, rate), winner(measured, rate); got != want {
			t.Errorf("simulated winner is %q, measured winner is %q", got, want)
		}
	}
}
