package reports

import (
	"cmp"
	"fmt"
	"slices"

	"hotslot/internal/rule"
	"hotslot/internal/text"
	"hotslot/reports/doc"
	"hotslot/result"
)

// adviceProblemLines returns the caveats of an import and the problem. If the SLO is missed, the problem is what the
// experiments have confirmed. With details, it lists all of them.
func adviceProblemLines(a *result.Advice, withDetails bool) []doc.Line {
	lines := Caveats(&a.Result.Scenario.Evidence)
	if a.Partial {
		lines = append(lines, line("PARTIAL", interruptedSearch))
	}
	problem, s := a.Problem(), &a.Result.Strategies[0]
	if a.InPlaceOf != "" {
		lines = append(lines, line("STRATEGY", a.InPlaceOf+" has no problem, so this advice is for "+s.Name+"."))
	}
	isMissed := a.Symptom != nil && s.SLO.Verdict == result.Fail && !a.Partial
	switch {
	case !isMissed:
		lines = append(lines, problemLines(a.Result)...)
	case problem == nil:
		lines = append(lines, unconfirmedLines(a)...)
	default:
		lines = append(lines, confirmedLines(a, problem)...)
	}
	isUnnamed := func(part result.Ref) bool {
		return part.Kind == result.WorkloadRef && !slices.Contains(s.Cause().Refs(part.Kind), part)
	}
	for i := range a.Suspects {
		suspect := &a.Suspects[i]
		isNews := suspect.Role == result.IsCause && !isMissed && slices.ContainsFunc(suspect.Without, isUnnamed) ||
			suspect.Role == result.IsTrigger && isMissed && problem == nil
		switch {
		case suspect == problem && isMissed && (suspect.Option == "" || !withDetails): // The effect covers it.
		case suspect.Role == result.IsCause && len(suspect.Settings) > 0 && suspect.Share >= 0.8*problem.Share:
			lines = append(lines, line("SETTING", describeExperiment(a, suspect)))
		case withDetails || isNews:
			lines = append(lines, line("TESTED", describeExperiment(a, suspect)))
		}
	}
	return lines
}

// FirstFinding describes the problem of the only strategy in r, before any experiment has tested it. It returns "" if
// the run has no finding that clients notice.
func FirstFinding(r *result.Result) string {
	if lines := problemLines(result.Rounded(r)); len(lines) > 0 {
		return lines[0].Text
	}
	return ""
}

// unconfirmedLines presents the diagnosis as what it is if no experiment has found a cause: the account of an event,
// or a suspicion.
func unconfirmedLines(a *result.Advice) []doc.Line {
	lines := problemLines(a.Result)
	if len(lines) == 0 {
		return lines
	}
	cause := cmp.Or(a.Result.Strategies[0].Cause(), &result.Diagnostic{Area: result.Topology})
	if triggerOf(a) != "" && (cause.Area == result.Topology || cause.Name(result.EventRef) != "") {
		lines[0].Label = "TRIGGER"
		return slices.DeleteFunc(lines, func(l doc.Line) bool { return l.Label == "SETTING" })
	}
	if cause.Rule == rule.Unknown { // It already says that the cause was not found.
		return lines
	}
	lines[0].Label = "SUSPECT"
	return slices.Insert(lines, 1, line("", "No experiment confirms that this is the problem."))
}

// confirmedLines describes the problem and its effect. They go on to the trigger and to other findings, except those
// that the experiments have not confirmed.
func confirmedLines(a *result.Advice, problem *result.Suspect) []doc.Line {
	s := a.Result.Strategies[0]
	var confirmed, tested []int
	for _, suspect := range a.Suspects {
		tested = append(tested, suspect.Findings...)
		if suspect.Role == result.IsCause {
			confirmed = append(confirmed, suspect.Findings...)
		}
	}
	// A finding about another objective has not been tested, and stays as it is.
	missed := cmp.Or(s.Cause(), new(result.Diagnostic)).SLOs
	for i, d := range s.Diagnostics {
		isOther := slices.ContainsFunc(d.SLOs, func(expr string) bool { return !slices.Contains(missed, expr) })
		if isOther && missed != nil && !slices.Contains(tested, i) {
			confirmed = append(confirmed, i)
		}
	}
	var findings []result.Diagnostic
	if len(problem.Findings) == 0 {
		findings = append(findings, asFinding(a, problem))
	}
	for _, i := range confirmed {
		findings = append(findings, s.Diagnostics[i])
	}
	findings[0].Severity = max(findings[0].Severity, result.Warning)
	findings[0].Trigger = cmp.Or(findings[0].Trigger, triggerOf(a))
	effect := describeExperiment(a, problem)
	if problem.Option != "" { // Only the details list every option.
		effect = describeValueIf(a, "without this problem", problem.Value)
	}
	for i := range findings {
		findings[i].Settings = nil // The effect names the one that matters.
	}
	s.Diagnostics = findings
	r := *a.Result
	r.Strategies = append([]result.Strategy{s}, r.Strategies[1:]...)
	lines := problemLines(&r)
	return slices.Insert(lines, min(1, len(lines)), line("EFFECT", effect))
}

// triggerOf returns the name of the event without which there is no problem, or "".
func triggerOf(a *result.Advice) string {
	if i := slices.IndexFunc(a.Suspects, func(s result.Suspect) bool { return s.Role == result.IsTrigger }); i >= 0 {
		return a.Suspects[i].Without[0].Name
	}
	return ""
}

// asFinding words a cause that no rule has nominated.
func asFinding(a *result.Advice, s *result.Suspect) result.Diagnostic {
	message := describeSettings(s)
	switch {
	case len(s.Settings) > 0:
	case s.Without[0].Kind == result.LoadRef:
		message = "the load is too high"
	default:
		message = "the cause is " + describeParts(s.Without)
	}
	return result.Diagnostic{Severity: result.Degraded, Seeds: a.Result.Strategies[0].Seeds, Message: message}
}

// describeSettings names the settings of s as the cause, and says what they mean.
func describeSettings(s *result.Suspect) string {
	var all []string
	for _, c := range s.Settings {
		value := ""
		if c.From != "" {
			value = " = " + c.From
		}
		all = append(all, fmt.Sprintf("%s%s (%s)", c.Path, value, c.About))
	}
	if len(all) > 1 {
		return "the cause is the combination of " + text.List(all)
	}
	return "the cause is the setting " + text.List(all)
}

func describeParts(parts []result.Ref) string {
	var names []string
	for _, part := range parts {
		name := string(part.Kind) + " " + part.Name
		if part.Kind == result.LoadRef {
			name = "90% of the load"
		}
		names = append(names, name)
	}
	return text.List(names)
}

// describeRemoval says how the run for s differs from the original strategy, as in "without workload import".
func describeRemoval(a *result.Advice, s *result.Suspect) string {
	var changes, actions []string
	for _, c := range s.Settings {
		actions = append(actions, c.Action)
		if c.To == "" {
			changes = append(changes, "without "+string(c.Path)+" ("+c.About+")")
		} else {
			changes = append(changes, "with "+string(c.Path)+" = "+c.To)
		}
	}
	for _, i := range s.Findings {
		title := a.Result.Strategies[0].Diagnostics[i].Title
		if s.Option != "" && !slices.Contains(changes, title) {
			changes = append(changes, title)
		}
	}
	switch {
	case s.Option != "":
		return "with " + s.Option + ", which is aimed at " + text.List(changes)
	case len(s.Settings) > 0 && !slices.Contains(actions, ""):
		return "if you were to " + text.List(actions)
	case len(s.Settings) > 0:
		return text.List(changes)
	}
	return "without " + describeParts(s.Without)
}

// describeExperiment says what becomes of the missed objective without s.
func describeExperiment(a *result.Advice, s *result.Suspect) string {
	msg := describeValueIf(a, describeRemoval(a, s), s.Value)
	for _, c := range s.Settings {
		if c.LackedBy != "" && c.LackedBy == a.Provider {
			return msg + " " + a.Provider + " does not let you change this."
		} else if c.LackedBy != "" {
			return msg + " There is no option for this in " + c.LackedBy + "."
		}
	}
	return msg
}

// describeValueIf says that the missed objective would have the value m on the given condition.
func describeValueIf(a *result.Advice, condition string, m result.Measurement) string {
	value := FormatMeasurement(m)
	if !a.Symptom.Never {
		value += " instead of " + FormatMeasurement(*a.Symptom)
	}
	return fmt.Sprintf("%s, the %s would be %s.", text.Capitalize(condition), a.Symptom.Name, value)
}

// FormatMeasurement returns the value of m with its unit.
func FormatMeasurement(m result.Measurement) string {
	value := text.UnitOf(m.Unit).Short(m.Value)
	if m.Unit == "" {
		value = text.Exact(result.One(m.Value))
	}
	switch {
	case m.Never:
		return "never"
	case m.AtLeast:
		return "over " + value
	}
	return text.About(m.IsProjected, value)
}
