package cluster

import (
	"fmt"
	"math"
	"testing"
	"time"

	"hotslot/internal/scenario/schema"
	"hotslot/internal/testutil/tier"
	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/client"
	"hotslot/sim/fault"
	"hotslot/sim/proxy"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// addProxy configures a proxy whose workers use the given CPU time per request.
func addProxy(c *Config, pods, workers int, work time.Duration) *proxy.Config {
	c.Proxy = proxy.Config{
		Pods:          pods,
		Workers:       workers,
		CPUPerRequest: sim.Constant(work),
		Latency:       sim.Constant(100 * time.Microsecond),
		Assign:        proxy.Even,
		Config:        c.Client,
	}
	c.Proxy.Connections = 1
	return &c.Proxy
}

// A saturated proxy serves 1/t requests per second per worker, or per core if there are
// fewer cores, where t is the CPU time per request. Half of t is spent on each side of
// the proxy, so serving from the proxy's cache doubles the throughput.
func TestProxyCapacity(t *testing.T) {
	tier.Slow(t)
	for _, test := range []struct {
		workers, cpus int
		cached        bool
		want          float64 // throughput, in multiples of 1/t
	}{{1, 0, false, 1}, {4, 0, false, 4}, {4, 8, false, 4}, {16, 4, false, 4}, {1, 0, true, 2}} {
		want := test.want / 50e-6
		cl := newCacheCluster(t, workloads.Spec{Count: 100, Rate: 3 * want, Mix: gets}, 1, 300*time.Millisecond,
			func(c *Config) {
				p := addProxy(c, 1, test.workers, 50*time.Microsecond)
				p.Cores = test.cpus
				if test.cached {
					p.Cache.Entries, p.Cache.Warm = 100, new(true)
				}
			})
		run(t, cl)
		r := cl.Recorders[0]
		got := float64(r.Measured.Completed) / 0.3
		if math.Abs(got-want) > 0.01*want {
			t.Errorf("%+v: %.0f ops/s, want %.0f", test, got, want)
		}
	}
}

// A worker that serves everything from its cache is an M/D/1 queue, so the mean wait is
// ρ/(2(1-ρ)) service times (Pollaczek-Khinchine).
func TestProxyQueueingDelay(t *testing.T) {
	const service = 25 * time.Microsecond
	for load, length := range map[float64]time.Duration{0.1: time.Second, 0.5: 4 * time.Second, 0.7: 10 * time.Second} {
		t.Run(fmt.Sprint("load=", load), func(t *testing.T) {
			if load > 0.5 { // The mean converges slowly.
				tier.Slow(t)
			}
			cl := newCacheCluster(t, workloads.Spec{Count: 100, Rate: load / service.Seconds(), Mix: gets}, 1, length,
				func(c *Config) {
					p := addProxy(c, 1, 1, 2*service)
					p.Cache.Entries, p.Cache.Warm, p.Cache.Cost = 100, new(true), 0
				})
			run(t, cl)
			h := cl.Recorders[0].Latency
			got := h.Sum().Proxy.Seconds() / float64(h.Count()) / service.Seconds()
			want := 1 + load/(2*(1-load))
			if math.Abs(got-want) > 0.02*want {
				t.Errorf("mean time in the proxy = %.3f service times, want %.3f", got, want)
			}
		})
	}
}

// A proxy with no CPU cost and no added latency must not change the results: each
// operation draws the same network latency as without it.
func TestProxyKeepsRandomNumbers(t *testing.T) {
	latencies := func(set func(*Config)) string {
		cl := newCacheCluster(t, workloads.Spec{Count: 100, Rate: 200, Mix: gets}, 1, 2*time.Second, func(c *Config) {
			const half = 50 * time.Microsecond
			c.Network.Latency = sim.Distribution{Shape: sim.ShapeShifted, A: half, B: half}
			set(c)
		})
		run(t, cl)
		h, all := cl.Recorders[0].Latency, ""
		for p := range 100 {
			all += fmt.Sprint(h.Quantile(float64(p)/100), " ")
		}
		return all
	}
	direct := latencies(func(*Config) {})
	behind := latencies(func(c *Config) { addProxy(c, 2, 3, 0).Latency = sim.Constant(0) })
	if direct != behind {
		t.Errorf("latency quantiles differ\nwithout proxy: %s\nwith proxy:    %s", direct, behind)
	}
}

// Multi-slot requests reach the proxy whole, and the proxy splits them into one command
// per slot.
func TestProxySplits(t *testing.T) {
	batches := workloads.Spec{Kind: "batch", Count: 10_000, Size: 20, Rate: 100, Command: "mget", Order: "random"}
	cl := newCacheCluster(t, batches, 1, time.Second, func(c *Config) {
		c.Workloads[0].Batch.Split = client.SplitSlot
		addProxy(c, 1, 2, 10*time.Microsecond)
	})
	multiKeyRequests := 0
	cl.Sched.Trace = func(_ sim.Time, to sim.ActorID, m *wire.Message) {
		if int(to) >= len(cl.Nodes) && m.Kind == wire.MsgRequest && m.Keys > 1 {
			multiKeyRequests++
		}
	}
	run(t, cl)
	r := cl.Recorders[0]
	if per := float64(r.Measured.Commands[wire.ReadOp]) / float64(r.Latency.Count()); per < 19.5 || per > 20 {
		t.Errorf("got %v commands per 20-key operation, want 19.5 to 20", per)
	}
	if multiKeyRequests < int(r.Succeeded) || r.Failed != [wire.NumStatuses]uint64{} {
		t.Errorf("proxy received %d multi-key requests for %d operations, errors %v; want one each and no errors",
			multiKeyRequests, r.Succeeded,
			r.Failed)
	}
}

// When a proxy pod crashes, its in-flight requests fail immediately, and later requests
// succeed.
func TestProxyCrash(t *testing.T) {
	cl := newCacheCluster(t, workloads.Spec{Count: 100, Rate: 20_000, Mix: gets}, 1, time.Second, func(c *Config) {
		addProxy(c, 2, 2, 20*time.Microsecond)
		c.Events = []fault.Event{
			{Name: "crash", Do: fault.DoCrashClient, Nodes: selectNodes(fault.AtProxy, 1), When: at(0.5)},
		}
		c.Keys.Values, c.Keys.SlotBytes = make([]uint32, c.Keys.Count), make([]int64, slots.Count)
	})
	run(t, cl)
	// At 20k ops/s and about 1.3ms each, 26 operations are in flight, half of them in the
	// crashed pod.
	r := cl.Recorders[0]
	if broken := r.Failed[wire.ConnectionError]; broken < 8 || broken > 25 {
		t.Errorf("%d operations failed in the crash, want 8 to 25", broken)
	}
	if r.InFlight() > 60 {
		t.Errorf("%d operations in flight at the end, want at most 60", r.InFlight())
	}
}

// A proxy replies in request order on each connection. On a shared connection, a frozen
// node therefore delays replies from healthy nodes until the proxy times out
// (envoy#36962). Requests on dedicated connections are unaffected.
func TestProxyKeepsOrder(t *testing.T) {
	const timeout, half = 200 * time.Millisecond, 500 * time.Millisecond
	for _, shared := range []bool{false, true} {
		cl := newCacheCluster(t, workloads.Spec{Count: 100, Rate: 2000, Mix: gets}, 1, 2*half, func(c *Config) {
			c.Client.Pipelined = shared
			addProxy(c, 1, 2, 20*time.Microsecond).Timeout = timeout
			c.Events = []fault.Event{{Name: "hang", Do: fault.DoFreeze, When: fault.When{At: sim.Time(half)},
				Nodes: selectNodes(fault.AtPrimary, 0)}}
		})
		run(t, cl)
		r := cl.Recorders[0]
		slow, most := r.Latency.Quantile(0.9), r.Latency.Max()
		if shared != (slow > timeout/2) || shared != (most > timeout/2) || most > timeout+5*time.Millisecond {
			t.Errorf("shared=%v: unexpected latency: P90 %v, max %v", shared, slow, most)
		}
		if r.Failed[wire.Timeout] == 0 {
			t.Error("no request to the frozen node timed out")
		}
	}
}

// With random proxy settings and faults, every operation must be accounted for on both
// sides of the proxy, records of cached values must not leak, and runs must be
// deterministic.
func TestRandomProxyConfigs(t *testing.T) {
	for seed := range tier.Pick(t, 2, tier.Corpus[uint64](t, 10, 30)) {
		build := func() *Cluster { return randomProxyCluster(t, seed) }
		a, b := build(), build()
		run(t, a)
		run(t, b)
		if a.Sched.Fingerprint() != b.Sched.Fingerprint() {
			t.Errorf("seed %d: two runs differ", seed)
		}
		open := randomBatchSize * a.Recorders[0].InFlight()
		cached := cachedEntries(a.Client) + cachedEntries(a.Caller)
		if kept := a.History.LiveCopies(); kept < cached || uint64(kept) > uint64(cached)+2*open {
			t.Errorf("seed %d: history tracks %d values for %d cache entries and %d pending operations",
				seed, kept, cached,
				open)
		}
	}
}

// randomProxyCluster is like randomCacheCluster but adds a randomly configured proxy.
func randomProxyCluster(t *testing.T, seed uint64) *Cluster {
	draws := sim.NewStream(seed, "test/proxy")
	n := uint64(0)
	pick := func(limit int) int { n++; return sim.Below(draws.At(n), limit) }
	return randomCacheCluster(t, seed, func(c *Config) {
		c.Client.Cache.Invalidate = cache.InvalidateNone
		p := addProxy(c, 1+pick(3), 1+pick(4), time.Duration(10+pick(60))*time.Microsecond)
		p.Cores, p.Assign, p.Connections = pick(3), []proxy.Assign{proxy.Even, proxy.Uneven}[pick(2)], 1+pick(3)
		p.Cache = schema.Default[cache.Config]()
		p.Cache.Entries, p.Cache.TTL, p.Cache.Warm = 20*pick(3), sim.Constant(20*time.Millisecond), new(pick(2) == 0)
		p.Cache.Coalesce = []cache.Coalesce{cache.CoalesceOff, cache.CoalesceWait}[pick(2)]
		p.Cache.Invalidate = []cache.Invalidate{cache.InvalidateNone, cache.InvalidateTracking}[pick(2)]
		p.Timeout, p.Retries, p.RetryOn = 0, 0, nil
		if pick(3) == 0 {
			p.Timeout = time.Millisecond + time.Duration(pick(1000))*time.Microsecond
			p.Retries, p.RetryOn = 1, []string{"TIMEOUT"}
		}
		c.Client.Pipelined = pick(3) == 0
		c.Client.Connections = 2 * pick(3)
		for pod := range p.Pods {
			c.Events = append(c.Events, fault.Event{Name: fmt.Sprint("pod", pod), Do: fault.DoCrashClient,
				Nodes: []fault.Selector{{Kind: fault.AtProxy, I: pod}},
				When:  fault.When{At: sim.Time(time.Duration(pick(300)) * time.Millisecond)}})
		}
	})
}
