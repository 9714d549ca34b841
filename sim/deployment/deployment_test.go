package deployment_test

import (
	"slices"
	"testing"
	"time"

	"hotslot/internal/scenario/schema"
	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/cluster"
	"hotslot/sim/cost"
	"hotslot/sim/deployment"
	"hotslot/sim/fault"
	"hotslot/sim/gossip"
	"hotslot/sim/network"
	"hotslot/sim/node"
	"hotslot/sim/sentinel"
	"hotslot/sim/slots"
)

// start returns an idle cluster, to which the events happen at time 0.
func start(shape client.Topology, events ...fault.Event) *cluster.Cluster {
	costs, _, _ := cost.Profile("redis-7.0.15")
	control := schema.Default[gossip.Config]()
	control.AllowReplicaMigration = false // A spare replica would move to a primary that has none left.
	return cluster.New(cluster.Config{Topology: shape, Events: events, Duration: time.Minute, Version: "redis-7.2",
		Gossip: true, Control: control, Sentinel: schema.Default[sentinel.Config](),
		Costs: costs, Node: schema.Default[node.Config](), Client: schema.Default[client.Config](),
		Network: network.Config{Latency: sim.Constant(time.Millisecond)}})
}

func runUntil(t *testing.T, cl *cluster.Cluster, d time.Duration) *deployment.System {
	t.Helper()
	if err := cl.RunUntil(sim.Time(d)); err != nil {
		t.Fatal(err)
	}
	return cl.System
}

func TestNodeNames(t *testing.T) {
	s := deployment.System{Shape: client.Topology{Primaries: 2, Replicas: 2, Added: 1, Sentinels: 2}}
	for id, want := range []string{"primary 0", "primary 1", "replica 0.0", "replica 0.1", "replica 1.0", "replica 1.1",
		"added 0", "sentinel 0", "sentinel 1"} {
		if got := s.NodeName(id); got != want || s.IsInitial(id) != (want != "added 0") {
			t.Errorf("node %d is %s (initial: %v), want %s", id, got, s.IsInitial(id), want)
		}
	}
}

// Nodes 0 to 2 are the primaries, and 5 and 6 are the replicas of node 1, which serves slot 8000.
func TestDeadNodes(t *testing.T) {
	cl := start(client.Topology{Primaries: 3, Replicas: 2}, fault.Event{Do: fault.DoKill,
		Nodes: []fault.Selector{{Kind: fault.AtPrimary, I: 1}, {Kind: fault.AtReplica, I: 1, J: 0}}})
	for _, want := range []struct {
		at        time.Duration
		primaries []slots.Owner
		owner     slots.Owner
		replicas  [2]int
	}{
		{time.Second, []slots.Owner{0, 2}, 1, [2]int{6, -1}}, // The others have not noticed yet.
		{40 * time.Second, []slots.Owner{0, 2, 6}, 6, [2]int{-1, -1}},
	} {
		s := runUntil(t, cl, want.at)
		replicas := [2]int{s.ReplicaOf(8000, 0), s.ReplicaOf(8000, 1)}
		if !slices.Equal(s.Primaries(), want.primaries) || s.OwnerOf(8000) != want.owner || replicas != want.replicas {
			t.Errorf("got the primaries %v, owner %d and replicas %v, want %+v",
				s.Primaries(), s.OwnerOf(8000), replicas, want)
		}
		if first, second := s.ReplicaOf(0, 0), s.ReplicaOf(0, 1); first != 3 || second != 4 {
			t.Errorf("the replicas of slot 0 are %d and %d, want 3 and 4", first, second)
		}
	}
}

// A replica that takes over outvotes all the nodes that have not heard of it.
func TestClaimOutweighsHearsay(t *testing.T) {
	cl := start(client.Topology{Primaries: 3, Replicas: 1},
		fault.Event{Do: fault.DoKill, Nodes: []fault.Selector{{Kind: fault.AtPrimary, I: 0}}},
		fault.Event{Do: fault.DoFailover, Mode: gossip.FailoverTakeover,
			Nodes: []fault.Selector{{Kind: fault.AtReplica, I: 0, J: 0}}})
	s := runUntil(t, cl, time.Millisecond/2)
	if believed := s.Nodes[1].SlotMap()[0]; believed != 0 || s.OwnerOf(0) != 3 {
		t.Errorf("node 1 believes in owner %d, and the owner is %d; want 0 and 3", believed, s.OwnerOf(0))
	}
}

// Sentinel 0 dies with the primary, so only the other two know of the failover.
func TestLatestSentinelDecides(t *testing.T) {
	cl := start(client.Topology{Primaries: 1, Replicas: 1, Sentinels: 3},
		fault.Event{Do: fault.DoKill, Nodes: []fault.Selector{{Kind: fault.AtPrimary}, {Kind: fault.AtSentinel}}})
	before := runUntil(t, cl, time.Second).OwnerOf(0)
	if after := runUntil(t, cl, 50*time.Second).OwnerOf(0); before != 0 || after != 1 {
		t.Errorf("the owner changes from %d to %d, want from 0 to 1", before, after)
	}
}
