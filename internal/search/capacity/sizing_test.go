package capacity

import (
	"fmt"
	"strings"
	"testing"

	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// hotKeys spreads 250,000 ops/s over a few keys, on nodes that handle 100,000 ops/s each.
const hotKeys = `
duration = "40ms"
warmup   = "5ms"
cluster  = { primaries = 3, gossip = false }
node     = { costs = "round-100k" }
workload.w = { kind = "keys", keys = "k:%d", count = 9, rate = "250k/s", mix = { get = 1.0 } }
`

// Hot keys that are apart in one cluster may share a primary in a larger one. Size finds the
// same number as trying each in turn, wherever it starts.
func TestSizeWithCollidingSlots(t *testing.T) {
	tier.Slow(t)
	sawCollision := false
	for _, prefix := range []string{"a", "b", "c", "d"} {
		s := newSearcher(strings.Replace(hotKeys, "k:%d", prefix+":%d", 1))
		r, want := Range{Path: Primaries, Values: Between(1, 16)}, 0
		q := Query{Headroom: Headroom{CPU: DefaultMaxCPU}}
		for _, n := range r.Values {
			c, err := s.Check(t.Context(), r.at(q, n))
			if err != nil {
				t.Fatal(err)
			}
			if c.Passed() && want == 0 {
				want = n
			}
			sawCollision = sawCollision || !c.Passed() && want > 0
			if want > 0 && sawCollision {
				break
			}
		}
		for _, start := range []int{1, 16} {
			r.Start = start
			c, err := s.Required(t.Context(), q, r)
			if err != nil {
				t.Fatal(err)
			}
			if c.RequiredValue != want {
				t.Errorf("keys %s, starting at %d: got %d primaries, want %d", prefix, start, c.RequiredValue, want)
			}
		}
	}
	if !sawCollision {
		t.Error("no cluster fails where a smaller one passes, so the test proves nothing")
	}
}

// If no size can help, Size says why without simulating the largest cluster.
func TestSizeGivesUpEarly(t *testing.T) {
	for i, test := range []struct {
		set        []string
		limit, key string
	}{
		{[]string{"workload.w.count=1", "workload.w.rate=85k/s"}, "cpu <= 70%", "k:0"},
		{[]string{"workload.w.count=1000", "workload.w.rate=50k/s", "slo=p50 < 50us"}, "p50 < 50us", ""},
		{
			[]string{"workload.w.count=1", "workload.w.rate=10k/s", "workload.w.value_size=50KB",
				"network.node_bandwidth=100MB/s"},
			"overloaded == 0", "k:0",
		},
	} {
		t.Run(test.limit, func(t *testing.T) {
			if i > 0 {
				tier.Slow(t)
			}
			s := newSearcher(hotKeys, test.set...)
			c, err := s.Required(t.Context(), Query{Headroom: Headroom{CPU: DefaultMaxCPU}},
				Range{Path: Primaries, Values: Between(1, 1000), Start: 3})
			if err != nil {
				t.Fatal(err)
			}
			got := fmt.Sprint(c.RequiredValue, c.Cost, c.Limit.SLO.Expr, c.Limit.Key)
			want := fmt.Sprint(0, result.CapacityCost{}, test.limit, test.key)
			if got != want || c.Limit.Value > 20 || s.Lab.Runs > 10 {
				t.Errorf("got %s at %d primaries after %d runs, want %s", got, c.Limit.Value, s.Lab.Runs, want)
			}
		})
	}
}
