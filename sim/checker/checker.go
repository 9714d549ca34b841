// Package checker knows what no node and no client knows: the truth about a run.
//
// It is told what nodes execute, apply, lose and serve, and finds lost writes, stale reads, lost keys and slots that
// nobody serves. At the end it holds the run against what must always be true. It never sends anything, so a run takes
// the same course whether it is checked or not.
package checker

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/gossip"
	"hotslot/sim/node"
	"hotslot/sim/replication"
	"hotslot/sim/sentinel"
	"hotslot/sim/slots"
	"hotslot/sim/system"
	"hotslot/sim/wire"
)

// A Checker watches a run.
type Checker struct {
	*system.System
	Settings
	History  *WriteHistory
	Timeline Timeline
	Outage   Outages // complete when the run is over

	observers []func(wire.Event)
	left      struct{ messages int } // when the run is over
	outages   *outageMeter
	control   *control // nil if there is no control plane
	tools     tools
	tenures   tenures
}

// Settings are what the checker needs to know of a scenario.
type Settings struct {
	Seed        uint64
	Rules       gossip.Rules
	Gossip      bool // there is a control plane
	NodeTimeout time.Duration
	ReplTimeout time.Duration
	Sentinel    sentinel.Config
	Moves       bool  // tools may move slots
	Still       bool  // nothing is done to the cluster: every slot stays where it is
	Unread      bool  // nor can there be a failover, and all that clients know is from primaries
	Backlog     int64 // bytes of its history that a node may be sent (repl-backlog-size)
}

// New returns a checker of a run that has not begun.
func New(s *system.System, settings Settings, keys int) *Checker {
	c := &Checker{System: s, Settings: settings, outages: newOutageMeter(s.Shape.Nodes()),
		History: NewWriteHistory(s.Shape.PrimaryOf(), keys, s.Span.From, s.Span.To)}
	c.History.Still, c.History.Unread = settings.Still, settings.Unread
	c.History.Remember(settings.Backlog)
	if settings.Gossip {
		c.control = newControl(s.Shape.Nodes())
	}
	return c
}

// Begin notes who serves what when the run begins.
func (c *Checker) Begin() {
	for id := range c.Nodes {
		c.outages.set(0, slots.Owner(id), c.servedBy(id))
	}
	c.outages.reset()
}

// Observe calls f with every event from now on. An event may lie a little ahead of the clock.
func (c *Checker) Observe(f func(wire.Event)) { c.observers = append(c.observers, f) }

// Observer returns what nodes report everything to.
func (c *Checker) Observer() node.Observer { return observer{c.History, c} }

type observer struct {
	*WriteHistory
	*Checker
}

// LinkClosed ends the replica's stream, unless the replica can still read what its
// primary had sent before closing the link.
func (o observer) LinkClosed(by sim.ActorID, link replication.Closed) {
	if by == link.Replica || !o.Nodes[link.Replica].ReadsStream(by, link.Conn) {
		o.Parted(link.Replica, link.Primary, link.Sent)
	}
}

// tools is what the checker knows of tools that move slots.
type tools struct {
	running int
	rivals  bool     // two have been at work at the same time, and may have contradicted each other
	ended   sim.Time // when the last one did
}

func (t *tools) happened(e wire.Event) {
	switch e.Kind {
	case wire.EventMigrationStarted:
		t.running++
		t.rivals = t.rivals || t.running > 1
	case wire.EventMigrationDone, wire.EventMigrationFailed:
		t.running--
		t.ended = e.At
	}
}

// Happened notes an event, and passes it on to all observers. It is told when what has happened can be seen.
func (c *Checker) Happened(e wire.Event) {
	if e.Kind == wire.EventBlock && e.B != wire.BlockedByScenario && time.Duration(e.A) < c.longBlock() {
		return
	}
	c.Timeline.add(e)
	c.tools.happened(e)
	c.ownerChanged(e)
	if c.control != nil {
		c.control.happened(e)
	}
	if e.Node != slots.None && c.outages.concerns(e) {
		c.outages.set(e.At, e.Node, c.servedBy(int(e.Node)))
	}
	for _, observe := range c.observers {
		observe(e)
	}
}

// longBlock returns from which length on the timeline tells that commands block a node: half the time after which
// others take it for failed, or a second if nobody does.
func (c *Checker) longBlock() time.Duration {
	switch {
	case len(c.Sentinels) > 0:
		return c.Sentinel.DownAfter / 2
	case c.Gossip:
		return c.NodeTimeout / 2
	}
	return time.Second
}

// Occupied notes that a node may serve other slots than before: its thread is blocked or resumes, or a fault has
// struck its process.
func (c *Checker) Occupied(at sim.Time, node sim.ActorID) {
	c.outages.set(at, slots.Owner(node), c.servedBy(int(node)))
}

// Finish completes the account when the run is over.
func (c *Checker) Finish() {
	end := c.Sched.Now()
	c.countMessages()
	c.resumeBlocked(end)
	c.Outage = c.outages.settle(end)
	if c.Still {
		c.Timeline.sort()
		return
	}
	c.History.Settle(end, c.survivor())
	for _, l := range c.History.Losses {
		if l.Writes == 0 {
			continue // it turned out that none had been acknowledged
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

// survivor returns which node serves each key at the end: the owner of its slot as most nodes see it, or the
// target of its ASK.
func (c *Checker) survivor() func(wire.Key) sim.ActorID {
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
		if state := c.Nodes[owner].State(); state != nil {
			if peer, migrating := state.MigratingTo(slot); migrating {
				return sim.ActorID(peer)
			}
		}
		return owner
	}
}
