package sentinel

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// refreshInfo processes a server's INFO reply (sentinelRefreshInstanceInfo).
func (s *State) refreshInfo(node slots.Owner, info *Info) {
	p := &s.peers[node]
	if !info.IsPrimary && (p.info.IsPrimary || info.Follows != p.info.Follows) {
		p.primaryChangedAt = s.now
	}
	p.info, p.infoAt = *info, s.now
	if info.IsPrimary != p.reportsPrimary {
		p.reportsPrimary, p.roleSince = info.IsPrimary, s.now
		if !info.IsPrimary {
			p.primaryChangedAt = s.now
		}
	}
	if s.tiltStart != sim.Never || node == s.primary {
		return
	}
	switch {
	case info.IsPrimary && node == s.failover.promoted && s.failover.stage == waitPromotion:
		s.replicaPromoted()
	case info.IsPrimary:
		s.correctRole(node, wire.EventConvertToReplica, 4*helloPeriod, p.roleSince)
	case info.Follows != s.primary:
		s.correctRole(node, wire.EventFixReplicaConfig, s.env.FailoverTimeout, p.primaryChangedAt)
	}
	if !info.IsPrimary && p.reconf == reconfSent && info.Follows == s.failover.promoted {
		p.reconf = reconfInProgress
		s.logEvent(wire.EventReconfInProgress, node, 0, 0)
	}
	if p.reconf == reconfInProgress && info.LinkUp {
		p.reconf = reconfDone
		s.logEvent(wire.EventReconfDone, node, 0, 0)
	}
}

// replicaPromoted advances the failover once the selected replica reports the primary role.
// From this point the failover cannot be aborted, and hello messages announce the new primary
// to the other Sentinels.
func (s *State) replicaPromoted() {
	// The other Sentinels adopt the configuration with the highest epoch, so it is raised only now that the
	// promotion is confirmed.
	s.configEpoch = s.failover.epoch
	s.save()
	s.logEvent(wire.EventPromotedReplica, s.failover.promoted, int64(s.configEpoch), 0)
	if s.env.DemotesAtOnce && !s.peers[s.primary].down {
		s.send(s.primary, Message{Kind: ReplicaOf, Primary: s.failover.promoted})
	}
	s.enterStage(reconfReplicas)
	s.forceHellos()
}

// correctRole points a misconfigured server at the current primary. It first waits
// for the given delay, in case hello messages announcing a newer primary are still
// in flight.
func (s *State) correctRole(node slots.Owner, kind wire.EventKind, delay time.Duration, since sim.Time) {
	p := &s.peers[s.primary]
	sane := p.reportsPrimary && !p.down && !s.odown && s.since(p.infoAt) < 2*infoPeriod
	if node == s.failover.promoted || !sane || !s.wasUpFor(node, delay) || s.since(since) <= delay {
		return
	}
	s.send(node, Message{Kind: ReplicaOf, Primary: s.primary})
	s.logEvent(kind, node, 0, 0)
}

// readHello processes another Sentinel's hello message and adopts its primary if its
// configuration epoch is higher (sentinelProcessHelloMessage).
func (s *State) readHello(from slots.Owner, m *Message) {
	if from == s.self {
		return
	}
	s.updateEpoch(m.Epoch)
	if s.configEpoch >= m.ConfigEpoch {
		return
	}
	s.configEpoch = m.ConfigEpoch
	if m.Primary != s.primary {
		s.switchPrimary(m.Primary)
	}
}
