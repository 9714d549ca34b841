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
)

// A family is the keys of a pattern in all recordings, with what happens to them in a second.
type family struct {
	*pattern
	tally
	words     int // how many words stand in the place of word
	rate      float64
	covered   float64            // share of its keys whose primaries were recorded
	uses      map[string]use     // by command
	keys      map[string]float64 // by name: how often it is used
	used      float64            // how often all are used, as recorded
	collision float64            // the sum of the squares of how often each is used, without bias
}

// families puts the patterns of all recordings together.
func (e *Evidence) families() []*family {
	all := map[string]*family{}
	for _, t := range e.Recordings {
		found := map[string]*family{}
		for shape, p := range t.patterns {
			found[shape] = t.family(p)
		}
		for name, k := range t.keys {
			found[k.shape].keys[name] = float64(k.count) * t.weight
			found[k.shape].tally.count(k.count)
		}
		for shape, f := range found {
			f.collision = 2 * f.pairs * t.weight * t.weight
			if known := all[shape]; known != nil {
				known.absorb(f)
			} else {
				all[shape] = f
			}
		}
	}
	byShape := func(a, b *family) int { return strings.Compare(a.shape, b.shape) }
	return mergeWords(slices.SortedFunc(maps.Values(all), byShape))
}

// family returns the keys of a pattern, except what each of them tells.
func (t *Traffic) family(p *pattern) *family {
	f := &family{pattern: p, tally: p.forgotten, uses: map[string]use{}, keys: map[string]float64{}}
	for _, name := range slices.Sorted(maps.Keys(p.uses)) {
		u := *p.uses[name]
		seen := float64(u.calls) * t.weight
		u.rate = seen * cmp.Or(t.scales[name], 1)
		f.used += seen
		f.uses[name] = u
	}
	return f
}

// absorb adds another family with as many holes.
func (f *family) absorb(other *family) {
	for i := range other.first {
		f.varies[i] = f.varies[i] || other.varies[i] || other.first[i] != f.first[i]
		f.most[i] = max(f.most[i], other.most[i])
		if f.width[i] != other.width[i] {
			f.width[i] = -1
		}
	}
	for name, b := range other.uses {
		a := f.uses[name]
		f.uses[name] = use{calls: a.calls + b.calls, behind: a.behind + b.behind, keys: a.keys + b.keys, bytes: a.bytes + b.bytes,
			lives: a.lives + b.lives, life: a.life + b.life, inside: max(a.inside, b.inside), rate: a.rate + b.rate}
	}
	for key, rate := range other.keys {
		f.keys[key] += rate
	}
	f.used += other.used
	f.collision += other.collision
	f.distinct += other.distinct
	f.once += other.once
	f.twice += other.twice
	f.pairs += other.pairs
}

// spread reports whether the keys are in many slots, so that primaries which nobody recorded have some of them.
func (f *family) spread() bool {
	in := map[slots.Slot]bool{}
	for name := range f.keys {
		if in[slots.Of(name)] = true; len(in) > 10 {
			return true
		}
	}
	return false
}

// workloads returns what clients do with the keys of a family: single keys, and a batch for each command with several.
// total is how many commands clients send for all keys.
func (f *family) workloads(total float64, primaries int) (all []Workload) {
	single := Workload{Calls: map[string]float64{}, Size: 1, Source: "MONITOR"}
	single.Keys, single.Count, single.Tags = f.naming(0)
	single.Popularity = f.popularity(single.Count)
	const batchMax = 4096 // keys, in a scenario
	written, bytes := 0, 0
	for _, name := range slices.Sorted(maps.Keys(f.uses)) {
		u, rate := f.uses[name], f.uses[name].rate
		if u.bytes > 0 {
			written += u.calls
			bytes += u.bytes
		}
		size := min(int(math.Round(float64(u.keys)/float64(u.calls))), batchMax)
		if together := float64(u.calls) / float64(u.calls-u.behind); size == 1 && together >= 1.5 && single.Count > 1 && name != "publish" {
			if f.spread() { // of a pipeline, each primary sees its part
				together *= float64(primaries)
			}
			p := single
			p.Calls, p.Pipeline = map[string]float64{name: rate}, min(int(math.Round(together)), single.Count, batchMax)
			all = append(all, p)
			continue
		}
		if size > 1 {
			b := Workload{Calls: map[string]float64{name: rate}, Size: size, Fields: size, Source: "MONITOR"}
			b.Keys, b.Count, b.Tags = f.naming(u.inside)
			b.Popularity = f.popularity(b.Count)
			if u.bytes > 0 {
				b.Value = u.bytes / u.calls
			}
			all = append(all, b)
			continue
		}
		single.Calls[name] = rate
		if u.lives*2 > u.calls {
			single.TTL = time.Duration(u.life / float64(u.lives) * float64(time.Second)).Round(time.Second)
		}
	}
	if written > 0 {
		single.Value = bytes / written
		for i := range all {
			all[i].Value = cmp.Or(all[i].Value, single.Value)
		}
	}
	if len(single.Calls) > 0 {
		all = append(all, f.split(single, total)...)
	}
	return all
}

// naming returns the pattern of the keys as a scenario writes it, how many numbers there are and, if there are two that
// vary, how many tags. inside is as in use.
func (f *family) naming(inside int) (keys []string, count, tags int) {
	pattern, count := "", 1
	parts := strings.Split(f.shape, hole)
	numbered := -1
	for i := range f.varies { // the last one that varies, outside of a batch, is the number
		if f.varies[i] && i != inside-1 {
			numbered = i
		}
	}
	for i, text := range parts {
		pattern += strings.ReplaceAll(text, "%", "%%")
		switch {
		case i == len(f.first):
		case i == inside-1:
			pattern += "%f"
		case !f.varies[i]:
			pattern += f.first[i]
		case i == numbered:
			pattern += f.verb(i)
		case !strings.Contains(pattern, "%t"):
			pattern += "%t"
			tags = max(2, f.values(i))
		default:
			pattern += "0"
		}
	}
	if inside > len(f.first) { // names: others in the same slot stand for them
		if _, tagged := slots.Tag(pattern); !tagged {
			pattern = "{" + pattern + "}"
		}
		pattern += ":%f"
	}
	switch {
	case f.words > 0 && numbered < 0:
		pattern, count = strings.Replace(pattern, word, "%d", 1), f.words
	case f.words > 0 && tags == 0:
		pattern, tags = strings.Replace(pattern, word, "%t", 1), f.words
	}
	if numbered >= 0 {
		count = f.count(numbered, max(1, tags), inside > 0)
	}
	if count == 1 && tags == 0 && inside == 0 {
		pattern = strings.ReplaceAll(pattern, "%%", "%") // a name
	}
	return []string{strings.ReplaceAll(pattern, word, "x")}, count, tags
}

// verb returns %d, with as many zeros as the numbers have.
func (f *family) verb(i int) string {
	if f.width[i] > 1 && f.most[i] < math.Pow10(f.width[i]-1)*9 && f.width[i] <= 20 && strings.HasPrefix(f.first[i], "0") {
		return fmt.Sprintf("%%0%dd", f.width[i])
	}
	return "%d"
}

// count estimates how many keys there are: by the largest number, if most below it were seen or may have been, else by
// how many were seen once and twice (Chao's estimator). Each tag may have each number.
func (f *family) count(i, tags int, grouped bool) int {
	seen := f.distinct
	if f.once > 0 && !grouped {
		seen += f.once * (f.once - 1) / 2 / (f.twice + 1)
	}
	seen /= f.covered
	n := (f.most[i] + 1) * float64(tags)
	if n > 3*seen+10 || grouped && n > 100*seen {
		n = seen
	}
	return int(min(max(2, n), keysSimulated))
}

// values returns how many values a hole has.
func (f *family) values(i int) int {
	seen := map[string]bool{}
	for name := range f.keys {
		if _, values := shapeOf(name); i < len(values) {
			seen[values[i]] = true
		}
	}
	return len(seen)
}

// popularity returns the distribution over so many keys that uses two commands for the same key as often as was seen.
func (f *family) popularity(count int) string {
	if count < 2 || f.used == 0 {
		return ""
	}
	calls := 0.0
	for _, u := range f.uses {
		calls += float64(u.calls)
	}
	if uniform := calls * calls / 2 / float64(count) / f.covered; f.pairs < 1.1*uniform+3*math.Sqrt(uniform) {
		return "" // as often as if all keys were equal, as far as so few commands can tell
	}
	same := f.collision / f.used / f.used * f.covered // probability that two commands are for the same key
	low, high := 0.0, 3.0
	for range 30 {
		theta := (low + high) / 2
		if collisions(theta, count) < same {
			low = theta
		} else {
			high = theta
		}
	}
	kind := "zipf"
	if top := f.top(3); len(top) > 0 && !f.ranked(top) {
		kind = "scrambled-zipf"
	}
	return fmt.Sprintf("%s(%.2g)", kind, low)
}

// collisions returns the probability that two draws by Zipf's law are the same.
func collisions(theta float64, count int) float64 {
	return harmonic(2*theta, count) / math.Pow(harmonic(theta, count), 2)
}

// harmonic returns the sum of i^-s for i from 1 to n, from the 1000th term on as an integral.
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

// top returns the most used keys.
func (f *family) top(n int) []string {
	names := slices.SortedFunc(maps.Keys(f.keys), func(a, b string) int {
		return cmp.Or(cmp.Compare(f.keys[b], f.keys[a]), strings.Compare(a, b))
	})
	return names[:min(n, len(names))]
}

// ranked reports whether the most used keys have the lowest numbers.
func (f *family) ranked(top []string) bool {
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

// split takes keys that are hot by themselves out of a workload, where its popularity does not put them in their slots.
func (f *family) split(w Workload, all float64) []Workload {
	if !strings.HasPrefix(w.Popularity, "scrambled") {
		return []Workload{w}
	}
	hottest, used, left := []Workload(nil), f.used, 1.0
	for _, name := range f.top(5) {
		share := f.keys[name] / used * f.covered
		if share*w.Rate() < 0.02*all {
			break
		}
		hot := w.part(share)
		hot.Keys, hot.Count, hot.Tags, hot.Popularity = []string{name}, 1, 0, ""
		f.collision -= f.keys[name] * f.keys[name]
		f.used -= f.keys[name]
		delete(f.keys, name)
		left -= share
		hottest = append(hottest, hot)
	}
	if len(hottest) == 0 {
		return []Workload{w}
	}
	rest := w.part(left)
	rest.Popularity = f.popularity(w.Count)
	return append(hottest, rest)
}
