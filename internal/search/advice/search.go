package advice

import (
	"cmp"
	"slices"
	"strings"

	"hotslot/internal/patch"
	"hotslot/internal/run/lab"
	"hotslot/internal/run/ranking"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/catalog"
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

	inherited  patch.Patch        // the original strategy's own settings
	trial      lab.Trial          // its plain run; only for [Find]
	culprit    []result.Ref       // the workloads without which it has no problem; only for the original strategy
	isSized    bool               // likewise; the caller will not resize the cluster, so a split can be fitted to it
	isOwn      bool               // the scenario has it as a strategy
	isExtended bool               // the search has tried adding to it
	stuckOn    *result.Diagnostic // why it does not recover from a failure, if its retest found that
	retest     *result.Retest     // nil until it has been retested
	moves      []result.SlotMove  // see [result.Mitigation.Moves]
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

// A screener returns the changes to the settings of base that are worth a run. Each is one or more proposals. Unless
// isThorough is set, it considers only the settings that there is a reason to suspect.
type screener func(base *Candidate, isThorough bool) ([][]Proposal, error)

// A search is a best-first search over sets of mitigations. It tries each mitigation alone, and then adds to the
// most promising candidate for as long as that could give a cheaper or safer solution than it has.
type search struct {
	original *Candidate
	baseline *ranking.Baseline
	run      Runner
	screen   screener
	usable   func(Proposal) bool
	tried    []*Candidate // for each set of mitigations, the amounts that did best
	bases    int          // number of candidates that have been extended, including the original
}

func newSearch(original *Candidate, run Runner, usable func(Proposal) bool) *search {
	s := &search{original: original, baseline: ranking.NewBaseline(original.Result), run: run, usable: usable}
	s.screen = func(base *Candidate, _ bool) ([][]Proposal, error) { return base.namedSettings(), nil }
	return s
}

// explore searches until nothing is worth trying. It can be called again after a solution has been refuted.
func (s *search) explore() error {
	for base := s.nextBase(); base != nil; base = s.nextBase() {
		base.isExtended = true
		s.bases++
		if err := s.try(s.additionsTo(base, s.fromTable(base))...); err != nil {
			return err
		}
		// The table knows steady load well. It cannot know which setting matters when something fails.
		isSolved := slices.ContainsFunc(s.tried, (*Candidate).isSolution)
		isThorough := !isSolved && s.bases <= 2 || base == s.original && len(base.Result.Accounting.Events) > 0
		settings, err := s.screen(base, isThorough)
		if err != nil {
			return err
		}
		if err := s.try(s.additionsTo(base, settings)...); err != nil {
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
		return c.isExtended || len(c.Proposals) >= maxParts || !c.isPromising() || s.isPadded(c) ||
			s.additionsTo(c, append(s.fromTable(c), c.namedSettings()...)) == nil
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

// fromTable returns the mitigations in the table that apply to base.
func (s *search) fromTable(base *Candidate) (all [][]Proposal) {
	for _, p := range base.proposals(s.original.isSized) {
		if base.includes(p) { // It now applies to another workload.
			p.Name = result.StrategyName(p.Name + " for " + p.problem.culprit.Name)
		}
		all = append(all, []Proposal{p})
	}
	return all
}

// additionsTo returns base with each of the further changes that is worth trying.
func (s *search) additionsTo(base *Candidate, changes [][]Proposal) (all []*Candidate) {
	isUnusable := func(p Proposal) bool {
		// The first setting is the point of a mitigation. Two that overwrite it for each other are alternatives.
		undoes := slices.ContainsFunc(base.Proposals, func(old Proposal) bool {
			return p.Settings.Touches(old.Settings[0].Path) || old.Settings.Touches(p.Settings[0].Path)
		})
		return undoes || p.isRuledOut() || !s.usable(p)
	}
	for _, more := range changes {
		c := s.combine(base.Proposals, more...)
		isKnown := slices.ContainsFunc(slices.Concat(s.tried, all), func(other *Candidate) bool {
			return c.hasSameParts(other) || isSameChange(c.changes(), other.changes())
		})
		if !slices.ContainsFunc(more, isUnusable) && !isKnown && (base == s.original || s.couldLead(c)) {
			all = append(all, c)
		}
	}
	return all
}

// isSameChange reports whether two patches have the same changes, in any order.
func isSameChange(a, b patch.Patch) bool {
	return slices.Equal(slices.Sorted(slices.Values(a.Strings())), slices.Sorted(slices.Values(b.Strings())))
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
		isWorthwhile := c.isPromising() || !c.isGeneric() && !c.last().mitigation.isVariation && s.couldLead(c)
		if next := c.stronger(); next != nil && !isEnough && isWorthwhile {
			stronger = append(stronger, next)
		}
	}
	return s.try(stronger...)
}

// record assesses c. It keeps c unless a smaller amount of the same mitigations does as well, or c takes a setting
// further without meeting the SLO.
func (s *search) record(c *Candidate) {
	c.Result.Caveats = union(c.Result.Caveats, c.caveats()...)
	c.Result.DeclaredTradeOffs = c.tradeOffs()
	for _, p := range c.Proposals {
		needsDowntime := p.permission.Access == catalog.WithDowntime
		c.Result.LastResort = c.Result.LastResort || p.mitigation.isLastResort || needsDowntime
		c.Result.IsQuestion = c.Result.IsQuestion || p.IsQuestion
		if p.mitigation.asksForLess {
			c.Result.AsksForLess = union(c.Result.AsksForLess, p.workloads()...)
		}
	}
	s.baseline.Assess(c.Result)
	if i := slices.IndexFunc(s.tried, c.hasSameParts); i < 0 {
		s.tried = append(s.tried, c)
	} else if s.achievesMore(c, s.tried[i]) && (c.Result.SLO.IsMet() || !c.last().mitigation.isVariation) {
		s.tried[i] = c
	}
}

// refute records that c has failed a further test, and searches on. It starts with a larger amount of c or, if c does
// not recover from a failure, with the fixes for that.
func (s *search) refute(c *Candidate, caveat string) error {
	c.Result.Refuted = true
	c.Result.Caveats = union([]string{caveat}, c.Result.Caveats...)
	s.baseline.Assess(c.Result)
	var next []*Candidate
	if c.stuckOn != nil {
		// What was added to c for other reasons is unlikely to help with that.
		s.tried = slices.DeleteFunc(s.tried, func(whole *Candidate) bool {
			return whole.retest == nil && whole != c && c.isPartOf(whole)
		})
		c.isExtended = true
		next = s.repairs(c)
	} else if stronger := c.stronger(); stronger != nil {
		next = append(next, stronger)
	}
	if err := s.try(next...); err != nil {
		return err
	}
	return s.explore()
}

// repairs returns c with each mitigation that is aimed at the reason why it does not recover, and has no caveat.
func (s *search) repairs(c *Candidate) (all []*Candidate) {
	base := problem{Settings: c.Settings, outcome: c.Result}
	for _, t := range table {
		for i := range t.rows {
			if m := &t.rows[i]; slices.Contains(m.fixes, c.stuckOn.Rule) && len(c.Proposals) < maxParts {
				p, ok := m.adapt(base.withCause(c.stuckOn))
				isSafe := ok && p.Caveats == nil && !p.isDisallowed()
				if isSafe && p.affectsRecovery() && !c.changes().Touches(p.Settings[0].Path) {
					all = append(all, s.combine(c.Proposals, p))
				}
			}
		}
	}
	return all
}

// achievesMore reports whether c is worth its further or larger changes, compared with lesser.
func (s *search) achievesMore(c, lesser *Candidate) bool {
	if lesser.Result.Refuted {
		return c.Result.Improves
	}
	if lesser.isSolution() { // Beyond the SLO, only a saving or the end of an outage justifies a further change.
		endsOutage := ranking.HasOutage(lesser.Result) && !ranking.HasOutage(c.Result)
		return c.isSolution() && (c.Result.Cost.Machines < lesser.Result.Cost.Machines || endsOutage)
	}
	return c.isSolution() || s.baseline.Improves(c.Result, lesser.Result)
}

// gainsLittle reports whether c neither meets the SLO nor halves the distance of lesser, which changes less.
func gainsLittle(c, lesser *Candidate) bool {
	return !c.Result.SLO.IsMet() && 2*c.Result.SLO.Distance > lesser.Result.SLO.Distance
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
			ranking.TrueFirst(!a.isGeneric(), !b.isGeneric()),
			len(a.Proposals)-len(b.Proposals),
			a.libraryChanges()-b.libraryChanges(),
			a.Proposals[0].row-b.Proposals[0].row,
		)
	})
	ranking.Sort(s.baseline, all, func(c *Candidate) *result.Strategy { return c.Result })
	combinations := 0
	for _, c := range all {
		isNeedless := slices.ContainsFunc(all, func(part *Candidate) bool {
			return part != c && part.isPartOf(c) && (gainsLittle(c, part) || !s.achievesMore(c, part))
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

// leaders returns the candidates to recommend: the first, and the best alternative that is worth considering, if
// there is one.
func (s *search) leaders() []*Candidate {
	all := s.ranked()
	if len(all) == 0 || !all[0].Result.Improves {
		return nil
	}
	first := all[0]
	others := slices.DeleteFunc(all[1:], func(c *Candidate) bool { return !s.isAlternative(c, first) })
	// People choose between changing the application and paying for servers, so show the best of each.
	if i := slices.IndexFunc(others, first.isOnOtherSide); i >= 0 {
		return []*Candidate{first, others[i]}
	}
	if len(others) > 0 && len(first.Result.Caveats) > 0 {
		return []*Candidate{first, others[0]}
	}
	return []*Candidate{first}
}

// isAlternative reports whether c is a different change that does about as well as first, and has something to offer
// that first does not.
func (s *search) isAlternative(c, first *Candidate) bool {
	main := first.Proposals[0].Settings[0].Path
	isDifferent := !c.changes().Touches(main) && (c.isSolution() || !c.isPartOf(first))
	// If the first cannot be carried out as it is, anything that helps is worth knowing.
	isAsGood := s.baseline.ComesClose(c.Result, first.Result) ||
		first.Result.LastResort && c.Result.Improves && !c.Result.LastResort
	hasAppeal := first.isOnOtherSide(c) && len(c.Result.Caveats) <= len(first.Result.Caveats) ||
		!s.baseline.Beats(first.Result, c.Result)
	return isDifferent && isAsGood && hasAppeal
}

// isOnOtherSide reports whether one of the two changes only the application, and the other only the servers.
func (c *Candidate) isOnOtherSide(other *Candidate) bool {
	return c.side() != other.side() && c.side() != result.BothSides && other.side() != result.BothSides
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

// libraryChanges returns the number of options of the client library that c changes beyond the first.
func (c *Candidate) libraryChanges() int {
	options, _ := c.Settings.LibraryOptions(c.changes(), nil)
	return max(0, len(options)-1)
}

// last returns the mitigation that was added to c last.
func (c *Candidate) last() *Proposal { return &c.Proposals[len(c.Proposals)-1] }

// Patch returns all settings of c's strategy.
func (c *Candidate) Patch() patch.Patch {
	return scenario.WithoutSuperseded(c.inherited.Merge(c.changes()))
}

// changes returns the settings in which c differs from the original strategy.
func (c *Candidate) changes() (all patch.Patch) {
	for _, p := range c.Proposals {
		all = all.Merge(p.Settings)
	}
	return all
}

// each returns the distinct, non-empty values of f for the mitigations of c.
func (c *Candidate) each(f func(Proposal) string) (all []string) {
	for _, p := range c.Proposals {
		all = union(all, f(p))
	}
	return all
}

// tradeOffs returns the trade-offs that the mitigations of c declare, without those that an earlier one has named.
func (c *Candidate) tradeOffs() (all []string) {
	var named []string
	for _, p := range c.Proposals {
		before := len(named)
		named = union(named, strings.Split(p.TradeOff, "; ")...)
		all = union(all, strings.Join(named[before:], "; "))
	}
	return all
}

// isSolution reports whether c meets the SLO with all the work and with headroom.
func (c *Candidate) isSolution() bool { return ranking.GradeOf(c.Result) == ranking.Solves }

// isGeneric reports whether c only adds capacity or hides the symptom of the original problem.
func (c *Candidate) isGeneric() bool { return c.Proposals[0].Generic }

// clearsFinding reports whether c has dealt with the diagnostic for which its last mitigation was chosen.
func (c *Candidate) clearsFinding() bool {
	p := &c.last().problem
	return isGone(p.cause, c.Result) || isOvertaken(p.cause, p.outcome, c.Result)
}

// isOvertaken reports whether d was the leading finding before a change, and another one is now.
func isOvertaken(d *result.Diagnostic, before, now *result.Strategy) bool {
	return before.Cause() != nil && before.Cause().Rule == d.Rule && now.Cause() != nil && now.Cause().Rule != d.Rule
}

func (c *Candidate) includes(p Proposal) bool {
	return slices.ContainsFunc(
		c.Proposals,
		func(own Proposal) bool { return own.Name == p.Name && own.isOwn() == p.isOwn() },
	)
}

// isPartOf reports whether whole has all of the mitigations of c.
func (c *Candidate) isPartOf(whole *Candidate) bool {
	return !slices.ContainsFunc(c.Proposals, func(p Proposal) bool { return !whole.includes(p) })
}

func (c *Candidate) hasSameParts(other *Candidate) bool {
	return c.isPartOf(other) && other.isPartOf(c)
}
