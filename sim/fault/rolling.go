package fault

import (
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/gossip"
	"hotslot/sim/node"
	"hotslot/sim/slots"
)

const (
	// rolloutPoll is how often a rolling restart checks whether it can continue.
	rolloutPoll = 100 * time.Millisecond
	// handoverRetry is how long a rolling restart waits for a failover before it requests
	// another. It is twice the time after which CLUSTER FAILOVER gives up.
	handoverRetry = 10 * time.Second
)

// A rollout is the state of a rolling restart, which restarts one node at a time and waits
// for its shard to be fully replicated again before it continues.
type rollout struct {
	nodes []int // in the order of their restarts
	done  int   // number of nodes that have restarted and recovered
	phase rolloutPhase

	handoverAt sim.Time // when the current node's failover was last requested, or sim.Never
}

// A rolloutPhase is the next thing that a rollout does with its current node.
type rolloutPhase uint8

const (
	phasePrepare rolloutPhase = iota // hand over the primary role, if the event asks for that
	phaseStop
	phaseStart
	phaseRecover // wait until the node and its replicas are in sync
)

// RolloutProgress returns how many nodes a rolling restart has restarted and seen recover,
// and how many it targets. Both are 0 for other events, and before the event starts.
func (s *Schedule) RolloutProgress(event int) (done, total int) {
	if r := s.rollouts[event]; r != nil {
		return r.done, len(r.nodes)
	}
	return 0, 0
}

// startRollout starts a rolling restart of the event's targets. Replicas go first, so that each
// shard fails over at most once.
func (t target) startRollout() {
	r := &rollout{handoverAt: sim.Never}
	for _, primaries := range []bool{false, true} {
		for _, id := range t.s.Targets[t.index] {
			if t.s.Nodes[id].EverStarted() && t.s.isPrimary(id) == primaries {
				r.nodes = append(r.nodes, id)
			}
		}
	}
	t.s.rollouts[t.index] = r
	t.s.continueRollout(t.now, t.index)
}

// continueRollout takes the next step of a rolling restart and schedules the one after it.
func (s *Schedule) continueRollout(now sim.Time, event int) {
	e, r := &s.Events[event], s.rollouts[event]
	if r.done == len(r.nodes) || r.phase == phasePrepare && now >= s.Span.To {
		return
	}
	id, wait := r.nodes[r.done], rolloutPoll
	switch n := s.Nodes[id]; r.phase {
	case phasePrepare:
		if !e.Handover || s.handOver(now, r, id) {
			r.phase, wait = phaseStop, node.KillNotice
			if n.FailsOverOnSigterm() {
				n.BeginShutdown(func(at sim.Time) { s.add(step{at, event, stepRollout}) })
				return
			}
			n.AnnounceKill(now.Add(node.KillNotice))
		}
	case phaseStop:
		n.Shutdown(now)
		s.Observer.Occupied(now, sim.ActorID(id))
		r.phase, wait = phaseStart, e.Duration
	case phaseStart:
		if n.HostDown() { // Wait for it to come back.
			break
		}
		if !n.Up() { // Another event may have started it.
			n.Restart(now, e.KeepData)
			s.Observer.Occupied(now, sim.ActorID(id))
		}
		r.phase = phaseRecover
	case phaseRecover:
		if s.hasRecovered(id) {
			r.done, r.phase, r.handoverAt = r.done+1, phasePrepare, sim.Never
			wait = e.Pace.Pause.Quantiles().At(sim.NewStream(s.Seed, "fault/pauses/"+e.Name).At(uint64(r.done)))
		}
	}
	s.add(step{now.Add(wait), event, stepRollout})
}

// handOver asks a replica to take over from node id if that is a primary. It reports
// whether the node can be stopped: it is not a running primary, or it has no replica.
func (s *Schedule) handOver(now sim.Time, r *rollout, id int) bool {
	replicas, requested := s.replicasOf(id), r.handoverAt != sim.Never
	if !s.Nodes[id].Up() || !s.isPrimary(id) || len(replicas) == 0 && !requested {
		return true
	}
	i := slices.IndexFunc(replicas, s.isReady)
	if i < 0 || requested && now.Sub(r.handoverAt) < handoverRetry {
		return false
	}
	r.handoverAt = now
	if len(s.Sentinels) == 0 {
		s.Nodes[replicas[i]].Admin().Failover(now, gossip.FailoverDefault)
	}
	for _, sentinel := range s.Sentinels {
		if sentinel.Up() {
			sentinel.Failover(now)
			break
		}
	}
	return false
}

// hasRecovered reports whether node id and all of its running replicas are ready.
func (s *Schedule) hasRecovered(id int) bool {
	return s.isReady(id) &&
		!slices.ContainsFunc(s.replicasOf(id), func(replica int) bool { return !s.isReady(replica) })
}

// isReady reports whether node id is a primary that serves commands, or a replica that is
// in sync.
func (s *Schedule) isReady(id int) bool {
	n := s.Nodes[id]
	if s.isPrimary(id) {
		return n.Serving()
	}
	return n.Awake() && n.InSync()
}

func (s *Schedule) isPrimary(id int) bool { return s.Nodes[id].PrimaryOf() == slots.Owner(id) }

// replicasOf returns the running replicas of node id.
func (s *Schedule) replicasOf(id int) (replicas []int) {
	for other, n := range s.Nodes {
		if other != id && n.Up() && n.PrimaryOf() == slots.Owner(id) {
			replicas = append(replicas, other)
		}
	}
	return replicas
}
