package cache

import (
	"cmp"
	"slices"
	"testing"

	"hotslot/sim/wire"

	"pgregory.net/rapid"
)

// The error bounds in the documentation of TopK hold for any sequence.
func TestTopKErrorBounds(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		counters := rapid.IntRange(1, 12).Draw(t, "counters")
		accesses := rapid.SliceOfN(rapid.Uint32Range(0, 30), 1, 400).Draw(t, "accesses")
		top, exact := NewTopK(counters), map[wire.Key]uint64{}
		for _, key := range accesses {
			top.Add(wire.Key(key))
			exact[wire.Key(key)]++
		}
		maxError, sum, tracked := uint64(len(accesses)/counters), uint64(0), map[wire.Key]bool{}
		for _, c := range top.Counters() {
			tracked[c.Key] = true
			sum += c.Count
			if n := exact[c.Key]; c.Count < n || c.Count-c.Error > n || c.Error > maxError {
				t.Fatalf("key %d: count %d with error %d, true count %d", c.Key, c.Count, c.Error, n)
			}
		}
		if sum != uint64(len(accesses)) || len(tracked) != min(counters, len(exact)) {
			t.Fatalf("%d counters sum to %d, want %d", len(tracked), sum, len(accesses))
		}
		for key, n := range exact {
			if n > maxError && !tracked[key] {
				t.Fatalf("key %d has %d of %d accesses but no counter", key, n, len(accesses))
			}
		}
	})
}

// With Zipf popularity, 400 counters find the 10 hottest of 20,000 keys.
func TestTopKZipf(t *testing.T) {
	accesses, top := trace(t, 20_000, 200_000, 0.99), NewTopK(400)
	exact := make([]uint64, 20_000)
	for _, key := range accesses {
		top.Add(key)
		exact[key]++
	}
	hottest := slices.Clone(exact)
	slices.Sort(hottest)
	tenth := hottest[len(hottest)-10]
	found := slices.SortedFunc(slices.Values(top.Counters()),
		func(a, b Counter) int { return cmp.Compare(b.Count, a.Count) })
	for _, c := range found[:10] {
		if exact[c.Key] < tenth {
			t.Errorf("key %d with %d accesses is in the top 10, which requires %d", c.Key, exact[c.Key], tenth)
		}
	}
}
