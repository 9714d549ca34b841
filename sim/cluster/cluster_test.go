package cluster

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/checker"
	"hotslot/sim/client"
	"hotslot/sim/clientstats"
	"hotslot/sim/fault"
	"hotslot/sim/keyspace"
	"hotslot/sim/wire"
)

// withOperations returns a cluster that runs for about 1ms and starts an operation at
// each of the given times.
func withOperations(times ...sim.Time) *Cluster {
	c := Config{Topology: client.Topology{Primaries: 1}, Client: client.Config{Processes: 1},
		Keys: keyspace.Dataset{Count: 1}, Duration: time.Millisecond - 1}
	return withArrivals(c, times...)
}

// withArrivals returns the cluster for c, which starts an operation at each of the given times.
func withArrivals(c Config, times ...sim.Time) *Cluster {
	addClosedLoop(&c, 0, 0, func(uint64, *wire.Op) {})
	c.Workloads[0].Arrivals = arrivalFunc(func() sim.Time {
		if len(times) == 0 {
			return sim.Never
		}
		next := times[0]
		times = times[1:]
		return next
	})
	return New(c)
}

// No operation starts at the end of the measurement or later, and the run goes on until the last one has ended.
func TestRunFollowsTheLastOperation(t *testing.T) {
	const end = sim.Time(time.Millisecond - 1)
	c := Config{Topology: client.Topology{Primaries: 1}, Client: client.Config{Processes: 1},
		Keys: keyspace.Dataset{Count: 1}, Duration: time.Duration(end)}
	c.Network.Latency = sim.Constant(time.Millisecond)
	cl := withArrivals(c, end-1, end, end+1)
	run(t, cl)
	if r := cl.Recorders[0]; r.Started != 1 || r.Latency.Count() != 1 || r.Measured.Completed != 0 {
		t.Errorf("%d started, %d have a latency, %d count as throughput; want 1, 1, 0",
			r.Started, r.Latency.Count(), r.Measured.Completed)
	}
}

func TestRunStopsWhenCanceled(t *testing.T) {
	ctx, cancel := context.WithCancel(context.Background())
	cl := withOperations(0, sim.Time(time.Millisecond/2), sim.Time(time.Millisecond-2))
	cl.Sched.Trace = func(at sim.Time, _ sim.ActorID, _ *wire.Message) {
		if at > 0 {
			cancel()
		}
	}
	if err := cl.Run(ctx); !errors.Is(err, context.Canceled) {
		t.Errorf("Run returned unexpected error %v", err)
	}
	if got := cl.Recorders[0].Started; got != 2 {
		t.Errorf("started %d operations, want 2", got)
	}
}

// Each end-of-run check must detect the inconsistency it was written for.
func TestViolations(t *testing.T) {
	for _, tt := range []struct {
		want   string
		tamper func(cl *Cluster)
	}{
		{"operations started", func(cl *Cluster) { cl.Recorders[0].Started++ }},
		{"messages are in use", func(cl *Cluster) { cl.Sched.New() }},
		{"negative time", func(cl *Cluster) { cl.Recorders[0].Latency.Record(0, &clientstats.Breakdown{Network: -1}) }},
		{"latencies add up", func(cl *Cluster) {
			cl.Recorders[0].Latency.Record(0, &clientstats.Breakdown{Network: time.Hour})
		}},
		{"was busy for", func(cl *Cluster) { cl.Nodes[0].Usage().Busy = time.Second }},
	} {
		cl := withOperations(0, 10, 20)
		run(t, cl)
		tt.tamper(cl)
		var v *checker.Violation
		if err := cl.Check(); !errors.As(err, &v) || !strings.Contains(err.Error(), tt.want) ||
			v.At != cl.Span.To {
			t.Errorf("Check() = %v, want an error containing %q", err, tt.want)
		}
	}
}

func TestRunTooLarge(t *testing.T) {
	cl := withOperations(0)
	cl.Sched.Trace = func(sim.Time, sim.ActorID, *wire.Message) { panic(sim.ErrTooManyMessages) }
	if err := cl.Run(context.Background()); !errors.Is(err, ErrTooLarge) {
		t.Errorf("Run returned unexpected error %v", err)
	}
	cl = withOperations(0)
	cl.Sched.Trace = func(sim.Time, sim.ActorID, *wire.Message) { panic("simulator bug") }
	defer func() {
		if r := recover(); r != "simulator bug" {
			t.Errorf("recovered %v, want the original panic value", r)
		}
	}()
	cl.Run(context.Background())
}

func TestNodeName(t *testing.T) {
	cl := New(Config{
		Topology: client.Topology{Primaries: 2, Replicas: 2},
		Client:   client.Config{Processes: 1},
		Duration: 1,
	})
	for id, want := range []string{
		"primary 0", "primary 1", "replica 0.0", "replica 0.1", "replica 1.0", "replica 1.1",
	} {
		if got := cl.NodeName(id); got != want {
			t.Errorf("NodeName(%d) = %s, want %s", id, got, want)
		}
	}
}

// Running in steps must give the same result as running all at once, and observers must
// see each event during the step in which it happens.
func TestRunUntil(t *testing.T) {
	c := idleConfig(1, time.Second, 10*time.Second)
	c.Events = []fault.Event{{Name: "kill", When: at(2), Do: fault.DoKill, Nodes: selectNodes(fault.AtPrimary, 0)}}
	once, stepped := New(c), New(c)
	run(t, once)
	var failed sim.Time
	stepped.Observe(func(e wire.Event) {
		if e.Kind == wire.EventFAIL && failed == 0 {
			failed = e.At
		}
	})
	for failed == 0 {
		if err := stepped.RunUntil(stepped.Sched.Now().Add(70 * time.Millisecond)); err != nil {
			t.Fatal(err)
		}
	}
	if now := stepped.Sched.Now(); now < failed || now.Sub(failed) > 70*time.Millisecond {
		t.Errorf("at %v: observed FAIL at %v, want it within the last step", now, failed)
	}
	run(t, stepped)
	if a, b := once.Sched.Fingerprint(), stepped.Sched.Fingerprint(); a != b || !slices.Equal(once.BufferedWrites,
		stepped.BufferedWrites) {
		t.Errorf("stepped run differs from single run: fingerprints %x and %x", b, a)
	}
}
