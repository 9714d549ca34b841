package diagnosis

import (
	"cmp"

	"hotslot/internal/metric"
	"hotslot/internal/rule"
	"hotslot/result"
)

var _ = define(Rule{
	Name:    rule.RateLimit,
	Title:   "a rate limit",
	Doc:     "the rate limit of a workload refuses more operations than an SLO allows",
	Area:    result.Clients,
	Metrics: []metric.ID{metric.RateLimited},
}, detectRateLimits)

func detectRateLimits(p *pass) {
	for i, w := range p.Workloads() {
		name, refused := w.Spec.Name, p.s.Workload(w.Spec.Name).RateLimited
		var f *finding
		for _, c := range p.missed {
			if refused == 0 || cmp.Or(c.Quantity.Selector["workload"], name) != name || !p.isDueToRefusals(c) {
				continue
			}
			if f == nil {
				f = p.report(result.Minor, refs(p.workloadRef(i)), "the rate limit of %s refuses %s of its operations",
					name, percent("refused", refused))
				f.Weight = refused
			}
			f.credit(c, 1)
		}
	}
}

// isDueToRefusals reports whether the missed limit c is on refusals, or asks for throughput that they rule out.
func (p *pass) isDueToRefusals(c result.Condition) bool {
	q := c.Quantity
	if q.Metric != metric.Throughput {
		return q.Metric == metric.RateLimited
	}
	admitted := p.offeredFor(q)
	q.Metric = metric.RateLimited
	return admitted < float64(c.Low) && float64(c.Low) <= admitted/(1-p.Value(q))
}
