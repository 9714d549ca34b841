package reports

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"hotslot/internal/metric"
	"hotslot/internal/text"
	"hotslot/result"
)

// Charted returns the goals that the charts of r show, whether they are images or part of the HTML report. The first
// one answers the scenario's question. If there is a workload, they include [P99] and [Throughput].
func Charted(r *result.Result) (all []Goal) {
	if anyStrategy(r, func(s *result.Strategy) bool { return s.Seeds > 0 && !s.Idle }) {
		all = []Goal{P99(r), Throughput(r)}
	}
	goals := Goals(r)
	if i := slices.IndexFunc(goals, func(g Goal) bool { return describeSaving(r, g) != "" }); i >= 0 {
		return slices.Insert(all, 0, goals[i])
	}
	for _, g := range slices.Concat(Objectives(r), goals) {
		isSame := func(other Goal) bool { return other.Quantity.Equal(g.Quantity) }
		if slices.ContainsFunc(all, isSame) || slices.ContainsFunc(goals, isSame) {
			return append([]Goal{g}, slices.DeleteFunc(all, isSame)...)
		}
	}
	return all
}

// SeriesNote says which run the charts over time show. It returns "" if no run has finished.
func SeriesNote(r *result.Result) string {
	switch len(r.Seeds) {
	case 0:
		return ""
	case 1:
		return fmt.Sprintf("Lines show the run with seed %d.", r.Seeds[0])
	}
	return fmt.Sprintf("Lines show the first of %d runs, with seed %d. Verdicts and means cover all runs.",
		len(r.Seeds), r.Seeds[0])
}

// FindObjective returns the most important of the [Objectives] whose quantity matches.
func FindObjective(r *result.Result, matches func(result.Quantity) bool) (_ Goal, ok bool) {
	for _, g := range Objectives(r) {
		if matches(g.Quantity) {
			return g, true
		}
	}
	return Goal{}, false
}

// Throughput returns the throughput that the SLO names, or else the one in the strategy table.
func Throughput(r *result.Result) Goal {
	if named, ok := FindObjective(r, func(q result.Quantity) bool { return q.Metric == metric.Throughput }); ok {
		return named
	}
	return servedThroughput(r)
}

// servedThroughput returns the throughput of all workloads, at the peak if there is one. If a job would be part of that
// sum, it returns the throughput of the workload of [P99] instead.
func servedThroughput(r *result.Result) Goal {
	g := Goal{Quantity: result.QuantityOf(metric.Throughput), Name: metric.Throughput.Info().Label, Unit: text.Rate}
	hasJob := anyStrategy(r, func(s *result.Strategy) bool { return len(jobsOf(s)) > 0 })
	if selector := P99(r).Quantity.Selector; hasJob && selector["workload"] != "" {
		g.Quantity.Selector = selector
		g.Name += " of " + selector["workload"]
		return g.Measure(r, func(s *result.Strategy) result.Mean {
			return result.One(cmp.Or(s.Workload(selector["workload"]), new(result.Workload)).Throughput)
		})
	}
	if allHavePeak(r) {
		return g.Measure(r, func(s *result.Strategy) result.Mean { return s.Peak.Throughput }).ofPeak(r)
	}
	return g.Measure(r, func(s *result.Strategy) result.Mean { return s.Throughput })
}

// P99 returns the P99 that the SLO names, or else that of the workload whose latency it limits in another way,
// or else that of all workloads. It is unknown where most operations fail.
func P99(r *result.Result) Goal {
	if named, ok := FindObjective(r, func(q result.Quantity) bool { return q.Metric == metric.P99 }); ok {
		return named
	}
	g := Goal{Quantity: result.QuantityOf(metric.P99), Name: metric.P99.Info().Label, Unit: text.Micros, IsTime: true}
	other, _ := FindObjective(r, result.Quantity.IsLatency)
	if name, ok := other.Quantity.Selector["workload"]; ok {
		g.Quantity.Selector = other.Quantity.Selector
		g.Name += " of " + name
		return g.Measure(r, func(s *result.Strategy) result.Mean {
			if w := s.Workload(name); w != nil && !w.Errors.MostlyFails() {
				return w.Latency.P99
			}
			return result.One(math.NaN())
		})
	}
	atPeak := allHavePeak(r)
	g = g.Measure(r, func(s *result.Strategy) result.Mean {
		switch {
		case !s.HasLatency():
			return result.One(math.NaN())
		case atPeak:
			return s.Peak.P99
		}
		return s.Latency.P99
	})
	if atPeak {
		return g.ofPeak(r)
	}
	return g
}

// ofPeak returns g, whose values were measured at the peak of the load, with the name and the windows of that period.
func (g Goal) ofPeak(r *result.Result) Goal {
	g.Name += AtPeak
	for name, v := range g.Readings {
		period := r.Strategy(name).Peak.Period
		v.Window = result.Window{From: time.Duration(period.FromS * 1e9), To: time.Duration(period.ToS * 1e9)}
		g.Readings[name] = v
	}
	return g
}

// allHavePeak reports whether the load of every strategy that has run has a peak, which says more than its average.
func allHavePeak(r *result.Result) bool {
	return !anyStrategy(r, func(s *result.Strategy) bool { return s.Seeds > 0 && s.Peak == nil })
}

// A Comparison is a chart of one [Goal], with a row for each strategy that has run.
type Comparison struct {
	Title     string          `json:"title"`              // the name of the quantity
	Finding   string          `json:"finding"`            // see [Finding]
	IsMoot    bool            `json:"moot"`               // the rows would say no more than Finding does
	Workload  string          `json:"workload,omitempty"` // the workload that it is about, or "" for all
	Log       bool            `json:"log"`                // draw dots on a log scale, instead of bars from zero
	Reference string          `json:"reference"`          // the name of the dashed line, such as "limit"
	Unit      [][2]any        `json:"unit"`               // see [text.Unit.Symbols]
	Note      string          `json:"note"`               // what the values leave out, if that matters
	Rows      []ComparisonRow `json:"rows"`               // in the order of the report
}

// A ComparisonRow is one strategy in a [Comparison].
type ComparisonRow struct {
	Name      string         `json:"name"`
	Verdict   result.Verdict `json:"verdict"` // on the SLO; it decides the color
	Value     result.Mean    `json:"value"`
	Text      string         `json:"text"`       // the formatted value
	OpenEnded bool           `json:"open_ended"` // the value would be higher in a longer run
	Reference float64        `json:"reference"`  // position of the dashed line, or 0 for none
	Note      string         `json:"note"`       // see [VerdictNote]
}

// Compare returns the chart of g.
func Compare(r *result.Result, g Goal) Comparison {
	q := g.Quantity
	c := Comparison{
		Title:     text.Clean(g.Title()),
		Finding:   text.Clean(Finding(r, g)),
		IsMoot:    IsUniform(r, g) || FailsFast(r, g),
		Workload:  q.Selector["workload"],
		Log:       g.IsTime && !q.IsOutage(),
		Reference: "limit",
		Unit:      g.Unit.Symbols(),
	}
	if anyStrategy(r, func(s *result.Strategy) bool { return g.Readings[s.Name].IsProjected }) {
		c.Title += " (projected)"
	}
	if q.IsLatency() {
		c.Note = latencyNote(r)
	}
	showsLoad := q.Equal(result.QuantityOf(metric.Throughput)) && r.Ordered()[0].SLO.Find(q) == nil
	if showsLoad {
		c.Reference = "offered load"
	}
	for _, s := range r.Ordered() {
		if s.Seeds == 0 {
			continue
		}
		v := g.Readings[s.Name]
		isOpenEnded := v.Rising || v.AtLeast
		row := ComparisonRow{s.Name, ShownVerdict(s), v.Value, v.Text, isOpenEnded, v.Limit, VerdictNote(s, q)}
		if showsLoad && !s.IsClosedLoop() && s.Peak == nil { // The mean load is no measure for the peak.
			row.Reference = s.Demand()
		}
		c.Rows = append(c.Rows, row)
	}
	return c
}

// ShownVerdict returns the verdict that gives s its mark and its color. That is the SLO verdict, except that an option
// that has failed a retest counts as a miss.
func ShownVerdict(s *result.Strategy) result.Verdict {
	if s.IsRefuted() {
		return result.Fail
	}
	return s.SLO.Verdict
}

// VerdictNote returns the verdict on s for a chart of q. If q is not why it misses the SLO, the
// verdict says what is. [Footnotes] has the conditions of a pass.
func VerdictNote(s *result.Strategy, q result.Quantity) string {
	missed := s.SLO.With(result.Fail)
	isShown := slices.ContainsFunc(missed, func(t result.Threshold) bool { return t.Quantity.Equal(q) })
	missesErrors := slices.ContainsFunc(missed, func(t result.Threshold) bool {
		return t.Quantity.Topic == metric.AboutErrors
	})
	doesLess := func(t result.TradeOff) bool { return t.SkipsWork() && !t.IsCondition() }
	switch {
	case s.IsRefuted() && s.SLO.Verdict != result.Fail:
		return "fails a retest"
	case s.SLO.IsMet() && len(s.OtherQuestion) > 0:
		return "meets SLO " + nameOtherQuestion(s.OtherQuestion[0])
	case s.SLO.IsMet() && s.Throttles() != nil:
		return "meets SLO, " + ListTradeOffs(s.Throttles())
	case s.SLO.IsMet() && slices.ContainsFunc(s.TradeOffs, doesLess):
		return "meets SLO with less work"
	case s.SLO.IsInDoubt():
		return "meets SLO, in doubt"
	case s.SLO.IsMet():
		return "meets SLO"
	case s.SLO.Verdict != result.Fail:
		return "inconclusive"
	case describeLoneOverload(s) != "":
		return "misses: " + describeLoneOverload(s)
	case s.Overloaded && !s.Errors.MostlyFails():
		return "misses: overloaded"
	case missesErrors && !isShown, s.Errors.MostlyFails():
		return "misses: " + text.Percent(s.Errors.Rate) + " errors" + soleKind(s.Errors)
	case isShown || len(missed) == 0:
		return "misses SLO"
	}
	return "misses: " + missed[0].Label
}

// nameOtherQuestion says in a few words how a strategy's test differs from the baseline's.
func nameOtherQuestion(t result.TradeOff) string {
	switch t.Kind {
	case result.OtherLoad:
		return "at another load"
	case result.WorkloadOff, result.EventOff:
		return "without " + t.Subject
	case result.EventChanged:
		return "with another fault"
	case result.OtherPurpose:
		return "for another purpose"
	case result.OtherAssumption:
		return "in another model"
	}
	return "for another duration"
}

// soleKind returns the kind of the errors in parentheses, after a space, or "" unless they are all of one kind.
func soleKind(e result.Errors) string {
	for kind, n := range e.Kinds {
		if n > 0 && n == e.Count() {
			return " (" + kind + ")"
		}
	}
	return ""
}
