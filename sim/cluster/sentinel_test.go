package cluster

import (
	"cmp"
	"testing"
	"time"

	"hotslot/internal/scenario/schema"
	"hotslot/internal/testutil/tier"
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

// runSentinels builds and runs the deployment that sentinelConfig describes.
func runSentinels(t *testing.T, seed uint64, length time.Duration, s sentinel.Config, events ...fault.Event) *Cluster {
	t.Helper()
	cl := New(sentinelConfig(t, seed, length, s, events...))
	if err := cl.Run(t.Context()); err != nil {
		t.Fatalf("seed %d: %v", seed, err)
	}
	return cl
}

// sentinelConfig returns a configuration with one primary, two replicas and three
// Sentinels. Clients read and write; their retry and subscription settings vary with the
// seed.
func sentinelConfig(t *testing.T, seed uint64, length time.Duration, s sentinel.Config, events ...fault.Event) Config {
	t.Helper()
	c := workloadConfig(t, 1, workloads.Spec{Kind: "keys", KeyPattern: "k:%d", Count: 100, Rate: 50, ValueSize: 100,
		Distribution: slots.Modula, Mix: []workloads.Share{{Command: "get", Share: 0.5}, {Command: "set", Share: 0.5}}})
	c.Costs, _, _ = cost.Profile("redis-7.0.15")
	c.Topology = client.Topology{Primaries: 1, Replicas: 2, Distribution: slots.Modula, Sentinels: 3}
	c.Node.Replication = schema.Default[node.Replication]()
	c.Client.Processes, c.Client.Timeout, c.Client.Retries = 4, time.Second, int(seed%3)
	c.Client.RetryBackoff, c.Client.SubscribeToSentinels = 100*time.Millisecond, seed%4 > 0
	s.DownAfter, s.FailoverTimeout, s.ParallelSyncs = cmp.Or(s.DownAfter, 2*time.Second), 5*time.Second, 1
	c.Seed, c.Duration, c.Gossip, c.Version, c.Sentinel, c.Events = seed, length, true, "redis-7.2", s, events
	return c
}

func TestSentinelsReplaceThePrimary(t *testing.T) {
	for name, do := range map[string]fault.Do{
		"killed": fault.DoKill,
		"lost":   fault.DoCrashHost,
		"frozen": fault.DoFreeze,
	} {
		cl := runSentinels(t, 1, 200*time.Second, sentinel.Config{}, fault.Event{Name: "e", When: at(5), Do: do,
			Nodes: selectNodes(fault.AtPrimary, 0), For: 10 * time.Second})
		promoted := cl.OwnerOf(0)
		if promoted == 0 || cl.Nodes[0].PrimaryOf() != promoted || !cl.Nodes[promoted].Serving() {
			t.Errorf("%s: primary is node %d and node 0 replicates node %d; "+
				"want node 0 to replicate a promoted replica", name, promoted, cl.Nodes[0].PrimaryOf())
		}
		if n := countEvents(&cl.Timeline, wire.EventSwitchPrimary, 0); n != 3 {
			t.Errorf("%s: %d Sentinels switched to the new primary, want 3", name, n)
		}
		if cl.Outage.Longest < 2*time.Second || cl.Outage.Longest > 4*time.Second {
			t.Errorf("%s: longest outage = %v, want 2s to 4s", name, cl.Outage.Longest)
		}
	}
}

// A lone surviving Sentinel cannot reach the default quorum. With a quorum of one it
// marks the primary as ODOWN, but still cannot win the majority needed for a failover.
func TestSentinelsNeedAMajority(t *testing.T) {
	events := []fault.Event{
		{Name: "a", When: at(1), Do: fault.DoKill, Nodes: selectNodes(fault.AtSentinel, 0)},
		{Name: "b", When: at(1), Do: fault.DoKill, Nodes: selectNodes(fault.AtSentinel, 1)},
		{Name: "c", When: at(5), Do: fault.DoKill, Nodes: selectNodes(fault.AtPrimary, 0)},
	}
	cl := runSentinels(t, 1, 60*time.Second, sentinel.Config{}, events...)
	if l := &cl.Timeline; countEvents(l, wire.EventODown, 0) > 0 || countEvents(l, wire.EventSDown, 0) == 0 {
		t.Error("a lone Sentinel must report SDOWN but not ODOWN")
	}
	cl = runSentinels(t, 1, 60*time.Second, sentinel.Config{Quorum: 1}, events...)
	l := &cl.Timeline
	n := countEvents(l, wire.EventFailoverAborted, wire.NotElected)
	if n < 3 || countEvents(l, wire.EventBecamePrimary, 0) > 0 {
		t.Errorf("got %d aborted failovers, want at least 3 and no promotion", n)
	}
}

func TestSentinelsFindNoReplica(t *testing.T) {
	all := []fault.Selector{{Kind: fault.AtPrimary}, {Kind: fault.AtReplica}, {Kind: fault.AtReplica, J: 1}}
	cl := runSentinels(t, 1, 20*time.Second, sentinel.Config{}, fault.Event{Name: "e", When: at(5), Do: fault.DoKill,
		Nodes: all})
	if countEvents(&cl.Timeline, wire.EventFailoverAborted, wire.NoGoodReplica) == 0 {
		t.Error("failover was not aborted for lack of a replica")
	}
}

// A primary that is partitioned together with one Sentinel remains a primary until the
// partition heals.
func TestSentinelsPartitioned(t *testing.T) {
	cl := runSentinels(t, 1, 200*time.Second, sentinel.Config{}, fault.Event{Name: "cut", When: at(5),
		Do:    fault.DoPartition,
		Nodes: []fault.Selector{{Kind: fault.AtPrimary}, {Kind: fault.AtSentinel}}, For: 20 * time.Second})
	primaries := 0
	for _, e := range cl.Timeline.Events {
		if e.Kind == wire.EventBecameReplica && e.Node == 0 && e.At < sim.Time(25*time.Second) {
			t.Errorf("old primary was demoted at %v, before the partition healed", e.At)
		}
		if e.Kind == wire.EventBecamePrimary {
			primaries++
		}
	}
	if primaries != 1 || cl.OwnerOf(0) == 0 {
		t.Errorf("got %d promotions, want 1 and a new primary", primaries)
	}
}

// A Sentinel that was frozen enters TILT mode for 30 seconds.
func TestSentinelTilts(t *testing.T) {
	cl := runSentinels(t, 1, 60*time.Second, sentinel.Config{},
		fault.Event{Name: "e", When: at(5), Do: fault.DoFreeze, Nodes: selectNodes(fault.AtSentinel, 1),
			For: 3 * time.Second})
	tilt, _ := cl.Timeline.First(wire.EventTilt, 0)
	over, ok := cl.Timeline.First(wire.EventTiltEnd, 0)
	if length := over.At.Sub(tilt.At); !ok || tilt.Node != slots.Owner(len(cl.Nodes)+1) ||
		length < 30*time.Second || length > 31*time.Second {
		t.Errorf("TILT from %v to %v on node %d, want 30s on Sentinel 1", tilt.At, over.At, tilt.Node)
	}
}

// Random sequences of faults must not violate any invariant, including the checks for
// recovery at the end of the run.
func TestSentinelsRecover(t *testing.T) {
	actions := []fault.Do{
		fault.DoKill, fault.DoCrashHost, fault.DoFreeze, fault.DoPartition, fault.DoRestart, fault.DoSlowCommand,
		fault.DoDisconnectReplica,
	}
	places := []fault.Selector{{Kind: fault.AtPrimary}, {Kind: fault.AtReplica}, {Kind: fault.AtReplica, J: 1},
		{Kind: fault.AtSentinel},
		{Kind: fault.AtSentinel, I: 1}, {Kind: fault.AtPrimaryOfSlot}, {Kind: fault.AtSentinels},
		{Kind: fault.AtClients, I: -1}}
	for seed := range tier.Pick(t, 3, tier.Corpus[uint64](t, 10, 30)) {
		draws := sim.NewStream(seed, "test")
		var events []fault.Event
		for i := range uint64(6) {
			e := fault.Event{Name: string(rune('a' + i)), Do: actions[sim.Below(draws.Sub(0).At(i), len(actions))],
				When:     fault.When{At: sim.Time(sim.Below(draws.Sub(1).At(i), int(time.Minute)))},
				Nodes:    []fault.Selector{places[sim.Below(draws.Sub(2).At(i), len(places))]},
				For:      time.Duration(sim.Below(draws.Sub(3).At(i), int(30*time.Second))) + 1,
				KeepData: draws.Sub(4).At(i)%2 == 0, Duration: 2 * time.Second}
			events = append(events, e)
		}
		runSentinels(t, seed, 5*time.Minute,
			sentinel.Config{DownAfter: time.Duration(1+seed%2) * time.Second}, events...)
	}
}

// SENTINEL FAILOVER replaces a healthy primary without the agreement of other Sentinels.
// It fails if there is no suitable replica.
func TestSentinelFailover(t *testing.T) {
	failover := fault.Event{Name: "e", When: at(5), Do: fault.DoFailover, Nodes: selectNodes(fault.AtSentinel, 1)}
	cl := runSentinels(t, 1, 60*time.Second, sentinel.Config{}, failover)
	promoted := cl.OwnerOf(0)
	if promoted == 0 || cl.Nodes[0].PrimaryOf() != promoted || countEvents(&cl.Timeline, wire.EventSDown, 0) > 0 {
		t.Errorf("primary is node %d and node 0 replicates node %d; want a promoted replica and no SDOWN",
			promoted, cl.Nodes[0].PrimaryOf())
	}
	if n := countEvents(&cl.Timeline, wire.EventTryFailover, 0); n != 1 {
		t.Errorf("started %d failovers, want 1", n)
	}
	cl = runSentinels(t, 1, 20*time.Second, sentinel.Config{}, failover,
		fault.Event{Name: "f", When: at(1), Do: fault.DoKill, Nodes: []fault.Selector{{Kind: fault.AtReplica},
			{Kind: fault.AtReplica, J: 1}}})
	if l := &cl.Timeline; countEvents(l, wire.EventFailoverAborted, wire.NoGoodReplica) != 1 || cl.OwnerOf(0) != 0 {
		t.Errorf("primary is node %d; want node 0 and one aborted failover, since no replica is up", cl.OwnerOf(0))
	}
}

// Clients that do not subscribe to Sentinels keep writing to the old primary until it is
// demoted and closes their connections, about 10s after SENTINEL FAILOVER. Those writes
// are lost.
func TestSentinelSubscriptionLimitsLostWrites(t *testing.T) {
	for _, listens := range []bool{true, false} {
		c := sentinelConfig(t, 1, 60*time.Second, sentinel.Config{}, fault.Event{
			Name:  "e",
			When:  at(20),
			Do:    fault.DoFailover,
			Nodes: selectNodes(fault.AtSentinel, 1),
		})
		c.Client.SubscribeToSentinels = listens
		cl := New(c)
		run(t, cl)
		most, least := 3*25, 0 // three seconds of writes
		if !listens {
			most, least = 13*25, 8*25
		}
		if n := int(cl.History.LostWrites); n > most || n < least {
			t.Errorf("subscribe=%v: lost %d writes, want %d to %d", listens, n, least, most)
		}
	}
}
