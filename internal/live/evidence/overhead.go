package evidence

import (
	"cmp"
	"math"
	"time"

	"hotslot/sim/cost"
	"hotslot/sim/wire"
)

// TypicalCosts is the cost model that the wake-up cost of an imported node is taken from.
var TypicalCosts, _, _ = cost.Profile(cost.Network)

// TypicalOverhead returns the microseconds per request outside of its command on a
// typical node that never sleeps.
func TypicalOverhead() float64 {
	return (TypicalCosts.Cycle + TypicalCosts.Read + TypicalCosts.Write).Seconds() * 1e6
}

// Coldness returns the fraction of the wake-up cost that a request pays on a node with
// the given CPU utilization and requests per second.
func Coldness(cpu, requests float64) float64 {
	return TypicalCosts.Coldness(time.Duration((1 - cpu) / max(1, requests) * float64(time.Second)))
}

// IdleCPU is the fraction of a core that an idle node's timers use. We measured 0.13% to 0.18%
// on Redis 7.0, Redis 8.8 and Valkey 9.1; the simulator adds the cluster bus on top.
const IdleCPU = 0.0015

// Bounds on what a request can plausibly cost outside of its command. The largest
// overhead that we have measured is 51 µs, on a lightly loaded virtual machine.
const (
	MinOverheadUsec = 0.5
	maxOverheadUsec = 150
	maxByteUsec     = 0.002
)

// DefaultCommandUsec is the execution time of a command that is neither built in nor measured.
const DefaultCommandUsec = 1

// accountForCPU divides the measured CPU time between the simulated commands, the
// calls that are left out, and work that no command explains.
func (l *Load) accountForCPU() {
	left := l.Total(Treatment.IsLeftOut)
	covered := l.Replicated()
	leftRequests := l.leftOutRequests()
	leftShare := leftRequests / max(leftRequests+covered.Calls+l.Rate(), 1e-9)
	requests := l.Requests
	l.Requests *= 1 - leftShare
	if l.CPU == 0 {
		return
	}
	busy := max(0, l.CPU-IdleCPU) * 1e6
	usualOverhead := requests * TypicalOverhead() * (1 + TypicalCosts.WakeUp*Coldness(l.CPU, requests))

	// usec_per_call is wall time, so it includes any time that the thread waited for a core.
	if usec := l.Usec(); usec > max(l.CPU, MinCPU)*1e6 {
		l.WallTimeRatio = usec / (l.CPU * 1e6)
		for name, c := range l.Calls {
			l.Calls[name] = Calls{c.Calls, c.Usec * max(busy-usualOverhead, l.CPU*1e6/2) / usec}
		}
	}
	leftUsec := min(left.Usec, max(0, busy-l.Usec()))
	overhead := max(0, busy-l.Usec()-leftUsec-covered.Usec)

	// Unidentified commands get the time that a usual overhead does not explain. Unlike
	// overhead, it does not shrink as the load rises, so this errs on the safe side.
	if unknown := l.Unidentified(); unknown > 0 {
		each := min(max(0, overhead-usualOverhead)/unknown, BlockingUsec/2)
		if l.CPU < MinCPU { // that time is background work, and says nothing about commands
			each = DefaultCommandUsec
		}
		for _, name := range []string{UnknownRead, UnknownWrite} {
			if c, found := l.Calls[name]; found {
				l.Calls[name] = Calls{c.Calls, c.Calls * each}
			}
		}
		overhead = max(0, overhead-float64(each*unknown))
	}
	explained := min(overhead,
		l.Slowness()*(maxOverheadUsec*max(requests, l.SocketWrites, l.Rate())+maxByteUsec*l.Bytes()))
	if explained < overhead/2 { // The node did other work, such as loading data, so the bound is no estimate.
		explained = min(explained, l.Slowness()*usualOverhead)
	}
	l.UnexplainedCPU = (overhead - explained) / 1e6
	l.LeftOutCPU = (leftUsec + explained*leftShare) / 1e6
}

// UsualUsec is the execution time of a simple command on a lightly loaded node.
const UsualUsec = 2.5

// Slowness returns how many times slower than usual the node's CPU is, judging by its fastest frequent
// command of constant complexity. It is at least 1.
func (l *Load) Slowness() float64 {
	fastest := 0.0
	for _, c := range l.Entries() {
		if c.Usec > 0 && c.Calls.Calls > l.Rate()/100 && IsApplicationCommand(c.Name) &&
			wire.Is(c.Name, func(c wire.Command) bool { return c.Complexity() == wire.Constant }) {
			fastest = min(c.Mean(), cmp.Or(fastest, math.Inf(1)))
		}
	}
	return max(1, fastest/UsualUsec)
}

// IsMostlyUnexplained reports whether the commands account for less than half of a
// significant CPU utilization.
func (l *Load) IsMostlyUnexplained() bool { return l.CPU >= MinCPU && l.UnexplainedCPU > l.CPU/2 }

// SimulatedCPU returns the part of the measured CPU utilization that the scenario
// should reproduce.
func (l *Load) SimulatedCPU() float64 { return l.CPU - l.LeftOutCPU - l.UnexplainedCPU }

// Noise returns the standard deviation of the CPU utilization in repeated measurements.
func (l *Load) Noise() float64 { return 0.05*l.CPU + 0.0005 }
