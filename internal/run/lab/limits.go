package lab

import (
	"cmp"
	"fmt"
	"slices"

	"hotslot/internal/metric"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/threshold"
	"hotslot/result"
)

// Saturated is the utilization at which a resource has no capacity left.
const Saturated = result.FullUtilization

// AtMost returns the default threshold that limits a metric to a share.
func AtMost(id metric.ID, share float64) threshold.Threshold {
	return threshold.Default(id, fmt.Sprintf("<= %.4g%%", 100*share), "")
}

// consumerLimits returns a limit on the utilization of each queue's consumers. A backlog can grow too slowly
// for a run to show it, but the consumers are then always busy.
func consumerLimits(s *scenario.Settings) (limits []threshold.Threshold) {
	for i := range s.Workloads {
		if w := &s.Workloads[i]; ConsumerLoad(s, w) > 0 {
			limits = append(limits, AtMost(metric.ConsumersUtilization, Saturated).ForWorkload(w.Name))
		}
	}
	return limits
}

// LimitingRefusals returns t with default limits that keep it from passing at a higher load merely by refusing that
// load. A limit that the scenario states replaces the default.
func (t Trial) LimitingRefusals() Trial {
	const most = 0.01
	s, stated := t.Settings(), t.Limits
	for _, w := range s.Workloads {
		isStated := slices.ContainsFunc(stated, func(l threshold.Threshold) bool {
			q := l.Quantity
			return q.Metric == metric.RateLimited && cmp.Or(q.Selector["workload"], w.Name) == w.Name
		})
		if w.IsThrottled() && !isStated {
			t.Limits = append(slices.Clip(t.Limits), AtMost(metric.RateLimited, most).ForWorkload(w.Name))
		}
	}
	return t
}

// ConsumerLoad returns the work that the consumers of w are offered at its highest rate, as a multiple of
// what they can do. It is 0 unless w has consumers that share its jobs.
func ConsumerLoad(s *scenario.Settings, w *scenario.Workload) float64 {
	if !w.Kind.Info().HasConsumers || w.Consumers == 0 || w.FansOut() {
		return 0
	}
	return w.Admitted(s.PeakRate(w)) * w.ProcessingTime.Mean().Seconds() / float64(w.Consumers)
}

func isAtPeak(l threshold.Threshold) bool { return l.AtPeak }

// hasWindow reports whether the scenario restricts l to a window.
func hasWindow(l threshold.Threshold) bool { return l.Quantity.HasWindow() && !l.AtPeak }

// RefersToEvent reports whether l is measured relative to an event.
func RefersToEvent(l threshold.Threshold) bool {
	q := l.Quantity
	return cmp.Or(q.Window.FromEvent, q.Window.ToEvent, q.Selector["event"]) != ""
}

// TimesFailure reports whether q is the duration of an outage or of a step of a failover.
func TimesFailure(q result.Quantity) bool { return q.IsOutage() || q.Metric == metric.RecoveryTime }

// CountsLosses reports whether q counts the writes or the operations that a failure loses.
func CountsLosses(q result.Quantity) bool {
	return q.Topic == metric.AboutDataLoss || q.Metric == metric.BufferLost || q.Metric == metric.Unanswered
}
