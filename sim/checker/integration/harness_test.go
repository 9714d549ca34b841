package checker_test

import (
	"testing"
	"time"

	"hotslot/internal/scenario/schema"
	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/cluster"
	"hotslot/sim/cost"
	"hotslot/sim/fault"
	"hotslot/sim/gossip"
	"hotslot/sim/keyspace"
	"hotslot/sim/migration"
	"hotslot/sim/network"
	"hotslot/sim/node"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// The test data set has numKeys keys. All of them are in testSlot, which primary 0 owns.
const (
	numKeys  = 4
	testSlot = slots.Slot(100)
)

// newConfig returns an idle cluster of three primaries with one replica each and a node
// timeout of one second.
func newConfig(duration time.Duration, events ...fault.Event) cluster.Config {
	costs, _, _ := cost.Profile("redis-7.0.15")
	c := cluster.Config{
		Seed: 7, Topology: client.Topology{Primaries: 3, Replicas: 1}, Costs: costs, Duration: duration, Events: events,
		Gossip: true, Version: "redis-7.2", Control: schema.Default[gossip.Config](),
		Node:    node.Config{MaxWritePerCycle: 64 << 10, Replication: schema.Default[node.Replication]()},
		Network: network.Config{Latency: sim.Constant(100 * time.Microsecond)},
		Client: client.Config{Processes: 1, InitialSlotMap: client.SlotMapCurrent, ReadFrom: client.FromPrimary,
			MaxRedirects: 5},
		Keys: keyspace.Dataset{Count: numKeys, SlotBytes: make([]int64, slots.Count)},
	}
	c.Control.NodeTimeout = time.Second
	for range numKeys {
		c.Keys.Slots, c.Keys.Values = append(c.Keys.Slots, testSlot), append(c.Keys.Values, 100)
		c.Keys.SlotBytes[testSlot] += 100 + wire.KeyBytes
	}
	return c
}

// A repeater generates the same single-key command over and over.
type repeater struct {
	load    int
	command wire.Command
	key     wire.Key
}

func (r repeater) Op(n uint64, op *wire.Op) {
	*op = wire.Op{ID: wire.NewOpID(r.load, n), Command: r.command, Key: r.key, Slot: testSlot, Keys: 1, ValueBytes: 100}
	if r.command.Writes() {
		op.Kind = wire.WriteOp
	}
}

func (repeater) Keys(_ wire.Op, keys []wire.KeyRef) []wire.KeyRef { return keys }

// addWorker adds a closed-loop worker that repeats command with 10 ms of think time.
func addWorker(c *cluster.Config, command wire.Command, key wire.Key) {
	load := len(c.Workloads)
	c.Workloads = append(c.Workloads, client.Workload{Number: load, Source: repeater{load, command, key}, Workers: 1,
		ThinkTime: sim.Constant(10 * time.Millisecond)})
}

func seconds(s float64) sim.Time { return sim.Time(s * float64(time.Second)) }

// onPrimary returns an event that applies action to primary i, at a time in seconds.
func onPrimary(at float64, action fault.Do, i int) fault.Event {
	return fault.Event{Name: string(action), When: fault.When{At: seconds(at)}, Do: action,
		Nodes: []fault.Selector{{Kind: fault.AtPrimary, I: i}}}
}

// moveTestSlot returns an event that migrates testSlot to primary 1 after one second.
func moveTestSlot() fault.Event {
	e := onPrimary(1, fault.DoMoveSlots, 1)
	e.Ranges, e.Tool = []slots.Range{{First: testSlot, Last: testSlot}}, migration.RedisCLI()
	return e
}

// run simulates c to the end. It fails the test if an invariant is violated.
func run(t *testing.T, c cluster.Config) *cluster.Cluster {
	t.Helper()
	cl := cluster.New(c)
	if err := cl.Run(t.Context()); err != nil {
		t.Fatal(err)
	}
	return cl
}
