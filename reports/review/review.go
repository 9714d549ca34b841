// Package review describes a capacity review as a document. The recommendation comes
// first and the evidence follows.
package review

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"hotslot/reports"
	"hotslot/reports/doc"
	"hotslot/reports/plots"
	"hotslot/reports/text"
	"hotslot/result"
)

// Document returns the report on r. Without details, it has only the conclusions, for a
// terminal. With them, it includes the charts from [plots.ForReview].
func Document(r *result.Review, withDetails bool) *doc.Document {
	v := &review{Review: result.Rounded(r)}
	d := &doc.Document{Title: v.title(), Subtitle: v.subtitle()}
	d.Add(doc.Block{Lines: reports.Caveats(&r.Scenario.Evidence)})
	if !withDetails {
		conclusions := v.conclusions()
		if caveat := reports.TailCaveat(&r.Model); caveat != "" {
			conclusions.Add("ASSUMED", caveat)
		}
		d.Add(conclusions)
		return d
	}
	v.charts = plots.ForReview(v.Review)
	for _, s := range []section{v.recommendation(), v.reasons(), v.today(), v.alternatives(), v.cost(), v.failures(),
		v.performance(), v.assumptions(), v.nextSteps(), v.method()} {
		if len(s) > 1 { // more than the heading
			d.Add(s...)
		}
	}
	return d
}

// A review turns the data of a capacity review into sentences and tables.
type review struct {
	*result.Review
	charts []*plots.Chart
}

// A section is a heading and the blocks below it.
type section []doc.Block

func (s *section) add(blocks ...doc.Block) { *s = append(*s, blocks...) }

// addText adds a paragraph of the sentences that are not empty.
func (s *section) addText(sentences ...string) { s.add(doc.Paragraph("", joinSentences(sentences...))) }

// addLabeled adds a paragraph with a label, unless it would be empty.
func (s *section) addLabeled(label, sentences string) {
	if sentences != "" {
		s.add(doc.Paragraph(label, sentences))
	}
}

// addChart adds the chart with the given name, if there is one.
func (s *section) addChart(charts []*plots.Chart, name string) {
	for _, c := range charts {
		if c.Name == name {
			s.add(doc.Block{Image: c.Image(".svg")})
		}
	}
}

// joinSentences joins the sentences that are not empty with spaces.
func joinSentences(sentences ...string) string {
	return strings.Join(strings.Fields(strings.Join(sentences, " ")), " ")
}

func (v *review) title() string { return cmp.Or(v.Scenario.Title, v.Scenario.File) }

func (v *review) subtitle() string {
	return strings.Join([]string{"Capacity review for " + v.targetLoad(), v.Scenario.File, v.Model.Version,
		strings.TrimSpace("simulated by hotslot " + v.Scenario.SimulatorVersion)}, " · ")
}

// changed reports whether the review proposes something other than today's cluster.
func (v *review) changed() bool { return v.Proposed != nil && len(v.Proposed.Changes) > 0 }

// subject returns the configuration that the review is mainly about, and its name.
func (v *review) subject() (c *result.Configuration, name string) {
	switch {
	case v.changed() && v.Verdict == result.OverBudget:
		return v.Proposed, "the cheapest option"
	case v.changed() && v.Verdict == result.Fragile:
		return v.Proposed, "the closest option"
	case v.changed():
		return v.Proposed, "the proposed cluster"
	}
	return &v.Current, "today's cluster"
}

// proposedHeader returns the column heading for v.Proposed.
func (v *review) proposedHeader() string {
	if _, name := v.subject(); !v.Verdict.MeetsTarget() {
		return text.Capitalize(strings.TrimPrefix(name, "the "))
	}
	return "Proposed"
}

// targetLoad returns a phrase such as "3x today's load".
func (v *review) targetLoad() string {
	load := "today's load"
	if v.Target.Load != 1 {
		load = text.Factor(v.Target.Load) + " " + load
	}
	if v.Target.DataGrowth != 1 {
		load += " and " + text.Factor(v.Target.DataGrowth) + " the data"
	}
	return load
}

// grows reports whether the peak differs from today.
func (v *review) grows() bool { return v.Target.Load != 1 || v.Target.DataGrowth != 1 }

// money formats a monthly cost, which may be unknown.
func (v *review) money(amount float64) string {
	if !text.Finite(amount) || v.Currency == "" {
		return "unknown"
	}
	return text.Money(v.Currency, amount)
}

// size describes the number and type of a configuration's primaries.
func size(c *result.Configuration) string {
	if !c.Sharded {
		return strings.TrimSuffix("a single primary on "+c.Machine(), " on ")
	}
	return strings.TrimSuffix(text.Plural(c.Shards, "shard")+" of "+c.Machine(), " of ")
}

// topology describes a configuration's primaries, replicas and zones.
func topology(c *result.Configuration) string {
	replicas, zones := "no replicas", "in a single availability zone"
	if c.Replicas > 0 {
		replicas = text.Plural(c.Replicas, "replica")
		if c.Shards > 1 {
			replicas += " each"
		}
	}
	if c.Zones > 1 {
		zones = fmt.Sprintf("across %d availability zones", c.Zones)
	}
	return fmt.Sprintf("%s with %s, %s", size(c), replicas, zones)
}

// actions lists every change that a configuration needs, as an imperative phrase.
func actions(c *result.Configuration) string {
	var all []string
	for _, change := range c.Changes {
		all = append(all, change.Action)
	}
	// An action that is itself a list would run into the next one.
	if slices.ContainsFunc(all,
		func(action string) bool { return strings.Contains(action, ", ") || strings.Contains(action, " and ") }) {
		return strings.Join(all, "; ")
	}
	return text.List(all)
}

// orUnknown formats n, or returns a dash if n is unknown.
func orUnknown(n result.Number, format func(float64) string) string {
	if !text.Finite(float64(n)) {
		return text.Unknown
	}
	return format(float64(n))
}
