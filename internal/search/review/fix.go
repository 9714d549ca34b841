package review

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strings"

	"hotslot/internal/metric"
	"hotslot/internal/patch"
	"hotslot/internal/run/lab"
	"hotslot/internal/run/ranking"
	"hotslot/internal/scenario"
	"hotslot/result"
)

// A fix holds the settings without which a design does not recover from a failure.
type fix struct {
	result.Fix
	foundFor *approach
}

// mostFixSearches limits the searches for a fix, in each cluster mode. Each that succeeds makes the review start over.
const mostFixSearches = 2

// hasSameClients reports whether a and b have the same client library and cluster mode, so that a fix for one suits
// the other.
func hasSameClients(a, b *approach) bool {
	return a.settings.Client.Library == b.settings.Client.Library && a.isCluster() == b.isCluster()
}

func (a *approach) isCluster() bool { return a.settings.Cluster.Kind == scenario.KindCluster }

// fixOf returns the latest fix for the clients of d. It returns nil if there is none, or if that would overrule the
// strategy of d.
func (r *reviewer) fixOf(d design) (latest *fix) {
	for i, f := range r.fixes[:d.fixes] {
		if hasSameClients(f.foundFor, d.approach) {
			latest = &r.fixes[i]
		}
	}
	if latest == nil || d.overrules(latest.Settings) {
		return nil
	}
	return latest
}

// todaysFix returns the fix that the review recommends for today's clients and servers, or nil.
func (r *reviewer) todaysFix() *fix { return r.fixOf(r.design(r.today.family, r.today.shards)) }

// findFix searches for the settings with which d survives the given failure, and gives them to all later designs. It
// first aims at a recovery in time, and from there at one that is no close call for any of those designs.
func (r *reviewer) findFix(ctx context.Context, d duty, without *result.Check) error {
	const spread = 0.1 // of the limit, by which recoveries differ between designs and by chance
	r.fixSearches[d.isCluster()]++
	if without.SLO.Verdict == result.Fail {
		known := len(r.fixes)
		if err := r.findFixWithMargin(ctx, d, without, 0); err != nil || len(r.fixes) == known {
			return err
		}
		d.fixes = len(r.fixes)
	}
	c, err := r.repeatFailure(ctx, d, without, 0)(nil)
	if err != nil {
		return err
	}
	spare := 1 - c.Failure.Recovery/recoveryLimit(c)
	if spare >= result.RecoveryMargin+spread {
		return nil
	}
	return r.findFixWithMargin(ctx, d, without, max(spare, result.RecoveryMargin)+spread)
}

// A failureTest simulates one failure with further settings.
type failureTest func(patch.Patch) (*result.Check, error)

// repeatFailure returns the test in which d loses the same nodes as in c, and must have a share of its limit to spare.
func (r *reviewer) repeatFailure(ctx context.Context, d duty, c *result.Check, margin float64) failureTest {
	return func(set patch.Patch) (*result.Check, error) {
		q := r.failureQuery(d.design, d.Demand, set)
		q.RecoveryMargin = margin
		all, err := r.searcher.LoseAtLightLoad(ctx, q, c.Failure.Nodes)
		if err != nil {
			return nil, err
		}
		return all[0], nil
	}
}

// findFixWithMargin adds a fix with which d has the given share of its limit to spare, if it needs one and has one.
func (r *reviewer) findFixWithMargin(ctx context.Context, d duty, without *result.Check, margin float64) error {
	lose := r.repeatFailure(ctx, d, without, margin)
	found, err := r.askAdvice(d.design, d.Demand, lose, false)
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
	f := fixFrom(best, set)
	f.Without = without
	return r.addFix(d, f)
}

// fastestOf returns the first of some cures or, if that has a catch as all others then do, the one that recovers first.
func fastestOf(cures [][]change, lose failureTest) (best []change, err error) {
	if fixFrom(cures[0], patchOf(cures[0])).Caveat == "" {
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

// fixFrom returns a fix that applies set, with the caveats and side effects of the changes of which set has some part.
func fixFrom(changes []change, set patch.Patch) result.Fix {
	f := result.Fix{Settings: set}
	for _, c := range changes {
		if slices.ContainsFunc(set, func(kept patch.Change) bool { return c.Set.Touches(kept.Path) }) {
			f.Caveat, f.TradeOff = joinClauses(f.Caveat, c.Caveat), joinClauses(f.TradeOff, c.TradeOff)
		}
	}
	return f
}

// joinClauses joins two lists of clauses, either of which may be empty.
func joinClauses(a, b string) string { return strings.Trim(a+"; "+b, "; ") }

// addFix completes f, which has been found for d, and adds it to the fixes. It includes the fix that d has already.
func (r *reviewer) addFix(d duty, f result.Fix) error {
	s, err := r.settingsOf(d, f.Settings)
	if err != nil {
		return err
	}
	if earlier := r.fixOf(d.design); earlier != nil {
		f.Settings, f.Without = earlier.Settings.Merge(f.Settings), earlier.Without
		f.Caveat, f.TradeOff = joinClauses(earlier.Caveat, f.Caveat), joinClauses(earlier.TradeOff, f.TradeOff)
	}
	f.Directives = s.Directives(f.Settings)
	if f.Options, _ = s.LibraryOptions(f.Settings, nil); f.Options != nil {
		f.Library = s.LibraryName()
	}
	isOnServers := func(c patch.Change) bool { return scenario.Takes(c.Path) != result.TakesClient }
	f.OnClients = !slices.ContainsFunc(f.Settings, isOnServers)
	r.fixes = append(r.fixes, fix{f, d.approach})
	return nil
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
