package figure

import "time"

// A Cluster holds the parts of a cluster figure that the reader's actions do not change.
// Nodes are numbered in the order of [Frame.Nodes]: first the initial primaries, then their replicas.
type Cluster struct {
	Shards    []string `json:"shards"`     // the initial slots of each shard, such as "0–5460"
	HasClient bool     `json:"has_client"` // the scenario or the reader sends requests
	HasFaults bool     `json:"has_faults"` // the reader can kill, isolate and restore nodes
	Send      []string `json:"send"`       // commands that the reader can send, such as "GET cart:1"

	Start time.Duration `json:"start"` // when the reader takes over, after the author's setup

	Tasks    []string `json:"tasks"`    // what the reader has to achieve, in order
	Solved   string   `json:"solved"`   // shown when all tasks are done
	Solution []Action `json:"solution"` // one way to get there
}

// An Action is something that the reader does in a cluster figure.
type Action struct {
	At time.Duration `json:"at"` // since the start of the run, like all times in a cluster figure
	Do string        `json:"do"`
	On string        `json:"on,omitempty"` // the name of a node or, for Send, one of [Cluster.Send]
}

// Values of [Action.Do].
const (
	Kill    = "kill"
	Isolate = "isolate" // cut the node off from every other node, but not from the client
	Restore = "restore" // reconnect the node if it is isolated, and restart it if it is down
	Send    = "send"    // make the client send a command
	Migrate = "migrate" // take the step that [Frame.Tool] offers
)

// A Clip is a few seconds of a cluster figure's run, and an outline of the whole run.
type Clip struct {
	Until    time.Duration `json:"until"`    // end of the period that Frames and Messages cover
	Frames   []Frame       `json:"frames"`   // in chronological order; each lasts until the next
	Messages []Message     `json:"messages"` // including those sent in the second before the first frame

	End      time.Duration   `json:"end"`      // of the run
	Notes    []Note          `json:"notes"`    // in chronological order
	Done     []time.Duration `json:"done"`     // when each task was done, for those that were
	Hints    []Hint          `json:"hints"`    // in chronological order
	Outcomes []Outcomes      `json:"outcomes"` // for equal periods from 0 to End
}

// A Note says what has just happened.
type Note struct {
	At    time.Duration `json:"at"`
	Kind  string        `json:"kind"` // what tasks call it; may be empty
	Text  string        `json:"text"`
	Parts []Part        `json:"parts,omitempty"` // of the period that the text is about
}

// A Part is one of the waits that a longer period consists of.
type Part struct {
	Text   string        `json:"text"`
	Length time.Duration `json:"length"`
}

// A Hint tells a reader who has taken a wrong turn what to do. It lasts until that task is done.
type Hint struct {
	At   time.Duration `json:"at"`
	Task int           `json:"task"` // index in [Cluster.Tasks]
	Text string        `json:"text"`
}

// Outcomes counts the requests that ended in one period.
type Outcomes struct {
	Succeeded int `json:"succeeded"`
	Failed    int `json:"failed"`
}

// A Frame is the state of the cluster and its client at one moment.
type Frame struct {
	At       time.Duration `json:"at"`
	Nodes    []Node        `json:"nodes"`
	SlotMap  []MapEntry    `json:"slot_map"`
	Requests string        `json:"requests"` // how the scenario's latest requests went
	Tool     *Tool         `json:"tool,omitempty"`

	// ClusterNodes is the observer's reply to CLUSTER NODES, with the nodes' names in place of their IDs.
	ClusterNodes string `json:"cluster_nodes,omitempty"`
}

// A Node describes a node in a [Frame]. If there is an observer, the other nodes are described as it sees them.
type Node struct {
	Name     string  `json:"name"`
	Down     bool    `json:"down,omitempty"`
	Isolated bool    `json:"isolated,omitempty"`
	Role     string  `json:"role"`              // "primary" or "replica"
	Detail   string  `json:"detail"`            // a primary's epoch, or whose replica it is
	Rejects  bool    `json:"rejects,omitempty"` // it is a primary that replies CLUSTERDOWN
	Follows  string  `json:"follows,omitempty"` // the primary of a replica
	InSync   bool    `json:"in_sync,omitempty"` // it is a replica, and its replication link works
	Badges   []Badge `json:"badges,omitempty"`  // the most important first
	Keys     []Key   `json:"keys,omitempty"`
}

// A Badge is a piece of a node's state. If Until is set, it is a timer that runs from From.
type Badge struct {
	Kind  string        `json:"kind"` // "silent", "pfail", "fail", "election" or "slot"
	Text  string        `json:"text"`
	From  time.Duration `json:"from,omitempty"`
	Until time.Duration `json:"until,omitempty"`
}

// A Key is a place for a key in a node.
type Key struct {
	Text    string `json:"text"` // its name and, for a counter, the value on this node
	Present bool   `json:"present"`
}

// A MapEntry is a part of the client's slot map.
type MapEntry struct {
	Slots string `json:"slots"`
	Owner string `json:"owner"`           // empty if there is none
	Stale bool   `json:"stale,omitempty"` // the cluster has given the slots to another node
}

// A Tool is the program that migrates a slot.
type Tool struct {
	Text  string `json:"text"`  // its next step, or its state if it has none
	Ready bool   `json:"ready"` // the reader can take that step
}

// A Message travels between two nodes, or between a node and the client or the tool.
type Message struct {
	From    string        `json:"from"` // the name of a node, or [ClientName] or [ToolName]
	To      string        `json:"to"`
	Sent    time.Duration `json:"sent"`
	Arrived time.Duration `json:"arrived"`

	// Kind is "heartbeat", "pfail", "fail", "election", "request", "reply", "ASK", "MOVED", "error" or "data".
	Kind string `json:"kind"`

	// Label is set if the page shows the message in slow motion. Other messages are drawn with a fixed, longer
	// travel time. Leg is the number of trips that precede the message, such as 1 for a reply.
	Label string `json:"label,omitempty"`
	Leg   int    `json:"leg,omitempty"`
}

// The ends of a [Message] that are not nodes.
const (
	ClientName = "client"
	ToolName   = "tool"
)
