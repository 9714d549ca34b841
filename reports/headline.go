package reports

import (
	"fmt"

	"hotslot/internal/text"
	"hotslot/result"
)

// headline returns the answer of the HTML report: the conclusion, unless the evidence does not support one. If the
// conclusion recommends a fix, action says what that does, unless only its settings could.
func headline(r *result.Result, conclusion string) (action, answer string) {
	base := &r.Strategies[r.Baseline]
	switch e := &r.Scenario.Evidence; {
	case DescribeMisfit(e) != "":
		return "", "The scenario does not reproduce the real cluster."
	case e.IsAmbiguous():
		return "", "The answer depends on something that was not measured."
	case len(r.Seeds) == 0 || base.Idle:
		return "", ""
	}
	if s := Winner(r); s != nil && !base.SLO.IsMet() && len(base.SLO.Invented) == 0 {
		if changes, isInWords := describeAction(s, base); isInWords {
			action = text.Capitalize(changes)
		}
	}
	return text.Clean(action), text.Clean(conclusion)
}

// explainMechanism explains the principle behind a strategy's problem. It returns "" if the verdict
// needs no further explanation.
func explainMechanism(s *result.Strategy) string {
	if n := busiestNode(s); s.Cause() == nil && !s.Idle && n.ID != "" {
		return fmt.Sprintf("The busiest node, %s, is at %s CPU.", s.Label(n.ID), text.Percent(n.Utilization))
	}
	switch c := s.Cause(); {
	case c == nil:
		return ""
	case s.Members > 0 && c.Area == result.MainThread:
		return "Each key belongs to one partition, and each partition is served by one thread that executes " +
			"one command at a time."
	default:
		return c.Principle
	}
}
