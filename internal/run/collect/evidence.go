package collect

import (
	"slices"

	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/sim/keyspace"
	"hotslot/sim/serverstats"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// This file gives the diagnostic rules access to measurements that a [result.Strategy] leaves out.

// Cluster returns the simulation, which has finished. The caller must not modify it.
func (r *Run) Cluster() *cluster.Cluster { return r.cl }

// Workloads returns the workloads, in the same order as in [Run.Strategy].
func (r *Run) Workloads() []Workload { return r.clients.workloads }

// Slowest returns the mean latency breakdown of the successful operations above a quantile, and their
// number. It covers the named workload, or all workloads if the name is empty.
func (r *Run) Slowest(workload string, quantile float64) (result.Breakdown, float64) {
	sum, n := r.latencyOf(workload).Slowest(quantile)
	return breakdown(sum, n), float64(n)
}

// FailedWith returns the number of operations that failed with a status.
func (r *Run) FailedWith(status wire.Status) uint64 { return r.clients.all.failed(status.String()) }

// FanOut returns the number of commands that each read or write of workload i sends, whichever is
// higher. If none succeeded, it estimates the number of slots in a batch from the first keys.
func (r *Run) FanOut(i int) float64 {
	g, w := &r.clients.groups[i], &r.clients.workloads[i]
	spansSlots := w.Spec.BatchSize() > 1 && !w.Spec.BatchesByTag() && !IsSlotless(r.cl)
	if g.Ops[wire.ReadOp]+g.Ops[wire.WriteOp] > 0 || !spansSlots || g.Failed[wire.CrossSlot] > 0 {
		return max(g.commandsPerOp(wire.ReadOp), g.commandsPerOp(wire.WriteOp))
	}
	all := w.Keys().Slots
	return float64(len(slices.Compact(slices.Sorted(slices.Values(all[:min(len(all), w.Spec.BatchSize())])))))
}

// MissRatio returns the share of key lookups that miss.
func (r *Run) MissRatio() float64 {
	return ratio(r.nodes.total(func(u *serverstats.Counters) float64 {
		return float64(u.Misses)
	}), sum(r.nodes.each(r.nodes.lookups)))
}

// Misses returns the misses of each node by their cause, in the window of q if it has one.
func (r *Run) Misses(q result.Quantity) (all [][wire.NumMissCauses]uint64) {
	nodes := r.nodes
	if w := r.boundsOf(q); q.HasWindow() {
		nodes = newNodeStats(r.clients.in(sim.Window{From: w.From, To: w.To}))
	}
	for i := range r.cl.Nodes {
		all = append(all, nodes.counters(i).MissesByCause)
	}
	return all
}

// PeakConnectRate returns the connection attempts in the busiest second.
func (r *Run) PeakConnectRate() float64 { return r.clients.peakConnectRate() }

// RejectedConnections returns the number of connections that node i rejected because of maxclients.
func (r *Run) RejectedConnections(i int) float64 { return r.nodes.rejectedConns(i) }

// GrowingWriteQueue returns the number of writes in the clients' buffers at the end of the run if it
// keeps growing, and 0 otherwise.
func (r *Run) GrowingWriteQueue() int { return r.clients.growingWriteQueue() }

// OriginUtilization returns the utilization of the database behind the cache in each bucket, or nil if
// there is no database.
func (r *Run) OriginUtilization() (series []float64) {
	busy := r.clients.originBusySeconds()
	for _, seconds := range busy[:min(len(busy), r.cl.Span.Buckets())] {
		series = append(series, seconds/r.cl.Span.Bucket.Seconds())
	}
	return series
}

// SlotsOwned returns the number of slots that node i owns at the end of the run.
func (r *Run) SlotsOwned(i int) float64 { return r.owners.slotsOwned(i) }

// KeysPerSlot returns the number of keys in each slot at the end of the run.
func (r *Run) KeysPerSlot() []int { return r.keys.inSlot }

// TagsPerNode returns the number of hash tags of workload i in the slots that each node owns at the end of the run. It
// returns nil unless the workload's keys share a fixed set of several tags.
func (r *Run) TagsPerNode(i int) []int {
	w := &r.clients.workloads[i]
	tags, keys := w.Spec.Tags.Count, w.Keys().Slots
	// Key number k has tag k modulo their number, but that need not be its hash tag.
	if IsSlotless(r.cl) || tags < 2 || len(keys) < 2*tags || !slices.Equal(keys[:tags], keys[tags:2*tags]) {
		return nil
	}
	onNode := make([]int, len(r.cl.Nodes))
	for _, slot := range keys[:tags] {
		if owner := r.owners.final[slot]; owner != slots.None {
			onNode[owner]++
		}
	}
	return onNode
}

// Exists reports whether a key exists at the end of the run.
func (r *Run) Exists(key wire.Key) bool { return r.keys.exists(key) }

// MissingKeys returns the number of keys that are on no node, although no client deleted them.
func (r *Run) MissingKeys() int { return r.keys.locations().Missing }

// AbandonedKeys returns the number of keys, of any purpose, whose slots were assigned to a node without them.
func (r *Run) AbandonedKeys() (keys float64) {
	for _, set := range r.cl.Config.KeySets {
		for key := set.First; !set.IsChannels && key < set.End; key++ {
			if r.cl.Index.WasAbandoned(key) {
				keys += r.cl.Keys.WeightOf(key)
			}
		}
	}
	return keys
}

// WipedKeys returns the value of the metric keys.wiped, and how many of those keys FLUSHALL has deleted.
func (r *Run) WipedKeys() (keys, flushed float64) { return r.keys.wiped() }

// KeysLostBy returns the number of [Run.MissingKeys] that have one of the given causes.
func (r *Run) KeysLostBy(causes ...keyspace.LossCause) (n float64) {
	for _, c := range causes {
		n += float64(r.keys.locations().Losses[c])
	}
	return n
}

// HottestSlot returns the slot that received the most commands on a primary and its replicas, and its
// share of their commands.
func (r *Run) HottestSlot(primary int) (slots.Slot, float64) {
	slot, commands := r.hot.hottestSlot(primary)
	// During a handover, the slot's count can exceed the node's.
	return slot, ratio(commands, max(commands, r.nodes.shardCommands(primary)))
}

// A Balance compares a primary with the other shards.
type Balance struct {
	Node             int
	CommandsOverMean float64
	Utilization      float64
	Others           float64 // mean utilization of the other shards; equal to Utilization if there are none
}

// ComparePrimaries returns the balance of every node that was ever a primary.
func (r *Run) ComparePrimaries() (all []Balance) {
	readers, writers := r.busiestPerShard(false), r.busiestPerShard(true)
	for i, primary := range r.owners.wasPrimary {
		if !primary {
			continue
		}
		peers := readers
		if r.nodes.keyedCommands(i, true) > r.nodes.keyedCommands(i, false) {
			peers = writers
		}
		b := Balance{Node: i, Utilization: r.nodes.utilization(i), Others: r.nodes.utilization(i)}
		var commands, others []float64
		for shard, peer := range peers {
			if peer >= 0 {
				commands = append(commands, r.nodes.commands(peer))
				if shard != i {
					others = append(others, r.nodes.utilization(peer))
				}
			}
		}
		b.CommandsOverMean = ratio(r.nodes.commands(i), mean(commands))
		if others != nil {
			b.Others = mean(others)
		}
		all = append(all, b)
	}
	return all
}

// busiestPerShard returns, for each primary, whichever of it and its replicas served the most reads or
// writes, and -1 for all other nodes. This keeps a primary from looking busy merely because the other
// primaries leave their reads to replicas.
func (r *Run) busiestPerShard(writes bool) []int {
	busiest := make([]int, len(r.cl.Nodes))
	for i := range busiest {
		busiest[i] = -1
		if r.owners.wasPrimary[i] {
			busiest[i] = i
		}
	}
	for i, n := range r.cl.Nodes {
		if primary := int(n.PrimaryOf()); busiest[i] < 0 && primary < len(busiest) && busiest[primary] >= 0 &&
			r.nodes.keyedCommands(i, writes) > r.nodes.keyedCommands(busiest[primary], writes) {
			busiest[primary] = i
		}
	}
	return busiest
}
