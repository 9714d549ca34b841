package advice

import (
	"slices"

	"hotslot/internal/patch"
	"hotslot/internal/rule"
	"hotslot/internal/scenario"
	"hotslot/internal/text"
	"hotslot/result"
)

// throttle gives the culprit a rate limit, if that could protect another workload.
func (p *problem) throttle() edit {
	w := p.culprit
	hasRate := w.Rate > 0 || w.HasSchedule()
	if !hasRate || p.missesLimitOn(w) || p.HasTenants(w.Name) || !p.anyWorkload(p.isBystander) {
		return edit{}
	}
	// The rate that saturates the busiest resource can be far below the peak of a surge.
	saturating := p.resultOf(w).Throughput / p.outcome.Utilization()
	limit := text.Round(p.scaled(targetUtilization, 0.5)*min(saturating, w.Admitted(p.PeakRate(w))), 2)
	return p.onCulprit(set("rate_limit", patch.Rate(limit))).onlyIf(limit > 0).
		describe("limit %s to %s", w.Name, text.Rate.Short(limit))
}

// missesLimitOn reports whether an objective that names w is not met.
func (p *problem) missesLimitOn(w *scenario.Workload) bool {
	return p.missesObjective(func(q result.Quantity) bool { return q.Selector["workload"] == w.Name })
}

// isBystander reports whether w suffers from the culprit.
func (p *problem) isBystander(w *scenario.Workload) bool {
	if w.Name == p.culprit.Name {
		return false
	}
	if p.missesLimitOn(w) {
		return true
	}
	// Unless the SLO says which workload matters, the diagnosis must single out the culprit.
	isSingledOut := len(p.cause.Refs(result.WorkloadRef)) == 1 && !p.is(rule.Load) && !w.Overlaps(&p.culprit.Spec)
	own := p.resultOf(w)
	isSlow := slices.ContainsFunc(p.outcome.SLO.With(result.Fail), func(t result.Threshold) bool {
		return t.Quantity.IsLatency() && t.IsExceededBy(own.Latency.P99.Mean)
	})
	return isSingledOut && (isSlow || own.Latency.Rising || p.outcome.Overloaded && own.Errors.Rate > 0)
}
