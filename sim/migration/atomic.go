package migration

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/replication"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// AtomicConfig holds the server settings for atomic slot migration.
type AtomicConfig struct {
	SlotSnapshotRate int64 `toml:"slot_snapshot_rate" class:"assumption" advanced:"true" takes:"environment" default:"1100MB/s" unit:"bytes/s" about:"rate at which atomic slot migration writes its snapshot; 0 means no limit"`
}

// An AtomicEnv holds the configuration and state that all nodes in a run share for atomic
// slot migration.
type AtomicEnv struct {
	AtomicConfig
	Replication replication.Config // supplies repl-timeout and the replica output buffer limits
	MaxPause    time.Duration      // maximum write pause in Valkey 9
	DialTime    time.Duration      // main-thread CPU time to open a connection
	ReadTime    time.Duration      // main-thread CPU time to read a reply

	WriteTime    func(bytes int64) time.Duration // main-thread CPU time for a socket write
	Disconnected func(from, to sim.ActorID) bool // reports whether the connection between two nodes is broken
	NewConn      func() uint32                   // allocates a connection ID

	Tasks []*Task // indexed by task number minus 1
}

// An Atomic holds one node's atomic slot migration state: its exports, its imports, and the
// imports it has been asked to start. It follows cluster_migrateslots.c in Valkey 9 and
// cluster_asm.c in Redis 8.4.
//
// An Atomic performs no I/O. Its methods append the actions that the node must perform to
// Out. Methods that use the main thread return the time at which they finish.
type Atomic struct {
	*AtomicEnv
	ID   sim.ActorID
	View *slots.Table // the node's view of slot ownership

	// ConnectTime returns the duration of a blocking connect to another node.
	ConnectTime func(to sim.ActorID) time.Duration

	// HasOpenSlots reports whether the node has a migrating or importing slot. Such a node takes no part in a new task.
	HasOpenSlots func() bool

	exports []*Export
	imports []*Import
	pulls   []*pullRequest
	Out     []Action
}

// An Action is a side effect that an [Atomic] asks its node to perform.
type Action struct {
	Kind    ActionKind
	At      sim.Time
	Message wire.Message // outgoing message for Send; received message for Replicate and TakeSlots
	Event   wire.Event   // timeline event, for RecordEvent
	Task    *Task        // set for TakeSlots
	Export  *Export      // set for Fork and KillChild
}

// An ActionKind identifies the type of an [Action].
type ActionKind uint8

// Action kinds.
const (
	Send         ActionKind = iota // send Message to the peer
	RecordEvent                    // record Event in the timeline
	PauseWrites                    // pause client writes until at least Action.At
	ResumeWrites                   // end the write pause
	Fork                           // fork a snapshot child unless one is running, then call StartSnapshot
	KillChild                      // kill the snapshot child
	Replicate                      // forward the received data to the node's replicas
	ApplyBuffer                    // call ApplyBuffered in the next event loop cycle
	TakeSlots                      // take ownership of the slots and their keys
)

func (a *Atomic) addAction(now sim.Time, kind ActionKind, x *Export) {
	a.Out = append(a.Out, Action{Kind: kind, At: now, Export: x})
}

// Exec executes the atomic migration command in cmd and stores the reply in it. The primary
// argument gives the node's role; a replica accepts only CLUSTER GETSLOTMIGRATIONS.
func (a *Atomic) Exec(now sim.Time, cmd *AdminCommand, primary bool) sim.Time {
	switch {
	case cmd.Command == wire.GETSLOTMIGRATIONS:
		if cmd.Count > 0 && cmd.Count <= len(a.Tasks) {
			cmd.Reply.Task = *a.Tasks[cmd.Count-1]
		}
	case !primary:
		cmd.Reply.Refusal = wire.OnlyPrimaries
	case a.HasOpenSlots():
		cmd.Reply.Refusal = wire.SlotsOpen
	case cmd.Command == wire.MIGRATESLOTS:
		return a.migrateSlots(now, cmd)
	default:
		a.migrationImport(cmd)
	}
	return now
}

// Idle reports whether the node has no migration in progress or pending.
func (a *Atomic) Idle() bool { return len(a.exports)+len(a.imports)+len(a.pulls) == 0 }

// Cancel aborts all of the node's migrations. Call it when the node becomes a replica.
func (a *Atomic) Cancel(now sim.Time, reason wire.Reason) sim.Time {
	for _, x := range a.Exports() {
		now = a.checkOwners(now, x) // a successful export of the last slots may have caused the demotion
		now = a.fail(now, x, reason)
	}
	a.imports = nil
	a.cancelPulls(reason)
	return now
}

// Stop discards all of the node's migrations when its process exits.
func (a *Atomic) Stop() {
	for _, x := range a.exports {
		x.Task.Fail(wire.ConnectionReset)
	}
	a.cancelPulls(wire.ConnectionReset)
	a.exports, a.imports = nil, nil
}

// addTask registers t and assigns its number.
func (a *Atomic) addTask(t *Task) {
	a.Tasks = append(a.Tasks, t)
	t.Number = len(a.Tasks)
}

// owner returns the node that owns every slot in ranges, or slots.None if there is no such
// node.
func (a *Atomic) owner(ranges []slots.Range) slots.Owner {
	owner := a.View[ranges[0].First]
	for slot := range slots.In(ranges...) {
		if a.View[slot] != owner {
			return slots.None
		}
	}
	return owner
}
