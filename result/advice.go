package result

// AdviceSchema identifies the JSON format of an [Advice].
const AdviceSchema = "hotslot.advice/2"

// An Advice lists the mitigations that were tried for a strategy's problem.
type Advice struct {
	Schema      string       `json:"schema"`
	Partial     bool         `json:"partial"`     // interrupted before all mitigations were tried
	Mitigations []Mitigation `json:"mitigations"` // working mitigations first, cheapest first, followed by the others
	RuledOut    []RuledOut   `json:"ruled_out"`
	Result      *Result      `json:"result"` // outcome of the original strategy and of every mitigation
}

// A Mitigation is a proposed fix that was simulated as a strategy.
type Mitigation struct {
	Name     string  `json:"name"` // name of its strategy in Advice.Result
	Outcome  Outcome `json:"outcome"`
	Settings string  `json:"settings"`         // the strategy as TOML, ready to paste into the scenario
	Work     string  `json:"engineering_work"` // engineering work needed beyond changing a setting
}

// RuledOut names common mitigations that were not tried because they cannot help.
type RuledOut struct {
	Mitigations []string `json:"mitigations"`
	Reason      string   `json:"reason"`
}
