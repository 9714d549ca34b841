package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/metric"
	"hotslot/internal/scenario/threshold"
	"hotslot/internal/text"
	"hotslot/sim/fault"
)

// This file decides which keys a run simulates one by one.
//
// Setting up a key costs about as much as a tenth of an operation, so a large key space is replaced with a sample. The
// nodes reserve memory for the other keys, and the sample receives their traffic. That is exact as long as the keys
// only sit there. It is not if they come and go: 100,000 DELs remove 1% of ten million keys, but 10% of a million.
// The loader therefore samples first, so that no key space is too large, and then gives back all keys to those whose
// sample would change the result, as far as they fit.

// maxRestoredKeys is the most keys that a run simulates in place of samples. They take 2 to 5 GB.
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
	v := &l.scenario.input.variant
	judged := slices.Concat(v.Judged, metricsOf(l.scenario.Assertions), metricsOf(l.scenario.SLO))
	wantsAll := v.AllKeys || slices.ContainsFunc(judged, func(m metric.ID) bool { return m.Info().NeedsAllKeys })
	for i := range l.scenario.Strategies {
		s := &l.scenario.Strategies[i].Settings
		s.restoreKeys(wantsAll)
		if !v.AllKeys {
			s.sampleApplications()
		}
	}
}

func metricsOf(all []threshold.Threshold) (ids []metric.ID) {
	for _, t := range all {
		ids = append(ids, t.Quantity.Metric)
		if t.Reference != nil {
			ids = append(ids, t.Reference.Quantity.Metric)
		}
	}
	return ids
}

// restoreKeys ends the sampling of the key spaces that need all of their keys, smallest first, as far as they fit. If
// wantsAll is true, every key space needs them.
func (s *Settings) restoreKeys(wantsAll bool) {
	groups := slices.DeleteFunc(s.keyGroups(), func(g []*Workload) bool { return g[0].Sample == 0 })
	if len(groups) == 0 {
		return
	}
	wantsAll = wantsAll || s.mayEvict() // A sample keeps fewer of the popular keys.
	slices.SortFunc(groups, func(a, b []*Workload) int {
		return cmp.Or(cmp.Compare(countOf(*a[0]), countOf(*b[0])), strings.Compare(a[0].KeyPattern, b[0].KeyPattern))
	})
	room := maxRestoredKeys
	for _, group := range groups {
		// Even a few more hits would take much of the load off an origin.
		drifts := s.sampleDrifts(group) || s.Origin.Enabled()
		hasOtherLoad := slices.ContainsFunc(group, func(w *Workload) bool { return w.Resizes() || w.ScramblesKeys() })
		if !wantsAll && !drifts && !hasOtherLoad {
			continue
		}
		sample, keys := group[0].Sample, countOf(*group[0])
		setSample(group, 0)
		if m := s.estimateMemory(); keys <= room && m.sum() <= maxRunBytes {
			room -= keys
			continue
		}
		for _, w := range group {
			w.Sample, w.LacksKeys = sample, drifts
		}
	}
}

// mayEvict reports whether the data can grow large enough for a node to evict keys.
func (s *Settings) mayEvict() bool {
	const nearlyFull = 0.9 // leaves room for hash tables, buffers and uneven primaries
	if s.Node.Maxmemory == 0 || !s.CanEvict() {
		return false
	}
	data := s.Data()
	bytes := data.Extra
	for _, k := range data.Keyspaces {
		bytes += k.Bytes
	}
	return bytes > nearlyFull*data.Limit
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
	missing, refilled := 1-s.KeySet(group).Stated, min(1, traffic.creates*seconds/sample)
	if s.KeySet(group).Settles { // The writes from before the run have filled the sample already.
		missing, refilled = s.missingWhenSettled(group), 1
	}
	harsher := expired + float64(missing*refilled)
	kinder := (float64(traffic.deletes*seconds) + inClients) / sample
	return harsher > maxHarsher || kinder > maxKinder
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
	note := fmt.Sprintf("workload.%s: simulating a sample of %s of the %s keys. Memory reflects all of them, but ",
		w.Name, text.Compact.Short(float64(w.StoredKeys())), text.Compact.Short(float64(countOf(*w))))
	if !w.LacksKeys {
		return note + "misses and stale reads only the sample"
	}
	return note + fmt.Sprintf("misses and cache hits can be far off. To simulate every key, divide the keys, "+
		"the rates and the primaries until at most %s keys remain", text.Compact.Short(maxRestoredKeys))
}
