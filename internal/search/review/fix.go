package review

import (
	"cmp"
	"context"
	"math"
	"slices"

	"hotslot/internal/metric"
	"hotslot/internal/patch"
	"hotslot/internal/run/lab"
	"hotslot/internal/run/ranking"
	"hotslot/internal/scenario"
	"hotslot/internal/search/advice"
	"hotslot/result"
)

// This file finds the settings without which today's clients do not recover from a failure.

func (r *reviewer) withFix(d design) design {
	d.hasFix = r.fix != nil
	return d
}

// fixOf returns the settings of the fix that d has. It has none with another library or cluster mode than today's, and
// none that its strategy states itself.
func (r *reviewer) fixOf(d design) patch.Patch {
	if !d.hasFix || d.settings.Client.Library != r.settings.Client.Library || d.isCluster() != r.today.isCluster() {
		return nil
	}
	return slices.DeleteFunc(
		slices.Clone(r.fix.Settings),
		func(c patch.Change) bool { return d.stated.Touches(c.Path) },
	)
}

func (a *approach) isCluster() bool { return a.settings.Cluster.Kind == scenario.KindCluster }

// findFix searches for client settings that let d survive the given failure. It first aims at a recovery
// in time, and from there at one that is no close call for any later design.
func (r *reviewer) findFix(ctx context.Context, d duty, worst *result.Check) (err error) {
	const spread = 0.1 // of the limit, by which recoveries differ between designs and by chance
	const kinds = 2    // of failure: a process that ends, and a zone that goes silent
	for i := 0; i < kinds && worst.SLO.Verdict == result.Fail; i++ {
		if err := r.findFixWithMargin(ctx, d, worst, 0); err != nil || r.fix == nil {
			return err
		}
		d.hasFix = true
		if worst, err = r.worstLoss(ctx, d); err != nil {
			return err
		}
	}
	spare := 1 - worst.Failure.Recovery/recoveryLimit(worst)
	if worst.SLO.Verdict == result.Fail || spare >= result.RecoveryMargin+spread {
		return nil
	}
	return r.findFixWithMargin(ctx, d, worst, max(spare, result.RecoveryMargin)+spread)
}

// A failureTest simulates one failure with further settings.
type failureTest func(patch.Patch) (*result.Check, error)

// repeatFailure returns the test in which d loses the same nodes as in c, and must have a share of its limit to spare.
func (r *reviewer) repeatFailure(ctx context.Context, d duty, c *result.Check, margin float64) failureTest {
	return func(set patch.Patch) (*result.Check, error) {
		q := r.failureQuery(d.design, d.Demand, set)
		q.RecoveryMargin = margin
		return r.loseAtLightLoad(ctx, q, c.Failure.Nodes)
	}
}

// findFixWithMargin extends the fix, if that gives d the given share of its limit to spare.
func (r *reviewer) findFixWithMargin(ctx context.Context, d duty, without *result.Check, margin float64) error {
	lose := r.repeatFailure(ctx, d, without, margin)
	found, err := r.askAdvice(d, lose, isOnClients, func(s *result.Strategy) bool { return s.SLO.IsMet() })
	if found == nil || err != nil {
		return err
	}
	best, err := fastestOf(found, lose)
	if err != nil {
		return err
	}
	s, err := r.settingsOf(d, patchOf(best))
	if err != nil {
		return err
	}
	set, err := fewestOf(optionsIn(s, patchOf(best)), recoveryLimit(without), lose)
	if err != nil {
		return err
	}
	f := cmp.Or(r.fix, &result.Fix{Without: without})
	if s, err = r.settingsOf(d, set); err != nil {
		return err
	}
	f.Instructions, f.Caveats = s.Instructions(f.Settings.Merge(set)), f.Caveats.With(caveatsOf(best, set)...)
	r.fix = f
	return nil
}

// fastestOf returns the first of some cures or, if that has a catch as all others then do, the one that recovers first.
func fastestOf(cures [][]change, lose failureTest) (best []change, err error) {
	if caveatsOf(cures[0], patchOf(cures[0])).Catches() == nil {
		return cures[0], nil
	}
	fastest := math.Inf(1)
	for _, cure := range cures {
		c, err := lose(patchOf(cure))
		if err != nil {
			return nil, err
		}
		if c.Failure.Recovery < fastest {
			best, fastest = cure, c.Failure.Recovery
		}
	}
	return best, nil
}

// recoveryLimit returns the seconds in which c has to recover.
func recoveryLimit(c *result.Check) float64 {
	limit := math.Inf(1)
	for _, t := range c.SLO.Thresholds {
		if t.Caps(metric.RecoveryTime) {
			limit = min(limit, float64(t.Limit)/1e6)
		}
	}
	return limit
}

// isOnClients reports whether p changes nothing but the configuration of the clients.
func isOnClients(p advice.Proposal) bool {
	return !slices.ContainsFunc(p.Settings, func(c patch.Change) bool {
		return scenario.Takes(c.Path) != result.TakesClient
	})
}

// caveatsOf returns the caveats of each change that shares a setting with set.
func caveatsOf(changes []change, set patch.Patch) (all result.Caveats) {
	for _, c := range changes {
		if slices.ContainsFunc(set, func(kept patch.Change) bool { return c.Set.Touches(kept.Path) }) {
			all = all.With(c.Caveats...)
		}
	}
	return all
}

// settingsOf returns the settings of d with a further patch.
func (r *reviewer) settingsOf(d duty, set patch.Patch) (*scenario.Settings, error) {
	s, err := r.load(d.strategy, r.patch(d.design, d.Demand).Merge(set))
	if err != nil {
		return nil, err
	}
	return &s.Strategies[0].Settings, nil
}

// optionsIn divides set, which s has, into the settings that one option of the client library controls together. Those
// that need code in the application come first.
func optionsIn(s *scenario.Settings, set patch.Patch) (all []patch.Patch) {
	var names []string
	for _, c := range set {
		option, _ := s.LibraryOption(c.Path)
		name := cmp.Or(option, string(c.Path))
		if !slices.Contains(names, name) {
			names, all = append(names, name), append(all, nil)
		}
		i := slices.Index(names, name)
		all[i] = append(all[i], c)
	}
	slices.SortStableFunc(all, func(a, b patch.Patch) int {
		return ranking.TrueFirst(s.NeedsOwnCode(a[0].Path), s.NeedsOwnCode(b[0].Path))
	})
	return all
}

// fewestOf returns the settings of some options that cure a failure together. In their order, it leaves out each
// without which the recovery is no slower, or takes only half of the limit, which is in seconds.
func fewestOf(options []patch.Patch, limit float64, lose failureTest) (patch.Patch, error) {
	withAll, err := lose(slices.Concat(options...))
	if err != nil {
		return nil, err
	}
	for i := 0; i < len(options) && len(options) > 1; {
		rest := slices.Delete(slices.Clone(options), i, i+1)
		c, err := lose(slices.Concat(rest...))
		if err != nil && !lab.CannotRun(err) {
			return nil, err
		}
		if err == nil && c.SLO.IsMet() && c.Failure.Recovery <= max(withAll.Failure.Recovery, limit/2) {
			options = rest
		} else {
			i++
		}
	}
	return slices.Concat(options...), nil
}
