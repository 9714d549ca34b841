package workloads

import (
	"math"
	"testing"

	"hotslot/sim"
)

func TestSampleKeepsTheShareOfHotKeys(t *testing.T) {
	hottest := func(s sampler) (share float64) {
		const draws = 200_000
		for i := range uint64(draws) {
			if s.number(sim.Mix(i)) < 3 {
				share += 1.0 / draws
			}
		}
		return share
	}
	for _, p := range []Popularity{{Kind: "zipf", Theta: 0.9}, {Kind: "zipf", Theta: 1}, {Kind: "zipf", Theta: 1.3},
		{Kind: "hot-set", Hot: 0.0001, Share: 0.5}} {
		want := hottest(Spec{Count: 200_000}.sampler(p, NewCache()))
		if got := hottest(Spec{Count: 200_000, Sample: 5000}.sampler(p, NewCache())); math.Abs(got/want-1) > 0.01 {
			t.Errorf("%+v: the hottest keys get %v of the operations, want %v", p, got, want)
		}
	}
}
