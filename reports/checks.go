package reports

import (
	"cmp"
	"slices"
	"strings"

	"hotslot/internal/text"
	"hotslot/result"
)

// A check is one of the things that decide the exit status: the SLO of a strategy, or an assertion.
type check struct {
	strategy string
	name     string // "SLO", or the text of the assertion
	line     int    // in the scenario file, or 0
	outcome  result.Verdict
	summary  string // a clause that names the strategy
	cause    string // of a failure; may be empty
}

// message returns the summary of c, followed by its cause.
func (c *check) message() string { return text.Clean(strings.TrimSpace(c.summary + ". " + c.cause)) }

// checks returns the checks of r, failures first.
func checks(r *result.Result) (all []check) {
	for _, s := range r.Ordered() {
		c := check{strategy: s.Name, name: "SLO", line: r.Scenario.SLOLine, outcome: s.Outcome()}
		c.summary = s.Name + " " + describeVerdict(&s.SLO)
		switch {
		case s.Seeds == 0:
			c.summary = s.Name + " was not run"
		case s.Expect == result.ExpectMiss && c.outcome == result.Pass:
			c.summary += ", as the file expects"
		case s.Expect == result.ExpectMiss && c.outcome == result.Fail:
			c.summary += `, but has expect = "miss"`
		case c.outcome == result.Fail:
			c.cause = describeCause(s)
		}
		all = append(all, c)
	}
	verbs := map[result.Verdict]string{
		result.Pass: " passes", result.Fail: " fails", result.Inconclusive: " is inconclusive on",
	}
	for _, t := range r.Assertions {
		all = append(all, check{
			strategy: t.Strategy, name: t.Expr, line: t.Line, outcome: t.Verdict,
			summary: t.Strategy + verbs[t.Verdict] + " the assertion " + t.Expr + describeMeasured(t),
			cause:   text.Capitalize(t.Reason),
		})
	}
	slices.SortStableFunc(all, func(a, b check) int {
		return cmp.Compare(slices.Index(verdictOrder, a.outcome), slices.Index(verdictOrder, b.outcome))
	})
	return all
}

// FailureReason says in a clause why r failed or is inconclusive. It returns "" if r passed.
func FailureReason(r *result.Result) string {
	outcome := r.Outcome()
	switch {
	case r.Partial && outcome != result.Fail:
		return "the run was interrupted"
	case outcome == result.Pass:
		return ""
	}
	var reasons []string
	for _, c := range checks(r) {
		if c.outcome == outcome {
			reasons = append(reasons, c.summary)
		}
	}
	return firstAndCount(reasons)
}

// runStatus returns the first line of a pull request comment on one or more results: pass or fail, with the reason.
func runStatus(results ...*result.Result) string {
	var failed, open, doubted []string
	for _, r := range results {
		reason := cmp.Or(FailureReason(r), describePassesInDoubt(r))
		if reason == "" {
			continue
		}
		if len(results) > 1 {
			reason = "in " + r.Scenario.File + ", " + reason
		}
		switch {
		case r.Outcome() == result.Fail:
			failed = append(failed, reason)
		case FailureReason(r) == "":
			doubted = append(doubted, reason)
		default:
			open = append(open, reason)
		}
	}
	switch {
	case failed != nil:
		return "Failed: " + strings.Join(failed, "; ")
	case open != nil:
		return "Inconclusive: " + strings.Join(open, "; ")
	case doubted != nil:
		return "Passed: " + strings.Join(doubted, "; ")
	}
	return "Passed"
}
