// Package advice searches for mitigations to a scenario's problem. It looks up the causes
// that package diagnosis found in a table of known fixes, simulates those that apply under
// the same load, and ranks them. Fixes for the cause come before generic ones, such as
// adding nodes.
//
// Each mitigation is expressed as a strategy that users can paste into their scenario.
// If a mitigation only exposes the next bottleneck, the search builds on it, combining
// up to three different mitigations, and then checks that each part of the combination is
// needed. [Applicable] consults the table without simulating.
//
// The search does not try changes that the scenario's settings cannot express, such as
// moving logic into Lua scripts or redesigning the data model.
package advice

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/BurntSushi/toml"

	"hotslot/internal/diagnosis"
	"hotslot/internal/scenario"
	"hotslot/internal/score"
	"hotslot/result"
)

// ErrNoProblem is returned by [Find], along with the baseline's result, if there is
// nothing to mitigate.
var ErrNoProblem = errors.New("no problem found")

// A reader loads the scenario with the given options, which can add and select
// strategies.
type reader func(scenario.Options) (*scenario.Scenario, error)

// A simulator runs a scenario, like experiment.Run.
type simulator func(context.Context, *scenario.Scenario) (*result.Result, error)

// A runner loads, runs and diagnoses the strategies selected by the options.
type runner func(scenario.Options) (*scenario.Scenario, *result.Result, error)

const (
	maxRounds   = 3   // maximum number of mitigations to combine
	maxResizes  = 2   // how often an amount of added capacity may be revised
	noticeable  = 1.2 // smallest factor that counts as a real difference
	minHitRatio = 0.1 // a local cache that hits less often is worth its stale values only if it solves the problem
)

// Find searches for mitigations for the named strategy. If strategy is empty, it uses
// the first strategy that has a problem, starting with the baseline.
//
// If ctx is canceled after that strategy has been run, Find returns the advice so far,
// marked as partial, along with the context's error.
func Find(ctx context.Context, read reader, strategy string, simulate simulator) (*result.Advice, error) {
	var chosen []string
	if strategy != "" {
		chosen = []string{strategy}
	}
	selected, err := read(scenario.Options{Strategies: chosen}) // validates the name before any mitigations are added
	if err != nil {
		return nil, err
	}
	file, err := read(scenario.Options{})
	if err != nil {
		return nil, err
	}
	var missed []scenario.Threshold // SLOs that the strategy with the problem misses
	run := func(opts scenario.Options) (*scenario.Scenario, *result.Result, error) {
		s, err := read(opts)
		if err != nil {
			return nil, nil, err
		}
		s.FixSeedCount()
		s.Thresholds = s.Limits // other thresholds are assertions about the file's own strategies
		for _, strategy := range s.Strategies {
			for _, t := range missed { // a fix must meet them, even if the file sets them for only one strategy
				t.Strategy = strategy.Name
				if !slices.ContainsFunc(s.Thresholds, func(u scenario.Threshold) bool { return u.Strategy == t.Strategy && u.Expr == t.Expr }) {
					s.Thresholds = append(s.Thresholds, t)
				}
			}
		}
		r, err := simulate(ctx, s)
		if r == nil || ctx.Err() != nil {
			return nil, nil, cmp.Or(err, ctx.Err())
		}
		for i := range r.Thresholds { // the user may set an SLO on any metric
			r.Thresholds[i].IsLimit = true
		}
		judgeAll(r)
		return s, r, nil // r omits any strategies that were too large to simulate
	}
	s, r, err := firstProblem(selected, run)
	if r == nil {
		return nil, err
	}
	advice := &result.Advice{Schema: result.AdviceSchema, Result: r}
	if err != nil {
		return advice, err
	}
	missed = slices.DeleteFunc(slices.Clone(s.Limits), func(t scenario.Threshold) bool {
		return !r.Strategies[0].Diagnosis.Misses(t.Condition)
	})
	search := &search{read: read, run: run, advice: advice, taken: file.Strategies}
	original := &candidate{lines: changeLines(s.Strategies[0].Changes), settings: &s.Strategies[0].Settings, outcome: &r.Strategies[0]}
	for base := original; base != nil && err == nil; base = search.nextBase(base) {
		err = search.extend(base)
	}
	if err == nil {
		err = search.try(search.reductions(original))
	}
	if advice.Partial = errors.Is(err, context.Canceled); err != nil && !advice.Partial {
		return nil, err
	}
	advice.RuledOut = append(ruledOut(original, search.tried), advice.RuledOut...)
	search.finish()
	return advice, err
}

// firstProblem runs the strategies one at a time, baseline first, and returns the first
// that has a problem. For the baseline, any bottleneck counts as a problem. If no
// strategy has one, it returns the baseline's result and ErrNoProblem.
func firstProblem(selected *scenario.Scenario, run runner) (*scenario.Scenario, *result.Result, error) {
	baseline := selected.Strategies[selected.Baseline()].Name
	s, r, err := run(optionsFor(baseline))
	if err != nil {
		return s, r, err
	}
	d := &r.Strategies[0].Diagnosis
	cutShort := len(d.Causes) > 0 && d.Causes[0].Kind == nodeDown && d.Causes[0].Text != "" // the run ends as an outage begins
	if len(d.Problems) > 0 || d.Bottleneck.Kind != "" && !cutShort {
		return s, r, nil
	}
	for _, other := range selected.Strategies {
		if other.Name == baseline {
			continue
		}
		s, r, err := run(optionsFor(other.Name))
		if err != nil || len(r.Strategies[0].Diagnosis.Problems) > 0 {
			return s, r, err
		}
	}
	if r.Strategies[0].Diagnosis.Cause(staleReads, result.CauseLostMessages) != nil {
		return s, r, nil
	}
	return s, r, ErrNoProblem
}

// A search holds the state of [Find].
type search struct {
	read   reader
	run    runner
	advice *result.Advice      // the strategy with the problem is the first in its Result
	taken  []scenario.Strategy // strategies of the file, whose names candidates must avoid
	tried  []*candidate
}

// A candidate is a strategy to try: the original one with some mitigations applied.
type candidate struct {
	name      string
	lines     []string // the strategy's settings, as TOML lines
	proposals []Proposal
	// isReduction is set if the candidate was made by removing one mitigation from a combination.
	isReduction bool

	// These are set once the candidate has been simulated.
	settings *scenario.Settings
	outcome  *result.Strategy
	// promising reports that the candidate fixes a cause and did well for as long as it
	// ran, which matters if the run ended before an event did.
	promising bool
	// pointless reports that the candidate is not worth recommending whatever its outcome.
	pointless bool
}

// extend simulates base with each further mitigation that applies to it.
func (s *search) extend(base *candidate) error {
	all := s.candidates(base)
	for range 1 + maxResizes {
		if err := s.try(all); err != nil {
			return err
		}
		all = s.enlargements(base, all)
	}
	return nil
}

// try simulates the candidates. Each replaces any earlier candidate of the same name.
func (s *search) try(all []*candidate) error {
	if len(all) == 0 {
		return nil
	}
	reference := s.advice.Result.Strategies[0].Name
	all, rejected, err := validate(s.read, reference, slices.Clone(all))
	if s.advice.RuledOut = append(s.advice.RuledOut, rejected...); len(all) == 0 {
		return err
	}
	loaded, r, err := s.run(optionsFor(reference, all...))
	if err != nil {
		return err
	}
	fresh := r.Strategies
	isFresh := func(name string) bool {
		return slices.ContainsFunc(fresh, func(s result.Strategy) bool { return s.Name == name })
	}
	all = slices.DeleteFunc(all, func(c *candidate) bool { return !isFresh(c.name) }) // too large to simulate
	for _, old := range s.advice.Result.Strategies {
		if !isFresh(old.Name) {
			r.Strategies = append(r.Strategies, old)
		}
	}
	for _, t := range s.advice.Result.Thresholds {
		if !isFresh(t.Strategy) {
			r.Thresholds = append(r.Thresholds, t)
		}
	}
	judgeAll(r)
	s.advice.Result = r
	for _, c := range all {
		c.settings = &loaded.Strategies[slices.IndexFunc(loaded.Strategies, func(s scenario.Strategy) bool { return s.Name == c.name })].Settings
	}
	s.tried = append(slices.DeleteFunc(s.tried, func(c *candidate) bool { return isFresh(c.name) }), all...)
	for _, c := range s.tried {
		c.outcome = &r.Strategies[slices.IndexFunc(r.Strategies, func(s result.Strategy) bool { return s.Name == c.name })]
		c.outcome.Diagnosis.Outcome = c.qualifiedOutcome(r)
		c.pointless = c.includes("local-cache") && c.outcome.Client.HitRate < minHitRatio && c.outcome.Diagnosis.Problems != nil
		c.promising = c.relevance() != generic && (!c.outcome.Diagnosis.Severe() || 2*affectedShare(c.outcome) < affectedShare(&r.Strategies[0]))
	}
	return nil
}

// candidates returns base extended by each mitigation that applies to it. It leaves out
// those that base already has, that would undo part of it, or that work without it.
func (s *search) candidates(base *candidate) (all []*candidate) {
	for _, p := range Applicable(base.settings, base.outcome) {
		conflicts := func(old Proposal) bool {
			return old.Name == p.Name || !slices.Contains(mergeLines(old.Settings[:1], p.Settings), old.Settings[0])
		}
		worksAlone := func(c *candidate) bool {
			return len(c.proposals) == 1 && c.proposals[0].Name == p.Name && c.worksWithHeadroom()
		}
		// Neither advance warning nor a move to a cluster is a finishing touch to the fix for a fault.
		farFetched := base.proposals != nil &&
			(p.traits&needsWarning != 0 || p.Name == "cluster" && base.outcome.Diagnosis.Bottleneck.Kind == result.ByFault)
		if farFetched || slices.ContainsFunc(base.proposals, conflicts) || slices.ContainsFunc(s.tried, worksAlone) {
			continue
		}
		all = append(all, s.combine(base, p))
	}
	return all
}

// combine returns base with the given mitigations added.
func (s *search) combine(base *candidate, added ...Proposal) *candidate {
	c := &candidate{lines: base.lines, proposals: slices.Concat(base.proposals, added)}
	for _, p := range added {
		c.lines = mergeLines(c.lines, p.Settings)
	}
	c.name = strings.Join(c.each(func(p Proposal) string { return p.Name }), "-and-")
	for slices.ContainsFunc(s.taken, func(s scenario.Strategy) bool { return s.Name == c.name }) {
		c.name += "-advised"
	}
	return c
}

// enlargements returns a larger version of each extension of base that added the right kind of
// capacity, but too little. An overloaded run hides part of the demand, because clients time out
// or wait for a connection, so the first estimate can be low.
func (s *search) enlargements(base *candidate, extensions []*candidate) (all []*candidate) {
	for _, c := range extensions {
		last := c.proposals[len(c.proposals)-1]
		if !slices.Contains(s.tried, c) || last.traits&isSized == 0 || last.relevance != fixesMainCause ||
			!c.outcome.Diagnosis.Severe() || c.outcome.Diagnosis.Outcome == result.Postpones ||
			mainCause(c.outcome).Kind != mainCause(base.outcome).Kind {
			continue
		}
		for _, p := range Applicable(c.settings, c.outcome) {
			if p.Name == last.Name {
				p.Settings = mergeLines(last.Settings, p.Settings) // p builds on the settings of c
				all = append(all, s.combine(base, p))
			}
		}
	}
	return all
}

// reductions returns the leading combinations with one mitigation left out, unless that has been
// tried. A later mitigation can make an earlier one unnecessary.
func (s *search) reductions(original *candidate) (all []*candidate) {
	const leading = 2
	ranked := s.ranked()
	for _, c := range ranked[:min(leading, len(ranked))] {
		for i := 0; i < len(c.proposals)-1 && c.grade() < len(outcomeOrder); i++ {
			rest := slices.Delete(slices.Clone(c.proposals), i, i+1)
			if i == 0 { // the next mitigation was chosen for a secondary cause
				rest[0].relevance = max(rest[0].relevance, fixesOtherCause)
			}
			part := s.combine(original, rest...)
			part.isReduction = true
			if !slices.ContainsFunc(slices.Concat(s.tried, all), func(old *candidate) bool { return old.isPartOf(part) && part.isPartOf(old) }) {
				all = append(all, part)
			}
		}
	}
	return all
}

// nextBase returns the best extension of base to build on, or nil if the search is over.
// That is the case once a mitigation works that is at least as relevant as that extension.
func (s *search) nextBase(base *candidate) *candidate {
	if len(base.proposals)+1 == maxRounds || len(base.outcome.Diagnosis.Problems) == 0 {
		return nil
	}
	bases := slices.DeleteFunc(slices.Clone(s.tried), func(c *candidate) bool {
		return len(c.proposals) != len(base.proposals)+1 || c.worksWithHeadroom() || c.has(needsWarning) || c.pointless ||
			c.outcome.Diagnosis.Outcome == result.Postpones ||
			(c.outcome.Diagnosis.Outcome != result.Works || base.outcome.Diagnosis.Outcome == result.Works) && !improvesOn(c.outcome, base.outcome)
	})
	if len(bases) == 0 {
		return nil
	}
	best := slices.MinFunc(bases, s.compare)
	if slices.ContainsFunc(s.tried, func(c *candidate) bool {
		return c.worksWithHeadroom() && c.relevance() <= best.relevance() && !c.has(needsWarning)
	}) {
		return nil
	}
	return best
}

// each returns the distinct, non-empty values of f for the mitigations of c.
func (c *candidate) each(f func(Proposal) string) (all []string) {
	for _, p := range c.proposals {
		if s := f(p); s != "" && !slices.Contains(all, s) {
			all = append(all, s)
		}
	}
	return all
}

// has reports whether any mitigation of c has trait t.
func (c *candidate) has(t trait) bool {
	return slices.ContainsFunc(c.proposals, func(p Proposal) bool { return p.traits&t != 0 })
}

// relevance returns the relevance of the first mitigation of c, which is the only one that
// was chosen for the original problem.
func (c *candidate) relevance() relevance { return c.proposals[0].relevance }

// worksWithHeadroom reports whether c solves the problem and is not close to saturation.
// Peaks that delay no operation for long do not count as saturation.
func (c *candidate) worksWithHeadroom() bool {
	const harmlessUs = 20_000
	d := &c.outcome.Diagnosis
	harmless := d.Bottleneck.ToS > 0 && !d.Period.Ongoing && c.outcome.Latency.Max < harmlessUs
	return d.Outcome == result.Works && !c.pointless && (!d.Has(result.NearLimit) || harmless)
}

// validate returns the candidates that the scenario accepts, and the reason for
// each one that it rejects. It returns an error if a candidate is not even valid
// TOML, which is a bug in this package.
func validate(read reader, reference string, all []*candidate) (ok []*candidate, rejected []result.RuledOut, err error) {
	if _, err := read(optionsFor(reference, all...)); err == nil {
		return all, nil, nil
	}
	for _, c := range all {
		if _, err := toml.Decode(strategyTOML(c.name, c.lines), new(map[string]any)); err != nil {
			return nil, nil, fmt.Errorf("internal error: mitigation %s is not valid TOML: %w", c.name, err)
		}
		_, err := read(optionsFor(reference, c))
		var invalid scenario.Errors
		switch {
		case err == nil:
			ok = append(ok, c)
		case c.isReduction: // it needs the mitigation that was left out
		case errors.As(err, &invalid):
			problem, _, _ := strings.Cut(invalid[0].Msg, ". ") // drop the rest of the message, which only suggests a correction
			rejected = append(rejected, result.RuledOut{Mitigations: []string{c.name}, Reason: "not valid in this scenario: " + problem})
		default:
			return nil, nil, err
		}
	}
	return ok, rejected, nil
}

// optionsFor returns options that select the reference strategy and add the given
// candidates.
func optionsFor(reference string, all ...*candidate) scenario.Options {
	o := scenario.Options{Strategies: []string{reference}, ExtraStrategies: strategyTOML(reference, nil)}
	for _, c := range all {
		o.Strategies, o.ExtraStrategies = append(o.Strategies, c.name), o.ExtraStrategies+strategyTOML(c.name, c.lines)
	}
	return o
}

// judgeAll compares every strategy of r with the baseline.
func judgeAll(r *result.Result) {
	diagnosis.Add(r)
	for i := range r.Strategies {
		score.Evaluate(r, &r.Strategies[i], &r.Strategies[r.Baseline])
	}
}
