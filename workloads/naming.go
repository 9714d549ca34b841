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
	copies    copies
	spread    int // number of primaries over which the shards of a key are spread, or 0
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
	n := naming{list: s.KeyList, count: s.count(), fields: s.Fields, copies: s.copies()}
	if s.Spread && s.Shards > 1 {
		n.spread = primaries
	}
	if s.Sample > 0 {
		n.fullCount = s.Count
	}
	if len(n.fields) == 0 {
		n.fields = []string{""}
	}
	var err error
	if n.pattern, err = parsePattern(s.KeyPattern); err != nil {
		return naming{}, err
	}
	if n.tags, err = s.Tags.names(primaries); err != nil {
		return naming{}, err
	}
	copy(n.tags, s.TagNames)
	return n, nil
}

// listedNames returns the naming scheme of keys that have literal names and no copies.
func listedNames(list []string, division slots.Division) naming {
	return naming{list: list, count: len(list), fields: []string{""}, copies: copies{perKey: 1}, division: division}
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
func (n *naming) len() int { return n.copies.total(n.count * len(n.fields)) }

// append appends the name of key i to buf, which must be empty.
func (n *naming) append(buf []byte, i int) []byte {
	key, nth, copies := n.copies.key(i)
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
	if copies > 1 {
		buf = appendCopy(buf, spreadSuffix(string(buf), nth, copies, n.spread))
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

// appendCopy turns name into the name of its ith copy. Copies must land in different slots,
// so the copy number has to be in the hashed part of the name: "user:1" becomes "user:1:2",
// but "{user:1}:name" becomes "{user:1#2}:name". Keys that share a tag still share one
// within each copy.
func appendCopy(name []byte, i int) []byte {
	tag, tagged := slots.Tag(string(name))
	if !tagged {
		return appendNumber(append(name, ':'), i, 0)
	}
	end := bytes.IndexByte(name, '{') + 1 + len(tag)
	return slices.Insert(name, end, appendNumber([]byte{'#'}, i, 0)...)
}

// spreadSuffix returns the number in the name of the nth of a key's shards. If primaries is 0, that is nth.
// Otherwise it puts the shard nth primaries after the key's own, given an even division of the slots.
func spreadSuffix(key string, nth, shards, primaries int) int {
	owner := func(name string) int { return int(slots.Of(name)) * primaries / slots.Count }
	suffix := nth
	for primaries > 0 && owner(string(appendCopy([]byte(key), suffix))) != (owner(key)+nth)%primaries {
		suffix += shards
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
