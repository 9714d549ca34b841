package validation

import (
	"fmt"
	"slices"
	"testing"

	"hotslot/internal/testutil/published"
)

// A javaRecord holds the files of a javaExperiment, and the report on its current profiles.
type javaRecord struct {
	javaExperiment
	measured, predicted, heldOut map[javaCase][]impact
	report                       *Report
}

func readJavaRecord(t *testing.T, x javaExperiment, r *Report) *javaRecord {
	t.Helper()
	read := func(suffix string) map[javaCase][]impact {
		_, trials, err := javaTrials(Shipped(), x.name+suffix+".csv")
		if err != nil {
			t.Fatal(err)
		}
		return trials
	}
	return &javaRecord{x, read(""), read("_predicted"), read("_held_out"), r}
}

// score says how many of the predictions met all tolerances.
func (j *javaRecord) score(predictions map[javaCase][]impact) string {
	right := 0
	for c, e := range predictions {
		if !slices.ContainsFunc(j.checks(c, j.measured[c], e[0]), func(check Check) bool { return check.Rejected() }) {
			right++
		}
	}
	return fmt.Sprintf("%d of %d cases", right, len(predictions))
}

// cell returns the predicted, measured and currently simulated values of a metric.
func (j *javaRecord) cell(c javaCase, metric int) string {
	i := slices.IndexFunc(j.report.Checks, func(check Check) bool {
		return check.Set == c.library+" "+c.setup && check.Quantity == c.event+": "+impactMetrics[metric].name
	})
	check, predicted := &j.report.Checks[i], slices.Concat(j.predicted[c], j.heldOut[c])[0]
	return fmt.Sprintf("%.0f, %.0f, %.0f", predicted[metric], check.Measured, check.Simulated)
}

// checkPublished checks that resultsPage shows the table and the scores of the recorded predictions.
func (j *javaRecord) checkPublished(t *testing.T, table string) {
	t.Helper()
	published.Check(t, resultsPage, table, j.score(j.predicted), j.score(j.heldOut))
}

func checkPublishedLettuce(t *testing.T, r *Report) {
	t.Helper()
	j, table := readJavaRecord(t, lettuce, r), ""
	for _, library := range []string{"lettuce@6.8", "lettuce@7.7"} {
		for _, row := range []struct{ setup, victim string }{
			{"defaults", ""}, {"refresh", ""}, {"timeout", ""}, {"replica", "replica-"},
		} {
			table += fmt.Sprintf("| %s | %s | %s | %s | %s |\n", library, row.setup,
				j.cell(javaCase{library, row.setup, row.victim + "killed"}, outage),
				j.cell(javaCase{library, row.setup, row.victim + "frozen"}, outage),
				j.cell(javaCase{library, row.setup, "resharded"}, moved))
		}
	}
	j.checkPublished(t, table)
}

func checkPublishedRedisson(t *testing.T, r *Report) {
	t.Helper()
	j, table := readJavaRecord(t, redisson, r), ""
	for _, row := range []struct{ setup, event, label string }{
		{"write", "killed", "SADD, primary killed"},
		{"write", "frozen", "SADD, primary frozen"},
		{"append", "frozen", "APPEND, primary frozen"},
		{"read", "killed", "GET, primary killed"},
		{"read", "replica-killed", "GET, replica killed"},
		{"read", "replica-frozen", "GET, replica frozen"},
		{"write", "scaled-out", "SADD, slots move to a new primary"},
		{"write", "failover", "SADD, manual failover"},
		{"master", "failover", "The same with `ReadMode.MASTER`"},
	} {
		c := javaCase{"redisson@4.7", row.setup, row.event}
		table += fmt.Sprintf("| %s | %s | %s | %s |\n", row.label,
			j.cell(c, outage), j.cell(c, failed), j.cell(c, slowest))
	}
	j.checkPublished(t, table)
}
