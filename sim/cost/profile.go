package cost

import (
	"maps"
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/host"
	"hotslot/sim/keyspace"
	"hotslot/sim/wire"
)

type profile struct {
	description string
	model       func() Model
	loopback    bool
}

// Names of the built-in profiles.
const (
	Network  = "network"      // a cloud node with clients on other machines
	Loopback = "redis-7.0.15" // measured with clients on the same machine
	Round    = "round-100k"   // 10 µs per command, for teaching
)

var profiles = map[string]profile{
	Network:  {"a cloud node with clients on other machines; derived from published benchmarks", network, false},
	Loopback: {"Redis 7.0.15 on one 2.6 GHz core, loopback; fitted to redis-benchmark", redis7015, true},
	Round:    {"a node that serves 100k simple ops/s, the usual rule of thumb", round100k, false},
}

// steady describes a core that neither pauses nor slows down. Its lengths and its factor apply if a
// scenario sets only a rate of pauses or a share of slow periods.
var steady = host.Variability{PauseTime: sim.Exponential(time.Millisecond), SlowFactor: 1.5, SlowTime: time.Second}

// Profiles returns the sorted names of the built-in profiles.
func Profiles() []string { return slices.Sorted(maps.Keys(profiles)) }

// Profile returns the named built-in model and a one-line description of it.
// It returns ok == false if there is no such profile.
func Profile(name string) (c Model, description string, ok bool) {
	p, ok := profiles[name]
	if !ok {
		return Model{}, "", false
	}
	return p.model(), p.description, true
}

// IsLoopback reports whether the named profile was measured over the loopback
// interface, where a node reaches a higher throughput than over a real network.
func IsLoopback(name string) bool { return profiles[name].loopback }

// redis7015 returns the model fitted to redis-server 7.0.15. The files named
// below are in testdata/redis-7.0.15, and the per-command costs are in package
// wire.
//
// Connections and commands are fitted to the server CPU time per command under
// redis-benchmark with 50 connections (bench_single.csv). Pipeline depths of 1
// and 16 separate the cost of a connection from the cost of a command, values
// of 3 to 1,000 bytes give the cost per byte, and a single connection gives
// the cost of an event loop iteration. Every fitted row is within 12% of the
// range of its two measurements. The other rows have larger errors, which
// README.md lists: 10,000-byte values cost less per byte, and with 200
// connections the model is up to 40% too low, perhaps because of cache misses.
//
// Eviction was measured with 16-byte keys and values of 100 to 100,000 bytes
// by halving maxmemory: 1.4 µs per key with allkeys-random, and 2.3 and 2.9 µs
// with allkeys-lru and 5 or 10 samples. Expiring 300,000 such keys at once
// took 2.0 µs per key.
//
// FLUSHALL took 0.65 µs per key for 100,000 keys with 100-byte values, and 0.94 µs
// for 2 million. Valkey 9.1 took 0.20 and 0.25 µs.
//
// Replication was measured with SETs in pipelines of 50 and zero to two
// replicas (replicas.csv).
//
// Hash elements were measured with HGETALL, DEL and UNLINK on up to a million
// fields (collections.csv). The model is within 35% of these, except that DEL
// is only within a factor of 1.5. Other types are scaled from
// hashes (collection_types.csv). Deleting a million 200-byte fields took
// 966 ms, and deleting 350,000 900-byte fields took 260 to 400 ms.
//
// Opening a connection for each PING (redis-benchmark -k 0) multiplies its
// cost by five, which Accept and HELLO together reproduce.
//
// With appendonly, an iteration took 3.4 µs longer and each pipelined SET
// 0.9 µs longer. Copy-on-write added 4 to 9 µs per page, on a machine that was
// running at half its usual speed.
//
// Scripts were measured with 0 to 20 calls of INCR, and with single calls that
// have arguments (sim/wire/testdata/costs.csv). An argument costs from 0.1 µs
// for a string to 0.9 µs for a number that Lua has to format.
//
// PUBLISH was measured between 1 to 16 nodes (../publish.csv), and with messages
// of up to 64 KiB (internal/run/integration/testdata/pubsub/README.md). Receiving a
// message takes two read system calls, so it cost 1.9 µs on one machine and 3.1
// to 4.4 µs on another, where system calls are slower. The model follows the latter.
//
// IOThreadDispatch was not measured. It is chosen to reproduce the published result
// for Redis 6 and 7 that four I/O threads double the throughput.
func redis7015() Model {
	c := Model{
		Cycle: 2400, Read: 1775, Write: 1775, WriteByte: 210, Refuse: 300,
		Parse: 280, IOThreadHandoff: 150, IOThreadDispatch: 400,
		ScriptStart: 1600, ScriptCall: 150, ScriptArgument: 440,
		ReplicationFeed: 50, ReplicationByte: 380,
		Monitor: 2300, ExtraMonitor: 400,
		Cron: 60 * time.Microsecond, CronPerNode: 500, TimerSlack: 270 * time.Microsecond,
		BusMessage: 18 * time.Microsecond, GossipEntry: 350,
		PublishSend: 1250, PublishSendByte: 300, PublishReceive: 3300, PublishReceiveByte: 550,
		SaveConfig: sim.Constant(600 * time.Microsecond), AOFAppend: 900, CopyOnWrite: 2 * time.Microsecond,
		Deliver: 170, PatternMatch: 25,
		MigrateKey: 3400, DumpElement: 1200, RestoreElement: 740,
		Queues:  measuredQueueCosts,
		Connect: 50 * time.Microsecond, Accept: 20 * time.Microsecond,
		CoolDown: 300 * time.Microsecond, TLS: measuredTLS, Variability: steady,
	}
	c.Costs = keyspace.Costs{Evict: 1400, EvictSample: 150, Expire: 1900, FreeKey: 800, FreeLong: 500,
		Rehash: 2500, LazyFree: 35 * time.Microsecond}
	// Nanoseconds per element: cached read, uncached read, cached free, uncached free.
	for t, ns := range [...][4]time.Duration{
		keyspace.Hash: {130, 370, 130, 440}, keyspace.List: {40, 50, 1, 1},
		keyspace.Set: {60, 280, 55, 190}, keyspace.ZSet: {50, 280, 100, 260},
		keyspace.Stream: {40, 50, 1, 1}, // not measured; packed like a list
	} {
		c.Elements[t].Read = keyspace.ElementCost{Near: ns[0], Far: ns[1]}
		c.Elements[t].Free = keyspace.ElementCost{Near: ns[2], Far: ns[3]}
	}
	for command := range wire.NumCommands {
		c.Commands[command] = command.Cost()
	}
	return c
}

// network returns the model of a node in a public cloud. It differs from
// redis7015 in four ways, each derived in sim/cost/README.md: socket calls
// go through a network card, looking up a key or sharing a buffer with an I/O thread
// misses the CPU cache, the thread wakes up with cold caches, and the machine pauses
// it briefly.
func network() Model {
	const cacheMiss = 280 * time.Nanosecond
	c := redis7015()
	c.Read, c.Write, c.MemoryAccess, c.WakeUp = 700, 4000, cacheMiss, 4
	c.IOThreadHandoff, c.IOThreadStall = 175, 190
	c.Variability.PauseRate, c.Variability.PauseTime = 20, sim.Exponential(250*time.Microsecond)
	for i := range c.Commands {
		if command := wire.Command(i); command.HasKeys() {
			c.Commands[i].Base += cacheMiss
			if command.IsMultiKey() {
				c.Commands[i].Key += cacheMiss
			}
		}
	}
	return c
}

// round100k returns a model suited to mental arithmetic: a simple command takes
// 10 µs, of which I/O threads can take over 2 µs for reading and 5 µs for
// writing. A script takes 10 µs too, plus the remaining 3 µs for each command that
// it calls. Bytes beyond the first packet cost 0.5 µs per KB. Collection elements
// keep their measured costs, so that big keys are still slow.
func round100k() Model {
	loopback := redis7015()
	c := Model{
		Refuse: 10 * time.Microsecond, Parse: 2 * time.Microsecond, Reply: 5 * time.Microsecond, LargeByte: 500,
		ScriptStart: 10 * time.Microsecond, Deliver: time.Microsecond, PatternMatch: 25, Queues: measuredQueueCosts,
		Costs: loopback.Costs, CoolDown: loopback.CoolDown, TLS: loopback.TLS, Variability: steady,
	}
	c.Evict, c.EvictSample, c.Expire, c.Rehash = 0, 0, 0, 0
	for i := range c.Commands {
		measured := wire.Command(i).Cost()
		c.Commands[i] = wire.Cost{Base: 10 * time.Microsecond, Element: measured.Element, Level: measured.Level,
			Score: measured.Score}
		if command := wire.Command(i); command.IsMultiKey() || command == wire.MIGRATE {
			c.Commands[i].Key = time.Microsecond
		}
	}
	return c
}
