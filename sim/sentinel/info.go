package sentinel

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// refreshInfo processes a server's INFO reply (sentinelRefreshInstanceInfo).
func (s *State) refreshInfo(node slots.Owner, told *Info) {
	p := &s.peers[node]
	if !told.IsPrimary && (p.info.IsPrimary || told.Follows != p.info.Follows) {
		p.confSince = s.now
	}
	p.info, p.infoAt = *told, s.now
	if told.IsPrimary != p.primary {
		p.primary, p.roleSince = told.IsPrimary, s.now
		if !told.IsPrimary {
			p.confSince = s.now
		}
	}
	if s.tilted != sim.Never || node == s.primary {
		return
	}
	switch {
	case told.IsPrimary && node == s.failover.promoted && s.failover.stage == waitPromotion:
		s.replicaPromoted()
	case told.IsPrimary:
		s.correctRole(node, wire.EventConvertToReplica, 4*helloPeriod, p.roleSince)
	case told.Follows != s.primary:
		s.correctRole(node, wire.EventFixReplicaConfig, s.env.FailoverTimeout, p.confSince)
	}
	if !told.IsPrimary && p.reconf == sent && told.Follows == s.failover.promoted {
		p.reconf = underWay
		s.happened(wire.EventReconfUnderWay, node, 0, 0)
	}
	if p.reconf == underWay && told.LinkUp {
		p.reconf = done
		s.happened(wire.EventReconfDone, node, 0, 0)
	}
}

// replicaPromoted advances the failover once the selected replica reports the primary role.
// From this point the failover cannot be aborted, and hello messages announce the new primary
// to the other Sentinels.
func (s *State) replicaPromoted() {
	s.configEpoch = s.failover.epoch
	s.save()
	s.happened(wire.EventPromotedReplica, s.failover.promoted, int64(s.configEpoch), 0)
	s.enterStage(reconfReplicas)
	s.forceHellos()
}

// correctRole points a misconfigured server at the current primary. It first waits for delay,
// in case hello messages announcing a newer primary are still in flight.
func (s *State) correctRole(node slots.Owner, kind wire.EventKind, delay time.Duration, since sim.Time) {
	p := &s.peers[s.primary]
	sane := p.primary && !p.down && !s.odown && s.since(p.infoAt) < 2*infoPeriod
	if node == s.failover.promoted || !sane || !s.wasUpFor(node, delay) || s.since(since) <= delay {
		return
	}
	s.send(node, Message{Kind: ReplicaOf, Primary: s.primary})
	s.happened(kind, node, 0, 0)
}

// readHello processes another Sentinel's hello message and adopts its primary if its
// configuration epoch is higher (sentinelProcessHelloMessage).
func (s *State) readHello(from slots.Owner, m *Message) {
	if from == s.self {
		return
	}
	s.updateEpoch(m.Epoch)
	if s.configEpoch >= m.Config {
		return
	}
	s.configEpoch = m.Config
	if m.Primary != s.primary {
		s.switchPrimary(m.Primary)
	}
}
