package importer

import (
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"hotslot/sim/slots"
)

// A disguise is how keys are called in a scenario that strangers may see. A single key, and keys with one hash tag,
// keep their slot. Of others, each primary keeps about as many of the most popular ones.
type disguise struct{ real, shown []string }

var (
	verbs = regexp.MustCompile(`%0?\d*[dtf]|[{}]`)
	signs = regexp.MustCompile(`(?s)^([^\pL\pN]?).*?([^\pL\pN]?)$`)
)

// disguiseKeys renames the keys of workloads, and the workloads after them.
func (d *Draft) disguiseKeys() {
	owners, names := d.Evidence.Owners(), disguise{}
	for i := range d.Workloads {
		w := &d.Workloads[i]
		shown := make([]string, len(w.Keys))
		for k, key := range w.Keys {
			name := "k" + strconv.Itoa(len(names.real)+1)
			if known := slices.Index(names.real, key); known >= 0 { // another workload uses the same keys
				shown[k] = names.shown[known]
				continue
			}
			if w.isNamed() {
				shown[k] = keyIn(name, func(slot int) bool { return slot == int(slots.Of(key)) })
			} else {
				shown[k] = pseudonym(key, name, min(w.Count, 50), owners)
			}
			names.real = append(names.real, key)
			names.shown = append(names.shown, shown[k])
		}
		w.Keys = shown
	}
	name(d.Workloads)
	if d.Hot.Key = names.show(d.Hot.Key); d.Hot.Key != "" {
		d.Hot.Slot = int(slots.Of(d.Hot.Key))
	}
}

// pseudonym returns a pattern with other words than a given one, and with its numbers, hash tags and signs. Its first
// keys, which are the most popular, are on the same primaries as far as possible, or all in the same slot.
func pseudonym(pattern, name string, first int, owners *slots.Table) (best string) {
	if tag, tagged := slots.Tag(pattern); tagged && !strings.Contains(tag, "%") {
		for i := 0; ; i++ {
			if best = withWords(pattern, fmt.Sprintf("%s-%d", name, i)); slots.Of(best) == slots.Of(pattern) {
				return best
			}
		}
	}
	load := func(pattern string) map[slots.Owner]float64 {
		of := map[slots.Owner]float64{}
		for i := range first {
			of[owners[slots.Of(numbered(pattern, i))]] += 1 / float64(i+1)
		}
		return of
	}
	const tries = 500
	real, least := load(pattern), math.Inf(1)
	for i := 0; i < tries && least > 0; i++ {
		candidate, apart := withWords(pattern, fmt.Sprintf("%s-%d", name, i)), 0.0
		of := load(candidate)
		for _, owner := range slices.Sorted(maps.Keys(real)) {
			apart += math.Abs(of[owner] - real[owner])
		}
		if apart < least {
			best, least = candidate, apart
		}
	}
	return best
}

// numbered returns a key of a pattern.
func numbered(pattern string, n int) string {
	return strings.ReplaceAll(verbs.ReplaceAllStringFunc(pattern, func(verb string) string {
		if verb[0] != '%' {
			return verb
		}
		return fmt.Sprintf(verb[:len(verb)-1]+"d", n)
	}), "%%", "%")
}

// withWords replaces each text between the numbers and braces of a pattern by a name. Signs at its ends stay.
func withWords(pattern, name string) string {
	pattern = strings.ReplaceAll(pattern, "%%", "_")
	var b strings.Builder
	word := func(text string) {
		if text == "" || len(text) == 1 && !isWordByte(text[0]) {
			b.WriteString(text)
			return
		}
		m := signs.FindStringSubmatch(text)
		b.WriteString(m[1] + name + m[2])
	}
	last := 0
	for _, at := range verbs.FindAllStringIndex(pattern, -1) {
		word(pattern[last:at[0]])
		b.WriteString(pattern[at[0]:at[1]])
		last = at[1]
	}
	word(pattern[last:])
	return b.String()
}

// show returns how a key is called in the scenario.
func (n *disguise) show(key string) string {
	for i, pattern := range n.real {
		at := verbs.FindStringIndex(pattern)
		switch {
		case key == pattern:
			return n.shown[i]
		case at == nil || pattern[at[0]] != '%':
			continue
		}
		number, before := strings.CutPrefix(key, pattern[:at[0]])
		number, behind := strings.CutSuffix(number, pattern[at[1]:])
		if value, err := strconv.Atoi(number); before && behind && err == nil {
			return numbered(n.shown[i], value)
		}
	}
	return ""
}
