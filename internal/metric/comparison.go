package metric

import (
	"cmp"
	"math"
	"slices"
)

// A Comparison says how "simulate compare" judges a metric, or why it does not. It has either a Rank or an Excuse.
type Comparison struct {
	// Rank orders the compared metrics, from 1 for the most serious consequence. Metrics of equal
	// rank keep the order of the table.
	Rank int
	Scale

	// Resolution is the smallest difference that matters, in the metric's unit. It keeps a change from one
	// negligible value to another from counting as a regression.
	Resolution float64

	Excuse string // why the metric is not compared
}

// Reasons not to compare a metric.
var (
	otherStatistic  = Comparison{Excuse: "another statistic of something that is compared"}
	partOfCPU       = Comparison{Excuse: "a part or a cause of CPU use, which is compared"}
	partOfLatency   = Comparison{Excuse: "a part or a cause of latency, waiting or errors, which are compared"}
	partOfCost      = Comparison{Excuse: "a part of the monthly cost"}
	partOfDuration  = Comparison{Excuse: "a step of a failover or a migration, whose length is compared"}
	leftToDiagnosis = Comparison{Excuse: "left to the diagnosis, whose findings are compared"}
	neutral         = Comparison{Excuse: "neither direction is worse in itself, or only the application can tell"}
)

// inPoints returns the comparison of a share by percentage points, of which half a point is negligible.
func inPoints(rank int) Comparison {
	return Comparison{Rank: rank, Scale: Scale{InPoints: true}, Resolution: 0.005}
}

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

// Compared returns the metrics by which results are compared, with the most serious consequence first.
func Compared() []ID {
	rank := func(id ID) int { return id.Info().Compare.Rank }
	ids := slices.DeleteFunc(All(), func(id ID) bool { return rank(id) == 0 })
	slices.SortStableFunc(ids, func(a, b ID) int { return cmp.Compare(rank(a), rank(b)) })
	return ids
}
