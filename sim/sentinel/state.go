package sentinel

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A State is what one Sentinel knows (sentinelState, and sentinelRedisInstance of the primary).
type State struct {
	env   *Env
	self  slots.Owner
	peers []instance // by node

	primary     slots.Owner // as the configuration has it
	configEpoch uint64
	epoch       uint64 // current_epoch

	odown    bool
	leader   slots.Owner // last vote of this Sentinel; slots.None after a switch
	votedIn  uint64      // leader_epoch
	failover failover

	ran    sim.Time // when the timer ran last
	tilted sim.Time // since when the Sentinel only looks on (TILT); sim.Never if it does not

	draws struct{ period, desync, phase sim.Stream }
	ticks uint64
	drawn uint64

	// Of the call that is going on.
	now sim.Time // in whole milliseconds: mstime()
	out *Out
}

// An instance is a server or another Sentinel (sentinelRedisInstance).
type instance struct {
	link
	down      bool     // subjectively (S_DOWN)
	downSince sim.Time // the last time that it was found down; longAgo if it never was
	hello     sim.Time // when a hello was published there last

	// Of servers.
	info      Info     // of its last reply to INFO
	infoAt    sim.Time // when that came; longAgo without one
	primary   bool     // the role that it reports, …
	roleSince sim.Time // … since when, …
	confSince sim.Time // … and since when it follows its primary
	reconf    reconf
	reconfAt  sim.Time

	// Of Sentinels: their last answers about the primary.
	findsDown bool        // MASTER_DOWN
	answered  sim.Time    // last_master_down_reply_time
	leader    slots.Owner // its last vote
	votedIn   uint64
}

// An Out is what a State asks its node to do. The caller empties it before each call, opens and closes links in
// the order of Links, then sends.
type Out struct {
	Links  []Link
	Send   []Outgoing
	Events []wire.Event
	// At is when the process is done: later than the call if it has written its
	// configuration to disk. Whatever is sent leaves then.
	At sim.Time
	// Switched says that there is another primary, which clients are told
	// ("+switch-master").
	Switched bool
}

// A Link is a connection to open or to close.
type Link struct {
	To         slots.Owner
	Generation uint8
	Open       bool
}

// An Outgoing is a message to a node. It travels on the sender's own link or, with Back, on the link of the
// message that it answers.
type Outgoing struct {
	To      slots.Owner
	Link    uint8
	Back    bool
	Message *Message
}

// Reset empties an Out and keeps its memory.
func (o *Out) Reset() { *o = Out{Links: o.Links[:0], Send: o.Send[:0], Events: o.Events[:0]} }

// New returns a Sentinel at the beginning of a run. It has watched for long: all links are open, and all
// instances are up. Node 0 is the primary.
func New(env *Env, self slots.Owner) *State {
	s := &State{env: env, self: self, peers: make([]instance, env.Servers+env.Sentinels), tilted: sim.Never,
		leader: slots.None, failover: failover{began: longAgo, promoted: slots.None}}
	s.draws.period = sim.NewStream(env.Seed, "sentinel/period").Sub(int(self))
	s.draws.desync = sim.NewStream(env.Seed, "sentinel/desync").Sub(int(self))
	s.draws.phase = sim.NewStream(env.Seed, "sentinel/phase").Sub(int(self))
	for node := range s.peers {
		age := func(part uint64, period time.Duration) sim.Time {
			return -sim.Time(sim.Below(s.draws.phase.Sub(node).At(part), int(period)))
		}
		p := &s.peers[node]
		pong := age(0, pingPeriod)
		*p = instance{downSince: longAgo, hello: age(1, helloPeriod), infoAt: age(2, infoPeriod), primary: node == 0,
			roleSince: longAgo, confSince: longAgo, answered: longAgo, leader: slots.None,
			link: link{generation: 1, open: true, openedAt: longAgo, triedAt: longAgo, pinged: pong, ponged: pong,
				heard: pong, waits: sim.Never}}
		p.info = Info{IsPrimary: node == 0, LinkUp: true}
	}
	return s
}

// Restart starts the Sentinel again with its configuration file: the primary, the epochs, and the other instances.
func (s *State) Restart(now sim.Time) {
	s.now = now - now%sim.Time(time.Millisecond)
	s.primary = s.Primary()
	s.odown, s.leader, s.failover = false, slots.None, failover{began: longAgo, promoted: slots.None}
	s.ran, s.tilted = s.now, sim.Never
	for node := range s.peers {
		s.peers[node] = s.newInstance(slots.Owner(node))
	}
}

// newInstance returns an instance of which only the role is known (createSentinelRedisInstance).
func (s *State) newInstance(node slots.Owner) instance {
	return instance{downSince: longAgo, hello: s.now, infoAt: longAgo, primary: node == s.primary, roleSince: s.now,
		confSince: s.now, answered: s.now, leader: slots.None,
		link: link{generation: s.peers[node].generation, triedAt: longAgo, pinged: longAgo, ponged: s.now, heard: s.now,
			waits: s.now}}
}

// Link returns the generation of the link to another node, and whether it is open.
func (s *State) Link(to slots.Owner) (generation uint8, open bool) {
	return s.peers[to].generation, s.peers[to].open && to != s.self
}

// Primary returns the primary that clients are told (sentinelGetCurrentMasterAddress): the promoted replica as
// soon as its INFO says that it is a primary.
func (s *State) Primary() slots.Owner {
	if s.failover.stage >= reconfReplicas {
		return s.failover.promoted
	}
	return s.primary
}

// ConfigEpoch returns the epoch of the failover that promoted the primary.
func (s *State) ConfigEpoch() uint64 { return s.configEpoch }

// Down reports whether this Sentinel flags a node S_DOWN.
func (s *State) Down(node slots.Owner) bool { return s.peers[node].down }

// begin begins a call at an instant.
func (s *State) begin(now sim.Time, out *Out) {
	s.out = out
	s.setClock(now)
}

// setClock sets the time of the process.
func (s *State) setClock(at sim.Time) { s.out.At, s.now = at, at-at%sim.Time(time.Millisecond) }

// since returns the time since an instant.
func (s *State) since(at sim.Time) time.Duration { return s.now.Sub(at) }

// happened adds an event to the timeline.
func (s *State) happened(kind wire.EventKind, about slots.Owner, a, b int64) {
	s.out.Events = append(s.out.Events, wire.Event{At: s.out.At, Kind: kind, Node: s.self, About: about, A: a, B: b})
}

// save writes the configuration to disk (sentinelFlushConfig).
func (s *State) save() {
	if s.env.Save == nil {
		return
	}
	draw := sim.NewStream(s.env.Seed, "sentinel/save").At(uint64(s.out.At))
	s.setClock(s.out.At.Add(s.env.Save(draw)))
}
