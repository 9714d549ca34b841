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

	"hotslot/internal/importer/evidence"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A keyFamily is a recorded family of keys, extrapolated to the whole cluster.
type keyFamily struct {
	*evidence.KeyFamily
	rate     float64 // ops/s, scaled to INFO and to the whole cluster
	coverage float64 // fraction of the keys that are on recorded primaries
}

// spansManySlots reports whether the keys are in so many slots that unrecorded
// primaries must hold some of them too.
func (f *keyFamily) spansManySlots() bool {
	in := map[slots.Slot]bool{}
	for name := range f.Keys {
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
	for _, name := range slices.Sorted(maps.Keys(f.Uses)) {
		u, rate := f.Uses[name], f.Uses[name].Rate
		if u.Bytes > 0 {
			written += u.Calls
			bytes += u.Bytes
		}
		single.Counts[name] = int(math.Round(float64(u.Elements) / float64(u.Calls)))
		size := min(int(math.Round(float64(u.Keys)/float64(u.Calls))), MaxBatchSize)
		burst := float64(u.Calls) / float64(u.Bursts) / f.coverage
		if size == 1 && f.isBurst(u) && burst/rate <= maxBurstSeconds &&
			evidence.CommandIs(name, wire.Command.HasKeys) {
			b := single
			b.Calls = map[string]float64{name: rate}
			b.Burst, b.BurstSeconds = int(burst), u.Active.Seconds()/float64(u.Bursts)
			if 2*u.PipelinedCalls > u.Calls {
				b.Clump = burst
			}
			all = append(all, b)
			continue
		}
		if size > 1 && evidence.CommandIs(name, isSplittable) {
			b := Workload{Calls: map[string]float64{name: rate}, Size: size, Fields: size, Source: sourceMonitor}
			b.Keys, b.Count, b.Tags = f.keyPattern(u.BatchField)
			b.Popularity = f.popularity(b.Count)
			if u.Bytes > 0 {
				b.ValueSize = u.Bytes / u.Calls
			}
			all = append(all, b)
			continue
		}
		single.Calls[name] = rate
		calls = calls + u.Calls
		pipelined = pipelined + u.PipelinedCalls
		if u.TtlCalls*2 > u.Calls {
			single.TTL = time.Duration(u.TtlSeconds / float64(u.TtlCalls) * float64(time.Second)).Round(time.Second)
		}
	}
	if 3*pipelined > calls { // Calibrate refines this if INFO counts the socket reads.
		single.Clump = float64(calls) / float64(max(1, calls-pipelined))
		if f.spansManySlots() {
			// each primary sees only its part of a pipeline
			single.Clump *= float64(primaries)
		}
		single.Clump = min(single.Clump, MaxBatchSize)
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
func (f *keyFamily) isBurst(u evidence.CommandUsage) bool {
	return !f.Saturated && u.Calls >= evidence.MinCalls*u.Bursts && f.Span >= evidence.MinRecordedSeconds &&
		u.Active.Seconds() < f.Span/3
}

// isSplittable reports whether c is a batch of independent keys, like MGET. The keys of
// a script or of a command such as LMOVE belong together, so the first stands for all.
func isSplittable(c wire.Command) bool {
	keys := c.Syntax().Keys
	return (keys == wire.KeysAll || keys == wire.KeysPairs) && c.Complexity() == wire.Constant
}

// keyPattern returns the family's pattern in scenario syntax, the number of keys
// and, if two placeholders vary, the number of tags. batchField has the same meaning
// as in [evidence.CommandUsage].
func (f *keyFamily) keyPattern(batchField int) (keys []string, count, tags int) {
	pattern, count := "", 1
	parts := strings.Split(f.Shape, evidence.ValueMark)
	numberIndex := -1
	for i := range f.Varies { // %d is the last varying placeholder that is constant within a batch
		if f.Varies[i] && i != batchField-1 {
			numberIndex = i
		}
	}
	for i, text := range parts {
		pattern += strings.ReplaceAll(text, "%", "%%")
		switch {
		case i == len(f.FirstValues):
		case i == batchField-1:
			pattern += "%f"
		case !f.Varies[i]:
			pattern += f.FirstValues[i]
		case i == numberIndex:
			pattern += f.numberVerb(i)
		case !strings.Contains(pattern, "%t"):
			pattern += "%t"
			tags = max(2, f.distinctValues(i))
		default:
			pattern += "0"
		}
	}
	if batchField > len(f.FirstValues) {
		// the batch's keys differ by words, not numbers, so model them as numbered keys in one slot
		if _, tagged := slots.Tag(pattern); !tagged {
			pattern = "{" + pattern + "}"
		}
		pattern += ":%f"
	}
	switch {
	case f.WordCount > 0 && numberIndex < 0:
		pattern, count = strings.Replace(pattern, evidence.WordMark, "%d", 1), f.WordCount
	case f.WordCount > 0 && tags == 0:
		pattern, tags = strings.Replace(pattern, evidence.WordMark, "%t", 1), f.WordCount
	}
	if numberIndex >= 0 {
		count = f.estimateCount(numberIndex, max(1, tags), batchField > 0)
	}
	if count == 1 && tags == 0 && batchField == 0 {
		pattern = strings.ReplaceAll(pattern, "%%", "%") // a literal key needs no escaping
	}
	return []string{strings.ReplaceAll(pattern, evidence.WordMark, "x")}, count, tags
}

// numberVerb returns the verb for placeholder i: %d, or %0Nd if the numbers are
// zero-padded.
func (f *keyFamily) numberVerb(i int) string {
	if f.Width[i] > 1 && f.MaxValues[i] < math.Pow10(f.Width[i]-1)*9 && f.Width[i] <= 20 &&
		strings.HasPrefix(f.FirstValues[i], "0") {
		return fmt.Sprintf("%%0%dd", f.Width[i])
	}
	return "%d"
}

// estimateCount estimates the number of keys. It uses the largest number in
// placeholder i, times the number of tags, if the numbering appears dense. Otherwise
// it uses the Chao1 estimator, which is based on how many keys were seen once and
// twice.
func (f *keyFamily) estimateCount(i, tags int, grouped bool) int {
	seen := f.DistinctKeys
	if f.KeysUsedOnce > 0 && !grouped {
		seen += f.KeysUsedOnce * (f.KeysUsedOnce - 1) / 2 / (f.KeysUsedTwice + 1)
	}
	seen /= f.coverage
	n := (f.MaxValues[i] + 1) * float64(tags)
	if n > 3*seen+10 || grouped && n > 100*seen {
		n = seen
	}
	return int(min(max(2, n), maxKeys))
}

// distinctValues returns the number of distinct values seen in placeholder i.
func (f *keyFamily) distinctValues(i int) int {
	seen := map[string]bool{}
	for name := range f.Keys {
		if _, values := evidence.ShapeOf(name); i < len(values) {
			seen[values[i]] = true
		}
	}
	return len(seen)
}

// popularity returns the Zipf distribution, over the given number of keys, under which two
// commands hit the same key as often as in the recordings. It returns "" for a uniform
// distribution.
func (f *keyFamily) popularity(count int) string {
	if count < 2 || f.RecordedRate == 0 {
		return ""
	}
	calls := 0.0
	for _, u := range f.Uses {
		calls += float64(u.Calls)
	}
	if uniform := calls * calls / 2 / float64(count) / f.coverage; f.SameKeyPairs < 1.1*uniform+3*math.Sqrt(uniform) {
		return "" // not distinguishable from uniform with this many samples
	}
	// probability that two commands use the same key
	same := f.SumSquares / f.RecordedRate / f.RecordedRate * f.coverage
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
	names := slices.SortedFunc(maps.Keys(f.Keys), func(a, b string) int {
		return cmp.Or(cmp.Compare(f.Keys[b], f.Keys[a]), strings.Compare(a, b))
	})
	return names[:min(n, len(names))]
}

// haveLowNumbers reports whether every varying number in the given keys is at most
// 10, which suggests that popularity follows the numbering.
func (f *keyFamily) haveLowNumbers(top []string) bool {
	for _, name := range top {
		_, values := evidence.ShapeOf(name)
		if len(values) != len(f.Varies) {
			return false
		}
		for i, v := range values {
			if n, err := strconv.Atoi(v); f.Varies[i] && (err != nil || n > 10) {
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
	used := f.RecordedRate
	left := 1.0
	for _, name := range f.topKeys(5) {
		share := f.Keys[name] / used * f.coverage
		if share*w.Rate() < 0.02*all {
			break
		}
		hot := w.scaled(share)
		hot.Keys, hot.Count, hot.Tags, hot.Popularity = []string{name}, 1, 0, ""
		f.SumSquares -= f.Keys[name] * f.Keys[name]
		f.RecordedRate -= f.Keys[name]
		delete(f.Keys, name)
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
