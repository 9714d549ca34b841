package cluster

import (
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/fault"
	"hotslot/sim/keyspace"
	"hotslot/sim/migration"
	"hotslot/sim/slots"
)

// countedConfig moves slot 7 from 1 s to 2 s. It has 10 simulated keys, 490 that they represent, and 500 of extra data.
func countedConfig() Config {
	m := migrationSpec{slots: []slots.Range{{First: 7, Last: 7}}, keys: 10, value: 100, tool: migration.RedisCLI()}
	c := m.config()
	c.Version, c.Topology.Replicas, c.Control.NodeTimeout = "valkey-9", 1, time.Second
	c.Keys.Samples = []keyspace.Sample{{End: 10, Weight: 50}}
	c.Node.ExtraData, c.Node.ExtraKeySize = 500*slots.Count, 1
	c.Events[0].Pace.Pause = sim.Constant(10 * time.Millisecond)
	return c
}

func TestCountedKeysAreConserved(t *testing.T) {
	source, target := selectNodes(fault.AtPrimary, 0), selectNodes(fault.AtPrimary, 1)
	for name, e := range map[string]fault.Event{
		"cancel":            {Do: fault.DoInterruptMigration, EndsEvent: "move"},
		"source restarts":   {Do: fault.DoKill, Nodes: source, For: 100 * time.Millisecond, KeepData: true},
		"source fails over": {Do: fault.DoKill, Nodes: source, For: 4 * time.Second},
		"target fails over": {Do: fault.DoKill, Nodes: target, For: 4 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			c := countedConfig()
			e.Name, e.When = name, at(1.5)
			c.Events = append(c.Events, e,
				fault.Event{Name: "fix", When: at(15), Do: fault.DoClusterFix, Tool: migration.RedisCLI()})
			cl := New(c)
			run(t, cl)
			move, fix := cl.Operator.Migrations()[0], cl.Operator.Migrations()[1]
			if move.Keys < 400 || fix.Keys < 400 {
				t.Errorf("the move took %d keys and the repair %d, want about 500 each", move.Keys, fix.Keys)
			}
			for i, n := range cl.Nodes {
				got := n.SlotContents(7)
				if n.PrimaryOf() == cl.OwnerOf(7) && (got.Keys != 1000 || got.Bytes != 500*100+500) ||
					n.PrimaryOf() != cl.OwnerOf(7) && got.Keys != 0 {
					t.Errorf("%s has %+v, and the owner is node %d", cl.NodeName(i), got, cl.OwnerOf(7))
				}
			}
		})
	}
}

func TestVanishedCountedKeyViolatesAnInvariant(t *testing.T) {
	cl := New(countedConfig())
	runMigration(t, cl)
	key := cl.Nodes[1].DB().CountedSpans(7)[0].First
	for _, n := range cl.Nodes {
		n.DB().PutCounted(7, keyspace.SpanOf(key), false)
	}
	if cl.Check() == nil {
		t.Error("the checker missed it")
	}
}

func TestCountedKeysReplicateLikeSimulatedOnes(t *testing.T) {
	for _, isAtomic := range []bool{false, true} {
		var offsets [2][2]uint64 // of the source and the target
		for i, keys := range []int{1000, 10} {
			m := migrationSpec{slots: []slots.Range{{First: 7, Last: 7}}, keys: keys, value: 100,
				tool: migration.Tool{Batch: 10, Atomic: isAtomic}}
			c := m.config()
			c.Version, c.Topology.Replicas = "valkey-9", 1
			c.Keys.Samples = []keyspace.Sample{{End: 10, Weight: float64(1000 / keys)}}
			cl := New(c)
			runMigration(t, cl)
			offsets[i] = [2]uint64{cl.Nodes[0].Offset(), cl.Nodes[1].Offset()}
		}
		if offsets[0] != offsets[1] {
			t.Errorf("atomic = %v: the offsets are %d, want %d", isAtomic, offsets[1], offsets[0])
		}
	}
}
