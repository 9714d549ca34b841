package evidence

import (
	"cmp"
	"maps"
	"slices"
	"strings"
)

// A KeyFamily is the set of keys that share a pattern, merged across all recordings.
type KeyFamily struct {
	*Pattern
	Tally
	WordCount int // number of distinct words that WordMark stands for; 0 if the shape has none
	// whether a recorded node was so busy that it executed steady traffic in batches
	Saturated    bool
	Span         float64                 // length of the recordings in seconds
	Uses         map[string]CommandUsage // by command name
	Keys         map[string]float64      // recorded ops/s of each key
	RecordedRate float64                 // recorded ops/s of all keys
	SumSquares   float64                 // unbiased estimate of the sum of the squared per-key rates
}

// Families merges the key patterns of all recordings.
func (e *Evidence) Families() []*KeyFamily {
	all := map[string]*KeyFamily{}
	for _, t := range e.Recordings {
		found := map[string]*KeyFamily{}
		for shape, p := range t.patterns {
			found[shape] = t.newFamily(p)
		}
		for name, k := range t.Keys {
			found[k.Shape].Keys[name] = float64(k.Count) * t.Weight
			found[k.Shape].Tally.add(k.Count)
		}
		for shape, f := range found {
			f.SumSquares = 2 * f.SameKeyPairs * t.Weight * t.Weight
			if known := all[shape]; known != nil {
				known.merge(f)
			} else {
				all[shape] = f
			}
		}
	}
	byShape := func(a, b *KeyFamily) int { return strings.Compare(a.Shape, b.Shape) }
	return mergeByWord(slices.SortedFunc(maps.Values(all), byShape))
}

// newFamily returns the family for p, without the per-key counts.
func (t *Recording) newFamily(p *Pattern) *KeyFamily {
	own := *p // merging families modifies their patterns
	own.Varies, own.MaxValues, own.Width = slices.Clone(p.Varies), slices.Clone(p.MaxValues), slices.Clone(p.Width)
	f := &KeyFamily{
		Pattern:   &own,
		Span:      t.Span(),
		Saturated: t.Node != nil && t.Node.CPU() >= 0.9,
		Tally:     p.evictedKeys,
		Uses:      map[string]CommandUsage{},
		Keys:      map[string]float64{},
	}
	for _, name := range slices.Sorted(maps.Keys(p.uses)) {
		u := *p.uses[name]
		seen := float64(u.Calls) * t.Weight
		u.Rate = seen * cmp.Or(t.scales[name], 1)
		f.RecordedRate += seen
		f.Uses[name] = u
	}
	return f
}

// merge adds the counts of other, which must have the same number of placeholders,
// to f.
func (f *KeyFamily) merge(other *KeyFamily) {
	for i := range other.FirstValues {
		f.Varies[i] = f.Varies[i] || other.Varies[i] || other.FirstValues[i] != f.FirstValues[i]
		f.MaxValues[i] = max(f.MaxValues[i], other.MaxValues[i])
		if f.Width[i] != other.Width[i] {
			f.Width[i] = -1
		}
	}
	for name, b := range other.Uses {
		a := f.Uses[name]
		f.Uses[name] = CommandUsage{
			Calls:          a.Calls + b.Calls,
			PipelinedCalls: a.PipelinedCalls + b.PipelinedCalls,
			Keys:           a.Keys + b.Keys,
			Bytes:          a.Bytes + b.Bytes,
			Elements:       a.Elements + b.Elements,
			Bursts:         max(a.Bursts, b.Bursts),
			Active:         max(a.Active, b.Active),
			TtlCalls:       a.TtlCalls + b.TtlCalls,
			TtlSeconds:     a.TtlSeconds + b.TtlSeconds,
			BatchField:     max(a.BatchField, b.BatchField),
			Rate:           a.Rate + b.Rate,
		}
	}
	for key, rate := range other.Keys {
		f.Keys[key] += rate
	}
	f.Saturated = f.Saturated || other.Saturated
	f.RecordedRate += other.RecordedRate
	f.SumSquares += other.SumSquares
	f.DistinctKeys += other.DistinctKeys
	f.KeysUsedOnce += other.KeysUsedOnce
	f.KeysUsedTwice += other.KeysUsedTwice
	f.SameKeyPairs += other.SameKeyPairs
}

// WordMark is the marker in a key shape for a word that differs between keys,
// such as a user name.
const WordMark = "\x01"

// mergeByWord merges families whose shapes differ in a single word, if there are
// many of them and each has only a small share of the load.
func mergeByWord(families []*KeyFamily) []*KeyFamily {
	const minFamilies, maxShare = 8, 0.05
	total := 0.0
	for _, f := range families {
		total += f.RecordedRate
	}
	for {
		groups := map[string][]*KeyFamily{}
		for _, f := range families {
			if f.RecordedRate < maxShare*total && !strings.Contains(f.Shape, WordMark) {
				for _, wildcard := range wildcardShapes(f.Shape) {
					groups[wildcard] = append(groups[wildcard], f)
				}
			}
		}
		best := ""
		for wildcard, group := range groups {
			if c := cmp.Compare(len(group), len(groups[best])); c > 0 || c == 0 && wildcard < best {
				best = wildcard
			}
		}
		group := groups[best]
		if len(group) < minFamilies {
			return families
		}
		merged, absorbed := group[0], map[*KeyFamily]bool{}
		for _, f := range group[1:] {
			merged.merge(f)
			absorbed[f] = true
		}
		merged.Shape, merged.WordCount = best, len(group)
		families = slices.DeleteFunc(families, func(f *KeyFamily) bool { return absorbed[f] })
	}
}

// wildcardShapes returns a copy of shape for each of its words, with that word replaced
// by WordMark.
func wildcardShapes(shape string) (all []string) {
	for i := 0; i < len(shape); {
		end := skip(shape, i, isWordByte)
		if end == i {
			i++
			continue
		}
		all = append(all, shape[:i]+WordMark+shape[end:])
		i = end
	}
	return all
}
