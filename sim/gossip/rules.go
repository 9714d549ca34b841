package gossip

import "time"

// Rules are the differences between versions of Redis and Valkey, one field each. If a field is false or 0, the version
// does as Redis 6.2, or as older ones.
type Rules struct {
	// Links and pings (clusterCron, clusterLinkConnectHandler).

	// PingsUnconnected: a ping is sent as soon as a link is made, before it is open (until 5.0). Else when it
	// is open.
	PingsUnconnected bool
	// DataReceivedCounts: any packet shows that a node is alive, not only pongs (data_received).
	DataReceivedCounts bool
	// ReconnectBudget: a tick opens a limited number of links, and skips those that were tried lately. Else it
	// opens all that are missing.
	ReconnectBudget bool
	// MeetRepair: a node that has no link to this one gets another MEET.
	MeetRepair bool

	// LimitsLinkWrites: an event loop cycle writes 64 KiB to a link; published messages beyond that wait
	// (clusterWriteHandler). Else all is written.
	LimitsLinkWrites bool

	// AcceptsPerCycle is the number of client connections that one event loop cycle accepts (MAX_ACCEPTS_PER_CALL;
	// max-new-connections-per-cycle since 7.4).
	AcceptsPerCycle int

	// Gossip sections (clusterSendPing, clusterProcessGossipSection).

	// ThreeGossipEntries: a section has three entries, whatever the size of the cluster. Else max(3, N/10).
	ThreeGossipEntries bool
	// PFAILBias: the first third of the draws takes only nodes flagged PFAIL or FAIL.
	PFAILBias bool
	// AllPFAILInPings: each section has all nodes flagged PFAIL.
	AllPFAILInPings bool
	// SkipsReceiver: a section has no entry about its receiver, and a node ignores entries about itself.
	SkipsReceiver bool
	// PongTimesFromGossip: a node takes over newer pong times from gossip.
	PongTimesFromGossip bool
	// PongTimesOfHealthyOnly: it does so only for nodes that it has not flagged PFAIL or FAIL.
	PongTimesOfHealthyOnly bool
	// GossipAddsNodes: gossip adds unknown nodes. Else the node must meet them first.
	GossipAddsNodes bool
	// ForgetSpreads: pings contain the nodes of CLUSTER FORGET (clusterMsgPingExtForgottenNode).
	ForgetSpreads bool
	// ExtensionBytes is the size of the extensions at the end of each ping and pong, such as the shard id.
	ExtensionBytes int
	// LightPublish: PUBLISH travels with a header of 16 bytes.
	LightPublish bool

	// Failures (markNodeAsFailingIfNeeded).

	// ReplicasBroadcastFAIL: a replica that counts a majority of failure reports broadcasts FAIL too.
	ReplicasBroadcastFAIL bool
	// ReportsByVoters: only failure reports of primaries with slots count.
	ReportsByVoters bool
	// AnyNodeWithdrawsReport: any node can withdraw its failure report. Else only a primary can.
	AnyNodeWithdrawsReport bool
	// NoReportsAfterFAIL: a node flagged FAIL gets no more failure reports.
	NoReportsAfterFAIL bool
	// ReportsBySecond: the age of a failure report counts from the next whole second.
	ReportsBySecond bool
	// OnlyPrimaryFlagsFAILWithPFAIL: if one primary has all slots, it can flag FAIL when it flags PFAIL. Else a node
	// waits for gossip.
	OnlyPrimaryFlagsFAILWithPFAIL bool
	// PrimariesFlagFAILWithPFAIL: each primary with slots can flag FAIL when it flags PFAIL.
	PrimariesFlagFAILWithPFAIL bool

	// Elections (clusterHandleSlaveFailover, clusterSendFailoverAuthIfNeeded).

	// DelayFixed is the fixed delay of an election. The random delay is up to as much, and each rank adds
	// twice as much.
	DelayFixed time.Duration
	// DelayByTimeout: the fixed delay is at most a thirtieth of the node timeout, and replicas without data
	// wait 500 ms more.
	DelayByTimeout bool
	// TiesByID: of two replicas with equal offsets, the one with the smaller id has the better rank.
	TiesByID bool
	// RankBothWays: a better rank shortens the delay. Else only a worse rank changes it.
	RankBothWays bool
	// ShardRank: shards that fail together hold their elections one after another
	// (clusterGetFailedPrimaryRank).
	ShardRank bool
	// NeedsSlots: a primary without slots is not replaced.
	NeedsSlots bool
	// ElectsAtOnce: a replica schedules its election in the cycle that flags its primary FAIL. Else at the
	// next tick.
	ElectsAtOnce bool
	// BestReplicaWithoutDelay: the replica with the largest offset starts without delay if all other replicas have
	// flagged the primary FAIL: their packets have told it their offsets.
	BestReplicaWithoutDelay bool
	// NewPrimaryResetsElection: a replica that follows a new primary may start another election at once.
	NewPrimaryResetsElection bool
	// ConfigEpochResetsElection: so may a replica that sees a configEpoch as large as that of its election, and one
	// that has won.
	ConfigEpochResetsElection bool
	// OneVotePerShard: a primary votes once for each shard within twice the node timeout.
	OneVotePerShard bool
	// RefusedVoteSendsUpdate: a replica that asks for a vote with stale slots gets an UPDATE.
	RefusedVoteSendsUpdate bool
	// Nacks: a refused vote is answered, and a replica that cannot win any more schedules another election.
	Nacks bool

	// Slots and roles (clusterProcessPacket, clusterUpdateSlotsConfigWith).

	// EpochOfPrimaries: only a primary's packets update its configEpoch.
	EpochOfPrimaries bool
	// ClaimsOfPrimaries: only a primary's packets update slots.
	ClaimsOfPrimaries bool
	// Unclaimed: any node can claim a slot that its owner does not claim any more (owner_not_claiming_slot).
	Unclaimed bool
	// SlotsFollowRole: a primary that becomes a replica in its shard keeps its slots until the new primary
	// claims them. Else they have no owner meanwhile.
	SlotsFollowRole bool
	// NewPrimaryGetsSlots: the new primary gets these slots at once.
	NewPrimaryGetsSlots bool
	// IgnoresStalePrimary: a packet is ignored if its configEpoch is smaller than that of the primary that it names.
	IgnoresStalePrimary bool
	// FollowsWithinShard: if replicas may not migrate, a node follows the new owner of its slots only within its
	// shard.
	FollowsWithinShard bool
	// NoSubReplicas: a replica of a replica follows the primary of that one, when slots change their owner.
	NoSubReplicas bool
	// NoSubReplicasByRole: it does so when a role changes, too.
	NoSubReplicasByRole bool
	// ImportProtected: a slot that is being imported keeps its owner.
	ImportProtected bool
	// UpdatesStateFirst: clusterBeforeSleep updates the state of the cluster before elections. Else after them.
	UpdatesStateFirst bool
	// LateBroadcast: a promoted replica broadcasts its PONG after it has saved nodes.conf, at the end of the
	// cycle.
	LateBroadcast bool

	// I/O threads: none (until 5), threads that share the work of each event loop cycle
	// (6 and 7), or threads with connections of their own (IOThreadsOwnConnections).

	// IOThreads: there may be I/O threads.
	IOThreads bool
	// IOThreadsOwnConnections: each I/O thread has connections of its own, and prefetches keys before commands run.
	IOThreadsOwnConnections bool

	// Replies about the cluster (clusterReplyMultiBulkSlots, clusterGenNodesDescription).

	// SlotsInOnePass: CLUSTER SLOTS looks at each slot once. Else once for each primary.
	SlotsInOnePass bool
	// NodesInOnePass: CLUSTER NODES looks at each slot once. Else once for each primary.
	NodesInOnePass bool
	// NodesTakeLong: CLUSTER NODES takes four times as long as its passes over the slots explain.
	NodesTakeLong bool
	// ClusterSlotsOmitsEmpty: CLUSTER SLOTS omits replicas without data.
	ClusterSlotsOmitsEmpty bool
	// CachesClusterSlots: the reply to CLUSTER SLOTS is cached until the topology changes.
	CachesClusterSlots bool

	// Slot migration (clusterCommand, getNodeByQuery).

	// BroadcastsAfterImport: the target of a migration broadcasts a PONG when it owns the slot. Else its next pings
	// tell.
	BroadcastsAfterImport bool
	// SetSlotRefusesReplicas: SETSLOT refuses a replica as source or target.
	SetSlotRefusesReplicas bool
	// DemotesWhenEmpty: a primary that gives away its last slot by SETSLOT NODE becomes a replica of the new
	// owner.
	DemotesWhenEmpty bool
	// PartialKeysTryAgain: if only some keys of a command have moved, the source replies TRYAGAIN. Else ASK,
	// and the target replies TRYAGAIN.
	PartialKeysTryAgain bool
	// OpenSlotsReplicate: SETSLOT is replicated before it runs, so that a promoted replica continues the
	// migration.
	OpenSlotsReplicate bool

	// KeysScattered: each slot has a hash table, so its keys have no order. Else they are in the order of
	// insertion.
	KeysScattered bool
	// Atomic is which node runs atomic slot migrations, if any.
	Atomic Atomic

	// Replica migration (clusterHandleSlaveMigration).

	// PromotedIsTarget: replicas may migrate to a promoted replica.
	PromotedIsTarget bool
	// FirstSlotIsTarget: replicas may migrate to a primary that gets its first slot, if others have replicas.
	FirstSlotIsTarget bool
	// MigrationDelay is how long a primary must be without replicas before one migrates to it.
	MigrationDelay time.Duration
	// MigrationOption: cluster-allow-replica-migration exists.
	MigrationOption bool

	// Manual failover.

	// ManualFailoverByCron: each step of a manual failover waits for the next tick.
	ManualFailoverByCron bool
	// ManualFailoverAtOnce: votes are asked for as soon as the manual failover can start, even after a failed
	// election.
	ManualFailoverAtOnce bool
	// PausesReads: the primary pauses reads too (clientsArePaused, until 6.0). Else only writes.
	PausesReads bool
	// PauseOutlivesFailover: the pause continues after the failover until its own timeout.
	PauseOutlivesFailover bool

	// For others: memory, and scripts.

	// EvictsWithoutTimeLimit: a command waits until enough keys are evicted, however long it takes (freeMemoryIfNeeded,
	// until 6.0). Else maxmemory-eviction-tenacity limits the time.
	EvictsWithoutTimeLimit bool
	// ScriptsIgnoreMinReplicas: min-replicas-to-write does not apply to scripts (luaRedisGenericCommand, until 5.0;
	// fixed in 6.0.17 and 6.2.7).
	ScriptsIgnoreMinReplicas bool

	// For others: replication.

	// GetAckBeforeUnblocking: beforeSleep asks replicas for acknowledgements before it unblocks clients (until 5.0).
	// So a WAIT that such a client sends next waits until something else wakes the thread.
	GetAckBeforeUnblocking bool

	// LimitsReplicaWrites: a cycle writes 64 KiB to a replica (writeToClient, until 3.2). Else all that its socket
	// takes.
	LimitsReplicaWrites bool
	// ForgetsReplDownSince: a replica that is told to follow another primary forgets since when it has had no
	// connection. That counts as too long for an election until it is in sync (replicationSetMaster, until 4.0.10).
	ForgetsReplDownSince bool
	// ConnectsInReplicationCron: a replica connects to its primary in replicationCron, once a second (until 6.0).
	// Else as soon as it is told to, or has lost the connection.
	ConnectsInReplicationCron bool

	// ChildFreesMemory: a child that writes a snapshot gives back the pages of what it has written (since 7.0).
	ChildFreesMemory bool
	// ReplicatesRelativeTTL: replicas are told how long a key lives, not until when (until 6.2). So it lives longer
	// there by what they are behind.
	ReplicatesRelativeTTL bool

	ForgetsHistory    bool  // after a change of primary, replicas need a full sync (PSYNC before 4.0)
	LoadsHistory      bool  // a restarted primary knows its replication history; else its replicas need a full sync
	ReplicatesScripts bool  // replicas run scripts themselves; else they get the writes of a script (since 5.0)
	Disk              bool  // a full sync goes through a file, without delay; else diskless
	Backlog           int64 // default of repl-backlog-size, in bytes
	ExpiresPaused     bool  // keys expire while clients are paused, which can break a manual failover
	CompactTables     bool  // hashes, sets and sorted sets are in hashtable.c, not in dict.c
	StreamRead        int64 // bytes of the replication stream that a replica reads in one cycle at most
	Memory            Bytes
	SlotStats         bool // CLUSTER SLOT-STATS exists
	LazyFlush         bool // a background thread frees values by default (lazyfree-lazy-*)
}

// Bytes is what a version's data take in memory, beside the text of values and elements.
type Bytes struct {
	Key             int64 // a key of 16 bytes with its bucket, beside its value
	TTL             int64 // when a key expires
	InCluster       int64 // more of it where the node is in a cluster
	Slot            int64 // a slot that has keys, in a cluster
	Hash, Set, ZSet int64 // an element of a collection that is not packed
}

// Atomic is the node that runs an atomic slot migration.
type Atomic uint8

// The values of Atomic.
const (
	NotAtomic  Atomic = iota // slots migrate key by key only
	AtomicPush               // the source (cluster_migrateslots.c of Valkey 9)
	AtomicPull               // the target (cluster_asm.c of Redis 8.4)
)
