package keyspace

import (
	"math"
	"slices"
	"testing"
)

// TestRanks checks how often a key ranks before one that is used a third as often.
//
// With LRU, the key that was used last comes first, and 3 of 4 uses are those of the busier key. With LFU, the key
// whose fourth-latest use is more recent comes first. That is the key with at least 4 of the last 7 uses, which has
// the probability (35·3⁴ + 21·3⁵ + 7·3⁶ + 3⁷) / 4⁷ = 15228/16384.
func TestRanks(t *testing.T) {
	const pairs = 20_000
	for _, tt := range []struct {
		name, policy string
		rates        []float64 // repeated for all keys; the test compares the first with the second
		want         float64
	}{
		{"LRU", "allkeys-lru", []float64{3, 1}, 0.75},
		{"LFU", "allkeys-lfu", []float64{3, 1}, 15228.0 / 16384},
		{"LFU of keys with a TTL", "volatile-lfu", []float64{3e4, 1e4}, 15228.0 / 16384},
		{"LFU with equal rates", "allkeys-lfu", []float64{2, 2}, 0.5},
		{"an unknown rate counts as the mean of the others", "allkeys-lfu", []float64{0, 1, 5}, 15228.0 / 16384},
		{"no rates", "allkeys-lfu", []float64{0, 0}, 0.5},
	} {
		k := &Keys{Seed: 1, Rates: func() []float64 { return slices.Repeat(tt.rates, pairs) }}
		k.Count, k.Memory.MaxmemoryPolicy = pairs*len(tt.rates), tt.policy
		got := 0.0
		for ranks := range slices.Chunk(k.ranks(), len(tt.rates)) {
			switch {
			case slices.Max(ranks) >= numRanks:
				t.Fatalf("%s: the ranks %v are out of range", tt.name, ranks)
			case ranks[0] < ranks[1]:
				got += 1.0 / pairs
			case ranks[0] == ranks[1]:
				got += 0.5 / pairs
			}
		}
		// The standard error is 0.2 to 0.35 points. Three or five uses would give 89.6% or 95.1%.
		if math.Abs(got-tt.want) > 0.01 {
			t.Errorf("%s: the first key comes first in %.3f of the pairs, want %.3f", tt.name, got, tt.want)
		}
	}
}
