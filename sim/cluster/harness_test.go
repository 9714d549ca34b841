package cluster

import (
	"context"
	"slices"
	"testing"
	"time"

	"hotslot/internal/scenario/schema"
	"hotslot/sim"
	"hotslot/sim/checker"
	"hotslot/sim/client"
	"hotslot/sim/cost"
	"hotslot/sim/fault"
	"hotslot/sim/gossip"
	"hotslot/sim/keyspace"
	"hotslot/sim/network"
	"hotslot/sim/node"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// oneWay is how long the network takes in these tests, each way.
const oneWay = 100 * time.Microsecond

// setup returns a run of some workloads on a cluster of round-100k nodes, without a control plane.
func setup(tb testing.TB, primaries int, specs ...workloads.Spec) Config {
	tb.Helper()
	costs, _, _ := cost.Profile("round-100k")
	c := Config{
		Seed: 1, Shape: client.Shape{Primaries: primaries}, Costs: costs,
		Node: node.Config{WriteBytesMax: 64 << 10}, Network: network.Config{OneWay: sim.Constant(oneWay)},
		Client: client.Config{Processes: 1, ReadFrom: client.FromPrimary, MaxRedirects: 5,
			OnMoved: client.MovedPatch, SlotMap: client.SlotMapCurrent, Cores: 1},
	}
	for i, spec := range specs {
		spec.Name = "load"
		w, err := workloads.Build(spec, primaries, workloads.NewCache())
		if err != nil {
			tb.Fatal(err)
		}
		l := w.Loads(c.Seed, i*workloads.LoadsMax, wire.Key(c.Keys.Count))[0]
		d := client.Demand{Number: l.Number, Source: l.Source, Workers: l.Workers, Think: l.Think, Pipeline: l.Pipeline}
		if l.Arrivals != nil {
			d.Arrivals = l.Arrivals
		}
		c.Demands = append(c.Demands, d)
		c.Keys.Count += w.Keys().Len()
		c.Keys.Slots = append(c.Keys.Slots, w.Keys().Slots...)
	}
	return c
}

// redis returns a run of redis-server 7 with all its timers, and of keys of 100 bytes that nobody asks for.
func redis(shape client.Shape, keys int, duration time.Duration) Config {
	costs, _, _ := cost.Profile("redis-7.0.15")
	c := Config{
		Seed: 1, Shape: shape, Costs: costs, Duration: duration,
		Gossip: true, Version: "redis-7.2", Control: schema.Default[gossip.Config](),
		Node:    node.Config{WriteBytesMax: 64 << 10, Replication: schema.Default[node.Replication]()},
		Network: network.Config{OneWay: sim.Constant(oneWay)},
		Client: client.Config{Processes: 4, SlotMap: client.SlotMapCurrent, ReadFrom: client.FromPrimary,
			MaxRedirects: 5},
		Keys: keyspace.Dataset{Values: slices.Repeat([]uint32{100}, keys), SlotBytes: make([]int64, slots.Count)},
	}
	for ; c.Keys.Count < keys; c.Keys.Count++ {
		c.Keys.Slots = append(c.Keys.Slots, slotOfKey(wire.Key(c.Keys.Count)))
	}
	return c
}

func slotOfKey(key wire.Key) slots.Slot { return slots.Slot(sim.Mix(uint64(key)) % slots.Count) }

// controlled returns a run of three primaries with a replica each, on which nothing is asked for.
func controlled(seed uint64, timeout, duration time.Duration) Config {
	c := redis(client.Shape{Primaries: 3, Replicas: 1}, 1, duration)
	c.Seed, c.Version, c.Control.NodeTimeout, c.Node.ReplDisklessSyncDelay = seed, "redis-7.0", timeout, 0
	return c
}

// A source is operations as a function sets them: each asks for key 0 unless it says something else.
type source struct {
	load int
	set  func(n uint64, op *wire.Op)
}

func (s source) Op(n uint64, op *wire.Op) {
	*op = wire.Op{ID: wire.NewOpID(s.load, n), Keys: 1, ValueBytes: 100}
	s.set(n, op)
	if op.Command.Writes() {
		op.Kind = wire.WriteOp
	}
}

// Keys returns the keys of an operation that has two.
func (source) Keys(_ wire.Op, keys []wire.KeyRef) []wire.KeyRef {
	return append(keys, wire.KeyRef{Key: 0}, wire.KeyRef{Key: 1})
}

// ask has so many workers carry out the operations that a function sets, with a pause between two.
func ask(c *Config, workers int, think time.Duration, set func(n uint64, op *wire.Op)) {
	c.Demands = append(c.Demands, client.Demand{Number: len(c.Demands), Source: source{len(c.Demands), set},
		Workers: workers, Think: sim.Constant(think)})
}

// arrivals are instants at which operations begin.
type arrivals func() sim.Time

func (next arrivals) Next() sim.Time { return next() }

// askEvery has somebody send a command with a key every so often, from the first second on.
func askEvery(c *Config, gap time.Duration, command wire.Command, key wire.Key, bytes uint32) {
	at, slot := sim.Time(time.Second).Add(-gap), c.Keys.SlotOf(key)
	c.Demands = append(c.Demands, client.Demand{Number: len(c.Demands),
		Source: source{len(c.Demands), func(_ uint64, op *wire.Op) {
			op.Command, op.Key, op.Slot, op.ValueBytes = command, key, slot, bytes
		}},
		Arrivals: arrivals(func() sim.Time { at = at.Add(gap); return at })})
}

// at returns when an event happens, in seconds.
func at(s float64) fault.When { return fault.When{At: sim.Time(s * 1e9)} }

func place(kind fault.PlaceKind, i int) []fault.Place { return []fault.Place{{Kind: kind, I: i}} }

// run runs a cluster to its end, where it is checked.
func run(tb testing.TB, cl *Cluster) {
	tb.Helper()
	if err := cl.Run(context.Background()); err != nil {
		tb.Fatal(err)
	}
}

// first returns when the first event of a kind is, from an instant on.
func first(tb testing.TB, cl *Cluster, kind wire.EventKind, from sim.Time) sim.Time {
	tb.Helper()
	e, ok := cl.Timeline.First(kind, from)
	if !ok {
		tb.Fatalf("no %v", kind)
	}
	return e.At
}

// count returns how often something happened, with a reason if one is given.
func count(t *checker.Timeline, kind wire.EventKind, why wire.Reason) (n int) {
	for _, e := range t.Events {
		if e.Kind == kind && (why == wire.NoReason || e.Reason == why) {
			n++
		}
	}
	return n
}

// A connection is a client that sends commands one by one, and notes their answers.
type connection struct {
	*Cluster
	verdicts []wire.Verdict
	at       []sim.Time
}

// connect puts a connection in the place of a cluster's clients.
func connect(cl *Cluster) *connection {
	c := &connection{Cluster: cl}
	cl.Net.SetClient(sim.ActorID(len(cl.Nodes)), c)
	return c
}

// send sends a command with key 0 to a node.
func (c *connection) send(at sim.Time, to sim.ActorID, command wire.Command) {
	ref, m := c.Sched.New()
	*m = wire.Message{Command: command, Keys: 1, Value: 100}
	c.Net.ToNode(at, to, ref, m)
}

// Early notes an answer.
func (c *connection) Early(at sim.Time, m *wire.Message) bool {
	c.verdicts, c.at = append(c.verdicts, m.Verdict), append(c.at, at)
	return true
}
