package wire

import (
	"slices"
	"strings"
	"time"
)

// Command is a Redis command that the model knows.
type Command uint8

// The commands.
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
	HGETALL // all elements of a collection; SMEMBERS and LRANGE 0 -1 are alike
	UNLINK  // DEL that leaves the freeing of collections to another thread
	EXPIRE
	SETEX  // SET with EX
	LPOP   // like all that takes elements from a list
	HDEL   // like all that takes some from another collection
	RENAME // the first key's value is the second's from then on
	PING
	PUBLISH  // a message to the subscribers of a channel, wherever they are
	SPUBLISH // the same for a sharded channel: a slot's owner and its replicas alone
	SMOVE    // like all that moves elements from key to key
	ZINCRBY  // a score of a leaderboard

	// Applications send none of those from here on. These are what client libraries learn the
	// cluster from, of which operators' tools send some, too, and open connections with.
	ClusterSlots  // CLUSTER SLOTS
	ClusterShards // CLUSTER SHARDS
	ClusterNodes  // CLUSTER NODES
	ClusterInfo   // CLUSTER INFO
	InfoReplica   // INFO replication, sent to a replica
	HELLO         // the first command on a new connection, with AUTH

	// What operators' tools send, and a node that moves keys to another.
	INVALIDATE        // no command, but what a node tells a client unasked: its copy of a key is old
	SETSLOT           // CLUSTER SETSLOT
	ADDSLOTS          // CLUSTER ADDSLOTS
	DELSLOTS          // CLUSTER DELSLOTS
	BUMPEPOCH         // CLUSTER BUMPEPOCH
	GETKEYSINSLOT     // CLUSTER GETKEYSINSLOT
	COUNTKEYSINSLOT   // CLUSTER COUNTKEYSINSLOT
	MIGRATESLOTS      // CLUSTER MIGRATESLOTS: atomic migration, at the source
	MIGRATIONIMPORT   // CLUSTER MIGRATION IMPORT: the same, at the target
	GETSLOTMIGRATIONS // CLUSTER GETSLOTMIGRATIONS, or CLUSTER MIGRATION STATUS
	SYNCSLOTS         // CLUSTER SYNCSLOTS: what the two nodes tell each other
	MIGRATE           // the node sends keys to another one, and waits until that has them
	RESTORE           // RESTORE-ASKING, with a key and its value
	Commands          // how many there are
)

// A flag is a property of a command. Those that Redis has too (COMMAND INFO) have its names.
type flag uint16

const (
	readonly   flag = 1 << iota
	write           // may change data, so that only a primary executes it
	denyoom         // may need more memory
	admin           // only operators' tools and nodes send it
	pubsub          // a message to the subscribers of a channel
	keyed           // takes keys, or a channel that has a slot like a key
	multi           // takes several keys, which must share a slot
	aimed           // is not keyed, but clients choose the node by a slot all the same
	whole           // reads all elements of a collection
	expires         // can say when its keys expire
	deletes         // deletes its keys
	overwrites      // what there was of its keys does not matter
	resizes         // changes the length of a collection
)

// What most commands that read or write a key are.
const (
	reads  = keyed | readonly
	writes = keyed | write | denyoom
)

// A row is all that the model knows of a command.
type row struct {
	name  string
	flags flag
	of    string // type of the values that it is for; "any": of all; "": of none, or nobody asks
	sizes sizes
	cost  Cost
}

// sizes are what a command takes on the wire, beside its own name and keys.
type sizes struct {
	payload int64 // 1: the request carries a value for each key
	returns int64 // 1: the reply carries a value for each key
	status  int64 // bytes of the reply, beside values
	more    int64 // bytes of further arguments: a field, a member or a score of 10 bytes, a TTL, the digest of a script
}

// What most commands send and get.
var (
	getsValue  = sizes{returns: 1}
	setsValue  = sizes{payload: 1, status: statusBytes}
	getsStatus = sizes{status: statusBytes}

	getsField    = sizes{returns: 1, more: 17}
	setsField    = sizes{payload: 1, status: statusBytes, more: 17}
	namesMember  = sizes{status: statusBytes, more: 17}
	scoresMember = sizes{status: statusBytes, more: 34}
	setsEnd      = sizes{status: statusBytes, more: 11}
	setsWithEnd  = sizes{payload: 1, status: statusBytes, more: 19}
	runsScript   = sizes{payload: 1, status: statusBytes, more: 54}
)

// commands is the table of commands. To add one, add its constant and its row; package recording says which
// commands of recorded traffic run as it.
//
// Costs are those of Redis 7.0.15 on one core of 2.6 GHz, fitted to the server CPU per command of redis-benchmark
// (sim/cost/testdata/redis-7.0.15/bench_single.csv). MGET and MSET were measured with ten keys only: what they
// take beyond a GET and a SET is shared by the other nine. MIGRATE and RESTORE are fitted to moves of a slot by
// redis-cli (sim/cluster/testdata/redis-7.0.15/migration_speed.csv), PUBLISH to clusters of 1 to 16 nodes
// (sim/cost/testdata/publish.csv), CLUSTER SLOTS, SHARDS and NODES to maps of 1 to 200 primaries and up to 16,384
// ranges (sim/cost/testdata/topology.csv). Those that were not measured are set beside similar ones: DECR as INCR,
// DEL and PING as GET, LPOP as LPUSH and HDEL as HSET without the value that comes in, RENAME and SMOVE as an MSET
// without values, HGET, HSET, EXPIRE and SETEX by what one call takes beside one of GET and SET, ZINCRBY by what it
// takes beside INCR, in a set of 1,000 members, EVAL as an MSET and MGET of its keys and 4 µs for the interpreter.
var commands = [Commands]row{
	GET:      {"GET", reads, "string", getsValue, Cost{Base: 540, Byte: 240}},
	SET:      {"SET", writes | overwrites, "string", setsValue, Cost{Base: 740, Byte: 470}},
	INCR:     {"INCR", writes, "string", getsStatus, Cost{Base: 540}},
	DECR:     {"DECR", writes, "string", getsStatus, Cost{Base: 540}},
	DEL:      {"DEL", keyed | write | multi | deletes, "any", getsStatus, Cost{Base: 540, Key: 200}},
	LPUSH:    {"LPUSH", writes | resizes, "list", setsValue, Cost{Base: 560, Byte: 810}},
	MGET:     {"MGET", reads | multi, "string", getsValue, Cost{Base: 540, Key: 255, Byte: 630}},
	MSET:     {"MSET", writes | multi | overwrites, "string", setsValue, Cost{Base: 740, Key: 420, Byte: 790}},
	EVAL:     {"EVAL", writes | multi | expires, "", runsScript, Cost{Base: 4740, Key: 675, Byte: 790}},
	HGET:     {"HGET", reads, "hash", getsField, Cost{Base: 650, Byte: 240}},
	HSET:     {"HSET", writes, "hash", setsField, Cost{Base: 740, Byte: 470}},
	HGETALL:  {"HGETALL", reads | whole, "any", getsValue, Cost{Base: 650, Byte: 60}},
	UNLINK:   {"UNLINK", keyed | write | multi | deletes, "any", getsStatus, Cost{Base: 540, Key: 200}},
	EXPIRE:   {"EXPIRE", keyed | write | expires, "any", setsEnd, Cost{Base: 1200}},
	SETEX:    {"SETEX", writes | expires | overwrites, "string", setsWithEnd, Cost{Base: 1150, Byte: 470}},
	LPOP:     {"LPOP", keyed | write | resizes, "list", getsValue, Cost{Base: 560, Byte: 240}},
	HDEL:     {"HDEL", keyed | write | resizes, "hash", namesMember, Cost{Base: 740}},
	RENAME:   {"RENAME", keyed | write | multi, "any", getsStatus, Cost{Base: 740, Key: 420}},
	SMOVE:    {"SMOVE", keyed | write | multi | resizes, "set", namesMember, Cost{Base: 740, Key: 420}},
	ZINCRBY:  {"ZINCRBY", writes, "zset", scoresMember, Cost{Base: 1850}},
	PING:     {"PING", readonly, "", getsStatus, Cost{Base: 350}},
	PUBLISH:  {"PUBLISH", pubsub | aimed, "", setsValue, Cost{Base: 800}},
	SPUBLISH: {"SPUBLISH", pubsub | keyed, "", setsValue, Cost{Base: 800}},

	ClusterSlots:  {"CLUSTER SLOTS", readonly, "", sizes{}, Cost{Base: 8000, Byte: 2000, Scan: 16000}},
	ClusterShards: {"CLUSTER SHARDS", readonly, "", sizes{}, Cost{Base: 8000, Byte: 5000, Scan: 16000}},
	ClusterNodes:  {"CLUSTER NODES", readonly | admin, "", sizes{}, Cost{Base: 3000, Byte: 4800, Scan: 22000}},
	ClusterInfo:   {"CLUSTER INFO", readonly, "", sizes{}, Cost{Base: 29925}}, // with its answer 30 µs
	InfoReplica:   {"INFO", readonly, "", sizes{}, Cost{Base: 10000}},
	HELLO:         {"HELLO", readonly, "", sizes{status: 20 * statusBytes}, Cost{Base: 1500}},

	INVALIDATE:        {"invalidate", admin, "", sizes{status: InvalidationBytes}, Cost{}},
	ADDSLOTS:          {"CLUSTER ADDSLOTS", admin, "", getsStatus, Cost{}},
	DELSLOTS:          {"CLUSTER DELSLOTS", admin, "", getsStatus, Cost{}},
	BUMPEPOCH:         {"CLUSTER BUMPEPOCH", admin, "", getsStatus, Cost{}},
	SETSLOT:           {"CLUSTER SETSLOT", admin, "", getsStatus, Cost{Base: 5000}},
	GETKEYSINSLOT:     {"CLUSTER GETKEYSINSLOT", admin, "", sizes{status: keyBytes}, Cost{Base: 1000, Key: 100}},
	COUNTKEYSINSLOT:   {"CLUSTER COUNTKEYSINSLOT", admin, "", getsStatus, Cost{Base: 600}},
	MIGRATESLOTS:      {"CLUSTER MIGRATESLOTS", admin, "", getsStatus, Cost{}},
	MIGRATIONIMPORT:   {"CLUSTER MIGRATION", admin, "", getsStatus, Cost{}},
	GETSLOTMIGRATIONS: {"CLUSTER GETSLOTMIGRATIONS", admin, "", sizes{status: 20 * statusBytes}, Cost{}},
	SYNCSLOTS:         {"CLUSTER SYNCSLOTS", admin, "", setsValue, Cost{}},
	MIGRATE:           {"MIGRATE", keyed | write | admin, "any", getsStatus, Cost{Base: 3000, Key: 1500, Byte: 200}},
	RESTORE:           {"RESTORE-ASKING", writes | admin, "any", setsValue, Cost{Base: 1100, Byte: 3000}},
}

// Cost is the cost of parsing and executing one command.
type Cost struct {
	Base time.Duration // with one key
	Key  time.Duration // each further key
	Byte int64         // picoseconds for each byte of a value, or of what is told of the cluster
	Scan time.Duration // CLUSTER SLOTS, SHARDS and NODES: each pass over all slots
}

// Of returns the mean cost of a request.
func (c *Cost) Of(m *Message) time.Duration {
	d := c.Base
	if m.Keys > 1 {
		d += time.Duration(m.Keys-1) * c.Key
	}
	if c.Byte > 0 {
		d += time.Duration(c.Byte * int64(m.Keys) * m.Value / 1000)
	}
	return d
}

// A set is some of the commands: one bit for each.
type set uint64

const _ = 64 - Commands // is no Command if there are too many for a set

// What is asked of every command that is executed is kept in sets, which need no look at the table.
var (
	writing   = with(write)
	takesKeys = with(keyed)
	tools     = with(admin)
	deleting  = with(deletes)
	plain     = with(keyed) &^ with(admin|deletes|pubsub)
)

// with returns the commands that have any of some flags.
func with(any flag) (s set) {
	for c := range commands {
		if commands[c].flags&any != 0 {
			s |= 1 << c
		}
	}
	return s
}

func (s set) has(c Command) bool { return s>>(c&63)&1 != 0 }

// is reports whether c has any of some flags.
func (c Command) is(any flag) bool { return commands[c].flags&any != 0 }

// String returns the command's name as Redis writes it.
func (c Command) String() string { return commands[c].name }

// Writes reports whether c may change data, so that only a primary executes it.
func (c Command) Writes() bool { return writing.has(c) }

// Kind returns whether an operation of this one command reads or writes.
func (c Command) Kind() OpKind { return OpKind(writing >> (c & 63) & 1) }

// Multi reports whether c takes several keys, which must share a slot.
func (c Command) Multi() bool { return c.is(multi) }

// Grows reports whether c may have a node need more memory, so that one whose memory is full refuses it (CMD_DENYOOM).
func (c Command) Grows() bool { return c.is(denyoom) }

// Whole reports whether c reads all of a value that is a collection.
func (c Command) Whole() bool { return c.is(whole) }

// CarriesValues reports whether there are values in c's request or reply.
func (c Command) CarriesValues() bool { return commands[c].sizes.payload+commands[c].sizes.returns > 0 }

// Ends reports whether c can say when its keys end. That SET can too is SETEX here.
func (c Command) Ends() bool { return c.is(expires) }

// Deletes reports whether c deletes its keys.
func (c Command) Deletes() bool { return deleting.has(c) }

// Overwrites reports whether it does not matter to c what there was of its keys.
func (c Command) Overwrites() bool { return c.is(overwrites) }

// Resizes reports whether a collection has another length after c.
func (c Command) Resizes() bool { return c.is(resizes) }

// Suits reports whether c is for values of a type, as TYPE names it: others refuse it (WRONGTYPE).
func (c Command) Suits(kind string) bool { return commands[c].of == kind || commands[c].of == "any" }

// Cost returns what c costs Redis 7.0.15.
func (c Command) Cost() Cost { return commands[c].cost }

// Keyed reports whether c takes keys: one that takes none is never redirected.
func (c Command) Keyed() bool { return takesKeys.has(c) }

// Aimed reports whether clients send c to the owner of a slot: that of its keys
// or, for PUBLISH, of its channel, though every node would take it.
func (c Command) Aimed() bool { return c.is(keyed | aimed) }

// Publishes reports whether c is a message to subscribers.
func (c Command) Publishes() bool { return c.is(pubsub) }

// Surveys reports whether client libraries send c by themselves, to learn the cluster.
func (c Command) Surveys() bool { return c-ClusterSlots <= InfoReplica-ClusterSlots }

// Tool reports whether c is sent by operators' tools or by nodes, and not by applications.
func (c Command) Tool() bool { return tools.has(c) }

// Plain reports whether c does nothing but read or write the value of a key, or of several.
func (c Command) Plain() bool { return plain.has(c) }

// ParseCommand returns the command of a name, in upper or lower case, or what stands for it.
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
