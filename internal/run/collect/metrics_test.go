package collect_test

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"hotslot/internal/run/collect"
	"hotslot/internal/run/diagnosis"
	"hotslot/internal/testutil/golden"
	"hotslot/internal/text"
	"hotslot/result"
)

func TestEveryMetricHasTopic(t *testing.T) {
	for _, m := range collect.Metrics() {
		if collect.QuantityOf(m.Name).Topic == "" {
			t.Errorf("%s has no topic", m.Name)
		}
	}
}

// A new metric must be compared between results, unless there is a reason not to.
func TestEveryMetricIsComparedOrExcused(t *testing.T) {
	data, err := os.ReadFile("testdata/not-compared.txt")
	if err != nil {
		t.Fatal(err)
	}
	listed := map[string]int{}
	for name := range strings.FieldsSeq(regexp.MustCompile("#.*").ReplaceAllString(string(data), "")) {
		listed[name]++
	}
	for _, c := range collect.Comparisons(make([]result.Workload, 1)) {
		listed[c.Metric]++
	}
	for _, name := range collect.Names() {
		if listed[name] != 1 {
			t.Errorf("list %s exactly once, in comparison.go or in testdata/not-compared.txt", name)
		}
		delete(listed, name)
	}
	for name := range listed {
		t.Errorf("%q is listed, but is not a metric", name)
	}
}

// The reference page is generated from the tables of metrics and rules.
func TestReferencePage(t *testing.T) {
	var b strings.Builder
	b.WriteString(`# Metrics

These are the metrics that you can use in [thresholds](thresholds.md). ` + "`simulate list metrics`" + ` prints the
common ones, which are bold here, and ` + "`--all`" +
		` adds the rest. Without a selector, a metric covers the whole cluster and all
workloads. You can restrict any metric to a time window, except those marked *whole run*.

The last column shows the metrics that can [fail a comparison](../guides/ci.md#what-is-compared), and by how much
each may get worse by default.
`)
	tolerances := map[string]string{}
	for _, c := range collect.Comparisons(make([]result.Workload, 1)) {
		switch allowed := text.Percent(max(0.05, c.MinTolerance)); {
		case c.InPoints:
			tolerances[c.Metric] = "5 points"
		case c.Resolution > 0 || c.MinAllowance > 0:
			least := max(c.Resolution, c.MinAllowance)
			tolerances[c.Metric] = allowed + " or " + text.UnitOf(string(c.Unit)).Short(least)
		default:
			tolerances[c.Metric] = allowed
		}
	}
	heading := ""
	seen := map[string]bool{}
	for _, m := range collect.Metrics() {
		if seen[m.Name] {
			t.Errorf("duplicate metric %s", m.Name)
		}
		seen[m.Name] = true
		if m.Group != heading {
			heading = m.Group
			fmt.Fprintf(
				&b,
				"\n## %s\n\n| metric | unit | selectors | description | tolerance |\n|---|---|---|---|---|\n",
				heading,
			)
		}
		name := "`" + m.Name + "`"
		if m.Common {
			name = "**" + name + "**"
		}
		selectors := m.Selectors
		if !m.AcceptsWindow() {
			selectors = append([]string{"*whole run*"}, selectors...)
		}
		fmt.Fprintf(&b, "| %s | %s | %s | %s | %s |\n", name, m.Unit, strings.Join(selectors, ", "), m.Description,
			tolerances[m.Name])
	}
	b.WriteString(`
## Findings

Findings come from the diagnostic rules below. Use the ` + "`findings`" + ` metric to check for them in a threshold, for
example ` + "`findings{rule: hot-slot} == 0`" + `.

| rule | description |
|---|---|
`)
	for _, r := range diagnosis.All() {
		fmt.Fprintf(&b, "| `%s` | %s |\n", r.Name, r.Doc)
	}
	golden.File(t, "../../../docs/reference/metrics.md", b.String())
}
