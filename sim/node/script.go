package node

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// A busyScript is a script that is still running after busy-reply-threshold. The
// thread interrupts it regularly to serve the cluster bus and to answer clients with
// a BUSY error. Timers do not run until it ends.
type busyScript struct {
	msg           *wire.Message // the EVAL command; nil if no script is busy
	ref           sim.Ref       // handle of msg
	remaining     time.Duration // CPU time that the script still needed at the last interrupt
	nextInterrupt sim.Time
	budget        readBudget // state of the read that delivered the script
}

// interruptPeriod is how long a busy script runs between interrupts. Redis interrupts
// it every 100,000 Lua instructions. On redis-server 7.0.15, those took 0.2 ms without
// calls to Redis commands and 3 to 6 ms with them.
const interruptPeriod = time.Millisecond

func (s *busyScript) running() bool { return s.msg != nil }

// interruptAfter returns the time of the first interrupt at or after now.
func (s *busyScript) interruptAfter(now sim.Time) sim.Time {
	if now <= s.nextInterrupt {
		return s.nextInterrupt
	}
	return now.Add((interruptPeriod - now.Sub(s.nextInterrupt)%interruptPeriod) % interruptPeriod)
}

// scriptOvertime returns the time by which m exceeds busy-reply-threshold, or 0 if m
// is not a script.
func (c *Config) scriptOvertime(m *wire.Message) time.Duration {
	if !m.Command.IsLua() || c.BusyReplyThreshold == 0 {
		return 0
	}
	return max(0, m.ExecTime-c.BusyReplyThreshold)
}

// continueScript runs the busy script until it ends or must be interrupted to serve connections.
func (n *Node) continueScript(at sim.Time) {
	p, s := &n.proc, &n.script
	n.conns.endCycle()
	s.nextInterrupt, p.busyUntil = at.Add(interruptPeriod), at.Add(s.remaining)
	wake := min(p.busyUntil, max(s.nextInterrupt, max(at, n.out.buffers.NextWritable())))
	if len(n.conns.deferred) > 0 || n.bus.links.hasPackets() {
		wake = min(wake, s.nextInterrupt)
	}
	n.conns.wakeForNext()
	n.env.Sched.Hold(p.id, min(s.nextInterrupt, p.busyUntil))
	p.setAlarm(wake)
}

// scriptInterrupt serves the ready connections at the busy script's next interrupt.
func (n *Node) scriptInterrupt(now sim.Time) {
	end := n.proc.busyUntil
	if next := n.script.interruptAfter(now); next > now {
		n.proc.wakeAt(min(next, end))
		return
	}
	at := n.processEventsWhileBlocked(now)
	n.proc.usage.AddBusy(end, end.Add(at.Sub(now))) // The interrupt delays the end of the script.
	n.script.remaining = end.Sub(now)
	n.continueScript(at)
}
