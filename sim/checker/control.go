package checker

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// controlPlane checks election invariants as events arrive. It also records when the
// cluster was last disturbed.
type controlPlane struct {
	lastVoteEpoch   []int64             // last epoch in which each node voted
	votedFor        []slots.Owner       // candidate that each node last voted for
	winners         []slots.Owner       // winner of each epoch
	votesGranted    map[candidacy]int64 // votes received by each candidate in each epoch
	lastDisturbance sim.Time            // when the last fault or slot migration step occurred
	violation       string              // first violation, or ""
	violatedAt      sim.Time

	hasUnassignedSlots func(slots.Owner) bool // inspects a node's slot map
}

// A candidacy identifies a replica's bid for election in one epoch.
type candidacy struct {
	replica slots.Owner
	epoch   int64
}

func newControlPlane(nodes int, hasUnassignedSlots func(slots.Owner) bool) *controlPlane {
	return &controlPlane{lastVoteEpoch: make([]int64, nodes), votedFor: make([]slots.Owner, nodes),
		votesGranted: map[candidacy]int64{}, hasUnassignedSlots: hasUnassignedSlots}
}

// observe updates the election state with e and records any violation.
func (cp *controlPlane) observe(e wire.Event) {
	switch e.Kind {
	case wire.EventVoteGranted:
		if e.A <= cp.lastVoteEpoch[e.Node] {
			cp.recordViolation(e, fmt.Sprintf("node %d voted in epoch %d after already voting in epoch %d", e.Node,
				e.A, cp.lastVoteEpoch[e.Node]))
		}
		cp.lastVoteEpoch[e.Node], cp.votedFor[e.Node] = e.A, e.About
		cp.votesGranted[candidacy{e.About, e.A}]++
	case wire.EventElectionWon:
		if granted := cp.votesGranted[candidacy{e.Node, e.A}]; e.B > granted {
			cp.recordViolation(e, fmt.Sprintf("node %d won epoch %d with %d votes, but only %d were granted", e.Node,
				e.A, e.B, granted))
		}
		for len(cp.winners) <= int(e.A) {
			cp.winners = append(cp.winners, slots.None)
		}
		// Unassigned slots, as after CLUSTER DELSLOTS, can lower the quorum so far that two candidates
		// reach it (measured on Valkey 9.1).
		if cp.hasUnassignedSlots(e.Node) {
			return
		}
		// There are two other legitimate ways to win an epoch that already has a winner. In
		// older versions a node keeps its votes after winning, so it can win again if it
		// receives CLUSTER FAILOVER FORCE soon after being demoted. Also, the winner did
		// not vote in that epoch, so as a primary it may still vote for a replica that has
		// not heard of the election.
		if w := cp.winners[e.A]; w != slots.None && w != e.Node &&
			(cp.lastVoteEpoch[w] != e.A || cp.votedFor[w] != e.Node) {
			cp.recordViolation(e, fmt.Sprintf("nodes %d and %d both won epoch %d", w, e.Node, e.A))
		}
		cp.winners[e.A] = e.Node
	case wire.EventBlock:
		cp.lastDisturbance = max(cp.lastDisturbance, e.At.Add(time.Duration(e.A)))
	case wire.EventKill, wire.EventHostCrash, wire.EventRestart, wire.EventPause, wire.EventResume,
		wire.EventPartition, wire.EventHeal, wire.EventLinkChange, wire.EventReplicationCut, wire.EventMeet,
		wire.EventAddressUpdated,
		wire.EventSlotMigrating, wire.EventSlotImporting, wire.EventSlotStable, wire.EventKeysMoved,
		wire.EventAtomicStarted, wire.EventAtomicDone, wire.EventAtomicFailed:
		cp.lastDisturbance = max(cp.lastDisturbance, e.At)
	}
}

// recordViolation records a violation, unless one has already been recorded.
func (cp *controlPlane) recordViolation(e wire.Event, violation string) {
	if cp.violation == "" {
		cp.violation, cp.violatedAt = violation, e.At
	}
}

// SettleTime returns how long nodes may disagree after the last fault. It allows time to
// detect the fault, retry a failed election and clear FAIL flags.
func (c *Checker) SettleTime() time.Duration { return 12*c.NodeTimeout + 15*time.Second }

// checkControl reports election violations. If the cluster has had time to settle, it also
// checks that migrations have finished and that all nodes agree.
func (c *Checker) checkControl() string {
	if c.control == nil {
		return ""
	}
	if c.control.violation != "" {
		return c.control.violation + fmt.Sprintf(" (at %v)", c.control.violatedAt)
	}
	if winners := c.control.winners; winners != nil {
		c.Coverage[OneWinner] = slices.ContainsFunc(winners, func(w slots.Owner) bool { return w != slots.None })
	}
	if violation := c.checkExports(); violation != "" {
		return violation
	}
	c.Coverage[Agreement] = c.Settled() && !c.hasForgottenNode()
	if !c.Coverage[Agreement] {
		return ""
	}
	return cmp.Or(c.checkAddresses(), c.checkAgreement())
}

// hasForgottenNode reports whether an initial node has forgotten another one that is still
// running, and therefore ignores its slot claims.
func (c *Checker) hasForgottenNode() bool {
	original := c.Nodes[:c.Shape.InitialNodes()]
	for _, n := range original {
		for id, other := range original {
			if n != other && n.Awake() && other.Awake() && n.GossipState() != nil &&
				!n.GossipState().Knows(slots.Owner(id)) {
				return true
			}
		}
	}
	return false
}

// checkExports checks that no atomic slot migration is still running long after the last
// fault.
func (c *Checker) checkExports() string {
	if !c.migrations.atomic {
		return ""
	}
	c.Coverage[ExportsEnd] = c.Settled() && c.Sched.Now().Sub(c.lastDisturbance()) >= c.SettleTime()+c.ReplTimeout
	if !c.Coverage[ExportsEnd] {
		return ""
	}
	for id, n := range c.Nodes {
		if n.Awake() && n.IsExporting() {
			return fmt.Sprintf("%s is stuck in an atomic slot migration", c.NodeName(id))
		}
	}
	return ""
}

// Settled reports whether the network is healthy and enough time has passed since the last
// fault or slot migration for all nodes to have converged.
func (c *Checker) Settled() bool {
	return c.control != nil && c.Net.Healthy() && c.Sched.Now().Sub(c.lastDisturbance()) >= c.SettleTime()
}

// lastDisturbance returns the time of the last fault, overload or migration activity, or sim.Never
// while a migration tool is running.
func (c *Checker) lastDisturbance() sim.Time {
	if c.migrations.running > 0 {
		return sim.Never
	}
	return max(c.control.lastDisturbance, c.migrations.lastEnd, c.lastOverload())
}

// lastOverload returns the last time at which a congested network or an unresponsive node delayed failure detection.
// Either can cause a failover without any fault, and keep a node from learning of it.
func (c *Checker) lastOverload() sim.Time {
	last := c.Net.Bus.CongestedUntil
	for _, n := range c.Nodes {
		last = max(last, n.LastUnresponsive(c.Sched.Now()))
	}
	return last
}

// checkAgreement checks that all running nodes agree on the owner of each slot, and that
// no two primaries with slots share a configEpoch. It leaves out the nodes that have an old address
// for another. See mayDisagree for the other exceptions.
func (c *Checker) checkAgreement() string {
	first := -1
	epochs := map[uint64]int{} // maps each configEpoch to its node
	for id, n := range c.Nodes {
		if !n.Awake() || n.GossipState() == nil || c.IsIsolated(id) || c.missesPeer(n) {
			continue
		}
		if first < 0 {
			first = id
		}
		if !c.IsInitial(id) && !c.Nodes[first].GossipState().Knows(slots.Owner(id)) {
			continue // this added node is part of a separate cluster
		}
		if violation := c.findDisagreement(first, id); violation != "" {
			return violation
		}
		if !n.GossipState().IsPrimary() || n.GossipState().Slots(slots.Owner(id)) == 0 {
			continue
		}
		epoch := n.GossipState().ConfigEpoch()
		if other, taken := epochs[epoch]; taken {
			return fmt.Sprintf("%s and %s are both primaries with configEpoch %d", c.NodeName(other), c.NodeName(id),
				epoch)
		}
		epochs[epoch] = id
	}
	return ""
}

// findDisagreement describes the first slot for which nodes a and b unexpectedly
// report different owners. It returns "" if there is none.
func (c *Checker) findDisagreement(a, b int) string {
	viewA, viewB := c.Nodes[a].SlotMap(), c.Nodes[b].SlotMap()
	for slot := range viewA {
		if viewA[slot] == viewB[slot] {
			continue
		}
		// Only a slot's owner advertises it. If the owner is down or has dropped the slot,
		// some nodes may never learn who had it.
		unadvertised := (viewA[slot] == slots.None || viewB[slot] == slots.None) && !c.isClaimed(slots.Slot(slot))
		if !unadvertised && !c.mayDisagree(slots.Slot(slot)) {
			return fmt.Sprintf("slot %d is owned by node %d according to %s, but by node %d according to %s", slot,
				viewA[slot], c.NodeName(a), viewB[slot], c.NodeName(b))
		}
	}
	return ""
}

// mayDisagree reports whether nodes may permanently disagree on the owner of slot. This is
// possible for a migrated slot in three cases.
//
// First, the slot is still open on some node, and a node that is importing a slot ignores
// claims for it. Second, two tools issued conflicting commands. Third, the source obtained
// a higher configEpoch than the target at about the time that it gave up the slot.
// Versions with owner_not_claiming_slot recover from the last case, unless the
// target accepted the source's final claim, which leaves the slot unclaimed.
func (c *Checker) mayDisagree(slot slots.Slot) bool {
	if !c.MigratesSlots || !c.Index.Moved(slot) {
		return false
	}
	for _, n := range c.Nodes {
		if n.GossipState() == nil {
			continue
		}
		for _, o := range n.GossipState().OpenSlots() {
			if o.Slot == slot {
				return true
			}
		}
	}
	return c.migrations.overlapped || !c.Behavior.TracksUnclaimedSlots || !c.isClaimed(slot)
}

// isClaimed reports whether any awake node considers itself the owner of slot.
func (c *Checker) isClaimed(slot slots.Slot) bool {
	for id, n := range c.Nodes {
		if n.Awake() && n.SlotMap()[slot] == slots.Owner(id) {
			return true
		}
	}
	return false
}
