package migration

import (
	"time"

	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A Tool configures the program that moves slots, such as redis-cli.
type Tool struct {
	Batch        int           // keys per MIGRATE (--cluster-pipeline)
	Timeout      time.Duration // MIGRATE timeout (--cluster-timeout)
	Atomic       bool          // use atomic slot migration; Batch and Timeout are ignored
	ReplyTimeout time.Duration // how long to wait for a reply; 0 waits forever, like redis-cli
	Replace      bool          // overwrite keys that exist on the target (--cluster-replace)
	// Minimal minimizes the number of commands. The tool requests one extra key per batch
	// to detect the last batch, and announces the new owner only to the source and the
	// target; other nodes learn of it through gossip. By contrast, redis-cli sends one more
	// GETKEYSINSLOT and notifies every primary.
	Minimal bool
	// CommandTime is the tool's own processing time between a reply and its next command.
	// KeyTime is the additional time per key for GETKEYSINSLOT and MIGRATE.
	CommandTime, KeyTime time.Duration
}

// RedisCLI returns the redis-cli defaults (CLUSTER_MANAGER_MIGRATE_PIPELINE,
// CLUSTER_MANAGER_MIGRATE_TIMEOUT). The processing times are fitted to the measured wall
// time of moving a 100,000-key slot over loopback
// (sim/cluster/testdata/redis-7.0.15/migration_speed.csv).
func RedisCLI() Tool {
	return Tool{Batch: 10, Timeout: time.Minute, CommandTime: 6 * time.Microsecond, KeyTime: 850}
}

// CommandsPerSlot returns how often a [Mover] sends SETSLOT, GETKEYSINSLOT and MIGRATE for a slot with the given number
// of keys, in a cluster with the given number of primaries.
func (t *Tool) CommandsPerSlot(keys uint64, primaries int) (setSlot, list, migrate uint64) {
	migrate = (keys + uint64(t.Batch) - 1) / uint64(t.Batch)
	if t.Minimal {
		return 4, max(1, migrate), migrate
	}
	return 2 + uint64(primaries), migrate + 1, migrate
}

// A Result summarizes the progress of a [Mover], [AtomicMover] or [Fixer].
type Result struct {
	Keys    int   // keys moved
	Bytes   int64 // total size of the moved values
	At      Move  // the move in progress; for a Fixer, the first step that failed
	Failed  bool
	Failure AdminReply // the reply that caused the failure, if Failed is set
}

// fail marks the result as failed and saves the reply that caused the failure.
func (r *Result) fail(reply *AdminReply) { r.Failed, r.Failure = true, *reply }

// A Mover moves one slot between two primaries key by key (clusterManagerMoveSlot in
// redis-cli.c). After calling Start, alternate between [Mover.Next], which produces a
// command, and [Mover.HandleReply], which consumes its reply.
type Mover struct {
	Tool
	Result
	Slot           slots.Slot
	Source, Target slots.Owner
	Others         []slots.Owner // all other primaries
	// Cold moves only the keys and leaves the slot's state and owner unchanged.
	Cold bool
	Done bool // the move has finished or failed

	step      step
	nextOther int        // index in Others of the next primary to notify
	keys      []wire.Key // next batch to migrate
	lastBatch bool       // the current batch is the last one
}

type step uint8

const (
	importing step = iota
	migrating
	listingKeys   // GETKEYSINSLOT
	migratingKeys // MIGRATE
	assignTarget  // SETSLOT NODE on the new owner
	assignSource  // SETSLOT NODE on the old owner
	assignOthers
	done
)

// Start prepares m to move slot from source to target. The other primaries are notified
// of the new owner unless [Tool.Minimal] is set.
func (m *Mover) Start(slot slots.Slot, source, target slots.Owner, others []slots.Owner) {
	*m = Mover{Tool: m.Tool, Slot: slot, Source: source, Target: target, Others: others, keys: m.keys[:0],
		Result: Result{At: slotMove(slot, source, target)}}
}

// StartKeysOnly prepares m to move the keys in slot from source to target without changing the
// slot's owner.
func (m *Mover) StartKeysOnly(slot slots.Slot, source, target slots.Owner) {
	m.Start(slot, source, target, nil)
	m.Cold, m.step = true, listingKeys
}

// Next stores the next command in cmd. It returns false when the move has finished or failed.
func (m *Mover) Next(cmd *AdminCommand) bool {
	*cmd = AdminCommand{
		Slot:    m.Slot,
		Command: wire.SETSLOT,
		Keys:    cmd.Keys[:0],
		Reply:   AdminReply{Keys: cmd.Reply.Keys[:0]},
	}
	switch m.step {
	case importing:
		// The target goes first, because the source replies ASK as soon as it is migrating, and a target that
		// is not importing would send those clients back.
		cmd.To, cmd.Action, cmd.Node = m.Target, wire.Importing, m.Source
	case migrating:
		cmd.To, cmd.Action, cmd.Node = m.Source, wire.Migrating, m.Target
	case listingKeys:
		cmd.To = m.Source
		cmd.Command = wire.GETKEYSINSLOT
		cmd.Count = m.Batch
		if m.Minimal {
			cmd.Count++
		}
	case migratingKeys:
		cmd.To, cmd.Command, cmd.Node = m.Source, wire.MIGRATE, m.Target
		cmd.Keys = append(cmd.Keys, m.keys...)
		cmd.Replace, cmd.Timeout = m.Replace, m.Timeout
	case assignTarget:
		// The target goes first again. Until the source is told, it replies ASK, which still works. In the
		// other order, the two nodes would redirect clients to each other.
		cmd.To = m.Target
		cmd.Action = wire.AssignToNode
		cmd.Node = m.Target
	case assignSource:
		cmd.To = m.Source
		cmd.Action = wire.AssignToNode
		cmd.Node = m.Target
	case assignOthers:
		cmd.To = m.Others[m.nextOther]
		cmd.Action = wire.AssignToNode
		cmd.Node = m.Target
	}
	return !m.Done
}

// HandleReply processes the reply stored in cmd.
func (m *Mover) HandleReply(cmd *AdminCommand) {
	reply := &cmd.Reply
	if m.step == migratingKeys {
		m.Keys += len(reply.Keys)
		m.Bytes += reply.Bytes
	}
	// A source that gave up its last slot may already have become a replica of the target.
	tolerable := m.step == assignSource && reply.Refusal == wire.OnlyPrimaries
	if reply.Failed() && !tolerable {
		m.fail(reply)
		m.Done = true
		return
	}
	switch m.step {
	case listingKeys:
		m.setBatch(reply.Keys)
	case migratingKeys:
		m.step = listingKeys
		if m.lastBatch {
			m.step = m.stepAfterKeys()
		}
	case assignSource:
		m.step = assignOthers
		if m.Minimal || len(m.Others) == 0 {
			m.step = done
		}
	case assignOthers:
		m.nextOther++
		if m.nextOther == len(m.Others) {
			m.step = done
		}
	default:
		m.step++
	}
	m.Done = m.step == done
}

// setBatch selects the next batch from the keys returned by GETKEYSINSLOT.
func (m *Mover) setBatch(keys []wire.Key) {
	m.lastBatch = m.Minimal && len(keys) <= m.Batch
	m.keys = append(m.keys[:0], keys[:min(len(keys), m.Batch)]...)
	m.step = migratingKeys
	if len(m.keys) == 0 {
		m.step = m.stepAfterKeys()
	}
}

// stepAfterKeys returns the step that follows once all keys have moved.
func (m *Mover) stepAfterKeys() step {
	if m.Cold {
		return done
	}
	return assignTarget
}

// HandedOver reports whether the source and the target have both accepted the new owner. The move can still fail
// while it notifies the other primaries.
func (m *Mover) HandedOver() bool { return m.step >= assignOthers }
