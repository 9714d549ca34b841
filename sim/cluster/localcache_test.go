package cluster

import (
	"cmp"
	"fmt"
	"math"
	"testing"
	"time"

	"hotslot/internal/scenario/schema"
	"hotslot/internal/testutil/tier"
	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/checker"
	"hotslot/sim/client"
	"hotslot/sim/cost"
	"hotslot/sim/fault"
	"hotslot/sim/node"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// newCacheCluster returns a three-primary cluster that runs spec from four client
// processes. The set function configures caches, a proxy or other settings.
func newCacheCluster(t testing.TB, spec workloads.Spec, seed uint64, length time.Duration, set func(*Config)) *Cluster {
	t.Helper()
	spec.KeyPattern, spec.Kind = cmp.Or(spec.KeyPattern, "k:%d"), cmp.Or(spec.Kind, "keys")
	c := workloadConfig(t, 3, spec)
	c.Costs, _, _ = cost.Profile("redis-7.0.15")
	c.Seed, c.Duration, c.Network.Latency, c.Node = seed, length, sim.Constant(500*time.Microsecond), node.Config{}
	c.Client.Processes, c.Client.Cache = 4, schema.Default[cache.Config]()
	c.Client.Split = client.SplitSlot
	set(&c)
	return New(c)
}

var gets = []workloads.Share{{Command: "get", Share: 1}}

// With request coalescing, reads that arrive while an earlier read is in flight wait for
// it. For Poisson arrivals at rate r per process and latency D, renewal theory predicts
// that a fraction 1/(1 + rD) of reads is sent.
func TestCoalescingMatchesTheory(t *testing.T) {
	tier.Slow(t)
	for _, rate := range []float64{1000, 10_000, 100_000} {
		cl := newCacheCluster(t, workloads.Spec{Count: 1, Rate: rate, Mix: gets}, 1, 5*time.Second,
			func(c *Config) { c.Client.Cache.Coalesce = cache.CoalesceWait })
		run(t, cl)
		m := &cl.Recorders[0].Measured
		sent := float64(m.Ops[wire.ReadOp]-m.Coalesced) / float64(m.Ops[wire.ReadOp])
		d := cl.Recorders[0].Latency.Max().Seconds() // the read that is sent has the highest latency
		want := 1 / (1 + rate/4*d)
		if math.Abs(sent-want) > 0.02*want {
			t.Errorf("at %v ops/s: %.4f of reads were sent, want %.4f", rate, sent, want)
		}
	}
}

// A key read at rate r takes D to load, stays cached for T, and misses on the next read,
// on average 1/r later. The hit ratio is therefore rT/(1 + r(T + D)).
func TestHitRatioWithTTL(t *testing.T) {
	const rate, ttl = 20_000.0, 0.01
	cl := newCacheCluster(t, workloads.Spec{Count: 1, Rate: rate, Mix: gets}, 1, 5*time.Second, func(c *Config) {
		c.Client.Cache.Entries, c.Client.Cache.TTL = 10, sim.Constant(10*time.Millisecond)
		c.Client.Cache.Coalesce = cache.CoalesceWait
	})
	run(t, cl)
	m := &cl.Recorders[0].Measured
	d := cl.Recorders[0].Latency.Max().Seconds()
	want := rate / 4 * ttl / (1 + rate/4*(ttl+d))
	if got := float64(m.Hits) / float64(m.Ops[wire.ReadOp]); math.Abs(got-want) > 0.005 {
		t.Errorf("hit ratio = %.4f, want %.4f", got, want)
	}
}

// The staleness that the write history reports for a cached value must match a
// brute-force search of all writes.
func TestStaleCopiesAgainstBruteForce(t *testing.T) {
	writes := map[wire.Key][]sim.Time{}
	cl := newCacheCluster(t,
		workloads.Spec{Count: 20, Rate: 20_000, Mix: []workloads.Share{{Command: "get", Share: 0.98},
			{Command: "set", Share: 0.02}}}, 3, time.Second, func(c *Config) {
			c.Client.Cache.Entries, c.Client.Cache.TTL = 30, sim.Constant(100*time.Millisecond)
		})
	spy := &historySpy{WriteHistory: cl.History, writes: writes, read: map[uint32]cachedRead{}, t: t, now: cl.Sched.Now}
	// In this setup, a write executes within 0.2ms of reaching its node, and before any
	// read that arrives later.
	cl.Sched.Trace = func(at sim.Time, to sim.ActorID, m *wire.Message) {
		if int(to) < len(cl.Nodes) && m.Kind == wire.MsgRequest && m.Command.Writes() {
			writes[m.Key] = append(writes[m.Key], at)
		}
		if m.Kind == wire.MsgReply && m.Flags&wire.FlagCached != 0 {
			sent := at.Add(-500 * time.Microsecond)
			spy.read[m.CopyID] = cachedRead{m.Key, sent}
		}
	}
	cl.Client.EnableCache(spy, cl.Buffered, 20, cl.Span, cache.Origin{})
	run(t, cl)
	if spy.stale < 1000 || spy.fresh < 1000 {
		t.Errorf("checked %d stale and %d fresh values, want at least 1000 of each", spy.stale, spy.fresh)
	}
}

// A cachedRead identifies the read that produced a cached value. The read executed
// shortly before its reply was sent.
type cachedRead struct {
	key       wire.Key
	repliedAt sim.Time // when the reply left the node
}

// A historySpy wraps the write history and verifies each staleness lookup.
type historySpy struct {
	*checker.WriteHistory
	writes       map[wire.Key][]sim.Time
	read         map[uint32]cachedRead
	t            *testing.T
	now          func() sim.Time
	stale, fresh int
}

func (s *historySpy) Missed(copy uint32) sim.Time {
	missed := s.WriteHistory.Missed(copy)
	b, known := s.read[copy]
	if !known {
		return missed
	}
	const slack = sim.Time(200 * time.Microsecond)
	nextWrite, ambiguous := sim.Never, false
	for _, w := range s.writes[b.key] {
		switch {
		case w > b.repliedAt-slack && w <= b.repliedAt+slack:
			ambiguous = true
		case w > b.repliedAt && w < nextWrite:
			nextWrite = w
		}
	}
	now := s.now()
	switch {
	case ambiguous:
	case nextWrite == sim.Never || nextWrite+slack > now:
		if missed <= now-slack {
			s.t.Errorf("key %d read at %v: stale since %v, but there was no write", b.key, b.repliedAt, missed)
		}
		s.fresh++
	default:
		if missed < nextWrite || missed > nextWrite+slack {
			s.t.Errorf("key %d read at %v: stale since %v, want about %v", b.key, b.repliedAt, missed,
				nextWrite)
		}
		s.stale++
	}
	return missed
}

// With random cache settings and faults, every operation must be accounted for, records
// of cached values must not leak, and runs must be deterministic.
func TestRandomCacheConfigs(t *testing.T) {
	for seed := range tier.Pick(t, 3, tier.Corpus[uint64](t, 10, 20)) {
		build := func() *Cluster { return randomCacheCluster(t, seed, func(*Config) {}) }
		a, b := build(), build()
		run(t, a)
		run(t, b)
		if a.Sched.Fingerprint() != b.Sched.Fingerprint() {
			t.Errorf("seed %d: two runs differ", seed)
		}
		open := randomBatchSize * a.Recorders[0].InFlight()
		kept, cached := a.History.LiveCopies(), cachedEntries(a.Client)
		if kept < cached || uint64(kept) > uint64(cached)+open {
			t.Errorf("seed %d: history tracks %d values for %d cache entries and %d pending operations", seed, kept,
				cached, open)
		}
	}
}

// randomBatchSize is the most keys in an operation of randomCacheCluster.
const randomBatchSize = 5

// randomCacheCluster returns a cluster with random cache, origin and write buffer
// settings and random faults. It calls set last, for further changes.
func randomCacheCluster(t *testing.T, seed uint64, set func(*Config)) *Cluster {
	draws := sim.NewStream(seed, "test/swarm")
	n := uint64(0)
	pick := func(limit int) int { n++; return sim.Below(draws.At(n), limit) }
	spec := workloads.Spec{Count: 50, Rate: float64(1000 * (1 + pick(30))),
		Popularity: workloads.Popularity{Kind: "zipf", Theta: 1}, Mix: []workloads.Share{
			{Command: "get", Share: 0.8}, {Command: "set", Share: 0.1}, {Command: "incr", Share: 0.1}}}
	if seed%2 == 1 {
		spec.Kind, spec.Command, spec.Size = "batch", []string{"mget", "get"}[pick(2)], randomBatchSize
		spec.KeyPattern, spec.Tags.Count = "{%t}:%d", 4
		spec.Rate, spec.Mix = spec.Rate/randomBatchSize, nil
	}
	return newCacheCluster(t, spec, seed, 400*time.Millisecond, func(c *Config) {
		local := &c.Client.Cache
		local.Entries, local.TTL, local.Jitter = 20*pick(3),
			sim.Constant(time.Duration(pick(3))*20*time.Millisecond), 0.3
		local.Policy = []cache.Policy{cache.LRU, cache.TinyLFU}[pick(2)]
		local.Coalesce = []cache.Coalesce{cache.CoalesceOff, cache.CoalesceWait, cache.CoalesceStale}[pick(3)]
		local.StaleFor, local.Warm = 10*time.Millisecond, new(pick(2) == 1)
		local.Invalidate = []cache.Invalidate{cache.InvalidateNone, cache.InvalidateTracking,
			cache.InvalidateBroadcast}[pick(3)]
		local.TrackingKeysMax = []int{0, 5}[pick(2)]
		if pick(3) > 0 {
			c.Origin = cache.Origin{Concurrency: 1 + pick(5), QueryTime: sim.Exponential(2 * time.Millisecond),
				Warm: new(pick(2) == 1), TTL: sim.Constant(time.Duration(pick(3)) * 30 * time.Millisecond), Jitter: 0.2,
				PollInterval: 3 * time.Millisecond,
				LockTTL:      time.Duration(pick(2)) * 20 * time.Millisecond, Recheck: pick(2) == 1}
		}
		c.Workloads[0].Buffer = []cache.Buffer{
			{},
			{FlushInterval: 5 * time.Millisecond, FlushCount: pick(20)},
			{Rate: 2000},
		}[pick(3)]
		if pick(3) == 0 {
			c.Client.Timeout, c.Client.Retries, c.Client.RetryOn = 2*time.Millisecond, 2, []string{"TIMEOUT"}
		}
		for part := range cache.NumFeatures {
			c.Events = append(c.Events,
				fault.Event{Name: fmt.Sprint("off", part), Do: fault.DoDisable, Feature: part,
					When: fault.When{At: sim.Time(time.Duration(pick(300)) * time.Millisecond)}},
				fault.Event{Name: fmt.Sprint("on", part), Do: fault.DoEnable, Feature: part,
					When: fault.When{At: sim.Time(time.Duration(pick(300)) * time.Millisecond)}},
				fault.Event{Name: fmt.Sprint("crash", part), Do: fault.DoCrashClient,
					Nodes: []fault.Selector{{Kind: fault.AtClient, I: pick(4)}},
					When:  fault.When{At: sim.Time(time.Duration(pick(300)) * time.Millisecond)}})
		}
		c.Keys.Values = make([]uint32, c.Keys.Count)
		c.Keys.SlotBytes = make([]int64, slots.Count)
		set(c)
	})
}

// BenchmarkLocalHit measures the cost of simulating a read that hits the local cache.
func BenchmarkLocalHit(b *testing.B) {
	const rate = 1e6
	cl := newCacheCluster(b, workloads.Spec{Count: 1000, Rate: rate, Mix: gets}, 1,
		time.Duration(float64(b.N)/rate*float64(time.Second))+time.Millisecond,
		func(c *Config) { c.Client.Cache.Entries, c.Client.Cache.Warm = 1000, new(true) })
	b.ResetTimer()
	b.ReportAllocs()
	run(b, cl)
	b.StopTimer()
	if m := &cl.Recorders[0].Measured; m.Hits+10 < m.Started {
		b.Fatalf("%d of %d reads hit", m.Hits, m.Started)
	}
}

// With CLIENT TRACKING, a cached value is stale only while the invalidation message is in
// flight. This includes values that were cached before the run started.
func TestTrackingKeepsCopiesFresh(t *testing.T) {
	for _, how := range []cache.Invalidate{cache.InvalidateTracking, cache.InvalidateBroadcast} {
		cl := newCacheCluster(t,
			workloads.Spec{Count: 50, Rate: 50_000, Mix: []workloads.Share{{Command: "get", Share: 0.99},
				{Command: "set", Share: 0.01}}}, 5, 2*time.Second, func(c *Config) {
				c.Client.Cache.Entries, c.Client.Cache.Warm, c.Client.Cache.Invalidate = 50, new(true), how
			})
		run(t, cl)
		m := &cl.Recorders[0].Measured
		if m.Stale == 0 || m.StaleMax > 700*time.Microsecond {
			t.Errorf("%s: got %d stale reads, max staleness %v; want some, and at most 700µs", how,
				m.Stale, m.StaleMax)
		}
		if hits := float64(m.Hits) / float64(m.Ops[wire.ReadOp]); hits < 0.9 {
			t.Errorf("%s: hit ratio = %.3f, want at least 0.9", how, hits)
		}
	}
}

// The tracking table must stay within tracking-table-max-keys, and evicting a key from it
// must invalidate the cached copies.
func TestTrackingTableIsBounded(t *testing.T) {
	cl := newCacheCluster(t, workloads.Spec{Count: 300, Rate: 30_000, Mix: gets}, 5, time.Second, func(c *Config) {
		c.Client.Cache.Entries, c.Client.Cache.Invalidate = 1000, cache.InvalidateTracking
		c.Client.Cache.TrackingKeysMax = 20
	})
	run(t, cl)
	sum := 0
	for _, n := range cl.Nodes {
		keys, pairs := n.Tracker().Size()
		if keys != 20 || pairs < keys || pairs > 4*keys {
			t.Errorf("tracking table has %d keys and %d key-client pairs, want 20 keys", keys, pairs)
		}
		sum += pairs
	}
	// The counts differ by the 30 or so reads and invalidations in flight.
	if cached := cachedEntries(cl.Client); cached < sum-40 || cached > sum+40 {
		t.Errorf("%d entries are cached and %d are tracked, want a difference of at most 40", cached, sum)
	}
}

func cachedEntries(c *client.Client) int {
	now, _ := c.LocalCache.Sizes(nil, nil, nil, func(wire.Key, cache.Form) int64 { return 0 })
	return int(now.Entries)
}
