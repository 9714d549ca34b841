package metric

import (
	"math"
	"slices"
)

// compared lists the metrics that "simulate compare" judges, with the most serious consequence first.
var compared = []ID{
	LostWrites, BufferLost, CounterRepeated, QueueDropped, PubSubLossRate, OutageLongest, MigrationFailed, ErrorsRate,
	RateLimited, Throughput, StaleRate, P99, Cost,
	MemoryUtilizationMax, ConsumersUtilization, QueueWaitP99, NodeUtilizationMax,
	ReplicaUtilizationMax, IOThreadsUtilization, CoresUtilizationMax, CPULimitUtilizationMax, ClientUtilization,
	ProxyUtilizationMax, NICBaselineLoadMax, ConnectionsMax, ClientPoolWaits, HitRate, CacheHitRate, OriginUtilization,
	P50, P999, PubSubP99, JobDuration, MigrationDuration, EvictedKeys, StoredKeys, BytesPerOp, ReplicationLagMax,
	OutputBuffersMax, MemoryCOWMax, CacheBytes, Machines,
}

// Compared returns the metrics by which results are compared, with the most serious consequence first.
func Compared() []ID { return slices.Clone(compared) }

// A Comparison says how "simulate compare" judges one of the [Compared] metrics.
type Comparison struct {
	Scale

	// Resolution is the smallest difference that matters, in the metric's unit. It keeps a change from one
	// negligible value to another from counting as a regression.
	Resolution float64
}

// inPoints compares a share by percentage points, of which half a point is negligible.
var inPoints = Comparison{Scale: Scale{InPoints: true}, Resolution: 0.005}

// A Scale says how a tolerance applies to a metric. In the zero Scale, it is relative to the earlier value.
type Scale struct {
	IsInventory  bool    // a decrease may be a saving or a loss
	InPoints     bool    // the metric is a share, and the tolerance is in percentage points
	MinTolerance float64 // replaces a lower tolerance
	MinAllowance float64 // replaces a lower relative allowance, in the metric's unit
}

var (
	// coarse is for peaks, which vary widely between seeds, and for amounts that have no known limit.
	coarse    = Scale{MinTolerance: 0.5}
	inventory = Scale{MinTolerance: 0.5, IsInventory: true}
	// tail is for P99, which moves by tens of µs with the few requests that meet a pause of the machine.
	tail = Scale{MinAllowance: 100}
)

// Allowance returns the amount by which the metric may get worse than before, given a tolerance
// such as 0.05 for 5%.
func (s Scale) Allowance(before, tolerance float64) float64 {
	if s.InPoints {
		// The last ten points matter more: they are the remaining headroom, or the misses that reach a database.
		const last, least = 0.1, 0.2
		return float64(tolerance * min(1, max(least, math.Abs(1-before)/last)))
	}
	return max(before*max(tolerance, s.MinTolerance), s.MinAllowance)
}
