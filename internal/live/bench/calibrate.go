package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"sync"
	"time"

	"gonum.org/v1/gonum/floats"

	"hotslot/internal/live/bench/loadgen"
	"hotslot/internal/patch"
	"hotslot/internal/scenario"
	"hotslot/sim/client"
	"hotslot/sim/clientstats"
	"hotslot/sim/slots"
)

// probeScenario holds the keys of a calibration's own requests. They share a slot, so that one node gets them all.
const probeScenario = `
[workload.small]
kind = "keys"
keys = ["{probe}:small"]
mix  = { get = 1 }
rate = "2k/s"
arrivals = "constant"

[workload.large]
kind       = "keys"
keys       = ["{probe}:large"]
type       = "zset"
elements   = 1000
value_size = 16
mix        = { zcard = 1 }
rate       = "1/s"
`

// probeTime is the length of one probe. It is short compared with a slow period of a core, so
// that all probes see the same mix of speeds.
const probeTime = 50 * time.Millisecond

// A usage is the CPU time that the servers took for a number of operations.
type usage struct{ ops, cpuSeconds, wallSeconds float64 }

// observations holds the measurements of a calibration.
type observations struct {
	// work has the server's time for each execution of a fixed command, in seconds, for each round of probes.
	work      [][]float64
	roundTime time.Duration // mean time from one round to the next

	// GETs at a low rate, one after another, and on many connections at once.
	sparse, serial, parallel usage
	latency                  *clientstats.Histogram // of the sparse GETs

	pipelined usage // the scenario's operations
}

// A calibrator takes the observations.
type calibrator struct {
	observations
	cluster   *cluster
	generator *generator
	primaries []*conn                           // by shard
	probed    *conn                             // to the primary that has the probe keys
	gets      []*loadgen.Workload               // the sparse GETs
	next      func() (*loadgen.Operation, bool) // returns the scenario's operations
	largeKey  string                            // name of the sorted set that timeWork reads
	depth     int                               // how many of them to send at once
}

// A Calibration is the result of [Bench.Calibrate].
type Calibration struct {
	Text    string // contents of a file for the calibration setting
	Warning string // why another calibration may differ; "" if the machine was steady
}

// Calibrate measures the cluster's machines for the given time, with the workloads of the first
// strategy that can run, and with probes of its own.
func (b *Bench) Calibrate(ctx context.Context, length time.Duration) (*Calibration, error) {
	// With plain clients, the simulated and the real servers get the same mix of commands.
	plain := b.strategies[0].variant
	plain.WithoutClientLogic = true
	loaded, err := b.scenario.Apply(plain)
	if err != nil {
		return nil, err
	}
	settings := loaded.Strategies[0].Settings
	modeled, err := b.modeledCost(ctx, plain, settings.Cluster.Primaries)
	if err != nil {
		return nil, err
	}
	ctx, stop := b.cluster.watchMemory(ctx)
	defer stop()
	seen, err := b.observe(ctx, &settings, length)
	if err != nil {
		return nil, cmp.Or(context.Cause(ctx), err)
	}
	if seen.pipelined.cpuSeconds <= 0 || seen.sparse.ops == 0 {
		return nil, errors.New("the nodes report no CPU time in INFO, or reply too slowly to be calibrated")
	}
	c := &Calibration{Warning: seen.noiseWarning()}
	header := []string{fmt.Sprintf("Measured by simulate bench for %v on %s, with the workloads of %s.",
		length, b.cluster.server, b.scenario.File)}
	if c.Warning != "" {
		header = append(header, "Warning: "+c.Warning+".")
	}
	c.Text = seen.fit(modeled).format(header, b.cluster.endpoint.UsesTLS())
	return c, nil
}

// modeledCost returns the CPU seconds that the primaries take for an average operation of v in the
// simulator, at speed 1 and without the costs that a pipeline shares.
func (b *Bench) modeledCost(ctx context.Context, v scenario.Variant, primaries int) (float64, error) {
	// A fast core keeps a scenario that overloads a node from distorting the mix of finished operations.
	const speed = 10.0
	p := patch.Set("node.costs.profile", baseProfile).Set("node.costs.speed", speed).Set("node.tls", patch.Default).
		Set("node.costs.pause_rate", patch.Rate(0)).Set("node.costs.slow_share", 0)
	for _, shared := range []patch.Path{
		"node.costs.event_loop", "node.costs.connection", "node.costs.cron", "node.costs.cron_per_node",
		"node.costs.bus_message", "node.costs.gossip_entry",
	} {
		p = p.Set(shared, time.Duration(0))
	}
	v.Patch = slices.Concat(v.Patch, p)
	run, err := b.simulate(ctx, v, 1, b.scenario.Seed)
	if err != nil {
		return 0, err
	}
	if run.NoOperations() {
		return 0, errors.New("no operation finishes within the scenario's duration. Raise the duration or the rate")
	}
	busy := 0.0
	for _, n := range run.Nodes[:primaries] {
		busy += n.Utilization
	}
	return speed * busy / run.Throughput.Mean, nil
}

// observe creates the keys, and runs the probes in turn for the given time.
func (b *Bench) observe(ctx context.Context, s *scenario.Settings, length time.Duration) (*observations, error) {
	parsed, err := scenario.Parse("probes", []byte(probeScenario), scenario.Options{})
	if err != nil {
		return nil, err
	}
	probeSettings := &parsed.Strategies[0].Settings
	probes, err1 := loadgen.Build(probeSettings, b.Plan.Prefix, b.cache)
	own, err2 := loadgen.Build(s, b.Plan.Prefix, b.cache)
	if err := cmp.Or(err1, err2); err != nil {
		return nil, err
	}
	if err := b.cluster.checkStillIdle(ctx); err != nil {
		return nil, err
	}
	if err := b.fill(ctx, slices.Concat(own, probes), b.scenario.Seed); err != nil {
		return nil, err
	}
	probeSettings.Client = s.Client
	probeSettings.Client.ReadFrom = client.FromPrimary
	g, err := newGenerator(ctx, b.cluster, probeSettings)
	if err != nil {
		return nil, err
	}
	defer g.close()
	primaries, err := b.cluster.primaryAdmins(ctx)
	if err != nil {
		return nil, err
	}
	next, stop := iter.Pull(repeat(loadgen.Operations(own, b.scenario.Seed, s.Warmup+s.Duration)))
	defer stop()
	c := &calibrator{cluster: b.cluster, generator: g, gets: probes[:1], next: next, depth: 1,
		primaries: primaries, probed: primaries[b.cluster.owners[slots.Of("probe")]]}
	for command := range loadgen.Fill(probes[1:], 0) {
		c.largeKey = command.Args[1]
	}
	c.latency = clientstats.NewHistogram()
	start := time.Now()
	for time.Since(start) < length {
		if err := b.cluster.checkStillIdle(ctx); err != nil {
			return nil, err
		}
		for _, probe := range []func(context.Context) error{c.timeWork, c.sendPipelines, c.sendSparse, c.sendDense} {
			if err := probe(ctx); err != nil {
				return nil, err
			}
		}
	}
	c.roundTime = time.Since(start) / time.Duration(len(c.work))
	return &c.observations, nil
}

// repeat repeats a sequence that is not empty forever.
func repeat[T any](seq iter.Seq[T]) iter.Seq[T] {
	return func(yield func(T) bool) {
		for {
			for v := range seq {
				if !yield(v) {
					return
				}
			}
		}
	}
}

// timeWork times a fixed command with the server's own clock, which neither the network nor the client affects.
func (c *calibrator) timeWork(context.Context) error {
	const depth = 16
	clock := loadgen.Command{Args: []string{"TIME"}}
	work := loadgen.Command{Args: []string{"ZRANGE", c.largeKey, "0", "-1"}}
	commands := append(slices.Repeat([]loadgen.Command{clock, work}, depth), clock)
	var readings [depth + 1]time.Time
	read := func(i int) (err error) {
		if i%2 == 1 {
			return skipReply(c.probed.replies)
		}
		readings[i/2], err = readTime(c.probed.replies)
		return err
	}
	var times []float64
	for start := time.Now(); len(times) == 0 || time.Since(start) < 2*probeTime; {
		if err := c.probed.exchange(commands, read); err != nil {
			return err
		}
		for i := range depth {
			times = append(times, max(time.Microsecond, readings[i+1].Sub(readings[i])).Seconds())
		}
	}
	c.work = append(c.work, times)
	return nil
}

// account calls send for probeTime, and adds the operations that it reports and the nodes' CPU time to u.
func (c *calibrator) account(ctx context.Context, u *usage, nodes []*node, send func() (int, error)) error {
	before, err := c.cluster.cpuSeconds(ctx, nodes)
	if err != nil {
		return err
	}
	start := time.Now()
	for time.Since(start) < probeTime {
		ops, err := send()
		if err != nil {
			return err
		}
		u.ops += float64(ops)
	}
	u.wallSeconds += time.Since(start).Seconds()
	after, err := c.cluster.cpuSeconds(ctx, nodes)
	u.cpuSeconds += floats.Sum(after) - floats.Sum(before)
	return err
}

// sendPipelines sends the scenario's operations in pipelines that are deep enough to hide the cost of a request.
func (c *calibrator) sendPipelines(ctx context.Context) error {
	return c.account(ctx, &c.pipelined, c.cluster.primaries(), func() (int, error) {
		var commands []loadgen.Command
		ops, start := c.depth, time.Now()
		for range ops {
			op, _ := c.next()
			commands = append(commands, op.Commands()...)
		}
		err := c.cluster.sendToPrimaries(ctx, c.primaries, slices.Values(commands))
		roundTrips := time.Duration(len(c.primaries)) * c.latency.Quantile(0.5)
		if time.Since(start) < probeTime/20+2*roundTrips {
			c.depth *= 2
		}
		return ops, err
	})
}

// sendSparse sends GETs so rarely that each finds the node asleep.
func (c *calibrator) sendSparse(ctx context.Context) error {
	const warmup = probeTime / 10
	r, cpu, err := c.generator.play(ctx, c.gets, 0, warmup, probeTime)
	c.latency.Add(r.latency)
	c.sparse.ops += float64(r.latency.Count())
	c.sparse.cpuSeconds += cpu * probeTime.Seconds()
	c.sparse.wallSeconds += probeTime.Seconds()
	return err
}

// sendDense sends GETs as fast as it can, first on one connection and then on all.
func (c *calibrator) sendDense(ctx context.Context) error {
	const each = 4 // GETs per connection and call
	get := []loadgen.Command{{Args: []string{"GET", c.cluster.prefix + "{probe}:small"}}}
	on := func(conns []*conn) func() (int, error) {
		return func() (int, error) {
			var wg sync.WaitGroup
			errs := make([]error, len(conns))
			for i, conn := range conns {
				wg.Go(func() {
					for n := 0; n < each && errs[i] == nil; n++ {
						errs[i] = conn.send(get)
					}
				})
			}
			wg.Wait()
			return each * len(conns), cmp.Or(errs...)
		}
	}
	conns, nodes := c.generator.pools[poolID{node: c.probed.node}].conns, []*node{c.probed.node}
	if err := c.account(ctx, &c.serial, nodes, on(conns[:1])); err != nil {
		return err
	}
	return c.account(ctx, &c.parallel, nodes, on(conns))
}
