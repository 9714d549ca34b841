package node

import (
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/keyspace"
	"hotslot/sim/wire"
)

// Costs is a cost profile: what the node's thread spends on what. Byte costs are in picoseconds.
type Costs struct {
	// Cycle is the fixed cost of one round of the event loop: poll, the hooks
	// before and after it.
	Cycle time.Duration
	// Read and Write are the cost of one read from, and of one write to, one
	// connection.
	Read, Write time.Duration
	WriteByte   int64 // picoseconds for each byte written to a connection
	// Feed is the cost of having a write on the replication stream, if anybody reads that, and
	// StreamByte that, in picoseconds, of each byte written to a replica.
	Feed       time.Duration
	StreamByte int64
	// Parse is what of the cost of a command it takes to parse the request, and Memory
	// what of it the thread waits for memory, for each key: what I/O threads and
	// prefetching save the main thread.
	Parse, Memory time.Duration
	// HandOver is the cost of giving a connection to an I/O thread, or of taking it back.
	HandOver time.Duration
	// ShareOut is the cost of having another thread read from a connection, or write to it, where
	// the main thread waits for that (FanOut): of the lists, and of what it then finds no more in
	// its caches.
	ShareOut time.Duration
	keyspace.Costs
	// Monitor is the cost of each command that a client watches (MONITOR), and MonitorCopy of
	// each further client.
	Monitor, MonitorCopy time.Duration
	// Move is the cost, in picoseconds a byte, of moving what is left in the query
	// buffer to its beginning after each command, as Redis did before 5.0
	// (sdsrange in processInputBuffer); 0 since.
	Move int64
	// Refuse is the cost of a command that is parsed and not executed.
	Refuse   time.Duration
	Commands [wire.Commands]wire.Cost

	// Cron is the cost of one serverCron, CronNode of a look at one other node in
	// clusterCron.
	Cron, CronNode time.Duration
	// BusMessage is the cost of putting together and writing, or of reading, one
	// packet of the cluster bus, BusEntry of each gossip entry in it.
	BusMessage, BusEntry time.Duration
	// BusCopy is the cost of writing one copy of a message that several nodes get to another
	// node, BusPublish of reading one.
	BusCopy, BusPublish time.Duration
	// Moved is the cost of reading the answer to one key that MIGRATE has sent, and of
	// deleting it.
	Moved time.Duration
	// DumpElement and RestoreElement are the cost of each element of a large collection
	// that MIGRATE sends and deletes, or RESTORE puts together: see moving.
	DumpElement, RestoreElement time.Duration
	// Connect is the cost of an attempt to connect to another node, Accept that of
	// accepting a connection.
	Connect, Accept time.Duration
	// Save is the cost of writing nodes.conf to disk for good, which nothing is sent
	// before that depends on it (clusterSaveConfig with fsync).
	Save sim.Distribution
	// Append is the cost of adding a write to the append-only file, beside that of the bytes, and CopyPage that of the
	// first write to a page of memory that a child shares.
	Append, CopyPage time.Duration
	// TimerSlack is how late the kernel ends a poll that waits for a timer
	// (timerslack_ns), and how long a process takes to wake.
	TimerSlack time.Duration

	// Shape is how the cost of a command varies around its mean: constant or
	// exponential.
	Shape sim.Shape
	// Drawn is the distribution of Base for commands that have one of their own. Shape does not apply to them.
	Drawn [wire.Commands]*sim.Quantiles
}

// moving returns what the elements of a collection cost that is taken apart or put together to be moved, where each of
// many costs so much. Up to 512 are one piece of memory, as a string is (hash-max-listpack-entries), and the first
// 32,768 are in the processor's cache, where they cost a sixth (sim/cluster/testdata/redis-7.0.15/migrate.csv).
func moving(n uint32, each time.Duration) time.Duration {
	const listpack, cached = 512, 1 << 15
	if n <= listpack {
		return 0
	}
	near := min(n, cached)
	return time.Duration(near)*each/6 + time.Duration(n-near)*each
}

// Profiles returns the names of the cost profiles.
func Profiles() []string { return slices.Sorted(maps.Keys(profiles())) }

// Profile returns a cost profile and a sentence about where it is from.
func Profile(name string) (c Costs, about string, ok bool) {
	p, ok := profiles()[name]
	return p.costs, p.about, ok
}

type profile struct {
	about string
	costs Costs
	local bool // measured without a network, on which each packet costs the kernel more
}

// Local reports whether a cost profile was measured over loopback, where a node does about twice what it does over a
// network.
func Local(name string) bool { return profiles()[name].local }

func profiles() map[string]profile {
	return map[string]profile{
		"redis-7.0.15": {"Redis 7.0.15 on one 2.6 GHz core, loopback; fitted to redis-benchmark", redis7015(), true},
		"round-100k":   {"a node that serves 100,000 simple operations a second; the round figure of textbooks", round100k(), false},
	}
}

// redis7015 is fitted to the server CPU per command of redis-benchmark against redis-server 7.0.15
// (testdata/redis-7.0.15/bench_single.csv): 50 connections, pipelines of 1 and 16 separate what a connection costs from
// what a command costs, values of 3 to 1000 bytes what a byte costs; a single connection gives the cost of a cycle.
// Where the two passes of a row differ, anything between them fits; base and byte of each command were moved until no
// row was further off than 12 %. Neither values of 10,000 bytes, of which each byte costs less, nor 200 connections
// were fitted: there a command costs up to 40 % more than this says, perhaps because what it needs to know of its
// connection is no longer in the processor's cache. What single commands cost stands in the table of package wire.
//
// Evictions were measured as the thread's time for each key, of 16 bytes and values of 100 to 100,000, when maxmemory
// was set to half of what there was: 1.4 µs under allkeys-random, 2.3 and 2.9 under allkeys-lru with 5 and 10 samples.
// Large strings take little longer. Where 300,000 such keys ended at the same time, the thread took 2.0 µs for each.
//
// What replicas cost was measured as the thread's time for each SET, in pipelines of 50, with none, one and two of
// them (testdata/redis-7.0.15/replicas.csv).
//
// ShareOut was not measured here, but set so that I/O threads gain what is published of Redis 6 and 7: twice the
// throughput with four of them.
//
// Elements were measured by HGETALL, DEL and UNLINK of hashes of up to a million fields
// (testdata/redis-7.0.15/collections.csv; within a third), those of other types by what they take beside those of
// hashes (collection_types.csv). DEL of a million fields of 200 bytes took 966 ms, of 350,000 with 900 bytes 260 to 400. A connection for each PING (redis-benchmark -k 0) makes it five times as dear,
// which is what accepting and HELLO take here; TLS is not in it.
//
// With appendonly a cycle took 3.4 µs longer, and each SET in a pipeline 0.9 µs. SETs of keys that a child shares took
// 4 to 9 µs longer for each page that they copied (keyspace.CopyOnWrite), when all else took twice as long as usual.
func redis7015() Costs {
	c := Costs{Cycle: 2400, Read: 1775, Write: 1775, WriteByte: 210, Refuse: 300,
		Parse: 280, HandOver: 150, ShareOut: 400,
		Feed: 50, StreamByte: 380,
		Monitor: 2300, MonitorCopy: 400,
		Cron: 60 * time.Microsecond, CronNode: 500, BusMessage: 18 * time.Microsecond, BusEntry: 350,
		BusCopy: 1300, BusPublish: 1900,
		Save: sim.Constant(600 * time.Microsecond), Append: 900, CopyPage: 2 * time.Microsecond,
		Moved: 3400, DumpElement: 1200, RestoreElement: 740,
		Connect: 50 * time.Microsecond, Accept: 20 * time.Microsecond, TimerSlack: 270 * time.Microsecond}
	c.Costs = keyspace.Costs{Evict: 1400, EvictSample: 150, Expire: 1900, FreeLong: 500,
		Rehash: 2500, LazyFree: 35 * time.Microsecond}
	for t, ns := range [...][4]time.Duration{ // near and far, read and freed
		keyspace.Hash: {130, 370, 130, 440}, keyspace.List: {40, 50, 1, 1},
		keyspace.Set: {60, 280, 55, 190}, keyspace.ZSet: {50, 280, 100, 260},
	} {
		c.Elements[t].Read = keyspace.ElementCost{Near: ns[0], Far: ns[1]}
		c.Elements[t].Free = keyspace.ElementCost{Near: ns[2], Far: ns[3]}
	}
	for command := range wire.Commands {
		c.Commands[command] = command.Cost()
	}
	return c
}

// round100k spends 10 µs on a simple command and nothing on its bytes, so that it can be reckoned with in the head. The
// elements of collections cost what they do in Redis: reading a million takes no 10 µs.
func round100k() Costs {
	c := Costs{Refuse: 10 * time.Microsecond, Costs: redis7015().Costs}
	c.Evict, c.EvictSample, c.Expire, c.Rehash = 0, 0, 0, 0
	for i := range c.Commands {
		c.Commands[i].Base = 10 * time.Microsecond
		if command := wire.Command(i); command.Multi() || command == wire.MIGRATE {
			c.Commands[i].Key = time.Microsecond
		}
	}
	return c
}

// writing returns the cost of writing so many bytes to a connection.
func (c *Costs) writing(bytes int64) time.Duration {
	if c.WriteByte == 0 {
		return c.Write
	}
	return c.Write + time.Duration(bytes*c.WriteByte/1000)
}

// GetsPerSecond returns how many small GETs a node's main thread serves, each on a connection of its own.
func (c *Costs) GetsPerSecond() float64 {
	get := wire.Message{Command: wire.GET, Keys: 1, Value: 3}
	each := c.Read + c.Commands[wire.GET].Of(&get) + c.writing(get.ReplyBytes())
	return 1 / each.Seconds()
}

// CostSpec is a cost profile as a scenario gives it: a profile's name and what
// differs. A nil field stands as the profile has it.
type CostSpec struct {
	Profile      string                      `toml:"profile" default:"redis-7.0.15" list:"profiles" about:"profile whose CPU times apply where none is given below; node.costs = \"round-100k\" is short for it"`
	Speed        *float64                    `toml:"speed" range:"0.001 to 1000" about:"speed of the nodes' cores, times that of the core on which the CPU times were measured: 2 halves them"`
	Cycle        *time.Duration              `toml:"turn" about:"each event loop cycle"`
	Connection   *time.Duration              `toml:"connection" about:"reading from and writing to a connection in a cycle, half each"`
	Command      *sim.Distribution           `toml:"command" about:"any command with one key, or a distribution"`
	CommandTime  map[string]sim.Distribution `toml:"commands" about:"single commands with one key, such as { get = \"5us\", eval = \"lognormal(1ms, 20ms)\" }"`
	Key          *time.Duration              `toml:"key" about:"each key of a command after the first"`
	Byte         *float64                    `toml:"byte_ns" range:"0 to 1000" about:"nanoseconds for each byte of a value, read or written"`
	Move         *float64                    `toml:"move_ns" range:"0 to 1000000" about:"nanoseconds for each byte left in the query buffer after a command, as before Redis 5.0"`
	Cron         *time.Duration              `toml:"cron" about:"periodic work of a node (serverCron)"`
	CronNode     *time.Duration              `toml:"cron_node" about:"checking each other node in it (clusterCron)"`
	BusMessage   *time.Duration              `toml:"bus_message" about:"sending or receiving a packet of the cluster bus"`
	BusEntry     *time.Duration              `toml:"bus_entry" about:"each gossip entry in such a packet"`
	BusCopy      *time.Duration              `toml:"bus_copy" about:"sending a published message to each other node"`
	BusPublish   *time.Duration              `toml:"bus_publish" about:"receiving a message that was published at another node"`
	Element      *time.Duration              `toml:"element" about:"reading or freeing an element of a collection"`
	FarElement   *time.Duration              `toml:"far_element" about:"each element after the first 16,384"`
	LazyFree     *time.Duration              `toml:"lazy_free" about:"passing a collection to the thread that frees it (lazyfree)"`
	Evict        *time.Duration              `toml:"evict" about:"evicting a key"`
	EvictSample  *time.Duration              `toml:"evict_sample" about:"sampling a key for eviction"`
	Expire       *time.Duration              `toml:"expire" about:"deleting an expired key"`
	Monitor      *time.Duration              `toml:"monitor" about:"each command while a client runs MONITOR"`
	MonitorCopy  *time.Duration              `toml:"monitor_copy" about:"each command for each further client that runs MONITOR"`
	Parse        *time.Duration              `toml:"parse" about:"part of a command's time for parsing it, which I/O threads save the main thread"`
	Memory       *time.Duration              `toml:"memory" about:"part of a command's time for memory access to each key, which prefetching saves"`
	HandOver     *time.Duration              `toml:"hand_over" about:"passing a connection to an I/O thread, or taking it back"`
	ShareOut     *time.Duration              `toml:"share_out" about:"reading from or writing to a connection by the I/O threads of Redis 6 and 7"`
	Save         *sim.Distribution           `toml:"save" about:"writing nodes.conf to disk, or a distribution"`
	Append       *time.Duration              `toml:"append" about:"a write that is added to the append-only file"`
	CopyPage     *time.Duration              `toml:"copy_page" about:"the first write to a page of memory while a forked process shares it"`
	Scan         *time.Duration              `toml:"scan" about:"a pass over all slots, for CLUSTER SLOTS and similar commands"`
	Feed         *time.Duration              `toml:"feed" about:"a write that is sent to replicas, however many"`
	StreamByte   *float64                    `toml:"stream_byte_ns" about:"nanoseconds for each byte of writes, for each replica"`
	Connect      *time.Duration              `toml:"connect" about:"an attempt to connect to another node"`
	Accept       *time.Duration              `toml:"accept" about:"accepting a connection"`
	Dump         *time.Duration              `toml:"dump_element" about:"each element of a large collection that MIGRATE sends"`
	Restore      *time.Duration              `toml:"restore_element" about:"each element of a large collection that RESTORE receives"`
	Distribution string                      `toml:"distribution" choices:"constant, exponential" about:"how the time of a command varies; else constant"`
}

// Resolve returns the costs that a specification describes. It returns an error if a profile or a command is unknown.
func (s CostSpec) Resolve() (Costs, error) {
	c, _, ok := Profile(s.Profile)
	if !ok {
		return Costs{}, fmt.Errorf("no cost profile is called %q", s.Profile)
	}
	if s.Connection != nil {
		c.Read, c.Write = *s.Connection/2, *s.Connection-*s.Connection/2
	}
	for _, x := range []struct{ to, from *time.Duration }{{&c.Cycle, s.Cycle}, {&c.Cron, s.Cron},
		{&c.CronNode, s.CronNode}, {&c.BusMessage, s.BusMessage}, {&c.BusEntry, s.BusEntry}, {&c.BusCopy, s.BusCopy},
		{&c.BusPublish, s.BusPublish}, {&c.Append, s.Append}, {&c.CopyPage, s.CopyPage},
		{&c.Feed, s.Feed}, {&c.Connect, s.Connect},
		{&c.Accept, s.Accept}, {&c.LazyFree, s.LazyFree}, {&c.Evict, s.Evict}, {&c.EvictSample, s.EvictSample},
		{&c.Expire, s.Expire}, {&c.Monitor, s.Monitor}, {&c.MonitorCopy, s.MonitorCopy}, {&c.Parse, s.Parse},
		{&c.Memory, s.Memory}, {&c.HandOver, s.HandOver}, {&c.ShareOut, s.ShareOut}, {&c.DumpElement, s.Dump},
		{&c.RestoreElement, s.Restore}} {
		replace(x.to, x.from)
	}
	for i := range c.Elements {
		for _, e := range []*keyspace.ElementCost{&c.Elements[i].Read, &c.Elements[i].Free} {
			replace(&e.Near, s.Element)
			replace(&e.Far, s.FarElement)
		}
	}
	replace(&c.Save, s.Save)
	if s.Move != nil {
		c.Move = picoseconds(*s.Move)
	}
	if s.StreamByte != nil {
		c.StreamByte = picoseconds(*s.StreamByte)
	}
	if s.Distribution == "exponential" {
		c.Shape = sim.ShapeExponential
	}
	err := s.resolveCommands(&c)
	if s.Speed != nil {
		save, slack := c.Save, c.TimerSlack // of the disk and the kernel
		divide(reflect.ValueOf(&c).Elem(), *s.Speed)
		c.Save, c.TimerSlack = save, slack
	}
	return c, err
}

// divide divides all times in costs by a number.
func divide(costs reflect.Value, by float64) {
	switch costs.Kind() {
	case reflect.Struct:
		for i := range costs.NumField() {
			divide(costs.Field(i), by)
		}
	case reflect.Array:
		for i := range costs.Len() {
			divide(costs.Index(i), by)
		}
	case reflect.Int64:
		costs.SetInt(int64(math.Round(float64(costs.Int()) / by)))
	}
}

// resolveCommands replaces the costs of commands: first those of all, then those of single ones.
func (s CostSpec) resolveCommands(c *Costs) error {
	var drawn *sim.Quantiles
	if s.Command != nil {
		c.Refuse, drawn = s.Command.Mean(), s.tabulate(*s.Command)
	}
	for i := range c.Commands {
		cost := &c.Commands[i]
		if s.Command != nil {
			cost.Base, c.Drawn[i] = s.Command.Mean(), drawn
		}
		replace(&cost.Key, s.Key)
		if wire.Command(i).Surveys() {
			replace(&cost.Scan, s.Scan)
		} else if s.Byte != nil {
			cost.Byte, c.WriteByte = picoseconds(*s.Byte), 0
		}
	}
	for name, d := range s.CommandTime {
		command, ok := wire.ParseCommand(name)
		if !ok {
			return fmt.Errorf("no command is called %q", name)
		}
		if command.Surveys() { // it takes so long whatever there is to tell
			c.Commands[command] = wire.Cost{}
		}
		c.Commands[command].Base, c.Drawn[command] = d.Mean(), s.tabulate(d)
	}
	return nil
}

// tabulate returns the times of a command at the speed of the cores; nil if they do not vary.
func (s CostSpec) tabulate(d sim.Distribution) *sim.Quantiles {
	if d.Shape == sim.ShapeConstant {
		return nil
	}
	if s.Speed != nil {
		divide(reflect.ValueOf(&d).Elem(), *s.Speed)
	}
	return d.Quantiles()
}

// replace sets a cost if a scenario gives it.
func replace[T any](cost, given *T) {
	if given != nil {
		*cost = *given
	}
}

// picoseconds converts nanoseconds for a byte, of which a scenario may give a fraction.
func picoseconds(ns float64) int64 { return int64(float64(ns*1000) + 0.5) }
