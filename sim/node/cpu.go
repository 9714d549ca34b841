package node

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/meter"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// spend charges the main thread for work of duration d that starts at the given time, and returns
// the time at which the work ends. All main-thread time is spent through this method.
func (p *process) spend(at sim.Time, c meter.Category, d time.Duration) sim.Time {
	end := at.Add(d)
	if !p.offloaded {
		p.usage.AddWork(c, at, end)
	}
	return end
}

// spendUntil is like spend, for work whose end time is already known.
func (p *process) spendUntil(at sim.Time, c meter.Category, end sim.Time) sim.Time {
	return p.spend(at, c, end.Sub(at))
}

// maxLookahead limits how far ahead of the simulation clock a node computes a
// cycle. A longer cycle is halted, and resumes when the clock has caught up.
const maxLookahead = 10 * time.Millisecond

// KillNotice is how far in advance [Node.AnnounceKill] must be called for the node to
// stop at exactly the given time.
const KillNotice = maxLookahead

// lookaheadLimit returns the time beyond which the current cycle must pause and wait for
// the simulation clock.
func (p *process) lookaheadLimit(now sim.Time) sim.Time {
	if !p.env.Timers { // Nothing can interrupt the node.
		return sim.Never
	}
	return min(p.killAt, now.Add(maxLookahead))
}

// haltUntil resumes a halted cycle at the given time, unless the process is due to
// be killed before then.
func (p *process) haltUntil(at sim.Time) {
	p.busyUntil = at
	if at > p.killAt {
		at = sim.Never
	}
	p.wakeAt(at)
}

// nextCore returns the entry of Shared.Cores for the core that becomes free first
// on the process's machine. It returns nil if the process has a dedicated core.
func (p *process) nextCore() *sim.Time {
	if p.env.Cores == nil {
		return nil
	}
	cores := p.env.Cores[p.env.MachineOf[p.id]]
	first := &cores[0]
	for i := range cores {
		if cores[i] < *first {
			first = &cores[i]
		}
	}
	return first
}

// holdCore reserves a shared core until the given time, minus the time that the thread has
// spent off the CPU. A cycle is never preempted.
func (p *process) holdCore(core *sim.Time, end sim.Time) {
	p.usage.AddOffCore(end, p.offCore)
	*core, p.offCore = end.Add(-p.offCore), 0
}

// longBlock is how long the main thread must be blocked for the node to count as
// unavailable rather than merely slow.
const longBlock = 100 * time.Millisecond

// recordCycle records that the event loop ran during [now, end). It reports a
// long command when the command starts, and a long series of short commands when
// the cycle ends.
func (p *process) recordCycle(now, end sim.Time, loop *eventLoop) {
	p.usage.AddBusy(now, end)
	if occupied := loop.halted && end.Sub(now) >= longBlock; occupied != p.occupied {
		p.occupied = occupied
		p.env.Observer.Occupied(now, p.id)
	}
	p.cycleWork += end.Sub(now)
	if p.cycleWork < longBlock || !p.env.Timers {
		return
	}
	e := wire.Event{At: p.cycleStart, Kind: wire.EventBlock, Node: slots.Owner(p.id), About: slots.None}
	switch m := loop.pending; {
	case !loop.halted:
		e.A, e.B = int64(p.cycleWork), wire.BlockedByCycle
	case m != nil && m.ExecTime >= longBlock && p.env.scriptOvertime(m) == 0:
		e.At, e.A, e.B, e.C = end.Add(-m.ExecTime), int64(m.ExecTime), wire.BlockedByCommand(m.Command), int64(m.Key)
	default:
		return
	}
	p.cycleStart, p.cycleWork = end, 0
	p.env.Observer.Happened(e)
}

// reportActivity passes one piece of main-thread work to Meter.OnActivity, if it is set.
func (p *process) reportActivity(end sim.Time, took time.Duration, cause int64, key wire.Key) {
	if watch := p.env.Meter.OnActivity; watch != nil {
		watch(p.id, meter.Activity{End: end, Took: took, Key: key, Cause: int32(cause)})
	}
}

// reportBlock reports that a fork or fsync blocks the main thread during [from, to).
func (p *process) reportBlock(from, to sim.Time, cause int64) {
	took := to.Sub(from)
	p.reportActivity(to, took, cause, 0)
	if took >= longBlock {
		p.emit(from, wire.EventBlock, int64(took), cause)
		p.cycleWork -= took
	}
}

// cancelWork corrects the busy time when the process is killed or paused. This is needed
// because busy time is recorded in advance.
func (p *process) cancelWork(now, end sim.Time) {
	if p.awake() && now < end {
		p.usage.CancelBusy(now, end)
	}
}

// injectStall adds an event of the given kind to the timeline and asks the event
// loop to block the main thread, partly on the CPU and partly off it.
func (p *process) injectStall(now sim.Time, kind wire.EventKind, onCore, offCore time.Duration) {
	p.emit(now, kind, int64(onCore+offCore), 0)
	if p.up() {
		p.post(now, wire.Message{Kind: wire.MsgStall, ExecTime: onCore, QueueTime: offCore})
	}
}

// runStall blocks the main thread as requested by injectStall.
func (p *process) runStall(at sim.Time, m *wire.Message) sim.Time {
	took := m.ExecTime + m.QueueTime
	at = p.spend(at, meter.InjectedStalls, took)
	p.reportActivity(at, took, wire.BlockedByScenario, 0)
	p.offCore += m.QueueTime
	p.cycleWork -= took // injectStall has already put the stall on the timeline.
	return at
}

// configSaveTime returns how long it takes to write and fsync a configuration file.
func (p *process) configSaveTime(at sim.Time) time.Duration {
	return p.env.Costs.SaveConfig.At(p.random("node/save").At(uint64(at)))
}

// CycleTime returns the busy time of the node's latest cycle so far, excluding
// long blocks that are already on the timeline.
func (n *Node) CycleTime() time.Duration { return n.proc.cycleWork }

// Block keeps the main thread busy for d, as a slow command would.
func (n *Node) Block(now sim.Time, d time.Duration) { n.proc.injectStall(now, wire.EventBlock, d, 0) }

// Stall blocks the main thread for d without using the CPU, as a major page fault would.
func (n *Node) Stall(now sim.Time, d time.Duration) { n.proc.injectStall(now, wire.EventBlock, 0, d) }

// Fork is like Block, but appears on the timeline as a fork.
func (n *Node) Fork(now sim.Time, d time.Duration) { n.proc.injectStall(now, wire.EventFork, d, 0) }
