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

// A Term compares a signal with a limit. The comparison is strict.
type Term struct {
	Signal Signal
	Above  bool // true for Signal > Limit, false for Signal < Limit
	Limit  float64
}

// A Signal is a measurement that an alert can watch.
type Signal uint8

// Values of Signal. Their units are the same as in thresholds.
const (
	Throughput      Signal = iota // in ops/s
	ErrorRate                     // from 0 to 1, as are the utilizations and the share
	P99                           // in microseconds
	UtilizationMax                // of the busiest primary
	UtilizationMean               // across primaries
	SlotShareMax                  // of the hottest slot
	NumSignals
)

// matches reports whether s satisfies every term.
func (r *Alert) matches(s *operator.Sample) bool {
	values := [NumSignals]float64{
		Throughput:      s.Throughput,
		ErrorRate:       s.ErrorRate,
		P99:             float64(s.P99) / float64(time.Microsecond),
		UtilizationMax:  s.UtilizationMax,
		UtilizationMean: s.UtilizationMean,
		SlotShareMax:    s.SlotShareMax,
	}
	for _, t := range r.Terms {
		if x := values[t.Signal]; t.Above && x <= t.Limit || !t.Above && x >= t.Limit {
			return false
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
