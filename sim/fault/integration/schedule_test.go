package fault_test

import (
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
	"hotslot/sim/network"
	"hotslot/sim/node"
	"hotslot/sim/operator"
	"hotslot/sim/wire"
)

const second = sim.Time(time.Second)

// run applies events to an idle cluster of three primaries with one replica each. The run
// lasts 10s, and the node timeout is 1s.
func run(t *testing.T, events ...fault.Event) *cluster.Cluster {
	t.Helper()
	c := cluster.Config{Seed: 1, Topology: client.Topology{Primaries: 3, Replicas: 1}, Duration: 10 * time.Second,
		Gossip: true, Version: "redis-7.2", Control: schema.Default[gossip.Config](), Events: events,
		Node: schema.Default[node.Config](), Network: schema.Default[network.Config](),
		Client: schema.Default[client.Config]()}
	c.Costs, _, _ = cost.Profile("redis-7.0.15")
	c.Control.NodeTimeout = time.Second
	cl := cluster.New(c)
	if err := cl.Run(t.Context()); err != nil {
		t.Fatal(err)
	}
	return cl
}

func primary(i int) []fault.Selector { return []fault.Selector{{Kind: fault.AtPrimary, I: i}} }

// A fault with a duration is undone when the duration elapses.
func TestFaultsEnd(t *testing.T) {
	for do, kinds := range map[fault.Do][2]wire.EventKind{
		fault.DoKill:        {wire.EventKill, wire.EventRestart},
		fault.DoCrashHost:   {wire.EventHostCrash, wire.EventRestart},
		fault.DoFreeze:      {wire.EventPause, wire.EventResume},
		fault.DoPartition:   {wire.EventPartition, wire.EventHeal},
		fault.DoDegradeLink: {wire.EventLinkChange, wire.EventHeal},
	} {
		cl := run(t, fault.Event{Do: do, Nodes: primary(1), When: fault.When{At: second}, For: 2 * time.Second})
		began, _ := cl.Timeline.First(kinds[0], 0)
		ended, _ := cl.Timeline.First(kinds[1], 0)
		if began.At != second || ended.At != 3*second || !cl.Nodes[1].Awake() || !cl.Net.Healthy() {
			t.Errorf("%s lasted from %v to %v, want 1s to 3s and a full recovery", do, began.At, ended.At)
		}
	}
}

// An event can be triggered by another event, a timeline event or an alert rule. Its
// targets are resolved when it starts.
func TestEventsWait(t *testing.T) {
	owner := []fault.Selector{{Kind: fault.AtPrimaryOfSlot, I: 0}}
	stall := func(when fault.When) fault.Event {
		return fault.Event{Name: "stall", Do: fault.DoStall, Duration: time.Millisecond, Nodes: owner, When: when}
	}
	traffic := func(above bool) *fault.Alert {
		return &fault.Alert{
			Terms: []fault.Term{{Signal: fault.Throughput, Above: above, Limit: 1}},
			For:   2 * time.Second,
		}
	}
	cl := run(t,
		fault.Event{Name: "first", Do: fault.DoKill, Nodes: owner, When: fault.When{At: second}},
		stall(fault.When{After: "first", At: 7 * second}),
		stall(fault.When{After: "election-won", At: second}),
		stall(fault.When{After: "partition"}),
		stall(fault.When{Alert: traffic(false), At: 5 * second}),
		stall(fault.When{Alert: traffic(true)}))
	won, _ := cl.Timeline.First(wire.EventElectionWon, 0)
	want := []sim.Time{
		second, 8 * second, won.At + second, sim.Never, (7 * second).Add(operator.SampleInterval), sim.Never,
	}
	if !slices.Equal(cl.Faults.StartTimes, want) {
		t.Errorf("start times = %v, want %v", cl.Faults.StartTimes, want)
	}
	if nodes := slices.Concat(cl.Faults.Targets[:3]...); !slices.Equal(nodes, []int{0, 3, 3}) {
		t.Errorf("targets = %v, want [0 3 3] (the primary, then its promoted replica)", nodes)
	}
}

// A random start time is known before the run and does not depend on other events.
func TestScheduledAt(t *testing.T) {
	events := []fault.Event{
		{Name: "other", Do: fault.DoResume, When: fault.When{Until: second}},
		{Name: "cut", Do: fault.DoPartition, Nodes: primary(0), When: fault.When{At: second, Until: 2 * second}},
		{Name: "over", Do: fault.DoHeal, EndsEvent: "cut", When: fault.When{After: "cut", At: second}},
	}
	healed, _ := run(t, events...).Timeline.First(wire.EventHeal, 0)
	if at, known := fault.ScheduledAt(events[1:], 1, "over"); !known || at != healed.At || at <= 2*second {
		t.Errorf("ScheduledAt = %v, %v; want the heal time %v, which must be after 2s", at, known, healed.At)
	}
}

// An event repeats until the run ends or its count is reached. Each occurrence draws its
// own length.
func TestOccurrences(t *testing.T) {
	for times, want := range map[int]int{0: 5, 3: 3} {
		e := fault.Event{Name: "stall", When: fault.When{At: second}, Random: fault.Random{MaxCount: times,
			Every: sim.Constant(2 * time.Second), Duration: sim.Distribution{Shape: sim.ShapeUniform, B: time.Second}}}
		all := fault.Occurrences([]fault.Event{e}, 1, 10*second)
		if len(all) != want || all[want-1].When.At != sim.Time(2*want-1)*second || all[0].Duration == all[1].Duration {
			t.Errorf("times=%d: unexpected occurrences %+v", times, all)
		}
	}
}

func TestDeadNodeRefusesCommands(t *testing.T) {
	replica := []fault.Selector{{Kind: fault.AtReplica}}
	cl := run(t, fault.Event{Do: fault.DoKill, Nodes: replica, When: fault.When{At: second}},
		fault.Event{Do: fault.DoTakeover, Nodes: replica, When: fault.When{At: 2 * second}})
	if e, _ := cl.Timeline.First(wire.EventRefused, 0); e.A != int64(wire.NodeNotRunning) || cl.OwnerOf(0) != 0 {
		t.Errorf("got event %+v and slot 0 owned by node %d; want a rejected command and node 0", e, cl.OwnerOf(0))
	}
}
