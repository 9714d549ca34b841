package gossip

import (
	"testing"
	"time"

	"hotslot/sim/slots"
	"hotslot/sim/versions"
)

// TestMajorityFlagsFAIL checks that an unresponsive node is flagged PFAIL, and then FAIL once
// a majority of the primaries reports it.
func TestMajorityFlagsFAIL(t *testing.T) {
	behavior, _, _ := versions.Lookup("redis-7.0")
	d := detector{}
	d.nodes = newNodes(&Env{Config: config(5 * time.Second), Behavior: behavior, Names: make([]Name, 5)}, 0)
	d.out, d.table = new(Out), slots.SingleOwner(slots.None)
	for node := range slots.Owner(5) {
		d.addNode(node)
		d.setRole(node, node)
		d.setOwner(singleSlot(slots.Slot(node)), node)
	}
	d.countVoters()
	const silent = 4
	d.setPing(silent, 0)
	if d.nowMs = 5000; d.flagPFAIL(silent) {
		t.Error("node flagged PFAIL before the node timeout")
	}
	if d.nowMs++; !d.flagPFAIL(silent) {
		t.Error("node not flagged PFAIL after the node timeout")
	}
	for by := slots.Owner(1); by <= 2; by++ {
		// with this node's own report, that is two and then three of the five primaries
		d.addReport(silent, by)
		d.markFailingIfNeeded(silent)
		if got, want := d.isFailed(silent), by == 2; got != want {
			t.Errorf("with %d reports: FAIL = %v, want %v", by, got, want)
		}
	}
	d.nowMs += 2*d.timeout() + 1
	if n := d.countReports(silent); n != 0 {
		t.Errorf("got %d reports after twice the node timeout, want 0", n)
	}
}
