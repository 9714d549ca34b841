package result

import "hotslot/internal/patch"

// A Transition lists the steps from one cluster to another, in the order in which to take them. All of its
// numbers are for the load and the data at the time of the steps.
type Transition struct {
	Provider string           `json:"provider,omitzero"` // the managed service; empty for a self-hosted cluster
	Start    ClusterState     `json:"start"`
	Steps    []TransitionStep `json:"steps"`
}

// Runs returns the plain runs on which the estimates in t are based. The receiver may be nil.
func (t *Transition) Runs() (runs []PlainRun) {
	if t == nil {
		return nil
	}
	for _, step := range t.Steps {
		if r := step.Resharding; r != nil && r.Sample != nil {
			runs = append(runs, r.Sample.Check.Run)
		}
	}
	return runs
}

// A ClusterState describes the cluster before or after a step of a [Transition].
type ClusterState struct {
	Design
	// Use holds the share of each resource that the busiest node needs, or 0 if the resource is unlimited. CPU and
	// bandwidth are estimated from a short run.
	Use map[NodeResource]float64 `json:"use"`
}

// A StepKind says what a [TransitionStep] changes.
type StepKind string

// Values of StepKind.
const (
	ClientStep      StepKind = "client"      // options of the client library
	ServerStep      StepKind = "server"      // the configuration of the servers
	ApplicationStep StepKind = "application" // keys or commands
	ReadsStep       StepKind = "reads"       // which nodes serve reads
	ReplicasStep    StepKind = "replicas"
	ZonesStep       StepKind = "zones"
	ModeStep        StepKind = "mode" // cluster.kind, in place
	EngineStep      StepKind = "engine"
	ReshardingStep  StepKind = "resharding" // the number of shards, or their slots
	MachineStep     StepKind = "machine"    // the node type or the size of the pods
	// NewClusterStep copies the data to a new cluster, which has the final size, machines and engine.
	NewClusterStep StepKind = "new-cluster"
)

// A TransitionStep is one thing to do.
type TransitionStep struct {
	Kind     StepKind     `json:"kind"`
	Changes  []Change     `json:"changes,omitempty"`  // those of the plan that it carries out
	Settings patch.Patch  `json:"settings,omitempty"` // of the scenario, without the shards and their slots
	After    ClusterState `json:"after"`
	// Exceeds is a resource that is over its limit after the step, because no order avoids that. It is usually empty.
	Exceeds NodeResource `json:"exceeds,omitzero"`

	Library    string   `json:"library,omitzero"` // of the clients, if the step changes its options
	Options    []string `json:"library_options,omitempty"`
	Lacking    []string `json:"no_library_option,omitempty"` // paths of the settings that the library does not have
	Directives []string `json:"directives,omitempty"`        // lines of the servers' configuration

	// Procedure says how the provider makes the change, as a clause that follows "On ElastiCache, this". It may be
	// empty.
	Procedure     string `json:"procedure,omitzero"`
	URL           string `json:"url,omitzero"` // of the provider's documentation
	NeedsDowntime bool   `json:"needs_downtime,omitzero"`
	IsRefused     bool   `json:"refused,omitzero"` // the provider does not allow it

	// SlotRanges holds the slots of each primary after the step, unless any equal division will do. In a resharding,
	// today's primaries come first, and one that is to be removed has an empty string.
	SlotRanges []string    `json:"slot_ranges,omitempty"`
	Resharding *Resharding `json:"resharding,omitempty"` // nil unless slots move between running nodes
}

// A Resharding describes the slots that move in one step.
type Resharding struct {
	Slots int     `json:"slots"`
	Keys  float64 `json:"keys"`  // including those that cluster.extra_data is assumed to have
	Bytes float64 `json:"bytes"` // of memory
	// ExtraKeyBytes is the assumed size of the values in cluster.extra_data, or 0 if there is no such data.
	ExtraKeyBytes int `json:"extra_key_bytes,omitzero"`
	// Exchanges is set if some primary both gives and takes slots.
	Exchanges bool `json:"exchanges,omitzero"`
	// DependsOnLayout is set if the provider chooses the slots, and another choice than the simulated one can leave
	// the busiest primary with clearly more load or data.
	DependsOnLayout bool `json:"depends_on_layout,omitzero"`
	// Largest is a slot that holds far more data than the others, or nil if none does.
	Largest *LargeSlot `json:"largest_slot,omitempty"`
	// Sample is nil if a provider moves the slots, or if the run was too large, overloaded or gave no time.
	Sample *ReshardingSample `json:"sample,omitempty"`
}

// A LargeSlot is a hash slot with its data.
type LargeSlot struct {
	Slot  int     `json:"slot"`
	Bytes float64 `json:"bytes"` // of memory
}

// A ReshardingSample is the simulation of a [Resharding], of which long ones run only in stretches.
//
// Only reviews saved by version 1.0 have IsAtomic, a Pause, or two different Seconds.
type ReshardingSample struct {
	IsAtomic  bool `json:"atomic,omitzero"` // it uses atomic slot migration
	BatchSize int  `json:"batch_size"`      // keys per MIGRATE or, if atomic, slots per command
	Slots     int  `json:"slots"`           // that the runs cover
	// Seconds is the range of the estimated time for the whole resharding, with one migration at a time.
	Seconds [2]float64 `json:"estimated_s"`

	// Check is what clients see while the slots move. Its load is half of today's if that saturates the cluster.
	Check     *Check  `json:"run"`
	Redirects float64 `json:"redirects_per_s"`   // MOVED and ASK replies
	Stall     float64 `json:"stall_us"`          // longest time for which the migration blocked the source
	Pause     float64 `json:"pause_us,omitzero"` // longest pause of writes
}
