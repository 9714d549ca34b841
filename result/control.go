package result

// Control holds control plane metrics: failovers, outages and elections. The times from
// PFAIL to Recovered are measured from the fault. If a step happened in only some runs, its
// time is the mean over those N runs, and is unknown if N is 0.
type Control struct {
	PFAIL Mean `json:"pfail_us"` // the first node flags PFAIL
	// a majority of primaries flags PFAIL
	Quorum Mean `json:"quorum_us"`
	FAIL   Mean `json:"fail_us"` // the first node flags FAIL
	// a replica schedules an election
	Scheduled Mean `json:"scheduled_us"`
	// a replica starts an election
	Election Mean `json:"election_us"`
	Promoted Mean `json:"promoted_us"` // a replica wins the election
	// every node knows the new owner
	Converged Mean `json:"converged_us"`
	// all slots are served and every node reports ok
	Recovered Mean `json:"recovered_us"`
	// unavailable time, summed over slots
	SlotSeconds Mean `json:"outage_slot_seconds"`
	// slots that were unavailable at some time
	Slots   Mean `json:"outage_slots"`
	Longest Mean `json:"outage_longest_us"` // longest outage of one slot
	// slots still unavailable at the end; if any, Longest is a lower bound
	Uncovered      float64 `json:"outage_slots_at_end,omitzero"`
	Recovery       Mean    `json:"recovery_us"`
	Elections      Mean    `json:"elections"`
	ElectionsWon   Mean    `json:"elections_won"`
	Promotions     Mean    `json:"promotions"`
	FullResyncs    Mean    `json:"full_resyncs"`
	PartialResyncs Mean    `json:"partial_resyncs"`
	LostWrites     Mean    `json:"lost_writes"`
	LostKeys       Mean    `json:"lost_keys"`
	PrimariesDown  Mean    `json:"primaries_down"`
	Marks          []Mark  `json:"markers" seeds:"first"` // from the first seed's run
}

// A Mark labels a time on a chart: a scenario event, or the first election won.
type Mark struct {
	Name    string  `json:"name"`
	Seconds float64 `json:"t_s"`             // time since the start of the run
	Varies  bool    `json:"varies,omitzero"` // the time differs between seeds
}

// A Step is one entry in a timeline: an event at one node, or the same event at
// several.
type Step struct {
	Seconds float64 `json:"t_s"`           // time of the first occurrence, since the start of the run
	Until   float64 `json:"until_s"`       // time of the last occurrence
	Since   Number  `json:"since_fault_s"` // time since the latest fault; unknown before the first fault
	Kind    string  `json:"kind"`
	// node name if there is only one node, or up to three names for a fault; otherwise empty
	Node    string `json:"node"`
	Nodes   int    `json:"nodes"`   // number of distinct nodes
	Times   int    `json:"count"`   // number of occurrences across all nodes
	Omitted int    `json:"omitted"` // number of similar simultaneous steps that were omitted
	Text    string `json:"text"`

	// names of the nodes that a fault hits, if there are too many for Node
	AllNodes []string `json:"all_nodes,omitempty"`
}

// A Migration is the outcome of one slot migration, averaged over the seeds in which it
// started.
type Migration struct {
	Event          string `json:"event"`                       // name of the scenario event
	Seeds          int    `json:"seeds_started" seeds:"sum"`   // seeds in which it started
	SeedsCompleted int    `json:"seeds_completed" seeds:"sum"` // seeds in which all slots arrived
	Start          Mean   `json:"start_s"`                     // time since the start of the run
	Duration       Mean   `json:"duration_us"`                 // mean over the seeds in which it finished
	Slots          Mean   `json:"slots"`
	SlotsPlanned   Mean   `json:"slots_planned"`
	Keys           Mean   `json:"keys"`
	Bytes          Mean   `json:"bytes"`
	RoundTrips     Mean   `json:"round_trips"`
	BlockSource    Mean   `json:"block_source_us"` // longest time that MIGRATE or a fork blocked a source node
	BlockTarget    Mean   `json:"block_target_us"` // longest time that incoming keys blocked a target node
	Pause          Mean   `json:"pause_us"`        // longest write pause of an atomic migration
	P99Before      Mean   `json:"p99_before_us"`   // P99 before the migration, over a period up to the same length
	P99During      Mean   `json:"p99_during_us"`
	FailureReason  string `json:"failure_reason" seeds:"some"` // reason for the failure in the first seed that failed
	// IsProjected means that only stretches were simulated. The duration and the totals are projected from them.
	IsProjected bool `json:"projected,omitzero" seeds:"some"`
}

// Uncovered is a set of slots that no node serves.
type Uncovered struct {
	Slots string  `json:"slots"` // such as "182-224"
	Since float64 `json:"since_s"`
	Count int     `json:"count"`
}

// MisplacedKeys counts keys that are not stored exactly once, on the owner of their
// slot.
type MisplacedKeys struct {
	Kind   Misplacement `json:"kind"`
	Keys   int          `json:"keys" seeds:"sum"`
	Reason string       `json:"reason"`
}

// Misplacement says in what way a key is misplaced.
type Misplacement string

// Values of Misplacement.
const (
	Duplicated Misplacement = "duplicated" // on more than one primary
	Stranded   Misplacement = "stranded"   // on a primary that does not own the slot
	Missing    Misplacement = "missing"    // on no node, although no client deleted it
)

// A Threshold is a condition from the scenario, with its measured value and verdict.
type Threshold struct {
	Strategy string `json:"strategy"`
	Condition
	Value   Number    `json:"value"` // mean over seeds
	Verdict Verdict   `json:"verdict"`
	CI95    [2]Number `json:"ci95"`
	Unit    string    `json:"unit"`           // "us", "/s", "%", "B", "B/s", or empty for a plain number
	Reason  string    `json:"reason"`         // optional explanation, such as why the verdict is inconclusive
	N       int       `json:"n"`              // number of seeds in Value
	Never   bool      `json:"never,omitzero"` // the event never happened, so Value is unknown
	// the run ended first, so Value is only a lower bound
	AtLeast     bool   `json:"at_least,omitzero"`
	Line        int    `json:"line,omitzero"`         // line in the scenario file
	Limit       Number `json:"limit"`                 // what Value is compared with; unknown for "never"
	FailedSeeds int    `json:"failed_seeds,omitzero"` // for a threshold of the SLO, the runs that are beyond the limit
	// the value of the run that is furthest beyond the limit, if an objective passes despite FailedSeeds
	Worst *Number `json:"worst,omitzero"`
	// the doubt that has made the verdict inconclusive, if any
	VoidedBy DoubtKind `json:"voided_by,omitzero"`
	// Value is projected from stretches of a migration or a job
	IsProjected bool `json:"projected,omitzero"`
	LegacyThreshold
	// the value in each seed, with the largest float32 for never; nil if one is unknown, or after decoding from JSON
	Values []float64 `json:"-"`
}

// Mean returns the measured value with its confidence interval.
func (t *Threshold) Mean() Mean {
	return Mean{float64(t.Value), float64(t.CI95[0]), float64(t.CI95[1]), t.N}
}

// A Verdict says whether a threshold passed.
type Verdict string

// Values of Verdict.
const (
	Pass         Verdict = "pass"
	Fail         Verdict = "fail"
	Inconclusive Verdict = "inconclusive"
)

// A RunEvent is one event in the timeline of a run.
type RunEvent struct {
	Seed     uint64
	Strategy string
	Micros   int64  // time since the start of the run
	Node     string // where it happened; empty if not on a node
	Kind     string
	Peer     string       // the other node involved, if any
	Event    string       // the scenario event that caused it, if known
	Reason   string       // a keyword, or the message that Redis gives
	Numbers  []EventValue // details such as the epoch
}

// An EventValue is a named number attached to an event.
type EventValue struct {
	Name  string
	Value int64
}

// LongestOutage returns the longest time that a slot was unavailable, in microseconds, as a mean over
// the seeds. It is 0 if there was no outage, and c may then be nil.
func (c *Control) LongestOutage() float64 {
	if c == nil || c.Longest.N == 0 {
		return 0
	}
	return c.Longest.Mean
}
