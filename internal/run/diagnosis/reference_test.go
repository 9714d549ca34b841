package diagnosis_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/metric"
	"hotslot/internal/run/diagnosis"
	"hotslot/internal/testutil/golden"
	"hotslot/internal/text"
)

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
	heading := ""
	for _, id := range metric.All() {
		m := id.Info()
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
			tolerance(id))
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

// tolerance says by how much a metric may get worse by default, or returns "" if it is not compared.
func tolerance(id metric.ID) string {
	m := id.Info()
	c := m.Compare
	switch allowed := text.Percent(max(0.05, c.MinTolerance)); {
	case !slices.Contains(metric.Compared(), id):
		return ""
	case c.InPoints:
		return "5 points"
	case c.Resolution > 0 || c.MinAllowance > 0:
		return allowed + " or " + text.UnitOf(string(m.Unit)).Short(max(c.Resolution, c.MinAllowance))
	default:
		return allowed
	}
}
