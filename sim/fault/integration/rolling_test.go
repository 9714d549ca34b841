package fault_test

import (
	"slices"
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/fault"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A rolling restart stops the replica first, and the primary only after the replica is in
// sync again. With a handover, the primary has become a replica by then.
func TestRollingRestart(t *testing.T) {
	shard := append(primary(0), fault.Selector{Kind: fault.AtReplica})
	for _, handover := range []bool{false, true} {
		cl := run(t, fault.Event{Do: fault.DoRollingRestart, Nodes: shard, When: fault.When{At: second},
			Handover: handover, Duration: 200 * time.Millisecond, KeepData: true})
		var stopped []slots.Owner
		var lastStop sim.Time
		for _, e := range cl.Timeline.Events {
			if e.Kind == wire.EventKill {
				stopped, lastStop = append(stopped, e.Node), e.At
			}
		}
		done, total := cl.Faults.RolloutProgress(0)
		if done != 2 || total != 2 || !slices.Equal(stopped, []slots.Owner{3, 0}) {
			t.Errorf("handover %v: stopped %v, and %d of %d recovered; want nodes 3 and 0",
				handover, stopped, done, total)
		}
		if resync, ok := cl.Timeline.First(wire.EventPartialResync, 0); !ok || resync.At > lastStop {
			t.Errorf("handover %v: the replica had not resumed replication when the primary stopped", handover)
		}
		if won, ok := cl.Timeline.First(wire.EventElectionWon, 0); (ok && won.At < lastStop) != handover {
			t.Errorf("handover %v: election won at %v, primary stopped at %v", handover, won.At, lastStop)
		}
	}
}

// A rolling restart does not continue while the node that it restarted cannot recover.
func TestRollingRestartWaits(t *testing.T) {
	cl := run(t,
		fault.Event{Name: "rollout", Do: fault.DoRollingRestart, Nodes: []fault.Selector{{Kind: fault.AtAll}},
			When: fault.When{At: second}, KeepData: true},
		fault.Event{Name: "hang", Do: fault.DoFreeze, Nodes: []fault.Selector{{Kind: fault.AtReplica}},
			When: fault.When{After: "restart"}})
	if done, total := cl.Faults.RolloutProgress(0); done != 0 || total != 6 {
		t.Errorf("%d of %d nodes restarted, want 0 of 6", done, total)
	}
}
