package evidence

import (
	"math"
	"slices"
)

// HasSlotLoad reports whether a source reliably measures the load on each slot. Hot-key tools
// do not count, since they miss a hot slot with many keys.
func (e *Evidence) HasSlotLoad() bool {
	for _, stats := range e.SlotStats {
		if stats["cpu-usec"] > 0 && !slices.ContainsFunc(e.Primaries(), e.UndercountsSlots) {
			return true
		}
	}
	return e.HasSufficientRecording()
}

// UndercountsSlots reports whether the cpu-usec in CLUSTER SLOT-STATS explains less than half of the
// time in n's commandstats, even if every slot that is not listed has as much as the lowest one that
// is. Valkey 9.1 leaves out the time of scripts.
func (e *Evidence) UndercountsSlots(n *Node) bool {
	usec := 0.0
	lowest := math.Inf(1)
	listed := 0
	for slot, stats := range e.SlotStats { // the times are integers, so map order cannot affect the sum
		if t, found := stats["cpu-usec"]; found && n.Owns(slot) {
			usec, lowest, listed = usec+t, min(lowest, t), listed+1
		}
	}
	return listed > 0 && usec+lowest*float64(n.SlotCount()-listed) < n.Latest().ClientTotal().Usec/2
}

// CoversAllPrimaries reports whether every primary is recorded or idle. It returns true if there
// are no recordings.
func (e *Evidence) CoversAllPrimaries() bool {
	return len(e.Recordings) == 0 || !slices.ContainsFunc(e.Primaries(), func(n *Node) bool {
		return !e.IsRecorded(n) && n.SlotCount() > 0 && (n.Load == nil || n.Load.Rate() >= MinRate)
	})
}

// EnableSlotStats says how to make a running server measure the CPU time of each slot.
const EnableSlotStats = "set cluster-slot-stats-enabled to yes (or to cpu if the server refuses that)"
