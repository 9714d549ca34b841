package collect

import (
	"cmp"
	"iter"
	"math"
	"slices"
	"strings"

	"hotslot/internal/metric"
	"hotslot/result"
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

// A projection says what becomes of the data of one node. Only a running primary with limited memory has any.
type projection struct {
	needed, used float64 // bytes at [metric.Horizon], without and with the limit of maxmemory
	// Seconds since the start of the run until the data reaches maxmemory, and until the part that cannot be
	// evicted does. They are +Inf if that never happens.
	fullAt, rejectsAt float64
	// when new keys have displaced most of what they ever will, or three times maxmemory, after which even random
	// eviction leaves only 5% of the old keys; 0 if the data fits
	turnedOverAt float64
	// Keys that must be kept but that the policy can evict, and those of them that cannot fit at the horizon.
	atRisk, displaced float64
}

// project returns the projection of each node.
func (r *Run) project() []projection {
	limit := cmp.Or(float64(r.cl.Config.Node.Maxmemory), math.Inf(1))
	all := slices.Repeat([]projection{{fullAt: never, rejectsAt: never}}, len(r.cl.Nodes))
	for i, o := range r.cl.Outlooks {
		growth := 0.0
		if i < len(r.cl.MemorySamples) && (r.collectionsGrow() || r.cl.Config.Keys.GrowingStrings != nil) {
			collections := func(s cluster.MemorySample) int64 { return s.Collections }
			growth = steadyGrowth(r.cl, r.cl.MemorySamples[i], collections)
		}
		p := &all[i]
		p.needed, _ = o.Needed(metric.Horizon.Seconds(), growth)
		p.used = min(p.needed+o.Table, max(limit, o.Used))
		p.atRisk, p.displaced = o.KeysAtRisk(metric.Horizon.Seconds(), growth, limit)
		p.fullAt = firstTime(func(seconds float64) bool {
			needed, _ := o.Needed(seconds, growth)
			return needed+o.Table > limit
		})
		if excess := p.needed + o.Table - limit; excess > 0 {
			p.turnedOverAt = firstTime(func(seconds float64) bool {
				needed, _ := o.Needed(seconds, growth)
				return needed+o.Table > limit+min(float64(3*limit), float64(0.9*excess))
			})
		}
		p.rejectsAt = firstTime(func(seconds float64) bool {
			_, kept := o.Needed(seconds, growth)
			return kept > limit
		})
	}
	return all
}

// RecordedGrowth holds the bytes that a recording could add to a primary within [metric.Horizon], beyond its
// projection.
type RecordedGrowth struct {
	Keys    float64 // new ones
	Bounded float64 // in values that are not projected
	Missed  float64 // in values that are, but that did not grow steadily until the end of the run
}

// Bytes returns the total of g.
func (g RecordedGrowth) Bytes() float64 { return g.Keys + g.Bounded + g.Missed }

// RecordedGrowth returns the growth of each node by workload i, which must have a recording.
func (r *Run) RecordedGrowth(i int) []RecordedGrowth {
	w, all := &r.clients.workloads[i], make([]RecordedGrowth, len(r.cl.Nodes))
	growthOf := w.Spec.RecordedGrowth(metric.Horizon)
	for index, key := range w.IDs.All {
		owner := r.keys.owners.final[r.cl.Keys.Slots[key]]
		if owner == slots.None {
			continue
		}
		g, total := growthOf(index), &all[owner]
		total.Keys += g.Keys
		if r.cl.Keys.Bounded.Has(key) {
			total.Bounded += g.Value
		} else {
			total.Missed += g.Value
		}
	}
	for node, g := range all {
		projected := max(0, r.NeededMemory(node)-r.nodes.memory(node))
		all[node] = RecordedGrowth{max(0, g.Keys), max(0, g.Bounded), max(0, g.Missed-projected)}
	}
	return all
}

// ValueWithGrowth estimates q, a metric of memory or evictions, if node i needs more bytes
// at [metric.Horizon] than projected.
func (r *Run) ValueWithGrowth(q result.Quantity, i int, bytes float64) float64 {
	c, value := &r.cl.Config, r.Value(q)
	limit, needed := cmp.Or(float64(c.Node.Maxmemory), math.Inf(1)), r.NeededMemory(i)+bytes
	switch used, today := min(needed, limit), r.nodes.memory(i); {
	case q.Metric == metric.MemoryMax:
		return max(value, used)
	case q.Metric == metric.MemoryUtilizationMax:
		return max(value, used/limit)
	case q.Metric == metric.MemoryNeeded:
		return max(value, needed/limit)
	case (q.Metric == metric.EvictedKeys || q.Metric == metric.EvictedNeeded) && needed > limit:
		return math.Inf(1)
	case q.Metric == metric.MemoryContainerMax:
		return value + ratio(max(0, used-r.dataOn(i)), float64(c.MemoryLimit))
	case q.Metric == metric.MemoryTimeToFull && !strings.HasPrefix(c.Node.MaxmemoryPolicy, "allkeys-"):
		return min(value, float64(metric.Horizon.Microseconds())*max(0, limit-today)/max(1, needed-today))
	}
	return value
}

// firstTime returns the seconds from which a condition holds, or +Inf if that takes more than ten years.
func firstTime(holds func(seconds float64) bool) float64 {
	low, high := 1e-3, 10*365*24*3600.0
	switch {
	case !holds(high):
		return never
	case holds(low):
		return 0
	}
	for high > 1.001*low {
		if middle := math.Sqrt(low * high); holds(middle) {
			high = middle
		} else {
			low = middle
		}
	}
	return high
}

// memoryFullAt returns [result.Node.MemoryFullS] for node i.
func (r *Run) memoryFullAt(i int) float64 {
	if at := r.projections[i].fullAt; at > seconds(r.cl.Span.To) && at != never {
		return at
	}
	return 0
}

// evictsLater reports whether a primary starts to evict keys only after the measured interval has begun.
func evictsLater(q *query) bool {
	return q.cl.Config.Node.MaxmemoryPolicy != "noeviction" && slices.ContainsFunc(q.run.projections,
		func(p projection) bool {
			return seconds(q.cl.Span.From) < p.fullAt && p.fullAt < min(p.rejectsAt, metric.Horizon.Seconds())
		})
}

func evictedNeeded(q *query) float64 {
	evicted := 0.0
	for _, set := range q.cl.Config.KeySets {
		if !set.MustBeKept || q.cl.Meter.Evicted == nil {
			continue
		}
		for _, isEvicted := range q.cl.Meter.Evicted[set.First:set.End] {
			evicted += indicator(isEvicted)
		}
	}
	return max(evicted, math.Ceil(sum(q.nodes.each(q.run.DisplacedKeys))))
}

// DisplacedKeys returns the number of keys that node i has to evict within [metric.Horizon], although their purpose
// requires that they are kept.
func (r *Run) DisplacedKeys(i int) float64 { return r.projections[i].displaced }

// mostEvictedNeeded returns the number of keys that must be kept, but that the policy can evict from the primaries that
// fill up. Even busy keys are not safe there, because the policy chooses among a few keys, which may all be busy.
func mostEvictedNeeded(q *query) (keys float64) {
	for _, p := range q.run.projections {
		if p.fullAt < metric.Horizon.Seconds() {
			keys += p.atRisk
		}
	}
	return math.Ceil(keys)
}

// A Container holds the bytes that count against the memory limit of a node.
type Container struct {
	Node   int
	Data   float64
	Excess float64 // see [cluster.Config.ResidentExcess]
	Copied float64 // copy-on-write memory
}

// Bytes returns the memory that c needs.
func (c Container) Bytes() float64 { return c.Data + c.Excess + c.Copied }

// FullestContainer returns the container that needs the most memory. If the nodes fork automatically, it includes the
// copy-on-write memory of their next fork, even if the run ends before it.
func (r *Run) FullestContainer() Container {
	if r.cl.Config.MemoryLimit == 0 {
		return Container{}
	}
	return r.fullestContainer()
}

// ForkExceeds reports whether some node with a maxmemory needs more than the given bytes only because it forks.
func (r *Run) ForkExceeds(memory int64) bool {
	// A fork copies at most all of the data, and the projection is slow with millions of keys.
	if r.cl.Config.Node.Maxmemory == 0 || 2*slices.Max(r.nodes.each(r.dataOn)) <= float64(memory) {
		return false
	}
	c := r.fullestContainer()
	return c.Data <= float64(memory) && c.Bytes() > float64(memory)
}

// dataOn returns the bytes of data that node i holds, or is projected to hold.
func (r *Run) dataOn(i int) float64 { return max(r.nodes.memory(i), r.projections[i].used) }

func (r *Run) fullestContainer() (fullest Container) {
	c := &r.cl.Config
	var writes []float64
	if c.Node.Forks() && c.SustainedRates != nil {
		writes = c.SustainedRates(func(_ int, command wire.Command) bool { return command.Writes() })
	}
	for i, n := range r.cl.Nodes {
		own := n.Usage().CopyOnWriteMax
		if len(writes) > 0 {
			own = max(own, n.ProjectCopyOnWrite(writes))
		}
		container := Container{
			Node:   i,
			Data:   r.dataOn(i),
			Excess: float64(c.ResidentExcess),
			Copied: float64(own),
		}
		if container.Bytes() > fullest.Bytes() {
			fullest = container
		}
	}
	return fullest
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
// the end of the run, and by more than consumers that take many at once can leave behind by chance.
func (r *Run) collectionsGrow() bool {
	n, variance := r.cl.ListElements, 0.0
	for i := 1; i < len(n); i++ {
		drop := float64(max(0, n[i-1]-n[i]))
		variance += float64(drop * drop)
	}
	return finalLengthIfGrowing(r.cl, n, r.collectionWrites()) > 0 &&
		exceedsChance(float64(n[len(n)-1]-slices.Min(n)), variance)
}

// collectionWrites returns the number of writes by the workloads whose collections change size.
func (r *Run) collectionWrites() (n uint64) {
	for i, w := range r.clients.workloads {
		if r.usesKeySet(w, func(set cluster.KeySet) bool { return set.Grows }) {
			n += r.clients.groups[i].Ops[wire.WriteOp]
		}
	}
	return n
}

// exceedsChance reports whether growth is more than three standard deviations of a random walk. Its variance is the
// sum of the squares of its steps.
func exceedsChance(growth, variance float64) bool { return growth > 3*math.Sqrt(variance) }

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

// HasUnwrittenKeys reports whether a workload without a TTL has keys that do not exist at the start.
func (r *Run) HasUnwrittenKeys() bool {
	return slices.ContainsFunc(r.cl.Config.KeySets, func(s cluster.KeySet) bool { return s.Stated < 1 && !s.Expires })
}

// GrowingCollection returns the longest collection and its final number of elements. It reports whether
// collections other than job queues are still growing, and by more than they would by chance.
func (r *Run) GrowingCollection() (key wire.Key, elements uint32, grows bool) {
	if !r.collectionsGrow() || r.queues.growingJobs(r.cl) > 0 {
		return 0, 0, false
	}
	n := r.cl.ListElements
	key, elements = r.cl.Nodes[0].DB().LongestList()
	limit := r.TrimmedLength(key)
	capped := limit > 0 && elements >= limit
	// Each write is a step. Many keys that each get their first few elements pass that test together, so the longest
	// must also pass it alone.
	return key, elements, !capped && exceedsChance(float64(elements), float64(elements)) &&
		exceedsChance(float64(n[len(n)-1]-slices.Min(n)), float64(r.collectionWrites()))
}

// TrimmedLength returns the length to which steady traffic trims the collection at key, or 0 if none does.
func (r *Run) TrimmedLength(key wire.Key) (length uint32) {
	for _, w := range r.clients.workloads {
		if !w.IDs.Has(key) {
			continue
		}
		length = max(length, uint32(w.Spec.MaxLength))
		for _, c := range w.Spec.Sent() {
			if c.Trims() && !c.Adds() && w.Spec.FinalRate() > 0 {
				length = max(length, c.Count(w.Spec.CountOf(c)))
			}
		}
	}
	return length
}

// usesKeySet reports whether f is true of a set of the keys of w.
func (r *Run) usesKeySet(w Workload, f func(cluster.KeySet) bool) bool {
	return slices.ContainsFunc(r.cl.Config.KeySets, func(s cluster.KeySet) bool { return w.IDs.Has(s.First) && f(s) })
}

// ownKeys returns the keys whose data counts as that of w. Each key has one such workload.
func (r *Run) ownKeys(w Workload) iter.Seq[wire.Key] {
	return func(yield func(wire.Key) bool) {
		for _, i := range w.KeySets {
			set := &r.cl.Config.KeySets[i]
			for key := set.First; key < set.End; key++ {
				if !yield(key) {
					return
				}
			}
		}
	}
}

// WorkloadOf returns the index of the workload that has key. Of several, it is the first with the fewest keys.
func (r *Run) WorkloadOf(key wire.Key) int {
	index, fewest := -1, math.MaxInt
	for i := range r.clients.workloads {
		if ids := &r.clients.workloads[i].IDs; ids.Has(key) && ids.Len() < fewest {
			index, fewest = i, ids.Len()
		}
	}
	return index
}

// HasEvictedKeys reports whether a node evicted a key of w during the measured interval.
func (r *Run) HasEvictedKeys(w Workload) bool {
	evicted := r.cl.Meter.Evicted
	return evicted != nil &&
		r.usesKeySet(w, func(set cluster.KeySet) bool { return slices.Contains(evicted[set.First:set.End], true) })
}

// A DataSet describes the keys of a workload at the end of the run.
type DataSet struct {
	Workload  int
	Share     float64 // share of the memory that all keys use
	MeanBytes float64 // mean size of a key

	// Projected is like Share, but a key that the run has added to a sampled key space counts for all the keys that it
	// represents. It shows which data set will be the largest if the writes continue.
	Projected float64
}

// LargestDataSet returns the data set with the largest projected share. It takes time in proportion to the number of
// all keys.
func (r *Run) LargestDataSet() (largest DataSet) {
	var allHeld, allProjected float64
	for i, w := range r.clients.workloads {
		var keys, held, projected float64
		for key := range r.ownKeys(w) {
			if n := r.heldKeys(key); n > 0 {
				bytes, weight := float64(r.cl.Nodes[0].DB().SizeOf(key)), r.cl.Keys.WeightOf(key)
				keys += weight
				held += float64(n * bytes)
				projected += float64(weight * bytes)
			}
		}
		allHeld += held
		allProjected += projected
		if projected > largest.Projected {
			largest = DataSet{Workload: i, Share: held, Projected: projected, MeanBytes: projected / keys}
		}
	}
	largest.Share = ratio(largest.Share, allHeld)
	largest.Projected = ratio(largest.Projected, allProjected)
	return largest
}

// heldKeys returns the number of real keys whose memory key accounts for at the end of the run. A key that the run has
// added takes only its own, even in a sample.
func (r *Run) heldKeys(key wire.Key) float64 {
	switch {
	case !r.keys.exists(key):
		return 0
	case r.cl.Index.WasAbsent(key):
		return 1
	}
	return r.cl.Keys.WeightOf(key)
}
