package advice

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"hotslot/result"
)

// resultFacts lists the decisions in r, one per line and free of any report's wording:
//
//	first NAME                  the strategy that leads
//	beats NAME by TERM          why it precedes the next
//	NAME caveat: TEXT           a caveat other than a side effect
//	pass NAME                   the verdict on a strategy; likewise fail and inconclusive
//	NAME costs KIND [SUBJECT]   a trade-off
func resultFacts(r *result.Result) (facts []string) {
	if lead := r.Lead(); lead != nil {
		facts = append(facts, "first "+lead.Name)
	}
	if d := r.Decision; d != nil {
		facts = append(facts, fmt.Sprint("beats ", d.RunnerUp, " by ", d.Term))
	}
	for _, s := range r.Ordered() {
		facts = append(facts, fmt.Sprint(s.SLO.Verdict, " ", s.Name))
		for _, caveat := range s.Caveats.Catches() {
			facts = append(facts, s.Name+" caveat: "+caveat)
		}
		for _, t := range slices.Concat(s.OtherQuestion, s.TradeOffs) {
			facts = append(facts, strings.TrimSpace(fmt.Sprint(s.Name, " costs ", t.Kind, " ", t.Subject)))
		}
	}
	return facts
}

// shortlist is the number of options that users see without asking for details.
const shortlist = 6

// adviceFacts is like resultFacts. It has a verdict only for the shortlist and for the options that are recommended
// or refuted, and adds:
//
//	problem RULE                the finding that is confirmed, or else the leading one
//	problem KIND NAME           one of its subjects
//	cause WHAT                  what an experiment removed, as in "setting node.tls"; likewise trigger and cleared
//	order NAME NAME...          all options
//	tried NAME VERDICT          any option
//	screened NAME               an option without a plain run
//	recommended NAME SIDE       the first option, or its alternative
//	second NAME                 that alternative
//	refuted NAME                likewise last-resort
//	NAME sets PATH = VALUE      a line to paste
//	NAME does: TEXT             an instruction
func adviceFacts(a *result.Advice) []string {
	facts := resultFacts(a.Result)
	add := func(format string, args ...any) { facts = append(facts, fmt.Sprintf(format, args...)) }
	original := &a.Result.Strategies[0]
	problem := original.Cause()
	if confirmed := a.Problem(); confirmed != nil && confirmed.Findings != nil {
		problem = &original.Diagnostics[confirmed.Findings[0]]
	}
	if problem != nil {
		add("problem %s", problem.Rule)
		for _, subject := range problem.Subjects {
			add("problem %s %s", subject.Kind, subject.Name)
		}
	}
	for _, s := range a.Suspects {
		add("%s %s", s.Role, removed(s))
	}
	for _, m := range a.Screened {
		add("screened %s", m.Name)
	}
	add("order %s", strings.Join(a.Result.Order[1:], " "))
	for i, m := range a.Mitigations {
		s := a.Result.Strategy(m.Name)
		add("tried %s %s", m.Name, s.SLO.Verdict)
		if i >= shortlist && !m.Recommended && !s.IsRefuted() {
			facts = slices.DeleteFunc(facts, func(f string) bool { return f == fmt.Sprint(s.SLO.Verdict, " ", m.Name) })
		}
		if m.Recommended {
			add("recommended %s %s", m.Name, m.Side)
		}
		if m.Recommended && i > 0 {
			add("second %s", m.Name)
		}
		if s.IsRefuted() {
			add("refuted %s", m.Name)
		}
		if s.Caveats.Has(result.LastResort) {
			add("last-resort %s", m.Name)
		}
		for line := range strings.Lines(m.Settings) {
			if strings.Contains(line, " = ") {
				add("%s sets %s", m.Name, strings.Join(strings.Fields(line), " "))
			}
		}
		for _, change := range m.Changes {
			add("%s does: %s", m.Name, change)
		}
	}
	return facts
}

// removed names what the experiment for s has changed or left out.
func removed(s result.Suspect) string {
	var all []string
	for _, part := range s.Without {
		all = append(all, strings.TrimSpace(fmt.Sprint(part.Kind, " ", part.Name)))
	}
	for _, setting := range s.Settings {
		all = append(all, fmt.Sprint("setting ", setting.Path))
	}
	return cmp.Or(strings.Join(all, " and "), "option "+s.Option)
}

var factDirective = regexp.MustCompile(`(?m)^[#\s]*(Has|Lacks): (.*)`)

// checkFacts checks the lines "Has: PATTERN" and "Lacks: PATTERN" in want. A pattern has to match a whole fact.
func checkFacts(t *testing.T, facts []string, want string) {
	t.Helper()
	var failed []string
	for _, m := range factDirective.FindAllStringSubmatch(want, -1) {
		if slices.ContainsFunc(facts, regexp.MustCompile("^(?:"+m[2]+")$").MatchString) != (m[1] == "Has") {
			failed = append(failed, m[1]+": "+m[2])
		}
	}
	if failed != nil {
		t.Errorf("%q does not hold for:\n%s", failed, strings.Join(facts, "\n"))
	}
}
