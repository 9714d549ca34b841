package migration

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/replication"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// AtomicConfig is the settings of atomic slot migration.
type AtomicConfig struct {
	SlotSnapshotRate    int64         `toml:"slot_snapshot_rate" default:"1100MB/s" unit:"bytes/s" about:"speed at which atomic slot migration writes its snapshot; 0: no limit"`
	SlotMaxFailoverRepl int64         `toml:"slot_migration_max_failover_repl_bytes" about:"Valkey 9: bytes that may be unsent when writes pause; -1: any number"`
	SlotHandoffMaxLag   int64         `toml:"cluster_slot_migration_handoff_max_lag_bytes" default:"1MiB" unit:"bytes" about:"Redis 8.4: bytes that the target may lack when writes pause"`
	SlotPauseTimeout    time.Duration `toml:"cluster_slot_migration_write_pause_timeout" default:"10s" bare:"ms" about:"Redis 8.4: longest pause of writes"`
}

// An AtomicEnv is what the nodes of a run have in common for atomic slot migration.
type AtomicEnv struct {
	AtomicConfig
	Replication replication.Config // a target is a replica of some slots: its time-out and output buffer limits hold
	PauseMax    time.Duration      // Valkey 9: longest pause of writes
	DialTime    time.Duration      // of the thread, to open a connection
	ReadTime    time.Duration      // of the thread, to read from one

	WriteTime func(bytes int64) time.Duration // of the thread, for a write to a connection
	Refuses   func(from, to sim.ActorID) bool // the connection between two nodes is broken
	NewConn   func() uint32

	Tasks []*Task // by number less 1
}

// An Atomic is a node's part in atomic slot migrations: the exports of its slots, the imports of others' slots, and
// what it has asked for. It follows cluster_migrateslots.c of Valkey 9 and cluster_asm.c of Redis 8.4. It sends
// nothing: each method returns when the thread is done with it, and leaves in Out what the node is to carry out.
type Atomic struct {
	*AtomicEnv
	ID   sim.ActorID
	View *slots.Table // what the node believes of the slots

	// ConnectTime returns the duration of a blocking connect to another node.
	ConnectTime func(to sim.ActorID) time.Duration

	exports []*Export
	imports []*Import
	wants   []*want
	Out     []Action
}

// An Action is something that the node has to do.
type Action struct {
	Do      ActionKind
	At      sim.Time
	Message wire.Message // Send: to Owner; Replicate, TakeSlots: what has come
	Event   wire.Event   // Happened
	Task    *Task        // TakeSlots
	Export  *Export      // Fork, KillChild
}

// An ActionKind is what is to be done.
type ActionKind uint8

// The actions.
const (
	Send         ActionKind = iota // a message to the other node
	Happened                       // an event for the timeline
	PauseWrites                    // until At at least
	ResumeWrites                   //
	Fork                           // a child that writes the snapshot, unless there is another one; then call Forked
	KillChild                      // that writes the snapshot
	Replicate                      // what has come, to the node's own replicas
	TakeSlots                      // with the keys that the source has of them
)

func (a *Atomic) do(now sim.Time, kind ActionKind, x *Export) {
	a.Out = append(a.Out, Action{Do: kind, At: now, Export: x})
}

// Order executes a command of an operator's tool, and writes the answer on it.
func (a *Atomic) Order(now sim.Time, o *Order, primary bool) sim.Time {
	switch {
	case o.Command == wire.GETSLOTMIGRATIONS:
		if o.Count > 0 && o.Count <= len(a.Tasks) {
			o.Answer.Task = *a.Tasks[o.Count-1]
		}
	case !primary:
		o.Answer.Refusal = wire.OnlyPrimaries
	case o.Command == wire.MIGRATESLOTS:
		return a.migrateSlots(now, o)
	default:
		a.wantSlots(o)
	}
	return now
}

// Idle reports whether there is nothing to do for the cron job.
func (a *Atomic) Idle() bool { return len(a.exports)+len(a.imports)+len(a.wants) == 0 }

// Cancel gives up all tasks, because the node is no primary any more.
func (a *Atomic) Cancel(now sim.Time, reason wire.Reason) sim.Time {
	for _, x := range a.Exports() {
		now = a.checkOwners(now, x) // it may have lost its last slots by one that has succeeded
		now = a.fail(now, x, reason)
	}
	a.imports = nil
	a.forgetWants(reason)
	return now
}

// Stop forgets all tasks, because the process ends.
func (a *Atomic) Stop() {
	for _, x := range a.exports {
		x.Task.Fail(wire.Reset)
	}
	a.forgetWants(wire.Reset)
	a.exports, a.imports = nil, nil
}

// newTask gives a task its number.
func (a *Atomic) newTask(t *Task) {
	a.Tasks = append(a.Tasks, t)
	t.Number = len(a.Tasks)
}

// owner returns the node that owns all of some slots; slots.None if there is none.
func (a *Atomic) owner(list []slots.Range) slots.Owner {
	owner := a.View[list[0].First]
	for slot := range slots.In(list...) {
		if a.View[slot] != owner {
			return slots.None
		}
	}
	return owner
}
