package importer

import (
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"hotslot/internal/importer/evidence"
	"hotslot/sim/slots"
)

// A keyAliases maps real keys and key patterns to their anonymized forms.
type keyAliases struct{ originals, aliases []string }

var (
	patternToken    = regexp.MustCompile(`%0?\d*[dtf]|[{}]`)
	edgePunctuation = regexp.MustCompile(`(?s)^([^\pL\pN]?).*?([^\pL\pN]?)$`)
)

// anonymizeKeys replaces the keys of all workloads with aliases, and renames the
// workloads to match. Single keys and keys with a fixed hash tag stay in their slot.
// For other patterns, each primary keeps about the same share of the most popular
// keys.
func (d *Draft) anonymizeKeys() {
	owners, names := d.Owners(), keyAliases{}
	for i := range d.Workloads {
		w := &d.Workloads[i]
		aliases := make([]string, len(w.Keys))
		for k, key := range w.Keys {
			name := "k" + strconv.Itoa(len(names.originals)+1)
			if known := slices.Index(names.originals, key); known >= 0 { // another workload uses the same keys
				aliases[k] = names.aliases[known]
				continue
			}
			if w.hasLiteralKeys() {
				aliases[k] = findKey(name, func(slot int) bool { return slot == int(slots.Of(key)) })
			} else {
				aliases[k] = patternAlias(key, name, min(w.Count, 50), owners)
			}
			names.originals = append(names.originals, key)
			names.aliases = append(names.aliases, aliases[k])
		}
		w.Keys = aliases
	}
	nameWorkloads(d.Workloads)
	d.HotSpot.Key = names.aliasOf(d.HotSpot.Key)
	if d.HotSpot.Key != "" {
		d.HotSpot.Slot = int(slots.Of(d.HotSpot.Key))
	}
}

// patternAlias returns pattern with its words replaced by a variant of name, keeping
// placeholders, braces and separators. If pattern has a fixed hash tag, the alias
// maps to the same slot. Otherwise it is the candidate whose most popular keys are
// spread over the primaries most like the original's; first is the number of keys to
// compare.
func patternAlias(pattern, name string, first int, owners *slots.Table) (best string) {
	if tag, tagged := slots.Tag(pattern); tagged && !strings.Contains(tag, "%") {
		for i := 0; ; i++ {
			best = replaceWords(pattern, fmt.Sprintf("%s-%d", name, i))
			if slots.Of(best) == slots.Of(pattern) {
				return best
			}
		}
	}
	load := func(pattern string) map[slots.Owner]float64 {
		byOwner := map[slots.Owner]float64{}
		for i := range first {
			byOwner[owners[slots.Of(expandPattern(pattern, i))]] += 1 / float64(i+1)
		}
		return byOwner
	}
	const tries = 500
	original, minDistance := load(pattern), math.Inf(1)
	for i := 0; i < tries && minDistance > 0; i++ {
		candidate, distance := replaceWords(pattern, fmt.Sprintf("%s-%d", name, i)), 0.0
		byOwner := load(candidate)
		for _, owner := range slices.Sorted(maps.Keys(original)) {
			distance += math.Abs(byOwner[owner] - original[owner])
		}
		if distance < minDistance {
			best, minDistance = candidate, distance
		}
	}
	return best
}

// expandPattern returns the key that results from replacing every placeholder in
// pattern with n.
func expandPattern(pattern string, n int) string {
	return strings.ReplaceAll(patternToken.ReplaceAllStringFunc(pattern, func(verb string) string {
		if verb[0] != '%' {
			return verb
		}
		return fmt.Sprintf(verb[:len(verb)-1]+"d", n)
	}), "%%", "%")
}

// replaceWords replaces each run of text between the placeholders and braces of
// pattern with name, keeping any separator at either end of the run.
func replaceWords(pattern, name string) string {
	pattern = strings.ReplaceAll(pattern, "%%", "_")
	var b strings.Builder
	word := func(text string) {
		if text == "" || len(text) == 1 && !evidence.IsAlphanumeric(text[0]) {
			b.WriteString(text)
			return
		}
		m := edgePunctuation.FindStringSubmatch(text)
		b.WriteString(m[1] + name + m[2])
	}
	last := 0
	for _, at := range patternToken.FindAllStringIndex(pattern, -1) {
		word(pattern[last:at[0]])
		b.WriteString(pattern[at[0]:at[1]])
		last = at[1]
	}
	word(pattern[last:])
	return b.String()
}

// aliasOf returns the anonymized form of key, or "" if it has none.
func (n *keyAliases) aliasOf(key string) string {
	for i, pattern := range n.originals {
		at := patternToken.FindStringIndex(pattern)
		switch {
		case key == pattern:
			return n.aliases[i]
		case at == nil || pattern[at[0]] != '%':
			continue
		}
		number, hasPrefix := strings.CutPrefix(key, pattern[:at[0]])
		number, hasSuffix := strings.CutSuffix(number, pattern[at[1]:])
		if value, err := strconv.Atoi(number); hasPrefix && hasSuffix && err == nil {
			return expandPattern(n.aliases[i], value)
		}
	}
	return ""
}
