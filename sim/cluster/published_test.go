package cluster

import (
	"fmt"
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/fault"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// What is published about failovers, against runs of the simulator.

// published is a run of primaries with replicas under the rules of a version.
func published(tb testing.TB, version string, seed uint64, primaries, replicas int, timeout,
	duration time.Duration, events ...fault.Event) *Cluster {

	tb.Helper()
	c := controlled(seed, timeout, duration)
	c.Version, c.Shape.Primaries, c.Shape.Replicas, c.Events = version, primaries, replicas, events
	c.Control.ReplPingReplicaPeriod = time.Second
	cl := New(c)
	run(tb, cl)
	return cl
}

// loses has something happen to a primary, at an instant from 3 to 4 s.
func loses(do fault.Do, primary int) fault.Event {
	return fault.Event{Name: "loss", Do: do, Nodes: []fault.Place{{Kind: fault.AtPrimary, I: primary}},
		When: fault.When{At: sim.Time(3 * time.Second), Until: sim.Time(4 * time.Second)}}
}

// lastOf returns the time from the loss to the last event of a kind at nodes, and how many of them there are.
func lastOf(cl *Cluster, kind wire.EventKind, at func(slots.Owner) bool) (last time.Duration, n int) {
	for _, e := range cl.Timeline.Events {
		if e.Kind == kind && at(e.Node) {
			last, n = e.At.Sub(cl.Timeline.Began[0]), n+1
		}
	}
	return last, n
}

// An election is delayed by 500 ms, by up to 500 ms at random, and by a second for each rank
// (clusterHandleSlaveFailover). In Valkey 9 the 500 ms are at most a thirtieth of the node timeout (pull request 2449).
// It starts at the first tick after that.
func TestPublishedElectionDelay(t *testing.T) {
	const ms = time.Millisecond
	ranks := 0
	for _, v := range []struct {
		version        string
		timeout, fixed time.Duration
	}{
		{"redis-7.2", 15000 * ms, 500 * ms}, {"redis-7.2", 1500 * ms, 500 * ms},
		{"valkey-9", 15000 * ms, 500 * ms}, {"valkey-9", 7500 * ms, 250 * ms},
		{"valkey-9", 3000 * ms, 100 * ms}, {"valkey-9", 1500 * ms, 50 * ms},
	} {
		scheduled, latest := 0, time.Duration(0)
		for seed := range uint64(15) {
			cl := published(t, v.version, seed, 3, 2, v.timeout, 7*time.Second+2*v.timeout, loses(fault.DoKill, 0),
				fault.Event{Name: "behind", Do: fault.DoCutReplication, Nodes: []fault.Place{{Kind: fault.AtReplica,
					I: 0, J: 0}}, When: fault.When{At: sim.Time(1500 * ms)}, For: time.Minute})
			due := map[slots.Owner]sim.Time{}
			for _, e := range cl.Timeline.Events {
				switch e.Kind {
				case wire.EventElectionScheduled:
					drawn := time.Duration(e.A)*ms - time.Duration(e.B)*2*v.fixed
					if drawn < v.fixed || drawn >= 2*v.fixed || e.C == 0 {
						t.Errorf("%s, %v, seed %d: %d ms, rank %d, offset %d",
							v.version, v.timeout, seed, e.A, e.B, e.C)
					}
					scheduled, latest = scheduled+1, max(latest, drawn)
					due[e.Node] = e.At.Add(time.Duration(e.A) * ms)
					ranks += int(e.B)
				case wire.EventElectionDelayed:
					due[e.Node] = due[e.Node].Add(time.Duration(e.A) * ms)
					ranks += int(e.B)
				case wire.EventElectionStarted:
					if late := e.At.Sub(due[e.Node]); late < -ms || late > 110*ms {
						t.Errorf("%s, %v, seed %d: it starts %v late", v.version, v.timeout, seed, late)
					}
				}
			}
		}
		if scheduled < 15 || latest < v.fixed*17/10 {
			t.Errorf("%s, %v: %d elections, the latest after %v", v.version, v.timeout, scheduled, latest)
		}
	}
	if ranks < 20 {
		t.Errorf("ranks add up to %d", ranks)
	}
}

// 48 primaries with a replica each and a node timeout of 5 s, third release candidate of Redis 3.0: primaries needed 9
// s to take a node for failed, replicas 11 s (issue 2336). The report does not say how the node was lost; here its host
// is gone. A killed process is noticed a second earlier, since all nodes ping it when their connections are reset.
func TestPublishedDetectionOf96Nodes(t *testing.T) {
	const primaries = 48
	for seed := range uint64(3) {
		cl := published(t, "redis-3.0", seed, primaries, 1, 5*time.Second, 20*time.Second, loses(fault.DoLose, 7))
		within := func(who string, published time.Duration, count int, in func(slots.Owner) bool) {
			got, n := lastOf(cl, wire.EventFAIL, in)
			if n != count || got < published*3/4 || got > published*5/4 {
				t.Errorf("seed %d: %d %s know it after %v", seed, n, who, got)
			}
		}
		within("primaries", 9*time.Second, primaries-1, func(n slots.Owner) bool { return n < primaries })
		within("replicas", 11*time.Second, primaries, func(n slots.Owner) bool { return n >= primaries })
	}
}

// The same cluster with a node timeout of 15 s and the first release candidate, which told of three nodes in each
// message: a suspicion never became a failure, as reports are forgotten after 30 s (issue 2285). With a tenth of the
// nodes, and a bias to those that are suspected, it does.
func TestPublishedSuspicionsForgotten(t *testing.T) {
	for version, most := range map[string]bool{"redis-3.0rc1": false, "redis-3.0": true} {
		const seeds = 3
		failed := 0
		for seed := range uint64(seeds) {
			cl := published(t, version, seed, 48, 1, 15*time.Second, 64*time.Second, loses(fault.DoKill, 7))
			if e, ok := cl.Timeline.First(wire.EventFAIL, 0); ok && e.At.Sub(cl.Timeline.Began[0]) <= time.Minute {
				failed++
			}
			if _, n := lastOf(cl, wire.EventPFAIL, func(slots.Owner) bool { return true }); n < 95 {
				t.Errorf("%s, seed %d: only %d nodes suspect it", version, seed, n)
			}
		}
		if most != (2*failed > seeds) {
			t.Errorf("%s: taken for failed in %d of %d runs", version, failed, seeds)
		}
	}
}

// A replica that knows of the majority's suspicions before the primaries do, and keeps that to itself, is refused their
// votes: the outage takes 150 s with a node timeout of 30 s, as 30 s go by until the suspicion and 120 s until the next
// attempt (issue 7395). What the survivors tell each other takes 3 s here.
func TestPublishedReplicaAsksTooEarly(t *testing.T) {
	const seeds = 10
	far := fault.Event{Name: "far", Do: fault.DoLink, Nodes: place(fault.AtPrimary, 1),
		Others: place(fault.AtPrimary, 2), Length: 3 * time.Second, BusOnly: true}
	refused := 0
	for seed := range uint64(seeds) {
		cl := published(t, "redis-5.0", seed, 3, 1, 30*time.Second, 200*time.Second, loses(fault.DoKill, 0), far)
		e, ok := cl.Timeline.First(wire.EventVoteRefused, 0)
		if !ok {
			continue
		}
		refused++
		won := first(t, cl, wire.EventElectionWon, 0).Sub(cl.Timeline.Began[0])
		if e.Reason != wire.PrimaryUp || won < 150*time.Second || won > 172*time.Second {
			t.Errorf("seed %d: a vote is refused (%v), and one is won after %v", seed, e.Reason, won)
		}
	}
	if 2*refused < seeds {
		t.Errorf("refused in %d of %d runs", refused, seeds)
	}
}

// Of two primaries with the same slots and the same configuration epoch the one
// whose id is smaller takes the next epoch, and with it the slots; the other one
// becomes its replica, whatever data it has (clusterHandleConfigEpochCollision).
func TestPublishedEqualEpochs(t *testing.T) {
	smaller := [2]int{}
	for seed := range uint64(10) {
		cl := published(t, "redis-7.2", seed, 3, 1, 2*time.Second, 60*time.Second,
			fault.Event{Name: "apart", Do: fault.DoPartition, Nodes: place(fault.AtPrimary, 1),
				Others: place(fault.AtReplica, 1), When: at(3), For: 1500 * time.Millisecond},
			fault.Event{Name: "claim", Do: fault.DoClaim, Nodes: place(fault.AtReplica, 1), Epoch: 2,
				Ranges: []slots.Range{{First: 5461, Last: 10922}}, When: at(3.1)})
		promoted, loser := slots.Owner(1), slots.Owner(4)
		if id(cl, 4) < id(cl, 1) {
			promoted, loser = loser, promoted
			smaller[1]++
		} else {
			smaller[0]++
		}
		e, ok := cl.Timeline.First(wire.EventEpochCollision, 0)
		if !ok || e.Node != promoted || e.A != 4 || e.At > sim.Time(9500*time.Millisecond) {
			t.Errorf("seed %d: node %d takes epoch %d at %v", seed, e.Node, e.A, e.At)
		}
		if cl.Nodes[loser].PrimaryOf() != promoted {
			t.Errorf("seed %d: node %d follows node %d", seed, loser, cl.Nodes[loser].PrimaryOf())
		}
		for i, n := range cl.Nodes {
			if n.View()[5461] != promoted {
				t.Errorf("seed %d: node %d takes node %d for the owner", seed, i, n.View()[5461])
			}
		}
	}
	if smaller[0] == 0 || smaller[1] == 0 {
		t.Errorf("the same node has the smaller id in all runs: %v", smaller)
	}
}

// id returns a node's id, as CLUSTER NODES writes it.
func id(cl *Cluster, node int) string {
	return fmt.Sprintf("%x", cl.Nodes[0].Shared().Gossip.Names[node].ID)
}

// A program writes all the time while a primary dies: what fails is its rate times the outage, and of what was
// acknowledged next to nothing is lost (consistency-test.rb of the cluster tutorial).
func TestPublishedConsistency(t *testing.T) {
	const rate = 3000
	for seed := range uint64(5) {
		c := controlled(seed, 2*time.Second, 15*time.Second)
		writes := setup(t, 3, workloads.Spec{Kind: "keys", KeyPattern: "key:%d", Count: 20_000, Rate: rate,
			Mix: []workloads.Share{{Command: "set", Share: 1}}, ValueSize: 20})
		c.Demands, c.Client, c.Keys = writes.Demands, writes.Client, writes.Keys
		c.Client.RefreshOnError = true
		c.Events = []fault.Event{loses(fault.DoKill, 1)}
		cl := New(c)
		run(t, cl)
		failed := uint64(0)
		for _, n := range cl.Recorders[0].Failed {
			failed += n
		}
		want := rate * cl.Outage.SlotTime.Seconds() / slots.Count
		if got := float64(failed); got < 0.95*want || got > 1.05*want || cl.History.LostWrites > 2 {
			t.Errorf("seed %d: %.0f writes fail, where slots are out for %.0f, and %d are lost", seed, got, want,
				cl.History.LostWrites)
		}
	}
}
