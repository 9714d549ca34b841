package collect

import (
	"math"
	"slices"
	"strings"
	"time"

	"hotslot/internal/metric"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/clientstats"
	"hotslot/sim/operator"
	"hotslot/sim/queue"
	"hotslot/sim/serverstats"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// An evaluation computes one metric. Package metric says what the metric means.
type evaluation struct {
	value       func(*query) float64 // value for the measured interval, or for any window if it is [metric.Counted]
	windowValue func(*query) float64 // value for a window; set if and only if the metric is a [metric.Series]

	// denominator returns the denominator of a ratio or mean. If it is 0, the value is NaN.
	denominator func(*query) float64

	// truncated reports whether the end of the run cut the measurement short, which makes the
	// value only a lower bound.
	truncated func(*query) bool

	// atMost takes the place of truncated for a value that can grow after the run, but only so far.
	atMost func(*query) float64

	timeline bool // counts timeline events
}

// IsRatio reports whether a metric is a ratio or mean, which is undefined if its denominator is 0.
func IsRatio(id metric.ID) bool { return evaluations[id].denominator != nil }

// evaluations has an entry for every metric, in the order of their table.
var evaluations = map[metric.ID]evaluation{
	// Throughput and latency.
	metric.Throughput: {
		value:       func(q *query) float64 { return float64(q.ops.Completed) / MeasuredSeconds(q.cl) },
		windowValue: func(q *query) float64 { return perSecond(q.ops.completed(q.from, q.to), q.from, q.to) },
	},
	metric.OfferedLoad: {
		value: func(q *query) float64 {
			return q.clients.offeredLoad(q.ops)
		},
		windowValue: func(q *query) float64 { return perSecond(q.ops.started(q.from, q.to), q.from, q.to) },
	},
	metric.RateLimited: {
		value:       func(q *query) float64 { return q.ops.rateLimited(q.cl.Span.From, q.cl.Span.To) },
		windowValue: func(q *query) float64 { return q.ops.rateLimited(q.from, q.to) },
	},
	metric.Work:        {value: usefulWork},
	metric.MeanLatency: latencyMetric(meanLatency, (*clientstats.Window).Mean),
	metric.P50:         quantileMetric(metric.P50.Info().Quantile),
	metric.P90:         quantileMetric(metric.P90.Info().Quantile),
	metric.P95:         quantileMetric(metric.P95.Info().Quantile),
	metric.P99:         quantileMetric(metric.P99.Info().Quantile),
	metric.P999:        quantileMetric(metric.P999.Info().Quantile),
	metric.P9999:       quantileMetric(metric.P9999.Info().Quantile),
	metric.MaxLatency: latencyMetric(
		func(h *clientstats.Histogram) float64 { return micros(h.Max()) },
		(*clientstats.Window).Max,
	),

	// Errors and redirections.
	metric.ErrorsRate: {
		value: func(q *query) float64 {
			return float64(q.ops.failed(q.Selector["kind"])) / float64(q.ops.failed("")+q.ops.latency.Count())
		},
		windowValue: func(q *query) float64 {
			w := q.ops.window(q.from, q.to)
			return float64(q.ops.failedIn(q.from, q.to, q.Selector["kind"])) /
				float64(q.ops.failedIn(q.from, q.to, "")+w.Count())
		},
	},
	metric.ErrorsCount: {
		value:       func(q *query) float64 { return float64(q.ops.failed(q.Selector["kind"])) },
		windowValue: func(q *query) float64 { return float64(q.ops.failedIn(q.from, q.to, q.Selector["kind"])) },
	},
	metric.WorkloadsFailing: {
		value:       func(q *query) float64 { return q.clients.failingWorkloads() },
		windowValue: failingWorkloadsIn,
	},
	metric.Unanswered: {value: func(q *query) float64 { return float64(q.ops.Failed[wire.Unanswered]) }},
	metric.CrossSlotCount: {value: func(q *query) float64 {
		return float64(q.ops.Failed[wire.CrossSlot])
	}},
	metric.MovedCount: {
		value:       func(q *query) float64 { return float64(q.ops.Replies[wire.Moved]) },
		windowValue: func(q *query) float64 { return float64(q.ops.redirects(q.from, q.to).Moved) },
	},
	metric.AskCount: {
		value:       func(q *query) float64 { return float64(q.ops.Replies[wire.Ask]) },
		windowValue: func(q *query) float64 { return float64(q.ops.redirects(q.from, q.to).Ask) },
	},
	metric.TryAgainCount: {
		value:       func(q *query) float64 { return float64(q.ops.Replies[wire.TryAgain]) },
		windowValue: func(q *query) float64 { return float64(q.ops.redirects(q.from, q.to).TryAgain) },
	},

	// Nodes and network.
	metric.CPU: {
		value:       highestCPU(cpuReading.value),
		windowValue: highestCPU(cpuReading.value),
		atMost:      highestCPU(cpuReading.settledMean),
	},
	metric.NodeUtilization: {value: func(q *query) float64 { return q.nodes.utilization(q.node) }},
	metric.NodeUtilizationMax: {value: func(q *query) float64 {
		return largest(q.owners.eachPrimary(q.nodes.utilization))
	}},
	metric.NodeUtilizationMean: {value: func(q *query) float64 {
		return mean(q.owners.eachPrimary(q.nodes.utilization))
	}},
	metric.NodeUtilizationMin: {value: func(q *query) float64 {
		return smallest(q.owners.eachPrimary(q.nodes.utilization))
	}},
	metric.IOThreadsUtilization: {value: func(q *query) float64 {
		return largest(q.nodes.each(q.nodes.ioThreadUtilization))
	}},
	metric.ReplicaUtilizationMax: {value: func(q *query) float64 {
		return largest(q.owners.eachReplica(q.nodes.utilization))
	}},
	metric.ReplicaUtilizationMean: {value: func(q *query) float64 {
		return mean(q.owners.eachReplica(q.nodes.utilization))
	}},
	metric.NodeCommands: {value: func(q *query) float64 {
		return q.nodes.commands(q.node) / q.nodes.seconds()
	}},
	metric.NodeShareMax: {
		value: func(q *query) float64 {
			return ratio(largest(q.nodes.each(q.nodes.commands)), sum(q.nodes.each(q.nodes.commands)))
		},
		denominator: allCommands,
	},
	metric.NodeMaxOverMean: {
		value: func(q *query) float64 {
			return ratio(largest(q.owners.eachPrimary(q.nodes.commands)), mean(q.owners.eachPrimary(q.nodes.commands)))
		},
		denominator: func(q *query) float64 {
			return sum(q.owners.eachPrimary(q.nodes.commands))
		},
	},
	metric.NodesUsed: {value: func(q *query) float64 {
		return sum(q.owners.eachPrimary(func(i int) float64 { return indicator(q.nodes.commands(i) > 0) }))
	}},
	metric.NICUtilizationMax: {value: func(q *query) float64 {
		return largest(q.nodes.each(q.nodes.nicUtilization))
	}},
	metric.NICBaselineLoadMax: {value: func(q *query) float64 {
		return largest(q.nodes.each(q.nodes.baselineLoad))
	}},
	metric.CoresUtilizationMax: {value: func(q *query) float64 {
		return largest(q.nodes.each(q.nodes.coreUtilization))
	}},
	metric.CoresWaitMax: {value: func(q *query) float64 {
		return largest(q.nodes.each(q.nodes.coreWait))
	}},
	metric.CPULimitUtilizationMax: {value: func(q *query) float64 {
		return largest(q.nodes.each(q.nodes.quotaUtilization))
	}},
	metric.ThrottledPeriods: {value: func(q *query) float64 {
		return largest(q.nodes.each(q.nodes.throttledPeriods))
	}},
	metric.ThrottledTime: {value: func(q *query) float64 {
		return largest(q.nodes.each(q.nodes.throttledTime))
	}},
	metric.BytesOut: {value: func(q *query) float64 {
		return sum(q.nodes.each(q.nodes.bytesOut)) / q.nodes.seconds()
	}},
	metric.BytesCrossZone: {value: func(q *query) float64 {
		all, _ := q.clients.crossZoneRates()
		return all
	}},
	metric.BytesCrossZoneClients: {value: func(q *query) float64 {
		_, clients := q.clients.crossZoneRates()
		return clients
	}},

	// Hot slots and keys.
	metric.SlotsUsed: {value: func(q *query) float64 { return float64(q.hot.usedSlots()) }},
	metric.SlotShareMax: {
		value: func(q *query) float64 {
			return q.hot.maxSlotShare(func(usage *serverstats.SlotUsage) float64 { return float64(usage.Commands) })
		},
		denominator: allCommands,
	},
	metric.SlotCPUShareMax: {
		value: func(q *query) float64 {
			return q.hot.maxSlotShare(func(usage *serverstats.SlotUsage) float64 { return float64(usage.Work) })
		},
		denominator: allCommands,
	},
	metric.SlotKeysMax:    {value: func(q *query) float64 { return float64(slices.Max(q.keys.inSlot)) }},
	metric.SlotKeysMedian: {value: func(q *query) float64 { return float64(q.keys.medianPerSlot()) }},
	metric.KeyShareMax: {
		value:       func(q *query) float64 { return q.hot.maxKeyShare() },
		denominator: allCommands,
	},

	// Stale reads and lost writes.
	metric.StaleRate: {
		value:       func(q *query) float64 { return staleReads(q) / allLookups(q) },
		denominator: allLookups,
	},
	metric.StaleCount: {value: staleReads},
	metric.StaleAge: {
		value: func(q *query) float64 {
			count, age := q.clients.staleReads(q.Selector["workload"])
			return age / count
		},
		denominator: staleReads,
	},
	metric.StaleAgeMax: {value: func(q *query) float64 { return q.clients.stalestRead(q.Selector["workload"]) }},
	metric.LostWrites:  {value: func(q *query) float64 { return float64(q.cl.LostWrites()) }},
	metric.LostKeys:    {value: func(q *query) float64 { return float64(q.cl.LostKeys()) }},
	metric.CounterLost: {value: func(q *query) float64 {
		return q.clients.sumOverCounters(q.Selector["workload"], q.clients.lostIncrements)
	}},

	// Work and size.
	metric.CommandsCount: {value: func(q *query) float64 { return sum(q.nodes.each(q.nodes.commands)) }},
	metric.CommandsPerOp: {
		value: func(q *query) float64 {
			return q.ops.perSuccess(q.ops.Commands[wire.ReadOp] + q.ops.Commands[wire.WriteOp])
		},
		denominator: successes,
	},
	metric.CommandsPerRead: {
		value:       func(q *query) float64 { return q.ops.commandsPerOp(wire.ReadOp) },
		denominator: completedOps(wire.ReadOp),
	},
	metric.CommandsPerWrite: {
		value:       func(q *query) float64 { return q.ops.commandsPerOp(wire.WriteOp) },
		denominator: completedOps(wire.WriteOp),
	},
	metric.RoundTripsPerOp: {
		value: func(q *query) float64 {
			return q.ops.perSuccess(q.ops.RoundTrips)
		},
		denominator: successes,
	},
	metric.BytesPerOp: {
		value: func(q *query) float64 {
			return q.run.bytesPerOp()
		},
		denominator: successes,
	},
	metric.StoredKeys: {value: func(q *query) float64 { return float64(q.keys.stored) }},
	metric.Machines:   {value: func(q *query) float64 { return float64(q.nodes.machines()) }},
	metric.Cost:       {value: monthlyCost, denominator: monthlyCost},

	// Clients and proxies.
	metric.TopologyRequests: {value: func(q *query) float64 {
		return sum(q.eachSelectedNode(q.nodes.topologyRequests))
	}},
	metric.TopologyRequestsMax: {value: func(q *query) float64 {
		return largest(q.nodes.each(q.nodes.topologyRequests))
	}},
	metric.TopologyNodes: {value: func(q *query) float64 {
		return sum(q.nodes.each(func(i int) float64 { return indicator(q.nodes.topologyRequests(i) > 0) }))
	}},
	metric.TopologyUtilizationMax: {value: func(q *query) float64 {
		return largest(q.nodes.each(q.nodes.topologyCPU))
	}},
	metric.TopologyUtilizationMean: {value: func(q *query) float64 {
		return mean(q.nodes.each(q.nodes.topologyCPU))
	}},
	metric.ClientUtilization: {value: func(q *query) float64 { return q.clients.utilization() }},
	metric.ProxyConnections: {value: func(q *query) float64 {
		return largest(q.nodes.each(q.nodes.proxyConnections))
	}},
	metric.ProxyUtilizationMax: {value: func(q *query) float64 {
		return largest(q.clients.proxyUtilization())
	}},
	metric.ProxyUtilizationMean: {value: func(q *query) float64 {
		return mean(q.clients.proxyUtilization())
	}},
	metric.ClientPoolWaits: {
		value: func(q *query) float64 { return q.clients.poolWaitRatio() },
		denominator: func(q *query) float64 {
			return float64(q.clients.all.Borrows)
		},
	},
	metric.ClientConnects: {
		value:       func(q *query) float64 { return q.clients.connectRate(q.cl.Span.From, q.cl.Span.To) },
		windowValue: func(q *query) float64 { return q.clients.connectRate(q.from, q.to) },
	},
	metric.ConnectionsMax:    {value: mostConnections, denominator: mostConnections},
	metric.ClientConnections: {value: pooledConnections, denominator: pooledConnections},
	metric.LatencyClient:     breakdownMetric(func(b clientstats.Breakdown) time.Duration { return b.Client }),
	metric.LatencyNetwork:    breakdownMetric(func(b clientstats.Breakdown) time.Duration { return b.Network }),
	metric.LatencyQueue:      breakdownMetric(func(b clientstats.Breakdown) time.Duration { return b.ServerWait }),
	metric.LatencyExecution:  breakdownMetric(func(b clientstats.Breakdown) time.Duration { return b.Execution }),
	metric.LatencyRedirect:   breakdownMetric(func(b clientstats.Breakdown) time.Duration { return b.Redirect }),
	metric.LatencyProxy:      breakdownMetric(func(b clientstats.Breakdown) time.Duration { return b.Proxy }),
	metric.Retries:           {value: func(q *query) float64 { return float64(q.clients.all.Retries) }},
	metric.CounterRepeated: {value: func(q *query) float64 {
		return q.clients.sumOverCounters(q.Selector["workload"], q.clients.repeatedIncrements)
	}},
	metric.WaitTimeouts:  {value: func(q *query) float64 { return float64(q.clients.all.WaitTimeouts) }},
	metric.SamplerShare:  {value: func(q *query) float64 { return q.clients.samplerAccuracy().share }},
	metric.SamplerError:  {value: func(q *query) float64 { return q.clients.samplerAccuracy().maxError }},
	metric.SamplerRecall: {value: func(q *query) float64 { return q.clients.samplerAccuracy().recall }},

	// Diagnosis.
	metric.Overloaded: {value: func(q *query) float64 { return indicator(q.run.overloaded()) }},
	metric.Findings: {value: func(q *query) float64 {
		return q.run.countDiagnostics(result.Rule(q.Selector["rule"]), q.Selector["subject"])
	}},

	// Failover.
	metric.FailoverPFail:     {value: timeUntilFirst(wire.EventPFAIL, wire.EventSDown)},
	metric.FailoverQuorum:    {value: timeUntil((*failover).quorum)},
	metric.FailoverFail:      {value: timeUntilFirst(wire.EventFAIL, wire.EventODown)},
	metric.FailoverScheduled: {value: timeUntilFirst(wire.EventElectionScheduled, wire.EventTryFailover)},
	metric.FailoverElection:  {value: timeUntilFirst(wire.EventElectionStarted, wire.EventTryFailover)},
	metric.FailoverPromoted:  {value: timeUntilFirst(wire.EventElectionWon, wire.EventElectedLeader)},
	metric.FailoverConverged: {value: timeUntil((*failover).converged)},
	metric.FailoverRecovered: {value: timeUntil((*failover).recovered)},
	metric.OutageSlotSeconds: {
		value: func(q *query) float64 {
			return q.cl.Outage.SlotTime.Seconds()
		},
		truncated: endsInOutage,
	},
	metric.OutageSlots: {value: func(q *query) float64 { return float64(q.cl.Outage.Slots) }},
	metric.OutageLongest: {
		value: func(q *query) float64 {
			return micros(q.cl.Outage.Longest)
		},
		truncated: endsInOutage,
	},
	metric.RecoveryTime: {value: func(q *query) float64 {
		took, recovered := recoveryTime(q.run.outages())
		if !recovered {
			return never
		}
		return micros(took)
	}},
	metric.Elections:    eventCountMetric(wire.EventElectionStarted, wire.EventTryFailover),
	metric.ElectionsWon: eventCountMetric(wire.EventElectionWon, wire.EventElectedLeader),
	metric.Promotions:   eventCountMetric(wire.EventBecamePrimary, wire.EventBecamePrimary),
	metric.VotesDenied:  eventCountMetric(wire.EventVoteRefused, wire.EventVoteRefused),
	metric.TimelineCount: {
		value:       func(q *query) float64 { return float64(q.eventStats().count) },
		windowValue: func(q *query) float64 { return float64(q.eventStats().count) },
		timeline:    true,
	},
	metric.TimelineFirst: {value: func(q *query) float64 {
		return q.timeSinceEvent(q.eventStats().first)
	}},
	metric.TimelineLast: {value: func(q *query) float64 { return q.timeSinceEvent(q.eventStats().last) }},
	metric.TimelineGapMax: {value: func(q *query) float64 {
		if gap := q.eventStats().maxGap; gap >= 0 {
			return micros(gap)
		}
		return never
	}},
	metric.PrimariesDown: {value: func(q *query) float64 { return float64(q.owners.deadOwners()) }},
	metric.NodesClusterDown: {value: func(q *query) float64 {
		return float64(q.nodes.clusterDownCount())
	}},

	// Replication.
	metric.FullResyncs:       eventCountMetric(wire.EventFullResync, wire.EventFullResync),
	metric.PartialResyncs:    eventCountMetric(wire.EventPartialResync, wire.EventPartialResync),
	metric.ReplicationLagMax: {value: func(q *query) float64 { return float64(q.cl.MaxLag) }},

	// Cluster bus.
	metric.BusBytes: {value: func(q *query) float64 {
		return mean(q.eachSelectedNode(q.nodes.busBytes)) / q.nodes.seconds()
	}},
	metric.BusMessages: {value: func(q *query) float64 {
		return mean(q.eachSelectedNode(q.nodes.busMessages)) / q.nodes.seconds()
	}},
	metric.BusMessageBytes: {
		value: func(q *query) float64 {
			return ratio(sum(q.nodes.each(q.nodes.busBytes)), sum(q.nodes.each(q.nodes.busMessages)))
		},
		denominator: func(q *query) float64 { return sum(q.nodes.each(q.nodes.busMessages)) },
	},
	metric.BusQueueMax: {value: func(q *query) float64 {
		return largest(q.eachSelectedNode(func(i int) float64 { return float64(q.nodes.counters(i).Bus.QueueMax) }))
	}},
	metric.BusConnects: {value: func(q *query) float64 {
		return sum(q.eachSelectedNode(func(i int) float64 {
			return float64(q.nodes.counters(i).Bus.Connects)
		})) / q.nodes.seconds()
	}},
	metric.BusUtilizationMax:  {value: func(q *query) float64 { return largest(q.busUtilization()) }},
	metric.BusUtilizationMean: {value: func(q *query) float64 { return mean(q.busUtilization()) }},

	// Slot migration.
	metric.MigrationDuration: {
		value: func(q *query) float64 {
			if all := q.eachMigration(q.migrationDuration); len(all) > 0 || endsMidMigration(q) {
				return largest(all)
			}
			return never
		},
		truncated: endsMidMigration,
	},
	metric.MigrationSlots: {
		value: overMigrations(sum, func(g *operator.Migration) float64 { return float64(g.Moved) }),
	},
	metric.MigrationKeys: {value: overMigrations(sum, func(g *operator.Migration) float64 { return float64(g.Keys) })},
	metric.MigrationBytes: {
		value: overMigrations(sum, func(g *operator.Migration) float64 { return float64(g.Bytes) }),
	},
	metric.MigrationRoundTrips: {value: func(q *query) float64 {
		return sum(q.eachMigration(func(g *operator.Migration) float64 {
			return roundTrips(g, q.Selector["command"])
		}))
	}},
	metric.MigrationFailed:      {value: overMigrations(sum, migrationFailed)},
	metric.MigrationBlockSource: {value: overMigrations(largest, longestSourceBlock)},
	metric.MigrationBlockTarget: {value: func(q *query) float64 { return q.nodes.longestRestore() }},
	metric.MigrationPause: {
		value:     overMigrations(largest, func(g *operator.Migration) float64 { return micros(g.Pause) }),
		truncated: endsMidMigration,
	},
	metric.MigrationBufferMax: {
		value: overMigrations(largest, func(g *operator.Migration) float64 { return float64(g.PeakBuffered) }),
	},
	metric.MigrationRetries: {
		value: overMigrations(sum, func(g *operator.Migration) float64 { return float64(g.Retries) }),
	},
	metric.SlotsOpen: {value: func(q *query) float64 { return float64(q.cl.OpenSlots()) }},
	metric.NodeSlots: {value: func(q *query) float64 { return q.owners.slotsOwned(q.node) }},
	metric.NodeSlotsMax: {value: func(q *query) float64 {
		return largest(q.owners.eachFinalPrimary(q.owners.slotsOwned))
	}},
	metric.NodeSlotsMin: {value: func(q *query) float64 {
		return smallest(q.owners.eachFinalPrimary(q.owners.slotsOwned))
	}},
	metric.SlotsUncovered: {value: func(q *query) float64 { return float64(q.cl.Outage.Uncovered) }},
	metric.KeysDuplicated: {value: func(q *query) float64 {
		return float64(q.keys.locations().Duplicated)
	}},
	metric.KeysStranded: {value: func(q *query) float64 { return float64(q.keys.locations().Stranded) }},
	metric.KeysWiped: {value: func(q *query) float64 {
		keys, _ := q.keys.wiped()
		return keys
	}},
	metric.KeysMissing: {value: func(q *query) float64 { return q.keys.missing(q.Selector["reason"]) }},
	metric.KeysWithoutExpiry: {value: func(q *query) float64 {
		return float64(q.cl.Client.KeysWithoutTTL())
	}},

	// Caching and buffering.
	metric.Misses: {value: misses},
	metric.HitRate: {
		value:       func(q *query) float64 { return max(0, 1-misses(q)/nodeLookups(q)) },
		denominator: nodeLookups,
	},
	metric.CacheHitRate: {
		value:       func(q *query) float64 { return ratio(float64(q.ops.Hits), keysRead(q)) },
		denominator: keysRead,
	},
	metric.CacheHits:  {value: func(q *query) float64 { return float64(q.ops.Hits) }},
	metric.CacheKeys:  {value: func(q *query) float64 { return cacheSize(q).Entries }},
	metric.CacheBytes: {value: func(q *query) float64 { return cacheSize(q).Bytes }},
	metric.RefusedRate: {value: func(q *query) float64 {
		return ratio(float64(q.ops.Refused), float64(q.ops.Started))
	}},
	metric.CoalescedCount: {value: func(q *query) float64 { return float64(q.ops.Coalesced) }},
	metric.BufferAgeMax: {
		value:     func(q *query) float64 { return micros(q.cl.BufferAge()) },
		truncated: endsWithBacklog,
	},
	metric.BufferLost:    {value: func(q *query) float64 { return float64(q.cl.Buffered.Lost()) }},
	metric.BufferPending: {value: func(q *query) float64 { return float64(q.cl.PendingWrites()) }},
	metric.TrackingKeys: {value: func(q *query) float64 {
		return sum(q.nodes.eachRunning(func(i int) float64 {
			keys, _ := q.cl.Nodes[i].Tracker().Size()
			return float64(keys)
		}))
	}},
	metric.TrackingItems: {value: func(q *query) float64 {
		return sum(q.nodes.eachRunning(func(i int) float64 {
			_, items := q.cl.Nodes[i].Tracker().Size()
			return float64(items)
		}))
	}},
	metric.Invalidations: {value: func(q *query) float64 { return q.nodes.invalidations() }},

	// Pub/Sub.
	metric.PubSubDelivered: {value: func(q *query) float64 {
		return float64(pubsubStats(q.cl).Delivered) / MeasuredSeconds(q.cl)
	}},
	metric.PubSubP50:  deliveryLatency(0.5),
	metric.PubSubP99:  deliveryLatency(0.99),
	metric.PubSubMax:  deliveryLatency(1),
	metric.PubSubLost: {value: func(q *query) float64 { lost, _ := q.cl.Messages(); return float64(lost) }},
	metric.PubSubLossRate: {
		value:       func(q *query) float64 { return lossRate(q.cl) },
		denominator: func(q *query) float64 { return float64(pubsubStats(q.cl).Expected) },
	},
	metric.PubSubBacklog: {value: func(q *query) float64 { _, pending := q.cl.Messages(); return float64(pending) }},
	metric.PubSubDisconnected: {value: func(q *query) float64 {
		return float64(pubsubStats(q.cl).Overflows)
	}},

	// Origin database.
	metric.OriginRate: {
		value: func(q *query) float64 {
			return float64(q.clients.origin().Measured.Started) / MeasuredSeconds(q.cl)
		},
		windowValue: func(q *query) float64 { return q.clients.originRate(q.from, q.to) },
	},
	metric.OriginPeak: {value: func(q *query) float64 {
		return peakRate(q.clients.origin(), 0, q.clients.origin().Bucket)
	}},
	metric.OriginUtilization: {value: func(q *query) float64 {
		return sum(q.clients.originBusySeconds()) / MeasuredSeconds(q.cl)
	}},
	metric.OriginMean: {
		value:       func(q *query) float64 { return meanLatency(q.clients.origin().Latency) },
		denominator: originReads,
	},
	metric.OriginP99: {
		value:       func(q *query) float64 { return micros(q.clients.origin().Latency.Quantile(0.99)) },
		denominator: originReads,
	},
	metric.OriginMax: {
		value:       func(q *query) float64 { return micros(q.clients.origin().Latency.Max()) },
		denominator: originReads,
	},

	// Memory.
	metric.MemoryMax: {
		value: fullestPrimary,
		denominator: func(q *query) float64 {
			if q.HasWindow() {
				return float64(len(q.cl.PrimaryBytes[q.to]))
			}
			return sum(q.nodes.eachRunning(q.nodes.isPrimary))
		},
	},
	metric.MemoryUtilizationMax: {value: func(q *query) float64 {
		return ratio(fullestPrimary(q), float64(q.cl.Config.Node.Maxmemory))
	}},
	metric.MemoryTimeToFull: {value: func(q *query) float64 {
		return 1e6 * slices.Min(q.nodes.each(func(i int) float64 { return q.run.projections[i].rejectsAt }))
	}},
	metric.MemoryNeeded: {value: func(q *query) float64 {
		later := largest(q.nodes.each(func(i int) float64 { return q.run.projections[i].needed }))
		return ratio(max(float64(q.cl.MemoryNeeded), later), float64(q.cl.Config.Node.Maxmemory))
	}},
	metric.EvictedKeys: {
		value:     sumCounters(func(c *serverstats.Counters) float64 { return float64(c.Evictions.Count) }),
		truncated: evictsLater,
	},
	metric.EvictedNeeded: {value: evictedNeeded, atMost: mostEvictedNeeded},
	metric.LFUCounterMax: {value: func(q *query) float64 {
		return largest(q.nodes.eachRunning(func(i int) float64 {
			n := q.cl.Nodes[i]
			return float64(n.DB().MaxLFUCounter(q.cl.Span.To, n.SlotMap(), slots.Owner(i)))
		}))
	}},
	metric.ListLengthMax: {
		value: func(q *query) float64 { _, longest := q.cl.Nodes[0].DB().ListStats(); return float64(longest) },
	},
	metric.ListEvicted: {
		value: sumCounters(func(c *serverstats.Counters) float64 { return float64(c.EvictedElements) }),
		truncated: func(q *query) bool {
			return evictsLater(q) && strings.HasPrefix(q.cl.Config.Node.MaxmemoryPolicy, "allkeys-")
		},
	},
	metric.MemoryCOWMax: {value: func(q *query) float64 {
		return largest(q.nodes.each(func(i int) float64 { return float64(q.nodes.usage(i).CopyOnWriteMax) }))
	}},
	metric.MemoryContainerMax: {value: func(q *query) float64 {
		return ratio(q.run.FullestContainer().Bytes(), float64(q.cl.Config.MemoryLimit))
	}},
	metric.OutputBuffersMax: {value: func(q *query) float64 {
		return largest(q.nodes.each(func(i int) float64 { return float64(q.nodes.usage(i).OutputBufferMax) }))
	}},
	metric.OutputBuffersGrowing: {value: func(q *query) float64 {
		return sum(q.nodes.each(func(i int) float64 { return indicator(q.run.BufferGrowth(i) > 0) }))
	}},
	metric.OutputBuffersDisconnected: {
		value: sumCounters(func(c *serverstats.Counters) float64 { return float64(c.Disconnected) }),
	},

	// Batch jobs and job queues.
	metric.JobDuration: {
		value:       jobDuration,
		denominator: jobDuration,
		truncated: func(q *query) bool {
			finished, inProgress := q.ops.longestBursts()
			return inProgress > finished
		},
	},
	metric.QueueThroughput: jobRateMetric(func(f *queue.Flow) uint64 { return f.Taken },
		func(b *queue.Backlog) float64 { return float64(b.Taken) }),
	metric.QueueOffered: jobRateMetric(func(f *queue.Flow) uint64 { return f.Added },
		func(b *queue.Backlog) float64 { return float64(b.Added) }),
	metric.QueueDropped: queueMetric(func(_ *query, qs queueStats) float64 {
		return sum(qs.each(func(b *queue.Backlog) float64 { return float64(b.Dropped) }))
	}),
	metric.QueueDepthMean: queueMetric(
		func(_ *query, qs queueStats) float64 { return sum(qs.each((*queue.Backlog).MeanDepth)) },
	),
	metric.QueueDepthMax: queueMetric(func(_ *query, qs queueStats) float64 {
		return largest(qs.each(func(b *queue.Backlog) float64 { return float64(b.MaxDepth) }))
	}),
	metric.QueueWaitMean:        waitMetric(meanLatency),
	metric.QueueWaitP50:         waitQuantileMetric(0.5),
	metric.QueueWaitP99:         waitQuantileMetric(0.99),
	metric.QueueWaitMax:         waitQuantileMetric(1),
	metric.ConsumersUtilization: queueMetric(func(_ *query, qs queueStats) float64 { return qs.utilization() }),
	metric.ConsumersErrors:      queueMetric(func(_ *query, qs queueStats) float64 { return qs.errors() }),
}

// breakdownMetric returns a metric for the mean of one part of the operations' latency.
func breakdownMetric(part func(clientstats.Breakdown) time.Duration) evaluation {
	return evaluation{denominator: successes,
		value: func(q *query) float64 { return q.ops.meanMicros(part(q.ops.latency.Sum())) }}
}

// overMigrations returns a metric function that merges value over the selected migrations.
func overMigrations(merge func([]float64) float64, value func(*operator.Migration) float64) func(*query) float64 {
	return func(q *query) float64 { return merge(q.eachMigration(value)) }
}

// sumCounters returns a metric function that sums value over all nodes.
func sumCounters(value func(*serverstats.Counters) float64) func(*query) float64 {
	return func(q *query) float64 { return q.nodes.total(value) }
}

// eventCountMetric returns a metric that counts timeline events of one kind.
func eventCountMetric(clusterKind, sentinelKind wire.EventKind) evaluation {
	value := countEvents(clusterKind, sentinelKind)
	return evaluation{timeline: true, value: value,
		windowValue: value}
}

// quantileMetric returns the metric for latency quantile p.
func quantileMetric(p float64) evaluation {
	return latencyMetric(func(h *clientstats.Histogram) float64 { return micros(h.Quantile(p)) },
		func(w *clientstats.Window) time.Duration { return w.Quantile(p) })
}

// latencyMetric returns a metric for the latency of the successful operations. If most operations fail, the
// value is the sentinel never, because the few successful operations are not representative.
func latencyMetric(value func(*clientstats.Histogram) float64,
	inWindow func(*clientstats.Window) time.Duration) evaluation {

	known := func(failed, all uint64, latency func() float64) float64 {
		switch {
		case all == 0:
			return math.NaN()
		case failed > all/2:
			return never
		}
		return latency()
	}
	return evaluation{
		value: func(q *query) float64 {
			failed := q.ops.failed("")
			return known(failed, failed+q.ops.latency.Count(), func() float64 { return value(q.ops.latency) })
		},
		windowValue: func(q *query) float64 {
			w, failed := q.ops.window(q.from, q.to), q.ops.failedIn(q.from, q.to, "")
			return known(failed, failed+w.Count(), func() float64 { return micros(inWindow(&w)) })
		}}
}

// failingWorkloadsIn counts the workloads in which most of the operations in the window of q fail.
func failingWorkloadsIn(q *query) (n float64) {
	for _, g := range q.clients.groups {
		g.gaps = q.ops.gaps
		succeeded := g.window(q.from, q.to)
		n += indicator(g.failedIn(q.from, q.to, "") > succeeded.Count())
	}
	return n
}

func meanLatency(h *clientstats.Histogram) float64 {
	return ratio(micros(h.Sum().Total()), float64(h.Count()))
}

// The following functions report whether the end of the run cut a measurement short.
func endsInOutage(q *query) bool { return q.cl.Outage.Uncovered > 0 }

func endsWithBacklog(q *query) bool { return q.clients.growingWriteQueue() > 0 }

// endsMidMigration reports whether a selected migration is in progress or still to come.
func endsMidMigration(q *query) bool {
	for i, e := range q.cl.Config.Events {
		isDue := e.MovesSlots() && q.cl.Faults.DueTimes[i] != sim.Never
		if isDue && q.selectsEvent(e.Name) && q.timeline.migrationOf(e.Name) == nil {
			return true
		}
	}
	return sum(q.eachMigration(func(g *operator.Migration) float64 { return indicator(g.IsUnfinished()) })) > 0
}

// The following functions compute denominators and their terms.
func allCommands(q *query) float64 { return sum(q.nodes.each(q.nodes.commands)) }

func keysRead(q *query) float64 { return float64(q.ops.Ops[wire.ReadOp] + q.ops.FurtherKeys) }

func allLookups(q *query) float64 {
	first, end := q.clients.loadsOf(q.Selector["workload"])
	keys := q.ops.Hits + q.ops.Coalesced
	for i := range q.cl.Nodes {
		for _, n := range q.nodes.counters(i).Lookups[first:end] {
			keys += n
		}
	}
	return float64(keys)
}

func staleReads(q *query) float64 {
	count, _ := q.clients.staleReads(q.Selector["workload"])
	return count
}

func pooledConnections(q *query) float64 { _, open := q.cl.Caller.DialStats(); return float64(open) }

func mostConnections(q *query) float64 {
	return largest(q.nodes.each(func(i int) float64 { return float64(q.cl.Net.Clients.Connected(sim.ActorID(i))) }))
}

func nodeLookups(q *query) float64 { return sum(q.nodes.each(q.nodes.lookups)) }

var misses = sumCounters(func(c *serverstats.Counters) float64 { return float64(c.Misses) })

// cacheSize returns the size of the local caches: as projected, or as measured at the end of the window.
func cacheSize(q *query) cache.Size {
	if q.isWindowRun {
		return q.cl.Cached
	}
	return q.cl.SteadyCached
}

// fullestPrimary returns the bytes of data on the primary that has the most: as projected, or as measured at the
// end of the window.
func fullestPrimary(q *query) float64 {
	if q.HasWindow() {
		return largest(q.cl.PrimaryBytes[q.to])
	}
	return largest(q.nodes.each(func(i int) float64 { return q.run.projections[i].used }))
}

func originReads(q *query) float64 { return float64(q.clients.origin().Latency.Count()) }

func successes(q *query) float64 { return float64(q.ops.latency.Count()) }

func completedOps(kind wire.OpKind) func(*query) float64 {
	return func(q *query) float64 { return float64(q.ops.Ops[kind]) }
}
