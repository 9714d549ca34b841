package plots

import (
	"cmp"
	"fmt"
	"slices"

	"hotslot/internal/metric"
	"hotslot/internal/text"
	"hotslot/reports"
	"hotslot/result"
)

const (
	maxTimelines = 24  // maximum number of strategies in a chart over time
	maxSteps     = 150 // maximum number of points per line; more would only show noise

	minTimelineCPU = 0.25 // utilization that some node must reach for CPU to take space from P99
)

// A timeline is a strategy's time series, merged into steps.
type timeline struct {
	strategy
	duration    float64   // length of the run, in seconds
	edges       []float64 // start of each step and end of the last, in seconds
	throughput  []float64 // successful operations per second
	attemptRate []float64 // successful and failed operations per second
	redirects   []float64 // MOVED and ASK replies per second
	p99         []float64 // highest P99 of the step's buckets, or 0 for none
	cpu         []float64 // main thread utilization of the node that is busiest in the step
}

// newTimeline merges the buckets, starting at index first, into at most the
// given number of steps.
func newTimeline(s strategy, first, steps int) timeline {
	series := &s.Series
	n := len(series.Throughput)
	if !isPositive(series.Bucket) {
		n = 0
	}
	t := timeline{strategy: s, duration: float64(n) * series.Bucket}
	perStep := max(1, (n-first+steps-1)/steps)
	for start, end := max(0, first), 0; start < n; start = end {
		end = start + perStep
		if end+perStep/2 >= n { // a short last step would be noisy
			end = n
		}
		var served, failed, redirected, p99 float64
		for i := start; i < end; i++ {
			served += bucketValue(series.Throughput, i)
			failed += bucketValue(series.Errors, i)
			redirected += bucketValue(series.Moved, i) + bucketValue(series.Ask, i)
			p99 = max(p99, bucketValue(series.P99, i))
		}
		t.redirects = append(t.redirects, redirected/float64(end-start))
		t.edges = append(t.edges, float64(start)*series.Bucket)
		t.throughput = append(t.throughput, served/float64(end-start))
		t.attemptRate = append(t.attemptRate, (served+failed)/float64(end-start))
		t.p99 = append(t.p99, p99)
		t.cpu = append(t.cpu, highestCPU(s.Nodes, start, end))

		// An overloaded node replies in bursts, one per event loop iteration. An
		// iteration is shorter than the latency, so steps as long as the latency smooth
		// out the bursts.
		if s.Overloaded && s.Control.LongestOutage() == 0 {
			perStep = max(perStep, int(min(p99/1e6/series.Bucket, float64(n)/10)))
		}
	}
	t.edges = append(t.edges, t.duration)
	return t
}

// bucketValue returns values[i], or 0 if that is missing or unknown.
func bucketValue(values []float64, i int) float64 {
	if i < len(values) && isPositive(values[i]) {
		return values[i]
	}
	return 0
}

// highestCPU returns the highest mean utilization of any node in the buckets from start up to end.
func highestCPU(nodes []result.Node, start, end int) (highest float64) {
	for n := range nodes {
		sum := 0.0
		for i := start; i < end; i++ {
			sum += bucketValue(nodes[n].CPU, i)
		}
		highest = max(highest, sum/float64(end-start))
	}
	return highest
}

// forTimeline returns s with the series of the workload that q names, if any.
func (s strategy) forTimeline(q result.Quantity) strategy {
	if w := s.Workload(q.Selector["workload"]); w != nil && w.Series != nil {
		s.Strategy = new(*s.Strategy)
		s.Series = *w.Series
	}
	return s
}

// quantile returns the q-quantile of values, or 0 if there are none.
func quantile(values []float64, q float64) float64 {
	if len(values) == 0 {
		return 0
	}
	return slices.Sorted(slices.Values(values))[int(q*float64(len(values)-1))]
}

func (s strategy) events() []result.Mark {
	if s.Control == nil {
		return nil
	}
	return s.Control.Marks
}

// fluctuates reports whether throughput shifts or latency spikes after the
// warm-up. The steady rise in latency under a constant overload does not count.
func (s strategy) fluctuates() bool {
	if s.Overloaded {
		t := newTimeline(s, 0, 4)
		return len(t.p99) > 0 && slices.Max(t.p99) > 20*t.p99[0] // the overload starts later
	}
	t := newTimeline(s, s.Series.FirstMeasured, 10)
	return quantile(t.throughput, 0) < 0.7*quantile(t.throughput, 1) || quantile(t.p99, 1) > 5*quantile(t.p99, 0.25)
}

// changesOverTime reports whether a time series would show more than the
// averages do. An event that occurs during the warm-up of only a few strategies
// is treated as setup and ignored.
func (r *run) changesOverTime() bool {
	withEvents := 0
	for _, s := range r.strategies {
		measured := func(e result.Mark) bool { return e.Seconds >= s.warmup() }
		hasBursts := slices.ContainsFunc(s.Workloads, func(w result.Workload) bool { return w.Job != nil })
		if hasBursts || s.Peak != nil || s.fluctuates() || slices.ContainsFunc(s.events(), measured) {
			return true
		}
		if len(s.events()) > 0 {
			withEvents++
		}
	}
	return 2*withEvents > len(r.strategies)
}

// warmup returns the length of the warm-up in seconds, rounded up to a bucket.
func (s strategy) warmup() float64 { return float64(s.Series.FirstMeasured) * s.Series.Bucket }

// timelines returns a timeline of q's workload for each strategy that fits in a chart.
func (r *run) timelines(q result.Quantity) (all []timeline) {
	for _, s := range r.strategies[:min(len(r.strategies), maxTimelines)] {
		all = append(all, newTimeline(s.forTimeline(q), 0, maxSteps))
	}
	return all
}

// A column is a stack of panels on one scale. Each strategy has its own panel, because their lines mostly coincide.
type column struct {
	heading string
	share   float64 // of the width
	axis    func(maxTicks int) axis
	draw    func(t timeline, f *figure, p panel)
}

// ofWorkload returns " of " and the workload that g names, or "" if it names none.
func ofWorkload(g reports.Goal) string {
	if name, ok := g.Quantity.Selector["workload"]; ok {
		return " of " + name
	}
	return ""
}

// throughputTimeline draws throughput over time. The title and the labels of the rows report summary.
func (r *run) throughputTimeline(throughput, summary reports.Goal) *Chart {
	timelines := r.timelines(throughput.Quantity)
	var typical, peak, limit float64
	for _, t := range timelines {
		typical = max(typical, quantile(t.attemptRate, 0.98))
		peak = max(peak, quantile(t.attemptRate, 1))
		limit = max(limit, throughput.Readings[t.Name].Limit)
	}
	var about string
	if slices.ContainsFunc(timelines, timeline.hasFailures) {
		about += " Failed operations are stacked on top in dark gray."
	}
	if slices.ContainsFunc(timelines, timeline.hasRedirects) {
		about += " The thin black line counts redirects."
	}
	if typical > 0 && peak > 2*typical {
		// Clip the spike from a draining backlog, which would dwarf the rest of the chart.
		about += " Spikes of up to " + text.Rate.Short(peak) + " are cut off."
		peak = 1.5 * typical
	}
	columns := []column{{
		heading: "Throughput" + ofWorkload(throughput) + " (ops/s)",
		share:   1,
		axis:    func(ticks int) axis { return linearAxis([]float64{peak, limit}, ticks, text.Compact.Short) },
		draw: func(t timeline, f *figure, p panel) {
			t.drawRates(f, p)
			t.drawLimit(f, p, throughput)
			t.drawDeadline(f, p, summary)
		},
	}}
	if ofWorkload(throughput) != "" {
		columns = append(columns, r.totalColumn())
		columns[0].share, columns[1].share = 0.6, 0.4
	}
	return r.timelineChart("throughput", about, summary, timelines, columns...)
}

// totalColumn draws the throughput of all workloads, which shows when a job runs.
func (r *run) totalColumn() column {
	totals := map[string]timeline{}
	var values []float64
	for _, t := range r.timelines(result.Quantity{}) {
		totals[t.Name], values = t, append(values, t.throughput...)
	}
	return column{
		heading: "All workloads (ops/s)",
		axis:    func(ticks int) axis { return linearAxis(values, ticks, text.Compact.Short) },
		draw: func(t timeline, f *figure, p panel) {
			total := totals[t.Name]
			total.drawLine(f, p, total.throughput, false)
		},
	}
}

// p99Timeline draws P99 over time. Next to it are the error rate, if failures would make P99 look better than it is,
// and the CPU of the busiest node, if that may explain it.
func (r *run) p99Timeline(p99 reports.Goal) *Chart {
	timelines := r.timelines(p99.Quantity)
	var values, errorRates []float64
	for _, t := range timelines {
		values = append(append(values, t.p99...), p99.Readings[t.Name].Limit)
		errorRates = append(errorRates, t.errorRates()...)
	}
	columns := []column{{
		heading: "P99" + ofWorkload(p99) + " (log scale)",
		share:   1,
		axis:    func(ticks int) axis { return latencyAxis(values, ticks+1) },
		draw: func(t timeline, f *figure, p panel) {
			t.drawFailures(f, p)
			t.drawLine(f, p, t.p99, true)
			t.drawLimit(f, p, p99)
		},
	}}
	about := " Each point is the P99 of a short interval, so a line can exceed the number on the left."
	if quantile(errorRates, 1) >= reports.BeyondP99 {
		about = " " + reports.SuccessesOnly + " Dark gray marks the time in which at least 1% fail." + about
		columns = append(columns, column{
			heading: "Error rate",
			axis:    func(int) axis { return linearAxis(errorRates, 2, text.Percent) },
			draw:    func(t timeline, f *figure, p panel) { t.drawLine(f, p, t.errorRates(), false) },
		})
	}
	if slices.ContainsFunc(timelines, func(t timeline) bool { return quantile(t.cpu, 1) >= minTimelineCPU }) {
		columns = append(columns, column{
			heading: "CPU of the busiest node",
			axis:    func(int) axis { return linearAxis([]float64{1}, 2, text.Percent) },
			draw:    func(t timeline, f *figure, p panel) { t.drawLine(f, p, t.cpu, false) },
		})
	}
	shares := [][]float64{1: {1}, 2: {0.64, 0.36}, 3: {0.39, 0.26, 0.35}}[len(columns)]
	for i := range columns {
		columns[i].share = shares[i]
	}
	return r.timelineChart("p99", about, p99, timelines, columns...)
}

// errorRates returns the share of the operations that fail in each step.
func (t timeline) errorRates() []float64 {
	rates := make([]float64, len(t.throughput))
	for i, attempts := range t.attemptRate {
		if attempts > 0 {
			rates[i] = 1 - t.throughput[i]/attempts
		}
	}
	return rates
}

// drawFailures marks the periods in which too many operations fail for the P99 of the others to mean much.
func (t timeline) drawFailures(f *figure, p panel) {
	const name = "operations fail"
	rates := t.errorRates()
	for start, end := 0, 0; end <= len(rates); end++ {
		if end < len(rates) && rates[end] >= reports.BeyondP99 {
			continue
		}
		if end > start {
			left, right := p.at(t.edges[start], 0).x, p.at(t.edges[end], 0).x
			f.rect(failureGray, box{left, p.top, right, p.bottom})
			if right-left > smallStyle.width(name) {
				f.tryText(name, smallStyle.withColor(ink), point{(left + right) / 2, p.bottom - 7}, alignCenter)
			}
		}
		start = end + 1
	}
}

// timelineChart draws a row of panels for each timeline, labeled with its value of g. The notes
// explain what the columns draw, each after a space.
func (r *run) timelineChart(name, notes string, g reports.Goal, timelines []timeline, columns ...column) *Chart {
	const nameWidth, tickWidth = 150, 48
	c := r.newChart(name, r.title(g), r.windowNote(timelines, g)+notes+r.timelineNotes(timelines))
	f, heading := c.figure, noteStyle.withColor(ink).withBold(true)
	height := max(56, min(150, 240/float64(len(timelines))))
	f.height += 15
	for i, t := range timelines {
		top, left := f.height+16, float64(marginLeft+nameWidth)
		nameBottom := t.drawName(f, top, nameWidth, g)
		from, to, hasWindow := t.bounds(g.Readings[t.Name].Window)
		for _, col := range columns {
			timeAxis := linearAxis([]float64{t.duration}, min(6, int(10*col.share)), text.Seconds)
			if t.duration > 0 {
				timeAxis.max = t.duration
			}
			right := left + col.share*(marginRight-marginLeft-nameWidth)
			p := panel{box{left + tickWidth, top, right, top + height}, timeAxis, col.axis(int(height / 18))}
			if i == 0 {
				f.text(heading.fit(col.heading, p.right-p.left), heading, point{p.left, top - 25}, alignLeft)
			}
			if hasWindow {
				f.rect(shadeGray, box{p.at(from, 0).x, p.top, p.at(to, 0).x, p.bottom})
			}
			p.drawAxes(f, smallStyle)
			col.draw(t, f, p)
			drawEvents(f, p, t.events())
			t.drawMigrations(f, p)
			left = right
		}
		f.height = max(top+height+20, nameBottom-8)
	}
	return c
}

// bounds returns the start and the end of w in seconds. It returns false if w is zero, or depends on a time that the
// result does not have.
func (t timeline) bounds(w result.Window) (from, to float64, ok bool) {
	times := map[string]float64{"": 0}
	for _, e := range slices.Backward(t.events()) {
		times[e.Name] = e.Seconds
	}
	from, hasFrom := times[w.FromEvent]
	to, hasTo := times[w.ToEvent]
	for _, m := range t.Migrations {
		if w.ToEnd && m.Event == w.ToEvent && m.SeedsCompleted == m.Seeds {
			return m.Start.Mean, m.Start.Mean + m.Duration.Mean/1e6, true
		}
	}
	if w == (result.Window{}) || w.ToEnd || !hasFrom || !hasTo {
		return 0, 0, false
	}
	return from + w.From.Seconds(), to + w.To.Seconds(), true
}

// windowNote says which time the values of g cover, unless that is the whole chart.
func (r *run) windowNote(timelines []timeline, g reports.Goal) string {
	isShaded := slices.ContainsFunc(timelines, func(t timeline) bool {
		_, _, ok := t.bounds(g.Readings[t.Name].Window)
		return ok
	})
	switch {
	case isShaded && g.AtPeak:
		peak := "the load is highest"
		if timelines[0].Peak == nil {
			peak = "the job has just started"
		}
		return " The numbers on the left cover the peak: the shaded time, when " + peak +
			". The limit also applies to the whole run."
	case isShaded:
		return " The numbers on the left cover the shaded time."
	case r.Warmup > 0:
		return " The warm-up ends at " + text.Seconds(r.Warmup) + "."
	}
	return ""
}

// timelineNotes explains the marks that all charts over time share.
func (r *run) timelineNotes(timelines []timeline) (notes string) {
	if slices.ContainsFunc(timelines, func(t timeline) bool { return len(t.Migrations) > 0 }) {
		notes += " A black bar marks a slot migration."
	}
	if len(r.Seeds) > 1 {
		notes += " Lines are means over the seeds."
		if slices.ContainsFunc(timelines, func(t timeline) bool { return len(t.events()) > 1 }) {
			notes += " Events are from the first seed."
		}
	}
	if len(timelines) < len(r.strategies) {
		notes += fmt.Sprintf(" Only the first %d of %d strategies are shown.", len(timelines), len(r.strategies))
	}
	return notes
}

// drawName draws the strategy's name, and below it its value of g and its verdict. It returns where they end.
func (t timeline) drawName(f *figure, y, width float64, g reports.Goal) float64 {
	add := func(s string, style textStyle) {
		f.text(style.fit(s, width), style, point{marginLeft, y + 4}, alignLeft)
		y += 15
	}
	bold := aboutStyle.withColor(ink).withBold(true)
	for _, line := range bold.wrapName(t.Name, width) {
		add(line, bold)
	}
	add(g.Readings[t.Name].Text, noteStyle.withColor(ink))
	for _, line := range noteStyle.wrap(reports.VerdictNote(t.Strategy, g.Quantity), width, 2) {
		add(line, noteStyle.withColor(t.color))
	}
	jobs := slices.DeleteFunc(slices.Clone(t.Workloads), func(w result.Workload) bool {
		return w.Job == nil || w.Errors.MostlyFails()
	})
	if len(jobs) == 1 && jobs[0].Job.Unfinished == 0 && isPositive(jobs[0].Job.Duration) {
		add(jobs[0].Name+" takes "+text.Micros.Short(jobs[0].Job.Duration), noteStyle)
	}
	if len(t.Migrations) == 1 {
		if m := t.Migrations[0]; m.SeedsCompleted < m.Seeds {
			add("migration unfinished", noteStyle)
		} else if isPositive(m.Duration.Mean) {
			add("migration takes "+text.Micros.Short(m.Duration.Mean), noteStyle)
		}
	}
	return y
}

// drawLimit draws the limit on g, if there is one, across a panel that plots g.
func (t timeline) drawLimit(f *figure, p panel, g reports.Goal) {
	if limit := g.Readings[t.Name].Limit; limit > 0 {
		y := p.at(0, limit).y
		f.line(limitPen, point{p.left, y}, point{p.right, y})
		f.tryText("limit "+g.Unit.Short(limit), smallStyle.withColor(ink), point{p.left + 3, y - 7}, alignLeft)
	}
}

// drawDeadline marks the time by which service must have recovered, if g limits that and there is a single fault.
func (t timeline) drawDeadline(f *figure, p panel, g reports.Goal) {
	fault, limit := t.Accounting.Fault, g.Readings[t.Name].Limit
	if g.Quantity.Metric != metric.RecoveryTime || limit == 0 || fault == nil || fault.Others > 0 {
		return
	}
	if at := fault.Trigger.AtS + limit/1e6; at <= t.duration {
		x := p.at(at, 0).x
		f.line(limitPen, point{x, p.top - 2}, point{x, p.bottom})
		f.tryText("limit "+g.Unit.Short(limit), smallStyle.withColor(ink), point{x, p.top - 8}, alignCenter)
	}
}

// points returns the position of each step, at the step's midpoint.
func (t timeline) points(p panel, values []float64) []point {
	points := make([]point, len(values))
	for i, v := range values {
		points[i] = p.at((t.edges[i]+t.edges[i+1])/2, v)
	}
	return points
}

func (t timeline) hasFailures() bool { return !slices.Equal(t.throughput, t.attemptRate) }

// drawRates draws successful operations as an area, with failed ones stacked on top.
func (t timeline) drawRates(f *figure, p panel) {
	if len(t.throughput) == 0 {
		return
	}
	served, attempted := t.points(p, t.throughput), t.points(p, t.attemptRate)
	floor := []point{{served[len(served)-1].x, p.bottom}, {served[0].x, p.bottom}}
	f.line(pen{color: tint(t.color, 0.18)}, slices.Concat(served, floor)...)
	if t.hasFailures() {
		slices.Reverse(served)
		f.line(pen{color: tint(gray, 0.8)}, slices.Concat(attempted, served)...)
	}
	t.drawLine(f, p, t.throughput, false)
	if t.hasRedirects() {
		f.line(pen{color: ink, width: 0.75}, t.points(p, t.redirects)...)
	}
}

// hasRedirects reports whether there are ever enough redirects to affect the P99.
func (t timeline) hasRedirects() bool {
	return quantile(t.redirects, 1) > 0.01*quantile(t.attemptRate, 1)
}

// drawLine draws values as a line, which is interrupted at zeros if gaps is set.
func (t timeline) drawLine(f *figure, p panel, values []float64, gaps bool) {
	points := t.points(p, values)
	for start, end := 0, 0; end <= len(values); end++ {
		if end < len(values) && (!gaps || values[end] > 0) {
			continue
		}
		if end-start == 1 {
			f.dot(t.color, points[start], 1.25)
		}
		f.line(pen{color: t.color, width: 1.25}, points[start:end]...)
		start = end + 1
	}
}

// drawMigrations marks the time that each slot migration takes with a bar along the time axis.
func (t timeline) drawMigrations(f *figure, p panel) {
	for _, m := range t.Migrations {
		end := m.Start.Mean + m.Duration.Mean/1e6
		if m.SeedsCompleted == 0 {
			end = t.duration
		}
		f.rect(ink, box{p.at(m.Start.Mean, 0).x, p.bottom - 1.5, p.at(end, 0).x, p.bottom + 1.5})
	}
}

// markLabels has the words for marks that the simulator names, rather than the scenario.
var markLabels = map[string]string{"election-won": "election won"}

// drawEvents marks each event with a vertical line, and names it above the
// panel where there is room.
func drawEvents(f *figure, p panel, events []result.Mark) {
	const maxEvents = 20
	for i, e := range events[:min(len(events), maxEvents)] {
		if !(e.Seconds >= 0 && e.Seconds <= p.x.max) {
			continue
		}
		x := p.at(e.Seconds, 0).x
		f.line(pen{gray, 0.6, true}, point{x, p.top - 2}, point{x, p.bottom})
		name := smallStyle.fit(cmp.Or(markLabels[e.Name], e.Name), 90)
		alignments := []alignment{alignCenter, alignLeft}
		if i+1 < len(events) && p.at(events[i+1].Seconds, 0).x-x < smallStyle.width(name) {
			alignments = []alignment{alignRight, alignLeft} // leave room for the next name
		}
		for _, align := range alignments {
			if f.tryText(name, smallStyle, point{x + 4*float64(0.5-align), p.top - 8}, align) {
				break
			}
		}
	}
}
