package cluster

import (
	"testing"
	"time"

	"hotslot/internal/testutil/tier"
	"hotslot/sim"
	"hotslot/sim/checker"
	"hotslot/sim/fault"
	"hotslot/sim/migration"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

var redisCLIAlgorithm, _ = migration.LookupAlgorithm("redis-cli")

// This test reproduces the benchmark in the valkey.io article "atomic-slot-migration". On
// an idle cluster, it moves 4096 slots, each with 160 values of 16 KB, from three
// primaries to a fourth and back. The article reports 102.1s out and 80.3s back for
// key-by-key migration, and 10.7s and 9.5s for atomic migration.
//
// The nodes are spread over availability zones, and the migration tool runs in one of
// them. Scaling in is faster because the drained primary is in the tool's zone.
func TestPublishedAtomicMigrationTimes(t *testing.T) {
	tier.Slow(t)
	for _, m := range []struct {
		name    string
		do      fault.Do
		tool    migration.Tool
		seconds float64
	}{
		{"out", fault.DoRebalance, migration.Tool{Atomic: true}, 10.7},
		{"back", fault.DoDrain, migration.Tool{Atomic: true}, 9.5},
		{"out, key by key", fault.DoRebalance, articleTool(), 102.1},
		{"back, key by key", fault.DoDrain, articleTool(), 80.3},
	} {
		t.Run(m.name, func(t *testing.T) {
			t.Parallel()
			c := articleConfig()
			e := &c.Events[0]
			e.Do, e.Tool = m.do, m.tool
			if m.do == fault.DoDrain {
				c.Topology.Primaries, c.Events = 4, c.Events[:1]
				e.Nodes = selectNodes(fault.AtPrimary, 3)
			}
			c.Duration = time.Duration((m.seconds*1.3 + 20) * float64(time.Second))
			cl := New(c)
			run(t, cl)
			g := cl.Operator.Migrations()[0]
			if g.Ended == sim.Never || g.Stopped || g.Moved != 4096 {
				t.Fatalf("moved %d slots, want 4096: %+v", g.Moved, g)
			}
			took := g.Ended.Sub(g.Started)
			if !near(took, m.seconds*1e6, 0.15) {
				t.Errorf("migration took %v, want %vs ± 15%%", took, m.seconds)
			}
			if p := cl.LocateKeys(); p != (checker.KeyPlacement{}) {
				t.Errorf("misplaced keys = %+v, want none", p)
			}
		})
	}
}

// articleConfig returns the cluster used in the article.
func articleConfig() Config {
	x := migrationSpec{tool: migration.RedisCLI()}
	c := x.config()
	c.Version = "valkey-9"
	near, far := sim.Constant(50*time.Microsecond), sim.Constant(150*time.Microsecond)
	c.Network.ZoneLatency = [][]sim.Distribution{{near, far, far}, {far, near, far}, {far, far, near}}
	c.Placement.Zones = 3 // the fourth primary shares a zone with the first one and the tool
	for slot := range slots.Slot(slots.Count) {
		for range 160 {
			c.Keys.Slots = append(c.Keys.Slots, slot)
			c.Keys.Values = append(c.Keys.Values, 16_000)
		}
		c.Keys.SlotBytes[slot] = 160 * (16_000 + wire.KeyBytes)
	}
	c.Keys.Count = len(c.Keys.Slots)
	c.Events = []fault.Event{
		{Name: "move", When: at(10)},
		{Name: "add", When: at(1), Do: fault.DoAddNode, Nodes: selectNodes(fault.AtAdded, 0)},
	}
	c.Events[0].Selection.Balancing = migration.RebalanceOptions{Algorithm: redisCLIAlgorithm,
		Threshold: migration.DefaultThreshold, UseEmpty: true}
	return c
}

// articleTool returns the valkey-cli behavior described in the article.
func articleTool() migration.Tool {
	tool := migration.RedisCLI()
	tool.Minimal = true
	return tool
}
