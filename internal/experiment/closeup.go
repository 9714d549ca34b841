package experiment

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"sync"
	"time"

	"hotslot/internal/scenario"
	"hotslot/internal/scenario/schema"
	"hotslot/result"
	"hotslot/sim/client"
	"hotslot/sim/cluster"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// A trial that is too large for its budget is judged by two runs of the real cluster at the real
// rate. The overview has all of the traffic, and is therefore brief. It shows what the shards
// share, such as the clients' CPU, and the totals. The close-up has only the traffic of the
// busiest shards and of one typical shard in each zone, which stands for the others. It can
// therefore last long enough for throttling, job queues and bursts, and to measure a node precisely.

// measure judges t within the budget of a fidelity. The caller must not modify the outcome.
func (s *Searcher) measure(ctx context.Context, t trial, f Fidelity) (*outcome, error) {
	if fitted := t.at(f); fitted.fits(f) {
		return s.run(ctx, fitted)
	}
	o, err := s.measureInParts(ctx, t, f)
	if err != nil || o.strategy == nil || o.strategy.Offered == 0 || t.varies() {
		return o, err
	}
	exact := *o
	exact.strategy = withExactRates(*o.strategy, t.strategy.Settings.Workloads)
	return &exact, nil
}

// withExactRates removes the sampling error from the rates in s, given workloads with steady rates.
func withExactRates(s result.Strategy, all []scenario.Workload) *result.Strategy {
	s.Workloads = slices.Clone(s.Workloads)
	offered := 0.0
	for _, spec := range all {
		offered += spec.Rate + spec.ReadRate
		if w := s.Workload(spec.Name); w != nil && w.Offered > 0 {
			factor := (spec.Rate + spec.ReadRate) / w.Offered
			if w.Queue != nil && w.Queue.Offered > 0 { // Jobs are counted without weights.
				w.Work *= w.Offered / w.Queue.Offered
			}
			w.Offered, w.Throughput, w.Work = w.Offered*factor, w.Throughput*factor, w.Work*factor
		}
	}
	factor, m := offered/s.Offered, &s.Throughput
	s.Offered, m.Mean, m.Low, m.High = offered, m.Mean*factor, m.Low*factor, m.High*factor
	return &s
}

// measureInParts judges t by an overview, a close-up or both.
func (s *Searcher) measureInParts(ctx context.Context, t trial, f Fidelity) (*outcome, error) {
	if !t.canSampleShards() && (f == Confirmed || t.horizon() > t.affordable(budgets[f].overview, 1)) {
		return s.run(ctx, t.at(f).closeUp(shardSample{share: 1}, f, t.horizon())) // It makes the overview unnecessary.
	}
	brief := Estimated
	if t.couplesShards() {
		brief = f
	}
	// The load does not change which shards are busiest, so all probes of a search share one overview.
	viewed, isShared := t, t.origin != nil && t.canSampleShards() && !t.couplesShards()
	if isShared {
		viewed = *t.origin
	}
	overview, err := s.overview(ctx, viewed, brief)
	if err != nil || f == brief && !isShared && t.isDecided(overview, f) {
		return overview, err
	}
	t = t.at(f)
	sample, err := s.sampleShards(ctx, t, overview)
	if err != nil {
		return nil, err
	}
	o, err := s.run(ctx, t.closeUp(sample, f, t.horizon()))
	if err != nil || o.strategy == nil || sample.weights == nil {
		return o, err
	}
	both, whole := *o, overview.strategy
	if !isShared {
		both.strategy, both.overview = withTotals(o.strategy, whole), whole
	}
	topology := t.strategy.Settings.Cluster.Topology()
	for i := range whole.Nodes {
		shard, _ := topology.ShardOf(i)
		both.nodeWeights = append(both.nodeWeights, float64(sample.weights[shard]))
	}
	return &both, nil
}

// withTotals returns the result of a close-up with the totals of an overview at the same load.
func withTotals(closeUp, overview *result.Strategy) *result.Strategy {
	s := *closeUp
	s.Cost, s.Client = overview.Cost, overview.Client
	s.Cost.MemoryNeeded = closeUp.Cost.MemoryNeeded
	return &s
}

// lacksTotals reports whether o is from a close-up alone, whose costs cover only some of the traffic.
func (o *outcome) lacksTotals() bool { return o.nodeWeights != nil && o.overview == nil }

// overview runs the whole cluster for as long as the budget allows.
func (s *Searcher) overview(ctx context.Context, t trial, f Fidelity) (*outcome, error) {
	return s.run(ctx, t.at(f).shortened(t.affordable(budgets[f].overview, 1)))
}

// isDecided reports whether a close-up cannot change the verdict of an overview.
func (t *trial) isDecided(overview *outcome, f Fidelity) bool {
	const (
		nearSaturation = 0.8  // above this, a queue takes long to reach its steady state
		clearOverload  = 1.25 // multiple of the throughput
		latencyNoise   = 1.1
	)
	s := overview.strategy
	if s == nil || overview.failsAtAnyLoad() {
		return true
	}
	// The busiest of many nodes is several standard deviations above its mean.
	noise := 1.02 + 4/math.Sqrt(1+float64(busiestNode(s).Commands*overview.seconds))
	switch {
	case !overview.passed() && t.couplesShards() && !overview.failedLimit.Quantity.IsUtilization():
		return true
	case overview.overloaded() && !t.varies() &&
		(s.Offered > clearOverload*s.Throughput.Mean || baselineLoad(s) > clearOverload*noise || noise < 1.1 && overview.overloadRatio() > clearOverload):
		return true
	case f == Confirmed || t.horizon().Seconds() > overview.seconds:
		return false
	}
	isWithin := func(l result.Threshold, factor float64) bool {
		return float64(l.Value) < factor*float64(l.Limit) && float64(l.Limit) < factor*float64(l.Value)
	}
	if slices.ContainsFunc(overview.limits, func(l result.Threshold) bool {
		return l.Quantity.IsUtilization() && l.Verdict == result.Fail && !isWithin(l, noise)
	}) {
		return true
	}
	return maxUtilization(s) < nearSaturation && !overview.overloaded() && !slices.ContainsFunc(overview.limits, func(l result.Threshold) bool {
		return l.Quantity.IsUtilization() && isWithin(l, noise) || l.Unit == "us" && isWithin(l, latencyNoise)
	})
}

// canSampleShards reports whether a shard gets the same requests if the others get none. It does
// not if they pass through a cache or a proxy, or if each waits for the previous one.
func (t *trial) canSampleShards() bool {
	s := &t.strategy.Settings
	return s.Cluster.HasSlots() && s.Cluster.Machines == 0 && s.Proxy.Pods == 0 && !t.hasCache() && !t.isTimed() &&
		!t.anyWorkload(func(w *scenario.Workload) bool {
			return isClosedLoop(w) || w.Recording != nil || w.FlushInterval > 0 || w.FlushCount > 0 || w.QueueRate > 0
		})
}

// couplesShards reports whether an operation can be delayed by the traffic of other shards than
// its own, which a close-up understates.
func (t *trial) couplesShards() bool {
	s := &t.strategy.Settings
	return s.Client.CPUPerCommand.Mean() > 0 || s.Client.CPUPerValue > 0 || s.Network.ClientBandwidth > 0 ||
		t.anyWorkload(func(w *scenario.Workload) bool {
			return w.Kind == "batch" && !w.SameSlot || w.Copies > 1 || w.ReadRate > 0 && w.Shards > 1 || w.Subscribers > 0
		})
}

// A shardSample is the set of shards that a close-up simulates.
type shardSample struct {
	weights []int   // as in [scenario.Sampling]; nil for all shards
	share   float64 // of the commands
	busiest int     // the shard with the most work; valid only with weights
}

// closeUp returns t with the traffic of the given shards only. It lasts as long as the budget
// allows, which is longer if that helps to reach the horizon.
func (t trial) closeUp(sample shardSample, f Fidelity, horizon time.Duration) trial {
	b := budgets[f]
	const hopeless = 4
	d := t.affordable(b.closeUp, sample.share)
	if most := t.affordable(b.most, sample.share); hopeless*most >= horizon || f == Confirmed {
		d = max(d, min(horizon, most))
	}
	whole := d >= t.strategy.Settings.Duration
	t = t.shortened(d)
	s := &t.strategy.Settings
	s.Sampling.ShardWeights = sample.weights
	for i := 0; i < len(s.Workloads) && !whole; i++ {
		if w := &s.Workloads[i]; !w.Every.IsZero() { // Measure whole periods, each starting with its burst.
			w.From, s.Duration = new(s.Warmup), cmp.Or(s.Duration.Truncate(w.Every.Mean()), s.Duration)
		}
	}
	return t
}

// sampleShards chooses the shards for a close-up. They include the given ones.
func (s *Searcher) sampleShards(ctx context.Context, t trial, overview *outcome, include ...int) (shardSample, error) {
	const maxZones, outlier = 3, 1.25
	c := &t.strategy.Settings.Cluster
	zones := min(max(1, c.Zones), maxZones)
	if !t.canSampleShards() || c.Primaries <= zones+1 || overview.strategy == nil {
		return shardSample{share: 1}, nil
	}
	slotWork, err := s.measureSlots(ctx, t)
	if slotWork == nil {
		return shardSample{share: 1}, err
	}
	topology := c.Topology()
	work, _ := workByShard(slotWork, topology.Table(), c.Primaries)
	use, commands, total := make([]float64, c.Primaries), make([]float64, c.Primaries), 0.0
	for i, n := range overview.strategy.Nodes {
		if shard, _ := topology.ShardOf(i); shard >= 0 {
			use[shard], commands[shard], total = max(use[shard], nodeUtilization(&n)), commands[shard]+n.Commands, total+n.Commands
		}
	}
	sample := shardSample{weights: make([]int, c.Primaries), busiest: slices.Index(work, slices.Max(work))}
	if most := slices.Max(use); most > outlier*use[sample.busiest] { // as when bandwidth matters more than CPU
		include = append(include, slices.Index(use, most))
	}
	homes, err := s.homeShards(t)
	if err != nil {
		return sample, err
	}
	for _, shard := range slices.Concat(include, homes, []int{sample.busiest}) {
		sample.weights[shard] = 1
	}
	for zone := range zones {
		addTypicalShard(sample.weights, work, zone, zones)
	}
	for shard, weight := range sample.weights {
		if weight > 0 {
			sample.share += max(commands[shard]/max(1, total), 1/float64(c.Primaries))
		}
	}
	if sample.share >= 1 {
		return shardSample{share: 1}, nil
	}
	return sample, nil
}

// addTypicalShard lets one of a zone's shards stand for all of those that have no weight yet. It
// is the one whose work is closest to their mean. Primaries are assigned to zones in turn.
func addTypicalShard(weights []int, work []int64, zone, zones int) {
	var others []int
	var sum int64
	for shard := zone; shard < len(weights); shard += zones {
		if weights[shard] == 0 {
			others, sum = append(others, shard), sum+work[shard]
		}
	}
	if n := len(others); n > 0 {
		distance := func(shard int) float64 { return math.Abs(float64(work[shard]*int64(n) - sum)) }
		weights[slices.MinFunc(others, func(a, b int) int { return cmp.Compare(distance(a), distance(b)) })] = n
	}
}

// homeShards returns the shards that get a large part of some workload, such as a job queue. If
// that workload has few but slow operations, they would not otherwise look busy.
func (s *Searcher) homeShards(t trial) (homes []int, err error) {
	const draws, large = 200, 0.2
	c := &t.strategy.Settings.Cluster
	topology := c.Topology()
	owners := topology.Table()
	for _, spec := range t.strategy.Settings.Workloads {
		w, err := workloads.Build(spec.Spec, c.Primaries, s.keyCache)
		if err != nil {
			return nil, err
		}
		load, counts := w.Loads(t.scenario.Seed, 0, 0)[0], make([]int, c.Primaries)
		for n := uint64(0); n < draws && load.Arrivals != nil; n++ {
			var op wire.Op
			if load.Source.Op(n, &op); op.Keys > 1 {
				op.Slot = load.Source.Keys(op, nil)[0].Slot
			}
			counts[owners[op.Slot]]++
		}
		if most := slices.Max(counts); float64(most) > draws*(large+1/float64(c.Primaries)) {
			homes = append(homes, slices.Index(counts, most))
		}
	}
	return homes, nil
}

// measureSnapshot judges t, without its headroom, while every node writes a snapshot. The pause
// for the fork falls before the measurement, because it is rare in reality.
func (s *Searcher) measureSnapshot(ctx context.Context, t trial, f Fidelity) (*outcome, error) {
	const (
		untilForked = 2500 * time.Millisecond // a save rule counts whole seconds
		thinWork    = 5000                    // per second; enough for every node to get a write
		periods     = 10
	)
	t.limits, t.observed, t.seeds = limitsOf(t.scenario, &t.strategy), nil, 1
	t, _, err := s.later(ctx, t, f, untilForked, thinWork, max(t.horizon(), periods*t.strategy.Settings.Node.CPUPeriod))
	if err != nil {
		return nil, err
	}
	t.strategy.Settings.Node.Save = "1 1"
	o, err := s.run(ctx, t)
	if err != nil {
		return nil, err
	}
	during := *o
	during.duringSnapshot = true
	return &during, nil
}

// later returns a close-up of t that is measured only after the given delay, along with its
// shards. Until then, the load is thinned to the given work per second.
func (s *Searcher) later(ctx context.Context, t trial, f Fidelity, delay time.Duration, thinWork float64, horizon time.Duration,
	include ...int) (trial, shardSample, error) {

	sample := shardSample{share: 1}
	if f == Exact || t.isTimed() {
		return t.at(f).delayed(delay, math.Inf(1), 1), sample, nil
	}
	if t.canSampleShards() && !t.fits(Estimated) {
		overview, err := s.overview(ctx, t, Estimated)
		if err == nil {
			sample, err = s.sampleShards(ctx, t.at(f), overview, include...)
		}
		if err != nil {
			return t, sample, err
		}
	}
	return t.at(f).closeUp(sample, f, horizon).delayed(delay, thinWork, sample.share), sample, nil
}

// measureSlots returns the CPU time that each slot's commands take, in arbitrary units, or nil
// if there are none. The measurement is shared by all trials that have the same workloads,
// whatever their load and their nodes.
func (s *Searcher) measureSlots(ctx context.Context, t trial) ([]int64, error) {
	// The nodes are fast, because a saturated one would execute only part of its slots' commands.
	const primaries, speed, work = 16, 100.0, 200e3
	own, reference := &t.strategy.Settings, schema.Default[scenario.Settings]()
	reference.Duration, reference.Warmup, reference.Workloads, reference.Origin = own.Duration, own.Warmup, t.unscaled, own.Origin
	reference.Cluster.Version, reference.Cluster.Primaries, reference.Cluster.Gossip = own.Cluster.Version, primaries, false
	reference.Client, reference.Node.Costs = own.Client, own.Node.Costs
	reference.Client.Zones, reference.Client.ReadFrom = nil, client.FromPrimary
	reference.Node.Costs.Speed, reference.Node.Costs.IOSpeedup = new(speed), nil
	if t.anyWorkload(func(w *scenario.Workload) bool { return w.Tags.PerPrimary > 0 }) {
		reference.Cluster.Primaries = own.Cluster.Primaries
	}
	t = trial{scenario: t.scenario, strategy: scenario.Strategy{Settings: reference}, load: 1, seeds: 1}
	t = t.at(Confirmed)
	t = t.shortened(t.affordable(work, 1))
	key := t.key()
	s.mu.Lock()
	measure, ok := s.slotWork[key]
	if !ok {
		measure = sync.OnceValues(func() ([]int64, error) {
			defer s.options.running.acquire()()
			return interruptibly(ctx, func() ([]int64, error) { return s.runSlots(ctx, t) })
		})
		s.slotWork[key] = measure
	}
	s.mu.Unlock()
	return measure()
}

func (s *Searcher) runSlots(ctx context.Context, t trial) ([]int64, error) {
	p, err := newPlanForSeed(t.strategy, t.scenario.Seed, nil, s.keyCache)
	if err != nil {
		return nil, err
	}
	cl, _ := p.assemble(t.scenario.Seed, nil, nil)
	if err := cl.Run(ctx); errors.Is(err, cluster.ErrTooLarge) {
		return nil, nil
	} else if err != nil {
		return nil, &RunError{Strategy: t.strategy.Name, Seed: t.scenario.Seed, Err: err}
	}
	work := make([]int64, slots.Count)
	for slot := range work {
		usage := &cl.Meter.Slots()[slot]
		work[slot] = int64(usage.Work) + int64(usage.Commands)*int64(p.costs.Read+p.costs.Write)
	}
	if slices.Max(work) == 0 {
		return nil, nil
	}
	return work, nil
}

// workByShard sums the work of the slots for each of their n owners, and for all of them.
func workByShard(slotWork []int64, owners *slots.Table, n int) (work []int64, total int64) {
	work = make([]int64, n)
	for slot, owner := range owners {
		work[owner] += slotWork[slot]
		total += slotWork[slot]
	}
	return work, total
}
