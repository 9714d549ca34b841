package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/metric"
	"hotslot/internal/scenario/application"
	"hotslot/internal/scenario/threshold"
	"hotslot/internal/text"
	"hotslot/sim/fault"
	"hotslot/sim/slots"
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
	wantsAll = wantsAll || s.evictsUnevenly()
	slices.SortFunc(groups, func(a, b []*Workload) int {
		return cmp.Or(cmp.Compare(countOf(*a[0]), countOf(*b[0])), strings.Compare(a[0].KeyPattern, b[0].KeyPattern))
	})
	for _, group := range groups {
		// Even a few more hits would take much of the load off an origin.
		isFarOff := s.Origin.Enabled() || s.sampleDrifts(group) || slices.ContainsFunc(group, s.sampleChangesLoad)
		if !wantsAll && !isFarOff {
			continue
		}
		w, sample := group[0], group[0].Sample
		setSample(group, 0)
		m := s.estimateMemory()
		if w.Count <= maxRestoredKeys/max(1, len(w.Fields)) && m.sum()+m.keyTables <= maxRunBytes {
			continue
		}
		for _, w := range group {
			w.Sample, w.LacksKeys = sample, isFarOff
		}
	}
}

// sampleChangesLoad reports whether a sample of the keys of w gives the nodes other work or data, even if the right
// keys exist.
func (s *Settings) sampleChangesLoad(w *Workload) bool {
	const maxError = 0.01 // standard error of a primary's memory, due to the sizes of its values
	perPrimary := float64(w.StoredKeys()) / float64(s.Cluster.Primaries)
	isLumpy := w.SizeVariance() > maxError*maxError*perPrimary
	dependsOnRatePerKey := w.Resizes() || w.RejectLocally || w.Polls()
	return isLumpy || dependsOnRatePerKey || w.ScramblesKeys()
}

// evictsUnevenly reports whether a primary may fill up and evict keys that differ in popularity or size.
// A sample then keeps fewer of the popular ones than it should.
func (s *Settings) evictsUnevenly() bool {
	const nearlyFull = 0.9 // leaves room for hash tables, buffers and uneven slots
	if s.Node.Maxmemory == 0 || !s.CanEvict() {
		return false
	}
	data := s.Data()
	fullest := data.Extra / float64(s.Cluster.Primaries)
	for _, k := range data.Keyspaces {
		fullest += k.Bytes / float64(min(s.Cluster.Primaries, s.Workload(k.Workload).maxSlots()))
	}
	areAlike := len(data.Keyspaces) == 1 && !slices.ContainsFunc(s.Workloads, func(w Workload) bool {
		return !slices.Contains([]string{"", "uniform"}, w.Popularity.Kind) || w.WritePopularity != nil ||
			w.TagWeights != nil
	})
	return fullest > nearlyFull*float64(s.Node.Maxmemory) && !areAlike
}

// maxSlots returns the most slots that the hash tags of w let its keys use. A nil w may use all.
func (w *Workload) maxSlots() int {
	if w == nil {
		return slots.Count
	}
	tag, isTagged := slots.Tag(w.KeyPattern)
	switch verbs := patternVerbs(tag); {
	case !isTagged || strings.Contains(verbs, "d"):
		return slots.Count
	case verbs == "":
		return 1
	}
	return max(1, w.Tags.Count) * max(1, len(w.Fields))
}

// sampleDrifts reports whether many more or fewer reads would find their key in the sample of group than among all
// of its keys, either on a node or in a client.
func (s *Settings) sampleDrifts(group []*Workload) bool {
	// The shares of the keys that may be in the wrong state when the run ends. The limit is lower for errors
	// that save the nodes work, because those can turn a miss into a pass.
	const maxHarsher, maxKinder = 0.05, 0.02
	run, seconds := s.runTime().Seconds(), s.runTime().Seconds()
	var expired, inClients float64
	for _, w := range group {
		seconds = max(seconds, w.Every.Mean().Seconds()) // The run may have a whole round of a job.
		if !w.TTL.IsZero() {
			expired = max(expired, run/w.TTL.Mean().Seconds())
		}
		buffered := s.PeakRate(w) * w.FlushInterval.Seconds() / float64(s.Client.Processes)
		inClients = max(inClients, buffered, float64(s.CacheOf(w).Entries+s.Proxy.Cache.Entries))
	}
	traffic, sample := s.trafficOf(group...), float64(group[0].StoredKeys())
	set := s.KeySet(group)
	var refilledBefore, missing float64
	if set.Settles { // The writes from before the run have filled the sample already.
		refilledBefore = s.missingWhenSettled(group)
	} else {
		missing = 1 - set.Stated
	}
	if slices.ContainsFunc(s.Events, s.erasesData) {
		missing = 1
	}
	harsher := expired + refilledBefore + float64(missing*min(1, traffic.creates*seconds/sample))
	kinder := (float64(traffic.deletes*seconds) + inClients) / sample
	return harsher > maxHarsher || kinder > maxKinder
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

// LacksKeysFor reports whether the value of a metric means nothing, because it needs more keys than fit in a run.
func (s *Settings) LacksKeysFor(id metric.ID) bool {
	return id.Info().NeedsAllKeys && slices.ContainsFunc(s.Workloads, func(w Workload) bool { return w.LacksKeys })
}

// SamplingNote returns the note on the sample of w, which must have one.
func (w *Workload) SamplingNote() string {
	note := fmt.Sprintf("workload.%s: simulating a sample of %s of the %s keys. ",
		w.Name, text.Compact.Short(float64(w.StoredKeys())), text.Compact.Short(float64(countOf(*w))))
	if !w.LacksKeys {
		return note + "Memory reflects all of them, but misses and stale reads only the sample"
	}
	return note + fmt.Sprintf("These results depend on every key, so misses, cache hits and memory can be far off. "+
		"Divide the keys, the rates and the primaries until at most %s keys remain, which need up to 100 bytes each",
		text.Compact.Short(maxRestoredKeys))
}
