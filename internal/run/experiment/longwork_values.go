package experiment

import (
	"cmp"
	"math"
	"slices"
	"sort"
	"time"

	"hotslot/internal/metric"
	"hotslot/internal/rule"
	"hotslot/internal/run/collect"
	"hotslot/internal/run/diagnosis"
	"hotslot/internal/run/doubt"
	"hotslot/internal/run/stretch"
	"hotslot/internal/text"
	"hotslot/result"
)

// This file combines the readings of the stretches; see [metric.Combination].

// apply replaces the values in out, the sample of p.shown, with those of the whole work. It returns how far off they
// may be.
func (p *projector) apply(out *sample) (ranges []doubt.Projection) {
	if len(p.works) == 0 {
		return nil
	}
	if p.worst.Stretch != nil {
		out.Stretch = &p.worst.Stretch.Stretch
		out.Diagnostics = diagnosis.AddExplanations(out.Diagnostics, p.causesAtStart())
	}
	for _, end := range p.endings {
		end.addTo(out)
	}
	out.CPU = p.busiestCPU()
	out.operations, out.events = p.operations, p.events
	out.Diagnostics = slices.DeleteFunc(out.Diagnostics, func(d result.Diagnostic) bool {
		return d.Rule == rule.MissedEvent && slices.Contains(p.reached, d.Subjects[0].Name)
	})
	for at, q := range p.first.spec.quantities {
		value, i := &out.values[at], indexOf(p.judged, q)
		high, isProjected := 0.0, out.TimingOf(q) == result.ProjectedTime
		if i >= 0 {
			*value = p.worstValue(i, *value)
		}
		switch {
		case i < 0 || p.longest == 0 || p.first.Extent(q) != collect.Open:
		case q.Metric.Info().OverStretches == metric.Summed:
			var sum float64
			sum, high = p.total(i, p.longest)
			*value, isProjected = max(*value, sum), true
		case p.isAveraged(q) && text.Finite(*value):
			*value = p.average(i, *value)
		case q.Metric == metric.MemoryTimeToFull && p.first.Value(q) < float64(p.longest.Microseconds()):
			*value = min(*value, p.first.Value(q)) // The work may not relieve the node in time.
		}
		if isProjected && *value > 0 && !q.WorstCase && !q.Settled {
			ranges = append(ranges, doubt.Projection{Quantity: q, Low: *value * (1 - stretch.Tolerance),
				High: max(*value, high) * (1 + stretch.Tolerance)})
			out.Projected = append(out.Projected, q)
		}
	}
	return ranges
}

// causesAtStart returns the findings of the first run, such as a fault. It leaves out an unknown cause, which would
// displace one that a stretch has found.
func (p *projector) causesAtStart() (all []result.Diagnostic) {
	for _, d := range p.first.Diagnostics {
		if d.Rule != rule.Unknown {
			d.Draft = append([]result.Span{{Text: "at the start of the run, "}}, d.Draft...)
			all = append(all, d)
		}
	}
	return all
}

// addTo gives out the state that the work leaves behind, and any shortage of memory that only shows by then.
func (e ending) addTo(out *sample) {
	if e.of.Kind == result.EventRef {
		out.MisplacedKeys = e.MisplacedKeys // The other stretches end with a slot half moved.
		if out.HasProjectedMigration() {
			out.CPUAfterMigration = e.CPUAfterMigration
		}
	}
	out.Cost.Evicted = max(out.Cost.Evicted, e.Cost.Evicted)
	for _, d := range e.Diagnostics {
		if d.Area == result.NodeMemory && d.Severity >= result.Minor && out.Diagnostic(result.Minor, d.Rule) == nil {
			d.Draft = append([]result.Span{{Text: "in the last seconds of " + e.of.Name + ", "}}, d.Draft...)
			out.Diagnostics = append(out.Diagnostics, d)
		}
	}
	compared := out.Runs[0].Values
	for _, q := range result.ComparedQuantities(nil) {
		value, ok := e.compared[q.Key()]
		how := q.Metric.Info().OverStretches
		if ok && (how == metric.Final || how == metric.Summed && value > compared[q.Key()]) {
			compared[q.Key()] = value
		}
	}
}

// busiestCPU returns [metric.CPU] for the whole work, which reports show even without a limit on it.
func (p *projector) busiestCPU() (busiest result.CPUUse) {
	for _, r := range p.readings {
		if !isUnusual(r.Stretch) && r.cpu.Utilization > busiest.Utilization {
			busiest = r.cpu
		}
	}
	return busiest
}

// isUnusual reports whether s, which is nil for the first run, was chosen for being unlike the rest of the work.
func isUnusual(s *stretch.Stretch) bool {
	return s != nil && s.Part != result.TypicalPart && s.Part != result.LastPart
}

// worstValue returns the worst reading of judged quantity i. The value of the reported run takes the place of its
// reading, since only that reflects the projected time. It is also the result if there is no reading.
func (p *projector) worstValue(i int, reported float64) float64 {
	var values []float64
	for _, r := range p.readings {
		switch {
		case math.IsNaN(r.values[i]) || r.values[i] == unknowable:
		case r.Stretch == p.worst.Stretch:
			values = append(values, reported)
		default:
			values = append(values, r.values[i])
		}
	}
	if values == nil {
		return reported
	}
	return p.worstOf(i, values)
}

// worstOf returns the worst of some values of judged quantity i.
func (p *projector) worstOf(i int, values []float64) float64 {
	sign := -1.0
	if p.limitsOn(p.judged[i])[0].IsUpperBound() {
		sign = 1
	}
	return slices.MaxFunc(values, func(a, b float64) int {
		return cmp.Or(p.misses(i, a)-p.misses(i, b), cmp.Compare(sign*a, sign*b))
	})
}

// total returns the sum of judged quantity i over work that takes the given time: as the typical stretches suggest,
// and if all of it were like the worst one.
func (p *projector) total(i int, took time.Duration) (likely, most float64) {
	for _, r := range p.readings {
		if v := r.values[i]; text.Finite(v) {
			most = max(most, v*took.Seconds()/r.length.Seconds())
			if r.Stretch != nil {
				likely += float64(v * r.Weight)
			}
		}
	}
	return likely, most
}

// isAveraged reports whether q asks for a mean or a percentile over the whole of the only long work.
func (p *projector) isAveraged(q result.Quantity) bool {
	return q.Metric.Info().OverStretches == metric.Averaged && len(p.works) == 1 && q.Window.ToEnd &&
		p.works[0].Subject() == result.Ref{Kind: result.EventRef, Name: q.Window.ToEvent}
}

// average returns judged quantity i over all the work, given its worst reading. The unusual stretches must still meet
// its limits on their own, because there may be more like them.
func (p *projector) average(i int, worst float64) float64 {
	var ordinary []reading
	var values []float64
	var sum, seconds float64
	for _, r := range p.readings {
		switch {
		case !text.Finite(r.values[i]):
		case isUnusual(r.Stretch):
			values = append(values, r.values[i])
		default:
			ordinary = append(ordinary, r)
			sum += float64(r.values[i] * r.weight() * r.length.Seconds())
			seconds += float64(r.weight() * r.length.Seconds())
		}
	}
	quantile := p.judged[i].Metric.Info().Quantile
	switch {
	case ordinary == nil:
		return worst
	case quantile == 0:
		return p.worstOf(i, append(values, sum/seconds))
	}
	micros := sort.Search(int(worst), func(micros int) bool {
		var slower, all float64
		for _, r := range ordinary {
			slower += float64(r.weight() * float64(r.latencies[i].CountAbove(time.Duration(micros)*time.Microsecond)))
			all += float64(r.weight() * float64(r.latencies[i].Count()))
		}
		return slower <= (1-quantile)*all
	})
	return p.worstOf(i, append(values, float64(micros)))
}

// weight returns how many times r counts, which is at least once.
func (r *reading) weight() float64 {
	if r.Stretch == nil {
		return 1
	}
	return max(1, r.Weight)
}
