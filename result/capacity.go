package result

// CapacitySchema names the format of a Capacity.
const CapacitySchema = "hotslot.capacity/1"

// A Capacity says how much load each strategy of a scenario carries within its limits; or, where Vary is set, which is
// the smallest value of that setting with which it carries Load times the scenario's.
type Capacity struct {
	Schema     string    `json:"schema"`
	Scenario   Scenario  `json:"scenario"`
	Model      Model     `json:"model"`
	Keep       []string  `json:"keep"` // the limits, as written
	Strategies []Carried `json:"strategies"`
	Load       float64   `json:"load,omitzero"`     // times the scenario's offered load
	Vary       string    `json:"vary,omitzero"`     // path of a setting
	From       int       `json:"from,omitzero"`     // least value that was allowed
	To         int       `json:"to,omitzero"`       // and the greatest
	Lost       string    `json:"lost,omitzero"`     // what dies before the limits are measured, such as "busiest primary"
	Currency   string    `json:"currency,omitzero"` // of prices; "" without any
	Sampled    bool      `json:"sampled,omitzero"`  // a sample stood for the keys of some workload
	Runs       int       `json:"runs"`              // that it took
	Partial    bool      `json:"partial"`           // interrupted: intervals are wider than they had to be
	Shown      string    `json:"shown,omitzero"`    // command that shows the highest load of a strategy; "" if there is none
	Advised    string    `json:"advised,omitzero"`  // command that finds a cure for a strategy that keeps its limits nowhere
}

// A Carried is what one strategy carries.
type Carried struct {
	Name string `json:"name"`
	// Factor is the interval of the highest load, times the scenario's: the first still holds all limits, the second no
	// longer. The first is 0 if no load holds them, the second unknown if every load does.
	Factor [2]Number   `json:"factor"`
	Rate   [2]Number   `json:"rate"` // operations per second at these loads
	Limit  GivesWay    `json:"limit"`
	Curve  []LoadPoint `json:"curve"`                  // by load or by value; far below the limit of one short run
	Needs  int         `json:"needs,omitzero"`         // with Vary: the smallest value that carries the load; 0: none does
	Outage float64     `json:"outage_s,omitzero"`      // with Lost: the longest time that a slot had no primary, at the highest load
	Memory float64     `json:"memory_needed,omitzero"` // share of maxmemory that the keys of the fullest primary need
	Cost   CarriedCost `json:"cost"`

	Keep     []string `json:"keep,omitempty"`        // the limits that apply to this strategy, as written
	P99Limit float64  `json:"p99_limit_us,omitzero"` // its strictest limit on the overall P99, or 0 for none
}

// Nothing reports whether the limits held at no load, or with no value.
func (c *Carried) Nothing() bool { return c.Factor[0] == 0 }

// GivesWay says what breaks first just above the highest load, or with the greatest value if none is enough.
type GivesWay struct {
	Metric string `json:"metric"`        // the limit that fails, as written
	Node   string `json:"node,omitzero"` //
	Slot   int    `json:"slot"`          // -1 if none stands out
	Key    string `json:"key,omitzero"`
	Keys   int    `json:"keys,omitzero"` // in the slot, if no single one is to blame
	Text   string `json:"text"`          // why, in a sentence

	Strategy *Strategy  `json:"-"` // the outcome at that load; nil if it was read from JSON, or nothing broke
	Measured *Threshold `json:"-"` // the limit at that load; nil likewise
}

// A LoadPoint is the outcome of all runs at one load.
type LoadPoint struct {
	Factor         float64 `json:"factor"`
	Value          int     `json:"value,omitzero"`   // with Vary: of the setting
	Offered        float64 `json:"offered,omitzero"` // operations per second that open-loop workloads send
	Rate           float64 `json:"rate"`             // successful operations per second
	P99            Number  `json:"p99_us"`
	UtilizationMax float64 `json:"utilization_max"` // of the busiest main thread
	Verdict        Verdict `json:"verdict"`
}

// A CarriedCost is what a strategy costs at its highest load.
type CarriedCost struct {
	Machines      int     `json:"machines"`
	PricePerMonth float64 `json:"price_per_month,omitzero"` // 0 without prices
}
