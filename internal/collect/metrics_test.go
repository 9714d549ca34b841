package collect_test

import (
	"fmt"
	"strings"
	"testing"

	"hotslot/internal/collect"
	"hotslot/internal/diagnosis"
	"hotslot/internal/testutil/golden"
)

func TestEveryMetricHasTopic(t *testing.T) {
	for _, m := range collect.Metrics() {
		if collect.QuantityOf(m.Name).Topic == "" {
			t.Errorf("%s has no topic", m.Name)
		}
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
`)
	heading := ""
	seen := map[string]bool{}
	for _, m := range collect.Metrics() {
		if seen[m.Name] {
			t.Errorf("duplicate metric %s", m.Name)
		}
		seen[m.Name] = true
		if m.Group != heading {
			heading = m.Group
			fmt.Fprintf(&b, "\n## %s\n\n| metric | unit | selectors | description |\n|---|---|---|---|\n", heading)
		}
		name := "`" + m.Name + "`"
		if m.Common {
			name = "**" + name + "**"
		}
		selectors := m.Selectors
		if !m.AcceptsWindow() {
			selectors = append([]string{"*whole run*"}, selectors...)
		}
		fmt.Fprintf(&b, "| %s | %s | %s | %s |\n", name, m.Unit, strings.Join(selectors, ", "), m.Description)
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
	golden.File(t, "../../docs/reference/metrics.md", b.String())
}
