package importer

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"hotslot/internal/live/evidence"
	"hotslot/internal/text"
	"hotslot/sim/slots"
	"hotslot/workloads"
	"hotslot/workloads/keypattern"
)

// A Workload is one workload of the imported scenario.
type Workload struct {
	Name         string
	Keys         []string           // one pattern, or a list of stand-ins with the busiest first
	Weights      []float64          // ops/s of each key in a list
	Slots        []int              // slot of each key in a list, of the hash tag, or of the first values of %t
	Tags         int                // number of values of %t; 0 if the pattern has none
	TagWeights   []float64          // ops/s of each tag in Slots, and then of all other tags together
	Count        int                // number of keys, or of values of %d
	Fields       int                // number of values of %f; 0 if the pattern has none
	Popularity   string             // distribution over a pattern in scenario syntax; "" means uniform
	Calls        map[string]float64 // ops/s, by command name
	Size         int                // keys per command; more than 1 means a batch
	Clump        float64            // mean number of commands that are sent together; 0 or 1 if they are not
	Burst        int                // commands per burst; 0 if the load is steady
	BurstSeconds float64            // length of a burst
	ValueSize    float64            // in bytes; 0 if unknown
	StoredSize   float64            // bytes per key in memory; 0 if unknown
	Counts       map[string]float64 // mean number of elements requested or kept, by command name
	Periodic     bool               // whether its calls are so slow that they arrive at fixed intervals
	FullReads    []string           // commands that read a big collection in full
	Elements     int                // size of that collection; 0 if there is none
	Type         string             // Redis type of that collection
	TTL          time.Duration

	source     string          // where the keys come from
	realKey    string          // real name of its only key, which must not be written; "" if there is none
	slots      map[int]float64 // share of the calls by slot; the rest is spread over all slots
	isHot      bool            // whether it is for hot slots
	minCount   int             // the part of Count that is not an estimate
	sizeBasis  Basis           // of ValueSize
	script     []string        // commands that an average script calls
	scriptUsec float64         // mean execution time of the scripts; 0 if unknown
}

// MaxClump is the largest clump that a scenario allows.
const MaxClump = 4096

// Rate returns the workload's commands per second.
func (w *Workload) Rate() float64 { return evidence.Sum(w.Calls) }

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

// period returns the interval between the calls or bursts of w, in seconds.
func (w *Workload) period() float64 { return text.Round(float64(max(1, w.Burst))/w.Rate(), 3) }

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
	const maxWorkloads, minWeight = 28, 0.001 // A scenario can have 32 workloads.
	const hugeBatch = 500                     // keys; averaging such a batch with small ones would hide its stall
	var others traffic
	for _, family := range d.families(d.measureTraffic()) {
		markBursts(family)
		// A batch or a burst has only one command, and a read-only script cannot share the calls of others.
		parts := groupBy(family, func(c *call) string {
			if c.isBatch() || isScript(c) && !evidence.Writes(c.Name) {
				return fmt.Sprint(c.Name, len(c.Keys) > hugeBatch)
			} else if c.bursts > 0 {
				return c.Name + " burst"
			}
			return ""
		})
		isSpread := !slices.ContainsFunc(family, func(c *call) bool { return c.placement != spread })
		isMinor := isSpread && (family[0].source != sourceMonitor || family.weight() < minWeight)
		if isMinor || len(d.Workloads)+len(parts) > maxWorkloads {
			others = append(others, family...)
			continue
		}
		keys := d.describeKeys(family)
		for _, part := range parts {
			if len(parts) > 1 && part.weight() < minWeight {
				others = append(others, part...)
				continue
			}
			w := keys
			d.setCommands(&w, part)
			w.setShape(part)
			w.weighTags(part)
			d.addWorkload(w)
		}
	}
	if others.where(func(c *call) bool { return c.placement != spread }).weight() > hotShare {
		d.addDifference("there are more busy slots and commands than a scenario can hold, so some load is spread out")
	}
	rest := Workload{Keys: []string{"other:%d"}, source: "all rare, unknown or idle keys"}
	d.setCommands(&rest, others)
	hasData := d.fitData(&rest)
	if others == nil {
		rest.Calls["get"] = 0
	}
	if hasData || others != nil {
		d.addWorkload(rest)
	}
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

// describeKeys returns a workload that has only the keys of a family.
func (d *Draft) describeKeys(family traffic) Workload {
	first := heaviestFirst(groupBy(family, byPattern))[0][0]
	w := Workload{source: first.source, isHot: first.isHot && first.placement != spread, slots: map[int]float64{}}
	if first.placement == listed {
		rate := family.rate()
		for _, ofKey := range heaviestFirst(groupBy(family, byKey)) {
			key := ofKey[0].Keys[0]
			if first.realKey() != "" || key == "" {
				key = d.names.standIn(key)
			}
			w.Keys = append(w.Keys, key)
			w.Slots = append(w.Slots, ofKey[0].Slot())
			w.Weights = append(w.Weights, text.Round(ofKey.rate(), 3))
			w.slots[ofKey[0].Slot()] += ofKey.rate() / rate
		}
		w.Count, w.minCount = len(w.Keys), len(w.Keys)
		if w.Count == 1 {
			w.realKey = first.realKey()
		}
		return w
	}
	pattern := first.pattern
	if first.placement == inTag {
		pattern = d.names.patternInSlot(first.Keys[0])
		w.Slots = []int{first.Slot()}
		w.slots[first.Slot()] = 1
	}
	w.Keys = []string{keypattern.Numbered(pattern)}
	w.fitDistribution(family, keypattern.HasVariableTag(pattern))
	if slices.ContainsFunc(family, isAmongTags) {
		d.describeTags(&w, family)
	}
	if first.placement == inTag && slices.ContainsFunc(family, isScript) {
		// The keys that every script names, such as a queue's lists, exist once per tag. As popular keys,
		// they would keep the load in one slot even if the tag were split.
		w.Popularity = ""
	}
	return w
}

func isAmongTags(c *call) bool { return c.placement == amongTags }

// describeTags changes w, which has a key for each hash tag of a family, to have several keys for each, and to keep
// the measured tags in their slots.
func (d *Draft) describeTags(w *Workload, family traffic) {
	const maxTags = 100_000
	measured := family.where(isAmongTags)
	for _, ofSlot := range heaviestFirst(groupBy(measured, (*call).Slot)) {
		d.names.patternInSlot(ofSlot[0].Keys[0]) // The loader gives the tag the same stand-in.
		w.Slots = append(w.Slots, ofSlot[0].Slot())
	}
	w.Tags = len(w.Slots)
	if len(measured) < len(family) {
		w.Tags = min(max(w.Count, w.Tags+1), maxTags)
	}
	tag := tagOf(family[0].pattern)
	w.Keys[0] = keypattern.Numbered(
		strings.Replace(family[0].pattern, "{"+tag, "{"+strings.Replace(keypattern.Numbered(tag), "%d", "%t", 1), 1),
	)
	w.fitDistribution(family, false)
	fields := max(1, int(family.where((*call).isBatch).mean(numKeys)))
	w.Count, w.minCount = max(w.Tags, w.Count/fields), max(w.Tags, w.minCount/fields)
	w.Popularity = ""
}

// weighTags sets the load of each value of %t, if w has any.
func (w *Workload) weighTags(sent traffic) {
	if w.Tags == 0 {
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

// fitDistribution sets the number of keys, or of hash tags, and their popularity from how often each was used.
func (w *Workload) fitDistribution(family traffic, ofTags bool) {
	const maxKeys, minHotShare = 10_000_000, 0.05
	uses := map[string]int{}
	for _, c := range family {
		keys := c.Keys
		if ofTags {
			keys = []string{tagOf(keys[0])}
		}
		for _, key := range keys {
			uses[key]++
		}
		w.minCount = max(w.minCount, len(keys), len(uses))
	}
	keysByUses, all := map[int]float64{}, 0.0 // whole numbers, so map order cannot affect the sums
	for _, n := range uses {
		keysByUses[n]++
		all += float64(n)
	}
	unseen := keysByUses[1] * (keysByUses[1] - 1) / 2 / (keysByUses[2] + 1) // the Chao1 estimator
	w.Count = w.minCount + int(min(unseen, maxKeys))
	mean := all / float64(w.Count)
	hotKeys, hotUses := 0.0, 0.0
	for n, keys := range keysByUses {
		if float64(n) > 1+mean+4*math.Sqrt(mean) {
			hotKeys += keys
			hotUses += keys * float64(n)
		}
	}
	if hotUses > minHotShare*all {
		w.Popularity = fmt.Sprintf(
			"hot-set(%s, %.2f)",
			formatNumber(hotKeys/float64(w.Count), 2),
			min(hotUses/all, 0.99),
		)
	}
}

// setCommands sets the commands of w, their arguments and their sizes.
func (d *Draft) setCommands(w *Workload, sent traffic) {
	const maxRepeats = 10
	w.Calls, w.Counts, w.Size = map[string]float64{}, map[string]float64{}, 1
	for _, c := range sent {
		w.Calls[c.Name] += c.Rate
	}
	scripts := sent.where(isScript)
	w.scriptUsec = scripts.mean(usecOf)
	readOnly := slices.ContainsFunc(scripts, func(c *call) bool { return !evidence.Writes(c.Name) })
	called, remainder := scripts.scripted(), 0.0
	for _, same := range groupBy(called, byName) {
		name := same[0].Name
		remainder += same.rate() / scripts.rate() // carried over, so that the total is right
		times := max(0, math.Round(remainder))
		remainder -= times
		if isTrim(name) || same.mean(ttlOf) > 0 {
			times = max(times, 1) // A limit holds even if few scripts set it.
		}
		if c, err := new(workloads.Spec).ParseCall(name); err == nil && !(readOnly && c.Command.Writes()) {
			w.script = append(w.script, slices.Repeat([]string{name}, int(min(times, maxRepeats)))...)
		}
	}
	all := append(called, sent...)
	for _, same := range groupBy(all, byName) {
		w.Counts[same[0].Name] = same.mean(elements)
	}
	w.TTL = time.Duration(text.Round(all.mean(ttlOf), 3))
	d.setSizes(w, all)
	w.Periodic = sent.mean(usecOf) >= evidence.BlockingUsec || len(w.FullReads) == max(1, len(w.Calls))
}

func numKeys(c *call) float64 { return float64(len(c.Keys)) }
func ttlOf(c *call) float64   { return float64(c.TTL) }

// setShape sets how the calls of w are combined into batches, bursts and pipelines.
func (w *Workload) setShape(sent traffic) {
	if alone := len(sent.where(func(c *call) bool { return !c.Pipelined })); 3*alone < 2*len(sent) {
		// Each node sees only its part of a pipeline. Calibration refines this if INFO counts the socket reads.
		w.Clump = min(float64(len(sent)*len(groupBy(sent, byNode)))/float64(max(1, alone)), MaxClump)
	}
	switch c := sent[0]; {
	case c.isBatch():
		w.Size = min(int(math.Round(sent.mean(numKeys))), math.MaxUint16)
		if c.placement != inTag && keypattern.HasVariableTag(c.pattern) {
			w.Keys, w.Fields = []string{strings.TrimSuffix(w.Keys[0], ":x") + ":%f"}, w.Size
		}
	case c.bursts > 0:
		w.Burst = max(2, int(math.Round(sumOf(sent, func(c *call) float64 { return 1 / c.bursts }))))
		w.BurstSeconds = c.burstSeconds
	}
}

// nameWord matches the words in a key, and the placeholders that are not part of a workload's name.
var nameWord = regexp.MustCompile(`%.|key\d+|\bx\b|([A-Za-z0-9]+)`)

// addWorkload adds w to the draft, under a unique name that is based on the words in its keys.
func (d *Draft) addWorkload(w Workload) {
	const maxWords = 3
	var words []string
	for _, m := range nameWord.FindAllStringSubmatch(w.Keys[0], -1) {
		if m[1] != "" && len(words) < maxWords {
			words = append(words, m[1])
		}
	}
	if w.Size > 1 || w.Burst > 0 || words == nil {
		words = append(words, nameWord.FindString(evidence.SortedByValue(w.Calls)[0]))
	}
	switch {
	case w.isSpread(), w.Keys[0] == w.realKey: // It is all of a pattern.
	case w.isHot:
		words = append(words, "hot")
	default:
		words = append(words, "top")
	}
	base := cmp.Or(strings.Join(strings.Fields(strings.Join(words, " ")), "-"), "keys")
	w.Name = base
	for n := 2; slices.ContainsFunc(d.Workloads, func(o Workload) bool { return o.Name == w.Name }); n++ {
		w.Name = fmt.Sprint(base, "-", n)
	}
	d.Workloads = append(d.Workloads, w)
}
