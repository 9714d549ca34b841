// Package versions describes how the supported versions of Redis and Valkey differ. [Lookup]
// returns the [Behavior] of a version, which the other packages consult instead of comparing version
// numbers. A name in parentheses in a comment refers to a function or field in the server's source.
package versions

import (
	"strconv"
	"strings"
	"time"
)

const (
	kib = 1 << 10
	mib = 1 << 20
)

// Sizes of ping extensions (clusterMsgPingExt), in bytes.
const (
	shardIDBytes = 48
	secretBytes  = 48 // the cluster's internal secret
)

// slotDictBytes is the fixed size of a slot's own hash table in dict.c.
const slotDictBytes = 110

// redis72Memory was measured on 7.2.11. Most set members need no entry (redis#11595).
var redis72Memory = MemoryOverhead{Key: 56, TTL: 32, InCluster: 16, Stream: 136,
	FineClasses: true, PacksListsAndSets: true,
	Hash: TableOverhead{Header: 56, Entry: 40, Bucket: 8},
	Set:  TableOverhead{Header: 56, Entry: 7, Bucket: 8},
	ZSet: TableOverhead{Header: 744, Entry: 69, Bucket: 8}}

// A version is a release line, defined by its changes to the behavior of the previous entry in
// the table.
type version struct {
	name    string
	release string // the release or commit that the behavior was checked against
	summary string
	change  func(*Behavior)
}

// table lists the supported versions. Order matters, because each inherits the behavior of the
// previous entry.
var table = []version{
	{"redis-3.0rc1", "3.0.0-rc1", "three gossip entries per message, regardless of cluster size",
		func(r *Behavior) {
			*r = Behavior{PingsUnconnected: true, ThreeGossipEntries: true,
				FixedElectionDelay: 500 * time.Millisecond, NeedsSlots: true, OneVotePerShard: true,
				ImportProtected:      true,
				ManualFailoverByCron: true, ForgetsHistory: true, ReplicatesScripts: true, DiskBasedSync: true,
				Backlog:    mib,
				StreamRead: 16 * kib, LimitsReplicaWrites: true, ForgetsReplDownSince: true,
				ConnectsInReplicationCron: true, ReplicatesRelativeTTL: true,
				// Memory use was measured on 7.0.15, except for the slot-to-keys radix tree,
				// measured on 6.2.6.
				Memory: MemoryOverhead{Key: 72, TTL: 40, InCluster: 40, Stream: 144,
					Hash: TableOverhead{Header: 64, Entry: 48, Bucket: 8},
					Set:  TableOverhead{Header: 64, Entry: 32, Bucket: 8},
					ZSet: TableOverhead{Header: 752, Entry: 85, Bucket: 8}},
				AcceptsPerCycle: 1000, EvictsWithoutTimeLimit: true, PausesReads: true, ExpiresPaused: true,
				ScriptsIgnoreMinReplicas: true, GetAckBeforeUnblocking: true}
		}},
	{"redis-3.0", "3.0.7", "gossip covers 10% of the nodes per message and favors failing ones", func(r *Behavior) {
		r.ThreeGossipEntries, r.PFAILBias = false, true
		r.PromotedIsTarget, r.MigrationDelay = true, 5*time.Second
	}},
	{"redis-4.0", "4.0.14", "gossip carries all PFAIL nodes and pong times; partial resync after failover",
		func(r *Behavior) {
			r.PFAILBias, r.AllPFAILInPings, r.PongTimesFromGossip = false, true, true
			r.FirstSlotIsTarget, r.ForgetsHistory = true, false
			r.ExpiresPaused, r.LimitsReplicaWrites = false, false // since 3.2.10 and 4.0
			r.ForgetsReplDownSince = false                        // since 4.0.11
		}},
	{"redis-5.0", "5.0.14", "any packet counts as a sign of life; script effects replication", func(r *Behavior) {
		r.DataReceivedCounts, r.GossipAddsNodes, r.ReplicatesScripts = true, true, false
	}},
	{"redis-6.0", "6.0.20", "replicas also broadcast FAIL; I/O threads", func(r *Behavior) {
		r.PingsUnconnected, r.ReplicasBroadcastFAIL = false, true // ReplicasBroadcastFAIL since 6.0.6
		r.IOThreads, r.ScriptsIgnoreMinReplicas, r.GetAckBeforeUnblocking = true, false, false
	}},
	{"redis-6.2", "6.2.16", "faster manual failover; replicas reconnect immediately", func(r *Behavior) {
		r.MigrationOption, r.BroadcastsAfterImport = true, true
		r.ManualFailoverByCron, r.PauseOutlivesFailover, r.ConnectsInReplicationCron = false, true, false
		r.NodesInOnePass, r.EvictsWithoutTimeLimit, r.PausesReads = true, false, false
		r.SlotsInOnePass = true // since 6.2.2 (redis#8541)
	}},
	{"redis-7.0", "7.0.15", "writes resume after manual failover; diskless full resync by default", func(r *Behavior) {
		r.TracksUnclaimedSlots, r.NoSubReplicas, r.PauseOutlivesFailover = true, true, false
		r.PartialKeysTryAgain, r.DemotesWhenEmpty, r.SetSlotRefusesReplicas = true, true, true
		// limited by the free space in the query buffer
		r.LoadsHistory, r.DiskBasedSync, r.StreamRead = true, false, 32*kib
		r.ClusterSlotsOmitsEmpty, r.ReplicatesRelativeTTL = true, false
		r.ChildFreesMemory, r.Memory.InCluster, r.FillsQueryBuffer = true, 16, true
	}},
	{"redis-7.2", "7.2.6", "shard IDs in pings; CLUSTER FORGET propagates", func(r *Behavior) {
		r.LimitsLinkWrites, r.ReprocessesBlockedCommands = true, true
		r.ReplicatesDroppedKeys, r.FormatsScoresFast = true, true
		r.Memory = redis72Memory
		r.PropagatesForget, r.SolePrimaryEscalatesPFAIL, r.ExtensionBytes = true, true, shardIDBytes
	}},
	{"redis-7.4", "7.4.1", "slots stay assigned during a failover; one hash table per slot", func(r *Behavior) {
		r.SkipsReceiver, r.SlotsFollowRole, r.NewPrimaryGetsSlots, r.PerSlotHashTables = true, true, true, true
		r.AcceptsPerCycle, r.Memory.InCluster, r.Memory.Slot = 10, 0, slotDictBytes
		r.Memory.SlotTTLs = slotDictBytes
		r.FlushBlocksOnlyCaller = true // observed on an 8.8.0 primary and its replica
	}},
	{"redis-8", "commit 14dd59ab of April 2025, near 8.0.0", "each I/O thread owns its connections; " +
		"full syncs use a second connection", func(r *Behavior) {
		r.IOThreadsOwnConnections, r.SnapshotChannel = true, true
		r.ExtensionBytes += secretBytes
		r.Memory.Slot = 2430 // 300 key size counters (redis#13592); measured on 8.6.2
	}},
	{"redis-8.2", "8.2.0, based on its release notes", "keys are embedded in their value objects; CLUSTER SLOT-STATS",
		func(r *Behavior) {
			r.SlotStats = true
			r.PrefetchesAcrossClients = true    // redis#14017
			r.Memory.Key, r.Memory.TTL = 38, 24 // redis#13806; measured on 8.6.2 and 8.8.0
			r.Memory.EmbedLimit, r.Memory.EmbedHeader = 64, 23
		}},
	{"redis-8.4", "commit d25e582a of November 2025, near 8.4.0", "atomic slot migration, driven by the target",
		func(r *Behavior) {
			r.Atomic, r.HidesForeignKeys = AtomicPull, true
			r.Lookahead = 16 // redis#14440; observed on 8.6 and 8.8
		}},
	{"redis-8.6", "commit 3339b753 of February 2026, near 8.6.0",
		"a promoted replica saves nodes.conf before announcing itself",
		func(r *Behavior) {
			r.LateBroadcast = true
			// Measured on 8.6.2.
			r.Memory.Stream = 224
			r.Memory.Hash.Entry, r.Memory.Hash.Inline = 7, 11
			r.Memory.ZSet.Entry, r.Memory.ZSet.Inline = 7, 40
		}},
	{"redis-8.8", "8.8.0 for memory use and MGET, otherwise the same as 8.6", "no per-slot key size histograms",
		func(r *Behavior) {
			r.Memory.Slot = slotDictBytes
			r.MGETPrefetches = true
		}},
	{"valkey-8.0", "8.0.1", "only voting primaries report failures; rank ties broken by node ID; " +
		"smaller PUBLISH header", func(r *Behavior) {
		// Valkey was forked from Redis 7.2, so this also undoes some later Redis changes.
		r.ExtensionBytes, r.NewPrimaryGetsSlots, r.LateBroadcast = shardIDBytes, false, false
		r.IOThreadsWriteToSubscribers, r.IOThreadsPoll = true, true
		r.Lookahead, r.MGETPrefetches = 0, false
		r.LightPublish, r.ReportsByVoters, r.CachesClusterSlots = true, true, true
		r.TiesByID, r.RankBothWays, r.NeedsSlots, r.NewPrimaryResetsElection = true, true, false, true
		r.EpochFromPrimariesOnly, r.ClaimsFromPrimariesOnly, r.FollowsWithinShard = true, true, true
		r.NoSubReplicas, r.NoSubReplicasByRole, r.ImportProtected = false, true, false
		r.NewShardResetsOffset, r.HidesForeignKeys = true, false
		r.GossipRedirectsReplica = true // in the source of October 2024; observed on 9.1.0
		r.DropsForeignKeys, r.SavesConfigOnShutdown = true, true
		r.OpenSlotsReplicate, r.Atomic, r.SnapshotChannel = true, NotAtomic, false
		r.Backlog, r.LazyFlush, r.FlushBlocksOnlyCaller, r.SlotStats = 10*mib, true, false, true
		r.Memory = redis72Memory
		r.Memory.Key, r.Memory.InCluster, r.Memory.Slot = 48, 0, slotDictBytes // An entry embeds its key; not measured.
		r.Memory.SlotTTLs = slotDictBytes
	}},
	{"valkey-8.1", "8.1.7", "staggered elections across shards; faster escalation to FAIL", func(r *Behavior) {
		r.MeetRepair, r.AnyNodeWithdrawsReport, r.PrimariesEscalatePFAIL = true, true, true
		r.ShardRank, r.ConfigEpochResetsElection, r.OneVotePerShard, r.RefusedVoteSendsUpdate = true, true, false, true
		r.IgnoresStalePrimary, r.LateBroadcast, r.ImmediateManualFailover = true, true, true
		r.NoVotesAtStartup = true // observed on 9.1.0
		r.CompactTables = true
		// Measured on 9.0.3 and 9.1.
		r.Memory = MemoryOverhead{Key: 41, TTL: 24, Slot: 140, SlotTTLs: 140, Stream: 144,
			FineClasses: true, EmbedLimit: 64, EmbedHeader: 23, PacksListsAndSets: true,
			Hash: TableOverhead{Header: 120, Entry: 15, Inline: 11},
			Set:  TableOverhead{Header: 120, Entry: 15},
			ZSet: TableOverhead{Header: 770, Entry: 60}}
	}},
	{"valkey-9", "9.0.4", "election delay scales with the node timeout; atomic slot migration", func(r *Behavior) {
		r.ReconnectBudget, r.DelayScalesWithTimeout, r.ImmediateElection = true, true, true
		r.NoReportsAfterFAIL, r.ReportsBySecond, r.PongTimesOfHealthyOnly = true, true, true
		r.Atomic = AtomicPush
		r.NewPrimaryGetsSlots, r.UpdatesStateFirst, r.SlowClusterNodes = true, true, true
		r.StreamRead *= 25
		r.Lookahead, r.PrefetchesLoneCommand = 1024, true                 // valkey#2092
		r.RedirectsBlockedClients, r.VerifiesKeysOnPromotion = true, true // observed on 9.1.0
	}},
	{"valkey-9.1", "9.1.0", "the best replica skips the election delay",
		func(r *Behavior) {
			r.BestReplicaWithoutDelay = true
			r.IOThreadsAtRuntime = true
			r.Memory.EmbedLimit, r.Memory.EmbedHeader = 128, 15
			r.Memory.ZSet.Entry, r.Memory.ZSet.Inline = 15, 40
		}},
	{"valkey-9.2", "9.2.0, based on the pull requests that changed elections (valkey#3833, #4654)",
		"replicas are notified of refused votes",
		func(r *Behavior) { r.Nacks = true }},
}

// Names returns the names of the supported versions: Redis first, then Valkey, each from
// oldest to newest.
func Names() []string {
	var names []string
	for _, v := range table {
		names = append(names, v.name)
	}
	return names
}

// Profile maps a release, such as "redis-7.0.15", to the version that models it, such as
// "redis-7.0". That is the newest version with the same major number that is not newer than
// the release. Valkey 7.2 maps to Redis 7.2, and ElastiCache's Redis 7.1 to Redis 7.0.
// Unrecognized names are returned unchanged.
func Profile(release string) string {
	product, number, _ := strings.Cut(release, "-")
	major, minor, ok := parseRelease(number)
	switch {
	case product == "redis" && major == 7 && minor == 1:
		return "redis-7.0"
	case !ok, product == "redis" && minor%2 > 0: // odd minor versions are never released
		return release
	case product == "valkey" && major == 7:
		return "redis-7.2"
	}
	profile := release
	for _, v := range table {
		if rest, found := strings.CutPrefix(v.name, product+"-"); found {
			if vMajor, vMinor, ok := parseRelease(rest); ok && vMajor == major && vMinor <= minor {
				profile = v.name
			}
		}
	}
	return profile
}

// AtLeast reports whether a release, such as "valkey-8.0.1", has the given number, such as "7.1", or a
// higher one. It ignores the product, because Valkey's numbers continue those of Redis 7.2.
func AtLeast(release, number string) bool {
	_, own, _ := strings.Cut(release, "-")
	major, minor, _ := parseRelease(own)
	wantMajor, wantMinor, _ := parseRelease(number)
	return major > wantMajor || major == wantMajor && minor >= wantMinor
}

// parseRelease parses a version number such as "7.0.15". The minor and patch numbers are
// optional.
func parseRelease(number string) (major, minor int, ok bool) {
	parts := append(strings.Split(number, "."), "0")
	for _, part := range parts {
		if n, err := strconv.Atoi(part); err != nil || n < 0 {
			return 0, 0, false
		}
	}
	major, _ = strconv.Atoi(parts[0])
	minor, _ = strconv.Atoi(parts[1])
	return major, minor, len(parts) <= 4
}

// Lookup returns the behavior of the named version and a one-line description, which gives the
// release they were checked against and its main changes. It reports false if name is not one
// of [Names].
func Lookup(name string) (r Behavior, about string, ok bool) {
	for _, v := range table {
		v.change(&r)
		if v.name == name {
			return r, v.release + ": " + v.summary, true
		}
	}
	return Behavior{}, "", false
}

// Release returns the product, "redis" or "valkey", and the version number that a server of the
// named version reports, such as "7.0.15".
func Release(name string) (product, number string) {
	product, number, _ = strings.Cut(name, "-")
	for _, v := range table {
		checked := strings.TrimSuffix(strings.Fields(v.release)[0], ",")
		if v.name == name && strings.HasPrefix(checked, number) {
			return product, checked
		}
	}
	return product, number + strings.Repeat(".0", max(0, 2-strings.Count(number, ".")))
}
