package plots

import (
	"cmp"
	"fmt"
	"image/color"
	"slices"

	"hotslot/reports/palette"
	"hotslot/reports/text"
	"hotslot/result"
)

// ForResult returns the charts for a run, leaving out those with nothing to show:
//
//   - "sweep-throughput" and "sweep-p99", if the scenario has a [vary] table
//   - "throughput" and "p99", if the scenario has a workload
//   - "timeline", if something changes over time
//   - "cpu", if some node is at least 5% busy
func ForResult(r *result.Result) []*Chart { return newRun(r).charts() }

// ForAdvice returns the charts of [ForResult] for the mitigations that were
// tried, preceded by "mitigations", which ranks them.
func ForAdvice(a *result.Advice) []*Chart {
	r := newRun(a.Result)
	rank := func(s strategy) int {
		return slices.IndexFunc(a.Mitigations, func(c result.Mitigation) bool { return c.Name == s.Name })
	}
	slices.SortStableFunc(r.strategies, func(s, t strategy) int { return cmp.Compare(rank(s), rank(t)) })
	r.source = source(&a.Result.Scenario, a.Partial || a.Result.Partial, runDetails(a.Result)...)
	if len(a.Mitigations) == 0 || len(r.strategies) == 0 {
		return r.charts()
	}
	return append([]*Chart{r.mitigationsChart()}, r.charts()...)
}

// A run is a result prepared for plotting.
type run struct {
	*result.Result
	strategies []strategy // strategies that finished at least one seed
	baseline   string
	source     string
}

type strategy struct {
	*result.Strategy
	color    color.RGBA
	p99Limit float64 // in microseconds, or 0 for none
}

func newRun(r *result.Result) *run {
	r = result.Rounded(r) // draw the same charts from a result and from its JSON
	out := &run{Result: r, source: source(&r.Scenario, r.Partial, runDetails(r)...)}
	for i, c := range palette.ForResult(r) {
		if s := &r.Strategies[i]; s.Seeds > 0 {
			out.strategies = append(out.strategies, strategy{s, c.Light, p99Limit(r, s.Name)})
			if i == r.Baseline {
				out.baseline = s.Name
			}
		}
	}
	return out
}

func runDetails(r *result.Result) []string {
	return []string{r.Model.Version, text.Plural(len(r.Seeds), "seed"), text.Seconds(r.Duration) + " measured"}
}

// p99Limit returns the strictest fixed threshold on a strategy's P99, or 0.
func p99Limit(r *result.Result, name string) float64 {
	var limits []float64
	for _, t := range r.Thresholds {
		if t.Strategy == name && t.Caps("p99") {
			limits = append(limits, float64(t.Limit))
		}
	}
	lowest, _ := extent(limits)
	return lowest
}

func (r *run) charts() []*Chart {
	var charts []*Chart
	if slices.ContainsFunc(r.strategies, func(s strategy) bool { return !s.Idle }) {
		charts = append(r.sweepCharts(), r.throughputChart(), r.p99Chart(), r.timelineChart())
	}
	charts = append(charts, r.cpuChart())
	return slices.DeleteFunc(charts, func(c *Chart) bool { return c == nil })
}

// offeredLoad returns the offered load, or 0 if the load is mostly closed-loop.
func (s strategy) offeredLoad() float64 {
	if s.IsClosedLoop() {
		return 0
	}
	return s.Offered
}

// failure describes failed operations or lost writes. It returns "" if there are none.
func (s strategy) failure() string {
	switch {
	case s.Diagnosis.Has(result.NothingSucceeds):
		return "no operation succeeds"
	case s.Diagnosis.Has(result.OperationsFail):
		return formatPercent(s.Errors.Rate) + " of operations fail"
	case s.Diagnosis.Has(result.LostWrites):
		return "loses writes"
	}
	return ""
}

// servesLoad reports whether the strategy keeps up with an open-loop load.
func (s strategy) servesLoad() bool {
	return s.offeredLoad() > 0 && s.Throughput.Mean >= 0.98*s.Offered &&
		!s.Diagnosis.Has(result.Overloaded) && !s.Diagnosis.Has(result.OperationsFail)
}

// intervalNote explains the error bars, or their absence.
func (r *run) intervalNote() string {
	if len(r.Seeds) < 2 {
		return " One seed, so there are no confidence intervals."
	}
	return " Error bars, where large enough to see, are 95% confidence intervals."
}

func (r *run) throughputRows() []row {
	rows := make([]row, len(r.strategies))
	for i, s := range r.strategies {
		rows[i] = row{name: s.Name, color: s.color, value: s.Throughput, reference: s.offeredLoad(),
			valueText: text.Rate.Short(s.Throughput.Mean), note: s.failure(), alert: true}
		switch served := s.Throughput.Mean / s.offeredLoad(); {
		case s.Idle:
			rows[i].note, rows[i].alert = "no workload", false
		case rows[i].note != "" || s.offeredLoad() == 0:
		case s.servesLoad():
			rows[i].note, rows[i].alert = "keeps up", false
		case served < 0.995:
			rows[i].note = formatPercent(1-served) + " short"
		default:
			rows[i].note = "overloaded"
		}
	}
	return rows
}

func (r *run) throughputChart() *Chart {
	rows := r.throughputRows()
	c := newChart("throughput", r.throughputTitle(rows), "Successful operations per second. Higher is better."+r.intervalNote())
	bars := newBarChart(rows)
	bars.referenceName = "offered load"
	bars.draw(c.figure)
	return c.finish(r.source)
}

// throughputTitle marks the winning rows and states the finding. Under an open
// loop, throughput cannot exceed the offered load, so every strategy that keeps
// up wins.
func (r *run) throughputTitle(rows []row) string {
	if !slices.ContainsFunc(rows, func(w row) bool { return isPositive(w.value.Mean) }) {
		return "No operation succeeds"
	}
	if slices.ContainsFunc(rows, func(w row) bool { return w.reference == 0 }) {
		winners, best := markWinners(rows, false, nil)
		return bestTitle(winners, len(rows), "highest", "throughput", text.Rate.Short(best))
	}
	load := "the offered load"
	if !slices.ContainsFunc(rows, func(w row) bool { return !withinFraction(w.reference, rows[0].reference, 0.005) }) {
		load = "the offered " + text.Rate.Short(rows[0].reference)
	}
	var winners []string
	closest := 0.0
	for i, s := range r.strategies {
		closest = max(closest, s.Throughput.Mean/s.Offered)
		if s.servesLoad() {
			winners, rows[i].winner = append(winners, s.Name), true
		}
	}
	switch {
	case len(winners) == len(rows) || len(winners) > 2:
		return subject(winners, len(rows), "keeps", "keep") + " up with " + load
	case len(winners) > 0:
		return "Only " + subject(winners, len(rows), "keeps", "keep") + " up with " + load
	case len(rows) == 1:
		return fmt.Sprintf("%s serves %s of %s", rows[0].name, formatPercent(closest), load)
	}
	return fmt.Sprintf("No strategy keeps up with %s; the best serves %s", load, formatPercent(closest))
}

func (r *run) p99Rows() []row {
	rows := make([]row, len(r.strategies))
	for i, s := range r.strategies {
		p99 := s.Latency.P99
		rows[i] = row{name: s.Name, color: s.color, value: p99, reference: s.p99Limit,
			valueText: text.Micros.Short(p99.Mean), note: s.failure(), alert: true}
		if !isPositive(p99.Mean) || s.Diagnosis.Has(result.NothingSucceeds) {
			rows[i].value, rows[i].valueText = result.Mean{}, "no data"
			continue
		}
		switch {
		case rows[i].note != "":
		case s.Diagnosis.Has(result.Overloaded):
			rows[i].note = "overloaded"
		case s.p99Limit == 0:
		case p99.Mean > s.p99Limit:
			rows[i].note = "over " + text.Micros.Short(s.p99Limit)
		case hasInterval(p99) && p99.High > s.p99Limit:
			rows[i].note = "may exceed " + text.Micros.Short(s.p99Limit)
		default:
			rows[i].note, rows[i].alert = "under "+text.Micros.Short(s.p99Limit), false
		}
	}
	return rows
}

func (r *run) p99Chart() *Chart {
	rows := r.p99Rows()
	c := newChart("p99", r.p99Title(rows), "P99 latency on a log scale. Lower is better."+r.intervalNote())
	dots := newDotChart(rows)
	dots.referenceName = "threshold"
	dots.draw(c.figure)
	return c.finish(r.source)
}

// p99Title marks the winning rows and states the finding. Failing fast and
// running a lighter load both lower the P99, so strategies that do either
// cannot win.
func (r *run) p99Title(rows []row) string {
	var baseline strategy
	if i := slices.IndexFunc(r.strategies, func(s strategy) bool { return s.Name == r.baseline }); i >= 0 {
		baseline = r.strategies[i]
	}
	sameLoad := func(i int) bool {
		return baseline.Strategy == nil || r.strategies[i].Diagnosis.Reference == baseline.Diagnosis.Reference
	}
	winners, best := markWinners(rows, true, func(i int) bool { return sameLoad(i) && r.strategies[i].failure() == "" })
	if winners == nil {
		lowest, highest := extent(means(rows))
		switch {
		case highest == 0:
			return "There is no P99, because no operation succeeds"
		case text.Micros.Short(lowest) == text.Micros.Short(highest):
			return "P99 is " + text.Micros.Short(lowest) + ", but there are failures"
		}
		return fmt.Sprintf("P99 ranges from %s to %s, but there are failures", text.Micros.Short(lowest), text.Micros.Short(highest))
	}
	title := bestTitle(winners, len(rows), "lowest", "P99", text.Micros.Short(best))
	var failsFaster, lighterLoad bool
	for i, w := range rows {
		if isPositive(w.value.Mean) && w.value.Mean < 0.98*best {
			failsFaster, lighterLoad = failsFaster || sameLoad(i), lighterLoad || !sameLoad(i)
		}
	}
	switch {
	case failsFaster:
		return title + ", among strategies without failures"
	case lighterLoad:
		return title + ", at the baseline's load"
	case baseline.Strategy != nil && !slices.Contains(winners, r.baseline) && isPositive(baseline.Latency.P99.Mean):
		return title + ", down from " + text.Micros.Short(baseline.Latency.P99.Mean)
	}
	return title
}

func means(rows []row) []float64 {
	values := make([]float64, len(rows))
	for i, r := range rows {
		values[i] = r.value.Mean
	}
	return values
}

var outcomeNotes = map[result.Outcome]string{
	result.HasProblem:    "before any mitigation",
	result.NoProblem:     "before any mitigation",
	result.Works:         "works",
	result.LosesData:     "loses writes",
	result.Helps:         "helps, but not enough",
	result.DoesLess:      "does less work",
	result.Postpones:     "only postpones it",
	result.NoHelp:        "does not help",
	result.Worse:         "makes it worse",
	result.Better:        "better",
	result.Similar:       "no real change",
	result.NotComparable: "not comparable",
	result.NotTested:     "not tested",
}

// mitigationsChart ranks the mitigations. It plots throughput if the problem
// is unserved load, and P99 otherwise.
func (r *run) mitigationsChart() *Chart {
	rows, metric := r.p99Rows(), "P99 latency on a log scale"
	plot := newDotChart(rows)
	plot.referenceName = "threshold"
	if first := r.strategies[0]; first.offeredLoad() > 0 && !first.servesLoad() {
		rows, metric = r.throughputRows(), "Successful operations per second"
		plot = newBarChart(rows)
		plot.referenceName = "offered load"
	}
	var working []string
	for i, s := range r.strategies {
		outcome := s.Diagnosis.Outcome
		rows[i].note, rows[i].alert = outcomeNotes[outcome], outcome == result.Worse || outcome == result.LosesData
		if outcome == result.Works {
			working, rows[i].winner = append(working, s.Name), true
			rows[i].note = fmt.Sprintf("works, #%d by cost", len(working))
		}
	}
	title := "None of the mitigations tried solves the problem"
	if len(working) == 1 {
		title = working[0] + " is the only mitigation that works"
	} else if len(working) > 1 {
		title = fmt.Sprintf("%s is the cheapest of %d mitigations that work", working[0], len(working))
	}
	c := newChart("mitigations", title, metric+" with each mitigation. Those that work come first, cheapest at the top.")
	plot.draw(c.figure)
	return c.finish(r.source)
}
