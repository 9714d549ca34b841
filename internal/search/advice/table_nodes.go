package advice

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"hotslot/internal/metric"
	"hotslot/internal/patch"
	"hotslot/internal/resource"
	"hotslot/internal/rule"
	"hotslot/internal/run/ranking"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/catalog"
	"hotslot/internal/text"
	"hotslot/result"
	"hotslot/sim/fault"
	"hotslot/sim/versions"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

var memoryMitigations = []mitigation{{
	name:     "trim-streams",
	relieves: resources{resource.Memory},
	when:     "a stream has no maximum length, and its consumers keep up",
	change:   "trim streams with XADD MAXLEN",
	tradeOff: "this length is only for the short run; in production, use the longest that fits in memory",
	caveat:   "deletes entries even if they are unread",
	apply: func(p *problem) edit {
		return p.eachWorkload(func(w *scenario.Workload) edit {
			length := p.lengthThatFits(w)
			consumed := p.anyWorkload(func(other *scenario.Workload) bool {
				return w.Overlaps(&other.Spec) && other.ConsumerProtocol() != nil
			})
			// Trimming below the backlog would delete jobs that still wait.
			return set("max_length", length).assumingIf(!consumed, "only the newest entries of the stream are needed").
				onlyIf(p.deepestBacklog(w) < float64(length)).
				onlyIf(slices.ContainsFunc(w.Executed(), named("xadd")) && (w.MaxLength == 0 || w.MaxLength > 2*length))
		})
	},
}, {
	name:     "trim-collections",
	relieves: resources{resource.Memory},
	when:     "a list or sorted set is added to, but nothing is ever removed",
	change:   "cap the collection with LTRIM or ZREMRANGEBYRANK",
	tradeOff: "the oldest elements are deleted; choose a length that fits in production, because a sorted " +
		"set is simulated as nearly empty",
	caveat:     "only if just the newest elements are needed",
	isQuestion: true,
	apply: func(p *problem) edit {
		const trims = 0.05 // share of the operations
		w := p.culprit
		command, count := "ltrim", p.lengthThatFits(w)
		if w.Type == "zset" { // The count is what it removes, which must keep up with what is added.
			command, count = "zremrangebyrank", 2/trims
		}
		mix := set(patch.Key(command), trims)
		for _, s := range w.Mix {
			mix = mix.and(patch.Key(s.Command), s.Share*(1-trims))
		}
		shrinks := p.anyOnCulpritKeys(func(w *scenario.Workload) bool {
			return slices.ContainsFunc(w.Executed(), wire.Command.Shrinks)
		})
		return p.onCulprit(set("mix", mix.patch).and(entry("counts", command), count)).
			onlyIf(w.Kind.Accepts("mix") && sends(w, named("lpush rpush zadd")) && w.Resizes() && !shrinks)
	},
}, {
	name:     "limit-output-buffers",
	relieves: resources{resource.OutputBuffers, resource.Memory},
	when:     "replies or messages for a slow client can fill the node's memory",
	change:   "disconnect clients whose output buffer grows large (client-output-buffer-limit)",
	caveat:   "disconnected clients lose unread replies",
	apply: func(p *problem) edit {
		n := &p.Node
		subscribers := int64(0)
		for _, w := range p.Workloads {
			subscribers += int64(w.SlowSubscribers * numKeys(&w))
		}
		// The limit applies to each client, and together they must leave room for the data.
		limit := max(n.MaxWritePerCycle, min(32<<20, cmp.Or(n.Maxmemory, math.MaxInt64)/max(20, 4*subscribers)))
		readers := p.is(rule.SlowReader) || p.Network.ClientBandwidth > 0
		return set("node.client_output_buffer_limit_pubsub", patch.Bytes(limit)).
			onlyIf(subscribers > 0 && (n.HardBytes == 0 || n.HardBytes > limit)).
			andIf(readers && n.Hard == 0, "node.client_output_buffer_limit_normal", patch.Bytes(limit))
	},
}, {
	name:     "larger-output-buffers",
	relieves: resources{resource.OutputBuffers},
	when:     "clients are disconnected for exceeding their output buffer limit, and a larger buffer fits in maxmemory",
	change:   "raise client-output-buffer-limit to at least eight times its value",
	caveat:   "a stuck client holds that much memory",
	apply: func(p *problem) edit {
		n, factor := &p.Node, int64(p.scaled(8, 4))
		path := patch.Path("node.client_output_buffer_limit_normal")
		softPath := patch.Path("node.client_output_buffer_limit_normal_soft")
		hard := factor * n.Hard
		soft := factor * n.Soft
		if p.is(rule.SlowSubscriber) {
			path, softPath = "node.client_output_buffer_limit_pubsub", "node.client_output_buffer_limit_pubsub_soft"
			hard = factor * n.HardBytes
			soft = factor * n.SoftBytes
		}
		return set(path, patch.Bytes(hard)).andIf(soft > 0, softPath, patch.Bytes(soft)).
			onlyIf(hard > 0 && (n.Maxmemory == 0 || max(hard, soft) < n.Maxmemory) && hard <= 4<<30)
	},
}, {
	name:       "expire-keys",
	relieves:   resources{resource.Memory},
	when:       "new keys are written with no TTL, or fill the memory before they expire",
	change:     "write each new key with SET EX, and a TTL short enough for the keys to fit in memory",
	tradeOff:   "the TTL shown takes effect within the run; choose the longest that fits in production",
	isQuestion: true,
	apply: eachCulprit(func(p *problem) edit {
		w, ttl := p.culprit, roundDuration(p.scaled(p.timeToFill().Seconds()/2, 0.5))
		// A shorter TTL causes more misses than eviction does, so it is only for writes that fail.
		isTooLong := w.TTL.IsZero() || w.TTL.Mean() > ttl && p.rejectsWrites()
		hasNewKeys := w.HasMissingKeys() || !w.TTL.IsZero()
		return p.onCulprit(set("ttl", ttl).
			plus(replaceCommands(w, map[string]string{"set": "setex", "mset": "setex"}))).
			onlyIf(w.ShareOf(named("set setex psetex mset")) > 0 && hasNewKeys && isTooLong && ttl > 0).
			providedIf(w.Purpose != workloads.PurposeCache, "the keys may expire that soon").
			describe("write each new key with SET EX and a TTL of %s, so that the keys fit in memory", inWords(ttl))
	}),
}, {
	name:     "protect-queues",
	relieves: resources{resource.Memory},
	when:     "the eviction policy may delete queues, streams or counters",
	change:   "evict only keys that have a TTL (maxmemory-policy volatile-lru)",
	tradeOff: "writes fail when no such key is left",
	apply: func(p *problem) edit {
		return set("node.maxmemory_policy", "volatile-lru").
			onlyIf(p.has(rule.EvictedData) && strings.HasPrefix(p.Node.MaxmemoryPolicy, "allkeys"))
	},
}, {
	name:         "more-memory",
	relieves:     resources{resource.Memory},
	when:         "maxmemory is set, and is below what the node type offers, if there is one",
	change:       "give each node more memory",
	tradeOff:     "data that grows without bound fills it again",
	addsCapacity: true,
	apply: func(p *problem) edit {
		if p.hasNodeType() {
			usable := p.Node.Hardware.UsableMemory()
			return set("node.maxmemory", patch.Bytes(usable)).onlyIf(p.Node.Maxmemory > 0 && p.Node.Maxmemory < usable).
				describe("raise maxmemory to the %s that each node already has", catalog.FormatMemory(usable))
		}
		n, factor := &p.Node, p.scaled(max(2, p.outcome.Cost.MemoryNeeded/targetUtilization), 4)
		size := patch.Bytes(roundUp(factor * float64(n.Maxmemory)))
		limit := patch.Bytes(roundUp(factor * float64(n.MemoryLimit)))
		if n.MemoryLimit > 0 { // Otherwise the container would be full before maxmemory is reached.
			limit = max(limit, patch.Bytes(roundUp(float64(int64(size)+n.ResidentExcess)/containerShare)))
		}
		return set("node.maxmemory", size).
			alsoIf(limit > 0, "node.memory_limit", limit, "raise maxmemory to "+text.Bytes.Short(float64(size))).
			onlyIf(size > 0).
			describe("give each node %s of memory", text.Bytes.Short(float64(max(size, limit))))
	},
}, {
	name:     "lower-maxmemory",
	relieves: resources{resource.Memory},
	when:     "a node that evicts keys would outgrow its container before it reaches maxmemory",
	change:   "lower maxmemory until the process fits in its container",
	caveat:   "only if a lower hit ratio is acceptable",
	apply: func(p *problem) edit {
		n, use := &p.Node, p.outcome.SLO.Find(result.Quantity{Metric: metric.MemoryContainerMax})
		if use == nil || use.Verdict != result.Fail || n.MaxmemoryPolicy == "noeviction" {
			return edit{}
		}
		excess := p.scaled(float64(use.Value-containerShare*use.Limit)*float64(n.MemoryLimit), 1.5)
		size := patch.Bytes(roundUp(max(0, float64(n.Maxmemory)-excess)))
		return set("node.maxmemory", size).onlyIf(size > 0).
			describe("lower maxmemory to %s", text.Bytes.Short(float64(size)))
	},
}, {
	name:     "eviction",
	relieves: resources{resource.Memory},
	when:     "writes are rejected; only keys with a TTL are evicted if a workload must keep its data",
	change:   "evict keys when memory is full",
	tradeOff: "evicted keys are lost, including sessions and locks",
	apply: func(p *problem) edit {
		mustKeep := func(w *scenario.Workload) bool {
			return slices.Contains(workloads.Needs[w.Purpose], workloads.Retention)
		}
		expires := func(w *scenario.Workload) bool { return !w.TTL.IsZero() }
		onlyVolatile := (p.strength > 0 || p.anyWorkload(mustKeep)) && p.anyWorkload(expires)
		policy := "allkeys-lru"
		if onlyVolatile {
			policy = "volatile-lru"
		}
		e := set("node.maxmemory_policy", policy).onlyIf(p.rejectsWrites() && policy != p.Node.MaxmemoryPolicy)
		// Eviction does not trim a growing collection, but deletes all of it.
		e = e.onlyIf(onlyVolatile || !p.has(rule.GrowingCollection))
		e = e.assumingIf(p.anyWorkload(func(w *scenario.Workload) bool {
			return w.Purpose != workloads.PurposeCache && (!onlyVolatile || expires(w))
		}), "evicted keys can be loaded again")
		return e.describe("evict keys when memory is full (maxmemory-policy %s)", policy)
	},
}}

// containerShare is the fraction of a container's memory limit that mitigations size the process for.
const containerShare = 0.9

// keyOverhead is the approximate memory used by a key or an element besides its value, in
// bytes.
const keyOverhead = 100

// lengthThatFits returns a power of ten at which the lists or streams of w fill less than
// half of a node's memory.
func (p *problem) lengthThatFits(w *scenario.Workload) int {
	memory := cmp.Or(p.Node.Maxmemory, math.MaxInt64)
	fits := memory / 2 / (w.ValueSize + keyOverhead) / int64(max(1, numKeys(w)/p.Cluster.Primaries))
	if added := p.resultOf(w).Offered * p.timeToFill().Seconds(); added > 0 { // other keys may use most of the memory
		fits = min(fits, int64(added)/2/int64(numKeys(w)))
	}
	length := 10
	for int64(10*length) <= fits && length < 1e6 {
		length *= 10
	}
	return length
}

// rejectsWrites reports whether writes fail for lack of memory, in the run or too soon after it.
func (p *problem) rejectsWrites() bool {
	later := p.outcome.SLO.Find(result.Quantity{Metric: metric.MemoryTimeToFull})
	return p.failsWith("OOM") || later != nil && later.Verdict == result.Fail
}

// timeToFill returns how long the run lasts before writes fail for lack of memory.
func (p *problem) timeToFill() time.Duration {
	i := slices.IndexFunc(p.outcome.Series.Errors, func(rate float64) bool { return rate > 0 })
	if i > 0 && p.failsWith("OOM") {
		return time.Duration(float64(i) * p.outcome.Series.Bucket * float64(time.Second))
	}
	return p.Warmup + p.Duration
}

// deepestBacklog returns the largest number of jobs that waited for the consumers of w's keys.
func (p *problem) deepestBacklog(w *scenario.Workload) (jobs float64) {
	for i := range p.Workloads {
		if q := p.resultOf(&p.Workloads[i]).Queue; q != nil && w.Overlaps(&p.Workloads[i].Spec) {
			jobs = max(jobs, q.DepthMax)
		}
	}
	return jobs
}

var persistenceMitigations = []mitigation{{
	name:     "larger-replica-buffer",
	relieves: resources{resource.Replication},
	when:     "replicas have an output buffer limit",
	change:   "raise the replicas' client-output-buffer-limit to eight times its value",
	caveat:   "needs that much spare memory",
	apply: func(p *problem) edit {
		n, factor := &p.Node, int64(p.scaled(8, 4))
		return set("node.client_output_buffer_limit_replica", patch.Bytes(factor*n.ReplicaBufferHard)).
			and("node.client_output_buffer_limit_replica_soft", patch.Bytes(factor*n.ReplicaBufferSoft)).
			onlyIf(n.ReplicaBufferHard+n.ReplicaBufferSoft > 0).
			describe("raise the replicas' client-output-buffer-limit to %d times its value", factor)
	},
}, {
	name:         "faster-disk",
	relieves:     resources{resource.NodeStalls},
	when:         "an fsync takes more than 2 ms",
	change:       "use a disk that syncs in 1 ms, such as a local SSD",
	addsCapacity: true,
	apply: func(p *problem) edit {
		return set(
			"node.fsync_latency",
			"1ms",
		).onlyIf(p.Node.AppendOnly && p.Node.FsyncLatency.Mean() > 2*time.Millisecond)
	},
}, {
	name:         "smaller-nodes",
	relieves:     resources{resource.NodeStalls, resource.RecoveryTime, resource.Replication, resource.Memory},
	when:         "each primary holds a large data set",
	change:       "divide the data among four times as many primaries",
	addsCapacity: true,
	apply: func(p *problem) edit {
		isLarge := p.Cluster.ExtraData/int64(p.Cluster.Primaries) >= 1e9
		if !p.isCluster() {
			return set("cluster.extra_data", patch.Bytes(p.Cluster.ExtraData/8)).onlyIf(isLarge).
				assumingIf(true, "the data can be pruned or divided among several instances").
				describe("keep an eighth of the data on each instance")
		}
		return p.withPrimaries(4 * p.Cluster.Primaries).
			onlyIf(isLarge && p.Cluster.Primaries <= 250)
	},
}, {
	name:     "fewer-replicas",
	relieves: resources{resource.Replication, resource.ClusterBus, resource.Link},
	when:     "primaries have several replicas, and clients do not read from them",
	change:   "keep fewer replicas, but at least one per primary",
	tradeOff: "a shard with one replica has none after a failover, until the old primary returns",
	apply: func(p *problem) edit {
		needed := p.Node.MinReplicasToWrite > 0 ||
			p.anyWorkload(func(w *scenario.Workload) bool { return w.WaitReplicas > 0 })
		old := p.Cluster.Replicas.Max()
		n := [maxStrength + 1]int{old - 1, old / 2, 1}[p.strength]
		return set("cluster.replicas", n).describe("keep %s per primary", text.Plural(n, "replica")).
			onlyIf(old > 1 && !p.ReadsFromReplicas() && !needed)
	},
}}

var migrationMitigations = []mitigation{{
	name:     "gentler-migration",
	relieves: resources{resource.Resharding, resource.Routing, resource.Link, resource.NodeStalls},
	when:     "slots are migrated key by key, in large batches or several at a time",
	change:   "migrate one slot at a time, in batches of 10 keys",
	tradeOff: "the migration takes longer",
	apply: func(p *problem) edit {
		return p.eachEvent(func(e *fault.Event) edit {
			return set("batch_size", 10).onlyIf(e.Tool.Batch > 10).andIf(e.Pace.Parallel > 1, "parallel", 1).
				onlyIf(migratesKeys(e))
		})
	},
}, {
	name:     "smaller-migration-batches",
	relieves: resources{resource.Resharding, resource.Link, resource.NodeStalls},
	when:     "slots are migrated key by key, in batches of more than 100 keys",
	change:   "migrate fewer keys per MIGRATE command",
	tradeOff: "the migration takes longer",
	apply: func(p *problem) edit {
		size := int(p.scaled(100, 0.5))
		return p.eachEvent(func(e *fault.Event) edit {
			return set("batch_size", size).onlyIf(migratesKeys(e) && e.Tool.Batch > 100)
		}).describe("migrate %d keys per MIGRATE command (--cluster-pipeline)", size)
	},
}, {
	name:     "parallel-migration",
	relieves: resources{resource.Resharding},
	when:     "several slots are migrated key by key, and the version has no atomic migration",
	change:   "migrate several slots at a time",
	tradeOff: "it needs a tool other than redis-cli, and more commands are redirected meanwhile",
	apply: func(p *problem) edit {
		n := int(p.scaled(8, 2))
		return p.eachEvent(func(e *fault.Event) edit {
			movesSeveral := slices.ContainsFunc(p.outcome.Migrations, func(m result.Migration) bool {
				return m.Event == e.Name && m.SlotsPlanned.Mean > 1
			})
			return set("parallel", n).onlyIf(migratesKeys(e) && movesSeveral && e.Pace.Parallel < n)
		}).onlyIf(p.Cluster.Behavior().Atomic == versions.NotAtomic).describe("migrate %d slots at a time", n)
	},
}, {
	name:     "atomic-migration",
	relieves: resources{resource.Resharding, resource.Routing, resource.NodeStalls},
	when:     "slots are migrated key by key",
	change:   "use atomic slot migration",
	tradeOff: "it needs Valkey 9 or Redis 8.4, and pauses writes briefly",
	apply: func(p *problem) edit {
		e := p.eachEvent(func(e *fault.Event) edit { return set("tool", "atomic").onlyIf(migratesKeys(e)) })
		if e.applies() && p.Cluster.Behavior().Atomic == versions.NotAtomic {
			version, name := "valkey-9", "Valkey 9"
			if !p.CanRunOn(version) {
				version, name = "redis-8.4", "Redis 8.4"
			}
			e = e.and("cluster.version", version).describe("upgrade to %s, and use atomic slot migration", name)
		}
		return e
	},
}, {
	name:     "larger-migration-batches",
	relieves: resources{resource.Resharding},
	when:     "slots are migrated key by key, in small batches",
	change:   "migrate more keys per MIGRATE command",
	tradeOff: "each command blocks both nodes for longer",
	apply: func(p *problem) edit {
		size := int(p.scaled(100, 10))
		return p.eachEvent(func(e *fault.Event) edit {
			return set("batch_size", size).onlyIf(migratesKeys(e) && e.Tool.Batch < size)
		}).
			describe("migrate %d keys per MIGRATE command (--cluster-pipeline)", size)
	},
}, {
	name:     "drain-evenly",
	relieves: resources{resource.Memory, resource.NodeCPU},
	when:     "a drain moves all of its slots to one primary",
	change:   "spread the drained slots over all remaining primaries",
	apply: func(p *problem) edit {
		return p.eachEvent(
			func(e *fault.Event) edit { return set("to", "").onlyIf(e.Do == fault.DoDrain && e.Others != nil) },
		)
	},
}, {
	name:      "fix-slots",
	relieves:  resources{resource.Redundancy, resource.Resharding},
	when:      "a migration was interrupted, or slots were unassigned",
	change:    "run redis-cli --cluster fix",
	caveat:    "a slot whose owner is gone loses its keys",
	risksData: true,
	apply: func(p *problem) edit {
		i := slices.IndexFunc(p.Events, func(e fault.Event) bool {
			return (e.Do == fault.DoDelSlots || e.Do == fault.DoInterruptMigration) && !e.When.Never()
		})
		if i < 0 {
			return edit{}
		}
		return set(
			"do",
			"cluster-fix",
		).and("after", p.Events[i].Name).
			and("delay", "1s").
			under(patch.Event("fix-slots"))
	},
}}

// migratesKeys reports whether e moves slots with MIGRATE.
func migratesKeys(e *fault.Event) bool {
	return e.MovesSlots() && !e.Tool.Atomic && e.Do != fault.DoClusterFix
}

var capacityMitigations = []mitigation{{
	name:     "fewer-io-threads",
	relieves: resources{resource.Cores},
	when:     "a node has more I/O threads than cores",
	change:   "run no more I/O threads than there are cores",
	apply: func(p *problem) edit {
		// One core stays free for background work, as in higher-cpu-limit.
		n := max(1, p.coresPerNode()-1)
		return set("node.io_threads", n).onlyIf(p.Node.IOThreads > n).describe("reduce io-threads to %d", n)
	},
}, {
	name:         "higher-cpu-limit",
	relieves:     resources{resource.Cores},
	when:         "the node's container has a CPU limit",
	change:       "raise the CPU limit to one core per thread, plus one for background work",
	addsCapacity: true,
	apply: func(p *problem) edit {
		cores := p.Node.IOThreads + 1
		// The limit of a burstable node type is its baseline, which only another type can raise.
		burstable := p.hasNodeType() && p.Node.Hardware.CPUBaseline > 0
		return set("node.cpu_limit", cores).
			onlyIf(!burstable && p.Node.CPULimit > 0 && p.Node.CPULimit < float64(cores)).
			describe("raise the CPU limit to %d cores", cores)
	},
}, {
	name:         "larger-node",
	relieves:     resources{resource.Cores, resource.Link, resource.Memory},
	when:         "the scenario names a node type, and a larger one has more of the resource that ran out",
	change:       "use a larger node of the same family, or of another if none has enough of that resource",
	tradeOff:     "changing the node type replaces every node",
	addsCapacity: true,
	apply:        (*problem).largerNode,
}, {
	name:         "more-cores",
	relieves:     resources{resource.Cores},
	when:         "nodes and their threads share the cores of a machine, and there is no node type",
	change:       "use machines with a core for every thread",
	addsCapacity: true,
	apply: func(p *problem) edit {
		const maxCores = 1024
		cores := max(2*p.Cluster.Cores, p.nodesPerMachine()*p.Node.IOThreads+1)
		return set("cluster.cores", cores).onlyIf(p.Cluster.Cores > 0 && cores <= maxCores && !p.hasNodeType()).
			describe("use machines with %d cores", cores)
	},
}, {
	name:         "more-bandwidth",
	relieves:     resources{resource.Link},
	when:         "the nodes' bandwidth is limited, and there is no node type",
	change:       "use nodes with a higher baseline bandwidth",
	addsCapacity: true,
	apply: func(p *problem) edit {
		peak := float64(p.Network.NodeBandwidth)
		for _, n := range p.outcome.Nodes {
			peak = max(peak, n.BytesIn, n.BytesOut)
		}
		megabits := roundUp(8 * peak * p.scaleFactor() / 1e6)
		return set("network.node_bandwidth", fmt.Sprint(megabits, "Mbit/s")).
			andIf(p.Network.NodeBurst.Bandwidth > 0 && 8*p.Network.NodeBurst.Bandwidth <= megabits*1e6,
				"network.node_burst", "").
			onlyIf(p.Network.NodeBandwidth > 0 && !p.hasNodeType()).
			describe("use nodes with a baseline bandwidth of %d Mbit/s", megabits)
	},
}, {
	name:         "more-primaries",
	relieves:     resources{resource.NodeCPU, resource.Link, resource.Memory},
	isGeneric:    true,
	when:         "the deployment is a cluster",
	change:       "add primaries, at least doubling their number",
	tradeOff:     notMoved,
	addsCapacity: true,
	apply: func(p *problem) edit {
		n := p.scaledPrimaries()
		e := p.withPrimaries(n)
		if p.Provider() != "" && p.Cluster.HasPlacementRule() { // Online resharding does not follow the rule.
			e = e.and("cluster.balance", patch.Default).and("cluster.isolate", patch.Default).
				also("divide the slots evenly")
		}
		return e.onlyIf(p.isCluster() && n > p.Cluster.Primaries).describe("use %d primaries", n)
	},
}, {
	name:      "cluster",
	relieves:  resources{resource.NodeCPU, resource.Link, resource.Memory, resource.RecoveryTime},
	isGeneric: true,
	when:      "there is a single primary, and no operation needs several keys in different slots",
	change:    "move to a cluster",
	tradeOff: "the application needs a cluster client, and the keys of a script, transaction or multi-key command " +
		"must share a hash tag",
	addsCapacity: true,
	apply: func(p *problem) edit {
		n := max(3, p.scaledPrimaries()) // With fewer, one failure leaves no majority.
		// A fault could spare a few keys merely because it names another primary than theirs.
		mayEscape := p.strains(resource.RecoveryTime) &&
			p.anyWorkload(func(w *scenario.Workload) bool { return numKeys(w) <= hottestKeys })
		// If Sentinel already fails over, smaller shards shorten an outage only in that they load faster.
		keepsOutage := p.strains(resource.RecoveryTime) && p.Cluster.NumSentinels() > 0 && !p.is(rule.Loading)
		return set("cluster.kind", "cluster").and("cluster.primaries", n).
			andIf(!p.Cluster.Gossip && p.anySends("publish spublish"), "cluster.gossip", true).
			onlyIf(!mayEscape && !keepsOutage).
			onlyIf(!p.isCluster() && p.Cluster.Primaries == 1 && !p.anyWorkload((*scenario.Workload).IsAtomic) &&
				!p.targets(fault.AtSentinel) && !p.targets(fault.AtSentinels)).
			tradeOffIf(p.anySends("publish"), "PUBLISH is copied to every node, unless it is replaced with SPUBLISH").
			tradeOffIf(p.anySends("mget mset"), "MGET and MSET are split by slot, and are no longer atomic").
			describe("move to a cluster of %d primaries", n)
	},
}, {
	name:         "more-read-replicas",
	relieves:     resources{resource.NodeCPU, resource.Link},
	isGeneric:    true,
	when:         "the busy workload is read-heavy",
	change:       "add replicas, and spread reads over them",
	tradeOff:     "a read can miss a recent write, and the problem returns if too many replicas are down",
	addsCapacity: true,
	apply: func(p *problem) edit {
		old := p.Cluster.Replicas.Max()
		n := min(5, 2*old+1+2*p.strength)
		reads := p.readFromAllNodes()
		return set("cluster.replicas", n).plus(reads).
			onlyIf(reads.applies() || p.ReadsFromReplicas()).
			onlyIf(isReadHeavy(p.culprit) && n > old && p.canHaveReplicas()).
			describe("give each primary %s, and spread reads over all nodes", text.Plural(float64(n), "replica"))
	},
}, {
	name:         "io-threads",
	relieves:     resources{resource.NodeCPU},
	isGeneric:    true,
	when:         "the version has I/O threads, they are off, and each node has at least four cores",
	change:       "use four I/O threads",
	tradeOff:     "each node needs four cores, and commands still run on one thread",
	addsCapacity: true,
	apply: func(p *problem) edit {
		return set(
			"node.io_threads",
			4,
		).onlyIf(p.Node.IOThreads <= 1 && p.Cluster.Behavior().IOThreads && p.coresPerNode() >= 4)
	},
}, {
	name: "upgrade",
	relieves: resources{
		resource.NodeCPU, resource.NodeStalls, resource.Memory, resource.RecoveryTime,
		resource.Routing, resource.Replication, resource.ClusterBus, resource.Freshness,
	},
	isGeneric: true,
	when:      "a newer version is modeled",
	change:    "upgrade to the newest version of the same server",
	tradeOff:  "every node has to be restarted",
	apply: func(p *problem) edit {
		newest := p.newestVersion(p.Cluster.Engine())
		return set("cluster.version", newest).
			onlyIf(p.Cluster.OlderThan(versions.Profile(newest)) && p.isVersionDependent()).
			describe("upgrade to %s", newest)
	},
}, {
	name:      "switch-to-valkey",
	relieves:  resources{resource.RecoveryTime, resource.Replication, resource.ClusterBus, resource.Freshness},
	isGeneric: true,
	when:      "a cluster runs Redis, whose elections, gossip and replication differ from Valkey's",
	change:    "switch to the newest version of Valkey",
	tradeOff:  "every node has to be replaced, and Valkey cannot load data written by Redis 7.4 or later",
	apply: func(p *problem) edit {
		newest := p.newestVersion(catalog.Valkey)
		return set("cluster.version", newest).describe("switch to %s", newest).onlyIf(newest != "").
			onlyIf(p.isCluster() && strings.HasPrefix(p.Cluster.Product(), "redis") && p.isVersionDependent())
	},
}}

// scaledPrimaries returns the number of primaries after scaling out. It is at most 48 or four times today's,
// whichever is more, and never above 1,000.
func (p *problem) scaledPrimaries() int {
	// The cost of simulating the cluster bus grows with the square of the nodes, and can exhaust memory.
	most := min(1000, max(48, 4*p.Cluster.Primaries))
	return int(min(float64(most), math.Ceil(p.scaleFactor()*float64(p.Cluster.Primaries))))
}

// anySends reports whether some workload sends one of the space-separated commands.
func (p *problem) anySends(names string) bool {
	return p.anyWorkload(func(w *scenario.Workload) bool { return sends(w, named(names)) })
}

// isVersionDependent reports whether another version could make a difference. It cannot for an
// ordinary failover, unless an SLO makes small gains matter.
func (p *problem) isVersionDependent() bool {
	timeout, _ := p.FailureTimeout()
	isPlainOutage := p.strains(resource.RecoveryTime) && !p.strains(resource.Redundancy) &&
		!p.strains(resource.NodeStalls) && !p.is(rule.Loading)
	ordinary := isPlainOutage &&
		(p.outcome.Control == nil || p.outcome.Control.Longest.Mean < 1e6*maxFailoverTime(timeout).Seconds())
	return !ordinary || p.missesFailoverSLO()
}

// nodesPerMachine returns the number of nodes on the fullest machine.
func (p *problem) nodesPerMachine() int {
	if p.Cluster.Machines == 0 {
		return 1
	}
	return ceilDiv(max(1, len(p.outcome.Nodes)), p.Cluster.Machines)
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

// largerNode returns the cheapest node type that has enough of the exhausted resource, and at least today's memory
// and speed. It leaves the current family only if no size of that is enough. Without prices, it takes the smallest.
func (p *problem) largerNode() edit {
	if !p.hasNodeType() {
		return edit{}
	}
	amount := func(t *catalog.NodeType) float64 {
		switch {
		case p.strains(resource.Link):
			return float64(t.Bandwidth)
		case p.strains(resource.Memory):
			return float64(t.UsableMemory())
		}
		return cmp.Or(t.CPUBaseline, float64(t.Cores))
	}
	current, all := p.Node.Hardware, catalog.Builtin()
	needed := 0.9 * p.scaleFactor() * amount(current) // the next size has roughly, not exactly, twice as much
	maxmemory := p.scaleFactor() * float64(p.Node.Maxmemory)
	if p.strains(resource.Memory) && maxmemory > 0 && maxmemory <= amount(current) {
		return edit{} // Raising maxmemory is enough.
	}
	for _, n := range p.outcome.Nodes {
		if p.strains(resource.Link) {
			// A node that bursts transfers more than its baseline, so a multiple of that may still be too little.
			const maxUtilization = 0.8
			needed = max(needed, n.BytesIn/maxUtilization, n.BytesOut/maxUtilization)
		}
	}
	if p.is(rule.CPUThrottling) {
		needed = max(needed, 1) // a whole core for the main thread
	}
	engine, family := p.Cluster.Engine(), all.Sizes(current)
	fallsShort := func(t *catalog.NodeType) bool {
		isDowngrade := t.UsableMemory() < current.UsableMemory() || t.Speed.Typical < current.Speed.Typical
		return amount(t) < needed || isDowngrade
	}
	enough := slices.DeleteFunc(slices.Concat(family, all.Alternatives(current, engine)), fallsShort)
	if len(enough) == 0 || needed == 0 {
		return edit{}
	}
	price := func(t *catalog.NodeType) float64 { return cmp.Or(t.Prices[engine].Amount, math.Inf(1)) }
	best := slices.MinFunc(enough, func(a, b *catalog.NodeType) int {
		return cmp.Or(
			ranking.TrueFirst(slices.Contains(family, a), slices.Contains(family, b)),
			cmp.Compare(price(a), price(b)),
			cmp.Compare(a.Memory, b.Memory),
		)
	})
	e := set("node.type", best.Name).describe("use %s nodes", best.Name)
	if r := best.Retirement; r != nil {
		e = e.tradeOffIf(true, r.String())
	}
	return e
}
