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
	return onNodes(func(t target) { t.controlProcess(f) })
}

// controlProcess calls f, and reports that the process has changed its state.
func (t target) controlProcess(f func(target)) {
	f(t)
	if t.node != nil {
		t.s.Observer.Occupied(t.now, sim.ActorID(t.id))
	}
}

func (t target) restart() { t.process.Restart(t.now, t.KeepData) }

// failsOverFirst reports whether the process delays a clean shutdown for a failover.
func (t target) failsOverFirst() bool {
	return t.node != nil && t.node.FailsOverOnSigterm()
}

// shutDownAndRestart restarts a process as soon as it is ready to exit.
func (t target) shutDownAndRestart() {
	if !t.failsOverFirst() {
		t.controlProcess(target.restart)
		return
	}
	t.node.BeginShutdown(func(at sim.Time) {
		t.now = at
		t.s.exiting = append(t.s.exiting, t)
		t.s.add(step{at, t.index, stepRestart})
	})
}

// These functions are actions of their own, and also undo other actions.
var (
	restart = onProcesses(target.restart)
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
