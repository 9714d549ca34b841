package collect

import (
	"slices"
	"time"

	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/clientstats"
	"hotslot/sim/wire"
)

// An Interval is the time from From up to To.
type Interval struct{ From, To sim.Time }

// Exposed returns an upper estimate of the number of operations that start during any of the given intervals and
// use the shard of any of the given nodes. A nil slice sets no condition. The intervals must be in order of their
// start. Only the operations that q covers count, so it heeds the workload and the time window of q.
func (r *Run) Exposed(q result.Quantity, nodes []int, intervals []Interval) (n float64) {
	window := r.boundsOf(q)
	if intervals == nil {
		intervals = []Interval{window}
	}
	gaps := r.gapsOf(q)
	for i, w := range r.clients.workloads {
		if name := q.Selector["workload"]; name != "" && name != w.Spec.Name {
			continue
		}
		g, started := r.clients.groups[i].without(gaps), 0.0
		counted := window.From // Intervals can overlap.
		for _, in := range intervals {
			to := min(in.To, window.To)
			started += g.startedBetween(max(in.From, counted), to)
			counted = max(counted, to)
		}
		n += float64(started * r.shareOnShards(i, nodes))
	}
	return n
}

// startedBetween estimates the number of operations that started in [from, to), which need not be bucket boundaries.
func (g *group) startedBetween(from, to sim.Time) (n float64) {
	if from >= to {
		return 0
	}
	for _, r := range g.recorders {
		for i := r.IntervalAt(from); i <= r.IntervalAt(to-1); i++ {
			if g.skips(r, i) {
				continue
			}
			begin, end := sim.Time(0), r.EndOf(i)
			if i > 0 {
				begin = r.EndOf(i - 1)
			}
			overlap := ratio(float64(min(to, end).Sub(max(from, begin))), float64(end.Sub(begin)))
			if r.Job != nil { // The operations of a burst may all start in that part of the interval.
				overlap = 1
			}
			n += float64(overlap * float64(r.Starts[i]))
		}
	}
	return n
}

// shareOnShards returns an upper estimate of the share of the operations of workload i that use the shard of any of
// the nodes. It returns 1 if nodes is nil, or if the keys alone do not determine where an operation can wait.
func (r *Run) shareOnShards(i int, nodes []int) float64 {
	w, shape := &r.clients.workloads[i], &r.cl.Shape
	isAdded := func(node int) bool { return node >= shape.InitialNodes() }
	goesAnywhere := func(c wire.Command) bool { return !c.HasKeys() || c.Publishes() }
	isIndirect := r.cl.Proxy != nil || r.cl.Config.Client.Stateless
	if nodes == nil || isIndirect || IsSlotless(r.cl) || r.cl.Operator != nil || slices.ContainsFunc(nodes, isAdded) ||
		slices.ContainsFunc(w.Spec.Executed(), goesAnywhere) {
		return 1
	}
	onShard := r.keysPerShard(i)
	keys, seen := 0, map[int]bool{}
	for _, node := range nodes {
		if shard, _ := shape.ShardOf(node); !seen[shard] {
			seen[shard] = true
			keys += onShard[shard]
		}
	}
	isUniform := (w.Spec.Popularity.Kind == "" || w.Spec.Popularity.Kind == "uniform") && w.Spec.TagWeights == nil
	if !isUniform || w.Spec.Kind.Info().Periodic {
		return indicator(keys > 0)
	}
	perOperation := max(1, float64(w.Spec.BatchSize()), r.FanOut(i))
	return min(1, perOperation*ratio(float64(keys), float64(w.Keys().Len())))
}

// keysPerShard returns the number of keys of workload i on each of the initial primaries.
func (r *Run) keysPerShard(i int) []int {
	if r.shardKeys == nil {
		r.shardKeys = make([][]int, len(r.clients.workloads))
	}
	if r.shardKeys[i] == nil {
		r.shardKeys[i] = make([]int, r.cl.Shape.Primaries)
		owners := r.cl.Shape.Table()
		for slot, in := range r.clients.workloads[i].Keys().InSlot {
			if owner := int(owners[slot]); owner >= 0 && owner < r.cl.Shape.Primaries {
				r.shardKeys[i][owner] += int(in.Count)
			}
		}
	}
	return r.shardKeys[i]
}

// ShardsUsed returns the number of initial shards that hold keys of workload i.
func (r *Run) ShardsUsed(i int) int {
	return len(slices.DeleteFunc(slices.Clone(r.keysPerShard(i)), func(keys int) bool { return keys == 0 }))
}

// Counters returns the client-side counters of the named workload, or of all workloads if the name is empty.
func (r *Run) Counters(workload string) *clientstats.Measured {
	return &r.clients.of(workload).Measured
}

// SlowerThan returns the number of successful operations that took longer than limit. It covers the named workload,
// or all workloads if the name is empty.
func (r *Run) SlowerThan(workload string, limit time.Duration) float64 {
	return float64(r.latencyOf(workload).CountAbove(limit))
}
