package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"hotslot/reports/doc"
	"hotslot/reports/text"
	"hotslot/result"
)

// maxFurtherCauses is the number of causes that a verdict lists after the leading one.
// Causes that come from a finding are always listed.
const maxFurtherCauses = 2

// diagnosisLines returns the lines that follow a strategy's problem and leading cause: further
// causes, the trigger, and the story of any fault.
func diagnosisLines(s *result.Strategy) (lines []doc.Line) {
	d := &s.Diagnosis
	label := "ALSO"
	for i := 1; i < len(d.Causes); i++ {
		if len(lines) >= maxFurtherCauses && d.Causes[i].Text == "" {
			continue
		}
		if msg := describeFurtherCause(s, i); msg != "" {
			lines, label = append(lines, line(label, msg)), ""
		}
	}
	lines = append(lines, settingLines(s)...)
	if t := d.Trigger; t != nil && (d.Fault == nil || t.Event != d.Fault.Trigger.Event) {
		lines = append(lines, line("TRIGGER", sentence(s, triggerClause(t, 0))))
	}
	if d.Fault != nil {
		lines = append(lines, line("FAULT", describeFault(s, d.Fault, text.Percent(d.Fault.FailedShare)+" of")))
	}
	return lines
}

// settingLines names the settings that contribute to the causes of a problem, in the order of
// those causes.
func settingLines(s *result.Strategy) (lines []doc.Line) {
	const maxLines = 3
	label := "SETTING"
	rank := func(f result.Factor) int {
		return slices.IndexFunc(s.Diagnosis.Causes, func(c result.Cause) bool { return slices.Contains(f.Causes, c.Kind) })
	}
	factors := slices.Clone(s.Accounting.Factors)
	slices.SortStableFunc(factors, func(a, b result.Factor) int { return rank(a) - rank(b) })
	for _, f := range factors {
		if len(s.Diagnosis.Problems) > 0 && len(lines) < maxLines && rank(f) >= 0 {
			lines, label = append(lines, line(label, sentence(s, f.Text))), ""
		}
	}
	return lines
}

// describeFurtherCause explains cause i of s, without repeating what an earlier cause says
// about the same node. It returns "" if that leaves nothing to say.
func describeFurtherCause(s *result.Strategy, i int) string {
	d := &s.Diagnosis
	c := &d.Causes[i]
	clause := causeClause(s, c)
	sameNode := slices.ContainsFunc(d.Causes[:i], func(o result.Cause) bool { return o.Node == c.Node && (isMainThread(&o) || o.Blocking) })
	switch {
	case !sameNode || !isMainThread(c) || c.Work == result.WorkThrottled || c.Work == result.WorkCoreWait:
	case c.Kind == result.CauseLoad || c.Kind == result.CauseImbalance:
		usual := 0.0
		for _, u := range s.Accounting.Profile.Work {
			usual += u.UsualCPU
		}
		if usual < minNotableShare {
			return ""
		}
		clause = fmt.Sprintf("%s is at %s CPU the rest of the time, which leaves little headroom", c.Node, text.Percent(usual))
	default:
		clause = "on " + c.Node + ", " + strings.Replace(cpuReason(s, c), " of that", " of the busy time", 1)
	}
	if k := slices.IndexFunc(d.Failures, func(f result.FailureShare) bool { return f.Cause == c.Kind }); k >= 0 && len(d.Failures) > 1 {
		clause += " (" + text.Percent(d.Failures[k].Share) + " of the failures)"
	}
	return sentence(s, clause)
}

// triggerPhrases says what each scenario action does to its subject. The first phrase is for a
// singular subject and the second for a plural one.
var triggerPhrases = map[string][2]string{
	"kill":               {"%s is killed", "%s are killed"},
	"crash-host":         {"%s is lost", "%s are lost"},
	"restart":            {"%s restarts", "%s restart"},
	"rolling-restart":    {"a rolling restart of %s begins"},
	"freeze":             {"%s freezes", "%s freeze"},
	"partition":          {"%s is cut off", "%s are cut off"},
	"stall":              {"%s stalls", "%s stall"},
	"slow-command":       {"a slow command blocks %s"},
	"flushall":           {"%s is flushed", "%s are flushed"},
	"fork":               {"%s forks", "%s fork"},
	"slow-disk":          {"the disk of %s slows down"},
	"degrade-link":       {"the links of %s degrade"},
	"disconnect-replica": {"%s loses its replication link", "%s lose their replication links"},
	"crash-client":       {"%s restarts", "%s restart"},
	"monitor":            {"MONITOR is attached to %s"},
	"failover":           {"a manual failover to %s begins"},
}

// triggerClause says what happened and when. If nodes is positive, it is the number of nodes in
// the subject.
func triggerClause(t *result.Trigger, nodes int) string {
	subject, phrases := t.Subject, triggerPhrases[t.Action]
	phrase := phrases[0]
	if strings.Contains(subject, " and ") || strings.HasSuffix(subject, "s") {
		phrase = cmp.Or(phrases[1], phrase)
	}
	if isGroup(subject) && nodes > 0 {
		subject += " (" + text.Plural(float64(nodes), "node") + ")"
	}
	msg := fmt.Sprintf("event %s (%s) begins", t.Event, t.Action)
	if phrase != "" && subject != "" {
		msg = fmt.Sprintf(phrase, subject)
	}
	if msg += " at " + formatSeconds(t.AtS); t.Varies {
		msg += " in the first run"
	}
	return msg
}

// describeFault tells what failed, for how long, whether the cluster recovered, and its state
// afterward. The failed argument quantifies the failed operations, such as "36% of" or "6,600".
func describeFault(s *result.Strategy, f *result.Fault, failed string) string {
	what := triggerClause(&f.Trigger, f.Nodes)
	if f.Others > 0 {
		what = triggerClause(&f.Trigger, 0) + ", followed by " + text.Plural(float64(f.Others), "more fault")
	}
	var course string
	switch took := formatSeconds(f.RecoveryS); {
	case !f.Recovered && f.UnrecoveredSeeds < s.Seeds:
		course = fmt.Sprintf("in %d of %d runs, service has not recovered when the run ends %s later", f.UnrecoveredSeeds, s.Seeds, took)
	case !f.Recovered:
		course = "service has not recovered when the run ends " + took + " later"
	case f.RecoveryS == 0:
		course = "service is not interrupted"
	default:
		course = "service recovers after " + took
	}
	if f.Failovers >= 0.5 && f.Recovered {
		course += ", with " + text.Plural(f.Failovers, "failover")
	} else if f.Failovers >= 0.5 {
		course += ", despite " + text.Plural(f.Failovers, "failover")
	}
	var damage, after []string
	if f.Failed > 0 && f.RecoveryS > 0 {
		damage = append(damage, failed+" operations fail")
	}
	if f.LostWrites > 0 {
		damage = append(damage, "the cluster loses "+text.Plural(f.LostWrites, "acknowledged write"))
	}
	if damage != nil {
		course += "; meanwhile, " + text.List(damage)
	}
	if f.BusiestAfter != "" && f.CPUAfter >= 0.05 {
		after = append(after, fmt.Sprintf("the busiest node, %s, is at %s CPU", f.BusiestAfter, text.Percent(f.CPUAfter)))
	}
	if f.Unprotected == 1 {
		after = append(after, "1 primary has no replica")
	} else if f.Unprotected > 1 {
		after = append(after, fmt.Sprintf("%d primaries have no replica", f.Unprotected))
	}
	msg := sentence(s, what) + " " + sentence(s, course)
	if hang := s.Latency.Max; f.Recovered && hang > (2*f.RecoveryS+5)*1e6 {
		msg += " Some operations hang for much longer, up to " + formatLatency(hang) + "."
	}
	if after != nil && f.Recovered {
		msg += " " + sentence(s, "afterward, "+strings.Join(after, ", and "))
	}
	return msg
}

// cpuBreakdown shows what the node that matters most spent its time on.
func cpuBreakdown(r *result.Result) doc.Block {
	const maxRows = 5
	out := newDetail("main thread time", "MAIN THREAD TIME", "NODE", "PERIOD", "BUSY", "SPENT ON", "SHARE")
	for i := range r.Strategies {
		s := &r.Strategies[i]
		sat := &s.Accounting.Profile.Saturation
		head := []string{s.Name, inProductTerms(s, s.Diagnosis.CPUNode), "whole run", text.Percent(sat.Utilization)}
		if sat.Temporary() {
			head[2] = formatSeconds(sat.Period.FromS) + " to " + formatSeconds(sat.Period.ToS)
		}
		for _, w := range s.Diagnosis.CPU[:min(maxRows, len(s.Diagnosis.CPU))] {
			if !s.Idle {
				out.Table.Add(append(head, describeWork(s, w.Work, w.Command), text.Percent(w.Share))...)
				head = make([]string, len(head))
			}
		}
	}
	return out
}

// failureBreakdown shows why each strategy's operations failed.
func failureBreakdown(r *result.Result) doc.Block {
	out := newDetail("failure causes", "FAILURES", "CAUSE", "SHARE", "NODE", "PERIOD", "RETRIED")
	for i := range r.Strategies {
		s := &r.Strategies[i]
		name := s.Name
		for _, share := range s.Diagnosis.Failures {
			k := slices.IndexFunc(s.Accounting.Failures, func(f result.FailureCount) bool { return f.Cause == share.Cause })
			if k < 0 {
				continue
			}
			f := &s.Accounting.Failures[k]
			out.Table.Add(name, causeLabels[f.Cause], text.Percent(share.Share), inProductTerms(s, f.Node),
				formatSeconds(f.Period.FromS)+" to "+formatSeconds(f.Period.ToS), text.Percent(f.Retried/f.Operations))
			name = ""
		}
	}
	return out
}
