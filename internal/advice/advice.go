// Package advice searches for mitigations to a scenario's problem. It takes the
// bottleneck found by package diagnosis, simulates the mitigations that apply to it
// under the same load, and ranks those that work by cost.
//
// Each mitigation is expressed as a strategy that users can paste into their scenario.
// If a mitigation only exposes the next bottleneck, the search builds on it, combining
// up to three mitigations.
//
// The search does not try changes that the scenario's settings cannot express, such as
// moving logic into Lua scripts or redesigning the data model.
package advice

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/BurntSushi/toml"

	"hotslot/internal/diagnosis"
	"hotslot/internal/scenario"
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
	maxRounds  = 3   // maximum number of mitigations to combine
	noticeable = 1.2 // smallest factor that counts as a real difference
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
	run := func(opts scenario.Options) (*scenario.Scenario, *result.Result, error) {
		s, err := read(opts)
		if err != nil {
			return nil, nil, err
		}
		s.FixSeedCount()
		s.Thresholds = s.Limits // other thresholds are assertions about the file's own strategies
		r, err := simulate(ctx, s)
		if r == nil || ctx.Err() != nil {
			return nil, nil, cmp.Or(err, ctx.Err())
		}
		for i := range r.Thresholds { // the user may set an SLO on any metric
			r.Thresholds[i].IsLimit = true
		}
		diagnosis.Add(r)
		return s, r, nil // r omits any strategies that were too large to simulate
	}
	s, r, err := firstProblem(selected, run)
	if r == nil {
		return nil, err
	}
	advice, name := &result.Advice{Schema: result.AdviceSchema, Result: r}, r.Strategies[0].Name
	if err != nil {
		return advice, err
	}
	first := newProblem(&s.Strategies[0].Settings, &r.Strategies[0])
	p, base := first, candidate{lines: changeLines(s.Strategies[0].Changes)}
	var all []candidate
	for range maxRounds {
		tried, rejected, err := validate(read, name, candidates(p, base, file.Strategies))
		if err != nil {
			return nil, err
		}
		advice.RuledOut = append(advice.RuledOut, rejected...)
		if len(tried) == 0 {
			break
		}
		changed, err := evaluate(run, advice, name, tried)
		if advice.Partial = errors.Is(err, context.Canceled); advice.Partial {
			rank(advice, all)
			return advice, err
		}
		if err != nil {
			return nil, err
		}
		all = append(all, tried...)
		best := bestCandidate(advice.Result, tried, p.outcome)
		done := len(p.outcome.Diagnosis.Problems) == 0 || slices.ContainsFunc(advice.Result.Strategies, worksWithHeadroom)
		if best == nil || done {
			break
		}
		base = tried[slices.IndexFunc(tried, func(c candidate) bool { return c.name == best.Name })]
		i := slices.IndexFunc(changed.Strategies, func(s scenario.Strategy) bool { return s.Name == best.Name })
		p = newProblem(&changed.Strategies[i].Settings, best)
	}
	rank(advice, all)
	advice.RuledOut = append(first.ruledOutMitigations(all), advice.RuledOut...)
	return advice, nil
}

// firstProblem runs the strategies one at a time, baseline first, and returns the first
// that has a problem. For the baseline, any bottleneck counts as a problem. If no
// strategy has one, it returns the baseline's result and ErrNoProblem.
func firstProblem(selected *scenario.Scenario, run runner) (*scenario.Scenario, *result.Result, error) {
	baseline := selected.Strategies[selected.Baseline()].Name
	s, r, err := run(optionsFor(baseline))
	if err != nil || len(r.Strategies[0].Diagnosis.Problems) > 0 || r.Strategies[0].Diagnosis.Bottleneck.Kind != "" {
		return s, r, err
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
	return s, r, ErrNoProblem
}

// worksWithHeadroom reports whether s solves the problem and is not close to saturation.
func worksWithHeadroom(s result.Strategy) bool {
	return s.Diagnosis.Outcome == result.Works && !s.Diagnosis.Has(result.NearLimit)
}

// A candidate is a strategy to try: the original one with one or more mitigations
// applied.
type candidate struct {
	name         string
	lines        []string // the strategy's settings, as TOML lines
	mitigations  []*mitigation
	primaryLines []string // the first line of each mitigation
}

// isUndoneBy reports whether the lines of next would override the main setting of a
// different mitigation in c.
func (c *candidate) isUndoneBy(next *mitigation, lines []string) bool {
	for i, line := range c.primaryLines {
		if c.mitigations[i] != next && !slices.Contains(mergeLines([]string{line}, lines), line) {
			return true
		}
	}
	return false
}

// costs returns the trade-offs of c that a simulation cannot measure, and a description
// of the engineering work that it needs.
func (c *candidate) costs() (costs []result.TradeOff, work string) {
	atomicity, effort := result.TradeOff{Kind: result.LostAtomicity}, result.TradeOff{Kind: result.EngineeringWork}
	for _, m := range c.mitigations {
		if slices.Contains(weakensAtomicity, m.name) {
			atomicity.Value++
		}
		if !strings.Contains(work, m.work) {
			work = joinNonEmpty(work, "; ", m.work)
			effort.Value++
		}
	}
	return slices.DeleteFunc([]result.TradeOff{atomicity, effort}, func(e result.TradeOff) bool { return e.Value == 0 }), work
}

// candidates returns base extended by each mitigation that applies to p. Names that
// collide with a strategy in taken get the suffix "-advised".
func candidates(p *problem, base candidate, taken []scenario.Strategy) (all []candidate) {
	for i := range mitigations {
		c := &mitigations[i]
		if c.bottlenecks != nil && !p.limitedBy(c.bottlenecks...) {
			continue
		}
		lines := c.settings(p)
		if lines != nil && p.supports(lines[0]) && !slices.Contains(base.lines, lines[0]) &&
			!base.isUndoneBy(c, lines) {
			name := joinNonEmpty(base.name, "-and-", c.name)
			for slices.ContainsFunc(taken, func(s scenario.Strategy) bool { return s.Name == name }) {
				name += "-advised"
			}
			all = append(all, candidate{name, mergeLines(base.lines, lines), append(slices.Clone(base.mitigations), c),
				append(slices.Clone(base.primaryLines), lines[0])})
		}
	}
	return all
}

// validate returns the candidates that the scenario accepts, and the reason for
// each one that it rejects. It returns an error if a candidate is not even valid
// TOML, which is a bug in this package.
func validate(read reader, reference string, all []candidate) (ok []candidate, rejected []result.RuledOut, err error) {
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
func optionsFor(reference string, all ...candidate) scenario.Options {
	o := scenario.Options{Strategies: []string{reference}, ExtraStrategies: strategyTOML(reference, nil)}
	for _, c := range all {
		o.Strategies, o.ExtraStrategies = append(o.Strategies, c.name), o.ExtraStrategies+strategyTOML(c.name, c.lines)
	}
	return o
}

// joinNonEmpty joins a and b with sep, omitting sep if either is empty.
func joinNonEmpty(a, sep, b string) string {
	if a == "" || b == "" {
		return a + b
	}
	return a + sep + b
}

// mergeLines appends lines to base, dropping the lines in base that set the same path.
func mergeLines(base, lines []string) []string {
	path := func(line string) string { path, _, _ := strings.Cut(line, " = "); return path }
	kept := slices.DeleteFunc(slices.Clone(base), func(old string) bool {
		return slices.ContainsFunc(lines, func(line string) bool { return path(line) == path(old) })
	})
	return append(kept, lines...)
}

// evaluate runs the candidates and merges their results into a.Result. It returns the
// scenario that includes them.
func evaluate(run runner, a *result.Advice, reference string, all []candidate) (*scenario.Scenario, error) {
	s, r, err := run(optionsFor(reference, all...))
	if err != nil {
		return nil, err
	}
	r.Strategies = append(r.Strategies, a.Result.Strategies[1:]...)
	for _, t := range a.Result.Thresholds {
		if t.Strategy != reference {
			r.Thresholds = append(r.Thresholds, t)
		}
	}
	diagnosis.Add(r)
	for i := range r.Strategies { // some mitigations change the fault on purpose
		if d := &r.Strategies[i].Diagnosis; d.Outcome == result.NotComparable && !d.Severe() {
			d.Outcome = result.Works
		} else if d.Outcome == result.NotComparable {
			d.Outcome = diagnosis.Judge(r, &r.Strategies[i], &r.Strategies[0])
		}
	}
	a.Result = r
	return s, nil
}

// bestCandidate returns the candidate to build on in the next round, or nil if none
// improves on from. It picks the cheapest one that works, if any. Otherwise it picks the
// first improvement, unless a later one has noticeably higher throughput.
func bestCandidate(r *result.Result, tried []candidate, from *result.Strategy) (best *result.Strategy) {
	for _, c := range tried {
		i := slices.IndexFunc(r.Strategies, func(s result.Strategy) bool { return s.Name == c.name })
		if i < 0 {
			continue
		}
		s := &r.Strategies[i]
		if s.Diagnosis.Rank == 1 {
			return s
		}
		if improvesOn(s, from) && (best == nil || s.Throughput.Mean > noticeable*best.Throughput.Mean) {
			best = s
		}
	}
	return best
}

// improvesOn reports whether s is an improvement over from. If from loses writes, s
// must lose noticeably fewer. Otherwise s must lose none, have comparable throughput,
// and do one of the following: move the bottleneck, halve the share of affected
// operations, or meet more SLOs while still having errors or overload to fix.
func improvesOn(s, from *result.Strategy) bool {
	if lost := from.Cost.LostWrites; lost > 0 {
		return noticeable*s.Cost.LostWrites < lost
	}
	was, is := &from.Diagnosis.Bottleneck, &s.Diagnosis.Bottleneck
	keepsMore := len(s.Diagnosis.MissedSLOs) < len(from.Diagnosis.MissedSLOs)
	same := is.Kind == was.Kind && is.Key == was.Key && is.Slot == was.Slot
	return s.Cost.LostWrites == 0 && noticeable*s.Throughput.Mean >= from.Throughput.Mean &&
		(!same || 2*affectedShare(s) < affectedShare(from) || keepsMore && !eventuallySucceeds(s))
}

// affectedShare returns the share of operations that fail, go unanswered, or take too
// long to be useful.
func affectedShare(s *result.Strategy) float64 {
	slow := 0.0
	for _, p := range slices.Backward(s.Latency.Curve) {
		if p.Micros < diagnosis.MaxTolerableLatency {
			break
		}
		slow = 1 - p.Quantile
	}
	return s.Unanswered() + slow
}

// eventuallySucceeds reports whether s is free of errors and overload, regardless of
// latency.
func eventuallySucceeds(s *result.Strategy) bool {
	return !s.Diagnosis.Has(result.OperationsFail) && !s.Diagnosis.Has(result.Overloaded)
}

// rank fills in a.Mitigations from the candidates that were tried. Those that work come first,
// cheapest first. Next come those that help, ordered by the SLOs that they meet and by
// how much they help, and then the rest.
func rank(a *result.Advice, tried []candidate) {
	outcomes := []result.Outcome{result.Works, result.Better, result.Helps}
	byName := map[string]*result.Strategy{}
	for i := range a.Result.Strategies {
		byName[a.Result.Strategies[i].Name] = &a.Result.Strategies[i]
	}
	for _, c := range tried {
		if s := byName[c.name]; s != nil { // nil if it was too large to simulate
			costs, work := c.costs()
			s.Diagnosis.TradeOffs = append(s.Diagnosis.TradeOffs, costs...)
			a.Mitigations = append(a.Mitigations, result.Mitigation{Name: c.name, Outcome: s.Diagnosis.Outcome,
				Settings: strategyTOML(c.name, c.lines), Work: work})
		}
	}
	outcomeOrder := func(c result.Mitigation) int {
		if i := slices.Index(outcomes, c.Outcome); i >= 0 {
			return i
		}
		return len(outcomes)
	}
	work := func(c result.Mitigation) int { return min(1, len(c.Work)) } // prefer mitigations that only change settings
	closed, enough := a.Result.Strategies[0].IsClosedLoop(), targetRate(a.Result)
	slices.SortStableFunc(a.Mitigations, func(x, y result.Mitigation) int {
		s, t := byName[x.Name], byName[y.Name]
		switch {
		case outcomeOrder(x) != outcomeOrder(y) || outcomeOrder(x) == len(outcomes):
			return outcomeOrder(x) - outcomeOrder(y)
		case x.Outcome == result.Works:
			return diagnosis.CompareCost(s, t)
		case x.Outcome == result.Better && closed:
			faster := cmp.Compare(t.Throughput.Mean, s.Throughput.Mean)
			if min(s.Throughput.Mean, t.Throughput.Mean) < enough {
				return faster
			}
			return cmp.Or(diagnosis.CompareCost(s, t), work(x)-work(y), faster)
		}
		first, second := logBucket(affectedShare(s))-logBucket(affectedShare(t)), logBucket(t.Throughput.Mean)-logBucket(s.Throughput.Mean)
		if closed { // blocked workers stop sending, so the error rate understates the impact
			first, second = second, first
		} else if eventuallySucceeds(s) != eventuallySucceeds(t) { // a slow reply is better than none
			first = cmp.Compare(s.Unanswered(), t.Unanswered())
		}
		return cmp.Or(len(s.Diagnosis.MissedSLOs)-len(t.Diagnosis.MissedSLOs),
			logBucket(s.Cost.LostWrites)-logBucket(t.Cost.LostWrites), first, second,
			logBucket(outage(s))-logBucket(outage(t)), diagnosis.CompareCost(s, t), len(s.Changes)-len(t.Changes))
	})
	for i, c := range a.Mitigations {
		if c.Outcome == result.Works {
			byName[c.Name].Diagnosis.Rank = i + 1
		}
	}
	dropRedundant(a, byName)
	sortPartialFixes(a)
}

// sortPartialFixes reorders the strategies that only help to match a.Mitigations, so that
// reports list the best one first.
func sortPartialFixes(a *result.Advice) {
	helps := slices.DeleteFunc(slices.Clone(a.Mitigations), func(c result.Mitigation) bool { return c.Outcome != result.Helps })
	was := slices.Clone(a.Result.Strategies)
	for i := range was {
		if was[i].Diagnosis.Outcome == result.Helps {
			best := slices.IndexFunc(was, func(s result.Strategy) bool { return s.Name == helps[0].Name })
			a.Result.Strategies[i], helps = was[best], helps[1:]
		}
	}
}

// targetRate returns the throughput that is good enough for a closed-loop workload,
// which has no offered load to meet. It is twice the original throughput or half that of
// the best mitigation, whichever is lower.
func targetRate(r *result.Result) float64 {
	best := 0.0
	for i := range r.Strategies {
		if s := &r.Strategies[i]; s.Diagnosis.Outcome == result.Better {
			best = max(best, s.Throughput.Mean)
		}
	}
	return min(2*r.Strategies[0].Throughput.Mean, best/2)
}

// dropRedundant removes combinations that do not solve the problem and help no more than
// the candidate that they extend.
func dropRedundant(a *result.Advice, byName map[string]*result.Strategy) {
	all, r := slices.Clone(a.Mitigations), a.Result
	a.Mitigations = slices.DeleteFunc(a.Mitigations, func(c result.Mitigation) bool {
		return c.Outcome != result.Works && slices.ContainsFunc(all, func(part result.Mitigation) bool {
			return strings.HasPrefix(c.Name, part.Name+"-and-") && c.Outcome == part.Outcome && !helpsMoreThan(byName[c.Name], byName[part.Name])
		})
	})
	dropped := func(name string) bool {
		named := func(c result.Mitigation) bool { return c.Name == name }
		return slices.ContainsFunc(all, named) && !slices.ContainsFunc(a.Mitigations, named)
	}
	r.Strategies = slices.DeleteFunc(r.Strategies, func(s result.Strategy) bool { return dropped(s.Name) })
	r.Thresholds = slices.DeleteFunc(r.Thresholds, func(t result.Threshold) bool { return dropped(t.Strategy) })
}

// logBucket maps x to a logarithmic scale, so that similar values usually compare equal.
// Doubling x adds 2.
func logBucket(x float64) int {
	_, exponent := math.Frexp(max(x*x, 1e-6))
	return exponent
}

// outage returns the longest outage in microseconds, or 0 if s has no outage problem.
func outage(s *result.Strategy) float64 {
	if !s.Diagnosis.Has(result.Unavailable) {
		return 0
	}
	return s.Control.Longest.Mean
}

// helpsMoreThan reports whether a is noticeably better than b in throughput, affected
// operations or lost writes.
func helpsMoreThan(a, b *result.Strategy) bool {
	return a.Throughput.Mean >= noticeable*b.Throughput.Mean || affectedShare(b) > noticeable*affectedShare(a) ||
		b.Cost.LostWrites > noticeable*a.Cost.LostWrites
}
