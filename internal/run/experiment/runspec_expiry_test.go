package experiment

import (
	"context"
	"fmt"
	"math"
	"testing"

	"hotslot/internal/testutil/tier"
	"hotslot/sim"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// If keys are rewritten at random, once per TTL on average, a fraction 1/e of them are
// expired at any time. Reads of those keys miss, and most of them have been deleted,
// whether or not gossip is enabled.
func TestKeysExpire(t *testing.T) {
	tier.Slow(t)
	const keys = 2000
	for _, gossip := range []bool{true, false} {
		s := parse(t, fmt.Sprintf(`
duration = "4s"
warmup = "2s"
[cluster]
gossip = %v
[workload.sessions]
kind = "keys"
keys = "session:%%d"
count = %d
rate = "20k/s"
mix = { get = 0.9, setex = 0.1 }
ttl = "1s"
`, gossip, keys))
		p, err := newRunSpec(s.Strategies[0], nil, workloads.NewCache())
		if err != nil {
			t.Fatal(err)
		}
		cl, _ := p.assemble(1, nil, nil)
		if err := cl.Run(context.Background()); err != nil {
			t.Fatal(err)
		}
		read, missed, held, ended := uint64(0), uint64(0), 0, 0
		for _, n := range cl.Nodes {
			read += n.Usage().Calls[wire.GET].Count
			missed += n.Usage().Misses
		}
		for key := range wire.Key(keys) {
			slot := p.keys.Slots[key]
			if cl.Nodes[cl.Shape.Table()[slot]].DB().Has(slot, key) {
				held++
			}
			if cl.Nodes[0].DB().Expires.At[key] <= sim.Time(cl.Span.To) {
				ended++
			}
		}
		if share := float64(missed) / float64(read); math.Abs(share-1/math.E) > 0.01 {
			t.Errorf("gossip %v: %.3f of the reads find nothing", gossip, share)
		}
		if there := keys - ended; held < there || held > there+keys/10 {
			t.Errorf("gossip %v: nodes have %d keys, of which %d have not ended", gossip, held, there)
		}
	}
}
