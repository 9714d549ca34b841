package result

import (
	"slices"
	"strings"
)

// A Cause is one reason for a strategy's problem, with the evidence for it. Fields that do
// not apply to its Kind are zero, except that Slot is then -1.
type Cause struct {
	Kind CauseKind `json:"kind"`

	// Share is the part of the problem that the cause accounts for: its share of the failed
	// operations if operations fail, and otherwise its share of the saturated resource.
	Share float64 `json:"share"`

	Node        string  `json:"node,omitempty"`        // the node that is affected most
	OtherNodes  int     `json:"other_nodes,omitempty"` // number of other nodes in the same state
	Utilization float64 `json:"utilization,omitempty"` // utilization of the resource while the problem lasts

	// Blocking reports that the node has spare CPU, but that long pieces of work delay the
	// requests behind them. OtherNodes then counts the primaries that are blocked as well.
	Blocking bool `json:"blocking,omitempty"`

	Workload     string  `json:"workload,omitempty"`
	Command      string  `json:"command,omitempty"` // such as "HGETALL" or "CLUSTER SLOTS"; for CauseStall, the scenario event
	Key          string  `json:"key,omitempty"`
	Slot         int     `json:"slot"`
	Keys         int     `json:"keys,omitempty"`          // number of keys in Slot
	CommandShare float64 `json:"command_share,omitempty"` // share of the node's commands that use Key, Slot or Command
	CPUShare     float64 `json:"cpu_share,omitempty"`     // share of the node's busy time while the problem lasts
	LongestUs    float64 `json:"longest_us,omitempty"`    // longest time that it blocked the main thread
	Bytes        float64 `json:"bytes,omitempty"`         // mean size of the replies or requests, if they are large
	Work         Work    `json:"work,omitempty"`          // the work that uses the resource, if that is known
	Period       Period  `json:"period,omitzero"`         // when the resource is saturated; zero for the whole run
	Episodes     int     `json:"episodes,omitempty"`      // number of separate episodes in Period
	HashTag      string  `json:"hash_tag,omitempty"`      // the hash tag of the keys in Slot, without braces
	Text         string  `json:"text,omitempty"`          // text of the finding that describes it, if any
}

// A CauseKind says why a node is busy, why operations are slow, or why they fail.
type CauseKind string

// Causes that lie in the application's commands.
const (
	CauseLoad         CauseKind = "load"          // ordinary commands saturate all primaries alike
	CauseImbalance    CauseKind = "imbalance"     // ordinary commands saturate some nodes, but no key or slot stands out
	CauseHotKey       CauseKind = "hot-key"       // one key gets most of a node's commands
	CauseHotSlot      CauseKind = "hot-slot"      // several keys in one slot, usually with the same hash tag, do
	CauseSlowCommand  CauseKind = "slow-command"  // a few long calls, such as KEYS, a script, or a command on a big key
	CauseBigValues    CauseKind = "big-values"    // reading and writing large requests and replies
	CauseBurst        CauseKind = "burst"         // a temporary surge of ordinary commands
	CauseFanOut       CauseKind = "fan-out"       // delivering published messages to subscribers and other nodes
	CauseMonitor      CauseKind = "monitor"       // copying every command to MONITOR clients
	CauseSplitBatches CauseKind = "split-batches" // each operation is split into many commands, and waits for all of them
	CauseCrossSlot    CauseKind = "crossslot"     // the keys of one command are in different slots
)

// Causes that lie in the behavior of the clients.
const (
	CauseConnectionStorm CauseKind = "connection-storm" // accepting plain TCP connections
	CauseTLSHandshakes   CauseKind = "tls-handshakes"   // accepting TLS connections
	CauseTopologyQueries CauseKind = "topology-queries" // answering CLUSTER SLOTS, SHARDS or NODES
	CauseRetryStorm      CauseKind = "retry-storm"      // executing retries of commands that timed out
	CauseStaleSlotMap    CauseKind = "stale-slot-map"   // clients send to the wrong node although another serves the slot
	CausePoolExhausted   CauseKind = "pool-exhausted"   // operations wait for a pooled connection while the nodes keep up
	CauseMaxClients      CauseKind = "maxclients"       // a node refuses connections
	CauseClientCPU       CauseKind = "client-cpu"       // the client processes are saturated
	CauseClientBacklog   CauseKind = "client-backlog"   // buffered writes accumulate in the clients
	CauseSlowReader      CauseKind = "slow-reader"      // replies accumulate in a node's output buffers
	CauseSlowSubscriber  CauseKind = "slow-subscriber"  // published messages accumulate in a node's output buffers
	CauseQueueBacklog    CauseKind = "queue-backlog"    // jobs arrive faster than the consumers take them
	CauseShortTimeout    CauseKind = "short-timeout"    // replies miss the timeout although no resource is saturated
)

// Causes that lie in a node's own work.
const (
	CauseExpiration  CauseKind = "expiration"  // deleting expired keys
	CauseEviction    CauseKind = "eviction"    // evicting keys to stay below maxmemory
	CauseRehashing   CauseKind = "rehashing"   // resizing hash tables, and other periodic work
	CauseReplication CauseKind = "replication" // feeding replicas, or applying the primary's stream
	CauseResyncLoop  CauseKind = "resync-loop" // a replica's full resynchronization fails and starts over
	CauseClusterBus  CauseKind = "cluster-bus" // gossip and cluster bus connections
	CauseMigration   CauseKind = "migration"   // moving slots, including the TRYAGAIN errors that it causes
	CauseFork        CauseKind = "fork"        // forking for a snapshot, and copy-on-write
	CauseFsync       CauseKind = "fsync"       // writing the append-only file and waiting for the disk
	CauseLoading     CauseKind = "loading"     // loading a snapshot
	CauseStall       CauseKind = "stall"       // a scenario event blocks the main thread
)

// Causes that lie in a resource other than the main thread.
const (
	CauseCPUThrottling    CauseKind = "cpu-throttling"     // the node has used up its container's CPU quota
	CauseCoreContention   CauseKind = "core-contention"    // threads or nodes compete for too few cores
	CauseBandwidth        CauseKind = "bandwidth"          // a node's network interface is saturated
	CauseBandwidthCredits CauseKind = "bandwidth-credits"  // burst credits ran out, leaving the baseline bandwidth
	CauseSlowNetwork      CauseKind = "slow-network"       // a link has added latency or packet loss
	CauseCrossZone        CauseKind = "cross-zone-traffic" // requests and replies travel between availability zones
	CauseOutOfMemory      CauseKind = "out-of-memory"      // a node is at maxmemory and cannot evict
	CauseProxy            CauseKind = "proxy"              // the proxy's workers are saturated
	CauseDatabase         CauseKind = "database"           // cache misses saturate the database, as in a cache stampede
)

// Causes that make slots unavailable or lose data.
const (
	CauseNodeDown        CauseKind = "node-down"        // a node is dead or frozen, and no replica has taken over yet
	CausePartition       CauseKind = "partition"        // a node is running, but the network cuts it off
	CauseNoQuorum        CauseKind = "no-quorum"        // too few primaries or Sentinels are left to authorize a failover
	CauseNoReplica       CauseKind = "no-replica"       // a primary is down and has no running replica
	CauseFailoverBlocked CauseKind = "failover-blocked" // a replica is running but may not take over, as when its data is too old
	CauseFalseFailover   CauseKind = "false-failover"   // a running primary was too slow to answer and was declared dead
	CauseWritePause      CauseKind = "write-pause"      // a primary pauses its clients for a manual failover
	CauseSlotUnassigned  CauseKind = "slot-unassigned"  // no node claims the slot
	CauseTooFewReplicas  CauseKind = "too-few-replicas" // min-replicas-to-write or WAIT cannot be satisfied
	CauseReplicationLag  CauseKind = "replication-lag"  // a promoted replica lacked writes that had been acknowledged
	CauseSplitBrain      CauseKind = "split-brain"      // a primary that was cut off kept accepting writes after it had been replaced
	CauseNotPersisted    CauseKind = "not-persisted"    // a node stopped before acknowledged writes had reached a disk or replica
	CauseEmptyRestart    CauseKind = "empty-restart"    // a primary restarted without its data
)

// Effects that are worth mentioning when there is no problem.
const (
	CauseStaleReads   CauseKind = "stale-reads"   // replicas or local caches return outdated values
	CauseLostMessages CauseKind = "lost-messages" // subscribers miss a few messages
)

// Effects that are problems only if an SLO says so. Only [CausesOfMiss] returns them.
const (
	CauseTracking      CauseKind = "tracking"       // CLIENT TRACKING takes memory and sends invalidations
	CauseMissingTTL    CauseKind = "missing-ttl"    // keys are left without a TTL
	CauseSlowMigration CauseKind = "slow-migration" // moving slots takes too long
)

// Causes that need further explanation.
const (
	// CauseServerSlow marks operations that timed out on a running node. It appears only in
	// a breakdown of failures; [Diagnosis.Causes] says what kept the node busy.
	CauseServerSlow CauseKind = "server-slow"

	// CauseUnknown means that the measurements do not explain the problem.
	CauseUnknown CauseKind = "unknown"
)

// metricCauses maps space-separated prefixes of metric names to the cause that they measure.
var metricCauses = []struct {
	metrics string
	cause   CauseKind
}{
	{"stale. misses", CauseStaleReads},
	{"commands_per_ round_trips_per_op", CauseSplitBatches},
	{"round_trips_per_op moved.", CauseStaleSlotMap},
	{"bytes.cross_zone", CauseCrossZone},
	{"tracking. invalidations", CauseTracking},
	{"keys.without_expiry", CauseMissingTTL},
	{"migration.duration", CauseSlowMigration},
	{"migration.block migration.failed ask. tryagain. slots.open", CauseMigration},
	{"node.slots node.share node.max_over_mean", CauseImbalance},
	{"slot.", CauseHotSlot},
	{"key.share", CauseHotKey},
	{"bus.", CauseClusterBus},
	{"topology.", CauseTopologyQueries},
	{"client.connect", CauseConnectionStorm},
	{"client.pool_waits", CausePoolExhausted},
	{"client.utilization", CauseClientCPU},
	{"proxy.utilization", CauseProxy},
	{"nic. bytes.out", CauseBandwidth},
	{"full_resyncs", CauseResyncLoop},
	{"replication.lag", CauseReplication},
	{"origin.", CauseDatabase},
	{"memory.max memory.needed list.length", CauseOutOfMemory},
	{"memory.cow", CauseFork},
	{"evicted_keys list.evicted", CauseEviction},
	{"output_buffers.", CauseSlowReader},
	{"pubsub.lo pubsub.disconnected", CauseSlowSubscriber},
	{"queue. consumers.", CauseQueueBacklog},
	{"outage. failover. recovery_time", CauseNodeDown},
	{"promotions elections", CauseFalseFailover},
}

// CausesOfMiss returns the causes that can make a run miss the given SLO, such as
// "stale.count == 0". It returns nil for metrics such as latency, which any cause can affect.
func CausesOfMiss(slo Condition) (kinds []CauseKind) {
	for _, row := range metricCauses {
		if slices.ContainsFunc(strings.Fields(row.metrics), func(prefix string) bool { return strings.HasPrefix(slo.Quantity.Metric, prefix) }) {
			kinds = append(kinds, row.cause)
		}
	}
	return kinds
}

// A Period is a span of time, in seconds since the start of the run.
type Period struct {
	FromS   float64 `json:"from_s"`
	ToS     float64 `json:"to_s"`
	Ongoing bool    `json:"ongoing,omitzero"` // it lasts until the end of the run
}

// A Trigger is the scenario event that set off a problem. It may have ended long before
// the problem does, as when a short stall starts a retry storm.
type Trigger struct {
	Event   string  `json:"event,omitempty"`   // name of the scenario event
	Action  string  `json:"action"`            // what it does, such as "kill", "stall" or "scale-out"
	Subject string  `json:"subject,omitempty"` // what it acts on, such as "primary 0" or "zone 1"
	AtS     float64 `json:"at_s"`              // time since the start of the run
	Varies  bool    `json:"varies,omitzero"`   // the time differs between seeds, and AtS is that of the first
}

// A Fault tells the story of the faults in a run: what failed, for how long, whether the
// cluster recovered, and the state afterwards.
type Fault struct {
	Trigger   Trigger `json:"trigger" seeds:"first"` // the first fault
	Others    int     `json:"others,omitzero"`       // number of later faults
	Nodes     int     `json:"nodes"`                 // nodes that the faults hit
	Failovers float64 `json:"failovers"`             // shards that failed over

	// Recovered reports whether every slot is served at the end of the run and operations
	// no longer fail because of the fault.
	// If some seeds do not recover, the story is that of those seeds.
	Recovered        bool `json:"recovered"`
	UnrecoveredSeeds int  `json:"unrecovered_seeds,omitzero" seeds:"sum"`
	// RecoveryS is the time from the first fault until the recovery. Without a recovery, it is
	// the time until the end of the run.
	RecoveryS float64 `json:"recovery_s"`

	Failed      float64 `json:"failed_operations"` // operations that failed during RecoveryS
	FailedShare float64 `json:"failed_share"`      // their share of all operations in that time
	LostWrites  float64 `json:"lost_writes"`       // acknowledged writes that were lost

	// CPUAfter is the main thread utilization of BusiestAfter, the busiest node after the
	// recovery. Both are zero if the run ends too early to tell.
	CPUAfter     float64 `json:"cpu_after,omitzero" seeds:"max"`
	BusiestAfter string  `json:"busiest_after,omitempty" seeds:"some"`
	// Unprotected is the number of primaries that had a replica before the fault and have no
	// running replica at the end of the run.
	Unprotected int `json:"unprotected_primaries,omitzero"`
}

// A Work is a category of main thread time.
type Work string

// Values of Work.
const (
	WorkCommands    Work = "commands"       // executing the application's commands
	WorkSockets     Work = "sockets"        // reading requests, writing replies, and the event loop
	WorkConnections Work = "connections"    // accepting connections
	WorkHandshakes  Work = "tls-handshakes" // TLS handshakes
	WorkTopology    Work = "topology"       // CLUSTER SLOTS, SHARDS and NODES
	WorkFanOut      Work = "fan-out"        // delivering published messages
	WorkMonitor     Work = "monitor"        // feeding MONITOR clients
	WorkCron        Work = "cron"           // periodic tasks, including rehashing
	WorkExpiration  Work = "expiration"
	WorkEviction    Work = "eviction"
	WorkReplication Work = "replication"
	WorkClusterBus  Work = "cluster-bus"
	WorkMigration   Work = "migration"
	WorkFsync       Work = "aof"  // writing the append-only file and waiting for fsync
	WorkFork        Work = "fork" // forking and copy-on-write
	WorkLoading     Work = "loading"
	WorkFlush       Work = "flush"     // freeing the keys for FLUSHALL
	WorkStall       Work = "stall"     // blocked by a scenario event
	WorkThrottled   Work = "throttled" // stopped by the CPU quota
	WorkCoreWait    Work = "core-wait" // runnable, but waiting for a core
)

// A WorkShare is one row of a breakdown of main thread time.
type WorkShare struct {
	Work    Work    `json:"work"`
	Command string  `json:"command,omitempty"` // as in [WorkUsage.Name]
	Share   float64 `json:"share"`             // share of the node's busy time
}

// A FailureShare is one row of a breakdown of failed operations.
type FailureShare struct {
	Cause CauseKind `json:"cause"`
	Share float64   `json:"share"` // share of the failed operations
}
