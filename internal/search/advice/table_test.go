package advice

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/scenario"
	"hotslot/internal/scenario/diff"
	"hotslot/internal/testutil/golden"
	"hotslot/internal/text"
	"hotslot/result"
)

// Every row of the table is one that some test requires to work.
func TestEveryMitigationIsShownToWork(t *testing.T) {
	cases := slices.Concat(shippedCases, incidentCases, slices.Collect(maps.Values(smallCases)))
	files, _ := filepath.Glob("testdata/reports/*.toml")
	slow, _ := filepath.Glob("testdata/reports/slow/*.toml")
	passes := regexp.MustCompile(`(?m)^# Has: pass ([\w-]+)$`)
	for _, file := range append(files, slow...) {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range passes.FindAllStringSubmatch(string(text), -1) {
			cases = append(cases, adviceCase{works: m[1]})
		}
	}
	for _, topic := range table {
		for _, m := range topic.rows {
			if !slices.ContainsFunc(cases, func(c adviceCase) bool {
				parts := strings.Fields(strings.ReplaceAll(c.works, "-and-", " "))
				return c.first == m.name || slices.Contains(parts, m.name)
			}) {
				t.Errorf("no test shows that %s works. Add a case to smallCases, or delete it", m.name)
			}
		}
	}
}

// incidentCases are public incidents in testdata/incidents, with the fix that really helped.
var incidentCases = []adviceCase{
	{file: "one-list", first: "split-key", never: "local-cache", isQuick: true},
	{file: "removed-shard", first: "topology-refresh"},
	{file: "planned-restart", first: "handover"},
	{file: "capped-retries", first: "retries"},
	{file: "one-queue-tag", first: "split-hash-tag", never: "remove-hash-tag"},
	{file: "slot-map-per-request", first: "cache-slot-map"},
	{file: "handshake-storm", first: "fewer-connections", partial: true},
	{file: "majority-in-one-zone", first: "spread-placement", partial: true},
}

func TestIncidents(t *testing.T) {
	for _, c := range incidentCases {
		t.Run(c.file, func(t *testing.T) {
			c.run(t, func(o scenario.Options) (*scenario.Scenario, error) {
				return scenario.Read("testdata/incidents/"+c.file+".toml", o)
			})
		})
	}
}

func TestSmallCases(t *testing.T) {
	for name, c := range smallCases {
		t.Run(name, func(t *testing.T) {
			c.run(t, reading(c.file))
		})
	}
}

const referenceIntro = `# Mitigations

This page lists the mitigations that ` + "`simulate advise`" +
	` knows. It is generated from the table in internal/search/advice.
[The guide](../guides/advice.md) explains how they are chosen and ranked.

A mitigation is tried if the diagnosis finds one of its causes and its preconditions hold. It either *fixes* a cause or
only *eases* it, by adding capacity or hiding the symptom. The numbers are starting points, which the search raises
if they fall short. A change has a caveat if it is not always safe. So does one that gives up a
guarantee, unless the workloads have a [purpose](../guides/advice.md#say-what-each-workload-is-for).
`

const settingsIntro = `
## Settings

These settings need no rule: a short run shows which of them help. Each is tried with the values below and, if the
scenario has changed it, with its default. A client setting is a fix only if the scenario's library has
[an option](libraries.md) for it. Without a library, a *quirk* can only return to its default. Any other setting that
the scenario has changed can be a cause, but not a fix.

| Setting | Values | Price of less, or of false | Price of more, or of true |
|---|---|---|---|
`

func TestReferencePage(t *testing.T) {
	list := func(c causes) string { return strings.ReplaceAll(strings.Trim(fmt.Sprint(c), "[]"), " ", ", ") }
	sentence := func(prefix, s string) string {
		if s == "" {
			return ""
		}
		return text.Capitalize(prefix+s) + ". "
	}
	labels := map[result.CaveatKind]string{
		result.Conditional: "**Caveat:** ", result.DataRisk: "**Risks data:** ", result.LastResort: "**Last resort:** ",
	}
	page, seen := referenceIntro, map[string]bool{}
	for _, topic := range table {
		page += "\n## " + topic.title +
			"\n\n| Mitigation | Change | Causes | Tried if | Trade-offs |\n|---|---|---|---|---|\n"
		for _, m := range topic.rows {
			if seen[m.name] || strings.Contains(m.name, "-and-") || m.when == "" || m.change == "" ||
				len(m.fixes)+len(m.eases) == 0 {
				t.Errorf("%s is a duplicate, is named like a combination, or is incomplete", m.name)
			}
			seen[m.name] = true
			page += fmt.Sprintf("| `%s` | %s| %s| %s| %s|\n", m.name, sentence("", m.change),
				sentence("fixes ", list(m.fixes))+sentence("eases ", list(m.eases)), sentence("", m.when),
				sentence("", m.tradeOff)+sentence(labels[m.caveatKind()], m.caveat))
		}
	}
	page += settingsIntro
	for _, row := range diff.Adjustables {
		var values []string
		for _, to := range row.Values {
			values = append(values, variation{row: &row}.display(to))
		}
		if row.Values == nil && scenario.Lookup(row.Path).Type == "bool" {
			values = []string{"false", "true"}
		}
		describe := func(p diff.Price) string {
			return sentence("gives up ", string(p.GivesUp)) + sentence(labels[p.Kind], p.Text)
		}
		quirk := map[bool]string{true: " (quirk)"}[row.IsQuirk]
		page += fmt.Sprintf("| `%s`%s | %s | %s| %s|\n", row.Path, quirk, strings.Join(values, "; "),
			describe(row.Lower), describe(row.Higher))
	}
	golden.File(t, "../../../docs/reference/mitigations.md", page)
}
