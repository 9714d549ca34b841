package result

import "slices"

// A TradeOff is one trade-off of a strategy: a resource that it needs more of than the
// baseline, a guarantee that it gives up, or a way in which it faces another test.
type TradeOff struct {
	Kind    TradeOffKind `json:"kind"`
	Value   float64      `json:"value"`
	Subject string       `json:"subject,omitzero"` // the workload, event, setting or threshold that it is about, if any
	AgeUs   float64      `json:"age_us,omitempty"` // for StaleReads, the mean age of the stale data
	// For LessData, a request now asks for only Needs of Unit, such as 1 "field". Both are zero if requests ask for
	// as much as before, but find less.
	Needs float64 `json:"needs,omitzero"`
	Unit  string  `json:"unit,omitzero"`
	// For RateLimited, Baseline is the share that the baseline refuses. With AtPeak, both are shares of the peak.
	Baseline float64 `json:"baseline,omitzero"`
	AtPeak   bool    `json:"at_peak,omitzero"`
}

// A TradeOffKind identifies a trade-off and the unit of its value.
type TradeOffKind string

// Values of TradeOffKind. Each comment describes [TradeOff.Value].
const (
	Machines        TradeOffKind = "machines"         // additional machines; negative for fewer
	Nodes           TradeOffKind = "nodes"            // additional nodes that have no machine of their own
	Proxies         TradeOffKind = "proxies"          // additional proxies
	IOThreads       TradeOffKind = "io-threads"       // additional I/O threads per node
	ClientProcesses TradeOffKind = "client-processes" // additional client processes
	// commands per operation, if higher than in the baseline; likewise for the next two kinds
	CommandsPerOperation TradeOffKind = "commands-per-operation"
	CommandsPerRead      TradeOffKind = "commands-per-read"
	CommandsPerWrite     TradeOffKind = "commands-per-write"
	StoredKeys           TradeOffKind = "stored-keys" // multiple of the baseline's key count
	// multiple of the baseline's maxmemory
	Memory         TradeOffKind = "memory"
	LocalCache     TradeOffKind = "local-cache"     // bytes, summed over client processes
	Invalidations  TradeOffKind = "invalidations"   // messages per second
	DatabaseReads  TradeOffKind = "database-reads"  // reads per second
	EvictedKeys    TradeOffKind = "evicted-keys"    // keys per second
	StaleReads     TradeOffKind = "stale-reads"     // share of a workload's reads
	LostDurability TradeOffKind = "lost-durability" // decrease in Cost.Durability
	// longest time that a client holds an acknowledged write, in µs
	BufferedWrites  TradeOffKind = "buffered-writes"
	CrossSlotErrors TradeOffKind = "crossslot-errors"
	WritesLost      TradeOffKind = "lost-writes"
	FewerReplicas   TradeOffKind = "fewer-replicas" // replicas per primary that are given up
	MoreHardware    TradeOffKind = "more-hardware"  // multiple of the baseline's amount; 0 if the limit is lifted
	LessHardware    TradeOffKind = "less-hardware"  // share of the baseline's amount that is given up
	SplitKeys       TradeOffKind = "split-keys"     // no value
	DroppedTag      TradeOffKind = "dropped-tag"    // shards or copies lack the hash tag that is the subject; no value
	RenamedKeys     TradeOffKind = "renamed-keys"   // no value
	OtherVersion    TradeOffKind = "other-version"  // the servers run another version; no value
	// increments that were executed again because a client resent them
	RepeatedIncrements TradeOffKind = "repeated-increments"

	// These kinds are about work that is not done. All but LostMessages name a workload.
	LessWork     TradeOffKind = "less-work"     // share of the baseline's useful work that is left out
	LessData     TradeOffKind = "less-data"     // likewise, if there are as many operations but each does less
	MoreMisses   TradeOffKind = "more-misses"   // likewise, if that is because its keys are evicted
	WorkloadOff  TradeOffKind = "workload-off"  // it has no operations; no value
	RefusedWork  TradeOffKind = "refused-work"  // share of the operations that clients refuse without asking a node
	RateLimited  TradeOffKind = "rate-limited"  // share of the operations that its rate limit refuses
	FailingWork  TradeOffKind = "failing-work"  // share of the operations that fail, if most do
	DroppedJobs  TradeOffKind = "dropped-jobs"  // jobs that no consumer gets
	LostMessages TradeOffKind = "lost-messages" // share of the published messages

	// These kinds, and WorkloadOff, are for [Strategy.OtherQuestion].
	// multiple of the baseline's peak rate, for one workload or for all; 1 if only the schedule differs
	OtherLoad     TradeOffKind = "other-load"
	EventOff      TradeOffKind = "event-off"      // a fault, a restart or a migration does not happen; no value
	EventChanged  TradeOffKind = "event-changed"  // a fault is new or has other settings; no value
	WindowChanged TradeOffKind = "window-changed" // the duration or the warm-up differs; no value
	OtherPurpose  TradeOffKind = "other-purpose"  // of a workload; no value
	// a constant of the model, which is the subject, differs; no value
	OtherAssumption TradeOffKind = "other-assumption"
)

// SkipsWork reports whether t leaves out some of a workload's work.
func (t TradeOff) SkipsWork() bool {
	return t.Kind == LessWork || t.Kind == LessData || t.Kind == MoreMisses || t.Kind == WorkloadOff || t.RefusesMore()
}

// IsCondition reports whether t is something that must be true of the application, rather than a cost.
func (t TradeOff) IsCondition() bool { return t.Kind == LessData && t.Needs > 0 }

// SkipsWork reports whether one of the trade-offs of s does.
func (s *Strategy) SkipsWork() bool { return slices.ContainsFunc(s.TradeOffs, TradeOff.SkipsWork) }
