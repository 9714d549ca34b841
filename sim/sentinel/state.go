package sentinel

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A State is the state of one Sentinel (sentinelState, plus the primary's
// sentinelRedisInstance).
type State struct {
	env   *Env
	self  slots.Owner
	peers []instance // indexed by node

	primary     slots.Owner // the monitored primary
	configEpoch uint64
	epoch       uint64 // current_epoch

	odown       bool
	leader      slots.Owner // the Sentinel that this one last voted for; slots.None after a switch
	leaderEpoch uint64      // epoch of this Sentinel's last vote (leader_epoch)
	failover    failover

	lastTick  sim.Time // time of the previous Tick
	tiltStart sim.Time // when TILT mode began, or sim.Never outside TILT mode

	draws       struct{ period, desync, phase sim.Stream }
	ticks       uint64
	desyncDraws uint64

	// State of the current call.
	now sim.Time // truncated to milliseconds, like mstime()
	out *Out
}

// An instance is this Sentinel's view of a server or another Sentinel (sentinelRedisInstance).
type instance struct {
	link
	down      bool     // subjectively down (S_DOWN)
	downSince sim.Time // when the instance was last flagged S_DOWN, or longAgo
	lastHello sim.Time // when a hello was last published to the instance

	// Fields used only for servers.
	info             Info     // last INFO reply
	infoAt           sim.Time // arrival time of the last INFO reply, or longAgo
	reportsPrimary   bool     // whether the server reports the primary role
	roleSince        sim.Time // when the server's reported role last changed
	primaryChangedAt sim.Time // when the server last switched primaries
	reconf           reconfState
	reconfAt         sim.Time

	// Fields used only for Sentinels, taken from their last is-master-down-by-addr reply.
	reportsDown bool        // whether the Sentinel considers the primary down (SRI_MASTER_DOWN)
	lastReply   sim.Time    // arrival time of the reply (last_master_down_reply_time)
	leader      slots.Owner // the candidate that the Sentinel last voted for
	leaderEpoch uint64
}

// An Out collects the results of a call to a State. The caller resets it before the call.
// Afterward, the caller applies Links in order and then transmits the messages in Send.
type Out struct {
	Links  []Link
	Send   []Outgoing
	Events []wire.Event
	// At is the time at which the call completes and its messages are sent. It is later than
	// the time of the call if the Sentinel wrote its configuration to disk.
	At sim.Time
	// Switched is true if the Sentinel has switched to a new primary and should publish
	// +switch-master to clients.
	Switched bool
}

// A Link is a request to open or close a connection.
type Link struct {
	To         slots.Owner
	Generation uint8
	Open       bool
}

// An Outgoing is a message addressed to a node. It travels on the sender's own link or, if
// Back is true, as a reply on the link that the command arrived on.
type Outgoing struct {
	To      slots.Owner
	Link    uint8
	Back    bool
	Message *Message
}

// Reset empties o but keeps its buffers for reuse.
func (o *Out) Reset() { *o = Out{Links: o.Links[:0], Send: o.Send[:0], Events: o.Events[:0]} }

// New returns the initial State of the given Sentinel. It starts in a steady
// state, with all links open, all instances up, and node 0 as the primary.
func New(env *Env, self slots.Owner) *State {
	s := &State{env: env, self: self, peers: make([]instance, env.Servers+env.Sentinels), tiltStart: sim.Never,
		leader: slots.None, failover: failover{startTime: longAgo, promoted: slots.None}}
	s.draws.period = sim.NewStream(env.Seed, "sentinel/period").Sub(int(self))
	s.draws.desync = sim.NewStream(env.Seed, "sentinel/desync").Sub(int(self))
	s.draws.phase = sim.NewStream(env.Seed, "sentinel/phase").Sub(int(self))
	for node := range s.peers {
		age := func(part uint64, period time.Duration) sim.Time {
			return -sim.Time(sim.Below(s.draws.phase.Sub(node).At(part), int(period)))
		}
		p := &s.peers[node]
		pong := age(0, pingPeriod)
		*p = instance{downSince: longAgo, lastHello: age(1, helloPeriod), infoAt: age(2, infoPeriod),
			reportsPrimary: node == 0,
			roleSince:      longAgo, primaryChangedAt: longAgo, lastReply: longAgo, leader: slots.None,
			link: link{generation: 1, open: true, openedAt: longAgo, lastDial: longAgo, lastPing: pong, lastPong: pong,
				lastValidReply: pong, pingPendingSince: sim.Never}}
		p.info = Info{IsPrimary: node == 0, LinkUp: true}
	}
	return s
}

// Restart simulates a process restart. Only the contents of the configuration file survive:
// the primary, the epochs and the list of instances.
func (s *State) Restart(now sim.Time) {
	s.now = now - now%sim.Time(time.Millisecond)
	s.primary = s.Primary()
	s.odown = false
	s.leader = slots.None
	s.failover = failover{startTime: longAgo, promoted: slots.None}
	s.lastTick, s.tiltStart = s.now, sim.Never
	for node := range s.peers {
		s.peers[node] = s.newInstance(slots.Owner(node))
	}
}

// newInstance returns a disconnected instance with no state other than its role
// (createSentinelRedisInstance).
func (s *State) newInstance(node slots.Owner) instance {
	return instance{downSince: longAgo, lastHello: s.now, infoAt: longAgo, reportsPrimary: node == s.primary,
		roleSince:        s.now,
		primaryChangedAt: s.now, lastReply: s.now, leader: slots.None,
		link: link{generation: s.peers[node].generation, lastDial: longAgo, lastPing: longAgo, lastPong: s.now,
			lastValidReply:   s.now,
			pingPendingSince: s.now}}
}

// Link returns the generation of the link to the given node and reports whether it is open or
// connecting.
func (s *State) Link(to slots.Owner) (generation uint8, open bool) {
	return s.peers[to].generation, s.peers[to].open && to != s.self
}

// Primary returns the primary that this Sentinel reports to clients
// (sentinelGetCurrentMasterAddress). During a failover, that is the promoted replica as soon
// as its INFO reports the primary role.
func (s *State) Primary() slots.Owner {
	if s.failover.stage >= reconfReplicas {
		return s.failover.promoted
	}
	return s.primary
}

// ConfigEpoch returns the epoch of the failover that promoted the current primary, or 0 if
// there has been none.
func (s *State) ConfigEpoch() uint64 { return s.configEpoch }

// Down reports whether this Sentinel has flagged node as S_DOWN.
func (s *State) Down(node slots.Owner) bool { return s.peers[node].down }

// enter stores the arguments of the current call.
func (s *State) enter(now sim.Time, out *Out) {
	s.out = out
	s.setClock(now)
}

// setClock sets the process's clock and the completion time of the current call.
func (s *State) setClock(at sim.Time) { s.out.At, s.now = at, at-at%sim.Time(time.Millisecond) }

// since returns the time elapsed between the given time and the current call.
func (s *State) since(at sim.Time) time.Duration { return s.now.Sub(at) }

// logEvent adds an event to the timeline.
func (s *State) logEvent(kind wire.EventKind, about slots.Owner, a, b int64) {
	s.out.Events = append(s.out.Events, wire.Event{At: s.out.At, Kind: kind, Node: s.self, About: about, A: a, B: b})
}

// save advances the clock by the time it takes to write the configuration to disk
// (sentinelFlushConfig).
func (s *State) save() {
	if s.env.SaveLatency == nil {
		return
	}
	draw := sim.NewStream(s.env.Seed, "sentinel/save").At(uint64(s.out.At))
	s.setClock(s.out.At.Add(s.env.SaveLatency(draw)))
}
