package migration

import (
	"time"

	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A Task is one atomic migration: slots that go from a primary to another with a snapshot, the writes that come
// meanwhile, a short pause of writes, and one change of owner. In Valkey 9 the source drives it
// (cluster_migrateslots.c), in Redis 8.4 the target asks for it and asks again when it fails (cluster_asm.c).
type Task struct {
	Number         int // from 1
	Source, Target slots.Owner
	Ranges         []slots.Range
	Pull           bool // the target asks for it
	Taken          bool // the target has the slots, by its own word

	State    TaskState
	Reason   wire.Reason   // of the last failure
	Keys     int           // of its slots when they changed owner
	Bytes    int64         // of their values
	Snapshot int64         // bytes of the snapshot
	Held     int64         // bytes of memory that its keys take
	Streamed int64         // bytes of writes that came meanwhile
	Peak     int64         // bytes of them that waited to be sent, at most
	Fork     time.Duration // how long the fork blocked the source
	Pause    time.Duration // for how long all writes to the source waited
	Retries  int           // of a task that is pulled
}

// TaskState is how far a task is. The names are those of CLUSTER GETSLOTMIGRATIONS.
type TaskState uint8

// The states.
const (
	Queued            TaskState = iota // another task has to end first
	Connecting                         // to the other node
	WaitingToSnapshot                  // for another child process to end
	Snapshotting
	Replicating     // the snapshot has been sent, and writes are
	WaitingToPause  // until little is left to be sent
	FailoverPaused  // writes wait
	FailoverGranted // the target may take the slots
	Success
	Failed
)

var taskStates = [...]string{Queued: "queued", Connecting: "connecting", WaitingToSnapshot: "waiting-to-snapshot",
	Snapshotting: "snapshotting", Replicating: "replicating", WaitingToPause: "waiting-to-pause",
	FailoverPaused: "failover-paused", FailoverGranted: "failover-granted", Success: "success", Failed: "failed"}

// String returns the state's name.
func (s TaskState) String() string { return taskStates[s] }

// Over reports whether a task has come to its end.
func (s TaskState) Over() bool { return s >= Success }

// Fail ends a task at the source. The target of a pulled task asks for it again, unless it has the slots: then the task
// has succeeded for the target, which the tool asks.
func (t *Task) Fail(reason wire.Reason) {
	t.State, t.Reason = Failed, reason
	switch {
	case t.Pull && t.Taken:
		t.State = Success
	case t.Pull:
		t.State = Queued
	}
}

// Len returns how many slots a task moves.
func (t *Task) Len() int { return count(t.Ranges) }

func count(list []slots.Range) (n int) {
	for _, r := range list {
		n += r.Len()
	}
	return n
}

// A Sync is what the nodes tell each other of a task (CLUSTER SYNCSLOTS).
type Sync uint8

// What they tell. The source sends all of it but Want, and the target answers.
const (
	Want        Sync = iota // the target wants the slots
	Establish               // a task begins
	Piece                   // a piece of the snapshot
	SnapshotEnd             // that was all; the answer asks for the pause
	Writes                  // that came meanwhile
	Paused                  // and there are no more; the answer asks for the slots
	Granted                 // they are yours
	Alive                   // nothing
	Abort                   // the task has failed
)

// HasData reports whether it is keys or writes, for which the target may need memory.
func (s Sync) HasData() bool { return s == Piece || s == Writes }

// An AtomicMover migrates slots atomically (valkey-cli --cluster-use-atomic-slot-migration): it begins a task for all
// slots that go from one node to another, and asks for its state until that is over.
type AtomicMover struct {
	Result
	Pull   bool // the target is asked, else the source
	Status Task // what was heard of it last

	ranges []slots.Range
	number int // of the task; 0 before it has begun
	over   bool
}

// PollEvery is how often the tool asks.
const PollEvery = 100 * time.Millisecond

// Start begins to migrate slots.
func (c *AtomicMover) Start(ranges []slots.Range, source, target slots.Owner) {
	*c = AtomicMover{Pull: c.Pull, ranges: ranges,
		Result: Result{At: Move{ranges[0], source, target}}}
}

// Next writes the next command on an Order. It returns false when there is none any more.
func (c *AtomicMover) Next(o *Order) bool {
	if c.over {
		return false
	}
	keys, answer := o.Keys[:0], o.Answer.Keys[:0]
	*o = Order{Command: wire.MIGRATESLOTS, To: c.At.Source, Node: c.At.Target, Ranges: c.ranges}
	if c.Pull {
		o.Command, o.To, o.Node = wire.MIGRATIONIMPORT, c.At.Target, c.At.Source
	}
	if c.number > 0 {
		o.Command, o.Count = wire.GETSLOTMIGRATIONS, c.number
	}
	o.Keys, o.Answer.Keys = keys, answer
	return true
}

// Take takes the answer to the command.
func (c *AtomicMover) Take(o *Order) {
	a := &o.Answer
	switch {
	case a.Failed():
		c.fail(a)
		c.over = true
	case c.number == 0:
		c.number = a.Task.Number
	default:
		c.Status, c.over = a.Task, a.Task.State.Over()
		switch a.Task.State {
		case Failed:
			c.fail(a)
		case Success:
			c.Keys, c.Bytes = a.Task.Keys, a.Task.Bytes
		}
	}
}

// Len returns how many slots there are.
func (c *AtomicMover) Len() int { return count(c.ranges) }

// BetweenBatches reports whether nothing has been begun yet.
func (c *AtomicMover) BetweenBatches() bool { return c.number == 0 }
