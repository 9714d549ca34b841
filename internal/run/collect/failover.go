package collect

import (
	"slices"

	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A failover identifies the node failure that the failover timing metrics refer to.
type failover struct {
	cl   *cluster.Cluster
	node slots.Owner // the failed node; slots.None if no node was ever suspected
	from sim.Time    // reference time for the metrics
}

// timeUntil returns a metric function for the time from the fault until a milestone of the
// failover.
func timeUntil(milestone func(*failover) sim.Time) func(*query) float64 {
	return func(q *query) float64 {
		f, ok := q.timeline.failover(q.Selector["event"])
		if !ok {
			return never
		}
		at := milestone(&f)
		return microsBetween(f.from, at, at != sim.Never)
	}
}

// timeUntilFirst returns a metric function for the time from the fault until the first event
// of the given kinds that concerns the failed node.
func timeUntilFirst(kinds ...wire.EventKind) func(*query) float64 {
	return timeUntil(func(f *failover) sim.Time {
		if i := f.first(kinds...); i >= 0 {
			return f.cl.Timeline.Events[i].At
		}
		return sim.Never
	})
}

// failover returns the failover that follows the named event, or the first failover if
// name is empty.
func (tl *timeline) failover(name string) (f failover, ok bool) {
	f = failover{cl: tl.cl, node: slots.None}
	if name != "" {
		if f.from, ok = tl.eventTime(name); !ok {
			return f, false
		}
	}
	i := f.identifyingEvent()
	if i >= 0 {
		f.node = tl.cl.Timeline.Events[i].About
	}
	if name == "" {
		f.from = f.faultTime(i)
	}
	return f, true
}

// identifyingEvent returns the index of the timeline event that identifies the failed
// node, or -1 if no node was suspected. In order of preference, the failed node is the
// first primary that failed or was replaced, the first node that failed or had a manual
// failover, or the first node that was flagged PFAIL.
func (f *failover) identifyingEvent() int {
	replica := make([]bool, f.cl.Shape.Hosts())
	for i := f.cl.Shape.Primaries; i < f.cl.Shape.InitialNodes(); i++ {
		replica[i] = true
	}
	decided, bestRank := -1, 3
	for i, e := range f.cl.Timeline.Events {
		rank := bestRank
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
			rank = 0 // these events concern only primaries
		case wire.EventManualFailover:
			rank = 1
		case wire.EventPFAIL, wire.EventSDown:
			rank = 2
		}
		if e.At >= f.from && e.About != slots.None && rank < bestRank {
			decided, bestRank = i, rank
		}
	}
	return decided
}

// faultTime returns the time of the last fault that affected the failed node before it was
// flagged PFAIL, ignoring flags that were later cleared. Without such a fault, it returns
// the time of the last scenario event before the outage, or else the start of the run. The
// argument is the result of identifyingEvent.
func (f *failover) faultTime(decided int) sim.Time {
	lastFault, outageStart := sim.Never, sim.Never
	if outages := f.outages(); len(outages) > 0 {
		outageStart = outages[0].From
	}
	suspecting := map[slots.Owner]bool{} // nodes that currently suspect the failed node
	for _, e := range f.cl.Timeline.Events[:decided+1] {
		switch e.Kind {
		case wire.EventPFAIL, wire.EventSDown, wire.EventFAIL:
			if e.About == f.node {
				if len(suspecting) == 0 {
					outageStart = e.At
				}
				suspecting[e.Node] = true
			}
		case wire.EventPFAILCleared, wire.EventSDownCleared, wire.EventFAILCleared:
			if e.About == f.node {
				delete(suspecting, e.Node)
			}
		case wire.EventKill, wire.EventHostCrash:
			delete(suspecting, e.Node)
		}
		if len(suspecting) == 0 && canCauseFailure(e, f.node) {
			lastFault = e.At
		}
	}
	if lastFault != sim.Never {
		return lastFault
	}
	last := sim.Time(0)
	for _, at := range f.cl.Timeline.StartTimes {
		if at <= outageStart && at != sim.Never {
			last = max(last, at)
		}
	}
	return last
}

// canCauseFailure reports whether e could have caused node to fail.
func canCauseFailure(e wire.Event, node slots.Owner) bool {
	switch e.Kind {
	case wire.EventKill, wire.EventHostCrash, wire.EventPause, wire.EventBlock, wire.EventFork:
		return e.Node == node
	case wire.EventPartition, wire.EventLinkChange:
		return e.B == 1
	case wire.EventManualFailover:
		return e.About == node
	}
	return false
}

// first returns the index of the first event of the given kinds that concerns the failed
// node, or -1.
func (f *failover) first(kinds ...wire.EventKind) int {
	return slices.IndexFunc(f.cl.Timeline.Events, func(e wire.Event) bool {
		return e.At >= f.from && e.About == f.node && f.node != slots.None && slices.Contains(kinds, e.Kind)
	})
}

// quorum returns when a majority of the initial primaries, or of the Sentinels, suspected
// the failed node.
func (f *failover) quorum() sim.Time {
	voters := f.cl.Shape.Primaries
	if f.cl.Shape.Distribution != slots.HashSlots {
		voters = f.cl.Shape.Sentinels
	}
	suspecting := map[slots.Owner]bool{}
	for _, e := range f.cl.Timeline.Events {
		switch {
		case e.At < f.from || e.About != f.node || f.node == slots.None:
		case e.Kind == wire.EventSDown, e.Kind == wire.EventPFAIL && int(e.Node) < voters:
			suspecting[e.Node] = true
			if len(suspecting) > voters/2 {
				return e.At
			}
		case e.Kind == wire.EventSDownCleared, e.Kind == wire.EventPFAILCleared:
			delete(suspecting, e.Node)
		}
	}
	return sim.Never
}

// converged returns when the last node or Sentinel learned of the new primary. It ignores
// nodes that were added during the run, and nodes that die or are paused before they
// learn.
func (f *failover) converged() sim.Time {
	if f.cl.Shape.Distribution != slots.HashSlots {
		return f.switched()
	}
	i := f.first(wire.EventBecamePrimary)
	if i < 0 {
		return sim.Never
	}
	won := f.cl.Timeline.Events[i]
	waiting := map[slots.Owner]bool{} // nodes that have yet to learn of the new primary
	for node := range slots.Owner(f.cl.Shape.InitialNodes()) {
		waiting[node] = true
	}
	delete(waiting, won.Node)
	for _, e := range f.cl.Timeline.Events {
		switch e.Kind {
		case wire.EventKill, wire.EventHostCrash, wire.EventPause:
			delete(waiting, e.Node)
		case wire.EventRestart, wire.EventResume:
			if int(e.Node) < f.cl.Shape.InitialNodes() && e.At <= won.At && e.Node != won.Node {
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
			left--
			if left == 0 {
				return e.At
			}
		}
	}
	return sim.Never
}
