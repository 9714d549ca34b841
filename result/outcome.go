package result

import (
	"errors"
	"fmt"
	"strings"
)

// An Expectation is the verdict on the SLO that a scenario declares for a strategy.
type Expectation string

// Values of Expectation.
const (
	ExpectPass Expectation = ""     // it must meet the SLO
	ExpectMiss Expectation = "miss" // it must miss the SLO, so that the declaration cannot become outdated
	ExpectAny  Expectation = "any"  // every verdict is acceptable, as in a sweep
)

// Outcome returns Pass if the verdict on the SLO of s is as expected, Fail if it is the opposite, and
// Inconclusive otherwise.
func (s *Strategy) Outcome() Verdict {
	switch {
	case s.Expect == ExpectAny && !s.SLO.Doubts.Has(InventedInput):
		return Pass
	case s.SLO.Verdict != Pass && s.SLO.Verdict != Fail:
		return Inconclusive
	case s.SLO.IsMet() == (s.Expect == ExpectPass):
		return Pass
	}
	return Fail
}

// Outcome returns the worst of the outcomes of the strategies and the verdicts on the assertions. It decides the
// exit status of "simulate run".
func (r *Result) Outcome() Verdict {
	occurs := map[Verdict]bool{}
	for i := range r.Strategies {
		occurs[r.Strategies[i].Outcome()] = true
	}
	for _, t := range r.Assertions {
		occurs[t.Verdict] = true
	}
	switch {
	case occurs[Fail]:
		return Fail
	case occurs[Inconclusive]:
		return Inconclusive
	}
	return Pass
}

// Err returns nil if the result is complete and its outcome is Pass, which is when "simulate run" exits with
// status 0. Otherwise the error has a line for each reason.
func (r *Result) Err() error {
	var errs []error
	if r.Partial {
		errs = append(errs, errors.New("the run was interrupted"))
	}
	add := func(strategy, reason string) {
		errs = append(errs, fmt.Errorf("%s: strategy %s: %s", r.Scenario.File, strategy, reason))
	}
	var deciding []Threshold
	for _, s := range r.Ordered() {
		switch own := s.SLO.With(s.SLO.Verdict); {
		case s.Outcome() == Pass:
		case s.SLO.IsMet():
			add(s.Name, "the SLO is met, but the scenario expects a miss")
		case s.SLO.Verdict == Inconclusive && s.SLO.Gaps() != nil:
			for _, d := range s.SLO.Gaps() {
				add(s.Name, "there is no verdict, because "+d.Message)
			}
		case len(own) == 0:
			add(s.Name, "it was not run")
		default:
			deciding = append(deciding, own...)
		}
	}
	for _, t := range append(deciding, r.Assertions...) {
		switch t.Verdict {
		case Fail:
			add(t.Strategy, t.Expr+" is not met (simulated: "+t.valueText()+")")
		case Inconclusive:
			add(t.Strategy, t.Expr+" is inconclusive (simulated: "+t.valueText()+")")
		}
	}
	return errors.Join(errs...)
}

// valueText returns the measured value in the threshold's unit.
func (t *Threshold) valueText() string {
	switch value := float64(t.Value); {
	case t.Never:
		return "never"
	case !finite(value):
		return "unknown"
	case t.Unit == "%":
		return fmt.Sprintf("%.3g%%", 100*value)
	default:
		return strings.TrimSpace(fmt.Sprintf("%.6g %s", value, t.Unit))
	}
}
