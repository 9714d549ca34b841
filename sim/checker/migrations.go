package checker

import (
	"slices"

	"hotslot/sim"
	"hotslot/sim/migration"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A migrationTracker follows the slot migration tools, and collects the slots whose keys a real cluster could
// misplace too.
type migrationTracker struct {
	running    int
	overlapped bool     // two tools ran concurrently, and may have issued conflicting commands
	lastEnd    sim.Time // when a tool last finished
	atomic     bool     // an atomic migration has started

	unfinished []migration.Move // moves that are in progress, have failed or were interrupted
	moved      slots.Set        // slots of the moves that have finished
	disturbed  slots.Set        // slots whose keys may be anywhere
	failed     slots.Set        // slots whose primary has stopped or was replaced, which can lose keys
	forgotten  []slots.Owner    // nodes that another node was told to forget
	lineage    []int            // by node; equal for a primary and those that have replaced it
}

func newMigrationTracker(nodes int) (t migrationTracker) {
	for id := range nodes {
		t.lineage = append(t.lineage, id)
	}
	return t
}

// MoveStarted records that a tool has begun to move slots.
func (c *Checker) MoveStarted(m migration.Move) {
	t := &c.migrations
	t.unfinished = append(t.unfinished, m)
	isForgotten := slices.Contains(t.forgotten, m.Source) || slices.Contains(t.forgotten, m.Target)
	if t.running > 1 || isForgotten || c.hasRival(m.Source) || c.hasRival(m.Target) {
		t.disturbed.Put(m.Range, true)
	}
}

// MoveDone records that a move for which MoveStarted was called has succeeded.
func (c *Checker) MoveDone(m migration.Move) {
	t := &c.migrations
	i := slices.Index(t.unfinished, m)
	t.unfinished = slices.Delete(t.unfinished, i, i+1)
	t.moved.Put(m.Range, true)
}

// SlotsEdited records a command or a repair that can separate slots from their keys or leave them open, such as
// CLUSTER ADDSLOTS, CLUSTER SETSLOT or MIGRATE.
func (c *Checker) SlotsEdited(ranges ...slots.Range) {
	for _, r := range ranges {
		c.migrations.disturbed.Put(r, true)
	}
}

// NodeForgotten records a CLUSTER FORGET of node. The receiver abandons its migrations from and to that node, and
// ignores the node's claims to slots.
func (c *Checker) NodeForgotten(node slots.Owner) {
	t := &c.migrations
	t.forgotten = append(t.forgotten, node)
	t.disturbMovesOf(node)
}

// hasRival reports whether a failover in primary's shard has left another primary that is running, or that will prevail
// when it returns.
func (c *Checker) hasRival(primary slots.Owner) bool {
	epoch := c.Nodes[primary].GossipState().ConfigEpoch()
	for id, n := range c.Nodes {
		related := id != int(primary) && c.migrations.lineage[id] == c.migrations.lineage[primary]
		if related && n.GossipState().IsPrimary() && (n.Up() || n.GossipState().ConfigEpoch() >= epoch) {
			return true
		}
	}
	return false
}

// trackMigrations updates c.migrations with a timeline event.
func (c *Checker) trackMigrations(e wire.Event) {
	if !c.MigratesSlots {
		return
	}
	t := &c.migrations
	switch e.Kind {
	case wire.EventMigrationStarted:
		t.running++
		if t.running > 1 {
			t.overlapped = true
			for _, m := range t.unfinished {
				t.disturbed.Put(m.Range, true)
			}
		}
	case wire.EventMigrationDone, wire.EventMigrationFailed:
		t.running--
		t.lastEnd = e.At
	case wire.EventAtomicStarted:
		t.atomic = true
	case wire.EventKill, wire.EventHostCrash:
		c.primaryFailed(e.Node)
	case wire.EventBecamePrimary:
		if e.About != slots.None {
			c.primaryFailed(e.About)
			c.primaryReplaced(e.About, e.Node)
		}
	}
}

// primaryFailed records that a node, which need not have slots, has stopped or was replaced.
func (c *Checker) primaryFailed(node slots.Owner) {
	t := &c.migrations
	t.failed.AddAll(c.Nodes[node].SlotMap().Owned(node))
	t.disturbMovesOf(node)
}

// disturbMovesOf marks the slots of the unfinished moves from or to node.
func (t *migrationTracker) disturbMovesOf(node slots.Owner) {
	for _, m := range t.unfinished {
		if m.Source == node || m.Target == node {
			t.disturbed.Put(m.Range, true)
		}
	}
}

// primaryReplaced marks the slots in which a successor had not caught up with its old primary, as it may not have just
// after a migration: they differ in their keys or their owner, or are still open.
func (c *Checker) primaryReplaced(old, successor slots.Owner) {
	t := &c.migrations
	t.lineage[successor] = t.lineage[old]
	before, after := c.Nodes[old], c.Nodes[successor]
	t.disturbed.AddAll(before.DB().DifferentSlots(after.DB()))
	had, has := before.SlotMap().Owned(old), after.SlotMap().Owned(successor)
	t.disturbed.AddAll(had.Without(has))
	t.disturbed.AddAll(has.Without(had))
	for _, open := range after.GossipState().OpenSlots() {
		t.disturbed.Add(open.Slot)
	}
}

// exemptSlots returns the slots whose keys need not be on their owner at the end of the run.
func (c *Checker) exemptSlots() *slots.Set {
	t := &c.migrations
	exempt := t.disturbed
	for _, m := range t.unfinished {
		exempt.Put(m.Range, true)
	}
	for id, n := range c.Nodes { // An old primary may have yet to hear of its successor, or be unable to.
		if n.GossipState().IsPrimary() && (c.hasRival(slots.Owner(id)) || c.missesPeer(n)) && n.Up() {
			exempt.AddAll(n.SlotMap().Owned(slots.Owner(id)))
		}
	}
	return &exempt
}
