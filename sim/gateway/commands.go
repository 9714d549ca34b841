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
	arity   int            // number of words, including the name; -n means at least n
	prepare func(*request) // chooses the simulated command and the way to compute the reply
	flags   flags
}

// flags holds the properties of a command.
type flags uint8

const (
	keyed  flags = 1 << iota // its first argument is a key
	action                   // see Action
)

// commands holds the supported commands, named as in INFO commandstats. One that the model
// lacks travels as a command of similar cost, which is PING by default.
var commands = map[string]command{
	"get":             {2, get, keyed},
	"mget":            {-2, mget, keyed},
	"set":             {-3, set, keyed},
	"incr":            {2, incr, keyed},
	"del":             {-2, countKeys, keyed | action},
	"unlink":          {-2, countKeys, keyed | action},
	"exists":          {-2, countKeys, keyed},
	"type":            {2, keyType, keyed},
	"ttl":             {2, ttl, keyed},
	"strlen":          {2, length, keyed},
	"hlen":            {2, length, keyed},
	"llen":            {2, length, keyed},
	"scard":           {2, length, keyed},
	"zcard":           {2, length, keyed},
	"xlen":            {2, length, keyed},
	"memory|usage":    {-3, memoryUsage, keyed},
	"object|freq":     {3, objectFreq, keyed},
	"object|encoding": {3, objectEncoding, keyed},
	"dbsize":          {1, dbsize, 0},
	"scan":            {-2, scan, 0},

	"ping":           {-1, ping, 0},
	"echo":           {2, ping, 0},
	"select":         {2, selectDB, 0},
	"asking":         {1, func(r *request) { r.conn.asking = true }, 0},
	"readonly":       {1, func(r *request) { r.conn.readonly = true }, 0},
	"readwrite":      {1, func(r *request) { r.conn.readonly = false }, 0},
	"client|setname": {3, func(r *request) { r.conn.name = r.args[2] }, 0},
	"client|getname": {2, clientName, 0},
	"client|setinfo": {4, func(*request) {}, 0},
	"client|id":      {2, func(r *request) { r.finish = func() any { return int64(r.clientID) } }, 0},
	"client|list":    {-2, clientList, 0},
	"hello":          {-1, hello, 0},
	"command":        {1, func(r *request) { r.reply = r.g.commandInfo }, 0},
	"multi":          {1, func(r *request) { r.conn.inMulti = true }, 0},
	"exec":           {1, withoutMulti, 0},
	"discard":        {1, withoutMulti, 0},

	"info":       {-1, info, 0},
	"role":       {1, func(r *request) { r.execute = func(sim.Time) any { return r.node.Role() } }, 0},
	"time":       {1, func(r *request) { r.execute = func(at sim.Time) any { return r.node.Time(at) } }, 0},
	"monitor":    {1, monitor, action},
	"config|get": {-3, configGet, 0},
	"config|set": {4, configSet, action},
	"config|resetstat": {2, func(r *request) {
		r.execute = func(sim.Time) any { r.node.ResetStats(); return resp.OK }
	}, action},
	"slowlog|get": {-2, slowlogGet, 0},
	"slowlog|len": {2, func(r *request) {
		r.execute = func(sim.Time) any { return int64(len(r.node.Slowlog(-1))) }
	}, 0},
	"slowlog|reset": {2, func(r *request) {
		r.execute = func(sim.Time) any { r.node.ResetSlowlog(); return resp.OK }
	}, 0},

	"latency|histogram": {-2, func(r *request) {
		r.execute = func(sim.Time) any { return r.node.LatencyHistogram(lowercase(r.args[2:])...) }
	}, 0},
	"latency|doctor": {2, func(r *request) {
		r.execute = func(at sim.Time) any { return r.node.LatencyDoctor(at) }
	}, 0},
	"latency|latest": {2, func(r *request) {
		r.execute = func(sim.Time) any { return r.node.LatencyLatest() }
	}, 0},
	"latency|history": {3, func(r *request) {
		r.execute = func(sim.Time) any { return r.node.LatencyHistory(r.args[2]) }
	}, 0},
	"latency|reset": {-2, func(r *request) {
		r.execute = func(sim.Time) any { return r.node.ResetLatency(lowercase(r.args[2:])...) }
	}, 0},

	"cluster|info":            {2, topology, 0},
	"cluster|nodes":           {2, topology, 0},
	"cluster|slots":           {2, topology, 0},
	"cluster|shards":          {2, topology, 0},
	"cluster|myid":            {2, func(r *request) { r.reply = r.g.nodeID(r.conn.node) }, 0},
	"cluster|keyslot":         {3, keyslot, 0},
	"cluster|slot-stats":      {-4, slotStats, 0},
	"cluster|countkeysinslot": {3, countKeysInSlot, 0},
	"cluster|getkeysinslot":   {4, getKeysInSlot, 0},
	"cluster|setslot":         {-4, setSlot, action},
	"cluster|addslots":        {3, assignSlot, action},
	"cluster|delslots":        {3, assignSlot, action},
	"cluster|bumpepoch":       {2, bumpEpoch, action},
	"cluster|failover":        {-2, failover, action},
	"migrate":                 {-6, migrate, action},
}

// Commands returns the names of the supported commands, such as "CLUSTER NODES", in order.
func Commands() (names []string) {
	for _, name := range slices.Sorted(maps.Keys(commands)) {
		names = append(names, displayName(name))
	}
	return names
}

// commandInfo returns the reply to COMMAND, from which client libraries learn where a command has its keys.
func commandInfo(version string) (reply []any) {
	subcommands := map[string][]any{} // by the name of the command
	for _, name := range slices.Sorted(maps.Keys(commands)) {
		if !isInVersion(name, version) {
			continue
		}
		if container, _, isSubcommand := strings.Cut(name, "|"); isSubcommand {
			subcommands[container] = append(subcommands[container], commands[name].info(name, nil))
		} else {
			reply = append(reply, commands[name].info(name, nil))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(subcommands)) {
		reply = append(reply, command{arity: -2}.info(name, subcommands[name]))
	}
	return reply
}

// info returns the entry of c in the reply to COMMAND, without flags, ACL categories, tips and key specifications.
func (c command) info(name string, subcommands []any) []any {
	var first, last, step int64
	if c.flags&keyed != 0 {
		first = int64(1 + strings.Count(name, "|"))
		last, step = first, 1
		if simulated, known := wire.ParseCommand(name); known && simulated.IsMultiKey() {
			last = -1
		}
	}
	none := []any{}
	return []any{name, int64(c.arity), none, first, last, step, none, none, none, subcommands}
}

// isInVersion reports whether the given server version has the named command. Commands that have no row in the
// table of package wire count as present.
func isInVersion(name, version string) bool {
	c, known := wire.ParseCommand(displayName(name))
	return !known || c.Since().Includes(version)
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

// lookup returns the name of the command in args, the number of arguments that spell the name, and whether the
// command is supported.
func lookup(args []string) (name string, words int, known bool) {
	name, words = strings.ToLower(args[0]), 1
	containers := []string{"client", "cluster", "command", "config", "latency", "memory", "object", "slowlog"}
	if slices.Contains(containers, name) && len(args) > 1 {
		name, words = name+"|"+strings.ToLower(args[1]), 2
	}
	_, known = commands[name]
	return name, words, known && !strings.Contains(args[0], "|")
}

// prepare looks up the command and checks the number of its arguments.
func (r *request) prepare() {
	name, _, known := lookup(r.args)
	c := commands[name]
	switch {
	case !known:
		r.unknown(name)
	case !isInVersion(name, r.g.cl.Config.Version):
		r.fail("ERR unknown command '%s': %s does not have it", displayName(name), r.g.cl.Config.Version)
	case len(r.args) != c.arity && (c.arity > 0 || len(r.args) < -c.arity):
		r.fail("ERR wrong number of arguments for '%s' command", name)
	default:
		r.name = name
		c.prepare(r)
	}
}

// unknown answers a command that is not in the table. For a command that has subcommands, such as LATENCY, both
// the error and HELP list the supported ones.
func (r *request) unknown(name string) {
	container, subcommand, _ := strings.Cut(name, "|")
	var supported []string
	for _, other := range slices.Sorted(maps.Keys(commands)) {
		if strings.HasPrefix(other, container+"|") && isInVersion(other, r.g.cl.Config.Version) {
			supported = append(supported, displayName(other))
		}
	}
	switch {
	case len(supported) == 0:
		r.fail("ERR unknown command %.60s: the simulator supports inspection and operator commands, "+
			"and simple reads and writes. See 'simulate serve --help'", resp.Quote(displayName(name)))
	case subcommand == "help":
		lines := []any{resp.Status("The simulator supports:")}
		for _, line := range supported {
			lines = append(lines, resp.Status(line))
		}
		r.reply = lines
	default:
		r.fail("ERR unknown command %.60s: the simulator supports %s", resp.Quote(displayName(name)),
			strings.Join(supported, ", "))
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

func withoutMulti(r *request) { r.fail("ERR %s without MULTI", displayName(r.name)) }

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

// settableParameters are the parameters that [configSet] supports.
var settableParameters = []string{
	"maxmemory-policy", "slowlog-log-slower-than", "latency-monitor-threshold", "cluster-slot-stats-enabled",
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
	case words[0] == "latency-monitor-threshold":
		if millis, ok := r.integer(words[1], 0, 1<<31-1); ok {
			r.execute = func(sim.Time) any {
				r.node.SetLatencyThreshold(time.Duration(millis) * time.Millisecond)
				return resp.OK
			}
		}
	case words[0] == "cluster-slot-stats-enabled" && r.node.Shared().Behavior.SlotStats &&
		(words[1] == "yes" || words[1] == "no"):
		r.execute = func(sim.Time) any { r.node.SetSlotStatsEnabled(words[1] == "yes"); return resp.OK }
	default:
		r.fail("ERR the simulator can set only maxmemory-policy, slowlog-log-slower-than, latency-monitor-threshold " +
			"and, in the versions that have it, cluster-slot-stats-enabled to yes or no")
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
