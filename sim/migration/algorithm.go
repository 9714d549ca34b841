package migration

import "math"

// A Decimal is a fixed-point number with six decimal places, used for weights and
// percentages entered by users.
type Decimal int64

// Decimal constants.
const (
	One              Decimal = 1_000_000
	DefaultThreshold         = 2 * One // in percent; CLUSTER_MANAGER_REBALANCE_THRESHOLD in redis-cli.c
	MaxDecimal               = 1_000_000 * One
)

// DecimalOf returns the Decimal nearest to x.
func DecimalOf(x float64) Decimal { return Decimal(math.Round(x * float64(One))) }

// Algorithm captures the differences between rebalancing tools.
type Algorithm struct {
	// Fair computes exact shares and gives every node its share rounded up or down. The
	// other fields reproduce the behavior of real tools.
	Fair bool
	// UseFloat64 computes shares in float64 instead of float32.
	UseFloat64 bool
	// Rounding selects which nodes receive the slots left over by rounding.
	Rounding Rounding
	// MaxEmptyQuota is the largest quota that an empty node can have without triggering a
	// rebalance.
	MaxEmptyQuota int
}

// Rounding selects which nodes receive the slots left over after every share is rounded
// down.
type Rounding uint8

// Rounding modes.
const (
	KeepRemainder Rounding = iota // leftover slots stay where they are
	ToReceivers                   // to nodes already receiving slots; loops forever if there are none
	ToNonDonors                   // to receiving nodes and to nodes exactly at their quota
)

var algorithms = []struct {
	name      string
	algorithm Algorithm
}{
	// the exact moves of redis-cli --cluster rebalance in Redis 7 and 8
	{"redis-cli", Algorithm{Rounding: ToNonDonors, MaxEmptyQuota: 1}},
	// redis-trib.rb rebalance in Redis 4, which can loop forever
	{"redis-trib-4", Algorithm{UseFloat64: true, Rounding: ToReceivers}},
	// redis-trib.rb rebalance in Redis 3, which can leave slots behind
	{"redis-trib-3", Algorithm{UseFloat64: true, Rounding: KeepRemainder}},
	// the fewest moves that leave equally weighted nodes within one slot of each other
	{"fair", Algorithm{Fair: true}},
}

// LookupAlgorithm returns the named algorithm. It returns false if the name is unknown.
func LookupAlgorithm(name string) (Algorithm, bool) {
	for _, known := range algorithms {
		if known.name == name {
			return known.algorithm, true
		}
	}
	return Algorithm{}, false
}

// AlgorithmNames returns the names accepted by [LookupAlgorithm].
func AlgorithmNames() []string {
	var names []string
	for _, known := range algorithms {
		names = append(names, known.name)
	}
	return names
}
