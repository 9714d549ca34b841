package advice

import (
	"cmp"
	"slices"
	"strings"

	"hotslot/internal/patch"
	"hotslot/internal/run/lab"
	"hotslot/internal/run/ranking"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/diff"
	"hotslot/result"
)

const (
	maxParts    = 3 // most mitigations in a combination
	maxBases    = 4 // most candidates to build on
	maxStrength = 2 // how often the amount of a mitigation may be raised
)

// A Candidate is a strategy to try: the original one with some mitigations applied.
type Candidate struct {
	Name      string
	Proposals []Proposal // nil for the original strategy

	// [Workbench.Run] sets these.
	Settings *scenario.Settings
	Result   *result.Strategy

	inherited  patch.Patch        // the original strategy's own settings
	trial      lab.Trial          // its plain run; only for [Find]
	culprit    []result.Ref       // the workloads without which it has no problem; only for the original strategy
	isSized    bool               // likewise; the caller will not resize the cluster, so a split can be fitted to it
	isExtended bool               // the search has tried adding to it
	stuckOn    *result.Diagnostic // why it does not recover from a failure, if its retest found that
	retest     *result.Retest     // nil until it has been retested
	plain      *Candidate         // if Result is from the screen, the same option with a plain run, once it has had one
	screened   *Candidate         // the reverse of plain
	moves      []result.SlotMove  // see [result.Mitigation.Moves]
}

// A Workbench loads and simulates the candidates of a search.
type Workbench struct {
	// Load returns the settings of a candidate, or an error if they are invalid.
	Load func(*Candidate) (*scenario.Settings, error)
	// Run simulates candidates. It leaves the Result nil if a candidate is invalid, too large or unfinished.
	Run func([]*Candidate) error
	// Allows reports whether a proposal may be tried.
	Allows func(Proposal) bool
}

// Explore searches for mitigations for original, which must have been simulated.
//
// It returns the candidates in their order, without the combinations that are no better than
// some of their parts. If a run fails, it returns those so far along with the error.
func Explore(original *Candidate, w Workbench) ([]*Candidate, error) {
	s := newSearch(original, newStandings(original.Result), w)
	err := s.explore()
	return s.ranked(), err
}

// A sweeper returns the changes to the settings of base that are worth a run. Each is one or more proposals.
type sweeper func(base *Candidate, upTo relevance) ([][]Proposal, error)

// A search is a best-first search over sets of mitigations. It tries each mitigation alone, and then adds to the
// most promising candidate, until what is left could win only by its margin.
type search struct {
	Workbench
	*standings
	original *Candidate
	today    *scenario.Settings // of the original, as the workbench loads them
	sweep    sweeper
	ruledOut []string // see [result.Advice.RuledOut]
	bases    int      // number of candidates that have been extended, including the original
}

func newSearch(original *Candidate, results *standings, w Workbench) *search {
	s := &search{Workbench: w, standings: results, original: original}
	s.today, _ = w.Load(original) // It has already run.
	s.sweep = func(base *Candidate, _ relevance) ([][]Proposal, error) {
		return append(base.namedSettings(), base.shorterWaits()...), nil
	}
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
		settings, err := s.sweep(base, s.breadth(base))
		if err != nil {
			return err
		}
		if err := s.try(s.additionsTo(base, settings)...); err != nil {
			return err
		}
	}
	return s.tryParts()
}

// breadth returns the least relevant settings that are worth trying on base.
func (s *search) breadth(base *Candidate) relevance {
	const earlyBases = 2
	isSolved := slices.ContainsFunc(s.tried, (*Candidate).isSolution)
	switch {
	case s.bases > earlyBases || !s.couldLead(base):
		return nominated
	case isSolved:
		return related
	}
	return unrelated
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
		// Two mitigations that overwrite each other's main setting are alternatives.
		undoes := slices.ContainsFunc(base.Proposals, func(old Proposal) bool {
			return p.Settings.Touches(old.main()) || old.Settings.Touches(p.main()) ||
				p.mitigation.standsAlone || old.mitigation.standsAlone
		})
		return undoes || p.isDisallowed() || !s.Allows(p)
	}
	for _, more := range changes {
		c := s.combine(base.Proposals, more...)
		isKnown := slices.ContainsFunc(slices.Concat(s.tried, all), func(other *Candidate) bool {
			return c.hasSameParts(other) || isSameChange(c.changes(), other.changes())
		})
		if !slices.ContainsFunc(more, isUnusable) && !isKnown && (base == s.original || s.couldLead(base, more...)) {
			all = append(all, c)
		}
	}
	return all
}

// isSameChange reports whether two patches have the same changes, in any order.
func isSameChange(a, b patch.Patch) bool {
	return slices.Equal(slices.Sorted(slices.Values(a.Strings())), slices.Sorted(slices.Values(b.Strings())))
}

// couldLead reports whether base with more changes, if that works, could be recommended for more than its margin:
// its price would be better than that of every solution so far, or it would be the first without a catch.
func (s *search) couldLead(base *Candidate, more ...Proposal) bool {
	least := s.baseline.OwnPrice()
	if base != s.original {
		least = s.baseline.Price(base.Result)
	}
	for _, p := range more {
		least = least.With(p.Caveats, p.mitigation.addsCapacity)
	}
	return !slices.ContainsFunc(s.tried, func(other *Candidate) bool {
		price := s.baseline.Price(other.Result)
		return other.isSolution() && !least.Less(price) && (least.HasCatch || !price.HasCatch)
	})
}

// addsCapacity reports whether c takes more or larger machines.
func (c *Candidate) addsCapacity() bool {
	return slices.ContainsFunc(c.Proposals, func(p Proposal) bool { return p.mitigation.addsCapacity })
}

// caveats returns the caveats that c has before it is simulated.
func (c *Candidate) caveats() (all result.Caveats) {
	for _, p := range c.Proposals {
		all = all.With(p.Caveats...)
	}
	return all
}

// combine returns the original strategy with the given mitigations.
func (s *search) combine(proposals []Proposal, more ...Proposal) *Candidate {
	c := &Candidate{Proposals: slices.Concat(proposals, more), inherited: s.original.inherited}
	c.Name = strings.Join(c.each(func(p Proposal) string { return p.Name }), "-and-")
	return c
}

// prepare adds the caveats that follow from the settings of c to its last mitigation. It reports whether c may be
// tried: it must ask the same question, and must not give up what a workload needs.
func (s *search) prepare(c *Candidate) bool {
	settings, err := s.Load(c)
	if err != nil {
		return true // Running it tells an invalid combination from a bug.
	}
	// A row of the table states the price of all its settings together.
	var chosen patch.Patch
	for _, p := range c.Proposals {
		if p.isOwn || p.mitigation.isVariation {
			chosen = chosen.Merge(p.Settings)
		}
	}
	d, known := diff.Of(s.today, settings, chosen), c.caveats()
	for _, caveat := range d.Caveats.With(lostReplicas(s.today, settings)) {
		if !slices.Contains(known, caveat) {
			c.last().Caveats = c.last().Caveats.With(caveat)
		}
	}
	// The default duration follows the settings, and a mitigation may shed the load that its caveat calls needless.
	asksOtherwise := slices.ContainsFunc(d.Question, func(t result.TradeOff) bool {
		return t.Kind != result.WindowChanged && !slices.Contains(c.asksForLess(), t.Subject)
	})
	return c.isOwn() || !asksOtherwise && !d.Caveats.Has(result.BreaksPurpose)
}

// lostReplicas returns a caveat if some shard is left with fewer replicas, so that the machines saved do not put the
// option before a fix that keeps them. Package diff has the caveat for giving up all replicas.
func lostReplicas(before, after *scenario.Settings) result.Caveat {
	was, is := &before.Cluster, &after.Cluster
	for shard := range min(was.Primaries, is.Primaries) {
		if is.Replicas.Max() > 0 && is.Replicas.Of(shard) < was.Replicas.Of(shard) {
			return result.Caveat{Kind: result.DataRisk, Text: "a shard survives fewer failures"}
		}
	}
	return result.Caveat{}
}

// asksForLess returns the names of the workloads for which c leaves out work on purpose.
func (c *Candidate) asksForLess() (names []string) {
	for _, p := range c.Proposals {
		if p.mitigation.asksForLess {
			names = union(names, p.workloads()...)
		}
	}
	return names
}

// try simulates the candidates that may be tried. It raises the amount of a mitigation that falls short, because an
// overloaded run hides part of the demand.
func (s *search) try(candidates ...*Candidate) error {
	var all []*Candidate
	for _, c := range candidates {
		if s.prepare(c) {
			all = append(all, c)
		} else if conflicts := c.caveats().Of(result.BreaksPurpose); conflicts != nil && len(c.Proposals) == 1 {
			s.ruledOut = union(s.ruledOut, c.Name+": "+conflicts[0])
		}
	}
	if len(all) == 0 {
		return nil
	}
	err := s.Run(all)
	all = slices.DeleteFunc(all, func(c *Candidate) bool { return c.Result == nil })
	for _, c := range all {
		s.record(c)
	}
	if err != nil {
		return err
	}
	return s.tryStronger(all)
}

// tryStronger tries a larger amount of each candidate that falls short and could still be offered.
func (s *search) tryStronger(all []*Candidate) error {
	var stronger []*Candidate
	for _, c := range all {
		// A mitigation that is aimed at the cause gets a larger amount even without any progress, because a node stays
		// overloaded until the amount is enough.
		isEnough := c.Result.Improves && c.Result.SLO.IsMet() && !c.Result.LacksHeadroom()
		isWorthwhile := c.isPromising() || !c.isGeneric() && !c.last().mitigation.isVariation
		couldBeOffered := s.couldLead(c) || c.Result.RefusesMore()
		if next := c.stronger(); next != nil && !isEnough && isWorthwhile && couldBeOffered {
			stronger = append(stronger, next)
		}
	}
	return s.try(stronger...)
}

// resume searches on after the price of a solution has risen, so that others could lead now.
func (s *search) resume() error {
	open := slices.DeleteFunc(slices.Clone(s.tried), func(c *Candidate) bool { return c.retest != nil })
	if err := s.tryStronger(open); err != nil {
		return err
	}
	return s.explore()
}

// refute records that c has failed a further test, and searches on. It starts with a larger amount of c or, if c does
// not recover from a failure, with the fixes for that.
func (s *search) refute(c *Candidate, caveat string) error {
	c.Result.Caveats = c.Result.Caveats.With(result.Caveat{Kind: result.FailedRetest, Text: caveat})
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
			if m := &t.rows[i]; m.removes(c.stuckOn) && len(c.Proposals) < maxParts {
				p, ok := m.adapt(base.withCause(c.stuckOn))
				isSafe := ok && p.Caveats.Catches() == nil && !p.isDisallowed()
				if isSafe && p.affectsRecovery() && !c.changes().Touches(p.main()) {
					all = append(all, s.combine(c.Proposals, p))
				}
			}
		}
	}
	return all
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

// isSolution reports whether c meets the SLO with all the work and with headroom.
func (c *Candidate) isSolution() bool { return ranking.IsSolution(c.Result) }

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
		func(own Proposal) bool { return own.Name == p.Name && own.isOwn == p.isOwn },
	)
}

// isPartOf reports whether whole has all of the mitigations of c.
func (c *Candidate) isPartOf(whole *Candidate) bool {
	return !slices.ContainsFunc(c.Proposals, func(p Proposal) bool { return !whole.includes(p) })
}

func (c *Candidate) hasSameParts(other *Candidate) bool {
	return c.isPartOf(other) && other.isPartOf(c)
}
