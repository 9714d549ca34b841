package review

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"sync/atomic"

	"hotslot/internal/advice"
	"hotslot/internal/capacity"
	"hotslot/internal/catalog"
	"hotslot/internal/scenario"
	"hotslot/result"
)

// mitigate returns base, followed by the designs that add mitigations to it. It tries
// them if base misses the target, or needs more shards only because of a hot key or slot.
// If a mitigation only exposes the next bottleneck, the next round builds on it.
func (r *reviewer) mitigate(ctx context.Context, base *testedDesign) (all []*testedDesign, err error) {
	all = append(all, base)
	for round := range maxMitigations {
		if base.passes() && (base.shards <= max(r.today.shards, quorum) || !isLopsided(base.peak.Nodes)) ||
			(round > 0 || base.passes()) && !r.canAfford(bottleneckBudget) {
			break
		}
		if base.reach == nil {
			if err = r.findReach(ctx, base); err != nil {
				return nil, err
			}
		}
		saturated := base.reach.Limit.Strategy
		if saturated == nil || base.passes() && hotSpot(saturated) == nil {
			break
		}
		designs, err := r.relieve(ctx, base)
		if err != nil {
			return nil, err
		}
		var next *testedDesign
		for i, p := range designs {
			if i > 0 && !r.canAfford(bottleneckBudget) {
				break
			}
			p.shards = r.today.shards
			c, err := r.size(ctx, p)
			if err == nil && !c.passes() && r.canAfford(bottleneckBudget) {
				err = r.findReach(ctx, c)
			}
			if err != nil {
				return nil, err
			}
			all = addDistinct(all, c)
			if c.passes() && !r.weakensConsistency(c) && r.compare(c, base) < 0 {
				return all, nil // the designs are in order of their scores, so look no further
			}
			if !c.passes() && maxLoadOf(c) > noticeable*cmp.Or(next, base).reach.Factor[0] {
				next = c
			}
		}
		base = next
		if next == nil || slices.ContainsFunc(all, (*testedDesign).passes) {
			break
		}
	}
	return all, nil
}

// isLopsided reports whether the busiest primary is so much busier than the mean that evening out the
// load could be worth a change to the application.
func isLopsided(nodes []result.Node) bool {
	const overMean = 1.5
	primaries := slices.DeleteFunc(slices.Clone(nodes), func(n result.Node) bool { return n.Role != "primary" })
	standsOut := func(load func(*result.Node) float64) bool {
		var most, sum float64
		for i := range primaries {
			most, sum = max(most, load(&primaries[i])), sum+load(&primaries[i])
		}
		return most*float64(len(primaries)) > overMean*sum
	}
	return standsOut(func(n *result.Node) float64 { return n.Commands }) ||
		standsOut(func(n *result.Node) float64 { return max(n.Utilization, n.NIC) })
}

// relieve returns the best designs that remove the first bottleneck of base. It searches at a load
// somewhat above the limit of base, where later bottlenecks do not yet hide the effect.
func (r *reviewer) relieve(ctx context.Context, base *testedDesign) ([]design, error) {
	const beyondLimit = 1.25
	load := r.Load
	if !base.reach.NoLoadPasses() {
		load = beyondLimit * float64(base.reach.Factor[0])
	}
	reduced := *base
	reduced.design = r.inProportion(base.design)
	return r.search(&reduced, goal{reason: r.mitigationReason(base), budget: bottleneckBudget, load: load},
		r.healthyRun(ctx, load))
}

// A trialRun simulates a design for a search for mitigations. It returns nil if that is too large, and
// reports whether the design meets its limits.
type trialRun func(*testedDesign, *capacity.Allowance) (*result.Strategy, bool, error)

// healthyRun returns the trialRun that simulates a design at the given load, without failures.
func (r *reviewer) healthyRun(ctx context.Context, load float64) trialRun {
	return func(c *testedDesign, a *capacity.Allowance) (*result.Strategy, bool, error) {
		check, err := r.searcher.Check(ctx, capacity.Query{
			Strategy:  c.strategy,
			Set:       c.set,
			Load:      load,
			Fidelity:  r.fidelity,
			Allowance: a,
		})
		if err != nil || r.fidelity == capacity.Confirmed && !check.Confirmed {
			return nil, false, err
		}
		return check.Strategy, check.Passed, nil
	}
}

// A goal says what a search for mitigations is for.
type goal struct {
	reason     string  // why the design needs a mitigation
	budget     uint64  // see [reviewer.canAfford]
	load       float64 // of its runs, as a multiple of today's
	allowsRisk bool    // mitigations that can do harm are tried too
	// isRecovery means that the runs have a failure. They then end at different times, so their scores are only a
	// rough guide, and the search returns every design that it has tried.
	isRecovery bool
}

// search returns the designs that add the best mitigations to base, as [advice.Explore] ranks them.
func (r *reviewer) search(base *testedDesign, g goal, simulate trialRun) (designs []design, err error) {
	designOf := func(c *advice.Candidate) design {
		p := base.design
		for _, proposal := range c.Proposals {
			s := mitigationStep(proposal, g.reason)
			s.isForFailure = g.isRecovery
			p = p.with(s)
			if proposal.Settings[0].Path == "cluster.kind" {
				p.shards = max(p.shards, quorum)
			}
		}
		return p
	}
	var isSolved atomic.Bool
	original := &advice.Candidate{}
	run := func(c *advice.Candidate, a *capacity.Allowance) error {
		applied, err := r.resolve(designOf(c))
		if errors.As(err, new(scenario.Errors)) {
			return nil // it conflicts with another setting
		} else if err != nil {
			return err
		}
		s, passed, err := simulate(&testedDesign{design: designOf(c), resolved: applied}, a)
		if passed && c != original {
			isSolved.Store(true)
		}
		if s != nil {
			c.Settings, c.Result = new(applied.settings.ScaleLoad(g.load)), new(*s)
			if cluster := &c.Settings.Cluster; len(s.Nodes) < cluster.Primaries*(1+fewestReplicas(cluster)) {
				// The estimate of a failure has left out shards, and the settings must describe the run.
				cluster.Primaries, cluster.Slots = len(s.Nodes)/(1+fewestReplicas(cluster)), nil
			}
			c.Result.Name = c.Name
			c.Settings.RecordChanges(c.Result, c.Changes())
		}
		return err
	}
	if err := run(original, r.allowance); err != nil || original.Result == nil {
		return nil, err
	}
	budget := max(g.budget, r.searcher.Effort()+minSearchBudget)
	allowance := r.allowance.Take(0.5) // The rest is for confirming what the search finds.
	defer r.allowance.Return(allowance)
	all, err := advice.Explore(original, func(all []*advice.Candidate) error {
		if g.allowsRisk && isSolved.Load() { // Each further mitigation would only add to the risk.
			return nil
		}
		for some := range slices.Chunk(all, optionsPerRound) {
			var tasks []func(*capacity.Allowance) error
			for _, c := range some {
				tasks = append(tasks, func(a *capacity.Allowance) error { return run(c, a) })
			}
			// Plain runs are too dear to look for a better mitigation than the first that is enough.
			if r.fidelity == capacity.Confirmed && isSolved.Load() || !r.canAfford(budget) {
				break
			} else if err := allowance.Share(tasks...); err != nil {
				return err
			}
		}
		return nil
	}, func(p advice.Proposal) bool { return base.canUse(p) && (p.Risk == "" || g.allowsRisk) })
	if !g.isRecovery {
		const maxDesigns = 3
		all = slices.DeleteFunc(
			all,
			func(c *advice.Candidate) bool { return !c.Result.Improves || c.Result.SkipsWork() },
		)
		all = all[:min(len(all), maxDesigns)]
	}
	for _, c := range all {
		designs = append(designs, designOf(c))
	}
	return designs, err
}

// canUse reports whether p can be added to c. Questions cannot, and neither can operations, nor
// mitigations that the review covers by sizing the cluster.
func (c *testedDesign) canUse(p advice.Proposal) bool {
	hardware := c.settings.Node.Hardware
	isManaged := hardware != nil && hardware.Provider != catalog.Custom
	fixed := scenario.Tag(p.Settings[0].Path, "fixed")
	if isManaged && fixed != "" || c.settings.Billing.Node.Known() && fixed == "by price" {
		return false
	}
	return p.Assumption == "" && !slices.ContainsFunc(c.mitigations, func(m step) bool { return m.name == p.Name }) &&
		!slices.ContainsFunc(p.Settings, func(s advice.Setting) bool {
			resizes := s.Path == capacity.Primaries && isSharded(&c.settings.Cluster) || s.Path == "node.type"
			placesSlots := s.Path == "cluster.slots" || s.Path == "cluster.balance" || s.Path == "cluster.isolate"
			return resizes || placesSlots || scenario.Takes(s.Path) == result.TakesEvent
		})
}

// mitigationStep converts a proposal to a step. The review chooses the number of shards itself.
func mitigationStep(p advice.Proposal, reason string) step {
	s := step{
		name:   p.Name,
		path:   p.Settings[0].Path,
		Change: result.Change{Action: p.Description, Reason: reason, TradeOff: p.TradeOff, IsMitigation: true},
	}
	if p.Condition != "" {
		s.Action += " (only if " + p.Condition + ")"
	}
	if p.Risk != "" {
		s.TradeOff = strings.TrimPrefix(s.TradeOff+"; "+p.Risk, "; ")
	}
	for _, setting := range p.Settings {
		if setting.Path == capacity.Primaries {
			s.Action = "move to a sharded cluster"
		} else {
			s.set = append(s.set, setting.Path+"="+setting.Value())
		}
	}
	return s
}
