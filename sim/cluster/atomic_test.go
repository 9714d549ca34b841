package cluster

import (
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/checker"
	"hotslot/sim/fault"
	"hotslot/sim/migration"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// The article on atomic migration (valkey.io, atomic-slot-migration) moves 4096 slots of 160 values of 16 KB each from
// three primaries to a fourth, and back, on an idle cluster: key by key in 102.1 s, and 80.3 s back, atomically in 10.7
// s, and 9.5 s back. Its nodes are spread over the zones of a region, and its tool is in one of them. That is why the
// way back is shorter: the primary that gives all the slots away is near the tool.
func TestArticleOnAtomicMigration(t *testing.T) {
	if testing.Short() {
		t.Skip("moves ten gigabytes twice")
	}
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
			c := article()
			e := &c.Events[0]
			e.Do, e.Tool = m.do, m.tool
			if m.do == fault.DoDrain {
				c.Shape.Primaries, c.Events = 4, c.Events[:1]
				e.Nodes = place(fault.AtPrimary, 3)
			}
			c.Duration = time.Duration((m.seconds*1.3 + 20) * float64(time.Second))
			cl := New(c)
			run(t, cl)
			g := cl.Operator.Migrations()[0]
			if g.Ended == sim.Never || g.Stopped || g.Moved != 4096 {
				t.Fatalf("%d slots have moved: %+v", g.Moved, g)
			}
			took := g.Ended.Sub(g.Began)
			if !near(took, m.seconds*1e6, 0.15) {
				t.Errorf("%v, measured were %v s", took, m.seconds)
			}
			if p := cl.Places(); p != (checker.Places{}) {
				t.Errorf("%+v", p)
			}
		})
	}
}

// article returns the cluster of the article.
func article() Config {
	x := move{tool: migration.RedisCLI()}
	c := x.config()
	c.Version = "valkey-9"
	near, far := sim.Constant(50*time.Microsecond), sim.Constant(150*time.Microsecond)
	c.Network.Zones = [][]sim.Distribution{{near, far, far}, {far, near, far}, {far, far, near}}
	c.Placement.Zones = 3 // the fourth primary is in that of the first, and of the tool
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
		{Name: "add", When: at(1), Do: fault.DoAdd, Nodes: place(fault.AtAdded, 0)},
	}
	c.Events[0].Selection.Balancing = migration.Rebalancing{Rules: migration.DefaultRules(),
		Threshold: migration.DefaultThreshold, UseEmpty: true}
	return c
}

// articleTool is valkey-cli as the article has it.
func articleTool() migration.Tool {
	tool := migration.RedisCLI()
	tool.Thrifty = true
	return tool
}
