package reports

import (
	"fmt"
	"io"
	"strings"

	"hotslot/internal/text"
	"hotslot/result"
)

// Explain fills in why each strategy carries no more: the sentence that a report of its run would have.
func Explain(c *result.Capacity) {
	for i := range c.Strategies {
		limit := &c.Strategies[i].Limit
		if s := limit.Strategy; s != nil {
			n := busiestNode(s)
			if limit.Text = strings.TrimSuffix(cause(s), "."); limit.Text == "" && n.Utilization >= worthTelling {
				limit.Text = fmt.Sprintf("The busiest node is %s, at %s CPU", n.ID, text.Percent(n.Utilization))
			}
		}
	}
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
	s.lines = append(s.lines, line{"LIMITS", strings.Join(c.Keep, ", ")})
	if c.Vary != "" {
		s.lines = append(s.lines, line{"LOAD", fmt.Sprintf("%gx the scenario's", c.Load)}, line{"ANSWER", smallest(c)})
	}
	if c.Lost != "" {
		s.lines = append(s.lines, line{"LOST", c.Lost + ": the limits hold again after the failover"})
	}
	t := text.Table{Keep: 3, Heads: []string{"STRATEGY", "CARRIES", "", "UNTIL", "OUTAGE", "MACHINES", "A MONTH"}}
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
		load, rate := carries(c, one)
		t.Add(one.Name, load, rate, until(one), outage, machines, price)
	}
	all := []section{s, {table: t}}
	if c.Shown != "" {
		all = append(all, section{lines: []line{{"MORE", "the whole report at this load: " + c.Shown}}})
	}
	return all
}

// smallest says in a sentence what it takes to carry a load, or why no value is enough.
func smallest(c *result.Capacity) string {
	what, load := "value of "+c.Vary, fmt.Sprintf("%gx the load", c.Load)
	if table, setting, _ := strings.Cut(c.Vary, "."); table == "cluster" || table == "client" {
		what = "number of " + strings.ReplaceAll(setting, "_", " ")
	}
	var said []string
	for i := range c.Strategies {
		s, while := &c.Strategies[i], ""
		switch {
		case s.Needs > 0:
			said = append(said, fmt.Sprintf("With %d, %s carries %s.", s.Needs, s.Name, load))
			continue
		case c.Partial:
			said = append(said, fmt.Sprintf("What %s needs is not known yet.", s.Name))
			continue
		case s.Limit.Strategy != nil && s.Limit.Strategy.Diagnosis.Bottleneck.Keys > 1:
			keys := text.Count.Number(float64(s.Limit.Strategy.Diagnosis.Bottleneck.Keys))
			while = fmt.Sprintf(" while %s keys share slot %d", keys, s.Limit.Slot)
		case s.Limit.Key != "":
			while = fmt.Sprintf(" while %s is one key", s.Limit.Key)
		case s.Limit.Slot >= 0:
			while = fmt.Sprintf(" while slot %d takes so much of it", s.Limit.Slot)
		}
		said = append(said, fmt.Sprintf("No %s up to %d carries %s%s (%s).", what, c.To, load, while, s.Name))
	}
	return strings.Join(said, " ")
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
		return ""
	case s.Limit.Text == "":
		return fails
	case strings.HasPrefix(s.Limit.Metric, "overloaded"):
		return s.Limit.Text
	}
	return fails + ". " + s.Limit.Text
}
