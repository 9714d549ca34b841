package collect

import (
	"cmp"
	"slices"
	"time"

	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/sim/keyspace"
	"hotslot/sim/node"
	"hotslot/sim/operator"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// This file estimates what a run has not measured. See [result.Caution].

// UnsyncedReplicas returns the running replicas that are still resynchronizing when the run ends.
func (r *Run) UnsyncedReplicas() (names []string) {
	for i, n := range r.cl.Nodes {
		if primary := r.cl.RunningPrimaryOf(n); primary != nil && n.Up() && n.AwaitsResync(primary) {
			names = append(names, r.cl.NodeName(i))
		}
	}
	return names
}

// EndangeredSyncs returns the replicas that are still resynchronizing when the run ends, and whose output buffer may
// not hold the writes of a full sync. It leaves out those that [Run.IsDropped] would always excuse.
func (r *Run) EndangeredSyncs() (names []string) {
	for i, n := range r.cl.Nodes {
		primary := r.cl.RunningPrimaryOf(n)
		if primary == nil || !n.AwaitsResync(primary) {
			continue
		}
		isExcused := r.hasJustFailed(i, sim.Never-1) || r.hasJustFailed(int(n.PrimaryOf()), sim.Never-1)
		if !isExcused && r.maySyncOverflow(primary) {
			names = append(names, r.cl.NodeName(i))
		}
	}
	return names
}

// maySyncOverflow reports whether the writes to primary exceed a replica's output buffer limit in the time that it
// takes to write, send and load a snapshot, one after another.
func (r *Run) maySyncOverflow(primary *node.Node) bool {
	c := &r.cl.Config.Node
	var length float64
	for _, rate := range []int64{c.SnapshotRate, r.cl.Config.Network.NodeBandwidth, c.LoadRate} {
		if rate > 0 {
			length += float64(primary.SnapshotBytes()) / float64(rate)
		}
	}
	written := float64(primary.Offset()) / seconds(r.cl.Span.To)
	exceeds := func(limit int64, grace time.Duration) bool {
		return limit > 0 && written*(length-grace.Seconds()) > float64(limit)
	}
	return exceeds(c.ReplicaBufferHard, 0) || exceeds(c.ReplicaBufferSoft, c.ReplicaBufferSoftTime)
}

// FloodedPrimaries returns the primaries whose replicas are still resynchronizing when the run ends, if their
// snapshots and the mean traffic would fill the link for longer than the latency limit c.
func (r *Run) FloodedPrimaries(c result.Condition) (names []string) {
	bandwidth := float64(r.cl.Config.Network.NodeBandwidth) // A snapshot can use up any burst credit.
	if bandwidth == 0 {
		return nil
	}
	syncs := make([]float64, len(r.cl.Nodes))
	for _, n := range r.cl.Nodes {
		if primary := r.cl.RunningPrimaryOf(n); primary != nil && n.AwaitsResync(primary) {
			syncs[n.PrimaryOf()]++
		}
	}
	rate := cmp.Or(float64(r.cl.Config.Node.SnapshotRate), bandwidth)
	for i, count := range syncs {
		fills := count > 0 && float64(count*rate)+float64(r.nodes.usage(i).BytesOut)/MeasuredSeconds(r.cl) > bandwidth
		if fills && c.IsExceededBy(1e6*count*float64(r.cl.Nodes[i].SnapshotBytes())/bandwidth) {
			names = append(names, r.cl.NodeName(i))
		}
	}
	return names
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

// SkipsLargeValues reports whether the run has never used the largest values of workload i, although they are slow
// enough to exceed the latency limit c, and delay enough operations to reach its quantile.
func (r *Run) SkipsLargeValues(i int, c result.Condition) bool {
	w := r.clients.workloads[i]
	if len(w.Spec.ValueSizes) == 0 || !c.Quantity.IsLatency() {
		return false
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
			return true
		}
	}
	return false
}

// SkipsHotWrites reports whether the hot keys of workload i get too few writes in the run to show that they meet c,
// if a cache serves an overwritten value for up to the given time.
func (r *Run) SkipsHotWrites(i int, c result.Condition, stale time.Duration) bool {
	const hot = 0.01  // share of the workload's reads
	const enough = 10 // writes to expect in a run that is long enough
	w := r.clients.workloads[i]
	if stale == 0 || !c.Quantity.CountsStaleReadsOf(w.Spec.Name) {
		return false
	}
	writes := r.cl.Config.SustainedRates(func(_ int, command wire.Command) bool { return command.Writes() })
	reads := r.cl.Config.SustainedRates(func(load int, command wire.Command) bool {
		return load == i*workloads.MaxLoads && !command.Writes()
	})
	total, share := sum(reads), 0.0
	for key, rate := range reads {
		if rate > hot*total && writes[key]*MeasuredSeconds(r.cl) < enough {
			share += float64(rate / total * min(1, writes[key]*stale.Seconds()/2)) // Half of the TTL is left.
		}
	}
	u := result.Unfinished{Subject: result.Ref{Kind: result.WritesRef, Name: w.Spec.Name}, Share: share,
		AgeUs: micros(stale)}
	return share > 0 && u.Matters([]result.Condition{c})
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
