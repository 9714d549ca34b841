// Package bench runs a scenario on a real test cluster, and compares the result with a simulation.
// It can also calibrate the simulator to that cluster's machines.
//
// It must be safe to point at the wrong cluster. [Open] writes nothing, and refuses a cluster that holds
// keys or may evict any. Every key that is written later has a random prefix, and [Bench.Close] removes only keys
// with that prefix. No command changes the configuration. A benchmark stops if memory runs low, or if
// another client starts to use the cluster.
package bench

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"slices"
	"time"

	"hotslot/internal/live/bench/loadgen"
	"hotslot/internal/live/evidence"
	"hotslot/internal/metric"
	"hotslot/internal/patch"
	"hotslot/internal/run/experiment"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/workloads"
)

// Options configure a [Bench].
type Options struct {
	URL   string                                     // any one node; see [evidence.Evidence.ReadLive]
	Live  evidence.LiveOptions                       // only Timeout and TLS apply
	Loads []float64                                  // multiples of the scenario's load, in rising order; at least one
	Lab   *lab.Lab                                   // simulates the same runs
	OnRun func(strategy string, run result.BenchRun) // called after each real run; may be nil
}

// A Bench is a scenario that is ready to run on a real cluster.
type Bench struct {
	Plan Plan

	options    Options
	scenario   *scenario.Scenario
	strategies []adapted // those that can run, adapted to the cluster
	cluster    *cluster
	cache      *workloads.Cache
}

// An adapted is a strategy without what the generator cannot do, and with the shape of the real cluster.
type adapted struct {
	scenario.Strategy
	variant scenario.Variant // of the scenario; it gives the Strategy
}

// A Plan says what a [Bench] will send. Sizes and rates are the highest of any strategy.
type Plan struct {
	result.BenchScope

	Server      string   // product and version
	Nodes       []string // addresses
	Prefix      string   // starts the name of every key
	Keys        int
	Bytes       int64    // size of the keys and values
	Commands    []string // names of the workloads' commands
	Connections int      // to each node

	// These apply to [Bench.Measure].
	Rate    float64 // ops/s at the highest load, apart from those of workers
	Workers int
	Runs    int
	Time    time.Duration // of all runs together, excluding the time to create keys
}

// Open plans how s runs on the cluster at opts.URL. It returns an error if no strategy can run, or if the
// cluster is unreachable, is in use, may evict keys or has too little memory.
func Open(ctx context.Context, s *scenario.Scenario, opts Options) (_ *Bench, err error) {
	b := &Bench{Plan: Plan{Prefix: newPrefix()}, options: opts, scenario: s, cache: workloads.NewCache()}
	if b.cluster, err = connect(ctx, opts.URL, b.Plan.Prefix, opts.Live); err != nil {
		return nil, err
	}
	c := b.cluster
	err = b.planStrategies(c.shape())
	if err == nil {
		err = c.inspect(ctx, b.Plan.Bytes)
	}
	if err != nil {
		c.close()
		return nil, err
	}
	b.Plan.Server = c.server
	for _, n := range c.nodes {
		b.Plan.Nodes = append(b.Plan.Nodes, n.addr)
	}
	return b, nil
}

// Clean removes the keys of all benchmarks from the cluster at url, and returns their number.
// It leaves other keys alone.
func Clean(ctx context.Context, url string, opts evidence.LiveOptions) (removed int, err error) {
	c, err := connect(ctx, url, anyPrefix, opts)
	if err != nil {
		return 0, err
	}
	defer c.close()
	err = c.removeKeys()
	for _, n := range c.nodes {
		removed += n.removed
	}
	return removed, err
}

// add adds the runs of a strategy. It takes the settings and the workloads of the highest load.
func (p *Plan) add(s *scenario.Settings, all []*loadgen.Workload, runs int) {
	rate, workers := 0.0, 0
	for _, w := range all {
		rate += w.Settings.ReadRate
		if w.Settings.Workers == 0 {
			rate += w.Settings.Admitted(s.PeakRate(w.Settings))
		}
		workers += w.Settings.Workers
		for _, c := range w.Sent {
			if !slices.Contains(p.Commands, c.String()) {
				p.Commands = append(p.Commands, c.String())
			}
		}
	}
	keys, bytes := loadgen.Size(all)
	p.Keys = max(p.Keys, keys)
	p.Bytes = max(p.Bytes, bytes)
	p.Rate = max(p.Rate, rate)
	p.Workers = max(p.Workers, workers)
	p.Connections = max(p.Connections, connections(s)+pipelineConnections(s))
	p.Runs += runs
	p.Time += time.Duration(runs) * (s.Warmup + s.Duration)
}

// timedWorkload returns the workload that the SLO's first limit on latency names, if every strategy
// sends it. Otherwise it returns "", which stands for all operations.
func (b *Bench) timedWorkload() string {
	for _, limit := range b.scenario.SLO {
		if limit.Quantity.Topic != metric.AboutLatency {
			continue
		}
		name := limit.Quantity.Selector["workload"]
		for _, s := range b.strategies {
			if !slices.ContainsFunc(s.Settings.Workloads, func(w scenario.Workload) bool { return w.Name == name }) {
				return ""
			}
		}
		return name
	}
	return ""
}

// Close removes the keys that b has written, and disconnects. The error says which keys may remain.
func (b *Bench) Close() error {
	defer b.cluster.close()
	if !b.cluster.hasWritten {
		return nil
	}
	b.cluster.closeAdmins() // They may have writes in flight too.
	unanswered := b.cluster.drainer.wait()
	if err := cmp.Or(b.cluster.removeKeys(), unanswered); err != nil {
		return fmt.Errorf(
			"keys that match %s* may remain (simulate bench --clean URL removes them): %w",
			b.Plan.Prefix,
			err,
		)
	}
	return nil
}

// fill creates the keys of the workloads.
func (b *Bench) fill(ctx context.Context, all []*loadgen.Workload, seed uint64) error {
	if !b.cluster.hasWritten {
		if err := b.cluster.checkCanRemove(ctx); err != nil {
			return err
		}
	}
	b.cluster.hasWritten = true
	return b.cluster.fill(ctx, all, seed)
}

// Measure runs every strategy at every load with every seed. It stops at the first error, such as a lost
// connection, an error reply or the end of ctx, and then also returns the runs that have finished.
func (b *Bench) Measure(ctx context.Context) (*result.Bench, error) {
	ctx, stop := b.cluster.watchMemory(ctx)
	defer stop()
	r := &result.Bench{Server: b.cluster.server, Workload: b.timedWorkload(), BenchScope: b.Plan.BenchScope}
	r.Scenario, r.Model = experiment.Describe(b.scenario, &b.strategies[0].Settings)
	for _, strategy := range b.strategies {
		loads, err := b.measureStrategy(ctx, &strategy.Strategy)
		if len(loads) > 0 {
			r.Strategies = append(r.Strategies, result.BenchStrategy{Name: strategy.Name, Loads: loads})
		}
		if err != nil {
			r.Partial = true
			return r, cmp.Or(context.Cause(ctx), err)
		}
	}
	return r, nil
}

// measureStrategy goes through all loads for each seed, so that a slow minute of the machine affects them alike.
func (b *Bench) measureStrategy(
	ctx context.Context, strategy *scenario.Strategy,
) (loads []result.BenchLoad, err error) {
	g, err := newGenerator(ctx, b.cluster, new(strategy.Settings.ScaleLoad(slices.Max(b.options.Loads))))
	if err != nil {
		return nil, err
	}
	defer g.close()
	g.timed = b.timedWorkload()
	for round := range uint64(b.scenario.Seeds) {
		for i, factor := range b.options.Loads {
			if err := b.cluster.checkStillIdle(ctx); err != nil {
				return loads, err
			}
			settings, seed := strategy.Settings.ScaleLoad(factor), b.scenario.Seed+round
			all, err := loadgen.Build(&settings, b.Plan.Prefix, b.cache)
			if err == nil && (loads == nil || slices.ContainsFunc(all, (*loadgen.Workload).ChangesKeys)) {
				err = b.fill(ctx, all, seed)
			}
			if err != nil {
				return loads, err
			}
			runtime.GC() // A collection during the run would add to the generator's lag.
			run, err := g.measure(ctx, &settings, all, seed)
			if err != nil {
				return loads, err
			}
			if round == 0 {
				loads = append(loads, result.BenchLoad{Factor: factor})
			}
			loads[i].Measured = append(loads[i].Measured, run)
			if b.options.OnRun != nil {
				b.options.OnRun(strategy.Name, run)
			}
		}
	}
	return loads, nil
}

// Simulate adds a simulation of each run to r, which must come from [Bench.Measure]. It may be called after
// [Bench.Close]. On error, r is marked as partial.
func (b *Bench) Simulate(ctx context.Context, r *result.Bench) error {
	for i, strategy := range r.Strategies {
		for j := range strategy.Loads {
			load := &strategy.Loads[j]
			for round := range uint64(len(load.Measured)) {
				s, err := b.simulate(ctx, b.strategies[i].variant, load.Factor, b.scenario.Seed+round)
				if err != nil {
					r.Partial = true
					return err
				}
				load.Simulated = append(load.Simulated, simulatedRun(s, r.Workload))
			}
		}
	}
	return nil
}

// simulatedRun summarizes a simulation, with the latency of the named workload or, for "", of all.
func simulatedRun(s *result.Strategy, workload string) result.BenchRun {
	run := result.BenchRun{Offered: s.Offered, Throughput: s.Throughput.Mean, CPU: s.Utilization()}
	latency, throughput := s.Latency, s.Throughput.Mean
	for _, w := range s.Workloads {
		if w.Name == workload {
			latency, throughput = w.Latency, w.Throughput
		}
		if w.Job != nil {
			run.JobTime = max(run.JobTime, w.Job.Duration)
		}
	}
	if throughput > 0 {
		run.P50, run.P99 = latency.P50, latency.P99.Mean
	}
	return run
}

// simulate runs a variant once at a multiple of its load, with the slots of the real cluster and the connections of
// the generator.
func (b *Bench) simulate(ctx context.Context, v scenario.Variant, load float64, seed uint64) (*result.Strategy, error) {
	t, err := lab.NewTrial(b.scenario, v)
	if err != nil {
		return nil, err
	}
	// The generator has one pool for all processes, which matter only for their caches and buffers.
	s, processes := t.Settings(), 1
	if s.CachesValues() ||
		slices.ContainsFunc(s.Workloads, func(w scenario.Workload) bool { return w.FlushInterval > 0 }) {
		processes = s.Client.Processes
	}
	p := patch.Set("client.processes", processes).Set("client.connections", max(1, connections(s)/processes)).
		Set("client.cold_start", true) // The generator starts with the run.
	if s.Cluster.HasSlots() {
		p = p.Merge(scenario.SetSlots(b.cluster.owners, len(b.cluster.shards)))
	}
	t = t.With(p).Scaled(load)
	t.Seed, t.Seeds = seed, 1
	r, err := b.options.Lab.RunOne(ctx, t)
	if err != nil {
		return nil, err
	}
	return &r.Strategies[0], nil
}
