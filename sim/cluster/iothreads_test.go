package cluster

import (
	"fmt"
	"testing"
	"time"

	"hotslot/internal/testutil/tier"
	"hotslot/sim/client"
	"hotslot/sim/cost"
	"hotslot/sim/fault"
	"hotslot/sim/keyspace"
	"hotslot/sim/node"
	"hotslot/sim/wire"
)

// saturate runs 650 closed-loop clients against one node and returns the throughput in
// ops/s.
func saturate(t *testing.T, version string, command wire.Command, set func(*Config)) (perSecond float64, cl *Cluster) {
	t.Helper()
	c := redisConfig(client.Topology{Primaries: 1}, 1, 100*time.Millisecond)
	c.Version, c.Gossip, c.Warmup, c.Client.Processes = version, false, 20*time.Millisecond, 65
	c.Keys, c.Node = keyspace.Dataset{Count: 1}, node.Config{IOThreads: 1}
	addClosedLoop(&c, 650, 0, func(_ uint64, op *wire.Op) { op.Command, op.ValueBytes = command, 512 })
	set(&c)
	cl = New(c)
	run(t, cl)
	return float64(cl.Nodes[0].Usage().Commands) / c.Duration.Seconds(), cl
}

// Throughput with I/O threads must follow from the per-stage costs: the work that the I/O
// threads take over, and the work that stays on the main thread.
func TestIOThreads(t *testing.T) {
	c, _, _ := cost.Profile("redis-7.0.15")
	const ns = 1e9
	execute := func(command wire.Command) float64 {
		cost := c.Commands[command]
		return float64(cost.Base) + float64(512*cost.Byte)/1000
	}
	reply := func(command wire.Command) float64 { // cost of writing the reply's payload
		if command.Writes() {
			return 0
		}
		return float64(512*c.WriteByte) / 1000
	}
	for _, command := range tier.Pick(t, []wire.Command{wire.GET}, []wire.Command{wire.GET, wire.SET, wire.EVAL}) {
		singleThreaded := execute(command) + reply(command) + float64(c.Read+c.Write)
		parse := float64(c.Parse)
		if command == wire.SET { // In Valkey 8, the thread that parses a SET also copies its value.
			parse += float64(512*c.Commands[command].Byte) / 1000
		}
		main := execute(command) - parse + 2*float64(c.IOThreadHandoff)
		ioThread := reply(command) + float64(c.Read+c.Write) + parse
		for _, x := range []struct {
			version string
			threads int
			reads   bool
			want    float64 // ns per command
		}{
			{"redis-7.2", 1, false, singleThreaded},
			{"redis-7.2", 4, false,
				singleThreaded - (float64(c.Write)+reply(command))*3/4 + float64(c.IOThreadDispatch)},
			{"redis-7.2", 4, true,
				singleThreaded - (float64(c.Read+c.Write+c.Parse)+reply(command))*3/4 + 2*float64(c.IOThreadDispatch)},
			{"valkey-8.1", 2, false, max(main, ioThread)},
			{"valkey-8.1", 3, false, max(main, ioThread/2)},
			{"valkey-8.1", 9, false, max(main, ioThread/8)},
		} {
			got, cl := saturate(t, x.version, command, func(c *Config) {
				c.Node.IOThreads, c.Node.IOThreadsDoReads = x.threads, x.reads
			})
			// The lower bound allows for uneven thread load and the amortized 2.4 µs cost
			// of each event loop cycle.
			if want := ns / x.want; got > 1.02*want || got < 0.8*want {
				t.Errorf("%v, %s, %d threads: %.0f ops/s, want %.0f", command, x.version, x.threads, got, want)
			}
			if helped := cl.Nodes[0].Usage().IOThreadBusy > 0; helped != (x.version == "valkey-8.1") {
				t.Errorf("%s: I/O thread time recorded = %v, want the opposite", x.version, helped)
			}
		}
	}
}

// Published results for the I/O threads of Redis 6 and 7 show twice the throughput with
// four threads (redis.conf; RedisConf 2019), and at most 2 to 2.5 times with eight
// (https://prog.world/million-rps-with-a-thimble-in-the-ointment).
func TestPublishedIOThreadSpeedup(t *testing.T) {
	rate := func(threads int) float64 {
		perSecond, _ := saturate(t, "redis-7.2", wire.GET, func(c *Config) {
			c.Node.IOThreads, c.Node.IOThreadsDoReads = threads, true
		})
		return perSecond
	}
	one := rate(1)
	for _, x := range []struct {
		threads     int
		least, most float64
	}{{4, 1.8, 2.2}, {8, 2, 2.75}, {12, 2, 3}} {
		if gain := rate(x.threads) / one; gain < x.least || gain > x.most {
			t.Errorf("%d threads: speedup = %.2f, want %v to %v", x.threads, gain, x.least, x.most)
		}
	}
}

// Prefetching hides the memory latency of all but one command in each batch.
func TestPrefetch(t *testing.T) {
	tier.Slow(t)
	const memory = 500 * time.Nanosecond // memory latency per GET, which takes at least 540ns in total
	took := func(batch int) float64 {
		rate, _ := saturate(t, "valkey-8.1", wire.GET, func(c *Config) {
			c.Costs.MemoryAccess, c.Node.IOThreads, c.Node.PrefetchBatchMax = memory, 9, batch
			c.Costs.Parse = 0
			c.Keys.Count, c.Workloads = 1_000_000, nil // far more than fits in the CPU caches
			addClosedLoop(c, 650, 0, func(n uint64, op *wire.Op) {
				op.Command, op.ValueBytes, op.Key = wire.GET, 512, wire.Key(n%1_000_000)
			})
		})
		return 1e9 / rate
	}
	none, all := took(0), took(16)
	if one := took(1); one != none {
		t.Errorf("batch size 1: %.0f ns per command, want %.0f as without prefetching", one, none)
	}
	if saved := none - all; saved < 0.85*float64(memory)*15/16 || saved > 1.02*float64(memory)*15/16 {
		t.Errorf("%.0f ns per command without prefetching and %.0f with it, want about 470 ns saved", none, all)
	}
}

// Requests and replies held by I/O threads must be accounted for when the node is killed,
// frozen or crashed.
func TestIOThreadsUnderFaults(t *testing.T) {
	tier.Slow(t)
	for _, do := range []fault.Do{fault.DoKill, fault.DoFreeze, fault.DoCrashHost} {
		t.Run(fmt.Sprint(do), func(t *testing.T) {
			c := redisConfig(client.Topology{Primaries: 3}, 1, 4*time.Second)
			c.Version, c.Node.IOThreads, c.Keys.Slots = "valkey-8.1", 3, nil
			c.Client.Timeout, c.Client.Processes = 200*time.Millisecond, 20
			addClosedLoop(&c, 100, time.Millisecond, func(_ uint64, op *wire.Op) { op.Command = wire.SET })
			c.Events = []fault.Event{{Name: "trouble", When: at(2), Do: do, For: time.Second, KeepData: true,
				Nodes: selectNodes(fault.AtPrimary, 0)}}
			cl := New(c)
			run(t, cl) // fails if any operation or message leaked
			r := cl.Recorders[0]
			failed := uint64(0)
			for _, n := range r.Failed {
				failed += n
			}
			if r.Succeeded < 10_000 || failed == 0 {
				t.Errorf("%d operations done and %d failed; want at least 10000 and 1", r.Succeeded, failed)
			}
		})
	}
}
