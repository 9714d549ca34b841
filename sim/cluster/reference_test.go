package cluster

import (
	"math"
	"runtime"
	"testing"
	"time"

	"hotslot/internal/testutil/tier"
	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/network"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// TestCapacity checks that a saturated round-100k node serves 100k ops/s for any simple
// command. The measured period can cut through a cycle of up to 50 commands, which is
// 0.1% of the 50,000 measured.
func TestCapacity(t *testing.T) {
	for _, command := range []string{"get", "set", "incr", "lpush"} {
		c := workloadConfig(t, 1, workloads.Spec{Kind: "keys", KeyPattern: "key:%d", Count: 1000,
			Mix: []workloads.Share{{Command: command, Share: 1}}, Workers: 50})
		c.Warmup, c.Duration = 10*time.Millisecond, 500*time.Millisecond
		cl := New(c)
		run(t, cl)
		if n := float64(cl.Nodes[0].Usage().Commands) * 2; math.Abs(n/1e5-1) > 0.001 {
			t.Errorf("%s: %.0f ops/s, want 100000", command, n)
		}
	}
}

// TestReferenceLatency compares both the simulator and cycleChain with the results of an
// independent program, for 240k ops/s on three nodes with 10 µs per command and 100 µs
// one-way latency. The reference run lasted one second and contained few long busy
// periods, so the tolerances are about twice its standard error.
func TestReferenceLatency(t *testing.T) {
	tier.Slow(t)
	cl := New(threePrimaries(t, 4*time.Second, network.Config{Latency: sim.Constant(oneWay)}))
	run(t, cl)
	h := cl.Recorders[0].Latency
	chain := newCycleChain(0.8)
	const delay = service * 0.8 / 2 / (1 - 0.8) * (1 + 2*0.8) / (1 + 0.8) // see TestOpenLoop
	for _, tt := range []struct {
		what                         string
		published                    float64 // µs
		simulated, theory, tolerance float64
	}{
		{"mean", 238.7, float64(h.Sum().Total()) / float64(h.Count()), service + delay, 0.005},
		{"P50", 228, float64(h.Quantile(0.5)), quantile(chain.survival, 0.5), 0.005},
		{"P99", 363, float64(h.Quantile(0.99)), quantile(chain.survival, 0.99), 0.02},
		{"P99.9", 444, float64(h.Quantile(0.999)), quantile(chain.survival, 0.999), 0.04},
	} {
		simulated, theory := tt.simulated/1e3, (tt.theory+float64(2*oneWay))/1e3
		t.Logf("%s: %.1f µs simulated, %.1f in theory, %.1f published", tt.what, simulated, theory, tt.published)
		if math.Abs(simulated/tt.published-1) > tt.tolerance || math.Abs(theory/tt.published-1) > tt.tolerance {
			t.Errorf("%s: %.1f µs simulated, %.1f in theory, published %.1f ± %v %%",
				tt.what, simulated, theory, tt.published, 100*tt.tolerance)
		}
	}
}

// cycleChain is a Markov chain over the number of commands per event loop cycle, for
// Poisson arrivals and a constant service time. During a cycle of n commands, Poisson(ρn)
// commands arrive and form the next cycle. If none arrive, the server idles and the next
// cycle has one command.
type cycleChain struct {
	rho  float64
	prob []float64 // stationary probability of a cycle with n commands
}

const maxCycleSize = 400 // far above any cycle size at the tested loads

func newCycleChain(rho float64) cycleChain {
	c := cycleChain{rho, make([]float64, maxCycleSize)}
	c.prob[1] = 1
	for range 200 { // the initial state decays as ρ^200
		next := make([]float64, maxCycleSize)
		for n, p := range c.prob {
			if p == 0 {
				continue
			}
			for k, q := range poisson(rho * float64(n)) {
				next[max(1, k)] += p * q
			}
		}
		c.prob = next
	}
	return c
}

// poisson returns the Poisson probabilities of 0 to maxCycleSize-1 events.
func poisson(mean float64) []float64 {
	p := make([]float64, maxCycleSize)
	p[0] = math.Exp(-mean)
	for k := 1; k < maxCycleSize; k++ {
		p[k] = p[k-1] * mean / float64(k)
	}
	return p
}

// survival returns the probability that a command spends more than x ns at the node. That
// time is the uniformly distributed remainder of the cycle in progress plus the command's
// own cycle.
func (c cycleChain) survival(x float64) float64 {
	total := 0.0
	for n, p := range c.prob {
		total += float64(n) * p
	}
	longer := 0.0
	if x < service {
		longer = 1 - c.rho // the server was idle on arrival
	}
	for n, p := range c.prob {
		if p < 1e-12 {
			continue
		}
		for k, q := range poisson(c.rho * float64(n)) {
			left := (x - service*float64(1+k)) / (service * float64(n))
			longer += c.rho * float64(n) * p / total * q * (1 - min(1, max(0, left)))
		}
	}
	return longer
}

// closedLoopThroughput returns the throughput in ops/s predicted by the stationary
// distribution of cycle sizes: the mean commands per cycle divided by the mean length of
// a cycle and the idle time after it.
func closedLoopThroughput(workers int) float64 {
	share := make([]float64, workers+1) // probability of a cycle with n commands
	share[1] = 1
	commands, length := 0.0, 0.0
	for range 2000 {
		next := make([]float64, workers+1)
		commands, length = 0, 0
		for n, p := range share {
			joins := binomial(workers-n, -math.Expm1(-float64(n)*service/float64(think)))
			commands += p * float64(n)
			length += p * (float64(n)*service + joins[0]*float64(think)/float64(workers))
			for k, q := range joins {
				next[max(1, k)] += p * q
			}
		}
		share = next
	}
	return commands / length * 1e9
}

// binomial returns the probabilities of 0 to n successes in n trials.
func binomial(n int, success float64) []float64 {
	p := make([]float64, n+1)
	p[0] = 1
	for i := 1; i <= n; i++ {
		for k := i; k > 0; k-- {
			p[k] = p[k]*(1-success) + p[k-1]*success
		}
		p[0] *= 1 - success
	}
	return p
}

// steadyStateConfigs returns configurations that cover the main client and node code
// paths. The open-loop ones start at a higher rate, so that buffers reach their final
// size early.
func steadyStateConfigs(tb testing.TB) map[string]Config {
	keys := workloads.Spec{Kind: "keys", KeyPattern: "key:%d", Count: 10_000, Rate: 250_000,
		Steps: []workloads.Step{{At: 200 * time.Millisecond, Rate: 200_000}},
		Mix:   []workloads.Share{{Command: "get", Share: 0.8}, {Command: "set", Share: 0.2}}}
	batch := keys
	batch.Kind, batch.Mix, batch.Command, batch.Size, batch.Rate = "batch", nil, "mget", 10, 25_000
	batch.Steps = []workloads.Step{{At: 200 * time.Millisecond, Rate: 20_000}}
	pipeline := keys
	pipeline.Rate, pipeline.Steps, pipeline.Workers, pipeline.Pipeline = 0, nil, 50, 16

	with := func(spec workloads.Spec, change func(*Config)) Config {
		c := workloadConfig(tb, 3, spec)
		c.Client.Processes = 10
		c.Network.Latency = sim.Distribution{Shape: sim.ShapeShifted, A: us(50), B: us(50)}
		c.Duration = time.Second
		change(&c)
		return c
	}
	return map[string]Config{
		"open":         with(keys, func(*Config) {}),
		"batches":      with(batch, func(c *Config) { c.Workloads[0].Batch.Split = client.SplitSlot }),
		"node batches": with(batch, func(c *Config) { c.Workloads[0].Batch.Split = client.SplitNode }),
		"pooled":       with(keys, func(c *Config) { c.Client.Connections = 5 }),
		"pipelined":    with(keys, func(c *Config) { c.Client.Pipelined, c.Client.Connections = true, 2 }),
		"timeouts":     with(keys, func(c *Config) { c.Client.Timeout = us(400) }),
		"replicas":     with(keys, func(c *Config) { c.Topology.Replicas, c.Client.ReadFrom = 1, client.FromAny }),
		// Redirects leave a node in a burst at the end of a cycle and reach the next node
		// together. At 90% utilization, this makes cycles grow without bound even though
		// a FIFO queue would be stable, so this case uses cheaper commands.
		"redirections": with(keys, func(c *Config) {
			c.Client.InitialSlotMap, c.Client.OnMoved = client.SlotMapShifted, client.MovedIgnore
			c.Costs.Refuse, c.Costs.Commands[wire.GET].Base, c.Costs.Commands[wire.SET].Base = us(1), us(5), us(5)
		}),
		"pipelines":     with(pipeline, func(*Config) {}),
		"pool, timeout": with(keys, func(c *Config) { c.Client.Connections, c.Client.Timeout = 5, us(400) }),
	}
}

// TestLittlesLaw checks Little's law. It skips runs with timeouts, because a timed-out
// operation counts as in flight but records no latency.
func TestLittlesLaw(t *testing.T) {
	for name, c := range steadyStateConfigs(t) {
		if c.Client.Timeout > 0 {
			continue
		}
		t.Run(name, func(t *testing.T) {
			c.Warmup, c.Duration = 20*time.Millisecond, 100*time.Millisecond
			cl := New(c)
			run(t, cl)
			checkLittlesLaw(t, cl)
		})
	}
}

// TestNoAllocation checks that a run does not allocate in steady state. The Go runtime
// occasionally allocates on its own, and a buffer may still grow, so the test tries up to six
// intervals. Per-operation allocations would show up in all of them.
func TestNoAllocation(t *testing.T) {
	tier.Slow(t)
	for name, c := range steadyStateConfigs(t) {
		t.Run(name, func(t *testing.T) {
			cl := New(c)
			cl.Sched.Run(sim.Time(600 * time.Millisecond))
			advance := func() { cl.Sched.Run(cl.Sched.Now().Add(30 * time.Millisecond)) }
			var allocations float64
			for range 6 {
				before := cl.Recorders[0].Succeeded
				allocations = testing.AllocsPerRun(1, advance)
				if n := cl.Recorders[0].Succeeded - before; n < 1000 {
					t.Fatalf("only %d operations succeeded, want at least 1000", n)
				}
				if allocations == 0 {
					return
				}
			}
			t.Errorf("got %v allocations in 30 ms, want 0", allocations)
		})
	}
}

// TestMemoryDoesNotGrow checks that the heap does not grow with the length of a run.
func TestMemoryDoesNotGrow(t *testing.T) {
	tier.Slow(t)
	for _, name := range []string{"replicas", "pool, timeout"} {
		c := steadyStateConfigs(t)[name]
		c.Duration = 3 * time.Second
		cl := New(c)
		after := func(d time.Duration) int64 {
			cl.Sched.Run(sim.Time(d))
			runtime.GC()
			var m runtime.MemStats
			runtime.ReadMemStats(&m)
			return int64(m.HeapAlloc)
		}
		first, last := after(time.Second), after(c.Duration)
		const slack = 64 << 10
		if last > first+slack {
			t.Errorf("%s: heap grew from %d KiB at 1s to %d KiB at 3s, want at most 64 KiB of growth",
				name, first>>10, last>>10)
		}
	}
}
