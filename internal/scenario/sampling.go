package scenario

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"hotslot/internal/metric"
	"hotslot/internal/scenario/application"
	"hotslot/internal/scenario/threshold"
	"hotslot/internal/text"
	"hotslot/result"
	"hotslot/sim/fault"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
	"hotslot/workloads/keypattern"
)

// This file decides which keys a run simulates one by one.
//
// Setting up a key costs about as much as a tenth of an operation, so a large key space is replaced with a sample. The
// nodes reserve memory for the other keys, and the sample receives their traffic. That is exact as long as the keys
// only sit there. It is not if they come and go: 100,000 DELs remove 1% of ten million keys, but 10% of a million.
// The loader therefore samples first, so that no key space is too large, and then gives back all keys to those whose
// sample would change the result, as far as they fit.

// maxRestoredKeys is the largest key space that a run simulates in place of its sample. It takes 2 to 5 GB.
const maxRestoredKeys = 50_000_000

// keyGroups divides the workloads into groups that share their keys.
func (s *Settings) keyGroups() (groups [][]*Workload) {
	for i := range s.Workloads {
		w := &s.Workloads[i]
		if j := slices.IndexFunc(groups, func(g []*Workload) bool { return g[0].sameKeys(w) }); j >= 0 {
			groups[j] = append(groups[j], w)
		} else {
			groups = append(groups, []*Workload{w})
		}
	}
	return groups
}

// SampleAbove samples each key space that has more than the given number of keys. It does nothing if slots
// migrate, because the time that takes depends on every key.
func (s *Settings) SampleAbove(keys int) {
	if slices.ContainsFunc(s.Events, fault.Event.MovesSlots) {
		return
	}
	for _, group := range s.keyGroups() {
		if !slices.ContainsFunc(group, func(w *Workload) bool { return w.SampleSize(keys) == 0 || w.hasConsumers() }) {
			setSample(group, group[0].SampleSize(keys))
		}
	}
}

func setSample(group []*Workload, size int) {
	for _, w := range group {
		w.Sample = size
	}
}

// chooseKeys replaces the samples of every strategy with all keys where the results depend on them.
func (l *loader) chooseKeys() {
	s := l.scenario
	v := &s.input.variant
	wantsAll := v.AllKeys || v.PrefersAllKeys || NeedsAllKeys(slices.Concat(s.Assertions, s.SLO))
	for i := range s.Strategies {
		s.Strategies[i].Settings.restoreKeys(wantsAll)
	}
}

// NeedsAllKeys reports whether one of the thresholds is about individual keys, so that a sample of them will not do.
func NeedsAllKeys(all []threshold.Threshold) bool {
	return slices.ContainsFunc(all, func(t threshold.Threshold) bool {
		return t.Quantity.Metric.Info().NeedsAllKeys ||
			t.Reference != nil && t.Reference.Quantity.Metric.Info().NeedsAllKeys
	})
}

// restoreKeys ends the sampling of the key spaces that need all of their keys, smallest first, as far as the run fits
// in memory. If wantsAll is true, every key space needs them.
func (s *Settings) restoreKeys(wantsAll bool) {
	groups := slices.DeleteFunc(s.keyGroups(), func(g []*Workload) bool {
		isRecorded := s.ApplicationOf(g[0].Name) != nil && g[0].Sample <= application.SampleKeys
		return g[0].Sample == 0 || isRecorded // see [Settings.sampleApplications]
	})
	if len(groups) == 0 {
		return
	}
	evictsUnevenly := s.evictsUnevenly()
	slices.SortFunc(groups, func(a, b []*Workload) int {
		return cmp.Or(cmp.Compare(countOf(*a[0]), countOf(*b[0])), strings.Compare(a[0].KeyPattern, b[0].KeyPattern))
	})
	for _, group := range groups {
		distortion := s.distortionOf(group)
		if evictsUnevenly && s.mayEvict(group) {
			distortion = max(distortion, DistortsHits)
		}
		if !wantsAll && distortion == Undistorted {
			continue
		}
		w, sample := group[0], group[0].Sample
		setSample(group, 0)
		m := s.estimateMemory()
		if w.Count <= maxRestoredKeys/max(1, len(w.Fields)) && m.sum()+m.keyTables <= maxRunBytes {
			continue
		}
		for _, w := range group {
			w.Sample, w.Distortion = sample, distortion
		}
	}
}

// A Distortion says what a sample of keys gets far wrong. Each value includes the earlier ones.
type Distortion uint8

// Values of Distortion.
const (
	Undistorted    Distortion = iota
	DistortsHits              // the metrics that are about individual keys
	DistortsGrowth            // memory and evictions in a window, because the writes fill the sample too soon
	DistortsLoad              // everything, because too few requests reach the nodes or the origin
)

// maxKinder and maxHarsher are the shares of a sample that may be in the wrong state when the run ends. The limit is
// lower for errors that save the nodes work, because those can turn a miss into a pass.
const maxKinder, maxHarsher = 0.02, 0.05

// dependsOnSingleKeys reports whether a sample of the keys of w gives the nodes other work or data, even if the right
// keys exist.
func (s *Settings) dependsOnSingleKeys(w *Workload) bool {
	const maxError = 0.01 // standard error of a primary's memory, due to the sizes of its values
	keys := float64(w.StoredKeys())
	isLumpy := w.SizeVariance() > maxError*maxError*keys/float64(s.Cluster.Primaries)
	// The keys that have copies would also get a part of the traffic of those outside the sample.
	copiesMany := float64(w.CopiedKeys*w.Copies+w.ShardedKeys*w.Shards) > maxHarsher*keys
	return isLumpy || copiesMany || w.Resizes() || w.Polls() || w.ScramblesKeys()
}

// mayEvict reports whether the nodes' policy can evict the keys of group.
func (s *Settings) mayEvict(group []*Workload) bool {
	return s.CanEvict() && (strings.HasPrefix(s.Node.MaxmemoryPolicy, "allkeys-") || s.KeySet(group).Expires)
}

// evictsUnevenly reports whether a primary may fill up, other than with equally popular keys that displace only each
// other. A sample then keeps fewer of the popular keys than it should, or runs out of keys to evict.
func (s *Settings) evictsUnevenly() bool {
	const nearlyFull = 0.9 // leaves room for hash tables and buffers
	if s.Node.Maxmemory == 0 || !s.CanEvict() {
		return false
	}
	data := s.Data()
	fullest := float64(data.Extra * s.largestShare(nil))
	for _, k := range data.Keyspaces {
		fullest += float64(k.Bytes * s.largestShare(s.Workload(k.Workload)))
	}
	var competing [][]*Workload // for memory
	for _, group := range s.keyGroups() {
		owner := s.Owner(group)
		if owner.Resizes() {
			added := s.trafficOf(group...).elements * float64(owner.ValueSize) * s.runTime().Seconds()
			fullest += float64(added * s.largestShare(owner))
		}
		if owner.Kind.Accepts("keys") && (s.mayEvict(group) || owner.Resizes() || s.KeySet(group).Stated < 1) {
			competing = append(competing, group)
		}
	}
	areAlike := len(competing) == 1 && !slices.ContainsFunc(competing[0], func(w *Workload) bool {
		return !slices.Contains([]string{"", "uniform"}, w.Popularity.Kind) || w.WritePopularity != nil ||
			w.TagWeights != nil
	})
	return fullest > nearlyFull*float64(s.Node.Maxmemory) && !areAlike
}

// largestShare returns about the most of the keys of w that one primary can have: its share of the slots, plus three
// standard deviations for the slots that the keys happen to use. A nil w uses all slots.
func (s *Settings) largestShare(w *Workload) float64 {
	owned := make([]float64, s.Cluster.Primaries)
	for _, owner := range new(s.Cluster.Topology()).Table() {
		if owner != slots.None && int(owner) < len(owned) {
			owned[owner]++
		}
	}
	share, used := float64(slices.Max(owned)/slots.Count), float64(min(w.maxSlots(), slots.Count))
	variance := share * (1 - share) * (1/used - 1.0/slots.Count)
	return min(1, max(1/used, share+float64(3*math.Sqrt(variance))))
}

// maxSlots returns the most slots that the keys of w can use, given their number and their hash tags. A nil w may
// use all.
func (w *Workload) maxSlots() int {
	if w == nil {
		return slots.Count
	}
	tag, isTagged := slots.Tag(w.KeyPattern)
	switch verbs := keypattern.Verbs(tag); {
	case !isTagged || strings.Contains(verbs, "d"):
		return max(1, countOf(*w))
	case verbs == "":
		return 1
	}
	return max(1, w.Tags.Count) * max(1, len(w.Fields))
}

// distortionOf returns what the sample of group gets wrong, apart from evictions. Mostly, too many or too few reads
// find their key, either on a node or in a client.
func (s *Settings) distortionOf(group []*Workload) Distortion {
	run, seconds := s.runTime().Seconds(), s.runTime().Seconds()
	traffic, sample := s.trafficOf(group...), float64(group[0].StoredKeys())
	var expired, inClients float64
	for _, w := range group {
		seconds = max(seconds, w.Every.Mean().Seconds()) // The run may have a whole round of a job.
		if !w.TTL.IsZero() {
			expired = max(expired, run/w.TTL.Mean().Seconds())
		}
		buffered := s.PeakRate(w) * w.FlushInterval.Seconds() / float64(s.ProcessesOf(w))
		cached := float64(s.CacheOf(w).Entries)
		if ttl := s.CacheOf(w).TTL.Mean().Seconds(); ttl > 0 { // A process caches only what it reads in that time.
			cached = min(cached, traffic.reads*ttl/float64(s.ProcessesOf(w)))
		}
		inClients = max(inClients, buffered, cached+float64(s.Proxy.Cache.Entries))
	}
	set := s.KeySet(group)
	var refilledBefore, missing float64
	if set.Settles { // The writes from before the run have filled the sample already.
		refilledBefore = s.missingWhenSettled(group)
	} else {
		missing = 1 - set.Stated
	}
	written := min(1, traffic.creates*seconds/sample)
	fillsUp := missing*written > maxHarsher
	if slices.ContainsFunc(s.Events, s.erasesData) {
		missing = 1
	}
	harsher := expired + refilledBefore + float64(missing*written)
	kinder := (float64(traffic.deletes*seconds) + inClients) / sample
	// Even a few more hits would take much of the load off an origin.
	shedsLoad := func(w *Workload) bool {
		return w.RejectLocally || s.Origin.Enabled() && w.maySend(wire.Command.GetsStrings)
	}
	switch {
	case inClients > maxKinder*sample || slices.ContainsFunc(group, shedsLoad):
		return DistortsLoad
	case fillsUp:
		return DistortsGrowth
	case harsher > maxHarsher || kinder > maxKinder || slices.ContainsFunc(group, s.dependsOnSingleKeys):
		return DistortsHits
	}
	return Undistorted
}

// erasesData reports whether e leaves a shard without its keys.
func (s *Settings) erasesData(e fault.Event) bool {
	return e.Do.Has(fault.DeletesKeys) && !e.When.Never() || s.returnsEmpty(e) && !e.Handover
}

// missingWhenSettled returns the share of the keys of group that their initial rates do not keep alive.
func (s *Settings) missingWhenSettled(group []*Workload) float64 {
	var usual []*Workload
	for _, w := range group {
		steady := *w
		steady.Rate, steady.Steps, steady.Ramp = w.InitialRate(), nil, nil
		usual = append(usual, &steady)
	}
	alive, _ := s.writtenKeys(usual)
	if alive == 0 { // Keys that nothing writes all exist.
		return 0
	}
	return 1 - alive/float64(countOf(*group[0]))
}

// LacksKeysFor reports whether the value of q means nothing, because it needs more keys than fit in a run.
func (s *Settings) LacksKeysFor(q result.Quantity) bool {
	info := q.Metric.Info()
	showsGrowth := q.HasWindow() && (info.Topic == metric.AboutMemory || q.Metric == metric.EvictedKeys)
	return slices.ContainsFunc(s.Workloads, func(w Workload) bool {
		isSelected := cmp.Or(q.Selector["workload"], w.Name) == w.Name
		return info.NeedsAllKeys && isSelected && w.Distortion >= DistortsHits ||
			showsGrowth && w.Distortion >= DistortsGrowth
	})
}

// Distorted returns the names of the workloads whose sample has at least the given distortion.
func (s *Settings) Distorted(least Distortion) (names []string) {
	for i := range s.Workloads {
		if w := &s.Workloads[i]; w.Distortion >= least {
			names = append(names, w.Name)
		}
	}
	return names
}

// SamplingNote returns the note on the sample of w, which must have one.
func (w *Workload) SamplingNote() string {
	note := fmt.Sprintf("workload.%s: simulating a sample of %s of the %s keys. ",
		w.Name, text.Compact.Short(float64(w.StoredKeys())), text.Compact.Short(float64(countOf(*w))))
	if w.Distortion == Undistorted {
		return note + "Memory reflects all of them, but misses and stale reads only the sample"
	}
	return note + fmt.Sprintf("These results depend on every key, so misses, cache hits and memory can be far off. "+
		"Divide the keys, the rates and the primaries until all workloads together have at most %s keys",
		text.Compact.Short(maxRestoredKeys))
}
