package client

import (
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// A Sampling makes a workload send only part of its operations, so that a large cluster or a
// long period is cheap to simulate. The nodes, their timers and the path of each operation are
// unchanged. The zero value sends everything.
type Sampling struct {
	// Weights, if not nil, says for each hash slot how many real operations a simulated one
	// stands for in the workload's recorder. Keys in slots with weight 0 are left out, and an
	// operation with several keys has the weight of the first. Weights require an open loop
	// that goes straight to the nodes, without a proxy or a cache layer.
	Weights []uint16

	// Before ThinUntil, the operations of an open loop arrive Thinning times further apart, and
	// each worker of a closed loop adds ThinPause to its think time. The recorder does not make
	// up for that.
	ThinUntil sim.Time
	Thinning  int
	ThinPause time.Duration
}

// thin returns the start time of an open-loop operation that is due at the given time without thinning.
func (s *Sampling) thin(due sim.Time) sim.Time {
	switch end := s.ThinUntil / sim.Time(s.Thinning); {
	case due == sim.Never:
		return due
	case due < end:
		return due * sim.Time(s.Thinning)
	default:
		return due - end + s.ThinUntil
	}
}

// resume returns when a worker continues whose think time ends at the given time.
func (s *Sampling) resume(at sim.Time) sim.Time {
	return max(at, min(at.Add(s.ThinPause), s.ThinUntil))
}

// weigh sets g.nextWeight for op, and reports whether any of its keys is in the sample.
func (g *generator) weigh(op *wire.Op) bool {
	weights := g.Sampling.Weights
	if op.Keys == 1 {
		g.nextWeight = weights[op.Slot]
		return g.nextWeight > 0
	}
	g.keys = g.Source.Keys(*op, g.keys[:0])
	if len(g.keys) == 0 {
		g.nextWeight = 1
		return true
	}
	g.nextWeight = weights[g.keys[0].Slot]
	return slices.ContainsFunc(g.keys, func(k wire.KeyRef) bool { return weights[k.Slot] > 0 })
}

// sampledKeys removes the keys that are not in the sample, and returns the rest.
func (s *Sampling) sampledKeys(keys []wire.KeyRef) []wire.KeyRef {
	if s.Weights == nil {
		return keys
	}
	return slices.DeleteFunc(keys, func(k wire.KeyRef) bool { return s.Weights[k.Slot] == 0 })
}

// count returns the number of real operations that op stands for.
func (op *operation) count() uint32 {
	if op.gen.Sampling.Weights == nil {
		return 1
	}
	return uint32(op.weight)
}
