package workloads

import "slices"

// A Purpose says what the application uses a workload's keys for. It is declared in the scenario,
// and never inferred from key names or commands. The empty value means that it is unknown.
type Purpose string

// Values of Purpose.
const (
	PurposeCache        Purpose = "cache"   // values that can be loaded again
	PurposeCounter      Purpose = "counter" // statistics, as opposed to IDs, stock or quotas
	PurposeRateLimiter  Purpose = "rate-limiter"
	PurposeLock         Purpose = "lock"
	PurposeSessionStore Purpose = "session-store"
	PurposeLeaderboard  Purpose = "leaderboard"
	PurposeQueue        Purpose = "queue" // jobs that are independent of each other
)

// A Guarantee is a property of Redis that an application may rely on, and that a mitigation may give up.
// Its value is a noun phrase for reports.
type Guarantee string

// Values of Guarantee.
const (
	FreshReads       Guarantee = "reads that see the latest write"
	WholeKeys        Guarantee = "writes that see the whole value"
	WholeCollections Guarantee = "atomic commands on a whole collection"
	Retention        Guarantee = "data that is kept until it is deleted or expires"
	Durability       Guarantee = "writes that survive a crash"
)

// Needs lists the guarantees that each purpose relies on.
var Needs = map[Purpose][]Guarantee{
	PurposeCache:        nil,
	PurposeCounter:      {Retention},
	PurposeLeaderboard:  {Retention},
	PurposeRateLimiter:  {FreshReads, WholeKeys, WholeCollections, Retention},
	PurposeSessionStore: {FreshReads, WholeKeys, Retention},
	PurposeQueue:        {FreshReads, Retention, Durability},
	PurposeLock:         {FreshReads, WholeKeys, WholeCollections, Retention, Durability},
}

// NeedsRetention reports whether keys with purpose p must not be evicted.
func (p Purpose) NeedsRetention() bool { return slices.Contains(Needs[p], Retention) }
