package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/text"
	"hotslot/reports/doc"
	"hotslot/result"
)

// Caveats returns the lines that lead every answer about an imported scenario: a failed fit,
// problems that the scenario does not reproduce, measured stalls and keys, and the inputs that were not
// measured. It returns nil if there are none.
func Caveats(e *result.Evidence) (lines []doc.Line) {
	if misfit := DescribeMisfit(e); misfit != "" {
		lines = append(lines, line("BAD FIT", sentence("do not rely on this answer: "+misfit)))
	}
	for _, s := range e.Symptoms {
		lines = append(lines, line("OBSERVED", sentence("on the real cluster, but not simulated: "+s.Message)))
	}
	for _, stall := range e.Stalls {
		lines = append(lines, line("MEASURED", sentence("on the real cluster, "+stall)))
	}
	for _, k := range e.Keys {
		kind := strings.ReplaceAll(string(k.Rule), "-", " ")
		lines = append(lines, line("MEASURED", sentence("the real cluster has a "+kind+": "+k.Message)))
	}
	var estimates []string
	for _, in := range e.Inputs {
		if in.Basis == result.Estimated && !in.Matters() {
			estimates = append(estimates, in.Name)
		}
	}
	if estimates != nil {
		lines = append(lines, line("ESTIMATED", text.Capitalize(text.List(estimates))+". See [basis] in the scenario."))
	}
	for _, in := range e.Inputs {
		if in.Basis == result.Unknown || in.Matters() {
			lines = append(lines, unknownLines(in)...)
		}
	}
	return lines
}

// DescribeInvented says why there is no verdict, and what to collect. It returns "" if no input is invented.
func DescribeInvented(e *result.Evidence) string {
	var all []string
	for _, in := range e.Inputs {
		if in.Basis == result.Invented {
			all = append(all, fmt.Sprintf("Inconclusive, because the %s is invented: %s. "+
				"To find out, %s, and import that. "+
				"Or set it in the scenario, and remove the [[basis.inputs]] table named %q.",
				in.Name, cmp.Or(in.Detail, "no source shows it"), cmp.Or(in.Remedy, "measure it"), in.Name))
		}
	}
	return strings.Join(all, " ")
}

// unknownLines says how an answer depends on an unknown input.
func unknownLines(in result.Input) []doc.Line {
	unknown, remedy := fmt.Sprintf("Unknown %s: %s.", in.Name, in.Detail), ""
	if in.Remedy != "" {
		remedy = " To find out, " + in.Remedy + "."
	}
	var names []string
	for _, c := range in.Cases {
		names = append(names, c.Name)
	}
	switch {
	case names == nil:
		return []doc.Line{line("GUESS", unknown+remedy)}
	case !in.IsAnswered():
		return []doc.Line{line("GUESS", unknown+" This answer holds only if "+names[0]+"."+remedy)}
	case !in.Matters():
		return []doc.Line{
			line("UNKNOWN", text.Capitalize(in.Name)+", but the answer is the same whether "+
				strings.Join(names, ", or ")+"."),
		}
	}
	lines := []doc.Line{line("DEPENDS", unknown)}
	for _, c := range in.Cases {
		var clauses []string
		for _, a := range c.Answers {
			clauses = append(clauses, describeAnswer(a))
		}
		lines = append(lines, line("", "If "+c.Name+": "+strings.Join(clauses, "; ")+"."))
	}
	return append(lines, line("", strings.TrimSpace(remedy+" The figures below assume that "+names[0]+".")))
}

// describeAnswer returns a clause for a.
func describeAnswer(a result.Answer) string {
	switch {
	case a.MaxLoad > 0:
		return fmt.Sprintf("%s handles %sx the load, limited by %s",
			a.Strategy, text.Ratio(a.MaxLoad), cmp.Or(a.Title, "its SLO"))
	case a.RequiredValue > 0:
		return fmt.Sprintf("%s needs %d", a.Strategy, a.RequiredValue)
	case a.Verdict == "":
		return a.Strategy + " misses the SLO in every run tried"
	case len(a.Changes) > 0:
		return "to meet the SLO, " + withCaveats(instruction(a.Changes), a.Caveats)
	case a.Title != "":
		return a.Strategy + " " + verdictWords[a.Verdict] + ", and the problem is " + a.Title
	}
	return a.Strategy + " " + verdictWords[a.Verdict]
}

// DescribeMisfit returns the differences in e, or else a clause about the busiest node that the
// scenario does not reproduce. It returns "" if the scenario fits.
func DescribeMisfit(e *result.Evidence) string {
	misfits := e.Misfits()
	if len(misfits) == 0 || len(e.Differences) > 0 {
		return strings.Join(e.Differences, "; ")
	}
	n := slices.MaxFunc(misfits, func(a, b result.NodeFit) int { return cmp.Compare(a.CPU, b.CPU) })
	measured, simulated := text.Percent(n.CPU)+" CPU", text.Percent(n.SimulatedCPU)
	if n.CPUFits() {
		measured, simulated = text.Rate.Number(n.Ops), text.Rate.Number(n.SimulatedOps)
	}
	clause := fmt.Sprintf("the real %s was at %s, but the scenario puts it at %s",
		cmp.Or(n.Address, n.Node), measured, simulated)
	if len(misfits) > 1 {
		clause += ", and it misses " + text.Plural(len(misfits)-1, "other node")
	}
	return clause
}

// FitTable returns a table of the measured and simulated load of each node.
func FitTable(nodes []result.NodeFit) text.Table {
	t := text.Table{
		Headers: []string{
			"NODE", "SCENARIO NAME", "CPU", "SIMULATED", "THROUGHPUT", "SIMULATED", "PER READ", "SIMULATED",
		},
	}
	for _, n := range nodes {
		row := []string{n.Address, n.Node}
		add := func(measured, simulated float64, format func(float64) string, fits bool) {
			switch {
			case measured == 0:
				row = append(row, "-", "-")
			case fits:
				row = append(row, format(measured), format(simulated))
			default:
				row = append(row, format(measured), format(simulated)+" (differs)")
			}
		}
		add(n.CPU, n.SimulatedCPU, text.Percent, n.CPUFits())
		add(n.Ops, n.SimulatedOps, text.Rate.Number, n.OpsFit())
		add(n.PerRead, n.SimulatedPerRead, text.Ratio, true)
		t.Add(row...)
	}
	return t
}

// causeDependsOnGuess reports whether the problem of s is another one in some case of an unknown input.
func causeDependsOnGuess(e *result.Evidence, s *result.Strategy) bool {
	differs := func(a result.Answer) bool {
		return a.Strategy == s.Name && s.Problem() != nil && a.Cause != s.Problem().Rule
	}
	return slices.ContainsFunc(e.Inputs, func(in result.Input) bool {
		return slices.ContainsFunc(
			in.Cases,
			func(c result.Case) bool { return slices.ContainsFunc(c.Answers, differs) },
		)
	})
}
