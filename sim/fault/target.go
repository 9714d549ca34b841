package fault

import (
	"hotslot/sim"
	"hotslot/sim/node"
)

// A target is what an action works on: an event that is starting or ending and, inside onNodes,
// onProcesses and adminCommand, one of the hosts that the event selects.
type target struct {
	*Event
	index int // of the event in s.Events
	s     *Schedule
	now   sim.Time

	id      int        // ID of the node or Sentinel
	node    *node.Node // nil for a Sentinel
	process Process
}

// target returns the target for an event as a whole.
func (s *Schedule) target(now sim.Time, event int) target {
	return target{Event: &s.Events[event], index: event, s: s, now: now}
}

// on returns t narrowed to the node or Sentinel with the given ID.
func (t target) on(id int) target {
	t.id, t.process = id, t.s.processOf(id)
	t.node, _ = t.process.(*node.Node)
	return t
}

// onNodes returns a function that calls f for each of an event's targets.
func onNodes(f func(target)) func(target) {
	return func(t target) {
		for _, id := range t.s.Targets[t.index] {
			f(t.on(id))
		}
	}
}

// onProcesses is like onNodes, for an f that kills, crashes, restarts, pauses or resumes a process.
func onProcesses(f func(target)) func(target) {
	return onNodes(func(t target) {
		f(t)
		if t.node != nil {
			t.s.Observer.Occupied(t.now, sim.ActorID(t.id))
		}
	})
}

// These functions are actions of their own, and also undo other actions.
var (
	restart = onProcesses(func(t target) { t.process.Restart(t.now, t.KeepData) })
	resume  = onProcesses(func(t target) { t.process.Resume(t.now) })
)

// A Process is a node or Sentinel, as seen by faults that apply to both.
type Process interface {
	Up() bool
	AnnounceKill(at sim.Time)
	Kill(now sim.Time)
	CrashHost(now sim.Time)
	Restart(now sim.Time, keepData bool)
	Pause(now sim.Time)
	Resume(now sim.Time)
}

// processOf returns the node or Sentinel with the given ID.
func (s *Schedule) processOf(id int) Process {
	if i := id - len(s.Nodes); i >= 0 {
		return s.Sentinels[i]
	}
	return s.Nodes[id]
}
