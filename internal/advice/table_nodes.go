package advice

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/dustin/go-humanize/english"

	"hotslot/internal/catalog"
	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/sim/client"
	"hotslot/sim/fault"
	"hotslot/sim/versions"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

var memoryMitigations = []mitigation{{
	name:   "trim-streams",
	fixes:  causes{outOfMemory, eviction},
	when:   "a stream has no maximum length, and its consumers keep up",
	change: "trim streams with XADD MAXLEN",
	risk:   "entries are deleted even if no consumer has read them",
	traits: changesCode,
	apply: func(p *problem) edit {
		return p.eachWorkload(func(w *scenario.Workload) edit {
			length := p.lengthThatFits(w)
			return set("max_length = %d", length).onlyIf(p.deepestBacklog(w) < float64(length)).
				onlyIf(slices.ContainsFunc(w.Executed(), named("xadd")) && (w.MaxLength == 0 || w.MaxLength > 2*length))
		})
	},
}, {
	name:   "trim-lists",
	fixes:  causes{outOfMemory, eviction},
	when:   "a list is pushed to, but never popped or trimmed",
	change: "cap lists with LTRIM",
	risk:   "the oldest elements are deleted, so this loses jobs if the list is a queue",
	traits: changesCode,
	apply: func(p *problem) edit {
		return p.eachWorkload(func(w *scenario.Workload) edit {
			shrinks := p.anyWorkload(func(other *scenario.Workload) bool {
				return sharesKeys(w, other) && slices.ContainsFunc(other.Executed(), wire.Command.Shrinks)
			})
			const trims = 0.05 // share of the operations
			mix := []workloads.Share{{Command: "ltrim", Share: trims}}
			for _, s := range w.Mix {
				mix = append(mix, workloads.Share{Command: s.Command, Share: s.Share * (1 - trims)})
			}
			return setMix(mix).and("counts.ltrim = %d", p.lengthThatFits(w)).plus(scaleRate(w, 1/(1-trims)).onlyIf(w.Rate > 0)).
				onlyIf(w.Kind == "keys" && sends(w, named("lpush rpush")) && !shrinks)
		})
	},
}, {
	name:   "limit-output-buffers",
	fixes:  causes{slowReader, slowSubscriber, outOfMemory, eviction},
	when:   "replies or messages for a slow client can fill the node's memory",
	change: "disconnect clients whose output buffer grows large (client-output-buffer-limit)",
	risk:   "a disconnected client loses the replies and messages that it has not read",
	apply: func(p *problem) edit {
		n := &p.Node
		limit := min(32<<20, cmp.Or(n.Maxmemory, math.MaxInt64)/20)
		subscribers := p.anyWorkload(func(w *scenario.Workload) bool { return w.SlowSubscribers > 0 })
		readers := p.cause.Kind == slowReader || p.Network.ClientBandwidth > 0
		return set("node.client_output_buffer_limit_pubsub = %q", formatBytes(limit)).onlyIf(subscribers && (n.HardBytes == 0 || n.HardBytes > limit)).
			andIf(readers && n.Hard == 0, "node.client_output_buffer_limit_normal = %q", formatBytes(limit))
	},
}, {
	name:   "larger-output-buffers",
	fixes:  causes{slowReader, slowSubscriber},
	when:   "clients are disconnected for exceeding their output buffer limit, and a larger buffer fits in maxmemory",
	change: "raise client-output-buffer-limit to eight times its value",
	risk:   "a client that never catches up uses that much more memory before it is disconnected",
	apply: func(p *problem) edit {
		n := &p.Node
		fits := func(hard, soft int64) bool { return n.Maxmemory == 0 || 8*max(hard, soft) < n.Maxmemory }
		if p.cause.Kind == slowSubscriber {
			return set("node.client_output_buffer_limit_pubsub = %q", formatBytes(8*n.HardBytes)).
				and("node.client_output_buffer_limit_pubsub_soft = %q", formatBytes(8*n.SoftBytes)).
				onlyIf(p.hasFinding("slow-subscribers") && fits(n.HardBytes, n.SoftBytes))
		}
		return set("node.client_output_buffer_limit_normal = %q", formatBytes(8*n.Hard)).
			andIf(n.Soft > 0, "node.client_output_buffer_limit_normal_soft = %q", formatBytes(8*n.Soft)).
			onlyIf(p.hasFinding("slow-readers") && fits(n.Hard, n.Soft))
	},
}, {
	name:     "expire-keys",
	fixes:    causes{outOfMemory, eviction},
	when:     "new keys are written with no TTL, or with one that is too long for them to fit",
	change:   "set or shorten the TTL of new keys, so that they fit in memory",
	tradeOff: "the TTL shown is short enough to take effect within the run; choose the longest that fits in production",
	risk:     "keys are deleted when their TTL ends, even if they are still needed",
	traits:   changesCode | isSized,
	apply: func(p *problem) edit {
		return p.eachWorkload(func(w *scenario.Workload) edit {
			ttl := max(time.Second, (p.timeToFill() / 2).Truncate(time.Second))
			if old := w.TTL.Mean(); old > 0 { // the memory that the keys need is proportional to their TTL
				ttl = max(time.Second, min(ttl, old/4).Truncate(time.Second))
			}
			return set("ttl = %q", ttl).plus(replaceCommands(w, map[string]string{"set": "setex", "mset": "setex"})).
				onlyIf(shareOf(w, named("set setex psetex mset")) > 0 && w.HasMissingKeys() && (w.TTL.IsZero() || ttl < w.TTL.Mean()))
		})
	},
}, {
	name:     "evict-expiring-keys",
	fixes:    causes{outOfMemory},
	when:     "writes are rejected, and some keys have a TTL while others do not",
	change:   "evict keys that have a TTL when memory is full (maxmemory-policy volatile-lru)",
	tradeOff: "writes fail again when no such key is left",
	risk:     "any key with a TTL can be evicted early, including sessions and locks",
	apply: func(p *problem) edit {
		expires := func(w *scenario.Workload) bool { return w.TTL.Mean() > 0 }
		return set(`node.maxmemory_policy = "volatile-lru"`).onlyIf(p.failsWith("OOM") && p.Node.MaxmemoryPolicy == "noeviction" &&
			p.anyWorkload(expires) && p.anyWorkload(func(w *scenario.Workload) bool { return !expires(w) }) && !p.anyWorkload(holdsOnlyCopy))
	},
}, {
	name:     "protect-queues",
	fixes:    causes{eviction},
	when:     "the eviction policy may delete queues, streams or counters",
	change:   "evict only keys that have a TTL (maxmemory-policy volatile-lru)",
	tradeOff: "writes fail when no such key is left",
	apply: func(p *problem) edit {
		return set(`node.maxmemory_policy = "volatile-lru"`).onlyIf(strings.HasPrefix(p.Node.MaxmemoryPolicy, "allkeys") &&
			(p.anyWorkload(holdsOnlyCopy) || p.hasFinding("evicted-data")))
	},
}, {
	name:     "gentler-eviction",
	fixes:    causes{eviction},
	when:     "eviction may block commands for longer than it does by default",
	change:   "reset maxmemory-eviction-tenacity to 10",
	tradeOff: "memory use can exceed maxmemory for a while",
	apply: func(p *problem) edit {
		return set("node.maxmemory_eviction_tenacity = 10").onlyIf(p.Node.EvictionTenacity > 10)
	},
}, {
	name:     "more-memory",
	fixes:    causes{outOfMemory, eviction},
	when:     "maxmemory is set, and there is no node type",
	change:   "give each node more memory",
	tradeOff: "data that grows without bound fills it again",
	traits:   addsNodes | enlargesNodes,
	apply: func(p *problem) edit {
		megabytes := 1 + int64(max(2, p.outcome.Cost.MemoryNeeded/0.8)*float64(p.Node.Maxmemory)/1e6)
		return set(`node.maxmemory = "%dMB"`, megabytes).onlyIf(p.Node.Maxmemory > 0 && !p.hasNodeType()).
			describe("give each node %d MB of memory", megabytes)
	},
}, {
	name:   "eviction",
	fixes:  causes{outOfMemory},
	when:   "writes are rejected, and some keys look like cache entries rather than queues, streams or counters",
	change: "evict keys when memory is full",
	risk:   "evicted keys are lost, including sessions and locks, so this is safe only for data that can be loaded again",
	apply: func(p *problem) edit {
		policy, expires := "allkeys-lru", p.anyWorkload(func(w *scenario.Workload) bool { return w.TTL.Mean() > 0 }) || p.Origin.TTL.Mean() > 0
		if p.anyWorkload(holdsOnlyCopy) {
			policy = "volatile-lru"
		}
		return set("node.maxmemory_policy = %q", policy).
			onlyIf(p.failsWith("OOM") && policy != p.Node.MaxmemoryPolicy && (expires || policy == "allkeys-lru")).
			describe("evict keys when memory is full (maxmemory-policy %s)", policy)
	},
}}

// keyOverhead is the approximate memory used by a key or an element besides its value, in
// bytes.
const keyOverhead = 100

// lengthThatFits returns a power of ten at which the lists or streams of w fill less than
// half of a node's memory.
func (p *problem) lengthThatFits(w *scenario.Workload) int {
	fits := p.Node.Maxmemory / 2 / (w.ValueSize + keyOverhead) / int64(max(1, numKeys(w)/p.Cluster.Primaries))
	if added := resultOf(p.outcome, w).Offered * p.timeToFill().Seconds(); added > 0 { // other keys may use most of the memory
		fits = min(fits, int64(added)/2/int64(numKeys(w)))
	}
	length := 10
	for int64(10*length) <= fits && length < 1e6 {
		length *= 10
	}
	return length
}

// timeToFill returns how long the run lasts before writes fail for lack of memory.
func (p *problem) timeToFill() time.Duration {
	for _, f := range p.outcome.Accounting.Failures {
		if f.Cause == outOfMemory && f.Operations > 0 {
			return time.Duration(f.Period.FromS * float64(time.Second))
		}
	}
	return p.Warmup + p.Duration
}

// deepestBacklog returns the largest number of jobs that waited for the consumers of w's keys.
func (p *problem) deepestBacklog(w *scenario.Workload) (jobs float64) {
	for i := range p.Workloads {
		if q := resultOf(p.outcome, &p.Workloads[i]).Queue; q != nil && sharesKeys(w, &p.Workloads[i]) {
			jobs = max(jobs, q.DepthMax)
		}
	}
	return jobs
}

// formatBytes formats a size exactly, in the largest unit that divides it.
func formatBytes(n int64) string {
	for _, unit := range []struct {
		name string
		size int64
	}{{"GiB", 1 << 30}, {"GB", 1e9}, {"MiB", 1 << 20}, {"MB", 1e6}, {"KiB", 1 << 10}, {"KB", 1e3}} {
		if n > 0 && n%unit.size == 0 {
			return fmt.Sprint(n/unit.size, unit.name)
		}
	}
	return fmt.Sprint(n, "B")
}

// holdsOnlyCopy reports whether w's keys hold data that cannot be loaded again.
func holdsOnlyCopy(w *scenario.Workload) bool {
	return w.Kind == "counter" || w.Kind == "queue" || w.Type == "list" || w.Type == "stream" || sends(w, named("lpush rpush xadd")) ||
		w.Resizes() && w.Elements >= bigCollection && w.TTL.IsZero()
}

var persistenceMitigations = []mitigation{{
	name:   "larger-replica-buffer",
	fixes:  causes{resyncLoop},
	when:   "replicas have an output buffer limit",
	change: "raise the replicas' client-output-buffer-limit to eight times its value",
	risk:   "the primary needs that much spare memory during a full resynchronization",
	apply: func(p *problem) edit {
		n := &p.Node
		return set("node.client_output_buffer_limit_replica = %q", formatBytes(8*n.ReplicaBufferHard)).
			and("node.client_output_buffer_limit_replica_soft = %q", formatBytes(8*n.ReplicaBufferSoft)).onlyIf(n.ReplicaBufferHard+n.ReplicaBufferSoft > 0)
	},
}, {
	name:     "larger-backlog",
	fixes:    causes{resyncLoop, fork, loading, falseFailover},
	when:     "a replica needed a full resynchronization",
	change:   "enlarge the replication backlog, so that replicas can resume after a disconnection",
	tradeOff: "every node uses that much more memory",
	apply: func(p *problem) edit {
		megabytes := max(256, 4*p.Node.ReplBacklogSize/1e6)
		return set(`node.repl_backlog_size = "%dMB"`, megabytes).onlyIf(p.outcome.Control != nil && p.outcome.Control.FullResyncs.Mean > 0).
			describe("enlarge the replication backlog to %d MB", megabytes)
	},
}, {
	name:     "longer-repl-timeout",
	fixes:    causes{resyncLoop},
	when:     "a full resynchronization can outlast repl-timeout",
	change:   "raise repl-timeout to ten times its value",
	tradeOff: "a dead replication link takes longer to detect",
	apply: func(p *problem) edit {
		return set("node.repl_timeout = %q", 10*p.Node.ReplTimeout).onlyIf(p.Node.ReplTimeout < p.Warmup+p.Duration)
	},
}, {
	name:     "diskless-sync",
	fixes:    causes{resyncLoop},
	when:     "primaries write a snapshot to disk before they send it",
	change:   "stream snapshots to replicas (repl-diskless-sync)",
	tradeOff: "a slow replica keeps the forked process and its memory around for longer",
	apply: func(p *problem) edit {
		return set("node.repl_diskless_sync = true").onlyIf(!*cmp.Or(p.Node.ReplDisklessSync, new(!p.olderThan("redis-7.0"))))
	},
}, {
	name:     "lazy-flush",
	fixes:    causes{loading, falseFailover, resyncLoop, fork},
	when:     "a replica frees a large data set on its main thread before a full resynchronization",
	change:   "let replicas free their old data in the background (replica-lazy-flush)",
	tradeOff: "a replica briefly needs memory for both the old and the new data",
	apply: func(p *problem) edit {
		resyncs := p.outcome.Control != nil && p.outcome.Control.FullResyncs.Mean > 0
		return set("node.replica_lazy_flush = true").
			onlyIf(resyncs && p.Node.ExtraData >= 1e9 && !*cmp.Or(p.Node.ReplicaLazyFlush, new(p.rules().LazyFlush)))
	},
}, {
	name:     "no-snapshots",
	fixes:    causes{fork, fsync, cpuThrottling, coreContention, falseFailover},
	when:     "primaries take periodic snapshots",
	change:   "turn off periodic snapshots on the primaries",
	tradeOff: "backups have to come from a replica, which is not simulated",
	risk:     "without an append-only file, a primary that restarts before a failover loses all its data, and empties its replicas",
	apply: func(p *problem) edit {
		return set(`node.save = ""`).onlyIf(p.Node.Save != "").caveatIf(p.Cluster.Replicas.Max() == 0, "there is no replica yet, so add one first")
	},
}, {
	name:     "fewer-aof-rewrites",
	fixes:    causes{fork},
	when:     "the append-only file is rewritten automatically",
	change:   "turn off automatic AOF rewrites, and run BGREWRITEAOF off-peak",
	tradeOff: "the file grows until it is rewritten, and takes longer to load; the off-peak rewrite is not simulated",
	risk:     "if the scheduled rewrite stops running, the disk fills up and writes fail",
	apply: func(p *problem) edit {
		return set("node.auto_aof_rewrite_percentage = 0").onlyIf(p.Node.AppendOnly && p.Node.RewritePercentage > 0)
	},
}, {
	name:   "fsync-everysec",
	fixes:  causes{fsync},
	when:   "appendfsync is always",
	change: "sync the append-only file once per second",
	risk:   "a host crash can lose about one second of acknowledged writes",
	apply: func(p *problem) edit {
		return set(`node.appendfsync = "everysec"`).onlyIf(p.Node.AppendFsync == "always")
	},
}, {
	name:   "no-fsync-during-rewrite",
	fixes:  causes{fsync},
	when:   "the append-only file is synced while a snapshot is being written",
	change: "do not sync the append-only file during a rewrite or snapshot",
	risk:   "a host crash during a rewrite can lose up to 30 s of acknowledged writes",
	apply: func(p *problem) edit {
		saves := slices.ContainsFunc(p.outcome.Timeline, func(s result.Step) bool { return s.Kind == "bgsave" })
		return set("node.no_appendfsync_on_rewrite = true").onlyIf(saves && !p.Node.NoFsyncOnRewrite && p.Node.AppendFsync != "no")
	},
}, {
	name:   "faster-disk",
	fixes:  causes{fsync},
	when:   "an fsync takes more than 2 ms",
	change: "use a disk that syncs in 1 ms, such as a local SSD",
	apply: func(p *problem) edit {
		return set(`node.fsync_latency = "1ms"`).onlyIf(p.Node.FsyncLatency.Mean() > 2*time.Millisecond)
	},
}, {
	name:   "no-fsync",
	fixes:  causes{fsync},
	when:   "the node syncs the append-only file itself",
	change: "let the kernel decide when to sync the append-only file",
	risk:   "a host crash can lose up to 30 s of acknowledged writes",
	apply:  func(p *problem) edit { return set(`node.appendfsync = "no"`).onlyIf(p.Node.AppendFsync != "no") },
}, {
	name:   "smaller-nodes",
	fixes:  causes{fork, loading, resyncLoop},
	when:   "each primary holds a large data set",
	change: "divide the data among four times as many primaries",
	traits: addsNodes,
	apply: func(p *problem) edit {
		if !p.isCluster() {
			return set("node.extra_data = %d", p.Node.ExtraData/8).onlyIf(p.Node.ExtraData >= 1e9).
				describe("keep an eighth of the data on each instance, by deleting unused keys or splitting it among several instances").
				caveatIf(true, "the other instances are not simulated")
		}
		return p.withPrimaries(4*p.Cluster.Primaries).and("node.extra_data = %d", p.Node.ExtraData/4).
			onlyIf(p.isCluster() && p.Node.ExtraData > 1 && p.Cluster.Primaries <= 250)
	},
}, {
	name:     "fewer-replicas",
	fixes:    causes{replication, fanOut, clusterBus, bandwidth, credits},
	when:     "primaries have several replicas, and clients do not read from them",
	change:   "keep one replica per primary",
	tradeOff: "after a failover, the shard has no replica until the old primary returns",
	traits:   addsNodes,
	apply: func(p *problem) edit {
		needed := p.Node.MinReplicasToWrite > 0 || p.anyWorkload(func(w *scenario.Workload) bool { return w.WaitReplicas > 0 })
		return set("cluster.replicas = 1").onlyIf(p.Cluster.Replicas.Max() > 1 && p.Client.ReadFrom == client.FromPrimary && !needed)
	},
}}

var migrationMitigations = []mitigation{{
	name:     "gentler-migration",
	fixes:    causes{migration, bandwidth, falseFailover},
	when:     "slots are migrated key by key, in large batches or several at a time",
	change:   "migrate one slot at a time, in batches of 10 keys",
	tradeOff: "the migration takes longer",
	apply: func(p *problem) edit {
		return p.eachEvent(func(e *fault.Event) edit {
			return set("batch_size = 10").onlyIf(e.Tool.Batch > 10).andIf(e.Pace.Parallel > 1, "parallel = 1").onlyIf(migratesKeys(e))
		})
	},
}, {
	name:     "atomic-migration",
	fixes:    causes{migration, slowMigration, falseFailover},
	when:     "slots are migrated key by key",
	change:   "use atomic slot migration",
	tradeOff: "it needs Valkey 9 or Redis 8.4, and pauses writes briefly",
	apply: func(p *problem) edit {
		e := p.eachEvent(func(e *fault.Event) edit { return set(`tool = "atomic"`).onlyIf(migratesKeys(e)) })
		if e.lines != nil && p.rules().Atomic == versions.NotAtomic {
			e = e.and(`cluster.version = "valkey-9"`).describe("upgrade to Valkey 9, and use atomic slot migration")
		}
		return e
	},
}, {
	name:     "paced-migration",
	fixes:    causes{migration},
	when:     "slots are migrated key by key, without pauses",
	change:   "migrate one key at a time, and pause for 1 ms after each",
	tradeOff: "the migration takes much longer",
	apply: func(p *problem) edit {
		return p.eachEvent(func(e *fault.Event) edit {
			return set(`pause = "1ms"`).and("batch_size = 1").onlyIf(migratesKeys(e) && e.Pace.Pause.IsZero() && e.Tool.Batch <= 10 && e.Pace.Parallel <= 1)
		})
	},
}, {
	name:     "larger-migration-batches",
	fixes:    causes{slowMigration},
	when:     "slots are migrated in batches of fewer than 100 keys",
	change:   "migrate 100 keys per MIGRATE command",
	tradeOff: "each command blocks both nodes for longer",
	apply: func(p *problem) edit {
		return p.eachEvent(func(e *fault.Event) edit {
			return set("batch_size = 100").onlyIf(migratesKeys(e) && e.Tool.Batch < 100)
		})
	},
}, {
	name:   "fix-slots",
	fixes:  causes{slotUnassigned, migration},
	when:   "a migration was interrupted, or slots were unassigned",
	change: "run redis-cli --cluster fix",
	risk:   "a slot whose owner is gone is assigned to another node without its keys",
	apply: func(p *problem) edit {
		i := slices.IndexFunc(p.Events, func(e fault.Event) bool {
			return (e.Do == fault.DoDelSlots || e.Do == fault.DoInterruptMigration) && !e.When.Never()
		})
		if i < 0 {
			return edit{}
		}
		return set(`do = "cluster-fix"`).and("after = %q", p.Events[i].Name).and(`delay = "1s"`).under("event", "fix-slots")
	},
}}

// migratesKeys reports whether e moves slots with MIGRATE.
func migratesKeys(e *fault.Event) bool {
	return e.MovesSlots() && !e.Tool.Atomic && e.Do != fault.DoClusterFix
}

// busyThread lists the causes that more main threads can absorb.
var busyThread = causes{hotKey, hotSlot, imbalance, burst, slowCommand, bigValues, expiration, replication, fanOut, retryStorm, cpuThrottling}

var capacityMitigations = []mitigation{{
	name:   "fewer-io-threads",
	fixes:  causes{coreContention, cpuThrottling},
	when:   "a node has more I/O threads than cores",
	change: "run no more I/O threads than there are cores",
	apply: func(p *problem) edit {
		n := max(1, p.coresPerNode()-1)
		return set("node.io_threads = %d", n).onlyIf(p.Node.IOThreads > n).describe("reduce io-threads to %d", n)
	},
}, {
	name:   "higher-cpu-limit",
	fixes:  causes{cpuThrottling},
	when:   "the node's container has a CPU limit",
	change: "raise the CPU limit to one core per thread, plus one for background work",
	apply: func(p *problem) edit {
		cores := p.Node.IOThreads + 1
		burstable := p.hasNodeType() && p.Node.Hardware.CPUBaseline > 0
		return set("node.cpu_limit = %d", cores).onlyIf(!burstable && p.Node.CPULimit > 0 && p.Node.CPULimit < float64(cores)).
			describe("raise the CPU limit to %d cores", cores)
	},
}, {
	name:     "larger-node",
	fixes:    causes{bandwidth, credits, outOfMemory, eviction, coreContention, cpuThrottling},
	when:     "the scenario names a node type, and a larger one has more of the resource that ran out",
	change:   "use the smallest node type that has enough of that resource",
	tradeOff: "larger nodes cost more, and changing the node type replaces every node",
	traits:   addsNodes | enlargesNodes | isSized,
	apply:    (*problem).largerNode,
}, {
	name:   "more-cores",
	fixes:  causes{coreContention},
	when:   "nodes and their threads share the cores of a machine, and there is no node type",
	change: "use machines with a core for every thread",
	traits: addsNodes | enlargesNodes,
	apply: func(p *problem) edit {
		cores := max(2*p.Cluster.Cores, p.nodesPerMachine()*p.Node.IOThreads+1)
		return set("cluster.cores = %d", cores).onlyIf(p.Cluster.Cores > 0 && !p.hasNodeType()).describe("use machines with %d cores", cores)
	},
}, {
	name:   "more-bandwidth",
	fixes:  causes{bandwidth, credits},
	when:   "the nodes' bandwidth is limited, and there is no node type",
	change: "use nodes with a higher baseline bandwidth",
	traits: addsNodes | enlargesNodes | isSized,
	apply: func(p *problem) edit {
		peak := float64(p.Network.NodeBandwidth)
		for _, n := range p.outcome.Nodes {
			peak = max(peak, n.BytesIn, n.BytesOut)
		}
		megabits := int64(math.Ceil(8 * peak * p.scaleFactor() / 1e6))
		return set(`network.node_bandwidth = "%dMbit/s"`, megabits).
			andIf(p.Network.NodeBurst.Bandwidth > 0 && 8*p.Network.NodeBurst.Bandwidth <= megabits*1e6, `network.node_burst = ""`).
			onlyIf(p.Network.NodeBandwidth > 0 && !p.hasNodeType()).describe("use nodes with a baseline bandwidth of %d Mbit/s", megabits)
	},
}, {
	name:   "more-primaries",
	fixes:  causes{load},
	eases:  append(causes{bandwidth, credits, outOfMemory, eviction}, busyThread...),
	when:   "the deployment is a cluster",
	change: "add primaries, at least doubling their number",
	traits: addsNodes | isSized,
	apply: func(p *problem) edit {
		return p.withPrimaries(p.scaledPrimaries()).onlyIf(p.isCluster() && p.Cluster.Primaries <= 500 && !p.isKeyspaceScan()).
			describe("use %d primaries", p.scaledPrimaries())
	},
}, {
	name:     "cluster",
	fixes:    causes{load, imbalance},
	eases:    append(causes{bandwidth, credits, outOfMemory, eviction, nodeDown, loading}, busyThread...),
	when:     "there is a single primary, and no operation needs several keys in different slots",
	change:   "move to a cluster",
	tradeOff: "the application needs a cluster client, and the keys of a script, transaction or multi-key command must share a hash tag",
	traits:   changesCode | addsNodes,
	apply: func(p *problem) edit {
		n := max(3, p.scaledPrimaries())
		return set(`cluster.kind = "cluster"`).and("cluster.primaries = %d", n).
			onlyIf(!p.isCluster() && p.Cluster.Primaries == 1 && !p.anyWorkload(isAtomic) && !p.isKeyspaceScan()).
			caveatIf(p.anySends("keys scan"), keyspaceCaveat).
			caveatIf(p.anySends("publish"), "PUBLISH is copied to every node, unless it is replaced with SPUBLISH").
			caveatIf(p.anySends("mget mset"), "MGET and MSET are split by slot, and are no longer atomic").
			describe("move to a cluster of %d primaries", n)
	},
}, {
	name:     "more-read-replicas",
	fixes:    causes{hotKey, hotSlot, load, imbalance},
	eases:    causes{bigValues, bandwidth, credits, slowCommand},
	when:     "the busy workload is read-heavy, and there are no replicas or they already serve reads",
	change:   "add replicas, and spread reads over them",
	tradeOff: "a read can miss a recent write; " + staleCaveat,
	risk:     "the overload returns if too many replicas are down",
	traits:   addsNodes,
	apply: func(p *problem) edit {
		old := p.Cluster.Replicas.Max()
		n := min(5, 2*old+1)
		return set("cluster.replicas = %d", n).plus(p.readFromAllNodes()).
			onlyIf(isReadHeavy(p.culprit) && (old == 0 || p.Client.ReadFrom != client.FromPrimary) && n > old && p.canHaveReplicas()).
			describe("give each primary %s, and spread reads over all nodes", english.Plural(n, "replica", ""))
	},
}, {
	name:     "io-threads",
	fixes:    causes{load},
	eases:    causes{hotKey, hotSlot, imbalance, burst, bigValues, fanOut},
	when:     "the version has I/O threads, they are off, and each node has at least four cores",
	change:   "use four I/O threads",
	tradeOff: "each node needs four cores, and commands still run on one thread",
	apply: func(p *problem) edit {
		return set("node.io_threads = 4").onlyIf(p.Node.IOThreads <= 1 && p.rules().IOThreads && p.coresPerNode() >= 4)
	},
}, {
	name:     "less-gossip",
	fixes:    causes{clusterBus},
	when:     "the node timeout is below one minute",
	change:   "triple the node timeout, which reduces gossip",
	tradeOff: "failovers take longer",
	apply: func(p *problem) edit {
		longer := min(3*p.Cluster.NodeTimeout, time.Minute)
		return set("cluster.node_timeout = %q", longer).onlyIf(p.isCluster() && longer > p.Cluster.NodeTimeout).
			describe("raise the node timeout to %v, which reduces gossip", longer)
	},
}, {
	name:  "upgrade",
	fixes: causes{writePause, slotUnassigned},
	eases: causes{nodeDown, failoverBlocked, clusterBus, fanOut, topologyQueries, replication, resyncLoop, eviction, expiration,
		rehashing, loading},
	when:     "a newer version is modeled",
	change:   "upgrade to the newest version of the same server",
	tradeOff: "every node has to be restarted",
	apply: func(p *problem) edit {
		product, _, _ := strings.Cut(p.Cluster.Version, "-")
		names := slices.DeleteFunc(versions.Names(), func(v string) bool { return !strings.HasPrefix(v, product) })
		if len(names) == 0 {
			return edit{}
		}
		newest := names[len(names)-1]
		return set("cluster.version = %q", newest).onlyIf(p.Cluster.Version != newest && p.isVersionDependent()).
			describe("upgrade to %s", newest)
	},
}, {
	name:     "switch-to-valkey",
	eases:    causes{nodeDown, failoverBlocked, clusterBus, replication, slotUnassigned},
	when:     "a cluster runs Redis, whose elections, gossip and replication differ from Valkey's",
	change:   "switch to the newest version of Valkey",
	tradeOff: "every node has to be replaced, and Valkey cannot load data written by Redis 7.4 or later",
	apply: func(p *problem) edit {
		names := versions.Names()
		newest := names[len(names)-1]
		return set("cluster.version = %q", newest).describe("switch to %s", newest).
			onlyIf(p.isCluster() && strings.HasPrefix(p.Cluster.Version, "redis") && p.isVersionDependent())
	},
}}

// isVersionDependent reports whether another version could make a difference. It cannot for an
// ordinary failover, unless an SLO makes small gains matter.
func (p *problem) isVersionDependent() bool {
	timeout, _ := p.FailureTimeout()
	ordinary := p.cause.Kind == nodeDown && outage(p.outcome) < 1e6*maxFailoverTime(timeout).Seconds()
	return !ordinary || p.outcome.Diagnosis.Has(result.MissesLimits)
}

// nodesPerMachine returns the number of nodes on the fullest machine.
func (p *problem) nodesPerMachine() int {
	if p.Cluster.Machines == 0 {
		return 1
	}
	return (max(1, len(p.outcome.Nodes)) + p.Cluster.Machines - 1) / p.Cluster.Machines
}

// coresPerNode returns the number of whole cores that a node can use.
func (p *problem) coresPerNode() int {
	cores := math.MaxInt32
	if p.Cluster.Cores > 0 {
		cores = p.Cluster.Cores / p.nodesPerMachine()
	}
	if p.Node.CPULimit > 0 {
		cores = min(cores, int(p.Node.CPULimit))
	}
	return cores
}

// hasNodeType reports whether node.type determines the nodes' resources.
func (p *problem) hasNodeType() bool { return p.Node.Hardware != nil }

// largerNode returns the node type with the least memory among those that have enough of
// the exhausted resource. It prefers the current family.
func (p *problem) largerNode() edit {
	if !p.hasNodeType() {
		return edit{}
	}
	amount := func(t *catalog.NodeType) float64 {
		switch p.cause.Kind {
		case bandwidth, credits:
			return float64(t.Bandwidth)
		case outOfMemory, eviction:
			return float64(t.UsableMemory())
		}
		return cmp.Or(t.CPUBaseline, float64(t.Cores))
	}
	current, all := p.Node.Hardware, catalog.Builtin()
	needed := 0.9 * p.scaleFactor() * amount(current) // the next size has roughly, not exactly, twice as much
	for _, n := range p.outcome.Nodes {
		if p.cause.Kind == bandwidth || p.cause.Kind == credits {
			needed = max(needed, n.BytesIn/0.8, n.BytesOut/0.8)
		}
	}
	if p.cause.Kind == cpuThrottling {
		needed = max(needed, 1)
	}
	for _, types := range []catalog.Catalog{all.Sizes(current), all.Alternatives(current, p.Cluster.Engine())} {
		enough := slices.DeleteFunc(slices.Clone(types), func(t *catalog.NodeType) bool {
			return amount(t) < needed || t.UsableMemory() < current.UsableMemory()
		})
		if len(enough) > 0 && needed > 0 {
			best := slices.MinFunc(enough, func(a, b *catalog.NodeType) int { return cmp.Compare(a.Memory, b.Memory) })
			return set("node.type = %q", best.Name).describe("use %s nodes", best.Name)
		}
	}
	return edit{}
}
