package client_test

import (
	"context"
	"math"
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/client"
	"hotslot/sim/cluster"
	"hotslot/sim/keyspace"
	"hotslot/sim/network"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// newCluster returns a cluster of two primaries that runs for a second. Commands
// cost nothing and a round trip takes 200 µs.
func newCluster(c client.Config, workloads ...client.Workload) *cluster.Cluster {
	c.Processes, c.Cores, c.MaxRedirects = max(1, c.Processes), 1, 5
	return cluster.New(cluster.Config{Topology: client.Topology{Primaries: 2}, Client: c, Workloads: workloads,
		Network: network.Config{Latency: sim.Constant(100 * time.Microsecond)},
		Keys:    keyspace.Dataset{Count: slots.Count}, Duration: time.Second})
}

func run(t *testing.T, cl *cluster.Cluster) *cluster.Cluster {
	t.Helper()
	if err := cl.Run(context.Background()); err != nil {
		t.Fatal(err)
	}
	return cl
}

// scripted returns an open-loop workload of operations in the syntax of TestTranscripts.
func scripted(t *testing.T, ops ...string) client.Workload {
	t.Helper()
	s := new(script)
	for _, op := range ops {
		if err := s.add(op); err != nil {
			t.Fatal(err)
		}
	}
	return client.Workload{Source: s, Arrivals: s}
}

// Spending 1 ms on a slot map every 10 ms keeps a process 10% busy.
func TestSlotMapCPUTime(t *testing.T) {
	cl := run(t, newCluster(client.Config{
		Processes:       4,
		RefreshInterval: 10 * time.Millisecond,
		CPUPerSlotMap:   time.Millisecond,
	}))
	if got := cl.Client.Processors.Utilization(cl.Client.Config().SharedProcesses()); math.Abs(got-0.1) > 0.01 {
		t.Errorf("utilization = %.3f, want 0.1", got)
	}
}

// With an 800 µs think time, each worker completes one pipeline per millisecond.
func TestClosedLoop(t *testing.T) {
	for _, pipeline := range []int{1, 4} {
		cl := run(t, newCluster(client.Config{Processes: 2}, client.Workload{Source: new(steadyLoad), Workers: 3,
			Pipeline: pipeline, ThinkTime: sim.Constant(800 * time.Microsecond)}))
		if got, want := int(cl.Recorders[0].Started), 3*1000*pipeline; got != want {
			t.Errorf("pipeline %d: %d operations started, want %d", pipeline, got, want)
		}
	}
}

func TestThenExpire(t *testing.T) {
	workload := func() client.Workload {
		d := scripted(t, "1ms:mset:1+1+16000")
		d.Batch = client.Batching{Split: client.SplitSlot, ThenExpire: true}
		return d
	}
	cl := run(t, newCluster(client.Config{}, workload()))
	r := cl.Recorders[0]
	commands := r.Measured.Commands[wire.ReadOp] + r.Measured.Commands[wire.WriteOp]
	if commands != 5 || r.Measured.RoundTrips != 2 || r.Latency.Max() != 400*time.Microsecond {
		t.Errorf("got %d commands and %d round trips in %v, want 2 MSETs and 3 EXPIREs in 2 round trips and 400µs",
			commands, r.Measured.RoundTrips, r.Latency.Max())
	}

	// A crash between the MSETs and the EXPIREs leaves the keys without a TTL.
	cl = newCluster(client.Config{}, workload())
	cl.Sched.Run(sim.Time(1050 * time.Microsecond))
	cl.Client.Crash(cl.Sched.Now(), 0)
	if run(t, cl); cl.Client.KeysWithoutTTL() != 3 || cl.Recorders[0].Failed[wire.ConnectionError] != 1 {
		t.Errorf("after a crash, %d keys have no TTL and %d operations failed, want 3 and 1",
			cl.Client.KeysWithoutTTL(), cl.Recorders[0].Failed[wire.ConnectionError])
	}
}

func TestSamplers(t *testing.T) {
	cl := run(t, newCluster(client.Config{Processes: 2, Sampler: cache.Sampler{Counters: 4, SampleRatio: 1}},
		scripted(t, "1ms:get:7", "2ms:get:7", "3ms:get:9")))
	hottest, share := cl.Client.Samplers.Hottest(1)
	want := (client.SampledKey{Key: 7, Estimated: 2.0 / 3, Actual: 2.0 / 3})
	if len(hottest) != 1 || hottest[0] != want || share != want.Actual {
		t.Errorf("Sampled(1) = %v, %v, want %v", hottest, share, want)
	}
}
