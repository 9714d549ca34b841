// Package reviewdoc describes a capacity review as a document. Its first page is for a reader who has never seen the
// scenario. The inputs, the other options, the evidence and the method follow.
package reviewdoc

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"hotslot/internal/metric"
	"hotslot/internal/text"
	"hotslot/reports"
	"hotslot/reports/doc"
	"hotslot/reports/plots"
	"hotslot/result"
)

// Document returns the report on r. Without details, it has only the first page and the other options, for a
// terminal. With them, it includes the charts from [plots.ForReview].
func Document(r *result.Review, withDetails bool) *doc.Document {
	v := &review{Review: result.Rounded(r)}
	d := &doc.Document{Title: cmp.Or(v.Scenario.Title, v.Scenario.File), Subtitle: v.subtitle()}
	d.Add(doc.Block{Lines: reports.Caveats(&r.Scenario.Evidence)})
	switch {
	case len(v.Options) == 0:
		d.Add(forTerminal(doc.Line{Label: "Answer", Text: "No option has been tested."}, v.gaps(), v.notTested()))
	case withDetails:
		v.charts = plots.ForReview(r)
		d.Add(slices.Concat(v.firstPage(), v.transitionSection(), v.inputsSection(), v.optionsSection(),
			v.otherSlotRanges(), v.loadSection(), v.failuresSection(), v.methodSection())...)
	default:
		d.Add(v.terminal()...)
	}
	return d
}

// terminal returns the short form of a review that has options.
func (v *review) terminal() []doc.Block {
	under := func(label string, l doc.Line) doc.Line {
		return doc.Line{Label: label, Text: joinSentences(l.Label, l.Text)}
	}
	table := func(t text.Table) doc.Block {
		for i, header := range t.Headers {
			t.Headers[i] = strings.ToUpper(header)
		}
		return doc.Block{Table: t}
	}
	reasons := []doc.Line{
		{Label: "With less", Text: v.whyNotLess()},
		{Label: "Other ways", Text: joinSentences(v.otherWays()...)},
		v.headroom(),
		under("Failure", v.worstFailure()),
	}
	label := "Check first"
	for _, item := range v.toCheck() {
		reasons = append(reasons, under(label, item))
		label = ""
	}
	opening := []doc.Line{under("Today", v.today()), under("Answer", v.answer())}
	for _, item := range v.changeList() {
		opening = append(opening, under("Change", item))
	}
	blocks := []doc.Block{
		forTerminal(append(opening, v.gaps())...),
		table(v.comparison()),
		forTerminal(reasons...),
		v.transitionLines(),
	}
	blocks = append(blocks, v.snippets()...)
	return append(blocks,
		table(v.otherOptions()),
		forTerminal(append(v.optionNotes(), doc.Line{Label: "Repeat", Text: v.Command})...),
	)
}

// A review turns the data of a capacity review into sentences and tables.
type review struct {
	*result.Review
	charts []*plots.Chart
}

// first returns the answer, or the option that comes closest to being one.
func (v *review) first() *result.Option { return &v.Options[0] }

// keepsToday reports whether the first option is today's cluster.
func (v *review) keepsToday() bool { return v.first().Is(result.UnchangedRole) }

// forTerminal returns the lines that have text, with their labels in capitals.
func forTerminal(lines ...doc.Line) (b doc.Block) {
	for _, l := range lines {
		if l.Text != "" {
			b.Add(strings.ToUpper(l.Label), l.Text)
		}
	}
	return b
}

// paragraphs returns a paragraph for each line that has text.
func paragraphs(lines ...doc.Line) (all []doc.Block) {
	for _, l := range lines {
		if l.Text != "" {
			all = append(all, doc.Paragraph(l.Label+".", l.Text))
		}
	}
	return all
}

// chart returns the chart with the given name, or an empty block if there is none.
func (v *review) chart(name string) doc.Block {
	for _, c := range v.charts {
		if c.Name == name {
			return doc.Block{Image: c.Image(".svg")}
		}
	}
	return doc.Block{}
}

// sentence turns a clause into a sentence. It returns "" for an empty one.
func sentence(clause string) string { return ifSet("%s.", text.Capitalize(clause)) }

// joinSentences joins the sentences that are not empty with spaces.
func joinSentences(sentences ...string) string {
	return strings.Join(strings.Fields(strings.Join(sentences, " ")), " ")
}

func (v *review) subtitle() string {
	version := v.Model.Version
	if !strings.HasPrefix(version, v.Release) && !strings.HasPrefix(v.Release, version) {
		version = v.Release + ", modeled as " + version
	}
	return strings.Join([]string{"Capacity review for " + v.targetLoad(), v.Scenario.File, version,
		strings.TrimSpace("simulated by hotslot " + v.Scenario.SimulatorVersion)}, " · ")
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
	if n := v.Target.Months; n > 0 {
		load += fmt.Sprintf(" (after %s at %s growth)", text.Plural(n, "month"), text.Share.Short(v.Target.Growth))
	}
	return load
}

// peakRate returns the load at the peak in ops/s. It prefers the scenario's rates to a measurement that differs
// from them only by chance.
func (v *review) peakRate() float64 {
	const noise = 0.05
	peak, stated := v.first().Checks[0], 0.0
	for _, w := range v.Workloads {
		stated += float64(w.Rate * v.Target.Load)
	}
	if math.Abs(stated-peak.Offered) < noise*stated {
		return stated
	}
	return cmp.Or(peak.Offered, peak.Throughput)
}

func (v *review) money(amount float64) string { return text.Money(v.Currency, amount) }

// price returns the monthly cost of an option that has a run or, if that is unknown, its number of nodes.
func (v *review) price(o *result.Option) string {
	if !text.Finite(o.Cost()) {
		return text.Plural(o.Checks[0].Machines, "node")
	}
	return v.money(o.Cost())
}

// monthly is like price, but says that a cost is per month.
func (v *review) monthly(o *result.Option) string {
	if !text.Finite(o.Cost()) {
		return v.price(o)
	}
	return v.price(o) + " per month"
}

// size returns a phrase such as "6 shards of cache.r7g.large with 1 replica each".
func size(o *result.Option) string {
	phrase := text.Plural(o.Shards, "shard")
	if o.Machine() != "" {
		phrase += " of " + o.Machine()
	}
	phrase += " with " + fromFewest(o) + text.Plural(o.Replicas, "replica")
	if o.Shards > 1 && o.Replicas > 0 {
		phrase += " each"
	}
	return phrase
}

// fromFewest returns the start of a range, such as "1 to ", if the shards of o differ in their number of replicas.
func fromFewest(o *result.Option) string {
	if o.FewestReplicas == o.Replicas {
		return ""
	}
	return fmt.Sprint(o.FewestReplicas, " to ")
}

// Describe returns the size of an option and the names of its changes.
func Describe(o *result.Option) string {
	return strings.Join(append([]string{size(o)}, changeNames(o)...), ", ")
}

func changeNames(o *result.Option) (names []string) {
	for _, c := range o.Changes {
		names = append(names, c.Name)
	}
	return names
}

// latency formats the P99 of a run, which may be unknown.
func latency(c *result.Check) string {
	if c.Failure == nil && misses(c, metric.Overloaded) {
		return "overloaded"
	}
	if !text.Finite(float64(c.P99)) {
		return text.Unknown
	}
	return text.Micros.Short(float64(c.P99))
}

// ifPositive formats v, or returns "" if v is 0.
func ifPositive(v float64, format func(float64) string) string {
	if v <= 0 {
		return ""
	}
	return format(v)
}

// ifSet formats s, or returns "" if s is empty.
func ifSet(format, s string) string {
	if s == "" {
		return ""
	}
	return fmt.Sprintf(format, s)
}
