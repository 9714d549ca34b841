package migration

import (
	"time"

	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A Tool configures the program that moves slots, such as redis-cli.
type Tool struct {
	Batch   int           // keys per MIGRATE (--cluster-pipeline)
	Timeout time.Duration // MIGRATE timeout (--cluster-timeout)
	Atomic  bool          // use atomic slot migration; Batch and Timeout are ignored
	Answer  time.Duration // how long to wait for a reply; 0 waits forever, like redis-cli
	Replace bool          // overwrite keys that exist on the target (--cluster-replace)
	// Thrifty minimizes the number of commands. The tool requests one extra key per batch
	// to detect the last batch, and announces the new owner only to the source and the
	// target; other nodes learn of it through gossip. By contrast, redis-cli sends one more
	// GETKEYSINSLOT and notifies every primary.
	Thrifty bool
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

// A Result summarizes the progress of a [Mover], [AtomicMover] or [Fixer].
type Result struct {
	Keys    int   // keys moved
	Bytes   int64 // total size of the moved values
	At      Move  // the move being made; for a Fixer, the first step that failed
	Failed  bool
	Failure Answer // the reply that caused the failure, if Failed is set
}

// fail records a as the reply that caused the failure.
func (r *Result) fail(a *Answer) { r.Failed, r.Failure = true, *a }

// A Mover moves one slot between two primaries key by key (clusterManagerMoveSlot in
// redis-cli.c). After calling Start, alternate between [Mover.Next], which produces a
// command, and [Mover.Take], which consumes its reply.
type Mover struct {
	Tool
	Result
	Slot           slots.Slot
	Source, Target slots.Owner
	Others         []slots.Owner // all other primaries
	// Cold moves only the keys and leaves the slot's state and owner unchanged.
	Cold bool
	Over bool // the move has finished or failed

	step  step
	other int        // index in Others of the next primary to notify
	keys  []wire.Key // next batch to migrate
	last  bool       // keys is the final batch
}

type step uint8

const (
	importing step = iota
	migrating
	asking       // GETKEYSINSLOT
	sending      // MIGRATE
	assignTarget // SETSLOT NODE on the new owner
	assignSource // SETSLOT NODE on the old owner
	assignOthers
	done
)

// Start prepares m to move slot from source to target. The primaries in others are notified
// of the new owner unless [Tool.Thrifty] is set.
func (m *Mover) Start(slot slots.Slot, source, target slots.Owner, others []slots.Owner) {
	*m = Mover{Tool: m.Tool, Slot: slot, Source: source, Target: target, Others: others, keys: m.keys[:0],
		Result: Result{At: moveOf(slot, source, target)}}
}

// Drain prepares m to move the keys in slot from source to target without changing the
// slot's owner.
func (m *Mover) Drain(slot slots.Slot, source, target slots.Owner) {
	m.Start(slot, source, target, nil)
	m.Cold, m.step = true, asking
}

// Next stores the next command in o. It returns false when the move has finished or failed.
func (m *Mover) Next(o *Order) bool {
	*o = Order{Slot: m.Slot, Command: wire.SETSLOT, Keys: o.Keys[:0], Answer: Answer{Keys: o.Answer.Keys[:0]}}
	switch m.step {
	case importing:
		o.To, o.Action, o.Node = m.Target, wire.Importing, m.Source
	case migrating:
		o.To, o.Action, o.Node = m.Source, wire.Migrating, m.Target
	case asking:
		o.To, o.Command, o.Count = m.Source, wire.GETKEYSINSLOT, m.Batch
		if m.Thrifty {
			o.Count++
		}
	case sending:
		o.To, o.Command, o.Node = m.Source, wire.MIGRATE, m.Target
		o.Keys = append(o.Keys, m.keys...)
		o.Replace, o.Timeout = m.Replace, m.Timeout
	case assignTarget:
		o.To, o.Action, o.Node = m.Target, wire.ToNode, m.Target
	case assignSource:
		o.To, o.Action, o.Node = m.Source, wire.ToNode, m.Target
	case assignOthers:
		o.To, o.Action, o.Node = m.Others[m.other], wire.ToNode, m.Target
	}
	return !m.Over
}

// Take processes the reply stored in o.
func (m *Mover) Take(o *Order) {
	a := &o.Answer
	if m.step == sending {
		m.Keys += len(a.Keys)
		m.Bytes += a.Bytes
	}
	// A source that gave up its last slot may already have become a replica of the target.
	tolerable := m.step == assignSource && a.Refusal == wire.OnlyPrimaries
	if a.Failed() && !tolerable {
		m.fail(a)
		m.Over = true
		return
	}
	switch m.step {
	case asking:
		m.chosen(a.Keys)
	case sending:
		m.step = asking
		if m.last {
			m.step = m.emptied()
		}
	case assignSource:
		m.step = assignOthers
		if m.Thrifty || len(m.Others) == 0 {
			m.step = done
		}
	case assignOthers:
		if m.other++; m.other == len(m.Others) {
			m.step = done
		}
	default:
		m.step++
	}
	m.Over = m.step == done
}

// setBatch selects the next batch from the keys returned by GETKEYSINSLOT.
func (m *Mover) chosen(keys []wire.Key) {
	m.last = m.Thrifty && len(keys) <= m.Batch
	m.keys = append(m.keys[:0], keys[:min(len(keys), m.Batch)]...)
	m.step = sending
	if len(m.keys) == 0 {
		m.step = m.emptied()
	}
}

// stepAfterKeys returns the step that follows once all keys have moved.
func (m *Mover) emptied() step {
	if m.Cold {
		return done
	}
	return assignTarget
}

// BetweenBatches reports whether the next command starts the move or a new batch.
func (m *Mover) BetweenBatches() bool { return m.step == asking || m.step == importing }
