package plots

import (
	"cmp"
	"fmt"
	"image/color"
	"iter"
	"maps"
	"slices"
	"strings"

	"hotslot/internal/metric"
	"hotslot/internal/text"
	"hotslot/reports"
	"hotslot/result"
)

const (
	maxTimelines = 24  // maximum number of strategies in a chart over time
	maxSteps     = 150 // maximum number of points per line; more would only show noise

	longSaturation = 10e3 // microseconds from which a saturation is marked if the SLO does not limit latency
	saturationTint = 0.35
	tickWidth      = 48 // room for the labels of a vertical axis
)

var (
	headingStyle = noteStyle.withColor(ink).withBold(true)
	offeredPen   = pen{ink, 0.9, true}
)

// A timeline is a strategy's time series, merged into steps.
type timeline struct {
	strategy
	duration    float64   // length of the run, in seconds
	edges       []float64 // start of each step and end of the last, in seconds
	throughput  []float64 // successful operations per second
	offered     []float64 // operations per second that are due to start
	attemptRate []float64 // successful and failed operations per second
	redirects   []float64 // MOVED and ASK replies per second
	p99         []float64 // highest P99 of the step's buckets, or 0 for none
	cpu         []float64 // main thread utilization of the node that is busiest in the step
	saturation  []float64 // length of the longest saturation of any main thread, in microseconds
	nic         []float64 // highest utilization of any node's network interface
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
		var offered, served, failed, redirected, p99, saturation, nic float64
		for i := start; i < end; i++ {
			offered += bucketValue(series.Offered, i)
			served += bucketValue(series.Throughput, i)
			failed += bucketValue(series.Errors, i)
			redirected += bucketValue(series.Moved, i) + bucketValue(series.Ask, i)
			p99 = max(p99, bucketValue(series.P99, i))
			saturation = max(saturation, bucketValue(series.Saturation, i))
			nic = max(nic, bucketValue(series.NIC, i))
		}
		t.redirects = append(t.redirects, redirected/float64(end-start))
		t.edges = append(t.edges, float64(start)*series.Bucket)
		t.offered = append(t.offered, offered/float64(end-start))
		t.throughput = append(t.throughput, served/float64(end-start))
		t.attemptRate = append(t.attemptRate, (served+failed)/float64(end-start))
		t.p99 = append(t.p99, p99)
		t.cpu = append(t.cpu, highestCPU(s.Nodes, start, end))
		t.saturation = append(t.saturation, saturation)
		t.nic = append(t.nic, nic)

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
		s.Series.Throughput, s.Series.P99, s.Series.Errors = w.Series.Throughput, w.Series.P99, w.Series.Errors
		s.Series.Offered = w.Series.Offered
		s.Series.Moved, s.Series.Ask, s.Series.TryAgain = w.Series.Moved, w.Series.Ask, w.Series.TryAgain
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
// warm-up. The steady rise in latency under a constant overload does not count,
// and neither does a spike within the limit on P99, which is 0 if there is none.
func (s strategy) fluctuates(limit float64) bool {
	if s.Overloaded {
		t := newTimeline(s, 0, 4)
		return len(t.p99) > 0 && slices.Max(t.p99) > 20*t.p99[0] // the overload starts later
	}
	t := newTimeline(s, s.Series.FirstMeasured, 10)
	return s.throughputShifts() || quantile(t.p99, 1) > max(limit, 5*quantile(t.p99, 0.25))
}

// throughputShifts reports whether throughput changes by more than noise after the warm-up.
func (s strategy) throughputShifts() bool {
	t := newTimeline(s, s.Series.FirstMeasured, 10)
	return quantile(t.throughput, 0) < 0.7*quantile(t.throughput, 1)
}

// changesOverTime reports whether a time series would show more than the
// averages do. An event that occurs during the warm-up of only a few strategies
// is treated as setup and ignored.
func (r *run) changesOverTime() bool {
	withEvents := 0
	p99 := reports.P99(r.Result)
	for _, s := range r.strategies {
		measured := func(e result.Mark) bool { return e.Seconds >= s.warmup() }
		hasBursts := slices.ContainsFunc(s.Workloads, isJob)
		fluctuates := s.fluctuates(p99.Readings[s.Name].Limit)
		if hasBursts || s.Peak != nil || fluctuates || slices.ContainsFunc(s.events(), measured) {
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

	// values, if not nil, takes the place of axis and draw. The column then has one value for each strategy,
	// instead of a time axis.
	values *rowChart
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
		typical = max(typical, quantile(t.attemptRate, 0.98), quantile(t.offered, 0.98))
		peak = max(peak, quantile(t.attemptRate, 1), quantile(t.offered, 1))
		limit = max(limit, throughput.Readings[t.Name].Limit)
	}
	var about string
	if slices.ContainsFunc(timelines, timeline.hasFailures) {
		about += " Failed operations are stacked on top in dark gray."
	}
	if slices.ContainsFunc(timelines, func(t timeline) bool { return t.outages(summary) != nil }) {
		about += " A thick line on the time axis marks an outage, until no operation fails or hangs."
	}
	if slices.ContainsFunc(timelines, timeline.hasRedirects) {
		about += " The thin black line counts redirects."
	}
	if typical > 0 && peak > 2*typical {
		// Clip the spike from a draining backlog, which would dwarf the rest of the chart.
		about += " Spikes of up to " + text.Rate.Short(peak) + " are cut off."
		peak = 1.5 * typical
	}
	heading := cmp.Or(throughput.Quantity.Selector["workload"], "Throughput") + " (ops/s)"
	if slices.ContainsFunc(timelines, timeline.hasOfferedLoad) {
		heading += ", and offered load (dashed)"
	}
	columns := []column{{
		heading: heading,
		share:   1,
		axis:    func(ticks int) axis { return linearAxis([]float64{peak, limit}, ticks, text.Compact.Short) },
		draw: func(t timeline, f *figure, p panel) {
			t.drawRates(f, p)
			t.drawLimit(f, p, throughput)
			t.drawDeadline(f, p, summary)
			t.drawOutages(f, p, summary)
		},
	}}
	job := r.jobColumns()
	isUniform := summary.Quantity.Equal(throughput.Quantity) && reports.IsUniform(r.Result, summary)
	switch {
	case isUniform && job != nil:
		return r.timelineChart("throughput", reports.Finding(r.Result, summary), "", reports.Goal{}, timelines, job...)
	case isUniform && timelines[0].Peak == nil && !timelines[0].throughputShifts(): // A line would show only noise.
		return r.goalChart("throughput", summary)
	case isUniform:
		return r.sharedTimeline(summary, timelines[0], columns[0], about)
	case job != nil:
		columns = append(columns, job[len(job)-1])
	}
	return r.timelineChart("throughput", reports.Finding(r.Result, summary), about, summary, timelines, columns...)
}

// sharedTimeline draws the throughput of t in one panel, which stands for all strategies.
func (r *run) sharedTimeline(g reports.Goal, t timeline, col column, notes string) *Chart {
	const height = 150
	notes = " The line is that of " + t.Name + "." + r.timelineNotes([]timeline{t}) + notes
	c := r.newChart("throughput", reports.Finding(r.Result, g), notes)
	f, left := c.figure, float64(marginLeft+tickWidth)
	f.text(col.heading, headingStyle, point{left, f.height + 6}, alignLeft)
	top := f.height + 31
	t.color = gray
	t.drawPanel(f, col, box{left, top, marginRight, top + height}, result.Window{})
	f.height = top + height + 20
	return c
}

// jobColumns draws when a job runs and, if the SLO limits that, how long it takes. Its operations can be too few to
// show among the others, and too quick for the time axis. It returns nil unless the duration of some job has a limit
// or depends on the strategy.
func (r *run) jobColumns() []column {
	varied, _ := reports.VariedJob(r.Result)
	name := varied
	for _, s := range r.strategies {
		if i := slices.IndexFunc(s.Workloads, isJob); i >= 0 && s.Workloads[i].Series != nil {
			name = cmp.Or(name, s.Workloads[i].Name)
		}
	}
	if name == "" {
		return nil
	}
	objective, isLimited := reports.FindObjective(r.Result, func(q result.Quantity) bool {
		return q.Metric == metric.JobDuration && cmp.Or(q.Selector["workload"], name) == name
	})
	if varied == "" && !isLimited {
		return nil
	}
	jobs := map[string]timeline{}
	var rates []float64
	var durations []row
	heading := "Job time (log scale)"
	for _, t := range r.timelines(result.Quantity{Selector: map[string]string{"workload": name}}) {
		duration := row{color: t.color, reference: objective.Readings[t.Name].Limit}
		if w := t.Workload(name); w != nil && w.Series != nil && isJob(*w) && !w.Errors.MostlyFails() {
			jobs[t.Name], rates = t, append(rates, t.throughput...)
			duration.value, duration.openEnded = result.One(w.Job.Duration), w.Job.Unfinished > 0
			if w.Job.IsProjected {
				heading = "Job time (projected)"
			}
		}
		durations = append(durations, duration)
	}
	columns := []column{{
		heading: name + " (ops/s)",
		axis:    func(ticks int) axis { return linearAxis(rates, ticks, text.Compact.Short) },
		draw: func(t timeline, f *figure, p panel) {
			job := jobs[t.Name]
			job.drawLine(f, p, job.throughput, false)
		},
	}}
	if isLimited {
		columns = append(columns, column{heading: heading, values: newDotChart(durations)})
	}
	return columns
}

// errorTimeline takes the place of the P99 over time if [reports.FailsFast] holds.
func (r *run) errorTimeline(p99 reports.Goal) *Chart {
	timelines := r.timelines(p99.Quantity)
	labels := p99
	labels.Readings = map[string]reports.Reading{}
	for _, t := range timelines {
		v := p99.Readings[t.Name]
		v.Text = "P99 " + v.Text
		errors := text.Percent(reports.ErrorRate(t.Strategy, p99)) + " errors"
		if !strings.Contains(reports.VerdictNote(t.Strategy, p99.Quantity), errors) {
			v.Text = errors + ", " + v.Text
		}
		labels.Readings[t.Name] = v
	}
	title := reports.Finding(r.Result, p99)
	return r.timelineChart("p99", title, " "+reports.SuccessesOnly, labels, timelines, errorColumn(timelines))
}

func errorColumn(timelines []timeline) column {
	var rates []float64
	for _, t := range timelines {
		rates = append(rates, t.errorRates()...)
	}
	return column{
		heading: "Error rate",
		axis:    func(int) axis { return linearAxis(rates, 2, text.Percent) },
		draw:    func(t timeline, f *figure, p panel) { t.drawLine(f, p, t.errorRates(), false) },
	}
}

func isJob(w result.Workload) bool { return w.Job != nil }

// p99Timeline draws P99 over time. Next to it are the CPU and the bandwidth of the busiest node, if they may explain
// it, or else the error rate, if failures would make P99 look better than it is.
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
	resources, aboutResources := r.resourceColumns(timelines, p99)
	if quantile(errorRates, 1) >= reports.BeyondP99 {
		about = " " + reports.SuccessesOnly + " Dark gray marks the time in which at least 1% fail." + about
		if resources == nil {
			columns = append(columns, errorColumn(timelines))
		}
	}
	columns = append(columns, resources...)
	return r.timelineChart("p99", reports.Finding(r.Result, p99), about+aboutResources, p99, timelines, columns...)
}

// resourceColumns draws the resources that are busy enough to explain a latency. The notes explain their marks.
func (r *run) resourceColumns(timelines []timeline, p99 reports.Goal) (columns []column, notes string) {
	percent := func(int) axis { return linearAxis([]float64{1}, 2, text.Percent) }
	fillsLink := func(t timeline) bool { return t.Series.NIC != nil && t.limitedByBandwidth() }
	if slices.ContainsFunc(timelines, fillsLink) && !r.strainsBaseline() {
		notes += " Bandwidth is the peak use of any node's link, after the warm-up."
		canBurst := func(n result.Node) bool { return n.BaselineLoad > 0 }
		if slices.ContainsFunc(timelines, func(t timeline) bool { return slices.ContainsFunc(t.Nodes, canBurst) }) {
			notes += " While a node has burst credit, 100% is its burst bandwidth."
		}
		columns = append(columns, column{
			heading: "Bandwidth",
			axis:    percent,
			draw:    func(t timeline, f *figure, p panel) { t.drawLine(f, p, t.nic, true) },
		})
	}
	latency, _ := reports.FindObjective(r.Result, result.Quantity.IsLatency)
	long := cmp.Or(latency.Readings[timelines[0].Name].Limit, longSaturation)
	harmful := func(t timeline) []float64 { return t.harmfulSaturations(long, p99.Readings[t.Name].Limit) }
	saturates := slices.ContainsFunc(timelines, func(t timeline) bool { return quantile(harmful(t), 1) > 0 })
	if saturates {
		notes += " CPU is a mean, and pale bars mark the saturations that may explain the latency."
	}
	isBusy := func(t timeline) bool { return quantile(t.cpu, 1) >= busyUtilization }
	if saturates || slices.ContainsFunc(timelines, isBusy) {
		columns = append(columns, column{
			heading: "CPU of the busiest node",
			axis:    percent,
			draw: func(t timeline, f *figure, p panel) {
				t.drawSaturations(f, p, harmful(t))
				t.drawLine(f, p, t.cpu, false)
			},
		})
	}
	return columns, notes
}

// harmfulSaturations returns a copy of t.saturation without the brief saturations that are common at moderate load.
// A saturation is set to 0 if it is shorter than long or the P99 is below p99Limit throughout, both in microseconds.
func (t timeline) harmfulSaturations(long, p99Limit float64) []float64 {
	lengths := slices.Clone(t.saturation)
	for start, end := 0, 0; start < len(lengths); start = end {
		for end < len(lengths) && lengths[end] == lengths[start] { // All steps of a saturation have its length.
			end++
		}
		if lengths[start] < long || slices.Max(t.p99[start:end]) < p99Limit {
			clear(lengths[start:end])
		}
	}
	return lengths
}

// drawSaturations draws a bar up to 100% in each step that has a saturation, and gives the length of the longest.
func (t timeline) drawSaturations(f *figure, p panel, lengths []float64) {
	shortest, longest := extent(lengths)
	if longest == 0 {
		return
	}
	for left, right := range t.periods(p, lengths, shortest) {
		f.rect(tint(t.color, saturationTint), box{left, p.at(0, 1).y, max(right, left+1.5), p.bottom})
	}
	f.tryText("saturated for up to "+text.Micros.Short(longest), smallStyle.withColor(ink),
		point{p.left, p.top - 8}, alignLeft)
}

// periods iterates over the left and right edges in p of each period in which values are at least the given level.
func (t timeline) periods(p panel, values []float64, level float64) iter.Seq2[float64, float64] {
	return func(yield func(left, right float64) bool) {
		for start, end := 0, 0; end <= len(values); end++ {
			if end < len(values) && values[end] >= level {
				continue
			}
			if end > start && !yield(p.at(t.edges[start], 0).x, p.at(t.edges[end], 0).x) {
				return
			}
			start = end + 1
		}
	}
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
	for left, right := range t.periods(p, t.errorRates(), reports.BeyondP99) {
		f.rect(failureGray, box{left, p.top, right, p.bottom})
		if right-left > smallStyle.width(name) {
			f.tryText(name, smallStyle.withColor(ink), point{(left + right) / 2, p.bottom - 7}, alignCenter)
		}
	}
}

// timelineChart draws a row of panels for each timeline, labeled with its value of g. The notes
// explain what the columns draw, each after a space.
func (r *run) timelineChart(name, title, notes string, g reports.Goal, timelines []timeline, columns ...column) *Chart {
	const nameWidth = 150
	shares := [][]float64{1: {1}, 2: {0.64, 0.36}, 3: {0.39, 0.26, 0.35}}[len(columns)]
	for i := range columns {
		columns[i].share = shares[i]
	}
	c := r.newChart(name, title, r.timelineNotes(timelines)+r.windowNote(timelines, g)+notes)
	c.footnotes = r.footnotes
	f, heading := c.figure, headingStyle
	height := max(56, min(150, 240/float64(len(timelines))))
	f.height += 15
	for i, t := range timelines {
		headingY := f.height - 9
		if _, _, ok := t.deadline(g); ok {
			f.height += deadlineHeight
		}
		top, left := f.height+16, float64(marginLeft+nameWidth)
		nameBottom := t.drawName(f, top, nameWidth, g)
		for _, col := range columns {
			right := left + col.share*(marginRight-marginLeft-nameWidth)
			area := box{left + tickWidth, top, right, top + height}
			if i == 0 {
				f.text(heading.fit(col.heading, area.right-area.left), heading, point{area.left, headingY}, alignLeft)
			}
			if col.values != nil {
				col.values.drawRow(f, i, area)
			} else {
				t.drawPanel(f, col, area, g.Readings[t.Name].Window)
			}
			left = right
		}
		f.height = max(top+height+20, nameBottom-8)
	}
	return c
}

// drawPanel draws a column's panel with its axes and events, and shades the window.
func (t timeline) drawPanel(f *figure, col column, area box, window result.Window) {
	timeAxis := linearAxis([]float64{t.duration}, min(6, int(10*col.share)), text.Seconds)
	if t.duration > 0 {
		timeAxis.max = t.duration
	}
	p := panel{area, timeAxis, col.axis(int((area.bottom - area.top) / 18))}
	if from, to, ok := t.bounds(window); ok {
		f.rect(shadeGray, box{p.at(from, 0).x, p.top, p.at(to, 0).x, p.bottom})
	}
	p.drawAxes(f, smallStyle)
	col.draw(t, f, p)
	drawEvents(f, p, t.events())
	t.drawMigrations(f, p)
}

// bounds returns the start and the end of w in seconds. It returns false if w is zero, has several parts, or
// depends on a time that the result does not have.
func (t timeline) bounds(w result.Window) (from, to float64, ok bool) {
	times := map[string]float64{"": 0}
	for _, e := range slices.Backward(t.events()) {
		times[e.Name] = e.Seconds
	}
	from, hasFrom := times[w.FromEvent]
	to, hasTo := times[w.ToEvent]
	if m, ok := t.Series.Migrations[w.ToEvent]; ok && w.ToEnd && !m.Ongoing {
		return m.FromS, m.ToS, true
	}
	if w == (result.Window{}) || w.Job != "" || w.ToEnd || !hasFrom || !hasTo {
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
	const alsoWhole = " The limit also applies to the whole run."
	var jobs []string // Each strategy has the value of its own worst peak.
	for _, t := range timelines {
		if job := g.Readings[t.Name].Window.Job; job != "" && !slices.Contains(jobs, job) {
			jobs = append(jobs, job)
		}
	}
	switch {
	case jobs != nil && g.AtPeak:
		peak := "the first second of each round of " + strings.Join(jobs, " or ")
		if isShaded {
			peak = "the shaded time or, where there is none, " + peak
		}
		return " The numbers on the left cover the peak: " + peak + "." + alsoWhole
	case isShaded && g.AtPeak:
		return " The numbers on the left cover the peak: the shaded time, when the load is highest." + alsoWhole
	case isShaded:
		return " The numbers on the left cover the shaded time."
	case r.Warmup > 0:
		return " The warm-up ends at " + text.Seconds(r.Warmup) + "."
	}
	return ""
}

// timelineNotes explains the marks that all charts over time share.
func (r *run) timelineNotes(timelines []timeline) string {
	notes := " " + reports.SeriesNote(r.Result)
	if len(r.Seeds) > 1 && r.Strategies[r.Baseline].Accounting.Fault != nil {
		notes += " Durations in the text are means, and can differ from the lines."
	}
	if slices.ContainsFunc(timelines, func(t timeline) bool { return len(t.Series.Migrations) > 0 }) {
		notes += " A black bar marks a slot migration."
	}
	if len(timelines) == maxTimelines && len(r.strategies) > maxTimelines {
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
	if v, ok := g.Readings[t.Name]; ok {
		add(v.Text, noteStyle.withColor(ink))
	}
	for _, line := range noteStyle.wrap(reports.VerdictNote(t.Strategy, g.Quantity)+t.marks, width, 2) {
		add(line, noteStyle.withColor(t.color))
	}
	for _, note := range t.runNotes(g) {
		add(note, noteStyle)
	}
	jobs := slices.DeleteFunc(slices.Clone(t.Workloads), func(w result.Workload) bool {
		return w.Job == nil || w.Errors.MostlyFails()
	})
	if len(jobs) == 1 && jobs[0].Job.Unfinished == 0 && isPositive(jobs[0].Job.Duration) {
		add(workNote(jobs[0].Name, jobs[0].Job.Duration, jobs[0].Job.IsProjected), noteStyle)
	}
	if t.Stretch != nil {
		add("shown: "+reports.LocateStretch(t.Stretch), noteStyle)
	}
	if len(t.Migrations) == 1 {
		if m := t.Migrations[0]; m.SeedsCompleted < m.Seeds {
			add("migration unfinished", noteStyle)
		} else if isPositive(m.Duration.Mean) {
			add(workNote("migration", m.Duration.Mean, m.IsProjected), noteStyle)
		}
	}
	return y
}

// workNote says how long the named work takes. A projected time leaves no room for the name.
func workNote(name string, micros float64, isProjected bool) string {
	if isProjected {
		return "takes about " + text.Micros.Short(micros)
	}
	return name + " takes " + text.Micros.Short(micros)
}

// runNotes says how the runs differ, so that the one that is drawn does not stand for others that end otherwise.
func (t timeline) runNotes(g reports.Goal) (notes []string) {
	if outages := t.outages(g); len(outages) == 1 && !outages[0].Ongoing && t.Seeds > 1 {
		notes = append(notes, "this run: "+text.Seconds(outages[0].ToS-outages[0].FromS))
	}
	if limit := reports.LimitOn(t.Strategy, g); limit != nil && limit.FailedSeeds > 0 && limit.FailedSeeds < t.Seeds {
		notes = append(notes, fmt.Sprintf("limit missed in %d of %d runs", limit.FailedSeeds, t.Seeds))
	}
	if f := t.Accounting.Fault; f != nil && f.UnrecoveredSeeds > 0 && f.UnrecoveredSeeds < t.Seeds {
		notes = append(notes, fmt.Sprintf("no recovery in %d of %d runs", f.UnrecoveredSeeds, t.Seeds))
	}
	return notes
}

// drawLimit draws the limit on g, if there is one, across a panel that plots g.
func (t timeline) drawLimit(f *figure, p panel, g reports.Goal) {
	if limit := g.Readings[t.Name].Limit; limit > 0 {
		y := p.at(0, limit).y
		f.line(limitPen, point{p.left, y}, point{p.right, y})
		f.tryText("limit "+g.Unit.Short(limit), smallStyle.withColor(ink), point{p.left + 3, y - 7}, alignLeft)
	}
}

// outages returns the outages of the run if g is the recovery time, and otherwise nil.
func (t timeline) outages(g reports.Goal) []result.Period {
	if g.Quantity.Metric != metric.RecoveryTime {
		return nil
	}
	return t.Series.Outages
}

// drawOutages marks each outage along the time axis. An outage can outlast the failures in the chart, which are
// drawn at the time that the operations started.
func (t timeline) drawOutages(f *figure, p panel, g reports.Goal) {
	for _, o := range t.outages(g) {
		f.line(outagePen(t.color), point{p.at(o.FromS, 0).x, p.bottom}, point{p.at(o.ToS, 0).x, p.bottom})
	}
}

func outagePen(c color.RGBA) pen { return pen{color: c, width: 4} }

// deadline returns the time of the fault and the time by which service must have recovered, in seconds. It returns
// false unless g limits the recovery time, there is a single fault, and the run lasts that long.
func (t timeline) deadline(g reports.Goal) (from, to float64, ok bool) {
	fault, limit := t.Accounting.Fault, g.Readings[t.Name].Limit
	if g.Quantity.Metric != metric.RecoveryTime || limit == 0 || fault == nil || fault.Others > 0 {
		return 0, 0, false
	}
	from, to = fault.Trigger.AtS, fault.Trigger.AtS+limit/1e6
	return from, to, to <= t.duration
}

// deadlineHeight is the room that drawDeadline needs above the names of the events.
const deadlineHeight = 14

// drawDeadline draws the limit on the recovery time as a span that starts at the fault, because it is a duration and
// not a position on the time axis.
func (t timeline) drawDeadline(f *figure, p panel, g reports.Goal) {
	from, to, ok := t.deadline(g)
	if !ok {
		return
	}
	left, right, y := p.at(from, 0).x, p.at(to, 0).x, p.top-7-deadlineHeight
	f.line(limitPen, point{right, p.top - 2}, point{right, p.bottom})
	f.errorBar(point{left, y}, point{right, y})
	name := "limit: recover within " + g.Unit.Short(g.Readings[t.Name].Limit) + " of the fault"
	at, align := point{right + 6, y}, alignLeft
	if at.x+smallStyle.width(name) > marginRight {
		at, align = point{left - 6, y}, alignRight
	}
	f.tryText(name, smallStyle.withColor(ink), at, align)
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
	if t.hasOfferedLoad() {
		f.line(offeredPen, t.points(p, t.offered)...)
	}
	if t.hasRedirects() {
		f.line(pen{color: ink, width: 0.75}, t.points(p, t.redirects)...)
	}
}

// hasOfferedLoad reports whether the load is known, and independent of the throughput.
func (t timeline) hasOfferedLoad() bool { return len(t.Series.Offered) > 0 && !t.IsClosedLoop() }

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
	for _, event := range slices.Sorted(maps.Keys(t.Series.Migrations)) {
		m := t.Series.Migrations[event]
		f.rect(ink, box{p.at(m.FromS, 0).x, p.bottom - 1.5, p.at(m.ToS, 0).x, p.bottom + 1.5})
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
