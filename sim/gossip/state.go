package gossip

import "hotslot/sim"

// A Name is a node's id, which decides ties, and its address.
type Name struct {
	ID   [20]byte // 40 hexadecimal digits
	Host string
	Port int
}

// An Env is what all States of a run share.
type Env struct {
	Config
	Rules
	Seed  uint64
	Names []Name // by node
	Packets
	Out    Out               // scratch for the State that is called
	steady *steadyState      // nil until it is asked for
	quiet  sim.Time          // until when heartbeats are only counted
	pages  []*page           // free ones
	tables map[int][][]chain // by number of nodes
}

// Epoch is the Unix time, in milliseconds, at which runs begin. It is a whole second.
const Epoch = 1_700_000_000_000

// A State is what one node believes of the cluster (clusterState in cluster.h). It consists of layers. Each embeds the
// one above it in this list, and knows nothing of those below:
//
//	process   settings, time, and the current call
//	nodes     the other nodes, their roles and failure reports
//	cluster   slots, owners, epochs, and whether the cluster is up
//	bus       links and packets
//	detector  pings, PFAIL and FAIL
//	failover  elections, votes, manual failover, replica migration
//	State     clusterCron, clusterBeforeSleep, clusterProcessPacket, commands and their replies
type State struct {
	failover
	iteration int // of clusterCron; its phase is the node's own
	quiet     int // ticks while the cluster was quiet
	saves     int // of nodes.conf
	disk      disk
}

// Tick runs clusterCron, every 100 ms.
func (s *State) Tick(now sim.Time, f *Facts, out *Out) {
	s.enter(now, f, out)
	if now < s.env.quiet {
		s.countHeartbeats()
		return
	}
	if s.quiet > 0 {
		s.endQuiet()
	}
	s.iteration++
	s.draws.ticks++
	s.pfailNodes = len(s.pfail)
	s.reconnect()
	if s.iteration%10 == 0 {
		s.pingOldest()
	}
	s.pingDue()
	suspicious := s.checkPingTimeouts()
	s.pingManualFailover()
	if s.unfollowed {
		s.unfollowed = false
		s.queueAction(Action{Kind: Follow, Node: s.peer[s.self].of})
	}
	s.checkManualFailover()
	if !s.isPrimary(s.self) {
		s.stepManualFailover()
		s.stepElection()
		s.migrateReplica()
	}
	if suspicious || !s.ok {
		s.updateClusterState()
	}
}

// Pending reports whether BeforeSleep has anything to do.
func (s *State) Pending() bool { return s.todo != 0 }

// BeforeSleep does what was put off until the end of the event loop cycle (clusterBeforeSleep). What it puts
// off itself waits for the next cycle.
func (s *State) BeforeSleep(now sim.Time, f *Facts, out *Out) {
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
	// Redis saves in the next cycle what was put off just now. Packets that were sent
	// just now leave after that save, so it can as well be done here.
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
