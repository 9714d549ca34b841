package host

import (
	"slices"
	"time"

	"hotslot/sim"
)

// TimeSlice is how long a thread runs before it gives way to another that is waiting for
// its core. It is the Linux scheduler's base_slice_ns on machines with eight or more cores.
const TimeSlice = 3 * time.Millisecond

// spinSlice is the time slice of a thread that busy-waits. Only a timer tick can preempt it,
// so this is TimeSlice rounded up to the 4 ms tick of a kernel built with CONFIG_HZ=250.
const spinSlice = 4 * time.Millisecond

// A Machine is a set of cores and the processes that share them.
type Machine struct {
	freeAt     []sim.Time // when each core's foreground thread gives it up; empty if cores are unlimited
	processes  []*Process
	foreground int // number of foreground threads
	background int // number of runnable background threads
}

// NewMachine returns a machine with the given number of cores, where 0 means unlimited.
func NewMachine(cores int) *Machine { return &Machine{freeAt: make([]sim.Time, cores)} }

// Cores returns the number of cores, or 0 if it is unlimited.
func (m *Machine) Cores() int { return len(m.freeAt) }

// CPUTime returns the CPU time that all processes used during one of their windows.
func (m *Machine) CPUTime(w sim.Window) (sum time.Duration) {
	for _, p := range m.processes {
		sum += p.Windows.In(w).CPU
	}
	return sum
}

// oversubscribed reports whether a foreground thread can find all cores taken.
func (m *Machine) oversubscribed() bool { return m.Cores() > 0 && m.foreground > m.Cores() }

// nextFree returns the earliest time, at or after the given one, when a foreground thread
// can have a core.
func (m *Machine) nextFree(at sim.Time) sim.Time {
	if !m.oversubscribed() {
		return at
	}
	return max(at, slices.Min(m.freeAt))
}

// reserve takes a core that is free at time from until time to. It picks the core that was
// given up last, so that a thread with queued work stays on one core.
func (m *Machine) reserve(from, to sim.Time) {
	var best *sim.Time
	for i := range m.freeAt {
		if core := &m.freeAt[i]; *core <= from && (best == nil || *core > *best) {
			best = core
		}
	}
	if best != nil {
		*best = to
	}
}

// running returns the number of foreground threads that hold a core at the given time,
// counting one that is about to take a core.
func (m *Machine) running(at sim.Time) int {
	n := 1
	for _, free := range m.freeAt {
		if free > at {
			n++
		}
	}
	return min(n, m.Cores(), m.foreground)
}

// share returns the CPU time that each of the given number of threads gets in wall time d.
func (m *Machine) share(d time.Duration, threads int) time.Duration {
	if m.Cores() == 0 || threads <= m.Cores() {
		return d
	}
	return d * time.Duration(m.Cores()) / time.Duration(threads)
}

// stretch returns the wall time that a foreground thread needs for CPU time d, starting at
// the given time. It also delays the background threads by the time that they lose to it.
func (m *Machine) stretch(at sim.Time, d time.Duration) time.Duration {
	if m.background == 0 || m.Cores() == 0 {
		return d
	}
	running := m.running(at)
	threads := running + m.background
	if threads <= m.Cores() {
		return d
	}
	wall := d * time.Duration(threads) / time.Duration(m.Cores())
	lost := (m.share(wall, m.background) - d) / time.Duration(running)
	for _, p := range m.processes {
		if p.background > 0 {
			p.displaced += lost
		}
	}
	return wall
}
