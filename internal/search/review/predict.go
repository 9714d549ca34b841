package review

import (
	"cmp"
	"math"
	"slices"

	"hotslot/internal/metric"
	"hotslot/internal/run/lab"
	"hotslot/internal/run/ranking"
	"hotslot/internal/scenario"
	"hotslot/internal/search/capacity"
	"hotslot/result"
)

// This file has the arithmetic that chooses what to simulate next. It never decides that a design passes.

// imbalance is the factor by which chance can raise the memory of the fullest primary.
const imbalance = 1.02

// measureSlots finds the load and the size of each slot under a, unless it has done so before.
func (r *reviewer) measureSlots(a *approach) error {
	if a.slots.Loads != nil || capacity.DividesEvenly(a.settings) {
		return nil
	}
	t, err := lab.NewTrial(r.scenario, scenario.Variant{Base: a.strategy, Patch: a.set})
	if err != nil {
		return err
	}
	if _, a.slots.Sizes, err = r.lab.SlotContents(t); err != nil {
		return err
	}
	a.slots.Loads, err = r.lab.SlotLoads(t)
	return err
}

// A placement is what decides the slots of each shard.
type placement struct {
	shards      int
	balance     string
	isAsWritten bool
}

// share returns the share of each resource's total that the busiest shard of d needs.
func (d design) share() usage {
	if d.slots.Loads == nil {
		even := capacity.Even(d.shards)
		return usage{even, even, even}
	}
	key := placement{d.shards, d.balance, d.isAsWritten}
	if known, ok := d.shares[key]; ok {
		return known
	}
	c := d.settings.Cluster
	if !d.isAsWritten {
		if patchOf(d.layout).Touches("cluster.balance") {
			c.Balance, c.Isolate = "", nil
		}
		c.Primaries, c.Slots, c.Balance = d.shards, nil, cmp.Or(d.balance, c.Balance)
	}
	load, size := d.slots.Shares(c)
	d.shares[key] = usage{cpu: load, memory: size, bandwidth: load}
	return d.shares[key]
}

// strain returns the demand on each resource of the busiest node of d, divided by what the node has. It is in an
// arbitrary unit, and roughly proportional to the use of the resource. It is 0 for a resource without a limit.
func (r *reviewer) strain(d design, demand result.Demand) (strain usage) {
	load := demand.Load
	if d.settings.ReadsFromReplicas() {
		load /= float64(1 + slices.Min(d.survivingReplicas()))
	}
	total := usage{cpu: load, memory: demand.Data, bandwidth: load}
	share, size := d.share(), r.node(d.approach, d.machine).size
	for i := range strain {
		if size[i] > 0 {
			strain[i] = total[i] * share[i] / size[i]
		}
	}
	return strain
}

// predict returns the use of each resource by d under a demand. It scales that of the most similar cell, and is 0 if
// there is none.
func (r *reviewer) predict(d design, demand result.Demand) (use usage) {
	strain := r.strain(d, demand)
	for i := range use {
		// A saturated node shows its demand only roughly, and so does a short run's sample of the keys.
		isRough := func(c *cell) bool {
			if i == memory {
				return !c.isPlain()
			}
			return c.checks[0].Strategy.Overloaded || c.use[memory] > 1 && !c.settings.CanEvict()
		}
		distance := func(c *cell) float64 { return max(c.strain[i]/strain[i], strain[i]/c.strain[i]) }
		var nearest *cell
		for _, c := range r.cells {
			// Only a run shows what other threads or another CPU limit are worth.
			isAlike := c.approach == d.approach &&
				(i != cpu || c.threads == d.threads && c.machine.cores == d.machine.cores)
			if !isAlike || c.checks == nil || c.strain[i] == 0 || strain[i] == 0 {
				continue
			}
			if nearest == nil || 0 > cmp.Or(
				ranking.TrueFirst(!isRough(c), !isRough(nearest)),
				ranking.TrueFirst(c.family == d.family, nearest.family == d.family),
				cmp.Compare(distance(c), distance(nearest)),
			) {
				nearest = c
			}
		}
		if nearest != nil {
			use[i] = nearest.use[i] * strain[i] / nearest.strain[i]
		}
	}
	return use
}

// allowance returns the share of a resource that a node may use. Without a limit, CPU and bandwidth can be used up, and
// keys can be evicted.
func (r *reviewer) allowance(resource int) float64 {
	if resource == memory {
		return cmp.Or(r.limits[memory], math.Inf(1))
	}
	return cmp.Or(r.limits[resource], lab.Saturated)
}

// tightest returns the resource whose use is the highest multiple of its allowance.
func (r *reviewer) tightest(use usage) int {
	return slices.MaxFunc([]int{cpu, memory, bandwidth}, func(a, b int) int {
		return cmp.Compare(use[a]/r.allowance(a), use[b]/r.allowance(b))
	})
}

// pressure returns the use of the tightest resource, as a multiple of its allowance.
func (r *reviewer) pressure(use usage) float64 {
	i := r.tightest(use)
	return use[i] / r.allowance(i)
}

// suspect returns the resource that most likely explains why c has missed, although all are within their limits.
func (c *cell) suspect() int {
	aboutMemory := []metric.Topic{metric.AboutMemory, metric.AboutContainer, metric.AboutKeys, metric.AboutCaching}
	miss := c.checks.Deciding().Miss()
	switch {
	case miss != nil && slices.Contains(aboutMemory, miss.Quantity.Topic) && c.use[memory] > 0:
		return memory
	case c.use[bandwidth] > c.use[cpu]:
		return bandwidth
	}
	return cpu
}

// mayServe reports whether d has passed under a demand, or is worth a run under it.
func (r *reviewer) mayServe(d design, demand result.Demand) bool {
	// After a miss that no limit on a resource explains, the next design must have this much more of the suspected one.
	const relief = 1.2
	hasPassed := false
	for _, c := range r.cells {
		if c.design == d && c.hasMissed() && covers(demand, c.Demand) {
			return false
		}
		hasPassed = hasPassed || c.design == d && c.isPlain() && !c.hasMissed() && covers(c.Demand, demand)
	}
	use := r.predict(d, demand)
	use[memory] /= r.memorySlack
	_, misses := r.expectedMiss(d, use, relief)
	return hasPassed || !misses
}

// expectedMiss reports whether d is expected to miss at the given use, and returns the resource that causes the miss.
// A miss is expected if a resource exceeds its limit, or is within factor of a use at which a cell has missed the SLO.
func (r *reviewer) expectedMiss(d design, use usage, factor float64) (resource int, ok bool) {
	if r.pressure(use) > 1 {
		return r.tightest(use), true
	}
	hasMoreCPU := func(than design) bool {
		own, other := r.node(d.approach, d.machine), r.node(than.approach, than.machine)
		return own.size[cpu] > other.size[cpu] || own.cores > other.cores || d.threads > than.threads
	}
	for _, c := range r.cells {
		if c.approach != d.approach || c.checks == nil || r.pressure(c.use) > 1 || !c.hasMissed() {
			continue
		}
		if i := c.suspect(); factor*use[i] > c.use[i] && (i != cpu || !hasMoreCPU(c.design)) {
			return i, true
		}
	}
	return 0, false
}

// transferPerHour returns the cost of the traffic between zones for an hour at today's peak. It hardly depends on the
// machines, and only a little on the shards. It is 0 before the first run with the same replicas and zones.
func (r *reviewer) transferPerHour(d design) float64 {
	alike := slices.DeleteFunc(slices.Clone(r.cells), func(c *cell) bool {
		return c.approach != d.approach || c.checks == nil ||
			c.replicaCount() != d.replicaCount() || c.zones() != d.zones()
	})
	if len(alike) == 0 || !d.settings.Billing.Node.Known() {
		return 0
	}
	c := slices.MinFunc(alike, func(a, b *cell) int {
		return cmp.Or(
			ranking.TrueFirst(a.isServing(), b.isServing()),
			ranking.TrueFirst(a.isPlain(), b.isPlain()),
			ranking.TrueFirst(a.shards == d.shards, b.shards == d.shards),
		)
	})
	return c.settings.Billing.TransferPerHour(&c.checks[0].Strategy.Cost) / c.Load
}
