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

// Rules captures the differences between rebalancing tools.
type Rules struct {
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

var rules = []struct {
	name  string
	about string
	rules Rules
}{
	{"redis-cli",
		"the exact moves of redis-cli --cluster rebalance in Redis 7 and 8", Rules{Rounding: ToNonDonors, MaxEmptyQuota: 1}},
	{"redis-trib-4", "redis-trib.rb rebalance in Redis 4, which can loop forever",
		Rules{UseFloat64: true, Rounding: ToReceivers}},
	{"redis-trib-3", "redis-trib.rb rebalance in Redis 3, which can leave slots behind",
		Rules{UseFloat64: true, Rounding: KeepRemainder}},
	{"fair", "the fewest moves that leave equally weighted nodes within one slot of each other", Rules{Fair: true}},
}

// DefaultRules returns the rules that redis-cli uses in Redis 7.
func DefaultRules() Rules { return rules[0].rules }

// LookupRules returns the named rules and a one-line description. It returns false if the name
// is unknown.
func LookupRules(name string) (r Rules, description string, ok bool) {
	for _, known := range rules {
		if known.name == name {
			return known.rules, known.about, true
		}
	}
	return Rules{}, "", false
}

// RulesNames returns the names accepted by [LookupRules].
func RulesNames() []string {
	var names []string
	for _, known := range rules {
		names = append(names, known.name)
	}
	return names
}
