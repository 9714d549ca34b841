package reports

import (
	"fmt"
	"slices"

	"hotslot/reports/doc"
	"hotslot/reports/text"
	"hotslot/result"
)

// Bench returns the report of runs on a real cluster, next to their simulations.
func Bench(b *result.Bench) *doc.Document {
	table := text.Table{Headers: []string{
		"STRATEGY", "OFFERED", "THROUGHPUT", "BUSIEST CPU", "P99", "MEASURED P99 RANGE", "GENERATOR LAG",
	}, KeepColumns: 7}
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
			} else if measured.P99 > 0 && simulated.P99 > 0 {
				ratios = append(ratios, measured.P99/simulated.P99)
			}
			table.Add(
				s.Name,
				text.Rate.Number(measured.Offered),
				pair(text.Compact.Number, measured.Throughput, simulated.Throughput),
				pair(text.Percent, measured.CPU, simulated.CPU),
				pair(text.Micros.Number, measured.P99, simulated.P99),
				text.Micros.Number(
					l.Measured.Quantile(0).P99,
				)+" to "+text.Micros.Number(
					l.Measured.Quantile(1).P99,
				),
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
	return &doc.Document{
		Title:    "Measured on " + b.Server + ", and simulated",
		Aside:    b.Scenario.File,
		Subtitle: modelOf(&b.Model, text.Plural(b.Model.Primaries, "primary")),
		Blocks: []doc.Block{summary, {Table: table}, doc.Paragraph("", "Medians over the seeds, with simulated "+
			"values in parentheses. The lag is the P99 of how late operations were sent, "+
			"and is part of their latency.")},
	}
}

// TailCaveat returns the tail latency warning for capacity reports, or "" if m is calibrated.
func TailCaveat(m *result.Model) string {
	if m.Calibration != "" {
		return ""
	}
	return "Tail latency is an assumption. To measure it, run: simulate bench SCENARIO URL --calibrate FILE"
}
