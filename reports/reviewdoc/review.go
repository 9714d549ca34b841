// Package reviewdoc describes a capacity review as a document. Its first page is for a manager who has never seen the
// scenario. It gives the evidence, and recommends nothing. An appendix has the settings and the assumptions.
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

// Document returns the report on r. Details are the chart from [plots.ForReview] and the appendix. Without them, the
// page is followed only by any change to the clients.
func Document(r *result.Review, withDetails bool) *doc.Document {
	v := &review{result.Rounded(r)}
	d := &doc.Document{Title: cmp.Or(v.Scenario.Title, v.Scenario.File), Subtitle: v.subtitle()}
	d.Add(doc.Block{Lines: reports.Caveats(&r.Scenario.Evidence)}, doc.Block{Paragraph: v.gaps()})
	if len(v.Plans) == 0 {
		return d
	}
	headline := doc.Block{Paragraph: v.problem(), Tone: doc.Warning}
	headline.Paragraph.Text = joinSentences(headline.Paragraph.Text, v.outcome())
	if v.Verdict == result.Pass {
		headline.Tone = doc.Good
	}
	d.Add(headline, doc.Paragraph("", v.question()), doc.Block{Table: v.todayTable()}, v.ceiling(), v.risks())
	d.Add(doc.Block{Table: v.optionsTable()}, doc.Block{Table: v.figuresTable()}, doc.Block{Items: v.remarks()})
	d.Add(
		doc.Block{Lines: reports.PlanDoubts(v.Plans)},
		doc.Paragraph("", v.basis()),
		list("Least certain", v.doubts()),
	)
	if !withDetails {
		d.Add(v.fixSection()...)
		return d
	}
	for _, c := range plots.ForReview(r) {
		d.Add(doc.Block{Image: c.Image(".svg")})
	}
	d.Add(slices.Concat(v.fixSection(), v.settingsSection(), v.assumptionsSection(), v.pricesSection(),
		v.runsSection())...)
	return d
}

// A review turns the data of a capacity review into sentences and tables.
type review struct{ *result.Review }

// unchanged returns the plan that keeps today's cluster.
func (v *review) unchanged() *result.Plan { return &v.Plans[0] }

func (v *review) subtitle() string {
	parts := []string{"Capacity review", v.Scenario.File}
	if v.Strategy != "" {
		parts = append(parts, "strategy "+v.Strategy)
	}
	if v.Today != nil {
		parts = append(parts, v.Today.Design.Version)
	}
	return strings.Join(append(parts, strings.TrimSpace("simulated by hotslot "+v.Scenario.SimulatorVersion)), " · ")
}

// question describes today's cluster, the demand that is coming, and any unusual limit.
func (v *review) question() string {
	f, today := &v.Forecast, v.Today
	data := ""
	if today.Bytes > 0 {
		data = ", with " + text.Bytes.Short(today.Bytes)
	}
	all := []string{fmt.Sprintf("Today's peak is %s%s on %s.", text.Rate.Short(today.Rate), data, size(&today.Design))}
	if f.Start != today.Demand {
		all = append(all, "We plan for "+v.describeDemand(f.Start)+".")
	}
	if f.Grows() {
		all = append(all, v.growth())
	}
	if f.SaleHours > 0 {
		demand := v.Phases[f.Months].Demand
		sale := fmt.Sprintf("a sale brings %s for %s", v.describeDemand(demand), text.Span(3600*f.SaleHours))
		if f.Grows() {
			sale = fmt.Sprintf("after month %d, %s", f.Months, sale)
		}
		all = append(all, sentence(sale))
	}
	peak := v.unchanged().Peak().Cell
	if len(peak.Throttles) > 0 {
		all = append(all, "Rate limits do not rise with the load, and leave "+reports.ListTradeOffs(peak.Throttles)+
			v.atPeak()+".")
	}
	const noticeable = 0.9
	served := peak.Checks[0].Throughput / max(1, today.Checks[0].Throughput)
	if cpu := peak.Use[result.CPUResource]; cpu > 0 && cpu < noticeable*served*today.Use[result.CPUResource] {
		all = append(all, "CPU rises more slowly than the load, as a busier node serves more requests at a time.")
	}
	if v.Headroom > 0 {
		var tightened []string
		for _, r := range result.NodeResources {
			if v.Limits[r] < v.UsualLimits[r] {
				tightened = append(tightened, string(r))
			}
		}
		all = append(all, "The limits on "+text.List(tightened)+" are tightened, to leave room for "+
			text.Share.Short(v.Headroom)+" more.")
	}
	if v.MayStayFull {
		all = append(all, "All data is declared a cache, so it may stay as full as it is: its limit on memory is just",
			"above what it needs today. To size it by its hit ratio instead, add a limit on hit_rate to the SLO.")
	}
	return joinSentences(all...)
}

// growth returns a sentence such as "Traffic and data grow 4% a month (60% in 12 months)."
func (v *review) growth() string {
	f := &v.Forecast
	last := v.Phases[f.Months-1]
	rate := func(monthly, total float64) string {
		return fmt.Sprintf("%s a month (%s in %s)",
			text.Share.Short(monthly), text.Percent(total-1), text.Plural(f.Months, "month"))
	}
	load, data := rate(f.LoadGrowth, last.Load/f.Start.Load), rate(f.DataGrowth, last.Data/f.Start.Data)
	switch {
	case f.LoadGrowth == f.DataGrowth:
		return "Traffic and data grow " + load + "."
	case f.LoadGrowth == 0:
		return "Data grows " + data + "."
	case f.DataGrowth == 0:
		return "Traffic grows " + load + "."
	}
	return "Traffic grows " + load + ", and data " + data + "."
}

// describeDemand returns a phrase such as "3x today's load (90k ops/s) and 1.5x its data".
func (v *review) describeDemand(d result.Demand) string {
	phrase := "today's load"
	if d.Load != 1 {
		phrase = text.Factor(d.Load) + " " + phrase + " (" + text.Rate.Short(d.Load*v.Today.Rate) + ")"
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
		return doc.Line{Label: "Incomplete.", Text: "The review was stopped, and may lack some options."}
	case v.IsOutOfOperations:
		return doc.Line{
			Label: "Incomplete.",
			Text:  "Some runs were too large for the simulator or for --max-operations.",
		}
	}
	return doc.Line{}
}

// isPriced reports whether the nodes have a price.
func (v *review) isPriced() bool { return v.Today.Design.MonthlyCost > 0 }

func (v *review) money(amount float64) string { return text.Money(v.Currency, amount) }

func (v *review) period() string { return reports.ReviewPeriod(v.Review) }

// when returns the time of the change that leads to a stage.
func (v *review) when(s *result.Stage) string {
	isUrgent := s.Waits && v.unchanged().Verdict != result.Pass
	switch d := v.Phases[s.Last].Demand; {
	case v.Phases[s.First].IsSale:
		return "before the sale"
	case isUrgent && d.Data > 1:
		return "once the load has fallen and before the data grows"
	case isUrgent && d.Load > 1:
		return "once the data has shrunk and before the load grows"
	case s.Waits:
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
	if len(all) == 0 {
		return ""
	}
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
	return phrase + ifSet(" with %s", extras(d, before))
}

// extras returns a phrase for what differs from an earlier design, apart from the shards and the machines.
func extras(d, before *result.Design) string {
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
	return text.List(with)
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
