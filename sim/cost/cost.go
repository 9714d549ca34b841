// Package cost models the CPU time that a Redis server's main thread spends on
// each kind of work: event loop iterations, socket reads and writes, commands,
// replication, the cluster bus and persistence.
//
// A [Model] holds the times. [Profile] returns a built-in model, and a [Spec]
// is a profile with a scenario's overrides. The profiles are derived from
// measurements of redis-server 7.0.15, which are in testdata, and from published
// benchmarks. See sim/cost/README.md.
//
// The model leaves out contention with other processes for memory bandwidth.
package cost

import (
	"cmp"
	"time"

	"hotslot/sim"
	"hotslot/sim/host"
	"hotslot/sim/keyspace"
	"hotslot/sim/wire"
)

// A Model holds the CPU time of each kind of work that a node does.
// Per-byte costs are in picoseconds. In the zero Model, all work is free.
type Model struct {
	// Cycle is the fixed cost of one event loop iteration: the poll and the
	// hooks that run before and after it.
	Cycle time.Duration

	// WakeUp is the cost of running with cold CPU caches after a long sleep, as
	// a multiple of Cycle + Read + Write. After a sleep that lasts CoolDown, the thread pays
	// half of this cost. See [Model.AfterSleep].
	WakeUp   float64
	CoolDown time.Duration

	// Read and Write are the costs of one read or write system call on a
	// connection. WriteByte is the additional cost per byte written.
	Read, Write time.Duration
	WriteByte   int64

	// TLS holds the costs of encryption. [Model.EnableTLS] adds them to the
	// other fields, and sets Encrypted and the cost of one Handshake.
	TLS       TLS
	Encrypted bool
	Handshake time.Duration

	// QueryBufferMove is the cost per byte of shifting the rest of the query buffer to
	// the front after each command (sdsrange in processInputBuffer). Only
	// versions before Redis 5.0 do this.
	QueryBufferMove int64

	// Commands holds the execution cost of each command.
	Commands [wire.NumCommands]wire.Cost

	// Shape is the distribution of a command's cost around its mean: constant
	// or exponential.
	Shape sim.Shape

	// BaseDistribution overrides Shape for individual commands. A non-nil
	// entry is the distribution of that command's base cost.
	BaseDistribution [wire.NumCommands]*sim.Quantiles

	// IncludesElements marks the commands whose base cost is a stated time that
	// covers all of their work on the elements of collections.
	IncludesElements [wire.NumCommands]bool

	// customNames holds the names of the declared commands, in order.
	customNames [2 * wire.MaxCustom]string

	// ScriptStart is the cost of running an empty Lua script. Each redis.call
	// costs as much as its command without Parse and Reply, plus ScriptCall, plus
	// ScriptArgument for each argument other than a key.
	ScriptStart, ScriptCall, ScriptArgument time.Duration

	// Refuse is the cost of a command that is parsed and then rejected or
	// redirected.
	Refuse time.Duration

	// Costs covers eviction, expiration, rehashing and collection elements.
	keyspace.Costs

	// Queues covers blocked clients and the scripts of queue libraries.
	Queues QueueCosts

	// Parse is the part of a command's cost spent parsing it, which I/O
	// threads can take over. MemoryAccess is the part spent on cache misses for each
	// key, which prefetching can hide.
	Parse, MemoryAccess time.Duration

	// Reply and LargeByte are for models whose commands have a flat cost that
	// includes their I/O. Reply is the part of that cost spent writing the
	// reply, which I/O threads can take over. LargeByte is the cost of each
	// byte that the flat cost does not cover. See [Model.LargeValues].
	Reply     time.Duration
	LargeByte int64

	// IOThreadHandoff is the cost of passing a connection to or from an I/O thread in
	// Redis 8 and Valkey 8.
	IOThreadHandoff time.Duration

	// IOThreadStall is what those threads add to the main thread's wait for memory in each command,
	// whose buffers another core has just used. Prefetching can hide it.
	IOThreadStall time.Duration

	// IOThreadDispatch is the main thread's overhead for each connection that an I/O
	// thread reads or writes in Redis 6 and 7: list handling and cache misses.
	IOThreadDispatch time.Duration

	// Monitor is the cost per command of feeding one MONITOR client, and
	// ExtraMonitor is the cost of each additional client.
	Monitor, ExtraMonitor time.Duration

	// ReplicationFeed is the cost of appending a write to the replication stream of a
	// node that has replicas. ReplicationByte is the cost per byte written to each
	// replica.
	ReplicationFeed time.Duration
	ReplicationByte int64

	// Cron is the cost of one serverCron call. CronPerNode is the cost per known
	// node of one clusterCron call.
	Cron, CronPerNode time.Duration

	// BusMessage is the cost of sending or receiving one cluster bus packet,
	// and GossipEntry is the cost of each gossip entry in it.
	BusMessage, GossipEntry time.Duration

	// PublishSend is the cost of sending a broadcast message to one more node, and
	// PublishReceive is the cost of receiving such a message. PublishSendByte and
	// PublishReceiveByte are the costs per byte of a published message's payload.
	PublishSend, PublishReceive         time.Duration
	PublishSendByte, PublishReceiveByte int64

	// Deliver is the cost of adding a published message to one subscriber's output
	// buffer, and PatternMatch is the cost of testing it against one pattern.
	Deliver, PatternMatch time.Duration

	// Connect is the cost of a connection attempt to another node, and Accept
	// is the cost of accepting a connection.
	Connect, Accept time.Duration

	// MigrateKey is the cost per key that MIGRATE pays to read the target's
	// reply and delete the local copy.
	MigrateKey time.Duration

	// DumpElement and RestoreElement are the costs per element of a large
	// collection in MIGRATE and RESTORE. See [Model.Dump] and [Model.Restore].
	DumpElement, RestoreElement time.Duration

	// SaveConfig is the time to write and fsync nodes.conf (clusterSaveConfig).
	SaveConfig sim.Distribution

	// AOFAppend is the cost of adding one write to the append-only file, on top
	// of the cost of its bytes.
	AOFAppend time.Duration

	// CopyOnWrite is the cost of one copy-on-write page fault after a fork.
	CopyOnWrite time.Duration

	// TimerSlack is how late a poll returns after its timeout: the kernel's
	// timerslack_ns plus the time to wake the process.
	TimerSlack time.Duration

	// Variability describes when the core pauses or slows down. All other times apply at full speed.
	Variability host.Variability
}

// CommandName returns the name of a command, which for a custom command is the
// one that the scenario declared.
func (c *Model) CommandName(command wire.Command) string {
	if command.IsCustom() {
		return cmp.Or(c.customNames[command-wire.Custom(wire.ReadOp, 0)], command.String())
	}
	return command.String()
}

// SocketWrite returns the cost of one write of the given size to a connection.
func (c *Model) SocketWrite(bytes int64) time.Duration {
	return c.Write + time.Duration(bytes*c.WriteByte/1000)
}

// StreamWrite returns the cost of writing the given number of bytes of the
// replication stream to a replica or to the append-only file.
func (c *Model) StreamWrite(bytes int64) time.Duration {
	return c.Write + time.Duration(uint64(bytes*c.ReplicationByte)/1000)
}

// Parsing returns the part of the cost of command m that an I/O thread of Redis 8 or Valkey 8 takes
// over when it parses m: Parse, and copying the values that m sends. A command that costs more per
// byte than SET does the rest of that work when it executes, and a script does all of it.
func (c *Model) Parsing(m *wire.Message) time.Duration {
	if !m.Command.Writes() || m.Command.Complexity() == wire.Scripted {
		return c.Parse
	}
	own := &c.Commands[m.Command]
	perByte := min(own.Byte, cmp.Or(own.TailByte, own.Byte), c.Commands[wire.SET].Byte)
	return c.Parse + time.Duration(min(m.Size*int64(m.Keys), m.RequestBytes())*perByte/1000)
}

// AfterSleep returns the extra cost of the event loop iteration that follows a
// sleep of the given length. While the thread sleeps, the core enters an idle
// state or runs other work, and loses the contents of its caches and branch
// predictors. This is why a request costs more on a lightly loaded node.
// An iteration that only reads, such as a replica's, has less code to reload.
func (c *Model) AfterSleep(sleep time.Duration, writes bool) time.Duration {
	warm := c.Cycle + c.Read
	if writes {
		warm += c.Write
	}
	return time.Duration(float64(warm) * c.WakeUp * c.Coldness(sleep))
}

// Coldness returns the fraction of the full wake-up cost, from 0 to 1, that the
// thread pays after a sleep of the given length.
func (c *Model) Coldness(sleep time.Duration) float64 {
	if sleep <= 0 {
		return 0
	}
	return float64(sleep) / float64(sleep+c.CoolDown)
}

// packetBytes is the size of an Ethernet packet. The Redis documentation on
// benchmarks reports that throughput barely depends on values smaller than this.
const packetBytes = 1500

// LargeValues returns the cost of the bytes that command m and its reply carry
// beyond one packet per key.
func (c *Model) LargeValues(m *wire.Message) time.Duration {
	bytes := m.RequestBytes() + m.ReplyBytes() - packetBytes*max(1, int64(m.Keys))
	return time.Duration(max(0, bytes) * c.LargeByte / 1000)
}

// BufferShift returns the cost of shifting the given number of unprocessed
// bytes to the front of a query buffer.
func (c *Model) BufferShift(bytes int64) time.Duration {
	return time.Duration(max(0, bytes) * c.QueryBufferMove / 1000)
}

// Dump returns the cost of serializing and deleting a collection's elements
// in MIGRATE.
func (c *Model) Dump(elements uint32) time.Duration { return serialize(elements, c.DumpElement) }

// Restore returns the cost of rebuilding a collection's elements in RESTORE.
func (c *Model) Restore(elements uint32) time.Duration { return serialize(elements, c.RestoreElement) }

// serialize returns the cost of encoding or decoding n elements. A collection
// of up to 512 elements is a single allocation (hash-max-listpack-entries) and
// costs no more than a string. In larger ones, the first 32,768 elements fit
// in the CPU cache and cost one-sixth of the per-element price
// (sim/cluster/testdata/redis-7.0.15/migrate.csv).
func serialize(n uint32, each time.Duration) time.Duration {
	const listpackMax, cacheCapacity = 512, 1 << 15
	if n <= listpackMax {
		return 0
	}
	cached := min(n, cacheCapacity)
	return time.Duration(cached)*each/6 + time.Duration(n-cached)*each
}

// Sample returns the cost of one execution of a command with the given mean
// cost. The result depends only on the arguments: index selects the random
// number from the stream.
func (c *Model) Sample(command wire.Command, mean time.Duration, random sim.Stream, index uint64) time.Duration {
	if base := c.BaseDistribution[command]; base != nil {
		return max(0, mean-c.Commands[command].Base+base.Draw(random, index))
	}
	if c.Shape == sim.ShapeConstant {
		return mean
	}
	return exponential(mean, random.At(index))
}

// unitMean represents 1 in the fixed-point samples of unitExponential.
const unitMean = 1 << 20

var unitExponential = sim.Exponential(unitMean).Quantiles()

// exponential maps a uniform random number to an exponentially distributed
// duration. It multiplies in two halves so that large means do not overflow.
func exponential(mean time.Duration, uniform uint64) time.Duration {
	x := unitExponential.At(uniform)
	return mean*(x>>10)>>10 + mean*(x&(1<<10-1))>>20
}

// GetsPerSecond returns the maximum throughput of the main thread for small,
// unpipelined GETs.
func (c *Model) GetsPerSecond() float64 { return c.PipelinedGetsPerSecond(1) }

// PipelinedGetsPerSecond is like GetsPerSecond if each socket read brings depth commands, which must be at least 1.
func (c *Model) PipelinedGetsPerSecond(depth int) float64 {
	get := wire.Message{Command: wire.GET, Keys: 1, Size: 3}
	pipeline := c.Read + time.Duration(depth)*c.Commands[wire.GET].Of(&get) +
		c.SocketWrite(int64(depth)*get.ReplyBytes())
	return float64(depth) / pipeline.Seconds()
}
