package reports

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"hotslot/reports/text"
	"hotslot/result"
)

// Explain fills in why each strategy carries no more: the sentence that a report of its run would have.
func Explain(c *result.Capacity) {
	for i := range c.Strategies {
		c.Strategies[i].Limit.Text = givesWay(&c.Strategies[i])
	}
}

func givesWay(c *result.Carried) string {
	s, t := c.Limit.Strategy, c.Limit.Measured
	switch {
	case s == nil && text.Finite(float64(c.Factor[1])):
		return "The run is too large to be simulated"
	case s == nil:
		return ""
	case t != nil && t.Verdict == result.Inconclusive && t.Why != result.CutShort:
		return "Seeds disagree: " + value(*t) + " on average"
	case t != nil && metricOf(*t) == "memory.needed":
		return fmt.Sprintf("The keys of the fullest primary need %.1f%% of maxmemory", 100*s.Cost.MemoryNeeded)
	case len(s.Uncovered) > 0:
		return "Slots stay unavailable: no replica takes over"
	case cause(s) != "":
		return strings.TrimSuffix(cause(s), ".")
	case t != nil && c.Nothing():
		return "It is " + value(*t) + " although nothing is saturated"
	}
	if n := busiestNode(s); n.Utilization >= worthTelling {
		return fmt.Sprintf("The busiest node is %s, at %s CPU", spoken(s, n.ID), text.Percent(n.Utilization))
	}
	return ""
}

// Capacity writes for people how much load each strategy carries.
func Capacity(w io.Writer, c *result.Capacity, style Style) error {
	return capacityDocument(c).text(w, style)
}

// CapacityMarkdown writes what Capacity writes as the comment of a pull request.
func CapacityMarkdown(w io.Writer, c *result.Capacity) error { return capacityDocument(c).markdown(w) }

func capacityDocument(c *result.Capacity) document {
	c = result.Rounded(c)
	return document{titleOf(&c.Scenario), capacityModel(c), capacitySections(c)}
}

func capacityModel(c *result.Capacity) string {
	return strings.Join([]string{modelOf(&c.Model), c.Scenario.File, text.Plural(float64(c.Runs), "run")}, " · ")
}

// capacitySections returns the table with what was asked.
func capacitySections(c *result.Capacity) []section {
	var s section
	if c.Partial {
		s.lines = append(s.lines, line{"PARTIAL", "interrupted: the limits may be nearer, or farther, than shown."})
	}
	s.lines = append(s.lines, line{"LIMITS", limitList(c)})
	if c.Vary != "" {
		s.lines = append(s.lines, line{"LOAD", fmt.Sprintf("%gx the scenario's", c.Load)}, line{"ANSWER", smallest(c)})
	}
	if none := carryNothing(c); c.Vary == "" && none != nil {
		s.lines = append(s.lines, line{"ANSWER", "The limits hold at no load, however low (" + text.List(none) + ")."})
	}
	if c.Sampled {
		s.lines = append(s.lines, line{"KEYS", "a sample is simulated; memory and the shares of hot keys are reckoned for all"})
	}
	if c.Lost != "" {
		s.lines = append(s.lines, line{"LOST", c.Lost + ": the limits must hold again after the failover"})
	}
	t := text.Table{Keep: 3, Heads: []string{"STRATEGY", "CARRIES", "", "UNTIL", "OUTAGE", "MEMORY", "MACHINES", "A MONTH"}}
	if c.Vary != "" {
		t.Heads[1], t.Heads[3] = strings.ToUpper(c.Vary), "LIMITED BY"
	}
	for i := range c.Strategies {
		one := &c.Strategies[i]
		machines, outage, price := "", "", text.Money(c.Currency, one.Cost.PricePerMonth)
		if one.Outage > 0 {
			outage = text.Micros.Short(one.Outage * 1e6)
		}
		if one.Cost.Machines > 0 {
			machines = text.Count.Short(float64(one.Cost.Machines))
		}
		memory := ""
		if one.Memory > 0 {
			memory = text.Percent(one.Memory)
		}
		load, rate := carries(c, one)
		t.Add(one.Name, load, rate, until(one), outage, memory, machines, price)
	}
	var more section
	if c.Advised != "" {
		more.lines = append(more.lines, line{"TRY", "what would help: " + c.Advised})
	}
	if c.Shown != "" {
		more.lines = append(more.lines, line{"MORE", "the whole report at this load: " + c.Shown})
	}
	return []section{s, {table: t}, more}
}

// limitList lists the limits. A limit that applies to only some strategies names them.
func limitList(c *result.Capacity) string {
	limits := slices.Clone(c.Keep)
	for i, limit := range limits {
		var names []string
		for _, s := range c.Strategies {
			if slices.Contains(s.Keep, limit) {
				names = append(names, s.Name)
			}
		}
		if len(names) > 0 && len(names) < len(c.Strategies) {
			limits[i] += " (only " + text.List(names) + ")"
		}
	}
	return strings.Join(limits, ", ")
}

// carryNothing returns the strategies that are known to keep their limits at no load.
func carryNothing(c *result.Capacity) (names []string) {
	for _, s := range c.Strategies {
		if s.Nothing() && !c.Partial {
			names = append(names, s.Name)
		}
	}
	return names
}

// smallest says in a sentence what it takes to carry a load, or why no value is enough.
func smallest(c *result.Capacity) string {
	what, load := "value of "+c.Vary, fmt.Sprintf("%gx the load", c.Load)
	if table, setting, _ := strings.Cut(c.Vary, "."); table == "cluster" || table == "client" {
		what = "number of " + strings.ReplaceAll(setting, "_", " ")
	}
	var said []string
	for i, s := range c.Strategies {
		alike := func(o result.Carried) bool { return o.Needs == 0 && obstacle(&o.Limit) == obstacle(&s.Limit) }
		switch {
		case s.Needs > 0:
			said = append(said, fmt.Sprintf("With %d, %s carries %s.", s.Needs, s.Name, load))
		case c.Partial:
			said = append(said, fmt.Sprintf("What %s needs is not known yet.", s.Name))
		case slices.IndexFunc(c.Strategies, alike) == i:
			var names []string
			for _, o := range c.Strategies {
				if alike(o) {
					names = append(names, o.Name)
				}
			}
			said = append(said, fmt.Sprintf("No %s up to %d carries %s%s (%s).", what, c.To, load, obstacle(&s.Limit), text.List(names)))
		}
	}
	return strings.Join(said, " ")
}

// obstacle names what has to change before more nodes help, as the end of a sentence; "" if nothing stands out.
func obstacle(l *result.GivesWay) string {
	switch {
	case l.Key != "" && l.Keys <= 1:
		return fmt.Sprintf(" while %s is one key", l.Key)
	case l.Keys > 1:
		return fmt.Sprintf(" while %s keys share slot %d", text.Count.Number(float64(l.Keys)), l.Slot)
	case l.Slot >= 0:
		return fmt.Sprintf(" while slot %d takes so much of it", l.Slot)
	}
	return ""
}

// carries tells the highest load, as a factor and as a rate; or the value that a load needs.
func carries(c *result.Capacity, s *result.Carried) (load, rate string) {
	low, high := float64(s.Factor[0]), float64(s.Factor[1])
	rate = text.Rate.Number(float64(s.Rate[0]))
	switch {
	case c.Partial && low == 0 && !text.Finite(high), c.Partial && c.Vary != "" && s.Needs == 0:
		return "not known yet", ""
	case c.Partial && low == 0:
		return "below " + text.Ratio(high) + "x", ""
	case c.Vary != "" && s.Needs == 0:
		return fmt.Sprintf("none up to %d", c.To), ""
	case c.Vary != "":
		return text.Count.Short(float64(s.Needs)), rate
	case low == 0:
		return "no load", ""
	case !text.Finite(high):
		return "over " + text.Ratio(low) + "x", rate
	}
	return text.Ratio(low) + "x", rate
}

// until tells which limit breaks above the highest load, and why.
func until(s *result.Carried) string {
	fails := s.Limit.Metric + " fails"
	switch {
	case s.Limit.Metric == "":
		return s.Limit.Text
	case s.Limit.Text == "":
		return fails
	case strings.HasPrefix(s.Limit.Metric, "overloaded"):
		return s.Limit.Text
	}
	return fails + ". " + s.Limit.Text
}
