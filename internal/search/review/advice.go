package review

import (
	"slices"

	"hotslot/internal/patch"
	"hotslot/internal/run/lab"
	"hotslot/internal/run/ranking"
	"hotslot/internal/scenario"
	"hotslot/internal/search/advice"
	"hotslot/result"
)

// This file asks package advice for the changes that servers cannot make up for.

// askAdvice returns up to three sets of the allowed mitigations that help d in a run, or nil. Those without a catch
// come first.
func (r *reviewer) askAdvice(d duty, run func(patch.Patch) (*result.Check, error),
	allows func(advice.Proposal) bool, helps func(*result.Strategy) bool,
) (found [][]change, err error) {
	const most = 3
	load := func(set patch.Patch) (*scenario.Settings, error) { return r.settingsOf(d, set) }
	// changesOf leaves out the settings for which the client library has no option.
	changesOf := func(c *advice.Candidate) (all []change) {
		s, err := load(c.Patch())
		for _, p := range c.Proposals {
			next := newChange(p.Name, p.Description, slices.Clone(p.Settings))
			next.Caveats = p.Caveats
			if err == nil {
				_, lacking := s.LibraryOptions(p.Settings, nil)
				next.Set = slices.DeleteFunc(next.Set, func(c patch.Change) bool {
					return slices.Contains(lacking, string(c.Path))
				})
			}
			if len(next.Set) > 0 {
				all = append(all, next)
			}
		}
		return all
	}
	isSure := func(c *advice.Candidate) bool { return c.Result.Caveats.Catches() == nil }
	isSolved := false
	simulate := func(candidates []*advice.Candidate) error {
		for _, c := range candidates {
			if isSolved {
				break
			}
			set := patchOf(changesOf(c))
			outcome, err := run(set)
			if lab.CannotRun(err) {
				continue
			} else if err != nil {
				return err
			}
			s, err := load(set)
			if err != nil {
				return err
			}
			c.Settings, c.Result = new(s.AtPeak().ScaleLoad(outcome.Load)), new(*outcome.Strategy)
			c.Result.Name = c.Name
			c.Settings.RecordChanges(c.Result, set)
			hasCatch := slices.ContainsFunc(changesOf(c), func(c change) bool { return c.Caveats.Catches() != nil })
			isSolved = c.Result.SLO.IsMet() && !hasCatch
		}
		return nil
	}
	original := new(advice.Candidate)
	if err := simulate([]*advice.Candidate{original}); err != nil || original.Result == nil || isSolved {
		return nil, err
	}
	ranked, err := advice.Explore(original, advice.Workbench{
		Load:   func(c *advice.Candidate) (*scenario.Settings, error) { return load(c.Patch()) },
		Run:    simulate,
		Allows: func(p advice.Proposal) bool { return allows(p) && !p.IsQuestion && d.settings.Allows(p.Settings) },
	})
	slices.SortStableFunc(ranked, func(a, b *advice.Candidate) int { return ranking.TrueFirst(isSure(a), isSure(b)) })
	for _, c := range ranked {
		if helps(c.Result) && !c.Result.SkipsWork() && len(found) < most {
			found = append(found, changesOf(c))
		}
	}
	return found, err
}
