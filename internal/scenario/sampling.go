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
	"hotslot/workloads"
	"hotslot/workloads/keypattern"
)

// This file decides which keys a run simulates one by one.
//
// Setting up a key costs about as much as a tenth of an operation, so a large key space is replaced with a sample. The
// nodes reserve memory for the other keys, and the sample receives their traffic. That is exact as long as the keys
// only sit there. It is not if they come and go: 100,000 DELs remove 1% of ten million keys, but 10% of a million.
// The loader therefore samples first, so that no key space is too large, and then gives back all keys to those whose
// sample would change the result, as far as they fit.

// MaxRestoredKeys is the largest key space that a run simulates in place of its sample. It takes 2 to 5 GB.
const MaxRestoredKeys = 50_000_000

// MostKeys returns the largest key space that s simulates in place of a sample that would only mark its verdict. That
// is less with a migration or a large job, because each of their stretches sets up its keys again.
func (s *Settings) MostKeys() int {
	const inStretches = MaxRestoredKeys / 10
	isLargeJob := func(w Workload) bool { return w.Workers > 0 && w.Kind.Info().Periodic && w.Size > inStretches }
	if slices.ContainsFunc(s.Events, fault.Event.MovesSlots) || slices.ContainsFunc(s.Workloads, isLargeJob) {
		return inStretches
	}
	return MaxRestoredKeys
}

// SampleAbove samples each key space that has more than the given number of keys.
func (s *Settings) SampleAbove(keys int) {
	for _, family := range workloads.Families(s.specs()) {
		family.Sample(keys)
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

// restoreKeys ends the sampling of the ranges that need all of their keys, smallest first, as far as the run fits
// in memory. If wantsAll is true, every range needs them.
func (s *Settings) restoreKeys(wantsAll bool) {
	sampled := *s // stays as it is, so that every range is judged by its sample
	sampled.Workloads = slices.Clone(s.Workloads)
	ranges := slices.DeleteFunc(sampled.KeyRanges(), func(r KeyRange) bool {
		isRecorded := s.ApplicationOf(r.group[0].Name) != nil && r.SampleSize() <= application.SampleKeys
		return !r.IsSampled() || isRecorded // see [Settings.sampleApplications]
	})
	if len(ranges) == 0 {
		return
	}
	evictsUnevenly := s.evictsUnevenly()
	slices.SortFunc(ranges, func(a, b KeyRange) int {
		x, y := a.group[0], b.group[0]
		return cmp.Or(cmp.Compare(x.usage.Keys, y.usage.Keys), strings.Compare(x.KeyPattern, y.KeyPattern))
	})
	for _, r := range ranges {
		distortion := s.distortionOf(r.group)
		if evictsUnevenly && s.mayEvict(r.group) {
			distortion = max(distortion, DistortsHits)
		}
		if !wantsAll && distortion == Undistorted {
			continue
		}
		isRestored := false
		if wantsAll || distortion == DistortsLoad || r.Numbers() <= s.MostKeys() {
			isRestored = s.restore(&r)
		}
		for _, u := range r.Users {
			if w := &s.Workloads[u.Index]; !isRestored {
				w.Distortion = max(w.Distortion, distortion)
			}
		}
	}
}

// restore ends the sampling of r, and of the lower numbers of its pattern, if they fit. It reports whether they do.
func (s *Settings) restore(r *KeyRange) bool {
	before, w := slices.Clone(s.Workloads), &s.Workloads[r.Users[0].Index]
	for _, family := range workloads.Families(s.specs()) {
		if family.Has(&w.Spec) {
			family.Restore(r.Numbers())
		}
	}
	m := s.estimateMemory()
	fits := r.Numbers() <= MaxRestoredKeys/max(1, len(w.Fields)) && m.sum()+m.keyTables <= maxRunBytes
	if !fits {
		copy(s.Workloads, before)
	}
	return fits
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
func (s *Settings) dependsOnSingleKeys(w user) bool {
	const maxError = 0.01 // standard error of a primary's memory, due to the sizes of its values
	keys := float64(w.StoredKeys())
	isLumpy := w.SizeVariance() > maxError*maxError*keys/float64(s.Cluster.Primaries)
	// The keys that have copies would also get a part of the traffic of those outside the sample.
	copiesMany := float64(w.CopiedKeys*w.Copies+w.ShardedKeys*w.Shards) > maxHarsher*keys
	return isLumpy || copiesMany || w.Resizes() || w.Polls() || w.ScramblesKeys()
}

// mayEvict reports whether the nodes' policy can evict the keys of group.
func (s *Settings) mayEvict(group []user) bool {
	return s.CanEvict() && (strings.HasPrefix(s.Node.MaxmemoryPolicy, "allkeys-") || s.keySet(group).Expires)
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
	var competing [][]user // for memory
	for _, r := range s.KeyRanges() {
		group, owner := r.group, r.Contents
		if owner.Resizes() {
			added := s.trafficOf(group...).elements * float64(owner.ValueSize) * s.runTime().Seconds()
			fullest += float64(added * s.largestShare(owner))
		}
		matters := slices.ContainsFunc(group, func(w user) bool { return w.usage.Portion > maxKinder })
		changes := s.mayEvict(group) || owner.Resizes() || s.keySet(group).Stated < 1
		if owner.Kind.Accepts("keys") && matters && changes {
			competing = append(competing, group)
		}
	}
	areAlike := len(competing) == 1 && !slices.ContainsFunc(competing[0], func(w user) bool {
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
		return max(1, w.AllKeys())
	case verbs == "":
		return 1
	}
	return max(1, w.Tags.Count) * max(1, len(w.Fields))
}

// distortionOf returns what the sample of group gets wrong, apart from evictions. Mostly, too many or too few reads
// find their key, either on a node or in a client.
func (s *Settings) distortionOf(group []user) Distortion {
	run, seconds := s.runTime().Seconds(), s.runTime().Seconds()
	traffic, sample := s.trafficOf(inOneRun(group)...), float64(group[0].usage.Simulated)
	var expired, inClients float64
	for _, u := range group {
		w := u.Workload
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
	set := s.keySet(group)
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
	shedsLoad := func(w user) bool {
		return w.RejectLocally || s.Origin.Enabled() && w.MaySend(wire.Command.GetsStrings)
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

// inOneRun returns group as a short run may see it, in which a workload that goes through its keys in order spends all
// its time in one range.
func inOneRun(group []user) []user {
	group = slices.Clone(group)
	for i, w := range group {
		if w.Kind.Info().Periodic || w.Popularity.Kind == "sequential" {
			group[i].usage.Portion = 1
		}
	}
	return group
}

// erasesData reports whether e leaves a shard without its keys.
func (s *Settings) erasesData(e fault.Event) bool {
	return e.Do.Has(fault.DeletesKeys) && !e.When.Never() || s.returnsEmpty(e) && !e.Handover
}

// missingWhenSettled returns the share of the keys of group that their initial rates do not keep alive.
func (s *Settings) missingWhenSettled(group []user) float64 {
	var usual []user
	for _, w := range group {
		steady := *w.Workload
		steady.Rate, steady.Steps, steady.Ramp = w.InitialRate(), nil, nil
		usual = append(usual, user{&steady, w.usage})
	}
	alive, _ := s.writtenKeys(usual)
	if alive == 0 { // Keys that nothing writes all exist.
		return 0
	}
	return 1 - alive/float64(group[0].usage.Keys)
}

// IgnoresSample reports whether the requests for the keys of w do the same work in a sample as with all keys. That is
// so if they only overwrite values, without filling a node that then evicts.
func (s *Settings) IgnoresSample(w *Workload) bool {
	needsKeys := func(u user) bool {
		return u.MaySend(func(c wire.Command) bool { return !c.Overwrites() || c.ReturnsValues() }) ||
			s.dependsOnSingleKeys(u)
	}
	return w.Distortion < DistortsLoad && !slices.ContainsFunc(s.KeyRanges(), func(r KeyRange) bool {
		isUsed := slices.ContainsFunc(r.group, func(u user) bool { return u.Name == w.Name })
		return isUsed && (slices.ContainsFunc(r.group, needsKeys) || s.mayEvict(r.group) && s.evictsUnevenly())
	})
}

// LacksKeysFor reports whether the value of q means nothing, because it needs more keys than fit in a run.
func (s *Settings) LacksKeysFor(q result.Quantity) bool {
	info := q.Metric.Info()
	showsGrowth := q.HasWindow() && (info.Topic == metric.AboutMemory || q.Metric == metric.EvictedKeys)
	return slices.ContainsFunc(s.Workloads, func(w Workload) bool {
		isSelected := func() bool {
			selected := s.Workload(cmp.Or(q.Selector["workload"], w.Name))
			return selected != nil && selected.sharesKeys(&w)
		}
		return info.NeedsAllKeys && w.Distortion >= DistortsHits && isSelected() ||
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

// samplingNote returns the note on the sample of w, which must have one.
func (w *Workload) samplingNote() string {
	return fmt.Sprintf("workload.%s: simulating a sample of %s of the %s keys. "+
		"Memory reflects all of them, but misses and stale reads only the sample",
		w.Name, text.Compact.Short(float64(w.StoredKeys())), text.Compact.Short(float64(w.AllKeys())))
}
