package cluster

import (
	"fmt"
	"testing"
	"time"

	"hotslot/internal/testutil/tier"
	"hotslot/sim"
	"hotslot/sim/fault"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// The tests in this file compare the simulator with published failover behavior.

// runIdle runs a cluster without a workload through the given events.
func runIdle(tb testing.TB, version string, seed uint64, primaries, replicas int, timeout,
	duration time.Duration, events ...fault.Event) *Cluster {

	tb.Helper()
	c := idleConfig(seed, timeout, duration)
	c.Version, c.Topology.Primaries, c.Topology.Replicas, c.Events = version, primaries, replicas, events
	c.Control.ReplPingReplicaPeriod = time.Second
	cl := New(c)
	run(tb, cl)
	return cl
}

// primaryFault returns an event that hits the given primary at a random time between 3s
// and 4s.
func primaryFault(do fault.Do, primary int) fault.Event {
	return fault.Event{Name: "loss", Do: do, Nodes: []fault.Selector{{Kind: fault.AtPrimary, I: primary}},
		When: fault.When{At: sim.Time(3 * time.Second), Until: sim.Time(4 * time.Second)}}
}

// lastEvent considers the events of the given kind on nodes that satisfy match. It
// returns the time from the fault to the last of them, and their number.
func lastEvent(cl *Cluster, kind wire.EventKind, match func(slots.Owner) bool) (last time.Duration, n int) {
	for _, e := range cl.Timeline.Events {
		if e.Kind == kind && match(e.Node) {
			last, n = e.At.Sub(cl.Timeline.StartTimes[0]), n+1
		}
	}
	return last, n
}

// A replica delays its election by 500ms, plus up to 500ms at random, plus 1s per rank
// (clusterHandleSlaveFailover). Valkey 9 caps the 500ms at 1/30 of the node timeout (pull
// request 2449). The election starts on the first cron tick after the delay.
func TestPublishedElectionDelay(t *testing.T) {
	tier.Slow(t)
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
			cl := runIdle(t, v.version, seed, 3, 2, v.timeout, 7*time.Second+2*v.timeout, primaryFault(fault.DoKill, 0),
				fault.Event{
					Name: "behind",
					Do:   fault.DoDisconnectReplica,
					Nodes: []fault.Selector{{Kind: fault.AtReplica,
						I: 0, J: 0}},
					When: fault.When{At: sim.Time(1500 * ms)},
					For:  time.Minute,
				})
			due := map[slots.Owner]sim.Time{}
			for _, e := range cl.Timeline.Events {
				switch e.Kind {
				case wire.EventElectionScheduled:
					drawn := time.Duration(e.A)*ms - time.Duration(e.B)*2*v.fixed
					if drawn < v.fixed || drawn >= 2*v.fixed || e.C == 0 {
						t.Errorf("%s, %v, seed %d: unexpected election delay of %d ms at rank %d, offset %d",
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
						t.Errorf("%s, %v, seed %d: election started %v late, want at most one cron tick",
							v.version, v.timeout, seed, late)
					}
				}
			}
		}
		if scheduled < 15 || latest < v.fixed*17/10 {
			t.Errorf("%s, %v: got %d elections with max delay %v; want at least 15, spread over the delay range",
				v.version, v.timeout, scheduled, latest)
		}
	}
	if ranks < 20 {
		t.Errorf("sum of ranks = %d, want at least 20", ranks)
	}
}

// Redis issue 2336 reports that with 48 primaries, one replica each and a 5s node
// timeout, Redis 3.0 RC3 took 9s to mark a node as FAIL on primaries and 11s on replicas.
// The report does not say how the node failed, so this test crashes its host. A killed
// process would be detected a second sooner, because every node pings it when its
// connections are reset.
func TestPublishedDetectionOf96Nodes(t *testing.T) {
	tier.Slow(t)
	const primaries = 48
	for seed := range uint64(3) {
		cl := runIdle(t, "redis-3.0", seed, primaries, 1, 5*time.Second, 20*time.Second,
			primaryFault(fault.DoCrashHost, 7))
		within := func(who string, published time.Duration, count int, in func(slots.Owner) bool) {
			got, n := lastEvent(cl, wire.EventFAIL, in)
			if n != count || got < published*3/4 || got > published*5/4 {
				t.Errorf("seed %d: %d %s marked the node as FAIL within %v; want all, in the published time ± 25%%",
					seed, n, who, got)
			}
		}
		within("primaries", 9*time.Second, primaries-1, func(n slots.Owner) bool { return n < primaries })
		within("replicas", 11*time.Second, primaries, func(n slots.Owner) bool { return n >= primaries })
	}
}

// Redis issue 2285 reports that in a 96-node cluster with a 15s node timeout, PFAIL never
// became FAIL under Redis 3.0 RC1. That version gossiped about only three nodes per
// message, so failure reports expired (after 30s) before reaching a majority. Redis 3.0
// fixed this by gossiping about 10% of the nodes and favoring suspected ones.
func TestPublishedFailureReportsExpire(t *testing.T) {
	tier.Slow(t)
	for version, wantFail := range map[string]bool{"redis-3.0rc1": false, "redis-3.0": true} {
		const seeds = 3
		failed := 0
		for seed := range uint64(seeds) {
			cl := runIdle(t, version, seed, 48, 1, 15*time.Second, 64*time.Second, primaryFault(fault.DoKill, 7))
			if e, ok := cl.Timeline.First(wire.EventFAIL, 0); ok && e.At.Sub(cl.Timeline.StartTimes[0]) <= time.Minute {
				failed++
			}
			if _, n := lastEvent(cl, wire.EventPFAIL, func(slots.Owner) bool { return true }); n < 95 {
				t.Errorf("%s, seed %d: %d PFAIL events, want at least 95", version, seed, n)
			}
		}
		if wantFail != (2*failed > seeds) {
			t.Errorf("%s: unexpected result: FAIL reached in %d of %d runs", version, failed, seeds)
		}
	}
}

// In Redis issue 7395, a replica marks its primary as FAIL before the other primaries do
// and does not broadcast it, so they deny its vote request. With a 30s node timeout, the
// outage lasts 150s: 30s to detect the failure and 120s until the next election. This
// test adds 3s of bus latency between the surviving primaries to trigger the race.
func TestPublishedPrematureElection(t *testing.T) {
	tier.Slow(t)
	const seeds = 10
	far := fault.Event{Name: "far", Do: fault.DoDegradeLink, Nodes: selectNodes(fault.AtPrimary, 1),
		Others: selectNodes(fault.AtPrimary, 2), Duration: 3 * time.Second, BusOnly: true}
	refused := 0
	for seed := range uint64(seeds) {
		cl := runIdle(t, "redis-5.0", seed, 3, 1, 30*time.Second, 200*time.Second, primaryFault(fault.DoKill, 0), far)
		e, ok := cl.Timeline.First(wire.EventVoteRefused, 0)
		if !ok {
			continue
		}
		refused++
		won := firstEventTime(t, cl, wire.EventElectionWon, 0).Sub(cl.Timeline.StartTimes[0])
		if e.Reason != wire.PrimaryUp || won < 150*time.Second || won > 172*time.Second {
			t.Errorf("seed %d: vote denied (%v), election won after %v; "+
				"want denial for a live primary and 150s to 172s", seed, e.Reason, won)
		}
	}
	if 2*refused < seeds {
		t.Errorf("vote denied in %d of %d runs, want at least half", refused, seeds)
	}
}

// When two primaries claim the same slots with the same config epoch, the one with the
// smaller node ID takes a new epoch and wins the slots
// (clusterHandleConfigEpochCollision). The other becomes its replica, regardless of its
// data.
func TestPublishedEqualEpochs(t *testing.T) {
	smaller := [2]int{}
	for seed := range uint64(10) {
		cl := runIdle(t, "redis-7.2", seed, 3, 1, 2*time.Second, 60*time.Second,
			fault.Event{Name: "apart", Do: fault.DoPartition, Nodes: selectNodes(fault.AtPrimary, 1),
				Others: selectNodes(fault.AtReplica, 1), When: at(3), For: 1500 * time.Millisecond},
			fault.Event{Name: "claim", Do: fault.DoClaimSlots, Nodes: selectNodes(fault.AtReplica, 1), Epoch: 2,
				Ranges: []slots.Range{{First: 5461, Last: 10922}}, When: at(3.1)})
		promoted, loser := slots.Owner(1), slots.Owner(4)
		if nodeID(cl, 4) < nodeID(cl, 1) {
			promoted, loser = loser, promoted
			smaller[1]++
		} else {
			smaller[0]++
		}
		e, ok := cl.Timeline.First(wire.EventEpochCollision, 0)
		if !ok || e.Node != promoted || e.A != 7 || e.At > sim.Time(9500*time.Millisecond) {
			t.Errorf("seed %d: node %d took epoch %d at %v; want the smaller ID to take epoch 7 by 9.5s",
				seed, e.Node, e.A, e.At)
		}
		if cl.Nodes[loser].PrimaryOf() != promoted {
			t.Errorf("seed %d: node %d replicates node %d, want the winner", seed, loser, cl.Nodes[loser].PrimaryOf())
		}
		for i, n := range cl.Nodes {
			if n.SlotMap()[5461] != promoted {
				t.Errorf("seed %d: node %d sees node %d as the slot owner, want the winner", seed, i, n.SlotMap()[5461])
			}
		}
	}
	if smaller[0] == 0 || smaller[1] == 0 {
		t.Errorf("the same node has the smaller id in all runs: %v", smaller)
	}
}

// nodeID returns a node's ID as shown by CLUSTER NODES.
func nodeID(cl *Cluster, node int) string {
	return fmt.Sprintf("%x", cl.Nodes[0].Shared().Gossip.Names[node].ID)
}

// This test mirrors consistency-test.rb from the Redis Cluster tutorial, in which a
// client writes continuously while a primary is killed. The number of failed writes is
// the write rate to the affected slots times the outage, and almost no acknowledged
// writes are lost.
func TestPublishedConsistency(t *testing.T) {
	tier.Slow(t)
	const rate = 3000
	for seed := range uint64(5) {
		c := idleConfig(seed, 2*time.Second, 15*time.Second)
		writes := workloadConfig(t, 3, workloads.Spec{Kind: "keys", KeyPattern: "key:%d", Count: 20_000, Rate: rate,
			Mix: []workloads.Share{{Command: "set", Share: 1}}, ValueSize: 20})
		c.Workloads, c.Client, c.Keys = writes.Workloads, writes.Client, writes.Keys
		c.Client.RefreshOnError = true
		c.Events = []fault.Event{primaryFault(fault.DoKill, 1)}
		cl := New(c)
		run(t, cl)
		failed := uint64(0)
		for _, n := range cl.Recorders[0].Failed {
			failed += n
		}
		want := rate * cl.Outage.SlotTime.Seconds() / slots.Count
		if got := float64(failed); got < 0.95*want || got > 1.05*want || cl.History.LostWrites > 2 {
			t.Errorf("seed %d: %.0f writes failed, want %.0f ± 5%%; %d lost, want at most 2", seed, got, want,
				cl.History.LostWrites)
		}
	}
}
