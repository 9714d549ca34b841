package checker_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/checker"
	"hotslot/sim/client"
	"hotslot/sim/clientstats"
	"hotslot/sim/cluster"
	"hotslot/sim/fault"
	"hotslot/sim/gossip"
	"hotslot/sim/sentinel"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// wantViolation checks that err is a Violation whose message contains want.
func wantViolation(t *testing.T, cl *cluster.Cluster, err error, want string) {
	t.Helper()
	var v *checker.Violation
	if !errors.As(err, &v) || !strings.Contains(err.Error(), want) {
		t.Fatalf("Check() = %v, want a violation containing %q", err, want)
	}
	if v.Seed != cl.Config.Seed || v.At != cl.Sched.Now() {
		t.Errorf("violation has seed %d and time %v, want %d and %v", v.Seed, v.At, cl.Config.Seed, cl.Sched.Now())
	}
}

var slot5 = []slots.Range{{First: 5, Last: 5}}

// claimSlot5 makes primary 1 take over one of primary 0's slots without telling any other node.
func claimSlot5(cl *cluster.Cluster) {
	cl.Nodes[1].GossipState().Claim(cl.Sched.Now(), slot5, 100, new(gossip.ReplStatus), new(gossip.Out))
}

// Each case starts from a run that passes all checks, and corrupts its state in a way
// that one invariant must detect.
func TestCheckDetectsCorruption(t *testing.T) {
	busy := func() cluster.Config {
		c := newConfig(time.Second)
		addWorker(&c, wire.SET, 0)
		return c
	}
	buffered := func() cluster.Config {
		c := newConfig(time.Second)
		addWorker(&c, wire.INCR, 0)
		c.Workloads[0].Buffer.FlushInterval = 100 * time.Millisecond
		return c
	}
	transactions := func() cluster.Config {
		c := busy()
		c.Scripts = []wire.Script{{Calls: []wire.Call{{Command: wire.SET}}}}
		return c
	}
	settled := func() cluster.Config { return newConfig(30 * time.Second) }
	migrated := func() cluster.Config {
		c := newConfig(30*time.Second, moveTestSlot())
		c.Node.Maxmemory = 1 << 30
		return c
	}
	// Primary 0 loses the slot and drops its keys, but its replica keeps them.
	dropped := func() cluster.Config {
		claim := onPrimary(1, fault.DoClaimSlots, 1)
		claim.Ranges, claim.Epoch = []slots.Range{{First: testSlot, Last: testSlot}}, 100
		c := newConfig(5*time.Second, claim)
		c.Version = "redis-7.0"
		return c
	}
	const target, targetReplica = 1, 4
	vote := func(voter, candidate slots.Owner) wire.Event {
		return wire.Event{Kind: wire.EventVoteGranted, Node: voter, About: candidate, A: 9}
	}
	win := func(winner slots.Owner, votes int64) wire.Event {
		return wire.Event{Kind: wire.EventElectionWon, Node: winner, A: 9, B: votes}
	}
	report := func(events ...wire.Event) func(*cluster.Cluster) {
		return func(cl *cluster.Cluster) {
			for _, e := range events {
				cl.Happened(e)
			}
		}
	}
	setKey := func(present bool, nodes ...int) func(*cluster.Cluster) {
		return func(cl *cluster.Cluster) {
			for _, id := range nodes {
				cl.Nodes[id].DB().Put(0, present)
			}
		}
	}
	for _, tt := range []struct {
		name    string
		config  func() cluster.Config
		corrupt func(*cluster.Cluster)
		want    string
	}{
		{"vanished operation", busy, func(cl *cluster.Cluster) { cl.Recorders[0].Started++ }, "operations started"},
		{"address never learned", settled, func(cl *cluster.Cluster) {
			cl.Net.Addresses.Renews = true
			cl.Net.HostCrashed(1)
			cl.Net.ProcessStarted(1)
		}, "has not learned the address of primary 1"},
		{"leaked message", busy, func(cl *cluster.Cluster) { cl.Sched.New() }, "messages are in use"},
		{"negative latency", busy, func(cl *cluster.Cluster) {
			cl.Recorders[0].Latency.Record(0, &clientstats.Breakdown{Network: -1})
		}, "negative time"},
		{"Little's law", busy, func(cl *cluster.Cluster) {
			cl.Recorders[0].Latency.Record(0, &clientstats.Breakdown{Network: time.Hour})
		}, "latencies add up"},
		{"utilization above 100%", busy, func(cl *cluster.Cluster) { cl.Nodes[1].Usage().Busy = time.Minute },
			"primary 1 was busy for 1m0s"},
		{"double vote", busy, report(vote(0, 3), vote(0, 4)), "after already voting in epoch 9"},
		{"win without enough votes", busy, report(vote(1, 3), win(3, 2)), "with 2 votes, but only 1 were granted"},
		{"two winners", busy, report(vote(1, 3), win(3, 1), vote(2, 4), win(4, 1)), "nodes 3 and 4 both won epoch 9"},
		{"unknown write", busy, func(cl *cluster.Cluster) { cl.History.Unacknowledged(1, 0, 1<<40) },
			"1 unresolved acknowledgments"},
		{"more losses than writes", busy, func(cl *cluster.Cluster) { cl.History.Lost = []uint32{0, 1} },
			"key 1 lost 1 writes, but had only 0"},
		{"transaction that writes only one of its keys", transactions, func(cl *cluster.Cluster) {
			cl.Nodes[0].Shared().KeyWrites[0]++
			cl.RecordWrite(wire.Op{Command: wire.EXEC, Count: 1, Keys: numKeys}, false)
		}, "writes to keys were acknowledged, but only"},
		{"vanished buffered write", buffered, func(cl *cluster.Cluster) {
			cl.RecordWrite(wire.Op{Command: wire.INCR, Keys: 1}, true)
		}, "buffered writes were acknowledged, but"},
		{"stored write that is reported as lost", buffered, func(cl *cluster.Cluster) { cl.Buffered.InCrashes++ },
			"1 are lost"},
		{"slot maps differ", settled, claimSlot5,
			"slot 5 is owned by node 0 according to primary 0, but by node 1 according to primary 1"},
		{"claimed slot is unknown", settled, func(cl *cluster.Cluster) {
			cl.Nodes[1].GossipState().DelSlots(cl.Sched.Now(), slot5, new(gossip.ReplStatus), new(gossip.Out))
		}, "slot 5 is owned by node 0"},
		{"slot maps differ after a migration", migrated, func(cl *cluster.Cluster) {
			cl.Nodes[2].SlotMap()[testSlot] = 0
		},
			"slot 100 is owned by node 1"},
		{"duplicate configEpoch", settled, func(cl *cluster.Cluster) {
			epoch := cl.Nodes[2].GossipState().ConfigEpoch()
			cl.Nodes[0].GossipState().Claim(cl.Sched.Now(), nil, epoch, new(gossip.ReplStatus), new(gossip.Out))
		}, "primary 0 and primary 2 are both primaries with configEpoch"},
		{"vanished key", migrated, setKey(false, target, targetReplica), "1 keys are missing"},
		{"duplicated key", migrated, setKey(true, 0), "1 keys duplicated, 0 stranded"},
		{"stranded key", migrated, func(cl *cluster.Cluster) {
			setKey(true, 0)(cl)
			setKey(false, target)(cl)
		}, "0 keys duplicated, 1 stranded"},
		{"diverged replica", migrated, setKey(false, targetReplica),
			"replica 1.0 is in sync with its primary, but has different keys in slot 100"},
		{"diverged replica in a slot that another shard dropped", dropped, setKey(true, targetReplica),
			"replica 1.0 is in sync with its primary, but has different keys in slot 100"},
		{"replica lacks a key that its primary dropped and has again", dropped, func(cl *cluster.Cluster) {
			setKey(true, 0)(cl)
			setKey(false, 3)(cl)
		}, "replica 0.0 is in sync with its primary, but has different keys in slot 100"},
		{"unaccounted memory", migrated, func(cl *cluster.Cluster) {
			cl.Nodes[target].DB().Delete(0)
			setKey(true, target)(cl)
		}, "memory accounting on primary 1"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			cl := run(t, tt.config())
			tt.corrupt(cl)
			wantViolation(t, cl, cl.Check(), tt.want)
		})
	}
}

func TestCheckAllowsDisagreementBeforeSettling(t *testing.T) {
	cl := run(t, newConfig(5*time.Second))
	claimSlot5(cl)
	if err := cl.Check(); err != nil || cl.Settled() {
		t.Errorf("Check() = %v, Settled() = %v; want nil, false", err, cl.Settled())
	}
	if checked, listed := cl.Coverage[checker.Agreement]; checked || !listed {
		t.Errorf("Coverage = %v, want agreement to be skipped", cl.Coverage)
	}
}

// A failure exempts a slot from the placement check only if it disturbs that slot's migration, which here runs from
// primary 0 to primary 1 during the second after t = 1 s.
func TestFailureExemptsOnlyDisturbedSlots(t *testing.T) {
	onReplica := func(at float64, action fault.Do, shard int) fault.Event {
		e := onPrimary(at, action, shard)
		e.Nodes[0].Kind = fault.AtReplica
		return e
	}
	lag := onReplica(0.5, fault.DoDisconnectReplica, 0)
	lag.For = 5 * time.Second
	for _, tt := range []struct {
		name    string
		events  []fault.Event
		checked bool
	}{
		{"another shard fails meanwhile", []fault.Event{onPrimary(1.5, fault.DoKill, 2)}, true},
		{"another shard fails over meanwhile", []fault.Event{onReplica(1.5, fault.DoFailover, 2)}, true},
		{"the source fails later", []fault.Event{onPrimary(4, fault.DoKill, 0)}, true},
		{"the target fails later", []fault.Event{onPrimary(4, fault.DoKill, 1)}, true},
		{"the source fails over meanwhile", []fault.Event{onReplica(1.5, fault.DoFailover, 0)}, false},
		{"the target fails meanwhile", []fault.Event{onPrimary(1.5, fault.DoKill, 1)}, false},
		{"the source fails before its replica catches up", []fault.Event{lag, onPrimary(4, fault.DoKill, 0)}, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			move := moveTestSlot()
			move.Tool.Batch, move.Pace.Pause = 1, sim.Constant(time.Second/numKeys)
			cl := run(t, newConfig(15*time.Second, append(tt.events, move)...))
			if got, listed := cl.Coverage[checker.PlacementAfterFailure]; !listed || got != tt.checked {
				t.Errorf("Coverage = %v, want %v for placement", cl.Coverage, tt.checked)
			}
			cl.Nodes[2].DB().Put(0, true)
			cl.Nodes[5].DB().Put(0, true)
			if err := cl.Check(); tt.checked {
				wantViolation(t, cl, err, "1 keys duplicated")
			} else if err != nil {
				t.Error(err)
			}
		})
	}
}

// A manual command exempts only the slots that it names, or those that move to or from the node that it forgets.
func TestManualCommandExemptsOnlyItsSlots(t *testing.T) {
	onSlot := func(action fault.Do, slot slots.Slot) fault.Event {
		e := onPrimary(4, action, 2)
		e.Ranges, e.Epoch = []slots.Range{{First: slot, Last: slot}}, 100
		return e
	}
	forget := func(at float64, primary int) fault.Event {
		e := onPrimary(at, fault.DoForget, 0)
		e.Others = []fault.Selector{{Kind: fault.AtPrimary, I: primary}}
		return e
	}
	for _, tt := range []struct {
		name    string
		event   fault.Event
		checked bool
	}{
		{"another slot is claimed", onSlot(fault.DoClaimSlots, 5), true},
		{"another slot is deleted", onSlot(fault.DoDelSlots, 5), true},
		{"another node is forgotten", forget(4, 2), true},
		{"the slot is claimed", onSlot(fault.DoClaimSlots, testSlot), false},
		{"the target is forgotten meanwhile", forget(1.5, 1), false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			move := moveTestSlot()
			move.Tool.Batch, move.Pace.Pause = 1, sim.Constant(time.Second/numKeys)
			cl := run(t, newConfig(6*time.Second, tt.event, move))
			if got := cl.Coverage[checker.Placement]; got != tt.checked {
				t.Errorf("Coverage = %v, want %v for placement", cl.Coverage, tt.checked)
			}
			if tt.checked {
				cl.Nodes[2].DB().Put(0, true)
				wantViolation(t, cl, cl.Check(), "1 keys duplicated")
			}
		})
	}
}

func TestCongestedBusDoesNotSettle(t *testing.T) {
	for bandwidth, want := range map[int64]bool{10e3: false, 10e6: true} {
		c := newConfig(30 * time.Second)
		c.Network.NodeBandwidth = bandwidth
		if got := run(t, c).Settled(); got != want {
			t.Errorf("at %d B/s, Settled() = %v, want %v", bandwidth, got, want)
		}
	}
}

func TestCheckDetectsStuckOperation(t *testing.T) {
	c := newConfig(3 * time.Second)
	c.Gossip, c.Network.Latency, c.Client.Timeout = false, sim.Constant(600*time.Millisecond), time.Second
	addWorker(&c, wire.GET, 0)
	cl := cluster.New(c)
	if err := cl.RunUntil(seconds(0.8)); err != nil {
		t.Fatal(err)
	}
	// The reply would arrive after the timeout, so the client has already discarded it.
	// Canceling the client's timeout alarm leaves the operation stuck forever.
	clientID := sim.ActorID(len(cl.Nodes))
	cl.Sched.SetAlarm(clientID, sim.Never)
	wantViolation(t, cl, cl.Run(t.Context()), "1 operations are stuck")
}

func TestCheckDetectsStuckAtomicMigration(t *testing.T) {
	move := moveTestSlot()
	move.Tool.Atomic = true
	c := newConfig(30*time.Second, move)
	c.Version, c.Node.SlotSnapshotRate = "valkey-9", 5 // bytes per second, so the export outlasts the run
	cl := run(t, c)

	// Pretend that the tool finished long ago, although the source is still exporting.
	cl.Happened(wire.Event{Kind: wire.EventMigrationDone, Node: slots.None})
	cl.ReplTimeout = 0
	wantViolation(t, cl, cl.Check(), "primary 0 is stuck in an atomic slot migration")
}

// A manual failover is not a fault, so the checker does not wait for it to settle. Both
// Sentinel invariants must fail while it is in progress, and hold again afterward.
func TestCheckDetectsSentinelDisagreement(t *testing.T) {
	const start = 150
	c := newConfig(200*time.Second, fault.Event{Name: "failover", When: fault.When{At: seconds(start)},
		Do: fault.DoFailover, Nodes: []fault.Selector{{Kind: fault.AtSentinel}}})
	c.Topology = client.Topology{Primaries: 1, Replicas: 2, Distribution: slots.Modula, Sentinels: 3}
	c.Sentinel = sentinel.Config{DownAfter: 2 * time.Second, FailoverTimeout: 5 * time.Second, ParallelSyncs: 1}
	cl := cluster.New(c)
	var violations []string
	for now := seconds(start); now < seconds(start+5); now = now.Add(100 * time.Microsecond) {
		if err := cl.RunUntil(now); err != nil {
			t.Fatal(err)
		}
		violations = slices.Compact(append(violations, cl.CheckSentinels()))
	}
	for _, want := range []string{"but the latest configuration has", "replicates from"} {
		if !strings.Contains(strings.Join(violations, "\n"), want) {
			t.Errorf("violations = %q, want one containing %q", violations, want)
		}
	}
	if err := cl.Run(t.Context()); err != nil {
		t.Errorf("after the failover: %v", err)
	}
}

// A CPU limit unsettles a cluster only if it keeps a node from gossiping.
func TestThrottledNodeDoesNotSettle(t *testing.T) {
	for period, want := range map[time.Duration]bool{100 * time.Millisecond: true, 10 * time.Second: false} {
		c := newConfig(30 * time.Second)
		c.Node.CPULimit, c.Node.CPUPeriod = 0.01, period
		addWorker(&c, wire.GET, 0)
		c.Workloads[0].ThinkTime = sim.Distribution{} // The worker uses up the quota in every period.
		cl := run(t, c)
		if got := cl.Settled(); got != want {
			t.Errorf("with a period of %v, Settled() = %v, want %v", period, got, want)
		}
		if want {
			claimSlot5(cl)
			wantViolation(t, cl, cl.Check(), "slot 5 is owned by")
		}
	}
}
