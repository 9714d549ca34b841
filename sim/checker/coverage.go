package checker

// An Invariant names a check that only some runs allow, for example because the cluster needs time to settle.
type Invariant string

// The invariants that can be skipped.
const (
	Agreement         Invariant = "agreement on slot owners"
	SentinelAgreement Invariant = "agreement of Sentinels"
	ExportsEnd        Invariant = "atomic migrations end"
	OneWinner         Invariant = "one winner per epoch"
	Placement         Invariant = "key placement"
	// PlacementAfterFailure is the part of Placement in runs in which a primary stopped or was replaced.
	PlacementAfterFailure Invariant = "key placement after a failure"
)

// Coverage has an entry for each [Invariant] that concerns a run. The entry is true if the invariant was checked, and
// false if it was skipped.
type Coverage map[Invariant]bool
