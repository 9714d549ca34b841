package host

import (
	"time"

	"hotslot/sim"
)

// A quota tracks the CPU time that a process has left in the current period, following CFS
// bandwidth control (Documentation/scheduler/sched-bwc.rst in Linux).
//
// It only moves forward. Threads are simulated slightly out of order, so work that belongs
// to an earlier period is charged to the current one.
type quota struct {
	perPeriod, burst, period time.Duration

	periodEnd sim.Time
	runtime   time.Duration // CPU time left; an overrun makes it negative and is repaid later
	resumeAt  sim.Time      // end of the latest throttling
}

// newQuota returns a full quota whose periods begin at multiples of the period plus offset.
func newQuota(l Limit, offset time.Duration) *quota {
	q := &quota{perPeriod: l.Quota(), burst: l.CPUBurst, period: l.CPUPeriod, periodEnd: sim.Time(offset)}
	q.reset(0)
	return q
}

// reset gives a new process a full quota, and forgets work that was charged in advance.
func (q *quota) reset(now sim.Time) {
	q.periodEnd = now.Add(q.period - (now.Sub(q.periodEnd)%q.period+q.period)%q.period)
	q.runtime, q.resumeAt = q.perPeriod+q.burst, now
}

// refill moves to the period that contains the given time (__refill_cfs_bandwidth_runtime).
func (q *quota) refill(at sim.Time) {
	if at < q.periodEnd {
		return
	}
	periods := at.Sub(q.periodEnd)/q.period + 1
	q.periodEnd = q.periodEnd.Add(periods * q.period)
	q.runtime = min(q.runtime+periods*q.perPeriod, q.perPeriod+q.burst)
}

// covers reports whether a thread can run for d, starting at the given time, on what is left of
// the current period.
func (q *quota) covers(at sim.Time, d time.Duration) bool {
	return q.resumeAt <= at && at.Add(d) <= q.periodEnd && d <= q.runtime
}

// acquire returns the earliest time, at or after the given one, when a thread may run. The
// runtime is then positive. Each period that is newly throttled is recorded in p.
func (q *quota) acquire(at sim.Time, p *Process) sim.Time {
	at = max(at, q.resumeAt)
	for q.refill(at); q.runtime <= 0; q.refill(at) {
		p.addThrottling(max(at, q.periodEnd.Add(-q.period)), q.periodEnd)
		at, q.resumeAt = q.periodEnd, q.periodEnd
	}
	return at
}
