// Package serverstats records what the nodes of a run do: CPU time, traffic, and
// commands per node, slot and key. It is the server-side counterpart of package
// clientstats, which records what clients observe.
//
// Most counters correspond to fields of the Redis INFO command, but they cover
// only the measurement window. The meter keeps no record of individual
// commands; use [Meter.OnActivity] for that. Nodes never read the meter, so
// recording cannot change their behavior.
package serverstats

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// A Meter holds the counters that all nodes of a run share.
type Meter struct {
	From, To sim.Time // measurement window; To is exclusive
	// Windows lists further windows for which nodes keep [Counters]. Set it before calling NewUsage.
	Windows []sim.Window

	// RequestCost and ByteCost estimate the time that socket I/O adds to a command, in total and in
	// picoseconds per byte of its values. They only decide how likely it is to become a [Sample].
	RequestCost time.Duration
	ByteCost    int64

	KeyCommands  Counts  // commands executed by primaries, per key
	ReplicaReads *Counts // commands executed by replicas, per key; nil if there were none
	Evicted      []bool  // whether each key was evicted; nil if none was

	// MissesByWorkload counts lookups of missing keys, by the workload number in the operation's ID.
	MissesByWorkload [wire.MaxWorkloads]uint64

	// OnActivity, if not nil, is called for every command that a node executes and
	// for everything else that blocks its main thread, such as a fork.
	OnActivity func(node sim.ActorID, a Activity)

	// OnExecute, if not nil, is called when a node finishes executing request m. It
	// must not modify or retain m.
	OnExecute func(node sim.ActorID, end sim.Time, m *wire.Message)

	slots, early slotCounts
	bounds       []sim.Time // bucket boundaries of the per-node time series
}

// A SlotUsage sums the commands for one hash slot over all nodes.
type SlotUsage struct {
	Commands uint64
	Work     time.Duration // execution time
}

// An Activity is one uninterrupted piece of work on a node's main thread.
type Activity struct {
	End   sim.Time      // end time
	Took  time.Duration // duration
	Key   wire.Key      // the key, if the activity is a command
	Cause int32         // the cause, encoded like field B of a [wire.EventBlock]
}

// New returns a meter for the window [from, to) and the given number of keys.
// Its time series start at time 0 and have buckets of the given width.
func New(from, to sim.Time, bucket time.Duration, keys int) *Meter {
	return &Meter{
		From: from, To: to, bounds: sim.EvenBounds(bucket, to),
		slots: newSlotCounts(), early: newSlotCounts(),
		KeyCommands: NewCounts(keys),
	}
}

// Slots returns the usage of each slot so far. Call it again to see later commands.
func (m *Meter) Slots() []SlotUsage { return m.slots.flush() }

// WarmUpSlots is like Slots but covers the warm-up period, which ends at m.From.
func (m *Meter) WarmUpSlots() []SlotUsage { return m.early.flush() }

// Measuring reports whether at is within the measurement window.
func (m *Meter) Measuring(at sim.Time) bool { return uint64(at-m.From) < uint64(m.To-m.From) }

// overlap returns how much of [from, to) is within the measurement window.
func (m *Meter) overlap(from, to sim.Time) time.Duration {
	return max(0, min(to, m.To).Sub(max(from, m.From)))
}
