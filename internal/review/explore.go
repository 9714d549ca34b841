package review

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"

	"hotslot/internal/capacity"
	"hotslot/internal/catalog"
	"hotslot/internal/diagnosis"
	"hotslot/internal/experiment"
	"hotslot/internal/scenario"
	"hotslot/result"
)

const (
	maxMitigations = 3   // most mitigations to combine
	noticeable     = 1.1 // smallest factor that counts as an improvement

	// The options are sized in a few rounds, so that each round can skip those that cannot beat the last.
	optionRounds, optionsPerRound = 4, 3
	// maxPodMemory is the memory limit of the largest pod to consider, unless today's is larger.
	// Forks and full syncs take longer with more.
	maxPodMemory = 32 * gib
)

// explore sizes the options. If the limit on CPU is out of reach, or a hot spot makes it far dearer than the
// SLO, the review goes on without it.
func (r *reviewer) explore(ctx context.Context) error {
	if err := r.sizeEverything(ctx); err != nil {
		return err
	}
	roomy := r.leader()
	r.hotSpot = hotSpotOf(roomy)
	if r.MaxCPU == 0 || roomy.passes() && r.hotSpot == "" {
		return nil
	}
	frugal, err := r.withoutCPULimit(ctx)
	if frugal == nil {
		return err
	}
	// A hot spot stays on one node, so that headroom for it has to be bought for all.
	const tooDear = 1.5
	cheap := frugal.tested[0]
	r.counterpart = cheap
	r.waivesCPU = !roomy.passes() || r.effort(roomy) > tooDear*r.effort(cheap)
	if r.waivesCPU {
		r.maxCPU = 0
		r.tested = frugal.tested
		r.isCurtailed = frugal.isCurtailed
		r.searcher, r.counterpart = frugal.searcher, nil
		if roomy.passes() {
			r.counterpart = roomy
		}
	}
	return nil
}

// leader returns the best design so far.
func (r *reviewer) leader() *testedDesign { return slices.MinFunc(r.tested, r.compare) }

// withoutCPULimit returns a reviewer that has estimated the options for the SLO alone, with the best one
// first. It returns nil if none meets the SLO.
func (r *reviewer) withoutCPULimit(ctx context.Context) (*reviewer, error) {
	frugal := new(*r)
	frugal.maxCPU, frugal.searcher = 0, r.searcher.Fork()
	frugal.fidelity, frugal.allowance = capacity.Estimated, nil
	if err := frugal.sizeEverything(ctx); err != nil {
		return nil, err
	}
	slices.SortStableFunc(frugal.tested, frugal.compare)
	if !frugal.tested[0].passes() {
		return nil, nil
	}
	return frugal, nil
}

// hotSpotOf names the key or slot that keeps c from having fewer shards, or returns "" if none does.
func hotSpotOf(c *testedDesign) string {
	const decisive = 0.5 // of the busiest node's time
	if c.limit.Strategy == nil || c.passes() && sizedBy(c) != result.ByCPU && sizedBy(c) != result.BySLO {
		return ""
	}
	switch hot := hotSpot(c.limit.Strategy); {
	case hot == nil || hot.Values[result.Share] < decisive || len(hot.Refs(result.SlotRef)) > 1:
		return ""
	case hot.Name(result.KeyRef) != "":
		return "the key " + hot.Name(result.KeyRef)
	default:
		return "the hash slot of workload " + hot.Name(result.WorkloadRef)
	}
}

// confirmCounterpart finds the counterpart unless explore has, checks it with plain runs, and corrects
// its size if they disagree.
func (r *reviewer) confirmCounterpart(ctx context.Context, a *capacity.Allowance) error {
	if r.counterpart == nil && r.maxCPU > 0 && r.best.passes() && !r.isMisled {
		frugal, err := r.withoutCPULimit(ctx)
		if frugal == nil {
			return err
		}
		r.counterpart = frugal.tested[0]
	}
	if r.counterpart == nil {
		return nil
	}
	other := *r
	other.allowance, other.maxCPU = a, r.MaxCPU-r.maxCPU
	p := r.counterpart.design
	p.minShards = p.shards
	for _, m := range r.best.mitigations {
		if m.isForFailure && p.strategy == r.best.strategy { // A client fix is needed at any size.
			p = p.with(m)
		}
	}
	c, err := other.size(ctx, p)
	if err != nil {
		return err
	}
	r.counterpart = c
	// If a cheaper design is within the limit on CPU, something else has ruled it out.
	if !c.passes() || usageOf(c.peak.Strategy).CPU < capacity.Leeway*r.maxCPU && r.effort(c) < r.effort(r.best) {
		r.counterpart = nil
	}
	return nil
}

// sizeEverything fills in r.tested.
func (r *reviewer) sizeEverything(ctx context.Context) error {
	if err := r.removeBottlenecks(ctx); err != nil {
		return err
	}
	if err := r.sizeOptions(ctx); err != nil {
		return err
	}
	return r.sizeAll(ctx, r.ownStrategies())
}

// ownStrategies returns a design for each of the scenario's other strategies that is an option. Those that
// change the load, the environment or the events describe another situation instead.
func (r *reviewer) ownStrategies() (designs []design) {
	const most = 6
	for _, declared := range r.scenario.Declared {
		s, err := r.scenario.With(declared.Name)
		if err != nil || declared.Name == r.Strategy || len(designs) == most {
			continue
		}
		own := &s.Strategies[0]
		isSituation := slices.ContainsFunc(own.Changes, func(c scenario.Change) bool {
			takes := scenario.Takes(c.Path)
			return takes == result.TakesEnvironment || takes == result.TakesEvent || takes == result.TakesMeasurement
		})
		if !isSituation && peakRate(&own.Settings) == peakRate(r.settings) {
			designs = append(designs,
				design{strategy: own.Name, shards: own.Settings.Cluster.Primaries, redundant: true, mayShrink: true})
		}
	}
	return designs
}

// peakRate returns the sum of the highest rates of the open-loop workloads, in ops/s.
func peakRate(s *scenario.Settings) (sum float64) {
	for i := range s.Workloads {
		if w := &s.Workloads[i]; !w.IsClosedLoop() {
			sum += s.PeakRate(w) + w.ReadRate
		}
	}
	return math.Round(sum)
}

// removeBottlenecks sizes today's cluster for the peak, first alone and then with mitigations.
func (r *reviewer) removeBottlenecks(ctx context.Context) error {
	p := design{strategy: r.Strategy, shards: r.today.shards, redundant: true}
	if cores := r.podCores(); cores != nil && r.settings.Node.Forks() && !r.peak.Passed {
		p.cores = slices.Max(cores) // so that the CPU limit does not hide other bottlenecks
	}
	plain, err := r.size(ctx, p)
	if err != nil {
		return err
	}
	r.tested = []*testedDesign{plain}
	all, err := r.mitigate(ctx, plain)
	r.tested = addDistinct(r.tested, all...)
	return err
}

// An option is a design that has not been simulated, with an optimistic estimate of its cost.
type option struct {
	design
	cost     float64 // of its nodes, per hour; without prices, their number
	perShard float64 // what each further shard adds to that
}

// sizeOptions adds the designs with other machines, fewer replicas and fewer shards. It sizes
// the cheapest-looking ones until no other could be cheaper than the best so far.
func (r *reviewer) sizeOptions(ctx context.Context) error {
	base := r.leader()
	var tried []design
	for round := range optionRounds {
		best, limit := r.leader(), 0.0
		if round > 0 && (!best.passes() || best.fragile()) {
			break
		}
		open := slices.DeleteFunc(r.options(base, best), func(o option) bool {
			return slices.ContainsFunc(tried, func(p design) bool {
				return p.nodeType == o.nodeType && p.cores == o.cores && p.replicas == o.replicas
			})
		})
		if best.passes() && !best.fragile() {
			limit = nodeCost(best.settings, best.shards)
			open = slices.DeleteFunc(open, func(o option) bool { return o.cost >= limit })
		}
		if len(open) == 0 || (round > 0 || limit > 0) && !r.canAfford(optionBudget) {
			break
		}
		// The option with the lowest estimated cost often fails, so pair it with one on the base's
		// machine type. That one is likely to pass, and its cost then bounds the remaining options.
		i := slices.IndexFunc(open, func(o option) bool {
			return o.nodeType == base.nodeType && o.cores == r.coresOf(base)
		})
		if round == 0 && i > 0 && limit > 0 {
			open = []option{open[0], open[i]}
		}
		var designs []design
		for _, o := range open[:min(len(open), optionsPerRound)] {
			if limit > 0 {
				o.maxShards = o.shards + int(min(maxShards, (limit-o.cost)/o.perShard))
			}
			designs = append(designs, o.design)
		}
		tried = append(tried, designs...)
		if err := r.sizeAll(ctx, designs); err != nil {
			return err
		}
	}
	if r.searcher.Effort() >= optionBudget { // They are only for comparison.
		return nil
	}
	err := r.sizeAll(ctx, r.variants(base, r.leader()))
	if err == nil && len(r.leader().mitigations) < len(base.mitigations) {
		return r.sizeOptions(ctx) // The fastest machine does without them, and a cheaper one may too.
	}
	return err
}

// variants returns the designs that a reader will ask about, whatever they cost: the best one with
// today's machines, with today's replicas, without the added redundancy, and without its mitigations.
func (r *reviewer) variants(base, best *testedDesign) (designs []design) {
	if !best.passes() {
		return nil
	}
	add := func(applies bool, change func(*design)) {
		if p := best.design; applies {
			p.mayShrink, p.minShards = true, 0
			change(&p)
			designs = append(designs, p)
		}
	}
	add(true, func(p *design) { p.machine, p.shards, p.maxShards = machine{}, base.shards, 2*base.shards })
	add(best.replicas > 0, func(p *design) { p.replicas = 0 })
	add(best.redundancy != nil, func(p *design) { p.redundant = false })
	if machines := r.machines(); best.mitigations != nil && len(machines) > 0 && r.podCores() == nil {
		// A faster node may avoid them.
		add(true, func(p *design) { p.mitigations, p.machine = nil, r.fastest(machines) })
	}
	return designs
}

// sizeAll sizes the designs and adds them to r.tested. It skips those that the scenario
// rules out, and those that would need more than their maxShards.
func (r *reviewer) sizeAll(ctx context.Context, designs []design) error {
	sized := make([]*testedDesign, len(designs))
	var tasks []func() error
	for i, p := range designs {
		tasks = append(tasks, func() error {
			c, err := r.sizeWithPod(ctx, p)
			if err == nil && (c.passes() || p.maxShards == 0) {
				sized[i] = c
			} else if errors.As(err, new(scenario.Errors)) {
				return nil
			}
			return err
		})
	}
	err := capacity.InParallel(tasks...)
	r.tested = addDistinct(r.tested, slices.DeleteFunc(sized, func(c *testedDesign) bool { return c == nil })...)
	return err
}

// sizeWithPod is like size, but also gives a pod the least memory that holds its data. The total
// memory hardly depends on the number of shards, so the fewest shards are the cheapest.
func (r *reviewer) sizeWithPod(ctx context.Context, p design) (*testedDesign, error) {
	if p.cores == 0 || !r.variesPodMemory() {
		return r.size(ctx, p)
	}
	p.memory = r.largestPodMemory()
	c, err := r.size(ctx, p)
	if err != nil || !c.passes() {
		return c, err
	}
	fitted := new(*c)
	fitted.memory = min(p.memory,
		podMemory(float64(p.memory)*c.peak.Strategy.Cost.MemoryNeeded/r.memoryLimit/capacity.Leeway))
	if fitted.resolved, err = r.resolve(fitted.design); err == nil {
		fitted.peak, err = r.searcher.Check(ctx, r.atPeak(fitted))
	}
	if err != nil || !fitted.peak.Passed {
		return c, err
	}
	return fitted, nil
}

func (r *reviewer) variesPodMemory() bool {
	return r.settings.Billing.Memory.Known() && r.settings.Node.Maxmemory > 0
}

func (r *reviewer) largestPodMemory() int64 {
	return podMemory(float64(max(maxPodMemory, r.settings.Node.MemoryLimit)))
}

// podMemory rounds a number of bytes up to whole GiB.
func podMemory(bytes float64) int64 { return int64(max(1, math.Ceil(bytes/gib))) * gib }

// addDistinct appends those designs to all that differ from the ones already there. If one is the
// same but knows what sets its size, it takes the other's place.
func addDistinct(all []*testedDesign, more ...*testedDesign) []*testedDesign {
	for _, c := range more {
		i := slices.IndexFunc(all, func(other *testedDesign) bool {
			return other.strategy == c.strategy && slices.Equal(other.set, c.set)
		})
		if i < 0 {
			all = append(all, c)
		} else if !all[i].isDecided && !all[i].isResized && all[i].passes() && sizedBy(all[i]) == "" && c.passes() {
			all[i] = c
		}
	}
	return all
}

// hotSpot returns the hot key or slot that is a problem in s, or nil.
func hotSpot(s *result.Strategy) *result.Diagnostic {
	return cmp.Or(s.Diagnostic(result.Warning, diagnosis.HotKey), s.Diagnostic(result.Warning, diagnosis.HotSlot))
}

// weakensConsistency reports whether c serves stale reads or buffers writes, although
// today's cluster does not.
func (r *reviewer) weakensConsistency(c *testedDesign) bool {
	today, cost := &r.normal.Strategy.Cost, &c.peak.Strategy.Cost
	return cost.StaleRate > 0 && today.StaleRate == 0 || cost.Buffered > 0 && today.Buffered == 0
}

// podCores returns the CPU limits to consider, or nil if cores have no price. A node can use one
// core for each thread, and one for the child that writes a snapshot.
func (r *reviewer) podCores() []float64 {
	node := &r.settings.Node
	if !r.settings.Billing.Core.Known() {
		return nil
	}
	threads := float64(node.IOThreads)
	cores := []float64{threads, node.CPULimit}
	if threads == 1 { // I/O threads spin, and would use up a smaller limit.
		cores = append(cores, 0.5)
	}
	if node.Forks() {
		cores = append(cores, threads+0.5, threads+1)
	}
	slices.Sort(cores)
	return slices.Compact(cores)
}

// coresOf returns the CPU limit of c as [reviewer.machines] would list it.
func (r *reviewer) coresOf(c *testedDesign) float64 {
	if r.podCores() == nil {
		return 0
	}
	return c.settings.Node.CPULimit
}

// machines returns the machines that could replace today's. If today's has a price, so do all of them.
func (r *reviewer) machines() (all []machine) {
	for _, cores := range r.podCores() {
		all = append(all, machine{cores: cores})
	}
	today := r.settings.Node.Hardware
	price := r.settings.Billing.Node
	engine := r.settings.Cluster.Engine()
	if today == nil {
		return all
	}
	types := slices.Clone(r.scenario.Catalog.Alternatives(today, engine))
	slices.SortStableFunc(types, func(a, b *catalog.NodeType) int { return cmp.Compare(a.Memory, b.Memory) })
	for _, t := range types {
		if t.Name != today.Name && (!price.Known() || t.Prices[engine].Currency == price.Currency) {
			all = append(all, machine{nodeType: t.Name})
		}
	}
	return all
}

// fastest returns the machine that serves the most commands. Of equally fast ones, it returns the smallest.
func (r *reviewer) fastest(machines []machine) machine {
	speed := func(m machine) float64 {
		if applied, err := r.resolve(design{strategy: r.Strategy, machine: m, shards: r.today.shards}); err == nil {
			return r.speed(applied.settings) + m.cores
		}
		return 0
	}
	return slices.MaxFunc(machines, func(a, b machine) int { return cmp.Compare(speed(a), speed(b)) })
}

// speed returns the number of small GETs that one node serves per second.
func (r *reviewer) speed(s *scenario.Settings) float64 {
	_, model := experiment.Describe(r.scenario, s)
	return float64(cmp.Or(model.GetsPerSecond, 1) * min(1, cmp.Or(s.Node.CPULimit, 1)))
}

// options returns the design of base on every machine, with today's replicas and with the fewest that
// survive a failure. The cheapest come first or, if base misses the target, the fastest machine does.
// Their sizes are estimated from best, which has the same mitigations.
func (r *reviewer) options(base, best *testedDesign) (all []option) {
	machines, replicas := r.machines(), []int{0}
	fewest := 1 + r.settings.Node.MinReplicasToWrite
	for _, w := range r.settings.Workloads {
		fewest = max(fewest, 1+w.WaitReplicas)
	}
	if fewest < r.settings.Cluster.Replicas.Max() &&
		base.settings.Cluster.Replicas.Max() == r.settings.Cluster.Replicas.Max() {
		replicas = []int{fewest, 0}
	}
	switch {
	case r.tooSlowWhenIdle():
		return nil
	case r.podCores() == nil:
		machines = slices.Insert(machines, 0, machine{})
	}
	for _, m := range machines {
		for _, n := range replicas {
			p := base.design
			p.machine, p.replicas, p.mayShrink, p.minShards = m, n, true, 0
			o, ok := r.estimate(best, p)
			if ok && (m.nodeType == "" || r.settings.Billing.Node.Known() || !base.passes()) {
				all = append(all, o)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b option) int { return cmp.Compare(a.cost, b.cost) })
	if !base.passes() && len(all) > 0 {
		all = slices.Insert(all, 0, all[0])
		all[0].machine = r.fastest(machines)
	}
	return all
}

// estimate returns p with the fewest shards that could carry what base does, if the load were even.
// It reports false if p is invalid or would be too large.
func (r *reviewer) estimate(base *testedDesign, p design) (option, bool) {
	if p.cores > 0 && r.variesPodMemory() {
		p.memory = r.largestPodMemory()
	}
	applied, err := r.resolve(p)
	if err != nil {
		return option{}, false
	}
	from := base.settings
	to := applied.settings
	run := r.peak
	if base.passes() {
		run = base.peak
	} else {
		from = r.settings
	}
	var cpu, bytes float64
	for _, n := range run.Nodes {
		if n.Role == "primary" || from.ReadsFromReplicas() {
			cpu, bytes = cpu+max(n.Utilization, n.Quota), bytes+max(n.BytesIn, n.BytesOut)
		}
	}
	shards, serving := float64(from.Cluster.Primaries), 1.0
	if to.ReadsFromReplicas() {
		serving += float64(to.Cluster.Replicas.Max())
	}
	// Without a limit on CPU, a node serves more than its utilization suggests.
	const saturation = 2
	growth := cpu / serving / shards / cmp.Or(r.maxCPU, saturation) * r.speed(from) / r.speed(to)
	need := float64(shards * growth * math.Sqrt(min(1, growth))) // A busier node spends less time on each command.
	if bandwidth := to.Network.NodeBandwidth; bandwidth > 0 {
		need = max(need, bytes/serving/networkLimit/float64(bandwidth))
	}
	memory := 0.0 // in shards
	if to.Node.Maxmemory > 0 {
		memory = run.Strategy.Cost.MemoryNeeded / r.memoryLimit * shards * float64(from.Node.Maxmemory) /
			float64(to.Node.Maxmemory)
	}
	const optimism = 0.95
	p.shards = int(math.Ceil(optimism * max(need, memory)))
	if base.passes() && sizedBy(base) == result.ByCPU && r.speed(to) <= r.speed(from) &&
		to.Cluster.Replicas.Max() <= from.Cluster.Replicas.Max() {
		p.shards = max(p.shards, base.shards) // Nodes that are no faster cannot do with fewer shards.
	}
	if !isSharded(&to.Cluster) {
		return option{p, nodeCost(to, 1), nodeCost(to, 1)}, p.shards <= 1
	}
	p.shards = max(p.shards, quorum)
	fixed, perShard := 0.0, nodeCost(to, 1)
	if p.memory > 0 { // The pods will keep only the memory that the data needs.
		shardMemory := float64(p.memory) / gib * to.Billing.Memory.Amount * float64(1+to.Cluster.Replicas.Max())
		fixed, perShard = float64(memory*shardMemory), perShard-float64(shardMemory)
	}
	return option{p, fixed + float64(float64(p.shards)*perShard), max(perShard, math.SmallestNonzeroFloat32)},
		p.shards <= maxShards
}

// nodeCost returns the hourly cost of the nodes of the given number of shards, or the number of
// those nodes if their price is unknown.
func nodeCost(s *scenario.Settings, shards int) float64 {
	return float64(float64(shards*(1+s.Cluster.Replicas.Max())) * cmp.Or(s.Billing.Node.Amount, 1))
}
