package gossip

import (
	"hotslot/sim"
	"hotslot/sim/versions"
)

// A Name holds a node's ID and address. The ID breaks ties between nodes.
type Name struct {
	ID   [20]byte // printed as 40 hexadecimal digits
	Host string
	Port int
}

// An Env holds the settings and resources shared by all States in a run.
type Env struct {
	Config
	versions.Behavior
	Seed  uint64
	Names []Name // indexed by node
	Packets
	Out        Out               // scratch buffer that callers can pass to any State
	steady     *steadyState      // computed on first use
	quietUntil sim.Time          // end of the quiet period, during which heartbeats are counted but not sent
	freePages  []*page           // free list for failure reports
	tables     map[int][][]chain // bucket tables, keyed by number of nodes
}

// Epoch is the Unix time, in milliseconds, at which every run starts. It is a whole number of
// seconds.
const Epoch = 1_700_000_000_000

// A State is one node's view of the cluster (clusterState in cluster.h). It is built from
// layers. Each layer embeds the one before it in this list and is unaware of the later ones:
//
//	process   settings and the arguments of the current call
//	nodes     known nodes, their roles, and failure reports
//	cluster   slot ownership, epochs, and whether the cluster is up
//	bus       links and packets
//	detector  pings, PFAIL and FAIL
//	failover  elections, votes, manual failover and replica migration
//	State     clusterCron, clusterBeforeSleep, clusterProcessPacket and CLUSTER commands
type State struct {
	failover
	iteration  int // clusterCron counter, starting at a random phase
	quietTicks int // number of ticks spent in the quiet period
	saves      int // number of times nodes.conf was written
	disk       diskState
}

// Tick runs clusterCron. It must be called every 100 ms.
func (s *State) Tick(now sim.Time, f *ReplStatus, out *Out) {
	s.enter(now, f, out)
	if now < s.env.quietUntil {
		s.countHeartbeats()
		return
	}
	if s.quietTicks > 0 {
		s.endQuiet()
	}
	s.iteration++
	s.draws.ticks++
	s.pfailNodes = len(s.pfail)
	s.reconnect()
	if s.iteration%10 == 0 {
		s.pingOldest()
	}
	s.pingOverdue()
	flagged := s.checkPingTimeouts()
	s.pingManualFailover()
	if s.needsConnect {
		s.needsConnect = false
		s.queueAction(Action{Kind: Follow, Node: s.peer[s.self].primary})
	}
	s.checkManualFailover()
	if !s.isPrimary(s.self) {
		s.stepManualFailover()
		s.stepElection()
		s.migrateReplica()
	}
	if flagged || !s.ok {
		s.updateClusterState()
	}
}

// Pending reports whether there is deferred work for BeforeSleep.
func (s *State) Pending() bool { return s.todo != 0 }

// BeforeSleep runs the work deferred to the end of the event loop cycle (clusterBeforeSleep).
// If this work defers further election steps or state updates, they wait for the
// next cycle.
func (s *State) BeforeSleep(now sim.Time, f *ReplStatus, out *Out) {
	s.enter(now, f, out)
	do := s.todo
	s.todo = 0
	if do&todoUpdateState != 0 && s.env.UpdatesStateFirst {
		s.updateClusterState()
	}
	switch {
	case s.isPrimary(s.self):
	case do&todoManualFailover != 0:
		s.stepManualFailover()
		s.stepElection()
	case do&todoFailover != 0:
		s.stepElection()
	}
	if do&todoUpdateState != 0 && !s.env.UpdatesStateFirst {
		s.updateClusterState()
	}
	// Redis would run a newly requested save in the next cycle, before sending the
	// packets queued in this one. Saving here has the same effect.
	do |= s.todo & todoSaveSync
	s.todo &^= todoSaveSync
	if do&todoSave != 0 {
		s.save()
		s.out.Saved = do&todoSync != 0
	}
	if (do|s.todo)&todoBroadcast != 0 {
		s.todo &^= todoBroadcast
		s.broadcastPong(false)
	}
}
