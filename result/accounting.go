package result

// Accounting says where the time went, why operations failed, and what the scenario's events did.
type Accounting struct {
	// Profile describes one run, because problems happen at different times and nodes in different
	// runs. It is the run with the most errors, or else the first overloaded one, or else the first.
	Profile Profile `json:"profile" seeds:"first"`

	Failures []FailureCount `json:"failures" seeds:"by Rule"`
	Events   []EventRecord  `json:"events" seeds:"by Event"` // in the order of the scenario
	Fault    *Fault         `json:"fault,omitempty"`         // nil if no node or link failed

	LegacyAccounting
}

// A Profile says what the main thread of one node did. It describes the node that delayed
// clients the most.
type Profile struct {
	Node        string      `json:"node"`
	Period      Period      `json:"period,omitzero"` // when the node delayed clients; zero for the whole run
	Utilization float64     `json:"utilization"`
	Work        []WorkShare `json:"work"`         // the shares of at least 1%, largest first
	Sockets     float64     `json:"socket_share"` // share of the busy time that goes to socket I/O
	// Workloads names those that take at least 20% of the busy time, largest first.
	Workloads []string `json:"workloads,omitempty"`
}

// A WorkShare is one row of a [Profile].
type WorkShare struct {
	Name  string  `json:"name"`  // a command, or a phrase such as "deleting expired keys"
	Share float64 `json:"share"` // share of the node's busy time
}

// A FailureCount sums the failures that have one cause, as determined from the true state of the
// cluster at the moment of each failure.
type FailureCount struct {
	Rule       Rule    `json:"rule"`
	Title      string  `json:"title"`                // as in [Diagnostic]
	Operations float64 `json:"operations"`           // failed operations
	Retried    float64 `json:"retried"`              // those of them that had been retried
	OutageS    float64 `json:"outage_s,omitzero"`    // approximate time for which it made slots unavailable
	Node       string  `json:"node"`                 // the node with the most such failures
	Period     Period  `json:"period" seeds:"first"` // from the first failed operation to the last
}

// An EventRecord says what became of a scenario event.
type EventRecord struct {
	Event   string  `json:"event"`
	Trigger Trigger `json:"trigger,omitzero" seeds:"some"` // zero if it never began
}

// A Period is a span of time, in seconds since the start of the run.
type Period struct {
	FromS   float64 `json:"from_s"`
	ToS     float64 `json:"to_s"`
	Ongoing bool    `json:"ongoing,omitzero"` // it lasts until the end of the run
}

// A Trigger describes a scenario event that has begun.
type Trigger struct {
	Event    string  `json:"event,omitempty"`                  // name of the scenario event
	Action   string  `json:"action"`                           // what it does, such as "kill", "stall" or "scale-out"
	Subjects []Ref   `json:"subjects,omitempty" seeds:"first"` // what it acts on
	AtS      float64 `json:"at_s"`                             // time since the start of the run
	// the time differs between seeds, and AtS is that of the first
	Varies bool `json:"varies,omitzero"`

	// IsFault reports whether the event injects a failure or determines how long one lasts, as opposed
	// to being an operator's choice. Reports say so if a strategy changes such an event.
	IsFault     bool `json:"is_fault,omitzero"`
	Planned     bool `json:"planned,omitzero"`      // the operator knows of it beforehand
	DeletesKeys bool `json:"deletes_keys,omitzero"` // it deletes keys on purpose, so misses are expected
	// Phrase says what happens, with %s in place of the subjects, as in "%s is killed". It may be empty.
	Phrase string `json:"phrase,omitempty"`
}

// An Outage is a period in which a slot is not served, or operations fail or wait over a second.
type Outage struct {
	Period
	Trigger Trigger `json:"trigger,omitzero"` // the fault that it begins with, or the zero value
}

// A Fault tells the story of the faults in a run: what failed, for how long, whether the
// cluster recovered, and the state afterwards.
type Fault struct {
	Trigger   Trigger `json:"trigger" seeds:"first"` // the first fault
	Others    int     `json:"others,omitzero"`       // number of later faults
	Nodes     int     `json:"nodes"`                 // nodes that the faults hit
	Failovers float64 `json:"failovers"`             // shards that failed over

	// Recovered reports whether every slot is served at the end of the run and operations
	// no longer fail or wait over a second because of the fault.
	// If some seeds do not recover, the story is that of those seeds.
	Recovered        bool `json:"recovered"`
	UnrecoveredSeeds int  `json:"unrecovered_seeds,omitzero" seeds:"sum"`
	// Permanent reports whether the run ends in an outage that neither a failover nor a later event can end.
	Permanent bool `json:"permanent,omitzero" seeds:"some"`
	// LacksReplicas reports whether the run ends with a primary that has too few replicas for the writes to it.
	LacksReplicas bool `json:"lacks_replicas,omitzero" seeds:"some"`
	// RecoveryS is the time that the longest outage lasts, which is the metric recovery_time. Without a
	// recovery, it is the time from the start of the last outage until the end of the run.
	RecoveryS float64 `json:"recovery_s"`
	Tail      Tail    `json:"tail,omitzero"` // of the longest outage
	// FinalErrorRate is the share of the operations that fail in the last FinalS of the run. It is 0 if
	// service recovers.
	FinalErrorRate float64 `json:"final_error_rate,omitzero"`
	FinalS         float64 `json:"final_s,omitzero"` // about a tenth of RecoveryS
	// Outages lists the separate outages in order. With several seeds, it is from the run that has the most.
	Outages []Outage `json:"outages,omitempty" seeds:"first"`

	Failed      float64 `json:"failed_operations"` // operations that failed during the outages
	FailedShare float64 `json:"failed_share"`      // their share of all operations in that time
	LostWrites  float64 `json:"lost_writes"`       // acknowledged writes that were lost
	// Unflushed is the part of LostWrites that never got from a client's buffer to the cluster.
	Unflushed float64 `json:"unflushed_writes,omitempty"`

	// CPUAfter is the main thread utilization of BusiestAfter, the busiest node after the
	// recovery. Both are zero if the run ends too early to tell.
	CPUAfter     float64 `json:"cpu_after,omitzero" seeds:"max"`
	BusiestAfter string  `json:"busiest_after,omitempty" seeds:"some"`
	// Unprotected is the number of primaries that had a replica before the fault and have no
	// running replica that knows their address at the end of the run. With several seeds, it is from one that has any.
	Unprotected int `json:"unprotected_primaries,omitzero" seeds:"some"`
	// RestartAddress is the address with which the nodes of a Redis Cluster return. It is empty if none is
	// killed or restarts.
	RestartAddress RestartAddress `json:"restart_address,omitzero" seeds:"some"`
}

// A RestartAddress says whether restarted nodes keep their addresses.
type RestartAddress string

// The values of cluster.restart_address.
const (
	SameAddress RestartAddress = "same"
	NewAddress  RestartAddress = "new"
)

// A Tail is the last part of an outage, in which every slot is served again but operations still fail or hang. It is
// zero if no slot was unserved, or if service does not recover.
type Tail struct {
	Seconds float64 `json:"duration_s"`
	// StaleS is the part of it in which operations start that fail because they are sent to the wrong node.
	StaleS float64 `json:"stale_s,omitzero"`
}
