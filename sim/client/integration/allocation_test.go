package client_test

import (
	"cmp"
	"context"
	"runtime"
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/client"
	"hotslot/sim/cluster"
	"hotslot/sim/keyspace"
	"hotslot/sim/network"
	"hotslot/sim/wire"
)

// steadyLoad issues a GET of key 0 every 10 µs.
type steadyLoad struct{ last sim.Time }

func (s *steadyLoad) Op(n uint64, op *wire.Op) { *op = wire.Op{ID: wire.NewOpID(0, n), Keys: 1} }

func (s *steadyLoad) Keys(wire.Op, []wire.KeyRef) []wire.KeyRef { return nil }

func (s *steadyLoad) Next() sim.Time {
	s.last += sim.Time(10 * time.Microsecond)
	return s.last
}

// After warm-up, operations do not allocate, however often they fail. The test
// allows one allocation per 500 operations for growing buffers.
func TestAttemptsAllocateNothing(t *testing.T) {
	for name, c := range map[string]client.Config{
		"retries": {Retries: 3, RetryBackoff: 50 * time.Microsecond, RefreshOnError: true},
		"timeouts": {Timeout: 250 * time.Microsecond, Retries: 2, RetryOn: []string{"TIMEOUT"}, Connections: 50,
			Pool: client.Pool{Blocking: true}},
		"refreshes": {RefreshOnError: true, RefreshInterval: time.Millisecond},
		"stateless": {Stateless: true, Retries: 1},
		"cached": {
			Cache: cache.Config{Entries: 10, TTL: sim.Constant(50 * time.Microsecond), Cost: time.Microsecond},
		},
		"coalesced": {Cache: cache.Config{Coalesce: cache.CoalesceWait, Cost: time.Microsecond}},
	} {
		load := new(steadyLoad)
		c.Processes, c.MaxRedirects, c.InitialSlotMap, c.OnMoved = 4, 5, client.SlotMapCurrent, client.MovedPatch
		c.ReadFrom = cmp.Or(c.ReadFrom, client.FromAny)
		length := 200 * time.Millisecond
		if c.Timeout > 0 {
			length = time.Second // long enough for retransmissions, which take at least 200 ms
		}
		cl := cluster.New(cluster.Config{
			Topology:  client.Topology{Primaries: 2, Replicas: 1},
			Client:    c,
			Keys:      keyspace.Dataset{Count: 1},
			Network:   network.Config{Latency: sim.Constant(100 * time.Microsecond)},
			Duration:  length,
			Workloads: []client.Workload{{Source: load, Arrivals: load}},
		})
		cl.Net.SetClient(sim.ActorID(len(cl.Nodes)), &errorInjector{cl.Client})
		if c.Timeout > 0 {
			cl.Net.AddFault(network.Fault{A: network.Side{Nodes: []bool{true, true}},
				B: network.Side{Processes: []bool{true, true, true, true}}, OneWay: true, Loss: 1. / 16})
		}
		cl.Sched.Run(sim.Time(length / 2))
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		cl.Sched.Run(sim.Time(length) - 1)
		runtime.ReadMemStats(&after)
		if n, ops := after.Mallocs-before.Mallocs, cl.Recorders[0].Started/2; n > ops/500 {
			t.Errorf("%s: %d allocations in %d operations", name, n, ops)
		}
		if err := cl.Run(context.Background()); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// An errorInjector turns half of all replies into errors.
type errorInjector struct{ *client.Client }

func (r *errorInjector) TryComplete(at sim.Time, m *wire.Message) bool {
	switch draw := sim.Mix(m.DrawIndex()) % 16; {
	case draw < 4:
		m.Status = wire.ConnectionError
	case draw < 8:
		m.Status = wire.ClusterDown
	}
	return r.Client.TryComplete(at, m)
}
