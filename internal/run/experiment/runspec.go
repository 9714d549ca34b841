package experiment

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"strings"
	"time"

	"hotslot/internal/metric"
	"hotslot/internal/run/collect"
	"hotslot/internal/run/diagnosis"
	"hotslot/internal/run/doubt"
	"hotslot/internal/run/playback"
	"hotslot/internal/scenario"
	"hotslot/internal/text"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/checker"
	"hotslot/sim/client"
	"hotslot/sim/cluster"
	"hotslot/sim/cost"
	"hotslot/sim/fault"
	"hotslot/sim/keyspace"
	"hotslot/sim/network"
	"hotslot/sim/pubsub"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// A sample is the outcome of one run: one strategy with one seed.
type sample struct {
	result.Strategy
	values      []float64 // threshold metrics, in the order of runSpec.quantities
	doubts      []doubt.Finding
	fingerprint uint64
	operations  uint64
	events      uint64
	lines       []result.RunEvent // nil unless Options.Events is set
	dumps       []result.Dump
}

// A runSpec is a strategy that is ready to run with any seed. Concurrent runs share it and
// must not modify it.
type runSpec struct {
	strategy   scenario.Strategy
	costs      cost.Model
	workloads  []collect.Workload
	keys       keyspace.Dataset // the keys of all workloads
	ranges     []scenario.KeyRange
	bounds     []wire.Key        // of the IDs in each range; see [workloads.AssignIDs]
	keySets    []cluster.KeySet  // by range
	poolSizes  []int32           // see usualPoolSizes
	quantities []result.Quantity // quantities that thresholds need
	slos       []result.Condition
	checked    func(checker.Coverage)               // see Options.Checked
	maxEvents  uint64                               // see Options.MaxEvents
	maxBacklog int                                  // see Options.MaxBacklog
	onAdvance  func(string, float64, time.Duration) // see Options.OnAdvance
	outside    Outside                              // may be nil
	longWork   longWorkPolicy
	progress   cluster.Progress         // nil unless the run is a later stretch of long work
	stopAt     sim.Time                 // if nonzero, stop the run early at this time
	build      func() (*runSpec, error) // returns this runSpec with its key tables, built on first use
}

// newRunSpec builds a strategy's key tables, reusing those in the cache.
func newRunSpec(s scenario.Strategy, wanted []result.Quantity, cache *workloads.Cache) (*runSpec, error) {
	if err := PlaceSlots(&s.Settings, cache); err != nil {
		return nil, err
	}
	// Sort by name, so that the order of workloads in the file does not affect the result. Those that a strategy
	// or one side of a comparison adds come last, so that the others keep their random streams.
	tier := func(w *scenario.Workload) int {
		switch {
		case w.IsUnpaired:
			return 2
		case w.IsAdded:
			return 1
		}
		return 0
	}
	byName := func(x, y scenario.Workload) int {
		return cmp.Or(cmp.Compare(tier(&x), tier(&y)), strings.Compare(s.Settings.SortKey(&x), s.Settings.SortKey(&y)))
	}
	s.Settings.Workloads = slices.Clone(s.Settings.Workloads)
	slices.SortStableFunc(s.Settings.Workloads, byName)
	p := &runSpec{strategy: s, quantities: wanted,
		keys: keyspace.Dataset{SlotKeys: make([]int, slots.Count), SlotBytes: make([]int64, slots.Count)}}
	p.keys.Names = p.keyName
	var err error
	if p.costs, err = s.Settings.Node.CostModel(); err != nil {
		return nil, err
	}
	for i := range s.Settings.Workloads {
		spec := s.Settings.Workloads[i].Spec
		spec.Distribution = s.Settings.Cluster.KeyDistribution()
		w, err := workloads.Build(spec, s.Settings.Cluster.Primaries, cache)
		if err != nil {
			return nil, err
		}
		p.workloads = append(p.workloads, collect.Workload{Workload: w, Spec: &s.Settings.Workloads[i].Spec})
	}
	p.divideKeys()
	p.keySets = p.describeKeySets()
	p.buildKeyTables()
	p.addGrowth()
	p.keys.Integers, p.keys.Permanent = p.smallIntegers(), p.counterKeys()
	p.poolSizes, err = usualPoolSizes(&s.Settings, cache)
	return p, err
}

// divideKeys finds the ranges of the workloads' keys, and gives the keys their IDs.
func (p *runSpec) divideKeys() {
	p.ranges = p.strategy.Settings.KeyRanges()
	var ranges []workloads.Range
	for i, r := range p.ranges {
		ranges = append(ranges, r.Range)
		// Reports name the first of the workloads that state their keys as the owner does.
		first := slices.IndexFunc(r.Users, func(u workloads.User) bool {
			return u.Index == r.Owner || p.workloads[u.Index].Spec.HasSameKeys(&r.Contents.Spec)
		})
		w := &p.workloads[r.Users[first].Index]
		w.KeySets = append(w.KeySets, i)
	}
	var ids []wire.KeyMap
	ids, p.bounds = workloads.AssignIDs(ranges, len(p.workloads))
	for i := range ids {
		p.workloads[i].IDs = ids[i]
		p.keys.SharedReaders[i*workloads.MaxLoads] = slices.ContainsFunc(p.ranges, func(r scenario.KeyRange) bool {
			return r.SizesReadsOf(&p.strategy.Settings.Workloads[i])
		})
	}
}

// buildKeyTables gives the keys of each range their contents.
func (p *runSpec) buildKeyTables() {
	d := &p.keys
	d.Count = int(p.bounds[len(p.ranges)])
	d.Slots, d.Values = slices.Grow(d.Slots, d.Count), slices.Grow(d.Values, d.Count)
	hasCollections := slices.ContainsFunc(p.strategy.Settings.Workloads, func(w scenario.Workload) bool {
		return w.Elements > 0 || w.Resizes()
	})
	if hasCollections {
		d.Elements, d.Types = make([]uint32, d.Count), make([]keyspace.Type, d.Count)
	}
	for i := range p.ranges {
		p.addKeys(&p.ranges[i])
		if hasCollections {
			p.setCollections(p.ranges[i].Contents, int(p.bounds[i]), int(p.bounds[i+1]))
		}
	}
}

// setCollections gives the keys in [first, end) the type, the length and the growth of the values of w. The range of a
// recording has all of its keys, in their order.
func (p *runSpec) setCollections(w *scenario.Workload, first, end int) {
	d := &p.keys
	fill(d.Elements[first:end], uint32(w.Elements))
	fill(d.Types[first:end], keyspace.Type(max(0, slices.Index(keyspace.Types(), w.Type))))
	if w.Grows != nil && !*w.Grows {
		d.Steady = append(d.Steady, make([]bool, end-len(d.Steady))...)
		fill(d.Steady[first:], true)
	}
	if w.Resizes() {
		d.Growing = append(d.Growing, make([]bool, d.Count-len(d.Growing))...)
		fill(d.Growing[first:end], true)
	}
}

// fill sets every element of s to value.
func fill[T any](s []T, value T) {
	for i := range s {
		s[i] = value
	}
}

// scripts returns the script of each workload. Like all CPU times, a
// measured time is scaled by the speed of the cores.
func (p *runSpec) scripts() (all []wire.Script) {
	speed := *cmp.Or(p.strategy.Settings.Node.Costs.Speed, new(1.0))
	for _, w := range p.workloads {
		script := w.Spec.Described()
		script.Time = time.Duration(math.Ceil(float64(script.Time) / speed))
		all = append(all, script)
	}
	return all
}

// addKeys appends the slots and sizes of the keys of r to the tables.
func (p *runSpec) addKeys(r *scenario.KeyRange) {
	owner, holder := p.workloads[r.Owner], r.Holder(r.Owner)
	keys, d := p.workloads[holder.Index].Keys(), &p.keys
	first := wire.Key(len(d.Slots))
	for from, to := range holder.Spans {
		d.Slots = append(d.Slots, keys.Slots[from:to]...)
	}
	if owner.HasUniformSize() {
		d.Values = d.Values[:len(d.Slots)]
		fill(d.Values[first:], uint32(owner.StoredBytes(0)))
	} else {
		for key := range holder.Indexes {
			d.Values = append(d.Values, uint32(owner.StoredBytes(key)))
		}
	}
	name, values := wire.KeyNameBytes(keys.NameBytes), d.Values[first:]
	for i, slot := range d.Slots[first:] {
		d.SlotKeys[slot]++
		d.SlotBytes[slot] += int64(values[i]) + name
	}
	d.NameLengths = append(d.NameLengths, keyspace.NameLength{First: first, Bytes: keys.NameBytes})
	if r.IsSampled() {
		d.Samples = append(d.Samples, keyspace.Sample{First: first, End: wire.Key(len(d.Slots)), Weight: r.Weight()})
	}
}

// newRunSpecForSeed is like newRunSpec, but first draws the strategy's random settings from the
// seed.
func newRunSpecForSeed(s scenario.Strategy, seed uint64, wanted []result.Quantity, cache *workloads.Cache) (
	p *runSpec, err error) {

	if s.Settings, err = s.Settings.Draw(seed); err != nil {
		return nil, err
	}
	return newRunSpec(s, wanted, cache)
}

// sortInFileOrder sorts workload results into the order of the scenario file.
func sortInFileOrder(all []result.Workload, s *scenario.Settings) {
	place := func(w result.Workload) int {
		return slices.IndexFunc(s.Workloads, func(o scenario.Workload) bool { return o.Name == w.Name })
	}
	slices.SortStableFunc(all, func(a, b result.Workload) int { return cmp.Compare(place(a), place(b)) })
}

// smallIntegers returns, for each key, its value plus 1 if the value is a small
// integer, and 0 otherwise. It returns nil if no workload has such values.
func (p *runSpec) smallIntegers() (all []wire.Key) {
	for _, w := range p.workloads {
		n := w.Spec.DistinctIntegers
		if n > 0 && all == nil {
			all = make([]wire.Key, p.keys.Count)
		}
		for k := 0; n > 0 && k < w.Keys().Len(); k++ {
			all[w.IDs.At(k)] = 1 + wire.Key(sim.Below(sim.Mix(uint64(k)), n))
		}
	}
	return all
}

// missingKeys returns the keys that the scenario says do not exist at the start of a run.
func (p *runSpec) missingKeys(seed uint64) (keys []wire.Key) {
	for i, set := range p.keySets {
		if set.Settles || set.Stated == 1 {
			continue
		}
		holder := p.ranges[i].Holder(0)
		existsPerMillion := int(math.Round(set.Stated * 1_000_000))
		draws := sim.NewStream(seed, "workload/exists/"+p.workloads[holder.Index].Spec.Name)
		for index := range holder.Indexes {
			if sim.Below(draws.At(uint64(index)), 1_000_000) >= existsPerMillion {
				keys = append(keys, p.workloads[holder.Index].IDs.At(index))
			}
		}
	}
	if p.keys.Missing == nil {
		return keys
	}
	keys = append(keys, p.keys.Missing...)
	slices.Sort(keys)
	return slices.Compact(keys)
}

// expireAt returns the initial expiration time of each key, or nil if no workload sets
// a TTL. Keys that several workloads share start with the longest of their TTLs.
func (p *runSpec) expireAt(seed uint64) (ends []sim.Time) {
	if !slices.ContainsFunc(p.workloads, collect.Workload.HasTTL) {
		return nil
	}
	ends = slices.Repeat([]sim.Time{sim.Never}, p.keys.Count)
	for i, r := range p.ranges {
		expiry := p.workloads[r.Expirer].InitialExpiry(seed, r.Expirer*workloads.MaxLoads)
		if expiry == nil {
			continue
		}
		key := p.bounds[i]
		for index := range r.Holder(r.Expirer).Indexes {
			ends[key] = expiry(index)
			key++
		}
	}
	return ends
}

// keyName returns a key's name.
func (p *runSpec) keyName(k wire.Key) string {
	for _, w := range p.workloads {
		if index := w.IDs.Index(k); index >= 0 {
			return w.Keys().Name(index)
		}
	}
	return ""
}

// counterKeys returns the keys of all counter workloads.
func (p *runSpec) counterKeys() (keys []wire.Key) {
	for _, w := range p.workloads {
		for k := 0; w.Spec.Kind == workloads.KindCounter && k < w.Keys().Len(); k++ {
			keys = append(keys, w.IDs.At(k))
		}
	}
	return keys
}

// run simulates the strategy with a seed. Only the first seed's run gets a timeline, dumps
// and a playback. After an invariant violation, the returned sample holds only the
// events, if they were requested.
func (p *runSpec) run(
	ctx context.Context, seed uint64, slos []result.Condition, longWork longWorkPolicy, o Options, first bool,
) (*sample, error) {
	if !first {
		o.Dumps, o.Playback = nil, nil
	}
	p = p.with(o.Outside)
	p.longWork = longWork
	p.checked, p.onAdvance = o.Checked, o.OnAdvance
	p.maxEvents, p.maxBacklog = o.MaxEvents, o.MaxBacklog
	m, builder, err := p.measure(ctx, seed, o.Dumps, o.Playback)
	if err != nil {
		if m != nil && o.Events {
			return &sample{lines: m.Lines()}, err
		}
		return nil, err
	}
	stretches, err := project(ctx, measured{m, p, builder}, seed, slos, o)
	if err != nil {
		return nil, err
	}
	p, m, builder = stretches.shown.spec, stretches.shown.Run, stretches.shown.builder
	out := &sample{Strategy: *m.Strategy(), fingerprint: m.Fingerprint(), operations: m.Operations(),
		events: m.Events(), dumps: m.Dumps()}
	if window, ok := p.strategy.Settings.PeakWindow(); ok {
		m.AddPeak(&out.Strategy, window)
	}
	out.Cost.Buffered = max(out.Cost.Buffered, p.longestBuffering(m))
	m.AddWorkloadSeries(&out.Strategy, slos)
	diagnosis.Detect(m, &out.Strategy, slos)
	out.Runs = []result.SeedMetrics{{Seed: seed, Values: p.comparedValues(m, out.Workloads)}}
	if out.values, err = p.values(ctx, seed, m); err != nil {
		return nil, err
	}
	evidence := &doubt.Evidence{Settings: &p.strategy.Settings, Run: m, Outcome: &out.Strategy}
	if evidence.HasFlushed, err = p.checkStart(ctx, seed, m, out); err != nil {
		return nil, err
	}
	evidence.Projections = stretches.apply(out)
	out.doubts = append(doubt.Detect(evidence, slos), stretches.doubts...)
	if o.Events {
		out.lines = m.Lines()
	}
	if first {
		out.Timeline = m.Timeline()
	}
	if builder != nil {
		r := builder.Finish(m.Lines())
		r.Throughput, r.Errors = slices.Clone(out.Series.Throughput), slices.Clone(out.Series.Errors)
		for i := range out.Nodes {
			r.CPU = append(r.CPU, slices.Clone(out.Nodes[i].CPU))
		}
		r.Knobs, out.Playback = knobs(&p.strategy.Settings, out.Workloads), r
	}
	return out, nil
}

// values returns the quantities that thresholds need. Most come directly from m. For a
// window on a metric that has neither a time series nor counters, the run is repeated
// with measurement limited to the window.
func (p *runSpec) values(ctx context.Context, seed uint64, m *collect.Run) ([]float64, error) {
	values := make([]float64, len(p.quantities))
	type window struct{ from, to sim.Time }
	byWindow := map[window][]int{} // indexes into p.quantities
	var windows []window
	for i, q := range p.quantities {
		from, to, ok := m.NeedsSeparateRun(q)
		if !ok {
			values[i] = m.Value(q)
			continue
		}
		w := window{from, to}
		if byWindow[w] == nil {
			windows = append(windows, w)
		}
		byWindow[w] = append(byWindow[w], i)
	}
	for _, w := range windows {
		if err := p.storeWindowValues(ctx, seed, w.from, w.to, byWindow[w], values); err != nil {
			return nil, err
		}
	}
	return values, nil
}

// storeWindowValues measures the quantities with the given indexes over one window and stores
// them in values. For a cumulative metric, it stores the increase during the window.
func (p *runSpec) storeWindowValues(
	ctx context.Context, seed uint64, from, to sim.Time, wanted []int, values []float64,
) error {
	part, err := p.measureWindow(ctx, seed, from, to)
	if err != nil {
		return err
	}
	var before *collect.Run
	for _, i := range wanted {
		q := p.quantities[i]
		values[i] = part.WindowValue(q)
		if q.Metric.Info().Span != metric.Cumulative || from == 0 {
			continue
		}
		if before == nil {
			if before, err = p.measureWindow(ctx, seed, 0, from); err != nil {
				return err
			}
		}
		values[i] -= before.WindowValue(q)
		// Both runs continue without load until their operations have ended, so the shorter one can have a failover
		// that the longer one lacks. The increase is then unknown.
		if values[i] < 0 {
			values[i] = math.NaN()
		}
	}
	return nil
}

// measureWindow simulates a run until to, and measures only the part after from.
func (p *runSpec) measureWindow(ctx context.Context, seed uint64, from, to sim.Time) (*collect.Run, error) {
	part := *p
	s := &part.strategy.Settings
	s.Warmup, s.Duration = time.Duration(from), s.Warmup+s.Duration-time.Duration(from)
	part.quantities, part.stopAt = nil, to
	m, _, err := part.measure(ctx, seed, nil, nil)
	return m, err
}

// A foresight holds the times of the windows that depend on an event whose time is not known in advance, such as an
// election. An earlier run has revealed them.
type foresight struct {
	cuts    []sim.Time   // bucket boundaries, for time series
	windows []sim.Window // for counters
}

// measure simulates a run. A run must know the times of the thresholds' windows when it starts, so measure repeats
// one that did not. The builder is nil if focus is.
func (p *runSpec) measure(
	ctx context.Context, seed uint64, dumps []cluster.Dump, focus *Focus,
) (*collect.Run, *playback.Builder, error) {
	var known *foresight
	for {
		cl, workloadOf := p.assemble(seed, dumps, known)
		var builder *playback.Builder
		if focus != nil {
			builder = playback.Attach(cl, *focus)
		}
		err := p.drive(ctx, cl)
		if err != nil && !errors.As(err, new(*checker.Violation)) {
			return nil, nil, err
		}
		m := p.collect(cl, workloadOf)
		if err != nil { // the events so far help to explain the violation
			return m, nil, err
		}
		known = &foresight{m.MissingBoundaries(p.quantities), m.MissingWindows(p.quantities)}
		if len(known.cuts)+len(known.windows) == 0 {
			if p.checked != nil {
				p.checked(cl.Coverage)
			}
			return m, builder, nil
		}
	}
}

// collect returns the measurements of a cluster from [runSpec.assemble].
func (p *runSpec) collect(cl *cluster.Cluster, workloadOf []int) *collect.Run {
	return collect.New(p.strategy.Name, cl, p.workloads, workloadOf, p.strategy.Settings.MonthlyCost)
}

// assemble builds the cluster for a run. It also returns the workload index of each client demand. The foresight
// may be nil.
func (p *runSpec) assemble(seed uint64, dumps []cluster.Dump, f *foresight) (cl *cluster.Cluster, workloadOf []int) {
	s := &p.strategy.Settings
	c := cluster.Config{
		Seed: seed, Topology: s.Cluster.Topology(), Node: s.Node.Config, Costs: p.costs, Network: s.Network,
		Client: s.AllClients(),
		Proxy:  s.Proxy, Origin: s.Origin,
		Events: fault.Occurrences(s.LocatedEvents(), seed, sim.Time(s.Warmup+s.Duration)), Warmup: s.Warmup,
		Duration: s.Duration, StopAt: p.stopAt, Progress: p.progress,
		Dumps:  dumps,
		Gossip: s.Cluster.Gossip, Version: s.Cluster.Version, Control: s.Cluster.Config,
		Sentinel: s.Cluster.SentinelConfig, NewAddresses: s.Cluster.RenewsAddresses(),
		Placement: s.Cluster.NodePlacement(),
		Keys:      p.keys, Scripts: p.scripts(), LoadRisesAt: new(s.LoadRisesAt()), PoolSizes: p.poolSizes,
		KeySets: p.keySets, KeyRates: p.keyRates(s.InitialRate), SustainedRates: p.keyRates(s.SustainedRate),
		Reads: p.cacheableReads(),
	}
	c.Node.ExtraData, c.Node.ExtraKeySize = s.Cluster.ExtraData, s.Cluster.ExtraKeySize
	c.MemoryLimit, c.InContainer = s.TotalMemory(), s.Node.MemoryLimit > 0
	c.ResidentExcess = s.Node.ResidentExcess
	c.Keys.Missing, c.Keys.ExpireAt = p.missingKeys(seed), p.expireAt(seed)
	splitter := &s.Client // the client or proxy that splits multi-key operations
	if s.Proxy.Pods > 0 {
		splitter = &s.Proxy.Config
	}
	c.Topics = p.topics()
	for i, w := range p.workloads {
		c.WriteTTLs[i*workloads.MaxLoads] = w.Spec.TTL
		for _, l := range w.LoadsOn(seed, i*workloads.MaxLoads, w.IDs) {
			d := newDemand(l, s.Workloads[i], splitter)
			asksToSplit := cmp.Or(s.Workloads[i].Split, client.SplitNone) != client.SplitNone
			d.Batch.KeepsAtomic = w.Spec.Recording != nil && !asksToSplit &&
				s.Cluster.Kind != scenario.KindClientSharded
			d.KeyLenDelta, d.Pooled = extraKeyBytes(w.Keys()), l.Workers > 0 && p.needsWorkerConnections()
			d.Cache = cache.Scope{Config: s.Workloads[i].Cache, Keys: w.IDs}
			c.Workloads = append(c.Workloads, d)
			workloadOf = append(workloadOf, i)
		}
	}
	c.Cuts, c.Windows = collect.BucketBoundaries(&c, p.quantities), collect.Windows(&c, p.quantities)
	if f != nil {
		c.Cuts, c.Windows = append(c.Cuts, f.cuts...), append(c.Windows, f.windows...)
	}
	if peak, ok := s.PeakWindow(); ok {
		c.Cuts = append(c.Cuts, sim.Time(peak.From), sim.Time(peak.To))
	}
	if final, ok := s.FinalWindow(); ok && p.stopAt == 0 {
		c.Windows, c.FinalWindow = append(c.Windows, final), final
	}
	if p.outside != nil {
		p.outside.Configure(&c)
	}
	return cluster.New(c), workloadOf
}

// topics returns the channels that have subscribers or are tested against patterns.
func (p *runSpec) topics() (topics []pubsub.Topic) {
	for i, w := range p.workloads {
		settings := &p.strategy.Settings.Workloads[i]
		if settings.Subscribers == 0 && settings.Patterns == 0 {
			continue
		}
		for _, command := range settings.PublishCommands() {
			topics = append(topics, pubsub.Topic{Config: settings.SubscriberConfig, Command: command,
				Channels: w.IDs, Slots: w.Keys().Slots})
		}
	}
	return topics
}

// needsWorkerConnections reports whether nodes must model the connections of closed-loop workers
// individually, which makes a run about a third slower. That is necessary if maxclients
// can be reached, or if epoll can return requests out of arrival order. The latter
// happens when a worker's next request arrives while the node is still writing replies
// to the others.
func (p *runSpec) needsWorkerConnections() bool {
	s := &p.strategy.Settings
	const maxPairs = 250_000 // limits the memory used by node-pool pairs
	if s.Cluster.Primaries*s.Cluster.Primaries > maxPairs/max(1, s.AllProcesses()) {
		return false
	}
	workers, writing := 0, 0.0
	for _, w := range p.workloads {
		if w.Spec.Workers > 0 && w.Spec.ConsumerProtocol() == nil {
			bytes := int64(p.largestValue(&w.IDs)) * int64(w.Spec.BatchSize())
			workers += w.Spec.Workers
			reply := p.costs.Write + time.Duration(bytes*p.costs.WriteByte/1000)
			writing += float64(float64(w.Spec.Workers) * float64(reply))
		}
	}
	return workers > network.DefaultMaxclients || workers > 1 && writing > float64(2*s.Network.MinLatency())
}

// largestValue returns the bytes of the largest value among the keys of a workload.
func (p *runSpec) largestValue(ids *wire.KeyMap) (bytes uint32) {
	for _, set := range p.keySets {
		if ids.Has(set.First) {
			bytes = max(bytes, slices.Max(p.keys.Values[set.First:set.End]))
		}
	}
	return bytes
}

// extraKeyBytes returns the number of bytes by which these key names exceed the default length
// on the wire.
func extraKeyBytes(keys *workloads.Keys) int16 {
	return int16(min(wire.KeyNameBytes(keys.NameBytes)-wire.KeyBytes, math.MaxInt16))
}

// newDemand converts a workload's load to a client demand. The workload's batch settings
// override those in c.
func newDemand(l workloads.Load, w scenario.Workload, c *client.Config) client.Workload {
	d := client.Workload{
		Name:      l.Name,
		Number:    l.Number,
		Source:    l.Source,
		Arrivals:  l.Arrivals,
		Admit:     l.Admit,
		Clump:     w.Clump,
		Err:       l.Err,
		Workers:   l.Workers,
		ThinkTime: l.ThinkTime,
		Pipeline:  l.Pipeline,
		Queue:     l.Queue,
		BusyShare: l.BusyShare,
		ReadFrom:  w.ReadFrom,
		Own:       w.OwnProcesses(),
		Batch: client.Batching{Split: c.Split, ChunkSize: c.ChunkSize, ChunkFirst: c.ChunkFirst,
			ThenExpire: w.ThenExpire},
	}
	if l.Job != nil {
		d.Job = l.Job
	}
	if w.Split != "" {
		d.Batch.Split = w.Split
	}
	if w.ChunkSize != nil {
		d.Batch.ChunkSize = *w.ChunkSize
	}
	if w.ChunkFirst != nil {
		d.Batch.ChunkFirst = *w.ChunkFirst
	}
	if l.Queue != nil { // One blocking command waits for all of a consumer's queues.
		d.Batch = client.Batching{Split: client.SplitNone}
	}
	d.Acks = uint8(w.WaitReplicas)
	d.Buffer = cache.Buffer{FlushCount: w.FlushCount, Rate: w.QueueRate, Members: w.Elements}
	if w.MayAccumulate() {
		d.Buffer.FlushInterval = w.FlushInterval
	}
	if w.RejectLocally {
		d.Buffer.Limit = w.Limit
	}
	if w.Polls() {
		d.Lock = &client.Lock{HoldTime: w.HoldTime, RetryDelay: cmp.Or(w.RetryDelay, w.ThinkTime).Quantiles()}
	}
	if w.Zone != nil {
		d.Zoned, d.Zone = true, *w.Zone
	}
	return d
}

// comparedValues returns the metrics of one run by which strategies and versions are compared. It leaves out those
// that the run did not measure or that its settings make meaningless, such as the load on a database that no read can
// reach. See [result.SeedMetrics.Values].
func (p *runSpec) comparedValues(m *collect.Run, all []result.Workload) map[result.MetricKey]float64 {
	isCounter := func(w scenario.Workload) bool { return w.Kind == workloads.KindCounter }
	values := map[result.MetricKey]float64{}
	for _, c := range result.ComparedQuantities(all) {
		if c.Metric == metric.CounterRepeated && !slices.ContainsFunc(p.strategy.Settings.Workloads, isCounter) {
			continue
		}
		if c.Topic == metric.AboutOrigin && !p.strategy.Settings.MayLoadFromOrigin() {
			continue
		}
		if c.Metric == metric.RateLimited && !p.strategy.Settings.Workload(c.Key().Workload).IsThrottled() {
			continue
		}
		if v := m.Value(c); text.Finite(v) && scenario.MissingSetting(c.Topic, &p.strategy.Settings) == "" {
			values[c.Key()] = v
		}
	}
	return values
}
