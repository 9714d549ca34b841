package node

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/keyspace"
	"hotslot/sim/serverstats"
)

// cronPeriod is the interval between calls to serverCron (hz 10).
const cronPeriod = 100 * time.Millisecond

// A cronTimer schedules the periodic work of a process.
type cronTimer struct {
	due    sim.Time
	lateAt sim.Time // when the timer last ran so late that other processes could have taken the node for dead
	loops  uint64   // number of serverCron calls (server.cronloops)
}

// newCronTimer returns a timer at a random point of its 100 ms and 1 s periods.
func newCronTimer(random sim.Stream) cronTimer {
	return cronTimer{
		due:   sim.Time(sim.Below(random.At(0), int(cronPeriod))),
		loops: uint64(sim.Below(random.At(1), 10)),
	}
}

func (t *cronTimer) isDue(at sim.Time) bool { return at >= t.due }

// pollTimeout returns when a poll that starts at the given time returns for the
// timer. The timeout is rounded up to whole milliseconds, and the kernel adds slack.
func (t *cronTimer) pollTimeout(start sim.Time, slack time.Duration) sim.Time {
	if t.isDue(start) {
		return start
	}
	timeout := (t.due.Sub(start) + time.Millisecond - 1) / time.Millisecond * time.Millisecond
	return start.Add(timeout + slack)
}

// rearmCron schedules the next run of the timer, which has just run.
func (n *Node) rearmCron(at sim.Time) {
	n.cron.lateAt = n.LastUnresponsive(at)
	n.cron.due = at.Add(cronPeriod)
}

// LastUnresponsive returns the last time, up to now, at which the node was running but its timer was overdue by more
// than half the failure detection timeout, or 0 if that has never happened. The cause does not matter: it can be a long
// command, a long cycle, a CPU limit or a shared core.
func (n *Node) LastUnresponsive(now sim.Time) sim.Time {
	var timeout time.Duration
	switch {
	case n.env.Gossip != nil:
		timeout = n.env.Gossip.NodeTimeout
	case n.env.Sentinels != nil:
		timeout = n.env.Sentinels.DownAfter
	default:
		return 0
	}
	if n.proc.awake() && n.cron.isDue(now.Add(-timeout/2)) {
		return now
	}
	return n.cron.lateAt
}

// serverCron runs the periodic work of a server, except for clusterCron.
func (n *Node) serverCron(at sim.Time) sim.Time {
	at = n.proc.spend(at, serverstats.Cron, n.env.Costs.Cron)
	if at >= n.blocked.pause.until {
		n.blocked.resumeWrites()
	}
	if len(n.shutdown.onDone) > 0 {
		at = n.shutdownCron(at)
	}
	at = n.db.activeExpireCycle(at, keyspace.SlowCycle, n.router.view, n.router.shard)
	at = n.proc.spend(at, serverstats.Cron, n.db.keys.Rehash())
	n.out.buffers.EnforceLimits(at)
	n.onKeys.redirectStranded(at, &n.router)
	at = n.checkChildrenDone(at)
	if !n.child.active {
		if job, due := n.disk.nextJob(at, &n.db); due {
			bytes := n.db.snapshotBytes()
			n.child.start(job)
			n.disk.beginSave(at, job, bytes, n.db.dirty)
			at = n.fork(at, bytes)
			n.child.writeFile(at, bytes)
		}
	}
	n.cron.loops++
	if n.cron.loops%10 == 0 {
		// The pause of a shutdown does not stop the PINGs to replicas.
		n.repl.state.Cron(at, n.blocked.pause.active && n.shutdown.deadline == 0)
		at = n.applyReplication(at)
	}
	return at
}

// clusterCron runs gossip, failure detection, elections and the timeouts of atomic
// slot migrations.
func (n *Node) clusterCron(at sim.Time) sim.Time {
	b := &n.bus
	if b.state == nil {
		return at
	}
	at = n.proc.spend(at, serverstats.Cron, time.Duration(len(n.env.Gossip.Names))*n.env.Costs.CronPerNode)
	for _, peer := range b.links.takeOverLimit() {
		b.state.Overrun(at, peer, b.facts(), b.out())
		at = n.applyGossip(at)
	}
	b.state.Tick(at, b.facts(), b.out())
	at = n.applyGossip(at)

	atomic := &n.migrator.atomic
	if atomic.Idle() {
		return at
	}
	for _, export := range atomic.Exports() {
		at = n.applyMigration(at, atomic.ExportCron(at, export))
	}
	return n.applyMigration(at, atomic.ImportCron(at))
}
