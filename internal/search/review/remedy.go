package review

import (
	"context"
	"math"
	"slices"
	"strings"

	"hotslot/internal/metric"
	"hotslot/internal/patch"
	"hotslot/internal/run/lab"
	"hotslot/internal/run/ranking"
	"hotslot/internal/scenario"
	"hotslot/internal/search/advice"
	"hotslot/internal/search/capacity"
	"hotslot/result"
)

// This file asks package advice what to change when a run misses its thresholds.

// maxRemedies is the number of remedies for one problem that become options.
const maxRemedies = 3

// A problem identifies why a run misses. Options with the same problem share one search for its remedies.
type problem struct {
	strategy string
	kind     result.CheckKind
	cause    result.Rule
	metric   metric.ID
}

// A test simulates an option under the conditions in which another has missed.
type test func(*reviewer, context.Context, *option) (*result.Check, error)

// addMitigations adds further approaches if o, which is today's, misses the target with as many shards as an even
// load would need.
func (r *reviewer) addMitigations(ctx context.Context, o *option, spread capacity.Spread) error {
	const slack = 1.25
	if o != r.options[slices.IndexFunc(r.options, func(o *option) bool { return o.isApproach })] {
		return nil
	}
	// At the size that o has found, it passes, and there would be nothing to mitigate. At the size that an even load
	// would need, whatever makes the load uneven shows as a miss.
	p := capacity.PressureOf(o.healthy[0])
	needed := max(slack*p.CPU/spread(o.shards), max(p.Memory, min(1, p.Network))*float64(o.shards))
	d := o.design
	d.shards = o.shardCounts(min(o.shards, int(math.Ceil(needed))), o.shards)[0]
	even, err := r.newOption(d)
	if err != nil {
		return err
	}
	remedies, err := r.findRemedies(ctx, even, check(capacity.Estimated))
	for _, changes := range remedies {
		r.mitigations = append(r.mitigations, changes[0].Name)
		r.addApproach(d.with(changes...))
	}
	return err
}

// addRemedies adds o with each of the best remedies for its miss in a test, which with adds to its design.
func (r *reviewer) addRemedies(ctx context.Context, o *option, run test, with func(design, ...change) design) error {
	if o.isPinned {
		return nil
	}
	remedies, err := r.findRemedies(ctx, o, run)
	for _, changes := range remedies {
		r.addSuccessor(o, with(o.design, changes...))
	}
	return err
}

// findRemedies returns the best combinations of changes that bring o closer to passing a test, in the order of
// [advice.Explore]. It returns none if o passes.
func (r *reviewer) findRemedies(ctx context.Context, o *option, run test) ([][]change, error) {
	missed, err := run(r, ctx, o)
	if err != nil || missed.SLO.IsMet() {
		return nil, lab.UnlessTooLarge(err)
	}
	key := problem{strategy: o.strategy, kind: missed.Kind}
	if cause := missed.Strategy.Cause(); cause != nil {
		key.cause = cause.Rule
	}
	if miss := missed.Miss(); miss != nil {
		key.metric = miss.Quantity.Metric
	}
	// If o already has one of the known remedies and still misses, it needs something else.
	if known, ok := r.remedies[key]; ok && !slices.ContainsFunc(known, o.hasAny) {
		return known, nil
	}
	isCheap := missed.Kind == result.ShortRun || missed.Kind == result.LightFailureRun
	reserve := r.lab.Budget / 2 // for testing what the search finds
	isSolved := false
	simulate := func(candidates []*advice.Candidate) error {
		for _, c := range candidates[1:] {
			if isCheap {
				defer r.aheadWith(ctx, o, tryCandidate(*c, run))()
			}
		}
		for _, c := range candidates {
			// Cheap runs are worth trying for a better remedy. With costly ones, the first that is safe will do.
			if isSolved && !isCheap || r.lab.Budget < reserve {
				break
			}
			if err := r.simulateCandidate(ctx, o, c, run); err != nil {
				return err
			}
			hasCaveat := slices.ContainsFunc(
				c.Proposals,
				func(p advice.Proposal) bool { return p.Caveats.Catches() != nil },
			)
			isSolved = isSolved || c.Result != nil && c.Result.SLO.IsMet() && !hasCaveat
		}
		return nil
	}
	original := new(advice.Candidate)
	if err := r.simulateCandidate(ctx, o, original, run); err != nil {
		return nil, err
	}
	load := func(c *advice.Candidate) (*scenario.Settings, error) {
		changed, err := r.newOption(o.with(changesOf(c)...))
		if err != nil {
			return nil, err
		}
		return changed.settings, nil
	}
	ranked, err := advice.Explore(original, advice.Workbench{Load: load, Run: simulate, Allows: o.canUse})
	isSure := func(c *advice.Candidate) bool { return c.Result.Caveats.Catches() == nil }
	slices.SortStableFunc(ranked, func(a, b *advice.Candidate) int {
		return ranking.TrueFirst(isSure(a), isSure(b))
	})
	var remedies [][]change
	for _, c := range ranked {
		// After short runs, more shards or another machine may do the rest.
		helps := c.Result.SLO.IsMet() || c.Result.Improves && missed.Kind == result.ShortRun
		if helps && !c.Result.SkipsWork() && len(remedies) < maxRemedies {
			changes := changesOf(c)
			changes[0].ChangesApplication = changes[0].ChangesApplication || readsDiffer(c.Settings, o.settings)
			remedies = append(remedies, changes)
		}
	}
	r.remedies[key] = remedies
	return remedies, err
}

// tryCandidate returns a step that simulates a copy of a candidate.
func tryCandidate(c advice.Candidate, run test) func(*reviewer, context.Context, *option) error {
	return func(r *reviewer, ctx context.Context, o *option) error { return r.simulateCandidate(ctx, o, &c, run) }
}

// simulateCandidate sets the result of c to that of o with its mitigations, unless they are invalid or too large.
func (r *reviewer) simulateCandidate(ctx context.Context, o *option, c *advice.Candidate, run test) error {
	changed, err := r.newOption(o.with(changesOf(c)...))
	if err == nil && !isSharded(&o.settings.Cluster) && isSharded(&changed.settings.Cluster) {
		changed.shards = quorum // A single primary could not fail over.
		err = r.apply(changed)
	}
	var outcome *result.Check
	if err == nil {
		outcome, err = run(r, ctx, changed)
	}
	if lab.CannotRun(err) {
		return nil
	} else if err != nil {
		return err
	}
	c.Settings = new(changed.settings.AtPeak().ScaleLoad(outcome.Load))
	c.Result = new(*outcome.Strategy)
	c.Result.Name = c.Name
	c.Settings.RecordChanges(c.Result, c.Patch())
	return nil
}

// canUse reports whether p can be added to o. It must not depend on an assumption about the application, need an
// operator's action during the run, or change a setting that the review chooses itself.
func (o *option) canUse(p advice.Proposal) bool {
	fixed := scenario.Tag(p.Settings[0].Path, "fixed")
	if !o.settings.Allows(p.Settings) || o.settings.Billing.Node.Known() && fixed == "by price" {
		return false
	}
	chosen := []patch.Path{
		"node.type", "node.io_threads", "cluster.slots", "cluster.balance", "cluster.isolate", "cluster.zones",
	}
	if isSharded(&o.settings.Cluster) || o.stage > predicted {
		chosen = append(chosen, capacity.Primaries)
	}
	isCovered := slices.ContainsFunc(p.Settings, func(s patch.Change) bool {
		return slices.Contains(chosen, s.Path) || scenario.Takes(s.Path) == result.TakesEvent
	})
	undoes := p.Name == anyReads && o.has(sameZoneReads)
	return !isCovered && !undoes && !p.IsQuestion && !o.has(p.Name)
}

// changesOf converts the mitigations of c. The review chooses the number of shards itself.
func changesOf(c *advice.Candidate) (all []change) {
	for _, p := range c.Proposals {
		next := change{Change: result.Change{Name: p.Name, Action: p.Description}}
		next.TradeOff = strings.Join(p.Caveats.Of(result.SideEffect), "; ")
		next.Caveat = strings.Join(p.Caveats.Catches(), "; ")
		for _, setting := range p.Settings {
			next.ChangesApplication = next.ChangesApplication || scenario.Takes(setting.Path) == result.TakesApplication
			if setting.Path == capacity.Primaries {
				next.Action = "move to a sharded cluster"
			} else {
				next.set = append(next.set, setting)
			}
		}
		all = append(all, next)
	}
	return all
}

// hasAny reports whether o has one of the changes.
func (o *option) hasAny(changes []change) bool {
	return slices.ContainsFunc(changes, func(c change) bool { return o.has(c.Name) })
}
