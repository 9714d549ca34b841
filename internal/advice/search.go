package advice

import (
	"cmp"
	"slices"
	"strings"

	"hotslot/internal/scenario"
	"hotslot/internal/score"
	"hotslot/result"
)

const (
	maxParts     = 3 // most mitigations in a combination
	maxBases     = 2 // most candidates to build on in each round
	maxStrength  = 2 // how often the amount of a mitigation may be raised
	maxQuestions = 2 // most fixes to recommend that make an assumption about the application
	maxShown     = 2 // most other fixes to recommend
)

// A Candidate is a strategy to try: the original one with some mitigations applied.
type Candidate struct {
	Name      string
	Proposals []Proposal // nil for the original strategy

	// A [Runner] sets these.
	Settings *scenario.Settings
	Result   *result.Strategy

	inherited    patch           // the original strategy's own settings
	culprit      *result.Culprit // only for the original strategy
	isSized      bool            // likewise; the caller will not resize the cluster, so a split can be fitted to it
	confirmation *result.Confirmation
}

// A Runner simulates candidates, and scores each against the original strategy with
// [score.Evaluate]. It leaves the Result nil if a candidate is invalid or too large to simulate.
type Runner func([]*Candidate) error

// Explore searches for mitigations for original, which must have been simulated. It tries only
// the proposals that are usable.
//
// It returns the candidates from best to worst, without the combinations that are no better than
// some of their parts. If run fails, it returns those so far along with the error.
func Explore(original *Candidate, run Runner, usable func(Proposal) bool) ([]*Candidate, error) {
	s := &search{original: original, run: run, usable: usable}
	var err error
	for bases := []*Candidate{original}; len(bases) > 0 && err == nil; {
		var round []*Candidate
		round, err = s.extend(bases)
		bases = s.basesAmong(round)
	}
	if err == nil {
		err = s.tryParts()
	}
	return s.ranked(), err
}

// A search holds the state of [Explore].
type search struct {
	original *Candidate
	run      Runner
	usable   func(Proposal) bool
	tried    []*Candidate
}

// extend tries each base with each further mitigation that applies to it. It raises the amount of
// a mitigation that falls short, because an overloaded run hides part of the demand.
func (s *search) extend(bases []*Candidate) (round []*Candidate, err error) {
	for _, base := range bases {
		for _, p := range base.proposals(s.original.isSized) {
			c := s.combine(base.Proposals, p)
			if p.conflict == "" && s.usable(p) && s.mayAdd(base, p) && !slices.ContainsFunc(round, c.hasSameParts) {
				round = append(round, c)
			}
		}
	}
	if round, err = s.try(round); err != nil {
		return round, err
	}
	for weak := round; len(weak) > 0; {
		var stronger []*Candidate
		for _, c := range weak {
			worthwhile := c.isPromising() && !c.isGeneric() || (c.isPromising() || !c.isGeneric()) && !s.isDone()
			if next := c.stronger(); next != nil && !c.isDone() && worthwhile {
				stronger = append(stronger, next)
			}
		}
		if weak, err = s.try(stronger); err != nil {
			return round, err
		}
		round = append(round, weak...)
	}
	return round, nil
}

// mayAdd reports whether p is worth adding to base. It is not if it is a question, if it would
// undo an earlier mitigation, or if it works on its own.
func (s *search) mayAdd(base *Candidate, p Proposal) bool {
	undoes := func(old Proposal) bool {
		return old.Name == p.Name || patch(p.Settings).overrides(old.Settings[0]) ||
			patch(old.Settings).overrides(p.Settings[0])
	}
	suffices := func(c *Candidate) bool {
		return len(c.Proposals) == 1 && c.Proposals[0].Name == p.Name && c.isDone() &&
			(c.isGeneric() || c.outcome() != result.WorksAround)
	}
	return base == s.original ||
		p.Assumption == "" && !slices.ContainsFunc(base.Proposals, undoes) && !slices.ContainsFunc(s.tried, suffices)
}

// combine returns the original strategy with the given mitigations.
func (s *search) combine(proposals []Proposal, more ...Proposal) *Candidate {
	c := &Candidate{Proposals: slices.Concat(proposals, more), inherited: s.original.inherited}
	c.Name = strings.Join(c.each(func(p Proposal) string { return p.Name }), "-and-")
	return c
}

// try simulates the candidates and returns those that have a result. Of two with the same
// mitigations, it remembers the one that achieves more, or else the earlier and weaker one.
func (s *search) try(all []*Candidate) ([]*Candidate, error) {
	if len(all) == 0 {
		return nil, nil
	}
	if err := s.run(all); err != nil {
		return nil, err
	}
	all = slices.DeleteFunc(all, func(c *Candidate) bool { return c.Result == nil })
	for _, c := range all {
		if i := slices.IndexFunc(s.tried, c.hasSameParts); i < 0 {
			s.tried = append(s.tried, c)
		} else if c.improvesOn(s.tried[i]) {
			s.tried[i] = c
		}
	}
	return all, nil
}

// isDone reports whether some candidate that is aimed at the cause solves the problem with headroom.
func (s *search) isDone() bool {
	return slices.ContainsFunc(s.tried, func(c *Candidate) bool {
		return c.isDone() && !c.isGeneric() && !c.isQuestion()
	})
}

// basesAmong returns the candidates of a round that the next round should build on.
func (s *search) basesAmong(round []*Candidate) []*Candidate {
	works := slices.ContainsFunc(s.tried, func(c *Candidate) bool { return c.isDone() && !c.isQuestion() })
	bases := slices.DeleteFunc(slices.Clone(round), func(c *Candidate) bool {
		mayBecomeFix := c.removesCause() && !slices.ContainsFunc(s.tried, func(o *Candidate) bool {
			return o.isDone() && o.outcome() != result.WorksAround
		})
		// If the last mitigation removes the cause and does as well alone, the others only take up room.
		isPadded := slices.ContainsFunc(s.tried, func(o *Candidate) bool {
			return o != c && o.Name == c.Proposals[len(c.Proposals)-1].Name && o.helps() && o.removesCause() &&
				!c.improvesOn(o)
		})
		return s.isDone() && !mayBecomeFix || isPadded || c.isDone() ||
			c.isQuestion() || works && c.isGeneric() || len(c.Proposals) == maxParts ||
			!slices.Contains(s.tried, c) || !c.isPromising() ||
			c.effect() == result.Postponed && (c.isGeneric() || !c.removesCause())
	})
	slices.SortStableFunc(bases, func(a, b *Candidate) int {
		return cmp.Or(falseFirst(a.isGeneric(), b.isGeneric()), falseFirst(!a.removesCause(), !b.removesCause()),
			score.Compare(a.Result, b.Result))
	})
	return bases[:min(len(bases), maxBases)]
}

// falseFirst is a comparison function that sorts false before true.
func falseFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}

// isPromising reports whether c is a step forward. Removing one of two causes is, even if the
// other keeps the metrics as bad as they were.
func (c *Candidate) isPromising() bool {
	return c.effect() == result.Similar && c.removesCause() || c.helps() || c.effect() == result.Postponed
}

// tryParts tries the leading combinations with one mitigation left out, because a later
// mitigation can make an earlier one unnecessary.
func (s *search) tryParts() error {
	for range maxParts - 1 {
		var parts []*Candidate
		for _, c := range Best(s.ranked()) {
			for i := range len(c.Proposals) - 1 {
				part := s.combine(c.Proposals[:i], c.Proposals[i+1:]...)
				if !slices.ContainsFunc(slices.Concat(s.tried, parts), part.hasSameParts) {
					parts = append(parts, part)
				}
			}
		}
		if _, err := s.try(parts); err != nil {
			return err
		}
	}
	return nil
}

// ranked returns the candidates from best to worst, without the needless combinations.
func (s *search) ranked() []*Candidate {
	all := slices.DeleteFunc(slices.Clone(s.tried), func(whole *Candidate) bool {
		return slices.ContainsFunc(s.tried, func(part *Candidate) bool {
			return part != whole && part.isPartOf(whole) && !whole.improvesOn(part)
		})
	})
	slices.SortStableFunc(all, compare)
	return all
}

// compare sorts candidates from best to worst. A free change precedes machines, even if
// it is a question. Among equal scores, fewer changes come first, and then the order of the table decides.
func compare(a, b *Candidate) int {
	return cmp.Or(a.tier()-b.tier(),
		score.ComparePrices(a.Result, b.Result),
		falseFirst(a.isGeneric(), b.isGeneric()),
		falseFirst(a.isQuestion(), b.isQuestion()),
		score.Compare(a.Result, b.Result),
		len(a.Proposals)-len(b.Proposals),
		a.Proposals[0].row-b.Proposals[0].row)
}

// tier is like [score.Tier], but puts a question between the fixes and the workarounds if the wrong answer
// would lose work or data.
func (c *Candidate) tier() int {
	isRisky := c.outcome() == result.Fixes && c.isQuestion() && c.Proposals[0].Risk != ""
	if isRisky || c.dropsNeedlessWork() {
		return 1
	}
	if c.outcome() == result.NoProblem && c.isGeneric() { // It is the counterpart of a workaround.
		return 2*score.Tier(c.Result) + 1
	}
	return 2 * score.Tier(c.Result)
}

// dropsNeedlessWork reports whether c ends the problem by leaving out work that it assumes is not needed.
func (c *Candidate) dropsNeedlessWork() bool {
	return c.isQuestion() && c.effect() == result.LessWork && !c.Result.Diagnosis.Severe() && c.removesCause()
}

// Best returns the best fix and its alternatives, given the candidates from best to worst. An alternative
// is not a variation of a better fix. It has as good an outcome, unless one of the two is a question.
// A much faster fix is always included, and so is the best solution that has no condition.
func Best(all []*Candidate) (best []*Candidate) {
	room := map[bool]int{false: maxShown, true: maxQuestions}
	var runnerUp *Candidate // It makes way for the solution without a condition if the list gets long.
	for _, c := range all {
		isQuestion := c.isQuestion()
		supersedes := func(better *Candidate) bool {
			return better.includes(c.Proposals[0]) || c.includes(better.Proposals[0]) ||
				better.tier() < c.tier() && !better.isQuestion() && !isQuestion
		}
		isSlower := func(better *Candidate) bool {
			return 2*c.Result.Latency.P99.Mean >= better.Result.Latency.P99.Mean
		}
		isWanted := room[isQuestion] > 0 && !slices.ContainsFunc(best, supersedes)
		isFastest := c.outcome() == result.Fixes && !slices.ContainsFunc(best, isSlower)
		isFallback := c.solves() && c.isUnconditional() && !slices.ContainsFunc(best, (*Candidate).isUnconditional)
		if isFastest || isFallback || isWanted && (c.solves() || c.helps() && !isQuestion) {
			if isFallback && len(best) > maxShown {
				best = slices.DeleteFunc(best, func(o *Candidate) bool { return o == runnerUp })
			} else if best != nil && !isFastest && !isQuestion {
				runnerUp = c
			}
			best = append(best, c)
			room[isQuestion]--
		}
	}
	return best
}

// stronger returns c with a larger amount of its last mitigation, or nil if there is none.
func (c *Candidate) stronger() *Candidate {
	last := len(c.Proposals) - 1
	if p, ok := c.Proposals[last].stronger(); ok {
		return &Candidate{Name: c.Name, Proposals: append(slices.Clone(c.Proposals[:last]), p), inherited: c.inherited}
	}
	return nil
}

// patch returns all settings of c's strategy.
func (c *Candidate) patch() patch {
	all := c.inherited
	for _, p := range c.Proposals {
		all = all.merge(p.Settings)
	}
	return all
}

// Changes returns the settings of c's strategy in TOML syntax, by path.
func (c *Candidate) Changes() map[string]any {
	all := map[string]any{}
	for _, s := range c.patch() {
		all[s.Path] = s.Value()
	}
	return all
}

// each returns the distinct, non-empty values of f for the mitigations of c.
func (c *Candidate) each(f func(Proposal) string) (all []string) {
	for _, p := range c.Proposals {
		if s := f(p); s != "" && !slices.Contains(all, s) {
			all = append(all, s)
		}
	}
	return all
}

func (c *Candidate) outcome() result.Outcome { return c.Result.Diagnosis.Outcome }

func (c *Candidate) effect() result.Effect { return c.Result.Diagnosis.Effect }

// solves reports whether c ends the problem or, if there was none, is an improvement.
func (c *Candidate) solves() bool {
	return c.effect() == result.Better && c.outcome() != result.NotSolved || c.dropsNeedlessWork()
}

// helps reports whether c solves or reduces the problem.
func (c *Candidate) helps() bool { return c.solves() || c.effect() == result.Better }

// isDone reports whether c solves the problem with headroom.
func (c *Candidate) isDone() bool { return c.solves() && c.Result.Diagnosis.Headroom == result.Ample }

// isGeneric reports whether c only adds capacity or hides the symptom of the original problem.
func (c *Candidate) isGeneric() bool { return c.Proposals[0].Generic }

// isQuestion reports whether c depends on what the application needs.
func (c *Candidate) isQuestion() bool { return c.Proposals[0].Assumption != "" }

// Condition returns what must be true of the application for c to be safe, or "" if nothing must.
func (c *Candidate) Condition() string {
	return strings.Join(c.each(func(p Proposal) string { return p.Condition }), ", and ")
}

func (c *Candidate) isUnconditional() bool { return c.Condition() == "" }

// removesCause reports whether the diagnostic for which c's last mitigation was chosen is no longer
// a problem, or has another culprit.
func (c *Candidate) removesCause() bool {
	cause := c.Proposals[len(c.Proposals)-1].problem.cause
	now := c.Result.Diagnostic(min(result.Warning, cause.Severity), cause.Rule)
	return now == nil || len(cause.Subjects) > 0 && !slices.Contains(now.Subjects, cause.Subjects[0])
}

// improvesOn reports whether c achieves noticeably more than other, whatever that costs.
func (c *Candidate) improvesOn(other *Candidate) bool {
	return score.Improves(c.Result, other.Result)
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
