package cluster

import (
	"context"
	"testing"
	"time"

	"hotslot/internal/scenario/schema"
	"hotslot/sim"
	"hotslot/sim/fault"
	"hotslot/sim/gossip"
	"hotslot/sim/migration"
	"hotslot/sim/network"
	"hotslot/sim/slots"
	"hotslot/workloads"
)

// threePrimaries returns the reference workload: Poisson arrivals at 240k ops/s, spread
// uniformly over 100,000 keys on three nodes that take 10 µs per command.
func threePrimaries(tb testing.TB, duration time.Duration, network network.Config) Config {
	tb.Helper()
	c := workloadConfig(tb, 3, workloads.Spec{Kind: "keys", KeyPattern: "key:%016d", Count: 100_000, Rate: 240_000,
		Mix: []workloads.Share{{Command: "get", Share: 1}}, ValueSize: 100})
	c.Client.Processes, c.Network, c.Duration = 10, network, duration
	return c
}

// BenchmarkThreePrimaries measures the cost of simulating one operation with all
// statistics enabled. The "moved" case shows whether migrating one slot makes operations
// on other slots more expensive to simulate.
func BenchmarkThreePrimaries(b *testing.B) {
	constant := network.Config{Latency: sim.Constant(100 * time.Microsecond)}
	for _, bb := range []struct {
		name    string
		network network.Config
		gossip  bool
		events  []fault.Event
	}{
		{"constant", constant, false, nil},
		{"jitter", network.Config{Latency: sim.Distribution{
			Shape: sim.ShapeShifted, A: 50 * time.Microsecond, B: 50 * time.Microsecond}}, false, nil},
		{"controlled", constant, true, nil},
		{"moved", constant, true,
			[]fault.Event{{Name: "move", Do: fault.DoMoveSlots, Nodes: selectNodes(fault.AtPrimary, 1),
				Ranges: []slots.Range{{First: 0, Last: 0}}, Tool: migration.RedisCLI()}}},
	} {
		b.Run(bb.name, func(b *testing.B) {
			config := threePrimaries(b, time.Duration(float64(b.N+1)/240e3*1e9)+time.Millisecond, bb.network)
			config.Gossip, config.Version, config.Control = bb.gossip, "redis-7.2", schema.Default[gossip.Config]()
			if config.Events = bb.events; len(bb.events) > 0 {
				config.Keys.Values = make([]uint32, config.Keys.Count)
				config.Keys.SlotBytes = make([]int64, slots.Count)
			}
			c := New(config)
			b.ReportAllocs()
			b.ResetTimer()
			if err := c.Run(context.Background()); err != nil {
				b.Fatal(err)
			}
			b.StopTimer()
			h := c.Recorders[0].Latency
			b.ReportMetric(float64(h.Sum().Total())/float64(h.Count())/1e3, "mean_µs")
			b.ReportMetric(float64(h.Quantile(0.99))/1e3, "p99_µs")
			b.ReportMetric(float64(h.Quantile(0.999))/1e3, "p999_µs")
			b.ReportMetric(float64(c.Sched.Events())/float64(h.Count()), "events/op")
		})
	}
}

// BenchmarkIdle measures the cost of simulating one second of an idle 1,000-node cluster.
func BenchmarkIdle(b *testing.B) {
	c := idleConfig(1, 15*time.Second, time.Hour)
	c.Topology.Primaries = 500
	cl := New(c)
	cl.Sched.Run(sim.Time(20 * time.Second))
	b.ReportAllocs()
	b.ResetTimer()
	cl.Sched.Run(sim.Time(20*time.Second) + sim.Time(b.N)*sim.Time(time.Second))
}
