package advice

import (
	"cmp"
	"slices"

	"hotslot/internal/run/ranking"
	"hotslot/result"
)

// maxCombinations is the most combinations to list for each verdict.
const maxCombinations = 2

// The standings hold candidates that have had the same kind of run, and say which of them lead.
type standings struct {
	baseline *ranking.Baseline // the original strategy in that kind of run
	tried    []*Candidate      // for each set of mitigations, the amounts that did best
}

func newStandings(original *result.Strategy) *standings {
	return &standings{baseline: ranking.NewBaseline(original)}
}

// record assesses c. It keeps c unless a smaller amount of the same mitigations does as well, or c takes a setting
// further without meeting the SLO.
func (s *standings) record(c *Candidate) {
	c.Result.Caveats = c.Result.Caveats.With(c.caveats()...)
	c.Result.AsksForLess = c.asksForLess()
	s.baseline.Assess(c.Result)
	if i := slices.IndexFunc(s.tried, c.hasSameParts); i < 0 {
		s.tried = append(s.tried, c)
	} else if s.achievesMore(c, s.tried[i]) && (c.Result.SLO.IsMet() || !c.last().mitigation.isVariation) {
		s.tried[i] = c
	}
}

// achievesMore reports whether c is worth its further or larger changes, compared with lesser. If both miss the SLO,
// c must at least halve the distance to it, because smaller differences often arise by chance.
func (s *standings) achievesMore(c, lesser *Candidate) bool {
	now, was := c.Result, lesser.Result
	if now.Improves && now.SLO.IsMet() && !was.SLO.IsMet() { // Even as a last resort, that is worth knowing.
		return true
	}
	return s.baseline.Outranks(now, was) && (now.SLO.IsMet() || !was.Improves || 2*now.SLO.Distance <= was.SLO.Distance)
}

// ranked returns every single mitigation and the leading combinations, in their order.
func (s *standings) ranked() (listed []*Candidate) {
	all := slices.SortedFunc(slices.Values(s.tried), func(a, b *Candidate) int {
		return s.baseline.Compare(a.Result, b.Result)
	})
	combinations := map[result.Verdict]int{}
	for _, c := range all {
		if !c.Result.IsRefuted() && slices.ContainsFunc(all, c.addsToSolution) {
			continue
		}
		isNeedless := slices.ContainsFunc(all, func(part *Candidate) bool {
			return part != c && part.isPartOf(c) && !s.achievesMore(c, part)
		})
		// Always list single mitigations and former leaders, so that the report can show why they were rejected.
		if len(c.Proposals) == 1 || c.Result.IsRefuted() || c.screened != nil {
			listed = append(listed, c)
		} else if c.Result.Improves && !isNeedless && combinations[c.Result.SLO.Verdict] < maxCombinations {
			listed = append(listed, c)
			combinations[c.Result.SLO.Verdict]++
		}
	}
	return listed
}

// addsToSolution reports whether c is a solution with further mitigations, which are needless even if they save money.
func (c *Candidate) addsToSolution(part *Candidate) bool {
	if len(part.Proposals) >= len(c.Proposals) || !part.isSolution() {
		return false
	}
	// With a smaller amount than the solution has, c may need the rest.
	return isSameChange(c.changes(), c.changes().Merge(part.changes()))
}

// leaders returns the candidates to recommend: those of [firstChoices], and the best throttle that meets the SLO. A
// throttle never beats a solution, but only the user knows whether the refused work matters.
func (s *standings) leaders() []*Candidate {
	all := slices.DeleteFunc(s.ranked(), func(c *Candidate) bool { return !c.Result.Improves })
	if len(all) == 0 {
		return nil
	}
	leaders := firstChoices(all)
	i := slices.IndexFunc(all, func(c *Candidate) bool { return c.Result.RefusesMore() && c.Result.SLO.IsMet() })
	if i >= 0 && !slices.Contains(leaders, all[i]) {
		return append(slices.Clip(leaders), all[i])
	}
	return leaders
}

// firstChoices returns the first of the ranked candidates, and an alternative if that has a drawback. The alternative
// is the best one with the least drawback or, if every solution has a catch, the best one with other catches.
func firstChoices(all []*Candidate) []*Candidate {
	safest := slices.MinFunc(all, func(a, b *Candidate) int { return cmp.Compare(a.drawback(), b.drawback()) })
	if safest != all[0] {
		return []*Candidate{all[0], safest}
	}
	if i := slices.IndexFunc(all, all[0].hasAlternative); i > 0 {
		return []*Candidate{all[0], all[i]}
	}
	return all[:1]
}

// hasAlternative reports whether other is a solution for those who cannot accept the catches of c.
func (c *Candidate) hasAlternative(other *Candidate) bool {
	isShared := func(catch string) bool { return slices.Contains(c.catches(), catch) }
	return c.catches() != nil && other.isSolution() && !other.Result.Caveats.Has(result.DataRisk) &&
		!slices.ContainsFunc(other.catches(), isShared)
}

// catches identifies what c rests on: its caveats, and being able to change the version of the servers.
func (c *Candidate) catches() []string {
	all := c.Result.Caveats.Catches()
	if c.changes().Touches("cluster.version") {
		all = append(all, string(result.OtherVersion))
	}
	return all
}

// shortlist returns the leaders and the stopgap.
func (s *standings) shortlist() []*Candidate {
	if c := s.stopgap(); c != nil {
		return append(s.leaders(), c)
	}
	return s.leaders()
}

// runnerUp returns the second candidate if it meets the SLO, since the report then offers it as the next choice.
func (s *standings) runnerUp() []*Candidate {
	if all := s.ranked(); len(all) > 1 && all[1].Result.Improves && all[1].Result.SLO.IsMet() {
		return all[1:2]
	}
	return nil
}

// stopgap returns the candidate for [result.Advice.Stopgap], or nil.
func (s *standings) stopgap() *Candidate {
	isFree := func(c *Candidate) bool {
		return c.Result.Improves && c.Result.SLO.IsMet() && !c.Result.SkipsWork() && s.baseline.IsFree(c.Result)
	}
	all, leaders := s.ranked(), s.leaders()
	i := slices.IndexFunc(all, isFree)
	if i < 0 || slices.ContainsFunc(leaders, isFree) || !all[i].Result.LacksHeadroom() {
		return nil
	}
	return all[i]
}

// A drawback is a reason to want an alternative to an option. A greater one is worse.
type drawback int

const (
	noDrawback drawback = iota
	hasCatch
	leavesOutWork // that its caveat calls unnecessary
	isNoSolution
	missesSLO
)

// drawback returns the worst drawback of c.
func (c *Candidate) drawback() drawback {
	switch {
	case !c.Result.SLO.IsMet():
		return missesSLO
	case !c.isSolution():
		return isNoSolution
	case c.Result.AsksForLess != nil:
		return leavesOutWork
	case c.Result.HasCatch():
		return hasCatch
	}
	return noDrawback
}
