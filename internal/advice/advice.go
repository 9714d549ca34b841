// Package advice finds out what solves the problem of a scenario. It takes what the diagnosis found, tries the cures
// against such a bottleneck under the same load, and ranks those that work by what they cost.
//
// Each cure is a strategy, so users can paste it into their file. If the first one only uncovers the next bottleneck,
// the search goes on from there, three cures deep at most.
//
// It does not try what needs other data or other commands than the scenario has, such as Lua scripts or another model
// of the data.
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

// ErrNoProblem is returned, with the result, for a strategy that needs no cure.
var ErrNoProblem = errors.New("no problem found")

// A reader returns the scenario with further strategies, and only some of them.
type reader func(scenario.Options) (*scenario.Scenario, error)

// A simulator runs a scenario, as experiment.Run does.
type simulator func(context.Context, *scenario.Scenario) (*result.Result, error)

// A runner reads and runs some strategies.
type runner func(scenario.Options) (*scenario.Scenario, *result.Result, error)

const (
	rounds     = 3   // cures that are combined
	noticeable = 1.2 // factor between throughputs that are different
)

// Find tries the cures for a strategy; "" is the first one with a problem, beginning with the baseline. If the context
// is done after the first result, it returns what is known by then, marked as partial, and the context's error.
func Find(ctx context.Context, read reader, strategy string, simulate simulator) (*result.Advice, error) {
	var chosen []string
	if strategy != "" {
		chosen = []string{strategy}
	}
	own, err := read(scenario.Options{Strategies: chosen}) // without cures: none passes for a strategy of the file
	if err != nil {
		return nil, err
	}
	file, err := read(scenario.Options{})
	if err != nil {
		return nil, err
	}
	run := func(some scenario.Options) (*scenario.Scenario, *result.Result, error) {
		s, err := read(some)
		if err != nil {
			return nil, nil, err
		}
		s.Settle()
		s.Thresholds = s.Limits // others say what the scenario expects of its strategies
		r, err := simulate(ctx, s)
		if r == nil || ctx.Err() != nil {
			return nil, nil, cmp.Or(err, ctx.Err())
		}
		for i := range r.Thresholds { // whatever metric the user has chosen to keep
			r.Thresholds[i].IsLimit = true
		}
		diagnosis.Add(r)
		return s, r, nil // without strategies that are too large to be run
	}
	s, r, err := firstProblem(own, run)
	if r == nil {
		return nil, err
	}
	advice, name := &result.Advice{Schema: result.AdviceSchema, Result: r}, r.Strategies[0].Name
	if err != nil {
		return advice, err
	}
	first := newPatient(&s.Strategies[0].Settings, &r.Strategies[0])
	p, base := first, candidate{lines: ownLines(s.Strategies[0].Changes)}
	var all []candidate
	for range rounds {
		tried, rejected, err := valid(read, name, candidates(p, base, file.Strategies))
		if err != nil {
			return nil, err
		}
		advice.RuledOut = append(advice.RuledOut, rejected...)
		if len(tried) == 0 {
			break
		}
		changed, err := try(run, advice, name, tried)
		if advice.Partial = errors.Is(err, context.Canceled); advice.Partial {
			rank(advice, all)
			return advice, err
		}
		if err != nil {
			return nil, err
		}
		all = append(all, tried...)
		best := promising(advice.Result, tried, p.outcome)
		done := len(p.outcome.Diagnosis.Problems) == 0 || slices.ContainsFunc(advice.Result.Strategies, worksWell)
		if best == nil || done {
			break
		}
		base = tried[slices.IndexFunc(tried, func(c candidate) bool { return c.name == best.Name })]
		i := slices.IndexFunc(changed.Strategies, func(s scenario.Strategy) bool { return s.Name == best.Name })
		p = newPatient(&changed.Strategies[i].Settings, best)
	}
	rank(advice, all)
	advice.RuledOut = append(first.ruledOut(all), advice.RuledOut...)
	return advice, nil
}

// firstProblem runs the strategies one by one, the baseline first, until one has a problem. Of the baseline it is
// enough that something could be quicker. If none has, it returns the result of the baseline, and ErrNoProblem.
func firstProblem(own *scenario.Scenario, run runner) (*scenario.Scenario, *result.Result, error) {
	baseline := own.Strategies[own.Baseline()].Name
	s, r, err := run(with(baseline))
	if err != nil || len(r.Strategies[0].Diagnosis.Problems) > 0 || r.Strategies[0].Diagnosis.Bottleneck.Kind != "" {
		return s, r, err
	}
	for _, other := range own.Strategies {
		if other.Name == baseline {
			continue
		}
		s, r, err := run(with(other.Name))
		if err != nil || len(r.Strategies[0].Diagnosis.Problems) > 0 {
			return s, r, err
		}
	}
	return s, r, ErrNoProblem
}

// worksWell reports whether a strategy solves the problem and has room left.
func worksWell(s result.Strategy) bool {
	return s.Diagnosis.Outcome == result.Works && !s.Diagnosis.Has(result.NearLimit)
}

// A candidate is a cure for one strategy, with those that it builds upon.
type candidate struct {
	name  string
	lines []string // of the strategy
	cures []*cure
	main  []string // the first line of each cure
}

// isUndoneBy reports whether the lines of a further cure take back another one.
func (c *candidate) isUndoneBy(next *cure, lines []string) bool {
	for i, line := range c.main {
		if c.cures[i] != next && !slices.Contains(over([]string{line}, lines), line) {
			return true
		}
	}
	return false
}

// costs returns what no run shows of a candidate, and its work in words.
func (c *candidate) costs() (costs []result.Extra, work string) {
	atomicity, people := result.Extra{Kind: result.LostAtomicity}, result.Extra{Kind: result.EngineeringWork}
	for _, one := range c.cures {
		if slices.Contains(lessAtomic, one.name) {
			atomicity.Value++
		}
		if !strings.Contains(work, one.work) {
			work = joined(work, "; ", one.work)
			people.Value++
		}
	}
	return slices.DeleteFunc([]result.Extra{atomicity, people}, func(e result.Extra) bool { return e.Value == 0 }), work
}

// candidates returns the cures against what limits a patient, under names that no strategy of the file has.
func candidates(p *patient, base candidate, taken []scenario.Strategy) (all []candidate) {
	for i := range cures {
		c := &cures[i]
		if c.against != nil && !p.suffers(c.against...) {
			continue
		}
		lines := c.settings(p)
		if lines != nil && p.hasSetting(lines[0]) && !slices.Contains(base.lines, lines[0]) &&
			!base.isUndoneBy(c, lines) {
			name := joined(base.name, "-and-", c.name)
			for slices.ContainsFunc(taken, func(s scenario.Strategy) bool { return s.Name == name }) {
				name += "-advised"
			}
			all = append(all, candidate{name, over(base.lines, lines), append(slices.Clone(base.cures), c),
				append(slices.Clone(base.main), lines[0])})
		}
	}
	return all
}

// valid returns the candidates that the scenario accepts, and the reason for
// each one that it rejects. It returns an error if a candidate is not even valid
// TOML, which is a bug in this package.
func valid(read reader, reference string, all []candidate) (ok []candidate, rejected []result.RuledOut, err error) {
	if _, err := read(with(reference, all...)); err == nil {
		return all, nil, nil
	}
	for _, c := range all {
		if _, err := toml.Decode(table(c.name, c.lines), new(map[string]any)); err != nil {
			return nil, nil, fmt.Errorf("internal error: mitigation %s is not valid TOML: %w", c.name, err)
		}
		_, err := read(with(reference, c))
		var invalid scenario.Errors
		switch {
		case err == nil:
			ok = append(ok, c)
		case errors.As(err, &invalid):
			problem, _, _ := strings.Cut(invalid[0].Msg, ". ") // the rest tells the user what to write instead
			rejected = append(rejected, result.RuledOut{Cures: []string{c.name}, Why: "not valid in this scenario: " + problem})
		default:
			return nil, nil, err
		}
	}
	return ok, rejected, nil
}

// with returns the options of a reference with some candidates.
func with(reference string, all ...candidate) scenario.Options {
	o := scenario.Options{Strategies: []string{reference}, More: table(reference, nil)}
	for _, c := range all {
		o.Strategies, o.More = append(o.Strategies, c.name), o.More+table(c.name, c.lines)
	}
	return o
}

// joined returns two texts with something between them, unless one is empty.
func joined(a, between, b string) string {
	if a == "" || b == "" {
		return a + b
	}
	return a + between + b
}

// over returns lines with further ones, which replace those of the same path.
func over(base, lines []string) []string {
	path := func(line string) string { path, _, _ := strings.Cut(line, " = "); return path }
	kept := slices.DeleteFunc(slices.Clone(base), func(old string) bool {
		return slices.ContainsFunc(lines, func(line string) bool { return path(line) == path(old) })
	})
	return append(kept, lines...)
}

// try runs the candidates and adds them to the result of the advice. It returns the scenario with them.
func try(run runner, a *result.Advice, reference string, all []candidate) (*scenario.Scenario, error) {
	s, r, err := run(with(reference, all...))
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
	for i := range r.Strategies { // that something else happens to the cluster is what some cures are
		if d := &r.Strategies[i].Diagnosis; d.Outcome == result.OtherFault && !d.Severe() {
			d.Outcome = result.Works
		} else if d.Outcome == result.OtherFault {
			d.Outcome = diagnosis.Judge(r, &r.Strategies[i], &r.Strategies[0])
		}
	}
	a.Result = r
	return s, nil
}

// promising returns the best candidate that relieves a strategy; nil if none does. The best is the first in the order
// of the cures, unless another one serves noticeably more. The cheapest one that works comes before all others.
func promising(r *result.Result, tried []candidate, from *result.Strategy) (best *result.Strategy) {
	for _, c := range tried {
		i := slices.IndexFunc(r.Strategies, func(s result.Strategy) bool { return s.Name == c.name })
		if i < 0 {
			continue
		}
		s := &r.Strategies[i]
		if s.Diagnosis.Rank == 1 {
			return s
		}
		if relieves(s, from) && (best == nil || s.Throughput.Mean > noticeable*best.Throughput.Mean) {
			best = s
		}
	}
	return best
}

// relieves reports whether a strategy loses fewer writes than another one. If that loses none, it must serve as much,
// and disturb half as many operations, be limited by something else, or keep more limits with errors left to cure.
func relieves(s, from *result.Strategy) bool {
	if lost := from.Cost.LostWrites; lost > 0 {
		return noticeable*s.Cost.LostWrites < lost
	}
	was, is := &from.Diagnosis.Bottleneck, &s.Diagnosis.Bottleneck
	keepsMore := len(s.Diagnosis.Missed) < len(from.Diagnosis.Missed)
	same := is.Kind == was.Kind && is.Key == was.Key && is.Slot == was.Slot
	return s.Cost.LostWrites == 0 && noticeable*s.Throughput.Mean >= from.Throughput.Mean &&
		(!same || 2*disturbed(s) < disturbed(from) || keepsMore && !answersAll(s))
}

// disturbed returns the share of the operations that fail, or take so long that nobody waits for them.
func disturbed(s *result.Strategy) float64 {
	slow := 0.0
	for _, p := range slices.Backward(s.Latency.Curve) {
		if p.Micros < diagnosis.Patience {
			break
		}
		slow = 1 - p.Quantile
	}
	return s.Unanswered() + slow
}

// answersAll reports whether operations succeed in the end, however long they take.
func answersAll(s *result.Strategy) bool {
	return !s.Diagnosis.Has(result.OperationsFail) && !s.Diagnosis.Has(result.Overloaded)
}

// rank lists the cures that were tried: those that hold, by cost, then those that help, by the limits that they
// keep and by how much they help, then the others.
func rank(a *result.Advice, tried []candidate) {
	outcomes := []result.Outcome{result.Works, result.Better, result.Helps}
	of := map[string]*result.Strategy{}
	for i := range a.Result.Strategies {
		of[a.Result.Strategies[i].Name] = &a.Result.Strategies[i]
	}
	for _, c := range tried {
		if s := of[c.name]; s != nil { // else it was too large to be run
			costs, work := c.costs()
			s.Diagnosis.Costs = append(s.Diagnosis.Costs, costs...)
			a.Cures = append(a.Cures, result.Cure{Name: c.name, Outcome: s.Diagnosis.Outcome,
				Settings: table(c.name, c.lines), Work: work})
		}
	}
	place := func(c result.Cure) int {
		if i := slices.Index(outcomes, c.Outcome); i >= 0 {
			return i
		}
		return len(outcomes)
	}
	work := func(c result.Cure) int { return min(1, len(c.Work)) } // a setting alone is the least
	closed, enough := a.Result.Strategies[0].Closed(), enoughRate(a.Result)
	slices.SortStableFunc(a.Cures, func(x, y result.Cure) int {
		s, t := of[x.Name], of[y.Name]
		switch {
		case place(x) != place(y) || place(x) == len(outcomes):
			return place(x) - place(y)
		case x.Outcome == result.Works:
			return diagnosis.Cheaper(s, t)
		case x.Outcome == result.Better && closed:
			faster := cmp.Compare(t.Throughput.Mean, s.Throughput.Mean)
			if min(s.Throughput.Mean, t.Throughput.Mean) < enough {
				return faster
			}
			return cmp.Or(diagnosis.Cheaper(s, t), work(x)-work(y), faster)
		}
		first, second := level(disturbed(s))-level(disturbed(t)), level(t.Throughput.Mean)-level(s.Throughput.Mean)
		if closed { // workers that hang send nothing, so few of their operations fail
			first, second = second, first
		} else if answersAll(s) != answersAll(t) { // late is better than never
			first = cmp.Compare(s.Unanswered(), t.Unanswered())
		}
		return cmp.Or(len(s.Diagnosis.Missed)-len(t.Diagnosis.Missed),
			level(s.Cost.LostWrites)-level(t.Cost.LostWrites), first, second,
			level(outage(s))-level(outage(t)), diagnosis.Cheaper(s, t), len(s.Changes)-len(t.Changes))
	})
	for i, c := range a.Cures {
		if c.Outcome == result.Works {
			of[c.Name].Diagnosis.Rank = i + 1
		}
	}
	dropNeedless(a, of)
	orderHelps(a)
}

// orderHelps lets the strategies that only help change places, so that reports name the best one first.
func orderHelps(a *result.Advice) {
	helps := slices.DeleteFunc(slices.Clone(a.Cures), func(c result.Cure) bool { return c.Outcome != result.Helps })
	was := slices.Clone(a.Result.Strategies)
	for i := range was {
		if was[i].Diagnosis.Outcome == result.Helps {
			best := slices.IndexFunc(was, func(s result.Strategy) bool { return s.Name == helps[0].Name })
			a.Result.Strategies[i], helps = was[best], helps[1:]
		}
	}
}

// enoughRate returns the throughput at which a cure holds if workers send as fast as they can, and so ask for no rate:
// twice that of the patient, or half that of the best cure.
func enoughRate(r *result.Result) float64 {
	best := 0.0
	for i := range r.Strategies {
		if s := &r.Strategies[i]; s.Diagnosis.Outcome == result.Better {
			best = max(best, s.Throughput.Mean)
		}
	}
	return min(2*r.Strategies[0].Throughput.Mean, best/2)
}

// dropNeedless removes the combinations that do not work, and do no more than their first part.
func dropNeedless(a *result.Advice, of map[string]*result.Strategy) {
	all, r := slices.Clone(a.Cures), a.Result
	a.Cures = slices.DeleteFunc(a.Cures, func(c result.Cure) bool {
		return c.Outcome != result.Works && slices.ContainsFunc(all, func(part result.Cure) bool {
			return strings.HasPrefix(c.Name, part.Name+"-and-") && c.Outcome == part.Outcome && !more(of[c.Name], of[part.Name])
		})
	})
	dropped := func(name string) bool {
		named := func(c result.Cure) bool { return c.Name == name }
		return slices.ContainsFunc(all, named) && !slices.ContainsFunc(a.Cures, named)
	}
	r.Strategies = slices.DeleteFunc(r.Strategies, func(s result.Strategy) bool { return dropped(s.Name) })
	r.Thresholds = slices.DeleteFunc(r.Thresholds, func(t result.Threshold) bool { return dropped(t.Strategy) })
}

// level returns the same number for figures that differ little: it rises by two when they double.
func level(x float64) int {
	_, exponent := math.Frexp(max(x*x, 1e-6))
	return exponent
}

// outage returns the longest time in which a slot had no primary.
func outage(s *result.Strategy) float64 {
	if !s.Diagnosis.Has(result.Unavailable) {
		return 0
	}
	return s.Control.Longest.Mean
}

// more reports whether a strategy helps noticeably more than another one.
func more(a, b *result.Strategy) bool {
	return a.Throughput.Mean >= noticeable*b.Throughput.Mean || disturbed(b) > noticeable*disturbed(a) ||
		b.Cost.LostWrites > noticeable*a.Cost.LostWrites
}
