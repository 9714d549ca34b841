package reports

import (
	"fmt"
	"strings"

	"hotslot/internal/text"
	"hotslot/reports/doc"
	"hotslot/result"
)

// describeFault tells what failed, how long each outage lasted, and the state of the cluster afterward.
// The failed argument quantifies the failed operations, such as "36% of" or "6,600".
func describeFault(s *result.Strategy, f *result.Fault, failed string) string {
	var damage []string
	if f.Failed > 0 && f.RecoveryS > 0 && f.FinalErrorRate == 0 {
		damage = append(damage, failed+" operations fail")
	}
	if f.LostWrites > f.Unflushed {
		lost := text.Whole(f.LostWrites - f.Unflushed)
		damage = append(damage, "the cluster loses "+text.Plural(lost, "acknowledged write"))
	}
	if f.Unflushed > 0 {
		damage = append(damage, "clients fail to flush "+text.Plural(text.Whole(f.Unflushed), "acknowledged write"))
	}
	clauses := []string{triggerClause(s, &f.Trigger, f.Nodes)}
	if f.Others > 0 {
		clauses[0] = triggerClause(s, &f.Trigger, 0) + ", followed by " + text.Plural(float64(f.Others), "more fault")
	}
	course := recoveryClause(s, f)
	if len(f.Outages) > 1 || len(f.Outages) == 1 && f.Outages[0].Trigger.Event != f.Trigger.Event {
		clauses = append(clauses, outagesClause(s, f))
		if f.Recovered {
			course = "service recovers within " + text.Seconds(f.RecoveryS) + " of the start of an outage"
		}
		if f.Recovered && s.Seeds > 1 {
			course = "on average, " + course
		}
	}
	if f.Failovers >= 0.5 && f.Recovered {
		course += ", with " + text.Plural(text.Whole(f.Failovers), "failover")
	} else if f.Failovers >= 0.5 {
		course += ", after " + text.Plural(text.Whole(f.Failovers), "failover")
	}
	if damage != nil && len(f.Outages) > 1 {
		course += "; during the outages, " + text.List(damage)
	} else if damage != nil {
		course += "; meanwhile, " + text.List(damage)
	}
	clauses = append(clauses, course)
	if tail := explainTail(f.Tail); f.Recovered && tail != "" {
		clauses = append(clauses, tail)
	}
	if after := stateAfter(s, f); after != nil && f.Recovered {
		clauses = append(clauses, "afterward, "+strings.Join(after, ", and "))
	}
	for i, clause := range clauses {
		clauses[i] = sentence(clause)
	}
	return strings.Join(clauses, " ")
}

// recoveryClause says when service recovers, or what its state is at the end of the run.
func recoveryClause(s *result.Strategy, f *result.Fault) string {
	isCutShort := s.SLO.Doubts.Has(result.UnfinishedEvent, result.Ref{Kind: result.EventRef, Name: f.Trigger.Event})
	switch {
	case f.Recovered && f.RecoveryS == 0 && isCutShort:
		return "the run ends too early to show the effect"
	case f.Recovered && f.RecoveryS == 0:
		return "service is not interrupted"
	case f.Recovered:
		return "service recovers after " + text.Seconds(f.RecoveryS)
	}
	clause := "service has not recovered when the run ends"
	if f.FinalErrorRate > 0 {
		clause = "there are still " + text.Percent(f.FinalErrorRate) + " errors when the run ends"
	}
	if n := len(f.Outages); n > 0 {
		clause += " at " + text.Seconds(f.Outages[n-1].ToS)
	}
	if f.FinalErrorRate > 0 {
		clause += " (over its last " + text.Seconds(f.FinalS) + ")"
	}
	if f.UnrecoveredSeeds < s.Seeds {
		return fmt.Sprintf("in %d of %d runs, %s", f.UnrecoveredSeeds, s.Seeds, clause)
	}
	return clause
}

// explainTail says why an outage lasts well beyond the return of the last primary, or returns "" if it does not.
func explainTail(t result.Tail) string {
	const notable = 2 // seconds; an operation counts as hanging after 1 s
	if t.Seconds < notable {
		return ""
	}
	reason := "some operations still fail or wait over 1 s"
	if t.StaleS > t.Seconds/2 {
		reason = "some clients still send to the wrong node"
	}
	return "for the last " + text.Seconds(t.Seconds) + " of the outage, every shard has a primary, but " + reason
}

// outagesClause lists the first few outages, each with the fault that it begins with.
func outagesClause(s *result.Strategy, f *result.Fault) string {
	const maxListed = 3
	var all []string
	for _, o := range f.Outages[:min(maxListed, len(f.Outages))] {
		length, start := "for "+text.Seconds(o.ToS-o.FromS), "from "+text.Seconds(o.FromS)
		if o.Ongoing {
			length = "for the rest of the run"
		}
		if o.Trigger.Event != "" && o.Trigger.Event != f.Trigger.Event {
			o.Trigger.Varies = false // The whole clause is about one run.
			start = "after " + triggerClause(s, &o.Trigger, 0)
		}
		all = append(all, length+" "+start)
	}
	if rest := len(f.Outages) - maxListed; rest > 0 {
		all = append(all, text.Plural(rest, "more time"))
	}
	clause := "service is interrupted " + text.List(all)
	if s.Seeds > 1 {
		return "in one run, " + clause
	}
	return clause
}

// stateAfter returns clauses about the cluster after its recovery.
func stateAfter(s *result.Strategy, f *result.Fault) (clauses []string) {
	if f.BusiestAfter != "" && f.CPUAfter >= 0.05 {
		clauses = append(clauses,
			fmt.Sprintf("the busiest node, %s, is at %s CPU", s.FinalLabel(f.BusiestAfter), text.Percent(f.CPUAfter)))
	}
	if f.Unprotected == 1 {
		clauses = append(clauses, "1 primary has no replica")
	} else if f.Unprotected > 1 {
		clauses = append(clauses, fmt.Sprintf("%d primaries have no replica", f.Unprotected))
	}
	return clauses
}

// assumedLines states the default for the addresses of stopped nodes, if some fault depends on it.
func assumedLines(r *result.Result) []doc.Line {
	keepsAddresses := func(s *result.Strategy) bool {
		return s.Accounting.Fault != nil && s.Accounting.Fault.RestartAddress == result.SameAddress
	}
	if !anyStrategy(r, keepsAddresses) {
		return nil
	}
	return []doc.Line{line("ASSUMED", `Stopped nodes keep their addresses, unless cluster.restart_address is "new".`)}
}
