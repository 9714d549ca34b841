package capacity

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
// busiest shards and of a typical one, which stands for the others. It can therefore last long
// enough for throttling, job queues and bursts, and to measure a node precisely. A search
// locates its answer with close-ups alone.

// estimate judges t with short runs. The caller must not modify the outcome.
func (s *Searcher) estimate(ctx context.Context, q Query, t trial) (*outcome, error) {
	t = t.at(Estimated)
	if t.fits() {
		return s.run(ctx, t)
	}
	return s.measureInParts(ctx, q, t)
}

// measureInParts judges t by a close-up and, unless q or the close-up makes that unnecessary, an overview.
func (s *Searcher) measureInParts(ctx context.Context, q Query, t trial) (*outcome, error) {
	sample, err := s.sampleShards(ctx, t, shardRequest{})
	if err != nil {
		return nil, err
	}
	var overview *outcome
	if !q.skipsOverview && sample.weights != nil && !(q.SkipCosts && t.hasCostlyOverview()) {
		if overview, err = s.overview(ctx, t); err != nil {
			return nil, err
		} else if failed := t.failureBetweenShards(*overview); failed != nil {
			return failed, nil
		}
		sample, err = s.sampleShards(ctx, t, shardRequest{shards: t.outliers(overview, sample.busiest)})
		if err != nil {
			return nil, err
		}
	}
	o, err := s.run(ctx, t.closeUp(sample, t.horizon()))
	if err != nil || o.strategy == nil || sample.weights == nil {
		return o, err
	}
	both := *o
	if overview != nil {
		both.strategy, both.overview = t.withTotals(*o.strategy, overview), overview.strategy
	}
	topology := t.strategy.Settings.Cluster.Topology()
	for i := range o.strategy.Nodes {
		shard, _ := topology.ShardOf(i)
		both.nodeWeights = append(both.nodeWeights, float64(sample.weights[shard]))
	}
	return &both, nil
}

// failureBetweenShards returns o, an overview of t, if it fails for a reason that a close-up could miss,
// and otherwise nil. Whether nodes and consumers keep up is better measured in a close-up, because
// they take longer than an overview to reach their steady state.
func (t *trial) failureBetweenShards(o outcome) *outcome {
	o.isOverview = true
	if o.strategy == nil {
		return &o
	}
	hasRoom := maxUtilization(o.strategy) < saturated
	if o.overloaded() &&
		(o.strategy.Client.Utilization >= saturated || hasRoom && t.strategy.Settings.Network.ClientBandwidth > 0) {
		return &o
	}
	for i, l := range o.limits {
		if l.Verdict == result.Fail && !l.Quantity.IsUtilization && !l.Quantity.Equal(overloadLimit.Quantity) &&
			t.couplesShards() && (hasRoom || !o.overloaded()) {

			o.failedLimit, o.measured = l.Condition, &o.limits[i]
			return &o
		}
	}
	return nil
}

// withTotals returns the result of a close-up of t with the totals of its overview.
func (t *trial) withTotals(s result.Strategy, overview *outcome) *result.Strategy {
	memory, whole := s.Cost.MemoryNeeded, overview.strategy
	s.Cost, s.Client = whole.Cost, whole.Client
	s.Cost.MemoryNeeded = memory
	if t.couplesShards() && !overview.overloaded() && whole.Latency.P99.Mean > s.Latency.P99.Mean {
		s.Latency = whole.Latency
	}
	return &s
}

// overview runs the whole cluster for as long as the budget allows.
func (s *Searcher) overview(ctx context.Context, t trial) (*outcome, error) {
	t = t.at(Estimated).shortened(t.affordable(overviewWork, 1))
	if t.anyWorkload(func(w *scenario.Workload) bool { return w.ConsumerProtocol() != nil }) {
		// All consumers send their first command at once, which takes longer than the warm-up.
		const startup = 100 * time.Millisecond
		t = t.delayed(startup, 0.1*overviewWork/startup.Seconds(), 1)
	}
	return s.run(ctx, t)
}

// hasCostlyOverview reports whether even the shortest overview of t is far beyond its budget, and
// the clients have no limits that only an overview would show.
func (t *trial) hasCostlyOverview() bool {
	return t.workRate(1)*t.affordable(0, 1).Seconds() > 7*overviewWork && !t.hasClientLimits()
}

func (t *trial) hasClientLimits() bool {
	s := &t.strategy.Settings
	return s.Client.CPUPerCommand.Mean() > 0 || s.Client.CPUPerValue > 0 || s.Network.ClientBandwidth > 0
}

// canSampleShards reports whether a shard gets the same requests if the others get none. It does
// not if they pass through a cache or a proxy, or if each waits for the previous one.
func (t *trial) canSampleShards() bool {
	s := &t.strategy.Settings
	return s.Cluster.HasSlots() && s.Cluster.Primaries > 1 && s.Cluster.Machines == 0 && s.Proxy.Pods == 0 &&
		!t.hasCache() && !t.isTimed() &&
		!t.anyWorkload(func(w *scenario.Workload) bool {
			return w.IsClosedLoop() || w.Recording != nil || w.FlushInterval > 0 || w.FlushCount > 0 || w.QueueRate > 0
		})
}

// couplesShards reports whether an operation can be delayed by the traffic of other shards than
// its own, which a close-up understates.
func (t *trial) couplesShards() bool {
	return t.hasClientLimits() ||
		t.anyWorkload(func(w *scenario.Workload) bool {
			return w.Kind.Info().Batched && !w.SameSlot || w.Copies > 1 || w.ReadRate > 0 && w.Shards > 1 ||
				w.Subscribers > 0
		})
}

// A shardSample is the set of shards that a close-up simulates.
type shardSample struct {
	weights []int   // as in [scenario.Sampling]; nil for all shards
	share   float64 // of the commands
	busiest int     // the shard with the most work; valid only with weights
}

// budgeted returns the number of shards whose budgets a run of the sample may use.
func (s shardSample) budgeted() float64 {
	n := 0
	for _, weight := range s.weights {
		n += min(1, weight)
	}
	return float64(min(cmp.Or(n, budgetedShards), budgetedShards))
}

// closeUp returns t with the traffic of the given shards only. It lasts as long as the budget
// allows, which is longer if that helps to reach the horizon.
func (t trial) closeUp(sample shardSample, horizon time.Duration) trial {
	const hopeless, aim = 4, 0.4
	horizon = scale(horizon, aim)
	d := t.affordable(closeUpWork*sample.budgeted(), sample.share)
	if most := t.affordable(slowWork*sample.budgeted(), sample.share); hopeless*most >= horizon {
		d = max(d, min(horizon, most))
	}
	written := t.strategy.Settings
	whole := d >= written.Duration
	t = t.shortened(d)
	s := &t.strategy.Settings
	s.Sampling.ShardWeights = sample.weights
	if !whole {
		t.skipToFirstBurst(written)
	}
	return t
}

// skipToFirstBurst moves all bursts of t, a shortened run, by the same time, so that it starts with the first
// one that the scenario as written measures. It then measures whole periods.
func (t *trial) skipToFirstBurst(written scenario.Settings) {
	s := &t.strategy.Settings
	next := map[*scenario.Workload]time.Duration{}
	first := written.Warmup + written.Duration
	for i := range s.Workloads {
		if w := &s.Workloads[i]; w.Every.Mean() > 0 {
			at := *cmp.Or(w.From, new(w.Every.Mean()))
			at += max(0, written.Warmup-at+w.Every.Mean()-1).Truncate(w.Every.Mean())
			next[w], first = at, min(first, at)
			s.Duration = cmp.Or(s.Duration.Truncate(w.Every.Mean()), s.Duration)
		}
	}
	for w, at := range next {
		if first < written.Warmup+written.Duration {
			at -= first
		}
		w.From = new(s.Warmup + at)
	}
}

// A shardRequest says which shards a close-up must have, apart from those that it always has.
type shardRequest struct {
	shards   []int
	busiest  bool // the busiest shard must not stand for others
	eachZone bool // a shard must not stand for those in other zones
}

// sampleShards chooses the shards for a close-up: the busiest, the home of each concentrated
// workload, and typical ones for the rest. The busiest is typical too if the load is even.
func (s *Searcher) sampleShards(ctx context.Context, t trial, required shardRequest) (shardSample, error) {
	const maxZones, maxShare, nearlyEven = 3, 0.7, 1.08
	all, c := shardSample{share: 1}, &t.strategy.Settings.Cluster
	if !t.canSampleShards() {
		return all, nil
	}
	slotWork, err := s.measureSlots(ctx, t)
	if slotWork == nil {
		return all, err
	}
	homes, err := s.homeShards(t)
	if err != nil {
		return all, err
	}
	topology := c.Topology()
	work, total := workByShard(slotWork, topology.Table(), c.Primaries)
	sample := shardSample{weights: make([]int, c.Primaries), busiest: slices.Index(work, slices.Max(work))}
	if required.busiest || float64(work[sample.busiest])*float64(c.Primaries) > nearlyEven*float64(total) {
		homes = append(homes, sample.busiest)
	}
	for _, shard := range slices.Concat(required.shards, homes) {
		sample.weights[shard] = 1
	}
	zones := 1
	if required.eachZone || t.zonesDiffer() {
		zones = min(max(1, c.Zones), maxZones)
	}
	for zone := range zones {
		sample.addTypicalShard(work, zone, zones)
	}
	for shard, weight := range sample.weights {
		if weight > 0 {
			sample.share += max(float64(work[shard])/float64(total), 1/float64(c.Primaries))
		}
	}
	if sample.share > maxShare { // It would save less than an overview takes.
		return all, nil
	}
	return sample, nil
}

// outliers returns the shard of the busiest node in an overview, if that is clearly busier than the
// shard with the most work, as when bandwidth matters more than CPU.
func (t *trial) outliers(overview *outcome, busiest int) []int {
	topology := t.strategy.Settings.Cluster.Topology()
	use := make([]float64, topology.Primaries)
	for i, n := range overview.strategy.Nodes {
		if shard, _ := topology.ShardOf(i); shard >= 0 {
			use[shard] = max(use[shard], nodeUtilization(&n))
		}
	}
	// The busiest of many nodes is several standard deviations above its mean.
	noise := 1.1 + 4/math.Sqrt(1+float64(overview.strategy.Nodes[busiest].Commands*overview.seconds))
	if most := slices.Max(use); most > noise*use[busiest] {
		return []int{slices.Index(use, most)}
	}
	return nil
}

// zonesDiffer reports whether the clients are closer to some zones than to others.
func (t *trial) zonesDiffer() bool {
	s := &t.strategy.Settings
	var distances []time.Duration
	for _, from := range s.Network.ZoneLatency {
		var sum time.Duration
		for i := range max(1, len(s.Client.Zones)) {
			sum += from[s.Client.Zone(i)].Mean()
		}
		distances = append(distances, sum)
	}
	return len(slices.Compact(distances)) > 1 || t.anyWorkload(func(w *scenario.Workload) bool { return w.Zone != nil })
}

// addTypicalShard picks one shard to represent all the shards in the zone that have no weight yet.
// It picks the busiest shard of the cluster if that is one of them, and otherwise the shard whose
// work is closest to their mean. Shard i is in zone i%zones.
func (s *shardSample) addTypicalShard(work []int64, zone, zones int) {
	var others []int
	var sum int64
	for shard := zone; shard < len(s.weights); shard += zones {
		if s.weights[shard] == 0 {
			others, sum = append(others, shard), sum+work[shard]
		}
	}
	n := len(others)
	distance := func(shard int) float64 { return math.Abs(float64(work[shard]*int64(n) - sum)) }
	if slices.Contains(others, s.busiest) {
		s.weights[s.busiest] = n
	} else if n > 0 {
		s.weights[slices.MinFunc(others, func(a, b int) int { return cmp.Compare(distance(a), distance(b)) })] = n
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
		w, err := workloads.Build(spec.Spec, c.Primaries, s.session.Keys)
		if err != nil {
			return nil, err
		}
		load, counts := w.Loads(t.scenario.Seed, 0, 0)[0], make([]int, c.Primaries)
		for n := uint64(0); n < draws && load.Arrivals != nil; n++ {
			var op wire.Op
			load.Source.Op(n, &op)
			if op.Keys > 1 {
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

const (
	constantSnapshots = "1 1"                   // a value of node.save
	untilForked       = 2500 * time.Millisecond // a save rule counts whole seconds
)

// measureSnapshot judges t, without its headroom, while every node writes a snapshot. The pause
// for the fork falls before the measurement, because it is rare in reality.
func (s *Searcher) measureSnapshot(ctx context.Context, t trial) (*outcome, error) {
	const (
		thinWork = 5000 // per second; enough for every node to get a write
		periods  = 10
	)
	t = t.withoutHeadroom()
	t, _, err := s.later(ctx, t, untilForked, thinWork, max(t.horizon(), periods*t.strategy.Settings.Node.CPUPeriod),
		shardRequest{})
	if err != nil {
		return nil, err
	}
	t.strategy.Settings.Node.Save = constantSnapshots
	return s.run(ctx, t)
}

// later returns a close-up of t that is measured only after the given delay, along with its
// shards. Until then, the load is thinned to the given work per second.
func (s *Searcher) later(
	ctx context.Context, t trial, delay time.Duration, thinWork float64, horizon time.Duration,
	required shardRequest,
) (_ trial, sample shardSample, err error) {

	t, sample = t.at(Estimated), shardSample{share: 1}
	if t.isTimed() {
		return t.delayed(delay, math.Inf(1), 1), sample, nil
	}
	if !t.fits() {
		sample, err = s.sampleShards(ctx, t, required)
	}
	return t.closeUp(sample, horizon).delayed(delay, thinWork, sample.share), sample, err
}

// measureSlots returns the CPU time that each slot's commands take, in arbitrary units, or nil
// if there are none. The measurement is shared by all trials that have the same workloads,
// whatever their load and their nodes.
func (s *Searcher) measureSlots(ctx context.Context, t trial) ([]int64, error) {
	if t.strategy.Settings.Cluster.HasPlacementRule() {
		return nil, nil // The callers could not tell which shard has which slots.
	}
	// The nodes are fast, because a saturated one would execute only part of its slots' commands.
	const primaries, speed = 16, 100.0
	// A higher rate takes more shards, and so more operations to tell them apart.
	const seconds, least, most = 0.1, 50e3, 200e3
	own, reference := &t.strategy.Settings, schema.Default[scenario.Settings]()
	reference.Duration = own.Duration
	reference.Warmup = own.Warmup
	reference.Workloads = slices.Clone(t.unscaled)
	reference.Origin = own.Origin
	reference.Cluster.Version = own.Cluster.Version
	reference.Cluster.Primaries = primaries
	reference.Cluster.Gossip = false
	reference.Client, reference.Node.Costs = own.Client, own.Node.Costs
	reference.Client.Zones, reference.Client.ReadFrom = nil, client.FromPrimary
	reference.Node.Costs.Speed, reference.Node.Costs.IOSpeedup = new(speed), nil
	if t.anyWorkload(func(w *scenario.Workload) bool { return w.Tags.PerPrimary > 0 }) {
		reference.Cluster.Primaries = own.Cluster.Primaries
	}
	t = trial{scenario: t.scenario, strategy: scenario.Strategy{Settings: reference}, load: 1, seeds: 1}
	t.strategy.Settings.SampleAbove(4 * t.maxKeys())
	t = t.shortened(t.affordable(min(max(seconds*t.workRate(1), least), most), 1))
	key := t.key()
	s.mu.Lock()
	measure, ok := s.slotWork[key]
	if !ok {
		measure = sync.OnceValues(func() ([]int64, error) { return s.runSlots(ctx, t) })
		s.slotWork[key] = measure
	}
	s.mu.Unlock()
	return measure()
}

func (s *Searcher) runSlots(ctx context.Context, t trial) ([]int64, error) {
	usage, err := s.session.SlotUsage(ctx, t.strategy, t.scenario.Seed)
	if errors.Is(err, cluster.ErrTooLarge) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	costs, _ := t.strategy.Settings.Node.CostModel() // checked when the scenario was loaded
	work := make([]int64, slots.Count)
	for slot := range work {
		work[slot] = int64(usage[slot].Work) + int64(usage[slot].Commands)*int64(costs.Read+costs.Write)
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
