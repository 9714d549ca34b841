package reports

import (
	"encoding/csv"
	"io"
	"slices"
	"strconv"

	"hotslot/internal/text"
	"hotslot/result"
)

// CSV writes the time series in results, which are those of the first seed's runs, with one value per row:
//
//	scenario,strategy,metric,subject,time_s,value
//
// The metrics are throughput_per_s, p99_us, errors_per_s (only if there were errors) and
// utilization, whose subject is a node. The time is the start of the bucket, in seconds
// since the start of the run. Buckets without operations have no p99_us row.
//
// A row with the metric partial precedes the series of an interrupted run. A row with the metric doubt precedes
// those of a strategy for each of its doubts, whose kind is the subject.
func CSV(w io.Writer, results ...*result.Result) error {
	c := &seriesWriter{csv: csv.NewWriter(w)}
	c.csv.Write([]string{"scenario", "strategy", "metric", "subject", "time_s", "value"})
	for _, r := range results {
		r = result.Rounded(r)
		c.scenario = r.Scenario.File
		if r.Partial {
			c.csv.Write(append(c.labels("", "partial", ""), "", "1"))
		}
		for i := range r.Strategies {
			c.strategy(&r.Strategies[i])
		}
	}
	c.csv.Flush()
	return c.csv.Error() // reports any earlier write error
}

// A seriesWriter writes time series as CSV rows.
type seriesWriter struct {
	csv      *csv.Writer
	scenario string
}

// labels returns the text fields with which a row starts, escaped for spreadsheets.
func (c *seriesWriter) labels(strategy, metric, subject string) []string {
	return []string{text.CSVCell(c.scenario), text.CSVCell(strategy), text.CSVCell(metric), text.CSVCell(subject)}
}

func (c *seriesWriter) strategy(s *result.Strategy) {
	for _, d := range s.SLO.Doubts.With(result.Voids, result.Marks, result.Informs) {
		c.csv.Write(append(c.labels(s.Name, "doubt", string(d.Kind)), "", "1"))
	}
	width := s.Series.Bucket
	c.series(s.Name, "throughput_per_s", "", width, s.Series.Throughput, true)
	c.series(s.Name, "p99_us", "", width, s.Series.P99, false)
	if slices.ContainsFunc(s.Series.Errors, func(v float64) bool { return v > 0 }) {
		c.series(s.Name, "errors_per_s", "", width, s.Series.Errors, true)
	}
	for _, n := range s.Nodes {
		c.series(s.Name, "utilization", n.ID, width, n.CPU, true)
	}
}

// series writes a row for each bucket. It skips values that are not finite and, unless
// zeros is set, values of 0.
func (c *seriesWriter) series(strategy, metric, subject string, width float64, values []float64, zeros bool) {
	labels := c.labels(strategy, metric, subject)
	for i, v := range values {
		if !text.Finite(v) || v == 0 && !zeros {
			continue
		}
		c.csv.Write(append(labels, formatFloat(float64(i)*width), formatFloat(v)))
	}
}

// formatFloat formats v with nine significant digits, which hides rounding errors such
// as that in 3 * 0.1.
func formatFloat(v float64) string { return strconv.FormatFloat(v, 'g', 9, 64) }
