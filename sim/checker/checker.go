// Package checker observes a simulation with global knowledge that no real node or client
// has. It has no counterpart in Redis.
//
// Nodes report their writes, reads, replication progress and cluster events to a
// [Checker]. From these it derives lost writes and stale reads ([WriteHistory]), slot
// unavailability ([Outages]), misplaced keys and the event [Timeline]. At the end of a
// run, [Checker.Check] verifies invariants such as "no node votes twice in one epoch". A
// violation indicates a bug in the simulator, not a problem with the scenario.
//
// The checker counts writes but does not model values, so it is not a linearizability
// checker. It never sends messages and does not influence the run.
package checker

import (
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/clientstats"
	"hotslot/sim/deployment"
	"hotslot/sim/node"
	"hotslot/sim/replication"
	"hotslot/sim/sentinel"
	"hotslot/sim/slots"
	"hotslot/sim/versions"
	"hotslot/sim/wire"
)

// A Checker observes one run. Call [Checker.Begin] before the run starts, [Checker.EndMeasurement] when the
// arrivals stop, and [Checker.Finish] and [Checker.Check] after the run ends.
type Checker struct {
	*deployment.System
	Settings
	History  *WriteHistory
	Buffered *BufferedWrites
	Timeline Timeline
	Coverage Coverage // set by Check

	// Set by EndMeasurement.
	Outage    Outages
	LongCycle time.Duration             // the longest event loop cycle in progress, if it exceeds 50 ms
	Stranded  [wire.MaxWorkloads]uint64 // by workload, the operations that wait for a failed node or link
	// StaleConsumers is the period for which a consumer has been waiting for a primary that Sentinels have replaced.
	StaleConsumers clientstats.Hangs

	observers      []func(wire.Event)
	queuedMessages int // messages still queued at the end of the run
	outages        *outageMeter
	control        *controlPlane // nil if gossip is disabled
	migrations     migrationTracker
	ownership      ownershipTracker
	failures       *failureTracker
	acknowledged   acknowledgedWrites
	increments     [wire.MaxWorkloads]incrementLog
	finalKeys      *KeyPlacement // set by Check, because locating millions of keys again would be slow
}

// Settings holds the parts of a scenario that the checker depends on.
type Settings struct {
	Seed             uint64
	Behavior         versions.Behavior
	Gossip           bool // the nodes run the cluster bus protocol
	NodeTimeout      time.Duration
	ReplTimeout      time.Duration
	Sentinel         sentinel.Config
	MigratesSlots    bool  // the scenario may migrate slots
	NoFaults         bool  // the scenario has no events, so no slot changes owner
	PrimaryReadsOnly bool  // the run has no events, failovers, replica reads or caching
	Backlog          int64 // repl-backlog-size, in bytes
}

// New returns a checker for s. The keys argument is the number of keys in the data set.
func New(s *deployment.System, settings Settings, keys int) *Checker {
	c := &Checker{System: s, Settings: settings, Coverage: Coverage{}, outages: newOutageMeter(s.Shape.Nodes()),
		History: NewWriteHistory(s.Shape.PrimaryOf(), keys, s.Span.From, s.Span.To, s.Span.Windows...)}
	c.History.NoFaults, c.History.CountOnly = settings.NoFaults, settings.PrimaryReadsOnly
	c.Buffered = newBufferedWrites(c.History, s.Span.To)
	c.History.SetBacklog(settings.Backlog)
	c.migrations = newMigrationTracker(s.Shape.Nodes())
	c.failures = newFailureTracker(c)
	if settings.Gossip {
		c.control = newControlPlane(s.Shape.Nodes(), func(node slots.Owner) bool {
			return slices.Contains(s.Nodes[node].SlotMap()[:], slots.None)
		})
	}
	return c
}

// Begin records the slots that each node initially serves. Call it after the nodes have
// been created.
func (c *Checker) Begin() {
	for id := range c.Nodes {
		c.outages.set(0, slots.Owner(id), c.servedBy(id))
	}
	c.outages.reset()
}

// Observe registers f to be called with each subsequent timeline event. An event's time
// may be slightly ahead of the clock, because a node simulates a whole event loop
// cycle in advance.
func (c *Checker) Observe(f func(wire.Event)) { c.observers = append(c.observers, f) }

// Observer returns the [node.Observer] through which nodes report to c.
func (c *Checker) Observer() node.Observer { return observer{c.History, c} }

type observer struct {
	*WriteHistory
	*Checker
}

// Wrote adds a write to the history. A flush counts as the buffered writes that it delivers.
func (o observer) Wrote(at sim.Time, node sim.ActorID, key wire.Key, m *wire.Message) {
	if m.ID.IsFlush() {
		o.Buffered.executed(at, node, key, m)
		return
	}
	if m.Command == wire.INCR {
		o.increments[m.ID.Workload()].add(m.ID)
	}
	o.History.Wrote(at, node, key, m.Offset)
}

// Unacknowledged retracts a write, unless it is a flush, whose writes were acknowledged before it was sent.
func (o observer) Unacknowledged(node sim.ActorID, key wire.Key, m *wire.Message) {
	if !m.ID.IsFlush() {
		o.History.Unacknowledged(node, key, m.Offset)
	}
}

// LinkClosed ends the replica's stream, unless the replica can still read what its
// primary had sent before closing the link.
func (o observer) LinkClosed(by sim.ActorID, link replication.ClosedConn) {
	if by == link.Replica || !o.Nodes[link.Replica].ReadsStream(by, link.Conn) {
		o.ReplicaDisconnected(link.Replica, link.Primary, link.Sent)
	}
}

// Happened adds e to the timeline and notifies the observers. It ignores brief
// main-thread stalls unless the scenario injected them. Callers must update the
// node's state first, because the checker inspects it.
func (c *Checker) Happened(e wire.Event) {
	if e.Kind == wire.EventBlock && e.B != wire.BlockedByScenario && time.Duration(e.A) < c.minReportedBlock() {
		return
	}
	c.Timeline.add(e)
	c.trackMigrations(e)
	c.trackOwnership(e)
	c.failures.observe(e)
	if c.control != nil {
		c.control.observe(e)
	}
	if e.Node != slots.None && c.outages.isAffectedBy(e) {
		c.outages.set(e.At, e.Node, c.servedBy(int(e.Node)))
	}
	for _, observe := range c.observers {
		observe(e)
	}
}

// minReportedBlock returns the shortest main-thread stall that appears on the timeline:
// half the failure detection timeout, or one second without failure detection.
func (c *Checker) minReportedBlock() time.Duration {
	switch {
	case len(c.Sentinels) > 0:
		return c.Sentinel.DownAfter / 2
	case c.Gossip:
		return c.NodeTimeout / 2
	}
	return time.Second
}

// Occupied re-evaluates which slots node serves. It is called when the node's main thread
// blocks or resumes, and when a fault affects its process.
func (c *Checker) Occupied(at sim.Time, node sim.ActorID) {
	c.outages.set(at, slots.Owner(node), c.servedBy(int(node)))
}

// Finish finalizes the lost writes and timeline. Call it once, at the end of the
// run.
func (c *Checker) Finish() {
	end := c.Sched.Now()
	c.countMessages()
	c.settleFlushes()
	if c.NoFaults {
		c.Timeline.sort()
		return
	}
	c.History.Settle(end, c.finalServer())
	for _, l := range c.History.Losses {
		if l.Writes == 0 {
			continue // none of the writes had been acknowledged after all
		}
		by := slots.None
		if l.Node != Nobody {
			by = slots.Owner(l.Node)
		}
		c.Timeline.Events = append(c.Timeline.Events, wire.Event{At: l.At, Kind: wire.EventWriteLost,
			Node: by, About: slots.None, A: int64(l.Writes), B: int64(l.Keys)})
	}
	c.Timeline.sort()
}

// finalServer returns a function that maps a key to the node that serves it at the end of the
// run. This is the owner of the key's slot, or the migration target if the owner would
// reply with ASK.
func (c *Checker) finalServer() func(wire.Key) sim.ActorID {
	var owners [slots.Count]sim.ActorID
	var found [slots.Count]bool
	ownerOf := func(slot slots.Slot) sim.ActorID {
		if !found[slot] {
			owners[slot], found[slot] = Nobody, true
			if owner := c.OwnerOf(slot); owner != slots.None {
				owners[slot] = sim.ActorID(owner)
			}
		}
		return owners[slot]
	}
	return func(key wire.Key) sim.ActorID {
		if int(key) >= len(c.Keys.Slots) {
			return ownerOf(0)
		}
		slot := c.Keys.Slots[key]
		owner := ownerOf(slot)
		if c.Index == nil || owner == Nobody || c.Nodes[owner].DB().Has(slot, key) {
			return owner
		}
		if state := c.Nodes[owner].GossipState(); state != nil {
			if peer, migrating := state.MigratingTo(slot); migrating {
				return sim.ActorID(peer)
			}
		}
		return owner
	}
}
