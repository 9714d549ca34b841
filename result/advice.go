package result

import (
	"slices"

	"hotslot/internal/patch"
)

// AdviceSchema identifies the JSON format of an [Advice].
const AdviceSchema = "hotslot.advice/11"

// An Advice lists the mitigations that were tried for a strategy's problem.
type Advice struct {
	Schema      string       `json:"schema"`
	Partial     bool         `json:"partial"`     // interrupted before all mitigations were tried
	Mitigations []Mitigation `json:"mitigations"` // in the order of Result.Order
	// Screened holds the options that had only a short or scaled-down run, best first. They have no strategy in Result.
	// If the search was interrupted, the first may be Recommended.
	Screened []Mitigation `json:"screened,omitempty"`
	// Stopped names the options whose runs were abandoned, because they took many times the work of the original's.
	Stopped []string `json:"stopped,omitempty"`
	// Stopgap names an option that meets the SLO at no cost and on no condition, but without headroom. It is empty if
	// a recommended option is as free.
	Stopgap string `json:"stopgap,omitzero"`
	// InPlaceOf names the baseline if that has no problem, and the original strategy is another.
	InPlaceOf string `json:"in_place_of,omitzero"`
	// Symptom is the measurement by which the original strategy misses the SLO the most or, if it holds, the one that
	// shows its finding. It is nil if there is none.
	Symptom *Measurement `json:"symptom,omitempty"`
	// Suspects holds the possible causes that were tested, starting with the problem if one was found. If the SLO
	// holds, only events, workloads and the load are tested.
	Suspects []Suspect `json:"suspects,omitempty"`
	// NotTried lists the settings that apply to the run, but were left as they are to save time.
	NotTried []patch.Path `json:"not_tried,omitempty"`
	// RuledOut describes the mitigations that were not tried because of a workload's purpose.
	RuledOut []string `json:"ruled_out,omitempty"`
	// Provider is the managed service that runs the cluster, such as "ElastiCache", or "" if it is self-hosted.
	Provider string `json:"provider,omitzero"`
	// Disallowed describes the obvious fixes that are not among the mitigations, because Provider does not allow them.
	Disallowed []string `json:"disallowed,omitempty"`
	// Invalid describes the mitigations whose settings the scenario rejected, which is a bug.
	Invalid []string `json:"invalid,omitempty"`
	Result  *Result  `json:"result"` // the original strategy, followed by those of Mitigations
}

// A Mitigation is an option that was simulated as a strategy.
type Mitigation struct {
	Name     string `json:"name"`     // name of its strategy in Advice.Result
	Settings string `json:"settings"` // the strategy as TOML, ready to paste; empty if the scenario has it
	Side     Side   `json:"side"`
	// Recommended is set for the first option if it improves on the original and, if that has a catch or misses the
	// SLO, for the best one that does not, or else has another catch.
	// It is also set for the best throttle that meets the SLO.
	Recommended  bool    `json:"recommended,omitzero"`
	RestsOnGuess bool    `json:"rests_on_guess,omitzero"` // it works in only some cases of an unknown [Input]
	Retest       *Retest `json:"retest,omitempty"`        // nil unless it was about to be recommended, and has ended

	Paths []string `json:"paths"` // the settings that it changes, such as "cluster.primaries"
	// every change that it makes, as instructions such as "use 6 primaries"
	Changes []string `json:"changes"`

	Library    string   `json:"library,omitzero"`     // the client library that Options are for, such as "go-redis"
	Options    []string `json:"options,omitempty"`    // its changes to the client, in the syntax of that library
	Directives []string `json:"directives,omitempty"` // its changes to the servers, as lines of their configuration
	// Procedures says how [Advice.Provider] makes the changes online, in clauses such as "uses online resharding".
	Procedures []string `json:"procedures,omitempty"`
	// Moves is set if it improves on the original, and needs the slots in a particular placement.
	Moves []SlotMove `json:"slot_moves,omitempty"`
}

// A SlotMove lists the slots that a primary takes over from others.
type SlotMove struct {
	To     int      `json:"to"`           // the number of the primary; today's keep theirs
	IsNew  bool     `json:"new,omitzero"` // the primary has to be added
	Ranges []string `json:"ranges"`       // in ascending order, such as "0-99" and "200"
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
	Rerun *Rerun `json:"rerun,omitempty"`      // may be nil if it misses the SLO anyway, or fails the other test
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

// A Suspect is a possible cause of a missed objective, and the outcome of a run without it.
type Suspect struct {
	Role Role `json:"role"`
	// Findings holds the indexes of the original strategy's diagnostics that the run tests. It is empty if no rule
	// has nominated the suspect.
	Findings []int `json:"findings,omitempty"`

	// One of these says how the suspect was removed.
	Without  []Ref        `json:"without,omitempty"` // events, workloads or the load
	Settings []OtherValue `json:"settings,omitempty"`
	Option   string       `json:"option,omitzero"` // the name of a [Mitigation]

	Value Measurement `json:"value"` // of [Advice.Symptom] in that run
	Share float64     `json:"share"` // how much of the way to the limit that is, from 0 to 1
}

// A Role is the verdict on a [Suspect].
type Role string

// Values of Role.
const (
	IsCause   Role = "cause"   // removing it moves the objective
	IsTrigger Role = "trigger" // likewise, but it is an event that the scenario asks for
	IsCleared Role = "cleared" // removing it makes little difference
)

// An OtherValue is another value for one setting.
type OtherValue struct {
	Path  patch.Path `json:"path"`
	About string     `json:"about"`         // what the setting means, as a phrase
	From  string     `json:"from,omitzero"` // with its unit; empty if the value is a table or depends on the version
	To    string     `json:"to,omitzero"`   // likewise; empty if the setting is simply left out
	// Action is the change as an instruction, such as "cache the slot map", or empty if only Path can name it.
	Action string `json:"action,omitzero"`
	// LackedBy names the scenario's client library or managed service, if that has no option for the change.
	LackedBy string `json:"lacked_by,omitzero"`
}

// A Measurement is the value of one metric.
type Measurement struct {
	Name    string  `json:"name"` // a noun phrase without an article, such as "error rate"
	Unit    string  `json:"unit"` // as in [Threshold.Unit]
	Value   float64 `json:"value"`
	Never   bool    `json:"never,omitzero"`    // as in [Threshold]; Value is then 0
	AtLeast bool    `json:"at_least,omitzero"` // as in [Threshold]

	IsProjected bool `json:"projected,omitzero"` // see [Threshold]
}

// Problem returns the suspect that explains the miss best, or nil if the experiments found no cause.
func (a *Advice) Problem() *Suspect {
	if i := slices.IndexFunc(a.Suspects, func(s Suspect) bool { return s.Role == IsCause }); i >= 0 {
		return &a.Suspects[i]
	}
	return nil
}
