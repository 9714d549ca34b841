package wire

import (
	"slices"
	"strings"
	"time"
)

// A Command is one of the Redis commands that the simulator models.
type Command uint8

// The commands. Their order matters: application commands come first, and the topology
// queries are consecutive.
const (
	GET Command = iota
	SET
	INCR
	DECR
	DEL
	LPUSH
	MGET
	MSET
	EVAL // a script that reads and writes each of its keys
	HGET
	HSET
	HGETALL // also models other reads of a whole collection, such as SMEMBERS
	UNLINK  // like DEL, but frees collections in a background thread
	EXPIRE
	SETEX // also models SET with EX
	LPOP  // also models other removals from a list
	HDEL  // also models removals from other collections
	RENAME
	PING
	PUBLISH  // delivered to subscribers on every node
	SPUBLISH // delivered only within the shard that owns the channel's slot
	SMOVE    // also models other commands that move elements between keys
	ZINCRBY

	// Commands that client libraries send to discover the topology and to open
	// connections.
	ClusterSlots  // CLUSTER SLOTS
	ClusterShards // CLUSTER SHARDS
	ClusterNodes  // CLUSTER NODES
	ClusterInfo   // CLUSTER INFO
	InfoReplica   // INFO replication, sent to a replica
	HELLO         // the first command on a new connection; includes AUTH

	// Messages from nodes, and commands sent by administrative tools.
	INVALIDATE        // not a command: the push message that invalidates a key in a client-side cache
	SETSLOT           // CLUSTER SETSLOT
	ADDSLOTS          // CLUSTER ADDSLOTS
	DELSLOTS          // CLUSTER DELSLOTS
	BUMPEPOCH         // CLUSTER BUMPEPOCH
	GETKEYSINSLOT     // CLUSTER GETKEYSINSLOT
	COUNTKEYSINSLOT   // CLUSTER COUNTKEYSINSLOT
	MIGRATESLOTS      // CLUSTER MIGRATESLOTS: starts an atomic migration at the source
	MIGRATIONIMPORT   // CLUSTER MIGRATION IMPORT: starts an atomic migration at the target
	GETSLOTMIGRATIONS // CLUSTER GETSLOTMIGRATIONS, or CLUSTER MIGRATION STATUS
	SYNCSLOTS         // CLUSTER SYNCSLOTS: sent between the nodes of an atomic migration
	MIGRATE           // sends keys to another node and blocks until it has stored them
	RESTORE           // RESTORE-ASKING: stores one key sent by MIGRATE
	NumCommands       // the number of commands
)

// A flag is a property of a command. Flags that also appear in COMMAND INFO have the same
// names as there.
type flag uint16

const (
	readonly   flag = 1 << iota
	write           // may modify data
	denyoom         // may increase memory use
	admin           // sent only by administrative tools and nodes
	pubsub          // publishes a message
	keyed           // takes keys, or a sharded channel
	multiKey        // accepts several keys, which must all be in one slot
	slotRouted      // has no keys, but clients still route it by slot
	readsAll        // reads every element of a collection
	setsTTL         // can set a TTL
	deletes         // deletes its keys
	overwrites      // replaces its keys regardless of their previous values
	resizes         // changes the length of a collection
)

// What most commands that read or write a key are.
const (
	// Common combinations of flags.
	reads  = keyed | readonly
	writes = keyed | write | denyoom
)

// A commandInfo describes one command.
type commandInfo struct {
	name      string
	flags     flag
	valueType string // the value type it works on: a TYPE name, "any", or "" if not applicable
	sizes     sizes
	cost      Cost
}

// sizes describes a command's size on the wire, excluding its name and keys.
type sizes struct {
	requestValues int64 // values per key in the request: 0 or 1
	replyValues   int64 // values per key in the reply: 0 or 1
	replyBytes    int64 // bytes in the reply, excluding values
	extraBytes    int64 // bytes of other arguments, such as a 10-byte field name, a TTL or a script digest
}

// Common size profiles.
var (
	getsValue  = sizes{replyValues: 1}
	setsValue  = sizes{requestValues: 1, replyBytes: statusBytes}
	getsStatus = sizes{replyBytes: statusBytes}

	getsField           = sizes{replyValues: 1, extraBytes: 17}
	setsField           = sizes{requestValues: 1, replyBytes: statusBytes, extraBytes: 17}
	takesMember         = sizes{replyBytes: statusBytes, extraBytes: 17}
	takesMemberAndScore = sizes{replyBytes: statusBytes, extraBytes: 34}
	takesTTL            = sizes{replyBytes: statusBytes, extraBytes: 11}
	setsValueAndTTL     = sizes{requestValues: 1, replyBytes: statusBytes, extraBytes: 19}
	runsScript          = sizes{requestValues: 1, replyBytes: statusBytes, extraBytes: 54}
)

// commands describes every Command. To add a command, add a constant and a row here, and
// list it in Families so that it is recognized in recorded traffic.
//
// Costs are for Redis 7.0.15 on one 2.6 GHz core, and are fitted to these measurements:
//
//   - Data commands: server CPU time per command under redis-benchmark
//     (sim/cost/testdata/redis-7.0.15/bench_single.csv). MGET and MSET were measured
//     only with ten keys; their cost beyond a GET or SET is split among the other nine.
//   - MIGRATE and RESTORE: slot migrations by redis-cli
//     (sim/cluster/testdata/redis-7.0.15/migration_speed.csv).
//   - PUBLISH: clusters of 1 to 16 nodes (sim/cost/testdata/publish.csv).
//   - CLUSTER SLOTS, SHARDS and NODES: 1 to 200 primaries with up to 16,384 slot ranges
//     (sim/cost/testdata/topology.csv).
//
// The remaining costs are estimates based on similar commands:
//
//   - DECR is based on INCR, and DEL and PING on GET.
//   - LPOP, HDEL, RENAME and SMOVE are based on LPUSH, HSET and MSET, without the values.
//   - HGET, HSET, EXPIRE and SETEX are based on their time per call relative to GET and SET.
//   - ZINCRBY is based on its time per call relative to INCR, for a set of 1,000 members.
//   - EVAL costs an MSET and an MGET of its keys, plus 4 µs for the interpreter.
var commands = [NumCommands]commandInfo{
	GET:      {"GET", reads, "string", getsValue, Cost{Base: 540, Byte: 240}},
	SET:      {"SET", writes | overwrites, "string", setsValue, Cost{Base: 740, Byte: 470}},
	INCR:     {"INCR", writes, "string", getsStatus, Cost{Base: 540}},
	DECR:     {"DECR", writes, "string", getsStatus, Cost{Base: 540}},
	DEL:      {"DEL", keyed | write | multiKey | deletes, "any", getsStatus, Cost{Base: 540, Key: 200}},
	LPUSH:    {"LPUSH", writes | resizes, "list", setsValue, Cost{Base: 560, Byte: 810}},
	MGET:     {"MGET", reads | multiKey, "string", getsValue, Cost{Base: 540, Key: 255, Byte: 630}},
	MSET:     {"MSET", writes | multiKey | overwrites, "string", setsValue, Cost{Base: 740, Key: 420, Byte: 790}},
	EVAL:     {"EVAL", writes | multiKey | setsTTL, "", runsScript, Cost{Base: 4740, Key: 675, Byte: 790}},
	HGET:     {"HGET", reads, "hash", getsField, Cost{Base: 650, Byte: 240}},
	HSET:     {"HSET", writes, "hash", setsField, Cost{Base: 740, Byte: 470}},
	HGETALL:  {"HGETALL", reads | readsAll, "any", getsValue, Cost{Base: 650, Byte: 60}},
	UNLINK:   {"UNLINK", keyed | write | multiKey | deletes, "any", getsStatus, Cost{Base: 540, Key: 200}},
	EXPIRE:   {"EXPIRE", keyed | write | setsTTL, "any", takesTTL, Cost{Base: 1200}},
	SETEX:    {"SETEX", writes | setsTTL | overwrites, "string", setsValueAndTTL, Cost{Base: 1150, Byte: 470}},
	LPOP:     {"LPOP", keyed | write | resizes, "list", getsValue, Cost{Base: 560, Byte: 240}},
	HDEL:     {"HDEL", keyed | write | resizes, "hash", takesMember, Cost{Base: 740}},
	RENAME:   {"RENAME", keyed | write | multiKey, "any", getsStatus, Cost{Base: 740, Key: 420}},
	SMOVE:    {"SMOVE", keyed | write | multiKey | resizes, "set", takesMember, Cost{Base: 740, Key: 420}},
	ZINCRBY:  {"ZINCRBY", writes, "zset", takesMemberAndScore, Cost{Base: 1850}},
	PING:     {"PING", readonly, "", getsStatus, Cost{Base: 350}},
	PUBLISH:  {"PUBLISH", pubsub | slotRouted, "", setsValue, Cost{Base: 800}},
	SPUBLISH: {"SPUBLISH", pubsub | keyed, "", setsValue, Cost{Base: 800}},

	ClusterSlots:  {"CLUSTER SLOTS", readonly, "", sizes{}, Cost{Base: 8000, Byte: 2000, Scan: 16000}},
	ClusterShards: {"CLUSTER SHARDS", readonly, "", sizes{}, Cost{Base: 8000, Byte: 5000, Scan: 16000}},
	ClusterNodes:  {"CLUSTER NODES", readonly | admin, "", sizes{}, Cost{Base: 3000, Byte: 4800, Scan: 22000}},
	ClusterInfo:   {"CLUSTER INFO", readonly, "", sizes{}, Cost{Base: 29925}}, // 30 µs including the reply
	InfoReplica:   {"INFO", readonly, "", sizes{}, Cost{Base: 10000}},
	HELLO:         {"HELLO", readonly, "", sizes{replyBytes: 20 * statusBytes}, Cost{Base: 1500}},

	INVALIDATE:        {"invalidate", admin, "", sizes{replyBytes: InvalidationBytes}, Cost{}},
	ADDSLOTS:          {"CLUSTER ADDSLOTS", admin, "", getsStatus, Cost{}},
	DELSLOTS:          {"CLUSTER DELSLOTS", admin, "", getsStatus, Cost{}},
	BUMPEPOCH:         {"CLUSTER BUMPEPOCH", admin, "", getsStatus, Cost{}},
	SETSLOT:           {"CLUSTER SETSLOT", admin, "", getsStatus, Cost{Base: 5000}},
	GETKEYSINSLOT:     {"CLUSTER GETKEYSINSLOT", admin, "", sizes{replyBytes: KeyBytes}, Cost{Base: 1000, Key: 100}},
	COUNTKEYSINSLOT:   {"CLUSTER COUNTKEYSINSLOT", admin, "", getsStatus, Cost{Base: 600}},
	MIGRATESLOTS:      {"CLUSTER MIGRATESLOTS", admin, "", getsStatus, Cost{}},
	MIGRATIONIMPORT:   {"CLUSTER MIGRATION", admin, "", getsStatus, Cost{}},
	GETSLOTMIGRATIONS: {"CLUSTER GETSLOTMIGRATIONS", admin, "", sizes{replyBytes: 20 * statusBytes}, Cost{}},
	SYNCSLOTS:         {"CLUSTER SYNCSLOTS", admin, "", setsValue, Cost{}},
	MIGRATE:           {"MIGRATE", keyed | write | admin, "any", getsStatus, Cost{Base: 3000, Key: 1500, Byte: 200}},
	RESTORE:           {"RESTORE-ASKING", writes | admin, "any", setsValue, Cost{Base: 1100, Byte: 3000}},
}

// A Cost is the CPU time needed to parse and execute a command.
type Cost struct {
	Base time.Duration // for a command with one key
	Key  time.Duration // for each additional key
	Byte int64         // picoseconds per byte of the values or of a topology reply
	Scan time.Duration // for each pass over all slots in CLUSTER SLOTS, SHARDS and NODES
}

// Of returns the mean CPU time of request m.
func (c *Cost) Of(m *Message) time.Duration {
	d := c.Base
	if m.Keys > 1 {
		d += time.Duration(m.Keys-1) * c.Key
	}
	if c.Byte > 0 {
		d += time.Duration(c.Byte * int64(m.Keys) * m.Size / 1000)
	}
	return d
}

// is reports whether c has any of the flags in mask.
func (c Command) is(mask flag) bool { return commands[c].flags&mask != 0 }

// String returns the name of the command.
func (c Command) String() string { return commands[c].name }

// Writes reports whether c may modify data, and so must run on a primary.
func (c Command) Writes() bool { return c.is(write) }

// Kind returns WriteOp if c may modify data, and ReadOp otherwise.
func (c Command) Kind() OpKind {
	if c.Writes() {
		return WriteOp
	}
	return ReadOp
}

// IsMultiKey reports whether c accepts several keys, which must all be in one slot.
func (c Command) IsMultiKey() bool { return c.is(multiKey) }

// DenyOOM reports whether c may increase memory use, so that a node rejects it when it is
// out of memory (CMD_DENYOOM).
func (c Command) DenyOOM() bool { return c.is(denyoom) }

// ReadsAll reports whether c reads every element of a collection.
func (c Command) ReadsAll() bool { return c.is(readsAll) }

// CarriesValues reports whether the request or the reply contains values.
func (c Command) CarriesValues() bool {
	return commands[c].sizes.requestValues+commands[c].sizes.replyValues > 0
}

// SetsTTL reports whether c can set a TTL. It is false for SET, whose EX option is modeled
// as SETEX.
func (c Command) SetsTTL() bool { return c.is(setsTTL) }

// Deletes reports whether c deletes its keys.
func (c Command) Deletes() bool { return c.is(deletes) }

// Overwrites reports whether c replaces its keys regardless of their previous values.
func (c Command) Overwrites() bool { return c.is(overwrites) }

// Resizes reports whether c changes the length of a collection.
func (c Command) Resizes() bool { return c.is(resizes) }

// AppliesTo reports whether c works on values of the given type, named as by the TYPE
// command. Redis rejects other types with WRONGTYPE.
func (c Command) AppliesTo(valueType string) bool {
	return commands[c].valueType == valueType || commands[c].valueType == "any"
}

// Cost returns the CPU cost of c in Redis 7.0.15.
func (c Command) Cost() Cost { return commands[c].cost }

// HasKeys reports whether c takes keys. Commands without keys are never redirected.
func (c Command) HasKeys() bool { return c.is(keyed) }

// RoutedBySlot reports whether clients send c to the owner of a slot. This holds for commands
// with keys and for PUBLISH, which clients route by channel even though any node accepts
// it.
func (c Command) RoutedBySlot() bool { return c.is(keyed | slotRouted) }

// Publishes reports whether c publishes a message to a channel.
func (c Command) Publishes() bool { return c.is(pubsub) }

// IsTopologyQuery reports whether c is a query that client libraries use to discover the
// topology.
func (c Command) IsTopologyQuery() bool { return c-ClusterSlots <= InfoReplica-ClusterSlots }

// IsAdmin reports whether c is sent only by administrative tools or by nodes.
func (c Command) IsAdmin() bool { return c.is(admin) }

// ParseCommand returns the command with the given name, ignoring case. For a member of
// one of the [Families], it returns the command that models it.
func ParseCommand(name string) (Command, bool) {
	for c, info := range commands {
		if strings.EqualFold(info.name, name) {
			return Command(c), true
		}
	}
	for _, f := range Families {
		if slices.Contains(strings.Fields(f.Names), strings.ToLower(name)) {
			return f.As, true
		}
	}
	return 0, false
}
