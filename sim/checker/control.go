package checker

import (
	"fmt"
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/node"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// control is what must hold of the control plane whatever happens, and what it has seen so far.
type control struct {
	voted   []int64             // by node: the last epoch it voted in, …
	votes   []slots.Owner       // … and for whom
	winners []slots.Owner       // by epoch: who won it
	granted map[candidacy]int64 // votes
	quiet   sim.Time            // when the last fault began or healed, and when a slot was opened or closed last
	broken  string              // the first thing that did not hold
	at      sim.Time
}

// A candidacy is that of a replica in an epoch.
type candidacy struct {
	replica slots.Owner
	epoch   int64
}

// newControl returns what must hold of so many nodes.
func newControl(nodes int) *control {
	return &control{voted: make([]int64, nodes), votes: make([]slots.Owner, nodes), granted: map[candidacy]int64{}}
}

// happened holds an event against what must be true.
func (t *control) happened(e wire.Event) {
	switch e.Kind {
	case wire.EventVoteGranted:
		if e.A <= t.voted[e.Node] {
			t.violated(e, fmt.Sprintf("node %d votes in epoch %d after one in %d", e.Node, e.A, t.voted[e.Node]))
		}
		t.voted[e.Node], t.votes[e.Node] = e.A, e.About
		t.granted[candidacy{e.About, e.A}]++
	case wire.EventElectionWon:
		if granted := t.granted[candidacy{e.Node, e.A}]; e.B > granted {
			t.violated(e, fmt.Sprintf("node %d has won epoch %d with %d votes, but got %d in it", e.Node, e.A, e.B, granted))
		}
		for len(t.winners) <= int(e.A) {
			t.winners = append(t.winners, slots.None)
		}
		// Until won elections were forgotten at once a node could win the same one again, with
		// the votes that it still had (CLUSTER FAILOVER FORCE soon after it had been demoted).
		// A replica that has won has not voted in that epoch. As a primary it has a vote now, and may still give it in
		// the same epoch to a replica that has not heard of the election.
		if w := t.winners[e.A]; w != slots.None && w != e.Node && (t.voted[w] != e.A || t.votes[w] != e.Node) {
			t.violated(e, fmt.Sprintf("nodes %d and %d have both won epoch %d", w, e.Node, e.A))
		}
		t.winners[e.A] = e.Node
	case wire.EventBlock:
		t.quiet = max(t.quiet, e.At.Add(time.Duration(e.A)))
	case wire.EventKill, wire.EventLose, wire.EventRestart, wire.EventPause, wire.EventResume,
		wire.EventPartition, wire.EventHeal, wire.EventLinkChange, wire.EventReplicationCut, wire.EventMeet,
		wire.EventSlotMigrating, wire.EventSlotImporting, wire.EventSlotStable, wire.EventKeysMoved,
		wire.EventAtomicStarted, wire.EventAtomicDone, wire.EventAtomicFailed:
		t.quiet = max(t.quiet, e.At)
	}
}

// violated keeps the first thing that does not hold.
func (t *control) violated(e wire.Event, what string) {
	if t.broken == "" {
		t.broken, t.at = what, e.At
	}
}

// settling returns how long nodes may disagree after the last fault: they detect it, repeat a failed election, and
// clear FAIL.
func (c *Checker) settling() time.Duration { return 12*c.NodeTimeout + 15*time.Second }

// checkControl checks votes and elections and, long after the last fault, that all nodes agree.
func (c *Checker) checkControl() string {
	if c.control == nil {
		return ""
	}
	if c.control.broken != "" {
		return c.control.broken + fmt.Sprintf(" (at %v)", c.control.at)
	}
	if !c.Settled() {
		return ""
	}
	if what := c.checkExports(); what != "" {
		return what
	}
	stuck := func(n *node.Node) bool { return n.Awake() && n.CycleTime() > c.NodeTimeout } // it hears nobody
	if c.ignored() || slices.ContainsFunc(c.Nodes, stuck) {
		return ""
	}
	return c.checkAgreement()
}

// ignored reports whether a node has forgotten one that still runs, and so does not hear what that claims.
func (c *Checker) ignored() bool {
	original := c.Nodes[:c.Shape.Original()]
	for _, n := range original {
		for id, other := range original {
			if n != other && n.Awake() && other.Awake() && n.State() != nil && !n.State().Knows(slots.Owner(id)) {
				return true
			}
		}
	}
	return false
}

// checkExports checks that no atomic slot migration goes on long after the last fault.
func (c *Checker) checkExports() string {
	if c.Sched.Now().Sub(c.lastDone()) < c.settling()+c.ReplTimeout {
		return ""
	}
	for id, n := range c.Nodes {
		if n.Awake() && n.Exports() {
			return fmt.Sprintf("%s is giving slots away and does not come to an end", c.NodeName(id))
		}
	}
	return ""
}

// Settled reports whether the last fault is so long ago, and the last slot was moved, that all nodes must agree.
func (c *Checker) Settled() bool {
	return c.control != nil && c.Net.Healthy() && c.Sched.Now().Sub(c.lastDone()) >= c.settling()
}

// lastDone returns when something was done to the cluster last: by a scenario, or by a tool that moves slots; sim.Never
// while one is at work.
func (c *Checker) lastDone() sim.Time {
	if c.tools.running > 0 {
		return sim.Never
	}
	return max(c.control.quiet, c.tools.ended)
}

// checkAgreement checks that all running nodes have the same owner for each slot, and that no two primaries with
// slots share a configEpoch. See mayDiffer for migrated slots.
func (c *Checker) checkAgreement() string {
	first := -1
	epochs := map[uint64]int{} // looked up, never walked
	for id, n := range c.Nodes {
		if !n.Awake() || n.State() == nil || c.Alone(id) {
			continue
		}
		if first < 0 {
			first = id
		}
		if !c.Joined(id) && !c.Nodes[first].State().Knows(slots.Owner(id)) {
			continue // it has met others that nobody has met, and is a cluster with them
		}
		if what := c.differ(first, id); what != "" {
			return what
		}
		if !n.State().IsPrimary() || n.State().Slots(slots.Owner(id)) == 0 {
			continue
		}
		epoch := n.State().ConfigEpoch()
		if other, taken := epochs[epoch]; taken {
			return fmt.Sprintf("%s and %s are both primaries of epoch %d", c.NodeName(other), c.NodeName(id), epoch)
		}
		epochs[epoch] = id
	}
	return ""
}

// differ says where two nodes disagree about the owner of a slot.
func (c *Checker) differ(a, b int) string {
	one, other := c.Nodes[a].View(), c.Nodes[b].View()
	for slot := range one {
		if one[slot] == other[slot] {
			continue
		}
		// Only the owner tells of a slot. If it is down or has dropped the slot, only some know who had it.
		untold := (one[slot] == slots.None || other[slot] == slots.None) && !c.claimed(slots.Slot(slot))
		if !untold && !c.mayDiffer(slots.Slot(slot)) {
			return fmt.Sprintf("slot %d is of node %d for %s and of node %d for %s", slot,
				one[slot], c.NodeName(a), other[slot], c.NodeName(b))
		}
	}
	return ""
}

// mayDiffer reports whether nodes may permanently disagree on the owner of a slot. They may if the slot is open
// somewhere, since claims do not change the owner of a slot that is being imported, or if two tools contradicted each
// other. They may as well if the source got a larger configEpoch than the target just when it gave the slot away.
// Versions that handle that (owner_not_claiming_slot) disagree only if the target believed the last claim of the
// source: then no node has it.
func (c *Checker) mayDiffer(slot slots.Slot) bool {
	if !c.Moves || !c.Index.Moved(slot) {
		return false
	}
	for _, n := range c.Nodes {
		if n.State() == nil {
			continue
		}
		for _, o := range n.State().Open() {
			if o.Slot == slot {
				return true
			}
		}
	}
	return c.tools.rivals || !c.Rules.Unclaimed || !c.claimed(slot)
}

// claimed reports whether a node takes itself for the owner of a slot.
func (c *Checker) claimed(slot slots.Slot) bool {
	for id, n := range c.Nodes {
		if n.Awake() && n.View()[slot] == slots.Owner(id) {
			return true
		}
	}
	return false
}
