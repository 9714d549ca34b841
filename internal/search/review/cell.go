package review

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"hotslot/internal/metric"
	"hotslot/internal/patch"
	"hotslot/internal/run/lab"
	"hotslot/internal/run/ranking"
	"hotslot/internal/scenario"
	"hotslot/internal/search/capacity"
	"hotslot/result"
	"hotslot/sim/client"
)

// A usage holds an amount for each of [result.NodeResources].
type usage [3]float64

// The indexes of a usage.
const (
	cpu = iota
	memory
	bandwidth
)

// A duty is a design under one demand.
type duty struct {
	design
	result.Demand
}

// A cell is a duty with its most thorough runs so far.
type cell struct {
	duty
	fidelity capacity.Fidelity
	checks   result.Checks // nil if the scenario rules the design out

	strain usage // see [reviewer.strain]
	use    usage // see [result.Cell.Use]
}

// A table holds the cells of a review, in the order in which they were first measured.
type table struct{ cells []*cell }

// find returns the cell of a design under a demand, or nil.
func (t *table) find(d design, demand result.Demand) *cell {
	if i := slices.IndexFunc(t.cells, func(c *cell) bool { return c.duty == duty{d, demand} }); i >= 0 {
		return t.cells[i]
	}
	return nil
}

// hasMissed reports whether c shows that its design is too small. A run that cannot decide does not.
func (c *cell) hasMissed() bool {
	if c.checks == nil {
		return true
	}
	slo := &c.checks.Deciding().SLO
	return !slo.IsMet() && !slo.CannotTell()
}

// verdict returns the outcome of the runs of c, which must have some.
func (c *cell) verdict() result.Verdict { return c.checks.Deciding().SLO.Verdict }

// isPlain reports whether c has plain runs.
func (c *cell) isPlain() bool { return c.checks != nil && c.fidelity != capacity.Estimated }

// rejectsWrites reports whether the data of c does not fit, and cannot be evicted.
func (c *cell) rejectsWrites() bool {
	return c.use[memory] > 1 && slices.ContainsFunc(c.checks[0].SLO.With(result.Fail), func(t result.Threshold) bool {
		return t.Quantity.Metric == metric.MemoryTimeToFull
	})
}

// isServing reports whether the cluster of c does all of its work in normal operation.
func (c *cell) isServing() bool { return !c.checks[0].Strategy.Overloaded && !c.rejectsWrites() }

// missesNoMoreThan reports whether every limit that c fails to meet is also missed by other, by at least as much.
// It compares runs of the same kind, and ignores limits on headroom.
func (c *cell) missesNoMoreThan(other *cell) bool {
	for _, ours := range c.checks {
		theirs := cmp.Or(other.checks.Find(ours.Kind), new(result.Check))
		for _, t := range ours.SLO.Thresholds {
			if t.Verdict == result.Pass || t.Resource() != "" {
				continue
			}
			same := theirs.SLO.Find(t.Quantity)
			if same == nil || same.Verdict != result.Fail ||
				ranking.Excess(ours.Strategy, &t) > ranking.Excess(theirs.Strategy, same) {
				return false
			}
		}
	}
	return true
}

// breaksDown reports whether c misses a limit that is about more than headroom.
func (c *cell) breaksDown() bool {
	return c.checks != nil && slices.ContainsFunc(c.checks.Deciding().SLO.With(result.Fail),
		func(t result.Threshold) bool { return t.Resource() == "" })
}

// query returns the question of whether d meets the limits under a demand.
func (r *reviewer) query(d design, demand result.Demand, f capacity.Fidelity) capacity.Query {
	q := capacity.Query{
		Strategy: d.strategy,
		Patch:    r.patch(d, demand),
		Load:     demand.Load,
		AtPeak:   true,
		Headroom: capacity.Headroom{CPU: r.limits[cpu], Memory: r.limits[memory], Network: r.limits[bandwidth]},
		Fidelity: f,
	}
	if f == capacity.Estimated { // Its sample of the keys overstates the fullest primary.
		q.Headroom.Memory = 0
	}
	return q
}

// ErrLacksKeys ends a review in which a design cannot be judged under the demand of the forecast.
var ErrLacksKeys = errors.New("the plan has more keys than fit in a run, and a sample cannot decide the SLO. " +
	"Divide the keys, the rates and the primaries by the same number")

// measure returns the cell of d under a demand, with runs of at least the given fidelity unless simpler ones have
// missed. Errors are those of [capacity.Searcher.Check], except that an invalid design gives a cell that has missed.
func (r *reviewer) measure(ctx context.Context, d design, demand result.Demand, f capacity.Fidelity) (*cell, error) {
	c := r.find(d, demand)
	if c != nil && (c.fidelity <= f || c.hasMissed() && c.fidelity != capacity.Estimated) {
		return c, nil
	}
	if err := r.measureSlots(d.approach); err != nil {
		return nil, err
	}
	checks, err := r.check(ctx, d, r.query(d, demand, f))
	if lab.CannotRun(err) && !lab.IsTooLarge(err) && d != r.today {
		checks = nil
	} else if err != nil {
		return nil, err
	} else if checks.Deciding().SLO.CannotTell(result.SampleRoot) {
		return nil, ErrLacksKeys
	}
	if c == nil {
		c = new(cell)
		r.cells = append(r.cells, c)
	}
	*c = cell{duty: duty{d, demand}, fidelity: f, checks: checks, strain: r.strain(d, demand), use: useIn(checks)}
	return c, nil
}

// check returns the runs of q, and a run without the nodes of one zone if that leaves the others with more to do.
func (r *reviewer) check(ctx context.Context, d design, q capacity.Query) (result.Checks, error) {
	checks, err := r.searcher.Check(ctx, q)
	set := d.withZoneDown()
	if err != nil || set == nil {
		return checks, err
	}
	q.Patch, q.Fidelity = q.Patch.Merge(set), max(q.Fidelity, capacity.Normal)
	down, err := r.searcher.Check(ctx, q)
	if errors.As(err, new(scenario.Errors)) { // Writes need the lost replicas, which the failure test shows.
		return checks, nil
	} else if err != nil {
		return nil, err
	}
	down[0].Kind, down[0].Run.Name = result.ZoneDownRun, string(result.ZoneDownRun)
	return slices.Insert(checks, 1, down[0]), nil
}

// survivingReplicas returns the replicas that each shard of d has after the failovers, if it loses the zone that has
// most of its nodes. Like cluster.replicas, the result has one element if all shards have as many.
func (d design) survivingReplicas() scenario.Replicas {
	if !d.isAsWritten || d.zones() == 1 { // The nodes are spread evenly, or will have to be.
		nodes, zones := 1+d.replicaCount(), max(fewestZones(d.settings), d.zones())
		return scenario.Replicas{max(0, d.replicaCount()-(nodes+zones-1)/zones)}
	}
	c := &d.settings.Cluster
	shape, left := c.Topology(), make(scenario.Replicas, c.Primaries)
	inZone := map[[2]int]int{} // nodes by shard and zone
	for node, zone := range c.NodeZones() {
		shard, _ := shape.ShardOf(node)
		inZone[[2]int{shard, zone}]++
	}
	for shard := range left {
		lost := 0
		for zone := range d.zones() {
			lost = max(lost, inZone[[2]int{shard, zone}])
		}
		left[shard] = max(0, c.Replicas.Of(shard)-lost)
	}
	if slices.Min(left) == slices.Max(left) {
		return left[:1]
	}
	return left
}

// withZoneDown returns the patch that removes as many nodes from d as the loss of a zone does. It returns nil if that
// adds no work to any other node, because replicas serve no reads and every node has its own machine.
func (d design) withZoneDown() patch.Patch {
	s := d.settings
	if d.replicaCount() == 0 || !s.ReadsFromReplicas() && s.Cluster.Machines == 0 {
		return nil
	}
	replicas := d.survivingReplicas()
	set := patch.Set("cluster.replicas", replicas[0])
	if len(replicas) > 1 {
		set = patch.Set("cluster.replicas", []int(replicas))
	}
	if s.Cluster.Machines > 0 {
		zones := max(fewestZones(d.settings), d.zones())
		set = set.Set("cluster.machines", max(1, d.machines()*(zones-1)/zones))
	}
	if len(s.Cluster.Placement) > 0 {
		set = set.Set("cluster.placement", patch.Default)
	}
	if replicas.Max() == 0 {
		set = set.Merge(
			readFrom(s, client.FromPrimary, func(w *scenario.Workload) bool { return w.ReadFrom.UsesReplicas() }),
		)
		set = set.Set("client.read_from", client.FromPrimary)
	}
	return set
}

// readFrom returns the patch that applies a policy for reads to the workloads of s that match.
func readFrom(s *scenario.Settings, policy client.ReadFrom, matches func(*scenario.Workload) bool) (set patch.Patch) {
	for i := range s.Workloads {
		if w := &s.Workloads[i]; matches(w) {
			set = set.Set(patch.Workload(w.Name).Join("read_from"), policy)
		}
	}
	return set
}

// useIn returns the demand on each resource in those of the runs to which the limits on headroom apply.
func useIn(checks result.Checks) (use usage) {
	for _, c := range checks {
		if slices.Contains([]result.CheckKind{result.SnapshotRun, result.MarginRun, result.ForkRun}, c.Kind) {
			continue
		}
		// A saturated resource shows only the part of the demand that it has served.
		demand := func(used float64) float64 {
			if c.Strategy.Overloaded && used >= lab.Saturated {
				return used * capacity.OverloadRatio(c.Strategy)
			}
			return used
		}
		use[cpu] = max(use[cpu], demand(c.CPU))
		use[memory] = max(use[memory], c.Memory)
		use[bandwidth] = max(use[bandwidth], demand(c.Network))
	}
	return use
}

// meaningfulUse returns the use of c without the resources that look idle only because another has run out.
func (c *cell) meaningfulUse() usage {
	use := c.use
	isSaturated := max(use[cpu], use[bandwidth]) >= lab.Saturated && c.checks[0].Strategy.Overloaded
	for _, i := range []int{cpu, bandwidth} {
		if c.rejectsWrites() || isSaturated && use[i] < lab.Saturated {
			use[i] = 0
		}
	}
	return use
}
