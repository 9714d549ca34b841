package advice

import (
	"cmp"
	"slices"
	"strings"

	"hotslot/internal/patch"
	"hotslot/internal/run/lab"
	"hotslot/internal/run/ranking"
	"hotslot/internal/scenario"
	"hotslot/result"
)

const (
	maxParts        = 3 // most mitigations in a combination
	maxBases        = 4 // most candidates to build on
	maxStrength     = 2 // how often the amount of a mitigation may be raised
	maxCombinations = 2 // most combinations to list
)

// A Candidate is a strategy to try: the original one with some mitigations applied.
type Candidate struct {
	Name      string
	Proposals []Proposal // nil for the original strategy

	// A [Runner] sets these.
	Settings *scenario.Settings
	Result   *result.Strategy

	inherited  patch.Patch     // the original strategy's own settings
	trial      lab.Trial       // its plain run; only for [Find]
	culprit    *result.Culprit // only for the original strategy
	isSized    bool            // likewise; the caller will not resize the cluster, so a split can be fitted to it
	isExtended bool            // the search has tried adding to it
	retest     *result.Retest  // nil until it has been retested
}

// A Runner simulates candidates. It leaves the Result nil if a candidate is invalid or too large to simulate.
type Runner func([]*Candidate) error

// Explore searches for mitigations for original, which must have been simulated. It tries only
// the proposals that are usable.
//
// It returns the candidates in their order, without the combinations that are no better than
// some of their parts. If run fails, it returns those so far along with the error.
func Explore(original *Candidate, run Runner, usable func(Proposal) bool) ([]*Candidate, error) {
	s := newSearch(original, run, usable)
	err := s.explore()
	return s.ranked(), err
}

// A search is a best-first search over sets of mitigations. It tries each mitigation alone, and then adds to the
// most promising candidate for as long as that could give a cheaper or safer solution than it has.
type search struct {
	original *Candidate
	baseline *ranking.Baseline
	run      Runner
	usable   func(Proposal) bool
	tried    []*Candidate // for each set of mitigations, the amounts that did best
	bases    int          // number of candidates that have been extended, including the original
}

func newSearch(original *Candidate, run Runner, usable func(Proposal) bool) *search {
	return &search{original: original, baseline: ranking.NewBaseline(original.Result), run: run, usable: usable}
}

// explore searches until nothing is worth trying. It can be called again after a solution has been refuted.
func (s *search) explore() error {
	for base := s.nextBase(); base != nil; base = s.nextBase() {
		base.isExtended = true
		s.bases++
		if err := s.try(s.additionsTo(base)...); err != nil {
			return err
		}
	}
	return s.tryParts()
}

// nextBase returns the candidate to add to next, or nil. Those that remove a cause come first.
func (s *search) nextBase() *Candidate {
	if !s.original.isExtended {
		return s.original
	}
	open := slices.DeleteFunc(slices.Clone(s.tried), func(c *Candidate) bool {
		return c.isExtended || len(c.Proposals) == maxParts || !c.isPromising() || s.isPadded(c) ||
			s.additionsTo(c) == nil
	})
	if len(open) == 0 || s.bases > maxBases {
		return nil
	}
	return slices.MinFunc(open, func(a, b *Candidate) int {
		return cmp.Or(
			ranking.TrueFirst(!a.isGeneric(), !b.isGeneric()),
			ranking.TrueFirst(a.clearsFinding(), b.clearsFinding()),
			s.baseline.Compare(a.Result, b.Result),
		)
	})
}

// additionsTo returns base with each further mitigation that is worth trying.
func (s *search) additionsTo(base *Candidate) (all []*Candidate) {
	for _, p := range base.proposals(s.original.isSized) {
		// The first setting is the point of a mitigation. Two that overwrite it for each other are alternatives.
		undoes := slices.ContainsFunc(base.Proposals, func(old Proposal) bool {
			return p.Settings.Touches(old.Settings[0].Path) || old.Settings.Touches(p.Settings[0].Path)
		})
		if undoes || p.conflict != "" || !s.usable(p) {
			continue
		}
		if base.includes(p) { // It now applies to another workload.
			p.Name = result.StrategyName(p.Name + " for " + p.problem.culprit.Name)
		}
		if c := s.combine(base.Proposals, p); s.couldLead(c) && !slices.ContainsFunc(s.tried, c.hasSameParts) {
			all = append(all, c)
		}
	}
	return all
}

// couldLead reports whether c, if it works, would be cheaper or safer than every solution so far.
func (s *search) couldLead(c *Candidate) bool {
	return !slices.ContainsFunc(s.tried, func(other *Candidate) bool {
		// Capacity that is added after a cheap change is sized for the load that remains.
		needsLess := other.Proposals[0].mitigation.addsCapacity && !c.Proposals[0].mitigation.addsCapacity
		isCheaper := needsLess || other.addsCapacity() && !c.addsCapacity()
		return other.isSolution() && !isCheaper && len(other.caveats()) <= len(c.caveats())
	})
}

// addsCapacity reports whether c takes more or larger machines.
func (c *Candidate) addsCapacity() bool {
	return slices.ContainsFunc(c.Proposals, func(p Proposal) bool { return p.mitigation.addsCapacity })
}

// caveats returns the caveats that c has before it is simulated.
func (c *Candidate) caveats() (all []string) {
	for _, p := range c.Proposals {
		all = union(all, p.Caveats...)
	}
	return all
}

// combine returns the original strategy with the given mitigations.
func (s *search) combine(proposals []Proposal, more ...Proposal) *Candidate {
	c := &Candidate{Proposals: slices.Concat(proposals, more), inherited: s.original.inherited}
	c.Name = strings.Join(c.each(func(p Proposal) string { return p.Name }), "-and-")
	return c
}

// try simulates the candidates. It raises the amount of a mitigation that falls short, because an overloaded
// run hides part of the demand.
func (s *search) try(all ...*Candidate) error {
	if len(all) == 0 {
		return nil
	}
	if err := s.run(all); err != nil {
		return err
	}
	all = slices.DeleteFunc(all, func(c *Candidate) bool { return c.Result == nil })
	for _, c := range all {
		s.record(c)
	}
	var stronger []*Candidate
	for _, c := range all {
		// A mitigation that is aimed at the cause gets a larger amount even without any progress, because a node stays
		// overloaded until the amount is enough.
		isEnough := c.isSolution() || ranking.GradeOf(c.Result) == ranking.MeetsWithLess
		isWorthwhile := c.isPromising() || !c.isGeneric() && s.couldLead(c)
		if next := c.stronger(); next != nil && !isEnough && isWorthwhile {
			stronger = append(stronger, next)
		}
	}
	return s.try(stronger...)
}

// record assesses c. It keeps c unless a smaller amount of the same mitigations does as well.
func (s *search) record(c *Candidate) {
	c.Result.Caveats = union(c.Result.Caveats, c.caveats()...)
	c.Result.DeclaredTradeOffs = c.each(func(p Proposal) string { return p.TradeOff })
	for _, p := range c.Proposals {
		if p.mitigation.asksForLess {
			c.Result.AsksForLess = union(c.Result.AsksForLess, p.workloads()...)
		}
	}
	s.baseline.Assess(c.Result)
	if i := slices.IndexFunc(s.tried, c.hasSameParts); i < 0 {
		s.tried = append(s.tried, c)
	} else if s.achievesMore(c, s.tried[i]) {
		s.tried[i] = c
	}
}

// refute records that c has failed a further test, and searches on, starting with a larger amount of it.
func (s *search) refute(c *Candidate, caveat string) error {
	c.Result.Refuted = true
	c.Result.Caveats = union([]string{caveat}, c.Result.Caveats...)
	s.baseline.Assess(c.Result)
	if next := c.stronger(); next != nil {
		if err := s.try(next); err != nil {
			return err
		}
	}
	return s.explore()
}

// achievesMore reports whether c is worth its further or larger changes, compared with lesser.
func (s *search) achievesMore(c, lesser *Candidate) bool {
	if lesser.Result.Refuted {
		return c.Result.Improves
	}
	if lesser.isSolution() { // Beyond the SLO, only a saving justifies a further change.
		return c.isSolution() && c.Result.Cost.Machines < lesser.Result.Cost.Machines
	}
	return c.isSolution() || s.baseline.Improves(c.Result, lesser.Result)
}

// isPromising reports whether c is a step forward. Removing one of two causes is, even if the
// other keeps the metrics as bad as they were.
func (c *Candidate) isPromising() bool { return c.Result.Improves || c.clearsFinding() }

// isPadded reports whether the last mitigation of c does as well alone, so that the others only take up room.
func (s *search) isPadded(c *Candidate) bool {
	last := s.combine(c.Proposals[len(c.Proposals)-1:])
	return slices.ContainsFunc(s.tried, func(alone *Candidate) bool {
		return alone != c && alone.hasSameParts(last) && alone.Result.Improves && !s.achievesMore(c, alone)
	})
}

// tryParts tries the listed combinations with one mitigation left out, because a later
// mitigation can make an earlier one unnecessary.
func (s *search) tryParts() error {
	var parts []*Candidate
	for _, c := range s.ranked() {
		for i := range len(c.Proposals) - 1 {
			part := s.combine(c.Proposals[:i], c.Proposals[i+1:]...)
			if !slices.ContainsFunc(slices.Concat(s.tried, parts), part.hasSameParts) {
				parts = append(parts, part)
			}
		}
	}
	return s.try(parts...)
}

// ranked returns every single mitigation and the leading combinations, in their order. Among equals, those
// that are aimed at the cause come first, then those with fewer changes, and then the table decides.
func (s *search) ranked() (listed []*Candidate) {
	all := slices.SortedStableFunc(slices.Values(s.tried), func(a, b *Candidate) int {
		return cmp.Or(
			s.baseline.Compare(a.Result, b.Result),
			ranking.TrueFirst(!a.isGeneric(), !b.isGeneric()),
			len(a.Proposals)-len(b.Proposals),
			a.Proposals[0].row-b.Proposals[0].row,
		)
	})
	combinations := 0
	for _, c := range all {
		isNeedless := slices.ContainsFunc(all, func(part *Candidate) bool {
			// Unless a further change meets the SLO, it must at least halve the distance.
			gainsLittle := !c.Result.SLO.IsMet() && 2*c.Result.SLO.Distance > part.Result.SLO.Distance
			return part != c && part.isPartOf(c) && (gainsLittle || !s.achievesMore(c, part))
		})
		// Readers want to see that the obvious fix was tried, and why one that meets the SLO is not recommended.
		if len(c.Proposals) == 1 || c.Result.Refuted {
			listed = append(listed, c)
		} else if c.Result.Improves && !isNeedless && combinations < maxCombinations {
			listed = append(listed, c)
			combinations++
		}
	}
	return listed
}

// leaders returns the candidates to recommend: the first, and the best alternative on another side. If no other
// side does as well and the first has a caveat, the alternative is the next candidate.
func (s *search) leaders() []*Candidate {
	all := s.ranked()
	if len(all) == 0 || !all[0].Result.Improves {
		return nil
	}
	first := all[0]
	others := slices.DeleteFunc(all[1:], func(c *Candidate) bool {
		isWorse := ranking.GradeOf(c.Result) > max(ranking.Meets, ranking.GradeOf(first.Result))
		return isWorse || c.includes(first.Proposals[0]) || c.isPartOf(first) && !c.isSolution()
	})
	for _, side := range []result.Side{result.InApplication, result.OnServers, result.BothSides} {
		i := slices.IndexFunc(others, func(c *Candidate) bool { return c.side() == side })
		if i >= 0 && side != first.side() {
			return []*Candidate{first, others[i]}
		}
	}
	if len(others) > 0 && len(first.Result.Caveats) > 0 {
		return []*Candidate{first, others[0]}
	}
	return []*Candidate{first}
}

// side returns where the changes of c are made.
func (c *Candidate) side() result.Side {
	side := c.Proposals[0].side()
	if slices.ContainsFunc(c.Proposals, func(p Proposal) bool { return p.side() != side }) {
		return result.BothSides
	}
	return side
}

// stronger returns c with a larger amount of its last mitigation, or nil if there is none.
func (c *Candidate) stronger() *Candidate {
	last := len(c.Proposals) - 1
	if p, ok := c.Proposals[last].stronger(); ok {
		return &Candidate{Name: c.Name, Proposals: append(slices.Clone(c.Proposals[:last]), p), inherited: c.inherited}
	}
	return nil
}

// Patch returns all settings of c's strategy.
func (c *Candidate) Patch() patch.Patch {
	all := c.inherited
	for _, p := range c.Proposals {
		all = all.Merge(p.Settings)
	}
	return scenario.WithoutSuperseded(all)
}

// each returns the distinct, non-empty values of f for the mitigations of c.
func (c *Candidate) each(f func(Proposal) string) (all []string) {
	for _, p := range c.Proposals {
		all = union(all, f(p))
	}
	return all
}

// isSolution reports whether c meets the SLO with all the work and with headroom.
func (c *Candidate) isSolution() bool { return ranking.GradeOf(c.Result) == ranking.Solves }

// isGeneric reports whether c only adds capacity or hides the symptom of the original problem.
func (c *Candidate) isGeneric() bool { return c.Proposals[0].Generic }

// clearsFinding reports whether the diagnostic for which c's last mitigation was chosen is no longer
// a problem, or has another culprit.
func (c *Candidate) clearsFinding() bool {
	cause := c.Proposals[len(c.Proposals)-1].problem.cause
	now := c.Result.Diagnostic(min(result.Warning, cause.Severity), cause.Rule)
	return now == nil || len(cause.Subjects) > 0 && !slices.Contains(now.Subjects, cause.Subjects[0])
}

func (c *Candidate) includes(p Proposal) bool {
	return slices.ContainsFunc(c.Proposals, func(own Proposal) bool { return own.Name == p.Name })
}

// isPartOf reports whether whole has all of the mitigations of c.
func (c *Candidate) isPartOf(whole *Candidate) bool {
	return !slices.ContainsFunc(c.Proposals, func(p Proposal) bool { return !whole.includes(p) })
}

func (c *Candidate) hasSameParts(other *Candidate) bool {
	return c.isPartOf(other) && other.isPartOf(c)
}
