package doubt

import (
	"slices"

	"hotslot/internal/metric"
	"hotslot/result"
)

// about returns the class of the objectives that have one of the given topics.
func about(name string, topics ...metric.Topic) Class {
	return Class{name, func(c result.Condition) bool { return slices.Contains(topics, c.Quantity.Topic) }}
}

// on returns the class of the upper bounds on the given metrics.
func on(name string, metrics ...metric.ID) Class {
	return Class{name, func(c result.Condition) bool { return c.Caps(metrics...) }}
}

var (
	anyLimit  = Class{"any", func(result.Condition) bool { return true }}
	latency   = about("latency", metric.AboutLatency)
	staleness = about("stale reads", metric.AboutStaleness)
	memory    = about("memory", metric.AboutMemory, metric.AboutContainer)
	misses    = Class{"hits and misses", func(c result.Condition) bool { return c.Quantity.CountsMisses() }}
	overload  = Class{"overload, latency, errors", feelsOverload}
	outages   = Class{"outages, errors, latency, lost writes", feelsFailover}
	fullness  = Class{"memory, evictions", func(c result.Condition) bool {
		return memory.has(c) || c.Caps(metric.EvictedKeys, metric.EvictedNeeded)
	}}
)

// rules is the table of doubts. If several void a limit, the first explains it, so those that no further run could
// settle come first.
var rules = []Rule{
	{
		Kind: result.InventedInput, Root: result.InputRoot, Effect: result.Voids, Title: "an invented input",
		When:    "An import had no source for an input, such as the load.",
		message: "the scenario has an invented {subjects}",
		detect:  inventedInputs, concernsMiss: true,
	},
	{
		Kind: result.KeySample, Root: result.SampleRoot, Effect: result.Voids, Title: "a sample of the keys",
		When: "The results depend on more keys than fit in a run. It only marks a pass if no limit is about single " +
			"keys, and the sample does not lighten the load.",
		message: "only a sample of the keys of {subjects} fits, so misses, cache hits and the load that depends on " +
			"them can be far off",
		remedy: "divide the keys, the rates and the primaries until there are at most {details} keys",
		Limits: anyLimit, detect: distortingSamples, concernsMiss: true,
	},
	{
		Kind: "projection", Root: result.SampleRoot, Effect: result.Voids, Title: "a projected value",
		When: "A time or a count is projected from stretches of long work, and is within 25% of its limit. A count " +
			"is also in doubt if the worst stretch would exceed the limit if it went on.",
		message: "the value is projected from stretches of the work, and is too uncertain for its limit",
		remedy:  "move the limit, or use a duration that covers all of the work",
		Limits:  anyLimit, reads: eachRun, detect: nearProjection, concernsMiss: true,
	},
	{
		Kind: result.UnsettledStart, Root: result.StartRoot, Effect: result.Voids, Title: "the start of the run",
		When: "The start still shows after the warm-up, or a setting such as `warm = true` fills a cache more than " +
			"it stays. It only informs if a second run without that has the same verdict.",
		message: "{details}",
		Limits:  anyLimit, reads: outcome, detect: unsettledStart, concernsMiss: true,
	},

	// What the scenario leaves to a default or an estimate.
	{
		Kind: "event-in-warmup", Root: result.InputRoot, Effect: result.Voids, Title: "an event in the warm-up",
		When: "An event can do its harm before the measurements begin. It only informs if no stated limit covers " +
			"the whole run, or if `warmup` is above 1s.",
		message: "event {subjects} begins in the warm-up, whose latency and errors are not judged",
		remedy:  "start it at {details} or later",
		Limits:  about("latency, errors", metric.AboutLatency, metric.AboutErrors), detect: eventsInWarmup,
	},
	{
		Kind: "default-pool", Root: result.InputRoot, Effect: result.Marks, Title: "the default client",
		When: "The default client piles up connections to an overloaded node, until they reach `maxclients` or " +
			"stall a migration.",
		message: "the default client opens a connection for each waiting request, and those {details}",
		remedy:  "set client.library, or limit client.connections",
		reads:   eachRun, detect: defaultPool, concernsMiss: true,
	},
	{
		Kind: "managed-endpoint", Root: result.InputRoot, Effect: result.Marks, Title: "failover notifications",
		When: "A managed service without cluster mode has an outage, and its clients get notifications from Sentinel.",
		message: "the clients learn of a failover from Sentinels, but {subjects} has none, and some libraries stay " +
			"connected to a lost host for 15 minutes",
		remedy: "{details}",
		Limits: outages, detect: notifiedByEndpoint,
	},
	{
		Kind: "diluted-errors", Root: result.InputRoot, Effect: result.Marks, Title: "diluted errors",
		When:    "The errors of one workload meet a limit only because of the other traffic.",
		message: "the error rate of {subjects} exceeds the limit, but other traffic dilutes it",
		remedy:  "to judge it, limit errors.rate{workload: NAME}",
		Limits:  on("error rate", metric.ErrorsRate), reads: eachRun, detect: dilutedErrors,
	},
	{
		Kind:   "collection-size",
		Root:   result.InputRoot,
		Effect: result.Marks,
		Title:  "the size of a collection",
		When:   "A command visits a whole collection, whose size is not stated.",
		message: "the cost of {details} in {subjects} depends on the size of the collection, " +
			"which is assumed to be tiny",
		remedy: "set type and elements",
		detect: unsizedCollections,
	},
	{
		Kind: "earlier-data", Root: result.InputRoot, Effect: result.Marks, Title: "the data before a recording",
		When:    "A recording reads keys that it has not written in full, and their size is not stated.",
		message: "the keys of {subjects} hold only what the recording shows",
		remedy:  "if they had more before, set stored_size, or elements if those are as large as the recorded ones",
		detect:  earlierData,
	},
	{
		Kind: "initial-keys", Root: result.InputRoot, Effect: result.Marks, Title: "the keys that exist at the start",
		When: "A limit is met only because keys exist by default, although they are steadily deleted, are named " +
			"among keys that expire, or are beyond the `count` of a writer with a TTL.",
		message: "the hits of {subjects} depend on initial keys that the writes would not keep alive",
		remedy:  "to judge the steady state, set {details}",
		Limits:  misses, reads: eachRun, detect: initialKeys,
	},
	{
		Kind: "unknown-purpose", Root: result.InputRoot, Effect: result.Voids, Title: "wiped keys without a purpose",
		When: "A stated limit on `keys.wiped` leaves out keys that were wiped, because they have no `purpose`. " +
			"Without such a limit, it only informs of those that FLUSHALL deletes.",
		message: "keys of {subjects} are wiped, but count only if their purpose requires that they are kept",
		remedy:  "set purpose",
		Limits:  on("wiped keys, lost writes", metric.KeysWiped, metric.LostWrites),
		reads:   eachRun, detect: unknownPurposes,
	},
	{
		Kind: "smaller-migration", Root: result.InputRoot, Effect: result.Marks, Title: "the data that it migrates",
		When:    "A strategy moves as many slots as a baseline that misses, but fewer keys and under half of the data.",
		message: "event {subjects} migrates {details}",
		remedy:  "check that its slots still hold the keys that you mean to move",
		reads:   outcome, detect: smallerMigrations,
	},
	{
		Kind: "extra-key-size", Root: result.InputRoot, Effect: result.Marks, Title: "the size of the extra keys",
		When:    "A migration moves `cluster.extra_data` or KEYS visits it, and the size of its keys is not stated.",
		message: "we assumed {details} for each key of cluster.extra_data, and smaller keys would take longer",
		remedy:  "set cluster.extra_key_size",
		detect:  assumedKeySize, concernsMiss: true,
	},
	{
		Kind: "fork-memory", Root: result.InputRoot, Effect: result.Marks, Title: "the memory for a snapshot",
		When:    "A snapshot would not fit in the node type, and no limit on the node's memory is simulated.",
		message: "with the copy-on-write memory of a snapshot, a node needs more memory than a {subjects} has",
		remedy:  "to judge that, set node.resident_excess",
		reads:   eachRun, detect: forkMemory,
	},
	{
		Kind: result.EstimatedSpeed, Root: result.InputRoot, Effect: result.Informs, Title: "the speed of the nodes",
		When:    "The speed of the node type is an estimate, and at its low end a node would have no headroom.",
		message: "the CPU speed of {subjects} is an estimate, and real nodes may be {details}",
		remedy:  "to measure it, use simulate import",
		reads:   outcome, detect: estimatedSpeed, concernsMiss: true,
	},
	{
		Kind: result.EstimatedIO, Root: result.InputRoot, Effect: result.Informs, Title: "the gain from enhanced I/O",
		When:    "The gain from enhanced I/O is an estimate, and at its low end a node would have no headroom.",
		message: "the effect of enhanced I/O is an estimate: {details}",
		reads:   outcome, detect: estimatedIO, concernsMiss: true,
	},

	// What the model leaves out.
	{
		Kind: "unseen-writes", Root: result.ModelRoot, Effect: result.Voids, Title: "keys that are not shared",
		When: "Two workloads name the same keys with different patterns, so a run keeps them apart. It only " +
			"marks a pass if no limit depends on misses, stale reads or invalidations.",
		message: "{subjects} states its keys in another way than their readers, which therefore miss its writes",
		remedy:  "give both the same key pattern",
		Limits:  anyLimit, detect: unseenWrites,
	},
	{
		Kind: "buffered-writes", Root: result.ModelRoot, Effect: result.Voids, Title: "buffered writes",
		When:    "Keys are read while their writes wait in a client's buffer.",
		message: "the reads that miss a buffered write of {subjects} do not count as stale",
		Limits:  staleness, detect: bufferedWrites,
	},
	{
		Kind: result.UnrepeatedWork, Root: result.ModelRoot, Effect: result.Voids, Title: "a job's failed operations",
		When:    "Operations of a job fail, and it ends without them.",
		message: "{subjects} ends without repeating its failed operations",
		Limits:  about("job time", metric.AboutJobs), reads: outcome, detect: unrepeatedWork,
	},
	{
		Kind:   "effects",
		Root:   result.ModelRoot,
		Effect: result.Marks,
		Title:  "what its commands store",
		When:   "What a script or a command stores depends on real values, and no size is stated.",
		message: "{subjects} runs a script or a command such as SUNIONSTORE, " +
			"whose effect on memory depends on the values",
		remedy: "state the size of its keys with elements or stored_size",
		Limits: memory,
		detect: unknownEffects,
	},
	{
		Kind: "recorded-growth", Root: result.ModelRoot, Effect: result.Marks, Title: "the growth of recorded data",
		When: "The growth in the second half of a recording is not projected, and would break a limit if it went on " +
			"for 24 hours, or until new keys expire and collections are trimmed.",
		message: "the data of {subjects} grows fast enough to break a limit, but its memory is not projected",
		remedy:  "if the growth goes on, {details}",
		Limits:  fullness, reads: eachRun, detect: recordedGrowth,
	},
	{
		Kind: "recorded-fork", Root: result.ModelRoot, Effect: result.Marks, Title: "a snapshot during a recording",
		When: "Nodes with limited memory write snapshots while a recording is replayed.",
		message: "the copy-on-write memory for the recording of {subjects} counts in full only if a snapshot " +
			"finishes during the run",
		detect: recordedForks,
	},
	{
		Kind: "crossslot", Root: result.ModelRoot, Effect: result.Voids, Title: "keys in different slots",
		When: "A recorded transaction has keys in different slots, which voids limits on errors. It only marks a " +
			"pass if a command or a queue has several keys in reality, and the workload has no hash tag.",
		message: "{details}",
		remedy:  "check that they share a hash tag",
		Limits:  anyLimit, detect: crossedSlots,
	},
	{
		Kind: "huge-key", Root: result.ModelRoot, Effect: result.Marks, Title: "a key that is too large to migrate",
		When:    "MIGRATE moves a key of over 512 MiB.",
		message: "a key of {subjects} is over 512 MiB, so a real MIGRATE fails unless it compresses to less",
		remedy:  "raise proto-max-bulk-len and client-query-buffer-limit on the target",
		Limits:  on("failed migrations", metric.MigrationFailed), reads: eachRun, detect: hugeKeys,
	},
	{
		Kind: "tls-handshakes", Root: result.ModelRoot, Effect: result.Marks, Title: "TLS handshakes",
		When: "Connections open at no cost, but their TLS handshakes in a failover would exceed a limit.",
		message: "connections open at no cost, but in a failover, the TLS handshakes of {subjects} client processes " +
			"may exceed a limit on latency",
		remedy: "to judge that, use a pool with client.pool.connect_timeout",
		Limits: latency, detect: unpaidHandshakes,
	},
	{
		Kind: "cold-start", Root: result.ModelRoot, Effect: result.Marks, Title: "the connections of a cold start",
		When:    "Clients or proxies have `cold_start`, but their connections open at no cost.",
		message: "{details} open instantly and cost no CPU, so the handshakes of a deployment are not simulated",
		detect:  freeConnections,
	},
	{
		Kind: "restored-data", Root: result.ModelRoot, Effect: result.Informs, Title: "the data of a restarted node",
		When:    "A node restarts from a snapshot or an append-only file that would lack its latest writes.",
		message: "in event {subjects}, {details}",
		detect:  restoredData, concernsMiss: true,
	},
	{
		Kind: "node-limits", Root: result.ModelRoot, Effect: result.Informs, Title: "the limits of the node type",
		When:    "The CPU credits, the memory limit or the bandwidth of the node type are not simulated.",
		message: "a run leaves out these limits of {subjects}: {details}",
		detect:  unsimulatedLimits, concernsMiss: true,
	},
	{
		Kind: "short-deadline", Root: result.ModelRoot, Effect: result.Voids, Title: "a short deadline for retries",
		When: "A silent primary fails over, and a command of Jedis has room for fewer timeouts than the default " +
			"five. No periodic refresh comes within 10 s.",
		message: "the real {subjects} may never find the new primary: it reloads the slot map only when one " +
			"command fails twice before its deadline",
		remedy: "allow {details} attempts and a client.deadline of {details} timeouts, " +
			"or set client.refresh_interval to at most 10s",
		Limits: outages, reads: eachRun, detect: shortDeadline,
	},
	{
		Kind: "slower-library", Root: result.ModelRoot, Effect: result.Marks, Title: "the client library",
		When:    "In a trial of such a failure, the real client library did worse than its model.",
		message: "the real {subjects} {details}",
		detect:  slowerLibrary,
	},
	{
		Kind: "unmeasured-library", Root: result.ModelRoot, Effect: result.Informs, Title: "an unmeasured library",
		When:    "The release has not been measured with Sentinel, an endpoint, blocking commands or new addresses.",
		message: "{subjects} has not been measured with {details}, so real clients may behave differently",
		detect:  unmeasuredLibrary, concernsMiss: true,
	},

	// What the run does not reach.
	{
		Kind: result.UnfinishedEvent, Root: result.TimeRoot, Effect: result.Voids, Title: "an unfinished event",
		When:    "An event has not happened, finished or shown its effect.",
		message: "the run ends too early for event {subjects}",
		reads:   eachRun, detect: unfinishedEvents,
	},
	{
		Kind: "workload", Root: result.TimeRoot, Effect: result.Voids, Title: "an unfinished workload",
		When:    "A workload has not had a step, its ramp, a whole round, a full flush or any operation.",
		message: "the run ends too early for workload {subjects}",
		reads:   eachRun, detect: unfinishedWorkloads,
	},
	{
		Kind: "later-round", Root: result.TimeRoot, Effect: result.Voids, Title: "a job at the final load",
		When:    "A job that repeats more often than daily has no round after the last rise of the load.",
		message: "the run ends too early for a round of {subjects} after the load has risen",
		remedy:  "a later {details} would bring such a round into the run",
		reads:   eachRun, detect: laterRounds,
	},
	{
		Kind: "rare-command", Root: result.TimeRoot, Effect: result.Voids, Title: "a rare but slow command",
		When:    "A command that alone exceeds a limit was never sent.",
		message: "the run ends too early for a rare but slow {subjects}",
		Limits:  latency, reads: eachRun, detect: rareCommands,
	},
	{
		Kind: "burst-credit", Root: result.TimeRoot, Effect: result.Voids, Title: "the end of the burst credit",
		When:    "A node ends the run above both its baseline bandwidth and its own mean.",
		message: "the run ends too early for a node that is using up its burst credit",
		Limits:  about("bandwidth", metric.AboutBandwidth), reads: eachRun, detect: drainingCredit,
	},
	{
		Kind: result.Resync, Root: result.TimeRoot, Effect: result.Voids, Title: "an unfinished resync",
		When: "A resync may start over, reject reads, fork or fill a link. It only marks a pass if the SLO does not " +
			"count resyncs.",
		message: "the run ends during the resync of {subjects}, which may {details}",
		Limits:  anyLimit, reads: eachRun, detect: resyncs,
	},
	{
		Kind: result.RareWrites, Root: result.TimeRoot, Effect: result.Voids, Title: "rare writes to cached keys",
		When:    "Cached keys get fewer than ten writes. It only marks a pass if that is so for just the hot keys.",
		message: "the run ends too early for the rare writes to the {details} keys of {subjects}",
		Limits:  staleness, reads: eachRun, detect: rareWrites,
	},
	{
		Kind:   "expiry",
		Root:   result.TimeRoot,
		Effect: result.Voids,
		Title:  "keys that expire together",
		When: "Keys expire together after the run. " +
			"It only marks a pass if they are a job's, not `origin.fill_time`'s.",
		message: "the keys of {subjects} expire {details} after the run ends, and their readers then miss",
		Limits:  anyLimit,
		detect:  laterExpiry,
	},
	{
		Kind:   "slow-expiry",
		Root:   result.TimeRoot,
		Effect: result.Marks,
		Title:  "the expiry of big keys",
		When:   "A job's keys expire after the run, and freeing one exceeds a limit.",
		message: "the keys of {subjects} expire after the run ends, " +
			"and freeing one takes longer than a limit on latency",
		Limits: latency,
		reads:  eachRun,
		detect: slowExpiry,
	},
	{
		Kind: "eviction", Root: result.TimeRoot, Effect: result.Marks, Title: "later evictions",
		When:    "A cache overflows, but new keys have not yet displaced the old ones.",
		message: "the run ends before evictions on {subjects} have had their full effect on the hit ratio",
		Limits:  anyLimit, reads: eachRun, detect: laterEviction,
	},
	{
		Kind: "prefill", Root: result.TimeRoot, Effect: result.Marks, Title: "prefilled keys that expire",
		When:    "The writes cannot keep the keys of `prefill` alive, and the run is shorter than their TTL.",
		message: "the prefilled keys of {subjects} expire faster than the writes replace them",
		remedy:  "to start with the keys of the long run, remove prefill",
		Limits:  misses, detect: expiringPrefill,
	},
	{
		Kind: "snapshot", Root: result.TimeRoot, Effect: result.Marks, Title: "the fork for a snapshot",
		When:    "A node has yet to fork for the `save` rule, which would exceed a limit in that period.",
		message: "the run ends before a snapshot, whose fork blocks a node for about {details}",
		Limits:  latency, reads: eachRun, detect: laterSnapshot,
	},
	{
		Kind: "growth", Root: result.TimeRoot, Effect: result.Marks, Title: "growing collections",
		When:    "A command visits whole collections, which keep growing.",
		message: "{details} in {subjects} reads collections that are still growing when the run ends",
		Limits:  latency, reads: eachRun, detect: growingReads,
	},
	{
		Kind: "stale-age", Root: result.TimeRoot, Effect: result.Marks, Title: "the age of cached values",
		When:    "A cache's TTL exceeds the limit on `stale.age.max`, and the run lasts under four TTLs.",
		message: "the cache of {subjects} can keep a stale value for {details}, which exceeds the limit on its age",
		Limits:  staleness, detect: staleAge,
	},
	{
		Kind: "aging-reads", Root: result.TimeRoot, Effect: result.Marks, Title: "reads that keep getting older",
		When:    "A replica that is cut off still serves reads.",
		message: "the reads from {subjects} are still getting older when the run ends, because replication has stopped",
		Limits:  staleness, reads: eachRun, detect: agingReads,
	},
	{
		Kind: "large-values", Root: result.TimeRoot, Effect: result.Marks, Title: "rare large values",
		When:    "The largest of `value_sizes` would exceed a limit, but was never used.",
		message: "a run never uses the largest values of {subjects}, which would exceed a limit on latency",
		remedy:  "give those keys their own workload",
		Limits:  latency, reads: eachRun, detect: largeValues,
	},
	{
		Kind: "late-ramp", Root: result.TimeRoot, Effect: result.Marks, Title: "a ramp at the end of the run",
		When:    "A steep ramp ends too late for a slow origin to fill up.",
		message: "the run ends too soon after the ramp of {subjects} to show whether the origin keeps up",
		Limits:  overload, detect: lateRamps,
	},
	{
		Kind: "stale-routes", Root: result.TimeRoot, Effect: result.Marks, Title: "a stale slot map",
		When: "An idle client would still send keys to a stopped node.",
		message: "a client still routes keys of {subjects} to a stopped node when the run ends, so the recovery may " +
			"take longer than shown",
		Limits: on("recovery time", metric.RecoveryTime), reads: eachRun, detect: staleRoutes,
	},
	{
		Kind: "recording", Root: result.TimeRoot, Effect: result.Marks, Title: "the rest of a recording",
		When:    "A recording is longer than the run. A load below 1x slows it down.",
		message: "the run ends before the recording of {subjects} does",
		detect:  longerRecordings,
	},
	{
		Kind: result.LowerBound, Root: result.TimeRoot, Effect: result.Voids, Title: "a value that can still rise",
		When:    "A value, such as the length of an outage, is still under its limit but not final.",
		message: "the value is only a lower bound, as it can still rise when the run ends",
		Limits:  anyLimit, reads: outcome, detect: lowerBounds,
	},

	// What depends on the seeds.
	{
		Kind: result.WideInterval, Root: result.ChanceRoot, Effect: result.Voids, Title: "seeds that differ",
		When:    "The 95% confidence interval includes the limit.",
		message: "the seeds differ too much to tell",
		Limits:  anyLimit, reads: outcome, detect: wideInterval,
	},
	{
		Kind: "one-seed", Root: result.ChanceRoot, Effect: result.Marks, Title: "its single seed",
		When:    "A failover has one seed, and a limit is within the usual spread of its result.",
		message: "failovers vary from seed to seed, and the limit on {details} is within that spread",
		Limits:  outages, reads: outcome, detect: oneSeed, concernsMiss: true,
	},
	{
		Kind: "missed-seeds", Root: result.ChanceRoot, Effect: result.Informs, Title: "seeds that miss",
		When:    "Some seeds miss a stated limit that their mean meets.",
		message: "{details}",
		Limits:  anyLimit, reads: outcome, detect: missedSeeds,
	},
	{
		Kind: "worst-seed", Root: result.ChanceRoot, Effect: result.Informs, Title: "an outlier among the seeds",
		When:    "The outage or the error rate of one seed is over 1.5 times the mean.",
		message: "the mean hides {details}",
		reads:   outcome, detect: worstSeed, concernsMiss: true,
	},
}
