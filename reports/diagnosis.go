package reports

import (
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/rule"
	"hotslot/internal/text"
	"hotslot/reports/doc"
	"hotslot/result"
)

// sentence turns a clause into a sentence.
func sentence(clause string) string { return text.Capitalize(strings.TrimSuffix(clause, ".")) + "." }

// describeCause explains the strategy's leading cause in one sentence. It returns "" if there is none.
func describeCause(s *result.Strategy) string {
	if c := s.Cause(); c != nil {
		return sentence(describeDiagnostic(s, c))
	}
	return ""
}

// describeDiagnostic returns the message of d, and says so if d is not from every run.
func describeDiagnostic(s *result.Strategy, d *result.Diagnostic) string {
	if d.Seeds < s.Seeds {
		return fmt.Sprintf("%s (in %d of %d runs)", d.Message, d.Seeds, s.Seeds)
	}
	return d.Message
}

// faultLabel marks the line that tells the story of a fault.
const faultLabel = "FAULT"

// maxFurtherLines is the number of lines that may follow the cause and its evidence.
const maxFurtherLines = 2

// furtherLines returns the most important of what else there is to say about s: other causes, the
// story of a fault, the trigger, and the settings that contribute. The details have the rest.
func furtherLines(s *result.Strategy) []doc.Line {
	var causes, story, settings []doc.Line
	// Next to a problem, the story of an unrelated fault would read like its cause.
	isDueToFault := func(d result.Diagnostic) bool {
		isAbout := func(t result.Trigger) bool {
			named := len(d.Refs(result.EventRef)) == 0 ||
				slices.Contains(d.Subjects, result.Ref{Kind: result.EventRef, Name: t.Event})
			return t.Event != "" && d.Trigger == t.Event ||
				d.Area == result.Topology && d.Severity >= result.Minor && named
		}
		f := s.Accounting.Fault
		after := d.Period.FromS - f.Trigger.AtS
		beginsInOutage := d.Period.Ongoing && 0 <= after && after <= f.RecoveryS
		return beginsInOutage || isAbout(f.Trigger) ||
			slices.ContainsFunc(f.Outages, func(o result.Outage) bool { return isAbout(o.Trigger) })
	}
	if f := s.Accounting.Fault; f != nil &&
		(s.Problem() == nil || slices.ContainsFunc(s.Diagnostics, isDueToFault)) {
		story = append(story, line(faultLabel, faultStory(s)))
	}
	cause := s.Cause()
	if s.Problem() == nil {
		if story == nil && cause != nil && cause.Area == result.Topology && len(cause.Settings) > 0 {
			return []doc.Line{line("SETTING", sentence(cause.Settings[0].Message))}
		}
		return story
	}
	for i := range s.Diagnostics[1:] {
		d := &s.Diagnostics[i+1]
		inStory := story != nil && (isPlainFailover(s, d) || cause.Area != result.Topology && d.Area == result.Topology)
		if isFurtherCause(s, d, cause) && !inStory {
			causes = append(causes, line("ALSO", sentence(describeDiagnostic(s, d))))
		}
	}
	for i, e := range s.Accounting.Events {
		if e.Event == cause.Trigger && story == nil {
			story = append(story, line("TRIGGER", sentence(triggerClause(s, &s.Accounting.Events[i].Trigger, 0))))
		}
	}
	if isPlainFailover(s, cause) {
		story = nil // It takes the place of the cause.
	}
	for i, c := range cause.Settings {
		if i == 0 || c.Message != cause.Settings[i-1].Message {
			settings = append(settings, line("SETTING", sentence(c.Message)))
		}
	}
	first := func(lines []doc.Line) int { return min(1, len(lines)) }
	all := slices.Concat(causes[:first(causes)], story, settings[:first(settings)], causes[first(causes):],
		settings[first(settings):])
	return all[:min(maxFurtherLines, len(all))]
}

// faultStory describes the fault of s, which must have one.
func faultStory(s *result.Strategy) string {
	f := s.Accounting.Fault
	return describeFault(s, f, text.Percent(f.FailedShare)+" of")
}

// isPlainFailover reports whether d says only that one node fails and is replaced, as the story of the fault does.
func isPlainFailover(s *result.Strategy, d *result.Diagnostic) bool {
	f := s.Accounting.Fault
	return d.Rule == rule.NodeDown && f != nil && f.Failovers >= 1 && f.Nodes == 1
}

// isFurtherCause reports whether d, a finding of s, is a problem that adds something to the leading cause.
func isFurtherCause(s *result.Strategy, d, cause *result.Diagnostic) bool {
	const negligible = 0.2 // share of the leading cause's weight
	isComparable := d.Area == cause.Area && (d.Severity == cause.Severity || cause.Rule == rule.NodeDown)
	matters := !isComparable || d.Weight >= negligible*cause.Weight ||
		d.Values[result.Utilization] >= result.HighUtilization && d.Period == result.Period{}
	isNew := !repeats(d, cause) && !isSameWork(d, cause) && !replaysWork(s, d, cause)
	// An unexplained miss of a stated objective is listed too, or the leading cause would seem to explain it.
	isStated := func(t result.Threshold) bool { return !t.IsDefault && slices.Contains(d.SLOs, t.Expr) }
	isProblem := d.Area != "" || d.Rule == rule.Unknown && slices.ContainsFunc(s.SLO.Thresholds, isStated)
	return d.Severity >= result.Warning && d.CausedBy == "" && isProblem && isNew && matters
}

// isSameWork reports whether two rules blame the same work, because their shares of one thread exceed all of it.
func isSameWork(a, b *result.Diagnostic) bool {
	const whole = 1.1 // Shares are estimated from samples.
	isSameThread := a.Area == result.MainThread && b.Area == a.Area && a.Name(result.NodeRef) == b.Name(result.NodeRef)
	isSameTime := a.Period.FromS <= b.Period.ToS && b.Period.FromS <= a.Period.ToS
	return isSameThread && isSameTime && a.Values[result.Share]+b.Values[result.Share] > whole
}

// replaysWork reports whether d is about a replica that applies the writes with which cause keeps its primary busy.
func replaysWork(s *result.Strategy, d, cause *result.Diagnostic) bool {
	i := slices.IndexFunc(s.Nodes, func(n result.Node) bool { return n.ID == d.Name(result.NodeRef) })
	if d.Rule != rule.Replication || cause.Area != result.MainThread || i < 0 || s.Nodes[i].ReplicaOf == "" {
		return false
	}
	isPrimary := func(r result.Ref) bool { return r.Name == s.Nodes[i].ReplicaOf }
	return cause.Rule == rule.Load || slices.ContainsFunc(s.Diagnostics, func(other result.Diagnostic) bool {
		return other.Rule == cause.Rule && slices.ContainsFunc(other.Refs(result.NodeRef), isPrimary)
	})
}

// repeats reports whether d is the same problem as other, although perhaps on another node.
func repeats(d, other *result.Diagnostic) bool {
	return d.Rule == other.Rule &&
		(len(d.Subjects) == 0 || d.Subjects[0].Kind == result.NodeRef || slices.Contains(other.Subjects, d.Subjects[0]))
}

// diagnostics lists every diagnostic other than the leading cause and the caveats, and every setting
// that contributes to a problem, with the strategies that they apply to.
func diagnostics(r *result.Result) doc.Block {
	var all messageGroups
	for _, s := range r.Ordered() {
		for i := range s.Diagnostics {
			d := &s.Diagnostics[i]
			isShown := d == s.Cause() && s == subjectOf(r) || d.Rule == rule.MissedEvent ||
				d.Rule == rule.LongCycle
				// the table of main thread time shows it
			isOrdinary := d.Severity == result.Info && d.Area == result.MainThread
			if !isShown && !isOrdinary {
				all.add(s.Name, describeDiagnostic(s, d))
			}
			for _, c := range d.Settings {
				if d.Severity >= result.Warning {
					all.add(s.Name, c.Message)
				}
			}
		}
	}
	return all.section("findings", r)
}

// triggerClause says what happened and when. If nodes is positive, it is the number of nodes in
// the subject.
func triggerClause(s *result.Strategy, t *result.Trigger, nodes int) string {
	subject := s.Describe(t.Subjects)
	if len(t.Subjects) == 1 && t.Subjects[0].Kind != result.NodeRef && nodes > 0 {
		subject += " (" + text.Plural(float64(nodes), "node") + ")"
	}
	msg := fmt.Sprintf("event %s (%s) begins", t.Event, t.Action)
	if t.Phrase != "" && subject != "" {
		msg = strings.Replace(t.Phrase, "%s", subject, 1)
	}
	if t.Planned {
		msg += " as planned"
	}
	msg += " at " + text.Seconds(t.AtS)
	if t.Varies {
		msg += " in the first run"
	}
	return msg
}

// cpuBreakdown shows what the node that matters most spent its time on.
func cpuBreakdown(r *result.Result) doc.Block {
	const maxRows = 5
	out := newDetail("main thread time", "MAIN THREAD TIME", "NODE", "PERIOD", "BUSY", "SPENT ON", "SHARE")
	for _, s := range r.Ordered() {
		p := &s.Accounting.Profile
		head := []string{s.Name, s.Label(p.Node), "whole run", text.Percent(p.Utilization)}
		if p.Period != (result.Period{}) {
			head[2] = formatPeriod(p.Period)
		}
		for _, w := range p.Work[:min(maxRows, len(p.Work))] {
			if !s.Idle {
				out.Table.Add(append(head, keyName(w.Name), text.Percent(w.Share))...)
				head = make([]string, len(head))
			}
		}
	}
	return out
}

func formatPeriod(p result.Period) string {
	return text.Seconds(p.FromS) + " to " + text.Seconds(p.ToS)
}
