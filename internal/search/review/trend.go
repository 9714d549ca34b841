package review

import (
	"cmp"
	"slices"

	"hotslot/result"
)

// gauge returns what limits today's cluster: a resource that runs out, or else a limit of the SLO that it misses. If it
// misses nothing, that is the resource with the least to spare.
func (r *reviewer) gauge() result.Gauge {
	c := cmp.Or(r.find(r.today, peakOf(r.phases)), r.baseline)
	if len(r.options) > 0 && r.options[0].limit != nil {
		c = cmp.Or(r.options[0].limit.at, c)
	}
	miss := c.checks.Deciding().Miss()
	if r.pressure(c.use) <= 1 && miss != nil && !miss.IsDefault && miss.Label != "" {
		return result.Gauge{Objective: miss}
	}
	return result.Gauge{Resource: result.NodeResources[r.tightest(c.use)]}
}

// trend returns the gauge in each month of p. A month that ends with a change has two points. Nothing predicts a metric
// of the SLO, so that has points only where it was measured.
func (d describer) trend(p *plan) (all []result.TrendPoint) {
	g := d.out.Gauge
	for _, s := range p.stages {
		_, last, ok := d.stepsOf(s)
		for month := s.first; month <= last && ok && d.forecast.Grows(); month++ {
			point, at := result.TrendPoint{Month: month}, duty{s.design, d.course.at(month)}
			if g.Objective == nil {
				point.Value, point.IsMeasured = d.interpolate(at, slices.Index(result.NodeResources, g.Resource))
			} else if c := d.find(at.design, at.Demand); c != nil && c.isPlain() {
				point.Value, point.IsMeasured = g.In(d.convert(c, "")), true
			}
			if point.Value > 0 {
				all = append(all, point)
			}
		}
	}
	return all
}

// interpolate returns the use of a resource on the line through the plain cells of a design, and whether it is that of
// a cell. Beyond them, the use is in proportion to that of the nearest.
func (r *reviewer) interpolate(d duty, resource int) (use float64, isMeasured bool) {
	strain := r.strain(d.design, d.Demand)[resource]
	var below, above *cell
	for _, c := range r.cells {
		switch own := c.strain[resource]; {
		case c.design != d.design || !c.isPlain() || c.meaningfulUse()[resource] == 0:
		case c.duty == d:
			return c.use[resource], true
		case own <= strain && (below == nil || own > below.strain[resource]):
			below = c
		case own > strain && (above == nil || own < above.strain[resource]):
			above = c
		}
	}
	known := slices.DeleteFunc([]*cell{below, above}, func(c *cell) bool { return c == nil })
	switch len(known) {
	case 0:
		return r.predict(d.design, d.Demand)[resource], false
	case 1:
		return known[0].use[resource] * strain / known[0].strain[resource], false
	}
	share := (strain - below.strain[resource]) / (above.strain[resource] - below.strain[resource])
	return below.use[resource] + float64(share*(above.use[resource]-below.use[resource])), false
}
