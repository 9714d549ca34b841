package advice

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"hotslot/internal/metric"
	"hotslot/internal/patch"
	"hotslot/internal/resource"
	"hotslot/internal/rule"
	"hotslot/internal/scenario"
	"hotslot/internal/text"
	"hotslot/result"
	"hotslot/sim/client"
	"hotslot/sim/fault"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// bigCollection is the number of elements from which a collection counts as a big key.
const bigCollection = 1000

var commandMitigations = []mitigation{{
	name:     "no-monitor",
	relieves: resources{resource.NodeCPU, resource.OutputBuffers, resource.Memory},
	when:     "a client runs MONITOR",
	change:   "stop running MONITOR",
	apply: func(p *problem) edit {
		return p.eachEvent(func(e *fault.Event) edit { return set("at", "never").onlyIf(e.Do == fault.DoMonitor) })
	},
}, {
	name:        "slower-polling",
	relieves:    resources{resource.NodeCPU},
	when:        "clients poll a lock, an empty list or a missing key",
	change:      "pause for longer between polls, with jitter",
	tradeOff:    "a waiter takes longer to notice a change",
	asksForLess: true,
	apply:       eachCulprit((*problem).slowerPolling),
}, {
	name:     "scan-instead-of-keys",
	relieves: resources{resource.NodeCPU},
	when:     "a workload sends KEYS",
	change:   "replace each KEYS with a full SCAN iteration",
	tradeOff: "an iteration takes many round trips, and can return a key twice or miss one " +
		"that is added meanwhile",
	apply: func(p *problem) edit {
		return p.eachWorkload(func(w *scenario.Workload) edit {
			e := replaceCommands(w, map[string]string{"keys": "scan"})
			pages := p.inPages(w, "scan", p.keysPerNode())
			return e.plus(pages).onlyIf(e.applies() && pages.applies() && !sends(w, named("scan")))
		})
	},
}, {
	name:     "index-instead-of-keys",
	relieves: resources{resource.NodeCPU},
	when:     "a workload sends KEYS, or does nothing but SCAN the keyspace",
	change:   "keep the names of related keys in a set, and read that instead of searching all keys",
	tradeOff: "writers must keep the set up to date, which is not simulated; one short " +
		"SCAN stands in for the lookup",
	caveat:      "only if each search matches few keys",
	isQuestion:  true,
	asksForLess: true,
	apply: func(p *problem) edit {
		return p.eachWorkload(
			func(w *scenario.Workload) edit { // The lookup costs about as much as a SCAN of ten keys.
				if scan, _ := w.Lookup("scan"); w.ShareOf(named("scan")) > 0.99 {
					return set(
						"counts.scan",
						10,
					).andIf(w.PagesOf(scan) > 1, "pages.scan", 1).
						onlyIf(w.CountOf(scan) > 10)
				}
				return replaceCommands(w, map[string]string{"keys": "scan"})
			},
		)
	},
}, {
	name:          "shorter-commands",
	relieves:      resources{resource.NodeStalls},
	when:          "an event runs one slow command",
	change:        "break the slow command into short steps, for example by using SCAN instead of KEYS",
	tradeOff:      "other commands run between the steps",
	inApplication: true,
	apply: func(p *problem) edit {
		return p.eachEvent(func(e *fault.Event) edit {
			times := max(1, e.Random.MaxCount)
			// Each step is an occurrence of the event, and their number is limited, so a long command needs longer
			// steps.
			step := max(roundDuration(p.scaled(0.01, 0.25)),
				roundDuration(e.Duration.Seconds()*float64(times)/fault.MaxOccurrences))
			steps := ceilDiv(int(e.Duration), int(step))
			small := set(
				"block_time",
				step,
			).and("every", 2*step).
				and("repeat", min(fault.MaxOccurrences, steps*times))
			if every := e.Random.Every.Mean(); every > 0 && e.Random.MaxCount == 0 { // the same work, evenly spread
				small = set("block_time", step).and("every", every/time.Duration(max(1, steps)))
			}
			return small.onlyIf(e.Do == fault.DoSlowCommand && steps > 2).
				provided("the command does not have to be atomic")
		})
	},
}, {
	name:          "async-flush",
	relieves:      resources{resource.NodeStalls},
	when:          "an event runs FLUSHALL without ASYNC",
	change:        "use FLUSHALL ASYNC, which frees the keys in a background thread",
	tradeOff:      "the memory is released a little later",
	inApplication: true,
	apply: func(p *problem) edit {
		return p.eachEvent(func(e *fault.Event) edit {
			return set("async", true).
				onlyIf(e.Do == fault.DoFlushAll && e.Flush != wire.FlushAsync && !p.Cluster.OlderThan("redis-4.0"))
		})
	},
}, {
	name:     "bounded-scripts",
	relieves: resources{resource.NodeCPU},
	when:     "one call of a script takes several milliseconds",
	change:   "limit the work that each call of the script does, and call it until the work is done",
	tradeOff: "the job takes longer to finish",
	caveat:   "the job as a whole is no longer atomic",
	apply:    eachCulprit((*problem).boundedScripts),
}, {
	name:     "lighter-script",
	relieves: resources{resource.NodeCPU},
	when:     "a script reads or copies hundreds of elements",
	change: "count with ZCARD or SCARD and add with ZADD or SADD, instead of reading or " +
		"copying the whole collection",
	caveat:     "only if the script needs just a count or a few members",
	isQuestion: true,
	apply:      eachCulprit((*problem).lighterScript),
}, {
	name:     "lazy-free",
	relieves: resources{resource.NodeCPU, resource.Memory},
	when:     "large collections are deleted, evicted or expire",
	change:   "free large values in a background thread (UNLINK, or the lazyfree settings)",
	tradeOff: "the memory is released a little later",
	apply: func(p *problem) edit {
		anyBig := func(isFreed func(*scenario.Workload) bool) bool {
			return p.anyWorkload(func(w *scenario.Workload) bool { return w.Elements >= bigCollection && isFreed(w) })
		}
		deletes := anyBig(func(w *scenario.Workload) bool { return slices.ContainsFunc(w.Executed(), named("del")) })
		evicts := anyBig(func(*scenario.Workload) bool { return p.outcome.Cost.Evicted > 0 })
		expires := anyBig(func(w *scenario.Workload) bool { return !w.TTL.IsZero() })
		e := set("node.lazyfree_lazy_user_del", true)
		if p.Cluster.OlderThan("redis-6.0") { // UNLINK is older than the setting
			e = p.eachWorkload(func(w *scenario.Workload) edit {
				return replaceCommands(w, map[string]string{"del": "unlink"})
			})
		}
		if !p.Cluster.Has(wire.UNLINK) {
			e = p.upgradeFor(e, "delete large values with UNLINK")
		}
		return e.onlyIf(deletes).
			alsoIf(evicts, "node.lazyfree_lazy_eviction", true, "turn on lazyfree-lazy-eviction").
			alsoIf(expires, "node.lazyfree_lazy_expire", true, "turn on lazyfree-lazy-expire")
	},
}, {
	name:     "paged-reads",
	relieves: resources{resource.NodeCPU, resource.OutputBuffers},
	when:     "a command such as HGETALL, LRANGE or SCAN reads hundreds of elements or more",
	change:   "read in small pages, all from the same node",
	tradeOff: "the whole read takes longer and more CPU time, and is no longer a snapshot",
	apply: eachCulprit(func(p *problem) edit {
		return p.onCulprit(limitReads(p.culprit, "hscan", "sscan", func(command string, elements int) edit {
			return p.inPages(p.culprit, command, elements)
		}))
	}),
}, {
	name:     "paged-writes",
	relieves: resources{resource.NodeCPU},
	when:     "a command such as SADD, HSET or ZREMRANGEBYSCORE adds or removes hundreds of elements or more",
	change:   "split each large write into several commands",
	tradeOff: "the whole write takes longer, and readers can see a part of it",
	apply: eachCulprit(func(p *problem) (e edit) {
		w := p.culprit
		for _, c := range w.Sent() {
			if c.Writes() && c.TakesCount() && c.Complexity() != wire.Trimming {
				e = e.plus(p.inPages(w, nameOf(c), elementsPerOp(w, c)))
			}
		}
		return p.onCulprit(e).
			providedIf(w.Purpose != workloads.PurposeCache, "the write does not have to be atomic")
	}),
}, {
	name:        "smaller-reads",
	relieves:    resources{resource.NodeCPU, resource.Link, resource.OutputBuffers, resource.ClientCPU},
	when:        "a command reads hundreds of elements or a whole collection",
	change:      "read only the elements that you need, with HMGET, SMISMEMBER or a short range",
	caveat:      "only if callers need just a few elements",
	isQuestion:  true,
	asksForLess: true,
	apply: eachCulprit(func(p *problem) edit {
		const few = 10
		return p.onCulprit(limitReads(p.culprit, "hmget", "smismember", func(command string, elements int) edit {
			c, _ := p.culprit.Lookup(command)
			isSelective := c.Complexity() == wire.PerElement && sends(p.culprit, named(command))
			return set(entry("counts", command), few).also(fmt.Sprintf("use %s (we assumed %d elements)", c, few)).
				onlyIf(elements > 10*few && c.HasKeys() && p.culprit.PagesOf(c) == 1 && !isSelective).
				onlyIf(p.Cluster.Has(c))
		})).describe("read only the elements that you need")
	}),
}, {
	name:     "smaller-collections",
	relieves: resources{resource.NodeCPU, resource.Link, resource.NodeStalls, resource.Resharding},
	when:     "a collection has at least 1,000 elements, and no script, atomic command or consumer depends on it",
	change:   "split each big collection across at least 16 keys",
	tradeOff: "reading or deleting a whole collection takes one command per key, " +
		"and order and atomicity hold only within one key",
	apply: eachCulprit((*problem).smallerCollections),
}, {
	name:     "smaller-batches",
	relieves: resources{resource.NodeCPU, resource.OutputBuffers},
	when:     "a command such as MGET or DEL has more than 100 keys, or a pipeline is long",
	change:   "send at most 50 keys per command and 100 commands per pipeline, at the same overall rate",
	tradeOff: "other commands run between the parts of a batch, which takes more round trips",
	apply: func(p *problem) edit {
		return p.eachWorkload(func(w *scenario.Workload) edit {
			chunk := *cmp.Or(w.ChunkSize, &p.Client.ChunkSize)
			return set("chunk_size", 50).and("split", "per-slot-sequential").
				also("send at most 50 keys per command, one command after another").
				onlyIf(w.Kind.Info().Batched && sends(w, wire.Command.IsMultiKey) &&
					!w.IsAtomic() && cmp.Or(chunk, w.Size) > 100).
				plus(p.shorterPipeline(w)).plus(p.fewerKeysPerCommand(w))
		}).describe("use smaller batches")
	},
}, {
	name: "spread-burst",
	relieves: resources{
		resource.NodeCPU, resource.Cores, resource.Link, resource.Memory,
		resource.OutputBuffers, resource.Pool, resource.ClientCPU,
	},
	when:   "a periodic job sends its operations all at once",
	change: "spread the job over its interval, or give it a rate limit",
	apply: func(p *problem) edit {
		return p.eachWorkload(func(w *scenario.Workload) edit {
			over := p.timeForBurst(w)
			return p.pace(w, over).tradeOffIf(!isJob(w), "a surge that comes from users cannot be spread").
				onlyIf(2*w.Pace().Mean() < over)
		}).describe("throttle the job")
	},
}, {
	name:        "throttle-workload",
	relieves:    resources{resource.NodeCPU, resource.Cores, resource.Link, resource.Pool, resource.ClientCPU},
	when:        "a workload with a `rate` harms another, and no missed limit names it",
	change:      "give the workload a rate limit, and refuse its further requests",
	caveat:      "only if its callers can handle a refusal",
	apply:       (*problem).throttle,
	isQuestion:  true,
	standsAlone: true,
}, {
	name:     "higher-rate-limit",
	relieves: resources{resource.JobTime},
	when:     "a job is paced so slowly that it cannot finish in time",
	change:   "let the job run faster",
	apply: func(p *problem) edit {
		over := p.timeForBurst(p.culprit)
		return p.onCulprit(p.pace(p.culprit, over)).onlyIf(over < p.culprit.Pace().Mean())
	},
}, {
	name:     "fewer-workers",
	relieves: resources{resource.NodeCPU, resource.Cores, resource.Link, resource.Pool, resource.ClientCPU},
	when:     "a batch job has several workers",
	change:   "run the job with a quarter of the workers",
	apply:    func(p *problem) edit { return p.scaleWorkers(p.scaled(0.25, 0.25)) },
}, {
	name:     "more-workers",
	relieves: resources{resource.JobTime},
	when:     "a batch job has workers",
	change:   "run the job with four times the workers",
	apply:    func(p *problem) edit { return p.scaleWorkers(p.scaled(4, 2)) },
}, {
	name: "compress-values",
	relieves: resources{
		resource.NodeCPU, resource.Link, resource.ClientCPU, resource.Memory,
		resource.OutputBuffers, resource.Replication,
	},
	when:     "values have at least 1 KB, or clients spend CPU time on decoding them",
	change:   "shrink the values to a half or a quarter of their size, with compression or a more compact encoding",
	tradeOff: "compression costs client CPU, which is not simulated",
	apply: eachCulprit(func(p *problem) edit {
		factor, decoding := int64(min(4, p.scaled(2, 2))), p.Client.CPUPerValue
		return p.onCulpritKeys(func(w *scenario.Workload) edit { return shrinkValues(w, factor) }).
			andIf(decoding > 0, "client.cpu_per_value", decoding/time.Duration(factor)).
			tradeOffIf(decoding > 0, "decoding is assumed to get faster in proportion").
			assumingIf(p.strains(resource.ClientCPU), "there is a more compact encoding that is also faster to decode").
			onlyIf(meanValueSize(p.culprit) >= largeValue || decoding > 0 && p.strains(resource.ClientCPU)).
			provided(compressible).
			describe("compress the values of %s to 1/%d of their size", p.culprit.Name, factor)
	}),
}, {
	name: "pipeline-per-node",
	relieves: resources{
		resource.SlotFanOut, resource.NodeCPU, resource.ClientCPU, resource.Pool,
		resource.NetworkLatency,
	},
	when:   "a multi-key operation is sent as one request per slot",
	change: "group the keys of a batch by node, and send one pipeline to each",
	apply: func(p *problem) edit {
		return p.eachWorkload(func(w *scenario.Workload) edit {
			split := cmp.Or(w.Split, p.Client.Split)
			chunksFirst := *cmp.Or(w.ChunkFirst, &p.Client.ChunkFirst)
			return set("split", "per-node").alsoIf(chunksFirst, "chunk_size", 0, "stop cutting it into chunks").
				onlyIf(w.BatchSize() > 1 && !w.IsAtomic() && w.ConsumerProtocol() == nil &&
					(split != client.SplitNode || chunksFirst) &&
					split != client.SplitNone && p.outcome.Cost.CommandsPerOp != 1)
		})
	},
}, {
	name:     "deeper-pipelines",
	relieves: resources{resource.NodeCPU, resource.JobTime},
	when:     "closed-loop workers send fewer than 16 commands at a time",
	change:   "pipeline 16 commands at a time",
	tradeOff: "each command waits for the rest of its pipeline, and cannot depend on a reply from the same pipeline",
	apply: func(p *problem) edit {
		const longestPipeline = 100_000 // in microseconds
		w, quick := p.culprit, 16*p.outcome.Latency.P50 < longestPipeline
		return p.onCulprit(set("pipeline", 16)).provided("no command depends on the reply to the one before it").
			onlyIf(quick && w.Workers > 0 && w.ThinkTime.Mean() == 0 && w.Pipeline < 16 && w.ConsumerProtocol() == nil)
	},
}, {
	name:     "set-with-ttl",
	relieves: resources{resource.SlotFanOut, resource.NodeCPU, resource.Memory},
	when:     "MSET is followed by an EXPIRE for each key",
	change:   "write each key and its TTL with one SET EX",
	tradeOff: "a reader can see some keys of a batch before the others are written",
	apply: func(p *problem) edit {
		return p.eachWorkload(func(w *scenario.Workload) edit {
			return set("command", "setex").and("then_expire", false).onlyIf(w.ThenExpire)
		})
	},
}, {
	name:     "split-by-slot",
	relieves: resources{resource.SlotFanOut},
	when:     "a command such as MGET or DEL, but not a script, fails with CROSSSLOT",
	change:   "send one command for each slot",
	tradeOff: "the operation is no longer atomic",
	apply: eachCulprit(func(p *problem) edit {
		return p.onCulprit(set("split", "per-slot")).
			providedIf(p.culprit.Purpose != workloads.PurposeCache, "the operation does not have to be atomic").
			onlyIf(p.neverSplits(p.culprit) && !p.culprit.IsAtomic())
	}),
}, {
	name:     "common-hash-tag",
	relieves: resources{resource.SlotFanOut},
	when:     "an operation uses a fixed set of keys, or the keys of one entity, in different slots",
	change:   "give the keys that are used together the same hash tag",
	tradeOff: "the keys have to be renamed, and those with the same tag are served by one node",
	apply: eachCulprit(func(p *problem) edit {
		batch := p.culprit
		rename := func(name string) string { return "{" + batch.Name + "}" + withoutTags(name) }
		if groupsByNumber(batch) {
			rename = func(name string) string { return keyIndex.ReplaceAllString(withoutTags(name), "{$0}") }
		}
		return p.onCulpritKeys(func(w *scenario.Workload) edit { return renameKeys(w, rename) }).
			// If batches draw from many keys, one tag for all of them would put the whole workload in one slot.
			onlyIf(batch.BatchSize() > 1 && (groupsByNumber(batch) || numKeys(batch) <= batch.Size))
	}),
}, {
	name:     "grouped-hash-tags",
	relieves: resources{resource.SlotFanOut},
	when:     "a batch reads or writes keys in many slots",
	change: "give each group of keys that are used together a hash tag, so that a batch needs only one " +
		"command",
	tradeOff:   "the keys have to be renamed",
	caveat:     "only if related keys can be grouped in advance",
	isQuestion: true,
	apply: func(p *problem) edit {
		const perPrimary = 4
		batch := p.culprit
		// Keys that are listed by name cannot take a tag from a template.
		listed := p.anyOnCulpritKeys(func(w *scenario.Workload) bool { return w.KeyPattern == "" })
		return p.onCulpritKeys(func(w *scenario.Workload) edit {
			return set("keys", "{%t}:"+withoutTags(w.KeyPattern)).and("tags.template", "group-%d").
				and("tags.per_primary", perPrimary).andIf(w == batch, "same_slot", true)
		}).
			onlyIf(p.isCluster() && batch.BatchSize() > 1 && !listed &&
				!strings.Contains(batch.KeyPattern, "%t") &&
				!groupsByNumber(batch) && numKeys(batch) >= 4*perPrimary*p.Cluster.Primaries*batch.Size)
	},
}, {
	name:     "sharded-pubsub",
	relieves: resources{resource.NodeCPU, resource.ClusterBus, resource.Link, resource.NodeStalls},
	when:     "a cluster's clients send PUBLISH, which is forwarded to every node",
	change:   "use SPUBLISH and SSUBSCRIBE, which keep a message within one shard",
	tradeOff: "it needs Redis 7.0 or later, and does not support pattern subscriptions",
	apply: func(p *problem) edit {
		e := p.eachWorkload(func(w *scenario.Workload) edit {
			e := replaceCommands(w, map[string]string{"publish": "spublish"})
			return e.alsoIf(e.applies() && w.Patterns > 0, "subscribed_patterns", 0, "subscribe by name").
				assumingIf(w.Patterns > 0, knownChannels)
		})
		if e.applies() && !p.Cluster.Has(wire.SPUBLISH) {
			e = p.upgradeFor(e, "use SPUBLISH and SSUBSCRIBE")
		}
		return e.onlyIf(p.isCluster())
	},
}, {
	name:     "split-channel",
	relieves: resources{resource.NodeCPU},
	when:     "one sharded channel gets most of a node's messages",
	change: "split the hot channel into several on different primaries, " +
		"publish each message to one of them, and subscribe to all",
	tradeOff: "messages on different channels can arrive out of order",
	apply: func(p *problem) edit {
		return p.onCulpritKeys(func(w *scenario.Workload) edit { return p.spreadOver(w, p.parts()) }).
			provided("subscribers do not depend on the order of the messages").
			onlyIf(p.Cluster.Primaries > 1 && numKeys(p.culprit) <= hottestKeys && sends(p.culprit, named("spublish")))
	},
}, {
	name:       "no-pattern-subscriptions",
	relieves:   resources{resource.NodeCPU},
	when:       "every published message is tested against PSUBSCRIBE patterns",
	caveat:     "only if " + knownChannels,
	isQuestion: true,
	change:     "subscribe to channels by name instead of by pattern",
	apply: func(p *problem) edit {
		return p.eachWorkload(func(w *scenario.Workload) edit {
			return set("subscribed_patterns", 0).onlyIf(w.Patterns > 0)
		})
	},
}, {
	name:     "more-consumers",
	relieves: resources{resource.Consumers, resource.Memory},
	when:     "the consumers of a queue are busy more than half of the time",
	change:   "run enough consumers to keep up with the jobs",
	tradeOff: "more jobs run at once, so they finish out of order and put more load on the services that they call",
	apply: func(p *problem) edit {
		return p.eachWorkload(func(w *scenario.Workload) edit {
			q := p.resultOf(w).Queue
			if q == nil || q.Utilization < 0.5 || w.FansOut() {
				return edit{}
			}
			const minFactor, maxFactor = 2, 100
			overload := max(q.Offered, p.resultOf(w).Offered) / max(1, q.Throughput)
			factor := int(p.scaled(min(maxFactor, max(minFactor, math.Ceil(overload/targetUtilization))), 2))
			if w.Kind.Info().HasConsumers {
				return set("consumers", min(100_000, factor*w.Consumers))
			}
			return set("workers", min(1_000_000, factor*w.Workers))
		})
	},
}}

const knownChannels = "subscribers know the names of their channels"

// updatesInPlace reports whether c changes a value in a way that depends on its old contents.
func updatesInPlace(c wire.Command) bool {
	return c.Writes() && !c.Deletes() && !c.Overwrites() && c != wire.EXPIRE
}

// keysPerNode returns the number of keys that KEYS visits.
func (p *problem) keysPerNode() int { return int(p.outcome.Cost.StoredKeys) / p.Cluster.Primaries }

// shorterPipeline returns the settings with which w sends fewer commands at once. Workers pause for less
// time in proportion, so that they offer the same load.
func (p *problem) shorterPipeline(w *scenario.Workload) edit {
	const usual = 100
	length := w.Pipeline
	if w.Workers == 0 {
		length = int(w.Clump)
	}
	shorter := usual
	if (p.is(rule.LongPipeline) || isJob(w)) && w == p.culprit {
		shorter = max(1, int(p.scaled(float64(min(usual, length/10)), 0.25)))
	}
	instruction := "send " + text.Plural(shorter, "command") + " at a time"
	switch {
	case length <= 2*shorter:
		return edit{}
	case w.Workers == 0:
		return set("clump", shorter).also(instruction)
	}
	pause := w.ThinkTime
	pause.A = pause.A * time.Duration(shorter) / time.Duration(length)
	pause.B = pause.B * time.Duration(shorter) / time.Duration(length)
	return set("pipeline", shorter).also(instruction).
		alsoIf(!pause.IsZero(), "think_time", pause, "shorten the pause to "+inWords(pause.Mean()))
}

// slowerPolling lets the culprit poll so rarely that it takes a small part of a node's time.
func (p *problem) slowerPolling() edit {
	w := p.culprit
	rate := p.resultOf(w).Throughput / p.scaled(10, 4)
	if w.Workers == 0 {
		return p.onCulprit(set("rate", fmt.Sprintf("%.3f/s", rate/p.LoadFactor()))).
			assumingIf(!p.is(rule.Polling), "nearly all calls of "+w.Name+" find the lock taken").
			onlyIf(p.is(rule.Polling) || w.Purpose == workloads.PurposeLock).
			onlyIf(w.Rate > 0 && w.Steps == nil && w.PartOf == "").
			describe("let %s retry less often, about %.0f times per second", w.Name, rate)
	}
	pause := roundDuration(float64(w.Workers) / max(rate, 0.01))
	setting := patch.Path("think_time")
	if w.Polls() && w.Kind.Accepts("retry_delay") {
		setting = "retry_delay"
	}
	// Workers that outnumber their keys and pause between calls may be waiting for a lock. Without a purpose, that is
	// only a question.
	mayWait := p.is(rule.HotKey) && w.ThinkTime.Mean() > 0 && w.Workers > numKeys(w) && w.Purpose == ""
	return p.onCulprit(set(setting, fmt.Sprintf("exponential(%v)", pause))).
		assumingIf(!p.is(rule.Polling), "the workers of "+w.Name+" only wait for a lock or a change").
		onlyIf(w.ConsumerProtocol() == nil &&
			(p.is(rule.Polling) || mayWait)).
		describe("let the workers of %s pause for about %s between polls", w.Name, inWords(pause))
}

// limitReads returns the settings that limit returns for each read of many elements in w, given its
// command and the number of elements. A read of a whole hash or set is first replaced with the given
// command.
func limitReads(w *scenario.Workload, forHash, forSet string, limit func(command string, elements int) edit) (e edit) {
	replacements := map[string]string{}
	for _, c := range w.Sent() {
		name, elements := nameOf(c), elementsPerOp(w, c)
		switch {
		case named("hgetall hkeys hvals")(c) && cmp.Or(w.Type, "hash") == "hash":
			name, elements = forHash, w.Elements
		case name == "smembers":
			name, elements = forSet, w.Elements
		case !c.TakesCount() || c.Writes():
			continue
		case w.Elements > 0 && c.HasKeys():
			elements = min(elements, w.Elements)
		}
		if limited := limit(name, elements); limited.applies() {
			e = e.plus(limited)
			if name != nameOf(c) {
				replacements[nameOf(c)] = name
			}
		}
	}
	return replaceCommands(w, replacements).plus(e)
}

// elementsPerOp returns the number of elements that one operation of w asks c to visit, over all of its pages.
func elementsPerOp(w *scenario.Workload, c wire.Command) int {
	return int(c.Count(w.CountOf(c))) * w.PagesOf(c)
}

// timeForBurst returns the time over which a burst can be spread so that it still finishes
// before the next one, within the run, and within any limit on its duration.
func (p *problem) timeForBurst(w *scenario.Workload) time.Duration {
	every, end := w.Every.Mean(), p.Warmup+p.Duration
	available := min(every, end-min(*cmp.Or(w.From, &every), end))
	for _, t := range p.outcome.SLO.Thresholds {
		isAboutJob := t.Quantity.Topic == metric.AboutJobs && cmp.Or(t.Quantity.Selector["workload"], w.Name) == w.Name
		if isAboutJob && t.IsUpperBound() {
			available = min(available, time.Duration(t.Limit)*time.Microsecond)
		}
	}
	return roundDuration((available * 3 / 4).Seconds())
}

// pace returns the setting with which each burst of w lasts for the given time.
func (p *problem) pace(w *scenario.Workload, over time.Duration) edit {
	if !w.Kind.Info().Periodic || w.Size < 2 || over <= 0 {
		return edit{}
	}
	if !isJob(w) {
		return set("over", over).also("spread each burst over " + inWords(over))
	}
	limit := roundUp(float64(w.Size) / over.Seconds() / p.LoadFactor())
	return set("rate_limit", fmt.Sprint(limit, "/s")).
		also("limit it to " + text.Count.Short(float64(limit)*p.LoadFactor()) + " keys per second")
}

// isJob reports whether w is a batch job with workers.
func isJob(w *scenario.Workload) bool { return w.Kind.Info().Periodic && w.Workers > 0 }

// scaleWorkers multiplies the number of workers of the culprit, if it is a batch job.
func (p *problem) scaleWorkers(factor float64) edit {
	const maxWorkers = 1000
	w := p.culprit
	n := max(1, min(maxWorkers, int(factor*float64(w.Workers))))
	// If a job keeps to its rate limit, its workers are mostly idle.
	measured := p.outcome.Workload(w.Name)
	keepsPace := !w.Pace().IsZero() && measured != nil && measured.Job != nil &&
		measured.Job.Duration <= 1.1*float64(w.Pace().Mean().Microseconds())
	return p.onCulprit(set("workers", n)).onlyIf(isJob(w) && n != w.Workers && !keepsPace).
		describe("run %s with %s instead of %d", w.Name, text.Plural(n, "worker"), w.Workers)
}

// fewerKeysPerCommand returns the setting with which a batch job sends smaller commands.
func (p *problem) fewerKeysPerCommand(w *scenario.Workload) edit {
	n := max(2, int(p.scaled(float64(min(100, w.KeysPerCommand/10)), 0.25)))
	return set("keys_per_command", n).also(fmt.Sprintf("send %d keys per command", n)).
		onlyIf(w.KeysPerCommand > 2*n && !w.IsAtomic())
}

// smallerCollections splits the biggest collections into parts that are no longer big keys.
func (p *problem) smallerCollections() edit {
	const maxKeys = 5_000_000
	for i := range p.Workloads {
		if w := &p.Workloads[i]; w.Elements > p.culprit.Elements && p.cause.Name(result.WorkloadRef) == "" {
			p.culprit = w
		}
	}
	big := p.culprit
	parts := min(maxShards/max(1, big.Shards), int(p.scaled(float64(max(16, big.Elements/10_000)), 4)))
	// Readers and writers must agree on the keys, so one workload that cannot use the parts rules out the split.
	fixed := p.anyOnCulpritKeys(func(w *scenario.Workload) bool {
		return w.ConsumerProtocol() != nil || w.Kind.Info().Batched || !w.Kind.Accepts("shards") || w.Copies > 1 ||
			w.Pages != nil || sends(w, isScript)
	})
	if big.Elements < bigCollection || parts < 2 || parts*numKeys(big) > maxKeys || fixed {
		return edit{}
	}
	return p.onCulpritKeys(func(w *scenario.Workload) edit { return splitInto(w, parts*max(1, w.Shards)) }).
		describe("split each collection of %s into %s of %s", big.Name, text.Plural(float64(parts), "key"),
			text.Plural(float64(ceilDiv(big.Elements, parts)), "element"))
}

// compressible is the condition of compress-values.
const compressible = "the values compress that well"

// shrinkValues returns the settings that divide the size of w's values by factor.
func shrinkValues(w *scenario.Workload, factor int64) edit {
	e := set("value_size", patch.Bytes(w.ValueSize/factor))
	if w.ValueSizes != nil {
		var sizes []any
		for _, s := range w.ValueSizes {
			sizes = append(sizes, set("bytes", s.Bytes/factor).andIf(s.BytesMax > 0, "bytes_max", s.BytesMax/factor).
				andIf(s.Weight > 0, "weight", s.Weight).patch)
		}
		e = set("value_sizes", sizes)
	}
	return e.andIf(w.StoredSize > 0, "stored_size", w.StoredSize/factor)
}

// boundedScripts divides the work of the culprit's script among calls of a few milliseconds. Unless
// the script visibly works through many elements, only its author knows whether that is possible.
func (p *problem) boundedScripts() edit {
	const targetMicros = 5000 // of one call; a quarter of that after each time that the mitigation falls short
	w := p.culprit
	needed := int(p.longestScriptMicros() / p.scaled(targetMicros, 0.25))
	calls := min(needed, workloads.MaxCommandsPerOp/max(1, w.Shards))
	if calls < 2 || w.Kind.Info().Batched || w.Pages != nil {
		return edit{}
	}
	script, divisible := divideScript(w.Script, calls)
	// The simulator repeats a command for each of its pages, so the whole job does as much work as before.
	e := set("script", script).onlyIf(divisible).
		andIf(w.ScriptTime > 0, "script_time", w.ScriptTime/time.Duration(calls))
	for _, c := range w.Sent() {
		e = e.andIf(e.applies() && isScript(c), entry("pages", nameOf(c)), calls)
	}
	return p.onCulprit(e).assumingIf(!divisible, "the script does not have to be atomic as a whole").
		providedIf(divisible && w.Purpose != workloads.PurposeCache, "the script's work can stop at any point")
}

// longestScriptMicros returns the longest execution time of any script on any node.
func (p *problem) longestScriptMicros() (longest float64) {
	for _, n := range p.outcome.Nodes {
		for _, call := range n.Calls {
			if c, ok := wire.ParseCommand(call.Command); ok && isScript(c) {
				longest = max(longest, call.Longest)
			}
		}
	}
	return longest
}

// divideScript returns the steps of one of the given number of calls that together do the work of script, and reports
// whether any step is smaller than before. Only a step with a count of many elements, such as "zrange 5000", can be.
func divideScript(script []string, calls int) (part []string, isSmaller bool) {
	part = slices.Clone(script)
	for i, step := range part {
		name, count, _ := strings.Cut(step, " ")
		if n, _ := strconv.Atoi(strings.TrimSpace(count)); n >= bigCollection {
			part[i], isSmaller = fmt.Sprint(name, " ", ceilDiv(n, calls)), true
		}
	}
	return part, isSmaller
}

// lighterScript replaces the steps of the culprit's script that visit many elements.
func (p *problem) lighterScript() edit {
	const many = 100
	lighter := map[string]string{"sunionstore": "sadd", "zunionstore": "zadd", "smembers": "scard", "hgetall": "hmget",
		"hkeys": "hlen", "lrange": "llen", "zrange": "zcard", "zrevrange": "zcard", "zrangebyscore": "zcount"}
	w := p.culprit
	script := slices.Clone(w.Script)
	var changes []string
	for i, call := range w.Described().Calls {
		c := call.Command
		if name := lighter[nameOf(c)]; name != "" && w.Elements > many &&
			(!c.TakesCount() || c.Count(call.Count) > many) {
			script[i] = name
			if call.Once {
				script[i] += workloads.Once
			}
			changes = append(changes, c.String()+" with "+strings.ToUpper(name))
		}
	}
	// If the scenario states the script's time, other steps would not change it.
	return p.onCulprit(set("script", script)).onlyIf(changes != nil && w.ScriptTime == 0).
		describe("replace %s in the script of %s", text.List(slices.Compact(changes)), w.Name)
}
