package host

import (
	"time"

	"hotslot/sim"
)

// accountingStep is the longest that a thread runs before its quota and its share of the
// cores are checked again. Linux checks at every timer tick.
const accountingStep = time.Millisecond

// A Job is a background thread that works through a backlog of CPU time.
type Job int

// The jobs of a server process.
const (
	Child    Job = iota // the forked process that writes a snapshot
	LazyFree            // the thread that frees large values (BIO_LAZY_FREE)
	numJobs
)

// A Process is the CPU scheduling state of one server and its fork child.
type Process struct {
	Usage   Usage              // in the measurement window
	Windows sim.Tallies[Usage] // Usage itself, and the same for each of Config.Windows
	end     sim.Time           // of the measurement window
	machine *Machine
	quota   *quota // nil if there is no limit

	queuedUntil sim.Time // end of the latest wait in Usage.RunQueueWait

	// Background threads are simulated lazily, whenever a method is called.
	clock      sim.Time // time up to which they have run
	backlog    [numJobs]time.Duration
	spinning   int           // threads that busy-wait
	background int           // jobs with a backlog, plus spinning
	displaced  time.Duration // CPU time that each has lost to foreground threads, not yet deducted
}

// Usage holds the CPU counters of a process in one window.
type Usage struct {
	CPU           time.Duration // CPU time of all threads (usage_usec in cpu.stat)
	Background    time.Duration // part of CPU that background threads used
	WhileSpinning time.Duration // part of Background that went to work passed to [Process.RunSpinning]
	// time for which the main thread waited to start a cycle because all cores were taken
	RunQueueWait     time.Duration
	Throttled        time.Duration // wall time for which the quota stopped the process
	ThrottledPeriods int           // periods in which the quota ran out (nr_throttled)
}

func (p *Process) addThrottling(from, to sim.Time) {
	for _, w := range p.Windows {
		w.Counters.Throttled += w.Overlap(from, to)
		if w.Contains(from) {
			w.Counters.ThrottledPeriods++
		}
	}
}

// Config describes a process.
type Config struct {
	Limit
	Threads  int           // number of foreground threads, including the main thread
	Offset   time.Duration // start of the first full CFS period
	From, To sim.Time      // measurement window
	Windows  []sim.Window  // further windows in which to count
}

// NewProcess adds a process to the machine.
func (m *Machine) NewProcess(c Config) *Process {
	p := &Process{machine: m, end: c.To}
	p.Windows = sim.NewTallies(&p.Usage, sim.Window{From: c.From, To: c.To}, c.Windows)
	if c.CPULimit > 0 {
		p.quota = newQuota(c.Limit, c.Offset)
	}
	m.processes = append(m.processes, p)
	m.foreground += c.Threads
	return p
}

// Machine returns the machine that p runs on.
func (p *Process) Machine() *Machine { return p.machine }

// Constrained reports whether the foreground threads of p can delay each other, because
// they share a quota or too few cores.
func (p *Process) Constrained() bool { return p.quota != nil || p.machine.oversubscribed() }

// ThrottledUntil returns the earliest time, at or after the given one, when the quota lets
// a thread run. Call it only for a thread that has work to do.
func (p *Process) ThrottledUntil(at sim.Time) sim.Time {
	if p.quota == nil {
		return at
	}
	for {
		p.Advance(at)
		resume := p.quota.acquire(at, p)
		if resume == at {
			return at
		}
		at = resume
	}
}

// NextCore returns the earliest time, at or after the given one, when a foreground thread
// can have a core.
func (p *Process) NextCore(at sim.Time) sim.Time { return p.machine.nextFree(at) }

// WaitForCore is like NextCore for the main thread, and records the wait in Usage.
func (p *Process) WaitForCore(now sim.Time) sim.Time {
	free := p.NextCore(now)
	for _, w := range p.Windows {
		w.Counters.RunQueueWait += w.Overlap(max(now, p.queuedUntil), free)
	}
	p.queuedUntil = free
	return free
}

// HoldCore records that a foreground thread occupies a core during [from, to). A core must
// be free at time from; see [Process.NextCore].
func (p *Process) HoldCore(from, to sim.Time) { p.machine.reserve(from, to) }

// Run runs a foreground thread for CPU time d, starting at the given time. It returns when
// the thread finishes, and for how long it was throttled. The rest of the delay is due to
// sharing the cores with background threads.
func (p *Process) Run(at sim.Time, d time.Duration) (end sim.Time, throttled time.Duration) {
	if p.TryRun(at, d) {
		return at.Add(d), 0
	}
	for p.Advance(at); d > 0; p.Advance(at) {
		if at > p.horizon() {
			wall := p.unaccountedTime(d)
			return max(at, min(at.Add(wall), farFuture)), throttled + max(0, wall-d)
		}
		resume := p.ThrottledUntil(at)
		throttled += resume.Sub(at)
		at = resume
		step := p.limitStep(at, min(d, accountingStep), 1+p.background)
		p.charge(at, step, 1)
		at, d = at.Add(p.machine.stretch(at, step)), d-step
	}
	return at, throttled
}

// Lookout is how long after the end of the measurement window a host is still simulated in detail. Work that
// lasts beyond that cannot affect a result, and must not take longer to simulate than the run itself.
const Lookout = 10 * time.Second

// farFuture is later than the end of any run, and leaves room to add durations.
const farFuture = sim.Never / 4

// horizon returns the time after which the quota and the cores are no longer accounted for step by step.
func (p *Process) horizon() sim.Time { return p.end.Add(Lookout) }

// unaccountedTime estimates the wall time that CPU time d takes beyond the horizon.
func (p *Process) unaccountedTime(d time.Duration) time.Duration {
	if q := p.quota; q != nil && q.perPeriod < q.period {
		return time.Duration(min(float64(d)*float64(q.period)/float64(q.perPeriod), float64(farFuture)))
	}
	return d
}

// TryRun is the fast path of Run. If nothing can delay the thread, it charges for the work and
// returns true. Otherwise it does nothing.
func (p *Process) TryRun(at sim.Time, d time.Duration) bool {
	if p.machine.background > 0 || p.quota != nil && !p.quota.covers(at, d) {
		return false
	}
	p.charge(at, d, 1)
	return true
}

// limitStep shortens a step of the given number of threads so that it ends with the quota or
// with the period.
func (p *Process) limitStep(at sim.Time, step time.Duration, threads int) time.Duration {
	if q := p.quota; q != nil {
		if step*time.Duration(threads) > q.runtime {
			step = (q.runtime-1)/time.Duration(threads) + 1
		}
		step = min(step, q.periodEnd.Sub(at))
	}
	return step
}

// charge accounts for the given number of threads that each use CPU time d.
func (p *Process) charge(at sim.Time, d time.Duration, threads int) {
	for _, w := range p.Windows {
		w.Counters.CPU += w.Overlap(at, at.Add(d)) * time.Duration(threads)
	}
	if p.quota != nil {
		p.quota.runtime -= d * time.Duration(threads)
	}
}

// chargeBackground is like charge for background threads, which start at p.clock.
func (p *Process) chargeBackground(d time.Duration, threads int) {
	p.charge(p.clock, d, threads)
	for _, w := range p.Windows {
		w.Counters.Background += w.Overlap(p.clock, p.clock.Add(d)) * time.Duration(threads)
	}
}

// Advance runs the background threads up to the given time. Call it at the end of the run
// to bring Usage up to date.
func (p *Process) Advance(to sim.Time) {
	to = min(to, p.horizon())
	for p.background > 0 && p.clock < to {
		if p.quota != nil {
			p.clock = p.quota.acquire(p.clock, p)
			if p.clock >= to {
				break
			}
		}
		step := p.limitStep(p.clock, min(to.Sub(p.clock), accountingStep), p.background)
		cpu := p.machine.share(step, p.machine.background)
		if p.skipIdleSteps(to, step, cpu) {
			continue
		}
		lost := min(cpu, p.displaced)
		cpu, p.displaced = cpu-lost, p.displaced-lost
		p.chargeBackground(cpu, p.spinning)
		for j, backlog := range p.backlog {
			p.chargeBackground(min(cpu, backlog), 1)
			p.backlog[j] -= min(cpu, backlog)
		}
		p.clock = p.clock.Add(step)
		p.countBackground()
	}
}

// skipIdleSteps advances the clock by all the steps up to the given time in which the background threads make no
// progress, because their share of a step rounds to 0 or is lost to the foreground threads. It reports whether there
// were any. When the quota is almost used up, a step is as short as a nanosecond.
func (p *Process) skipIdleSteps(to sim.Time, step, share time.Duration) bool {
	if share > p.displaced {
		return false
	}
	if p.quota != nil {
		to = min(to, p.quota.periodEnd)
	}
	steps := to.Sub(p.clock) / step
	if share > 0 {
		steps = min(steps, p.displaced/share)
	}
	p.clock = p.clock.Add(steps * step)
	p.displaced -= steps * share
	return steps > 0
}

// countBackground updates the number of runnable background threads.
func (p *Process) countBackground() {
	n := p.spinning
	for _, backlog := range p.backlog {
		if backlog > 0 {
			n++
		}
	}
	p.machine.background += n - p.background
	p.background = n
	if n == 0 {
		p.displaced = 0
	}
}

// catchUp prepares for a change to the background threads at the given time.
func (p *Process) catchUp(at sim.Time) {
	p.Advance(at)
	p.clock = max(p.clock, at)
}

// Submit adds CPU time d to the backlog of job j at the given time.
func (p *Process) Submit(at sim.Time, j Job, d time.Duration) {
	p.catchUp(at)
	p.backlog[j] += d
	p.countBackground()
}

// Backlog returns the CPU time that job j still needs at the given time.
func (p *Process) Backlog(at sim.Time, j Job) time.Duration {
	p.Advance(at)
	return p.backlog[j]
}

// Cancel discards the backlog of job j.
func (p *Process) Cancel(j Job) {
	p.backlog[j] = 0
	p.countBackground()
}

// Spin sets the number of threads that busy-wait from the given time on.
func (p *Process) Spin(at sim.Time, threads int) {
	if threads != p.spinning {
		p.catchUp(at)
		p.spinning = threads
		p.countBackground()
	}
}

// RunSpinning returns when a spinning thread finishes work that takes CPU time d and starts
// at the given time. The thread is charged for spinning, so the work costs nothing extra.
func (p *Process) RunSpinning(at sim.Time, d time.Duration) sim.Time {
	m, wall := p.machine, d
	if threads := m.running(at) + m.background; m.Cores() > 0 && threads > m.Cores() {
		wall = d * time.Duration(threads) / time.Duration(m.Cores())
	}
	end := p.ThrottledUntil(at).Add(wall)
	for _, w := range p.Windows {
		w.Counters.WhileSpinning += w.Overlap(end.Add(-d), end)
	}
	return end
}

// Spinning returns the number of threads that busy-wait.
func (p *Process) Spinning() int { return p.spinning }

// SpinWait returns how long the main thread waits, at the given time, until each spinning
// thread has had a turn on a core. It is 0 if there are enough cores. Otherwise no thread
// ever yields, not even the waiting main thread, so the scheduler goes through a whole round
// of time slices.
func (p *Process) SpinWait(at sim.Time) time.Duration {
	m := p.machine
	threads := m.running(at) + m.background
	if m.Cores() == 0 || threads <= m.Cores() {
		return 0
	}
	return spinSlice * time.Duration(threads) / time.Duration(m.Cores())
}

// Exit ends all threads. The next process starts with a full quota.
func (p *Process) Exit(now sim.Time) {
	p.Advance(now)
	p.clock = now
	p.backlog = [numJobs]time.Duration{}
	p.spinning = 0
	p.countBackground()
	if p.quota != nil {
		p.quota.reset(now)
	}
}
