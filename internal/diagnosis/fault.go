package diagnosis

import (
	"math"
	"slices"

	"hotslot/result"
)

// explainingRules lists the finding rules that can explain errors, lost writes and
// outages, in order of precedence.
var explainingRules = []struct {
	rule string
	kind result.BottleneckKind
}{
	{"out-of-memory", result.ByMemory},
	{"resync-loop", result.ByFault},
	{"cluster-down", result.ByFault},
	{"empty-restart", result.ByFault},
	{"too-few-replicas", result.ByFault},
	{"false-failover", result.ByFault},
	{"failover", result.ByFault},
	{"maxclients", result.ByFault},
	{"growing-queue", result.ByClient},
	{"slow-readers", result.ByMemory},
	{"slow-subscribers", result.ByMemory},
}

// faultCause returns the fault or finding that explains the errors, lost writes or
// outage in s. It returns false if there is none. Pool exhaustion is left to the
// resource bottleneck, if there is one.
func faultCause(s *result.Strategy, resource result.Bottleneck) (result.Bottleneck, bool) {
	if failsMostlyWith(s, "CROSSSLOT", "TRYAGAIN") || resource.Kind != "" && failsMostlyWith(s, "CROSSSLOT", "TRYAGAIN", "POOL") {
		return result.Bottleneck{}, false // not caused by a fault in the cluster
	}
	find := func(rule string) (first result.Finding, others int, ok bool) {
		subjects := map[string]bool{}
		for _, f := range s.Findings {
			if f.Rule != rule || f.Subject == "cluster" {
				continue
			}
			if len(subjects) == 0 {
				first = f
			}
			subjects[f.Subject] = true
		}
		others = len(subjects) - 1
		if maxFindings := 3; others >= maxFindings && s.Control != nil { // the list of findings is truncated, so use the full count
			counts := map[string]result.Mean{"cluster-down": s.Control.PrimariesDown, "failover": s.Control.Promotions}
			others = max(others, int(counts[rule].Mean)-1)
		}
		return first, others, len(subjects) > 0
	}
	only := map[string][]string{"out-of-memory": {"OOM"}, "maxclients": {"CONNECTION"}, // these rules explain only certain errors
		"too-few-replicas": {"TIMEOUT", "UNANSWERED"}}
	for _, c := range explainingRules {
		if f, others, ok := find(c.rule); ok && (only[c.rule] == nil || failsMostlyWith(s, only[c.rule]...)) {
			return result.Bottleneck{Kind: c.kind, Node: f.Subject, OtherNodes: others, Slot: -1, Text: f.Text}, true
		}
	}
	if all := faultSteps(s); len(all) > 0 {
		return result.Bottleneck{Kind: result.ByFault, Node: all[0].Node, Slot: -1, Command: all[0].Kind,
			FromS: all[0].Seconds, Varies: s.Seeds > 1 && !hasFixedTime(s, all[0])}, true
	}
	f, others, ok := find("manual-failover")
	return result.Bottleneck{Kind: result.ByFault, Node: f.Subject, OtherNodes: others, Slot: -1, Text: f.Text}, ok
}

// failsMostlyWith reports whether more than half of the errors in s are of the given
// kinds.
func failsMostlyWith(s *result.Strategy, kinds ...string) bool {
	var all, matching float64
	for kind, n := range s.Errors.Kinds {
		all += n
		if slices.Contains(kinds, kind) {
			matching += n
		}
	}
	return all > 0 && 2*matching > all
}

// faultSteps returns the timeline steps that are faults.
func faultSteps(s *result.Strategy) (all []result.Step) {
	kinds := []string{"kill", "host-crash", "pause", "partition", "link-degraded", "replication-cut", "block", "fork"}
	for _, step := range s.Timeline {
		if slices.Contains(kinds, step.Kind) {
			all = append(all, step)
		}
	}
	return all
}

// faultsDiffer reports whether a and b have different settings for an event that injects
// a fault in either of them.
func faultsDiffer(a, b *result.Strategy) bool {
	for _, s := range []*result.Strategy{a, b} {
		if s.Control == nil {
			continue
		}
		for _, mark := range s.Control.Marks {
			isFault := slices.ContainsFunc(faultSteps(s), func(f result.Step) bool { return matchesMark(f, mark) })
			if isFault && !sameChanges(a, b, "event."+mark.Name+".", "") {
				return true
			}
		}
	}
	return false
}

// matchesMark reports whether step and mark happen at the same time. Both come from the
// first seed's run.
func matchesMark(step result.Step, mark result.Mark) bool {
	return math.Abs(step.Seconds-mark.Seconds) < 0.001
}

// hasFixedTime reports whether step is an event that happens at the same time in every
// seed.
func hasFixedTime(s *result.Strategy, step result.Step) bool {
	return s.Control != nil && slices.ContainsFunc(s.Control.Marks,
		func(m result.Mark) bool { return matchesMark(step, m) && !m.Varies })
}
