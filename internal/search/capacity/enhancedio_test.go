package capacity

import (
	"testing"

	"hotslot/internal/testutil/tier"
)

// largeNode has slow sockets, to keep its runs small. A GET takes 1 ms without enhanced I/O, and a sixth
// of that with it.
const largeNode = `
duration = "500ms"
seeds = 1
cluster.primaries = 1
node = { type = "cache.r7g.large", costs.connection = "1ms" }
strategy.large.node.type = "cache.r7g.4xlarge"
workload.w = { kind = "keys", keys = "k:%d", count = 1000, rate = "200/s" }
`

func TestAnswerIsRepeatedWithoutEnhancedIO(t *testing.T) {
	for _, tt := range []struct {
		name      string
		options   Options
		wantHolds bool
	}{
		{"maximum load", Options{}, false},
		{"shards for a high load", Options{Vary: Primaries, From: 1, To: 3, Load: 15}, false},
		{"shards for a low load", Options{Vary: Primaries, From: 1, To: 3, Load: 1}, true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if tt.options.Load != 15 {
				tier.Slow(t)
			}
			c, err := Search(t.Context(), parseScenario(t, largeNode), tt.options)
			if err != nil {
				t.Fatal(err)
			}
			a := c.Strategies[len(c.Strategies)-1].EnhancedIO
			if a == nil || a.Check == nil || a.Check.SLO.IsMet() != tt.wantHolds {
				t.Errorf("the assumption is %+v, want a run that passes: %v", a, tt.wantHolds)
			}
		})
	}
}
