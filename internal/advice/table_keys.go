package advice

import (
	"math"
	"slices"
	"strings"
	"time"

	"hotslot/internal/diagnosis"
	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/sim/client"
	"hotslot/sim/fault"
	"hotslot/workloads"
)

// unevenUse lists the causes that a wide hash tag can be behind.
var unevenUse = causes{diagnosis.HotSlot, diagnosis.HotKey, diagnosis.Imbalance, diagnosis.SlowCommand, diagnosis.Burst,
	diagnosis.BigValues, diagnosis.Bandwidth,
	diagnosis.BandwidthCredits, diagnosis.OutOfMemory, diagnosis.Eviction}

var keyMitigations = []mitigation{{
	name:     "remove-hash-tag",
	fixes:    unevenUse,
	when:     "many keys share a hash tag, and no script, transaction or atomic command depends on it",
	change:   "remove the hash tag",
	tradeOff: "the keys have to be renamed, and can no longer be used together in a script or transaction",
	apply: eachCulprit(func(p *problem) edit {
		tag, users := p.wideTag()
		return p.eachWorkload(func(w *scenario.Workload) edit {
			return renameKeys(w, func(name string) string { return strings.Replace(name, "{"+tag+"}", tag, 1) }).
				andIf(w.SameSlot, "same_slot", false).andIf(p.neverSplits(w), "split", "per-node").
				onlyIf(slices.Contains(users, w))
		}).onlyIf(!slices.ContainsFunc(users, needsTag)).describe("remove the {%s} hash tag", tag)
	}),
}, {
	name:     "narrow-hash-tag",
	fixes:    unevenUse,
	when:     "many keys share a hash tag, but each operation uses only the keys of one entity",
	change:   "give each entity its own hash tag",
	tradeOff: "the keys have to be renamed, and a script or transaction can then use the keys of only one entity",
	apply: eachCulprit(func(p *problem) edit {
		tag, users := p.wideTag()
		if !slices.ContainsFunc(users, needsTag) || slices.ContainsFunc(users, mixesEntities) {
			return edit{}
		}
		return p.eachWorkload(func(w *scenario.Workload) edit {
			return renameKeys(w, func(name string) string {
				return strings.Replace(keyNumber.ReplaceAllString(name, ""), "{"+tag+"}", "{"+tag+":%d}", 1)
			}).onlyIf(slices.Contains(users, w))
		}).describe("replace the {%s} hash tag with one tag per entity, {%[1]s:ID}", tag)
	}),
}, {
	name:   "split-hash-tag",
	fixes:  unevenUse,
	when:   "many keys share a hash tag, and operations use several of them together",
	change: "divide the keys among three hash tags per primary, and keep each operation within one tag",
	tradeOff: "a script or transaction can use the keys of only one tag, and a queue becomes several with " +
		"no order between them",
	apply: eachCulprit(func(p *problem) edit {
		const perPrimary = 3
		tag, users := p.wideTag()
		tags := perPrimary * p.Cluster.Primaries
		tooFewKeys := func(w *scenario.Workload) bool {
			return w.KeyPattern == "" || w.Count < tags || w.Kind.Info().Batched && numKeys(w) < 4*tags*w.Size
		}
		if slices.ContainsFunc(users, tooFewKeys) || !slices.ContainsFunc(users, mixesEntities) {
			return edit{}
		}
		return p.eachWorkload(func(w *scenario.Workload) edit {
			return set("keys", strings.Replace(w.KeyPattern, "{"+tag+"}", "{%t}", 1)).
				and("tags.template", placeholder.ReplaceAllString(tag, "")+"-%d").and("tags.per_primary", perPrimary).
				andIf(w.Kind.Info().Batched, "same_slot", true).onlyIf(slices.Contains(users, w))
		}).describe("split the {%s} hash tag into %d tags, and keep each operation within one of them", tag, tags)
	}),
}, {
	name: "even-slots",
	fixes: causes{diagnosis.UnevenSlots, diagnosis.Imbalance, diagnosis.OutOfMemory, diagnosis.Eviction,
		diagnosis.Bandwidth},
	when:   "the primaries own different numbers of slots",
	change: "give every primary the same number of slots",
	apply: func(p *problem) edit {
		return set("cluster.slots", "").
			reachedBy(p.migrationEvent(0, set("do", "rebalance").and("use_empty_primaries", true))).
			onlyIf(len(p.Cluster.Slots) > 0).
			plus(p.eachEvent(func(e *fault.Event) edit {
				plans := slices.Contains(e.Do.Action().Settings, "planner")
				return set("planner", "fair").onlyIf(plans && p.is(diagnosis.UnevenSlots, diagnosis.Imbalance))
			}))
	},
}, {
	name:  "balance-slots",
	fixes: causes{diagnosis.Imbalance, diagnosis.HotKey, diagnosis.HotSlot},
	eases: causes{diagnosis.SlowCommand, diagnosis.BigValues, diagnosis.FanOut},
	when: "another placement of the slots would relieve the busiest primary, " +
		"and no slot alone takes more than 70% of one",
	change:   "move slots between primaries to even out their load",
	tradeOff: "the placement has to be revisited when other keys become busy",
	apply:    (*problem).balanceSlots,
}, {
	name:   "sharded-counter",
	fixes:  causes{diagnosis.HotKey, diagnosis.HotSlot},
	when:   "the hot key is a counter that is mostly written",
	change: "split the counter across 16 keys",
	tradeOff: "a read has to sum all the keys, and INCR no longer returns the total, " +
		"so it cannot assign IDs or enforce an exact limit",
	apply: eachCulprit(func(p *problem) edit {
		w := p.culprit
		shards := int(p.scaled(16, 4)) * max(1, w.Shards)
		return p.onCulprit(set("shards", shards).andIf(w.SameSlot, "same_slot", false)).
			onlyIf(w.Kind == workloads.KindCounter && readShare(w) < 0.5 && shards <= maxShards &&
				p.Cluster.Primaries > 1).
			describe("split %s across %d keys", w.Key, shards)
	}),
}, {
	name:     "more-queues",
	fixes:    causes{diagnosis.HotKey, diagnosis.HotSlot, diagnosis.SlowCommand, diagnosis.Imbalance},
	when:     "the busy keys are job queues, and there are fewer than four per primary",
	change:   "split each queue into several, each with its own hash tag",
	tradeOff: "jobs are no longer taken in one order",
	apply: func(p *problem) edit {
		consumers := 0
		for i := range p.Workloads {
			if w := &p.Workloads[i]; w.ConsumerProtocol() != nil && sharesKeys(w, p.culprit) {
				if w.FansOut() || w.Kind.Info().Batched { // Each reader would get only a part of the entries.
					return edit{}
				}
				consumers = max(w.Consumers, w.Workers)
			}
		}
		shards := min(consumers, 4*p.Cluster.Primaries) / numKeys(p.culprit)
		return p.onCulpritKeys(func(*scenario.Workload) edit { return set("shards", shards) }).
			onlyIf(shards > max(1, p.culprit.Shards) && p.Cluster.Primaries > 1).
			describe("split each queue of %s into %d, each with its own hash tag", p.culprit.Name, shards)
	},
}, {
	name:  "replica-reads",
	fixes: causes{diagnosis.HotKey, diagnosis.Load, diagnosis.Imbalance, diagnosis.Replication},
	eases: causes{diagnosis.HotSlot, diagnosis.Burst, diagnosis.SlowCommand, diagnosis.BigValues,
		diagnosis.Bandwidth, diagnosis.BandwidthCredits},
	when:     "the busy workload is read-heavy, and some nodes of its shards serve no reads",
	change:   "spread reads over the primary and the replicas of each shard",
	tradeOff: "a read can miss a recent write; " + staleCaveat,
	risk:     "the overload returns while a node of the shard is down",
	apply: func(p *problem) edit {
		return p.readFromAllNodes().onlyIf(isReadHeavy(p.culprit) && p.Cluster.Replicas.Max() > 0)
	},
}, {
	name: "local-cache",
	fixes: causes{diagnosis.HotKey, diagnosis.BigValues, diagnosis.SlowCommand, diagnosis.Bandwidth,
		diagnosis.BandwidthCredits},
	eases: causes{diagnosis.HotSlot, diagnosis.Load, diagnosis.Imbalance, diagnosis.Burst},
	when: "the busy workload reads whole values or ranges, some of its keys stand out, " +
		"and the clients have no cache",
	change:   "cache values in each client process",
	tradeOff: "a read can return a value that is as old as the TTL; " + staleCaveat,
	apply: func(p *problem) edit {
		ttl := p.cacheTTL()
		// With an even load, a cache would work only because scenarios have fewer keys than production.
		isEven := p.is(diagnosis.Load, diagnosis.Imbalance, diagnosis.Burst) && !isSkewed(p.culprit) &&
			numKeys(p.culprit) > hottestKeys
		return set("client.cache.entries", 10_000).and("client.cache.ttl", ttl).
			andIf(ttl >= time.Second, "client.cache.jitter", 0.5). // or all processes refill at once
			andIf(p.strength > 0, "client.cache.coalesce", "wait").
			onlyIf(slices.ContainsFunc(p.culprits(), isCacheable) && !isEven && p.Client.Cache.Entries == 0).
			describe("cache values in each client process for about %s", inWords(ttl))
	},
}, {
	name:     "key-copies",
	fixes:    causes{diagnosis.HotKey},
	eases:    causes{diagnosis.BigValues, diagnosis.Bandwidth},
	when:     "a few keys are read-heavy, and every write replaces the whole value",
	change:   "keep several copies of the hottest keys in different slots",
	tradeOff: "a write has to update every copy, and the copies can briefly differ; " + staleCaveat,
	apply: eachCulprit(func(p *problem) edit {
		w := p.culprit
		copies, all := int(p.scaled(8, 3))*max(1, w.Copies), w.Count <= hottestKeys
		fixed := p.anyOnCulpritKeys(func(w *scenario.Workload) bool {
			return !w.Kind.Accepts("copies") || isAtomic(w) || w.Shards > 1 ||
				w.ConsumerProtocol() != nil || w.Size*copies > maxShards ||
				w.StoredBytes() > maxCopiedBytes ||
				slices.ContainsFunc(w.Executed(), updatesInPlace)
		})
		return p.onCulpritKeys(func(*scenario.Workload) edit {
			return set("copies", copies).andIf(!all, "copied_keys", hottestKeys)
		}).
			onlyIf(isReadHeavy(w) && !fixed && (all || isSkewed(w)) && p.Cluster.Primaries > 1).
			describe("keep %d copies of %s, and read from a random one", copies, p.hottestKeysName())
	}),
}, {
	name: "split-key",
	fixes: causes{diagnosis.HotKey, diagnosis.HotSlot, diagnosis.Imbalance, diagnosis.OutOfMemory,
		diagnosis.Eviction},
	when:     "a few keys are written often or hold collections, and are not locks",
	change:   "split the hottest keys into 16 keys each, in different slots",
	tradeOff: "order and atomicity hold only within one key, and a read of the whole value has to visit all of them",
	apply:    eachCulprit((*problem).splitKey),
}, {
	name:     "buffered-counter",
	fixes:    causes{diagnosis.HotKey, diagnosis.HotSlot},
	when:     "the hot key is a counter that is mostly written",
	change:   "add up increments in each client process, and send the total every 10 ms",
	tradeOff: "an increment no longer returns the total, so it cannot assign IDs or enforce an exact limit",
	risk:     "a client that crashes loses the increments in its buffer",
	apply: eachCulprit(func(p *problem) edit {
		w, interval := p.culprit, roundDuration(p.scaled(0.01, 10))
		increments := w.Kind == workloads.KindCounter && readShare(w) < 0.5 || shareOf(w, named("incr incrby")) > 0.5
		isPaced := w.Workers == 0 || w.ThinkTime.Mean() > 0
		return p.onCulprit(set("flush_interval", interval)).
			onlyIf(increments && isPaced && w.FlushInterval == 0 && w.QueueRate == 0 && w.WaitReplicas == 0).
			describe("add up increments in each client process, and send the total every %s", inWords(interval))
	}),
}, {
	name:     "no-key-copies",
	fixes:    causes{diagnosis.Load, diagnosis.Imbalance, diagnosis.SplitBatches, diagnosis.OutOfMemory},
	when:     "the busy workload keeps copies of its keys",
	change:   "stop copying keys",
	tradeOff: "a key that becomes hot again is served by one node",
	apply: func(p *problem) edit {
		return p.onCulpritKeys(func(w *scenario.Workload) edit {
			return set("copies", 1).andIf(w.CopiedKeys > 0, "copied_keys", 0).onlyIf(w.Copies > 1)
		})
	},
}}

const (
	hottestKeys    = 10               // number of keys that are copied or split if a workload has many
	maxCopiedBytes = 1e6              // size of the largest value that is worth copying
	maxShards      = 4096             // most shards of a key, and most keys in a batch
	maxCacheTTL    = 10 * time.Second // longest time for which a local cache is assumed to be acceptable
)

// splitKey divides the culprit's hottest keys among several slots.
func (p *problem) splitKey() edit {
	w := p.culprit
	all := w.Count <= hottestKeys
	if p.is(diagnosis.OutOfMemory, diagnosis.Eviction) && (!all || w.Elements < bigCollection) {
		return edit{} // Only a few big collections can fill one node and not the others.
	}
	parts := int(p.scaled(16, 4))
	if shareOf(w, workloads.SpansShards) > 1.0/16 { // Every part adds to the cost of these reads.
		parts = min(16, (1+p.strength)*p.Cluster.Primaries)
	}
	fixed := p.anyOnCulpritKeys(func(w *scenario.Workload) bool {
		return w.ConsumerProtocol() != nil || !w.Kind.Accepts("keys") || w.Copies > 1 ||
			w.Polls() || parts*w.Shards > maxShards ||
			slices.ContainsFunc(w.Executed(), named("setnx keys scan publish spublish"))
	})
	// A script or a batch sees only one part, and only the application knows whether that will do.
	partial := p.anyOnCulpritKeys(func(w *scenario.Workload) bool {
		return sends(w, isScript) || w.Kind.Info().Batched
	})
	return p.onCulpritKeys(func(w *scenario.Workload) edit {
		return splitInto(w, parts).andIf(!all, "sharded_keys", hottestKeys)
	}).
		assumingIf(partial, "the data or the rate limit can be divided into independent parts").
		onlyIf(!fixed && (readShare(w) < 0.8 || w.Elements > 0) && p.Cluster.Primaries > 1 &&
			(all || isSkewed(w) && w.Kind.Accepts("sharded_keys") && w.Elements == 0 && p.is(diagnosis.HotKey))).
		describe("split %s into %d keys in different slots", p.hottestKeysName(), parts*max(1, w.Shards))
}

// splitInto returns the settings that divide each key of w, and its data, into the given number of
// parts.
func splitInto(w *scenario.Workload, parts int) edit {
	return set("shards", parts*max(1, w.Shards)).andIf(w.Elements > 0, "elements", ceilDiv(w.Elements, parts)).
		andIf(w.Elements > 0 && w.StoredSize > 0, "stored_size", w.StoredSize/int64(parts))
}

// readFromAllNodes returns the setting that spreads reads over primaries and replicas, or
// the zero edit if they already are.
func (p *problem) readFromAllNodes() edit {
	if p.Proxy.Pods > 0 {
		return set("proxy.read_from", "any")
	}
	return set("client.read_from", "any").onlyIf(p.Client.ReadFrom != client.FromAny)
}

// hottestKeysName describes the keys that are copied or split.
func (p *problem) hottestKeysName() string {
	switch w := p.culprit; {
	case numKeys(w) == 1 && len(keyNames(w)) == 1:
		return keyIndex.ReplaceAllString(keyNames(w)[0], "0")
	case w.Count <= hottestKeys:
		return "each key of " + w.Name
	}
	return "each of the ten hottest keys of " + p.culprit.Name
}

// isSkewed reports whether the first keys of w are much more popular than the rest.
func isSkewed(w *scenario.Workload) bool {
	return !slices.Contains([]string{"", "uniform", "sequential", "latest", "scrambled-zipf", "gaussian"},
		w.Popularity.Kind)
}

// mixesEntities reports whether an operation of w can use keys with different numbers.
func mixesEntities(w *scenario.Workload) bool { return !groupsByNumber(w) }

// needsTag reports whether w relies on some of its keys being in the same slot. A script
// with one key usually works on related keys as well.
func needsTag(w *scenario.Workload) bool {
	return isAtomic(w) || sends(w, isScript) || w.BatchSize() > 1 && groupsByNumber(w) ||
		w.Kind.Accepts("protocol") && w.Protocol != "list"
}

// neverSplits reports whether w sends multi-key commands as they are, even if their keys are
// in different slots.
func (p *problem) neverSplits(w *scenario.Workload) bool {
	return w.BatchSize() > 1 &&
		(w.Split == client.SplitNone || w.Split == "" && p.Client.Split == client.SplitNone)
}

// cacheTTL returns the TTL for a local cache: 100 ms, or for a few keys, long enough for
// each process to read each of them 20 times.
func (p *problem) cacheTTL() time.Duration {
	w, seconds := p.culprit, 0.1
	needed := 20 * float64(p.Client.Processes*numKeys(w)) / p.rateOf(w)
	if numKeys(w) <= hottestKeys && needed > seconds {
		seconds = math.Ceil(needed)
	}
	if p.strength > 1 {
		seconds *= 10
	}
	return min(roundDuration(seconds), maxCacheTTL)
}

// isOnReplica reports whether the node that the cause affects most started as a replica.
func (p *problem) isOnReplica() bool {
	nodes := p.cause.Refs(result.NodeRef)
	return len(nodes) > 0 && nodes[0].ID >= p.Cluster.Primaries
}
