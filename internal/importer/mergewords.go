package importer

import (
	"cmp"
	"slices"
	"strings"
)

// wordMark is the marker in a key shape for a word that differs between keys,
// such as a user name.
const wordMark = "\x01"

// mergeByWord merges families whose shapes differ in a single word, if there are
// many of them and each has only a small share of the load.
func mergeByWord(families []*keyFamily) []*keyFamily {
	const minFamilies, maxShare = 8, 0.05
	total := 0.0
	for _, f := range families {
		total += f.recordedRate
	}
	for {
		groups := map[string][]*keyFamily{}
		for _, f := range families {
			if f.recordedRate < maxShare*total && !strings.Contains(f.shape, wordMark) {
				for _, wildcard := range wildcardShapes(f.shape) {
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
		merged, absorbed := group[0], map[*keyFamily]bool{}
		for _, f := range group[1:] {
			merged.merge(f)
			absorbed[f] = true
		}
		merged.shape, merged.wordCount = best, len(group)
		families = slices.DeleteFunc(families, func(f *keyFamily) bool { return absorbed[f] })
	}
}

// wildcardShapes returns a copy of shape for each of its words, with that word replaced
// by wordMark.
func wildcardShapes(shape string) (all []string) {
	for i := 0; i < len(shape); {
		end := skip(shape, i, isWordByte)
		if end == i {
			i++
			continue
		}
		all = append(all, shape[:i]+wordMark+shape[end:])
		i = end
	}
	return all
}
