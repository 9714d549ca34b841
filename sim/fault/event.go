// Package fault says what is done to a cluster and when, and does it: kills and pauses, partitions, restarts, the
// commands of operators, and what follows once an alert rule holds.
//
// It leaves out what nobody decides: elections, evictions, timeouts come from the cluster itself.
package fault

import (
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/gossip"
	"hotslot/sim/migration"
	"hotslot/sim/operator"
	"hotslot/sim/slots"
)

// An Event is something that a scenario does to the cluster.
type Event struct {
	Name string
	When When
	Do   Do

	// Nodes are what it is done to, and Others the other side: of a partition or
	// a link (all other nodes where it is empty), the node that is followed, those
	// that give slots (reshard) or get them (drain), or new replicas (scale-out).
	Nodes, Others []Place

	For      time.Duration // how long it lasts; 0: until another event ends it, or the run ends
	Length   time.Duration // of a slow command, a stall or a fork; the latency that a link gains
	Loss     float64       // of a link: share of the messages lost, 0 to 1
	OneWay   bool          // partition, link: only what goes from Nodes to Others
	BusOnly  bool          // partition, link: only the cluster bus
	Again    bool          // it has happened before under another name: see Occurrences
	Random   Random        // of what is drawn anew each time: For, Length and the delay are the means then
	KeepData bool          // restart, or after a kill or lose that ends: with the data that the process had
	Mode     gossip.FailoverMode
	Ranges   []slots.Range // claim, addslots, delslots
	Epoch    uint64        // claim
	Ends     string        // heal: the partition's or link's event; interrupt: that which moves slots

	Policy string     // maxmemory-policy
	Part   cache.Part // of what is in front of the cluster: turn-on, turn-off

	Selection operator.Selection // of slots: which of them go where, …
	Weights   []Weight           // … of nodes, …
	Tool      migration.Tool     // … how, …
	Pace      operator.Pace      // … and how fast
}

// A Weight is what a place weighs when slots are balanced. Nodes that are not named weigh migration.One.
type Weight struct {
	Place  Place
	Weight migration.Decimal
}

// When says at which instant an event happens.
type When struct {
	At    sim.Time
	Until sim.Time // where it is later than At: at a random instant between the two
	// After is the name of another event, or the name of a kind of the timeline
	// such as "election-won", whose first occurrence (after the event AfterEvent,
	// where that is named) counts; At is then the delay after it.
	After      string
	AfterEvent string
	// Rule triggers the event once it has held for long enough; At is then the delay.
	Rule *Rule
}

// Never reports whether there is no such instant.
func (w *When) Never() bool { return w.At == sim.Never && w.After == "" && w.Rule == nil }

// Do is what an event does.
type Do string

// What events do.
const (
	DoKill           Do = "kill"            // the process ends (kill -9)
	DoLose           Do = "lose"            // the host vanishes: nothing comes back from it
	DoRestart        Do = "restart"         // the process starts again
	DoFreeze         Do = "freeze"          // SIGSTOP
	DoThaw           Do = "thaw"            // SIGCONT
	DoSlow           Do = "slow"            // one command that takes Length
	DoStall          Do = "stall"           // the thread is blocked for Length: a page fault, a slow disk
	DoSlowDisk       Do = "slow-disk"       // each fsync takes longer by Length
	DoFork           Do = "fork"            // the process forks, and is blocked for Length meanwhile
	DoPartition      Do = "partition"       // Nodes and Others do not hear each other
	DoHeal           Do = "heal"            // ends the partition or the bad link of the event Ends
	DoLink           Do = "link"            // latency and loss between Nodes and Others
	DoCutReplication Do = "cut-replication" // a replica's link to its primary breaks, and cannot be opened for For
	DoAdd            Do = "add"             // an empty node joins (CLUSTER MEET); Others is its primary, if any
	DoReplicate      Do = "replicate"       // CLUSTER REPLICATE: Nodes follow Others
	DoForget         Do = "forget"          // CLUSTER FORGET: Nodes delete Others from what they know
	DoFailover       Do = "failover"        // CLUSTER FAILOVER on a replica, in a Mode; SENTINEL FAILOVER on a Sentinel
	DoTakeover       Do = "takeover"        // CLUSTER FAILOVER TAKEOVER
	DoAddSlots       Do = "addslots"        // CLUSTER ADDSLOTS: the node owns Ranges, which are nobody's
	DoDelSlots       Do = "delslots"        // CLUSTER DELSLOTS: for the node, Ranges are nobody's
	DoClaim          Do = "claim"           // the node owns Ranges with Epoch, by its own word

	// What operators do with slots, as operator.Method says.
	DoMoveSlots = Do(operator.MoveSlots)
	DoReshard   = Do(operator.Reshard)
	DoRebalance = Do(operator.Rebalance)
	DoDrain     = Do(operator.Drain)
	DoScaleOut  = Do(operator.ScaleOut) // adds Nodes, with Others as their replicas, and fills them
	DoHottest   = Do(operator.Hottest)
	DoIsolate   = Do(operator.Isolate)
	DoBalance   = Do(operator.Balance)
	DoFix       = Do(operator.Fix)

	DoCrash   Do = "crash"    // a client process ends, and is started again at once: Client.Crash
	DoTurnOff Do = "turn-off" // a Part of what processes have in front of the cluster
	DoTurnOn  Do = "turn-on"  // the same

	DoMonitor Do = "monitor"          // a client watches every command (MONITOR)
	DoPolicy  Do = "maxmemory-policy" // CONFIG SET maxmemory-policy to Policy

	DoInterrupt Do = "interrupt" // ends the tool that the event Ends has begun, wherever it stands
)

// Moves reports whether the event may move slots.
func (e Event) Moves() bool { return operator.Moves(string(e.Do)) && !e.When.Never() }

// Added returns how many nodes events add.
func Added(events []Event) (n int) {
	for i := range events {
		places := events[i].Nodes
		if events[i].Do == DoScaleOut {
			places = slices.Concat(places, events[i].Others)
		}
		for _, p := range places {
			switch p.Kind {
			case AtAdded:
				n = max(n, p.I+1)
			case AtAllAdded:
				n = max(n, p.J+1)
			}
		}
	}
	return n
}

// ScheduledAt returns when the event of a name is going to happen, if that is known before the run: if it waits for
// nothing, or for another such event.
func ScheduledAt(events []Event, seed uint64, name string) (at sim.Time, known bool) {
	delay := sim.Time(0)
	for range events { // more steps there are only where events wait for one another
		i := slices.IndexFunc(events, func(e Event) bool { return e.Name == name })
		if i < 0 || events[i].When.Rule != nil {
			break
		}
		w := &events[i].When
		if w.After == "" {
			at = events[i].startTime(seed)
			return at + delay, at != sim.Never
		}
		name = w.After
		delay += w.At
	}
	return 0, false
}

// startTime returns when an event happens that waits for nothing. The draw belongs to the event's name, so that it does not
// change when others are added.
func (e *Event) startTime(seed uint64) sim.Time {
	at := e.When.At
	if e.When.Until > at {
		at += sim.Time(sim.Below(sim.NewStream(seed, "fault/times/"+e.Name).At(0), int(e.When.Until-at)))
	}
	return at
}

// Restarts reports whether the event starts a process again.
func (e *Event) Restarts() bool {
	return e.Do == DoRestart || (e.Do == DoKill || e.Do == DoLose) && e.For > 0
}
