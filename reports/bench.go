package reports

import (
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/text"
	"hotslot/reports/doc"
	"hotslot/result"
)

// Bench returns the report of runs on a real cluster, next to their simulations.
func Bench(b *result.Bench) *doc.Document {
	p99 := "P99"
	if b.Workload != "" {
		p99 += " OF " + strings.ToUpper(b.Workload)
	}
	table := text.Table{Headers: []string{
		"STRATEGY", "OFFERED", "THROUGHPUT", "BUSIEST CPU", p99, "MEASURED P99 RANGE", "JOB TIME", "GENERATOR LAG",
	}, KeepColumns: 5}
	var ratios []float64
	behind := 0
	for _, s := range b.Strategies {
		for _, l := range s.Loads {
			measured, simulated := l.Measured.Median(), l.Simulated.Median()
			pair := func(format func(float64) string, measured, simulated float64) string {
				if len(l.Simulated) == 0 {
					return format(measured)
				}
				return fmt.Sprintf("%s (%s)", format(measured), format(simulated))
			}
			lag := text.Micros.Short(measured.Lag)
			if measured.GeneratorFellBehind() {
				lag += " !"
				behind++
			} else if measured.P99 > 0 && simulated.P99 > 0 && measured.KeepsUp() {
				ratios = append(ratios, measured.P99/simulated.P99)
			}
			spread, jobTime := "", ""
			if len(l.Measured) > 1 {
				lowest, highest := l.Measured.Quantile(0).P99, l.Measured.Quantile(1).P99
				spread = text.Micros.Number(lowest) + " to " + text.Micros.Number(highest)
			}
			if measured.JobTime > 0 {
				jobTime = pair(text.Micros.Number, measured.JobTime, simulated.JobTime)
			}
			table.Add(
				s.Name,
				text.Rate.Number(measured.Offered),
				pair(text.Compact.Number, measured.Throughput, simulated.Throughput),
				pair(text.Percent, measured.CPU, simulated.CPU),
				pair(text.Micros.Number, measured.P99, simulated.P99),
				spread,
				jobTime,
				lag,
			)
		}
	}
	var summary doc.Block
	if b.Partial {
		summary.Add("PARTIAL", "The benchmark stopped early. These are the runs that finished.")
	}
	if len(ratios) > 0 {
		span := text.Digits(slices.Min(ratios), 2)
		if highest := text.Digits(slices.Max(ratios), 2); highest != span {
			span += " to " + highest
		}
		summary.Add("RESULT", fmt.Sprintf("The measured P99 is %s times the simulated one, in %d of %s.",
			span, len(ratios), text.Plural(len(table.Rows), "row")))
	}
	if behind > 0 {
		summary.Add("GENERATOR", fmt.Sprintf("The load generator did not keep up in %s, marked with !, so those "+
			"numbers do not show the servers' limits. Give it more idle cores, or lower the load.",
			text.Plural(behind, "row")))
	}
	for _, line := range BenchScope(&b.BenchScope) {
		summary.Add(line[0], line[1])
	}
	table.DropEmpty()
	return &doc.Document{
		Title:    "Measured on " + b.Server + ", and simulated",
		Aside:    b.Scenario.File,
		Subtitle: modelOf(&b.Model, text.Plural(b.Model.Primaries, "primary")),
		Blocks: []doc.Block{summary, {Table: table}, doc.Paragraph("", "Medians over the seeds, with simulated "+
			"values in parentheses. The lag is the P99 of how late operations were sent, "+
			"and is part of their latency.")},
	}
}

// BenchScope returns a label and a sentence for each way in which a benchmark differs from its scenario.
func BenchScope(scope *result.BenchScope) (lines [][]string) {
	if scope.OtherNodes {
		lines = append(
			lines,
			[]string{"NODES", "The simulation uses the test cluster's nodes instead of the scenario's."},
		)
	}
	for _, o := range scope.Skipped {
		lines = append(lines, []string{"SKIPPED", o.Name + ": " + o.Reason + "."})
	}
	var settings []string
	for _, o := range scope.LeftOut {
		if o.Reason == "" {
			settings = append(settings, o.Name)
		} else {
			lines = append(lines, []string{"LEFT OUT", o.Name + ": " + o.Reason + "."})
		}
	}
	if settings != nil {
		lines = append(lines, []string{"LEFT OUT",
			strings.Join(settings, ", ") + ", which bench cannot apply. The simulation does the same."})
	}
	return lines
}

// TailCaveat returns the tail latency warning for capacity reports, or "" if m is calibrated.
func TailCaveat(m *result.Model) string {
	if m.Calibration != "" {
		return ""
	}
	return "Tail latency is an assumption. To measure it (experimental): simulate bench SCENARIO URL --calibrate FILE"
}
