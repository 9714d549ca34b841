package result

// AdviceSchema identifies the JSON format of an [Advice].
const AdviceSchema = "hotslot.advice/4"

// An Advice lists the mitigations that were tried for a strategy's problem.
type Advice struct {
	Schema      string       `json:"schema"`
	Partial     bool         `json:"partial"`     // interrupted before all mitigations were tried and confirmed
	Mitigations []Mitigation `json:"mitigations"` // from best to worst
	// Questions lists the changes that solve the problem only if their Assumption holds. They are
	// neither ranked nor confirmed, and have no strategy in Result.
	Questions []Mitigation `json:"questions"`
	// Invalid describes the mitigations whose settings the scenario rejected, which is a bug.
	Invalid []string `json:"invalid,omitempty"`
	Result  *Result  `json:"result"` // outcome of the original strategy, which comes first, and of every mitigation
}

// Recommended returns the best fix and up to two alternatives, which have the same outcome. It
// returns nil if nothing helps.
func (a *Advice) Recommended() (best []Mitigation) {
	for _, m := range a.Mitigations {
		if m.Recommended {
			best = append(best, m)
		}
	}
	return best
}

// A Mitigation is a proposed fix that was simulated as a strategy.
type Mitigation struct {
	Name     string  `json:"name"`     // name of its strategy in Advice.Result
	Outcome  Outcome `json:"outcome"`  // the worst of all its runs
	Settings string  `json:"settings"` // the strategy as TOML, ready to paste into the scenario

	Paths []string `json:"paths"` // the settings that it changes, such as "cluster.primaries"
	// every change that it makes, as instructions such as "use 6 primaries"
	Changes   []string `json:"changes"`
	TradeOffs []string `json:"trade_offs"` // what it costs beyond what the simulation measures
	Risks     []string `json:"risks"`      // harm that it can do, such as losing writes or hiding an outage
	// what must be true of the application, such as "the keys may expire"
	Assumption  string `json:"assumption,omitempty"`
	Recommended bool   `json:"recommended"` // see [Advice.Recommended]
	// it adds capacity or hides the symptom instead of removing a cause
	Generic bool `json:"generic"`

	Confirmation *Confirmation `json:"confirmation,omitempty"` // nil if it was run only once
	Migration    *Resharding   `json:"migration,omitempty"`    // only for the best fix, if it moves slots
}

// A Confirmation says how a mitigation was run again.
type Confirmation struct {
	Seeds    int     `json:"seeds"`     // number of fresh seeds
	LongestS float64 `json:"longest_s"` // measured time of the longest run
}

// A Resharding is the cost of moving the slots of a running cluster to a new placement. The
// placement itself is judged in steady state.
type Resharding struct {
	Load       float64 `json:"load"`        // multiple of the scenario's load at which it was simulated
	Finished   bool    `json:"finished"`    // if false, the other fields cover only the simulated part
	DurationUs float64 `json:"duration_us"` // from the first slot to the last
	Slots      float64 `json:"slots"`
	Keys       float64 `json:"keys"`
	P99Us      float64 `json:"p99_us"` // while slots were moving
	Errors     float64 `json:"failed_operations"`
}
