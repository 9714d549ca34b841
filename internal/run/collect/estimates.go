package collect

import (
	"cmp"
	"slices"
	"time"

	"hotslot/internal/metric"
	"hotslot/result"
	"hotslot/sim/cluster"
	"hotslot/sim/keyspace"
	"hotslot/sim/node"
	"hotslot/sim/operator"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// This file estimates what a run has not measured, for the rules in package doubt.

// A Resync is a replica that is still resynchronizing when the run ends.
type Resync struct {
	Name string
	IsUp bool
	// LengthS is the time that it takes to write, send and load a snapshot, one after another, and to catch up.
	LengthS float64
	// MayOverflow reports whether the writes in that time exceed a limit of the replica's output buffer.
	MayOverflow bool
	// FillsLinkS is the time for which the primary's snapshots and mean traffic would fill its link.
	FillsLinkS float64
	// Fork is the time for which the primary has yet to stop, or 0 if it has forked.
	Fork time.Duration
}

// Resyncs returns the replicas that are still resynchronizing when the run ends.
func (r *Run) Resyncs() (all []Resync) {
	const spare = 1.25 // The replica must also catch up with the writes since its snapshot.
	c := &r.cl.Config.Node
	for i, n := range r.cl.Nodes {
		primary := r.cl.RunningPrimaryOf(n)
		if primary == nil || !n.AwaitsResync(primary) {
			continue
		}
		sync := Resync{
			Name:       r.cl.NodeName(i),
			IsUp:       n.Up(),
			FillsLinkS: r.timeOfFullLink(primary),
			Fork:       r.pendingFork(primary),
		}
		for _, rate := range []int64{c.SnapshotRate, r.cl.Config.Network.NodeBandwidth, c.LoadRate} {
			if rate > 0 {
				sync.LengthS += spare * float64(primary.SnapshotBytes()) / float64(rate)
			}
		}
		written := float64(primary.Offset()) / seconds(r.cl.Span.To)
		exceeds := func(limit int64, grace time.Duration) bool {
			return limit > 0 && written*(sync.LengthS-grace.Seconds()) > float64(limit)
		}
		sync.MayOverflow = exceeds(c.ReplicaBufferHard, 0) || exceeds(c.ReplicaBufferSoft, c.ReplicaBufferSoftTime)
		all = append(all, sync)
	}
	return all
}

// timeOfFullLink returns [Resync.FillsLinkS] for the replicas of primary.
func (r *Run) timeOfFullLink(primary *node.Node) float64 {
	bandwidth := float64(r.cl.Config.Network.NodeBandwidth) // A snapshot can use up any burst credit.
	var syncs float64
	for _, n := range r.cl.Nodes {
		syncs += indicator(r.cl.RunningPrimaryOf(n) == primary && n.AwaitsResync(primary))
	}
	rate := cmp.Or(float64(r.cl.Config.Node.SnapshotRate), bandwidth)
	traffic := float64(r.nodes.usage(int(primary.ID())).BytesOut) / MeasuredSeconds(r.cl)
	if bandwidth == 0 || float64(syncs*rate)+traffic <= bandwidth {
		return 0
	}
	return syncs * float64(primary.SnapshotBytes()) / bandwidth
}

// A Snapshot is the first one of a node, which the save rule calls for after the run.
type Snapshot struct {
	AtS   float64 // since the start of the run
	Fork  time.Duration
	Share float64 // of all commands with keys, those that the node serves
}

// PendingSnapshots returns the snapshots within [metric.Horizon] of the nodes that get writes and have not forked.
func (r *Run) PendingSnapshots() (all []Snapshot) {
	served := r.nodes.each(func(i int) float64 {
		return float64(r.nodes.keyedCommands(i, true) + r.nodes.keyedCommands(i, false))
	})
	for i, n := range r.cl.Nodes {
		at := max(n.NextSave(r.cl.Span.To), seconds(r.cl.Span.To))
		if at < metric.Horizon.Seconds() && n.Up() && r.nodes.keyedCommands(i, true) > 0 && r.pendingFork(n) > 0 {
			all = append(all, Snapshot{AtS: at, Fork: r.pendingFork(n), Share: served[i] / sum(served)})
		}
	}
	return all
}

func (r *Run) pendingFork(n *node.Node) time.Duration {
	if n.Usage().Total.Forks > 0 {
		return 0
	}
	return n.MedianForkTime()
}

// Turnover returns the node whose evictions are the last to reach their full effect, and when they do, in seconds since
// the start of the run. The time is 0 if no node fills up within [metric.Horizon].
func (r *Run) Turnover() (name string, at float64) {
	for i, p := range r.projections {
		if p.turnedOverAt > at {
			name, at = r.cl.NodeName(i), p.turnedOverAt
		}
	}
	return name, at
}

// FirstFull returns when the first node reaches maxmemory, in seconds since the start of the run, or +Inf.
func (r *Run) FirstFull() float64 {
	return slices.Min(r.nodes.each(func(i int) float64 { return r.projections[i].fullAt }))
}

// AgingReplicas returns the replicas that serve reads although they have applied no writes for a second or more when
// the run ends.
func (r *Run) AgingReplicas() (names []string) {
	for i, samples := range r.cl.OffsetSamples {
		n := r.cl.Nodes[i]
		primary := r.cl.RunningPrimaryOf(n)
		if primary == nil || !n.Awake() || r.nodes.keyedCommands(i, false) == 0 {
			continue
		}
		stalled := seconds(r.cl.Span.To) * float64(stalledSamples(samples)) / float64(len(samples))
		hasWrites := r.nodes.keyedCommands(int(primary.ID()), true) > 0
		if stalled >= 1 && (hasWrites || r.clients.stalestRead("") > 0) {
			names = append(names, r.cl.NodeName(i))
		}
	}
	return names
}

// stalledSamples returns in how many of the last samples a replica is unlinked, or is behind and applies nothing.
func stalledSamples(samples []cluster.OffsetSample) (count int) {
	for i := len(samples) - 1; i > 0; i-- {
		s := samples[i]
		isStuck := s.Written > s.Applied && s.Applied == samples[i-1].Applied
		if !isStuck && s != (cluster.OffsetSample{}) {
			break
		}
		count++
	}
	return count
}

// UnusedLargeValues returns the calls per second on the largest values of workload i, if the run has never used them
// although they exceed the latency limit c and delay enough operations to reach its quantile. Otherwise it returns 0.
func (r *Run) UnusedLargeValues(i int, c result.Condition) float64 {
	w := r.clients.workloads[i]
	if len(w.Spec.ValueSizes) == 0 {
		return 0
	}
	for _, op := range w.MixOps(i*workloads.MaxLoads, w.IDs.At(0)) {
		op.ValueBytes = w.Spec.LargestPayload(op)
		cost, longest := r.costAndLongestCall(op)
		latency := cost + r.networkTime(op)
		if longest >= cost/2 || !c.IsExceededBy(micros(latency)) {
			continue
		}
		rates := r.cl.Config.SustainedRates(func(load int, command wire.Command) bool {
			return load == i*workloads.MaxLoads && command == op.Command
		})
		var large float64 // calls per second
		for index, key := range w.IDs.All {
			if 2*w.StoredBytes(index) >= int64(op.ValueBytes) {
				large += rates[key]
			}
		}
		delayed := large/sum(rates) + float64(large*latency.Seconds())
		if delayed > 1-c.Quantity.Metric.Info().Quantile {
			return large
		}
	}
	return 0
}

// RareHotWrites considers the hot keys of workload i that get fewer than the given number of writes in a run. It
// returns their lowest rate of writes, and the share of the workload's reads that they make stale if a cache serves
// an overwritten value for up to the given time.
func (r *Run) RareHotWrites(i int, enough float64, stale time.Duration) (lowest, share float64) {
	const hot = 0.01 // share of the workload's reads
	writes := r.cl.Config.SustainedRates(func(_ int, command wire.Command) bool { return command.Writes() })
	reads := r.cl.Config.SustainedRates(func(load int, command wire.Command) bool {
		return load == i*workloads.MaxLoads && !command.Writes()
	})
	total := sum(reads)
	for key, rate := range reads {
		if rate > hot*total && writes[key] > 0 && writes[key]*MeasuredSeconds(r.cl) < enough {
			share += float64(rate / total * min(1, writes[key]*stale.Seconds()/2)) // Half of the TTL is left.
			lowest = min(cmp.Or(lowest, writes[key]), writes[key])
		}
	}
	return lowest, share
}

// HasStaleRoutes reports whether one of the given client processes ends the run with a slot map that sends keys of
// workload i to a stopped node, and would keep that map after a connection error. It checks a sample of the keys.
func (r *Run) HasStaleRoutes(i int, processes wire.ProcessRange) bool {
	const sample = 64
	c := r.cl.Client.Config()
	reloads := c.RefreshOnError
	if c.RefreshOn != nil {
		reloads = c.RefreshOn[wire.ConnectionError].Nth > 0
	}
	if reloads {
		return false
	}
	keys := r.clients.workloads[i].Keys()
	for key := 0; key < keys.Len(); key += 1 + keys.Len()/sample {
		for process := range processes.Count {
			owner := int(r.cl.Client.OwnerOf(processes.First+process, keys.Slots[key]))
			if owner < len(r.cl.Nodes) && !r.cl.Nodes[owner].Awake() {
				return true
			}
		}
	}
	return false
}

// MigratesHugeKey reports whether MIGRATE has moved a key of workload i that a real target would reject unless it
// compresses well. On Redis 7.0.15, a hash of 600 MB failed with IOERR, and one of 300 MB was moved.
func (r *Run) MigratesHugeKey(i int) bool {
	const protoMaxBulkLen = 512 << 20
	mayHaveOne := func(m *operator.Migration) bool { return m.Bytes > protoMaxBulkLen && m.Commands[wire.RESTORE] > 0 }
	if !slices.ContainsFunc(r.cl.Operator.Migrations(), mayHaveOne) {
		return false
	}
	w := r.clients.workloads[i]
	for _, key := range w.IDs.All {
		if r.cl.Index.ValueSize(key) > protoMaxBulkLen && r.cl.Index.Loss(key) == keyspace.Migrated {
			return true
		}
	}
	return false
}

// ExpiryStall returns the time for which the expiry of the first key of workload i would block its node.
func (r *Run) ExpiryStall(i int) (longest time.Duration) {
	for _, n := range r.cl.Nodes {
		db := n.DB()
		longest = max(longest, db.FreeCost(r.clients.workloads[i].IDs.At(0), db.Lazy(db.Memory.LazyExpire)))
	}
	return longest
}
