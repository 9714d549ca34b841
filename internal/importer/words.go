package importer

import (
	"cmp"
	"slices"
	"strings"
)

// word stands in a shape for a word that differs between keys, such as the name of a user.
const word = "\x01"

// mergeWords makes one family of those whose keys differ in a single word, if there are many of them and none is used
// much by itself.
func mergeWords(families []*family) []*family {
	const many, much = 8, 0.05
	total := 0.0
	for _, f := range families {
		total += f.used
	}
	for {
		groups := map[string][]*family{}
		for _, f := range families {
			if f.used < much*total && !strings.Contains(f.shape, word) {
				for _, skeleton := range skeletons(f.shape) {
					groups[skeleton] = append(groups[skeleton], f)
				}
			}
		}
		best := ""
		for skeleton, group := range groups {
			if c := cmp.Compare(len(group), len(groups[best])); c > 0 || c == 0 && skeleton < best {
				best = skeleton
			}
		}
		group := groups[best]
		if len(group) < many {
			return families
		}
		merged, absorbed := group[0], map[*family]bool{}
		for _, f := range group[1:] {
			merged.absorb(f)
			absorbed[f] = true
		}
		merged.shape, merged.words = best, len(group)
		families = slices.DeleteFunc(families, func(f *family) bool { return absorbed[f] })
	}
}

// skeletons returns a shape with each of its words left out in turn.
func skeletons(shape string) (all []string) {
	letter := func(c byte) bool { return isWordByte(c) || c >= 0x80 }
	for i := 0; i < len(shape); {
		end := i
		for end < len(shape) && letter(shape[end]) {
			end++
		}
		if end == i {
			i++
			continue
		}
		all = append(all, shape[:i]+word+shape[end:])
		i = end
	}
	return all
}
