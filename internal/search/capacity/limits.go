package capacity

import (
	"cmp"
	"fmt"
	"slices"

	"hotslot/internal/metric"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/threshold"
	"hotslot/result"
)

// saturated is the utilization at which a resource has no capacity left.
const saturated = 0.98

// atMost returns the default threshold that limits a metric to a share.
func atMost(id metric.ID, share float64) threshold.Threshold {
	return threshold.Default(id, fmt.Sprintf("<= %.4g%%", 100*share), "")
}

// withHeadroom returns t with the thresholds that h stands for.
func (t trial) withHeadroom(h Headroom) trial {
	s := &t.settings
	t.limits = slices.Clone(t.limits)
	add := func(applies bool, id metric.ID, share float64) {
		if applies && share > 0 {
			t.limits = append(t.limits, atMost(id, share))
		}
	}
	add(true, metric.NodeUtilizationMax, h.CPU)
	add(s.ReadsFromReplicas() && s.Cluster.Replicas.Max() > 0, metric.ReplicaUtilizationMax, h.CPU)
	add(s.Node.CPULimit > 0, metric.CPULimitUtilizationMax, h.CPU)
	add(s.Node.Maxmemory > 0, metric.MemoryNeeded, h.Memory)
	canBurst := s.Network.NodeBurst.Bandwidth > 0 // The utilization is then relative to the burst bandwidth.
	add(s.Network.NodeBandwidth > 0 && !canBurst, metric.NICUtilizationMax, h.Network)
	add(canBurst, metric.NICBaselineLoadMax, h.Network)
	return t
}

// consumerLimits returns a limit on the utilization of each queue's consumers. A backlog can grow too slowly
// for a run to show it, but the consumers are then always busy.
func consumerLimits(s *scenario.Settings) (limits []threshold.Threshold) {
	for i := range s.Workloads {
		if w := &s.Workloads[i]; ConsumerLoad(s, w) > 0 {
			limits = append(limits, atMost(metric.ConsumersUtilization, saturated).ForWorkload(w.Name))
		}
	}
	return limits
}

// ConsumerLoad returns the work that the consumers of w are offered at its highest rate, as a multiple of
// what they can do. It is 0 unless w has consumers that share its jobs.
func ConsumerLoad(s *scenario.Settings, w *scenario.Workload) float64 {
	if !w.Kind.Info().HasConsumers || w.Consumers == 0 || w.FansOut() {
		return 0
	}
	return s.PeakRate(w) * w.ProcessingTime.Mean().Seconds() / float64(w.Consumers)
}

// needsLoad reports whether l is a lower bound that a cluster misses merely because its load is light, such as
// one on throughput.
func needsLoad(l threshold.Threshold) bool {
	return l.Op.IsGreater() && l.Quantity.Metric != metric.HitRate && l.Quantity.Topic != metric.AboutMemory
}

// includes reports whether l is among the limits, with or without the outages.
func includes(limits []threshold.Threshold, l threshold.Threshold) bool {
	return slices.ContainsFunc(limits, func(other threshold.Threshold) bool {
		other.Quantity.OutsideOutages = l.Quantity.OutsideOutages
		return other.Implies(l.Condition) && l.Implies(other.Condition)
	})
}

func isAtPeak(l threshold.Threshold) bool { return l.AtPeak }

// hasWindow reports whether the scenario restricts l to a window.
func hasWindow(l threshold.Threshold) bool { return l.Quantity.HasWindow() && !l.AtPeak }

// refersToEvent reports whether l is measured relative to an event.
func refersToEvent(l threshold.Threshold) bool {
	q := l.Quantity
	return cmp.Or(q.Window.FromEvent, q.Window.ToEvent, q.Selector["event"]) != ""
}

// isAboutFailure reports whether l limits the duration of an outage or of a step of a failover.
func isAboutFailure(l threshold.Threshold) bool {
	return l.Quantity.IsOutage() || l.Quantity.Metric == metric.RecoveryTime
}

// Target returns the thresholds that q applies, and those of its strategy that it leaves out.
func (s *Searcher) Target(q Query) (result.Target, error) {
	t, err := newTrial(s.scenario, q)
	if err != nil {
		return result.Target{}, err
	}
	var target result.Target
	used := t.normal().withHeadroom(q.Headroom).limits
	if q.Kill != "" {
		failing, err := newFailure(s.scenario, q, q.Kill)
		if err != nil {
			return target, err
		}
		if q.Headroom != (Headroom{}) {
			target.LeftOutOfFailures = []string{"the defaults for headroom"}
		}
		for _, l := range t.normal().limits {
			if !includes(failing.limits, l) && !l.AtPeak {
				target.LeftOutOfFailures = append(target.LeftOutOfFailures, l.Expr)
			}
		}
		for _, l := range failing.limits {
			if !includes(used, l) {
				used = append(used, l)
			}
		}
	}
	for _, l := range used {
		target.Limits = append(target.Limits, l.Condition)
		if l.Caps(metric.P99) && !l.IsDefault {
			target.P99Limit = min(float64(l.Low), cmp.Or(target.P99Limit, float64(l.Low)))
		}
	}
	for _, l := range t.scenario.SLO {
		if !includes(used, l) && !l.AtPeak {
			target.LeftOut = append(target.LeftOut, l.Expr)
		}
	}
	return target, nil
}
