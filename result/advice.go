package result

import "slices"

// AdviceSchema identifies the JSON format of an [Advice].
const AdviceSchema = "hotslot.advice/7"

// An Advice lists the mitigations that were tried for a strategy's problem.
type Advice struct {
	Schema      string       `json:"schema"`
	Partial     bool         `json:"partial"`           // interrupted before all mitigations were tried
	Mitigations []Mitigation `json:"mitigations"`       // in the order of Result.Order
	Culprit     *Culprit     `json:"culprit,omitempty"` // nil if the experiments found none
	// Unconfirmed is set if the diagnosis names an event or a workload, but no experiment relieves the problem.
	Unconfirmed bool `json:"cause_unconfirmed,omitzero"`
	// RuledOut describes the mitigations that were not tried because of a workload's purpose.
	RuledOut []string `json:"ruled_out,omitempty"`
	// Invalid describes the mitigations whose settings the scenario rejected, which is a bug.
	Invalid []string `json:"invalid,omitempty"`
	Result  *Result  `json:"result"` // the original strategy, followed by every option
}

// A Mitigation is an option that was simulated as a strategy.
type Mitigation struct {
	Name     string `json:"name"`     // name of its strategy in Advice.Result
	Settings string `json:"settings"` // the strategy as TOML, ready to paste into the scenario
	Side     Side   `json:"side"`
	// Recommended is set for the first option if it improves on the original, and for at most one alternative.
	Recommended  bool    `json:"recommended,omitzero"`
	RestsOnGuess bool    `json:"rests_on_guess,omitzero"` // it works in only some cases of an unknown [Input]
	Retest       *Retest `json:"retest,omitempty"`        // nil unless it was about to be recommended

	Paths []string `json:"paths"` // the settings that it changes, such as "cluster.primaries"
	// every change that it makes, as instructions such as "use 6 primaries"
	Changes []string `json:"changes"`
}

// A Side says where a change is made.
type Side string

// Values of Side.
const (
	InApplication Side = "application" // including its client library
	OnServers     Side = "servers"
	BothSides     Side = "both"
)

// A Retest holds the further runs that an option must pass to be recommended.
type Retest struct {
	Crash *Crash `json:"host_crash,omitempty"` // nil unless the option configures the client library or the servers
	Rerun *Rerun `json:"rerun,omitempty"`      // nil if it has already missed the SLO or failed the other test
}

// A Crash is the outcome of a light load when the host of a primary goes silent. The fields are as in [Fault].
type Crash struct {
	Recovered bool    `json:"recovered"`
	RecoveryS float64 `json:"recovery_s"`
}

// A Rerun is a longer run of an option, with a seed that the search has not used.
type Rerun struct {
	Seed     uint64  `json:"seed"`
	Duration float64 `json:"duration_s"`
	SLO      SLO     `json:"slo"`
}

// A Culprit is the events, workloads and load without which a problem is gone or less than a fifth as large.
type Culprit struct {
	Parts   []Ref       `json:"parts"`
	With    Measurement `json:"with"`
	Without Measurement `json:"without"`
}

// A Measurement is the value of one metric.
type Measurement struct {
	Name  string  `json:"name"` // a noun phrase without an article, such as "error rate"
	Unit  string  `json:"unit"` // as in [Threshold.Unit]
	Value float64 `json:"value"`
}

// Refutes reports whether d blames other workloads than c does, or other events. Either may be nil.
func (c *Culprit) Refutes(d *Diagnostic) bool {
	return c != nil && len(d.Refs(c.Parts[0].Kind)) > 0 &&
		!slices.ContainsFunc(c.Parts, func(part Ref) bool { return slices.Contains(d.Subjects, part) })
}
