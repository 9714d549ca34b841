package review

import (
	"cmp"
	"context"
	"math"
	"slices"

	"hotslot/internal/patch"
	"hotslot/internal/run/experiment"
	"hotslot/internal/run/lab"
	"hotslot/internal/run/ranking"
	"hotslot/internal/scenario"
	"hotslot/internal/search/advice"
	"hotslot/internal/search/capacity"
	"hotslot/result"
)

// This file finds the ceiling that one key or hash tag sets, and the option that lifts it.

// A ceiling is the step at which a culprit passes a limit on a shard of its own; see [result.Ceiling].
type ceiling struct {
	*deadline
	culprit result.Culprit
	// alike is a duty whose busiest node has as much work as the culprit causes at that step.
	alike duty
}

// ceilingOf returns the earliest ceiling of d, or nil if no key, hash tag or slot stands out in any run like its own.
func (r *reviewer) ceilingOf(d design) (earliest *ceiling) {
	for i, resource := range result.NodeResources {
		c := r.cellWithCulprit(d, resource)
		if c == nil || c.strain[i] == 0 {
			continue
		}
		culprit, alike := *c.checks[0].Strategy.Culprit(resource), c.duty
		if loads := c.slots.Loads; i == cpu && loads != nil { // A run attributes the event loop's own time to no key.
			var total int64
			for _, load := range loads {
				total += load
			}
			culprit.Share = max(culprit.Share, float64(slices.Max(loads))/float64(max(1, total))/c.share()[cpu])
		}
		limit := estimateDeadline(d, r.course, 0, func(demand result.Demand) (int, bool) {
			// Alone on a node of d, the culprit needs this multiple of what the busiest node of c does.
			times := culprit.Share * r.strain(d, demand)[i] / d.share()[i] * c.share()[i] / c.strain[i]
			use := times * c.use[i]
			if i == cpu { // It does not rise in proportion.
				alike.Load = lab.RoundLoad(times * c.Load)
				use = r.predict(alike.design, alike.Demand)[i]
			}
			return i, use > r.allowance(i)
		})
		if earliest == nil || limit.step < earliest.step {
			earliest = &ceiling{limit, culprit, alike}
		}
	}
	return earliest
}

// cellWithCulprit returns the cell that is most like d among those with the same requests, in which one slot stands out
// in the use of a resource. A run of d itself need not show that slot, if another shard is busier.
func (r *reviewer) cellWithCulprit(d design, resource result.NodeResource) *cell {
	traffic := func(s *scenario.Settings) string { return experiment.Hash(s.Workloads, s.Client.Cache) }
	all := slices.DeleteFunc(slices.Clone(r.cells), func(c *cell) bool {
		if !c.isPlain() {
			return true
		}
		culprit := c.checks[0].Strategy.Culprit(resource)
		return culprit == nil || culprit.Subject.Kind == result.CommandRef || traffic(c.settings) != traffic(d.settings)
	})
	if len(all) == 0 {
		return nil
	}
	hasSameNodes := func(c *cell) bool {
		return r.node(c.approach, c.machine).size == r.node(d.approach, d.machine).size &&
			c.threadCount() == d.threadCount() && c.settings.ReadsFromReplicas() == d.settings.ReadsFromReplicas()
	}
	return slices.MinFunc(all, func(a, b *cell) int {
		if resource == result.MemoryResource { // Not all data grows, so the latest is the best guide.
			return cmp.Compare(b.Data, a.Data)
		}
		return ranking.TrueFirst(hasSameNodes(a), hasSameNodes(b))
	})
}

// isNear reports whether c, which may be nil, bears on the review: it comes before the highest demand has doubled.
func (r *reviewer) isNear(c *ceiling) bool {
	peak := peakOf(r.phases)
	return c != nil && !c.isLater &&
		covers(result.Demand{Load: 2 * peak.Load, Data: 2 * peak.Data}, r.course.at(c.step))
}

// addSpread adds the option that lifts the ceiling of today's cluster, if that is near.
func (r *reviewer) addSpread(ctx context.Context) error {
	limit := r.ceilingOf(r.today)
	if r.isNear(limit) { // A run near the limit corrects the estimate.
		if _, err := r.measure(ctx, limit.alike.design, limit.alike.Demand, capacity.Estimated); err != nil {
			return err
		}
		limit = r.ceilingOf(r.today)
	}
	if !r.isNear(limit) {
		return nil
	}
	a, demand := cmp.Or(r.asCluster(r.today.approach), r.today.approach), r.course.at(limit.step)
	if peak := peakOf(r.phases); covers(peak, demand) {
		demand = peak
	}
	// With as many shards as an even load would need, whatever makes it uneven is the cause of the miss.
	counts := a.own().shardCounts(r.mostShards(demand))
	if counts == nil {
		return nil
	}
	i, _ := slices.BinarySearch(counts, int(math.Ceil(float64(r.today.shards)*max(demand.Load, demand.Data))))
	d := duty{r.design(a.own(), counts[min(i, len(counts)-1)]), demand}
	run := func(set patch.Patch) (*result.Check, error) {
		q := r.query(d.design, d.Demand, capacity.Normal)
		q.Patch = q.Patch.Merge(set)
		return r.searcher.CheckNormal(ctx, q)
	}
	// It is enough to come closer, because more shards may do the rest.
	found, err := r.askAdvice(d, run, spreads, func(s *result.Strategy) bool { return s.SLO.IsMet() || s.Improves })
	if err != nil {
		return err
	}
	c := &option{kind: result.SpreadPlan}
	r.options = append(r.options, c)
	for _, changes := range found {
		spread, err := r.with(a, changes...)
		if err != nil {
			continue // They suit only the larger cluster.
		}
		if err := r.settleAmong(ctx, c, spread.own()); err != nil || c.plan != nil {
			return err
		}
	}
	return nil
}

// spreads reports whether p moves the load of a hot key or hash tag to other shards or to the clients.
func spreads(p advice.Proposal) bool {
	staysOnShard := func(c patch.Change) bool { return c.Path.Base() == "read_from" }
	return p.IsForHotKeys() && !p.Settings.Touches("cluster") && !slices.ContainsFunc(p.Settings, staysOnShard)
}
