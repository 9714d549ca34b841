package compiler

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"hotslot/internal/text"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A shape is what the calls of one workload have in common.
type shape struct {
	command string // empty for the calls that share a mix
	arrival arrival
}

// An arrival says how the keys of a flow reach the servers.
type arrival int

const (
	singly        arrival = iota // one key at a time
	inBatches                    // several keys in each command
	inHugeBatches                // more than hugeBatch keys in each command
	inBursts                     // many commands at once, and then none
)

// hugeBatch is the number of keys above which a batch stalls a node. An average with small batches would hide that.
const hugeBatch = 500

// A flow holds the calls of a family that one workload can send.
type flow struct {
	shape
	calls []*Call
}

// flows divides the calls of f by shape. It returns apart the calls of the flows that weigh less than minWeight.
// The order of the flows does not depend on the order of the calls, so neither do the numbers in their names.
func (f *Family) flows(minWeight float64) (major []flow, light []*Call) {
	if f.Calls == nil {
		return []flow{{}}, nil
	}
	byShape := map[shape][]*Call{}
	for _, c := range f.Calls {
		s := f.shapeOf(c)
		byShape[s] = append(byShape[s], c)
	}
	for _, s := range slices.SortedFunc(maps.Keys(byShape), func(a, b shape) int {
		return cmp.Or(cmp.Compare(a.command, b.command), cmp.Compare(a.arrival, b.arrival))
	}) {
		// An only flow stays however light it is, or a pinned family would lose its slots.
		if calls := byShape[s]; len(byShape) > 1 && weightOf(calls) < minWeight {
			light = append(light, calls...)
		} else {
			major = append(major, flow{s, calls})
		}
	}
	return major, light
}

// shapeOf returns the shape of the workload that can send c.
func (f *Family) shapeOf(c *Call) shape {
	// A batch draws distinct keys from a pattern, which one key or a list of unrelated ones cannot supply.
	canBatch := f.List == nil && f.Count > 1
	s := shape{command: c.simulatedName()}
	if is(c.Name, wire.Command.IsLua) {
		// A workload has one script, so all that may write share one average, and with it one name. A read-only
		// script cannot share it, because it must not call the writes.
		if is(c.Name, wire.Command.Writes) {
			s.command = "evalsha"
		}
		// Only a hash tag lets a script use several keys on a cluster. Without one, a batch would draw keys from
		// many slots, and fail. Scripts with one key stay with those that have more, to keep the single average.
		_, hasTag := slots.Tag(f.Pattern)
		canBatch = canBatch && hasTag
	} else {
		canBatch = canBatch && len(c.Keys) > 1 && is(c.Name, IsBatchable)
	}
	switch {
	case canBatch && len(c.Keys) > hugeBatch:
		s.arrival = inHugeBatches
	case c.Bursts > 0 && !(canBatch && len(c.Keys) > 1): // A burst of single keys would hide the cost of a batch.
		s.arrival = inBursts
	case canBatch:
		s.arrival = inBatches
	case !is(c.Name, wire.Command.IsLua):
		return shape{}
	}
	return s
}

// MaxClump is the largest clump that a scenario allows.
const MaxClump = 4096

// setShape sets how the calls of w are combined into batches, bursts and pipelines.
func (w *Workload) setShape(f flow, sample int) {
	w.Clump = clumpOf(f.calls)
	switch f.arrival {
	case inBatches, inHugeBatches:
		var keys mean
		for _, c := range f.calls {
			keys.add(float64(len(c.Keys)), c.Rate)
		}
		available := min(w.Count, sample)
		if w.Tags > 0 && is(f.command, wire.Command.IsLua) {
			// If a script names more keys than a tag has in this family, the rest are of other families.
			available = min(available, (w.Count+w.Tags/2)/w.Tags)
		}
		w.Size = max(1, min(int(math.Round(keys.value())), available, math.MaxUint16))
		w.SameSlot = w.Size > 1 && w.Tags > 0 &&
			!slices.ContainsFunc(f.calls, func(c *Call) bool { return CrossesSlots(c.Keys) })
	case inBursts:
		// Each server has recorded its own part of every burst, so the parts add up.
		size := 0.0
		for _, c := range f.calls {
			size += 1 / c.Bursts
		}
		w.Burst = max(2, int(math.Round(size)))
	}
}

// clumpOf returns the mean number of the calls that are sent in one round trip. Calls of other workloads in the same
// pipeline do not count, because they arrive independently in the simulation.
func clumpOf(calls []*Call) float64 {
	// Round trips are inferred from timestamps, so a few calls appear to be pipelined by chance.
	const minClump = 1.5
	trips, nodes := 0.0, map[int]bool{}
	isCounted := map[int]bool{}
	for _, c := range calls {
		if c.Trip == 0 || !isCounted[c.Trip] {
			trips++
		}
		isCounted[c.Trip], nodes[c.Node] = true, true
	}
	clump := float64(len(calls)) / max(1, trips)
	if clump <= minClump {
		return 1
	}
	// Each server sees only its own part of a pipeline.
	return min(text.Round(clump*float64(len(nodes)), 3), MaxClump)
}
