package importer

import (
	"cmp"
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
	requested map[string]float64 // mean number of elements that each command asks for; 0 if it names none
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
func (d *Draft) measureTraffic() (all traffic, lookUp compiler.Catalog) {
	all = append(d.recordedTraffic(), d.countedTraffic()...)
	if len(all) == 0 {
		d.hasNoCalls = true
		all = traffic{{Call: evidence.Call{Name: "get", Rate: 9}}, {Call: evidence.Call{Name: "set", Rate: 1}}}
	}
	d.names = newNamer(all, d.Options)
	lookUp = d.catalog(all)
	for _, c := range all.where(hasKeys) {
		c.anchor(lookUp)
	}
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
	return all, lookUp
}

// catalog returns the pattern of each key, with the mean size of the values that the calls write to that pattern.
func (d *Draft) catalog(all traffic) compiler.Catalog {
	sizes := map[string]int64{}
	patternOf := func(c *call) string { return d.names.pattern(c.Keys[0]) }
	for _, similar := range groupBy(append(all.scripted(), all...).where(hasKeys), patternOf) {
		sizes[patternOf(similar[0])] = int64(math.Round(similar.mean(bytesOf)))
	}
	return func(key string) (string, workloads.Pattern) {
		pattern := d.names.pattern(key)
		return pattern, workloads.Pattern{ValueSize: cmp.Or(sizes[pattern], defaultValueBytes)}
	}
}

// anchor makes the key that stands for c its first. If a script has not declared that key, it replaces the first.
func (c *call) anchor(lookUp compiler.Catalog) {
	steps, _ := c.steps()
	if key := compiler.Anchor(asRecorded(&c.Call), steps, lookUp); key != "" && key != c.Keys[0] {
		c.Keys = slices.Clone(c.Keys) // The evidence shares them.
		c.Keys[max(0, slices.Index(c.Keys, key))] = c.Keys[0]
		c.Keys[0] = key
	}
}

// buildWorkloads sets d.Workloads. The last one may stand for all rare, unknown and idle keys.
func (d *Draft) buildWorkloads() {
	const limit, minWeight = 29, 0.001 // A scenario can have 32 workloads, and users may add some.
	all, lookUp := d.measureTraffic()
	d.declared = d.declareCommands(all)
	origins := map[*compiler.Call]*call{}
	var families []compiler.Family
	var unplaced []*compiler.Call
	for _, family := range d.families(all) {
		markBursts(family)
		calls := d.weigh(family, lookUp)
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

// weigh describes each of the calls of a family for the compiler.
func (d *Draft) weigh(family traffic, lookUp compiler.Catalog) (all []*compiler.Call) {
	if family[0].placement == inTag { // The family has all the keys that its scripts use, whatever their patterns.
		lookUp = func(string) (string, workloads.Pattern) { return "", workloads.Pattern{} }
	}
	nodes := map[*evidence.Node]int{}
	for _, c := range family {
		if nodes[c.node] == 0 {
			nodes[c.node] = len(nodes) + 1
		}
		steps, rates := c.steps()
		w := compiler.NewCall(asRecorded(&c.Call), steps, lookUp)
		w.Name, w.Alias = c.Name, d.declared[c.Name] // The servers count it under this name.
		w.Rate, w.Weight, w.Usec = c.Rate, c.weight, c.usec
		w.Trip, w.Node, w.Bursts = c.trip, nodes[c.node], c.bursts
		for i, rate := range rates {
			w.Script[i].Rate = rate
		}
		all = append(all, w)
	}
	return all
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
		if slices.ContainsFunc(ofTag, func(c *call) bool { return isScript(c) || c.isBatch() }) {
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
		f.Count, e.minCount, f.Popularity = fitDistribution(family, d.ownKeys)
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
	// The two estimates are independent, but every tag has a key, and any tag must be able to get the largest script.
	k.Count = max(k.Count, k.Tags)
	for _, c := range family.where(isScript) {
		k.Count = max(k.Count, k.Tags*len(d.ownKeys(c)))
	}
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

// ownKeys returns the keys of its pattern that c uses. A script may declare keys that do not even exist.
func (d *Draft) ownKeys(c *call) (keys []string) {
	steps, _ := c.steps()
	for _, step := range steps {
		keys = append(keys, step.Keys...)
	}
	slices.Sort(keys)
	if keys = slices.Compact(keys); keys == nil {
		keys = slices.Clone(c.Keys)
	}
	return slices.DeleteFunc(keys, func(key string) bool { return d.names.pattern(key) != c.pattern })
}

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
