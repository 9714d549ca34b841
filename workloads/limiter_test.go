package workloads

import (
	"math"
	"testing"
	"time"

	"hotslot/sim"
)

func TestLimiter(t *testing.T) {
	surge := []Step{{At: time.Second, Rate: 50e3}}
	for name, test := range map[string]struct {
		spec   Spec
		length time.Duration
		want   float64 // admitted operations; 0 for all
	}{
		"no initial burst":     {Spec{Rate: 120e3, RateLimit: 40e3}, 5 * time.Millisecond, 200},
		"low limit":            {Spec{Rate: 100, RateLimit: 5}, 10 * time.Second, 50},
		"surge":                {Spec{Steps: surge, RateLimit: 1000}, 2 * time.Second, 1100},
		"surge at a low limit": {Spec{Steps: surge, RateLimit: 10}, 2 * time.Second, 20},
		"just above the mean":  {Spec{Rate: 10e3, RateLimit: 11e3}, 5 * time.Second, 0},
		"clumps":               {Spec{Rate: 10e3, RateLimit: 12e3, Clump: 50}, 5 * time.Second, 0},
	} {
		admit, arrivals := newLimiter(&test.spec), NewArrivals(test.spec, 1, 0)
		var due, admitted float64
		for at := arrivals.Next(); at < sim.Time(test.length); at = arrivals.Next() {
			due++
			if admit(at) {
				admitted++
			}
		}
		if test.want == 0 {
			test.want = due
		}
		if math.Abs(admitted-test.want) > 2 {
			t.Errorf("%s: admitted %v of %v, want %v", name, admitted, due, test.want)
		}
	}
}
