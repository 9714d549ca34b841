package versions

import "time"

// Behavior describes how a version of Redis or Valkey behaves, with one field for each difference
// between versions. Use [Lookup] to get the behavior of a specific version.
type Behavior struct {
	// Links and pings (clusterCron, clusterLinkConnectHandler).

	// PingsUnconnected queues the first ping as soon as a link is created, instead of when it
	// connects (Redis 5.0 and earlier).
	PingsUnconnected bool
	// DataReceivedCounts treats any packet from a node, not just a pong, as a sign of life
	// (data_received).
	DataReceivedCounts bool
	// ReconnectBudget limits the number of links opened per tick by skipping recently tried
	// ones. Otherwise every tick retries all missing links.
	ReconnectBudget bool
	// MeetRepair resends MEET to a node that has no inbound link.
	MeetRepair bool
	// GossipRedirectsReplica makes a replica reconnect when gossip reveals a new address of its primary
	// (clusterProcessGossipSection). Otherwise it keeps dialing the old one.
	GossipRedirectsReplica bool

	// LimitsLinkWrites caps the writes to a link at 64 KiB per event loop cycle, so excess
	// pub/sub messages wait (clusterWriteHandler).
	LimitsLinkWrites bool

	// AcceptsPerCycle is the maximum number of client connections accepted per event loop
	// cycle (MAX_ACCEPTS_PER_CALL, or max-new-connections-per-cycle since 7.4).
	AcceptsPerCycle int
	// FillsQueryBuffer lets a read from a client use all the space that the allocator gave
	// the query buffer. Otherwise it takes at most 16 KiB (readQueryFromClient).
	FillsQueryBuffer bool

	// Gossip sections (clusterSendPing, clusterProcessGossipSection).

	// ThreeGossipEntries limits a gossip section to three entries. Otherwise it has up to
	// max(3, N/10) entries in a cluster of N nodes.
	ThreeGossipEntries bool
	// PFAILBias makes the first third of the random draws accept only nodes flagged PFAIL or
	// FAIL.
	PFAILBias bool
	// AllPFAILInPings includes all PFAIL nodes in every gossip section.
	AllPFAILInPings bool
	// SkipsReceiver omits the recipient from a gossip section.
	SkipsReceiver bool
	// PongTimesFromGossip lets a node adopt newer pong times from gossip entries.
	PongTimesFromGossip bool
	// PongTimesOfHealthyOnly ignores gossiped pong times for nodes that are locally flagged
	// PFAIL or FAIL.
	PongTimesOfHealthyOnly bool
	// GossipAddsNodes adds unknown nodes directly from gossip entries instead of starting a
	// handshake with them.
	GossipAddsNodes bool
	// PropagatesForget propagates CLUSTER FORGET to other nodes in heartbeats
	// (clusterMsgPingExtForgottenNode).
	PropagatesForget bool
	// ExtensionBytes is the total size of the extensions, such as the shard ID, appended to
	// every heartbeat.
	ExtensionBytes int
	// LightPublish sends pub/sub messages with a 16-byte header instead of the full one.
	LightPublish bool

	// Failure detection (markNodeAsFailingIfNeeded).

	// ReplicasBroadcastFAIL lets replicas, not just primaries, broadcast FAIL when they see a
	// quorum of failure reports.
	ReplicasBroadcastFAIL bool
	// ReportsByVoters counts failure reports only from primaries that own slots.
	ReportsByVoters bool
	// AnyNodeWithdrawsReport lets a node withdraw its failure report even if it is no longer a
	// voting primary.
	AnyNodeWithdrawsReport bool
	// NoReportsAfterFAIL stops recording failure reports about a node once it is flagged FAIL.
	NoReportsAfterFAIL bool
	// ReportsBySecond rounds the time of a failure report up to the end of the current second.
	ReportsBySecond bool
	// SolePrimaryEscalatesPFAIL lets the sole voting primary of a cluster escalate PFAIL
	// to FAIL immediately, without waiting for gossip.
	SolePrimaryEscalatesPFAIL bool
	// PrimariesEscalatePFAIL makes every voting primary check for a FAIL quorum as soon as
	// it flags a node PFAIL.
	PrimariesEscalatePFAIL bool

	// Elections (clusterHandleSlaveFailover, clusterSendFailoverAuthIfNeeded).

	// FixedElectionDelay is the fixed part of the election delay. The random part is up to the same
	// amount, and each step in rank adds twice that amount.
	FixedElectionDelay time.Duration
	// DelayScalesWithTimeout caps the fixed delay at 1/30 of the node timeout and adds 500 ms for
	// replicas without data.
	DelayScalesWithTimeout bool
	// TiesByID ranks replicas with equal offsets by node ID, smallest first.
	TiesByID bool
	// RankBothWays shortens a scheduled election delay when the replica's rank improves.
	// Otherwise the delay can only grow.
	RankBothWays bool
	// ShardRank staggers the elections of shards whose primaries fail together
	// (clusterGetFailedPrimaryRank).
	ShardRank bool
	// NeedsSlots prevents the failover of a primary that owns no slots.
	NeedsSlots bool
	// ImmediateElection schedules the election in the same cycle that flags the primary FAIL,
	// instead of on the next tick.
	ImmediateElection bool
	// BestReplicaWithoutDelay lets the best-ranked replica skip the election delay once all
	// its siblings have flagged the primary FAIL, because by then it knows their final
	// offsets.
	BestReplicaWithoutDelay bool
	// NewPrimaryResetsElection clears a replica's election retry timer when it switches to a
	// new primary.
	NewPrimaryResetsElection bool
	// ConfigEpochResetsElection clears the election retry timer when the replica wins, or when
	// it sees a configEpoch at least as high as its election's epoch.
	ConfigEpochResetsElection bool
	// OneVotePerShard prevents a primary from voting twice to replace the same failed
	// primary within twice the node timeout.
	OneVotePerShard bool
	// RefusedVoteSendsUpdate sends an UPDATE to a replica whose vote request claims stale
	// slots.
	RefusedVoteSendsUpdate bool
	// NoVotesAtStartup makes a primary refuse to vote during the two seconds after its start in which it
	// also refuses commands (safe_to_join).
	NoVotesAtStartup bool
	// Nacks makes primaries reply when they refuse a vote, so that a replica that can no
	// longer win schedules a new election right away.
	Nacks bool

	// Slots and roles (clusterProcessPacket, clusterUpdateSlotsConfigWith).

	// EpochFromPrimariesOnly updates the sender's configEpoch only if the packet comes from a
	// primary.
	EpochFromPrimariesOnly bool
	// ClaimsFromPrimariesOnly ignores the slot claims in packets from replicas.
	ClaimsFromPrimariesOnly bool
	// TracksUnclaimedSlots lets any primary take a slot that its owner no longer claims, regardless of
	// epochs (owner_not_claiming_slot).
	TracksUnclaimedSlots bool
	// SlotsFollowRole keeps a primary's slots assigned when it becomes a replica in the same
	// shard. Otherwise they are unassigned until the new primary claims them.
	SlotsFollowRole bool
	// NewPrimaryGetsSlots transfers a demoted primary's slots to its successor immediately. It
	// applies only with SlotsFollowRole.
	NewPrimaryGetsSlots bool
	// IgnoresStalePrimary ignores a packet announcing a demotion if its configEpoch is lower
	// than that of the new primary it names.
	IgnoresStalePrimary bool
	// FollowsWithinShard selects Valkey's rules for a node whose shard loses its last slot:
	// with replica migration disabled, it follows the new owner only within the same shard.
	FollowsWithinShard bool
	// NewShardResetsOffset makes a node that moves to another shard announce a replication offset of 0
	// until it has synced, so that it ranks last in an election (clusterSetPrimary).
	NewShardResetsOffset bool
	// ReplicatesDroppedKeys replicates the deletion of the keys in a slot that a primary has lost.
	// Otherwise its replicas keep them (delKeysInSlot).
	ReplicatesDroppedKeys bool
	// DropsForeignKeys makes a primary that starts with keys in another node's slot delete them. Otherwise it
	// marks the slot as importing (verifyClusterConfigWithData).
	DropsForeignKeys bool
	// VerifiesKeysOnPromotion makes a promoted replica check its keys in the same way.
	VerifiesKeysOnPromotion bool
	// SavesConfigOnShutdown writes nodes.conf, with its PFAIL flags, in a clean shutdown
	// (clusterHandleServerShutdown).
	SavesConfigOnShutdown bool
	// NoSubReplicas repoints a sub-replica to its primary's primary when slot ownership is
	// updated.
	NoSubReplicas bool
	// NoSubReplicasByRole repoints a sub-replica to its primary's primary when a node's role
	// changes.
	NoSubReplicasByRole bool
	// ImportProtected prevents gossip from changing the owner of a slot that this node is
	// importing.
	ImportProtected bool
	// UpdatesStateFirst makes clusterBeforeSleep update the cluster state before handling
	// elections instead of after.
	UpdatesStateFirst bool
	// LateBroadcast defers the PONG that announces a role change to the end of the cycle,
	// after nodes.conf has been saved.
	LateBroadcast bool

	// I/O threads. Redis 5 and earlier have none. In Redis 6 and 7 they share the work of each
	// event loop cycle, and in later versions each has its own connections.

	// IOThreads is true if the version supports I/O threads.
	IOThreads bool
	// IOThreadsOwnConnections assigns each connection to an I/O thread.
	IOThreadsOwnConnections bool
	// IOThreadsWriteToSubscribers lets those threads write to subscribers too. Otherwise
	// subscribers stay on the main thread (keepClientInMainThread).
	IOThreadsWriteToSubscribers bool
	// IOThreadsPoll makes those threads busy-wait for work while they are active
	// (IOThreadMain in Valkey). Otherwise they sleep in event loops of their own.
	IOThreadsPoll bool
	// IOThreadsAtRuntime lets CONFIG SET change their number, as measured on Valkey 9.1.
	IOThreadsAtRuntime bool

	// Parsing ahead and prefetching (memory_prefetch.c). Only the keys of a parsed command can be prefetched.

	// PrefetchesAcrossClients prefetches the keys of the commands that I/O threads have parsed, for
	// several clients at once (prefetchIOThreadCommands, processClientsCommandsBatch).
	PrefetchesAcrossClients bool
	// Lookahead is the number of pipelined commands that are parsed before the first one runs, and whose
	// keys are prefetched with or without I/O threads (processInputBuffer). If it is 0, an I/O thread
	// parses only the first command of each read, and the main thread parses the others one by one.
	Lookahead int
	// PrefetchesLoneCommand prefetches the first keys of a multi-key command even without a pipeline or
	// I/O threads (prefetchCommandQueueKeys).
	PrefetchesLoneCommand bool
	// MGETPrefetches makes MGET prefetch all of its keys, one batch after another (mgetCommand).
	MGETPrefetches bool

	// Topology commands (clusterReplyMultiBulkSlots, clusterGenNodesDescription).

	// SlotsInOnePass makes CLUSTER SLOTS scan the slot table once instead of once per primary.
	SlotsInOnePass bool
	// NodesInOnePass makes CLUSTER NODES scan the slot table once instead of once per primary.
	NodesInOnePass bool
	// SlowClusterNodes makes CLUSTER NODES cost four times as much CPU time as its
	// slot table scans alone.
	SlowClusterNodes bool
	// ClusterSlotsOmitsEmpty omits replicas without data from CLUSTER SLOTS.
	ClusterSlotsOmitsEmpty bool
	// CachesClusterSlots caches the CLUSTER SLOTS reply until the topology changes.
	CachesClusterSlots bool

	// Slot migration (clusterCommand, getNodeByQuery).

	// BroadcastsAfterImport makes the target of a migration broadcast a PONG as soon as it
	// owns the slot. Otherwise the news spreads with its regular heartbeats.
	BroadcastsAfterImport bool
	// SetSlotRefusesReplicas makes CLUSTER SETSLOT reject a replica as the source or target.
	SetSlotRefusesReplicas bool
	// DemotesWhenEmpty turns a primary that gives away its last slot with SETSLOT NODE into a
	// replica of the new owner.
	DemotesWhenEmpty bool
	// PartialKeysTryAgain makes the source reply TRYAGAIN if only some of a command's keys
	// have moved. Otherwise the source replies ASK and the target replies TRYAGAIN.
	PartialKeysTryAgain bool
	// OpenSlotsReplicate replicates CLUSTER SETSLOT before executing it, so that a migration
	// survives a failover. Open slots then also follow the claims of other nodes.
	OpenSlotsReplicate bool

	// PerSlotHashTables is true if each slot has its own hash table, so that its keys are listed
	// in hash order instead of insertion order.
	PerSlotHashTables bool
	// HidesForeignKeys makes CLUSTER COUNTKEYSINSLOT and GETKEYSINSLOT find no keys in a slot that the node's
	// shard does not own, unless the node is importing it (clusterCanAccessKeysInSlot).
	HidesForeignKeys bool
	// Atomic says whether the version supports atomic slot migration, and which side drives
	// it.
	Atomic Atomic

	// Replica migration (clusterHandleSlaveMigration).

	// PromotedIsTarget makes a newly promoted replica a valid target for replica migration.
	PromotedIsTarget bool
	// FirstSlotIsTarget makes a primary a valid target for replica migration when it gets its
	// first slot, provided that some primary has replicas.
	FirstSlotIsTarget bool
	// MigrationDelay is how long a primary must be orphaned before a replica migrates to it.
	MigrationDelay time.Duration
	// MigrationOption is true if the cluster-allow-replica-migration setting exists.
	MigrationOption bool

	// Manual failover.

	// ManualFailoverByCron makes each step of a manual failover wait for the next tick.
	ManualFailoverByCron bool
	// ImmediateManualFailover requests votes as soon as a manual failover can start, even right
	// after a failed election.
	ImmediateManualFailover bool
	// PausesReads makes the primary pause reads as well as writes (clientsArePaused, Redis 6.0
	// and earlier).
	PausesReads bool
	// PauseOutlivesFailover leaves clients paused after the failover ends, until the pause
	// expires.
	PauseOutlivesFailover bool

	// Eviction and scripts.

	// EvictsWithoutTimeLimit blocks a command until enough keys have been evicted
	// (freeMemoryIfNeeded, Redis 6.0 and earlier). Otherwise maxmemory-eviction-tenacity
	// limits the time spent.
	EvictsWithoutTimeLimit bool
	// ScriptsIgnoreMinReplicas exempts scripts from min-replicas-to-write
	// (luaRedisGenericCommand; fixed in 6.0.17 and 6.2.7).
	ScriptsIgnoreMinReplicas bool

	// Replication and storage.

	// GetAckBeforeUnblocking makes beforeSleep request replica acknowledgments before it
	// unblocks clients (Redis 5.0 and earlier). If an unblocked client's next command is WAIT,
	// it then stalls until something else wakes the event loop.
	GetAckBeforeUnblocking bool

	// ReprocessesBlockedCommands checks every client that is blocked on a key when the key
	// becomes ready, and runs its command again if the key exists (handleClientsBlockedOnKey).
	ReprocessesBlockedCommands bool

	// RedirectsBlockedClients makes a demoted primary answer clients that are blocked on keys with
	// MOVED instead of UNBLOCKED (disconnectOrRedirectAllBlockedClients).
	RedirectsBlockedClients bool

	// LimitsReplicaWrites caps the writes to a replica at 64 KiB per cycle (writeToClient,
	// Redis 3.2 and earlier). Otherwise the primary writes as much as the socket accepts.
	LimitsReplicaWrites bool
	// ForgetsReplDownSince resets repl_down_since when a replica switches primaries, which
	// makes it ineligible for election until it has synced (replicationSetMaster, Redis 4.0.10
	// and earlier).
	ForgetsReplDownSince bool
	// ConnectsInReplicationCron makes a replica connect to its primary only from
	// replicationCron, once per second (Redis 6.0 and earlier). Otherwise it connects as soon
	// as it is reconfigured or disconnected.
	ConnectsInReplicationCron bool

	// FlushBlocksOnlyCaller frees the keys in a background thread even for a synchronous FLUSHALL,
	// whose caller waits for that thread (flushCommandCommon, since Redis 7.4).
	FlushBlocksOnlyCaller bool

	// ChildFreesMemory makes a snapshot child process release pages once it has written their
	// contents (since Redis 7.0).
	ChildFreesMemory bool
	// SnapshotChannel makes the child of a diskless full sync write to a connection of its own, while the
	// replica buffers the stream (repl-rdb-channel, redis#13732). Valkey has a similar mode, which is off by
	// default (dual-channel-replication-enabled).
	SnapshotChannel bool
	// ReplicatesRelativeTTL propagates TTLs as durations instead of absolute times (Redis 6.2
	// and earlier), so a key outlives its TTL on a replica by the replication lag.
	ReplicatesRelativeTTL bool

	ForgetsHistory    bool  // replicas need a full resync after a failover (PSYNC before 4.0)
	LoadsHistory      bool  // a restarted primary restores its replication ID, allowing partial resync
	ReplicatesScripts bool  // replicas run whole scripts instead of receiving their writes (before 5.0)
	DiskBasedSync     bool  // full resync uses an RDB file and starts immediately, rather than diskless
	Backlog           int64 // default repl-backlog-size, in bytes
	ExpiresPaused     bool  // keys expire while clients are paused, which can break a manual failover
	CompactTables     bool  // hashes, sets and sorted sets use hashtable.c instead of dict.c
	FormatsScoresFast bool  // scores are formatted by fpconv_dtoa instead of snprintf (redis#10587)
	StreamRead        int64 // maximum bytes of replication stream that a replica reads per cycle
	Memory            MemoryOverhead
	SlotStats         bool // CLUSTER SLOT-STATS is available
	LazyFlush         bool // values are freed in a background thread by default (lazyfree-lazy-*)
}

// MemoryOverhead describes how a version lays out keys and values in memory. Its sizes are in bytes.
type MemoryOverhead struct {
	Key       int64 // per key, for a 16-byte name and its hash table bucket
	TTL       int64 // additional bytes per key with a TTL
	InCluster int64 // additional bytes per key in cluster mode
	Slot      int64 // per non-empty slot in cluster mode
	SlotTTLs  int64 // per slot that has keys with a TTL, for their second table

	// FineClasses spaces the size classes up to 64 bytes by 8 instead of 16, as the bundled jemalloc does. The
	// versions up to Redis 7.0 follow Debian's build, which uses the system's jemalloc.
	FineClasses bool
	// EmbedLimit is the largest allocation that holds both a key's name and its string value, or 0 if they never
	// share one. EmbedHeader is the rest of that allocation.
	EmbedLimit, EmbedHeader int64
	// PacksListsAndSets stores a small list or set as one listpack, like a small hash or sorted set.
	PacksListsAndSets bool

	Hash, Set, ZSet TableOverhead // of a collection that is not a listpack
	Stream          int64         // of an empty stream
}

// A TableOverhead holds the overheads of a collection that has a hash table, in bytes.
type TableOverhead struct {
	Header int64 // per collection
	Entry  int64 // per element, in other allocations than the element itself
	Inline int64 // per element, in its own allocation: a field's name, or a skip list node
	Bucket int64 // per bucket, of which there is a power of two; 0 if Entry includes them
}

// Atomic identifies the side that drives an atomic slot migration.
type Atomic uint8

// Kinds of atomic slot migration.
const (
	NotAtomic  Atomic = iota // unsupported; slots migrate key by key
	AtomicPush               // driven by the source (cluster_migrateslots.c in Valkey 9)
	AtomicPull               // driven by the target (cluster_asm.c in Redis 8.4)
)

// Prefetches reports whether a server with the given number of threads, including the main thread,
// ever prefetches keys.
func (b Behavior) Prefetches(threads int) bool {
	return b.Lookahead > 0 || b.PrefetchesAcrossClients && threads > 1
}
