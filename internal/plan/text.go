package plan

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"hotslot/reports"
	"hotslot/reports/text"
	"hotslot/sim/migration"
	"hotslot/sim/slots"
)

// Text returns a summary of the plan, a table of its steps, and a table of the
// primaries before and after.
func (p *Plan) Text() string {
	t := p.topology
	steps := [][]string{{"STEP", "FROM", "TO", "SLOTS", "LOAD", "RANGES"}}
	for i, s := range p.steps {
		steps = append(steps, []string{strconv.Itoa(i + 1), t.name(s.source), t.name(s.target), strconv.Itoa(s.slots),
			p.share(s.load), formatRanges(s.ranges)})
	}
	primaries := [][]string{{"PRIMARY", "SLOTS", "AFTER", "LOAD", "AFTER"}}
	for i, primary := range t.cluster.Primaries {
		row := []string{primary.Name, strconv.Itoa(p.before.slots[i]), strconv.Itoa(p.after.slots[i])}
		if t.usage != nil {
			row = append(row, p.share(p.before.load[i]), p.share(p.after.load[i]))
		}
		primaries = append(primaries, row)
	}
	if t.usage == nil { // drop the load columns
		for i := range steps {
			steps[i] = slices.Delete(steps[i], 4, 5)
		}
		primaries[0] = primaries[0][:3]
	}
	out := strings.Join(p.summary(), "\n") + "\n\n"
	if len(p.steps) > 0 {
		out += text.Columns(steps) + "\n"
	}
	return out + text.Columns(primaries)
}

// summary returns a few lines that describe the effect of the plan.
func (p *Plan) summary() (lines []string) {
	t := p.topology
	add := func(format string, args ...any) { lines = append(lines, fmt.Sprintf(format, args...)) }
	for _, caveat := range reports.Caveats(&t.evidence) {
		add("%s: %s", caveat.Label, text.Clean(caveat.Text))
	}
	switch n := p.moves.Len(); {
	case p.moves.Outcome == migration.InfiniteLoop:
		add("Redis 4's redis-trib.rb would loop forever here, because no primary may take the slots " +
			"left over after rounding.")
	case n == 0 && p.moves.Outcome != migration.Bottleneck:
		add("No slots move: %s.", p.emptyReason)
	case n == 0:
		add("No slots move.")
	default:
		add("The plan moves %d of %d slots in %s.", n, slots.Count, text.Plural(len(p.steps), "step"))
		if p.totalLoad > 0 {
			add("Busiest primary: %s -> %s of the load (%s).", p.busiest(p.before), p.busiest(p.after), t.quantity)
		}
	}
	if slot := p.moves.Slot; p.moves.Outcome == migration.Bottleneck {
		add("Slot %d alone has %s of the load (%s). A primary's fair share is %s, "+
			"so the slot's owner remains the bottleneck.",
			slot, p.share(t.usage[slot]), t.quantity, formatPercent(1, int64(len(t.cluster.Primaries))))
	}
	return lines
}

// busiest returns the name and load share of the busiest primary in d.
func (p *Plan) busiest(d distribution) string {
	highest := slices.Max(d.load)
	return p.topology.name(slots.Owner(slices.Index(d.load, highest))) + " " + p.share(highest)
}

// share formats load as a percentage of the total load.
func (p *Plan) share(load int64) string { return formatPercent(load, p.totalLoad) }

func formatPercent(part, whole int64) string {
	return fmt.Sprintf("%.1f%%", 100*float64(part)/float64(max(whole, 1)))
}

// formatRanges lists as many ranges as fit in a table cell, and counts the rest.
func formatRanges(ranges []slots.Range) string {
	const maxWidth = 60
	list := ""
	for i, r := range ranges {
		if len(list)+1+len(r.String()) > maxWidth {
			return fmt.Sprintf("%s … %d more", list, len(ranges)-i)
		}
		list = strings.TrimPrefix(list+" "+r.String(), " ")
	}
	return list
}
