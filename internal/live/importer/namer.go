package importer

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"hotslot/internal/scenario"
	"hotslot/internal/text"
	"hotslot/sim/slots"
	"hotslot/workloads/keypattern"
)

// A namer is the only way from the name of a real key to text in a scenario. It reveals the pattern of a
// key and its slot.
type namer struct {
	*redactor
	standIns  map[string]string // by real key
	realNames map[string]string // of keys and hash tags, by stand-in
	series    map[string]string // by real key, if its name contains the time; see [keypattern.Key]
}

func newNamer(all traffic, opts Options) *namer {
	groups := inferPatterns(all)
	n := &namer{newRedactor(all, groups, opts), map[string]string{}, map[string]string{}, map[string]string{}}
	for _, g := range groups {
		for _, k := range g.Keys {
			if k.Series != k.Name {
				n.series[k.Name] = k.Series
			}
		}
	}
	return n
}

// joinSeries gives one name to the keys that are named after the current time, because the load is on one
// of them at a time. It leaves alone the calls with several keys, which may have to share a slot.
func (n *namer) joinSeries(all traffic) {
	first := map[string]string{} // by series
	for _, c := range all.where(func(c *call) bool { return len(c.Keys) == 1 }) {
		if series, ok := n.series[c.Keys[0]]; ok {
			first[series] = cmp.Or(first[series], c.Keys[0])
			c.Keys = []string{first[series]}
		}
	}
}

// pattern returns key with each private part replaced by [variable].
func (n *namer) pattern(key string) string { return cmp.Or(n.patterns[key], variable) }

// standIn returns a name that reveals only the pattern and the slot of key. Each key gets its own.
func (n *namer) standIn(key string) string {
	for pattern := n.pattern(key); n.standIns[key] == ""; pattern += "-" + variable {
		name := strings.ReplaceAll(inSlot(pattern, slots.Of(key)), variable, fmt.Sprint("key", len(n.standIns)))
		if _, isTaken := n.realNames[name]; !isTaken {
			n.standIns[key], n.realNames[name] = name, key
		}
	}
	return n.standIns[key]
}

// patternInSlot returns the pattern of key, which must have a hash tag, with a stand-in for that tag.
func (n *namer) patternInSlot(key string) string {
	pattern := inSlot(n.pattern(key), slots.Of(key))
	n.realNames["{"+tagOf(pattern)+"}"] = "{" + tagOf(key) + "}"
	return pattern
}

// inSlot fills in the part of pattern that is hashed, so that it maps to slot. Variables outside a
// hash tag remain.
func inSlot(pattern string, slot slots.Slot) string {
	if tag, tagged := slots.Tag(pattern); tagged {
		return strings.Replace(pattern, "{"+tag, "{"+inSlot(tag, slot), 1)
	}
	if slots.Of(pattern) == slot && !strings.Contains(pattern, variable) {
		return pattern
	}
	before, after, _ := strings.Cut(keypattern.Numbered(pattern), "%d")
	return before + scenario.StandIns(before, after, int(slot))[0] + after
}

// realName returns the name of key for the terminal.
func (d *Draft) realName(key string) string {
	if d.Options.Anonymous {
		return d.names.standIn(key)
	}
	return text.Key(cmp.Or(d.names.series[key], key))
}

// RealNames returns the text of a private file that has the real name behind each stand-in and alias. It returns
// "" if there are none, or if the draft is anonymous.
func (d *Draft) RealNames() string {
	d.summarize() // Symptoms may have further stand-ins.
	var lines []string
	for _, token := range d.names.aliased {
		lines = append(lines, fmt.Sprintf("%q = %q\n", d.names.alias(token), token))
	}
	for _, standIn := range slices.Sorted(maps.Keys(d.names.realNames)) {
		if name := d.names.realNames[standIn]; name != standIn {
			lines = append(lines, fmt.Sprintf("%q = %q\n", standIn, name))
		}
	}
	if lines == nil || d.Options.Anonymous {
		return ""
	}
	return "# PRIVATE: do not commit or share this file.\n" +
		"# It has the real names behind the stand-ins in a scenario from simulate import.\n" + strings.Join(lines, "")
}

// DescribeWords lists the words of real keys that the scenario has, and those that it has aliases for. It
// returns "" if there are none, or if the draft is anonymous. The text is for the terminal only.
func (d *Draft) DescribeWords() string {
	if d.Options.Anonymous {
		return ""
	}
	var parts []string
	if kept := d.names.kept; kept != nil {
		parts = append(parts, "kept from the keys: "+strings.Join(slices.Sorted(slices.Values(kept)), ", ")+
			". A sole tenant's name may be among them: rename it or use --anonymize")
	}
	if aliased := d.names.aliased; aliased != nil {
		parts = append(parts,
			"k1, k2 and so on replace words that may be names. If they are not, use --keep "+strings.Join(aliased, ","))
	}
	return strings.Join(parts, "; ")
}
