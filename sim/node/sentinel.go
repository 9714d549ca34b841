package node

import (
	"hotslot/sim"
	"hotslot/sim/sentinel"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A Sentinel is a Redis process that watches others. What it does takes it no time, but for
// writing its configuration to disk.
type Sentinel struct {
	host
	state  *sentinel.State
	out    sentinel.Out // scratch
	view   *slots.Table // what clients are told
	timers timers
}

// NewSentinel returns a Sentinel that has watched for long, and registers it. Its number
// comes after those of the servers.
func NewSentinel(s *Shared) *Sentinel {
	w := &Sentinel{host: host{Shared: *s}}
	w.id = s.Sched.Register(w)
	w.process.killAt = sim.Never
	w.state = sentinel.New(s.Sentinels, slots.Owner(w.id))
	w.view = slots.Whole(w.state.Primary())
	for peer := range slots.Owner(s.Sentinels.Servers + s.Sentinels.Sentinels) {
		if generation, open := w.state.Link(peer); open {
			w.Net.PreconnectBusLink(w.id, sim.ActorID(peer), generation)
		}
	}
	w.timers.due = sim.Time(sim.Below(sim.NewStream(s.Seed, "node/phase").Sub(int(w.id)).At(0), int(cronPeriod)))
	w.Sched.SetAlarm(w.id, w.timers.due)
	return w
}

// State returns what the Sentinel knows.
func (w *Sentinel) State() *sentinel.State { return w.state }

// View returns the primary that clients are told, as the owner of all slots.
func (w *Sentinel) View() *slots.Table { return w.view }

// Wake takes what has arrived, and runs the timer when it is due.
func (w *Sentinel) Wake(now sim.Time) {
	for {
		ref, m, _ := w.Sched.Take(w.id)
		if m == nil {
			break
		}
		w.receive(now, ref, m)
	}
	if !w.Up() {
		return
	}
	if now >= w.timers.due && now >= w.process.busyUntil {
		period := w.state.Tick(now, &w.out)
		w.timers.due = w.carryOut().Add(period)
	}
	w.sleep(max(now, w.process.busyUntil))
}

// sleep polls from an instant on.
func (w *Sentinel) sleep(at sim.Time) {
	w.Sched.Hold(w.id, at)
	w.Sched.SetAlarm(w.id, w.timers.wake(at, w.Costs.TimerSlack))
}

// receive handles one message.
func (w *Sentinel) receive(now sim.Time, ref sim.Ref, m *wire.Message) {
	peer := slots.Owner(m.From)
	switch {
	case m.Kind == wire.Request:
		w.answerClient(now, ref, m)
		return
	case m.Kind == wire.Bus:
		w.read(now, ref, m)
		return
	case !w.Up():
	case m.Kind == wire.Opened:
		w.Net.Established(now, m)
	case m.Kind == wire.Refused && w.Net.ConnectFailed(m):
		w.state.Closed(slots.Owner(m.Owner), uint8(m.Conn))
	case m.Kind == wire.Closed:
		if generation, open := w.state.Link(peer); open && uint32(generation) == m.Conn {
			w.Net.CloseBusLink(w.id, m.From)
			w.state.Closed(peer, generation)
		}
	}
	w.Sched.Free(ref)
}

// read takes a message of a server or of another Sentinel.
func (w *Sentinel) read(now sim.Time, ref sim.Ref, m *wire.Message) {
	switch {
	case w.process.mode == lost:
		w.Net.Bounce(now, w.id, ref, m)
		return
	case !w.Up() || m.Sent < w.process.born:
		w.Net.Reset(now, m)
	default:
		w.state.Receive(now, slots.Owner(m.From), uint8(m.Conn), w.Sentinels.At(m.Call), &w.out)
		w.carryOut()
	}
	w.Sentinels.Release(m.Call)
	w.Sched.Free(ref)
}

// answerClient tells a client who the primary is ("get-master-addr-by-name").
func (w *Sentinel) answerClient(now sim.Time, ref sim.Ref, m *wire.Message) {
	if w.process.mode == lost {
		w.Net.Bounce(now, w.id, ref, m)
		return
	}
	m.Kind, m.Wait, m.Work, m.Value = wire.Reply, 0, 0, wire.AddressBytes
	if !w.Up() || m.Sent < w.process.born {
		m.Verdict = wire.Connection
	}
	w.Net.ToClient(now, w.id, ref, m, m.Bytes())
}

// carryOut does what the State has decided. It returns when the process is done with it.
func (w *Sentinel) carryOut() sim.Time {
	o := &w.out
	at := o.At
	w.process.busyUntil = max(w.process.busyUntil, at)
	for _, l := range o.Links {
		if l.Open {
			w.Net.OpenBusLink(at, w.id, sim.ActorID(l.To), l.Generation, w.identity())
		} else {
			w.Net.CloseBusLink(w.id, sim.ActorID(l.To))
		}
	}
	for _, s := range o.Send {
		ref, m := w.Sched.New()
		*m = wire.Message{Kind: wire.Bus, ID: w.identity(), Part: busPart, From: w.id, Owner: s.To,
			Conn: uint32(s.Link), Call: s.Message.Number, Value: int64(s.Message.Bytes())}
		if s.Back {
			m.Flags = wire.Back
		}
		w.Net.SendBus(at, ref, m)
	}
	if p := w.state.Primary(); w.view[0] != p {
		w.view = slots.Whole(p)
	}
	for _, e := range o.Events {
		w.Observer.Happened(e)
	}
	if o.Switched {
		w.tellClients(at, w.id, w.identity(), wire.OK)
	}
	o.Reset()
	return at
}

// Failover is SENTINEL FAILOVER, sent to the process.
func (w *Sentinel) Failover(now sim.Time) {
	if w.Awake() {
		w.state.Failover(now, &w.out)
		w.carryOut()
	}
}

// KillAt does nothing: what a Sentinel does takes no time that its end could cut off.
func (w *Sentinel) KillAt(sim.Time) {}

// Kill ends the process; its kernel closes the connections.
func (w *Sentinel) Kill(now sim.Time) {
	if !w.Up() {
		return
	}
	w.happened(now, wire.EventKill, 0)
	w.stop(now, dead)
	w.Net.ProcessDied(now, w.id)
}

// Lose ends the process with its host: nobody learns of it.
func (w *Sentinel) Lose(now sim.Time) {
	if w.process.mode == lost {
		return
	}
	w.happened(now, wire.EventLose, 0)
	w.stop(now, lost)
	w.Net.HostCrashed(w.id)
}

func (w *Sentinel) stop(now sim.Time, m mode) {
	w.process = process{mode: m}
	w.Sched.Hold(w.id, now)
	w.Sched.SetAlarm(w.id, sim.Never)
}

// Restart starts the process again, with its configuration file.
func (w *Sentinel) Restart(now sim.Time, _ bool) {
	w.Kill(now)
	w.happened(now, wire.EventRestart, 0)
	w.Net.ProcessStarted(w.id)
	w.process = process{mode: running, born: now, busyUntil: now}
	w.state.Restart(now)
	w.timers.due = now
	w.sleep(now)
}

// Pause pauses the process (SIGSTOP). Its kernel goes on: it accepts connections and keeps what arrives.
func (w *Sentinel) Pause(now sim.Time) {
	if w.Up() && !w.process.paused {
		w.happened(now, wire.EventPause, 0)
		w.process.paused = true
		w.Sched.Hold(w.id, sim.Never)
		w.Sched.SetAlarm(w.id, sim.Never)
	}
}

// Resume resumes a process that was paused (SIGCONT).
func (w *Sentinel) Resume(now sim.Time) {
	if w.Up() && w.process.paused {
		w.happened(now, wire.EventResume, 0)
		w.process.paused = false
		w.process.busyUntil = now
		w.sleep(now)
	}
}
