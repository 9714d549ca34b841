package integration

import (
	"fmt"
	"math"
	"testing"

	"hotslot/internal/scenario"
)

// A key that gets w writes per TTL exists with probability 1 - exp(-w), whether or not it is in the sample.
func TestSampleKeepsTheRightNumberOfKeysAlive(t *testing.T) {
	t.Parallel()
	const sample = 20_000
	for _, test := range []struct {
		popularity string
		count      int
		weight     func(rank float64) float64 // from 1
	}{
		{"uniform", 30_000, func(float64) float64 { return 1 }},
		{"zipf(0.99)", 2_000_000, func(rank float64) float64 { return math.Pow(rank, -0.99) }},
		{"hot-set(0.1, 0.9)", 1_000_000, func(rank float64) float64 { return 1 + 80*min(1, max(0, 100_001-rank)) }},
	} {
		total, want := 0.0, 0.0
		for rank := range test.count {
			total += test.weight(float64(rank + 1))
		}
		for rank := range test.count {
			want += 1 - math.Exp(-float64(test.count)*test.weight(float64(rank+1))/total)
		}
		s, err := parse(t, fmt.Sprintf(`duration = "1ms"
			warmup = "0s"
			cluster.primaries = 1
			[workload.a]
			kind = "keys"
			keys = "k:%%d"
			count = %d
			popularity = %q
			mix = { setex = 1 }
			ttl = "1000s"
			rate = "%d/s"`, test.count, test.popularity, test.count/1000),
		).Apply(scenario.Variant{Abridgment: scenario.Abridgment{KeysAbove: sample}})
		if err != nil {
			t.Fatal(err)
		}
		got := float64(run(t, s, Options{}).Strategies[0].Cost.StoredKeys)
		if math.Abs(got-want) > 0.03*want { // The model takes ranks within a factor of two as equally popular.
			t.Errorf("%s: %.0f keys exist, want %.0f", test.popularity, got, want)
		}
	}
}
