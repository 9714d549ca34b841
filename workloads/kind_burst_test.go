package workloads

import (
	"math"
	"testing"
	"time"

	"hotslot/sim"
)

func TestBurstsAtRandomIntervals(t *testing.T) {
	const bursts = 2 * maxPeriods
	a := newBursts(Spec{
		Size:  2,
		Every: sim.Exponential(time.Second),
		Over:  sim.Exponential(time.Second),
	}, 1, 0)
	var start, last sim.Time
	long := 0
	for range bursts {
		first, second := a.Next(), a.Next()
		if first < last || second < first {
			t.Fatalf("arrivals %v and %v are out of order after %v", first, second, last)
		}
		if first.Sub(start) > time.Second {
			long++
		}
		start, last = first, second
	}
	mean, share := start.Sub(0).Seconds()/bursts, float64(long)/bursts
	if math.Abs(mean-1) > 0.05 || math.Abs(share-1/math.E) > 0.03 {
		t.Errorf("mean interval = %.3f s with %.3f above 1 s, want 1 s and 1/e", mean, share)
	}
}

func TestBurstArrivals(t *testing.T) {
	beginning, later := time.Duration(0), time.Duration(3)
	for _, tt := range []struct {
		from *time.Duration
		over time.Duration
		want []sim.Time
	}{
		{nil, 0, []sim.Time{10, 10, 10, 20, 20, 20, 30}},
		{nil, 9, []sim.Time{10, 13, 16, 20, 23, 26, 30}},
		{&beginning, 0, []sim.Time{0, 0, 0, 10, 10, 10, 20}},
		{&later, 9, []sim.Time{3, 6, 9, 13, 16, 19, 23}},
	} {
		a := newBursts(Spec{
			Size:  3,
			Every: sim.Constant(10),
			From:  tt.from,
			Over:  sim.Constant(tt.over),
		}, 1, 0)
		for n, want := range tt.want {
			if got := a.Next(); got != want {
				t.Errorf("from %v over %d: operation %d at %d, want %d", tt.from, tt.over, n, got, want)
			}
		}
	}
}
