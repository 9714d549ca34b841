package importer

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"

	"hotslot/internal/live/evidence"
	"hotslot/internal/scenario/compiler"
	"hotslot/internal/text"
	"hotslot/sim/slots"
	"hotslot/workloads"
	"hotslot/workloads/keypattern"
)

// A Workload is one workload of the imported scenario.
type Workload struct {
	compiler.Workload
	keyEvidence

	FullReads []string // commands that read a big collection in full

	sizeBasis Basis              // of ValueSize
	requested map[string]float64 // mean number of elements that each command asks for, adds or keeps; 0 if unknown
}

// keyEvidence holds what the sources show about the keys of a family, beyond what a scenario says.
type keyEvidence struct {
	source   string          // where the keys come from
	realKey  string          // real name of the only key, which must not be written; "" if there is none
	slots    map[int]float64 // share of the calls by slot; the rest is spread over all slots
	minCount int             // the part of the number of keys that is not an estimate
	minTags  int             // the part of the number of hash tags that is not an estimate
}

// SampleKeys is the number of keys to which a workload can be sampled.
const SampleKeys = 100_000

// ShareOf returns the share of the commands of w that go to primary n.
func (w *Workload) ShareOf(n *evidence.Node) (share float64) {
	rest := 1.0
	for _, slot := range slices.Sorted(maps.Keys(w.slots)) {
		rest -= w.slots[slot]
		if n.Owns(slot) {
			share += w.slots[slot]
		}
	}
	share += max(0, rest) * float64(n.SlotCount()) / slots.Count
	return min(share, 1)
}

// isSpread reports whether w has all the keys of a pattern, whatever their slots.
func (w *Workload) isSpread() bool { return len(w.Slots) == 0 || w.Tags > 0 }

func (w *Workload) firstSlot() int { return int(slots.Of(w.Keys[0])) }

// measureTraffic returns all calls that the sources show, with their patterns, placements and sizes. It
// returns a placeholder if there are none.
func (d *Draft) measureTraffic() traffic {
	all := append(d.recordedTraffic(), d.countedTraffic()...)
	if len(all) == 0 {
		d.hasNoCalls = true
		all = traffic{{Call: evidence.Call{Name: "get", Rate: 9}}, {Call: evidence.Call{Name: "set", Rate: 1}}}
	}
	d.names = newNamer(all, d.Options)
	d.names.joinSeries(all)
	for _, c := range all.where(hasKeys) {
		c.pattern = d.names.pattern(c.Keys[0])
	}
	d.applyKnownSizes(all)
	d.place(all)
	d.estimateSizes(all, valuesRead, replyOverhead, "network-bytes-out", replyBytes)
	d.estimateSizes(all, valuesWritten, requestOverhead, "network-bytes-in",
		func(l *evidence.Load) float64 { return l.BytesIn })
	d.extrapolate(all)
	d.lacksReplicaKeys = all.where(isReplicaRead).rate() > minReplicaShare*all.rate()
	if d.lacksReplicaKeys && !d.extrapolatesReplicas() {
		all = d.assignReplicaReads(all) // This comes late, because sizes are estimated from each node's own calls.
		d.place(all)
	}
	d.findBusySlots(all)
	return all
}

// buildWorkloads sets d.Workloads. The last one may stand for all rare, unknown and idle keys.
func (d *Draft) buildWorkloads() {
	const limit, minWeight = 29, 0.001 // A scenario can have 32 workloads, and users may add some.
	all := d.measureTraffic()
	d.declared = d.declareCommands(all)
	origins := map[*compiler.Call]*call{}
	var families []compiler.Family
	var unplaced []*compiler.Call
	for _, family := range d.families(all) {
		markBursts(family)
		calls := d.weigh(family)
		for i, c := range calls {
			origins[c] = family[i]
		}
		isPinned := slices.ContainsFunc(family, isPlaced)
		if !isPinned && family[0].source != sourceMonitor { // Only a recording shows how many keys a pattern has.
			unplaced = append(unplaced, calls...)
			continue
		}
		f, keys := d.describeKeys(family)
		f.Calls, f.IsPinned = calls, isPinned
		families = append(families, f)
		for _, c := range family {
			c.keys = keys
		}
	}
	sentBy := func(w *compiler.Workload) (sent traffic) {
		for _, c := range w.Recorded {
			sent = append(sent, origins[c])
		}
		w.Recorded = nil // They have the real names of keys.
		return sent
	}
	opts := compiler.Options{Limit: limit, MinWeight: minWeight, Sample: SampleKeys}
	for _, word := range d.names.aliased {
		opts.Words = append(opts.Words, d.names.alias(word))
	}
	compiled, other := compiler.Compile(families, unplaced, opts)
	for _, c := range compiled {
		sent := sentBy(&c)
		w := Workload{Workload: c, keyEvidence: *sent[0].keys}
		d.setSizes(&w, sent)
		w.fitTags(sent)
		w.BurstUsec = 1e6 * sent[0].burstSeconds
		d.Workloads = append(d.Workloads, w)
	}
	others := sentBy(&other)
	if others.where(isPlaced).weight() > hotShare {
		d.addDifference("there are more busy slots and commands than a scenario can hold, so some load is spread out")
	}
	rest := Workload{Workload: other, keyEvidence: keyEvidence{source: "all rare, unknown or idle keys"}}
	d.setSizes(&rest, others)
	hasData := d.fitData(&rest)
	if hasData || others != nil {
		d.Workloads = append(d.Workloads, rest)
	}
}

func isPlaced(c *call) bool { return c.placement != spread }

// weigh describes each of the calls in t for the compiler.
func (d *Draft) weigh(t traffic) (all []*compiler.Call) {
	nodes := map[*evidence.Node]int{}
	for _, c := range t {
		if nodes[c.node] == 0 {
			nodes[c.node] = len(nodes) + 1
		}
		weighed := d.describeCall(c)
		weighed.Weight, weighed.Usec, weighed.Trip, weighed.Node = c.weight, c.usec, c.trip, nodes[c.node]
		if !c.isBatch() {
			weighed.Bursts = c.bursts
		}
		for _, inner := range c.Script {
			// The scenario does not declare the unknown commands that only scripts call. The measured time of the
			// script includes them. All keys of a script count toward its family, so no step is elsewhere.
			if evidence.IsBuiltIn(inner.Name) {
				weighed.Script = append(weighed.Script, d.describeCall(&call{Call: inner}))
			}
		}
		all = append(all, &weighed)
	}
	return all
}

// describeCall returns what the calls of clients and of scripts have in common.
func (d *Draft) describeCall(c *call) compiler.Call {
	described := compiler.Call{Name: c.Name, Alias: d.declared[c.Name], Rate: c.Rate, Keys: c.Keys, TTL: c.TTL}
	// For a command such as HSET or LPOP, the measured time and bytes already cover all elements.
	if isRange(c.Name) || isTrim(c.Name) {
		described.Count = int(min(elements(c), workloads.MaxCount))
	}
	return described
}

// families divides calls into sets that can share their keys in a scenario, heaviest first. Listed keys
// share a list if they have similar names, commands and sizes, but a hot or big key stays alone.
func (d *Draft) families(all traffic) []traffic {
	const aloneShare, commonShare = 0.2, 0.25
	traits := map[string]string{} // by listed key
	for _, ofKey := range groupBy(all.where(func(c *call) bool { return c.placement == listed }), byKey) {
		c := ofKey[0]
		var common []string
		for _, same := range groupBy(ofKey, byName) {
			if same.weight() > commonShare*ofKey.weight() &&
				(c.pattern == variable || c.isHot && len(same) >= evidence.MinCalls || c.source != sourceMonitor) {
				common = append(common, same[0].Name)
			}
		}
		slices.Sort(common)
		key := c.Keys[0]
		traits[key] = fmt.Sprint(c.pattern, common, int(math.Log10(max(100, ofKey.mean(bytesOf)))))
		if ofKey.weight() >= aloneShare || c.isBig || c.source == sourceExcess {
			traits[key] = key
		}
	}
	separate := separatePatterns(all)
	type family struct {
		placement
		source, trait string
	}
	return heaviestFirst(groupBy(all, func(c *call) family {
		switch c.placement {
		case listed:
			return family{listed, c.source, traits[c.Keys[0]]}
		case inTag:
			if separate[c] {
				return family{inTag, c.source, fmt.Sprint(c.Slot(), " ", c.pattern)}
			}
			return family{inTag, c.source, strconv.Itoa(c.Slot())}
		}
		return family{spread, c.source, c.pattern}
	}))
}

// separatePatterns returns the calls of hot hash tags whose pattern gets its own workload. The other patterns
// of a tag share one, because they are minor or because commands use them together.
func separatePatterns(all traffic) map[*call]bool {
	const maxTags, minShare = 3, 0.1
	separate := map[*call]bool{}
	tags := heaviestFirst(groupBy(all.where(func(c *call) bool { return c.placement == inTag }), (*call).Slot))
	for _, ofTag := range tags[:min(len(tags), maxTags)] {
		if slices.ContainsFunc(ofTag, (*call).isBatch) {
			continue
		}
		for _, similar := range groupBy(ofTag, byPattern) {
			isMajor := similar.weight() >= minShare*ofTag.weight() && len(groupBy(similar, byKey)) > 1
			for _, c := range similar {
				separate[c] = isMajor
			}
		}
	}
	return separate
}

// describeKeys returns a family that has only the keys of the given calls, under names that are safe to write.
func (d *Draft) describeKeys(family traffic) (compiler.Family, *keyEvidence) {
	first := heaviestFirst(groupBy(family, byPattern))[0][0]
	f := compiler.Family{Keyspace: compiler.Keyspace{Pattern: first.pattern, IsMadeUp: first.realKey() == ""}}
	e := &keyEvidence{source: first.source, slots: map[int]float64{}}
	switch first.placement {
	case listed:
		d.listKeys(&f.Keyspace, e, family)
		if f.IsMadeUp {
			f.Pattern = f.List[0] // It has nothing to hide, and tells the reader that the key is unknown.
		} else if f.Count == 1 {
			e.realKey = first.realKey()
		}
	case inTag:
		f.Template = d.names.patternInSlot(first.Keys[0])
		f.Slots, e.slots[first.Slot()] = []int{first.Slot()}, 1
		f.Count, e.minCount, f.Popularity = fitDistribution(family, allKeys)
		if slices.ContainsFunc(family, isScript) {
			// The keys that every script names, such as a queue's lists, exist once per tag. As popular keys,
			// they would keep the load in one slot even if the tag were split.
			f.Popularity = ""
		}
	default:
		f.Count, e.minCount, f.Popularity = fitDistribution(family, allKeys)
		if keypattern.HasVariableTag(f.Pattern) {
			d.describeTags(&f.Keyspace, e, family)
		}
		return f, e
	}
	switch {
	case f.Count == 1 && f.List != nil && f.List[0] == e.realKey: // It is all of its pattern.
	case first.isHot:
		f.Suffix = "hot"
	default:
		f.Suffix = "top"
	}
	return f, e
}

// listKeys gives k a stand-in for each key of a family, with the busiest first.
func (d *Draft) listKeys(k *compiler.Keyspace, e *keyEvidence, family traffic) {
	rate := family.rate()
	for _, ofKey := range heaviestFirst(groupBy(family, byKey)) {
		key := ofKey[0].Keys[0]
		if !k.IsMadeUp || key == "" {
			key = d.names.standIn(key)
		}
		k.List = append(k.List, key)
		k.Slots = append(k.Slots, ofKey[0].Slot())
		k.Weights = append(k.Weights, text.Round(ofKey.rate(), 3))
		e.slots[ofKey[0].Slot()] += ofKey.rate() / rate
	}
	k.Count, e.minCount = len(k.List), len(k.List)
}

func isAmongTags(c *call) bool { return c.placement == amongTags }

// describeTags sets the number of hash tags of a family, and keeps the measured ones in their slots.
func (d *Draft) describeTags(k *compiler.Keyspace, e *keyEvidence, family traffic) {
	k.Tags, e.minTags, _ = fitDistribution(family, func(c *call) []string { return []string{tagOf(c.Keys[0])} })
	measured := family.where(isAmongTags)
	for _, ofSlot := range heaviestFirst(groupBy(measured, (*call).Slot)) {
		d.names.patternInSlot(ofSlot[0].Keys[0]) // The loader gives the tag the same stand-in.
		k.Slots = append(k.Slots, ofSlot[0].Slot())
	}
	if len(measured) == len(family) { // Further tags would get no load.
		k.Tags, e.minTags = len(k.Slots), len(k.Slots)
	}
	k.Count = max(k.Count, k.Tags) // The two estimates are independent, but every tag has a key.
}

// fitTags gives w enough keys for a batch in each of its hash tags, and sets the load of the measured tags.
func (w *Workload) fitTags(sent traffic) {
	if w.Tags == 0 {
		return
	}
	// The compiler would rather lower the number of tags. But here the keys are an estimate too, and fewer tags would
	// concentrate the load.
	w.Count, w.minCount = max(w.Count, w.Tags*w.KeysPerTag), max(w.minCount, min(w.Tags, w.minTags)*w.KeysPerTag)
	if w.Slots == nil {
		return
	}
	rate := sent.rate()
	w.slots = map[int]float64{}
	others := 0.0
	for _, c := range sent {
		if isAmongTags(c) {
			w.slots[c.Slot()] += c.Rate / rate
		} else {
			others += c.Rate
		}
	}
	for _, slot := range w.Slots {
		w.TagWeights = append(w.TagWeights, text.Round(rate*w.slots[slot], 3))
	}
	if w.Tags > len(w.Slots) {
		w.TagWeights = append(w.TagWeights, text.Round(others, 3))
	}
}

func allKeys(c *call) []string { return c.Keys }

// fitDistribution estimates the number of keys or hash tags in a family, and their popularity, from how often each was
// used. It also returns how many were seen. A popularity of "" means uniform.
func fitDistribution(family traffic, keysOf func(*call) []string) (count, seen int, popularity string) {
	const maxKeys, minHotShare = 10_000_000, 0.05
	uses := map[string]int{}
	for _, c := range family {
		keys := keysOf(c)
		for _, key := range keys {
			uses[key]++
		}
		seen = max(seen, len(keys), len(uses)) // A batch may repeat a key, but a simulated one does not.
	}
	keysByUses, all := map[int]float64{}, 0.0 // whole numbers, so map order cannot affect the sums
	for _, n := range uses {
		keysByUses[n]++
		all += float64(n)
	}
	unseen := keysByUses[1] * (keysByUses[1] - 1) / 2 / (keysByUses[2] + 1) // the Chao1 estimator
	count = seen + int(min(unseen, maxKeys))
	mean := all / float64(count)
	hotKeys, hotUses := 0.0, 0.0
	for n, keys := range keysByUses {
		if float64(n) > 1+mean+4*math.Sqrt(mean) {
			hotKeys += keys
			hotUses += keys * float64(n)
		}
	}
	if hotUses > minHotShare*all {
		share := strconv.FormatFloat(text.Round(hotKeys/float64(count), 2), 'f', -1, 64)
		popularity = fmt.Sprintf("hot-set(%s, %.2f)", share, min(hotUses/all, 0.99))
	}
	return count, seen, popularity
}
