// Package rule names the diagnostic rules, for the packages that refer to findings without detecting them.
// Package diagnosis has the detection and the wording of each rule.
package rule

import (
	"maps"
	"slices"

	"hotslot/internal/resource"
	"hotslot/result"
)

// The rules, sorted by name, with the resources that their findings strain. A mere observation has none.
var (
	Bandwidth         = declare("bandwidth", resource.Link)
	BandwidthCredits  = declare("bandwidth-credits", resource.Link)
	BigKey            = declare("big-key")
	BigValues         = declare("big-values", resource.NodeCPU)
	BlockedReplica    = declare("blocked-replica", resource.Replication)
	Burst             = declare("burst", resource.NodeCPU)
	ClientBacklog     = declare("client-backlog", resource.NodeCPU, resource.Durability)
	ClientCPU         = declare("client-cpu", resource.ClientCPU)
	ClientCrash       = declare("client-crash", resource.Durability)
	ClientSampler     = declare("client-sampler")
	ClusterBus        = declare("cluster-bus", resource.ClusterBus)
	ConnectionStorm   = declare("connection-storm", resource.Connections)
	CoreContention    = declare("core-contention", resource.Cores)
	CPUImbalance      = declare("cpu-imbalance", resource.NodeCPU)
	CPUThrottling     = declare("cpu-throttling", resource.Cores)
	CrossZone         = declare("cross-zone-traffic", resource.NetworkLatency)
	CrossSlot         = declare("crossslot", resource.SlotFanOut)
	Database          = declare("database", resource.Origin)
	DroppedJobs       = declare("dropped-jobs", resource.Consumers)
	EmptyRestart      = declare("empty-restart", resource.Durability)
	EvictedData       = declare("evicted-data", resource.Memory)
	CopyOnWrite       = declare("copy-on-write", resource.Memory)
	Eviction          = declare("eviction", resource.Memory)
	Expiration        = declare("expiration", resource.NodeCPU)
	FailedFlush       = declare("failed-flush", resource.Durability, resource.RecoveryTime)
	FailoverBlocked   = declare("failover-blocked", resource.Redundancy, resource.RecoveryTime)
	FalseFailover     = declare("false-failover", resource.NodeStalls, resource.RecoveryTime)
	FanOut            = declare("fan-out", resource.NodeCPU)
	Flush             = declare("flush", resource.NodeStalls)
	Fork              = declare("fork", resource.NodeStalls)
	Fsync             = declare("fsync", resource.NodeStalls)
	FullResync        = declare("full-resync", resource.Replication)
	GrowingCollection = declare("growing-collection", resource.Memory)
	HotKey            = declare("hot-key", resource.NodeCPU)
	HotNode           = declare("hot-node", resource.NodeCPU)
	HotSlot           = declare("hot-slot", resource.NodeCPU)
	Imbalance         = declare("imbalance", resource.NodeCPU)
	InstantRetries    = declare("instant-retries", resource.RecoveryTime)
	Load              = declare("load", resource.NodeCPU)
	Loading           = declare("loading", resource.RecoveryTime)
	LongCycle         = declare("long-cycle")
	LongPipeline      = declare("long-pipeline", resource.NodeCPU)
	LostMessages      = declare("lost-messages", resource.OutputBuffers, resource.RecoveryTime)
	LostPeers         = declare("lost-peers", resource.Redundancy)
	MachinePauses     = declare("machine-pauses", resource.NodeStalls)
	MaxClients        = declare("maxclients", resource.Connections)
	Migration         = declare("migration", resource.Resharding)
	MissedEvent       = declare("missed-event")
	MissingKeys       = declare("missing-keys", resource.Origin)
	MissingTTL        = declare("missing-ttl", resource.Memory)
	Monitor           = declare("monitor", resource.NodeCPU)
	NoQuorum          = declare("no-quorum", resource.Redundancy, resource.RecoveryTime)
	NoReplica         = declare("no-replica", resource.Redundancy, resource.RecoveryTime)
	NodeDown          = declare("node-down", resource.RecoveryTime)
	NotPersisted      = declare("not-persisted", resource.Durability)
	OldAddress        = declare("old-address", resource.Routing, resource.RecoveryTime)
	OutOfMemory       = declare("out-of-memory", resource.Memory)
	OversizedSlot     = declare("oversized-slot", resource.NodeCPU)
	Partition         = declare("partition", resource.RecoveryTime)
	Polling           = declare("polling", resource.NodeCPU)
	PoolExhausted     = declare("pool-exhausted", resource.Pool)
	Proxy             = declare("proxy", resource.ProxyCPU)
	QueueBacklog      = declare("queue-backlog", resource.Consumers)
	Redirects         = declare("redirects", resource.Routing)
	Rehashing         = declare("rehashing", resource.NodeStalls)
	ReplicaMisses     = declare("replica-misses", resource.Freshness)
	ReplicaWait       = declare("replica-wait", resource.Replication)
	Replication       = declare("replication", resource.NodeCPU, resource.Replication)
	ReplicaBacklog    = declare("replica-backlog", resource.Replication)
	ReplicationLag    = declare("replication-lag", resource.Durability)
	ResyncLoop        = declare("resync-loop", resource.Replication)
	RetryStorm        = declare("retry-storm", resource.NodeCPU)
	RoundTrips        = declare("round-trips", resource.SlotFanOut)
	SharedPool        = declare("shared-pool", resource.Pool)
	ShortTimeout      = declare("short-timeout", resource.NetworkLatency)
	SlotUnassigned    = declare("slot-unassigned", resource.Redundancy, resource.RecoveryTime)
	SlowCommand       = declare("slow-command", resource.NodeCPU)
	RateLimit         = declare("rate-limit")
	SlowJob           = declare("slow-job", resource.JobTime)
	FailedMigration   = declare("failed-migration", resource.Resharding)
	SlowMigration     = declare("slow-migration", resource.Resharding)
	SlowNetwork       = declare("slow-network", resource.NetworkLatency)
	SlowReader        = declare("slow-reader", resource.OutputBuffers)
	SlowSubscriber    = declare("slow-subscriber", resource.OutputBuffers)
	SplitBatches      = declare("split-batches", resource.NodeCPU, resource.SlotFanOut)
	SplitBrain        = declare("split-brain", resource.Durability)
	StaleReads        = declare("stale-reads", resource.Freshness)
	StaleSlotMap      = declare("stale-slot-map", resource.Routing, resource.RecoveryTime)
	Stall             = declare("stall", resource.NodeStalls)
	TLSHandshakes     = declare("tls-handshakes", resource.Connections)
	TooFewReplicas    = declare("too-few-replicas", resource.Redundancy, resource.RecoveryTime)
	TopologyQueries   = declare("topology-queries", resource.Routing)
	Tracking          = declare("tracking", resource.NodeCPU, resource.Freshness)
	Unanswered        = declare("unanswered")
	UnevenSlots       = declare("uneven-slots", resource.NodeCPU)
	UnevenTags        = declare("uneven-tags", resource.NodeCPU)
	Unknown           = declare("unknown")
	WritePause        = declare("write-pause", resource.NodeStalls, resource.RecoveryTime)
)

var strains = map[result.Rule][]resource.Kind{}

func declare(name result.Rule, resources ...resource.Kind) result.Rule {
	strains[name] = resources
	return name
}

// Strains returns the resources that the findings of a rule strain, the main one first. It must not be modified.
func Strains(name result.Rule) []resource.Kind { return strains[name] }

// Names returns the names of all rules, sorted.
func Names() (all []string) {
	for _, name := range slices.Sorted(maps.Keys(strains)) {
		all = append(all, string(name))
	}
	return all
}
