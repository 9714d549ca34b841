package compiler

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"hotslot/internal/text"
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
	singly    arrival = iota // one key at a time
	inBatches                // several keys in each command
	inBursts                 // many commands at once, and then none
)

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
	var all []flow
	for _, s := range slices.SortedFunc(maps.Keys(byShape), func(a, b shape) int {
		return cmp.Or(cmp.Compare(a.command, b.command), cmp.Compare(a.arrival, b.arrival))
	}) {
		all = append(all, flow{s, byShape[s]}.splitBySize()...)
	}
	for _, flow := range all {
		// An only flow stays however light it is, or a pinned family would lose its slots.
		if len(all) > 1 && weightOf(flow.calls) < minWeight {
			light = append(light, flow.calls...)
		} else {
			major = append(major, flow)
		}
	}
	return major, light
}

// splitBySize sets apart the batches or scripts that are much larger than the median, and returns the smallest flow
// first. A large call stalls a node, which an average with small ones would hide.
func (f flow) splitBySize() []flow {
	const (
		maxRatio = 10
		harmless = 50  // keys or steps that take less time than a round trip
		huge     = 500 // keys or steps that stall a node, even if the median is not much smaller
	)
	sizeOf := func(c *Call) int {
		if f.arrival == inBatches {
			return max(len(c.Keys), len(c.Script))
		}
		return len(c.Script)
	}
	sorted := slices.SortedFunc(slices.Values(f.calls), func(a, b *Call) int { return sizeOf(a) - sizeOf(b) })
	limit := max(harmless, maxRatio*sizeOf(sorted[(len(sorted)-1)/2]))
	if sizeOf(sorted[0]) <= huge {
		limit = min(limit, huge)
	}
	small, large := flow{shape: f.shape}, flow{shape: f.shape}
	for _, c := range f.calls {
		if sizeOf(c) <= limit {
			small.calls = append(small.calls, c)
		} else {
			large.calls = append(large.calls, c)
		}
	}
	if large.calls == nil {
		return []flow{f}
	}
	return append(small.splitBySize(), large.splitBySize()...)
}

// shapeOf returns the shape of the workload that can send c.
func (f *Family) shapeOf(c *Call) shape {
	// A batch draws distinct keys from a pattern, which one key or a list of unrelated ones cannot supply.
	canBatch := f.List == nil && f.Count > 1 && IsBatchable(c.Name, f.Pattern)
	isScript := wire.Is(c.Name, wire.Command.IsLua)
	s := shape{command: c.simulatedName()}
	// A workload has one script, so all that may write share one average, and with it one name. A read-only
	// script cannot share it, because it must not call the writes.
	if isScript && wire.Is(c.Name, wire.Command.Writes) {
		s.command = "evalsha"
	}
	switch {
	case canBatch && len(c.Keys) > 1: // A burst of single keys would hide the cost of a batch.
		s.arrival = inBatches
	case c.Bursts > 0:
		s.arrival = inBursts
	case canBatch && isScript: // Scripts with one key stay with those that have a few, to keep the single average.
		s.arrival = inBatches
	case !isScript:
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
	case inBatches:
		var keys mean
		for _, c := range f.calls {
			keys.add(float64(len(c.Keys)), c.Rate)
		}
		available := min(w.Count, sample)
		if w.Tags > 0 && wire.Is(f.command, wire.Command.IsLua) {
			// If a script names more keys than a tag has in this family, the rest are of other families.
			available = min(available, (w.Count+w.Tags/2)/w.Tags)
		}
		w.Size = max(1, min(int(round(keys.value())), available, math.MaxUint16))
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
