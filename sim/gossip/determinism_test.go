package gossip

import (
	"slices"
	"testing"
	"time"

	"hotslot/internal/testutil/tier"
	"hotslot/sim/versions"
)

// TestDeterminism checks that the same seed produces the same events in every version.
func TestDeterminism(t *testing.T) {
	for _, version := range tier.Pick(t, []string{"redis-3.0", "redis-7.2", "valkey-9"}, versions.Names()) {
		run := func() *world {
			w := newWorld(t, version, 7, 5, 2, 1, config(time.Second))
			w.run(5 * time.Second)
			w.kill(0)
			w.cut(1, 7)
			w.run(9 * time.Second)
			w.heal()
			w.restart(0)
			w.call(2, func(f *ReplStatus, out *Out) { w.nodes[2].Meet(w.now, 15, 0, out) })
			w.run(30 * time.Second)
			return w
		}
		a, b := run(), run()
		if !slices.Equal(a.events, b.events) || a.bytes != b.bytes {
			t.Errorf("%s: two runs with the same seed differ", version)
		}
		if n := a.env.InUse(); n > 2*len(a.nodes) {
			t.Errorf("%s: %d packets were never released", version, n)
		}
	}
}
