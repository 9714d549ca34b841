package node

import (
	"math"
	"time"

	"hotslot/sim"
	"hotslot/sim/host"
	"hotslot/sim/keyspace"
	"hotslot/sim/migration"
	"hotslot/sim/replication"
	"hotslot/sim/serverstats"
	"hotslot/sim/wire"
)

// A childProcess is the forked process that writes a snapshot. A node has at most one.
type childProcess struct {
	proc   *process
	serial uint32 // distinguishes this child from earlier ones
	active bool
	job    childJob

	startedAt sim.Time // when the fork returned
	doneAt    sim.Time // when the child finishes, or sim.Never if that is not known yet
	copied    keyspace.CopyOnWrite

	snapshot snapshot          // data for the replicas; only for syncReplicas
	export   *migration.Export // only for exportSlots

	transfer transfer    // only for exportSlots and a diskless syncReplicas
	actor    sim.ActorID // see childWriter; 0 until a child needs it
}

// A childJob is the reason for a fork.
type childJob uint8

const (
	syncReplicas childJob = iota // full resynchronization
	exportSlots                  // atomic slot migration
	saveRDB                      // BGSAVE
	rewriteAOF                   // BGREWRITEAOF
)

// reset discards the current child, if any, and invalidates its pipe messages.
func (c *childProcess) reset() {
	*c = childProcess{proc: c.proc, serial: c.serial + 1, actor: c.actor}
}

// start replaces the previous child with a new one. The caller must then call fork.
func (c *childProcess) start(job childJob) {
	c.reset()
	c.active, c.job, c.doneAt = true, job, sim.Never
}

func (c *childProcess) kill() {
	c.active = false
	c.transfer = transfer{}
	c.copied = keyspace.CopyOnWrite{}
	if cpu := c.proc.cpu; cpu != nil {
		cpu.Cancel(host.Child)
	}
}

// forkTime returns the length of a fork for a data set of the given size, and a uniform random number.
func (c *childProcess) forkTime(bytes int64, draw uint64) time.Duration {
	env := c.proc.env
	if env.ForkStall != (sim.Distribution{}) {
		return env.forkStall.At(draw)
	}
	return time.Duration(bytes>>20) * env.forkPerGiB.At(draw) >> 10
}

// MedianForkTime returns how long a fork would typically block n with the data that it has now.
func (n *Node) MedianForkTime() time.Duration {
	return n.child.forkTime(n.db.snapshotBytes(), math.MaxUint64/2)
}

// NextSave returns when the save rule next calls for a snapshot, in seconds since the start of the run, if the writes
// go on at their rate so far. It returns +Inf if the rule never does.
func (n *Node) NextSave(now sim.Time) float64 {
	next, last := math.Inf(1), n.disk.lastSave.Sub(0).Seconds()
	since := max(0, last)
	perChange := (now.Sub(0).Seconds() - since) / float64(n.db.dirty-n.disk.savedDirty)
	for _, p := range n.env.savePoints {
		next = min(next, max(last+p.Age.Seconds(), since+float64(perChange*float64(p.Changes))))
	}
	return next
}

// fork blocks the main thread while the kernel copies the page tables of a data set of
// the given size.
func (c *childProcess) fork(at sim.Time, bytes int64) sim.Time {
	p := c.proc
	draw := p.random("node/fsync").Sub(2).At(uint64(c.serial))
	d := c.forkTime(bytes, draw)
	c.startedAt = p.spend(at, serverstats.Forks, d)
	p.usage.Total.Forks++
	p.usage.Total.LatestFork = d
	p.sampleLatency(latencyFork, c.startedAt, d)
	p.reportBlock(at, c.startedAt, wire.BlockedByFork)
	return c.startedAt
}

// writeFile makes the child write a file of the given size, starting at time at. The child
// is assumed to be limited by its CPU rather than by the disk.
func (c *childProcess) writeFile(at sim.Time, bytes int64) {
	work := transferTime(bytes, c.proc.env.SnapshotRate)
	c.doneAt = at.Add(work)
	c.proc.runInBackground(at, host.Child, work)
}

// lag returns the CPU time that the child still needs if the host has delayed it, and 0 if
// it is on schedule. A chunk is charged only once the parent has read the one before, so a
// backlog of one chunk is normal.
func (c *childProcess) lag(at sim.Time) time.Duration {
	if cpu := c.proc.cpu; cpu != nil {
		if backlog := cpu.Backlog(at, host.Child); backlog > c.transfer.work {
			return backlog
		}
	}
	return 0
}

// usesDisk reports whether a child is writing a file.
func (c *childProcess) usesDisk(repl *replication.State) bool {
	return c.active && c.job != exportSlots && (c.job != syncReplicas || !repl.Diskless())
}

// copyOnWrite charges for copying the pages that write command m modifies for the first
// time since the fork.
func (c *childProcess) copyOnWrite(at sim.Time, m *wire.Message, repl *replication.State) sim.Time {
	if !c.copied.Active() {
		return at
	}
	p := c.proc
	bytes, released := int64(0), 0.0
	if p.env.Behavior.ChildFreesMemory { // The child releases the pages that it has written (dismissMemory).
		released = c.progress(at, repl)
	}
	for _, k := range p.keysOf(m) {
		bytes += c.copied.Write(k.Key, uint32(m.Size), released)
	}
	p.usage.CopyOnWriteMax = max(p.usage.CopyOnWriteMax, c.copied.PeakBytes())
	return p.spend(at, serverstats.Forks, time.Duration(bytes*int64(p.env.Costs.CopyOnWrite)/keyspace.PageBytes))
}

// progress returns the fraction of the snapshot that the child has written.
func (c *childProcess) progress(at sim.Time, repl *replication.State) float64 {
	switch {
	case c.doneAt != sim.Never:
		return min(1, float64(at.Sub(c.startedAt))/float64(max(1, c.doneAt.Sub(c.startedAt))))
	case c.job == syncReplicas:
		return repl.SnapshotProgress()
	}
	return 0
}

// fork forks the child that has just been started, for a data set of the given size.
// Copy-on-write is modeled only on primaries.
func (n *Node) fork(at sim.Time, bytes int64) sim.Time {
	at = n.child.fork(at, bytes)
	if n.repl.state.Primary {
		n.child.copied = n.db.keys.Fork(n.router.view, n.router.shard)
	}
	return at
}

// SnapshotBytes returns the size of a snapshot that starts now.
func (n *Node) SnapshotBytes() int64 { return n.db.snapshotBytes() }

// ProjectCopyOnWrite returns the peak copy-on-write memory of a snapshot that starts now, in bytes, given the writes
// per second to each key. It returns 0 for a replica. The node must have a maxmemory.
func (n *Node) ProjectCopyOnWrite(rates []float64) int64 {
	if !n.repl.state.Primary {
		return 0
	}
	seconds := transferTime(n.db.snapshotBytes(), n.env.SnapshotRate).Seconds()
	return n.db.keys.ProjectCopyOnWrite(n.router.view, n.router.shard, rates, seconds, n.env.Behavior.ChildFreesMemory)
}

// startBgsaveForReplication forks a child that writes a snapshot for the replicas.
func (n *Node) startBgsaveForReplication(at sim.Time) sim.Time {
	c := &n.child
	repl := n.repl.state
	bytes := n.db.snapshotBytes()
	c.start(syncReplicas)
	c.snapshot = n.db.takeSnapshot(n.bus.state)
	repl.Forked(at, bytes)
	at = n.applyReplication(at)
	if repl.UsesSnapshotChannel() {
		at = n.outbox.flush(at) // +FULLRESYNC must leave before the child writes.
	}
	at = n.fork(at, bytes)
	n.loop.haltIfPastLimit(at)
	if repl.Diskless() {
		n.startTransfer(at, n.env.SnapshotRate, repl.UsesSnapshotChannel())
	} else {
		c.writeFile(at, bytes)
	}
	return at
}

// checkChildrenDone reaps the child if it has finished.
func (n *Node) checkChildrenDone(at sim.Time) sim.Time {
	c := &n.child
	if lag := c.lag(at); lag > 0 {
		c.doneAt = max(c.doneAt, at.Add(lag))
	}
	if !c.active || at < c.doneAt {
		return at
	}
	switch c.job {
	case exportSlots:
		c.kill()
		return n.applyMigration(at, n.migrator.atomic.SnapshotDone(at, c.export))
	case syncReplicas:
		c.kill()
		return n.applyReplication(n.repl.snapshotDone(at))
	}
	n.disk.finishSave(at, c.job, &c.copied)
	c.kill()
	return at
}
