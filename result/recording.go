package result

// A Recording is the run of the first seed from inside, for pictures: what waits where, who serves which slots, and
// single operations and packets on their way. A result has one only if that was asked for.
//
// Lists "by bucket" go by the buckets of Series, and those "by node" by the strategy's Nodes.
type Recording struct {
	P99        []Number    `json:"p99_us"`     // by bucket: of the operations that began in it; unknown if too many have no answer
	Throughput []float64   `json:"throughput"` // by bucket, as in Series, which has the mean of all seeds
	Errors     []float64   `json:"errors"`     // likewise
	CPU        [][]float64 `json:"cpu"`        // by node and bucket
	Queues     [][]float64 `json:"queues"`     // by node and bucket: requests that wait or are executed
	Waits      [][]int64   `json:"waits_ms"`   // likewise: the longest of the requests that came; -1: unknown
	SlotCPU    []byte      `json:"slot_cpu"`   // by slot: see SlotLevels
	HotSlots   [][]HotSlot `json:"hot_slots"`  // by equal parts of the run
	Owners     []Ownership `json:"owners"`     // who serves which slots, from when on
	Events     []Event     `json:"events"`     // the first of the timeline
	Operations []Operation `json:"operations"`
	Packets    []Packet    `json:"packets"` // of the cluster bus that tell something new, not plain heartbeats
	Levers     []Lever     `json:"levers"`
	NoKey      bool        `json:"no_key,omitempty"` // no workload has the key that Operations were to be about
}

// A Lever is a setting that somebody may want to try another value of.
type Lever struct {
	Path  string  `json:"path"`         // such as "cluster.primaries"
	Name  string  `json:"name"`         // for people
	Do    string  `json:"do,omitempty"` // what it takes to change the value, which stands for %s
	Value float64 `json:"value"`
	Low   float64 `json:"low"` // worth trying
	High  float64 `json:"high"`
	Unit  string  `json:"unit,omitempty"` // "/s" or "s", or "" for a number
	On    string  `json:"on,omitempty"`   // of a switch, which is 0 or 1: the value of the setting for 1
	Off   string  `json:"off,omitempty"`  // and for 0
}

// SlotLevels are the levels of SlotCPU: level n stands for up to 2^(n-SlotLevels) of a main thread, and 0 for
// none.
const SlotLevels = 24

// A HotSlot is a slot whose commands take more than 2% of its node's execution time.
type HotSlot struct {
	Slot  int     `json:"slot"`
	Share float64 `json:"share"`
}

// An Ownership says who serves a range of slots from an instant on.
type Ownership struct {
	Seconds float64 `json:"s"`
	First   int     `json:"first"`
	Last    int     `json:"last"`
	Node    string  `json:"node"`
}

// An Event is one event of the timeline.
type Event struct {
	Micros  int64            `json:"t_us"`
	Node    string           `json:"node,omitempty"`
	Kind    string           `json:"kind"`
	About   string           `json:"about,omitempty"`
	Reason  string           `json:"reason,omitempty"`
	Numbers map[string]int64 `json:"numbers,omitempty"`
}

// An Operation is a single command of a client on its way through the cluster. Times are microseconds since the run
// began.
type Operation struct {
	Command string  `json:"command"`
	Key     string  `json:"key"`
	Slot    int     `json:"slot"`
	Process int     `json:"process"`  // of the client
	Due     float64 `json:"due_us"`   // when the application wanted it
	First   float64 `json:"first_us"` // when it first left the client
	Hops    []Hop   `json:"hops"`
	Example bool    `json:"example,omitempty"` // of a kind of reply; else the slowest of a part of the run
}

// A Hop is a command at one node.
type Hop struct {
	Node      string  `json:"node"`
	Sent      float64 `json:"sent_us"`
	Arrived   float64 `json:"arrived_us"`
	Execution float64 `json:"execution_us"`     // how long it took, at some time before the reply left
	Left      float64 `json:"left_us"`          // the reply, with those of the same event loop cycle
	Back      float64 `json:"back_us"`          // at the client
	Reply     string  `json:"reply"`            // "OK", or an error such as "MOVED"
	Owner     string  `json:"owner,omitempty"`  // where MOVED or ASK sends the client
	Asking    bool    `json:"asking,omitempty"` // ASKING went before it
	Before    *Before `json:"before,omitempty"` // nil if there was nothing
}

// Before is what the main thread of a node did between the arrival of a command and its reply, beside executing it.
type Before struct {
	Commands int     `json:"commands"`            // that it completed; above 4096 in steps of 16, above 65,536 of 256, …
	Key      string  `json:"key"`                 // of most of them
	KeyShare float64 `json:"key_share"`           // of the commands
	By       string  `json:"by,omitempty"`        // what took most of the time, such as "HGETALL of catalog"; "" if nothing stands out
	ByTook   float64 `json:"by_took_us,omitzero"` // of that time
}

// A Packet is a packet of the cluster bus.
type Packet struct {
	Sent    float64 `json:"sent_us"`
	Arrived float64 `json:"arrived_us"`
	From    string  `json:"from"`
	To      string  `json:"to"`
	Type    string  `json:"type"`            // such as "FAILOVER_AUTH_REQUEST"
	About   string  `json:"about,omitempty"` // the node that it says something of
	Flag    string  `json:"flag,omitempty"`  // what it says: "PFAIL" or "FAIL"
}
