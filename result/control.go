package result

// Control is what the control plane did: failovers, outages, elections. Times count from the fault, as those of the
// metrics time.* do. A time that did not come with every seed is a mean over the N seeds with which it did, and unknown
// if N is 0.
type Control struct {
	PFAIL          Mean    `json:"pfail_us" metric:"time.pfail"`
	Quorum         Mean    `json:"quorum_us" metric:"time.quorum"`
	FAIL           Mean    `json:"fail_us" metric:"time.fail"`
	Scheduled      Mean    `json:"scheduled_us" metric:"time.scheduled"`
	Election       Mean    `json:"election_us" metric:"time.election"`
	Won            Mean    `json:"won_us" metric:"time.won"`
	Owner          Mean    `json:"owner_us" metric:"time.owner"`
	OK             Mean    `json:"ok_us" metric:"time.ok"`
	SlotSeconds    Mean    `json:"outage_slot_seconds" metric:"outage.slot_seconds"`
	Slots          Mean    `json:"outage_slots" metric:"outage.slots"`
	Longest        Mean    `json:"outage_longest_us" metric:"outage.longest"`
	Uncovered      float64 `json:"outage_slots_at_end,omitzero" metric:"slots.uncovered"` // above 0, Longest is a lower bound
	Recovery       Mean    `json:"recovery_us" metric:"recovery_time"`
	Elections      Mean    `json:"elections" metric:"elections"`
	ElectionsWon   Mean    `json:"elections_won" metric:"elections.won"`
	Promotions     Mean    `json:"promotions" metric:"promotions"`
	FullResyncs    Mean    `json:"full_resyncs" metric:"full_resyncs"`
	PartialResyncs Mean    `json:"partial_resyncs" metric:"partial_resyncs"`
	LostWrites     Mean    `json:"lost_writes" metric:"lost_writes"`
	LostKeys       Mean    `json:"lost_keys" metric:"lost_keys"`
	PrimariesDown  Mean    `json:"primaries_down" metric:"primaries.down"`
	Marks          []Mark  `json:"marks" seeds:"first"` // of the first seed
}

// A Mark is an event of the scenario, or the first election that was won.
type Mark struct {
	Name    string  `json:"name"`
	Seconds float64 `json:"s"`               // from the beginning of the run
	Varies  bool    `json:"varies,omitzero"` // at another time in other runs
}

// A Step is what one or several nodes did or found out, in the words of Redis's log.
type Step struct {
	Seconds float64 `json:"s"`       // from the beginning of the run, of the first node
	Until   float64 `json:"until_s"` // of the last
	Since   Number  `json:"since_s"` // seconds after the latest fault; unknown before the first
	Kind    string  `json:"kind"`
	Node    string  `json:"node"`  // the name of one; of up to three struck by a fault; "" of more, or none
	Nodes   int     `json:"nodes"` // how many different ones
	Times   int     `json:"times"` // how often, at all nodes together
	Alike   int     `json:"alike"` // further steps of the kind at the same time, which are left out
	Text    string  `json:"text"`
}

// A Migration is the outcome of one slot migration, as means over the seeds with which it began.
type Migration struct {
	Event       string `json:"event"`
	Seeds       int    `json:"seeds" seeds:"sum"` // with which it began
	Done        int    `json:"done" seeds:"sum"`  // with which all slots arrived
	Began       Mean   `json:"began_s"`           // from the beginning of the run
	Duration    Mean   `json:"duration_us"`       // with the seeds with which it was done
	Slots       Mean   `json:"slots"`
	SlotsWanted Mean   `json:"slots_wanted"`
	Keys        Mean   `json:"keys"`
	Bytes       Mean   `json:"bytes"`
	RoundTrips  Mean   `json:"round_trips"`
	BlockSource Mean   `json:"block_source_us"` // longest time that a MIGRATE, or a fork, blocked a source
	BlockTarget Mean   `json:"block_target_us"` // longest time that incoming keys blocked a target
	Pause       Mean   `json:"pause_us"`        // longest write pause of an atomic migration
	P99Before   Mean   `json:"p99_before_us"`   // of as much time before, if there was so much
	P99During   Mean   `json:"p99_during_us"`
	Why         string `json:"why" seeds:"some"` // it failed with the first seed with which it did
}

// Uncovered are slots that no node serves.
type Uncovered struct {
	Slots string  `json:"slots"` // such as "182-224"
	Since float64 `json:"since_s"`
	Count int     `json:"count"`
}

// MisplacedKeys are keys that are not, or not only, where their slot is.
type MisplacedKeys struct {
	Where Whereabouts `json:"where"`
	Keys  int         `json:"keys" seeds:"sum"`
	Why   string      `json:"why"`
}

// Whereabouts says where a misplaced key is.
type Whereabouts string

// The whereabouts.
const (
	Doubled  Whereabouts = "doubled"  // on more than one primary
	Stranded Whereabouts = "stranded" // on a primary that does not own the slot
	Missing  Whereabouts = "missing"  // on no node, though no client deleted it
)

// A Threshold is a condition of the scenario with the value that was measured.
type Threshold struct {
	Strategy string    `json:"strategy"`
	Expr     string    `json:"expr"`
	Value    Number    `json:"value"` // mean over seeds
	Verdict  Verdict   `json:"verdict"`
	CI95     [2]Number `json:"ci95"`
	Unit     string    `json:"unit"`              // of Value: "us", "/s", "%", "B", "B/s", "" for a plain number
	Why      string    `json:"why"`               // "" if it passed
	N        int       `json:"n"`                 // seeds of Value
	Never    bool      `json:"never,omitzero"`    // it never happened, so there is no Value
	Line     int       `json:"line,omitzero"`     // of the scenario
	Limit    Number    `json:"limit"`             // that Value is compared with, in the same unit; unknown if it is "never"
	IsLimit  bool      `json:"is_limit,omitzero"` // a good service keeps it, such as "p99 < 5ms"
}

// Mean returns the measured value with its interval.
func (t *Threshold) Mean() Mean {
	return Mean{float64(t.Value), float64(t.CI95[0]), float64(t.CI95[1]), t.N}
}

// A Verdict says whether a threshold passed.
type Verdict string

// The verdicts.
const (
	Pass         Verdict = "pass"
	Fail         Verdict = "fail"
	Inconclusive Verdict = "inconclusive"
)

// CutShort is why a threshold is inconclusive that rests on a lower bound.
const CutShort = "only a lower bound: the run ends before it is over"

// A Line is one event of the timeline of a run.
type Line struct {
	Seed     uint64
	Strategy string
	Micros   int64  // from the beginning of the run
	Node     string // where it happened; "" if on no node
	Kind     string
	About    string  // another node, or ""
	Event    string  // of the scenario that caused it, if that is known
	Reason   string  // in one word, or in Redis's own
	Numbers  []Count // such as the epoch
}

// A Count is a number that belongs to an event.
type Count struct {
	Name  string
	Value int64
}
