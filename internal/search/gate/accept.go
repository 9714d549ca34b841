package gate

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"hotslot/internal/patch"
	"hotslot/internal/rule"
	"hotslot/internal/text"
	"hotslot/result"
	"hotslot/workloads/keypattern"
)

// A change is a failure or a warning that a line in the later scenario can accept.
type change struct {
	name      string
	size      size
	strategy  string
	isWarning bool
	// isSuspected marks a regression that the seeds do not confirm. It needs no line, but its causes can accept it.
	isSuspected bool
	isListed    bool     // see [result.Approval.IsListed]
	causes      []change // the changes to the settings that explain it; nil if something else may
	effect      string   // describes it in the line of a cause; if empty, its name and its size do
	remark      string   // for the reviewer; may be empty
	accept      func()   // marks the change as accepted
}

// decide applies the approvals in the later scenario to the failures and warnings in c, and sets the verdict.
// Thresholds that are missed cannot be approved.
//
// A change is accepted by its own line, or by a line for each of its causes. The lines that are offered are whichever
// are fewer. If more seeds may confirm further effects, they are those of the causes, which cover these too.
func decide(c *result.Changes) {
	open := acceptByCauses(c, openChanges(c))
	isSuspected := func(ch change) bool { return ch.isSuspected }
	mayHaveMore := slices.ContainsFunc(open, isSuspected)
	var effects, causes []change // changes without a line, and those whose lines could accept them
	for _, group := range byName(slices.DeleteFunc(open, isSuspected)) {
		a := linesOf(c).approval(group[0])
		a.IsWarning = !slices.ContainsFunc(group, func(ch change) bool { return !ch.isWarning })
		isExplained := !slices.ContainsFunc(group, func(ch change) bool {
			// A cause may have effects that the skipped tests have yet to show, and its line would accept those too.
			return ch.causes == nil || c.FailuresSkipped
		})
		if a.State == result.ApprovalMissing && isExplained && (!a.IsWarning || c.WarningsFail) {
			effects = append(effects, group[0])
			for _, ch := range group {
				causes = append(causes, ch.causes...)
			}
		}
		c.Approvals = append(c.Approvals, a)
		if a.State == result.ApprovalGiven {
			for _, ch := range group {
				ch.accept()
			}
		}
	}
	if offers := offerCauses(c, effects, causes); offers != nil && (len(offers) < len(effects) || mayHaveMore) {
		c.Approvals = append(offers, slices.DeleteFunc(c.Approvals, func(a result.Approval) bool {
			return slices.ContainsFunc(effects, func(ch change) bool { return ch.name == a.Name })
		})...)
	}
	for _, name := range slices.Sorted(maps.Keys(c.After.Accept)) {
		switch {
		case slices.ContainsFunc(c.Approvals, func(a result.Approval) bool { return a.Name == name }):
		case linesOf(c).isStale(name):
			c.OldApprovals = append(c.OldApprovals, name)
		default:
			c.UnusedApprovals = append(c.UnusedApprovals, name)
		}
	}
	switch c.Status() {
	case result.StatusFailed:
		c.Verdict = result.Fail
	case result.StatusInconclusive:
		c.Verdict = result.Inconclusive
	default:
		c.Verdict = result.Pass
	}
}

// acceptByCauses accepts a change if each of its causes has an accept line. It returns the changes that remain open.
func acceptByCauses(c *result.Changes, changes []change) (open []change) {
	for _, ch := range changes {
		var given []result.Approval
		for _, cause := range ch.causes {
			if a := linesOf(c).approval(cause); a.State == result.ApprovalGiven {
				given = append(given, a)
			}
		}
		if given == nil || len(given) < len(ch.causes) {
			open = append(open, ch)
			continue
		}
		ch.accept()
		for _, a := range given {
			if !slices.Contains(c.Approvals, a) {
				c.Approvals = append(c.Approvals, a)
			}
		}
	}
	return open
}

// offerCauses returns the lines for the causes of some effects, or nil if one of them would need two values. Each
// line describes the first effect, which is what a reviewer is asked to accept.
func offerCauses(c *result.Changes, effects, causes []change) (offers []result.Approval) {
	if causes == nil {
		return nil
	}
	first := effects[0]
	summary := cmp.Or(first.effect, fmt.Sprintf("%s (%s)", first.name, first.size))
	if len(effects) > 1 {
		summary += ", and " + text.Plural(len(effects)-1, "other effect")
	}
	if len(first.causes) > 1 { // The runs do not show which of them is to blame.
		summary = "all changes together: " + summary
	}
	for _, cause := range causes {
		cause.remark = summary
		a := linesOf(c).approval(cause)
		i := slices.IndexFunc(offers, func(other result.Approval) bool { return other.Name == a.Name })
		if i < 0 {
			offers = append(offers, a)
		} else if offers[i] != a {
			return nil
		}
	}
	return offers
}

// acceptLines holds the values of the accept lines of both versions, by name.
type acceptLines struct{ before, after map[string]string }

func linesOf(c *result.Changes) acceptLines { return acceptLines{c.Before.Accept, c.After.Accept} }

// isStale reports whether both scenarios have the same line, so that it is not in the diff that a reviewer reads.
func (l acceptLines) isStale(name string) bool {
	earlier, ok := l.before[name]
	return ok && earlier == l.after[name]
}

// approval returns the line that accepts ch, and says whether the later scenario has one that does.
func (l acceptLines) approval(ch change) result.Approval {
	a := result.Approval{Name: ch.name, Size: ch.size.String(), IsListed: ch.isListed}
	value := a.Size
	if ch.remark != "" {
		value += remark + ch.remark
	}
	if l.before[ch.name] == value {
		// A line that the earlier scenario already has would be stale, so offer one that differs from it.
		value += remark + "again"
	}
	a.Line = patch.Change{Path: patch.Key("accept", ch.name), Value: value}.Line()
	switch written, isListed := l.after[ch.name]; {
	case !isListed:
		a.State = result.ApprovalMissing
	case l.isStale(ch.name):
		a.State = result.ApprovalStale
	default:
		a.State = ch.size.judge(written)
	}
	return a
}

// byName groups the changes that share a line, and puts the one that goes furthest first in its group.
// A change that no single size can describe along with the others of its name gets a longer name.
func byName(changes []change) (groups [][]change) {
	index := map[string]int{}
	for _, ch := range changes {
		for {
			ch.name = text.Clean(ch.name) // A line must be the same after a report has printed it.
			i, isTaken := index[ch.name]
			coversGroup := isTaken &&
				!slices.ContainsFunc(groups[i], func(other change) bool { return !ch.size.covers(other.size) })
			switch {
			case !isTaken:
				index[ch.name] = len(groups)
				groups = append(groups, []change{ch})
			case coversGroup && !ch.size.isBehind(groups[i][0].size):
				groups[i] = slices.Insert(groups[i], 0, ch)
			case groups[i][0].size.covers(ch.size):
				groups[i] = append(groups[i], ch)
			default:
				ch.name += " with " + ch.strategy
				continue
			}
			break
		}
	}
	return groups
}

// openChanges returns the failures and warnings in c.
func openChanges(c *result.Changes) (all []change) {
	isLeftOut := func(s result.StrategyChanges) bool { return !s.IsCompared }
	compared := slices.DeleteFunc(slices.Clone(c.Strategies), isLeftOut)
	for i := range c.Strategies {
		s := &c.Strategies[i]
		causes := causesOf(s)
		simulated := slices.Concat(recoveryChanges(s), findingChanges(s), metricChanges(s))
		for j := range simulated {
			simulated[j].causes = causes
			if len(compared) > 1 {
				simulated[j].name += " with " + s.Name
			}
		}
		for _, ch := range slices.Concat(trafficChanges(s, causes), simulated, warningChanges(s, causes)) {
			ch.strategy = s.Name
			all = append(all, ch)
		}
	}
	return append(all, warningChanges(&result.StrategyChanges{Warnings: c.Warnings}, nil)...)
}

// trafficChanges returns the changes in the traffic of s. The causes explain only those of declared workloads.
func trafficChanges(s *result.StrategyChanges, causes []change) (all []change) {
	for i := range s.Traffic {
		t := &s.Traffic[i]
		if t.Level != result.ChangeFails && t.Level != result.ChangeWarns {
			continue
		}
		ch := change{name: nameOf(t), size: trafficSizes[t.Kind].of(t.Before, t.After),
			isWarning: t.Level == result.ChangeWarns, isListed: true,
			accept: func() { t.Level = result.ChangeAccepted }}
		if t.Kind == result.MoreScans || t.Keyspace != nil && !t.Keyspace.IsRecorded {
			ch.causes = causes
		}
		all = append(all, ch)
	}
	return all
}

// transient matches a part of a key that may differ in the next recording, such as a date or a random ID.
var transient = regexp.MustCompile(`\d{4}|[[:xdigit:]]{12}`)

// withoutTransient replaces the transient parts of a key or a pattern with a wildcard.
func withoutTransient(key string) string {
	tokens := keypattern.Tokens(key)
	for i, token := range tokens {
		if transient.MatchString(token) {
			tokens[i] = keypattern.Variable
		}
	}
	return strings.Join(tokens, "")
}

// nameOf returns the name under which a change in traffic is accepted.
func nameOf(t *result.TrafficChange) string {
	subject := t.Pattern
	if t.Keyspace != nil && !t.Keyspace.IsRecorded {
		subject = verbs.ReplaceAllString(subject, keypattern.Variable)
	}
	subject = withoutTransient(subject)
	if trafficSizes[t.Kind].byCommand {
		subject = strings.TrimSpace(t.Command + " " + subject)
	}
	return string(t.Kind) + " " + cmp.Or(subject, t.Command, t.Workload)
}

func metricChanges(s *result.StrategyChanges) (all []change) {
	for i := range s.Metrics {
		m := &s.Metrics[i]
		if m.Excused || m.WithinTolerance && !m.Suspected {
			continue
		}
		ch := change{name: m.Quantity, size: metricSize(m), isSuspected: m.Suspected}
		ch.accept = func() { m.Excused = true }
		ch.effect = m.Label + " rises to " + ch.size.String()
		if ch.size.falls {
			ch.effect = m.Label + " falls to " + ch.size.String()
		}
		all = append(all, ch)
	}
	return all
}

func metricSize(m *result.MetricChange) size {
	return size{value: m.After.Mean, unit: metricUnit(m), slack: metricSlack, falls: m.After.Mean < m.Before.Mean}
}

func findingChanges(s *result.StrategyChanges) (all []change) {
	for _, d := range s.NewFindings {
		if !s.IsHarmful(d) && !s.MayBeHarmful(d) {
			continue
		}
		ch := change{name: findingName(&d), size: findingSize(&d), isSuspected: d.IsSuspected,
			effect: text.Clean(d.Message)}
		ch.accept = func() {
			s.NewFindings = slices.DeleteFunc(s.NewFindings, func(other result.Diagnostic) bool {
				return other.Rule == d.Rule && slices.Equal(other.Subjects, d.Subjects)
			})
		}
		all = append(all, ch)
	}
	return all
}

// culpritKinds lists the subjects by which a finding can be named, most specific first. Nodes and slots are left out,
// because their numbers mean nothing to a reviewer.
var culpritKinds = []result.RefKind{
	result.KeyRef,
	result.TagRef,
	result.CommandRef,
	result.WorkloadRef,
	result.EventRef,
}

// findingName returns the name under which a finding is accepted.
func findingName(d *result.Diagnostic) string {
	if d.Rule == rule.OversizedSlot && d.Keys != "" { // It has the same name as in a recording.
		return string(result.WideTag) + " " + withoutTransient(verbs.ReplaceAllString(d.Keys, keypattern.Variable))
	}
	for _, kind := range culpritKinds {
		switch name := d.Name(kind); {
		case name == "":
		case kind == result.KeyRef:
			return string(d.Rule) + " " + withoutTransient(name)
		case kind == result.TagRef:
			return string(d.Rule) + " " + withoutTransient("{"+name+"}")
		default:
			return string(d.Rule) + " " + name
		}
	}
	return string(d.Rule)
}

// verbs matches the variable parts of a workload's keys setting.
var verbs = regexp.MustCompile(`%\d*[a-z]`)

func recoveryChanges(s *result.StrategyChanges) (all []change) {
	for i := range s.Recoveries {
		r := &s.Recoveries[i]
		if !r.Fails && !r.Warns() {
			continue
		}
		outcome := size{value: r.After.Seconds, unit: seconds, slack: slack}
		name := "recovery from " + string(r.Loss) + " loss"
		effect := "no recovery from the loss of a " + string(r.Loss)
		switch {
		case r.After.Hangs && !r.Before.Hangs:
			outcome.words = "some requests are never answered"
			effect = "unanswered requests after the loss of a " + string(r.Loss)
		case r.After.Recovered:
			effect = fmt.Sprintf("recovery from the loss of a %s takes %s", r.Loss, outcome)
		case r.ComparesOutages():
			outcome.value, outcome.unit = r.After.OutageSeconds, seconds.followedBy("of unserved slots")
			effect = fmt.Sprintf("%s after the loss of a %s", outcome, r.Loss)
		case r.After.OnlyZone:
			outcome.words = "never, no node is left"
		case r.After.Unserved:
			outcome.words = "late or never, slots stay unserved"
		case r.After.LacksReplicas:
			outcome.words = "late or never, too few replicas for writes"
		default:
			outcome.words = "late or never, requests still fail or wait"
		}
		all = append(all, change{name: name, size: outcome, effect: effect, isWarning: !r.Fails,
			isListed: true, accept: func() { r.Fails, r.Accepted = false, true }})
	}
	return all
}

// durabilities describes the values of [result.Cost.Durability].
var durabilities = []string{"off", "snapshots only", "appendfsync no", "appendfsync everysec", "appendfsync always"}

// warningChanges returns the warnings of s. The causes explain only those about the system. An interrupted run cannot
// be accepted: it has to be repeated.
func warningChanges(s *result.StrategyChanges, causes []change) (all []change) {
	for i := range s.Warnings {
		w := &s.Warnings[i]
		if w.Kind == result.RunInterrupted {
			continue
		}
		ch := change{name: strings.TrimSpace(string(w.Kind) + " " + w.Subject), isWarning: true,
			size: warningSizes[w.Kind].of(w.Before, w.After), accept: func() { w.Accepted = true }}
		switch w.Kind {
		case result.ZonesDropped, result.MachinesShared, result.FewerAcks, result.GossipOff, result.FailoverOff:
			ch.name, ch.causes = w.Subject, causes
		case result.ReplicasDropped, result.QuorumLost, result.RecoveryUnknown:
			ch.causes = causes
		case result.PersistenceWeaker:
			ch.causes = causes
			ch.size = size{words: durabilities[min(max(0, int(w.After)), len(durabilities)-1)]}
		case result.ThresholdLoosened, result.MissAllowed, result.ConstantsChanged:
			ch.size = size{words: text.Clean(cmp.Or(w.Replacement, "removed"))}
		case result.MetricAdded, result.QuestionEasier:
			ch.size = metricSize(s.MetricOf(w))
		}
		all = append(all, ch)
	}
	return all
}
