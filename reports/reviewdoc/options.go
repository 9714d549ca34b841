package reviewdoc

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/metric"
	"hotslot/internal/text"
	"hotslot/reports"
	"hotslot/reports/doc"
	"hotslot/result"
)

// compared returns the numbers of the options on the first page, in the order of its columns.
func (v *review) compared() (numbers []int) {
	for _, n := range []int{v.Unchanged, 1, v.Smaller} {
		if n > 0 && !slices.Contains(numbers, n) {
			numbers = append(numbers, n)
		}
	}
	return numbers
}

// comparison returns today's cluster, the first option and the next smaller one side by side.
func (v *review) comparison() text.Table {
	peak := v.option(1).Checks[0]
	t := text.Table{Headers: []string{"At " + text.Rate.Short(cmp.Or(peak.Offered, peak.Throughput))}}
	for _, n := range v.compared() {
		t.Headers = append(t.Headers, reports.OptionName(v.Review, n))
	}
	row := func(name string, cell func(*result.Option) string) {
		cells := []string{text.Capitalize(name)}
		for _, n := range v.compared() {
			cells = append(cells, cell(v.option(n)))
		}
		t.Add(cells...)
	}
	row("shards", shards)
	row("replicas per shard", replicas)
	if len(v.option(1).Changes) > 0 {
		row("changes", v.changesCell)
	}
	switch m := peak.Monthly; {
	case !text.Finite(v.option(1).Cost()):
		row("size", v.price)
	case m.Transfer == nil:
		row("cost per month, without transfer", v.price)
	default:
		row("cost per month", v.price)
	}
	if v.Target.P99Limit == 0 {
		row("P99 latency", func(o *result.Option) string { return latency(o.Checks[0]) })
	}
	for _, l := range peak.SLO.Thresholds {
		if !l.IsDefault && resourceOf(&l) == "" {
			row(cmp.Or(l.Label, l.Quantity.String())+describeLimit(&l), func(o *result.Option) string {
				return objectiveCell(o.Checks[0], l.Expr)
			})
		}
	}
	for _, r := range result.NodeResources {
		if limit := v.Target.Limit(r); peak.Use(r) > 0 {
			row(
				string(r)+", busiest node"+ifSet(" (limit %s)", ifPositive(limit, text.Percent)),
				func(o *result.Option) string {
					return markIf(misses(o.Checks[0], r.Metrics()...), formatUse(o.Checks[0].Use(r), limit))
				},
			)
		}
	}
	return t
}

// changesCell lists the changes of o. It says "none" if that sets o apart from the first option.
func (v *review) changesCell(o *result.Option) string {
	if len(o.Changes) == 0 && len(v.option(1).Changes) > 0 {
		return "none"
	}
	return strings.Join(changeNames(o), ", ")
}

// objectiveCell returns the value in a run of the objective with the given expression.
func objectiveCell(c *result.Check, expr string) string {
	i := slices.IndexFunc(c.SLO.Thresholds, func(t result.Threshold) bool { return t.Expr == expr })
	if i < 0 {
		return text.Unknown
	}
	t := &c.SLO.Thresholds[i]
	isMissed := t.Verdict == result.Fail
	if isMissed && t.Quantity.IsLatency() &&
		misses(c, metric.Overloaded) { // The value only reflects the length of the run.
		return markIf(isMissed, "overloaded")
	}
	return markIf(isMissed, formatValue(t, t.Value))
}

func markIf(isMissed bool, cell string) string {
	if isMissed {
		return cell + " ✗"
	}
	return cell
}

func shards(o *result.Option) string { return fmt.Sprint(o.Shards) + ifSet(" × %s", o.Machine()) }

func replicas(o *result.Option) string { return fmt.Sprint(fromFewest(o), o.Replicas) }

// otherOptions returns the options that are not on the first page, at the peak.
func (v *review) otherOptions() text.Table {
	t := text.Table{
		Headers:     []string{"Option", "Shards", "Replicas", "Changes", "Cost", "P99", "CPU", "Memory", "Result"},
		KeepColumns: 3,
	}
	for n := len(v.compared()) + 1; n <= len(v.Options); n++ {
		o := v.option(n)
		run, outcome := o.Checks[0], v.status(o)
		if n == v.WithoutHeadroom {
			outcome = "without the CPU limit, " + outcome
		}
		t.Add(fmt.Sprint(n), shards(o), replicas(o), v.changesCell(o), v.price(o), latency(run),
			text.Percent(run.CPU), ifPositive(run.Memory, text.Percent), text.Capitalize(outcome))
	}
	return t
}

// status says which of its runs an option has passed.
func (v *review) status(o *result.Option) string {
	switch {
	case o.Verdict != "":
		return v.outcome(o.Checks.Deciding())
	case o.Checks[0].Kind == result.ShortRun:
		return "not tested; these numbers are from a short run"
	case o.Checks.Find(result.MarginRun) != nil && o.Checks.Find(result.LightFailureRun) != nil:
		return "passes; failure at the peak not tested"
	}
	return "passes at the peak; not fully tested"
}

// optionNotes explains the changes of the other options, and says what was left out.
func (v *review) optionNotes() []doc.Line {
	var changes, tradeOffs []string
	for n := len(v.compared()) + 1; n <= len(v.Options); n++ {
		o := v.option(n)
		if len(o.TradeOffs) > 0 {
			tradeOffs = append(tradeOffs, fmt.Sprintf("Option %d: %s.", n, reports.ListTradeOffs(o.TradeOffs)))
		}
		for _, c := range o.Changes {
			note := c.Name + ": " + c.Action + ifSet(" (%s)", c.Caveat) + ifSet("; %s", c.TradeOff) + "."
			if !slices.Contains(changes, note) && !slices.Contains(v.option(1).Changes, c) {
				changes = append(changes, note)
			}
		}
	}
	return []doc.Line{
		{Label: "Changes", Text: joinSentences(changes...)},
		{Label: "Trade-offs", Text: joinSentences(tradeOffs...)},
		v.notTested(),
		{Label: "Left out", Text: joinSentences(
			ifSet(
				"Strategies that drop work, describe another situation or are invalid at the peak: %s.",
				text.List(v.Situations),
			),
			ifSet("Objectives that a review cannot apply: %s.", text.List(v.Target.LeftOut)),
		)},
	}
}

// notTested names the options that the table lacks although they might matter.
func (v *review) notTested() doc.Line {
	const listed = 3
	var names []string
	for i := range v.NotTested[:min(len(v.NotTested), listed)] {
		names = append(names, Describe(&v.NotTested[i]))
	}
	if more := len(v.NotTested) - listed; more > 0 {
		names = append(names, fmt.Sprintf("and %d more", more))
	}
	return doc.Line{Label: "Not tested", Text: ifSet("%s.", strings.Join(names, "; "))}
}
