package validation

import (
	"fmt"
	"math"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// checkGuide checks that the client library tables in resultsPage show the
// measured values exactly and the current simulated values approximately.
func checkGuide(t *testing.T, r *Report) {
	t.Helper()
	guide, err := os.ReadFile(resultsPage)
	if err != nil {
		t.Fatal(err)
	}
	rows := map[string]string{}
	for _, row := range regexp.MustCompile(`(?m)^\| (?:(?:killed|frozen) \| )?\S+@\S+ \|`).
		FindAllStringIndex(string(guide), -1) {
		name, rest := string(guide[row[0]:row[1]]), string(guide[row[1]:])
		rows[name], _, _ = strings.Cut(rest, "\n")
	}
	for i := range r.Checks {
		c := &r.Checks[i]
		if strings.HasPrefix(c.Set, lettuce.name) || strings.HasPrefix(c.Set, redisson.name) { // see java_test.go
			continue
		}
		event, metric, ok := strings.Cut(c.Quantity, ": ")
		name, column := "| "+event+" | "+c.Set+" |", 0
		for impactMetrics[column].name != metric && ok {
			column++
		}
		if planned := slices.Index([]string{"failover", "half-moved", "resharded"}, event); planned >= 0 {
			name = "| " + c.Set + " |"
			ok, column = column == requests, planned // this table lists only slot map requests
		}
		if !ok {
			continue
		}
		var measured, simulated float64
		cell := append(strings.Split(rows[name], "|"), "", "", "", "")[column]
		if _, err := fmt.Sscanf(strings.ReplaceAll(cell, ",", " "), "%g %g", &measured, &simulated); err != nil ||
			measured != c.Measured || math.Abs(simulated-c.Simulated) > max(c.AbsTolerance, 0.15*c.Simulated) {
			t.Errorf("%s has %q for %s, %s; want %.4g, %.4g",
				resultsPage, cell, name, metric, c.Measured, c.Simulated)
		}
	}
}
