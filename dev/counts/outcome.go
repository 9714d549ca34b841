package main

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// An outcome holds what a real or a simulated cluster has counted in one case.
type outcome struct {
	// Commands includes those inside scripts and transactions, but not those that a replica gets from its primary.
	Commands    [nodes]int64            `json:"commands"`
	Errors      map[string][nodes]int64 `json:"errors,omitempty"` // by class, such as CROSSSLOT
	Request     int64                   `json:"request"`          // bytes from clients
	Reply       int64                   `json:"reply"`            // bytes to clients
	Replication int64                   `json:"replication"`      // bytes in the streams of the primaries
	Hits        int64                   `json:"hits"`
	Misses      int64                   `json:"misses"`
	Keys        int64                   `json:"keys"`   // on the primaries at the end
	Memory      int64                   `json:"memory"` // bytes that those keys use
}

// An info is a reply to INFO. Of a line with several values, such as "cmdstat_get" or "db0", it holds the first.
type info map[string]int64

func parseInfo(text string) info {
	fields := info{}
	for line := range strings.FieldsSeq(text) {
		name, value, _ := strings.Cut(line, ":")
		value, _, _ = strings.Cut(value[strings.Index(value, "=")+1:], ",")
		if n, err := strconv.ParseInt(value, 10, 64); err == nil {
			fields[name] = n
		}
	}
	return fields
}

// uncounted lists the commands of the tester and of replication, and the brackets of a transaction.
const uncounted = "config|resetstat info replconf multi exec"

// addInfo adds the counts that real and simulated nodes report in the same way. Reads lists the commands that a real
// replica serves.
func (o *outcome) addInfo(node int, fields info, reads []command) {
	for field, n := range fields {
		name, isCommand := strings.CutPrefix(field, "cmdstat_")
		if c := command(name); isCommand && !c.isIn(uncounted) && (node < primaries || slices.Contains(reads, c)) {
			o.Commands[node] += n
		}
		if class, ok := strings.CutPrefix(field, "errorstat_"); ok {
			if o.Errors == nil {
				o.Errors = map[string][nodes]int64{}
			}
			byNode := o.Errors[class]
			byNode[node] = n
			o.Errors[class] = byNode
		}
	}
	if o.Commands[node] > 0 { // An idle replica still looks up keys for writes such as SUNIONSTORE.
		o.Hits += fields["keyspace_hits"]
		o.Misses += fields["keyspace_misses"]
	}
	if node < primaries {
		o.Keys += fields["db0"]
		o.Replication += fields["master_repl_offset"]
	}
}

// tolerance is the percentage of a real count by which a simulated one may differ.
const tolerance = 15

const pingBytes = int64(len("*1\r\n$4\r\nping\r\n"))

// A kind is a kind of count, which is judged on its own.
type kind struct {
	name   string
	noise  int64 // timing can change a count by this much, however small it is
	values func(*outcome) map[string][]int64
}

func unnamed(values ...int64) map[string][]int64 { return map[string][]int64{"": values} }

var kinds = []kind{
	{"commands", 0, func(o *outcome) map[string][]int64 { return unnamed(o.Commands[:]...) }},
	{"errors", 0, func(o *outcome) map[string][]int64 {
		byClass := map[string][]int64{}
		for class, byNode := range o.Errors {
			byClass[class] = byNode[:]
		}
		return byClass
	}},
	{"request", 0, func(o *outcome) map[string][]int64 { return unnamed(o.Request) }},
	{"reply", 0, func(o *outcome) map[string][]int64 { return unnamed(o.Reply) }},
	// A simulated primary pings its replica every 10 s.
	{"replication", primaries * pingBytes, func(o *outcome) map[string][]int64 { return unnamed(o.Replication) }},
	// A read can overtake the write that creates its key.
	{"hits", 2, func(o *outcome) map[string][]int64 { return unnamed(o.Hits, o.Misses) }},
	{"keys", 0, func(o *outcome) map[string][]int64 { return unnamed(o.Keys) }},
	// A server shrinks an empty hash table only now and then.
	{"memory", 1024, func(o *outcome) map[string][]int64 { return unnamed(o.Memory) }},
}

// occursIn reports whether o has any count of kind k.
func (k kind) occursIn(o *outcome) bool {
	for _, values := range k.values(o) {
		if slices.Max(values) > k.noise {
			return true
		}
	}
	return false
}

// agrees reports whether each count of kind k is within the tolerance of the real one.
func (k kind) agrees(actual, simulated *outcome) bool {
	isClose := func(want, got int64) bool { return max(got-want, want-got) <= max(k.noise, want*tolerance/100) }
	areClose := func(want, got []int64) bool { return slices.EqualFunc(want, got, isClose) }
	return maps.EqualFunc(k.values(actual), k.values(simulated), areClose)
}

// format returns the counts of kind k in o, such as "CROSSSLOT:3/2/4/0/0/0".
func (k kind) format(o *outcome) string {
	text := strings.NewReplacer("map[]", "none", "map[:", "", "map", "", "] ", ",", "[", "", "]", "", " ", "/")
	return text.Replace(fmt.Sprint(k.values(o)))
}
