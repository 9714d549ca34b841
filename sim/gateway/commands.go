package gateway

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"hotslot/sim"
	"hotslot/sim/keyspace"
	"hotslot/sim/node"
	"hotslot/sim/resp"
	"hotslot/sim/wire"
)

// A command is one row of the command table.
type command struct {
	arity    int            // number of words, including the name; -n means at least n
	prepare  func(*request) // chooses the simulated command and the way to compute the reply
	isAction bool           // see Action
}

// commands holds the supported commands, named as in INFO commandstats. One that the model
// lacks travels as a command of similar cost, which is PING by default.
var commands = map[string]command{
	"get":          {2, get, false},
	"mget":         {-2, mget, false},
	"set":          {-3, set, false},
	"incr":         {2, incr, false},
	"del":          {-2, countKeys, true},
	"unlink":       {-2, countKeys, true},
	"exists":       {-2, countKeys, false},
	"type":         {2, keyType, false},
	"ttl":          {2, ttl, false},
	"strlen":       {2, length, false},
	"hlen":         {2, length, false},
	"llen":         {2, length, false},
	"scard":        {2, length, false},
	"zcard":        {2, length, false},
	"xlen":         {2, length, false},
	"memory|usage": {-3, memoryUsage, false},
	"object|freq":  {3, objectFreq, false},
	"dbsize":       {1, dbsize, false},
	"scan":         {-2, scan, false},

	"ping":           {-1, ping, false},
	"echo":           {2, ping, false},
	"select":         {2, selectDB, false},
	"asking":         {1, func(r *request) { r.conn.asking = true }, false},
	"readonly":       {1, func(r *request) { r.conn.readonly = true }, false},
	"readwrite":      {1, func(r *request) { r.conn.readonly = false }, false},
	"client|setname": {3, func(r *request) { r.conn.name = r.args[2] }, false},
	"client|getname": {2, clientName, false},
	"multi":          {1, func(r *request) { r.conn.inMulti = true }, false},

	"info":        {-1, info, false},
	"monitor":     {1, monitor, true},
	"config|get":  {-3, configGet, false},
	"config|set":  {4, configSet, true},
	"slowlog|get": {-2, slowlogGet, false},
	"slowlog|len": {2, func(r *request) {
		r.execute = func(sim.Time) any { return int64(len(r.node.Slowlog(-1))) }
	}, false},
	"slowlog|reset": {2, func(r *request) {
		r.execute = func(sim.Time) any { r.node.ResetSlowlog(); return resp.OK }
	}, false},

	"latency|histogram": {2, func(r *request) {
		r.execute = func(sim.Time) any { return r.node.LatencyHistogram() }
	}, false},
	// The latency monitor is off, as it is by default.
	"latency|latest": {2, func(r *request) { r.reply = []any{} }, false},

	"cluster|info":            {2, topology, false},
	"cluster|nodes":           {2, topology, false},
	"cluster|slots":           {2, topology, false},
	"cluster|shards":          {2, topology, false},
	"cluster|myid":            {2, func(r *request) { r.reply = r.g.nodeID(r.conn.node) }, false},
	"cluster|keyslot":         {3, keyslot, false},
	"cluster|slot-stats":      {-4, slotStats, false},
	"cluster|countkeysinslot": {3, countKeysInSlot, false},
	"cluster|getkeysinslot":   {4, getKeysInSlot, false},
	"cluster|setslot":         {-4, setSlot, true},
	"cluster|addslots":        {3, assignSlot, true},
	"cluster|delslots":        {3, assignSlot, true},
	"cluster|bumpepoch":       {2, bumpEpoch, true},
	"cluster|failover":        {-2, failover, true},
	"migrate":                 {-6, migrate, true},
}

// Commands returns the names of the supported commands, such as "CLUSTER NODES", in order.
func Commands() (names []string) {
	for _, name := range slices.Sorted(maps.Keys(commands)) {
		names = append(names, displayName(name))
	}
	return names
}

func displayName(name string) string { return strings.ToUpper(strings.ReplaceAll(name, "|", " ")) }

const (
	errSyntax       = resp.Error("ERR syntax error")
	maxPatternBytes = 256
	maxQueued       = 100 // commands in a transaction
)

// submit sends a client's command to its node. Even an invalid command makes the trip, so
// that replies stay in order.
func (g *Gateway) submit(c *conn, args []string) {
	r := g.newRequest(c, args)
	switch name := strings.ToLower(args[0]); {
	case !c.inMulti:
		r.prepare()
	case name == "exec" || name == "discard":
		r.name = name
		if name == "exec" && c.aborted {
			r.fail("EXECABORT Transaction discarded because of previous errors.")
		} else if name == "exec" {
			results := []any{}
			serial := g.serial
			for _, queued := range c.queued {
				part := g.newRequest(c, queued)
				part.results = &results
				part.prepare()
				g.send(part, serial)
			}
			r.finish = func() any { return results }
		}
		c.inMulti, c.aborted, c.queued = false, false, nil
	case name == "cluster" && len(c.queued) < maxQueued: // redis-cli --cluster fix reassigns a slot in a transaction.
		r.reply, c.queued = resp.Status("QUEUED"), append(c.queued, args)
	default:
		c.aborted = true
		r.fail("ERR the simulator supports only CLUSTER commands in a transaction")
	}
	g.send(r, g.serial)
}

func (g *Gateway) newRequest(c *conn, args []string) *request {
	r := &request{g: g, conn: c, node: g.cl.Nodes[c.node], args: args, reply: resp.OK}
	r.Command = wire.PING
	if c.readonly {
		r.Flags |= wire.FlagReadonly
	}
	if c.asking {
		r.Flags, c.asking = r.Flags|wire.FlagAsking, false
	}
	return r
}

// prepare looks up the command and checks the number of its arguments.
func (r *request) prepare() {
	name := strings.ToLower(r.args[0])
	containers := []string{"client", "cluster", "config", "latency", "memory", "object", "slowlog"}
	if slices.Contains(containers, name) && len(r.args) > 1 {
		name += "|" + strings.ToLower(r.args[1])
	}
	c, known := commands[name]
	switch {
	case !known || strings.Contains(r.args[0], "|"):
		r.fail("ERR unknown command %.60s: the simulator supports inspection and operator commands, "+
			"and simple reads and writes. See 'simulate serve --help'", resp.Quote(displayName(name)))
	case len(r.args) != c.arity && (c.arity > 0 || len(r.args) < -c.arity):
		r.fail("ERR wrong number of arguments for '%s' command", name)
	default:
		r.name = name
		c.prepare(r)
	}
}

func (r *request) fail(format string, args ...any) {
	r.reply = resp.Error(fmt.Sprintf(format, args...))
}

// integer parses an argument. If it is not an integer from low to high, the reply is an error.
func (r *request) integer(arg string, low, high int64) (int, bool) {
	n, err := strconv.ParseInt(arg, 10, 64)
	if err != nil || n < low || n > high {
		r.fail("ERR value is not an integer or out of range")
		return 0, false
	}
	return int(n), true
}

func lowercase(args []string) (words []string) {
	for _, arg := range args {
		words = append(words, strings.ToLower(arg[:min(len(arg), maxPatternBytes)]))
	}
	return words
}

// ping implements PING and ECHO.
func ping(r *request) {
	r.reply = resp.Status("PONG")
	if len(r.args) > 1 {
		r.reply = r.args[1]
	}
}

func selectDB(r *request) {
	if r.args[1] != "0" {
		r.fail("ERR SELECT is not allowed in cluster mode")
	}
}

func clientName(r *request) {
	r.reply = nil
	if r.conn.name != "" {
		r.reply = r.conn.name
	}
}

func info(r *request) {
	r.Command = wire.InfoReplica
	r.execute = func(at sim.Time) any { return r.node.InfoSections(at, lowercase(r.args[1:])...) }
}

// monitor attaches a simulated MONITOR client, which slows the node down, and passes on its output.
func monitor(r *request) {
	r.finish = func() any {
		if c, out := r.conn, r.g.out; c.monitor == nil {
			c.monitor = &node.Tap{Until: sim.Never, Line: func(line string) { out.Push(c.id, resp.Status(line)) }}
			r.node.AddTap(c.monitor)
			r.node.AddMonitors(1)
		}
		return resp.OK
	}
}

func configGet(r *request) {
	r.execute = func(sim.Time) any { return r.node.ConfigGet(lowercase(r.args[2:])...) }
}

func configSet(r *request) {
	switch words := lowercase(r.args[2:]); {
	case words[0] == "maxmemory-policy" && slices.Contains(keyspace.Policies(), words[1]):
		r.execute = func(sim.Time) any { r.node.DB().SetPolicy(words[1]); return resp.OK }
	case words[0] == "maxmemory-policy":
		r.fail("ERR maxmemory-policy must be one of: %s", strings.Join(keyspace.Policies(), ", "))
	case words[0] == "slowlog-log-slower-than":
		if micros, ok := r.integer(words[1], -1, 1<<31-1); ok {
			r.execute = func(sim.Time) any {
				r.node.SetSlowlogThreshold(time.Duration(micros) * time.Microsecond)
				return resp.OK
			}
		}
	default:
		r.fail("ERR the simulator can set only maxmemory-policy and slowlog-log-slower-than")
	}
}

func slowlogGet(r *request) {
	count, ok := node.DefaultSlowlogCount, true
	if len(r.args) > 2 {
		count, ok = r.integer(r.args[2], -1, 1<<31-1)
	}
	if ok {
		r.execute = func(sim.Time) any { return r.node.Slowlog(count) }
	}
}
