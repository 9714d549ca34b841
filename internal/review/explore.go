package review

import (
	"cmp"
	"context"
	"math"
	"slices"

	"hotslot/internal/catalog"
	"hotslot/internal/experiment"
	"hotslot/internal/rules"
	"hotslot/result"
)

const (
	maxMitigations = 3   // most mitigations to combine
	noticeable     = 1.1 // smallest factor that counts as an improvement
)

// explore sizes the candidates with short runs: today's node type, first alone and then
// with mitigations, and the other node types that look promising.
func (r *reviewer) explore(ctx context.Context) ([]*candidate, error) {
	plain, err := r.size(ctx, plan{shards: r.today.shards, redundant: true}, experiment.Estimated)
	if err != nil {
		return nil, err
	}
	all, err := r.mitigate(ctx, plain)
	if err != nil {
		return nil, err
	}
	best := slices.MinFunc(all, r.compare)
	var plans []plan
	if best.passes() {
		plans = r.otherNodeTypes(best)
		if p := best.plan; best.redundancy != nil || p.minShards > 0 {
			p.redundant, p.shards, p.minShards = false, r.today.shards, 0
			plans = append(plans, p)
		}
		if p := best.plan; p.shards == r.today.shards && p.shards > quorum {
			p.mayShrink = true
			plans = append(plans, p)
		}
	}
	// Scaling up may avoid the mitigations.
	if t := r.largerNodeType(); t != nil && (best != plain || !best.passes()) && !r.hotSpotSaturates(t.Name) && !r.tooSlowWhenIdle() {
		plans = append(plans, plan{nodeType: t.Name, shards: r.today.shards, redundant: true, mayShrink: true})
	}
	sized := make([]*candidate, len(plans))
	var tasks []func() error
	for i, p := range plans {
		tasks = append(tasks, func() (err error) { sized[i], err = r.size(ctx, p, experiment.Estimated); return err })
	}
	if err := inParallel(tasks...); err != nil {
		return nil, err
	}
	return addDistinct(all, sized...), nil
}

// addDistinct appends those candidates to all that differ from the ones already there.
func addDistinct(all []*candidate, more ...*candidate) []*candidate {
	for _, c := range more {
		if !slices.ContainsFunc(all, func(other *candidate) bool { return slices.Equal(other.set, c.set) }) {
			all = append(all, c)
		}
	}
	return all
}

func hasHotSpot(s *result.Strategy) bool {
	c := s.Cause()
	return c != nil && (c.Rule == rules.HotKey || c.Rule == rules.HotSlot)
}

// weakensConsistency reports whether c serves stale reads or buffers writes, although
// today's cluster does not.
func (r *reviewer) weakensConsistency(c *candidate) bool {
	today, cost := &r.normal.Strategy.Cost, &c.peak.Cost
	return cost.StaleRate > 0 && today.StaleRate == 0 || cost.Buffered > 0 && today.Buffered == 0
}

// alternativeTypes returns the node types that could replace today's. If today's has a
// price, so do all of them.
func (r *reviewer) alternativeTypes() catalog.Catalog {
	today, billing, engine := r.settings.Node.Hardware, &r.settings.Billing, r.settings.Cluster.Engine()
	if today == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(r.scenario.Catalog.Alternatives(today, engine)), func(t *catalog.NodeType) bool {
		return t.Name == today.Name || billing.Node.Known() && t.Prices[engine].Currency != billing.Node.Currency
	})
}

// largerSizes returns the alternative types in today's family that are larger than today's,
// from smallest to largest.
func (r *reviewer) largerSizes() catalog.Catalog {
	today := r.settings.Node.Hardware
	sizes := slices.DeleteFunc(r.alternativeTypes(), func(t *catalog.NodeType) bool {
		return t.Family != today.Family || t.Memory <= today.Memory
	})
	slices.SortStableFunc(sizes, func(a, b *catalog.NodeType) int { return cmp.Compare(a.Memory, b.Memory) })
	return sizes
}

// largerNodeType returns the smallest of the larger sizes on which today's number of shards
// has enough memory and bandwidth for the peak, or else the largest. It returns nil if
// there is no larger size.
func (r *reviewer) largerNodeType() *catalog.NodeType {
	sizes, today := r.largerSizes(), usageOf(r.normal.Strategy)
	today.Network *= r.Load
	today.CPU = 0 // beyond the next size, more cores add no speed
	for i, t := range sizes {
		if r.growth(today, t) <= 1 || i == len(sizes)-1 {
			return t
		}
	}
	return nil
}

// speedup estimates the throughput of a node of type t as a multiple of today's. It assumes
// small commands, which gain the most from faster socket I/O.
func (r *reviewer) speedup(t *catalog.NodeType) float64 {
	const socketShare = 0.85 // of the CPU time of a small GET in the network cost profile
	speed := func(t *catalog.NodeType) float64 {
		return t.Speed.Typical / (1 - socketShare + socketShare/t.IOSpeedup.Typical)
	}
	return speed(t) / speed(r.settings.Node.Hardware)
}

// growth estimates the factor by which the number of shards must change if nodes of today's
// type, used as given, are replaced by nodes of type t.
func (r *reviewer) growth(used *result.OperatingPoint, t *catalog.NodeType) float64 {
	factor := used.CPU / r.MaxCPU / r.speedup(t)
	if memory := t.UsableMemory(); memory > 0 {
		factor = max(factor, used.Memory/r.memoryLimit*float64(r.settings.Node.Maxmemory)/float64(memory))
	}
	if t.Bandwidth > 0 {
		factor = max(factor, used.Network/networkLimit*float64(r.settings.Network.NodeBandwidth)/float64(t.Bandwidth))
	}
	return factor
}

// otherNodeTypes returns c's plan on the node types that are worth simulating: the next
// size up, and the two that look cheapest by their speed, memory and bandwidth.
func (r *reviewer) otherNodeTypes(c *candidate) (plans []plan) {
	const cheapest = 2
	used, sharded := usageOf(c.peak), isSharded(&c.settings.Cluster)
	shards := func(t *catalog.NodeType) int {
		n := int(math.Ceil(float64(c.shards) * r.growth(used, t)))
		if sharded {
			return max(n, min(c.shards, quorum))
		}
		return n
	}
	price := func(t *catalog.NodeType) float64 {
		return float64(shards(t)) * t.Prices[r.settings.Cluster.Engine()].Amount
	}
	types := slices.DeleteFunc(r.alternativeTypes(), func(t *catalog.NodeType) bool {
		return price(t) == 0 || shards(t) > maxShards || !sharded && shards(t) > 1
	})
	slices.SortStableFunc(types, func(a, b *catalog.NodeType) int { return cmp.Compare(price(a), price(b)) })
	types = types[:min(len(types), cheapest)]
	if larger := r.largerSizes(); len(larger) > 0 && !slices.Contains(types, larger[0]) {
		types = append(types, larger[0])
	}
	for _, t := range types {
		p := c.plan
		p.nodeType, p.shards, p.mayShrink = t.Name, shards(t), true
		p.minShards = 0 // it was found for another node type
		plans = append(plans, p)
	}
	return plans
}
