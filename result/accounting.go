package result

// Accounting holds the evidence from which a [Diagnosis] is made: where the time went, why
// operations failed, and what the scenario's events did.
type Accounting struct {
	// Profile, Link and Database describe one run, because problems happen at different times and nodes
	// in different runs. It is the run with the most errors, or else the first overloaded one,
	// or else the first.
	Profile  Profile      `json:"profile" seeds:"first"`
	Link     Link         `json:"link,omitzero" seeds:"first"`     // zero if bandwidth is unlimited
	Database DatabaseLoad `json:"database,omitzero" seeds:"first"` // zero if there is none

	Failures []FailureCount `json:"failures" seeds:"by Cause"`
	Events   []EventRecord  `json:"events" seeds:"by Event"` // in the order of the scenario
	Fault    *Fault         `json:"fault,omitempty"`
	Factors  []Factor       `json:"factors,omitempty" seeds:"first"` // from the same run as Profile
}

// A Factor is a setting that turns a trigger into an outage, determines its length, or multiplies
// the load. It matters only if the diagnosis finds one of its causes.
type Factor struct {
	Causes []CauseKind `json:"causes"`
	Text   string      `json:"text"` // a clause that gives the setting, its value and its effect
}

// A Saturation says when a resource was more than 90% utilized.
type Saturation struct {
	// Period spans all episodes. It is zero if the resource was saturated either for nearly the
	// whole run or not at all.
	Period   Period  `json:"period,omitzero"`
	Episodes int     `json:"episodes,omitzero"`  // number of separate episodes in Period
	LongestS float64 `json:"longest_s,omitzero"` // length of the longest episode

	// Utilization is the mean over the episodes, or over the whole run if Period is zero.
	Utilization float64 `json:"utilization"`
}

// Temporary reports whether the resource was saturated for only part of the run.
func (s *Saturation) Temporary() bool { return s.Episodes > 0 }

// A Profile says what the main thread of one node did. It describes the node that delayed
// clients the most. If the node was saturated for only part of the run, the profile covers only
// that part.
type Profile struct {
	Node       string     `json:"node"`
	Saturation Saturation `json:"saturation"`
	Peers      int        `json:"peers"`                // nodes in use with the same role as Node, including Node
	OtherNodes int        `json:"other_nodes,omitzero"` // other peers that were saturated at the same time
	GetUs      float64    `json:"get_us"`               // time to serve a small GET, as a yardstick for other costs

	Work []WorkUsage `json:"work"` // sorted by CPU, highest first

	// The remaining fields come from a sample of the commands with keys. The shares are of the
	// time that those commands took.
	Key       string  `json:"key,omitempty"` // the key with the largest share
	KeySlot   int     `json:"key_slot"`
	KeyShare  float64 `json:"key_share"`
	KeyCalls  float64 `json:"key_command_share"` // Key's exact share of the node's commands in the whole run; 0 if unknown
	Slot      int     `json:"slot"`              // the slot with the largest share; -1 if there are no slots
	SlotKeys  int     `json:"slot_keys"`
	SlotShare float64 `json:"slot_share"`
	SlotCalls float64 `json:"slot_command_share"` // like KeyCalls
	HashTag   string  `json:"hash_tag,omitempty"` // the hash tag of a key in Slot, without braces
	Workload  string  `json:"workload,omitempty"` // the workload whose rate surged during the episodes, if any
	Resent    float64 `json:"resent_share"`       // share of retries and redirected commands
}

// A WorkUsage is the main thread time that one category of work took in a [Profile].
type WorkUsage struct {
	Work Work `json:"work"`
	// Name is the command for WorkCommands and WorkTopology, and the scenario event for WorkStall and WorkFlush.
	Name string `json:"name,omitempty"`

	CPU      float64 `json:"cpu"`                // utilization that it caused
	UsualCPU float64 `json:"usual_cpu,omitzero"` // the same outside the episodes of a temporary saturation

	// The remaining fields cover the whole run.
	LongestUs  float64 `json:"longest_us,omitzero"`  // longest uninterrupted piece; 0 if all were very short
	DelayUs    float64 `json:"delay_us,omitzero"`    // mean time that a request waits for a long piece to end
	OtherNodes int     `json:"other_nodes,omitzero"` // other primaries that it blocked for at least half as long

	CallUs       float64 `json:"call_us,omitzero"`       // mean time per call of a command
	CallBytes    float64 `json:"call_bytes,omitzero"`    // mean size of its reply or, for a write, of its request
	CommandShare float64 `json:"command_share,omitzero"` // its share of the node's commands
	Key          string  `json:"key,omitempty"`          // the key of its slowest call, if that stands out
	KeyBytes     float64 `json:"key_bytes,omitzero"`     // the size of Key's value, if it is far above CallBytes
	Constant     bool    `json:"constant,omitzero"`      // the command is O(1), so only the size of a value can make it slow
}

// A DatabaseLoad describes the load on the database behind the cache.
type DatabaseLoad struct {
	Saturation Saturation `json:"saturation"`
	KeysExpire bool       `json:"keys_expire,omitzero"` // cached keys have a TTL, which may explain the misses
}

// A Link describes the busiest network interface.
type Link struct {
	Node       string     `json:"node"`
	Saturation Saturation `json:"saturation"`
	OtherNodes int        `json:"other_nodes,omitzero"` // other nodes whose interfaces were saturated as well
	Inbound    bool       `json:"inbound,omitzero"`     // the traffic flows toward the nodes
	Client     bool       `json:"client,omitzero"`      // the interface is that of a client process, which Node names

	// Traffic is the largest part of the traffic over the whole run: WorkCommands, WorkTopology,
	// WorkReplication, WorkFanOut, WorkClusterBus or WorkMigration.
	Traffic   Work    `json:"traffic"`
	Command   string  `json:"command,omitempty"`   // the command with the most traffic
	CallBytes float64 `json:"call_bytes,omitzero"` // mean bytes per call, or the size of Key if it stands out
	Key       string  `json:"key,omitempty"`       // the key that stands out by its size or its calls, if any
}

// A FailureCount sums the failures that have one cause, as determined from the true state of the
// cluster at the moment of each failure.
type FailureCount struct {
	Cause      CauseKind `json:"cause"`
	Operations float64   `json:"operations"`           // failed operations
	Retried    float64   `json:"retried"`              // those of them that had been retried
	OutageS    float64   `json:"outage_s,omitzero"`    // approximate time for which it made slots unavailable
	Node       string    `json:"node"`                 // the node with the most such failures
	OtherNodes int       `json:"other_nodes,omitzero"` // other nodes with at least a tenth as many
	Period     Period    `json:"period" seeds:"first"` // from the first failed operation to the last
}

// An EventRecord says what became of a scenario event.
type EventRecord struct {
	Event   string  `json:"event"`
	Trigger Trigger `json:"trigger,omitzero" seeds:"some"` // zero if it never began
	// Unfinished is the number of seeds in which the run ended before the event had begun or,
	// for a slot migration or rolling restart, before it had ended.
	Unfinished int `json:"unfinished_seeds,omitzero" seeds:"sum"`
}
