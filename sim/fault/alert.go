package fault

import (
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/operator"
)

// An Alert is a condition on monitoring metrics that triggers an event.
type Alert struct {
	Terms []Term        // conditions that must all be true
	For   time.Duration // how long the conditions must stay true
}

// A Term compares a metric with a limit. The comparison is strict.
type Term struct {
	Metric string // a name from AlertMetrics
	Above  bool   // true for Metric > Limit, false for Metric < Limit
	Limit  float64
}

// alertMetrics lists the metrics that alerts can use. Units are the same as in thresholds:
// microseconds, fractions from 0 to 1, and ops/s.
var alertMetrics = []struct {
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

// AlertMetrics returns the names of the metrics that a Term can use.
func AlertMetrics() (names []string) {
	for _, m := range alertMetrics {
		names = append(names, m.name)
	}
	return names
}

// matches reports whether s satisfies every term.
func (r *Alert) matches(s *operator.Sample) bool {
	for _, t := range r.Terms {
		for _, m := range alertMetrics {
			if x := m.value(s); m.name == t.Metric && (t.Above && x <= t.Limit || !t.Above && x >= t.Limit) {
				return false
			}
		}
	}
	return true
}

// A pendingAlert is an event whose alert has not fired yet.
type pendingAlert struct {
	event int
	since sim.Time // when the condition became true; sim.Never while it is false
}

// checkAlerts evaluates the pending alerts and schedules the event of each one that has
// been true for long enough. An alert fires at most once.
func (s *Schedule) checkAlerts(now sim.Time) {
	for i := 0; i < len(s.alerts); i++ {
		alert := &s.alerts[i]
		condition := s.Events[alert.event].When.Alert
		switch {
		case !condition.matches(s.Monitor.Current(now)):
			alert.since = sim.Never
			continue
		case alert.since == sim.Never:
			alert.since = now
		}
		if now.Sub(alert.since) >= condition.For {
			s.scheduleEvent(now.Add(time.Duration(s.Events[alert.event].When.At)), alert.event)
			s.alerts = slices.Delete(s.alerts, i, i+1)
			i--
		}
	}
	if len(s.alerts) > 0 {
		s.add(step{now.Add(operator.SampleInterval), -1, stepCheckAlerts})
	}
}
