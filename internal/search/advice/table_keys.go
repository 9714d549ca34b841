package advice

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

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

var keyMitigations = []mitigation{{
	name:     "remove-hash-tag",
	relieves: resources{resource.NodeCPU, resource.Link, resource.Memory},
	when:     "many keys share a hash tag, and no script, transaction or atomic command depends on it",
	change:   "remove the hash tag",
	tradeOff: "the keys have to be renamed, and can no longer be used together in a script or transaction",
	apply: eachCulprit(func(p *problem) edit {
		tag, users := p.wideTag()
		return p.eachWorkload(func(w *scenario.Workload) edit {
			return renameKeys(w, func(name string) string { return strings.Replace(name, "{"+tag+"}", tag, 1) }).
				andIf(w.BatchesByTag(), "same_slot", false).
				alsoIf(w.BatchSize() > 1, "split", "per-node",
					"split each batch of "+w.Name+" by slot, with one pipeline to each node").
				onlyIf(slices.Contains(users, w))
		}).onlyIf(!slices.ContainsFunc(users, needsTag)).describe("remove the {%s} hash tag", tag)
	}),
}, {
	name:     "narrow-hash-tag",
	relieves: resources{resource.NodeCPU, resource.Link, resource.Memory},
	when:     "many keys share a hash tag, but each operation uses only the keys of one entity",
	change:   "give each entity its own hash tag",
	tradeOff: "the keys have to be renamed, and a script or transaction can then use the keys of only one entity",
	apply: eachCulprit(func(p *problem) edit {
		tag, users := p.wideTag()
		// A tag that nobody needs is left to remove-hash-tag, and one that spans entities to split-hash-tag.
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
	name:     "split-hash-tag",
	relieves: resources{resource.NodeCPU, resource.Link, resource.Memory},
	when:     "many keys share a hash tag, and operations use several of them together",
	change:   "divide the keys among three hash tags per primary, and keep each operation within one tag",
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
		}).providedIf(p.culprit.Purpose != workloads.PurposeQueue,
			"no operation needs keys with two of the tags").
			describe("split the {%s} hash tag into %d tags, and keep each operation within one of them", tag, tags)
	}),
}, {
	name:     "spread-tags",
	relieves: resources{resource.NodeCPU, resource.Link, resource.Memory},
	when:     "a workload has a few numbered hash tags for each primary, which land on the primaries by chance",
	change:   "choose the hash tags so that every primary gets the same number of them",
	tradeOff: "the keys have to be renamed; simulate slot --tags finds such tags",
	apply: func(p *problem) edit {
		const manyPerPrimary = 100 // Chance spreads that many evenly enough.
		tags, primaries := p.culprit.Tags.Count, p.Cluster.Primaries
		perPrimary := ceilDiv(tags, primaries)
		return p.onCulpritKeys(func(*scenario.Workload) edit {
			return set("tags", patch.Set("template", "%d").Set("per_primary", perPrimary))
		}).onlyIf(p.canSpread() && primaries > 1 && tags >= primaries && perPrimary < manyPerPrimary).
			describe("choose %d hash tags so that every primary gets %d", perPrimary*primaries, perPrimary)
	},
}, {
	name:     "even-slots",
	relieves: resources{resource.NodeCPU, resource.Link, resource.Memory},
	when:     "the primaries own different numbers of slots",
	change:   "give every primary the same number of slots",
	tradeOff: notMoved,
	apply: func(p *problem) edit {
		return set("cluster.slots", "").
			onlyIf(len(p.Cluster.Slots) > 0 && !p.Cluster.HasPlacementRule()).
			plus(p.eachEvent(func(e *fault.Event) edit {
				plans := slices.Contains(e.Do.Action().Settings, "planner")
				return set("planner", "fair").onlyIf(plans && p.is(rule.UnevenSlots, rule.Imbalance))
			}))
	},
}, {
	name:     "balance-slots",
	relieves: resources{resource.NodeCPU},
	when: "another placement of the slots would relieve the busiest primary, " +
		"and no slot alone takes more than 70% of one",
	change:   "move slots between primaries to even out their load",
	tradeOff: "the placement has to be revisited when other keys become busy; " + notMoved,
	apply: func(p *problem) edit {
		return p.balanceSlots().providedIf(p.isBurst(), "every burst goes to the same slots")
	},
}, {
	name:         "own-shard",
	relieves:     resources{resource.NodeCPU},
	isGeneric:    true,
	when:         "one primary can serve the hottest slot, and at least 10% of its primary's load is from other slots",
	change:       "add a shard, so that the hot key or hash tag has one to itself",
	tradeOff:     "the slot still cannot outgrow one primary; " + notMoved,
	addsCapacity: true,
	apply:        (*problem).isolateSlot,
}, {
	name:     "sharded-counter",
	relieves: resources{resource.NodeCPU},
	when:     "the hot key is a counter that is mostly written",
	change:   "split the counter across as few keys as will do, on different primaries",
	tradeOff: "a read has to sum all the keys, and INCR no longer returns the total, " +
		"so it cannot assign IDs or enforce an exact limit",
	apply: eachCulprit((*problem).splitCounter),
}, {
	name:     "more-queues",
	relieves: resources{resource.NodeCPU},
	when:     "the busy keys are job queues, and there are fewer than four per primary",
	change:   "split each queue into several, each with its own hash tag",
	tradeOff: "jobs are no longer taken in one order",
	apply: func(p *problem) edit {
		consumers := 0
		for i := range p.Workloads {
			if w := &p.Workloads[i]; w.ConsumerProtocol() != nil && w.Overlaps(&p.culprit.Spec) {
				if w.FansOut() || w.Kind.Info().Batched { // Each reader would get only a part of the entries.
					return edit{}
				}
				consumers = max(w.Consumers, w.Workers)
			}
		}
		// Each queue needs a consumer of its own.
		shards := min(consumers/numKeys(p.culprit), p.parts())
		return p.onCulpritKeys(func(w *scenario.Workload) edit { return p.spreadOver(w, shards) }).
			onlyIf(shards > 1 && numKeys(p.culprit) < 4*p.Cluster.Primaries && p.Cluster.Primaries > 1).
			providedIf(p.culprit.Purpose != workloads.PurposeQueue, "the jobs do not depend on their order").
			describe("split each queue of %s into %s", p.culprit.Name, p.describeParts(shards, "queue"))
	},
}, {
	name:     "replica-reads",
	relieves: resources{resource.NodeCPU, resource.Link},
	when:     "the busy workload is read-heavy, and some nodes of its shards serve no reads",
	change:   "spread reads over the primary and the replicas of each shard",
	tradeOff: "a read can miss a recent write, and the problem returns while a node of the shard is down",
	apply: func(p *problem) edit {
		return p.readFromAllNodes().onlyIf(isReadHeavy(p.culprit) && p.Cluster.Replicas.Max() > 0)
	},
}, {
	name:     "replica-only-reads",
	relieves: resources{resource.NodeCPU, resource.Link},
	when:     "the busy workload is read-heavy, and the primaries have other work as well",
	change:   "read only from replicas",
	tradeOff: "a read can miss a recent write, and the problem returns while a replica is down",
	apply: func(p *problem) edit {
		// Otherwise the primaries would sit idle, while replica-reads uses them too.
		hasOtherWork := len(p.Workloads) > 1 || p.culprit.ReadShare() < 1
		return p.readFrom(client.FromReplica).
			onlyIf(isReadHeavy(p.culprit) && hasOtherWork && p.Cluster.Replicas.Max() > 0 && p.Proxy.Pods == 0)
	},
}, {
	name:     "local-cache",
	relieves: resources{resource.NodeCPU, resource.Link, resource.ClientCPU},
	when: "the busy workload reads whole values or ranges, some of its keys stand out, " +
		"and it has no local cache",
	change:   "cache values in each client process",
	tradeOff: "a read can return a value that is as old as the TTL plus its jitter, even after the caller's own write",
	apply: func(p *problem) edit {
		ttl := p.cacheTTL()
		const entries = 10_000
		settings := set("cache.entries", entries).and("cache.ttl", ttl).
			alsoIf(ttl >= time.Second, "cache.jitter", 0.5, "vary that time at random") // or all refill at once
		e := p.onReaders(func(w *scenario.Workload) edit {
			coalesces := p.strength > 0 || p.CacheOf(w).Coalesces()
			return settings.alsoIf(coalesces, "cache.coalesce", "wait", "merge concurrent misses of a key").
				onlyIf(isCacheable(w) && p.CacheOf(w).Entries == 0)
		})
		values := "the values"
		if numKeys(p.culprit) > entries {
			values = "up to " + text.Plural(entries, "value")
		}
		return e.onlyIf(p.hasKeysToCache()).describe("cache %s in each client process for %s", values, inWords(ttl))
	},
	perProcess: true,
}, {
	name:     "key-copies",
	relieves: resources{resource.NodeCPU, resource.Link},
	when:     "a few keys are read-heavy, and every write replaces the whole value",
	change:   "keep several copies of the hottest keys in different slots",
	tradeOff: "a write has to update every copy, and the copies can briefly differ",
	apply: eachCulprit(func(p *problem) edit {
		w := p.culprit
		copies, all := int(p.scaled(8, 3))*max(1, w.Copies), w.Count <= hottestKeys
		fixed := p.anyOnCulpritKeys(func(w *scenario.Workload) bool {
			return !w.Kind.Accepts("copies") || w.IsAtomic() || w.Shards > 1 ||
				w.ConsumerProtocol() != nil || w.Size*copies > maxShards ||
				w.StoredBytes() > maxCopiedBytes ||
				slices.ContainsFunc(w.Executed(), updatesInPlace)
		})
		return p.onCulpritLayout(func(user *scenario.Workload) edit {
			return set("copies", copies).andIf(!all, "copied_keys", numHotKeys(w)).plus(inOwnSlots(user))
		}).
			onlyIf(isReadHeavy(w) && !fixed && (all || isSkewed(w)) && p.Cluster.Primaries > 1).
			describe("keep %d copies of %s, and read from a random one", copies, p.hottestKeysName())
	}),
}, {
	name:     "split-key",
	relieves: resources{resource.NodeCPU, resource.Memory},
	when:     "a few keys are written often or hold collections, and no command such as SETNX needs the whole key",
	change:   "split the hottest keys into as few keys as will do, on different primaries",
	tradeOff: "order, atomicity and any limit hold only within one key, " +
		"and a read of the whole value has to visit all of them",
	apply: eachCulprit((*problem).splitKey),
}, {
	name:     "reject-locally",
	relieves: resources{resource.NodeCPU},
	when:     "the workload of the hot key declares a `limit`",
	change:   "once a caller is over its limit, refuse its requests in the client until the window ends",
	tradeOff: "refused requests are no longer counted in Redis",
	apply: eachCulprit(func(p *problem) edit {
		w := p.culprit
		return p.onCulprit(set("reject_locally", true)).onlyIf(w.Limit > 0 && !w.RejectLocally && isPaced(w))
	}),
	perProcess: true,
}, {
	name:     "split-quota",
	relieves: resources{resource.NodeCPU},
	when:     "the hot key is a rate limiter",
	change:   "split the key, and give each part an equal share of the limit",
	tradeOff: "the limit becomes approximate: some requests are rejected slightly before the limit is reached",
	apply: eachCulprit(func(p *problem) edit {
		e := p.splitKey().plus(p.splitCounter())
		independent := p.onCulpritKeys(func(w *scenario.Workload) edit {
			return set("independent_shards", true).onlyIf(e.applies() && w.Kind.Accepts("independent_shards"))
		})
		return e.plus(independent).describe("split %s into %s, each with an equal share of the limit",
			p.hottestKeysName(), p.describeParts(p.parts(), "key")).
			onlyIf(p.culprit.Purpose == workloads.PurposeRateLimiter)
	}),
}, {
	name:     "buffered-counter",
	relieves: resources{resource.NodeCPU},
	when:     "the hot key often gets INCR, INCRBY, HINCRBY, ZINCRBY or PFADD",
	change:   "add up increments in each client process, and send the total every 10 ms",
	tradeOff: "an increment no longer returns the total, and a client that crashes loses its buffer",
	apply: eachCulprit(func(p *problem) edit {
		w, interval := p.culprit, roundDuration(p.scaled(0.01, 10))
		increments := w.Kind == workloads.KindCounter && w.ReadShare() < 0.5 ||
			w.ShareOf(wire.Command.Accumulates) >= notableShare
		return p.onCulprit(set("flush_interval", interval)).
			// A buffered write takes no time, so workers that never pause would loop without end.
			onlyIf(increments && w.BatchSize() == 1 && isPaced(w) &&
				!w.BuffersWrites() && w.WaitReplicas == 0).
			describe("add up increments in each client process, and send the total every %s", inWords(interval))
	}),
	perProcess: true,
}}

const (
	hottestKeys    = 10               // number of keys that are copied or split if a workload has many
	maxCopiedBytes = 1e6              // size of the largest value that is worth copying
	largeValue     = 1000             // size from which a value is worth compressing or caching
	maxShards      = 4096             // most shards of a key, and most keys in a batch
	maxCacheTTL    = 10 * time.Second // longest time for which a local cache is assumed to be acceptable
)

// splitCounter divides the culprit, if it is a counter, among several slots.
func (p *problem) splitCounter() edit {
	w := p.culprit
	shards := p.parts()
	return p.onCulpritLayout(func(user *scenario.Workload) edit { return p.spreadOver(user, shards) }).
		onlyIf(w.Kind == workloads.KindCounter && w.ReadShare() < 0.5 && p.Cluster.Primaries > 1).
		describe("split %s into %s", w.Key, p.describeParts(shards, "key"))
}

// splitKey divides the culprit's hottest keys among several slots.
func (p *problem) splitKey() edit {
	w := p.culprit
	all := w.Count <= hottestKeys
	if p.strains(resource.Memory) && (!all || w.Elements < bigCollection) {
		return edit{} // Only a few big collections can fill one node and not the others.
	}
	if p.is(rule.SlowCommand) {
		return edit{} // It is the size of the parts that matters then, which smaller-collections chooses.
	}
	parts := p.parts()
	fixed := p.anyOnCulpritKeys(func(w *scenario.Workload) bool {
		return w.ConsumerProtocol() != nil || !w.Kind.Accepts("keys") || w.Copies > 1 ||
			slices.ContainsFunc(w.Executed(), named("setnx msetnx keys scan publish spublish"))
	})
	// A script sees only one part, and only the application knows whether that will do.
	partial := p.anyOnCulpritKeys(func(w *scenario.Workload) bool { return sends(w, isScript) })
	// A read of a split string has to visit every part, so splitting one that is mostly read adds load.
	const mostlyRead = 0.8
	gainsFromSplit := w.ReadShare() < mostlyRead || w.Elements > 0
	canSplitHottest := isSkewed(w) && w.Kind.Accepts("sharded_keys") && w.Elements == 0 && p.is(rule.HotKey)
	return p.onCulpritKeys(func(user *scenario.Workload) edit {
		// A user of the very same keys may state their size too, which the split divides.
		return p.spreadOver(user, parts).andIf(!all, "sharded_keys", numHotKeys(w)).
			onlyIf(p.decidesLayout(user) || user.HasSameKeys(&w.Spec))
	}).
		assumingIf(partial && w.Purpose != workloads.PurposeRateLimiter,
			"each script needs only one part of the data").
		onlyIf(!fixed && gainsFromSplit && p.Cluster.Primaries > 1 && (all || canSplitHottest)).
		describe("split %s into %s", p.hottestKeysName(), p.describeParts(parts, "key"))
}

// parts returns the number of keys to split a hot key into. It starts with the fewest that could take the
// load, and ends with one for each primary. If the number of primaries may yet change, it is generous.
func (p *problem) parts() int {
	switch {
	case !p.canSpread(): // The parts land on primaries at random, so it takes many to even out the load.
		return min(maxShards, int(p.scaled(16, 4))*max(1, p.culprit.Shards))
	case !p.isSized:
		return min(maxShards, int(p.scaled(float64(max(8, p.Cluster.Primaries, 2*p.culprit.Shards)), 2)))
	case p.strength == maxStrength || p.culprit.Shards > 1:
		return p.Cluster.Primaries
	}
	fewest := max(2, math.Ceil(slices.Max(demands(p.outcome))/targetUtilization))
	return min(p.Cluster.Primaries, int(p.scaled(fewest, 2)))
}

// canSpread reports whether the names of a key's parts can be chosen to suit the primaries.
func (p *problem) canSpread() bool {
	return p.isCluster() && len(p.Cluster.Slots) == 0 && !p.Cluster.HasPlacementRule()
}

// spreadOver is like splitInto, but puts the parts on different primaries if it can.
func (p *problem) spreadOver(w *scenario.Workload, parts int) edit {
	return set("spread", true).
		tradeOffIf(p.isSized, "the names must hash to different primaries, and simulate slot --tags finds such names").
		onlyIf(p.canSpread()).plus(splitInto(w, parts)).plus(inOwnSlots(w))
}

// inOwnSlots returns the setting that lets the shards or copies of w leave the slot of their key, if they need one.
func inOwnSlots(w *scenario.Workload) edit {
	return set("same_slot", false).
		tradeOffIf(w.HasTag(), "the new keys cannot be in a script or transaction with others of the old hash tag").
		onlyIf((w.HasTag() || w.SameSlot != nil && *w.SameSlot) && !w.BatchesByTag())
}

// describeParts describes the result of spreadOver. The noun says what each part is.
func (p *problem) describeParts(parts int, noun string) string {
	switch {
	case !p.canSpread():
		return fmt.Sprintf("%d %ss in different slots", parts, noun)
	case !p.isSized:
		return fmt.Sprintf("%d %ss spread evenly over the primaries", parts, noun)
	case parts == p.Cluster.Primaries:
		return "one " + noun + " per primary"
	}
	return fmt.Sprintf("%d %ss on different primaries", parts, noun)
}

// splitInto returns the settings that divide each key of w, and its data, into the given total number of parts.
func splitInto(w *scenario.Workload, parts int) edit {
	old := max(1, w.Shards)
	return set("shards", parts).andIf(w.Elements > 0, "elements", ceilDiv(w.Elements*old, max(1, parts))).
		andIf(w.Elements > 0 && w.StoredSize > 0, "stored_size", ceilDiv(int(w.StoredSize)*old, max(1, parts)))
}

// isPaced reports whether the rate of w is bounded even if its operations take no time.
func isPaced(w *scenario.Workload) bool { return w.Workers == 0 || w.ThinkTime.Mean() > 0 }

// readFromAllNodes returns the setting that spreads reads over primaries and replicas, or
// the zero edit if they already are.
func (p *problem) readFromAllNodes() edit {
	if p.Proxy.Pods > 0 {
		return set("proxy.read_from", "any").onlyIf(!p.anyWorkload(scans)) // A client cannot choose the node.
	}
	return p.readFrom(client.FromAny)
}

// A cursor is valid only on the node that returned it. The simulated client keeps the pages of an
// operation on one node, but a client library routes each of them anew.
const pinnedCursors = "all pages of a scan go to the same node"

func scans(w *scenario.Workload) bool { return sends(w, wire.Command.HasCursor) }

// readFrom returns the settings for a policy that reads from replicas. It leaves out the workloads that already
// use the policy, or that need what is not modeled on replicas: tracking, and readers that block.
func (p *problem) readFrom(policy client.ReadFrom) edit {
	return p.onReaders(func(w *scenario.Workload) edit {
		return set("read_from", string(policy)).assumingIf(scans(w), pinnedCursors).
			onlyIf(isReadHeavy(w) && p.ReadFromOf(w) != policy && !p.CacheOf(w).Tracks() && !w.FansOut())
	})
}

// numHotKeys returns how many keys to copy or split in a workload that has many.
func numHotKeys(w *scenario.Workload) int {
	if w.Popularity.Kind == "hot-key" && w.WritePopularity == nil && len(w.Fields) == 0 {
		return 1
	}
	return hottestKeys
}

// hottestKeysName describes the keys that are copied or split.
func (p *problem) hottestKeysName() string {
	switch w := p.culprit; {
	case numKeys(w) == 1 && len(keyNames(w)) == 1:
		return keyIndex.ReplaceAllString(keyNames(w)[0], "0")
	case w.Count <= hottestKeys:
		return "each key of " + w.Name
	case numHotKeys(w) == 1:
		return "the hot key of " + w.Name
	}
	return "each of the ten hottest keys of " + p.culprit.Name
}

// hasKeysToCache reports whether some keys of the culprit stand out by their popularity or their size. Otherwise a
// cache would work only because scenarios have fewer keys than production.
func (p *problem) hasKeysToCache() bool {
	w := p.culprit
	isNamed := p.cause.Name(result.KeyRef) != "" || p.cause.Name(result.SlotRef) != ""
	return isNamed || isSkewed(w) || numKeys(w) <= hottestKeys ||
		meanValueSize(w)*int64(max(1, w.Elements)) >= largeValue
}

// isSkewed reports whether the first keys of w are much more popular than the rest.
func isSkewed(w *scenario.Workload) bool {
	return !slices.Contains([]string{"", "uniform", "sequential", "scrambled-zipf"}, w.Popularity.Kind)
}

// mixesEntities reports whether an operation of w can use keys with different numbers.
func mixesEntities(w *scenario.Workload) bool { return !groupsByNumber(w) }

// needsTag reports whether w relies on some of its keys being in the same slot. A script
// with one key usually works on related keys as well.
func needsTag(w *scenario.Workload) bool {
	return w.IsAtomic() || sends(w, isScript) || w.BatchSize() > 1 && groupsByNumber(w) ||
		w.Kind.Accepts("protocol") && w.Protocol != "list"
}

// neverSplits reports whether w sends multi-key commands as they are, even if their keys are
// in different slots.
func (p *problem) neverSplits(w *scenario.Workload) bool {
	return w.BatchSize() > 1 &&
		(w.Split == client.SplitNone || w.Split == "" && p.Client.Split == client.SplitNone)
}

// cacheTTL returns the TTL for a local cache: 100 ms, or for a few keys, long enough for
// each process to read each of them 20 times. It stays within the SLO.
func (p *problem) cacheTTL() time.Duration {
	w, seconds := p.culprit, 0.1
	needed := 20 * float64(p.ProcessesOf(w)*numKeys(w)) / p.rateOf(w)
	if numKeys(w) <= hottestKeys && needed > seconds {
		seconds = math.Ceil(needed)
	}
	if p.strength > 1 {
		seconds *= 10
	}
	return min(roundDuration(seconds), maxCacheTTL, p.freshTTL(w))
}

// isOnReplica reports whether the node that the cause affects most started as a replica.
func (p *problem) isOnReplica() bool {
	nodes := p.cause.Refs(result.NodeRef)
	return len(nodes) > 0 && nodes[0].ID >= p.Cluster.Primaries
}
