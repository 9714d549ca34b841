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

// threePrimaries is W3 of the benchmark: 240,000 operations a second, Poisson, on 100,000 keys chosen uniformly, three
// nodes that take 10 µs for each, and 100 µs of network each way.
func threePrimaries(tb testing.TB, duration time.Duration, network network.Config) Config {
	tb.Helper()
	c := setup(tb, 3, workloads.Spec{Kind: "keys", KeyPattern: "key:%016d", Count: 100_000, Rate: 240_000,
		Mix: []workloads.Share{{Command: "get", Share: 1}}, ValueSize: 100})
	c.Client.Processes, c.Network, c.Duration = 10, network, duration
	return c
}

// BenchmarkThreePrimaries measures one operation, with all statistics on: to be held against the bare event loop in C++
// (bench/base.cpp), which needs one heap operation for each of four events. Where a slot has moved, the others should
// cost as much as where none has.
func BenchmarkThreePrimaries(b *testing.B) {
	constant := network.Config{OneWay: sim.Constant(100 * time.Microsecond)}
	for _, bb := range []struct {
		name    string
		network network.Config
		gossip  bool
		events  []fault.Event
	}{
		{"constant", constant, false, nil},
		{"jitter", network.Config{OneWay: sim.Distribution{
			Shape: sim.ShapeShifted, A: 50 * time.Microsecond, B: 50 * time.Microsecond}}, false, nil},
		{"controlled", constant, true, nil},
		{"moved", constant, true, []fault.Event{{Name: "move", Do: fault.DoMoveSlots, Nodes: place(fault.AtPrimary, 1),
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
