package reports

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"hotslot/internal/metric"
	"hotslot/internal/text"
	"hotslot/reports/doc"
	"hotslot/result"
)

const (
	minNotableShare  = 0.1 // smaller shares, such as a node's CPU utilization, are not mentioned
	minNotableOutage = 1e6 // in microseconds
)

// summary returns the sections of the default report: the answer, the strategy table and the assertions that
// did not pass. A scenario without a workload shows its failovers and timeline instead of an answer, unless the
// details follow.
func summary(r *result.Result, withDetails bool) []doc.Block {
	rows := r.Ordered()
	table, notes := doc.Block{Table: strategies(r, concluded(r))}, doc.Block{Lines: noteLines(r, rows)}
	if slices.ContainsFunc(r.Strategies, func(s result.Strategy) bool { return !s.Idle }) {
		notes.Lines = append(notes.Lines, costLines(r)...)
		return []doc.Block{{Lines: answer(r)}, table, notes, failedAssertions(r), autoSeeds(r)}
	}
	blocks := []doc.Block{{Lines: caveats(r)}}
	if len(shownObjectives(r)) > 0 {
		blocks = append(blocks, doc.Block{Lines: sloLines(r)}, table, notes)
	}
	if !withDetails {
		blocks = append(blocks, failovers(r), migrations(r), timeline(r))
	}
	return append(blocks, failedAssertions(r))
}

// A column describes one column of the strategy table. It is dropped if all of its cells
// are "" or "0".
type column struct {
	header     string
	metric     metric.ID // the metric that it shows, if any
	showIfIdle bool      // whether to fill the cell for strategies without a workload
	cell       func(*result.Strategy) string
}

// columns returns the columns that follow the strategy name: throughput, the metrics of the SLO, and what explains
// or pays for the difference.
func columns(r *result.Result, conditions map[string][]string) []column {
	served := servedThroughput(r)
	all := []column{{header: strings.ToUpper(served.Name), metric: metric.Throughput,
		cell: func(s *result.Strategy) string { return formatThroughput(s, served) }}}
	for _, c := range objectiveColumns(r) {
		if !slices.ContainsFunc(all, func(shown column) bool { return shown.header == c.header }) {
			all = append(all, c)
		}
	}
	cost := column{header: "MONTHLY COST", metric: metric.Cost, showIfIdle: true,
		cell: func(s *result.Strategy) string { return totalCost(s.Cost.Monthly) }}
	for _, c := range append(explainingColumns(r), cost) {
		if !slices.ContainsFunc(all, func(shown column) bool { return shown.metric == c.metric }) {
			all = append(all, c)
		}
	}
	return append(all,
		column{header: "TRADE-OFFS", showIfIdle: true, cell: func(s *result.Strategy) string {
			return tradeOffCell(s, &r.Strategies[r.Baseline], all, conditions[s.Name])
		}})
}

// hasPeak reports whether the load of some strategy has steps or a ramp.
func hasPeak(r *result.Result) bool {
	return anyStrategy(r, func(s *result.Strategy) bool { return s.Peak != nil })
}

func anyStrategy(r *result.Result, is func(*result.Strategy) bool) bool {
	return slices.ContainsFunc(r.Ordered(), is)
}

// objectiveColumns returns a column for each quantity of the SLO that the report mentions. A value at the peak
// takes the place of that of the whole run, unless only the latter shows why a strategy misses.
func objectiveColumns(r *result.Result) (all []column) {
	for _, t := range shownObjectives(r) {
		header := strings.ToUpper(objectiveName(&t))
		isNeeded := t.Quantity.HasWindow() || isCalmPeak(r, t) || anyStrategy(r, func(s *result.Strategy) bool {
			whole, peak := s.SLO.Find(t.Quantity), findAtPeak(s, t.Quantity)
			return whole != nil && (peak == nil || whole.Verdict != result.Pass && peak.Verdict == result.Pass)
		})
		if !isNeeded || t.Caps(metric.Overloaded) { // The throughput column shows an overload.
			continue
		}
		all = append(all, column{header, t.Quantity.Metric, true, func(s *result.Strategy) string {
			own := counterpart(s, &t)
			if own == nil {
				return ""
			}
			return formatObjective(s, own)
		}})
	}
	return all
}

// counterpart returns the objective of s that corresponds to t, or nil. If t is for a peak, it returns the objective
// for the worst peak of s.
func counterpart(s *result.Strategy, t *result.Threshold) *result.Threshold {
	if t.AtPeak {
		return findAtPeak(s, t.Quantity)
	}
	return s.SLO.Find(t.Quantity)
}

// findAtPeak returns the objective on q, whatever its window, at the worst peak of s. It returns nil if there is none.
func findAtPeak(s *result.Strategy, q result.Quantity) (found *result.Threshold) {
	for i, t := range s.SLO.Thresholds {
		if t.Quantity.Metric == q.Metric && maps.Equal(t.Quantity.Selector, q.Selector) && isHigherPeak(t, found) {
			found = &s.SLO.Thresholds[i]
		}
	}
	return found
}

// isHigherPeak reports whether t is at a peak, and other is nil, at none or at a lower one.
func isHigherPeak(t result.Threshold, other *result.Threshold) bool {
	return t.AtPeak && (other == nil || !other.AtPeak || t.Never || t.Value > other.Value)
}

// explainingColumns returns the columns for what happens in the scenario and for its leading finding.
func explainingColumns(r *result.Result) (all []column) {
	add := func(applies bool, header string, id metric.ID, cell func(*result.Strategy) string) {
		if applies {
			all = append(all, column{header: header, metric: id, cell: cell})
		}
	}
	p99, cpu := "P99 LATENCY", "BUSIEST CPU"
	if hasPeak(r) {
		p99, cpu = "PEAK P99", "PEAK CPU"
	}
	limitsLatency := slices.ContainsFunc(shownObjectives(r),
		func(t result.Threshold) bool { return t.Quantity.IsLatency() })
	isBusy := anyStrategy(r, func(s *result.Strategy) bool {
		if jobTimes(r, s) != "" { // A low mean says nothing about the time in which the job runs.
			return s.HighestCPU() >= 0.5
		}
		return s.HighestCPU() >= minNotableShare
	})
	hasFault := anyStrategy(r, func(s *result.Strategy) bool { return s.Accounting.Fault != nil })
	hasOutage := anyStrategy(r, func(s *result.Strategy) bool {
		return s.Control.LongestOutage() >= minNotableOutage || len(s.Uncovered) > 0
	})

	add(!limitsLatency, p99, metric.P99, formatP99)
	add(true, "ERRORS", metric.ErrorsRate, func(s *result.Strategy) string {
		return text.Percent(s.Errors.Rate) + topErrorKind(s.Errors)
	})
	recovery := Recovery(r)
	add(hasFault, "RECOVERY TIME", metric.RecoveryTime, func(s *result.Strategy) string {
		return recovery.Readings[s.Name].Text
	})
	add(hasOutage && !hasFault, "OUTAGE", metric.OutageLongest, func(s *result.Strategy) string {
		return longestOutage(cmp.Or(s.Control, new(result.Control)))
	})
	add(true, "JOB TIME", metric.JobDuration, func(s *result.Strategy) string { return jobTimes(r, s) })
	add(true, "MIGRATION TIME", metric.MigrationDuration, longestMigration)
	add(true, "P99 QUEUE WAIT", metric.QueueWaitP99, longestWait)
	add(true, "P99 DELIVERY", metric.PubSubP99, func(s *result.Strategy) string {
		if s.PubSub == nil {
			return ""
		}
		return formatLatency(s.PubSub.P99)
	})
	add(isBusy && anyStrategy(r, hidesCPU), cpu, metric.CPU, formatCPU)

	in := r.Indicator
	id := in.Metric.ID
	if in.Metric.Workload != "" && anyStrategy(r, hasSeveralQueues) {
		id = metric.ID{} // A column for all workloads does not replace this one.
	}
	isCovered := id == metric.OutageLongest || id == metric.LostWrites ||
		id == metric.BusiestNode || id == metric.LongestBusy
	add(in.Metric != result.MetricKey{} && !isCovered, strings.ToUpper(in.Name), id, func(s *result.Strategy) string {
		mean := text.IndicatorUnit(in).Number(float64(s.Indicator))
		if in.Unit == "%" {
			mean = text.MeasuredShare(result.One(float64(s.Indicator)))
		}
		if p, leading := s.Problem(), subjectOf(r).Cause(); p != nil && leading != nil && p.Rule == leading.Rule &&
			in.Metric.ID.Info().IsUtilization {
			return cmp.Or(formatEpisode(p, float64(s.Indicator)), mean)
		}
		return mean
	})
	return all
}

// hidesCPU reports whether the busiest CPU of s is more than a limit on its primaries would show.
func hidesCPU(s *result.Strategy) bool {
	return !slices.ContainsFunc(s.SLO.Thresholds, func(t result.Threshold) bool {
		return t.Caps(metric.NodeUtilizationMax) && s.HighestCPU() <= float64(t.Value)+sameUtilization
	})
}

// sameUtilization is the difference up to which two utilizations say the same.
const sameUtilization = 0.03

func hasSeveralQueues(s *result.Strategy) bool {
	return len(slices.DeleteFunc(slices.Clone(s.Workloads), func(w result.Workload) bool { return w.Queue == nil })) > 1
}

// topErrorKind returns the most frequent kind of error in parentheses, with a leading space, or "" if there is none.
func topErrorKind(e result.Errors) string {
	if kinds := errorKinds(e); kinds != nil {
		return " (" + kinds[0] + ")"
	}
	return ""
}

// formatThroughput formats the value of s for the throughput g, and says if s is overloaded.
func formatThroughput(s *result.Strategy, g Goal) string {
	served := text.Rate.Mean(g.Readings[s.Name].Value)
	isTotal := s.Peak == nil && g.Quantity.IsOverall()
	switch {
	case !s.Overloaded:
		return served
	case describeLoneOverload(s) != "":
		return served + ", " + describeLoneOverload(s)
	case s.Client.Queued > 0:
		return served + ", growing backlog"
	case isTotal && s.Throughput.Mean < s.Offered && served != text.Rate.Number(s.Offered):
		return text.Compact.Mean(s.Throughput) + " of " + text.Rate.Number(s.Offered)
	}
	return served + ", overloaded"
}

// describeLoneOverload returns a phrase such as "only noisy is overloaded" if s misses the SLO just because one of its
// several workloads falls behind. Otherwise it returns "".
func describeLoneOverload(s *result.Strategy) string {
	missed := s.SLO.With(result.Fail)
	behind := slices.DeleteFunc(slices.Clone(s.Workloads), func(w result.Workload) bool { return !w.Latency.Rising })
	isOnlyMiss := len(missed) == 1 && missed[0].Caps(metric.Overloaded) && s.Client.Queued == 0
	if !isOnlyMiss || len(behind) != 1 || len(s.Workloads) == 1 {
		return ""
	}
	return "only " + behind[0].Name + " is overloaded"
}

// formatP99 formats the P99 of all operations of s, at the peak if there is one.
func formatP99(s *result.Strategy) string {
	p99 := s.Latency.P99
	if s.Peak != nil {
		p99 = s.Peak.P99
	}
	switch {
	case !s.HasLatency():
		return text.Unknown
	case isLocalTime(p99.Mean):
		return localLatency
	case s.Latency.Rising:
		return text.Micros.Mean(p99) + risingMark
	}
	return text.Micros.Mean(p99)
}

// formatCPU formats [result.Strategy.HighestCPU], or else the period of saturation that this mean would hide.
func formatCPU(s *result.Strategy) string {
	mean := s.HighestCPU()
	for i := range s.Diagnostics {
		d := &s.Diagnostics[i]
		if episode := formatEpisode(
			d,
			mean,
		); episode != "" && d.Area == result.MainThread &&
			d.Severity >= result.Minor {
			return episode
		}
	}
	return text.Percent(mean)
}

// formatEpisode formats the utilization that d reports for a part of the run, as in "99% for 2.5 s". It returns ""
// if d reports none, or if the given mean says about the same.
func formatEpisode(d *result.Diagnostic, mean float64) string {
	utilization, seconds := d.Values[result.Utilization], d.Period.ToS-d.Period.FromS
	if seconds <= 0 || utilization <= mean+sameUtilization {
		return ""
	}
	return text.Percent(utilization) + " for " + text.Seconds(seconds)
}

// longestWait formats the P99 wait in the slowest job queue of s, or returns "" if it has none.
func longestWait(s *result.Strategy) string {
	var waits []float64
	for _, w := range s.Workloads {
		if w.Queue != nil {
			waits = append(waits, w.Queue.WaitP99)
		}
	}
	if waits == nil {
		return ""
	}
	return formatWait(slices.Max(waits))
}

// strategies returns the table that compares the strategies of r. The text above it gives the conditions of the
// explained ones.
func strategies(r *result.Result, explained []*result.Strategy) text.Table {
	rows := r.Ordered()
	t := text.Table{KeepColumns: 2, Headers: []string{"", "STRATEGY"}}
	columns := columns(r, conditionCells(rows, explained))
	for _, c := range columns {
		t.Headers = append(t.Headers, c.header)
	}
	for _, s := range rows {
		row := make([]string, len(t.Headers))
		row[0], row[1] = Mark(ShownVerdict(s), s.SLO.Doubts), s.Name
		if s.Seeds == 0 {
			row[2] = "not run"
		} else {
			for i, c := range columns {
				if c.showIfIdle || !s.Idle {
					row[i+2] = c.cell(s)
				}
			}
		}
		t.Add(row...)
	}
	t.DropEmpty()
	return t
}

// formatLatency formats a latency given in microseconds. Zero means that no operation
// succeeded.
func formatLatency(us float64) string {
	if us == 0 {
		return text.Unknown
	}
	if isLocalTime(us) {
		return localLatency
	}
	return text.Micros.Number(us)
}

// latencyCell is like formatLatency, but hides the value if most operations fail,
// because the few that succeed are not representative.
func latencyCell(errors result.Errors, us float64) string {
	if errors.MostlyFails() {
		return text.Unknown
	}
	return formatLatency(us)
}

// longestMigration formats the duration of the longest slot migration of s, or returns "" if it has none.
func longestMigration(s *result.Strategy) string {
	if len(s.Migrations) == 0 {
		return ""
	}
	return migrationDuration(slices.MaxFunc(s.Migrations, func(a, b result.Migration) int {
		return cmp.Compare(a.Duration.Mean, b.Duration.Mean)
	}))
}

// migrationDuration formats the duration of m. If m finished in only some seeds, it says
// in how many.
func migrationDuration(m result.Migration) string {
	took := text.About(m.IsProjected, text.Micros.Mean(m.Duration))
	switch m.SeedsCompleted {
	case 0:
		return "not finished"
	case m.Seeds:
		return took
	}
	return fmt.Sprintf("%s (%d of %d seeds)", took, m.SeedsCompleted, m.Seeds)
}
