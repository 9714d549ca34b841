package result

// AdviceSchema names the format of an Advice.
const AdviceSchema = "hotslot.advice/1"

// An Advice says what solves the problem of a strategy, the cheapest first.
type Advice struct {
	Schema   string     `json:"schema"`
	Partial  bool       `json:"partial"` // interrupted: further cures were to be tried
	Cures    []Cure     `json:"cures"`   // that were tried: those that work by cost, then the others
	RuledOut []RuledOut `json:"ruled_out"`
	Result   *Result    `json:"result"` // of the strategy and all cures
}

// A Cure is a change that was tried.
type Cure struct {
	Name     string  `json:"name"`     // of the strategy
	Outcome  Outcome `json:"outcome"`  //
	Settings string  `json:"settings"` // the strategy as TOML, to be pasted into the scenario
	Work     string  `json:"work"`     // what people have to do, beside changing a setting
}

// RuledOut names common cures that were not tried, because they cannot help.
type RuledOut struct {
	Cures []string `json:"cures"`
	Why   string   `json:"why"`
}
