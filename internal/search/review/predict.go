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
		load /= float64(1 + d.survivingReplicas())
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

// ceiling returns the share of a resource that a node may use. Without a limit, CPU and bandwidth can be used up, and
// keys can be evicted.
func (r *reviewer) ceiling(resource int) float64 {
	if resource == memory {
		return cmp.Or(r.limits[memory], math.Inf(1))
	}
	return cmp.Or(r.limits[resource], lab.Saturated)
}

// pressure returns the highest use of any resource, as a multiple of its ceiling.
func (r *reviewer) pressure(use usage) (highest float64) {
	for i := range use {
		highest = max(highest, use[i]/r.ceiling(i))
	}
	return highest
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
	for _, o := range r.overwhelmed {
		o.fixes = d.fixes // Any that came later were for another failure.
		if o.design == d && covers(demand, o.Demand) {
			return false
		}
	}
	hasPassed := false
	for _, c := range r.cells {
		if c.design == d && c.hasMissed() && covers(demand, c.Demand) {
			return false
		}
		hasPassed = hasPassed || c.design == d && c.isPlain() && !c.hasMissed() && covers(c.Demand, demand)
	}
	use := r.predict(d, demand)
	if hasPassed || r.pressure(use) > 1 {
		return hasPassed
	}
	hasMoreCPU := func(than design) bool {
		own, other := r.node(d.approach, d.machine), r.node(than.approach, than.machine)
		return own.size[cpu] > other.size[cpu] || own.cores > other.cores || d.threads > than.threads
	}
	return !slices.ContainsFunc(r.cells, func(c *cell) bool {
		if c.approach != d.approach || c.checks == nil || r.pressure(c.use) > 1 || !c.hasMissed() {
			return false
		}
		i := c.suspect()
		return relief*use[i] > c.use[i] && (i != cpu || !hasMoreCPU(c.design))
	})
}

// transferPerHour returns the expected cost of the traffic between zones for an hour at today's peak. It depends little
// on the shards and the machines, so all designs with the same replicas get the same figure. It is 0 before the first
// run.
func (r *reviewer) transferPerHour(d design) float64 {
	for _, c := range r.cells {
		if c.approach == d.approach && c.replicaCount() == d.replicaCount() && c.zones() == d.zones() &&
			c.checks != nil && !c.checks[0].Strategy.Overloaded && d.settings.Billing.Node.Known() {
			return c.transferPerHour() / c.Load
		}
	}
	return 0
}

func (c *cell) transferPerHour() float64 {
	return c.settings.Billing.TransferPerHour(&c.checks[0].Strategy.Cost)
}
