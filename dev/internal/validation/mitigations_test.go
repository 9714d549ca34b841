package validation

import (
	"fmt"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"hotslot/internal/testutil/published"
)

// These pages publish the results. The first has all of them, and the others summarize it.
const (
	resultsPage = "../../validate/README.md"
	trustPage   = "../../../docs/design/trust.md"
)

// saturatedSetups are the experiments in which a node is overloaded at the end, so that the
// cluster serves less than is offered. In the others, throughput follows from the offered load.
var saturatedSetups = []string{
	"baseline", "six-primaries", "twelve-primaries", "split-16-tag", "hot-read", "hot-slot-stays", "tag-wide", "ramp",
}

// A mitigationResult holds the two checks of one experiment.
type mitigationResult struct{ throughput, p99 Check }

// checkPublishedMitigations checks the tables and the worst errors of the mitigation experiments.
func checkPublishedMitigations(t *testing.T, r *Report) {
	t.Helper()
	results := mitigationResults(t, r)
	var throughputError, saturatedP99Error, otherP99Error float64
	for name, result := range results {
		checkMitigationRow(
			t,
			resultsPage,
			fmt.Sprintf("[%[1]s](../../testdata/scenarios/measured/%[1]s.toml)", name),
			result,
		)
		if slices.Contains(saturatedSetups, name) {
			throughputError = max(throughputError, percentError(result.throughput))
			saturatedP99Error = max(saturatedP99Error, percentError(result.p99))
		} else {
			otherP99Error = max(otherP99Error, percentError(result.p99))
		}
	}
	published.Check(t, resultsPage,
		fmt.Sprintf("In the %d that saturate a node, throughput is within %.0f%% and P99 within %.0f%%.",
			len(saturatedSetups), throughputError, saturatedP99Error),
		fmt.Sprintf("In the other %d, throughput follows from the offered load, and P99 is within %.0f%%.",
			len(results)-len(saturatedSetups), otherP99Error))
	published.Check(t, trustPage,
		fmt.Sprintf("slowed down to 1 ms per command | %.0f%% |", throughputError),
		fmt.Sprintf("| What is its P99? | The same experiments | %.0f%% |", saturatedP99Error),
		fmt.Sprintf("| Slowed-down nodes that keep up | %.0f%% |", otherP99Error))
}

// mitigationResults returns the results of the mitigation experiments in r by name.
func mitigationResults(t *testing.T, r *Report) map[string]mitigationResult {
	t.Helper()
	table, err := Shipped().table(mitigationSet + ".csv")
	if err != nil {
		t.Fatal(err)
	}
	results := map[string]mitigationResult{}
	for row := range table.rows {
		name := table.text(row, "setup")
		first := slices.IndexFunc(r.Checks, func(c Check) bool { return c.Set == name })
		results[name] = mitigationResult{r.Checks[first], r.Checks[first+1]}
	}
	return results
}

// percentError returns the size of c's relative error, rounded up to a whole percent.
func percentError(c Check) float64 { return math.Ceil(100 * math.Abs(c.Simulated/c.Measured-1)) }

// checkMitigationRow checks that the table row that starts with label ends with the measured
// and simulated throughput and P99, apart from rounding.
func checkMitigationRow(t *testing.T, path, label string, result mitigationResult) {
	t.Helper()
	page, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(page), "\n| "+label+" | ")
	row, _, _ := strings.Cut(rest, " |\n")
	cells := strings.Split(strings.NewReplacer(",", "", " ms", "").Replace(row), " | ")
	want := []float64{
		result.throughput.Measured, result.throughput.Simulated, result.p99.Measured, result.p99.Simulated,
	}
	matches := func(cell string, want float64) bool {
		got, err := strconv.ParseFloat(cell, 64)
		return err == nil && math.Abs(got/want-1) < 0.005
	}
	if len(cells) < len(want) || !slices.EqualFunc(cells[len(cells)-len(want):], want, matches) {
		t.Errorf("%s has %q for %s, want %.4g", path, row, label, want)
	}
}
