// Package reviewdoc describes a capacity review as a document. Its first page is for a manager who has never seen the
// scenario. An appendix has the steps, the alternatives and the assumptions.
package reviewdoc

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/text"
	"hotslot/reports"
	"hotslot/reports/doc"
	"hotslot/reports/plots"
	"hotslot/result"
)

// Document returns the report on r. Without details, its appendix has only the steps. With them, it includes the chart
// from [plots.ForReview].
func Document(r *result.Review, withDetails bool) *doc.Document {
	v := &review{result.Rounded(r)}
	d := &doc.Document{Title: cmp.Or(v.Scenario.Title, v.Scenario.File), Subtitle: v.subtitle()}
	d.Add(doc.Block{Lines: reports.Caveats(&r.Scenario.Evidence)}, doc.Block{Paragraph: v.gaps()})
	if v.Today.Now == nil {
		return d
	}
	answer := doc.Block{Paragraph: v.answer(), Tone: doc.Warning}
	if v.Verdict == result.Pass {
		answer.Tone = doc.Good
	}
	d.Add(doc.Block{Paragraph: v.headline()}, answer, doc.Block{Table: v.comparison()})
	if withDetails {
		for _, c := range plots.ForReview(r) {
			d.Add(doc.Block{Image: c.Image(".svg")})
		}
	}
	d.Add(list("Fix now", v.risks()), list("To save more", v.savings()), list("Least certain", v.doubts()))
	d.Add(v.stepsSection()...)
	if withDetails {
		d.Add(slices.Concat(v.alternativesSection(), v.assumptionsSection())...)
	}
	return d
}

// A review turns the data of a capacity review into sentences and tables.
type review struct{ *result.Review }

func (v *review) subtitle() string {
	parts := []string{"Capacity review for " + v.demand(), v.Scenario.File}
	if v.Headroom > 0 {
		parts[0] += ", with limits that leave room for " + text.Share.Short(v.Headroom) + " more"
	}
	if v.Strategy != "" {
		parts = append(parts, "strategy "+v.Strategy)
	}
	if c := v.Today.Now; c != nil {
		parts = append(parts, c.Design.Version)
	}
	return strings.Join(append(parts, strings.TrimSpace("simulated by hotslot "+v.Scenario.SimulatorVersion)), " · ")
}

// demand returns a phrase such as "12 months of 6% growth" or "a sale at 3x today's load".
func (v *review) demand() string {
	f := &v.Forecast
	var parts []string
	if f.Start != (result.Demand{Load: 1, Data: 1}) || !f.Grows() && f.SaleHours == 0 {
		parts = append(parts, describeDemand(f.Start))
	}
	if f.Grows() {
		rates := text.Share.Short(cmp.Or(f.LoadGrowth, f.DataGrowth)) + " growth"
		switch {
		case f.LoadGrowth == 0:
			rates += " in data"
		case f.DataGrowth == 0:
			rates += " in load"
		case f.DataGrowth != f.LoadGrowth:
			rates += " in load and " + text.Share.Short(f.DataGrowth) + " in data"
		}
		parts = append(parts, text.Plural(f.Months, "month")+" of "+rates)
	}
	if f.SaleHours > 0 {
		parts = append(parts, "a sale at "+describeDemand(f.Sale))
	}
	return strings.Join(parts, ", then ")
}

// describeDemand returns a phrase such as "3x today's load and 1.5x its data".
func describeDemand(d result.Demand) string {
	phrase := "today's load"
	if d.Load != 1 {
		phrase = text.Factor(d.Load) + " " + phrase
	}
	if d.Data != 1 {
		phrase += " and " + text.Factor(d.Data) + " its data"
	}
	return phrase
}

// gaps says why the review is not complete, if it is not.
func (v *review) gaps() doc.Line {
	switch {
	case v.Partial:
		return doc.Line{Label: "Incomplete.", Text: "The review was stopped."}
	case v.IsOutOfOperations:
		return doc.Line{
			Label: "Incomplete.",
			Text:  "Some runs were too large for the simulator or for --max-operations.",
		}
	}
	return doc.Line{}
}

// isPriced reports whether the nodes have a price.
func (v *review) isPriced() bool { return v.Today.Now.Design.MonthlyCost > 0 }

func (v *review) money(amount float64) string { return text.Money(v.Currency, amount) }

// period returns the phrase for the time over which costs are stated, and the share of all phases that this time is.
func (v *review) period() (phrase string, share float64) {
	switch f := &v.Forecast; {
	case f.Grows():
		return "over the " + text.Plural(v.Phases[len(v.Phases)-1].Month, "month"), 1
	case f.SaleHours > 0:
		return "in the month of the sale", 1
	}
	return "per month", 1 / float64(len(v.Phases))
}

// when returns the time of the steps that lead to a stage.
func (v *review) when(s *result.Stage) string {
	switch {
	case v.Phases[s.First].IsSale:
		return "before the sale"
	case s.First == 0 && min(s.Cell.Load, s.Cell.Data) < 1:
		return "once demand has fallen"
	case s.First == 0:
		return "now"
	case v.Phases[s.First-1].IsSale:
		return "after the sale"
	}
	return fmt.Sprint("before month ", v.Phases[s.First].Month)
}

// ListDesigns returns a phrase for the designs of a plan, such as "5 shards with 1 replica each, then 6 shards".
func ListDesigns(all []result.Design) string {
	phrase := size(&all[0])
	for i := 1; i < len(all); i++ {
		phrase += ", then " + sizeAfter(&all[i], &all[i-1])
	}
	return phrase
}

// size returns a phrase such as "6 shards of cache.r7g.large with 1 replica each".
func size(d *result.Design) string { return sizeAfter(d, &result.Design{Replicas: -1, IOThreads: 1}) }

// sizeAfter is like size, but names only the shards and what else differs from an earlier design.
func sizeAfter(d, before *result.Design) string {
	phrase := text.Plural(d.Shards, "shard")
	if d.Machine() != before.Machine() {
		phrase += " of " + d.Machine()
	}
	var with []string
	if d.Replicas != before.Replicas && d.Shards > 1 && d.Replicas > 0 {
		with = append(with, text.Plural(d.Replicas, "replica")+" each")
	} else if d.Replicas != before.Replicas {
		with = append(with, text.Plural(d.Replicas, "replica"))
	}
	if d.IOThreads != before.IOThreads {
		with = append(with, text.Plural(d.IOThreads, "I/O thread"))
	}
	if d.Balance != before.Balance && d.Balance != "" {
		with = append(with, "slots balanced by "+d.Balance)
	}
	return phrase + ifSet(" with %s", text.List(with))
}

// paragraph returns a block with a lead-in and some sentences, or an empty block if there are none.
func paragraph(lead string, sentences ...string) doc.Block {
	if joined := joinSentences(sentences...); joined != "" {
		return doc.Paragraph(lead+".", joined)
	}
	return doc.Block{}
}

// list returns a block with a lead-in and some items. One item needs no list.
func list(lead string, items []string) doc.Block {
	if len(items) <= 1 {
		return paragraph(lead, items...)
	}
	b := doc.Paragraph(lead+":", "")
	for _, item := range items {
		b.Items = append(b.Items, doc.Line{Text: item})
	}
	return b
}

// sentence turns a clause into a sentence. It returns "" for an empty one.
func sentence(clause string) string { return ifSet("%s.", text.Capitalize(clause)) }

// joinSentences joins the sentences that are not empty with spaces.
func joinSentences(sentences ...string) string {
	return strings.Join(strings.Fields(strings.Join(sentences, " ")), " ")
}

// ifSet formats s, or returns "" if s is empty.
func ifSet(format, s string) string {
	if s == "" {
		return ""
	}
	return fmt.Sprintf(format, s)
}
