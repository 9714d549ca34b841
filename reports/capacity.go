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
		return "Higher loads are too large to simulate"
	case s == nil:
		return ""
	case t != nil && t.Verdict == result.Inconclusive && t.Why != result.CutShort:
		return "The result varies by seed, with a mean of " + value(*t)
	case t != nil && metricOf(*t) == "memory.needed":
		return fmt.Sprintf("The fullest primary needs %.1f%% of maxmemory", 100*s.Cost.MemoryNeeded)
	case len(s.Uncovered) > 0:
		return "Some slots stay unavailable because no replica is promoted"
	case cause(s) != "":
		return strings.TrimSuffix(cause(s), ".")
	case t != nil && c.Nothing():
		return "The measured value is " + value(*t) + ", although nothing is saturated"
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
		s.lines = append(s.lines, line{"PARTIAL", "The search was interrupted, so these results are incomplete."})
	}
	s.lines = append(s.lines, line{"SLO", limitList(c)})
	if c.Vary != "" {
		s.lines = append(s.lines, line{"LOAD", fmt.Sprintf("%gx the current load", c.Load)}, line{"ANSWER", smallest(c)})
	}
	if none := carryNothing(c); c.Vary == "" && none != nil {
		s.lines = append(s.lines, line{"ANSWER", "The SLO is violated even at the lowest load by " + text.List(none) + "."})
	}
	if c.Sampled {
		s.lines = append(s.lines, line{"KEYS", "Keys are sampled. Memory use and hot-key shares are extrapolated to the full keyspace."})
	}
	if c.Lost != "" {
		s.lines = append(s.lines, line{"FAILURE", c.Lost + " (the SLO must be met again after the failover)"})
	}
	t := text.Table{Keep: 3, Heads: []string{
		"STRATEGY", "MAX LOAD", "MAX THROUGHPUT", "OUTAGE", "MEMORY", "MACHINES", "MONTHLY COST", "BOTTLENECK",
	}}
	if c.Vary != "" {
		t.Heads[1], t.Heads[2] = strings.ToUpper(c.Vary), "THROUGHPUT"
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
		t.Add(one.Name, load, rate, outage, memory, machines, price, until(one))
	}
	var more section
	if c.Advised != "" {
		more.lines = append(more.lines, line{"TRY", "To look for mitigations, run: " + c.Advised})
	}
	if c.Shown != "" {
		more.lines = append(more.lines, line{"MORE", "For the full report at this load, run: " + c.Shown})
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
	what, load := "value of "+c.Vary, fmt.Sprintf("%gx the current load", c.Load)
	needs := func(n int) string { return fmt.Sprintf("%s = %d", c.Vary, n) }
	if table, setting, _ := strings.Cut(c.Vary, "."); table == "cluster" || table == "client" {
		what = "number of " + strings.ReplaceAll(setting, "_", " ")
	}
	if c.Vary == "cluster.primaries" {
		needs = func(n int) string { return text.Plural(float64(n), "primary") }
	}
	var said []string
	for i, s := range c.Strategies {
		alike := func(o result.Carried) bool { return o.Needs == 0 && obstacle(&o.Limit) == obstacle(&s.Limit) }
		switch {
		case s.Needs > 0:
			said = append(said, fmt.Sprintf("%s needs %s for %s.", s.Name, needs(s.Needs), load))
		case c.Partial:
			said = append(said, fmt.Sprintf("The search for %s did not finish.", s.Name))
		case slices.IndexFunc(c.Strategies, alike) == i:
			var names []string
			for _, o := range c.Strategies {
				if alike(o) {
					names = append(names, o.Name)
				}
			}
			said = append(said, fmt.Sprintf("With %s, no %s up to %d can handle %s%s.",
				text.List(names), what, c.To, load, obstacle(&s.Limit)))
		}
	}
	return strings.Join(said, " ")
}

// obstacle names what has to change before more nodes help, as the end of a sentence; "" if nothing stands out.
func obstacle(l *result.GivesWay) string {
	switch {
	case l.Key != "" && l.Keys <= 1:
		return fmt.Sprintf(", because %s is a single hot key", l.Key)
	case l.Keys > 1:
		return fmt.Sprintf(", because %s keys share slot %d", text.Count.Number(float64(l.Keys)), l.Slot)
	case l.Slot >= 0:
		return fmt.Sprintf(", because slot %d is a hot slot", l.Slot)
	}
	return ""
}

// carries tells the highest load, as a factor and as a rate; or the value that a load needs.
func carries(c *result.Capacity, s *result.Carried) (load, rate string) {
	low, high := float64(s.Factor[0]), float64(s.Factor[1])
	rate = text.Rate.Number(float64(s.Rate[0]))
	switch {
	case c.Partial && low == 0 && !text.Finite(high), c.Partial && c.Vary != "" && s.Needs == 0:
		return "unknown", ""
	case c.Partial && low == 0:
		return "below " + text.Ratio(high) + "x", ""
	case c.Vary != "" && s.Needs == 0:
		return fmt.Sprintf("none up to %d", c.To), ""
	case c.Vary != "":
		return text.Count.Short(float64(s.Needs)), rate
	case low == 0:
		return "none", ""
	case !text.Finite(high):
		return "over " + text.Ratio(low) + "x", rate
	}
	return text.Ratio(low) + "x", rate
}

// until tells which limit breaks above the highest load, and why.
func until(s *result.Carried) string {
	fails := "Violates " + s.Limit.Metric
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
