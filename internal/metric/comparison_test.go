package metric

import (
	"slices"
	"testing"
)

// notCompared lists the metrics that "simulate compare" leaves out, by the reason.
var notCompared = map[string][]ID{
	"another statistic of something that is compared": {
		Work, MeanLatency, P90, P95, P9999, MaxLatency, ErrorsCount, WorkloadsFailing, Unanswered, CrossSlotCount,
		NodeUtilization, NodeUtilizationMean, NodeUtilizationMin, ReplicaUtilizationMean, NICUtilizationMax, BytesOut,
		StaleCount, StaleAge, StaleAgeMax, LostKeys, CounterLost, ProxyConnections, ProxyUtilizationMean,
		ClientConnections, FailoverRecovered, OutageSlotSeconds, OutageSlots, RecoveryTime, Misses, CacheHits,
		CacheKeys, PubSubDelivered, PubSubP50, PubSubMax, PubSubLost, PubSubBacklog, OriginRate, OriginPeak, MemoryMax,
		MemoryContainerMax, EvictedNeeded, CPU,
		MemoryTimeToFull, MemoryNeeded, ListEvicted, OutputBuffersGrowing, QueueThroughput, QueueDepthMean,
		QueueDepthMax, QueueWaitMean, QueueWaitP50, QueueWaitMax,
	},
	"a part or a cause of CPU use, which is compared": {
		NodeCommands, CommandsCount, CommandsPerOp, CommandsPerRead, CommandsPerWrite, TopologyRequests,
		TopologyRequestsMax, TopologyNodes, TopologyUtilizationMax, TopologyUtilizationMean, ClientConnects, BusBytes,
		BusMessages, BusMessageBytes, BusConnects, BusUtilizationMax, BusUtilizationMean, Invalidations,
	},
	"a part or a cause of latency, waiting or errors, which are compared": {
		MovedCount, AskCount, TryAgainCount, CoresWaitMax, ThrottledPeriods, ThrottledTime, RoundTripsPerOp,
		LatencyClient, LatencyNetwork, LatencyQueue, LatencyExecution, LatencyRedirect, LatencyProxy, Retries,
		WaitTimeouts, Overloaded, BusQueueMax, MigrationBlockSource, MigrationBlockTarget,
		MigrationPause, PubSubDisconnected, OriginMean, OriginP99, OriginMax, OutputBuffersDisconnected,
		ConsumersErrors,
	},
	"a part of the monthly cost": {
		BytesCrossZone, BytesCrossZoneClients,
	},
	"a step of a failover or a migration, whose length is compared": {
		FailoverPFail, FailoverQuorum, FailoverFail, FailoverScheduled, FailoverElection, FailoverPromoted,
		FailoverConverged, Elections, ElectionsWon, Promotions, VotesDenied, PrimariesDown, NodesClusterDown,
		FullResyncs, PartialResyncs, MigrationSlots, MigrationKeys, MigrationBytes, MigrationRoundTrips,
		MigrationBufferMax, MigrationRetries, SlotsUncovered,
	},
	"left to the diagnosis, whose findings are compared": {
		NodeShareMax, NodeMaxOverMean, SlotShareMax, SlotCPUShareMax, SlotKeysMax, KeyShareMax, Findings, SlotsOpen,
		KeysDuplicated, KeysStranded, KeysMissing, KeysWiped, TrackingKeys, TrackingItems,
	},
	"neither direction is worse in itself, or only the application can tell": {
		OfferedLoad, NodesUsed, SlotsUsed, SlotKeysMedian, SamplerShare, SamplerError, SamplerRecall, TimelineCount,
		TimelineFirst, TimelineLast, TimelineGapMax, NodeSlots, NodeSlotsMax, NodeSlotsMin, KeysWithoutExpiry,
		RefusedRate, CoalescedCount, BufferAgeMax, BufferPending, LFUCounterMax, ListLengthMax, QueueOffered,
	},
}

func TestEveryMetricIsComparedOrExcused(t *testing.T) {
	decisions := map[ID]int{}
	for _, id := range compared {
		decisions[id]++
	}
	for _, ids := range notCompared {
		for _, id := range ids {
			decisions[id]++
		}
	}
	for _, id := range all {
		if decisions[id] != 1 {
			t.Errorf("%s is listed %d times, want it once in either compared or notCompared", id, decisions[id])
		}
		if id.Info().Compare != (Comparison{}) && !slices.Contains(compared, id) {
			t.Errorf("%s sets Compare, but is not in compared", id)
		}
	}
}

func TestAllowanceShrinksNearTheLimit(t *testing.T) {
	for before, want := range map[float64]float64{0.5: 0.05, 0.95: 0.025, 0.99: 0.01, 1: 0.01, 2: 0.05} {
		if got := inPoints.Allowance(before, 0.05); got < 0.999*want || got > 1.001*want {
			t.Errorf("Allowance(%v, 5%%) = %v, want %v", before, got, want)
		}
	}
}
