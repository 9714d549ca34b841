package main

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"hotslot/internal/live/bench/loadgen"
	"hotslot/sim/wire"
)

// A command is the lowercase name of a command. The tester takes only its example, its type and its versions from the
// simulator's table, because the other columns are under test.
type command string

// What the tester needs to know in order to write calls that make sense.
const (
	// These add a member that they name, or update it if it exists.
	addsMembers = "geoadd hmset hset hsetex hsetnx sadd zadd"
	// These use up the elements that they name or return.
	usesUpElements = `blmove blmpop blpop brpop brpoplpush bzmpop bzpopmax bzpopmin hdel hgetdel lmove lmpop lpop lrem
		rpop rpoplpush spop srem xack xackdel xdel xdelex xreadgroup zmpop zpopmax zpopmin zrem zremrangebylex
		zremrangebyrank zremrangebyscore`
	// A second call of these on the same key would fail or do nothing.
	usesUpKey = "copy del delex delifeq getdel msetnx persist renamenx unlink"
	// In a mix, these would be the commands of a queue's consumers.
	blocks = "blmove blmpop blpop brpop brpoplpush bzmpop bzpopmax bzpopmin xread xreadgroup"
	// A workload with one of these needs a ttl.
	needsTTL = "expire expireat getex msetex persist pexpire pexpireat psetex setex"
)

// isIn reports whether c is one of the names in list.
func (c command) isIn(list string) bool { return slices.Contains(strings.Fields(list), string(c)) }

// commandsOf returns the commands that have an example and exist in a version, sorted by name.
func commandsOf(version string) (all []command) {
	for c := range wire.NumCommands {
		if _, ok := c.Example(); ok && c.Since().Includes(version) {
			all = append(all, command(strings.ToLower(c.String())))
		}
	}
	slices.Sort(all)
	return all
}

func (c command) example() (wire.Command, wire.Example) {
	row, _ := wire.ParseCommand(string(c))
	example, _ := row.Example()
	return row, example
}

// template returns the words of a call of c.
func (c command) template() loadgen.Template {
	row, example := c.example()
	if c == "zremrangebyscore" { // Unlike the load generator, the tester knows which scores remain.
		return loadgen.NewTemplate(row, example.Args)
	}
	return loadgen.NewTemplate(row, cmp.Or(example.WorkloadArgs, example.Args))
}

// has reports whether the template of c has one of the given words.
func (c command) has(words ...string) bool {
	return slices.ContainsFunc(c.template()[1:], func(word string) bool { return slices.Contains(words, word) })
}

// dataType returns what the keys of c hold: a name from the TYPE command, "hll", "geo" or "counter". It returns ""
// if any type will do.
func (c command) dataType() string {
	row, example := c.example()
	if c.has("COUNTER") {
		return "counter"
	}
	return cmp.Or(example.Data, strings.TrimPrefix(row.ValueType(), "any"))
}

func (c command) takesCount() bool {
	t := c.template()
	return c.has("N", "LAST", "UPTO") || c == "zremrangebylex" || strings.HasSuffix(t[len(t)-1], "}")
}

// fitsMix reports whether a mix can describe the example of c and the data that it needs.
func (c command) fitsMix() bool {
	return !c.has("KEY2", "NEW", "pending", "unread") && !c.isIn(blocks) && c.dataType() != "hll"
}

// fitsRecording reports whether c has a key. A replay skips other commands.
func (c command) fitsRecording() bool { return c.has("KEY", "COUNTER", "NEW") }

// A shape describes the value of a key.
type shape struct {
	dataType  string
	elements  int // 0 for a string
	valueSize int
}

// data returns a value of shape s.
func (s shape) data() loadgen.Data {
	if s.dataType == "counter" {
		return loadgen.Data{Type: "string", Value: "1" + strings.Repeat("0", s.valueSize-1)}
	}
	return loadgen.NewData(s.dataType, s.elements, s.valueSize)
}

// A key tracks the members of a collection, so that a call can name existing or new ones. They are numbered, and
// those in [first, end) exist.
type key struct {
	name       string
	first, end int
}

// fill returns the commands that create k, with up to perCommand elements in each.
func (k *key) fill(d *loadgen.Data, perCommand int) (all [][]string) {
	if d.Type == "string" {
		return slices.Collect(d.Fill(k.name))
	}
	for i := range d.Elements {
		if args := d.Add(k.name, k.end); i%perCommand == 0 || d.Type == "stream" {
			all = append(all, args)
		} else {
			all[len(all)-1] = append(all[len(all)-1], args[2:]...)
		}
		k.end++
	}
	return all
}

// A call holds what is needed to write the arguments of a command.
type call struct {
	command
	data          loadgen.Data
	count         int  // elements to read, add, remove or keep; at least 1
	grows         bool // a write adds new members instead of updating existing ones
	ttl           time.Duration
	second, fresh string // names for KEY2 and NEW
}

// on returns the command for key k, and notes its effect on the members of k.
func (c call) on(k *key, rng *rand.Rand) []string {
	first := k.first + rng.IntN(max(1, k.end-k.first-c.count+1))
	score := rng.IntN(900_000)
	switch {
	case c.grows && c.isIn(addsMembers) || c.has("FRESH", "{FRESH}"):
		first, score = k.end, k.end
		k.end += c.count
	case c.isIn(usesUpElements):
		first = k.first
		k.first = min(k.end, k.first+c.count)
	}
	d, last := &c.data, first+c.count-1
	words := map[string]string{
		"KEY": k.name, "COUNTER": k.name, "KEY2": c.second, "NEW": c.fresh, "VALUE": d.Value, "field": d.Field(),
		"N": strconv.Itoa(c.count), "LAST": strconv.Itoa(c.count - 1),
		"MAX": d.Member(k.first), "[MAX": "[" + d.Member(last), "UPTO": d.Score(last),
		"SECONDS": fmt.Sprint(c.ttl.Seconds()), "MILLISECONDS": fmt.Sprint(c.ttl.Milliseconds()),
	}
	switch c.command { // A server does not replicate a write that changes nothing, as these examples soon would.
	case "setbit":
		words["7"] = strconv.Itoa(8*rng.IntN(len(d.Value)) + 4 + rng.IntN(4))
	case "geoadd":
		words["13.5"] = fmt.Sprintf("13.%04d", rng.IntN(10_000))
	}
	return c.template().ExpandFunc(c.count, func(word string, j int) string {
		switch word {
		case "M", "FRESH":
			return d.Member(first + j)
		case "SCORE":
			return d.Score(score + j)
		}
		return cmp.Or(words[word], word)
	})
}
