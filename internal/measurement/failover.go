package measurement

import (
	"slices"

	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A failover is the subject of the metrics time.*: one node failed, and another took over.
type failover struct {
	cl   *cluster.Cluster
	of   slots.Owner // the node; slots.None if none was so much as suspected
	from sim.Time    // what the times count from
}

// reached returns the time until an instant of a failover.
func reached(instant func(*failover) sim.Time) func(*query) float64 {
	return func(q *query) float64 {
		f, ok := q.timeline.failover(q.Selector["event"])
		if !ok {
			return never
		}
		at := instant(&f)
		return since(f.from, at, at != sim.Never)
	}
}

// untilFirst returns the time until the first step of a failover, by what nodes of a cluster and Sentinels call it.
func untilFirst(kinds ...wire.EventKind) func(*query) float64 {
	return reached(func(f *failover) sim.Time {
		if i := f.first(kinds...); i >= 0 {
			return f.cl.Timeline.Events[i].At
		}
		return sim.Never
	})
}

// failover returns the failover that an event of the scenario has caused; without a name, the first one.
func (tl *timeline) failover(name string) (f failover, ok bool) {
	f = failover{cl: tl.cl, of: slots.None}
	if name != "" {
		if f.from, ok = tl.eventTime(name); !ok {
			return f, false
		}
	}
	i := f.decided()
	if i >= 0 {
		f.of = tl.cl.Timeline.Events[i].About
	}
	if name == "" {
		f.from = f.cause(i)
	}
	return f, true
}

// decided returns the index of the timeline event that decided which node the failover is about; -1 if no node was
// suspected. That is the first primary that failed or was replaced, else the first node that failed or had a manual
// failover, else the first that was flagged PFAIL.
func (f *failover) decided() int {
	replica := make([]bool, f.cl.Shape.Hosts())
	for i := f.cl.Shape.Primaries; i < f.cl.Shape.Original(); i++ {
		replica[i] = true
	}
	decided, least := -1, 3
	for i, e := range f.cl.Timeline.Events {
		rank := least
		switch e.Kind {
		case wire.EventBecameReplica:
			replica[e.Node] = true
		case wire.EventBecamePrimary:
			replica[e.Node] = false
			if e.About != e.Node {
				rank = 0
			}
		case wire.EventFAIL:
			rank = 0
			if replica[e.About] {
				rank = 1
			}
		case wire.EventODown, wire.EventElectionScheduled, wire.EventElectionStarted, wire.EventTryFailover:
			rank = 0 // primaries alone
		case wire.EventManualFailover:
			rank = 1
		case wire.EventPFAIL, wire.EventSDown:
			rank = 2
		}
		if e.At >= f.from && e.About != slots.None && rank < least {
			decided, least = i, rank
		}
	}
	return decided
}

// cause returns the latest fault that struck the node before it was flagged PFAIL, given the index from decided. A
// PFAIL that was cleared does not count. Without such a fault it is the latest event of the scenario before the
// outage, else the beginning of the run.
func (f *failover) cause(decided int) sim.Time {
	struck, began := sim.Never, sim.Never
	if outages := f.outages(); len(outages) > 0 {
		began = outages[0].From
	}
	suspecting := map[slots.Owner]bool{} // looked up and counted, never walked
	for _, e := range f.cl.Timeline.Events[:decided+1] {
		switch e.Kind {
		case wire.EventPFAIL, wire.EventSDown, wire.EventFAIL:
			if e.About == f.of {
				if len(suspecting) == 0 {
					began = e.At
				}
				suspecting[e.Node] = true
			}
		case wire.EventPFAILCleared, wire.EventSUp, wire.EventFAILCleared:
			if e.About == f.of {
				delete(suspecting, e.Node)
			}
		case wire.EventKill, wire.EventLose:
			delete(suspecting, e.Node)
		}
		if len(suspecting) == 0 && strikes(e, f.of) {
			struck = e.At
		}
	}
	if struck != sim.Never {
		return struck
	}
	last := sim.Time(0)
	for _, at := range f.cl.Timeline.Began {
		if at <= began && at != sim.Never {
			last = max(last, at)
		}
	}
	return last
}

// strikes reports whether an event can make a node fail.
func strikes(e wire.Event, node slots.Owner) bool {
	switch e.Kind {
	case wire.EventKill, wire.EventLose, wire.EventPause, wire.EventBlock, wire.EventFork:
		return e.Node == node
	case wire.EventPartition, wire.EventLinkChange:
		return e.B == 1
	case wire.EventManualFailover:
		return e.About == node
	}
	return false
}

// first returns the index of the first timeline event of some kinds that is about the node; -1 if there is none.
func (f *failover) first(kinds ...wire.EventKind) int {
	return slices.IndexFunc(f.cl.Timeline.Events, func(e wire.Event) bool {
		return e.At >= f.from && e.About == f.of && f.of != slots.None && slices.Contains(kinds, e.Kind)
	})
}

// quorum returns when a majority flagged the node PFAIL: of the original primaries, or of the Sentinels.
func (f *failover) quorum() sim.Time {
	voters := f.cl.Shape.Primaries
	if f.cl.Shape.By != slots.HashSlots {
		voters = f.cl.Shape.Sentinels
	}
	suspecting := map[slots.Owner]bool{}
	for _, e := range f.cl.Timeline.Events {
		switch {
		case e.At < f.from || e.About != f.of || f.of == slots.None:
		case e.Kind == wire.EventSDown, e.Kind == wire.EventPFAIL && int(e.Node) < voters:
			if suspecting[e.Node] = true; len(suspecting) > voters/2 {
				return e.At
			}
		case e.Kind == wire.EventSUp, e.Kind == wire.EventPFAILCleared:
			delete(suspecting, e.Node)
		}
	}
	return sim.Never
}

// known returns when the last of the other nodes, or of the Sentinels, learned the new owner. Nodes that joined later
// do not count, nor do nodes that die first.
func (f *failover) known() sim.Time {
	if f.cl.Shape.By != slots.HashSlots {
		return f.switched()
	}
	i := f.first(wire.EventBecamePrimary)
	if i < 0 {
		return sim.Never
	}
	won := f.cl.Timeline.Events[i]
	waiting := map[slots.Owner]bool{} // looked up and counted, never walked
	for node := range slots.Owner(f.cl.Shape.Original()) {
		waiting[node] = true
	}
	delete(waiting, won.Node)
	for _, e := range f.cl.Timeline.Events {
		switch e.Kind {
		case wire.EventKill, wire.EventLose, wire.EventPause:
			delete(waiting, e.Node)
		case wire.EventRestart, wire.EventResume:
			if int(e.Node) < f.cl.Shape.Original() && e.At <= won.At && e.Node != won.Node {
				waiting[e.Node] = true
			}
		case wire.EventSlotOwner:
			if e.About == won.Node && e.At >= f.from {
				delete(waiting, e.Node)
			}
		}
		if len(waiting) == 0 && e.At >= won.At {
			return e.At
		}
	}
	return sim.Never
}

// switched returns when the last Sentinel switched to the new primary.
func (f *failover) switched() sim.Time {
	left := f.cl.Shape.Sentinels
	for _, e := range f.cl.Timeline.Events {
		if e.Kind == wire.EventSwitchPrimary && e.At >= f.from {
			if left--; left == 0 {
				return e.At
			}
		}
	}
	return sim.Never
}
