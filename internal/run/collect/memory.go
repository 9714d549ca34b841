package collect

import (
	"cmp"
	"math"
	"slices"

	"hotslot/sim/cluster"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// steadyGrowth returns the rate, per second, at which a sampled value grows at the end of the
// run. It returns 0 unless the value rises throughout the second half of the measured interval
// and is not leveling off.
func steadyGrowth(cl *cluster.Cluster, samples []cluster.MemorySample, value func(cluster.MemorySample) int64) float64 {
	const parts = 10
	interval := seconds(cl.Span.To) / float64(len(samples))
	size := len(samples) * int(1000-1000*int64(cl.Span.From)/int64(cl.Span.To)) / 1000 / parts
	if size == 0 {
		return 0
	}
	var sums [parts / 2]int64
	for i, s := range samples[len(samples)-len(sums)*size:] {
		sums[i/size] += value(s)
	}
	var step int64
	for i := 1; i < len(sums); i++ {
		step = sums[i] - sums[i-1]
		if step <= 0 {
			return 0
		}
	}
	if average := (sums[len(sums)-1] - sums[0]) / int64(len(sums)-1); 2*step < average {
		return 0
	}
	rateOver := func(n int) float64 {
		return float64(value(samples[len(samples)-1])-value(samples[len(samples)-n])) / float64(n-1) / interval
	}
	// A short run has few writes, so use all of it unless the rate has changed.
	const tolerance = 0.25
	whole, late := rateOver(parts*size), rateOver(len(sums)*size)
	if math.Abs(whole-late) <= tolerance*late {
		return whole
	}
	return max(0, late)
}

// DataGrowth returns the rate, in bytes per second, at which the data on node i grows. It returns 0 if the
// growth is not steady, or maxmemory is not set.
func (r *Run) DataGrowth(i int) float64 {
	if i >= len(r.cl.MemorySamples) {
		return 0
	}
	return steadyGrowth(r.cl, r.cl.MemorySamples[i], func(s cluster.MemorySample) int64 { return s.Data })
}

// memoryFullAt extrapolates when the data on node i reaches maxmemory, in seconds since the
// start of the run. It returns 0 if the data is not growing, or stops growing before then
// because the workloads run out of new keys or the keys expire.
func (r *Run) memoryFullAt(i int) float64 {
	free := float64(r.cl.Config.Node.Maxmemory) - r.nodes.memory(i)
	if free <= 0 || r.nodes.isPrimary(i) == 0 {
		return 0
	}
	rate := r.DataGrowth(i)
	if rate == 0 {
		return 0
	}
	full := seconds(r.cl.Span.To) + free/rate
	outlives := func(w Workload) bool { return w.Spec.TTL.IsZero() || w.Spec.TTL.Mean().Seconds() > full }
	if !r.collectionsGrow() && r.unwrittenBytes(outlives)/sum(r.nodes.each(r.nodes.isPrimary)) < free {
		return 0
	}
	return full
}

// BufferGrowth returns the rate, in bytes per second, at which the output buffers of node i grow
// at the end of the run. It returns 0 if they are small.
func (r *Run) BufferGrowth(i int) float64 {
	if i >= len(r.cl.MemorySamples) {
		return 0
	}
	samples := r.cl.MemorySamples[i]
	if samples[len(samples)-1].Buffers < 1<<20 {
		return 0
	}
	return steadyGrowth(r.cl, samples, func(s cluster.MemorySample) int64 { return s.Buffers })
}

// collectionsGrow reports whether the number of elements in collections is still growing at
// the end of the run.
func (r *Run) collectionsGrow() bool {
	return finalLengthIfGrowing(r.cl, r.cl.ListElements, r.clients.all.Ops[wire.WriteOp]) > 0
}

// unwrittenBytes estimates the memory needed for the keys that do not exist at the end of the
// run. It counts a key only if include is true for all workloads that use it.
func (r *Run) unwrittenBytes(include func(Workload) bool) (bytes float64) {
	all := r.clients.workloads
	for i, w := range all {
		if slices.IndexFunc(all, func(o Workload) bool { return o.First == w.First }) < i ||
			slices.ContainsFunc(all, func(o Workload) bool { return o.First == w.First && !include(o) }) {
			continue
		}
		for key := range w.Keys().Len() {
			if !r.keys.exists(w.First + wire.Key(key)) {
				bytes += float64(r.cl.Nodes[0].DB().SizeOf(w.First + wire.Key(key)))
			}
		}
	}
	return bytes
}

// DataGrew reports whether the data on node i grew during the run by more than 1%, and by more than
// the final size of its buffers.
func (r *Run) DataGrew(i int) bool {
	if i >= len(r.cl.MemorySamples) {
		return false
	}
	samples := r.cl.MemorySamples[i]
	first, last := samples[0], samples[len(samples)-1]
	return last.Data-first.Data > max(last.Buffers, last.Data/100)
}

// HasUnwrittenKeys reports whether a workload that writes without a TTL has keys that do not exist yet.
func (r *Run) HasUnwrittenKeys() bool {
	return r.unwrittenBytes(func(w Workload) bool {
		return w.Spec.TTL.IsZero() && slices.ContainsFunc(w.Spec.Executed(), wire.Command.Writes)
	}) > 0
}

// GrowingCollection returns the longest collection and its final number of elements. It reports whether
// collections other than job queues grow without bound, and by more than they would by chance.
func (r *Run) GrowingCollection() (key wire.Key, elements uint32, grows bool) {
	if !r.collectionsGrow() || r.queues.growingJobs(r.cl) > 0 {
		return 0, 0, false
	}
	n := r.cl.ListElements
	key, elements = r.cl.Nodes[0].DB().LongestList()
	capped := slices.ContainsFunc(r.clients.workloads, func(w Workload) bool {
		return w.Spec.MaxLength > 0 && w.has(key)
	})
	// A random walk of n steps stays within 3√n of its start. Many keys that each get their first few
	// elements pass that test together, so the longest must also pass it alone.
	exceedsChance := func(growth, steps float64) bool { return growth > 3*math.Sqrt(steps) }
	return key, elements, !capped && exceedsChance(float64(elements), float64(elements)) &&
		exceedsChance(float64(n[len(n)-1]-slices.Min(n)), float64(r.clients.all.Ops[wire.WriteOp]))
}

// has reports whether key is one of the keys of w.
func (w Workload) has(key wire.Key) bool { return key >= w.First && int(key-w.First) < w.Keys().Len() }

// WorkloadOf returns the index of the first workload that has key.
func (r *Run) WorkloadOf(key wire.Key) int {
	return slices.IndexFunc(r.clients.workloads, func(w Workload) bool { return w.has(key) })
}

// HasEvictedKeys reports whether a node evicted a key of w during the measured interval.
func (r *Run) HasEvictedKeys(w Workload) bool {
	evicted := r.cl.Meter.Evicted
	return evicted != nil && slices.Contains(evicted[w.First:][:w.Keys().Len()], true)
}

// LargestDataSet returns the workload whose keys use the most memory at the end of the run, its share of
// the memory that all keys use, and the mean size of its keys in bytes. It samples large keyspaces.
func (r *Run) LargestDataSet() (workload int, share, meanBytes float64) {
	const maxSamples = 10_000
	var most, total float64
	for i, w := range r.clients.workloads {
		if slices.IndexFunc(r.clients.workloads, func(o Workload) bool { return o.First == w.First }) < i {
			continue
		}
		var keys, bytes float64
		step := w.Keys().Len()/maxSamples + 1
		for k := 0; k < w.Keys().Len(); k += step {
			if key := w.First + wire.Key(k); r.keys.exists(key) {
				keys += r.keyWeight(key)
				bytes += float64(r.keyWeight(key) * float64(r.cl.Nodes[0].DB().SizeOf(key)))
			}
		}
		size := float64(bytes * float64(step))
		total += size
		if size > most {
			workload, most, meanBytes = i, size, bytes/keys
		}
	}
	return workload, ratio(most, total), meanBytes
}

// keyWeight returns the number of real keys that a simulated key stands for.
func (r *Run) keyWeight(key wire.Key) float64 {
	for _, sample := range r.cl.Keys.Samples {
		if sample.First <= key && key < sample.End {
			return sample.Weight
		}
	}
	return 1
}

// A TagUsage describes the keys that share a hash tag at the end of the run.
type TagUsage struct {
	Name     string
	Workload int // the first workload that has such keys
	Keys     float64
	Share    float64 // their share of the memory that the keys of their primary use
}

// LargestTag returns the hash tag whose keys use the most memory on primary i. It returns false if that tag
// has only one key or there is none, or if there is no other primary.
func (r *Run) LargestTag(i int) (TagUsage, bool) {
	if IsSlotless(r.cl) || r.cl.Shape.Primaries == 1 {
		return TagUsage{}, false
	}
	var largest TagUsage
	var total float64
	tags, bytes := map[string]TagUsage{}, map[string]float64{}
	for j, w := range r.clients.workloads {
		if slices.IndexFunc(r.clients.workloads, func(o Workload) bool { return o.First == w.First }) < j {
			continue
		}
		for k, slot := range w.Keys().Slots {
			key := w.First + wire.Key(k)
			if int(r.owners.final[slot]) != i || !r.keys.exists(key) {
				continue
			}
			weight := r.keyWeight(key)
			size := float64(weight * float64(r.cl.Nodes[0].DB().SizeOf(key)))
			total += size
			name, ok := slots.Tag(w.Keys().Name(k))
			if !ok {
				continue
			}
			tag := cmp.Or(tags[name], TagUsage{Name: name, Workload: j})
			tag.Keys += weight
			tags[name] = tag
			bytes[name] += size
			if bytes[name] >= bytes[largest.Name] {
				largest = tag
			}
		}
	}
	largest.Share = ratio(bytes[largest.Name], total)
	return largest, largest.Keys > 1
}
