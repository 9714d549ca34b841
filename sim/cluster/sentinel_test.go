package cluster

import (
	"cmp"
	"testing"
	"time"

	"hotslot/internal/scenario/schema"
	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/cost"
	"hotslot/sim/fault"
	"hotslot/sim/node"
	"hotslot/sim/sentinel"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// watchedRun runs a primary with two replicas and three Sentinels, to which events happen.
func watchedRun(t *testing.T, seed uint64, length time.Duration, s sentinel.Config, events ...fault.Event) *Cluster {
	t.Helper()
	cl := New(watched(t, seed, length, s, events...))
	if err := cl.Run(t.Context()); err != nil {
		t.Fatalf("seed %d: %v", seed, err)
	}
	return cl
}

// watched returns what watchedRun runs. Clients read and write, and try again what fails.
func watched(t *testing.T, seed uint64, length time.Duration, s sentinel.Config, events ...fault.Event) Config {
	t.Helper()
	c := setup(t, 1, workloads.Spec{Kind: "keys", KeyPattern: "k:%d", Count: 100, Rate: 50, ValueSize: 100,
		By: slots.Modula, Mix: []workloads.Share{{Command: "get", Share: 0.5}, {Command: "set", Share: 0.5}}})
	c.Costs, _, _ = cost.Profile("redis-7.0.15")
	c.Shape = client.Shape{Primaries: 1, Replicas: 2, By: slots.Modula, Sentinels: 3}
	c.Node.Replication = schema.Default[node.Replication]()
	c.Client.Processes, c.Client.Timeout, c.Client.Retries = 4, time.Second, int(seed%3)
	c.Client.RetryBackoff, c.Client.ListensToSentinels = 100*time.Millisecond, seed%4 > 0
	s.DownAfter, s.FailoverTimeout, s.ParallelSyncs = cmp.Or(s.DownAfter, 2*time.Second), 5*time.Second, 1
	c.Seed, c.Duration, c.Gossip, c.Version, c.Sentinel, c.Events = seed, length, true, "redis-7.2", s, events
	return c
}

func TestSentinelsReplaceThePrimary(t *testing.T) {
	for name, do := range map[string]fault.Do{"killed": fault.DoKill, "lost": fault.DoLose, "frozen": fault.DoFreeze} {
		cl := watchedRun(t, 1, 200*time.Second, sentinel.Config{}, fault.Event{Name: "e", When: at(5), Do: do,
			Nodes: place(fault.AtPrimary, 0), For: 10 * time.Second})
		promoted := cl.OwnerOf(0)
		if promoted == 0 || cl.Nodes[0].PrimaryOf() != promoted || !cl.Nodes[promoted].Serving() {
			t.Errorf("%s: node %d is the primary, and node 0 follows node %d", name, promoted, cl.Nodes[0].PrimaryOf())
		}
		if n := count(&cl.Timeline, wire.EventSwitchPrimary, 0); n != 3 {
			t.Errorf("%s: %d Sentinels have switched", name, n)
		}
		if cl.Outage.Longest < 2*time.Second || cl.Outage.Longest > 4*time.Second {
			t.Errorf("%s: nobody was primary for %v", name, cl.Outage.Longest)
		}
	}
}

// With one Sentinel there is no quorum. With a quorum of one it finds the primary down all
// the same, but no majority elects it.
func TestSentinelsNeedAMajority(t *testing.T) {
	events := []fault.Event{
		{Name: "a", When: at(1), Do: fault.DoKill, Nodes: place(fault.AtSentinel, 0)},
		{Name: "b", When: at(1), Do: fault.DoKill, Nodes: place(fault.AtSentinel, 1)},
		{Name: "c", When: at(5), Do: fault.DoKill, Nodes: place(fault.AtPrimary, 0)},
	}
	cl := watchedRun(t, 1, 60*time.Second, sentinel.Config{}, events...)
	if l := &cl.Timeline; count(l, wire.EventODown, 0) > 0 || count(l, wire.EventSDown, 0) == 0 {
		t.Error("one Sentinel of three finds the primary down by itself")
	}
	cl = watchedRun(t, 1, 60*time.Second, sentinel.Config{Quorum: 1}, events...)
	l := &cl.Timeline
	if n := count(l, wire.EventFailoverAborted, wire.NotElected); n < 3 || count(l, wire.EventBecamePrimary, 0) > 0 {
		t.Errorf("it has given up %d times", n)
	}
}

func TestSentinelsFindNoReplica(t *testing.T) {
	all := []fault.Place{{Kind: fault.AtPrimary}, {Kind: fault.AtReplica}, {Kind: fault.AtReplica, J: 1}}
	cl := watchedRun(t, 1, 20*time.Second, sentinel.Config{}, fault.Event{Name: "e", When: at(5), Do: fault.DoKill,
		Nodes: all})
	if count(&cl.Timeline, wire.EventFailoverAborted, wire.NoGoodReplica) == 0 {
		t.Error("somebody was promoted")
	}
}

// A primary that is cut off with a Sentinel stays one until that hears of the other.
func TestSentinelsOnTwoSides(t *testing.T) {
	cl := watchedRun(t, 1, 200*time.Second, sentinel.Config{}, fault.Event{Name: "cut", When: at(5),
		Do:    fault.DoPartition,
		Nodes: []fault.Place{{Kind: fault.AtPrimary}, {Kind: fault.AtSentinel}}, For: 20 * time.Second})
	primaries := 0
	for _, e := range cl.Timeline.Events {
		if e.Kind == wire.EventBecameReplica && e.Node == 0 && e.At < sim.Time(25*time.Second) {
			t.Errorf("the old primary gives up at %v", e.At)
		}
		if e.Kind == wire.EventBecamePrimary {
			primaries++
		}
	}
	if primaries != 1 || cl.OwnerOf(0) == 0 {
		t.Errorf("%d promotions", primaries)
	}
}

// A Sentinel whose timer has been paused looks on for half a minute.
func TestSentinelTilts(t *testing.T) {
	cl := watchedRun(t, 1, 60*time.Second, sentinel.Config{},
		fault.Event{Name: "e", When: at(5), Do: fault.DoFreeze, Nodes: place(fault.AtSentinel, 1),
			For: 3 * time.Second})
	tilt, _ := cl.Timeline.First(wire.EventTilt, 0)
	over, ok := cl.Timeline.First(wire.EventTiltOver, 0)
	if length := over.At.Sub(tilt.At); !ok || tilt.Node != slots.Owner(len(cl.Nodes)+1) ||
		length < 30*time.Second || length > 31*time.Second {
		t.Errorf("tilt from %v to %v at node %d", tilt.At, over.At, tilt.Node)
	}
}

// Whatever happens, all is well again when it has been over for long.
func TestSentinelsRecover(t *testing.T) {
	acts := []fault.Do{fault.DoKill, fault.DoLose, fault.DoFreeze, fault.DoPartition, fault.DoRestart, fault.DoSlow,
		fault.DoCutReplication}
	places := []fault.Place{{Kind: fault.AtPrimary}, {Kind: fault.AtReplica}, {Kind: fault.AtReplica, J: 1},
		{Kind: fault.AtSentinel},
		{Kind: fault.AtSentinel, I: 1}, {Kind: fault.AtPrimaryOfSlot}, {Kind: fault.AtSentinels},
		{Kind: fault.AtClients, I: -1}}
	for seed := range uint64(30) {
		draws := sim.NewStream(seed, "test")
		var events []fault.Event
		for i := range uint64(6) {
			e := fault.Event{Name: string(rune('a' + i)), Do: acts[sim.Below(draws.Sub(0).At(i), len(acts))],
				When:     fault.When{At: sim.Time(sim.Below(draws.Sub(1).At(i), int(time.Minute)))},
				Nodes:    []fault.Place{places[sim.Below(draws.Sub(2).At(i), len(places))]},
				For:      time.Duration(sim.Below(draws.Sub(3).At(i), int(30*time.Second))) + 1,
				KeepData: draws.Sub(4).At(i)%2 == 0, Length: 2 * time.Second}
			events = append(events, e)
		}
		watchedRun(t, seed, 5*time.Minute, sentinel.Config{DownAfter: time.Duration(1+seed%2) * time.Second}, events...)
	}
}

// SENTINEL FAILOVER replaces a primary that is well, by the word of one Sentinel alone. The old one
// takes writes until it is pointed to the new one. It is refused where there is no good replica.
func TestSentinelFailover(t *testing.T) {
	ask := fault.Event{Name: "e", When: at(5), Do: fault.DoFailover, Nodes: place(fault.AtSentinel, 1)}
	cl := watchedRun(t, 1, 60*time.Second, sentinel.Config{}, ask)
	promoted := cl.OwnerOf(0)
	if promoted == 0 || cl.Nodes[0].PrimaryOf() != promoted || count(&cl.Timeline, wire.EventSDown, 0) > 0 {
		t.Errorf("node %d is the primary, and node 0 follows node %d", promoted, cl.Nodes[0].PrimaryOf())
	}
	if n := count(&cl.Timeline, wire.EventTryFailover, 0); n != 1 {
		t.Errorf("%d failovers were begun", n)
	}
	cl = watchedRun(t, 1, 20*time.Second, sentinel.Config{}, ask,
		fault.Event{Name: "f", When: at(1), Do: fault.DoKill, Nodes: []fault.Place{{Kind: fault.AtReplica},
			{Kind: fault.AtReplica, J: 1}}})
	if l := &cl.Timeline; count(l, wire.EventFailoverAborted, wire.NoGoodReplica) != 1 || cl.OwnerOf(0) != 0 {
		t.Errorf("node %d is the primary, though no replica is up", cl.OwnerOf(0))
	}
}

// Clients that do not listen to Sentinels write to the old primary until it is pointed to the new one
// and hangs up, some 10 seconds after SENTINEL FAILOVER. Then they ask a Sentinel.
func TestWhoListensToSentinels(t *testing.T) {
	for _, listens := range []bool{true, false} {
		c := watched(t, 1, 60*time.Second, sentinel.Config{}, fault.Event{Name: "e", When: at(20), Do: fault.DoFailover,
			Nodes: place(fault.AtSentinel, 1)})
		c.Client.ListensToSentinels = listens
		cl := New(c)
		run(t, cl)
		most, least := 3*25, 0 // writes of three seconds
		if !listens {
			most, least = 13*25, 8*25
		}
		if n := int(cl.History.LostWrites); n > most || n < least {
			t.Errorf("listens = %v: %d writes are lost, not %d to %d", listens, n, least, most)
		}
	}
}
