package fault

import (
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/operator"
)

// A Rule is an alert rule of the monitoring.
type Rule struct {
	Terms []Term        // all of which have to hold
	For   time.Duration // without a break
}

// A Term compares what is seen with a limit.
type Term struct {
	Metric string // one of RuleMetrics
	Above  bool   // else below
	Limit  float64
}

// ruleMetrics are what rules can be about. Times are in microseconds, shares from 0 to
// 1, and throughput is in operations a second, as in thresholds.
var ruleMetrics = []struct {
	name string
	of   func(*operator.Sample) float64
}{
	{"throughput", func(s *operator.Sample) float64 { return s.Throughput }},
	{"errors.rate", func(s *operator.Sample) float64 { return s.ErrorRate }},
	{"p99", func(s *operator.Sample) float64 { return float64(s.P99) / float64(time.Microsecond) }},
	{"node.utilization.max", func(s *operator.Sample) float64 { return s.UtilizationMax }},
	{"node.utilization.mean", func(s *operator.Sample) float64 { return s.UtilizationMean }},
	{"slot.share.max", func(s *operator.Sample) float64 { return s.SlotShareMax }},
}

// RuleMetrics returns the names of what rules can be about.
func RuleMetrics() (names []string) {
	for _, m := range ruleMetrics {
		names = append(names, m.name)
	}
	return names
}

// holds reports whether all terms hold of what is seen.
func (r *Rule) holds(s *operator.Sample) bool {
	for _, t := range r.Terms {
		for _, m := range ruleMetrics {
			if x := m.of(s); m.name == t.Metric && (t.Above && x <= t.Limit || !t.Above && x >= t.Limit) {
				return false
			}
		}
	}
	return true
}

// An alertRule is an event that waits for its rule.
type alertRule struct {
	event int
	since sim.Time // the rule has held; sim.Never if it does not
}

// checkAlerts checks the alert rules. An event happens once, when its rule has held for long enough.
func (s *Schedule) checkAlerts(now sim.Time) {
	for i := 0; i < len(s.alerts); i++ {
		v := &s.alerts[i]
		rule := s.Events[v.event].When.Rule
		switch {
		case !rule.holds(s.Monitor.Look(now)):
			v.since = sim.Never
			continue
		case v.since == sim.Never:
			v.since = now
		}
		if now.Sub(v.since) >= rule.For {
			s.plan(now.Add(time.Duration(s.Events[v.event].When.At)), v.event)
			s.alerts = slices.Delete(s.alerts, i, i+1)
			i--
		}
	}
	if len(s.alerts) > 0 {
		s.add(item{now.Add(operator.LookEvery), -1, look})
	}
}
