package collect

import (
	"math"

	"hotslot/internal/metric"
	"hotslot/result"
)

// A meter evaluates metrics for the fields of a result, over the measured interval of a run.
type meter struct {
	run      *Run
	selector map[string]string // nil for all workloads
}

// meter returns the meter for the named workload, or for all workloads if the name is empty.
func (r *Run) meter(workload string) meter {
	if workload == "" {
		return meter{run: r}
	}
	return meter{r, map[string]string{"workload": workload}}
}

// mean returns the value of a metric as the mean of one seed, or of none if it has no finite value.
func (m meter) mean(id metric.ID) result.Mean {
	return result.One(m.run.Value(result.Quantity{Metric: id, Selector: m.selector}))
}

// orZero returns the value of a metric, or 0 if it has no finite value.
func (m meter) orZero(id metric.ID) float64 {
	if value := m.mean(id); value.N > 0 {
		return value.Mean
	}
	return 0
}

// number returns the value of a metric, or NaN if it has no finite value.
func (m meter) number(id metric.ID) result.Number {
	if value := m.mean(id); value.N > 0 {
		return result.Number(value.Mean)
	}
	return result.Number(math.NaN())
}

// fillStrategy sets the fields of s that hold the value of a metric.
func (m meter) fillStrategy(s *result.Strategy) {
	s.Throughput = m.mean(metric.Throughput)
	s.Offered = m.orZero(metric.OfferedLoad)
	s.FullResyncs = m.orZero(metric.FullResyncs)
	s.Errors.Rate = m.orZero(metric.ErrorsRate)

	s.Breakdown.All.Client = m.orZero(metric.LatencyClient)
	s.Breakdown.All.Network = m.orZero(metric.LatencyNetwork)
	s.Breakdown.All.Queue = m.orZero(metric.LatencyQueue)
	s.Breakdown.All.Execution = m.orZero(metric.LatencyExecution)
	s.Breakdown.All.Redirect = m.orZero(metric.LatencyRedirect)
	s.Breakdown.All.Proxy = m.orZero(metric.LatencyProxy)

	s.Redirects.Moved = m.orZero(metric.MovedCount)
	s.Redirects.Ask = m.orZero(metric.AskCount)
	s.Redirects.TryAgain = m.orZero(metric.TryAgainCount)

	s.Client.Utilization = m.orZero(metric.ClientUtilization)
	s.Client.PoolWaits = m.orZero(metric.ClientPoolWaits)
	s.Client.HitRate = m.orZero(metric.CacheHitRate)

	s.Proxy.Connections = m.orZero(metric.ProxyConnections)
	s.Proxy.UtilizationMax = m.orZero(metric.ProxyUtilizationMax)
	s.Proxy.UtilizationMean = m.orZero(metric.ProxyUtilizationMean)

	s.Cost.CommandsPerOp = m.orZero(metric.CommandsPerOp)
	s.Cost.RoundTripsPerOp = m.orZero(metric.RoundTripsPerOp)
	s.Cost.StaleRate = m.orZero(metric.StaleRate)
	s.Cost.BytesPerOp = m.number(metric.BytesPerOp)
	s.Cost.StaleAge = m.orZero(metric.StaleAge)
	s.Cost.StoredKeys = m.orZero(metric.StoredKeys)
	s.Cost.CrossSlot = m.orZero(metric.CrossSlotCount)
	s.Cost.RepeatedIncrements = m.orZero(metric.CounterRepeated)
	s.Cost.CachedKeys = m.orZero(metric.CacheKeys)
	s.Cost.CachedBytes = m.orZero(metric.CacheBytes)
	s.Cost.Invalidations = m.orZero(metric.Invalidations)
	s.Cost.MemoryNeeded = m.orZero(metric.MemoryNeeded)
	s.Cost.Buffered = m.orZero(metric.BufferAgeMax)
	s.Cost.ZoneBytes = m.orZero(metric.BytesCrossZone)
	s.Cost.ClientZoneBytes = m.orZero(metric.BytesCrossZoneClients)
}

// fillWorkload sets the fields of w that hold the value of a metric.
func (m meter) fillWorkload(w *result.Workload) {
	w.Throughput = m.orZero(metric.Throughput)
	w.Offered = m.orZero(metric.OfferedLoad)
	w.CommandsPerRead = m.orZero(metric.CommandsPerRead)
	w.CommandsPerWrite = m.orZero(metric.CommandsPerWrite)
	w.Work = m.orZero(metric.Work)
	w.StaleRate = m.orZero(metric.StaleRate)
	w.StaleAge = m.orZero(metric.StaleAge)
	w.Refused = m.orZero(metric.RefusedRate)
	w.RateLimited = m.orZero(metric.RateLimited)
	w.Errors.Rate = m.orZero(metric.ErrorsRate)
}

func (m meter) control() *result.Control {
	return &result.Control{
		Marks:          m.run.timeline.marks(),
		PFAIL:          m.mean(metric.FailoverPFail),
		Quorum:         m.mean(metric.FailoverQuorum),
		FAIL:           m.mean(metric.FailoverFail),
		Scheduled:      m.mean(metric.FailoverScheduled),
		Election:       m.mean(metric.FailoverElection),
		Promoted:       m.mean(metric.FailoverPromoted),
		Converged:      m.mean(metric.FailoverConverged),
		Recovered:      m.mean(metric.FailoverRecovered),
		SlotSeconds:    m.mean(metric.OutageSlotSeconds),
		Slots:          m.mean(metric.OutageSlots),
		Longest:        m.mean(metric.OutageLongest),
		Uncovered:      m.orZero(metric.SlotsUncovered),
		Recovery:       m.mean(metric.RecoveryTime),
		Elections:      m.mean(metric.Elections),
		ElectionsWon:   m.mean(metric.ElectionsWon),
		Promotions:     m.mean(metric.Promotions),
		FullResyncs:    m.mean(metric.FullResyncs),
		PartialResyncs: m.mean(metric.PartialResyncs),
		LostWrites:     m.mean(metric.LostWrites),
		LostKeys:       m.mean(metric.LostKeys),
		PrimariesDown:  m.mean(metric.PrimariesDown),
	}
}

func (m meter) pubSub() *result.PubSub {
	return &result.PubSub{
		Delivered:    m.orZero(metric.PubSubDelivered),
		P50:          m.orZero(metric.PubSubP50),
		P99:          m.orZero(metric.PubSubP99),
		Lost:         m.orZero(metric.PubSubLost),
		LossRate:     m.orZero(metric.PubSubLossRate),
		Backlog:      m.orZero(metric.PubSubBacklog),
		Disconnected: m.orZero(metric.PubSubDisconnected),
	}
}

func (m meter) queue() *result.Queue {
	return &result.Queue{
		Depths:      m.run.queues.depths(m.selector["workload"]),
		Throughput:  m.orZero(metric.QueueThroughput),
		Offered:     m.orZero(metric.QueueOffered),
		Dropped:     m.orZero(metric.QueueDropped),
		DepthMean:   m.orZero(metric.QueueDepthMean),
		DepthMax:    m.orZero(metric.QueueDepthMax),
		WaitP50:     m.orZero(metric.QueueWaitP50),
		WaitP99:     m.orZero(metric.QueueWaitP99),
		Utilization: m.orZero(metric.ConsumersUtilization),
		Errors:      m.orZero(metric.ConsumersErrors),
	}
}
