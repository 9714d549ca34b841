package cluster

import (
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/checker"
	"hotslot/sim/client"
	"hotslot/sim/fault"
	"hotslot/sim/migration"
	"hotslot/sim/operator"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A mishap is something that breaks a move off.
type mishap struct {
	name   string
	events []fault.Event
}

var mishaps = []mishap{
	{"the tool dies", nil},
	{"the source fails over", []fault.Event{{Name: "failover", When: at(1.1), Do: fault.DoFailover,
		Nodes: place(fault.AtReplica, 0)}}},
	{"the target fails over", []fault.Event{{Name: "failover", When: at(1.1), Do: fault.DoFailover,
		Nodes: place(fault.AtReplica, 1)}}},
	{"nobody owns slots any more", []fault.Event{
		{Name: "none", When: at(1.2), Do: fault.DoDelSlots, Nodes: place(fault.AtAll, 0),
			Ranges: []slots.Range{{First: 4000, Last: 4010}}}}},
	{"both are started again", []fault.Event{
		{Name: "again", When: at(1.2), Do: fault.DoKill, For: 100 * time.Millisecond, KeepData: true,
			Nodes: []fault.Place{{Kind: fault.AtPrimary, I: 0}, {Kind: fault.AtPrimary, I: 1}}}}},
}

// Whatever breaks a move off, and whatever the version, redis-cli --cluster fix has every slot owned, closed, and its
// keys with its owner, in three runs at most. None is lost, and none twice.
func TestFix(t *testing.T) {
	for _, version := range []string{"redis-3.0", "redis-6.2", "redis-7.0", "redis-8", "valkey-8.0", "valkey-9"} {
		for _, m := range mishaps {
			t.Run(version+"/"+m.name, func(t *testing.T) {
				before := breakOff(t, version, m, 1, false)
				if p := before.Places(); p.Doubled > 0 || p.Missing > 0 || p.Stranded == 0 {
					t.Errorf("%+v, before anything is mended", p)
				}
				after := breakOff(t, version, m, 1, true)
				all := after.Operator.Migrations()
				last := all[len(all)-1]
				if last.Stopped || last.Ended == sim.Never || len(last.Unfixed) > 0 {
					t.Fatalf("not mended: %+v %+v", last.Failed, last.Unfixed)
				}
				want := checker.Places{}
				if before.OpenSlots() == 0 {
					want = before.Places() // of which nothing shows, and so the tool knows nothing
				}
				if p := after.Places(); p != want || after.OpenSlots() > 0 || after.Outage.Uncovered > 0 {
					t.Errorf("%+v, %d slots are open, %d have no owner", p, after.OpenSlots(), after.Outage.Uncovered)
				}
			})
		}
	}
}

// breakOff moves ten slots, of which the tool is stopped in the middle of some, as many as
// it has lanes, and has something else happen. Then it may mend what is left behind.
func breakOff(t *testing.T, version string, m mishap, lanes int, fix bool) *Cluster {
	t.Helper()
	tool := migration.RedisCLI()
	x := move{slots: []slots.Range{{First: 4000, Last: 4009}}, keys: 1000, value: 100, tool: tool}
	c := x.config()
	c.Version, c.Shape.Replicas = version, 1
	c.Control.NodeTimeout = time.Second
	c.Events[0].Pace = operator.Pace{Parallel: lanes, Pause: sim.Constant(2 * time.Millisecond)}
	c.Events = append(c.Events, fault.Event{Name: "stop", When: at(1.15), Do: fault.DoInterrupt, Ends: "move"})
	c.Events = append(c.Events, m.events...)
	for i := range 3 {
		if fix {
			at := sim.Time(12+i) * sim.Time(time.Second)
			c.Events = append(c.Events, fault.Event{Name: "fix", When: fault.When{At: at}, Do: fault.DoFix,
				Tool: migration.RedisCLI()})
		}
	}
	cl := New(c)
	run(t, cl)
	return cl
}

// A slot of which a node has keys, though it has started without knowing that it
// imports it, is taken to be imported (verifyClusterConfigWithData).
func TestKeysTellAtStart(t *testing.T) {
	cl := breakOff(t, "redis-7.0", mishaps[4], 1, false)
	importing := 0
	for _, o := range cl.Nodes[1].State().Open() {
		if o.Importing {
			importing++
		}
	}
	if importing == 0 || cl.Operator.Migrations()[0].Commands[wire.MIGRATE] == 0 {
		t.Errorf("%d slots are imported", importing)
	}
}

// Two slots are open when their source fails over. The target does not take the new primary's word for slots that it
// imports, and when the old one turns out to be a replica, they have no owner there: it takes the cluster to be down,
// and refuses the MIGRATE with which the tool would mend either of them. Redis 7.0.15 on loopback does the same:
// "CLUSTERDOWN The cluster is down" from the target, run after run.
func TestFixDeadEnd(t *testing.T) {
	for version, mended := range map[string]bool{"redis-6.2": false, "redis-7.0": false, "valkey-8.0": true} {
		cl := breakOff(t, version, mishaps[1], 2, true)
		last := cl.Operator.Migrations()[len(cl.Operator.Migrations())-1]
		if mended != (last.Failures == 0) || !mended && last.Failed.Verdict != wire.ClusterDown {
			t.Errorf("%s: %d failures, %v", version, last.Failures, last.Failed.Verdict)
		}
	}
}

// Valkey 8 has the replicas of either side acknowledge SETSLOT first, and gives up after two
// seconds if one does not; a replica that is not there is not asked.
func TestSetslotAsksReplicas(t *testing.T) {
	for _, c := range []struct {
		version string
		do      fault.Do
		refused bool
	}{
		{"redis-7.2", fault.DoFreeze, false}, {"valkey-8.0", fault.DoFreeze, true}, {"valkey-8.0", fault.DoKill, false},
	} {
		x := move{slots: []slots.Range{{First: 4000, Last: 4000}}, keys: 10, value: 100, tool: migration.RedisCLI()}
		config := x.config()
		config.Version, config.Shape.Replicas = c.version, 1
		config.Events = append(config.Events, fault.Event{Name: "trouble", When: at(0.9), Do: c.do,
			Nodes: place(fault.AtReplica, 1)})
		cl := New(config)
		run(t, cl)
		m := cl.Operator.Migrations()[0]
		refused := m.Failures > 0 && m.Failed.Verdict == wire.NoReplicas
		took := m.Ended.Sub(m.Began)
		if refused != c.refused || refused && !near(took, 2e6, 0.1) || m.Moved == 0 != refused {
			t.Errorf("%s, %s: %d slots have moved after %v: %v", c.version, c.do, m.Moved, took, m.Failed.Verdict)
		}
		if p := cl.Places(); p != (checker.Places{}) {
			t.Errorf("%s, %s: %+v", c.version, c.do, p)
		}
	}
}

// A key that the target has got is in two places, also if the source has deleted nothing yet.
func TestCopyIsDoubled(t *testing.T) {
	cl := New(redis(client.Shape{Primaries: 2}, 100, time.Second))
	slot := cl.Keys.Slots[0]
	cl.Index.Move(slot)
	cl.Nodes[1-cl.OwnerOf(slot)].DB().Restore(0, 0)
	if p := cl.Places(); p != (checker.Places{Doubled: 1}) {
		t.Errorf("%+v, want one key in two places", p)
	}
}
