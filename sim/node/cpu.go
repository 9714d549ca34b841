package node

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/host"
	"hotslot/sim/serverstats"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// spend charges the main thread for work that starts at the given time and takes CPU time d at full
// speed. It returns the time at which the work ends.
func (p *process) spend(at sim.Time, c serverstats.Category, d time.Duration) sim.Time {
	return p.charge(at, c, p.core.Stretch(at, d))
}

// charge charges the main thread for CPU time d that starts at the given time, and returns
// the time at which the work ends. That is later than at+d if the thread is throttled or
// shares its core. All main-thread time is spent through this method or through waitOffCore.
func (p *process) charge(at sim.Time, c serverstats.Category, d time.Duration) sim.Time {
	if p.cpu != nil && !p.cpu.TryRun(at, d) {
		return p.spendOnHost(at, c, d)
	}
	p.usage.AddWork(c, at, at.Add(d))
	return at.Add(d)
}

// spendOnHost is charge for a thread that a CPU limit or other threads can delay.
func (p *process) spendOnHost(at sim.Time, c serverstats.Category, d time.Duration) sim.Time {
	end, throttled := p.cpu.Run(at, d)
	p.usage.AddWork(c, at, at.Add(d))
	at = at.Add(d)
	if at < end {
		p.addDelay(serverstats.CoreWait, at, end.Add(-throttled))
		p.addDelay(serverstats.Throttled, end.Add(-throttled), end)
		p.offCore += throttled
	}
	return end
}

// addDelay records that the host keeps the main thread from running during [from, to), in
// the middle of a cycle.
func (p *process) addDelay(c serverstats.Category, from, to sim.Time) {
	p.usage.AddWork(c, from, to)
	p.usage.Total.AddOffCPU(from, to)
	p.delayed += to.Sub(from)
}

// waitOffCore blocks the main thread for d without using the CPU.
func (p *process) waitOffCore(at sim.Time, c serverstats.Category, d time.Duration) sim.Time {
	p.usage.AddWork(c, at, at.Add(d))
	p.usage.Total.AddOffCPU(at, at.Add(d))
	p.offCore += d
	return at.Add(d)
}

// spendUntil is like charge, for work whose end time is already known.
func (p *process) spendUntil(at sim.Time, c serverstats.Category, end sim.Time) sim.Time {
	return p.charge(at, c, end.Sub(at))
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

// waitForCPU reports whether the main thread must wait for its quota or for a core before it
// can run, and if so schedules its next attempt. A throttled thread counts as busy, because
// it cannot take on more work. If the thread is inside MIGRATE, that command accounts for the
// time when it finishes.
func (p *process) waitForCPU(now sim.Time, inMigrate bool) bool {
	if resume := p.cpu.ThrottledUntil(now); resume > now {
		if !inMigrate {
			p.usage.AddWork(serverstats.Throttled, now, resume)
			p.usage.AddBusy(now, resume)
			p.usage.Total.AddOffCPU(now, resume)
		}
		p.busyUntil = resume
		p.wakeAt(resume)
		return true
	}
	free := p.cpu.WaitForCore(now)
	if free > now {
		p.wakeAt(free)
	}
	return free > now
}

// holdCore reserves a core for a cycle that runs during [now, end), minus the time that the
// thread has spent off the CPU. A cycle is never preempted.
func (p *process) holdCore(now, end sim.Time) {
	p.cpu.HoldCore(now, end.Add(-p.offCore))
	p.offCore = 0
}

// runInBackground gives a background thread work that takes CPU time d.
func (p *process) runInBackground(at sim.Time, job host.Job, d time.Duration) {
	if p.cpu != nil && d > 0 {
		p.cpu.Submit(at, job, d)
	}
}

// CPU returns the node's share of its machine, or nil if it has neither a CPU limit nor a
// limited number of cores.
func (n *Node) CPU() *host.Process { return n.proc.cpu }

// newHostProcess places a node on its machine. It returns nil if nothing limits the node's CPU.
func (s *Shared) newHostProcess(id sim.ActorID) *host.Process {
	if s.Machines == nil {
		return nil
	}
	c := host.Config{Limit: s.Limit, Threads: 1, From: s.Meter.From, To: s.Meter.To, Windows: s.Meter.Windows}
	if s.threading.mode == ownedConnections {
		c.Threads = s.threading.threads
	}
	// The periods of different containers are not aligned, so spread them by the golden
	// ratio. The first node's periods begin with the run. That is the worst case for a
	// burst of requests that begins on a round time, which then gets only one quota.
	c.Offset = s.CPUPeriod * time.Duration(int(id)*618%1000) / 1000
	return s.Machines[id].NewProcess(c)
}

// longBlock is how long the main thread must be blocked for the node to count as
// unavailable rather than merely slow.
const longBlock = 100 * time.Millisecond

// recordCycle records that the event loop ran during [now, end). It reports a
// long command when the command starts, and a long series of short commands when
// the cycle ends. A long MIGRATE occupies the node for as long as it awaits its target, too.
func (p *process) recordCycle(now, end sim.Time, loop *eventLoop, awaitsTarget bool) {
	p.usage.AddBusy(now, end)
	work := end.Sub(now) - p.delayed
	p.delayed = 0
	isLong := work >= longBlock || p.occupied && awaitsTarget
	if occupied := loop.halted && p.env.Timers && isLong; occupied != p.occupied {
		p.occupied = occupied
		p.env.Observer.Occupied(now, p.id)
	}
	p.cycleWork += work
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
		watch(p.id, serverstats.Activity{End: end, Took: took, Key: key, Cause: int32(cause)})
	}
}

// reportBlock reports that a fork, fsync or flush blocks the main thread during [from, to).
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
	at = p.waitOffCore(p.charge(at, serverstats.InjectedStalls, m.ExecTime), serverstats.InjectedStalls, m.QueueTime)
	p.reportActivity(at, took, wire.BlockedByScenario, 0)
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

// Block keeps the main thread busy for d, as a slow command would. The node's statistics show it as DEBUG.
func (n *Node) Block(now sim.Time, d time.Duration) {
	n.stats.recordEvent(now, d, "debug")
	n.proc.injectStall(now, wire.EventBlock, d, 0)
}

// Stall blocks the main thread for d without using the CPU, as a major page fault would.
func (n *Node) Stall(now sim.Time, d time.Duration) { n.proc.injectStall(now, wire.EventBlock, 0, d) }

// Fork is like Block, but appears on the timeline as a fork.
func (n *Node) Fork(now sim.Time, d time.Duration) {
	n.proc.sampleLatency(latencyFork, now, d)
	n.proc.injectStall(now, wire.EventFork, d, 0)
}
