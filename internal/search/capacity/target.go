package capacity

import (
	"cmp"
	"slices"

	"hotslot/internal/metric"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario/threshold"
	"hotslot/result"
)

// withHeadroom returns t with the thresholds that h stands for.
func withHeadroom(t lab.Trial, h Headroom) lab.Trial {
	s := t.Settings()
	t.Limits = slices.Clone(t.Limits)
	add := func(applies bool, id metric.ID, share float64) {
		if applies && share > 0 {
			t.Limits = append(t.Limits, lab.AtMost(id, share))
		}
	}
	add(true, metric.CPU, h.CPU)
	add(s.Node.CPULimit > 0, metric.CPULimitUtilizationMax, h.CPU)
	add(s.Node.Maxmemory > 0, metric.MemoryNeeded, h.Memory)
	canBurst := s.Network.NodeBurst.Bandwidth > 0 // The utilization is then relative to the burst bandwidth.
	add(s.Network.NodeBandwidth > 0 && !canBurst, metric.NICUtilizationMax, h.Network)
	add(canBurst, metric.NICBaselineLoadMax, h.Network)
	return t
}

// ignores reports whether q leaves out l. A search for the maximum load must not count a lower bound that a cluster
// misses merely because its load is light, such as one on throughput.
func (q *Query) ignores(l threshold.Threshold) bool {
	needsLoad := l.Op.IsGreater() && l.Quantity.Metric != metric.HitRate && l.Quantity.Topic != metric.AboutMemory
	return q.variesLoad && needsLoad
}

// includes reports whether l is among the limits, with or without the outages.
func includes(limits []threshold.Threshold, l threshold.Threshold) bool {
	return slices.ContainsFunc(limits, func(other threshold.Threshold) bool {
		other.Quantity.OutsideOutages = l.Quantity.OutsideOutages
		return other.Implies(l.Condition) && l.Implies(other.Condition)
	})
}

// Target returns the thresholds that q applies, and those of its strategy that it leaves out.
func (s *Searcher) Target(q Query) (result.Target, error) {
	t, err := s.trial(q)
	if err != nil {
		return result.Target{}, err
	}
	var target result.Target
	used := withHeadroom(t.Normal(), q.Headroom).Limits
	if q.Kill != "" {
		failing, err := s.failure(q, q.Kill)
		if err != nil {
			return target, err
		}
		if q.Headroom != (Headroom{}) {
			target.LeftOutOfFailures = []string{"the defaults for headroom"}
		}
		for _, l := range t.Normal().Limits {
			if !includes(failing.Limits, l) && !l.AtPeak {
				target.LeftOutOfFailures = append(target.LeftOutOfFailures, l.Expr)
			}
		}
		for _, l := range failing.Limits {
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
	for _, l := range t.Written().SLO {
		if !includes(used, l) && !l.AtPeak {
			target.LeftOut = append(target.LeftOut, l.Expr)
		}
	}
	return target, nil
}
