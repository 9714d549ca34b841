package diagnosis

import (
	"math"
	"slices"

	"hotslot/result"
)

// causes are the findings that explain errors, lost writes and outages, by their rules.
var causes = []struct {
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
}

// fault returns what happened to a cluster in which operations fail, writes are lost or slots are unavailable.
// A pool that runs out is explained by the resource that is short, if there is one.
func fault(s *result.Strategy, resource result.Bottleneck) (result.Bottleneck, bool) {
	if mostlyFor(s, "CROSSSLOT", "TRYAGAIN") || resource.Kind != "" && mostlyFor(s, "CROSSSLOT", "TRYAGAIN", "POOL") {
		return result.Bottleneck{}, false // the clients' own doing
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
		if told := 3; others >= told && s.Control != nil { // no further ones have findings, but they are counted
			counts := map[string]result.Mean{"cluster-down": s.Control.PrimariesDown, "failover": s.Control.Promotions}
			others = max(others, int(counts[rule].Mean)-1)
		}
		return first, others, len(subjects) > 0
	}
	only := map[string][]string{"out-of-memory": {"OOM"}, "maxclients": {"CONNECTION"}, // the errors that a rule explains
		"too-few-replicas": {"TIMEOUT", "UNANSWERED"}}
	for _, c := range causes {
		if f, others, ok := find(c.rule); ok && (only[c.rule] == nil || mostlyFor(s, only[c.rule]...)) {
			return result.Bottleneck{Kind: c.kind, Node: f.Subject, Others: others, Slot: -1, Text: f.Text}, true
		}
	}
	if all := faults(s); len(all) > 0 {
		return result.Bottleneck{Kind: result.ByFault, Node: all[0].Node, Slot: -1, Command: all[0].Kind,
			FromS: all[0].Seconds, Varies: s.Seeds > 1 && !isMarked(s, all[0])}, true
	}
	f, others, ok := find("manual-failover")
	return result.Bottleneck{Kind: result.ByFault, Node: f.Subject, Others: others, Slot: -1, Text: f.Text}, ok
}

// mostlyFor reports whether most operations that fail do so with one of some errors.
func mostlyFor(s *result.Strategy, kinds ...string) bool {
	var all, these float64
	for kind, n := range s.Errors.Kinds {
		all += n
		if slices.Contains(kinds, kind) {
			these += n
		}
	}
	return all > 0 && 2*these > all
}

// faults returns the steps of the timeline in which something strikes the cluster.
func faults(s *result.Strategy) (all []result.Step) {
	strikes := []string{"kill", "host-crash", "pause", "partition", "link-degraded", "replication-cut", "block", "fork"}
	for _, step := range s.Timeline {
		if slices.Contains(strikes, step.Kind) {
			all = append(all, step)
		}
	}
	return all
}

// strikesElse reports whether two strategies are struck by different faults: one changes a setting of an event that is
// a fault to either.
func strikesElse(a, b *result.Strategy) bool {
	for _, s := range []*result.Strategy{a, b} {
		if s.Control == nil {
			continue
		}
		for _, mark := range s.Control.Marks {
			strikes := slices.ContainsFunc(faults(s), func(f result.Step) bool { return isAt(f, mark) })
			if strikes && !alike(a, b, "event."+mark.Name+".", "") {
				return true
			}
		}
	}
	return false
}

// isAt reports whether a step is a mark. Both are of the first run.
func isAt(step result.Step, mark result.Mark) bool {
	return math.Abs(step.Seconds-mark.Seconds) < 0.001
}

// isMarked reports whether a step is an event that happens at the same time in every run.
func isMarked(s *result.Strategy, step result.Step) bool {
	return s.Control != nil && slices.ContainsFunc(s.Control.Marks,
		func(m result.Mark) bool { return isAt(step, m) && !m.Varies })
}
