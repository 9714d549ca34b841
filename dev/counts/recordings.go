package main

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// The generators in this file write recordings. A recording does not show what existed before it, so each creates its
// keys before it reads them.

// record adds an operation to the recording, a millisecond after the previous one.
func (g *generator) record(commands ...[]string) *operation {
	at := time.Duration(len(g.recording)) * time.Millisecond
	g.recording = append(g.recording, operation{at: at, commands: commands})
	g.duration = max(g.duration, at+100*time.Millisecond)
	return &g.recording[len(g.recording)-1]
}

// recordEach adds each command as an operation of its own.
func (g *generator) recordEach(commands ...[]string) {
	for _, args := range commands {
		g.record(args)
	}
}

// recordLine adds a command whose arguments contain no spaces.
func (g *generator) recordLine(format string, args ...any) { g.record(words(format, args...)) }

func words(format string, args ...any) []string { return strings.Fields(fmt.Sprintf(format, args...)) }

// newCall returns a call of c on data of shape s.
func (g *generator) newCall(c command, s shape) call {
	return call{command: c, data: s.data(), count: max(1, g.countFor(c, s)), ttl: time.Hour}
}

func newKeys(pattern string, count int) (all []*key) {
	for i := range count {
		all = append(all, &key{name: fmt.Sprintf(pattern, i)})
	}
	return all
}

// recordCommand records the creation of some keys, and then calls of c on them.
func (g *generator) recordCommand(c command, s shape) {
	if c == "lcs" { // It takes quadratic time.
		s.valueSize = min(s.valueSize, 300)
	}
	g.describe("recording", []command{c}, s)
	pattern := g.pattern()
	if c.has("KEY2", "NEW") && !g.oneIn(4) {
		pattern = "user:{%d}"
	}
	keys, call := newKeys(pattern, min(60, max(3, 600/max(1, s.elements)))), g.newCall(c, s)
	call.grows = g.oneIn(2)
	for _, k := range keys {
		g.recordSetup(&call, k)
	}
	calls := 300
	switch {
	case c.isIn(usesUpKey):
		calls = len(keys) * 2 / 3
	case c.isIn(usesUpElements):
		calls = min(calls, len(keys)*(s.elements*2/3/call.count))
	case c.has("KEY2", "NEW"): // These can take longer than the time between two commands.
		calls = 100
	}
	for i := range calls {
		k := keys[i%len(keys)]
		call.second, call.fresh = k.name+":other", k.name+":result"
		g.record(call.on(k, g.Rand))
	}
}

// recordSetup records the commands that create what c needs for key k.
func (g *generator) recordSetup(c *call, k *key) {
	const perCommand = 20
	if c.isIn("setnx msetnx") {
		return
	}
	g.recordEach(k.fill(&c.data, perCommand)...)
	switch {
	case c.has("KEY2"):
		second := key{name: k.name + ":other", end: k.end / 2} // It shares half of its members with k.
		g.recordEach(second.fill(&c.data, perCommand)...)
	case c.has("unread"):
		g.recordLine("XGROUP CREATE %s unread 0", k.name)
	case c.has("pending"):
		g.recordLine("XGROUP CREATE %s pending 0", k.name)
		g.recordLine("XREADGROUP GROUP pending worker COUNT %d STREAMS %s >", k.end, k.name)
	case c.isIn("persist ttl pttl expiretime pexpiretime"):
		g.recordLine("EXPIRE %s 3600", k.name)
	}
}

// recordCollections records an application that builds collections of one or two types while it reads them.
func (g *generator) recordCollections() {
	for i := range pick(g, 1, 1, 2) {
		commands := parseCommands(pick(g,
			"hset hgetall", "hset hgetall expire", "hset hget", "hset hmget hdel", "hset hkeys",
			"rpush lrange", "lpush lrange ltrim", "rpush llen lpop", "sadd smembers", "sadd sismember srem",
			"zadd zrevrange", "zadd zrange zrem", "zadd zscore", "xadd xrevrange"))
		s := g.shapeFor(commands...)
		g.describe("recording", commands, s)
		nameLen := pick(g, 4, 8, 14, 24)
		var calls []call
		for _, c := range commands {
			call := g.newCall(c, s)
			if s.dataType == "hash" || s.dataType == "stream" {
				call.data.NameLen = nameLen
			}
			calls = append(calls, call)
		}
		g.recordGrowth(newKeys(g.pattern()+strings.Repeat(":b", i), max(1, 600/s.elements)), s.elements, calls)
	}
}

// recordGrowth records the first call until it has added the given number of elements to each key, and now and then
// one of the others.
func (g *generator) recordGrowth(keys []*key, elements int, calls []call) {
	write, repeats := calls[0], pick(g, 0, 0, 1, 3)
	readsAll, withScores := g.oneIn(2), g.oneIn(2)
	if !write.isIn(addsMembers) {
		repeats = 0
	}
	g.summary += fmt.Sprintf(", %d repeats", repeats)
	for round := range elements / write.count * (1 + repeats) {
		write.grows = round%(1+repeats) == 0
		for _, k := range keys {
			g.record(write.on(k, g.Rand))
			if !g.oneIn(2 + repeats) {
				continue
			}
			other := pick(g, calls[1], calls[1], calls[len(calls)-1])
			args := other.on(k, g.Rand)
			if readsAll && other.isIn("lrange zrange") {
				args[3] = "-1"
			}
			if withScores && other.isIn(takesWithScores) {
				args = append(args, "WITHSCORES")
			}
			g.record(args)
		}
	}
}

// recordStrings records strings that grow, change their size or disappear while they are read.
func (g *generator) recordStrings() {
	s, form := g.shapeFor("get"), pick(g, "append get", "setrange get", "set del get", "mset mget")
	g.describe("recording", parseCommands(form), s)
	keys, value := newKeys(g.pattern(), pick(g, 20, 60)), s.data().Value
	option := pick(g, "", "EX 3600")
	for round := range pick(g, 3, 6, 10) {
		if form == "mset mget" {
			g.recordBatches("mset", s, keys)
			g.recordBatches("mget", s, keys)
			continue
		}
		for _, k := range keys {
			switch {
			case form == "append get":
				g.recordLine("APPEND %s %s", k.name, value)
			case form == "setrange get":
				g.recordLine("SETRANGE %s %d %s", k.name, round*len(value), value)
			case round > 0 && g.oneIn(3):
				g.recordLine("DEL %s", k.name)
			default:
				g.recordLine("SET %s %s %s", k.name, value[g.IntN(len(value)*3/4):], option)
			}
		}
		for range keys {
			g.recordLine("GET %s", pick(g, keys...).name)
		}
	}
}

// recordBatches records command c on ten keys at a time.
func (g *generator) recordBatches(c command, s shape, keys []*key) {
	for batch := range slices.Chunk(keys, 10) {
		var calls [][]string
		for _, k := range batch {
			calls = append(calls, g.newCall(c, s).on(k, g.Rand))
		}
		g.record(merge(calls))
	}
}

// recordAtomic records a transaction, or a command on two keys that no library splits. Without a hash tag, that is
// the traffic of a standalone server which a cluster rejects.
func (g *generator) recordAtomic() {
	s, form := g.shapeFor("get"), pick(g, "rename", "smove", "eval", "exec")
	pattern, value := pick(g, "order:%d", "order:{%d}"), s.data().Value
	g.summary = fmt.Sprintf("recording [%s] on %s of %dB", form, pattern, s.valueSize)
	for i, k := range newKeys(pattern, 100) {
		from, to := k.name+":new", k.name+":done"
		switch form {
		case "rename":
			g.recordLine("SET %s %s", from, value)
			g.recordLine("RENAME %s %s", from, to)
		case "smove":
			g.recordLine("SADD %s a%s b%[2]s", from, value[1:])
			g.recordLine("SMOVE %s %s a%s", from, to, value[1:])
		case "eval":
			calls := [][]string{{"SET", from, value}, {"SET", to, value}}
			g.recordEach(calls...)
			source, args := script(calls...)
			g.record(append([]string{"EVAL", source}, args...)).inScript = calls
		case "exec":
			write := []string{"HSET", k.name, "id", strconv.Itoa(i), "payload", value}
			g.record(transaction(write, words("EXPIRE %s 3600", k.name))...)
			g.recordLine("HGETALL %s", k.name)
		}
	}
}

// recordExpiry records reads and writes of keys, two thirds of which have a short TTL.
func (g *generator) recordExpiry(s shape, pattern string, count int) {
	g.describe("recording", "[set-px get]", s)
	keys, value := newKeys(pattern, count), s.data().Value
	for n := range int(activeTime.Milliseconds()) {
		i := n
		if n >= count {
			i = g.IntN(count)
		}
		switch {
		case n >= count && !g.oneIn(8):
			g.recordLine("GET %s", keys[i].name)
		case i%3 == 0:
			g.recordLine("SET %s %s", keys[i].name, value)
		default:
			g.recordLine("SET %s %s PX %d", keys[i].name, value, shortTTL.Milliseconds())
		}
	}
}
