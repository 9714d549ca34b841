package operator_test

import (
	"math"
	"slices"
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
	"hotslot/sim/operator"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// run applies events to an idle cluster of three primaries in which slots 0 to 3 hold 50
// keys each.
func run(t *testing.T, events ...fault.Event) (*cluster.Cluster, []*operator.Migration) {
	t.Helper()
	costs, _, _ := cost.Profile("redis-7.0.15")
	cl := cluster.New(cluster.Config{Topology: client.Topology{Primaries: 3}, Duration: 3 * time.Second, Events: events,
		Keys: keyspace.Dataset{Count: 200, Slots: slices.Repeat([]slots.Slot{0, 1, 2, 3}, 50),
			Values: slices.Repeat([]uint32{100}, 200)},
		Gossip: true, Version: "redis-7.2", Control: schema.Default[gossip.Config](), Costs: costs,
		Node: schema.Default[node.Config](), Client: schema.Default[client.Config](),
		Network: network.Config{Latency: sim.Constant(100 * time.Microsecond)}})
	if err := cl.Run(t.Context()); err != nil {
		t.Fatal(err)
	}
	return cl, cl.Operator.Migrations()
}

// event returns an event that targets primary 1 at the given time in milliseconds. Move
// events transfer slots 0 to 3.
func event(ms sim.Time, do fault.Do, pace operator.Pace) fault.Event {
	return fault.Event{Name: string(do), Do: do, When: fault.When{At: ms * sim.Time(time.Millisecond)},
		Nodes: []fault.Selector{{Kind: fault.AtPrimary, I: 1}}, Ranges: []slots.Range{{First: 0, Last: 3}},
		Tool: migration.RedisCLI(), Pace: pace, EndsEvent: string(fault.DoMoveSlots)}
}

// The job has 20 batches, each followed by a pause. Parallel sessions overlap their pauses.
func TestPauseAndParallel(t *testing.T) {
	for parallel, want := range map[int]time.Duration{1: 2 * time.Second, 2: time.Second, 9: time.Second / 2} {
		cl, jobs := run(t, event(100, fault.DoMoveSlots, operator.Pace{Parallel: parallel,
			Pause: sim.Constant(time.Second / 10)}))
		j := jobs[0]
		if took := j.Ended.Sub(j.Started); took < want || took > want+want/10 {
			t.Errorf("%d sessions took %v, want slightly more than %v", parallel, took, want)
		}
		if j.Moved != 4 || j.Keys != 200 || j.Commands[wire.MIGRATE] != 20 || cl.OwnerOf(3) != 1 {
			t.Errorf("%d sessions: got %+v, want 4 slots and 200 keys moved in 20 batches", parallel, j)
		}
	}
}

// An interrupted job leaves its slots open, and redis-cli refuses to rebalance until a fix
// completes the moves.
func TestInterruptAndFix(t *testing.T) {
	pace := operator.Pace{Parallel: 2, Pause: sim.Constant(100 * time.Millisecond)}
	cl, jobs := run(t, event(100, fault.DoMoveSlots, pace), event(250, fault.DoInterruptMigration, pace),
		event(500, fault.DoRebalance, pace), event(1000, fault.DoClusterFix, pace))
	if j := jobs[0]; !j.Stopped || j.Moved != 0 || j.Keys != 40 {
		t.Errorf("interrupted job = %+v, want it stopped after 40 keys and 0 slots", j)
	}
	if reason := jobs[1].StopReason; reason != "slot 0 is open at primary 0" {
		t.Errorf("rebalance was refused with %q, want an open-slot error", reason)
	}
	if j := jobs[2]; j.Moved != 2 || cl.OpenSlots() != 0 || cl.LocateKeys().Stranded != 0 {
		t.Errorf("%d slots are open after fix %+v, want 2 fixed and none open", cl.OpenSlots(), j)
	}
}

// A job stops at its first failure, and a command to a frozen node times out.
func TestTargetFails(t *testing.T) {
	for _, tt := range []struct {
		do      fault.Do
		verdict wire.Status
	}{
		{fault.DoKill, wire.ConnectionError},
		{fault.DoFreeze, wire.Timeout},
	} {
		move := event(500, fault.DoMoveSlots, operator.Pace{})
		move.Tool.ReplyTimeout = time.Second
		cl, jobs := run(t, event(100, tt.do, operator.Pace{}), move)
		if j := jobs[0]; j.Failures != 1 || j.FirstFailure.Status != tt.verdict || cl.OwnerOf(0) != 0 {
			t.Errorf("%+v: got %d failures, the first with status %v", tt, j.Failures, j.FirstFailure.Status)
		}
	}
}

// Each sample covers only the preceding second.
func TestMonitorSeesBusyPrimary(t *testing.T) {
	stall := event(1250, fault.DoStall, operator.Pace{})
	stall.Duration = 600 * time.Millisecond
	cl, _ := run(t, stall)
	for at, want := range map[time.Duration]float64{time.Second: 0, 2 * time.Second: 0.6, 3 * time.Second: 0} {
		sample := cl.Faults.Monitor.Current(sim.Time(at))
		if math.Abs(sample.UtilizationMax-want) > 0.01 || math.Abs(sample.UtilizationMean-want/3) > 0.01 {
			t.Errorf("at %v: got %+v, want utilization %v on one of three primaries", at, sample, want)
		}
	}
}
