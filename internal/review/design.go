package review

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"

	"hotslot/internal/capacity"
	"hotslot/internal/scenario"
	"hotslot/result"
)

// A design is a set of changes to today's cluster.
type design struct {
	strategy    string // of the scenario, to which the other changes apply
	mitigations []step
	machine         // the zero value is today's
	replicas    int // per shard; 0 for today's
	shards      int
	redundant   bool // add the replicas and zones that surviving a failure requires
	mayShrink   bool // there may be fewer shards than today

	minShards       int // a lower bound on shards, such as the number that surviving a failure takes
	minShardsReason string
	maxShards       int // if not 0, more would cost too much to be worth trying
}

// A machine is what each node runs on: a node type, or a pod of some size.
type machine struct {
	nodeType string
	cores    float64 // CPU limit of a pod
	memory   int64   // its memory limit in bytes; 0 for today's
}

// A step is one change, along with the overrides that apply it.
type step struct {
	result.Change
	name         string // of the mitigation, if it is one
	isForFailure bool   // the cluster does not survive a failure without it
	path         string // of the main setting of a mitigation
	set          []string
}

// with returns p with one more mitigation.
func (p design) with(mitigation step) design {
	p.mitigations = append(slices.Clone(p.mitigations), mitigation)
	return p
}

// quorum is the smallest number of primaries, or of zones, among which a majority remains
// when one fails. Only a majority can promote a replica.
const quorum = 3

// maxShards is the size of the largest cluster to consider. It is ElastiCache's limit.
const maxShards = 500

// isSharded reports whether a cluster can have more than one primary.
func isSharded(c *scenario.Cluster) bool {
	return c.Kind != scenario.KindStandalone && c.Kind != scenario.KindSentinel
}

// A resolved design is a design that has been applied to the scenario.
type resolved struct {
	set        []string // all overrides
	redundancy []step   // the changes that design.redundant stands for
	evenLayout []string // the overrides that another number of shards takes; see [evenLayout]
	settings   *scenario.Settings
}

// resolve applies p to the scenario.
func (r *reviewer) resolve(p design) (resolved, error) {
	out := resolved{set: slices.Concat(r.atTarget, r.required)}
	load := func() error {
		s, err := r.scenario.With(p.strategy, out.set...)
		if err == nil {
			out.settings = &s.Strategies[0].Settings
		}
		return err
	}
	for _, m := range p.mitigations {
		out.set = append(out.set, m.set...)
	}
	out.set = append(out.set, r.setMachine(p.machine)...)
	if p.replicas > 0 {
		out.set = append(out.set, fmt.Sprint("cluster.replicas=", p.replicas))
	}
	if err := load(); err != nil {
		return out, err
	}
	c := &out.settings.Cluster
	if p.redundant {
		out.redundancy = redundancy(c)
	}
	out.evenLayout = evenLayout(c)
	if p.shards != c.Primaries {
		out.set = append(out.set, out.evenLayout...)
	}
	for _, s := range out.redundancy {
		out.set = append(out.set, s.set...)
	}
	if isSharded(c) && p.shards != c.Primaries {
		out.set = append(out.set, fmt.Sprint(capacity.Primaries, "=", p.shards))
	}
	return out, load()
}

// evenLayout returns the overrides that remove the settings for single primaries, which would not
// suit another number of them.
func evenLayout(c *scenario.Cluster) (set []string) {
	if len(c.Replicas) > 1 {
		set = append(set, fmt.Sprint("cluster.replicas=", c.Replicas.Max()))
	}
	if len(c.Slots) > 0 {
		set = append(set, "cluster.slots=[]")
	}
	return set
}

// setMachine returns the overrides that replace today's machine with m.
func (r *reviewer) setMachine(m machine) (set []string) {
	today := &r.settings.Node
	if m.nodeType != "" {
		return r.setNodeType(m.nodeType)
	}
	if m.cores > 0 && m.cores != today.CPULimit {
		set = append(set, fmt.Sprint("node.cpu_limit=", m.cores))
	}
	if m.memory > 0 && m.memory != today.MemoryLimit {
		set = append(set, fmt.Sprintf("node.memory_limit=%dGiB", m.memory/gib))
		if _, ok := r.scenario.Written(r.Strategy, "node.maxmemory"); ok { // Keep today's share for forks and buffers.
			set = append(set, fmt.Sprintf("node.maxmemory=%.0f",
				float64(today.Maxmemory)/float64(today.MemoryLimit)*float64(m.memory)))
		}
	}
	return set
}

const gib = 1 << 30

// setNodeType returns the overrides that replace today's node type with the named one. If the
// scenario sets the memory or bandwidth, those describe today's nodes and must not carry over.
func (r *reviewer) setNodeType(name string) []string {
	t, set := r.scenario.Catalog.Find(name), []string{"node.type=" + name}
	if _, ok := r.scenario.Written(r.Strategy, "node.maxmemory"); ok && r.settings.Cluster.Gossip {
		set = append(set, fmt.Sprint("node.maxmemory=", t.UsableMemory()))
	}
	if _, ok := r.scenario.Written(r.Strategy, "network.node_bandwidth"); ok {
		set = append(set, fmt.Sprintf("network.node_bandwidth=%dB/s", t.Bandwidth))
	}
	return set
}

// zoneHoldsHalf reports whether, despite enough zones, one of them would hold half of c's
// primaries if there were the given number, as with four primaries in three zones.
func zoneHoldsHalf(c *scenario.Cluster, primaries int) bool {
	return c.Kind == scenario.KindCluster && c.Zones >= quorum && 2*((primaries+c.Zones-1)/c.Zones) >= primaries
}

// fewestReplicas returns the lowest replica count of any primary.
func fewestReplicas(c *scenario.Cluster) int { return c.Topology().Replicas }

// redundancy returns the changes without which c cannot survive the loss of a primary or
// of a zone.
func redundancy(c *scenario.Cluster) (steps []step) {
	if c.Kind == scenario.KindClientSharded { // it cannot have replicas
		return nil
	}
	if fewestReplicas(c) == 0 {
		s := step{set: []string{fmt.Sprint("cluster.replicas=", max(1, c.Replicas.Max()))}, Change: result.Change{
			Action: "give every shard a replica",
			Reason: "Without a replica, nothing can take over when a primary fails."}}
		if !isSharded(c) {
			s.Action = "add a replica"
		}
		if c.Kind == scenario.KindStandalone {
			s.set = append(s.set, "cluster.kind="+string(scenario.KindSentinel))
			s.Action = "add a replica with automatic failover"
			s.TradeOff = "it takes three Sentinels, unless a managed service does the failover"
		}
		steps = append(steps, s)
	}
	if c.Zones < quorum {
		s := step{set: []string{fmt.Sprint("cluster.zones=", quorum)}, Change: result.Change{
			Action: fmt.Sprintf("spread the nodes across %d availability zones", quorum),
			Reason: "In a single zone, one outage takes down every node."}}
		if c.Zones > 1 {
			s.Reason = "With two zones, losing one can leave no majority to promote the replicas."
		}
		steps = append(steps, s)
	}
	return steps
}

// atPeak returns the question of whether c meets the target.
func (r *reviewer) atPeak(c *testedDesign) capacity.Query {
	return capacity.Query{
		Strategy:   c.strategy,
		Set:        c.set,
		Load:       r.Load,
		Margin:     loadMargin,
		MaxCPU:     r.maxCPU,
		MaxNetwork: networkLimit,
		MaxMemory:  r.memoryLimit,
		AtPeak:     true,
		Snapshot:   true,
		Fidelity:   r.fidelity,
		Allowance:  r.allowance,
	}
}

// addFailure makes q ask whether the cluster also survives the loss of the given nodes.
func (r *reviewer) addFailure(q *capacity.Query, nodes string) {
	q.Kill, q.Set = nodes, slices.Concat(r.idealClient(q.Strategy), q.Set)
}

// idealClient returns overrides for failure tests if the strategy does not say how clients notice a silent
// node. Without them, recovery from the loss of a zone would depend on whether an unrelated error happens to
// reload the slot map at the right moment, and commands to a silent node would hang forever.
func (r *reviewer) idealClient(strategy string) []string {
	set := []string{`client.refresh_interval="1s"`, `client.timeout="2s"`}
	s, err := r.scenario.With(strategy, set...)
	if err != nil { // It may not apply, as behind a proxy.
		return nil
	}
	own, _ := r.scenario.With(strategy)
	c := &own.Strategies[0].Settings.Client
	if c.Library != "" || c.Timeout > 0 || c.RefreshInterval > 0 ||
		s.Strategies[0].Settings.Cluster.Kind != scenario.KindCluster {
		return nil
	}
	return set
}

// A testedDesign is a design that has been simulated at the peak.
type testedDesign struct {
	design
	resolved

	peak  *capacity.Check      // nil if the design misses the target
	limit result.CapacityLimit // why it misses the target or, if it does not, why one shard fewer would
	// limitIsPlain reports whether plain runs show the limit. They are in limitRuns.
	limitIsPlain bool
	limitRuns    []result.PlainRun
	isOpen       bool // the allowance ran out before the search for its size ended

	capacity  *result.StrategyCapacity // its maximum throughput; nil until it is known
	reach     *result.StrategyCapacity // coarse estimate of capacity; nil until findReach has finished
	isDecided bool                     // the current stage has sized it and tested its failures
	isResized bool                     // a search with plain runs has started from its estimate
	failures  []result.FailureTest

	presumedFragile bool // not tested, because similar designs did not survive
}

func (c *testedDesign) passes() bool { return c.peak != nil }

// fragile reports whether c is known not to survive some failure.
func (c *testedDesign) fragile() bool {
	cluster := &c.settings.Cluster
	return c.presumedFragile || fewestReplicas(cluster) == 0 || cluster.Zones < quorum ||
		zoneHoldsHalf(cluster, c.shards) ||
		slices.ContainsFunc(c.failures, func(f result.FailureTest) bool { return !f.Survives() })
}

// size returns p with the fewest shards that meet the target, starting the search at
// p.shards. If no number does, it returns p with the most promising one. The adjust
// functions modify the question.
func (r *reviewer) size(ctx context.Context, p design, adjust ...func(*capacity.Query)) (*testedDesign, error) {
	applied, err := r.resolve(p)
	if err != nil {
		return nil, err
	}
	c, cluster := &testedDesign{design: p, resolved: applied}, &applied.settings.Cluster
	q := r.atPeak(c)
	for _, f := range adjust {
		f(&q)
	}
	c.isResized = q.Fidelity == capacity.Confirmed
	passes := true
	if applied.evenLayout != nil { // Only a cluster that can stay as it is keeps its own layout.
		asIs, err := r.searcher.Check(ctx, q)
		if err != nil {
			return nil, err
		}
		if !asIs.Passed || p.mayShrink || p.minShards > 0 {
			even := step{set: applied.evenLayout, Change: result.Change{
				Action: "give all shards the same number of slots and replicas",
			}}
			return r.size(ctx, p.with(even), adjust...)
		}
	} else if isSharded(cluster) {
		found, err := r.searcher.Size(ctx, q, r.shardRange(c))
		if err != nil {
			return nil, err
		}
		c.shards = cmp.Or(found.RequiredValue, found.Limit.Value, p.shards)
		c.limit, c.limitRuns = found.Limit, found.LimitRuns
		c.limitIsPlain, c.isOpen = found.Certainty != result.ShortRuns, found.Certainty == result.Bounded
		passes = found.RequiredValue > 0
		q.Set = append(slices.Clone(q.Set), fmt.Sprint(capacity.Primaries, "=", c.shards))
	}
	if passes { // The search has already done these runs.
		check, err := r.searcher.Check(ctx, q)
		if err != nil {
			return nil, err
		}
		c.peak = check
		if !check.Passed {
			c.peak, c.limit = nil, check.Limit
			c.limitIsPlain, c.limitRuns = check.Confirmed, result.Prefixed("too small", check.Runs)
		}
	}
	if c.passes() && p.redundant && zoneHoldsHalf(cluster, c.shards) {
		p.shards, p.minShards, p.maxShards = c.shards+1, c.shards+1, 0
		p.minShardsReason = fmt.Sprintf(
			"With %d shards, one zone holds half of the primaries, so losing it leaves no majority "+
				"to promote their replicas.", c.shards)
		return r.size(ctx, p, adjust...)
	}
	c.maxShards = 0 // Later searches must be free to add shards.
	c.resolved, err = r.resolve(c.design)
	return c, err
}

// shardRange returns the numbers of shards to consider for p.
func (r *reviewer) shardRange(p *testedDesign) capacity.Range {
	today, c := r.settings.Cluster.Primaries, &p.settings.Cluster
	from := today
	if p.mayShrink {
		from = min(today, quorum)
	}
	if p.redundant && c.Kind == scenario.KindCluster {
		from = max(from, quorum)
	}
	from = max(from, p.minShards)
	if p.mitigations == nil && r.hotSpotSaturates(p) || r.tooSlowWhenIdle() { // no number of shards can help
		return capacity.Range{Path: capacity.Primaries, From: max(from, today), To: max(from, today)}
	}
	// If several times the proportional number of shards is not enough, the load is too
	// uneven for more shards to be the answer, or they would only make a stall rarer for each request.
	const times, atLeast = 3, 24
	used := usageOf(r.peak.Strategy)
	growth := max(r.Load, used.Memory, used.Network, used.Offered/max(1, used.Throughput))
	// A design with smaller nodes may already have more shards than that, so also allow for its own count.
	to := int(min(maxShards, math.Ceil(times*max(growth*float64(today)/cmp.Or(r.maxCPU, 1), float64(p.shards)))))
	to = max(to, p.shards, atLeast)
	to = min(to, cmp.Or(p.maxShards, to))
	return capacity.Range{Path: capacity.Primaries, From: from, To: max(to, from)}
}

// hotSpotSaturates reports whether, at the peak, today's hottest key or slot would saturate
// a node of c that served nothing else.
func (r *reviewer) hotSpotSaturates(c *testedDesign) bool {
	limit := r.today.reach.Limit.Strategy
	if limit == nil || hotSpot(limit) == nil || usageOf(limit).CPU < 0.95 || c.strategy != r.Strategy {
		return false
	}
	most := float64(r.today.reach.Factor[1]) * r.speed(c.settings) / r.speed(r.settings)
	if c.settings.ReadsFromReplicas() {
		most *= float64(1+c.settings.Cluster.Replicas.Max()) / float64(1+r.settings.Cluster.Replicas.Max())
	}
	return hotSpot(limit).Values[result.Share]*r.Load > most
}

// tooSlowWhenIdle reports whether today's cluster misses a latency objective at any load.
func (r *reviewer) tooSlowWhenIdle() bool {
	c := r.today.reach
	return c.NoLoadPasses() && isLatency(c.Limit)
}

// isLatency reports whether l is a latency objective that a run missed.
func isLatency(l result.CapacityLimit) bool { return l.Measured != nil && l.Measured.Unit == "us" }

// limitQuery returns the question of the highest load at which c, with the given overrides, meets the SLO
// without headroom. The search starts at the given load.
func (r *reviewer) limitQuery(c *testedDesign, set []string, start float64) capacity.Query {
	return capacity.Query{
		Strategy:  c.strategy,
		Set:       set,
		Load:      start,
		Fidelity:  r.fidelity,
		AtPeak:    true,
		SkipCosts: true,
		Coarse:    r.fidelity == capacity.Confirmed,
	}
}

// inProportion returns p with no more shards than today's, grown with the load and the data. Whatever makes a
// design need more than that also shows at that size, which is faster to simulate.
func (r *reviewer) inProportion(p design) design {
	p.shards = min(p.shards, max(quorum,
		int(math.Ceil(float64(r.today.shards)*max(1, r.Load, r.peak.Strategy.Cost.MemoryNeeded/r.memoryLimit)))))
	return p
}

// findReach sets c.reach to a coarse estimate of c's maximum throughput. The estimate includes the
// bottleneck at that load, from which mitigations are chosen.
func (r *reviewer) findReach(ctx context.Context, c *testedDesign) error {
	applied, err := r.resolve(r.inProportion(c.design))
	if err != nil || r.tooSlowWhenIdle() || slices.Equal(applied.set, r.noEvents) {
		c.reach = r.today.reach
		return err
	}
	q := r.limitQuery(c, applied.set, r.Load)
	q.Coarse = true
	found, err := r.searcher.MaxThroughput(ctx, q)
	if err == nil {
		c.reach = found
	}
	return err
}
