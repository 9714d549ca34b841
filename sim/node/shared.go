package node

import (
	"cmp"
	"fmt"
	"math"
	"time"

	"hotslot/sim"
	"hotslot/sim/cost"
	"hotslot/sim/gossip"
	"hotslot/sim/host"
	"hotslot/sim/keyspace"
	"hotslot/sim/migration"
	"hotslot/sim/network"
	"hotslot/sim/outbuf"
	"hotslot/sim/pubsub"
	"hotslot/sim/queue"
	"hotslot/sim/replication"
	"hotslot/sim/sentinel"
	"hotslot/sim/serverstats"
	"hotslot/sim/slots"
	"hotslot/sim/versions"
	"hotslot/sim/wire"
)

// Shared is the environment that all nodes of a run have in common. Set its
// fields before creating the first node.
type Shared struct {
	*Config
	Costs    *cost.Model       // from Config.CostModel
	Behavior versions.Behavior // behavior that depends on the server version
	Seed     uint64

	Version     string // name of the server version, for INFO
	EpochMillis int64  // Unix time at which the run starts, for INFO, SLOWLOG and MONITOR; 0 means gossip.Epoch

	Sched    *sim.Scheduler[wire.Message]
	Net      *network.Network
	Meter    *serverstats.Meter
	Observer Observer
	Lists    KeyLister      // needed if there are multi-key commands
	Orders   OrderSource    // needed if there are slot migrations
	Outside  Outside        // needed if there are clients outside the simulation
	Keys     *keyspace.Keys // all keys that clients use
	Scripts  []wire.Script  // see [wire.Op.Count]

	Needs *keyspace.Needs // of Keys; needed if they are a sample

	Queues *queue.Registry // nil unless a workload has consumers

	Processes   int           // number of client processes
	WaitTimeout time.Duration // timeout of the WAIT that follows a write; 0 means no timeout
	Tracking    *Tracking     // nil unless clients use CLIENT TRACKING
	PubSub      *pubsub.Hub   // nil unless there are subscribers

	// Timers enables serverCron and the full replication protocol. It must be
	// set if nodes can fail. Without it, replicas stay connected forever.
	Timers bool

	// Standalone corresponds to "cluster-enabled no": replicas serve reads
	// without READONLY, and reject writes instead of redirecting them.
	Standalone bool

	Gossip     *gossip.Env    // nil if the cluster bus is not simulated
	Layout     *gossip.Layout // initial cluster topology; set together with Gossip
	Sentinels  *sentinel.Env  // nil if there are no Sentinels
	PingPeriod time.Duration  // repl-ping-replica-period; 0 means 10 seconds

	// Machines holds the machine of each node. It is nil if every thread has a dedicated
	// core and there is no CPU limit.
	Machines []*host.Machine

	// KeyWrites counts, by workload, the times that a command has been applied to a key on a primary.
	KeyWrites [wire.MaxWorkloads]uint64

	// Derived from the configuration by init.
	replicationEnv                          *replication.Env
	atomicEnv                               *migration.AtomicEnv
	threading                               threading
	replyClass, monitorClass, trackingClass outbuf.Class
	savePoints                              []SavePoint
	lag, fsync, forkStall, forkPerGiB       *sim.Quantiles

	payloads      []payload // by node
	replicaCounts []int     // initial number of replicas, by node
	topology      gossip.TopologySize

	// primariesMayBeStale is set once any node is promoted or restarts without
	// its data. Until then, reads on primaries need no staleness check.
	primariesMayBeStale bool
}

// A KeyLister returns the keys of a multi-key command.
type KeyLister interface {
	Keys(m *wire.Message) []wire.KeyRef
}

// An OrderSource provides the arguments of the commands that admin tools send.
type OrderSource interface {
	// Command returns the arguments of command m. The node stores its result in the AdminCommand.
	Command(m *wire.Message) *migration.AdminCommand

	// NewConn returns an unused connection number.
	NewConn() uint32
}

// An Outside handles the contents of the commands for which [wire.Message.IsOutside] is true.
// It requires [Node.EnableCommandStats].
type Outside interface {
	// Describe returns the words of command m, and its name in INFO commandstats. The name is
	// empty if the command is invalid.
	Describe(m *wire.Message) (name string, args []string)

	// Execute is called when a node executes any client's command m, before m has any effect.
	Execute(at sim.Time, node sim.ActorID, m *wire.Message)
}

// A payload stands in for the contents of the messages that nodes exchange.
// Simulated messages carry only a size, so the receiver of a RESTORE, a snapshot
// or the replication stream looks up the data here. This is the only way in which
// a running node can reach data that belongs to another.
type payload struct {
	keys     *keyspace.DB // the node's keys and TTLs
	dirty    *int64       // the node's count of changes
	snapshot snapshot     // the latest snapshot addressed to the node
}

// init derives the unexported fields. Only the first call has any effect.
func (s *Shared) init() {
	if s.replicationEnv != nil {
		return
	}
	s.replicationEnv, s.atomicEnv = s.newReplicationEnv(), s.newAtomicEnv()
	s.threading = newThreading(s.Config, &s.Behavior)
	normal := func(c serverstats.Category, pushed bool) outbuf.Class {
		return outbuf.Class{Category: c, Pushed: pushed, Hard: s.Hard, Soft: s.Soft, SoftTime: s.SoftTime}
	}
	s.replyClass = normal(serverstats.Writes, false)
	s.monitorClass = normal(serverstats.Monitors, true)
	s.trackingClass = normal(serverstats.Invalidations, true)
	s.monitorClass.Uncapped = !s.Behavior.LimitsReplicaWrites // writeToClient treats a monitor as a replica.
	s.savePoints, _ = ParseSave(s.Save)                       // The scenario loader has validated it.
	s.lag, s.fsync = s.ReplicationLag.Quantiles(), s.FsyncLatency.Quantiles()
	s.forkStall, s.forkPerGiB = s.ForkStall.Quantiles(), s.ForkPerGiB.Quantiles()
	if s.Keys == nil {
		s.Keys = &keyspace.Keys{Costs: &s.Costs.Costs}
	}
}

func (s *Shared) newReplicationEnv() *replication.Env {
	e := &replication.Env{
		Timers: s.Timers, Seed: s.Seed, Address: s.address, MaxWriteBytes: math.MaxUint32,
		PingPeriod: cmp.Or(s.PingPeriod, 10*time.Second),
		Behavior: replication.Behavior{
			Backlog: s.Behavior.Backlog, DiskSync: s.Behavior.DiskBasedSync,
			SnapshotChannel: s.Behavior.SnapshotChannel,
			ForgetsHistory:  s.Behavior.ForgetsHistory, LoadsHistory: s.Behavior.LoadsHistory,
			ForgetsReplDownSince:      s.Behavior.ForgetsReplDownSince,
			ConnectsInReplicationCron: s.Behavior.ConnectsInReplicationCron,
		},
	}
	if s.Timers {
		e.Config, e.MaxWriteBytes = s.Replication.Config, 1<<20
		if s.Behavior.LimitsReplicaWrites && s.MaxWritePerCycle > 0 {
			e.OneWritePerCycle, e.MaxWriteBytes = true, s.MaxWritePerCycle
		}
	}
	return e
}

func (s *Shared) newAtomicEnv() *migration.AtomicEnv {
	e := &migration.AtomicEnv{
		AtomicConfig: s.AtomicConfig, Replication: s.Replication.Config,
		DialTime: s.Costs.Connect, ReadTime: s.Costs.Read, WriteTime: s.Costs.SocketWrite,
		Disconnected: s.Net.Refuses,
		NewConn:      func() uint32 { return s.Orders.NewConn() },
	}
	if s.Gossip != nil {
		e.MaxPause = 2 * s.Gossip.ManualFailoverTimeout
	}
	return e
}

// address returns the host and port that INFO reports for a node.
func (s *Shared) address(id sim.ActorID) (host string, port int) {
	if s.Gossip == nil {
		return fmt.Sprintf("10.0.%d.%d", id/250, id%250+1), 6379
	}
	return s.Gossip.Names[id].Host, s.Gossip.Names[id].Port
}

// staticTopology returns the size of a cluster whose bus is not simulated. The
// result is computed on the first call and then cached.
func (s *Shared) staticTopology(view *slots.Table) gossip.TopologySize {
	if t := &s.topology; t.Nodes == 0 {
		t.Nodes = len(s.replicaCounts)
		ranges := make([]int, t.Nodes)
		slots.Runs(view, ranges)
		for id, n := range ranges {
			if n > 0 {
				t.Primaries++
				t.Ranges += n
				t.Listed += n * (1 + s.replicaCounts[id])
			}
		}
	}
	return s.topology
}

// releasePacket releases the cluster bus or Sentinel packet that m carries.
func (s *Shared) releasePacket(m *wire.Message) {
	if s.Sentinels != nil {
		s.Sentinels.Release(m.Handle)
		return
	}
	s.Gossip.Release(s.Gossip.At(m.Handle))
}

// AtomicTask returns the current state of the atomic slot migration with the given [migration.Task.Number].
func (s *Shared) AtomicTask(number int) migration.Task { return *s.atomicEnv.Tasks[number-1] }
