// Package figure defines the data behind the figures of the lessons. The page gets it both
// from recorded runs and from the engine, which is too small to include package page.
package figure

import "hotslot/result"

// A Figure is a picture with controls. It has one view for each combination of their
// options, ordered so that the option of the last control changes fastest.
type Figure struct {
	Type     string    `json:"type"` // selects the module in src/lessons that draws it
	Controls []Control `json:"controls"`
	Views    []*View   `json:"views"`

	Keys  []string `json:"keys,omitempty"`  // hash: the initial keys
	Hide  []string `json:"hide,omitempty"`  // requests: the parts to leave out, "cpu" or "replies"
	Title string   `json:"title,omitempty"` // curve: the name of the metric
	Unit  string   `json:"unit,omitempty"`  // curve: the unit of the metric, as in a result

	HasTask  bool `json:"has_task,omitempty"`  // the reader has something to solve
	HasFixes bool `json:"has_fixes,omitempty"` // the options are possible fixes in an exercise

	Cluster *Cluster `json:"cluster,omitempty"`
	Live    *Live    `json:"live,omitempty"`
}

// Live describes the controls of a figure whose outcome is not recorded. The page simulates
// each change that the reader makes with them.
type Live struct {
	Source   string    `json:"source"`    // the figure's TOML block, which the engine needs
	Sliders  []Control `json:"sliders"`   // their options are in increasing order
	Stepped  bool      `json:"stepped"`   // the slider changes the run from the moment shown, not from its start
	MaxAdded int       `json:"max_added"` // number of primaries that the reader can add
	Send     []string  `json:"send"`      // keys that the reader can request
}

// A Placement shows how the offered load is divided among the primaries. Loads are in operations per second.
type Placement struct {
	Tenants   []Tenant `json:"tenants"`
	OtherLoad float64  `json:"other_load"` // of the remaining workloads
	// Sharing is the number of primaries that divide the other slots evenly. Any further ones have been added empty.
	Sharing  int     `json:"sharing"`
	Capacity float64 `json:"capacity"` // the busiest primary's command rate, divided by its utilization
}

// A Tenant is a workload that has a color of its own.
type Tenant struct {
	Name string  `json:"name"`
	Load float64 `json:"load"`
	Slot *Slot   `json:"slot,omitempty"` // nil if its keys are in many slots
}

// A Slot is a hash slot that the reader can move.
type Slot struct {
	Number int `json:"number"`
	Home   int `json:"home"` // number of the primary that owns it unless the reader has moved it
}

// A Control lets the reader choose one of several options.
type Control struct {
	Label   string   `json:"label"`
	Options []string `json:"options"`
	Default int      `json:"default"`
}

// A View is what a figure shows for one run. The figure's type determines which of the
// optional fields are set.
type View struct {
	Caption string      `json:"caption"`
	Stats   [][2]string `json:"stats,omitempty"` // names and formatted values
	Works   bool        `json:"works,omitempty"` // the run meets the figure's goals
	Hint    string      `json:"hint,omitempty"`  // why it does not

	Primaries int        `json:"primaries"`
	Placement *Placement `json:"placement,omitempty"`
	Sent      string     `json:"sent,omitempty"` // describes what happened to the reader's request

	Owners    []result.Ownership `json:"owners,omitempty"`
	Nodes     []NodeView         `json:"nodes,omitempty"`
	Animation *Animation         `json:"animation,omitempty"`
	Timeline  *Timeline          `json:"timeline,omitempty"`
	Clip      *Clip              `json:"clip,omitempty"`
	Value     result.Number      `json:"value,omitzero"`
}

// A NodeView is a node and its main thread utilization over the whole run.
type NodeView struct {
	Name  string     `json:"name"`
	CPU   float64    `json:"cpu"`
	Notes []NodeNote `json:"notes,omitempty"` // in chronological order
}

// A NodeNote describes a node from a given tick of an [Animation] on. If its text
// is empty, the page shows the node's utilization instead.
type NodeNote struct {
	Tick int    `json:"tick"`
	Text string `json:"text"`
}

// An Animation is a [result.Trace] with its times rounded to ticks, which compress well.
type Animation struct {
	Ticks     int        `json:"ticks"`   // length of the animation
	From      float64    `json:"from_us"` // simulated time at which it begins
	Micros    float64    `json:"us"`      // simulated time that it covers
	Seconds   float64    `json:"seconds"` // time that it takes to play
	Timeout   int        `json:"timeout"` // ticks after which a client gives up; 0 if it never does
	Requests  []Request  `json:"requests"`
	Transfers []Transfer `json:"transfers,omitempty"`
}

// A Request is a [result.TracedRequest] in an [Animation].
type Request struct {
	Node    int    `json:"node"` // index in View.Nodes
	Command string `json:"command"`
	Kind    string `json:"kind"`  // "read", "write", "resent", "query" or "own" for the reader's
	Reply   string `json:"reply"` // "reply", "stale", "miss", "MOVED", "ASK" or "error"

	Tenant  int `json:"tenant,omitempty"`  // 1 + its index in [Placement.Tenants], or 0 for none
	Backlog int `json:"backlog,omitempty"` // as in [result.TracedRequest]

	// Delays holds the ticks between consecutive stages. The first is the time since the
	// previous request was sent.
	Delays []int `json:"delays"`
}

// A Transfer is a [result.Transfer] in an [Animation].
type Transfer struct {
	From    int `json:"from"`
	To      int `json:"to"`
	Sent    int `json:"sent"`
	Arrived int `json:"arrived"`
}

// A Timeline holds metrics over the course of a run.
type Timeline struct {
	Bucket float64       `json:"bucket_s"`
	Series []Series      `json:"series"`
	Marks  []result.Mark `json:"marks,omitempty"`
}

// A Series holds the values of one metric in a [Timeline].
type Series struct {
	Name   string    `json:"name"` // "throughput", "errors" or "p99"
	Values []float64 `json:"values"`
}
