package workloads

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"hotslot/sim/slots"
)

// A naming generates the key names of a workload. Not counting copies, the index of a key
// is number*len(fields) + field.
type naming struct {
	pattern   []part
	list      []string // explicit names by key number, used instead of pattern if not empty
	count     int      // how many values of %d are simulated
	fullCount int      // how many values of %d the sample represents; 0 if not sampled
	tags      []string // %t expands to tags[number % len(tags)]
	fields    []string // values of %f; never empty
	layout    layout
	primaries int // over which the shards of a key are spread, or 0
	// division maps keys to primaries. The zero value means cluster hash slots, which do
	// not depend on the number of primaries.
	division slots.Division
}

// A part is one element of a key pattern: literal text or a verb.
type part struct {
	verb  byte   // 'd', 't' or 'f'; 0 for literal text
	text  string // literal text
	width int    // zero-padded width of %d
}

// maxWidth is the largest width allowed for %d, enough for any 64-bit number.
const maxWidth = 20

// names returns the naming scheme of s. The number of primaries matters only for tag
// templates and [Spec.Spread], whose names are chosen to spread evenly over the slot ranges of a new cluster.
func (s Spec) names(primaries int) (naming, error) {
	n := naming{list: s.KeyList, count: s.count(), fields: s.Fields, layout: s.layout()}
	if n.layout.spread {
		n.primaries = primaries
	}
	if s.Sample > 0 {
		n.fullCount = s.Count
	}
	if len(n.fields) == 0 {
		n.fields = []string{""}
	}
	var err error
	if n.pattern, err = parsePattern(s.pattern()); err != nil {
		return naming{}, err
	}
	if n.tags, err = s.Tags.names(primaries); err != nil {
		return naming{}, err
	}
	copy(n.tags, s.TagNames)
	return n, nil
}

// pattern returns the key pattern of s. A counter's names only its key, so that other workloads can share that key.
func (s Spec) pattern() string {
	if s.Key != "" {
		return literalPattern(s.Key)
	}
	return s.KeyPattern
}

func literalPattern(text string) string { return strings.ReplaceAll(text, "%", "%%") }

// listedNames returns the naming scheme of keys that have literal names and no copies.
func listedNames(list []string, division slots.Division) naming {
	return naming{list: list, count: len(list), fields: []string{""}, layout: Spec{}.layout(), division: division}
}

// MeanNameLength returns the mean length of the names that the key pattern gives. It ignores the suffixes of
// copies, and takes each tag for a plain number.
func (s Spec) MeanNameLength() int {
	pattern, _ := parsePattern(s.KeyPattern) // Validate reports an invalid pattern
	length := 0.0
	for _, p := range pattern {
		switch p.verb {
		case 'd':
			length += meanDigits(s.Count, p.width)
		case 't':
			length += meanDigits(s.Tags.Count, 0)
		case 'f':
			length += float64(len(strings.Join(s.Fields, ""))) / float64(max(1, len(s.Fields)))
		default:
			length += float64(len(p.text))
		}
	}
	return roundToInt(length)
}

// meanDigits returns the mean length of the numbers below count, if they are padded to the given width.
func meanDigits(count, width int) float64 {
	mean := float64(max(1, width))
	for digits, first := 2, int64(10); first < int64(count); digits, first = digits+1, 10*first {
		if digits > width { // The numbers from first on have one more digit.
			mean += 1 - float64(first)/float64(count)
		}
	}
	return mean
}

// names returns the values of %t.
func (t Tags) names(primaries int) ([]string, error) {
	if t.Template == "" {
		names := make([]string, t.Count)
		for i := range names {
			names[i] = strconv.Itoa(i)
		}
		return names, nil
	}
	found, err := slots.Tags(t.Template, slots.Even(primaries), primaries, t.PerPrimary)
	if err != nil {
		return nil, err
	}
	names := make([]string, len(found))
	for i := range names {
		names[i] = found[i].Tag
	}
	return names, nil
}

// parsePattern splits a key pattern into parts.
func parsePattern(pattern string) ([]part, error) {
	var parts []part
	for rest := pattern; rest != ""; {
		text, after, verb := strings.Cut(rest, "%")
		if text != "" {
			parts = append(parts, part{text: text})
		}
		if !verb {
			break
		}
		p, n := parseVerb(after)
		if n == 0 {
			return nil, fmt.Errorf(
				"key pattern %q: %% must be followed by d, t, f or %%, or by a zero-padded width as in %%016d",
				pattern)
		}
		parts = append(parts, p)
		rest = after[n:]
	}
	return parts, nil
}

// parseVerb parses the text after a percent sign. It returns the number of bytes consumed,
// or 0 if the verb is invalid.
func parseVerb(s string) (p part, n int) {
	for n < len(s) && '0' <= s[n] && s[n] <= '9' {
		n++
	}
	if n == len(s) {
		return part{}, 0
	}
	verb, width := s[n], s[:n]
	switch {
	case verb == 'd' && width == "":
		return part{verb: 'd'}, 1
	case verb == 'd' && width[0] == '0':
		w, err := strconv.Atoi(width)
		if err != nil || w > maxWidth {
			return part{}, 0
		}
		return part{verb: 'd', width: w}, n + 1
	case verb == '%' && width == "":
		return part{text: "%"}, 1
	case (verb == 't' || verb == 'f') && width == "":
		return part{verb: verb}, 1
	}
	return part{}, 0
}

// len returns the number of keys, including copies.
func (n *naming) len() int { return n.layout.total(n.count * len(n.fields)) }

// append appends the name of key i to buf, which must be empty.
func (n *naming) append(buf []byte, i int) []byte {
	key, nth, copies := n.layout.key(i)
	buf = n.appendKey(buf, key)
	if copies == 1 {
		return buf
	}
	return n.layout.tag.appendCopy(buf, n.suffix(string(buf), nth))
}

// appendKey appends the name that a key has without copies.
func (n *naming) appendKey(buf []byte, key int) []byte {
	number, field := key/len(n.fields), key%len(n.fields)
	if len(n.list) > 0 {
		buf = append(buf, n.list[number]...)
	}
	for _, p := range n.pattern {
		switch p.verb {
		case 'd':
			buf = appendNumber(buf, number, p.width)
		case 't':
			buf = append(buf, n.tags[number%len(n.tags)]...)
		case 'f':
			buf = append(buf, n.fields[field]...)
		default:
			buf = append(buf, p.text...)
		}
	}
	return buf
}

// appendNumber appends number in decimal, zero-padded to width digits.
func appendNumber(buf []byte, number, width int) []byte {
	const zeros = "00000000000000000000" // maxWidth zeros
	var scratch [maxWidth]byte
	digits := strconv.AppendInt(scratch[:0], int64(number), 10)
	return append(append(buf, zeros[:max(0, width-len(digits))]...), digits...)
}

// appendCopy turns name into the name of its ith copy.
func (use tagUse) appendCopy(name []byte, i int) []byte {
	switch tag, isTagged := slots.Tag(string(name)); {
	case isTagged && use == dropTag:
		end := bytes.IndexByte(name, '{') + 1 + len(tag)
		return slices.Insert(name, end, appendNumber([]byte{'#'}, i, 0)...)
	case !isTagged && use == addTag:
		name = append(slices.Insert(name, 0, '{'), '}')
	}
	return appendNumber(append(name, ':'), i, 0)
}

// suffix returns the number in the name of the nth of a key's shards. That is nth, unless they are spread and no hash
// tag prevents it. It then puts the shard nth primaries after the key's own, given an even division of the slots.
func (n *naming) suffix(key string, nth int) int {
	use := n.layout.tag
	if n.primaries == 0 || use == addTag || use == keepTag && hasTag(key) {
		return nth
	}
	owner := func(name string) int { return int(slots.Of(name)) * n.primaries / slots.Count }
	suffix := nth
	for owner(string(use.appendCopy([]byte(key), suffix))) != (owner(key)+nth)%n.primaries {
		suffix += n.layout.perKey
	}
	return suffix
}

// isNumbered reports whether the names differ only in a single number, which is the key's
// index, and are hashed with CRC16.
func (n *naming) isNumbered() bool {
	verbs := ""
	for _, p := range n.pattern {
		if p.verb != 0 {
			verbs += string(p.verb)
		}
	}
	return verbs == "d" && len(n.list) == 0 && n.len() == n.count && n.division.By == slots.HashSlots
}
