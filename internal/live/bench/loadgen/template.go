// Package loadgen turns the workloads of a scenario into commands for real servers, and starts
// them on time. It uses the generators of package workloads, so a seed gives the same operations
// as in a simulation. It does not connect to anything.
package loadgen

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strconv"
	"strings"
	"time"

	"hotslot/sim/wire"
)

// A Template is the name of a command and its arguments, with the placeholders of a [wire.Example].
type Template []string

// NewTemplate returns the template of c with the given arguments, which are separated by spaces.
func NewTemplate(c wire.Command, args string) Template {
	return append(Template{c.String()}, strings.Fields(args)...)
}

// Data describes the contents of a key.
type Data struct {
	Type     string // as in [wire.Example.Data]
	Elements int    // size of a collection; at least 1
	Value    string // a string's value, or that of a field
	// NameLen is the length of a member, or of the name of a field. A name is longer only if it would otherwise not be
	// distinct. With 0, names and scores are those with which the costs of the commands were measured.
	NameLen int
}

// NewData returns the contents of a key whose string or elements have the given value_size.
func NewData(valueType string, elements, valueSize int) Data {
	valueSize = max(1, valueSize)
	d := Data{Type: valueType, Elements: elements, Value: strings.Repeat("0", valueSize), NameLen: valueSize}
	if valueType == "hash" || valueType == "stream" {
		d.NameLen = wire.FieldNameLen
	}
	return d
}

// A Call holds what differs between two uses of a [Template].
type Call struct {
	Keys   func(placeholder string) string // name for KEY, KEY2 or COUNTER
	Number int                             // position in the sequence of calls
	Count  int                             // number of elements to read or write
	Used   int                             // elements of the key that earlier calls have used
	TTL    time.Duration                   // 0 stands for a day
}

// Member returns the member, field name or stream ID of element i.
func (d *Data) Member(i int) string {
	if d.Type == "stream" {
		return fmt.Sprintf("%d-%d", 1_700_000_000_000+i/10, i%10) // ten entries per millisecond
	}
	return d.name(fmt.Sprintf("member:%09d", i), i)
}

// name returns the ith name of d.NameLen bytes that starts with the same letter as usual, or usual itself if d has no
// NameLen.
func (d *Data) name(usual string, i int) string {
	if d.NameLen == 0 {
		return usual
	}
	digits := strconv.FormatInt(int64(i), 36)
	return usual[:1] + strings.Repeat("0", max(0, d.NameLen-1-len(digits))) + digits
}

// Field returns the name of the one field of a stream entry.
func (d *Data) Field() string { return d.name("field", 0) }

// Score returns the score of element i. If d has a NameLen, it has six digits.
func (d *Data) Score(i int) string {
	if d.NameLen > 0 {
		i = 100_000 + i%900_000
	}
	return strconv.Itoa(i)
}

// Expand returns the name and arguments of a command on a key that holds d.
func (t Template) Expand(d *Data, c Call) []string {
	return t.ExpandFunc(c.Count, func(word string, j int) string { return c.expand(d, word, j) })
}

// ExpandFunc returns the name and arguments of a command whose words in braces are repeated count times. It calls
// argument for each word, with the number of the repetition.
func (t Template) ExpandFunc(count int, argument func(word string, j int) string) []string {
	args := append(make([]string, 0, len(t)), t[0])
	fixed, repeated := t[1:], Template(nil)
	if i := slices.IndexFunc(t, func(word string) bool { return word[0] == '{' }); i >= 0 {
		fixed, repeated = t[1:i], t[i:]
	}
	for _, word := range fixed {
		args = append(args, argument(word, 0))
	}
	for j := 0; j < count && repeated != nil; j++ {
		for _, word := range repeated {
			args = append(args, argument(strings.Trim(word, "{}"), j))
		}
	}
	return args
}

// expand returns the argument that a word stands for in repetition j.
func (c *Call) expand(d *Data, word string, j int) string {
	scattered := (c.Used + j) % d.Elements * 7919 % d.Elements
	ttl := cmp.Or(c.TTL, 24*time.Hour)
	switch word {
	case "KEY", "KEY2", "COUNTER":
		return c.Keys(word)
	case "NEW", "FRESH":
		i := c.Number*c.Count + j
		return d.name(word+":"+strconv.Itoa(i), i)
	case "field":
		return d.Field()
	case "VALUE":
		return d.Value
	case "M":
		if d.Type == "stream" { // Consumers handle entries in order.
			return d.Member(c.Used + j)
		}
		return d.Member(scattered)
	case "MAX", "[MAX":
		return strings.TrimSuffix(word, "MAX") + d.Member(c.Used+c.Count-1)
	case "N":
		return strconv.Itoa(c.Count)
	case "LAST":
		return strconv.Itoa(c.Count - 1)
	case "SCORE":
		return d.Score((scattered*31 + c.Number) % d.Elements)
	case "UPTO":
		return d.Score(c.Used + c.Count - 1)
	case "KEEP":
		return strconv.Itoa(d.Elements - c.Used - c.Count)
	case "SECONDS":
		return strconv.Itoa(max(1, int(ttl.Seconds())))
	case "MILLISECONDS":
		return strconv.FormatInt(max(1, ttl.Milliseconds()), 10)
	}
	return word
}

// Fill returns the commands that store d under the given key.
func (d *Data) Fill(key string) iter.Seq[[]string] {
	return func(yield func([]string) bool) {
		if d.Type == "string" {
			yield([]string{"SET", key, d.Value})
			return
		}
		for i := range d.Elements {
			if !yield(d.Add(key, i)) {
				return
			}
		}
	}
}

// Add returns the command that adds element i to a collection.
func (d *Data) Add(key string, i int) []string {
	switch member := d.Member(i); d.Type {
	case "list":
		return []string{"RPUSH", key, member}
	case "set":
		return []string{"SADD", key, member}
	case "zset":
		return []string{"ZADD", key, d.Score(i), member}
	case "hll":
		return []string{"PFADD", key, member}
	case "geo":
		return []string{"GEOADD", key, fmt.Sprint(13 + float64(i)/1e4), "38", member}
	case "stream":
		return []string{"XADD", key, member, d.Field(), d.Value}
	default:
		return []string{"HSET", key, member, d.Value}
	}
}
