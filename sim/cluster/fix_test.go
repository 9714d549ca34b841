package cluster

import (
	"testing"
	"time"

	"hotslot/internal/testutil/tier"
	"hotslot/sim"
	"hotslot/sim/checker"
	"hotslot/sim/client"
	"hotslot/sim/fault"
	"hotslot/sim/migration"
	"hotslot/sim/operator"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// An interruption is a set of faults that accompany an interrupted migration.
type interruption struct {
	name   string
	events []fault.Event
}

var interruptions = []interruption{
	{"tool is killed", nil},
	{"source fails over", []fault.Event{{Name: "failover", When: at(1.1), Do: fault.DoFailover,
		Nodes: selectNodes(fault.AtReplica, 0)}}},
	{"target fails over", []fault.Event{{Name: "failover", When: at(1.1), Do: fault.DoFailover,
		Nodes: selectNodes(fault.AtReplica, 1)}}},
	{"slots are unassigned", []fault.Event{
		{Name: "none", When: at(1.2), Do: fault.DoDelSlots, Nodes: selectNodes(fault.AtAll, 0),
			Ranges: []slots.Range{{First: 4000, Last: 4010}}}}},
	{"source and target restart", []fault.Event{
		{Name: "again", When: at(1.2), Do: fault.DoKill, For: 100 * time.Millisecond, KeepData: true,
			Nodes: []fault.Selector{{Kind: fault.AtPrimary, I: 0}, {Kind: fault.AtPrimary, I: 1}}}}},
}

// For every interruption and version, at most three runs of redis-cli --cluster fix must
// leave every slot covered and closed, with its keys on its owner. No key may be lost or
// duplicated.
func TestFix(t *testing.T) {
	for _, version := range []string{"redis-3.0", "redis-6.2", "redis-7.0", "redis-8", "valkey-8.0", "valkey-9"} {
		for _, m := range interruptions {
			t.Run(version+"/"+m.name, func(t *testing.T) {
				if version != "redis-7.0" && version != "valkey-9" {
					tier.Slow(t)
				}
				before := runInterrupted(t, version, m, 1, false)
				if p := before.LocateKeys(); p.Duplicated > 0 || p.Missing > 0 || p.Stranded == 0 {
					t.Errorf("before the fix: got %+v, want only stranded keys", p)
				}
				after := runInterrupted(t, version, m, 1, true)
				all := after.Operator.Migrations()
				last := all[len(all)-1]
				if last.Stopped || last.Ended == sim.Never || len(last.Unfixed) > 0 {
					t.Fatalf("fix did not complete: %+v %+v", last.FirstFailure, last.Unfixed)
				}
				want := checker.KeyPlacement{}
				if before.OpenSlots() == 0 {
					want = before.LocateKeys() // with no open slot, the tool cannot detect stranded keys
				}
				if p := after.LocateKeys(); p != want || after.OpenSlots() > 0 || after.Outage.Uncovered > 0 {
					t.Errorf("after the fix: misplaced keys %+v, %d open slots, %d uncovered slots",
						p, after.OpenSlots(), after.Outage.Uncovered)
				}
			})
		}
	}
}

// runInterrupted starts migrating ten slots with the given number of parallel lanes,
// stops the tool partway through, and injects m's events. If fix is set, it then runs
// redis-cli --cluster fix three times.
func runInterrupted(t *testing.T, version string, m interruption, lanes int, fix bool) *Cluster {
	t.Helper()
	tool := migration.RedisCLI()
	x := migrationSpec{slots: []slots.Range{{First: 4000, Last: 4009}}, keys: 1000, value: 100, tool: tool}
	c := x.config()
	c.Version, c.Topology.Replicas = version, 1
	c.Control.NodeTimeout = time.Second
	c.Events[0].Pace = operator.Pace{Parallel: lanes, Pause: sim.Constant(2 * time.Millisecond)}
	c.Events = append(c.Events, fault.Event{
		Name:      "stop",
		When:      at(1.15),
		Do:        fault.DoInterruptMigration,
		EndsEvent: "move",
	})
	c.Events = append(c.Events, m.events...)
	for i := range 3 {
		if fix {
			at := sim.Time(12+i) * sim.Time(time.Second)
			c.Events = append(c.Events, fault.Event{Name: "fix", When: fault.When{At: at}, Do: fault.DoClusterFix,
				Tool: migration.RedisCLI()})
		}
	}
	cl := New(c)
	run(t, cl)
	return cl
}

// A node that starts up with keys in a slot it does not own marks that slot as importing
// (verifyClusterConfigWithData).
func TestStartupMarksSlotImporting(t *testing.T) {
	cl := runInterrupted(t, "redis-7.0", interruptions[4], 1, false)
	importing := 0
	for _, o := range cl.Nodes[1].GossipState().OpenSlots() {
		if o.Importing {
			importing++
		}
	}
	if importing == 0 || cl.Operator.Migrations()[0].Commands[wire.MIGRATE] == 0 {
		t.Errorf("got %d importing slots, want at least one, after at least one MIGRATE", importing)
	}
}

// Two slots are open when their source fails over. The target ignores the new primary's
// claim to slots that it is importing, so once the old primary becomes a replica, the
// target sees those slots as unowned. It considers the cluster down and rejects the
// MIGRATE that would fix either slot. A real Redis 7.0.15 target also replies
// "CLUSTERDOWN The cluster is down" on every attempt.
func TestFixBlockedByClusterDown(t *testing.T) {
	for version, fixable := range map[string]bool{"redis-6.2": false, "redis-7.0": false, "valkey-8.0": true} {
		cl := runInterrupted(t, version, interruptions[1], 2, true)
		last := cl.Operator.Migrations()[len(cl.Operator.Migrations())-1]
		if fixable != (last.Failures == 0) || !fixable && last.FirstFailure.Status != wire.ClusterDown {
			t.Errorf("%s: unexpected outcome: %d failures, reply %v", version, last.Failures, last.FirstFailure.Status)
		}
	}
}

// Valkey 8 waits for a node's replicas to acknowledge CLUSTER SETSLOT, and fails the
// command after two seconds if one does not. It does not wait for disconnected replicas.
func TestSetslotWaitsForReplicas(t *testing.T) {
	for _, c := range []struct {
		version string
		do      fault.Do
		refused bool
	}{
		{"redis-7.2", fault.DoFreeze, false}, {"valkey-8.0", fault.DoFreeze, true}, {"valkey-8.0", fault.DoKill, false},
	} {
		x := migrationSpec{
			slots: []slots.Range{{First: 4000, Last: 4000}},
			keys:  10,
			value: 100,
			tool:  migration.RedisCLI(),
		}
		config := x.config()
		config.Version, config.Topology.Replicas = c.version, 1
		config.Events = append(config.Events, fault.Event{Name: "trouble", When: at(0.9), Do: c.do,
			Nodes: selectNodes(fault.AtReplica, 1)})
		cl := New(config)
		run(t, cl)
		m := cl.Operator.Migrations()[0]
		refused := m.Failures > 0 && m.FirstFailure.Status == wire.NoReplicas
		took := m.Ended.Sub(m.Started)
		if refused != c.refused || refused && !near(took, 2e6, 0.1) || m.Moved == 0 != refused {
			t.Errorf("%s, %s: unexpected outcome: moved %d slots in %v, reply %v",
				c.version, c.do, m.Moved, took, m.FirstFailure.Status)
		}
		if p := cl.LocateKeys(); p != (checker.KeyPlacement{}) {
			t.Errorf("%s, %s: misplaced keys = %+v, want none", c.version, c.do, p)
		}
	}
}

// A key counts as duplicated when the target has restored it and the source has not yet
// deleted it.
func TestRestoredKeyIsDuplicated(t *testing.T) {
	cl := New(redisConfig(client.Topology{Primaries: 2}, 100, time.Second))
	slot := cl.Keys.Slots[0]
	cl.Index.MarkMoved(slot)
	cl.Nodes[1-cl.OwnerOf(slot)].DB().Restore(0, 0)
	if p := cl.LocateKeys(); p != (checker.KeyPlacement{Duplicated: 1}) {
		t.Errorf("got %+v, want one duplicated key", p)
	}
}
