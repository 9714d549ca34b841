package measurement

import (
	"fmt"
	"strings"
	"testing"

	"hotslot/internal/testutil/golden"
)

// The reference page has each metric and each rule, as the tables have them.
func TestReferencePage(t *testing.T) {
	var b strings.Builder
	b.WriteString(`# Metrics

Metrics for [thresholds](thresholds.md), as ` + "`simulate list metrics`" + ` prints them. Without a selector a metric is
about the whole cluster and all workloads. Most can be
about a part of the run, all but those that say *whole run*.

| metric | unit | selectors | meaning |
|---|---|---|---|
`)
	seen := map[string]bool{}
	for _, m := range Metrics() {
		if seen[m.Name] {
			t.Errorf("two rows for %s", m.Name)
		}
		seen[m.Name] = true
		selectors := m.Selectors
		if !m.Window() {
			selectors = append([]string{"*whole run*"}, selectors...)
		}
		fmt.Fprintf(&b, "| `%s` | %s | %s | %s |\n", m.Name, m.Unit, strings.Join(selectors, ", "), m.Meaning)
	}
	b.WriteString(`
## Findings

The rules of thumb that the metric ` + "`findings`" + ` counts: ` + "`findings{rule: hot-slot} == 0`" + `.

| rule | meaning |
|---|---|
`)
	for _, r := range Rules() {
		fmt.Fprintf(&b, "| `%s` | %s |\n", r.Name, r.Meaning)
	}
	golden.File(t, "../../docs/reference/metrics.md", b.String())
}
