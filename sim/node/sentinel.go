package node

import (
	"hotslot/sim"
	"hotslot/sim/host"
	"hotslot/sim/sentinel"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A Sentinel is a Redis Sentinel process. It connects a sentinel.State to the network.
// Its work takes no time, except for writing its configuration file.
type Sentinel struct {
	env   *Shared
	proc  process
	timer cronTimer
	state *sentinel.State
	out   sentinel.Out // effects of the latest call to state
	view  *slots.Table // assigns all slots to the current primary
}

// NewSentinel returns a Sentinel that already knows all servers and other Sentinels, and
// registers it with the scheduler. Sentinels must be registered right after the servers.
func NewSentinel(env *Shared) *Sentinel {
	s := &Sentinel{env: env}
	s.proc = process{env: env, id: env.Sched.Register(s), killAt: sim.Never}
	s.proc.core = host.NewCore(host.Variability{}, sim.Stream{}, 0)
	s.state = sentinel.New(env.Sentinels, slots.Owner(s.ID()))
	s.view = slots.SingleOwner(s.state.Primary())
	for peer := range slots.Owner(env.Sentinels.Servers + env.Sentinels.Sentinels) {
		if generation, open := s.state.Link(peer); open {
			env.Net.PreconnectBusLink(s.ID(), sim.ActorID(peer), generation)
		}
	}
	s.timer = newCronTimer(s.proc.random("node/phase"))
	s.proc.setAlarm(s.timer.due)
	return s
}

// ID returns the Sentinel's actor ID.
func (s *Sentinel) ID() sim.ActorID { return s.proc.id }

// Up reports whether the process exists. It may be paused.
func (s *Sentinel) Up() bool { return s.proc.up() }

// Awake reports whether the process exists and is not paused.
func (s *Sentinel) Awake() bool { return s.proc.awake() }

// State returns the Sentinel's protocol state.
func (s *Sentinel) State() *sentinel.State { return s.state }

// SlotMap returns a slot map that assigns all slots to the primary that the Sentinel reports
// to clients.
func (s *Sentinel) SlotMap() *slots.Table { return s.view }

// Wake handles the messages that have arrived, and runs the timer if it is due.
func (s *Sentinel) Wake(now sim.Time) {
	for {
		ref, m, _ := s.env.Sched.Take(s.ID())
		if m == nil {
			break
		}
		s.receive(now, ref, m)
	}
	if !s.Up() {
		return
	}
	if s.timer.isDue(now) && now >= s.proc.busyUntil {
		period := s.state.Tick(now, &s.out)
		s.timer.due = s.applyEffects().Add(period)
	}
	s.sleep(max(now, s.proc.busyUntil))
}

// sleep polls from the given time until a message arrives or the timer is due.
func (s *Sentinel) sleep(at sim.Time) {
	s.env.Sched.Hold(s.ID(), at)
	s.proc.setAlarm(s.timer.pollTimeout(at, s.env.Costs.TimerSlack))
}

func (s *Sentinel) receive(now sim.Time, ref sim.Ref, m *wire.Message) {
	net, peer := s.env.Net, slots.Owner(m.From)
	connClosed := !s.Up() || m.Sent < s.proc.startedAt
	switch {
	case s.proc.state == hostDown && (m.Kind == wire.MsgRequest || m.Kind == wire.MsgBus):
		net.Bounce(now, s.ID(), ref, m)
		return
	case m.Kind == wire.MsgRequest: // SENTINEL GET-MASTER-ADDR-BY-NAME
		m.Kind = wire.MsgReply
		m.QueueTime = 0
		m.ExecTime = 0
		m.Size = wire.AddressBytes
		if connClosed {
			m.Status = wire.ConnectionError
		}
		net.ToClient(now, s.ID(), ref, m, m.Bytes())
		return
	case m.Kind == wire.MsgBus:
		if connClosed {
			net.Reset(now, m)
		} else {
			s.state.Receive(now, peer, uint8(m.Conn), s.env.Sentinels.At(m.Handle), &s.out)
			s.applyEffects()
		}
		s.env.releasePacket(m)
	case !s.Up():
	case m.Kind == wire.MsgOpened:
		net.Established(now, m)
	case m.Kind == wire.MsgRefused && net.ConnectFailed(m):
		s.state.Closed(m.To, uint8(m.Conn))
	case m.Kind == wire.MsgClosed:
		if generation, open := s.state.Link(peer); open && uint32(generation) == m.Conn {
			net.CloseBusLink(s.ID(), m.From)
			s.state.Closed(peer, generation)
		}
	}
	s.env.Sched.Free(ref)
}

// applyEffects applies the effects in s.out and returns the time at which they take place.
func (s *Sentinel) applyEffects() sim.Time {
	p, net, out := &s.proc, s.env.Net, &s.out
	at := out.At
	p.busyUntil = max(p.busyUntil, at)
	for _, link := range out.Links {
		if link.Open {
			net.OpenBusLink(at, p.id, sim.ActorID(link.To), 0, link.Generation, p.nextMessageID())
		} else {
			net.CloseBusLink(p.id, sim.ActorID(link.To))
		}
	}
	for _, send := range out.Send {
		ref, m := s.env.Sched.New()
		*m = wire.Message{Kind: wire.MsgBus, ID: p.nextMessageID(), Part: busPart, From: p.id, To: send.To,
			Conn: uint32(send.Link), Handle: send.Message.Number, Size: int64(send.Message.Bytes())}
		if send.Back {
			m.Flags = wire.FlagInboundLink
		}
		net.SendBus(at, ref, m)
	}
	if primary := s.state.Primary(); s.view[0] != primary {
		s.view = slots.SingleOwner(primary)
	}
	for _, e := range out.Events {
		s.env.Observer.Happened(e)
	}
	if out.Switched {
		p.notifyClients(at, wire.OK)
	}
	out.Reset()
	return at
}

// Failover executes SENTINEL FAILOVER. It does nothing unless the Sentinel is awake.
func (s *Sentinel) Failover(now sim.Time) {
	if s.Awake() {
		s.state.Failover(now, &s.out)
		s.applyEffects()
	}
}

// AnnounceKill does nothing. Unlike a Node, a Sentinel needs no advance notice of a kill.
func (s *Sentinel) AnnounceKill(sim.Time) {}

// Kill ends the process with SIGKILL. The kernel closes its connections.
func (s *Sentinel) Kill(now sim.Time) {
	if s.Up() {
		s.proc.emit(now, wire.EventKill, 0, 0)
		s.proc.state = exited
		s.proc.stop(now)
		s.env.Net.ProcessDied(now, s.ID())
	}
}

// CrashHost crashes the Sentinel's host without closing any connection.
func (s *Sentinel) CrashHost(now sim.Time) {
	if s.proc.state != hostDown {
		s.proc.emit(now, wire.EventHostCrash, 0, 0)
		s.proc.state = hostDown
		s.proc.stop(now)
		s.env.Net.HostCrashed(s.ID())
	}
}

// Restart starts the process from its configuration file, killing it first if it is
// running. The second argument is ignored, because a Sentinel has no keys.
func (s *Sentinel) Restart(now sim.Time, _ bool) {
	s.Kill(now)
	s.proc.emit(now, wire.EventRestart, 0, 0)
	s.env.Net.ProcessStarted(s.ID())
	s.proc.start(now)
	s.state.Restart(now)
	s.timer.due = now
	s.sleep(now)
}

// Pause stops the process with SIGSTOP. The kernel still accepts connections and buffers
// incoming data.
func (s *Sentinel) Pause(now sim.Time) {
	if s.Awake() {
		s.proc.emit(now, wire.EventPause, 0, 0)
		s.proc.pause(now)
	}
}

// Resume continues a paused process with SIGCONT.
func (s *Sentinel) Resume(now sim.Time) {
	if s.Up() && s.proc.paused {
		s.proc.emit(now, wire.EventResume, 0, 0)
		s.proc.paused, s.proc.busyUntil = false, now
		s.sleep(now)
	}
}
