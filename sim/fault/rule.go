package fault

import (
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/operator"
)

// A Rule is an alert condition on monitoring metrics that triggers an event.
type Rule struct {
	Terms []Term        // conditions that must all be true
	For   time.Duration // how long the conditions must stay true
}

// A Term compares a metric with a limit. The comparison is strict.
type Term struct {
	Metric string // a name from RuleMetrics
	Above  bool   // true for Metric > Limit, false for Metric < Limit
	Limit  float64
}

// ruleMetrics lists the metrics that rules can use. Units are the same as in thresholds:
// microseconds, fractions from 0 to 1, and ops/s.
var ruleMetrics = []struct {
	name  string
	value func(*operator.Sample) float64
}{
	{"throughput", func(s *operator.Sample) float64 { return s.Throughput }},
	{"errors.rate", func(s *operator.Sample) float64 { return s.ErrorRate }},
	{"p99", func(s *operator.Sample) float64 { return float64(s.P99) / float64(time.Microsecond) }},
	{"node.utilization.max", func(s *operator.Sample) float64 { return s.UtilizationMax }},
	{"node.utilization.mean", func(s *operator.Sample) float64 { return s.UtilizationMean }},
	{"slot.share.max", func(s *operator.Sample) float64 { return s.SlotShareMax }},
}

// RuleMetrics returns the names of the metrics that a Term can use.
func RuleMetrics() (names []string) {
	for _, m := range ruleMetrics {
		names = append(names, m.name)
	}
	return names
}

// matches reports whether s satisfies every term.
func (r *Rule) matches(s *operator.Sample) bool {
	for _, t := range r.Terms {
		for _, m := range ruleMetrics {
			if x := m.value(s); m.name == t.Metric && (t.Above && x <= t.Limit || !t.Above && x >= t.Limit) {
				return false
			}
		}
	}
	return true
}

// A pendingAlert is an event whose rule has not fired yet.
type pendingAlert struct {
	event int
	since sim.Time // when the condition became true; sim.Never while it is false
}

// checkAlerts evaluates the pending rules and schedules the event of each rule that has
// been true for long enough. A rule fires at most once.
func (s *Schedule) checkAlerts(now sim.Time) {
	for i := 0; i < len(s.alerts); i++ {
		alert := &s.alerts[i]
		rule := s.Events[alert.event].When.Rule
		switch {
		case !rule.matches(s.Monitor.Current(now)):
			alert.since = sim.Never
			continue
		case alert.since == sim.Never:
			alert.since = now
		}
		if now.Sub(alert.since) >= rule.For {
			s.scheduleEvent(now.Add(time.Duration(s.Events[alert.event].When.At)), alert.event)
			s.alerts = slices.Delete(s.alerts, i, i+1)
			i--
		}
	}
	if len(s.alerts) > 0 {
		s.add(step{now.Add(operator.SampleInterval), -1, stepCheckAlerts})
	}
}
