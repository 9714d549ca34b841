package node

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/serverstats"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Up reports whether the process exists. It may be paused.
func (n *Node) Up() bool { return n.proc.up() }

// Awake reports whether the process exists and is not paused.
func (n *Node) Awake() bool { return n.proc.awake() }

// HostDown reports whether the node's host has crashed and has not come back.
func (n *Node) HostDown() bool { return n.proc.state == hostDown }

// EverStarted reports whether the process has ever been started.
func (n *Node) EverStarted() bool { return n.proc.state != notStarted }

// LacksReplicas reports whether min-replicas-to-write is not met.
func (n *Node) LacksReplicas() bool { return n.router.has(tooFewReplicas) }

// NeedsReplicasFor reports whether the node rejects c while it lacks replicas.
func (n *Node) NeedsReplicasFor(c wire.Command) bool { return n.router.needsReplicasFor(c) }

// Shortages returns the periods in which the node lacked replicas, and after which it had enough again.
func (n *Node) Shortages() []Shortage { return n.router.shortages }

// Serving reports whether the node executes commands for its slots: it is an awake
// primary that considers the cluster up, is not loading data, and is not blocked
// by a long task.
func (n *Node) Serving() bool { return n.router.acceptsCommands() && !n.proc.occupied }

// BlockedUntil returns the time at which the node's current long task ends, if that
// task is the only reason why the node is not serving. Otherwise it returns sim.Never.
func (n *Node) BlockedUntil() sim.Time {
	if !n.proc.occupied || !n.router.acceptsCommands() {
		return sim.Never
	}
	return n.proc.busyUntil
}

// AnnounceKill announces that Kill or CrashHost will be called at the given time, so that the
// node does not compute or send anything beyond it. See [KillNotice].
func (n *Node) AnnounceKill(at sim.Time) { n.proc.killAt = at }

// Kill ends the process with SIGKILL. The kernel closes its connections, so clients
// and other nodes notice at once.
func (n *Node) Kill(now sim.Time) { n.exit(now, false) }

// Shutdown ends the process with SIGTERM. Unlike Kill, it lets a process that restarts with
// its data resume replication where it stopped.
func (n *Node) Shutdown(now sim.Time) { n.exit(now, true) }

// exit ends the process, if it is running.
func (n *Node) exit(now sim.Time, cleanShutdown bool) {
	if !n.Up() {
		return
	}
	n.proc.emit(now, wire.EventKill, flag(cleanShutdown), 0)
	n.proc.cancelWork(now, n.migrator.recordedBusyUntil())
	n.proc.usage.DiscardWork(now)
	n.db.tracker.disconnectAll(now)
	n.subs.closeAll(now)
	if cleanShutdown && n.bus.state != nil {
		n.bus.state.Shutdown()
	}
	n.proc.state, n.proc.cleanExit = exited, cleanShutdown
	n.clearMemory(now)
	n.env.Net.ProcessDied(now, n.ID())
}

// CrashHost crashes the node's host. No connection is closed, so clients and other nodes
// notice only through timeouts.
func (n *Node) CrashHost(now sim.Time) {
	if n.HostDown() {
		return
	}
	n.proc.emit(now, wire.EventHostCrash, 0, 0)
	n.proc.cancelWork(now, n.migrator.recordedBusyUntil())
	n.proc.usage.DiscardWork(now)
	n.proc.state = hostDown
	n.env.Net.HostCrashed(n.ID())
	n.subs.crash()
	n.clearMemory(now)
}

// MarkNotStarted marks a newly created node as not started yet. Restart starts it.
func (n *Node) MarkNotStarted() {
	n.proc.state = notStarted
	n.env.Net.MarkNotStarted(n.ID())
	n.clearMemory(0)
	n.repl.state.Offset, n.db.otherBytes = 0, 0
}

// Restart starts the process, shutting it down first if it is running. The new
// process reads its old nodes.conf. If keepData is true, it also loads its old keys.
func (n *Node) Restart(now sim.Time, keepData bool) {
	n.exit(now, true)
	crashed := !n.proc.cleanExit
	n.proc.cleanExit = false
	n.env.Net.ProcessStarted(n.ID())
	firstStart := !n.EverStarted()
	n.proc.start(now)
	n.proc.usage.Total = (serverstats.Totals{})
	if n.stats != nil {
		n.EnableCommandStats()
	}
	n.proc.emit(now, wire.EventRestart, flag(keepData), flag(firstStart))
	n.cron = cronTimer{due: now.Add(time.Millisecond)}
	n.disk.lastSave = now
	n.db.tracker.disconnectAll(now) // After a host crash, clients see the resets only now.
	n.subs.closeAll(now)

	repl := n.repl.state
	repl.Restart(now, keepData, crashed)
	if !keepData {
		n.db.erase(now)
	} else if bytes := n.db.snapshotBytes(); bytes > 0 {
		n.startLoading(bytes, false)
	}
	if state := n.bus.state; state != nil {
		state.Announce(n.env.Net.Addresses.Current().Of(n.ID()))
		state.Restart(now, n.bus.out())
		repl.Primary, n.router.shard = state.IsPrimary(), state.PrimaryOf(slots.Owner(n.ID()))
		n.applyGossip(now)
	} else if !repl.Primary {
		n.follow(now, n.router.shard) // the replicaof line in redis.conf
	}
	n.proc.wakeAt(now)
}

// Pause stops the process with SIGSTOP. The kernel still accepts connections and
// buffers incoming data.
func (n *Node) Pause(now sim.Time) {
	if !n.Awake() {
		return
	}
	n.proc.emit(now, wire.EventPause, 0, 0)
	n.proc.cancelWork(now, n.migrator.recordedBusyUntil())
	n.io.holdUntil(sim.Never)
	n.io.adjustSpinning(now, 0)
	n.proc.pause(now)
}

// Resume continues a paused process with SIGCONT.
func (n *Node) Resume(now sim.Time) {
	p := &n.proc
	if !p.up() || !p.paused {
		return
	}
	p.emit(now, wire.EventResume, 0, 0)
	p.paused, p.busyUntil = false, now.Add(p.pausedWork)
	p.core.SkipPauses(now)
	n.io.holdUntil(now)
	if !n.migrator.waiting() {
		p.usage.AddBusy(now, p.busyUntil)
	}
	p.wakeAt(p.busyUntil)
	if n.script.running() && !n.loop.halted { // Messages can interrupt a busy script.
		n.env.Sched.Hold(p.id, now)
	}
}

// clearMemory discards the in-memory state of a process that has ended. The keys
// remain until Restart decides whether they survive.
func (n *Node) clearMemory(now sim.Time) {
	n.eachMessage(func(ref sim.Ref) { n.proc.discard(now, ref) })
	n.loop = newEventLoop()
	n.script = busyScript{}
	n.shutdown.finish(now)
	n.blocked = blockedClients{}
	n.monitors.clients, n.loader = nil, loader{}
	n.onKeys.reset()
	n.conns.reset()
	n.out.reset()
	n.outbox.reset()
	n.bus.links.reset()
	n.io.reset(now)
	n.db.reset()
	n.migrator.reset()
	n.child.reset()
	n.disk.reset()
	n.repl.reset()
	n.applyReplication(now)
	n.router.reset()
	n.proc.stop(now)
}
