package cli

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"hotslot/sim/migration"
	"hotslot/sim/slots"
)

// An outline is what the output says about a plan.
type outline struct {
	*topology
	planner *planner
	flags   *planFlags
	plan    *migration.Plan
	steps   []step
	slots   [2][]int   // of each primary, before and after
	loads   [2][]int64 // of each primary, before and after; nil: unknown
	total   int64      // load of all
}

// A step is all slots that move from one primary to another, as one call of redis-cli
// --cluster reshard moves them.
type step struct {
	source, target slots.Owner
	ranges         []slots.Range // ascending
	slots          int
	load           int64
}

func newOutline(t *topology, p *planner, f *planFlags, made *migration.Plan) (*outline, error) {
	after, err := t.layout.After(made)
	if err != nil {
		return nil, err
	}
	o := &outline{topology: t, planner: p, flags: f, plan: made}
	o.slots = [2][]int{t.layout.Counts(), after.Counts()}
	if t.usage != nil {
		o.loads = [2][]int64{t.layout.Usage(t.usage), after.Usage(t.usage)}
		for _, load := range o.loads[0] {
			o.total += load
		}
	}
	for _, m := range made.Moves {
		i := slices.IndexFunc(o.steps, func(s step) bool { return s.source == m.Source && s.target == m.Target })
		if i < 0 {
			i = len(o.steps)
			o.steps = append(o.steps, step{source: m.Source, target: m.Target})
		}
		s := &o.steps[i]
		s.ranges = append(s.ranges, m.Range)
		s.slots += m.Len()
		for slot := int(m.First); slot <= int(m.Last) && t.usage != nil; slot++ {
			s.load += t.usage[slot]
		}
	}
	for i := range o.steps {
		o.steps[i].ranges = slots.Join(o.steps[i].ranges)
	}
	return o, nil
}

// summary says in a few lines what the plan changes.
func (o *outline) summary() string {
	var lines []string
	say := func(format string, args ...any) { lines = append(lines, fmt.Sprintf(format, args...)) }
	switch n := o.plan.Len(); {
	case o.plan.Outcome == migration.Endless:
		say("redis-trib.rb of Redis 4 never ends here: no primary may take the slots that rounding leaves over.")
	case n == 0 && o.plan.Outcome != migration.Bottleneck:
		say("Nothing moves: %s.", o.planner.idle(o.flags))
	case n == 0:
		say("Nothing moves.")
	default:
		say("%d of %d slots move, in %s.", n, slots.Count, plural(len(o.steps), "step", "steps"))
		if o.total > 0 {
			say("Busiest primary: %s -> %s of the load (%s).", o.busiest(0), o.busiest(1), o.by)
		}
	}
	if slot := o.plan.Slot; o.plan.Outcome == migration.Bottleneck {
		say("Slot %d alone has %s of the load (%s). "+
			"The fair share of a primary is %s, so its owner stays the bottleneck.",
			slot, o.share(o.usage[slot]), o.by, percent(1, int64(len(o.Primaries))))
	}
	return strings.Join(lines, "\n")
}

// busiest returns the busiest primary before or after the plan, and its share of the load.
func (o *outline) busiest(when int) string {
	most := slices.Max(o.loads[when])
	return o.name(slots.Owner(slices.Index(o.loads[when], most))) + " " + o.share(most)
}

// share returns a part of the load.
func (o *outline) share(load int64) string { return percent(load, o.total) }

func percent(part, whole int64) string {
	return fmt.Sprintf("%.1f%%", 100*float64(part)/float64(max(whole, 1)))
}

// text returns the plan as tables.
func (o *outline) text() string {
	steps := [][]string{{"STEP", "FROM", "TO", "SLOTS", "LOAD", "WHICH"}}
	for i, s := range o.steps {
		steps = append(steps, []string{fmt.Sprint(i + 1), o.name(s.source), o.name(s.target), fmt.Sprint(s.slots),
			o.share(s.load), rangesText(s.ranges)})
	}
	primaries := [][]string{{"PRIMARY", "SLOTS", "AFTER", "LOAD", "AFTER"}}
	for i, p := range o.Primaries {
		row := []string{p.Name, fmt.Sprint(o.slots[0][i]), fmt.Sprint(o.slots[1][i])}
		if o.usage != nil {
			row = append(row, o.share(o.loads[0][i]), o.share(o.loads[1][i]))
		}
		primaries = append(primaries, row)
	}
	if o.usage == nil {
		for i := range steps {
			steps[i] = slices.Delete(steps[i], 4, 5)
		}
		primaries[0] = primaries[0][:3]
	}
	text := o.summary() + "\n\n"
	if len(o.steps) > 0 {
		text += table(steps) + "\n"
	}
	return text + table(primaries)
}

// rangesWide is how many letters of ranges a table shows.
const rangesWide = 60

// rangesText lists ranges, and says how many more there are than have room.
func rangesText(ranges []slots.Range) string {
	var b strings.Builder
	for i, r := range ranges {
		if text := r.String(); b.Len()+1+len(text) > rangesWide {
			return fmt.Sprintf("%s … %d more", b.String(), len(ranges)-i)
		} else if i > 0 {
			b.WriteString(" " + text)
		} else {
			b.WriteString(text)
		}
	}
	return b.String()
}

// planSchema names the format of plans in JSON. Fields may be added to it.
const planSchema = "hotslot.plan/1"

type jsonPlan struct {
	Schema     string        `json:"schema"`
	Planner    string        `json:"planner"`
	Outcome    string        `json:"outcome"` // done, balanced, bottleneck, endless
	Bottleneck *int          `json:"bottleneck_slot,omitempty"`
	Slots      int           `json:"slots"` // that move
	Load       string        `json:"load,omitempty"`
	Steps      []jsonStep    `json:"steps"`
	Primaries  []jsonPrimary `json:"primaries"`
}

type jsonStep struct {
	From   string   `json:"from"`
	To     string   `json:"to"`
	FromID string   `json:"from_id,omitempty"`
	ToID   string   `json:"to_id,omitempty"`
	Slots  int      `json:"slots"`
	Load   *int64   `json:"load,omitempty"`
	Ranges [][2]int `json:"ranges"` // first and last slot, ascending
}

type jsonPrimary struct {
	Name        string `json:"name"`
	ID          string `json:"id,omitempty"`
	SlotsBefore int    `json:"slots_before"`
	SlotsAfter  int    `json:"slots_after"`
	LoadBefore  *int64 `json:"load_before,omitempty"`
	LoadAfter   *int64 `json:"load_after,omitempty"`
}

// json returns the plan as an object of the schema hotslot.plan/1.
func (o *outline) json() string {
	j := jsonPlan{Schema: planSchema, Planner: o.planner.name, Outcome: o.plan.Outcome.String(), Slots: o.plan.Len(),
		Steps: []jsonStep{}}
	if o.usage != nil {
		j.Load = o.by
	}
	if o.plan.Outcome == migration.Bottleneck {
		slot := int(o.plan.Slot)
		j.Bottleneck = &slot
	}
	for _, s := range o.steps {
		from, to := o.Primaries[s.source], o.Primaries[s.target]
		step := jsonStep{From: from.Name, To: to.Name, FromID: from.ID, ToID: to.ID, Slots: s.slots}
		if o.usage != nil {
			step.Load = &s.load
		}
		for _, r := range s.ranges {
			step.Ranges = append(step.Ranges, [2]int{int(r.First), int(r.Last)})
		}
		j.Steps = append(j.Steps, step)
	}
	for i, p := range o.Primaries {
		primary := jsonPrimary{Name: p.Name, ID: p.ID, SlotsBefore: o.slots[0][i], SlotsAfter: o.slots[1][i]}
		if o.usage != nil {
			primary.LoadBefore, primary.LoadAfter = &o.loads[0][i], &o.loads[1][i]
		}
		j.Primaries = append(j.Primaries, primary)
	}
	var b strings.Builder
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	e.Encode(j) // to a strings.Builder, which takes all
	return b.String()
}
