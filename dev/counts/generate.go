package main

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A generator makes the random choices of one case.
type generator struct {
	*testCase
	*rand.Rand
	isCompact bool // values are small enough for their type's compact encoding
}

// families lists the kinds of random case, with their shares in percent.
var families = []struct {
	name     string
	share    int
	generate func(*generator)
}{
	{"command", 35, (*generator).anyCommand},
	{"mix", 15, (*generator).typicalMix},
	{"batch", 10, (*generator).batch},
	{"script", 7, (*generator).scripted},
	{"shared", 10, (*generator).sharedKeys},
	{"expiry", 5, (*generator).expiry},
	{"collections", 9, (*generator).recordCollections},
	{"strings", 5, (*generator).recordStrings},
	{"atomic", 4, (*generator).recordAtomic},
}

func newRand(name string) *rand.Rand { return rand.New(rand.NewChaCha8(sha256.Sum256([]byte(name)))) }

// sweep returns the names of the cases that try each command of a version alone, such as "hgetall/mix/compact".
func sweep(version string) (names []string) {
	for _, c := range commandsOf(version) {
		if c.fitsMix() {
			names = append(names, string(c)+"/mix/compact", string(c)+"/mix/large")
		}
		if c.fitsRecording() {
			names = append(names, string(c)+"/recording/compact", string(c)+"/recording/large")
		}
	}
	return names
}

// generate returns the case with the given name, which is a seed or a name from [sweep].
func generate(name, version string) (*testCase, error) {
	c := &testCase{name: name, version: version, duration: time.Second, readFrom: "primary", split: "per-slot"}
	g := &generator{testCase: c, Rand: newRand(name)}
	g.isCompact = g.oneIn(2)
	c.seed = 1 + g.IntN(1000)
	c.hasMaxmemory = !g.oneIn(4)
	if g.oneIn(4) {
		c.readFrom = "replica"
	}
	if _, err := strconv.ParseUint(name, 10, 64); err == nil {
		draw := g.IntN(100)
		for _, f := range families {
			if draw -= f.share; draw < 0 {
				c.family = f.name
				f.generate(g)
				break
			}
		}
		return c, nil
	}
	if !slices.Contains(sweep(version), name) {
		return nil, fmt.Errorf("%s has no case %q. Give a seed, or a name such as hgetall/mix/compact", version, name)
	}
	parts := strings.Split(name, "/")
	c.family = "command"
	g.isCompact = parts[2] == "compact"
	g.oneCommand(command(parts[0]), parts[1] == "mix")
	return c, nil
}

func pick[T any](g *generator, choices ...T) T { return choices[g.IntN(len(choices))] }

func (g *generator) oneIn(n int) bool { return g.IntN(n) == 0 }

// describe adds commands and the shape of their data to the summary of the case.
func (g *generator) describe(form string, commands any, s shape) {
	if g.summary != "" {
		g.summary += " + "
	}
	g.summary += fmt.Sprintf("%s %v on %s %dx%dB", form, commands, s.dataType, max(1, s.elements), s.valueSize)
}

// shapeFor chooses the value of the keys that the commands work on.
func (g *generator) shapeFor(commands ...command) shape {
	dataType := ""
	for _, c := range commands {
		dataType = cmp.Or(dataType, c.dataType())
	}
	dataType = cmp.Or(dataType, pick(g, "string", "string", "hash"))
	switch {
	case dataType == "counter":
		return shape{dataType, 0, pick(g, 3, 6)}
	case dataType == "string" && g.isCompact:
		return shape{dataType, 0, pick(g, 16, 24, 36)}
	case dataType == "string":
		return shape{dataType, 0, pick(g, 100, 300, 1000, 2500)}
	case g.isCompact:
		return shape{dataType, pick(g, 12, 20, 50, 100), pick(g, 10, 20, 36, 60)}
	case dataType == "hll":
		return shape{dataType, 2500, pick(g, 10, 36)}
	case g.oneIn(2):
		return shape{dataType, pick(g, 600, 1000, 1500), pick(g, 16, 36, 100)}
	}
	return shape{dataType, pick(g, 50, 100), pick(g, 200, 500)}
}

// keyCount chooses a number of keys that keeps the data small.
func (g *generator) keyCount(s shape) int {
	return min(pick(g, 100, 300, 1000), max(4, pick(g, 2000, 6000)/max(1, s.elements)))
}

func (g *generator) pattern() string {
	return pick(g, "user:%d", "session:%d", "cart:{%d}:items", "{tenant7}:doc:%d", "shop:eu-west:catalog:product:%d:v2")
}

// countFor chooses the count of c, or returns 0 if it takes none.
func (g *generator) countFor(c command, s shape) int {
	switch {
	case !c.takesCount():
		return 0
	case c.isIn("ltrim xtrim"):
		return s.elements / 2
	case c.isIn(usesUpElements):
		return pick(g, 1, 1, 5)
	case strings.Contains(string(c), "range") || strings.Contains(string(c), "scan"):
		return pick(g, 10, 25, 100)
	}
	return pick(g, 1, 3, 10)
}

func parseCommands(list string) (all []command) {
	for name := range strings.FieldsSeq(list) {
		all = append(all, command(name))
	}
	return all
}

// addWorkload adds a workload that runs the commands. The caller sets its kind, keys and rate.
func (g *generator) addWorkload(form string, s shape, commands ...command) *workload {
	w := &workload{shape: s, commands: commands, counts: map[command]int{}}
	for _, c := range commands {
		w.counts[c] = g.countFor(c, s)
	}
	if w.runs(needsTTL) {
		w.ttl = pick(g, time.Hour, 24*time.Hour)
	}
	if w.runs("getrange substr") { // Their examples read 16 bytes.
		w.storedSize, w.valueSize = w.valueSize, 16
	}
	w.withScores = w.runs(takesWithScores) && g.oneIn(2)
	g.workloads = append(g.workloads, w)
	g.describe(form, commands, s)
	return w
}

// addMix adds a workload with a mix of one to three commands.
func (g *generator) addMix(s shape, pattern string, count int, commands ...command) *workload {
	w := g.addWorkload("mix", s, commands...)
	shares := [][]float64{{1}, pick(g, []float64{0.5, 0.5}, []float64{0.2, 0.8}), {0.4, 0.2, 0.4}}[len(commands)-1]
	rate := 400
	for i, c := range commands {
		w.set("mix.%s = %v", c, shares[i])
		if c.isIn(usesUpKey) {
			rate = min(rate, max(20, int(float64(count)/shares[i])))
		}
	}
	g.setKeys(w, "keys", pattern, count, rate)
	return w
}

func (g *generator) setKeys(w *workload, kind, pattern string, count, rate int) {
	w.set("kind = %q\nrate = \"%d/s\"\nkeys = %q", kind, rate, pattern)
	if count > 1 {
		w.set("count = %d\npopularity = %q", count, pick(g, "uniform", "uniform", "zipf(0.99)"))
	}
}

func (g *generator) anyCommand() {
	c := pick(g, commandsOf(g.version)...)
	g.oneCommand(c, !c.fitsRecording() || c.fitsMix() && !g.oneIn(3))
}

func (g *generator) oneCommand(c command, inMix bool) {
	s := g.shapeFor(c)
	if !inMix {
		g.recordCommand(c, s)
		return
	}
	w := g.addMix(s, g.pattern(), g.keyCount(s), c)
	w.grows = c == "hsetnx" || c.isIn(addsMembers) && g.oneIn(2)
	w.startsEmpty = c == "setnx"
}

// typicalMix generates a cache, a counter, a queue, a leaderboard or the like.
func (g *generator) typicalMix() {
	commands := parseCommands(pick(g,
		"set get", "setex get", "set del get", "setex ttl get", "set exists", "incr get", "incr expire", "append get",
		"hset hget", "hset hgetall", "hset expire hgetall", "hset hdel hmget", "hincrby hgetall",
		"lpush rpop", "rpush lrange", "lpush ltrim lrange", "rpush lpop llen",
		"sadd sismember", "sadd smembers", "sadd srem scard", "sadd spop",
		"zadd zrevrange", "zincrby zrevrank zrevrange", "zadd zrem zscore", "zadd zpopmin", "geoadd geosearch",
		"xadd xrange", "xadd xlen xrevrange"))
	s := g.shapeFor(commands...)
	w := g.addMix(s, g.pattern(), g.keyCount(s), commands...)
	if w.runs("xadd") && g.oneIn(2) {
		w.maxLength = s.elements
	}
	if g.oneIn(3) && !w.runs("hincrby zincrby incr") {
		w.startsEmpty, w.elements = true, 0
		g.summary += ", empty at first"
	}
}

// batch generates multi-key operations, which the client splits or the server may reject.
func (g *generator) batch() {
	c := pick[command](g, "mget", "mget", "mget", "mset", "mset", "del", "unlink", "exists", "touch")
	w := g.addWorkload("batch", g.shapeFor("get"), c)
	g.split = pick(g, "per-slot", "per-slot", "per-slot-sequential", "per-node", "none")
	if g.split != "none" {
		g.chunkSize = pick(g, 0, 0, 4)
	}
	pattern := pick(g, g.pattern(), g.pattern(), "{shard-%t}:item:%d", "user:{%d}:%f")
	g.setKeys(w, "batch", pattern, 1000, 60)
	w.set("command = %q\nsize = %d", c, pick(g, 3, 12, 30))
	switch {
	case strings.Contains(pattern, "%t"):
		w.set("tags = 8\nsame_slot = %v", g.oneIn(2))
	case strings.Contains(pattern, "%f"):
		w.set(`fields = ["name", "email", "settings"]`)
	}
	w.startsEmpty = c == "mset" && g.oneIn(2)
	if c == "mset" && g.split != "none" && g.oneIn(3) {
		w.thenExpire, w.ttl = true, time.Hour
	}
	g.summary += ", split " + g.split
}

// scripted generates a script or a transaction on one key or several.
func (g *generator) scripted() {
	list := pick(g, "incr expire", "get set", "hset expire", "hget hset", "lpush ltrim", "zincrby zrevrange",
		"zremrangebyscore zadd zcard", "hgetall expire", "setex")
	commands, form := parseCommands(list), pick(g, "evalsha", "exec")
	s := g.shapeFor(commands...)
	w := g.addWorkload(form, s, commands...)
	w.set(`script = ["%s"]`, strings.ReplaceAll(list, " ", `", "`))
	if !g.oneIn(3) {
		w.set("mix.%s = 1", form)
		g.setKeys(w, "keys", g.pattern(), g.keyCount(s), 300)
		return
	}
	pattern := "{tenant7}:doc:%d"
	if form == "evalsha" && g.oneIn(2) { // Libraries differ in how they refuse a transaction that spans slots.
		pattern = "doc:%d"
	}
	w.set("command = %q\nsize = 3", form)
	g.setKeys(w, "batch", pattern, g.keyCount(s), 100)
	g.summary += ", 3 keys"
}

// sharedKeys generates a writer and a reader whose keys overlap.
func (g *generator) sharedKeys() {
	commands := parseCommands(pick(g, "set get", "set get", "setex get", "del get", "hset hgetall", "rpush lrange",
		"zadd zrevrange"))
	s, pattern := g.shapeFor(commands...), g.pattern()
	count := g.keyCount(s)
	patterns, counts := []string{pattern, pattern}, []int{count, count}
	other := g.IntN(2)
	counts[other] = pick(g, count, count+1, 2*count, max(2, count/10), 1)
	if counts[other] == 1 {
		patterns[other] = fmt.Sprintf(pattern, g.IntN(3))
	}
	startsEmpty := commands[0] != "del" && g.oneIn(2)
	for i, c := range commands {
		own := s
		if c == "set" && counts[0] < counts[1] && g.oneIn(2) {
			own.valueSize *= 10
		}
		if startsEmpty {
			own.elements = 0
		}
		g.addMix(own, patterns[i], counts[i], c).startsEmpty = startsEmpty
	}
	g.summary += fmt.Sprintf(", %d and %d keys", counts[0], counts[1])
}

// Keys with a short TTL are used for activeTime. The run then goes on until a server has deleted them all, so that
// its final state does not depend on when it looks for expired keys.
const (
	shortTTL   = 200 * time.Millisecond
	activeTime = 600 * time.Millisecond
)

// expiry generates keys that expire while they are read.
func (g *generator) expiry() {
	g.expires = true
	g.duration = activeTime + shortTTL + 400*time.Millisecond
	s, pattern, count := g.shapeFor("get"), g.pattern(), pick(g, 30, 100)
	switch g.IntN(3) {
	case 0:
		g.recordExpiry(s, pattern, count)
	case 1:
		g.addMix(s, pattern, count, "psetex", "get").ttl = shortTTL
	default:
		g.addMix(s, pattern, count, "psetex").ttl = shortTTL
		g.addMix(s, pattern, pick(g, count, count+1, 2*count), "get")
	}
	for _, w := range g.workloads {
		w.startsEmpty = true
		w.set(`steps = [{ at = %q, rate = "0/s" }]`, activeTime)
	}
}
