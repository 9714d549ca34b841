package result

import "slices"

// A Diagnosis says what is wrong with a strategy, what limits it, and whether it solves the problem of its reference:
// the first strategy with the same offered load.
type Diagnosis struct {
	Reference  string     `json:"reference"` // its own name if it is the reference
	Outcome    Outcome    `json:"outcome"`
	Rank       int        `json:"rank,omitzero"` // of those that work under the load: the cheapest is 1
	Problems   []Problem  `json:"problems"`      // the most severe first
	Bottleneck Bottleneck `json:"bottleneck,omitzero"`
	Costs      []Extra    `json:"costs"`
	Failing    []string   `json:"failing,omitempty"` // workloads of which most operations fail
	Missed     []string   `json:"missed,omitempty"`  // limits of the scenario
}

// Has reports whether a strategy has a problem.
func (d *Diagnosis) Has(p Problem) bool { return slices.Contains(d.Problems, p) }

// Severe reports whether a strategy has a problem beside being near its limit.
func (d *Diagnosis) Severe() bool { return len(d.Problems) > 0 && d.Problems[0] != NearLimit }

// Closed reports whether most of the load waits for its replies, so that a faster cluster gets more of it.
func (s *Strategy) Closed() bool { return s.Throughput.Mean > 1.2*s.Offered }

// Unanswered returns the share of the operations that fail, or pile up without an answer.
func (s *Strategy) Unanswered() float64 {
	if s.Offered == 0 || !s.Diagnosis.Has(Overloaded) {
		return s.Errors.Rate
	}
	return max(s.Errors.Rate, 1-s.Throughput.Mean/s.Offered)
}

// An Outcome is how a strategy compares with its reference.
type Outcome string

// The outcomes. A strategy that was not run has none.
const (
	HasProblem Outcome = "problem"     // the reference, with a problem
	NoProblem  Outcome = "result"      // the reference, without one
	Works      Outcome = "works"       // solves the problem without a new one
	LosesData  Outcome = "loses-data"  // solves or reduces it, but loses acknowledged writes
	Helps      Outcome = "helps"       // reduces it by a fifth at least
	NoHelp     Outcome = "no-help"     // changes little
	Worse      Outcome = "worse"       // adds to it, or has a new one
	Better     Outcome = "better"      // there is no problem, and P99 (closed loads: throughput) is better by a fifth
	Similar    Outcome = "similar"     // there is no problem, and little changes
	OtherFault Outcome = "other-fault" // another fault strikes the cluster, so the two are not compared
)

// A Problem is what is wrong with a strategy.
type Problem string

// The problems, the most severe first.
const (
	NothingSucceeds Problem = "nothing-succeeds"
	LostWrites      Problem = "lost-writes" // that were acknowledged
	Overloaded      Problem = "overloaded"  // serves less than is offered, or latency keeps growing
	OperationsFail  Problem = "errors"      // more than 0.1% of the operations
	Unavailable     Problem = "outage"      // slots are not served for a second or longer
	MissesLimits    Problem = "limits"      // of the scenario, such as "p99 < 5ms"
	NearLimit       Problem = "near-limit"  // the bottleneck is above 90%
)

// A Bottleneck is what keeps a strategy from serving more, or faster, or at all.
type Bottleneck struct {
	Kind BottleneckKind `json:"kind"`
	Node string         `json:"node,omitempty"`
	Use  float64        `json:"use"` // share of the resource in use, 0 to 1

	// In a burst, Use is above 90% from FromS to ToS only, in seconds since the start of the run. A fault happens at
	// FromS.
	FromS float64 `json:"from_s,omitempty"`
	ToS   float64 `json:"to_s,omitempty"`
	// Varies: that is at another time in each run. A burst lasts longer then than FromS to ToS, which all have in
	// common.
	Varies bool `json:"varies,omitempty"`

	Key          string  `json:"key,omitempty"`
	Others       int     `json:"others,omitempty"`        // primaries in the same state, beside Node
	Workload     string  `json:"workload,omitempty"`      // that sends the burst
	Slot         int     `json:"slot"`                    // -1 if none stands out
	Keys         int     `json:"keys,omitempty"`          // in the slot
	Command      string  `json:"command,omitempty"`       // or what else keeps the CPU busy; of a fault: such as "kill"
	CommandShare float64 `json:"command_share,omitempty"` // of the node's commands that are for the key, the slot or of the kind, in the whole run
	CPUShare     float64 `json:"cpu_share,omitempty"`     // of the time of the node's thread that they take in the whole run; other work: from FromS to ToS
	LongestUs    float64 `json:"longest_us,omitempty"`    // of such a command, a fork, or a wait for the disk
	Text         string  `json:"text,omitempty"`          // of a fault: the finding that tells what came of it
}

// A BottleneckKind names the resource that is short, or the reason.
type BottleneckKind string

// The kinds. The first ten are about the main thread of a node.
const (
	ByNode       BottleneckKind = "node"       // no single cause
	ByAllNodes   BottleneckKind = "nodes"      // all primaries alike
	ByKey        BottleneckKind = "key"        // commands for one key
	BySlot       BottleneckKind = "slot"       // commands for one slot
	ByCommand    BottleneckKind = "command"    // few but long calls
	ByBurst      BottleneckKind = "burst"      // many operations of a workload at once
	ByBackground BottleneckKind = "background" // work that no client asked for, such as loading data
	ByBlocking   BottleneckKind = "blocking"   // the CPU has time to spare, but single commands block all others
	ByFork       BottleneckKind = "fork"       // of a snapshot, which blocks all commands
	ByDisk       BottleneckKind = "disk"       // the thread waits until a file is synced, and takes no CPU

	ByCores       BottleneckKind = "cores"       // the cores of a machine that several nodes share
	ByNetwork     BottleneckKind = "network"     // the network card of a node
	ByClient      BottleneckKind = "client"      // the CPU of the clients
	ByConnections BottleneckKind = "connections" // operations wait for a connection of a pool
	ByProxy       BottleneckKind = "proxy"       // its workers
	ByDatabase    BottleneckKind = "database"    // behind the cache
	ByMemory      BottleneckKind = "memory"      // of a node
	ByFault       BottleneckKind = "fault"       // such as a dead primary
)

// An Extra is one thing that a strategy needs more of than its reference, or that it gives up.
type Extra struct {
	Kind  CostKind `json:"kind"`
	Value float64  `json:"value"`
	AgeUs float64  `json:"age_us,omitempty"` // of stale reads
}

// A CostKind names a cost, with the unit of its value.
type CostKind string

// The kinds of costs. Those up to Memory are told by their difference to the reference.
const (
	Machines             CostKind = "machines"               // more, or fewer if negative
	Proxies              CostKind = "proxies"                // more
	IOThreads            CostKind = "io-threads"             // more on each node
	ClientProcesses      CostKind = "client-processes"       // more
	CommandsPerOperation CostKind = "commands-per-operation" // if that has risen
	CommandsPerRead      CostKind = "commands-per-read"
	CommandsPerWrite     CostKind = "commands-per-write"
	StoredKeys           CostKind = "stored-keys"     // times as many
	Memory               CostKind = "memory"          // times as much in use on the primaries, under a limit
	LocalCache           CostKind = "local-cache"     // bytes in all processes
	Invalidations        CostKind = "invalidations"   // messages per second
	DatabaseReads        CostKind = "database-reads"  // per second
	EvictedKeys          CostKind = "evicted-keys"    // per second
	StaleReads           CostKind = "stale-reads"     // share of the reads
	LostDurability       CostKind = "lost-durability" // steps of Cost.Durability
	BufferedWrites       CostKind = "buffered-writes" // µs that a process keeps an acknowledged write, at most
	CrossSlotErrors      CostKind = "crossslot-errors"
	WritesLost           CostKind = "lost-writes"

	// No run shows these, so only advice has them. Their value is the number of cures that cause them.
	LostAtomicity   CostKind = "lost-atomicity"   // one command or transaction becomes several
	EngineeringWork CostKind = "engineering-work" // beside changing a setting
)

// NoOperations reports whether no operation fell within the measured time, so that the
// strategy's throughput and latency say nothing about the cluster.
func (s *Strategy) NoOperations() bool {
	return s.Offered == 0 && s.Throughput.Mean == 0 && s.Errors.Rate == 0 && len(s.Diagnosis.Problems) == 0
}
