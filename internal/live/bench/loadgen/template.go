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
	Padding  string // appended to the name of each member
}

// A Call holds what differs between two uses of a [Template].
type Call struct {
	Keys   func(placeholder string) string // name for KEY, KEY2 or COUNTER
	Number int                             // position in the sequence of calls
	Count  int                             // number of elements to read or write
	Used   int                             // elements of the key that earlier calls have used
	TTL    time.Duration                   // 0 stands for a day
}

// member returns the name of element i.
func (d *Data) member(i int) string {
	if d.Type == "stream" {
		return fmt.Sprintf("%d-%d", 1_700_000_000_000+i/10, i%10) // ten entries per millisecond
	}
	return fmt.Sprintf("member:%09d%s", i, d.Padding)
}

// Expand returns the name and arguments of a command on a key that holds d.
func (t Template) Expand(d *Data, c Call) []string {
	args := append(make([]string, 0, len(t)), t[0])
	fixed, repeated := t[1:], Template(nil)
	if i := slices.IndexFunc(t, func(word string) bool { return word[0] == '{' }); i >= 0 {
		fixed, repeated = t[1:i], t[i:]
	}
	for _, word := range fixed {
		args = append(args, c.expand(d, word, 0))
	}
	for j := 0; j < c.Count && repeated != nil; j++ {
		for _, word := range repeated {
			args = append(args, c.expand(d, strings.Trim(word, "{}"), j))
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
		return fmt.Sprintf("%s:%d%s", word, c.Number*c.Count+j, d.Padding)
	case "VALUE":
		return d.Value
	case "M":
		if d.Type == "stream" { // Consumers handle entries in order.
			return d.member(c.Used + j)
		}
		return d.member(scattered)
	case "MAX", "[MAX":
		return strings.TrimSuffix(word, "MAX") + d.member(c.Used+c.Count-1)
	case "N":
		return strconv.Itoa(c.Count)
	case "LAST":
		return strconv.Itoa(c.Count - 1)
	case "SCORE":
		return strconv.Itoa((scattered*31 + c.Number) % d.Elements)
	case "UPTO":
		return strconv.Itoa(c.Used + c.Count - 1)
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
			if !yield(d.add(key, i)) {
				return
			}
		}
	}
}

// add returns the command that adds element i to a collection.
func (d *Data) add(key string, i int) []string {
	switch member := d.member(i); d.Type {
	case "list":
		return []string{"RPUSH", key, member}
	case "set":
		return []string{"SADD", key, member}
	case "zset":
		return []string{"ZADD", key, strconv.Itoa(i), member}
	case "hll":
		return []string{"PFADD", key, member}
	case "geo":
		return []string{"GEOADD", key, fmt.Sprint(13 + float64(i)/1e4), "38", member}
	case "stream":
		return []string{"XADD", key, member, "field", d.Value}
	default:
		return []string{"HSET", key, member, d.Value}
	}
}
