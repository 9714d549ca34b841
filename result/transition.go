package result

import "hotslot/internal/patch"

// A Transition says what it takes to go from one cluster to another, under the load and with the data of that time. It
// does not say in which order.
type Transition struct {
	Disruptions []Disruption `json:"disruptions,omitempty"` // the most severe first
	Instructions
	// SlotRanges holds the slots of each primary afterward, unless any equal division will do. In a resharding,
	// today's primaries come first, and one that is to be removed has an empty string.
	SlotRanges []string    `json:"slot_ranges,omitempty"`
	Resharding *Resharding `json:"resharding,omitempty"` // nil unless slots move between running nodes
}

// A Disruption is a kind of work or risk that a change brings, and that a review cannot price.
type Disruption string

// Values of Disruption.
const (
	Downtime          Disruption = "downtime" // the data is copied to a new cluster, which has a new endpoint
	ApplicationChange Disruption = "application"
	LessRedundancy    Disruption = "less-redundancy" // some shard has fewer replicas
	NodeReplacement   Disruption = "replacement"     // of every node
	NodeRelocation    Disruption = "relocation"      // of some nodes, to other zones or machines
	RollingRestart    Disruption = "restart"
	OnlineResharding  Disruption = "resharding"
	ClientChange      Disruption = "clients" // their library or its options
)

// Instructions hold some settings of a scenario, and what to write for them in the real system.
type Instructions struct {
	Settings   patch.Patch `json:"settings,omitempty"`
	Library    string      `json:"library,omitzero"` // of the clients, if it has options for some of the settings
	Options    []string    `json:"library_options,omitempty"`
	Lacking    []string    `json:"no_library_option,omitempty"` // paths of the settings that the library does not have
	Directives []string    `json:"directives,omitempty"`        // lines of the servers' configuration
}

// A Resharding describes the slots that move in a [Transition].
type Resharding struct {
	Slots int     `json:"slots"`
	Keys  float64 `json:"keys"`  // including those that cluster.extra_data is assumed to have
	Bytes float64 `json:"bytes"` // of memory
	// DependsOnLayout is set if the provider chooses the slots, and another choice than the simulated one can leave
	// the busiest primary with clearly more load or data.
	DependsOnLayout bool `json:"depends_on_layout,omitzero"`

	// Check is what clients see while the slots move key by key. Its load is half of the peak if that saturates the
	// cluster. It is nil if no run was made, or if the run was too large, overloaded or gave no time.
	Check *Check `json:"run,omitempty"`
	// Seconds is the time for all slots, with one migration at a time. It is 0 if Check is nil.
	Seconds float64 `json:"estimated_s,omitzero"`
}
