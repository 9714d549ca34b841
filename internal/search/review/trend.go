package review

import (
	"cmp"
	"slices"

	"hotslot/result"
)

// trend returns the line through the cells of the design of s. With growth, it covers the months of s. Otherwise it
// goes from today's demand to the highest, and is nil unless s has that.
func (r *reviewer) trend(s stage) (all []result.TrendPoint) {
	switch peak := peakOf(r.phases); {
	case r.forecast.Grows():
		last := min(s.last+1, r.forecast.Months)
		if r.limit != nil && s.design == r.today && s.first == 0 && last == r.forecast.Months {
			last = max(last, *r.limit)
		}
		for month := s.first; month <= last && s.first < last; month++ {
			all = append(all, result.TrendPoint{Month: month, Demand: r.inMonth(month)})
		}
	case s.Demand != peak:
	case peak == now:
		all = []result.TrendPoint{{Demand: now}, {Demand: result.Demand{Load: 2, Data: 2}}}
	default:
		all = []result.TrendPoint{{Demand: now}, {Demand: peak}}
		for _, c := range r.cells {
			if c.design == s.design && c.isPlain() && c.Load > 1 && c.Load < peak.Load {
				data := 1 + (peak.Data-1)*(c.Load-1)/(peak.Load-1)
				all = append(all, result.TrendPoint{Demand: result.Demand{Load: c.Load, Data: data}})
			}
		}
		slices.SortStableFunc(all[1:], func(a, b result.TrendPoint) int { return cmp.Compare(a.Load, b.Load) })
	}
	for i := range all {
		p := &all[i]
		var use usage
		for j, resource := range result.NodeResources {
			var isMeasured bool
			if use[j], isMeasured = r.interpolate(duty{s.design, p.Demand}, j); isMeasured {
				p.Measured = append(p.Measured, resource)
			}
		}
		p.Use = use.byName()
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
