package wire

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"hotslot/sim/versions"
)

// A Command is one of the Redis commands that the simulator models.
//
// It is one byte because [Message] has none to spare. [NumCommands] fails to compile once the table is too long.
type Command uint8

// The commands that the simulator refers to by name. The topology queries must be consecutive.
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
	HGETALL
	UNLINK // like DEL, but frees collections in a background thread
	EXPIRE
	SETEX // also models SET with EX
	LPOP
	HDEL
	RENAME
	PING
	PUBLISH  // delivered to subscribers on every node
	SPUBLISH // delivered only within the shard that owns the channel's slot
	SMOVE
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
	MIGRATE           // sends keys to another node and blocks until that node has stored them
	RESTORE           // RESTORE-ASKING: stores one key sent by MIGRATE

	EXEC // a whole transaction, from MULTI to EXEC

	numNamed
)

// The commands of otherCommands that code refers to by name. [ParseCommand] finds the rest.
var (
	EVALSHA = commandsByName["evalsha"]
	EXISTS  = commandsByName["exists"]
	INCRBY  = commandsByName["incrby"]
	KEYS    = commandsByName["keys"]
	SCAN    = commandsByName["scan"]
)

// MaxCustom is the number of custom reads, and of custom writes, that a run can declare.
const MaxCustom = 8

const firstCustom = numNamed + Command(len(otherCommands))

// NumCommands is the number of commands, including the custom ones.
const NumCommands = firstCustom + 2*MaxCustom

// Custom returns the ith custom command of the given kind, for i below [MaxCustom]. Custom
// commands represent commands missing from the built-in table, such as the commands of
// modules. Each has one key and one value, and gets its name and cost from the scenario.
func Custom(kind OpKind, i int) Command { return firstCustom + Command(int(kind)*MaxCustom+i) }

// A flag is a property of a command. Flags that also appear in COMMAND INFO have the same
// names as there.
type flag uint32

const (
	readonly    flag = 1 << iota
	write            // may modify data
	denyoom          // may increase memory use
	admin            // sent only by administrative tools and nodes
	pubsub           // publishes a message
	keyed            // takes keys, or a sharded channel
	multiKey         // accepts several keys, which must all be in one slot
	slotRouted       // has no keys, but clients still route it by slot
	setsTTL          // can set a TTL
	deletes          // deletes its keys
	overwrites       // replaces its keys regardless of their previous values
	needsKey         // does nothing if its key is missing, although it may increase memory use
	adds             // adds elements to a collection
	removes          // removes elements from a collection
	moves            // moves an element between collections
	blocks           // can wait for an element to arrive
	interpreted      // runs Lua code
	accumulates      // several calls on one key or member can be merged into one
	partial          // reads metadata, or members by name, at random or by cursor; see [Command.ReadsOnePart]
	splits           // has the same effect if a client sends its keys in several commands
	cursor           // returns one page of an iteration
	storeOption      // writes only with a STORE option, which names a further key
	iterates         // goes through all keys of a node, at once or by cursor
	copies           // copies the value of its first key to its second
	renames          // moves the value of its first key to its second
	substring        // returns a range of the bytes of a string
	unites           // returns the elements of all its keys
	needsValues      // its result or its effect depends on the values; see [Command.NeedsValues]
)

// Common combinations of flags.
const (
	reads   = keyed | readonly
	updates = keyed | write
	writes  = keyed | write | denyoom
	lua     = interpreted | multiKey | setsTTL | needsValues
)

// A Complexity describes how the work of a command grows. Below, N is the number of
// elements in a collection and M is the command's count.
type Complexity uint8

// The complexity classes. For a sorted set, PerElement and Ranged also have a log N term.
const (
	Constant    Complexity = iota // O(1)
	Logarithmic                   // O(log N)
	PerElement                    // O(M), with a default count of 1
	Ranged                        // O(min(M, N)), with a default count of 10
	Trimming                      // O(N - M): the count is the length to keep
	Linear                        // O(N), summed over all keys
	Quadratic                     // O(L²) for two strings of L bytes
	PerKey                        // linear in the number of keys on the node
	Scripted                      // the sum of the commands in a [Script]
)

var complexityNames = [...]string{Constant: "O(1)", Logarithmic: "O(log N)", PerElement: "O(count)", Ranged: "O(count)",
	Trimming: "O(elements trimmed)", Linear: "O(N)", Quadratic: "O(value size squared)",
	PerKey: "O(keys on the node)", Scripted: "the sum of its script"}

// String describes c for users.
func (c Complexity) String() string { return complexityNames[c] }

// A commandInfo is one row of the command table.
type commandInfo struct {
	name       string
	example    Example
	releases   releases
	flags      flag
	valueType  string // see [Command.ValueType]
	complexity Complexity
	syntax     Syntax
	reply      reply
	cost       Cost
}

// releases says which servers have a command.
type releases struct {
	versions.Since
	substitute string // see [Command.Substitute]
}

// always marks a command that every modeled version has.
var always = since("3.0")

// since marks a command that Redis added in the given release, before Valkey was forked from 7.2.
func since(redis string) releases { return sinceEach(redis, "7.2") }

// sinceEach marks a command that was added after the fork. Either release may be never.
func sinceEach(redis, valkey string) releases {
	return releases{Since: versions.Since{Redis: redis, Valkey: valkey}}
}

const never = ""

// orElse names the closest command on the server that never added this one, or added it later.
func (r releases) orElse(substitute string) releases {
	r.substitute = substitute
	return r
}

// commands is the whole table, indexed by Command.
var commands = func() (all [NumCommands]commandInfo) {
	copy(all[:], namedCommands[:])
	copy(all[numNamed:], otherCommands[:])
	for i := range MaxCustom {
		all[Custom(ReadOp, i)] = commandInfo{"CUSTOM_READ" + strconv.Itoa(i), noExample, always, reads, "any",
			Constant, syntax(KeysFirst, ValueStored, CountNone, 1), value, Cost{}}
		all[Custom(WriteOp, i)] = commandInfo{"CUSTOM_WRITE" + strconv.Itoa(i), outline("KEY VALUE"), always, writes,
			"any", Constant, syntax(KeysFirst, ValueRest, CountNone, 1), okay, Cost{}}
	}
	return all
}()

// A Cost is the CPU time needed to parse and execute a command.
type Cost struct {
	Base time.Duration // for a command with one key
	Key  time.Duration // for each additional key
	Byte int64         // picoseconds per byte of the values or of a topology reply
	Scan time.Duration // for each pass over all slots in CLUSTER SLOTS, SHARDS and NODES

	// TailByte, if it is not zero, replaces Byte after the first 1,000 bytes of each value.
	TailByte int64

	// Element is the cost of each element that the command visits, and Level is the cost of
	// each level by which a skip list is deeper than one of 1,000 members. See [Complexity].
	Element, Level time.Duration
	// Score is the further cost of each element with the WITHSCORES option, or 0 if that is not modeled.
	Score time.Duration
}

// ReferenceGET is the unit of the measurements in testdata/costs.csv. It is chosen so that those of GET, SET, HGET,
// HSET, LPUSH and ZINCRBY on Redis 7.0.15 match their costs on average.
const ReferenceGET = 382 * time.Nanosecond

// headBytes is the size of the largest values that [Cost.Byte] was fitted to for MGET and MSET.
const headBytes = 1000

// Of returns the mean CPU time of request m, excluding work on collection elements.
func (c *Cost) Of(m *Message) time.Duration {
	d := c.Base
	if m.Keys > 1 {
		d += time.Duration(m.Keys-1) * c.Key
	}
	perValue := c.Byte * m.Size
	if m.Keys > 1 && m.Command.ReadsAll() { // Size is that of the whole reply.
		perValue /= int64(m.Keys)
	}
	if m.Size > headBytes && c.TailByte > 0 {
		perValue = c.Byte*headBytes + c.TailByte*(m.Size-headBytes)
	}
	return d + time.Duration(perValue*int64(m.Keys)/1000)
}

// is reports whether c has any of the flags in mask.
func (c Command) is(mask flag) bool { return commands[c].flags&mask != 0 }

// String returns the name of the command.
func (c Command) String() string { return commands[c].name }

// Since returns the first releases of Redis and Valkey that have c, according to COMMAND DOCS. Commands
// older than Redis 3.0 count as added in 3.0.
func (c Command) Since() versions.Since { return commands[c].releases.Since }

// Substitute returns the command that is closest to c on a server that lacks it. There is one if only Redis or only
// Valkey has c, and may be one if both added c after the fork.
func (c Command) Substitute() (Command, bool) { return ParseCommand(commands[c].releases.substitute) }

// Writes reports whether c may modify data. SORT and GEORADIUS are modeled without their STORE option, and so do not.
func (c Command) Writes() bool { return commands[c].flags&(write|storeOption) == write }

// NeedsPrimary reports whether servers and client libraries treat c as a write (CMD_WRITE), whatever its options.
func (c Command) NeedsPrimary() bool { return c.is(write) }

// Kind returns WriteOp if c may modify data, and ReadOp otherwise.
func (c Command) Kind() OpKind {
	if c.Writes() {
		return WriteOp
	}
	return ReadOp
}

// LooksUp reports whether the keys of c count as hits or misses. That holds for reads, and for writes such as GETEX
// that return a string.
func (c Command) LooksUp() bool {
	return c.is(keyed) && !c.is(pubsub) && (!c.Writes() || sizes[c].reply.values && c.ValueType() == "string")
}

// IsMultiKey reports whether c accepts several keys, which must all be in one slot.
func (c Command) IsMultiKey() bool { return c.is(multiKey) }

// DenyOOM reports whether c may increase memory use, so that a node rejects it when it is
// out of memory (CMD_DENYOOM).
func (c Command) DenyOOM() bool { return c.is(denyoom) }

// Creates reports whether c creates its key if it is missing.
func (c Command) Creates() bool { return c.is(denyoom|moves) && !c.is(needsKey|storeOption) }

// ReadsAll reports whether c returns every element of a collection.
func (c Command) ReadsAll() bool { return c.Complexity() == Linear && commands[c].reply.each > 0 }

// GetsStrings reports whether c is GET or MGET, the reads whose misses an application loads from its database.
func (c Command) GetsStrings() bool { return c == GET || c == MGET }

// IsCacheable reports whether a local cache can keep the reply to c, which holds for GET, MGET and reads of a whole
// collection or of a range of ranks, such as the top 100. A run does not know which members other reads name.
func (c Command) IsCacheable() bool {
	return c.GetsStrings() ||
		!c.Writes() && !c.IsMultiKey() && (c.ReadsAll() || c.Syntax().Count == CountRange && c.ReturnsValues())
}

// ReturnsValues reports whether the reply contains stored values, or the names of their fields.
func (c Command) ReturnsValues() bool {
	r := &commands[c].reply
	return r.values || r.each > 0 && c.Syntax().Value == ValueStored
}

// ReturnsLength reports whether the reply is the length of the key's collection or string.
func (c Command) ReturnsLength() bool { return sizes[c].reply.isLength }

// SendsValues reports whether the request contains values to store or to pass on.
func (c Command) SendsValues() bool {
	return sizes[c].request.values > 0 && !c.NamesMembers()
}

// NamesMembers reports whether the request contains values only to look them up, as SISMEMBER does.
func (c Command) NamesMembers() bool {
	return sizes[c].request.values > 0 && c.Syntax().Value == ValueNone && c.Syntax() != noSyntax
}

// CarriesValues reports whether the request sends values, or the reply has values or other elements.
func (c Command) CarriesValues() bool { return c.SendsValues() || commands[c].reply.each > 0 }

// NeedsValues reports whether the result or the effect of c depends on the contents of its keys, as for a script or
// SINTERSTORE. A run has only sizes, so it does not know what such a command stores or removes.
func (c Command) NeedsValues() bool { return c.is(needsValues) }

// CombinesKeys reports whether c is of use only with several keys, as RENAME and SINTER are.
func (c Command) CombinesKeys() bool {
	return c.Syntax().Keys == KeysFirstTwo || c.IsMultiKey() && c.NeedsValues() && !c.IsLua()
}

// Unites reports whether c returns the elements of all its keys, rather than at most those of the first.
func (c Command) Unites() bool { return c.is(unites) }

// SetsTTL reports whether c can set a TTL. It is false for SET, whose EX option is modeled
// as SETEX.
func (c Command) SetsTTL() bool { return c.is(setsTTL) }

// Accumulates reports whether a client can merge several calls of c on one key or member into one, as
// it can for INCRBY and PFADD.
func (c Command) Accumulates() bool { return c.is(accumulates) }

// Deletes reports whether c deletes its keys.
func (c Command) Deletes() bool { return c.is(deletes) }

// Overwrites reports whether c replaces its keys regardless of their previous values.
func (c Command) Overwrites() bool { return c.is(overwrites) }

// Adds reports whether c can add elements to a collection.
func (c Command) Adds() bool { return c.is(adds) }

// Removes reports whether c removes a given number of elements from a collection. It is
// false for commands that trim a collection to a given length; see [Trimming].
func (c Command) Removes() bool { return c.is(removes) }

// Moves reports whether c moves an element from its first key to its second.
func (c Command) Moves() bool { return c.is(moves) }

// Shrinks reports whether c removes, moves or trims elements, and adds none.
func (c Command) Shrinks() bool {
	return c.is(removes|moves) || c.Complexity() == Trimming && !c.Adds()
}

// Blocks reports whether c can wait for an element to arrive.
func (c Command) Blocks() bool { return c.is(blocks) }

// ReadsOnePart reports whether c needs only one part of a key that is split into several, as HGET does. It is false
// for ZREVRANGE, because any part may hold the top members.
func (c Command) ReadsOnePart() bool { return c.is(partial) }

// MayReturnScores reports whether c is modeled with and without the WITHSCORES option.
func (c Command) MayReturnScores() bool { return c.Cost().Score > 0 }

// Growth returns how c can make a string longer.
func (c Command) Growth() Growth { return c.Syntax().Growth }

// Appends reports whether c always makes a string longer.
func (c Command) Appends() bool { return c.Growth() == ByValue }

// MayLengthen reports whether the arguments of c can make an existing string or collection longer.
func (c Command) MayLengthen() bool {
	return c.is(adds|moves) || c.Growth() != NoGrowth || c.Accumulates() && c.ValueType() != "string"
}

// ReturnsSubstring reports whether c returns the bytes of a string between two offsets.
func (c Command) ReturnsSubstring() bool { return c.is(substring) }

// IsSplittable reports whether a client library can divide the keys of c among several commands, as for MGET.
func (c Command) IsSplittable() bool { return c.is(splits) }

// HasCursor reports whether c returns one page of an iteration, as SCAN and HSCAN do.
func (c Command) HasCursor() bool { return c.is(cursor) }

// HasStoreOption reports whether c can name a further key in a STORE option, as SORT can.
func (c Command) HasStoreOption() bool { return c.is(storeOption) }

// IteratesKeys reports whether c goes through all keys of a node, either at once or by cursor.
func (c Command) IteratesKeys() bool { return c.is(iterates) }

// Copies reports whether c gives its second key the value of its first, and keeps the first.
func (c Command) Copies() bool { return c.is(copies) }

// Renames reports whether c gives its second key the value of its first, and deletes the first.
func (c Command) Renames() bool { return c.is(renames) }

// IsLua reports whether c runs a Lua script or function.
func (c Command) IsLua() bool { return c.is(interpreted) }

// IsCustom reports whether c is one of the [Custom] commands.
func (c Command) IsCustom() bool { return c >= firstCustom }

// Complexity returns how the work of c depends on its count and on the size of its keys.
func (c Command) Complexity() Complexity { return commands[c].complexity }

// Syntax returns the positions of the arguments of c.
func (c Command) Syntax() Syntax { return commands[c].syntax }

// Example returns a call of c that a real server accepts. It returns false if c needs more than the data of an
// [Example], as scripts and administrative commands do.
func (c Command) Example() (Example, bool) { return commands[c].example, commands[c].example.exists }

// ValueType returns the type of value that c works on: a name from the TYPE command,
// "any", or "" if c does not work on a value.
func (c Command) ValueType() string { return commands[c].valueType }

// IsRanged reports whether c reads as many elements as its arguments ask for, as LRANGE does.
func (c Command) IsRanged() bool { return c.Complexity() == Ranged }

// Trims reports whether c can limit the length of a collection, as LTRIM and XADD do.
func (c Command) Trims() bool { return c.Complexity() == Trimming }

// TakesCount reports whether a workload can choose the count of c; see [Op.Count].
func (c Command) TakesCount() bool {
	return c.Complexity() == PerElement || c.Complexity() == Ranged || c.Complexity() == Trimming && !c.Adds()
}

// Count returns its argument, or the command's default count if the argument is 0.
func (c Command) Count(count uint32) uint32 {
	switch {
	case c.Complexity() == Ranged:
		return cmp.Or(count, 10) // the default of the SCAN family
	case c.Complexity() != Trimming:
		return cmp.Or(count, 1)
	case c.Adds():
		return cmp.Or(count, All)
	}
	return cmp.Or(count, 1000)
}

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

// IsApplication reports whether c is a command that workloads send, as opposed to a topology
// query, a handshake, or a message from a node or an administrative tool.
func (c Command) IsApplication() bool { return c < ClusterSlots || c >= EXEC }

// IsAdmin reports whether c is sent only by administrative tools or by nodes.
func (c Command) IsAdmin() bool { return c.is(admin) }

// commandsByName maps lowercase names and aliases to commands.
var commandsByName = func() map[string]Command {
	all := maps.Clone(aliases)
	for c := range firstCustom {
		all[strings.ToLower(c.String())] = c
	}
	return all
}()

// ParseCommand returns the command with the given name, ignoring case. It also accepts the
// names of memcached commands. It does not find custom commands.
func ParseCommand(name string) (Command, bool) {
	c, ok := commandsByName[strings.ToLower(name)]
	return c, ok
}

// Is reports whether the named command is built in and has the given property.
func Is(name string, property func(Command) bool) bool {
	c, isBuiltIn := ParseCommand(name)
	return isBuiltIn && property(c)
}

// Names returns all names that [ParseCommand] accepts, in lowercase and sorted.
func Names() []string { return slices.Sorted(maps.Keys(commandsByName)) }
