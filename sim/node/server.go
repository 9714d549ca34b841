package node

import (
	"hotslot/sim"
	"hotslot/sim/meter"
	"hotslot/sim/wire"
)

// processCommand refuses a command, postpones it, or executes it. It returns when the thread is done with it. If
// that is beyond the limit of the cycle, the cycle is halted, and call follows when it continues.
func (s *server) processCommand(at sim.Time, e *entry, ref sim.Ref, m *wire.Message) sim.Time {
	if s.refusals&paused != 0 && s.Rules.PausesReads {
		s.blockPostponeClient(e, ref)
		return at
	}
	if m.Verdict = s.refuse(m); m.Verdict == wire.OK {
		at = s.makeRoom(at, m) // maxmemory
	}
	if m.Verdict != wire.OK {
		return s.rejectCommand(at, m)
	}
	if s.refusals&paused != 0 && m.Command.Writes() {
		s.blockPostponeClient(e, ref)
		return at
	}
	m.Work = s.cost(m)
	if at = at.Add(m.Work); at > s.cycle.limit {
		s.cycle.halted, s.cycle.pending, s.cycle.ref = true, m, ref
		return at.Add(-s.overtime(m))
	}
	return s.call(at, e, ref, m)
}

// watched tells of a command that has been executed.
func (s *server) watched(at sim.Time, m *wire.Message) {
	s.Meter.Watch(s.id, meter.Activity{Until: at, Took: m.Work, Key: m.Key, By: int32(wire.BlockedByCommand(m.Command))})
}

// call applies the effects of a command, at the end of its execution.
func (s *server) call(at sim.Time, e *entry, ref sim.Ref, m *wire.Message) sim.Time {
	s.usage.RecordCommand(at, m)
	if s.Meter.Watch != nil {
		s.watched(at, m)
	}
	s.stats.called(at, m, len(s.repl.Replicas)) // INFO commandstats, SLOWLOG, CLUSTER SLOT-STATS
	at = s.monitors.feed(at, m, s.Costs)        // MONITOR
	s.touchKeys(at, m)                          // LRU, LFU
	s.countKeys(at, m)
	at = s.expireCollections(at, m)
	m.Kind = wire.Reply
	switch {
	case m.Command == wire.SYNCSLOTS:
		return s.syncSlots(at, m)
	case m.Command.Tool() && m.Command != wire.RESTORE:
		return s.clusterCommand(at, e, ref, m)
	case m.Command.Writes():
		s.propagate(at, m)
		at = s.copyPages(at, m)
		if m.Acks > 0 {
			s.waitCommand(at, e, ref, s.WaitTimeout)
		}
	case m.Command.Publishes():
		return s.publishCommand(at, m)
	case m.Command.Keyed():
		s.lookupKeysRead(at, m)
		s.cycle.replied += max(0, m.ReplyBytes()-replyBytesMax)
		return s.tracker.read(at, m) // CLIENT TRACKING
	}
	return at
}

// rejectCommand answers a command with an error or a redirection.
func (s *server) rejectCommand(at sim.Time, m *wire.Message) sim.Time {
	m.Work = s.Costs.Refuse + s.costOfAsking(m)
	m.Kind = wire.Reply
	s.stats.reject(m)
	s.usage.RecordRejection(at, m.Verdict)
	return at.Add(m.Work)
}

// A refusal is a reason not to execute commands. There may be several at a time.
type refusal uint8

const (
	down    refusal = 1 << iota // it takes the cluster to be down
	few                         // a primary with too few good replicas
	stale                       // a replica without its primary, that must not serve what it has
	loading                     // it loads a data set
	paused                      // writes wait for a manual failover, and reads where versions have it so
	moves                       // slots are open: a key may be elsewhere
	busy                        // a script has run for too long
)

// set notes that there is a reason, or that it is gone.
func (r *refusal) set(what refusal, is bool) {
	if is {
		*r |= what
	} else {
		*r &^= what
	}
}

// refuse returns why the node does not execute a command, or wire.OK: all reasons that processCommand in server.c has,
// in its order. A cluster that is down answers so even for slots of other nodes, but not for those without an owner.
func (s *server) refuse(m *wire.Message) wire.Verdict {
	verdict := wire.OK
	if m.Command.Keyed() {
		verdict = s.getNodeByQuery(m)
	}
	if s.refusals&^paused == 0 {
		return verdict
	}
	down, writes := s.refusals&down != 0 && m.Command.Keyed(), m.Command.Writes()
	switch {
	case verdict == wire.Unbound || verdict == wire.CrossSlot:
		return verdict
	case down && !s.readsWhenDown(m):
		return wire.ClusterDown
	case down && writes:
		return wire.DownReadonly
	case verdict != wire.OK && verdict != wire.ReadOnly: // MOVED, ASK, TRYAGAIN
		return verdict
	case s.refusals&few != 0 && writes && !(s.Rules.ScriptsIgnoreMinReplicas && m.Command == wire.EVAL):
		return wire.NoReplicas
	case verdict == wire.ReadOnly:
		return verdict
	case m.Command == wire.HELLO: // CMD_LOADING, CMD_STALE, CMD_ALLOW_BUSY
		return wire.OK
	case m.Command == wire.InfoReplica && s.refusals&busy == 0: // CMD_LOADING
		return wire.OK
	case s.refusals&stale != 0 && !m.Command.Surveys(): // CMD_STALE
		return wire.PrimaryDown
	case s.refusals&loading != 0:
		return wire.Loading
	case s.refusals&busy != 0:
		return wire.BusyScript
	}
	return wire.OK
}

// readsWhenDown reports whether a node serves a read though it takes the cluster to be down
// (cluster-allow-reads-when-down, cluster-allow-pubsubshard-when-down).
func (h *host) readsWhenDown(m *wire.Message) bool {
	if m.Command == wire.SPUBLISH {
		return h.Env.AllowPubsubshardWhenDown
	}
	return h.Env.AllowReadsWhenDown
}
