package collect

import (
	"testing"
	"time"

	"hotslot/sim/operator"
	"hotslot/sim/wire"
)

// A source node is blocked by MIGRATE, or by the fork that starts an atomic migration.
func TestLongestSourceBlock(t *testing.T) {
	for _, c := range []struct {
		migrate, fork time.Duration
		wantMicros    float64
	}{
		{3 * time.Millisecond, 0, 3000},
		{0, 20 * time.Millisecond, 20_000},
		{3 * time.Millisecond, 20 * time.Millisecond, 20_000},
	} {
		g := &operator.Migration{Fork: c.fork}
		g.MaxExecTime[wire.MIGRATE] = c.migrate
		if got := longestSourceBlock(g); got != c.wantMicros {
			t.Errorf("MIGRATE of %v and fork of %v: got %v µs, want %v µs", c.migrate, c.fork, got, c.wantMicros)
		}
	}
}
