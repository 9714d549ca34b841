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

// checkGuide fails the test unless the tables of the guide have what was measured of client libraries, and about what
// is simulated now.
func checkGuide(t *testing.T, r *Report) {
	t.Helper()
	guide, err := os.ReadFile("../../docs/design/trust.md")
	if err != nil {
		t.Fatal(err)
	}
	rows := map[string]string{}
	for _, row := range regexp.MustCompile(`(?m)^\| (?:(?:killed|frozen) \| )?\S+@\S+ \|`).FindAllStringIndex(string(guide), -1) {
		name, rest := string(guide[row[0]:row[1]]), string(guide[row[1]:])
		rows[name], _, _ = strings.Cut(rest, "\n")
	}
	for i := range r.Checks {
		c := &r.Checks[i]
		event, figure, is := strings.Cut(c.What, ": ")
		name, column := "| "+event+" | "+c.Set+" |", 0
		for figures[column].name != figure && is {
			column++
		}
		if planned := slices.Index([]string{"failover", "half-moved", "resharded"}, event); planned >= 0 {
			name = "| " + c.Set + " |"
			is, column = column == requests, planned // that no operation fails is said in a sentence
		}
		if !is {
			continue
		}
		var measured, simulated float64
		cell := append(strings.Split(rows[name], "|"), "", "", "", "")[column]
		if _, err := fmt.Sscanf(strings.ReplaceAll(cell, ",", " "), "%g %g", &measured, &simulated); err != nil ||
			measured != c.Measured || math.Abs(simulated-c.Simulated) > max(1, 0.15*c.Simulated) {
			t.Errorf("docs/design/trust.md has %q for %s, %s. It is %.4g, %.4g", cell, name, figure, c.Measured, c.Simulated)
		}
	}
}
