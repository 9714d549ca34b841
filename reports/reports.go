// Package reports writes the result of a scenario: text for people, Markdown for a pull request, CSV for a spreadsheet
// and JUnit for a build server. What it writes depends on the result alone, not on the time, the machine or its
// architecture.
//
// It measures nothing and judges nothing: what limits a strategy and what solves that is the diagnosis in the result.
// It draws nothing: see reports/plots.
package reports

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"hotslot/reports/text"
	"hotslot/result"
)

// baselineFirst returns the strategies in their order, but the one that the others are compared with before all.
func baselineFirst(r *result.Result) []*result.Strategy {
	var all []*result.Strategy
	for i := range r.Strategies {
		all = append(all, &r.Strategies[i])
	}
	if len(all) > 0 {
		baseline := all[r.Baseline]
		all = slices.Insert(slices.Delete(all, r.Baseline, r.Baseline+1), 0, baseline)
	}
	return all
}

// title returns what a scenario is called: by its file if it has no title.
func title(r *result.Result) string { return titleOf(&r.Scenario) }

func titleOf(s *result.Scenario) string { return cmp.Or(s.Title, s.File) }

// provenance says what the numbers of a result were taken from.
func provenance(r *result.Result) string {
	var parts []string
	if r.Scenario.File != "" && r.Scenario.Title != "" {
		parts = append(parts, r.Scenario.File)
	}
	length := text.Micros.Short(r.Duration * 1e6)
	if r.Warmup > 0 {
		length += fmt.Sprintf(" after %s of warm-up", text.Micros.Short(r.Warmup*1e6))
	}
	return strings.Join(append(parts, text.Plural(float64(len(r.Seeds)), "seed"), length), " · ")
}

// model says what was simulated: version, nodes, and the costs of their commands.
func model(r *result.Result) string { return modelOf(&r.Model) }

func modelOf(m *result.Model) string {
	if m.Version == "" {
		return ""
	}
	nodes := fmt.Sprintf("%s, %s each", text.Plural(float64(m.Primaries), "primary"), text.Plural(float64(m.Replicas), "replica"))
	server := "node"
	if m.Members > 0 {
		nodes = fmt.Sprintf("%s of %d threads, %s", text.Plural(float64(m.Members), "member"), m.Primaries/m.Members,
			text.Plural(float64(m.Replicas), "backup"))
		server = "thread"
	}
	if m.Kind != "" {
		nodes = m.Kind + ": " + nodes
	}
	said := fmt.Sprintf("%s · %s · cost profile %s", m.Version, nodes, m.Costs)
	if m.CostsChanged {
		said += " (modified)"
	}
	if m.Gets > 0 {
		said += fmt.Sprintf(": GET at %s per %s", text.Rate.Number(m.Gets), server)
	}
	if m.Loopback {
		said += " on loopback (about half that over a network)"
	}
	return said
}

// partial says what is missing of an interrupted result; "" of a whole one.
func partial(r *result.Result) string {
	if !r.Partial {
		return ""
	}
	return fmt.Sprintf("PARTIAL RESULT: interrupted after %d of %s.", len(r.Seeds), text.Plural(float64(r.Wanted),
		"seed"))
}

// dumps returns what nodes told of themselves, each answer with who gave it and when.
func dumps(r *result.Result) string {
	var b strings.Builder
	for _, d := range r.Dumps {
		if b.Len() > 0 {
			b.WriteByte('\n')
		}
		fmt.Fprintf(&b, "%s, %s at %s: %s\n", text.Clean(d.Strategy), text.Clean(d.Node),
			text.Micros.Short(d.Seconds*1e6), text.Clean(d.What))
		for line := range strings.Lines(d.Text) {
			b.WriteString(text.Clean(strings.TrimRight(line, "\r\n")) + "\n")
		}
	}
	return b.String()
}

// Dumps writes what nodes told of themselves, and nothing else. A single answer is written byte for byte as redis-cli
// does, for programs that read that.
func Dumps(w io.Writer, r *result.Result) error {
	told := dumps(r)
	if len(r.Dumps) == 1 {
		var b strings.Builder
		for line := range strings.Lines(r.Dumps[0].Text) {
			content := strings.TrimRight(line, "\r\n")
			b.WriteString(text.Clean(content))
			b.WriteString(line[len(content):])
		}
		told = b.String()
	}
	_, err := io.WriteString(w, text.Defuse(told))
	return err
}
