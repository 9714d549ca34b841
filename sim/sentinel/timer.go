package sentinel

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Tick runs sentinelTimer and returns the delay until the next call. The delay is randomized
// between 52 and 100 ms so that Sentinels started together drift apart.
func (s *State) Tick(now sim.Time, out *Out) time.Duration {
	s.enter(now, out)
	if s.since(s.lastTick) > tiltTrigger {
		s.tiltStart = s.now
		s.logEvent(wire.EventTilt, slots.None, 0, 0)
	}
	s.lastTick = s.now
	s.handleInstance(s.primary)
	for node := range slots.Owner(len(s.peers)) {
		if node != s.primary && node != s.self {
			s.handleInstance(node)
		}
	}
	if s.failover.stage == updateConfig {
		s.switchPrimary(s.failover.promoted)
	}
	const hz = 10 // CONFIG_DEFAULT_HZ
	s.ticks++
	return time.Duration(1000/(hz+sim.Below(s.draws.period.At(s.ticks), hz))) * time.Millisecond
}

// handleInstance runs the per-tick monitoring of node and, for the primary, the failover logic
// (sentinelHandleRedisInstance).
func (s *State) handleInstance(node slots.Owner) {
	s.reconnect(node)
	s.sendPeriodic(node)
	if s.tiltStart != sim.Never {
		if s.since(s.tiltStart) < tiltPeriod {
			return
		}
		s.tiltStart = sim.Never
		s.logEvent(wire.EventTiltEnd, slots.None, 0, 0)
	}
	s.checkSubjectivelyDown(node)
	if node != s.primary {
		return
	}
	s.checkObjectivelyDown()
	if s.startFailoverIfNeeded() {
		s.askOthers(true)
	}
	s.continueFailover()
	s.askOthers(false)
}

// sendPeriodic sends node any INFO, PING and hello messages that are due
// (sentinelSendPeriodicCommands).
func (s *State) sendPeriodic(node slots.Owner) {
	p := &s.peers[node]
	if !p.open || p.pendingCommands >= maxPending {
		return
	}
	period := infoPeriod
	if node != s.primary && (s.odown || s.failover.stage != noFailover || p.info.LinkDownFor != 0) {
		period = fastInfoPeriod
	}
	if s.env.isServer(node) && s.since(p.infoAt) > period {
		s.send(node, Message{Kind: InfoRequest})
	}
	pingEvery := min(s.env.DownAfter, pingPeriod)
	if s.since(p.lastPong) > pingEvery && s.since(p.lastPing) > pingEvery/2 {
		s.ping(node)
	}
	if s.since(p.lastHello) > helloPeriod {
		s.send(node, Message{Kind: Hello, From: s.self, Epoch: s.epoch, Primary: s.Primary(),
			ConfigEpoch: s.configEpoch})
	}
}

// forceHellos makes the next tick send a hello message to every instance
// (sentinelForceHelloUpdateForMaster).
func (s *State) forceHellos() {
	for node := range s.peers {
		s.peers[node].lastHello -= sim.Time(helloPeriod + time.Millisecond)
	}
}
