package importer

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A keyFamily is the set of keys that share a pattern, merged across all recordings.
type keyFamily struct {
	*pattern
	tally
	wordCount int     // number of distinct words that wordMark stands for; 0 if the shape has none
	rate      float64 // ops/s, scaled to INFO and to the whole cluster
	// whether a recorded node was so busy that it executed steady traffic in batches
	saturated    bool
	span         float64                 // length of the recordings in seconds
	coverage     float64                 // fraction of the keys that are on recorded primaries
	uses         map[string]commandUsage // by command name
	keys         map[string]float64      // recorded ops/s of each key
	recordedRate float64                 // recorded ops/s of all keys
	sumSquares   float64                 // unbiased estimate of the sum of the squared per-key rates
}

// families merges the key patterns of all recordings.
func (e *Evidence) families() []*keyFamily {
	all := map[string]*keyFamily{}
	for _, t := range e.Recordings {
		found := map[string]*keyFamily{}
		for shape, p := range t.patterns {
			found[shape] = t.newFamily(p)
		}
		for name, k := range t.keys {
			found[k.shape].keys[name] = float64(k.count) * t.weight
			found[k.shape].tally.add(k.count)
		}
		for shape, f := range found {
			f.sumSquares = 2 * f.sameKeyPairs * t.weight * t.weight
			if known := all[shape]; known != nil {
				known.merge(f)
			} else {
				all[shape] = f
			}
		}
	}
	byShape := func(a, b *keyFamily) int { return strings.Compare(a.shape, b.shape) }
	return mergeByWord(slices.SortedFunc(maps.Values(all), byShape))
}

// newFamily returns the family for p, without the per-key counts.
func (t *Recording) newFamily(p *pattern) *keyFamily {
	own := *p // merging families modifies their patterns
	own.varies, own.maxValues, own.width = slices.Clone(p.varies), slices.Clone(p.maxValues), slices.Clone(p.width)
	f := &keyFamily{
		pattern:   &own,
		span:      t.span(),
		saturated: t.node != nil && t.node.cpu() >= 0.9,
		tally:     p.evictedKeys,
		uses:      map[string]commandUsage{},
		keys:      map[string]float64{},
	}
	for _, name := range slices.Sorted(maps.Keys(p.uses)) {
		u := *p.uses[name]
		seen := float64(u.calls) * t.weight
		u.rate = seen * cmp.Or(t.scales[name], 1)
		f.recordedRate += seen
		f.uses[name] = u
	}
	return f
}

// merge adds the counts of other, which must have the same number of placeholders,
// to f.
func (f *keyFamily) merge(other *keyFamily) {
	for i := range other.firstValues {
		f.varies[i] = f.varies[i] || other.varies[i] || other.firstValues[i] != f.firstValues[i]
		f.maxValues[i] = max(f.maxValues[i], other.maxValues[i])
		if f.width[i] != other.width[i] {
			f.width[i] = -1
		}
	}
	for name, b := range other.uses {
		a := f.uses[name]
		f.uses[name] = commandUsage{
			calls:          a.calls + b.calls,
			pipelinedCalls: a.pipelinedCalls + b.pipelinedCalls,
			keys:           a.keys + b.keys,
			bytes:          a.bytes + b.bytes,
			elements:       a.elements + b.elements,
			bursts:         max(a.bursts, b.bursts),
			active:         max(a.active, b.active),
			ttlCalls:       a.ttlCalls + b.ttlCalls,
			ttlSeconds:     a.ttlSeconds + b.ttlSeconds,
			batchField:     max(a.batchField, b.batchField),
			rate:           a.rate + b.rate,
		}
	}
	for key, rate := range other.keys {
		f.keys[key] += rate
	}
	f.saturated = f.saturated || other.saturated
	f.recordedRate += other.recordedRate
	f.sumSquares += other.sumSquares
	f.distinctKeys += other.distinctKeys
	f.keysUsedOnce += other.keysUsedOnce
	f.keysUsedTwice += other.keysUsedTwice
	f.sameKeyPairs += other.sameKeyPairs
}

// spansManySlots reports whether the keys are in so many slots that unrecorded
// primaries must hold some of them too.
func (f *keyFamily) spansManySlots() bool {
	in := map[slots.Slot]bool{}
	for name := range f.keys {
		in[slots.Of(name)] = true
		if len(in) > 10 {
			return true
		}
	}
	return false
}

// workloads returns the workloads for the family: one for each command that has several
// keys or comes in bursts, and one or more for all other commands. total is the cluster's
// ops/s.
func (f *keyFamily) workloads(total float64, primaries int) (all []Workload) {
	single := Workload{Calls: map[string]float64{}, Counts: map[string]int{}, Size: 1, Source: sourceMonitor}
	single.Keys, single.Count, single.Tags = f.keyPattern(0)
	single.Popularity = f.popularity(single.Count)
	written, bytes, calls, pipelined := 0, 0, 0, 0
	for _, name := range slices.Sorted(maps.Keys(f.uses)) {
		u, rate := f.uses[name], f.uses[name].rate
		if u.bytes > 0 {
			written += u.calls
			bytes += u.bytes
		}
		single.Counts[name] = int(math.Round(float64(u.elements) / float64(u.calls)))
		size := min(int(math.Round(float64(u.keys)/float64(u.calls))), maxBatchSize)
		burst := float64(u.calls) / float64(u.bursts) / f.coverage
		if size == 1 && f.isBurst(u) && burst/rate <= maxBurstSeconds && is(name, wire.Command.HasKeys) {
			b := single
			b.Calls, b.Burst, b.BurstSeconds = map[string]float64{name: rate}, int(burst),
				u.active.Seconds()/float64(u.bursts)
			if 2*u.pipelinedCalls > u.calls {
				b.Clump = burst
			}
			all = append(all, b)
			continue
		}
		if size > 1 && is(name, isSplittable) {
			b := Workload{Calls: map[string]float64{name: rate}, Size: size, Fields: size, Source: sourceMonitor}
			b.Keys, b.Count, b.Tags = f.keyPattern(u.batchField)
			b.Popularity = f.popularity(b.Count)
			if u.bytes > 0 {
				b.ValueSize = u.bytes / u.calls
			}
			all = append(all, b)
			continue
		}
		single.Calls[name] = rate
		calls = calls + u.calls
		pipelined = pipelined + u.pipelinedCalls
		if u.ttlCalls*2 > u.calls {
			single.TTL = time.Duration(u.ttlSeconds / float64(u.ttlCalls) * float64(time.Second)).Round(time.Second)
		}
	}
	if 3*pipelined > calls { // Calibrate refines this if INFO counts the socket reads.
		single.Clump = float64(calls) / float64(max(1, calls-pipelined))
		if f.spansManySlots() {
			// each primary sees only its part of a pipeline
			single.Clump *= float64(primaries)
		}
		single.Clump = min(single.Clump, maxBatchSize)
	}
	if written > 0 {
		single.ValueSize = bytes / written
		for i := range all {
			all[i].ValueSize = cmp.Or(all[i].ValueSize, single.ValueSize)
		}
	}
	if len(single.Calls) > 0 {
		all = append(all, f.splitHotKeys(single, total)...)
	}
	return all
}

// maxBurstSeconds is the longest interval between bursts that a run can include.
const maxBurstSeconds = 60

// isBurst reports whether many calls come at once, with pauses that take most of the time.
func (f *keyFamily) isBurst(u commandUsage) bool {
	return !f.saturated && u.calls >= minCalls*u.bursts && f.span >= minRecordedSeconds && u.active.Seconds() < f.span/3
}

// isSplittable reports whether c is a batch of independent keys, like MGET. The keys of
// a script or of a command such as LMOVE belong together, so the first stands for all.
func isSplittable(c wire.Command) bool {
	keys := c.Syntax().Keys
	return (keys == wire.KeysAll || keys == wire.KeysPairs) && c.Complexity() == wire.Constant
}

// keyPattern returns the family's pattern in scenario syntax, the number of keys
// and, if two placeholders vary, the number of tags. batchField has the same meaning
// as in commandUsage.
func (f *keyFamily) keyPattern(batchField int) (keys []string, count, tags int) {
	pattern, count := "", 1
	parts := strings.Split(f.shape, placeholder)
	numberIndex := -1
	for i := range f.varies { // %d is the last varying placeholder that is constant within a batch
		if f.varies[i] && i != batchField-1 {
			numberIndex = i
		}
	}
	for i, text := range parts {
		pattern += strings.ReplaceAll(text, "%", "%%")
		switch {
		case i == len(f.firstValues):
		case i == batchField-1:
			pattern += "%f"
		case !f.varies[i]:
			pattern += f.firstValues[i]
		case i == numberIndex:
			pattern += f.numberVerb(i)
		case !strings.Contains(pattern, "%t"):
			pattern += "%t"
			tags = max(2, f.distinctValues(i))
		default:
			pattern += "0"
		}
	}
	if batchField > len(f.firstValues) {
		// the batch's keys differ by words, not numbers, so model them as numbered keys in one slot
		if _, tagged := slots.Tag(pattern); !tagged {
			pattern = "{" + pattern + "}"
		}
		pattern += ":%f"
	}
	switch {
	case f.wordCount > 0 && numberIndex < 0:
		pattern, count = strings.Replace(pattern, wordMark, "%d", 1), f.wordCount
	case f.wordCount > 0 && tags == 0:
		pattern, tags = strings.Replace(pattern, wordMark, "%t", 1), f.wordCount
	}
	if numberIndex >= 0 {
		count = f.estimateCount(numberIndex, max(1, tags), batchField > 0)
	}
	if count == 1 && tags == 0 && batchField == 0 {
		pattern = strings.ReplaceAll(pattern, "%%", "%") // a literal key needs no escaping
	}
	return []string{strings.ReplaceAll(pattern, wordMark, "x")}, count, tags
}

// numberVerb returns the verb for placeholder i: %d, or %0Nd if the numbers are
// zero-padded.
func (f *keyFamily) numberVerb(i int) string {
	if f.width[i] > 1 && f.maxValues[i] < math.Pow10(f.width[i]-1)*9 && f.width[i] <= 20 &&
		strings.HasPrefix(f.firstValues[i], "0") {
		return fmt.Sprintf("%%0%dd", f.width[i])
	}
	return "%d"
}

// estimateCount estimates the number of keys. It uses the largest number in
// placeholder i, times the number of tags, if the numbering appears dense. Otherwise
// it uses the Chao1 estimator, which is based on how many keys were seen once and
// twice.
func (f *keyFamily) estimateCount(i, tags int, grouped bool) int {
	seen := f.distinctKeys
	if f.keysUsedOnce > 0 && !grouped {
		seen += f.keysUsedOnce * (f.keysUsedOnce - 1) / 2 / (f.keysUsedTwice + 1)
	}
	seen /= f.coverage
	n := (f.maxValues[i] + 1) * float64(tags)
	if n > 3*seen+10 || grouped && n > 100*seen {
		n = seen
	}
	return int(min(max(2, n), maxKeys))
}

// distinctValues returns the number of distinct values seen in placeholder i.
func (f *keyFamily) distinctValues(i int) int {
	seen := map[string]bool{}
	for name := range f.keys {
		if _, values := shapeOf(name); i < len(values) {
			seen[values[i]] = true
		}
	}
	return len(seen)
}

// popularity returns the Zipf distribution, over the given number of keys, under which two
// commands hit the same key as often as in the recordings. It returns "" for a uniform
// distribution.
func (f *keyFamily) popularity(count int) string {
	if count < 2 || f.recordedRate == 0 {
		return ""
	}
	calls := 0.0
	for _, u := range f.uses {
		calls += float64(u.calls)
	}
	if uniform := calls * calls / 2 / float64(count) / f.coverage; f.sameKeyPairs < 1.1*uniform+3*math.Sqrt(uniform) {
		return "" // not distinguishable from uniform with this many samples
	}
	// probability that two commands use the same key
	same := f.sumSquares / f.recordedRate / f.recordedRate * f.coverage
	low, high := 0.0, 3.0
	for range 30 {
		theta := (low + high) / 2
		if collisionProbability(theta, count) < same {
			low = theta
		} else {
			high = theta
		}
	}
	kind := "zipf"
	if top := f.topKeys(3); len(top) > 0 && !f.haveLowNumbers(top) {
		kind = "scrambled-zipf"
	}
	return fmt.Sprintf("%s(%.2g)", kind, low)
}

// collisionProbability returns the probability that two draws from a Zipf
// distribution over the given number of keys are equal.
func collisionProbability(theta float64, count int) float64 {
	return harmonic(2*theta, count) / math.Pow(harmonic(theta, count), 2)
}

// harmonic returns the sum of i^-s for i from 1 to n. It approximates terms after
// the 1000th with an integral.
func harmonic(s float64, n int) (sum float64) {
	const exact = 1000
	for i := 1; i <= min(n, exact); i++ {
		sum += math.Pow(float64(i), -s)
	}
	if n > exact {
		a, b := exact+0.5, float64(n)+0.5
		if math.Abs(s-1) < 1e-9 {
			return sum + math.Log(b/a)
		}
		return sum + (math.Pow(b, 1-s)-math.Pow(a, 1-s))/(1-s)
	}
	return sum
}

// topKeys returns the n most frequently used keys.
func (f *keyFamily) topKeys(n int) []string {
	names := slices.SortedFunc(maps.Keys(f.keys), func(a, b string) int {
		return cmp.Or(cmp.Compare(f.keys[b], f.keys[a]), strings.Compare(a, b))
	})
	return names[:min(n, len(names))]
}

// haveLowNumbers reports whether every varying number in the given keys is at most
// 10, which suggests that popularity follows the numbering.
func (f *keyFamily) haveLowNumbers(top []string) bool {
	for _, name := range top {
		_, values := shapeOf(name)
		if len(values) != len(f.varies) {
			return false
		}
		for i, v := range values {
			if n, err := strconv.Atoi(v); f.varies[i] && (err != nil || n > 10) {
				return false
			}
		}
	}
	return true
}

// splitHotKeys moves up to five hot keys from w into workloads of their own, if w
// has a scrambled distribution that would not put them in their real slots. The all
// argument is the cluster's total ops/s, and a key is hot if it gets at least 2% of
// that.
func (f *keyFamily) splitHotKeys(w Workload, all float64) []Workload {
	if !strings.HasPrefix(w.Popularity, "scrambled") {
		return []Workload{w}
	}
	hottest := []Workload(nil)
	used := f.recordedRate
	left := 1.0
	for _, name := range f.topKeys(5) {
		share := f.keys[name] / used * f.coverage
		if share*w.Rate() < 0.02*all {
			break
		}
		hot := w.scaled(share)
		hot.Keys, hot.Count, hot.Tags, hot.Popularity = []string{name}, 1, 0, ""
		f.sumSquares -= f.keys[name] * f.keys[name]
		f.recordedRate -= f.keys[name]
		delete(f.keys, name)
		left -= share
		hottest = append(hottest, hot)
	}
	if len(hottest) == 0 {
		return []Workload{w}
	}
	rest := w.scaled(left)
	rest.Popularity = f.popularity(w.Count)
	return append(hottest, rest)
}
