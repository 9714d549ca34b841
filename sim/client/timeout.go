package client

import (
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// A timer limits the duration of a call or of a slot map refresh. Timers are
// never canceled. Instead, a timerOwner reports whether each one still applies.
type timer struct {
	at      sim.Time
	call    uint32 // noCall for a refresh
	process uint16 // for a refresh
}

// A timerOwner acts on timers.
type timerOwner interface {
	// timerActive reports whether t still applies.
	timerActive(t timer) bool
	// timerExpired is called when an active timer is due.
	timerExpired(now sim.Time, t timer)
}

// timers multiplexes all timers onto one scheduler alarm.
type timers struct {
	sched *sim.Scheduler[wire.Message]
	actor sim.ActorID // receives the alarm and must then call fire
	owner timerOwner

	timeouts  timerQueue // for Config.Timeout
	deadlines timerQueue // for Config.Deadline
}

// A timerQueue holds timers of equal duration, which expire in FIFO order.
type timerQueue struct {
	ring      sim.Ring[timer]
	compactAt int // length at which inactive timers are removed
}

// minCompactLen is the shortest timerQueue that is worth compacting.
const minCompactLen = 1024

func (ts *timers) addTimeout(t timer)  { ts.add(&ts.timeouts, t) }
func (ts *timers) addDeadline(t timer) { ts.add(&ts.deadlines, t) }

func (ts *timers) add(q *timerQueue, t timer) {
	switch n := q.ring.Len(); {
	case n == 0:
		ts.sched.SetAlarm(ts.actor, min(t.at, ts.timeouts.next(), ts.deadlines.next()))
	case n >= max(q.compactAt, minCompactLen):
		q.compact(ts.owner)
	}
	q.ring.Push(t)
}

// next returns the time of the first timer, or sim.Never if there is none.
func (q *timerQueue) next() sim.Time {
	if q.ring.Len() == 0 {
		return sim.Never
	}
	return q.ring.First().at
}

// compact removes inactive timers, except the first, for which the alarm may be
// set. Without it, the queue would grow with throughput times the timeout rather
// than with the number of operations in flight.
func (q *timerQueue) compact(owner timerOwner) {
	for i := range q.ring.Len() {
		t := *q.ring.First()
		q.ring.Drop()
		if i == 0 || owner.timerActive(t) {
			q.ring.Push(t)
		}
	}
	q.compactAt = 4 * q.ring.Len()
}

// fire runs the timers that are due and sets the alarm for the next one.
func (ts *timers) fire(now sim.Time) {
	if next := min(ts.timeouts.fire(now, ts.owner), ts.deadlines.fire(now, ts.owner)); next != sim.Never {
		ts.sched.SetAlarm(ts.actor, next)
	}
}

// fire runs the timers that are due and returns the time of the next active one, or sim.Never.
func (q *timerQueue) fire(now sim.Time, owner timerOwner) sim.Time {
	for q.ring.Len() > 0 {
		t := *q.ring.First()
		active := owner.timerActive(t)
		if active && t.at > now {
			return t.at
		}
		q.ring.Drop()
		if active {
			owner.timerExpired(now, t)
		}
	}
	return sim.Never
}

// startTimeout restarts the timeout for k's commands in flight.
func (c *Client) startTimeout(now sim.Time, k call) {
	if c.isExempt(k.gen(), k.op.ID) {
		k.gen().consumers.startTimeout(now, k, &c.cfg)
		return
	}
	k.timeoutAt = now.Add(c.cfg.replyTimeout())
	c.timers.addTimeout(timer{at: k.timeoutAt, call: k.id})
}

// isExempt reports whether an operation is a blocking command to which the usual time limits do not apply.
func (c *Client) isExempt(g *generator, id wire.OpID) bool {
	return g.blocks(id) && c.cfg.BlockingCommands != BlockingLimited
}

// startDeadline restarts the time that k has for all its attempts.
func (c *Client) startDeadline(now sim.Time, k call) {
	k.deadline = now.Add(c.cfg.Deadline)
	c.timers.addDeadline(timer{at: k.deadline, call: k.id})
}

func (c *Client) timerActive(t timer) bool {
	if t.call == noCall {
		return c.refresher.timesOutAt(t.process, t.at)
	}
	k := c.calls.get(t.call)
	return k.live && (k.timeoutAt == t.at || k.deadline == t.at)
}

func (c *Client) timerExpired(now sim.Time, t timer) {
	if t.call == noCall {
		c.refresher.handleTimeout(now, t.process)
	} else {
		c.handleTimeout(now, c.calls.get(t.call))
	}
}

// handleTimeout retries k's unanswered commands if it can, and otherwise fails k.
func (c *Client) handleTimeout(now sim.Time, k call) {
	beforeDeadline := now < k.deadline
	if beforeDeadline && c.cfg.Stateless && c.retryLookups(now, k) {
		return
	}
	// A deadline leaves a shared connection open, so a client of Sentinel has no reason to ask for the primary.
	staysConnected := now < k.timeoutAt && c.cfg.Pipelined && c.shape.Sentinels > 0
	for i := range k.parts() {
		if p := &k.parts()[i]; p.inFlight && !staysConnected {
			c.noteTimeout(now, k, p)
		}
	}
	mayResend := c.cfg.Retries > 0 || slices.ContainsFunc(k.parts(), func(p part) bool { return p.redirecting })
	if mayResend && beforeDeadline {
		if !slices.ContainsFunc(k.parts(), func(p part) bool { return p.inFlight }) || c.retryInFlight(now, k) {
			return
		}
	}
	c.abort(now, k, wire.Timeout)
}

// noteTimeout tells the refresher that part p of k got no reply, if its node has been given the full timeout.
//
// Behind a full pool, every command gets its connection just before its deadline. Such short attempts add up, so
// that a silent node still causes one timeout per connection and Config.Timeout. That is the rate in Jedis, which
// checks its deadline only between attempts (ClusterCommandExecutor.doExecuteCommand).
func (c *Client) noteTimeout(now sim.Time, k call, p *part) {
	node := k.pipelines()[p.pipeline].node
	if cutShort := now < k.timeoutAt && 0 < c.cfg.Timeout && c.cfg.Timeout < c.cfg.Deadline; cutShort {
		pool := c.pools.get(k.op.process, node)
		if !pool.hasWaiters() {
			return
		}
		pool.overflow.unanswered += c.cfg.Timeout - k.timeoutAt.Sub(now)
		if pool.overflow.unanswered < c.cfg.Timeout {
			return
		}
		pool.overflow.unanswered -= c.cfg.Timeout
	}
	c.refresher.noteError(now, k.op.process, wire.Timeout, node, p.retries)
}

// TimeLimit returns about the longest time that an operation can take before it fails, including its retries. It
// counts only the waits that have a limit, and returns at most an hour.
func (c *Config) TimeLimit() time.Duration {
	if c.Deadline > 0 {
		return min(c.Deadline, time.Hour)
	}
	var attempt time.Duration
	for _, wait := range []time.Duration{c.Timeout, c.Pool.WaitTimeout, c.Pool.ConnectTimeout, c.RetryBackoffMax} {
		attempt += min(wait, time.Hour)
	}
	return min(attempt*time.Duration(c.Retries+1), time.Hour)
}
